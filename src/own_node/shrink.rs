//! Minimises a failing deterministic run by delta debugging.

use super::cluster::Cluster;
use super::dialect::Dialect;
use super::faults::{Action, Run};
use super::finding::Finding;

/// Shrinking stops after this many steps. Counting steps, not time, keeps the result repeatable.
const STEP_BUDGET: u64 = 300_000;

pub(super) struct Shrinker<'a> {
    pub cluster: &'a mut Cluster,
    pub dialect: &'a Dialect,
    pub seed: u64,
    pub rule: &'a str,
}

impl Shrinker<'_> {
    /// Replays `actions`. If the same rule breaks, returns the finding and the actions that ran.
    fn fails(&mut self, actions: &[Action]) -> Option<(Finding, Vec<Action>)> {
        let mut run = Run::start(self.cluster, self.dialect, self.seed).ok()?;
        let finding = run.replay(actions).err().filter(|finding| finding.rule == self.rule)?;
        Some((finding, run.actions))
    }

    /// Returns the finding of the shortest failing run, and leaves that run in the cluster's
    /// recording. Returns `None` if the failure does not repeat exactly, which means that the node
    /// is not deterministic.
    pub fn shrink(&mut self, actions: &[Action]) -> Option<Finding> {
        let limit = self.cluster.steps + STEP_BUDGET;
        let (_, mut best) = self.fails(actions)?;
        // Cutting off the end first is cheap and removes most of a run.
        let mut step = best.len() / 2;
        while step > 0 {
            match self.fails(&best[..best.len().saturating_sub(step)]) {
                Some((_, shorter)) if shorter.len() < best.len() => best = shorter,
                _ => step /= 2,
            }
        }
        loop {
            let before = best.len();
            let mut chunk = before.div_ceil(2).max(1);
            while chunk > 0 {
                self.remove_chunks(&mut best, chunk, limit);
                chunk = if chunk > 4 { chunk / 2 } else { chunk - 1 };
            }
            if best.len() == before || self.cluster.steps > limit {
                break;
            }
        }
        self.fails(&best)?;
        let first = self.cluster.records.clone();
        self.fails(&best).map(|(finding, _)| finding).filter(|_| self.cluster.records == first)
    }

    /// Tries to remove each group of consecutive actions, where the `chunk` argument is the size of
    /// a group. First tries replacing the group with a wait of the same duration, and then tries
    /// removing it completely.
    fn remove_chunks(&mut self, best: &mut Vec<Action>, chunk: usize, limit: u64) {
        let mut end = best.len();
        while end > 0 && self.cluster.steps < limit {
            let start = end.saturating_sub(chunk);
            let time = best[start..end]
                .iter()
                .map(|action| if let Action::Advance(ms) = action { *ms } else { 0 });
            let time =
                Some(time.sum()).filter(|time| *time > 0 && end - start > 1).map(Action::Advance);
            let replacements = time.map(|time| vec![time]).into_iter().chain([Vec::new()]);
            let mut candidates =
                replacements.map(|middle| [&best[..start], &middle, &best[end..]].concat());
            if let Some((_, shorter)) = candidates.find_map(|candidate| self.fails(&candidate)) {
                *best = shorter;
            }
            end = start.min(best.len());
        }
    }
}
