//! Connects `terrarium raft` to the lab `raft-your-own-node`: the host folder that holds the
//! student's code, and the files from which the lab's checks read the results.

use std::fs::DirBuilder;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use crate::own_node::stage::Stage;
use crate::sandbox::working_folder::WorkingFolder;
use crate::sandbox::{Result, While};
use crate::tools::lab::is_inside;

const LAB: &str = "raft-your-own-node";
/// The environment variable that replaces the default folder, `~/raft-node`.
pub(in crate::cli) const FOLDER: &str = "TERRARIUM_NODE_FOLDER";
/// The folder in a world that has one file for each tested stage.
const RESULTS: &str = "/tmp/raft-test";

/// Calls `open` to open a lab's world, passing the host folder that the world may write to. Only
/// the lab for the student's own node has such a folder: its code must survive a reset of the
/// world, and be reachable with the student's editor. The caller must keep the returned folder
/// until the world has ended.
pub(in crate::cli) fn with_code_folder<T>(
    lab: &str,
    open: impl FnOnce(Option<PathBuf>) -> Result<T>,
) -> Result<(T, Option<WorkingFolder>)> {
    let default = || Some(std::env::home_dir()?.join("raft-node"));
    let path = std::env::var_os(FOLDER).map(PathBuf::from).or_else(default);
    let Some(path) = path.filter(|_| lab == LAB) else { return Ok((open(None)?, None)) };
    let created = DirBuilder::new().recursive(true).mode(0o700).create(&path);
    created.when(|| format!("creating {}", path.display()))?;
    let before = std::env::current_dir();
    let folder = WorkingFolder::enter(&path, false).map_err(|why| why.error(&path));
    let opened = folder.and_then(|folder| Ok((open(Some(folder.path.clone()))?, Some(folder))));
    // Relative paths, such as that of TERRARIUM_LABS, must keep their meaning.
    let _ = before.and_then(std::env::set_current_dir);
    opened
}

/// Returns the file that holds the result of a stage.
fn result_file(stage: Stage) -> PathBuf {
    Path::new(RESULTS).join(serde_json::json!(stage).as_str().unwrap_or_default())
}

/// Forgets the results of the stages that are about to be tested, so that an earlier success does
/// not count for code that now fails before it reaches the stage.
pub(super) fn forget(only: Option<Stage>) {
    if is_inside() {
        let _ = match only {
            Some(stage) => std::fs::remove_file(result_file(stage)),
            None => std::fs::remove_dir_all(RESULTS),
        };
    }
}

/// Records the result of a stage, if this process runs in a world.
pub(super) fn record(stage: Stage, result: &str) {
    if is_inside() {
        let file = result_file(stage);
        let written = std::fs::create_dir_all(RESULTS).and_then(|()| std::fs::write(&file, result));
        written.unwrap_or_else(|error| eprintln!("{}: {error}", file.display()));
    }
}
