//! What PID 1 does before it executes the container's init: it carries out the mount plan, creates
//! the terminals, and then confines itself.
//!
//! The order of the steps matters; see the diagram in [`super`].

use std::fs;
use std::io::{self, Read};
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::fs::{DirBuilderExt, PermissionsExt, symlink};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::Path;

use nix::fcntl::{FcntlArg, FdFlag, OFlag, fcntl, open};
use nix::mount::{MntFlags, MsFlags, mount, umount2};
use nix::sched::{CloneFlags, setns, unshare};
use nix::sys::prctl;
use nix::sys::signal::Signal;
use nix::sys::stat::Mode;
use nix::unistd;

use super::super::image::OWN_PATH;
use super::super::layers::{Backend, Layers};
use super::super::mount::{Create, Flags, Mount, Source};
use super::super::rootfs_mounts::{Plan, Step};
use super::super::spec::Spec;
use super::super::wording::explain;
pub use super::confine::{become_root, bound_processes};
use super::exec::{Environment, PATH, become_program};
use super::{Doing, Error, confine, hooks, host_programs, network, small_init, store, sys};
use crate::sandbox::detached_tree;
use crate::sandbox::inherited::{leave_terminal, stand_on};

/// The first byte that PID 1 sends to the monitor, together with the terminals. An error message
/// never starts with this byte or with `READY_WITH_PACKAGES`.
pub(super) const READY: u8 = 0;
/// Like [`READY`], but the last descriptor is the socket for package requests.
pub(super) const READY_WITH_PACKAGES: u8 = 1;

/// How PID 1 runs its program.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Style {
    /// Run the program as a child of a minimal init, as `lxc-execute` does.
    pub under_small_init: bool,
    /// Keep the caller's standard streams instead of using the container's console.
    pub keep_streams: bool,
}

/// Sets up the container and executes its init. Returns only on failure. `holder` is a pidfd of the
/// process that holds the container's other namespaces.
pub fn become_container(spec: &Spec, plan: &Plan, holder: &OwnedFd) -> Error {
    let ready = build(spec, plan, holder).and_then(|()| enter_user_namespace(spec, holder));
    ready.map_or_else(|error| error, |()| run(spec, Style::default()))
}

/// Like [`become_container`], but first sends the terminals to the monitor and waits for its reply.
pub(super) fn become_monitored(
    spec: &Spec,
    plan: &Plan,
    holder: &OwnedFd,
    monitor: &UnixStream,
    style: Style,
) -> Error {
    let ready = build(spec, plan, holder)
        .and_then(|()| hand_over(spec, monitor))
        .and_then(|()| enter_user_namespace(spec, holder));
    ready.map_or_else(|error| error, |()| run(spec, style))
}

/// Opens the mounts that come from the world, changes the root, and runs the steps of the mount
/// plan.
fn build(spec: &Spec, plan: &Plan, holder: &OwnedFd) -> Result<(), Error> {
    let network =
        if spec.shares_network() { CloneFlags::empty() } else { CloneFlags::CLONE_NEWNET };
    setns(holder, CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWIPC | network)
        .doing(|| "setns")?;
    let none = None::<&str>;
    mount(none, "/", none, MsFlags::MS_REC | MsFlags::MS_SLAVE, none)
        .doing(|| "mount --make-rslave /")?;
    let root = mount_root(plan, spec.layers.as_ref())?;
    let detached = plan.steps.iter().map(open_source).collect::<Result<Vec<_>, _>>()?;
    change_root(&root)?;
    for (step, detached) in plan.steps.iter().zip(detached) {
        carry_out(step, detached)?;
    }
    unistd::sethostname(&spec.hostname).doing(|| format!("lxc.uts.name = {}", spec.hostname))?;
    network::inside(spec)
}

/// Creates the console, the numbered terminals and the package socket, and sends them to the
/// monitor. Returns when the monitor has set up the cgroups and run the `start-host` hooks.
fn hand_over(spec: &Spec, mut monitor: &UnixStream) -> Result<(), Error> {
    let numbered = (1..=spec.ttys).map(|number| format!("/dev/tty{number}"));
    let mut fds = Vec::new();
    for name in std::iter::once("/dev/console".into()).chain(numbered) {
        fds.extend(create_terminal(&name).doing(|| &name)?);
    }
    let has_package_manager = Path::new(OWN_PATH).exists();
    if has_package_manager {
        let socket = host_programs::SOCKET;
        fds.push(UnixListener::bind(socket).doing(|| socket)?.into());
        fs::set_permissions(socket, fs::Permissions::from_mode(0o600)).doing(|| socket)?;
    }
    let ready = if has_package_manager { READY_WITH_PACKAGES } else { READY };
    let raw: Vec<_> = fds.iter().map(AsRawFd::as_raw_fd).collect();
    sys::send_fds(monitor, ready, &raw).doing(|| "sendmsg")?;
    monitor.read_exact(&mut [0]).doing(|| "lxc monitor")
}

/// Opens a pseudo-terminal and binds its slave to `name`. Returns the master and the slave.
fn create_terminal(name: &str) -> io::Result<[OwnedFd; 2]> {
    let pair = nix::pty::openpty(None, None)?;
    let path = unistd::ttyname(&pair.slave)?.display().to_string();
    attach(&Mount { create: Some(Create::File), ..Mount::new(Source::Inside(path), name) }, None)?;
    for end in [&pair.master, &pair.slave] {
        fcntl(end, FcntlArg::F_SETFD(FdFlag::FD_CLOEXEC))?;
    }
    Ok([pair.master, pair.slave])
}

/// Mounts the root file system in preparation for `pivot_root`, and returns its path.
fn mount_root(plan: &Plan, layers: Option<&Layers>) -> Result<String, Error> {
    let (none, bind) = (None::<&str>, MsFlags::MS_BIND | MsFlags::MS_REC);
    // If the container's root is `/` itself, bind it at another path, because a mount on top of `/`
    // cannot be entered by its path.
    let elsewhere = || store::runtime_dir().display().to_string();
    let path = if plan.rootfs == "/" { elsewhere() } else { plan.rootfs.clone() };
    match layers.filter(|layers| layers.backend == Backend::Overlay) {
        Some(layers) => mount_overlay(layers, &path)?,
        None => mount(Some(plan.rootfs.as_str()), path.as_str(), none, bind, none)
            .doing(|| format!("lxc.rootfs.path = {}", plan.rootfs))?,
    }
    if plan.rootfs_flags != Flags::default() {
        change_flags(&path, plan.rootfs_flags).doing(|| "lxc.rootfs.options")?;
    }
    Ok(path)
}

/// Mounts a kernel overlay. The work directory is next to the upper directory, as in LXC.
fn mount_overlay(layers: &Layers, target: &str) -> Result<(), Error> {
    let work = Path::new(&layers.upper).with_file_name("olwork");
    fs::create_dir_all(&work).doing(|| work.display().to_string())?;
    let (lower, upper, work) = (layers.lower.join(":"), &layers.upper, work.display());
    // In a user namespace, overlayfs can store its attributes only under `user.*`.
    let data = format!("lowerdir={lower},upperdir={upper},workdir={work},userxattr");
    mount(Some("overlay"), target, Some("overlay"), MsFlags::empty(), Some(data.as_str()))
        .map_err(|why| explain("container-overlay-failed", layers).with("why", why.desc()).into())
}

/// Returns a detached mount for a step whose source is visible only before `pivot_root`.
fn open_source(step: &Step) -> Result<Option<OwnedFd>, Error> {
    let Step::Mount(mount) = step else { return Ok(None) };
    if !mount.from_outside() {
        return Ok(None);
    }
    let detached = match &mount.source {
        Source::Outside { path, recursive } => {
            detached_tree::detach(path.as_str(), if *recursive { libc::AT_RECURSIVE } else { 0 })
        }
        Source::Fs { fstype, name } => sys::new_mount(fstype, name, &mount.data, mount.flags.0),
        Source::Inside(_) => return Ok(None),
    };
    match detached {
        Ok(fd) => Ok(Some(fd)),
        Err(_) if mount.optional => Ok(None),
        Err(e) => Err(e).doing(|| described(mount)),
    }
}

fn described(mount: &Mount) -> String {
    let message = match &mount.source {
        Source::Outside { path, .. } | Source::Inside(path) => explain("container-bind", path),
        Source::Fs { fstype, .. } => explain("container-mount-fs", fstype),
    };
    message.with("target", &mount.target).to_string()
}

fn change_root(root: &str) -> Result<(), Error> {
    unistd::chdir(root).doing(|| root)?;
    unistd::pivot_root(".", ".").doing(|| format!("pivot_root {root}"))?;
    umount2(".", MntFlags::MNT_DETACH).doing(|| "umount /")?;
    unistd::chdir("/").doing(|| "chdir /")
}

fn carry_out(step: &Step, detached: Option<OwnedFd>) -> Result<(), Error> {
    match step {
        Step::Link(path, target) => match symlink(target, path) {
            Err(e) if e.kind() != io::ErrorKind::AlreadyExists => Err(e).doing(|| path),
            _ => Ok(()),
        },
        Step::Mount(mount) => match attach(mount, detached.as_ref()) {
            Err(_) if mount.optional => Ok(()),
            done => done.doing(|| described(mount)),
        },
    }
}

fn attach(what: &Mount, detached: Option<&OwnedFd>) -> io::Result<()> {
    if what.from_outside() && detached.is_none() {
        return Err(io::ErrorKind::NotFound.into());
    }
    create_target(what)?;
    let (none, target) = (None::<&str>, what.target.as_str());
    match (&what.source, detached) {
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

fn create_target(mount: &Mount) -> io::Result<()> {
    let target = Path::new(&mount.target);
    match mount.create {
        _ if target.symlink_metadata().is_ok() => Ok(()),
        None => Err(io::Error::other(explain("container-no-mount-point", &mount.target))),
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

/// Adds flags to a bind mount. The mount's existing flags are kept, except for the read-only flag,
/// which is set or cleared as requested.
fn change_flags(path: &str, flags: Flags) -> io::Result<()> {
    // The four low ST_* flags equal their MS_* counterparts.
    let had = nix::sys::statvfs::statvfs(path)?.flags().bits() & 0xf;
    let all = (had & !Flags::RDONLY.0) | flags.0;
    if all == had {
        return Ok(());
    }
    let wanted = MsFlags::from_bits_truncate(all) | MsFlags::MS_BIND | MsFlags::MS_REMOUNT;
    Ok(mount(None::<&str>, path, None::<&str>, wanted, None::<&str>)?)
}

/// Enters the user namespace with a locked copy of the mounts, and drops privileges.
fn enter_user_namespace(spec: &Spec, holder: &OwnedFd) -> Result<(), Error> {
    // Ignore errors: an ordinary user's world forbids cgroup namespaces, and the container works
    // without one.
    let _ = unshare(CloneFlags::CLONE_NEWCGROUP);
    setns(holder, CloneFlags::CLONE_NEWUSER).doing(|| "setns(CLONE_NEWUSER)")?;
    unshare(CloneFlags::CLONE_NEWNS).doing(|| "unshare(CLONE_NEWNS)")?;
    sys::drop_more_capabilities(spec.dropped_capabilities()).doing(|| "lxc.cap.drop")?;
    confine::become_user(spec.init_ids)?;
    // Changing the user id resets both of these settings, so they come last.
    prctl::set_dumpable(false).doing(|| "prctl(PR_SET_DUMPABLE)")?;
    prctl::set_pdeathsig(Signal::SIGKILL).doing(|| "prctl(PR_SET_PDEATHSIG)")
}

/// Runs the `start` hooks and then the container's program.
fn run(spec: &Spec, style: Style) -> Error {
    let prepare = || {
        if !style.keep_streams {
            use_console(spec).doing(|| "/dev/console")?;
        }
        hooks::run("start", spec, None, None)?;
        if !spec.init_cwd.is_empty() {
            let directory = spec.init_cwd.as_str();
            unistd::chdir(directory).doing(|| format!("lxc.init.cwd = {directory:?}"))?;
        }
        confine::set_limits(spec)
    };
    match prepare() {
        Err(error) => error,
        Ok(()) if style.under_small_init => small_init::run(&spec.init, &environment(spec)),
        Ok(()) => become_program(&spec.init, &environment(spec)),
    }
}

/// Starts a new session whose standard streams are the console, or `/dev/null` if there is none.
fn use_console(spec: &Spec) -> nix::Result<()> {
    leave_terminal()?;
    let flags = OFlag::O_RDWR | OFlag::O_NOCTTY | OFlag::O_CLOEXEC;
    let Ok(console) = open("/dev/console", flags, Mode::empty()) else { return Ok(()) };
    // A real init must leave the console free for a login process. Any other program gets the
    // console as its controlling terminal, so that Ctrl-C and job control work.
    if spec.init.first().is_some_and(|program| !program.ends_with("/init")) {
        // SAFETY: the call takes no pointers.
        unsafe { libc::ioctl(console.as_raw_fd(), libc::TIOCSCTTY, 0) };
    }
    stand_on(&console)
}

fn environment(spec: &Spec) -> Environment {
    let term = std::env::var("TERM").unwrap_or_else(|_| "linux".into());
    let fixed = [
        ("PATH", PATH),
        ("HOME", "/root"),
        ("USER", "root"),
        ("container", "lxc"),
        ("TERM", &term),
    ];
    let fixed = fixed.map(|(name, value)| (name.into(), value.into()));
    fixed.into_iter().chain(configured_environment(spec)).collect()
}

/// Returns the variables of `lxc.environment`, with inherited values filled in.
pub(super) fn configured_environment(spec: &Spec) -> Environment {
    let resolved = |(name, value): &(String, Option<String>)| {
        Some((name.clone(), value.clone().or_else(|| std::env::var(name).ok())?))
    };
    spec.environment.iter().filter_map(resolved).collect()
}
