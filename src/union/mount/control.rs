//! The control socket of a mount: how `mount -o remount,…` reaches the daemon.
//!
//! FUSE does not hand the options of a remount to the daemon, so `mount.aufs` brings them here: one connection, one
//! message each way. The socket is named after the mount's device number, which a remount learns from the mount point, however
//! it is reached.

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
use crate::union::branch::Errno;
use crate::union::change_branches::Refused;
use crate::world::event::Process;
use crate::world::wire::{read_frame, write_frame};
use crate::world::{Reporter, What};

#[derive(Debug, Serialize, Deserialize)]
pub enum Asked {
    /// Apply this option list to the live union. Paths in it are absolute or relative to `cwd`.
    Remount {
        /// The list as `-o` has it.
        options: String,
        /// Where the caller stands.
        cwd: String,
    },
    /// Make the other names of pseudo-links real before an unmount.
    Flush,
}

/// It was done; or the error number that mount(2) would give, and why.
type Said = Result<(), (i32, String)>;

/// Where control sockets lie: in the world's `/run`, else in a private directory of the user.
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

/// Asks the mount at `target`.
pub fn ask(target: &Path, asked: &Asked) -> Result<(), Refused> {
    let nobody = |e: io::Error| {
        Refused::new(
            Errno::EINVAL,
            format!("{} is no union of terrarium's that answers ({e})", target.display()),
        )
    };
    let mut stream = UnixStream::connect(socket_of(target).map_err(nobody)?).map_err(nobody)?;
    write_frame(&mut stream, asked).map_err(nobody)?;
    let said: Said = read_frame(&mut stream).map_err(nobody)?;
    said.map_err(|(errno, why)| Refused::new(Errno::from_raw(errno), why))
}

/// How long an unmount waits for the process that served it. It lives on if the union is mounted elsewhere too.
const FAREWELL: Duration = Duration::from_millis(500);

/// A line to the process that serves the mount at `target`, if it is one of ours and can be seen from here.
pub fn server(target: &Path) -> Option<UnixStream> {
    UnixStream::connect(socket_of(target).ok()?).ok()
}

/// Waits until the process at the other end of a line has ended, but not for long.
pub fn wait_for_end(mut server: &UnixStream) {
    let _ = server.set_read_timeout(Some(FAREWELL));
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

/// Listens for the mount at `target`, on a thread of its own. `None` if the socket cannot be had: the mount works, a remount
/// will not.
pub fn listen(
    shared: &Arc<Shared>,
    kernel: &Arc<Kernel>,
    target: &Path,
    reporter: &Reporter,
) -> Option<Control> {
    let dev = device_of(target)?;
    let directory = directory();
    std::fs::create_dir_all(&directory).ok()?;
    std::fs::set_permissions(&directory, Permissions::from_mode(0o700)).ok()?; // somebody else's is none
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
    let said: Said = done.map_err(|refused| (refused.errno as i32, refused.why));
    write_frame(&mut stream, &said)
}
