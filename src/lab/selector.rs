//! Selectors name a node by its role.
//!
//! A lab cannot know which node will lead. Wherever it names a machine, it may use a selector,
//! which is looked up in the [`World`] at the time of use:
//!
//! | selector | node |
//! |---|---|
//! | `leader`, `leader:2` | the leader with the highest term; a stale leader |
//! | `follower`, `follower:2` | the first or second live follower, by name |
//! | `candidate`, `candidate:2` | the first or second candidate |
//! | `down`, `down:2` | the first or second node whose process has exited |
//! | `node:2` | the second node, by name |
//! | `was:leader`, `was:follower:2` | the node that had this role when the step began |
//!
//! Any other word is a plain name. In a command, each part of `a,b` or `a>b` can be a selector.

use std::collections::BTreeMap;

use crate::world::command::{Links, Which};
use crate::world::{Command, World};

/// The two states of the world in which selectors are looked up.
#[derive(Debug, Clone, Copy)]
pub struct Scene<'a> {
    pub now: &'a World,
    /// The world when the step began.
    pub start: &'a World,
}

/// The error for a selector that matches no node.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("no node matches `{0}`")]
pub struct Nobody(pub String);

impl Scene<'_> {
    /// Returns the node that `word` selects. A plain name is returned unchanged.
    pub fn find(self, word: &str) -> Result<String, Nobody> {
        let (world, plain) = match word.strip_prefix("was:") {
            Some(rest) => (self.start, rest),
            None => (self.now, word),
        };
        let Some((what, place)) = parse(plain) else { return Ok(word.into()) };
        let fits = machines(world, what);
        fits.get(place - 1).cloned().ok_or_else(|| Nobody(word.into()))
    }

    /// Replaces every selector in the command with the node that it selects.
    pub fn resolve(self, command: Command) -> Result<Command, Nobody> {
        each_machine(command, &|word| self.find(word))
    }
}

/// Applies `find` to every machine name in the command.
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
/// Examples of selectors, for error messages.
pub const SELECTORS: &str = "leader, was:leader, follower, follower:2, candidate, down, node:1";

/// Returns a map from each selector that matches a node in this world to that node.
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

/// Returns true if the word is a valid selector in a cluster of `nodes` nodes.
pub fn is_selector(word: &str, nodes: usize) -> bool {
    parse(word.strip_prefix("was:").unwrap_or(word)).is_some_and(|(_, place)| place <= nodes)
}

/// Splits a selector into its kind and its position, counted from 1.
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

/// Returns the lower-case name of an enum variant, as events and lab files spell it.
pub fn word(is: impl std::fmt::Debug) -> String {
    format!("{is:?}").to_lowercase()
}

/// Returns a node's role, or `down`.
pub fn role_of(node: &crate::world::raft::Node) -> String {
    if node.alive { word(node.role) } else { "down".into() }
}
