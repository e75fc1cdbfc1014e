//! The banner above the shell, which shows disabled safety rules and violated properties.
//!
//! Like the shell, the banner always shows the present, even while the diagram is rewound.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;

use super::action::Verb;
use super::draw::{ground, put};
use super::keys::{Where, key_of};
use super::scene::Scene;
use super::theme::Paint;
use super::width::{clip, columns};
use super::wrap::wrap;
use crate::diagram::safety;
use crate::world::World;

/// The number of rows for the evidence of a violation, and the smallest area that can spare them.
const EVIDENCE_ROWS: u16 = 2;
const TALL: u16 = 12;

/// Returns the number of rows that the banner takes from an area with `available` rows.
pub(super) fn height(world: &World, available: u16) -> u16 {
    let is_violated = !world.safety.violations.is_empty();
    if is_violated && available >= TALL {
        1 + EVIDENCE_ROWS
    } else {
        u16::from((is_violated || !world.safety.off.is_empty()) && available > 1)
    }
}

/// Draws the banner for the present state `world`.
pub(super) fn draw(scene: &Scene<'_>, world: &World, area: Rect, buffer: &mut Buffer) {
    if area.is_empty() {
        return;
    }
    let texts = &scene.ui.texts;
    let summary = world.safety.summary(world.raft.nodes.len());
    let violation = summary.violations.last();
    ground(scene, area, buffer, Paint::Ground);
    let alarm = violation.map_or(String::new(), |violation| {
        let key = key_of(Where::Menu, Verb::Violation);
        let headline = safety::headline(texts, violation.property);
        format!(
            " {} ",
            texts.with("banner-violated", &[("what", headline.into()), ("key", key.into())])
        )
    });
    let mut x = area.x;
    let rules = safety::rules_off(texts, &summary);
    if !rules.is_empty() {
        // Use the longest form that leaves space for the alarm.
        let names: Vec<&str> = summary.rules_off.iter().map(|off| off.rule.name()).collect();
        let forms = [
            Some(texts.with("banner-rules", &[("rules", rules.join("; ").into())])),
            (summary.secret_nodes == 0)
                .then(|| texts.with("banner-names", &[("rules", names.join(", ").into())])),
        ];
        let space = usize::from(area.width).saturating_sub(columns(&alarm) + 3);
        let text = forms.into_iter().flatten().find(|form| columns(form) <= space);
        let text = text.unwrap_or_else(|| texts.with("banner-count", &[("n", rules.len().into())]));
        let style = scene.on(Paint::Ink, Paint::Bright).add_modifier(Modifier::BOLD);
        x = put(buffer, area, x, area.y, &format!(" {text} "), style) + 1;
    }
    let Some(violation) = violation else { return };
    let alarm = clip(&alarm, area.right().saturating_sub(x).into());
    let style = scene.on(Paint::Ink, Paint::Bad).add_modifier(Modifier::BOLD);
    put(buffer, area, x, area.y, &alarm, style);
    let evidence = safety::evidence(texts, violation);
    let lines = wrap(&evidence.into(), area.width.saturating_sub(2).into());
    for (line, y) in lines.iter().zip(area.y + 1..area.bottom()) {
        put(buffer, area, area.x + 1, y, &line.to_string(), scene.of(Paint::Bright));
    }
}
