//! Reading a merged directory. The listing is built once, and reading can resume at any cookie.

use std::sync::Arc;
use std::sync::atomic::Ordering::Relaxed;

use super::Union;
use super::branch::{Branch, Key, Result};
use super::inode::{BranchDirs, Node};
use super::merged_listing::{Listing, merge, merge_with};

impl<B: Branch> Union<B> {
    /// Returns a directory's listing. Cookie 0 starts a new listing, and any other cookie continues
    /// the listing in progress. The `watched` argument is true if direct changes are reported to
    /// [`Union::changed_directly`]. In that case, the previous listing is reused as long as nothing
    /// has changed.
    pub fn listing(
        &self,
        node: &Arc<Node<B>>,
        cookie: u64,
        watched: bool,
    ) -> Result<Arc<Listing<B>>> {
        let last = node.listing.lock().clone();
        if let Some(listing) = last.filter(|l| cookie != 0 || (watched && self.holds(l, node))) {
            return Ok(listing);
        }
        let listing = Arc::new(self.merged(node)?);
        *node.listing.lock() = Some(listing.clone());
        Ok(listing)
    }

    /// Returns true if nothing can have changed since the listing was built.
    pub(super) fn holds(&self, listing: &Listing<B>, node: &Node<B>) -> bool {
        listing.generation == self.generation.load(Relaxed)
            && Arc::ptr_eq(&node.places(), &listing.places)
    }

    fn merged(&self, node: &Arc<Node<B>>) -> Result<Listing<B>> {
        let generation = self.generation.load(Relaxed);
        let places = node.places();
        let mut merged = merge_with(&places, self.settings().show_whiteouts)?;
        let mut table = self.table.lock();
        for item in &mut merged.items {
            item.ino = table.number(Key { dev: places[item.place()].key.dev, ino: item.ino });
        }
        drop(table);
        Ok(Listing { merged, places, generation })
    }

    /// Returns true if a merged directory has no visible entries.
    pub(super) fn is_empty_dir(&self, places: &BranchDirs<B>) -> Result<bool> {
        Ok(merge(places)?.is_empty())
    }
}
