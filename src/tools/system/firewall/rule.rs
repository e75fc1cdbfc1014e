//! Packet filter rules, and their syntax in iptables(8).

use std::fmt;
use std::net::Ipv4Addr;

use serde::{Deserialize, Serialize};

use crate::i18n::Message;
use crate::sandbox::names;

/// The connection states, in the order of their bits in the kernel.
pub(super) const STATES: [&str; 4] = ["INVALID", "ESTABLISHED", "RELATED", "NEW"];
pub(super) const PROTOCOLS: [(&str, u8); 3] = [("icmp", 1), ("tcp", 6), ("udp", 17)];
const SERVICES: [(&str, u16); 5] =
    [("ssh", 22), ("http", 80), ("sunrpc", 111), ("https", 443), ("nfs", 2049)];
/// The match modules whose options are understood.
const MODULES: [&str; 7] = ["tcp", "udp", "icmp", "state", "conntrack", "multiport", "comment"];

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum Verdict {
    #[default]
    Accept,
    Drop,
    Reject,
}

impl Verdict {
    pub fn parse(name: &str) -> Result<Self, Message> {
        let found =
            [Self::Accept, Self::Drop, Self::Reject].into_iter().find(|it| it.name() == name);
        found.ok_or_else(|| Message::new("firewall-unknown-target").with("target", name))
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::Accept => "ACCEPT",
            Self::Drop => "DROP",
            Self::Reject => "REJECT",
        }
    }
}

/// A list of rules. The first rule that matches decides; otherwise the policy does.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub(super) struct Chain {
    pub policy: Verdict,
    pub rules: Vec<Rule>,
}

/// The chains INPUT, FORWARD and OUTPUT, in that order.
pub(super) type Chains = [Chain; 3];
pub(super) const CHAINS: [&str; 3] = ["INPUT", "FORWARD", "OUTPUT"];

/// A condition on a packet.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub(super) enum Test {
    /// An address and a prefix length.
    Source(Ipv4Addr, u8),
    Destination(Ipv4Addr, u8),
    InputInterface(String),
    OutputInterface(String),
    Protocol(u8),
    /// Inclusive port ranges. The condition holds if the port is in any of them.
    SourcePorts(Vec<(u16, u16)>),
    DestinationPorts(Vec<(u16, u16)>),
    IcmpType(u8),
    /// A bit mask of [`STATES`].
    State(u32),
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Rule {
    /// The sorted conditions. Each has a flag that is true if the condition is negated.
    pub tests: Vec<(Test, bool)>,
    pub verdict: Verdict,
    pub comment: Option<String>,
}

impl Rule {
    /// Parses a rule such as `-p tcp --dport 24007 -j ACCEPT`. A list of addresses results in one
    /// rule per address.
    pub fn parse(words: &[impl AsRef<str>]) -> Result<Vec<Self>, Message> {
        let (mut rules, mut verdict, mut comment) = (vec![Self::default()], None, None);
        let mut words = words.iter().map(AsRef::as_ref).peekable();
        while words.peek().is_some() {
            let negated = words.next_if_eq(&"!").is_some();
            let flag = words.next().unwrap_or("!");
            let unsupported = || Message::new("firewall-unsupported").with("option", flag);
            let value = words.next().ok_or_else(unsupported)?;
            match flag {
                "-j" | "--jump" => verdict = Some(Verdict::parse(value)?),
                "--comment" => comment = Some(value.to_owned()),
                "--reject-with" => {}
                "-m" | "--match" if MODULES.contains(&value) => {}
                "-p" | "--protocol" if value == "all" && !negated => {}
                _ => {
                    let alternatives = Test::parse(flag, value)?;
                    let is_list = matches!(flag, "--sport" | "--dport" | "--sports" | "--dports");
                    if negated && (alternatives.len() > 1 || is_list && value.contains(',')) {
                        return Err(Message::new("firewall-unsupported").with("option", "!"));
                    }
                    let with = |rule: &Self, test: &Test| {
                        let mut rule = rule.clone();
                        rule.tests.retain(|(old, _)| !old.is_same_kind(test));
                        rule.tests.push((test.clone(), negated));
                        rule
                    };
                    let all =
                        rules.iter().flat_map(|rule| alternatives.iter().map(|t| with(rule, t)));
                    rules = all.collect();
                }
            }
        }
        for rule in &mut rules {
            rule.tests.sort();
            rule.verdict = verdict.ok_or(Message::new("firewall-no-target"))?;
            rule.comment.clone_from(&comment);
            let has = |wanted: fn(&(Test, bool)) -> bool| rule.tests.iter().any(wanted);
            if has(|(test, _)| matches!(test, Test::SourcePorts(_) | Test::DestinationPorts(_)))
                && !has(|test| matches!(test, (Test::Protocol(6 | 17), false)))
            {
                return Err(Message::new("firewall-ports-need-protocol"));
            }
        }
        Ok(rules)
    }
}

impl Test {
    /// Parses one option. Returns several alternatives for a list of addresses.
    fn parse(flag: &str, value: &str) -> Result<Vec<Self>, Message> {
        let invalid =
            || Message::new("firewall-bad-value").with("option", flag).with("value", value);
        let networks = |make: fn(Ipv4Addr, u8) -> Self| {
            let parse = |text| parse_network(text).map(|(address, prefix)| make(address, prefix));
            value.split(',').map(parse).collect::<Option<Vec<_>>>().ok_or_else(invalid)
        };
        let ports = || value.split(',').map(parse_ports).collect::<Option<Vec<_>>>();
        // The kernel limits the name of an interface to 15 bytes.
        let interface = || (1..16).contains(&value.len()).then(|| value.to_owned());
        let test = match flag {
            "-s" | "--source" | "--src" => return networks(Self::Source),
            "-d" | "--destination" | "--dst" => return networks(Self::Destination),
            "-i" | "--in-interface" => interface().map(Self::InputInterface),
            "-o" | "--out-interface" => interface().map(Self::OutputInterface),
            "-p" | "--protocol" => {
                let named = PROTOCOLS.iter().find(|(name, _)| name.eq_ignore_ascii_case(value));
                named.map(|(_, number)| *number).or(value.parse().ok()).map(Self::Protocol)
            }
            "--sport" | "--sports" | "--source-port" => ports().map(Self::SourcePorts),
            "--dport" | "--dports" | "--destination-port" => ports().map(Self::DestinationPorts),
            "--icmp-type" => match value {
                "echo-request" => Some(Self::IcmpType(8)),
                "echo-reply" => Some(Self::IcmpType(0)),
                number => number.parse().ok().map(Self::IcmpType),
            },
            "--state" | "--ctstate" => {
                let bit = |name: &str| STATES.iter().position(|it| it.eq_ignore_ascii_case(name));
                let mask = value.split(',').try_fold(0, |mask, name| Some(mask | 1 << bit(name)?));
                mask.map(Self::State)
            }
            _ => {
                let option = format!("{flag} {value}");
                return Err(Message::new("firewall-unsupported").with("option", option));
            }
        };
        Ok(vec![test.ok_or_else(invalid)?])
    }

    fn is_same_kind(&self, other: &Self) -> bool {
        std::mem::discriminant(self) == std::mem::discriminant(other)
    }
}

/// Returns the netmask for a prefix length of at most 32.
pub(super) fn netmask(prefix: u8) -> u32 {
    u32::MAX.checked_shl(32 - u32::from(prefix.min(32))).unwrap_or(0)
}

/// Parses `HOST` or `ADDRESS/PREFIX`.
fn parse_network(text: &str) -> Option<(Ipv4Addr, u8)> {
    let (host, prefix) = text.split_once('/').unwrap_or((text, "32"));
    let prefix = prefix.parse().ok().filter(|prefix| *prefix <= 32)?;
    let address = if host == "0" { Ipv4Addr::UNSPECIFIED } else { names::resolve(host)? };
    Some((Ipv4Addr::from_bits(address.to_bits() & netmask(prefix)), prefix))
}

/// Parses a port, a service name, or a range `FIRST:LAST` or `FIRST-LAST`.
pub(super) fn parse_ports(text: &str) -> Option<(u16, u16)> {
    let port = |text: &str| {
        let named = SERVICES.iter().find(|(name, _)| name.eq_ignore_ascii_case(text));
        named.map(|(_, port)| *port).or(text.parse().ok())
    };
    let (first, last) = text.split_once([':', '-']).unwrap_or((text, text));
    Some((port(first)?, port(last)?)).filter(|(first, last)| first <= last)
}

impl fmt::Display for Test {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let ports = |flag: &str, ranges: &[(u16, u16)]| {
            let range = |(first, last): &(u16, u16)| match first == last {
                true => first.to_string(),
                false => format!("{first}:{last}"),
            };
            let plural = if ranges.len() > 1 { "s" } else { "" };
            format!("{flag}{plural} {}", ranges.iter().map(range).collect::<Vec<_>>().join(","))
        };
        match self {
            Self::Source(address, prefix) => write!(f, "-s {address}/{prefix}"),
            Self::Destination(address, prefix) => write!(f, "-d {address}/{prefix}"),
            Self::InputInterface(name) => write!(f, "-i {name}"),
            Self::OutputInterface(name) => write!(f, "-o {name}"),
            Self::Protocol(number) => match PROTOCOLS.iter().find(|(_, it)| it == number) {
                Some((name, _)) => write!(f, "-p {name}"),
                None => write!(f, "-p {number}"),
            },
            Self::SourcePorts(ranges) => f.write_str(&ports("--sport", ranges)),
            Self::DestinationPorts(ranges) => f.write_str(&ports("--dport", ranges)),
            Self::IcmpType(number) => write!(f, "--icmp-type {number}"),
            Self::State(mask) => {
                let set = STATES.iter().enumerate().filter(|(bit, _)| mask & 1 << bit != 0);
                let names: Vec<&str> = set.map(|(_, name)| *name).collect();
                write!(f, "--state {}", names.join(","))
            }
        }
    }
}

/// Formats the rule as `iptables -S` does, without the chain.
impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut protocol = "";
        for (test, negated) in &self.tests {
            match test {
                Test::Protocol(number) => {
                    protocol = PROTOCOLS.iter().find(|it| it.1 == *number).map_or("", |it| it.0);
                }
                Test::SourcePorts(all) | Test::DestinationPorts(all) if all.len() > 1 => {
                    f.write_str("-m multiport ")?;
                }
                Test::SourcePorts(_) | Test::DestinationPorts(_) => write!(f, "-m {protocol} ")?,
                Test::IcmpType(_) => f.write_str("-m icmp ")?,
                Test::State(_) => f.write_str("-m state ")?,
                _ => {}
            }
            write!(f, "{}{test} ", if *negated { "! " } else { "" })?;
        }
        if let Some(comment) = &self.comment {
            write!(f, "-m comment --comment {comment:?} ")?;
        }
        write!(f, "-j {}", self.verdict.name())
    }
}
