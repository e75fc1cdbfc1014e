//! A small blocking rtnetlink client for links, veth pairs, bridges, addresses and routes.
//!
//! A request is a netlink header, a fixed structure and a list of attributes. Every request asks
//! for an acknowledgement, so each call returns the kernel's own error. A socket belongs to the
//! network namespace in which it was opened, even if the process moves to another one later.
//!
//! See rtnetlink(7) and `linux/if_link.h`.

use std::io;
use std::net::{IpAddr, Ipv4Addr};
use std::os::fd::{AsRawFd, BorrowedFd, OwnedFd};

use libc::{NLM_F_ACK, NLM_F_CREATE, NLM_F_DUMP, NLM_F_EXCL, NLM_F_REPLACE, NLM_F_REQUEST};
use nix::errno::Errno;
use nix::sys::socket::{AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType};
use nix::sys::socket::{recv, send, socket};

/// The size of `struct nlmsghdr`.
const HEADER: usize = 16;
/// The attribute that describes the other end of a veth pair (`linux/veth.h`).
const VETH_INFO_PEER: u16 = 1;

/// A change to a network interface.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Setting<'a> {
    /// Brings the interface up (`true`) or down.
    Up(bool),
    /// Renames the interface, which must be down.
    Name(&'a str),
    Mtu(u32),
    HardwareAddress([u8; 6]),
    /// Adds the interface to the bridge with this index. Index 0 removes it from its bridge.
    Bridge(u32),
    /// Moves the interface to the network namespace of the process with this PID.
    NamespaceOf(i32),
    /// Moves the interface to the network namespace that this descriptor refers to.
    Namespace(BorrowedFd<'a>),
}

/// An address of an interface.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Address {
    pub index: u32,
    pub address: IpAddr,
    pub prefix: u8,
}

/// A connection to the kernel's routing subsystem.
pub(crate) struct Netlink(OwnedFd);

impl Netlink {
    /// Opens a socket in the current network namespace.
    pub fn open() -> io::Result<Self> {
        let (family, protocol) = (AddressFamily::Netlink, SockProtocol::NetlinkRoute);
        Ok(Self(socket(family, SockType::Raw, SockFlag::SOCK_CLOEXEC, protocol)?))
    }

    /// Returns the index of an interface. Fails with `ENODEV` if there is none with this name.
    pub fn index(&self, name: &str) -> io::Result<u32> {
        let replies = self.request(libc::RTM_GETLINK, 0, &link(0, &[Setting::Name(name)]))?;
        replies.first().and_then(|reply| u32_at(reply, 4)).ok_or_else(|| Errno::ENODEV.into())
    }

    /// Changes an interface.
    pub fn set(&self, index: u32, settings: &[Setting]) -> io::Result<()> {
        self.request(libc::RTM_SETLINK, 0, &link(index, settings)).map(drop)
    }

    /// Creates a bridge and returns its index.
    pub fn add_bridge(&self, name: &str, settings: &[Setting]) -> io::Result<u32> {
        self.add_link(name, settings, &attribute(libc::IFLA_INFO_KIND, b"bridge"))
    }

    /// Creates a veth pair and returns the index of the end called `name`.
    ///
    /// `peer` describes the other end. It should contain a [`Setting::Name`], and it may place that
    /// end directly in another namespace. It cannot bring that end up.
    pub fn add_veth(&self, name: &str, settings: &[Setting], peer: &[Setting]) -> io::Result<u32> {
        let mut info = attribute(libc::IFLA_INFO_KIND, b"veth");
        info.extend(attribute(libc::IFLA_INFO_DATA, &attribute(VETH_INFO_PEER, &link(0, peer))));
        self.add_link(name, settings, &info)
    }

    fn add_link(&self, name: &str, settings: &[Setting], info: &[u8]) -> io::Result<u32> {
        let mut body = link(0, &[&[Setting::Name(name)], settings].concat());
        body.extend(attribute(libc::IFLA_LINKINFO, info));
        self.request(libc::RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, &body)?;
        self.index(name)
    }

    /// Deletes an interface. Deleting one end of a veth pair deletes both.
    pub fn delete(&self, index: u32) -> io::Result<()> {
        self.request(libc::RTM_DELLINK, 0, &link(index, &[])).map(drop)
    }

    /// Adds an address to an interface. It is not an error if the interface already has it.
    pub fn add_address(&self, index: u32, address: IpAddr, prefix: u8) -> io::Result<()> {
        let (family, bytes) = encoded(address);
        // struct ifaddrmsg: family, prefix length, flags, scope, interface.
        let mut body = vec![family, prefix, 0, 0];
        body.extend(index.to_ne_bytes());
        body.extend(attribute(libc::IFA_LOCAL, &bytes));
        body.extend(attribute(libc::IFA_ADDRESS, &bytes));
        if let (IpAddr::V4(address), ..31) = (address, prefix) {
            let broadcast = address.to_bits() | u32::MAX >> prefix;
            body.extend(attribute(libc::IFA_BROADCAST, &broadcast.to_be_bytes()));
        }
        self.request(libc::RTM_NEWADDR, NLM_F_CREATE | NLM_F_REPLACE, &body).map(drop)
    }

    /// Lists the addresses of all interfaces.
    pub fn addresses(&self) -> io::Result<Vec<Address>> {
        let replies = self.request(libc::RTM_GETADDR, NLM_F_DUMP, &[0; 8])?;
        let parse = |reply: &Vec<u8>| {
            let value = |kind| find_attribute(reply.get(8..)?, kind);
            let bytes = value(libc::IFA_LOCAL).or_else(|| value(libc::IFA_ADDRESS))?;
            let address = match <[u8; 4]>::try_from(bytes) {
                Ok(v4) => IpAddr::from(v4),
                Err(_) => IpAddr::from(<[u8; 16]>::try_from(bytes).ok()?),
            };
            Some(Address { index: u32_at(reply, 4)?, address, prefix: reply[1] })
        };
        Ok(replies.iter().filter_map(parse).collect())
    }

    /// Adds or replaces the default route.
    pub fn add_default_route(&self, gateway: IpAddr) -> io::Result<()> {
        let everywhere = match gateway {
            IpAddr::V4(_) => IpAddr::V4(Ipv4Addr::UNSPECIFIED),
            IpAddr::V6(_) => IpAddr::from([0u8; 16]),
        };
        self.add_route((everywhere, 0), Some(gateway), None)
    }

    /// Adds or replaces the route to a network, through a gateway, an interface or both.
    pub fn add_route(
        &self,
        (network, prefix): (IpAddr, u8),
        gateway: Option<IpAddr>,
        interface: Option<u32>,
    ) -> io::Result<()> {
        let (family, destination) = encoded(network);
        let scope = if gateway.is_some() { libc::RT_SCOPE_UNIVERSE } else { libc::RT_SCOPE_LINK };
        // struct rtmsg: family, two prefix lengths, TOS, table, protocol, scope, type, flags.
        let mut body = vec![family, prefix, 0, 0];
        body.extend([libc::RT_TABLE_MAIN, libc::RTPROT_BOOT, scope, libc::RTN_UNICAST, 0, 0, 0, 0]);
        body.extend(attribute(libc::RTA_DST, &destination));
        if let Some(gateway) = gateway {
            body.extend(attribute(libc::RTA_GATEWAY, &encoded(gateway).1));
        }
        if let Some(index) = interface {
            body.extend(attribute(libc::RTA_OIF, &index.to_ne_bytes()));
        }
        self.request(libc::RTM_NEWROUTE, NLM_F_CREATE | NLM_F_REPLACE, &body).map(drop)
    }

    /// Sends one request and returns the bodies of the replies that precede its acknowledgement.
    pub fn request(&self, kind: u16, flags: i32, body: &[u8]) -> io::Result<Vec<Vec<u8>>> {
        let mut message = ((HEADER + body.len()) as u32).to_ne_bytes().to_vec();
        message.extend(kind.to_ne_bytes());
        message.extend(((NLM_F_REQUEST | NLM_F_ACK | flags) as u16).to_ne_bytes());
        // Only one request is outstanding at a time, so sequence number and port can be zero.
        message.extend([0; 8]);
        message.extend(body);
        send(self.0.as_raw_fd(), &message, MsgFlags::empty())?;

        let (mut replies, mut buffer) = (Vec::new(), vec![0; 32 * 1024]);
        loop {
            let mut rest = match recv(self.0.as_raw_fd(), &mut buffer, MsgFlags::empty()) {
                Err(Errno::EINTR) => continue,
                length => &buffer[..length?],
            };
            while let Some(length) = u32_at(rest, 0).map(|length| length as usize) {
                let body = rest.get(HEADER..length).ok_or(Errno::EBADMSG)?;
                let kind = i32::from(u16::from_ne_bytes([rest[4], rest[5]]));
                if kind == libc::NLMSG_ERROR || kind == libc::NLMSG_DONE {
                    return match u32_at(body, 0).unwrap_or(0) as i32 {
                        0 => Ok(replies),
                        code => Err(io::Error::from_raw_os_error(-code)),
                    };
                }
                replies.push(body.to_vec());
                rest = rest.get(length.next_multiple_of(4)..).unwrap_or_default();
            }
        }
    }
}

/// Encodes a `struct ifinfomsg` followed by the attributes for `settings`.
fn link(index: u32, settings: &[Setting]) -> Vec<u8> {
    let (mut flags, mut changed, mut attributes) = (0u32, 0u32, Vec::new());
    for setting in settings {
        let (kind, value) = match *setting {
            Setting::Up(up) => {
                changed = libc::IFF_UP as u32;
                flags = if up { changed } else { 0 };
                continue;
            }
            Setting::Name(name) => (libc::IFLA_IFNAME, [name.as_bytes(), b"\0"].concat()),
            Setting::Mtu(mtu) => (libc::IFLA_MTU, mtu.to_ne_bytes().into()),
            Setting::HardwareAddress(address) => (libc::IFLA_ADDRESS, address.into()),
            Setting::Bridge(index) => (libc::IFLA_MASTER, index.to_ne_bytes().into()),
            Setting::NamespaceOf(pid) => (libc::IFLA_NET_NS_PID, pid.to_ne_bytes().into()),
            Setting::Namespace(fd) => (libc::IFLA_NET_NS_FD, fd.as_raw_fd().to_ne_bytes().into()),
        };
        attributes.extend(attribute(kind, &value));
    }
    let fixed = [0, index, flags, changed].map(u32::to_ne_bytes);
    [fixed.as_flattened(), &attributes].concat()
}

/// Encodes one attribute: length, type, value, and padding to a multiple of four bytes.
pub(crate) fn attribute(kind: u16, value: &[u8]) -> Vec<u8> {
    let length = 4 + value.len();
    let mut bytes = [&(length as u16).to_ne_bytes()[..], &kind.to_ne_bytes(), value].concat();
    bytes.resize(length.next_multiple_of(4), 0);
    bytes
}

pub(crate) fn find_attribute(mut attributes: &[u8], wanted: u16) -> Option<&[u8]> {
    while let [a, b, c, d, ..] = *attributes {
        let length = usize::from(u16::from_ne_bytes([a, b]));
        let value = attributes.get(4..length)?;
        if u16::from_ne_bytes([c, d]) == wanted {
            return Some(value);
        }
        attributes = attributes.get(length.next_multiple_of(4)..)?;
    }
    None
}

fn encoded(address: IpAddr) -> (u8, Vec<u8>) {
    match address {
        IpAddr::V4(address) => (libc::AF_INET as u8, address.octets().into()),
        IpAddr::V6(address) => (libc::AF_INET6 as u8, address.octets().into()),
    }
}

fn u32_at(bytes: &[u8], offset: usize) -> Option<u32> {
    Some(u32::from_ne_bytes(bytes.get(offset..offset + 4)?.try_into().ok()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn attributes_are_padded_and_found_again() {
        let list = [attribute(3, b"lo\0"), attribute(4, &[1, 2, 3, 4])].concat();
        assert_eq!(list.len(), 16);
        assert_eq!(find_attribute(&list, 3), Some(&b"lo\0"[..]));
        assert_eq!(find_attribute(&list, 4), Some(&[1, 2, 3, 4][..]));
        assert_eq!(find_attribute(&list[..14], 4), None);
    }

    #[test]
    fn the_kernel_answers_queries_and_reports_errors() {
        let netlink = Netlink::open().unwrap();
        assert_eq!(netlink.index("lo").unwrap(), 1);
        let error = netlink.index("no-such-link").unwrap_err();
        assert_eq!(error.raw_os_error(), Some(libc::ENODEV));
    }
}
