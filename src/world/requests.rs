//! Finds client requests and their replies among a world's recent events.

use serde_json::{Value, json};

use super::{What, World};
use crate::raft::RaftEvent::{Answered, Asked};

impl World {
    /// Returns true if `node` has received a client request after the event `seq`.
    pub(crate) fn was_asked_since(&self, node: &str, seq: u64) -> bool {
        let mut later = self.recent.iter().rev().filter(|event| event.seq > seq);
        later.any(|event| event.who == node && matches!(event.what, What::Raft(Asked { .. })))
    }

    /// Returns the replies that clients received after the event `seq`, as objects with the fields
    /// `node`, `request` and `reply`. `request` is null if the request is too old to be known.
    pub(crate) fn replies_since(&self, seq: u64) -> Vec<Value> {
        let text_of = |id: &String| {
            self.recent.iter().rev().find_map(|event| match &event.what {
                What::Raft(Asked { request, text, .. }) if request == id => Some(text),
                _ => None,
            })
        };
        let later = self.recent.iter().filter(|event| event.seq > seq);
        let replies = later.filter_map(|event| match &event.what {
            What::Raft(Answered { request, text }) => {
                Some(json!({ "node": event.who, "request": text_of(request), "reply": text }))
            }
            _ => None,
        });
        replies.collect()
    }
}
