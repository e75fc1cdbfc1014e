//! Everything that a person, a lab or a demo may do to the world, and its one grammar.
//!
//! Keys, the palette, the `lab` command in the shell and the labs' YAML all speak these verbs; [`Command`] is the
//! value behind them, parsed from words ([`Command::parse`]) and shown as the same words again (`Display`).
//!
//! Links are named by two groups of machines (`n1,n2 n3`: both directions between the groups) or by one direction
//! (`--from n1 --to n2`; also `n1>n2`, which a shell takes for a redirection unless it is quoted); `all` stands for every
//! link.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

use super::Name;

/// A request to the world. See the module's head for its text form.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Command {
    /// `nodes N`: have N Raft nodes n1…nN (started if they do not run).
    Nodes(usize),
    /// `renew`: all nodes begin anew, with empty logs, on clear links.
    Renew,
    /// `start WHO…`: start processes that ended.
    Start(Vec<Name>),
    /// `kill WHO…`: SIGKILL.
    Kill(Vec<Name>),
    /// `pause WHO…`: SIGSTOP.
    Pause(Vec<Name>),
    /// `resume WHO…`: SIGCONT.
    Resume(Vec<Name>),
    /// `cut LINKS`: nothing passes; silence, not a reset.
    Cut(Links),
    /// `heal [LINKS]`: back to normal: cuts, holds, delays, losses. Held messages are delivered.
    Heal(Links),
    /// `hold LINKS`: messages wait until they are delivered by hand.
    Hold(Links),
    /// `delay LINKS MS`: each message takes this long.
    Delay(Links, u64),
    /// `drop LINKS PERCENT%`: that share of messages is lost.
    Loss(Links, u8),
    /// `dup LINKS PERCENT%`: that share of messages arrives twice.
    Double(Links, u8),
    /// `deliver WHICH`: let one held message arrive.
    Deliver(Which),
    /// `drop WHICH`: lose one held message.
    Drop(Which),
    /// `speed X`: the world's clocks run at X times the paper's time; 0.001 to 1.
    Speed(f64),
    /// `freeze`: clocks and links stand still.
    Freeze,
    /// `thaw`: they go on.
    Thaw,
    /// `step WHO [tick|message|timer]`: in a frozen world, one tick of one machine's clock, its next message, or ticks until
    /// its timer runs out.
    Step(Name, Step),
    /// `client NODE WORD…`: a client's request (`SET x 5`) to a node's client port. Gives the reply.
    Client(Name, Vec<String>),
    /// `status`: what the world looks like. Gives an object.
    Status,
    /// `log NODE`: a node's log, from its disk. Gives an object with `entries`.
    Log(Name),
    /// `server NAME`: have the server's namespaces. Gives the pid of their holder.
    Server(Name),
    /// `ask WHO WORD…`: a question that roles of one kind understand (`ask mount:/mnt union`). Gives the answer.
    Ask(Name, Vec<String>),
}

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
    /// The machines and processes that are named.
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
    /// The one with this id, `n1#42`.
    Id(String),
    /// The oldest on these links.
    Oldest(Links),
}

/// What one step of a frozen world lets pass.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Step {
    Tick,
    Message,
    Timer,
}

/// Why words are not a command: one line that says what is wrong, and what was expected.
type Malformed = String;

/// Every verb with its arguments and an example, in the order in which help shows them. The last three are no commands of the
/// world: `lab` itself carries them out.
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
    ("dup", "[LINKS] N%", "dup all 20%"),
    ("delay", "LINKS MILLISECONDS", "delay n1 n2 200"),
    ("speed", "X", "speed 0.1"),
    ("freeze", "", "freeze"),
    ("thaw", "", "thaw"),
    ("step", "WHO [tick|message|timer]", "step n1 timer"),
    ("client", "NODE WORD…", "client n1 SET x 5"),
    ("server", "NAME", "server server2"),
    ("ask", "WHO WORD…", "ask n1 status"),
    ("on", "SERVER COMMAND…", "on server2 gluster peer status"),
    ("union", "[MOUNTPOINT]", "union /mnt"),
    ("hash", "NAME [DIRECTORY]", "hash notes.txt /mnt"),
];

/// The name that was meant, if one is near.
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
            return Err(match near(verb, VERBS.iter().map(|(name, ..)| *name)) {
                Some(near) => format!("there is no command `{verb}`; did you mean `{near}`?"),
                None => format!("there is no command `{verb}`; `lab help` lists them"),
            });
        };
        let misfit = || {
            let (line, form) = (words.join(" "), format!("{verb} {form}"));
            format!("`{line}` does not fit `{}`; for example `lab {example}`", form.trim_end())
        };
        let all = || names(&args.iter().flat_map(|who| who.split(',')).collect::<Vec<_>>());
        let some = |make: fn(Vec<Name>) -> Self| {
            if args.is_empty() { Err(misfit()) } else { Ok(make(all())) }
        };
        Ok(match (verb, args) {
            ("nodes", [n]) => Self::Nodes(read(
                n,
                |n| (1..=super::NODES).contains(n),
                "is no number of nodes: 1 to 9",
            )?),
            ("renew", []) => Self::Renew,
            ("start", _) => some(Self::Start)?,
            ("kill", _) => some(Self::Kill)?,
            ("pause", _) => some(Self::Pause)?,
            ("resume", _) => some(Self::Resume)?,
            ("cut" | "hold" | "delay", []) => return Err(misfit()),
            ("cut", links) => Self::Cut(links_of(links)?),
            ("heal", links) => Self::Heal(links_or_all(links)?),
            ("hold", links) => Self::Hold(links_of(links)?),
            ("delay", [links @ .., ms]) => {
                let ms = read(
                    ms.trim_end_matches("ms"),
                    |_| true,
                    "is no time in milliseconds, which comes last: 200",
                )?;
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
            ("speed", [x]) => {
                let fits = |x: &f64| (0.001..=1.0).contains(x);
                Self::Speed(read(x, fits, "is no speed: 0.001 to 1, which is full speed")?)
            }
            ("freeze", []) => Self::Freeze,
            ("thaw", []) => Self::Thaw,
            ("step", [who] | [who, "tick"]) => Self::Step((*who).into(), Step::Tick),
            ("step", [who, "message"]) => Self::Step((*who).into(), Step::Message),
            ("step", [who, "timer"]) => Self::Step((*who).into(), Step::Timer),
            ("client", [node, words @ ..]) if !words.is_empty() => {
                Self::Client((*node).into(), names(words))
            }
            ("status", []) => Self::Status,
            ("log", [node]) => Self::Log((*node).into()),
            ("server", [name]) => Self::Server((*name).into()),
            ("ask", [who, words @ ..]) => Self::Ask((*who).into(), names(words)),
            _ => return Err(misfit()),
        })
    }

    /// The machines and processes that it names.
    pub fn named(&self) -> Vec<&Name> {
        match self {
            Self::Start(who) | Self::Kill(who) | Self::Pause(who) | Self::Resume(who) => {
                who.iter().collect()
            }
            Self::Cut(links) | Self::Heal(links) | Self::Hold(links) | Self::Delay(links, _) => {
                links.named()
            }
            Self::Loss(links, _) | Self::Double(links, _) => links.named(),
            Self::Deliver(Which::Oldest(links)) | Self::Drop(Which::Oldest(links)) => links.named(),
            Self::Step(who, _) | Self::Client(who, _) | Self::Log(who) | Self::Ask(who, _) => {
                vec![who]
            }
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
            Self::Speed(x) => write!(f, "speed {x}"),
            Self::Freeze => write!(f, "freeze"),
            Self::Thaw => write!(f, "thaw"),
            Self::Step(who, step) => write!(f, "step {who} {}", format!("{step:?}").to_lowercase()),
            Self::Client(node, words) => write!(f, "client {node} {}", words.join(" ")),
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

/// A number that `fits`; `why` says what it is not.
fn read<T: FromStr>(word: &str, fits: impl Fn(&T) -> bool, why: &str) -> Result<T, Malformed> {
    word.parse().ok().filter(fits).ok_or_else(|| format!("`{word}` {why}"))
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
        return Err(format!("`{both}` stands on both sides"));
    }
    let joins_two =
        |links: &Links| links.named().first().is_none_or(|a| links.named().iter().any(|b| a != b));
    let why = || {
        format!(
            "`{}` names no links: n1,n2 n3 (both ways), --from n1 --to n2 (one way), or all",
            words.join(" ")
        )
    };
    links.filter(joins_two).ok_or_else(why)
}

/// The name of one machine.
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
    read(word.trim_end_matches('%'), |share| *share <= 100, "is no percentage: 0% to 100%")
}

#[cfg(test)]
mod tests {
    use super::{Command, VERBS};

    /// What is shown is what was typed: every verb survives a round through its text.
    #[test]
    fn words_and_values_are_the_same() {
        let own = ["on", "union", "hash"];
        let examples =
            VERBS.iter().filter(|(verb, ..)| !own.contains(verb)).map(|(.., example)| *example);
        let more = [
            "cut --from n1 --to n2",
            "heal n1 n2",
            "hold all",
            "drop --from n1 --to n2",
            "deliver",
        ];
        for line in examples.chain(more) {
            assert_eq!(line.parse::<Command>().map(|c| c.to_string()).as_deref(), Ok(line));
        }
    }

    /// The short form of a link, quoted in a shell, is the same as the long one.
    #[test]
    fn an_arrow_is_a_direction() {
        for (short, long) in
            [("cut n1>n2", "cut --from n1 --to n2"), ("delay n1>n2 5", "delay --to n2 --from n1 5")]
        {
            assert_eq!(short.parse::<Command>(), long.parse::<Command>());
        }
    }

    /// Bad input names what was expected.
    #[test]
    fn a_bad_command_says_what_it_should_be() {
        for (line, says) in [
            ("", "there is no command ``"),
            ("klil n1", "did you mean `kill`?"),
            ("kill", "`kill` does not fit `kill WHO…`; for example `lab kill n1`"),
            ("freeze now", "`freeze now` does not fit `freeze`"),
            ("nodes 0", "`0` is no number of nodes: 1 to 9"),
            ("cut n1", "`n1` names no links"),
            ("cut n1 n1", "stands on both sides"),
            ("cut --from n1", "names no links"),
            ("delay n1 n2", "`n2` is no time"),
            ("speed 7", "`7` is no speed: 0.001 to 1"),
            ("drop n1 n2 300%", "0% to 100%"),
        ] {
            let said = line.parse::<Command>().unwrap_err().to_string();
            assert!(said.contains(says), "{line:?} said {said:?}");
        }
    }
}
