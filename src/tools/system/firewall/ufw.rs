//! `ufw`, for incoming traffic. As on Ubuntu, it is inactive until `ufw enable`, and then denies
//! new connections unless a rule allows them.

use std::ffi::OsString;
use std::process::ExitCode;

use serde::{Deserialize, Serialize};

use super::rule::{Chains, Rule, Verdict};
use super::{nftables, settings};
use crate::i18n::Message;
use crate::tools::output::say;
use crate::tools::system::wrapper::{fail, words};

const FILE: &str = "/etc/ufw.json";
/// The traffic that an active firewall always accepts.
const ALWAYS: [&str; 3] = ["-i lo", "--state ESTABLISHED,RELATED", "-p icmp"];

#[derive(Default, Serialize, Deserialize)]
struct Settings {
    enabled: bool,
    allows_by_default: bool,
    /// Each rule as it was typed, with the filter rules that it stands for.
    rules: Vec<(String, Vec<Rule>)>,
}

/// Parses `allow|deny|reject`, followed by `PORT[/PROTO]` or `[from A] [to B] [port N] [proto P]`.
fn parse_rule(words: &[&str]) -> Result<Vec<Rule>, Message> {
    let usage = || Message::new("ufw-usage");
    let (target, mut rest) = match words {
        ["allow" | "limit", rest @ ..] => ("ACCEPT", rest),
        ["deny", rest @ ..] => ("DROP", rest),
        ["reject", rest @ ..] => ("REJECT", rest),
        _ => return Err(usage()),
    };
    if rest.is_empty() {
        return Err(usage());
    }
    let (mut options, mut protocol, mut port_flag) = (vec!["-j", target], None, "--dport");
    while !rest.is_empty() {
        rest = match rest {
            ["in", rest @ ..] | ["comment", _, rest @ ..] => rest,
            [side @ ("from" | "to"), address, rest @ ..] => {
                let flag;
                (flag, port_flag) =
                    if *side == "from" { ("-s", "--sport") } else { ("-d", "--dport") };
                if *address != "any" {
                    options.extend([flag, address]);
                }
                rest
            }
            [word @ ("port" | "on"), value, rest @ ..] => {
                options.extend([if *word == "on" { "-i" } else { port_flag }, value]);
                rest
            }
            ["proto", name, rest @ ..] => {
                protocol = Some(*name);
                rest
            }
            [service] | [service, "comment", _] => {
                let (port, name) = service.split_once('/').unzip();
                let port = port.unwrap_or(service);
                options.extend(["--dport", if port == "OpenSSH" { "ssh" } else { port }]);
                protocol = name;
                &[]
            }
            _ => return Err(usage()),
        };
    }
    let protocols = match protocol {
        Some(name) => vec![name],
        None if options.iter().any(|option| option.ends_with("port")) => vec!["tcp", "udp"],
        None => vec!["all"],
    };
    let parse = |name| Rule::parse(&[&options[..], &["-p", name]].concat());
    Ok(protocols.into_iter().map(parse).collect::<Result<Vec<_>, _>>()?.concat())
}

fn activate(current: &Settings) -> Result<(), Message> {
    let mut chains = Chains::default();
    if current.enabled {
        for test in ALWAYS {
            let words: Vec<&str> = test.split(' ').chain(["-j", "ACCEPT"]).collect();
            chains[0].rules.extend(Rule::parse(&words)?);
        }
        chains[0].rules.extend(current.rules.iter().flat_map(|(_, rules)| rules.clone()));
        chains[0].policy = if current.allows_by_default { Verdict::Accept } else { Verdict::Drop };
    }
    nftables::replace("ufw", &chains)
}

/// Activates the saved rules if the firewall is enabled.
pub(super) fn boot() -> Result<(), Message> {
    let saved = settings::load::<Settings>(FILE)?.filter(|saved| saved.enabled);
    saved.map_or(Ok(()), |saved| activate(&saved))
}

/// `ufw`.
pub(in crate::tools::system) fn main(args: &[OsString]) -> ExitCode {
    let words = words(args);
    let words: Vec<&str> = words.iter().map(String::as_str).filter(|it| *it != "--force").collect();
    match run(&words) {
        Ok(text) => say(&format!("{text}\n")),
        Err(error) => return fail(error, 1),
    }
    ExitCode::SUCCESS
}

/// Carries out a command and returns its output.
fn run(words: &[&str]) -> Result<String, Message> {
    let mut current: Settings = settings::load(FILE)?.unwrap_or_default();
    let was_enabled = current.enabled;
    let output = match words {
        ["help" | "--help"] => return Ok(Message::new("ufw-usage").to_string()),
        ["status", ..] if !current.enabled => return Ok("Status: inactive".into()),
        ["status", ..] => {
            let lines =
                (1..).zip(&current.rules).map(|(n, (text, _))| format!("\n[{n:>2}] {text}"));
            return Ok(format!("Status: active\n{}", lines.collect::<String>()));
        }
        ["enable"] => {
            current.enabled = true;
            "Firewall is active and enabled on system startup"
        }
        ["disable"] => {
            current.enabled = false;
            "Firewall stopped and disabled on system startup"
        }
        ["reset"] => {
            current = Settings::default();
            "Firewall reset"
        }
        ["reload"] => "Firewall reloaded",
        ["default", "allow", "outgoing"] => "Default outgoing policy changed to 'allow'",
        ["default", policy @ ("allow" | "deny")]
        | ["default", policy @ ("allow" | "deny"), "incoming"] => {
            current.allows_by_default = *policy == "allow";
            "Default incoming policy changed"
        }
        ["delete", rule @ ..] => {
            let position = match rule.first().and_then(|number| number.parse::<usize>().ok()) {
                Some(number) => number.checked_sub(1).filter(|it| *it < current.rules.len()),
                None => {
                    let rules = parse_rule(rule)?;
                    current.rules.iter().position(|(_, other)| *other == rules)
                }
            };
            current.rules.remove(position.ok_or(Message::new("ufw-no-such-rule"))?);
            "Rule deleted"
        }
        rule => {
            let rules = parse_rule(rule)?;
            // As in ufw, a rule for the same traffic replaces the old one.
            let tests =
                |rules: &[Rule]| rules.iter().map(|it| it.tests.clone()).collect::<Vec<_>>();
            match current.rules.iter_mut().find(|(_, other)| tests(other) == tests(&rules)) {
                Some(old) => *old = (rule.join(" "), rules),
                None => current.rules.push((rule.join(" "), rules)),
            }
            if current.enabled { "Rule added" } else { "Rules updated" }
        }
    };
    if was_enabled || current.enabled {
        activate(&current)?;
    }
    settings::save(FILE, &current)?;
    Ok(output.into())
}
