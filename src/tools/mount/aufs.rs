//! `mount.aufs SOURCE TARGET [-o OPTIONS]`, the helper that mount(8) calls for `mount -t aufs`.
//!
//! If the options include `remount`, they are sent to the running union instead. The exit codes are
//! those of mount(8): 0 success, 1 usage or invalid options, 32 the mount failed.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::i18n::Message;
use crate::union::change_branches::Refused;
use crate::union::mount::{attach, control, session};
use crate::union::options;

/// The command line that mount(8) passes.
#[derive(Default)]
struct Arguments {
    words: Vec<String>,
    /// All option lists, joined with commas.
    options: String,
    /// `-s`: ignore unknown options.
    sloppy: bool,
    /// `-f`: check the options without mounting.
    fake: bool,
}

pub fn main(args: &[OsString]) -> ExitCode {
    let usage = |why: Message| fail(1, &format!("{why}\n\n{}", Message::new("union-help")));
    let Arguments { words, options, sloppy, fake } = match read(args) {
        Ok(arguments) => arguments,
        Err(why) => return usage(why),
    };
    let [source, target] = &words[..] else {
        return usage(Message::new("union-needs-operands"));
    };
    let parsed = match options::parse_with(&options, sloppy) {
        Ok(parsed) => parsed,
        Err(why) => return fail(1, &why.to_string()),
    };
    for warning in &parsed.warnings {
        eprintln!("mount.aufs: {}", Message::new("union-warning").with("text", warning));
    }
    if fake {
        return ExitCode::SUCCESS;
    }
    let target = PathBuf::from(target);
    let done = if parsed.has("remount") {
        remount(options, &parsed, &target)
    } else {
        session::mount(session::Request {
            source: source.clone(),
            target: target.clone(),
            options: parsed,
        })
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(refused) => {
            fail(32, &format!("{}: {} [{:?}]", target.display(), refused.why, refused.errno))
        }
    }
}

fn remount(options: String, parsed: &options::Options, target: &Path) -> Result<(), Refused> {
    let no_cwd = |e| Refused::of(&e, Message::new("union-no-cwd").with("why", &e).to_string());
    let cwd = std::env::current_dir().map_err(no_cwd)?;
    let asked = control::Asked::Remount { options, cwd: cwd.to_string_lossy().into_owned() };
    attach::remount_kernel(target, parsed)?;
    control::ask(target, &asked)
}

/// Parses the arguments, which can be in any order.
fn read(args: &[OsString]) -> Result<Arguments, Message> {
    let mut read = Arguments::default();
    let mut args = args.iter().map(|a| a.to_string_lossy().into_owned());
    while let Some(arg) = args.next() {
        match arg.as_str() {
            "-o" => {
                let list = args.next().ok_or_else(|| Message::new("union-needs-list"))?;
                add_options(&mut read.options, &list);
            }
            "-t" | "-N" => drop(args.next()),
            "-n" | "-v" => {}
            "-s" => read.sloppy = true,
            "-f" => read.fake = true,
            "-r" => add_options(&mut read.options, "ro"),
            "-w" => add_options(&mut read.options, "rw"),
            flag if flag.starts_with('-') => {
                return Err(Message::new("union-unknown-flag").with("flag", flag));
            }
            _ => read.words.push(arg),
        }
    }
    Ok(read)
}

fn add_options(all: &mut String, more: &str) {
    if !all.is_empty() {
        all.push(',');
    }
    all.push_str(more);
}

fn fail(code: u8, why: &str) -> ExitCode {
    eprintln!("mount.aufs: {why}");
    ExitCode::from(code)
}
