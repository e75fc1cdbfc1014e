//! The leader's state for one follower: nextIndex and matchIndex (Figure 2), and flow control.
//!
//! In Figure 2 the leader waits for each reply. Here it pipelines messages, using three modes:
//!
//! * **Probe**: the leader does not know where the logs agree. It sends one message at a time and
//!   repeats it with each heartbeat.
//! * **Replicate**: the logs agree up to matchIndex. nextIndex advances with each message, and up
//!   to [`IN_FLIGHT`] messages may be unanswered. Entries that arrive while the window is full are
//!   batched into the next message.
//! * **Snapshot**: the follower needs entries that were compacted away. The leader sends a
//!   snapshot, one chunk at a time.

use std::collections::VecDeque;

use super::event::Index;

/// The maximum number of unanswered AppendEntries per follower. Only messages that carry entries
/// are counted.
pub const IN_FLIGHT: usize = 4;

/// How the leader sends entries to a follower.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub enum Mode {
    /// One message at a time. `asked` is true while that message is unanswered.
    Probe { asked: bool },
    /// Messages are pipelined. The queue holds the last index of each unanswered message.
    Replicate(VecDeque<Index>),
    /// The leader is sending the snapshot that ends at `index`. The `received` field is the number
    /// of bytes that the follower has so far.
    Snapshot { index: Index, received: u64 },
}

/// The leader's view of one follower.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Progress {
    /// "Index of the next log entry to send to that server" (Figure 2).
    pub next_index: Index,
    /// "Index of highest log entry known to be replicated on server" (Figure 2).
    pub match_index: Index,
    pub mode: Mode,
    /// The latest heartbeat round that the follower has answered in this term.
    pub round: u64,
}

impl Progress {
    /// Returns a new leader's initial values: nextIndex is after its last entry, matchIndex is 0.
    pub fn new(last_index: Index) -> Self {
        Self {
            next_index: last_index + 1,
            match_index: 0,
            mode: Mode::Probe { asked: false },
            round: 0,
        }
    }

    /// Whether a message with entries may be sent now.
    pub fn may_send(&self) -> bool {
        match &self.mode {
            Mode::Probe { asked } => !asked,
            Mode::Replicate(in_flight) => in_flight.len() < IN_FLIGHT,
            Mode::Snapshot { .. } => false,
        }
    }

    /// Records that a message with entries up to the index `last` was sent.
    pub fn sent(&mut self, last: Index) {
        match &mut self.mode {
            Mode::Probe { asked } => *asked = true,
            Mode::Replicate(in_flight) => {
                in_flight.push_back(last);
                self.next_index = last + 1;
            }
            Mode::Snapshot { .. } => {}
        }
    }

    /// Allows another probe, because a heartbeat interval has passed.
    pub fn retry(&mut self) {
        if let Mode::Probe { asked } = &mut self.mode {
            *asked = false;
        }
    }

    /// Records that the follower's log agrees up to `index`: "update nextIndex and matchIndex for
    /// follower" (Figure 2).
    pub fn matched(&mut self, index: Index) {
        self.match_index = self.match_index.max(index);
        self.next_index = self.next_index.max(self.match_index + 1);
        match &mut self.mode {
            Mode::Replicate(in_flight) => in_flight.retain(|&last| last > index),
            Mode::Probe { .. } => self.mode = Mode::Replicate(VecDeque::new()),
            Mode::Snapshot { index: wanted, .. } if self.match_index >= *wanted => {
                self.mode = Mode::Replicate(VecDeque::new());
            }
            Mode::Snapshot { .. } => {}
        }
    }

    /// Handles a rejection: "decrement nextIndex and retry" (Figure 2), jumping directly to the
    /// follower's hint (§5.3). A stale rejection is ignored.
    pub fn refused(&mut self, prev_log_index: Index, hint: Index) {
        let late = match &self.mode {
            Mode::Probe { .. } => prev_log_index + 1 != self.next_index,
            Mode::Replicate(_) => prev_log_index <= self.match_index,
            Mode::Snapshot { .. } => true,
        };
        if !late {
            self.next_index =
                hint.clamp(self.match_index + 1, prev_log_index.max(self.match_index + 1));
            self.mode = Mode::Probe { asked: false };
        }
    }
}
