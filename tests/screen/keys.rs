//! The effect of each key.

use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use terrarium::lab::Lang;
use terrarium::lab::check::question::{Options, Question, Truth};
use terrarium::lab::session::Phase;
use terrarium::lab::text::{Message, Text};
use terrarium::tui::action::{Effect, Wish};
use terrarium::tui::{Action, Place};
use terrarium::world::{Command, What};

use super::support::Stage;

/// Returns the commands that these keys send, as text.
fn sent(keys: &str) -> Vec<String> {
    let mut stage = Stage::lab("en", 80, 24);
    stage.press(keys);
    let command = |effect: &Effect| match effect {
        Effect::Send(command) => Some(command.to_string()),
        _ => None,
    };
    stage.effects.iter().filter_map(command).collect()
}

#[test]
fn printable_and_control_keys_go_to_the_shell() {
    let all: String = (' '..='~').filter(|c| !"123?".contains(*c)).collect::<String>() + "中";
    let mut stage = Stage::lab("zh-CN", 80, 24);
    assert_eq!(stage.press(&all.replace('<', "")).typed(), all.replace('<', ""));
    assert_eq!(stage.press("<enter><ctrl-c><ctrl-z><up>").typed(), "\r\u{3}\u{1a}\u{1b}[A");
}

#[test]
fn esc_is_a_prefix_for_one_key() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.press("<esc>c");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Check)]);
    stage.effects.clear();
    assert_eq!(stage.press("h").typed(), "h");
    assert_eq!(stage.press("<esc><esc>h").typed(), "h", "a second Esc gives it back");
    assert_eq!(stage.press("<esc>%h").typed(), "h", "and so does a key that means nothing");
}

/// A terminal reports Esc quickly followed by a key as Alt plus that key. In the middle of a line,
/// that Alt combination goes to the shell.
#[test]
fn alt_counts_as_esc_at_an_empty_prompt() {
    let mut stage = Stage::lab("en", 80, 24);
    let quick = KeyEvent::new(KeyCode::Char('c'), KeyModifiers::ALT);
    stage.act(Action::Key(quick));
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Check)]);
    stage.effects.clear();
    stage.press("ls").shell("ls").typed();
    assert_eq!(stage.act(Action::Key(quick)).typed(), "\u{1b}c");
}

/// A key that acts on a node needs a selected node.
#[test]
fn fault_keys_send_commands() {
    for (keys, commands) in [
        ("<esc>1K", vec!["kill n1"]),
        ("<esc>3K", vec!["kill n3"]),
        ("<esc>K", vec![]),
        ("<esc>K5s", vec!["start n5"]),
        ("<esc>K<esc>5<esc>s", vec!["start n5"]),
        ("<esc>1-", vec!["cut n1 n2,n3,n4,n5"]),
        ("<esc>1+", vec!["heal n1 n2,n3,n4,n5"]),
        ("<esc>+", vec!["heal"]),
        ("<esc> ", vec!["freeze"]),
    ] {
        assert_eq!(sent(keys), commands, "{keys}");
    }
}

#[test]
fn a_key_shows_its_equivalent_command() {
    assert!(Stage::lab("en", 80, 24).press("<esc>3K").draw().contains("lab kill n3"));
}

#[test]
fn the_freeze_key_thaws_a_frozen_world() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.world.frozen = true;
    assert_eq!(stage.press("<esc> ").effects, [Effect::Send(Command::Thaw)]);
}

/// The confirmation prompt states what the action will cost. If the user keeps typing letters
/// instead of confirming (Esc, then `head`), the whole word goes to the shell.
#[test]
fn costly_actions_need_confirmation() {
    let wished = |keys: &str| Stage::lab("en", 80, 24).press(keys).effects.clone();
    for (key, wish) in
        [("h", Wish::Hint), ("u", Wish::Undo), ("x", Wish::Reset), ("W", Wish::Solve)]
    {
        assert_eq!(wished(&format!("<esc>{key}")), []);
        assert_eq!(wished(&format!("<esc>{key}<enter>")), [Effect::Lesson(wish)]);
        assert_eq!(wished(&format!("<esc>{key}1<enter>")), [], "a digit is another key");
        assert_eq!(Stage::lab("en", 80, 24).press(&format!("<esc>{key}<esc>{key}")).typed(), key);
    }
    for word in ["head", "mount", "umount", "xargs"] {
        assert_eq!(Stage::lab("en", 80, 24).press(&format!("<esc>{word}")).typed(), word);
    }
    let mut stage = Stage::lab("en", 80, 24);
    assert!(stage.press("<esc>u").draw().contains("work in it   Esc back to shell"));
    let later = stage.ui.now + 2_000_000;
    assert_eq!(
        stage.act(Action::Time(later)).press("pwd").typed(),
        "pwd",
        "after a pause, the first letter is not replayed"
    );
}

#[test]
fn leaving_with_a_running_program_needs_confirmation() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.press("<esc>q");
    assert_eq!(stage.effects, [Effect::Leave { sure: false }]);
    assert!(stage.act(Action::Busy("vim".into())).draw().contains("vim, which is still running"));
    stage.effects.clear();
    stage.press("<enter>");
    assert_eq!(stage.effects, [Effect::Leave { sure: true }]);
}

#[test]
fn a_small_terminal_reports_a_restarted_step() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.answered("timer").lesson(|view| view.phase = Phase::Preparing);
    stage.lesson(|view| {
        view.phase = Phase::Acting;
        let record = view.record.steps.entry("kill".into()).or_default();
        record.returned = Some(Message::new("returned.anew"));
    });
    let notice = stage.ui.lesson.as_ref().unwrap().returned(Lang::En).unwrap()[..12].to_owned();
    // The notice stays until the user acts, even if commands are re-evaluated.
    stage.lesson(|view| _ = view.record.steps.entry("kill".into()).or_default().typed.insert(0));
    assert!(
        stage.draw().lines().nth(1).is_some_and(|line| line.contains(&notice)),
        "{}",
        stage.draw()
    );
    assert!(!stage.press("l").draw().contains(&notice));
    // A mistake stays visible while it applies, whatever is typed.
    stage.lesson(|view| view.mistake = Some(Message::new("process.gone").with("who", "gv0")));
    stage.lesson(|view| _ = view.record.steps.entry("kill".into()).or_default().typed.insert(7));
    assert!(stage.draw().contains("gv0"), "{}", stage.draw());
}

#[test]
fn a_digit_answers_only_at_an_empty_prompt() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.press("2");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Answer("notice".into(), "timer".into()))]);
    stage.effects.clear();
    assert_eq!(stage.press("4").typed(), "", "there is no fourth choice, and no command begins so");
    assert_eq!(stage.press("x").shell("x").press("2?").typed(), "x2?");
    stage.shell("\r\n\x1b]133;C\x07");
    assert_eq!(stage.press("2?").typed(), "2?", "while something runs the keys are its own");
}

#[test]
fn a_digit_typed_during_a_check_answers_afterwards() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.answered("told").press("l").shell("l\x08 \x08").press("<esc>c").effects.clear();
    assert_eq!(stage.press("2").effects, []);
    assert_eq!(stage.lesson(|view| view.phase = Phase::Checking).effects, []);
    stage.lesson(|view| {
        view.phase = Phase::Acting;
        let truth = Truth {
            choice: "timer".into(),
            evidence: Message::new("predicted.seen"),
            plain: false,
        };
        view.record.steps.entry("kill".into()).or_default().truths.insert("notice".into(), truth);
    });
    assert_eq!(stage.effects[0], Effect::Lesson(Wish::Answer("notice".into(), "timer".into())));
}

/// A terminal copies either a block or whole rows, so a suggested command must also run when it is
/// copied together with its margin.
#[test]
fn a_copied_command_runs() {
    let long = "mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /x";
    for (width, height, columns) in [(120, 40, 46), (90, 50, 90)] {
        let mut stage = Stage::lab("en", width, height);
        stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[2].lines[0].line = long.into());
        let drawn = if width < 120 { stage.press("<pgdn>") } else { &mut stage }.draw();
        let (_, copied) = drawn.split_once("▸ ").unwrap_or_else(|| panic!("{drawn}"));
        let first = columns - drawn.lines().find_map(|line| line.find("mount")).unwrap_or(0);
        let rows = copied
            .lines()
            .enumerate()
            .map(|(i, row)| row.chars().take(if i == 0 { first } else { columns }).collect());
        let rows = rows
            .map(|row: String| row.replace(" Tab ", "").trim_end().to_owned())
            .collect::<Vec<_>>();
        let last = rows.iter().position(|row| !row.ends_with('\\')).unwrap_or(0);
        let line = rows[..=last].join("\n").replace("\\\n", "");
        assert_eq!(line.split_whitespace().collect::<Vec<_>>().join(" "), long, "{drawn}");
    }
}

/// The question stays visible below a long hint, and a hidden question cannot be answered.
#[test]
fn only_a_visible_question_can_be_answered() {
    for (width, height) in [(60, 20), (80, 24), (120, 24), (120, 40)] {
        let mut stage = Stage::lab("en", width, height);
        stage.lesson(|view| {
            Arc::make_mut(&mut view.lab).steps[2].hints[0]
                .set(Lang::En, &"It takes many words. ".repeat(40));
            view.record.steps.entry("kill".into()).or_default().hints = 1;
        });
        let seen = stage.draw();
        assert!(seen.contains("It takes many") && seen.contains(" 3  when a node tells"), "{seen}");
        assert!(stage.press("<esc>y").draw().contains(" 3  when a node tells"), "{}", stage.draw());
        stage.press("<esc>?").effects.clear();
        assert_eq!(stage.press("2").effects, []);
        stage.press("<esc><esc>z").effects.clear();
        assert_eq!(stage.press("2").effects, []);
    }
}

#[test]
fn full_width_keys_work_as_shortcuts() {
    let mut stage = Stage::lab("zh-CN", 80, 24);
    assert_eq!(stage.press("？").typed(), "");
    let help = stage.draw();
    assert_eq!(stage.press("<esc>?").draw(), help);
    assert_eq!(stage.press("<esc>x？").typed(), "x？", "within a line it is a letter");
}

/// Input is held back until the step is ready, and no key changes the world.
#[test]
fn input_waits_while_a_step_is_prepared() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.lesson(|view| view.phase = Phase::Preparing);
    assert_eq!(stage.press("ls<enter>pwd<enter><esc> ").typed(), "ls");
    stage.lesson(|view| view.phase = Phase::Acting);
    assert_eq!(stage.typed(), "\rpwd\r");
}

/// A fast typist is ahead of the shell's echo. The digit in `lab kill n2` must still not answer the
/// question.
#[test]
fn input_that_is_not_echoed_yet_counts() {
    let mut stage = Stage::lab("en", 80, 24);
    assert_eq!(stage.press("n").typed(), "n");
    stage.act(Action::Shell(b"\x1b[?25h".to_vec()));
    assert_eq!(stage.press("2?<tab>").typed(), "2?\t", "what came was not the echo");
    stage.shell("n2\x08 \x08\x08 \x08");
    stage.press("2");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Answer("notice".into(), "timer".into()))]);
}

/// The suggestion shrinks as it is typed, and disappears when the input differs.
#[test]
fn tab_inserts_the_suggested_command() {
    let mut stage = Stage::lab("en", 80, 24);
    assert!(stage.draw().contains("# lab kill n1   Tab"));
    assert_eq!(stage.press("<tab>").typed(), "lab kill n1");
    stage.shell("lab k");
    assert!(stage.draw().contains("# lab kill n1\n"));
    assert_eq!(stage.press("<tab>").typed(), "\t", "in a line Tab is the shell's");
    assert!(stage.shell("x").draw().contains("# lab kx\n"));
    let full =
        format!("{}\x1b]133;A\x07{}# \x1b]133;B\x07lab kill n1", "\r\n".repeat(24), "~".repeat(61));
    let drawn = stage.shell(&full).draw();
    assert!(
        drawn.contains("# lab kill n1\n"),
        "a fully typed command has no suggestion, even at the edge: {drawn}"
    );
}

#[test]
fn tab_moves_to_the_next_step_once_passed() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.answered("timer").lesson(|view| view.phase = Phase::Passed);
    stage.lesson(|view| view.at = 0);
    assert!(stage.draw().contains("(next step; it starts from a fresh setup)   Tab"));
    stage.effects.clear();
    stage.press("<tab>");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Next)]);
}

/// Each press of Esc z does what the bottom row says. While the shell is hidden, the bottom row
/// does not mention Tab, but Tab still restores the shell.
#[test]
fn zoom_cycles_through_shell_and_diagram() {
    let mut stage = Stage::lab("en", 80, 24);
    assert!(stage.press("<esc>z").draw().contains("Esc z diagram only"));
    let picture = stage.press("<esc>z").draw();
    assert!(picture.contains("Esc z all panes") && !picture.contains("Tab"), "{picture}");
    assert!(stage.press("<tab>").draw().contains("root@server1"));
}

#[test]
fn tab_does_nothing_during_a_check() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.lesson(|view| view.phase = Phase::Checking);
    assert!(stage.draw().contains("# Checking\n"));
    stage.press("<tab><tab>");
    assert_eq!(stage.effects, []);
    stage.lesson(|view| view.phase = Phase::Passed).press("<tab>");
    assert_eq!(stage.effects, [Effect::Leave { sure: false }], "the list follows the last step");
}

#[test]
fn background_output_does_not_disable_tab_and_digits() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.shell("\r\nOK\r\n").press("2");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Answer("notice".into(), "timer".into()))]);
    stage.effects.clear();
    assert_eq!(stage.press("<tab>").typed(), "lab kill n1");
}

#[test]
fn the_open_question_appears_exactly_once() {
    for (width, height) in [(60, 20), (80, 24), (120, 24), (120, 30), (120, 40)] {
        let text = Stage::lab("en", width, height).draw();
        assert_eq!(text.matches("When do the others notice").count(), 1, "{text}");
    }
}

/// In vim, less and top, even Esc goes to the program. The prefix key is then Ctrl-].
#[test]
fn a_full_screen_program_gets_every_key() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.shell("vim\r\n\x1b]133;C\x07\x1b[?1049h");
    assert_eq!(stage.press("<esc><tab>1?<pgdn>").typed(), "\u{1b}\t1?\u{1b}[6~");
    stage.press("<ctrl-]>c");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Check)]);
}

/// The prompt of a container shell has no OSC 133 marks, so that shell receives Tab, digits and
/// `?`. Esc remains the prefix key.
#[test]
fn a_containers_shell_has_its_own_tab() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.shell("lxc-attach -n web\r\n\x1b]133;C\x07root@web:/# ");
    assert_eq!(stage.press("<tab>1?").typed(), "\t1?");
    stage.press("<esc>c");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Check)]);
}

#[test]
fn a_finished_command_is_reported_with_its_result() {
    let mut stage = Stage::lab("en", 80, 24);
    let began = stage.ui.now;
    stage
        .shell("\x1b]133;D;0;/root\x07ls\r\n\x1b]133;C;    1  ls\x07nothing\r\n")
        .shell("\x1b]133;D;2;/root\x07");
    let (line, folder, output) = ("ls".into(), "/root".into(), "nothing\n".into());
    let typed = What::Typed { line, folder, status: 2, output, began };
    assert_eq!(stage.effects, [Effect::Report(typed)]);
}

/// The question stays until it is answered correctly. Its explanation then appears above the next
/// question.
#[test]
fn a_wrong_answer_keeps_its_question() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.lesson(|view| {
        let predict = &mut Arc::make_mut(&mut view.lab).steps[2].predict;
        let other = Question { id: "other".into(), ..predict[0].clone() };
        let predict = Arc::make_mut(predict);
        predict.push(other);
        predict[0].because.set(Lang::En, "Nobody tells them. The dead are silent.");
        let truth = Truth {
            choice: "timer".into(),
            evidence: Message::new("predicted.seen"),
            plain: false,
        };
        let truths = ["notice", "other"].map(|id| (id.to_owned(), truth.clone()));
        view.record.steps.entry("kill".into()).or_default().truths.extend(truths);
    });
    let asked = |stage: &Stage| stage.ui.question().map(|question| question.id);
    assert_eq!(asked(stage.answered("told")).as_deref(), Some("notice"));
    assert_eq!(asked(stage.press("l")).as_deref(), Some("notice"));
    assert!(stage.answered("timer").draw().contains("Nobody tells them. The dead are silent."));
    assert_eq!(asked(&stage).as_deref(), Some("other"));
    // If an answer turns out to be wrong, its question reappears, even while the user is reading
    // the next question.
    let truths = |stage: &mut Stage, ids: &[&str]| {
        let truth = Truth {
            choice: "timer".into(),
            evidence: Message::new("predicted.seen"),
            plain: false,
        };
        let truths = ids.iter().map(|id| ((*id).to_owned(), truth.clone())).collect();
        stage.lesson(|view| view.record.steps.entry("kill".into()).or_default().truths = truths);
    };
    truths(&mut stage, &[]);
    assert_eq!(asked(stage.answered("told")).as_deref(), Some("other"));
    truths(&mut stage, &["notice"]);
    assert_eq!(asked(&stage).as_deref(), Some("notice"));
}

/// The message "Noted." appears at every screen width, even if the question's choices are short.
#[test]
fn an_answer_that_cannot_be_checked_yet_is_acknowledged() {
    for (width, height) in [(80, 24), (120, 24), (120, 40)] {
        let mut stage = Stage::lab("en", width, height);
        stage.lesson(|view| {
            let predict = &mut Arc::make_mut(&mut view.lab).steps[2].predict;
            Arc::make_mut(predict)[0].options =
                Options::These(["yes", "no"].map(|one| (one.into(), Text::default())).into());
        });
        assert!(stage.answered("yes").draw().contains("Noted."), "{}", stage.draw());
    }
}

/// The user can keep typing while the guide is open.
#[test]
fn page_down_opens_the_full_guide_on_a_small_terminal() {
    let mut stage = Stage::lab("en", 80, 24);
    assert!(!stage.draw().contains("Whose timer runs out first"));
    assert!(stage.press("<pgdn>").draw().contains("Whose timer runs out first"));
    assert_eq!(stage.press("l").typed(), "l");
    assert!(stage.draw().contains("Whose timer runs out first"));
    assert!(!stage.press("<esc>").draw().contains("Whose timer runs out first"));
    assert!(!stage.ui.lent);
}

#[test]
fn language_and_theme_switch_and_are_saved() {
    let mut stage = Stage::list("en", 80, 24);
    stage.press("LT");
    assert_eq!((stage.ui.texts.tag(), stage.ui.theme.name()), ("zh-CN", "light"));
    assert_eq!(stage.effects, [Effect::Keep, Effect::Keep]);
}

/// If a lab fails to open, the screen returns to the list of labs and shows the reason.
#[test]
fn a_lab_that_cannot_be_opened_says_why() {
    let mut stage = Stage::list("en", 80, 24);
    stage.press("j<enter>");
    assert_eq!(stage.effects, [Effect::Open("safety".into())]);
    assert!(stage.draw().contains("Opening the lab's world"));
    stage.act(Action::Closed("user namespaces are forbidden; try `terrarium doctor`".into()));
    assert_eq!(stage.ui.place, Place::List);
    assert!(stage.draw().contains("try `terrarium doctor`"));
}

#[test]
fn a_failed_command_with_a_full_width_character_gets_a_hint() {
    let after = |line: &str, status: u8| {
        let mut stage = Stage::lab("en", 120, 40);
        stage.shell(&format!("\r\n\x1b]133;C;  1  {line}\x07\x1b]133;D;{status};/\x07")).draw()
    };
    let screen = after("grep '好，' a ｜ wc", 2);
    assert!(
        screen.contains("  grep '好，' a ｜ wc")
            && screen.contains(&format!("\n{:16}^^", ""))
            && screen.contains("U+FF5C"),
        "{screen}"
    );
    assert!(after("ls\u{3000}", 127).contains("U+3000"));
    assert!(!after("echo 好，", 0).contains("U+"), "the command succeeded");
    assert!(!after("cat 文件", 1).contains("U+"), "Chinese letters are not mistakes");
}
