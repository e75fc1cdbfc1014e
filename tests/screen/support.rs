//! A test harness for the screen: a synthetic world, a test lab, a fake shell and a text rendering.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::Buffer;
use ratatui::style::Color;
use terrarium::lab::progress::{Answered, Record, State, StepRecord};
use terrarium::lab::session::Probe;
use terrarium::lab::{Course, Picture, View};
use terrarium::tui::text::Texts;
use terrarium::tui::theme::{Depth, Theme};
use terrarium::tui::{Action, Card, Effect, Place, Ui, update, view};
use terrarium::world::World;

use super::story::{Story, story};

/// A screen, its world and its effects.
pub struct Stage {
    /// The state of the screen.
    pub ui: Ui,
    pub world: World,
    /// The effects returned so far.
    pub effects: Vec<Effect>,
}

impl Stage {
    /// Opens the list of labs.
    pub fn list(language: &str, width: u16, height: u16) -> Self {
        let story = story();
        let world = story.world();
        let mut ui = Ui::new(
            Texts::new(language),
            Theme::new("dark", Depth::Full),
            (width, height),
            world.at,
        );
        let labs =
            Course::from_folder(Path::new("tests/screen/labs")).expect("the tests' own labs").labs;
        ui.cards = labs.into_iter().zip([2, 0, 1]).map(|(lab, done)| Card { lab, done }).collect();
        story.events.iter().for_each(|e| ui.pulse.see(e));
        Self { ui, world, effects: Vec::new() }
    }

    /// Opens the third step of the test lab, with its question open and an empty prompt.
    pub fn lab(language: &str, width: u16, height: u16) -> Self {
        let mut stage = Self::list(language, width, height);
        stage.ui.place = Place::Lab("election".into());
        let lab = Arc::clone(&stage.ui.cards[0].lab);
        let done = |id: &str| {
            (id.to_owned(), StepRecord { state: State::Passed, ..StepRecord::default() })
        };
        let steps = BTreeMap::from([done("watch"), done("write")]);
        let view = View {
            probes: vec![Probe::Waiting; lab.steps[2].checks.len()],
            ..View::new(lab, 2, Record { steps, ..Record::default() }, BTreeMap::new())
        };
        stage.act(Action::Lesson(Arc::new(view)));
        stage.shell("\x1b]133;B\x07".replace("\x1b", "root@server1:~# \x1b").as_str());
        stage.effects.clear();
        stage
    }

    /// Shows the end of a story in a lab without a question. The `about` argument selects the lab's
    /// diagram.
    pub fn storage(story: &Story, about: Picture, language: &str, width: u16, height: u16) -> Self {
        let mut stage = Self::moment(story, language, width, height);
        stage.lesson(|view| {
            let lab = Arc::make_mut(&mut view.lab);
            (lab.picture, lab.steps[2].predict) = (Some(about), Arc::default());
        });
        stage
    }

    /// Shows the end of a story in the test lab.
    pub fn moment(story: &Story, language: &str, width: u16, height: u16) -> Self {
        let mut stage = Self::lab(language, width, height);
        (stage.world, stage.ui.now) = (story.world(), story.now());
        story.events.iter().for_each(|e| stage.ui.pulse.see(e));
        stage
    }

    /// Returns the background colour of each occurrence of `text`.
    pub fn grounds(&self, text: &str) -> Vec<Color> {
        let buffer = self.buffer();
        let row = |y| (0..buffer.area.width).map(|x| buffer[(x, y)].symbol()).collect::<String>();
        let found = (0..buffer.area.height).flat_map(|y| {
            let row = row(y);
            row.match_indices(text)
                .map(|(at, _)| (row[..at].chars().count(), y))
                .collect::<Vec<_>>()
        });
        found.map(|(x, y)| buffer[(u16::try_from(x).unwrap_or(0), y)].bg).collect()
    }

    /// Applies a change to the view of the lab.
    pub fn lesson(&mut self, change: impl FnOnce(&mut View)) -> &mut Self {
        let mut view = View::clone(self.ui.lesson.as_ref().expect("a lab is open"));
        change(&mut view);
        self.act(Action::Lesson(Arc::new(view)))
    }

    /// Answers the open question.
    pub fn answered(&mut self, choice: &str) -> &mut Self {
        let answer = Answered { choice: choice.into(), ..Answered::default() };
        self.lesson(|view| {
            view.record
                .steps
                .entry("kill".into())
                .or_default()
                .answers
                .insert("notice".into(), answer);
        })
    }

    /// Feeds output from the shell, then advances the time by one second.
    pub fn shell(&mut self, text: &str) -> &mut Self {
        self.act(Action::Shell(text.as_bytes().to_vec()));
        self.act(Action::Time(self.ui.now + 1_000_000))
    }

    /// Returns the text sent to the shell since the last call, and clears all effects.
    pub fn typed(&mut self) -> String {
        let bytes =
            self.effects.drain(..).flat_map(|e| if let Effect::Type(b) = e { b } else { vec![] });
        String::from_utf8(bytes.collect()).expect("what was typed")
    }

    /// Applies an action.
    pub fn act(&mut self, action: Action) -> &mut Self {
        let effects = update(&mut self.ui, &self.world, action);
        self.effects.extend(effects);
        self
    }

    /// Presses keys. Special keys are named in angle brackets: `<esc>`.
    pub fn press(&mut self, keys: &str) -> &mut Self {
        let mut rest = keys;
        while let Some(c) = rest.chars().next() {
            let (key, used) = match rest.strip_prefix('<').and_then(|r| r.split_once('>')) {
                Some((name, _)) => (named(name), name.len() + 2),
                None => (KeyEvent::new(KeyCode::Char(c), KeyModifiers::NONE), c.len_utf8()),
            };
            self.act(Action::Key(key));
            rest = &rest[used..];
        }
        self
    }

    /// Draws the screen and returns its cells.
    pub fn buffer(&self) -> Buffer {
        self.on(self.ui.size)
    }

    /// Draws on a terminal of this size, which may differ from the size that the screen knows.
    pub fn on(&self, size: (u16, u16)) -> Buffer {
        cells(&self.world, &self.ui, size)
    }

    /// Draws the screen and returns its text.
    pub fn draw(&self) -> String {
        drawn(&self.world, &self.ui)
    }
}

fn cells(world: &World, ui: &Ui, (width, height): (u16, u16)) -> Buffer {
    let mut terminal =
        Terminal::new(TestBackend::new(width, height)).expect("a test backend never fails");
    terminal.draw(|frame| view(world, ui, frame)).expect("a test backend never fails");
    terminal.backend().buffer().clone()
}

/// Draws a world and returns the text.
pub fn drawn(world: &World, ui: &Ui) -> String {
    let buffer = cells(world, ui, ui.size);
    let mut text = String::new();
    for y in 0..buffer.area.height {
        let mut row = String::new();
        let mut x = 0;
        while x < buffer.area.width {
            let symbol = buffer[(x, y)].symbol();
            row.push_str(symbol);
            x += u16::try_from(unicode_width::UnicodeWidthStr::width(symbol)).unwrap_or(1).max(1);
        }
        text += row.trim_end();
        text.push('\n');
    }
    text
}

fn named(name: &str) -> KeyEvent {
    let control = |c| KeyEvent::new(KeyCode::Char(c), KeyModifiers::CONTROL);
    let code = match name {
        "enter" => KeyCode::Enter,
        "esc" => KeyCode::Esc,
        "tab" => KeyCode::Tab,
        "down" => KeyCode::Down,
        "up" => KeyCode::Up,
        "right" => KeyCode::Right,
        "left" => KeyCode::Left,
        "home" => KeyCode::Home,
        "pgdn" => KeyCode::PageDown,
        "pgup" => KeyCode::PageUp,
        _ => return control(name.chars().last().expect("a key's name ends in its character")),
    };
    KeyEvent::new(code, KeyModifiers::NONE)
}
