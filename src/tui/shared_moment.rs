//! Replays a shared moment file, a recorded lecture or a journal, without starting a world. The
//! replay opens at the last moment.

use std::io::{self, IsTerminal};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use crossterm::event::{Event as Input, KeyCode, KeyEvent, KeyEventKind, KeyModifiers, poll, read};
use nix::sys::signal::{SigSet, Signal};

use super::action::{Action, Card, Verb};
use super::asciicast::Out;
use super::demo::Hall;
use super::history::Past;
use super::keys::{Where, find};
use super::recent_traffic::FRAME;
use super::run::hang_up_with_the_terminal;
use super::screen_state::{Place, Ui};
use super::terminal::{Answer, Heard, Screen, give_back};
use super::theme::Paint;
use super::update::VIEW_ONLY;
use super::{update, view};
use crate::i18n::Message;
use crate::lab::Course;
use crate::settings::Settings;
use crate::world::date::now;
use crate::world::moment::{self, Moment};
use crate::world::{Event, What, World, journal};

/// A loaded recording and the position in it.
pub struct Replay {
    pub ui: Ui,
    /// The world at the end of the recording.
    pub world: World,
    typed: Vec<Arc<Event>>,
}

impl Replay {
    /// Loads a moment file or a journal folder. Shows a notice if part of the file is damaged.
    pub fn open(file: &Path, mut ui: Ui) -> io::Result<Self> {
        let Moment { start: mut world, events, whole } =
            if file.is_dir() { read_journal(file)? } else { moment::read(file)? };
        let (mut past, mut typed) = (Past::of(events.len()), Vec::new());
        past.begin(&world);
        for event in events.into_iter().map(Arc::new) {
            world.apply(&event);
            past.see(&world, Arc::clone(&event), false);
            typed.extend(matches!(event.what, What::Typed { .. }).then_some(event));
        }
        (ui.moment, ui.past, ui.replay, ui.hall) = (past.last(), past, true, Some(Hall::default()));
        ui.place = Place::Lab(world.name.trim_start_matches("lab-").into());
        if !whole {
            let text = ui.tr("moment-damaged");
            ui.tell(Paint::Bad, text);
        }
        let mut replay = Self { ui, world, typed };
        replay.shell();
        Ok(replay)
    }

    /// Handles a key. Returns false if the user quit.
    pub fn key(&mut self, key: KeyEvent) -> bool {
        let ends = key.code == KeyCode::Char('c') && key.modifiers.contains(KeyModifiers::CONTROL);
        if ends || matches!(key.code, KeyCode::Char('q') | KeyCode::Esc) {
            return self.ui.page.take().is_some();
        }
        let plays = |verb: &Verb| matches!(verb, Verb::Time | Verb::Decisive | Verb::Freeze);
        if find(Where::Menu, key).is_some_and(|verb| plays(&verb) || VIEW_ONLY.contains(&verb)) {
            if key.code == KeyCode::Char(' ')
                && self.ui.moment.as_ref().is_some_and(|at| at.seq == self.world.seq)
            {
                self.ui.moment = self.ui.past.first();
            }
            (self.ui.page, self.ui.lent) = (None, true);
            self.act(Action::Key(key));
        }
        true
    }

    /// Applies an action and discards its effects.
    pub fn act(&mut self, action: Action) {
        update(&mut self.ui, &self.world, action);
        self.ui.lent = false;
        // A replay has no present, so stay at the last moment.
        self.ui.moment = self.ui.moment.take().or_else(|| self.ui.past.last());
        self.shell();
    }

    /// Fills the shell pane with the commands that had run by the displayed moment.
    fn shell(&mut self) {
        let (area, then) =
            (self.ui.layout(&self.world).shell, self.ui.moment.as_ref().map(|moment| moment.seq));
        self.ui.shell.reset();
        self.ui.shell.fit(area.width, area.height);
        let typed: Vec<_> =
            self.typed.iter().filter(|event| then.is_none_or(|then| event.seq <= then)).collect();
        for event in &typed[typed.len().saturating_sub(area.height.into())..] {
            if let What::Typed { line, output, .. } = &event.what {
                let text = format!("# {line}\n{output}").trim_end().replace('\n', "\r\n") + "\r\n";
                self.ui.shell.wrote(text.as_bytes(), event.at);
            }
        }
    }
}

/// Replays a recording on the terminal until the user quits.
pub fn run(file: &Path) -> io::Result<()> {
    let settings = Settings::load();
    let size = crossterm::terminal::size().unwrap_or_default();
    let ui = Ui::new(settings.texts(), settings.theme(false), size, now());
    let mut replay = Replay::open(file, ui)?;
    if !io::stdout().is_terminal() {
        return Err(io::Error::other(Message::new("screen-needs-terminal")));
    }
    // Use the lab's title if the lab is installed.
    let labs = Course::of_environment().map(|course| course.labs).unwrap_or_default();
    let lab = labs.into_iter().find(|lab| replay.ui.place == Place::Lab(lab.id.clone()));
    replay.ui.cards = lab.into_iter().map(|lab| Card { lab, done: 0 }).collect();
    let signals = SigSet::from_iter([Signal::SIGTERM, Signal::SIGHUP, Signal::SIGINT]);
    signals.thread_block()?;
    std::thread::spawn(move || {
        let signal = signals.wait();
        give_back();
        std::process::exit(128 + signal.map_or(0, |signal| signal as i32));
    });
    hang_up_with_the_terminal();
    let (mut screen, mut answer) = (Screen::take(Out::default(), drop)?, Answer::default());
    loop {
        let size = screen.terminal.size()?;
        replay.act(Action::Resize(size.width, size.height));
        replay.act(Action::Time(now()));
        screen.draw(|frame| view(&replay.world, &replay.ui, frame))?;
        let wait = if replay.ui.plays.is_some() {
            Duration::from_micros(FRAME)
        } else {
            Duration::from_secs(3600)
        };
        if !poll(wait)? {
            continue;
        }
        if let Input::Key(key) = read()?
            && key.kind != KeyEventKind::Release
        {
            match answer.hear(key) {
                Heard::Key if !replay.key(key) => return Ok(()),
                Heard::Light(light) => replay.ui.theme = settings.theme(light),
                Heard::Key | Heard::Part => {}
            }
        }
    }
}

/// Reads the journal in `folder`. The replay starts after its first event.
fn read_journal(folder: &Path) -> io::Result<Moment> {
    let (mut start, mut events) = (None, Vec::new());
    journal::replay(folder, |world, event| match start {
        None => start = Some(world.clone()),
        Some(_) => events.push(event),
    })?;
    let start = start.ok_or_else(|| io::Error::other(Message::new("screen-empty-journal")))?;
    Ok(Moment { start, events, whole: true })
}
