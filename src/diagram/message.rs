//! What a message says, and its pill. A message is known by its name and its telling arguments, as a node writes them for
//! people ([`crate::raft::message::Message`]).

use ratatui::style::{Modifier, Style};

use super::theme::{Paint, Theme};
use super::width::clip;
use crate::i18n::Texts;
use crate::raft::{Index, Term};
use crate::world::event::Message;

/// The longest text of a pill, in columns.
const MOST: usize = 18;

/// What a message says.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Said {
    /// "I lead", or an answer to that: nothing to read.
    Beat,
    /// An entry for a log.
    Entry(String),
    /// So many entries for a log.
    Entries(u64),
    /// A candidate asks for a vote.
    Ask,
    /// The vote is granted.
    Granted,
    /// The vote is refused.
    Refused,
    /// Written down: the logs agree up to here.
    Has(Index),
    /// Refused: an entry before is missing, or another.
    Gap,
    /// Refused: the asker's term is over.
    Old,
    /// A snapshot, or that it has come.
    Snapshot,
    /// Anything else.
    Other(String),
}

/// The term that a message carries.
pub fn term(message: &Message) -> Term {
    number(&message.note, "term ").unwrap_or(0)
}

/// Up to where a follower says that the logs agree.
pub fn matched(message: &Message) -> Option<Index> {
    number(&message.note, "success, match ")
}

/// The number behind a word of a note.
fn number(note: &str, word: &str) -> Option<u64> {
    let rest = &note[note.find(word)? + word.len()..];
    rest[..rest.find(|c: char| !c.is_ascii_digit()).unwrap_or(rest.len())].parse().ok()
}

/// What a message says to one who asked in term `asked`, if its sender last had the entries up to `had`.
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
        // `c7:42 SET x 5`: the client's name is nobody's business here.
        _ => Said::Other(note.split_once(' ').map_or(note, |(_, words)| words).into()),
    }
}

/// `…, entry 17: SET plum 771, leaderCommit 16`, or `…, entries 5–9, leaderCommit 4`.
fn entries(note: &str) -> Option<Said> {
    let note = note.rsplit_once(", leaderCommit").map_or(note, |(note, _)| note);
    if let Some((_, entry)) = note.split_once(", entry ") {
        return Some(Said::Entry(entry.split_once(": ")?.1.to_owned()));
    }
    let (first, last) = note.split_once(", entries ")?.1.split_once('–')?;
    Some(Said::Entries(last.parse::<u64>().ok()? + 1 - first.parse::<u64>().ok()?))
}

impl Said {
    /// What it says, in a few words; none for a beat.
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

    /// The pill's text and its looks. A beat has neither words nor a ground.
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

    /// The paint of the trail behind it.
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

    /// What the nodes really write is understood.
    #[test]
    fn messages_are_understood() {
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
