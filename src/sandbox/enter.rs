//! Joining a world from outside, and waiting for a command as a shell expects.
//!
//! The keeper's socket tells which process to join: its peer credentials name the keeper's pid as seen from here. One
//! `setns(2)` on that process's pidfd enters all its namespaces at once, as the same user. The command then runs as a
//! child inside, in a process group of its own: what it sends to its group (`kill 0`) must not reach whoever called us. On a
//! terminal its group holds that, as under su(1), and what the keys send reaches it alone; in a pipeline it is given the terminal
//! when it asks. When it stops, the whole job does.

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

/// The exit code of our own failures, as env(1) has it.
pub const FAILED: u8 = 125;

/// Moves this single-threaded process into the namespaces of the world at `place`; its children will live there.
pub fn join(place: &Place) -> Result<()> {
    // Whoever is inside could reach for what this process has open, until it is another program.
    prctl::set_dumpable(false).when(|| "closing this process to others")?;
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
        return Err(not_running(place)); // the number has passed on to a process of the machine
    }
    lend_streams();
    hold_streams_read_only();
    setns(pidfd.as_fd(), spaces).when(|| format!("joining world {}", place.name))
}

/// Opens the terminal, and files that are only to be read, anew by a mount that is read-only: whoever is inside uses them as before,
/// but cannot write to such a file, or open any of them to others (chmod(2)).
fn hold_streams_read_only() {
    // SAFETY: only looked at; a number that is not open is an error.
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
            return None; // another has its name by now
        }
        if is_read(&fd) {
            lseek(&held, lseek(fd, 0, Whence::SeekCur).ok()?, Whence::SeekSet).ok()?;
        }
        // SAFETY: both are open.
        unsafe { libc::dup2(held.as_raw_fd(), fd.as_raw_fd()) };
        Some(())
    };
    let own = if geteuid().is_root() { CloneFlags::empty() } else { CloneFlags::CLONE_NEWUSER };
    // SAFETY: a fork(2) of a process with one thread; the child has other mounts, but the same descriptors.
    let child =
        unsafe { libc::syscall(libc::SYS_clone, libc::CLONE_FILES | libc::SIGCHLD, 0, 0, 0, 0) };
    if child == 0 {
        if unshare(own | CloneFlags::CLONE_NEWNS).is_ok() {
            streams.into_iter().for_each(|fd| hold(fd).unwrap_or_default());
        }
        // SAFETY: it ends without running this program's exit handlers.
        unsafe { libc::_exit(0) };
    }
    let _ = waitpid(Pid::from_raw(i32::try_from(child).unwrap_or(-1)), None);
}

/// The process that keeps the world: with it the world ends.
pub fn keeper(place: &Place) -> Result<i32> {
    let stream = crate::world::client::connect(&place.socket()).map_err(|_| not_running(place))?;
    Ok(getsockopt(&stream, PeerCredentials).when(|| "asking who keeps the world")?.pid())
}

fn not_running(place: &Place) -> Error {
    let open = format!("it does not run; `terrarium run --world {}` opens it", place.name);
    let none = "there is none; `terrarium worlds` lists them".into();
    Error::new(format!("world {}", place.name), if place.dir.is_dir() { open } else { none })
}

/// As the machine's root: lets the world's root open by name (`/dev/stderr`) the pipes that he is given, and a terminal that is
/// root's own.
fn lend_streams() {
    for fd in (0..3).filter(|_| is_host_root()) {
        // SAFETY: only looked at, and given away; a number that is not open is an error.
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

/// A descriptor for a process, readable when it has ended.
pub fn open_pid(pid: libc::pid_t) -> Result<OwnedFd> {
    // SAFETY: plain numbers in, a new descriptor or an error out.
    let fd = unsafe { libc::syscall(libc::SYS_pidfd_open, pid, 0) };
    let fd = Errno::result(fd).when(|| format!("finding process {pid}"))?;
    // SAFETY: the kernel just made this descriptor for us.
    Ok(unsafe { OwnedFd::from_raw_fd(i32::try_from(fd).unwrap_or(-1)) })
}

/// Runs a command (a shell if there is none) as a child of this process, which has joined `world`, in `dir`. Gives its exit status: the
/// command's own, 126 or 127 as env(1), or 128 and the signal that ended it.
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
    let _ = setpgid(child, child); // here too: it may be the first to come so far
    let mut group = if on_terminal { Group::Foreground } else { Group::Own };
    let code = wait_for(child, &mut group);
    if group == Group::Foreground {
        give_terminal(getpgrp());
        // Who was killed, as all are when the world ends, could not put the terminal back.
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
    /// Ours: the keys reach it as they reach us.
    Ours,
    /// One of its own, behind ours.
    Own,
    /// One of its own, which was given the terminal.
    Foreground,
}

/// Whether the terminal is ours alone to give: in a pipeline it belongs to the others too.
fn has_terminal() -> bool {
    std::io::stdin().is_terminal() && std::io::stdout().is_terminal() && holds_terminal()
}

/// Whether this process's group is the terminal's foreground group.
fn holds_terminal() -> bool {
    terminal().is_some_and(|terminal| tcgetpgrp(terminal).is_ok_and(|group| group == getpgrp()))
}

/// The first of our three streams that is a terminal.
fn terminal() -> Option<BorrowedFd<'static>> {
    // SAFETY: only asked and told; a number that is not open is an error.
    let mut streams = (0..3).map(|fd| unsafe { BorrowedFd::borrow_raw(fd) });
    streams.find(|stream| isatty(stream).unwrap_or(false))
}

/// What programs of a whole screen turn on, turned off: the second screen, hidden cursors, marked pastes, the mouse, other keys. To
/// leave the second screen from the first one would move the cursor, so it is entered before.
const PLAIN: &str = "\x1b[?1049h\x1b[?1049l\x1b[?25h\x1b[?1;1000;1002;1003;1006;2004l\x1b>\x1b[0m";

/// Gives the terminal back with the settings that it had; `plain`: also after a program that could not leave its screen.
pub fn give_back(settings: Option<&Termios>, plain: bool) {
    let Some(terminal) = terminal() else { return };
    let _ = settings.map(|settings| tcsetattr(terminal, SetArg::TCSADRAIN, settings));
    let _ = plain.then(|| write(terminal, format!("{PLAIN}\r\n").as_bytes()));
}

/// How long a terminal may take to answer. It may be far away.
const ANSWER: Duration = Duration::from_secs(1);

/// Forgets what the terminal answered to those who were inside, for the shell outside would take it for typed. It answers in turn: so it
/// is asked where the cursor is, at places that nobody inside could foresee, and what comes before the answer is thrown away, with what
/// was typed ahead. The last place is its corner: that is its size, whatever was set inside.
pub fn forget_answers() {
    // Without a word from it: what is there by now.
    let is_dumb = std::env::var_os("TERM").is_none_or(|term| term == "dumb");
    let patience = if is_dumb { Duration::ZERO } else { ANSWER };
    // In a pipeline the others read it too.
    let is_piped =
        fstat(std::io::stdout()).is_ok_and(|out| out.st_mode & libc::S_IFMT == libc::S_IFIFO);
    let Some(terminal) = terminal().filter(|_| holds_terminal() && !is_piped) else { return };
    let Ok(settings) = tcgetattr(terminal) else { return };
    let _ = tcflow(terminal, FlowArg::TCOON); // somebody inside may have held its output
    let mut raw = settings.clone();
    cfmakeraw(&mut raw);
    let _ = tcsetattr(terminal, SetArg::TCSANOW, &raw);
    let columns = rand::random::<[u8; 6]>().map(|chance| chance % 16 + 1).into_iter();
    let (asked, answer): (String, String) = columns
        .map(|column| (format!("\x1b[1;{column}H\x1b[6n"), format!("\x1b[1;{column}R")))
        .unzip();
    let question = format!("{PLAIN}\x1b7\x1b[?6l{asked}\x1b[999;999H\x1b[6n\x1b8");
    let _ = (!is_dumb).then(|| write(terminal, question.as_bytes()));
    let (begun, mut heard, mut bytes) = (Instant::now(), String::new(), [0; 4096]);
    let corner = loop {
        let left = PollTimeout::try_from(patience.saturating_sub(begun.elapsed()))
            .unwrap_or(PollTimeout::ZERO);
        if !poll(&mut [PollFd::new(terminal, PollFlags::POLLIN)], left).is_ok_and(|ready| ready > 0)
        {
            break None;
        }
        let Ok(count @ 1..) = read(terminal, &mut bytes) else { break None };
        heard += &String::from_utf8_lossy(&bytes[..count]);
        let last = heard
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

/// Makes `group` the terminal's foreground group, from wherever we are.
fn give_terminal(group: Pid) {
    let background = SigSet::from_iter([Signal::SIGTTOU]);
    let _ = background.thread_block();
    let _ = terminal().map(|terminal| tcsetpgrp(terminal, group));
    let _ = background.thread_unblock();
}

/// Becomes the command. Returns the exit code only when that failed.
fn exec(argv: &[OsString], dir: &Path, world: &str) -> u8 {
    let _ = forwarded().thread_unblock();
    let there =
        || chdir(dir).when(|| format!("the folder {}, as it is seen inside", dir.display()));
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

/// Goes through the door; as root of the world, whoever we were outside.
fn pass() -> Result<()> {
    inherited::close_the_rest().when(|| "closing what was inherited")?;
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

/// What a shell without a prompt of its own says before each line: which machine, and where. (A bare `#` leaves a student
/// in the dark; bash's start files have the last word.)
pub fn prompt(machine: &str) -> String {
    format!("{machine}:$PWD# ")
}

/// Where commands are looked for inside: our own names first, the caller's folders last.
pub fn path() -> OsString {
    let mut path =
        format!("{}:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin:", shims::BIN)
            .into_bytes();
    path.extend_from_slice(std::env::var_os("PATH").unwrap_or_default().as_bytes());
    OsString::from_vec(path)
}

/// The caller's environment as root of the world sees it.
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

/// Ends this process as the command ended. Of Ctrl-C it dies as well, or the shell outside would go on with its loop.
pub fn end_as(code: u8, argv: &[OsString]) -> ExitCode {
    if code == 128 + Signal::SIGINT as u8 && !argv.is_empty() {
        // SAFETY: the default action replaces no handler.
        let _ = unsafe { signal(Signal::SIGINT, SigHandler::SigDfl) };
        let _ = SigSet::from(Signal::SIGINT).thread_unblock();
        let _ = raise(Signal::SIGINT);
    }
    code.into()
}

/// The signals that [`attend`] takes for the child.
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

/// Does in a child what leads `inside`, and waits for it as a good parent of a terminal's job does: passes signals on, stops when it
/// stops (with the whole process group, or the user's shell would hang), and gives its exit status, 128 and the signal if one ended
/// it. Blocks the signals that it takes. The terminal is then again whose it was (see [`lend_streams`]).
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
            _ => pass_on(child, *group, wait_signal(&signals)?),
        }
    }
}

/// The child stopped: stop this whole job too, and let the child go on when the job does. But if it only waits for a terminal that
/// is ours, give it that.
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
        // The shell outside has it, and keeps it when the job ends.
        *group = Group::Own;
    }
    let _ = kill(all_of(child, *group), Signal::SIGCONT);
}

/// Whom a key's signal is for.
fn all_of(child: Pid, group: Group) -> Pid {
    if group == Group::Ours { child } else { Pid::from_raw(-child.as_raw()) }
}

/// One signal that came, and whether the kernel sent it for a key of the terminal: then the child has it already.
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

fn pass_on(child: Pid, group: Group, (number, from_terminal): (libc::c_int, bool)) {
    if number == libc::SIGCHLD || from_terminal && group == Group::Ours {
        return;
    }
    if let Ok(signal) = Signal::try_from(number) {
        let _ = kill(if from_terminal { all_of(child, group) } else { child }, signal);
    }
}
