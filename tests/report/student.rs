//! Joining, submitting, and what the report and the output formats say.

use std::fmt::Write as _;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::sync::Arc;

use serde_json::Value;
use terrarium::lab::progress::{Progress, seed_of};
use terrarium::report::hand_in;
use terrarium::world::event::Process;
use terrarium::world::raft::Era;
use terrarium::world::{Event, What};

use crate::class::*;

/// The report shows the first answer to a question, even if it was corrected later.
#[test]
fn the_report_shows_the_first_answer() {
    let class = Class::new();
    let report = |text: &str| {
        class.hand_in("1.html", text);
        stdout(&class.terrarium(&["report", "1.html", "--out", "report.html", "--appendix"]));
        std::fs::read_to_string(class.path("report.md")).unwrap()
    };
    let text = report(&honest(&class, "1"));
    assert!(text.contains("**I predicted:** rice. **Outcome:** tea."), "{text}");
    // The report says when the cluster was replaced, because otherwise the Raft terms would seem to
    // go backwards.
    let renewed = changed(&log_of(&class, seed_of(KEY, "1")), |page| {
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
        [&text, &renewed].map(|text| text.matches("a new cluster").count()),
        [0, 1],
        "{renewed}"
    );
    assert!(renewed.contains("$ cat /x"), "an interrupted command is kept: {renewed}");
    let looked_up = changed(&log_of(&class, seed_of(KEY, "1")), |page| {
        let mut progress = Progress::open(&class.path("seen"), "lab");
        let truths = page.record.truths.clone();
        progress.note("write", |record| record.truths = truths);
        ["rice", "tea"]
            .iter()
            .for_each(|choice| progress.answer("write", "which", (*choice).into(), true));
        page.record.answers = progress.step("write").answers;
    });
    let text = report(&hand_in::text(&looked_up, &cover("1")).unwrap());
    assert!(text.contains("**I answered:** rice. **Outcome:** tea."), "{text}");
}

/// Nothing that a student wrote becomes markup.
#[test]
fn student_text_is_not_markup() {
    let class = Class::new();
    let evil = "<script>alert(1)</script> [x](javascript:alert(1)) ![x](http://x/y.png) \
        <img src=x onerror=alert(1)> \u{1b}[31m &#27; \u{202e} `` `<b>` `` <javascript:x>\n\n\
        <div>\n\n[a]: javascript:x\n\n| <i> |\n|-|\n| [a] |";
    let mut cover = cover("1");
    cover.student.name = evil.into();
    cover.words = [("lab".to_owned(), evil.to_owned())].into();
    class.hand_in("1.html", &hand_in::text(&log_of(&class, seed_of(KEY, "1")), &cover).unwrap());
    let texts = std::fs::read_to_string(class.path("labs/lab/en.yaml")).unwrap();
    std::fs::write(class.path("labs/lab/en.yaml"), format!("explain: tell\n{texts}")).unwrap();
    let output = class.terrarium(&["report", "1.html", "--out", "report.html", "--docx"]);
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
    let page = std::fs::read_to_string(class.path("report.html")).unwrap();
    for markup in ["<script", "<img", "href", "src="] {
        assert!(!page.replace("&lt;img src=", "").contains(markup), "{markup}");
    }
    assert!(page.contains("&lt;script&gt;alert(1)"), "it is shown as it was written");
    let markdown = class.read("report.md");
    let body = markdown.rsplit_once("<!--").unwrap().0;
    for event in pulldown_cmark::Parser::new_ext(body, pulldown_cmark::Options::ENABLE_TABLES) {
        use pulldown_cmark::Event::{Html, InlineHtml, Start};
        use pulldown_cmark::Tag::{Image, Link};
        assert!(
            !matches!(event, Html(_) | InlineHtml(_) | Start(Link { .. } | Image { .. })),
            "{event:?}"
        );
    }
    let word = word_xml(&class.path("report.docx"));
    assert!(word.contains("&lt;script&gt;alert(1)"));
    for text in [page, markdown, word] {
        assert!(!text.contains(['\u{1b}', '\u{202e}']));
    }
}

/// Submitting requires a student number, and a progress file alone earns no points.
#[test]
fn a_student_joins_and_submits() {
    let class = Class::new();
    let nobody = class.terrarium(&["submit", "--yes"]);
    assert!(
        !nobody.status.success() && stderr(&nobody).contains("terrarium course join"),
        "{}",
        stderr(&nobody)
    );
    assert!(class.terrarium(&["course", "join", KEY, "5", "--name", "Li Hua"]).status.success());
    // A word from the title is enough to find the lab. The command then fails because its input is
    // empty.
    assert_eq!(class.terrarium(&["explain", "a"]).status.code(), Some(3));
    let nothing = class.terrarium(&["submit", "--yes", "--out", "early"]);
    assert!(
        nothing.status.success() && stderr(&nothing).contains("earns no points"),
        "{}",
        stderr(&nothing)
    );
    let progress = class.path("state/terrarium/progress");
    let book = log_of(&class, seed_of(KEY, "5"));
    std::fs::write(progress.join("book.jsonl"), book.split_inclusive('\n').next().unwrap())
        .unwrap();
    let edited = r#"{"write": {"state": "new", "passed_at": 1},
        "read": {"state": "passed", "passed_at": 1}}"#;
    let edited =
        format!(r#"{{"version": 1, "lab": "lab", "attempt": 2, "seed": 1, "steps": {edited}}}"#);
    std::fs::write(progress.join("lab.json"), edited).unwrap();
    let list = String::from_utf8(class.terrarium(&["lab", "list"]).stdout).unwrap();
    assert!(list.contains("2/2"), "a restarted step stays passed: {list}");
    let mode =
        |name: &str| std::fs::metadata(class.path(name)).unwrap().permissions().mode() & 0o777;
    for (name, open) in [("state/terrarium", 0o755), ("5.html", 0o644)] {
        let _ = std::fs::File::create_new(class.path(name));
        std::fs::set_permissions(class.path(name), Permissions::from_mode(open)).unwrap();
    }
    let output = class.terrarium(&["submit", "--yes"]);
    assert_eq!([mode("state/terrarium"), mode("5.html")], [0o700, 0o600], "homework is private");
    assert!(
        output.status.success() && stderr(&output).contains("one passed step"),
        "{}",
        stderr(&output)
    );
    assert!(
        stderr(&output).contains("before joining"),
        "the lab has other values: {}",
        stderr(&output)
    );
    let grade = &class.grades()["5.html"];
    assert_eq!((grade["name"].as_str(), grade["points"].as_f64()), (Some("Li Hua"), Some(60.0)));
    assert_eq!(doubts(grade), Vec::<&str>::new());
    // Steps that were passed before joining the course keep their old values, even after the lab is
    // restarted.
    std::fs::remove_file(progress.join("lab.json")).unwrap();
    std::fs::write(progress.join("book.jsonl"), log_of(&class, 1)).unwrap();
    assert!(stderr(&class.terrarium(&["submit", "--yes"])).contains("before joining"));
}

/// CSV, Gradescope and JUnit output follow their specifications.
#[test]
fn output_formats_follow_their_specifications() {
    let class = Class::new();
    let mut cover = cover("1");
    cover.student.name = "=HYPERLINK(\"x\"),\"<&>\"".into();
    class.hand_in("1.html", &hand_in::text(&log_of(&class, seed_of(KEY, "1")), &cover).unwrap());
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
    // If the teacher has to decide, no step passes or fails, and the student sees no score.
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
