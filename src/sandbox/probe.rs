//! Finds out what the host allows by trying each operation. Each probe runs in its own child
//! process (`terrarium probe NAME`), because some systems allow creating a namespace but refuse to
//! mount in it.

use std::fs;
use std::path::Path;
use std::process::Command;

use nix::mount::{MsFlags, mount};
use nix::sched::CloneFlags;

use super::detached_tree::{READ_ONLY, Tree};
use super::{
    Error, Result, While, code_of, id_map, id_map::Ids, is_host_root, own_exe, private_root,
};

/// The probes, ordered so that each depends only on earlier ones.
pub const PROBES: &[&str] = &["userns", "mounts", "pidns", "netns", "overlay", "fuse"];

/// Returns the likely reason why namespaces are refused, as the suffix of a `doctor-cause-…`
/// message.
pub fn what_forbids() -> &'static str {
    likely_cause(|path| fs::read_to_string(path).ok(), "")
}

/// Like [`what_forbids`], but also considers the error of the probe that failed.
pub(crate) fn cause_of(reason: &str) -> &'static str {
    likely_cause(|path| fs::read_to_string(path).ok(), reason)
}

fn likely_cause(read: impl Fn(&str) -> Option<String>, reason: &str) -> &'static str {
    let is = |path: &str, value: &str| read(path).is_some_and(|text| text.trim() == value);
    let failed_with = |codes: [&str; 2]| codes.iter().any(|code| reason.contains(code));
    let is_filtered =
        read("/proc/self/status").is_some_and(|status| status.contains("Seccomp:\t2"));
    let in_container = ["/.dockerenv", "/run/.containerenv"].into_iter().any(|p| read(p).is_some());
    // Ubuntu 23.10 and later allow the namespace, but deny mounting in it with EACCES.
    let has_apparmor = is("/sys/module/apparmor/parameters/enabled", "Y");
    let is_confined = is("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1")
        || (has_apparmor && failed_with(["EACCES", "os error 13"]));
    if failed_with(["EAGAIN", "os error 11"]) {
        "processes"
    } else if is("/proc/sys/user/max_user_namespaces", "0") {
        "max" // Red Hat's old default, and hardening guides
    } else if is("/proc/sys/kernel/unprivileged_userns_clone", "0") {
        "clone" // Debian and hardened kernels
    } else if is_confined && !in_container {
        "apparmor"
    } else if is_filtered || in_container {
        "seccomp"
    } else {
        "refused"
    }
}

/// Returns true if the kernel has mount_setattr(2), the newest call that a world needs.
pub(crate) fn has_mount_setattr() -> bool {
    // SAFETY: the arguments are invalid, so the call fails without using any of them.
    let result = unsafe { libc::syscall(libc::SYS_mount_setattr, -1, 0, 0, 0, 0) };
    nix::errno::Errno::result(result) != Err(nix::errno::Errno::ENOSYS)
}

/// Runs one probe in a child process and returns its output.
pub fn in_child(name: &str) -> Result<String> {
    let output = Command::new(own_exe()?)
        .args(["probe", name])
        .output()
        .when(|| format!("probing {name}"))?;
    let said = |bytes: &[u8]| String::from_utf8_lossy(bytes).trim().to_string();
    let reason = || said(&output.stderr).trim_start_matches("terrarium probe: ").to_owned();
    if output.status.success() { Ok(said(&output.stdout)) } else { Err(Error::new(name, reason())) }
}

/// Returns why the host refuses the namespaces that a world needs, or `None` if it allows them.
pub fn namespaces_refused() -> Option<String> {
    ["userns", "mounts", "pidns", "netns"]
        .into_iter()
        .find_map(|name| in_child(name).err())
        .map(|e| e.reason)
}

/// Runs one probe in new namespaces. Returns the exit code, and prints any failure on standard
/// error.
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
                format!("the probes are {}", PROBES.join(" ")),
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

/// Prints the number of mapped user ids.
fn userns() -> Result<()> {
    let map = fs::read_to_string("/proc/self/uid_map").when(|| "reading the id map")?;
    let ids: u64 =
        map.lines().filter_map(|line| line.split_whitespace().nth(2)?.parse::<u64>().ok()).sum();
    println!("{ids}");
    Ok(())
}

/// Mounts a scratch tmpfs on /tmp.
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
    private_root::mount_proc(Path::new("/proc"))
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

#[cfg(test)]
mod tests {
    use super::likely_cause;

    #[test]
    fn a_denied_mount_is_attributed_to_the_right_mechanism() {
        let ubuntu = ("/proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1\n");
        let apparmor = ("/sys/module/apparmor/parameters/enabled", "Y\n");
        let denied = "making mounts private: EACCES: Permission denied";
        for (files, reason, cause) in [
            (&[ubuntu, apparmor][..], denied, "apparmor"),
            (&[apparmor], denied, "apparmor"),
            (&[apparmor], "mounting a tmpfs: ENODEV", "refused"),
            (&[ubuntu, apparmor, ("/.dockerenv", "")], denied, "seccomp"),
            (&[], denied, "refused"),
        ] {
            let read = |path: &str| files.iter().find(|f| f.0 == path).map(|f| f.1.to_owned());
            assert_eq!(likely_cause(read, reason), cause, "{files:?}");
        }
    }
}
