//! A temporary class of students, and builders for their submissions.

use std::collections::BTreeMap;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::process::{Command, Output};
use std::sync::Arc;

use serde_json::Value;
use terrarium::lab::check::question::Truth;
use terrarium::lab::evidence::{Evidence, Heard, Page};
use terrarium::lab::progress::{Answered, State, StepRecord, Student, seed_of};
use terrarium::lab::stage::Shelled;
use terrarium::lab::{Lang, Message, sealed_log, vars};
use terrarium::raft::RaftEvent;
use terrarium::report::hand_in::{self, Cover};
use terrarium::world::{Event, What, World};

pub const FIXTURES: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/compat/fixtures/c42274f1");
pub const PROGRESS: &str = "state/terrarium/progress";
pub const KEY: &str = "cloud-2026";

/// A lab that checks a write of the student's own value, and a file's contents.
const LAB: &str = "
schema: 1
world: {}
vars: {value: {from: 1, to: 1000000}}
steps:
  - id: write
    points: 60
    predict: [{id: which, options: [tea, rice], is: tea}]
    checks: [{seen: [{raft: {asked: {text: 'SET x {value}'}}}]}]
    solve: [lab thaw]
  - id: read
    points: 40
    checks: [{shell: {run: 'cat /x', contains: '{value}'}}]
    solve: [lab thaw]
";

const TEXTS: &str = "
title: a lab
steps:
  write: {title: write, goal: write, hints: [a], debrief: done, predict: {which: {ask: 'which for {value}?', because: so}}}
  read: {title: read, goal: read, hints: [a], debrief: done}
";

/// A temporary folder with the lab and the submissions.
pub struct Class(tempfile::TempDir);

impl Class {
    pub fn new() -> Self {
        let class = Self(tempfile::tempdir().unwrap());
        let lab = class.path("labs/lab");
        std::fs::create_dir_all(&lab).unwrap();
        for (name, text) in [("lab.yaml", LAB), ("en.yaml", TEXTS), ("zh-CN.yaml", "title: 实验")]
        {
            std::fs::write(lab.join(name), text).unwrap();
        }
        class
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Writes a submission file that contains this text.
    pub fn hand_in(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), hand_in::page_with("<html></html>\n", text).unwrap())
            .unwrap();
    }

    /// Returns a command that runs the program in this folder, with its own state and labs.
    pub fn command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
        command.args(args).current_dir(self.0.path()).env("TERRARIUM_LABS", self.path("labs"));
        command.env("XDG_STATE_HOME", self.path("state")).env("HOME", self.0.path());
        // Without a PATH the program finds no browser, and so does not spend time on a PDF.
        command.env("LC_ALL", "C.UTF-8").env("PATH", "/nonexistent").env_remove("VISUAL");
        command
    }

    pub fn terrarium(&self, args: &[&str]) -> Output {
        self.command(args).output().unwrap()
    }

    /// Runs the program with the built-in labs.
    pub fn built_in(&self, args: &[&str]) -> Output {
        self.command(args).env_remove("TERRARIUM_LABS").output().unwrap()
    }

    pub fn read(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).unwrap()
    }

    pub fn write(&self, name: &str, contents: impl AsRef<[u8]>) {
        std::fs::create_dir_all(self.path(name).parent().unwrap()).unwrap();
        std::fs::write(self.path(name), contents).unwrap();
    }

    /// Returns a folder with the submissions of the previous release and the lab that they use.
    pub fn of_fixtures() -> Self {
        fn copy(from: &Path, to: &Path) {
            std::fs::create_dir_all(to).unwrap();
            for entry in std::fs::read_dir(from).unwrap().flatten() {
                let to = to.join(entry.file_name());
                match entry.path().is_dir() {
                    true => copy(&entry.path(), &to),
                    false => std::fs::write(to, std::fs::read(entry.path()).unwrap()).unwrap(),
                }
            }
        }
        let class = Self(tempfile::tempdir().unwrap());
        copy(&Path::new(FIXTURES).join("submissions"), class.0.path());
        class
    }

    /// Grades every HTML file, and returns the grades by file name.
    pub fn grades(&self) -> BTreeMap<String, Value> {
        let files = std::fs::read_dir(self.0.path())
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap());
        let files: Vec<String> = files.filter(|name| name.ends_with(".html")).collect();
        let args: Vec<&str> = ["grade", "--course", KEY]
            .into_iter()
            .chain(files.iter().map(String::as_str))
            .collect();
        let output = self.terrarium(&args);
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let lines = String::from_utf8(output.stdout).unwrap();
        let grades = lines.lines().map(|line| serde_json::from_str::<Value>(line).unwrap());
        grades.map(|grade| (grade["file"].as_str().unwrap().to_owned(), grade)).collect()
    }
}

pub fn lab(class: &Class) -> terrarium::lab::Lab {
    terrarium::lab::Lab::from_folder(&class.path("labs/lab")).unwrap()
}

/// Returns the lab's value for a seed.
pub fn value(class: &Class, seed: u64) -> String {
    let lab = lab(class);
    vars::pick(&lab.vars, &lab.id, seed)["value"].clone()
}

pub fn typed(line: &str, output: &str) -> What {
    What::Typed {
        line: line.into(),
        folder: "/".into(),
        status: 0,
        output: output.into(),
        began: 0,
    }
}

/// Returns the evidence log of a complete run, with timing that depends on the seed.
pub fn log_of(class: &Class, seed: u64) -> String {
    let (value, edition) = (value(class, seed), lab(class).edition);
    let mut pace = seed;
    let mut at = 1_790_000_000_000_000;
    let events = (1..80).map(|seq| {
        pace = pace.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
        at += 10_000 + (pace >> 33) % 900_000;
        let text = if seq == 40 { format!("SET x {value}") } else { format!("GET {seq}") };
        let what = match seq {
            41 => typed("cat /x", &value),
            _ => What::Raft(RaftEvent::Asked { request: "c:1".into(), text, forwarded_to: None }),
        };
        Arc::new(Event { seq, id: format!("n1#{seq}"), who: "n1".into(), at, cause: None, what })
    });
    let events: Vec<_> = events.collect();
    let lines = [("cat /x".to_owned(), Ok(Shelled { output: value, status: 0 }))].into();
    let mut text = String::new();
    for (step, events, heard) in [
        ("write", events, Heard::default()),
        ("read", Vec::new(), Heard { lines, ..Heard::default() }),
    ] {
        // Answered wrongly at first, and corrected once the outcome was visible.
        let answer = Answered { choice: "tea".into(), before: vec!["rice".into()] };
        let truth = Truth { choice: "tea".into(), evidence: Message::default(), plain: false };
        let evidence = Evidence { start: Arc::new(World::default()), events, heard };
        let record = StepRecord {
            state: State::Passed,
            passed_at: Some(1_790_000_000),
            answers: [("which".to_owned(), answer)].into(),
            truths: [("which".to_owned(), truth)].into(),
            begun: Some((1, 1)),
            ..StepRecord::default()
        };
        let page = Page {
            lab: "lab".into(),
            step: step.into(),
            edition: edition.clone(),
            seed,
            record,
            evidence,
        };
        text += &sealed_log::seal(&text, &page).unwrap();
    }
    text
}

/// Changes the records of an evidence log and recomputes its hashes.
pub fn changed(book: &str, change: impl Fn(&mut Page)) -> String {
    book.lines().fold(String::new(), |text, line| {
        let mut page: Page = serde_json::from_str(line.splitn(3, ' ').nth(2).unwrap()).unwrap();
        change(&mut page);
        let line = sealed_log::seal(&text, &page).unwrap();
        text + &line
    })
}

pub fn cover(number: &str) -> Cover {
    let student = Student {
        seed: seed_of(KEY, number),
        number: number.into(),
        name: format!("Student {number}"),
    };
    Cover { student, lang: Lang::En, made: 1_790_000_000, ..Cover::default() }
}

pub fn honest(class: &Class, number: &str) -> String {
    hand_in::text(&log_of(class, seed_of(KEY, number)), &cover(number)).unwrap()
}

pub fn doubts(grade: &Value) -> Vec<&str> {
    grade["doubts"]
        .as_array()
        .unwrap()
        .iter()
        .map(|doubt| doubt["doubt"].as_str().unwrap())
        .collect()
}

/// Returns the standard output of a run that must succeed.
pub fn stdout(output: &Output) -> String {
    assert!(output.status.success(), "{}: {}", output.status, stderr(output));
    String::from_utf8(output.stdout.clone()).unwrap()
}

pub fn stderr(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// Returns the grades that a run printed as JSON.
pub fn rows(output: &Output) -> Vec<Value> {
    stdout(output).lines().map(|line| serde_json::from_str(line).unwrap()).collect()
}

/// Runs a command on a terminal and types `input`. Returns the exit code and the output.
pub fn on_terminal(mut command: Command, input: &str) -> (Option<i32>, String) {
    let size = nix::pty::Winsize { ws_row: 24, ws_col: 200, ws_xpixel: 0, ws_ypixel: 0 };
    let pty = nix::pty::openpty(&size, None).unwrap();
    let end = || pty.slave.try_clone().unwrap();
    command.env("PATH", "/usr/bin:/bin").stdin(end()).stdout(end()).stderr(end());
    let mut child = command.spawn().unwrap();
    let mut master = std::fs::File::from(pty.master);
    master.write_all(input.as_bytes()).unwrap();
    // The output is small enough for the terminal's buffer. Reading until the end instead could
    // hang, because other tests' children may have inherited the terminal.
    let status = child.wait().unwrap();
    let mut marker = std::fs::File::from(pty.slave);
    marker.write_all(b"\0").unwrap();
    let bytes = std::io::BufReader::new(master).bytes().map(Result::unwrap);
    let output: Vec<_> = bytes.take_while(|byte| *byte != 0).collect();
    (status.code(), String::from_utf8(output).unwrap().replace("\r\n", "\n"))
}

/// Returns a zip archive of these entries.
pub fn zip(entries: &[(&str, &[u8])]) -> Vec<u8> {
    let mut writer = zip::ZipWriter::new(std::io::Cursor::new(Vec::new()));
    for (name, contents) in entries {
        writer.start_file(*name, zip::write::SimpleFileOptions::default()).unwrap();
        writer.write_all(contents).unwrap();
    }
    writer.finish().unwrap().into_inner()
}

/// Returns the main part of a Word file, after checking that it is well-formed XML.
pub fn word_xml(path: &Path) -> String {
    let mut archive = zip::ZipArchive::new(std::fs::File::open(path).unwrap()).unwrap();
    let xml = std::io::read_to_string(archive.by_name("word/document.xml").unwrap()).unwrap();
    let mut reader = quick_xml::Reader::from_str(&xml);
    while !matches!(reader.read_event().unwrap(), quick_xml::events::Event::Eof) {}
    xml
}
