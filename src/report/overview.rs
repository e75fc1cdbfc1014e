//! The class overview: the steps and questions that the class found hardest. It names no student.

use std::collections::BTreeMap;

use super::blocks::{Block, Table};
use super::grade::{Effort, Grade};
use super::html;
use super::rich_text::Paragraph;
use crate::i18n::Texts;
use crate::lab::{Course, Lab, Step};

/// The tag that marks a file as an overview.
pub(crate) const MARK: &str = "<meta name=\"generator\" content=\"Terrarium overview\">";
/// The number of rows in each ranking.
const HARDEST: usize = 10;

/// One step, with the effort of each student who started it.
struct StepRow<'a> {
    lab: &'a Lab,
    step: &'a Step,
    efforts: Vec<&'a Effort>,
}

impl StepRow<'_> {
    fn count(&self, matches: impl Fn(&Effort) -> bool) -> usize {
        self.efforts.iter().filter(|effort| matches(effort)).count()
    }

    /// Counts the students who did not pass, or passed only with a hint or a demonstration.
    fn struggled(&self) -> usize {
        self.count(|effort| !effort.passed || effort.hints > 0 || effort.was_shown)
    }

    fn title(&self, texts: &Texts) -> String {
        format!("{} › {}", self.lab.title.get(texts.lang()), self.step.title.get(texts.lang()))
    }
}

fn percent(part: usize, whole: usize) -> usize {
    (part * 100 + whole / 2).checked_div(whole).unwrap_or(0)
}

/// Formats a share with a bar: `███ 30% (3/10)`.
fn share(part: usize, whole: usize) -> String {
    let percent = percent(part, whole);
    format!("{} {percent}% ({part}/{whole})", "█".repeat(percent.div_ceil(10)))
}

/// Returns the overview as an HTML page. Only submissions that have points are counted.
pub(crate) fn overview(grades: &[Grade], course: &Course, texts: &Texts) -> String {
    let graded: Vec<_> = grades.iter().filter(|grade| grade.points.is_some()).collect();
    let mut efforts: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for effort in graded.iter().flat_map(|grade| &grade.efforts) {
        efforts.entry((&effort.lab, &effort.step)).or_default().push(effort);
    }
    let steps = course.labs.iter().flat_map(|lab| lab.steps.iter().map(move |step| (lab, step)));
    let mut rows = Vec::new();
    for (lab, step) in steps {
        rows.push(StepRow {
            lab,
            step,
            efforts: efforts.remove(&(&lab.id, &step.id)).unwrap_or_default(),
        });
    }
    let mut points: Vec<_> = graded.iter().filter_map(|grade| grade.points).collect();
    points.sort_by(f64::total_cmp);
    let middle = |index: usize| points.get(index).copied().unwrap_or(0.0);
    let median = (middle(points.len() / 2) + middle(points.len().saturating_sub(1) / 2)) / 2.0;
    let summary = [
        ("graded", graded.len().into()),
        ("all", grades.len().into()),
        ("median", super::points::rounded(median).to_string().into()),
        ("out_of", grades.first().map_or(0.0, |grade| grade.out_of).to_string().into()),
    ];
    let mut blocks = vec![
        Block::heading(1, texts.get("overview-title")),
        Block::Text(Paragraph::plain(texts.with("overview-summary", &summary))),
    ];
    for (id, table) in [
        ("steps", hardest_steps(&rows, texts)),
        ("questions", hardest_questions(&rows, texts)),
        ("all", all_steps(&rows, texts)),
    ] {
        blocks.push(Block::heading(3, texts.get(&format!("overview-{id}"))));
        let note = if table.rows.is_empty() {
            "overview-none".into()
        } else {
            format!("overview-{id}-note")
        };
        blocks.push(Block::Text(Paragraph::plain(texts.get(&note))));
        blocks.extend((!table.rows.is_empty()).then_some(Block::Table(table)));
    }
    html::page(&blocks, &texts.get("overview-title"), MARK, texts)
}

fn table(headings: &[&str], rows: impl Iterator<Item = Vec<String>>, texts: &Texts) -> Table {
    Table::new(
        headings.iter().map(|id| texts.get(&format!("overview-column-{id}"))).collect(),
        rows,
    )
}

fn hardest_steps(rows: &[StepRow<'_>], texts: &Texts) -> Table {
    let mut hard: Vec<_> = rows.iter().filter(|row| row.struggled() > 0).collect();
    hard.sort_by_key(|row| {
        std::cmp::Reverse((percent(row.struggled(), row.efforts.len()), row.struggled()))
    });
    let cells =
        |row: &&StepRow<'_>| vec![row.title(texts), share(row.struggled(), row.efforts.len())];
    table(&["step", "struggled"], hard.iter().take(HARDEST).map(cells), texts)
}

fn hardest_questions(rows: &[StepRow<'_>], texts: &Texts) -> Table {
    let mut ranked = Vec::new();
    for row in rows {
        for question in row.step.predict.iter() {
            let answers: Vec<_> =
                row.efforts.iter().filter_map(|effort| effort.answers.get(&question.id)).collect();
            let mut wrong: BTreeMap<&str, usize> = BTreeMap::new();
            for choice in answers.iter().filter_map(|answer| answer.wrong_choice.as_deref()) {
                *wrong.entry(choice).or_default() += 1;
            }
            let Some((commonest, _)) = wrong.iter().max_by_key(|(_, count)| **count) else {
                continue;
            };
            let count = wrong.values().sum();
            // The question's wording differs between students, so show the wording that was seen by
            // a student who answered wrongly.
            let example =
                answers.iter().find(|answer| answer.wrong_choice.as_deref() == Some(commonest));
            let ask = example.map_or(String::new(), |answer| answer.ask.replace(['`', '*'], ""));
            let cells =
                vec![row.title(texts), ask, (*commonest).to_owned(), share(count, answers.len())];
            ranked.push(((percent(count, answers.len()), count), cells));
        }
    }
    ranked.sort_by_key(|(rank, _)| std::cmp::Reverse(*rank));
    let cells = ranked.into_iter().take(HARDEST).map(|(_, cells)| cells);
    table(&["step", "question", "commonest", "wrong"], cells, texts)
}

fn all_steps(rows: &[StepRow<'_>], texts: &Texts) -> Table {
    let cells = |row: &StepRow<'_>| {
        let counts = [
            row.efforts.len(),
            row.count(|effort| effort.passed),
            row.count(|effort| effort.hints > 0),
            row.count(|effort| effort.was_shown),
        ];
        std::iter::once(row.title(texts)).chain(counts.map(|count| count.to_string())).collect()
    };
    table(&["step", "started", "passed", "hints", "shown"], rows.iter().map(cells), texts)
}
