//! Computes when the screen must next be drawn. There is no frame clock.

use super::demo::NOTES;
use super::recent_traffic::FRAME;
use super::screen_state::{PaneId, Place, Ui};
use crate::diagram::request;
use crate::world::World;

impl Ui {
    /// Returns the wall time at which the screen must be redrawn even without input, if any.
    pub fn wakes(&self, world: &World) -> Option<u64> {
        let lab = matches!(self.place, Place::Lab(_));
        let seen = lab && self.layout(world).panes.iter().any(|p| p.0 == PaneId::Cluster);
        let next =
            (seen && self.moment.is_none()).then(|| self.pulse.next(world, self.now)).flatten();
        let letter = self.typing.as_ref().map(|typing| typing.next);
        let due = self.hall.as_ref().map(|hall| hall.ended + NOTES);
        next.into_iter()
            .chain(self.notice.as_ref().map(|n| n.until))
            .chain(request::fades(world).filter(|at| *at > self.now))
            .chain(letter)
            .chain(due.filter(|at| *at > self.now))
            .chain(self.plays.as_ref().map(|_| self.now + FRAME))
            .min()
    }
}
