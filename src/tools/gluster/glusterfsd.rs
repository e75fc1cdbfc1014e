//! The `glusterfsd` command, which serves one brick. glusterd starts it, but it can also be run by
//! hand.

use std::ffi::OsString;
use std::net::IpAddr;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;

use crate::tools::args::parse;
use crate::volume::brick::process;
use crate::volume::hosts::resolve;

#[derive(Parser)]
#[command(name = "glusterfsd", about = "Serve one directory as a brick of a volume")]
struct Arguments {
    /// The server that the brick is on
    #[arg(short = 's', long = "volfile-server", value_name = "SERVER")]
    server: String,
    /// The file to write the process id to
    #[arg(short = 'p', long, value_name = "FILE")]
    pid_file: Option<PathBuf>,
    /// The brick's directory
    #[arg(long, value_name = "DIR")]
    brick_name: PathBuf,
    /// The port to listen on
    #[arg(long)]
    brick_port: u16,
    /// The volume definition
    #[arg(long, value_name = "FILE.json")]
    volume_file: PathBuf,
}

/// Serves a brick. As in GlusterFS, it acts as a client if `--brick-name` is missing.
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

#[derive(Parser)]
#[command(name = "terrarium brick", about = "Serve one directory as a brick of a volume")]
pub(crate) struct BrickArguments {
    /// The brick's name in its volume
    #[arg(long, value_name = "SERVER:/PATH")]
    name: String,
    /// The brick's directory
    #[arg(long, value_name = "DIR")]
    path: PathBuf,
    /// The address to listen on
    #[arg(long)]
    bind: IpAddr,
    /// The port to listen on
    #[arg(long)]
    port: u16,
    /// The volume definition
    #[arg(long, value_name = "FILE.json")]
    volume: PathBuf,
}

/// Runs `terrarium brick`, which is `glusterfsd` with different flags.
pub fn brick(args: &[OsString]) -> ExitCode {
    let BrickArguments { name, path, bind, port, volume } = parse("terrarium brick", args);
    let host = name.split(":/").next().filter(|host| resolve(host).is_ok_and(|ip| ip == bind));
    let server = host.map_or_else(|| bind.to_string(), str::to_owned);
    let Err(error) = process::run((&server, &path, port), &volume) else {
        return ExitCode::SUCCESS;
    };
    eprintln!("terrarium brick: {error}");
    ExitCode::from(3)
}
