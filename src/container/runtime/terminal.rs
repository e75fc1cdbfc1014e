//! Relays between the user's terminal and a terminal in a container.

use std::fs::File;
use std::io::{self, IsTerminal, Write};
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, OwnedFd};

use crossterm::terminal::{disable_raw_mode, enable_raw_mode};
use nix::errno::Errno;
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::signal::{SigSet, Signal};
use nix::sys::signalfd::{SfdFlags, SignalFd};

/// After the end of the input, the relay waits this many milliseconds for more output.
const LINGER_MS: u16 = 300;
/// Ctrl-D, which a terminal turns into the end of the input.
const END_OF_INPUT: u8 = 4;

/// Copies the window size from one terminal to another. Does nothing if `from` is not a terminal.
pub fn copy_size(from: BorrowedFd, to: BorrowedFd) {
    let mut size = libc::winsize { ws_row: 0, ws_col: 0, ws_xpixel: 0, ws_ypixel: 0 };
    // SAFETY: the structure outlives both calls.
    unsafe {
        if libc::ioctl(from.as_raw_fd(), libc::TIOCGWINSZ, &raw mut size) == 0 {
            libc::ioctl(to.as_raw_fd(), libc::TIOCSWINSZ, &raw const size);
        }
    }
}

/// Relays between the standard streams and `master`, until `done` becomes readable or either side
/// hangs up. Pending output is shown before it returns.
pub fn pass_through(master: &OwnedFd, done: BorrowedFd) -> io::Result<()> {
    Relay::default().run(master, done)
}

/// The options of a relay.
#[derive(Default)]
pub(crate) struct Relay {
    /// The escape character, which is a control character. Typing it followed by `q` ends the
    /// relay. Typing it twice sends one escape character to the container.
    pub escape: Option<u8>,
    /// A file that receives a copy of the output.
    pub log: Option<File>,
    /// Whether the end of the input is passed on as Ctrl-D instead of ending the relay.
    pub outlasts_input: bool,
}

#[derive(Clone, Copy, PartialEq)]
enum Phase {
    Relaying,
    InputEnded,
    /// The `done` descriptor is readable, and only pending output remains to be shown.
    Finishing,
}

impl Relay {
    /// Does the same as [`pass_through`], with these options.
    pub fn run(mut self, master: &OwnedFd, done: BorrowedFd) -> io::Result<()> {
        if !io::stdin().is_terminal() {
            return self.relay(master, done);
        }
        enable_raw_mode()?;
        let result = self.relay(master, done);
        disable_raw_mode()?;
        result
    }

    fn relay(&mut self, master: &OwnedFd, done: BorrowedFd) -> io::Result<()> {
        let stdin = io::stdin();
        let (resizes, mut keys) = (resize_notices()?, File::from(master.try_clone()?));
        copy_size(stdin.as_fd(), master.as_fd());
        let (mut phase, mut is_escaped) = (Phase::Relaying, false);
        loop {
            let fds = [master.as_fd(), resizes.as_fd(), done, stdin.as_fd()];
            let [has_output, is_resized, is_done, has_input] = match phase {
                Phase::Relaying => wait(&fds, PollTimeout::NONE),
                Phase::InputEnded if self.outlasts_input => wait(&fds[..3], PollTimeout::NONE),
                Phase::InputEnded => wait(&fds[..3], LINGER_MS.into()),
                Phase::Finishing => wait(&fds[..1], PollTimeout::ZERO),
            }?;
            if is_resized {
                let _ = resizes.read_signal();
                copy_size(stdin.as_fd(), master.as_fd());
            }
            let timed_out = !(has_output || is_resized || is_done || has_input);
            if timed_out || has_output && !self.show(master)? {
                return Ok(());
            }
            // Delay input while output is pending, so that the echo of the input cannot fill the
            // terminal's buffer.
            if has_input && (!has_output || stdin.is_terminal()) {
                let mut buffer = [0; 1024];
                let length = nix::unistd::read(stdin.as_fd(), &mut buffer).unwrap_or(0);
                let Some(typed) = self.filter(&buffer[..length], &mut is_escaped) else {
                    return Ok(());
                };
                keys.write_all(&typed)?;
                if length == 0 {
                    phase = Phase::InputEnded;
                    keys.write_all(if self.outlasts_input { &[END_OF_INPUT] } else { &[] })?;
                }
            }
            if is_done {
                phase = Phase::Finishing;
            }
        }
    }

    /// Removes escape sequences from typed bytes. Returns `None` if the user asks to leave.
    fn filter(&self, typed: &[u8], is_escaped: &mut bool) -> Option<Vec<u8>> {
        let mut passed = Vec::with_capacity(typed.len());
        for &byte in typed {
            match (std::mem::take(is_escaped), Some(byte) == self.escape) {
                (true, _) if byte == b'q' => return None,
                (false, true) => *is_escaped = true,
                _ => passed.push(byte),
            }
        }
        Some(passed)
    }

    /// Shows the container's output. Returns false if its terminal has hung up.
    fn show(&mut self, master: &OwnedFd) -> io::Result<bool> {
        let mut buffer = [0; 16384];
        let length = nix::unistd::read(master, &mut buffer).unwrap_or(0);
        let mut stdout = io::stdout().lock();
        stdout.write_all(&buffer[..length])?;
        stdout.flush()?;
        if let Some(log) = &mut self.log {
            log.write_all(&buffer[..length])?;
        }
        Ok(length > 0)
    }
}

/// Polls up to four descriptors. Returns whether each one is ready.
fn wait(fds: &[BorrowedFd], timeout: PollTimeout) -> io::Result<[bool; 4]> {
    let mut fds: Vec<_> = fds.iter().map(|fd| PollFd::new(*fd, PollFlags::POLLIN)).collect();
    while let Err(error) = poll(&mut fds, timeout) {
        if error != Errno::EINTR {
            return Err(error.into());
        }
    }
    Ok(std::array::from_fn(|index| fds.get(index).and_then(PollFd::any).unwrap_or(false)))
}

fn resize_notices() -> io::Result<SignalFd> {
    let mask = SigSet::from(Signal::SIGWINCH);
    mask.thread_block()?;
    Ok(SignalFd::with_flags(&mask, SfdFlags::SFD_NONBLOCK | SfdFlags::SFD_CLOEXEC)?)
}

#[cfg(test)]
mod tests {
    use super::Relay;

    #[test]
    fn the_escape_sequence_works_across_reads() {
        let (relay, mut is_escaped) = (Relay { escape: Some(1), ..Relay::default() }, false);
        assert_eq!(relay.filter(b"q\x01\x01q\x01", &mut is_escaped).unwrap(), b"q\x01q");
        assert_eq!(relay.filter(b"q", &mut is_escaped), None);
    }
}
