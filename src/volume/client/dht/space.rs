//! Disk usage of the sets, and its effect on where new files go.

use super::{Files, Graph};
use crate::volume::options::Settings;
use crate::volume::rpc::Room;

/// Each set's disk usage at one time. It is reused within the same second.
#[derive(Clone)]
pub(super) struct Survey {
    second: i64,
    /// `None` for a set without quorum.
    rooms: Vec<Option<Room>>,
    /// Whether each set meets `cluster.min-free-disk` and `cluster.min-free-inodes`.
    has_space: Vec<bool>,
    is_weighted: bool,
}

impl Files {
    /// Returns the volume's disk usage. A file system that several sets share counts once.
    pub fn room(&self) -> Result<Room, i32> {
        let rooms: Vec<_> = self.graph().sets.iter().filter_map(|set| set.room().ok()).collect();
        let mut total = *rooms.first().ok_or(libc::ENOTCONN)?;
        for (n, room) in rooms.iter().enumerate().skip(1) {
            if rooms[..n].iter().any(|earlier| earlier.fsid == room.fsid) {
                continue;
            }
            let scale = |blocks: u64| blocks * room.block / total.block.max(1);
            total.blocks += scale(room.blocks);
            total.free += scale(room.free);
            total.available += scale(room.available);
            total.files += room.files;
            total.files_free += room.files_free;
        }
        Ok(total)
    }

    fn survey(&self, graph: &Graph) -> Survey {
        let second = graph.sets[0].wire.now().sec;
        if let Some(survey) = self.known(graph).space.as_ref().filter(|s| s.second == second) {
            return survey.clone();
        }
        let settings = Settings::of(&graph.volume);
        let rooms: Vec<_> = graph.sets.iter().map(|set| set.room().ok()).collect();
        let is_enough = |room: Room| {
            // Some file systems have no inode limit and report 0.
            let has_inodes =
                room.files == 0 || settings.min_free_inodes.is_met(room.files_free, room.files);
            has_inodes
                && settings
                    .min_free_disk
                    .is_met(room.available * room.block, room.blocks * room.block)
        };
        let has_space = rooms.iter().map(|room| room.is_some_and(is_enough)).collect();
        let survey = Survey { second, rooms, has_space, is_weighted: settings.weighted_rebalance };
        self.known(graph).space = Some(survey.clone());
        survey
    }

    /// Returns the set for a new file whose name hashes to `hashed`. That is `hashed` itself, unless
    /// it is being removed or is nearly full; then it is the set with the most free space.
    pub(super) fn placement(&self, graph: &Graph, hashed: usize) -> Result<usize, i32> {
        if graph.sets.len() == 1 {
            return Ok(0);
        }
        let survey = self.survey(graph);
        let stays = |set: &usize| !graph.volume.is_decommissioned(*set);
        let free = |set: &usize| survey.rooms[*set].map(|room| room.available * room.block);
        let emptiest = (0..graph.sets.len()).filter(stays).max_by_key(free);
        if !stays(&hashed) {
            return emptiest.ok_or(libc::ENOSPC);
        }
        Ok(emptiest
            .filter(|set| !survey.has_space[hashed] && survey.has_space[*set])
            .unwrap_or(hashed))
    }

    /// Returns true if moving a file from `from` to `to` would take it from a set with enough free
    /// space to one without.
    pub(in crate::volume::client) fn would_crowd(
        &self,
        graph: &Graph,
        from: usize,
        to: usize,
    ) -> bool {
        let survey = self.survey(graph);
        survey.has_space[from] && survey.rooms[to].is_some() && !survey.has_space[to]
    }

    /// Returns each set's share of a layout: its size in MiB, divided among the sets on the same
    /// file system. The shares are equal without `cluster.weighted-rebalance`.
    pub(super) fn weights(&self, graph: &Graph) -> Vec<u64> {
        let survey = self.survey(graph);
        let weight = |room: &Option<Room>| {
            let room = room.filter(|_| survey.is_weighted)?;
            let sharing = survey.rooms.iter().flatten().filter(|other| other.fsid == room.fsid);
            Some(((room.blocks * room.block) >> 20) / sharing.count() as u64).filter(|mib| *mib > 0)
        };
        let weights: Option<Vec<u64>> = survey.rooms.iter().map(weight).collect();
        weights.unwrap_or_else(|| vec![1; graph.sets.len()])
    }
}
