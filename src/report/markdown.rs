//! The report as Markdown, for a course that takes its hand-ins as text.

use super::clipped;
use super::document::{Asked, LabPart, Paper, StepPart};
use super::hand_in::GENERATOR;
use super::pictures::Picture;
use super::points::points;
use super::story::{Sentence, Typed};
use crate::i18n::Texts;

/// The Markdown of a report.
pub fn markdown(paper: &Paper, texts: &Texts) -> String {
    let mut out = format!("# {}\n\n", texts.get("report-title"));
    for (label, value) in &paper.head {
        let blanks = [("label", label.as_str().into()), ("value", value.as_str().into())];
        out += &format!("* {}\n", texts.with("report-row", &blanks));
    }
    for part in &paper.parts {
        let more = texts.get("report-more");
        out += &format!("\n## {}\n", if part.asks.is_empty() { &more } else { &part.asks });
        part.labs.iter().for_each(|part| out += &lab(part, texts));
    }
    out + &format!("\n<!-- {GENERATOR} -->\n")
}

fn lab(lab: &LabPart, texts: &Texts) -> String {
    let mut out = format!("\n### {} ({})\n", lab.title, points(lab.tenths));
    if !(lab.explain.is_empty() && lab.words.is_empty()) {
        let none = texts.get("report-not-written");
        let words = if lab.words.trim().is_empty() { &none } else { lab.words.trim() };
        out += &format!("\n{}\n\n{words}\n", quoted(&lab.explain));
    }
    lab.steps.iter().for_each(|part| out += &step(part, texts));
    if lab.steps.len() < lab.of {
        out += &format!(
            "\n**{}** {}\n",
            texts.get("report-not-attempted"),
            lab.open.join(&texts.get("report-between"))
        );
    }
    out
}

fn step(step: &StepPart, texts: &Texts) -> String {
    let mut out = format!(
        "\n#### {}\n\n{} · {}\n",
        step.title,
        texts.get(&format!("report-{}", step.standing.name())),
        points(step.tenths)
    );
    if step.record.was_shown {
        out += &format!("\n{}\n", texts.get("report-was-shown"));
    }
    if !step.typed.is_empty() {
        out += &fenced(&step.typed.iter().map(|typed| line(typed, texts)).collect::<String>());
    }
    step.asked.iter().for_each(|question| out += &asked(question));
    if !step.story.is_empty() {
        out += &fenced(&step.story.iter().map(sentence).collect::<String>());
    }
    step.pictures.iter().for_each(|picture| out += &drawn(picture));
    step.found.iter().for_each(|found| out += &format!("\n* {}", found.trim().replace('\n', " ")));
    out + "\n"
}

fn line(typed: &Typed, texts: &Texts) -> String {
    let output = clipped(&typed.output, texts);
    let end = if output.is_empty() { "" } else { "\n" };
    format!("{} {}\n{output}{end}", typed.prompt, typed.line)
}

fn asked(Asked { ask, said, .. }: &Asked) -> String {
    let said: String = said.iter().map(|(label, said)| format!("* **{label}** {said}\n")).collect();
    format!("\n{}\n\n{said}", quoted(ask))
}

fn sentence(sentence: &Sentence) -> String {
    format!(
        "{:>3}:{:02}  {:<10}  {}\n",
        sentence.after / 60,
        sentence.after % 60,
        sentence.who,
        sentence.what
    )
}

/// The picture's own characters.
fn drawn(picture: &Picture) -> String {
    let columns = usize::from(picture.light.area.width).max(1);
    let row = |cells: &[ratatui::buffer::Cell]| {
        let mut wide = 0;
        let symbols = cells.iter().filter(|cell| {
            let hidden =
                std::mem::replace(&mut wide, unicode_width::UnicodeWidthStr::width(cell.symbol()))
                    > 1;
            !hidden
        });
        symbols.map(ratatui::buffer::Cell::symbol).collect::<String>().trim_end().to_owned() + "\n"
    };
    format!(
        "\n{}\n{}",
        picture.caption,
        fenced(&picture.light.content.chunks(columns).map(row).collect::<String>())
    )
}

fn quoted(text: &str) -> String {
    text.trim().lines().map(|line| format!("> {line}")).collect::<Vec<_>>().join("\n")
}

/// A block of plain text, with a fence that is longer than any in it.
fn fenced(text: &str) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(3.max(longest + 1));
    format!("\n{fence}\n{}\n{fence}\n", text.trim_end())
}
