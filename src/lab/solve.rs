//! Sets up a step and runs its commands automatically.

use std::collections::BTreeSet;
use std::time::{Duration, Instant};

use super::action::{act_all, order, wait};
use super::check::{Context, Kind};
use super::course::{Lab, Step};
use super::evidence::read_disks;
use super::selector;
use super::text::tr;
use super::typing::ToType;
use crate::raft::RaftEvent;
use crate::world::command::{Links, Step as OneStep};
use crate::world::raft::Node;
use crate::world::world_state::State;
use crate::world::{Command, Name, UNSEEN, What, World};

/// How long to wait for a command's `after` or `done` condition.
const TURN: Duration = Duration::from_secs(90);
/// How long the previous leader may take to be re-elected.
const ELECTED: Duration = Duration::from_secs(10);

/// Brings the world to the start of a step, at the given speed. The setup is skipped if the step's
/// `ready` checks pass.
///
/// When a step is restarted, the `again` argument has an earlier state of the world. Mounts and
/// containers created since that state are then removed, and the setup always runs.
pub fn prepare(
    lab: &Lab,
    step: &Step,
    context: &Context,
    (speed, again): (f64, Option<&World>),
) -> Result<(), String> {
    if context.world.raft.nodes.len() < lab.stage.nodes {
        order(context, Command::Nodes(lab.stage.nodes))?;
    }
    if lab.stage.nodes > 0 || context.world.speed < speed {
        order(context, Command::Speed(speed))?;
    }
    let now = context.now();
    let is_ready =
        || step.ready.iter().all(|it| it.evaluate(&now).passed) || revive_nodes(step, &now);
    let ready = again.is_none() && !step.ready.is_empty() && is_ready();
    let prepared = if ready {
        Ok(())
    } else {
        let_go_on(&now);
        again.iter().for_each(|before| clear_new(before, &now));
        act_all(&step.setup, context)
    };
    read_disks(&context.stage, lab);
    prepared
}

/// Starts or resumes stopped nodes. Returns true if the step's `ready` checks then pass, even if a
/// different node is now the leader.
fn revive_nodes(step: &Step, context: &Context) -> bool {
    let stopped = context.world.raft.nodes.iter().filter(|(name, _)| !context.world.runs(name));
    let run = |(name, node): (&Name, &Node)| {
        (if node.alive { Command::Resume } else { Command::Start })(vec![name.clone()])
    };
    let run: Vec<_> = stopped.map(run).collect();
    !run.is_empty()
        && run.into_iter().all(|command| order(context, command).is_ok())
        && step.ready.iter().all(|check| wait(context, check, ELECTED).is_ok())
}

/// Resumes processes, thaws the clocks and heals the links, so that a setup cannot block.
pub fn let_go_on(context: &Context) {
    let world = &context.world;
    let paused = world.processes.iter().filter(|(_, one)| one.state == State::Paused);
    let resume = paused.map(|(name, _)| Command::Resume(vec![name.clone()]));
    let thaw = world.frozen.then_some(Command::Thaw);
    let heal = (!world.links.rules.is_empty()).then_some(Command::Heal(Links::All));
    // If this fails, the setup itself has to repair the world.
    resume.chain(thaw).chain(heal).for_each(|command| drop(context.ask(command)));
}

/// Returns true if a client that was started in the background is still waiting for its reply.
pub fn awaits(step: &Step, typed: &BTreeSet<usize>, context: &Context) -> bool {
    let mut open = BTreeSet::new();
    for event in &context.events {
        match &event.what {
            What::Raft(RaftEvent::Asked { request, .. }) => _ = open.insert(request),
            What::Raft(RaftEvent::Answered { request, .. }) => _ = open.remove(request),
            _ => {}
        }
    }
    let is_left = |line: &usize| step.lines.get(*line).is_some_and(|one| one.line.ends_with('&'));
    !open.is_empty() && typed.iter().any(is_left)
}

/// Restores the nodes' roles after the world was reopened, by letting the previous leader start an
/// election first.
///
/// Returns false if the roles cannot be restored. That depends on the state in which the world was
/// closed: either the cluster had a stale leader, or it had a leader or a candidate while the
/// clocks were frozen or messages were held.
pub fn restore(context: &Context) -> bool {
    let (mut world, mut left) = ((*context.start).clone(), None);
    for event in &context.events {
        match event.what {
            // If the world was closed again before an election, keep the earlier roles.
            What::Closed if left.is_none() || selector::names(&world).contains_key("leader") => {
                let is_held = world.links.rules.iter().any(|(_, _, rule)| rule.held);
                left = Some((selector::names(&world), world.frozen || is_held));
            }
            What::Command { .. } => left = None,
            _ => {}
        }
        world.apply(event);
    }
    let Some((names, frozen)) = left else { return true };
    let had = |part: &str| names.contains_key(part);
    if frozen || !had("leader") || had("leader:2") {
        return !(had("leader") || frozen && had("candidate"));
    }
    let stand =
        [Command::Freeze, Command::Step(names["leader"].clone(), OneStep::Timer), Command::Thaw];
    let stood = stand.map(|command| context.ask(command));
    let deadline = Instant::now() + ELECTED;
    loop {
        let world = context.stage.world();
        let leader = selector::names(&world).remove("leader");
        if leader.is_some() || stood[1].is_err() || !context.stage.changed(world.seq, deadline) {
            return leader.as_ref() == names.get("leader");
        }
    }
}

/// Removes the mounts and containers that exist now but not in the earlier state given by the
/// `before` argument. A step's setup cannot do this, because it knows only the mounts and
/// containers that the step uses.
fn clear_new(before: &World, context: &Context) {
    let (had, has) = (&before.container.containers, &context.world.container.containers);
    let containers = || has.keys().filter(|name| !had.contains_key(*name));
    containers().for_each(|name| drop(context.shell(&format!("lxc-stop -k -n '{name}'"))));
    let runs =
        |world: &World, name: &str| world.processes.get(name).is_some_and(|one| one.is_alive());
    let new = context
        .world
        .processes
        .keys()
        .filter(|name| runs(&context.world, name) && !runs(before, name));
    for at in new.filter_map(|name| name.strip_prefix("mount:")) {
        // Skip mounts made inside a container: they are not in the world's mount table.
        let is_ours = format!("grep -q ' {at} fuse[.]' /proc/mounts");
        let _ = context.shell(&format!("{is_ours} && (umount '{at}' || umount -l '{at}')"));
    }
    containers().for_each(|name| {
        drop(context.shell(&format!("rm -rf --one-file-system '/var/lib/lxc/{name}'")))
    });
}

/// Runs a step's solution and waits for its postconditions. Calls the `typed` callback after each
/// command.
pub fn solve(step: &Step, context: &Context, typed: &mut dyn FnMut()) -> Result<(), String> {
    type_all(&step.lines, context, typed)?;
    act_all(&step.solution, context)?;
    brought_about(step, context)
}

/// Waits until every check except those of questions passes.
pub fn brought_about(step: &Step, context: &Context) -> Result<(), String> {
    let mut acts = step.checks.iter().filter(|check| !matches!(check.kind, Kind::Predicted(_)));
    acts.try_for_each(|check| wait(context, check, TURN))
}

/// Returns true if the step's work is done. Skips `client` checks, whose requests would appear in
/// the diagram.
pub fn holds(step: &Step, context: &Context) -> bool {
    let mut looks = step
        .checks
        .iter()
        .filter(|check| !matches!(check.kind, Kind::Predicted(_) | Kind::Client(_)));
    looks.all(|check| check.evaluate(context).passed)
}

/// Runs the commands in order, as if in one shell. Fails if a postcondition holds before its
/// command has run.
pub fn type_all(
    lines: &[ToType],
    context: &Context,
    typed: &mut dyn FnMut(),
) -> Result<(), String> {
    let mut folder = String::new();
    for to_type in lines {
        if let Some(after) = &to_type.after {
            wait(context, after, TURN)
                .map_err(|why| tr!("lab-after-timeout", line = to_type.line, why = why))?;
        }
        let line = context.at_start(&to_type.line);
        if to_type.done.as_ref().is_some_and(|done| done.evaluate(&context.now()).passed) {
            return Err(tr!("lab-done-too-early", line = line));
        }
        if let Some(aside) = line.strip_suffix('&') {
            context.stage.shell(&format!("cd {folder}; {aside} > /dev/null 2>&1 &"), TURN)?;
        } else {
            let (status, output);
            (folder, status, output) = typed_line(context, &folder, &line)?;
            if (status != 0) != to_type.fails {
                return Err(tr!(
                    "lab-command-failed",
                    line = line,
                    status = status,
                    output = output
                ));
            }
        }
        if let Some(done) = to_type.done.as_ref().filter(|_| !to_type.looks) {
            // Each `lab deliver` delivers one message, so repeat it.
            let is_there = || done.evaluate(&context.now()).passed;
            while line == "lab deliver"
                && !is_there()
                && typed_line(context, &folder, &line)?.1 == 0
            {}
            wait(context, done, TURN).map_err(|why| tr!("lab-not-done", line = line, why = why))?;
        }
        typed();
    }
    Ok(())
}

/// Runs a line in the directory given by the `before` argument. Returns the new working directory,
/// the exit status and the output.
fn typed_line(
    context: &Context,
    before: &str,
    line: &str,
) -> Result<(String, i32, String), String> {
    let whole = format!(
        "unset {UNSEEN}; cd {before}\n{line}\nended=$?\nprintf '\\036%s' \"$PWD\"; exit $ended"
    );
    let began = crate::world::date::now();
    let shelled = context.stage.shell(&context.fill(&whole), TURN)?;
    let (output, folder) = shelled.output.rsplit_once('\u{1e}').unwrap_or((&shelled.output, ""));
    let (status, output) = (shelled.status, output.trim().to_owned());
    let typed = What::Typed {
        line: line.into(),
        folder: folder.into(),
        status,
        output: output.clone(),
        began,
    };
    context.stage.tell(typed);
    Ok((folder.into(), status, output))
}
