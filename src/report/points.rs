//! The scoring rule.
//!
//! * A passed step earns its points, less a tenth for each hint that was opened.
//! * Retries and wrong predictions cost nothing.
//! * A step that the program demonstrated earns nothing, or half its points if the student then
//!   does the step themselves.
//! * Restarting a step undoes none of these deductions.
//!
//! A step is passed if the evidence log has a record of it and the step's checks pass on that
//! evidence. A step that is marked as passed only in a progress file earns nothing. If the lab has
//! changed and its new checks fail, the result from the student's version of the lab counts.
//!
//! The teacher grades the essays by hand.

use super::hand_in::HandIn;
use crate::lab::check::CheckResult;
use crate::lab::evidence::Page;
use crate::lab::progress::State;
use crate::lab::{Lab, Step};

/// The result of a step.
#[derive(Debug, Clone, PartialEq)]
pub enum Standing {
    /// Not passed.
    Open,
    /// The program demonstrated the step.
    Shown,
    /// Passed, and the evidence confirms it.
    Passed,
    /// The step is recorded as passed, but a check fails on the evidence. The variant holds the
    /// first failure.
    Refuted(Box<CheckResult>),
    /// The step's record was changed after it was written.
    Edited,
    /// Passed in another version of the lab; this version's checks fail on the evidence.
    Edition,
    /// Passed according to the progress file, but without evidence, as in format version 1.
    NoEvidence,
}

impl Standing {
    /// Returns the name used in grades, style sheets and message ids.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Shown => "shown",
            Self::Passed => "passed",
            Self::Refuted(_) => "refuted",
            Self::Edited => "edited",
            Self::Edition => "edition",
            Self::NoEvidence => "no_evidence",
        }
    }

    /// Returns true if the step earns points.
    pub fn is_passed(&self) -> bool {
        matches!(self, Self::Passed | Self::Edition)
    }
}

/// Returns the result of a step in a submission.
pub fn standing(hand_in: &HandIn, lab: &Lab, step: &Step) -> Standing {
    match hand_in.page(&lab.id, &step.id) {
        None if hand_in.is_edited(&lab.id, &step.id) => Standing::Edited,
        None if is_passed_in_progress(hand_in, lab, step) => Standing::NoEvidence,
        None => Standing::Open,
        Some(page) if page.record.state == State::Shown => Standing::Shown,
        Some(page) => judge(page, lab, step),
    }
}

/// Repeats a step's checks on a record of it.
pub(super) fn judge(page: &Page, lab: &Lab, step: &Step) -> Standing {
    // Work is judged by the version of the lab that it was done with.
    let lab = lab.at_edition(&page.edition);
    let step = lab.steps.iter().find(|earlier| earlier.id == step.id).unwrap_or(step);
    let found = page.evidence.judge(lab, step, &page.record, page.seed);
    match found.into_iter().find(|result| !result.passed) {
        None => Standing::Passed,
        Some(_) if page.edition != lab.edition => Standing::Edition,
        Some(result) => Standing::Refuted(Box::new(result)),
    }
}

fn is_passed_in_progress(hand_in: &HandIn, lab: &Lab, step: &Step) -> bool {
    let record = hand_in.cover.labs.get(&lab.id).and_then(|record| record.steps.get(&step.id));
    // A restarted step returns to the "new" state, but keeps the time at which it was passed.
    record.is_some_and(|record| {
        record.state == State::Passed || record.passed_at.is_some() && record.state != State::Shown
    })
}

/// Rounds points to two decimals, which is what gradebooks show.
pub(crate) fn rounded(points: f64) -> f64 {
    // The sum of an empty list of floats is -0. Adding zero turns that into 0.
    (points * 100.0).round() / 100.0 + 0.0
}

/// Returns what a step earns, in tenths of a point.
pub fn tenths(standing: &Standing, step: &Step, page: Option<&Page>) -> u32 {
    let Some(record) = page.map(|page| &page.record).filter(|_| standing.is_passed()) else {
        return 0;
    };
    let most: u32 = if record.was_shown { 5 } else { 10 };
    step.points * most.saturating_sub(u32::try_from(record.hints).unwrap_or(u32::MAX))
}

/// Formats earned and possible tenths of a point as `13.5 / 20`.
pub fn points((given, most): (u32, u32)) -> String {
    format!("{} / {}", f64::from(given) / 10.0, f64::from(most) / 10.0)
}
