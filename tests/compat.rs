//! Tests that the commands, stored data and public Rust paths of earlier releases keep working.
//!
//! The tests compare ids, values, points and status, but not the wording of messages.

mod common;
#[rustfmt::skip]
#[path = "compat/paths.rs"]
mod paths;
#[path = "compat/stored.rs"]
mod stored;
#[path = "compat/surface.rs"]
mod surface;

use std::path::{Path, PathBuf};
use std::process::Command;

use common::{Home, Who, err, out};

fn source(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/compat").join(path)
}

/// Returns an ordinary user's home, with a copy of a release's fixtures in `~/fixtures`.
fn home_with_fixtures(release: &str) -> Home {
    let home = Home::of(Who::User);
    let mut copy = Command::new("cp");
    copy.arg("-r").arg(source("fixtures").join(release)).arg(home.path().join("fixtures"));
    succeed(&mut copy);
    succeed(Command::new("chmod").args(["-R", "a+rX"]).arg(home.path().join("fixtures")));
    home
}

/// Runs a command that must succeed, and returns its standard output.
fn succeed(command: &mut Command) -> String {
    let output = command.output().unwrap();
    assert!(output.status.success(), "{command:?}\n{}{}", out(&output), err(&output));
    out(&output)
}
