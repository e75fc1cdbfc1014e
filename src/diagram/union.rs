//! The union diagram. The first column is the merged view, with each name in the colour of the
//! branch that provides it. One column per branch follows, the topmost first.

use ratatui::buffer::Buffer;
use ratatui::layout::Rect;

use super::canvas::Canvas;
use super::caption::{draw_storage_caption, last};
use super::headline::Sentences;
use super::name_table::{self, Cell, Head};
use super::scene::Scene;
use super::theme::Paint;
use crate::raft::Term;
use crate::union::{BranchInfo, UnionEvent};
use crate::world::disks::UnionName;
use crate::world::storage_era::{Storage, StorageEra};
use crate::world::union::Mount;
use crate::world::{What, World};

/// Unchanged names are listed if there are at most this many. Otherwise only their number is shown.
const FEW: usize = 8;

/// Draws the most recently used union.
pub fn draw(scene: &Scene<'_>, area: Rect, buffer: &mut Buffer) {
    let mut canvas = Canvas::new(scene.theme, scene.pane(), area, buffer);
    let mounts = &scene.world.union.mounts;
    let Some((at, mount)) = mounts.iter().max_by_key(|(_, mount)| mount.at) else {
        let rest = scene.tr("union-empty");
        draw_storage_caption(&mut canvas, scene, Sentences { rest, ..Sentences::default() });
        return;
    };
    let why = last(scene, |what| matches!(what, What::Union(_)));
    let head = scene.texts.with("union-head", &[("branches", mount.branches.len().into())]);
    let rest = draw_storage_caption(
        &mut canvas,
        scene,
        Sentences { head, rest: scene.tr("union-rest"), why },
    );
    let name = at.trim_end_matches('/').rsplit('/').next().unwrap_or(at).to_owned();
    let seen = Head { name: [name, String::new()], below: scene.tr("union-seen"), colour: None };
    layers(&mut canvas, scene, rest, seen, mount);
}

/// Draws the table of a union's names and branches. `seen` is the header of the merged view.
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
        // The branch index can be out of range, because the names may have been read before a
        // branch was removed.
        let seen = match name.given.first().and_then(|i| colours.get(*i)) {
            Some(colour) => Cell::Lit(*colour, shown),
            None => Cell::Dim(shown),
        };
        std::iter::once(seen)
            .chain(colours.iter().enumerate().map(|(i, colour)| cell(scene, *colour, name, i)))
            .collect()
    };
    let (names, summary) = names(scene, mount, name_table::rows(area));
    let rows: Vec<Vec<Cell>> = names.into_iter().map(row).collect();
    let below = name_table::draw(canvas, area, &heads, &rows);
    canvas.fit(area.x + 3, below, area.width.saturating_sub(4), &summary, scene.of(Paint::Dim));
}

/// Returns the colour of a branch, which stays the same when other branches are added or removed.
/// Colours are assigned from the bottom of the first union upwards. The `now` argument lists the
/// branches of the displayed union, the topmost first.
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

/// Returns the short name of a branch: its last component, or `aufstest1` for
/// `/var/lib/lxc/aufstest1/rootfs`.
pub fn short(path: &str) -> &str {
    let mut parts = path.trim_end_matches('/').rsplit('/').filter(|part| *part != "rootfs");
    parts.next().filter(|part| !part.is_empty()).unwrap_or(path)
}

/// Returns the cell for a name in one branch.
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

/// Returns the names to list in `rows` rows, and a summary of the names that are left out.
///
/// The names that the step mentions come first, then the most recently changed names, then any
/// other names for which the branches differ. Unchanged names are listed only if there are at most
/// [`FEW`] of them.
fn names<'a>(scene: &Scene<'_>, mount: &'a Mount, rows: usize) -> (Vec<&'a UnionName>, String) {
    let is_in_goal = |name: &UnionName| {
        let mut words = scene.guidance.goal.split('`');
        words.any(|word| word.trim_matches('/') == name.path.trim_matches('/'))
    };
    let recent: Vec<&str> =
        scene.world.recent.iter().rev().filter_map(|event| changed(&event.what)).collect();
    let age = |name: &UnionName| recent.iter().position(|path| *path == name.path);
    let is_writable =
        |i: &usize| mount.branches.get(*i).is_some_and(|it| it.permission.starts_with("rw"));
    let is_notable = |name: &&UnionName| {
        let is_written = matches!(&name.given[..], [only] if is_writable(only));
        let differs = !name.hidden.is_empty() || !name.whiteouts.is_empty();
        is_written || differs || is_in_goal(name) || age(name).is_some()
    };
    let (mut listed, mut unchanged): (Vec<_>, Vec<_>) = mount.names.iter().partition(is_notable);
    listed.sort_by_key(|name| (!is_in_goal(name), age(name).unwrap_or(usize::MAX)));
    if unchanged.len() <= FEW && listed.len() + unchanged.len() <= rows {
        listed.append(&mut unchanged);
    }
    let has_summary = listed.len() > rows || !unchanged.is_empty();
    let cut_off = listed.len().saturating_sub(rows.saturating_sub(has_summary.into()));
    listed.truncate(listed.len() - cut_off);
    listed.sort_by_key(|name| &name.path);
    // The contents of unchanged directories are not read, so only top-level names can be counted.
    let top_level = unchanged.iter().filter(|name| name.path.matches('/').count() == 1).count();
    let counts = [("more-names", cut_off), ("union-unchanged", top_level)];
    let counts = counts.into_iter().filter(|(_, n)| *n > 0);
    let summary: Vec<String> =
        counts.map(|(id, n)| scene.texts.with(id, &[("n", n.into())])).collect();
    (listed, summary.join("   "))
}

/// Returns the path that an event changed.
fn changed(what: &What) -> Option<&str> {
    let What::Union(event) = what else { return None };
    match event {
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
