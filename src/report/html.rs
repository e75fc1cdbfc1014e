//! Formats the report as one self-contained HTML page, without scripts, fonts or network access.
//!
//! Text from a student or a world is data. Markup has its own type, which only the escaping
//! functions here produce, so a forgotten string cannot become markup.

use super::blocks::{Block, CoverPage, Table};
use super::document::Paper;
use super::drawing::{self, Drawing, Label, Line, Shape};
use super::hand_in::{GENERATOR, HandIn};
use super::rich_text::{Kind, Paragraph, Span};
use super::story::Typed;
use super::svg::{Palette, svg};
use super::{escaped, layout, one_line};
use crate::i18n::Texts;

const STYLE: &str = include_str!("../../assets/report/style.css");
const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'";

/// A piece of markup.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
struct Html(String);

impl FromIterator<Html> for Html {
    fn from_iter<I: IntoIterator<Item = Html>>(pieces: I) -> Self {
        Self(pieces.into_iter().map(|piece| piece.0).collect())
    }
}

fn text(text: &str) -> Html {
    Html(escaped(text))
}

/// Returns an element. `kind` is its name followed by its classes, as in `p.note`.
fn tag(kind: &str, inside: impl IntoIterator<Item = Html>) -> Html {
    let inside: Html = inside.into_iter().collect();
    let (name, classes) = kind.split_once('.').unwrap_or((kind, ""));
    let class = match classes {
        "" => String::new(),
        classes => format!(" class=\"{}\"", classes.replace('.', " ")),
    };
    Html(format!("<{name}{class}>{}</{name}>", inside.0))
}

/// Returns the HTML page of a report.
pub fn html(hand_in: &HandIn, paper: &Paper, texts: &Texts) -> String {
    let title = match one_line(&hand_in.cover.student.who()) {
        who if who.is_empty() => paper.cover.title.clone(),
        who => format!("{} · {who}", paper.cover.title),
    };
    page(&layout::blocks(paper, texts), &title, GENERATOR, texts)
}

/// Returns a page of blocks. `mark` is the tag by which the program recognises the file.
pub(super) fn page(blocks: &[Block<'_>], title: &str, mark: &str, texts: &Texts) -> String {
    let mut palette = Palette::default();
    let body: String = blocks.iter().map(|it| block(it, &mut palette, texts).0 + "\n").collect();
    format!(
        "<!doctype html>\n<html lang=\"{}\">\n<head>\n<meta charset=\"utf-8\">\n{mark}\n\
         <meta name=\"viewport\" content=\"width=device-width\">\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"{POLICY}\">\n\
         <title>{}</title>\n<style>\n{STYLE}{}\n</style>\n</head>\n\
         <body>\n{body}</body>\n</html>\n",
        texts.tag(),
        escaped(title),
        palette.css(),
    )
}

fn block(block: &Block<'_>, palette: &mut Palette, texts: &Texts) -> Html {
    let figure =
        |kind, image, caption: &str| tag(kind, [Html(image), tag("figcaption", [text(caption)])]);
    match block {
        Block::Cover(page) => cover(page),
        Block::Heading { level, text: title, remark } => {
            tag(&format!("h{level}"), [tag("span", [text(title)]), tag("small", [text(remark)])])
        }
        Block::Text(it) => paragraph(it),
        Block::Commands(commands) => tag("div.typed", commands.iter().map(command)),
        Block::Table(it) => table(it),
        Block::Sequence(sequence, caption) => figure(
            "figure.sequence",
            vector_image(&drawing::draw(sequence, texts), caption),
            caption,
        ),
        Block::Screen(it) => {
            figure("figure.screen", svg(&it.light, &it.dark, &it.caption, palette), &it.caption)
        }
        Block::PageBreak => tag("div.page-break", []),
    }
}

fn cover(cover: &CoverPage) -> Html {
    let row = |(label, value): &(String, String)| {
        tag("div", [tag("dt", [text(label)]), tag("dd", [text(value)])])
    };
    let inside = [
        tag("p.school", [text(&cover.school)]),
        tag("h1", [text(&cover.title)]),
        tag("p.assignment", [text(&cover.assignment)]),
        tag("dl", cover.rows.iter().map(row)),
    ];
    tag("header", inside)
}

fn span(span: &Span) -> Html {
    let style = span.style;
    let tags = [(style.code, "code"), (style.bold, "b"), (style.italic, "i"), (style.struck, "s")];
    let plain = Html(escaped(&span.text).replace('\n', "<br>"));
    tags.iter().filter(|(is_on, _)| *is_on).fold(plain, |inside, (_, name)| tag(name, [inside]))
}

fn paragraph(paragraph: &Paragraph) -> Html {
    let spans = paragraph.spans.iter().map(span);
    match &paragraph.kind {
        Kind::Body => tag("p", spans),
        Kind::Heading => tag("h5", spans),
        Kind::Item { depth, marker } => tag(
            &format!("p.item.depth-{depth}"),
            std::iter::once(tag("span", [text(marker)])).chain(spans),
        ),
        Kind::Quote => tag("blockquote", spans),
        Kind::Code => tag("pre", [text(&paragraph.text())]),
        Kind::Note => tag("p.note", spans),
        Kind::Result => tag("p.result", spans),
        Kind::Failure => tag("p.failure", spans),
    }
}

fn command(typed: &Typed) -> Html {
    let line = tag("kbd", [tag("span", [text(&typed.prompt)]), text(" "), text(&typed.line)]);
    let output = (!typed.output.is_empty()).then(|| tag("samp", [text(&typed.output)]));
    tag("div", std::iter::once(line).chain(output))
}

fn table(table: &Table) -> Html {
    let caption = (!table.caption.is_empty()).then(|| tag("caption", [text(&table.caption)]));
    let head = tag("thead", [tag("tr", table.head.iter().map(|it| tag("th", [text(it)])))]);
    let rows = table.rows.iter().map(|row| {
        tag(
            "tr",
            row.iter().map(|it| {
                tag(if it.is_highlighted { "td.changed" } else { "td" }, [text(&it.text)])
            }),
        )
    });
    let kind = if caption.is_some() { "table.changes" } else { "table" };
    tag("div.table", [tag(kind, caption.into_iter().chain([head, tag("tbody", rows)]))])
}

fn vector_image(drawing: &Drawing, about: &str) -> String {
    let shape = |shape: &Shape| match shape {
        Shape::Line(it) => line(it),
        Shape::Label(it) => label(it),
    };
    let shapes: String = drawing.shapes.iter().map(shape).collect();
    let (width, height, about) = (drawing::WIDTH, drawing.height, escaped(about));
    format!(
        "<svg viewBox=\"0 0 {width} {height}\" role=\"img\" aria-label=\"{about}\">{shapes}</svg>"
    )
}

fn line(line: &Line) -> String {
    let Line { from: (x1, y1), to: (x2, y2), width, .. } = line;
    let colour = line.colour.name_and_hex().0;
    let dashes = if line.is_dashed { " stroke-dasharray=\"2.5 1.5\"" } else { "" };
    let mut svg = format!(
        "<path d=\"M{x1:.1} {y1:.1}L{x2:.1} {y2:.1}\" stroke=\"var(--{colour})\" \
         stroke-width=\"{width}\"{dashes}/>"
    );
    if line.has_head {
        // Arrows are horizontal.
        let back = -5.0 * (x2 - x1).signum();
        svg += &format!("<path d=\"M{x2:.1} {y2:.1}l{back} -2.3v4.6z\" fill=\"var(--{colour})\"/>");
    }
    svg
}

fn label(label: &Label) -> String {
    let Label { at: (x, y), size: (width, height), font_size, .. } = label;
    let fill = label.fill.map_or_else(String::new, |fill| {
        format!(
            "<rect x=\"{x:.1}\" y=\"{y:.1}\" width=\"{width:.1}\" height=\"{height:.1}\" rx=\"2\" \
             fill=\"var(--{})\"/>",
            fill.name_and_hex().0
        )
    });
    let (x, anchor) = if label.is_centred { (x + width / 2.0, "middle") } else { (*x, "start") };
    let baseline = y + height / 2.0 + font_size * 0.35;
    format!(
        "{fill}<text x=\"{x:.1}\" y=\"{baseline:.1}\" font-size=\"{font_size}\" \
         text-anchor=\"{anchor}\" font-weight=\"{}\" fill=\"var(--{})\">{}</text>",
        if label.is_bold { "bold" } else { "normal" },
        label.colour.name_and_hex().0,
        escaped(&label.text),
    )
}
