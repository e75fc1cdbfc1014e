//! Coming back to a step that was left in the middle.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering::Relaxed;

use super::Worker;
use crate::lab::progress::StepRecord;
use crate::lab::session::view::{Phase, Probe, returned};
use crate::lab::solve::{awaits, let_go_on, restore, type_all};
use crate::world::What;

impl Worker {
    /// Goes on with a step that was left after it had begun: nothing is set up, and what happened since it began counts, as far
    /// back as the journal goes. False if that cannot be: it was being set up, began in another world, or needs what is lost.
    pub(super) fn go_on(&mut self) -> bool {
        let StepRecord { begun: Some((seq, at)), typed: done, .. } = self.progress.step(&self.id())
        else {
            return false;
        };
        match self.stage.recall(seq) {
            Some(start) if start.at == at => self.start = start,
            None if self.start.seq > seq => {}
            _ => return false,
        }
        self.view.probes = vec![Probe::Waiting; self.view.step().checks.len()];
        if self.view.step().halted(&self.context()).is_some() {
            let_go_on(&self.context());
        }
        // What was typed last may be in the journal alone. Whether a look came after its turn cannot be told any more.
        self.hear();
        self.tick(&self.context(), self.start.seq, BTreeSet::new());
        let lines = self.view.step().lines.clone();
        let typed = self.progress.step(&self.id()).typed.into_iter();
        self.note_typed(typed.filter(|line| !lines[*line].looks || done.contains(line)).collect());
        // What has had no effect by now was typed before its turn, unless it was known to be done.
        self.facts = (0..)
            .zip(&lines)
            .map(|(i, line)| Some(!done.contains(&i) || line.leads_to().is_some()))
            .collect();
        let context = self.context();
        self.judge(&context, true);
        let kept = self.progress.step(&self.id());
        let waited = awaits(self.view.step(), &kept.typed, &context);
        let was_closed = context.events.iter().any(|event| event.what == What::Closed);
        // What is lost: who waited for an answer, a mount, what lies in memory (whose turn it is, too), or a part that a node played.
        let step = format!("{:?}", (&self.view.step().setup, &lines));
        let melts = ["mount -t tmpfs", "create=rr"].iter().any(|what| step.contains(what));
        let is_lost = || melts || !context.world.lost.is_empty() || !restore(&context);
        if !self.view.holds && (waited || was_closed && is_lost()) {
            return false;
        }
        // Who has done nothing since it began anew may not have read that.
        if was_closed
            && !(kept.typed.is_empty()
                && kept.returned.is_some_and(|told| told.key == "returned.anew"))
        {
            self.progress
                .note(&self.id(), |record| record.returned = Some(returned(&context.world)));
        }
        self.phase(Phase::Acting);
        true
    }

    /// Types again what was done of a step that had to begin anew. Whether that went well; a folder is the person's own to go to.
    pub(super) fn redo(&mut self, done: BTreeSet<usize>) -> bool {
        let step = self.view.step().clone();
        let lines = &step.lines[..(0..).take_while(|line| done.contains(line)).count()];
        if self.view.phase != Phase::Acting
            || lines.is_empty()
            || lines.iter().any(|line| line.leads_to().is_some())
        {
            return false;
        }
        let begun = self.progress.step(&step.id).begun;
        // Who leaves meanwhile has it done at the next return.
        self.progress.note(&step.id, |record| (record.typed, record.begun) = (done, None));
        self.phase(Phase::Preparing);
        let is_redone = type_all(lines, &self.context(), &mut || ()).is_ok();
        if is_redone {
            self.view.phase = Phase::Acting;
            self.progress.note(&step.id, |record| record.begun = begun);
        } else if !self.shared.cancelled.load(Relaxed) {
            self.begin(true);
        }
        is_redone
    }
}
