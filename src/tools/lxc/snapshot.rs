//! `lxc-snapshot`: saves and restores copies of a stopped container. See lxc-snapshot(1).
//!
//! A snapshot is the directory `NAME/snaps/snapN`. It holds the files `config`, `ts` (the time) and
//! optionally `comment`, and the directory `rootfs`. For a layered container, `rootfs` is a copy of
//! only the writable layer.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;

use super::common::{UnusedRcfile, Which, check_defined, finish, parse};
use super::copy::{self, Keep};
use crate::container::runtime::store::{self, ContainerDir};
use crate::container::runtime::{Doing, Error, client, rootfs};
use crate::container::spec::Spec;
use crate::container::wording::explain;
use crate::tools::output::say;
use crate::world::date;

#[derive(Parser, Debug)]
#[command(name = "lxc-snapshot", about = "Save, list or restore snapshots of a stopped container")]
struct Args {
    /// Store this file as the new snapshot's comment
    #[arg(short, long, value_name = "FILE")]
    comment: Option<PathBuf>,
    /// List the snapshots
    #[arg(short = 'L', long)]
    list: bool,
    /// List the snapshots with their comments
    #[arg(short = 'C', long)]
    showcomments: bool,
    /// Restore a snapshot, such as snap0
    #[arg(short, long, value_name = "SNAPSHOT")]
    restore: Option<String>,
    /// Restore it as a new container with this name
    #[arg(short = 'N', long, requires = "restore")]
    newname: Option<String>,
    /// Remove a snapshot, or ALL
    #[arg(short, long, value_name = "SNAPSHOT", conflicts_with = "restore")]
    destroy: Option<String>,
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    which: Which,
}

/// `lxc-snapshot`.
pub(super) fn snapshot(args: &[OsString]) -> ExitCode {
    let args: Args = parse("lxc-snapshot", &with_newname_option(args));
    let place = args.which.place();
    let result = check_defined(&place).and_then(|()| match (&args.restore, &args.destroy) {
        (Some(name), _) => restore(&place, name, args.newname.as_deref()),
        (_, Some(name)) => destroy(&place, name),
        _ if args.list || args.showcomments => {
            list(&place, args.showcomments);
            Ok(())
        }
        _ => take(&place, args.comment.as_deref()),
    });
    finish(&place, result)
}

/// Converts the older form `-n NAME -r SNAPSHOT NEWNAME`, which guides still use, to `-N NEWNAME`.
fn with_newname_option(args: &[OsString]) -> Vec<OsString> {
    match args {
        [n, _, r, _, _]
            if n == "-n" && r == "-r" && !args[4].as_encoded_bytes().starts_with(b"-") =>
        {
            [&args[..4], &["-N".into()], &args[4..]].concat()
        }
        _ => args.to_vec(),
    }
}

fn directory(place: &ContainerDir) -> PathBuf {
    place.dir().join("snaps")
}

/// Returns the names of a container's complete snapshots, in numerical order.
pub(super) fn names(place: &ContainerDir) -> Vec<String> {
    let snapshots = store::all(&directory(place)).unwrap_or_default();
    let mut names: Vec<String> = snapshots.into_iter().map(|snapshot| snapshot.name).collect();
    names.sort_by_key(String::len);
    names
}

fn find(place: &ContainerDir, name: &str) -> Result<ContainerDir, Error> {
    if names(place).iter().any(|known| known == name) {
        return Ok(ContainerDir::within(&directory(place), name));
    }
    Err(explain("container-no-snapshot", name).with("name", &place.name).into())
}

fn check_stopped(place: &ContainerDir) -> Result<(), Error> {
    if client::is_running(place) {
        return Err(explain("container-is-running", &place.name).into());
    }
    Ok(())
}

fn take(place: &ContainerDir, comment: Option<&Path>) -> Result<(), Error> {
    check_stopped(place)?;
    let root = place.spec()?.rootfs;
    if root.is_empty() {
        return Err(explain("container-no-rootfs", &place.name).into());
    }
    let number = (0..).find(|n| !directory(place).join(format!("snap{n}")).exists()).unwrap_or(0);
    let snapshot = ContainerDir::within(&directory(place), &format!("snap{number}"));
    copy::create_with(&snapshot, || {
        let dir = snapshot.dir();
        if let Some(path) = comment {
            fs::write(dir.join("comment"), store::read_text(path)?).at(&dir)?;
        }
        rootfs::copy_tree(Path::new(&root), Path::new(&snapshot.rootfs())).at(&root)?;
        fs::write(dir.join("ts"), timestamp(date::now() / 1_000_000)).at(&dir)?;
        // The config comes last, because it marks the snapshot as complete.
        snapshot.write_config(&store::read_text(&place.config_path())?)
    })
}

/// Formats seconds since 1970 as LXC does, in UTC: `2026:11:23 20:15:00`.
fn timestamp(seconds: u64) -> String {
    let (year, month, day) = date::civil(seconds / 86_400);
    let (hour, minute, second) = (seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
    format!("{year}:{month:02}:{day:02} {hour:02}:{minute:02}:{second:02}")
}

fn list(place: &ContainerDir, with_comments: bool) {
    let (names, dir) = (names(place), directory(place));
    if names.is_empty() {
        say("No snapshots\n");
    }
    for name in names {
        let read = |file| store::read_text(&dir.join(&name).join(file)).unwrap_or_default();
        let comment = if with_comments { read("comment") } else { String::new() };
        say(&format!("{name} ({}) {}\n{comment}", dir.display(), read("ts")));
    }
}

fn destroy(place: &ContainerDir, name: &str) -> Result<(), Error> {
    let dir = if name == "ALL" { directory(place) } else { find(place, name)?.dir() };
    if dir.exists() { fs::remove_dir_all(&dir).at(&dir) } else { Ok(()) }
}

fn restore(place: &ContainerDir, name: &str, new_name: Option<&str>) -> Result<(), Error> {
    let snapshot = find(place, name)?;
    let text = store::read_text(&snapshot.config_path())?;
    let saved = Spec { rootfs: snapshot.rootfs(), ..snapshot.spec()? };
    let Some(new_name) = new_name.filter(|new_name| *new_name != place.name) else {
        return restore_in_place(place, saved, &text);
    };
    let to = ContainerDir::within(&place.lxcpath, new_name);
    copy::check_unused(&to)?;
    copy::create_with(&to, || {
        copy::write_identity(place, &to, &copy::copy_root(&saved, &to)?, &text, Keep::default())
    })
}

/// Replaces the container's files. The old ones are removed only after the copy has succeeded.
fn restore_in_place(place: &ContainerDir, mut saved: Spec, text: &str) -> Result<(), Error> {
    check_stopped(place)?;
    rootfs::ensure_movable(place)?;
    let root = Some(place.spec()?.rootfs).filter(|root| !root.is_empty() && root != "/");
    let root = root.unwrap_or_else(|| place.rootfs());
    let [staged, replaced] = ["restoring", "replaced"].map(|suffix| format!("{root}.{suffix}"));
    let remove = |path: &String| drop(fs::remove_dir_all(path));
    remove(&staged);
    rootfs::copy_tree(Path::new(&saved.rootfs), Path::new(&staged))
        .inspect_err(|_| remove(&staged))
        .at(&staged)?;
    if Path::new(&root).exists() {
        remove(&replaced);
        fs::rename(&root, &replaced).inspect_err(|_| remove(&staged)).at(&root)?;
    }
    fs::rename(&staged, &root).at(&root)?;
    remove(&replaced);
    // The container may have been renamed since the snapshot was taken, so the saved config may
    // contain an old path.
    saved.layers.iter_mut().for_each(|layers| layers.upper.clone_from(&root));
    saved.rootfs = root;
    copy::write_identity(place, place, &saved, text, Keep { hostname: true, mac: true })
}

#[cfg(test)]
mod tests {
    use super::timestamp;

    #[test]
    fn timestamps_handle_leap_days_and_the_end_of_a_year() {
        assert_eq!(timestamp(0), "1970:01:01 00:00:00");
        assert_eq!(timestamp(951_782_400), "2000:02:29 00:00:00");
        assert_eq!(timestamp(1_767_225_599), "2025:12:31 23:59:59");
    }
}
