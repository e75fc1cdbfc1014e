//! A student's saved work: which steps are passed, their answers, and the hints they opened.
//!
//! Each lab has one JSON file in `$XDG_STATE_HOME/terrarium/progress`, replaced atomically. These
//! files only drive the screen. Points come from the evidence in the [`sealed_log`].
//!
//! A file that cannot be used is never overwritten. Opening a lab renames a damaged progress file
//! and says so. A file from a newer release stays where it is, and nothing is saved.

mod essay;
mod student;

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use serde::{Deserialize, Serialize};

pub(crate) use self::essay::{ESSAY_LIMIT, essay_folder, read_essay};
pub use self::student::{Student, introduce, seed_of, student};
pub(crate) use self::student::{load_student, possible_seeds, tidy_number};
use super::check::CheckResult;
use super::check::question::Truths;
use super::sealed_log;
use super::text::Message;
use crate::files::{FileError, Problem, stored};
use crate::i18n::Message as Notice;
use crate::world::state_folder;

/// The value of [`Record::version`]. It is 1 in every release; the `format` field of the file is
/// the format version.
const VERSION: u32 = 1;
/// The size limit of a progress file, in bytes.
const LIMIT: u64 = 16 << 20;

/// The state of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Not started.
    #[default]
    New,
    Begun,
    /// Started, and the program is demonstrating the solution.
    BeingShown,
    /// Passed by the student.
    Passed,
    /// Completed by the program's demonstration, which earns no points.
    Shown,
}

impl State {
    /// Returns true if the step does not need to be done again.
    pub fn is_done(self) -> bool {
        matches!(self, Self::Passed | Self::Shown)
    }

    /// Returns true if the program is demonstrating the step or has done so. The step's questions
    /// are not asked in these states.
    pub fn is_shown(self) -> bool {
        matches!(self, Self::BeingShown | Self::Shown)
    }
}

/// The saved state of one step.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct StepRecord {
    /// Whether it is started or passed.
    pub state: State,
    /// How many times it was checked.
    pub attempts: u32,
    /// How many hints were opened.
    pub hints: usize,
    /// The indexes of the opened hints, in order. Older records leave this empty; in them, the
    /// first N hints were opened, where N is the `hints` field.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub opened_hints: Vec<usize>,
    /// Whether the program demonstrated the step before the student passed it.
    pub was_shown: bool,
    /// The student's answers, by question id.
    pub answers: BTreeMap<String, Answered>,
    /// The actual outcomes with their evidence, by question id.
    pub truths: Truths,
    /// The questions whose outcome was visible before the step was restarted. Answers to them no
    /// longer count as predictions.
    pub known: BTreeSet<String>,
    /// The indexes of the step's commands that have been run.
    pub typed: BTreeSet<usize>,
    /// The command that the student ran in place of a listed one, by the listed command's index.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub ran: BTreeMap<usize, String>,
    /// The sequence number and wall time of the world's last event when the step's setup finished.
    pub begun: Option<(u64, u64)>,
    /// If the world was closed during the step, a message that says what could not be restored.
    pub returned: Option<Message>,
    /// The machine that each selector (`leader`, `follower:2`) referred to when the step began.
    pub names: BTreeMap<String, String>,
    /// What the checks found when the step was passed.
    pub found: Vec<CheckResult>,
    /// When it was passed, in seconds since the Unix epoch.
    pub passed_at: Option<u64>,
}

impl StepRecord {
    /// Returns the record for a restart of the step. The new record remembers the hints,
    /// demonstrations and outcomes that the student has seen, and whether the student had passed.
    fn restarted(&self) -> Self {
        let passed_at = self.passed_at.filter(|_| self.state != State::Shown);
        let was_shown = self.was_shown || (self.state.is_shown() && passed_at.is_none());
        let known = self.known.iter().chain(self.truths.keys()).cloned().collect();
        Self {
            attempts: self.attempts,
            hints: self.hints,
            opened_hints: self.opened_hints.clone(),
            was_shown,
            passed_at,
            known,
            ..Self::default()
        }
    }
}

/// An answer to a question.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Answered {
    /// The current choice.
    pub choice: String,
    /// Earlier choices, oldest first, that were replaced after the student acted or saw the
    /// outcome. The first item is the prediction, or an empty string if the student made none.
    #[serde(default)]
    pub before: Vec<String>,
}

/// The saved state of one lab.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// Always 1.
    pub version: u32,
    /// The lab's id.
    pub lab: String,
    /// The number of this attempt, from 1. Restarting the lab increments it.
    pub attempt: u32,
    /// The seed of the lab's names and values, fixed when the lab is first opened.
    pub seed: Option<u64>,
    /// The id of the current step.
    pub at: Option<String>,
    /// The steps, by id.
    pub steps: BTreeMap<String, StepRecord>,
}

/// The progress in one lab, together with the file that stores it.
#[derive(Debug, Clone)]
pub struct Progress {
    /// The saved state.
    pub record: Record,
    /// The student's seed.
    pub seed: u64,
    /// A message for the student: a damaged file was renamed, or progress cannot be saved.
    pub notice: Option<String>,
    /// `None` if an unreadable file prevents saving.
    path: Option<PathBuf>,
}

/// Returns the folder that holds all progress. If there is no home directory, returns a path that
/// does not exist.
pub fn folder() -> PathBuf {
    // Work on real machines is kept apart from work on Terrarium's own engines.
    let name = if super::real_machines::is_selected() { "progress-real" } else { "progress" };
    state_folder::folder().unwrap_or_else(|| "/nonexistent".into()).join(name)
}

/// Returns the path of the student's essay on a lab.
pub fn words_file(lab: &str) -> PathBuf {
    essay_folder(&folder()).join(format!("{lab}.md"))
}

/// Returns the student's essay on a lab, or an empty string if it is missing or unreadable.
pub fn words(lab: &str) -> String {
    read_essay(&words_file(lab)).map(|essay| essay.text).unwrap_or_default()
}

/// Returns the folder, within the progress folder, of the steps that were passed a second time.
pub(crate) fn redo_folder(progress: &Path) -> PathBuf {
    progress.join("redone")
}

fn record_file(folder: &Path, lab: &str) -> PathBuf {
    folder.join(format!("{lab}.json"))
}

/// Reads the progress in a lab without changing any file. Returns `None` if it was never opened.
pub(crate) fn read_record(folder: &Path, lab: &str) -> Result<Option<Record>, FileError> {
    let path = record_file(folder, lab);
    match stored::read::<Record>(&path, LIMIT)? {
        Some(record) if record.version > VERSION => {
            let (found, supported) = (record.version.into(), VERSION.into());
            Err(FileError::new(&path, Problem::Newer { found, supported }))
        }
        record => Ok(record),
    }
}

/// Returns how many steps of a lab the student has passed, including before a restart. Writes
/// nothing.
pub fn peek(folder: &Path, lab: &super::Lab) -> usize {
    let record = read_record(folder, &lab.id).ok().flatten().unwrap_or_default();
    let passed = |step: &&super::Step| {
        record.steps.get(&step.id).is_some_and(|r| r.passed_at.is_some() && r.state != State::Shown)
    };
    lab.steps.iter().filter(passed).count()
}

impl Progress {
    /// Opens the progress in `lab`. Never fails: if a file is unreadable or newer than this
    /// release, the notice says so and the progress is kept in memory only.
    pub fn open(folder: &Path, lab: &str) -> Self {
        Self::load(folder, lab).unwrap_or_else(|error| {
            let record = read_record(folder, lab).ok().flatten().unwrap_or_default();
            let notice = Notice::new("progress-not-saved").nested("why", error.message());
            Self::new(lab, record, student(folder).seed, None, Some(notice))
        })
    }

    /// Opens the progress in `lab`, or returns the error that would prevent saving it. A damaged
    /// progress file is renamed, and the notice says so.
    pub(crate) fn load(folder: &Path, lab: &str) -> Result<Self, FileError> {
        let seed = load_student(folder)?.seed;
        let path = record_file(folder, lab);
        let (record, notice) = match read_record(folder, lab) {
            Ok(record) => (record.unwrap_or_default(), None),
            Err(error @ FileError { problem: Problem::Damaged(_) | Problem::NotText, .. }) => {
                (Record::default(), Some(set_aside(error)?))
            }
            Err(error) => return Err(error),
        };
        Ok(Self::new(lab, record, seed, Some(path), notice))
    }

    fn new(
        lab: &str,
        old: Record,
        seed: u64,
        path: Option<PathBuf>,
        notice: Option<Notice>,
    ) -> Self {
        let (seed, attempt) = (old.seed.unwrap_or(seed), old.attempt.max(1));
        let record = Record { version: VERSION, lab: lab.into(), attempt, seed: Some(seed), ..old };
        Self { record, seed, notice: notice.map(|notice| notice.to_string()), path }
    }

    fn folder(&self) -> Option<&Path> {
        self.path.as_deref()?.parent()
    }

    /// Returns the record of a step.
    pub fn step(&self, id: &str) -> StepRecord {
        self.record.steps.get(id).cloned().unwrap_or_default()
    }

    /// Changes the record of a step, and saves.
    pub fn note(&mut self, id: &str, change: impl FnOnce(&mut StepRecord)) {
        change(self.record.steps.entry(id.into()).or_default());
        self.save();
    }

    /// Records an answer. The previous choice is added to the history if the outcome is already
    /// visible, or if that choice was a prediction and the student has since run a command (`acted`
    /// is true).
    pub fn answer(&mut self, step: &str, question: &str, choice: String, acted: bool) {
        self.note(step, |record| {
            let answered = record.answers.entry(question.into()).or_default();
            if answered.choice != choice {
                let before = std::mem::replace(&mut answered.choice, choice);
                let is_seen =
                    record.truths.contains_key(question) || record.known.contains(question);
                answered.before.extend((is_seen || acted && !before.is_empty()).then_some(before));
            }
        });
    }

    /// Restarts a step.
    pub fn reset_step(&mut self, id: &str) {
        self.note(id, |record| *record = record.restarted());
    }

    /// Restarts the lab as a new attempt and archives the old record. If the student has joined a
    /// course since starting the lab, the lab gets the new seed and no step counts as passed.
    pub fn reset(&mut self) {
        if let Some(path) = &self.path {
            let archive = path.with_extension(format!("attempt-{}.json", self.record.attempt));
            let _ = write(&archive, &self.record);
        }
        let before = self.seed;
        let student = self.folder().and_then(|folder| load_student(folder).ok());
        self.seed = student.map_or(before, |student| student.seed);
        let (lab, attempt) = (self.record.lab.clone(), self.record.attempt + 1);
        let steps = self.record.steps.iter().filter(|_| before == self.seed);
        let steps = steps.map(|(id, record)| (id.clone(), record.restarted())).collect();
        self.record =
            Record { version: VERSION, lab, attempt, seed: Some(self.seed), at: None, steps };
        self.save();
    }

    /// Appends a passed step to the evidence log.
    pub fn keep(&mut self, page: &impl Serialize) {
        let Some(folder) = self.folder() else { return };
        if let Err(why) = sealed_log::append(folder, page) {
            self.evidence_failed(&why);
        }
    }

    /// Saves the record of a step that the student restarted and passed again.
    ///
    /// The report shows the second pass, but the points still come from the first pass. If the
    /// first pass left no evidence, as in format version 1, the second pass becomes the step's
    /// evidence.
    pub fn keep_repeat(&mut self, page: &impl Serialize) {
        let Some(folder) = self.folder() else { return };
        let save = || {
            let title: sealed_log::StepName = serde_json::from_value(serde_json::to_value(page)?)?;
            if !sealed_log::has_step(&sealed_log::text(folder)?, &title) {
                return sealed_log::append(folder, page);
            }
            let name = format!("{}.{}.json", title.lab, title.step).replace('/', "-");
            write(&redo_folder(folder).join(name), page)
        };
        if let Err(why) = save() {
            self.evidence_failed(&why);
        }
    }

    fn evidence_failed(&mut self, why: &io::Error) {
        let notice = Notice::new("progress-evidence-not-saved").with("why", why);
        self.notice = Some(
            notice.with("folder", self.folder().unwrap_or(Path::new("")).display()).to_string(),
        );
    }

    /// Saves the record. After a failure the notice is set and the work continues in memory.
    pub fn save(&mut self) {
        let Some(path) = &self.path else { return };
        if let Err(why) = write(path, &self.record) {
            let why = FileError::new(path, Problem::Io(why)).message();
            self.notice = Some(Notice::new("progress-not-saved").nested("why", why).to_string());
        }
    }
}

/// Returns the seconds since the Unix epoch.
pub(super) fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |d| d.as_secs())
}

fn write(path: &Path, value: &impl Serialize) -> io::Result<()> {
    std::fs::create_dir_all(path.parent().unwrap_or(Path::new(".")))?;
    stored::write(path, value)
}

/// Renames a damaged file and returns a notice for the student. Returns `error` if the file cannot
/// be renamed.
fn set_aside(error: FileError) -> Result<Notice, FileError> {
    let mut names = (1..).map(|n| error.path.with_extension(format!("damaged-{n}.json")));
    match names.find(|name| !name.exists()) {
        Some(name) if std::fs::rename(&error.path, &name).is_ok() => {
            Ok(Notice::new("progress-set-aside").with("path", name.display()))
        }
        _ => Err(error),
    }
}

#[cfg(test)]
mod tests {
    use super::{Progress, State, StepRecord, Student, introduce};
    use crate::lab::Message;
    use crate::lab::check::question::Truth;

    /// Progress, the current step and the seed survive a restart.
    #[test]
    fn progress_survives_a_restart() {
        let folder = tempfile::tempdir().unwrap();
        let mut progress = Progress::open(folder.path(), "lab");
        let seed = progress.seed;
        progress.record.at = Some("two".into());
        progress.note("one", |record| (record.state, record.hints) = (State::Passed, 2));
        progress.answer("two", "who", "n5".into(), false);
        progress.answer("two", "who", "n4".into(), false);
        progress.answer("two", "who", "n1".into(), true);
        let truth = Truth { choice: "n3".into(), evidence: Message::default(), plain: false };
        progress.note("two", |record| drop(record.truths.insert("who".into(), truth)));
        progress.answer("two", "who", "n2".into(), true);
        progress.answer("two", "who", "n3".into(), true);
        let again = Progress::open(folder.path(), "lab");
        assert_eq!(
            (again.record.at.as_deref(), again.step("one").hints, again.seed),
            (Some("two"), 2, seed)
        );
        assert_eq!(again.step("two").answers["who"].before, ["n4", "n1", "n2"]);
        assert_eq!(again.notice, None);
    }

    /// A damaged file is renamed with a notice, so it is neither lost nor in the way.
    #[test]
    fn a_damaged_file_is_set_aside() {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join("lab.json"), "{\"version\":1,\"la").unwrap();
        let mut progress = Progress::open(folder.path(), "lab");
        assert!(
            progress.notice.as_ref().is_some_and(|n| n.contains("lab.damaged-1.json")),
            "{:?}",
            progress.notice
        );
        progress.note("one", |record| record.state = State::Begun);
        assert_eq!(Progress::open(folder.path(), "lab").step("one").state, State::Begun);
        let kept = std::fs::read_to_string(folder.path().join("lab.damaged-1.json")).unwrap();
        assert_eq!(kept, "{\"version\":1,\"la");
    }

    #[test]
    fn newer_or_unreadable_files_are_never_overwritten() {
        for (name, text) in [
            ("lab.json", r#"{"format":4,"steps":[]}"#),
            ("lab.json", r#"{"version":2,"lab":"lab","attempt":1,"steps":{}}"#),
            ("student.json", r#"{"format":4,"seed":1}"#),
            ("student.json", r#"{"seed":1,"name":"Li"#),
            ("book.jsonl", "a b {\"format\":4}\n"),
        ] {
            let folder = tempfile::tempdir().unwrap();
            std::fs::write(folder.path().join(name), text).unwrap();
            let mut progress = Progress::open(folder.path(), "lab");
            progress.note("one", |record| record.state = State::Passed);
            progress.keep(&serde_json::json!({"lab": "lab", "step": "one"}));
            progress.reset();
            let _ = introduce(folder.path(), &Student::default());
            assert!(progress.notice.is_some_and(|notice| notice.contains(name)), "{text}");
            assert_eq!(std::fs::read_to_string(folder.path().join(name)).unwrap(), text);
        }
    }

    #[test]
    fn a_repeat_becomes_evidence_only_if_the_step_has_none() {
        let folder = tempfile::tempdir().unwrap();
        let mut progress = Progress::open(folder.path(), "lab");
        for run in ["first", "second"] {
            progress.keep_repeat(&serde_json::json!({"lab": "lab", "step": "one", "run": run}));
        }
        let log = crate::lab::sealed_log::text(folder.path()).unwrap();
        assert!(log.contains("first") && !log.contains("second"), "{log}");
        let redo = std::fs::read_to_string(folder.path().join("redone/lab.one.json")).unwrap();
        assert!(redo.contains("second"), "{redo}");
    }

    /// A reset archives the old attempt. Passed steps stay passed unless the seed has changed.
    #[test]
    fn a_reset_keeps_the_old_attempt() {
        let folder = tempfile::tempdir().unwrap();
        let mut progress = Progress::open(folder.path(), "lab");
        progress.note("one", |record| (record.state, record.passed_at) = (State::Passed, Some(1)));
        progress.reset();
        let one = progress.step("one");
        assert_eq!((progress.record.attempt, one.state, one.passed_at), (2, State::New, Some(1)));
        assert!(folder.path().join("lab.attempt-1.json").exists());
        introduce(folder.path(), &Student { seed: !progress.seed, ..Student::default() }).unwrap();
        progress.reset();
        assert_eq!((progress.record.attempt, progress.step("one")), (3, StepRecord::default()));
    }
}
