//! Tests that a world continues where it left off, however it was closed.
//!
//! Each test creates something, kills all processes with SIGKILL so that none can save its state,
//! and opens the world again.

mod common;

use std::process::Stdio;
use std::time::Duration;

use common::{Helper, Home, err, everybody, out, processes_with, wait_until};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// Returns a world name that is unique to this test.
fn world(home: &Home) -> String {
    home.path().file_name().unwrap().to_string_lossy().replace('.', "left-")
}

/// Runs a script in the world and waits for it to finish. The world keeps running.
fn begin(home: &Home, script: &str) -> Helper {
    let script = format!("set -e; ({script}); touch done; exec sleep 1000");
    let mut command = home.terrarium(["run", "--world", &world(home), "--", "sh", "-c", &script]);
    let mut world = Helper(command.stdout(Stdio::null()).spawn().unwrap());
    wait_until("everything is done", || {
        assert_eq!(world.0.try_wait().unwrap(), None, "the script failed");
        home.work().join("done").exists()
    });
    world
}

/// Kills all processes of the world at once, as a power failure would.
fn die(home: &Home, child: Helper) {
    let world = world(home);
    let all = processes_with(&world);
    assert!(all.len() > 3, "the world's own processes are found by its name: {all:?}");
    for pid in all {
        let _ = kill(Pid::from_raw(pid), Signal::SIGKILL);
    }
    drop(child);
    wait_until("nothing is left", || is_over(home));
}

/// Returns true once the world has ended. An exiting process loses its command line before it
/// releases the lock, so this checks both the process list and the lock.
fn is_over(home: &Home) -> bool {
    let runs = || out(&home.terrarium(["worlds"]).output().unwrap()).contains("runs");
    processes_with(&world(home)).is_empty() && !runs()
}

/// Reopens the world, runs a script and returns its output.
fn again(home: &Home, script: &str) -> String {
    let output = home
        .terrarium(["run", "--world", &world(home), "--", "sh", "-c", script])
        .output()
        .unwrap();
    out(&output) + &err(&output)
}

/// Logs and terms are restored. Killed nodes stay dead, paused nodes stay paused, and cut links
/// stay cut.
#[test]
fn raft_nodes_are_restored() {
    for who in everybody() {
        let home = Home::of(who);
        let script = "lab nodes 3; until lab client n1 SET x 5; do sleep 0.1; done; lab kill n2; \
            lab pause n3; lab cut n1 n3";
        die(&home, begin(&home, script));
        let said = again(&home, "lab status; lab log n1 | tail -1");
        let line = |start: &str| {
            said.lines()
                .find(|line| line.starts_with(start))
                .unwrap_or_else(|| panic!("{who:?} {start}: {said}"))
        };
        assert!(line("n2").contains("down") && line("n3").contains("paused"), "{who:?}: {said}");
        assert!(line("link n1 <> n3").contains("cut"), "{who:?}: {said}");
        assert!(said.trim_end().ends_with("SET x 5"), "{who:?}: {said}");
    }
}

/// A union is mounted again with its latest branches, including those added by a remount, and its
/// whiteouts still apply.
#[test]
fn a_union_is_restored() {
    for who in everybody() {
        let home = Home::of(who);
        let script = "cd /srv; mkdir a b c m; echo 1 > b/one; echo 2 > b/two; echo 3 > c/three; \
                      mount -t aufs -o br=./a=rw:./b=ro none m; \
                      mount -o remount,append:/srv/c=ro m; rm m/two; echo 4 > m/four";
        die(&home, begin(&home, script));
        let said = again(&home, "ls /srv/m; ls /srv/a; grep -o '/srv/m fuse.aufs' /proc/mounts");
        assert_eq!(said, "four\none\nthree\nfour\n/srv/m fuse.aufs\n", "{who:?}");
    }
}

const VOLUME: &str = "gluster peer probe server2; gluster peer probe server3; \
    gluster volume create gv0 replica 3 server1:/data/brick1/gv0 \
    server2:/data/brick1/gv0 server3:/data/brick1/gv0; \
    gluster volume start gv0; mkdir -p /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0; \
    echo one > /mnt/gv0/file";

/// The pool, the bricks, glusterd and the mount are restored. A killed brick stays dead and is not
/// healed until it is started. A mount whose client was killed is restored as a dead mount.
#[test]
fn a_volume_with_a_dead_brick() {
    for who in everybody() {
        let home = Home::of(who);
        let dead = "mkdir /mnt/dead; mount -t glusterfs server1:/gv0 /mnt/dead; \
            lab kill mount:/mnt/dead; lab status";
        let script = format!(
            "{VOLUME}; {dead}; lab kill server2:/data/brick1/gv0; echo two > /mnt/gv0/file"
        );
        die(&home, begin(&home, &script));
        let said = again(
            &home,
            "LC_ALL=C ls /mnt/dead 2>&1 | grep -o 'not connected'; gluster pool list | \
            grep -c Connected; cat /mnt/gv0/file; lab on server2 cat /data/brick1/gv0/file; \
             gluster volume status gv0 | awk '/^Brick/ {print $2, $(NF-1)}'; \
             lab on server3 cat /data/brick1/gv0/file",
        );
        let bricks =
            "server1:/data/brick1/gv0 Y\nserver2:/data/brick1/gv0 N\nserver3:/data/brick1/gv0 Y\n";
        assert_eq!(said, format!("not connected\n3\ntwo\none\n{bricks}two\n"), "{who:?}");
        let healed = "gluster volume start gv0 force > /dev/null; \
                      until [ $(lab on server2 cat /data/brick1/gv0/file) = two ]; do sleep 0.1; \
                      done; echo healed";
        assert_eq!(again(&home, healed), "healed\n", "{who:?}");
    }
}

/// A killed glusterd stays dead, but the brick on its server is restarted. A mount that got its
/// volfile from that glusterd now uses another glusterd.
#[test]
fn a_brick_is_restored_without_its_glusterd() {
    for who in everybody() {
        let home = Home::of(who);
        die(&home, begin(&home, &format!("{VOLUME}; lab kill server1/glusterd")));
        let script = "cat /mnt/gv0/file; lab status | awk '/^server1.* running/ {print $1}'";
        assert_eq!(again(&home, script), "one\nserver1:/data/brick1/gv0\n", "{who:?}");
        // A mount is restored even if none of its servers is running, and it starts working once
        // the servers are running again.
        again(&home, "lab kill server1 server2 server3");
        let asked = "LC_ALL=C cat /mnt/gv0/file 2>&1 | grep -o 'not connected'; \
            lab start server1 server2 server3; \
                     until cat /mnt/gv0/file 2> /dev/null; do sleep 0.1; done";
        assert_eq!(again(&home, asked), "not connected\none\n", "{who:?}");
    }
}

/// A running container is restarted with its bound volume and its own mounts. A stopped one stays
/// stopped.
#[test]
fn a_container_is_restored() {
    for who in everybody() {
        let home = Home::of(who);
        let script = format!(
            "{VOLUME}; lxc-create -t debian -n web > /dev/null; \
            lxc-copy -n web -N other > /dev/null; \
             echo 'lxc.mount.entry = /mnt/gv0 mnt/gv0 none bind,create=dir 0 0' >> \
             /var/lib/lxc/web/config; \
             sed -i 's/^lxc.net.0.type.*/lxc.net.0.type = veth\\nlxc.net.0.link = \
             lxcbr0/' /var/lib/lxc/web/config; \
             lxc-start -n web; lxc-start -n other; lxc-stop -k -n other; \
             lxc-attach -n web -- sh -c 'echo kept > /home/own'; \
             lxc-attach -n web -- mount -t glusterfs server1:/gv0 /srv; until lab status | \
             grep -q '/srv fuse.glusterfs'; do sleep 0.1; done"
        );
        die(&home, begin(&home, &script));
        let said = again(
            &home,
            "lxc-ls --running; lxc-attach -n web -- cat /home/own /mnt/gv0/file /srv/file",
        );
        assert_eq!(
            said.split_whitespace().collect::<Vec<_>>(),
            ["web", "kept", "one", "one"],
            "{who:?}: {said}"
        );
    }
}

/// A script to interrupt: it mounts and unmounts a union, and kills and starts a brick. `n` counts
/// the finished steps.
const RESTLESS: &str = r#"
brick=server2:/data/brick1/gv0
runs() { lab status | grep -q "^$1 .*running"; }
mkdir -p /srv/a /srv/b /srv/m
runs mount:/srv/m && union=up || union=down
runs $brick && copy=up || copy=down
echo "union $union, brick $copy" > state.new; mv state.new state
n=$(cat n 2> /dev/null || echo 0)
while :; do
    case $((n % 4)) in
        0) mountpoint -q /srv/m || mount -t aufs -o br=/srv/a=rw:/srv/b=ro none /srv/m;;
        1) ! runs $brick || lab kill $brick;;
        2) gluster volume start gv0 force > /dev/null;;
        3) ! mountpoint -q /srv/m || umount /srv/m; while runs mount:/srv/m; do :; done;;
    esac
    n=$((n + 1)); echo $n > n.new; mv n.new n
done"#;

/// Returns the expected state after `done` steps.
fn state(done: usize) -> &'static str {
    ["union down, brick up", "union up, brick up", "union up, brick down", "union up, brick up"]
        [done % 4]
}

/// A world that is closed at a random moment is restored to its state after either the last
/// finished step or the interrupted step. Set `TERRARIUM_LEAVE=100` to repeat this test 100 times.
#[test]
fn a_world_closed_at_any_moment_is_restored() {
    let times = std::env::var("TERRARIUM_LEAVE").map_or(3, |times| times.parse().unwrap());
    for who in everybody() {
        let home = Home::of(who);
        die(&home, begin(&home, VOLUME));
        let file = |name: &str| home.work().join(name);
        let mut done = 0;
        for turn in 0..times {
            let mut command =
                home.terrarium(["run", "--world", &world(&home), "--", "sh", "-c", RESTLESS]);
            let mut child = Helper(command.stdout(Stdio::null()).spawn().unwrap());
            wait_until("the world is back", || {
                assert_eq!(child.0.try_wait().unwrap(), None, "{who:?}: it does not open");
                file("state").exists()
            });
            let seen = std::fs::read_to_string(file("state")).unwrap();
            let as_left = [done, done + 1].iter().any(|done| state(*done) == seen.trim());
            assert!(as_left, "{who:?}, turn {turn}, after {done}: {seen}");
            std::thread::sleep(Duration::from_millis(rand::random_range(0..1500)));
            match turn % 3 {
                0 => die(&home, child),
                1 => drop(child),
                _ => {
                    kill(Pid::from_raw(child.0.id().cast_signed()), Signal::SIGHUP).unwrap();
                    child.0.wait().unwrap();
                }
            }
            wait_until("nothing is left", || is_over(&home));
            done = std::fs::read_to_string(file("n")).map_or(0, |n| n.trim().parse().unwrap());
            std::fs::remove_file(file("state")).unwrap();
        }
    }
}
