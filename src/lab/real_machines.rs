//! The differences between a lab on real machines and the same lab on Terrarium's own engines.

use std::sync::Arc;

use super::course::{Course, Lab, ModelOnly};
use super::stage::Stage;
use super::text::Lang;
use crate::i18n::{Message, Texts};
use crate::world::Command;

/// The environment variable that selects real machines. It is inherited by the screen and by the
/// commands that the screen starts, such as `terrarium report`.
pub(crate) const SELECTED: &str = "TERRARIUM_REAL";

/// The labs that run both on Terrarium's own engines and on real machines.
const PORTABLE: [&str; 4] = [
    "how-glusterfs-works",
    "glusterfs-fault-tolerance",
    "volume-in-container",
    "glusterfs-elastic-volumes",
];

/// Returns true if the program was started with `--real` or `--hosts`.
pub(crate) fn is_selected() -> bool {
    std::env::var_os(SELECTED).is_some()
}

/// Returns true if the lab can run on real machines.
pub(crate) fn supports(lab: &Lab) -> bool {
    lab.is_real_only || PORTABLE.contains(&&*lab.id)
}

/// Returns the labs and steps of a course that can run on real machines.
pub(super) fn supported_part(mut course: Course) -> Course {
    course.labs.retain(|lab| supports(lab));
    course.labs = course.labs.iter().map(|lab| Arc::new(without_model_steps(lab))).collect();
    course
}

/// Returns the reason why real machines cannot run a step.
pub(crate) fn reason(need: ModelOnly) -> Message {
    Message::new(match need {
        ModelOnly::SlowMotion => "real-needs-slow-motion",
        ModelOnly::RequestTrace => "real-needs-request-trace",
    })
}

/// Returns the lab without the steps that only Terrarium's own engines can run. The goal of the
/// neighbouring step says what was skipped and why.
pub(crate) fn without_model_steps(lab: &Lab) -> Lab {
    let mut lab = lab.clone();
    while let Some((index, need)) =
        lab.steps.iter().enumerate().find_map(|(index, step)| Some((index, step.model_only?)))
    {
        let skipped = lab.steps.remove(index);
        let last = lab.steps.len().saturating_sub(1);
        let Some(neighbour) = lab.steps.get_mut(index.min(last)) else { break };
        for lang in Lang::ALL {
            let notice = Message::new("real-step-skipped").with("title", skipped.title.get(lang));
            let notice = notice.nested("why", reason(need)).render(&Texts::new(lang.tag()));
            neighbour.goal.set(lang, &format!("{notice}\n\n{}", neighbour.goal.get(lang)));
        }
    }
    lab
}

/// Reads the current state of the real machines, if there are any. Unlike Terrarium's own
/// processes, they do not report their changes. Returns false if a server does not answer.
pub(super) fn refresh(stage: &dyn Stage) -> bool {
    if stage.world().real.is_none() {
        return true;
    }
    if let Some(seq) = stage.run(Command::Status).ok().and_then(|status| status["seq"].as_u64()) {
        // The reply can arrive before the events do.
        let deadline = std::time::Instant::now() + super::check::PATIENCE;
        stage.changed(seq.saturating_sub(1), deadline);
    }
    stage.world().unreachable().is_empty()
}
