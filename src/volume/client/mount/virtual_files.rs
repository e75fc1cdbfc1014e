//! Serves the hidden directories `.meta` and `.gfid` in the root of a mount.
//!
//! They exist only in the mount and are not listed. Their inode numbers are too small to collide
//! with those derived from gfids. A real file with the same name takes precedence.

use std::ffi::OsStr;

use bytes::Bytes;
use fuser::{FileAttr, INodeNo};
use parking_lot::Mutex;

use super::attr::attr;
use super::fs::Fs;
use super::meta::{self, Node};
use crate::volume::client::connection::now;
use crate::volume::gfid::Gfid;
use crate::volume::rpc::{Entry, Iatt};
use crate::volume::xattr::Time;

/// The inode number of `.gfid`. The numbers of `.meta` and its contents follow.
const GFID_DIR: u64 = 2;
const FIRST_META: u64 = 3;

/// The kernel does not allow one directory inode to have two names. A directory that is reached
/// through `.gfid` therefore gets a separate inode number: its usual number with this bit flipped.
const ALIAS: u64 = 1 << 62;

pub struct VirtualFiles {
    mount_point: String,
    mounted_at: Time,
    /// The paths below `.meta` that have inode numbers, in the order of the numbers.
    paths: Mutex<Vec<String>>,
}

impl VirtualFiles {
    pub fn new(mount_point: String) -> Self {
        Self { mount_point, mounted_at: now(), paths: Mutex::default() }
    }

    fn path(&self, ino: INodeNo) -> Option<String> {
        let index = usize::try_from(ino.0.checked_sub(FIRST_META)?).ok()?;
        self.paths.lock().get(index).cloned()
    }

    fn number(&self, path: String) -> INodeNo {
        let mut paths = self.paths.lock();
        let index = paths.iter().position(|known| *known == path).unwrap_or(paths.len());
        if index == paths.len() {
            paths.push(path);
        }
        INodeNo(FIRST_META + index as u64)
    }

    pub fn contains(&self, ino: INodeNo) -> bool {
        ino.0 == GFID_DIR || self.path(ino).is_some()
    }

    pub fn attr(&self, ino: INodeNo, node: &Node) -> FileAttr {
        let (mode, nlink, size) = match node {
            Node::Dir(_) => (libc::S_IFDIR | 0o555, 2, 0),
            // As in /proc, the size is known only when the file is read.
            Node::File(_) => (libc::S_IFREG | 0o444, 1, 0),
            Node::Link(target) => (libc::S_IFLNK | 0o777, 1, target.len() as u64),
        };
        let time = self.mounted_at;
        let iatt =
            Iatt { mode, nlink, size, atime: time, mtime: time, ctime: time, ..Iatt::default() };
        FileAttr { ino, ..attr(Gfid::default(), &iatt) }
    }
}

impl Fs {
    /// Returns the node of a virtual file, or `None` if `ino` is a real file.
    pub(super) fn virtual_node(&self, ino: INodeNo) -> Option<Result<Node, i32>> {
        if ino.0 == GFID_DIR {
            return Some(Ok(Node::Dir(vec![])));
        }
        Some(self.meta_node(&self.0.virtual_files.path(ino)?))
    }

    fn meta_node(&self, path: &str) -> Result<Node, i32> {
        let tree = meta::tree(&self.0.session, &self.0.options, &self.0.virtual_files.mount_point);
        tree.at(path).ok_or(libc::ENOENT)
    }

    /// Looks up a virtual file, or returns `None` if the name is not one.
    pub(super) fn virtual_lookup(
        &self,
        parent: INodeNo,
        name: &OsStr,
    ) -> Option<Result<FileAttr, i32>> {
        let files = &self.0.virtual_files;
        let path = match parent.0 {
            1 if name == ".meta" => String::new(),
            1 if name == ".gfid" && self.0.options.aux_gfid => {
                return Some(Ok(files.attr(INodeNo(GFID_DIR), &Node::Dir(vec![]))));
            }
            GFID_DIR => return Some(self.lookup_by_gfid(name)),
            _ => format!("{}/{}", files.path(parent)?, name.to_string_lossy()),
        };
        Some(self.meta_node(&path).map(|node| files.attr(files.number(path), &node)))
    }

    fn lookup_by_gfid(&self, name: &OsStr) -> Result<FileAttr, i32> {
        let gfid = name.to_str().and_then(Gfid::parse).ok_or(libc::ENOENT)?;
        self.0.buffers.drain(gfid);
        let iatt = self.0.session.files.stat(gfid)?.iatt;
        let ino = INodeNo(if iatt.is_dir() { gfid.ino() ^ ALIAS } else { gfid.ino() });
        self.0.inodes.learn(ino.0, gfid, iatt.is_dir());
        Ok(FileAttr { ino, ..attr(gfid, &iatt) })
    }
}

/// Returns the entries of a virtual directory.
pub fn entries(node: Node) -> Result<Vec<Entry>, i32> {
    let Node::Dir(entries) = node else { return Err(libc::ENOTDIR) };
    let entry = |(name, node): (String, Node)| {
        let kind = match node {
            Node::Dir(_) => libc::DT_DIR,
            Node::File(_) => libc::DT_REG,
            Node::Link(_) => libc::DT_LNK,
        };
        Entry { name: name.into(), cookie: 0, kind, inode: None }
    };
    Ok(entries.into_iter().map(entry).collect())
}

/// Returns part of a virtual file, or a virtual symlink's target.
pub fn contents(node: Node, offset: u64, size: u32) -> Result<Bytes, i32> {
    let (Node::File(text) | Node::Link(text)) = node else { return Err(libc::EISDIR) };
    let skipped = usize::try_from(offset).unwrap_or(usize::MAX);
    Ok(text.bytes().skip(skipped).take(size as usize).collect())
}
