//! Grades as others read them: a table, JSON, a spreadsheet, Gradescope, JUnit.

use fluent_bundle::FluentValue;
use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr;

use super::document::explained;
use super::escaped;
use super::grade::{Doubt, Grade, Step};
use crate::i18n::Texts;
use crate::lab::Course;
use crate::tui::width::plain;
use crate::tui::wrap::wrap;

/// One JSON object a line.
pub fn json_lines(grades: &[Grade]) -> String {
    grades
        .iter()
        .filter_map(|grade| serde_json::to_string(grade).ok())
        .map(|line| line + "\n")
        .collect()
}

/// What a marker should look at, in words.
fn words(doubt: &Doubt, texts: &Texts) -> String {
    // As it is written in JSON: the name of its text, and what fills the holes.
    let said = serde_json::to_value(doubt).unwrap_or_default();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let blank =
        |value: &Value| value.as_u64().map_or_else(|| text(value).into(), FluentValue::from);
    let blanks =
        said.as_object().into_iter().flatten().map(|(name, value)| (name.as_str(), blank(value)));
    texts.with(&format!("doubt-{}", text(&said["doubt"])), &blanks.collect::<Vec<_>>())
}

/// What is to be looked at, or what is only to be noted.
fn doubts(grade: &Grade, notes: bool, texts: &Texts) -> Vec<String> {
    let told = grade
        .doubts
        .iter()
        .filter(|doubt| doubt.is_note() == notes)
        .map(|doubt| words(doubt, texts));
    let if_own =
        grade.if_own.filter(|_| !notes).map(|points| ("points", points.to_string().into()));
    told.chain(if_own.map(|points| texts.with("grade-if-own", &[points]))).collect()
}

/// Which steps lost points, and why; of many in one lab, how many.
fn lost(grade: &Grade, texts: &Texts) -> Vec<String> {
    let titles = |steps: &[Step]| match steps {
        [one, _, _, _, ..] => format!("{} ({})", one.lab, steps.len()),
        few => few
            .iter()
            .map(|step| &*step.title)
            .collect::<Vec<_>>()
            .join(&texts.get("report-between")),
    };
    let lost = grade
        .steps
        .chunk_by(|a, b| (&a.lab, &a.why) == (&b.lab, &b.why))
        .filter(|steps| !steps[0].why.is_empty());
    let blanks =
        |steps: &[Step]| [("label", steps[0].why.clone().into()), ("value", titles(steps).into())];
    lost.map(|steps| texts.with("report-row", &blanks(steps))).collect()
}

/// About how many labs something is told in own words.
fn told(grade: &Grade, texts: &Texts) -> String {
    if grade.is_unreadable() {
        "–".into()
    } else {
        explained((grade.explained, grade.to_explain), texts)
    }
}

/// A table for a terminal of so many columns, a student a row, the gravest doubts first, and their sum.
pub fn table(grades: &[Grade], course: &Course, texts: &Texts, columns: usize) -> String {
    let mut grades: Vec<_> = grades.iter().collect();
    let gravest = |grade: &Grade| grade.doubts.first().filter(|doubt| !doubt.is_note()).cloned();
    grades.sort_by_key(|grade| {
        (gravest(grade).is_none(), gravest(grade), &grade.number, &grade.file)
    });
    let head = ["report-number", "report-name", "report-points", "report-explained"]
        .map(|id| texts.get(id));
    let row = |grade: &&Grade| {
        let points = grade
            .points
            .map_or_else(|| "–".into(), |points| format!("{points} / {}", grade.out_of));
        [plain(&grade.number), plain(&grade.name), points, told(grade, texts)]
    };
    let rows: Vec<_> = std::iter::once(head).chain(grades.iter().map(row)).collect();
    let widths =
        [0, 1, 2, 3].map(|column| rows.iter().map(|row| row[column].width()).max().unwrap_or(0));
    let line = |row: &[String; 4]| {
        let cells = row
            .iter()
            .zip(widths)
            .map(|(cell, width)| format!("{cell}{}  ", " ".repeat(width - cell.width())));
        cells.collect::<String>().trim_end().to_owned() + "\n"
    };
    // What to look at stands below, with the file.
    let below = |grade: &&Grade| {
        let mut look = doubts(grade, false, texts);
        look.extend((!look.is_empty()).then(|| grade.file.clone()));
        look.splice(0..0, lost(grade, texts));
        look.extend(doubts(grade, true, texts));
        let lines =
            look.iter().flat_map(|text| wrap(&plain(text).into(), columns.saturating_sub(4)));
        lines.map(|line| format!("    {line}\n")).collect::<String>()
    };
    let told = grades
        .iter()
        .zip(&rows[1..])
        .map(|(grade, row)| line(row) + &below(grade))
        .collect::<String>();
    let unreadable = grades.iter().filter(|grade| grade.is_unreadable()).count();
    let look = grades.iter().filter(|grade| gravest(grade).is_some()).count() - unreadable;
    let labs: Vec<_> = course.labs.iter().map(|lab| &*lab.id).collect();
    let labs = labs.join(&texts.get("report-between"));
    let sum = [
        ("labs", labs.into()),
        ("all", grades.len().into()),
        ("unreadable", unreadable.into()),
        ("look", look.into()),
    ];
    line(&rows[0]) + &told + "\n" + &texts.with("grade-sum", &sum) + "\n"
}

/// A table for a spreadsheet, with the mark that makes Excel read it as UTF-8. Its headings are the same in every language: an import
/// goes by them.
pub fn csv(grades: &[Grade], course: &Course, texts: &Texts) -> String {
    let labs = course.labs.iter().map(|lab| &*lab.id);
    let head = ["number", "name", "points"].into_iter().chain(labs);
    let head =
        head.chain(["lost", "words", "look", "notes", "ask", "answer", "file"]).map(str::to_owned);
    let mut out = format!("\u{feff}{}", row(head));
    for grade in grades {
        let of = |lab: &str| {
            let steps = grade.steps.iter().filter(|step| step.lab == lab);
            grade.points.map(|_| steps.map(|step| step.points).sum())
        };
        // The sum of nothing is -0.
        let points = |points: Option<f64>| {
            points.map_or_else(String::new, |points| (0.0 + points).to_string())
        };
        let labs = course.labs.iter().map(|lab| points(of(&lab.id)));
        let who = [grade.number.clone(), grade.name.clone(), points(grade.points)].into_iter();
        let told = [
            lost(grade, texts),
            grade.words.iter().map(|(lab, words)| format!("{lab}: {}", words.trim())).collect(),
            doubts(grade, false, texts),
            doubts(grade, true, texts),
            grade.ask.iter().map(|ask| ask.ask.clone()).collect(),
            grade.ask.iter().map(|ask| ask.truth.clone()).collect(),
        ];
        let told = told.map(|all| all.join(&texts.get("grade-between")));
        out +=
            &row(who.chain(labs).chain(told).chain([grade.file.clone()]).map(|cell| plain(&cell)));
    }
    out
}

/// A row as of RFC 4180. What a spreadsheet would take for a formula is made a text.
fn row(cells: impl Iterator<Item = String>) -> String {
    let cell = |cell: String| {
        let formula =
            cell.starts_with(['=', '+', '-', '@', '\t', '\r']) && cell.parse::<f64>().is_err();
        let cell = if formula { format!("'{cell}") } else { cell };
        if cell.contains(['"', ',', '\n', '\r']) {
            format!("\"{}\"", cell.replace('"', "\"\""))
        } else {
            cell
        }
    };
    cells.map(cell).collect::<Vec<_>>().join(",") + "\r\n"
}

/// Gradescope's results.json: <https://gradescope-autograders.readthedocs.io/en/latest/specs/>. Where a person has to decide the
/// student reads that, and no number: a test that is hidden hides the sum too.
pub fn gradescope(grade: &Grade, texts: &Texts) -> String {
    let test = |step: &Step| {
        json!({
            "name": format!("{}: {}", step.lab, step.title),
            "score": step.points,
            "max_score": step.out_of,
            "status": if ["passed", "edition"].contains(&step.status) { "passed" } else { "failed" },
            "output": step.why,
        })
    };
    let mut tests: Vec<_> = grade.steps.iter().map(test).collect();
    let look = doubts(grade, false, texts).join(&texts.get("grade-between"));
    let hidden = || json!({"name": texts.get("grade-look"), "output": look, "score": 0, "max_score": 0, "visibility": "hidden"});
    tests.extend((!look.is_empty()).then(hidden));
    // The platform knows who handed it in, and the marker compares.
    let whose = [("who", grade.who().into()), ("told", told(grade, texts).into())];
    let output = match grade.points {
        Some(_) => texts.with("grade-words", &whose),
        // Why a file cannot be read its student is to know.
        None if grade.is_unreadable() => look,
        None => texts.with("grade-waits", &whose),
    };
    format!("{:#}\n", json!({"output": output, "tests": tests}))
}

/// JUnit's XML: a suite a student, a case a step. What a person has to decide is an error: it has neither passed nor failed.
pub fn junit(grades: &[Grade], texts: &Texts) -> String {
    let case = |lab: &str, title: &str, found: &str, why: &str| {
        let [lab, title, why] = [lab, title, why].map(escaped);
        let found =
            if found.is_empty() { String::new() } else { format!("<{found} message=\"{why}\"/>") };
        format!("    <testcase classname=\"{lab}\" name=\"{title}\">{found}</testcase>\n")
    };
    let of_step = |step: &Step| {
        let found = match step.status {
            "passed" | "edition" => "",
            "refuted" | "edited" => "failure",
            _ => "skipped",
        };
        case(&step.lab, &step.title, found, &step.why)
    };
    let suite = |grade: &Grade| {
        let (title, look) = (
            texts.get("grade-look"),
            doubts(grade, false, texts).join(&texts.get("grade-between")),
        );
        let found = if grade.points.is_some() { "skipped" } else { "error" };
        let look = (!look.is_empty()).then(|| case(&title, &title, found, &look));
        let cases: String = grade.steps.iter().map(of_step).chain(look).collect();
        let [tests, failures, errors, skipped] =
            ["<testcase", "<failure", "<error", "<skipped"].map(|tag| cases.matches(tag).count());
        let name = escaped(if grade.number.is_empty() { &grade.file } else { &grade.number });
        format!(
            "  <testsuite name=\"{name}\" tests=\"{tests}\" failures=\"{failures}\" errors=\"{errors}\" \
             skipped=\"{skipped}\">\n{cases}  </testsuite>\n"
        )
    };
    let suites: String = grades.iter().map(suite).collect();
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n{suites}</testsuites>\n")
}
