//! The control socket, through which `mount -o remount,…` reaches the daemon.
//!
//! FUSE does not pass remount options to the daemon, so `mount.aufs` sends them here. Each
//! connection carries one request and one reply. The socket is named after the mount's device
//! number, which is the same through every path to the mount.

use std::fs::Permissions;
use std::io::{self, Read};
use std::os::unix::fs::{MetadataExt, PermissionsExt};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use nix::unistd::{AccessFlags, access, geteuid};
use serde::{Deserialize, Serialize};

use super::remount;
use super::shared::Shared;
use crate::fuse::{Kernel, device_of};
use crate::i18n::Message;
use crate::union::branch::Errno;
use crate::union::change_branches::Refused;
use crate::world::event::Process;
use crate::world::wire::{read_frame, write_frame};
use crate::world::{Reporter, What};

#[derive(Debug, Serialize, Deserialize)]
pub enum Asked {
    /// Apply this option list to the live union. Paths in it are absolute or relative to `cwd`.
    Remount {
        /// The options as given to `-o`.
        options: String,
        /// The caller's working directory.
        cwd: String,
    },
    /// Turn pseudo-links into real hard links before an unmount.
    Flush,
}

/// Success, or the errno that mount(2) would return and a message.
type Response = Result<(), (i32, String)>;

/// Returns the directory for control sockets. In a world, the directory is under `/run`. Elsewhere
/// it is private to the user.
pub fn directory() -> PathBuf {
    let world = Path::new("/run/terrarium/union");
    if world.parent().is_some_and(Path::is_dir)
        && std::fs::create_dir_all(world).is_ok()
        && access(world, AccessFlags::W_OK | AccessFlags::X_OK).is_ok()
    {
        return world.to_owned();
    }
    match std::env::var_os("XDG_RUNTIME_DIR").map(PathBuf::from).filter(|d| d.is_dir()) {
        Some(own) => own.join("terrarium-union"),
        None => format!("/tmp/terrarium-union-{}", geteuid()).into(),
    }
}

/// The socket of the mount at `target`.
pub fn socket_of(target: &Path) -> io::Result<PathBuf> {
    Ok(directory().join(format!("{:x}.sock", std::fs::metadata(target)?.dev())))
}

/// Sends a request to the mount at `target`.
pub fn ask(target: &Path, asked: &Asked) -> Result<(), Refused> {
    let nobody = |e: io::Error| {
        let message = Message::new("union-not-mounted").with("path", target.display());
        Refused::because(Errno::EINVAL, message.with("why", e))
    };
    let mut stream = UnixStream::connect(socket_of(target).map_err(nobody)?).map_err(nobody)?;
    write_frame(&mut stream, asked).map_err(nobody)?;
    let response: Response = read_frame(&mut stream).map_err(nobody)?;
    response.map_err(|(errno, why)| Refused::new(Errno::from_raw(errno), why))
}

/// How long an unmount waits for the daemon to exit. The daemon keeps running if the union is still
/// mounted elsewhere.
const EXIT_TIMEOUT: Duration = Duration::from_millis(500);

/// Connects to the daemon of the mount at `target`. Returns `None` if that mount is not a union or
/// its socket is not visible.
pub fn server(target: &Path) -> Option<UnixStream> {
    UnixStream::connect(socket_of(target).ok()?).ok()
}

/// Waits briefly for the daemon at the other end of a connection to exit.
pub fn wait_for_end(mut server: &UnixStream) {
    let _ = server.set_read_timeout(Some(EXIT_TIMEOUT));
    let _ = server.read(&mut [0]);
}

/// A listening control socket; removed when dropped.
pub struct Control {
    path: PathBuf,
}

impl Drop for Control {
    fn drop(&mut self) {
        let _ = std::fs::remove_file(&self.path);
    }
}

/// Serves the control socket on a new thread. Returns `None` if the socket cannot be created, in
/// which case the mount works but cannot be remounted.
pub fn listen(
    shared: &Arc<Shared>,
    kernel: &Arc<Kernel>,
    target: &Path,
    reporter: &Reporter,
) -> Option<Control> {
    let dev = device_of(target)?;
    let directory = directory();
    std::fs::create_dir_all(&directory).ok()?;
    // This fails if another user owns the directory.
    std::fs::set_permissions(&directory, Permissions::from_mode(0o700)).ok()?;
    let path = directory.join(format!("{dev:x}.sock"));
    let _ = std::fs::remove_file(&path);
    let listener = UnixListener::bind(&path).ok()?;
    let (shared, kernel, reporter) = (shared.clone(), kernel.clone(), reporter.clone());
    let target = target.to_owned();
    let serve = move || {
        for stream in listener.incoming().flatten() {
            let _ = handle(stream, &shared, &kernel, &target, &reporter);
        }
    };
    std::thread::Builder::new().name("control".into()).spawn(serve).ok()?;
    Some(Control { path })
}

fn handle(
    mut stream: UnixStream,
    shared: &Shared,
    kernel: &Kernel,
    target: &Path,
    reporter: &Reporter,
) -> io::Result<()> {
    let done = match read_frame(&mut stream)? {
        Asked::Flush => {
            shared.union.flush_plinks();
            Ok(())
        }
        Asked::Remount { options, cwd } => {
            let done = remount::remount(&options, Path::new(&cwd), shared, kernel, target);
            reporter.report(
                None,
                What::Process(Process::Recipe(remount::recipe(&options, shared, target))),
            );
            done
        }
    };
    let response: Response = done.map_err(|refused| (refused.errno as i32, refused.why));
    write_frame(&mut stream, &response)
}
