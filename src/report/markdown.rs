//! Formats the report as Markdown. Sequence diagrams are Mermaid blocks.
//!
//! All text is escaped, so nothing that a student wrote becomes HTML, a link or an image.

use super::blocks::{Block, Table};
use super::document::Paper;
use super::hand_in::GENERATOR;
use super::rich_text::{Kind, Paragraph, Span};
use super::sequence::Sequence;
use super::story::Typed;
use super::{layout, one_line, printable};
use crate::i18n::Texts;

/// Returns the Markdown of a report.
pub fn markdown(paper: &Paper, texts: &Texts) -> String {
    let blocks = layout::blocks(paper, texts);
    let blocks: Vec<_> = blocks.iter().map(|it| block(it, texts)).collect();
    format!("{}\n\n<!-- {GENERATOR} -->\n", blocks.join("\n\n"))
}

fn block(block: &Block<'_>, texts: &Texts) -> String {
    match block {
        Block::Cover(cover) => {
            let titles = [&cover.school, &cover.assignment].into_iter().filter(|it| !it.is_empty());
            let titles: String =
                titles.map(|title| format!("{}\n\n", line_start(&escape(title)))).collect();
            let rows =
                cover.rows.iter().filter(|(_, value)| !value.is_empty()).map(|(label, value)| {
                    let args = [("label", label.as_str().into()), ("value", escape(value).into())];
                    format!("* {}", texts.with("report-row", &args))
                });
            format!("# {}\n\n{titles}{}", escape(&cover.title), rows.collect::<Vec<_>>().join("\n"))
        }
        Block::Heading { level, text, remark } => {
            let remark = if remark.is_empty() { String::new() } else { format!(" ({remark})") };
            format!("{} {}", "#".repeat(*level), escape(&format!("{text}{remark}")))
        }
        Block::Text(it) => paragraph(it),
        Block::Commands(commands) => {
            fenced("console", &commands.iter().map(command).collect::<String>())
        }
        Block::Table(it) => table(it),
        Block::Sequence(sequence, caption) => {
            format!("{}\n\n{}", fenced("mermaid", &mermaid(sequence)), escape(caption))
        }
        Block::Screen(picture) => {
            format!("{}\n\n{}", fenced("", &picture.text()), line_start(&escape(&picture.caption)))
        }
        Block::PageBreak => "---".into(),
    }
}

/// Escapes text so that it fits on one line and none of it is read as markup.
fn escape(text: &str) -> String {
    let escape = |c: char| match c {
        '<' => "&lt;".into(),
        '>' => "&gt;".into(),
        '&' => "&amp;".into(),
        '\\' | '`' | '*' | '_' | '[' | ']' | '|' | '~' => format!("\\{c}"),
        _ => c.to_string(),
    };
    one_line(text).chars().map(escape).collect()
}

/// Escapes the characters that are markup only at the start of a line.
fn line_start(text: &str) -> String {
    let text = text.trim_start();
    if text.starts_with(['#', '-', '+', '=']) { format!("\\{text}") } else { text.into() }
}

fn span(span: &Span) -> String {
    let style = span.style;
    // Emphasis must not start or end with a space.
    let core = span.text.trim();
    let Some((before, after)) = span.text.split_once(core).filter(|_| !core.is_empty()) else {
        return one_line(&span.text);
    };
    // Markdown dialects disagree on where a code span ends, so use a code span only if no dialect
    // could read its contents as markup.
    let is_safe_code = style.code && !core.contains(['`', '<', '[']);
    let mut text = if is_safe_code { format!("`{}`", one_line(core)) } else { escape(core) };
    for (is_on, mark) in [(style.bold, "**"), (style.italic, "*"), (style.struck, "~~")] {
        if is_on {
            text = format!("{mark}{text}{mark}");
        }
    }
    format!("{}{text}{}", one_line(before), one_line(after))
}

fn paragraph(paragraph: &Paragraph) -> String {
    let text = line_start(&paragraph.spans.iter().map(span).collect::<String>());
    match &paragraph.kind {
        Kind::Body | Kind::Note | Kind::Result | Kind::Failure => text,
        Kind::Heading => format!("##### {text}"),
        Kind::Item { depth, marker } => {
            format!("{}{:<3} {text}", "    ".repeat(depth - 1), marker.replace('•', "*"))
        }
        Kind::Quote => format!("> {text}"),
        Kind::Code => fenced("", &paragraph.text()),
    }
}

fn command(typed: &Typed) -> String {
    let end = if typed.output.is_empty() { "" } else { "\n" };
    format!("{} {}\n{}{end}", typed.prompt, typed.line, typed.output)
}

fn table(table: &Table) -> String {
    let row = |cells: Vec<String>| format!("| {} |", cells.join(" | "));
    let mut lines =
        Vec::from_iter((!table.caption.is_empty()).then(|| escape(&table.caption) + "\n"));
    lines.push(row(table.head.iter().map(|heading| escape(heading)).collect()));
    lines.push(row(vec!["---".into(); table.head.len()]));
    lines.extend(
        table.rows.iter().map(|cells| row(cells.iter().map(|it| escape(&it.text)).collect())),
    );
    lines.join("\n")
}

fn mermaid(sequence: &Sequence) -> String {
    // Escape with Mermaid's own entity codes, so that a command's text is not read as Mermaid
    // syntax or HTML.
    let safe = |text: &str| -> String {
        let is_plain = |c: char| !c.is_ascii() || c.is_alphanumeric() || " ,.:()/|'-".contains(c);
        one_line(text)
            .chars()
            .map(|c| if is_plain(c) { c.to_string() } else { format!("#{};", c as u32) })
            .collect()
    };
    let index = |name: &String| sequence.lanes.iter().position(|lane| lane.name == *name);
    let mut lines = vec!["sequenceDiagram".to_owned()];
    let lanes = sequence.lanes.iter().enumerate();
    lines.extend(
        lanes.map(|(index, lane)| format!("participant p{index} as {}", safe(&lane.title))),
    );
    for row in &sequence.rows {
        let (shaft, head) =
            (if row.is_reply { "--" } else { "-" }, if row.is_lost { "x" } else { ">>" });
        lines.push(format!("Note over p0,p{}: {}", sequence.lanes.len() - 1, safe(&row.text)));
        for (from, to) in row.arrows.iter().filter_map(|(from, to)| index(from).zip(index(to))) {
            lines.push(format!("p{from}{shaft}{head}p{to}: #32;"));
        }
    }
    lines.join("\n  ")
}

/// Returns a code block whose fence is longer than any run of backticks in it.
fn fenced(language: &str, text: &str) -> String {
    let longest = text.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(3.max(longest + 1));
    format!("{fence}{language}\n{}\n{fence}", printable(text).trim_end())
}
