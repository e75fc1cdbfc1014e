//! Tests of challenges, variants, alternative solutions and the labs beyond the homework.

#[allow(dead_code)]
#[path = "pty/session.rs"]
mod session;

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use session::{LEADER, PROGRAM, Session};
use terrarium::lab::{Course, Lab, Lang, Progress, View, vars};

const LAB: &str = "schema: 1
vars:
  a: &list {distinct: [x, y]}
  b: *list
steps:
  - id: one
    points: 100
    challenge: true
    setup: [{shell: rm -f /tmp/red /tmp/blue}]
    variants:
      - id: red
        checks: [{file: {path: /tmp/red}}]
        solve: [touch /tmp/red]
        alternatives: [[echo > /tmp/red]]
      - id: blue
        checks: [{file: {path: /tmp/blue}}]
        solve: [touch /tmp/blue]
";

const TEXTS: &str = "title: t
steps:
  one:
    title: t
    goal: g
    hints: [general, closer]
    debrief: lesson
    variants:
      red: {hints: [it is red], debrief: red}
      blue: {hints: [it is blue], debrief: blue}
";

/// Writes a lab, and returns its parent and its folder.
fn write(lab: &str, texts: &str) -> (tempfile::TempDir, PathBuf) {
    let parent = tempfile::tempdir().unwrap();
    let folder = parent.path().join("mine");
    fs::create_dir(&folder).unwrap();
    fs::write(folder.join("lab.yaml"), lab).unwrap();
    fs::write(folder.join("en.yaml"), texts).unwrap();
    (parent, folder)
}

/// Runs the program in English with this state folder, and returns its output.
fn terrarium(state: &Path, args: &[&str]) -> String {
    let mut command = Command::new(PROGRAM);
    command.args(args).current_dir(state).env("XDG_STATE_HOME", state).env("LC_ALL", "C.UTF-8");
    let out = command.output().unwrap();
    String::from_utf8([out.stdout, out.stderr].concat()).unwrap()
}

#[test]
fn the_seed_selects_a_variant_with_its_own_hints() {
    let lab = std::sync::Arc::new(Lab::from_folder(&write(LAB, TEXTS).1).unwrap());
    let seen = |seed| {
        let vars = vars::pick(&lab.vars, &lab.id, seed);
        assert_ne!(vars["a"], vars["b"]);
        let view = View::new(lab.clone(), 0, Default::default(), vars);
        assert_eq!(view.next_command(Lang::En), None);
        let hints: Vec<_> = view.step().hints.iter().map(|hint| hint.get(Lang::En)).collect();
        [view.step().lines[0].line.clone(), hints.join(", "), view.meaning(Lang::En)].join("; ")
    };
    let expected = ["red", "blue"]
        .map(|it| format!("touch /tmp/{it}; general, closer, it is {it}; {it}\n\nlesson"));
    assert_eq!((0..20).map(seen).collect::<BTreeSet<_>>(), expected.into());
}

#[test]
fn every_variant_and_alternative_is_tested() {
    let test = |lab: &str, more: &[&str]| {
        let (parent, _) = write(lab, TEXTS);
        let output = terrarium(parent.path(), &[&["lab", "test", "mine"], more].concat());
        let case = |line: &str| Some(line.strip_prefix("mine/one ")?.split(" (").next()?.into());
        output.lines().filter_map(case).collect::<Vec<String>>()
    };
    let all =
        ["untouched [red]", "solve-2 [red]", "solve [red]", "untouched [blue]", "solve [blue]"];
    assert_eq!(test(LAB, &[]), all.map(|case| format!("{case}: ok")));
    let one = test(LAB, &["--one-variant"]);
    assert_eq!(one.iter().filter(|case| case.starts_with("untouched")).count(), 1, "{one:?}");
    let broken = test(&LAB.replace("echo > /tmp/red", "'false'"), &[]);
    assert!(broken[1].starts_with("solve-2 [red]: FAILED"), "{broken:?}");
}

#[test]
fn a_challenge_that_could_be_guessed_is_refused() {
    let challenge = "challenge: true";
    let question = "predict: [{id: q, options: [a, b], is: a}]";
    let mistake = "mistakes: [{when: {clock: frozen}, say: m, fix: lab thaw}]";
    for (lab, texts, expected) in [
        (
            LAB.replace(challenge, &format!("{challenge}\n    do: [ls]")),
            TEXTS.replace("goal: g", "goal: g\n    do: [look]"),
            "must not offer commands",
        ),
        (LAB.replace("alternatives: [[echo > /tmp/red]]", mistake), TEXTS.into(), "no `fix`"),
        (
            LAB.replace(challenge, &format!("{challenge}\n    {question}"))
                .replace("[{file: {path: /tmp/blue}}]", "[]"),
            TEXTS.replace("goal: g", "goal: g\n    predict: {q: {ask: which?}}"),
            "answers can be guessed",
        ),
        (LAB.into(), TEXTS.replace("[general, closer]", "[]"), "at least two hints"),
        (LAB.replace("[[echo > /tmp/red]]", "[[]]"), TEXTS.into(), "at least one command"),
        (LAB.into(), TEXTS.replace("blue: {", "bleu: {"), "no variant `bleu`"),
        (LAB.replace("id: blue", "id: red"), TEXTS.replace("blue: {", "# "), "two variants"),
        (LAB.replace("[x, y]", "[x, x]"), TEXTS.into(), "only 1 different"),
    ] {
        let error = Lab::from_folder(&write(&lab, &texts).1).unwrap_err();
        assert!(error.what.contains(expected) && error.line > 0, "{expected}: {error}");
    }
}

#[test]
fn a_lab_is_beyond_the_homework_unless_the_course_lists_it() {
    let state = tempfile::tempdir().unwrap();
    let is_optional = |lab: &str| {
        let list = terrarium(state.path(), &["lab", "list"]);
        list.lines().find(|line| line.starts_with(lab)).unwrap().contains("beyond the homework")
    };
    let labs = ["union-file-system", "raft-challenges", "storage-challenges"];
    assert_eq!(labs.map(is_optional), [false, true, true]);
    let course = "schema: 1\nkey: k\nlabs: [union-file-system, raft-challenges]\n";
    fs::write(state.path().join("course.yaml"), course).unwrap();
    terrarium(state.path(), &["course", "join", "course.yaml", "7", "--name", "A"]);
    assert_eq!(labs.map(is_optional), [false, false, true]);
}

/// Opens the screen at 80×24 with this state folder.
fn open_screen(state: &Path) -> Session {
    let mut session = Session::shell();
    session.types(&format!("XDG_STATE_HOME='{}' exec '{PROGRAM}'\r", state.display()));
    session.sees("Beyond the homework");
    session
}

#[test]
fn every_lab_is_visible_in_the_list_on_a_small_screen() {
    let state = tempfile::tempdir().unwrap();
    let mut session = open_screen(state.path());
    for lab in &Course::built_in().labs {
        session.sees(lab.title.get(Lang::En));
    }
    session.sees("Playground").types("q").ends(0);
}

/// Opens a step on the real screen, presses Tab, Enter and every digit, and asks for a check.
fn press_keys_in(index: usize, lab: &Lab, step: &str) {
    let state = tempfile::tempdir().unwrap();
    let folder = state.path().join("terrarium/progress");
    let mut progress = Progress::open(&folder, &lab.id);
    progress.record.at = Some(step.into());
    progress.save();
    let mut session = open_screen(state.path());
    session.types(&"j".repeat(index)).sees(&format!("▸ {}", lab.title.get(Lang::En)));
    session.types("\r").sees("your turn");
    for digit in 0..=9 {
        session.types(&format!("\t\r{digit}\r")).sees(&format!("{digit}: command not found"));
        session.sees("your turn");
    }
    session.types(LEADER).types("c").sees("Not passed yet");
    // A failed check must not make Tab offer a command either.
    session.types("\t\r10\r").sees("10: command not found").sees("your turn");
    session.types(LEADER).types("q").sees("Beyond the homework").types("q").ends(0);
    let record = Progress::open(&folder, &lab.id).step(step);
    assert!(record.attempts > 0 && record.passed_at.is_none(), "{}/{step}: {record:?}", lab.id);
    assert!(record.typed.is_empty(), "{}/{step}: a part of the solution was run", lab.id);
}

#[test]
fn tab_enter_and_digits_pass_no_challenge() {
    let course = Course::built_in();
    std::thread::scope(|scope| {
        for id in ["raft-challenges", "storage-challenges"] {
            let index = course.labs.iter().position(|lab| lab.id == id).unwrap();
            let lab = &course.labs[index];
            assert!(lab.steps.len() >= 5 && lab.steps.iter().all(|step| step.is_challenge));
            scope.spawn(move || lab.steps.iter().for_each(|it| press_keys_in(index, lab, &it.id)));
        }
    });
}
