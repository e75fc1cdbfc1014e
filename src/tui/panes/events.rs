//! The event list: the notable events, the newest last.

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

/// The minimum width at which an event's time and the process that reported it get their own
/// columns.
const WIDE: usize = 54;

/// Draws the event list.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    ground(scene, area, buffer, scene.pane());
    let inside = margin(area);
    put(buffer, inside, inside.x, inside.y, &scene.tr("pane-events"), scene.of(Paint::Bright));
    let gap = if inside.height > 8 { 2 } else { 1 };
    let space = Rect { y: inside.y + gap, height: inside.height.saturating_sub(gap), ..inside };
    for (line, y) in lines(scene, space.width.into(), space.height.into()).iter().zip(space.top()..)
    {
        put_line(buffer, space, y, line);
    }
}

fn lines(scene: &Scene<'_>, width: usize, height: usize) -> Vec<Line<'static>> {
    // Hide the events of the step's setup.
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

/// Formats an event for a narrow pane, where it is wrapped instead of cut off.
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

/// Returns the width of the column for the reporters of these events.
pub(crate) fn names<'a>(events: impl Iterator<Item = &'a Event>, width: usize) -> usize {
    events.map(|e| columns(short(&e.who))).max().unwrap_or(0).clamp(6, (width / 4).clamp(6, 32))
}

/// Shortens the name of the process that reported an event, by dropping the parts that the event's
/// description repeats. Returns an empty string for the keeper and the shell.
fn short(who: &str) -> &str {
    let who = who.trim_end_matches("/glusterd");
    if matches!(who, "keeper" | "shell") {
        ""
    } else {
        who.strip_prefix("container:").unwrap_or(who)
    }
}

/// Formats an event as its time, reporter and description. The `names` argument is the width of the
/// reporter's column.
pub(crate) fn line(scene: &Scene<'_>, event: &Event, names: usize, width: usize) -> Line<'static> {
    let (paint, text) = describe(&scene.ui.texts, event);
    let ms = event.began().saturating_sub(scene.world.began) / 1000;
    let when = format!("{:>3}:{:02}.{:03}", ms / 60_000, ms / 1000 % 60, ms % 1000);
    let who = left(short(&event.who), names);
    let space = width.saturating_sub(13 + names);
    Line::from(vec![
        scene.span(Paint::Dim, format!("{when}  ")),
        scene.span(Paint::Bright, format!("{who} ")),
        scene.span(paint, clip(&text, space)),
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
