//! What a report shows and tells of a step's turning points.

use std::sync::Arc;

use terrarium::lab::evidence::Evidence;
use terrarium::raft::{EntryView, RaftEvent};
use terrarium::report::story;
use terrarium::tui::text::Texts;
use terrarium::world::disks::DiskContents;
use terrarium::world::event::Process;
use terrarium::world::{Event, What};

use super::typed;

/// A picture shows what came of the line in which something turned, such as who dies with a server; and the end what was read last.
#[test]
fn a_picture_is_of_what_it_says() {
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
    // What is thrown away is still there, and a write, which most steps have, makes room for it.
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
    // What happens again is told again, but not the same thing twice in a row.
    let again =
        [Process::Resumed, Process::Paused, Process::Resumed, Process::Resumed].map(What::Process);
    let events = std::iter::once(ended()).chain(again).enumerate().map(event).collect();
    let story = story::sentences(&Evidence { events, ..Evidence::default() }, &Texts::new("en"));
    assert_eq!(story.len(), 4, "{story:?}");
}

/// A marker reads what was done and where, and not what was mistyped or looked up.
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
    let told = story::typed(&typed, &Texts::new("en"));
    let told: Vec<_> =
        told.iter().map(|typed| format!("{} {}", typed.prompt, typed.line)).collect();
    assert_eq!(told, ["$ lxc-attach web", "web$ touch /moon"]);
}

/// A write that nobody commits is shown where it hangs; a new leader's own entry is no turn.
#[test]
fn a_write_is_shown_where_it_hangs() {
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
