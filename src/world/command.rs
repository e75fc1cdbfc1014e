//! The commands that change or query a world, and their grammar.
//!
//! The screen's keys, the `lab` command and lab files all use these verbs. A [`Command`] is parsed
//! from words by [`Command::parse`], and `Display` prints the same words.
//!
//! Links are given as two groups of machines (`n1,n2 n3`, meaning both directions), as one
//! direction (`--from n1 --to n2`, or `n1>n2`, which must be quoted in a shell), or as `all`.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::Name;
use super::safety::{Rule, Switch};
use crate::i18n::Message;

/// A request to the world. The module documentation describes its text form.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Command {
    /// `nodes N`: starts the Raft nodes n1…nN, unless they are already running.
    Nodes(usize),
    /// `renew`: restarts all nodes with empty logs, clears all link rules, and switches all safety
    /// rules on.
    Renew,
    /// `start WHO…`: restarts processes that have exited.
    Start(Vec<Name>),
    /// `kill WHO…`: SIGKILL.
    Kill(Vec<Name>),
    /// `pause WHO…`: SIGSTOP.
    Pause(Vec<Name>),
    /// `resume WHO…`: SIGCONT.
    Resume(Vec<Name>),
    /// `cut LINKS`: drops all messages silently, without resetting connections.
    Cut(Links),
    /// `heal [LINKS]`: removes cuts, holds, delays and losses. Held messages are delivered.
    Heal(Links),
    /// `hold LINKS`: queues messages until they are delivered manually.
    Hold(Links),
    /// `delay LINKS MS`: delays each message by MS milliseconds.
    Delay(Links, u64),
    /// `drop LINKS PERCENT%`: drops that percentage of messages.
    Loss(Links, u8),
    /// `dup LINKS PERCENT%`: delivers that percentage of messages twice.
    Double(Links, u8),
    /// `deliver WHICH`: delivers one held message.
    Deliver(Which),
    /// `drop WHICH`: drops one held message.
    Drop(Which),
    /// `speed X`: runs the world's clocks at X times the speed of the Raft paper (0.001 to 1).
    Speed(f64),
    /// `freeze`: stops the clocks and holds all messages.
    Freeze,
    /// `thaw`: undoes `freeze`.
    Thaw,
    /// `step WHO [tick|message|timer]`: in a frozen world, advances one machine by one tick, by one
    /// message, or until the machine's timer expires.
    Step(Name, Step),
    /// `client NODE WORD…`: sends a request such as `SET x 5` to a node. Returns the reply.
    Client(Name, Vec<String>),
    /// `status`: returns the state of the world as an object.
    Status,
    /// `log NODE`: returns a node's stored log as an object with `entries`.
    Log(Name),
    /// `server NAME`: creates the server's namespaces if necessary. Returns the PID of the process
    /// that holds the namespaces.
    Server(Name),
    /// `ask WHO WORD…`: sends a role-specific request (`ask mount:/mnt union`). Returns the answer.
    Ask(Name, Vec<String>),
    /// `dup WHICH`: delivers a copy of one held message and keeps the message held.
    Dup(Which),
    /// `rule RULE|all on|off [NODE…] [--secret]`: switches safety rules of Raft.
    Rule(Switch),
    /// `exchange NODE PEERS [ROUNDS]`: in a frozen world, delivers the node's messages to the peers
    /// and then their replies. The node's messages to other nodes are dropped.
    Exchange(Name, Vec<Name>, u8),
    /// `send NODE WORD…`: in a frozen world, sends a request without waiting for the reply.
    Send(Name, Vec<String>),
}

/// The maximum number of round trips of one `exchange`.
const ROUNDS: u8 = 20;

/// A set of directed links.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Links {
    All,
    /// Both directions between two groups.
    Between(Vec<Name>, Vec<Name>),
    /// One direction.
    Arrow(Name, Name),
}

impl Links {
    /// Returns the machines and processes that the set names.
    pub fn named(&self) -> Vec<&Name> {
        match self {
            Self::All => Vec::new(),
            Self::Between(a, b) => a.iter().chain(b).collect(),
            Self::Arrow(from, to) => vec![from, to],
        }
    }

    /// Whether the directed link `from` → `to` belongs to the set.
    pub fn contains(&self, from: &str, to: &str) -> bool {
        let has = |group: &[Name], name: &str| group.iter().any(|n| n == name);
        match self {
            Self::All => true,
            Self::Between(a, b) => (has(a, from) && has(b, to)) || (has(b, from) && has(a, to)),
            Self::Arrow(f, t) => f == from && t == to,
        }
    }
}

/// One held message.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Which {
    /// The message with this id, such as `n1#42`.
    Id(String),
    /// The oldest message on these links.
    Oldest(Links),
}

/// How far one step advances a frozen world.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Step {
    Tick,
    Message,
    Timer,
}

/// A parse error: one line, in the user's language, that says what was expected.
type Malformed = String;

/// Every verb with its arguments and an example, in the order in which the help lists them. The
/// `lab` tool handles the last three verbs itself, so they have no [`Command`].
pub const VERBS: &[(&str, &str, &str)] = &[
    ("status", "", "status"),
    ("log", "NODE", "log n1"),
    ("nodes", "N", "nodes 3"),
    ("renew", "", "renew"),
    ("start", "WHO…", "start n1"),
    ("kill", "WHO…", "kill n1"),
    ("pause", "WHO…", "pause n1 n2"),
    ("resume", "WHO…", "resume n1 n2"),
    ("cut", "LINKS", "cut n1,n2 n3,n4,n5"),
    ("heal", "[LINKS]", "heal"),
    ("hold", "LINKS", "hold --from n1 --to n2"),
    ("deliver", "[MESSAGE|LINKS]", "deliver n1#42"),
    ("drop", "[MESSAGE|LINKS] [N%]", "drop all 20%"),
    ("dup", "[MESSAGE|LINKS] [N%]", "dup all 20%"),
    ("delay", "LINKS MILLISECONDS", "delay n1 n2 200"),
    ("speed", "X", "speed 0.1"),
    ("freeze", "", "freeze"),
    ("thaw", "", "thaw"),
    ("step", "WHO [tick|message|timer]", "step n1 timer"),
    ("client", "NODE WORD…", "client n1 SET x 5"),
    ("send", "NODE WORD…", "send n1 SET x 5"),
    ("exchange", "NODE PEERS [ROUNDS]", "exchange n1 n2,n3"),
    ("rule", "[RULE on|off [NODE…]]", "rule one-vote off"),
    ("server", "NAME", "server server2"),
    ("ask", "WHO WORD…", "ask n1 status"),
    ("on", "SERVER COMMAND…", "on server2 gluster peer status"),
    ("union", "[MOUNTPOINT|check DIR]", "union /mnt"),
    ("hash", "NAME [DIRECTORY]", "hash notes.txt /mnt"),
];

/// Returns the name that is most similar to `word`, if any is similar enough.
pub fn near<'a>(word: &str, names: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let alike =
        names.map(|name| (strsim::jaro(word, name), name)).filter(|(alike, _)| *alike > 0.7);
    alike.max_by(|a, b| a.0.total_cmp(&b.0)).map(|(_, name)| name)
}

impl Command {
    /// Parses the words of a command, verb first.
    pub fn parse<S: AsRef<str>>(words: &[S]) -> Result<Self, Malformed> {
        let words: Vec<&str> = words.iter().map(AsRef::as_ref).collect();
        let (&verb, args) = words.split_first().unwrap_or((&"", &[]));
        let Some((_, form, example)) = VERBS.iter().find(|(name, ..)| *name == verb) else {
            let error = match near(verb, VERBS.iter().map(|(name, ..)| *name)) {
                Some(near) => Message::new("error-no-command-near").with("near", near),
                None => Message::new("error-no-command"),
            };
            return Err(error.with("name", verb).to_string());
        };
        let usage_error = || {
            let (line, form) = (words.join(" "), format!("{verb} {form}"));
            let error =
                Message::new("error-usage").with("line", line).with("form", form.trim_end());
            error.with("example", example).to_string()
        };
        let all = || names(&args.iter().flat_map(|who| who.split(',')).collect::<Vec<_>>());
        let some = |make: fn(Vec<Name>) -> Self| {
            if args.is_empty() { Err(usage_error()) } else { Ok(make(all())) }
        };
        Ok(match (verb, args) {
            ("nodes", [n]) => {
                Self::Nodes(read(n, |n| (1..=super::NODES).contains(n), "error-count")?)
            }
            ("renew", []) => Self::Renew,
            ("start", _) => some(Self::Start)?,
            ("kill", _) => some(Self::Kill)?,
            ("pause", _) => some(Self::Pause)?,
            ("resume", _) => some(Self::Resume)?,
            ("cut" | "hold" | "delay", []) => return Err(usage_error()),
            ("cut", links) => Self::Cut(links_of(links)?),
            ("heal", links) => Self::Heal(links_or_all(links)?),
            ("hold", links) => Self::Hold(links_of(links)?),
            ("delay", [links @ .., ms]) => {
                let ms = read(ms.trim_end_matches("ms"), |_| true, "error-time")?;
                Self::Delay(links_of(links)?, ms)
            }
            ("drop", [links @ .., share]) if share.ends_with('%') => {
                Self::Loss(links_or_all(links)?, percent(share)?)
            }
            ("dup", [links @ .., share]) if share.ends_with('%') => {
                Self::Double(links_or_all(links)?, percent(share)?)
            }
            ("deliver", which) => Self::Deliver(which_of(which)?),
            ("drop", which) => Self::Drop(which_of(which)?),
            ("dup", which) => Self::Dup(which_of(which)?),
            ("speed", [x]) => {
                let fits = |x: &f64| (0.001..=1.0).contains(x);
                Self::Speed(read(x, fits, "error-speed")?)
            }
            ("freeze", []) => Self::Freeze,
            ("thaw", []) => Self::Thaw,
            ("step", [who] | [who, "tick"]) => Self::Step((*who).into(), Step::Tick),
            ("step", [who, "message"]) => Self::Step((*who).into(), Step::Message),
            ("step", [who, "timer"]) => Self::Step((*who).into(), Step::Timer),
            ("client", [node, words @ ..]) if !words.is_empty() => {
                Self::Client((*node).into(), names(words))
            }
            ("send", [node, words @ ..]) if !words.is_empty() => {
                Self::Send((*node).into(), names(words))
            }
            ("exchange", [node, peers, rounds @ ..]) if rounds.len() <= 1 => {
                let Links::Between(mut node, peers) = links_of(&[node, peers])? else {
                    return Err(usage_error());
                };
                let rounds = rounds.first().unwrap_or(&"1");
                let rounds = read(rounds, |n| (1..=ROUNDS).contains(n), "error-rounds")?;
                let only = node.pop().filter(|_| node.is_empty());
                Self::Exchange(only.ok_or_else(usage_error)?, peers, rounds)
            }
            ("rule", [rule, state @ ("on" | "off"), rest @ ..]) => {
                let nodes = rest.iter().filter(|word| **word != "--secret");
                Self::Rule(Switch {
                    rules: rules_of(rule)?,
                    on: *state == "on",
                    nodes: nodes.flat_map(|who| who.split(',')).map(Name::from).collect(),
                    secret: rest.contains(&"--secret"),
                })
            }
            ("status", []) => Self::Status,
            ("log", [node]) => Self::Log((*node).into()),
            ("server", [name]) => Self::Server((*name).into()),
            ("ask", [who, words @ ..]) => Self::Ask((*who).into(), names(words)),
            _ => return Err(usage_error()),
        })
    }

    /// Returns the machines and processes that the command names.
    pub fn named(&self) -> Vec<&Name> {
        match self {
            Self::Start(who) | Self::Kill(who) | Self::Pause(who) | Self::Resume(who) => {
                who.iter().collect()
            }
            Self::Cut(links) | Self::Heal(links) | Self::Hold(links) | Self::Delay(links, _) => {
                links.named()
            }
            Self::Loss(links, _) | Self::Double(links, _) => links.named(),
            Self::Deliver(Which::Oldest(links))
            | Self::Drop(Which::Oldest(links))
            | Self::Dup(Which::Oldest(links)) => links.named(),
            Self::Step(who, _) | Self::Client(who, _) | Self::Log(who) | Self::Ask(who, _) => {
                vec![who]
            }
            Self::Send(who, _) => vec![who],
            Self::Exchange(who, peers, _) => std::iter::once(who).chain(peers).collect(),
            Self::Rule(switch) => switch.nodes.iter().collect(),
            _ => Vec::new(),
        }
    }
}

impl FromStr for Command {
    type Err = Malformed;

    fn from_str(line: &str) -> Result<Self, Malformed> {
        Self::parse(&line.split_whitespace().collect::<Vec<_>>())
    }
}

impl fmt::Display for Command {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Nodes(n) => write!(f, "nodes {n}"),
            Self::Renew => write!(f, "renew"),
            Self::Start(who) => write!(f, "start {}", who.join(" ")),
            Self::Kill(who) => write!(f, "kill {}", who.join(" ")),
            Self::Pause(who) => write!(f, "pause {}", who.join(" ")),
            Self::Resume(who) => write!(f, "resume {}", who.join(" ")),
            Self::Cut(links) => write!(f, "cut {links}"),
            Self::Heal(Links::All) => write!(f, "heal"),
            Self::Heal(links) => write!(f, "heal {links}"),
            Self::Hold(links) => write!(f, "hold {links}"),
            Self::Delay(links, ms) => write!(f, "delay {links} {ms}"),
            Self::Loss(links, share) => write!(f, "drop {links} {share}%"),
            Self::Double(links, share) => write!(f, "dup {links} {share}%"),
            Self::Deliver(which) => write!(f, "deliver{which}"),
            Self::Drop(which) => write!(f, "drop{which}"),
            Self::Dup(which) => write!(f, "dup{which}"),
            Self::Speed(x) => write!(f, "speed {x}"),
            Self::Freeze => write!(f, "freeze"),
            Self::Thaw => write!(f, "thaw"),
            Self::Step(who, step) => write!(f, "step {who} {}", format!("{step:?}").to_lowercase()),
            Self::Client(node, words) => write!(f, "client {node} {}", words.join(" ")),
            Self::Send(node, words) => write!(f, "send {node} {}", words.join(" ")),
            Self::Exchange(node, peers, 1) => write!(f, "exchange {node} {}", peers.join(",")),
            Self::Exchange(node, peers, n) => write!(f, "exchange {node} {} {n}", peers.join(",")),
            Self::Rule(Switch { rules, on, nodes, secret }) => {
                let names: Vec<&str> = rules.iter().map(|rule| rule.name()).collect();
                let rules = if *rules == Rule::ALL { "all".into() } else { names.join(",") };
                write!(f, "rule {rules} {}", if *on { "on" } else { "off" })?;
                let mut rest = nodes.iter().map(String::as_str).chain(secret.then_some("--secret"));
                rest.try_for_each(|word| write!(f, " {word}"))
            }
            Self::Status => write!(f, "status"),
            Self::Log(node) => write!(f, "log {node}"),
            Self::Server(name) => write!(f, "server {name}"),
            Self::Ask(who, words) => write!(f, "ask {who} {}", words.join(" ")),
        }
    }
}

impl fmt::Display for Links {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::All => write!(f, "all"),
            Self::Between(a, b) => write!(f, "{} {}", a.join(","), b.join(",")),
            Self::Arrow(from, to) => write!(f, "--from {from} --to {to}"),
        }
    }
}

impl fmt::Display for Which {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Id(id) => write!(f, " {id}"),
            Self::Oldest(Links::All) => Ok(()),
            Self::Oldest(links) => write!(f, " {links}"),
        }
    }
}

fn names(words: &[&str]) -> Vec<Name> {
    words.iter().map(|w| (*w).to_string()).collect()
}

/// Parses a number that satisfies the predicate `fits`. `error` is the id of the message that is
/// returned if the word is not such a number.
fn read<T: FromStr>(word: &str, fits: impl Fn(&T) -> bool, error: &str) -> Result<T, Malformed> {
    word.parse().ok().filter(fits).ok_or_else(|| Message::new(error).with("word", word).to_string())
}

fn links_of(words: &[&str]) -> Result<Links, Malformed> {
    let group = |word: &str| word.split(',').map(one).collect::<Option<Vec<_>>>();
    let arrow =
        |from: &str, to: &str| one(from).zip(one(to)).map(|(from, to)| Links::Arrow(from, to));
    let links = match words {
        ["all"] => Some(Links::All),
        ["--from", from, "--to", to] | ["--to", to, "--from", from] => arrow(from, to),
        [a, b] => group(a).zip(group(b)).map(|(a, b)| Links::Between(a, b)),
        [short] => short.split_once('>').and_then(|(from, to)| arrow(from, to)),
        _ => None,
    };
    if let Some(Links::Between(a, b)) = &links
        && let Some(both) = a.iter().find(|name| b.contains(name))
    {
        return Err(Message::new("error-both-groups").with("name", both).to_string());
    }
    let joins_two =
        |links: &Links| links.named().first().is_none_or(|a| links.named().iter().any(|b| a != b));
    let why = || Message::new("error-links").with("words", words.join(" ")).to_string();
    links.filter(joins_two).ok_or_else(why)
}

/// Parses `all`, or names of safety rules that are separated by commas.
fn rules_of(word: &str) -> Result<Vec<Rule>, Malformed> {
    let rule = |name: &str| {
        Rule::ALL.into_iter().find(|rule| rule.name() == name).ok_or_else(|| {
            let all = Rule::ALL.map(Rule::name).join(", ");
            Message::new("error-no-rule").with("word", name).with("all", all).to_string()
        })
    };
    if word == "all" { Ok(Rule::ALL.into()) } else { word.split(',').map(rule).collect() }
}

/// Parses the name of one machine.
fn one(word: &str) -> Option<Name> {
    (!word.is_empty() && !word.starts_with('-') && !word.contains(['>', '#', '%', ',']))
        .then(|| word.into())
}

fn links_or_all(words: &[&str]) -> Result<Links, Malformed> {
    if words.is_empty() { Ok(Links::All) } else { links_of(words) }
}

fn which_of(words: &[&str]) -> Result<Which, Malformed> {
    match words {
        [id] if id.contains('#') => Ok(Which::Id((*id).into())),
        links => links_or_all(links).map(Which::Oldest),
    }
}

fn percent(word: &str) -> Result<u8, Malformed> {
    read(word.trim_end_matches('%'), |share| *share <= 100, "error-percentage")
}

#[cfg(test)]
mod tests {
    use super::{Command, VERBS};

    #[test]
    fn every_verb_round_trips_through_its_text() {
        let own = ["on", "union", "hash"];
        let examples =
            VERBS.iter().filter(|(verb, ..)| !own.contains(verb)).map(|(.., example)| *example);
        let more = [
            "cut --from n1 --to n2",
            "heal n1 n2",
            "hold all",
            "drop --from n1 --to n2",
            "deliver",
            "dup n1#42",
            "rule all on",
            "rule one-vote,up-to-date off n1 n3 --secret",
            "exchange n1 n2 3",
        ];
        for line in examples.chain(more) {
            assert_eq!(line.parse::<Command>().map(|c| c.to_string()).as_deref(), Ok(line));
        }
    }

    #[test]
    fn an_arrow_is_short_for_from_and_to() {
        for (short, long) in
            [("cut n1>n2", "cut --from n1 --to n2"), ("delay n1>n2 5", "delay --to n2 --from n1 5")]
        {
            assert_eq!(short.parse::<Command>(), long.parse::<Command>());
        }
    }

    #[test]
    fn a_bad_command_says_what_was_expected() {
        for (line, says) in [
            ("", "there is no command ``"),
            ("klil n1", "did you mean `kill`?"),
            ("kill", "`kill` does not match `kill WHO…`; for example: `lab kill n1`"),
            ("freeze now", "`freeze now` does not match `freeze`"),
            ("nodes 0", "`0` is not a number of nodes from 1 to 9"),
            ("cut n1", "`n1` is not a set of links"),
            ("cut n1 n1", "is in both groups"),
            ("cut --from n1", "is not a set of links"),
            ("delay n1 n2", "`n2` is not a delay"),
            ("speed 7", "`7` is not a speed from 0.001 to 1"),
            ("rule vote off", "`vote` is not a safety rule"),
            ("exchange n1 n2 0", "from 1 to 20"),
            ("exchange n1,n2 n3", "does not match `exchange NODE"),
            ("drop n1 n2 300%", "0% to 100%"),
        ] {
            let said = line.parse::<Command>().unwrap_err().to_string();
            assert!(said.contains(says), "{line:?} said {said:?}");
        }
    }
}
