//! The course: labs, their steps, and the words for them.
//!
//! Everything here is a value without life: [`super::lab_yaml`] reads it, [`super::session`] gives a lab its life.

use std::collections::BTreeMap;
use std::sync::Arc;

use serde::Deserialize;

use super::action::Action;
use super::check::question::Question;
use super::check::{Check, Context};
use super::progress::State;
use super::text::{Lang, Message, Text};
use super::typing::ToType;
use super::vars::Choice;
use crate::raft::Role;
use crate::volume::definition::Status;
use crate::world::world_state::{Process, State as Life};
use crate::world::{Name, What, World};

/// Labs in their order, and the texts that all of them share.
#[derive(Debug, Clone, Default)]
pub struct Course {
    pub labs: Vec<Arc<Lab>>,
    /// What is wrong with each lab that cannot be read, in a line.
    pub broken: Vec<String>,
}

/// A lab.
#[derive(Debug, Clone, PartialEq)]
pub struct Lab {
    /// The name of its folder.
    pub id: String,
    /// Its place in the course.
    pub order: u32,
    /// What it is called.
    pub title: Text,
    /// What it is about, in Markdown.
    pub about: Text,
    /// The question of the homework that it answers; the report is ordered by these.
    pub asks: Text,
    /// What the student tells about it in own words, in Markdown; empty if nothing.
    pub explain: Text,
    /// The world that it needs.
    pub stage: StageNeeds,
    /// The picture that it is about, shown from the beginning on; without one it is whatever has something to show.
    pub picture: Option<Picture>,
    /// The student's own names and numbers.
    pub vars: BTreeMap<String, Choice>,
    pub steps: Vec<Step>,
    /// By this two labs of one name are told apart: a digest of all but the texts.
    pub edition: String,
    /// The texts of the check kinds, by key.
    pub words: Arc<BTreeMap<String, Text>>,
}

/// What a lab is about, as a picture on the screen.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
#[allow(missing_docs)]
pub enum Picture {
    Cluster,
    Union,
    Volume,
    Container,
}

/// The world that a lab needs.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct StageNeeds {
    /// How many Raft nodes.
    #[serde(default)]
    pub nodes: usize,
    /// The speed of the world's clocks while a student works.
    #[serde(default = "full_speed")]
    pub speed: f64,
    /// Their speed while a machine proves the lab.
    #[serde(default = "full_speed")]
    pub test_speed: f64,
}

fn full_speed() -> f64 {
    1.0
}

/// A step of a lab.
#[derive(Debug, Clone, PartialEq)]
pub struct Step {
    /// Its name within the lab.
    pub id: String,
    /// What it is called.
    pub title: Text,
    /// What to do and where to look, in Markdown.
    pub goal: Text,
    /// Hints, each telling more than the one before.
    pub hints: Vec<Text>,
    /// What it meant, in Markdown; shown when the step is passed.
    pub debrief: Text,
    /// The step's own texts, by key.
    pub says: BTreeMap<String, Text>,
    /// What it is worth.
    pub points: u32,
    /// Whether the picture lingers where something is decided.
    pub lingers: bool,
    /// If these pass already, the step begins without its setup.
    pub ready: Vec<Check>,
    /// Brings the world to where the step begins, from anywhere.
    pub setup: Vec<Action>,
    /// What a person types, in order; last what it is the exercise to find out.
    pub lines: Vec<ToType>,
    /// The questions to answer before acting.
    pub predict: Arc<Vec<Question>>,
    /// What must be so in the end.
    pub checks: Vec<Check>,
    /// Known mistakes.
    pub mistakes: Vec<Mistake>,
}

/// A mistake that students make.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Mistake {
    /// How it is recognized.
    pub when: Check,
    /// The key of the step's text that answers it.
    pub say: String,
    /// Whether it is told as soon as it is seen, and not only by a check: for only the step's beginning helps.
    #[serde(default)]
    pub at_once: bool,
    /// How a machine makes the mistake.
    #[serde(default)]
    pub make: Vec<Action>,
}

impl Course {
    /// The lab with this id.
    pub fn lab(&self, id: &str) -> Option<&Arc<Lab>> {
        self.labs.iter().find(|lab| lab.id == id)
    }
}

impl Step {
    /// Whether its setup, or what one types in it, has this verb.
    pub fn does(&self, verb: &str) -> bool {
        let setup = self
            .setup
            .iter()
            .filter_map(|action| if let Action::Run(line) = action { Some(&line.0) } else { None });
        setup
            .chain(self.lines.iter().map(|one| &one.line))
            .any(|line| line.split(' ').any(|word| word == verb))
    }

    /// The questions to answer: none of who is shown how.
    pub fn asked(&self, state: State) -> Arc<Vec<Question>> {
        if state.is_shown() { Arc::default() } else { self.predict.clone() }
    }

    /// The message of the first known mistake that was made, of those that are told `at_once` or of all. What its condition saw stands in
    /// the text's holes as `{saw:who}`.
    pub fn mistake(&self, context: &Context, at_once: bool) -> Option<Message> {
        let mistyped = self.mistyped(context);
        // What came of a word that is another says more than the word.
        let all = !at_once || mistyped.is_some();
        let made =
            self.mistakes.iter().filter(|mistake| mistake.at_once || all).find_map(|mistake| {
                let result = Some(mistake.when.evaluate(context)).filter(|result| result.passed)?;
                let args =
                    result.saw.args.into_iter().map(|(name, value)| (format!("saw:{name}"), value));
                Some(Message { key: mistake.say.clone(), args: args.collect() })
            });
        made.or_else(|| self.strays(context, at_once).next())
    }

    /// What goes wrong in any step, and so needs no text of its own; what weighs most comes first. Who freezes a world that ran waits in vain.
    fn strays(&self, context: &Context, at_once: bool) -> impl Iterator<Item = Message> {
        let is_stopped = context.world.frozen && !context.start.frozen && !self.does("freeze");
        let stopped = is_stopped.then(|| Message::new("clock.stopped"));
        let gone = self.unmounted(context, at_once).or_else(|| self.has_ended(context, at_once));
        [self.halted(context), stopped, gone, self.mistyped(context)].into_iter().flatten()
    }

    /// What was paused, cut off from the others, or held on its way, since the step began, and keeps even those waiting who only look; or a
    /// volume that was stopped or removed, or a brick. Raft goes on without one of its nodes.
    pub fn halted(&self, context: &Context) -> Option<Message> {
        let (then, now) = (&context.start, &context.world);
        let is_paused = |world: &World, name: &str| {
            world.processes.get(name).is_some_and(|one| one.state == Life::Paused)
        };
        let serves = |name: &&Name| !now.raft.nodes.contains_key(*name);
        let paused = now
            .processes
            .keys()
            .filter(serves)
            .find(|name| is_paused(now, name) && !is_paused(then, name));
        if let Some(name) = paused.filter(|_| !self.does("pause")) {
            return Some(Message::new("process.halted").with("who", name));
        }
        let volumes =
            then.volume.volumes.keys().filter_map(|name| match now.volume.volumes.get(name) {
                None => Some(("process.removed", name)),
                Some(volume) => {
                    (volume.status == Status::Stopped).then_some(("process.stopped", name))
                }
            });
        // The first that lies on a brick is its own folder.
        let bare = now
            .volume
            .files
            .iter()
            .filter(|(name, files)| files.list.is_empty() && now.volume.of(name).is_some());
        if let Some((key, who)) =
            volumes.chain(bare.map(|(name, _)| ("process.removed", name))).next()
        {
            return Some(Message::new(key).with("who", who));
        }
        // What a setup cuts or holds, it may have mended.
        let types =
            |verb: &str| self.lines.iter().any(|one| one.line.split(' ').any(|word| word == verb));
        let mut rules = now.links.rules.iter().filter(|_| then.links.rules.is_empty());
        let stray = rules.find_map(|(_, _, rule)| {
            let kinds = [
                (rule.cut, "cut", "cut"),
                (rule.held, "hold", "held"),
                (rule.loss > 0, "drop", "lossy"),
            ];
            kinds.into_iter().find(|(is, verb, _)| *is && !types(verb)).map(|(.., kind)| kind)
        });
        stray.map(|rule| Message::new("link.halted").with("rule", rule))
    }

    /// What was typed last is one of the step's commands but for a word, and what that one is for is still missing.
    fn mistyped(&self, context: &Context) -> Option<Message> {
        let last = context.events.iter().rfind(|event| event.what.is_act())?;
        let What::Typed { line, status, .. } = &last.what else { return None };
        // Nor is what the step's own texts advise a slip.
        let advises =
            |text: &Text| context.at_start(text.get(Lang::En)).contains(&format!("`{line}`"));
        if self.lines.iter().any(|one| context.at_start(&one.line) == *line)
            || self.says.values().any(advises)
        {
            return None;
        }
        let slip = |(at, one): (usize, &ToType)| Some((at, one.slip(line, *status == 0, context)?));
        let (at, (typed, meant)) = self.lines.iter().enumerate().find_map(slip)?;
        // What comes after it may be there without it.
        let mut facts = self.lines[at..].iter().filter_map(|one| one.done.as_ref());
        let is_missing = facts.all(|done| !done.evaluate(context).passed);
        is_missing.then(|| Message::new("typed.other").with("typed", typed).with("meant", meant))
    }

    /// Whether the mistake that was told still stands, and none that weighs more.
    pub fn still_stands(&self, told: &Message, context: &Context) -> bool {
        self.mistakes
            .iter()
            .any(|mistake| mistake.say == told.key && mistake.when.evaluate(context).passed)
            || [true, false]
                .iter()
                .any(|at_once| self.strays(context, *at_once).next().as_ref() == Some(told))
    }

    /// What ran when the step began and does not now, of a kind of which the step ends none: a union, a container, a brick, a node. Told
    /// `at_once` if it is a union, if the step's commands name it, for they would be typed in vain, or if the nodes have no majority
    /// without it.
    fn has_ended(&self, context: &Context, at_once: bool) -> Option<Message> {
        let lines: Vec<_> = self.lines.iter().map(|line| context.at_start(&line.line)).collect();
        let killed: Vec<_> = lines
            .iter()
            .filter_map(|line| line.strip_prefix("lab kill "))
            .flat_map(str::split_whitespace)
            .collect();
        let (then, now) = (&context.start.processes, &context.world.processes);
        let role = |name: &str| then.get(name).map(|process| &process.role);
        // Alive, and not up.
        let is_paused = |name: &str| now.get(name).is_some_and(Process::is_alive);
        let nodes = &context.world.raft.nodes;
        let few = 2 * nodes.keys().filter(|node| context.world.runs(node)).count() <= nodes.len();
        let (gone, one) = then.iter().rfind(|(name, one)| {
            let is_meant =
                killed.iter().any(|it| *it == one.machine || role(it) == Some(&one.role));
            // A brick is named by its volume.
            let named =
                context.world.volume.of(name).unwrap_or(name.trim_start_matches("container:"));
            let is_named =
                || lines.iter().any(|line| line.split([' ', ',', ';']).any(|word| word == named));
            one.is_alive()
                && !(is_meant || is_paused(name) && self.does("pause"))
                && (!at_once
                    || is_named()
                    || few && nodes.contains_key(*name)
                    || one.role == "mount")
                && !context.world.is_up(name)
        })?;
        // In frozen time nobody is elected in its place.
        let led = context.start.frozen
            && context.start.raft.nodes.get(gone).is_some_and(|node| node.role == Role::Leader);
        let key = match one.role.as_str() {
            _ if led && !is_paused(gone) => "process.gone",
            _ if is_paused(gone) => "process.halted",
            "node" | "brick" | "glusterd" => "process.gone_machine",
            "container" => "process.gone_container",
            "mount" => "process.gone_union",
            _ => "process.gone",
        };
        let who = gone.trim_start_matches("container:").trim_start_matches("mount:");
        Some(Message::new(key).with("who", who).with("machine", &one.machine))
    }

    /// Where a volume was mounted when the step began, and is not now, or is covered by another mount. The first is told `at_once` if the
    /// step's commands name the place.
    fn unmounted(&self, context: &Context, at_once: bool) -> Option<Message> {
        let now = &context.world;
        let is_named = |what: &str| self.lines.iter().any(|one| one.line.contains(what));
        let is_managed = now.processes.get("server1/glusterd").is_none_or(Process::is_alive);
        context.start.processes.iter().filter(|(_, one)| one.is_alive()).find_map(|(name, one)| {
            let at = name.strip_prefix("mount:")?;
            let mut words = one.recipe.iter().flat_map(|recipe| &recipe.words);
            let volume = words.find_map(|word| word.strip_prefix("--volfile-id=/"))?;
            // A line that names the process kills it.
            let is_meant = is_named(name) || at_once && !is_named(at);
            let is_gone = !is_meant && !now.processes.get(name).is_some_and(Process::is_alive);
            let key = match now.volume.mounts.contains(&(at.into(), String::new())) {
                true => "process.covered",
                false if is_gone && is_managed => "process.gone_mount",
                false => return None,
            };
            Some(Message::new(key).with("at", at).with("volume", volume))
        })
    }

    /// What its commands and questions wait for.
    pub fn afters(&self) -> impl Iterator<Item = &Check> {
        let lines = self.lines.iter().filter_map(|line| line.after.as_ref());
        lines.chain(self.predict.iter().filter_map(|question| question.after.as_ref()))
    }
}

impl Lab {
    /// What all its steps are worth.
    pub fn points(&self) -> u32 {
        self.steps.iter().map(|step| step.points).sum()
    }

    /// A message in words: the step's own text with that key, or else the check kinds'. A key may be a row of keys
    /// divided by `|`; the first that has a text counts. What has no text shows its key.
    pub fn say(&self, step: &Step, message: &Message, lang: Lang) -> String {
        let text = message
            .key
            .split('|')
            .find_map(|key| step.says.get(key).or_else(|| self.words.get(key)));
        let text = text.map_or(message.key.as_str(), |text| text.get(lang));
        // What something is has a word too: `down`.
        let word = |value: &String| {
            self.words
                .get(&format!("is.{value}"))
                .map_or(value.clone(), |text| text.get(lang).into())
        };
        let is = |name: &str| ["state", "rule", "wanted", "how"].contains(&name);
        super::text::fill(text, &|name| {
            message.args.get(name).map(|value| if is(name) { word(value) } else { value.clone() })
        })
    }
}

#[cfg(test)]
mod tests {
    use super::Course;
    use crate::lab::Lang;
    use crate::lab::lint::missing_texts;

    /// The labs that are shipped can be read, and every text is there in every language.
    #[test]
    fn the_built_in_labs_are_whole() {
        let course = Course::lint(None).unwrap();
        assert_eq!((course.labs.is_empty(), &course.broken[..]), (false, &[][..]));
        for lab in &course.labs {
            for lang in Lang::ALL {
                assert_eq!(
                    missing_texts(lab, lang),
                    Vec::<String>::new(),
                    "{} in {}",
                    lab.id,
                    lang.tag()
                );
            }
        }
    }

    /// A lab's marks add up to a hundred.
    #[test]
    fn a_lab_is_worth_a_hundred_points() {
        for lab in &Course::built_in().labs {
            assert_eq!(lab.points(), 100, "{}", lab.id);
        }
    }
}
