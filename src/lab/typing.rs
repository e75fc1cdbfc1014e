//! What a person types in a step, as data.
//!
//! A step lists its commands under `do`, each with a word in the texts on what it is for. The screen shows them and puts
//! them into the shell; a machine that proves the lab types the same lines. So there is one truth, and what is displayed
//! has been run. The machines in a line are those of when the step began. A line with `after` waits for something to
//! happen first; one with `fails: true` shows how something is refused. What it is the exercise to find out stands under
//! `solve`, and is displayed only to who wants to be shown.
//!
//! People do things in other ways. So a line is done not only when it was typed, but whenever what it brings about is there
//! ([`judge`]).

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, de};

use super::check::{Check, Context};
use super::text::Text;
use crate::world::{Command, Event, What};

/// A command that is to be typed.
#[derive(Debug, Clone, PartialEq)]
pub struct ToType {
    /// The line, with holes.
    pub line: String,
    /// What it is for, and what to wait for before it.
    pub about: Text,
    /// What must have happened before it is its turn.
    pub after: Option<Check>,
    /// What it brings about: it is done when that is so, whatever was typed.
    pub done: Option<Check>,
    /// Whether it only looks, so that nothing that is missing comes of it.
    pub looks: bool,
    /// Whether it ends with an error if all is well.
    pub fails: bool,
    /// Whether to find it out is the exercise.
    pub exercise: bool,
}

impl<'de> Deserialize<'de> for ToType {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(Written)
    }
}

/// A line, or `{type: LINE, after: CHECK, done: CHECK, fails: true}`; one that only looks begins with `look`.
struct Written;

impl<'de> de::Visitor<'de> for Written {
    type Value = ToType;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("a command line, or {type: LINE, after: CHECK, fails: true}")
    }

    fn visit_str<E: de::Error>(self, line: &str) -> Result<ToType, E> {
        let (line, about) = (line.trim().into(), Text::default());
        Ok(ToType {
            line,
            about,
            after: None,
            done: None,
            looks: false,
            fails: false,
            exercise: false,
        })
    }

    fn visit_map<A: de::MapAccess<'de>>(self, mut map: A) -> Result<ToType, A::Error> {
        let (mut line, mut after, mut done, mut looks, mut fails) =
            (None, None, None, false, false);
        while let Some(key) = map.next_key::<String>()? {
            match key.as_str() {
                "type" | "look" => {
                    (line, looks) = (Some(map.next_value::<String>()?), key == "look")
                }
                "after" => after = Some(map.next_value()?),
                "done" => done = Some(map.next_value()?),
                "fails" => fails = map.next_value()?,
                other => {
                    return Err(de::Error::unknown_field(
                        other,
                        &["type", "look", "after", "done", "fails"],
                    ));
                }
            }
        }
        let line = line.ok_or_else(|| de::Error::missing_field("type"))?;
        Ok(ToType { after, done, looks, fails, ..self.visit_str(&line)? })
    }
}

impl ToType {
    /// Whether what it waits for has happened.
    pub fn is_due(&self, context: &Context) -> bool {
        self.after.as_ref().is_none_or(|after| after.evaluate(context).passed)
    }

    /// The folder that it leads to.
    pub fn leads_to(&self) -> Option<&str> {
        self.line.strip_prefix("cd ").map(|dir| dir.trim_end_matches('/'))
    }

    /// The words in which a typed line is another than this one, with those that are meant: other nodes, servers, bricks or names; where it
    /// went wrong, the last were left out. None if it differs in more than that, or if nobody can tell whether its work is there.
    pub fn slip(&self, typed: &str, well: bool, context: &Context) -> Option<(String, String)> {
        // Which node it must be the step knows.
        let are_nodes = |words: [&str; 2]| {
            words.iter().all(|word| context.start.raft.nodes.contains_key(*word))
        };
        let (typed, meant) = (words(typed), words(&context.at_start(&self.line)));
        let is_known = !self.exercise && self.done.is_some();
        if !well {
            let is_cut =
                is_known && (2..meant.len()).contains(&typed.len()) && meant.starts_with(&typed);
            return is_cut.then(|| (typed.join(" "), meant.join(" ")));
        }
        // A whole server is more than its brick; what comes of that the step knows.
        let is_other = |typed: &str, meant: &str| {
            typed != meant
                && !are_nodes([typed, meant])
                && !meant.starts_with(&format!("{typed}:"))
                && !meant.ends_with(&format!("/{typed}"))
        };
        let others = typed.iter().zip(&meant).filter(|(typed, meant)| is_other(typed, meant));
        let (other, one): (Vec<_>, Vec<_>) =
            others.map(|(typed, meant)| (typed.as_str(), meant.as_str())).unzip();
        let are_names = are_names(&other) || are_names(&one);
        let is_one = is_known && typed.len() == meant.len() && are_names && !other.is_empty();
        is_one.then(|| (other.join(" "), one.join(" ")))
    }

    /// Whether this event is the line, typed in the lab's shell or asked for by a key; and if it is, whether it ended as it should,
    /// in the folder `place` if that matters.
    fn ended(&self, event: &Event, place: Option<&str>, context: &Context) -> Option<bool> {
        let line = context.at_start(&self.line);
        let is = |text: Option<String>| text.is_some() && text == command(&line);
        match &event.what {
            What::Typed { line: typed, folder, status, .. } => {
                let same = words(typed) == words(&line) || is(command(typed));
                let there = place.is_none_or(|place| place == folder);
                same.then_some(there && (*status != 0) == self.fails)
            }
            What::Command { text, by, refused: None } if by == "screen" => {
                let refused = |later: &Arc<Event>| {
                    later.cause.as_ref() == Some(&event.id)
                        && matches!(later.what, What::Command { .. })
                };
                is(Some(text.clone())).then(|| !context.events.iter().any(refused))
            }
            _ => None,
        }
    }

    /// Whether the line looks at something that this event has shown, whatever the program and from wherever: something was printed, and
    /// each word that matters was typed, or is part of where one stood. Of what does more, all words were typed, among others.
    fn is_seen(&self, event: &Event, context: &Context) -> bool {
        let What::Typed { line, folder, status, output, .. } = &event.what else { return false };
        let listed = context.at_start(&self.line);
        let listed = listed.split(" | ").next().unwrap_or_default().trim_end_matches("; done");
        let words: Vec<_> = listed.split(' ').filter(|word| !word.starts_with('-')).collect();
        let at = words.iter().rposition(|word| SHOW.contains(word));
        let matters = match at {
            _ if !self.looks => words,
            // The machine and the file.
            Some(at) => [&words[at.saturating_sub(1)..at], &words[words.len() - 1..]].concat(),
            None => words.into_iter().filter(|word| !are_names(&[word])).collect(),
        };
        let parts =
            |text| str::split(text, |c: char| c.is_whitespace() || "/:;,|&()'\"".contains(c));
        // What a shell puts in may be anything.
        let is_part = |typed: &str, part: &str| {
            let begun = typed.split_once(['*', '?', '[', '{', '$']).map(|(begun, _)| begun);
            // `gluster v stat` is a command as well.
            let is_short =
                listed.starts_with("gluster ") && !typed.is_empty() && part.starts_with(typed);
            let is_any = |begun: &str| !begun.is_empty() || typed == "*" && at.is_some();
            let is_begun = |begun: &str| {
                self.looks && part.starts_with(begun) && !typed.starts_with('$') && is_any(begun)
            };
            typed == part || is_short || begun.is_some_and(is_begun)
        };
        // Who is shown what lies in a folder has looked into it, whatever was typed.
        let is_shown = |word: &&str| {
            at.is_some() && word.starts_with('/') && output.contains(&format!("{word}/"))
        };
        let is_said =
            |part: &str| parts(line).chain(parts(folder)).any(|typed| is_part(typed, part));
        let mut meant = matters
            .into_iter()
            .filter(|word| !is_shown(word))
            .flat_map(parts)
            .filter(|part| !part.starts_with('$') && *part != "lxc-attach");
        // `lab heal n1 n2` is not all of `lab heal`.
        let is_another = || command(line).is_some_and(|typed| Some(typed) != command(listed));
        let may_do = || self.done.is_none() && self.leads_to().is_none() && !is_another();
        (if self.looks { !output.is_empty() } else { may_do() })
            && (*status != 0) == self.fails
            && meant.all(|part| part.is_empty() || is_said(part))
    }
}

/// Programs that look at files, in place of which any other will do.
const SHOW: &[&str] = &["ls", "cat", "head", "tail", "getfattr"];

/// Whether these words are names of machines, volumes or files; another verb is another command, and an option can be written in many ways.
fn are_names<S: AsRef<str>>(words: &[S]) -> bool {
    let is_name =
        |word: &str| word.contains(|c: char| c == '/' || c.is_ascii_digit()) && !word.contains('=');
    words.iter().all(|word| is_name(word.as_ref()))
}

fn words(line: &str) -> Vec<String> {
    line.trim_start_matches("sudo ")
        .replace(';', " ")
        .split_whitespace()
        .map(str::to_owned)
        .collect()
}

/// The command of the world that a line asks for, in its own words.
fn command(line: &str) -> Option<String> {
    let words = line.trim().strip_prefix("lab ")?.trim_end_matches(['&', ' ']);
    words.parse::<Command>().ok().map(|command| command.to_string())
}

/// Looks whether what each line brings about is there: what stands beside it as `done`, and of the last that does more than look all that
/// the step asks for (`holds`). What is there is `done`, and so is what led to it; what is there no more is to be done again. In `facts`
/// stays what was seen; none where nobody can tell. What asks the system is looked at only after somebody `acted`.
pub fn judge(
    lines: &[ToType],
    (holds, acted): (bool, bool),
    context: &Context,
    facts: &mut Vec<Option<bool>>,
    done: &mut BTreeSet<usize>,
) {
    let last = lines.iter().rposition(|line| !line.looks);
    let mut led_to = false;
    facts.resize(lines.len(), None);
    for (i, line) in lines.iter().enumerate().rev() {
        let now = match (&line.done, line.leads_to()) {
            (Some(fact), _) if acted || fact.only_watches() => Some(fact.evaluate(context).passed),
            (Some(_), _) => facts[i],
            (None, Some(dir)) => Some(context.world.folder == dir),
            _ => (last == Some(i)).then_some(holds),
        };
        // Who has not looked stands in nobody's way, and may have looked otherwise.
        let now = now.filter(|now| *now || !line.looks);
        // What failed before it was mended does not fail again.
        if now.unwrap_or(led_to && (!line.looks || line.fails)) {
            done.insert(i);
        } else if now.is_some() && (line.done.is_some() || facts[i] == Some(true)) {
            done.remove(&i);
        }
        led_to |= now == Some(true) && line.leads_to().is_none();
        facts[i] = now;
    }
}

/// Adds to `done` which lines were carried out in the events `heard`, each in its turn (`due`): not before what is known to come first,
/// which the same event may have done.
/// Those that went wrong, or brought nothing about, are added to `failed`; what was `offered` to mend a mistake, and went wrong, twice.
pub fn tick(
    lines: &[ToType],
    (due, facts, offered): (&[bool], &[Option<bool>], Option<&str>),
    context: &Context,
    heard: &[Arc<Event>],
    done: &mut BTreeSet<usize>,
    failed: &mut Vec<usize>,
) {
    for event in heard {
        let folder = |i: usize| {
            lines[..i].iter().rev().find_map(ToType::leads_to).filter(|dir| dir.starts_with('/'))
        };
        let ended = |i: usize| lines[i].ended(event, folder(i), context).filter(|_| due[i]);
        // In which folder one stands is told with what is typed.
        let is_known =
            |i: usize| facts.get(i).is_some_and(Option::is_some) && lines[i].leads_to().is_none();
        let open: Vec<usize> = (0..lines.len()).filter(|i| !done.contains(i)).collect();
        let find = |is: &dyn Fn(usize) -> bool| open.iter().copied().find(|i| is(*i));
        let is_seen = |i: usize| due[i] && lines[i].is_seen(event, context);
        let is_well = |i: usize| lines[i].done.is_none() && ended(i) == Some(true) || is_seen(i);
        // To look before there is something to see mends nothing, nor does what brings nothing about: neither is to be offered for ever.
        // But who delivers or drops meets another message each time.
        let is_next = |line: &str| line.starts_with("lab deliver") || line.starts_with("lab drop");
        let in_vain = |one: &ToType| one.looks || one.done.is_some() && !is_next(&one.line);
        let before = done.len();
        for i in open.iter().copied().filter(|i| is_well(*i)) {
            if (0..i).all(|j| done.contains(&j) || !is_known(j)) {
                done.insert(i);
            }
        }
        if done.len() == before {
            let wrong = find(&|i| ended(i) == Some(false));
            failed.extend(wrong.filter(|i| offered == Some(&context.at_start(&lines[*i].line))));
            failed
                .extend(wrong.or_else(|| find(&|i| in_vain(&lines[i]) && ended(i) == Some(true))));
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::sync::Arc;

    use super::{ToType, tick};
    use crate::lab::check::Context;
    use crate::lab::fake_stage::Fake;
    use crate::lab::stage::Stage;
    use crate::world::What;

    /// What brings nothing about is not to be offered for ever; but who delivers brings another message each time.
    #[test]
    fn each_delivery_brings_another_message() {
        for (line, in_vain) in [
            ("lab freeze", vec![0]),
            ("lab deliver --from n1 --to n2", vec![]),
            ("lab drop", vec![]),
        ] {
            let (fake, mut failed) = (Arc::new(Fake::new()), Vec::new());
            let typed =
                format!(r#"{{"typed":{{"line":"{line}","folder":"/","status":0,"output":""}}}}"#);
            fake.tell("shell", &typed);
            let lines =
                [serde_yaml::from_str(&format!("{{type: {line}, done: {{clock: frozen}}}}"))
                    .unwrap()];
            let context = Context { events: fake.events_since(0), ..Context::begin(fake) };
            tick(
                &lines,
                (&[true], &[Some(false)], None),
                &context,
                &context.events,
                &mut BTreeSet::new(),
                &mut failed,
            );
            assert_eq!(failed, in_vain, "{line}");
        }
    }

    /// Whether a line that looks is done after this was typed: folder, line, what it printed. With `!` it fails.
    fn is_seen(listed: &str, (folder, line, output): (&str, &str, &str)) -> bool {
        let fake = Arc::new(Fake::new());
        let (line, status) = line.strip_prefix('!').map_or((line, 0), |line| (line, 1));
        let (line, folder, output) = (line.into(), folder.into(), output.into());
        fake.happen("shell", What::Typed { line, folder, status, output, began: 0 });
        let (listed, fails) =
            listed.strip_prefix('!').map_or((listed, false), |listed| (listed, true));
        let lines = ["cd /srv".into(), format!("{{look: '{listed}', fails: {fails}}}")];
        let lines = lines.map(|line| serde_yaml::from_str::<ToType>(&line).unwrap());
        let context = Context { events: fake.events_since(0), ..Context::begin(fake) };
        let mut done = BTreeSet::new();
        tick(
            &lines,
            (&[true; 2], &[Some(false), None], None),
            &context,
            &context.events,
            &mut done,
            &mut Vec::new(),
        );
        done.contains(&1)
    }

    /// Who has looked has looked, with whatever program and from wherever; who did something else with the same names has not.
    #[test]
    fn who_has_looked_has_looked() {
        let all = "for s in server1 server2; do echo $s; lab on $s ls /data/gv0; done";
        for (listed, typed) in [
            ("cat u/a", ("/srv/u", "/usr/bin/less a", "x")),
            ("!cat /mnt/gv0/a", ("/", "!less /mnt/gv0/a", "Input/output error")),
            ("cat u/a", ("/srv", "tail -n 5 u/*", "x")),
            ("ls b0 b1", ("/srv/b1", "ll", "x")),
            ("ls b0 b1", ("/", "for b in 0 1; do ls /srv/b$b; done", "x")),
            ("ls -A d/b1", ("/srv", "diff -r d/b0 d/b1", "x")),
            (all, ("/", "lab on server2 cat /data/gv0/a", "x")),
            (all, ("server2:/data", "ls gv0 | head", "a")),
            (all, ("/", "lab on server1 find /data", "/data/gv0/a")),
            (
                "gluster volume status gv0 | grep Brick",
                ("/", "gluster v stat", "Status of volume: gv0"),
            ),
            ("lxc-attach -n web -- cat /mnt/a", ("web:/mnt", "less a", "x")),
            ("lxc-attach -n web -- ps", ("web:/", "ps aux", "PID")),
            ("getfattr -n x -e hex /data/a", ("/data", "getfattr -d -m . a", "# file: a")),
            ("lxc-attach -n web -- df -T /mnt", ("/", "lxc-attach web df", "web:/gv0 1 1 /mnt")),
        ] {
            assert!(is_seen(listed, typed), "{typed:?} looks at {listed}");
        }
        for (listed, typed) in [
            ("cat u/a", ("/srv", "rm u/a", "")),
            ("cat u/a", ("/srv", "ls u", "a")),
            ("cat u/a", ("/srv", "!cat u/a x", "x")),
            ("cat u/a", ("/srv/u", "echo $?", "0")),
            ("ls b0 b1", ("/srv", "ls", "b0 b1")),
            (all, ("/", "lab on server2 ls /mnt/gv0", "x")),
            (
                "gluster volume status gv0",
                ("/", "gluster volume start gv0", "volume start: gv0: success"),
            ),
            ("!cat /mnt/gv0/a", ("/", "!cat /mnt/gvo/a", "No such file")),
            ("lab hash a.old /mnt/gv0", ("/", "lab hash a", "a 0x5c2f3612")),
            (
                "gluster volume heal gv0 info",
                ("/", "gluster volume heal gv0", "Launching heal operation"),
            ),
            ("getfattr -n x -e hex /data/a", ("/data", "getfattr -d a", "")),
            ("lxc-attach -n web -- cat /mnt/a", ("/mnt", "cat a", "x")),
        ] {
            assert!(!is_seen(listed, typed), "{typed:?} does not look at {listed}");
        }
    }
}
