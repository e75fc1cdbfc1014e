//! The door: what every process leaves behind before it is inside, whichever way it comes ([`super::init`], [`super::enter`]).
//!
//! * Descriptors: only standard input, output and error go in, and none of them may be a folder, for every folder leads on
//!   to the one above it.
//! * The session keyring (session-keyring(7)): where a login keeps its keys. It is inherited through every namespace.
//! * The right to leave a core(5): many machines start a program of their own, as root, for each that crashes.
//! * What [`seccomp`] refuses.

use std::fs::File;
use std::io;
use std::os::fd::{BorrowedFd, IntoRawFd, OwnedFd, RawFd};

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, FdFlag, OFlag, fcntl, open};
use nix::sys::resource::{Resource, setrlimit};
use nix::sys::stat::{Mode, SFlag, fstat};
use nix::unistd::{chdir, dup2_stderr, dup2_stdin, dup2_stdout, setsid};

use super::{Error, Result, seccomp};

/// Goes through the door. Descriptors see [`close_the_rest`].
///
/// # Errors
/// What could not be left behind; then the process must not go on.
pub fn pass() -> Result<()> {
    for fd in 0..3 {
        // SAFETY: only looked at; a number that is not open is an error.
        let found = fstat(unsafe { BorrowedFd::borrow_raw(fd) });
        if found.is_ok_and(|found| {
            SFlag::from_bits_truncate(found.st_mode) & SFlag::S_IFMT == SFlag::S_IFDIR
        }) {
            return Err(Error::new(
                format!("descriptor {fd}"),
                "it is a folder of this machine, which would lead out",
            ));
        }
    }
    // No other limit stops that program, and 0 does not. Whose own is 0 for good cannot have it.
    let _ = setrlimit(Resource::RLIMIT_CORE, 1, 1);
    // SAFETY: plain numbers; the null name asks for an anonymous keyring. A kernel without keys has none to hide.
    unsafe { libc::syscall(libc::SYS_keyctl, libc::KEYCTL_JOIN_SESSION_KEYRING, 0usize) };
    seccomp::put_on()
}

/// Lets no descriptor but standard input, output and error pass to the next program. May be called between fork and exec.
pub fn close_the_rest() -> io::Result<()> {
    // SAFETY: plain numbers; nothing is closed before exec.
    let done =
        unsafe { libc::syscall(libc::SYS_close_range, 3, u32::MAX, libc::CLOSE_RANGE_CLOEXEC) };
    Ok(Errno::result(done).map(drop)?)
}

/// Closes every descriptor but two, and makes standard input, output and error nothing.
pub fn keep_only(mut kept: [RawFd; 2]) -> io::Result<()> {
    let nothing = File::options().read(true).write(true).open("/dev/null")?.into_raw_fd();
    kept.sort_unstable();
    // SAFETY: plain numbers; nobody uses again what is closed here, for this process is a fork that goes its own way.
    unsafe {
        (0..3).for_each(|fd| _ = libc::dup2(nothing, fd));
        for (first, last) in
            [(3, kept[0] - 1), (kept[0] + 1, kept[1] - 1), (kept[1] + 1, RawFd::MAX)]
        {
            libc::syscall(libc::SYS_close_range, first, last, 0);
        }
    }
    Ok(())
}

/// Lets an open descriptor survive exec. May be called between fork and exec.
pub fn keep_on_exec(fd: RawFd) -> io::Result<()> {
    // SAFETY: the descriptor is open; it is borrowed for this call alone.
    let fd = unsafe { BorrowedFd::borrow_raw(fd) };
    fcntl(fd, FcntlArg::F_SETFD(FdFlag::empty()))?;
    Ok(())
}

/// Makes a descriptor standard input, output and error.
pub fn stand_on(fd: &OwnedFd) -> nix::Result<()> {
    dup2_stdin(fd)?;
    dup2_stdout(fd)?;
    dup2_stderr(fd)
}

/// A daemon has no terminal, no folder and no standard streams; nor has a container's first program.
pub fn leave_terminal() -> nix::Result<()> {
    setsid()?;
    chdir("/")?;
    stand_on(&open("/dev/null", OFlag::O_RDWR, Mode::empty())?)
}
