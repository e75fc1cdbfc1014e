//! The path of the last request to a volume, from the kernel through the client's translators to
//! the bricks. The layers are listed in the order in which a request passes them. Each layer is
//! highlighted once the request has reached it, and says what it did.

use std::collections::BTreeSet;

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;

use super::canvas::Canvas;
use super::caption::draw_storage_caption;
use super::headline::Sentences;
use super::name_table::beside;
use super::scene::Scene;
use super::theme::Paint;
use super::width::{columns, left};
use crate::world::World;
use crate::world::volume::Step;

/// The layers before the network, each with the colour of its owner: the kernel or the client.
const LAYERS: [(&str, u64); 6] =
    [("vfs", 2), ("fuse", 2), ("write-behind", 1), ("dht", 1), ("afr", 1), ("client", 1)];
/// The width of a layer's name and the width of its description.
const NAME: u16 = 14;
const DOES: u16 = 29;
/// If a request took more than this many microseconds, assume that the user watched it in slow
/// motion.
const LONG: u64 = 2_000_000;
/// How long a request stays on the screen, in microseconds. `FOLLOWED_FOR` applies instead if the
/// user watched the request in slow motion.
const SHOWN_FOR: u64 = 6_000_000;
const FOLLOWED_FOR: u64 = 20_000_000;

/// Returns the steps of the newest request whose operation is known. Requests from the lab's setup
/// are ignored.
fn last<'a>(scene: &Scene<'a>) -> Vec<&'a Step> {
    let is_new = |step: &&Step| step.at > scene.step_start.1;
    let steps: Vec<&Step> = scene.world.volume.steps.iter().filter(is_new).collect();
    let requests: BTreeSet<u64> = steps.iter().map(|step| step.request).collect();
    let of = |request: u64| {
        steps.iter().copied().filter(move |step| step.request == request).collect::<Vec<_>>()
    };
    requests.into_iter().rev().map(of).find(|steps| subject(steps).is_some()).unwrap_or_default()
}

/// Returns whether the user is watching a request in slow motion. This is assumed if the world is
/// slowed down or frozen, or if the request took unusually long.
pub fn is_followed(scene: &Scene<'_>) -> bool {
    let steps = last(scene);
    let (Some(first), Some(last)) = (steps.first(), steps.last()) else { return false };
    let slow = scene.world.speed < 1.0 || scene.world.frozen;
    (slow || last.at - first.at > LONG) && scene.now < last.at + FOLLOWED_FOR
}

/// Returns the wall time at which the last request stops being shown.
pub fn fades(world: &World) -> Option<u64> {
    world.volume.steps.back().map(|step| step.at + SHOWN_FOR)
}

/// Returns the operation that was just sent to `brick`, the file it applies to, and whether the
/// operation has arrived.
pub fn to<'a>(scene: &Scene<'a>, brick: &str) -> Option<(&'a str, &'a str, bool)> {
    let steps = last(scene);
    let (what, path) = subject(&steps)?;
    let sent = |step: &&&Step| {
        step.layer == "client" && step.args.get("brick").is_some_and(|to| to == brick)
    };
    let sent = steps.iter().find(sent).filter(|step| scene.now < step.at + SHOWN_FOR);
    sent.map(|_| (what, path, steps.iter().any(|step| step.layer == "posix" && step.who == brick)))
}

/// Returns the everyday name of a file operation, or `fop` itself if it has none.
pub fn word(scene: &Scene<'_>, fop: &str) -> String {
    scene.texts.find(&format!("fop-{fop}")).unwrap_or_else(|| fop.to_owned())
}

/// Returns the operation and the file of a request.
fn subject<'a>(steps: &[&'a Step]) -> Option<(&'a str, &'a str)> {
    let arg = |name: &str| steps.iter().find_map(|step| step.args.get(name));
    Some((arg("fop")?, arg("path").or_else(|| arg("name"))?.trim_start_matches('/')))
}

/// Draws the layers, with the bricks below them.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, scene.pane(), area, buffer);
    let (steps, texts) = (last(scene), &scene.texts);
    let Some((what, path)) = subject(&steps) else {
        draw_storage_caption(
            &mut canvas,
            scene,
            Sentences { rest: texts.get("request-empty"), ..Sentences::default() },
        );
        return;
    };
    let args = [("what", word(scene, what).into()), ("path", path.into())];
    let head = texts.with("request-head", &args);
    let done = steps.iter().any(|step| ["way-done", "way-missed"].contains(&step.note.as_str()));
    let (rest, why) =
        if done { ("request-done", None) } else { ("request-rest", Some("request-why")) };
    let why = why.map(|why| texts.get(why)).unwrap_or_default();
    let rest =
        draw_storage_caption(&mut canvas, scene, Sentences { head, rest: texts.get(rest), why });
    let now = steps.last().map(|step| (step.layer.as_str(), step.who.as_str()));
    let padding = if rest.height > 2 * 6 + 4 { 2 } else { 1 };
    let mut y = rest.y;
    for (layer, colour) in LAYERS {
        let step = steps.iter().rev().find(|step| step.layer == layer);
        let here = now.is_some_and(|(at, _)| at == layer);
        draw_layer(
            &mut canvas,
            scene,
            Rect { y, height: 1, ..rest },
            (layer, colour),
            step.copied(),
            here,
        );
        y += padding;
    }
    let below = Rect { y, height: rest.bottom().saturating_sub(y), ..rest };
    disks(&mut canvas, scene, below, &steps);
}

/// Draws one layer: its purpose and its last action.
fn draw_layer(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    at: Rect,
    (layer, colour): (&str, u64),
    step: Option<&Step>,
    here: bool,
) {
    let (theme, texts) = (canvas.theme, &scene.texts);
    let style = match step {
        _ if here => theme.on(Paint::Ink, Paint::Bright).add_modifier(Modifier::BOLD),
        Some(_) => theme.on(Paint::Ink, Paint::Lit(colour)).add_modifier(Modifier::BOLD),
        None => theme.on(Paint::Soft(colour), Paint::Dark(colour)),
    };
    let x = canvas.put(at.x + 1, at.y, &left(&format!(" {layer}"), NAME.into()), style) + 1;
    let space = at.right().saturating_sub(x);
    let does = texts.get(&format!("does-{layer}"));
    let Some(step) = step.filter(|_| space > DOES + 20) else {
        canvas.fit(x, at.y, space, &does, scene.of(Paint::Text));
        return;
    };
    canvas.fit(x, at.y, DOES - 1, &does, scene.of(Paint::Dim));
    let args: Vec<_> = step
        .args
        .iter()
        .map(|(key, value)| (key.as_str(), plain(scene, key, value).into()))
        .collect();
    canvas.fit(x + DOES, at.y, space - DOES, &texts.with(&step.note, &args), scene.of(Paint::Text));
}

/// Formats an argument of a step, translating the names of file operations.
fn plain(scene: &Scene<'_>, key: &str, value: &str) -> String {
    let words = || value.split('+').map(|fop| word(scene, fop)).collect::<Vec<_>>().join(" + ");
    if key == "fops" { words() } else { value.to_owned() }
}

/// Draws the target bricks, each with the system call that it made. A brick is highlighted once the
/// request has arrived there.
fn disks(canvas: &mut Canvas<'_>, scene: &Scene<'_>, area: Rect, steps: &[&Step]) {
    let mut bricks: Vec<&str> = Vec::new();
    for brick in
        steps.iter().filter(|step| step.layer == "client").filter_map(|step| step.args.get("brick"))
    {
        if !bricks.contains(&brick.as_str()) {
            bricks.push(brick);
        }
    }
    bricks.sort_unstable();
    let (theme, gap) = (canvas.theme, u16::from(area.height > 3));
    for (brick, at) in bricks.iter().zip(beside(area, bricks.len())) {
        let there = steps.iter().any(|step| step.who == *brick);
        let style = if there {
            theme.on(Paint::Ink, Paint::Lit(4))
        } else {
            theme.on(Paint::Soft(4), Paint::Dark(4))
        };
        if gap > 0 {
            let middle = f64::from(at.x * 2 + at.width);
            (0..2).for_each(|dot| {
                canvas.dot((middle, f64::from(at.y * 4 + dot * 2)), theme.of(Paint::Half(4)))
            });
            canvas.settle();
        }
        let server = brick.split(':').next().unwrap_or(brick);
        let name = format!(" {server}{}", if there { " ✓" } else { "" });
        canvas.put(
            at.x,
            at.y + gap,
            &left(&name, at.width.into()),
            style.add_modifier(Modifier::BOLD),
        );
        // Show the operation itself rather than the changelog updates, and omit the brick's path.
        let calls = steps
            .iter()
            .filter(|step| step.who == *brick)
            .filter_map(|step| step.args.get("calls"));
        let call = calls
            .flat_map(|calls| calls.split("; "))
            .find(|call| !call.starts_with("setxattr("))
            .unwrap_or_default();
        let folder = brick.split_once(':').map_or("", |(_, path)| path);
        let call = call.replace(&format!("{folder}/"), "");
        let call = if columns(&call) + 1 > at.width.into() {
            call.split('(').next().unwrap_or_default()
        } else {
            &call
        };
        canvas.fit(
            at.x + 1,
            at.y + gap + 1,
            at.width.saturating_sub(1),
            call,
            scene.of(Paint::Text),
        );
    }
}
