//! Synthetic Raft situations that the diagram must make clear: an election, a partition with two
//! leaders, a write that is waiting for a majority, and others.

use terrarium::raft::{EntryView, RaftEvent, Role};
use terrarium::world::What;
use terrarium::world::event::{Link, LinkRule, Message, Process};

use super::story::{BEGIN, NODES, Story};

/// The term and the command of a log entry.
type Entry = (u64, &'static str);

/// Starts five nodes at 1/25 speed, each with these entries.
fn begin(log: &[Entry]) -> Story {
    let mut story = Story::new(BEGIN);
    story.happens("keeper", false, What::Opened { name: "raft".into(), seed: 7 });
    story.happens("keeper", false, What::Clock { speed: 0.04, frozen: false });
    for (node, pid) in NODES.iter().zip(20..) {
        story.boot(node, &NODES, pid);
        append(&mut story, node, 1, log);
    }
    story
}

fn happens(story: &mut Story, who: &str, happening: RaftEvent) {
    story.happens(who, true, What::Raft(happening));
}

fn append(story: &mut Story, who: &str, first: u64, log: &[Entry]) {
    let entry = |(index, (term, text)): (u64, &Entry)| EntryView {
        index,
        term: *term,
        text: (*text).into(),
    };
    happens(story, who, RaftEvent::Appended { entries: (first..).zip(log).map(entry).collect() });
}

/// Makes `leader` win `term`, and makes it and its followers commit up to `commit`.
fn reign(story: &mut Story, leader: &str, term: u64, commit: u64, followers: &[&str]) {
    story.state(leader, Role::Leader, term, leader, "won");
    happens(story, leader, RaftEvent::Committed { index: commit });
    for node in followers {
        story.state(node, Role::Follower, term, leader, "found_leader").timer(node, 5000);
        happens(story, node, RaftEvent::Committed { index: commit });
        happens(
            story,
            leader,
            RaftEvent::Progress { peer: (*node).into(), next: commit + 1, matched: commit },
        );
    }
}

/// Sends a message and returns its id.
fn send(story: &mut Story, from: &str, to: &str, kind: &str, note: &str) -> String {
    story.message(from, to, kind, note, false);
    let Some(What::Link(Link::Sent(Message { id, .. }))) = story.events.last().map(|e| &e.what)
    else {
        unreachable!()
    };
    id.clone()
}

fn arrive(story: &mut Story, id: String) {
    story.happens("keeper", false, What::Link(Link::Delivered { id }));
}

/// n5 was killed. n1 requests votes in term 6: n3 grants, n2 refuses, and n4 has not received the
/// request yet.
pub fn election() -> Story {
    let log = [(2, "no-op"), (2, "SET plum 771"), (4, "no-op"), (5, "no-op"), (5, "SET fig 3")];
    let mut story = begin(&log);
    reign(&mut story, "n1", 4, 3, &["n2", "n3", "n4", "n5"]);
    story.wait(9_000);
    reign(&mut story, "n5", 5, 5, &["n1", "n2", "n3", "n4"]);
    story.wait(30_000);
    append(&mut story, "n5", 6, &[(5, "SET fig 4")]);
    append(&mut story, "n2", 6, &[(5, "SET fig 4")]);
    story.happens("n5", false, What::Process(Process::Ended { how: "killed by SIGKILL".into() }));
    story.timer("n4", 4000).timer("n2", 4000).timer("n3", 4000).wait(3_000);
    story.state("n1", Role::Candidate, 6, "n1", "election_timeout").timer("n1", 4000);
    let ask = |story: &mut Story, to: &str| {
        send(story, "n1", to, "RequestVote", "term 6, lastLogIndex 5, lastLogTerm 5")
    };
    let heard = [ask(&mut story, "n2"), ask(&mut story, "n3")];
    story.wait(100);
    heard.into_iter().for_each(|id| arrive(&mut story, id));
    let none = RaftEvent::State {
        term: 6,
        role: Role::Follower,
        voted_for: None,
        leader: None,
        why: "higher_term".into(),
    };
    happens(&mut story, "n2", none);
    let (candidate, why) = ("n1".into(), "log_not_up_to_date".into());
    happens(&mut story, "n2", RaftEvent::Vote { term: 6, candidate, granted: false, why });
    story.state("n3", Role::Follower, 6, "n1", "voted").timer("n3", 4000);
    send(&mut story, "n2", "n1", "RequestVoteReply", "term 6, voteGranted false");
    send(&mut story, "n3", "n1", "RequestVoteReply", "term 6, voteGranted true");
    ask(&mut story, "n4");
    ask(&mut story, "n5");
    story.wait(120);
    story
}

/// n1 and n2 are partitioned from the rest. n1 still leads term 1 and accepts a write; n3 leads
/// term 2.
pub fn partition() -> Story {
    let mut story = begin(&[(1, "no-op"), (1, "SET fig 3"), (1, "SET fig 4")]);
    reign(&mut story, "n1", 1, 3, &["n2", "n3", "n4", "n5"]);
    story.wait(35_000);
    for a in ["n1", "n2"] {
        for b in ["n3", "n4", "n5"] {
            for (from, to) in [(a, b), (b, a)] {
                let rule = LinkRule { cut: true, ..LinkRule::default() };
                story.happens(
                    "keeper",
                    false,
                    What::Link(Link::Rule { from: from.into(), to: to.into(), rule }),
                );
            }
        }
    }
    story.wait(5_000);
    ["n3", "n4", "n5"].iter().for_each(|n| append(&mut story, n, 4, &[(2, "no-op")]));
    reign(&mut story, "n3", 2, 4, &["n4", "n5"]);
    story.wait(30_000).timer("n2", 5000).timer("n4", 5000).timer("n5", 5000).wait(1_500);
    append(&mut story, "n1", 4, &[(1, "SET plum 11")]);
    let note = "term 1, prevLogIndex 3, prevLogTerm 1, entry 4: SET plum 11, leaderCommit 3";
    send(&mut story, "n1", "n2", "AppendEntries", note);
    let lost = send(&mut story, "n1", "n3", "AppendEntries", note);
    story.happens("keeper", false, What::Link(Link::Dropped { id: lost, why: "cut".into() }));
    for to in ["n4", "n5"] {
        send(
            &mut story,
            "n3",
            to,
            "AppendEntries",
            "term 2, prevLogIndex 4, prevLogTerm 2, no entries, leaderCommit 4",
        );
    }
    let lost = send(&mut story, "n3", "n1", "AppendEntries", "term 2, no entries, leaderCommit 4");
    story.happens("keeper", false, What::Link(Link::Dropped { id: lost, why: "cut".into() }));
    story.wait(125);
    story
}

/// n3 leads term 4. n1 has acknowledged n3's newest entry, n2 has just stored that entry, and n4
/// and n5 have not received it.
pub fn replication() -> Story {
    let log = [
        (1, "no-op"),
        (1, "SET plum 42"),
        (1, "SET fig 3"),
        (1, "SET fig 4"),
        (2, "no-op"),
        (2, "SET iris 10"),
        (2, "SET plum 43"),
        (2, "SET temple 9"),
        (2, "SET plum 44"),
        (3, "no-op"),
        (3, "SET valley 650"),
        (3, "DEL fig"),
        (4, "no-op"),
        (4, "SET orchid 1"),
        (4, "SET orchid 2"),
        (4, "SET drum 8"),
    ];
    let mut story = begin(&log);
    for (leader, term, commit) in [("n1", 1, 4), ("n5", 2, 9), ("n2", 3, 12), ("n3", 4, 16)] {
        let others: Vec<&str> = NODES.into_iter().filter(|n| *n != leader).collect();
        story.wait(1_000);
        reign(&mut story, leader, term, commit, &others);
        story.wait(24_000);
    }
    for node in ["n1", "n2", "n4", "n5"] {
        story.timer(node, 5000);
    }
    story.wait(1_000);
    ["n3", "n1", "n2"].iter().for_each(|n| append(&mut story, n, 17, &[(4, "SET plum 771")]));
    happens(&mut story, "n3", RaftEvent::Progress { peer: "n1".into(), next: 18, matched: 17 });
    send(&mut story, "n2", "n3", "AppendEntriesReply", "term 4, success, match 17");
    let note = "term 4, prevLogIndex 16, prevLogTerm 4, entry 17: SET plum 771, leaderCommit 16";
    ["n4", "n5"].iter().for_each(|to| drop(send(&mut story, "n3", to, "AppendEntries", note)));
    story.wait(135);
    story
}

/// n2 leads five healthy nodes.
pub fn calm() -> Story {
    let mut story = begin(&[(1, "no-op"), (1, "SET fig 3")]);
    reign(&mut story, "n2", 1, 2, &["n1", "n3", "n4", "n5"]);
    story.wait(1_000);
    story
}

/// Only the nodes named in `running` are up, out of five.
pub fn only(running: &[&str]) -> Story {
    let mut story = calm();
    for node in NODES.iter().filter(|n| !running.contains(n)) {
        story.happens(
            node,
            false,
            What::Process(Process::Ended { how: "killed by SIGKILL".into() }),
        );
    }
    story
}

/// n2 and n5 are both candidates with two votes each; n3 is down.
pub fn split_vote() -> Story {
    let mut story = only(&["n1", "n2", "n4", "n5"]);
    for (candidate, voter, refuses) in [("n2", "n1", "n4"), ("n5", "n4", "n1")] {
        story.state(candidate, Role::Candidate, 2, candidate, "election_timeout").state(
            voter,
            Role::Follower,
            2,
            candidate,
            "voted",
        );
        let vote = |granted, why: &str| RaftEvent::Vote {
            term: 2,
            candidate: candidate.into(),
            granted,
            why: why.into(),
        };
        happens(&mut story, voter, vote(true, ""));
        happens(&mut story, refuses, vote(false, "already_voted"));
        happens(
            &mut story,
            candidate,
            RaftEvent::Votes { from: vec![candidate.into(), voter.into()] },
        );
    }
    story
}

/// The link from the leader to n4 is cut in that direction only.
pub fn deaf() -> Story {
    let mut story = calm();
    let (from, to, rule) =
        ("n2".into(), "n4".into(), LinkRule { cut: true, ..LinkRule::default() });
    story.happens("keeper", false, What::Link(Link::Rule { from, to, rule }));
    story
}

/// All nodes have restarted and know of no committed entry; n3 is the leader.
pub fn restarted() -> Story {
    let mut story = calm();
    let entry = |(index, text): (u64, &str)| EntryView { index, term: 1, text: text.into() };
    let log: Vec<EntryView> = [(1, "no-op"), (2, "SET fig 3")].map(entry).into();
    for node in NODES {
        let nodes = NODES.map(String::from).into();
        happens(
            &mut story,
            node,
            RaftEvent::Booted { term: 1, voted_for: None, applied: 0, log: log.clone(), nodes },
        );
    }
    story.state("n3", Role::Leader, 2, "n3", "won");
    append(&mut story, "n3", 3, &[(2, "no-op")]);
    story
}

/// The leader of term 1 died before it learned that all nodes have its last entry; n3 leads term 2.
pub fn old_term() -> Story {
    let mut story = calm();
    NODES.iter().for_each(|node| append(&mut story, node, 3, &[(1, "SET frost 280")]));
    story.happens("n2", false, What::Process(Process::Ended { how: "killed by SIGKILL".into() }));
    story.state("n3", Role::Leader, 2, "n3", "won");
    append(&mut story, "n3", 4, &[(2, "no-op")]);
    for peer in ["n1", "n4", "n5"] {
        happens(&mut story, "n3", RaftEvent::Progress { peer: peer.into(), next: 4, matched: 3 });
    }
    story
}

/// The log contains the same command twice. The first is one replica short of a majority.
pub fn twice() -> Story {
    let mut story = calm();
    append(&mut story, "n2", 3, &[(1, "SET maple 428"), (1, "SET maple 428")]);
    happens(&mut story, "n2", RaftEvent::Progress { peer: "n1".into(), next: 4, matched: 3 });
    story
}

/// Time is frozen, and an entry from `leader` to each follower is held.
pub fn held(leader: &str) -> Story {
    let mut story = begin(&[(1, "no-op")]);
    let others: Vec<&str> = NODES.into_iter().filter(|node| *node != leader).collect();
    reign(&mut story, leader, 1, 1, &others);
    story.happens("keeper", false, What::Clock { speed: 0.04, frozen: true });
    append(&mut story, leader, 2, &[(1, "SET bamboo 832")]);
    for to in others {
        let note = "term 1, prevLogIndex 1, entry 2: SET bamboo 832, leaderCommit 1";
        let id = send(&mut story, leader, to, "AppendEntries", note);
        story.happens("keeper", false, What::Link(Link::Held { id }));
    }
    story
}
