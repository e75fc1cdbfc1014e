//! Formats the report as an editable Word document.
//!
//! Text uses named styles, so a student can adapt the whole document to their school's template.
//! Line heights are exact, so the page count does not depend on which fonts are installed.

mod shapes;

use std::io::{self, Cursor};

use docx_rs::{
    AlignmentType, BreakType, Docx, FieldCharType, Footer, InstrPAGE, InstrText, LineSpacing,
    LineSpacingType, PageMargin, Paragraph, Run, RunFonts, Shading, SpecialIndentType, Style,
    StyleType, Tab, TabValueType, Table, TableBorder, TableBorderPosition, TableBorders, TableCell,
    TableCellMargins, TableLayoutType, TableRow, WidthType,
};
use unicode_width::UnicodeWidthStr;

use super::blocks::{self, Block, CoverPage};
use super::document::Paper;
use super::drawing::{self, Colour};
use super::rich_text::{self, Kind, Span};
use super::story::Typed;
use super::{layout, printable};
use crate::i18n::Texts;

/// A4 and its margins, in twentieths of a point.
const PAGE: (u32, u32) = (11_906, 16_838);
const MARGIN: i32 = 1_020;
const TEXT_WIDTH: usize = PAGE.0 as usize - 2 * MARGIN as usize;
const HIGHLIGHT: &str = "FBEFC8";

/// Returns the Word file of a report.
pub(crate) fn docx(paper: &Paper, texts: &Texts) -> io::Result<Vec<u8>> {
    let margin = PageMargin {
        top: MARGIN,
        left: MARGIN,
        bottom: MARGIN + 100,
        right: MARGIN,
        header: 500,
        footer: 500,
        gutter: 0,
    };
    let page_number = Run::new()
        .add_field_char(FieldCharType::Begin, false)
        .add_instr_text(InstrText::PAGE(InstrPAGE::new()))
        .add_field_char(FieldCharType::Separate, false)
        .add_text("1")
        .add_field_char(FieldCharType::End, false);
    let mut docx = Docx::new()
        .page_size(PAGE.0, PAGE.1)
        .page_margin(margin)
        .default_fonts(serif())
        .footer(
            Footer::new()
                .add_paragraph(styled("Note").align(AlignmentType::Center).add_run(page_number)),
        )
        .first_footer(Footer::new().add_paragraph(styled("Note")));
    docx = styles().into_iter().fold(docx, Docx::add_style);

    let (mut drawings, mut starts_page) = (Vec::new(), false);
    for block in layout::blocks(paper, texts) {
        let mut paragraphs = match &block {
            Block::Cover(it) => cover(it),
            Block::Heading { level, text, remark } => vec![heading(*level, text, remark)],
            Block::Text(it) => vec![paragraph(it)],
            Block::Commands(commands) => commands.iter().flat_map(command).collect(),
            Block::Table(it) => {
                if !it.caption.is_empty() {
                    docx = docx
                        .add_paragraph(styled("Caption").keep_next(true).add_run(run(&it.caption)));
                }
                // Word joins two tables unless a paragraph separates them.
                docx = docx.add_table(table(it));
                vec![styled("Gap")]
            }
            Block::Sequence(sequence, caption) => {
                drawings.push(shapes::group(
                    &drawing::draw(sequence, texts),
                    drawings.len() + 1,
                    caption,
                ));
                vec![
                    styled("Figure").add_run(run(PLACEHOLDER)).keep_next(true),
                    styled("Caption").add_run(run(caption)),
                ]
            }
            Block::Screen(picture) => {
                let image =
                    styled("Output").keep_lines(true).keep_next(true).add_run(run(&picture.text()));
                vec![image, styled("Caption").add_run(run(&picture.caption))]
            }
            Block::PageBreak => Vec::new(),
        };
        if let Some(first) = paragraphs.first_mut().filter(|_| starts_page) {
            first.property.page_break_before = Some(true);
        }
        starts_page = matches!(block, Block::Cover(_) | Block::PageBreak);
        docx = paragraphs.into_iter().fold(docx, Docx::add_paragraph);
    }

    let mut package = docx.build();
    package.document =
        insert_drawings(&String::from_utf8_lossy(&package.document), drawings).into();
    let mut file = Cursor::new(Vec::new());
    package.pack(&mut file).map_err(io::Error::other)?;
    Ok(file.into_inner())
}

/// The placeholder text that a drawing later replaces.
const PLACEHOLDER: &str = "drawing";

/// Replaces the text of each paragraph in the style `Figure` with its drawing. This is done on the
/// XML, because `docx-rs` cannot write shapes. Text from users is escaped, so it cannot imitate the
/// tags that this function searches for.
fn insert_drawings(xml: &str, drawings: Vec<String>) -> String {
    const FIGURE: &str = "<w:pStyle w:val=\"Figure\"";
    let text = format!("<w:t xml:space=\"preserve\">{PLACEHOLDER}</w:t>");
    let mut pieces = xml.split(FIGURE);
    let mut xml = pieces.next().unwrap_or_default().to_owned();
    for (piece, drawing) in pieces.zip(drawings) {
        xml.extend([FIGURE, &piece.replacen(&text, &drawing, 1)]);
    }
    xml
}

fn fonts(latin: &str, chinese: &str) -> RunFonts {
    RunFonts::new().ascii(latin).hi_ansi(latin).cs(latin).east_asia(chinese)
}

fn serif() -> RunFonts {
    fonts("Times New Roman", "SimSun")
}

fn sans() -> RunFonts {
    fonts("Arial", "SimHei")
}

fn monospace() -> RunFonts {
    fonts("Courier New", "SimSun")
}

fn hex(colour: Colour) -> &'static str {
    colour.name_and_hex().1
}

/// Returns a paragraph style. `size` is in half points and the other lengths are in points.
fn style(id: &str, name: &str, size: usize, line: f32, (before, after): (u32, u32)) -> Style {
    let spacing = LineSpacing::new().before(before * 20).after(after * 20);
    let spacing = spacing.line_rule(LineSpacingType::Exact).line((line * 20.0) as i32);
    Style::new(id, StyleType::Paragraph)
        .name(name)
        .based_on("Normal")
        .size(size)
        .line_spacing(spacing)
}

fn styles() -> Vec<Style> {
    let heading = |level: usize, size, line, space| {
        let mut style =
            style(&format!("Heading{level}"), &format!("heading {level}"), size, line, space);
        let tab = Tab::new().val(TabValueType::Right).pos(TEXT_WIDTH);
        style.paragraph_property = style.paragraph_property.keep_next(true).add_tab(tab);
        style.fonts(sans()).bold().outline_lvl(level - 1).next("BodyText")
    };
    let code = |id| {
        let mut style = style(id, id, 14, 8.6, (0, 0)).fonts(monospace());
        style.paragraph_property =
            style.paragraph_property.shading(Shading::new().fill(hex(Colour::Shade)));
        style
    };
    let centred = |style: Style| style.align(AlignmentType::Center).fonts(sans());
    vec![
        centred(style("School", "School", 36, 28.0, (110, 0))),
        centred(style("Title", "Title", 60, 44.0, (30, 8))).bold(),
        centred(style("Subtitle", "Subtitle", 32, 26.0, (0, 110))),
        style("CoverRow", "Cover Row", 28, 32.0, (0, 0)).indent(Some(1_500), None, None, None),
        heading(1, 26, 17.0, (14, 4)),
        heading(2, 22, 15.0, (9, 3)),
        heading(3, 18, 12.0, (6, 2)),
        heading(4, 18, 12.0, (4, 1)),
        style("BodyText", "Body Text", 20, 13.5, (0, 3)),
        style("Quote", "Quote", 18, 11.5, (2, 2)).color(hex(Colour::Dim)).indent(
            Some(200),
            None,
            None,
            None,
        ),
        style("Result", "Result", 18, 11.5, (2, 0)),
        style("Note", "Note", 17, 11.0, (3, 2)).color(hex(Colour::Dim)),
        style("Caption", "caption", 15, 10.0, (2, 1)).color(hex(Colour::Dim)).fonts(sans()),
        style("Cell", "Table Text", 15, 10.0, (0, 0)).fonts(sans()),
        style("Gap", "Gap", 2, 1.0, (0, 0)),
        code("Command").bold(),
        code("Output"),
        Style::new("Figure", StyleType::Paragraph)
            .name("Figure")
            .size(2)
            .line_spacing(LineSpacing::new().before(60)),
    ]
}

fn styled(style: &str) -> Paragraph {
    Paragraph::new().style(style)
}

fn run(text: &str) -> Run {
    let text = printable(text).replace('\t', "    ");
    let mut lines = text.split('\n');
    let first = Run::new().add_text(lines.next().unwrap_or_default());
    lines.fold(first, |run, line| run.add_break(BreakType::TextWrapping).add_text(line))
}

fn cover(cover: &CoverPage) -> Vec<Paragraph> {
    let titles =
        [("School", &cover.school), ("Title", &cover.title), ("Subtitle", &cover.assignment)];
    let row = |(label, value): &(String, String)| {
        let stop = |position| Tab::new().val(TabValueType::Left).pos(position);
        let row = styled("CoverRow")
            .add_tab(stop(4_300))
            .add_tab(stop(8_400))
            .add_run(run(label).add_tab());
        // An underlined tab extends the underline after the value, which gives the student a line
        // to write on by hand.
        row.add_run(run(&format!(" {value}")).add_tab().underline("single"))
    };
    let titles = titles.into_iter().map(|(style, text)| styled(style).add_run(run(text)));
    titles.chain(cover.rows.iter().map(row)).collect()
}

/// Returns a heading. The report's title has the style `Title`, so level 2 of the report is Word's
/// first heading level.
fn heading(level: usize, text: &str, remark: &str) -> Paragraph {
    let heading = styled(&format!("Heading{}", level.max(2) - 1)).add_run(run(text));
    let remark_run = run(remark).size(16).disable_bold().color(hex(Colour::Dim));
    if remark.is_empty() {
        heading
    } else {
        heading.add_run(Run::new().add_tab()).add_run(remark_run)
    }
}

fn span(span: &Span) -> Run {
    let mut run = run(&span.text);
    type Style = fn(Run) -> Run;
    let styles: [(bool, Style); 4] = [
        (span.style.bold, Run::bold),
        (span.style.italic, Run::italic),
        (span.style.struck, Run::strike),
        (span.style.code, |run| run.fonts(monospace()).size(16)),
    ];
    for (_, apply) in styles.into_iter().filter(|(is_on, _)| *is_on) {
        run = apply(run);
    }
    run
}

fn paragraph(paragraph: &rich_text::Paragraph) -> Paragraph {
    let start = match &paragraph.kind {
        Kind::Body => styled("BodyText"),
        Kind::Heading => styled("Heading4"),
        Kind::Item { depth, marker } => {
            let hanging = Some(SpecialIndentType::Hanging(360));
            styled("BodyText")
                .indent(Some(360 * *depth as i32), hanging, None, None)
                .add_run(run(marker).add_tab())
        }
        Kind::Quote => styled("Quote"),
        Kind::Code => styled("Output"),
        Kind::Note => styled("Note"),
        Kind::Result | Kind::Failure => styled("Result"),
    };
    let runs = paragraph.spans.iter().map(span);
    let runs = runs
        .map(|run| if paragraph.kind == Kind::Failure { run.color(hex(Colour::Red)) } else { run });
    runs.fold(start, Paragraph::add_run)
}

fn command(typed: &Typed) -> Vec<Paragraph> {
    let has_output = !typed.output.is_empty();
    let line = styled("Command")
        .keep_next(has_output)
        .add_run(run(&format!("{} {}", typed.prompt, typed.line)));
    std::iter::once(line)
        .chain(has_output.then(|| styled("Output").add_run(run(&typed.output))))
        .collect()
}

fn table(table: &blocks::Table) -> Table {
    let head: Vec<_> = table.head.iter().cloned().map(blocks::Cell::from).collect();
    let all = || std::iter::once(&head).chain(&table.rows);
    let widest = |column| {
        all().filter_map(|row| row.get(column)).map(|it: &blocks::Cell| it.text.width()).max()
    };
    let shares: Vec<_> =
        (0..head.len()).map(|column| widest(column).unwrap_or(0).min(60) + 4).collect();
    let total: usize = shares.iter().sum();
    let widths: Vec<_> = shares.iter().map(|share| TEXT_WIDTH * share / total).collect();
    let row = |(index, cells): (usize, &Vec<blocks::Cell>)| {
        let cell = |(cell, width): (&blocks::Cell, &usize)| {
            let text = if index == 0 { run(&cell.text).bold() } else { run(&cell.text) };
            // A short table stays on one page.
            let text = styled("Cell").keep_next(index < table.rows.len().min(8)).add_run(text);
            let plain = TableCell::new().width(*width, WidthType::Dxa).add_paragraph(text);
            if cell.is_highlighted { plain.shading(Shading::new().fill(HIGHLIGHT)) } else { plain }
        };
        TableRow::new(cells.iter().zip(&widths).map(cell).collect()).cant_split()
    };
    let rules =
        [TableBorderPosition::Top, TableBorderPosition::Bottom, TableBorderPosition::InsideH];
    let rules = rules.map(|position| TableBorder::new(position).size(4).color(hex(Colour::Rule)));
    Table::new(all().enumerate().map(row).collect())
        .set_borders(rules.into_iter().fold(TableBorders::with_empty(), TableBorders::set))
        .margins(TableCellMargins::new().margin(0, 60, 0, 60))
        .layout(TableLayoutType::Fixed)
        .width(TEXT_WIDTH, WidthType::Dxa)
        .set_grid(widths.clone())
}
