//! What stays of a student's work: which steps are passed, what was answered, how many hints it took.
//!
//! One JSON file a lab in the state directory (`$XDG_STATE_HOME/terrarium/progress`), written whole to a file beside it
//! and renamed over the old one, so that a crash leaves the old or the new and nothing between. A file that cannot be
//! read is set aside under a name of its own, with a notice; it is never overwritten. `student.json` says who the
//! student is and holds the seed that names and values come from. What was passed stands in the [`sealed_log`], with its evidence;
//! what a progress file says of it is for the screen alone.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::check::CheckResult;
use super::check::question::Truths;
use super::sealed_log;
use super::text::Message;
use crate::world::state_folder;

/// The version of the files' form.
const VERSION: u32 = 1;
/// Who the student is.
const STUDENT: &str = "student.json";

/// How far a step is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum State {
    /// Not begun.
    #[default]
    New,
    Begun,
    /// Begun, and the machine shows how.
    BeingShown,
    /// Passed by the student.
    Passed,
    /// Done, but the machine showed how: it gives no points.
    Shown,
}

impl State {
    /// Whether the step need not be done again.
    pub fn is_done(self) -> bool {
        matches!(self, Self::Passed | Self::Shown)
    }

    /// Whether the machine does it, or did: then nobody is asked anything.
    pub fn is_shown(self) -> bool {
        matches!(self, Self::BeingShown | Self::Shown)
    }
}

/// What is known of one step.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct StepRecord {
    /// How far it is.
    pub state: State,
    /// How often it was checked.
    pub attempts: u32,
    /// How many hints were opened.
    pub hints: usize,
    /// Whether the machine showed it before the student did it.
    pub was_shown: bool,
    /// Question → what was answered.
    pub answers: BTreeMap<String, Answered>,
    /// Question → how it came out, with the evidence.
    pub truths: Truths,
    /// The questions that had come out before the step was begun anew: nobody predicts them any more.
    pub known: BTreeSet<String>,
    /// Which of the step's commands were carried out, from 0.
    pub typed: BTreeSet<usize>,
    /// When it began, its setup being done: the number and the wall time of the world's last event then.
    pub begun: Option<(u64, u64)>,
    /// That the world was closed in the middle of the step, and what of it did not come back.
    pub returned: Option<Message>,
    /// Selector (`leader`, `follower:2`) → the machine that it was when the step began.
    pub names: BTreeMap<String, String>,
    /// What the checks found when the step was passed.
    pub found: Vec<CheckResult>,
    /// When it was passed, in seconds since the Unix epoch.
    pub passed_at: Option<u64>,
}

impl StepRecord {
    /// The step begun anew: what one has seen of its solution stays known, and that one could do it without.
    fn anew(&self) -> Self {
        let passed_at = self.passed_at.filter(|_| self.state != State::Shown);
        let was_shown = self.was_shown || (self.state.is_shown() && passed_at.is_none());
        let known = self.known.iter().chain(self.truths.keys()).cloned().collect();
        Self {
            attempts: self.attempts,
            hints: self.hints,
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
    /// The choice that counts now.
    pub choice: String,
    /// What it took the place of since it could be seen, oldest first: the prediction, or an empty text where there was none.
    #[serde(default)]
    pub before: Vec<String>,
}

/// What is known of one lab.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Record {
    /// The version of this form.
    pub version: u32,
    /// The lab's id.
    pub lab: String,
    /// How often the lab was begun anew, from 1.
    pub attempt: u32,
    /// The seed that its names and values come from, from its first step on.
    pub seed: Option<u64>,
    /// The step that the student is at.
    pub at: Option<String>,
    /// Step → what is known.
    pub steps: BTreeMap<String, StepRecord>,
}

/// The progress in one lab, and where it is kept.
#[derive(Debug, Clone)]
pub struct Progress {
    /// What is known.
    pub record: Record,
    /// The student's seed.
    pub seed: u64,
    /// Something that the student should read: a damaged file was set aside, or nothing can be saved.
    pub notice: Option<String>,
    path: PathBuf,
}

/// Who the student is.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Student {
    /// What the student's names, values and faults come from.
    pub seed: u64,
    /// The number in the course; empty for somebody who has joined none.
    pub number: String,
    /// The name, as it stands on the report.
    pub name: String,
}

impl Student {
    /// Name and number, as far as they are known.
    pub fn who(&self) -> String {
        format!("{} {}", self.name, self.number).trim().into()
    }
}

/// The seed of a number in a course, whose key may be written in capitals or not. The marker, who knows it, finds the same one.
pub fn seed_of(key: &str, number: &str) -> u64 {
    super::vars::mix(super::vars::mix(0, &key.to_lowercase()), number)
}

/// Where progress is kept; where there is no home, nowhere.
pub fn folder() -> PathBuf {
    state_folder::folder().unwrap_or_else(|| "/nonexistent".into()).join("progress")
}

/// The file of what the student tells about a lab in own words.
pub fn words_file(lab: &str) -> PathBuf {
    folder().join("words").join(format!("{lab}.md"))
}

/// What the student tells about a lab: all of the file but the comments that ask for it.
pub fn words(lab: &str) -> String {
    let text = std::fs::read_to_string(words_file(lab)).unwrap_or_default();
    let mut pieces = text.split("<!--");
    let first = pieces.next().unwrap_or_default();
    let rest = pieces
        .filter_map(|piece| piece.split_once("-->"))
        .map(|(_, told)| told.trim_start_matches('\n'));
    std::iter::once(first).chain(rest).collect::<String>().trim().into()
}

/// The student: the one in the folder, or somebody new who is kept there.
pub fn student(folder: &Path) -> Student {
    if let Ok(Some(student)) = read(&folder.join(STUDENT)) {
        return student;
    }
    let student = Student { seed: rand::random(), ..Student::default() };
    // A student without a state directory has a new seed each time; the progress's own notice says so.
    let _ = introduce(folder, &student);
    student
}

/// Keeps who the student is. Labs that were begun keep their seed until they are begun anew.
pub fn introduce(folder: &Path, student: &Student) -> io::Result<()> {
    write(&folder.join(STUDENT), student)
}

/// How many steps of a lab the student has passed, without touching the files. Beginning anew takes none of them back.
pub fn peek(folder: &Path, lab: &super::Lab) -> usize {
    let record =
        read::<Record>(&folder.join(format!("{}.json", lab.id))).ok().flatten().unwrap_or_default();
    let passed = |step: &&super::Step| {
        record.steps.get(&step.id).is_some_and(|r| r.passed_at.is_some() && r.state != State::Shown)
    };
    lab.steps.iter().filter(passed).count()
}

impl Progress {
    /// The progress in the lab `lab`, kept in `folder`. Never fails: what is damaged is set aside, and what cannot be
    /// kept is held in memory; the notice says so.
    pub fn open(folder: &Path, lab: &str) -> Self {
        let path = folder.join(format!("{lab}.json"));
        let (record, notice) = match read::<Record>(&path) {
            Ok(Some(record)) if record.version == VERSION => (record, None),
            Ok(None) => (Record::default(), None),
            Ok(Some(record)) => aside(&path, &format!("version {} is not known", record.version)),
            Err(why) => aside(&path, &why.to_string()),
        };
        let seed = record.seed.unwrap_or_else(|| student(folder).seed);
        let attempt = record.attempt.max(1);
        Self {
            record: Record {
                version: VERSION,
                lab: lab.into(),
                attempt,
                seed: Some(seed),
                ..record
            },
            seed,
            notice,
            path,
        }
    }

    /// What is known of a step.
    pub fn step(&self, id: &str) -> StepRecord {
        self.record.steps.get(id).cloned().unwrap_or_default()
    }

    /// Changes what is known of a step, and saves.
    pub fn note(&mut self, id: &str, change: impl FnOnce(&mut StepRecord)) {
        change(self.record.steps.entry(id.into()).or_default());
        self.save();
    }

    /// Notes an answer. What was said before it stays once it can be seen, and a prediction as soon as the student has `acted`.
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

    /// Begins a step anew.
    pub fn reset_step(&mut self, id: &str) {
        self.note(id, |record| *record = record.anew());
    }

    /// Begins the lab anew under the next attempt's number. The old record stays beside the new one. With the values of a course
    /// that was joined since, nothing is done yet.
    pub fn reset(&mut self) {
        let _ = write(
            &self.path.with_extension(format!("attempt-{}.json", self.record.attempt)),
            &self.record,
        );
        let before = self.seed;
        self.seed = self.path.parent().map_or(before, |folder| student(folder).seed);
        let (lab, attempt) = (self.record.lab.clone(), self.record.attempt + 1);
        let steps = self.record.steps.iter().filter(|_| before == self.seed);
        let steps = steps.map(|(id, record)| (id.clone(), record.anew())).collect();
        self.record =
            Record { version: VERSION, lab, attempt, seed: Some(self.seed), at: None, steps };
        self.save();
    }

    /// Writes a passed step into the book.
    pub fn keep(&mut self, page: &impl Serialize) {
        let Some(folder) = self.path.parent() else { return };
        if let Err(why) = sealed_log::append(folder, page) {
            self.notice = Some(format!(
                "the evidence of this step is not saved in {}: {why}",
                folder.display()
            ));
        }
    }

    /// Saves. A failure becomes the notice; the work goes on in memory.
    pub fn save(&mut self) {
        if let Err(why) = write(&self.path, &self.record) {
            self.notice = Some(format!("progress is not saved: {}: {why}", self.path.display()));
        }
    }
}

/// Seconds since the Unix epoch.
pub(super) fn now() -> u64 {
    SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |d| d.as_secs())
}

fn read<T: DeserializeOwned>(path: &Path) -> io::Result<Option<T>> {
    match std::fs::read(path) {
        Ok(bytes) => Ok(Some(serde_json::from_slice(&bytes)?)),
        Err(e) if e.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(e) => Err(e),
    }
}

/// Writes beside the file and renames over it.
fn write(path: &Path, value: &impl Serialize) -> io::Result<()> {
    let folder = path.parent().unwrap_or(Path::new("."));
    std::fs::create_dir_all(folder)?;
    let beside = path.with_extension(format!("{}.new", std::process::id()));
    let mut file = std::fs::File::create(&beside)?;
    file.write_all(&serde_json::to_vec_pretty(value)?)?;
    file.sync_all()?;
    std::fs::rename(&beside, path).inspect_err(|_| drop(std::fs::remove_file(&beside)))
}

/// Moves a file that cannot be read out of the way.
fn aside(path: &Path, why: &str) -> (Record, Option<String>) {
    let name =
        (1..).map(|n| path.with_extension(format!("damaged-{n}.json"))).find(|name| !name.exists());
    let name = name.unwrap_or_else(|| path.with_extension("damaged.json"));
    let notice = match std::fs::rename(path, &name) {
        Ok(()) => {
            format!("the progress file could not be read ({why}); it is kept as {}", name.display())
        }
        Err(e) => format!(
            "the progress file {} can be neither read ({why}) nor moved ({e})",
            path.display()
        ),
    };
    (Record::default(), Some(notice))
}

#[cfg(test)]
mod tests {
    use super::{Progress, State, StepRecord, Student, introduce};
    use crate::lab::Message;
    use crate::lab::check::question::Truth;

    /// What was noted is there after a restart, at the same step, and the seed stays the student's own.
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

    /// A damaged file is set aside with words; it is not lost and not in the way.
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

    /// A reset counts a new attempt and archives the old one. What was passed stays passed, but not with a course's other values.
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
