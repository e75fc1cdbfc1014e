//! `terrarium report`, `submit`, `explain`, `course`: the homework on its way from the labs to whoever marks it.
//!
//! What is written is a function of the hand-in ([`crate::report`]); here are its files, its clock and its editor.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::io::{self, IsTerminal};
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};

use clap::{Parser, Subcommand};
use fluent_bundle::FluentValue;
use nix::sys::stat::{Mode, umask};
use ratatui::text::Line;

use super::fail;
use super::find::find_lab;
use crate::i18n::Texts;
use crate::lab::progress::{self, Progress, State, Student, seed_of};
use crate::lab::{Course, sealed_log};
use crate::report::hand_in::{self, Cover, GENERATOR, HandIn};
use crate::report::{document, html, markdown};
use crate::tools::output::texts;
use crate::tui::shell::UTF_8;
use crate::tui::wrap::wrap;

/// Programs that print a page to a PDF file, all with Chromium's arguments.
const PRINTERS: &[&str] =
    &["chromium", "chromium-browser", "google-chrome", "google-chrome-stable", "microsoft-edge"];

/// Write the report of your homework: one page, and Markdown beside it.
#[derive(Parser)]
#[command(name = "terrarium report")]
pub(super) struct ReportArgs {
    /// A hand-in to read; without one, your own work.
    file: Option<PathBuf>,
    /// The page to write; Markdown and PDF are named after it.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Print it to a PDF file too, with Chromium or a browser like it.
    #[arg(long)]
    pdf: bool,
    /// Your name, as it is to stand on the report; it is remembered.
    #[arg(long, value_name = "NAME", conflicts_with = "file")]
    name: Option<String>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let args = super::parse::<ReportArgs>("terrarium report", args);
    let texts = texts();
    let written = course().and_then(|course| {
        if let Some(name) = &args.name {
            let folder = progress::folder();
            let student = Student { name: name.trim().into(), ..progress::student(&folder) };
            progress::introduce(&folder, &student)
                .map_err(|why| format!("{}: {why}", folder.display()))?;
        }
        let (hand_in, name) = match &args.file {
            Some(file) => {
                let whole = texts.get("report-whole");
                let bytes =
                    std::fs::read(file).map_err(|e| format!("{}: {e}. {whole}", file.display()))?;
                let hand_in = HandIn::open(&bytes)
                    .map_err(|why| format!("{}: {}", file.display(), texts.get(why)))?;
                let name = format!("{}-report.html", hand_in.cover.student.number);
                (hand_in, name)
            }
            None => (own(&course, texts)?.1, "homework.html".into()),
        };
        let out = args.out.unwrap_or_else(|| name.into());
        write_report(&hand_in, &course, texts, &out, None)?;
        if args.pdf {
            print(&out, texts)?;
        }
        if args.file.is_some() {
            return Ok(());
        }
        if hand_in.cover.student.name.is_empty() {
            eprintln!("{}", texts.get("report-nobody"));
        }
        let (written, asked) = hand_in.explained(&course);
        if written < asked {
            eprintln!(
                "{}",
                texts.with("report-to-write", &[("n", written.into()), ("of", asked.into())])
            );
        }
        if io::stderr().is_terminal() {
            eprintln!("{}", texts.get("report-hand-in"));
        }
        Ok(())
    });
    written.map_or_else(|why| fail("report", &why, 1), |()| ExitCode::SUCCESS)
}

/// Put the homework into one file to hand in.
#[derive(Parser)]
#[command(name = "terrarium submit")]
pub(super) struct SubmitArgs {
    /// The file to write.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Do not ask.
    #[arg(long, short)]
    yes: bool,
}

pub fn submit(args: &[OsString]) -> ExitCode {
    let args = super::parse::<SubmitArgs>("terrarium submit", args);
    let texts = texts();
    course()
        .and_then(|course| hand_in(&args, &course, texts))
        .unwrap_or_else(|why| fail("submit", &why, 1))
}

fn hand_in(args: &SubmitArgs, course: &Course, texts: &Texts) -> Result<ExitCode, String> {
    let (text, hand_in) = own(course, texts)?;
    let student = &hand_in.cover.student;
    if student.number.is_empty() {
        return Err(texts.get("submit-nobody"));
    }
    let out = args
        .out
        .clone()
        .unwrap_or_else(|| format!("{}.html", student.number.replace('/', "-")).into());
    let passed = hand_in.pages.iter().filter(|page| page.record.state == State::Passed).count();
    let typed: usize = hand_in
        .pages
        .iter()
        .map(|page| crate::report::story::typed(&page.evidence.events, texts).len())
        .sum();
    let (words, asked) = hand_in.explained(course);
    let blanks = [
        ("who", FluentValue::from(student.who())),
        ("steps", passed.into()),
        ("typed", typed.into()),
        ("words", words.into()),
        ("asked", asked.into()),
        ("file", out.display().to_string().into()),
    ];
    eprintln!("{}", texts.with("submit-holds", &blanks));
    if passed == 0 {
        eprintln!("{}", texts.get("submit-nothing"));
    }
    warn_of_others(&hand_in, texts);
    if !args.yes && io::stdin().is_terminal() && !agreed(&texts.get("submit-ask")) {
        return Ok(ExitCode::from(1));
    }
    write_report(&hand_in, course, texts, &out, Some(&text))?;
    eprintln!("{}", texts.get("submit-written"));
    Ok(ExitCode::SUCCESS)
}

/// Asks, and takes what begins with y or 是 for a yes.
fn agreed(question: &str) -> bool {
    eprint!("{question} ");
    let mut answer = String::new();
    io::stdin().read_line(&mut answer).is_ok()
        && answer.trim_start().to_lowercase().starts_with(['y', '是'])
}

/// The labs; what cannot be read of them is told.
fn course() -> Result<Course, String> {
    let course = Course::of_environment().map_err(|bad| bad.to_string())?;
    course.broken.iter().for_each(|bad| eprintln!("{bad}"));
    Ok(course)
}

/// A lab's world has a home of its own, and forgets it.
fn at_home(texts: &Texts) -> Result<(), String> {
    if super::lab::is_inside() { Err(texts.get("report-inside")) } else { Ok(()) }
}

/// This person's hand-in as it would be now, and its text.
fn own(course: &Course, texts: &Texts) -> Result<(String, HandIn), String> {
    at_home(texts)?;
    let folder = progress::folder();
    let said = |e: io::Error| format!("{}: {e}", folder.display());
    let words = |lab: &str| Some(progress::words(lab)).filter(|words| !words.is_empty());
    let (made, offset) = now();
    let cover = Cover {
        student: progress::student(&folder),
        lang: texts.lang(),
        made,
        offset,
        version: env!("CARGO_PKG_VERSION").into(),
        labs: course
            .labs
            .iter()
            .map(|lab| (lab.id.clone(), Progress::open(&folder, &lab.id).record))
            .collect(),
        words: course
            .labs
            .iter()
            .filter_map(|lab| Some((lab.id.clone(), words(&lab.id)?)))
            .collect::<BTreeMap<_, _>>(),
    };
    let text = hand_in::text(&sealed_log::text(&folder).map_err(said)?, &cover).map_err(said)?;
    let hand_in = HandIn::read(&text).map_err(|why| texts.get(why))?;
    Ok((text, hand_in))
}

/// Seconds since the epoch, and by how many the clock on the wall is ahead of Greenwich.
fn now() -> (u64, i64) {
    let since =
        std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).unwrap_or_default();
    let seconds = since.as_secs().try_into().unwrap_or(0);
    // SAFETY: `tm` is plain numbers and a pointer that may be null; localtime_r writes it whole.
    let local = unsafe {
        let mut local = std::mem::zeroed::<libc::tm>();
        libc::localtime_r(&raw const seconds, &raw mut local);
        local
    };
    (since.as_secs(), local.tm_gmtoff)
}

/// Writes the page, with the hand-in's text if it is to be marked, or else with Markdown beside it.
fn write_report(
    hand_in: &HandIn,
    course: &Course,
    texts: &Texts,
    out: &Path,
    text: Option<&str>,
) -> Result<(), String> {
    umask(Mode::from_bits_truncate(0o077)); // for who prints it, too
    let paper = document::paper(hand_in, course, texts);
    let write = |path: &Path, text: String| {
        let is_ours = |old: Vec<u8>| String::from_utf8_lossy(&old).contains(GENERATOR);
        // A link may lead out of the folder that a world could write to.
        if path.is_symlink()
            || std::fs::read(path).is_ok_and(|old| !old.is_empty() && !is_ours(old))
        {
            return Err(
                texts.with("report-not-ours", &[("file", path.display().to_string().into())])
            );
        }
        let _ = std::fs::remove_file(path); // an older one may be open to others
        std::fs::write(path, text).map_err(|e| format!("{}: {e}", path.display()))?;
        println!("{}", std::path::absolute(path).unwrap_or_else(|_| path.into()).display());
        Ok::<(), String>(())
    };
    let page = html::html(hand_in, &paper, texts);
    match text {
        Some(text) => write(out, hand_in::page_with(&page, text).map_err(|e| e.to_string())?),
        None => {
            write(out, page)?;
            write(&out.with_extension("md"), markdown::markdown(&paper, texts))
        }
    }
}

/// The first of these programs that is on PATH.
fn installed(names: &[&'static str]) -> Option<&'static str> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    names
        .iter()
        .copied()
        .find(|name| std::env::split_paths(&path).any(|folder| folder.join(name).is_file()))
}

/// Prints the page to a PDF file beside it.
fn print(page: &Path, texts: &Texts) -> Result<(), String> {
    let none = || texts.with("report-no-printer", &[("names", PRINTERS.join(", ").into())]);
    let printer = installed(PRINTERS).ok_or_else(none)?;
    eprintln!("{}", texts.with("report-prints", &[("printer", printer.into())]));
    let (page, pdf) = (page.canonicalize().map_err(|e| e.to_string())?, page.with_extension("pdf"));
    let mut command = Command::new(printer);
    command.args(["--headless", "--disable-gpu", "--no-pdf-header-footer"]);
    if nix::unistd::geteuid().is_root() {
        // As root it refuses to start with its own sandbox.
        command.arg("--no-sandbox");
    }
    command
        .arg(format!("--print-to-pdf={}", pdf.display()))
        .arg(format!("file://{}", page.display()));
    let ran = command
        .stdout(Stdio::null())
        .stderr(Stdio::null())
        .status()
        .map_err(|e| format!("{printer}: {e}"))?;
    if !ran.success() || !pdf.is_file() {
        return Err(format!(
            "{printer} ended with {ran} and wrote no PDF; open the page in a browser and print it"
        ));
    }
    println!("{}", pdf.display());
    Ok(())
}

/// Write in your own words what a lab asks you to explain.
#[derive(Parser)]
#[command(name = "terrarium explain")]
pub(super) struct ExplainArgs {
    /// Words of the lab's name or title.
    lab: Vec<String>,
}

pub fn explain(args: &[OsString]) -> ExitCode {
    let args = super::parse::<ExplainArgs>("terrarium explain", args);
    let texts = texts();
    let lang = texts.lang();
    let course = match at_home(texts).and_then(|()| course()) {
        Ok(course) => course,
        Err(why) => return fail("explain", &why, 4),
    };
    if args.lab.is_empty() {
        for (lab, words) in course.labs.iter().map(|lab| (lab, progress::words(&lab.id))) {
            if !(lab.explain.is_empty() && words.is_empty()) {
                println!("{:<30} {:>10}  {}", lab.id, texts.length(&words), lab.title.get(lang));
            }
        }
        return ExitCode::SUCCESS;
    }
    let lab = find_lab(&course, &args.lab.join(" ")).map_err(|why| (why, 2));
    let told = lab.and_then(|lab| {
        edit(&lab.id, lab.explain.get(lang), texts).map_err(|why| (why, 3))?;
        let length = texts.length(&progress::words(&lab.id));
        println!(
            "{}",
            texts.with(
                "explain-saved",
                &[("lab", lab.title.get(lang).into()), ("length", length.into())]
            )
        );
        Ok(())
    });
    told.map_or_else(|(why, code)| fail("explain", &why, code), |()| ExitCode::SUCCESS)
}

/// Opens the student's words in an editor, with what is asked and how to write below them; what is piped in is written instead.
fn edit(lab: &str, asked: &str, texts: &Texts) -> Result<(), String> {
    let file = progress::words_file(lab);
    let said = |e: io::Error| format!("{}: {e}", file.display());
    std::fs::create_dir_all(file.parent().unwrap_or(Path::new("."))).map_err(said)?;
    if !io::stdin().is_terminal() {
        let text = io::read_to_string(io::stdin()).map_err(said)?;
        if text.trim().is_empty() {
            return Err(texts.get("explain-empty"));
        }
        return std::fs::write(&file, text).map_err(said);
    }
    let set = |name| std::env::var(name).ok().filter(|value: &String| !value.trim().is_empty());
    let editor = set("VISUAL").or_else(|| set("EDITOR"));
    let editor = editor
        .unwrap_or_else(|| if installed(&["nano"]).is_some() { "nano -$" } else { "vi" }.into());
    let about = format!("{}\n\n{}", texts.get("explain-how"), asked.trim());
    // Each line is a comment of its own, so that nobody writes inside of one.
    let about = about
        .lines()
        .flat_map(|line| wrap(&Line::from(line), 70))
        .map(|line| format!("<!-- {} -->\n", line.to_string().trim()));
    let text = format!("{}\n\n{}", progress::words(lab), about.collect::<String>());
    std::fs::write(&file, text).map_err(said)?;
    let line = format!("{UTF_8}{editor} \"$1\"");
    let ran = Command::new("sh").args(["-c", &line, "sh"]).arg(&file).status().map_err(said)?;
    ran.success().then_some(()).ok_or_else(|| format!("`{editor}`: {ran}; {}", file.display()))
}

/// Says which labs were done under another number or none, for the marker sees it.
fn warn_of_others(hand_in: &HandIn, texts: &Texts) {
    let labs = Vec::from_iter(hand_in.with_other_values()).join(", ");
    if !labs.is_empty() {
        eprintln!("{}", texts.with("course-begun", &[("labs", labs.into())]));
    }
}

/// Your place in a course.
#[derive(Parser)]
#[command(name = "terrarium course")]
pub(super) struct CourseArgs {
    #[command(subcommand)]
    what: Option<What>,
}

#[derive(Subcommand)]
enum What {
    /// Join a course.
    Join {
        /// The course's key, as your teacher gave it.
        key: String,
        /// Your student number.
        number: String,
        /// Your name, as it shall stand on the report.
        #[arg(long, default_value = "")]
        name: String,
    },
}

pub fn course_verb(args: &[OsString]) -> ExitCode {
    let args = super::parse::<CourseArgs>("terrarium course", args);
    let (folder, texts) = (progress::folder(), texts());
    if let Err(why) = at_home(texts) {
        return fail("course", &why, 3);
    }
    let before = progress::student(&folder);
    if let Some(What::Join { key, number, name }) = args.what {
        let (key, number) = (key.trim(), number.trim().to_owned());
        if !number.contains(|c: char| c.is_ascii_digit()) {
            return fail(
                "course",
                &texts.with("course-no-number", &[("number", number.into())]),
                2,
            );
        }
        let name = if name.is_empty() { before.name } else { name };
        eprintln!("{}", texts.with("course-key", &[("key", key.into())]));
        let student = Student { seed: seed_of(key, &number), number, name };
        if let Err(why) = progress::introduce(&folder, &student) {
            return fail("course", &format!("{}: {why}", folder.display()), 3);
        }
        if let Ok((_, hand_in)) = course().and_then(|course| own(&course, texts)) {
            warn_of_others(&hand_in, texts);
        }
    }
    let student = progress::student(&folder);
    let id = if student.number.is_empty() { "course-none" } else { "course-is" };
    println!("{}", texts.with(id, &[("who", student.who().into())]));
    ExitCode::SUCCESS
}
