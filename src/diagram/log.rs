//! The table of logs: one row per index, one column per node, and then the full command.
//!
//! If the logs differ at an index, each entry gets its own row, and an entry that will be
//! overwritten is marked. If the table does not fit on the screen, each node box shows its
//! [`newest`] entries instead.

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::theme::{Paint, Theme};
use super::width::{columns, head, left, short_name};
use crate::i18n::Texts;
use crate::raft::{EntryView, Index, Term};
use crate::world::World;
use crate::world::raft::Node;

/// The minimum width of the command column.
const COMMAND: u16 = 12;
/// The maximum number of entries in a node box.
const NEWEST: Index = 5;

/// One row: an entry, and its status on each node that has it (committed, lost or unconfirmed).
struct Row<'a> {
    entry: &'a EntryView,
    holders: Vec<Option<Option<bool>>>,
}

/// The cell for one log index in a node box.
#[derive(Debug, Clone, PartialEq)]
pub struct Cell {
    /// The cell's width, which is the same in every box.
    pub width: usize,
    /// The node's entry at that index: its label, its term, and whether it is committed (`true`) or
    /// lost (`false`).
    pub entry: Option<(String, Term, Option<bool>)>,
}

/// Returns the cells of `node` for the newest indexes in the cluster. A missing entry leaves a gap.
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

/// Returns `Some(true)` if a node knows that its entry is committed. Returns `Some(false)` if the
/// entry is lost and the node is reachable from the leader that will replace the entry.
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

/// Returns the symbol for a committed, lost or unconfirmed entry.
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

/// Returns the style of a small cell, which is bright if `sure` is true and dim otherwise. On a
/// highlighted box, the cell is dark instead of bright.
pub fn cell(theme: Theme, term: Term, sure: bool, on_lit: bool) -> Style {
    match (sure, on_lit) {
        (true, false) => theme.on(Paint::Ink, Paint::Lit(term)).add_modifier(Modifier::BOLD),
        (false, _) => theme.on(Paint::Soft(term), Paint::Mid(term)),
        (true, true) => theme.on(Paint::Lit(term), Paint::Ink).add_modifier(Modifier::BOLD),
    }
}

/// Returns the style of a committed, lost or unconfirmed entry.
pub fn entry(theme: Theme, term: Term, fate: Option<bool>, on_lit: bool) -> Style {
    match fate {
        Some(false) => theme.on(Paint::Refusal, Paint::Refused),
        fate => cell(theme, term, fate.is_some(), on_lit),
    }
}

/// Draws the table below a header row, with the newest entry at the bottom.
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
        let name = short_name(name, wide.into());
        canvas.fit(column(i) + inset, area.y, wide, &name, theme.of(Paint::Dim));
    }
    let text = column(nodes.len()) + 1;
    let space = area.right().saturating_sub(text + 1).max(1);
    let height = usize::from(area.height.saturating_sub(1));
    let rows = last_rows(world, height);
    let lines: Vec<(Option<&Row<'_>>, &str)> =
        rows.iter().flat_map(|row| wrapped(row, space.into())).collect();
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

/// Draws the legend that explains the bright and dim cells.
fn explain(canvas: &mut Canvas<'_>, area: Rect, term: Term, texts: &Texts) {
    let mut x = area.x;
    for (id, fate) in [("log-committed", Some(true)), ("log-open", None)] {
        let style = entry(canvas.theme, term, fate, false);
        x = canvas.put(x, area.y, &format!(" {term}{} ", mark(fate)), style) + 1;
        x = canvas.put(x, area.y, &texts.get(id), canvas.theme.of(Paint::Dim)) + 2;
    }
}

/// Returns about `most` rows for the newest indexes, in ascending order.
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

/// Returns a row for each distinct entry at one index, the oldest term first.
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

/// Wraps the command of a row. Only the first line carries the row's cells.
fn wrapped<'a>(row: &'a Row<'a>, space: usize) -> Vec<(Option<&'a Row<'a>>, &'a str)> {
    let mut rest = row.entry.text.as_str();
    let mut lines = Vec::new();
    loop {
        let all = head(rest, space);
        // Prefer to break between words.
        let part =
            if all.len() < rest.len() { all.rfind(' ').map_or(all, |at| &all[..=at]) } else { all };
        lines.push((lines.is_empty().then_some(row), part.trim_end()));
        rest = &rest[part.len()..];
        if rest.is_empty() || part.is_empty() {
            return lines;
        }
    }
}
