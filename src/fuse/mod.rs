//! # FUSE: what the mounts of the union and of the volume have in common
//!
//! Mounting is a mount(2) of our own, so that the mount table says `fuse.aufs` and `fuse.glusterfs`; [`Kernel`] is the other end of
//! the mount, which is told what to forget. Messages that nobody asked for (`FUSE_NOTIFY_…`) go to the mount's own device: fuser's
//! notifier lacks those that let a name be looked up again without throwing it out.

use std::ffi::OsStr;
use std::fs::File;
use std::io::{self, Write};
use std::os::fd::{AsRawFd, OwnedFd};
use std::os::unix::ffi::OsStrExt;
use std::path::Path;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use fuser::{Errno, FileType, ReplyEmpty, ReplyXattr, TimeOrNow};
use nix::mount::MsFlags;
use nix::unistd::{getegid, geteuid};

/// The kernel's end of a mount.
pub struct Kernel {
    device: File,
}

/// `FUSE_NOTIFY_INVAL_INODE`, `…_INVAL_ENTRY` and `…_INC_EPOCH` of `linux/fuse.h`.
const INVAL_INODE: i32 = 2;
const INVAL_ENTRY: i32 = 3;
const INC_EPOCH: i32 = 8;
/// The entry is only made to be looked up again, not thrown out.
const EXPIRE_ONLY: u32 = 1;

pub struct Mount<'a> {
    /// What the mount table shows as its source: `none`, `server1:/gv0`.
    pub source: &'a OsStr,
    /// `fuse.aufs`.
    pub kind: &'a str,
    /// `MS_RDONLY` and its kin.
    pub flags: libc::c_ulong,
    /// The largest read that the kernel may send, in bytes; 0: as it likes.
    pub max_read: usize,
}

impl Kernel {
    pub fn open() -> io::Result<Self> {
        Ok(Self { device: File::options().read(true).write(true).open("/dev/fuse")? })
    }

    /// The device once more, for a session to serve.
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
        // An entry that the kernel does not hold is an error of no interest.
        let _ = (&self.device).write(&message);
    }

    /// The name must be looked up again at its next use. (Kernels before 6.2 do not know the difference and throw it out.)
    pub fn expire(&self, parent: u64, name: &OsStr) {
        self.entry(parent, name, EXPIRE_ONLY);
    }

    /// Every name must. (Kernels before 6.16 do not know this; there they stay as long as they were promised to hold.)
    pub fn expire_all(&self) {
        self.notify(INC_EPOCH, &[]);
    }

    /// The name is thrown out, and what hangs on it alone is forgotten.
    pub fn throw_out(&self, parent: u64, name: &OsStr) {
        self.entry(parent, name, 0);
    }

    fn entry(&self, parent: u64, name: &OsStr, flags: u32) {
        let length = name.len() as u32;
        let (parent, length, flags) =
            (parent.to_ne_bytes(), length.to_ne_bytes(), flags.to_ne_bytes());
        self.notify(INVAL_ENTRY, &[&parent, &length, &flags, name.as_bytes(), b"\0"]);
    }

    /// Cached content of a file between two offsets is thrown out.
    pub fn drop_pages(&self, ino: u64, offset: u64, length: u64) {
        self.notify(
            INVAL_INODE,
            &[&ino.to_ne_bytes(), &offset.to_ne_bytes(), &length.to_ne_bytes()],
        );
    }

    /// Attributes of an object are thrown out. Safe while the kernel waits for our answer about it.
    pub fn forget_attributes(&self, ino: u64) {
        self.notify(
            INVAL_INODE,
            &[&ino.to_ne_bytes(), &(-1i64).to_ne_bytes(), &0i64.to_ne_bytes()],
        );
    }

    /// Attributes and cached content of an object are thrown out.
    pub fn refresh(&self, ino: u64) {
        self.notify(INVAL_INODE, &[&ino.to_ne_bytes(), &0i64.to_ne_bytes(), &0i64.to_ne_bytes()]);
    }
}

/// The device number of a mount, from the mount table: asking the mount itself would need it to answer already.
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

/// Makes the kernel read a whole MiB ahead, not only the 128 KiB that FUSE may ask for: big files are read in less than half the
/// time. Only the machine's root may say so; for anybody else it stays.
pub fn read_ahead(target: &Path) {
    if let Some(device) = device_of(target) {
        let (major, minor) = (libc::major(device), libc::minor(device));
        let _ = std::fs::write(format!("/sys/class/bdi/{major}:{minor}/read_ahead_kb"), "1024");
    }
}

/// Answers with success or failure alone.
pub fn reply_empty(reply: ReplyEmpty, outcome: Result<(), Errno>) {
    match outcome {
        Ok(()) => reply.ok(),
        Err(errno) => reply.error(errno),
    }
}

/// What a mode's type bits (`S_IFDIR`) stand for.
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

/// A time from seconds since the epoch, possibly negative, and nanoseconds after that second.
pub fn system_time(seconds: i64, nanos: u32) -> SystemTime {
    let whole = Duration::from_secs(seconds.unsigned_abs());
    let base =
        if seconds < 0 { UNIX_EPOCH.checked_sub(whole) } else { UNIX_EPOCH.checked_add(whole) };
    base.unwrap_or(UNIX_EPOCH) + Duration::from_nanos(nanos.into())
}

/// The time that a request wants to be set, as [`system_time`] has it; `None`: the present. fuser gives a time before the epoch as
/// `epoch − seconds − nanoseconds`, where the kernel means the nanoseconds to be added.
pub fn requested_time(time: TimeOrNow) -> Option<(i64, u32)> {
    let TimeOrNow::SpecificTime(time) = time else { return None };
    let seconds = |d: Duration| i64::try_from(d.as_secs()).unwrap_or(i64::MAX);
    Some(match time.duration_since(UNIX_EPOCH) {
        Ok(after) => (seconds(after), after.subsec_nanos()),
        Err(e) => (-seconds(e.duration()), e.duration().subsec_nanos()),
    })
}

/// Answers with an extended attribute, or with its size if no room was given.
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
    /// Blanks in paths, as the mount table writes them.
    #[test]
    fn escapes_are_undone() {
        assert_eq!(super::unescape("/mnt/a\\040b\\134c"), b"/mnt/a b\\c");
    }
}
