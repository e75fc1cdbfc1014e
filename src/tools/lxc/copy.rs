//! `lxc-copy`: another container like this one, with a full copy of its root filesystem. Source: lxc-copy(1).

use std::ffi::OsString;
use std::fs;
use std::path::Path;
use std::process::ExitCode;

use clap::Parser;

use super::{Which, fail, is_name, parse};
use crate::container::config::modern;
use crate::container::runtime::store::ContainerDir;
use crate::container::runtime::{Doing, Error, client, rootfs};

#[derive(Parser, Debug)]
#[command(
    name = "lxc-copy",
    about = "Copy a container",
    override_usage = "lxc-copy -n <NAME> -N <NEWNAME>"
)]
struct Args {
    #[command(flatten)]
    which: Which,
    /// The copy's name
    #[arg(short = 'N', long = "newname", value_name = "NEWNAME")]
    new: String,
}

/// `lxc-copy`.
pub fn copy(args: &[OsString]) -> ExitCode {
    let Args { which, new } = parse("lxc-copy", args);
    let (from, to) = (which.place(), ContainerDir::new(&new));
    let made = check(&from, &to).and_then(|()| make(&from, &to));
    made.map_or_else(|error| fail(&from, error), |()| ExitCode::SUCCESS)
}

fn check(from: &ContainerDir, to: &ContainerDir) -> Result<(), Error> {
    if !from.is_defined() {
        return Err(Error::said(format!(
            "Container is not defined ({} is not there)",
            from.config_path().display()
        )));
    }
    if !is_name(&to.name) {
        return Err(Error::said(format!("`{}` cannot be a container's name", to.name)));
    }
    if to.dir().exists() {
        return Err(Error::said(format!("{} exists already", to.dir().display())));
    }
    if client::is_running(from) {
        return Err(Error::said("it is running: stop it first"));
    }
    Ok(())
}

fn make(from: &ContainerDir, to: &ContainerDir) -> Result<(), Error> {
    let root = from.spec()?.rootfs;
    fs::create_dir_all(to.dir()).doing(|| format!("make {}", to.dir().display()))?;
    let rootfs = to.dir().join("rootfs");
    let made = rootfs::copy_tree(Path::new(&root), &rootfs)
        .doing(|| format!("copy {root} to {}", rootfs.display()));
    let made = made.and_then(|()| write_config(from, to, &format!("dir:{}", rootfs.display())));
    if made.is_err() {
        let _ = fs::remove_dir_all(to.dir());
    }
    made
}

/// The original's configuration with another root and another host name.
fn write_config(from: &ContainerDir, to: &ContainerDir, rootfs: &str) -> Result<(), Error> {
    let path = from.config_path();
    let text = fs::read_to_string(&path).doing(|| format!("read {}", path.display()))?;
    let new = renamed(&text, rootfs, &to.name);
    fs::write(to.config_path(), new).doing(|| format!("write {}", to.config_path().display()))
}

fn renamed(text: &str, rootfs: &str, hostname: &str) -> String {
    let line = |line: &str| {
        let key = line.split('=').next().map(|k| modern(k.trim())).unwrap_or_default();
        match key.as_str() {
            "lxc.rootfs.path" => format!("lxc.rootfs.path = {rootfs}\n"),
            "lxc.uts.name" => format!("lxc.uts.name = {hostname}\n"),
            _ => format!("{line}\n"),
        }
    };
    text.lines().map(line).collect()
}
