//! Positions the node boxes. Nodes that can reach each other share a background, and a gap
//! separates the partitions.

use ratatui::layout::Rect;

use crate::world::event::LinkRule;
use crate::world::{Name, World};

/// The number of columns between two partitions.
pub const GAP: u16 = 5;
/// The height of a box and its possible widths, the widest first.
type Size = (u16, [u16; 3]);
/// The box sizes: two for presentation mode, then the normal one.
pub const SIZES: [Size; 3] = [(7, [31, 30, 29]), (5, [31, 30, 28]), (3, [24, 23, 22])];

/// The area of one partition and the boxes in it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Ground {
    pub area: Rect,
    /// The name and the area of each node's box.
    pub plates: Vec<(Name, Rect)>,
}

/// Groups the nodes that are connected directly or through others. Two nodes are disconnected only
/// if their link is cut in both directions.
pub fn groups(world: &World) -> Vec<Vec<Name>> {
    let cut = |a: &str, b: &str| matches!(world.links.rule(a, b), LinkRule { cut: true, .. });
    let apart = |a: &str, b: &str| cut(a, b) && cut(b, a);
    let mut left: Vec<Name> = world.raft.nodes.keys().cloned().collect();
    let mut groups = Vec::new();
    while !left.is_empty() {
        let mut group = vec![left.remove(0)];
        let mut i = 0;
        while let Some(a) = group.get(i).cloned() {
            let (far, near): (Vec<Name>, Vec<Name>) = left.into_iter().partition(|b| apart(&a, b));
            (left, i) = (far, i + 1);
            group.extend(near);
        }
        group.sort();
        groups.push(group);
    }
    groups
}

/// Positions the partitions and their boxes, or returns `None` if the boxes do not fit. If there
/// are several partitions, the top row of each is reserved for a label.
pub fn arrange(groups: &[Vec<Name>], area: Rect, size: Size) -> Option<Vec<Ground>> {
    let ground = |names: &Vec<Name>, area: Rect, label: u16| {
        // Add a row of padding at the bottom if every partition can spare it.
        let most = groups.iter().map(Vec::len).max().unwrap_or(0).div_ceil(2);
        let padding = label + u16::from(label > 0 && usize::from(area.height) > 5 * most);
        let inside = Rect {
            x: area.x + 1,
            width: area.width.saturating_sub(2),
            y: area.y + label,
            height: area.height.saturating_sub(padding),
        };
        Some(Ground {
            area,
            plates: names.iter().cloned().zip(plates(names.len(), inside, size)?).collect(),
        })
    };
    if let [names] = groups {
        return Some(vec![ground(names, area, 0)?]);
    }
    let count = |groups: &[Vec<Name>]| groups.iter().map(Vec::len).sum::<usize>();
    let split =
        (1..groups.len()).min_by_key(|at| count(&groups[..*at]).max(count(&groups[*at..])))?;
    // Prefer widths proportional to the number of nodes, but never narrower than one box.
    let (space, narrow) = (area.width.checked_sub(GAP)?, size.1[0] + 2);
    let share =
        space * u16::try_from(count(&groups[..split])).ok()? / u16::try_from(count(groups)).ok()?;
    [
        share.clamp(narrow, space.saturating_sub(narrow).max(narrow)),
        narrow,
        space.saturating_sub(narrow),
    ]
    .into_iter()
    .find_map(|width| {
        let left = Rect { width, ..area };
        let right = Rect { x: area.x + width + GAP, width: space.checked_sub(width)?, ..area };
        let sides = [(&groups[..split], left), (&groups[split..], right)];
        let mut grounds = Vec::new();
        for (groups, side) in sides {
            for (names, area) in groups.iter().zip(stack(groups, side)) {
                grounds.push(ground(names, area, 1)?);
            }
        }
        Some(grounds)
    })
}

/// Stacks partitions vertically, with heights proportional to their numbers of nodes and a row
/// between them.
fn stack(groups: &[Vec<Name>], area: Rect) -> Vec<Rect> {
    let most = u16::try_from(groups.iter().map(Vec::len).sum::<usize>()).unwrap_or(u16::MAX);
    let space = (area.height + 1).saturating_sub(u16::try_from(groups.len()).unwrap_or(0));
    let mut y = area.y;
    let mut one = |(i, names): (usize, &Vec<Name>)| {
        let height = space * u16::try_from(names.len()).unwrap_or(1) / most.max(1);
        let height = if i + 1 == groups.len() { area.bottom().saturating_sub(y) } else { height };
        let ground = Rect { y, height, ..area };
        y += height + 1;
        ground
    };
    groups.iter().enumerate().map(&mut one).collect()
}

/// Positions `n` boxes in reading order. Tries a ring, then two rows, then a zigzag, and returns
/// the first arrangement in which no boxes touch.
fn plates(n: usize, area: Rect, (height, widths): Size) -> Option<Vec<Rect>> {
    let angle = |i: usize| std::f64::consts::TAU * i as f64 / n as f64;
    let mut ring: Vec<(f64, f64)> = (0..n).map(|i| (angle(i).sin(), -angle(i).cos())).collect();
    ring.sort_by(|a, b| (a.1 + a.0 * 1e-3).total_cmp(&(b.1 + b.0 * 1e-3)));
    let row = |of: usize, y: f64| (0..of).map(move |i| (i as f64 / (of.max(2) - 1) as f64, y));
    let rows: Vec<_> = row(n / 2, 0.0).chain(row(n - n / 2, 1.0)).collect();
    let sides: Vec<_> = (0..n).map(|i| ((i % 2) as f64, i as f64)).collect();
    let tries = [height / 2 + 1, 1]
        .into_iter()
        .flat_map(|padding| [&ring, &rows, &sides].map(|points| (padding, points)));
    tries.flat_map(|(padding, points)| widths.map(|width| (padding, points, width))).find_map(
        |(padding, points, width)| {
            let (wide, high) = (area.width.checked_sub(width)?, area.height.checked_sub(height)?);
            let (xs, ys): (Vec<f64>, Vec<f64>) = points.iter().copied().unzip();
            let places = spread(&xs, wide).into_iter().zip(spread(&ys, high));
            let plates: Vec<Rect> =
                places.map(|(x, y)| Rect { x: area.x + x, y: area.y + y, width, height }).collect();
            let with_padding =
                |a: &Rect| Rect { width: a.width + 1, height: a.height + padding, ..*a };
            let touch = |i: usize, a: &Rect| {
                plates[i + 1..].iter().any(|b| with_padding(a).intersects(with_padding(b)))
            };
            (!plates.iter().enumerate().any(|(i, a)| touch(i, a))).then_some(plates)
        },
    )
}

/// Scales values to the range from 0 to `most`. Equal values are centred.
fn spread(values: &[f64], most: u16) -> Vec<u16> {
    let low = values.iter().copied().fold(f64::INFINITY, f64::min);
    let high = values.iter().copied().fold(f64::NEG_INFINITY, f64::max);
    let share = |v: f64| if high - low < 0.01 { 0.5 } else { (v - low) / (high - low) };
    values.iter().map(|v| (share(*v) * f64::from(most)).round() as u16).collect()
}

#[cfg(test)]
mod tests {
    use ratatui::layout::Rect;

    use super::{SIZES, arrange, groups};
    use crate::world::event::{Link, LinkRule, What};
    use crate::world::{Event, Name, World};

    /// Returns every way to divide the names into groups.
    fn partitions(names: &[Name]) -> Vec<Vec<Vec<Name>>> {
        let Some((first, rest)) = names.split_first() else { return vec![vec![]] };
        let with = |groups: Vec<Vec<Name>>| {
            let alone = [vec![vec![first.clone()]], groups.clone()].concat();
            let joined = (0..groups.len()).map(move |i| {
                let mut groups = groups.clone();
                groups[i].insert(0, first.clone());
                groups
            });
            std::iter::once(alone).chain(joined).collect::<Vec<_>>()
        };
        partitions(rest).into_iter().flat_map(with).collect()
    }

    /// At 120×40, however five nodes are partitioned, each node gets a box inside its partition's
    /// area, and no boxes overlap.
    #[test]
    fn every_partition_of_five_nodes_fits() {
        let names: Vec<Name> = (1..=5).map(|i| format!("n{i}")).collect();
        let area = Rect::new(47, 4, 73, 20);
        let all = partitions(&names);
        assert_eq!(all.len(), 52);
        for groups in all {
            let grounds = arrange(&groups, area, SIZES[2])
                .unwrap_or_else(|| panic!("no layout for {groups:?}"));
            let plates: Vec<Rect> =
                grounds.iter().flat_map(|g| g.plates.iter().map(|p| p.1)).collect();
            assert_eq!(plates.len(), 5);
            for ground in &grounds {
                assert!(
                    ground.plates.iter().all(|p| ground.area.union(p.1) == ground.area),
                    "{groups:?}"
                );
            }
            assert!(
                !(0..5).any(|i| plates[i + 1..].iter().any(|p| p.intersects(plates[i]))),
                "{groups:?}"
            );
        }
    }

    /// A cut link does not create a partition if it is cut in only one direction, or if the two
    /// nodes are still connected through another node.
    #[test]
    fn only_a_partition_splits() {
        let mut world = World::default();
        world.raft.nodes.extend(["n1", "n2", "n3"].map(|n| (n.into(), Default::default())));
        let mut cut = |from: &str, to: &str| {
            let (from, to, rule) =
                (from.into(), to.into(), LinkRule { cut: true, ..LinkRule::default() });
            let what = What::Link(Link::Rule { from, to, rule });
            world.apply(&Event {
                seq: 0,
                id: String::new(),
                who: "keeper".into(),
                at: 0,
                cause: None,
                what,
            });
            groups(&world).len()
        };
        assert_eq!(
            [cut("n1", "n2"), cut("n2", "n1"), cut("n1", "n3"), cut("n3", "n1")],
            [1, 1, 1, 2]
        );
    }
}
