//! What to type next, and what went wrong so that it does not help.

use super::view::{CommandLine, Phase, View};
use crate::lab::text::{Lang, Message};

impl View {
    /// Whether the step can only be mended by beginning it anew.
    pub fn is_lost(&self, lang: Lang) -> bool {
        self.mistake(lang).is_some_and(|said| said.contains("`Esc u`"))
    }

    /// Whether that is so because of the mistake that was recognized: then no other is looked for.
    pub fn is_told_for_good(&self) -> bool {
        self.mistake.as_ref().is_some_and(|message| self.needs_anew(message))
    }

    /// Whether only the step's beginning mends what is told.
    pub(super) fn needs_anew(&self, message: &Message) -> bool {
        self.say(message, Lang::En).contains("`Esc u`")
    }

    /// The command to type next. After a mistake it is the one with which its message ends, unless that was typed in vain; none if only the
    /// step's beginning helps. Else it is the first that is not done; once a check found something missing, the first of those that bring
    /// something about, for to look can wait. The way into its folder comes before it. What went wrong twice is not tried again.
    pub fn next_command(&self, lang: Lang) -> Option<CommandLine> {
        if self.is_lost(lang) {
            return None;
        } else if let Some(line) = self.mistake(lang).as_deref().and_then(|said| self.advice(said))
        {
            let listed = self.commands(lang).into_iter().find(|one| one.line == line);
            return Some(
                listed
                    .unwrap_or_else(|| CommandLine { line: line.into(), ..CommandLine::default() }),
            );
        }
        let (mut commands, lines) = (self.commands(lang), &self.step().lines);
        let open = |i: &usize| !commands[*i].done && self.in_vain().all(|line| line != *i);
        let mut work = (0..commands.len()).filter(open).filter(|i| lines[*i].leads_to().is_none());
        let missing = work.clone().find(|i| self.misses() && !lines[*i].looks);
        // Who did what comes later need not go back to look, but what is known to be missing is.
        let is_missing = |i: &usize| !self.holds && !lines[*i].looks && lines[*i].done.is_some();
        let is_ahead = |i: &usize| {
            is_missing(i)
                || (*i..commands.len()).all(|later| lines[later].looks || !commands[later].done)
        };
        let next = missing.or_else(|| work.clone().find(is_ahead)).or_else(|| work.next())?;
        // Who did the rest from elsewhere need not go there for what can be reached from anywhere.
        let is_absolute = [" /", "=/"].iter().any(|path| commands[next].line.contains(path));
        let is_needed =
            |way: &usize| open(way) && !(is_absolute && (*way + 1..next).any(|i| commands[i].done));
        let way = (0..next).rev().find(|i| lines[*i].leads_to().is_some()).filter(is_needed);
        Some(commands.swap_remove(way.unwrap_or(next))).filter(|next| !next.waits)
    }

    /// The command with which a message ends, unless it was typed in vain.
    fn advice<'a>(&self, said: &'a str) -> Option<&'a str> {
        let (_, line) = said.trim_end().strip_suffix('`')?.rsplit_once('`')?;
        let failed = |i: usize| self.fill(&self.step().lines[i].line) == line;
        (self.tried.iter().all(|tried| tried != line) && !self.in_vain().any(failed))
            .then_some(line)
    }

    /// Whether what is offered does not help, or nothing is left to offer.
    pub(super) fn is_stuck(&self) -> bool {
        self.in_vain().next().is_some() || self.misses() && self.is_at_its_end()
    }

    /// The commands that were typed twice in vain.
    fn in_vain(&self) -> impl Iterator<Item = usize> {
        self.failed
            .iter()
            .enumerate()
            .filter(|(at, line)| self.failed[..*at].contains(line))
            .map(|(_, line)| *line)
    }

    /// The message for the mistake that was recognized. Where it names no way that works, and neither does any command that is left, it
    /// ends with the one that always does.
    pub fn mistake(&self, lang: Lang) -> Option<String> {
        let said = self.mistake.as_ref().map(|message| self.say(message, lang));
        if said.as_ref().is_some_and(|said| said.contains("`Esc u`") || self.advice(said).is_some())
        {
            return said;
        }
        // Of the others nobody can tell whether they were needed.
        let lines = &self.step().lines;
        let is_needed = |i: &usize| {
            lines[*i].done.is_some() || lines.iter().rposition(|line| !line.looks) == Some(*i)
        };
        let is_lost = match said {
            Some(_) => self.misses() || !self.holds && !self.tried.is_empty(),
            None => self.misses() && !self.may_come(),
        };
        let anew = match self.in_vain().find(is_needed) {
            Some(line) => Message::new("typed.in_vain").with("line", &lines[line].line),
            // What it is the exercise to type can always be typed anew.
            None if is_lost && self.is_at_its_end() && lines.iter().all(|line| !line.exercise) => {
                Message::new("typed.all")
            }
            None => return said,
        };
        Some(said.map_or(String::new(), |said| said + "\n\n") + &self.say(&anew, lang))
    }

    /// The commands that are left of those that bring something about.
    pub(super) fn left(&self) -> impl Iterator<Item = usize> {
        let is_done = |i: usize| self.kept().is_some_and(|kept| kept.typed.contains(&i));
        let work = self
            .step()
            .lines
            .iter()
            .enumerate()
            .filter(|(_, one)| !one.looks && one.leads_to().is_none());
        work.map(|(i, _)| i).filter(move |i| !is_done(*i))
    }

    /// Whether something was typed, and of what is left nothing has its turn.
    fn is_at_its_end(&self) -> bool {
        self.kept().is_some_and(|kept| !kept.typed.is_empty())
            && self.left().all(|i| self.due.get(i) == Some(&false))
    }

    /// Whether what is missing may come by itself: Raft's clocks are slow.
    fn may_come(&self) -> bool {
        self.lab.stage.nodes > 0
    }

    /// Whether nothing is left to do, and the step's work is not done yet.
    pub(super) fn waits(&self) -> bool {
        self.phase == Phase::Acting && !self.holds && !self.may_come() && self.is_at_its_end()
    }
}
