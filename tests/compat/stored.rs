//! The files that release c42274f1 stored.

use std::fs;
use std::io::Write;

use serde_json::Value;
use terrarium::world::moment;

use crate::common::{Home, has_fuse, has_tools};
use crate::{home_with_fixtures, source, succeed};

/// Returns a home whose state folder is the one that c42274f1 saved.
fn restored_home() -> Option<Home> {
    let home = has_tools(&["tar"]).then(|| home_with_fixtures("c42274f1"))?;
    succeed(home.command("mkdir").arg(home.state()));
    let mut unpack = home.command("tar");
    unpack.args(["--xattrs", "--xattrs-include=user.*", "--delay-directory-restore", "-xpzf"]);
    succeed(unpack.arg("../fixtures/state.tar.gz").arg("-C").arg(home.state()));
    Some(home)
}

fn grade(home: &Home, file: &str) -> Value {
    let json = succeed(&mut home.terrarium(["grade", "--course", "compat-2026", file]));
    serde_json::from_str(&json).unwrap()
}

/// Asserts that `new` has every field of `old` with the same value, except for wording.
fn assert_extends(new: &Value, old: &Value, path: &str) {
    const WORDING: [&str; 5] = ["title", "file", "why", "ask", "truth"];
    match (new, old) {
        (_, Value::Object(fields)) => {
            for (name, old) in fields.iter().filter(|(name, _)| !WORDING.contains(&name.as_str())) {
                let new = new.get(name).unwrap_or_else(|| panic!("{path}.{name} is missing"));
                assert_extends(new, old, &format!("{path}.{name}"));
            }
        }
        (Value::Array(new), Value::Array(old)) => {
            assert_eq!(new.len(), old.len(), "{path}");
            for (index, (new, old)) in new.iter().zip(old).enumerate() {
                assert_extends(new, old, &format!("{path}[{index}]"));
            }
        }
        _ => assert_eq!(new, old, "{path}"),
    }
}

fn old_grade() -> Value {
    serde_json::from_slice(&fs::read(source("fixtures/c42274f1/20260001.grade.json")).unwrap())
        .unwrap()
}

#[test]
fn identity_and_progress_open_and_earn_the_same_points() {
    let Some(home) = restored_home() else { return };
    let student = succeed(&mut home.terrarium(["course"]));
    assert!(student.contains("Dov Fixture") && student.contains("20260001"), "{student}");
    let labs = succeed(&mut home.terrarium(["lab", "list"]));
    for (lab, done) in [("raft-election-replication", "1/10"), ("glusterfs-fault-tolerance", "3/8")]
    {
        assert!(labs.lines().any(|line| line.starts_with(lab) && line.contains(done)), "{labs}");
    }
    succeed(&mut home.terrarium(["submit", "--yes", "--out", "new.html"]));
    let new = grade(&home, "new.html");
    assert_eq!(new["points"], 40.0);
    assert_extends(&new["steps"], &old_grade()["steps"], "steps");
    for file in fs::read_dir(home.state().join("terrarium/progress")).unwrap() {
        assert!(!file.unwrap().file_name().to_string_lossy().contains("damaged"));
    }
}

#[test]
fn a_saved_raft_cluster_keeps_its_data() {
    let Some(home) = restored_home() else { return };
    let script = "lab speed 1; lab thaw; lab client n1 GET fixture; lab client n1 GET counter";
    let run = ["run", "--world", "lab-raft-election-replication", "--", "sh", "-ec", script];
    assert_eq!(succeed(&mut home.terrarium(run)), "raft-data\n1\n");
}

#[test]
fn a_saved_volume_keeps_its_pool_files_and_mount() {
    let Some(home) = restored_home().filter(|_| has_fuse()) else { return };
    let script = "gluster volume list; gluster pool list | grep -c Connected
        cat /mnt/gv0/map /mnt/gv0/dir/fixture.txt
        gluster volume heal gv0 info | grep -c 'Number of entries: 0'";
    let run = ["run", "--world", "lab-glusterfs-fault-tolerance", "--", "sh", "-ec", script];
    assert_eq!(succeed(&mut home.terrarium(run)), "gv0\n3\n233\nvolume-data\n3\n");
}

#[test]
fn a_submission_gets_the_same_grade_and_renders() {
    let home = home_with_fixtures("c42274f1");
    assert_extends(&grade(&home, "../fixtures/20260001.html"), &old_grade(), "grade");
    succeed(&mut home.terrarium(["report", "../fixtures/20260001.html", "--out", "r.html"]));
    for file in ["r.html", "r.md"] {
        assert!(fs::read_to_string(home.work().join(file)).unwrap().contains("Dov Fixture"));
    }
}

#[test]
fn a_moment_file_opens_whole() {
    let moment = moment::read(&source("fixtures/c42274f1/raft.moment")).unwrap();
    assert!(moment.whole);
    let mut world = moment.start;
    moment.events.iter().for_each(|event| world.apply(event));
    let (name, leader) = world.raft.leader().unwrap();
    assert_eq!((name.as_str(), leader.term, leader.commit), ("n3", 2, leader.last()));
}

#[test]
fn a_moment_file_from_a_newer_release_is_refused() {
    let file = tempfile::NamedTempFile::new().unwrap();
    let mut gzip = flate2::write::GzEncoder::new(file.as_file(), flate2::Compression::fast());
    gzip.write_all(b"{\"snapshot\":{},\"format\":99}\n").unwrap();
    gzip.finish().unwrap();
    let error = moment::read(file.path()).err().unwrap().to_string();
    assert!(error.contains("99"), "{error}");
}

#[test]
fn a_lab_from_the_old_template_passes() {
    let home = home_with_fixtures("c42274f1");
    for verb in ["lint", "test"] {
        succeed(&mut home.terrarium(["lab", verb, "../fixtures/mine"]));
    }
}
