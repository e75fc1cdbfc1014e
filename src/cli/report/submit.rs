//! `terrarium submit`: writes the file to hand in, with Word and PDF copies.

use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;

use super::failure::{Failure, warn};
use super::syllabus::io_error;
use super::work::{Settings, Work, progress_folder};
use super::{output, pdf};
use crate::files::{text, typed};
use crate::i18n::{Message, Texts, size};
use crate::lab::progress::State;
use crate::report::course_file::file_stem;
use crate::report::document::{self, Appendix};
use crate::report::hand_in::{self, FILE_LIMIT};
use crate::report::points::Standing;
use crate::report::{docx, html, one_line, story};
use crate::tools::output::texts;

/// Write the file to hand in, with Word and PDF copies.
#[derive(Parser)]
#[command(name = "terrarium submit")]
pub(crate) struct SubmitArgs {
    /// The HTML file to write; the copies are named after it.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Do not ask for confirmation.
    #[arg(long, short)]
    yes: bool,
    /// Add the full transcript as an appendix.
    #[arg(long)]
    appendix: bool,
    /// Do not write a PDF.
    #[arg(long)]
    no_pdf: bool,
}

pub fn submit(args: &[OsString]) -> ExitCode {
    let args = crate::cli::parse::<SubmitArgs>("terrarium submit", args);
    run(&args, texts())
        .map_or_else(|failure| failure.with_code(1).report("submit"), |()| ExitCode::SUCCESS)
}

fn run(args: &SubmitArgs, texts: &Texts) -> Result<(), Failure> {
    let folder = progress_folder()?;
    let (work, text) = Work::own(&folder, texts)?;
    let hand_in = &work.hand_in;
    if hand_in.cover.student.number.is_empty() {
        return Err(Message::new("submit-nobody").into());
    }
    let pattern = work.syllabus.file.as_ref().map_or("", |file| &file.file_name);
    let stem = file_stem(pattern, &hand_in.cover.student, &hand_in.presentation.cover.class);
    let out = args.out.clone().unwrap_or_else(|| format!("{stem}.html").into());
    let appendix = if args.appendix { Appendix::Chosen } else { Appendix::None };
    let paper = document::paper_with(hand_in, &work.course, appendix, texts);

    describe(&work, &out, texts);
    let without_evidence =
        paper.steps().filter(|step| step.standing == Standing::NoEvidence).count();
    if without_evidence > 0 {
        warn(&Message::new("submit-no-evidence").count("n", without_evidence as u64));
    }
    if !args.yes && io::stdin().is_terminal() && !is_confirmed(&texts.get("submit-ask")) {
        return Err(Message::new("submit-cancelled").into());
    }

    let page = html::html(hand_in, &paper, texts);
    let file = hand_in::page_with(&page, &text).map_err(|error| io_error(&out, error))?;
    if file.len() as u64 > FILE_LIMIT {
        return Err(Message::new("submit-too-large").with("limit", size(FILE_LIMIT)).into());
    }
    // Scripts read the submission's path from standard output, so the paths of the copies are
    // printed on standard error.
    output::write_report(&out, &file)?;
    let mut settings = Settings::load(&folder)?;
    let docx = docx::docx(&paper, texts).map_err(|error| io_error(&out, error))?;
    let path = output::write_copy(&out, "docx", &docx, &mut settings.written)?;
    settings.save(&folder)?;
    warn(&Message::new("submit-docx").with("file", output::shown(&path)));
    match (!args.no_pdf).then(|| pdf::convert(&page, &docx, &out)) {
        None => {}
        Some(Err(why)) => warn(&Message::new("submit-no-pdf").nested("why", why)),
        Some(Ok(pdf)) => {
            let path = output::write_copy(&out, "pdf", &pdf, &mut settings.written)?;
            settings.save(&folder)?;
            warn(&Message::new("submit-pdf").with("file", output::shown(&path)));
        }
    }
    warn(&Message::new("submit-written").with("file", out.display()));
    Ok(())
}

/// Prints what the submission will contain.
fn describe(work: &Work, out: &Path, texts: &Texts) {
    let hand_in = &work.hand_in;
    let passed = hand_in.pages.iter().filter(|page| page.record.state == State::Passed).count();
    let pages = hand_in.pages.iter().chain(&hand_in.presentation.redone);
    let typed: usize = pages.map(|page| story::commands(&page.evidence.events, texts).len()).sum();
    let (words, asked) = work.essays_written();
    let summary = Message::new("submit-holds")
        .with("who", one_line(&hand_in.cover.student.who()))
        .with("file", out.display())
        .count("steps", passed as u64)
        .count("typed", typed as u64);
    warn(&summary.count("words", words).count("asked", asked));
    if passed == 0 {
        warn(&Message::new("submit-nothing"));
    }
    work.warn_of_unknown_labs();
    work.warn_of_other_values();
}

/// Asks a yes/no question. Returns true if the answer starts with 是, y or Y. The full-width forms
/// of y and Y are accepted too.
fn is_confirmed(question: &str) -> bool {
    use io::BufRead;
    eprint!("{question} ");
    let mut answer = Vec::new();
    let read = io::stdin().lock().read_until(b'\n', &mut answer);
    let answer = read.ok().and_then(|_| text::decode(&answer));
    answer.is_some_and(|answer| typed::identifier(&answer.text).starts_with(['y', '是']))
}
