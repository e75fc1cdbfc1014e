//! The safety monitor on the simulator, fed with the events that the real driver reports.
//!
//! `STORMS=1000 cargo test --test raft monitored` runs 1,000 simulations with all rules on.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{Receiver, sync_channel};

use terrarium::raft::node::Node;
use terrarium::raft::random::Chance;
use terrarium::raft::rules::{Rule, Rules};
use terrarium::raft::server::driver::Input;
use terrarium::raft::server::status::booted;
use terrarium::world::event::Process;
use terrarium::world::monitor::Monitor;
use terrarium::world::reporter::Question;
use terrarium::world::safety::{Property, Violation};
use terrarium::world::wire::{Ask, ToKeeper};
use terrarium::world::{Reporter, What};

use super::{BAD_LINKS, Cluster, Faults, STORM};

/// Plays the keeper: collects each node's events and passes them to a monitor.
pub(super) struct Observer {
    /// If false, detail mode is toggled, events arrive late, and full queues drop events.
    pub(super) sees_everything: bool,
    queues: BTreeMap<String, Receiver<ToKeeper>>,
    monitor: Monitor,
    rng: Chance,
    found: Vec<Violation>,
    gaps: usize,
}

impl Observer {
    /// Returns the reporter for a node that is starting. Unread events of its last run are lost.
    pub(super) fn connect(&mut self, node: &Node) -> Reporter {
        let (queue, events) = sync_channel(if self.sees_everything { 4096 } else { 24 });
        let reporter = Reporter::to_queue(node.name(), queue);
        let (role, machine) = ("node".into(), node.name().clone());
        reporter.report(None, What::Process(Process::Started { role, machine, pid: 1 }));
        reporter.report(None, What::Raft(booted(node)));
        self.queues.insert(node.name().clone(), events);
        reporter
    }

    fn collect(&mut self) {
        for queue in self.queues.values() {
            if !self.sees_everything && self.rng.between(1, 8) > 1 {
                continue;
            }
            for message in queue.try_iter() {
                let ToKeeper::Event(event) = message else { continue };
                self.gaps += usize::from(matches!(event.what, What::Lost { .. }));
                self.found.extend(self.monitor.see(&event));
            }
        }
    }
}

pub(super) fn detail_mode() -> Input {
    Input::Question(Question::new(Ask::Detail(true), 0, sync_channel(1).0))
}

/// Runs one simulation under a monitor.
fn observe(seed: u64, faults: Faults, off: Option<Rule>, sees_everything: bool) -> Observer {
    let size = if seed.is_multiple_of(2) { 3 } else { 5 };
    let snapshot_every = if seed.is_multiple_of(3) { 8 } else { 1000 };
    let mut cluster = Cluster::new(size, seed, faults, snapshot_every);
    cluster.rules = Rules { off: off.into_iter().collect(), weakened: off.is_some() };
    cluster.observer = Some(Observer {
        sees_everything,
        queues: BTreeMap::new(),
        monitor: Monitor::default(),
        rng: Chance::new(seed),
        found: Vec::new(),
        gaps: 0,
    });
    (0..size).for_each(|i| cluster.start(i));
    for _ in 0..1200 {
        cluster.turn();
        cluster.observer.iter_mut().for_each(Observer::collect);
    }
    cluster.observer.expect("the observer stays")
}

#[test]
fn no_alarm_while_all_rules_are_on() {
    let runs = std::env::var("STORMS").ok().and_then(|runs| runs.parse().ok()).unwrap_or(10);
    let mut gaps = 0;
    for seed in 0..runs {
        let faults = if seed % 5 < 2 { BAD_LINKS } else { STORM };
        let observer = observe(seed, faults, None, seed % 7 < 3);
        assert_eq!(observer.found, [], "seed {seed}");
        gaps += observer.gaps;
    }
    println!("{runs} runs, {gaps} gaps in the events");
    assert!(gaps > 0, "some runs must drop events");
}

/// Random faults rarely produce the schedules for `save-vote` and `commit-own-term`, so the lab
/// `raft-break-it` proves those two. Here they must only not crash a node.
#[test]
fn a_disabled_rule_is_caught_and_crashes_no_node() {
    for (rule, property) in [
        (Rule::OneVote, Property::ElectionSafety),
        (Rule::UpToDate, Property::LeaderCompleteness),
        (Rule::Consistency, Property::LogMatching),
        (Rule::ConfirmLeader, Property::Linearizability),
    ] {
        let properties = |seed| -> BTreeSet<Property> {
            let found = observe(seed, BAD_LINKS, Some(rule), true).found;
            found.iter().map(|violation| violation.property).collect()
        };
        let seed = (0..300).find(|seed| properties(*seed).contains(&property));
        println!("{rule:?}: {property:?} at seed {seed:?}");
        assert!(seed.is_some(), "{rule:?} was not caught");
    }
    let runs = std::env::var("STORMS").map_or(1, |_| 10);
    for rule in Rule::ALL {
        (0..runs).for_each(|seed| drop(observe(seed, STORM, Some(rule), true)));
    }
}
