//! Variants: versions of a step with different faults, of which the student's seed selects one.
//!
//! The loader builds each variant as a complete [`Step`]. It also declares a hidden variable whose
//! values are the variants' ids, so a variant is selected in the same way as the student's other
//! values, both in a session and when a submission is graded.

use super::course::{Lab, Step, Variant};
use super::vars::{self, Choice, Vars};

/// The start of a hidden variable's name. A placeholder cannot contain a space.
const PREFIX: &str = "variant of ";

/// How many seeds to try when looking for one that selects a given variant.
const SEEDS_TO_TRY: u64 = 100_000;

/// Returns true if the variable selects a variant. Its value would give the fault away.
pub(crate) fn is_hidden(variable: &str) -> bool {
    variable.starts_with(PREFIX)
}

impl Step {
    /// Returns the step as the student with these values sees it.
    pub fn for_student(&self, vars: &Vars) -> &Self {
        self.variant(vars).map_or(self, |variant| &variant.step)
    }

    /// Returns the variant that these values select, or `None` if the step has no variants.
    pub(crate) fn variant(&self, vars: &Vars) -> Option<&Variant> {
        let first = self.variants.first()?;
        let id = vars.get(&self.variable());
        self.variants.iter().find(|variant| Some(&variant.id) == id).or(Some(first))
    }

    /// Returns every version of the step that a student can get.
    pub(super) fn versions(&self) -> impl Iterator<Item = &Self> {
        let variants = self.variants.iter().map(|variant| &variant.step);
        variants.chain(self.variants.is_empty().then_some(self))
    }

    fn variable(&self) -> String {
        format!("{PREFIX}{}", self.id)
    }
}

impl Lab {
    /// Declares the hidden variable of each step that has variants.
    pub(super) fn declare_variants(&mut self) {
        for step in self.steps.iter().filter(|step| !step.variants.is_empty()) {
            let ids = step.variants.iter().map(|variant| variant.id.clone()).collect();
            self.vars.insert(step.variable(), Choice::Words(ids));
        }
    }

    /// Returns one seed for each version of the step: the first seed from `start` that selects it.
    pub(super) fn seeds_for_every_version(&self, step: &Step, start: u64) -> Vec<u64> {
        if step.variants.is_empty() {
            return vec![start];
        }
        let first_seed = |variant: &Variant| {
            let selects = |seed: &u64| {
                vars::pick(&self.vars, &self.id, *seed).get(&step.variable()) == Some(&variant.id)
            };
            (0..SEEDS_TO_TRY).map(|offset| start.wrapping_add(offset)).find(selects)
        };
        step.variants.iter().filter_map(first_seed).collect()
    }
}
