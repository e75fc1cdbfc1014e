//! `glusterfsd`: one brick of a volume, as a process of its own. Managers start it; it also runs by hand.

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;

use crate::tools::args::parse;
use crate::volume::brick::process;

#[derive(Parser)]
#[command(name = "glusterfsd", about = "Serve one directory as a brick of a volume")]
struct Arguments {
    /// The server that the brick is on
    #[arg(short = 's', long = "volfile-server", value_name = "SERVER")]
    server: String,
    /// Where its process id is written
    #[arg(short = 'p', long, value_name = "FILE")]
    pid_file: Option<PathBuf>,
    /// The directory
    #[arg(long, value_name = "DIR")]
    brick_name: PathBuf,
    /// The port to listen at
    #[arg(long)]
    brick_port: u16,
    /// The volume's definition
    #[arg(long, value_name = "FILE.json")]
    volume_file: PathBuf,
}

/// The tool; what is no brick is a client, as with the real one.
pub fn main(args: &[OsString]) -> ExitCode {
    if !args.iter().any(|word| word == "--brick-name") {
        return super::glusterfs::main(args);
    }
    let Err(error) = serve(&parse("glusterfsd", args)) else { return ExitCode::SUCCESS };
    eprintln!("glusterfsd: {error}");
    ExitCode::from(3)
}

fn serve(arguments: &Arguments) -> std::io::Result<()> {
    if let Some(file) = &arguments.pid_file {
        file.parent().map_or(Ok(()), std::fs::create_dir_all)?;
        std::fs::write(file, format!("{}\n", std::process::id()))?;
    }
    process::run(
        (&arguments.server, &arguments.brick_name, arguments.brick_port),
        &arguments.volume_file,
    )
}
