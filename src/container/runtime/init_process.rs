//! What pid 1 does before it becomes the container's own program: it makes the room that the plan describes.
//!
//! Order matters everywhere here; see the picture in [`super`].

use std::fs;
use std::io;
use std::os::fd::OwnedFd;
use std::os::unix::fs::{DirBuilderExt, symlink};
use std::path::Path;

use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, setns, unshare};
use nix::sys::prctl;
use nix::sys::signal::Signal;
use nix::unistd;

use super::super::mount::{Create, Flags, Mount, Source};
use super::super::rootfs_mounts::{Plan, Step};
use super::super::spec::Spec;
use super::exec::{Environment, PATH, become_program};
use super::{Doing, Error, network, sys};
use crate::sandbox::detached_tree;
use crate::sandbox::inherited::leave_terminal;

/// Makes the room and becomes the container's program; returns only if that fails. `holder` has its other namespaces.
pub fn become_container(spec: &Spec, plan: &Plan, holder: &OwnedFd) -> Error {
    let made = make(spec, plan, holder).and_then(|()| step_inside(holder));
    match made.and_then(|()| leave_terminal().doing(|| "leave the terminal")) {
        Ok(()) => become_program(&spec.init, &environment()),
        Err(error) => error,
    }
}

/// First and second movement: the mounts of the world picked up, the root changed and furnished.
fn make(spec: &Spec, plan: &Plan, holder: &OwnedFd) -> Result<(), Error> {
    let network =
        if spec.shares_network() { CloneFlags::empty() } else { CloneFlags::CLONE_NEWNET };
    let spaces = CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWIPC | network;
    setns(holder, spaces).doing(|| "enter the new namespaces")?;
    let none = None::<&str>;
    mount(none, "/", none, MsFlags::MS_REC | MsFlags::MS_SLAVE, none)
        .doing(|| "keep our mounts to ourselves")?;
    let root = root_of(plan)?;
    let picked = plan.steps.iter().map(pick_up).collect::<Result<Vec<_>, _>>()?;
    change_root(&root)?;
    for (step, picked) in plan.steps.iter().zip(picked) {
        carry_out(step, picked)?;
    }
    unistd::sethostname(&spec.hostname).doing(|| format!("set the host name {}", spec.hostname))?;
    network::inside(spec)
}

/// Mounts the root filesystem where it will be left from; gives its path.
fn root_of(plan: &Plan) -> Result<String, Error> {
    let (none, bind) = (None::<&str>, MsFlags::MS_BIND | MsFlags::MS_REC);
    let path = &plan.rootfs;
    mount(Some(path.as_str()), path.as_str(), none, bind, none)
        .doing(|| format!("open the root filesystem {path}"))?;
    if plan.rootfs_flags != Flags::default() {
        change_flags(path, plan.rootfs_flags)
            .doing(|| format!("set lxc.rootfs.options of {path}"))?;
    }
    Ok(path.clone())
}

fn pick_up(step: &Step) -> Result<Option<OwnedFd>, Error> {
    let Step::Mount(mount) = step else { return Ok(None) };
    if !mount.from_outside() {
        return Ok(None);
    }
    let picked = match &mount.source {
        Source::Outside { path, recursive } => {
            detached_tree::detach(path.as_str(), if *recursive { libc::AT_RECURSIVE } else { 0 })
        }
        Source::Fs { fstype, name } => sys::new_mount(fstype, name, &mount.data, mount.flags.0),
        Source::Inside(_) => return Ok(None),
    };
    match picked {
        Ok(fd) => Ok(Some(fd)),
        Err(_) if mount.optional => Ok(None),
        Err(e) => Err(e).doing(|| described(mount)),
    }
}

fn described(mount: &Mount) -> String {
    match &mount.source {
        Source::Outside { path, .. } => format!("bind {path} to {} in the container", mount.target),
        Source::Inside(path) => format!("bind the container's {path} to {}", mount.target),
        Source::Fs { fstype, name } => {
            format!("mount {fstype} ({name}) at {} in the container", mount.target)
        }
    }
}

fn change_root(root: &str) -> Result<(), Error> {
    unistd::chdir(root).doing(|| format!("enter the root filesystem {root}"))?;
    unistd::pivot_root(".", ".").doing(|| format!("make {root} the root"))?;
    umount2(".", MntFlags::MNT_DETACH).doing(|| "leave the world's root")?;
    unistd::chdir("/").doing(|| "enter the new root")
}

fn carry_out(step: &Step, picked: Option<OwnedFd>) -> Result<(), Error> {
    match step {
        Step::Link(path, target) => match symlink(target, path) {
            Err(e) if e.kind() != io::ErrorKind::AlreadyExists => {
                Err(e).doing(|| format!("make the link {path}"))
            }
            _ => Ok(()),
        },
        Step::Mount(mount) => match put_down(mount, picked.as_ref()) {
            Err(_) if mount.optional => Ok(()),
            done => done.doing(|| described(mount)),
        },
    }
}

fn put_down(what: &Mount, picked: Option<&OwnedFd>) -> io::Result<()> {
    if what.from_outside() && picked.is_none() {
        return Err(io::ErrorKind::NotFound.into());
    }
    make_place(what)?;
    let (none, target) = (None::<&str>, what.target.as_str());
    match (&what.source, picked) {
        (_, Some(mount)) => {
            detached_tree::attach(mount, target)?;
            let bound = matches!(what.source, Source::Outside { .. });
            if bound && what.flags != Flags::default() {
                change_flags(target, what.flags)
            } else {
                Ok(())
            }
        }
        (Source::Fs { fstype, name }, None) => {
            let flags = MsFlags::from_bits_truncate(what.flags.0);
            Ok(mount(
                Some(name.as_str()),
                target,
                Some(fstype.as_str()),
                flags,
                Some(what.data.as_str()),
            )?)
        }
        (Source::Inside(path), None) => {
            mount(Some(path.as_str()), target, none, MsFlags::MS_BIND, none)?;
            change_flags(target, what.flags)
        }
        (Source::Outside { .. }, None) => Err(io::ErrorKind::NotFound.into()),
    }
}

fn make_place(mount: &Mount) -> io::Result<()> {
    let target = Path::new(&mount.target);
    match mount.create {
        _ if target.symlink_metadata().is_ok() => Ok(()),
        None => {
            Err(io::Error::other("it has no such folder; `create=dir` in the options makes it"))
        }
        Some(Create::Dir) => make_dir(target),
        Some(Create::File) => match fs::File::create(target) {
            Err(e) if e.kind() == io::ErrorKind::NotFound => {
                make_dir(target.parent().unwrap_or(target))?;
                fs::File::create(target).map(drop)
            }
            made => made.map(drop),
        },
    }
}

fn make_dir(path: &Path) -> io::Result<()> {
    fs::DirBuilder::new().recursive(true).mode(0o755).create(path)
}

/// Gives a bound mount these flags besides those that it cannot lose; read-only is set or cleared as asked.
fn change_flags(path: &str, flags: Flags) -> io::Result<()> {
    let had = nix::sys::statvfs::statvfs(path)?.flags().bits() & 0xf; // ST_* and MS_* agree on the four low flags
    let all = (had & !Flags::RDONLY.0) | flags.0;
    if all == had {
        return Ok(());
    }
    let wanted = MsFlags::from_bits_truncate(all) | MsFlags::MS_BIND | MsFlags::MS_REMOUNT;
    Ok(mount(None::<&str>, path, None::<&str>, wanted, None::<&str>)?)
}

/// Third movement: into the user namespace, with a locked copy of the mounts and fewer powers.
fn step_inside(holder: &OwnedFd) -> Result<(), Error> {
    let _ = unshare(CloneFlags::CLONE_NEWCGROUP); // a kernel without control groups is none the worse
    bound_processes();
    setns(holder, CloneFlags::CLONE_NEWUSER).doing(|| "enter the user namespace")?;
    unshare(CloneFlags::CLONE_NEWNS).doing(|| "take the mounts along")?;
    prctl::set_dumpable(false).doing(|| "close this process to others")?;
    prctl::set_pdeathsig(Signal::SIGKILL).doing(|| "tie our life to the monitor's")?;
    sys::drop_capabilities().doing(|| "drop capabilities")?;
    become_root()
}

/// Takes root's ids; without supplementary groups where they may be dropped.
pub fn become_root() -> Result<(), Error> {
    let _ = unistd::setgroups(&[]); // refused in a user namespace of one id; then there are none of note
    let (uid, gid) = (unistd::Uid::from_raw(0), unistd::Gid::from_raw(0));
    unistd::setresgid(gid, gid, gid).doing(|| "become root's group")?;
    unistd::setresuid(uid, uid, uid).doing(|| "become root")
}

/// So many processes may an ordinary user's container have, so that a fork bomb stays in its box. Root in it cannot raise it.
const MOST_PROCESSES: u64 = 1024;

/// Sets the bound on processes for ourselves and what we start; the kernel counts for each user namespace by itself.
pub fn bound_processes() {
    use nix::sys::resource::{Resource, getrlimit, setrlimit};
    let most = getrlimit(Resource::RLIMIT_NPROC)
        .map_or(MOST_PROCESSES, |(_, hard)| hard.min(MOST_PROCESSES));
    let _ = setrlimit(Resource::RLIMIT_NPROC, most, most);
}

/// What pid 1 finds in its environment.
fn environment() -> Environment {
    let term = std::env::var("TERM").unwrap_or_else(|_| "linux".into());
    let fixed = [
        ("PATH", PATH),
        ("HOME", "/root"),
        ("USER", "root"),
        ("container", "lxc"),
        ("TERM", &term),
    ];
    fixed.map(|(name, value)| (name.into(), value.into())).into()
}
