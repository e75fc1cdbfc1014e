//! `terrarium explain`: lists and edits the student's essays.

use std::ffi::OsString;
use std::io::{self, IsTerminal, Read};
use std::path::Path;
use std::process::{Command, ExitCode};
use std::sync::Arc;

use clap::Parser;
use ratatui::text::Line;

use super::failure::{CANNOT, Failure, INVALID_LAB, USAGE, warn};
use super::pdf::installed;
use super::syllabus::io_error;
use super::work::{progress_folder, syllabus};
use crate::cli::find::find_lab;
use crate::diagram::wrap::wrap;
use crate::files::{FileError, Problem, text, write_atomically};
use crate::i18n::{Message, Texts};
use crate::lab::progress::{self, ESSAY_LIMIT};
use crate::lab::{Course, Lab, Lang};
use crate::tools::output::{say, texts};
use crate::tui::shell::UTF_8;

/// Answer a lab's essay question in your own words.
#[derive(Parser)]
#[command(name = "terrarium explain")]
pub(crate) struct ExplainArgs {
    /// The lab's name or number, or words from its title.
    lab: Vec<String>,
}

pub fn explain(args: &[OsString]) -> ExitCode {
    let args = crate::cli::parse::<ExplainArgs>("terrarium explain", args);
    run(&args.lab.join(" "), texts())
        .map_or_else(|failure| failure.report("explain"), |()| ExitCode::SUCCESS)
}

fn run(words: &str, texts: &Texts) -> Result<(), Failure> {
    let folder = progress_folder().map_err(|why| Failure::new(why, INVALID_LAB))?;
    let course = syllabus(&folder).map_err(|failure| failure.with_code(INVALID_LAB))?.known;
    let lang = texts.lang();
    if words.is_empty() {
        for lab in &course.labs {
            let essay = read(&progress::words_file(&lab.id))?;
            if !(lab.explain.is_empty() && essay.is_empty()) {
                say(&format!(
                    "{:<30} {:>10}  {}\n",
                    lab.id,
                    texts.length(&essay),
                    lab.title.get(lang)
                ));
            }
        }
        return Ok(());
    }
    let lab = find(&course, words, lang)?;
    let file = progress::words_file(&lab.id);
    let written = std::fs::create_dir_all(progress::essay_folder(&folder))
        .map_err(|error| io_error(&folder, error).into())
        .and_then(|()| {
            if io::stdin().is_terminal() { edit(&file, lab, texts) } else { store_input(&file) }
        });
    written.map_err(|failure| failure.with_code(CANNOT))?;
    let saved = Message::new("explain-saved").with("length", texts.length(&read(&file)?));
    say(&format!("{}\n", saved.with("lab", lab.title.get(lang))));
    Ok(())
}

/// Reads an essay, and notifies the user if its encoding had to be guessed.
fn read(file: &Path) -> Result<String, Failure> {
    let essay =
        progress::read_essay(file).map_err(|error| Failure::new(error.message(), CANNOT))?;
    essay.notice(file).iter().for_each(warn);
    Ok(essay.text)
}

/// Finds the lab that matches the `words` argument. A lab without an essay question is opened in
/// the editor only if the user names that lab exactly or has already written an essay for it.
fn find<'a>(course: &'a Course, words: &str, lang: Lang) -> Result<&'a Arc<Lab>, Failure> {
    if let Some(lab) = course.lab(words) {
        return Ok(lab);
    }
    let is_number = words.parse::<usize>().is_ok();
    let has_question = |lab: &Lab| !lab.explain.is_empty() || !progress::words(&lab.id).is_empty();
    // One common word, such as "the", must not select a lab.
    let is_described = |lab: &Lab| {
        let about = Lang::ALL.map(|lang| format!("{} {}", lab.id, lab.title.get(lang)));
        let (about, words) = (about.join(" ").to_lowercase(), words.to_lowercase());
        let (found, missing): (Vec<_>, Vec<_>) =
            words.split_whitespace().partition(|word| about.contains(word));
        found.concat().len() > missing.concat().len()
    };
    let mut candidates = course.clone();
    candidates.labs.retain(|lab| is_number || is_described(lab));
    if !is_number && candidates.labs.iter().any(|lab| has_question(lab)) {
        candidates.labs.retain(|lab| has_question(lab));
    }
    let found = match &candidates.labs[..] {
        [only] if !is_number => Some(only),
        _ => find_lab(&candidates, words).ok(),
    };
    let is_usable = |lab: &&Arc<Lab>| has_question(lab) || !io::stdin().is_terminal();
    if let Some(lab) = found.and_then(|lab| course.lab(&lab.id)).filter(is_usable) {
        return Ok(lab);
    }
    let is_ambiguous =
        !is_number && found.is_none() && candidates.labs.iter().any(|lab| has_question(lab));
    let (id, labs) = if is_ambiguous {
        ("explain-ambiguous", &candidates)
    } else {
        ("explain-no-match", course)
    };
    let labs = labs.labs.iter().filter(|lab| has_question(lab));
    let list: String =
        labs.map(|lab| format!("\n  {:<30} {}", lab.id, lab.title.get(lang))).collect();
    Err(Failure::new(Message::new(id).with("words", words).with("labs", list), USAGE))
}

/// Replaces the essay with standard input.
fn store_input(file: &Path) -> Result<(), Failure> {
    let (source, mut bytes) = (Path::new("/dev/stdin"), Vec::new());
    io::stdin()
        .take(ESSAY_LIMIT + 1)
        .read_to_end(&mut bytes)
        .map_err(|error| io_error(source, error))?;
    let too_large = || FileError::new(source, Problem::TooLarge { limit: ESSAY_LIMIT });
    if bytes.len() as u64 > ESSAY_LIMIT {
        return Err(too_large().into());
    }
    let essay = text::decode(&bytes).ok_or_else(|| FileError::new(source, Problem::NotText))?;
    // The essay is stored as UTF-8, which can be longer than the input.
    if essay.text.len() as u64 > ESSAY_LIMIT {
        return Err(too_large().into());
    }
    if essay.text.trim().is_empty() {
        return Err(Message::new("explain-empty").into());
    }
    essay.notice(source).iter().for_each(warn);
    Ok(write_atomically(file, essay.text.as_bytes()).map_err(|error| io_error(file, error))?)
}

/// Opens the essay in an editor, with the question and instructions below it.
fn edit(file: &Path, lab: &Lab, texts: &Texts) -> Result<(), Failure> {
    // If the essay already contains the question, or is not UTF-8, leave it exactly as it was
    // saved.
    let old = match crate::files::read_limited(file, ESSAY_LIMIT) {
        Err(error) if error.is_not_found() => Some(String::new()),
        read => read.ok().and_then(|bytes| String::from_utf8(bytes).ok()),
    };
    if let Some(old) = old.filter(|old| !old.contains("<!--") && !old.contains('\0')) {
        let question = match lab.explain.get(texts.lang()).trim() {
            "" => texts.get("explain-no-question"),
            question => question.into(),
        };
        let help = format!("{}\n\n{question}", texts.get("explain-how"));
        // Put each line in a separate HTML comment. With one long comment, the student might write
        // the essay inside the comment, where it would be ignored.
        let lines = help.lines().flat_map(|line| wrap(&Line::from(line), 70));
        let comments: String =
            lines.map(|line| format!("<!-- {} -->\n", line.to_string().trim())).collect();
        let text = format!("{}\n\n{comments}", old.trim_end());
        write_atomically(file, text.as_bytes()).map_err(|error| io_error(file, error))?;
    }
    let variable =
        |name| std::env::var(name).ok().filter(|value: &String| !value.trim().is_empty());
    let fallback = || if installed(&["nano"]).is_some() { "nano -$" } else { "vi" }.into();
    let editor = variable("VISUAL").or_else(|| variable("EDITOR")).unwrap_or_else(fallback);
    let script = format!("{UTF_8}{editor} \"$1\"");
    let status = Command::new("sh").args(["-c", &script, "sh"]).arg(file).status();
    match status.map_err(|error| io_error(Path::new("sh"), error))? {
        status if status.success() => Ok(()),
        status => {
            let failed =
                Message::new("explain-editor-failed").with("editor", editor).with("status", status);
            Err(failed.with("file", file.display()).into())
        }
    }
}
