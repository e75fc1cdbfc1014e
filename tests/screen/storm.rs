//! A randomised test: the screen draws under any input and at any size, and no single key does
//! harm. Set `PROPTEST_CASES=20000` for a run of several minutes.

use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use proptest::prelude::*;
use terrarium::lab::Picture;
use terrarium::tui::action::Wish;
use terrarium::tui::{Action, Effect};

use super::support::Stage;
use super::{moments, storage};

/// One random input.
#[derive(Debug, Clone)]
enum Input {
    Key(KeyEvent),
    Size(u16, u16),
    Shell(Vec<u8>),
    Paste(String),
    World(usize),
    Wait(u64),
    Reply(String),
}

fn key() -> impl Strategy<Value = KeyEvent> {
    let codes = prop_oneof![
        6 => prop::sample::select("?:qjklhcnuxzvLTPGgN/.[]-+=>AHKsprtmodDwfyWW1234567 中ab".chars().collect::<Vec<_>>())
            .prop_map(KeyCode::Char),
        2 => prop::sample::select(vec![
            KeyCode::Enter, KeyCode::Esc, KeyCode::Tab, KeyCode::BackTab, KeyCode::Up, KeyCode::Down, KeyCode::Left,
            KeyCode::Right, KeyCode::PageUp, KeyCode::PageDown, KeyCode::Home, KeyCode::End, KeyCode::Backspace,
            KeyCode::F(3), KeyCode::Delete,
        ]),
    ];
    let modifiers = prop_oneof![4 => Just(KeyModifiers::NONE), 1 => Just(KeyModifiers::CONTROL)];
    (codes, modifiers).prop_map(|(code, modifiers)| KeyEvent::new(code, modifiers))
}

fn input() -> impl Strategy<Value = Input> {
    prop_oneof![
        8 => key().prop_map(Input::Key),
        2 => (1..210u16, 1..60u16).prop_map(|(w, h)| Input::Size(w, h)),
        1 => (1..4u16, 1..4u16).prop_map(|(w, h)| Input::Size(w, h)),
        1 => prop::collection::vec(any::<u8>(), 0..40).prop_map(Input::Shell),
        1 => "(中|文|\\x1b\\[[0-9;]{0,5}[A-Zmhl]|[a-z ]){0,30}".prop_map(|s| Input::Shell(s.into_bytes())),
        1 => "[a-z中\\n]{0,20}".prop_map(Input::Paste),
        1 => (0..400usize).prop_map(Input::World),
        1 => (0..3_000_000u64).prop_map(Input::Wait),
        1 => "[a-z\\n]{0,200}".prop_map(Input::Reply),
    ]
}

/// Returns the number of cases from the environment, or else enough for a few seconds.
fn config() -> ProptestConfig {
    let cases = std::env::var("PROPTEST_CASES").ok().and_then(|n| n.parse().ok());
    ProptestConfig { cases: cases.unwrap_or(48), ..ProptestConfig::default() }
}

/// Returns whether an effect changes the world or leaves the lab.
fn does(effect: &Effect) -> bool {
    matches!(effect, Effect::Send(_) | Effect::Quit | Effect::Leave { .. })
}

/// Returns whether an effect discards work.
fn loses(effect: &Effect) -> bool {
    matches!(
        effect,
        Effect::Lesson(Wish::Undo | Wish::Reset | Wish::Solve) | Effect::Leave { sure: true }
    )
}

proptest! {
    #![proptest_config(config())]

    /// No sequence of keys, sizes, output and events makes drawing panic. No key changes the world
    /// unless Esc was pressed first, and no key discards work without confirmation.
    #[test]
    fn the_screen_survives_random_input(
        inputs in prop::collection::vec(input(), 1..60),
        chinese in any::<bool>(),
        about in prop::sample::select(vec![Picture::Cluster, Picture::Volume, Picture::Union, Picture::Container]),
    ) {
        let events = [moments::election(), moments::partition(), storage::brick_down(), storage::one_image()];
        let stories = events.map(|story| story.events).concat();
        let story = if about == Picture::Cluster { moments::partition() } else { storage::one_image() };
        let mut stage = Stage::storage(&story, about, if chinese { "zh-CN" } else { "en" }, 80, 24);
        for input in inputs {
            match input {
                Input::Key(key) => {
                    let (lent, again) = (stage.ui.lent, stage.ui.again.is_some());
                    stage.effects.clear();
                    stage.act(Action::Key(key));
                    prop_assert!(lent || !stage.effects.iter().any(does), "{key:?}: {:?}", stage.effects);
                    prop_assert!(again || !stage.effects.iter().any(loses), "{key:?}: {:?}", stage.effects);
                    &mut stage
                }
                Input::Size(width, height) => stage.act(Action::Resize(width, height)),
                Input::Shell(bytes) => stage.act(Action::Shell(bytes)),
                Input::Paste(text) => stage.act(Action::Paste(text)),
                Input::Wait(us) => {
                    let now = stage.ui.now + us;
                    stage.act(Action::Time(now))
                }
                Input::Reply(text) => stage.act(Action::Replied(Ok(text))),
                Input::World(at) => {
                    let event = &stories[at % stories.len()];
                    stage.world.apply(event);
                    stage.act(Action::Event(Arc::new(event.clone())))
                }
            };
            stage.buffer();
        }
    }
}
