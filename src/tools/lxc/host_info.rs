//! `lxc-config` and `lxc-checkconfig`: LXC's settings, and the kernel features that it needs.

use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

use clap::Parser;

use super::common::parse;
use crate::container::runtime::cgroup::Cgroups;
use crate::container::runtime::store::{ContainerDir, DEFAULT_CONFIG_PATH, LXC_PATH};
use crate::tools::output::say;

/// The settings of lxc.system.conf(5), which are fixed here.
const SETTINGS: &[(&str, &str)] = &[
    ("lxc.default_config", DEFAULT_CONFIG_PATH),
    ("lxc.lxcpath", LXC_PATH),
    ("lxc.bdev.lvm.vg", "lxc"),
    ("lxc.bdev.lvm.thin_pool", "lxc"),
    ("lxc.bdev.zfs.root", "lxc"),
    ("lxc.bdev.rbd.rbdpool", "lxc"),
    ("lxc.cgroup.use", ""),
    ("lxc.cgroup.pattern", "lxc.payload.%n"),
];

/// Kernel features, each with a file that exists if the kernel has it.
const FEATURES: &[(&str, &str)] = &[
    ("Namespaces", "/proc/self/ns/mnt"),
    ("Utsname namespace", "/proc/self/ns/uts"),
    ("Ipc namespace", "/proc/self/ns/ipc"),
    ("Pid namespace", "/proc/self/ns/pid"),
    ("User namespace", "/proc/self/ns/user"),
    ("Network namespace", "/proc/self/ns/net"),
    ("Cgroup namespace", "/proc/self/ns/cgroup"),
    ("Multiple /dev/pts instances", "/dev/pts/ptmx"),
    ("FUSE (for aufs and glusterfs)", "/dev/fuse"),
];

#[derive(Parser, Debug)]
#[command(name = "lxc-config", about = "Print a system-wide setting of LXC")]
struct Config {
    /// List the names of all settings
    #[arg(short, long)]
    list: bool,
    /// Name of the setting
    #[arg(required_unless_present = "list")]
    item: Option<String>,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-checkconfig", about = "List the kernel features that containers can use")]
struct Checkconfig {}

/// `lxc-config`.
pub(super) fn config(args: &[OsString]) -> ExitCode {
    let Some(item) = parse::<Config>("lxc-config", args).item else {
        SETTINGS.iter().for_each(|(name, _)| say(&format!("{name}\n")));
        return ExitCode::SUCCESS;
    };
    let Some((_, value)) = SETTINGS.iter().find(|(name, _)| *name == item) else {
        eprintln!("Unknown configuration item: {item}");
        return ExitCode::FAILURE;
    };
    say(&format!("{value}\n"));
    ExitCode::SUCCESS
}

/// `lxc-checkconfig`. It examines the running kernel rather than the kernel's build configuration.
pub(super) fn checkconfig(args: &[OsString]) -> ExitCode {
    let Checkconfig {} = parse("lxc-checkconfig", args);
    let file_systems = std::fs::read_to_string("/proc/filesystems").unwrap_or_default();
    let features = FEATURES.iter().map(|(name, path)| (*name, Path::new(path).exists()));
    let others = [
        ("Overlay file system", file_systems.contains("\toverlay\n")),
        ("Cgroup limits", Cgroups::of(&ContainerDir::new("")).are_available()),
    ];
    for (name, is_present) in features.chain(others) {
        say(&format!("{name}: {}\n", if is_present { "enabled" } else { "missing" }));
    }
    ExitCode::SUCCESS
}
