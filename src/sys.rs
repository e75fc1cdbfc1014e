//! File system calls that the standard library and `nix` lack, or that branches and bricks need in
//! a different form.

use std::ffi::{CStr, c_char};
use std::os::fd::{AsFd, AsRawFd, BorrowedFd, OwnedFd, RawFd};
use std::path::Path;

use nix::errno::Errno;
use nix::fcntl::{OFlag, openat};
use nix::sys::stat::Mode;
use nix::sys::uio::pwrite;
use nix::unistd::{fdatasync, fsync, ftruncate};
use nix::{NixPath, Result};

/// openat(2), always close-on-exec.
pub fn open_at<P: ?Sized + NixPath>(
    dir: impl AsFd,
    path: &P,
    flags: i32,
    mode: u32,
) -> Result<OwnedFd> {
    openat(
        dir,
        path,
        OFlag::from_bits_retain(flags | libc::O_CLOEXEC),
        Mode::from_bits_truncate(mode),
    )
}

/// The target of an extended-attribute call. A final symbolic link is not followed.
#[derive(Debug, Clone, Copy)]
pub enum Of<'a> {
    /// An open file. This is the fastest kind of target.
    File(BorrowedFd<'a>),
    Name(BorrowedFd<'a>, &'a Path),
    Path(&'a Path),
}

impl Of<'_> {
    /// Calls the variant that fits the target: an open file, a name in a directory, or a path.
    fn call(
        self,
        file: impl Fn(RawFd) -> libc::ssize_t,
        name_at: impl Fn(RawFd, *const c_char) -> libc::c_long,
        by_path: impl Fn(*const c_char) -> libc::ssize_t,
    ) -> Result<usize> {
        let done = match self {
            Self::File(open) => file(open.as_raw_fd()),
            Self::Name(dir, name) if has_xattrat() => {
                name.with_nix_path(|name| name_at(dir.as_raw_fd(), name.as_ptr()))? as libc::ssize_t
            }
            Self::Name(dir, name) => {
                let path = Path::new("/proc/self/fd").join(dir.as_raw_fd().to_string()).join(name);
                path.with_nix_path(|path| by_path(path.as_ptr()))?
            }
            Self::Path(path) => path.with_nix_path(|path| by_path(path.as_ptr()))?,
        };
        Errno::result(done).map(isize::cast_unsigned)
    }
}

/// Returns true if the kernel has the `*xattrat` calls (Linux 6.13). They are twice as fast as
/// going through a path in `/proc`.
fn has_xattrat() -> bool {
    static KNOWN: std::sync::OnceLock<bool> = std::sync::OnceLock::new();
    *KNOWN.get_or_init(|| {
        // SAFETY: the call asks only for a length, so it writes to no buffer.
        let n = unsafe {
            libc::syscall(LISTXATTRAT, libc::AT_FDCWD, c"/".as_ptr(), 0, std::ptr::null::<u8>(), 0)
        };
        n >= 0
    })
}

const SETXATTRAT: libc::c_long = 463;
const GETXATTRAT: libc::c_long = 464;
const LISTXATTRAT: libc::c_long = 465;
const REMOVEXATTRAT: libc::c_long = 466;
const NOFOLLOW: libc::c_int = libc::AT_SYMLINK_NOFOLLOW;

/// `struct xattr_args` of linux/xattr.h.
#[repr(C, align(8))]
struct XattrArgs {
    value: u64,
    size: u32,
    flags: u32,
}

fn args(value: *const u8, size: usize, flags: i32) -> XattrArgs {
    XattrArgs {
        value: value as u64,
        size: u32::try_from(size).unwrap_or(u32::MAX),
        flags: flags.cast_unsigned(),
    }
}

/// Runs the `call` closure with a small buffer, and retries with the maximum size if that buffer is
/// too small.
fn filled(first: usize, call: impl Fn(*mut u8, usize) -> Result<usize>) -> Result<Vec<u8>> {
    let mut buffer = vec![0_u8; first];
    loop {
        match call(buffer.as_mut_ptr(), buffer.len()) {
            Ok(n) => {
                buffer.truncate(n);
                return Ok(buffer);
            }
            Err(Errno::ERANGE) if buffer.len() < 65536 => buffer.resize(65536, 0),
            Err(e) => return Err(e),
        }
    }
}

/// Returns the value of an extended attribute.
pub fn get_xattr<K: ?Sized + NixPath>(of: Of<'_>, key: &K) -> Result<Vec<u8>> {
    let get = |key: *const c_char, b: *mut u8, n| {
        // SAFETY: the buffer has the given length, and the other pointers are C strings.
        of.call(
            |file| unsafe { libc::fgetxattr(file, key, b.cast(), n) },
            |dir, name| unsafe {
                let (size, args) = (size_of::<XattrArgs>(), args(b, n, 0));
                libc::syscall(GETXATTRAT, dir, name, NOFOLLOW, key, &raw const args, size)
            },
            |path| unsafe { libc::lgetxattr(path, key, b.cast(), n) },
        )
    };
    key.with_nix_path(|key| filled(256, |b, n| get(key.as_ptr(), b, n)))?
}

/// Sets an extended attribute. `flags` has the same meaning as in setxattr(2).
pub fn set_xattr<K: ?Sized + NixPath>(of: Of<'_>, key: &K, value: &[u8], flags: i32) -> Result<()> {
    let (v, n) = (value.as_ptr(), value.len());
    let set = |key: &CStr| {
        let key = key.as_ptr();
        of.call(
            |file| unsafe { libc::fsetxattr(file, key, v.cast(), n, flags) as libc::ssize_t },
            |dir, name| unsafe {
                let (size, args) = (size_of::<XattrArgs>(), args(v, n, flags));
                libc::syscall(SETXATTRAT, dir, name, NOFOLLOW, key, &raw const args, size)
            },
            |path| unsafe { libc::lsetxattr(path, key, v.cast(), n, flags) as libc::ssize_t },
        )
    };
    key.with_nix_path(set)?.map(drop)
}

pub fn remove_xattr<K: ?Sized + NixPath>(of: Of<'_>, key: &K) -> Result<()> {
    let remove = |key: &CStr| {
        let key = key.as_ptr();
        of.call(
            |file| unsafe { libc::fremovexattr(file, key) as libc::ssize_t },
            |dir, name| unsafe { libc::syscall(REMOVEXATTRAT, dir, name, NOFOLLOW, key) },
            |path| unsafe { libc::lremovexattr(path, key) as libc::ssize_t },
        )
    };
    key.with_nix_path(remove)?.map(drop)
}

/// Returns the names of all extended attributes.
pub fn list_xattrs(of: Of<'_>) -> Result<Vec<Vec<u8>>> {
    let names = filled(1024, |b, n| {
        of.call(
            |file| unsafe { libc::flistxattr(file, b.cast(), n) },
            |dir, name| unsafe { libc::syscall(LISTXATTRAT, dir, name, NOFOLLOW, b, n) },
            |path| unsafe { libc::llistxattr(path, b.cast(), n) },
        )
    })?;
    Ok(names.split(|b| *b == 0).filter(|key| !key.is_empty()).map(<[u8]>::to_vec).collect())
}

/// Calls pread(2) until it has read `size` bytes or reached the end of the file.
pub fn read_at(file: impl AsFd, offset: u64, size: usize) -> Result<Vec<u8>> {
    let mut data: Vec<u8> = Vec::with_capacity(size);
    while data.len() < size {
        let at = libc::off_t::try_from(offset + data.len() as u64).map_err(|_| Errno::EINVAL)?;
        // SAFETY: the spare capacity has the given length, and only filled bytes are added.
        let n = unsafe {
            libc::pread(
                file.as_fd().as_raw_fd(),
                data.as_mut_ptr().add(data.len()).cast(),
                size - data.len(),
                at,
            )
        };
        match Errno::result(n)?.cast_unsigned() {
            0 => break,
            n => unsafe { data.set_len(data.len() + n) },
        }
    }
    Ok(data)
}

/// Calls pwrite(2) until all bytes are written.
pub fn write_at(file: impl AsFd, mut offset: u64, mut data: &[u8]) -> Result<()> {
    while !data.is_empty() {
        let n = pwrite(&file, data, libc::off_t::try_from(offset).map_err(|_| Errno::EINVAL)?)?;
        data = &data[n..];
        offset += n as u64;
    }
    Ok(())
}

/// Starts writing a range to disk without waiting (sync_file_range(2)). Errors are ignored.
pub fn begin_sync(file: impl AsFd, offset: u64, size: usize) {
    let (at, n) = (offset as libc::off64_t, size as libc::off64_t);
    // SAFETY: the call takes no pointers.
    unsafe { libc::sync_file_range(file.as_fd().as_raw_fd(), at, n, libc::SYNC_FILE_RANGE_WRITE) };
}

/// ftruncate(2).
pub fn truncate(file: impl AsFd, size: u64) -> Result<()> {
    ftruncate(file, libc::off_t::try_from(size).map_err(|_| Errno::EFBIG)?)
}

/// fsync(2) or fdatasync(2).
pub fn sync(file: impl AsFd, data: bool) -> Result<()> {
    if data { fdatasync(file) } else { fsync(file) }
}

/// Returns a signal mask, such as `SigCgt:`, from `/proc/PID/status`, or `None` if the process does
/// not exist.
pub fn signals(process: impl std::fmt::Display, mask: &str) -> Option<u64> {
    let status = std::fs::read_to_string(format!("/proc/{process}/status")).ok()?;
    u64::from_str_radix(status.lines().find_map(|line| line.strip_prefix(mask))?.trim(), 16).ok()
}

/// An entry of a directory as the kernel gives it.
pub struct RawEntry<'a> {
    pub name: &'a [u8],
    pub ino: u64,
    /// The offset of the next entry.
    pub cookie: u64,
    /// The file type, as a `DT_…` constant.
    pub kind: u8,
}

/// Reads the next entries with getdents64(2), without `.` and `..`. Returns false at the end.
pub fn each_entry(
    dir: impl AsFd,
    buffer: &mut [u64],
    mut each: impl FnMut(RawEntry<'_>),
) -> Result<bool> {
    // SAFETY: the buffer has the given length and is aligned to 8 bytes.
    let n = unsafe {
        libc::syscall(
            libc::SYS_getdents64,
            dir.as_fd().as_raw_fd(),
            buffer.as_mut_ptr(),
            size_of_val(buffer),
        )
    };
    let n = Errno::result(n)? as usize;
    // SAFETY: the slice views the same buffer as plain bytes.
    let bytes = unsafe { std::slice::from_raw_parts(buffer.as_ptr().cast::<u8>(), n) };
    let mut at = 0;
    while let Some(head) = bytes.get(at..at + 19) {
        let word = |i: usize| u64::from_ne_bytes(head[i..i + 8].try_into().unwrap_or_default());
        let length = usize::from(u16::from_ne_bytes([head[16], head[17]]));
        let name = bytes[at + 19..at + length].split(|b| *b == 0).next().unwrap_or_default();
        if name != b"." && name != b".." {
            each(RawEntry { name, ino: word(0), cookie: word(8), kind: head[18] });
        }
        at += length;
    }
    Ok(n > 0)
}

/// An entry of a directory.
pub struct Dirent {
    pub name: Vec<u8>,
    /// The offset of the next entry.
    pub cookie: u64,
    /// The file type, as a `DT_…` constant.
    pub kind: u8,
}

/// Returns the next entries of a directory, and whether the end was reached.
pub fn entries(dir: impl AsFd, size: usize) -> Result<(Vec<Dirent>, bool)> {
    let mut found = Vec::new();
    let add = |e: RawEntry<'_>| {
        found.push(Dirent { name: e.name.to_vec(), cookie: e.cookie, kind: e.kind })
    };
    let more = each_entry(dir, &mut vec![0; size / 8], add)?;
    Ok((found, !more))
}
