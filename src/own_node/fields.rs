//! Recognises the fields of the Raft paper's Figure 2 under the names that authors give them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use serde_json::{Value, json};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Field {
    Term,
    CandidateId,
    LastLogIndex,
    LastLogTerm,
    VoteGranted,
    LeaderId,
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
    (Field::LeaderId, &["leaderid", "leader"]),
    (Field::PrevLogIndex, &["prevlogindex", "previndex", "prefixlen", "preventryindex"]),
    (Field::PrevLogTerm, &["prevlogterm", "prevterm", "prefixterm", "preventryterm"]),
    (Field::Entries, &["entries", "logentries", "logs", "suffix", "entry", "logentry"]),
    (Field::LeaderCommit, &["leadercommit", "leadercommitindex", "commitindex", "commit"]),
    (Field::Success, &["success", "ok", "succeeded", "accepted"]),
];

pub(super) fn normalise(name: &str) -> String {
    let letters = name.chars().filter(char::is_ascii_alphanumeric);
    let name: String = letters.map(|c| c.to_ascii_lowercase()).collect();
    name.replace("previous", "prev").replace("idx", "index")
}

/// How well a name fits a field. If two names of a message fit one field, the better fit is used.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Fit {
    Mapped,
    Usual,
    /// The name is misspelt by one letter, or contains the decisive words.
    Similar,
}

/// Returns the field that the value at `path` stands for.
pub(super) fn recognise(path: &Path, mapping: &Mapping) -> Option<(Field, Fit)> {
    if let Some((field, _)) = mapping.iter().find(|(_, own)| *own == path.name()) {
        return Some((*field, Fit::Mapped));
    }
    // In `"prev_log": {"index": 3, "term": 1}`, the wrapper is part of the name.
    let wrapper = path.0.iter().rev().nth(1).map(|name| normalise(name));
    let wrapper = wrapper.filter(|name| name.starts_with("prev") || name.starts_with("last"));
    let name =
        wrapper.filter(|name| !name.contains("vote")).unwrap_or_default() + &normalise(path.name());
    let find = |fits: &dyn Fn(&str) -> bool| {
        NAMES.iter().find(|(_, names)| names.iter().any(|known| fits(known))).map(|row| row.0)
    };
    let is_typo = |known: &str| known.len() > 9 && strsim::damerau_levenshtein(known, &name) == 1;
    let similar = || Some((find(&is_typo).or_else(|| by_words(&name))?, Fit::Similar));
    find(&|known| known == name).map(|field| (field, Fit::Usual)).or_else(similar)
}

fn by_words(name: &str) -> Option<Field> {
    let has = |words: &[&str]| words.iter().any(|word| name.contains(word));
    let is_previous = has(&["prev", "prefix", "preced", "base"]);
    Some(match () {
        () if has(&["term"]) && is_previous => Field::PrevLogTerm,
        () if has(&["term"]) && has(&["last", "log"]) => Field::LastLogTerm,
        () if has(&["term"]) => Field::Term,
        () if has(&["commit"]) => Field::LeaderCommit,
        () if is_previous && !has(&["vote"]) => Field::PrevLogIndex,
        () if has(&["last", "log"]) && has(&["index", "len", "size"]) => Field::LastLogIndex,
        () if name == "index" => Field::LastLogIndex,
        () if has(&["grant"]) => Field::VoteGranted,
        () if has(&["succe", "suces", "accept"]) => Field::Success,
        () if has(&["candidat"]) => Field::CandidateId,
        () => return None,
    })
}

/// The location of a value in a message body: the names of its wrappers, then its own name.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) struct Path(pub Vec<String>);

impl Path {
    pub fn name(&self) -> &str {
        self.0.last().map_or("", String::as_str)
    }

    /// Returns the value. Absent fields are null, because some encoders omit zero and false.
    pub fn get<'a>(&self, body: &'a Value) -> &'a Value {
        self.0.iter().fold(body, |value, name| &value[name])
    }

    fn pointer(names: &[String]) -> String {
        names.iter().flat_map(|name| ["/", name]).collect()
    }

    /// Returns the value, or `None` if the field is absent.
    pub fn find<'a>(&self, body: &'a Value) -> Option<&'a Value> {
        body.pointer(&Self::pointer(&self.0))
    }

    pub fn remove(&self, body: &mut Value) -> Option<Value> {
        let (name, wrappers) = self.0.split_last()?;
        body.pointer_mut(&Self::pointer(wrappers))?.as_object_mut()?.remove(name)
    }

    pub fn set(&self, body: &mut Value, value: Value) {
        *self.0.iter().fold(body, |parent, name| {
            if !parent.is_object() {
                *parent = json!({});
            }
            &mut parent[name]
        }) = value;
    }
}

/// Returns the values of a message body, looking inside wrapper objects. A log entry and a client's
/// request count as single values, because their fields are not those of the RPC.
pub(super) fn leaves(body: &Value) -> Vec<(Path, &Value)> {
    fn collect<'a>(wrappers: &[String], object: &'a Value, found: &mut Vec<(Path, &'a Value)>) {
        for (name, value) in object.as_object().into_iter().flatten() {
            let path = [wrappers, std::slice::from_ref(name)].concat();
            let is_wrapper = value.is_object()
                && value.get("key").is_none()
                && value["body"].get("key").is_none()
                && !["entry", "logentry"].contains(&&*normalise(name));
            if is_wrapper { collect(&path, value, found) } else { found.push((Path(path), value)) }
        }
    }
    let mut found = Vec::new();
    collect(&[], body, &mut found);
    found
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
            ("prev_log.term", Some(Field::PrevLogTerm)),
            ("pre_vote.term", Some(Field::Term)),
            ("epoch", Some(Field::Term)),
            ("team", None),
            ("match_index", None),
        ] {
            let path = Path(name.split('.').map(Into::into).collect());
            assert_eq!(recognise(&path, &mapping).map(|found| found.0), field, "{name}");
        }
    }
}
