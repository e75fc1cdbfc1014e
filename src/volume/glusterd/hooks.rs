//! Runs the administrator's hook scripts before and after a volume changes, on each server.
//!
//! Hooks are the executable files whose names start with `S` in `hooks/1/COMMAND/pre` and
//! `hooks/1/COMMAND/post` of the store. They run in name order, with `--volname=gv0` and the other
//! arguments that GlusterFS passes. Their output and exit status are ignored.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use super::change::{Change, Op};

/// The time after which a hook is killed.
const TIMEOUT: Duration = Duration::from_secs(30);
/// The commands that have hooks.
const CHANGES: [&str; 8] =
    ["create", "start", "stop", "delete", "set", "reset", "add-brick", "remove-brick"];

pub(super) fn create_folders(state: &Path) -> std::io::Result<()> {
    for change in CHANGES {
        for when in ["pre", "post"] {
            fs::create_dir_all(state.join("hooks/1").join(change).join(when))?;
        }
    }
    Ok(())
}

/// Runs the hooks of a change. `when` is `pre` or `post`.
pub(super) async fn run(state: &Path, op: &Op, when: &str) {
    let change = op.change.name();
    for program in programs(&state.join("hooks/1").join(change).join(when)) {
        let mut command = tokio::process::Command::new(&program);
        command
            .args(arguments(state, op, change))
            .stdin(Stdio::null())
            .stdout(Stdio::null())
            .stderr(Stdio::null());
        command.kill_on_drop(true);
        let _ = tokio::time::timeout(TIMEOUT, command.status()).await;
    }
}

fn arguments(state: &Path, op: &Op, change: &str) -> Vec<String> {
    let mut all = vec![format!("--volname={}", op.volume)];
    match &op.change {
        Change::SetOptions(options) => {
            all.extend(options.iter().flat_map(|(k, v)| ["-o".to_owned(), format!("{k}={v}")]))
        }
        Change::Start | Change::AddBrick(_) | Change::AddReplicas { .. } => {
            all.extend(["--version=1".to_owned(), format!("--volume-op={change}")]);
            all.push(format!("--gd-workdir={}", state.display()));
        }
        _ => {}
    }
    all
}

fn programs(folder: &Path) -> Vec<PathBuf> {
    let runs = |path: &PathBuf| {
        let named = path.file_name().is_some_and(|name| name.as_encoded_bytes().starts_with(b"S"));
        named
            && fs::metadata(path).is_ok_and(|m| m.is_file() && m.permissions().mode() & 0o111 != 0)
    };
    let mut all: Vec<PathBuf> =
        fs::read_dir(folder).into_iter().flatten().flatten().map(|e| e.path()).collect();
    all.retain(runs);
    all.sort();
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hooks_are_executables_starting_with_s_in_name_order() {
        let dir = tempfile::tempdir().unwrap();
        create_folders(dir.path()).unwrap();
        let folder = dir.path().join("hooks/1/start/post");
        for (name, mode) in [("S20b", 0o755), ("S10a", 0o755), ("K30c", 0o755), ("S30d", 0o644)] {
            fs::write(folder.join(name), "").unwrap();
            fs::set_permissions(folder.join(name), fs::Permissions::from_mode(mode)).unwrap();
        }
        let found = programs(&folder);
        let names: Vec<_> = found.iter().filter_map(|p| p.file_name()?.to_str()).collect();
        assert_eq!(names, ["S10a", "S20b"]);
        let op = Op {
            volume: "gv0".into(),
            change: Change::SetOptions(vec![("a.b".into(), "c".into())]),
            force: false,
        };
        assert_eq!(arguments(dir.path(), &op, "set"), ["--volname=gv0", "-o", "a.b=c"]);
    }
}
