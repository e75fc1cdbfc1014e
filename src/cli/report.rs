//! `terrarium report`. The submodules implement the commands `submit`, `explain` and `course`.
//!
//! The report is a pure function of the submission ([`crate::report`]). These commands supply the
//! files, the clock and the editor.

mod course;
mod explain;
pub(super) mod failure;
mod output;
mod pdf;
mod submit;
pub(super) mod syllabus;
mod work;

use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;

pub(super) use self::course::CourseArgs;
pub use self::course::course_verb;
pub(super) use self::explain::ExplainArgs;
pub use self::explain::explain;
use self::failure::{Failure, USAGE, warn};
pub(super) use self::submit::SubmitArgs;
pub use self::submit::submit;
use self::syllabus::{Syllabus, io_error};
use self::work::{Settings, Work, progress_folder};
use crate::files::{read_limited, typed};
use crate::i18n::{Message, Texts};
use crate::lab::progress::{self, Student};
use crate::report::course_file::file_stem;
use crate::report::document::{self, Appendix, Paper};
use crate::report::hand_in::{FILE_LIMIT, HandIn};
use crate::report::presentation::CommandChoice;
use crate::report::{docx, html, markdown, one_line};
use crate::tools::output::{say, texts};

/// Write your homework report as HTML and Markdown.
#[derive(Parser)]
#[command(name = "terrarium report")]
pub(super) struct ReportArgs {
    /// A submission to read [default: your own work]
    file: Option<PathBuf>,
    /// The HTML file to write; the other files are named after it.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Also write a PDF, using a Chromium-based browser or LibreOffice.
    #[arg(long)]
    pdf: bool,
    /// Also write a Word file.
    #[arg(long)]
    docx: bool,
    /// Add the full transcript as an appendix.
    #[arg(long)]
    appendix: bool,
    /// Your name, for the report's cover; it is remembered.
    #[arg(long, value_name = "NAME", conflicts_with = "file")]
    name: Option<String>,
    /// List your commands with their numbers instead of writing the report.
    #[arg(long, conflicts_with = "file")]
    commands: bool,
    /// Leave these commands out of the report; this is remembered.
    #[arg(long, value_name = "NUMBER", num_args = 1.., conflicts_with = "file")]
    hide: Vec<String>,
    /// Include these commands in the report; this is remembered.
    #[arg(long, value_name = "NUMBER", num_args = 1.., conflicts_with = "file")]
    show: Vec<String>,
    /// The course file to read the submission with.
    #[arg(long, value_name = "FILE", requires = "file")]
    course: Option<PathBuf>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args = super::parse::<ReportArgs>("terrarium report", args);
    let done = match &args.file {
        Some(file) => of_submission(&args, file, texts()),
        None => of_own_work(&args, texts()),
    };
    let with_code =
        |failure: Failure| if failure.code == USAGE { failure } else { failure.with_code(1) };
    done.map_or_else(|failure| with_code(failure).report("report"), |()| ExitCode::SUCCESS)
}

fn of_submission(args: &ReportArgs, file: &Path, texts: &Texts) -> Result<(), Failure> {
    let bytes = read_limited(file, FILE_LIMIT).map_err(|error| match error.is_not_found() {
        true => Message::new("report-no-file").with("path", file.display()),
        false => error.message(),
    })?;
    let in_file = |why| {
        Message::new("report-unreadable")
            .with("path", file.display())
            .nested("why", Message::new(why))
    };
    let hand_in = HandIn::open(&bytes).map_err(in_file)?;
    let syllabus = match &args.course {
        Some(path) => Syllabus::of_file(path)?,
        None => work::syllabus(&progress::folder())?,
    };
    let name = format!("{}-report.html", file_stem("", &hand_in.cover.student, ""));
    let out = args.out.clone().unwrap_or_else(|| name.into());
    if out.canonicalize().is_ok_and(|out| file.canonicalize().is_ok_and(|file| file == out)) {
        return Err(Failure::new(
            Message::new("report-same-file").with("file", out.display()),
            USAGE,
        ));
    }
    let work = Work::new(hand_in, syllabus);
    let appendix = if args.appendix { Appendix::Complete } else { Appendix::None };
    write(args, &work, appendix, &out, texts)?;
    work.warn_of_unknown_labs();
    Ok(())
}

fn of_own_work(args: &ReportArgs, texts: &Texts) -> Result<(), Failure> {
    let folder = progress_folder()?;
    if let Some(name) = &args.name {
        let student = Student { name: one_line(name.trim()), ..progress::load_student(&folder)? };
        progress::introduce(&folder, &student).map_err(|error| io_error(&folder, error))?;
    }
    let (mut work, _) = Work::own(&folder, texts)?;
    if !(args.hide.is_empty() && args.show.is_empty()) {
        let paper = document::paper(&work.hand_in, &work.course, texts);
        work.hand_in.presentation.commands = choose(args, &paper, &folder)?;
    }
    if args.commands {
        list_commands(&document::paper(&work.hand_in, &work.course, texts));
        return Ok(());
    }
    let appendix = if args.appendix { Appendix::Chosen } else { Appendix::None };
    write(args, &work, appendix, args.out.as_deref().unwrap_or(Path::new("homework.html")), texts)?;
    if work.hand_in.cover.student.name.is_empty() {
        warn(&Message::new("report-nobody"));
    }
    let (written, asked) = work.essays_written();
    if written < asked {
        warn(&Message::new("report-to-write").count("n", written).count("of", asked));
    }
    work.warn_of_unknown_labs();
    if io::stderr().is_terminal() {
        warn(&Message::new("report-hand-in"));
    }
    Ok(())
}

/// Writes the report in every requested format.
fn write(
    args: &ReportArgs,
    work: &Work,
    appendix: Appendix,
    out: &Path,
    texts: &Texts,
) -> Result<(), Failure> {
    let paper = document::paper_with(&work.hand_in, &work.course, appendix, texts);
    let page = html::html(&work.hand_in, &paper, texts);
    output::write_report(out, &page)?;
    output::write_report(&output::sibling(out, "md"), &markdown::markdown(&paper, texts))?;
    if !(args.docx || args.pdf) {
        return Ok(());
    }
    let docx = docx::docx(&paper, texts).map_err(|error| io_error(out, error))?;
    if args.docx {
        let folder = progress::folder();
        let mut settings = Settings::load(&folder)?;
        let path = output::write_copy(out, "docx", &docx, &mut settings.written)?;
        settings.save(&folder)?;
        println!("{}", output::shown(&path));
    }
    if args.pdf {
        output::write_pdf(&output::sibling(out, "pdf"), &pdf::convert(&page, &docx, out)?)?;
    }
    Ok(())
}

fn list_commands(paper: &Paper) {
    let mut text = String::new();
    for step in paper.steps().filter(|step| !step.commands.is_empty()) {
        text += &format!("{} {}\n", step.number, step.title);
        for (index, command) in step.commands.iter().enumerate() {
            let (number, mark) =
                (format!("{}.{}", step.number, index + 1), if command.is_key { 'x' } else { ' ' });
            text += &format!("  [{mark}] {number:<8} {}\n", one_line(&command.typed.line));
        }
    }
    say(&format!("{text}{}\n", Message::new("report-commands-legend")));
}

/// Saves the `--hide` and `--show` options, and returns all of the student's choices.
fn choose(args: &ReportArgs, paper: &Paper, folder: &Path) -> Result<Vec<CommandChoice>, Failure> {
    let mut settings = Settings::load(folder)?;
    let hidden = args.hide.iter().map(|number| (number, false));
    for (numbers, shown) in hidden.chain(args.show.iter().map(|number| (number, true))) {
        for number in typed::identifier(numbers).split(',') {
            let choice = number.rsplit_once('.').and_then(|(step, index)| {
                let step = paper.steps().find(|it| it.number == step)?;
                let line = step
                    .commands
                    .get(index.parse::<usize>().ok()?.checked_sub(1)?)?
                    .typed
                    .line
                    .clone();
                Some(CommandChoice { lab: step.lab.clone(), step: step.id.clone(), line, shown })
            });
            let unknown =
                || Failure::new(Message::new("report-no-command").with("number", number), USAGE);
            let choice = choice.ok_or_else(unknown)?;
            settings.commands.retain(|old| CommandChoice { shown, ..old.clone() } != choice);
            settings.commands.push(choice);
        }
    }
    settings.save(folder)?;
    if !args.hide.is_empty() {
        warn(&Message::new("report-hidden"));
    }
    Ok(settings.commands)
}
