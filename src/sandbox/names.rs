//! Resolves the names that a user may give to a machine. A world has no DNS.
//!
//! A name is tried in this order: as a numeric address, as a built-in name such as `server2`, as an
//! entry in this machine's `/etc/hosts`, and as the current host name of a running server.

use std::fs::File;
use std::net::Ipv4Addr;

use nix::sched::{CloneFlags, setns};
use nix::unistd::gethostname;

use super::{machines, server, system_files};

/// Returns the address of `host`.
pub(crate) fn resolve(host: &str) -> Option<Ipv4Addr> {
    let listed = || find_in_hosts(&system_files::read_small_file("/etc/hosts")?, host);
    let by_host_name = || {
        let has_name = |server: &String| host_name(server).is_some_and(|name| name == host);
        machines::address(&machines::servers().find(has_name)?)
    };
    host.parse().ok().or_else(|| machines::address(host)).or_else(listed).or_else(by_host_name)
}

/// Returns the built-in name of the server that `host` refers to, such as `server2`. A loopback
/// address refers to the server that this process runs on.
pub(crate) fn server(host: &str) -> Option<String> {
    let address = resolve(host)?;
    let known = machines::servers().find(|name| machines::address(name) == Some(address));
    known.or_else(|| machines::current_server().filter(|_| address.is_loopback()))
}

/// Returns the first IPv4 address that a hosts(5) file lists for `host`.
fn find_in_hosts(hosts: &str, host: &str) -> Option<Ipv4Addr> {
    hosts.lines().find_map(|line| {
        let mut words = line.split('#').next()?.split_whitespace();
        let address = words.next()?.parse().ok()?;
        words.any(|name| name.eq_ignore_ascii_case(host)).then_some(address)
    })
}

/// Returns the host name of a running server.
fn host_name(server: &str) -> Option<String> {
    let namespace = File::open(format!("/proc/{}/ns/uts", server::holder(server)?)).ok()?;
    // A separate thread joins the namespace, so that the calling thread stays in its own.
    let read = move || {
        setns(namespace, CloneFlags::CLONE_NEWUTS).ok()?;
        gethostname().ok()?.into_string().ok()
    };
    std::thread::Builder::new().spawn(read).ok()?.join().ok()?
}

#[cfg(test)]
mod tests {
    #[test]
    fn hosts_lookup_skips_comments_and_ipv6() {
        let hosts = "::1 beta\n#10.0.0.9 beta\n10.77.1.2\tbeta.example Beta # gamma\r\n";
        assert_eq!(super::find_in_hosts(hosts, "beta"), Some([10, 77, 1, 2].into()));
        assert_eq!(super::find_in_hosts(hosts, "gamma"), None);
    }
}
