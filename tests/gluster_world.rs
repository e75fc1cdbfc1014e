//! Volume management in a real world, as an ordinary user: growing and shrinking under load, host
//! names, and the migration of a pool that an earlier release saved.

mod common;

use common::{Home, Who, err, has_fuse, has_tools, out};

/// Shell functions for every script. `soon` retries a command for up to a minute.
const PRELUDE: &str = r#"
set -e
g() { gluster --mode=script "$@"; }
fail() { echo "FAILED: $*" >&2; exit 1; }
soon() {
    for _ in $(seq 300); do "$@" >/dev/null 2>&1 && return; sleep 0.2; done
    "$@" || fail "$*"
}
is() { want=$1; shift; got=$("$@") && [ "$got" = "$want" ] || { echo "$*: $got" >&2; return 1; }; }
has() { want=$1; shift; "$@" 2>&1 | grep -q -- "$want" || { echo "$*: no $want" >&2; return 1; }; }
mount_volume() { mkdir -p /mnt/$1; mount -t glusterfs server1:/$1 /mnt/$1; }
healed() { ! g volume heal $1 info | grep -q '^Number of entries: [^0]'; }
"#;

/// Runs a script in the world `old` of a home, and fails the test if the script fails.
fn run_in(home: &Home, script: &str) {
    let script = format!("{PRELUDE}{script}");
    let mut command = home.terrarium(["run", "--world", "old", "--", "sh", "-c", &script]);
    let output = command.output().unwrap();
    assert!(output.status.success(), "{}{}", out(&output), err(&output));
}

fn run(script: &str) {
    if has_fuse() {
        run_in(&Home::of(Who::User), script);
    }
}

#[test]
fn shrinking_survives_killed_processes_and_keeps_every_write() {
    run(r#"
        g peer probe server2
        g volume create v server1:/data/v server2:/data/v; g volume start v; mount_volume v
        for i in $(seq 150); do echo $i >/mnt/v/f$i; done
        ln -s f1 /mnt/v/link
        (i=0; while [ ! -e stop ]; do
            i=$((i + 1)); echo $i >/mnt/v/w$i; echo $i >last; sleep 0.05
        done) &
        writer=$!
        remove() { g volume remove-brick v server2:/data/v $1; }
        remove start
        soon lab on server2 test -s /run/gluster/vols/v/rebalance.pid
        lab on server2 sh -c 'cd /run/gluster; kill -9 $(cat glusterd.pid vols/v/rebalance.pid)' || :
        soon has Disconnected g peer status
        has 'is down' remove commit
        lab on server2 glusterd
        soon has completed remove status

        # A file that is still on the brick blocks the commit.
        lab on server2 touch /data/v/straggler
        has 'straggler has not been migrated' remove commit
        lab on server2 rm /data/v/straggler
        remove commit
        g peer detach server2
        touch stop; wait $writer
        for i in $(seq 150); do is $i cat /data/v/f$i; done
        for i in $(seq $(cat last)); do is $i cat /mnt/v/w$i; done
        is f1 readlink /mnt/v/link
    "#);
}

#[test]
fn new_replicas_and_replacements_are_filled_by_self_heal() {
    run(r#"
        for n in 2 3 4; do g peer probe server$n; done
        g volume create v server1:/data/v; g volume start v; mount_volume v
        mkdir /mnt/v/d; echo hello >/mnt/v/d/f
        g volume add-brick v replica 2 server2:/data/v
        is hello cat /mnt/v/d/f
        soon is hello lab on server2 cat /data/v/d/f; soon healed v
        g volume add-brick v replica 3 arbiter 1 server3:/data/v
        soon is 0 lab on server3 stat -c %s /data/v/d/f; soon healed v

        # server1 has the only copy of this write, so it cannot be replaced yet.
        g volume reset-brick v server2:/data/v start
        echo late >/mnt/v/late
        replace() { g volume replace-brick v server1:/data/v server4:/data/v commit force; }
        has 'have not received' replace
        lab on server2 rm -r /data/v
        g volume reset-brick v server2:/data/v server2:/data/v commit force
        soon is hello lab on server2 cat /data/v/d/f; soon healed v
        soon replace
        soon is late lab on server4 cat /data/v/late; soon healed v

        g volume remove-brick v replica 1 server2:/data/v server3:/data/v force
        soon is hello cat /mnt/v/d/f
        echo last >/mnt/v/last; is last lab on server4 cat /data/v/last
    "#);
}

#[test]
fn any_name_of_a_server_works_and_renaming_it_changes_nothing() {
    run(r#"
        echo '10.77.1.2 beta' >>/etc/hosts
        hostname alpha; lab on server3 hostname gamma
        g peer probe beta; g peer probe gamma
        g peer probe server2; has 'already in peer list' g peer probe server2
        has 'Hostname: beta' lab on server3 gluster peer status
        has 'same server' g volume create bad replica 2 beta:/data/a server2:/data/b
        has 'all servers share' g volume create bad replica 2 alpha:/tmp/b beta:/tmp/b force

        # Only server1 has `beta` in /etc/hosts, and server3 is about to lose its name.
        g volume create v replica 3 alpha:/data/v beta:/data/v gamma:/data/v
        lab on server3 hostname server1
        g volume start v
        lab on server3 sh -c 'mkdir -p /mnt/v; mount -t glusterfs localhost:/v /mnt/v'
        lab on server3 sh -c 'echo hi >/mnt/v/f'
        for n in 1 2 3; do soon is hi lab on server$n cat /data/v/f; done
        g volume remove-brick v replica 2 server2:/data/v force
        has '1 x 2 = 2' g volume info v
        has 'Committed volume create v' cat /var/log/glusterfs/glusterd.log
    "#);
}

#[test]
fn containers_form_a_pool_and_serve_a_replicated_volume() {
    run(r#"
        for c in one two; do
            lxc-create -t ubuntu -n $c; lxc-start -n $c
            lxc-attach -n $c -- sh -c 'apt-get install -y glusterfs-server; service glusterd start'
        done
        a=$(lxc-info -n one -iH | head -1); b=$(lxc-info -n two -iH | head -1)
        one() { lxc-attach -n one -- "$@"; }
        one gluster peer probe $b
        has "Hostname: $a" lxc-attach -n two -- gluster peer status
        one gluster volume create v replica 2 one:/brick $b:/brick force
        one gluster volume start v
        one sh -c 'mount -t glusterfs localhost:/v /mnt && echo hi >/mnt/f'
        soon is hi lxc-attach -n two -- cat /brick/f
    "#);
}

/// The fixture has five volumes:
///
/// * a replicated volume with a pending heal
/// * an arbiter volume
/// * a distributed volume whose first brick was removed
/// * a stopped read-only volume
/// * a deleted volume
#[test]
fn volumes_saved_by_9d4259f_open_with_their_files_and_options() {
    if !has_fuse() || !has_tools(&["tar"]) {
        return;
    }
    let home = Home::of(Who::User);
    let archive = include_bytes!("compat/fixtures/9d4259f/volumes.tar.gz");
    std::fs::write(home.work().join("volumes.tar.gz"), archive).unwrap();
    let unpack = r#"mkdir "$0" && tar --xattrs --xattrs-include='user.*' \
        --delay-directory-restore -xpzf volumes.tar.gz -C "$0""#;
    let output = home.command("sh").args(["-c", unpack]).arg(home.state()).output().unwrap();
    assert!(output.status.success(), "{}", err(&output));
    run_in(
        &home,
        r#"
        is 'arb dist rep ro' sh -c 'echo $(gluster volume list)'
        soon is 3 sh -c 'gluster pool list | grep -c Connected'
        has 'network.ping-timeout: 7' g volume info rep
        has 60% lab on server2 gluster volume get all cluster.server-quorum-ratio
        has '1 x (2 + 1) = 3' g volume info arb
        has completed g volume rebalance dist status
        has 'Status: Stopped' g volume info ro
        g volume start ro
        for v in rep arb dist ro; do mount_volume $v; done
        for f in dir/f hard soft; do is hello cat /mnt/rep/$f; done
        is late cat /mnt/rep/late; soon is late lab on server3 cat /data/brick1/rep/late
        is data cat /mnt/arb/f; echo more >/mnt/arb/g
        is 0 lab on server3 stat -c %s /data/brick1/arb/g
        for i in $(seq 8); do is $i cat /mnt/dist/f$i; done
        is frozen cat /mnt/ro/f; has Read-only touch /mnt/ro/new
    "#,
    );
    run_in(&home, "soon is more cat /data/brick1/arb/g; soon has Started g volume info ro");
    // In version 1, `.glusterfs` has mode 0600, which would keep the home from being removed.
    home.command("chmod").args(["-R", "u+rwX"]).arg(home.state()).output().unwrap();
}
