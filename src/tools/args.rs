//! Argument parsing, with help and usage errors in the user's language.
//!
//! The English help of an argument is its doc comment. Translations are the messages `help-COMMAND`
//! and `help-COMMAND-ARGUMENT`. The examples of every language are in `help-COMMAND-examples`.

use std::ffi::OsString;
use std::path::Path;

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::error::ContextKind;
use clap::{Command, Parser};

use crate::i18n::Texts;
use crate::lab::Lang;
use crate::tools::output::{say, texts, told};

/// Parses a command's arguments. For `--help` or a usage error, prints the message and exits.
pub fn parse<T: Parser>(name: &str, args: &[OsString]) -> T {
    let words = || std::iter::once(OsString::from(name)).chain(args.iter().cloned());
    T::try_parse_from(words()).unwrap_or_else(|_| {
        // Loading the translations is slow, so do it only when there is something to print.
        let prefix = format!("help-{}", name.trim_start_matches("terrarium "));
        let command = translated(T::command(), &prefix, texts());
        let parsed = command
            .try_get_matches_from(words())
            .and_then(|mut found| T::from_arg_matches_mut(&mut found));
        parsed.unwrap_or_else(|error| {
            let below = args
                .iter()
                .find_map(|word| Some(T::command().find_subcommand(word)?.get_name().to_owned()));
            print_error(
                &below.map_or_else(|| name.into(), |below| format!("{name} {below}")),
                &error,
            );
            std::process::exit(error.exit_code())
        })
    })
}

/// Prints the help or a usage error. Errors that have no translation keep clap's wording.
fn print_error(name: &str, error: &clap::Error) {
    let has_value =
        error.get(ContextKind::InvalidValue).is_none_or(|value| !value.to_string().is_empty());
    let id = if has_value { format!("usage-{:?}", error.kind()) } else { "usage-no-value".into() };
    if texts().find(&id).is_none() {
        let said = clap_words(&error.render().to_string(), texts());
        return if error.use_stderr() { eprint!("{said}") } else { say(&said) };
    }
    let parts = [
        ("arg", ContextKind::InvalidArg),
        ("command", ContextKind::InvalidSubcommand),
        ("other", ContextKind::PriorArg),
        ("usage", ContextKind::Usage),
        ("valid", ContextKind::ValidValue),
        ("value", ContextKind::InvalidValue),
    ];
    let parts = parts.map(|(placeholder, kind)| {
        (placeholder, error.get(kind).map(ToString::to_string).unwrap_or_default())
    });
    let mut placeholders = vec![("name", name)];
    placeholders.extend(
        parts.iter().map(|(placeholder, part)| (*placeholder, part.trim_start_matches("Usage: "))),
    );
    eprintln!("{name}: {}", told(&id, &placeholders));
    if error.get(ContextKind::Usage).is_some() {
        eprintln!("{}", told("usage", &placeholders));
    }
}

/// Returns the parser for an option that names a language.
pub fn language() -> impl TypedValueParser<Value = Lang> {
    PossibleValuesParser::new(Lang::ALL.map(Lang::tag)).map(|tag| Lang::from_tag(&tag))
}

/// Returns the name under which the program was called.
pub fn own_name() -> OsString {
    std::env::args_os()
        .next()
        .and_then(|path| Path::new(&path).file_name().map(ToOwned::to_owned))
        .unwrap_or_default()
}

/// clap's fixed phrases, with the ids of their translations.
const CLAP: &[(&str, &str)] = &[
    ("Usage:", "help-clap-usage"),
    ("Commands:", "help-clap-commands"),
    ("Arguments:", "help-clap-arguments"),
    ("Options:", "help-clap-options"),
    ("Print help", "help-clap-help"),
    ("[default:", "help-clap-default"),
    ("[possible values:", "help-clap-values"),
];

fn clap_words(said: &str, texts: &Texts) -> String {
    let known = CLAP.iter().filter_map(|(words, id)| Some((words, texts.find(id)?)));
    known.fold(said.into(), |said, (words, own)| said.replace(words, &own))
}

/// Replaces the command's help texts with their translations. `prefix` is `help-COMMAND`.
pub(crate) fn translated(mut command: Command, prefix: &str, texts: &Texts) -> Command {
    let find = |id: String| texts.find(&id);
    command = command.disable_help_subcommand(true);
    if let Some(about) = find(prefix.into()) {
        command = command.about(about);
    }
    if let Some(examples) = find(format!("{prefix}-examples")) {
        command = command.before_help(examples);
    }
    // An option that all `lxc-*` commands share is translated once, as `help-lxc-OPTION`.
    let shared = |id| find(format!("help-lxc-{id}")).filter(|_| prefix.starts_with("help-lxc-"));
    let help = |id: String| find(format!("{prefix}-{id}")).or_else(|| shared(id));
    command = command.mut_args(|arg| match help(arg.get_id().to_string()) {
        Some(text) => arg.help(text),
        None => arg,
    });
    let below: Vec<String> =
        command.get_subcommands().map(|sub| sub.get_name().to_string()).collect();
    below.into_iter().fold(command, |command, name| {
        let prefix = format!("{prefix}-{name}");
        command.mut_subcommand(name, |sub| translated(sub, &prefix, texts))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A text that has no translation keeps its English.
    #[test]
    fn a_help_is_translated() {
        let command = Command::new("terrarium run")
            .about("Open a fresh world and run a command in it")
            .arg(clap::Arg::new("seed").long("seed").help("The seed"))
            .arg(clap::Arg::new("own").long("own").help("kept as it is"));
        let shown = translated(command, "help-run", &Texts::new("zh-CN")).render_help().to_string();
        for text in ["新的世界", "随机", "kept as it is", "terrarium run --nodes 3"] {
            assert!(shown.contains(text), "{text}: {shown}");
        }
    }
}
