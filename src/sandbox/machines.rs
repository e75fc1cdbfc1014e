//! The built-in names and addresses of the world's machines: the Raft nodes and the servers.

use std::fmt::Write as _;
use std::io;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4, TcpListener};

use super::{Error, Result};
use crate::world::reporter;
pub use crate::world::{NODES, SERVERS};

/// The server on which the world's shell runs.
pub const HOME_MACHINE: &str = "server1";

pub const SWITCH_PORT: u16 = 7000;

/// The environment variable that is set in a world without namespaces. It holds the first three
/// bytes of the world's addresses on the host's loopback interface, such as `127.77.4`.
pub const LOOPBACK: &str = "TERRARIUM_LOOPBACK";

/// Returns the address of the link switch: 10.77.2.1.
pub fn switch() -> Ipv4Addr {
    on_loopback().map_or(Ipv4Addr::new(10, 77, 2, 1), |[a, b, c]| Ipv4Addr::new(a, b, c, 200))
}

/// Returns every machine with its address: n1 is 10.77.0.1 and server1 is 10.77.1.1. Without
/// namespaces, n1 is 127.77.x.1.
pub fn all() -> impl Iterator<Item = (String, Ipv4Addr)> {
    let [a, b, c] = on_loopback().unwrap_or([10, 77, 0]);
    let nodes = (1..=NODES as u8).map(move |i| (format!("n{i}"), Ipv4Addr::new(a, b, c, i)));
    let servers = (1..=SERVERS as u8).map(move |i| {
        let address =
            if a == 127 { Ipv4Addr::new(a, b, c, 100 + i) } else { Ipv4Addr::new(10, 77, 1, i) };
        (format!("server{i}"), address)
    });
    nodes.chain(servers)
}

/// Returns the first three bytes of an unused range of loopback addresses, such as `127.77.4`.
pub fn free_loopback() -> Result<String> {
    let first = std::process::id() % 250;
    let free =
        |third: &u8| TcpListener::bind((Ipv4Addr::new(127, 77, *third, 200), SWITCH_PORT)).is_ok();
    let third = (0..250).map(|i| ((first + i) % 250 + 1) as u8).find(free);
    third
        .map(|third| format!("127.77.{third}"))
        .ok_or_else(|| Error::new("finding free addresses", "all of 127.77.0.0/16 are taken"))
}

/// Returns true if a connection may be accepted.
///
/// Without namespaces, every user of the host can reach the world's addresses. In that case, a
/// connection is accepted only if `/proc/net/tcp` shows that its other end belongs to the user who
/// runs this process.
pub fn admits(other: SocketAddr, own: io::Result<SocketAddr>) -> bool {
    if on_loopback().is_none() {
        return true;
    }
    let (SocketAddr::V4(other), Ok(SocketAddr::V4(own))) = (other, own) else { return false };
    let named = |end: SocketAddrV4| {
        format!("{:08X}:{:04X}", u32::from_le_bytes(end.ip().octets()), end.port())
    };
    let (other, own, user) = (named(other), named(own), nix::unistd::getuid().to_string());
    let table = std::fs::read_to_string("/proc/net/tcp").unwrap_or_default();
    table.lines().any(|line| {
        let fields: Vec<&str> = line.split_whitespace().collect();
        fields.get(1..3) == Some(&[&other, &own]) && fields.get(7) == Some(&&*user)
    })
}

fn on_loopback() -> Option<[u8; 3]> {
    let set = std::env::var(LOOPBACK).ok()?;
    let bytes: Vec<u8> = set.split('.').filter_map(|byte| byte.parse().ok()).collect();
    bytes.try_into().ok().filter(|bytes: &[u8; 3]| bytes[0] == 127)
}

/// Returns the names of the servers, starting with server1.
pub(crate) fn servers() -> impl Iterator<Item = String> {
    (1..=SERVERS).map(|number| format!("server{number}"))
}

pub(crate) fn is_server(name: &str) -> bool {
    servers().any(|server| server == name)
}

/// Returns the built-in name of the server that this process runs on. Returns `None` in a container
/// and outside a world.
pub(crate) fn current_server() -> Option<String> {
    std::fs::read_to_string(reporter::SERVER_NAME_FILE).ok().filter(|name| is_server(name))
}

/// Returns the built-in name of this server, or else the host name.
pub(crate) fn current() -> String {
    reporter::own_machine()
}

/// Returns true if `name` is a valid host name.
pub(crate) fn is_host_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "-._".contains(c);
    (1..=64).contains(&name.len()) && name.chars().all(is_allowed)
}

/// Returns the address of a machine, given its built-in name.
pub fn address(name: &str) -> Option<Ipv4Addr> {
    all().find(|(machine, _)| machine == name).map(|(_, address)| address)
}

/// Returns the initial contents of `/etc/hosts`.
pub fn hosts_file() -> String {
    let mut text = String::from("127.0.0.1\tlocalhost\n::1\tlocalhost ip6-localhost\n");
    for (name, address) in all() {
        let _ = writeln!(text, "{address}\t{name}");
    }
    text
}
