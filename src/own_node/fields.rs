//! Recognises the fields of the Raft paper's Figure 2 under the names that authors give them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Field {
    Term,
    CandidateId,
    LastLogIndex,
    LastLogTerm,
    VoteGranted,
    PrevLogIndex,
    PrevLogTerm,
    Entries,
    LeaderCommit,
    Success,
}

/// A mapping file: the node's own name for each field that is not recognised automatically.
pub(crate) type Mapping = BTreeMap<Field, String>;

/// The usual names of each field, after [`normalise`].
const NAMES: &[(Field, &[&str])] = &[
    (Field::Term, &["term", "currentterm", "candidateterm", "leaderterm", "termnumber"]),
    (Field::CandidateId, &["candidateid", "candidate"]),
    (Field::LastLogIndex, &["lastlogindex", "lastindex", "lastentryindex", "loglength", "loglen"]),
    (Field::LastLogTerm, &["lastlogterm", "lastterm", "lastentryterm"]),
    (Field::VoteGranted, &["votegranted", "granted", "vote", "voted", "grant"]),
    (Field::PrevLogIndex, &["prevlogindex", "previndex", "prefixlen", "preventryindex"]),
    (Field::PrevLogTerm, &["prevlogterm", "prevterm", "prefixterm", "preventryterm"]),
    (Field::Entries, &["entries", "logentries", "logs", "suffix"]),
    (Field::LeaderCommit, &["leadercommit", "leadercommitindex", "commitindex", "commit"]),
    (Field::Success, &["success", "ok", "succeeded", "accepted"]),
];

fn normalise(name: &str) -> String {
    let letters = name.chars().filter(char::is_ascii_alphanumeric);
    let name: String = letters.map(|c| c.to_ascii_lowercase()).collect();
    name.replace("previous", "prev").replace("idx", "index")
}

/// Returns the field that a name stands for. Long names may be misspelt by one letter.
pub(super) fn recognise(name: &str, mapping: &Mapping) -> Option<Field> {
    if let Some((field, _)) = mapping.iter().find(|(_, own)| *own == name) {
        return Some(*field);
    }
    let name = normalise(name);
    let find = |fits: &dyn Fn(&str) -> bool| {
        NAMES.iter().find(|(_, names)| names.iter().any(|known| fits(known))).map(|row| row.0)
    };
    let is_typo = |known: &str| known.len() > 9 && strsim::damerau_levenshtein(known, &name) == 1;
    find(&|known| known == name).or_else(|| find(&is_typo))
}

/// A value in a message body, at the top level or inside one wrapper object.
pub(super) struct Leaf<'a> {
    pub wrapper: Option<&'a str>,
    pub name: &'a str,
    pub value: &'a Value,
}

/// The location of a [`Leaf`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Path(pub Option<String>, pub String);

impl Leaf<'_> {
    pub fn path(&self) -> Path {
        Path(self.wrapper.map(Into::into), self.name.into())
    }
}

impl Path {
    pub fn get<'a>(&self, body: &'a Value) -> &'a Value {
        &self.0.as_ref().map_or(body, |wrapper| &body[wrapper])[&self.1]
    }

    pub fn set(&self, body: &mut Value, value: Value) {
        let parent = match &self.0 {
            Some(wrapper) => body.get_mut(wrapper),
            None => Some(body),
        };
        if let Some(Value::Object(fields)) = parent {
            fields.insert(self.1.clone(), value);
        }
    }
}

pub(super) fn leaves(body: &Value) -> Vec<Leaf<'_>> {
    let mut leaves = Vec::new();
    for (name, value) in body.as_object().into_iter().flatten() {
        match value {
            Value::Object(inner) => leaves.extend(inner.iter().map(|(inner, value)| Leaf {
                wrapper: Some(name),
                name: inner,
                value,
            })),
            _ => leaves.push(Leaf { wrapper: None, name, value }),
        }
    }
    leaves
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fields_are_recognised_in_common_spellings() {
        let mapping = Mapping::from([(Field::Term, "epoch".into())]);
        for (name, field) in [
            ("PrevLogIndex", Some(Field::PrevLogIndex)),
            ("previous_log_idx", Some(Field::PrevLogIndex)),
            ("vote_grantd", Some(Field::VoteGranted)),
            ("last-log-term", Some(Field::LastLogTerm)),
            ("epoch", Some(Field::Term)),
            ("team", None),
            ("match_index", None),
        ] {
            assert_eq!(recognise(name, &mapping), field, "{name}");
        }
    }
}
