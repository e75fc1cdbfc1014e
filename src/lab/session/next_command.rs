//! Chooses the next command or hint to offer, and detects when only a restart can help.

use super::view::{CommandLine, Phase, View};
use crate::lab::check::question::Question;
use crate::lab::remedy::Remedy;
use crate::lab::text::{Lang, Message};

impl View {
    /// Returns true if the step can only be completed after a restart. The language has no effect.
    pub fn is_lost(&self, _lang: Lang) -> bool {
        self.is_told_for_good() || self.dead_end().is_some()
    }

    /// Returns true if the reported mistake requires a restart. No other mistake replaces it.
    pub fn is_told_for_good(&self) -> bool {
        self.remedy() == Some(Remedy::Restart)
    }

    /// Returns true if the student only has to wait: no command is due, nothing has gone wrong, and
    /// the Raft nodes need time to react.
    pub fn is_waiting(&self) -> bool {
        let is_well = self.mistake.is_none() && self.failed.is_empty();
        is_well && self.has_slow_clocks() && self.is_out_of_commands()
    }

    fn remedy(&self) -> Option<Remedy> {
        self.step().remedy(self.mistake.as_ref()?)
    }

    /// Returns the command that fixes the reported mistake, unless it was tried without success.
    fn fix(&self) -> Option<String> {
        let Remedy::Run(line) = self.remedy()? else { return None };
        let line = self.fill(&line);
        let is_listed_as = |i: usize| self.fill(&self.step().lines[i].line) == line;
        (!self.tried.contains(&line) && !self.exhausted().any(is_listed_as)).then_some(line)
    }

    /// Returns the command to type next:
    ///
    /// * none, if the step needs a restart;
    /// * the fix for the reported mistake;
    /// * after a failed check, the first unfinished command that is not read-only;
    /// * otherwise, the first unfinished command.
    ///
    /// A `cd` that the command needs comes first. A command that failed twice is not offered again.
    pub fn next_command(&self, lang: Lang) -> Option<CommandLine> {
        if self.is_lost(lang) {
            return None;
        }
        let (mut commands, lines) = (self.commands(lang), &self.step().lines);
        if let Some(line) = self.fix() {
            let listed = commands.into_iter().find(|one| one.line == line);
            return Some(listed.unwrap_or_else(|| CommandLine { line, ..CommandLine::default() }));
        }
        let open = |i: &usize| !commands[*i].done && self.exhausted().all(|line| line != *i);
        let mut work = (0..commands.len()).filter(open).filter(|i| lines[*i].leads_to().is_none());
        let missing = work.clone().find(|i| self.misses() && !lines[*i].looks);
        // If the student has already done later commands, go back to an earlier command only if its
        // postcondition is false.
        let is_missing = |i: &usize| !self.holds && !lines[*i].looks && lines[*i].done.is_some();
        let is_ahead = |i: &usize| {
            is_missing(i)
                || (*i..commands.len()).all(|later| lines[later].looks || !commands[later].done)
        };
        let next = missing.or_else(|| work.clone().find(is_ahead)).or_else(|| work.next())?;
        // A student who has worked from another directory needs no `cd` for an absolute path.
        let is_absolute = [" /", "=/"].iter().any(|path| commands[next].line.contains(path));
        let is_needed =
            |cd: &usize| open(cd) && !(is_absolute && (*cd + 1..next).any(|i| commands[i].done));
        let cd = (0..next).rev().find(|i| lines[*i].leads_to().is_some()).filter(is_needed);
        Some(commands.swap_remove(cd.unwrap_or(next))).filter(|next| !next.waits)
    }

    /// Returns the reported mistake and its remedy, in Markdown. At a dead end, it also advises a
    /// restart.
    pub fn mistake(&self, lang: Lang) -> Option<String> {
        let say = |message: &Message| self.say(message, lang);
        let mut paragraphs = Vec::new();
        if let Some(mistake) = &self.mistake {
            let mut declared = self.step().mistakes.iter();
            let is_stated = declared.any(|one| one.say == mistake.key && one.states_remedy);
            paragraphs.push(say(mistake));
            paragraphs.extend(self.remedy().filter(|_| !is_stated).map(|it| say(&it.message())));
        }
        if let Some(reason) = self.dead_end() {
            paragraphs.extend([say(&reason), say(&Remedy::Restart.message())]);
        }
        (!paragraphs.is_empty()).then(|| paragraphs.join("\n\n"))
    }

    /// Explains why no command can help any more, unless the reported mistake has its own remedy.
    fn dead_end(&self) -> Option<Message> {
        if self.is_told_for_good() || self.fix().is_some() {
            return None;
        }
        // Only a command with a postcondition is known to be necessary.
        let lines = &self.step().lines;
        let last = lines.iter().rposition(|line| !line.looks);
        if let Some(i) = self.exhausted().find(|i| lines[*i].done.is_some() || last == Some(*i)) {
            return Some(Message::new("typed.in_vain").with("line", &lines[i].line));
        }
        let is_failing = match self.mistake {
            Some(_) => self.misses() || !self.holds && !self.tried.is_empty(),
            None => self.misses() && !self.has_slow_clocks(),
        };
        // An exercise can always be attempted again.
        let is_final = self.has_no_command_due() && lines.iter().all(|line| !line.exercise);
        (is_failing && is_final).then(|| Message::new("typed.all"))
    }

    /// Returns the index of the next unopened hint that can still help the student, or `None` if
    /// there is none. Other hints are not worth their cost.
    pub fn next_hint(&self) -> Option<usize> {
        let (step, opened) = (self.step(), self.opened_hints());
        let is_open = |question: &Question| {
            let answer = self.kept().and_then(|record| record.answers.get(&question.id));
            answer.is_none_or(|it| self.truth(&question.id).is_some_and(|t| t.choice != it.choice))
        };
        // If the lab does not say which hints are about questions, any hint might be.
        let is_untagged = step.predict.iter().all(|question| question.hints.is_empty());
        let is_useful = |hint: &usize| {
            let mut about =
                step.predict.iter().filter(|q| q.hints.contains(&(hint + 1))).peekable();
            match about.peek() {
                Some(_) => about.any(is_open),
                None => !self.holds || is_untagged && step.predict.iter().any(is_open),
            }
        };
        (0..step.hints.len()).filter(|hint| !opened.contains(hint)).find(is_useful)
    }

    /// Returns the indices of the opened hints, in order. Older records store only how many hints
    /// were opened.
    pub(super) fn opened_hints(&self) -> Vec<usize> {
        match self.kept() {
            Some(record) if record.opened_hints.len() == record.hints => {
                record.opened_hints.clone()
            }
            record => (0..record.map_or(0, |it| it.hints).min(self.step().hints.len())).collect(),
        }
    }

    /// Returns true if the offered commands have not helped, or none is left.
    pub(super) fn is_stuck(&self) -> bool {
        self.exhausted().next().is_some() || self.misses() && self.has_no_command_due()
    }

    /// Returns true if no command is left, the work is not done, and waiting is unlikely to help.
    pub(super) fn has_stalled(&self) -> bool {
        !self.has_slow_clocks() && self.is_out_of_commands()
    }

    /// Returns the commands that have failed twice.
    fn exhausted(&self) -> impl Iterator<Item = usize> {
        let repeated = |(at, line): &(usize, &usize)| self.failed[..*at].contains(line);
        self.failed.iter().enumerate().filter(repeated).map(|(_, line)| *line)
    }

    /// Returns the unfinished commands, except read-only ones and `cd`.
    pub(super) fn left(&self) -> impl Iterator<Item = usize> {
        let is_done = |i: usize| self.kept().is_some_and(|record| record.typed.contains(&i));
        let lines = self.step().lines.iter().enumerate();
        let work = lines.filter(|(_, one)| !one.looks && one.leads_to().is_none());
        work.map(|(i, _)| i).filter(move |i| !is_done(*i))
    }

    /// Returns true if the student has started and none of the remaining commands is due.
    fn has_no_command_due(&self) -> bool {
        !self.is_unguided()
            && self.kept().is_some_and(|record| !record.typed.is_empty())
            && self.left().all(|i| self.due.get(i) == Some(&false))
    }

    /// Returns true while the student works on a challenge without seeing its solution.
    pub(super) fn is_unguided(&self) -> bool {
        self.step().is_challenge && !self.state(self.at).is_shown()
    }

    fn is_out_of_commands(&self) -> bool {
        self.phase == Phase::Acting && !self.holds && self.has_no_command_due()
    }

    /// Returns true in a Raft lab, where a result can arrive many seconds after its cause.
    fn has_slow_clocks(&self) -> bool {
        self.lab.stage.nodes > 0
    }
}
