//! Draws the links between node boxes: their paths, the messages on them, and their faults.

use std::collections::BTreeMap;

use ratatui::layout::Rect;
use ratatui::style::{Modifier, Style};

use super::canvas::Canvas;
use super::message::{self, Said};
use super::message_path::Way;
use super::partition::Ground;
use super::recent_traffic::{Flight, Spot};
use super::scene::Scene;
use crate::raft::Role;

use super::theme::Paint;
use super::width::columns;
use crate::world::event::LinkRule;

/// The line of a cut link is drawn only up to this fraction of its path.
const GAP: f64 = 0.65;

/// A label that is drawn over the dots.
struct Pill {
    at: Rect,
    text: String,
    style: Style,
}

/// The state of one drawing pass: the positions of the boxes and the labels placed so far.
struct Traffic<'a> {
    scene: &'a Scene<'a>,
    grounds: &'a [Ground],
    pills: Vec<Pill>,
}

/// Draws everything between the node boxes.
pub fn draw(canvas: &mut Canvas<'_>, scene: &Scene<'_>, grounds: &[Ground]) {
    let mut traffic = Traffic { scene, grounds, pills: Vec::new() };
    traffic.leaders(canvas);
    traffic.rules(canvas);
    traffic.messages(canvas);
    canvas.settle();
    for Pill { at, text, style } in traffic.pills {
        canvas.put(at.x, at.y, &text, style);
    }
}

impl Traffic<'_> {
    /// Returns the path between two nodes, if they are in the same partition.
    fn way(&self, from: &str, to: &str) -> Option<Way> {
        let ground = self.grounds.iter().find(|g| g.plates.iter().any(|p| p.0 == from))?;
        let place = |name: &str| ground.plates.iter().find(|p| p.0 == name).map(|p| p.1);
        let others: Vec<Rect> =
            ground.plates.iter().filter(|p| p.0 != from && p.0 != to).map(|p| p.1).collect();
        Some(Way::new(place(from)?, place(to)?, &others, ground.area))
    }

    /// Draws the paths from each leader to the other nodes. At full speed the paths are solid
    /// lines, because heartbeats are sent too often to draw individually.
    fn leaders(&self, canvas: &mut Canvas<'_>) {
        let world = self.scene.world;
        let leads =
            world.raft.nodes.iter().filter(|(name, n)| n.role == Role::Leader && world.runs(name));
        for (from, leader) in leads {
            for to in world.raft.nodes.keys().filter(|to| *to != from) {
                let lit = world.is_fast() && world.runs(to) && !world.links.rule(from, to).cut;
                match self.way(from, to) {
                    Some(way) if lit => dense(canvas, &way, 1.0, Paint::Half(leader.term)),
                    Some(way) => self.sparse(canvas, &way, (from, to)),
                    None if world.is_fast() => {
                        self.draw_to_boundary(canvas, from, to, Paint::Lit(leader.term))
                    }
                    None => {}
                }
            }
        }
    }

    /// Labels each link that has a fault.
    fn rules(&mut self, canvas: &mut Canvas<'_>) {
        let texts = &self.scene.texts;
        for (from, to, rule) in &self.scene.world.links.rules {
            let Some(way) = self.way(from, to) else { continue };
            self.sparse(canvas, &way, (from, to));
            let (text, paint, share) = match *rule {
                LinkRule { cut: true, .. } => (" ✗ ".into(), Paint::Bad, 0.8),
                LinkRule { loss: percent @ 1.., .. } => {
                    (texts.with("link-loss", &[("percent", percent.into())]), Paint::Bad, 0.5)
                }
                LinkRule { delay_ms: ms @ 1.., .. } => {
                    (texts.with("link-delay", &[("ms", ms.into())]), Paint::Dim, 0.5)
                }
                LinkRule { dup: percent @ 1.., .. } => {
                    (texts.with("link-dup", &[("percent", percent.into())]), Paint::Dim, 0.5)
                }
                _ => continue,
            };
            let style = self.scene.of(paint).add_modifier(Modifier::BOLD);
            self.pill(&way, share, &text, style);
        }
    }

    /// Draws one label per link and direction, for the newest message that is not a heartbeat. The
    /// label of a reply replaces the label of its request.
    fn messages(&mut self, canvas: &mut Canvas<'_>) {
        let (world, scene) = (self.scene.world, self.scene);
        let (held, moving): (Vec<_>, Vec<_>) = self
            .scene
            .pulse
            .spots(world, self.scene.now)
            .into_iter()
            .partition(|(_, spot)| *spot == Spot::Held);
        for (i, (flight, _)) in held.iter().enumerate() {
            let same = |(other, _): &&(&Flight, Spot)| other.way() == flight.way();
            if !held[..i].iter().any(|other| same(&other)) {
                self.waits(flight, held.iter().filter(same).count());
            }
        }
        let mut ways: BTreeMap<(&str, &str), Vec<(&Flight, Spot)>> = BTreeMap::new();
        moving
            .into_iter()
            .for_each(|(flight, spot)| ways.entry(flight.way()).or_default().push((flight, spot)));
        let answered = |from: &str, to: &str, flight: &Flight| {
            let Some((came, false)) = flight.ended else { return false };
            ways.get(&(to, from)).is_some_and(|back| {
                back.iter().any(|(f, _)| f.said != Said::Beat && f.sent >= came)
            })
        };
        for ((from, to), flights) in &ways {
            let rank = |(flight, _): &&(&Flight, Spot)| (flight.said != Said::Beat, flight.sent);
            let Some((flight, spot)) = flights.iter().max_by_key(rank) else { continue };
            if answered(from, to, flight) {
                continue;
            }
            let term = message::term(&flight.message);
            let (text, style) = flight.said.pill(&scene.texts, scene.theme, term);
            let trail = flight.said.trail(term);
            let Some(way) = self.way(from, to) else {
                self.draw_to_boundary(canvas, from, to, trail);
                continue;
            };
            self.sparse(canvas, &way, (from, to));
            match spot {
                Spot::Way(share) => {
                    let share = self.pill(&way, *share, &text, style);
                    dense(canvas, &way, share, trail);
                }
                // A cut link is already marked with a cross.
                _ if world.links.rule(from, to).cut => dense(canvas, &way, GAP, trail),
                _ => {
                    let style = self.scene.of(Paint::Bad).add_modifier(Modifier::BOLD);
                    let share = self.pill(&way, 0.7, "✗", style);
                    dense(canvas, &way, share, trail);
                }
            }
        }
    }

    /// Draws a held message next to its recipient, with the id that `lab deliver` takes. The
    /// `flight` argument is the oldest held message on its link, which is delivered first, and
    /// `count` is the number of messages held on that link. The message is highlighted if the
    /// guide's next command delivers it.
    fn waits(&mut self, flight: &Flight, count: usize) {
        let (scene, to) = (self.scene, &flight.message.to);
        let recipient = |ground: &Ground| {
            Some((ground.area, ground.plates.iter().find(|plate| plate.0 == *to)?.1))
        };
        let recipient = self
            .grounds
            .iter()
            .find_map(recipient)
            .filter(|_| self.scene.world.may_arrive(&flight.message));
        let Some((ground, recipient)) = recipient else { return };
        let next = &scene.guidance.suggested;
        let is_next = next.ends_with(&format!("--from {} --to {to}", flight.message.from));
        let (ink, paint) = if is_next || !next.contains(" --to ") {
            (Paint::Ink, Paint::Text)
        } else {
            (Paint::Text, Paint::Raised)
        };
        let more = if count > 1 { format!("+{} ", count - 1) } else { String::new() };
        // In presentation mode the audience cannot read the ids, so label only the message that
        // will be delivered next.
        let text = match scene.presenting {
            false => format!(" {} {more}", flight.waits(&scene.texts)),
            true if is_next => format!(" ▮▮ {} ", flight.said.words(&scene.texts)),
            true => " ▮▮ ".into(),
        };
        let width = u16::try_from(columns(&text)).unwrap_or(u16::MAX);
        let x = recipient.x.min(ground.right().saturating_sub(width)).max(ground.x);
        let plates = self.grounds.iter().flat_map(|ground| &ground.plates).map(|plate| plate.1);
        let taken: Vec<Rect> = self.pills.iter().map(|pill| pill.at).chain(plates).collect();
        let mut rows = (recipient.bottom()..ground.bottom()).chain((ground.y..recipient.y).rev());
        let at = rows.find_map(|y| {
            let at = Rect { x, y, width, height: 1 };
            (!taken.iter().any(|taken| taken.intersects(at))).then_some(at)
        });
        let style = scene.theme.on(ink, paint).add_modifier(Modifier::BOLD);
        self.pills.extend(at.map(|at| Pill { at, text, style }));
    }

    /// Draws an idle path as sparse dots. A cut link stops short of the recipient.
    fn sparse(&self, canvas: &mut Canvas<'_>, way: &Way, (from, to): (&str, &str)) {
        let (style, mut last) = (canvas.theme.of(Paint::Way), f64::MIN);
        let mut gone = 0.0;
        for pair in
            way.until(if self.scene.world.links.rule(from, to).cut { GAP } else { 1.0 }).windows(2)
        {
            gone += (pair[1].0 - pair[0].0).hypot(pair[1].1 - pair[0].1);
            if gone - last >= 3.0 {
                canvas.dot(pair[1], style);
                last = gone;
            }
        }
    }

    /// Places a label on a path without covering another label, and returns its position as a
    /// fraction of the path. If the text does not fit, uses only its first word.
    fn pill(&mut self, way: &Way, share: f64, text: &str, style: Style) -> f64 {
        let plates = self.grounds.iter().flat_map(|ground| &ground.plates).map(|plate| plate.1);
        let taken: Vec<Rect> = self.pills.iter().map(|pill| pill.at).chain(plates).collect();
        let sign = format!(" {} ", text.split_whitespace().next().unwrap_or_default());
        let lay = |text: String, taken: &[Rect]| {
            let width = u16::try_from(columns(&text)).unwrap_or(u16::MAX);
            way.pill(share, width, taken).map(|(at, share)| (Pill { at, text, style }, share))
        };
        let laid = lay(text.into(), &taken)
            .or_else(|| lay(sign.clone(), &taken))
            .or_else(|| lay(sign, &[]));
        let Some((pill, share)) = laid else { return 0.0 };
        self.pills.push(pill);
        share
    }

    /// Draws a message whose recipient is in another partition. Its path is a straight line that
    /// ends at the edge of the sender's partition.
    fn draw_to_boundary(&self, canvas: &mut Canvas<'_>, from: &str, to: &str, paint: Paint) {
        let at = |name: &str| {
            let ground = self.grounds.iter().find(|g| g.plates.iter().any(|p| p.0 == name))?;
            Some((ground.area, ground.plates.iter().find(|p| p.0 == name)?.1))
        };
        let (Some((own_area, plate)), Some((other, _))) = (at(from), at(to)) else { return };
        let (start, end) = match () {
            () if other.x > own_area.x => (plate.right(), own_area.right() + 1),
            () if other.x < own_area.x => (plate.x - 1, own_area.x - 2),
            () => return,
        };
        let y = plate.y + 1;
        let long = f64::from(end.abs_diff(start) * 2).max(1.0);
        for i in 0..end.abs_diff(start) * 2 {
            let x = if end > start { start * 2 + i } else { start * 2 + 1 - i };
            let style = canvas.theme.rise(canvas.ground, paint, 0.25 + 0.75 * f64::from(i) / long);
            canvas.dot((f64::from(x), f64::from(y) * 4.0 + 2.0), style);
        }
        canvas.put(end, y, "✗", self.scene.of(Paint::Bad).add_modifier(Modifier::BOLD));
    }
}

/// Draws the solid trail behind a message, brighter towards the message.
fn dense(canvas: &mut Canvas<'_>, way: &Way, share: f64, paint: Paint) {
    let points = way.until(share);
    for (i, (x, y)) in points.iter().enumerate() {
        let rise = 0.25 + 0.75 * i as f64 / points.len() as f64;
        let style = canvas.theme.rise(canvas.ground, paint, rise);
        canvas.dot((*x, *y), style);
        canvas.dot((x + 1.0, *y), style);
    }
}
