//! Tests the data path without FUSE: a client writes to brick processes over TCP, bricks are
//! killed, and their directories are inspected.

#[path = "common/as_root.rs"]
mod as_root;
#[path = "common/bricks.rs"]
mod bricks;

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

use bytes::Bytes;
use terrarium::volume::brick::posix::{Store, mark_for_heal};
use terrarium::volume::client::heal_info::heal_info;
use terrarium::volume::client::session::{Options, Session};
use terrarium::volume::client::volfile_server::Source;
use terrarium::volume::client::{admin, heal, scrub};
use terrarium::volume::definition::Volume;
use terrarium::volume::gfid::Gfid;
use terrarium::volume::rpc::Node;
use terrarium::volume::rpc::admin::{Metric, Query, Report};
use terrarium::volume::xattr::Time;
use terrarium::world::Reporter;

/// The brick processes of one volume, and a client.
struct World {
    dir: tempfile::TempDir,
    volume: Volume,
    bricks: Vec<Option<Child>>,
    session: Arc<Session>,
}

impl World {
    fn new(replica: usize, count: usize) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let volume = bricks::volume(dir.path(), replica, count, &[]);
        std::fs::write(dir.path().join("vol.json"), serde_json::to_string(&volume).unwrap())
            .unwrap();
        let source = Source::File(dir.path().join("vol.json"));
        let options = Options {
            source,
            process: "fuse".into(),
            machine: "laptop".into(),
            name: "laptop".into(),
        };
        let session =
            Session::start(volume.clone(), options, Reporter::silent("test"), |_, _| {}).unwrap();
        let mut world = Self { dir, volume, bricks: (0..count).map(|_| None).collect(), session };
        (0..count).for_each(|slot| world.start(slot));
        world.session.files.prepare().unwrap();
        world
    }

    fn disk(&self, slot: usize) -> PathBuf {
        self.volume.bricks[slot].path.clone().into()
    }

    fn start(&mut self, slot: usize) {
        let brick = &self.volume.bricks[slot];
        std::fs::create_dir_all(&brick.path).unwrap();
        let file = self.dir.path().join("vol.json");
        let child = Command::new(env!("CARGO_BIN_EXE_terrarium"))
            .args(["glusterfsd", "-s", &brick.host, "--brick-name", &brick.path, "--brick-port"])
            .args([brick.port.to_string().as_str(), "--volume-file", file.to_str().unwrap()])
            .env("TERRARIUM_KEEPER", "/nonexistent")
            .stderr(Stdio::inherit())
            .spawn();
        self.bricks[slot] = Some(child.unwrap());
        let graph = self.session.files.graph();
        let set = &graph.sets[slot / self.volume.replica];
        self.until("the brick is connected", || set.wire.up().has(slot % self.volume.replica));
    }

    fn kill(&mut self, slot: usize) {
        let mut child = self.bricks[slot].take().unwrap();
        child.kill().unwrap();
        child.wait().unwrap();
    }

    fn until(&self, what: &str, mut holds: impl FnMut() -> bool) {
        let deadline = Instant::now() + Duration::from_secs(60);
        while !holds() {
            assert!(Instant::now() < deadline, "timed out waiting until {what}");
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    fn make(&self, dir: Gfid, name: &str, mode: u32) -> Gfid {
        let (gfid, time) = (Gfid::random(), Time { sec: 1, nsec: 0 });
        let node = Node {
            gfid,
            mode,
            uid: 0,
            gid: 0,
            rdev: 0,
            target: Bytes::new(),
            time,
            xattrs: vec![],
        };
        self.session.files.make(dir, &Bytes::copy_from_slice(name.as_bytes()), node).unwrap();
        gfid
    }

    fn write(&self, gfid: Gfid, text: &str) {
        self.session.files.write(gfid, 0, &Bytes::copy_from_slice(text.as_bytes())).unwrap();
        self.session.files.sync(gfid, false).unwrap();
    }
}

impl Drop for World {
    fn drop(&mut self) {
        self.session.end();
        for mut child in self.bricks.iter_mut().filter_map(Option::take) {
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

fn read(path: &Path) -> String {
    std::fs::read_to_string(path).unwrap_or_default()
}

const FILE: u32 = libc::S_IFREG | 0o644;

/// The expected placement was observed on a GlusterFS volume with four bricks.
#[test]
fn names_land_where_glusterfs_puts_them() {
    let world = World::new(1, 4);
    let placed = [
        ("a", 0),
        ("hello.c", 0),
        ("README.md", 1),
        ("日本.txt", 1),
        ("hello", 2),
        ("file1", 2),
        (".bashrc", 3),
    ];
    for (name, slot) in placed {
        world.make(Gfid::ROOT, name, FILE);
        let holders: Vec<usize> = (0..4).filter(|s| world.disk(*s).join(name).exists()).collect();
        assert_eq!(holders, [slot], "{name}");
    }
}

/// `heal info` lists the missed changes, and after healing all bricks are equal.
#[test]
fn a_brick_that_was_down_is_healed() {
    let mut world = World::new(3, 3);
    let dir = world.make(Gfid::ROOT, "d", libc::S_IFDIR | 0o755);
    let old = world.make(dir, "old", FILE);
    world.write(old, "before");
    world.kill(2);
    world.write(old, "after!");
    let new = world.make(dir, "new", FILE);
    world.write(new, "only on two");
    assert_eq!(read(&world.disk(2).join("d/old")), "before");
    let source = Source::File(world.dir.path().join("vol.json"));
    let info = heal_info(&world.volume, &source, "laptop").unwrap();
    let names: Vec<String> = info[0].entries.as_ref().unwrap().iter().map(|w| w.name()).collect();
    for name in ["/d", "/d/old", "/d/new"] {
        assert!(names.contains(&name.to_string()), "{name} is not among {names:?}");
    }
    assert_eq!(info[2].entries, None, "a killed brick is not connected");
    world.start(2);
    let set = world.session.files.graph().sets[0].clone();
    world.until("everything is healed", || {
        [dir, old, new].iter().for_each(|gfid| drop(heal::inode(&set, *gfid, None)));
        let info = heal_info(&world.volume, &source, "laptop").unwrap();
        info.iter().all(|brick| brick.entries.as_ref().is_some_and(Vec::is_empty))
    });
    for slot in 0..3 {
        assert_eq!(read(&world.disk(slot).join("d/old")), "after!", "brick {slot}");
        assert_eq!(read(&world.disk(slot).join("d/new")), "only on two", "brick {slot}");
    }
}

#[test]
fn without_quorum_all_operations_fail_with_enotconn() {
    let mut world = World::new(3, 3);
    let file = world.make(Gfid::ROOT, "f", FILE);
    world.write(file, "x");
    world.kill(0);
    world.kill(1);
    let files = &world.session.files;
    world.until("the loss is noticed", || files.stat(file).is_err());
    assert_eq!(files.stat(file).map(drop), Err(libc::ENOTCONN));
    assert_eq!(files.read(file, 0, 1).map(drop), Err(libc::ENOTCONN));
    assert_eq!(files.write(file, 0, &Bytes::from_static(b"y")).map(drop), Err(libc::ENOTCONN));
}

/// A write must be refused if all reachable replicas are stale, even if they form a quorum.
/// Otherwise the stale replicas would blame the good replica, which already blames them, and the
/// file would be in split-brain.
#[test]
fn a_quorum_of_stale_replicas_refuses_writes() {
    let mut world = World::new(3, 3);
    let file = world.make(Gfid::ROOT, "f", FILE);
    world.write(file, "all three");
    world.kill(0);
    world.write(file, "not on 0!");
    world.start(0);
    world.kill(1);
    world.write(file, "2 has all");
    world.kill(2);
    world.start(1);
    let write = || world.session.files.write(file, 0, &Bytes::from_static(b"on 0 and 1"));
    assert!(write().is_err(), "0 missed a write, and so did 1");
    world.start(2);
    let set = world.session.files.graph().sets[0].clone();
    world.until("everything is healed", || {
        heal::inode(&set, file, None).is_ok() && read(&world.disk(1).join("f")) == "2 has all"
    });
    assert_eq!(read(&world.disk(0).join("f")), "2 has all");
}

/// If a replica missed the replacement of a file, a later rename moves the old file on that
/// replica. The replica must be marked as having missed the rename too, so that self-heal repairs
/// both names.
#[test]
fn renaming_a_stale_entry_is_healed() {
    let mut world = World::new(3, 3);
    let (old, new) = (world.make(Gfid::ROOT, "name", FILE), world.make(Gfid::ROOT, "new", FILE));
    let to = world.make(Gfid::ROOT, "to", libc::S_IFDIR | 0o755);
    world.write(old, "old");
    world.write(new, "new");
    let name = |text: &'static str| Bytes::from_static(text.as_bytes());
    let session = world.session.clone();
    let rename = |from: (Gfid, &'static str), to: (Gfid, &'static str)| {
        session.files.rename((from.0, &name(from.1)), (to.0, &name(to.1)), false).unwrap();
    };
    world.kill(0);
    rename((Gfid::ROOT, "new"), (Gfid::ROOT, "name"));
    world.start(0);
    rename((Gfid::ROOT, "name"), (to, "moved"));
    let set = world.session.files.graph().sets[0].clone();
    world.until("everything is healed", || {
        [Gfid::ROOT, to, new].iter().for_each(|gfid| drop(heal::inode(&set, *gfid, None)));
        (0..3).all(|slot| read(&world.disk(slot).join("to/moved")) == "new")
    });
    assert!(
        (0..3).all(|slot| !world.disk(slot).join("name").exists()
            && !world.disk(slot).join("new").exists())
    );
}

#[test]
fn a_replica_without_a_gfid_gets_the_gfid_of_the_others() {
    let world = World::new(3, 3);
    let file = world.make(Gfid::ROOT, "f", FILE);
    world.write(file, "the same");
    let own = world.disk(1).join("f");
    std::fs::remove_file(&own).unwrap();
    std::fs::remove_file(world.disk(1).join(file.handle())).unwrap();
    std::fs::write(&own, "the same").unwrap();
    let set = world.session.files.graph().sets[0].clone();
    let name = Bytes::from_static(b"f");
    let found = set.ask_name(set.shape.all(), Gfid::ROOT, &name);
    assert!(found.iter().all(|copy| copy.as_ref().is_ok_and(|c| c.gfid == file)), "{found:?}");
    assert!(world.disk(1).join(file.handle()).exists());
}

/// Replaces a brick with an empty directory, as `replace-brick` does.
#[test]
fn an_empty_replacement_is_never_read_and_gets_everything() {
    let mut world = World::new(3, 3);
    let dir = world.make(Gfid::ROOT, "d", libc::S_IFDIR | 0o755);
    let file = world.make(dir, "f", FILE);
    world.write(file, "data");
    world.kill(0);
    std::fs::rename(world.disk(0), world.dir.path().join("old")).unwrap();
    std::fs::create_dir(world.disk(0)).unwrap();
    mark_for_heal(&world.disk(0), "gv0-client-0").unwrap();
    world.start(0);
    let files = &world.session.files;
    assert_eq!(files.readdir(Gfid::ROOT, false).unwrap().len(), 1);
    assert_eq!(files.read(file, 0, 9).unwrap(), "data");
    heal::inode(&files.graph().sets[0], Gfid::ROOT, None).unwrap();
    assert_eq!(read(&world.disk(0).join("d/f")), "data");
    world.until("the lease is granted again", || files.may_cache());
}

#[test]
fn a_scrub_finds_a_corrupt_replica_and_a_heal_repairs_it() {
    let world = World::new(3, 3);
    let (good, bad) = (world.make(Gfid::ROOT, "good", FILE), world.make(Gfid::ROOT, "bad", FILE));
    [good, bad].iter().for_each(|gfid| world.write(*gfid, "original"));
    std::fs::write(world.disk(1).join("bad"), "ORIGINAL").unwrap();
    let source = Source::File(world.dir.path().join("vol.json"));
    let outcome = scrub::run(&world.volume, &source, &world.volume.bricks[0].host).unwrap();
    let corrupt: Vec<_> =
        outcome.corrupt.iter().map(|c| (c.brick.as_str(), c.path.as_str())).collect();
    assert_eq!(corrupt, [(world.volume.bricks[1].path.as_str(), "/bad")]);
    heal::inode(&world.session.files.graph().sets[0], bad, None).unwrap();
    assert_eq!(read(&world.disk(1).join("bad")), "original");
}

#[test]
fn bricks_report_their_profile_and_busiest_files() {
    let mut world = World::new(2, 2);
    let (busy, quiet) =
        (world.make(Gfid::ROOT, "busy", FILE), world.make(Gfid::ROOT, "quiet", FILE));
    [busy, quiet, busy].iter().for_each(|gfid| world.write(*gfid, "12345"));
    world.kill(1);
    let source = Source::File(world.dir.path().join("vol.json"));
    let ask = |query| admin::query(&world.volume, &source, "laptop", &query).unwrap();
    let [Ok(Report::Profile(profile)), Err(libc::ENOTCONN)] =
        &ask(Query::Profile { peek: false })[..]
    else {
        panic!("expected a profile from the first brick only");
    };
    assert_eq!(profile.cumulative.bytes_written, 15);
    let Ok(Report::Top(top)) = &ask(Query::Top { metric: Metric::Write, count: 1 })[0] else {
        panic!("expected a ranking");
    };
    assert_eq!((top.files.len(), top.files[0].0, top.files[0].1.as_str()), (1, 2, "/busy"));
}

#[test]
fn an_older_brick_is_upgraded_and_a_newer_one_is_refused() {
    use std::os::unix::fs::PermissionsExt;
    let dir = tempfile::tempdir().unwrap();
    let (private, id) = (dir.path().join(".glusterfs"), Gfid([7; 16]));
    let format = private.join("format");
    Store::open(dir.path(), id).unwrap();
    std::fs::remove_file(&format).unwrap();
    // A record of version 1: the root had one unfinished data change.
    let mut record = [0; 128];
    (record[0], record[16], record[20]) = (1, 1, 1);
    std::fs::write(private.join("under-way"), record).unwrap();
    std::fs::set_permissions(&private, std::fs::Permissions::from_mode(0o600)).unwrap();
    assert_eq!(Store::open(dir.path(), id).unwrap().index(true).unwrap(), [Gfid::ROOT]);
    assert_eq!(private.metadata().unwrap().permissions().mode() & 0o777, 0o700);
    assert_eq!((read(&format).as_str(), private.join("under-way").exists()), ("3\n", false));
    for unknown in ["4\n", "nonsense"] {
        std::fs::write(&format, unknown).unwrap();
        let error = Store::open(dir.path(), id).unwrap_err().to_string();
        assert!(error.contains(".glusterfs/format"), "{error}");
        assert_eq!(read(&format), unknown);
    }
}
