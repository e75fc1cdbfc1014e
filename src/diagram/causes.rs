//! Reconstructs the chain of causes that led to an event, for the "why" page.
//!
//! Some causes are recorded in the events. Others, such as the reason for an election timeout, are
//! inferred from the faults that were active at the time.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;

use super::events::{is_about_storage, is_story, stops, violation};
use super::node_state::minority;
use super::scene::Scene;
use crate::raft::{RaftEvent, Role};
use crate::volume::VolumeEvent;
use crate::world::event::{Link, Message};
use crate::world::safety::{SafetyEvent, Switch};
use crate::world::{Event, What};

/// Returns the faults in effect just after `event`, the newest first: dead or paused processes, and
/// faulty links.
fn active_faults<'a>(scene: &Scene<'a>, event: &'a Event) -> Vec<&'a Event> {
    let mut seen = BTreeSet::new();
    let standing = once(event)
        .chain(before(scene, event))
        .filter(|other| !matches!(other.what, What::Clock { .. }));
    standing
        .filter(|&other| stops(other).is_some_and(|(what, stops)| seen.insert(what) && stops))
        .collect()
}

/// Returns the commands that caused the faults in effect at `event`, the earliest first. For a
/// storage event, returns this step's `lab` commands and the step's shell commands on the same file
/// as the event.
pub fn breaks<'a>(scene: &Scene<'a>, event: &'a Event) -> Vec<&'a Event> {
    let (step, _) = scene.step_start;
    let about = match &event.what {
        What::Typed { line, .. } => line,
        What::Volume(VolumeEvent::SplitBrain { path, .. }) => path,
        _ => "",
    };
    let file = about.rsplit('/').next().unwrap_or_default();
    let acts = |other: &&Event| match &other.what {
        What::Typed { line, status: 0, .. } => line.contains(file),
        What::Command { refused: None, .. } => is_story(other),
        _ => false,
    };
    let done: Vec<_> = if is_about_storage(scene.world, event) {
        before(scene, event)
            .filter(|other| (other.seq > step) == (event.seq > step))
            .filter(acts)
            .collect()
    } else {
        active_faults(scene, event)
            .into_iter()
            .map(|one| command(scene, one).unwrap_or(one))
            .collect()
    };
    done.into_iter().map(|one| (one.seq, one)).collect::<BTreeMap<_, _>>().into_values().collect()
}

/// Returns the event numbered `seq` and its causes, the earliest first, including the commands that
/// made it possible. The chain ends at an unknown cause or at the start of the cluster.
pub fn chain<'a>(scene: &Scene<'a>, seq: u64) -> Vec<&'a Event> {
    let (mut chain, mut acts): (Vec<&Event>, Vec<&Event>) = Default::default();
    let began = known(scene)
        .find(|event| event.seq < seq && event.what.renews())
        .map_or(0, |event| event.seq);
    let mut next = known(scene).find(|event| event.seq == seq);
    let at = next.map_or(0, |event| event.at);
    let is_here = |event: &&Event| event.seq > began && event.began() <= at;
    while let Some(event) = next.filter(|event| chain.iter().all(|other| other.seq != event.seq)) {
        chain.push(event);
        let recorded = recorded(scene, event);
        let message = recorded.into_iter().chain([event]).find_map(|event| match &event.what {
            What::Link(Link::Sent(message)) => Some(message),
            _ => None,
        });
        let learned_by_sender =
            message.and_then(|message| learned_by_sender(scene, event, message));
        let cause = learned_by_sender.or(recorded).or_else(|| inferred_cause(scene, event));
        acts.extend(
            cause.into_iter().flat_map(|cause| unblocking_commands(scene, (cause, event), message)),
        );
        acts.extend(overwritten(scene, event));
        acts.extend(voted(scene, event));
        acts.extend(made_unsafe(scene, event));
        next = cause.filter(is_here);
    }
    acts.extend(chain.last().into_iter().flat_map(|first| majority(scene, first, seq)));
    if let [event] = chain[..]
        && matches!(event.what, What::Volume(VolumeEvent::SplitBrain { .. }))
    {
        acts.extend(breaks(scene, event));
    }
    for act in acts.into_iter().filter(is_here) {
        if chain.iter().all(|other| other.seq != act.seq) {
            chain.insert(
                chain.iter().position(|other| other.seq < act.seq).unwrap_or(chain.len()),
                act,
            );
        }
    }
    // Drop the messages from the chain, because the events that they caused already describe them.
    chain.retain(|event| match &event.what {
        What::Raft(RaftEvent::Votes { from }) => from.len() > 1,
        _ => event.seq == seq || is_story(event),
    });
    chain.reverse();
    chain
}

/// Returns the commands after the event `first` that affected the majority. These are the commands
/// behind the faults in effect when the majority was lost, and each later command until the
/// majority was restored.
fn majority<'a>(scene: &Scene<'a>, first: &'a Event, until: u64) -> Vec<&'a Event> {
    let Some(mut then) = scene.history.at(first.seq) else { return Vec::new() };
    let (mut acts, mut lacks) = (Vec::new(), false);
    let since = scene.history.events().filter(|event| event.seq > first.seq && event.seq <= until);
    let counts = |event: &&Event| {
        matches!(
            event.what,
            What::Process(_) | What::Link(Link::Rule { .. }) | What::Raft(RaftEvent::Booted { .. })
        )
    };
    for event in once(first).chain(since.filter(counts)) {
        then.world.apply(event);
        match (std::mem::replace(&mut lacks, minority(&then.world).is_some()), lacks) {
            (false, true) => acts.extend(breaks(scene, event)),
            (true, _) => acts.extend(command(scene, event)),
            _ => {}
        }
    }
    acts
}

/// For a violation of a safety property, returns the switches that turned rules off, and the
/// elections of the terms involved.
fn made_unsafe<'a>(scene: &Scene<'a>, event: &Event) -> Vec<&'a Event> {
    let Some(violation) = violation(event) else { return Vec::new() };
    let matters = |other: &&Event| match &other.what {
        What::Safety(SafetyEvent::Switched(Switch { on, .. })) => !on,
        What::Raft(RaftEvent::State { term, why, .. }) => {
            why == "won" && violation.terms.contains(term)
        }
        _ => false,
    };
    before(scene, event).filter(matters).collect()
}

/// For a vote refused as `already_voted`, returns the earlier vote.
fn voted<'a>(scene: &Scene<'a>, event: &Event) -> Option<&'a Event> {
    let of = match &event.what {
        What::Raft(RaftEvent::Vote { term, why, .. }) if why == "already_voted" => term,
        _ => return None,
    };
    let gave = |other: &&Event| match &other.what {
        What::Raft(RaftEvent::Vote { term, granted: true, .. }) => term == of,
        What::Raft(RaftEvent::State { term, role: Role::Candidate, .. }) => term == of,
        _ => false,
    };
    before(scene, event).filter(|other| other.who == event.who).find(gave)
}

/// For a truncation, returns the request that created the removed entry and the election of the
/// leader that overwrote it.
fn overwritten<'a>(scene: &Scene<'a>, event: &Event) -> Vec<&'a Event> {
    let What::Raft(RaftEvent::Truncated { from }) = &event.what else { return Vec::new() };
    let entry =
        before(scene, event).filter(|other| other.who == event.who).find_map(|other| match &other
            .what
        {
            What::Raft(RaftEvent::Appended { entries }) => {
                entries.iter().find(|entry| entry.index == *from)
            }
            _ => None,
        });
    let asks = |other: &&Event| match &other.what {
        What::Raft(RaftEvent::Asked { text, .. }) => entry.is_some_and(|entry| entry.text == *text),
        _ => false,
    };
    let wins = |other: &&Event| {
        matches!(other.what, What::Raft(RaftEvent::State { role: Role::Leader, .. }))
    };
    let asked =
        before(scene, event).find(asks).map(|asked| inferred_cause(scene, asked).unwrap_or(asked));
    before(scene, event)
        .find(wins)
        .into_iter()
        .flat_map(|won| chain(scene, won.seq))
        .chain(asked)
        .collect()
}

/// The receiver of `message` learned a term or an entry in the event `heard`. Returns the event in
/// which the sender learned the same term or entry.
fn learned_by_sender<'a>(scene: &Scene<'a>, heard: &Event, message: &Message) -> Option<&'a Event> {
    use RaftEvent::{Appended, State};
    let knew = |other: &&Event| match (&heard.what, &other.what) {
        (What::Raft(State { term, why, .. }), What::Raft(State { term: same, role, .. })) => {
            term == same && is_story(other) && (why != "found_leader" || *role == Role::Leader)
        }
        (What::Raft(Appended { entries }), What::Raft(Appended { entries: theirs })) => {
            other.cause.is_some() && entries.last().is_some_and(|entry| theirs.contains(entry))
        }
        _ => false,
    };
    before(scene, heard).filter(|other| other.who == message.from).filter(knew).last()
}

/// Returns the commands that unblocked the path from `cause` to `effect`: thawing the clock,
/// resuming either node, healing the link, or delivering the message by hand.
fn unblocking_commands<'a>(
    scene: &Scene<'a>,
    (cause, effect): (&Event, &Event),
    message: Option<&Message>,
) -> Vec<&'a Event> {
    let (from, to) =
        message.map_or((&effect.who, &effect.who), |message| (&message.from, &message.to));
    let ways = [["", ""], [from, ""], [to, ""], [from, to]];
    let previous_state =
        |event, way| before(scene, event).filter_map(stops).find(|(what, _)| *what == way);
    let lets = known(scene).filter(|event| match (&event.what, stops(event)) {
        (What::Link(Link::Delivered { id }), _) => message.is_some_and(|message| message.id == *id),
        (_, Some((way, false)))
            if ways.contains(&way) && (cause.seq..effect.seq).contains(&event.seq) =>
        {
            previous_state(event, way).is_some_and(|(_, previous_state)| previous_state)
        }
        _ => false,
    });
    lets.filter_map(|event| command(scene, event)).collect()
}

/// Returns the user's command that caused `event`, if any.
fn command<'a>(scene: &Scene<'a>, event: &Event) -> Option<&'a Event> {
    recorded(scene, event)
        .filter(|cause| matches!(cause.what, What::Command { .. }) && is_story(cause))
}

/// Returns the events in the world and in the history, the newest first. A cause may be reported
/// after its effect.
fn known<'a>(scene: &Scene<'a>) -> impl Iterator<Item = &'a Event> {
    scene.world.recent.iter().rev().chain(scene.history.events().rev())
}

/// Returns the events before `event`, the newest first. Stops where the cluster was replaced,
/// because term numbers start again in a new cluster.
fn before<'a>(scene: &Scene<'a>, event: &Event) -> impl Iterator<Item = &'a Event> {
    let (seq, at) = (event.seq, event.at);
    let earlier = known(scene).filter(move |other| other.seq < seq && other.at <= at);
    earlier.take_while(|other| !other.what.renews())
}

/// Infers a cause that no process could record. The cause of an election timeout is the first fault
/// that silenced the leader or, if there was no such fault, the end of its leadership. The cause of
/// a request or a file change is the running shell command that mentions the request or file.
fn inferred_cause<'a>(scene: &Scene<'a>, event: &'a Event) -> Option<&'a Event> {
    let named = match &event.what {
        What::Raft(RaftEvent::State { role: Role::Candidate, .. }) => {
            let leader = before(scene, event).find_map(|other| match &other.what {
                What::Raft(RaftEvent::State { leader, .. }) if other.who == event.who => {
                    leader.as_ref()
                }
                _ => None,
            })?;
            let ways = [[leader.as_str(), ""], [leader, &event.who]];
            let silences =
                |other: &&Event| stops(other).is_some_and(|(what, _)| ways.contains(&what));
            let until = scene
                .world
                .raft
                .eras
                .iter()
                .rfind(|era| era.leader == *leader)
                .and_then(|era| era.until);
            let ended = || {
                before(scene, event).find(|other| other.who == *leader && Some(other.at) == until)
            };
            let silent = || active_faults(scene, event).into_iter().filter(silences);
            // Blame a link that still lets some messages through only if there is no better
            // explanation.
            let passes = |other: &&Event| match &other.what {
                What::Link(Link::Rule { rule, .. }) => !rule.cut && !rule.held && rule.loss < 100,
                _ => false,
            };
            return silent()
                .rfind(|other| !passes(other))
                .or_else(ended)
                .or_else(|| silent().next_back());
        }
        What::Raft(RaftEvent::Booted { .. }) => {
            return before(scene, event)
                .find(|other| stops(other) == Some(([&event.who, ""], false)));
        }
        What::Raft(RaftEvent::Asked { text, .. }) => text,
        // A command may name files by a glob or a directory, so any running command matches.
        What::Union(_) => "",
        What::Process(_) | What::Container(_) => &event.who,
        _ => return None,
    };
    let names = |line: &str| {
        named
            .split(['/', ':'])
            .any(|name| name.is_empty() == named.is_empty() && line.contains(name))
    };
    let ran = known(scene).filter(|other| match &other.what {
        What::Typed { line, .. } => (other.began()..=other.at).contains(&event.at) && names(line),
        _ => false,
    });
    ran.max_by_key(|line| line.began())
}

/// Returns the cause recorded in `event`. This is the latest earlier event that has the recorded id
/// or that sent a message with that id. Ids can repeat, because a restarted process numbers its
/// events from 1 again.
fn recorded<'a>(scene: &Scene<'a>, event: &Event) -> Option<&'a Event> {
    let id = event.cause.as_ref()?;
    let sends =
        |other: &Event| matches!(&other.what, What::Link(Link::Sent(message)) if message.id == *id);
    known(scene).find(|other| other.at <= event.at && (other.id == *id || sends(other)))
}
