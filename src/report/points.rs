//! The marks, by one rule.
//!
//! A passed step gives its points. Each hint that was opened takes a tenth of them. Second tries cost nothing, and neither
//! does a prediction that came out otherwise. A step that the machine showed gives none; done by oneself after that, half.
//! Beginning anew takes nothing of this back. A step is passed if the book has a page for it and the checks, looking at the
//! evidence of that page, find it passed: what a progress file says counts for nothing. Where the lab was changed since, and its
//! checks see it otherwise, what the student's own edition found counts.
//!
//! What a student explains in own words is no program's to judge: a person gives the points for it.

use super::hand_in::HandIn;
use crate::lab::check::CheckResult;
use crate::lab::evidence::Page;
use crate::lab::progress::State;
use crate::lab::{Lab, Step};

/// How a step stands.
#[derive(Debug, Clone, PartialEq)]
pub enum Standing {
    /// Not passed.
    Open,
    /// The machine showed it.
    Shown,
    /// Passed, and its evidence holds.
    Passed,
    /// Said to be passed, but the evidence says otherwise: what the first check found that fails.
    Refuted(Box<CheckResult>),
    /// Its page was changed after it was written.
    Edited,
    /// Passed in another edition of the lab, and the checks of this one do not see it.
    Edition,
}

impl Standing {
    /// Its name in grades, in the page's style and in the texts.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Open => "open",
            Self::Shown => "shown",
            Self::Passed => "passed",
            Self::Refuted(_) => "refuted",
            Self::Edited => "edited",
            Self::Edition => "edition",
        }
    }

    /// Whether it gives points.
    pub fn is_passed(&self) -> bool {
        matches!(self, Self::Passed | Self::Edition)
    }
}

/// How the step stands in a hand-in.
pub fn standing(hand_in: &HandIn, lab: &Lab, step: &Step) -> Standing {
    match hand_in.page(&lab.id, &step.id) {
        None if hand_in.is_edited(&lab.id, &step.id) => Standing::Edited,
        None => Standing::Open,
        Some(page) if page.record.state == State::Shown => Standing::Shown,
        Some(page) => {
            let found = page.evidence.judge(lab, step, &page.record, page.seed);
            match found.into_iter().find(|result| !result.passed) {
                None => Standing::Passed,
                Some(_) if page.edition != lab.edition => Standing::Edition,
                Some(result) => Standing::Refuted(Box::new(result)),
            }
        }
    }
}

/// What a step gives, in tenths of a point.
pub fn tenths(standing: &Standing, step: &Step, page: Option<&Page>) -> u32 {
    let Some(record) = page.map(|page| &page.record).filter(|_| standing.is_passed()) else {
        return 0;
    };
    let most: u32 = if record.was_shown { 5 } else { 10 };
    step.points * most.saturating_sub(u32::try_from(record.hints).unwrap_or(u32::MAX))
}

/// Tenths of a point, given and to be had, as one writes them: `13.5 / 20`.
pub fn points((given, most): (u32, u32)) -> String {
    format!("{} / {}", f64::from(given) / 10.0, f64::from(most) / 10.0)
}
