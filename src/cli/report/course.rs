//! `terrarium course`: joins a course, and creates and packs course files.

use std::ffi::OsString;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::{Parser, Subcommand};

use super::failure::{CANNOT, Failure, USAGE, warn};
use super::syllabus::{Scratch, Syllabus, io_error, unpack_labs};
use super::work::{Settings, Work, joined_course, joined_course_file, progress_folder, store};
use crate::files::{FileError, typed};
use crate::i18n::{Message, Texts, size};
use crate::lab::Lang;
use crate::lab::progress::{self, tidy_number};
use crate::report::course_file::{self, CourseFile, CoverDetails};
use crate::report::one_line;
use crate::tools::output::{say, texts};

/// Join a course, or create a course file.
#[derive(Parser)]
#[command(name = "terrarium course")]
pub(crate) struct CourseArgs {
    #[command(subcommand)]
    action: Option<Action>,
}

#[derive(Subcommand)]
enum Action {
    /// Join a course.
    Join(Join),
    /// Write a course file for a teacher to edit.
    New {
        /// The file to create, such as course.yaml.
        file: PathBuf,
    },
    /// Check a course file and print it with the teacher's own labs included.
    Pack {
        /// The course file.
        file: PathBuf,
    },
}

#[derive(clap::Args)]
struct Join {
    /// The course file (.yaml) or the course key that your teacher gave you.
    key: String,
    /// Your student number.
    number: String,
    /// Your name, for the report's cover.
    #[arg(long)]
    name: Option<String>,
    /// Your class, for the report's cover.
    #[arg(long)]
    class: Option<String>,
    /// Your teacher, for the report's cover.
    #[arg(long)]
    teacher: Option<String>,
    /// The name of the course, for the report's cover.
    #[arg(long)]
    title: Option<String>,
}

pub fn course_verb(args: &[OsString]) -> ExitCode {
    let args = crate::cli::parse::<CourseArgs>("terrarium course", args);
    let done = match args.action {
        Some(Action::New { file }) => new(&file, texts().lang()),
        Some(Action::Pack { file }) => pack(&file),
        Some(Action::Join(args)) => join(args, texts()).and_then(|()| show()),
        None => show(),
    };
    let with_code =
        |failure: Failure| if failure.code == 1 { failure.with_code(CANNOT) } else { failure };
    done.map_or_else(|failure| with_code(failure).report("course"), |()| ExitCode::SUCCESS)
}

fn show() -> Result<(), Failure> {
    let folder = progress_folder()?;
    let student = progress::load_student(&folder)?;
    let id = if student.number.is_empty() { "course-none" } else { "course-is" };
    say(&format!("{}\n", Message::new(id).with("who", one_line(&student.who()))));
    if let Some(file) = joined_course(&folder)? {
        let labs: Vec<_> = file.labs.iter().map(|lab| &*lab.id).collect();
        say(&format!("{}\n", Message::new("course-labs").with("labs", labs.join(", "))));
    }
    Ok(())
}

fn join(args: Join, texts: &Texts) -> Result<(), Failure> {
    let folder = progress_folder()?;
    let usage = |why| Err(Failure::new(why, USAGE));
    if !tidy_number(&args.number).contains(|c: char| c.is_ascii_digit()) {
        return usage(
            Message::new("course-no-number").with("number", one_line(args.number.trim())),
        );
    }
    let file = match CourseFile::is_file_name(&args.key) {
        true => Syllabus::of_file(Path::new(&args.key))?.file,
        false => None,
    };
    let key = file.as_ref().map_or(args.key.trim(), |file| &file.key);
    if typed::identifier(key).is_empty() {
        return usage(Message::new("course-no-key"));
    }
    // Read everything before writing anything, so that an unreadable file changes nothing.
    let (before, mut settings) = (progress::load_student(&folder)?, Settings::load(&folder)?);
    let old_course = joined_course(&folder)?;
    let mut student = before.joined(key, &args.number);
    let tidy = |text: Option<String>| one_line(text.unwrap_or_default().trim());
    let name = tidy(args.name);
    if !name.is_empty() {
        student.name = name;
    }
    let is_same_course =
        old_course.as_ref().map(|old| typed::identifier(&old.key) == typed::identifier(key));
    if file.is_some() || is_same_course == Some(false) {
        replace_course(&folder, file.as_ref())?;
    }
    let (class, teacher, course) = (tidy(args.class), tidy(args.teacher), tidy(args.title));
    settings.cover =
        CoverDetails { class, teacher, course, ..CoverDetails::default() }.or(settings.cover);
    settings.save(&folder)?;
    progress::introduce(&folder, &student).map_err(|error| io_error(&folder, error))?;
    if file.is_none() {
        warn(&Message::new("course-key").with("key", typed::identifier(key)));
    }
    match Work::own(&folder, texts) {
        Ok((work, _)) => work.warn_of_other_values(),
        Err(failure) => warn(&failure.why),
    }
    Ok(())
}

/// Stores a course file and unpacks its labs for the screen. With `None`, removes both.
fn replace_course(folder: &Path, file: Option<&CourseFile>) -> Result<(), FileError> {
    let (stored, labs) = (joined_course_file(folder), folder.join("course-labs"));
    let scratch = Scratch::new(folder)?;
    let unpacked = scratch.0.join("new");
    match file {
        Some(file) => unpack_labs(file, &unpacked).and_then(|()| store(&stored, file))?,
        None => std::fs::remove_file(&stored).map_err(|error| io_error(&stored, error))?,
    }
    for (from, to) in [(&labs, &scratch.0.join("old")), (&unpacked, &labs)] {
        if from.exists() {
            std::fs::rename(from, to).map_err(|error| io_error(&labs, error))?;
        }
    }
    Ok(())
}

fn new(path: &Path, lang: Lang) -> Result<(), Failure> {
    if !CourseFile::is_file_name(&path.to_string_lossy()) {
        return Err(Failure::new(
            Message::new("course-file-extension").with("path", path.display()),
            USAGE,
        ));
    }
    let template = match lang {
        Lang::En => include_str!("../../../assets/report/course.en.yaml"),
        Lang::ZhCn => include_str!("../../../assets/report/course.zh-CN.yaml"),
    };
    let text =
        template.replace("COURSE-KEY", &format!("course-{:06}", rand::random_range(0..1_000_000)));
    let written =
        std::fs::File::create_new(path).and_then(|mut file| file.write_all(text.as_bytes()));
    written.map_err(|error| io_error(path, error))?;
    say(&format!("{}\n", path.display()));
    Ok(())
}

fn pack(path: &Path) -> Result<(), Failure> {
    let file = Syllabus::of_file(path)?.file;
    let text = serde_yaml::to_string(&file).map_err(|why| Failure::verbatim(why, CANNOT))?;
    if text.len() as u64 > course_file::LIMIT {
        return Err(Message::new("course-file-too-large")
            .with("limit", size(course_file::LIMIT))
            .into());
    }
    say(&text);
    Ok(())
}
