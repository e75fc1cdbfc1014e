//! # The command line
//!
//! The one binary stands in for many tools. [`main`] looks at the name under which it was called (`mount.aufs`,
//! `gluster`, `lxc-start`, `lab`, …: [`crate::tools`]) and, when that is `terrarium`, at its first argument. One file a verb; a verb is a
//! function from arguments (without its own name) to an exit code.
//!
//! Exit codes: 0 ok, 1 a check failed, 2 usage, 3 this machine cannot, 4 a lab file is invalid, 5 internal, 130
//! interrupted; `run` passes on its command's own, with 125 for its own failures.

mod apparmor;
mod demo;
mod doctor;
mod enter;
mod find;
mod grade;
mod internal;
mod labs;
mod moment;
mod node;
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

/// The program's own verbs, with one line of help; those without one are for the program itself.
const VERBS: &[(&str, Verb, &str)] = &[
    ("playground", screen::playground, "experiment freely with Raft, a union and a volume"),
    ("run", run::main, "a fresh world for one command, or a shell"),
    ("enter", enter::main, "join a running world from another terminal"),
    ("demo", demo::main, "show a lab live in a lecture hall"),
    ("moment", moment::main, "the last minute as a file, to show it to others"),
    ("worlds", worlds::main, "the worlds that run or are kept: list, stop, remove"),
    ("doctor", doctor::main, "what this machine can do, and what would mend it"),
    ("probe", doctor::probe, ""),
    ("report", report::main, "your homework as a page to read and print"),
    ("explain", report::explain, "what the homework asks you to tell in your own words"),
    ("submit", report::submit, "your homework as one file to hand in"),
    ("course", report::course_verb, "join your course, so that the labs are your own"),
    ("grade", grade::main, "marks for hand-ins"),
    ("lab", labs::main, "the course's tools: list, new, lint, test, schema"),
    ("node", node::main, "one Raft node, by hand"),
    ("screen", screen::main, ""),
    ("typing-hint", screen::typing_hint, ""),
    ("init", |args| init::main(args).into(), ""),
    ("keeper", |args| crate::keeper::main(args).into(), ""),
    ("server", internal::server, ""),
    ("act-as", lab::run_as, ""),
    ("bench", bench, ""),
    ("remove-world", internal::remove_world, ""),
];

/// Verbs for the machine itself, and not for somebody who is in a world.
const OUTSIDE: [&str; 7] = ["playground", "run", "enter", "demo", "worlds", "doctor", "screen"];

/// What stands before the verb.
#[derive(Parser)]
struct Chosen {
    #[arg(long, value_name = "LANGUAGE", value_parser = language())]
    lang: Lang,
}

/// The program: finds the tool by its own name or the verb by its first argument, and runs it.
pub fn main() -> ExitCode {
    crate::i18n::select(|| *texts());
    let mut args: Vec<OsString> = std::env::args_os().collect();
    if let Ok(name) = std::ffi::CString::new(own_name().into_encoded_bytes()) {
        // `pgrep` and `top` go by this; without it they would say the program's own name.
        let _ = nix::sys::prctl::set_name(&name);
    }
    if let Some(run) = tools::find(&own_name()) {
        return run(&args[1..]);
    }
    if args.get(1).is_some_and(|word| word == "--lang") {
        let words: Vec<_> = args.drain(1..args.len().min(3)).collect();
        Settings::load().speak(parse::<Chosen>("terrarium", &words).lang);
    }
    let opens = args.get(1).is_none_or(|word| OUTSIDE.iter().any(|verb| *verb == word));
    if opens && !is_shim() && std::env::var_os("TERRARIUM_WORLD").is_some() {
        return fail("", &texts().get("inside-already"), 2);
    }
    if args.get(1).is_none_or(|word| word == "run" || word == "screen") && !is_shim() {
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

/// Tells the user, once, if the state folder cannot hold worlds and a local folder is used instead.
fn announce_local_storage() {
    let Some(state) = crate::world::state_folder::folder() else { return };
    if let (_, Some(notice)) = crate::sandbox::world_storage::store_for_new_worlds(&state) {
        eprintln!("terrarium: {notice}");
    }
}

/// Runs the hidden verb `bench`, which points to its replacement.
fn bench(_: &[OsString]) -> ExitCode {
    fail("bench", &texts().get("cli-bench-moved"), 2)
}

/// Whether the program was called by the name of a tool that it stands in for.
fn is_shim() -> bool {
    let own = own_name();
    shims::commands().chain(shims::MOUNT_HELPERS.iter().copied()).any(|name| name == own)
}

/// A first argument that is neither verb nor tool.
fn other(word: &OsStr) -> ExitCode {
    match word.to_str() {
        Some("help" | "--help" | "-h") => say(&help()),
        Some("--version" | "-V") => println!("terrarium {}", env!("CARGO_PKG_VERSION")),
        _ if is_shim() => {
            eprintln!("{}: terrarium does not have this command yet", own_name().display());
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

/// Examples at the head of the help.
const EXAMPLES: &str = "  terrarium
  terrarium run
  terrarium run --nodes 3 -- redis-cli -h n1 SET x 5
  terrarium enter
  terrarium --lang zh-CN
";
