//! Reads what is really on disk: the files on bricks, the entries of unions, mounts and containers.
//!
//! A role's events can differ from the contents of its disk, for example after a direct write to a
//! brick, a crash, or reopening the world. So the keeper scans the disks ([`Place::read`]) and
//! reports any difference from the world's state.

use std::collections::{BTreeMap, VecDeque};
use std::ffi::OsStr;
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::{Name, World};
use crate::container::FileSystems;
use crate::sys::{self, Of};
use crate::union::{BranchInfo, reserved_names};
use crate::volume::layout::Range;
use crate::volume::xattr::{self, Pending};

/// The largest number of files that are reported for a brick, and of entries that are reported for
/// a union.
pub(crate) const FILES: usize = 300;
const NAMES: usize = 100;
/// A union's top directory is reported in full, and so is any directory with at most this many
/// entries. In a larger directory, an entry is reported only if it is in a writable branch or in
/// several branches.
const FEW: usize = 24;
/// The maximum size in bytes of a file whose contents are reported.
const LINE: u64 = 16;
/// The folder that holds the containers.
const CONTAINERS: &str = "/var/lib/lxc";

/// The result of scanning one place.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum DiskContents {
    /// The files on a brick, whether or not its process is running.
    Brick { brick: Name, files: Files },
    /// The entries of a union, with the branches that contain each.
    Union { at: String, names: Vec<UnionName> },
    /// The mounted volumes, as mount point and volume name.
    Mounts { volumes: Vec<(String, String)> },
    /// The containers that exist.
    Containers { names: Vec<Name> },
    /// The usage of a container's writable branch: its path, bytes and number of entries.
    Own { container: Name, wrote: (String, u64, u64) },
}

/// The files on a brick.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct Files {
    /// Sorted by path, starting with the brick's root (`/`).
    pub list: Vec<File>,
    /// False if the list was truncated.
    pub whole: bool,
    /// The first and last hash that this brick is responsible for in the top directory.
    pub range: Option<(u32, u32)>,
}

/// A file on a brick.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
pub struct File {
    pub path: String,
    pub size: u64,
    /// The modification time in seconds, or 0 for a directory.
    pub written: i64,
    pub folder: bool,
    /// Whether it has a GFID. A file created directly on the brick has none.
    pub known: bool,
    /// Whether it is a DHT link file, which only points to another brick.
    pub link: bool,
    /// The pending counters for the replicas that missed changes, such as `gv0-client-2`.
    pub blame: Vec<(String, Pending)>,
    /// The contents, if the file is short and has pending counters. This lets the diagram show both
    /// versions of a split-brain.
    #[serde(default)]
    pub text: String,
}

/// An entry of a union and the branches that contain it. Branches are indexes, topmost first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct UnionName {
    /// The path from the union's root, such as `/etc/hostname`.
    pub path: String,
    pub folder: bool,
    /// The branch that provides the entry, or all branches whose directories are merged.
    pub given: Vec<usize>,
    /// The branches whose copy is hidden.
    pub hidden: Vec<usize>,
    /// The branches that contain a whiteout for it.
    pub whiteouts: Vec<usize>,
}

/// The path through which a branch can be read, and its description.
type Branch = (PathBuf, BranchInfo);

/// A place to scan.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Place {
    Brick(Name, PathBuf),
    Union(String, Vec<Branch>),
    Own(Name, String, PathBuf),
    /// The root directory of server1, where the user's shell runs.
    Home(PathBuf),
}

impl World {
    /// Returns the places to scan. `root` maps a machine or a process to its root directory.
    pub fn places(&self, root: impl Fn(&str) -> Option<PathBuf>) -> Vec<Place> {
        let below = |root: &Path, path: &str| root.join(path.trim_start_matches('/'));
        let bricks = self.volume.volumes.values().flat_map(|volume| &volume.bricks);
        let bricks =
            bricks.filter_map(|b| Some(Place::Brick(b.name(), below(&root(&b.host)?, &b.path))));
        let unions = self.union.mounts.iter().filter_map(|(at, mount)| {
            let root = root(&mount.who)?;
            Some(Place::Union(
                at.clone(),
                mount.branches.iter().map(|b| (below(&root, &b.path), b.clone())).collect(),
            ))
        });
        let own = self.container.containers.iter().filter_map(|(name, container)| {
            let branches = self.branches_below(container.room.as_ref()?);
            let in_union = branches.iter().find(|branch| branch.permission == "rw");
            let branch = in_union.map(|branch| &*branch.path).or(container.writable_layer())?;
            let root = root(&format!("container:{name}"))?;
            Some(Place::Own(name.clone(), branch.into(), below(&root, branch)))
        });
        bricks.chain(unions).chain(own).chain([Place::Home("/".into())]).collect()
    }

    /// Returns the branches of a container's root, or none if the root is a plain directory.
    pub(super) fn branches_below(&self, root: &FileSystems) -> &[BranchInfo] {
        self.union.mounts.get(&root.rootfs).map_or(&[], |mount| &mount.branches)
    }
}

impl Place {
    /// Scans the place, skipping anything that cannot be read.
    pub fn read(self) -> Vec<DiskContents> {
        match self {
            Self::Brick(brick, dir) => vec![DiskContents::Brick { brick, files: files(&dir) }],
            Self::Union(at, branches) => vec![DiskContents::Union { at, names: names(&branches) }],
            Self::Own(container, branch, dir) => {
                let (bytes, names) = amount(&dir);
                vec![DiskContents::Own { container, wrote: (branch, bytes, names) }]
            }
            Self::Home(root) => {
                let table = fs::read_to_string(root.join("proc/self/mounts")).unwrap_or_default();
                let is_container =
                    |name: &String| root.join(&CONTAINERS[1..]).join(name).join("config").exists();
                let names = list(&root.join(&CONTAINERS[1..])).into_iter().map(|(name, _)| name);
                vec![
                    DiskContents::Mounts { volumes: volumes(&table) },
                    DiskContents::Containers { names: names.filter(is_container).collect() },
                ]
            }
        }
    }
}

/// Returns the number of bytes and entries below a directory.
fn amount(dir: &Path) -> (u64, u64) {
    fs::read_dir(dir).into_iter().flatten().flatten().fold((0, 0), |(bytes, names), entry| {
        let stat = entry.metadata().ok();
        let (more, inside) = match stat {
            Some(stat) if stat.is_dir() => amount(&entry.path()),
            stat => (stat.map_or(0, |stat| stat.len()), 0),
        };
        (bytes + more, names + 1 + inside)
    })
}

/// Returns the volumes in a mount table. A volume covered by another mount gets an empty name.
pub(crate) fn volumes(table: &str) -> Vec<(String, String)> {
    let mut volumes = BTreeMap::new();
    for line in table.lines() {
        match line.split(' ').collect::<Vec<_>>()[..] {
            [source, at, "fuse.glusterfs", ..] => {
                volumes.insert(
                    at.to_owned(),
                    source.rsplit(['/', ':']).next().unwrap_or(source).to_owned(),
                );
            }
            [_, at, ..] => volumes.get_mut(at).into_iter().for_each(String::clear),
            _ => {}
        }
    }
    volumes.into_iter().collect()
}

/// Returns the sorted entries of a directory, each with a flag that is true for a subdirectory.
fn list(dir: &Path) -> Vec<(String, bool)> {
    let entries = fs::read_dir(dir).into_iter().flatten().flatten();
    let is_folder = |entry: &fs::DirEntry| entry.file_type().is_ok_and(|kind| kind.is_dir());
    let mut names: Vec<_> = entries
        .map(|entry| (entry.file_name().to_string_lossy().into_owned(), is_folder(&entry)))
        .collect();
    names.sort();
    names
}

/// Returns the files on a brick, except GlusterFS's own `.glusterfs` directory.
fn files(dir: &Path) -> Files {
    let mut found =
        Files { whole: true, range: None, list: file(dir, "/".into()).into_iter().collect() };
    let range = sys::get_xattr(Of::Path(dir), xattr::DHT)
        .ok()
        .and_then(|raw| Range::decode(&raw))
        .filter(|range| !range.is_empty());
    found.range = range.map(|range| (range.start, range.stop));
    collect(dir, "", &mut found);
    found
}

fn collect(dir: &Path, above: &str, found: &mut Files) {
    for (name, folder) in list(dir)
        .into_iter()
        .filter(|(name, _)| !(above.is_empty() && name.starts_with(".glusterfs")))
    {
        if found.list.len() == FILES {
            found.whole = false;
            return;
        }
        let (path, inside) = (format!("{above}/{name}"), dir.join(name));
        found.list.extend(file(&inside, path.clone()));
        if folder {
            collect(&inside, &path, found);
        }
    }
}

fn file(at: &Path, path: String) -> Option<File> {
    let stat = fs::symlink_metadata(at).ok()?;
    let keys = sys::list_xattrs(Of::Path(at)).unwrap_or_default();
    let has = |key: &str| keys.iter().any(|other| other == key.as_bytes());
    let accused = |key: &Vec<u8>| {
        let key = String::from_utf8_lossy(key);
        let whom = key.strip_prefix(xattr::AFR)?.to_owned();
        let pending = Pending::decode(&sys::get_xattr(Of::Path(at), &*key).ok()?);
        (whom != "dirty" && !pending.is_zero()).then_some((whom, pending))
    };
    let (size, folder, known, link) =
        (stat.len(), stat.is_dir(), has(xattr::GFID), has(xattr::LINKTO));
    let (size, written) = if folder { (0, 0) } else { (size, stat.mtime()) };
    let blame: Vec<_> = keys.iter().filter_map(accused).collect();
    let short = !blame.is_empty() && stat.is_file() && size <= LINE;
    let text = short
        .then(|| fs::read_to_string(at).ok())
        .flatten()
        .map_or(String::new(), |text| text.trim().into());
    Some(File { path, size, written, folder, known, link, blame, text })
}

/// Returns the entries of a union, breadth first. Below the second level, the scan descends only
/// into directories that are merged or are in a writable branch.
fn names(branches: &[Branch]) -> Vec<UnionName> {
    let is_writable = |branch: &usize| branches[*branch].1.permission.starts_with("rw");
    let all: Vec<usize> = (0..branches.len()).collect();
    let (mut found, mut next) = (Vec::new(), VecDeque::from([(String::new(), all)]));
    while let Some((dir, here)) = next.pop_front().filter(|_| found.len() < NAMES) {
        let names = names_in(branches, &dir, &here);
        let all = dir.is_empty() || names.len() <= FEW;
        let differs = |name: &UnionName| {
            let mut those = name.given.iter().chain(&name.hidden).chain(&name.whiteouts);
            those.clone().count() > 1 || those.any(is_writable)
        };
        for name in names.into_iter().filter(|name| all || differs(name)) {
            if name.folder
                && (dir.is_empty() || name.given.len() > 1 || name.given.iter().any(is_writable))
            {
                next.push_back((name.path.clone(), name.given.clone()));
            }
            found.push(name);
        }
    }
    found.truncate(NAMES);
    found
}

/// The branches that contain a name, each with a flag for a directory, and the branches that
/// contain a whiteout for it.
type Holders = (Vec<(usize, bool)>, Vec<usize>);

/// Merges one directory according to the rules of AUFS. The `here` argument lists the branches to
/// merge.
fn names_in(branches: &[Branch], dir: &str, here: &[usize]) -> Vec<UnionName> {
    let hides = |branch: &usize| {
        ["rw", "+wh"].iter().any(|word| branches[*branch].1.permission.contains(word))
    };
    let inside = |branch: usize, path: &str| branches[branch].0.join(path.trim_start_matches('/'));
    let mut all: BTreeMap<String, Holders> = BTreeMap::new();
    for branch in here {
        for (name, folder) in list(&inside(*branch, dir)) {
            match reserved_names::hidden_by(OsStr::new(&name)).and_then(OsStr::to_str) {
                Some(hidden) if hides(branch) => {
                    all.entry(hidden.into()).or_default().1.push(*branch)
                }
                _ if reserved_names::is_reserved(OsStr::new(&name)) => {}
                _ => all.entry(name).or_default().0.push((*branch, folder)),
            }
        }
    }
    let name = |(name, (copies, whiteouts)): (String, Holders)| {
        let path = format!("{dir}/{name}");
        let first_whiteout = whiteouts.first().copied().unwrap_or(usize::MAX);
        let folder = copies.first().is_some_and(|(_, folder)| *folder);
        let ends = |last: &usize| {
            !folder || (hides(last) && inside(*last, &path).join(reserved_names::OPAQUE).exists())
        };
        let mut given: Vec<usize> = Vec::new();
        for (branch, _) in copies.iter().filter(|copy| copy.0 <= first_whiteout && copy.1 == folder)
        {
            if given.last().is_some_and(ends) {
                break;
            }
            given.push(*branch);
        }
        let hidden =
            copies.iter().map(|copy| copy.0).filter(|branch| !given.contains(branch)).collect();
        UnionName { path, folder, given, hidden, whiteouts }
    };
    all.into_iter().map(name).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Creates a temporary folder with these files. A name that ends in `/` is a directory.
    fn folder(names: &[&str]) -> tempfile::TempDir {
        let dir = tempfile::tempdir().unwrap();
        for name in names {
            let path = dir.path().join(name);
            fs::create_dir_all(if name.ends_with('/') { &path } else { path.parent().unwrap() })
                .unwrap();
            if !name.ends_with('/') {
                fs::write(path, "four").unwrap();
            }
        }
        dir
    }

    /// The scan applies the AUFS rules itself, so it also sees files written directly to a branch.
    #[test]
    fn branches_are_merged_by_the_rules_of_aufs() {
        let top = folder(&[
            "new",
            "both",
            ".wh.both",
            ".wh.gone",
            ".wh..wh.aufs",
            "etc/hostname",
            "fresh/.wh..wh..opq",
        ]);
        let image = folder(&[
            "both",
            "gone",
            "etc/hostname",
            "etc/passwd",
            "fresh/old",
            "bin/sh",
            ".wh.bin",
        ]);
        let branch = |(dir, permission): (&tempfile::TempDir, &str)| {
            (
                dir.path().to_owned(),
                BranchInfo { path: String::new(), permission: permission.into(), free: 0 },
            )
        };
        let branches: Vec<_> = [(&top, "rw"), (&image, "ro")].map(branch).into();
        let read = Place::Union("/mnt".into(), branches).read();
        let [DiskContents::Union { names, .. }] = &read[..] else { panic!("{read:?}") };
        let names: Vec<_> =
            names.iter().map(|n| (&*n.path, &*n.given, &*n.hidden, &*n.whiteouts)).collect();
        let none = &[][..];
        assert_eq!(
            names,
            [
                ("/bin", &[1][..], none, none),
                ("/both", &[0], &[1], &[0]),
                ("/etc", &[0, 1], none, none),
                ("/fresh", &[0], &[1], none),
                ("/gone", none, &[1], &[0]),
                ("/new", &[0], none, none),
                ("/bin/sh", &[1], none, none),
                ("/etc/hostname", &[0], &[1], none),
                ("/etc/passwd", &[1], none, none),
            ]
        );
    }

    /// A file written directly to a brick is reported, and is marked as having no GFID.
    #[test]
    fn files_written_directly_to_a_brick_are_reported() {
        let brick = folder(&["a", "d/b", ".glusterfs/indices/xattrop/x"]);
        let (key, a) = ("user.afr.gv0-client-1", brick.path().join("a"));
        let blame = Pending { data: 2, ..Pending::default() };
        sys::set_xattr(Of::Path(&a), key, &blame.encode(), 0).unwrap();
        sys::set_xattr(Of::Path(&a), "user.gfid", &[7; 16], 0).unwrap();
        let files = files(brick.path());
        let seen: Vec<_> = files.list.iter().map(|f| (&*f.path, f.size, f.known)).collect();
        assert_eq!(seen, [("/", 0, false), ("/a", 4, true), ("/d", 0, false), ("/d/b", 4, false)]);
        assert_eq!(files.list[1].blame, [("gv0-client-1".to_owned(), blame)]);
        assert_eq!([1, 3].map(|i| &*files.list[i].text), ["four", ""]);
    }

    /// Mounts come from the kernel's table, so they are found even if their client has died.
    #[test]
    fn volumes_are_found_among_the_mounts() {
        let table = "server1:/gv0 /mnt/gv0 fuse.glusterfs rw 0 0\nnone /mnt/u fuse.aufs rw 0 0\n";
        let at = |volume: &str| [("/mnt/gv0".to_owned(), volume.to_owned())];
        assert_eq!(volumes(table), at("gv0"));
        assert_eq!(volumes(&format!("{table}/dev/sda1 /mnt/gv0 ext4 rw 0 0\n")), at(""));
    }
}
