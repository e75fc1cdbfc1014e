//! The logs: a row an index, a column a node, then the command, once and whole. Where the logs differ at an index, each
//! entry has a row of its own; one that another has won over is marked, for it will be overwritten. Where there is no room for
//! them, each plate has the [`newest`] of its own log.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::theme::{Paint, Theme};
use super::width::{columns, head, left};
use crate::i18n::Texts;
use crate::raft::{EntryView, Index, Term};
use crate::world::World;
use crate::world::raft::Node;

/// The least columns for the command.
const COMMAND: u16 = 12;
/// How many entries a plate may have room for.
const NEWEST: Index = 5;

/// One row: an entry, and for each node that has it whether it knows that it is committed, or whether it is lost.
struct Row<'a> {
    entry: &'a EntryView,
    holders: Vec<Option<Option<bool>>>,
}

/// The place of an index on every plate.
#[derive(Debug, Clone, PartialEq)]
pub struct Cell {
    /// Its columns.
    pub width: usize,
    /// What the node has there: the end of the command, its term, and whether it is committed or lost.
    pub entry: Option<(String, Term, Option<bool>)>,
}

/// The newest entries of all logs, as `node` has them: what it lacks is a gap.
pub fn newest(world: &World, name: &str, node: &Node) -> Vec<Cell> {
    let raft = &world.raft;
    let text = |entry: &EntryView| format!("{}✓", entry.term);
    let last = last(world);
    let place = |index| {
        let width =
            raft.nodes.values().filter_map(|n| n.entry(index)).map(|e| columns(&text(e))).max()?;
        let entry = node.entry(index).map(|e| {
            let known = known(world, name, node, e);
            (text(e).replace('✓', mark(known)), e.term, known)
        });
        Some(Cell { width, entry })
    };
    (last.saturating_sub(NEWEST) + 1..=last).filter_map(place).collect()
}

/// Whether a node knows an entry of its log to be committed; or it is lost, and the leader that will replace it is heard again.
fn known(world: &World, name: &str, node: &Node, entry: &EntryView) -> Option<bool> {
    let wins = |leader: &Node| leader.term > entry.term;
    let hears = || {
        world
            .raft
            .leader()
            .is_some_and(|(who, leader)| wins(leader) && !world.links.rule(who, name).cut)
    };
    world.raft.known(node, entry).filter(|known| *known || hears())
}

/// The sign of an entry that is committed, lost, or neither yet.
fn mark(fate: Option<bool>) -> &'static str {
    match fate {
        Some(true) => "✓",
        Some(false) => "✗",
        None => "?",
    }
}

fn last(world: &World) -> Index {
    world.raft.nodes.values().map(Node::last).max().unwrap_or(0)
}

/// The style of a small cell: lit if its matter is settled, else dim. On a lit plate what is settled is dark.
pub fn cell(theme: Theme, term: Term, sure: bool, on_lit: bool) -> Style {
    match (sure, on_lit) {
        (true, false) => theme.on(Paint::Ink, Paint::Lit(term)).add_modifier(Modifier::BOLD),
        (false, _) => theme.on(Paint::Soft(term), Paint::Mid(term)),
        (true, true) => theme.on(Paint::Lit(term), Paint::Ink).add_modifier(Modifier::BOLD),
    }
}

/// The style of an entry: committed, lost, or neither yet.
pub fn entry(theme: Theme, term: Term, fate: Option<bool>, on_lit: bool) -> Style {
    match fate {
        Some(false) => theme.on(Paint::Refusal, Paint::Refused),
        fate => cell(theme, term, fate.is_some(), on_lit),
    }
}

/// Draws the logs below a headline; the newest entry is at the bottom.
pub fn draw(canvas: &mut Canvas<'_>, world: &World, texts: &Texts) {
    let (theme, area) = (canvas.theme, canvas.area);
    let nodes = &world.raft.nodes;
    let count = u16::try_from(nodes.len()).unwrap_or(u16::MAX).max(1);
    let title = texts.get("log-title");
    let digits = last(world).to_string().len().max(columns(&title) - 1);
    let before = u16::try_from(digits).unwrap_or(u16::MAX) + 1;
    let wide = (area.width.saturating_sub(before + COMMAND) / count).clamp(2, 4);
    canvas.put(area.x, area.y, &title, theme.of(Paint::Bright));
    let column = |i: usize| area.x + before + wide * u16::try_from(i).unwrap_or(0);
    for (i, name) in nodes.keys().enumerate() {
        let inset = u16::from(wide == 4);
        canvas.fit(column(i) + inset, area.y, wide, name, theme.of(Paint::Dim));
    }
    let text = column(nodes.len()) + 1;
    let room = area.right().saturating_sub(text + 1).max(1);
    let height = usize::from(area.height.saturating_sub(1));
    let rows = last_rows(world, height);
    let lines: Vec<(Option<&Row<'_>>, &str)> =
        rows.iter().flat_map(|row| wrapped(row, room.into())).collect();
    let lines = &lines[lines.len().saturating_sub(height)..];
    for ((row, words), y) in lines.iter().zip(area.y + 1..) {
        if let Some(row) = row {
            canvas.put(area.x, y, &format!("{:>digits$}", row.entry.index), theme.of(Paint::Dim));
            for (i, known) in
                row.holders.iter().enumerate().filter_map(|(i, known)| Some((i, (*known)?)))
            {
                let term = format!("{}{}", row.entry.term, mark(known));
                let term = if wide == 4 && columns(&term) < 4 { format!(" {term}") } else { term };
                let style =
                    entry(theme, row.entry.term, known, false).remove_modifier(Modifier::BOLD);
                canvas.put(column(i), y, &left(&term, wide.into()), style);
            }
        }
        let lost = row.is_some_and(|row| row.holders.contains(&Some(Some(false))));
        canvas.put(text, y, words, theme.of(if lost { Paint::Dim } else { Paint::Text }));
    }
    if lines.len() + 2 < height {
        let term = rows.last().map_or(1, |row| row.entry.term);
        explain(canvas, Rect { y: area.bottom() - 1, height: 1, ..area }, term, texts);
    }
    if lines.len() + 3 < height && rows.iter().any(|row| row.entry.text == "no-op") {
        canvas.put(area.x, area.bottom() - 2, &texts.get("log-noop"), theme.of(Paint::Dim));
    }
}

/// What lit and dark mean.
fn explain(canvas: &mut Canvas<'_>, area: Rect, term: Term, texts: &Texts) {
    let mut x = area.x;
    for (id, fate) in [("log-committed", Some(true)), ("log-open", None)] {
        let style = entry(canvas.theme, term, fate, false);
        x = canvas.put(x, area.y, &format!(" {term}{} ", mark(fate)), style) + 1;
        x = canvas.put(x, area.y, &texts.get(id), canvas.theme.of(Paint::Dim)) + 2;
    }
}

/// The rows of the last indexes, at most so many, ascending.
fn last_rows(world: &World, most: usize) -> Vec<Row<'_>> {
    let mut rows: Vec<Row<'_>> = Vec::new();
    for index in (1..=last(world)).rev() {
        if rows.len() >= most {
            break;
        }
        rows.extend(at(world, index).into_iter().rev());
    }
    rows.reverse();
    rows
}

/// The entries at one index: each different one once, the older term first.
fn at(world: &World, index: Index) -> Vec<Row<'_>> {
    let raft = &world.raft;
    let mut different: Vec<&EntryView> =
        raft.nodes.values().filter_map(|n| n.entry(index)).collect();
    different.sort_by_key(|e| e.term);
    different.dedup_by_key(|e| e.term);
    let holder = |name: &str, node: &Node, entry: &EntryView| {
        let own = node.entry(index).filter(|own| own.term == entry.term)?;
        Some(known(world, name, node, own))
    };
    let holders = |entry| raft.nodes.iter().map(|(name, node)| holder(name, node, entry)).collect();
    different.into_iter().map(|entry| Row { entry, holders: holders(entry) }).collect()
}

/// The command in as many lines as it takes; the first one has the cells.
fn wrapped<'a>(row: &'a Row<'a>, room: usize) -> Vec<(Option<&'a Row<'a>>, &'a str)> {
    let mut rest = row.entry.text.as_str();
    let mut lines = Vec::new();
    loop {
        let all = head(rest, room);
        // Better between two words.
        let part =
            if all.len() < rest.len() { all.rfind(' ').map_or(all, |at| &all[..=at]) } else { all };
        lines.push((lines.is_empty().then_some(row), part.trim_end()));
        rest = &rest[part.len()..];
        if rest.is_empty() || part.is_empty() {
            return lines;
        }
    }
}
