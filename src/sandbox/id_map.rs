//! The user and group ID maps of a world's user namespaces. See user_namespaces(7).
//!
//! Inside, the student is UID 0. If the host has `newuidmap` and an entry in /etc/subuid, IDs 1 to
//! 65535 are mapped too, so that files can have different owners. Otherwise there is only one ID. A
//! map with several IDs must be written from outside the namespace, so the parent writes it while
//! the child waits.
//!
//! The host's root is mapped to an unused range of IDs ([`NOBODYS`]). If it were mapped to itself,
//! the world could do everything for which the kernel checks only that the UID is 0, such as
//! writing to `/proc/sys`.

use std::fs::{self, File};
use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use nix::errno::Errno;
use nix::fcntl::OFlag;
use nix::libc;
use nix::sched::CloneFlags;
use nix::sys::prctl::set_pdeathsig;
use nix::sys::signal::{Signal, kill};
use nix::unistd::{
    Gid, Pid, Uid, getegid, geteuid, getuid, pipe2, read, setgroups, setresgid, setresuid, sleep,
    write,
};

use super::{Error, Result, While, code_of};

/// The number of IDs that are mapped when subordinate IDs are available.
pub(super) const RANGE: u32 = 65536;

/// The host ID of the world's root user when the host's root opens the world. It is the first of
/// 65536 unused IDs.
///
/// SSSD assigns IDs up to 2000200000, and systemd gives containers IDs up to 1879048191. FreeIPA's
/// subordinate IDs start at 2147483648.
pub const NOBODYS: u32 = 2_100_000_000;
/// The ID that temporarily owns a pinned working folder (see `working_folder`). The folder's
/// ID-mapped mount includes this ID, but the world's user namespace does not.
pub(super) const PINNED_OWNER: u32 = NOBODYS + RANGE;

/// How the ids of a new user namespace are mapped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ids {
    /// ID 0 is the caller. Higher IDs are the caller's subordinate IDs, if any (see newuidmap(1)).
    Outer,
    /// All IDs of the parent namespace are mapped to themselves.
    Same,
    /// The range that starts at [`NOBODYS`], for the host's root. The process switches to ID 0.
    Nobodys,
    /// Like `Nobodys`, plus the owner of a pinned working folder. For idmapped mounts only.
    Mounts,
}

/// Runs `body` in a child process, in the new namespaces that `spaces` selects. If `ids` is given,
/// the child also gets a new user namespace.
///
/// The caller must be single-threaded. The child is killed when the caller exits.
pub fn in_namespaces(
    spaces: CloneFlags,
    ids: Option<Ids>,
    body: impl FnOnce() -> u8,
) -> Result<Pid> {
    let (wait, go) = pipe2(OFlag::O_CLOEXEC).when(|| "creating a pipe")?;
    let spaces = if ids.is_some() { spaces | CloneFlags::CLONE_NEWUSER } else { spaces };
    // SAFETY: a fork(2) with namespaces; no other thread can hold a lock that the child needs.
    let child = unsafe {
        libc::syscall(libc::SYS_clone, i64::from(spaces.bits() | libc::SIGCHLD), 0, 0, 0, 0)
    };
    let child = Errno::result(child).when(|| "creating namespaces (see `terrarium doctor`)")?;
    if child == 0 {
        drop(go); // otherwise the read would hang if the parent has already died
        let may_go = set_pdeathsig(Signal::SIGKILL).is_ok() && read(&wait, &mut [0]) == Ok(1);
        let is_ready = may_go && (ids != Some(Ids::Nobodys) || become_root().is_ok());
        // SAFETY: exits without running this program's exit handlers.
        unsafe { libc::_exit(if is_ready { body() } else { 5 }.into()) }
    }
    let child = Pid::from_raw(i32::try_from(child).unwrap_or(-1));
    ids.map_or(Ok(()), |ids| map(child, ids)).when(|| "mapping the world's ids")?;
    write(&go, &[1]).when(|| "waking the world")?;
    Ok(child)
}

/// Switches this process, whose IDs are not mapped, to root of its user namespace.
pub fn become_root() -> Result<()> {
    let becoming = || "becoming root of the world";
    let (uid, gid) = (Uid::from_raw(0), Gid::from_raw(0));
    setgroups(&[]).when(becoming)?;
    setresgid(gid, gid, gid).when(becoming)?;
    setresuid(uid, uid, uid).when(becoming)?;
    set_pdeathsig(Signal::SIGKILL).when(becoming) // changing IDs has cleared it
}

/// Returns a user namespace that maps the [`NOBODYS`] range. On a mount that is ID-mapped through
/// this namespace, files owned by the host's root appear to be owned by the world's root.
pub fn nobodys() -> Result<OwnedFd> {
    // The child only has to stay alive until its namespace has been opened. It is killed long
    // before the sleep ends.
    let child = in_namespaces(CloneFlags::empty(), Some(Ids::Mounts), || u8::from(sleep(60) == 0))?;
    let namespace = File::open(format!("/proc/{child}/ns/user"));
    let _ = kill(child, Signal::SIGKILL);
    code_of(child);
    namespace.map(OwnedFd::from).when(|| "creating a user namespace")
}

/// Makes the world's root ([`NOBODYS`]) the owner of files that this process creates from now on.
/// The process keeps its capabilities.
pub fn make_for_nobody() -> Result<()> {
    // The capability sets come in two 32-bit halves. In each half, the first word is the effective
    // set and the second is the permitted set (capget(2), version 3).
    let (mut header, mut halves) = ([0x2008_0522_u32, 0], [[0_u32; 3]; 2]);
    // SAFETY: the arguments are plain numbers, or pointers to live values of the sizes that version
    // 3 requires.
    let done = unsafe {
        libc::setfsgid(NOBODYS);
        libc::setfsuid(NOBODYS);
        libc::syscall(libc::SYS_capget, header.as_mut_ptr(), halves.as_mut_ptr());
        halves.iter_mut().for_each(|half| half[0] = half[1]);
        libc::syscall(libc::SYS_capset, header.as_mut_ptr(), halves.as_ptr())
    };
    Errno::result(done).when(|| "switching the file owner to the world").map(drop)
}

/// Maps the ids of process `pid`'s new namespace, from outside.
fn map(pid: Pid, ids: Ids) -> io::Result<()> {
    let write = |name: &str, text: String| fs::write(format!("/proc/{pid}/{name}"), text);
    match ids {
        Ids::Outer => by_mappers(pid).or_else(|_| {
            write("uid_map", format!("0 {} 1", geteuid()))?;
            write("setgroups", "deny".into())?;
            write("gid_map", format!("0 {} 1", getegid()))
        }),
        Ids::Same => ["uid_map", "gid_map"].into_iter().try_for_each(|name| {
            let parent = fs::read_to_string(format!("/proc/self/{name}"))?;
            let lines = parent.lines().filter_map(|line| {
                let mut fields = line.split_whitespace();
                let (first, _, count) = (fields.next()?, fields.next()?, fields.next()?);
                Some(format!("{first} {first} {count}\n"))
            });
            write(name, lines.collect())
        }),
        Ids::Nobodys => ["uid_map", "gid_map"]
            .into_iter()
            .try_for_each(|name| write(name, format!("0 {NOBODYS} {RANGE}\n"))),
        Ids::Mounts => ["uid_map", "gid_map"].into_iter().try_for_each(|name| {
            write(name, format!("0 {NOBODYS} {RANGE}\n{PINNED_OWNER} {PINNED_OWNER} 1\n"))
        }),
    }
}

/// Maps the caller and its subordinate IDs, which requires the host's set-user-ID helpers.
fn by_mappers(pid: Pid) -> io::Result<()> {
    let uids = mapper(pid, "newuidmap", "/etc/subuid", geteuid().as_raw())?;
    let gids = mapper(pid, "newgidmap", "/etc/subgid", getegid().as_raw())?;
    // Run both helpers concurrently to save time.
    let mut run = [uids, gids].map(|mut mapper| mapper.spawn()).into_iter();
    let mapped =
        run.all(|run| run.and_then(|mut run| run.wait()).is_ok_and(|status| status.success()));
    if mapped { Ok(()) } else { Err(io::ErrorKind::PermissionDenied.into()) }
}

/// Returns a newuidmap(1) or newgidmap(1) command. The command maps ID 0 to the `own` argument, and
/// maps IDs 1 and higher to the caller's subordinate IDs.
fn mapper(pid: Pid, tool: &str, table: &str, own: u32) -> io::Result<Command> {
    let (start, count) = subordinate(table).ok_or(io::ErrorKind::NotFound)?;
    let mut command = Command::new(tool);
    command
        .arg(pid.to_string())
        .args([0, own, 1, 1, start, count.min(RANGE - 1)].map(|id| id.to_string()));
    command.stderr(Stdio::null());
    Ok(command)
}

/// Returns the start and length of the caller's first range in a subuid(5) file.
fn subordinate(table: &str) -> Option<(u32, u32)> {
    let user = nix::unistd::User::from_uid(getuid()).ok()??;
    let number = user.uid.to_string();
    fs::read_to_string(table).ok()?.lines().find_map(|line| {
        let mut fields = line.split(':');
        let owner = fields.next()?;
        let range = (fields.next()?.parse().ok()?, fields.next()?.parse().ok()?);
        (owner == user.name || owner == number).then_some(range)
    })
}

/// Returns true if an entry of `dir` belongs to one of the caller's subordinate IDs.
///
/// That happens when a command in a world, such as `tar x`, gives a file to a user other than root.
/// The caller cannot use or remove such a file outside the world.
pub fn is_given_away(dir: &Path) -> bool {
    let found =
        fs::read_dir(dir).into_iter().flatten().filter_map(|entry| entry.ok()?.metadata().ok());
    let mut others =
        found.map(|found| found.uid()).filter(|uid| *uid != getuid().as_raw()).peekable();
    let Some((first, count)) = others.peek().and_then(|_| subordinate("/etc/subuid")) else {
        return false;
    };
    others.any(|uid| (first..first.saturating_add(count)).contains(&uid))
}

/// Returns the first subordinate ID above all ranges that are already assigned.
pub fn first_free() -> u32 {
    let end = |line: &str| {
        let mut numbers = line.split(':').skip(1).map(str::parse::<u32>);
        numbers.next()?.ok()?.checked_add(numbers.next()?.ok()?)
    };
    let tables =
        ["/etc/subuid", "/etc/subgid"].map(|table| fs::read_to_string(table).unwrap_or_default());
    tables.iter().flat_map(|table| table.lines()).filter_map(end).max().unwrap_or(0).max(100_000)
}

/// Removes `dir` recursively, using a user namespace if some files belong to subordinate IDs.
pub fn remove_as_owner(dir: &Path) -> Result<()> {
    match remove_tree(dir) {
        Err(e) if e.kind() != io::ErrorKind::NotFound => remove_in_namespace(dir),
        _ => Ok(()),
    }
}

/// Removes `dir` from a child process that owns the mapped ids.
fn remove_in_namespace(dir: &Path) -> Result<()> {
    let exe = super::own_exe()?;
    let status =
        Command::new(exe).arg("remove-world").arg(dir).status().when(|| "starting the remover")?;
    if status.success() {
        Ok(())
    } else {
        Err(Error::new(format!("removing {}", dir.display()), status))
    }
}

/// Runs the hidden subcommand `remove-world`, which removes `dir` as the owner of the mapped IDs.
/// Returns its exit code.
pub fn remove_world(dir: &Path) -> Result<u8> {
    let ids = (!super::is_host_root()).then_some(Ids::Outer);
    in_namespaces(CloneFlags::empty(), ids, || u8::from(remove_tree(dir).is_err())).map(code_of)
}

/// Removes a tree of any depth.
///
/// Recursion would need one more descriptor, or a longer path, for each level. Instead, the
/// subdirectories of each directory are moved to the top before that directory is removed.
pub fn remove_tree(top: &Path) -> io::Result<()> {
    let mut number = 0_u64;
    loop {
        let folders = remove_files(top)?;
        if folders.is_empty() {
            return fs::remove_dir(top);
        }
        for folder in folders {
            for inner in
                remove_files(&folder)?.into_iter().filter(|inner| fs::remove_dir(inner).is_err())
            {
                // Overlayfs leaves directories with mode 0, which cannot be read or moved.
                let _ = fs::set_permissions(&inner, fs::Permissions::from_mode(0o700));
                let free = std::iter::repeat_with(|| {
                    number += 1;
                    top.join(format!("{number}~"))
                });
                let mut free = free.filter(|path| path.symlink_metadata().is_err());
                fs::rename(inner, free.next().unwrap_or_default())?;
            }
            fs::remove_dir(folder)?;
        }
    }
}

/// Removes all entries of `dir` that are not directories, and returns the directories.
fn remove_files(dir: &Path) -> io::Result<Vec<PathBuf>> {
    let mut folders = Vec::new();
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        if entry.file_type()?.is_dir() {
            folders.push(entry.path());
        } else {
            fs::remove_file(entry.path())?;
        }
    }
    Ok(folders)
}

#[cfg(test)]
mod tests {
    /// The tree is deeper than both the maximum path length and the descriptor limit.
    #[test]
    fn a_very_deep_tree_is_removed() {
        let home = tempfile::tempdir().unwrap();
        let top = home.path().join("top");
        for depth in 0..3000 {
            let deeper = home.path().join("deeper");
            std::fs::create_dir(&deeper).unwrap();
            std::fs::write(deeper.join("1~"), "").unwrap();
            if depth > 0 {
                std::fs::rename(&top, deeper.join("inner")).unwrap();
            }
            std::fs::rename(deeper, &top).unwrap();
        }
        super::remove_tree(&top).unwrap();
        assert!(!top.exists());
    }
}
