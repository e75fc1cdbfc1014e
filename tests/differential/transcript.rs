//! Normalises the transcripts that `driver.sh` prints, and finds the lines that differ.

use std::sync::LazyLock;

use regex::Regex;

/// Patterns for the values that change from run to run, each with its replacement.
const VOLATILE: &[(&str, &str)] = &[
    (" +$", ""),
    ("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", "<uuid>"),
    ("(volume-id|gfid)=0x[0-9a-f]{32}", "$1=<uuid>"),
    // The first two words of a layout are a commit hash and a type. The rest is the hash range.
    ("dht=0x[0-9a-f]{8}", "dht=<commit>"),
    ("gfid2path.[0-9a-f]{16}", "gfid2path.<hash>"),
    ("[0-9]{5} +0 +Y ", "<port> 0 Y "),
    (" Y +[0-9]+$", " Y <pid>"),
    ("(<pid>|<port>|<tcp>|PID: +)[0-9]+", "${1}N"),
    ("[0-9]{4}:[0-9]{2}:[0-9]{2} [0-9:]{8}", "<date>"),
    (" +[0-9]+:[0-9]+:[0-9]+$", " <time>"),
    // LXC names the source line that reports an error.
    ("[.][.]/src/lxc/[^ ]+ [^ ]+ [0-9]+ ", ""),
];

/// Patterns for the lines whose order is arbitrary in GlusterFS: the entries of `heal info`, and
/// the rows for which it waits on several servers at once.
const UNORDERED: &str = "^(/|<gfid:|Self-heal Daemon on | +server[0-9] |server[0-9]:.* locks=)";

/// A command and the lines of its results.
type Step<'a> = (&'a str, Vec<String>);

/// A command whose results differ.
pub struct Difference {
    /// `SCRIPT: COMMAND`, followed by ` [fails]` if the command fails on both sides.
    pub command: String,
    /// The lines that only the real side (`- `) or only the model (`+ `) has.
    pub lines: Vec<String>,
}

fn normalise(line: &str) -> String {
    static PATTERNS: LazyLock<Vec<Regex>> =
        LazyLock::new(|| VOLATILE.iter().map(|(from, _)| Regex::new(from).unwrap()).collect());
    let line = line.strip_prefix("  ").unwrap_or(line).to_owned();
    let rules = PATTERNS.iter().zip(VOLATILE);
    rules.fold(line, |line, (from, (_, to))| from.replace_all(&line, *to).into_owned())
}

/// Splits a transcript into its commands, each with its normalised results.
fn commands(transcript: &str) -> Vec<Step<'_>> {
    let mut commands: Vec<Step> = vec![];
    for line in transcript.lines() {
        match line.strip_prefix("$ ") {
            Some(command) => commands.push((command, vec![])),
            None => commands.last_mut().unwrap().1.push(normalise(line)),
        }
    }
    let unordered = Regex::new(UNORDERED).unwrap();
    for (_, lines) in commands.iter_mut().filter(|(command, _)| command.contains(" volume ")) {
        let runs = lines.chunk_by_mut(|a, b| unordered.is_match(a) && unordered.is_match(b));
        runs.for_each(<[String]>::sort);
    }
    commands
}

/// Returns the lines that are not part of a longest common subsequence.
fn diff(real: &[String], model: &[String]) -> Vec<String> {
    let mut common = vec![vec![0; model.len() + 1]; real.len() + 1];
    for r in (0..real.len()).rev() {
        for m in (0..model.len()).rev() {
            common[r][m] = match real[r] == model[m] {
                true => common[r + 1][m + 1] + 1,
                false => usize::max(common[r + 1][m], common[r][m + 1]),
            };
        }
    }
    let (mut r, mut m, mut lines) = (0, 0, vec![]);
    while r < real.len() || m < model.len() {
        if real.get(r) == model.get(m) {
            (r, m) = (r + 1, m + 1);
        } else if m == model.len() || (r < real.len() && common[r + 1][m] >= common[r][m + 1]) {
            lines.push(format!("- {}", real[r]).trim_end().to_owned());
            r += 1;
        } else {
            lines.push(format!("+ {}", model[m]).trim_end().to_owned());
            m += 1;
        }
    }
    lines
}

pub fn differences(script: &str, real: &str, model: &str) -> Vec<Difference> {
    // Equal time-outs would hide that the script never reached the state that it is about.
    assert!(!real.contains("\n  timed out: "), "{script} timed out on the real side:\n{real}");
    let (real, model) = (commands(real), commands(model));
    assert_eq!(real.len(), model.len(), "{script}: the sides ran different commands");
    let fails = |lines: &[String]| lines.last().is_some_and(|line| line.starts_with('['));
    let compare = |((command, real), (_, model)): (&Step, &Step)| {
        let mark = if fails(real) && fails(model) { " [fails]" } else { "" };
        Difference { command: format!("{script}: {command}{mark}"), lines: diff(real, model) }
    };
    real.iter().zip(&model).map(compare).filter(|found| !found.lines.is_empty()).collect()
}
