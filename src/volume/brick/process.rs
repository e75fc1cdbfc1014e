//! A brick as a process: listens, reports to the keeper, watches its directory.

use std::io;
use std::net::{SocketAddr, TcpListener};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use nix::sys::resource::{Resource, setrlimit};
use nix::sys::stat::{Mode, umask};

use super::Brick;
use super::posix::Store;
use super::server::Server;
use crate::volume::client::volfile_server::read_file;
use crate::volume::gfid::Gfid;
use crate::volume::hosts::resolve;
use crate::world::Reporter;
use crate::world::reporter::Introduction;
use crate::world::wire::socket_path;

/// The time between two looks at the directory.
const HEALTH: Duration = Duration::from_secs(30);

/// How many files may be open.
const FILES: u64 = 65536;

/// Serves a directory of a server at a port until it is gone. `definition`: the file with the volume's definition.
pub fn run((machine, path, port): (&str, &Path, u16), definition: &Path) -> io::Result<()> {
    let volume = read_file(definition)?;
    umask(Mode::empty());
    let _ = setrlimit(Resource::RLIMIT_NOFILE, FILES, FILES);
    let store = Store::open(path, Gfid(*volume.id.as_bytes()))?;
    let (name, address) =
        (format!("{machine}:{}", path.display()), SocketAddr::new(resolve(machine)?, port));
    let listener = TcpListener::bind(address)
        .map_err(|e| io::Error::new(e.kind(), format!("{name}: listen at {address}: {e}")))?;
    let server = Server::new(Arc::new(Brick::new(store)))?;
    let (role, machine) = ("brick".into(), machine.into());
    let introduction =
        Introduction { name: name.clone(), role, machine, listen: Some(address), also: vec![] };
    let reporter =
        Reporter::connect(&socket_path(), introduction, |q| q.answer(Ok(serde_json::Value::Null)));
    server.report_to(reporter.unwrap_or_else(|_| Reporter::silent(&name)), &volume.name);
    watch(server.clone())?;
    server.listen(&listener)
}

/// Ends the process when the directory is gone.
fn watch(server: Arc<Server>) -> io::Result<()> {
    let turn = move || {
        while server.brick.store.is_there() {
            std::thread::sleep(HEALTH);
        }
        eprintln!("the brick's directory is gone, going down");
        std::process::exit(1);
    };
    std::thread::Builder::new().name("health".into()).spawn(turn).map(drop)
}
