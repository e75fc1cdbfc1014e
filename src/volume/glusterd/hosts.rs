//! Names of servers ↔ addresses.

use std::io;
use std::net::{IpAddr, ToSocketAddrs};

use crate::sandbox::machines;

/// The address of a server, given by name or in digits.
///
/// # Errors
/// `NotFound` with the name in it, if nobody knows it.
pub fn resolve(host: &str) -> io::Result<IpAddr> {
    let unknown =
        || io::Error::new(io::ErrorKind::NotFound, format!("no address is known for `{host}`"));
    if let Some(ip) = machines::address(host) {
        return Ok(ip.into());
    }
    (host, 0)
        .to_socket_addrs()
        .ok()
        .and_then(|mut all| all.next())
        .map(|found| found.ip())
        .ok_or_else(unknown)
}

/// The world's name for a server that was given by its address.
pub fn server_name(host: &str) -> String {
    let named = machines::all().find(|(_, address)| address.to_string() == host);
    named.map_or_else(|| host.to_owned(), |(name, _)| name)
}
