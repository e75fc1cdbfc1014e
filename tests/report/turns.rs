//! Tests of a step's commands, timeline and turning points.

use std::sync::Arc;

use terrarium::i18n::Texts;
use terrarium::lab::evidence::Evidence;
use terrarium::raft::{EntryView, RaftEvent, Role};
use terrarium::report::story;
use terrarium::world::disks::DiskContents;
use terrarium::world::event::Process;
use terrarium::world::{Event, What};

use crate::class::typed;

/// A turning point is an event that the report illustrates with a snapshot. Each snapshot shows the
/// state after the command that caused its turning point. The last snapshot shows the result of the
/// last disk scan.
#[test]
fn a_snapshot_matches_its_caption() {
    let ended = || What::Process(Process::Ended { how: "killed by SIGKILL".into() });
    let found = |name: &str| What::Disk(DiskContents::Containers { names: vec![name.into()] });
    let whats = [
        ended(),
        ended(),
        typed("lab kill server2", ""),
        found("early"),
        typed("x", ""),
        found("late"),
    ];
    let event = |(seq, what)| {
        let who = if seq == 0 { "server2" } else { "n1" };
        let seq = seq as u64 + 1;
        Arc::new(Event { seq, id: seq.to_string(), who: who.into(), at: seq, cause: None, what })
    };
    let evidence = Evidence {
        events: whats.into_iter().enumerate().map(event).collect(),
        ..Evidence::default()
    };
    let seen = story::turns(&evidence, 2, true);
    let containers = seen
        .iter()
        .map(|(world, _)| world.container.containers.keys().cloned().collect::<String>());
    assert_eq!(containers.collect::<Vec<_>>(), ["", "late"]);
    assert_eq!(seen[0].0.seq, 3, "the line has ended");
    // For a log truncation, the snapshot shows the state just before the entry was removed. A
    // truncation is chosen as a turning point in preference to an ordinary write.
    let written = |index| {
        let entry = EntryView { index, term: 1, text: "SET x 1".into() };
        What::Raft(RaftEvent::Appended { entries: vec![entry] })
    };
    let refused = RaftEvent::Vote {
        term: 2,
        candidate: "n1".into(),
        granted: false,
        why: "log_not_up_to_date".into(),
    };
    let whats =
        [written(2), What::Raft(refused), written(3), What::Raft(RaftEvent::Truncated { from: 2 })];
    let evidence = Evidence {
        events: whats.into_iter().enumerate().map(event).collect(),
        ..Evidence::default()
    };
    let seen = story::turns(&evidence, 2, false);
    assert_eq!(
        seen.iter().map(|(_, event)| event.as_ref().unwrap().seq).collect::<Vec<_>>(),
        [2, 4]
    );
    assert_eq!(seen[1].0.seq, 3, "it is still there");
    // An event that recurs is listed again, but not twice in a row.
    let again =
        [Process::Resumed, Process::Paused, Process::Resumed, Process::Resumed].map(What::Process);
    let events = std::iter::once(ended()).chain(again).enumerate().map(event).collect();
    let story = story::sentences(&Evidence { events, ..Evidence::default() }, &Texts::new("en"));
    assert_eq!(story.len(), 4, "{story:?}");
}

/// Mistyped commands and requests for help are left out.
#[test]
fn slips_are_left_out() {
    let typed = |(seq, (line, folder, status, output)): (usize, (&str, &str, i32, &str))| {
        let (line, folder, output) = (line.into(), folder.into(), output.into());
        let what = What::Typed { line, folder, status, output, began: 0 };
        Arc::new(Event {
            seq: seq as u64,
            id: seq.to_string(),
            who: "shell".into(),
            at: 0,
            cause: None,
            what,
        })
    };
    let lines = [
        ("mout /a", "/", 127, "bash: mout: command not found"),
        ("cd /uion", "/", 1, "bash: cd: /uion: No such file or directory"),
        ("mount -t aufs /a", "/", 1, "mount: bad usage\nTry 'mount --help'"),
        ("lab --help", "/", 0, "lab COMMAND"),
        ("clear", "/", 0, ""),
        ("clear; lxc-attach web", "/", 0, ""),
        ("touch /moon", "web:/", 1, "touch: /moon: Read-only file system"),
    ];
    let typed: Vec<_> = lines.into_iter().enumerate().map(typed).collect();
    let shown = story::typed(&typed, &Texts::new("en"));
    let shown: Vec<_> =
        shown.iter().map(|typed| format!("{} {}", typed.prompt, typed.line)).collect();
    assert_eq!(shown, ["$ lxc-attach web", "web$ touch /moon"]);
}

/// An uncommitted write is shown when it is appended. A leader's no-op is not a turning point.
#[test]
fn an_uncommitted_write_is_shown_when_appended() {
    let entry = |index, text: &str| RaftEvent::Appended {
        entries: vec![EntryView { index, term: 1, text: text.into() }],
    };
    let committed = |index| RaftEvent::Committed { index };
    let whats =
        [entry(1, "SET a 1"), committed(1), entry(2, "no-op"), committed(2), entry(3, "SET a 2")];
    let event = |(seq, what)| {
        let seq = seq as u64 + 1;
        Arc::new(Event {
            seq,
            id: seq.to_string(),
            who: "n1".into(),
            at: seq,
            cause: None,
            what: What::Raft(what),
        })
    };
    let events: Vec<_> = whats.into_iter().enumerate().map(event).collect();
    for (until, shown) in [(4, 2), (5, 5)] {
        let evidence = Evidence { events: events[..until].to_vec(), ..Evidence::default() };
        let seen = story::turns(&evidence, 2, false);
        assert_eq!(
            seen.iter().map(|(_, event)| event.as_ref().unwrap().seq).collect::<Vec<_>>(),
            [shown]
        );
    }
}

#[test]
fn a_long_timeline_keeps_the_step_down() {
    let state = |term, role| {
        let why = "higher_term".into();
        What::Raft(RaftEvent::State { term, role, voted_for: None, leader: None, why })
    };
    let noise =
        || [Process::Paused, Process::Resumed].into_iter().cycle().take(20).map(What::Process);
    let whats = noise()
        .chain([state(1, Role::Leader)])
        .chain(noise())
        .chain([state(7, Role::Follower)])
        .chain(noise());
    let event = |(seq, what): (u64, What)| {
        Arc::new(Event { seq, id: seq.to_string(), who: "n1".into(), at: seq, cause: None, what })
    };
    let evidence =
        Evidence { events: (1..).zip(whats).map(event).collect(), ..Evidence::default() };
    let story = story::sentences(&evidence, &Texts::new("en"));
    assert!(story.len() < 16 && story.iter().any(|line| line.what.contains('7')), "{story:?}");
}
