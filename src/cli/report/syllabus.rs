//! Decides which labs are available and which of them count toward the grade.

use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::failure::{Failure, INVALID_LAB, USAGE, warn};
use crate::files::{FileError, Problem};
use crate::i18n::Message;
use crate::lab::{Course, Lab};
use crate::report::course_file::{CourseFile, ORIGINAL_LABS, Weights};

pub(in crate::cli) struct Syllabus {
    /// Every lab that is available.
    pub known: Course,
    /// The labs that count toward the grade, with their weights.
    pub weights: Weights,
    pub file: Option<CourseFile>,
}

impl Syllabus {
    /// Builds the syllabus when there is no course file. If `TERRARIUM_LABS` is set, all of its
    /// labs are graded; otherwise the seven original labs are.
    pub fn of_environment() -> Result<Self, Failure> {
        let is_own = std::env::var_os("TERRARIUM_LABS").is_some()
            || crate::lab::real_machines::is_selected();
        // The grades must not depend on whether the grader has also joined a course as a student.
        let known = match is_own {
            true => Course::of_environment().map_err(|bad| Failure::verbatim(bad, INVALID_LAB))?,
            false => Course::built_in(),
        };
        let counted = known.labs.iter().filter(|lab| is_own || ORIGINAL_LABS.contains(&&*lab.id));
        let weights = counted.map(|lab| (lab.id.clone(), lab.points().into())).collect();
        Ok(Self { known, weights, file: None })
    }

    /// Reads a course file. `TERRARIUM_LABS` is ignored, so the file alone decides the grades.
    pub fn of_file(path: &Path) -> Result<Self, Failure> {
        let (file, notice) = CourseFile::read(path).map_err(|why| Failure::new(why, USAGE))?;
        notice.iter().for_each(warn);
        Self::of_course(file, path)
    }

    /// Loads the labs of a course file that was read from `path`.
    pub fn of_course(file: CourseFile, path: &Path) -> Result<Self, Failure> {
        let invalid = |why, code| {
            let message = Message::new("course-file-invalid").with("path", path.display());
            Failure::new(message.nested("why", why), code)
        };
        file.validate().map_err(|why| invalid(why, USAGE))?;
        let mut known = Course::built_in();
        if file.labs.iter().any(|lab| !lab.files.is_empty()) {
            let scratch = Scratch::new(&std::env::temp_dir())?;
            unpack_labs(&file, &scratch.0)?;
            for id in file.labs.iter().filter(|lab| !lab.files.is_empty()).map(|lab| &lab.id) {
                let lab = Lab::from_folder(&scratch.0.join(id)).map_err(|bad| {
                    let why = bad.to_string().replace(&format!("{}/", scratch.0.display()), "");
                    invalid(Message::new("report-verbatim").with("text", why), INVALID_LAB)
                })?;
                known.labs.retain(|other| other.id != *id);
                known.labs.push(Arc::new(lab));
            }
        }
        let mut weights = Weights::new();
        for listed in &file.labs {
            let Some(lab) = known.lab(&listed.id) else {
                let ids: Vec<_> = known.labs.iter().map(|lab| &*lab.id).collect();
                let why = Message::new("course-file-unknown-lab").with("lab", &listed.id);
                return Err(invalid(why.with("labs", ids.join(", ")), USAGE));
            };
            weights.insert(lab.id.clone(), listed.weight.unwrap_or(lab.points().into()));
        }
        let place = |lab: &Arc<Lab>| file.labs.iter().position(|listed| listed.id == lab.id);
        known.labs.sort_by_key(|lab| place(lab).unwrap_or(usize::MAX));
        Ok(Self { known, weights, file: Some(file) })
    }

    pub fn counts(&self, lab: &str) -> bool {
        self.weights.contains_key(lab)
    }

    /// Returns the known labs whose ids `is_wanted` accepts.
    pub fn select(&self, is_wanted: impl Fn(&str) -> bool) -> Course {
        let mut course = self.known.clone();
        course.labs.retain(|lab| is_wanted(&lab.id));
        course
    }
}

/// Writes each of the teacher's own labs into a subfolder of `folder`.
pub(super) fn unpack_labs(file: &CourseFile, folder: &Path) -> Result<(), FileError> {
    for lab in &file.labs {
        for (name, text) in &lab.files {
            let path = folder.join(&lab.id).join(name);
            let written = std::fs::create_dir_all(folder.join(&lab.id))
                .and_then(|()| std::fs::write(&path, text));
            written.map_err(|error| io_error(&path, error))?;
        }
    }
    Ok(())
}

pub(super) fn io_error(path: &Path, error: io::Error) -> FileError {
    FileError::new(path, Problem::Io(error))
}

/// A private temporary folder that is removed when it is dropped.
pub(super) struct Scratch(pub PathBuf);

impl Scratch {
    pub fn new(parent: &Path) -> Result<Self, FileError> {
        let path = parent.join(format!("terrarium-tmp-{:016x}", rand::random::<u64>()));
        let made = std::fs::DirBuilder::new().mode(0o700).create(&path);
        made.map_err(|error| io_error(parent, error))?;
        Ok(Self(path))
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = std::fs::remove_dir_all(&self.0);
    }
}
