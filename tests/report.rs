//! Hand-ins of a whole class, honest and not, made by the library and marked by the built program.

#[path = "report/turns.rs"]
mod turns;

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::{Command, Output};
use std::sync::Arc;

use serde_json::Value;
use terrarium::lab::check::question::Truth;
use terrarium::lab::evidence::{Evidence, Heard, Page};
use terrarium::lab::progress::{Answered, Progress, State, StepRecord, Student, seed_of};
use terrarium::lab::sealed_log;
use terrarium::lab::stage::Shelled;
use terrarium::lab::{Lang, Message, vars};
use terrarium::raft::RaftEvent;
use terrarium::report::hand_in::{self, Cover};
use terrarium::world::event::Process;
use terrarium::world::raft::Era;
use terrarium::world::{Event, What, World};

const KEY: &str = "cloud-2026";

/// A lab that asks for a write of the student's own value, and for a file that a shell shows.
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

/// A folder with the lab and the hand-ins.
struct Class(tempfile::TempDir);

impl Class {
    fn new() -> Self {
        let class = Self(tempfile::tempdir().unwrap());
        let lab = class.path("labs/lab");
        std::fs::create_dir_all(&lab).unwrap();
        for (name, text) in [("lab.yaml", LAB), ("en.yaml", TEXTS), ("zh-CN.yaml", "title: 实验")]
        {
            std::fs::write(lab.join(name), text).unwrap();
        }
        class
    }

    fn path(&self, name: &str) -> PathBuf {
        self.0.path().join(name)
    }

    /// Writes a file of the hand-in with this text in it.
    fn hand_in(&self, name: &str, text: &str) {
        std::fs::write(self.path(name), hand_in::page_with("<html></html>\n", text).unwrap())
            .unwrap();
    }

    fn terrarium(&self, args: &[&str]) -> Output {
        let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
        command.args(args).current_dir(self.0.path()).env("TERRARIUM_LABS", self.path("labs"));
        command
            .env("XDG_STATE_HOME", self.path("state"))
            .env("HOME", self.0.path())
            .env("LC_ALL", "C.UTF-8");
        command.output().unwrap()
    }

    /// File → its grade.
    fn grades(&self) -> BTreeMap<String, Value> {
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

fn lab(class: &Class) -> terrarium::lab::Lab {
    terrarium::lab::Lab::from_folder(&class.path("labs/lab")).unwrap()
}

/// The value that the lab gives to a seed.
fn value(class: &Class, seed: u64) -> String {
    let lab = lab(class);
    vars::pick(&lab.vars, &lab.id, seed)["value"].clone()
}

fn typed(line: &str, output: &str) -> What {
    What::Typed {
        line: line.into(),
        folder: "/".into(),
        status: 0,
        output: output.into(),
        began: 0,
    }
}

/// What a student did, at a pace of their own.
fn book_of(class: &Class, seed: u64) -> String {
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
        // First said wrongly, and answered anew when it had come out.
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

/// The book with its pages changed, and sealed anew.
fn changed(book: &str, change: impl Fn(&mut Page)) -> String {
    book.lines().fold(String::new(), |text, line| {
        let mut page: Page = serde_json::from_str(line.splitn(3, ' ').nth(2).unwrap()).unwrap();
        change(&mut page);
        let line = sealed_log::seal(&text, &page).unwrap();
        text + &line
    })
}

fn cover(number: &str) -> Cover {
    let student = Student {
        seed: seed_of(KEY, number),
        number: number.into(),
        name: format!("Student {number}"),
    };
    Cover { student, lang: Lang::En, made: 1_790_000_000, ..Cover::default() }
}

fn honest(class: &Class, number: &str) -> String {
    hand_in::text(&book_of(class, seed_of(KEY, number)), &cover(number)).unwrap()
}

fn doubts(grade: &Value) -> Vec<&str> {
    grade["doubts"]
        .as_array()
        .unwrap()
        .iter()
        .map(|doubt| doubt["doubt"].as_str().unwrap())
        .collect()
}

/// A hundred hand-ins: each kind of forgery is found, and nobody who was honest is accused.
#[test]
fn forged_and_copied_hand_ins_are_found_and_no_honest_one_is() {
    let class = Class::new();
    for number in 0..90 {
        class.hand_in(&format!("{number}.html"), &honest(&class, &number.to_string()));
    }
    // A page is changed and nothing else: its seal breaks.
    let text = honest(&class, "90");
    class.hand_in(
        "90.html",
        &text.replacen("\"passed_at\":1790000000", "\"passed_at\":1790000001", 1),
    );
    // Evidence without what it should show, sealed anew.
    let emptied = |number: &str| {
        let seed = seed_of(KEY, number);
        changed(&book_of(&class, seed), |page| page.evidence.events.retain(|event| event.seq != 40))
    };
    class.hand_in("91.html", &hand_in::text(&emptied("91"), &cover("91")).unwrap());
    // The same, where the lab was another one: that is nobody's fault, and what was found then counts.
    let other = changed(&emptied("191"), |page| page.edition = "before".into());
    class.hand_in("191.html", &hand_in::text(&other, &cover("191")).unwrap());
    // Somebody else's book under one's own cover.
    class.hand_in(
        "92.html",
        &hand_in::text(&book_of(&class, seed_of(KEY, "7")), &cover("92")).unwrap(),
    );
    // The book of somebody who hands in nothing here; and one's own of last year.
    class.hand_in(
        "93.html",
        &hand_in::text(&book_of(&class, seed_of(KEY, "555")), &cover("93")).unwrap(),
    );
    let later = Cover { made: cover("89").made + 365 * 86400, ..cover("89") };
    class.hand_in("89.html", &hand_in::text(&book_of(&class, seed_of(KEY, "89")), &later).unwrap());
    // The page alone is changed; platforms may write its line ends anew.
    class.hand_in("94.html", &honest(&class, "94"));
    let page = std::fs::read_to_string(class.path("94.html")).unwrap();
    std::fs::write(class.path("94.html"), page.replacen("<html>", "<html>700 / 700", 1)).unwrap();
    class.hand_in("95.html", &honest(&class, "95"));
    let page = std::fs::read_to_string(class.path("95.html")).unwrap();
    std::fs::write(class.path("95.html"), page.replace('\n', "\r\n")).unwrap();
    // Done before joining, which is no fault; one number twice.
    class.hand_in("96.html", &hand_in::text(&book_of(&class, 5), &cover("96")).unwrap());
    class.hand_in("97.html", &honest(&class, "97"));
    let later = Cover { made: cover("97").made + 1, ..cover("97") };
    class.hand_in(
        "97-again.html",
        &hand_in::text(&book_of(&class, seed_of(KEY, "97")), &later).unwrap(),
    );
    // The very same file once more, under other names; and an honest one that was renamed.
    class.hand_in("6-final.html", &honest(&class, "6"));
    std::fs::copy(class.path("32.html"), class.path("mine.html")).unwrap();
    class.hand_in("homework (1).html", &honest(&class, "100"));
    // Somebody hands in another's file under a number of his own.
    std::fs::copy(class.path("33.html"), class.path("733.html")).unwrap();
    // Cut off; not a hand-in; packed; nothing at all.
    let whole = std::fs::read(class.path("8.html")).unwrap();
    std::fs::write(class.path("cut.html"), &whole[..whole.len() / 2]).unwrap();
    std::fs::write(class.path("other.html"), "<p>see the link</p>").unwrap();
    std::fs::write(class.path("packed.html"), b"PK\x03\x04").unwrap();
    std::fs::write(class.path("empty.html"), "").unwrap();
    // Eighty megabytes of nothing.
    class.hand_in("bomb.html", &" ".repeat(80 << 20));
    // The cover is gone.
    let text = honest(&class, "93");
    class.hand_in("no-cover.html", text.lines().next().unwrap());

    // Renamed to somebody else's number, with that name on the page; the evidence still says whose it is. And with the
    // name edited in the evidence.
    let page = |who: &str| format!("<dd>{who}</dd><dd>12</dd>\n");
    let text = honest(&class, "98");
    std::fs::write(class.path("12x.html"), hand_in::page_with(&page("Student 98"), &text).unwrap())
        .unwrap();
    // A forged page does not take the place of the true one.
    let text = honest(&class, "102");
    class.hand_in("102.html", &text);
    std::fs::write(
        class.path("z102.html"),
        hand_in::page_with(&page("Student 98"), &text).unwrap(),
    )
    .unwrap();
    class.hand_in("891.html", &honest(&class, "890").replacen("Student 890", "Student 1", 1));

    let grades = class.grades();
    for (file, grade) in &grades {
        let found = doubts(grade);
        let (expected, points): (&[&str], f64) = match file.as_str() {
            "90.html" => (&["edited"], 40.0),
            "91.html" => (&["refuted"], 40.0),
            "191.html" => (&["edition"], 100.0),
            "92.html" => (&["copied"], 100.0),
            "93.html" => (&["seed"], 100.0),
            "89.html" => (&["old"], 100.0),
            "33.html" => (&["given"], 100.0),
            "97-again.html" => (&["last"], 100.0),
            "94.html" => (&["page"], 100.0),
            "12x.html" => (&["says"], 100.0),
            "891.html" => (&["edited"], 100.0),
            "96.html" => (&["before"], 100.0),
            "cut.html" | "other.html" | "packed.html" | "empty.html" | "bomb.html"
            | "no-cover.html" => (&["unreadable"], 0.0),
            _ => (&[], 100.0),
        };
        // Where a person has to decide there are none, in the steps neither; what it would give is told.
        let is_open = ["copied", "seed", "says", "edition", "unreadable"]
            .contains(found.first().unwrap_or(&""));
        let given = [&grade["points"], &grade["if_own"]].map(Value::as_f64);
        let unreadable = found == ["unreadable"];
        let expected_points = if is_open {
            [None, Some(points).filter(|_| !unreadable)]
        } else {
            [Some(points), None]
        };
        assert_eq!((found.as_slice(), given), (expected, expected_points), "{file}: {grade:#}");
        assert_eq!(grade["steps"].as_array().unwrap().is_empty(), is_open, "{file}");
    }
    assert_eq!(grades.len(), 109);
    assert!(grades["packed.html"]["doubts"][0]["why"].as_str().unwrap().contains("unpack"));
    let ask = grades["7.html"]["ask"][0]["ask"].as_str().unwrap();
    assert!(ask.contains(&value(&class, seed_of(KEY, "7"))), "about what nobody else had: {ask}");
    assert_eq!(grades["92.html"]["doubts"][0]["from"], "7.html", "and whose it is");
    assert_eq!(grades["93.html"]["doubts"][0]["of"], "555", "and whose values");
}

/// A student is one, wherever the files lie, and keeps the marks whoever quotes the same page. A copy, another number's values
/// and a number that two have give none. An archive whose files are here, wherever that is, is no second hand-in.
#[test]
fn a_student_is_one_wherever_the_files_lie() {
    let class = Class::new();
    let quote = "Two leaders, but in different terms: what is promised is one leader a term, and not that only one believes it.";
    let seed = |number| seed_of(KEY, number);
    let slip = changed(&book_of(&class, seed("12")), |page| {
        page.evidence
            .events
            .iter_mut()
            .for_each(|event| Arc::make_mut(event).at += event.seq * event.seq * 1000);
    });
    let books = [
        ("11", "Ann Wu", book_of(&class, seed("11"))),
        ("12", "Li Hua", book_of(&class, seed("12"))),
        ("13", "李华", slip),
        ("14", "Ben", book_of(&class, seed("11"))),
        ("15", "Eva", book_of(&class, seed("15"))),
        ("15", "Dev", book_of(&class, 5)),
    ];
    let mut packed = Vec::new();
    let mut unpack = |folder: &str, made| {
        let mut write = |name: &str, number: &str, text: Option<&str>| {
            let name = format!("{name}_7_assignsubmission_file_/{number}.html");
            let path = format!("{folder}/{name}");
            std::fs::create_dir_all(class.path(&path).parent().unwrap()).unwrap();
            text.map_or_else(
                || std::fs::write(class.path(&path), "cut off").unwrap(),
                |text| class.hand_in(&path, text),
            );
            let mut checksum = flate2::Crc::new();
            checksum.update(&std::fs::read(class.path(&path)).unwrap());
            let sizes = [&[0; 8][..], &[name.len() as u8, 0], &[0; 16]].concat();
            let begin = [&b"PK\x01\x02"[..], &[0; 12], &checksum.sum().to_le_bytes()].concat();
            packed.extend([&begin, &sizes, name.as_bytes()].concat());
        };
        for (number, name, book) in &books {
            let student = Student { name: (*name).into(), ..cover(number).student };
            let words = [("lab".to_owned(), quote.to_owned())];
            let words = words.into_iter().filter(|_| ["11", "12"].contains(number)).collect();
            write(
                name,
                number,
                Some(
                    &hand_in::text(book, &Cover { student, made, words, ..cover(number) }).unwrap(),
                ),
            );
        }
        write("Cut Off", "16", None);
    };
    let rows = || {
        let csv = class.terrarium(&["grade", "--course", KEY, "--csv", "inbox"]).stdout;
        let row = |row: &str| row.split(',').take(3).collect::<Vec<_>>().join(" ");
        let mut rows: Vec<_> = String::from_utf8(csv).unwrap().lines().skip(1).map(row).collect();
        rows.sort();
        rows
    };
    unpack("inbox", 1);
    let once = rows();
    unpack("inbox/submissions", 1);
    unpack("inbox/later", 2);
    std::fs::create_dir(class.path("inbox/mail")).unwrap();
    std::fs::write(class.path("inbox/mail/submissions.zip"), &packed).unwrap();
    std::fs::write(class.path("inbox/marks.csv"), "written here").unwrap();
    let expected = [
        "11 Ann Wu 100",
        "12 Li Hua 100",
        "13 李华 ",
        "14 Ben ",
        "15 Dev ",
        "15 Eva ",
        "16 Cut Off ",
    ]
    .map(str::to_owned);
    assert_eq!([once, rows()], [expected.to_vec(), expected.to_vec()]);
    // Another's file as it is, and a later and worse version of it: Ann's own counts, and who handed in hers has a row, without points.
    let given = class.path("inbox/later/Gus_8_assignsubmission_file_");
    std::fs::create_dir(&given).unwrap();
    std::fs::copy(
        class.path("inbox/later/Ann Wu_7_assignsubmission_file_/11.html"),
        given.join("11.html"),
    )
    .unwrap();
    let worse = |who: &str, number: &str, name: &str| {
        let student = Student { name: name.into(), ..cover(number).student };
        let book = book_of(&class, seed_of(KEY, number));
        let text = hand_in::text(
            book.split_inclusive('\n').next().unwrap(),
            &Cover { student, made: 9, ..cover(number) },
        );
        let folder = format!("inbox/{who}_9_assignsubmission_file_");
        std::fs::create_dir(class.path(&folder)).unwrap();
        class.hand_in(&format!("{folder}/{number}.html"), &text.unwrap());
    };
    worse("Mal Ice", "11", "Ann Wu");
    worse("王芳", "13", "李华");
    let table = class.terrarium(&["grade", "--course", KEY, "inbox"]).stdout;
    let ann = String::from_utf8(table)
        .unwrap()
        .lines()
        .find(|line| line.contains("\"number\":\"11\""))
        .unwrap()
        .to_owned();
    for told in ["inbox/submissions/Ann Wu", "\"by\":\"Mal Ice\"", quote] {
        assert!(ann.contains(told), "{told}: {ann}");
    }
    let mut all = [&expected[..], &[" Gus ", " Mal Ice ", " 王芳 "].map(str::to_owned)].concat();
    all.sort();
    assert_eq!(rows(), all);
    // Who gives Li Hua's number his own name takes nobody's place: a person decides.
    worse("Eve", "12", "Eve");
    assert!(
        ["12 Li Hua ", "12 Eve "].iter().all(|row| rows().contains(&(*row).to_owned())),
        "{:?}",
        rows()
    );
    // Where Ann's own is absent, the file that Carla handed in says so; a short name or another script says nothing.
    for (file, told) in [("rossicarla", 1), ("wuannmarie", 0), ("吴安", 0), ("lab", 0)] {
        let numbers = if file == "lab" { "report" } else { "LATE_4714_9004" };
        let file = format!("{file}_{numbers}_11.html");
        std::fs::copy(given.join("11.html"), class.path(&file)).unwrap();
        let told_of = class.terrarium(&["grade", "--course", KEY, &file]).stdout;
        assert_eq!(
            String::from_utf8(told_of).unwrap().matches("\"given\"").count(),
            told,
            "{file}"
        );
    }
}

/// Each hint takes a tenth, and what the machine showed gives nothing.
#[test]
fn the_rule_for_marks_holds() {
    let class = Class::new();
    let book = changed(&book_of(&class, seed_of(KEY, "1")), |page| match &*page.step {
        "write" => page.record.hints = 2,
        _ => page.record.state = State::Shown,
    });
    class.hand_in("1.html", &hand_in::text(&book, &cover("1")).unwrap());
    let grade = &class.grades()["1.html"];
    assert_eq!((grade["points"].as_f64(), doubts(grade)), (Some(48.0), vec![]));
    assert_eq!(grade["steps"][1]["status"], "shown");
    // Each form for people says which step lost points, and why.
    let lost = |texts: &str| {
        let csv = class.terrarium(&["grade", "--course", KEY, "--csv", "1.html"]).stdout;
        let csv = String::from_utf8(csv).unwrap();
        assert!(csv.contains(texts), "{texts}: {csv}");
    };
    lost("2 hints (−2/10): write; shown by the program, not done: read");
    let edited =
        honest(&class, "1").replacen("\"passed_at\":1790000000", "\"passed_at\":1790000001", 1);
    class.hand_in("1.html", &edited);
    lost("changed after it was written: write");
    let emptied = changed(&book_of(&class, seed_of(KEY, "1")), |page| page.evidence.events.clear());
    class.hand_in("1.html", &hand_in::text(&emptied, &cover("1")).unwrap());
    lost("not shown by its evidence");
    assert!(class.terrarium(&["report", "1.html", "--out", "report.html"]).status.success());
    let report = std::fs::read_to_string(class.path("report.html")).unwrap();
    std::fs::remove_file(class.path("report.html")).unwrap();
    assert!(report.contains("<ul class=\"found refuted\">"), "no tick where nothing is shown");
    // It is told if the lab does not have a step any more.
    let nth = std::cell::Cell::new(0);
    let book = changed(&book_of(&class, seed_of(KEY, "1")).repeat(3), |page| {
        page.step += &" again".repeat(nth.replace(nth.get() + 1) / 2);
    });
    class.hand_in("1.html", &hand_in::text(&book, &cover("1")).unwrap());
    assert_eq!(doubts(&class.grades()["1.html"]), ["edition"]);
    class.hand_in("1.html", &honest(&class, "1"));
    // A lab of which nobody handed in anything was not set; of a single hand-in nobody can tell.
    std::fs::create_dir(class.path("labs/unset")).unwrap();
    for name in ["lab.yaml", "en.yaml", "zh-CN.yaml"] {
        std::fs::copy(class.path("labs/lab").join(name), class.path("labs/unset").join(name))
            .unwrap();
    }
    let out_of = || class.grades()["1.html"]["out_of"].as_f64();
    let alone = out_of();
    class.hand_in("2.html", &honest(&class, "2"));
    assert_eq!([alone, out_of()], [Some(200.0), Some(100.0)]);
    // With a mistyped key nobody is marked, and nobody accused.
    let refused = class.terrarium(&["grade", "--course", "cloud-2025", "--csv", "1.html"]);
    assert_eq!((refused.status.code(), refused.stdout.len()), (Some(2), 0));
    // A platform needs a result, whatever is wrong.
    for (key, file, told) in
        [("cloud-2025", "1.html", "cloud-2025"), (KEY, "*.html", "no such file")]
    {
        let refused = class.terrarium(&["grade", "--course", key, "--gradescope", file]).stdout;
        let results: Value = serde_json::from_slice(&refused).unwrap();
        assert!(results["output"].as_str().unwrap().contains(told), "{results:#}");
    }
}

/// A wrong prediction is told as one, whatever was answered when it had come out; so is what was wrong though it could be seen.
#[test]
fn an_answer_is_told_as_it_was_given_first() {
    let class = Class::new();
    let report = |text: &str| {
        class.hand_in("1.html", text);
        assert!(class.terrarium(&["report", "1.html", "--out", "report.html"]).status.success());
        std::fs::read_to_string(class.path("report.md")).unwrap()
    };
    let told = report(&honest(&class, "1"));
    assert!(told.contains("* **I predicted** rice\n* **It was** tea\n"), "{told}");
    // Where the nodes began anew that is said, or terms would seem to go back.
    let renewed = changed(&book_of(&class, seed_of(KEY, "1")), |page| {
        let era =
            Era { leader: "n1".into(), term: 1, from: page.step.len() as u64, ..Era::default() };
        Arc::make_mut(&mut page.evidence.start).raft.eras = vec![era];
        for event in &mut page.evidence.events {
            if let What::Typed { status, .. } = &mut Arc::make_mut(event).what {
                *status = 130;
            }
        }
        let what = What::Process(Process::Paused);
        let paused = Event {
            seq: 80,
            id: "n1#80".into(),
            who: "n1".into(),
            at: u64::MAX,
            cause: None,
            what,
        };
        page.evidence.events.push(Arc::new(paused));
    });
    let renewed = report(&hand_in::text(&renewed, &cover("1")).unwrap());
    assert_eq!(
        [&told, &renewed].map(|told| told.matches("a new cluster").count()),
        [0, 1],
        "{renewed}"
    );
    assert!(
        renewed.contains("$ cat /x"),
        "what hung until it was given up may be the point: {renewed}"
    );
    let looked_up = changed(&book_of(&class, seed_of(KEY, "1")), |page| {
        let mut progress = Progress::open(&class.path("seen"), "lab");
        let truths = page.record.truths.clone();
        progress.note("write", |record| record.truths = truths);
        ["rice", "tea"]
            .iter()
            .for_each(|choice| progress.answer("write", "which", (*choice).into(), true));
        page.record.answers = progress.step("write").answers;
    });
    let told = report(&hand_in::text(&looked_up, &cover("1")).unwrap());
    assert!(told.contains("* **I answered** rice\n* **It was** tea\n"), "{told}");
}

/// A report is a page in which nothing that a student wrote is markup, and it holds no script.
#[test]
fn a_report_is_harmless() {
    let class = Class::new();
    let evil = "<script>alert(1)</script> [x](javascript:alert(1)) ![x](http://x/y.png) <img src=x onerror=alert(1)>";
    let mut cover = cover("1");
    cover.student.name = evil.into();
    cover.words = [("lab".to_owned(), evil.to_owned())].into();
    class.hand_in("1.html", &hand_in::text(&book_of(&class, seed_of(KEY, "1")), &cover).unwrap());
    let texts = std::fs::read_to_string(class.path("labs/lab/en.yaml")).unwrap();
    std::fs::write(class.path("labs/lab/en.yaml"), format!("explain: tell\n{texts}")).unwrap();
    let output = class.terrarium(&["report", "1.html", "--out", "report.html"]);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let page = std::fs::read_to_string(class.path("report.html")).unwrap();
    for markup in ["<script", "<img", "href", "src="] {
        assert!(!page.replace("&lt;img src=", "").contains(markup), "{markup}");
    }
    assert!(page.contains("&lt;script&gt;alert(1)"), "it is shown as it was written");
    assert!(class.path("report.md").exists());
}

/// One's own number makes one's own labs; without a number nothing is handed in, and what only a progress file says counts
/// for nothing.
#[test]
fn who_joins_a_course_can_hand_in() {
    let class = Class::new();
    let said = |output: &Output| String::from_utf8_lossy(&output.stderr).into_owned();
    let nobody = class.terrarium(&["submit", "--yes"]);
    assert!(
        !nobody.status.success() && said(&nobody).contains("terrarium course join"),
        "{}",
        said(&nobody)
    );
    assert!(class.terrarium(&["course", "join", KEY, "5", "--name", "Li Hua"]).status.success());
    // A lab is found by a word of its title, and then there is nothing to write.
    assert_eq!(class.terrarium(&["explain", "a"]).status.code(), Some(3));
    let nothing = class.terrarium(&["submit", "--yes", "--out", "early"]);
    assert!(
        nothing.status.success() && said(&nothing).contains("gives no points"),
        "{}",
        said(&nothing)
    );
    let progress = class.path("state/terrarium/progress");
    let book = book_of(&class, seed_of(KEY, "5"));
    std::fs::write(progress.join("book.jsonl"), book.split_inclusive('\n').next().unwrap())
        .unwrap();
    let edited = r#"{"write": {"state": "new", "passed_at": 1}, "read": {"state": "passed", "passed_at": 1}}"#;
    let edited =
        format!(r#"{{"version": 1, "lab": "lab", "attempt": 2, "seed": 1, "steps": {edited}}}"#);
    std::fs::write(progress.join("lab.json"), edited).unwrap();
    let list = String::from_utf8(class.terrarium(&["lab", "list"]).stdout).unwrap();
    assert!(list.contains("2/2"), "what was passed stays so when it is begun anew: {list}");
    let mode =
        |name: &str| std::fs::metadata(class.path(name)).unwrap().permissions().mode() & 0o777;
    for (name, open) in [("state/terrarium", 0o755), ("5.html", 0o644)] {
        let _ = std::fs::File::create_new(class.path(name));
        std::fs::set_permissions(class.path(name), Permissions::from_mode(open)).unwrap();
    }
    let output = class.terrarium(&["submit", "--yes"]);
    assert_eq!(
        [mode("state/terrarium"), mode("5.html")],
        [0o700, 0o600],
        "nobody else reads homework"
    );
    assert!(
        output.status.success() && said(&output).contains("one passed step"),
        "{}",
        said(&output)
    );
    assert!(
        said(&output).contains("begun before"),
        "not with the values of this number: {}",
        said(&output)
    );
    let grade = &class.grades()["5.html"];
    assert_eq!((grade["name"].as_str(), grade["points"].as_f64()), (Some("Li Hua"), Some(60.0)));
    assert_eq!(doubts(grade), Vec::<&str>::new());
    // What was passed before keeps its values when the lab is begun anew.
    std::fs::remove_file(progress.join("lab.json")).unwrap();
    std::fs::write(progress.join("book.jsonl"), book_of(&class, 1)).unwrap();
    assert!(said(&class.terrarium(&["submit", "--yes"])).contains("begun before"));
}

/// The other forms are what their readers take.
#[test]
fn the_forms_are_as_published() {
    let class = Class::new();
    let mut cover = cover("1");
    cover.student.name = "=HYPERLINK(\"x\"),\"<&>\"".into();
    class.hand_in("1.html", &hand_in::text(&book_of(&class, seed_of(KEY, "1")), &cover).unwrap());
    let form = |form: &str| {
        String::from_utf8(class.terrarium(&["grade", "--course", KEY, form, "1.html"]).stdout)
            .unwrap()
    };
    let csv = form("--csv");
    assert!(
        csv.starts_with('\u{feff}')
            && csv.ends_with("\r\n")
            && csv.contains("\"'=HYPERLINK(\"\"x\"\")"),
        "{csv}"
    );
    let results: Value = serde_json::from_str(&form("--gradescope")).unwrap();
    let scores =
        results["tests"].as_array().unwrap().iter().map(|test| test["score"].as_f64().unwrap());
    assert_eq!(
        (scores.sum::<f64>(), results["tests"][0]["status"].as_str()),
        (100.0, Some("passed"))
    );
    assert!(results["output"].as_str().unwrap().contains("<&>\" 1"), "whose it is: {results:#}");
    let junit = form("--junit");
    let mut names = String::new();
    let mut reader = quick_xml::Reader::from_str(&junit);
    loop {
        match reader.read_event().unwrap() {
            quick_xml::events::Event::Start(tag) => write!(names, "{} ", tag.name().0).unwrap(),
            quick_xml::events::Event::Eof => break,
            _ => {}
        }
    }
    assert_eq!(names, "testsuites testsuite testcase testcase ");
    // Where a person has to decide no step has passed or failed, and the student sees no number that nobody gave.
    let text = honest(&class, "1");
    std::fs::write(
        class.path("1.html"),
        hand_in::page_with("<dd>Ann</dd><dd>2</dd>\n", &text).unwrap(),
    )
    .unwrap();
    let results: Value = serde_json::from_str(&form("--gradescope")).unwrap();
    let tests = results["tests"].as_array().unwrap();
    assert!(
        results["score"].is_null() && results["output"].as_str().unwrap().contains("no points"),
        "{results:#}"
    );
    assert!(
        tests.len() == 1 && tests[0]["visibility"] == "hidden" && tests[0]["max_score"] == 0,
        "{results:#}"
    );
    let junit = form("--junit");
    assert!(
        junit.contains("tests=\"1\" failures=\"0\" errors=\"1\"") && junit.contains("<error"),
        "{junit}"
    );
}
