//! Safe wrappers for the system calls that `nix` lacks or makes awkward.
//!
//! See fsopen(2), fsconfig(2), fsmount(2), prctl(2) and unix(7).

use std::ffi::{CStr, CString};
use std::io::{IoSlice, IoSliceMut};
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};
use std::os::unix::net::UnixStream;

use nix::errno::Errno;
use nix::sys::socket::{ControlMessage, ControlMessageOwned, MsgFlags, recvmsg, sendmsg};
use nix::{NixPath, Result};

use super::super::spec::DROPPED;

fn fd_of(result: i64) -> Result<OwnedFd> {
    let fd = RawFd::try_from(Errno::result(result)?).unwrap_or(-1);
    // SAFETY: the kernel has just created this descriptor, so nothing else owns it.
    Ok(unsafe { OwnedFd::from_raw_fd(fd) })
}

/// Creates a detached mount of a kernel file system. `data` holds its options (`a=b,c`), and
/// `flags` are those of mount(2).
pub fn new_mount(fstype: &str, name: &str, data: &str, flags: u64) -> Result<OwnedFd> {
    // SAFETY: the string lives until after the call.
    let open = |name: &CStr| unsafe {
        libc::syscall(libc::SYS_fsopen, name.as_ptr(), libc::FSOPEN_CLOEXEC)
    };
    let context = fd_of(fstype.with_nix_path(open)?)?;
    configure(&context, "source", Some(name))?;
    for option in data.split(',').filter(|o| !o.is_empty()) {
        match option.split_once('=') {
            Some((key, value)) => configure(&context, key, Some(value))?,
            None => configure(&context, option, None)?,
        }
    }
    let create = libc::FSCONFIG_CMD_CREATE;
    // SAFETY: the null pointers are required by this command.
    Errno::result(unsafe {
        libc::syscall(libc::SYS_fsconfig, context.as_raw_fd(), create, 0usize, 0usize, 0)
    })?;
    // The four low flags equal their MOUNT_ATTR_* counterparts.
    let (close, flags) = (libc::FSMOUNT_CLOEXEC, flags & 0xf);
    // SAFETY: the call takes no pointers.
    fd_of(unsafe { libc::syscall(libc::SYS_fsmount, context.as_raw_fd(), close, flags) })
}

fn configure(context: &OwnedFd, key: &str, value: Option<&str>) -> Result<()> {
    let held = value.map(CString::new).transpose().map_err(|_| Errno::EINVAL)?;
    let command = if held.is_some() { libc::FSCONFIG_SET_STRING } else { libc::FSCONFIG_SET_FLAG };
    let value = held.as_ref().map_or(std::ptr::null(), |v| v.as_ptr());
    let set = |key: &CStr| {
        // SAFETY: the strings live until after the call.
        unsafe {
            libc::syscall(libc::SYS_fsconfig, context.as_raw_fd(), command, key.as_ptr(), value, 0)
        }
    };
    Errno::result(key.with_nix_path(set)?).map(drop)
}

/// Removes [`DROPPED`] from the capability bounding set.
pub fn drop_capabilities() -> Result<()> {
    drop_more_capabilities(0)
}

/// Removes [`DROPPED`] and the capabilities whose bits are set in `more` from the bounding set.
pub(super) fn drop_more_capabilities(more: u64) -> Result<()> {
    let bits = DROPPED.iter().fold(more, |bits, (_, number)| bits | 1 << number);
    for number in (0..64).filter(|number| bits >> number & 1 == 1) {
        // SAFETY: the call takes no pointers.
        match Errno::result(unsafe { libc::prctl(libc::PR_CAPBSET_DROP, number as libc::c_ulong) })
        {
            Err(Errno::EINVAL) => break, // beyond the last capability of this kernel
            result => drop(result?),
        }
    }
    Ok(())
}

/// Sends one byte together with file descriptors.
pub(super) fn send_fds(stream: &UnixStream, byte: u8, fds: &[RawFd]) -> Result<()> {
    let (rights, flags) = ([ControlMessage::ScmRights(fds)], MsgFlags::MSG_NOSIGNAL);
    sendmsg::<()>(stream.as_raw_fd(), &[IoSlice::new(&[byte])], &rights, flags, None).map(drop)
}

/// Receives one byte and the descriptors sent with it. The byte is `None` at the end of the stream.
pub(super) fn receive_fds(stream: &UnixStream) -> Result<(Option<u8>, Vec<OwnedFd>)> {
    // 253 is the kernel's limit for one message (SCM_MAX_FD).
    let (mut byte, mut space) = ([0], nix::cmsg_space!([RawFd; 253]));
    let mut buffers = [IoSliceMut::new(&mut byte)];
    let flags = MsgFlags::MSG_CMSG_CLOEXEC;
    let message = recvmsg::<()>(stream.as_raw_fd(), &mut buffers, Some(&mut space), flags)?;
    let mut fds = Vec::new();
    for control in message.cmsgs()? {
        if let ControlMessageOwned::ScmRights(received) = control {
            // SAFETY: the kernel has just created these descriptors, so nothing else owns them.
            fds.extend(received.into_iter().map(|fd| unsafe { OwnedFd::from_raw_fd(fd) }));
        }
    }
    let length = message.bytes;
    Ok(((length == 1).then_some(byte[0]), fds))
}

/// Returns true if `id` exists in this user namespace. `map` is `uid_map` or `gid_map`.
pub(super) fn is_mapped(map: &str, id: u32) -> bool {
    let ranges = std::fs::read_to_string(format!("/proc/self/{map}")).unwrap_or_default();
    ranges.lines().any(|range| {
        let numbers: Vec<u32> = range.split_whitespace().flat_map(str::parse).collect();
        matches!(numbers[..], [first, _, count] if first <= id && id - first < count)
    })
}
