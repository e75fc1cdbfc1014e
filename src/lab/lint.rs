//! Finds errors in a lab whose files parse: a step without checks, a missing text, or a name that
//! refers to nothing, such as `{kee}` for the variable `key`, or `kill n9` with three nodes.
//!
//! Names are checked in the raw YAML, because any string can contain a placeholder.

use std::collections::BTreeSet;

use serde_yaml::Value;

use super::check::question::{Options, Question};
use super::check::{Kind, Needs};
use super::course::{Lab, Step};
use super::selector::{SELECTORS, each_machine, is_selector};
use super::text::{Lang, Text, tr};
use super::vars::{self, Choice};
use crate::world::command::near;
use crate::world::{Command, SERVERS};

/// Keys whose values are machines or their processes.
const MACHINES: &[&str] = &["who", "from", "to", "node", "on", "not", "term", "term_above"];
/// Keys whose values are paths, if they begin with a slash.
const PLACES: &[&str] = &["at", "by", "branches", "has", "lacks"];
/// Keys whose values are `lab` commands, and keys whose values are shell lines.
const COMMANDS: &[&str] = &["setup", "make", "meanwhile"];
const LINES: &[&str] = &["do", "solve", "alternatives", "type", "look", "shell", "run", "fix"];
/// The top-level directories that exist and have contents in every world.
const FILLED: &[&str] = &[
    "bin", "dev", "etc", "home", "lib", "opt", "proc", "root", "run", "sbin", "sys", "tmp", "usr",
    "var",
];

/// The verbs that are reported as mistakes unless a step uses or allows them.
const ALLOWABLE: &[&str] = &["cut", "hold", "drop", "pause", "freeze"];

/// An invalid word in a lab file.
pub struct Odd {
    /// The step that contains it, or empty if unknown.
    pub step: String,
    pub word: String,
    /// What is wrong with it and what was expected.
    pub what: String,
}

impl Odd {
    pub fn new(step: &str, word: &str, what: impl Into<String>) -> Self {
        Self { step: step.into(), word: word.into(), what: what.into() }
    }

    /// Adds a suggestion if one of the valid `names` resembles the word.
    pub(super) fn suggesting<'a>(mut self, names: impl Iterator<Item = &'a str>) -> Self {
        if let Some(name) = near(self.word.trim_matches(['{', '}']), names) {
            self.what += &format!("; {}", tr!("lab-did-you-mean", name = name));
        }
        self
    }
}

/// A string in a file, with its key and its parent's key.
struct Leaf<'a> {
    above: &'a str,
    key: &'a str,
    text: &'a str,
}

fn leaves<'a>(above: &'a str, key: &'a str, value: &'a Value) -> Vec<Leaf<'a>> {
    match value {
        Value::String(text) => vec![Leaf { above, key, text }],
        Value::Sequence(items) => items.iter().flat_map(|item| leaves(above, key, item)).collect(),
        Value::Mapping(map) => {
            map.iter().flat_map(|(name, v)| leaves(key, name.as_str().unwrap_or(""), v)).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the first placeholder in a file that is neither in `names` nor a selector.
pub fn odd_hole(file: &Value, names: &BTreeSet<&str>, nodes: usize) -> Option<Odd> {
    // A value that a mistake's condition observed is written `{saw:who}`.
    let is_known = |hole: &str| {
        names.contains(hole)
            || names.contains(hole.trim_start_matches("saw:"))
            || is_selector(hole, nodes)
    };
    let leaves = leaves("", "", file);
    let hole = leaves.iter().flat_map(|leaf| holes(leaf.text)).find(|hole| !is_known(hole))?;
    let names = || names.iter().copied().filter(|name| !name.starts_with("saw:"));
    let (word, list) = (format!("{{{hole}}}"), names().collect::<Vec<_>>().join(", "));
    let what = tr!("lab-unknown-placeholder", word = word, selectors = SELECTORS, names = list);
    Some(Odd::new("", &word, what).suggesting(names().chain(SELECTORS.split(", "))))
}

/// Returns the first machine, process or path in a `lab.yaml` that the lab does not have.
pub fn odd_name(file: &Value, nodes: usize) -> Option<Odd> {
    let leaves = leaves("", "", file);
    let done = leaves.iter().filter(|leaf| [COMMANDS, LINES].concat().contains(&leaf.key));
    let lab = Names { nodes, done: done.map(|leaf| leaf.text).collect::<Vec<_>>().join("\n") };
    // The author chooses the keys under `vars`, and those under `answer` in an older lab's `solve`,
    // so these keys have no special meaning.
    let is_free =
        |leaf: &Leaf<'_>| leaf.above == "vars" || leaf.above == "answer" && leaf.key != "node";
    leaves.iter().filter(|leaf| !is_free(leaf)).find_map(|leaf| lab.odd(leaf))
}

/// Returns the `lab` commands in a shell line.
fn lab_commands<'a>(key: &str, line: &'a str) -> Vec<&'a str> {
    let parts = line.split(['&', ';', '|', '\n']).filter(|_| LINES.contains(&key));
    parts.filter_map(|part| part.trim().strip_prefix("lab ")).collect()
}

/// The machines and paths that a lab provides.
struct Names {
    nodes: usize,
    /// The text of all the lab's commands, which create the lab's paths and containers.
    done: String,
}

impl Names {
    fn odd(&self, Leaf { above, key, text }: &Leaf<'_>) -> Option<Odd> {
        let word = match *key {
            "not" if *text == "leader" => {
                let what = tr!("lab-not-leader");
                return Some(Odd::new("", text, what));
            }
            _ if text.starts_with('/') => {
                let is_place = PLACES.contains(key) || (*above, *key) == ("file", "path");
                let what = || tr!("lab-unknown-path", path = text);
                return (is_place && !self.makes(text)).then(|| Odd::new("", text, what()));
            }
            key if MACHINES.contains(&key) => (!self.names(text)).then(|| (*text).to_owned()),
            key => {
                let commands =
                    if COMMANDS.contains(&key) { vec![*text] } else { lab_commands(key, text) };
                let check = |word: &str| {
                    if self.names(word) { Ok(word.into()) } else { Err(word.to_owned()) }
                };
                commands
                    .iter()
                    .find_map(|line| each_machine(line.parse::<Command>().ok()?, &check).err())
            }
        }?;
        let nodes = match self.nodes {
            0 => String::new(),
            count => format!("{SELECTORS}, n1…n{count}, "),
        };
        let what = tr!(
            "lab-unknown-machine",
            word = word,
            names = format!("{nodes}server1…server{SERVERS}")
        );
        Some(Odd::new("", &word, what).suggesting(nodes.split(", ")))
    }

    /// Returns true if the word names a machine or a process that exists or may be created.
    fn names(&self, word: &str) -> bool {
        let one_of =
            |word: &str, kind: &str, most: usize| (1..=most).any(|i| word == format!("{kind}{i}"));
        if word.contains(['{', '$'])
            || is_selector(word, self.nodes)
            || ["*", "keeper", "shell"].contains(&word)
        {
            return true;
        }
        match word.split_once([':', '/']) {
            None => one_of(word, "n", self.nodes) || one_of(word, "server", SERVERS),
            Some(("mount" | "container", made)) => self.makes(made),
            Some((server, made)) => {
                one_of(server, "server", SERVERS) && (!made.starts_with('/') || self.makes(made))
            }
        }
    }

    /// Returns true if the path always exists, or if its first two components appear in the lab's
    /// commands. Trailing digits are ignored, because a command such as `mkdir /srv/disk{1,2}` does
    /// not spell out the full names.
    fn makes(&self, place: &str) -> bool {
        let mut names = place.split(['/', '=']).filter(|name| !name.is_empty()).take(2).peekable();
        let plain = |name: &str| name.trim_end_matches(char::is_numeric).to_owned();
        let words =
            self.done.split(|c: char| !c.is_alphanumeric() && !"_-.".contains(c)).map(plain);
        let is_known =
            |name: &str| name.contains('{') || words.clone().any(|word| word == plain(name));
        names.peek().is_none_or(|first| FILLED.contains(first)) || names.all(is_known)
    }
}

/// Returns the placeholder names in a text. `${HOME}`, `{a,b}` and `{ print }` are shell syntax.
pub fn holes(text: &str) -> impl Iterator<Item = &str> {
    text.match_indices('{').filter_map(|(open, _)| {
        let name = text[open + 1..].split_once('}')?.0;
        let is_letter = |c: char| c.is_ascii_lowercase() || c.is_alphabetic() && !c.is_ascii();
        let plain = name.starts_with(is_letter)
            && name
                .chars()
                .all(|c| is_letter(c) || c.is_ascii_digit() || matches!(c, '_' | ':' | '-'));
        (plain && !text[..open].ends_with('$')).then_some(name)
    })
}

/// Finds two steps with the same id, whose texts could not be distinguished.
pub fn twice(lab: &Lab) -> Option<Odd> {
    let ids = || lab.steps.iter().map(|step| &step.id);
    let (_, id) = ids().enumerate().find(|(i, id)| ids().take(*i).any(|other| other == *id))?;
    Some(Odd::new("", id, tr!("lab-duplicate-step", step = id)))
}

/// Checks the rules that involve several files or fields: undefined names, and texts that are
/// missing in every language.
pub fn examine(lab: &Lab) -> Result<(), Odd> {
    if lab.steps.is_empty() {
        return Err(Odd::new("", "steps", tr!("lab-no-steps")));
    }
    enough_distinct_values(lab)?;
    lab.steps.iter().try_for_each(distinct_variants)?;
    for step in lab.steps.iter().flat_map(Step::versions) {
        let (id, needs) = (&step.id, needs(step));
        let bad = |word: &str, what: String| Err(Odd::new(id, word, what));
        if step.checks.is_empty() {
            return bad("checks", tr!("lab-no-checks"));
        }
        if step.lines.is_empty() && step.solution.is_empty() {
            return bad("checks", tr!("lab-no-commands"));
        }
        if step.alternatives.iter().any(Vec::is_empty) {
            return bad("alternatives", tr!("lab-empty-alternative"));
        }
        if let Some(problem) = challenge_problem(step) {
            return bad("challenge", tr!(problem));
        }
        let known: Vec<_> = step.predict.iter().map(|q| q.id.as_str()).collect();
        if let Some(odd) = needs.questions.iter().find(|q| !known.contains(&q.as_str())) {
            let known = known.join(", ");
            return bad(odd, tr!("lab-unknown-question", question = odd, names = known));
        }
        if let Some(q) = step.predict.iter().find(|question| !can_be_chosen(lab, question)) {
            return bad(&q.is, tr!("lab-answer-not-an-option", answer = q.is, question = q.id));
        }
        if let Some(busy) = step.afters().find(|check| !check.only_watches()) {
            let name = busy.kind.name();
            return bad("after", tr!("lab-after-queries", check = name));
        }
        let texts = [(&step.title, "title"), (&step.goal, "goal"), (&step.debrief, "debrief")];
        let none = Text::default();
        let hint = (step.hints.first().unwrap_or(&none), "hints");
        if let Some((_, what)) = texts.into_iter().chain([hint]).find(|(text, _)| text.is_empty()) {
            return bad(&format!("id: {id}"), tr!("lab-step-text-missing", step = id, text = what));
        }
        if let Some(q) = step.predict.iter().find(|q| q.ask.is_empty()) {
            return bad(&q.id, tr!("lab-question-text-missing", question = q.id));
        }
        if let Some(key) = needs.says.iter().find(|key| !step.says.contains_key(*key)) {
            return bad(key, tr!("lab-message-missing", key = key, step = id));
        }
        let mut hints = step.predict.iter().flat_map(|question| &question.hints);
        if let Some(number) = hints.find(|number| !(1..=step.hints.len()).contains(number)) {
            return bad("hints", tr!("lab-unknown-hint", step = id, number = number));
        }
        if step.mistakes.iter().any(|mistake| mistake.restart && mistake.fix.is_some()) {
            return bad("restart", tr!("lab-fix-and-restart"));
        }
        if let Some(verb) = step.allow.iter().find(|verb| !ALLOWABLE.contains(&verb.as_str())) {
            return bad(verb, tr!("lab-unknown-allow", word = verb, names = ALLOWABLE.join(", ")));
        }
    }
    Ok(())
}

/// Verifies that each `distinct` list has a value for every variable that uses it.
fn enough_distinct_values(lab: &Lab) -> Result<(), Odd> {
    for (name, choice) in &lab.vars {
        let Choice::Distinct(list) = choice else { continue };
        let values = list.distinct.iter().collect::<BTreeSet<_>>().len();
        let variables = lab.vars.values().filter(|other| *other == choice).count();
        if values < variables {
            let what = tr!("lab-too-few-values", values = values, variables = variables);
            return Err(Odd::new("", name, what));
        }
    }
    Ok(())
}

fn distinct_variants(step: &Step) -> Result<(), Odd> {
    let mut ids = BTreeSet::new();
    step.variants.iter().find(|variant| !ids.insert(&variant.id)).map_or(Ok(()), |repeated| {
        Err(Odd::new(&step.id, &repeated.id, tr!("lab-duplicate-variant", variant = repeated.id)))
    })
}

/// Returns the id of an error message if a challenge could be passed with Tab, Enter and digits, or
/// if its hints do not come in stages.
fn challenge_problem(step: &Step) -> Option<&'static str> {
    let offers_command = step.lines.iter().any(|line| !line.exercise)
        || step.mistakes.iter().any(|mistake| mistake.fix.is_some());
    let only_asks = step.checks.iter().all(|check| matches!(check.kind, Kind::Predicted(_)));
    let problems = [
        (offers_command, "lab-challenge-offers-command"),
        (only_asks, "lab-challenge-only-asks"),
        (step.hints.len() < 2, "lab-challenge-hints"),
    ];
    problems.into_iter().find(|(applies, _)| step.is_challenge && *applies).map(|(_, id)| id)
}

/// Returns true if the right answer is one of the options for every student.
fn can_be_chosen(lab: &Lab, question: &Question) -> bool {
    if question.is.is_empty() {
        return question.answer.is_some();
    }
    let Options::These(these) = &question.options else { return true };
    (0..16).all(|seed| {
        let vars = vars::pick(&lab.vars, &lab.id, seed);
        let fill = |text: &str| super::text::fill(text, &|name| vars.get(name).cloned());
        let is = fill(&question.is);
        is.contains('{') || these.iter().any(|(choice, _)| fill(choice) == is)
    })
}

fn needs(step: &Step) -> Needs {
    let mut needs = Needs::default();
    let made = step.mistakes.iter().flat_map(|m| &m.make);
    step.checks.iter().chain(&step.ready).for_each(|check| check.needs(&mut needs));
    step.setup.iter().chain(made).chain(&step.solution).for_each(|action| action.needs(&mut needs));
    step.afters().for_each(|check| check.needs(&mut needs));
    for mistake in &step.mistakes {
        mistake.when.needs(&mut needs);
        needs.says.push(mistake.say.clone());
    }
    needs
}

/// Returns the texts that a lab lacks in a language, as paths such as `steps.meet.goal`.
pub fn missing_texts(lab: &Lab, lang: Lang) -> Vec<String> {
    let mut missing = Vec::new();
    let mut need = |text: &Text, path: String| {
        if !text.is_empty() && !text.has(lang) && !missing.contains(&path) {
            missing.push(path);
        }
    };
    need(&lab.title, "title".into());
    need(&lab.about, "about".into());
    need(&lab.asks, "asks".into());
    need(&lab.explain, "explain".into());
    for step in lab.steps.iter().flat_map(Step::versions) {
        let at = |rest: &str| format!("steps.{}.{rest}", step.id);
        need(&step.title, at("title"));
        need(&step.goal, at("goal"));
        need(&step.debrief, at("debrief"));
        step.hints
            .iter()
            .enumerate()
            .for_each(|(i, hint)| need(hint, at(&format!("hints.{}", i + 1))));
        step.says.iter().for_each(|(key, text)| need(text, at(&format!("says.{key}"))));
        for question in step.predict.iter() {
            need(&question.ask, at(&format!("predict.{}.ask", question.id)));
            need(&question.because, at(&format!("predict.{}.because", question.id)));
            need(&question.against, at(&format!("predict.{}.against", question.id)));
            if let Options::These(these) = &question.options {
                these.iter().for_each(|(c, text)| {
                    need(text, at(&format!("predict.{}.options.{c}", question.id)))
                });
            }
        }
    }
    missing
}
