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
/// From so many rows on there is air around the picture.
pub const AIRY: u16 = 15;

/// The sentences over a picture of storage; gives what is left below them. While a question is open they say what is, and not why:
/// that would be the answer.
pub fn say(canvas: &mut Canvas<'_>, scene: &Scene<'_>, mut sentences: Sentences) -> Rect {
    let airy = canvas.area.height >= AIRY;
    if scene.guidance.question_open && !sentences.head.is_empty() {
        sentences = Sentences { head: sentences.head, ..Sentences::default() };
    }
    let room = usize::from(canvas.area.width.saturating_sub(if airy { 4 } else { 2 }));
    if columns(&sentences.head) + 1 + columns(&sentences.rest) > room {
        sentences.why = std::mem::take(&mut sentences.rest);
    }
    speak(canvas, scene, sentences, (airy, canvas.area.height > 8))
}

/// What was told last of a kind, and is worth telling: who, and what.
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

/// The sentences; gives what is left below them.
pub fn speak(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    sentences: Sentences,
    (airy, reason): (bool, bool),
) -> Rect {
    let area = canvas.area;
    let in_hall = scene.presenting;
    // From the last row nobody reads what is dim.
    let (text, dim) =
        if in_hall { (Paint::Bright, Paint::Bright) } else { (Paint::Text, Paint::Dim) };
    let airy = airy && !in_hall;
    if in_hall {
        canvas
            .fill(Rect { height: 1 + ASKED, ..area }, canvas.theme.on(Paint::Text, Paint::Ground));
    }
    let (inset, above, below) = if airy { (2, 1, 1) } else { (1, 0, 0) };
    // What goes on would answer what the hall is asked.
    let asks = in_hall && !scene.past && scene.guidance.asks_audience;
    let sentences =
        if asks { Sentences::default() } else { headline::decided(scene).unwrap_or(sentences) };
    let Sentences { head, rest, why } = sentences;
    let (x, y, room) = (area.x + inset, area.y + above, area.width.saturating_sub(2 * inset));
    let mut from = x;
    if scene.rewound && scene.placement.is_main {
        // As the timeline counts: up to what happened last.
        let last = scene.history.events().next_back().map_or(scene.now, |event| event.at);
        let seconds = last.saturating_sub(scene.now) / 1_000_000;
        let ago = scene.texts.with("seconds-ago", &[("n", seconds.into())]);
        from = canvas.put(x, y, &format!(" {ago} "), scene.on(Paint::Ink, Paint::Bright)) + 1;
    }
    // Where there is no room for both, what goes on says more, if it is whole.
    let left = usize::from((x + room).saturating_sub(from));
    if !head.is_empty() && (columns(&head) + columns(&rest) < left || columns(&rest) > left) {
        from = canvas.put(from, y, &head, scene.of(Paint::Bright)) + gap(&head);
    }
    let end = canvas.fit(from, y, (x + room).saturating_sub(from), &rest, scene.of(text)) + 2;
    // What a key did has a name in the shell.
    if let Some(command) = headline::done(scene).filter(|_| !asks) {
        let command = format!(" lab {command} ");
        let at = (x + room).saturating_sub(u16::try_from(columns(&command)).unwrap_or(u16::MAX));
        if at >= end {
            canvas.put(at, y, &command, scene.theme.on(Paint::Bright, Paint::Raised));
        }
    }
    let mut asked = scene.guidance.audience_lines.clone();
    // Both sentences of what goes on stand together.
    let at = if asks || why.is_empty() || asked.len() != 1 { asked.len() } else { 0 };
    // A padded pane has room for a second row of the reason.
    let mut why_rows = wrap(&scene.span(dim, why.clone()).into(), room.into());
    if !airy || why_rows.len() > 2 {
        why_rows = vec![scene.span(dim, clip(&why, room.into())).into()];
    }
    let extra = u16::from(why_rows.len() > 1);
    asked.splice(at..at, why_rows);
    let rows = if in_hall { ASKED } else { u16::from(reason) + extra };
    let (first, seen) = if asks { (y, rows + 1) } else { (y + 1, rows) };
    asked.iter().take(seen.into()).zip(first..).for_each(|(line, y)| canvas.line(x, y, line));
    let used = above + 1 + rows + below;
    Rect { y: area.y + used, height: area.height.saturating_sub(used), ..area }
}
