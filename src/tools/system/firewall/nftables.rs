//! Loads firewall rules into the kernel through the nftables netlink interface.
//!
//! A rule is a list of expressions that load part of a packet into a register and compare it. The
//! numbers are those of `linux/netfilter/nf_tables.h`. Integer attributes are big-endian.

use std::os::fd::AsRawFd;

use libc::{NLM_F_APPEND, NLM_F_CREATE, NLM_F_REQUEST};
use nix::errno::Errno;
use nix::sys::socket::{AddressFamily, MsgFlags, SockFlag, SockProtocol, SockType};
use nix::sys::socket::{recv, send, socket};

use super::rule::{CHAINS, Chains, Rule, Test, Verdict, netmask};
use crate::i18n::Message;
use crate::sandbox::netlink::attribute;

/// The maximum number of kernel rules in a table. All of them must fit in one netlink message.
const MAX_RULES: usize = 250;
/// The only register that is used, apart from the verdict register 0.
const REGISTER: i32 = libc::NFT_REG_1;

/// Replaces the table `name` in one transaction.
pub(super) fn replace(name: &str, chains: &Chains) -> Result<(), Message> {
    let table = text(1, name);
    // Deleting a table that does not exist is an error, so create it first.
    let mut batch = batch_marker(libc::NFNL_MSG_BATCH_BEGIN);
    batch.extend(command(libc::NFT_MSG_NEWTABLE, NLM_F_CREATE, &table));
    batch.extend(command(libc::NFT_MSG_DELTABLE, 0, &table));
    batch.extend(command(libc::NFT_MSG_NEWTABLE, NLM_F_CREATE, &table));
    let hooks = [libc::NF_INET_LOCAL_IN, libc::NF_INET_FORWARD, libc::NF_INET_LOCAL_OUT];
    let mut count = 0;
    for ((chain, name), hook) in chains.iter().zip(CHAINS).zip(hooks) {
        let policy = if chain.policy == Verdict::Accept { libc::NF_ACCEPT } else { libc::NF_DROP };
        // Table, name, hook with priority, policy, type.
        let hook = nested(4, &[number(1, hook), number(2, 0)]);
        let body = [table.clone(), text(3, name), hook, number(5, policy), text(7, "filter")];
        batch.extend(command(libc::NFT_MSG_NEWCHAIN, NLM_F_CREATE, &body.concat()));
        for expressions in chain.rules.iter().flat_map(compile) {
            // Table, chain, expressions.
            let body = [table.clone(), text(2, name), nested(4, &[expressions])];
            batch.extend(command(
                libc::NFT_MSG_NEWRULE,
                NLM_F_CREATE | NLM_F_APPEND,
                &body.concat(),
            ));
            count += 1;
        }
    }
    if count > MAX_RULES {
        return Err(Message::new("firewall-too-many-rules").with("limit", MAX_RULES));
    }
    batch.extend(batch_marker(libc::NFNL_MSG_BATCH_END));
    transact(&batch).map_err(|error| Message::new("firewall-kernel").with("reason", error.desc()))
}

fn transact(batch: &[u8]) -> nix::Result<()> {
    let (family, protocol) = (AddressFamily::Netlink, SockProtocol::NetlinkNetFilter);
    let socket = socket(family, SockType::Raw, SockFlag::SOCK_CLOEXEC, protocol)?;
    send(socket.as_raw_fd(), batch, MsgFlags::empty())?;
    // The kernel has processed the batch by now, and replies only to report an error. The error
    // number follows the 16 bytes of the header.
    let mut reply = [0; 20];
    match recv(socket.as_raw_fd(), &mut reply, MsgFlags::MSG_DONTWAIT) {
        Err(Errno::EAGAIN) => Ok(()),
        Err(error) => Err(error),
        Ok(_) => match i32::from_ne_bytes([reply[16], reply[17], reply[18], reply[19]]) {
            0 => Ok(()),
            code => Err(Errno::from_raw(-code)),
        },
    }
}

/// Returns the expressions of a rule: one list for each combination of its port ranges.
fn compile(rule: &Rule) -> Vec<Vec<u8>> {
    let mut lists = vec![Vec::new()];
    for (test, negated) in &rule.tests {
        let alternatives = compile_test(test, *negated);
        let extend = |list: &Vec<u8>| {
            alternatives.iter().map(|more| [&list[..], more].concat()).collect::<Vec<_>>()
        };
        // Stop at one rule more than the limit, which is enough for `replace` to refuse the table.
        lists = lists.iter().flat_map(extend).take(MAX_RULES + 1).collect();
    }
    let immediate = |code| {
        expression("immediate", &[number(1, 0), nested(2, &[nested(2, &[number(1, code)])])])
    };
    let verdict = match rule.verdict {
        Verdict::Accept => immediate(libc::NF_ACCEPT),
        Verdict::Drop => immediate(libc::NF_DROP),
        // ICMP "destination unreachable" with the code "port unreachable".
        Verdict::Reject => expression("reject", &[number(1, 0), attribute(2, &[3])]),
    };
    lists.into_iter().map(|list| [list, verdict.clone()].concat()).collect()
}

/// Returns alternative expression lists. The test matches if any one of the lists matches.
fn compile_test(test: &Test, negated: bool) -> Vec<Vec<u8>> {
    let operator = |is_equal| if is_equal { libc::NFT_CMP_EQ } else { libc::NFT_CMP_NEQ };
    let compare = |operator, value: &[u8]| {
        expression("cmp", &[number(1, REGISTER), number(2, operator), data(3, value)])
    };
    let equals = |value: &[u8]| compare(operator(!negated), value);
    let load = |module, key| expression(module, &[number(1, REGISTER), number(2, key)]);
    let payload = |base, offset, length| {
        let fields = [number(1, REGISTER), number(2, base), number(3, offset), number(4, length)];
        expression("payload", &fields)
    };
    let mask = |mask: [u8; 4]| {
        let registers = [number(1, REGISTER), number(2, REGISTER), number(3, 4)].concat();
        expression("bitwise", &[registers, data(4, &mask), data(5, &[0; 4])])
    };
    let network = |offset, address: &std::net::Ipv4Addr, prefix: &u8| {
        let load = payload(libc::NFT_PAYLOAD_NETWORK_HEADER, offset, 4);
        [load, mask(netmask(*prefix).to_be_bytes()), equals(&address.octets())].concat()
    };
    let interface = |key, name: &str| {
        // A final `+` matches any suffix. Otherwise the terminating NUL byte is compared too.
        let prefix = name.strip_suffix('+').filter(|prefix| !prefix.is_empty());
        let bytes = prefix.map_or_else(|| format!("{name}\0"), String::from);
        [load("meta", key), equals(bytes.as_bytes())].concat()
    };
    let transport = |offset, length| payload(libc::NFT_PAYLOAD_TRANSPORT_HEADER, offset, length);
    let ports = |offset, ranges: &[(u16, u16)]| {
        let range = |(first, last): &(u16, u16)| {
            let bounds = [data(3, &first.to_be_bytes()), data(4, &last.to_be_bytes())].concat();
            let fields = [number(1, REGISTER), number(2, negated.into()), bounds];
            [transport(offset, 2), expression("range", &fields)].concat()
        };
        ranges.iter().map(range).collect()
    };
    vec![match test {
        Test::Source(address, prefix) => network(12, address, prefix),
        Test::Destination(address, prefix) => network(16, address, prefix),
        Test::InputInterface(name) => interface(libc::NFT_META_IIFNAME, name),
        Test::OutputInterface(name) => interface(libc::NFT_META_OIFNAME, name),
        Test::Protocol(it) => [load("meta", libc::NFT_META_L4PROTO), equals(&[*it])].concat(),
        Test::SourcePorts(ranges) => return ports(0, ranges),
        Test::DestinationPorts(ranges) => return ports(2, ranges),
        Test::IcmpType(kind) => [transport(0, 1), equals(&[*kind])].concat(),
        Test::State(states) => {
            let is_any = compare(operator(negated), &[0; 4]);
            [load("ct", libc::NFT_CT_STATE), mask(states.to_ne_bytes()), is_any].concat()
        }
    }]
}

fn expression(name: &str, fields: &[Vec<u8>]) -> Vec<u8> {
    nested(1, &[text(1, name), nested(2, fields)])
}

fn nested(kind: u16, attributes: &[Vec<u8>]) -> Vec<u8> {
    attribute(kind | libc::NLA_F_NESTED as u16, &attributes.concat())
}

fn data(kind: u16, value: &[u8]) -> Vec<u8> {
    nested(kind, &[attribute(1, value)])
}

fn number(kind: u16, value: i32) -> Vec<u8> {
    attribute(kind, &value.to_be_bytes())
}

fn text(kind: u16, value: &str) -> Vec<u8> {
    attribute(kind, &[value.as_bytes(), b"\0"].concat())
}

fn batch_marker(kind: i32) -> Vec<u8> {
    message(kind, 0, [0, 0, 0, libc::NFNL_SUBSYS_NFTABLES as u8], &[])
}

fn command(kind: i32, flags: i32, body: &[u8]) -> Vec<u8> {
    message(
        libc::NFNL_SUBSYS_NFTABLES << 8 | kind,
        flags,
        [libc::NFPROTO_IPV4 as u8, 0, 0, 0],
        body,
    )
}

/// Encodes a `struct nlmsghdr`, a `struct nfgenmsg` and the attributes.
fn message(kind: i32, flags: i32, nfgenmsg: [u8; 4], body: &[u8]) -> Vec<u8> {
    let length = (20 + body.len() as u32).to_ne_bytes();
    let [kind, flags] = [kind, flags | NLM_F_REQUEST].map(|field| (field as u16).to_ne_bytes());
    [&length[..], &kind, &flags, &[0; 8], &nfgenmsg, body].concat()
}
