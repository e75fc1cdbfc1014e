//! Presentation mode: what the audience sees, and what the presenter's key does.

use std::io::Write;
use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use flate2::{Compression, write::GzEncoder};
use insta::assert_snapshot;
use ratatui::buffer::Cell;
use ratatui::style::{Color, Modifier};
use serde_json::json;
use terrarium::lab::action::Action::Still;
use terrarium::lab::check::CheckResult;
use terrarium::lab::check::question::{Question, Truth};
use terrarium::lab::progress::State;
use terrarium::lab::session::{Phase, Probe};
use terrarium::lab::text::Message;
use terrarium::lab::{Picture, Progress};
use terrarium::tui::action::{Effect, Wish};
use terrarium::tui::shared_moment::Replay;
use terrarium::tui::text::Texts;
use terrarium::tui::theme::{Depth, Paint, Theme};
use terrarium::tui::{Action, notes};
use terrarium::world::{What, World};

use super::support::{Stage, drawn};
use super::{LANGUAGES, moments, storage};

#[test]
fn presentation_mode_uses_large_names_and_no_small_text() {
    for language in LANGUAGES {
        let mut stage = Stage::moment(&moments::partition(), language, 100, 30);
        assert_snapshot!(language, stage.press("<esc>P").draw());
    }
    let mut stage = Stage::moment(&moments::election(), "en", 100, 30);
    assert_snapshot!("election", stage.press("<esc>P").draw());
    let n5 = Theme::new("dark", Depth::Full).of(Paint::Way).fg;
    let squares = stage.buffer().content.iter().filter(|cell| Some(cell.bg) == n5).count();
    assert_eq!(squares, 2 * (9 + 11), "its name in squares of two cells");
    // Without colours, a leader's box is in reverse video and its name is not.
    let mut stage = Stage::moment(&moments::partition(), "en", 100, 30);
    stage.ui.theme = Theme::new("dark", Depth::None);
    let buffer = stage.press("<esc>P").buffer();
    let is_lit = |cell: &Cell| cell.modifier.contains(Modifier::REVERSED);
    let row = buffer.content.chunks(100).find(|row| {
        row.windows(6)
            .any(|word| "LEADER".chars().zip(word).all(|(c, cell)| cell.symbol() == c.to_string()))
    });
    let row = row.expect("somebody leads");
    let role = row.iter().position(|cell| cell.symbol() == "L").expect("it is there");
    let name = &row[role - 16..role - 2];
    assert!(name.iter().any(is_lit) && !name.iter().all(is_lit), "{name:?}");
    // Among several held messages, the next one to be delivered is highlighted.
    let mut stage = Stage::moment(&moments::held("n1"), "en", 100, 30);
    stage.press("<esc>P").lesson(|view| {
        Arc::make_mut(&mut view.lab).steps[2].lines[0].line =
            "lab deliver --from n1 --to n3".into();
    });
    assert_eq!(stage.grounds("▮▮ SET bamboo 832"), [ground(Paint::Text)]);
    assert!(!stage.draw().contains("▸n2"), "an audience cannot read message ids");
    let mut stage = Stage::storage(&storage::brick_down(), Picture::Volume, "en", 100, 30);
    assert_snapshot!("volume", stage.press("<esc>P").draw());
}

/// Returns the colour of a background.
fn ground(paint: Paint) -> Color {
    Theme::new("dark", Depth::Full).on(Paint::Ink, paint).bg.expect("a colour")
}

/// Returns the third step in presentation mode, with a question open.
fn hall() -> Stage {
    let mut stage = Stage::lab("en", 100, 30);
    stage.press("<esc>P").effects.clear();
    stage.world.links.rules.clear();
    stage
}

/// Advances the clock by `letters` ticks, and returns the text that the script typed in that time.
fn after(stage: &mut Stage, letters: usize) -> String {
    for _ in 0..letters {
        stage.act(Action::Time(stage.ui.now + 1_000_000));
    }
    stage.typed()
}

/// Pressing the key again while a command is being typed types the rest of the command at once.
/// Auto-repeat counts as one press.
#[test]
fn the_presenter_key_types_the_next_command() {
    let mut stage = hall();
    stage.press("<pgdn><pgdn><pgdn>");
    assert_eq!(after(&mut stage, 5), "lab k");
    assert_eq!(after(&mut stage, 20), "ill n1\r");
    let mut stage = hall();
    stage.press(" ");
    assert_eq!(after(&mut stage, 3), "lab");
    assert_eq!(stage.press(" ").typed(), " kill n1\r");
    assert_eq!(after(&mut stage, 5), "");
}

/// Typing starts after a pause for reading, and the user's keys cannot interrupt it.
#[test]
fn a_solution_is_typed_automatically() {
    let mut stage = Stage::lab("en", 100, 30);
    stage.lesson(|view| {
        view.phase = Phase::Showing;
        view.record.steps.entry("kill".into()).or_default().state = State::BeingShown;
    });
    assert!(!stage.draw().contains("When do the others notice"), "nobody is asked");
    assert_eq!(after(&mut stage, 1), "");
    assert_eq!(after(&mut stage, 5), "lab ");
    assert_eq!(stage.press("x2").typed(), "");
    assert_eq!(after(&mut stage, 20), "kill n1\r");
    stage.shell("\r\n\x1b]133;C\x07");
    assert_eq!(stage.press("x<enter>").typed(), "", "nor between two lines");
    stage.lesson(|view| view.phase = Phase::Acting);
    assert_eq!(stage.press("x").typed(), "x");
}

/// The notes show the goal, the remaining commands and the answers, and finally the debrief.
#[test]
fn the_lecturer_has_notes() {
    let lab = Stage::lab("en", 80, 24).ui.cards[0].lab.clone();
    let folder = tempfile::tempdir().expect("a folder");
    let mut progress = Progress::open(folder.path(), &lab.id);
    (progress.seed, progress.record.at) = (7, Some("kill".into()));
    let read = |progress: &Progress| {
        let (texts, theme) = (Texts::new("en"), Theme::new("dark", Depth::Full));
        notes::lines(&notes::view(&lab, progress), &texts, &theme, 80)
            .iter()
            .map(|line| format!("{line}\n"))
            .collect()
    };
    let mut all: String = read(&progress);
    progress.note("kill", |record| record.begun = Some((1, 1)));
    all += &read(&progress);
    let truth =
        Truth { choice: "timer".into(), evidence: Message::new("predicted.seen"), plain: false };
    progress.note("kill", |record| {
        record.typed.extend([0, 1]);
        record.truths.insert("notice".into(), truth);
    });
    assert_snapshot!("notes", all + &read(&progress));
    progress.note("kill", |record| record.typed = [1].into());
    assert!(!read(&progress).contains("PgDn will type"), "skipped commands are not listed");
}

/// During automatic slow motion, the screen does not reveal who the next leader will be. During a
/// manual rewind, it does.
#[test]
fn slow_motion_does_not_reveal_later_events() {
    let mut stage = hall();
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    for event in moments::partition().events {
        stage.world.apply(&event);
        stage.act(Action::Event(Arc::new(event)));
    }
    stage.act(Action::Key(KeyEvent::new(KeyCode::PageUp, KeyModifiers::SHIFT)));
    assert!(stage.ui.moment.is_none(), "it scrolls the shell");
    let now = stage.world.clone();
    let won = now.raft.eras.iter().find(|era| era.term == 2).map_or(0, |era| era.from);
    let knows = |stage: &Stage| stage.draw().contains("n3 leads term 2");
    stage.ui.moment = stage.ui.past.when(won - 1);
    assert!(!knows(&stage));
    stage.ui.lent = true;
    assert!(knows(&stage));
}

/// A replay opens at its last moment and can show any other, with the commands that had run by
/// then.
#[test]
fn a_moment_file_can_be_replayed() {
    let file = tempfile::NamedTempFile::new().expect("a file");
    let mut story = moments::partition();
    let typed = What::Typed {
        line: "lab heal".into(),
        folder: "/".into(),
        status: 0,
        output: "6 links\n".into(),
        began: 0,
    };
    story.wait(2_000).happens("shell", false, typed);
    let mut packed = GzEncoder::new(&file, Compression::fast());
    let start = World { at: story.events[0].at, ..World::default() };
    writeln!(packed, "{}", json!({ "snapshot": start })).expect("written");
    for event in &story.events {
        writeln!(packed, "{}", json!(event)).expect("written");
    }
    packed.finish().expect("written");
    let mut replay = Replay::open(file.path(), Stage::list("en", 120, 40).ui).expect("a moment");
    assert_eq!(replay.world.raft, story.world().raft);
    assert!(replay.ui.hall.is_some(), "a replay uses presentation mode");
    let seen = |replay: &Replay| drawn(&replay.world, &replay.ui);
    let last = seen(&replay);
    assert!(
        last.contains("Two leaders") && last.contains("# lab heal") && !last.contains("s ago"),
        "{last}"
    );
    replay.key(KeyCode::Home.into());
    assert!(!seen(&replay).contains("Two leaders"));
    (0..200).for_each(|_| assert!(replay.key(KeyCode::PageDown.into())));
    assert_eq!(seen(&replay), last);
    replay.key(KeyCode::Char(' ').into());
    let now = replay.ui.now;
    replay.act(Action::Time(now + 38_000_000));
    assert!(replay.ui.plays.is_some() && !seen(&replay).contains("Two leaders"));
    replay.act(Action::Time(now + 100_000_000));
    assert_eq!((&replay.ui.plays, seen(&replay)), (&None, last));
    assert!(!replay.key(KeyCode::Char('q').into()));
}

/// Other input from the presenter goes to the shell and pauses the script. The digits of the answer
/// choices are then no longer highlighted as keys.
#[test]
fn the_presenter_can_type_other_commands() {
    let mut stage = hall();
    assert_eq!(stage.grounds(" 1 "), [ground(Paint::Text)]);
    stage.press("<pgdn>");
    assert_eq!(after(&mut stage, 3), "lab");
    assert_eq!(stage.press("x").typed(), "x");
    assert_eq!(stage.grounds(" 1 "), [ground(Paint::Ground)]);
    assert_eq!(after(&mut stage, 3), "");
    assert_eq!(
        stage.shell("labx").press(" y").typed(),
        " y",
        "within a line, Space goes to the shell"
    );
}

/// The next press of the presenter's key reveals the answer, whether or not the audience answered,
/// and the script continues. Faults that the script did not cause are repaired first.
#[test]
fn the_presenter_key_reveals_the_answer() {
    let mut stage = hall();
    let truth =
        Truth { choice: "timer".into(), evidence: Message::new("predicted.seen"), plain: false };
    stage.lesson(|view| {
        view.record.steps.entry("kill".into()).or_default().truths.insert("notice".into(), truth);
    });
    assert!(stage.draw().contains("PgDn lab kill n1"));
    stage.lesson(|view| view.record.steps.entry("kill".into()).or_default().typed = [0].into());
    stage.world.raft.nodes.get_mut("n2").expect("the node that the next line writes to").alive =
        false;
    assert!(stage.draw().contains("PgDn lab start n2"));
    stage.world.raft.nodes.get_mut("n2").expect("it is there").alive = true;
    stage.effects.clear();
    let timer = [Effect::Lesson(Wish::Answer("notice".into(), "timer".into()))];
    assert_eq!(stage.answered("told").press("2").effects, timer, "a wrong answer can be changed");
    stage.effects.clear();
    assert_eq!(stage.press("<pgdn>").effects, timer);
    assert!(
        stage
            .answered("timer")
            .draw()
            .contains("✓ when their own timer runs out  Nobody tells them.")
    );
    stage.effects.clear();
    assert_eq!(stage.press("2").effects, [], "a revealed answer cannot be changed");
    after(&mut stage, 1);
    stage.effects.clear();
    stage.press("<pgdn>");
    assert_eq!(after(&mut stage, 3), "tim");
}

/// All questions are asked before any command runs. After the commands have run, the screen shows
/// whichever question's correct answer has been determined.
#[test]
fn questions_are_asked_in_order() {
    let mut stage = hall();
    stage.lesson(|view| {
        let questions = Arc::make_mut(&mut Arc::make_mut(&mut view.lab).steps[2].predict);
        questions.push(Question { id: "second".into(), ..questions[0].clone() });
    });
    let asks = |stage: &Stage| stage.ui.question().map_or(String::new(), |question| question.id);
    assert_eq!((after(&mut stage, 1), asks(&stage)), (String::new(), "notice".into()));
    assert_eq!(after(stage.press("<pgdn>"), 30), "");
    assert_eq!(asks(&stage), "second");
    assert_eq!(after(stage.press("<pgdn>"), 30), "lab kill n1\r");
    assert_eq!(asks(&stage), "notice");
    let truth =
        Truth { choice: "timer".into(), evidence: Message::new("predicted.seen"), plain: false };
    stage.lesson(|view| {
        let kept = view.record.steps.entry("kill".into()).or_default();
        kept.typed = [0].into();
        kept.truths.insert("second".into(), truth);
    });
    assert_eq!(asks(&stage), "second");
    stage.effects.clear();
    assert_eq!(
        stage.press("<pgdn>").effects,
        [Effect::Lesson(Wish::Answer("second".into(), "timer".into()))]
    );
}

/// The presenter's key interrupts a command that is blocked because time is frozen. If a step needs
/// frozen time and time was unfrozen too early, the key restarts the step.
#[test]
fn frozen_time_never_blocks_the_presenter() {
    let mut stage = hall();
    stage.world.frozen = true;
    stage.shell("# \x1b]133;B\x07lab client n1 SET a 1\r\n\x1b]133;C\x07");
    assert_eq!(stage.press("<pgdn>").typed(), "\x03");
    let mut stage = hall();
    stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[2].setup = vec![Still]);
    stage.world.frozen = true;
    assert!(stage.draw().contains("PgDn lab kill n1"), "the step freezes time on purpose");
    stage.world.frozen = false;
    after(stage.press("<pgdn>"), 1);
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Undo)]);
}

/// Before typing, the script clears any text at the prompt, waits for a running program, and
/// restarts the shell if it has exited.
#[test]
fn the_shell_is_made_ready_before_typing() {
    let mut stage = hall();
    stage.shell("# \x1b]133;B\x07").press("x").shell("x").typed();
    stage.press("<pgdn>");
    assert_eq!(after(&mut stage, 3), "\x05\x15lab");
    let mut stage = hall();
    stage.shell("# \x1b]133;B\x07sleep 9\r\n\x1b]133;C;1  sleep 9\x07").press("<pgdn><pgdn>");
    assert_eq!(after(&mut stage, 3), "");
    assert!(stage.draw().contains("Ctrl-C stops it"));
    stage.shell("\x1b]133;D;0;/\x07# \x1b]133;B\x07").effects.clear();
    stage.lesson(|_| {});
    assert_eq!(after(&mut stage, 30), "", "the output stays readable");
    assert_eq!(after(stage.press("<pgdn>"), 30), "lab kill n1\r");
    after(&mut stage, 1);
    stage.act(Action::ShellEnded).effects.clear();
    assert!(stage.draw().contains("PgDn start a new shell"));
    assert!(matches!(stage.press("<pgdn>").effects[..], [Effect::Shell(..)]));
}

#[test]
fn the_presenter_key_scrolls_and_closes_a_page() {
    let mut stage = hall();
    stage.press("<esc>?");
    assert!(stage.ui.page.is_some());
    for _ in 0..20 {
        stage.press("<pgdn>");
    }
    assert_eq!(stage.ui.page, None);
}

/// If the step has become impossible, the presenter's key runs the check, and two more presses
/// restart the step.
#[test]
fn an_impossible_step_is_restarted_and_then_skipped() {
    let mut stage = hall();
    stage.answered("timer").lesson(|view| {
        view.record.steps.entry("kill".into()).or_default().typed.extend([0, 1]);
    });
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Check)]);
    stage.effects.clear();
    stage.lesson(|view| {
        view.record.steps.entry("kill".into()).or_default().attempts = 1;
        let [saw, hoped, look] = ["x"; 3].map(Message::new);
        view.probes.fill(Probe::Found(CheckResult { passed: false, saw, hoped, look }));
    });
    assert!(stage.draw().contains("PgDn restart this step"));
    after(&mut stage, 1);
    assert_eq!(stage.press("<pgdn>").effects, []);
    assert!(stage.draw().contains("Press PgDn: restart this step"));
    after(&mut stage, 1);
    assert_eq!(stage.press("<enter> ").effects, [], "Enter and Space never discard work");
    after(&mut stage, 1);
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Undo)]);
    // After a second failure, the step is skipped.
    assert!(stage.draw().contains("PgDn skip this step"));
    stage.effects.clear();
    stage.lesson(|view| view.mistake = Some(Message::new("x")));
    after(&mut stage, 1);
    after(stage.press("<pgdn>"), 1);
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Undo)]);
}

/// If the audience has not answered a question, that does not count as a mistake.
#[test]
fn an_answer_found_by_a_check_is_revealed() {
    let mut stage = hall();
    let truth =
        Truth { choice: "timer".into(), evidence: Message::new("predicted.seen"), plain: false };
    stage.lesson(|view| {
        let kept = view.record.steps.entry("kill".into()).or_default();
        (kept.attempts, kept.typed, view.holds) = (1, [0, 1].into(), true);
        kept.truths.insert("notice".into(), truth);
    });
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Answer("notice".into(), "timer".into()))]);
    assert!(!stage.answered("timer").draw().contains("restart this step"));
}

#[test]
fn the_check_waits_for_a_command_to_take_effect() {
    let mut stage = hall();
    stage.lesson(|view| {
        view.record.steps.entry("kill".into()).or_default().typed.extend([0, 1]);
    });
    let now = stage.ui.now;
    stage.ui.hall.as_mut().expect("a hall").ended = now;
    assert_eq!(stage.press("<pgdn>").effects, []);
    stage.lesson(|view| view.holds = true);
    after(&mut stage, 1);
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Check)]);
}

/// A command meant for a leader that has been deposed is not typed, and a full-screen program still
/// receives its keys.
#[test]
fn the_bottom_row_describes_the_next_action() {
    let mut stage = hall();
    let leader = stage.world.raft.leader().map(|(name, _)| name.to_owned()).expect("a leader");
    let led_by = |stage: &mut Stage, name: &str| {
        let names = [("leader".to_owned(), name.to_owned())].into();
        stage.lesson(|view| {
            Arc::make_mut(&mut view.lab).steps[2].lines[0].line = "lab kill {leader}".into();
            view.record.steps.entry("kill".into()).or_default().names = names;
        });
        stage.draw().lines().last().unwrap_or_default().to_owned()
    };
    assert!(led_by(&mut stage, &leader).contains(&format!("PgDn lab kill {leader}")));
    assert!(led_by(&mut stage, "n2").contains("PgDn restart this step"));
    stage.world.frozen = true;
    stage.shell("# \x1b]133;B\x07less f\r\n\x1b]133;C\x07\x1b[?1049h");
    let row = stage.draw().lines().last().unwrap_or_default().to_owned();
    assert!(row.contains("Ctrl-]") && !row.contains("PgDn"), "{row}");
}

#[test]
fn faults_outside_the_script_are_repaired_first() {
    let mut stage = hall();
    stage.lesson(|view| view.record.steps.entry("kill".into()).or_default().typed.extend([0]));
    stage.world.raft.nodes.get_mut("n2").expect("the node that the next line writes to").alive =
        false;
    stage.press("<pgdn>");
    assert_eq!(after(&mut stage, 20), "lab start n2\r");
    stage.world.frozen = true;
    stage.shell("\r\n# \x1b]133;B\x07").press("<pgdn>");
    assert_eq!(after(&mut stage, 20), "lab thaw\r");
}

/// Any key brings back a blanked screen.
#[test]
fn the_dot_key_blanks_the_screen() {
    let mut stage = hall();
    let dark = stage.press(".").draw();
    assert_eq!((dark.trim(), stage.effects.len()), ("", 0));
    assert!(!stage.press("<pgdn>").draw().trim().is_empty());
}

/// After the last command and answer, the presenter's key checks the step and then moves on.
#[test]
fn the_presenter_key_moves_to_the_next_step_and_lab() {
    let mut stage = hall();
    stage.answered("timer").lesson(|view| {
        view.record.steps.entry("kill".into()).or_default().typed.extend([0, 1]);
        view.holds = true;
    });
    stage.press("<pgdn><pgdn>").lesson(|view| view.phase = Phase::Checking).press("<pgdn>");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Check)], "once");
    stage.effects.clear();
    stage.lesson(|view| view.phase = Phase::Passed);
    assert_eq!(after(&mut stage, 9), "");
    assert!(stage.draw().contains("That was the last step"), "the lab stays open");
    assert_eq!(stage.press("<pgdn>").effects, [], "an extra press does not close it");
    assert_eq!(after(&mut stage, 1), "");
    assert!(stage.draw().contains("PgDn next lab: "));
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Open("safety".into())]);
    stage.effects.clear();
    let later = stage.ui.now + 1_000_000;
    stage.lesson(|view| view.at = 0).act(Action::Time(later)).press("<pgdn>");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Next)]);
}
