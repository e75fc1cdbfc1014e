//! Reports a test that cannot run on this machine.

use std::io::Write;

/// Prints `skipped: TEST: REASON`. It writes to standard error directly, because the test harness
/// hides the `eprintln!` output of tests that pass.
pub fn skip(reason: impl std::fmt::Display) {
    let thread = std::thread::current();
    let line = format!("skipped: {}: {reason}\n", thread.name().unwrap_or("test"));
    let _ = std::io::stderr().write_all(line.as_bytes());
}
