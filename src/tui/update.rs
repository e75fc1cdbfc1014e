//! Applies an action to the state of the screen and returns its effects, without I/O or a clock.
//!
//! In a lab, keys go to the shell (`typing`) unless the prefix key Esc is active (`menu`).

mod demo;
mod menu;
mod time;
mod typing;

use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent};

use crate::lab::progress::State;
use crate::lab::session::{Outcome, Phase, QuestionLine};
use crate::lab::{Lang, View};
use crate::world::{What, World};

pub use menu::VIEW_ONLY;

use super::action::{Action, Effect, Verb};
use super::keys::{self, Where};
use super::playground::{self, Playground};
use super::screen_state::{Matter, Place, Ui, Whole};

use super::theme::Paint;

/// The maximum time between two letters of one word, in microseconds.
const WORD: u64 = 1_000_000;

/// Applies one action and returns its effects. Any event in the action is already applied to
/// `world`.
pub fn update(ui: &mut Ui, world: &World, action: Action) -> Vec<Effect> {
    let mut effects = vec![];
    // Events and clock ticks are frequent, so skip the layout for them.
    let moves = match &action {
        // These events can show or hide the banner, which takes its rows from the shell.
        Action::Event(event) => matches!(event.what, What::Safety(_)) || event.what.renews(),
        action => !matches!(action, Action::Time(_)),
    };
    match action {
        Action::Key(key) => effects = self::key(ui, world, key),
        Action::Paste(text) => effects = typing::paste(ui, &text),
        Action::Resize(width, height) => ui.size = (width, height),
        Action::Time(now) => {
            ui.now = ui.now.max(now);
            ui.notice.take_if(|n| n.until <= now);
            effects.extend(demo::letter(ui));
            time::play(ui);
        }
        Action::Event(event) => {
            ui.pulse.see(&event);
            if let Some(playground) = &mut ui.playground {
                playground.follow(world, &event);
            }
            let at = event.at;
            if ui.past.see(world, event, is_preparing(ui)) {
                time::linger(ui, world, at);
            }
        }
        Action::Snapshot => {
            ui.pulse.begin(world);
            ui.past.begin(world);
        }
        Action::NoCards(why) => ui.no_cards = why,
        Action::Cards(cards) => {
            // Initially select the last lab in progress, or else the last finished one.
            let begun =
                cards.iter().rposition(|card| card.done > 0 && card.done < card.lab.steps.len());
            let begun = begun.or_else(|| cards.iter().rposition(|card| card.done > 0));
            let at = begun.filter(|_| ui.cards.is_empty()).unwrap_or(ui.card);
            ui.card = at.min(cards.len());
            ui.cards = cards;
        }
        Action::Lesson(lesson) => {
            ui.unjudged = lesson.doubt.is_some();
            let old = ui.lesson.clone();
            self::lesson(ui, world, lesson);
            ui.reads = ui.question().map(|question| question.id);
            effects.extend(demo::lesson(ui, world, old.as_deref()));
            if ui.lesson.as_ref().is_some_and(|lesson| lesson.phase.is_open()) {
                let keys = std::mem::take(&mut ui.waits).into_iter();
                effects
                    .extend(keys.flat_map(|key| typing::key(ui, world, key)).collect::<Vec<_>>());
            }
        }
        Action::Opened => {
            if let Place::Opening(lab) = &ui.place {
                ui.playground = (lab == playground::ID).then(|| Playground::new(world));
                // Clear any notice left over from the list.
                (ui.place, ui.notice) = (Place::Lab(lab.clone()), None);
            }
        }
        Action::Closed(why) => closed(ui, &why),
        Action::Replied(Ok(text)) => ui.tell(Paint::Good, text.lines().next().unwrap_or_default()),
        Action::Replied(Err(why)) => ui.tell(Paint::Bad, why),
        Action::Shell(bytes) => {
            let (answer, typed) = ui.shell.process(&bytes, ui.now, &ui.texts);
            effects.extend((!answer.is_empty()).then_some(Effect::Type(answer)));
            if !typed.is_empty() {
                ui.unjudged = true;
                demo::entered(ui);
                // The start of gluster's output matters most, and an audience cannot scroll.
                if ui.hall.is_some() && world.raft.nodes.is_empty() {
                    ui.shell.scroll(isize::try_from(ui.shell.gone()).unwrap_or(0));
                }
            }
            effects.extend(typed.into_iter().map(Effect::Report));
        }
        Action::ShellEnded => ui.shell.end(),
        Action::Busy(what) => menu::ask_to_confirm(ui, Verb::Back, &[("what", what.into())]),
    }
    // A node stays selected for only one action.
    ui.node.take_if(|_| !ui.lent);
    effects.extend(moves.then(|| fit_shell(ui, world)).flatten());
    effects
}

/// Returns whether a step is being prepared. The user may not change the world until the
/// preparation is done.
fn is_preparing(ui: &Ui) -> bool {
    ui.lesson.as_ref().is_some_and(|lesson| lesson.phase == Phase::Preparing) && !ui.passed()
}

/// Resizes the shell to fit its pane. This also starts the shell when its pane first appears.
fn fit_shell(ui: &mut Ui, world: &World) -> Option<Effect> {
    if !matches!(ui.place, Place::Lab(_)) || ui.shell.ended() {
        return None;
    }
    let area = ui.layout(world).shell;
    ui.shell.fit(area.width, area.height).then_some(Effect::Shell(area.width, area.height))
}

fn key(ui: &mut Ui, world: &World, mut key: KeyEvent) -> Vec<Effect> {
    // A Chinese input method produces full-width digits and question marks. No command starts with
    // such a character, so treat these characters as their ASCII forms.
    if let KeyCode::Char(c @ '！'..='～') = key.code
        && (ui.lent || ui.shell.begins(ui.now) || ui.place == Place::List)
    {
        key.code = KeyCode::Char(char::from_u32(c as u32 - 0xfee0).unwrap_or(c));
    }
    if demo::toggle_blank(ui, key) {
        return vec![];
    }
    let is_letter = matches!(key.code, KeyCode::Char('a'..='z')) && key.modifiers.is_empty();
    let begins = ui.lent && is_letter && !ui.shell.is_whole_screen();
    if begins && (ui.again.is_some() || menu::find(ui, key).is_none()) {
        // The user is typing a word for the shell, so send the word's first letter to the shell
        // too. If the user paused, they have read the confirmation prompt and are starting a new
        // word.
        (ui.lent, ui.page) = (false, None);
        let word = ui.again.take().filter(|(_, _, asked)| ui.now < asked + WORD);
        let first = word.map_or_else(String::new, |(verb, ..)| keys::key_of(Where::Menu, verb));
        let first = first.chars().map(|c| KeyEvent::from(KeyCode::Char(c)));
        return first.chain([key]).flat_map(|key| self::key(ui, world, key)).collect();
    }
    let left = ui.left.take().filter(|_| key.code == KeyCode::Char('y') && ui.shell.begins(ui.now));
    if left.is_some() {
        // If the user presses `y` right after returning to the present, explain the moment that was
        // displayed before.
        (ui.moment, ui.lent) = (left, true);
    }
    if !ui.lent {
        // Any key returns to the present. Remember the displayed key moment, in case the user opens
        // the "why" page next.
        ui.decision =
            ui.moment.take().and_then(|moment| ui.past.decided(&moment).map(|event| event.seq));
        ui.plays = None;
    }
    match ui.place {
        Place::Lab(_) if ui.lent && ui.page.is_none() => menu::key(ui, world, key),
        Place::Lab(_) if !ui.lent => typing::key(ui, world, key),
        _ if ui.page.is_some() => {
            typing::turn_page(ui, world, key);
            vec![]
        }
        _ => keys::find(Where::List, key).map_or_else(Vec::new, |verb| in_list(ui, verb)),
    }
}

/// Handles a key in the list of labs, or while a lab is opening.
fn in_list(ui: &mut Ui, verb: Verb) -> Vec<Effect> {
    let last = ui.cards.len();
    match verb {
        Verb::Back if ui.place == Place::List => return vec![Effect::Quit],
        Verb::Back => return vec![Effect::Leave { sure: true }],
        Verb::Report => {
            let text = ui.tr("report-writes");
            ui.tell(Paint::Dim, text);
            return vec![Effect::Aside("report-written", vec!["report".into()])];
        }
        Verb::Tell => {
            let lab = ui
                .cards
                .get(ui.card)
                .filter(|card| !card.lab.explain.is_empty())
                .map(|card| card.lab.id.clone());
            if lab.is_none() {
                let text = ui.tr("tell-nothing");
                ui.tell(Paint::Dim, text);
            }
            return lab.map(Effect::Tell).into_iter().collect();
        }
        Verb::Up if ui.place == Place::List => ui.card = ui.card.saturating_sub(1),
        Verb::Down if ui.place == Place::List => ui.card = (ui.card + 1).min(last),
        Verb::Open if ui.place == Place::List => {
            let id = ui.cards.get(ui.card).map(|card| card.lab.id.clone());
            let id = id.or_else(|| ui.lists_playground().then(|| playground::ID.to_owned()));
            ui.place = id.clone().map_or(Place::List, Place::Opening);
            return id.map(Effect::Open).into_iter().collect();
        }
        _ => return menu::anywhere(ui, verb),
    }
    vec![]
}

/// Returns to the list of labs and clears all state of the lab. Shows the message in `why` unless
/// it is empty.
fn closed(ui: &mut Ui, why: &str) {
    if ui.place == Place::List {
        return;
    }
    ui.place = Place::List;
    (ui.lesson, ui.playground, ui.page, ui.again) = (None, None, None, None);
    (ui.lent, ui.turned, ui.whole, ui.guide_scroll) = (false, 0, Whole::None, 0);
    (ui.pulse, ui.past, ui.moment, ui.plays, ui.waits) = Default::default();
    ui.shell.reset();
    if !why.is_empty() {
        ui.tell(Paint::Bad, why);
    }
}

/// Applies a new view of the lab. Scrolls to the top for a new step or a debrief, and reports the
/// result of a check.
fn lesson(ui: &mut Ui, world: &World, new: Arc<View>) {
    let lang = ui.texts.lang();
    let Some(old) = ui.lesson.replace(Arc::clone(&new)) else {
        ui.matter = new.returned(lang).map(|_| Matter::Returned);
        return;
    };
    let is_other =
        (old.at, &old.lab.id, old.record.attempt) != (new.at, &new.lab.id, new.record.attempt);
    if old.record.attempt != new.record.attempt {
        ui.past.begin(world);
    } else if is_other || new.phase == Phase::Preparing && old.phase != Phase::Preparing {
        ui.past.step_begins(world, !is_other);
    }
    if is_other || old.phase != new.phase && new.phase == Phase::Passed {
        (ui.guide_scroll, ui.scroll, ui.turned, ui.matter, ui.node) = (0, 0, 0, None, None);
    }
    if is_other {
        ui.notice = None;
        return;
    }
    let news = if attempts(&new) > attempts(&old) {
        let passed = new.phase == Phase::Passed;
        let (paint, id) = match new.state(new.at) {
            _ if !passed => {
                (Paint::Bad, if new.has_reason() { "check-failed" } else { "offer-answer" })
            }
            State::Shown => (Paint::Text, "check-shown"),
            _ => (Paint::Good, "check-passed"),
        };
        if ui.hall.is_none() {
            // Stop zooming, so that the guide, which shows the reason, is visible.
            ui.whole = Whole::None;
            let text = ui.tr(id);
            ui.tell(paint, text);
        }
        (!passed).then_some(Matter::Reason)
    } else if old.returned(lang).is_none() && new.returned(lang).is_some() {
        // Check this first: restored answers would otherwise look like new ones.
        Some(Matter::Returned)
    } else if new.mistake(lang).is_some_and(|said| old.mistake(lang) != Some(said)) {
        Some(Matter::Reason)
    } else if new.hints(lang).len() > old.hints(lang).len() {
        Some(Matter::Hint)
    } else if let Some(id) = answered(&old, &new, lang) {
        Some(Matter::Answer(id))
    } else {
        if typed(&new) != typed(&old)
            && !matches!(ui.matter, Some(Matter::Answer(_) | Matter::Returned))
        {
            ui.matter = new.mistake(lang).map(|_| Matter::Reason);
        }
        return;
    };
    (ui.matter, ui.guide_scroll) = (news, 0);
}

/// Returns the id of the question that was just answered. If there is none, returns the id of a
/// question whose answer was just confirmed.
fn answered(old: &View, new: &View, lang: Lang) -> Option<String> {
    let old = said(old, lang);
    let is_old = |(id, chosen, _): &(String, String, bool)| {
        old.iter().any(|old| (&old.0, &old.1) == (id, chosen))
    };
    said(new, lang)
        .into_iter()
        .filter(|said| !old.contains(said))
        .min_by_key(is_old)
        .map(|said| said.0)
}

/// Returns the id and the choice of each answered question, and whether the answer is confirmed.
fn said(view: &View, lang: Lang) -> Vec<(String, String, bool)> {
    let said = |q: QuestionLine| Some((q.id, q.chosen?, matches!(q.outcome, Outcome::AsSaid(_))));
    view.questions(lang).into_iter().filter_map(said).collect()
}

/// Returns how many times the step has been checked. Comparing phases is not enough, because a
/// whole check can run between two views.
fn attempts(view: &View) -> u32 {
    view.record.steps.get(&view.step().id).map_or(0, |record| record.attempts)
}

/// Returns how many of the step's commands the user has run.
fn typed(view: &View) -> usize {
    view.record.steps.get(&view.step().id).map_or(0, |record| record.typed.len())
}
