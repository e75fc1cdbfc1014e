//! The presenter's key: one press, and the next thing that one can see. It types the step's next command, tells what came out of a
//! question, and goes on to the next step. Everything else is the shell's, so one can leave the script at any time and come back.
//! Who is shown a step sees its commands typed in the same way, without a key.

use crossterm::event::{KeyCode, KeyEvent};

use crate::lab::View;
use crate::lab::session::Phase;
use crate::tui::action::{Effect, Verb, Wish};
use crate::tui::demo::{CLEAR, HELD, Hall, Typing};
use crate::tui::keys::{self, Where};
use crate::tui::presenter::Next;
use crate::tui::screen_state::{Offer, Ui};
use crate::tui::theme::Paint;
use crate::world::World;

use super::{said, time, tried};

/// How long one can read what a command is for before it is typed, in microseconds.
const READS: u64 = 1_500_000;

/// A key in the hall, if it is the presenter's; and while a step is shown, one that would come between its lines.
pub fn key(ui: &mut Ui, world: &World, key: KeyEvent) -> Option<Vec<Effect>> {
    if ui.hall.is_none() {
        return (ui.is_shown() && keys::find(Where::Typing, key) != Some(Verb::Lend))
            .then(Vec::new);
    }
    let scrolls = matches!(keys::find(Where::Typing, key), Some(Verb::ShellUp | Verb::ShellDown));
    if scrolls || ui.shell.is_whole_screen() || ui.page.is_some() {
        return None;
    }
    if key.code == KeyCode::PageDown
        && let Some(hall) = &mut ui.hall
        && ui.now < std::mem::replace(&mut hall.pressed, ui.now) + HELD
    {
        return Some(vec![]);
    }
    if ui.shell.ended() && matches!(key.code, KeyCode::PageDown | KeyCode::Enter) {
        ui.shell.reset();
        return Some(vec![]);
    }
    let typing = ui.typing.take();
    match key.code {
        KeyCode::PageUp => {
            time::go(ui, world, key.code);
            return Some(vec![]);
        }
        // The playground has no script to advance.
        _ if ui.playground.is_some() => return None,
        // Who goes on has not said yes.
        KeyCode::PageDown => ui.again = None,
        KeyCode::Char(' ') | KeyCode::Enter if typing.is_some() || ui.shell.begins(ui.now) => {}
        _ => return None,
    }
    Some(match typing {
        Some(typing) => {
            entered(ui);
            vec![Effect::Type(ui.shell.takes(&typing.rest()))]
        }
        None => go_on(ui, world, key.code),
    })
}

/// The key of a presenter's remote that makes the screen dark, and any key that lights it again.
pub fn darkens(ui: &mut Ui, key: KeyEvent) -> bool {
    let free = ui.moment.is_some() || !ui.lent && ui.typing.is_none() && ui.shell.begins(ui.now);
    ui.hall.as_mut().is_some_and(|hall| {
        let was = std::mem::take(&mut hall.dark);
        hall.dark = !was && free && key.code == KeyCode::Char('.');
        was || hall.dark
    })
}

/// A line was entered, or has ended.
pub fn entered(ui: &mut Ui) {
    let now = ui.now;
    ui.hall.iter_mut().for_each(|hall| (hall.ended, hall.missed) = (now, false));
}

/// The next letter, if it is due; also of the next command of a step that is shown.
pub fn letter(ui: &mut Ui) -> Option<Effect> {
    let shows = ui.is_shown();
    if !shows && ui.hall.is_none() {
        // Who has seen enough finds the line empty.
        return ui.typing.take().map(|_| Effect::Type(ui.shell.takes(CLEAR)));
    }
    if shows
        && ui.typing.is_none()
        && ui.shell.begins(ui.now)
        && let Some(Offer::Line(line)) = ui.offer()
    {
        ui.typing = Some(Typing::new(line, ui.now + READS));
    }
    let letter = ui.typing.as_mut()?.letter(ui.now)?;
    if letter == '\r' {
        ui.typing = None;
        entered(ui);
    }
    Some(Effect::Type(ui.shell.takes(letter.encode_utf8(&mut [0; 4]))))
}

/// The lesson went on: a step that begins says its title, and what came out as somebody said is told; so is what a check has found out.
pub fn lesson(ui: &mut Ui, world: &World, old: Option<&View>) -> Option<Effect> {
    let (Some(new), Some(hall)) = (ui.lesson.clone(), &mut ui.hall) else { return None };
    let lang = ui.texts.lang();
    let begun = |view: &View| {
        (view.at, view.record.steps.get(&view.step().id).and_then(|record| record.begun))
    };
    let again = hall.again && old.is_some_and(|old| old.at == new.at);
    let Some(old) = old.filter(|old| begun(old) == begun(&new)) else {
        *hall = Hall { again, pressed: hall.pressed, ..Hall::default() };
        let mut title = format!("{}/{}  {}", new.at + 1, new.lab.steps.len(), new.title(lang));
        // Or the hall would think that Raft loses what was committed.
        if new.at > 0 && ui.past.is_renewed() {
            title += &format!("  ·  {}", ui.texts.get("hall-anew"));
        }
        ui.tell(Paint::Bright, title);
        return None;
    };
    let is_checked = tried(&new) > tried(old) && new.phase != Phase::Passed;
    if is_checked && new.has_reason() || new.mistake.is_some() && old.mistake.is_none() {
        hall.missed = true;
    }
    hall.missed &= !new.holds || old.holds;
    let before = said(old, lang);
    if let Some((question, ..)) =
        said(&new, lang).into_iter().find(|said| said.2 && !before.contains(said))
    {
        (hall.told, ui.notice) = (Some(question), None);
    }
    let answer = ui.next(world).filter(|_| is_checked);
    if let Some(Next::Wish(wish @ Wish::Answer(..))) = answer {
        Some(Effect::Lesson(wish))
    } else {
        None
    }
}

/// Goes on to the next thing to be seen.
fn go_on(ui: &mut Ui, world: &World, key: KeyCode) -> Vec<Effect> {
    let (Some(next), Some(hall)) = (ui.next(world), &mut ui.hall) else { return vec![] };
    if matches!(next, Next::Wait(_)) {
        return vec![];
    }
    let notice = ui.notice.take();
    (hall.told, ui.matter) = Default::default();
    match next {
        Next::Wait(_) => {}
        Next::Ask(at) => hall.asks = at,
        // One key too many must not end the lecture before everybody's eyes.
        Next::End => hall.over = true,
        Next::Lab(lab) => return vec![Effect::Open(lab)],
        Next::Stop => return vec![Effect::Type(b"\x03".into())],
        Next::Line(line) => {
            // Whatever was left in the line.
            let clear = (!ui.shell.begins(ui.now)).then(|| Effect::Type(ui.shell.takes(CLEAR)));
            (ui.typing, hall.asks) = (Some(Typing::new(line, ui.now)), usize::MAX);
            return clear.into_iter().collect();
        }
        Next::Wish(wish @ (Wish::Skip | Wish::Undo)) => {
            // What one improvised is not lost by one key, nor ever by one that is also the shell's.
            let what = ui.texts.get(if wish == Wish::Undo { "again-undo" } else { "hall-skip" });
            let again = ui.texts.with("again", &[("key", "PgDn".into()), ("what", what.into())]);
            if key != KeyCode::PageDown || notice.is_none_or(|notice| notice.text != again) {
                ui.tell(Paint::Bright, again);
                return vec![];
            }
            hall.again |= wish == Wish::Undo;
            return vec![Effect::Lesson(wish)];
        }
        Next::Wish(wish) => return vec![Effect::Lesson(wish)],
    }
    vec![]
}
