//! `umount.aufs` and `umount.glusterfs TARGET [-flnrv]`: what umount(8) calls for our mounts. The pseudo-links of a union are made real
//! first, and it is waited for the process that served it, so that nothing of it is open in the branches any more.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use nix::mount::{MntFlags, umount2};

use crate::union::mount::control;
use crate::world::client::Client;
use crate::world::event::Process::Ended;
use crate::world::{What, wire};

/// The verb. Exit codes are umount(8)'s: 0 done, 1 usage, 32 failed.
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
        eprintln!("umount: needs a mount point: umount TARGET [-flnrv]");
        return ExitCode::from(1);
    };
    let _ = control::ask(&target, &control::Asked::Flush);
    let server = control::server(&target);
    match umount2(&target, MntFlags::from_bits_retain(flags)).map_err(std::io::Error::from) {
        Ok(()) => {
            if flags == 0 {
                server.iter().for_each(control::wait_for_end);
            } else if let Ok(keeper) = Client::connect(&wire::socket_path()) {
                // Who still works in it keeps its process alive, but the mount has ended now.
                let ended = What::Process(Ended { how: "unmounted".into() });
                keeper.report(&format!("mount:{}", target.display()), ended);
            }
            ExitCode::SUCCESS
        }
        Err(why) => {
            let busy = why.raw_os_error() == Some(libc::EBUSY);
            let hint =
                if busy { " (somebody works in it; `umount -l` lets them finish)" } else { "" };
            eprintln!("umount: {}: {why}{hint}", target.display());
            ExitCode::from(32)
        }
    }
}
