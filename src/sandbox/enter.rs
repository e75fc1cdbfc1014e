//! Joins a world from outside and runs a command there with working job control.
//!
//! The peer credentials of the keeper's socket give the keeper's PID. One `setns(2)` call on the
//! keeper's pidfd enters all of the world's namespaces. The command then runs as a child in its own
//! process group, so that `kill 0` cannot reach the caller.
//!
//! On a terminal, the command's process group becomes the foreground group, as under su(1), and no
//! other group receives keyboard signals. In a pipeline, the command is given the terminal when it
//! first tries to use it. When the command is stopped, the whole job stops.

use std::ffi::OsString;
use std::fs;
use std::io::IsTerminal;
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, FromRawFd, OwnedFd};
use std::os::unix::ffi::{OsStrExt, OsStringExt};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, ExitCode};
use std::time::{Duration, Instant};

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, fcntl};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sched::{CloneFlags, setns, unshare};
use nix::sys::prctl;
use nix::sys::signal::{SigHandler, SigSet, Signal, kill, raise, signal};
use nix::sys::socket::{getsockopt, sockopt::PeerCredentials};
use nix::sys::stat::fstat;
use nix::sys::termios::{FlowArg, SetArg, Termios, cfmakeraw, tcflow, tcgetattr, tcsetattr};
use nix::sys::wait::{WaitPidFlag, WaitStatus, waitpid};
use nix::unistd::{
    Gid, Pid, Uid, Whence, chdir, fchown, geteuid, getpgrp, getpid, isatty, lseek, read, setpgid,
    tcgetpgrp, tcsetpgrp, write,
};

use super::detached_tree::{READ_ONLY, Tree};
use super::{
    Error, Result, While, cgroup, id_map, in_child, inherited, is_host_root, machines, shims,
    world_folder::Place,
};
use crate::i18n::Message;

/// The exit code for Terrarium's own failures, as in env(1).
pub const FAILED: u8 = 125;

/// Moves this single-threaded process into the namespaces of the world at `place`. The PID
/// namespace is an exception: only the children of this process will be in it.
pub fn join(place: &Place) -> Result<()> {
    // Otherwise processes in the world could open this process's descriptors through /proc before
    // it calls exec.
    prctl::set_dumpable(false).when(|| "making this process non-dumpable")?;
    let keeper = keeper(place)?;
    let pidfd = open_pid(keeper)?;
    let spaces = CloneFlags::CLONE_NEWUSER | CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWPID;
    let mut spaces =
        spaces | CloneFlags::CLONE_NEWNET | CloneFlags::CLONE_NEWUTS | CloneFlags::CLONE_NEWIPC;
    if is_host_root() {
        cgroup::join(&place.name);
        spaces |= CloneFlags::CLONE_NEWCGROUP;
    }
    let pids_of = |process: &str| fs::read_link(format!("/proc/{process}/ns/pid")).ok();
    if pids_of("self") == pids_of(&keeper.to_string()) {
        return Err(not_running(place)); // the PID has been reused by a host process
    }
    lend_streams();
    hold_streams_read_only();
    setns(pidfd.as_fd(), spaces).when(|| format!("joining world {}", place.name))
}

/// Reopens the terminal and read-only input files through a read-only mount.
///
/// Processes in the world can use these streams as usual. They cannot write to an input file, and
/// cannot change the mode of the terminal or the file with chmod(2).
fn hold_streams_read_only() {
    // SAFETY: the descriptors are only inspected; a closed one results in an error.
    let streams = (0..3).map(|fd| unsafe { BorrowedFd::borrow_raw(fd) });
    let is_read = |fd: &BorrowedFd<'_>| {
        let is_file = fstat(fd).is_ok_and(|found| found.st_mode & libc::S_IFMT == libc::S_IFREG);
        is_file
            && fcntl(fd, FcntlArg::F_GETFL)
                .is_ok_and(|flags| flags & libc::O_ACCMODE == libc::O_RDONLY)
    };
    let streams: Vec<_> = streams.filter(|fd| is_read(fd) || isatty(fd).unwrap_or(false)).collect();
    if streams.is_empty() {
        return;
    }
    let hold = |fd: BorrowedFd<'_>| -> Option<()> {
        let path = fs::read_link(format!("/proc/self/fd/{}", fd.as_raw_fd())).ok()?;
        let held = Tree::take(&path, READ_ONLY).ok()?.open(!is_read(&fd)).ok()?;
        let (was, is) = (fstat(fd).ok()?, fstat(&held).ok()?);
        if (was.st_dev, was.st_ino) != (is.st_dev, is.st_ino) {
            return None; // the path now refers to a different file
        }
        if is_read(&fd) {
            lseek(&held, lseek(fd, 0, Whence::SeekCur).ok()?, Whence::SeekSet).ok()?;
        }
        // SAFETY: both descriptors are open.
        unsafe { libc::dup2(held.as_raw_fd(), fd.as_raw_fd()) };
        Some(())
    };
    let own = if geteuid().is_root() { CloneFlags::empty() } else { CloneFlags::CLONE_NEWUSER };
    // SAFETY: forks a single-threaded process. The child gets its own mounts but shares the
    // descriptor table.
    let child =
        unsafe { libc::syscall(libc::SYS_clone, libc::CLONE_FILES | libc::SIGCHLD, 0, 0, 0, 0) };
    if child == 0 {
        if unshare(own | CloneFlags::CLONE_NEWNS).is_ok() {
            streams.into_iter().for_each(|fd| hold(fd).unwrap_or_default());
        }
        // SAFETY: exits without running this program's exit handlers.
        unsafe { libc::_exit(0) };
    }
    let _ = waitpid(Pid::from_raw(i32::try_from(child).unwrap_or(-1)), None);
}

/// Returns the PID of the world's keeper. The world ends when that process does.
pub fn keeper(place: &Place) -> Result<i32> {
    let stream = crate::world::client::connect(&place.socket()).map_err(|_| not_running(place))?;
    Ok(getsockopt(&stream, PeerCredentials).when(|| "finding the world's keeper")?.pid())
}

fn not_running(place: &Place) -> Error {
    let id = if place.dir.is_dir() { "sandbox-not-running" } else { "sandbox-no-such-world" };
    let world = Message::new("sandbox-world").with("name", &place.name);
    Error::new(world.to_string(), Message::new(id).with("name", &place.name))
}

/// If the caller is the host's root, makes the world's root the owner of the caller's pipes and of
/// a root-owned terminal. The world can then open them by a name such as `/dev/stderr`.
fn lend_streams() {
    for fd in (0..3).filter(|_| is_host_root()) {
        // SAFETY: the descriptor is not closed here; a closed one results in an error.
        let stream = unsafe { BorrowedFd::borrow_raw(fd) };
        let ours = |found: libc::stat| {
            found.st_mode & libc::S_IFMT == libc::S_IFIFO
                || found.st_uid == 0 && isatty(stream).unwrap_or(false)
        };
        if fstat(stream).is_ok_and(ours) {
            let _ = fchown(stream, Some(Uid::from_raw(id_map::NOBODYS)), None);
        }
    }
}

/// Returns a pidfd, which becomes readable when the process exits.
pub fn open_pid(pid: libc::pid_t) -> Result<OwnedFd> {
    // SAFETY: plain numbers in, a new descriptor or an error out.
    let fd = unsafe { libc::syscall(libc::SYS_pidfd_open, pid, 0) };
    let fd = Errno::result(fd).when(|| format!("finding process {pid}"))?;
    // SAFETY: the kernel just made this descriptor for us.
    Ok(unsafe { OwnedFd::from_raw_fd(i32::try_from(fd).unwrap_or(-1)) })
}

/// Runs a command, or a shell if `argv` is empty, in `dir`. This process must have joined `world`.
///
/// Returns the command's exit code, 126 or 127 as env(1) does, or 128 plus the number of the signal
/// that killed it.
pub fn run(argv: &[OsString], dir: &Path, world: &str) -> Result<u8> {
    let signals = forwarded();
    signals.thread_block().when(|| "blocking signals")?;
    let on_terminal = has_terminal();
    let settings = terminal().and_then(|terminal| tcgetattr(terminal).ok());
    let child = in_child(|| {
        let _ = setpgid(Pid::from_raw(0), Pid::from_raw(0));
        if on_terminal {
            give_terminal(getpid());
        }
        exec(argv, dir, world)
    })?;
    let _ = setpgid(child, child); // the child does this too; either may run first
    let mut group = if on_terminal { Group::Foreground } else { Group::Own };
    let code = wait_for(child, &mut group);
    if group == Group::Foreground {
        give_terminal(getpgrp());
        // A command that was killed, for example because the world ended, could not restore the
        // terminal itself.
        give_back(
            settings.as_ref(),
            code.as_ref().is_ok_and(|code| *code == 128 + Signal::SIGKILL as u8),
        );
    }
    code
}

/// The process group of a child.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Group {
    /// The child is in our process group and receives keyboard signals directly.
    Ours,
    /// The child has its own process group, in the background.
    Own,
    /// The child has its own process group, which is the terminal's foreground group.
    Foreground,
}

/// Returns true if we may hand the terminal over to the command. This is false in a pipeline,
/// because the pipeline's other commands use the terminal too.
fn has_terminal() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal() && holds_terminal()
}

/// Whether this process's group is the terminal's foreground group.
fn holds_terminal() -> bool {
    terminal().is_some_and(|terminal| tcgetpgrp(terminal).is_ok_and(|group| group == getpgrp()))
}

/// Returns the first standard stream that is a terminal.
fn terminal() -> Option<BorrowedFd<'static>> {
    // SAFETY: the descriptors are not closed here; a closed one results in an error.
    let mut streams = (0..3).map(|fd| unsafe { BorrowedFd::borrow_raw(fd) });
    streams.find(|stream| isatty(stream).unwrap_or(false))
}

/// Turns off the modes of full-screen programs: alternate screen, hidden cursor, bracketed paste,
/// mouse reports and application keys. The sequence enters the alternate screen before leaving it,
/// because the code for leaving would move the cursor if the terminal were already on the main
/// screen.
const RESET_MODES: &str =
    "\x1b[?1049h\x1b[?1049l\x1b[?25h\x1b[?1;1000;1002;1003;1006;2004l\x1b>\x1b[0m";

/// Restores the terminal's settings. If `plain` is true, also turns off the modes that a killed
/// full-screen program may have left on.
pub fn give_back(settings: Option<&Termios>, plain: bool) {
    let Some(terminal) = terminal() else { return };
    let _ = settings.map(|settings| tcsetattr(terminal, SetArg::TCSADRAIN, settings));
    let _ = plain.then(|| write(terminal, format!("{RESET_MODES}\r\n").as_bytes()));
}

/// How long to wait for a terminal's reply. The terminal may be remote.
const REPLY_TIMEOUT: Duration = Duration::from_secs(1);

/// Discards the terminal's replies to queries from inside the world. The outer shell would
/// otherwise read those replies as typed input.
///
/// A terminal replies to queries in order, so a known reply can mark the end of the old ones. This
/// function moves the cursor to random positions, which no process in the world could predict, and
/// asks the terminal to report each position. It discards all input that precedes the reports,
/// including type-ahead. The last position is the bottom right corner, which gives the terminal's
/// real size even if a process in the world has changed the recorded size.
pub fn forget_answers() {
    // A dumb terminal does not reply, so discard only the input that is already waiting.
    let is_dumb = std::env::var_os("TERM").is_none_or(|term| term == "dumb");
    let timeout = if is_dumb { Duration::ZERO } else { REPLY_TIMEOUT };
    // Do not query the terminal in a pipeline, because the other commands read from it too.
    let is_piped =
        fstat(std::io::stdout()).is_ok_and(|out| out.st_mode & libc::S_IFMT == libc::S_IFIFO);
    let Some(terminal) = terminal().filter(|_| holds_terminal() && !is_piped) else { return };
    let Ok(settings) = tcgetattr(terminal) else { return };
    let _ = tcflow(terminal, FlowArg::TCOON); // a process inside may have suspended output
    let mut raw = settings.clone();
    cfmakeraw(&mut raw);
    let _ = tcsetattr(terminal, SetArg::TCSANOW, &raw);
    let columns = rand::random::<[u8; 6]>().map(|byte| byte % 16 + 1).into_iter();
    let (asked, answer): (String, String) = columns
        .map(|column| (format!("\x1b[1;{column}H\x1b[6n"), format!("\x1b[1;{column}R")))
        .unzip();
    let question = format!("{RESET_MODES}\x1b7\x1b[?6l{asked}\x1b[999;999H\x1b[6n\x1b8");
    let _ = (!is_dumb).then(|| write(terminal, question.as_bytes()));
    let (begun, mut input, mut bytes) = (Instant::now(), String::new(), [0; 4096]);
    let corner = loop {
        let left = PollTimeout::try_from(timeout.saturating_sub(begun.elapsed()))
            .unwrap_or(PollTimeout::ZERO);
        if !poll(&mut [PollFd::new(terminal, PollFlags::POLLIN)], left).is_ok_and(|ready| ready > 0)
        {
            break None;
        }
        let Ok(count @ 1..) = read(terminal, &mut bytes) else { break None };
        input += &String::from_utf8_lossy(&bytes[..count]);
        let last = input
            .split_once(&answer)
            .and_then(|(_, last)| last.strip_prefix("\x1b[")?.split_once('R'));
        if let Some((corner, _)) = last {
            break corner
                .split_once(';')
                .and_then(|(rows, columns)| Some((rows.parse().ok()?, columns.parse().ok()?)));
        }
    };
    if let Some((ws_row, ws_col)) = corner {
        let mut size = libc::winsize { ws_row, ws_col, ws_xpixel: 0, ws_ypixel: 0 };
        // SAFETY: the pointers are to a live value of the size that these requests have.
        unsafe {
            libc::ioctl(terminal.as_raw_fd(), libc::TIOCGWINSZ, &raw mut size);
            (size.ws_row, size.ws_col) = (ws_row, ws_col);
            libc::ioctl(terminal.as_raw_fd(), libc::TIOCSWINSZ, &raw const size);
        }
    }
    let _ = tcsetattr(
        terminal,
        if corner.is_some() { SetArg::TCSANOW } else { SetArg::TCSAFLUSH },
        &settings,
    );
}

/// Makes `group` the terminal's foreground group, even if this process is in the background.
fn give_terminal(group: Pid) {
    let background = SigSet::from_iter([Signal::SIGTTOU]);
    let _ = background.thread_block();
    let _ = terminal().map(|terminal| tcsetpgrp(terminal, group));
    let _ = background.thread_unblock();
}

/// Replaces this process with the command. Returns an exit code only on failure.
fn exec(argv: &[OsString], dir: &Path, world: &str) -> u8 {
    let _ = forwarded().thread_unblock();
    let there = || chdir(dir).when(|| format!("entering {} inside the world", dir.display()));
    if let Err(error) = pass().and_then(|()| there()) {
        eprintln!("terrarium: {error}");
        return FAILED;
    }
    let argv = if argv.is_empty() { vec![shell()] } else { argv.to_vec() };
    let reason =
        Command::new(&argv[0]).args(&argv[1..]).env_clear().envs(environment(world)).exec();
    let reason = Errno::from_raw(reason.raw_os_error().unwrap_or_default());
    eprintln!("terrarium: ‘{}’: {}", argv[0].display(), reason.desc());
    if reason == Errno::ENOENT { 127 } else { 126 }
}

/// Applies the restrictions of [`inherited`] and switches to the world's root user.
fn pass() -> Result<()> {
    inherited::close_the_rest().when(|| "closing inherited descriptors")?;
    if !geteuid().is_root() {
        id_map::become_root()?;
    }
    inherited::pass()
}

fn shell() -> OsString {
    let own = std::env::var_os("SHELL").filter(|shell| Path::new(shell).exists());
    let bash = || Path::new("/bin/bash").exists().then(|| "/bin/bash".into());
    own.or_else(bash).unwrap_or_else(|| "/bin/sh".into())
}

/// Returns the default prompt, which shows the machine and the directory. A bare `#` would confuse
/// students. Bash's startup files may override it.
pub fn prompt(machine: &str) -> String {
    format!("{machine}:$PWD# ")
}

/// Returns the `PATH` for use inside a world. The shims come first and the caller's folders last.
pub fn path() -> OsString {
    let mut path =
        format!("{}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:", shims::BIN)
            .into_bytes();
    path.extend_from_slice(std::env::var_os("PATH").unwrap_or_default().as_bytes());
    OsString::from_vec(path)
}

/// Returns the caller's environment, adjusted for the world's root user.
fn environment(world: &str) -> Vec<(OsString, OsString)> {
    let stale = [
        "PATH",
        "HOME",
        "USER",
        "LOGNAME",
        "MAIL",
        "XDG_RUNTIME_DIR",
        "DBUS_SESSION_BUS_ADDRESS",
        "TERRARIUM_WORLD",
    ];
    let kept = std::env::vars_os().filter(|(name, _)| !stale.iter().any(|s| name == s));
    let new =
        [("HOME", "/root"), ("USER", "root"), ("LOGNAME", "root"), ("TERRARIUM_WORLD", world)];
    let new = new.map(|(name, value)| (name.into(), value.into()));
    let prompt = std::env::var_os("PS1")
        .is_none()
        .then(|| ("PS1".into(), prompt(machines::HOME_MACHINE).into()));
    kept.chain(new).chain(prompt).chain([("PATH".into(), path())]).collect()
}

/// Returns the command's exit code. If Ctrl-C killed the command, this function instead kills this
/// process with SIGINT. Otherwise a loop in the outer shell would keep running after Ctrl-C.
pub fn end_as(code: u8, argv: &[OsString]) -> ExitCode {
    if code == 128 + Signal::SIGINT as u8 && !argv.is_empty() {
        // SAFETY: the default action replaces no handler.
        let _ = unsafe { signal(Signal::SIGINT, SigHandler::SigDfl) };
        let _ = SigSet::from(Signal::SIGINT).thread_unblock();
        let _ = raise(Signal::SIGINT);
    }
    code.into()
}

/// Returns the signals that [`attend`] handles on behalf of the child.
fn forwarded() -> SigSet {
    SigSet::from_iter([
        Signal::SIGCHLD,
        Signal::SIGINT,
        Signal::SIGQUIT,
        Signal::SIGTERM,
        Signal::SIGHUP,
        Signal::SIGUSR1,
        Signal::SIGUSR2,
        Signal::SIGWINCH,
    ])
}

/// Runs the closure `inside` in a child process and waits for the child. Returns its exit code, or
/// 128 plus the number of the signal that killed it.
///
/// Signals are blocked here and forwarded to the child. When the child is suspended, this process
/// suspends its own process group too, because the user's shell would hang otherwise. Afterwards
/// the terminal is returned to its original owner.
pub fn attend(inside: impl FnOnce() -> u8) -> Result<u8> {
    let was = terminal().and_then(|terminal| Some((terminal, fstat(terminal).ok()?)));
    let code = wait_for(in_child(inside)?, &mut Group::Ours);
    if let Some((terminal, was)) = was {
        let _ = fchown(terminal, Some(Uid::from_raw(was.st_uid)), Some(Gid::from_raw(was.st_gid)));
    }
    code
}

fn wait_for(child: Pid, group: &mut Group) -> Result<u8> {
    let mut signals = forwarded();
    if *group != Group::Ours {
        signals.add(Signal::SIGTSTP);
    }
    signals.thread_block().when(|| "blocking signals")?;
    loop {
        match waitpid(child, Some(WaitPidFlag::WNOHANG | WaitPidFlag::WUNTRACED))
            .when(|| "waiting for the command")?
        {
            WaitStatus::Exited(_, code) => return Ok(u8::try_from(code & 0xff).unwrap_or(FAILED)),
            WaitStatus::Signaled(_, signal, _) => return Ok(128 + signal as u8),
            WaitStatus::Stopped(_, signal) => stop_with(child, signal, group),
            _ => forward(child, *group, wait_signal(&signals)?),
        }
    }
}

/// Handles a child that has been suspended. Normally this suspends the whole job, and resumes the
/// child when the job continues. But if the child was suspended only because it needs the terminal,
/// and we hold the terminal, this gives the terminal to the child instead.
fn stop_with(child: Pid, signal: Signal, group: &mut Group) {
    let asks = *group == Group::Own && matches!(signal, Signal::SIGTTIN | Signal::SIGTTOU);
    if !(asks && holds_terminal()) {
        if *group == Group::Foreground {
            give_terminal(getpgrp());
        }
        let _ = kill(Pid::from_raw(0), Signal::SIGSTOP);
    }
    if (asks || *group == Group::Foreground) && holds_terminal() {
        give_terminal(child);
        *group = Group::Foreground;
    } else if *group == Group::Foreground {
        // The outer shell has the terminal now, and keeps it when the job ends.
        *group = Group::Own;
    }
    let _ = kill(signal_target(child, *group), Signal::SIGCONT);
}

/// Returns the target for a keyboard signal: the child's process group if the child has its own,
/// and otherwise the child itself.
fn signal_target(child: Pid, group: Group) -> Pid {
    if group == Group::Ours { child } else { Pid::from_raw(-child.as_raw()) }
}

/// Waits for a signal. Returns its number and whether the kernel generated it, as it does for a key
/// such as Ctrl-C.
fn wait_signal(signals: &SigSet) -> Result<(libc::c_int, bool)> {
    // SAFETY: both pointers are to live values; siginfo_t is plain data that the kernel fills.
    unsafe {
        let mut info: libc::siginfo_t = std::mem::zeroed();
        let number = libc::sigwaitinfo(signals.as_ref(), &raw mut info);
        match Errno::result(number) {
            Ok(number) => Ok((number, info.si_code == libc::SI_KERNEL)),
            Err(Errno::EINTR) => Ok((libc::SIGCHLD, true)),
            Err(reason) => Err(Error::new("waiting for a signal", reason)),
        }
    }
}

fn forward(child: Pid, group: Group, (number, from_terminal): (libc::c_int, bool)) {
    if number == libc::SIGCHLD || from_terminal && group == Group::Ours {
        return;
    }
    if let Ok(signal) = Signal::try_from(number) {
        let _ = kill(if from_terminal { signal_target(child, group) } else { child }, signal);
    }
}
