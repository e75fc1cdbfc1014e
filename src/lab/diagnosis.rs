//! Recognises a student's mistakes: those that a step declares, and those that can occur in any
//! step, such as stopping a process that the step needs.

use super::check::Context;
use super::course::{Mistake, Step};
use super::text::Message;
use super::typing::ToType;
use crate::raft::Role;
use crate::volume::definition::Status;
use crate::world::world_state::{Process, State as Life};
use crate::world::{Name, What, World};

impl Step {
    /// Returns the message of the first known mistake that applies. If `at_once` is true, considers
    /// only mistakes that are reported without waiting for a check. The values that the mistake's
    /// condition observed are available as placeholders such as `{saw:who}`.
    pub fn mistake(&self, context: &Context, at_once: bool) -> Option<Message> {
        let mistyped = self.mistyped(context);
        // If an argument was mistyped, consider all mistakes, because the consequences of a typo
        // are more informative than the typo itself.
        let all = !at_once || mistyped.is_some();
        let made =
            self.mistakes.iter().filter(|mistake| mistake.at_once || all).find_map(|mistake| {
                let result = Some(mistake.when.evaluate(context)).filter(|result| result.passed)?;
                let args =
                    result.saw.args.into_iter().map(|(name, value)| (format!("saw:{name}"), value));
                Some(Message { key: mistake.say.clone(), args: args.collect() })
            });
        made.or_else(|| self.general_mistakes(context, at_once).next())
    }

    /// Returns the mistakes that can occur in any step, most serious first. For example, a student
    /// who freezes the clocks would wait forever. In a challenge, stopping something may be part of
    /// a solution, so only [`Self::halted`] applies.
    fn general_mistakes(&self, context: &Context, at_once: bool) -> impl Iterator<Item = Message> {
        if self.is_challenge {
            return [self.halted(context), None, None, None].into_iter().flatten();
        }
        let is_stopped = context.world.frozen && !context.start.frozen && !self.does("freeze");
        let stopped = is_stopped.then(|| Message::new("clock.stopped"));
        let gone = self.unmounted(context, at_once).or_else(|| self.has_ended(context, at_once));
        [self.halted(context), stopped, gone, self.mistyped(context)].into_iter().flatten()
    }

    /// Detects a change since the step began that would block even read-only commands: a paused
    /// process, a broken link, or a stopped or removed volume or brick. A paused Raft node does not
    /// count, because the cluster continues without it. In a challenge, only a paused process
    /// counts.
    pub fn halted(&self, context: &Context) -> Option<Message> {
        let (then, now) = (&context.start, &context.world);
        if !now.unreachable().is_empty() {
            return Some(Message::new("process.unknown").with("who", now.unreachable().join(", ")));
        }
        let is_paused = |world: &World, name: &str| {
            world.processes.get(name).is_some_and(|one| one.state == Life::Paused)
        };
        let serves = |name: &&Name| !now.raft.nodes.contains_key(*name);
        let paused = now
            .processes
            .keys()
            .filter(serves)
            .find(|name| is_paused(now, name) && !is_paused(then, name));
        if let Some(name) = paused.filter(|_| !self.does("pause")) {
            return Some(Message::new("process.halted").with("who", name));
        }
        if self.is_challenge {
            return None;
        }
        let volumes =
            then.volume.volumes.keys().filter_map(|name| match now.volume.volumes.get(name) {
                None => Some(("process.removed", name)),
                Some(volume) => {
                    (volume.status == Status::Stopped).then_some(("process.stopped", name))
                }
            });
        // The listing of an existing brick always contains at least its root directory.
        let bare = now
            .volume
            .files
            .iter()
            .filter(|(name, files)| files.list.is_empty() && now.volume.of(name).is_some());
        if let Some((key, who)) =
            volumes.chain(bare.map(|(name, _)| ("process.removed", name))).next()
        {
            return Some(Message::new(key).with("who", who));
        }
        // A broken link is expected only if the step lists or allows the command that breaks it.
        // The setup is ignored, because it may have healed the links that it broke.
        let is_allowed = |verb: &str| {
            self.allow.iter().any(|allowed| allowed == verb)
                || self.lines.iter().any(|one| one.line.split(' ').any(|word| word == verb))
        };
        let mut rules = now.links.rules.iter().filter(|_| then.links.rules.is_empty());
        let broken = rules.find_map(|(_, _, rule)| {
            let kinds = [
                (rule.cut, "cut", "cut"),
                (rule.held, "hold", "held"),
                (rule.loss > 0, "drop", "lossy"),
            ];
            kinds.into_iter().find(|(is, verb, _)| *is && !is_allowed(verb)).map(|(.., kind)| kind)
        });
        broken.map(|rule| Message::new("link.halted").with("rule", rule))
    }

    /// Detects that the last command differs from a listed one only in its arguments, while the
    /// postcondition of the listed command is still false.
    fn mistyped(&self, context: &Context) -> Option<Message> {
        let last = context.events.iter().rfind(|event| event.what.is_act())?;
        let What::Typed { line, status, .. } = &last.what else { return None };
        // A command that the step recommends as a fix is not a typo.
        let is_fix = |mistake: &Mistake| {
            mistake.fix.as_ref().is_some_and(|fix| context.at_start(fix) == *line)
        };
        if self.lines.iter().any(|one| context.at_start(&one.line) == *line)
            || self.mistakes.iter().any(is_fix)
        {
            return None;
        }
        let slip = |(at, one): (usize, &ToType)| Some((at, one.slip(line, *status == 0, context)?));
        let (at, (typed, meant)) = self.lines.iter().enumerate().find_map(slip)?;
        // The postcondition of a later command can hold even though this command was never run.
        let mut facts = self.lines[at..].iter().filter_map(|one| one.done.as_ref());
        let is_missing = facts.all(|done| !done.evaluate(context).passed);
        is_missing.then(|| Message::new("typed.other").with("typed", typed).with("meant", meant))
    }

    /// Returns true if the reported mistake still applies and no more serious one has replaced it.
    pub fn still_stands(&self, told: &Message, context: &Context) -> bool {
        self.mistakes
            .iter()
            .any(|mistake| mistake.say == told.key && mistake.when.evaluate(context).passed)
            || [true, false].iter().any(|at_once| {
                self.general_mistakes(context, *at_once).next().as_ref() == Some(told)
            })
    }

    /// Detects a union, container, brick or node that has stopped since the step began, unless the
    /// step itself kills a process of that kind.
    ///
    /// If `at_once` is true, the stopped process is reported only in these cases:
    ///
    /// * it serves a union;
    /// * the listed commands name it, and would therefore fail;
    /// * it is a Raft node, and the cluster has lost its majority.
    fn has_ended(&self, context: &Context, at_once: bool) -> Option<Message> {
        let lines: Vec<_> = self.lines.iter().map(|line| context.at_start(&line.line)).collect();
        let killed: Vec<_> = lines
            .iter()
            .filter_map(|line| line.strip_prefix("lab kill "))
            .flat_map(str::split_whitespace)
            .collect();
        let (then, now) = (&context.start.processes, &context.world.processes);
        let role = |name: &str| then.get(name).map(|process| &process.role);
        // A process that is alive but not up is paused.
        let is_paused = |name: &str| now.get(name).is_some_and(Process::is_alive);
        let nodes = &context.world.raft.nodes;
        let few = 2 * nodes.keys().filter(|node| context.world.runs(node)).count() <= nodes.len();
        let (gone, one) = then.iter().rfind(|(name, one)| {
            let is_meant =
                killed.iter().any(|it| *it == one.machine || role(it) == Some(&one.role));
            // Commands refer to a brick by the name of its volume.
            let named =
                context.world.volume.of(name).unwrap_or(name.trim_start_matches("container:"));
            let is_named =
                || lines.iter().any(|line| line.split([' ', ',', ';']).any(|word| word == named));
            one.is_alive()
                && !(is_meant || is_paused(name) && self.does("pause"))
                && (!at_once
                    || is_named()
                    || few && nodes.contains_key(*name)
                    || one.role == "mount")
                && !context.world.is_up(name)
        })?;
        // While the clocks are frozen, no other node can be elected.
        let led = context.start.frozen
            && context.start.raft.nodes.get(gone).is_some_and(|node| node.role == Role::Leader);
        let key = match one.role.as_str() {
            _ if led && !is_paused(gone) => "process.gone",
            _ if is_paused(gone) => "process.halted",
            "node" | "brick" | "glusterd" => "process.gone_machine",
            "container" => "process.gone_container",
            "mount" => "process.gone_union",
            _ => "process.gone",
        };
        let who = gone.trim_start_matches("container:").trim_start_matches("mount:");
        Some(Message::new(key).with("who", who).with("machine", &one.machine))
    }

    /// Detects a volume that was mounted when the step began and is now unmounted or covered by
    /// another mount. If `at_once` is true, an unmounted volume is reported only if the listed
    /// commands name its mount point.
    fn unmounted(&self, context: &Context, at_once: bool) -> Option<Message> {
        let now = &context.world;
        let is_named = |what: &str| self.lines.iter().any(|one| one.line.contains(what));
        let is_managed = now.processes.get("server1/glusterd").is_none_or(Process::is_alive);
        context.start.processes.iter().filter(|(_, one)| one.is_alive()).find_map(|(name, one)| {
            let at = name.strip_prefix("mount:")?;
            let mut words = one.recipe.iter().flat_map(|recipe| &recipe.words);
            let volume = words.find_map(|word| word.strip_prefix("--volfile-id=/"))?;
            // A listed command that names the process is meant to kill it.
            let is_meant = is_named(name) || at_once && !is_named(at);
            let is_gone = !is_meant && !now.processes.get(name).is_some_and(Process::is_alive);
            let key = match now.volume.mounts.contains(&(at.into(), String::new())) {
                true => "process.covered",
                false if is_gone && is_managed => "process.gone_mount",
                false => return None,
            };
            Some(Message::new(key).with("at", at).with("volume", volume))
        })
    }
}
