//! Reads the student's own work from the state folder and assembles it into a submission.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use serde::{Deserialize, Serialize};

use super::failure::{Failure, warn};
use super::syllabus::{Syllabus, io_error};
use crate::files::{FileError, stored};
use crate::i18n::{Message, Texts};
use crate::lab::evidence::Page;
use crate::lab::progress::{self, Record};
use crate::lab::{Course, sealed_log};
use crate::report::course_file::{self, CourseFile, CoverDetails};
use crate::report::hand_in::{self, Cover, HandIn};
use crate::report::presentation::{CommandChoice, Presentation};

/// The size limit of the settings file, in bytes.
const SETTINGS_LIMIT: u64 = 4 << 20;

/// Returns the progress folder. Fails inside a world, whose home directory is not kept.
pub(super) fn progress_folder() -> Result<PathBuf, Message> {
    if crate::cli::lab::is_inside() {
        Err(Message::new("report-inside"))
    } else {
        Ok(progress::folder())
    }
}

/// Returns the path of the course file that the student joined with.
pub(super) fn joined_course_file(folder: &Path) -> PathBuf {
    folder.join("report/course.json")
}

pub(super) fn joined_course(folder: &Path) -> Result<Option<CourseFile>, FileError> {
    // JSON escapes can make the stored copy larger than the original.
    stored::read(&joined_course_file(folder), 4 * course_file::LIMIT)
}

/// Returns the labs of the course that the student joined, and reports any lab that cannot be read.
pub(super) fn syllabus(folder: &Path) -> Result<Syllabus, Failure> {
    let syllabus = match joined_course(folder)? {
        Some(file) => Syllabus::of_course(file, &joined_course_file(folder))?,
        None => Syllabus::of_environment()?,
    };
    syllabus.known.broken.iter().for_each(|bad| eprintln!("{bad}"));
    Ok(syllabus)
}

/// The student's settings for the report.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct Settings {
    /// Details that the student gave when joining. They override the details in the course file.
    pub cover: CoverDetails,
    pub commands: Vec<CommandChoice>,
    /// The hashes of the Word and PDF files that were written most recently. A file with a
    /// different hash may have been edited by the student.
    pub written: Vec<String>,
}

impl Settings {
    fn path(folder: &Path) -> PathBuf {
        folder.join("report/settings.json")
    }

    pub fn load(folder: &Path) -> Result<Self, FileError> {
        Ok(stored::read(&Self::path(folder), SETTINGS_LIMIT)?.unwrap_or_default())
    }

    pub fn save(&self, folder: &Path) -> Result<(), FileError> {
        store(&Self::path(folder), self)
    }
}

pub(super) fn store(path: &Path, value: &impl Serialize) -> Result<(), FileError> {
    let folder = path.parent().unwrap_or(Path::new("."));
    let written = std::fs::create_dir_all(folder).and_then(|()| stored::write(path, value));
    written.map_err(|error| io_error(path, error))
}

/// A submission with the labs that its report shows.
pub(super) struct Work {
    pub hand_in: HandIn,
    /// The labs that count toward the grade, and any other labs that the student worked on.
    pub course: Course,
    pub syllabus: Syllabus,
}

impl Work {
    pub fn new(mut hand_in: HandIn, syllabus: Syllabus) -> Self {
        let worked = hand_in.labs_with_work();
        let course = syllabus.select(|lab| syllabus.counts(lab) || worked.contains(lab));
        // Use the lab weights that are stored in the submission, unless the user who runs this
        // command has a course file with its own weights.
        if syllabus.file.is_some() || hand_in.presentation.weights.is_empty() {
            hand_in.presentation.weights.clone_from(&syllabus.weights);
        }
        Self { hand_in, course, syllabus }
    }

    /// Returns the student's submission as it would be now, together with its text.
    pub fn own(folder: &Path, texts: &Texts) -> Result<(Self, String), Failure> {
        let (syllabus, settings) = (syllabus(folder)?, Settings::load(folder)?);
        let student = progress::load_student(folder)?;
        let (made, offset) = now();
        let cover = Cover {
            labs: records(folder, student.seed)?,
            words: essays(folder)?,
            student,
            lang: texts.lang(),
            made,
            offset,
            version: env!("CARGO_PKG_VERSION").into(),
        };
        let course_cover = syllabus.file.as_ref().map(|file| file.cover.clone());
        let presentation = Presentation {
            cover: settings.cover.or(course_cover.unwrap_or_default()),
            weights: syllabus.weights.clone(),
            commands: settings.commands,
            redone: redone(folder)?,
        };
        let text = hand_in::presented_text(&sealed_log::load(folder)?, &cover, &presentation);
        let text = text.map_err(|error| io_error(folder, error))?;
        let hand_in = HandIn::read(&text).map_err(Message::new)?;
        if !hand_in.broken.is_empty() {
            let message = Message::new("report-damaged-log").with("folder", folder.display());
            warn(&message.count("n", hand_in.broken.len() as u64));
        }
        Ok((Self::new(hand_in, syllabus), text))
    }

    /// Returns the number of graded essays that the student has written, and the total number of
    /// graded essays.
    pub fn essays_written(&self) -> (u64, u64) {
        let (written, asked) =
            self.hand_in.explained(&self.syllabus.select(|lab| self.syllabus.counts(lab)));
        (written as u64, asked as u64)
    }

    /// Warns about labs that the student worked on but that are not loaded, because the report will
    /// not include those labs.
    pub fn warn_of_unknown_labs(&self) {
        let mut labs = self.hand_in.labs_with_work();
        labs.retain(|lab| self.course.lab(lab).is_none());
        if !labs.is_empty() {
            warn(
                &Message::new("report-unknown-labs").with("labs", Vec::from_iter(labs).join(", ")),
            );
        }
    }

    /// Warns about labs that were started with a seed other than the student's current one, because
    /// the teacher will see the mismatch when grading.
    pub fn warn_of_other_values(&self) {
        let labs = Vec::from_iter(self.hand_in.with_other_values()).join(", ");
        if !labs.is_empty() {
            warn(&Message::new("course-begun").with("labs", labs));
        }
    }
}

/// Returns the names of the files in a folder, without `extension`. The folder need not exist.
fn stems(folder: &Path, extension: &str) -> Result<BTreeSet<String>, FileError> {
    let entries = match std::fs::read_dir(folder) {
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => return Ok(BTreeSet::new()),
        entries => entries.map_err(|error| io_error(folder, error))?,
    };
    let stem = |entry: std::fs::DirEntry| {
        Some(entry.file_name().to_str()?.strip_suffix(extension)?.to_owned())
    };
    Ok(entries.flatten().filter_map(stem).filter(|stem| !stem.starts_with('.')).collect())
}

/// Reads the progress in every lab that was opened, whether or not the lab is loaded.
fn records(folder: &Path, seed: u64) -> Result<BTreeMap<String, Record>, FileError> {
    let is_lab = |stem: &String| {
        stem != "student" && !stem.contains(".attempt-") && !stem.contains(".damaged")
    };
    let mut records = BTreeMap::new();
    for lab in stems(folder, ".json")?.into_iter().filter(is_lab) {
        if let Some(record) = progress::read_record(folder, &lab)? {
            // Format version 1 used the student's seed for every lab.
            records.insert(lab, Record { seed: record.seed.or(Some(seed)), ..record });
        }
    }
    Ok(records)
}

/// Reads every essay, whether or not its lab is loaded.
fn essays(folder: &Path) -> Result<BTreeMap<String, String>, FileError> {
    let folder = progress::essay_folder(folder);
    let mut essays = BTreeMap::new();
    for lab in stems(&folder, ".md")? {
        let path = folder.join(format!("{lab}.md"));
        let essay = progress::read_essay(&path)?;
        essay.notice(&path).iter().for_each(warn);
        essays.extend((!essay.text.is_empty()).then_some((lab, essay.text)));
    }
    Ok(essays)
}

fn redone(folder: &Path) -> Result<Vec<Page>, FileError> {
    let folder = progress::redo_folder(folder);
    let read =
        |stem: String| stored::read(&folder.join(stem + ".json"), sealed_log::LIMIT).transpose();
    stems(&folder, ".json")?.into_iter().filter_map(read).collect()
}

/// Returns the seconds since the Unix epoch and the local offset from UTC.
fn now() -> (u64, i64) {
    let since =
        std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    let seconds = since.as_secs().try_into().unwrap_or(0);
    // SAFETY: `tm` holds only integers and a nullable pointer, and localtime_r fills in all of it.
    let local = unsafe {
        let mut local = std::mem::zeroed::<libc::tm>();
        libc::localtime_r(&raw const seconds, &raw mut local);
        local
    };
    (since.as_secs(), local.tm_gmtoff)
}
