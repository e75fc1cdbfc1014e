//! The legend: each symbol of the Raft diagram and its meaning, drawn by the diagram's own code.

use ratatui::layout::Rect;
use ratatui::style::Modifier;

use super::canvas::Canvas;
use super::log::cell;
use super::message::Said;
use super::node_box::{self, Light, Part};
use super::scene::Scene;
use super::theme::Paint;
use crate::raft::Term;

/// The term used in the examples.
const TERM: Term = 2;

/// Draws the legend, which needs 78 columns and 20 rows.
pub fn draw(canvas: &mut Canvas<'_>, scene: &Scene<'_>) {
    let texts = &scene.texts;
    let area = canvas.area;
    let text = |id: &str| texts.get(id);
    let names = |names: &[&str]| names.iter().map(|n| (*n).to_owned()).collect();
    let voted = texts.with("plate-voted", &[("whom", "n3".into())]);
    let committed = texts.with("plate-committed", &[("commit", 16.into()), ("last", 17.into())]);
    let plates = [
        (
            "n1",
            "follower".into(),
            Light::Dark,
            [Part::Words(voted), Part::Bar(text("plate-timer"), 0.6)],
            "sign-follower",
        ),
        (
            "n2",
            "CANDIDATE".into(),
            Light::Top,
            [
                Part::Places(text("plate-votes"), names(&["n2", "n4"]), 3),
                Part::Bar(text("plate-timer"), 0.8),
            ],
            "sign-candidate",
        ),
        (
            "n3",
            "LEADER".into(),
            Light::Whole,
            [Part::Places(text("plate-copies"), names(&["n3"]), 3), Part::Words(committed)],
            "sign-leader",
        ),
        (
            "n4",
            text("plate-paused"),
            Light::Grey,
            [Part::Words(text("plate-sleeps")), Part::Words(text("plate-stands"))],
            "",
        ),
    ];
    let place =
        |i: u16| Rect { x: area.x + 26 * (i % 3), y: area.y + 5 * (i / 3), width: 24, height: 3 };
    for (i, (name, role, light, parts, meaning)) in (0..).zip(plates) {
        let face =
            super::node_state::Face { role, term: TERM, light: Some(light), parts: parts.into() };
        let at = place(i);
        super::node::draw(canvas, scene, name, at, &face);
        canvas.put(at.x + 2, at.y + 3, &text(meaning), scene.of(Paint::Dim));
    }
    let gone = super::node_state::Face {
        role: texts.with("plate-down", &[("how", "kill -9".into())]),
        term: TERM,
        light: None,
        parts: vec![],
    };
    node_box::ghost(canvas, place(4));
    canvas.settle();
    super::node::draw(canvas, scene, "n5", place(4), &gone);
    canvas.put(place(5).x, place(5).y, &text("sign-term"), scene.of(Paint::Text));
    canvas.put(place(5).x, place(5).y + 1, &text("sign-term-rest"), scene.of(Paint::Text));
    for term in 1..=5 {
        let x = place(5).x + 4 * u16::try_from(term - 1).unwrap_or(0);
        canvas.put(x, place(5).y + 2, &format!(" {term} "), cell(scene.theme, term, true, false));
    }
    messages(canvas, scene, Rect { y: area.y + 10, ..area });
    canvas.put(area.x, area.y + 18, &text("sign-lit"), scene.of(Paint::Text));
    let end = canvas.put(
        area.x,
        area.y + 19,
        &format!(" {TERM}✓ "),
        cell(scene.theme, TERM, true, false),
    );
    canvas.put(end + 1, area.y + 19, &text("sign-empty"), scene.of(Paint::Text));
}

fn messages(canvas: &mut Canvas<'_>, scene: &Scene<'_>, area: Rect) {
    let (texts, theme) = (&scene.texts, scene.theme);
    let pill = |said: Said| said.pill(texts, theme, TERM);
    let held = (
        format!(" n1#7▸n3 {} ", texts.get("pill-vote")),
        theme.on(Paint::Ink, Paint::Text).add_modifier(Modifier::BOLD),
    );
    let lost = ("✗".to_owned(), scene.of(Paint::Bad).add_modifier(Modifier::BOLD));
    let signs = [
        (pill(Said::Beat), Paint::Lit(TERM), "sign-beat"),
        (pill(Said::Entry("SET fig 3".into())), Paint::Lit(TERM), "sign-entry"),
        (pill(Said::Ask), Paint::Lit(TERM), "sign-ask"),
        (lost, Paint::Lit(TERM), "sign-lost"),
        (pill(Said::Granted), Paint::Good, "sign-yes"),
        (pill(Said::Refused), Paint::Bad, "sign-no"),
        (held, Paint::Way, "sign-held"),
    ];
    let place = |i: u16| (area.x + 39 * (i / 4), area.y + 2 * (i % 4));
    for (i, ((text, style), trail, meaning)) in (0..).zip(signs) {
        let (x, y) = place(i);
        for dot in 0..10 {
            let share = 0.25 + 0.07 * f64::from(dot);
            canvas.dot(
                (f64::from(x * 2 + dot), f64::from(y * 4 + 2)),
                theme.rise(canvas.ground, trail, share),
            );
        }
        canvas.settle();
        let end = canvas.put(x + 5, y, &text, style);
        canvas.put((end + 1).max(x + 17), y, &texts.get(meaning), scene.of(Paint::Text));
    }
    let (mut x, y) = place(7);
    for (sure, mark, words) in [(true, "✓", "log-committed"), (false, "?", "log-open")] {
        x = canvas.put(x, y, &format!(" 4{mark} "), cell(theme, 4, sure, false)) + 1;
        x = canvas.put(x, y, &texts.get(words), scene.of(Paint::Text)) + 2;
    }
}
