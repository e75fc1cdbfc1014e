//! `shutdown`, `poweroff`, `halt` and `reboot` for a server, and the steps of its boot.

use std::ffi::OsString;
use std::process::{self, ExitCode};

use super::wrapper::{fail, run, warn, words};
use super::{disk, firewall, say};
use crate::i18n::Message;
use crate::sandbox::{machines, server, spare_disk};
use crate::world::client::Client;
use crate::world::{Command, wire};

/// `shutdown [-h|-r|-c] [TIME] [MESSAGE]`. It always acts at once.
pub(super) fn shutdown(args: &[OsString]) -> ExitCode {
    let words = words(args);
    let has = |flags: &[&str]| words.iter().any(|word| flags.contains(&word.as_str()));
    if has(&["-c", "-k", "--show"]) {
        say(&format!("{}\n", Message::new("power-nothing-scheduled")));
        return ExitCode::SUCCESS;
    }
    let time = words.iter().find(|word| !word.starts_with('-'));
    if time.is_some_and(|time| !["now", "0", "+0"].contains(&time.as_str())) {
        warn(Message::new("power-no-delay"));
    }
    switch_off(&words, has(&["-r", "--reboot"]))
}

/// `poweroff` and `halt`.
pub(super) fn poweroff(args: &[OsString]) -> ExitCode {
    switch_off(&words(args), args.iter().any(|arg| arg == "--reboot"))
}

/// `reboot`.
pub(super) fn reboot(args: &[OsString]) -> ExitCode {
    switch_off(&words(args), true)
}

fn switch_off(words: &[String], restart: bool) -> ExitCode {
    const FLAGS: &str = "-h -H -P -p -r -f --halt --poweroff --reboot --force --no-wall";
    let is_unknown =
        |word: &&String| word.starts_with('-') && !FLAGS.split(' ').any(|f| f == *word);
    match words.iter().find(is_unknown) {
        Some(flag) if flag == "--help" => say(&format!("{}\n", Message::new("power-usage"))),
        Some(_) => return fail(Message::new("power-usage"), 1),
        None => return power_cycle(restart).map_or_else(|e| fail(e, 1), |()| ExitCode::SUCCESS),
    }
    ExitCode::SUCCESS
}

fn power_cycle(restart: bool) -> Result<(), Box<dyn std::error::Error>> {
    let name = machines::current_server().ok_or(Message::new("system-not-a-server"))?;
    let is_home = name == machines::HOME_MACHINE;
    // Move to server1, so that this process survives and can start the server again.
    server::act_as(1)?;
    let keeper = Client::connect(&wire::socket_path())?;
    let killed = keeper.run("lab", Command::Kill(vec![name.clone()]));
    if is_home {
        // Ignore the result of the kill. The keeper refuses it if no service is running on server1,
        // which is not an error here.
        warn(Message::new("power-home-server"));
    } else {
        killed?;
    }
    if restart {
        keeper.run("lab", Command::Start(vec![name]))?;
    } else {
        warn(Message::new("power-off").with("server", name));
    }
    Ok(())
}

/// `server-boot STEP`, which the keeper runs on a server.
///
/// * `local`, before glusterd starts: mounts the spare disk if fstab lists it, and loads the
///   firewall's permanent rules.
/// * `network`, after glusterd has started: mounts the rest of fstab, and starts the containers
///   that have `lxc.start.auto = 1`.
/// * `resume`, when a saved world is reopened: mounts the spare disk where it was before.
pub(super) fn boot(args: &[OsString]) -> ExitCode {
    match args.first().and_then(|step| step.to_str()) {
        Some("local") => {
            firewall::load_permanent_rules();
            let code = disk::mount::mount_spare_disk_from_fstab();
            spare_disk::record_mount_point().map_or_else(|error| fail(error, 1), |()| code.into())
        }
        Some("network") => {
            let code = disk::mount::mount_rest_of_fstab(&["-a".into()]);
            code.max(run(&mut process::Command::new("lxc-autostart"))).into()
        }
        Some("resume") => {
            firewall::load_permanent_rules();
            spare_disk::restore().map_or_else(|error| fail(error, 1), |()| ExitCode::SUCCESS)
        }
        _ => ExitCode::from(2),
    }
}
