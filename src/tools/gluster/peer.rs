//! `peer probe`, `peer detach`, `peer status` and `pool list`.

use super::session::{Failure, Outcome, Session};
use super::volume::name_and_force;
use super::xml::{Node, leaf, node};
use crate::volume::glusterd::protocol::{CliDetach, CliPeers, CliProbe, Peer};

const DETACH_QUESTION: &str = "All clients mounted through the peer which is getting detached \
    need to be remounted using one of the other active peers in the trusted storage pool to ensure \
    client gets notification on any changes done on the gluster configuration and if the same has \
    been done do you want to proceed?";

pub fn probe(session: &Session, words: &[&str]) -> Outcome {
    let [host] = words else { return Err(Failure::Usage) };
    let reply = session.ask(&CliProbe { host: (*host).into() });
    let text = reply.map_err(|why| Failure::failed("peer probe", &why))?;
    session.say(&format!("peer probe: {text}"), || leaf("output", &text))
}

pub fn detach(session: &Session, words: &[&str]) -> Outcome {
    let (host, force) = name_and_force(words)?;
    if !session.confirm(DETACH_QUESTION) {
        return Ok(());
    }
    let done = session.ask(&CliDetach { host: host.into(), force });
    done.map_err(|why| Failure::failed("peer detach", &why))?;
    session.say("peer detach: success", || leaf("output", "success"))
}

fn link_state(connected: bool) -> &'static str {
    if connected { "Connected" } else { "Disconnected" }
}

pub fn status(session: &Session, _: &[&str]) -> Outcome {
    let (_, peers) =
        session.ask(&CliPeers {}).map_err(|why| Failure::failed("peer status", &why))?;
    let mut text = format!("Number of Peers: {}\n", peers.len());
    for (peer, connected) in &peers {
        let (name, uuid, state) = (peer.shown_name(), peer.uuid, link_state(*connected));
        text += &format!("\nHostname: {name}\nUuid: {uuid}\nState: Peer in Cluster ({state})\n");
        if let [_, others @ ..] = peer.shown_names()
            && !others.is_empty()
        {
            text += &format!("Other names:\n{}\n", others.join("\n"));
        }
    }
    session.print(&text, || vec![node("peerStatus", peers.iter().map(element).collect())])
}

/// Runs `pool list`. The host column is as wide as the longest name.
pub fn list(session: &Session, _: &[&str]) -> Outcome {
    let (own, peers) =
        session.ask(&CliPeers {}).map_err(|why| Failure::failed("pool list", &why))?;
    let width =
        peers.iter().map(|(peer, _)| peer.shown_name().len()).fold("localhost".len(), usize::max);
    let mut text = format!("UUID\t\t\t\t\t{:<width$}\tState\n", "Hostname");
    let others = peers.iter().map(|(peer, connected)| (peer.uuid, peer.shown_name(), *connected));
    for (uuid, name, connected) in others.chain([(own, "localhost", true)]) {
        text += &format!("{uuid}\t{name:<width$}\t{} \n", link_state(connected));
    }
    session.print(&text, || {
        let local = vec![leaf("uuid", own), leaf("hostname", "localhost"), leaf("connected", 1)];
        vec![node("peerStatus", peers.iter().map(element).chain([node("peer", local)]).collect())]
    })
}

fn element((peer, connected): &(Peer, bool)) -> Node {
    let fields = vec![
        leaf("uuid", peer.uuid),
        leaf("hostname", peer.shown_name()),
        node("hostnames", peer.shown_names().iter().map(|name| leaf("hostname", name)).collect()),
        leaf("connected", u8::from(*connected)),
        leaf("state", 3),
        leaf("stateStr", "Peer in Cluster"),
    ];
    node("peer", fields)
}
