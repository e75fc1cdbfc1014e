//! Selectors: machines named by what they are.
//!
//! A lab cannot know which node will lead. So wherever a lab names a machine it may write a selector, which is looked
//! up in the [`World`] at the moment of use:
//!
//! | selector | machine |
//! |---|---|
//! | `leader`, `leader:2` | the leader of the highest term; the one that does not know yet that it is out of date |
//! | `follower`, `follower:2` | the first, second, … live follower, by name |
//! | `candidate`, `candidate:2` | the same of candidates |
//! | `down`, `down:2` | the same of nodes whose process does not exist |
//! | `node:2` | the second node, by name |
//! | `was:leader`, `was:follower:2`, … | the machine that it was when the step began |
//!
//! Anything else is a name. In a command, the parts of `a,b` and of `a>b` are selectors each.

use std::collections::BTreeMap;

use crate::world::command::{Links, Which};
use crate::world::{Command, World};

/// The world now and the world when the step began: what a selector is looked up in.
#[derive(Debug, Clone, Copy)]
pub struct Scene<'a> {
    pub now: &'a World,
    /// The world when the step began.
    pub start: &'a World,
}

/// A selector found no machine.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("no machine is `{0}` now")]
pub struct Nobody(pub String);

impl Scene<'_> {
    /// The machine that `word` selects; a plain name is itself.
    pub fn find(self, word: &str) -> Result<String, Nobody> {
        let (world, plain) = match word.strip_prefix("was:") {
            Some(rest) => (self.start, rest),
            None => (self.now, word),
        };
        let Some((what, place)) = parse(plain) else { return Ok(word.into()) };
        let fits = machines(world, what);
        fits.get(place - 1).cloned().ok_or_else(|| Nobody(word.into()))
    }

    /// The command with every selector replaced by the machine that it selects.
    pub fn resolve(self, command: Command) -> Result<Command, Nobody> {
        each_machine(command, &|word| self.find(word))
    }
}

/// The command with every machine in it replaced by what `find` makes of it.
pub fn each_machine<E>(
    command: Command,
    find: &dyn Fn(&str) -> Result<String, E>,
) -> Result<Command, E> {
    use Command as C;
    let each =
        |words: Vec<String>| words.iter().map(|word| find(word)).collect::<Result<Vec<_>, E>>();
    let links = |links| {
        Ok(match links {
            Links::All => Links::All,
            Links::Between(a, b) => Links::Between(each(a)?, each(b)?),
            Links::Arrow(from, to) => Links::Arrow(find(&from)?, find(&to)?),
        })
    };
    let which = |which| {
        Ok(match which {
            Which::Oldest(of) => Which::Oldest(links(of)?),
            id @ Which::Id(_) => id,
        })
    };
    Ok(match command {
        C::Start(who) => C::Start(each(who)?),
        C::Kill(who) => C::Kill(each(who)?),
        C::Pause(who) => C::Pause(each(who)?),
        C::Resume(who) => C::Resume(each(who)?),
        C::Cut(of) => C::Cut(links(of)?),
        C::Heal(of) => C::Heal(links(of)?),
        C::Hold(of) => C::Hold(links(of)?),
        C::Delay(of, ms) => C::Delay(links(of)?, ms),
        C::Loss(of, share) => C::Loss(links(of)?, share),
        C::Double(of, share) => C::Double(links(of)?, share),
        C::Deliver(one) => C::Deliver(which(one)?),
        C::Drop(one) => C::Drop(which(one)?),
        C::Dup(one) => C::Dup(which(one)?),
        C::Step(who, step) => C::Step(find(&who)?, step),
        C::Client(node, words) => C::Client(find(&node)?, words),
        C::Log(node) => C::Log(find(&node)?),
        C::Ask(who, words) => C::Ask(find(&who)?, words),
        other => other,
    })
}

/// The kinds of selectors.
const KINDS: [&str; 5] = ["leader", "follower", "candidate", "down", "node"];
/// What they look like, for who wrote none.
pub const SELECTORS: &str =
    "a selector (leader, was:leader, follower, follower:2, candidate, down, node:1)";

/// Every selector that finds a machine in this world, with the machine.
pub fn names(world: &World) -> BTreeMap<String, String> {
    let of = |kind: &'static str| {
        let numbered = machines(world, kind).into_iter().enumerate();
        numbered.map(move |(i, name)| (format!("{kind}:{}", i + 1), name))
    };
    let mut names: BTreeMap<_, _> = KINDS.into_iter().flat_map(of).collect();
    let first = |kind: &&str| Some(((*kind).to_owned(), names.get(&format!("{kind}:1"))?.clone()));
    let short: Vec<_> = KINDS[..4].iter().filter_map(first).collect();
    names.extend(short);
    names
}

/// Whether the word selects a machine of so many nodes.
pub fn is_selector(word: &str, nodes: usize) -> bool {
    parse(word.strip_prefix("was:").unwrap_or(word)).is_some_and(|(_, place)| place <= nodes)
}

/// A selector's kind and place (from 1), if the word is one.
fn parse(word: &str) -> Option<(&str, usize)> {
    let (what, place) = word.split_once(':').unwrap_or((word, "1"));
    let place = place.parse().ok().filter(|place| *place > 0)?;
    let known = KINDS.contains(&what);
    known.then_some((what, place)).filter(|_| what != "node" || word != "node")
}

fn machines(world: &World, what: &str) -> Vec<String> {
    let fits = |node: &crate::world::raft::Node| match what {
        "node" => true,
        role => role_of(node) == role,
    };
    let mut found: Vec<_> = world.raft.nodes.iter().filter(|(_, node)| fits(node)).collect();
    if what == "leader" {
        found.sort_by_key(|(_, node)| std::cmp::Reverse(node.term));
    }
    found.into_iter().map(|(name, _)| name.clone()).collect()
}

/// What something is, in the word that events, labs and texts use.
pub fn word(is: impl std::fmt::Debug) -> String {
    format!("{is:?}").to_lowercase()
}

/// A node's role, or `down`.
pub fn role_of(node: &crate::world::raft::Node) -> String {
    if node.alive { word(node.role) } else { "down".into() }
}
