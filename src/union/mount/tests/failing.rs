//! A branch on a real directory that injects failures.

use std::cell::Cell;
use std::ffi::{OsStr, OsString};
use std::os::fd::OwnedFd;

use crate::union::branch::{
    At, Branch, Change, Entry, Errno, Key, Kind, Replace, Result, Space, Stat,
};
use crate::union::mount::dir_handle::Dir;
use crate::union::mount::disk_branch::RealBranch;

/// When and how modifying operations fail.
#[derive(Debug, Clone, Copy)]
pub struct Fault {
    /// The number of operations that still succeed.
    pub after: u64,
    /// The error of the next operation. A failing write first writes half of its data.
    pub errno: Errno,
    /// If true, all later operations fail too, as if the process had been killed.
    pub for_ever: bool,
}

thread_local! {
    static FAULT: Cell<Option<Fault>> = const { Cell::new(None) };
}

/// Sets or clears this thread's fault. Returns the previous fault, or `None` if that fault has
/// already occurred.
pub fn set_fault(fault: Option<Fault>) -> Option<Fault> {
    FAULT.replace(fault).filter(|fault| fault.after > 0)
}

/// Counts an operation, and returns the error if the fault is due.
fn step() -> Result<()> {
    let Some(fault) = FAULT.get() else { return Ok(()) };
    FAULT.set(
        (fault.after > 0 || fault.for_ever)
            .then(|| Fault { after: fault.after.saturating_sub(1), ..fault }),
    );
    if fault.after > 0 { Ok(()) } else { Err(fault.errno) }
}

/// The branch.
pub struct Failing(pub RealBranch);

impl<'a> From<At<'a, Failing>> for At<'a, RealBranch> {
    fn from(at: At<'a, Failing>) -> Self {
        match at {
            At::Name(dir, name) => At::Name(dir, name),
            At::Dir(dir) => At::Dir(dir),
            At::File(file) => At::File(file),
        }
    }
}

/// Forwards operations to the real branch. Those marked with `step` can fail.
macro_rules! verbs {
    ($($(@$step:ident)? $name:ident($($arg:ident: $type:ty),*) -> $out:ty;)*) => {$(
        fn $name(&self, $($arg: $type),*) -> $out {
            $($step()?;)?
            self.0.$name($($arg.into()),*)
        }
    )*};
}

impl Branch for Failing {
    type Dir = Dir;
    type File = OwnedFd;

    verbs! {
        root() -> Dir;
        dir(at: &Dir, name: &OsStr) -> Result<Dir>;
        known_dir(at: &Dir, name: &OsStr, key: Key) -> Result<Dir>;
        keep(dir: &Dir) -> ();
        moved(dir: &Dir, parent: &Dir, name: &OsStr) -> ();
        stat(at: At<'_, Self>) -> Result<Stat>;
        list(dir: &Dir, each: &mut dyn FnMut(Entry<'_>)) -> Result<()>;
        readlink(at: &Dir, name: &OsStr) -> Result<OsString>;
        open(at: &Dir, name: &OsStr, write: bool) -> Result<OwnedFd>;
        xattr(at: At<'_, Self>, name: &OsStr) -> Result<Vec<u8>>;
        xattrs(at: At<'_, Self>) -> Result<Vec<OsString>>;
        space() -> Result<Space>;
        @step create(at: &Dir, name: &OsStr, mode: u32) -> Result<OwnedFd>;
        @step mkdir(at: &Dir, name: &OsStr, mode: u32) -> Result<()>;
        @step mknod(at: &Dir, name: &OsStr, kind: Kind, mode: u32, rdev: u64) -> Result<()>;
        @step symlink(at: &Dir, name: &OsStr, target: &OsStr) -> Result<()>;
        @step link(from: &Dir, name: &OsStr, to: &Dir, new: &OsStr) -> Result<()>;
        @step unlink(at: &Dir, name: &OsStr) -> Result<()>;
        @step rmdir(at: &Dir, name: &OsStr) -> Result<()>;
        @step rename(from: &Dir, name: &OsStr, to: &Dir, new: &OsStr, replace: Replace) -> Result<()>;
        @step change(at: At<'_, Self>, change: &Change) -> Result<()>;
        @step set_xattr(at: At<'_, Self>, name: &OsStr, value: &[u8], flags: i32) -> Result<()>;
        @step remove_xattr(at: At<'_, Self>, name: &OsStr) -> Result<()>;
    }

    fn reopen(file: &OwnedFd) -> Result<OwnedFd> {
        RealBranch::reopen(file)
    }

    fn copy(from: &OwnedFd, to: &OwnedFd, size: u64) -> Result<()> {
        let done = step();
        RealBranch::copy(from, to, if done.is_ok() { size } else { size / 2 }).and(done)
    }

    fn read(file: &OwnedFd, buffer: &mut [u8], offset: u64) -> Result<usize> {
        RealBranch::read(file, buffer, offset)
    }

    fn write(file: &OwnedFd, data: &[u8], offset: u64) -> Result<usize> {
        let done = step();
        let some = if done.is_ok() { data } else { &data[..data.len() / 2] };
        RealBranch::write(file, some, offset).and_then(|wrote| done.map(|()| wrote))
    }
}
