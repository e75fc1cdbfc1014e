//! Mounting: from an option list to a union that answers.
//!
//! `mount.aufs` forks. The child opens the branches, makes the mount itself (`mount(2)` with type `fuse.aufs`, so that
//! `mount -o remount` and `umount` find their helpers), greets the kernel, and serves until it is unmounted. The parent
//! waits for one line from the child, empty when all is well, and ends with it: so when `mount` returns, the mount answers.

use std::fs::File;
use std::io::{Read, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, AtomicU64};
use std::sync::{Arc, OnceLock, Weak};
use std::thread::Thread;
use std::time::Instant;

use nix::mount::{MntFlags, umount2};
use nix::sys::stat::{Mode, umask};

use super::attach::{mount_fuse, open_branch};
use super::disk_branch::RealBranch;
use super::fs::UnionFs;
use super::shared::Shared;
use super::{control, idle_close, kernel_cache, status, watch};
use crate::fuse::{self, Kernel};
use crate::sandbox::inherited::leave_terminal;
use crate::union::branch::Errno;
use crate::union::change_branches::Refused;
use crate::union::options::{Options, Udba};
use crate::union::{Host, Union, UnionEvent};
use crate::world::reporter::Introduction;
use crate::world::{Reporter, What, wire};

pub struct Request {
    /// The source as given; shown, without meaning.
    pub source: String,
    pub target: PathBuf,
    pub options: Options,
}

/// The world around the core: a clock and a line to the keeper.
struct Around {
    start: Instant,
    reporter: Reporter,
    closer: idle_close::Closer,
    shared: Later,
}

impl Host for Around {
    fn now(&self) -> u64 {
        self.start.elapsed().as_secs()
    }

    fn is_watched(&self) -> bool {
        self.reporter.is_watched()
    }

    fn tell(&self, happening: UnionEvent) {
        self.reporter.report(None, What::Union(happening));
    }

    fn regrouped(&self, ino: u64) {
        if let Some(shared) = self.shared.get().and_then(Weak::upgrade) {
            shared.regrouped(ino);
        }
    }

    fn writing(&self) {
        self.closer.get().into_iter().for_each(Thread::unpark);
    }
}

/// Mounts in a process of its own; returns when the mount answers.
pub fn mount(request: Request) -> Result<(), Refused> {
    let target = absolute(&request.target)?;
    let no_pipe = |e| Refused::new(e, "cannot make a pipe");
    let (reader, writer) = nix::unistd::pipe2(nix::fcntl::OFlag::O_CLOEXEC).map_err(no_pipe)?;
    let (mut reader, writer) = (File::from(reader), File::from(writer));
    // SAFETY: no other thread exists in a helper; the child goes on alone.
    match unsafe { libc::fork() } {
        -1 => Err(Refused::new(Errno::last(), "cannot start a process")),
        0 => {
            drop(reader);
            let code = serve(request, &target, writer);
            std::process::exit(code);
        }
        _ => {
            drop(writer);
            let mut said = String::new();
            let _ = reader.read_to_string(&mut said);
            match said.split_once('\n') {
                Some(("0", _)) => {
                    kernel_cache::learn(&target);
                    Ok(())
                }
                Some((errno, why)) => Err(Refused::new(
                    Errno::from_raw(errno.parse().unwrap_or(libc::EIO)),
                    why.trim_end(),
                )),
                None => Err(Refused::new(Errno::EIO, "the mount process ended before it answered")),
            }
        }
    }
}

/// The directory that a path names, absolute and without links.
pub fn absolute(path: &Path) -> Result<PathBuf, Refused> {
    let full = path
        .canonicalize()
        .map_err(|e| Refused::of(&e, format!("mount point {}: {e}", path.display())))?;
    if full.is_dir() {
        Ok(full)
    } else {
        Err(Refused::new(Errno::ENOTDIR, format!("mount point {} is no directory", path.display())))
    }
}

/// The child: says one line when it is ready or has failed, then serves.
fn serve(request: Request, target: &Path, mut tell: File) -> i32 {
    let mut say = |line: &str| drop(tell.write_all(line.as_bytes()));
    match prepare(request, target) {
        Err(refused) => {
            say(&format!("{}\n{}\n", refused.errno as i32, refused.why));
            1
        }
        Ok(ready) => {
            let _ = leave_terminal();
            say("0\n\n");
            drop(tell);
            ready.run()
        }
    }
}

/// A union that is mounted and has greeted the kernel.
struct Ready {
    session: fuser::Session<UnionFs>,
    shared: Arc<Shared>,
    reporter: Reporter,
    kernel: Arc<Kernel>,
    closer: idle_close::Closer,
    at: String,
}

fn prepare(request: Request, target: &Path) -> Result<Ready, Refused> {
    raise_open_files();
    umask(Mode::empty()); // modes are masked by the union, knowing each caller's mask
    let at = target.to_string_lossy().into_owned();
    let (known, closer) = (Later::default(), idle_close::Closer::default());
    let reporter = connect(&at, known.clone());
    let start = Instant::now();
    let around =
        Around { start, reporter: reporter.clone(), closer: closer.clone(), shared: known.clone() };
    let union: Union<RealBranch> = Union::new(&at, Box::new(around));
    union.mount(&request.options.own, &|path| open_branch(path, Some(target)))?;
    let watcher = watch::Watcher::start(&union);
    let shared = Arc::new(Shared {
        no_open: AtomicBool::new(opens_can_stay_in_kernel(&union)),
        no_opendir: union.settings().udba != Udba::Reval
            && (watcher.is_some() || union.settings().udba == Udba::None),
        union,
        ttl: AtomicU64::new(0),
        watcher,
        absent: <_>::default(),
    });
    let _ = known.set(Arc::downgrade(&shared));
    shared.set_ttl();
    let no_device = |e: std::io::Error| {
        Refused::of(
            &e,
            format!("/dev/fuse: {e} (load the fuse module; `terrarium doctor` says more)"),
        )
    };
    let kernel = Arc::new(Kernel::open().map_err(no_device)?);
    let device = kernel.device().map_err(no_device)?;
    mount_fuse(&request.source, &request.options, target, &kernel)?;
    let config = session_config();
    let session = fuser::Session::from_fd(
        UnionFs::new(&shared, &kernel),
        device,
        fuser::SessionACL::All,
        config,
    );
    let session = session.map_err(|e| {
        let _ = umount2(target, MntFlags::MNT_DETACH);
        Refused::of(&e, format!("the kernel does not speak our FUSE: {e}"))
    })?;
    fuse::read_ahead(target);
    Ok(Ready { session, shared, reporter, kernel, closer, at })
}

/// Several threads a processor serve: the longer a thread has waited, the more likely it is woken on a processor that has nothing
/// else to do. Measured on two processors: reading many small files takes a quarter less time with eight threads than with two.
fn session_config() -> fuser::Config {
    let processors = std::thread::available_parallelism().map_or(2, usize::from);
    let mut config = fuser::Config::default();
    config.acl = fuser::SessionACL::All;
    config.n_threads = Some((4 * processors).clamp(4, 16));
    config.clone_fd = true;
    config
}

impl Ready {
    fn run(self) -> i32 {
        let Ready { session, shared, reporter, kernel, closer, at } = self;
        shared.union.tell_branches("mount");
        let control = control::listen(&shared, &kernel, Path::new(&at), &reporter);
        idle_close::run(&closer, &shared);
        if let Some(watcher) = &shared.watcher {
            watcher.run(&shared, &kernel);
        }
        let ended = session.run();
        drop(control);
        shared.union.flush_plinks();
        reporter.report(None, What::Union(UnionEvent::Unmounted { at }));
        status::settle();
        i32::from(ended.is_err())
    }
}

/// What the union's surroundings need of it, once it is there.
type Later = Arc<OnceLock<Weak<Shared>>>;

/// Connects to the keeper if there is one; questions are answered once the union is there.
fn connect(at: &str, shared: Later) -> Reporter {
    let name = format!("mount:{at}");
    let introduction =
        Introduction { name: name.clone(), role: "mount".to_owned(), ..Introduction::default() };
    let connected = Reporter::connect(&wire::socket_path(), introduction, move |question| {
        let result = match shared.get().and_then(Weak::upgrade) {
            Some(shared) => status::answer(&shared.union, &question.ask),
            None => Err("the union is being mounted; ask again".to_owned()),
        };
        question.answer(result);
    });
    connected.unwrap_or_else(|_| Reporter::silent(&name))
}

/// Whether `open` may be answered in the kernel: everything can be written somewhere above.
fn opens_can_stay_in_kernel(union: &Union<RealBranch>) -> bool {
    union.settings().read_only || union.members().first().is_some_and(|top| top.writable())
}

/// As many open files as we may have: every cached directory is held on each branch.
fn raise_open_files() {
    use nix::sys::resource::{Resource::RLIMIT_NOFILE, getrlimit, setrlimit};
    let _ = getrlimit(RLIMIT_NOFILE).and_then(|(_, most)| setrlimit(RLIMIT_NOFILE, most, most));
}
