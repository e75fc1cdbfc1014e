//! `terrarium lab test --real` and `terrarium lab test --hosts`.

use std::process::ExitCode;
use std::sync::Arc;

use serde_json::json;

use super::{CANNOT, Test, format_proof};
use crate::cli::{fail, real, say};
use crate::i18n::Message;
use crate::lab::prove::prove;
use crate::lab::{Lab, real_machines};

/// Tests the labs that can run on real machines, each on new machines.
pub(super) fn test(labs: &[Arc<Lab>], how: &Test, step: Option<&str>) -> ExitCode {
    let supported: Vec<_> = labs.iter().filter(|it| real_machines::supports(it)).cloned().collect();
    if supported.is_empty() {
        let ids: Vec<_> = labs.iter().map(|lab| &*lab.id).collect();
        return fail("lab test", &real::unsupported(&ids.join(", ")), 2);
    }
    let run = || -> Result<bool, Message> {
        let (site, mut passed) = (how.machines.site(&supported)?, true);
        for seed in (0..how.times).map(|round| how.seed.wrapping_add(round.into())) {
            for lab in &supported {
                list_skipped(lab, step, how.json);
                let lab = Arc::new(real_machines::without_model_steps(lab));
                let mut print = |proof| {
                    real::wait_if_interrupted();
                    say(&format_proof(&lab, &proof, how.json));
                };
                let test = |stage: &_| prove(&lab, stage, seed, step, &mut print);
                passed &= real::with_stage(&site, &lab, seed, test)?;
            }
        }
        Ok(passed)
    };
    run().map_or_else(|why| fail("lab test", &why, CANNOT), |ok| ExitCode::from(u8::from(!ok)))
}

/// Prints the steps that real machines cannot run, with the reason.
fn list_skipped(lab: &Lab, only: Option<&str>, as_json: bool) {
    for step in lab.steps.iter().filter(|step| only.is_none_or(|id| step.id == id)) {
        let Some(why) = step.model_only.map(real_machines::reason) else { continue };
        say(&if as_json {
            let line = json!({
                "lab": lab.id, "step": step.id, "case": "skipped", "failed": null, "seconds": 0.0,
                "skipped": why.to_string(),
            });
            format!("{line}\n")
        } else {
            format!("{}/{} skipped: {why}\n", lab.id, step.id)
        });
    }
}
