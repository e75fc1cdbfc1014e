//! `terrarium export --real`: writes the storage half of the homework as a script for a real
//! Debian or Ubuntu machine. The scripts are `assets/export/real.LANGUAGE.sh`.

use std::ffi::OsString;
use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::path::PathBuf;
use std::process::ExitCode;

use clap::Parser;

use crate::i18n::Lang;
use crate::tools::args::{language, parse};
use crate::tools::output::{fail, say, texts};

/// Write the homework as a script for a real machine.
#[derive(Parser)]
#[command(name = "terrarium export")]
pub(super) struct Args {
    /// For a Debian or Ubuntu machine on which you are root.
    #[arg(long, required = true)]
    real: bool,
    /// The language of the script's comments [default: yours]
    #[arg(long, value_name = "LANGUAGE", value_parser = language())]
    lang: Option<Lang>,
    /// The file to write [default: standard output]
    file: Option<PathBuf>,
}

fn script(lang: Lang) -> &'static str {
    match lang {
        Lang::En => include_str!("../../assets/export/real.en.sh"),
        Lang::ZhCn => include_str!("../../assets/export/real.zh-CN.sh"),
    }
}

pub(super) fn main(args: &[OsString]) -> ExitCode {
    let args: Args = parse("terrarium export", args);
    let script = script(args.lang.unwrap_or_else(|| texts().lang()));
    let Some(file) = args.file else {
        say(script);
        return ExitCode::SUCCESS;
    };
    match fs::write(&file, script)
        .and_then(|()| fs::set_permissions(&file, Permissions::from_mode(0o755)))
    {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => fail("export", &format!("{}: {error}", file.display()), 5),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_two_scripts_differ_only_in_their_text() {
        let text = regex::Regex::new(r#"(?m)^#.*\n| +# .*|(say|fail) "[^"]*""#).unwrap();
        let [chinese, english] = Lang::ALL.map(|lang| text.replace_all(script(lang), "$1"));
        assert_eq!(chinese, english);
    }
}
