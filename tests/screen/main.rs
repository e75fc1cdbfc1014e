//! The screen, drawn without a terminal: what a student sees of a synthetic world, in both languages, and what each key
//! asks of the world.

mod hall;
mod keys;
mod messages;
mod moments;
mod past;
mod playground;
mod readability;
mod settings;
mod storage;
mod storm;
mod story;
mod support;

use std::sync::Arc;

use insta::assert_snapshot;
use ratatui::style::Color;
use support::Stage;
use terrarium::lab::Picture;
use terrarium::tui::picture::{Sentences, sentences};
use terrarium::tui::scene::Scene;
use terrarium::tui::theme::{Depth, Paint, Theme};
use terrarium::world::world_state::Flying;
use unicode_width::UnicodeWidthStr;

const LANGUAGES: [&str; 2] = ["en", "zh-CN"];

/// The list of labs: progress, what the chosen lab is about, the keys.
#[test]
fn the_list() {
    for language in LANGUAGES {
        assert_snapshot!(format!("list-{language}"), Stage::list(language, 80, 24).draw());
    }
}

/// 80x24: what to do now, the picture, the timeline, the shell with the grey command.
#[test]
fn a_lab_on_a_small_terminal() {
    for language in LANGUAGES {
        assert_snapshot!(format!("small-{language}"), Stage::lab(language, 80, 24).draw());
    }
}

/// 120x40: the whole guide beside the picture, the log beside the shell.
#[test]
fn a_lab_on_a_larger_terminal() {
    for language in LANGUAGES {
        assert_snapshot!(format!("large-{language}"), Stage::lab(language, 120, 40).draw());
    }
}

/// 160x45: guide, picture and log; below them the shell and the story.
#[test]
fn a_lab_on_a_wall() {
    assert_snapshot!("wall", Stage::lab("zh-CN", 160, 45).draw());
}

/// An election, a partition with two leaders, a write one copy short of its majority: each as the design shows it.
#[test]
fn moments_of_raft() {
    for (name, story) in [
        ("election", moments::election()),
        ("partition", moments::partition()),
        ("replication", moments::replication()),
    ] {
        for (width, height) in [(60, 20), (80, 24), (120, 40), (160, 45)] {
            assert_snapshot!(
                format!("{name}-{width}"),
                Stage::moment(&story, "en", width, height).draw()
            );
        }
        assert_snapshot!(format!("{name}-zh"), Stage::moment(&story, "zh-CN", 80, 24).draw());
    }
}

/// What is said over the picture, and why.
#[test]
fn sentences_tell() {
    for language in LANGUAGES {
        let mut said = String::new();
        for story in [
            moments::calm(),
            moments::only(&["n1", "n2", "n3"]),
            moments::only(&["n1", "n2"]),
            moments::only(&["n1", "n3", "n5"]),
            moments::only(&["n1", "n3"]),
            moments::election(),
            moments::split_vote(),
            moments::replication(),
            moments::partition(),
            moments::deaf(),
            moments::restarted(),
            moments::old_term(),
            moments::twice(),
        ] {
            let Stage { ui, world, .. } = Stage::moment(&story, language, 120, 40);
            let Sentences { head, rest, why } = sentences(&Scene::new(&world, &ui));
            said += &format!("{head} {rest}\n    {why}\n");
        }
        assert_snapshot!(format!("sentences-{language}"), said);
    }
}

/// A colour is a term, and what is settled is lit; a yes and a no are apart at a glance.
#[test]
fn colours_tell() {
    let ground = |paint| {
        Theme::new("dark", Depth::Full).on(Paint::Text, paint).bg.into_iter().collect::<Vec<_>>()
    };
    let stage = Stage::moment(&moments::partition(), "en", 120, 40);
    assert_eq!(stage.grounds("n1 LEADER"), ground(Paint::Lit(1)));
    assert_eq!(stage.grounds("n3 LEADER"), ground(Paint::Lit(2)));
    assert_eq!(stage.grounds("n2 follower"), ground(Paint::Dark(1)));
    assert_eq!(stage.grounds("n4 follower"), ground(Paint::Dark(2)));
    let stage = Stage::moment(&moments::election(), "en", 120, 40);
    assert_eq!(stage.grounds("n1 CANDIDATE"), ground(Paint::Lit(6)));
    assert_eq!(stage.grounds("votes  n1"), ground(Paint::Dark(6)));
    assert_eq!(stage.grounds("✓ yes"), ground(Paint::Good));
    assert_eq!(stage.grounds("✗ no ")[..1], ground(Paint::Refused));
}

/// Storage in the language of Raft's picture: servers that meet, files on their bricks, a write on its way, layers, containers.
#[test]
fn moments_of_storage() {
    for (name, about, story) in [
        ("pool", Picture::Volume, storage::strangers()),
        ("volume", Picture::Volume, storage::brick_down()),
        ("split", Picture::Volume, storage::split_brain()),
        ("spread", Picture::Volume, storage::spread()),
        ("write", Picture::Volume, storage::slow_write()),
        ("union", Picture::Union, storage::one_image()),
        ("container", Picture::Container, storage::one_image()),
    ] {
        for (width, height) in [(60, 20), (80, 24), (120, 40)] {
            assert_snapshot!(
                format!("{name}-{width}"),
                Stage::storage(&story, about, "en", width, height).draw()
            );
        }
        assert_snapshot!(
            format!("{name}-zh"),
            Stage::storage(&story, about, "zh-CN", 120, 40).draw()
        );
    }
}

/// Whoever leads, each held message can be read under the name that `lab deliver` takes, and none covers another.
#[test]
fn held_messages_make_room() {
    for (width, height) in [(80, 24), (120, 40)] {
        for leader in story::NODES {
            let stage = Stage::moment(&moments::held(leader), "en", width, height);
            let screen = stage.draw();
            for Flying { message, .. } in &stage.world.links.flying {
                let held = format!(" {}▸{} SET bamboo 832", message.id, message.to);
                assert!(screen.contains(&held), "{held}at {width}x{height}:\n{screen}");
            }
        }
    }
}

/// While a question is open the sentence over storage says what is, and not why it is so: that would be the answer.
#[test]
fn an_open_question_is_not_answered() {
    let mut stage = Stage::storage(&storage::brick_down(), Picture::Volume, "en", 120, 40);
    let says = |stage: &Stage, text| stage.draw().contains(text);
    assert!(says(&stage, "The brick on server2 is down.") && says(&stage, "with 2 of 3 copies"));
    let asks =
        Stage::lab("en", 120, 40).ui.lesson.expect("a lab is open").lab.steps[2].predict.clone();
    stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[2].predict = asks);
    assert!(says(&stage, "The brick on server2 is down.") && !says(&stage, "with 2 of 3 copies"));
}

/// With what a step was prepared is not shown as written in it.
#[test]
fn a_setup_writes_for_nobody() {
    let mut stage = Stage::storage(&storage::slow_write(), Picture::Volume, "en", 80, 24);
    assert!(stage.draw().contains("valley"));
    let now = stage.ui.now;
    stage.lesson(|view| {
        view.record.steps.entry(view.step().id.clone()).or_default().begun = Some((1, now))
    });
    assert!(!stage.draw().contains("valley"), "{}", stage.draw());
}

/// Who is to find a command out does not wait for anything.
#[test]
fn an_exercise_is_the_persons_turn() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.lesson(|view| {
        let step = &mut Arc::make_mut(&mut view.lab).steps[2];
        (step.predict, step.lines[0].exercise) = (Arc::default(), true);
        step.lines.truncate(1);
    });
    assert!(stage.draw().contains("your turn"), "{}", stage.draw());
}

/// The keys, and why the last thing happened.
#[test]
fn pages() {
    for language in LANGUAGES {
        assert_snapshot!(
            format!("keys-{language}"),
            Stage::lab(language, 80, 24).press("?<tab>").draw()
        );
        assert_snapshot!(
            format!("why-{language}"),
            Stage::lab(language, 80, 24).press("<esc>y").draw()
        );
        assert_snapshot!(
            format!("menu-{language}"),
            Stage::lab(language, 80, 24).press("<esc>1").draw()
        );
    }
}

/// With NO_COLOR there is no colour at all, and the words still say everything.
#[test]
fn without_colours() {
    let mut stage = Stage::lab("en", 120, 40);
    let coloured = stage.draw();
    stage.ui.theme = Theme::new("dark", Depth::None);
    let buffer = stage.buffer();
    assert!(buffer.content.iter().all(|c| c.fg == Color::Reset && c.bg == Color::Reset));
    let words = |text: &str| text.split(|c: char| !c.is_alphanumeric()).collect::<String>();
    assert_eq!(words(&stage.draw()), words(&coloured));
}

/// No glyph of the screen's own is of ambiguous width, so that columns stand in every East Asian terminal.
#[test]
fn no_ambiguous_glyphs() {
    for (width, height) in [(80, 24), (120, 40), (160, 45)] {
        for keys in ["", "?", "<esc>", "<esc>y", "<esc><tab>", "<esc><tab><esc><tab>"] {
            let storage = |story, about| {
                Stage::storage(&story, about, "zh-CN", width, height).press(keys).draw()
            };
            let text = storage(storage::brick_down(), Picture::Volume)
                + &storage(storage::one_image(), Picture::Container)
                + &Stage::lab("zh-CN", width, height).press(keys).draw();
            for line in text.lines() {
                assert_eq!(line.width(), line.width_cjk(), "{line}");
            }
        }
    }
}

/// Below 60x20 one line says what is needed, and at 1x1 nothing breaks.
#[test]
fn too_small_a_terminal() {
    let text = Stage::lab("en", 59, 24).draw();
    assert_eq!(text.trim(), "The terminal is 59x24; at least 60x20 is needed.");
    assert!(Stage::lab("en", 60, 20).draw().contains("Kill the leader"));
    assert_eq!(Stage::lab("zh-CN", 1, 1).draw().trim(), "");
}

/// The terminal became smaller, and the news of it has not come yet.
#[test]
fn a_terminal_that_is_smaller_than_known() {
    let stage = Stage::lab("en", 200, 50);
    [(80, 24), (199, 50), (200, 49)].into_iter().for_each(|size| drop(stage.on(size)));
}

#[test]
fn plain_text_cannot_reorder_its_line() {
    let name = "a\u{202e}b\u{2066}c\u{200f}\x1b[2J\t张三\n";
    let expected = "a\u{fffd}b\u{fffd}c\u{fffd}\u{fffd}[2J\t张三\n";
    assert_eq!(terrarium::tui::width::plain(name), expected);
}
