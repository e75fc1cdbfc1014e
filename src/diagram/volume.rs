//! The volume diagram. The mount point is a bar across the top, and writes travel down from it to
//! the bricks. Each brick is a box that lists its files: bright if the copy is current, dim if it
//! is stale. Before a volume exists, the diagram shows the servers and their peers.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use fluent_bundle::FluentValue;
use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::Modifier;
use ratatui::text::Line;

use super::canvas::Canvas;
use super::caption::draw_storage_caption;
use super::headline::Sentences;
use super::name_table::{Cell, beside, surplus};
use super::scene::Scene;
use super::theme::Paint;
use super::width::{clip, columns, gap, left, tail};
use super::wrap::wrap;
use super::{large_node, node_box, request};
use crate::i18n::size;
use crate::raft::Term;
use crate::volume::definition::{Brick, Status, Volume};
use crate::volume::replicate::{Kids, Shape};
use crate::world::volume::{Copies, Copy};
use crate::world::world_state::{Process, State};
use crate::world::{Event, What};

/// The minimum width of a brick.
const MIN_BRICK_WIDTH: u16 = 17;

/// Draws the most recently used volume, or the pool if there is no volume.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, scene.pane(), area, buffer);
    let (sentences, paint): (_, fn(&mut Canvas<'_>, &Scene<'_>, Rect)) =
        match scene.world.volume.latest() {
            Some(volume) => (sentences(scene, volume), bricks),
            None => (pool_caption(scene), pool),
        };
    let rest = draw_storage_caption(&mut canvas, scene, sentences);
    paint(&mut canvas, scene, rest);
}

/// Returns the servers that have glusterd, and a function that tests whether two of those servers
/// are connected peers.
fn servers_and_peers<'a>(scene: &Scene<'a>) -> (Vec<&'a str>, impl Fn(&str, &str) -> bool) {
    let world = scene.world;
    let known = || world.volume.pool.values().flatten().map(|(peer, _)| peer);
    // Omit a server that is down and is not a peer of any other.
    let is_there = |one: &&Process| {
        one.role == "glusterd" && (one.is_alive() || known().any(|peer| *peer == one.machine))
    };
    let servers_and_peers = world.processes.values().filter(is_there);
    let knows = |a: &str, b: &str| {
        let peers = world.volume.pool.get(&format!("{a}/glusterd"));
        peers.is_some_and(|peers| peers.iter().any(|(peer, up)| peer == b && *up))
    };
    let all: BTreeSet<&str> = servers_and_peers.map(|process| process.machine.as_str()).collect();
    (all.into_iter().collect(), move |a: &str, b: &str| knows(a, b) || knows(b, a))
}

/// Returns the caption for a pool without volumes.
fn pool_caption(scene: &Scene<'_>) -> Sentences {
    let (servers, knows) = servers_and_peers(scene);
    let texts = &scene.texts;
    let alone: Vec<&str> =
        servers.iter().copied().filter(|a| !servers.iter().any(|b| knows(a, b))).collect();
    let id = match (servers.len(), alone.len()) {
        (0, _) => return Sentences { rest: scene.tr("volume-empty"), ..Sentences::default() },
        (all, alone) if all == alone => "pool-none",
        (_, 0) => "pool-whole",
        _ => "pool-part",
    };
    let args = [("count", servers.len().into()), ("alone", texts.list(&alone).into())];
    let say = |id: &str| texts.with(id, &args);
    Sentences { head: say(id), rest: say(&format!("{id}-rest")), why: say("pool-why") }
}

/// Draws the servers, highlighting those that have peers.
fn pool(canvas: &mut Canvas<'_>, scene: &Scene<'_>, area: Rect) {
    let (servers, knows) = servers_and_peers(scene);
    // Each box must be tall enough to list all other servers.
    let high = area.height.min(2 + u16::try_from(servers.len()).unwrap_or(0).max(3));
    let area = Rect { height: high, y: area.y + (area.height - high) / 3, ..area };
    for (server, at) in servers.iter().zip(beside(area, servers.len())) {
        let known: Vec<&str> =
            servers.iter().copied().filter(|other| knows(server, other)).collect();
        let (ground, ink) = match known.is_empty() {
            true => (canvas.theme.on(Paint::Text, Paint::Raised), Paint::Bright),
            false => (canvas.theme.on(Paint::Ink, Paint::Lit(1)), Paint::Ink),
        };
        node_box::body(canvas, at, (ground, ground));
        let (x, space) = (at.x + 2, at.width.saturating_sub(3));
        let strong =
            if known.is_empty() { scene.of(ink) } else { ground }.add_modifier(Modifier::BOLD);
        canvas.fit(x, at.y + 1, space, server, strong);
        let words = if known.is_empty() { "pool-alone" } else { "pool-knows" };
        let words = scene.texts.with(words, &[("who", scene.texts.list(&known).into())]);
        let words = wrap(&Line::from(words), space.into());
        for (line, y) in words.iter().zip(at.y + 2..at.bottom()) {
            canvas.fit(x, y, space, &line.to_string(), ground);
        }
    }
}

fn process<'a>(scene: &Scene<'a>, brick: &Brick) -> Option<&'a Process> {
    scene.world.processes.get(&brick.name())
}

/// Draws the mount point and the bricks, with one replica set per row. Does nothing if there is no
/// volume.
pub fn bricks(canvas: &mut Canvas<'_>, scene: &Scene<'_>, area: Rect) {
    let Some(volume) = scene.world.volume.latest() else { return };
    let count = volume.bricks.len();
    let per_row = if volume.is_replicated() {
        volume.replica
    } else {
        count.min((area.width / MIN_BRICK_WIDTH).max(1).into())
    };
    let lines = u16::try_from(count.div_ceil(per_row)).unwrap_or(u16::MAX).max(1);
    let files = files(scene, volume);
    // Use spare rows to lengthen the paths to the bricks. When the boxes are drawn large, make the
    // boxes taller instead, because that is easier to read.
    let needed = 6 + 2 * u16::try_from(files.len()).unwrap_or(0).max(2);
    let spare = if is_large(canvas, scene) {
        0
    } else {
        area.height.saturating_sub(needed.saturating_mul(lines) + 2)
    };
    let ways = 1 + spare.clamp(u16::from(area.height > 12), 6);
    let mount_bar = Rect { x: area.x + 1, width: area.width.saturating_sub(2), height: 1, ..area };
    self::mount_bar(canvas, scene, volume, mount_bar);
    let below = Rect {
        y: mount_bar.bottom() + ways,
        height: area.height.saturating_sub(mount_bar.height + ways),
        ..area
    };
    let high = below.height / lines;
    for (line, bricks) in (0..).zip((0..count).collect::<Vec<_>>().chunks(per_row)) {
        let row = Rect {
            y: below.y + line * high,
            height: high.saturating_sub(u16::from(line + 1 < lines)),
            ..below
        };
        for (i, at) in bricks.iter().zip(beside(row, per_row)) {
            if line == 0 {
                way(
                    canvas,
                    scene,
                    &volume.bricks[*i],
                    Rect { y: mount_bar.bottom(), height: ways, ..at },
                );
            }
            brick(canvas, scene, volume, *i, at, &files);
        }
    }
}

/// Returns whether to draw large boxes: in presentation mode or in a very tall pane.
fn is_large(canvas: &Canvas<'_>, scene: &Scene<'_>) -> bool {
    scene.presenting || canvas.area.height > 30
}

/// Draws the bar for the mount point.
fn mount_bar(canvas: &mut Canvas<'_>, scene: &Scene<'_>, volume: &Volume, at: Rect) {
    let mount = scene
        .world
        .volume
        .mounts
        .iter()
        .find(|(_, mounted)| *mounted == volume.name)
        .map(|(at, _)| at);
    let process = mount.and_then(|at| scene.world.processes.get(&format!("mount:{at}")));
    let bad = canvas.theme.on(Paint::Refusal, Paint::Refused);
    let (style, id) = match process.map(|process| &process.state) {
        _ if mount.is_none() => (canvas.theme.on(Paint::Text, Paint::Raised), "volume-unmounted"),
        Some(State::Ended(_)) => (bad, "volume-mount-dead"),
        Some(State::Paused) => (bad, "volume-mount-paused"),
        _ => (canvas.theme.on(Paint::Ink, Paint::Lit(1)), "volume-volume"),
    };
    canvas.fill(at, style);
    let words = scene.texts.with(id, &[("volume", volume.name.as_str().into())]);
    let name = mount.unwrap_or(&volume.name);
    let wide = u16::try_from(columns(name) + 1 + columns(&words)).unwrap_or(u16::MAX);
    let x = at.x + at.width.saturating_sub(wide) / 2;
    let end =
        canvas.fit(x, at.y, at.right().saturating_sub(x), name, style.add_modifier(Modifier::BOLD))
            + 1;
    canvas.fit(end, at.y, at.right().saturating_sub(end), &words, style);
}

/// Draws the path to a brick, with the last request if it is recent.
fn way(canvas: &mut Canvas<'_>, scene: &Scene<'_>, brick: &Brick, at: Rect) {
    let up = scene.world.is_up(&brick.name());
    let middle = at.x + at.width / 2;
    for dot in 0..at.height * 2 {
        let style = canvas.theme.of(if up { Paint::Half(1) } else { Paint::Way });
        canvas.dot((f64::from(middle * 2), f64::from(at.y * 4 + dot * 2)), style);
    }
    canvas.settle();
    let (text, style) = match request::to(scene, &brick.name()) {
        _ if scene.world.unreachable().contains(&brick.host) => {
            ("?".into(), scene.of(Paint::Bright))
        }
        _ if !up => ("✗".into(), scene.of(Paint::Bad)),
        Some((what, path, there)) => {
            let (mark, ground) = if there { ("✓ ", Paint::Good) } else { ("", Paint::Soft(1)) };
            let whole = format!(" {mark}{} {path} ", request::word(scene, what));
            let fits = columns(&whole) <= at.width.into();
            (
                if fits { whole } else { format!(" {mark}{path} ") },
                canvas.theme.on(Paint::Ink, ground),
            )
        }
        None => return,
    };
    let text = clip(&text, at.width.into());
    let x = middle.saturating_sub(u16::try_from(columns(&text)).unwrap_or(0) / 2);
    canvas.put(x, at.y + at.height / 2, &text, style.add_modifier(Modifier::BOLD));
}

/// Draws a brick: its server, path, hash range and files.
fn brick(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    volume: &Volume,
    i: usize,
    at: Rect,
    files: &[File],
) {
    let (theme, brick, set) = (canvas.theme, &volume.bricks[i], colour(volume, i));
    let is_unknown = scene.world.unreachable().contains(&brick.host);
    let down = is_unknown || volume.status == Status::Started && !scene.world.is_up(&brick.name());
    let (role, mark) = match process(scene, brick).map(|p| &p.state) {
        _ if is_unknown => ("real-unknown", scene.of(Paint::Bright)),
        Some(State::Paused) => ("volume-brick-paused", scene.of(Paint::Bad)),
        _ if down => ("volume-brick-down", scene.of(Paint::Bad)),
        _ if volume.is_arbiter(i) => {
            ("volume-arbiter", theme.on(Paint::Soft(set), Paint::Dark(set)))
        }
        _ => ("volume-brick", theme.on(Paint::Soft(set), Paint::Dark(set))),
    };
    let style =
        if down { theme.of(Paint::Dim) } else { theme.on(Paint::Soft(set), Paint::Dark(set)) };
    if down {
        // Clear the top edge of the outline for the name.
        node_box::ghost(canvas, at);
        canvas.settle();
        canvas.fill(
            Rect { x: at.x + 1, width: at.width.saturating_sub(2), height: 1, ..at },
            theme.on(Paint::Dim, canvas.ground),
        );
    } else {
        node_box::body(canvas, at, (style, style));
    }
    let (x, space) = (at.x + 1, at.width.saturating_sub(2));
    let end = canvas.fit(x, at.y, space, &brick.host, theme.of(Paint::Bright)) + 1;
    let role = scene.tr(role);
    if down || columns(&role) <= usize::from((x + space).saturating_sub(end)) {
        canvas.fit(end, at.y, (x + space).saturating_sub(end), &role, mark);
    }
    // Draw the server's number large, so that an audience can recognise the server.
    let number: String = brick.host.chars().filter(char::is_ascii_digit).collect();
    let large = is_large(canvas, scene) && at.height > 7 && space > 26 && number.len() == 1;
    let (x, space) = if large { (x + 9, space - 9) } else { (x, space) };
    if large {
        large_node::name(
            canvas,
            (at.x + 2, at.y + 2),
            &number,
            if down { theme.of(Paint::Way) } else { style },
        );
    }
    let mut first = at.y + 1;
    let mut heads = vec![tail(&brick.path, space.into())];
    heads.extend(hashes(scene, volume, i));
    heads.truncate(usize::from(at.bottom().saturating_sub(first + 2)));
    for (text, y) in heads.iter().zip(first..) {
        canvas.fit(x, y, space, text, style);
    }
    first += u16::try_from(heads.len()).unwrap_or(0);
    let below = Rect { x, y: first, width: space, height: at.bottom().saturating_sub(first) };
    contents(
        canvas,
        scene,
        below,
        i,
        files.iter().filter(|file| is_of_set(volume, i, file)).collect(),
    );
}

/// Returns whether a file is stored in the replica set of a brick.
fn is_of_set(volume: &Volume, brick: usize, (_, cells): &File) -> bool {
    let set = cells.chunks(volume.replica.max(1)).nth(brick / volume.replica.max(1));
    set.is_some_and(|cells| cells.iter().any(|cell| *cell != Cell::Empty))
}

/// Draws one row for each of these files that the brick has or should have.
fn contents(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    at: Rect,
    brick: usize,
    mut files: Vec<&File>,
) {
    let (rows, space) = (usize::from(at.height), usize::from(at.width));
    let more = surplus(files.len(), rows);
    files.truncate(files.len() - more);
    files.sort_by(|a, b| a.0.cmp(&b.0));
    if more > 0 && rows > 0 {
        let more = scene.texts.with("more-names", &[("n", more.into())]);
        canvas.fit(at.x, at.bottom() - 1, at.width, &more, scene.of(Paint::Text));
    }
    // Space the rows out if there are few, and make them taller when the boxes are drawn large.
    let step = match rows.saturating_sub(1) / files.len().max(1) {
        0 | 1 => 1,
        4.. if is_large(canvas, scene) => 4,
        _ => 2,
    };
    let height = if step == 4 { 3 } else { 1 };
    for ((path, cells), y) in
        files.into_iter().zip((at.y + u16::from(step > 1)..at.bottom()).step_by(step))
    {
        let (text, style) = (cells[brick].text(), cells[brick].style(canvas.theme));
        // If space is short, drop the size before shortening the name.
        let fits = columns(path) + columns(text) + 3 <= space;
        let word = if fits { text } else { text.split(' ').next().unwrap_or_default() };
        let name = left(&format!(" {path}"), space.saturating_sub(columns(word) + 2));
        if cells[brick] != Cell::Empty {
            canvas.fill(Rect { y, height, ..at }, style);
            canvas.put(at.x, y + height / 2, &format!("{name} {word} "), style);
        }
    }
}

/// Returns the hash range of a brick, if the volume is distributed.
fn hashes(scene: &Scene<'_>, volume: &Volume, brick: usize) -> Option<String> {
    let files = scene
        .world
        .volume
        .files
        .get(&volume.bricks[brick].name())
        .filter(|_| volume.set_count() > 1)?;
    files.range.map(|(first, last)| format!("{first:08x}-{last:08x}"))
}

/// Returns the colour of a brick's replica set.
fn colour(volume: &Volume, brick: usize) -> Term {
    (brick / volume.replica.max(1) + 1) as Term
}

/// A path and its cell for each brick.
type File = (String, Vec<Cell>);

/// Returns the files: first those with a bad copy, then the most recently written.
fn files(scene: &Scene<'_>, volume: &Volume) -> Vec<File> {
    let mut files = scene.world.volume.copies(volume);
    let is_well = |copy: &Copy| matches!(copy, Copy::Good(_) | Copy::None);
    files.sort_by_key(|file| (file.copies.iter().all(is_well), Reverse(file.written)));
    let file = |file: Copies<'_>| {
        let cells =
            file.copies.iter().enumerate().map(|(i, copy)| cell(scene, volume, i, *copy, &file));
        (
            file.path.trim_start_matches('/').to_owned() + if file.folder { "/" } else { "" },
            cells.collect(),
        )
    };
    files.into_iter().map(file).collect()
}

/// Returns the cell for one brick's copy of a file.
fn cell(scene: &Scene<'_>, volume: &Volume, brick: usize, copy: Copy, file: &Copies<'_>) -> Cell {
    let colour = colour(volume, brick);
    let size = |bytes| if file.folder { String::new() } else { size(bytes) };
    let text = || {
        let files = &scene.world.volume.files.get(&volume.bricks[brick].name())?.list;
        files
            .iter()
            .find(|other| other.path == file.path && !other.text.is_empty())
            .map(|file| file.text.clone())
    };
    match copy {
        Copy::None => Cell::Empty,
        Copy::Good(bytes) if scene.world.is_up(&volume.bricks[brick].name()) => {
            Cell::Lit(colour, format!("✓ {}", size(bytes)).trim_end().into())
        }
        Copy::Good(bytes) => Cell::Dark(colour, size(bytes)),
        Copy::Old => Cell::Dark(colour + 1, scene.tr("copy-old")),
        Copy::Split => {
            Cell::Lit(colour + brick as Term, text().unwrap_or_else(|| scene.tr("copy-split")))
        }
        Copy::Missing => Cell::No(scene.tr("copy-missing")),
        Copy::Link => Cell::Dark(colour, scene.tr("copy-link")),
        Copy::Unknown(_) => Cell::No(scene.tr("copy-unknown")),
    }
}

/// Finds the least healthy replica set. Returns whether it has quorum, and how many of its bricks
/// are running.
fn weakest(scene: &Scene<'_>, volume: &Volume) -> (bool, usize) {
    let up = |set: &[Brick]| {
        (0..set.len()).filter(|i| scene.world.is_up(&set[*i].name())).collect::<Kids>()
    };
    let sets = volume.sets().map(up).enumerate();
    sets.map(|(set, up)| (Shape::of(volume, set).suffices(up), up.count()))
        .min()
        .unwrap_or_default()
}

/// Returns an explanation if `event` is a command that uses a volume without quorum. A command uses
/// a volume if it ran inside the mount point or names the mount point.
pub fn lacks(scene: &Scene<'_>, event: &Event) -> Option<String> {
    let What::Typed { line, folder, .. } = &event.what else { return None };
    let (_, name) = scene
        .world
        .volume
        .mounts
        .iter()
        .find(|(at, _)| [line, folder].iter().any(|is| is.contains(at)))?;
    let volume = scene.world.volume.volumes.get(name).filter(|volume| !weakest(scene, volume).0)?;
    let Sentences { head, rest, .. } = sentences(scene, volume);
    Some(head.clone() + &" ".repeat(gap(&head).into()) + &rest)
}

/// Returns the caption for a volume: its health, and any changes that its bricks missed.
fn sentences(scene: &Scene<'_>, volume: &Volume) -> Sentences {
    let (texts, files) = (&scene.texts, scene.world.volume.copies(volume));
    let hosts = |is: &dyn Fn(usize) -> bool| {
        let hosts = volume
            .bricks
            .iter()
            .enumerate()
            .filter(|(i, _)| is(*i))
            .map(|(_, brick)| brick.host.as_str());
        texts.list(&hosts.collect::<BTreeSet<_>>().into_iter().collect::<Vec<_>>())
    };
    let is_up = |brick: &Brick| scene.world.is_up(&brick.name());
    let is_down = |i: usize| !is_up(&volume.bricks[i]);
    let down = (0..volume.bricks.len()).filter(|i| is_down(*i)).count();
    let (suffices, up) = weakest(scene, volume);
    let behind = files.iter().filter(|file| file.is_behind()).count();
    let split = files.iter().find(|file| file.copies.contains(&Copy::Split));
    let is_unknown = |copy: &Copy| matches!(copy, Copy::Unknown(_));
    let unknown = files.iter().find(|file| file.copies.iter().any(is_unknown));
    let args: [(&str, FluentValue<'_>); 9] = [
        ("volume", volume.name.as_str().into()),
        ("bricks", down.into()),
        ("down", hosts(&is_down).into()),
        ("up", up.into()),
        ("all", volume.replica.into()),
        ("files", behind.into()),
        ("whom", hosts(&|i| files.iter().any(|file| file.copies[i].is_behind())).into()),
        ("path", split.or(unknown).map_or("", |file| file.path).trim_start_matches('/').into()),
        ("divided", hosts(&|i| split.is_some_and(|file| file.copies[i] == Copy::Split)).into()),
    ];
    let say = |id: &str| texts.with(id, &args);
    let (head, rest) = match volume.status {
        Status::Created => ("volume-created", "volume-created-rest"),
        Status::Stopped => ("volume-stopped", "volume-stopped-rest"),
        Status::Started if split.is_some() => ("volume-split", "volume-split-rest"),
        Status::Started if down == 0 && behind > 0 => ("volume-heals", "volume-heals-rest"),
        Status::Started if down == 0 && (0..volume.replica).any(|i| volume.is_arbiter(i)) => {
            ("volume-whole", "volume-arbiter-rest")
        }
        Status::Started if down == 0 && volume.is_replicated() => {
            ("volume-whole", "volume-whole-rest")
        }
        Status::Started if down == 0 => ("volume-spread", "volume-spread-rest"),
        Status::Started if !volume.is_replicated() => ("volume-down", "volume-lost"),
        Status::Started if suffices => ("volume-down", "volume-goes-on"),
        Status::Started => ("volume-down", "volume-lacks"),
    };
    // Each server migrates the files on its own bricks, so add up the counts of all servers.
    let tasks =
        || scene.world.volume.tasks.get(&volume.name).into_iter().flat_map(|tasks| tasks.values());
    let (moved, seen) = (
        tasks().map(|task| task.files).sum::<u64>(),
        tasks().map(|task| task.scanned).sum::<u64>(),
    );
    let why = match moved {
        _ if split.is_some() => say("volume-split-why"),
        _ if unknown.is_some() => say("volume-unknown"),
        _ if behind > 0 && down > 0 => say("volume-behind"),
        0 => String::new(),
        _ => texts.with("volume-moved", &[("files", moved.into()), ("scanned", seen.into())]),
    };
    Sentences { head: say(head), rest: say(rest), why }
}
