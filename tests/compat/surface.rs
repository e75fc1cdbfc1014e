//! Checks that each release's commands still work, using shell scripts of named checks.

use std::fs;

use crate::common::{err, has_fuse, has_tools, out};
use crate::{home_with_fixtures, source};

/// Runs the checks in `RELEASE/SECTION.sh` as an ordinary user. The section `cli` runs on the host,
/// and every other section in a new world.
fn check(release: &str, section: &str) {
    let needs_fuse = section != "raft";
    if !has_tools(&["bash", "jq", "busybox", "flock", "tar"]) || (needs_fuse && !has_fuse()) {
        return;
    }
    let home = home_with_fixtures(release);
    let checks = fs::read_to_string(source(&format!("{release}/{section}.sh"))).unwrap();
    let script = fs::read_to_string(source("checks.sh")).unwrap() + &checks;
    let mut command = match section {
        "cli" => home.command("bash"),
        "raft" => home.terrarium(["run", "--nodes", "3", "--seed", "1", "--", "bash"]),
        _ => home.terrarium(["run", "--seed", "1", "--", "bash"]),
    };
    // Run the script from a file, so that its text does not appear in the command lines that the
    // checks search.
    fs::write(home.work().join("check.sh"), script).unwrap();
    command.arg("check.sh").env("T", home.terrarium([""]).get_program());
    let output = command.env("F", home.path().join("fixtures")).output().unwrap();
    let results = out(&output);
    let (passed, failed): (Vec<_>, Vec<_>) =
        results.lines().partition(|line| line.starts_with("ok "));
    let expected = checks.lines().filter(|line| line.starts_with("ck ")).count();
    assert_eq!(passed.len(), expected, "\n{}\n{}", failed.join("\n"), err(&output));
}

macro_rules! release {
    ($module:ident, $release:literal) => {
        release!($module, $release: cli raft union volume container);
    };
    ($module:ident, $release:literal: $($section:ident)*) => {
        mod $module {
            $(#[test]
            fn $section() {
                super::check($release, stringify!($section));
            })*
        }
    };
}

release!(version_2, "c42274f1");
release!(version_1, "9d4259f");
