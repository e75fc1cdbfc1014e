//! `firewall-cmd`.
//!
//! Unlike in the real firewalld, every zone except `drop` and `block` accepts all traffic by
//! default, so opening a port only records the setting. These settings do block traffic: rich rules
//! that drop or reject, sources in the zones `drop` and `block`, and panic mode.

use std::ffi::OsString;
use std::process::ExitCode;

use serde::{Deserialize, Serialize};

use super::rule::{Chains, Rule, Verdict, parse_ports};
use super::{nftables, settings};
use crate::i18n::Message;
use crate::tools::output::say;
use crate::tools::system::wrapper::{fail, warn, words};

const RUNTIME: &str = "/run/firewalld.json";
const PERMANENT: &str = "/etc/firewalld.json";
const DEFAULT_ZONE: &str = "public";
const ZONES: &str = "block dmz drop external home internal public trusted work";
/// The kinds of setting, as in `--add-port`.
const KINDS: [&str; 4] = ["source", "service", "port", "rich-rule"];
/// The exit code of firewall-cmd(1) when firewalld is not running.
const NOT_RUNNING: u8 = 252;

#[derive(Clone, Default, Serialize, Deserialize)]
struct Settings {
    entries: Vec<Entry>,
    panic: bool,
    /// Set by `systemctl stop firewalld`.
    stopped: bool,
}

#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
struct Entry {
    zone: String,
    kind: String,
    value: String,
}

impl Entry {
    /// Checks the value and returns the rules that it stands for.
    fn rules(&self) -> Result<Vec<Rule>, Message> {
        match (self.kind.as_str(), self.zone.as_str()) {
            ("source", "drop") => Rule::parse(&["-s", &self.value, "-j", "DROP"]),
            ("source", "block") => Rule::parse(&["-s", &self.value, "-j", "REJECT"]),
            ("source", _) => Rule::parse(&["-s", &self.value, "-j", "ACCEPT"]).map(|_| Vec::new()),
            ("rich-rule", _) => parse_rich_rule(&self.value),
            ("port", _) => match self.value.split_once('/') {
                Some((ports, "tcp" | "udp")) if parse_ports(ports).is_some() => Ok(Vec::new()),
                _ => Err(Message::new("firewalld-bad-port").with("value", &self.value)),
            },
            _ => Ok(Vec::new()),
        }
    }
}

/// Parses a rich rule such as `rule family="ipv4" source address="10.77.1.2" drop`.
fn parse_rich_rule(text: &str) -> Result<Vec<Rule>, Message> {
    let (mut words, mut element) = (Vec::new(), "");
    let text = text.replace(['"', '\''], "");
    for token in text.split_whitespace() {
        match token.split_once('=').unwrap_or((token, "")) {
            ("rule" | "source" | "destination" | "port" | "service" | "protocol", "") => {
                element = token;
            }
            ("family", "ipv4") => {}
            ("not" | "NOT", "") => words.push("!"),
            ("address", address) if element == "source" => words.extend(["-s", address]),
            ("address", address) => words.extend(["-d", address]),
            ("port", ports) => words.extend(["--dport", ports]),
            ("protocol" | "value", protocol) => words.extend(["-p", protocol]),
            ("name", "glusterfs") => {
                words.extend(["-p", "tcp", "--dport", "24007:24009,49152:49664"])
            }
            ("name", service) => words.extend(["-p", "tcp", "--dport", service]),
            ("accept", "") => words.extend(["-j", "ACCEPT"]),
            ("drop", "") => words.extend(["-j", "DROP"]),
            ("reject", "") => words.extend(["-j", "REJECT"]),
            _ => return Err(Message::new("firewall-unsupported").with("option", token)),
        }
    }
    Rule::parse(&words)
}

/// Loads runtime settings into the kernel and saves them.
fn activate(runtime: &Settings) -> Result<(), Message> {
    let mut chains = Chains::default();
    for entry in runtime.entries.iter().filter(|_| !runtime.panic) {
        chains[0].rules.extend(entry.rules()?);
    }
    // As in firewalld, rules that deny take precedence over rules that allow.
    chains[0].rules.retain(|rule| rule.verdict != Verdict::Accept);
    if runtime.panic {
        chains.iter_mut().for_each(|chain| chain.policy = Verdict::Drop);
    }
    let blocks = runtime.panic || !chains[0].rules.is_empty();
    // Opening a port must succeed even on a kernel without nftables.
    nftables::replace("firewalld", &chains).or_else(|e| if blocks { Err(e) } else { Ok(()) })?;
    settings::save(RUNTIME, runtime)
}

/// Activates the permanent settings, if there are any.
pub(super) fn boot() -> Result<(), Message> {
    settings::load::<Settings>(PERMANENT)?.map_or(Ok(()), |permanent| activate(&permanent))
}

/// Starts the service with its permanent settings, or stops it.
pub(in crate::tools::system) fn set_running(running: bool) -> Result<(), Message> {
    let permanent = settings::load(PERMANENT)?.unwrap_or_default();
    activate(&if running { permanent } else { Settings { stopped: true, ..Settings::default() } })
}

pub(in crate::tools::system) fn is_running() -> bool {
    !settings::load::<Settings>(RUNTIME).ok().flatten().is_some_and(|runtime| runtime.stopped)
}

/// `firewall-cmd`.
pub(in crate::tools::system) fn main(args: &[OsString]) -> ExitCode {
    if !is_running() {
        return fail(Message::new("firewalld-not-running"), NOT_RUNNING);
    }
    // Both `--option=value` and `--option value` are accepted.
    let mut options: Vec<(String, String)> = Vec::new();
    for word in words(args) {
        match (word.strip_prefix("--"), options.last_mut()) {
            (None, Some((_, value))) if value.is_empty() => *value = word,
            (option, _) => {
                let option = option.unwrap_or(&word);
                let (name, value) = option.split_once('=').unwrap_or((option, ""));
                options.push((name.into(), value.into()));
            }
        }
    }
    run(&options).map_or_else(|error| fail(error, 2), ExitCode::from)
}

fn run(options: &[(String, String)]) -> Result<u8, Message> {
    let get = |name: &str| options.iter().find(|(it, _)| it == name).map(|(_, it)| it.as_str());
    let (zone, is_permanent) = (get("zone").unwrap_or(DEFAULT_ZONE), get("permanent").is_some());
    if !ZONES.split(' ').any(|known| known == zone) {
        return Err(Message::new("firewall-bad-value")
            .with("option", "--zone")
            .with("value", zone));
    }
    let saved: Option<Settings> = settings::load(if is_permanent { PERMANENT } else { RUNTIME })?;
    let is_first_use = saved.is_none();
    let mut current = saved.unwrap_or_default();
    let mut actions = options.iter().filter(|(name, _)| name != "zone" && name != "permanent");
    if actions.clone().next().is_none() {
        return Err(Message::new("firewalld-usage"));
    }
    for (name, value) in actions.by_ref() {
        let entry =
            |kind: &str| Entry { zone: zone.into(), kind: kind.into(), value: value.into() };
        let (verb, kind) = name.split_once('-').unwrap_or((name, ""));
        if let Some(text) = describe(&current, zone, name) {
            say(&format!("{text}\n"));
            return Ok(0);
        }
        match (verb, kind) {
            ("add", kind) if KINDS.contains(&kind) && !value.is_empty() => {
                if entry(kind).rules()?.is_empty() && is_first_use && current.entries.is_empty() {
                    warn(Message::new("firewalld-open-by-default"));
                }
                current.entries.retain(|other| *other != entry(kind));
                current.entries.push(entry(kind));
            }
            ("remove", kind) if KINDS.contains(&kind) => {
                current.entries.retain(|other| *other != entry(kind));
            }
            ("query", kind) if KINDS.contains(&kind) || kind == "panic" => {
                let yes =
                    kind == "panic" && current.panic || current.entries.contains(&entry(kind));
                say(if yes { "yes\n" } else { "no\n" });
                return Ok(u8::from(!yes));
            }
            ("panic", "on" | "off") if !is_permanent => current.panic = kind == "on",
            ("reload", "") | ("complete", "reload") => {
                current = settings::load(PERMANENT)?.unwrap_or_default();
                activate(&current)?;
            }
            ("runtime", "to-permanent") => {
                settings::save(PERMANENT, &Settings { panic: false, ..current.clone() })?;
            }
            _ => return Err(Message::new("firewalld-usage")),
        }
    }
    if is_permanent { settings::save(PERMANENT, &current) } else { activate(&current) }?;
    say("success\n");
    Ok(0)
}

/// Returns the output of an option that only reads the settings. Returns `None` if the option is
/// not of that kind.
fn describe(current: &Settings, zone: &str, option: &str) -> Option<String> {
    let values = |kind: &str| {
        let entries = current.entries.iter().filter(|it| it.zone == zone && it.kind == kind);
        let values: Vec<&str> = entries.map(|entry| entry.value.as_str()).collect();
        values.join(if kind == "rich-rule" { "\n" } else { " " })
    };
    Some(match option {
        "help" => Message::new("firewalld-usage").to_string(),
        "state" => "running".into(),
        "get-zones" => ZONES.into(),
        "get-default-zone" | "get-zone-of-interface" => DEFAULT_ZONE.into(),
        "get-active-zones" => format!("{DEFAULT_ZONE}\n  interfaces: eth0"),
        "list-all" => {
            let target = match zone {
                "drop" => "DROP",
                "block" => "REJECT",
                _ => "ACCEPT",
            };
            let lines =
                KINDS.map(|kind| format!("  {}s: {}", kind.replace('-', " "), values(kind)));
            format!("{zone}\n  target: {target}\n{}", lines.join("\n"))
        }
        _ => {
            let kind = option.strip_prefix("list-")?.strip_suffix('s')?;
            KINDS.contains(&kind).then(|| values(kind))?
        }
    })
}
