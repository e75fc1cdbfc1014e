//! Disk usage of the replica sets, and its effect on where new files go.

use super::{Files, Graph};
use crate::volume::options::Settings;
use crate::volume::rpc::DiskUsage;

/// Each replica set's disk usage at one time. It is reused within the same second.
#[derive(Clone)]
pub(super) struct Survey {
    second: i64,
    /// `None` for a set without quorum.
    usages: Vec<Option<DiskUsage>>,
    /// Whether each replica set meets `cluster.min-free-disk` and `cluster.min-free-inodes`.
    has_space: Vec<bool>,
    is_weighted: bool,
}

impl Files {
    /// Returns the volume's disk usage. A file system that several replica sets share counts once.
    pub fn disk_usage(&self) -> Result<DiskUsage, i32> {
        let usages: Vec<_> =
            self.graph().sets.iter().filter_map(|set| set.disk_usage().ok()).collect();
        let mut total = *usages.first().ok_or(libc::ENOTCONN)?;
        for (n, usage) in usages.iter().enumerate().skip(1) {
            if usages[..n].iter().any(|earlier| earlier.fsid == usage.fsid) {
                continue;
            }
            let scale = |blocks: u64| blocks * usage.block / total.block.max(1);
            total.blocks += scale(usage.blocks);
            total.free += scale(usage.free);
            total.available += scale(usage.available);
            total.files += usage.files;
            total.files_free += usage.files_free;
        }
        Ok(total)
    }

    /// The earlier name of [`Self::disk_usage`].
    pub fn room(&self) -> Result<DiskUsage, i32> {
        self.disk_usage()
    }

    fn survey(&self, graph: &Graph) -> Survey {
        let second = graph.sets[0].wire.now().sec;
        if let Some(survey) = self.known(graph).space.as_ref().filter(|s| s.second == second) {
            return survey.clone();
        }
        let settings = Settings::of(&graph.volume);
        let usages: Vec<_> = graph.sets.iter().map(|set| set.disk_usage().ok()).collect();
        let is_enough = |usage: DiskUsage| {
            // Some file systems have no inode limit and report 0.
            let has_inodes =
                usage.files == 0 || settings.min_free_inodes.is_met(usage.files_free, usage.files);
            has_inodes
                && settings
                    .min_free_disk
                    .is_met(usage.available * usage.block, usage.blocks * usage.block)
        };
        let has_space = usages.iter().map(|usage| usage.is_some_and(is_enough)).collect();
        let survey = Survey { second, usages, has_space, is_weighted: settings.weighted_rebalance };
        self.known(graph).space = Some(survey.clone());
        survey
    }

    /// Returns the replica set for a new file. Normally that is the set to which the file's name
    /// hashes (the `hashed` argument). If that set is being removed or is nearly full, returns the
    /// replica set with the most free space.
    pub(super) fn placement(&self, graph: &Graph, hashed: usize) -> Result<usize, i32> {
        if graph.sets.len() == 1 {
            return Ok(0);
        }
        let survey = self.survey(graph);
        let stays = |set: &usize| !graph.volume.is_decommissioned(*set);
        let free = |set: &usize| survey.usages[*set].map(|usage| usage.available * usage.block);
        let emptiest = (0..graph.sets.len()).filter(stays).max_by_key(free);
        if !stays(&hashed) {
            return emptiest.ok_or(libc::ENOSPC);
        }
        Ok(emptiest
            .filter(|set| !survey.has_space[hashed] && survey.has_space[*set])
            .unwrap_or(hashed))
    }

    /// Returns true if the source replica set (`from`) has enough free space and the target set
    /// (`to`) does not.
    pub(in crate::volume::client) fn would_crowd(
        &self,
        graph: &Graph,
        from: usize,
        to: usize,
    ) -> bool {
        let survey = self.survey(graph);
        survey.has_space[from] && survey.usages[to].is_some() && !survey.has_space[to]
    }

    /// Returns each replica set's weight in a layout: the size of its file system in MiB, divided
    /// by the number of replica sets on that file system. The weights are equal if
    /// `cluster.weighted-rebalance` is off.
    pub(super) fn weights(&self, graph: &Graph) -> Vec<u64> {
        let survey = self.survey(graph);
        let weight = |usage: &Option<DiskUsage>| {
            let usage = usage.filter(|_| survey.is_weighted)?;
            let sharing = survey.usages.iter().flatten().filter(|other| other.fsid == usage.fsid);
            Some(((usage.blocks * usage.block) >> 20) / sharing.count() as u64)
                .filter(|mib| *mib > 0)
        };
        let weights: Option<Vec<u64>> = survey.usages.iter().map(weight).collect();
        weights.unwrap_or_else(|| vec![1; graph.sets.len()])
    }
}
