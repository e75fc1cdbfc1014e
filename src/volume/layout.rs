//! Who holds which names of a directory: ranges of the hash.
//!
//! Each directory exists on every subvolume (a replica set, or a brick when nothing is replicated), and on each it carries
//! the **range** of hashes whose names belong there ([`super::xattr::DHT`]). Together the ranges cover all 2³² values. They are
//! written once, when the directory is made; a brick that is added later holds nothing of an old directory until
//! `rebalance fix-layout` deals the ranges out again.

/// Sixteen bytes on disk: commit hash, type (0), start, stop; 4 × u32, big-endian, `stop` inclusive.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Range {
    /// Of which generation of the volume the layout is; equal to the volume's: a name that is not here is nowhere.
    pub commit: u32,
    pub start: u32,
    /// The last hash. 0–0 holds nothing.
    pub stop: u32,
}

impl Range {
    /// As on disk.
    pub fn encode(self) -> [u8; 16] {
        let mut raw = [0; 16];
        for (place, n) in raw.chunks_exact_mut(4).zip([self.commit, 0, self.start, self.stop]) {
            place.copy_from_slice(&n.to_be_bytes());
        }
        raw
    }

    /// From the bytes on disk; `None` if they are none.
    pub fn decode(raw: &[u8]) -> Option<Self> {
        let raw: &[u8; 16] = raw.try_into().ok()?;
        let word = |i: usize| u32::from_be_bytes([raw[i], raw[i + 1], raw[i + 2], raw[i + 3]]);
        Some(Self { commit: word(0), start: word(8), stop: word(12) })
    }

    pub fn is_empty(self) -> bool {
        self.start == 0 && self.stop == 0
    }

    fn contains(self, hash: u32) -> bool {
        !self.is_empty() && (self.start..=self.stop).contains(&hash)
    }
}

/// A directory's ranges, one place a subvolume, in the volume's order; `None`: that copy of the directory has none.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Layout(pub Vec<Option<Range>>);

impl Layout {
    /// The subvolume that a hash belongs to.
    pub fn find(&self, hash: u32) -> Option<usize> {
        self.0.iter().position(|r| r.is_some_and(|r| r.contains(hash)))
    }

    /// Whether every hash belongs to exactly one subvolume.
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

    /// Deals out all hashes for the directory at `path` (`/`, `/d1/e`) in equal parts. The subvolumes take their turns in the order of
    /// their names (as strings: `gv0-client-10` comes before `gv0-client-2`), beginning with the one that the path's own hash picks. `None`: it is away
    /// and gets nothing.
    pub fn assign(path: &[u8], commit: u32, names: &[Option<String>]) -> Self {
        let mut order: Vec<usize> = (0..names.len()).filter(|i| names[*i].is_some()).collect();
        order.sort_by_key(|i| &names[*i]);
        let mut layout = Self(vec![Some(Range { commit, start: 0, stop: 0 }); names.len()]);
        let count = u32::try_from(order.len()).unwrap_or(u32::MAX).max(1);
        let first = super::hash::of_name(path) % count;
        order.rotate_left(first as usize);
        let width = u32::MAX / count;
        for (turn, i) in (0..count).zip(order) {
            let start = turn * width;
            let stop = if turn + 1 == count { u32::MAX } else { start + width - 1 };
            layout.0[i] = Some(Range { commit, start, stop });
        }
        layout
    }

    /// The same ranges, permuted among the subvolumes so that as little as possible changes hands compared with `old`
    /// (only among ranges of one width, as when all bricks are of one size). `fix-layout` uses it.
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
                if swapped > now {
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

    /// Four equal bricks: the ranges that were read from the bricks of a real volume.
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
    fn subvolumes_take_turns_in_the_order_of_their_names() {
        let layout = Layout::assign(b"/", 1, &names(11));
        let first = super::super::hash::of_name(b"/") as usize % 11;
        let by_name = ["0", "1", "10", "2", "3", "4", "5", "6", "7", "8", "9"];
        let begins: usize = by_name[first].parse().unwrap();
        assert_eq!(layout.0[begins].unwrap().start, 0);
    }

    /// A brick that is away gets nothing; holes and overlaps are seen.
    #[test]
    fn whole_means_every_hash_once() {
        let mut names = names(3);
        names[1] = None;
        let mut layout = Layout::assign(b"/x", 1, &names);
        assert!(layout.is_whole() && layout.0[1].unwrap().is_empty());
        layout.0[0] = None;
        assert!(!layout.is_whole());
        assert!(!Layout::default().is_whole());
    }

    /// After a fourth brick joins, most hashes of the three stay where they were.
    #[test]
    fn fix_layout_moves_little() {
        let old = Layout::assign(b"/", 1, &names(3));
        let new = Layout::assign(b"/d1", 2, &names(4)).kept_close_to(&old);
        assert!(new.is_whole());
        let stays = (0..=255_u32).filter(|h| old.find(h << 24) == new.find(h << 24)).count();
        assert!(stays >= 128, "{stays} of 256");
    }
}
