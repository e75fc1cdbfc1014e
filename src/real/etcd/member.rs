//! Turns the differences between two surveys of a member into events.

use std::collections::BTreeMap;

use super::MEMBERS;
use super::survey::{MemberId, Position, Status, Survey};
use crate::raft::{EntryView, RaftEvent, Role, TAIL};
use crate::world::event::Process;
use crate::world::{Name, What};

/// The state of a member, as far as it has been reported.
#[derive(Debug, Default)]
pub(super) struct Member {
    pub pid: Option<i32>,
    pub position: Position,
    /// The last [`TAIL`] entries.
    pub log: Vec<EntryView>,
    /// True if `lab kill` has ended the process, and that has not been reported yet.
    pub was_killed: bool,
    is_paused: bool,
    /// This is `None` until the current process has answered.
    status: Option<Status>,
    votes: Vec<Name>,
}

/// What the surveys of all members say about the cluster.
pub(super) struct Cluster<'a> {
    pub names: &'a BTreeMap<MemberId, Name>,
    pub statuses: &'a [Status],
}

impl Member {
    /// Records a survey, and returns the events that lead from the previous state to the new one.
    pub fn update(&mut self, name: &str, survey: Survey, cluster: &Cluster) -> Vec<What> {
        let mut events: Vec<What> =
            self.update_process(name, &survey).into_iter().map(What::Process).collect();
        if survey.position.identity != self.position.identity {
            self.log.clear();
        }
        self.position = survey.position;
        let mut raft = self.update_log(survey.entries);
        if let Some(status) = survey.status.filter(|_| self.pid.is_some()) {
            if self.status.is_none() {
                raft = vec![RaftEvent::Booted {
                    term: status.term,
                    voted_for: cluster.names.get(&status.vote).cloned(),
                    applied: 0,
                    log: self.log.clone(),
                    nodes: MEMBERS.map(Name::from).into(),
                }];
            }
            let before = self.status.replace(status.clone()).unwrap_or_default();
            // A member wins or joins a term before it appends entries in that term.
            let place = usize::from(matches!(raft.first(), Some(RaftEvent::Booted { .. })));
            raft.splice(place..place, self.update_role(&before, &status, cluster));
            raft.extend(index_changes(&before, &status, cluster));
        }
        events.extend(raft.into_iter().map(What::Raft));
        events
    }

    fn update_process(&mut self, name: &str, survey: &Survey) -> Vec<Process> {
        let mut events = Vec::new();
        if survey.pid != self.pid {
            if self.pid.is_some() {
                let how = if self.was_killed { "killed by SIGKILL" } else { "gone" };
                events.push(Process::Ended { how: how.into() });
            }
            let started = |pid| Process::Started { role: "node".into(), machine: name.into(), pid };
            events.extend(survey.pid.map(started));
            (self.pid, self.status) = (survey.pid, None);
            (self.is_paused, self.was_killed) = (false, false);
            self.votes.clear();
        }
        if survey.is_paused != self.is_paused {
            self.is_paused = survey.is_paused;
            events.push(if self.is_paused { Process::Paused } else { Process::Resumed });
        }
        events
    }

    fn update_log(&mut self, entries: Vec<EntryView>) -> Vec<RaftEvent> {
        let Some(from) = entries.iter().map(|entry| entry.index).min() else { return Vec::new() };
        let mut events = Vec::new();
        if self.log.last().is_some_and(|last| last.index >= from) {
            events.push(RaftEvent::Truncated { from });
        }
        for entry in entries {
            self.log.truncate(self.log.partition_point(|kept| kept.index < entry.index));
            self.log.push(entry);
        }
        self.log.drain(..self.log.len().saturating_sub(TAIL));
        let entries = self.log.iter().filter(|entry| entry.index >= from).cloned().collect();
        events.push(RaftEvent::Appended { entries });
        events
    }

    fn update_role(&mut self, before: &Status, now: &Status, cluster: &Cluster) -> Vec<RaftEvent> {
        let name = |id: MemberId| cluster.names.get(&id).cloned();
        let key = |status: &Status| (status.term, status.role, status.vote, status.leader);
        let mut events = Vec::new();
        if key(before) != key(now) {
            events.push(RaftEvent::State {
                term: now.term,
                role: now.role,
                voted_for: name(now.vote),
                leader: name(now.leader),
                why: reason(before, now).into(),
            });
        }
        if now.term != before.term {
            self.votes.clear();
        }
        if now.role != Role::Follower {
            let voters = cluster.statuses.iter().filter(|other| other.id != now.id);
            let voters = voters.filter(|other| (other.term, other.vote) == (now.term, now.id));
            let from: Vec<Name> =
                [now].into_iter().chain(voters).filter_map(|voter| name(voter.id)).collect();
            if from.len() > self.votes.len() {
                self.votes.clone_from(&from);
                events.push(RaftEvent::Votes { from });
            }
        }
        events
    }
}

/// Infers the reason for a change, because etcd's status does not include one.
fn reason(before: &Status, now: &Status) -> &'static str {
    match (before.role, now.role) {
        (_, Role::Leader) => "won",
        (Role::Candidate, Role::Candidate) => "split",
        (_, Role::Candidate) => "election_timeout",
        (Role::Leader, _) if now.term == before.term => "lost_quorum",
        (Role::Leader, _) => "higher_term",
        _ if now.leader != 0 => "found_leader",
        _ if now.term == before.term && now.vote != before.vote => "voted",
        _ if now.term > before.term && before.id != 0 => "higher_term",
        _ => "lost_leader",
    }
}

fn index_changes(before: &Status, now: &Status, cluster: &Cluster) -> Vec<RaftEvent> {
    let mut events = Vec::new();
    for (id, progress @ &(next, matched)) in &now.progress {
        let is_new = *id != now.id && before.progress.get(id) != Some(progress);
        if let Some(peer) = cluster.names.get(id).filter(|_| is_new) {
            events.push(RaftEvent::Progress { peer: peer.clone(), next, matched });
        }
    }
    if now.commit > before.commit {
        events.push(RaftEvent::Committed { index: now.commit });
    }
    if now.applied > before.applied {
        events.push(RaftEvent::Applied { index: now.applied });
    }
    events
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deposed_leader_steps_down_and_loses_its_uncommitted_entry() {
        let names = BTreeMap::from([(1, "server1".into()), (2, "server2".into())]);
        let cluster = Cluster { names: &names, statuses: &[] };
        let mut member = Member::default();
        let mut update = |role, term, leader, entries: &[EntryView]| {
            let status = Some(Status { id: 1, role, term, leader, ..Status::default() });
            let survey =
                Survey { pid: Some(7), status, entries: entries.into(), ..Survey::default() };
            member.update("server1", survey, &cluster)
        };
        let entry = |term| EntryView { index: 1, term, text: "no-op".into() };
        let follower = |term, leader: Option<&str>, why: &str| RaftEvent::State {
            term,
            role: Role::Follower,
            voted_for: None,
            leader: leader.map(Name::from),
            why: why.into(),
        };
        update(Role::Leader, 2, 1, &[entry(2)]);
        assert_eq!(update(Role::Leader, 2, 1, &[]), []);
        assert_eq!(
            update(Role::Follower, 2, 0, &[]),
            [What::Raft(follower(2, None, "lost_quorum"))]
        );
        let repaired = [
            follower(3, Some("server2"), "found_leader"),
            RaftEvent::Truncated { from: 1 },
            RaftEvent::Appended { entries: vec![entry(3)] },
        ];
        assert_eq!(update(Role::Follower, 3, 2, &[entry(3)]), repaired.map(What::Raft));
    }
}
