//! Lays out a sequence diagram as lines and labels, which both SVG and Word can draw.
//!
//! The lanes take the left part of the drawing and each row's sentence the right part, so text never
//! overlaps an arrow. All lengths are in points.

use std::collections::HashMap;

use unicode_width::UnicodeWidthStr;

use super::one_line;
use super::sequence::{NodeState, Row, Sequence, Tone, Weight};
use crate::diagram::wrap::wrap;
use crate::i18n::Texts;
use crate::raft::Role;

pub(super) const WIDTH: f64 = 490.0;
/// The width of all lanes together.
const LANES_WIDTH: f64 = 216.0;
const HEAD_HEIGHT: f64 = 21.0;
const LINE_HEIGHT: f64 = 10.0;
const ROW_PADDING: f64 = 1.5;
const TEXT_SIZE: f64 = 7.5;
const BADGE_SIZE: f64 = 6.0;
/// The width at which a row's sentence wraps, in terminal columns.
const TEXT_COLUMNS: usize = 70;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Colour {
    Ink,
    Dim,
    Rule,
    Shade,
    Paper,
    Green,
    Amber,
    Red,
}

impl Colour {
    /// Returns the colour's name in the style sheet and its value on paper.
    pub fn name_and_hex(self) -> (&'static str, &'static str) {
        match self {
            Self::Ink => ("ink", "211F1C"),
            Self::Dim => ("dim", "68625A"),
            Self::Rule => ("rule", "CFC9BD"),
            Self::Shade => ("box", "F5F2EB"),
            Self::Paper => ("paper", "FFFFFF"),
            Self::Green => ("yes", "2F6B47"),
            Self::Amber => ("maybe", "9A6412"),
            Self::Red => ("no", "A23B2C"),
        }
    }

    fn of(tone: Tone) -> Self {
        match tone {
            Tone::Neutral => Self::Ink,
            Tone::Candidate => Self::Amber,
            Tone::Success => Self::Green,
            Tone::Fault => Self::Red,
        }
    }
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Line {
    pub from: (f64, f64),
    pub to: (f64, f64),
    pub colour: Colour,
    pub width: f64,
    pub is_dashed: bool,
    pub has_head: bool,
}

/// One line of text in a box, centred vertically.
#[derive(Debug, Clone)]
pub(super) struct Label {
    /// The box's top left corner.
    pub at: (f64, f64),
    pub size: (f64, f64),
    pub text: String,
    pub font_size: f64,
    pub colour: Colour,
    pub fill: Option<Colour>,
    pub is_centred: bool,
    pub is_bold: bool,
}

pub(super) enum Shape {
    Line(Line),
    Label(Label),
}

pub(super) struct Drawing {
    pub height: f64,
    /// The shapes, from back to front.
    pub shapes: Vec<Shape>,
}

fn line(from: (f64, f64), to: (f64, f64), colour: Colour) -> Line {
    Line { from, to, colour, width: 0.7, is_dashed: false, has_head: false }
}

fn centred(text: &str, (x, y): (f64, f64), width: f64, font_size: f64, colour: Colour) -> Label {
    let (at, size) = ((x - width / 2.0, y - 4.5), (width, 9.0));
    Label {
        at,
        size,
        text: one_line(text),
        font_size,
        colour,
        fill: None,
        is_centred: true,
        is_bold: false,
    }
}

pub(super) fn draw(sequence: &Sequence, texts: &Texts) -> Drawing {
    let spacing = LANES_WIDTH / sequence.lanes.len() as f64;
    let centres = (0..).map(|index| (f64::from(index) + 0.5) * spacing);
    let x: HashMap<&str, f64> =
        sequence.lanes.iter().map(|lane| &*lane.name).zip(centres).collect();
    let (mut shading, mut lifelines, mut front) = (Vec::new(), Vec::new(), Vec::new());
    // For each lane: its state, and the height at which that state began.
    let mut states = Vec::new();
    for lane in &sequence.lanes {
        let title = centred(&lane.title, (x[&*lane.name], 5.0), spacing, 8.0, Colour::Ink);
        front.push(Shape::Label(Label { is_bold: true, ..title }));
        if let Some(state) = lane.start {
            let id = match state.role {
                Some(Role::Leader) => "leader",
                Some(Role::Candidate) => "candidate",
                Some(Role::Follower) => "follower",
                None => "killed",
            };
            let text = texts
                .with(&format!("sequence-badge-{id}"), &[("term", state.term.to_string().into())]);
            let colour = lifeline(0.0, 0.0, 0.0, lane.start).colour;
            let colour = if colour == Colour::Rule { Colour::Dim } else { colour };
            front.push(Shape::Label(centred(
                &text,
                (x[&*lane.name], 14.0),
                spacing + 6.0,
                BADGE_SIZE,
                colour,
            )));
        }
        states.push((lane, lane.start, HEAD_HEIGHT - 2.0));
    }
    let (mut top, mut walls) = (HEAD_HEIGHT, (Vec::new(), 0.0));
    let wall = |(positions, since): &(Vec<f64>, f64), until: f64| -> Vec<Shape> {
        let dashed = |x: &f64| Line {
            is_dashed: true,
            width: 1.2,
            ..line((*x, *since), (*x, until), Colour::Red)
        };
        positions.iter().map(dashed).map(Shape::Line).collect()
    };
    for row in &sequence.rows {
        let lines = wrap(&one_line(&row.text).into(), TEXT_COLUMNS);
        let height = lines.len().max(1) as f64 * LINE_HEIGHT + ROW_PADDING;
        let y = top + (LINE_HEIGHT + ROW_PADDING) / 2.0;
        for (index, text) in (0..).zip(&lines) {
            front.push(Shape::Label(sentence(
                row,
                text.to_string(),
                top + f64::from(index) * LINE_HEIGHT,
            )));
        }
        if let Some(groups) = &row.groups {
            let band = centred("", (0.0, 0.0), 0.0, TEXT_SIZE, Colour::Ink);
            let (at, size) = ((0.0, top + 0.5), (WIDTH, height - 1.0));
            shading.push(Shape::Label(Label { at, size, fill: Some(Colour::Shade), ..band }));
            lifelines.extend(wall(&walls, y));
            let side = |name: &String| groups.iter().position(|group| group.contains(name));
            let is_split = |pair: &&[super::sequence::Lane]| {
                side(&pair[0].name)
                    .zip(side(&pair[1].name))
                    .is_some_and(|(left, right)| left != right)
            };
            let pairs = sequence.lanes.windows(2).filter(is_split);
            walls = (pairs.map(|pair| x[&*pair[0].name] + spacing / 2.0).collect(), y);
        }
        for (name, new) in &row.states {
            for (_, state, since) in states.iter_mut().filter(|(lane, ..)| lane.name == *name) {
                lifelines.push(Shape::Line(lifeline(x[&**name], *since, y, *state)));
                (*state, *since) = (Some(*new), y);
            }
        }
        front.extend(marks(row, &x, y, spacing));
        top += height;
    }
    lifelines.extend(wall(&walls, top + 2.0));
    for (lane, state, since) in states {
        lifelines.push(Shape::Line(lifeline(x[&*lane.name], since, top + 2.0, state)));
    }
    Drawing {
        height: top + 3.0,
        shapes: [shading, lifelines, front].into_iter().flatten().collect(),
    }
}

/// Returns a lane's vertical line: thick for a leader or candidate, and dashed while it is down.
fn lifeline(x: f64, top: f64, bottom: f64, state: Option<NodeState>) -> Line {
    let plain = line((x, top), (x, bottom), Colour::Rule);
    match state.map(|state| state.role) {
        Some(Some(Role::Leader)) => Line { colour: Colour::Green, width: 2.4, ..plain },
        Some(Some(Role::Candidate)) => Line { colour: Colour::Amber, width: 1.6, ..plain },
        Some(None) => Line { is_dashed: true, ..plain },
        _ => plain,
    }
}

fn sentence(row: &Row, text: String, top: f64) -> Label {
    let is_bold = row.weight == Weight::Deciding;
    let (at, size) =
        ((LANES_WIDTH + 4.0, top + ROW_PADDING / 2.0), (WIDTH - LANES_WIDTH - 4.0, LINE_HEIGHT));
    let colour = if is_bold { Colour::of(row.tone) } else { Colour::Ink };
    Label { at, size, text, font_size: TEXT_SIZE, colour, fill: None, is_centred: false, is_bold }
}

/// Returns the arrows and badges of a row at height `y`.
fn marks(row: &Row, x: &HashMap<&str, f64>, y: f64, spacing: f64) -> Vec<Shape> {
    let colour = Colour::of(row.tone);
    let badge_width = (row.badge.width() as f64 * 3.1 + 6.5).min(spacing + 2.0);
    let has_badge = |name: &String| !row.badge.is_empty() && row.actors.contains(name);
    let mut shapes = Vec::new();
    for (from, to) in &row.arrows {
        let Some((&start, &end)) = x.get(&**from).zip(x.get(&**to)) else { continue };
        let gap = match () {
            () if row.is_lost => spacing / 3.0,
            () if has_badge(to) => badge_width / 2.0,
            () => 1.2,
        };
        let end = end - gap * (end - start).signum();
        let arrow = line((start, y), (end, y), colour);
        shapes.push(Shape::Line(Line { is_dashed: row.is_reply, has_head: !row.is_lost, ..arrow }));
        // Arrows of one row overlap, so a dot marks each sender.
        shapes.push(Shape::Line(Line {
            width: 3.0,
            ..line((start - 1.5, y), (start + 1.5, y), colour)
        }));
        if row.is_lost {
            shapes.extend(
                [-2.5, 2.5]
                    .map(|dy| Shape::Line(line((end - 2.5, y - dy), (end + 2.5, y + dy), colour))),
            );
        }
    }
    for &x in row.actors.iter().filter(|name| has_badge(name)).filter_map(|name| x.get(&**name)) {
        let badge = centred(&row.badge, (x, y), badge_width, BADGE_SIZE, Colour::Paper);
        shapes.push(Shape::Label(Label { fill: Some(colour), ..badge }));
    }
    shapes
}
