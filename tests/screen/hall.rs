//! A lab shown to a hall: what the last row reads, and the one key that goes on.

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

/// Large names, the question, and nothing that is small.
#[test]
fn a_hall_reads() {
    for language in LANGUAGES {
        let mut stage = Stage::moment(&moments::partition(), language, 100, 30);
        assert_snapshot!(language, stage.press("<esc>P").draw());
    }
    let mut stage = Stage::moment(&moments::election(), "en", 100, 30);
    assert_snapshot!("election", stage.press("<esc>P").draw());
    let n5 = Theme::new("dark", Depth::Full).of(Paint::Way).fg;
    let squares = stage.buffer().content.iter().filter(|cell| Some(cell.bg) == n5).count();
    assert_eq!(squares, 2 * (9 + 11), "its name in squares of two cells");
    // Without colours a leader's plate is lit, and its name dark.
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
    // Of many held messages the one that is let go next is lit.
    let mut stage = Stage::moment(&moments::held("n1"), "en", 100, 30);
    stage.press("<esc>P").lesson(|view| {
        Arc::make_mut(&mut view.lab).steps[2].lines[0].line =
            "lab deliver --from n1 --to n3".into();
    });
    assert_eq!(stage.grounds("▮▮ SET bamboo 832"), [ground(Paint::Text)]);
    assert!(!stage.draw().contains("▸n2"), "nobody reads so much from there");
    let mut stage = Stage::storage(&storage::brick_down(), Picture::Volume, "en", 100, 30);
    assert_snapshot!("volume", stage.press("<esc>P").draw());
}

/// The colour of a ground.
fn ground(paint: Paint) -> Color {
    Theme::new("dark", Depth::Full).on(Paint::Ink, paint).bg.expect("a colour")
}

/// The hall's third step, with a question open.
fn hall() -> Stage {
    let mut stage = Stage::lab("en", 100, 30);
    stage.press("<esc>P").effects.clear();
    stage.world.links.rules.clear();
    stage
}

/// What was typed after so many letters' time.
fn after(stage: &mut Stage, letters: usize) -> String {
    for _ in 0..letters {
        stage.act(Action::Time(stage.ui.now + 1_000_000));
    }
    stage.typed()
}

/// The presenter's key types the next command letter by letter, and Enter; pressed again, all that is left at once. Held down it is
/// pressed once.
#[test]
fn one_key_types() {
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

/// A step that is shown is typed before one's eyes, after a moment to read what the command is for; no key comes between.
#[test]
fn a_shown_step_is_typed() {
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

/// The lecturer reads what to say, what the key types, and what the questions come to; in the end, what it meant.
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
    assert!(!read(&progress).contains("PgDn will type"), "what was left out is not made up for");
}

/// A picture that lingers does not tell who leads next; who has gone back sees it.
#[test]
fn nobody_knows_what_comes() {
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

/// What somebody shared opens at its last moment, and shows any other; what was typed by then stands in the shell.
#[test]
fn a_moment_is_looked_at() {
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
    assert!(replay.ui.hall.is_some(), "as the hall saw it");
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

/// Whoever types something else has the shell, and the script waits; what a digit would answer does not look like a key then.
#[test]
fn one_can_improvise() {
    let mut stage = hall();
    assert_eq!(stage.grounds(" 1 "), [ground(Paint::Text)]);
    stage.press("<pgdn>");
    assert_eq!(after(&mut stage, 3), "lab");
    assert_eq!(stage.press("x").typed(), "x");
    assert_eq!(stage.grounds(" 1 "), [ground(Paint::Ground)]);
    assert_eq!(after(&mut stage, 3), "");
    assert_eq!(stage.shell("labx").press(" y").typed(), " y", "in a line a blank is a blank");
}

/// What came out of a question is told by the next press, whether or not the hall answered; then the script goes on. What somebody undid
/// since is put right first.
#[test]
fn a_question_comes_out() {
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
    assert_eq!(stage.answered("told").press("2").effects, timer, "who is wrong thinks again");
    stage.effects.clear();
    assert_eq!(stage.press("<pgdn>").effects, timer);
    assert!(
        stage
            .answered("timer")
            .draw()
            .contains("✓ when their own timer runs out  Nobody tells them.")
    );
    stage.effects.clear();
    assert_eq!(stage.press("2").effects, [], "an answer that is told is not given again");
    after(&mut stage, 1);
    stage.effects.clear();
    stage.press("<pgdn>");
    assert_eq!(after(&mut stage, 3), "tim");
}

/// Each question is asked before anything is done, or its answer would stand there first; then all look at the one that came out.
#[test]
fn one_question_after_the_other() {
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

/// A command that waits in frozen time is ended, for nothing else could; and where time ran too early the step begins anew.
#[test]
fn frozen_time_blocks_nobody() {
    let mut stage = hall();
    stage.world.frozen = true;
    stage.shell("# \x1b]133;B\x07lab client n1 SET a 1\r\n\x1b]133;C\x07");
    assert_eq!(stage.press("<pgdn>").typed(), "\x03");
    let mut stage = hall();
    stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[2].setup = vec![Still]);
    stage.world.frozen = true;
    assert!(stage.draw().contains("PgDn lab kill n1"), "time stands still on purpose");
    stage.world.frozen = false;
    after(stage.press("<pgdn>"), 1);
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Undo)]);
}

/// A letter that was left in the prompt is taken away; a program that runs is waited for, and what it says is seen. A shell that has ended
/// begins anew.
#[test]
fn the_shell_is_made_free() {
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
    assert_eq!(after(&mut stage, 30), "", "what came of it can be read");
    assert_eq!(after(stage.press("<pgdn>"), 30), "lab kill n1\r");
    after(&mut stage, 1);
    stage.act(Action::ShellEnded).effects.clear();
    assert!(stage.draw().contains("PgDn start a new shell"));
    assert!(matches!(stage.press("<pgdn>").effects[..], [Effect::Shell(..)]));
}

/// A page that lies over the picture is read to its end and closed with the presenter's key alone.
#[test]
fn a_page_is_left_without_esc() {
    let mut stage = hall();
    stage.press("<esc>?");
    assert!(stage.ui.page.is_some());
    for _ in 0..20 {
        stage.press("<pgdn>");
    }
    assert_eq!(stage.ui.page, None);
}

/// Who improvised may have made the step impossible: the key has it checked, and begins it anew when it is pressed twice.
#[test]
fn nobody_is_stuck() {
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
    assert_eq!(stage.press("<enter> ").effects, [], "a key of the shell throws nothing away");
    after(&mut stage, 1);
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Undo)]);
    // The second time it is left.
    assert!(stage.draw().contains("PgDn skip this step"));
    stage.effects.clear();
    stage.lesson(|view| view.mistake = Some(Message::new("x")));
    after(&mut stage, 1);
    after(stage.press("<pgdn>"), 1);
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Lesson(Wish::Undo)]);
}

/// What only a check finds out is told as soon as it has; that the hall had not said it is no mistake.
#[test]
fn a_check_tells_the_answer() {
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

/// What a command brings about is waited for, and not found missing meanwhile.
#[test]
fn who_waits_is_not_refused() {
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

/// A command that means the leader of the step's beginning is not typed once another leads; and a program of the whole screen keeps its
/// keys.
#[test]
fn the_last_row_is_right() {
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

/// What somebody who improvised left in the script's way is mended first, before everybody's eyes.
#[test]
fn the_way_is_cleared() {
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

/// A presenter's remote has a key that makes the screen dark; any key lights it again. In a line it is a dot.
#[test]
fn the_screen_can_be_dark() {
    let mut stage = hall();
    let dark = stage.press(".").draw();
    assert_eq!((dark.trim(), stage.effects.len()), ("", 0));
    assert!(!stage.press("<pgdn>").draw().trim().is_empty());
}

/// When all is typed and told the key checks the step and goes on to the next; where something is missing it says so first.
#[test]
fn the_script_goes_on() {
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
    assert!(stage.draw().contains("That was the last step"), "and nobody is thrown out");
    assert_eq!(stage.press("<pgdn>").effects, [], "not by one key too many either");
    assert_eq!(after(&mut stage, 1), "");
    assert!(stage.draw().contains("PgDn next lab: "));
    assert_eq!(stage.press("<pgdn>").effects, [Effect::Open("safety".into())]);
    stage.effects.clear();
    let later = stage.ui.now + 1_000_000;
    stage.lesson(|view| view.at = 0).act(Action::Time(later)).press("<pgdn>");
    assert_eq!(stage.effects, [Effect::Lesson(Wish::Next)]);
}
