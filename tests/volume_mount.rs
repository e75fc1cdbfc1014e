//! Tests the mounted volume through the kernel, with two mounts and failing bricks.
//!
//! Each test is a shell script that runs as root in its own mount namespace, with bricks and mounts
//! as processes. `volume_mount.sh` sets them up and defines the helper functions.

#[path = "common/bricks.rs"]
mod bricks;
mod common;

use std::process::Command;

/// Runs a script on a volume with the given replica count and number of bricks. The test is skipped
/// unless the programs in `tools` are installed.
fn run((replica, count): (usize, usize), options: &[(&str, &str)], tools: &[&str], script: &str) {
    if !nix::unistd::geteuid().is_root() {
        return common::skip::skip("mounting outside a world needs root");
    }
    if !common::has_fuse() || !common::has_tools(tools) {
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let volume = bricks::volume(dir.path(), replica, count, options);
    let definition = serde_json::to_string_pretty(&volume).unwrap();
    std::fs::write(dir.path().join("v.json"), definition).unwrap();
    let ports: Vec<String> = volume.bricks.iter().map(|brick| brick.port.to_string()).collect();
    let script = format!("{}\n{script}", include_str!("volume_mount.sh"));
    let output = Command::new("unshare")
        .args(["-m", "timeout", "-k", "5", "300", "bash", "-c", &script])
        .env("TERRARIUM", env!("CARGO_BIN_EXE_terrarium"))
        .env("LC_ALL", "C")
        .env("HOST", &volume.bricks[0].host)
        .env("PORTS", ports.join(" "))
        .current_dir(dir.path())
        .output()
        .unwrap();
    assert!(output.status.success(), "{}\n{}", output.status, common::err(&output));
}

#[test]
fn an_open_file_survives_an_unlink_on_another_mount() {
    let script = r#"
echo hello > a/f; exec 3< a/f; rm b/f; soon bash -c '! ls a/f'
is kept "$(ls b0/.glusterfs/unlink | wc -l)" 1
is content "$(cat <&3)" hello
exec 3<&-
soon bash -c '[ -z "$(ls b?/.glusterfs/unlink | grep -v :)" ]'
echo x > a/g; stat b/g > /dev/null; rm a/g
soon bash -c '[ -z "$(ls b0/.glusterfs/unlink | grep -v :)" ]'
"#;
    run((3, 3), &[], &[], script);
}

#[test]
fn a_mount_sees_another_mounts_directory_changes() {
    let script = r#"
mkdir a/d b/e
for i in {1..20}; do
    echo $i > a/d/f$i; echo $i > a/e/f$i; no stat a/d/new$i; no stat a/e/new$i
done
for i in {1..20}; do
    echo $i > b/d/new$i; is made "$(cat a/d/new$i)" $i
    mkdir b/e/new$i; is made "$(stat -c %F a/e/new$i)" directory
    mv b/d/f$i b/e/g$i; is moved "$(cat a/e/g$i)" $i
    soon bash -c "! cat a/d/f$i"
    rm b/d/new$i; soon bash -c "! cat a/d/new$i"
    echo again > a/d/new$i; is again "$(cat b/d/new$i)" again
done
no rmdir a/e; is links "$(stat -c %h a/e)" 22
touch -d 2001-02-03 b/d; soon bash -c '[ "$(stat -c %y a/d | cut -c-10)" = 2001-02-03 ]'
touch a/d/last; is time "$(stat -c %y a/d)" "$(stat -c %y b/d)"
chmod 700 b/d; soon bash -c '[ "$(stat -c %a a/d)" = 700 ]'
touch a/d/more; is mode "$(stat -c %a a/d)" 700
"#;
    run((3, 3), &[], &[], script);
}

#[test]
fn two_mounts_agree_while_bricks_fail() {
    let script = r#"
healer
for i in {1..40}; do
    echo $i > a/new; mv a/new a/f; is replaced "$(cat b/f)" $i
    echo more >> b/f; is appended "$(stat -c %s a/f)" $(stat -c %s b/f)
    rm b/f; no stat a/f; echo x > b/f; is again "$(cat a/f)" x
done
for n in 0 1 2; do
    mkdir a/d$n; for i in {1..8}; do echo old > a/d$n/f$i; done
    mnt s; cat s/d$n/* > /dev/null
    kill_brick $n
    # The mounts may not have reconnected to the last restarted brick yet.
    soon bash -c "echo > a/ready && cat s/d$n/f1"
    for i in {1..8}; do echo new > a/new; mv a/new a/d$n/f$i; is lost "$(cat s/d$n/f$i)" new; done
    umount s; brick $n; soon healed
done
"#;
    run((3, 3), &[("cluster.heal-timeout", "1")], &[], script);
}

#[test]
fn a_cached_directory_is_dropped_when_a_second_mount_arrives() {
    let script = r#"
mkdir a/d; for i in {101..150}; do echo $i > a/d/f$i; done
umount a b; mnt s; soon grep -q 'lease_held = 1' s/.meta/root/private
for i in {101..120}; do is read "$(cat s/d/f$i)" $i; done
echo own > s/d/f150; is own "$(cat s/d/f150)" own
ln s/d/f140 s/d/h; is links "$(stat -c %h s/d/f140)" 2
rm s/d/h; is links "$(stat -c %h s/d/f140)" 1
mv s/d/f141 s/d/h; is moved "$(cat s/d/h)" 141; no stat s/d/f141; no stat s/d/new
mnt a; echo new > a/d/new; is created "$(cat s/d/new)" new
for i in {116..130}; do echo other $i > a/d/f$i; is other "$(cat s/d/f$i)" "other $i"; done
"#;
    run((3, 3), &[], &[], script);
}

#[test]
fn a_stopped_lease_holder_does_not_block_another_mount() {
    let script = r#"
echo old > a/f; umount a b
mkdir s; "$TERRARIUM" glusterfs -N --volume-file $PWD/v.json $PWD/s & HEALER=$!
soon grep -q 'lease_held = 1' s/.meta/root/private; is cached "$(cat s/f)" old
kill -STOP $HEALER; mnt a; echo new > a/f
kill -CONT $HEALER; is fresh "$(cat s/f)" new
"#;
    run((3, 3), &[], &[], script);
}

#[test]
fn an_unprivileged_write_clears_the_setuid_bit() {
    let script = r#"
chmod 755 .; touch a/f
stranger() { setpriv --reuid 65534 --regid 65534 --clear-groups "$@"; }
changes=('echo x >> a/f' 'echo y 1<> a/f' 'truncate -s 3 a/f' ': > a/f' 'fallocate -l 100 a/f')
for change in "${changes[@]}"; do
    chmod 6777 a/f; stranger bash -c "$change"; soon bash -c '[ $(stat -c %a a/f) = 777 ]'
    is "$change" "$(stat -c %a b0/f)" 777
    chmod 6777 a/f; bash -c "$change"; is "$change by root" "$(stat -c %a b0/f)" 6777
done
chmod 6777 a/f; chown 65534 a/f; is owner "$(stat -c %a b0/f)" 777
"#;
    run((3, 3), &[], &["setpriv", "fallocate"], script);
}

#[test]
fn locks_hold_within_a_mount() {
    let script = r#"
echo x > a/l
exec 3<> a/l; flock -x 3
no flock -n a/l true
exec 3>&-
flock -n a/l true
"#;
    run((3, 3), &[], &["flock"], script);
}

#[test]
fn locks_hold_between_mounts_and_end_with_their_holder() {
    let script = r#"
echo x > a/l
exec 3<> a/l; flock -x 3
no flock -n b/l true
flock b/l touch waited 3>&- & waiter=$!
no flock -w 1 b/l true; no test -e waited
exec 3>&-; wait $waiter; test -e waited
exec 3< a/l; flock -s 3; flock -n -s b/l true; no flock -n -x b/l true; exec 3<&-
# The locks of a mount that dies are released.
mkdir s; "$TERRARIUM" glusterfs -N --volume-file $PWD/v.json $PWD/s & HEALER=$!
soon test -e s/l; exec 3<> s/l; flock -x 3; no flock -n b/l true
kill -9 $HEALER; soon flock -n b/l true; exec 3>&-
# A lock survives the restart of every brick in turn.
exec 3<> a/l; flock -x 3
for n in 0 1 2; do kill_brick $n; brick $n 3>&-; soon connected a $n; soon connected b $n; done
soon bash -c 'flock -n -E 7 b/l true; [ $? = 7 ]'
"#;
    run((3, 3), &[], &["flock"], script);
}

#[test]
fn fcntl_locks_cover_byte_ranges() {
    let script = r#"
python3 - <<'END'
import fcntl, os
a, b = (os.open(mount + "/f", os.O_RDWR | os.O_CREAT) for mount in "ab")
def is_free(start):
    try:
        fcntl.lockf(b, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, start)
    except BlockingIOError:
        return False
    fcntl.lockf(b, fcntl.LOCK_UN, 1, start)
    return True
fcntl.lockf(a, fcntl.LOCK_EX, 10, 10)
fcntl.lockf(a, fcntl.LOCK_UN, 2, 14)
assert [is_free(n) for n in (9, 10, 14, 19, 20)] == [True, False, True, False, True]
os.close(os.open("a/f", os.O_RDONLY))
assert is_free(10), "closing any descriptor releases the process's locks"
END
"#;
    run((3, 3), &[], &["python3"], script);
}

#[test]
fn a_split_brain_gives_eio_until_it_is_resolved_from_the_mount() {
    let script = r#"
echo 0 > a/f
kill_brick 0; echo 1 > a/f; is alone "$(cat a/f)" 1
kill_brick 1; brick 0; soon bash -c 'echo 22 > a/f'; is other "$(cat a/f)" 22
brick 1
soon bash -c '! cat a/f'
no cat b/f
is why "$(cat a/f 2>&1 | grep -c 'Input/output error')" 1
attribute replica.split-brain-status a/f | grep -q data-split-brain:yes
setfattr -n replica.split-brain-choice -v gv0-client-1 a/f; is chosen "$(cat a/f)" 1
no setfattr -n replica.split-brain-choice -v nonsense a/f
setfattr -n replica.split-brain-heal-finalize -v gv0-client-0 a/f
is healed "$(cat b/f b1/f | xargs)" "22 22"
"#;
    run((2, 2), &[("cluster.quorum-type", "none")], &["setfattr"], script);
}

#[test]
fn a_metadata_split_brain_is_resolved_from_the_mount() {
    let script = r#"
echo 0 > a/f; chmod 644 a/f
kill_brick 0; chmod 600 a/f
kill_brick 1; brick 0; soon chmod 755 a/f; brick 1; soon connected a 1
attribute replica.split-brain-status a/f | grep -q metadata-split-brain:yes
stat a/f > /dev/null; no cat a/f; no chmod 700 a/f
setfattr -n replica.split-brain-choice -v gv0-client-1 a/f; is one "$(stat -c %a a/f)" 600
setfattr -n replica.split-brain-choice -v gv0-client-0 a/f; is other "$(stat -c %a a/f)" 755
setfattr -n replica.split-brain-heal-finalize -v gv0-client-0 a/f
is healed "$(stat -c %a b0/f b1/f | xargs)" "755 755"; is read "$(cat a/f)" 0
"#;
    run((2, 2), &[("cluster.quorum-type", "none")], &["setfattr"], script);
}

#[test]
fn the_favorite_child_policy_resolves_a_split_brain() {
    let script = r#"
echo 0 > a/f
kill_brick 0; echo bigger > a/f
kill_brick 1; brick 0; soon bash -c 'echo 2 > a/f'; brick 1; soon connected a 1
is read "$(cat a/f)" bigger; is healed "$(cat b0/f)" bigger
"#;
    run(
        (2, 2),
        &[("cluster.quorum-type", "none"), ("cluster.favorite-child-policy", "size")],
        &[],
        script,
    );
}

#[test]
fn a_subdirectory_can_be_mounted() {
    let script = r#"
mkdir -p a/d/e; echo inside > a/d/e/f
mnt s --subdir-mount /d/e
is content "$(cat s/f)" inside
echo more >> s/f; soon grep -q more a/d/e/f
is dots "$(ls -a s | head -2 | tr '\n' ' ')" ". .. "
umount s
no mnt s --subdir-mount /nosuch
"#;
    run((3, 3), &[], &[], script);
}

#[test]
fn a_hung_brick_is_dropped_after_the_ping_timeout() {
    let script = r#"
healer
echo 1 > a/f
kill -STOP ${PID[2]}
# The default timeout of 42 seconds would exceed this limit.
timeout 35 bash -c 'echo 2 > a/f'
is stale "$(cat b2/f)" 1
kill -CONT ${PID[2]}
soon grep -q 2 b2/f
"#;
    run((3, 3), &[("network.ping-timeout", "4"), ("cluster.heal-timeout", "1")], &[], script);
}

#[test]
fn a_write_succeeds_when_one_replica_is_full() {
    let script = r#"
kill_brick 2; rm -rf b2; mkdir b2; mount -t tmpfs -o size=2m none b2; brick 2; soon connected a 2
dd if=/dev/urandom of=big bs=1M count=4 2>/dev/null
soon bash -c 'echo ready > a/r && [ -e b2/r ]'
cp big a/big && sync a/big; cmp big a/big
[ "$(ls b0/.glusterfs/indices/xattrop | grep -vc xattrop-)" -ge 1 ]
"#;
    run((3, 3), &[], &[], script);
}

#[test]
fn a_simulated_disk_limits_the_volume() {
    let script = r#"
kill_brick 0; kill_brick 1
for i in 0 1; do setfattr -n user.terrarium.disk-size -v $(((4 + 4 * i) << 20)) b$i; brick $i; done
soon connected a 0; soon connected a 1
is size "$(df -k --output=size a | tail -1 | xargs)" 12288
no dd if=/dev/zero of=a/big bs=1M count=9 conv=fsync; grep -q 'No space left' err
rm a/big; dd if=/dev/zero of=a/big bs=1M count=2 conv=fsync status=none
"#;
    run((1, 2), &[], &["setfattr"], script);
}

#[test]
fn a_nearly_full_brick_gets_no_new_files() {
    let script = r#"
kill_brick 0; kill_brick 1
for i in 0 1; do setfattr -n user.terrarium.disk-size -v $(((8 + 24 * i) << 20)) b$i; brick $i; done
soon connected a 0; soon connected a 1
links() { find b0 -maxdepth 1 -name "$1*" -perm 1000 | wc -l; }
touch a/small{1..20}; is early "$(links small)" 0; ls b0/small* b1/small* > /dev/null
dd if=/dev/zero of=b0/ballast bs=1M count=6 status=none
is_full() { rm -f a/probe*; touch a/probe{1..9}; [ $(links probe) -gt 0 ]; }; soon is_full
for i in {1..20}; do echo new $i > a/new$i; done
is data "$(cat b1/new* | wc -l)" 20; [ $(links new) -gt 0 ]
is read "$(cat b/new* | grep -c new)" 20
rm a/new*; is gone "$(ls b0 b1 | grep -c ^new || true)" 0
"#;
    run((1, 2), &[("cluster.min-free-disk", "50%")], &["setfattr"], script);
}

#[test]
fn a_quorum_heals_without_the_third_brick_if_allowed() {
    let script = r#"
healer
echo 1 > a/f; is there "$(cat b1/f)" 1
kill_brick 1; echo 2 > a/f; is missed "$(cat b1/f)" 1
kill_brick 2; brick 1
soon grep -q 2 b1/f
brick 2
soon healed
"#;
    run((3, 3), &[("terrarium.heal-majority", "on")], &[], script);
}

#[test]
fn a_mount_heals_with_data_self_heal() {
    let script = r#"
echo old > a/f; kill_brick 2; echo newer > a/f; brick 2
soon bash -c 'cat a/f >/dev/null; cmp b0/f b2/f'
"#;
    run((3, 3), &[("cluster.data-self-heal", "on")], &[], script);
}

#[test]
fn appends_from_two_mounts_do_not_overlap() {
    let script = r#"
python3 - <<'END'
import os, threading
def lines(mount):
    fd = os.open(mount + "/log", os.O_WRONLY | os.O_CREAT | os.O_APPEND, 0o644)
    for i in range(200):
        os.write(fd, b"%s %d\n" % (mount.encode(), i))
    os.close(fd)
threads = [threading.Thread(target=lines, args=(m,)) for m in "ab" for _ in "12"]
[t.start() for t in threads]
[t.join() for t in threads]
END
is lines "$(wc -l < b0/log)" 800
is every "$(sort b0/log | uniq -c | awk '$1 != 2' | wc -l)" 0
soon cmp a/log b0/log
soon cmp b/log b0/log
"#;
    run((3, 3), &[], &["python3"], script);
}

#[test]
fn directories_can_be_created_while_a_brick_is_down() {
    let script = r#"
ls a >/dev/null; kill_brick 1
for i in {1..12}; do mkdir a/d$i 2>/dev/null && made+=" d$i"; done
[ -n "$made" ]; set -- $made; chmod 700 a/$1; setfattr -n user.note -v x a/$1
for i in {1..9}; do echo $i > a/$1/f$i; done
is all "$(cat a/$1/f* | sort -n | wc -l)" 9
brick 1; soon bash -c "stat a/$1 >/dev/null && [ -d b1/$1 ]"
is mode "$(stat -c %a b1/$1)" 700
is note "$(getfattr -n user.note --only-values b1/$1)" x
is still "$(cat b/$1/f* | wc -l)" 9
chmod 755 a/$1; is evenly "$(stat -c %a b0/$1 b1/$1 b2/$1 | uniq)" 755
"#;
    run((1, 3), &[], &["setfattr"], script);
}

#[test]
fn meta_and_gfid_describe_the_mount() {
    let script = r#"
set=a/.meta/graphs/active/gv0-replicate-0
is hidden "$(ls -A a)" ""
is option "$(cat $set/options/eager-lock)" off
is brick "$(cat $set/subvolumes/2/options/remote-subvolume)" $PWD/b2
soon grep -q '^child_up\[1\] = 1' $set/private
kill_brick 1; soon grep -q '^child_up\[1\] = 0' $set/private
is up "$(grep ^up $set/private)" "up = 1"
grep -q 'attribute_timeout' a/.meta/root/private
is all "$(find a/.meta -type f -exec cat {} + 2>&1 >/dev/null)" ""
no touch a/.meta/x; no rmdir a/.meta
brick 1; mkdir a/d; echo hello > a/d/f
mnt s --aux-gfid-mount
gfid() { attribute glusterfs.gfid.string $1; }
is file "$(cat s/.gfid/$(gfid a/d/f))" hello
is dir "$(ls s/.gfid/$(gfid a/d))" f
chmod 600 s/.gfid/$(gfid a/d/f); soon bash -c '[ $(stat -c %a a/d/f) = 600 ]'
is path "$(attribute glusterfs.gfidtopath s/.gfid/$(gfid a/d/f))" /d/f
no mkdir s/.gfid/x; no stat a/.gfid
umount s
"#;
    run((3, 3), &[("cluster.eager-lock", "off")], &["getfattr"], script);
}

#[test]
fn options_take_effect_on_running_bricks_and_mounts() {
    let script = r#"
echo 1 > a/f; umount b
option features.read-only on; soon bash -c '! touch a/f'
no mkdir a/d; grep -q Read-only err; is read "$(cat a/f)" 1
option features.read-only off; soon touch a/f
option auth.allow 192.0.2.*; soon bash -c '! cat a/f'
no mnt b; grep -q 'Authentication failed' err
option auth.allow 127.0.0.1; soon cat a/f
option cluster.quorum-type fixed; option cluster.quorum-count 3
# Without a glusterd, a mount learns of a new definition from the replies to its requests.
soon bash -c "touch a/f; grep -q 'quorum-count = 3' a/.meta/graphs/active/gv0-replicate-0/private"
kill_brick 2; no touch a/g
"#;
    run((3, 3), &[], &[], script);
}

#[test]
fn acls_are_inherited_regardless_of_the_umask() {
    let script = r#"
mkdir a/d a/plain; setfacl -m d:u:1:rwx,d:o::rwx a/d
umask 077; mkdir a/d/e; touch a/d/f a/plain/f
list() { getfacl -cpnE "$@" | xargs; }
inherited="user::rwx user:1:rwx group::r-x mask::rwx other::rwx"
is dir "$(list -a a/d/e)" "$inherited"; is default "$(list -d a/d/e)" "$inherited"
is file "$(list a/d/f)" "user::rw- user:1:rwx group::r-x mask::rw- other::rw-"
is umask "$(stat -c %a a/plain/f)" 600
is brick "$(list b2/d/e)" "$(list a/d/e)"
"#;
    run((3, 3), &[], &["setfacl"], script);
}

#[test]
fn removing_a_brick_moves_every_kind_of_file() {
    let script = r#"
mkdir -p a/d/e
for i in {1..9}; do
    echo $i > a/d/f$i; ln a/d/f$i a/d/e/hard$i; ln -s f$i a/d/soft$i; mkfifo a/d/fifo$i
    echo $i > a/old$i; mv a/old$i a/d/renamed$i; chmod 64$((i % 8)) a/d/f$i
done
truncate -s 64M a/d/sparse{1..4}
list() { (cd $1; find . ! -type d -printf '%p %y %m %n %s %l %i\n' | sort; cat d/e/* d/ren*); }
before=$(list a); exec 3>> a/d/f1 4>> a/d/f2 5>> a/d/f3; flock -x 3
edit -e '/"path": ".*b1"/,/decommissioned/s/"decommissioned": false/"decommissioned": true/'
"$TERRARIUM" glusterfs --process-name rebalance --mode remove-brick --machine $HOST \
    --volume-file $PWD/v.json
is left "$(find b1 -name '.glusterfs*' -prune -o ! -type d ! -perm 1000 -print)" ""
is same "$(list b)" "$before"; no flock -n b/d/f1 true
[ $(du -sk b0 | cut -f1) -lt 8000 ]
for fd in 3 4 5; do echo more >&$fd; done; is followed "$(cat b0/d/f[123] | grep -c more)" 3
"#;
    run((1, 2), &[], &["flock"], script);
}

#[test]
fn a_reused_brick_shows_its_old_files() {
    let script = r#"
mkdir a/d; echo kept > a/d/f; umount a b; kill_brick 0
setfattr -x user.glusterfs.volume-id b0; setfattr -x user.gfid b0; rm -rf b0/.glusterfs
brick 0; mnt a; soon ls a; is old "$(cat a/d/f)" kept
"#;
    run((1, 1), &[], &["setfattr"], script);
}
