//! Runs the stages in order and stops at the first failure.

use std::ffi::OsString;

use serde::{Deserialize, Serialize};

use super::cluster::Cluster;
use super::dialect::{Dialect, Kind};
use super::faults::{NODES, Profile, Run, Scheduler};
use super::fields::{Field, Mapping};
use super::finding::{Checked, Finding, Severity};
use super::packet::{Packet, Record, Sent, node_index, node_name};
use super::peers::{INCONCLUSIVE, PATIENCE, Peers};
use super::scripts::{SCRIPTS, Script, confirm_verdicts};
use super::shrink::Shrinker;
use super::stage::Stage;
use super::{learn, observe};
use crate::i18n::Message;
use crate::world::Event;

/// How many messages are reported for a failure. The next constant is the number of lines of
/// standard error that are reported for each node.
const SHOWN_MESSAGES: usize = 40;
const SHOWN_STDERR: usize = 12;
/// How many records go into a moment file.
const MOMENT_RECORDS: usize = 4000;

#[derive(Default, Serialize, Deserialize)]
pub(crate) struct Options {
    /// Do not offer the deterministic mode.
    pub wall_clock: bool,
    pub mapping: Mapping,
    /// Run only this stage, after start-up.
    pub stage: Option<Stage>,
    pub seed: u64,
    /// The number of schedules in the last stage, if not the default.
    pub runs: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct StageResult {
    pub stage: Stage,
    /// False if nothing in the stage could be tested.
    pub was_tested: bool,
    /// What the tester found out about the node, other than findings.
    pub facts: Vec<Message>,
    /// Harmless deviations and checks that were skipped.
    pub notes: Vec<Finding>,
    pub failure: Option<Failure>,
    /// The number of inputs that nodes processed.
    pub steps: u64,
    /// The node's dialect as JSON, in the result of the start-up stage.
    pub dialect: serde_json::Value,
    /// The label of the built-in example node, if that node was tested.
    pub example: Option<String>,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Failure {
    pub finding: Finding,
    /// The last messages of the run, and how many there were in all.
    pub messages: Vec<String>,
    pub message_count: usize,
    /// True if a second run produced exactly the same messages.
    pub repeats: bool,
    pub stderr: Vec<String>,
    /// The run as events, for a moment file.
    pub events: Vec<Event>,
}

struct Suite<'a> {
    options: &'a Options,
    cluster: Cluster,
    /// Empty if the node's messages were not understood.
    dialect: Dialect,
    /// The node's election timeout in milliseconds, once measured.
    timeout: Option<u64>,
    /// The cluster size of the current run, and whether n1's peers are scripted.
    size: usize,
    is_scripted: bool,
    repeats: bool,
    result: StageResult,
}

/// Runs the stages, calling `report` after each one.
pub(crate) fn run(command: &[OsString], options: &Options, mut report: impl FnMut(StageResult)) {
    let folder = std::env::temp_dir().join(format!("own-node-{}", std::process::id()));
    let empty = |stage| StageResult {
        stage,
        was_tested: false,
        facts: Vec::new(),
        notes: Vec::new(),
        failure: None,
        steps: 0,
        dialect: serde_json::Value::Null,
        example: None,
    };
    let mut suite = Suite {
        options,
        cluster: Cluster::new(command, folder.clone(), !options.wall_clock),
        dialect: Dialect::default(),
        timeout: None,
        size: NODES,
        is_scripted: false,
        repeats: false,
        result: empty(Stage::Startup),
    };
    let is_selected = |stage: &&Stage| {
        **stage == Stage::Startup || options.stage.is_none_or(|only| only == **stage)
    };
    for &stage in <Stage as clap::ValueEnum>::value_variants().iter().filter(is_selected) {
        let steps = suite.cluster.steps;
        let mut failure = suite.run_stage(stage).err().map(|finding| suite.failure(finding));
        if stage == Stage::Startup {
            failure = failure.filter(|failure| !suite.starts_strictly(failure));
        }
        let (result, has_failed) =
            (std::mem::replace(&mut suite.result, empty(stage)), failure.is_some());
        let dialect = serde_json::json!((stage == Stage::Startup).then_some(&suite.dialect));
        report(StageResult {
            stage,
            failure,
            dialect,
            example: suite.cluster.greeting["example"].as_str().map(Into::into),
            steps: suite.cluster.steps - steps,
            ..result
        });
        if has_failed {
            break;
        }
    }
    suite.cluster.stop();
    let _ = std::fs::remove_dir_all(folder);
}

impl Suite<'_> {
    fn run_stage(&mut self, stage: Stage) -> Checked {
        for script in SCRIPTS.iter().filter(|script| script.stage == stage) {
            if self.dialect.vote.is_some() {
                self.run_script(script)?;
            }
        }
        let none = Profile::default();
        let profile = match stage {
            Stage::Startup => return self.start_up(),
            Stage::Partitions => Profile { partitions: true, ..none },
            Stage::Reordering => Profile { unreliable: true, ..none },
            Stage::Restart if self.has_disk()? => Profile { restarts: true, ..none },
            Stage::Random => {
                Profile { partitions: true, unreliable: true, restarts: self.has_disk()? }
            }
            _ => return Ok(()),
        };
        let runs = match (stage, self.cluster.is_deterministic()) {
            (Stage::Random, true) => self.options.runs.unwrap_or(30),
            (Stage::Random, false) => self.options.runs.unwrap_or(2),
            (_, true) => self.options.runs.map_or(5, |runs| runs.min(5)),
            (_, false) => 1,
        };
        self.result.was_tested = true;
        (0..runs).try_for_each(|run| self.run_faults(profile, self.options.seed.wrapping_add(run)))
    }

    /// Repeats a failed start-up exactly as Maelstrom would do it: without extra fields in `init`,
    /// and with node names that start at n0. Returns true if the node works then.
    fn starts_strictly(&mut self, failure: &Failure) -> bool {
        let may_be_strict = match &*failure.finding.rule {
            "exited" | "no-progress" => true,
            "no-init" => !failure.stderr.is_empty(),
            _ => false,
        };
        if !may_be_strict || self.cluster.is_deterministic() {
            return false;
        }
        let facts = std::mem::replace(&mut self.result.facts, vec![Message::new("own-strict")]);
        (self.cluster.is_strict, self.timeout) = (true, None);
        self.dialect.is_strict = self.start_up().is_ok();
        if !self.dialect.is_strict {
            self.result.facts = facts;
        }
        self.dialect.is_strict
    }

    /// Starts the nodes and, unless they declare the documented format, learns their dialect.
    fn start_up(&mut self) -> Checked {
        self.result.was_tested = true;
        self.cluster.reset(1, NODES, self.options.seed)?;
        let mode =
            if self.cluster.is_deterministic() { "own-deterministic" } else { "own-wall-clock" };
        self.result.facts.push(Message::new(mode));
        if self.cluster.greeting["dialect"] == "standard" {
            self.dialect = learn::standard();
            return Ok(());
        }
        let timeout = self.election_timeout()?;
        let run = Run::start(&mut self.cluster, &self.dialect, self.options.seed)?;
        let mut scheduler = Scheduler::new(run, self.options.seed, timeout);
        scheduler.serve_writes(5, "no-progress")?;
        // A few heartbeats without clients show the commit index of a fully committed log.
        scheduler.idle((2 * timeout).clamp(600, 2500))?;
        let outputs = self.cluster.records.iter().filter_map(|record| match record {
            Record::Output(sent) => Some(sent.clone()),
            _ => None,
        });
        let learned = learn::learn(&outputs.collect::<Vec<Sent>>(), &self.options.mapping);
        let not_understood =
            |part| Finding::new(Severity::NotTested, "not-understood").with("part", part);
        match learned.map_err(not_understood).and_then(|dialect| self.confirmed(dialect)) {
            Ok(dialect) => {
                let shapes = dialect.shapes.iter();
                let kinds = shapes.map(|(name, shape)| format!("{name} = {:?}", shape.kind));
                let understood = Message::new("own-understood")
                    .with("kinds", kinds.collect::<Vec<_>>().join(", "));
                self.result.facts.push(understood.with("first", dialect.index_offset + 1));
                self.dialect = dialect;
            }
            Err(note) => self.result.notes.push(note),
        }
        Ok(())
    }

    /// Tries a learned dialect on a new node. Fails with a note if scripts cannot rely on it.
    fn confirmed(&mut self, dialect: Dialect) -> Checked<Dialect> {
        let unclear = Finding::new(Severity::NotTested, "not-understood").with("part", "success");
        let (cluster, seed) = (&mut self.cluster, self.options.seed);
        cluster.reset(1, NODES, seed).map_err(|_| unclear.clone())?;
        // A new node that describes a log, or starts with a late term, has read files of its own.
        let first = Peers::new(cluster, &dialect).next_campaign(-1).ok().flatten();
        let position = |packet: &Packet| {
            let shape = dialect.shape(packet)?;
            Some([Field::LastLogIndex, Field::LastLogTerm].map(|it| shape.number(&packet.body, it)))
        };
        let empty = dialect.vote.as_ref().and_then(|vote| position(&vote.packet));
        if first.is_some_and(|(request, term)| position(&request.packet) != empty || term >= 50) {
            return Err(Finding::new(Severity::NotTested, "keeps-state"));
        }
        let replies = [Kind::RequestVoteReply, Kind::AppendEntriesReply];
        let mut replies = dialect.shapes.values().filter(|shape| replies.contains(&shape.kind));
        let is_named = replies.all(|shape| {
            let named = [Field::VoteGranted, Field::Success].map(|field| shape.paths.get(&field));
            shape
                .verdict
                .as_ref()
                .is_some_and(|(path, yes)| *yes == true && named.contains(&Some(path)))
        });
        let mut is_confirmed = || {
            cluster.reset(1, NODES, seed).is_ok()
                && confirm_verdicts(&mut Peers::new(cluster, &dialect)).is_ok()
        };
        // The second attempt allows for a timer that expired at an unlucky moment.
        if is_named || is_confirmed() || is_confirmed() { Ok(dialect) } else { Err(unclear) }
    }

    /// Measures how long a node waits before it first contacts a peer.
    fn election_timeout(&mut self) -> Checked<u64> {
        if let Some(timeout) = self.timeout {
            return Ok(timeout);
        }
        self.cluster.reset(1, NODES, self.options.seed)?;
        let is_for_peer = |sent: &Sent| node_index(&sent.packet.dest).is_some_and(|node| node > 0);
        while !self.cluster.outbox.iter().any(is_for_peer) && self.cluster.now < PATIENCE {
            self.cluster.advance(10)?;
        }
        Ok(*self.timeout.insert(self.cluster.now.clamp(150, 4000)))
    }

    /// Returns true if a node stores anything when it starts an election.
    fn has_disk(&mut self) -> Checked<bool> {
        let timeout = self.election_timeout()?;
        let run = Run::start(&mut self.cluster, &self.dialect, self.options.seed)?;
        (self.size, self.is_scripted) = (NODES, false);
        Scheduler::new(run, self.options.seed, timeout).serve_writes(1, "no-progress")?;
        let has_disk = (0..NODES).any(|node| self.cluster.has_disk(node));
        if !has_disk && !self.result.notes.iter().any(|note| note.rule == "no-disk") {
            self.result.notes.push(Finding::new(Severity::NotTested, "no-disk"));
        }
        Ok(has_disk)
    }

    fn play(&mut self, script: &Script) -> Checked {
        (self.size, self.is_scripted) = (script.size, true);
        self.cluster.reset(1, script.size, self.options.seed)?;
        let result = (script.run)(&mut Peers::new(&mut self.cluster, &self.dialect));
        // If the dialect was inferred, the crash may be due to a message that the tester built
        // wrongly. The cluster stages report the crashes that the node's own messages cause.
        if result.as_ref().is_err_and(|it| it.rule == "exited") && !self.dialect.is_declared {
            let stderr = self.cluster.take_stderr().concat();
            let last: String =
                stderr.lines().last().unwrap_or_default().chars().take(200).collect();
            self.cluster.stop();
            let note = Finding::new(Severity::NotTested, "exited-in-script");
            return Err(note.with("script", script.name).with("stderr", last));
        }
        result
    }

    /// Runs a script until it passes or gives the same finding twice. On the wall clock, a single
    /// result can come from a timer that expired at an unlucky moment.
    fn run_script(&mut self, script: &Script) -> Checked {
        let mut earlier: Vec<(Finding, Vec<Record>)> = Vec::new();
        // An attempt that waited for the full time limit did not fail because of an unlucky timer.
        while earlier.len() < if self.cluster.now >= PATIENCE { 2 } else { 4 } {
            let Err(finding) = self.play(script) else {
                self.result.was_tested = true;
                return Ok(());
            };
            let first = earlier.iter().find(|(other, _)| other.rule == finding.rule);
            self.repeats = self.cluster.is_deterministic()
                && first.is_some_and(|(_, records)| *records == self.cluster.records);
            let is_confirmed = first.is_some() && finding.rule != INCONCLUSIVE;
            if finding.severity == Severity::Program || (is_confirmed && finding.is_failure()) {
                return Err(finding);
            }
            if is_confirmed {
                self.result.was_tested |= finding.severity == Severity::Deviation;
                self.result.notes.push(finding);
                return Ok(());
            }
            earlier.push((finding, std::mem::take(&mut self.cluster.records)));
        }
        self.result
            .notes
            .push(Finding::new(Severity::NotTested, INCONCLUSIVE).with("script", script.name));
        Ok(())
    }

    fn run_faults(&mut self, profile: Profile, seed: u64) -> Checked {
        let timeout = self.election_timeout()?;
        (self.size, self.is_scripted, self.repeats) = (NODES, false, false);
        let mut scheduler =
            Scheduler::new(Run::start(&mut self.cluster, &self.dialect, seed)?, seed, timeout);
        let Err(finding) = scheduler.run_faults(profile) else { return Ok(()) };
        let actions = scheduler.run.actions;
        if !finding.is_failure() {
            self.result.notes.push(finding);
            return Ok(());
        }
        if finding.severity != Severity::Safety || !self.cluster.is_deterministic() {
            return Err(finding);
        }
        let recording = self.cluster.records.clone();
        let mut shrinker = Shrinker {
            cluster: &mut self.cluster,
            dialect: &self.dialect,
            seed,
            rule: &finding.rule,
        };
        let shrunk = shrinker.shrink(&actions);
        self.repeats = shrunk.is_some();
        if !self.repeats {
            self.cluster.records = recording;
            self.result.notes.push(Finding::new(Severity::NotTested, "not-deterministic"));
        }
        Err(shrunk.unwrap_or(finding))
    }

    fn failure(&mut self, finding: Finding) -> Failure {
        let line = |sent: &Sent| {
            let summary = observe::summarise(&self.dialect, sent);
            format!("{} > {}  {} {summary}", sent.by, sent.packet.dest, sent.packet.kind())
        };
        let mut messages: Vec<String> = Vec::new();
        for record in &self.cluster.records {
            match record {
                Record::Input(sent) => messages.push(line(sent)),
                Record::Restart(node) => messages.push(format!("{node} restart")),
                // n2 is the only scripted peer that receives requests.
                Record::Output(sent)
                    if sent.packet.dest != "n2" && self.dialect.parse(sent).is_request() => {}
                // Repeated heartbeats are listed once.
                Record::Output(sent) if self.is_scripted => {
                    let line = line(sent);
                    let is_repeated = messages
                        .iter()
                        .rev()
                        .take_while(|other| other.starts_with("n1 >"))
                        .any(|other| *other == line);
                    messages.extend((!is_repeated).then_some(line));
                }
                Record::Output(sent) if sent.packet.is_for_client() => messages.push(line(sent)),
                Record::Output(_) => {}
            }
        }
        if self.is_scripted {
            messages = without_repeated_heartbeats(messages);
        }
        let mut stderr = Vec::new();
        for (node, text) in self.cluster.take_stderr().iter().enumerate() {
            let lines = text.lines().skip(text.lines().count().saturating_sub(SHOWN_STDERR));
            stderr.extend(lines.map(|line| {
                format!("{}: {}", node_name(node), line.chars().take(200).collect::<String>())
            }));
        }
        let records = &self.cluster.records;
        Failure {
            finding,
            message_count: messages.len(),
            messages: messages.split_off(messages.len().saturating_sub(SHOWN_MESSAGES)),
            repeats: self.repeats,
            stderr,
            events: observe::events(
                &self.dialect,
                self.size,
                &records[records.len().saturating_sub(MOMENT_RECORDS)..],
            ),
        }
    }
}

/// Lists a request of n1 and its reply once if the same pair repeats.
fn without_repeated_heartbeats(messages: Vec<String>) -> Vec<String> {
    let mut kept: Vec<String> = Vec::new();
    for message in messages {
        kept.push(message);
        if let [.., first, reply, second, same_reply] = &kept[..]
            && first.starts_with("n1 >")
            && (first, reply) == (second, same_reply)
        {
            kept.truncate(kept.len() - 2);
        }
    }
    kept
}
