//! The story: what happened and is worth telling, the newest last. [`chain`] tells why.

mod describe;

use std::collections::{BTreeMap, BTreeSet};
use std::iter::once;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::raft::{EntryView, Index, RaftEvent, Role};
use crate::tui::picture::node_state::minority;
use crate::tui::theme::Paint;
use crate::tui::width::{clip, columns, left};
use crate::tui::wrap::wrap;
use crate::union::UnionEvent::{CopiedUp, WhiteoutMade};
use crate::volume::VolumeEvent;
use crate::world::event::{Link, Message, Process};
use crate::world::raft::{Era, Node};
use crate::world::{Event, EventId, Name, What, World};

pub use describe::{container_state, describe, ended, paper, rule};

use super::{Scene, ground, margin, put, put_line};

/// From this width on an event has columns for its time and its name.
const WIDE: usize = 54;

/// How long a refusal is what one asks about, in microseconds.
const FRESH: u64 = 20_000_000;

/// Draws the story.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    ground(scene, area, buffer, scene.pane());
    let inside = margin(area);
    put(buffer, inside, inside.x, inside.y, &scene.tr("pane-events"), scene.of(Paint::Bright));
    let gap = if inside.height > 8 { 2 } else { 1 };
    let room = Rect { y: inside.y + gap, height: inside.height.saturating_sub(gap), ..inside };
    for (line, y) in lines(scene, room.width.into(), room.height.into()).iter().zip(room.top()..) {
        put_line(buffer, room, y, line);
    }
}

/// Whether one would tell it: elections, entries, faults, commands; not each message and each tick.
pub fn is_story(event: &Event) -> bool {
    use crate::container::ContainerEvent::Room;
    use crate::raft::RaftEvent::{Applied, Committed, Progress, State, Timer, Votes};
    match &event.what {
        What::Raft(
            Timer { .. } | Votes { .. } | Progress { .. } | Applied { .. } | Committed { index: 0 },
        ) => false,
        What::Raft(State { why, .. }) => !["boot", "watched"].contains(&why.as_str()),
        What::Disk(_) | What::Opened { .. } => false,
        What::Volume(VolumeEvent::Pool { .. } | VolumeEvent::Connection { up: true, .. }) => false,
        // What the course itself does is no part of what happened.
        What::Command { by, .. } => by != "check",
        What::Container(Room(_)) => false,
        What::Link(link) => matches!(link, Link::Rule { .. }),
        What::Process(Process::Started { role, .. }) => !role.is_empty(),
        What::Process(Process::Recipe(_)) => false,
        _ => true,
    }
}

/// Whether it decides something: who leads and who cannot, what stays and what does not, which copy is whole again.
pub fn decides(world: &World, event: &Event) -> bool {
    use crate::raft::RaftEvent::{Committed, Refused, State, Truncated, Vote};
    use crate::volume::VolumeEvent::{Healed, SplitBrain};
    let turns = |era: &Era| {
        era.leader == event.who && (era.from == event.at || era.until == Some(event.at))
    };
    match &event.what {
        What::Raft(State { .. }) | What::Process(Process::Ended { .. })
            if world.raft.eras.iter().any(turns) =>
        {
            true
        }
        // Who stood for election, and hears that another has won.
        What::Raft(State { role: Role::Follower, voted_for, why, .. }) => {
            why == "found_leader" && voted_for.as_ref() == Some(&event.who)
        }
        // The no-op of a new term commits what older ones left, if nobody knows that yet.
        What::Raft(Committed { index }) => world.raft.nodes.get(&event.who).is_some_and(|node| {
            let is_new = |entry: &EntryView| {
                let knows = |(name, other): (&Name, &Node)| {
                    *name != event.who && other.settled >= entry.index
                };
                entry.index == *index || !world.raft.nodes.iter().any(knows)
            };
            node.role == Role::Leader && written(node, *index).is_some_and(is_new)
        }),
        What::Raft(Vote { granted: false, .. } | Refused { .. } | Truncated { .. })
        | What::Volume(Healed { .. } | SplitBrain { .. }) => true,
        What::Union(happened) => matches!(happened, CopiedUp { .. } | WhiteoutMade { .. }),
        What::Process(Process::Ended { .. }) => {
            world.processes.get(&event.who).is_some_and(|one| one.role == "brick")
        }
        _ => false,
    }
}

/// The last entry up to an index that somebody wrote.
pub fn written(node: &Node, index: Index) -> Option<&EntryView> {
    node.log.iter().rfind(|entry| entry.index <= index && entry.text != "no-op")
}

fn lines(scene: &Scene<'_>, width: usize, height: usize) -> Vec<Line<'static>> {
    // How the stage was set is nobody's story.
    let set = if scene.past { 0 } else { scene.begun().0 };
    let mut story: Vec<&Event> =
        scene.world.recent.iter().filter(|e| e.seq > set && is_story(e)).collect();
    story.sort_by_key(|event| event.began());
    if story.is_empty() {
        return wrap(&Line::from(scene.span(Paint::Dim, scene.tr("events-empty"))), width);
    }
    let shown = &story[story.len().saturating_sub(height)..];
    let names = names(shown.iter().copied(), width);
    let mut lines: Vec<Vec<Line<'static>>> = match width >= WIDE {
        true => shown.iter().map(|event| vec![line(scene, event, names, width)]).collect(),
        false => shown.iter().map(|event| wrap(&short_line(scene, event), width)).collect(),
    };
    for line in lines.last_mut().into_iter().flatten().filter(|_| scene.past) {
        *line = std::mem::take(line).patch_style(scene.on(Paint::Bright, Paint::Raised));
    }
    let rows = lines.iter().map(Vec::len).sum::<usize>();
    lines.into_iter().flatten().skip(rows.saturating_sub(height)).collect()
}

/// One event where there is no room for columns: it is broken, not cut.
fn short_line(scene: &Scene<'_>, event: &Event) -> Line<'static> {
    let (paint, text) = describe(&scene.ui.texts, event);
    let seconds = event.began().saturating_sub(scene.world.began) / 1_000_000;
    let who = short(&event.who).split('/').next().unwrap_or_default();
    Line::from(vec![
        scene.span(Paint::Dim, format!("{}:{:02} ", seconds / 60, seconds % 60)),
        scene.span(Paint::Bright, if who.is_empty() { String::new() } else { format!("{who} ") }),
        scene.span(paint, text),
    ])
}

/// Columns for the names of who reported these events.
pub(crate) fn names<'a>(events: impl Iterator<Item = &'a Event>, width: usize) -> usize {
    events.map(|e| columns(short(&e.who))).max().unwrap_or(0).clamp(6, (width / 4).clamp(6, 32))
}

/// A reporter's name, without what its events tell anyway; none where it is the world itself, or a person.
fn short(who: &str) -> &str {
    let who = who.trim_end_matches("/glusterd");
    if matches!(who, "keeper" | "shell") {
        ""
    } else {
        who.strip_prefix("container:").unwrap_or(who)
    }
}

/// One event: when (as the world's clock shows it), who (in so many columns), what.
pub(crate) fn line(scene: &Scene<'_>, event: &Event, names: usize, width: usize) -> Line<'static> {
    let (paint, text) = describe(&scene.ui.texts, event);
    let ms = event.began().saturating_sub(scene.world.began) / 1000;
    let when = format!("{:>3}:{:02}.{:03}", ms / 60_000, ms / 1000 % 60, ms % 1000);
    let who = left(short(&event.who), names);
    let room = width.saturating_sub(13 + names);
    Line::from(vec![
        scene.span(Paint::Dim, format!("{when}  ")),
        scene.span(Paint::Bright, format!("{who} ")),
        scene.span(paint, clip(&text, room)),
    ])
}

/// Whether somebody said no.
pub fn refuses(event: &Event) -> bool {
    use crate::raft::RaftEvent::{Refused, Vote};
    match &event.what {
        What::Raft(Refused { .. } | Vote { granted: false, .. })
        | What::Command { refused: Some(_), .. } => true,
        What::Typed { status, .. } => *status != 0,
        _ => false,
    }
}

/// What an event stops or lets go on (a process, the way from one to another, the clock), and whether it stops it. A way that is
/// slow or loses messages stops some.
fn stops(event: &Event) -> Option<([&str; 2], bool)> {
    match &event.what {
        What::Process(Process::Recipe(_)) => None,
        What::Process(process) => {
            Some(([&event.who, ""], matches!(process, Process::Ended { .. } | Process::Paused)))
        }
        What::Link(Link::Rule { from, to, rule }) => Some(([from, to], !rule.is_clear())),
        What::Clock { frozen, .. } => Some((["", ""], *frozen)),
        _ => None,
    }
}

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
    let (step, _) = scene.begun();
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
    let done: Vec<_> = if scene.world.raft.nodes.is_empty() {
        before(scene, event)
            .filter(|other| (other.seq > step) == (event.seq > step))
            .filter(acts)
            .collect()
    } else {
        broken(scene, event).into_iter().map(|one| command(scene, one).unwrap_or(one)).collect()
    };
    done.into_iter().map(|one| (one.seq, one)).collect::<BTreeMap<_, _>>().into_values().collect()
}

/// What one asks about who asks why: a refusal until something else was decided, else what happened last and has a cause; of the
/// nodes, which hear heartbeats all the time, only what was decided, and who stands for election. If a node is `chosen`, of that one.
pub fn matter<'a>(world: &'a World, chosen: Option<&Name>) -> Option<&'a Event> {
    let about = |event: &&Event| is_story(event) && chosen.is_none_or(|name| event.who == *name);
    let story = || world.recent.iter().rev().take_while(|event| !event.what.renews()).filter(about);
    // Who stopped or cut off a node since asks about that.
    let breaks = |event: &Event| {
        stops(event).is_some_and(|([who, _], _)| world.raft.nodes.contains_key(who))
    };
    let fresh = |event: &&Event| {
        event.at + FRESH > world.at && (refuses(event) || !decides(world, event) && !breaks(event))
    };
    let refusal = story().take_while(fresh).find(|event| refuses(event));
    let causes =
        |id: &EventId| world.recent.iter().rev().any(|other| other.id == *id && is_story(other));
    let is_big = |event: &&Event| match &event.what {
        _ if decides(world, event) => true,
        What::Raft(happened) => matches!(happened, RaftEvent::State { role: Role::Candidate, .. }),
        _ => event.cause.as_ref().is_some_and(causes),
    };
    refusal.or_else(|| story().find(is_big)).or_else(|| story().next())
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
    let Some(mut then) = scene.ui.past.at(first.seq) else { return Vec::new() };
    let (mut acts, mut lacks) = (Vec::new(), false);
    let since = scene.ui.past.events().filter(|event| event.seq > first.seq && event.seq <= until);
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
    scene.world.recent.iter().rev().chain(scene.ui.past.events().rev())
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
