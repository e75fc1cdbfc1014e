//! Handles the presenter's key. Each press types the next command, reveals an answer or moves to
//! the next step. All other keys go to the shell, so the presenter can leave the script and return
//! to it at any time.
//!
//! When a student asks for a step's solution, its commands are typed with the same animation, but
//! without waiting for a key.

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

use super::{attempts, said, time};

/// How long the user has to read a command's description before the command is typed, in
/// microseconds.
const READING_TIME: u64 = 1_500_000;

/// Handles the presenter's keys, and swallows keys that would interrupt a solution. Returns `None`
/// for any other key.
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
        // Advancing cancels a pending confirmation.
        KeyCode::PageDown => ui.again = None,
        KeyCode::Char(' ') | KeyCode::Enter if typing.is_some() || ui.shell.begins(ui.now) => {}
        _ => return None,
    }
    Some(match typing {
        Some(typing) => {
            entered(ui);
            vec![Effect::Type(ui.shell.takes(&typing.rest()))]
        }
        None => advance(ui, world, key.code),
    })
}

/// Blanks the screen when `.` is pressed (presentation remotes send this key), and restores the
/// screen on any key. Returns true if the key was consumed.
pub fn toggle_blank(ui: &mut Ui, key: KeyEvent) -> bool {
    let free = ui.moment.is_some() || !ui.lent && ui.typing.is_none() && ui.shell.begins(ui.now);
    ui.hall.as_mut().is_some_and(|hall| {
        let was = std::mem::take(&mut hall.dark);
        hall.dark = !was && free && key.code == KeyCode::Char('.');
        was || hall.dark
    })
}

/// Records that a command was entered or has finished.
pub fn entered(ui: &mut Ui) {
    let now = ui.now;
    ui.hall.iter_mut().for_each(|hall| (hall.ended, hall.missed) = (now, false));
}

/// Types the next letter if it is due. While a solution is being shown, also starts typing the
/// solution's next command.
pub fn letter(ui: &mut Ui) -> Option<Effect> {
    let shows = ui.is_shown();
    if !shows && ui.hall.is_none() {
        // The solution was interrupted, so clear the partial command.
        return ui.typing.take().map(|_| Effect::Type(ui.shell.takes(CLEAR)));
    }
    if shows
        && ui.typing.is_none()
        && ui.shell.begins(ui.now)
        && let Some(Offer::Line(line)) = ui.offer()
    {
        ui.typing = Some(Typing::new(line, ui.now + READING_TIME));
    }
    let letter = ui.typing.as_mut()?.letter(ui.now)?;
    if letter == '\r' {
        ui.typing = None;
        entered(ui);
    }
    Some(Effect::Type(ui.shell.takes(letter.encode_utf8(&mut [0; 4]))))
}

/// Applies a new view of the lab in presentation mode. Announces the title of a new step, and shows
/// the answer to a question once that answer is confirmed or a check has determined it.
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
        // Announce that the cluster was replaced. Otherwise the audience would think that Raft had
        // lost committed entries.
        if new.at > 0 && ui.past.is_renewed() {
            title += &format!("  ·  {}", ui.texts.get("hall-new-cluster"));
        }
        ui.tell(Paint::Bright, title);
        return None;
    };
    let is_checked = attempts(&new) > attempts(old) && new.phase != Phase::Passed;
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

/// Performs the presenter's next action.
fn advance(ui: &mut Ui, world: &World, key: KeyCode) -> Vec<Effect> {
    let (Some(next), Some(hall)) = (ui.next(world), &mut ui.hall) else { return vec![] };
    if matches!(next, Next::Wait(_)) {
        return vec![];
    }
    let notice = ui.notice.take();
    (hall.told, ui.matter) = Default::default();
    match next {
        Next::Wait(_) => {}
        Next::Ask(at) => hall.asks = at,
        // An extra key press at the end must not quit the program in front of the audience.
        Next::End => hall.over = true,
        Next::Lab(lab) => return vec![Effect::Open(lab)],
        Next::Stop => return vec![Effect::Type(b"\x03".into())],
        Next::Line(line) => {
            // Clear any text left at the prompt.
            let clear = (!ui.shell.begins(ui.now)).then(|| Effect::Type(ui.shell.takes(CLEAR)));
            (ui.typing, hall.asks) = (Some(Typing::new(line, ui.now)), usize::MAX);
            return clear.into_iter().collect();
        }
        Next::Wish(wish @ (Wish::Skip | Wish::Undo)) => {
            // An action that discards the presenter's work must be confirmed by pressing PgDn a
            // second time. Space and Enter never trigger such an action, because those keys are
            // also typed in the shell.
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
