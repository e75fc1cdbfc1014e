//! What this machine allows, found out by doing it: each probe runs in a child of its own (`terrarium probe NAME`), for
//! some systems allow the unshare and refuse the mount.

use std::fs;
use std::path::Path;
use std::process::Command;

use nix::mount::{MsFlags, mount};
use nix::sched::CloneFlags;

use super::detached_tree::{READ_ONLY, Tree};
use super::{
    Error, Result, While, code_of, id_map, id_map::Ids, is_host_root, own_exe, private_root,
};

/// What can be probed, in the order in which one needs the other.
pub const PROBES: &[&str] = &["userns", "mounts", "pidns", "netns", "overlay", "fuse"];

/// What is likely to forbid user namespaces here, as `doctor-cause-…` tells it.
pub fn what_forbids() -> &'static str {
    let says =
        |path: &str, value: &str| fs::read_to_string(path).is_ok_and(|text| text.trim() == value);
    if says("/proc/sys/user/max_user_namespaces", "0") {
        "max" // Red Hat's old default, hardening guides
    } else if says("/proc/sys/kernel/unprivileged_userns_clone", "0") {
        "clone" // Debian, hardened kernels
    } else if says("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1") {
        "apparmor" // Ubuntu ≥ 23.10
    } else if fs::read_to_string("/proc/self/status")
        .is_ok_and(|status| status.contains("Seccomp:\t2"))
    {
        "seccomp" // most likely a container's
    } else {
        "refused"
    }
}

/// Runs one probe in a child; gives what it said.
pub fn in_child(name: &str) -> Result<String> {
    let output = Command::new(own_exe()?)
        .args(["probe", name])
        .output()
        .when(|| format!("probing {name}"))?;
    let said = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_string();
    let reason = || said(&output.stderr).trim_start_matches("terrarium probe: ").to_owned();
    if output.status.success() { Ok(said(&output.stdout)) } else { Err(Error::new(name, reason())) }
}

/// Why this machine refuses the namespaces that a world is made of; nothing if it does not.
pub fn namespaces_refused() -> Option<String> {
    ["userns", "mounts", "pidns", "netns"]
        .into_iter()
        .find_map(|name| in_child(name).err())
        .map(|e| e.reason)
}

/// Does one thing for real, in namespaces; gives the exit code. Why it fails is told on standard error.
pub fn run(name: &str) -> Result<u8> {
    let with_mounts = CloneFlags::CLONE_NEWNS;
    let (spaces, probe): (_, fn() -> Result<()>) = match name {
        "userns" => (with_mounts, userns),
        "mounts" => (with_mounts, mounts),
        "pidns" => (with_mounts | CloneFlags::CLONE_NEWPID, pidns),
        "netns" => (CloneFlags::CLONE_NEWNET, netns),
        "overlay" => (with_mounts, overlay),
        "fuse" => (with_mounts, fuse),
        _ => {
            return Err(Error::new(
                format!("probe {name}"),
                format!("there are {}", PROBES.join(" ")),
            ));
        }
    };
    let tried =
        || probe().inspect_err(|error| eprintln!("terrarium probe: {error}")).map_or(3, |()| 0);
    id_map::in_namespaces(
        spaces,
        Some(if is_host_root() { Ids::Nobodys } else { Ids::Outer }),
        tried,
    )
    .map(code_of)
}

/// Tells how many ids there are.
fn userns() -> Result<()> {
    let map = fs::read_to_string("/proc/self/uid_map").when(|| "reading the id map")?;
    let ids: u64 =
        map.lines().filter_map(|line| line.split_whitespace().nth(2)?.parse::<u64>().ok()).sum();
    println!("{ids}");
    Ok(())
}

/// A tmpfs on /tmp to try things on.
fn scratch() -> Result<&'static Path> {
    let scratch = Path::new("/tmp");
    let none = None::<&str>;
    mount(none, "/", none, MsFlags::MS_REC | MsFlags::MS_PRIVATE, none)
        .when(|| "making mounts private")?;
    mount(Some("tmpfs"), scratch, Some("tmpfs"), MsFlags::empty(), none)
        .when(|| "mounting a tmpfs")?;
    Ok(scratch)
}

fn mounts() -> Result<()> {
    let to = scratch()?.join("usr");
    Tree::take(Path::new("/usr"), READ_ONLY)?.put(&to)?;
    match fs::write(to.join("probe"), "") {
        Ok(()) => Err(Error::new("a read-only bind", "it can be written to")),
        Err(_) => Ok(()),
    }
}

fn pidns() -> Result<()> {
    let refused = |_| {
        Error::new(
            "mounting /proc in a pid namespace",
            "refused; parts of this /proc may be covered",
        )
    };
    private_root::mount_proc(Path::new("/proc")).map_err(refused)
}

fn netns() -> Result<()> {
    let runtime =
        tokio::runtime::Builder::new_current_thread().enable_all().build().when(|| "starting")?;
    runtime.block_on(super::network::bring_up())
}

fn overlay() -> Result<()> {
    let scratch = scratch()?;
    let [lower, upper, work, to] = ["lower", "upper", "work", "to"].map(|name| scratch.join(name));
    for dir in [&lower, &upper, &work, &to] {
        fs::create_dir(dir).when(|| format!("making {}", dir.display()))?;
    }
    let options = format!(
        "lowerdir={},upperdir={},workdir={}",
        lower.display(),
        upper.display(),
        work.display()
    );
    let options = if is_host_root() { options } else { options + ",userxattr" };
    mount(Some("overlay"), &to, Some("overlay"), MsFlags::empty(), Some(options.as_str()))
        .when(|| "mounting an overlay")
}

fn fuse() -> Result<()> {
    use std::os::fd::AsRawFd;
    let to = scratch()?.join("fuse");
    let device = fs::OpenOptions::new()
        .read(true)
        .write(true)
        .open("/dev/fuse")
        .when(|| "opening /dev/fuse")?;
    fs::create_dir(&to).when(|| "making a folder")?;
    let options = format!("fd={},rootmode=40000,user_id=0,group_id=0", device.as_raw_fd());
    mount(Some("probe"), &to, Some("fuse"), MsFlags::empty(), Some(options.as_str()))
        .when(|| "mounting FUSE")
}
