//! Who inside is whom outside: the maps of a user namespace (user_namespaces(7)).
//!
//! Inside, the student is uid 0. With `newuidmap` and an entry in /etc/subuid the ids 1…65535 are mapped too, so that
//! files of several owners can exist; otherwise there is the one id. A map with more than one id may only be written
//! from outside the namespace: by the parent of its first process, which waits for that.
//!
//! The machine's root is mapped to ids that nobody has ([`NOBODYS`]). Were it mapped to itself, all that the machine leaves to its
//! root by his number alone (`/proc/sys`, for one) would be open inside.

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

/// How many ids are mapped where subordinate ids are to be had.
const RANGE: u32 = 65536;

/// The first of [`RANGE`] ids that nobody on a machine has: root in a world that the machine's root opened. SSSD gives accounts ids up to
/// 2000200000, systemd containers up to 1879048191; from 2147483648 on they are subordinate ids of FreeIPA.
pub const NOBODYS: u32 = 2_100_000_000;
/// The owner of a pinned working folder. The folder's mount maps this id, but the world does not.
pub(super) const PINNED_OWNER: u32 = NOBODYS + RANGE;

/// How the ids of a new user namespace are mapped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Ids {
    /// 0 is the caller; 1… are its subordinate ids where it has some (asks newuidmap(1)).
    Outer,
    /// The same ids as in the parent namespace, as many as it has.
    Same,
    /// [`NOBODYS`]; the process becomes root among them. For the machine's root.
    Nobodys,
    /// Like `Nobodys`, plus the owner of a pinned working folder. For idmapped mounts only.
    Mounts,
}

/// Runs `body` in a child of this process, which has one thread: in the new namespaces `spaces`, and with `ids` in a user namespace of
/// those. The child dies with this process.
pub fn in_namespaces(
    spaces: CloneFlags,
    ids: Option<Ids>,
    body: impl FnOnce() -> u8,
) -> Result<Pid> {
    let (wait, go) = pipe2(OFlag::O_CLOEXEC).when(|| "making a pipe")?;
    let spaces = if ids.is_some() { spaces | CloneFlags::CLONE_NEWUSER } else { spaces };
    // SAFETY: a fork(2) with namespaces; no other thread can hold a lock that the child needs.
    let child = unsafe {
        libc::syscall(libc::SYS_clone, i64::from(spaces.bits() | libc::SIGCHLD), 0, 0, 0, 0)
    };
    let child = Errno::result(child).when(|| "making namespaces (see `terrarium doctor`)")?;
    if child == 0 {
        drop(go); // or it would wait for ever for a parent that died before it could ask to die with it
        let may_go = set_pdeathsig(Signal::SIGKILL).is_ok() && read(&wait, &mut [0]) == Ok(1);
        let is_ready = may_go && (ids != Some(Ids::Nobodys) || become_root().is_ok());
        // SAFETY: it ends without running this program's exit handlers.
        unsafe { libc::_exit(if is_ready { body() } else { 5 }.into()) }
    }
    let child = Pid::from_raw(i32::try_from(child).unwrap_or(-1));
    ids.map_or(Ok(()), |ids| map(child, ids)).when(|| "mapping the world's ids")?;
    write(&go, &[1]).when(|| "waking the world")?;
    Ok(child)
}

/// Makes this process root of the user namespace that it is in, where it came in as nobody.
pub fn become_root() -> Result<()> {
    let becoming = || "becoming root of the world";
    let (uid, gid) = (Uid::from_raw(0), Gid::from_raw(0));
    setgroups(&[]).when(becoming)?;
    setresgid(gid, gid, gid).when(becoming)?;
    setresuid(uid, uid, uid).when(becoming)?;
    set_pdeathsig(Signal::SIGKILL).when(becoming) // the change has cleared it
}

/// A user namespace with [`NOBODYS`] ids, to open a folder of the machine's root by: what is his there is then root's inside.
pub fn nobodys() -> Result<OwnedFd> {
    // It is killed before.
    let child = in_namespaces(CloneFlags::empty(), Some(Ids::Mounts), || u8::from(sleep(60) == 0))?;
    let namespace = File::open(format!("/proc/{child}/ns/user"));
    let _ = kill(child, Signal::SIGKILL);
    code_of(child);
    namespace.map(OwnedFd::from).when(|| "making a user namespace")
}

/// What this process makes from now on belongs to root among [`NOBODYS`]. It may do as much as before.
pub fn make_for_nobody() -> Result<()> {
    // The first word of each half is what is in effect, the second what is permitted (capget(2), version 3).
    let (mut header, mut halves) = ([0x2008_0522_u32, 0], [[0_u32; 3]; 2]);
    // SAFETY: plain numbers, and pointers to live values of the sizes that this version has.
    let done = unsafe {
        libc::setfsgid(NOBODYS);
        libc::setfsuid(NOBODYS);
        libc::syscall(libc::SYS_capget, header.as_mut_ptr(), halves.as_mut_ptr());
        halves.iter_mut().for_each(|half| half[0] = half[1]);
        libc::syscall(libc::SYS_capset, header.as_mut_ptr(), halves.as_ptr())
    };
    Errno::result(done).when(|| "making files for the world").map(drop)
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

/// Maps the caller and its subordinate ids. Only programs that the machine trusts may.
fn by_mappers(pid: Pid) -> io::Result<()> {
    let uids = mapper(pid, "newuidmap", "/etc/subuid", geteuid().as_raw())?;
    let gids = mapper(pid, "newgidmap", "/etc/subgid", getegid().as_raw())?;
    // Each is a program of its own: both run at once.
    let mut run = [uids, gids].map(|mut mapper| mapper.spawn()).into_iter();
    let mapped =
        run.all(|run| run.and_then(|mut run| run.wait()).is_ok_and(|status| status.success()));
    if mapped { Ok(()) } else { Err(io::ErrorKind::PermissionDenied.into()) }
}

/// newuidmap(1) or newgidmap(1), to be asked for 0 → `own` and 1… → the subordinate ids.
fn mapper(pid: Pid, tool: &str, table: &str, own: u32) -> io::Result<Command> {
    let (start, count) = subordinate(table).ok_or(io::ErrorKind::NotFound)?;
    let mut command = Command::new(tool);
    command
        .arg(pid.to_string())
        .args([0, own, 1, 1, start, count.min(RANGE - 1)].map(|id| id.to_string()));
    command.stderr(Stdio::null());
    Ok(command)
}

/// The first range of the caller in a table of subuid(5) form: its start and length.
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

/// Whether something in `dir` belongs to a subordinate id of the caller: in a world it was given to another than root, as by `tar x`, and
/// outside nobody can use or remove it.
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

/// The first subordinate id from which on nobody has any yet.
pub fn first_free() -> u32 {
    let end = |line: &str| {
        let mut numbers = line.split(':').skip(1).map(str::parse::<u32>);
        numbers.next()?.ok()?.checked_add(numbers.next()?.ok()?)
    };
    let tables =
        ["/etc/subuid", "/etc/subgid"].map(|table| fs::read_to_string(table).unwrap_or_default());
    tables.iter().flat_map(|table| table.lines()).filter_map(end).max().unwrap_or(0).max(100_000)
}

/// Removes `dir` with everything in it, as the owner of mapped ids where need be.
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

/// The body of the hidden verb `remove-world`: as the owner of the mapped ids, removes `dir`. Gives the exit code.
pub fn remove_world(dir: &Path) -> Result<u8> {
    let ids = (!super::is_host_root()).then_some(Ids::Outer);
    in_namespaces(CloneFlags::empty(), ids, || u8::from(remove_tree(dir).is_err())).map(code_of)
}

/// Removes a tree however deep it is. Whoever descends needs a descriptor or a longer path for each step, so nobody does: what
/// lies in a folder is brought up to the top before the folder goes.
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
                // Overlayfs leaves folders that nobody may read or move.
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

/// Removes what is no folder in `dir`; gives the folders.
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
    /// A tree deeper than a path can name, and than a process may have descriptors, goes too.
    #[test]
    fn no_tree_is_too_deep() {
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
