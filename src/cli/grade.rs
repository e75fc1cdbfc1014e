//! `terrarium grade`: grades a class's submissions.

mod inputs;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::IsTerminal;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::{Arc, mpsc};

use clap::Parser;
use parking_lot::Mutex;

use self::inputs::Input;
use super::find::find_lab;
use super::report::failure::{Failure, INVALID_LAB, USAGE, warn};
use super::report::syllabus::Syllabus;
use crate::files::{FileError, Problem, read_limited, write_atomically};
use crate::i18n::{Message, Texts};
use crate::lab::{Course, Lab};
use crate::report::copied_work::{compare, drop_companions};
use crate::report::course_file::CourseFile;
use crate::report::grade::{Grade, grade, none_joined, unreadable};
use crate::report::hand_in::FILE_LIMIT;
use crate::report::points::rounded;
use crate::report::roster::Roster;
use crate::report::{grade_formats, gradebook, overview};
use crate::tools::output::texts;

/// Grade submissions.
#[derive(Parser)]
#[command(name = "terrarium grade")]
pub(super) struct Args {
    /// The course file (.yaml) or the course key.
    #[arg(long, value_name = "FILE|KEY")]
    course: String,
    /// The class list (CSV or Excel); adds a row for each student who submitted nothing.
    #[arg(long, value_name = "FILE", conflicts_with = "gradescope")]
    roster: Option<PathBuf>,
    /// Print CSV in UTF-8, with one row for each student and English headings.
    #[arg(long, group = "form")]
    csv: bool,
    /// Print CSV for Canvas's gradebook import.
    #[arg(long, group = "form")]
    canvas: bool,
    /// Print CSV for Moodle's gradebook import.
    #[arg(long, group = "form")]
    moodle: bool,
    /// Print Gradescope's results.json for one submission.
    #[arg(long, group = "form")]
    gradescope: bool,
    /// Print JUnit XML.
    #[arg(long, group = "form")]
    junit: bool,
    /// Also write an Excel workbook, in which student numbers stay text.
    #[arg(long, value_name = "FILE")]
    xlsx: Option<PathBuf>,
    /// Also write an HTML page of the steps and questions that the class found hardest.
    #[arg(long, value_name = "FILE")]
    overview: Option<PathBuf>,
    /// Replace the --xlsx or --overview file if it exists.
    #[arg(long)]
    force: bool,
    /// Grade only this lab; repeat the option for each lab that was assigned.
    #[arg(long, value_name = "LAB")]
    lab: Vec<String>,
    /// Submissions, folders of them, or zip files downloaded from Moodle or Canvas.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args = super::parse::<Args>("terrarium grade", args);
    let texts = texts();
    match run(&args, texts) {
        Ok(output) => super::say(&output),
        Err(failure) => {
            // Gradescope shows the result and ignores the exit status.
            if args.gradescope {
                let grade = unreadable("", &failure.why.render(texts));
                super::say(&grade_formats::gradescope(&grade, texts));
            }
            return failure.report("grade");
        }
    }
    ExitCode::SUCCESS
}

/// Grades the submissions, writes the requested files and returns the text to print.
fn run(args: &Args, texts: &Texts) -> Result<String, Failure> {
    let usage = |why| Failure::new(why, USAGE);
    if let Some(missing) = args.files.iter().find(|file| !file.exists()) {
        return Err(usage(Message::new("grade-missing").with("path", missing.display())));
    }
    check_outputs(args).map_err(usage)?;
    let syllabus = match CourseFile::is_file_name(&args.course) {
        true => Syllabus::of_file(Path::new(&args.course))?,
        false => Syllabus::of_environment()?,
    };
    // If one of the course's labs could not be loaded, the grades would be different.
    if !syllabus.known.broken.is_empty() {
        return Err(Failure::verbatim(syllabus.known.broken.join("\n"), INVALID_LAB));
    }
    let key = syllabus.file.as_ref().map_or(&args.course, |file| &file.key);
    let roster = args.roster.as_deref().map(Roster::read).transpose().map_err(usage)?;
    roster.iter().flat_map(|roster| &roster.notices).for_each(warn);
    let mut course = chosen_labs(args, &syllabus)?;

    let course_file = syllabus.file.as_ref().map(|_| Path::new(&args.course));
    let others = [args.roster.as_deref(), args.xlsx.as_deref(), course_file].into_iter().flatten();
    let files = inputs::list(&args.files, &others.collect::<Vec<_>>());
    let mut grades = grade_all(&files, &course, key, texts);
    drop_companions(&mut grades);
    if args.gradescope && grades.len() != 1 {
        return Err(usage(Message::new("grade-one")));
    }
    // With a wrong course key, no student's personal values match, so honest work would be flagged.
    if none_joined(&grades) {
        return Err(usage(Message::new("grade-key").with("key", key)));
    }
    // Assume that a lab was not assigned if no student submitted it. This assumption does not hold
    // when only one submission is being graded.
    let was_assigned = |lab: &Arc<Lab>| grades.iter().any(|grade| grade.has(&lab.id));
    let is_unspecified = args.lab.is_empty() && syllabus.file.is_none();
    if is_unspecified && grades.len() > 1 && course.labs.iter().any(was_assigned) {
        course.labs.retain(was_assigned);
    }
    for grade in &mut grades {
        grade.flag_unknown_labs(&syllabus.known);
        grade.weigh(&course, &syllabus.weights);
    }
    compare(&mut grades, &course, key);
    roster.iter().for_each(|roster| roster.complete(&mut grades));
    let weight =
        |lab: &Arc<Lab>| syllabus.weights.get(&lab.id).copied().unwrap_or(lab.points().into());
    let out_of = rounded(course.labs.iter().map(weight).sum());
    grades.iter_mut().for_each(|grade| grade.out_of = out_of);

    write_files(args, &grades, &course, texts)?;
    let assignment = syllabus.file.as_ref().map(|file| &*file.cover.assignment);
    let assignment = assignment.filter(|name| !name.is_empty()).unwrap_or("Terrarium");
    Ok(match &grades[..] {
        _ if args.csv => grade_formats::csv(&grades, &course, texts),
        _ if args.canvas => export(gradebook::canvas(&grades, roster.as_ref(), assignment, out_of)),
        _ if args.moodle => export(gradebook::moodle(&grades, roster.as_ref(), assignment)),
        [grade, ..] if args.gradescope => grade_formats::gradescope(grade, texts),
        _ if args.junit => grade_formats::junit(&grades, texts),
        _ if std::io::stdout().is_terminal() => {
            let columns =
                crossterm::terminal::size().map_or(80, |(columns, _)| columns.max(40).into());
            grade_formats::table(&grades, &course, texts, columns)
        }
        _ => grade_formats::json_lines(&grades),
    })
}

/// Returns the labs named with `--lab`. By default, returns all labs that count toward the grade.
fn chosen_labs(args: &Args, syllabus: &Syllabus) -> Result<Course, Failure> {
    if args.lab.is_empty() {
        return Ok(syllabus.select(|lab| syllabus.counts(lab)));
    }
    // Search the graded labs first, because a word that identifies one of them may also appear in
    // the title of an ungraded lab.
    let counted = syllabus.select(|lab| syllabus.counts(lab));
    let find = |name: &String| {
        let exact = syllabus.known.lab(name).ok_or(());
        let lab = exact
            .or_else(|()| find_lab(&counted, name))
            .or_else(|_| find_lab(&syllabus.known, name));
        lab.map(|lab| lab.id.clone()).map_err(|why| Failure::verbatim(why, USAGE))
    };
    let ids = args.lab.iter().map(find).collect::<Result<Vec<_>, _>>()?;
    Ok(syllabus.select(|lab| ids.iter().any(|id| id == lab)))
}

/// Refuses to replace a file that may hold the teacher's own work.
fn check_outputs(args: &Args) -> Result<(), Message> {
    let is_overview = |path: &&PathBuf| {
        read_limited(path, FILE_LIMIT)
            .is_ok_and(|old| String::from_utf8_lossy(&old).contains(overview::MARK))
    };
    let mut outputs =
        args.xlsx.iter().chain(args.overview.iter().filter(|path| !is_overview(path)));
    match outputs.find(|path| {
        !args.force && path.metadata().is_ok_and(|old| old.len() > 0 || !old.is_file())
    }) {
        Some(path) => Err(Message::new("grade-exists").with("path", path.display())),
        None => Ok(()),
    }
}

fn write_files(
    args: &Args,
    grades: &[Grade],
    course: &Course,
    texts: &Texts,
) -> Result<(), Failure> {
    let write = |path: &Path, bytes: &[u8]| {
        write_atomically(path, bytes).map_err(|error| FileError::new(path, Problem::Io(error)))?;
        warn(&Message::new("grade-written").with("path", path.display()));
        Ok::<(), Failure>(())
    };
    if let Some(path) = &args.xlsx {
        write(
            path,
            &gradebook::xlsx(grades, course, texts).map_err(|why| Failure::verbatim(why, 1))?,
        )?;
    }
    if let Some(path) = &args.overview {
        write(path, overview::overview(grades, course, texts).as_bytes())?;
    }
    Ok(())
}

/// Reports which submissions the export omits, and returns the text of the export.
fn export(export: gradebook::Export<'_>) -> String {
    export.notices.iter().for_each(warn);
    for grade in export.left_out {
        let who = crate::report::one_line(&format!("{} ({})", grade.who(), grade.file));
        warn(&Message::new("grade-left-out").with("who", who.trim()));
    }
    export.csv
}

/// Grades the files in parallel on all cores. An unreadable file gets a grade that marks it as
/// unreadable.
fn grade_all(files: &BTreeSet<PathBuf>, course: &Course, key: &str, texts: &Texts) -> Vec<Grade> {
    let workers = std::thread::available_parallelism().map_or(1, |cores| cores.get().min(8));
    // The channel is bounded, so that only a few files are in memory at a time.
    let (sender, receiver) = mpsc::sync_channel::<Input>(workers);
    let (receiver, grades) = (Mutex::new(receiver), Mutex::new(Vec::new()));
    let shows_progress = std::io::stderr().is_terminal();
    let next = || receiver.lock().recv().ok();
    // Forged evidence can make a check panic. The panic is reported in the grade, not on the
    // terminal.
    let panic_hook = std::panic::take_hook();
    std::panic::set_hook(Box::new(|_| {}));
    std::thread::scope(|scope| {
        for _ in 0..workers {
            scope.spawn(|| {
                while let Some(input) = next() {
                    let grade = grade_one(input, course, key, texts);
                    let mut grades = grades.lock();
                    grades.push(grade);
                    if shows_progress && grades.len() > 20 {
                        eprint!("\r{} \r", grades.len());
                    }
                }
            });
        }
        for file in files {
            inputs::read(file, &mut |input| drop(sender.send(input)));
        }
        drop(sender);
    });
    std::panic::set_hook(panic_hook);
    let mut grades = grades.into_inner();
    grades.sort_by_cached_key(|grade| PathBuf::from(&grade.file));
    grades
}

fn grade_one(Input { name, contents }: Input, course: &Course, key: &str, texts: &Texts) -> Grade {
    match contents {
        Err(why) => unreadable(&name, &why.render(texts)),
        Ok(bytes) => catch_unwind(AssertUnwindSafe(|| grade(&name, &bytes, course, key, texts)))
            .unwrap_or_else(|_| unreadable(&name, &texts.get("unreadable-world"))),
    }
}
