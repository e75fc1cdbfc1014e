//! Styled text, parsed from the Markdown of labs and essays.
//!
//! The model has no links, images or raw HTML, so no output format can pass them through.

use pulldown_cmark::{Event, Options, Parser, Tag, TagEnd};
use unicode_width::UnicodeWidthChar;

use super::printable;

/// The deepest level to which lists are indented.
const DEPTH_LIMIT: usize = 6;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) struct Style {
    pub bold: bool,
    pub italic: bool,
    pub struck: bool,
    pub code: bool,
}

/// Text in one style. It is printable, and may contain line breaks.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Span {
    pub text: String,
    pub style: Style,
}

impl Span {
    pub fn plain(text: impl AsRef<str>) -> Self {
        Self { text: printable(text.as_ref()), style: Style::default() }
    }

    pub fn bold(text: impl AsRef<str>) -> Self {
        Self { style: Style { bold: true, ..Style::default() }, ..Self::plain(text) }
    }
}

/// The role of a paragraph, which decides how it looks.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) enum Kind {
    #[default]
    Body,
    /// A heading within an essay.
    Heading,
    /// A list item. The marker is empty for an item's further paragraphs.
    Item {
        depth: usize,
        marker: String,
    },
    Quote,
    Code,
    /// Small print.
    Note,
    /// What a step's checks found.
    Result,
    /// Why a step earns no points.
    Failure,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Paragraph {
    pub kind: Kind,
    pub spans: Vec<Span>,
}

impl Paragraph {
    pub fn plain(text: impl AsRef<str>) -> Self {
        Self { kind: Kind::Body, spans: vec![Span::plain(text)] }
    }

    pub fn text(&self) -> String {
        self.spans.iter().map(|span| &*span.text).collect()
    }
}

pub(super) enum Piece {
    Paragraph(Paragraph),
    /// The cells of a table by row, starting with the header.
    Table(Vec<Vec<String>>),
}

/// Parses Markdown. HTML becomes text, and a link or image becomes its label.
pub(super) fn parse(source: &str) -> Vec<Piece> {
    let mut reader = Reader::default();
    let options = Options::ENABLE_TABLES | Options::ENABLE_STRIKETHROUGH;
    Parser::new_ext(&printable(source), options).for_each(|event| reader.read(event));
    reader.end_paragraph(None);
    reader.pieces
}

/// Parses Markdown and joins its paragraphs into one.
pub(super) fn inline(source: &str) -> Vec<Span> {
    let spans = |piece| match piece {
        Piece::Paragraph(paragraph) => paragraph.spans,
        Piece::Table(rows) => vec![Span::plain(rows.concat().join(" "))],
    };
    parse(source).into_iter().map(spans).collect::<Vec<_>>().join(&Span::plain(" "))
}

#[derive(Default)]
struct Reader {
    pieces: Vec<Piece>,
    spans: Vec<Span>,
    style: Style,
    /// The next number of each open list; `None` for bullets.
    lists: Vec<Option<u64>>,
    /// The marker of a list item whose first paragraph has not ended.
    marker: String,
    quotes: usize,
    table: Vec<Vec<String>>,
    /// The addresses of the open links.
    links: Vec<String>,
    after_line_break: bool,
}

impl Reader {
    fn read(&mut self, event: Event<'_>) {
        match event {
            Event::Text(text) | Event::Html(text) | Event::InlineHtml(text) => {
                self.add(&text, self.style)
            }
            Event::Code(text) => self.add(&text, Style { code: true, ..self.style }),
            Event::SoftBreak => self.after_line_break = true,
            Event::HardBreak => self.add("\n", Style::default()),
            Event::Start(tag) => self.start(tag),
            Event::End(tag) => self.end(tag),
            _ => {}
        }
    }

    fn start(&mut self, tag: Tag<'_>) {
        match tag {
            Tag::Strong => self.style.bold = true,
            Tag::Emphasis => self.style.italic = true,
            Tag::Strikethrough => self.style.struck = true,
            Tag::Link { dest_url, .. } => self.links.push(dest_url.to_string()),
            Tag::Image { .. } | Tag::TableCell => {}
            Tag::TableHead | Tag::TableRow => self.table.push(Vec::new()),
            Tag::Item => {
                self.marker = match self.lists.last_mut() {
                    Some(Some(next)) => format!("{}.", std::mem::replace(next, *next + 1)),
                    _ => "•".into(),
                };
            }
            block => {
                self.end_paragraph(None);
                match block {
                    Tag::List(first) => self.lists.push(first),
                    Tag::BlockQuote(_) => self.quotes += 1,
                    _ => {}
                }
            }
        }
    }

    fn end(&mut self, tag: TagEnd) {
        match tag {
            TagEnd::Strong => self.style.bold = false,
            TagEnd::Emphasis => self.style.italic = false,
            TagEnd::Strikethrough => self.style.struck = false,
            TagEnd::Link => {
                // Keep the address of a link as plain text, so that the reader can still see what
                // was cited.
                let address = self.links.pop().unwrap_or_default();
                let is_web =
                    ["https://", "http://"].iter().any(|scheme| address.starts_with(scheme));
                if is_web && !self.spans.last().is_some_and(|label| label.text.ends_with(&address))
                {
                    self.add(&format!(" ({address})"), self.style);
                }
            }
            TagEnd::Image | TagEnd::TableHead | TagEnd::TableRow => {}
            TagEnd::TableCell => {
                let cell = self.spans.drain(..).map(|span| span.text).collect();
                if let Some(row) = self.table.last_mut() {
                    row.push(cell);
                }
            }
            TagEnd::Table => self.pieces.push(Piece::Table(std::mem::take(&mut self.table))),
            TagEnd::Heading(_) => self.end_paragraph(Some(Kind::Heading)),
            TagEnd::CodeBlock => self.end_paragraph(Some(Kind::Code)),
            TagEnd::List(_) => self.lists.truncate(self.lists.len().saturating_sub(1)),
            TagEnd::BlockQuote(_) => self.quotes = self.quotes.saturating_sub(1),
            _ => self.end_paragraph(None),
        }
    }

    fn add(&mut self, text: &str, style: Style) {
        if std::mem::take(&mut self.after_line_break) {
            // A line break in the source becomes a space, except between Chinese characters, which
            // are written without spaces.
            let is_wide = |c: char| c.width() == Some(2);
            let last = self.spans.last().and_then(|span| span.text.chars().next_back());
            let is_joined = last.zip(text.chars().next()).is_some_and(|(last, next)| {
                is_wide(last) && (is_wide(next) || !last.is_alphanumeric())
            });
            if !is_joined {
                self.add(" ", self.style);
            }
        }
        // Filter the text here, because a character reference such as `&#27;` becomes a control
        // character only after parsing.
        let text = printable(text);
        match self.spans.last_mut() {
            Some(last) if last.style == style => last.text += &text,
            _ => self.spans.push(Span { text, style }),
        }
    }

    fn end_paragraph(&mut self, kind: Option<Kind>) {
        let Some(last) = self.spans.last_mut() else { return };
        last.text.truncate(last.text.trim_end_matches('\n').len());
        let marker = std::mem::take(&mut self.marker);
        let kind = kind.unwrap_or(match (self.lists.len(), self.quotes) {
            (0, 0) => Kind::Body,
            (0, _) => Kind::Quote,
            (depth, _) => Kind::Item { depth: depth.min(DEPTH_LIMIT), marker },
        });
        self.pieces
            .push(Piece::Paragraph(Paragraph { kind, spans: std::mem::take(&mut self.spans) }));
    }
}
