//! Parses the output of `assets/hosts/etcd-survey.sh`, which describes one member.

use std::collections::BTreeMap;
use std::io::Read;

use base64::Engine as _;
use base64::prelude::BASE64_STANDARD;
use serde_json::Value;

use super::wal;
use crate::raft::{EntryView, Index, Role, Term};

const SCRIPT: &str = include_str!("../../../assets/hosts/etcd-survey.sh");
/// The size of the part of the log that the script sends.
const WINDOW: u64 = 2 << 20;

/// etcd's number for a member. Zero means no member.
pub(super) type MemberId = u64;

/// The position up to which a member's write-ahead log has been read.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Position {
    /// Changes when the member's data is deleted.
    pub identity: String,
    segment: u64,
    offset: usize,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Status {
    pub id: MemberId,
    pub role: Role,
    pub term: Term,
    pub vote: MemberId,
    pub leader: MemberId,
    pub commit: Index,
    pub applied: Index,
    /// A leader's nextIndex and matchIndex for each member.
    pub progress: BTreeMap<MemberId, (Index, Index)>,
}

#[derive(Debug, Default)]
pub(super) struct Survey {
    /// The id of the etcd process, if there is one.
    pub pid: Option<i32>,
    pub is_paused: bool,
    /// This is `None` if the member did not answer.
    pub status: Option<Status>,
    /// The entries that were written since the previous survey.
    pub entries: Vec<EntryView>,
    pub position: Position,
}

/// Returns the script that surveys a member, continuing from `position`.
pub(super) fn script(Position { identity, segment, offset }: &Position) -> String {
    let identity = crate::real::hosts::quote(identity);
    format!("identity={identity} segment={segment} offset={offset}\n{SCRIPT}")
}

/// Parses the output of [`script`] for the same `position`.
pub(super) fn parse(output: &str, position: &Position) -> Survey {
    let fact = |kind: &str| output.lines().find_map(|line| line.strip_prefix(kind));
    let json = |kind| serde_json::from_str::<Value>(fact(kind)?.trim().trim_end_matches(',')).ok();
    let mut survey = Survey::default();
    if let Some((pid, state)) = fact("process ").and_then(|words| words.split_once(' ')) {
        (survey.pid, survey.is_paused) = (pid.parse().ok(), state == "T");
    }
    survey.status = json("\"raft.status\": ")
        .and_then(|status| raft_status(&status))
        .or_else(|| endpoint_status(&json("endpoint ")?[0]["Status"]));

    let Some((identity, newest)) = fact("log ").and_then(|words| words.split_once(' ')) else {
        return survey;
    };
    survey.position = match identity == position.identity {
        true => position.clone(),
        false => Position { identity: identity.into(), ..Position::default() },
    };
    let (entries, used) = wal::entries(&fact("data ").and_then(unpack).unwrap_or_default());
    survey.entries = entries;
    survey.position.offset += used;
    if used == 0 && newest.parse().is_ok_and(|newest: u64| newest > survey.position.segment) {
        (survey.position.segment, survey.position.offset) = (survey.position.segment + 1, 0);
    }
    survey
}

fn unpack(text: &str) -> Option<Vec<u8>> {
    let (packed, mut bytes) = (BASE64_STANDARD.decode(text).ok()?, Vec::new());
    flate2::read::GzDecoder::new(&*packed).take(WINDOW).read_to_end(&mut bytes).ok()?;
    Some(bytes)
}

/// Parses the variable `raft.status` of `/debug/vars`, in which member ids are hexadecimal.
fn raft_status(status: &Value) -> Option<Status> {
    let id = |text: &str| MemberId::from_str_radix(text, 16).ok();
    let peers = status["progress"].as_object().into_iter().flatten();
    let progress = peers.filter_map(|(peer, progress)| {
        Some((id(peer)?, (progress["next"].as_u64()?, progress["match"].as_u64()?)))
    });
    Some(Status {
        id: id(status["id"].as_str()?).filter(|id| *id != 0)?,
        // A pre-candidate has not started a new term, so in the paper's terms it is a follower.
        role: match status["raftState"].as_str()? {
            "StateLeader" => Role::Leader,
            "StateCandidate" => Role::Candidate,
            _ => Role::Follower,
        },
        term: status["term"].as_u64()?,
        vote: id(status["vote"].as_str()?)?,
        leader: id(status["lead"].as_str()?)?,
        commit: status["commit"].as_u64()?,
        applied: status["applied"].as_u64()?,
        progress: progress.collect(),
    })
}

/// Parses the reply of the status API, which omits fields that are zero.
fn endpoint_status(status: &Value) -> Option<Status> {
    let number = |field: &str| status[field].as_u64().unwrap_or(0);
    let (id, leader) = (status["header"]["member_id"].as_u64()?, number("leader"));
    Some(Status {
        id,
        role: if leader == id { Role::Leader } else { Role::Follower },
        term: number("raftTerm"),
        leader,
        commit: number("raftIndex"),
        applied: number("raftAppliedIndex"),
        ..Status::default()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn both_sources_give_the_same_status() {
        let variable = r#""raft.status": {"id":"1a","term":2,"vote":"0","commit":10,"lead":"1a",
            "raftState":"StateLeader","applied":9,"progress":{}},"#;
        let api = r#"endpoint [{"Status":{"header":{"member_id":26},"leader":26,"raftIndex":10,
            "raftTerm":2,"raftAppliedIndex":9}}]"#;
        let status = |text: &str| parse(&text.replace('\n', ""), &Position::default()).status;
        assert_eq!(status(variable).map(|it| (it.role, it.commit)), Some((Role::Leader, 10)));
        assert_eq!(status(variable), status(api));
        assert_eq!(status("endpoint "), None);
    }
}
