//! The world's network.
//!
//! Each server has its own network namespace with an `eth0` in 10.77.0.0/16. The other end of each
//! `eth0` is on a bridge in a separate namespace, so that taking down server1's interface does not
//! disconnect the other servers from each other.
//!
//! Server1 also holds the addresses of the Raft nodes, the link switch and the servers that have
//! not been started yet. It holds them as local routes, which `ip addr` does not show. A connection
//! to an unused server is refused at once, because server1 answers for that address, instead of
//! timing out.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Write};
use std::net::Ipv4Addr;
use std::os::fd::{AsFd, BorrowedFd};

use nix::sched::{CloneFlags, unshare};

use super::netlink::{Netlink, Setting, attribute};
use super::{Result, While, machines};

/// The index of the loopback interface in every namespace.
const LOOPBACK: u32 = 1;
const INTERFACE: &str = "eth0";
/// The prefix length of the network that contains all machines.
const PREFIX: u8 = 16;

/// Brings up the loopback interface and makes the addresses of all machines local.
///
/// If the kernel has no veth or bridge support, these local addresses are the world's only network.
/// The caller needs `CAP_NET_ADMIN`.
pub async fn bring_up() -> Result<()> {
    let configure = || {
        let netlink = Netlink::open()?;
        netlink.set(LOOPBACK, &[Setting::Up(true)])?;
        let mut addresses = machines::all().map(|(_, address)| address).chain([machines::switch()]);
        addresses.try_for_each(|address| set_local(&netlink, address, true))
    };
    configure().when(|| "configuring the loopback interface")
}

/// Adds or removes the route that makes `address` an address of this namespace.
fn set_local(netlink: &Netlink, address: Ipv4Addr, is_local: bool) -> io::Result<()> {
    // struct rtmsg: family, two prefix lengths, TOS, table, protocol, scope, type, flags.
    let mut body = vec![libc::AF_INET as u8, 32, 0, 0];
    body.extend([libc::RT_TABLE_LOCAL, libc::RTPROT_BOOT, libc::RT_SCOPE_HOST, libc::RTN_LOCAL]);
    body.extend([0; 4]);
    body.extend(attribute(libc::RTA_DST, &address.octets()));
    body.extend(attribute(libc::RTA_OIF, &LOOPBACK.to_ne_bytes()));
    let (kind, flags) = if is_local {
        (libc::RTM_NEWROUTE, libc::NLM_F_CREATE | libc::NLM_F_REPLACE)
    } else {
        (libc::RTM_DELROUTE, 0)
    };
    netlink.request(kind, flags, &body).map(drop)
}

/// Handles for configuring a network namespace from outside. They also keep the namespace alive.
struct Namespace {
    file: File,
    netlink: Netlink,
    /// The setting `icmp_echo_ignore_all`, if it is writable.
    ignore_ping: Option<File>,
}

impl Namespace {
    /// Opens the namespace of the calling thread.
    fn current() -> io::Result<Self> {
        for (setting, value) in [
            // Announce the address when eth0 comes up, because until then server1 has answered ARP
            // requests for that address.
            ("conf/default/arp_notify", "1"),
            // A server is the router of its containers.
            ("ip_forward", "1"),
            // A new namespace inherits the following settings from the host.
            ("conf/all/arp_ignore", "0"),
            ("conf/default/arp_ignore", "0"),
        ] {
            let _ = fs::write(format!("/proc/sys/net/ipv4/{setting}"), value);
        }
        let ignore_ping = "/proc/sys/net/ipv4/icmp_echo_ignore_all";
        Ok(Self {
            file: File::open("/proc/thread-self/ns/net")?,
            netlink: Netlink::open()?,
            ignore_ping: File::options().write(true).open(ignore_ping).ok(),
        })
    }

    /// Creates a namespace. A separate thread enters it, so that the calling thread stays in its
    /// own.
    fn create() -> io::Result<Self> {
        let create = || {
            unshare(CloneFlags::CLONE_NEWNET)?;
            Self::current()
        };
        let thread = std::thread::Builder::new().spawn(create)?;
        thread.join().unwrap_or_else(|_| Err(io::ErrorKind::Other.into()))
    }
}

/// The bridge and the namespaces of the servers that are connected to it.
pub(crate) struct Network {
    hub: Namespace,
    bridge: u32,
    servers: BTreeMap<String, Namespace>,
}

impl Network {
    /// Creates the bridge and adds `eth0` to the current namespace, which belongs to server1. Call
    /// [`bring_up`] first.
    pub fn create() -> io::Result<Self> {
        let hub = Namespace::create()?;
        let bridge = hub.netlink.add_bridge("br0", &[Setting::Up(true)])?;
        let mut network = Self { hub, bridge, servers: BTreeMap::new() };
        network.attach(machines::HOME_MACHINE, Namespace::current()?)?;
        Ok(network)
    }

    /// Gives a server a new network namespace and returns it. As after a reboot, the server's
    /// earlier addresses and firewall rules are gone.
    pub fn connect(&mut self, server: &str) -> io::Result<BorrowedFd<'_>> {
        if let Ok(old_port) = self.hub.netlink.index(server) {
            self.hub.netlink.delete(old_port)?;
        }
        self.attach(server, Namespace::create()?)?;
        self.add_container_routes();
        Ok(self.servers[server].file.as_fd())
    }

    fn attach(&mut self, server: &str, namespace: Namespace) -> io::Result<()> {
        let address = machines::address(server).ok_or(io::ErrorKind::NotFound)?;
        // The hardware address is fixed, so that the ARP caches of other servers survive a reboot.
        let [a, b, c, d] = address.octets();
        let inner = [
            Setting::Name(INTERFACE),
            Setting::HardwareAddress([2, 0, a, b, c, d]),
            Setting::Namespace(namespace.file.as_fd()),
        ];
        let port = self.hub.netlink.add_veth(server, &[], &inner)?;
        self.hub.netlink.set(port, &[Setting::Bridge(self.bridge), Setting::Up(true)])?;
        let netlink = &namespace.netlink;
        let interface = netlink.index(INTERFACE)?;
        netlink.set(LOOPBACK, &[Setting::Up(true)])?;
        netlink.add_address(interface, address.into(), PREFIX)?;
        netlink.set(interface, &[Setting::Up(true)])?;
        // A query makes the kernel process the link's change of state now instead of later.
        self.hub.netlink.index(server)?;
        netlink.index(INTERFACE)?;
        self.servers.insert(server.into(), namespace);
        if let Some(home) = self.servers.get(machines::HOME_MACHINE) {
            // The route is already gone if the server has run before.
            let _ = set_local(&home.netlink, address, false);
        }
        Ok(())
    }

    /// Makes a stopped server ignore `ping`. Connections to the server are still refused instead of
    /// timing out, so that clients notice the failure at once.
    pub fn power_off(&self, server: &str) {
        if let Some(mut file) = self.servers.get(server).and_then(|it| it.ignore_ping.as_ref()) {
            let _ = file.write_all(b"1");
        }
    }

    /// Adds a route to each server's containers. Server N is the gateway for 10.0.(2+N).0/24.
    ///
    /// The kernel deletes these routes when `eth0` goes down, so call this periodically.
    pub fn add_container_routes(&self) {
        for (name, namespace) in &self.servers {
            let others = self.servers.keys().filter(|other| *other != name);
            for gateway in others.filter_map(|other| machines::address(other)) {
                let containers = Ipv4Addr::new(10, 0, 2 + gateway.octets()[3], 0);
                let route = (containers.into(), 24);
                // This fails while eth0 is down.
                let _ = namespace.netlink.add_route(route, Some(gateway.into()), None);
            }
        }
    }
}
