//! Tests the screen without a terminal: how it draws synthetic worlds in both languages, and what
//! each key does.

mod hall;
mod keys;
mod messages;
mod moments;
mod past;
mod playground;
mod readability;
mod safety;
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

/// 80×24 shows the next action, the diagram, the timeline and the shell with its suggestion.
#[test]
fn a_lab_on_a_small_terminal() {
    for language in LANGUAGES {
        assert_snapshot!(format!("small-{language}"), Stage::lab(language, 80, 24).draw());
    }
}

/// 120×40 shows the full guide beside the diagram, and the logs beside the shell.
#[test]
fn a_lab_on_a_larger_terminal() {
    for language in LANGUAGES {
        assert_snapshot!(format!("large-{language}"), Stage::lab(language, 120, 40).draw());
    }
}

/// 160×45 shows the guide, the diagram and the logs, with the shell and the events below.
#[test]
fn a_lab_on_a_very_large_terminal() {
    assert_snapshot!("wall", Stage::lab("zh-CN", 160, 45).draw());
}

/// An election, a partition with two leaders, and a write that is one replica short of a majority.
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

#[test]
fn captions_describe_the_cluster() {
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

/// The colour of a node shows its term, and a bright shade marks a settled state. Granted and
/// refused votes look different.
#[test]
fn colours_encode_term_and_outcome() {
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

/// A pool, bricks with files, a write in progress, a union and containers.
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

/// For any leader, each held message shows the id that `lab deliver` takes, and no label covers
/// another.
#[test]
fn held_messages_do_not_overlap() {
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

/// While a question is open, a storage caption gives the state but not the reason.
#[test]
fn the_caption_does_not_reveal_an_answer() {
    let mut stage = Stage::storage(&storage::brick_down(), Picture::Volume, "en", 120, 40);
    let says = |stage: &Stage, text| stage.draw().contains(text);
    assert!(says(&stage, "The brick on server2 is down.") && says(&stage, "with 2 of 3 copies"));
    let asks =
        Stage::lab("en", 120, 40).ui.lesson.expect("a lab is open").lab.steps[2].predict.clone();
    stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[2].predict = asks);
    assert!(says(&stage, "The brick on server2 is down.") && !says(&stage, "with 2 of 3 copies"));
}

#[test]
fn writes_by_the_setup_are_not_shown() {
    let mut stage = Stage::storage(&storage::slow_write(), Picture::Volume, "en", 80, 24);
    assert!(stage.draw().contains("valley"));
    let now = stage.ui.now;
    stage.lesson(|view| {
        view.record.steps.entry(view.step().id.clone()).or_default().begun = Some((1, now))
    });
    assert!(!stage.draw().contains("valley"), "{}", stage.draw());
}

#[test]
fn an_exercise_prompts_for_a_command() {
    let mut stage = Stage::lab("en", 80, 24);
    stage.lesson(|view| {
        let step = &mut Arc::make_mut(&mut view.lab).steps[2];
        (step.predict, step.lines[0].exercise) = (Arc::default(), true);
        step.lines.truncate(1);
    });
    assert!(stage.draw().contains("your turn"), "{}", stage.draw());
}

/// The table of keys, the "why" page and the bottom row after Esc.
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

/// With NO_COLOR there is no colour, and the text is unchanged.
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

/// No glyph has ambiguous width, so columns line up in every East Asian terminal.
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

/// Below 60×20, one line gives the required size. Drawing at 1×1 does not panic.
#[test]
fn too_small_a_terminal() {
    let text = Stage::lab("en", 59, 24).draw();
    assert_eq!(text.trim(), "The terminal is 59x24; at least 60x20 is needed.");
    assert!(Stage::lab("en", 60, 20).draw().contains("Kill the leader"));
    assert_eq!(Stage::lab("zh-CN", 1, 1).draw().trim(), "");
}

/// The terminal has shrunk, but the resize event has not arrived yet.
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
