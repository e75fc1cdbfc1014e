//! `terrarium moment`: saves a world's last minute to a file that `terrarium demo --from` opens.

use std::ffi::OsString;
use std::fs::{self, File};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;

use super::enter::place;
use super::fail;
use crate::sandbox::enter;
use crate::tools::lab::is_inside;
use crate::tools::output::told;
use crate::world::{Client, moment, wire};

/// Save the last minute of a world to a file that others can replay.
#[derive(Parser)]
#[command(name = "terrarium moment")]
pub(super) struct Args {
    /// The file to write.
    file: Option<PathBuf>,
    /// The world to save, if several are running.
    #[arg(long, value_name = "NAME")]
    world: Option<String>,
    /// Save everything since the world was opened.
    #[arg(long)]
    whole: bool,
    /// End at this event instead of now.
    #[arg(long, value_name = "SEQ", hide = true)]
    until: Option<u64>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    write(&super::parse("terrarium moment", args))
        .map_or_else(|why| fail("moment", &why, 1), |()| ExitCode::SUCCESS)
}

fn write(args: &Args) -> Result<(), String> {
    let socket = match std::env::var("TERRARIUM_WORLD") {
        // Refuse to run inside a lab's world, because a file written there would not be visible on
        // the host.
        Ok(world) if world.starts_with("lab-") => return Err(told("moment-inside", &[])),
        _ if is_inside() => wire::socket_path(),
        _ => {
            let place = place(args.world.as_deref()).map_err(|why| why.to_string())?;
            enter::keeper(&place).map(|_| place.socket()).map_err(|why| why.to_string())?
        }
    };
    let client = Client::connect(&socket).map_err(|why| why.to_string())?;
    let free = || {
        (1..).map(|n| PathBuf::from(format!("terrarium-{n}.moment"))).find(|file| !file.exists())
    };
    let file = args.file.clone().or_else(free).unwrap_or_default();
    let name = file.display().to_string();
    if file.exists() {
        return Err(told("moment-exists", &[("file", &name)]));
    }
    let failed = |why: std::io::Error| format!("{name}: {why}");
    let written = File::create_new(&file).map_err(failed)?;
    moment::write(&client, args.until, args.whole, written).map_err(|why| {
        let _ = fs::remove_file(&file);
        failed(why)
    })?;
    println!("{name}");
    eprintln!("{}", told("moment-holds", &[("file", &name)]));
    Ok(())
}
