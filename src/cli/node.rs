//! `terrarium node` runs one Raft node as a process. It also works outside a world.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;

use crate::i18n::Message;
use crate::raft::server::{self, Options, disk::Disk, status};

/// Run one Raft node.
#[derive(Parser)]
#[command(name = "terrarium node")]
pub(super) struct Arguments {
    /// Name of the node
    #[arg(long, required_unless_present = "show_log")]
    name: Option<String>,
    /// IP address for the client port and the peer port
    #[arg(long, value_name = "ADDRESS", required_unless_present = "show_log")]
    bind: Option<IpAddr>,
    /// Another node of the cluster; repeat for each node
    #[arg(long = "peer", value_name = "NAME=ADDRESS:PORT", value_parser = peer)]
    peers: Vec<(String, SocketAddr)>,
    /// Directory for the node's persistent state
    #[arg(long, value_name = "DIR")]
    data: PathBuf,
    /// Port for clients (Redis protocol)
    #[arg(long, value_name = "PORT", default_value_t = 6379)]
    client_port: u16,
    /// Port for the other nodes
    #[arg(long, value_name = "PORT", default_value_t = 7400)]
    peer_port: u16,
    /// Seed for election timeouts [default: random]
    #[arg(long, value_name = "NUMBER")]
    seed: Option<u64>,
    /// Clock speed: 1 gives the paper's timings, 0.1 is ten times slower
    #[arg(long, value_name = "0.001-1", default_value_t = 1.0, value_parser = speed)]
    speed: f64,
    /// Start with the clock frozen
    #[arg(long)]
    frozen: bool,
    /// Print a stopped node's persistent state as JSON and exit
    #[arg(long)]
    show_log: bool,
}

fn peer(text: &str) -> Result<(String, SocketAddr), Message> {
    let peer =
        text.split_once('=').and_then(|(name, address)| Some((name.into(), address.parse().ok()?)));
    peer.ok_or_else(|| Message::new("raft-bad-peer"))
}

fn speed(text: &str) -> Result<f64, Message> {
    text.parse()
        .ok()
        .filter(|speed| *speed > 0.0 && *speed <= 1.0)
        .ok_or_else(|| Message::new("raft-bad-speed"))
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
    let (Some(name), Some(bind)) = (name, bind) else { unreachable!("clap requires both") };
    let peers: BTreeMap<String, SocketAddr> =
        peers.into_iter().filter(|(peer, _)| *peer != name).collect();
    let seed = seed.unwrap_or_else(rand::random);
    server::run(Options { name, bind, client_port, peer_port, peers, data, seed, speed, frozen })
}
