//! Handles the key that is pressed after Esc. That key performs one action, and then typing goes to
//! the shell again.
//!
//! A digit selects a node and keeps the Esc prefix active. An action that costs points, writes a
//! file or discards work must be confirmed with Enter, so that a word meant for the shell cannot
//! trigger the action.

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use fluent_bundle::FluentValue;

use crate::tui::action::{Effect, Verb, Wish};
use crate::tui::demo::{CLEAR, Hall};
use crate::tui::history::is_message;
use crate::tui::keys::{self, Where};
use crate::tui::panes::events::{self, is_story};
use crate::tui::screen_state::{Page, PaneId, Ui, Whole, digits};
use crate::tui::theme::Paint;
use crate::world::command::Links;
use crate::world::{Command, Name, World};

use super::{is_preparing, time};

/// The verbs that need confirmation.
const NEED_CONFIRMATION: [Verb; 5] =
    [Verb::Hint, Verb::Share, Verb::Undo, Verb::Reset, Verb::Solve];

/// The verbs that do not change the world, and so are available while an earlier moment is
/// displayed.
pub const VIEW_ONLY: [Verb; 9] = [
    Verb::Why,
    Verb::Share,
    Verb::Help,
    Verb::Zoom,
    Verb::Turn,
    Verb::Hall,
    Verb::Language,
    Verb::Theme,
    Verb::Redraw,
];

/// Handles a key after Esc. The Alt modifier is ignored, because a terminal reports Esc quickly
/// followed by a key as Alt plus that key. Under tmux, this applies to any key within half a second
/// of Esc.
pub fn key(ui: &mut Ui, world: &World, key: KeyEvent) -> Vec<Effect> {
    let key = KeyEvent { modifiers: key.modifiers - KeyModifiers::ALT, ..key };
    let escaped = std::mem::replace(&mut ui.escaped, key.code == KeyCode::Esc);
    let (plays, again) = (ui.plays.take(), ui.again.take());
    ui.lent = ui.escaped && !escaped && ui.moment.is_none() && again.is_none();
    if ui.lent {
        return vec![];
    }
    let sure = again.filter(|_| key.code == KeyCode::Enter).map(|(verb, ..)| verb);
    let Some(verb) = sure.or_else(|| find(ui, key)) else {
        ui.left = ui.moment.take();
        return vec![];
    };
    match verb {
        _ if sure.is_none() && NEED_CONFIRMATION.contains(&verb) => ask_to_confirm(ui, verb, &[]),
        // Without nodes to select, a digit answers the question, except in presentation mode.
        Verb::Node if world.raft.nodes.is_empty() && ui.hall.is_some() => {}
        Verb::Node if world.raft.nodes.is_empty() => {
            return answer(ui, key).map(Effect::Lesson).into_iter().collect();
        }
        Verb::Node => choose(ui, world, key),
        Verb::Time => time::go(ui, world, key.code),
        Verb::Violation => time::violation(ui),
        Verb::Decisive => time::decisive(ui),
        Verb::Freeze if ui.moment.is_some() => time::toggle_playback(ui, world, plays.is_some()),
        _ if ui.moment.is_some() && VIEW_ONLY.contains(&verb) => return act_in_past(ui, verb),
        _ => return act_in_present(ui, world, verb, sure.is_some()),
    }
    vec![]
}

/// Returns the verb that `key` stands for after Esc, if that verb is available.
pub fn find(ui: &Ui, key: KeyEvent) -> Option<Verb> {
    keys::find(Where::Menu, key).filter(|verb| ui.supports(*verb))
}

/// Performs a verb without leaving the displayed moment.
fn act_in_past(ui: &mut Ui, verb: Verb) -> Vec<Effect> {
    let Some(moment) = ui.moment.take() else { return vec![] };
    let mut effects = vec![];
    if verb == Verb::Why {
        let last =
            || moment.world.recent.iter().filter(|event| is_message(event) || is_story(event));
        let here = ui.past.decided(&moment).or_else(|| last().max_by_key(|event| event.seq));
        here.map(|event| event.seq).into_iter().for_each(|seq| open(ui, Page::Why(seq)));
    } else {
        effects = act(ui, &moment.world, verb);
    }
    (ui.moment, ui.lent) = (Some(moment), true);
    effects
}

/// Performs a verb in the present. The `sure` argument is true if the user has confirmed the verb.
fn act_in_present(ui: &mut Ui, world: &World, verb: Verb, sure: bool) -> Vec<Effect> {
    ui.moment = None;
    match verb {
        Verb::Undo => vec![Effect::Lesson(Wish::Undo)],
        Verb::Reset => vec![Effect::Lesson(Wish::Reset)],
        Verb::Solve => {
            let begun = ui.shell.prompt().filter(|line| !line.is_empty());
            let clear = begun.map(|_| Effect::Type(ui.shell.takes(CLEAR)));
            clear.into_iter().chain([Effect::Lesson(Wish::Solve)]).collect()
        }
        Verb::Back => vec![Effect::Leave { sure }],
        _ => act(ui, world, verb),
    }
}

/// Shows the cost of a verb and waits for Enter.
pub fn ask_to_confirm(ui: &mut Ui, verb: Verb, args: &[(&str, FluentValue<'_>)]) {
    ui.lent = true;
    let id = match verb {
        Verb::Reset if ui.playground.is_some() => "playground-confirm-reset".into(),
        _ => format!("again-{}", verb.name()),
    };
    ui.again = Some((verb, ui.texts.with(&id, args), ui.now));
}

fn choose(ui: &mut Ui, world: &World, key: KeyEvent) {
    let digit =
        if let KeyCode::Char(c) = key.code { c.to_digit(10).unwrap_or(0) as usize } else { 0 };
    ui.node = world.raft.nodes.keys().nth(digit.wrapping_sub(1)).cloned();
    ui.lent = true;
}

/// Performs a verb that discards nothing.
pub fn act(ui: &mut Ui, world: &World, verb: Verb) -> Vec<Effect> {
    match verb {
        Verb::Check if ui.checking() => return vec![Effect::Lesson(Wish::Cancel)],
        Verb::Check => {
            ui.unjudged = true;
            return vec![Effect::Lesson(Wish::Check)];
        }
        Verb::Hint => return vec![Effect::Lesson(Wish::Hint)],
        Verb::Next if ui.lesson.as_ref().is_some_and(|lesson| lesson.may_go_on(lesson.at)) => {
            return vec![Effect::Lesson(Wish::Next)];
        }
        Verb::Next if ui.hall.is_some() => return vec![Effect::Lesson(Wish::Skip)],
        Verb::Next => {
            let text = ui.tr("next-not-yet");
            ui.tell(Paint::Bright, text);
        }
        Verb::Turn => match &mut ui.playground {
            Some(playground) => playground.switch(world),
            None => ui.turned += 1,
        },
        Verb::Share => {
            // In presentation mode, share the whole lecture, because it was public. Otherwise share
            // only the last minute.
            let how_much = ui.hall.as_ref().map(|_| "--whole".to_owned());
            let words = [
                "moment".into(),
                "--world".into(),
                world.name.clone(),
                "--until".into(),
                world.seq.to_string(),
            ];
            return vec![Effect::Aside(
                "moment-written",
                words.into_iter().chain(how_much).collect(),
            )];
        }
        Verb::Hall => ui.hall = if ui.hall.is_some() { None } else { Some(Hall::default()) },
        Verb::Back => return vec![Effect::Leave { sure: false }],
        Verb::Zoom => {
            ui.scroll = 0;
            ui.whole = match ui.whole {
                Whole::None => Whole::Shell,
                Whole::Shell => Whole::Picture,
                Whole::Picture => Whole::None,
            }
        }
        Verb::Why => {
            let seen = ui.decision.filter(|_| ui.node.is_none());
            let asked = seen.or_else(|| Some(events::matter(world, ui.node.as_ref())?.seq));
            asked.into_iter().for_each(|seq| open(ui, Page::Why(seq)));
        }
        _ => {
            let command = command(ui, world, verb).filter(|_| !is_preparing(ui));
            let Some(command) = command else { return anywhere(ui, verb) };
            // Show the equivalent command, so that the user learns it.
            ui.tell(Paint::Bright, format!("lab {command}"));
            return vec![Effect::Send(command)];
        }
    }
    vec![]
}

/// Opens the help. It starts with the legend if the main diagram is the Raft cluster.
pub fn help(ui: &mut Ui) {
    open(ui, if ui.picture() == Some(PaneId::Cluster) { Page::Signs } else { Page::Keys });
}

/// Returns the answer that a digit selects.
pub fn answer(ui: &Ui, key: KeyEvent) -> Option<Wish> {
    let question = ui.question().filter(|_| ui.hears())?;
    let at = digits(&question).into_iter().position(|digit| key.code == KeyCode::Char(digit))?;
    let (choice, _) = question.choices.into_iter().nth(at)?;
    Some(Wish::Answer(question.id, choice))
}

/// Opens a page over the diagram.
pub fn open(ui: &mut Ui, page: Page) {
    (ui.page, ui.scroll) = (Some(page), 0);
}

/// Performs the verbs that are available both in the list of labs and in a lab.
pub fn anywhere(ui: &mut Ui, verb: Verb) -> Vec<Effect> {
    match verb {
        Verb::Help => help(ui),
        Verb::Language => {
            ui.texts = ui.texts.next();
            return vec![Effect::Keep];
        }
        Verb::Theme => {
            ui.theme = ui.theme.next();
            let name = ui.tr(&format!("theme-{}", ui.theme.name()));
            ui.tell(Paint::Dim, name);
            return vec![Effect::Keep];
        }
        Verb::Suspend => return vec![Effect::Suspend],
        Verb::Redraw => return vec![Effect::Redraw],
        _ => {}
    }
    vec![]
}

/// Returns the command for a verb. If the verb needs a selected node and there is none, shows a
/// notice instead.
fn command(ui: &mut Ui, world: &World, verb: Verb) -> Option<Command> {
    let nodes: Vec<Name> = world.raft.nodes.keys().cloned().collect();
    let chosen = ui.node.clone().filter(|node| nodes.contains(node));
    let links = |node: &Name| {
        let others = nodes.iter().filter(|other| *other != node).cloned().collect();
        Links::Between(vec![node.clone()], others)
    };
    Some(match verb {
        Verb::Freeze if world.frozen => Command::Thaw,
        Verb::Freeze => Command::Freeze,
        Verb::Heal => Command::Heal(chosen.as_ref().map_or(Links::All, links)),
        Verb::Kill | Verb::Start | Verb::Cut => match (chosen, verb) {
            (Some(node), Verb::Kill) => Command::Kill(vec![node]),
            (Some(node), Verb::Start) => Command::Start(vec![node]),
            (Some(node), _) => Command::Cut(links(&node)),
            (None, _) => {
                let text = ui.tr(if nodes.is_empty() { "choose-none" } else { "choose-first" });
                ui.tell(Paint::Bright, text);
                ui.lent = !nodes.is_empty();
                return None;
            }
        },
        _ => return None,
    })
}
