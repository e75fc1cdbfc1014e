//! The message sequence diagram of a Raft step.
//!
//! The evidence omits routine traffic, but the messages that matter can be reconstructed. Each
//! event that was caused by a message records that message's id, and the id starts with the
//! sender's name. [`events`] uses these ids to recover the messages. A diagram has one lane for
//! each node and one row for each broadcast, set of replies or state change.

mod events;

use crate::i18n::Texts;
use crate::lab::evidence::Evidence;
use crate::raft::{Role, Term};

/// The usual limit on the number of rows in a diagram. Rows with `Weight::Deciding` are not dropped
/// to meet this limit, so a diagram with many such rows can be longer.
const ROW_LIMIT: usize = 13;
/// The limit on the number of rows with `Weight::Deciding` in a diagram.
const DECIDING_LIMIT: usize = 20;
/// A diagram with at most this many rows keeps its least important rows (`Weight::Background`).
const SPARSE: usize = 5;
/// The name of the clients' lane.
pub(super) const CLIENT: &str = "client";

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Sequence {
    /// The participants, from left to right.
    pub lanes: Vec<Lane>,
    pub rows: Vec<Row>,
    /// How many rows did not fit, not counting background rows.
    pub omitted: usize,
}

#[derive(Debug, Clone, PartialEq)]
pub(super) struct Lane {
    pub name: String,
    /// The label at the top of the lane.
    pub title: String,
    /// The node's state when the step began; `None` for the clients.
    pub start: Option<NodeState>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct NodeState {
    /// `None` while the node is down or paused.
    pub role: Option<Role>,
    pub term: Term,
}

/// How important a row is. The least important rows are dropped first.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Weight {
    /// The replication of a new leader's no-op, and replies that arrive after a majority has
    /// replied.
    Background,
    Detail,
    #[default]
    Normal,
    /// A fault, an election, a commit, a step-down, a vote refused for a stale log, or a
    /// truncation.
    Deciding,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Tone {
    #[default]
    Neutral,
    Candidate,
    Success,
    Fault,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(super) struct Row {
    /// The messages, as sender and receiver.
    pub arrows: Vec<(String, String)>,
    pub is_reply: bool,
    /// Whether the messages never arrived.
    pub is_lost: bool,
    /// The lanes that the row is about, and the short label that marks them, if any.
    pub actors: Vec<String>,
    pub badge: String,
    /// The sentence beside the row.
    pub text: String,
    pub tone: Tone,
    pub weight: Weight,
    /// The nodes whose state changes in this row.
    pub states: Vec<(String, NodeState)>,
    /// For a row that changes the network: the groups of nodes that can still reach each other.
    pub groups: Option<Vec<Vec<String>>>,
}

impl Sequence {
    /// Returns the diagram of a step, or `None` if nothing notable happened between the nodes.
    pub fn of(evidence: &Evidence, texts: &Texts) -> Option<Self> {
        let (mut lanes, mut rows) = events::read(evidence, texts);
        if lanes.is_empty()
            || rows.iter().all(|row| row.groups.is_some() || row.weight < Weight::Normal)
        {
            return None;
        }
        let omitted = shorten(&mut rows);
        // Put the lanes of each side of a partition next to each other, so that one line can
        // separate the sides.
        if let Some(groups) =
            rows.iter().filter_map(|row| row.groups.as_ref()).find(|it| it.len() > 1)
        {
            lanes.sort_by_key(|lane| groups.iter().position(|group| group.contains(&lane.name)));
        }
        if rows.iter().flat_map(|row| &row.arrows).any(|(from, to)| from == CLIENT || to == CLIENT)
        {
            lanes.insert(
                0,
                Lane { name: CLIENT.into(), title: texts.get("sequence-client"), start: None },
            );
        }
        Some(Self { lanes, rows, omitted })
    }
}

/// Drops rows until the diagram fits, and returns how many of the dropped rows were not background
/// rows. The earliest rows of the lowest weight are dropped first, because a step's most relevant
/// events come at its end.
fn shorten(rows: &mut Vec<Row>) -> usize {
    let mut omitted = 0;
    let limits = [
        (Weight::Background, if rows.len() > SPARSE { 0 } else { SPARSE }),
        (Weight::Detail, ROW_LIMIT),
        (Weight::Normal, ROW_LIMIT),
        (Weight::Deciding, DECIDING_LIMIT),
    ];
    for (weight, limit) in limits {
        let mut surplus = rows.len().saturating_sub(limit);
        let (mut kept, mut carried) = (Vec::<Row>::new(), Vec::new());
        let all = std::mem::take(rows);
        for (index, row) in all.iter().enumerate() {
            // The last deciding event of each kind always stays.
            let is_repeated = || {
                all[index + 1..]
                    .iter()
                    .any(|later| later.weight == weight && later.kind() == row.kind())
            };
            carried.extend(row.states.iter().cloned());
            if surplus > 0 && row.weight == weight && (weight < Weight::Deciding || is_repeated()) {
                surplus -= 1;
                omitted += usize::from(weight > Weight::Background);
            } else {
                kept.push(Row { states: std::mem::take(&mut carried), ..row.clone() });
            }
        }
        *rows = kept;
    }
    omitted
}

impl Row {
    /// Distinguishes the kinds of deciding event.
    fn kind(&self) -> (Tone, bool, bool, Option<char>) {
        (self.tone, self.is_reply, self.groups.is_some(), self.badge.chars().next())
    }
}
