//! Mounts a union and serves it.
//!
//! `mount.aufs` forks. The child opens the branches, calls mount(2), completes the FUSE handshake,
//! and serves until it is unmounted. The type is `fuse.aufs`, so that `mount -o remount` and
//! `umount` find their helpers. The parent waits for the child's result on a pipe, so the mount is
//! ready when `mount` returns.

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
use super::passthrough::Passthrough;
use super::shared::Shared;
use super::{control, idle_close, kernel_cache, status, sysfs, watch};
use crate::fuse::{self, Kernel};
use crate::i18n::Message;
use crate::sandbox::inherited::leave_terminal;
use crate::union::branch::Errno;
use crate::union::change_branches::Refused;
use crate::union::options::{CopyOnOpen, DIRECT_CREATE, Options, PASSTHROUGH, Udba};
use crate::union::{Host, Union, UnionEvent};
use crate::world::reporter::Introduction;
use crate::world::{Reporter, What, wire};

pub struct Request {
    /// The mount source as the user gave it. It is used only for display.
    pub source: String,
    pub target: PathBuf,
    pub options: Options,
}

/// The `Host` that the union core uses in a real mount: a clock and the connection to the keeper
/// (the world's supervisor process).
struct MountHost {
    start: Instant,
    reporter: Reporter,
    closer: idle_close::Closer,
    shared: Later,
    corrections: Arc<OnceLock<kernel_cache::Corrections>>,
}

impl Host for MountHost {
    fn now(&self) -> u64 {
        self.start.elapsed().as_secs()
    }

    fn is_watched(&self) -> bool {
        self.reporter.is_watched()
    }

    fn tell(&self, event: UnionEvent) {
        self.reporter.report(None, What::Union(event));
    }

    fn regrouped(&self, ino: u64) {
        if let Some(shared) = self.shared.get().and_then(Weak::upgrade) {
            shared.regrouped(ino);
        }
    }

    fn name_changed(&self, parent: u64, name: &std::ffi::OsStr) {
        if let Some(corrections) = self.corrections.get() {
            corrections.expire(parent, name);
        }
    }

    fn writing(&self) {
        self.closer.get().into_iter().for_each(Thread::unpark);
    }
}

/// Mounts the union in a new process, and returns when the mount answers requests.
pub fn mount(request: Request) -> Result<(), Refused> {
    let target = absolute(&request.target)?;
    let no_pipe = |e| Refused::because(e, Message::new("union-no-process"));
    let (reader, writer) = nix::unistd::pipe2(nix::fcntl::OFlag::O_CLOEXEC).map_err(no_pipe)?;
    let (mut reader, writer) = (File::from(reader), File::from(writer));
    // SAFETY: a mount helper has no other threads.
    match unsafe { libc::fork() } {
        -1 => Err(Refused::because(Errno::last(), Message::new("union-no-process"))),
        0 => {
            drop(reader);
            let code = serve(request, &target, writer);
            std::process::exit(code);
        }
        _ => {
            drop(writer);
            let mut response = String::new();
            let _ = reader.read_to_string(&mut response);
            match response.split_once('\n') {
                Some(("0", _)) => {
                    kernel_cache::learn(&target);
                    Ok(())
                }
                Some((errno, why)) => Err(Refused::new(
                    Errno::from_raw(errno.parse().unwrap_or(libc::EIO)),
                    why.trim_end(),
                )),
                None => Err(Refused::because(Errno::EIO, Message::new("union-process-exited"))),
            }
        }
    }
}

/// Returns the canonical path of a mount point.
pub fn absolute(path: &Path) -> Result<PathBuf, Refused> {
    let full = path.canonicalize().map_err(|e| {
        Refused::of(&e, Message::new("union-mount-point").with("why", &e).to_string())
    })?;
    if full.is_dir() {
        Ok(full)
    } else {
        Err(Refused::because(Errno::ENOTDIR, Message::new("union-mount-point-not-directory")))
    }
}

/// Runs the child: it writes its result to the pipe and then serves.
fn serve(request: Request, target: &Path, mut pipe: File) -> i32 {
    let mut say = |line: &str| drop(pipe.write_all(line.as_bytes()));
    match prepare(request, target) {
        Err(refused) => {
            say(&format!("{}\n{}\n", refused.errno as i32, refused.why));
            1
        }
        Ok(ready) => {
            let _ = leave_terminal();
            say("0\n\n");
            drop(pipe);
            ready.run()
        }
    }
}

/// A union that is mounted and has completed the FUSE handshake.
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
    umask(Mode::empty()); // the union applies each caller's own umask
    let at = target.to_string_lossy().into_owned();
    let (known, closer) = (Later::default(), idle_close::Closer::default());
    let reporter = connect(&at, known.clone());
    let (start, corrections) = (Instant::now(), Arc::new(OnceLock::new()));
    let host = MountHost {
        start,
        reporter: reporter.clone(),
        closer: closer.clone(),
        shared: known.clone(),
        corrections: corrections.clone(),
    };
    let union: Union<RealBranch> = Union::new(&at, Box::new(host));
    union.mount(&request.options.own, &|path| open_branch(path, Some(target)))?;
    let watcher = watch::Watcher::start(&union);
    let passthrough = request.options.has(PASSTHROUGH).then(Passthrough::default);
    let shared = Arc::new(Shared {
        no_open: AtomicBool::new(passthrough.is_none() && opens_can_stay_in_kernel(&union)),
        no_opendir: !copies_on_open(&union, |mode| mode == CopyOnOpen::All)
            && union.settings().udba != Udba::Reval
            && (watcher.is_some() || union.settings().udba == Udba::None),
        union,
        ttl: AtomicU64::new(0),
        watcher,
        absent: <_>::default(),
        passthrough,
        direct_create: request.options.has(DIRECT_CREATE),
    });
    let _ = known.set(Arc::downgrade(&shared));
    shared.set_ttl();
    let no_device = |e: std::io::Error| {
        Refused::of(&e, Message::new("union-no-fuse").with("why", &e).to_string())
    };
    let kernel = Arc::new(Kernel::open().map_err(no_device)?);
    let device = kernel.device().map_err(no_device)?;
    mount_fuse(&request.source, &request.options, target, &kernel)?;
    let config = session_config();
    let fs = UnionFs::new(&shared, &kernel);
    let _ = corrections.set(fs.corrections.clone());
    let session = fuser::Session::from_fd(fs, device, fuser::SessionACL::All, config);
    let handshake =
        |e| Refused::of(&e, Message::new("union-handshake").with("why", &e).to_string());
    let checked = session.map_err(handshake).and_then(|session| {
        if let Some(passthrough) = &shared.passthrough {
            passthrough.check(kernel.device().map_err(no_device)?)?;
        }
        Ok(session)
    });
    let session = checked.inspect_err(|_| {
        let _ = umount2(target, MntFlags::MNT_DETACH);
    })?;
    fuse::read_ahead(target);
    Ok(Ready { session, shared, reporter, kernel, closer, at })
}

/// Returns a session configuration with several threads per CPU. With more threads, each one sleeps
/// longer between requests and is more likely to wake on an idle CPU. On two CPUs, reading many
/// small files took 25% less time with eight threads than with two.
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
        sysfs::publish(&shared.union);
        idle_close::run(&closer, &shared);
        if let Some(watcher) = &shared.watcher {
            watcher.run(&shared, &kernel);
        }
        let ended = session.run();
        drop(control);
        sysfs::withdraw();
        shared.union.flush_plinks();
        reporter.report(None, What::Union(UnionEvent::Unmounted { at }));
        status::settle();
        i32::from(ended.is_err())
    }
}

/// A reference to the shared state, which is set once the union exists.
type Later = Arc<OnceLock<Weak<Shared>>>;

/// Connects to the keeper, if there is one. Queries are answered once the union exists.
fn connect(at: &str, shared: Later) -> Reporter {
    let name = format!("mount:{at}");
    let introduction =
        Introduction { name: name.clone(), role: "mount".to_owned(), ..Introduction::default() };
    let connected = Reporter::connect(&wire::socket_path(), introduction, move |question| {
        let result = match shared.get().and_then(Weak::upgrade) {
            Some(shared) => status::answer(&shared.union, &question.ask),
            None => Err(Message::new("union-starting").to_string()),
        };
        question.answer(result);
    });
    connected.unwrap_or_else(|_| Reporter::silent(&name))
}

/// Returns true if the daemon does not need to see opens. The daemon must see them if an open for
/// writing could fail with `EROFS`, or if a branch's files are copied up on open.
fn opens_can_stay_in_kernel(union: &Union<RealBranch>) -> bool {
    let top_is_writable = union.members().first().is_some_and(|top| top.writable());
    (union.settings().read_only || top_is_writable) && !copies_on_open(union, |_| true)
}

fn copies_on_open(union: &Union<RealBranch>, select: impl Fn(CopyOnOpen) -> bool) -> bool {
    union.members().iter().filter_map(|member| member.permission().copy_on_open).any(select)
}

/// Raises the descriptor limit, because each cached directory needs a handle on each branch.
fn raise_open_files() {
    use nix::sys::resource::{Resource::RLIMIT_NOFILE, getrlimit, setrlimit};
    let _ = getrlimit(RLIMIT_NOFILE).and_then(|(_, most)| setrlimit(RLIMIT_NOFILE, most, most));
}
