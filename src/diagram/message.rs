//! Classifies Raft messages and labels them. A message is recognised by its kind and by the summary
//! that its sender writes (see `Display` for [`crate::raft::message::Message`]).

use ratatui::style::{Modifier, Style};

use super::theme::{Paint, Theme};
use super::width::clip;
use crate::i18n::Texts;
use crate::raft::{Index, Term};
use crate::world::event::Message;

/// The maximum width of a label.
const MOST: usize = 18;

/// The meaning of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Said {
    /// A heartbeat, or the reply to one.
    Beat,
    /// One log entry.
    Entry(String),
    /// This number of log entries.
    Entries(u64),
    /// A vote request.
    Ask,
    /// The vote is granted.
    Granted,
    /// The vote is refused.
    Refused,
    /// An acknowledgement that the logs match up to this index.
    Has(Index),
    /// A rejection because the preceding entry is missing or different.
    Gap,
    /// A rejection because the sender's term is out of date.
    Old,
    /// A snapshot, or its acknowledgement.
    Snapshot,
    /// Anything else.
    Other(String),
}

/// Returns the term of a message.
pub fn term(message: &Message) -> Term {
    number(&message.note, "term ").unwrap_or(0)
}

/// Returns the index up to which a follower reports that the logs match.
pub fn matched(message: &Message) -> Option<Index> {
    number(&message.note, "success, match ")
}

/// Returns the number after `word` in a summary.
fn number(note: &str, word: &str) -> Option<u64> {
    let rest = &note[note.find(word)? + word.len()..];
    rest[..rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len())].parse().ok()
}

/// Classifies a message. The `asked` argument is the term of the request that the message replies
/// to. The `had` argument is the last index that the sender had acknowledged before this message.
pub fn said(message: &Message, asked: Term, had: Index) -> Said {
    let note = message.note.as_str();
    let old = asked > 0 && asked < term(message);
    match (message.kind.as_str(), matched(message)) {
        ("RequestVote", _) => Said::Ask,
        ("RequestVoteReply", _) if note.ends_with("true") => Said::Granted,
        ("AppendEntriesReply", Some(index)) if index > had => Said::Has(index),
        ("AppendEntriesReply", Some(_)) => Said::Beat,
        ("RequestVoteReply" | "AppendEntriesReply", _) if old => Said::Old,
        ("RequestVoteReply", _) => Said::Refused,
        ("AppendEntriesReply", None) => Said::Gap,
        ("AppendEntries", _) => entries(note).unwrap_or(Said::Beat),
        ("InstallSnapshot" | "InstallSnapshotReply", _) => Said::Snapshot,
        // In `c7:42 SET x 5`, drop the request id.
        _ => Said::Other(note.split_once(' ').map_or(note, |(_, words)| words).into()),
    }
}

/// Parses `…, entry 17: SET plum 771, leaderCommit 16` or `…, entries 5–9, leaderCommit 4`.
fn entries(note: &str) -> Option<Said> {
    let note = note.rsplit_once(", leaderCommit").map_or(note, |(note, _)| note);
    if let Some((_, entry)) = note.split_once(", entry ") {
        return Some(Said::Entry(entry.split_once(": ")?.1.to_owned()));
    }
    let (first, last) = note.split_once(", entries ")?.1.split_once('–')?;
    Some(Said::Entries(last.parse::<u64>().ok()? + 1 - first.parse::<u64>().ok()?))
}

impl Said {
    /// Returns a short description. It is empty for a heartbeat.
    pub fn words(&self, texts: &Texts) -> String {
        let text = match self {
            Self::Beat => String::new(),
            Self::Ask => texts.get("pill-vote"),
            Self::Entry(text) | Self::Other(text) => text.clone(),
            Self::Entries(count) => texts.with("pill-entries", &[("count", (*count).into())]),
            Self::Snapshot => texts.get("pill-snapshot"),
            Self::Granted => format!("✓ {}", texts.get("pill-yes")),
            Self::Has(index) => {
                format!("✓ {}", texts.with("pill-has", &[("index", (*index).into())]))
            }
            Self::Refused => format!("✗ {}", texts.get("pill-no")),
            Self::Gap => format!("✗ {}", texts.get("pill-gap")),
            Self::Old => format!("✗ {}", texts.get("pill-old-term")),
        };
        clip(&text, MOST)
    }

    /// Returns the text and style of the label. A heartbeat is a plain dot.
    pub fn pill(&self, texts: &Texts, theme: Theme, term: Term) -> (String, Style) {
        let (ink, ground) = match self {
            Self::Beat => {
                return ("▪".into(), theme.of(Paint::Lit(term)).add_modifier(Modifier::BOLD));
            }
            Self::Ask => (Paint::Ink, Paint::Lit(term)),
            Self::Entry(_) | Self::Entries(_) | Self::Snapshot => (Paint::Ink, Paint::Soft(term)),
            Self::Granted | Self::Has(_) => (Paint::Ink, Paint::Good),
            Self::Refused | Self::Gap | Self::Old => (Paint::Refusal, Paint::Refused),
            Self::Other(_) => (Paint::Text, Paint::Raised),
        };
        (format!(" {} ", self.words(texts)), theme.on(ink, ground).add_modifier(Modifier::BOLD))
    }

    /// Returns the colour of the trail behind the message.
    pub fn trail(&self, term: Term) -> Paint {
        match self {
            Self::Granted | Self::Has(_) => Paint::Good,
            Self::Refused | Self::Gap | Self::Old => Paint::Bad,
            Self::Other(_) => Paint::Dim,
            _ => Paint::Lit(term),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{Said, said, term};
    use crate::raft::message::{AppendOutcome, Entry, Message as Sent, Payload, Rpc};
    use crate::world::event::Message;

    fn message(rpc: Rpc) -> Message {
        let sent = Sent::Rpc(rpc);
        let (id, from, to) = (String::new(), "n1".into(), "n2".into());
        Message { id, from, to, kind: sent.kind().into(), note: sent.to_string() }
    }

    fn append(entries: usize) -> Message {
        let entry = |index| Entry { index, term: 3, payload: Payload::Noop };
        let entries = (8..).map(entry).take(entries).collect();
        let (term, prev_log_index, prev_log_term, leader_commit, round) = (3, 7, 2, 6, 1);
        message(Rpc::AppendEntries {
            term,
            prev_log_index,
            prev_log_term,
            entries,
            leader_commit,
            round,
        })
    }

    #[test]
    fn real_message_summaries_are_classified() {
        assert_eq!(said(&append(0), 3, 0), Said::Beat);
        assert_eq!(said(&append(1), 3, 0), Said::Entry("no-op".into()));
        assert_eq!(said(&append(4), 3, 0), Said::Entries(4));
        assert_eq!(term(&append(1)), 3);
        let answer = |outcome| message(Rpc::AppendEntriesReply { term: 3, outcome, round: 1 });
        let matched = answer(AppendOutcome::Matched(8));
        assert_eq!((said(&matched, 3, 7), said(&matched, 3, 8)), (Said::Has(8), Said::Beat));
        let refused = answer(AppendOutcome::Refused { prev_log_index: 7, hint: 5 });
        assert_eq!((said(&refused, 3, 0), said(&refused, 2, 0)), (Said::Gap, Said::Old));
        let vote = |vote_granted| message(Rpc::RequestVoteReply { term: 3, vote_granted });
        assert_eq!(
            (said(&vote(true), 3, 0), said(&vote(false), 3, 0)),
            (Said::Granted, Said::Refused)
        );
    }
}
