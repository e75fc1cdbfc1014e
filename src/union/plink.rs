//! Pseudo-links, which preserve hard links across a copy-up.
//!
//! When one name of a hard-linked file is copied up, all its names refer to the copy while the
//! union is mounted. This mapping exists only in memory, so before unmounting, the other names are
//! turned into real hard links to the copy, as AUFS's `auplink flush` does.

use std::ffi::{OsStr, OsString};
use std::sync::Arc;

use super::Union;
use super::branch::{At, Branch, Key, Kind, Stat};
use super::inode::{Member, Node};
use super::lookup::{self, Anchor, Found};

/// The copy of a hard-linked file. The copy has an extra name in `.wh..wh.plnk`. A lookup of a name
/// that still refers to the old file is redirected to the copy.
pub(super) struct Plink<B: Branch> {
    pub member: Arc<Member<B>>,
    /// The `.wh..wh.plnk` directory of the branch that holds the copy.
    pub dir: B::Dir,
    pub name: OsString,
    pub copy: Key,
    /// The number of names that still refer to the old file.
    pub others: u32,
}

impl<B: Branch> Union<B> {
    /// Redirects a lookup result to its pseudo-link copy. Repeats this if that copy was itself
    /// copied up.
    pub(super) fn through_plink(&self, mut found: Found<B>) -> (Found<B>, Anchor<B>) {
        let plinks = self.plinks.read();
        let mut anchor = None;
        for _ in 0..plinks.len() {
            if found.stat.kind == Kind::Dir {
                break;
            }
            let Some(plink) = plinks.get(&found.stat.key) else { break };
            let Ok(mut stat) = plink.member.branch.stat(At::Name(&plink.dir, &plink.name)) else {
                break;
            };
            stat.nlink = shown_links(&stat, plink);
            anchor = Some((plink.dir.clone(), plink.name.clone()));
            found = Found { top: plink.member.clone(), stat, ..found };
        }
        (found, anchor)
    }

    /// If `stat` describes the copy of a pseudo-linked file, sets its link count to the value that
    /// the union shows.
    pub(super) fn adjust_links(&self, stat: &mut Stat) {
        if stat.nlink < 2 || stat.kind == Kind::Dir {
            return;
        }
        if let Some(plink) = self.plinks.read().values().find(|p| p.copy == stat.key) {
            stat.nlink = shown_links(stat, plink);
        }
    }

    /// Records that one of the old file's names was removed or became a real link.
    pub(super) fn settle_plink(&self, old: Key) {
        let mut plinks = self.plinks.write();
        let Some(plink) = plinks.get_mut(&old) else { return };
        plink.others = plink.others.saturating_sub(1);
        if plink.others == 0 {
            let _ = plink.member.branch.unlink(&plink.dir, &plink.name);
            plinks.remove(&old);
        }
    }

    /// Walks the union, turns every pseudo-link into real links, and forgets the pseudo-links.
    pub fn flush_plinks(&self) {
        if self.plinks.read().is_empty() {
            return;
        }
        let root = self.root();
        self.flush_dir(&root);
        for plink in self.plinks.write().drain().map(|(_, plink)| plink) {
            let _ = plink.member.branch.unlink(&plink.dir, &plink.name);
        }
    }

    fn flush_dir(&self, dir: &Arc<Node<B>>) {
        let Ok(listing) = self.listing(dir, 0, false) else { return };
        for item in listing.items() {
            if self.plinks.read().is_empty() {
                return;
            }
            match item.kind() {
                Some(Kind::Dir) => {
                    let Ok((child, _)) = self.lookup(dir, listing.name(item)) else { continue };
                    self.flush_dir(&child);
                    self.forget(child.ino, 1);
                }
                _ => self.flush_name(dir, listing.name(item)),
            }
        }
    }

    /// If a name refers to the old file of a pseudo-link, makes the name a real hard link to the
    /// copy.
    fn flush_name(&self, dir: &Arc<Node<B>>, name: &OsStr) {
        let Ok(Some(found)) = lookup::find(&dir.places(), 0, name) else { return };
        let old = found.stat.key;
        let (copy, Some(from)) = self.through_plink(found) else { return };
        let member = copy.top;
        let mut changes = self.changing();
        if let Ok(at) = self.ensure_dir(&mut changes, dir, &member)
            && member.branch.link(&from.0, &from.1, &at.dir, name).is_ok()
        {
            self.settle_plink(old);
        }
    }
}

/// Returns the link count to show: the number of the copy's real names, excluding the one in
/// `.wh..wh.plnk`, plus the number of redirected names.
fn shown_links<B: Branch>(stat: &Stat, plink: &Plink<B>) -> u32 {
    stat.nlink.saturating_sub(1) + plink.others
}
