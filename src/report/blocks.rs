//! The building blocks of a page, independent of its format.

use super::pictures::Picture;
use super::rich_text::Paragraph;
use super::sequence::Sequence;
use super::story::Typed;

pub(super) enum Block<'a> {
    Cover(&'a CoverPage),
    /// A heading of level 1 to 4, with a remark at its right.
    Heading {
        level: usize,
        text: String,
        remark: String,
    },
    Text(Paragraph),
    Commands(Vec<Typed>),
    Table(Table),
    /// A sequence diagram with its caption.
    Sequence(&'a Sequence, String),
    /// A snapshot of the screen.
    Screen(&'a Picture),
    PageBreak,
}

impl Block<'_> {
    pub fn heading(level: usize, text: String) -> Self {
        Self::Heading { level, text, remark: String::new() }
    }
}

#[derive(Debug, Clone, Default)]
pub(super) struct CoverPage {
    pub school: String,
    pub title: String,
    pub assignment: String,
    /// The labels and values on the cover. The student's name and number come first, because
    /// graders look for them at the top.
    pub rows: Vec<(String, String)>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Table {
    pub caption: String,
    pub head: Vec<String>,
    pub rows: Vec<Vec<Cell>>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Cell {
    pub text: String,
    pub is_highlighted: bool,
}

impl From<String> for Cell {
    fn from(text: String) -> Self {
        Self { text, is_highlighted: false }
    }
}

impl Table {
    pub fn new(head: Vec<String>, rows: impl Iterator<Item = Vec<String>>) -> Self {
        let rows = rows.map(|row| row.into_iter().map(Cell::from).collect()).collect();
        Self { caption: String::new(), head, rows }
    }
}
