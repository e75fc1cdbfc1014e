//! A union: first what one sees, each name in the colour of the layer that gives it; then a column a layer, the writable one first.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use super::canvas::Canvas;
use super::caption::{last, say};
use super::headline::Sentences;
use super::name_table::{self, Cell, Head, surplus};
use super::scene::Scene;
use crate::raft::Term;
use crate::union::{BranchInfo, UnionEvent};
use crate::world::disks::UnionName;
use crate::world::storage_era::{Storage, StorageEra};
use crate::world::union::Mount;
use crate::world::{What, World};

/// Draws the union in which something happened last.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, scene.pane(), area, buffer);
    let mounts = &scene.world.union.mounts;
    let Some((at, mount)) = mounts.iter().max_by_key(|(_, mount)| mount.at) else {
        let rest = scene.tr("union-empty");
        say(&mut canvas, scene, Sentences { rest, ..Sentences::default() });
        return;
    };
    let why = last(scene, |what| matches!(what, What::Union(_)));
    let head = scene.texts.with("union-head", &[("branches", mount.branches.len().into())]);
    let rest = say(&mut canvas, scene, Sentences { head, rest: scene.tr("union-rest"), why });
    let name = at.trim_end_matches('/').rsplit('/').next().unwrap_or(at).to_owned();
    let seen = Head { name: [name, String::new()], below: scene.tr("union-seen"), colour: None };
    layers(&mut canvas, scene, rest, seen, mount);
}

/// The names of a union and the layers that have them; `seen` heads the first column.
pub fn layers(canvas: &mut Canvas<'_>, scene: &Scene<'_>, area: Rect, seen: Head, mount: &Mount) {
    let paths = mount.branches.iter().map(|branch| &branch.path);
    let colours: Vec<Term> =
        paths.clone().map(|path| colour(scene.world, paths.clone(), path)).collect();
    let branch = |(i, branch): (usize, &BranchInfo)| Head {
        name: [short(&branch.path).to_owned(), branch.permission.clone()],
        below: branch.path.clone(),
        colour: Some(colours[i]),
    };
    let heads: Vec<Head> =
        std::iter::once(seen).chain(mount.branches.iter().enumerate().map(branch)).collect();
    let row = |name: &UnionName| {
        let shown =
            name.path.trim_start_matches('/').to_owned() + if name.folder { "/" } else { "" };
        // The names may be of a moment when there were more branches.
        let seen = match name.given.first().and_then(|i| colours.get(*i)) {
            Some(colour) => Cell::Lit(*colour, shown),
            None => Cell::Dim(shown),
        };
        std::iter::once(seen)
            .chain(colours.iter().enumerate().map(|(i, colour)| cell(scene, *colour, name, i)))
            .collect()
    };
    let (names, more) = names(scene, mount, name_table::rows(area));
    let mut rows: Vec<Vec<Cell>> = names.into_iter().map(row).collect();
    rows.extend((more > 0).then(|| {
        let more = scene.texts.with("more-names", &[("n", more.into())]);
        std::iter::once(Cell::Dim(more)).chain(mount.branches.iter().map(|_| Cell::Empty)).collect()
    }));
    name_table::draw(canvas, area, &heads, &rows);
}

/// A layer's colour, which it keeps whatever else comes and goes: the lowest of the first union has the first. `now`: the branches of
/// the union that is looked at, topmost first.
pub fn colour<'a>(
    world: &'a World,
    now: impl DoubleEndedIterator<Item = &'a String>,
    layer: &str,
) -> Term {
    let then = |era: &'a StorageEra| {
        if let Storage::Union(branches) = &era.of { &branches[..] } else { &[] }
    };
    let then = world.storage.iter().flat_map(|era| then(era).iter().rev().map(|(path, _)| path));
    let mut known: Vec<&String> = Vec::new();
    for path in then.chain(now.rev()) {
        if !known.contains(&path) {
            known.push(path);
        }
    }
    known.iter().take_while(|path| **path != layer).count() as Term + 1
}

/// What a person calls a branch: `writable`, and `aufstest1` for `/var/lib/lxc/aufstest1/rootfs`.
pub fn short(path: &str) -> &str {
    let mut parts = path.trim_end_matches('/').rsplit('/').filter(|part| *part != "rootfs");
    parts.next().filter(|part| !part.is_empty()).unwrap_or(path)
}

/// What a layer has of a name.
fn cell(scene: &Scene<'_>, colour: Term, name: &UnionName, branch: usize) -> Cell {
    match () {
        () if name.hidden.contains(&branch) => Cell::Dark(colour, scene.tr("union-hidden")),
        () if name.given == [branch] => Cell::Lit(colour, scene.tr("union-gives")),
        () if name.given.contains(&branch) => Cell::Dark(colour, scene.tr("union-merged")),
        () if name.whiteouts.contains(&branch) => {
            Cell::No(format!("✗ {}", scene.tr("union-removed")))
        }
        () => Cell::Empty,
    }
}

/// The names for so many rows, and how many more there are: those of which the step speaks, then those that changed last, then those in
/// which layers differ, then what lies on top.
fn names<'a>(scene: &Scene<'_>, mount: &'a Mount, rows: usize) -> (Vec<&'a UnionName>, usize) {
    let goal = &scene.guidance.goal;
    let is_meant = |name: &UnionName| {
        goal.split('`').any(|word| word.trim_matches('/') == name.path.trim_matches('/'))
    };
    let changed: Vec<&str> =
        scene.world.recent.iter().rev().filter_map(|event| changed(&event.what)).collect();
    let rank = |name: &&UnionName| {
        let last = changed.iter().position(|path| *path == name.path).unwrap_or(changed.len());
        (!is_meant(name), last, name.given == [mount.branches.len().saturating_sub(1)])
    };
    let mut names: Vec<&UnionName> = mount.names.iter().collect();
    names.sort_by_key(rank);
    // What is in a folder that is not shown is not counted, as `ls` does not.
    let rest = names.split_off(names.len() - surplus(names.len(), rows));
    names.sort_by_key(|name| &name.path);
    (names, rest.iter().filter(|name| name.path.matches('/').count() == 1).count())
}

/// The name that a happening changed.
fn changed(what: &What) -> Option<&str> {
    let What::Union(happening) = what else { return None };
    match happening {
        UnionEvent::Placed { path, .. }
        | UnionEvent::CopiedUp { path, .. }
        | UnionEvent::WhiteoutMade { path, .. }
        | UnionEvent::WhiteoutRemoved { path, .. }
        | UnionEvent::Removed { path, .. }
        | UnionEvent::MadeOpaque { path, .. }
        | UnionEvent::Renamed { to: path, .. } => Some(path),
        _ => None,
    }
}
