//! The safety monitor on hand-written events: the evidence it gives, and the gaps it must tolerate.

use terrarium::raft::{EntryView, RaftEvent, Role};
use terrarium::world::event::Process;
use terrarium::world::monitor::Monitor;
use terrarium::world::safety::{Property, Violation};
use terrarium::world::{Event, What};

#[derive(Default)]
struct Script {
    monitor: Monitor,
    now: u64,
    found: Vec<Violation>,
}

impl Script {
    /// Starts the nodes n1 and n2 in detail mode.
    fn new() -> Self {
        let mut script = Self::default();
        script.boot("n1").boot("n2");
        script
    }

    fn see(&mut self, who: &str, what: What) -> &mut Self {
        self.now += 1;
        let (id, who) = (String::new(), who.into());
        let event = Event { seq: self.now, id, who, at: self.now, cause: None, what };
        self.found.extend(self.monitor.see(&event));
        self
    }

    fn raft(&mut self, who: &str, event: RaftEvent) -> &mut Self {
        self.see(who, What::Raft(event))
    }

    fn boot(&mut self, who: &str) -> &mut Self {
        let (role, machine) = ("node".into(), who.into());
        self.see(who, What::Process(Process::Started { role, machine, pid: 1 }));
        let (log, nodes) = Default::default();
        self.raft(who, RaftEvent::Booted { term: 0, voted_for: None, applied: 0, log, nodes });
        self.state(who, Role::Follower, 0, "watched")
    }

    fn state(&mut self, who: &str, role: Role, term: u64, why: &str) -> &mut Self {
        let why = why.into();
        self.raft(who, RaftEvent::State { term, role, voted_for: None, leader: None, why })
    }

    fn wins(&mut self, who: &str, term: u64) -> &mut Self {
        self.state(who, Role::Leader, term, "won")
    }

    fn appends(&mut self, who: &str, index: u64, term: u64, text: &str) -> &mut Self {
        let entries = vec![EntryView { index, term, text: text.into() }];
        self.raft(who, RaftEvent::Appended { entries })
    }

    /// n1 commits `SET x 1` at index 2, in term 1. n2 has only index 1.
    fn commit_without_n2(&mut self) -> &mut Self {
        self.wins("n1", 1).appends("n1", 1, 1, "no-op").appends("n2", 1, 1, "no-op");
        self.appends("n1", 2, 1, "SET x 1").raft("n1", RaftEvent::Committed { index: 2 })
    }

    fn ask(&mut self, who: &str, request: &str, text: &str) -> &mut Self {
        let (request, text) = (request.into(), text.into());
        self.raft(who, RaftEvent::Asked { request, text, forwarded_to: None })
    }

    fn answer(&mut self, who: &str, request: &str, text: &str) -> &mut Self {
        self.raft(who, RaftEvent::Answered { request: request.into(), text: text.into() })
    }

    fn properties(&self) -> Vec<Property> {
        self.found.iter().map(|violation| violation.property).collect()
    }
}

#[test]
fn a_lost_entry_is_reported_once_with_its_nodes_and_terms() {
    let mut script = Script::new();
    script.commit_without_n2().wins("n2", 2).appends("n2", 2, 2, "no-op");
    script.raft("n2", RaftEvent::Committed { index: 2 });
    assert_eq!(script.properties(), [Property::LeaderCompleteness, Property::StateMachineSafety]);
    let Violation { nodes, terms, entries, .. } = &script.found[0];
    assert_eq!(nodes, &["n2", "n1"]);
    assert_eq!((&terms[..], entries[0].index, &*entries[0].text), (&[2, 1][..], 2, "SET x 1"));
}

#[test]
fn a_log_with_unreported_changes_is_not_judged() {
    let mut dropped = Script::new();
    dropped.commit_without_n2().see("n2", What::Lost { count: 1 }).wins("n2", 2);
    assert_eq!(dropped.found, []);
    let mut busy = Script::new();
    busy.commit_without_n2().state("n2", Role::Follower, 1, "unwatched").wins("n2", 2);
    assert_eq!(busy.found, []);
    busy.state("n2", Role::Leader, 2, "watched").appends("n2", 1, 1, "no-op");
    assert_eq!(busy.properties(), [Property::LeaderCompleteness], "the log is known again");
}

#[test]
fn a_new_cluster_reuses_terms_without_an_alarm() {
    let mut script = Script::new();
    let renew = What::Command { text: "renew".into(), by: "lab".into(), refused: None };
    script.commit_without_n2().see("keeper", renew);
    // A late event of the old n1.
    script.wins("n1", 1).boot("n1").boot("n2").wins("n2", 1).appends("n2", 1, 1, "SET y 2");
    assert_eq!(script.found, []);
    assert_eq!(script.wins("n1", 1).properties(), [Property::ElectionSafety]);
}

#[test]
fn only_a_leader_may_not_remove_entries() {
    let mut script = Script::new();
    script.wins("n1", 1).appends("n1", 1, 1, "no-op").appends("n2", 1, 1, "no-op");
    assert_eq!(script.raft("n2", RaftEvent::Truncated { from: 1 }).found, []);
    script.raft("n1", RaftEvent::Truncated { from: 1 });
    assert_eq!(script.properties(), [Property::LeaderAppendOnly]);
}

#[test]
fn a_read_is_stale_only_if_it_began_after_the_write_was_acknowledged() {
    let mut script = Script::new();
    let read = |request: &str| RaftEvent::Read { request: request.into(), index: 1 };
    script.ask("n1", "w", "SET x 1").commit_without_n2().ask("n2", "during", "GET x");
    script.answer("n1", "w", "OK").raft("n2", read("during")).answer("n2", "during", "(nil)");
    script.ask("n2", "other", "GET y").raft("n2", read("other")).answer("n2", "other", "(nil)");
    assert_eq!(script.found, []);
    script.ask("n2", "after", "GET x").answer("n2", "after", "(nil)").raft("n2", read("after"));
    assert_eq!(script.properties(), [Property::Linearizability]);
    assert_eq!((&*script.found[0].read, &*script.found[0].answer), ("GET x", "(nil)"));
}
