//! The volume part of the picture: a fold over its events.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::Name;
use super::disks::{File, Files};
use super::event::in_time;
use crate::volume::VolumeEvent;
use crate::volume::definition::Volume;
use crate::volume::handshake::Defrag;
use crate::volume::replicate::{Blames, Shape};
use crate::volume::rpc::Inode;
use crate::volume::xattr::Kind;

/// How many of the last steps the picture holds.
const LAST: usize = 100;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Picture {
    /// The volumes by name, as the managers last told.
    pub volumes: BTreeMap<String, Volume>,
    /// The one in which something changed last.
    pub latest: String,
    /// Where volumes are mounted: path and volume.
    pub mounts: Vec<(String, String)>,
    /// What lies on each brick.
    pub files: BTreeMap<Name, Files>,
    /// Whom each manager knows, and whether it is connected to it: `server1/glusterd` → (`server2`, true)…
    pub pool: BTreeMap<Name, Vec<(Name, bool)>>,
    /// What each manager last told of a volume's task: volume → manager → figures.
    pub tasks: BTreeMap<String, BTreeMap<Name, Defrag>>,
    /// The last steps of requests, each cause before its effect.
    pub steps: VecDeque<Step>,
}

/// A file of a volume.
#[derive(Debug, Clone, PartialEq)]
pub struct Copies<'a> {
    pub path: &'a str,
    pub folder: bool,
    /// When its contents changed last, in seconds.
    pub written: i64,
    /// What each brick of the volume has of it.
    pub copies: Vec<Copy>,
}

/// What a brick has of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Copy {
    /// Nothing, and nothing belongs there.
    None,
    /// So many bytes, and nobody says that they are old.
    Good(u64),
    /// Another copy says that this one missed something.
    Old,
    /// It and another accuse each other.
    Split,
    /// Nothing, though the other copies are there.
    Missing,
    /// A word where the file is.
    Link,
    /// What somebody wrote past the volume, which does not know it.
    Unknown(u64),
}

/// The files of a brick, by path.
type Listing<'a> = BTreeMap<&'a str, &'a File>;

/// One step of a request.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct Step {
    /// Wall time, microseconds since the epoch.
    #[serde(default)]
    pub at: u64,
    pub request: u64,
    /// Who took it: a mount, or a brick.
    pub who: Name,
    pub layer: String,
    /// What happened there, by the name of its text.
    pub note: String,
    /// What fills the text's holes.
    pub args: BTreeMap<String, String>,
}

impl Copies<'_> {
    pub fn is_behind(&self) -> bool {
        self.copies.iter().any(Copy::is_behind)
    }
}

impl Copy {
    /// Whether it missed something.
    pub fn is_behind(&self) -> bool {
        matches!(self, Self::Old | Self::Missing)
    }
}

impl Picture {
    /// The volume in which something changed last.
    pub fn latest(&self) -> Option<&Volume> {
        self.volumes.get(&self.latest).or_else(|| self.volumes.values().next_back())
    }

    /// Folds one event, reported by `who` at wall time `at` (microseconds since the epoch), into the picture.
    pub fn apply(&mut self, who: &str, at: u64, happening: &VolumeEvent) {
        match happening {
            VolumeEvent::Volume(volume) => {
                let before = self.volumes.insert(volume.name.clone(), (**volume).clone());
                if before.as_ref() != Some(volume) {
                    self.latest.clone_from(&volume.name);
                }
            }
            VolumeEvent::Pool { peers } => {
                self.pool.insert(who.into(), peers.clone());
            }
            VolumeEvent::Task { progress } => {
                self.tasks
                    .entry(progress.volume.clone())
                    .or_default()
                    .insert(who.into(), progress.clone());
            }
            VolumeEvent::Deleted { volume } => {
                self.tasks.remove(volume);
                let bricks =
                    self.volumes.remove(volume).into_iter().flat_map(|volume| volume.bricks);
                bricks.for_each(|brick| drop(self.files.remove(&brick.name())));
            }
            VolumeEvent::Step { request, layer, note, args, .. } => {
                let (who, layer, note, args) =
                    (who.into(), layer.clone(), note.clone(), args.clone());
                in_time(
                    &mut self.steps,
                    Step { at, request: *request, who, layer, note, args },
                    LAST,
                    |step| step.at,
                );
            }
            _ => {}
        }
    }

    /// The name of the volume that has this brick.
    pub fn of(&self, brick: &str) -> Option<&str> {
        let here = |volume: &&Volume| volume.bricks.iter().any(|other| other.name() == brick);
        self.volumes.values().find(here).map(|volume| volume.name.as_str())
    }

    /// This lies on a brick.
    pub fn found(&mut self, brick: &str, files: &Files) {
        if let Some(volume) = self.of(brick) {
            self.latest = volume.into();
        }
        self.files.insert(brick.into(), files.clone());
    }

    /// The files of a volume, and what each of its bricks has of them.
    pub fn copies(&self, volume: &Volume) -> Vec<Copies<'_>> {
        let lists = volume.bricks.iter().map(|brick| self.files.get(&brick.name()));
        // Behind the last one that is told of a brick nobody knows what it has.
        let cut = lists
            .clone()
            .flatten()
            .filter(|files| !files.whole)
            .filter_map(|files| files.list.last());
        let end = cut.map(|file| Path::new(&file.path)).min();
        let known = |path: &&str| *path != "/" && end.is_none_or(|end| Path::new(path) <= end);
        let bricks: Vec<Listing<'_>> = lists
            .map(|files| {
                files
                    .into_iter()
                    .flat_map(|files| &files.list)
                    .map(|file| (&*file.path, file))
                    .collect()
            })
            .collect();
        let shapes: Vec<Shape> =
            (0..volume.set_count()).map(|set| Shape::of(volume, set)).collect();
        let of = |path| {
            let sets = shapes.iter().zip(bricks.chunks(volume.replica.max(1)));
            let files = bricks.iter().filter_map(|files| files.get(path));
            Copies {
                path,
                folder: files.clone().any(|file| file.folder),
                written: files.map(|file| file.written).max().unwrap_or(0),
                copies: sets.flat_map(|(shape, bricks)| copies(shape, bricks, path)).collect(),
            }
        };
        let paths: BTreeSet<&str> = bricks.iter().flat_map(BTreeMap::keys).copied().collect();
        paths.into_iter().filter(known).map(of).collect()
    }
}

/// What the bricks of one set have of a file, by the rules of replication.
fn copies(shape: &Shape, bricks: &[Listing<'_>], path: &str) -> Vec<Copy> {
    let find = |path: &str| -> Vec<Option<&File>> {
        bricks.iter().map(|files| files.get(path).copied()).collect()
    };
    let blames = |files: &[Option<&File>]| {
        let inode = |file: &File| Inode { blame: file.blame.clone(), ..Inode::default() };
        let real = |file: &&File| file.known && !file.link;
        let inodes: Vec<_> = files.iter().map(|file| file.filter(real).map(inode)).collect();
        Blames::new(shape, inodes.iter().map(Option::as_ref))
    };
    let files = find(path);
    let (own, above) =
        (blames(&files), Path::new(path).parent().and_then(Path::to_str).unwrap_or("/"));
    // Who missed that the name was removed has it still.
    let missed = blames(&find(above)).accused(Kind::Entry);
    let removed = (own.present() - missed).is_empty();
    let kinds = [Kind::Data, Kind::Metadata, Kind::Entry];
    let accused = |i: usize, kind: &Kind| own.accused(*kind).has(i);
    let copy = |(i, file): (usize, &Option<&File>)| match file {
        None if removed => Copy::None,
        None => Copy::Missing,
        Some(file) if file.link => Copy::Link,
        Some(file) if !file.known => Copy::Unknown(file.size),
        Some(_) if kinds.iter().any(|kind| accused(i, kind) && own.is_split(*kind)) => Copy::Split,
        Some(_) if removed || kinds.iter().any(|kind| accused(i, kind)) => Copy::Old,
        Some(file) => Copy::Good(file.size),
    };
    files.iter().enumerate().map(copy).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::xattr::Pending;

    /// A file on a brick, which accuses that slot.
    fn file(path: &str, blames: Option<(usize, Kind)>) -> File {
        let blame = blames.map(|(slot, kind)| (format!("gv0-client-{slot}"), Pending::of(kind, 1)));
        File {
            path: path.into(),
            size: 4,
            known: true,
            blame: blame.into_iter().collect(),
            ..File::default()
        }
    }

    fn copies_of(path: &str, bricks: &[Vec<File>]) -> Vec<Copy> {
        let slots = (0..bricks.len()).map(|i| format!("gv0-client-{i}")).collect();
        let lists: Vec<Listing<'_>> = bricks
            .iter()
            .map(|files| files.iter().map(|file| (&*file.path, file)).collect())
            .collect();
        copies(&Shape { slots, quorum: false }, &lists, path)
    }

    /// A brick was away. What it missed says what the others wrote down, also where a name was removed.
    #[test]
    fn what_a_brick_missed_is_known_from_the_others() {
        let note = || file("/", Some((1, Kind::Entry)));
        let there = vec![note(), file("/photo", Some((1, Kind::Data))), file("/valley", None)];
        let away = vec![file("/", None), file("/photo", None), file("/gone", None)];
        let bricks = [there.clone(), away, there];
        assert_eq!(copies_of("/photo", &bricks), [Copy::Good(4), Copy::Old, Copy::Good(4)]);
        assert_eq!(copies_of("/valley", &bricks), [Copy::Good(4), Copy::Missing, Copy::Good(4)]);
        assert_eq!(copies_of("/gone", &bricks), [Copy::None, Copy::Old, Copy::None]);
    }

    /// What was written past the volume is on one disk and nowhere missing.
    #[test]
    fn a_file_past_the_volume_lacks_nowhere() {
        let past = File { known: false, ..file("/f", None) };
        let bricks = [vec![file("/", None), past], vec![file("/", None)]];
        assert_eq!(copies_of("/f", &bricks), [Copy::Unknown(4), Copy::None]);
    }
}
