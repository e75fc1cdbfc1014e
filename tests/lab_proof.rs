//! Runs `terrarium lab test`, which tests each lab in its own world.

use std::fs::Permissions;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::process::{Command, Stdio};

use terrarium::lab::Course;

/// The number of labs that are tested at the same time.
const WORKERS: usize = 6;

/// Tests one lab, which must pass, and returns the result of each case.
fn prove(lab: &std::ffi::OsStr) -> Vec<serde_json::Value> {
    let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
    let out = command.args(["lab", "test", "--json"]).arg(lab).output().unwrap();
    let text = String::from_utf8_lossy(&out.stdout);
    let proofs: Vec<serde_json::Value> =
        text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect();
    let failed: Vec<_> = proofs.iter().filter(|proof| !proof["failed"].is_null()).collect();
    let errors = String::from_utf8_lossy(&out.stderr);
    assert!(
        failed.is_empty() && !proofs.is_empty() && out.status.success(),
        "{lab:?}: {failed:#?}\n{errors}"
    );
    proofs
}

/// Every step fails at first, passes when solved, and recognises each listed mistake.
#[test]
fn every_lab_is_proved_by_machine() {
    let course = Course::built_in();
    assert_eq!(course.broken, [""; 0]);
    let mut labs: Vec<_> = course.labs.iter().filter(|lab| !lab.is_real_only).collect();
    // The workers take labs from the end. Starting the longest labs first shortens the whole run.
    labs.sort_by_key(|lab| lab.steps.iter().map(|step| 2 + step.mistakes.len()).sum::<usize>());
    let labs = std::sync::Mutex::new(labs);
    // A lab spends most of its time waiting for elections and heals, so several run at once.
    let next = || labs.lock().unwrap().pop();
    let proofs: Vec<serde_json::Value> = std::thread::scope(|scope| {
        let worker =
            || std::iter::from_fn(next).flat_map(|lab| prove(lab.id.as_ref())).collect::<Vec<_>>();
        let workers = [(); WORKERS].map(|()| scope.spawn(worker));
        workers.into_iter().flat_map(|worker| worker.join().unwrap()).collect()
    });
    let solved = |lab: &str| {
        proofs.iter().filter(|proof| proof["lab"] == lab && proof["case"] == "solve").count()
    };
    assert_eq!((solved("raft-election-replication"), solved("raft-partition-safety")), (10, 5));
    // Every variant of every challenge has a second solution.
    for proof in proofs.iter().filter(|it| it["lab"].as_str().unwrap().ends_with("-challenges")) {
        let case = proof["case"].as_str().unwrap();
        let Some(variant) = case.strip_prefix("untouched") else { continue };
        let is_second = |other: &serde_json::Value| {
            (&other["lab"], &other["step"]) == (&proof["lab"], &proof["step"])
                && other["case"] == format!("solve-2{variant}")
        };
        assert!(proofs.iter().any(is_second), "{proof}");
    }
}

/// A simulated student passes the first step on a small screen in Chinese.
#[test]
fn a_person_does_the_first_step() {
    let args = "lab test raft-election --as-person --step meet --size 80x24 --lang zh-CN";
    let out = Command::new(env!("CARGO_BIN_EXE_terrarium")).args(args.split(' ')).output().unwrap();
    let said = String::from_utf8_lossy(&out.stdout);
    assert!(
        out.status.success() && said.contains("/meet person: ok"),
        "{said}{}",
        String::from_utf8_lossy(&out.stderr)
    );
}

/// A recorded draft uses selectors instead of node names, omits failed commands, and passes its own
/// test.
#[test]
fn a_recorded_step_is_a_lab() {
    // Root may only run in a directory that other users cannot access.
    let closed =
        || tempfile::Builder::new().permissions(Permissions::from_mode(0o700)).tempdir().unwrap();
    let (closed, home) = (closed(), closed());
    let folder = closed.path().join("work");
    std::fs::create_dir(&folder).unwrap();
    let terrarium = |args: &str, typed: &str| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
        command
            .args(args.split(' '))
            .current_dir(&folder)
            .env("LC_ALL", "C.UTF-8")
            .env("HOME", home.path());
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        child.stdin.take().unwrap().write_all(typed.as_bytes()).unwrap();
        let out = child.wait_with_output().unwrap();
        assert!(
            out.status.success(),
            "{}{}",
            String::from_utf8_lossy(&out.stdout),
            String::from_utf8_lossy(&out.stderr)
        );
    };
    terrarium(
        "lab record mine --nodes 3",
        "lab kill n9\nredis-cli -h n1 SET tea 5\nlab kill n1\nexit\n",
    );
    let lab = std::fs::read_to_string(folder.join("mine/lab.yaml")).unwrap();
    assert!(
        lab.contains("SET tea 5")
            && lab.contains("is: down")
            && !lab.contains("n9")
            && !lab.contains("n1"),
        "{lab}"
    );
    terrarium("lab test mine", "");
}
