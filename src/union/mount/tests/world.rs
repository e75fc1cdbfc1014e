//! A union over branches that can fail.

use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::sync::Arc;

use tempfile::TempDir;

use super::Tree;
use super::failing::Failing;
use super::plain::Plain;
use crate::union::branch::{Change, Errno, Kind, Replace, Result};
use crate::union::change_branches::{Candidate, Refused};
use crate::union::create::New;
use crate::union::mount::disk_branch::RealBranch;
use crate::union::rename::Side;
use crate::union::{Caller, Host, Node, Union, UnionEvent, options};

#[derive(Default, Clone)]
pub(super) struct Recorder(pub(super) Arc<Mutex<Vec<UnionEvent>>>);

impl Host for Recorder {
    fn now(&self) -> u64 {
        0
    }
    fn is_watched(&self) -> bool {
        true
    }
    fn tell(&self, event: UnionEvent) {
        self.0.lock().push(event);
    }
}

/// A union over the branches `/0`, `/1`, …, which are subdirectories of one directory.
pub(super) struct World {
    pub(super) union: Union<Failing>,
    pub(super) dir: Arc<TempDir>,
    pub(super) events: Recorder,
}

impl World {
    /// Prepares `count` branches and mounts them with these options.
    pub(super) fn mounted(count: usize, list: &str, prepare: impl Fn(usize, &Plain)) -> World {
        let dir = Arc::new(tempfile::tempdir().unwrap());
        (0..count).for_each(|i| prepare(i, &Plain::new(dir.path().join(i.to_string()))));
        Self::over(dir, list)
    }

    /// Mounts existing branches in a new union, without any in-memory state.
    pub(super) fn over(dir: Arc<TempDir>, list: &str) -> World {
        let events = Recorder::default();
        let world = World { union: Union::new("/mnt", Box::new(events.clone())), dir, events };
        let own = options::parse(list).unwrap().own;
        world.union.mount(&own, &|path| world.open(path)).unwrap();
        world
    }

    pub(super) fn branch(&self, path: &str) -> Plain {
        Plain(self.dir.path().join(path.trim_start_matches('/')))
    }

    pub(super) fn open(&self, path: &str) -> std::result::Result<Candidate<Failing>, Refused> {
        let branch = RealBranch::open(self.branch(path).0.as_os_str());
        let branch =
            branch.map_err(|_| Refused::new(Errno::EINVAL, format!("no directory {path}")))?;
        Ok(Candidate { branch: Failing(branch), path: path.to_owned() })
    }

    pub(super) fn remount(&self, list: &str) -> std::result::Result<(), Refused> {
        let own = options::parse(list).unwrap().own;
        own.iter().try_for_each(|opt| self.union.apply(opt, &|path| self.open(path), false))
    }

    pub(super) fn dir_of<'p>(&self, path: &'p str) -> Result<(Arc<Node<Failing>>, &'p OsStr)> {
        let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
        let dir = self.union.walk(parent)?;
        if dir.kind == Kind::Dir { Ok((dir, OsStr::new(name))) } else { Err(Errno::ENOTDIR) }
    }
}

impl Tree for World {
    fn make(&self, path: &str, new: New<'_>) -> Result<()> {
        let (dir, name) = self.dir_of(path)?;
        if self.union.lookup(&dir, name).is_ok() {
            return Err(Errno::EEXIST);
        }
        self.union.make(&dir, name, new, &Caller::default()).map(drop)
    }
    fn write(&self, path: &str, data: &[u8]) -> Result<()> {
        let node = self.union.walk(path)?;
        if node.kind != Kind::File {
            return Err(Errno::EINVAL);
        }
        self.union.write(&node, data, 0).map(drop)
    }
    fn unlink(&self, path: &str) -> Result<()> {
        let (dir, name) = self.dir_of(path)?;
        self.union.unlink(&dir, name)
    }
    fn rmdir(&self, path: &str) -> Result<()> {
        let (dir, name) = self.dir_of(path)?;
        self.union.rmdir(&dir, name)
    }
    fn rename(&self, from: &str, to: &str, replace: Replace) -> Result<()> {
        let ((one, name), (other, new)) = (self.dir_of(from)?, self.dir_of(to)?);
        self.union.lookup(&one, name)?;
        self.union.rename(
            &Side { parent: &one, name },
            &Side { parent: &other, name: new },
            replace,
        )
    }
    fn link(&self, from: &str, to: &str) -> Result<()> {
        let node = self.union.walk(from)?;
        let (dir, name) = self.dir_of(to)?;
        if self.union.lookup(&dir, name).is_ok() {
            return Err(Errno::EEXIST);
        }
        self.union.link(&node, &dir, name).map(drop)
    }
    fn chmod(&self, path: &str, mode: u32) -> Result<()> {
        let node = self.union.walk(path)?;
        self.union
            .set_attributes(&node, &Change { mode: Some(mode), ..Change::default() }, None)
            .map(drop)
    }
    fn truncate(&self, path: &str, size: u64) -> Result<()> {
        let node = self.union.walk(path)?;
        if node.kind != Kind::File {
            return Err(Errno::EISDIR);
        }
        self.union
            .set_attributes(&node, &Change { size: Some(size), ..Change::default() }, None)
            .map(drop)
    }
    fn snapshot(&self) -> BTreeMap<String, String> {
        let mut all = BTreeMap::new();
        snap_union(&self.union, &self.union.root(), "", &mut all);
        all
    }
}

fn snap_union(
    union: &Union<Failing>,
    dir: &Arc<Node<Failing>>,
    at: &str,
    all: &mut BTreeMap<String, String>,
) {
    let listing = union.listing(dir, 0, false).unwrap();
    for item in listing.items() {
        let name = listing.name(item);
        let (node, stat) = union.lookup(dir, name).expect("what is listed can be looked up");
        assert_eq!(node.ino, item.ino, "the listing's number is the object's");
        let path = format!("{at}/{}", name.to_string_lossy());
        let mut content = vec![0; 4096];
        let body = match node.kind {
            Kind::File => {
                let got = union.read(&node, &mut content, 0).unwrap();
                format!("{:?}", String::from_utf8_lossy(&content[..got]))
            }
            Kind::Dir => {
                snap_union(union, &node, &path, all);
                String::new()
            }
            _ => String::new(),
        };
        all.insert(path, format!("{:?} {:o} {body}", stat.kind, stat.mode));
    }
}
