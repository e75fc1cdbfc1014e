//! `terrarium node`: one Raft node, as a process of its own. Also runs by hand, without a world around it.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;

use crate::raft::server::{self, Options, disk::Disk, status};

/// Run one Raft node.
#[derive(Parser)]
#[command(name = "terrarium node")]
pub(super) struct Arguments {
    /// The node's name
    #[arg(long, required_unless_present = "show_log")]
    name: Option<String>,
    /// The address of its two ports
    #[arg(long, value_name = "ADDRESS", required_unless_present = "show_log")]
    bind: Option<IpAddr>,
    /// Another node of the cluster; once for each
    #[arg(long = "peer", value_name = "NAME=ADDRESS:PORT", value_parser = peer)]
    peers: Vec<(String, SocketAddr)>,
    /// The directory of its stable storage
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Where clients connect (Redis protocol)
    #[arg(long, value_name = "PORT", default_value_t = 6379)]
    client_port: u16,
    /// Where the other nodes connect
    #[arg(long, value_name = "PORT", default_value_t = 7400)]
    peer_port: u16,
    /// Seed of its election timeouts [default: from chance]
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Speed of its clock: 1 is the paper's time, 0.1 ten times slower
    #[arg(long, value_name = "0.001-1", default_value_t = 1.0, value_parser = speed)]
    speed: f64,
    /// Begin with a clock that stands
    #[arg(long)]
    frozen: bool,
    /// Print the stable storage of a node that does not run, as JSON, and end
    #[arg(long)]
    show_log: bool,
}

fn peer(text: &str) -> Result<(String, SocketAddr), &'static str> {
    let peer =
        text.split_once('=').and_then(|(name, address)| Some((name.into(), address.parse().ok()?)));
    peer.ok_or("no peer")
}

fn speed(text: &str) -> Result<f64, &'static str> {
    text.parse().ok().filter(|speed| *speed > 0.0 && *speed <= 1.0).ok_or("no speed")
}

pub fn main(args: &[OsString]) -> ExitCode {
    let arguments: Arguments = super::parse("terrarium node", args);
    let outcome = if arguments.show_log { show_log(&arguments) } else { run(arguments) };
    match outcome {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("terrarium node: {error}");
            ExitCode::from(match error {
                server::Error::Listen { .. } => 3,
                _ => 5,
            })
        }
    }
}

fn show_log(arguments: &Arguments) -> Result<(), server::Error> {
    let saved = Disk::read(&arguments.data)?;
    println!("{}", status::saved_log(&saved));
    Ok(())
}

fn run(arguments: Arguments) -> Result<(), server::Error> {
    let Arguments { name, bind, peers, data, client_port, peer_port, seed, speed, frozen, .. } =
        arguments;
    let (Some(name), Some(bind)) = (name, bind) else { unreachable!("clap asks for both") };
    let peers: BTreeMap<String, SocketAddr> =
        peers.into_iter().filter(|(peer, _)| *peer != name).collect();
    let seed = seed.unwrap_or_else(rand::random);
    server::run(Options { name, bind, client_port, peer_port, peers, data, seed, speed, frozen })
}
