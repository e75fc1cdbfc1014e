//! Copying file content: by reflink if the file system supports it, otherwise by ranges. Holes are
//! preserved.

use std::os::fd::{AsRawFd, OwnedFd};

use nix::fcntl::copy_file_range;
use nix::unistd::{Whence, lseek};

use crate::sys;
use crate::union::branch::{Errno, Result};

/// `FICLONE` of `linux/fs.h`: share all blocks.
const FICLONE: libc::c_ulong = 0x4004_9409;

/// Copies the first `size` bytes of `from` into the empty file `to`.
pub fn content(from: &OwnedFd, to: &OwnedFd, size: u64) -> Result<()> {
    let end = libc::off_t::try_from(size).map_err(|_| Errno::EFBIG)?;
    if size == 0 {
        return Ok(());
    }
    // SAFETY: both descriptors are open files, and the call takes no pointers.
    let cloned = unsafe { libc::ioctl(to.as_raw_fd(), FICLONE, from.as_raw_fd()) } == 0;
    if !cloned {
        data(from, to, end)?;
    }
    // This extends a file that ends in a hole, and shortens a clone that is too long.
    sys::truncate(to, size)
}

/// Copies the ranges that contain data.
fn data(from: &OwnedFd, to: &OwnedFd, end: libc::off_t) -> Result<()> {
    let mut at = 0;
    while at < end {
        let (start, stop) = match lseek(from, at, Whence::SeekData) {
            Err(Errno::ENXIO) => return Ok(()),
            Err(_) => (at, end),
            Ok(start) => {
                (start, lseek(from, start, Whence::SeekHole).map_or(end, |stop| stop.min(end)))
            }
        };
        copy_range(from, to, start, stop)?;
        at = stop;
    }
    Ok(())
}

/// Copies one range in the kernel if possible, and otherwise through a buffer, skipping zero
/// blocks.
fn copy_range(from: &OwnedFd, to: &OwnedFd, mut at: libc::off_t, stop: libc::off_t) -> Result<()> {
    while at < stop {
        let (mut source, mut target) = (at, at);
        let length = usize::try_from(stop - at).map_err(|_| Errno::EFBIG)?;
        match copy_file_range(from, Some(&mut source), to, Some(&mut target), length) {
            Ok(0) => return Ok(()),
            Ok(copied) => at += copied as libc::off_t,
            Err(Errno::EINTR) => {}
            Err(
                Errno::EXDEV | Errno::EINVAL | Errno::ENOSYS | Errno::EOPNOTSUPP | Errno::EBADF,
            ) => {
                return copy_buffered(from, to, at, stop);
            }
            Err(e) => return Err(e),
        }
    }
    Ok(())
}

fn copy_buffered(
    from: &OwnedFd,
    to: &OwnedFd,
    mut at: libc::off_t,
    stop: libc::off_t,
) -> Result<()> {
    while at < stop {
        let want = usize::try_from(stop - at).unwrap_or(usize::MAX).min(1 << 20);
        let got = sys::read_at(from, at.cast_unsigned(), want)?;
        if got.is_empty() {
            return Ok(());
        }
        for block in got.chunks(4096) {
            if block.iter().any(|b| *b != 0) {
                sys::write_at(to, at.cast_unsigned(), block)?;
            }
            at += block.len() as libc::off_t;
        }
    }
    Ok(())
}
