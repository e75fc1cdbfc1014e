//! Keys while one types: the shell's, but for a handful. Tab, digits and `?` are the screen's at an empty prompt alone; and
//! of a program that has the whole screen every key is its own but Ctrl-].

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};

use crate::tui::action::{Effect, Verb};
use crate::tui::keys::{self, Where};
use crate::tui::overlay;
use crate::tui::panes::guide;
use crate::tui::screen_state::{Matter, Offer, Page, Ui, Whole};
use crate::world::World;

use super::menu::{self, answer, help, open};
use super::{demo, is_set};

/// A key in a lab.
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
                comes_back(ui, false);
                return vec![Effect::Type(ui.shell.takes(&line))];
            }
            Some(Offer::Do(verb)) => return menu::act(ui, world, verb),
            // Not the shell's either: it would list every command there is.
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

/// Whether a key of the table is the screen's at this moment.
fn is_ours(ui: &Ui, verb: Verb, key: KeyEvent) -> bool {
    match verb {
        Verb::Lend => key.code != KeyCode::Esc || !ui.shell.is_whole_screen(),
        _ if ui.shell.is_whole_screen() => false,
        // No command begins with a digit: one too many is nobody's.
        Verb::Take | Verb::Answer | Verb::Help => ui.shell.begins(ui.now),
        _ => true,
    }
}

/// A key for the shell. Where it was not to be seen it comes back; one that has ended begins anew with Enter.
pub fn typed(ui: &mut Ui, key: KeyEvent) -> Vec<Effect> {
    let runs = key.code == KeyCode::Enter && ui.shell.prompt().is_some();
    if is_set(ui) && (runs || !ui.waits.is_empty()) {
        ui.waits.push(key);
        return vec![];
    }
    ui.waits.clear();
    comes_back(ui, key.code == KeyCode::Enter);
    if ui.shell.ended() {
        if key.code == KeyCode::Enter {
            ui.shell.reset();
        }
        return vec![];
    }
    let bytes = ui.shell.typed(key, ui.now);
    if bytes.is_empty() { vec![] } else { vec![Effect::Type(bytes)] }
}

/// The shell is to be seen while one types, and the picture when a line `runs`. Who types has read the word on the last answer, and what
/// became of the step meanwhile; and what was told of the line before is not about this one.
fn comes_back(ui: &mut Ui, runs: bool) {
    ui.notice.take_if(|_| runs);
    ui.matter.take_if(|matter| matches!(matter, Matter::Answer(_) | Matter::Returned));
    if ui.whole == Whole::Picture {
        ui.whole = Whole::None;
    }
    ui.page.take_if(|page| runs || matches!(page, Page::Signs | Page::Keys));
}

/// Pasted text goes where typed text would.
pub fn paste(ui: &mut Ui, text: &str) -> Vec<Effect> {
    if ui.lent || ui.is_shown() || ui.shell.ended() || ui.shell.screen().is_none() {
        return vec![];
    }
    comes_back(ui, false);
    vec![Effect::Type(ui.shell.pasted(text))]
}

/// A key for a page where there is no shell: it is turned, or closed.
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

/// Scrolls what there is to read: a page, else the guide. Where the guide is only what
/// to do now, the whole of it is laid over the picture until one has read it.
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
        // Who has read it is back; a presenter's remote has no Esc.
        let in_hall = ui.hall.is_some();
        ui.page.take_if(|page| in_hall || !down && *page == Page::Guide);
    }
}
