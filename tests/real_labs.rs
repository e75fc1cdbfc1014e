//! Runs labs on real GlusterFS with `--real`. These tests need root and `glusterfs-server`.

#[path = "common/skip.rs"]
mod skip;

use std::path::Path;
use std::process::{Command, Output};

use serde_json::Value;

fn terrarium(words: &str) -> Output {
    let state = tempfile::tempdir().unwrap();
    let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
    command.args(words.split(' ')).env("XDG_STATE_HOME", state.path()).env("LC_ALL", "C");
    command.output().unwrap()
}

/// Runs `lab test --real` and returns its cases, or `None` if this computer cannot run it.
fn prove(words: &str) -> Option<Vec<Value>> {
    if !nix::unistd::geteuid().is_root() || !Path::new("/usr/sbin/glusterd").exists() {
        skip::skip("needs root and glusterfs-server");
        return None;
    }
    let output = terrarium(&format!("lab test --real --json {words}"));
    let [printed, errors] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert!(output.status.success(), "{printed}{errors}");
    Some(printed.lines().map(|line| serde_json::from_str(line).unwrap()).collect())
}

/// Tests the whole lab. It takes several minutes, so CI runs it beside the other tests.
#[test]
#[ignore = "takes minutes; run with --ignored"]
fn the_fault_tolerance_lab_passes_on_real_glusterfs() {
    let Some(cases) = prove("glusterfs-fault-tolerance") else { return };
    assert_eq!(cases.iter().filter(|case| case["case"] == "solve").count(), 8);
}

/// This step needs the `lab` relay, a reset, the bricks' attributes and an inferred heal event.
#[test]
fn a_real_brick_is_killed_and_healed() {
    let Some(cases) = prove("glusterfs-fault-tolerance --step heal") else { return };
    let names: Vec<_> = cases.iter().map(|case| case["case"].as_str().unwrap()).collect();
    assert_eq!(names, ["untouched", "copied-by-hand", "deleted", "solve"]);
}

#[test]
fn a_step_that_needs_slow_motion_is_skipped() {
    let Some(cases) = prove("how-glusterfs-works --step path") else { return };
    assert_eq!(cases.len(), 1);
    assert!(cases[0]["skipped"].as_str().unwrap().contains("slow motion"), "{cases:?}");
}

#[test]
fn a_lab_without_a_real_counterpart_is_refused() {
    let output = terrarium("lab test --real union-file-system");
    let error = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(2));
    assert!(error.contains("union-file-system cannot run on real machines"), "{error}");
}
