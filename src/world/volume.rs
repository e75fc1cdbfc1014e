//! The volume part of the world's state, built by applying volume events.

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

/// The number of recent request steps that are kept.
const LAST: usize = 100;

#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default)]
pub struct Picture {
    /// The volumes by name, as glusterd last reported them.
    pub volumes: BTreeMap<String, Volume>,
    /// The name of the volume that changed most recently.
    pub latest: String,
    /// The mounts, each as a path and a volume name.
    pub mounts: Vec<(String, String)>,
    /// The files on each brick.
    pub files: BTreeMap<Name, Files>,
    /// Each glusterd's peers, and whether they are connected: `server1/glusterd` → (`server2`,
    /// true).
    pub pool: BTreeMap<Name, Vec<(Name, bool)>>,
    /// The last reported progress of each volume's task, by volume and then by glusterd.
    pub tasks: BTreeMap<String, BTreeMap<Name, Defrag>>,
    /// The most recent request steps, with each cause before its effect.
    pub steps: VecDeque<Step>,
}

/// A file in a volume, with the state of its copies.
#[derive(Debug, Clone, PartialEq)]
pub struct Copies<'a> {
    pub path: &'a str,
    pub folder: bool,
    /// The time of the last write, in seconds.
    pub written: i64,
    /// The state of the file on each brick of the volume.
    pub copies: Vec<Copy>,
}

/// The state of a file on one brick.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Copy {
    /// The file is absent and does not belong here.
    None,
    /// An up-to-date copy of this size.
    Good(u64),
    /// Another copy marks this one as out of date.
    Old,
    /// Split-brain: this copy and another mark each other as out of date.
    Split,
    /// The file is absent, but other bricks in the replica set have it.
    Missing,
    /// A link-to file, which points to the brick that has the data.
    Link,
    /// A file of this size that was written directly to the brick. The volume is unaware of the
    /// file.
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
    /// The mount or brick that performed the step.
    pub who: Name,
    pub layer: String,
    /// The id of the message that describes the step.
    pub note: String,
    /// The arguments of that message.
    pub args: BTreeMap<String, String>,
}

impl Copies<'_> {
    pub fn is_behind(&self) -> bool {
        self.copies.iter().any(Copy::is_behind)
    }
}

impl Copy {
    /// Returns true if this copy needs to be healed.
    pub fn is_behind(&self) -> bool {
        matches!(self, Self::Old | Self::Missing)
    }
}

impl Picture {
    /// Returns the volume that changed most recently.
    pub fn latest(&self) -> Option<&Volume> {
        self.volumes.get(&self.latest).or_else(|| self.volumes.values().next_back())
    }

    /// Applies an event that `who` reported at wall time `at` (microseconds since the epoch).
    pub fn apply(&mut self, who: &str, at: u64, happening: &VolumeEvent) {
        match happening {
            VolumeEvent::Volume(volume) => {
                let before = self.volumes.insert(volume.name.clone(), (**volume).clone());
                for brick in before.iter().flat_map(|before| &before.bricks) {
                    if self.of(&brick.name()).is_none() {
                        self.files.remove(&brick.name());
                    }
                }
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

    /// Returns the name of the volume that has this brick.
    pub fn of(&self, brick: &str) -> Option<&str> {
        let here = |volume: &&Volume| volume.bricks.iter().any(|other| other.name() == brick);
        self.volumes.values().find(here).map(|volume| volume.name.as_str())
    }

    /// Records the files found on a brick.
    pub fn found(&mut self, brick: &str, files: &Files) {
        if let Some(volume) = self.of(brick) {
            self.latest = volume.into();
        }
        self.files.insert(brick.into(), files.clone());
    }

    /// Returns the files of a volume, each with its state on every brick.
    pub fn copies(&self, volume: &Volume) -> Vec<Copies<'_>> {
        let lists = volume.bricks.iter().map(|brick| self.files.get(&brick.name()));
        // A brick's listing may be truncated. Leave out the paths after the earliest truncation
        // point, because their state on that brick is unknown.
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

/// Returns the state of a file on each brick of one replica set, according to the AFR changelogs.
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
    // A brick that was down when the file was deleted still has the file.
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

    /// Returns a test file. If `blames` is given, the file marks the brick with that number as out
    /// of date.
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
        copies(&Shape { slots, ..Shape::default() }, &lists, path)
    }

    #[test]
    fn missed_changes_are_derived_from_the_other_bricks() {
        let note = || file("/", Some((1, Kind::Entry)));
        let there = vec![note(), file("/photo", Some((1, Kind::Data))), file("/valley", None)];
        let away = vec![file("/", None), file("/photo", None), file("/gone", None)];
        let bricks = [there.clone(), away, there];
        assert_eq!(copies_of("/photo", &bricks), [Copy::Good(4), Copy::Old, Copy::Good(4)]);
        assert_eq!(copies_of("/valley", &bricks), [Copy::Good(4), Copy::Missing, Copy::Good(4)]);
        assert_eq!(copies_of("/gone", &bricks), [Copy::None, Copy::Old, Copy::None]);
    }

    #[test]
    fn a_file_written_directly_to_a_brick_is_not_missing_elsewhere() {
        let past = File { known: false, ..file("/f", None) };
        let bricks = [vec![file("/", None), past], vec![file("/", None)]];
        assert_eq!(copies_of("/f", &bricks), [Copy::Unknown(4), Copy::None]);
    }
}
