//! The lines that a node writes to stderr: one per significant event, in the paper's terms.

use crate::raft::event::RaftEvent;

/// Formats an event, without the node's name. Returns `None` for events that would only be noise.
pub fn line(event: &RaftEvent) -> Option<String> {
    let reason = |why: &str| why.replace('_', " ");
    Some(match event {
        RaftEvent::Booted { term, log, nodes, .. } => {
            format!(
                "started in term {term}, last log index {}, cluster {}",
                log.last().map_or(0, |e| e.index),
                nodes.join(", ")
            )
        }
        RaftEvent::State { why, .. } if why == "boot" => return None,
        RaftEvent::State { term, role, why, .. } => {
            format!("{} in term {term}: {}", format!("{role:?}").to_lowercase(), reason(why))
        }
        RaftEvent::Vote { term, candidate, granted: true, .. } => {
            format!("votes for {candidate} in term {term}")
        }
        RaftEvent::Vote { term, candidate, why, .. } => {
            format!("refuses its vote to {candidate} in term {term}: {}", reason(why))
        }
        RaftEvent::Appended { entries } => match &entries[..] {
            [] => return None,
            [entry] => {
                format!("appends entry {} of term {}: {}", entry.index, entry.term, entry.text)
            }
            [first, .., last] => format!("appends entries {} to {}", first.index, last.index),
        },
        RaftEvent::Truncated { from } => {
            format!("removes entries from {from} on: they conflict with the leader's")
        }
        RaftEvent::Refused { leader, prev_index, hint } => {
            format!(
                "rejects entries from {leader}: no match at index {prev_index}, retry at {hint}"
            )
        }
        RaftEvent::Committed { index } => format!("entries up to {index} are committed"),
        RaftEvent::Snapshot { index, term } => {
            format!("a snapshot replaces the log up to {index} (term {term})")
        }
        RaftEvent::Asked { request, text, forwarded_to: Some(leader) } => {
            format!("client {request} requests {text}; forwarded to {leader}")
        }
        RaftEvent::Asked { request, text, .. } => format!("client {request} requests {text}"),
        RaftEvent::Answered { request, text } => format!("answers client {request}: {text}"),
        RaftEvent::Votes { .. }
        | RaftEvent::Timer { .. }
        | RaftEvent::Read { .. }
        | RaftEvent::Applied { .. }
        | RaftEvent::Progress { .. } => {
            return None;
        }
    })
}
