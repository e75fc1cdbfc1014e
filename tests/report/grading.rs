//! Grading: the scoring rule, forgeries and copies.

use std::sync::Arc;

use serde_json::Value;
use terrarium::lab::progress::{State, Student, seed_of};
use terrarium::report::hand_in::{self, Cover};

use crate::class::*;

/// Among a hundred submissions, each kind of forgery is flagged, and no honest submission is
/// flagged.
#[test]
fn forgeries_are_flagged_and_honest_work_is_not() {
    let class = Class::new();
    for number in 0..90 {
        class.hand_in(&format!("{number}.html"), &honest(&class, &number.to_string()));
    }
    // A record was edited, and the hashes were not recomputed.
    let text = honest(&class, "90");
    class.hand_in(
        "90.html",
        &text.replacen("\"passed_at\":1790000000", "\"passed_at\":1790000001", 1),
    );
    // The required event was removed from the evidence, and the hashes were recomputed.
    let emptied = |number: &str| {
        let seed = seed_of(KEY, number);
        changed(&log_of(&class, seed), |page| page.evidence.events.retain(|event| event.seq != 40))
    };
    class.hand_in("91.html", &hand_in::text(&emptied("91"), &cover("91")).unwrap());
    // The same incomplete evidence, but marked as coming from another version of the lab. In that
    // case the grader accepts the recorded result.
    let other = changed(&emptied("191"), |page| page.edition = "before".into());
    class.hand_in("191.html", &hand_in::text(&other, &cover("191")).unwrap());
    // Another student's evidence under one's own name.
    class.hand_in(
        "92.html",
        &hand_in::text(&log_of(&class, seed_of(KEY, "7")), &cover("92")).unwrap(),
    );
    // The evidence of a student who submitted nothing, and one's own evidence from last year.
    class.hand_in(
        "93.html",
        &hand_in::text(&log_of(&class, seed_of(KEY, "555")), &cover("93")).unwrap(),
    );
    let later = Cover { made: cover("89").made + 365 * 86400, ..cover("89") };
    class.hand_in("89.html", &hand_in::text(&log_of(&class, seed_of(KEY, "89")), &later).unwrap());
    // An edited page, and a page whose line endings a platform converted.
    class.hand_in("94.html", &honest(&class, "94"));
    let page = std::fs::read_to_string(class.path("94.html")).unwrap();
    std::fs::write(class.path("94.html"), page.replacen("<html>", "<html>700 / 700", 1)).unwrap();
    class.hand_in("95.html", &honest(&class, "95"));
    let page = std::fs::read_to_string(class.path("95.html")).unwrap();
    std::fs::write(class.path("95.html"), page.replace('\n', "\r\n")).unwrap();
    // Work that was done before the student joined the course, which is allowed. Then two files
    // with the same student number.
    class.hand_in("96.html", &hand_in::text(&log_of(&class, 5), &cover("96")).unwrap());
    class.hand_in("97.html", &honest(&class, "97"));
    let later = Cover { made: cover("97").made + 1, ..cover("97") };
    class.hand_in(
        "97-again.html",
        &hand_in::text(&log_of(&class, seed_of(KEY, "97")), &later).unwrap(),
    );
    // Identical files under other names, and an honest file that was renamed.
    class.hand_in("6-final.html", &honest(&class, "6"));
    std::fs::copy(class.path("32.html"), class.path("mine.html")).unwrap();
    class.hand_in("homework (1).html", &honest(&class, "100"));
    // Another student's file, renamed to one's own number.
    std::fs::copy(class.path("33.html"), class.path("733.html")).unwrap();
    // Truncated, not a submission, an archive, and empty.
    let whole = std::fs::read(class.path("8.html")).unwrap();
    std::fs::write(class.path("cut.html"), &whole[..whole.len() / 2]).unwrap();
    std::fs::write(class.path("other.html"), "<p>see the link</p>").unwrap();
    std::fs::write(class.path("packed.html"), b"PK\x03\x04").unwrap();
    std::fs::write(class.path("empty.html"), "").unwrap();
    // Evidence that unpacks to 80 MiB.
    class.hand_in("bomb.html", &" ".repeat(80 << 20));
    // No cover.
    let text = honest(&class, "93");
    class.hand_in("no-cover.html", text.lines().next().unwrap());

    // A page whose student differs from the student named in its evidence.
    let page = |who: &str| format!("<dd>{who}</dd><dd>12</dd>\n");
    let text = honest(&class, "98");
    std::fs::write(class.path("12x.html"), hand_in::page_with(&page("Student 98"), &text).unwrap())
        .unwrap();
    // A forged page must not replace the genuine submission.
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
            "102.html" => (&["given"], 100.0),
            "z102.html" => (&["copied", "says"], 100.0),
            "891.html" => (&["edited"], 100.0),
            "96.html" => (&["before"], 100.0),
            "cut.html" | "other.html" | "packed.html" | "empty.html" | "bomb.html"
            | "no-cover.html" => (&["unreadable"], 0.0),
            _ => (&[], 100.0),
        };
        // If the teacher has to decide, the grade has no points and no steps, only the field
        // `if_own`.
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
    assert_eq!(grades.len(), 110);
    assert!(grades["packed.html"]["doubts"][0]["why"].as_str().unwrap().contains("unpack"));
    let ask = grades["7.html"]["ask"][0]["ask"].as_str().unwrap();
    assert!(
        ask.contains(&value(&class, seed_of(KEY, "7"))),
        "the question uses the student's own value: {ask}"
    );
    assert_eq!(grades["92.html"]["doubts"][0]["from"], "7.html", "the flag names the original");
    assert_eq!(
        grades["93.html"]["doubts"][0]["of"], "555",
        "the flag names the owner of the values"
    );
}

/// Each student has one row, wherever their files are. Students who quote the same source lose no
/// points. Points are withheld if the work is a copy, uses the values of another student number, or
/// shares its student number with another student. If both an archive and its unpacked contents are
/// present, they count as one submission.
#[test]
fn each_student_has_one_row() {
    let class = Class::new();
    let quote =
        "There are two leaders, but in different terms. Raft allows one leader in each term.";
    let seed = |number| seed_of(KEY, number);
    let slip = changed(&log_of(&class, seed("12")), |page| {
        page.evidence
            .events
            .iter_mut()
            .for_each(|event| Arc::make_mut(event).at += event.seq * event.seq * 1000);
    });
    let books = [
        ("11", "Ann Wu", log_of(&class, seed("11"))),
        ("12", "Li Hua", log_of(&class, seed("12"))),
        ("13", "李华", slip),
        ("14", "Ben", log_of(&class, seed("11"))),
        ("15", "Eva", log_of(&class, seed("15"))),
        ("15", "Dev", log_of(&class, 5)),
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
    // Other students upload this student's file, either unchanged or in a newer and worse version.
    // The student's own file is graded, and each uploader gets a row without points.
    let given = class.path("inbox/later/Gus_8_assignsubmission_file_");
    std::fs::create_dir(&given).unwrap();
    std::fs::copy(
        class.path("inbox/later/Ann Wu_7_assignsubmission_file_/11.html"),
        given.join("11.html"),
    )
    .unwrap();
    let worse = |who: &str, number: &str, name: &str| {
        let student = Student { name: name.into(), ..cover(number).student };
        let book = log_of(&class, seed_of(KEY, number));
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
    for text in ["inbox/submissions/Ann Wu", "\"by\":\"Mal Ice\"", quote] {
        assert!(ann.contains(text), "{text}: {ann}");
    }
    let mut all = [&expected[..], &[" Gus ", " Mal Ice ", " 王芳 "].map(str::to_owned)].concat();
    all.sort();
    assert_eq!(rows(), all);
    // A submission under another student's number does not replace that student's own submission.
    // The teacher decides between them.
    worse("Eve", "12", "Eve");
    assert!(
        ["12 Li Hua ", "12 Eve "].iter().all(|row| rows().contains(&(*row).to_owned())),
        "{:?}",
        rows()
    );
    // An uploader whose name differs from the author's is flagged even if the original is missing.
    // A longer form of the name, or a name in another writing system, is not flagged.
    for (file, text) in [("rossicarla", 1), ("wuannmarie", 0), ("吴安", 0), ("lab", 0)] {
        let numbers = if file == "lab" { "report" } else { "LATE_4714_9004" };
        let file = format!("{file}_{numbers}_11.html");
        std::fs::copy(given.join("11.html"), class.path(&file)).unwrap();
        let output = class.terrarium(&["grade", "--course", KEY, &file]).stdout;
        assert_eq!(String::from_utf8(output).unwrap().matches("\"given\"").count(), text, "{file}");
    }
}

/// Each hint costs 10% of the step's points, and a step that the program demonstrated earns
/// nothing.
#[test]
fn hints_and_demonstrations_cost_points() {
    let class = Class::new();
    let book = changed(&log_of(&class, seed_of(KEY, "1")), |page| match &*page.step {
        "write" => page.record.hints = 2,
        _ => page.record.state = State::Shown,
    });
    class.hand_in("1.html", &hand_in::text(&book, &cover("1")).unwrap());
    let grade = &class.grades()["1.html"];
    assert_eq!((grade["points"].as_f64(), doubts(grade)), (Some(48.0), vec![]));
    assert_eq!(grade["steps"][1]["status"], "shown");
    // The output says which step lost points, and why.
    let lost = |texts: &str| {
        let csv = class.terrarium(&["grade", "--course", KEY, "--csv", "1.html"]).stdout;
        let csv = String::from_utf8(csv).unwrap();
        assert!(csv.contains(texts), "{texts}: {csv}");
    };
    lost("2 hints (−2/10): write; only demonstrated by the program: read");
    let edited =
        honest(&class, "1").replacen("\"passed_at\":1790000000", "\"passed_at\":1790000001", 1);
    class.hand_in("1.html", &edited);
    lost("evidence was edited: write");
    let emptied = changed(&log_of(&class, seed_of(KEY, "1")), |page| page.evidence.events.clear());
    class.hand_in("1.html", &hand_in::text(&emptied, &cover("1")).unwrap());
    lost("not supported by the evidence");
    assert!(class.terrarium(&["report", "1.html", "--out", "report.html"]).status.success());
    let report = std::fs::read_to_string(class.path("report.html")).unwrap();
    std::fs::remove_file(class.path("report.html")).unwrap();
    assert!(report.contains("<p class=\"failure\">"), "the failed check is shown");
    // A passed step that the lab no longer has is flagged.
    let nth = std::cell::Cell::new(0);
    let book = changed(&log_of(&class, seed_of(KEY, "1")).repeat(3), |page| {
        page.step += &" again".repeat(nth.replace(nth.get() + 1) / 2);
    });
    class.hand_in("1.html", &hand_in::text(&book, &cover("1")).unwrap());
    assert_eq!(doubts(&class.grades()["1.html"]), ["edition"]);
    class.hand_in("1.html", &honest(&class, "1"));
    // A lab that no student submitted is left out of the grades, except when only a single
    // submission is being graded.
    std::fs::create_dir(class.path("labs/unset")).unwrap();
    for name in ["lab.yaml", "en.yaml", "zh-CN.yaml"] {
        std::fs::copy(class.path("labs/lab").join(name), class.path("labs/unset").join(name))
            .unwrap();
    }
    let out_of = || class.grades()["1.html"]["out_of"].as_f64();
    let alone = out_of();
    class.hand_in("2.html", &honest(&class, "2"));
    assert_eq!([alone, out_of()], [Some(200.0), Some(100.0)]);
    // With a mistyped course key, no student is graded or flagged.
    let refused = class.terrarium(&["grade", "--course", "cloud-2025", "--csv", "1.html"]);
    assert_eq!((refused.status.code(), refused.stdout.len()), (Some(2), 0));
    // Gradescope needs a result even after an error.
    for (key, file, text) in
        [("cloud-2025", "1.html", "cloud-2025"), (KEY, "*.html", "no such file")]
    {
        let refused = class.terrarium(&["grade", "--course", key, "--gradescope", file]).stdout;
        let results: Value = serde_json::from_slice(&refused).unwrap();
        assert!(results["output"].as_str().unwrap().contains(text), "{results:#}");
    }
}
