//! Whatever a person and a world do, and however small the terminal becomes, the screen is drawn, and no key does harm by itself.
//! `PROPTEST_CASES=20000` tries for minutes.

use std::sync::Arc;

use crossterm::event::{KeyCode, KeyEvent, KeyModifiers};
use proptest::prelude::*;
use terrarium::lab::Picture;
use terrarium::tui::action::Wish;
use terrarium::tui::{Action, Effect};

use super::support::Stage;
use super::{moments, storage};

/// Something that may come in.
#[derive(Debug, Clone)]
enum Gust {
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

fn gust() -> impl Strategy<Value = Gust> {
    prop_oneof![
        8 => key().prop_map(Gust::Key),
        2 => (1..210u16, 1..60u16).prop_map(|(w, h)| Gust::Size(w, h)),
        1 => (1..4u16, 1..4u16).prop_map(|(w, h)| Gust::Size(w, h)),
        1 => prop::collection::vec(any::<u8>(), 0..40).prop_map(Gust::Shell),
        1 => "(中|文|\\x1b\\[[0-9;]{0,5}[A-Zmhl]|[a-z ]){0,30}".prop_map(|s| Gust::Shell(s.into_bytes())),
        1 => "[a-z中\\n]{0,20}".prop_map(Gust::Paste),
        1 => (0..400usize).prop_map(Gust::World),
        1 => (0..3_000_000u64).prop_map(Gust::Wait),
        1 => "[a-z\\n]{0,200}".prop_map(Gust::Reply),
    ]
}

/// As many cases as the environment says, else some seconds' worth.
fn config() -> ProptestConfig {
    let cases = std::env::var("PROPTEST_CASES").ok().and_then(|n| n.parse().ok());
    ProptestConfig { cases: cases.unwrap_or(48), ..ProptestConfig::default() }
}

/// Whether something is done to the world or to the person's work.
fn does(effect: &Effect) -> bool {
    matches!(effect, Effect::Send(_) | Effect::Quit | Effect::Leave { .. })
}

/// Whether work is thrown away.
fn loses(effect: &Effect) -> bool {
    matches!(
        effect,
        Effect::Lesson(Wish::Undo | Wish::Reset | Wish::Solve) | Effect::Leave { sure: true }
    )
}

proptest! {
    #![proptest_config(config())]

    /// No sequence of keys, sizes, output and events makes the screen fail to draw. Without Esc before it no key does anything to
    /// the world, and none throws work away the first time.
    #[test]
    fn the_screen_stands_any_weather(
        gusts in prop::collection::vec(gust(), 1..60),
        chinese in any::<bool>(),
        about in prop::sample::select(vec![Picture::Cluster, Picture::Volume, Picture::Union, Picture::Container]),
    ) {
        let events = [moments::election(), moments::partition(), storage::brick_down(), storage::one_image()];
        let stories = events.map(|story| story.events).concat();
        let story = if about == Picture::Cluster { moments::partition() } else { storage::one_image() };
        let mut stage = Stage::storage(&story, about, if chinese { "zh-CN" } else { "en" }, 80, 24);
        for gust in gusts {
            match gust {
                Gust::Key(key) => {
                    let (lent, again) = (stage.ui.lent, stage.ui.again.is_some());
                    stage.effects.clear();
                    stage.act(Action::Key(key));
                    prop_assert!(lent || !stage.effects.iter().any(does), "{key:?}: {:?}", stage.effects);
                    prop_assert!(again || !stage.effects.iter().any(loses), "{key:?}: {:?}", stage.effects);
                    &mut stage
                }
                Gust::Size(width, height) => stage.act(Action::Resize(width, height)),
                Gust::Shell(bytes) => stage.act(Action::Shell(bytes)),
                Gust::Paste(text) => stage.act(Action::Paste(text)),
                Gust::Wait(us) => {
                    let now = stage.ui.now + us;
                    stage.act(Action::Time(now))
                }
                Gust::Reply(text) => stage.act(Action::Replied(Ok(text))),
                Gust::World(at) => {
                    let event = &stories[at % stories.len()];
                    stage.world.apply(event);
                    stage.act(Action::Event(Arc::new(event.clone())))
                }
            };
            stage.buffer();
        }
    }
}
