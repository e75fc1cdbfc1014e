//! Reconstructs the chain of causes that led to an event, for the "why" page.
//!
//! Some causes are recorded in the events. Others, such as the reason for an election timeout, are
//! inferred from the faults that were active at the time.

use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;

use super::events::{is_about_storage, is_story, stops};
use super::node_state::minority;
use super::scene::Scene;
use crate::raft::{RaftEvent, Role};
use crate::volume::VolumeEvent;
use crate::world::event::{Link, Message};
use crate::world::{Event, What};

/// What was broken once this had happened, the newest first: who had ended or stood still, and which ways were not clear.
fn broken<'a>(scene: &Scene<'a>, event: &'a Event) -> Vec<&'a Event> {
    let mut seen = BTreeSet::new();
    let standing = once(event)
        .chain(before(scene, event))
        .filter(|other| !matches!(other.what, What::Clock { .. }));
    standing
        .filter(|&other| stops(other).is_some_and(|(what, stops)| seen.insert(what) && stops))
        .collect()
}

/// What was done that is why nodes were down or cut off when this happened, the first on top. Of storage, what was stopped, started, and
/// written to the same file in this step.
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
        broken(scene, event).into_iter().map(|one| command(scene, one).unwrap_or(one)).collect()
    };
    done.into_iter().map(|one| (one.seq, one)).collect::<BTreeMap<_, _>>().into_values().collect()
}

/// The event with its causes, back to where the nodes began, the first cause first; and what else was done without which it would not
/// have happened. An unknown cause ends it.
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
        let told = message.and_then(|message| told(scene, event, message));
        let cause = told.or(recorded).or_else(|| unsaid(scene, event));
        acts.extend(cause.into_iter().flat_map(|cause| let_go(scene, (cause, event), message)));
        acts.extend(overwritten(scene, event));
        acts.extend(voted(scene, event));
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
    // What was sent is told by what came of it.
    chain.retain(|event| match &event.what {
        What::Raft(RaftEvent::Votes { from }) => from.len() > 1,
        _ => event.seq == seq || is_story(event),
    });
    chain.reverse();
    chain
}

/// What was done about the majority since an event: all that was broken when it was lost, and what was stopped or started until it was
/// back.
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

/// Of a vote that was refused because it was given: to whom it was.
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

/// Of an entry that is removed: who asked for it, and how the leader won whose log it conflicts with.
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
    let asked = before(scene, event).find(asks).map(|asked| unsaid(scene, asked).unwrap_or(asked));
    before(scene, event)
        .find(wins)
        .into_iter()
        .flat_map(|won| chain(scene, won.seq))
        .chain(asked)
        .collect()
}

/// What the sender of a message knew before, and the one who heard it knows since: a term, or an entry.
fn told<'a>(scene: &Scene<'a>, heard: &Event, message: &Message) -> Option<&'a Event> {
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

/// The commands without which an effect would still wait for its cause: the clock, one of both or the way between them stood still, or
/// the message was let go by hand.
fn let_go<'a>(
    scene: &Scene<'a>,
    (cause, effect): (&Event, &Event),
    message: Option<&Message>,
) -> Vec<&'a Event> {
    let (from, to) =
        message.map_or((&effect.who, &effect.who), |message| (&message.from, &message.to));
    let ways = [["", ""], [from, ""], [to, ""], [from, to]];
    let stood = |event, way| before(scene, event).filter_map(stops).find(|(what, _)| *what == way);
    let lets = known(scene).filter(|event| match (&event.what, stops(event)) {
        (What::Link(Link::Delivered { id }), _) => message.is_some_and(|message| message.id == *id),
        (_, Some((way, false)))
            if ways.contains(&way) && (cause.seq..effect.seq).contains(&event.seq) =>
        {
            stood(event, way).is_some_and(|(_, stood)| stood)
        }
        _ => false,
    });
    lets.filter_map(|event| command(scene, event)).collect()
}

/// The command for which something was done, if it was for one that a person gave.
fn command<'a>(scene: &Scene<'a>, event: &Event) -> Option<&'a Event> {
    recorded(scene, event)
        .filter(|cause| matches!(cause.what, What::Command { .. }) && is_story(cause))
}

/// What the world and who watches it still know, the newest first. Somebody may tell of a cause after what came of it was seen.
fn known<'a>(scene: &Scene<'a>) -> impl Iterator<Item = &'a Event> {
    scene.world.recent.iter().rev().chain(scene.history.events().rev())
}

/// What happened before an event, the newest first, since the nodes began anew: before that the terms were others.
fn before<'a>(scene: &Scene<'a>, event: &Event) -> impl Iterator<Item = &'a Event> {
    let (seq, at) = (event.seq, event.at);
    let earlier = known(scene).filter(move |other| other.seq < seq && other.at <= at);
    earlier.take_while(|other| !other.what.renews())
}

/// What brought it about where nobody can say it. Of an election timeout, what silenced the leader for that node: what was broken first,
/// or the end of its reign. Of what was asked for or changed in the shell, the line that ran then and names it.
fn unsaid<'a>(scene: &Scene<'a>, event: &'a Event) -> Option<&'a Event> {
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
            let silent = || broken(scene, event).into_iter().filter(silences);
            // Where some messages pass, that is why only if there is nothing else.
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
        // Whoever changes many files names them by a pattern, or by their folder.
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

/// The cause that an event names: the last one until then with this id, or that sends the message with this id. A process that was
/// started anew counts from one again.
fn recorded<'a>(scene: &Scene<'a>, event: &Event) -> Option<&'a Event> {
    let id = event.cause.as_ref()?;
    let sends =
        |other: &Event| matches!(&other.what, What::Link(Link::Sent(message)) if message.id == *id);
    known(scene).find(|other| other.at <= event.at && (other.id == *id || sends(other)))
}
