//! The FUSE mount of a volume.
//!
//! While the mount holds the bricks' leases, the kernel caches names, attributes and data. Without
//! the leases, the kernel asks the mount on every access, so that all mounts see the same data.
//! Locks taken with fcntl(2) or flock(2) are kept on the bricks, so they apply across mounts.

mod attr;
mod contents;
mod fs;
mod inodes;
mod listing;
mod locks;
mod meta;
mod names;
mod virtual_files;
mod virtual_xattrs;
mod write_behind;
mod xattrs;

use std::ffi::OsStr;
use std::io;
use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use fuser::SessionACL;
use nix::mount::{MntFlags, umount2};
use parking_lot::Mutex;

use self::inodes::Inodes;
use self::locks::FileLocks;
use self::virtual_files::VirtualFiles;
use self::write_behind::Buffers;
use super::connection::Word;
use super::dht::{Files, Graph};
use super::session::Session;
use crate::fuse::{self, Kernel, Mount};
use crate::i18n::Message;
use crate::volume::gfid::Gfid;
use crate::volume::options::Settings;

const MAX_READ: usize = 1 << 20;

/// The options of one mount.
#[derive(Debug, Clone)]
pub(crate) struct MountOptions {
    pub read_only: bool,
    /// The directory of the volume to mount, or an empty string for its root.
    pub subdirectory: String,
    /// Whether every file is also reachable as `.gfid/GFID`.
    pub aux_gfid: bool,
    /// Whether the kernel enforces POSIX ACLs.
    pub acl: bool,
    /// How long the kernel may cache attributes and names under a lease.
    pub attribute_timeout: Duration,
    pub entry_timeout: Duration,
}

impl Default for MountOptions {
    fn default() -> Self {
        Self {
            read_only: false,
            subdirectory: String::new(),
            aux_gfid: false,
            acl: false,
            attribute_timeout: Duration::from_secs(1),
            entry_timeout: Duration::from_secs(1),
        }
    }
}

/// The state of a mount.
pub struct Mounted {
    session: Arc<Session>,
    options: MountOptions,
    buffers: Buffers,
    inodes: Inodes,
    locks: FileLocks,
    virtual_files: VirtualFiles,
    kernel: Kernel,
    /// The parsed options of the graph that was last used.
    settings: Mutex<(Arc<Graph>, Arc<Settings>)>,
    /// True if the kernel may have cached attributes since they were last invalidated.
    kernel_caches: AtomicBool,
    /// True while this mount is healing a file in the background.
    is_healing: AtomicBool,
}

/// How long the kernel may cache a reply.
#[derive(Clone, Copy, Default)]
struct Ttl {
    attribute: Duration,
    entry: Duration,
}

impl Ttl {
    /// Returns the shorter of the two timeouts. It is for replies that use a single timeout for
    /// both the name and the attributes.
    fn both(self) -> Duration {
        self.attribute.min(self.entry)
    }
}

impl Mounted {
    fn ttl(&self) -> Ttl {
        if !self.session.files.may_cache() {
            return Ttl::default();
        }
        self.kernel_caches.store(true, SeqCst);
        Ttl { attribute: self.options.attribute_timeout, entry: self.options.entry_timeout }
    }

    /// Returns the volume's current options.
    fn settings(&self) -> Arc<Settings> {
        let (graph, mut parsed) = (self.session.files.graph(), self.settings.lock());
        if !Arc::ptr_eq(&graph, &parsed.0) {
            *parsed = (graph.clone(), Arc::new(Settings::of(&graph.volume)));
        }
        parsed.1.clone()
    }

    fn on_event(self: &Arc<Self>, connection: usize, word: &Word) {
        if let Word::Gone(gfid) = word {
            let is_open = |known: &mut inodes::Known| {
                known.kept = known.open > 0;
                known.kept
            };
            if self.inodes.with(gfid.ino(), is_open) != Some(true) {
                self.session.let_go(*gfid, connection);
            }
            return;
        }
        self.kernel.expire_all();
        if self.kernel_caches.swap(false, SeqCst) {
            self.inodes.numbers().into_iter().for_each(|ino| self.kernel.forget_attributes(ino));
        }
        if matches!(word, Word::Up) && self.locks.is_any_held() {
            let this = self.clone();
            // If the thread cannot be started, the other bricks still enforce the locks.
            let _ =
                std::thread::Builder::new().spawn(move || this.locks.restore(&this.session.files));
        }
    }
}

/// Receives each connection's events with its number.
type Notice = Box<dyn Fn(usize, Word) + Send>;

/// Mounts a volume and serves it until it is unmounted. The `start` closure creates the volume's
/// session. `source` is shown in the mount table, such as `server1:/gv0`. The `ready` closure is
/// called once the volume is mounted.
pub fn serve(
    (point, source, read_only): (&Path, &str, bool),
    start: impl FnOnce(Box<dyn Fn(usize, Word) + Send>) -> io::Result<Arc<Session>>,
    ready: impl FnOnce(),
) -> io::Result<()> {
    serve_with((point, source), MountOptions { read_only, ..MountOptions::default() }, start, ready)
}

/// Like [`serve`], with all mount options.
pub(super) fn serve_with(
    (point, source): (&Path, &str),
    options: MountOptions,
    start: impl FnOnce(Notice) -> io::Result<Arc<Session>>,
    ready: impl FnOnce(),
) -> io::Result<()> {
    let shared: Arc<OnceLock<Arc<Mounted>>> = Arc::default();
    let own = shared.clone();
    let session = start(Box::new(move |connection, word| {
        // Only a `Gone` event waits for the mount to exist. A lease recall must be answered
        // promptly, and there are no caches to drop before the volume is mounted.
        let mounted = if matches!(word, Word::Gone(_)) { Some(own.wait()) } else { own.get() };
        mounted.into_iter().for_each(|mounted| mounted.on_event(connection, &word));
    }))?;
    let graph = session.files.graph();
    let flags = if options.read_only { libc::MS_RDONLY } else { 0 };
    let mounted = Arc::new(Mounted {
        inodes: Inodes::new(find_root(&session.files, &options.subdirectory)?),
        buffers: Buffers::new(session.clone()),
        locks: FileLocks::default(),
        virtual_files: VirtualFiles::new(point.display().to_string()),
        kernel: Kernel::open()?,
        settings: Mutex::new((graph.clone(), Arc::new(Settings::of(&graph.volume)))),
        kernel_caches: AtomicBool::new(false),
        is_healing: AtomicBool::new(false),
        session,
        options,
    });
    let _ = shared.set(mounted.clone());
    let source = OsStr::new(source);
    mounted
        .kernel
        .mount(point, &Mount { source, kind: "fuse.glusterfs", flags, max_read: MAX_READ })?;
    let device = mounted.kernel.device()?;
    let mut config = fuser::Config::default();
    config.acl = SessionACL::All;
    config.n_threads = Some(8);
    let served = fuser::Session::from_fd(fs::Fs(mounted.clone()), device, SessionACL::All, config);
    let served =
        served.inspect_err(|_| umount2(point, MntFlags::MNT_DETACH).unwrap_or_default())?;
    fuse::read_ahead(point);
    ready();
    let outcome = served.run();
    mounted.buffers.flush_all();
    mounted.session.end();
    outcome
}

/// Returns the gfid of the directory to mount.
fn find_root(files: &Files, path: &str) -> io::Result<Gfid> {
    let child =
        |dir, name: &str| match files.lookup(dir, &Bytes::copy_from_slice(name.as_bytes()))? {
            _ if name == ".." => Err(libc::EINVAL),
            found if found.iatt.is_dir() => Ok(found.gfid),
            _ => Err(libc::ENOTDIR),
        };
    let mut names = path.split('/').filter(|name| !matches!(*name, "" | "."));
    names.try_fold(Gfid::ROOT, child).map_err(|errno| {
        let why = nix::errno::Errno::from_raw(errno).desc();
        io::Error::other(
            Message::new("volume-no-subdirectory").with("path", path).with("why", why).to_string(),
        )
    })
}
