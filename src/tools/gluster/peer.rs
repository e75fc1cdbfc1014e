//! `peer probe`, `peer detach`, `peer status`, `pool list`.

use super::session::{Failure, Outcome, Session, say};
use super::volume::name_and_force;
use crate::volume::glusterd::protocol::{CliDetach, CliPeers, CliProbe};

const DETACH_QUESTION: &str = "All clients mounted through the peer which is getting detached need to be remounted using one of the other active peers in the trusted storage pool to ensure client gets notification on any changes done on the gluster configuration and if the same has been done do you want to proceed?";

/// `peer probe HOST`.
pub fn probe(session: &Session, words: &[&str]) -> Outcome {
    let [host] = words else { return Err(Failure::Usage) };
    let said = session.ask(&CliProbe { host: (*host).into() });
    say(&format!("peer probe: {}", said.map_err(|why| Failure::failed("peer probe", &why))?))
}

/// `peer detach HOST [force]`.
pub fn detach(session: &Session, words: &[&str]) -> Outcome {
    let (host, force) = name_and_force(words)?;
    if !session.confirm(DETACH_QUESTION) {
        return Ok(());
    }
    let done = session.ask(&CliDetach { host: host.into(), force });
    done.map_err(|why| Failure::failed("peer detach", &why))?;
    say("peer detach: success")
}

fn link(connected: bool) -> &'static str {
    if connected { "Connected" } else { "Disconnected" }
}

/// `peer status`.
pub fn status(session: &Session, _: &[&str]) -> Outcome {
    let (_, peers) =
        session.ask(&CliPeers {}).map_err(|why| Failure::failed("peer status", &why))?;
    println!("Number of Peers: {}", peers.len());
    for (peer, connected) in peers {
        let state = link(connected);
        println!(
            "\nHostname: {}\nUuid: {}\nState: Peer in Cluster ({state})",
            peer.hostname, peer.uuid
        );
    }
    Ok(())
}

/// `pool list`. The column of hosts is as wide as the longest one, and at least eight.
pub fn list(session: &Session, _: &[&str]) -> Outcome {
    let (own, peers) =
        session.ask(&CliPeers {}).map_err(|why| Failure::failed("pool list", &why))?;
    let width =
        peers.iter().map(|(peer, _)| peer.hostname.len()).fold("localhost".len(), usize::max);
    println!("UUID\t\t\t\t\t{:<width$}\tState", "Hostname");
    for (peer, connected) in peers {
        println!("{}\t{:<width$}\t{} ", peer.uuid, peer.hostname, link(connected));
    }
    say(&format!("{own}\t{:<width$}\tConnected ", "localhost"))
}
