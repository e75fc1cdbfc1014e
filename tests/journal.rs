//! Replaying a world's journal reconstructs its state.

mod common;

use std::path::Path;
use std::process::Stdio;
use std::sync::mpsc::channel;

use common::{Home, err, everybody, out, wait_until};
use terrarium::world::client::{Client, Update};
use terrarium::world::event::{Link, Process};
use terrarium::world::volume::Step;
use terrarium::world::{Event, What, World, journal, moment};

/// Returns the state after applying the journal's events up to `seq`.
fn folded(events: &[terrarium::world::Event], seq: u64) -> World {
    let mut world = World::default();
    events.iter().filter(|event| event.seq <= seq).for_each(|event| world.apply(event));
    world
}

/// After elections, kills, cuts and writes, three states are equal: a watcher's snapshot, the
/// journal replayed to the same event, and the state of a watcher that applied every event.
#[test]
fn replay_gives_the_same_state() {
    for who in everybody() {
        let home = Home::of(who);
        let script = "lab speed 0.5; lab client n1 SET x 5; lab kill n2; lab cut n1 n3; lab heal; lab start n2; \
                      lab client n3 SET y 6; touch up; exec sleep 1000";
        let mut child =
            home.terrarium(["run", "--world", "seen", "--nodes", "3", "--", "sh", "-c", script]);
        let mut child = child.stdout(Stdio::null()).spawn().unwrap();
        wait_until("the script is through", || home.work().join("up").exists());
        let place = home.state().join("terrarium/worlds/seen");
        let client = Client::connect(&place.join("keeper.sock")).unwrap();
        let (told, seen) = channel();
        client.watch(move |update| drop(told.send(update))).unwrap();
        let Ok(Update::Snapshot(mut picture)) = seen.recv() else {
            panic!("a watch begins with a snapshot")
        };
        let mut events = journal::read(&place.join("disk/keeper/journal")).unwrap().1;
        wait_until("the journal has what the snapshot has", || {
            events = journal::read(&place.join("disk/keeper/journal")).unwrap().1;
            events.last().is_some_and(|event| event.seq >= picture.seq + 20)
        });
        assert_eq!(*picture, folded(&events, picture.seq), "{who:?}");
        assert!(
            events.iter().zip(1..).all(|(event, n)| event.seq == n),
            "{who:?}: no event is missing"
        );
        // An event that was caused by a command names that command as its cause.
        let is = |event: &&Event, text: &str| matches!(&event.what, What::Command { text: same, .. } if same == text);
        let command = |text| events.iter().find(|event| is(event, text)).map(|event| &event.id);
        let cause = |of: fn(&What) -> bool| {
            events.iter().find(|event| of(&event.what)).and_then(|e| e.cause.as_ref())
        };
        assert_eq!(
            cause(|what| matches!(what, What::Clock { .. })),
            command("speed 0.5"),
            "{who:?}"
        );
        assert_eq!(
            cause(|what| matches!(what, What::Process(Process::Ended { .. }))),
            command("kill n2"),
            "{who:?}"
        );
        assert_eq!(
            cause(|what| matches!(what, What::Link(Link::Rule { .. }))),
            command("cut n1 n3"),
            "{who:?}"
        );
        let last = events.last().unwrap().seq;
        while picture.seq < last {
            let Ok(Update::Event(event)) = seen.recv() else { panic!("then come events") };
            picture.apply(&event);
        }
        assert_eq!(*picture, folded(&events, last), "{who:?}");
        // A second watch replaces the first, so no event arrives twice.
        let (told, seen) = channel();
        client.watch(move |update| drop(told.send(update))).unwrap();
        let Ok(Update::Snapshot(again)) = seen.recv() else {
            panic!("a second watch begins with a snapshot too")
        };
        for seq in again.seq + 1..again.seq + 20 {
            let Ok(Update::Event(event)) = seen.recv() else { panic!("then come events") };
            assert_eq!(event.seq, seq, "{who:?}");
        }
        a_moment_is_shared(&home, &place.join("disk/keeper/journal"));
        child.kill().unwrap();
        child.wait().unwrap();
    }
}

/// Checks that the file written by `terrarium moment` holds the most recent events of the running
/// world's journal. Reading a truncated file marks it as incomplete, and reading an unrelated file
/// fails.
fn a_moment_is_shared(home: &Home, journal: &Path) {
    let wrote = home.terrarium(["moment", "shared"]).output().unwrap();
    assert!(wrote.status.success(), "{}", err(&wrote));
    let file = home.work().join("shared");
    let shared = moment::read(&file).unwrap();
    let events = journal::read(journal).unwrap().1;
    let since = events.iter().filter(|event| event.seq > shared.start.seq);
    assert!(shared.whole && shared.events.len() > 20);
    assert!(since.zip(&shared.events).all(|(there, here)| there == here));
    assert_eq!(shared.start.raft, folded(&events, shared.start.seq).raft);
    let bytes = std::fs::read(&file).unwrap();
    std::fs::write(&file, &bytes[..bytes.len() * 3 / 4]).unwrap();
    let cut = moment::read(&file).unwrap();
    assert!(!cut.whole && !cut.events.is_empty() && shared.events.starts_with(&cut.events));
    std::fs::write(&file, "a text").unwrap();
    assert!(moment::read(&file).is_err());
}

/// A mount and three bricks report one write over separate connections. In whatever order the
/// reports arrive, the world's state must list each cause before its effect.
#[test]
fn a_cause_precedes_its_effect() {
    if std::fs::OpenOptions::new().write(true).open("/dev/fuse").is_err() {
        common::skip::skip("/dev/fuse cannot be opened");
        return;
    }
    let home = Home::of(*everybody().last().expect("somebody"));
    let script = "set -e; for s in server1 server2 server3; do lab on $s systemctl start glusterd; lab on $s mkdir -p /data/b; done
        gluster peer probe server2; gluster peer probe server3
        gluster volume create gv0 replica 3 server1:/data/b/gv0 server2:/data/b/gv0 server3:/data/b/gv0
        gluster volume start gv0; mkdir -p /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        lab speed 0.9; echo 7 > /mnt/gv0/score";
    let output =
        home.terrarium(["run", "--world", "way", "--", "sh", "-c", script]).output().unwrap();
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
    let mut events =
        journal::read(&home.state().join("terrarium/worlds/way/disk/keeper/journal")).unwrap().1;
    // Simulate a slow connection from the mount by moving its events to the end.
    events.sort_by_key(|event| event.who.starts_with("mount:"));
    let world = folded(&events, u64::MAX);
    assert!(world.recent.iter().is_sorted_by_key(|event| event.at));
    let steps: Vec<_> = world.volume.steps.iter().collect();
    let first = |layer: &str, who: &str| {
        let is = |step: &&&Step| {
            step.layer == layer
                && (step.who == who || step.args.get("brick").is_some_and(|b| b == who))
        };
        let found =
            steps.iter().find(is).unwrap_or_else(|| panic!("no {layer} of {who}: {steps:#?}"));
        (found.request, steps.iter().position(|step| step == found).expect("it is there"))
    };
    let (request, begun) = first("vfs", "mount:/mnt/gv0");
    let done = steps
        .iter()
        .position(|step| step.request == request && step.note == "way-done")
        .expect("it is done");
    for server in ["server1", "server2", "server3"] {
        let brick = format!("{server}:/data/b/gv0");
        let (sent, came) = (first("client", &brick), first("server", &brick));
        assert_eq!((sent.0, came.0), (request, request));
        assert!(begun < sent.1 && sent.1 < came.1 && came.1 < done, "{steps:#?}");
    }
}

/// No process reports a container that was made with mkdir, or a file that was written directly
/// into a branch. The keeper finds them by reading the disks.
#[test]
fn disk_contents_are_part_of_the_state() {
    for who in everybody() {
        let home = Home::of(who);
        let script = "cd /srv; mkdir -p /var/lib/lxc/made a b u; touch /var/lib/lxc/made/config; \
                      mount -t aufs -o br=a:b none u; echo 1 > b/past; exec sleep 1000";
        let mut child = home.terrarium(["run", "--world", "disks", "--", "sh", "-c", script]);
        let mut child = child.stdout(Stdio::null()).spawn().unwrap();
        let place = home.state().join("terrarium/worlds/disks/disk/keeper/journal");
        wait_until("both are seen", || {
            let Ok((_, events)) = journal::read(&place) else { return false };
            let world = folded(&events, u64::MAX);
            let union = world.union.mounts.get("/srv/u");
            world.container.containers.contains_key("made")
                && union.is_some_and(|mount| {
                    mount.names.iter().any(|name| name.path == "/past" && name.given == [1])
                })
        });
        child.kill().unwrap();
        child.wait().unwrap();
    }
}
