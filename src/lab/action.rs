//! Actions that a lab performs itself, to set up a step or to make a mistake in a test.
//!
//! | YAML | effect |
//! |---|---|
//! | `kill leader` | runs a [`Command`], with selectors and placeholders |
//! | `calm` | replaces the Raft cluster and waits for a leader |
//! | `settle` | repairs the cluster, keeping its logs and terms, and waits for a leader |
//! | `still` | freezes the clocks once no message is in flight |
//! | `{reset: {volumes: true}}` | removes containers, mounts and volumes ([`Reset`]) |
//! | `{wait: {one_leader: {}, within: 20s}}` | waits until the check passes |
//! | `{meanwhile: client leader SET x 5}` | runs a command in the background |
//! | `{shell: redis-cli -h n1 PING}` | runs a shell line, which must exit with 0 |
//! | `{try: [...]}` | runs actions until one fails, and ignores the failure |
//! | `{repeat: [...], until: CHECK, within: 60s}` | repeats actions until the check passes |
//! | `{answer: {who: leader}}` | gives the right answers in an older lab's `solve` |

use std::collections::BTreeMap;
use std::fmt;
use std::time::{Duration, Instant};

use serde::{Deserialize, Deserializer, de};

use super::check::{Check, CheckVisitor, Context, Needs, PATIENCE};
pub use super::reset::Reset;
use super::selector::Scene;
use super::stage::REAL_LIMIT;
use super::text::tr;
use crate::world::command::{Links, Which};
use crate::world::raft::Node;
use crate::world::{Command, Name, World};

/// An action of a lab.
#[derive(Debug, Clone, PartialEq)]
pub enum Action {
    /// Runs a `lab` command in the world.
    Run(Line),
    /// Replaces the Raft cluster with a new one.
    Calm,
    /// Freezes the clocks with no message in flight.
    Still,
    /// Waits until a check passes.
    Wait(Check, Duration),
    /// Runs a command in the background.
    Meanwhile(Line),
    /// A shell line.
    Shell(String),
    /// Repairs the Raft cluster without erasing it.
    Settle,
    /// Removes containers, mounts and volumes.
    Reset(Reset),
    /// Runs actions until one fails, and ignores the failure.
    Try(Vec<Action>),
    /// Repeats actions until a check passes.
    Repeat(Vec<Action>, Check, Duration),
    /// The right answers, by question id. The loader copies these answers into the step's
    /// questions, so there is nothing left to do when the action runs.
    Answer(BTreeMap<String, String>),
}

/// A command line with valid syntax. Its placeholders and selectors are filled when it runs.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Line(pub String);

impl Line {
    fn parse<E: de::Error>(line: &str) -> Result<Self, E> {
        // A placeholder stands for one word or number, so any number will do for a syntax check.
        // The numbers differ, because a command such as `cut` refuses to name a node twice.
        let count = std::cell::Cell::new(0);
        let number = |_: &str| Some((count.replace(count.get() + 1) + 1).to_string());
        let sample = super::text::fill(line, &number);
        sample
            .parse::<Command>()
            .map_err(|e| E::custom(tr!("lab-not-a-command", line = line, why = e)))?;
        Ok(Self(line.into()))
    }
}

impl<'de> Deserialize<'de> for Line {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        Self::parse(&String::deserialize(from)?)
    }
}

/// The default time limit of `wait` and `repeat`.
const WITHIN: Duration = Duration::from_secs(30);

/// Returns the time limit of a command or a shell line.
fn limit(context: &Context) -> Duration {
    if context.world.real.is_some() { REAL_LIMIT } else { PATIENCE }
}

/// Parses a duration such as `20s`, `500ms` or `2m`.
pub fn duration(text: &str) -> Result<Duration, String> {
    let digits = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let number: Option<u64> = text[..digits].parse().ok();
    match (number, &text[digits..]) {
        (Some(n), "ms") => Ok(Duration::from_millis(n)),
        (Some(n), "s") => Ok(Duration::from_secs(n)),
        (Some(n), "m") => Ok(Duration::from_secs(n.saturating_mul(60))),
        _ => Err(tr!("lab-not-a-duration", text = text)),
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
            "an action: a command, `calm`, `settle`, `still`, or a map such as `{shell: LINE}`",
        )
    }

    fn visit_str<E: de::Error>(self, line: &str) -> Result<Action, E> {
        match line {
            "calm" => Ok(Action::Calm),
            "settle" => Ok(Action::Settle),
            "still" => Ok(Action::Still),
            line => Line::parse(line).map(Action::Run),
        }
    }

    fn visit_map<A: de::MapAccess<'de>>(self, mut map: A) -> Result<Action, A::Error> {
        const KEYS: &[&str] = &["wait", "meanwhile", "shell", "reset", "try", "repeat", "answer"];
        let key = map.next_key::<String>()?.unwrap_or_default();
        let action = match key.as_str() {
            "wait" => {
                map.next_value::<Wait>().map(|Wait(check, within)| Action::Wait(check, within))?
            }
            "meanwhile" => Action::Meanwhile(map.next_value()?),
            "shell" => Action::Shell(map.next_value()?),
            "reset" => Action::Reset(map.next_value()?),
            "try" => Action::Try(map.next_value()?),
            "answer" => Action::Answer(map.next_value()?),
            "repeat" | "until" | "within" => return read_repeat(key, map),
            other => return Err(de::Error::unknown_variant(other, KEYS)),
        };
        match map.next_key::<String>()? {
            Some(more) => {
                Err(de::Error::custom(tr!("lab-action-extra-key", extra = more, key = key)))
            }
            None => Ok(action),
        }
    }
}

/// Reads `{repeat: [...], until: CHECK, within: 60s}`, whose first key has been read already.
fn read_repeat<'de, A: de::MapAccess<'de>>(first: String, mut map: A) -> Result<Action, A::Error> {
    let (mut actions, mut until, mut within) = (None, None, WITHIN);
    let mut next = Some(first);
    while let Some(key) = next {
        match key.as_str() {
            "repeat" => actions = Some(map.next_value()?),
            "until" => until = Some(map.next_value()?),
            "within" => {
                within = duration(&map.next_value::<String>()?).map_err(de::Error::custom)?
            }
            other => return Err(de::Error::unknown_field(other, &["repeat", "until", "within"])),
        }
        next = map.next_key()?;
    }
    let actions = actions.ok_or_else(|| de::Error::missing_field("repeat"))?;
    Ok(Action::Repeat(actions, until.ok_or_else(|| de::Error::missing_field("until"))?, within))
}

/// A check with an optional `within` key next to it.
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
    /// Performs the action.
    pub fn act(&self, context: &Context) -> Result<(), String> {
        match self {
            Self::Run(line) => order(context, command(context, &line.0)?),
            Self::Calm => calm(context),
            Self::Settle => settle(context),
            Self::Reset(reset) => reset.run(context),
            Self::Try(actions) => match act_all(actions, context) {
                Err(why) if context.is_cancelled() => Err(why),
                _ => Ok(()),
            },
            Self::Repeat(actions, until, within) => repeat(context, actions, until, *within),
            Self::Answer(_) => Ok(()),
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
            Self::Shell(line) => match context.now().shell_within(limit(context), line)? {
                shelled if shelled.status == 0 => Ok(()),
                shelled => Err(tr!(
                    "lab-command-failed",
                    line = line,
                    status = shelled.status,
                    output = shelled.output.trim()
                )),
            },
        }
    }

    /// Adds the questions and texts that this action refers to.
    pub fn needs(&self, needs: &mut Needs) {
        match self {
            Self::Wait(check, _) => check.needs(needs),
            Self::Answer(answers) => needs.questions.extend(answers.keys().cloned()),
            Self::Try(actions) => actions.iter().for_each(|action| action.needs(needs)),
            Self::Repeat(actions, until, _) => {
                until.needs(needs);
                actions.iter().for_each(|action| action.needs(needs));
            }
            _ => {}
        }
    }
}

/// Runs a command in the world.
pub fn order(context: &Context, command: Command) -> Result<(), String> {
    let shown = command.to_string();
    context.ask_within(limit(context), command).map(drop).map_err(|why| format!("`{shown}`: {why}"))
}

/// How long to retry a selector that matches no node. Retrying is needed because the events caused
/// by the previous action can arrive with a short delay.
const SELECTOR_RETRY: Duration = Duration::from_secs(5);

/// Parses the line and resolves its selectors.
fn command(context: &Context, line: &str) -> Result<Command, String> {
    let deadline = Instant::now() + SELECTOR_RETRY;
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

/// Performs actions in order. The actions `calm` and `settle` count as a new start of the step:
/// afterwards, `was:` selectors use the roles at that point, and `seen` checks consider only later
/// events.
pub fn act_all(actions: &[Action], context: &Context) -> Result<(), String> {
    let mut context = context.now();
    for action in actions {
        if context.is_cancelled() {
            return Err("cancelled".into());
        }
        action.act(&context)?;
        if matches!(action, Action::Calm | Action::Settle) {
            context.start = context.stage.world();
        }
    }
    Ok(())
}

/// Repeats the actions until the check passes. Errors in individual rounds are ignored, because
/// only the final state matters.
fn repeat(
    context: &Context,
    actions: &[Action],
    until: &Check,
    within: Duration,
) -> Result<(), String> {
    let deadline = Instant::now() + within;
    while Instant::now() < deadline && !until.evaluate(&context.now()).passed {
        match act_all(actions, context) {
            _ if context.is_cancelled() => return Err("cancelled".into()),
            Ok(()) => {}
            Err(_) => {
                let pause = Instant::now() + Duration::from_millis(100);
                context.stage.changed(context.stage.world().seq, pause);
            }
        }
    }
    wait(context, until, Duration::ZERO)
}

/// Waits until the check passes. Re-evaluates it after every event, and also periodically, because
/// files and client replies can change without an event.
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
            return Err(tr!(
                "lab-wait-timeout",
                seconds = within.as_secs(),
                check = name,
                saw = saw
            ));
        }
        context
            .stage
            .changed(context.world.seq, deadline.min(Instant::now() + Duration::from_millis(200)));
    }
}

/// How long to wait for the cluster to agree on a leader. This is long enough even if the clocks
/// are slowed down for a student.
const CALM: Duration = Duration::from_secs(90);

/// Replaces the cluster. The election runs at full speed so that the student need not wait.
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

/// Brings every node back and waits until all nodes follow one leader. Unlike [`calm`], this keeps
/// the logs and terms, so that consecutive steps describe the history of one cluster.
fn settle(context: &Context) -> Result<(), String> {
    let world = context.stage.world();
    let stopped = world.raft.nodes.iter().filter(|(name, _)| !world.runs(name));
    let revive = stopped.map(|(name, node)| {
        (if node.alive { Command::Resume } else { Command::Start })(vec![name.clone()])
    });
    let thaw = world.frozen.then_some(Command::Thaw);
    let heal = (!world.links.rules.is_empty()).then_some(Command::Heal(Links::All));
    for command in revive.chain(heal).chain(thaw).chain([Command::Speed(1.0)]) {
        order(context, command)?;
    }
    all_follow(context)?;
    order(context, Command::Speed(world.speed))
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
            return Err(tr!("lab-no-common-leader", seconds = CALM.as_secs()));
        }
        context.stage.changed(world.seq, deadline);
    }
}

/// Returns true if the cluster has just been created.
fn is_new(world: &World) -> bool {
    let is_new =
        |(name, node): (&Name, &Node)| world.runs(name) && node.term <= 1 && node.last() <= 1;
    let has_no_faults = world.links.rules.is_empty() && !world.safety.was_weakened;
    world.raft.nodes.iter().all(is_new) && has_no_faults && !world.frozen
}

/// Freezes the clocks and empties the links, so that the next message on each link is one that the
/// student causes. Messages in flight and their replies are delivered, and messages to dead nodes
/// are dropped.
fn still(context: &Context) -> Result<(), String> {
    order(context, Command::Freeze)?;
    let (deadline, mut tried) = (Instant::now() + CALM, std::collections::BTreeSet::new());
    loop {
        let world = context.stage.world();
        let mut flying = world.links.flying.iter().map(|flying| &flying.message);
        let Some(next) = flying.find(|message| !tried.contains(&message.id)) else { return Ok(()) };
        if context.is_cancelled() || Instant::now() >= deadline {
            return Err(tr!("lab-messages-in-flight"));
        }
        tried.insert(next.id.clone());
        let which = Which::Id(next.id.clone());
        let alive =
            world.processes.get(&next.to).is_some_and(crate::world::world_state::Process::is_alive);
        // This fails harmlessly if the message has just arrived.
        let _ = context.ask(if alive { Command::Deliver(which) } else { Command::Drop(which) });
    }
}

/// Returns true if all nodes are up, follow one leader in that leader's term, and have committed
/// the leader's whole log.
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
