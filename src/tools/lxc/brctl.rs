//! `brctl`: creates and lists Ethernet bridges, as the package `bridge-utils` does.

use std::ffi::OsString;
use std::io;
use std::process::ExitCode;

use crate::container::runtime::host_programs::in_container;
use crate::container::runtime::network::create_default_bridge;
use crate::i18n::Message;
use crate::sandbox::netlink::{Netlink, Setting, attribute, find_attribute};
use crate::tools::output::say;

/// The attributes of a bridge, from `linux/if_link.h`.
const IFLA_BR_FORWARD_DELAY: u16 = 1;
const IFLA_BR_STP_STATE: u16 = 5;
/// The size of `struct ifinfomsg`.
const LINK_HEADER: usize = 16;

/// `brctl`.
pub(super) fn brctl(args: &[OsString]) -> ExitCode {
    let words: Vec<_> = args.iter().map(|word| word.to_string_lossy()).collect();
    let words: Vec<&str> = words.iter().map(|word| &**word).collect();
    match Netlink::open().and_then(|netlink| run(&netlink, &words)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("{}: {error}", format!("brctl {}", words.join(" ")).trim_end());
            ExitCode::FAILURE
        }
    }
}

fn run(netlink: &Netlink, words: &[&str]) -> io::Result<()> {
    let usage = || io::Error::other(Message::new("container-brctl-usage"));
    match *words {
        ["show", ref names @ ..] => show(netlink, names),
        ["addbr", bridge] => netlink.add_bridge(bridge, &[]).map(drop),
        ["delbr", bridge] => netlink.delete(bridge_index(netlink, bridge)?),
        [verb @ ("addif" | "delif"), bridge, ref ports @ ..] if !ports.is_empty() => {
            let bridge = bridge_index(netlink, bridge)?;
            let setting = [Setting::Bridge(if verb == "addif" { bridge } else { 0 })];
            ports.iter().try_for_each(|port| netlink.set(netlink.index(port)?, &setting))
        }
        ["stp", bridge, state @ ("on" | "yes" | "off" | "no")] => {
            configure(netlink, bridge, IFLA_BR_STP_STATE, matches!(state, "on" | "yes").into())
        }
        ["setfd", bridge, seconds] => {
            let seconds: u16 = seconds.parse().map_err(|_| usage())?;
            configure(netlink, bridge, IFLA_BR_FORWARD_DELAY, u32::from(seconds) * 100)
        }
        _ => Err(usage()),
    }
}

/// A network interface.
struct Link {
    index: u32,
    name: String,
    mac: String,
    /// The index of the bridge that this interface is a port of.
    bridge: Option<u32>,
    /// Whether the spanning tree protocol is on, if the interface is a bridge.
    stp: Option<bool>,
}

fn links(netlink: &Netlink) -> io::Result<Vec<Link>> {
    let number = |bytes: &[u8]| Some(u32::from_ne_bytes(bytes.try_into().ok()?));
    let parse = |reply: &Vec<u8>| {
        let attributes = reply.get(LINK_HEADER..)?;
        let find = |kind| find_attribute(attributes, kind);
        let is_bridge =
            |info: &&[u8]| find_attribute(info, libc::IFLA_INFO_KIND) == Some(b"bridge\0");
        let data = find(libc::IFLA_LINKINFO).filter(is_bridge);
        let data = data.and_then(|info| find_attribute(info, libc::IFLA_INFO_DATA));
        let stp = data.and_then(|data| number(find_attribute(data, IFLA_BR_STP_STATE)?));
        let mac = find(libc::IFLA_ADDRESS).unwrap_or_default();
        Some(Link {
            index: number(&reply[4..8])?,
            name: String::from_utf8_lossy(find(libc::IFLA_IFNAME)?).trim_end_matches('\0').into(),
            mac: mac.iter().map(|byte| format!("{byte:02x}")).collect(),
            bridge: find(libc::IFLA_MASTER).and_then(number),
            stp: stp.map(|state| state != 0),
        })
    };
    let replies = netlink.request(libc::RTM_GETLINK, libc::NLM_F_DUMP, &[0; LINK_HEADER])?;
    Ok(replies.iter().filter_map(parse).collect())
}

/// Returns the index of a bridge. Any other kind of interface is refused.
fn bridge_index(netlink: &Netlink, name: &str) -> io::Result<u32> {
    let found = links(netlink)?.into_iter().find(|link| link.name == name && link.stp.is_some());
    found.map(|link| link.index).ok_or(io::Error::other(format!("bridge {name} does not exist!")))
}

fn show(netlink: &Netlink, names: &[&str]) -> io::Result<()> {
    if !in_container() {
        let _ = create_default_bridge(); // on a real server, LXC creates it at boot
    }
    names.iter().try_for_each(|name| bridge_index(netlink, name).map(drop))?;
    let links = links(netlink)?;
    say("bridge name\tbridge id\t\tSTP enabled\tinterfaces\n");
    for link in links.iter().filter(|link| names.is_empty() || names.contains(&&*link.name)) {
        let Some(stp) = link.stp.map(|is_on| if is_on { "yes" } else { "no" }) else { continue };
        let ports = links.iter().filter(|port| port.bridge == Some(link.index));
        let ports = ports.map(|port| &*port.name).collect::<Vec<_>>().join("\n\t\t\t\t\t\t\t");
        say(&format!("{}\t\t8000.{}\t{stp}\t\t{ports}\n", link.name, link.mac));
    }
    Ok(())
}

fn configure(netlink: &Netlink, bridge: &str, kind: u16, value: u32) -> io::Result<()> {
    let header = [0, bridge_index(netlink, bridge)?, 0, 0].map(u32::to_ne_bytes);
    let data = attribute(libc::IFLA_INFO_DATA, &attribute(kind, &value.to_ne_bytes()));
    let info = [attribute(libc::IFLA_INFO_KIND, b"bridge"), data].concat();
    let body = [header.as_flattened(), &attribute(libc::IFLA_LINKINFO, &info)].concat();
    netlink.request(libc::RTM_NEWLINK, 0, &body).map(drop)
}
