//! The mount: a volume as a file system of this machine, through FUSE.
//!
//! The kernel caches names, figures and contents as long as this mount is the only one and no copy blames another. Else it asks at each
//! look, so that two mounts of a volume see the same. Locks of processes (fcntl, flock)
//! are the kernel's: they hold among the processes of one mount.

mod attr;
mod contents;
mod fs;
mod inodes;
mod listing;
mod names;
mod virtual_xattrs;
mod write_behind;
mod xattrs;

use std::ffi::OsStr;
use std::io;
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use fuser::SessionACL;
use nix::mount::{MntFlags, umount2};

use self::inodes::Inodes;
use self::write_behind::Buffers;
use super::connection::Word;
use super::session::Session;
use crate::fuse::{self, Kernel, Mount};
use crate::volume::gfid::Gfid;
use crate::volume::rpc::Fop;

const MAX_READ: usize = 1 << 20;

/// How long the kernel may believe what it was told while nobody else has the volume mounted.
const TTL: Duration = Duration::from_secs(1);

pub struct Mounted {
    session: Arc<Session>,
    buffers: Buffers,
    inodes: Inodes,
    kernel: Kernel,
}

impl Mounted {
    /// How long the kernel may believe what it is told now.
    fn ttl(&self) -> Duration {
        if self.session.files.may_cache() { TTL } else { Duration::ZERO }
    }

    fn heed(&self, connection: usize, word: &Word) {
        match word {
            // Another mount removed it.
            Word::Gone(gfid) => {
                let is_open = |known: &mut inodes::Known| {
                    known.kept = known.open > 0;
                    known.kept
                };
                if self.inodes.with(gfid.ino(), is_open) != Some(true) {
                    self.session.let_go(*gfid, connection);
                }
            }
            Word::MayCache | Word::Up | Word::Down => self.kernel.expire_all(),
        }
    }
}

/// Mounts a volume whose session `start` makes, calls `ready` when it is mounted, and serves it until it is unmounted. `source` is
/// what the mount table shows as such: `server1:/gv0`.
pub fn serve(
    (point, source, read_only): (&Path, &str, bool),
    start: impl FnOnce(Box<dyn Fn(usize, Word) + Send>) -> io::Result<Arc<Session>>,
    ready: impl FnOnce(),
) -> io::Result<()> {
    let ear: Arc<OnceLock<Arc<Mounted>>> = Arc::default();
    let own = ear.clone();
    let session = start(Box::new(move |connection, word| own.wait().heed(connection, &word)))?;
    let (buffers, inodes) = (Buffers::new(session.clone()), Inodes::new());
    let kernel = Kernel::open()?;
    let flags = if read_only { libc::MS_RDONLY } else { 0 };
    let source = OsStr::new(source);
    kernel.mount(point, &Mount { source, kind: "fuse.glusterfs", flags, max_read: MAX_READ })?;
    let device = kernel.device()?;
    let mounted = Arc::new(Mounted { session, buffers, inodes, kernel });
    let mut config = fuser::Config::default();
    config.acl = SessionACL::All;
    config.n_threads = Some(8);
    let served = fuser::Session::from_fd(fs::Fs(mounted.clone()), device, SessionACL::All, config);
    let served =
        served.inspect_err(|_| umount2(point, MntFlags::MNT_DETACH).unwrap_or_default())?;
    fuse::read_ahead(point);
    let _ = ear.set(mounted.clone());
    ready();
    let outcome = served.run();
    mounted.buffers.flush_all();
    outcome
}

impl super::dht::Files {
    /// An unlinked file is open here no longer.
    pub fn close(&self, gfid: Gfid) {
        for set in &self.graph().sets {
            let up = set.wire.up();
            set.wire.ask(up, &[Fop::Close { gfid }]);
        }
    }
}
