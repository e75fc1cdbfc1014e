//! `iptables` and `iptables-save`, for the built-in chains of the `filter` table.

use std::ffi::OsString;
use std::process::ExitCode;

use serde::{Deserialize, Serialize};

use super::rule::{CHAINS, Chains, Rule, Test, Verdict};
use super::{nftables, settings};
use crate::i18n::Message;
use crate::tools::output::say;
use crate::tools::system::wrapper::{fail, words};

/// The current rules. As on a real machine, a reboot clears them.
const FILE: &str = "/run/iptables.json";
/// The commands, with their long names.
const COMMANDS: [(char, &str); 10] = [
    ('A', "--append"),
    ('I', "--insert"),
    ('D', "--delete"),
    ('C', "--check"),
    ('F', "--flush"),
    ('P', "--policy"),
    ('L', "--list"),
    ('S', "--list-rules"),
    ('X', "--delete-chain"),
    ('Z', "--zero"),
];

#[derive(Default, Serialize, Deserialize)]
struct Table {
    chains: Chains,
}

/// A parsed command line.
#[derive(Default)]
struct Invocation {
    command: Option<char>,
    /// The operands of the command: a chain, and possibly a rule number or a policy.
    operands: Vec<String>,
    rule: Vec<String>,
    line_numbers: bool,
}

fn parse(words: Vec<String>) -> Result<Invocation, Message> {
    let mut parsed = Invocation::default();
    let mut words = words.into_iter().peekable();
    while let Some(word) = words.next() {
        // Listing flags may be combined with the command, as in `-nvL`.
        let short = word.strip_prefix('-').unwrap_or("?").replace(['n', 'v', 'x'], "");
        let is_command =
            |(letter, long): &&(char, &str)| word == *long || short == letter.to_string();
        if let Some((letter, _)) = COMMANDS.iter().find(is_command) {
            parsed.command = Some(*letter);
            while let Some(operand) = words.next_if(|next| !next.starts_with(['-', '!'])) {
                parsed.operands.push(operand);
            }
            continue;
        }
        match word.as_str() {
            "--line-numbers" => parsed.line_numbers = true,
            "--numeric" | "--verbose" | "-4" => {}
            "-w" | "--wait" => drop(words.next_if(|next| next.parse::<u32>().is_ok())),
            "-t" | "--table" if words.next_if(|table| table == "filter").is_some() => {}
            "-t" | "--table" => return Err(Message::new("iptables-only-filter")),
            "-N" | "--new-chain" => return Err(Message::new("iptables-only-built-in-chains")),
            _ if short.is_empty() => {}
            _ if word.starts_with('!') || !word.starts_with('-') => parsed.rule.push(word),
            // Take the value too, so that it is not mistaken for a flag.
            _ => parsed.rule.extend(std::iter::once(word).chain(words.next())),
        }
    }
    Ok(parsed)
}

/// `iptables`.
pub(in crate::tools::system) fn main(args: &[OsString]) -> ExitCode {
    if args.iter().any(|arg| arg == "-h" || arg == "--help") {
        say(&format!("{}\n", Message::new("iptables-usage")));
        return ExitCode::SUCCESS;
    }
    match parse(words(args)).and_then(|invocation| run(&invocation)) {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => fail("Bad rule (does a matching rule exist in that chain?).", 1),
        Err(error) => fail(error, 2),
    }
}

/// Carries out a command. Returns false if the rule that it names does not exist.
fn run(invocation: &Invocation) -> Result<bool, Message> {
    let usage = || Message::new("iptables-usage");
    let command = invocation.command.ok_or_else(usage)?;
    let mut table: Table = settings::load(FILE)?.unwrap_or_default();
    let index = |name: &String| {
        let found = CHAINS.iter().position(|chain| chain == name);
        found.ok_or(Message::new("iptables-only-built-in-chains"))
    };
    let chain = invocation.operands.first().map(index).transpose()?;
    let selected = chain.map_or(0..CHAINS.len(), |chain| chain..chain + 1);
    let second = invocation.operands.get(1);
    let number = || second.map(|number| number.parse::<usize>().map_err(|_| usage())).transpose();
    match command {
        'L' | 'S' => {
            say(&match command {
                'L' => list(&table, selected, invocation.line_numbers),
                _ => specification(&table, selected, |name, policy| format!("-P {name} {policy}")),
            });
            return Ok(true);
        }
        // There are no user-defined chains to delete and no counters to reset.
        'X' | 'Z' => return Ok(true),
        'F' => table.chains[selected].iter_mut().for_each(|chain| chain.rules.clear()),
        'P' => {
            let policy = Verdict::parse(second.ok_or_else(usage)?)?;
            let policy = Some(policy).filter(|it| *it != Verdict::Reject).ok_or_else(usage)?;
            table.chains[chain.ok_or_else(usage)?].policy = policy;
        }
        _ => {
            let rules = &mut table.chains[chain.ok_or_else(usage)?].rules;
            match (command, number()?) {
                ('A', _) => rules.extend(Rule::parse(&invocation.rule)?),
                ('I', number) => {
                    let position = number.unwrap_or(1).wrapping_sub(1);
                    if position > rules.len() {
                        return Err(Message::new("iptables-index-too-big"));
                    }
                    rules.splice(position..position, Rule::parse(&invocation.rule)?);
                }
                ('D', Some(number)) if (1..=rules.len()).contains(&number) => {
                    rules.remove(number - 1);
                }
                (_, Some(_)) => return Ok(false),
                (_, None) => {
                    for rule in Rule::parse(&invocation.rule)? {
                        let Some(found) = rules.iter().position(|other| *other == rule) else {
                            return Ok(false);
                        };
                        rules.remove(found);
                    }
                }
            }
        }
    }
    if command != 'C' {
        nftables::replace("iptables", &table.chains)?;
        settings::save(FILE, &table)?;
    }
    Ok(true)
}

/// Formats chains as commands. `policy` formats the line for a chain's name and policy.
fn specification(
    table: &Table,
    selected: std::ops::Range<usize>,
    policy: fn(&str, &str) -> String,
) -> String {
    let chains = || selected.clone().map(|index| (CHAINS[index], &table.chains[index]));
    let policies = chains().map(|(name, chain)| policy(name, chain.policy.name()) + "\n");
    let rules = chains()
        .flat_map(|(name, chain)| chain.rules.iter().map(move |it| format!("-A {name} {it}\n")));
    policies.chain(rules).collect()
}

/// Formats chains as the table of `iptables -L -n`.
fn list(table: &Table, selected: std::ops::Range<usize>, line_numbers: bool) -> String {
    let row = |number: &str, [target, protocol, from, to, rest]: [&str; 5], opt: &str| {
        let number = if line_numbers { format!("{number:<5}") } else { String::new() };
        let row = format!("{number}{target:<10} {protocol:<4} {opt:<3} {from:<20} {to:<20}{rest}");
        format!("{}\n", row.trim_end())
    };
    let chain = |index: usize| {
        let chain = &table.chains[index];
        let mut text = format!("Chain {} (policy {})\n", CHAINS[index], chain.policy.name());
        text += &row("num", ["target", "prot", "source", "destination", ""], "opt");
        for (number, rule) in (1..).zip(&chain.rules) {
            let mut cells =
                [rule.verdict.name(), "all", "0.0.0.0/0", "0.0.0.0/0", ""].map(String::from);
            for (test, negated) in &rule.tests {
                let (text, not) = (test.to_string(), if *negated { "!" } else { "" });
                let (flag, value) = text.split_once(' ').unwrap_or_default();
                let value = format!("{not}{}", value.trim_end_matches("/32"));
                match test {
                    Test::Protocol(_) => cells[1] = value,
                    Test::Source(..) => cells[2] = value,
                    Test::Destination(..) => cells[3] = value,
                    Test::SourcePorts(_) => cells[4] += &format!(" spt:{value}"),
                    Test::DestinationPorts(_) => cells[4] += &format!(" dpt:{value}"),
                    _ => cells[4] += &format!(" {} {value}", flag.trim_start_matches("--")),
                }
            }
            text += &row(&format!("{number}"), cells.each_ref().map(String::as_str), "--");
        }
        text
    };
    selected.map(chain).collect::<Vec<_>>().join("\n")
}

/// `iptables-save`.
pub(in crate::tools::system) fn save(_: &[OsString]) -> ExitCode {
    let table: Table = match settings::load(FILE) {
        Ok(table) => table.unwrap_or_default(),
        Err(error) => return fail(error, 1),
    };
    let rules = specification(&table, 0..CHAINS.len(), |name, it| format!(":{name} {it} [0:0]"));
    say(&format!("*filter\n{rules}COMMIT\n"));
    ExitCode::SUCCESS
}
