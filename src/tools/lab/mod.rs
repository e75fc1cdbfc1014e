//! The `lab` command, which controls a world from inside. (`terrarium lab` is the separate tool for
//! lab authors.)
//!
//! The help, the usage errors and the spelling suggestions all come from the table [`VERBS`]. Each
//! verb's description is the message `lab-VERB`. Internal verbs have no description and are left
//! out of the help.

mod hash;
mod on;
mod safety;
mod status;
mod union;
pub mod waiting;

use std::ffi::OsString;
use std::process::ExitCode;

use serde_json::Value;

use crate::sandbox::{machines, shims};
use crate::tools::output::{say, texts, told};
use crate::world::command::{Command, VERBS};
use crate::world::safety::Rule;
use crate::world::{client::Client, wire};
pub use on::run_as;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[("lab", main)];

/// The output, or the exit code and the error message.
type Outcome = Result<String, (u8, String)>;

/// Runs `lab`.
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
        ["on", server, _, ..] => on::on(server, &args[2..]),
        ["rule"] => rules(json),
        ["union"] => union::list(None, json),
        ["union", "check", branch] => union::check(branch),
        ["union", mountpoint] => union::list(Some(mountpoint), json),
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
            eprintln!("lab: {why}");
            ExitCode::from(code)
        }
    }
}

/// Returns the completions of `word`, for bash's `complete -C lab lab`. The `before` argument is
/// the previous word on the command line.
fn completions(word: &str, before: &str) -> String {
    let status = || connect().ok()?.run("lab", Command::Status).ok();
    let names: Vec<String> = if ["lab", "help"].contains(&before) {
        VERBS.iter().map(|(verb, ..)| (*verb).to_owned()).collect()
    } else if before == "rule" {
        Rule::ALL.iter().map(|rule| rule.name()).chain(["all"]).map(String::from).collect()
    } else if Rule::ALL.iter().any(|rule| rule.name() == before) {
        vec!["on".into(), "off".into()]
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
    let client =
        Client::connect(&wire::socket_path()).map_err(|_| (3, told("lab-no-world", &[])))?;
    client.set_language(texts().lang());
    Ok(client)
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

/// Runs `lab rule` without arguments, which lists the safety rules.
fn rules(json: bool) -> Outcome {
    let status = connect()?.run("lab", Command::Status).map_err(|why| (1, why))?;
    Ok(if json { format!("{:#}\n", status["safety"]) } else { safety::rules(&status) })
}

/// Formats a command's result as human-readable text.
fn plain(command: &Command, value: &Value) -> String {
    let about = |id: &str| told(id, &[("message", &status::message(value))]) + "\n";
    match (command, value) {
        (_, Value::Null) => String::new(),
        (Command::Status, status) => status::plain(status),
        (Command::Exchange(..), result) => safety::exchanged(result),
        (Command::Send(node, _), result) => safety::sent(node, result),
        (Command::Log(_), log) => status::log(log),
        (Command::Deliver(_) | Command::Step(..), Value::Object(_)) => about("message-delivered"),
        (Command::Drop(_), Value::Object(_)) => about("message-dropped"),
        (Command::Dup(_), Value::Object(_)) => about("message-duplicated"),
        (Command::Kill(_), Value::Array(all)) => {
            let all: Vec<String> = all.iter().map(status::word).collect();
            told("lab-ended", &[("all", &all.join(" "))]) + "\n"
        }
        (_, Value::String(text)) => format!("{text}\n"),
        (_, other) => format!("{other:#}\n"),
    }
}

/// Returns true if this process is running inside a world.
pub fn is_inside() -> bool {
    std::path::Path::new(shims::BIN).is_dir() && machines::address(machines::HOME_MACHINE).is_some()
}
