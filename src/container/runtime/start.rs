//! Starting a container: the preparation in the world, and then the monitor. See the diagram in
//! [`super`].

use std::fs;
use std::os::unix::net::UnixStream;
use std::path::Path;

use nix::sys::prctl::set_name;
use nix::unistd::{ForkResult, fork};

use super::super::protocol::Reply;
use super::super::rootfs_mounts::Plan;
use super::super::spec::Spec;
use super::super::wording::explain;
use super::cgroup::Cgroups;
use super::client::Client;
use super::exec::ignore_keyboard_signals;
use super::init_process::Style;
use super::monitor::Monitor;
use super::spawn::Launch;
use super::store::{self, ContainerDir};
use super::{Doing, Error, helper_mounts, hooks, network, sys};
use crate::i18n::Message;
use crate::sandbox::inherited::leave_terminal;
use crate::world::wire::{read_frame, write_frame};

/// Runs the `pre-start` hooks, assigns addresses, mounts unions and volumes, and plans the
/// remaining mounts. Settings that this world cannot apply are added to the notes of the returned
/// spec.
pub(crate) fn prepare(place: &ContainerDir, mut spec: Spec) -> Result<Launch, Error> {
    hooks::run("pre-start", &spec, Some(&place.config_path()), None)?;
    note_unused_fstab(place, &mut spec);
    let mut from_files = Vec::new();
    for path in &spec.fstabs {
        let text = store::read_text(Path::new(path))?;
        let lines = text.lines().map(str::trim).filter(|l| !l.is_empty() && !l.starts_with('#'));
        from_files.extend(lines.map(String::from));
    }
    spec.mounts.splice(..0, from_files);
    network::assign_for(place, &mut spec)?;
    drop_impossible_settings(place, &mut spec);
    let plan = helper_mounts::mount(place, &mut spec)
        .and_then(|()| Plan::make(&spec, &store::facts(&spec)).map_err(Error::said))
        .inspect_err(|_| undo(place, &spec))?;
    Ok(Launch { place: place.clone(), spec, plan, style: Style::default(), pidfile: None })
}

/// Warns about an `fstab` file next to the config that the config does not name. LXC ignores such a
/// file too, but older guides assume that the template has named it.
fn note_unused_fstab(place: &ContainerDir, spec: &mut Spec) {
    let path = place.dir().join("fstab");
    let is_entry = |line: &str| !line.trim().is_empty() && !line.trim().starts_with('#');
    let has_entries = store::read_text(&path).is_ok_and(|text| text.lines().any(is_entry));
    let is_this_file = |named: &String| fs::canonicalize(named).ok() == path.canonicalize().ok();
    if has_entries && !spec.fstabs.iter().any(is_this_file) {
        spec.notes.push(explain("container-fstab-unused", path.display()).to_string());
    }
}

fn drop_impossible_settings(place: &ContainerDir, spec: &mut Spec) {
    let (uid, gid) = spec.init_ids;
    if (uid, gid) != (0, 0) && !(sys::is_mapped("uid_map", uid) && sys::is_mapped("gid_map", gid)) {
        spec.notes.push(explain("container-runs-as-root", format!("{uid}:{gid}")).to_string());
        spec.init_ids = (0, 0);
    }
    let cgroups = Cgroups::of(place);
    cgroups.remove(); // groups left by a killed monitor would keep their old limits
    if !spec.cgroup.is_empty() {
        let has_cgroups = cgroups.create(&[]);
        let reason = if has_cgroups { "container-cgroup-file" } else { "container-no-cgroups" };
        for (file, _) in spec.cgroup.extract_if(.., |(file, _)| cgroups.file(file).is_none()) {
            let note = explain("container-limit-ignored", &file);
            spec.notes.push(note.nested("why", explain(reason, &file)).to_string());
        }
    }
}

/// Reverses [`prepare`] after a failed start.
fn undo(place: &ContainerDir, spec: &Spec) {
    helper_mounts::release(place, Some(spec));
    Cgroups::of(place).remove();
}

/// Starts a container with its monitor in the background. Returns when init is running.
pub fn in_background(launch: &Launch) -> Result<(), Error> {
    fork_monitor(launch, false).map(drop)
}

/// Like [`in_background`], but the returned client has already requested the console, so it misses
/// no output even if the container stops at once.
pub(crate) fn with_console(launch: &Launch) -> Result<Client, Error> {
    fork_monitor(launch, true).map(Client::over)
}

/// Makes this process the monitor. Returns the exit code of init.
pub(crate) fn in_foreground(launch: &Launch) -> Result<i32, Error> {
    ignore_keyboard_signals();
    let monitor = Monitor::begin(launch).inspect_err(|_| undo(&launch.place, &launch.spec))?;
    Ok(monitor.watch(launch))
}

fn fork_monitor(launch: &Launch, wants_console: bool) -> Result<UnixStream, Error> {
    let (mut ours, theirs) = UnixStream::pair().doing(|| "socketpair")?;
    // SAFETY: this process has one thread.
    if let ForkResult::Child = unsafe { fork() }.doing(|| "fork")? {
        drop(ours);
        // The monitor must not return into the command that it was forked from.
        std::process::exit(run_monitor(launch, theirs, wants_console));
    }
    drop(theirs);
    let error = match read_frame(&mut ours) {
        Ok(Reply::Refused(why)) => Error::said(why),
        Ok(_) => return Ok(ours),
        Err(_) => Message::new("container-monitor-vanished").into(),
    };
    undo(&launch.place, &launch.spec);
    Err(error)
}

fn run_monitor(launch: &Launch, mut caller: UnixStream, wants_console: bool) -> i32 {
    let started = leave_terminal().doing(|| "setsid").and_then(|()| {
        let _ = set_name(c"lxc monitor");
        Monitor::begin(launch)
    });
    match started {
        Ok(mut monitor) => {
            let _ = write_frame(&mut caller, &Reply::Done);
            if wants_console {
                monitor.give_console(caller);
            } else {
                drop(caller);
            }
            monitor.watch(launch)
        }
        Err(error) => {
            let _ = write_frame(&mut caller, &Reply::Refused(error.to_string()));
            1
        }
    }
}
