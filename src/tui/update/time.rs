//! Navigates the history by message, event or key moment, and plays it back.

use crossterm::event::KeyCode;

use crate::diagram::{events, safety};
use crate::raft::RaftEvent;
use crate::tui::history::{Play, Then, is_message};
use crate::tui::panes::events::is_story;
use crate::tui::screen_state::Ui;
use crate::tui::theme::Paint;
use crate::world::{Event, What, World};

/// How long before a key moment its replay starts, in microseconds. `SLOWER` is the speed of the
/// replay as a power of two.
const BEFORE: u64 = 1_200_000;
const SLOWER: i32 = -2;
/// How long slow motion continues after a key moment, in microseconds. The time is doubled in
/// presentation mode, because the audience cannot rewind.
const LINGERS: u64 = 500_000;

/// Starts playback from the displayed moment, or pauses it if it was playing.
pub fn toggle_playback(ui: &mut Ui, world: &World, plays: bool) {
    ui.lent = true;
    let from = ui.moment.as_ref().filter(|_| !plays).map(|moment| moment.now);
    ui.plays =
        from.map(|from| Play { since: ui.now, from, until: world.at, pace: 0, then: Then::IsNow });
}

/// Moves through the history: Left and Right by message, Up and Down by event, PgUp and PgDn by key
/// moment. Moving past the end returns to the present.
pub fn go(ui: &mut Ui, world: &World, key: KeyCode) {
    ui.notice = None;
    let from = ui.moment.as_ref().map(|moment| moment.seq);
    ui.decision = None;
    // Storage has no visible messages, so move by event.
    let one = if world.raft.nodes.is_empty() { is_story } else { is_message };
    let forward = matches!(key, KeyCode::Right | KeyCode::Down | KeyCode::PageDown);
    let moment = match key {
        KeyCode::PageUp | KeyCode::PageDown => {
            ui.past.turn(from, forward).and_then(|turn| ui.past.at(turn.seq))
        }
        KeyCode::Home => ui.past.first(),
        KeyCode::Left | KeyCode::Right => ui.past.step(from, one, forward),
        _ => {
            let mut moment = ui.past.step(from, is_story, forward);
            // Skip events that do not change the diagram.
            let here = ui.moment.as_ref().map_or(world, |moment| &moment.world);
            while let Some(same) = moment.as_ref().filter(|moment| moment.world.looks_like(here)) {
                moment = ui.past.step(Some(same.seq), is_story, forward);
            }
            moment
        }
    };
    if moment.is_none() && !forward {
        let text = ui.tr("decisive-none");
        ui.tell(Paint::Bright, text);
    }
    ui.moment = moment.or_else(|| ui.moment.take().filter(|_| !forward));
    // A presentation remote has no Esc, so leave the prefix mode automatically.
    ui.lent = ui.hall.is_none() || ui.moment.is_some();
}

/// Replays the last key moment in slow motion. The replay begins shortly before that moment, but
/// never before the nodes started.
pub fn decisive(ui: &mut Ui) {
    ui.lent = ui.moment.is_some();
    let here = ui.moment.as_ref().map(|moment| ui.decision.unwrap_or(moment.seq) + 1);
    let Some(turn) = ui.past.turn(here, false) else {
        let text = ui.tr("decisive-none");
        return ui.tell(Paint::Dim, text);
    };
    let booted = |event: &&Event| {
        event.seq < turn.seq && matches!(event.what, What::Raft(RaftEvent::Booted { .. }))
    };
    let begun = ui.past.events().rev().find(booted).map_or(0, |event| event.at);
    let from = turn.at.saturating_sub(BEFORE).max(begun);
    ui.decision = Some(turn.seq);
    ui.plays = Some(Play { since: ui.now, from, until: turn.at, pace: SLOWER, then: Then::Stands });
    ui.moment = ui.past.when(from).or_else(|| ui.past.first());
    ui.lent = true;
}

/// Rewinds to the latest violation of a safety property. If a violation is already displayed, goes
/// to the violation before it.
pub fn violation(ui: &mut Ui) {
    let violations: Vec<&Event> =
        ui.past.events().filter(|event| events::violation(event).is_some()).collect();
    let shown = ui.moment.as_ref().map(|moment| moment.seq);
    let earlier = violations.iter().position(|event| Some(event.seq) == shown);
    let event = violations[..earlier.filter(|at| *at > 0).unwrap_or(violations.len())].last();
    let found = event.and_then(|event| Some((event.seq, events::violation(event)?)));
    let Some((seq, text)) = found.map(|(seq, found)| (seq, safety::violation(&ui.texts, found)))
    else {
        ui.lent = ui.moment.is_some();
        let text = ui.tr("violation-none");
        return ui.tell(Paint::Bright, text);
    };
    (ui.moment, ui.decision, ui.lent) = (ui.past.at(seq), Some(seq), true);
    // The caption of a narrow screen cannot hold the whole sentence.
    ui.notice = None;
    if ui.is_narrow() {
        ui.tell(Paint::Bad, text);
    }
}

/// Slows the diagram down at a key moment and lets it catch up afterwards. The world and the shell
/// continue at their normal speed.
pub fn linger(ui: &mut Ui, world: &World, from: u64) {
    let lesson =
        ui.lesson.as_ref().filter(|lesson| lesson.phase.is_open() && lesson.step().lingers);
    if lesson.is_some() && !world.is_fast() && !world.frozen && !ui.lent && ui.plays.is_none() {
        let until = from + if ui.hall.is_some() { 2 * LINGERS } else { LINGERS };
        ui.plays = Some(Play { since: ui.now, from, until, pace: SLOWER, then: Then::CatchesUp });
    }
}

/// Advances the playback to the current time.
pub fn play(ui: &mut Ui) {
    let Some(play) = ui.plays.clone() else { return };
    let (now, until) = (play.now(ui.now), play.until.min(ui.now));
    ui.moment = ui.past.when(now.min(until)).or_else(|| ui.moment.take());
    if now < until {
        return;
    }
    ui.plays = None;
    match play.then {
        Then::Stands => {
            ui.moment = ui.decision.and_then(|seq| ui.past.at(seq)).or_else(|| ui.moment.take())
        }
        Then::CatchesUp if ui.now < now + 8 * LINGERS => {
            ui.plays = Some(Play {
                since: ui.now,
                from: now,
                until: u64::MAX,
                pace: 1,
                then: Then::IsNow,
            });
        }
        Then::CatchesUp | Then::IsNow => (ui.moment, ui.lent) = (None, false),
    }
}
