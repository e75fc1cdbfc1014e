//! # The pictures
//!
//! Of Raft, and in the same language of storage: a [`name_table`] of names and of what has them.
//!
//! A colour is a term; lit is settled and dark is not; what is connected stands on the same ground. Four pieces carry
//! everything: the [`node_box`] that stands for a node, the places on it that a majority fills, the pill of a [`message`] on
//! its [`message_path`], and the ground that a [`partition`] splits. All is worked out from the world, the recent past of its links
//! ([`super::recent_traffic`]) and the time; nothing is remembered between two pictures.
//!
//! Painted in this order: grounds, ways, pills, plates, words. [`super::recent_traffic::Pulse::next`] says when the
//! next cell changes by itself.

mod canvas;
mod container;
mod headline;
mod large_node;
mod legend;
mod links;
pub mod log;
pub mod message;
mod message_path;
mod name_table;
pub mod node_box;
mod node_rows;
pub mod node_state;
pub mod partition;
pub mod request;
mod timeline;
mod union;
mod volume;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;

pub use self::container::draw as container;
pub use self::headline::{Sentences, missing_majority, sentences, verdict};
pub use self::union::draw as union;
pub use self::volume::lacks;

use self::canvas::Canvas;
use self::node_box::Light;
use self::node_state::Face;
use self::partition::Ground;
use super::panes::events::{describe, is_story};
use super::panes::guide;
use super::scene::Scene;
use super::screen_state::PaneId;
use super::theme::Paint;
use super::width::{clip, columns, gap};
use crate::world::What;

/// From so many rows on there is air around the picture.
const AIRY: u16 = 15;

/// The nodes and what travels between them, below the two sentences.
pub fn raft(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.ui.theme, scene.pane(), area, buffer);
    let groups = partition::groups(scene.world);
    if groups.is_empty() {
        let text = scene.tr("cluster-empty");
        canvas.put(area.x + 2, area.y + area.height / 2, &text, scene.of(Paint::Dim));
        return;
    }
    let airy = area.height >= AIRY;
    let split = groups.len() > 1;
    // A low picture has a row for the reason, or for the words over its grounds.
    let rest = speak(&mut canvas, scene, sentences(scene), (airy, airy || !split));
    let rest =
        if airy && !split { Rect { height: rest.height.saturating_sub(1), ..rest } } else { rest };
    let sizes =
        if scene.ui.hall.is_some() { &partition::SIZES[..] } else { &partition::SIZES[2..] };
    match sizes.iter().find_map(|size| partition::arrange(&groups, rest, *size)) {
        Some(grounds) => plates(&mut canvas, scene, &grounds),
        None => node_rows::draw(&mut canvas, scene, rest),
    }
}

/// A volume; while somebody follows a request to it, the way of that.
pub fn volume(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let draw = if request::is_followed(scene) { request::draw } else { volume::draw };
    draw(scene, area, buffer);
}

/// The way of the last request; where that has the volume's place, the volume.
pub fn request(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let taken = scene.ui.layout(scene.world).panes.iter().any(|(pane, _)| *pane == PaneId::Volume);
    let draw = if taken && request::is_followed(scene) { volume::draw } else { request::draw };
    draw(scene, area, buffer);
}

/// The sentences over a picture of storage; gives what is left below them. While a question is open they say what is, and not why:
/// that would be the answer.
fn say(canvas: &mut Canvas<'_>, scene: &Scene<'_>, mut sentences: Sentences) -> Rect {
    let airy = canvas.area.height >= AIRY;
    if scene.ui.wonders() && !sentences.head.is_empty() {
        sentences = Sentences { head: sentences.head, ..Sentences::default() };
    }
    let room = usize::from(canvas.area.width.saturating_sub(if airy { 4 } else { 2 }));
    if columns(&sentences.head) + 1 + columns(&sentences.rest) > room {
        sentences.why = std::mem::take(&mut sentences.rest);
    }
    speak(canvas, scene, sentences, (airy, canvas.area.height > 8))
}

/// What was told last of a kind, and is worth telling: who, and what.
fn last(scene: &Scene<'_>, kind: impl Fn(&What) -> bool) -> String {
    let last = scene.world.recent.iter().rev().find(|event| kind(&event.what) && is_story(event));
    last.map_or(String::new(), |event| {
        let what = describe(&scene.ui.texts, event).1;
        match event.who.strip_prefix("container:") {
            Some(who) => {
                scene.ui.texts.with("who-what", &[("who", who.into()), ("what", what.into())])
            }
            None => what,
        }
    })
}

/// The sentences; gives what is left below them.
fn speak(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    sentences: Sentences,
    (airy, reason): (bool, bool),
) -> Rect {
    let area = canvas.area;
    let in_hall = scene.ui.hall.is_some();
    // From the last row nobody reads what is dim.
    let (text, dim) =
        if in_hall { (Paint::Bright, Paint::Bright) } else { (Paint::Text, Paint::Dim) };
    let airy = airy && !in_hall;
    if in_hall {
        canvas.fill(
            Rect { height: 1 + guide::ASKED, ..area },
            canvas.theme.on(Paint::Text, Paint::Ground),
        );
    }
    let (inset, above, below) = if airy { (2, 1, 1) } else { (1, 0, 0) };
    // What goes on would answer what the hall is asked.
    let asks = in_hall && !scene.past && guide::asks(scene);
    let sentences =
        if asks { Sentences::default() } else { headline::decided(scene).unwrap_or(sentences) };
    let Sentences { head, rest, why } = sentences;
    let (x, y, room) = (area.x + inset, area.y + above, area.width.saturating_sub(2 * inset));
    let mut from = x;
    let is_first =
        scene.ui.layout(scene.world).panes.first().is_some_and(|(_, place)| *place == area);
    if scene.is_back() && is_first {
        // As the timeline counts: up to what happened last.
        let last = scene.ui.past.events().next_back().map_or(scene.now, |event| event.at);
        let seconds = last.saturating_sub(scene.now) / 1_000_000;
        let ago = scene.ui.texts.with("seconds-ago", &[("n", seconds.into())]);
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
            canvas.put(at, y, &command, scene.ui.theme.on(Paint::Bright, Paint::Raised));
        }
    }
    let mut asked = if in_hall { guide::hall(scene, room.into()) } else { Vec::new() };
    // Both sentences of what goes on stand together.
    let at = if asks || why.is_empty() || asked.len() != 1 { asked.len() } else { 0 };
    asked.insert(at, scene.span(dim, clip(&why, room.into())).into());
    let rows = if in_hall { guide::ASKED } else { reason.into() };
    let (first, seen) = if asks { (y, rows + 1) } else { (y + 1, rows) };
    asked.iter().take(seen.into()).zip(first..).for_each(|(line, y)| canvas.line(x, y, line));
    let used = above + 1 + rows + below;
    Rect { y: area.y + used, height: area.height.saturating_sub(used), ..area }
}

fn plates(canvas: &mut Canvas<'_>, scene: &Scene<'_>, grounds: &[Ground]) {
    if grounds.len() > 1 {
        split(canvas, scene, grounds);
    }
    let log = !scene.ui.layout(scene.world).panes.iter().any(|(pane, _)| *pane == PaneId::Log);
    let all: Vec<_> = grounds
        .iter()
        .flat_map(|g| &g.plates)
        .filter_map(|(name, area)| {
            let node = scene.world.raft.nodes.get(name)?;
            Some((name.as_str(), *area, node_state::face(scene, name, node, log)))
        })
        .collect();
    for (_, area, _) in all.iter().filter(|(_, _, face)| face.light.is_none()) {
        node_box::ghost(canvas, *area);
    }
    links::draw(canvas, scene, grounds);
    for (name, area, face) in &all {
        stand(canvas, scene, name, *area, face);
    }
}

/// The grounds that a partition made, how many nodes run on each, and the cut between them.
fn split(canvas: &mut Canvas<'_>, scene: &Scene<'_>, grounds: &[Ground]) {
    let (theme, world) = (canvas.theme, scene.world);
    let top = grounds.iter().map(|g| g.area.y).min().unwrap_or(0);
    canvas.fill(
        Rect { y: top, height: canvas.area.bottom() - top, ..canvas.area },
        theme.on(Paint::Text, Paint::Ground),
    );
    for Ground { area, plates } in grounds {
        canvas.fill(*area, theme.on(Paint::Text, canvas.ground));
        let running = plates.iter().filter(|(name, _)| world.runs(name)).count();
        let majority = running >= node_state::majority(world);
        let text = scene.tr(if majority { "ground-majority" } else { "ground-minority" });
        let end = canvas.put(
            area.x + 1,
            area.y,
            &format!("{running}/{}", world.raft.nodes.len()),
            scene.of(Paint::Bright),
        );
        canvas.fit(
            end + 1,
            area.y,
            area.right().saturating_sub(end + 1),
            &text,
            scene.of(Paint::Text),
        );
        let bad = scene.of(Paint::Bad);
        if area.right() < canvas.area.right() {
            for y in top..canvas.area.bottom() {
                canvas.put(area.right() + partition::GAP / 2, y, "╎", bad);
            }
        }
        if grounds.iter().any(|below| below.area.x == area.x && below.area.y > area.y) {
            canvas.put(area.x, area.bottom(), &"╌".repeat(area.width.into()), bad);
        }
    }
}

/// A node's plate, or the words in the place of one that is down.
fn stand(canvas: &mut Canvas<'_>, scene: &Scene<'_>, name: &str, area: Rect, face: &Face) {
    let (theme, term) = (canvas.theme, face.term);
    let (x, room) = (area.x + 2, area.width - 4);
    let chosen = scene.ui.node.as_deref() == Some(name);
    let Some(light) = face.light else {
        if area.height > 3 {
            return large_node::down(canvas, scene, name, area);
        }
        let style = if chosen {
            scene.of(Paint::Selected)
        } else {
            scene.of(Paint::Bad).add_modifier(Modifier::BOLD)
        };
        let end = canvas.put(x, area.y + 1, &format!("✗ {name}"), style) + 1;
        canvas.fit(
            end,
            area.y + 1,
            (x + room).saturating_sub(end),
            &face.role,
            scene.of(Paint::Dim),
        );
        return;
    };
    let (ground, mut first) = node_box::grounds(theme, term, light);
    if chosen {
        first = scene.of(Paint::Selected);
    }
    node_box::body(canvas, area, (ground, first));
    if area.height > 3 {
        return large_node::stand(canvas, scene, name, area, (face, ground, first));
    }
    let lit = chosen || matches!(light, Light::Top | Light::Whole);
    let bold = first.add_modifier(Modifier::BOLD);
    let strong =
        if lit { bold } else { ratatui::style::Style { fg: scene.of(Paint::Bright).fg, ..bold } };
    let style = if lit { bold } else { first };
    let end = canvas.put(x, area.y, name, strong) + 1;
    let of = scene.ui.texts.with("plate-term", &[("term", term.into())]);
    let right = (x + room).saturating_sub(u16::try_from(columns(&of)).unwrap_or(0));
    canvas.put(end, area.y, &clip(&face.role, usize::from(right.saturating_sub(end + 1))), style);
    canvas.put(right, area.y, &of, style);
    for (part, y) in face.parts.iter().zip(area.y + 1..) {
        node_box::part(canvas, (x, y), room, part, term, (ground, light == Light::Whole));
    }
}

/// The logs of all nodes.
pub fn log(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.ui.theme, scene.pane(), area, buffer);
    let air = u16::from(area.height >= 8);
    canvas.area = Rect {
        x: area.x + 1,
        y: area.y + air,
        width: area.width.saturating_sub(1),
        height: area.height.saturating_sub(air),
    };
    log::draw(&mut canvas, scene.world, &scene.ui.texts);
}

/// Who led which term.
pub fn eras(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.ui.theme, Paint::Ground, area, buffer);
    timeline::draw(&mut canvas, scene);
}

/// Every sign and its meaning: the first page of the help. 80 columns and 21 rows are enough.
pub fn signs(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.ui.theme, Paint::Pane, area, buffer);
    canvas.area = Rect {
        x: area.x + 2,
        y: area.y + 1,
        width: area.width.saturating_sub(2),
        height: area.height.saturating_sub(1),
    };
    legend::draw(&mut canvas, scene);
}
