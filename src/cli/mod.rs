//! # The command line
//!
//! [`main`] first checks whether the binary was called by the name of a tool (`mount.aufs`,
//! `gluster`, `lxc-start`; see [`crate::tools`]). Otherwise its first argument selects a command.
//! Each command has its own file.
//!
//! Exit codes: 0 success, 1 a check failed, 2 usage error, 3 unsupported on this host, 4 invalid
//! lab file, 5 internal error, 130 interrupted. `run` returns the exit code of its command, or 125
//! if it fails itself.

mod apparmor;
mod completions;
mod demo;
mod doctor;
mod enter;
mod export;
mod find;
mod grade;
mod internal;
mod labs;
mod moment;
mod node;
mod raft;
mod real;
mod report;
mod run;
mod screen;
mod supervisor;
mod worlds;

use std::ffi::{OsStr, OsString};
use std::process::ExitCode;

use clap::Parser;

use crate::lab::Lang;
use crate::sandbox::{init, shims};
use crate::settings::Settings;
use crate::tools::args::{language, own_name, parse};
use crate::tools::output::{fail, say, texts, told};
use crate::tools::{self, Verb, lab};

/// The program's commands, each with one line of help. Commands without help are internal.
const VERBS: &[(&str, Verb, &str)] = &[
    ("playground", screen::playground, "experiment freely with Raft, a union and a volume"),
    ("run", run::main, "run a command or a shell in a new world"),
    ("enter", enter::main, "join a running world from another terminal"),
    ("demo", demo::main, "present a lab in a lecture"),
    ("moment", moment::main, "save a world's last minute to a file"),
    ("worlds", worlds::main, "list, stop or remove worlds"),
    ("doctor", doctor::main, "check this machine and show how to fix problems"),
    ("probe", doctor::probe, ""),
    ("report", report::main, "write your report, to read or print"),
    ("explain", report::explain, "answer the homework's questions in your own words"),
    ("submit", report::submit, "write the files that you hand in"),
    ("course", report::course_verb, "join your course, which personalises the labs"),
    ("grade", grade::main, "grade submissions"),
    ("lab", labs::main, "list, create, lint and test labs"),
    ("raft", raft::main, "write and test your own Raft node"),
    ("real", real::main, "clean up the hosts after a lab on real machines"),
    ("real-exec", real::exec, ""),
    ("export", export::main, "write the homework as a script for a real machine"),
    ("node", node::main, "run one Raft node manually"),
    ("brick", tools::gluster::glusterfsd::brick, "run one brick of a volume manually"),
    ("completions", completions::main, "print the completion script for a shell"),
    ("man-pages", completions::man_pages, ""),
    ("screen", screen::main, ""),
    ("typing-hint", screen::typing_hint, ""),
    ("init", |args| init::main(args).into(), ""),
    ("keeper", |args| crate::keeper::main(args).into(), ""),
    ("server", internal::server, ""),
    ("act-as", lab::run_as, ""),
    ("bench", bench, ""),
    ("remove-world", internal::remove_world, ""),
];

/// Commands that only work on the host, not inside a world.
const OUTSIDE: [&str; 7] = ["playground", "run", "enter", "demo", "worlds", "doctor", "screen"];

/// The options that precede the command.
#[derive(Parser)]
struct GlobalOptions {
    #[arg(long, value_name = "LANGUAGE", value_parser = language())]
    lang: Lang,
}

/// Runs the tool or command that the program's name and arguments select.
pub fn main() -> ExitCode {
    crate::i18n::select(|| *texts());
    let mut args: Vec<OsString> = std::env::args_os().collect();
    if let Ok(name) = std::ffi::CString::new(own_name().into_encoded_bytes()) {
        // `pgrep` and `top` show this name, which would otherwise be `terrarium`.
        let _ = nix::sys::prctl::set_name(&name);
    }
    if let Some(run) = tools::find(&own_name()) {
        return run(&args[1..]);
    }
    move_language_first(&mut args);
    if args.get(1).is_some_and(|word| word == "--lang") {
        let words: Vec<_> = args.drain(1..args.len().min(3)).collect();
        Settings::load().speak(parse::<GlobalOptions>("terrarium", &words).lang);
    }
    if !is_shim() {
        expand_real_options(&mut args);
    }
    let opens = args.get(1).is_none_or(|word| OUTSIDE.iter().any(|verb| *verb == word));
    if opens && !is_shim() && std::env::var_os("TERRARIUM_WORLD").is_some() {
        return fail("", &texts().get("inside-already"), 2);
    }
    if args.get(1).is_none_or(|word| {
        ["run", "screen", "doctor", "playground"].iter().any(|verb| word == verb)
    }) && !is_shim()
    {
        announce_local_storage();
    }
    if args.len() == 3 && args[1] == "help" {
        args[1..].rotate_left(1);
        args[2] = "--help".into();
    }
    let Some(word) = args.get(1) else {
        return if is_shim() { other(&own_name()) } else { supervisor::main(&[], false) };
    };
    let verb = VERBS.iter().find(|(verb, ..)| *verb == word).map(|(_, run, _)| *run);
    match verb.or_else(|| tools::find(word)) {
        Some(run) => run(&args[2..]),
        None => other(word),
    }
}

/// The commands that read the progress of the labs, and can therefore follow `--real`.
const USE_PROGRESS: [&str; 3] = ["report", "explain", "submit"];

/// Moves `--lang LANGUAGE` in front of `--real`, `--hosts FILE` and `--yes`.
fn move_language_first(args: &mut [OsString]) {
    let mut at = 1;
    while let Some(word) = args.get(at).and_then(|word| word.to_str()) {
        match word {
            "--hosts" => at += 2,
            "--real" | "--yes" => at += 1,
            _ if word.starts_with("--hosts=") => at += 1,
            "--lang" if at + 1 < args.len() => return args[1..at + 2].rotate_right(2),
            _ => return,
        }
    }
}

/// Handles `--real` and `--hosts` in front of a command. On their own, they open the screen.
fn expand_real_options(args: &mut Vec<OsString>) {
    let word = |index: usize| args.get(index).and_then(|word| word.to_str()).unwrap_or_default();
    let uses_progress = USE_PROGRESS.contains(&word(2)) || (word(2), word(3)) == ("lab", "list");
    if (word(1), word(2), word(3)) == ("--real", "lab", "test") {
        args[1..4].rotate_left(1);
    } else if word(1) == "--real" && uses_progress {
        real::select();
        args.remove(1);
    } else if ["--real", "--hosts", "--yes"].contains(&word(1).split('=').next().unwrap_or("")) {
        args.insert(1, "screen".into());
    }
}

/// Notifies the user once if worlds are stored in a local folder because the state folder cannot
/// hold them.
fn announce_local_storage() {
    let Some(state) = crate::world::state_folder::folder() else { return };
    if let (_, Some(notice)) = crate::sandbox::world_storage::store_for_new_worlds(&state) {
        eprintln!("terrarium: {notice}");
    }
}

/// Runs the hidden subcommand `bench`, which only names the command that replaced it.
fn bench(_: &[OsString]) -> ExitCode {
    fail("bench", &texts().get("cli-bench-moved"), 2)
}

/// Returns true if the program was called by the name of a tool.
fn is_shim() -> bool {
    let own = own_name();
    shims::commands().chain(shims::MOUNT_HELPERS.iter().copied()).any(|name| name == own)
}

/// Handles a first argument that is not a command or a tool.
fn other(word: &OsStr) -> ExitCode {
    match word.to_str() {
        Some("help" | "--help" | "-h") => say(&help()),
        Some("--version" | "-V") => println!("terrarium {}", env!("CARGO_PKG_VERSION")),
        _ if is_shim() => {
            eprintln!("{}: {}", own_name().display(), texts().get("cli-not-provided"));
            return ExitCode::from(3);
        }
        _ => {
            return fail("", &told("cli-no-command", &[("word", &word.to_string_lossy())]), 2);
        }
    }
    ExitCode::SUCCESS
}

fn help() -> String {
    let texts = texts();
    let mut text =
        texts.get("cli-about") + "\n\n" + EXAMPLES + "\n" + &texts.get("cli-commands") + "\n";
    for (verb, _, says) in VERBS.iter().filter(|(.., says)| !says.is_empty()) {
        let says = texts.find(&format!("help-{verb}")).unwrap_or_else(|| (*says).into());
        text += &format!("  {verb:<10} {says}\n");
    }
    text
}

/// The examples at the top of the help.
const EXAMPLES: &str = "  terrarium
  terrarium run
  terrarium run --nodes 3 -- redis-cli -h n1 SET x 5
  terrarium enter
  terrarium --lang zh-CN
  terrarium --real
  terrarium --hosts FILE
";
