//! `umount.aufs` and `umount.glusterfs TARGET [-flnrv]`, the helpers that umount(8) calls.
//!
//! For a union, the helper first turns pseudo-links into real links. After unmounting, it waits for
//! the daemon to exit so that no file in the branches is still open.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use nix::mount::{MntFlags, umount2};

use crate::i18n::Message;
use crate::union::mount::control;
use crate::world::client::Client;
use crate::world::event::Process::Ended;
use crate::world::{What, wire};

/// Runs the command. The exit codes are those of umount(8): 0 success, 1 usage, 32 failure.
pub fn main(args: &[OsString]) -> ExitCode {
    let mut flags = 0;
    let mut target = None;
    let mut words = args.iter();
    while let Some(arg) = words.next() {
        let word = arg.to_string_lossy();
        match word.as_ref() {
            "-t" | "-N" => drop(words.next()),
            w if w.starts_with('-') => {
                flags |= if w.contains('l') { libc::MNT_DETACH } else { 0 };
                flags |= if w.contains('f') { libc::MNT_FORCE } else { 0 };
            }
            _ => target = Some(PathBuf::from(arg)),
        }
    }
    let Some(target) = target else {
        eprintln!("umount: {}", Message::new("umount-usage"));
        return ExitCode::from(1);
    };
    let _ = control::ask(&target, &control::Asked::Flush);
    let server = control::server(&target);
    match umount2(&target, MntFlags::from_bits_retain(flags)).map_err(std::io::Error::from) {
        Ok(()) => {
            if flags == 0 {
                server.iter().for_each(control::wait_for_end);
            } else if let Ok(keeper) = Client::connect(&wire::socket_path()) {
                // After a lazy or forced unmount, the daemon keeps running as long as any process
                // still uses the mount. Report the unmount now instead of waiting for the daemon to
                // exit.
                let ended = What::Process(Ended { how: "unmounted".into() });
                keeper.report(&format!("mount:{}", target.display()), ended);
            }
            ExitCode::SUCCESS
        }
        Err(why) => {
            let busy = why.raw_os_error() == Some(libc::EBUSY);
            let hint =
                if busy { format!("; {}", Message::new("umount-busy")) } else { String::new() };
            eprintln!("umount: {}: {why}{hint}", target.display());
            ExitCode::from(32)
        }
    }
}
