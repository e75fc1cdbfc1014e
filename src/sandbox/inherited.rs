//! Before a process enters a world, through [`super::init`] or [`super::enter`], it gives up the
//! following:
//!
//! * Descriptors. Only standard input, output and error are kept. None of them may be a directory,
//!   because `..` would lead from there to the rest of the host.
//! * The session keyring (session-keyring(7)), which holds the keys of the user's login session and
//!   is inherited across all namespaces.
//! * Core dumps (core(5)), because many hosts run a handler as root for each crash.
//! * The system calls that [`seccomp`] blocks.

use std::fs::File;
use std::io;
use std::os::fd::{BorrowedFd, IntoRawFd, OwnedFd, RawFd};

use nix::errno::Errno;
use nix::fcntl::{FcntlArg, FdFlag, OFlag, fcntl, open};
use nix::sys::resource::{Resource, setrlimit};
use nix::sys::stat::{Mode, SFlag, fstat};
use nix::unistd::{chdir, dup2_stderr, dup2_stdin, dup2_stdout, setsid};

use super::{Error, Result, seccomp};
use crate::i18n::Message;

/// Applies the restrictions listed above. It does not close the descriptors, so call
/// [`close_the_rest`] as well.
///
/// # Errors
/// Fails if a restriction cannot be applied. The process must not continue in that case.
pub fn pass() -> Result<()> {
    for fd in 0..3 {
        // SAFETY: the descriptor is only inspected; a closed one results in an error.
        let found = fstat(unsafe { BorrowedFd::borrow_raw(fd) });
        if found.is_ok_and(|found| {
            SFlag::from_bits_truncate(found.st_mode) & SFlag::S_IFMT == SFlag::S_IFDIR
        }) {
            return Err(Error::new(
                format!("descriptor {fd}"),
                Message::new("sandbox-directory-stream"),
            ));
        }
    }
    // Only a limit of exactly 1 stops the kernel from running the core dump handler; a limit of 0
    // does not. The call fails if the hard limit is already 0.
    let _ = setrlimit(Resource::RLIMIT_CORE, 1, 1);
    // SAFETY: the arguments are plain numbers; a null name requests an anonymous keyring. A failure
    // means that the kernel has no keyrings to hide.
    unsafe { libc::syscall(libc::SYS_keyctl, libc::KEYCTL_JOIN_SESSION_KEYRING, 0usize) };
    seccomp::put_on()
}

/// Marks all descriptors except 0, 1 and 2 close-on-exec. Safe to call between fork and exec.
pub fn close_the_rest() -> io::Result<()> {
    // SAFETY: plain numbers; nothing is closed before exec.
    let done =
        unsafe { libc::syscall(libc::SYS_close_range, 3, u32::MAX, libc::CLOSE_RANGE_CLOEXEC) };
    Ok(Errno::result(done).map(drop)?)
}

/// Closes all descriptors except those in `kept`, and redirects the standard streams to
/// `/dev/null`.
pub fn keep_only(mut kept: [RawFd; 2]) -> io::Result<()> {
    let nothing = File::options().read(true).write(true).open("/dev/null")?.into_raw_fd();
    kept.sort_unstable();
    // SAFETY: the arguments are plain numbers. This process is a fork that never returns to the
    // code that owns the closed descriptors.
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
    // SAFETY: the descriptor is open, and it is borrowed only for this call.
    let fd = unsafe { BorrowedFd::borrow_raw(fd) };
    fcntl(fd, FcntlArg::F_SETFD(FdFlag::empty()))?;
    Ok(())
}

/// Redirects standard input, output and error to `fd`.
pub fn stand_on(fd: &OwnedFd) -> nix::Result<()> {
    dup2_stdin(fd)?;
    dup2_stdout(fd)?;
    dup2_stderr(fd)
}

/// Detaches from the terminal, the working directory and the standard streams, as a daemon or a
/// container's init does.
pub fn leave_terminal() -> nix::Result<()> {
    setsid()?;
    chdir("/")?;
    stand_on(&open("/dev/null", OFlag::O_RDWR, Mode::empty())?)
}
