//! Output formats for grades: a table, JSON, CSV, Gradescope and JUnit.

use fluent_bundle::FluentValue;
use serde_json::{Value, json};
use unicode_width::UnicodeWidthStr;

use super::document::explained;
use super::grade::{Doubt, Grade, Step};
use super::points::rounded;
use super::{escaped, one_line, printable};
use crate::diagram::wrap::wrap;
use crate::i18n::Texts;
use crate::lab::Course;

/// Returns one JSON object for each grade, each on its own line.
pub fn json_lines(grades: &[Grade]) -> String {
    grades
        .iter()
        .filter_map(|grade| serde_json::to_string(grade).ok())
        .map(|line| line + "\n")
        .collect()
}

/// Returns the message for a review flag.
fn flag_text(doubt: &Doubt, texts: &Texts) -> String {
    // The flag's JSON form supplies the message id and the arguments.
    let json = serde_json::to_value(doubt).unwrap_or_default();
    let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
    let argument =
        |value: &Value| value.as_u64().map_or_else(|| text(value).into(), FluentValue::from);
    let args = json
        .as_object()
        .into_iter()
        .flatten()
        .map(|(name, value)| (name.as_str(), argument(value)));
    let id = format!("doubt-{}", text(&json["doubt"]));
    one_line(&texts.with(&id, &args.collect::<Vec<_>>()))
}

/// Returns the messages for either the review flags or the notes.
fn doubts(grade: &Grade, notes: bool, texts: &Texts) -> Vec<String> {
    let lines = grade
        .doubts
        .iter()
        .filter(|doubt| doubt.is_note() == notes)
        .map(|doubt| flag_text(doubt, texts));
    let if_own =
        grade.if_own.filter(|_| !notes).map(|points| ("points", points.to_string().into()));
    lines.chain(if_own.map(|points| texts.with("grade-if-own", &[points]))).collect()
}

/// Lists the steps that lost points, and why. If a lab has four or more such steps, only their
/// number is given.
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
    let args =
        |steps: &[Step]| [("label", steps[0].why.clone().into()), ("value", titles(steps).into())];
    lost.map(|steps| texts.with("report-row", &args(steps))).collect()
}

/// Formats how many essays were written.
fn essays(grade: &Grade, texts: &Texts) -> String {
    if grade.is_unreadable() || grade.doubts.contains(&Doubt::Missing) {
        "–".into()
    } else {
        explained((grade.explained, grade.to_explain), texts)
    }
}

/// Formats a table for a terminal that is `columns` wide: one row for each student, the most
/// serious flags first, and a summary.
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
        [one_line(&grade.number), one_line(&grade.name), points, essays(grade, texts)]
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
    // The flags and the file's name appear below the row.
    let below = |grade: &&Grade| {
        let mut look = doubts(grade, false, texts);
        let names_file = !look.is_empty() && !grade.file.is_empty();
        look.extend(names_file.then(|| grade.file.clone()));
        look.splice(0..0, lost(grade, texts));
        look.extend(doubts(grade, true, texts));
        let lines =
            look.iter().flat_map(|text| wrap(&one_line(text).into(), columns.saturating_sub(4)));
        lines.map(|line| format!("    {line}\n")).collect::<String>()
    };
    let lines = grades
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
    line(&rows[0]) + &lines + "\n" + &texts.with("grade-sum", &sum) + "\n"
}

/// Formats a CSV file with a byte order mark, so that Excel reads it as UTF-8. The headings are the
/// same in every language, because imports depend on them.
pub fn csv(grades: &[Grade], course: &Course, texts: &Texts) -> String {
    let text = |cell| match cell {
        Cell::Text(text) => text,
        Cell::Points(points) => points.map_or_else(String::new, |points| points.to_string()),
    };
    let rows =
        sheet(grades, course, texts).into_iter().map(|row| csv_row(row.into_iter().map(text)));
    std::iter::once("\u{feff}".to_owned()).chain(rows).collect()
}

/// One cell of a spreadsheet.
pub(super) enum Cell {
    Text(String),
    Points(Option<f64>),
}

/// Returns the rows of the spreadsheet, starting with the headings.
pub(super) fn sheet(grades: &[Grade], course: &Course, texts: &Texts) -> Vec<Vec<Cell>> {
    let labs = course.labs.iter().map(|lab| &*lab.id);
    let head = ["number", "name", "points"].into_iter().chain(labs);
    let head = head.chain(["lost", "words", "look", "notes", "ask", "answer", "file"]);
    let row = |grade: &Grade| {
        let lab_points = |lab: &str| {
            let steps = grade.steps.iter().filter(|step| step.lab == lab);
            Cell::Points(grade.points.map(|_| rounded(steps.map(|step| step.points).sum())))
        };
        let lists = [
            lost(grade, texts),
            grade.words.iter().map(|(lab, words)| format!("{lab}: {}", words.trim())).collect(),
            doubts(grade, false, texts),
            doubts(grade, true, texts),
            grade.ask.iter().map(|ask| ask.ask.clone()).collect(),
            grade.ask.iter().map(|ask| ask.truth.clone()).collect(),
        ];
        let line = |text: &str| Cell::Text(one_line(text));
        let mut cells = vec![line(&grade.number), line(&grade.name), Cell::Points(grade.points)];
        cells.extend(course.labs.iter().map(|lab| lab_points(&lab.id)));
        cells.extend(
            lists.map(|list| Cell::Text(printable(&list.join(&texts.get("grade-between"))))),
        );
        cells.push(line(&grade.file));
        cells
    };
    let head = head.map(|name| Cell::Text(name.into())).collect();
    std::iter::once(head).chain(grades.iter().map(row)).collect()
}

/// Formats a row as RFC 4180 specifies. A cell that looks like a formula is marked as text, so that
/// a spreadsheet does not evaluate it.
pub(super) fn csv_row(cells: impl Iterator<Item = String>) -> String {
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

/// Formats Gradescope's results.json:
/// <https://gradescope-autograders.readthedocs.io/en/latest/specs/>.
///
/// Review flags are written as a hidden test, and Gradescope hides the total score if any test is
/// hidden. If a submission needs the teacher's decision, the student therefore sees a message and
/// no score.
pub fn gradescope(grade: &Grade, texts: &Texts) -> String {
    let test = |step: &Step| {
        let is_passed = ["passed", "edition"].contains(&step.status);
        json!({
            "name": format!("{}: {}", step.lab, step.title),
            "score": step.points,
            "max_score": step.out_of,
            "status": if is_passed { "passed" } else { "failed" },
            "output": step.why,
        })
    };
    let mut tests: Vec<_> = grade.steps.iter().map(test).collect();
    let look = doubts(grade, false, texts).join(&texts.get("grade-between"));
    let hidden = || {
        let name = texts.get("grade-look");
        json!({"name": name, "output": look, "score": 0, "max_score": 0, "visibility": "hidden"})
    };
    tests.extend((!look.is_empty()).then(hidden));
    // Print the student's name from the submission, so that the teacher can compare it with the
    // name of the uploader, which only Gradescope knows.
    let whose = [("who", one_line(&grade.who()).into()), ("essays", essays(grade, texts).into())];
    let output = match grade.points {
        Some(_) => texts.with("grade-words", &whose),
        // The student needs to know why their file is unreadable.
        None if grade.is_unreadable() => look,
        None => texts.with("grade-waits", &whose),
    };
    format!("{:#}\n", json!({"output": output, "tests": tests}))
}

/// Formats JUnit XML: one suite for each student and one case for each step. A submission that
/// needs the teacher's decision is reported as an error, because it has neither passed nor failed.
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
            "  <testsuite name=\"{name}\" tests=\"{tests}\" failures=\"{failures}\" \
             errors=\"{errors}\" skipped=\"{skipped}\">\n{cases}  </testsuite>\n"
        )
    };
    let suites: String = grades.iter().map(suite).collect();
    format!("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites>\n{suites}</testsuites>\n")
}
