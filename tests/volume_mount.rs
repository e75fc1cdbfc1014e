//! The mounted volume through the kernel: what must hold between two mounts and while bricks come and go. Each story is a script in a mount
//! namespace of its own, as root, with bricks and mounts as processes. Without root or /dev/fuse it is skipped, with words.

#[path = "common/bricks.rs"]
mod bricks;

use std::path::Path;
use std::process::Command;

use bricks::volume;
use terrarium::volume::definition::Volume;

/// Starts the bricks and two mounts, `a` and `b`; everything ends with the script.
const PROLOGUE: &str = r#"
set -e
mount --make-rprivate /
export TERRARIUM_KEEPER=/nonexistent
brick() { "$TERRARIUM" glusterfsd -s $HOST --brick-name $PWD/b$1 --brick-port ${PORTS[$1]} --volume-file v.json & PID[$1]=$!; }
end() { kill -9 ${PID[$1]}; wait ${PID[$1]} 2>/dev/null || true; }
mnt() { mkdir -p $1; "$TERRARIUM" glusterfs --volume-file $PWD/v.json "${@:2}" $PWD/$1; }
is() { [ "$2" = "$3" ] || { echo "$1: got '$2', hoped for '$3'" >&2; exit 1; }; }
no() { if "$@" 2>err; then echo "worked, but should not: $*" >&2; exit 1; fi; }
soon() { until "$@" >/dev/null 2>&1; do [ $SECONDS -lt 200 ] || { echo "never: $*" >&2; exit 1; }; sleep .1; done; }
done_all() { umount -l a b s 2>/dev/null || true; kill -9 ${PID[@]} $HEALER 2>/dev/null || true; }
trap done_all EXIT
PID=(); HEALER=; read -ra PORTS <<< "$PORTS"
for i in ${!PORTS[@]}; do mkdir b$i; brick $i; done
for i in ${!PORTS[@]}; do soon bash -c "echo > /dev/tcp/$HOST/${PORTS[$i]}"; done
mnt a; mnt b
"#;

fn why_not(script: &str) -> Option<&'static str> {
    match (nix::unistd::geteuid().is_root(), Path::new("/dev/fuse").exists()) {
        (false, _) => Some("not root"),
        (true, false) => Some("no /dev/fuse"),
        _ if script.contains("python3") && Command::new("python3").arg("-V").output().is_err() => {
            Some("no python3")
        }
        _ => None,
    }
}

/// Runs a story on a volume of so many copies; fails with what it said.
fn story(bricks: usize, options: &[(&str, &str)], script: &str) {
    tell(script, |dir| volume(dir, bricks, bricks, options));
}

/// The same on a volume of so many bricks without copies.
fn spread_story(bricks: usize, options: &[(&str, &str)], script: &str) {
    tell(script, |dir| volume(dir, 1, bricks, options));
}

fn tell(script: &str, volume: impl Fn(&Path) -> Volume) {
    if let Some(why) = why_not(script) {
        eprintln!("skipped: {why}");
        return;
    }
    let dir = tempfile::tempdir().unwrap();
    let volume = volume(dir.path());
    std::fs::write(dir.path().join("v.json"), serde_json::to_string(&volume).unwrap()).unwrap();
    let ports: Vec<String> = volume.bricks.iter().map(|b| b.port.to_string()).collect();
    let output = Command::new("unshare")
        .args(["-m", "timeout", "-k", "5", "300", "bash", "-c", &format!("{PROLOGUE}\n{script}")])
        .env("TERRARIUM", env!("CARGO_BIN_EXE_terrarium"))
        .env("HOST", &volume.bricks[0].host)
        .env("PORTS", ports.join(" "))
        .current_dir(dir.path())
        .output()
        .unwrap();
    let said = String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{}\n{said}", output.status);
}

/// A file that is open on one mount lives on when its last name is removed on another, and is gone when it is closed.
#[test]
fn an_open_file_outlives_its_name_on_another_mount() {
    story(
        3,
        &[],
        r#"
echo hello > a/f; exec 3< a/f; rm b/f; soon bash -c '! ls a/f'
is kept "$(ls b0/.glusterfs/unlink | wc -l)" 1
is content "$(cat <&3)" hello
exec 3<&-
soon bash -c '[ -z "$(ls b0/.glusterfs/unlink b1/.glusterfs/unlink b2/.glusterfs/unlink | grep -v :)" ]'
echo x > a/g; stat b/g > /dev/null; rm a/g
soon bash -c '[ -z "$(ls b0/.glusterfs/unlink | grep -v :)" ]'
"#,
    );
}

/// A mount that made a directory, or learned its names, says by itself what is not there; what another mount makes, moves or
/// removes there is seen all the same (what came at once, what went as soon as the bricks told), and so are the directory's figures.
#[test]
fn what_is_known_of_a_directory_is_never_stale() {
    story(
        3,
        &[],
        r#"
mkdir a/d b/e
for i in {1..20}; do echo $i > a/d/f$i; echo $i > a/e/f$i; no stat a/d/new$i; no stat a/e/new$i; done
for i in {1..20}; do
    echo $i > b/d/new$i; is made "$(cat a/d/new$i)" $i
    mkdir b/e/new$i; is made "$(stat -c %F a/e/new$i)" directory
    mv b/d/f$i b/e/g$i; is moved "$(cat a/e/g$i)" $i
    soon bash -c "! cat a/d/f$i"
    rm b/d/new$i; soon bash -c "! cat a/d/new$i"; echo again > a/d/new$i; is again "$(cat b/d/new$i)" again
done
no rmdir a/e; is links "$(stat -c %h a/e)" 22
touch -d 2001-02-03 b/d; soon bash -c '[ "$(stat -c %y a/d | cut -c-10)" = 2001-02-03 ]'
touch a/d/last; is time "$(stat -c %y a/d)" "$(stat -c %y b/d)"
chmod 700 b/d; soon bash -c '[ "$(stat -c %a a/d)" = 700 ]'
touch a/d/more; is mode "$(stat -c %a a/d)" 700
"#,
    );
}

/// What one mount did, the other shows when it is done: also what it knew from a brick that was lost meanwhile, and that told it nothing.
#[test]
fn two_mounts_see_the_same_also_when_a_brick_is_lost() {
    story(
        3,
        &[("cluster.heal-timeout", "1")],
        r#"
"$TERRARIUM" glusterfs --process-name glustershd --machine $HOST --volume-file $PWD/v.json & HEALER=$!
for i in {1..100}; do
    echo $i > a/new; mv a/new a/f; is replaced "$(cat b/f)" $i
    echo more >> b/f; is appended "$(stat -c %s a/f)" $(stat -c %s b/f)
    rm b/f; no stat a/f; echo x > b/f; is again "$(cat a/f)" x
done
healed() { [ -z "$(ls b*/.glusterfs/indices/xattrop | grep -v '^b\|^xattrop\|^$')" ]; }
for n in 0 1 2; do
    mkdir a/d$n; for i in {1..8}; do echo old > a/d$n/f$i; done
    mnt s; cat s/d$n/* > /dev/null
    end $n
    # The brick that was back last may not have been reached again yet.
    soon bash -c "echo > a/ready && cat s/d$n/f1"
    for i in {1..8}; do echo new > a/new; mv a/new a/d$n/f$i; is lost "$(cat s/d$n/f$i)" new; done
    umount s; brick $n; soon healed
done
"#,
    );
}

/// Names that are asked for one after the other are right, contents too, and what changes between two looks is seen.
#[test]
fn a_directory_that_is_walked_is_right() {
    story(
        3,
        &[],
        r#"
mkdir a/d; for i in {101..150}; do echo $i > a/d/f$i; done
mnt s
for i in {101..120}; do is read "$(cat s/d/f$i)" $i; done
for i in {121..130}; do rm a/d/f$i; echo other $i > a/d/f$i; is other "$(cat s/d/f$i)" "other $i"; done
for i in {131..150}; do is size "$(stat -c %s s/d/f$i)" 4; done
ln s/d/f140 s/d/h; is links "$(stat -c %h s/d/f140)" 2; rm s/d/h; is links "$(stat -c %h s/d/f140)" 1
mv s/d/f141 s/d/h; is moved "$(cat s/d/h)" 141; no stat s/d/f141
"#,
    );
}

/// Locks of processes hold within a mount, and end with their process.
#[test]
fn locks_hold_within_a_mount() {
    story(
        3,
        &[],
        r#"
echo x > a/l
exec 3<> a/l; flock -x 3
no flock -n a/l true
exec 3>&-
flock -n a/l true
"#,
    );
}

/// A file in split-brain is an error as soon as both bricks are back, also where it was written.
#[test]
fn split_brain_is_an_error_where_it_was_made() {
    story(
        2,
        &[("cluster.quorum-type", "none")],
        r#"
echo 0 > a/f
end 0; echo 1 > a/f; is alone "$(cat a/f)" 1
end 1; brick 0; soon bash -c 'echo 22 > a/f'; is other "$(cat a/f)" 22
brick 1
soon bash -c '! cat a/f'
no cat b/f
is why "$(cat a/f 2>&1 | grep -c 'Input/output error')" 1
"#,
    );
}

/// A brick that hangs is given up after `network.ping-timeout`, and is healed when it goes on.
#[test]
fn a_hung_brick_is_given_up_in_seconds() {
    story(
        3,
        &[
            ("network.ping-timeout", "2"),
            ("cluster.quorum-type", "auto"),
            ("cluster.heal-timeout", "1"),
        ],
        r#"
"$TERRARIUM" glusterfs --process-name glustershd --machine $HOST --volume-file $PWD/v.json & HEALER=$!
echo 1 > a/f
kill -STOP ${PID[2]}
start=$SECONDS; timeout 30 bash -c 'echo 2 > a/f'; [ $((SECONDS - start)) -lt 15 ] || { echo "took $((SECONDS - start)) s" >&2; exit 1; }
is stale "$(cat b2/f)" 1
kill -CONT ${PID[2]}
soon grep -q 2 b2/f
"#,
    );
}

/// One full disk does not stop the others: the write counts where there is room, and the full one catches up.
#[test]
fn a_full_disk_is_one_copy_less() {
    story(
        3,
        &[("cluster.quorum-type", "auto")],
        r#"
end 2; rm -rf b2; mkdir b2; mount -t tmpfs -o size=2m none b2; brick 2; sleep .3
dd if=/dev/urandom of=big bs=1M count=4 2>/dev/null
soon bash -c 'echo ready > a/r && [ -e b2/r ]'
cp big a/big && sync a/big; cmp big a/big
[ "$(ls b0/.glusterfs/indices/xattrop | grep -vc xattrop-)" -ge 1 ]
"#,
    );
}

/// Two mounts that append to one file never write over each other, whatever their kernels believe of its length.
#[test]
fn appends_of_two_mounts_are_all_there() {
    story(
        3,
        &[],
        r#"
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
"#,
    );
}

/// Directories can be made while a brick that does not have their names is away; it gets them when it is back.
#[test]
fn directories_are_made_without_a_brick() {
    spread_story(
        3,
        &[],
        r#"
ls a >/dev/null; end 1
for i in {1..12}; do mkdir a/d$i 2>/dev/null && made+=" d$i"; done
[ -n "$made" ]; set -- $made; chmod 700 a/$1; setfattr -n user.note -v x a/$1
for i in {1..9}; do echo $i > a/$1/f$i; done
is all "$(cat a/$1/f* | sort -n | wc -l)" 9
brick 1; soon bash -c "stat a/$1 >/dev/null && [ -d b1/$1 ]"
is mode "$(stat -c %a b1/$1)" 700
is note "$(getfattr -n user.note --only-values b1/$1)" x
is still "$(cat b/$1/f* | wc -l)" 9
chmod 755 a/$1; is evenly "$(stat -c %a b0/$1 b1/$1 b2/$1 | uniq)" 755
"#,
    );
}
