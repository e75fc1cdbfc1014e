//! # FUSE support shared by the union and volume mounts
//!
//! We call mount(2) ourselves so that the mount table shows `fuse.aufs` and `fuse.glusterfs`.
//! [`Kernel`] invalidates the kernel's caches. It writes `FUSE_NOTIFY_…` messages directly to the
//! mount's device, because fuser's notifier cannot expire a name without also evicting it.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Write};
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use fuser::{Errno, FileType, InitFlags, KernelConfig, ReplyEmpty, ReplyXattr, TimeOrNow};
use nix::mount::MsFlags;
use nix::unistd::{getegid, geteuid};

/// The kernel's end of a mount.
pub struct Kernel {
    device: File,
    can_expire: AtomicBool,
}

/// `FUSE_NOTIFY_INVAL_INODE`, `…_INVAL_ENTRY` and `…_INC_EPOCH` of `linux/fuse.h`.
const INVAL_INODE: i32 = 2;
const INVAL_ENTRY: i32 = 3;
const INC_EPOCH: i32 = 8;
/// Marks the entry for revalidation instead of evicting it.
const EXPIRE_ONLY: u32 = 1;

pub struct Mount<'a> {
    /// The source shown in the mount table, such as `none` or `server1:/gv0`.
    pub source: &'a OsStr,
    /// The file system type, such as `fuse.aufs`.
    pub kind: &'a str,
    /// Mount flags such as `MS_RDONLY`.
    pub flags: libc::c_ulong,
    /// The largest read that the kernel may send, in bytes, or 0 for the kernel's default.
    pub max_read: usize,
}

impl Kernel {
    pub fn open() -> io::Result<Self> {
        let device = File::options().read(true).write(true).open("/dev/fuse")?;
        Ok(Self { device, can_expire: AtomicBool::new(true) })
    }

    /// Records the kernel's capabilities from the FUSE handshake. Tests set
    /// `TERRARIUM_FUSE_NO_EXPIRE_ONLY` to get the behaviour of a kernel before 6.2.
    pub(crate) fn note_capabilities(&self, config: &KernelConfig) {
        let offered = config.capabilities().contains(InitFlags::FUSE_HAS_EXPIRE_ONLY);
        let disabled = std::env::var_os("TERRARIUM_FUSE_NO_EXPIRE_ONLY").is_some();
        self.can_expire.store(offered && !disabled, Relaxed);
    }

    /// Returns true if the kernel can expire a name without evicting it.
    pub(crate) fn can_expire(&self) -> bool {
        self.can_expire.load(Relaxed)
    }

    /// Returns a duplicate descriptor of the FUSE device, from which a FUSE session reads requests.
    pub fn device(&self) -> io::Result<OwnedFd> {
        self.device.try_clone().map(OwnedFd::from)
    }

    pub fn mount(&self, target: &Path, mount: &Mount<'_>) -> nix::Result<()> {
        let (fd, uid, gid) = (self.device.as_raw_fd(), geteuid(), getegid());
        let mut data = format!(
            "fd={fd},rootmode=40000,user_id={uid},group_id={gid},default_permissions,allow_other"
        );
        if mount.max_read > 0 {
            data += &format!(",max_read={}", mount.max_read);
        }
        let flags = MsFlags::from_bits_retain(mount.flags);
        nix::mount::mount(Some(mount.source), target, Some(mount.kind), flags, Some(data.as_str()))
    }

    fn notify(&self, code: i32, body: &[&[u8]]) {
        let length = 16 + body.iter().map(|b| b.len()).sum::<usize>();
        let mut message = Vec::with_capacity(length);
        message.extend_from_slice(&(length as u32).to_ne_bytes());
        message.extend_from_slice(&code.to_ne_bytes());
        message.extend_from_slice(&0u64.to_ne_bytes());
        body.iter().for_each(|b| message.extend_from_slice(b));
        // This fails if the kernel has not cached the entry, which is harmless.
        let _ = (&self.device).write(&message);
    }

    /// Makes the kernel revalidate a name at its next use. A kernel without `FUSE_HAS_EXPIRE_ONLY`
    /// evicts the name instead, as [`Kernel::throw_out`] does.
    pub fn expire(&self, parent: u64, name: &OsStr) {
        self.entry(parent, name, if self.can_expire() { EXPIRE_ONLY } else { 0 });
    }

    /// Expires every name. Kernels before 6.16 ignore this and keep names until they time out.
    pub fn expire_all(&self) {
        self.notify(INC_EPOCH, &[]);
    }

    /// Evicts a name and the unused entries below it. Mounts on or below the name are detached.
    pub fn throw_out(&self, parent: u64, name: &OsStr) {
        self.entry(parent, name, 0);
    }

    fn entry(&self, parent: u64, name: &OsStr, flags: u32) {
        let length = name.len() as u32;
        let (parent, length, flags) =
            (parent.to_ne_bytes(), length.to_ne_bytes(), flags.to_ne_bytes());
        self.notify(INVAL_ENTRY, &[&parent, &length, &flags, name.as_bytes(), b"\0"]);
    }

    /// Invalidates a range of a file's cached content.
    pub fn drop_pages(&self, ino: u64, offset: u64, length: u64) {
        self.notify(
            INVAL_INODE,
            &[&ino.to_ne_bytes(), &offset.to_ne_bytes(), &length.to_ne_bytes()],
        );
    }

    /// Invalidates an object's attributes. This is safe even while a request for that object is
    /// pending.
    pub fn forget_attributes(&self, ino: u64) {
        self.notify(
            INVAL_INODE,
            &[&ino.to_ne_bytes(), &(-1i64).to_ne_bytes(), &0i64.to_ne_bytes()],
        );
    }

    /// Invalidates an object's attributes and cached content.
    pub fn refresh(&self, ino: u64) {
        self.notify(INVAL_INODE, &[&ino.to_ne_bytes(), &0i64.to_ne_bytes(), &0i64.to_ne_bytes()]);
    }
}

/// Returns a mount's device number from the mount table. Unlike `stat`, this works before the mount
/// answers requests.
pub fn device_of(target: &Path) -> Option<u64> {
    let table = std::fs::read_to_string("/proc/self/mountinfo").ok()?;
    let of = |line: &str| {
        let mut words = line.split(' ').skip(2);
        let (device, at) = (words.next()?, words.nth(1)?);
        (unescape(at) == target.as_os_str().as_bytes()).then(|| device.to_owned())
    };
    let device = table.lines().rev().find_map(of)?;
    let (major, minor) = device.split_once(':')?;
    Some(libc::makedev(major.parse().ok()?, minor.parse().ok()?))
}

/// Returns the mount points of all mounts of a type, such as `fuse.aufs`.
pub(crate) fn mount_points(kind: &str) -> Vec<PathBuf> {
    let table = std::fs::read_to_string("/proc/self/mounts").unwrap_or_default();
    let mount_point = |line: &str| {
        let mut words = line.split(' ').skip(1);
        let at = words.next()?;
        (words.next()? == kind).then(|| OsStr::from_bytes(&unescape(at)).into())
    };
    table.lines().filter_map(mount_point).collect()
}

/// Undoes the octal escapes of the mount table.
fn unescape(word: &str) -> Vec<u8> {
    let mut parts = word.split('\\');
    let mut out = parts.next().unwrap_or_default().as_bytes().to_vec();
    for part in parts {
        let (octal, rest) = part.split_at_checked(3).unwrap_or((part, ""));
        out.push(u8::from_str_radix(octal, 8).unwrap_or(b'?'));
        out.extend_from_slice(rest.as_bytes());
    }
    out
}

/// Raises the mount's read-ahead from FUSE's limit of 128 KiB to 1 MiB, which more than halves the
/// time to read a large file. This has no effect unless the process is root on the host.
pub fn read_ahead(target: &Path) {
    if let Some(device) = device_of(target) {
        let (major, minor) = (libc::major(device), libc::minor(device));
        let _ = std::fs::write(format!("/sys/class/bdi/{major}:{minor}/read_ahead_kb"), "1024");
    }
}

/// Replies with success or an error.
pub fn reply_empty(reply: ReplyEmpty, outcome: Result<(), Errno>) {
    match outcome {
        Ok(()) => reply.ok(),
        Err(errno) => reply.error(errno),
    }
}

/// Converts the type bits of a mode, such as `S_IFDIR`.
pub fn file_type(mode: u32) -> FileType {
    match mode & libc::S_IFMT {
        libc::S_IFDIR => FileType::Directory,
        libc::S_IFLNK => FileType::Symlink,
        libc::S_IFIFO => FileType::NamedPipe,
        libc::S_IFSOCK => FileType::Socket,
        libc::S_IFCHR => FileType::CharDevice,
        libc::S_IFBLK => FileType::BlockDevice,
        _ => FileType::RegularFile,
    }
}

/// Returns the time for a number of seconds since the epoch, which may be negative, plus a number
/// of nanoseconds.
pub fn system_time(seconds: i64, nanos: u32) -> SystemTime {
    let whole = Duration::from_secs(seconds.unsigned_abs());
    let base =
        if seconds < 0 { UNIX_EPOCH.checked_sub(whole) } else { UNIX_EPOCH.checked_add(whole) };
    base.unwrap_or(UNIX_EPOCH) + Duration::from_nanos(nanos.into())
}

/// Converts a requested time to the arguments of [`system_time`], or to `None` for "now". fuser
/// decodes a time before the epoch as `epoch − seconds − nanoseconds`, although the kernel means
/// the nanoseconds to be added.
pub fn requested_time(time: TimeOrNow) -> Option<(i64, u32)> {
    let TimeOrNow::SpecificTime(time) = time else { return None };
    let seconds = |d: Duration| i64::try_from(d.as_secs()).unwrap_or(i64::MAX);
    Some(match time.duration_since(UNIX_EPOCH) {
        Ok(after) => (seconds(after), after.subsec_nanos()),
        Err(e) => (-seconds(e.duration()), e.duration().subsec_nanos()),
    })
}

/// Replies with an extended attribute, or with its size if the caller's buffer size is 0.
pub fn reply_xattr(reply: ReplyXattr, value: Result<impl AsRef<[u8]>, Errno>, size: u32) {
    match value.as_ref().map(AsRef::as_ref) {
        Err(errno) => reply.error(*errno),
        Ok(value) if size == 0 => reply.size(value.len() as u32),
        Ok(value) if value.len() > size as usize => reply.error(Errno::ERANGE),
        Ok(value) => reply.data(value),
    }
}

#[cfg(test)]
mod tests {
    /// The mount table escapes spaces and backslashes in paths.
    #[test]
    fn escapes_are_undone() {
        assert_eq!(super::unescape("/mnt/a\\040b\\134c"), b"/mnt/a b\\c");
    }
}
