//! `lab`, inside a world: everything that may be done to it, in words. Outside, `terrarium lab` is the course's tool.
//!
//! Its verbs are the table [`VERBS`]: help, mistakes and what is meant by a misspelt word come from there. What each is for stands in
//! `assets/locales` as `lab-…`; a verb that only this program itself needs has no text.

mod hash;
mod status;
pub mod waiting;

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::process::{self, ExitCode};

use serde_json::Value;

use crate::sandbox::{enter::prompt, machines, server, shims};
use crate::tools::output::{say, texts, told};
use crate::world::command::{Command, VERBS};
use crate::world::{client::Client, wire};

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[("lab", main)];

/// What is to be said; or the exit code, and why it failed.
type Outcome = Result<String, (u8, String)>;

/// The verb.
pub fn main(args: &[OsString]) -> ExitCode {
    let mut words: Vec<&str> = args.iter().filter_map(|arg| arg.to_str()).collect();
    if let ([_, word, before], Some(_)) = (&words[..], std::env::var_os("COMP_LINE")) {
        say(&completions(word, before));
        return ExitCode::SUCCESS;
    }
    let json = words.contains(&"--json");
    words.retain(|word| *word != "--json");
    let outcome = match words[..] {
        [] | ["help" | "--help" | "-h"] => Ok(help()),
        ["help", verb] | [verb, "--help" | "-h"]
            if VERBS.iter().any(|(name, ..)| *name == verb) =>
        {
            Ok(help_of(verb))
        }
        ["help", verb] => command(&[verb], json),
        ["on", server, _, ..] => on(server, &args[2..]),
        ["union"] => union(None),
        ["union", mountpoint] => union(Some(mountpoint)),
        ["hash", name] => hash::of(name, None).map_err(|why| (1, why)),
        ["hash", name, dir] => hash::of(name, Some(dir)).map_err(|why| (1, why)),
        _ => command(&words, json),
    };
    match outcome {
        Ok(text) => {
            say(&text);
            ExitCode::SUCCESS
        }
        Err((code, why)) => {
            eprintln!("lab: {}", texts().of_english(&why));
            ExitCode::from(code)
        }
    }
}

/// What bash is told after `complete -C lab lab`: how `word` may go on, behind the word `before`.
fn completions(word: &str, before: &str) -> String {
    let status = || connect().ok()?.run("lab", Command::Status).ok();
    let names: Vec<String> = if ["lab", "help"].contains(&before) {
        VERBS.iter().map(|(verb, ..)| (*verb).to_owned()).collect()
    } else {
        let status = status().unwrap_or_default();
        status["processes"]
            .as_array()
            .into_iter()
            .flatten()
            .map(|process| status::word(&process["name"]))
            .collect()
    };
    names.into_iter().filter(|name| name.starts_with(word)).map(|name| name + "\n").collect()
}

fn help() -> String {
    let one = |(verb, form, _): &(&str, &str, &str)| {
        Some(format!(
            "  {:<31}{}\n",
            format!("{verb} {form}"),
            texts().find(&format!("lab-{verb}"))?
        ))
    };
    let verbs: String = VERBS.iter().filter_map(one).collect();
    format!(
        "{}\n\n{verbs}\n{}\n{}\n",
        told("lab-help", &[]),
        told("lab-links", &[]),
        told("lab-json", &[])
    )
}

fn help_of(verb: &str) -> String {
    let of_it = |(name, form, example): &(&str, &str, &str)| {
        let links =
            if form.contains("LINKS") { told("lab-links", &[]) + "\n" } else { String::new() };
        let what = texts().find(&format!("lab-{verb}")).unwrap_or_default();
        format!(
            "lab {name} {form}\n  {what}\n  {}\n{links}",
            told("lab-example", &[("example", example)])
        )
    };
    VERBS.iter().filter(|(name, ..)| *name == verb).map(of_it).collect()
}

fn connect() -> Result<Client, (u8, String)> {
    Client::connect(&wire::socket_path()).map_err(|_| (3, told("lab-no-world", &[])))
}

fn command(words: &[&str], json: bool) -> Outcome {
    let command = Command::parse(words).map_err(|malformed| (2, malformed.to_string()))?;
    let client = connect()?;
    let run = || client.run("lab", command.clone());
    let value =
        if let Command::Client(node, _) = &command { waiting::patiently(node, run) } else { run() };
    value
        .map(|value| if json { format!("{value:#}\n") } else { plain(&command, &value) })
        .map_err(|why| (1, why))
}

/// An answer as a person reads it.
fn plain(command: &Command, value: &Value) -> String {
    let about = |id: &str| told(id, &[("message", &status::message(value))]) + "\n";
    match (command, value) {
        (_, Value::Null) => String::new(),
        (Command::Status, status) => status::plain(status),
        (Command::Log(_), log) => status::log(log),
        (Command::Deliver(_) | Command::Step(..), Value::Object(_)) => about("message-let-go"),
        (Command::Drop(_), Value::Object(_)) => about("message-dropped"),
        (Command::Kill(_), Value::Array(all)) => {
            let all: Vec<String> = all.iter().map(status::word).collect();
            told("lab-ended", &[("all", &all.join(" "))]) + "\n"
        }
        (_, Value::String(text)) => format!("{text}\n"),
        (_, other) => format!("{other:#}\n"),
    }
}

/// `lab union [MOUNTPOINT]`: the live unions with their branches, topmost first.
fn union(mountpoint: Option<&str>) -> Outcome {
    let client = connect()?;
    let ask = |mount: String| client.run("lab", Command::Ask(mount, vec!["union".into()]));
    let whole = |at: &str| {
        std::fs::canonicalize(at).map_or_else(|_| at.into(), |path| path.display().to_string())
    };
    let name = |at: &str| format!("mount:{}", whole(at.trim_start_matches("mount:")));
    let mounts = mountpoint.map_or_else(|| unions(&client), |at| Ok(vec![name(at)]));
    let told = mounts.and_then(|mounts| mounts.into_iter().map(ask).collect::<Result<Vec<_>, _>>());
    let line = |union: &Value| {
        let branches = union["branches"]
            .as_array()
            .into_iter()
            .flatten()
            .map(|branch| format!("  {}\n", status::word(branch)));
        format!("{}  {}", status::word(&union["at"]), status::word(&union["options"]))
            .trim_end()
            .to_owned()
            + "\n"
            + &branches.collect::<String>()
    };
    told.map(|unions| unions.iter().map(line).collect()).map_err(|why| (1, why))
}

/// The names of the union mounts that live.
fn unions(client: &Client) -> Result<Vec<String>, String> {
    let status = client.run("lab", Command::Status)?;
    let mounts = status["processes"]
        .as_array()
        .into_iter()
        .flatten()
        .filter(|process| process["role"] == "mount");
    let alive = mounts.filter(|process| !process["pid"].is_null());
    Ok(alive.filter_map(|process| process["name"].as_str().map(str::to_string)).collect())
}

/// `lab on SERVER COMMAND…`: a command on another server of the world. Goes on as `terrarium act-as HOLDER COMMAND…`: only a process
/// of one thread may change its mount namespace, and the keeper's client has a thread.
fn on(name: &str, command: &[OsString]) -> Outcome {
    // The servers have one table of processes.
    if command
        .iter()
        .any(|word| ["pkill", "killall"].iter().any(|all| word.to_string_lossy().contains(all)))
    {
        return Err((1, told("lab-kills-all", &[("server", name)])));
    }
    let holder = connect()?.run("lab", Command::Server(name.into())).map_err(|why| (1, why))?;
    let exe = format!("{}/terrarium", shims::BIN);
    let error =
        process::Command::new(exe).args(["act-as", &holder.to_string()]).args(command).exec();
    Err((125, error.to_string()))
}

/// `act-as HOLDER COMMAND…`: the command, or a shell, in the namespaces of the process HOLDER.
pub fn run_as(args: &[OsString]) -> ExitCode {
    let Some((holder, command)) = args.split_first() else { return ExitCode::from(2) };
    let Some(holder) = holder.to_str().and_then(|pid| pid.parse().ok()) else {
        return ExitCode::from(2);
    };
    if let Err(reason) = server::act_as(holder) {
        eprintln!("lab: {reason}");
        return ExitCode::from(125);
    }
    let shell = std::env::var_os("SHELL").unwrap_or_else(|| "/bin/sh".into());
    let (program, args) = command.split_first().unwrap_or((&shell, &[]));
    let machine = nix::unistd::gethostname().unwrap_or_default();
    // Its start files would take our prompt away.
    let bare = (args.is_empty() && program.to_string_lossy().ends_with("bash")).then_some("--norc");
    let error = process::Command::new(program)
        .args(bare)
        .args(args)
        .env("PS1", prompt(&machine.to_string_lossy()))
        .exec();
    eprintln!("lab: ‘{}’: {error}", program.display());
    ExitCode::from(if error.kind() == std::io::ErrorKind::NotFound { 127 } else { 126 })
}

/// Whether this process runs inside a world.
pub fn is_inside() -> bool {
    std::path::Path::new(shims::BIN).is_dir() && machines::address(machines::HOME_MACHINE).is_some()
}
