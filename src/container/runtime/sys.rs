//! The few system calls that `nix` does not have, each behind a function that cannot be used wrongly by its callers here.
//!
//! Source: fsopen(2), fsconfig(2), fsmount(2), prctl(2).

use std::ffi::{CStr, CString};
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};

use nix::errno::Errno;
use nix::{NixPath, Result};

use super::super::spec::DROPPED;

fn fd_of(result: i64) -> Result<OwnedFd> {
    let fd = RawFd::try_from(Errno::result(result)?).unwrap_or(-1);
    // SAFETY: the kernel just gave us this descriptor; nobody else owns it.
    Ok(unsafe { OwnedFd::from_raw_fd(fd) })
}

/// A detached mount of a kernel filesystem. `data` is its options, `a=b,c`; `flags` are mount(2)'s.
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
    // SAFETY: the null pointers are what the command wants.
    Errno::result(unsafe {
        libc::syscall(libc::SYS_fsconfig, context.as_raw_fd(), create, 0usize, 0usize, 0)
    })?;
    let (close, flags) = (libc::FSMOUNT_CLOEXEC, flags & 0xf); // the four low flags have the same numbers as MOUNT_ATTR_*
    // SAFETY: no memory is handed over.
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

/// Takes [`DROPPED`] out of the bounding set of capabilities.
pub fn drop_capabilities() -> Result<()> {
    // SAFETY: no memory is handed over.
    let drop_one =
        |number: i32| Errno::result(unsafe { libc::prctl(libc::PR_CAPBSET_DROP, number) });
    DROPPED.iter().try_for_each(|(_, number)| drop_one(*number).map(drop))
}
