//! Decides what the presenter's key (PgDn) does next, or what it must wait for. The bottom row and
//! the key handler both use this decision, so they always agree.

use super::action::{Verb, Wish};
use super::demo::NOTES;
use super::screen_state::{Offer, Ui};
use crate::lab::View;
use crate::lab::action::Action;
use crate::lab::check::question::Truth;
use crate::lab::session::{CommandLine, Outcome, Phase};
use crate::raft::Role;
use crate::world::World;

/// How long to wait for a command to take effect, in microseconds. This allows for two elections.
const EFFECT_TIMEOUT: u64 = 20_000_000;

/// The next action of the presenter's key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Next {
    /// Ask the question with this index.
    Ask(usize),
    /// Type this command.
    Line(String),
    /// Send this request to the lab session: reveal an answer, or check, leave or restart the step.
    Wish(Wish),
    /// Interrupt the running command, which cannot finish by itself.
    Stop,
    /// Nothing: the last step is finished.
    End,
    /// Open the next lab, which has this id.
    Lab(String),
    /// Nothing yet. The message with this id gives the reason.
    Wait(&'static str),
}

impl Ui {
    /// Returns what the presenter's key would do now.
    pub fn next(&self, world: &World) -> Option<Next> {
        let (lesson, hall) = (self.lesson.as_ref()?, self.hall.as_ref()?);
        if self.shell.ended() {
            return Some(Next::Wait("hall-shell"));
        }
        let (open, lines) = (self.question(), lesson.commands(self.texts.lang()));
        let questions = lesson.questions(self.texts.lang());
        let left = (hall.asks..questions.len())
            .filter(|at| !matches!(questions[*at].outcome, Outcome::AsSaid(_)));
        let asks = left.filter(|_| open.is_some()).nth(usize::from(hall.told.is_none()));
        // If the step can only be passed after a restart, its questions are asked again.
        let needs_restart = lesson.is_told_for_good();
        if lesson.phase == Phase::Acting
            && (needs_restart || !world.frozen && self.is_by_hand(lesson))
        {
            return Some(Next::Wish(if hall.again && !needs_restart {
                Wish::Skip
            } else {
                Wish::Undo
            }));
        }
        let offer = self.offer();
        let first =
            self.first(world, lesson, if let Some(Offer::Line(line)) = &offer { line } else { "" });
        // Reveal an answer only while the audience can see it in the diagram: not before the
        // commands have run, and not after their effect was undone.
        let done = lines.iter().filter(|line| line.done).count();
        let is_demonstrated =
            |truth: &&Truth| truth.plain || lesson.holds || (1..lines.len()).contains(&done);
        if first.is_none()
            && (hall.told.is_none() || asks.is_none())
            && let Some(question) = &open
            && let Some(truth) = lesson.truth(&question.id).filter(is_demonstrated)
        {
            return Some(Next::Wish(Wish::Answer(question.id.clone(), truth.choice.clone())));
        }
        Some(match (&lesson.phase, offer) {
            // Ask the audience before the diagram shows the answer.
            (Phase::Acting, _) if first.is_none() && asks.is_some() => {
                Next::Ask(asks.unwrap_or_default())
            }
            (Phase::Stuck(_), _) => Next::Wish(Wish::Skip),
            (Phase::Showing, _) => Next::Wait("guide-showing"),
            // A command that is waiting while time is frozen would never finish, so offer to
            // interrupt it.
            (Phase::Acting, _)
                if self.shell.runs() && world.frozen && self.now > hall.ended + NOTES =>
            {
                Next::Stop
            }
            (Phase::Acting, _) if self.shell.runs() => Next::Wait("hall-busy"),
            (Phase::Acting, None) => Next::Wait("hall-notes"),
            (Phase::Acting, _) if self.now < hall.ended + NOTES => Next::Wait("hall-notes"),
            (Phase::Acting, _) if first.is_some() => Next::Line(first.unwrap_or_default()),
            (Phase::Acting, _) if !lesson.holds && Self::is_outdated(world, lesson) => {
                // The leader has changed. If no command has run yet, the commands will be updated
                // to name the new leader, so wait until one is elected.
                if done == 0 && self.now < hall.ended + EFFECT_TIMEOUT {
                    Next::Wait("hall-notes")
                } else {
                    Next::Wish(Wish::Undo)
                }
            }
            (_, Some(Offer::Line(line))) => Next::Line(line),
            (_, Some(Offer::Do(Verb::Next))) => Next::Wish(Wish::Next),
            (_, Some(Offer::Do(Verb::Back))) => {
                let next = self
                    .cards
                    .get(self.card + 1)
                    .filter(|next| hall.over && next.lab.picture == lesson.lab.picture);
                next.map_or(Next::End, |next| Next::Lab(next.lab.id.clone()))
            }
            (_, Some(Offer::Wait(why @ ("check-running" | "guide-preparing")))) => Next::Wait(why),
            // Let PgDn restart the step, because a presentation remote cannot send the usual keys
            // for a restart.
            _ if lesson.mistake.is_some() => Next::Wish(Wish::Undo),
            _ if hall.missed => Next::Wish(if hall.again { Wish::Skip } else { Wish::Undo }),
            _ if !lesson.holds && self.now < hall.ended + EFFECT_TIMEOUT => {
                Next::Wait("hall-notes")
            }
            _ => Next::Wish(Wish::Check),
        })
    }

    /// Returns whether any remaining command needs time to be frozen, such as a command that
    /// delivers a message by hand.
    fn is_by_hand(&self, lesson: &View) -> bool {
        let left = |command: &CommandLine| {
            !command.done && !["lab thaw", "lab status"].contains(&&*command.line)
        };
        let still = lesson.step().setup.contains(&Action::Still);
        still && !lesson.holds && lesson.commands(self.texts.lang()).iter().any(left)
    }

    /// Returns whether a remaining command refers to a former leader as the leader.
    fn is_outdated(world: &World, lesson: &View) -> bool {
        let Some(kept) = lesson.record.steps.get(&lesson.step().id) else { return false };
        let leads = |name| {
            world.runs(name)
                && world.raft.nodes.get(name).is_some_and(|node| node.role == Role::Leader)
        };
        let left = lesson.step().lines.iter().enumerate().filter(|(i, _)| !kept.typed.contains(i));
        let means =
            |role: &str| left.clone().any(|(_, one)| one.line.contains(&format!("{{{role}}}")));
        kept.names
            .iter()
            .any(|(role, name)| role.starts_with("leader") && means(role) && !leads(name))
    }

    /// Returns a command that must run before `line`, to repair a fault that the presenter caused
    /// outside the script.
    fn first(&self, world: &World, lesson: &View, line: &str) -> Option<String> {
        let step = lesson.step();
        let thaws = |command: &CommandLine| !command.done && command.line == "lab thaw";
        let needs = |name: &str| {
            !line.starts_with("lab kill") && line.split([' ', ',']).any(|word| word == name)
        };
        let is_still = step.setup.contains(&Action::Still);
        let is_missing = |name: &str| !world.runs(name) && (needs(name) || !step.does("kill"));
        let cuts = step.does("cut") || step.does("hold");
        let is_cut = !cuts && world.links.rules.iter().any(|(_, _, rule)| rule.cut || rule.held);
        match world.raft.nodes.iter().find(|(name, _)| is_missing(name)) {
            _ if lesson.holds && self.open_question().is_none() => None,
            _ if world.frozen
                && !is_still
                && !lesson.commands(self.texts.lang()).iter().any(thaws) =>
            {
                Some("lab thaw".into())
            }
            Some((name, node)) => {
                Some(format!("lab {} {name}", if node.alive { "resume" } else { "start" }))
            }
            None => is_cut.then(|| "lab heal".into()),
        }
    }
}
