//! The container diagram. It shows each container's state, written bytes and mounts. The union or
//! volume that the containers use is drawn below them.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::caption::{PADDED_HEIGHT, draw_storage_caption, last};
use super::describe::container_state;
use super::headline::Sentences;
use super::name_table::Head;
use super::scene::Scene;
use super::theme::Paint;
use super::width::{columns, left};
use super::{union, volume};
use crate::container::Mounted;
use crate::i18n::size;
use crate::world::What;
use crate::world::container::Container;
use crate::world::union::Mount;

/// Draws all containers.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, scene.pane(), area, buffer);
    let containers = &scene.world.container.containers;
    let mut rest = draw_storage_caption(&mut canvas, scene, sentences(scene));
    let wide = containers.keys().map(|name| columns(name)).max().unwrap_or(0) + 2;
    for (name, container) in containers {
        rest = one(&mut canvas, scene, rest, (name, &left(&format!(" {name}"), wide)), container);
    }
    let padding = u16::from(area.height >= PADDED_HEIGHT);
    rest = Rect { y: rest.y + padding, height: rest.height.saturating_sub(padding), ..rest };
    let unions =
        containers.iter().filter_map(|(name, c)| Some((name, c, union_of(scene, name, c)?)));
    match unions.max_by_key(|(.., mount)| mount.at) {
        Some((name, container, mount)) => {
            let name = [name.clone(), container_state(&scene.texts, &container.state)];
            let seen = Head { name, below: scene.tr("container-sees"), colour: None };
            union::layers(&mut canvas, scene, rest, seen, mount);
        }
        None => volume::bricks(&mut canvas, scene, rest),
    }
}

/// Returns the union that is a container's root, whether or not the container is running.
fn union_of<'a>(scene: &Scene<'a>, name: &str, container: &Container) -> Option<&'a Mount> {
    let mount = union_at(scene, name, container)?;
    (!is_later(scene, name, container, &mount.who)).then_some(mount)
}

/// Returns the union mounted at a container's root path.
fn union_at<'a>(scene: &Scene<'a>, name: &str, container: &Container) -> Option<&'a Mount> {
    let own = || format!("/var/lib/lxc/{name}/rootfs");
    scene
        .world
        .union
        .mounts
        .get(&container.room.as_ref().map_or_else(own, |view| view.rootfs.clone()))
}

/// Returns whether the mount served by process `who` was made after the container started. The
/// container cannot see such a mount.
fn is_later(scene: &Scene<'_>, name: &str, container: &Container, who: &str) -> bool {
    let since = |who: &str| scene.world.processes.get(who).map(|process| process.since);
    container.pid > 0 && since(who) > since(&format!("container:{name}"))
}

fn sentences(scene: &Scene<'_>) -> Sentences {
    let containers = &scene.world.container.containers;
    if containers.is_empty() {
        return Sentences { rest: scene.tr("container-empty"), ..Sentences::default() };
    }
    let mounts =
        |c: &Container| c.room.iter().flat_map(|view| view.mounts.clone()).collect::<Vec<_>>();
    let has_brick = |c: &Container| mounts(c).iter().any(|mounted| is_brick(scene, mounted));
    let wrong = containers.iter().find(|(_, container)| has_brick(container)).map(|(name, _)| name);
    let rest = match wrong {
        Some(_) => "container-brick",
        None if containers
            .iter()
            .any(|(name, container)| union_of(scene, name, container).is_some()) =>
        {
            "union-rest"
        }
        None => "container-summary-rest",
    };
    let running = containers.values().filter(|container| container.pid > 0).count();
    let name = wrong.map_or("", String::as_str);
    let args =
        [("name", name.into()), ("count", containers.len().into()), ("running", running.into())];
    let say = |id: &str| scene.texts.with(id, &args);
    let why = last(scene, |what| matches!(what, What::Container(_)));
    Sentences { head: say("container-summary"), rest: say(rest), why }
}

/// Draws one row for a container and one for each of its mounts. Returns the remaining area.
fn one(
    canvas: &mut Canvas<'_>,
    scene: &Scene<'_>,
    area: Rect,
    (id, name): (&str, &str),
    container: &Container,
) -> Rect {
    let theme = canvas.theme;
    // If the writable branch is another container's root, do not count the files in that branch as
    // written by this container.
    let other = container.wrote.as_ref().and_then(|(branch, ..)| {
        let others = scene.world.container.containers.keys().filter(|other| *other != id);
        others
            .into_iter()
            .find(|other| branch.trim_end_matches('/') == format!("/var/lib/lxc/{other}/rootfs"))
    });
    let is_old = union_at(scene, id, container)
        .is_some_and(|mount| is_later(scene, id, container, &mount.who));
    let own = container.wrote.as_ref().filter(|(_, _, names)| *names > 0 && other.is_none());
    let colour = if own.is_some() { 2 } else { 1 };
    let style = match container.state.as_str() {
        "RUNNING" => theme.on(Paint::Ink, Paint::Lit(colour)),
        _ => theme.on(Paint::Soft(colour), Paint::Mid(colour)),
    };
    let has = match (own, &container.wrote, &container.template) {
        _ if is_old => scene.tr("container-old-root"),
        _ if other.is_some() => {
            let other = other.map_or("", String::as_str);
            scene.texts.with("container-other-root", &[("other", other.into())])
        }
        (Some((_, bytes, _)), ..) => {
            scene.texts.with("container-own", &[("bytes", size(*bytes).into())])
        }
        (None, Some(_), _) => scene.tr("container-nothing"),
        (None, None, Some(template)) => format!("{template} {}", size(container.bytes)),
        _ => String::new(),
    };
    let inside = container.attached.values().map(|command| command.join(" ")).next();
    let inside =
        inside.map(|command| scene.texts.with("container-inside", &[("command", command.into())]));
    let mut y = area.y;
    let mut row = |canvas: &mut Canvas<'_>, words: &[(&str, Style)]| {
        let mut x = area.x + 1;
        for (text, style) in words.iter().filter(|(text, _)| !text.is_empty() && y < area.bottom())
        {
            x = canvas.fit(x, y, area.right().saturating_sub(x), text, *style) + 1;
        }
        y += 1;
    };
    let state = left(&container_state(&scene.texts, &container.state), 8);
    let words = [(name, style), (&state, scene.of(Paint::Text)), (&has, scene.of(Paint::Dim))];
    row(
        canvas,
        &[&words[..], &[(inside.as_deref().unwrap_or(""), scene.of(Paint::Bright))]].concat(),
    );
    for mounted in container.room.iter().flat_map(|view| &view.mounts) {
        let client = scene.world.processes.get(&format!("mount:{}", mounted.source));
        let (id, paint) = match mounted.fstype.as_str() {
            _ if mounted.dead || client.is_some_and(|client| !client.is_alive()) => {
                ("container-dead", Paint::Bad)
            }
            "fuse.glusterfs"
                if is_later(scene, id, container, &format!("mount:{}", mounted.source)) =>
            {
                ("container-old-mount", Paint::Bad)
            }
            "fuse.glusterfs" => ("container-volume", Paint::Good),
            // Do not reveal the answer to an open question.
            _ if !scene.guidance.question_open && is_brick(scene, mounted) => {
                ("container-wrong", Paint::Bad)
            }
            _ => ("container-mount", Paint::Dim),
        };
        let what = scene.texts.with(id, &[("source", mounted.source.as_str().into())]);
        let target = format!("  {}", mounted.target);
        row(
            canvas,
            &[
                (&target, scene.of(Paint::Text).add_modifier(Modifier::BOLD)),
                (&what, scene.of(paint)),
            ],
        );
    }
    Rect { y, height: area.bottom().saturating_sub(y), ..area }
}

/// Returns whether a brick was mounted instead of the volume. Writes that go directly to a brick
/// are not replicated.
fn is_brick(scene: &Scene<'_>, mounted: &Mounted) -> bool {
    let bricks = scene.world.volume.volumes.values().flat_map(|volume| &volume.bricks);
    mounted.fstype != "fuse.glusterfs"
        && bricks.into_iter().any(|brick| mounted.source.starts_with(&brick.path))
}
