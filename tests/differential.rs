//! Runs the same scripts in a world and on real GlusterFS and LXC, and compares the transcripts.
//!
//! The scripts are in `tests/differential/scripts`. Every line that differs must be listed in
//! `tests/differential/accepted.txt` and explained in `docs/real-differences.md`.
//!
//! - `DIFFERENTIAL=all` runs every script, and `DIFFERENTIAL=NAME,NAME` runs the named scripts.
//!   The default is [`QUICK`].
//! - `DIFFERENTIAL_RECORDINGS=DIR` saves the real transcripts in DIR, and reuses each one until its
//!   script changes.

#[path = "differential/accepted.rs"]
mod accepted;
mod common;
#[path = "differential/transcript.rs"]
mod transcript;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use common::skip::skip;
use common::{Home, Who, err, has_fuse, has_tools, out};

/// The scripts that run by default.
const QUICK: [&str; 3] = ["gluster-heal", "lxc-life-cycle", "lxc-copies"];
const DRIVER: &str = include_str!("differential/driver.sh");
const ACCEPTED: &str = include_str!("differential/accepted.txt");
/// The number of seconds after which either side is considered to hang.
const TIME_LIMIT: &str = "900";

fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/differential")
}

/// Returns the selected scripts whose names start with `prefix`.
fn selected(prefix: &str) -> Vec<String> {
    let files = fs::read_dir(folder().join("scripts")).unwrap();
    let stem = |path: PathBuf| path.file_stem().unwrap().to_str().unwrap().to_owned();
    let all: Vec<String> = files.map(|file| stem(file.unwrap().path())).collect();
    let mut names: Vec<String> = match std::env::var("DIFFERENTIAL").as_deref() {
        Ok("all") => all.clone(),
        Ok(names) => names.split(',').map(str::to_owned).collect(),
        Err(_) => QUICK.map(str::to_owned).into(),
    };
    for name in &names {
        assert!(all.contains(name), "DIFFERENTIAL: {name:?} is neither `all` nor one of {all:?}");
    }
    names.retain(|name| name.starts_with(prefix));
    names.sort();
    names
}

/// Returns true if this machine can run the release of `program` that the model follows. Otherwise
/// reports the test as skipped.
fn can_run(program: &str, release: &str) -> bool {
    if !terrarium::sandbox::is_host_root() {
        skip("real GlusterFS and LXC need root");
        return false;
    }
    if !has_tools(&[program, "busybox", "getfattr", "ip", "nsenter"]) || !has_fuse() {
        return false;
    }
    let mounts = fs::read_to_string("/proc/mounts").unwrap();
    if !mounts.contains(" cgroup2 rw") {
        skip("the real servers need a writable cgroup2 file system");
        return false;
    }
    let version = out(&Command::new(program).arg("--version").output().unwrap());
    let version = version.lines().next().unwrap_or_default();
    if !version.ends_with(release) {
        skip(format!("the model follows {program} {release}, but this machine has {version}"));
    }
    version.ends_with(release)
}

fn complete_transcript(side: &str, output: &Output) -> String {
    let text = out(output);
    assert!(text.ends_with("$ # end\n"), "{side} did not finish:\n{text}\n{}", err(output));
    text
}

fn in_world(script: &str) -> String {
    let home = Home::of(Who::Root);
    let args = ["run", "--", "timeout", TIME_LIMIT, "bash", "-c", DRIVER, "bash", script];
    complete_transcript("the world", &home.terrarium(args).output().unwrap())
}

/// Runs a command on new real servers, of which the first `daemons` run glusterd.
fn run_on_real_servers(daemons: u8, args: &[&str]) -> Output {
    let disks = tempfile::tempdir().unwrap();
    let mut command = Command::new("bash");
    command.arg(folder().join("real.sh")).arg(disks.path()).arg(daemons.to_string());
    command.args(["timeout", TIME_LIMIT]).args(args).stdin(Stdio::null()).output().unwrap()
}

fn real_transcript(name: &str, script: &str) -> String {
    let hash = xxhash_rust::xxh64::xxh64(format!("{DRIVER}{script}").as_bytes(), 0);
    let recordings = std::env::var_os("DIFFERENTIAL_RECORDINGS").map(PathBuf::from);
    let recording = recordings.map(|dir| dir.join(format!("{name}-{hash:016x}.txt")));
    if let Some(text) = recording.as_ref().and_then(|path| fs::read_to_string(path).ok()) {
        return text;
    }
    let daemons = if name.starts_with("gluster") { 4 } else { 0 };
    let output = run_on_real_servers(daemons, &["bash", "-c", DRIVER, "bash", script]);
    let text = complete_transcript("the real side", &output);
    if let Some(path) = recording {
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, &text).unwrap();
    }
    text
}

fn compare_scripts(prefix: &str) {
    let accepted = accepted::parse(ACCEPTED);
    let mut problems = String::new();
    for name in selected(prefix) {
        let script = fs::read_to_string(folder().join(format!("scripts/{name}.sh"))).unwrap();
        let (real, model) = std::thread::scope(|scope| {
            let model = scope.spawn(|| in_world(&script));
            (real_transcript(&name, &script), model.join().unwrap())
        });
        let differences = transcript::differences(&name, &real, &model);
        problems += &accepted::problems(&accepted, &name, &differences);
    }
    assert!(problems.is_empty(), "`-` is the real system and `+` is the model:\n\n{problems}");
}

#[test]
fn the_volume_behaves_like_real_glusterfs() {
    if can_run("glusterd", " 10.3") {
        compare_scripts("gluster-");
    }
}

#[test]
fn containers_behave_like_real_lxc() {
    if can_run("lxc-start", "5.0.2") && has_tools(&["rsync"]) {
        compare_scripts("lxc-");
    }
}

#[test]
fn the_exported_homework_runs_on_real_servers() {
    if std::env::var("DIFFERENTIAL").as_deref() != Ok("all") {
        return skip("set DIFFERENTIAL=all to run it");
    }
    if !(can_run("glusterd", " 10.3") && can_run("lxc-start", "5.0.2")) {
        return;
    }
    let script = out(&Home::of(Who::Root).terrarium(["export", "--real"]).output().unwrap());
    for servers in ["SERVERS=", "SERVERS=server1 server2 server3"] {
        let output =
            run_on_real_servers(3, &["env", servers, "TEMPLATE=busybox", "bash", "-c", &script]);
        assert!(output.status.success(), "{servers}:\n{}{}", out(&output), err(&output));
        assert!(out(&output).contains("success\nbefore\nduring\n"), "{}", out(&output));
    }
}

#[test]
fn every_accepted_difference_is_documented() {
    let page = include_str!("../docs/real-differences.md");
    for entry in accepted::parse(ACCEPTED) {
        let row = format!("\n| {} |", entry.topic);
        assert!(page.contains(&row), "docs/real-differences.md has no row {:?}", entry.topic);
    }
}

#[test]
fn only_listed_differences_are_accepted() {
    let list = accepted::parse("## Topic\n$ s: date…\n- Mon…\n+ Tue\n");
    let problems = |real: &str, model: &str| {
        accepted::problems(&list, "s", &transcript::differences("s", real, model))
    };
    assert_eq!(problems("$ date -u\n  Monday\n", "$ date -u\n  Tue\n"), "");
    assert_eq!(problems("$ date\n  Mon\n", "$ date\n  Tue\n[1]\n"), "$ s: date\n+ [1]\n\n");
    assert!(problems("$ ls\n  Mon\n", "$ ls\n  Tue\n").starts_with("$ s: ls\n- Mon\n+ Tue\n"));
    assert!(problems("$ date\n  Mon\n", "$ date\n  Mon\n").contains("no longer differs"));
}
