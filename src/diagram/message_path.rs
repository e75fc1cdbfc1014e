//! The path of a message: a dotted line between two node boxes that avoids all other boxes. Each
//! path is offset to the right of its direction of travel, so requests and replies do not collide.

use ratatui::layout::Rect;

use super::canvas::Dot;

/// The number of segments in a path.
const STEPS: usize = 120;
/// The minimum length of a path that can hold a label, in dots.
const SHORT: f64 = 10.0;
/// The offset of a path to the right, in dots.
const RIGHT: Dot = (12.0, 4.0);

/// A path from the edge of one box to the edge of another.
#[derive(Debug, Clone, PartialEq)]
pub struct Way {
    points: Vec<Dot>,
    ends: [Rect; 2],
    ground: Rect,
}

impl Way {
    /// Finds a path between two boxes that stays inside the area `ground` and avoids the boxes in
    /// `others`.
    pub fn new(from: Rect, to: Rect, others: &[Rect], ground: Rect) -> Self {
        let bows = [0.0, 28.0, -28.0, 56.0, -56.0];
        let free = |p: &Dot| !covers(from, *p, 1.0) && !covers(to, *p, 1.0);
        let way = |bow: f64| curve(from, to, bow).into_iter().filter(free).collect::<Vec<Dot>>();
        let hits =
            |p: &&Dot| !covers(ground, **p, 0.0) || others.iter().any(|r| covers(*r, **p, 0.0));
        // The straight path between adjacent boxes may be too short for a label. In that case,
        // prefer a curved path even if nothing is in the way.
        let narrow = |points: &[Dot]| {
            points
                .first()
                .zip(points.last())
                .is_none_or(|(a, b)| (a.0 - b.0).hypot(a.1 - b.1) < SHORT)
        };
        let cost = |points: &Vec<Dot>| {
            points.iter().filter(hits).count() + if narrow(points) { STEPS / 4 } else { 0 }
        };
        let ways = bows.into_iter().map(way).map(|points| (cost(&points), points));
        let mut best = (usize::MAX, Vec::new());
        for way in ways {
            best = if way.0 < best.0 { way } else { best };
            if best.0 == 0 {
                break;
            }
        }
        Self { points: best.1, ends: [from, to], ground }
    }

    /// Returns the points up to this fraction of the path.
    pub fn until(&self, share: f64) -> &[Dot] {
        &self.points[..self.index(share).min(self.points.len())]
    }

    /// Places a label that is `width` columns wide on the path. The `share` argument is the
    /// preferred position, as a fraction of the path. The label is moved up or down if necessary,
    /// so that it covers neither box and none of the areas in `taken`. Returns the label's area and
    /// the fraction at which it was actually placed.
    pub fn pill(&self, share: f64, width: u16, taken: &[Rect]) -> Option<(Rect, f64)> {
        let place = |i: usize, row: i16| {
            let (x, y) = self.points[i];
            let x = (x / 2.0 - f64::from(width) / 2.0).round().max(0.0) as u16;
            let x = x.min(self.ground.right().saturating_sub(width + 1)).max(self.ground.x + 1);
            Rect {
                x,
                y: ((y.round().max(0.0) as u16) / 4).saturating_add_signed(row),
                width,
                height: 1,
            }
        };
        let is_apart = |at: Rect| {
            let padding = Rect { x: at.x.saturating_sub(1), width: at.width + 2, ..at };
            (self.ground.y..self.ground.bottom()).contains(&at.y)
                && !taken.iter().any(|t| t.intersects(padding))
        };
        [0, -1, 1, -2, 2].into_iter().find_map(|row| {
            let covers = |i: &usize| self.ends.iter().any(|end| end.intersects(place(*i, row)));
            let free: Vec<usize> = (0..self.points.len()).filter(|i| !covers(i)).collect();
            let wish = (share * free.len().saturating_sub(1) as f64).round() as usize;
            let apart = (0..free.len()).filter(|i| is_apart(place(free[*i], row)));
            let i = free[apart.min_by_key(|i| i.abs_diff(wish))?];
            Some((place(i, row), i as f64 / self.points.len().max(1) as f64))
        })
    }

    fn index(&self, share: f64) -> usize {
        (share * self.points.len() as f64).round() as usize
    }
}

/// Returns a curve between the centres of two boxes, offset to the right. The `bow` argument is how
/// far the curve bends, in dots.
fn curve(from: Rect, to: Rect, bow: f64) -> Vec<Dot> {
    let middle = |r: Rect| (f64::from(r.x * 2 + r.width), f64::from(r.y * 4 + r.height * 2));
    let ((ax, ay), (bx, by)) = (middle(from), middle(to));
    let length = (bx - ax).hypot(by - ay).max(1.0);
    let right = ((ay - by) / length, (bx - ax) / length);
    let at = |i: usize| {
        let t = i as f64 / STEPS as f64;
        let bend = 2.0 * t * (1.0 - t) * bow;
        let x = ax + (bx - ax) * t + right.0 * (RIGHT.0 + bend);
        let y = ay + (by - ay) * t + right.1 * (RIGHT.1 + bend);
        (x, y)
    };
    (0..=STEPS).map(at).collect()
}

/// Returns whether a dot is inside a box or its padding.
fn covers(plate: Rect, (x, y): Dot, padding: f64) -> bool {
    let (left, top) = (f64::from(plate.x) * 2.0, f64::from(plate.y) * 4.0);
    x >= left - 2.0 * padding
        && x < left + f64::from(plate.width) * 2.0 + 2.0 * padding
        && y >= top - padding
        && y < top + f64::from(plate.height) * 4.0 + padding
}
