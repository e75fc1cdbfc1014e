//! Runs clients as processes of a world: mounts, self-heal daemons and rebalance workers.

use std::io;
use std::path::Path;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use super::connection::Word;
use super::mount::{self, MountOptions};
use super::session::{Options, Session};
use super::volfile_server::{self, Manager, Push, Source};
use crate::i18n::Message;
use crate::volume::definition::Volume;
use crate::volume::glusterd::{ServerPaths, store};
use crate::world::Reporter;
use crate::world::reporter::{Introduction, Question};
use crate::world::wire::{AS_IT_WAS, Ask, socket_path};

/// Fetches volume definitions. Also returns the connection to glusterd, if one was used.
pub(super) fn obtain(
    source: &Source,
    machine: &str,
    volume_id: &str,
) -> io::Result<(Vec<Volume>, Option<Manager>)> {
    match source {
        Source::File(path) => Ok((vec![volfile_server::read_file(path)?], None)),
        Source::Managers(servers) => {
            let (line, volumes) = volfile_server::fetch(servers, machine, volume_id)?;
            Ok((volumes, Some(line)))
        }
    }
}

/// Like [`obtain`], for exactly one volume.
pub(super) fn obtain_one(
    source: &Source,
    machine: &str,
    volume_id: &str,
) -> io::Result<(Volume, Option<Manager>)> {
    let (volumes, glusterd) = obtain(source, machine, volume_id)?;
    let missing = || io::Error::other(format!("Volume {volume_id} does not exist"));
    Ok((volumes.into_iter().next().ok_or_else(missing)?, glusterd))
}

/// Returns the definition in this server's glusterd store. It is used to restore a mount in a
/// reopened world, where all the volume's servers may be down.
fn as_it_was(volume_id: &str) -> Option<Volume> {
    let here = ServerPaths::here();
    let is_known = std::env::var_os(AS_IT_WAS).is_some() && here.was_started();
    let stored = is_known.then(|| store::open(&here.state))?.ok()?;
    stored.volumes.get(volume_id.trim_start_matches('/')).cloned()
}

/// Mounts a volume such as `/gv0` and serves it until it is unmounted. Calls `ready` once it is
/// mounted.
pub fn mount(
    source: &Source,
    machine: &str,
    volume_id: &str,
    (point, read_only): (&Path, bool),
    ready: impl FnOnce(),
) -> io::Result<()> {
    let options = MountOptions { read_only, ..MountOptions::default() };
    mount_with(source, machine, volume_id, (point, options), ready)
}

/// Like [`mount()`], with all mount options.
pub(crate) fn mount_with(
    source: &Source,
    machine: &str,
    volume_id: &str,
    (point, options): (&Path, MountOptions),
    ready: impl FnOnce(),
) -> io::Result<()> {
    let (volume, line) = match obtain_one(source, machine, volume_id) {
        Err(why) => (as_it_was(volume_id).ok_or(why)?, None),
        obtained => obtained?,
    };
    let point = std::fs::canonicalize(point)?;
    let server = match source {
        Source::Managers(servers) => servers.first().cloned().unwrap_or_default(),
        Source::File(_) => volume.bricks.first().map(|b| b.host.clone()).unwrap_or_default(),
    };
    let shown = format!("{server}:/{}/{}", volume.name, options.subdirectory.trim_matches('/'));
    let refused =
        Message::new("volume-access-refused").with("volume", &volume.name).with("machine", machine);
    let name = format!("mount:{}", point.display());
    let begin = |notice: Box<dyn Fn(usize, Word) + Send>| {
        let session = start(volume, source, machine, ("fuse", "client", &name), notice)?;
        session.wait_ready(Duration::from_secs(3));
        if session.is_refused() {
            return Err(io::Error::other(refused.to_string()));
        }
        // Without quorum this fails, and a later client assigns the root's layout.
        let _ = session.files.prepare();
        if let Source::Managers(servers) = source {
            follow(&session, servers.clone(), machine.into(), volume_id.into(), line)?;
        }
        Ok(session)
    };
    mount::serve_with((&point, shown.trim_end_matches('/')), options, begin, ready)
}

/// Connects to a volume's bricks and registers the process with the world's keeper.
pub(super) fn start(
    volume: Volume,
    source: &Source,
    machine: &str,
    (process, role, name): (&str, &str, &str),
    notice: impl Fn(usize, Word) + Send + 'static,
) -> io::Result<Arc<Session>> {
    // If the mount is restarted later, the server that it was mounted from may be down, so record
    // the volume's other servers as fallbacks.
    let also = match source {
        Source::Managers(_) => {
            volume.bricks.iter().map(|brick| format!("--volfile-server={}", brick.host)).collect()
        }
        Source::File(_) => vec![],
    };
    let introduction = Introduction {
        name: name.into(),
        role: role.into(),
        machine: machine.into(),
        also,
        ..Introduction::default()
    };
    let shared: Arc<OnceLock<Weak<Session>>> = Arc::default();
    let asked = shared.clone();
    let answering = move |question: Question| {
        // The keeper's first requests can arrive while the session is still being created.
        let session = asked.wait().upgrade();
        let answer = answer(session.as_deref(), &question.ask);
        question.answer(answer);
    };
    let reporter = Reporter::connect(&socket_path(), introduction, answering)
        .unwrap_or_else(|_| Reporter::silent(name));
    let options = Options {
        source: source.clone(),
        process: process.into(),
        machine: machine.into(),
        name: name.into(),
    };
    let session = Session::start(volume, options, reporter, notice)?;
    let _ = shared.set(Arc::downgrade(&session));
    Ok(session)
}

fn answer(session: Option<&Session>, ask: &Ask) -> Result<serde_json::Value, String> {
    match (ask, session) {
        (Ask::Route { via, .. }, Some(session)) => session.route(*via),
        (Ask::Detail(on), Some(session)) => session.set_detail(*on),
        (Ask::Speed(speed), Some(session)) => session.teller.set_speed(*speed),
        (Ask::Freeze(frozen), Some(session)) => session.teller.set_frozen(*frozen),
        (Ask::Words(words), _) => {
            return Err(format!("a client does not understand `{}`", words.join(" ")));
        }
        _ => {}
    }
    Ok(serde_json::Value::Null)
}

/// Applies the definition changes that glusterd pushes.
fn follow(
    session: &Arc<Session>,
    servers: Vec<String>,
    machine: String,
    volume_id: String,
    line: Option<Manager>,
) -> io::Result<()> {
    let session = Arc::downgrade(session);
    let body = move || {
        volfile_server::follow(&servers, &machine, &volume_id, line, &mut |push| {
            let (Some(session), Push::Volumes(volumes)) = (session.upgrade(), push) else { return };
            if let Some(volume) = volumes.into_iter().next() {
                // If a thread for a new brick cannot be started, keep using the old definition.
                let _ = session.take(volume);
            }
        })
    };
    std::thread::Builder::new().name("manager".into()).spawn(body).map(drop)
}
