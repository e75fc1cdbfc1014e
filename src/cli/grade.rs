//! `terrarium grade`: marks for a pile of hand-ins.

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::io::{IsTerminal, Read};
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;

use clap::Parser;

use super::fail;
use super::find::find_lab;
use crate::i18n::Texts;
use crate::lab::{Course, Lab};
use crate::report::copied_work::compare;
use crate::report::grade::{Grade, grade, none_joined, unreadable};
use crate::report::grade_formats;
use crate::report::hand_in::is_litter;
use crate::tools::output::texts;

/// A file that is larger is no hand-in, in bytes.
const MOST: u64 = 16 << 20;

/// Mark hand-ins.
#[derive(Parser)]
#[command(name = "terrarium grade")]
pub(super) struct Args {
    /// The course's key.
    #[arg(long, value_name = "KEY")]
    course: String,
    /// A table for a spreadsheet: UTF-8, one row a student, the same headings in every language.
    #[arg(long, group = "form")]
    csv: bool,
    /// Gradescope's results.json, of one hand-in.
    #[arg(long, group = "form")]
    gradescope: bool,
    /// JUnit's XML.
    #[arg(long, group = "form")]
    junit: bool,
    /// Mark this lab alone; may be given for each lab that was set.
    #[arg(long, value_name = "LAB")]
    lab: Vec<String>,
    /// The hand-ins, or a folder of them.
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args = super::parse::<Args>("terrarium grade", args);
    let texts = texts();
    match marks(&args, texts) {
        Ok(marks) => super::say(&marks),
        Err((why, code)) => {
            // A platform shows a result, and no exit status.
            if args.gradescope {
                super::say(&grade_formats::gradescope(&unreadable("", &why), texts));
            }
            return fail("grade", &why, code);
        }
    }
    ExitCode::SUCCESS
}

/// What is written, or why nothing can be marked and the exit status for that.
fn marks(args: &Args, texts: &Texts) -> Result<String, (String, u8)> {
    if let Some(missing) = args.files.iter().find(|file| !file.exists()) {
        return Err((format!("{}: {}", missing.display(), texts.get("grade-missing")), 2));
    }
    let files: BTreeSet<_> = args.files.iter().cloned().flat_map(all_in).collect();
    if args.gradescope && files.len() != 1 {
        return Err((texts.get("grade-one"), 2));
    }
    let mut course = Course::of_environment().map_err(|bad| (bad.to_string(), 4))?;
    // Without one of its labs a course would give other marks.
    if !course.broken.is_empty() {
        return Err((course.broken.join("\n"), 4));
    }
    let set =
        args.lab.iter().map(|said| find_lab(&course, said).cloned()).collect::<Result<Vec<_>, _>>();
    let set = set.map_err(|why| (why, 2))?;
    course.labs.retain(|lab| set.is_empty() || set.contains(lab));
    let mut grades = grade_all(&files, &course, &args.course, texts);
    // With a wrong key nobody's values are their own, and the honest look like who copied.
    if none_joined(&grades) {
        return Err((texts.with("grade-key", &[("key", args.course.as_str().into())]), 2));
    }
    // What nobody handed in anything of was not set; of one alone nobody can tell.
    let is_set = |lab: &Arc<Lab>| grades.iter().any(|grade| grade.has(&lab.id));
    if args.lab.is_empty() && grades.len() > 1 && course.labs.iter().any(is_set) {
        course.labs.retain(is_set);
    }
    compare(&mut grades, &course, &args.course);
    Ok(match &grades[..] {
        _ if args.csv => grade_formats::csv(&grades, &course, texts),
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

/// A file, or those of a folder by name, and of the folders in it: some platforms give each student one.
fn all_in(path: PathBuf) -> Vec<PathBuf> {
    let Ok(folder) = std::fs::read_dir(&path) else { return vec![path] };
    let is_real = |entry: &std::fs::DirEntry| {
        entry.file_type().is_ok_and(|kind| kind.is_file() || kind.is_dir())
            && !is_litter(&entry.file_name().to_string_lossy())
    };
    folder.flatten().filter(is_real).flat_map(|entry| all_in(entry.path())).collect()
}

/// Marks every file; a broken one is a grade that says so.
fn grade_all(files: &BTreeSet<PathBuf>, course: &Course, key: &str, texts: &Texts) -> Vec<Grade> {
    let bar = std::io::stderr().is_terminal() && files.len() > 20;
    let silent = std::panic::take_hook();
    std::panic::set_hook(Box::new(|_| {}));
    let mark = |(nth, file): (usize, &PathBuf)| {
        if bar {
            eprint!("\r{nth} / {} \r", files.len());
        }
        one(file, course, key, texts)
    };
    let grades = files.iter().enumerate().map(mark).collect();
    std::panic::set_hook(silent);
    grades
}

fn one(path: &Path, course: &Course, key: &str, texts: &Texts) -> Grade {
    let file = path.display().to_string();
    let read = || -> std::io::Result<Vec<u8>> {
        let mut bytes = Vec::new();
        std::fs::File::open(path)?.take(MOST).read_to_end(&mut bytes)?;
        Ok(bytes)
    };
    match read() {
        Err(why) => unreadable(&file, &why.to_string()),
        Ok(bytes) => catch_unwind(AssertUnwindSafe(|| grade(&file, &bytes, course, key, texts)))
            .unwrap_or_else(|_| unreadable(&file, &texts.get("unreadable-world"))),
    }
}
