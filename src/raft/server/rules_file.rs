//! The file in a node's data directory that lists the safety rules that are switched off.
//!
//! The keeper writes the file. A node reads it before it handles its first message, so a rule stays
//! off across a restart, and again whenever the keeper asks. Without the file, every rule is on.

use std::io::{Error, ErrorKind, Result};
use std::path::Path;

use crate::i18n::Message;
use crate::raft::rules::Rules;
use crate::world::safety::RULES_FILE;

/// Reads the rules of the node whose data directory is `data`.
pub(super) fn read(data: &Path) -> Result<Rules> {
    let path = data.join(RULES_FILE);
    let rules = match std::fs::read(&path) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Rules::default()),
        bytes => bytes.and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)),
    };
    rules.map_err(|why| {
        let message = Message::new("raft-rules-file").with("path", path.display());
        Error::other(message.with("why", why).to_string())
    })
}
