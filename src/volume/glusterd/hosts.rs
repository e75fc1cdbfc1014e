//! Maps host names to addresses and to the servers that they stand for.
//!
//! A server can have many names: its fixed name (`server2`), its address, entries in `/etc/hosts`
//! and a name set with `hostname`. Each server has its own `/etc/hosts`, and host names can change.
//! glusterd therefore records the names that the pool uses in the file `aliases`, and consults that
//! file when a name does not resolve in any other way.

use std::io;
use std::net::{IpAddr, Ipv4Addr, ToSocketAddrs};
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use crate::i18n::Message;
use crate::sandbox::{machines, names};

/// The environment variable that overrides the name of the current server.
pub(super) const SERVER: &str = "TERRARIUM_SERVER";
/// The file in the store that has one `ALIAS SERVER` line for each name that the pool uses.
pub(super) const ALIASES: &str = "aliases";

/// Returns the address of a host name or numeric address. Fails with `NotFound` if there is none.
pub fn resolve(host: &str) -> io::Result<IpAddr> {
    let address = lookup(host).or_else(|| lookup(&stored_alias(host)?));
    address.ok_or_else(|| {
        let message = Message::new("gluster-unknown-host").with("host", host);
        io::Error::new(io::ErrorKind::NotFound, message)
    })
}

/// Returns the name by which glusterd identifies a host. One of the world's servers is identified
/// by its fixed name, and any other host by its address. A host name that does not resolve is
/// returned unchanged.
pub fn server_name(host: &str) -> String {
    let Ok(address) = resolve(host) else { return host.to_owned() };
    let machine = machines::all().find(|(_, own)| address == *own);
    match machine {
        Some((name, _)) => name,
        None if address.is_loopback() => host.to_owned(),
        None => address.to_string(),
    }
}

/// Returns the name of the server that this process runs on. `hostname` does not change it.
pub(super) fn own_name() -> String {
    let in_container = || CONTAINER_ADDRESS.map(|address| address.to_string());
    std::env::var(SERVER).ok().or_else(in_container).unwrap_or_else(machines::current)
}

/// Returns the folder that holds all files of `server`, if `$TERRARIUM_ROOT` is set.
pub(super) fn test_root(server: &str) -> Option<PathBuf> {
    std::env::var_os("TERRARIUM_ROOT").map(|root| Path::new(&root).join(server))
}

/// Returns the folder of a server's store.
pub(super) fn store_folder(server: &str) -> PathBuf {
    test_root(server).map_or_else(|| "/var/lib/glusterd".into(), |root| root.join("glusterd"))
}

fn lookup(host: &str) -> Option<IpAddr> {
    if let Ok(address) = host.parse() {
        return Some(address);
    }
    let from_system = || (host, 0).to_socket_addrs().ok()?.next().map(|found| found.ip());
    let address = names::resolve(host).map(IpAddr::from).or_else(from_system)?;
    // Debian maps a machine's own host name to 127.0.1.1, but glusterd and the bricks must listen
    // on an address that their peers can reach.
    let is_own = address.is_loopback() && machines::all().all(|(_, other)| address != other);
    let own_address = || {
        let own = own_name();
        own.parse().ok().or_else(|| machines::address(&own).map(IpAddr::from))
    };
    Some(is_own.then(own_address).flatten().unwrap_or(address))
}

fn stored_alias(host: &str) -> Option<String> {
    let text = std::fs::read_to_string(store_folder(&own_name()).join(ALIASES)).ok()?;
    let mut pairs = text.lines().filter_map(|line| line.split_once(' '));
    pairs.find(|(alias, _)| *alias == host).map(|(_, server)| server.to_owned())
}

/// The address of `eth0` if this process runs in a container. Other machines cannot resolve a
/// container's host name, so its glusterd identifies itself by this address.
static CONTAINER_ADDRESS: LazyLock<Option<Ipv4Addr>> = LazyLock::new(|| {
    let init = std::fs::read("/proc/1/environ").unwrap_or_default();
    let in_container = std::env::var("container").is_ok_and(|kind| kind == "lxc")
        || init.split(|byte| *byte == 0).any(|entry| entry == b"container=lxc");
    // The whole world may itself run in an LXC container on the host, so being in a container is
    // not enough. If a process can see the keeper's socket, it is on one of the world's servers and
    // not in one of the world's containers.
    if !in_container || crate::world::wire::socket_path().exists() {
        return None;
    }
    let mut addresses = nix::ifaddrs::getifaddrs()
        .ok()?
        .filter_map(|interface| Some(interface.address?.as_sockaddr_in()?.ip()));
    addresses.find(|address| !address.is_loopback())
});
