//! A container's network: veth pairs with one end in the container and one on a bridge.
//!
//! Each server's bridge `lxcbr0` (10.0.3.1/24 on server1) is created on first use. There is no DHCP
//! server. Instead, an interface without a configured address is assigned a free address in the
//! bridge's subnet, and uses the bridge as its gateway. The interface keeps that address for as
//! long as the world runs.
//!
//! See "NETWORK" in lxc.container.conf(5), and veth(4).

use std::fs;
use std::io::{self, Write};
use std::net::{IpAddr, Ipv4Addr};
use std::path::PathBuf;

use xxhash_rust::xxh64::xxh64;

use super::super::spec::{Net, Spec};
use super::super::values::hardware_address;
use super::super::wording::explain;
use super::store::{ContainerDir, runtime_dir, server_number};
use super::{Doing, Error};
use crate::i18n::Message;
use crate::sandbox::netlink::{Netlink, Setting};

/// LXC's default bridge.
const BRIDGE: &str = "lxcbr0";
const BRIDGE_PREFIX: u8 = 24;
/// LXC's MAC address for the default bridge. Without a fixed address, the bridge's address would
/// change as containers start and stop, and the running containers would lose their gateway for
/// several seconds.
const BRIDGE_MAC: [u8; 6] = [0x00, 0x16, 0x3e, 0, 0, 0];
/// The range for the last byte of an assigned address, which gives 10.0.3.10 to 10.0.3.254, for
/// example.
const ASSIGNED: std::ops::RangeInclusive<u8> = 10..=254;
/// The MAC address of an interface whose config has none.
pub(crate) const DEFAULT_MAC: &str = "00:16:3e:xx:xx:xx";

/// Returns the address of `lxcbr0`: 10.0.3.1 on server1, 10.0.4.1 on server2, and so on.
fn default_gateway() -> Ipv4Addr {
    Ipv4Addr::new(10, 0, server_number().saturating_add(2), 1)
}

/// Creates `lxcbr0` if it does not exist.
pub(crate) fn create_default_bridge() -> Result<(), Error> {
    bridge(&open()?, BRIDGE).map(drop)
}

/// Assigns addresses to the interfaces that have none, for a container in the default directory.
pub fn assign(spec: &mut Spec) -> Result<(), Error> {
    assign_for(&ContainerDir::new(&spec.name), spec)
}

/// Fills in the IPv4 address, gateway and MAC address of each veth interface.
pub(super) fn assign_for(place: &ContainerDir, spec: &mut Spec) -> Result<(), Error> {
    for (number, net) in spec.net.iter_mut().filter(|(_, net)| net.kind == "veth") {
        let owner = format!("{}.{number}", place.id());
        // Use the same MAC address at every start, so that other machines' ARP caches stay valid.
        let pattern = net.hwaddr.as_deref().unwrap_or(DEFAULT_MAC);
        let mac = hardware_address(pattern, xxh64(owner.as_bytes(), 0))?;
        net.hwaddr = Some(mac.map(|byte| format!("{byte:02x}")).join(":"));

        let bridge = net.link.as_deref().map(bridge_address).transpose()?.flatten();
        if let (Some((gateway, prefix @ ..=24)), true) = (bridge, net.ipv4.is_empty()) {
            net.ipv4 = vec![format!("{}/{prefix}", lease(&owner, gateway)?)];
            net.gateway.get_or_insert_with(|| "auto".into());
        }
        if net.gateway.as_deref() == Some("auto") {
            let gateway = bridge.map_or_else(default_gateway, |(address, _)| address);
            net.gateway = Some(gateway.to_string());
        }
    }
    Ok(())
}

fn open() -> Result<Netlink, Error> {
    Netlink::open().doing(|| "netlink")
}

/// Returns the index of a bridge. Only the default bridge is created if it is missing.
fn bridge(netlink: &Netlink, name: &str) -> Result<u32, Error> {
    match netlink.index(name) {
        Ok(index) => return Ok(index),
        Err(_) if name != BRIDGE => return Err(explain("container-no-bridge", name).into()),
        Err(_) => {}
    }
    let settings = [Setting::HardwareAddress(BRIDGE_MAC), Setting::Up(true)];
    // Another container may be creating the bridge at the same moment.
    let created = netlink.add_bridge(name, &settings).or_else(|e| netlink.index(name).or(Err(e)));
    let index = created.map_err(|why| explain("container-link-failed", name).with("why", why))?;
    netlink.add_address(index, default_gateway().into(), BRIDGE_PREFIX).doing(|| name)?;
    // Without forwarding, containers would reach only their own server.
    let _ = fs::write("/proc/sys/net/ipv4/ip_forward", "1");
    Ok(index)
}

fn bridge_address(name: &str) -> Result<Option<(Ipv4Addr, u8)>, Error> {
    let netlink = open()?;
    let index = bridge(&netlink, name)?;
    let own = netlink.addresses().doing(|| name)?.into_iter().find_map(|a| match a.address {
        IpAddr::V4(address) if a.index == index => Some((address, a.prefix)),
        _ => None,
    });
    Ok(own.or((name == BRIDGE).then_some((default_gateway(), BRIDGE_PREFIX))))
}

/// Returns the directory of the leases. Each lease is a file whose name is the address and whose
/// content is the owner.
fn leases() -> PathBuf {
    runtime_dir().join("addresses")
}

/// Returns the address that `owner` has in the gateway's network, or reserves a free one.
fn lease(owner: &str, gateway: Ipv4Addr) -> Result<Ipv4Addr, Error> {
    fs::create_dir_all(leases()).at(leases())?;
    let [a, b, c, _] = gateway.octets();
    let addresses = ASSIGNED.map(|last| Ipv4Addr::new(a, b, c, last)).filter(|a| *a != gateway);
    let path = |address: &Ipv4Addr| leases().join(address.to_string());
    let is_own = |address: &Ipv4Addr| fs::read(path(address)).is_ok_and(|o| o == owner.as_bytes());
    if let Some(address) = addresses.clone().find(is_own) {
        return Ok(address);
    }
    for address in addresses {
        match fs::File::create_new(path(&address)) {
            Err(e) if e.kind() == io::ErrorKind::AlreadyExists => {}
            file => {
                file.and_then(|mut file| file.write_all(owner.as_bytes())).at(path(&address))?;
                return Ok(address);
            }
        }
    }
    Err(explain("container-no-address", gateway).into())
}

/// Frees the addresses of a container that no longer exists.
pub(crate) fn release(place: &ContainerDir) {
    for path in fs::read_dir(leases()).into_iter().flatten().flatten().map(|entry| entry.path()) {
        let owner = fs::read_to_string(&path).unwrap_or_default();
        if owner.rsplit_once('.').is_some_and(|(id, _)| id == place.id()) {
            let _ = fs::remove_file(path);
        }
    }
}

fn veths(spec: &Spec) -> impl Iterator<Item = (u32, &Net)> {
    spec.net.iter().filter(|(_, net)| net.kind == "veth").map(|(number, net)| (*number, net))
}

fn inner_name(number: u32, net: &Net) -> String {
    net.name.clone().unwrap_or_else(|| format!("eth{number}"))
}

fn outer_name(number: u32, net: &Net, holder: i32) -> String {
    net.pair.clone().unwrap_or_else(|| format!("veth{holder}.{number}"))
}

/// Returns the names of the host ends of the veth pairs that [`outside`] creates.
pub(super) fn links(spec: &Spec, holder: i32) -> Vec<String> {
    veths(spec).map(|(number, net)| outer_name(number, net, holder)).collect()
}

/// Creates the veth pairs. The container's ends are placed in the network namespace of the process
/// `holder`.
pub fn outside(spec: &Spec, holder: i32) -> Result<(), Error> {
    for (number, net) in veths(spec).filter(|_| !spec.shares_network()) {
        let netlink = open()?;
        let (outer, inner) = (outer_name(number, net, holder), inner_name(number, net));
        let mut settings = vec![Setting::Up(true)];
        let mut peer = vec![Setting::Name(&inner), Setting::NamespaceOf(holder)];
        settings.extend(net.mtu.map(Setting::Mtu));
        peer.extend(net.mtu.map(Setting::Mtu));
        if let Some(text) = &net.hwaddr {
            peer.push(Setting::HardwareAddress(hardware_address(text, holder as u64)?));
        }
        if let Some(name) = &net.link {
            settings.push(Setting::Bridge(bridge(&netlink, name)?));
        }
        let failed = |why| explain("container-link-failed", &outer).with("why", why);
        netlink.add_veth(&outer, &settings, &peer).map_err(failed)?;
    }
    Ok(())
}

/// Deletes the host ends of the veth pairs whose names are set in the config. The kernel would
/// delete these pairs by itself, but possibly so late that an immediate restart would find the
/// names still in use.
pub(super) fn remove_named_links(spec: &Spec) {
    for name in veths(spec).filter_map(|(_, net)| net.pair.as_ref()) {
        let _ = Netlink::open().and_then(|netlink| netlink.delete(netlink.index(name)?));
    }
}

/// Brings up the loopback interface and configures the container's ends of the veth pairs. PID 1
/// calls this in the container's network namespace.
pub fn inside(spec: &Spec) -> Result<(), Error> {
    if spec.shares_network() {
        return Ok(());
    }
    let netlink = open()?;
    netlink.index("lo").and_then(|lo| netlink.set(lo, &[Setting::Up(true)])).doing(|| "lo")?;
    for (number, net) in veths(spec) {
        let key = |key: &str, value: &str| format!("lxc.net.{number}.{key} = {value}");
        let name = inner_name(number, net);
        let index = netlink.index(&name).doing(|| key("name", &name))?;
        netlink.set(index, &[Setting::Up(true)]).doing(|| key("flags", "up"))?;
        for text in net.ipv4.iter().chain(&net.ipv6) {
            let (address, prefix) = address(text)?;
            let family = if address.is_ipv4() { "ipv4.address" } else { "ipv6.address" };
            netlink.add_address(index, address, prefix).doing(|| key(family, text))?;
        }
        if let Some(text) = &net.gateway {
            let gateway = address(text)?.0;
            // The gateway may be outside the interface's network. In that case, add a route to the
            // gateway first.
            let routed = netlink.add_default_route(gateway).or_else(|_| {
                netlink.add_route((gateway, 32), None, Some(index))?;
                netlink.add_default_route(gateway)
            });
            routed.doing(|| key("ipv4.gateway", text))?;
        }
    }
    Ok(())
}

/// Parses an address such as `10.0.3.5/24`. An address without a prefix length means a single host.
fn address(text: &str) -> Result<(IpAddr, u8), Message> {
    let invalid = || explain("container-not-address", text);
    let (address, prefix) = text.split_once('/').map_or((text, None), |(a, b)| (a, Some(b)));
    let address: IpAddr = address.parse().map_err(|_| invalid())?;
    let longest = if address.is_ipv4() { 32 } else { 128 };
    let prefix = prefix.map_or(Ok(longest), |bits| bits.parse().map_err(|_| invalid()))?;
    if prefix <= longest { Ok((address, prefix)) } else { Err(invalid()) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn addresses_of_both_families_are_parsed() {
        assert_eq!(address("10.0.3.5/24"), Ok((IpAddr::V4(Ipv4Addr::new(10, 0, 3, 5)), 24)));
        assert_eq!(address("fd00::5").unwrap().1, 128);
        assert!(address("10.0.3.5/33").is_err());
        assert!(address("ten").unwrap_err().to_string().contains("10.0.3.5/24"));
    }
}
