//! Directory layouts: which subvolume holds which range of name hashes.
//!
//! Every directory exists on every subvolume (a replica set, or a single brick without
//! replication). Each copy stores the **range** of hashes that belongs to its subvolume
//! ([`super::xattr::DHT`]), and together the ranges cover all 2³² values. The ranges are assigned
//! when the directory is created, so a brick added later gets no files in an existing directory
//! until `rebalance fix-layout` reassigns the ranges.

/// One subvolume's hash range. On disk it is four big-endian u32: commit hash, type (0), start and
/// stop.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Range {
    /// If this equals the volume's commit hash, a name that is missing from its hashed subvolume
    /// does not exist anywhere.
    pub commit: u32,
    pub start: u32,
    /// The last hash in the range. The range 0–0 is empty.
    pub stop: u32,
}

impl Range {
    /// Returns the on-disk form.
    pub fn encode(self) -> [u8; 16] {
        let mut raw = [0; 16];
        for (place, n) in raw.chunks_exact_mut(4).zip([self.commit, 0, self.start, self.stop]) {
            place.copy_from_slice(&n.to_be_bytes());
        }
        raw
    }

    /// Parses the on-disk form. Returns `None` if it has the wrong length.
    pub fn decode(raw: &[u8]) -> Option<Self> {
        let raw: &[u8; 16] = raw.try_into().ok()?;
        let word = |i: usize| u32::from_be_bytes([raw[i], raw[i + 1], raw[i + 2], raw[i + 3]]);
        Some(Self { commit: word(0), start: word(8), stop: word(12) })
    }

    pub fn is_empty(self) -> bool {
        self.start == 0 && self.stop == 0
    }

    pub(crate) fn contains(self, hash: u32) -> bool {
        !self.is_empty() && (self.start..=self.stop).contains(&hash)
    }
}

/// A directory's ranges, one per subvolume in the volume's order. `None` means that this copy of
/// the directory has no range.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Layout(pub Vec<Option<Range>>);

impl Layout {
    /// Returns the subvolume that a hash belongs to.
    pub fn find(&self, hash: u32) -> Option<usize> {
        self.0.iter().position(|r| r.is_some_and(|r| r.contains(hash)))
    }

    /// Returns true if every hash belongs to exactly one subvolume.
    pub fn is_whole(&self) -> bool {
        let mut ranges: Vec<_> = self.0.iter().flatten().filter(|r| !r.is_empty()).collect();
        ranges.sort_by_key(|r| r.start);
        let mut next = Some(0);
        for range in &ranges {
            if next != Some(range.start) {
                return false;
            }
            next = range.stop.checked_add(1);
        }
        !ranges.is_empty() && next.is_none()
    }

    /// Divides the hashes equally for the directory at `path` (`/`, `/d1/e`).
    ///
    /// Subvolumes get their ranges in the string order of their names (`gv0-client-10` comes before
    /// `gv0-client-2`), starting with the one that the path's hash selects. A subvolume whose name
    /// is `None` gets an empty range.
    pub fn assign(path: &[u8], commit: u32, names: &[Option<String>]) -> Self {
        Self::assign_weighted(path, commit, names, &vec![1; names.len()])
    }

    /// Like [`Layout::assign`], but each range is proportional to its subvolume's weight.
    pub(crate) fn assign_weighted(
        path: &[u8],
        commit: u32,
        names: &[Option<String>],
        weights: &[u64],
    ) -> Self {
        let mut order: Vec<usize> = (0..names.len()).filter(|i| names[*i].is_some()).collect();
        order.sort_by_key(|i| &names[*i]);
        let mut layout = Self(vec![Some(Range { commit, start: 0, stop: 0 }); names.len()]);
        let first = super::hash::of_name(path) as usize % order.len().max(1);
        order.rotate_left(first);
        let weight = |i: usize| u128::from(weights[i].max(1));
        let total: u128 = order.iter().map(|i| weight(*i)).sum();
        let mut start = 0_u32;
        for (turn, &i) in order.iter().enumerate() {
            // A range needs at least two hashes, because 0–0 means "empty".
            let width = ((u128::from(u32::MAX) * weight(i) / total) as u32).max(2);
            let is_last = turn + 1 == order.len();
            let stop = if is_last { u32::MAX } else { start.saturating_add(width - 1) };
            layout.0[i] = Some(Range { commit, start, stop });
            start = stop.saturating_add(1);
        }
        layout
    }

    /// Returns the same ranges with another commit hash.
    pub(crate) fn with_commit(&self, commit: u32) -> Self {
        Self(
            self.0
                .iter()
                .map(|range| Some(Range { commit, ..range.unwrap_or_default() }))
                .collect(),
        )
    }

    /// Swaps ranges between subvolumes so that as few hashes as possible move compared with `old`.
    /// Only ranges of equal width are swapped, so that each subvolume keeps its share.
    #[must_use]
    pub fn kept_close_to(mut self, old: &Self) -> Self {
        let overlap = |a: Option<Range>, b: Option<Range>| match (a, b) {
            (Some(a), Some(b)) if !a.is_empty() && !b.is_empty() => u64::from(a.stop.min(b.stop))
                .saturating_add(1)
                .saturating_sub(u64::from(a.start.max(b.start))),
            _ => 0,
        };
        let places: Vec<usize> =
            (0..self.0.len()).filter(|i| self.0[*i].is_some_and(|r| !r.is_empty())).collect();
        for (n, &i) in places.iter().enumerate() {
            for &j in &places[n + 1..] {
                let before = |i: usize| old.0.get(i).copied().flatten();
                let now = overlap(self.0[i], before(i)) + overlap(self.0[j], before(j));
                let swapped = overlap(self.0[j], before(i)) + overlap(self.0[i], before(j));
                let width = |i: usize| self.0[i].map_or(0, |r| r.stop - r.start);
                // Allow a small difference in width, because the last range also includes the
                // remainder of the division.
                let is_same_width = width(i).abs_diff(width(j)) as usize <= places.len();
                if swapped > now && is_same_width {
                    self.0.swap(i, j);
                }
            }
        }
        self
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn names(count: usize) -> Vec<Option<String>> {
        (0..count).map(|n| Some(format!("dist-client-{n}"))).collect()
    }

    fn ranges(layout: &Layout) -> Vec<(u32, u32)> {
        layout.0.iter().map(|r| r.map_or((0, 0), |r| (r.start, r.stop))).collect()
    }

    /// The expected ranges were read from the bricks of a GlusterFS volume.
    #[test]
    fn the_root_of_four_equal_bricks() {
        let layout = Layout::assign(b"/", 1, &names(4));
        let expected = [
            (0, 0x3fff_fffe),
            (0x3fff_ffff, 0x7fff_fffd),
            (0x7fff_fffe, 0xbfff_fffc),
            (0xbfff_fffd, 0xffff_ffff),
        ];
        assert_eq!(ranges(&layout), expected);
        assert!(layout.is_whole());
        let raw = layout.0[1].unwrap().encode();
        assert_eq!(raw, [0, 0, 0, 1, 0, 0, 0, 0, 0x3f, 0xff, 0xff, 0xff, 0x7f, 0xff, 0xff, 0xfd]);
        assert_eq!(Range::decode(&raw), layout.0[1]);
    }

    /// Names are compared as strings, so `client-10` comes before `client-2`.
    #[test]
    fn ranges_are_assigned_in_name_order() {
        let layout = Layout::assign(b"/", 1, &names(11));
        let first = super::super::hash::of_name(b"/") as usize % 11;
        let by_name = ["0", "1", "10", "2", "3", "4", "5", "6", "7", "8", "9"];
        let begins: usize = by_name[first].parse().unwrap();
        assert_eq!(layout.0[begins].unwrap().start, 0);
    }

    /// A subvolume that is down gets no range, and holes are detected.
    #[test]
    fn a_whole_layout_covers_every_hash_once() {
        let mut names = names(3);
        names[1] = None;
        let mut layout = Layout::assign(b"/x", 1, &names);
        assert!(layout.is_whole() && layout.0[1].unwrap().is_empty());
        layout.0[0] = None;
        assert!(!layout.is_whole());
        assert!(!Layout::default().is_whole());
    }

    /// After a fourth brick is added, at least half of the hashes stay on their brick.
    #[test]
    fn fix_layout_moves_little() {
        let old = Layout::assign(b"/", 1, &names(3));
        let new = Layout::assign(b"/d1", 2, &names(4)).kept_close_to(&old);
        assert!(new.is_whole());
        let stays = (0..=255_u32).filter(|h| old.find(h << 24) == new.find(h << 24)).count();
        assert!(stays >= 128, "{stays} of 256");
    }

    #[test]
    fn ranges_are_proportional_to_weights() {
        let old = Layout::assign(b"/d1", 1, &names(2));
        let layout = Layout::assign_weighted(b"/", 1, &names(2), &[1, 3]).kept_close_to(&old);
        assert!(layout.is_whole());
        let on_first = (0..=255_u32).filter(|h| layout.find(h << 24 | 99) == Some(0)).count();
        assert_eq!(on_first, 64);
    }
}
