//! End-to-end tests of the `gluster` command, with real glusterd and brick processes on four
//! servers side by side.
//!
//! Each file `tests/gluster/*.txt` is a transcript: a line `$ SERVER COMMAND [<<< INPUT]`, then its
//! output. Standard error is marked with `! `, a non-zero exit code is the line `[CODE]`, a
//! trailing space is `␠`, and an empty line is `¶`. Values that change between runs are `<uuid>`
//! and `<pid>`, and the bricks are always in `/tmp/golden`.
//!
//! `BLESS=1 cargo test --test gluster_cli` rewrites the transcripts. Review the changes.

#[path = "common/as_root.rs"]
mod as_root;
#[path = "gluster/pool.rs"]
mod pool;
#[path = "common/skip.rs"]
mod skip;

use std::fmt::Write as _;
use std::path::Path;

use pool::Pool;

/// Runs every command of a transcript, and compares the output with the transcript.
fn replay(name: &str) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/gluster").join(name);
    let written = std::fs::read_to_string(&path).unwrap();
    let pool = Pool::new();
    let mut seen = String::new();
    for line in
        written.lines().filter(|l| l.starts_with("$ ") || l.starts_with('#') || l.is_empty())
    {
        let _ = writeln!(seen, "{line}");
        if let Some(command) = line.strip_prefix("$ ") {
            seen += &pool.say(command);
        }
    }
    let (seen, written) = (tidy(&seen), tidy(&written));
    if std::env::var_os("BLESS").is_some() {
        std::fs::write(&path, seen).unwrap();
    } else {
        assert!(seen == written, "{name}: got\n{seen}\nbut expected\n{written}\n{}", pool.logs());
    }
}

/// Normalises the blank lines between commands, which are only there for the reader.
fn tidy(text: &str) -> String {
    let mut out = String::new();
    for line in text.lines().filter(|l| !l.is_empty()) {
        let gap = if line.starts_with("$ ") || line.starts_with('#') { "\n" } else { "" };
        let after_comment = out.lines().last().is_some_and(|l| l.starts_with('#'));
        let _ = writeln!(out, "{}{line}", if after_comment { "" } else { gap });
    }
    out.trim_start().to_owned()
}

/// Replays a transcript that mounts a volume. Outside a world, that needs root and FUSE.
fn replay_with_mount(name: &str) {
    let has_fuse = std::fs::OpenOptions::new().write(true).open("/dev/fuse").is_ok();
    if terrarium::sandbox::is_host_root() && has_fuse {
        replay(name);
    } else {
        skip::skip("mounting a volume outside a world needs root and /dev/fuse");
    }
}

#[test]
fn peers_join_and_leave_the_pool() {
    replay("peers.txt");
}

#[test]
fn volumes_are_created_started_stopped_and_deleted() {
    replay("volume.txt");
}

#[test]
fn options_are_set_read_reset_and_validated() {
    replay("options.txt");
}

#[test]
fn bricks_are_added_removed_replaced_and_reset() {
    replay("bricks.txt");
}

#[test]
fn bricks_report_their_internals() {
    replay("admin.txt");
}

#[test]
fn glusterd_enforces_server_quorum_and_runs_hooks() {
    replay("supervision.txt");
}

#[test]
fn usage_errors_and_prompts_match_glusterfs() {
    replay("words.txt");
}

#[test]
fn a_brick_that_was_down_is_healed() {
    replay_with_mount("heal.txt");
}

#[test]
fn split_brain_is_listed_and_resolved() {
    replay_with_mount("split_brain.txt");
}

#[test]
fn files_move_when_bricks_are_added_and_removed() {
    replay_with_mount("rebalance.txt");
}

#[test]
fn a_scrub_finds_a_corrupt_copy() {
    replay_with_mount("scrub.txt");
}
