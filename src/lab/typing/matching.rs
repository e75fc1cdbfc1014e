//! Compares what a student typed with the listed commands.
//!
//! These comparisons are lenient heuristics. They only tick the checklist and point out typos, and
//! never decide whether a step is passed.

use std::sync::Arc;

use super::ToType;
use crate::lab::check::Context;
use crate::world::{Command, Event, What};

impl ToType {
    /// Detects a typo by comparing a typed line with this command. The `well` argument says whether
    /// the typed line succeeded.
    ///
    /// Returns the typed words and the expected words in two cases:
    ///
    /// * the line succeeded, and differs only in the names of machines, volumes or files;
    /// * the line failed, and is this command without its last words.
    ///
    /// Returns `None` for larger differences and for commands without a postcondition.
    pub fn slip(&self, typed: &str, well: bool, context: &Context) -> Option<(String, String)> {
        // Naming a different Raft node is not a typo. The step's `mistakes` handle that case.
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
        // Naming a whole server instead of one of its bricks is not a typo either.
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

    /// Returns `None` unless the event records this exact command, either typed or triggered by a
    /// key. Otherwise, returns true if the command had the expected outcome (success or failure)
    /// and ran in the expected directory. The `place` argument gives that directory, if there is
    /// one.
    pub(super) fn ended(
        &self,
        event: &Event,
        place: Option<&str>,
        context: &Context,
    ) -> Option<bool> {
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

    /// Returns true if the event records a command that is equivalent to this listed command.
    ///
    /// If the listed command is read-only, the student may use any program that prints something.
    /// Each significant word of the listed command must then appear in the typed line or in the
    /// path of the working directory. If the listed command is not read-only, the student must have
    /// typed every word of it.
    pub(super) fn is_equivalent(&self, event: &Event, context: &Context) -> bool {
        let What::Typed { line, folder, status, output, .. } = &event.what else { return false };
        let listed = context.at_start(&self.line);
        let listed = listed.split(" | ").next().unwrap_or_default().trim_end_matches("; done");
        let words: Vec<_> = listed.split(' ').filter(|word| !word.starts_with('-')).collect();
        let at = words.iter().rposition(|word| SHOW.contains(word));
        let matters = match at {
            _ if !self.looks => words,
            // The command displays a file, so only the names of the machine and the file are
            // significant.
            Some(at) => [&words[at.saturating_sub(1)..at], &words[words.len() - 1..]].concat(),
            // The directory is what distinguishes `lab hash NAME DIR` from `lab hash NAME`.
            None if listed.starts_with("lab ") => {
                words.into_iter().filter(|word| word.contains('/') || !are_names(&[word])).collect()
            }
            None => words.into_iter().filter(|word| !are_names(&[word])).collect(),
        };
        let parts =
            |text| str::split(text, |c: char| c.is_whitespace() || "/:;,|&()'\"".contains(c));
        // A glob or a shell variable can expand to the expected word.
        let is_part = |typed: &str, part: &str| {
            let begun = typed.split_once(['*', '?', '[', '{', '$']).map(|(begun, _)| begun);
            // gluster accepts abbreviations such as `gluster v stat`.
            let is_short =
                listed.starts_with("gluster ") && !typed.is_empty() && part.starts_with(typed);
            let is_any = |begun: &str| !begun.is_empty() || typed == "*" && at.is_some();
            let is_begun = |begun: &str| {
                self.looks && part.starts_with(begun) && !typed.starts_with('$') && is_any(begun)
            };
            typed == part || is_short || begun.is_some_and(is_begun)
        };
        // If the output contains paths below the expected directory, the command counts as having
        // listed that directory.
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
        // `lab heal n1 n2` is not equivalent to `lab heal`.
        let is_another = || command(line).is_some_and(|typed| Some(typed) != command(listed));
        let may_do = || self.done.is_none() && self.leads_to().is_none() && !is_another();
        (if self.looks { !output.is_empty() } else { may_do() })
            && (*status != 0) == self.fails
            && meant.all(|part| part.is_empty() || is_said(part))
    }
}

/// Programs that display files. The student may use any other program instead of these.
const SHOW: &[&str] = &["ls", "cat", "head", "tail", "getfattr"];

/// Returns true if all the words look like names of machines, volumes or files, as opposed to
/// subcommands or options.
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

/// Returns the canonical form of a `lab` command.
fn command(line: &str) -> Option<String> {
    let words = line.trim().strip_prefix("lab ")?.trim_end_matches(['&', ' ']);
    words.parse::<Command>().ok().map(|command| command.to_string())
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;
    use std::sync::Arc;

    use crate::lab::check::Context;
    use crate::lab::fake_stage::Fake;
    use crate::lab::stage::Stage;
    use crate::lab::typing::{ToType, tick};
    use crate::world::What;

    /// A command that has no effect must not be offered forever. `lab deliver` and `lab drop` are
    /// exceptions, because each run handles another message.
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

    /// Returns true if the read-only command `listed` is ticked after the student types `line` in
    /// `folder` and gets `output`. A leading `!` marks a command that fails.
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

    /// The student may use a different program or working directory, but not a different operation
    /// on the same names.
    #[test]
    fn equivalent_read_only_commands_are_accepted() {
        let all = "for s in server1 server2; do echo $s; lab on $s ls /data/gv0; done";
        for (listed, typed) in [
            ("cat u/a", ("/srv/u", "/usr/bin/less a", "x")),
            ("lab hash a /mnt/gv0", ("/", "lab hash a /mnt/gv0/", "x")),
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
            ("lab hash a /mnt/gv0", ("/", "lab hash a", "a 0x5c2f3612")),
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
