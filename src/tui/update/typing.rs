//! Handles the keys that are pressed without the Esc prefix. Most of them go to the shell. Tab,
//! digits and `?` are intercepted only at an empty prompt, and a full-screen program gets every key
//! except Ctrl-].

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use crate::tui::action::{Effect, Verb};
use crate::tui::keys::{self, Where};
use crate::tui::overlay;
use crate::tui::panes::guide;
use crate::tui::screen_state::{Matter, Offer, Page, Ui, Whole};
use crate::world::World;

use super::menu::{self, answer, help, open};
use super::{demo, is_preparing};

/// Handles a key in a lab.
pub fn key(ui: &mut Ui, world: &World, key: KeyEvent) -> Vec<Effect> {
    if matches!(ui.page, Some(Page::Signs | Page::Keys)) && key.code == KeyCode::Tab {
        if ui.page == Some(Page::Signs) {
            open(ui, Page::Keys);
        }
        return vec![];
    }
    if key.modifiers.contains(KeyModifiers::ALT) && ui.shell.is_at_prompt() {
        return menu::key(ui, world, key);
    }
    if let Some(effects) = demo::key(ui, world, key) {
        return effects;
    }
    let verb = keys::find(Where::Typing, key).filter(|verb| is_ours(ui, *verb, key));
    match verb {
        Some(Verb::Lend) if ui.page.take().is_none() => (ui.lent, ui.escaped) = (true, true),
        Some(Verb::Lend) => {}
        Some(Verb::Help) if matches!(ui.page, Some(Page::Signs | Page::Keys)) => ui.page = None,
        Some(Verb::Help) => help(ui),
        Some(Verb::ShellUp) => ui.shell.scroll(page_of(ui.shell.size().1)),
        Some(Verb::ShellDown) => ui.shell.scroll(-page_of(ui.shell.size().1)),
        Some(verb @ (Verb::PageUp | Verb::PageDown)) => scroll(ui, world, verb == Verb::PageDown),
        Some(Verb::Take) => match ui.offer() {
            Some(Offer::Line(line)) => {
                reveal_shell(ui, false);
                return vec![Effect::Type(ui.shell.takes(&line))];
            }
            Some(Offer::Do(verb)) => return menu::act(ui, world, verb),
            // Do not pass Tab to the shell, which would list every command.
            Some(Offer::Wait(_)) | None => {}
        },
        Some(Verb::Answer) => {
            let answer = answer(ui, key);
            ui.waits = (answer.is_none() && (ui.checking() || ui.unjudged))
                .then_some(key)
                .into_iter()
                .collect();
            return answer.map(Effect::Lesson).into_iter().collect();
        }
        _ => return typed(ui, key),
    }
    vec![]
}

/// Returns whether the screen intercepts this key now.
fn is_ours(ui: &Ui, verb: Verb, key: KeyEvent) -> bool {
    match verb {
        Verb::Lend => key.code != KeyCode::Esc || !ui.shell.is_whole_screen(),
        _ if ui.shell.is_whole_screen() => false,
        // No command starts with a digit, so a digit is dropped if it does not answer a question.
        Verb::Take | Verb::Answer | Verb::Help => ui.shell.begins(ui.now),
        _ => true,
    }
}

/// Sends a key to the shell, making the shell visible. If the shell has exited, Enter restarts it.
pub fn typed(ui: &mut Ui, key: KeyEvent) -> Vec<Effect> {
    let runs = key.code == KeyCode::Enter && ui.shell.prompt().is_some();
    if is_preparing(ui) && (runs || !ui.waits.is_empty()) {
        ui.waits.push(key);
        return vec![];
    }
    ui.waits.clear();
    reveal_shell(ui, key.code == KeyCode::Enter);
    if ui.shell.ended() {
        if key.code == KeyCode::Enter {
            ui.shell.reset();
        }
        return vec![];
    }
    let bytes = ui.shell.typed(key, ui.now);
    if bytes.is_empty() { vec![] } else { vec![Effect::Type(bytes)] }
}

/// Makes the shell visible. Also dismisses the feedback on the last answer, and the notice about
/// what happened while the lab was closed.
///
/// The `runs` argument is true if a command is starting. In that case, also uncovers the diagram
/// and dismisses the notice about the previous command.
fn reveal_shell(ui: &mut Ui, runs: bool) {
    ui.notice.take_if(|_| runs);
    ui.matter.take_if(|matter| matches!(matter, Matter::Answer(_) | Matter::Returned));
    if ui.whole == Whole::Picture {
        ui.whole = Whole::None;
    }
    ui.page.take_if(|page| runs || matches!(page, Page::Signs | Page::Keys));
}

/// Sends pasted text to the shell.
pub fn paste(ui: &mut Ui, text: &str) -> Vec<Effect> {
    if ui.lent || ui.is_shown() || ui.shell.ended() || ui.shell.screen().is_none() {
        return vec![];
    }
    reveal_shell(ui, false);
    vec![Effect::Type(ui.shell.pasted(text))]
}

/// Scrolls or closes the open page when there is no shell to type into.
pub fn turn_page(ui: &mut Ui, world: &World, key: KeyEvent) {
    match key.code {
        KeyCode::PageDown | KeyCode::Down | KeyCode::Char('j' | ' ') => scroll(ui, world, true),
        KeyCode::PageUp | KeyCode::Up | KeyCode::Char('k') => scroll(ui, world, false),
        KeyCode::Tab if ui.page == Some(Page::Signs) => open(ui, Page::Keys),
        _ => ui.page = None,
    }
}

fn page_of(rows: u16) -> isize {
    isize::try_from(rows / 2).unwrap_or(0).max(1)
}

/// Scrolls the open page, or the guide if no page is open. If the full guide is not on the screen,
/// opens the guide as a page.
fn scroll(ui: &mut Ui, world: &World, down: bool) {
    let layout = ui.layout(world);
    if ui.page.is_none() && (ui.is_narrow() || layout.guide.is_empty()) {
        return if down && ui.whole == Whole::None {
            open(ui, Page::Guide)
        };
    }
    let scene = crate::tui::scene::Scene::new(world, ui);
    let (at, (height, lines)) = match ui.page {
        Some(_) => (ui.scroll, overlay::extent(&scene, &layout)),
        None => (ui.guide_scroll, guide::extent(&scene, layout.guide)),
    };
    let step = height.saturating_sub(2).max(1);
    let new = if down {
        (at + step).min((lines + 1).saturating_sub(height))
    } else {
        at.saturating_sub(step)
    };
    *if ui.page.is_some() { &mut ui.scroll } else { &mut ui.guide_scroll } = new;
    if new == at {
        // Scrolling past the end closes the page, because a presentation remote has no Esc.
        let presenting = ui.hall.is_some();
        ui.page.take_if(|page| presenting || !down && *page == Page::Guide);
    }
}
