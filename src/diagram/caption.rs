//! Draws the caption above a diagram: what is happening, and why.

use ratatui::layout::Rect;

use super::canvas::Canvas;
use super::describe::describe;
use super::events::is_story;
use super::headline::{self, Sentences};
use super::scene::Scene;
use super::theme::Paint;
use super::width::{clip, columns, gap};
use super::wrap::wrap;
use crate::world::What;

/// In presentation mode, the number of rows below the headline that are reserved for a question.
pub const ASKED: u16 = 2;
/// The minimum height at which a diagram has padding.
pub const PADDED_HEIGHT: u16 = 15;

/// Draws the caption of a storage diagram and returns the remaining area. While a question is open,
/// only the headline is shown, because the rest of the caption would reveal the answer.
pub fn draw_storage_caption(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    mut sentences: Sentences,
) -> Rect {
    let padded = canvas.area.height >= PADDED_HEIGHT;
    if scene.guidance.question_open && !sentences.head.is_empty() {
        sentences = Sentences { head: sentences.head, ..Sentences::default() };
    }
    let space = usize::from(canvas.area.width.saturating_sub(if padded { 4 } else { 2 }));
    if columns(&sentences.head) + 1 + columns(&sentences.rest) > space {
        sentences.why = std::mem::take(&mut sentences.rest);
    }
    draw_caption(canvas, scene, sentences, (padded, canvas.area.height > 8))
}

/// Describes the latest notable event that satisfies `kind`.
pub fn last(scene: &Scene<'_>, kind: impl Fn(&What) -> bool) -> String {
    let last = scene.world.recent.iter().rev().find(|event| kind(&event.what) && is_story(event));
    last.map_or(String::new(), |event| {
        let what = describe(&scene.texts, event).1;
        match event.who.strip_prefix("container:") {
            Some(who) => {
                scene.texts.with("who-what", &[("who", who.into()), ("what", what.into())])
            }
            None => what,
        }
    })
}

/// Draws a caption and returns the remaining area.
pub fn draw_caption(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    sentences: Sentences,
    (padded, reason): (bool, bool),
) -> Rect {
    let area = canvas.area;
    let presenting = scene.presenting;
    // An audience cannot read dim text.
    let (text, dim) =
        if presenting { (Paint::Bright, Paint::Bright) } else { (Paint::Text, Paint::Dim) };
    let padded = padded && !presenting;
    if presenting {
        canvas
            .fill(Rect { height: 1 + ASKED, ..area }, canvas.theme.on(Paint::Text, Paint::Ground));
    }
    let (inset, above, below) = if padded { (2, 1, 1) } else { (1, 0, 0) };
    // Hide the caption while the audience is being asked a question, because the caption would
    // reveal the answer.
    let asks = presenting && !scene.past && scene.guidance.asks_audience;
    let sentences =
        if asks { Sentences::default() } else { headline::decided(scene).unwrap_or(sentences) };
    let Sentences { head, rest, why } = sentences;
    let (x, y, space) = (area.x + inset, area.y + above, area.width.saturating_sub(2 * inset));
    let mut from = x;
    if scene.rewound && scene.placement.is_main {
        // Measure "N seconds ago" from the last event, as the timeline does.
        let last = scene.history.events().next_back().map_or(scene.now, |event| event.at);
        let seconds = last.saturating_sub(scene.now) / 1_000_000;
        let ago = scene.texts.with("seconds-ago", &[("n", seconds.into())]);
        from = canvas.put(x, y, &format!(" {ago} "), scene.on(Paint::Ink, Paint::Bright)) + 1;
    }
    // If only one of the headline's two parts fits, show the second part, which is more specific.
    let left = usize::from((x + space).saturating_sub(from));
    if !head.is_empty() && (columns(&head) + columns(&rest) < left || columns(&rest) > left) {
        from = canvas.put(from, y, &head, scene.of(Paint::Bright)) + gap(&head);
    }
    let end = canvas.fit(from, y, (x + space).saturating_sub(from), &rest, scene.of(text)) + 2;
    // Show the `lab` command that is equivalent to the key just pressed.
    if let Some(command) = headline::done(scene).filter(|_| !asks) {
        let command = format!(" lab {command} ");
        let at = (x + space).saturating_sub(u16::try_from(columns(&command)).unwrap_or(u16::MAX));
        if at >= end {
            canvas.put(at, y, &command, scene.theme.on(Paint::Bright, Paint::Raised));
        }
    }
    let mut asked = scene.guidance.audience_lines.clone();
    // Keep the explanation (the `why` text) directly below the headline.
    let at = if asks || why.is_empty() || asked.len() != 1 { asked.len() } else { 0 };
    // A pane that is tall enough for padding has room for a second row of the explanation.
    let mut why_rows = wrap(&scene.span(dim, why.clone()).into(), space.into());
    if !padded || why_rows.len() > 2 {
        why_rows = vec![scene.span(dim, clip(&why, space.into())).into()];
    }
    let extra = u16::from(why_rows.len() > 1);
    asked.splice(at..at, why_rows);
    let rows = if presenting { ASKED } else { u16::from(reason) + extra };
    let (first, seen) = if asks { (y, rows + 1) } else { (y + 1, rows) };
    asked.iter().take(seen.into()).zip(first..).for_each(|(line, y)| canvas.line(x, y, line));
    let used = above + 1 + rows + below;
    Rect { y: area.y + used, height: area.height.saturating_sub(used), ..area }
}
