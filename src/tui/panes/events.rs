//! The story: what happened and is worth telling, the newest last. [`chain`] tells why.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::text::Line;

use crate::diagram::causes;
pub use crate::diagram::describe::{container_state, describe, ended, paper, rule};
pub use crate::diagram::events::{decides, is_story, matter, refuses, written};
use crate::tui::draw::{ground, margin, put, put_line};
use crate::tui::scene::Scene;
use crate::tui::theme::Paint;
use crate::tui::width::{clip, columns, left};
use crate::tui::wrap::wrap;
use crate::world::Event;

/// From this width on an event has columns for its time and its name.
const WIDE: usize = 54;

/// Draws the story.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    ground(scene, area, buffer, scene.pane());
    let inside = margin(area);
    put(buffer, inside, inside.x, inside.y, &scene.tr("pane-events"), scene.of(Paint::Bright));
    let gap = if inside.height > 8 { 2 } else { 1 };
    let room = Rect { y: inside.y + gap, height: inside.height.saturating_sub(gap), ..inside };
    for (line, y) in lines(scene, room.width.into(), room.height.into()).iter().zip(room.top()..) {
        put_line(buffer, room, y, line);
    }
}

fn lines(scene: &Scene<'_>, width: usize, height: usize) -> Vec<Line<'static>> {
    // How the stage was set is nobody's story.
    let set = if scene.past { 0 } else { scene.begun().0 };
    let mut story: Vec<&Event> =
        scene.world.recent.iter().filter(|e| e.seq > set && is_story(e)).collect();
    story.sort_by_key(|event| event.began());
    if story.is_empty() {
        return wrap(&Line::from(scene.span(Paint::Dim, scene.tr("events-empty"))), width);
    }
    let shown = &story[story.len().saturating_sub(height)..];
    let names = names(shown.iter().copied(), width);
    let mut lines: Vec<Vec<Line<'static>>> = match width >= WIDE {
        true => shown.iter().map(|event| vec![line(scene, event, names, width)]).collect(),
        false => shown.iter().map(|event| wrap(&short_line(scene, event), width)).collect(),
    };
    for line in lines.last_mut().into_iter().flatten().filter(|_| scene.past) {
        *line = std::mem::take(line).patch_style(scene.on(Paint::Bright, Paint::Raised));
    }
    let rows = lines.iter().map(Vec::len).sum::<usize>();
    lines.into_iter().flatten().skip(rows.saturating_sub(height)).collect()
}

/// One event where there is no room for columns: it is broken, not cut.
fn short_line(scene: &Scene<'_>, event: &Event) -> Line<'static> {
    let (paint, text) = describe(&scene.ui.texts, event);
    let seconds = event.began().saturating_sub(scene.world.began) / 1_000_000;
    let who = short(&event.who).split('/').next().unwrap_or_default();
    Line::from(vec![
        scene.span(Paint::Dim, format!("{}:{:02} ", seconds / 60, seconds % 60)),
        scene.span(Paint::Bright, if who.is_empty() { String::new() } else { format!("{who} ") }),
        scene.span(paint, text),
    ])
}

/// Columns for the names of who reported these events.
pub(crate) fn names<'a>(events: impl Iterator<Item = &'a Event>, width: usize) -> usize {
    events.map(|e| columns(short(&e.who))).max().unwrap_or(0).clamp(6, (width / 4).clamp(6, 32))
}

/// A reporter's name, without what its events tell anyway; none where it is the world itself, or a person.
fn short(who: &str) -> &str {
    let who = who.trim_end_matches("/glusterd");
    if matches!(who, "keeper" | "shell") {
        ""
    } else {
        who.strip_prefix("container:").unwrap_or(who)
    }
}

/// One event: when (as the world's clock shows it), who (in so many columns), what.
pub(crate) fn line(scene: &Scene<'_>, event: &Event, names: usize, width: usize) -> Line<'static> {
    let (paint, text) = describe(&scene.ui.texts, event);
    let ms = event.began().saturating_sub(scene.world.began) / 1000;
    let when = format!("{:>3}:{:02}.{:03}", ms / 60_000, ms / 1000 % 60, ms % 1000);
    let who = left(short(&event.who), names);
    let room = width.saturating_sub(13 + names);
    Line::from(vec![
        scene.span(Paint::Dim, format!("{when}  ")),
        scene.span(Paint::Bright, format!("{who} ")),
        scene.span(paint, clip(&text, room)),
    ])
}

/// Returns the event numbered `seq` and its causes, the earliest first.
pub fn chain<'a>(scene: &Scene<'a>, seq: u64) -> Vec<&'a Event> {
    causes::chain(&scene.for_diagram(), seq)
}

/// Returns the commands and faults that were in effect when `event` happened, the earliest first.
pub fn breaks<'a>(scene: &Scene<'a>, event: &'a Event) -> Vec<&'a Event> {
    causes::breaks(&scene.for_diagram(), event)
}
