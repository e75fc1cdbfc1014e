//! Tables of what a step changed in unions, volumes and containers, as `before → after`.

use std::collections::{BTreeMap, BTreeSet};

use super::blocks::{Cell, Table};
use crate::i18n::{Texts, size};
use crate::volume::definition::Volume;
use crate::world::World;
use crate::world::volume::Copy;

/// The largest number of rows in a table. Further rows are only counted.
const ROW_LIMIT: usize = 4;

/// The state of one union, one volume or all containers, as a text for each row and column. A
/// missing entry stands for an empty cell.
type Grid = BTreeMap<(String, String), String>;

/// Returns a table for each union and volume that changed, and one for the containers.
pub(super) fn tables(before: &World, after: &World, texts: &Texts) -> Vec<Table> {
    let mut tables = Vec::new();
    for (name, volume) in &after.volume.volumes {
        let columns: Vec<_> =
            volume.bricks.iter().map(|brick| (brick.name(), brick.name())).collect();
        let old = before.volume.volumes.get(name).map(|old| volume_grid(before, old, texts));
        let caption = texts.with("change-volume", &[("name", name.as_str().into())]);
        let grids = (old.unwrap_or_default(), volume_grid(after, volume, texts));
        tables.extend(table(caption, &columns, grids, texts));
    }
    for (at, mount) in &after.union.mounts {
        let branches = mount.branches.iter().map(|branch| {
            (branch.path.clone(), format!("{} ({})", short_path(&branch.path), branch.permission))
        });
        let is_new = !before.union.mounts.contains_key(at);
        let id = if is_new { "change-new-union" } else { "change-union" };
        let caption = texts.with(id, &[("name", at.as_str().into())]);
        let (mut old, mut new) = (union_grid(before, at, texts), union_grid(after, at, texts));
        if is_new && mount.names.len() > 2 * ROW_LIMIT {
            // The union is large (it may hold a whole root file system), so show only the names
            // that have a hidden copy or a whiteout.
            let plain = mount
                .names
                .iter()
                .filter(|name| name.hidden.is_empty() && name.whiteouts.is_empty());
            let plain: BTreeSet<_> = plain.map(|name| &name.path).collect();
            new.retain(|(path, _), _| !plain.contains(path));
        }
        // The keeper lists only some names of a large union, so a name that is new to the list may
        // have been in a lower branch all along.
        for (key, _) in
            new.iter().filter(|(_, state)| !is_new && **state == texts.get("change-hidden"))
        {
            let was_branch =
                before.union.mounts[at].branches.iter().any(|branch| branch.path == key.1);
            if was_branch && !old.keys().any(|(path, _)| *path == key.0) {
                old.insert(key.clone(), texts.get("change-visible"));
            }
        }
        let mut changed = table(caption, &branches.collect::<Vec<_>>(), (old, new), texts);
        // Mounting a union creates no files, so for a new mount show only the current state and
        // remove the `before →` part.
        for cell in
            changed.iter_mut().filter(|_| is_new).flat_map(|table| &mut table.rows).flatten()
        {
            *cell = cell
                .text
                .trim_start_matches(&format!("{} → ", texts.get("change-none")))
                .to_owned()
                .into();
        }
        tables.extend(changed);
    }
    let columns = ["state", "root", "layer"]
        .map(|id| (id.to_owned(), texts.get(&format!("change-column-{id}"))));
    let grids = (container_grid(before), container_grid(after));
    tables.extend(table(texts.get("change-containers"), &columns, grids, texts));
    tables
}

/// Returns the last two components of a path.
fn short_path(path: &str) -> &str {
    let path = path.trim_end_matches('/');
    path.rmatch_indices('/').nth(1).map_or(path, |(at, _)| &path[at + 1..])
}

/// Builds a table of the rows that differ. `columns` holds each column's key and heading.
fn table(
    caption: String,
    columns: &[(String, String)],
    (old, new): (Grid, Grid),
    texts: &Texts,
) -> Option<Table> {
    let names: BTreeSet<_> = old.keys().chain(new.keys()).map(|(row, _)| row).collect();
    let none = texts.get("change-none");
    let row = |name: &String| {
        let cell = |(column, _): &(String, String)| {
            let key = (name.clone(), column.clone());
            let [old, new] = [&old, &new].map(|grid| grid.get(&key));
            let text = match old == new {
                true => new.map_or("–", String::as_str).into(),
                false => format!("{} → {}", old.unwrap_or(&none), new.unwrap_or(&none)),
            };
            Cell { text, is_highlighted: old != new }
        };
        let cells: Vec<_> =
            std::iter::once(name.clone().into()).chain(columns.iter().map(cell)).collect();
        cells.iter().any(|cell| cell.is_highlighted).then_some(cells)
    };
    let mut rows: Vec<_> = names.into_iter().filter_map(row).collect();
    let caption = match rows.len().saturating_sub(ROW_LIMIT) {
        0 => caption,
        more => texts.with("change-more", &[("caption", caption.into()), ("n", more.into())]),
    };
    rows.truncate(ROW_LIMIT);
    let head =
        std::iter::once(String::new()).chain(columns.iter().map(|(_, heading)| heading.clone()));
    (!rows.is_empty()).then(|| Table { caption, head: head.collect(), rows })
}

fn volume_grid(world: &World, volume: &Volume, texts: &Texts) -> Grid {
    let mut grid = Grid::new();
    for brick in volume.bricks.iter().map(|brick| brick.name()) {
        if world.processes.contains_key(&brick) {
            let state = texts.get(if world.is_up(&brick) { "change-up" } else { "change-down" });
            // The label starts with a parenthesis so that this row is sorted before the paths.
            grid.insert((format!("({})", texts.get("change-process")), brick), state);
        }
    }
    for file in world.volume.copies(volume) {
        for (brick, copy) in volume.bricks.iter().zip(&file.copies) {
            let state = match copy {
                Copy::None => continue,
                Copy::Good(_) if file.folder => texts.get("change-folder"),
                Copy::Good(bytes) => size(*bytes),
                Copy::Old => texts.get("change-stale"),
                Copy::Split => texts.get("change-split"),
                Copy::Missing => texts.get("change-missing"),
                Copy::Link => texts.get("change-link"),
                Copy::Unknown(_) => texts.get("change-unknown"),
            };
            grid.insert((file.path.into(), brick.name()), state);
        }
    }
    grid
}

fn union_grid(world: &World, at: &str, texts: &Texts) -> Grid {
    let Some(mount) = world.union.mounts.get(at) else { return Grid::new() };
    let mut grid = Grid::new();
    for name in &mount.names {
        let states = [
            (&name.given, "change-visible"),
            (&name.hidden, "change-hidden"),
            (&name.whiteouts, "change-whiteout"),
        ];
        for (indexes, id) in states {
            for branch in indexes.iter().filter_map(|index| mount.branches.get(*index)) {
                grid.insert((name.path.clone(), branch.path.clone()), texts.get(id));
            }
        }
    }
    grid
}

fn container_grid(world: &World) -> Grid {
    let mut grid = Grid::new();
    for (name, container) in &world.container.containers {
        let root = container
            .room
            .as_ref()
            .map(|mounts| mounts.fstype.trim_start_matches("fuse.").to_owned());
        let layer = container.wrote.as_ref().map(|(_, bytes, _)| size(*bytes));
        for (column, text) in
            [("state", Some(container.state.clone())), ("root", root), ("layer", layer)]
        {
            grid.extend(text.map(|text| ((name.clone(), column.to_owned()), text)));
        }
    }
    grid
}
