//! Actions: what a lab does itself, in `setup`, `solve` and in making a mistake.
//!
//! An action is a line or a map:
//!
//! | written | what it does |
//! |---|---|
//! | `kill leader` | a [`Command`], with selectors and holes |
//! | `calm` | begins anew with the Raft nodes: on clear links, with empty logs, and a leader that all follow |
//! | `still` | freezes, once nothing more is on its way between the machines |
//! | `{wait: {one_leader: {}, within: 20s}}` | until the check passes, woken by events |
//! | `{meanwhile: client leader SET x 5}` | a command that may wait for an answer, on the side |
//! | `{shell: redis-cli -h n1 PING}` | a shell line; it must end with 0 |

use std::fmt;
use std::time::{Duration, Instant};

use serde::{Deserialize, Deserializer, de};

use super::check::{Check, CheckVisitor, Context, Needs};
use super::selector::Scene;
use crate::world::command::Which;
use crate::world::raft::Node;
use crate::world::{Command, Name, World};

/// Something that a lab does.
#[derive(Debug, Clone, PartialEq)]
pub enum Action {
    /// A command of the world.
    Run(Line),
    /// Begin anew with the Raft nodes.
    Calm,
    /// Freeze, with nothing on its way.
    Still,
    /// Until a check passes.
    Wait(Check, Duration),
    /// A command on the side.
    Meanwhile(Line),
    /// A shell line.
    Shell(String),
}

/// A command line that was found to be one; its holes and selectors are filled when it runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line(pub String);

impl Line {
    fn parse<E: de::Error>(line: &str) -> Result<Self, E> {
        // A hole stands for one word or number, so any number will do for looking at the grammar.
        let sample = super::text::fill(line, &|_| Some("1".into()));
        sample
            .parse::<Command>()
            .map_err(|e| E::custom(format!("`{line}` is not a command: {e}")))?;
        Ok(Self(line.into()))
    }
}

impl<'de> Deserialize<'de> for Line {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Self::parse(&String::deserialize(from)?)
    }
}

/// How long a wait lasts at most if it does not say.
const WITHIN: Duration = Duration::from_secs(30);

/// Reads `20s`, `500ms`, `2m`.
pub fn duration(text: &str) -> Result<Duration, String> {
    let digits = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let number: Option<u64> = text[..digits].parse().ok();
    match (number, &text[digits..]) {
        (Some(n), "ms") => Ok(Duration::from_millis(n)),
        (Some(n), "s") => Ok(Duration::from_secs(n)),
        (Some(n), "m") => Ok(Duration::from_secs(n * 60)),
        _ => Err(format!("`{text}` is not a time, expected one like 500ms, 20s or 2m")),
    }
}

impl<'de> Deserialize<'de> for Action {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(ActionVisitor)
    }
}

struct ActionVisitor;

impl<'de> de::Visitor<'de> for ActionVisitor {
    type Value = Action;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(
            "an action: a command line, `calm`, `still`, or a map with wait, meanwhile or shell",
        )
    }

    fn visit_str<E: de::Error>(self, line: &str) -> Result<Action, E> {
        match line {
            "calm" => Ok(Action::Calm),
            "still" => Ok(Action::Still),
            line => Line::parse(line).map(Action::Run),
        }
    }

    fn visit_map<A: de::MapAccess<'de>>(self, mut map: A) -> Result<Action, A::Error> {
        const KEYS: &[&str] = &["wait", "meanwhile", "shell"];
        let key = map.next_key::<String>()?.unwrap_or_default();
        let action = match key.as_str() {
            "wait" => {
                map.next_value::<Wait>().map(|Wait(check, within)| Action::Wait(check, within))?
            }
            "meanwhile" => Action::Meanwhile(map.next_value()?),
            "shell" => Action::Shell(map.next_value()?),
            other => return Err(de::Error::unknown_variant(other, KEYS)),
        };
        match map.next_key::<String>()? {
            Some(more) => Err(de::Error::custom(format!("`{more}` is too much beside `{key}`"))),
            None => Ok(action),
        }
    }
}

/// A check with `within` beside it.
struct Wait(Check, Duration);

impl<'de> Deserialize<'de> for Wait {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        let (check, within) = from.deserialize_map(CheckVisitor { extra: Some("within") })?;
        let within =
            within.map_or(Ok(WITHIN), |text| duration(&text)).map_err(de::Error::custom)?;
        Ok(Self(check, within))
    }
}

impl Action {
    /// Carries the action out.
    pub fn act(&self, context: &Context) -> Result<(), String> {
        match self {
            Self::Run(line) => order(context, command(context, &line.0)?),
            Self::Calm => calm(context),
            Self::Still => still(context),
            Self::Wait(check, within) => wait(context, check, *within),
            Self::Meanwhile(line) => {
                let command = command(context, &line.0)?;
                let stage = context.stage.clone();
                let aside = std::thread::Builder::new()
                    .name("meanwhile".into())
                    .spawn(move || stage.run(command));
                aside.map(drop).map_err(|e| format!("`{}`: {e}", line.0))
            }
            Self::Shell(line) => match context.now().shell(line)? {
                shelled if shelled.status == 0 => Ok(()),
                shelled => Err(format!(
                    "`{line}` ended with {}: {}",
                    shelled.status,
                    shelled.output.trim()
                )),
            },
        }
    }

    /// What the step must have for this action.
    pub fn needs(&self, needs: &mut Needs) {
        if let Self::Wait(check, _) = self {
            check.needs(needs);
        }
    }
}

/// Has the world carry out a command.
pub fn order(context: &Context, command: Command) -> Result<(), String> {
    let shown = command.to_string();
    context.ask(command).map(drop).map_err(|why| format!("`{shown}`: {why}"))
}

/// How long a selector may find no machine: what the action before it caused is told a moment later.
const MOMENT: Duration = Duration::from_secs(5);

/// What the line asks for, of the machines that its selectors find.
fn command(context: &Context, line: &str) -> Result<Command, String> {
    let deadline = Instant::now() + MOMENT;
    loop {
        let context = context.now();
        match context.command(line) {
            Err(_)
                if Instant::now() < deadline
                    && context.stage.changed(context.world.seq, deadline) => {}
            command => return command.map_err(|why| format!("`{line}`: {why}")),
        }
    }
}

/// Carries out actions one after another. What was before the nodes began anew is of no matter to those that follow.
pub fn act_all(actions: &[Action], context: &Context) -> Result<(), String> {
    let mut context = context.now();
    for action in actions {
        if context.is_cancelled() {
            return Err("cancelled".into());
        }
        action.act(&context)?;
        if *action == Action::Calm {
            context.start = context.stage.world();
        }
    }
    Ok(())
}

/// Waits until the check passes: looked at again whenever something happened, and now and then besides, since files and
/// clients' answers change without an event.
pub fn wait(context: &Context, check: &Check, within: Duration) -> Result<(), String> {
    let deadline = Instant::now() + within;
    loop {
        let context = context.now();
        let result = check.evaluate(&context);
        if result.passed {
            return Ok(());
        }
        if context.is_cancelled() {
            return Err("cancelled".into());
        }
        if Instant::now() >= deadline {
            let (name, saw) = (check.kind.name(), super::text::plain_words(&result.saw));
            return Err(format!("waited {} s for `{name}`. {saw}", within.as_secs()));
        }
        context
            .stage
            .changed(context.world.seq, deadline.min(Instant::now() + Duration::from_millis(200)));
    }
}

/// How long a world may take to become calm, even at classroom speed.
const CALM: Duration = Duration::from_secs(90);

/// At full speed the nodes find their leader at once.
fn calm(context: &Context) -> Result<(), String> {
    let world = context.stage.world();
    let speed = world.speed;
    for command in
        std::iter::once(Command::Speed(1.0)).chain((!is_new(&world)).then_some(Command::Renew))
    {
        order(context, command)?;
    }
    all_follow(context)?;
    order(context, Command::Speed(speed))
}

fn all_follow(context: &Context) -> Result<(), String> {
    let deadline = Instant::now() + CALM;
    loop {
        let world = context.stage.world();
        if is_calm(&world) {
            return Ok(());
        }
        if context.is_cancelled() {
            return Err("cancelled".into());
        }
        if Instant::now() >= deadline {
            return Err(format!("the nodes found no common leader in {} s", CALM.as_secs()));
        }
        context.stage.changed(world.seq, deadline);
    }
}

/// Whether the nodes have just begun.
fn is_new(world: &World) -> bool {
    let is_new =
        |(name, node): (&Name, &Node)| world.runs(name) && node.term <= 1 && node.last() <= 1;
    world.raft.nodes.iter().all(is_new) && world.links.rules.is_empty() && !world.frozen
}

/// Time stands still and nothing is on its way, so that the next message on each link is the one that is waited for. What was
/// under way is delivered, and so are the answers; what a dead machine would get is lost.
fn still(context: &Context) -> Result<(), String> {
    order(context, Command::Freeze)?;
    let (deadline, mut tried) = (Instant::now() + CALM, std::collections::BTreeSet::new());
    loop {
        let world = context.stage.world();
        let mut flying = world.links.flying.iter().map(|flying| &flying.message);
        let Some(next) = flying.find(|message| !tried.contains(&message.id)) else { return Ok(()) };
        if context.is_cancelled() || Instant::now() >= deadline {
            return Err("there are still messages on their way".into());
        }
        tried.insert(next.id.clone());
        let which = Which::Id(next.id.clone());
        let alive =
            world.processes.get(&next.to).is_some_and(crate::world::world_state::Process::is_alive);
        // One that arrived in the same moment is gone as well.
        let _ = context.ask(if alive { Command::Deliver(which) } else { Command::Drop(which) });
    }
}

/// Whether every node is up, all follow one leader in its term, and all have its log, committed.
pub fn is_calm(world: &World) -> bool {
    let scene = Scene { now: world, start: world };
    let Some(leader) = scene.find("leader").ok().and_then(|name| world.raft.nodes.get(&name))
    else {
        return false;
    };
    let same = |name: &Name, node: &Node| {
        let leads_or_follows =
            node.leader == leader.leader || node.leader.is_none() && std::ptr::eq(node, leader);
        world.runs(name) && node.term == leader.term && leads_or_follows
    };
    let caught_up = |node: &Node| {
        let end = (node.last(), node.last_term(), node.commit);
        end == (leader.last(), leader.last_term(), leader.last())
            && leader.last_term() == leader.term
    };
    world.raft.nodes.iter().all(|(name, node)| same(name, node) && caught_up(node))
}
