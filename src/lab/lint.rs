//! What is wrong with a lab whose files can be read: a step without checks, a text that is missing, and words that stand for nothing,
//! such as `{kee}` where the variable is `key`, `who: boss`, `kill n9` among three nodes.
//!
//! Such words are looked for in the file as it is written, for a hole may stand in any of its strings.

use std::collections::BTreeSet;

use serde_yaml::Value;

use super::check::Needs;
use super::check::question::{Options, Question};
use super::course::{Lab, Step};
use super::selector::{SELECTORS, each_machine, is_selector};
use super::text::{Lang, Text};
use super::vars;
use crate::world::{Command, SERVERS};

/// Keys whose values are machines or their processes.
const MACHINES: &[&str] = &["who", "from", "to", "node", "on", "not", "term", "term_above"];
/// Keys whose values are places, if they begin with a slash.
const PLACES: &[&str] = &["at", "by", "branches", "has", "lacks"];
/// Keys whose values are commands of `lab`, and those whose values are a shell's lines.
const COMMANDS: &[&str] = &["setup", "make", "meanwhile"];
const LINES: &[&str] = &["do", "solve", "type", "look", "shell", "run"];
/// What stands in every world's root and is not empty.
const FILLED: &[&str] = &[
    "bin", "dev", "etc", "home", "lib", "opt", "proc", "root", "run", "sbin", "sys", "tmp", "usr",
    "var",
];

/// A word of a file that must not stand there.
pub struct Odd {
    /// The step in which it stands; empty for any.
    pub step: String,
    pub word: String,
    /// What is wrong with it and what was expected.
    pub what: String,
}

impl Odd {
    pub fn new(step: &str, word: &str, what: impl Into<String>) -> Self {
        Self { step: step.into(), word: word.into(), what: what.into() }
    }
}

/// A string of a file, with its key and the key above that.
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

/// The first hole in a file that stands for nothing. `names` may stand in holes.
pub fn odd_hole(file: &Value, names: &BTreeSet<&str>, nodes: usize) -> Option<Odd> {
    // What a mistake's own condition saw is `{saw:who}`.
    let stands =
        |hole: &str| names.contains(hole.trim_start_matches("saw:")) || is_selector(hole, nodes);
    let leaves = leaves("", "", file);
    let hole = leaves.iter().flat_map(|leaf| holes(leaf.text)).find(|hole| !stands(hole))?;
    let names = names.iter().copied().collect::<Vec<_>>().join(", ");
    let what = format!("`{{{hole}}}` stands for nothing, expected {SELECTORS} or one of: {names}");
    Some(Odd::new("", &format!("{{{hole}}}"), what))
}

/// The first machine, process or place in a `lab.yaml` that the lab does not have.
pub fn odd_name(file: &Value, nodes: usize) -> Option<Odd> {
    let leaves = leaves("", "", file);
    let done = leaves.iter().filter(|leaf| [COMMANDS, LINES].concat().contains(&leaf.key));
    let lab = Has { nodes, done: done.map(|leaf| leaf.text).collect::<Vec<_>>().join("\n") };
    leaves.iter().filter(|leaf| leaf.above != "vars").find_map(|leaf| lab.odd(leaf))
}

/// The commands of `lab` in a shell's line.
fn lab_commands<'a>(key: &str, line: &'a str) -> Vec<&'a str> {
    let parts = line.split(['&', ';', '|', '\n']).filter(|_| LINES.contains(&key));
    parts.filter_map(|part| part.trim().strip_prefix("lab ")).collect()
}

/// What a lab has.
struct Has {
    nodes: usize,
    /// All that is carried out in it, which makes its places and containers.
    done: String,
}

impl Has {
    fn odd(&self, Leaf { above, key, text }: &Leaf<'_>) -> Option<Odd> {
        let word = match *key {
            "not" if *text == "leader" => {
                let what = "the leader is always the leader: `was:leader` is the one of before";
                return Some(Odd::new("", text, what));
            }
            _ if text.starts_with('/') => {
                let is_place = PLACES.contains(key) || (*above, *key) == ("file", "path");
                let what = || format!("nothing that this lab does makes `{text}`");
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
        let machines = if self.nodes > 0 {
            format!("{SELECTORS}, n1 to n{}, ", self.nodes)
        } else {
            String::new()
        };
        let what = format!(
            "this lab has no `{word}`, expected {machines}server1 to server{SERVERS}, or a process"
        );
        Some(Odd::new("", &word, what))
    }

    /// Whether the word is a machine or a process, or may become one.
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

    /// Whether the first two names of a place are there, or stand somewhere in what is done: `mkdir /srv/disk{1,2}`.
    fn makes(&self, place: &str) -> bool {
        let mut names = place.split(['/', '=']).filter(|name| !name.is_empty()).take(2).peekable();
        let plain = |name: &str| name.trim_end_matches(char::is_numeric).to_owned();
        let words =
            self.done.split(|c: char| !c.is_alphanumeric() && !"_-.".contains(c)).map(plain);
        let stands =
            |name: &str| name.contains('{') || words.clone().any(|word| word == plain(name));
        names.peek().is_none_or(|first| FILLED.contains(first)) || names.all(stands)
    }
}

/// The names in the holes of a text. `${HOME}`, `{a,b}` and `{ print }` are the shell's.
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

/// Two steps of one name, which no text can tell apart.
pub fn twice(lab: &Lab) -> Option<Odd> {
    let ids = || lab.steps.iter().map(|step| &step.id);
    let (_, id) = ids().enumerate().find(|(i, id)| ids().take(*i).any(|other| other == *id))?;
    Some(Odd::new("", id, format!("two steps are called `{id}`")))
}

/// What a reader of one file alone cannot see: names that are used but not given, or given twice, and texts that no language has.
pub fn examine(lab: &Lab) -> Result<(), Odd> {
    if lab.steps.is_empty() {
        return Err(Odd::new("", "steps", "a lab needs at least one step"));
    }
    for step in &lab.steps {
        let (id, needs) = (&step.id, needs(step));
        let bad = |word: &str, what: String| Err(Odd::new(id, word, what));
        if step.checks.is_empty() {
            return bad("checks", "a step needs at least one check".into());
        }
        if step.lines.is_empty() {
            return bad("checks", "a step needs `do` or `solve`".into());
        }
        let known: Vec<_> = step.predict.iter().map(|q| q.id.as_str()).collect();
        if let Some(odd) = needs.questions.iter().find(|q| !known.contains(&q.as_str())) {
            let known = known.join(", ");
            return bad(
                odd,
                format!("there is no question `{odd}` in this step, expected one of: {known}"),
            );
        }
        if let Some(q) = step.predict.iter().find(|question| !can_be_chosen(lab, question)) {
            return bad(
                &q.is,
                format!("the answer `{}` of `{}` is none of its options", q.is, q.id),
            );
        }
        if let Some(busy) = step.afters().find(|check| !check.only_watches()) {
            let name = busy.kind.name();
            return bad(
                "after",
                format!(
                    "`after` must look at the world's picture or its events, and `{name}` asks"
                ),
            );
        }
        let texts = [
            (&step.title, "text `title`"),
            (&step.goal, "text `goal`"),
            (&step.debrief, "text `debrief`"),
        ];
        let none = Text::default();
        let hint = (step.hints.first().unwrap_or(&none), "hint");
        if let Some((_, what)) = texts.into_iter().chain([hint]).find(|(text, _)| text.is_empty()) {
            return bad(&format!("id: {id}"), format!("step `{id}` has no {what} in any language"));
        }
        if let Some(q) = step.predict.iter().find(|q| q.ask.is_empty()) {
            return bad(&q.id, format!("question `{}` has no text `ask`", q.id));
        }
        if let Some(key) = needs.says.iter().find(|key| !step.says.contains_key(*key)) {
            return bad(key, format!("no language says `{key}` in the texts of step `{id}`"));
        }
    }
    Ok(())
}

/// Whether the right answer is one of the choices, for whichever student.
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
    step.setup.iter().chain(made).for_each(|action| action.needs(&mut needs));
    step.afters().for_each(|check| check.needs(&mut needs));
    for mistake in &step.mistakes {
        mistake.when.needs(&mut needs);
        needs.says.push(mistake.say.clone());
    }
    needs
}

/// What a lab lacks in a language, as paths of texts: `steps.meet.goal`.
pub fn missing_texts(lab: &Lab, lang: Lang) -> Vec<String> {
    let mut missing = Vec::new();
    let mut need = |text: &Text, path: String| {
        if !text.is_empty() && !text.has(lang) {
            missing.push(path);
        }
    };
    need(&lab.title, "title".into());
    need(&lab.about, "about".into());
    need(&lab.asks, "asks".into());
    need(&lab.explain, "explain".into());
    for step in &lab.steps {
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
