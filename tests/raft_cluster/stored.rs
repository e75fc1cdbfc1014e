//! Opens the data folders that earlier releases wrote.
//!
//! Each fixture is the file of a one-node cluster that was killed with SIGKILL. The node ran
//! `SET old kept`, then `INCR n` 24,600 times, which causes a snapshot, and then one write of each
//! kind that its release had.

use std::fs;
use std::io::Read;
use std::path::Path;
use std::process::Command;

use crate::cluster::Cluster;
use crate::protocol::session;

fn fixture(path: &str) -> Vec<u8> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/compat/fixtures").join(path);
    let mut bytes = Vec::new();
    flate2::read::GzDecoder::new(fs::File::open(path).unwrap()).read_to_end(&mut bytes).unwrap();
    bytes
}

/// Returns a stopped one-node cluster whose data folder has these files.
fn cluster_with(files: &[(&str, &[u8])]) -> Cluster {
    let cluster = Cluster::new(1);
    fs::create_dir(cluster.data(0)).unwrap();
    for (name, bytes) in files {
        fs::write(cluster.data(0).join(name), bytes).unwrap();
    }
    cluster
}

/// Starts the node, runs the commands, and kills the node.
fn run(cluster: &mut Cluster, commands: &str) -> String {
    cluster.start_node(0);
    cluster.leader();
    let replies = session(cluster, 0, commands);
    cluster.kill(0);
    replies
}

#[test]
fn a_version_1_log_is_migrated_with_its_snapshot() {
    let original = fixture("9d4259f/raft.redb.gz");
    // The file `new` is left behind by a migration that is killed while writing.
    let mut cluster = cluster_with(&[("raft.redb", &original), ("new", b"RAFT-")]);
    let data = cluster.data(0);
    assert_eq!(cluster.saved_log(0)["snapshot"], 16_384);
    assert!(!data.join("raft.wal").exists(), "--show-log changes nothing");
    assert_eq!(
        run(&mut cluster, "MGET old a b c d e; DBSIZE; INCR n"),
        "*6 $4 kept $2 2x $1 3 $-1 $-1 $2 -7 :5 :24601"
    );
    assert!(fs::read(data.join("raft.redb.migrated")).unwrap() == original);
    assert!(!data.join("raft.redb").exists());
    assert_eq!(run(&mut cluster, "GET n"), "$5 24601");
}

#[test]
fn a_migration_that_was_killed_before_its_last_step_is_completed() {
    let mut cluster = cluster_with(&[("raft.redb", &fixture("9d4259f/raft.redb.gz"))]);
    let data = cluster.data(0);
    terrarium::raft::server::disk::Disk::open(&data, "n1").unwrap().0.close();
    fs::rename(data.join("raft.redb.migrated"), data.join("raft.redb")).unwrap();
    assert_eq!(run(&mut cluster, "GET n"), "$5 24600");
    assert!(data.join("raft.redb.migrated").exists());
}

/// Version 2 ignored `raft.redb`, so a folder can have both that file and `raft.wal`. The node uses
/// the file with the more recent history.
#[test]
fn a_version_2_log_opens_and_an_unrelated_version_1_log_is_kept() {
    let (v1, v2) = (fixture("9d4259f/raft.redb.gz"), fixture("c42274f1/raft.wal.gz"));
    let mut cluster = cluster_with(&[("raft.wal", &v2), ("raft.redb", &v1)]);
    assert_eq!(run(&mut cluster, "MGET old n a b"), "*4 $4 kept $5 24600 $2 1x $-1");
    assert!(fs::read(cluster.data(0).join("raft.wal")).unwrap().starts_with(b"RAFT-WAL\x03"));
    assert!(fs::read(cluster.data(0).join("raft.redb")).unwrap() == v1);
}

#[test]
fn newer_and_damaged_files_are_reported_and_left_unchanged() {
    let home = tempfile::tempdir().unwrap();
    let truncated = &fixture("9d4259f/raft.redb.gz")[..100_000];
    for (name, bytes, advice) in [
        ("raft.wal", &b"RAFT-WAL\x04\0\0\0\0\0\0\0data"[..], "format version 4"),
        ("raft.wal", b"RAFT-WAL\x03", "is damaged"),
        ("raft.redb", b"not a database", "is damaged"),
        ("raft.redb", truncated, "is damaged"),
    ] {
        let cluster = cluster_with(&[(name, bytes)]);
        let address = cluster.peer_address(0).ip().to_string();
        let mut node = Command::new(env!("CARGO_BIN_EXE_terrarium"));
        node.args(["node", "--name", "n1", "--bind", &address, "--data"]).arg(cluster.data(0));
        let output = node.env_clear().env("HOME", home.path()).output().unwrap();
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(error.contains(name) && error.contains(advice), "{error}");
        assert_eq!(output.status.code(), Some(5));
        assert!(fs::read(cluster.data(0).join(name)).unwrap() == bytes);
        assert_eq!(fs::read_dir(cluster.data(0)).unwrap().count(), 1);
    }
}
