//! `getfattr` and `setfattr`: extended attributes of files, as the package *attr* shows and sets them.
//!
//! They stand in for the real tools inside a world for two reasons: a laptop may not have them, and an ordinary user may not
//! have attributes `trusted.*`, so that the bricks keep the volume's own under `user.*` there. What a manual says about
//! `trusted.afr.…` is typed as it stands all the same: these tools look under the other name too, and show the real one.
//!
//! Left out: recursion (`-R`), restoring a dump, base64: bytes that are no text are shown in hexadecimal digits.

use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::process::ExitCode;

use clap::{Parser, ValueEnum};

use crate::sys::{self, Of};
use crate::volume::xattr::is_internal;

/// How values are written.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Encoding {
    Text,
    Hex,
}

#[derive(Parser, Debug)]
#[command(name = "getfattr", about = "Get extended attributes of files", disable_help_flag = true)]
struct Get {
    /// Get the named attribute
    #[arg(short = 'n', long, value_name = "NAME")]
    name: Option<OsString>,
    /// Get the values of all attributes that match
    #[arg(short, long)]
    dump: bool,
    /// Attributes with this in their names, or after `^` at their beginning; `-` is all of them
    #[arg(
        short = 'm',
        long = "match",
        value_name = "PATTERN",
        default_value = "^user\\.",
        allow_hyphen_values = true
    )]
    pattern: String,
    /// How values are written
    #[arg(short, long, value_enum, ignore_case = true)]
    encoding: Option<Encoding>,
    /// Do not strip leading slashes
    #[arg(long)]
    absolute_names: bool,
    /// The values alone
    #[arg(long)]
    only_values: bool,
    /// Show this help
    #[arg(long, action = clap::ArgAction::Help)]
    help: Option<bool>,
    #[arg(required = true)]
    files: Vec<OsString>,
}

#[derive(Parser, Debug)]
#[command(name = "setfattr", about = "Set extended attributes of files", disable_help_flag = true)]
struct Set {
    /// Set this attribute
    #[arg(short = 'n', long, value_name = "NAME", required_unless_present = "remove")]
    name: Option<OsString>,
    /// Its new value: text, or 0x…
    #[arg(short = 'v', long, value_name = "VALUE", default_value = "")]
    value: OsString,
    /// Remove this attribute
    #[arg(short = 'x', long, value_name = "NAME", conflicts_with = "name")]
    remove: Option<OsString>,
    /// Show this help
    #[arg(long, action = clap::ArgAction::Help)]
    help: Option<bool>,
    #[arg(required = true)]
    files: Vec<OsString>,
}

/// `getfattr`.
pub fn get(args: &[OsString]) -> ExitCode {
    let options: Get = super::parse("getfattr", args);
    let pattern = plain(&options.pattern);
    if pattern.contains(['[', '(', '|', '*', '+', '?', '$']) {
        eprintln!(
            "getfattr: {}: terrarium takes a part of a name here, or `^` and its beginning",
            options.pattern
        );
        return ExitCode::FAILURE;
    }
    let mut said = Said::default();
    for file in &options.files {
        if let Err(why) = show(&options, &pattern, file, &mut said) {
            eprintln!("{why}");
            said.failed = true;
        }
    }
    if said.failed { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

/// Of regular expressions as much as is typed here: a part of a name, or `^` and its beginning.
fn plain(pattern: &str) -> String {
    let pattern = if pattern == "-" { "" } else { pattern };
    pattern.replace("\\.", ".").trim_end_matches(".*").to_owned()
}

fn matches(pattern: &str, name: &str) -> bool {
    pattern
        .strip_prefix('^')
        .map_or_else(|| name.contains(pattern), |begin| name.starts_with(begin))
}

/// What is said once, however many files there are.
#[derive(Default)]
struct Said {
    slash: bool,
    failed: bool,
}

fn show(options: &Get, pattern: &str, file: &OsString, said: &mut Said) -> Result<(), String> {
    let shown = file.to_string_lossy();
    let failed = |e: io::Error| format!("getfattr: {shown}: {}", words(&e));
    let pairs = match &options.name {
        Some(name) => vec![
            named(file, name.as_bytes())
                .map_err(|e| format!("{shown}: {}: {}", name.to_string_lossy(), words(&e)))?,
        ],
        None => matching(options, pattern, file).map_err(failed)?,
    };
    if pairs.is_empty() {
        return Ok(());
    }
    let title = if options.absolute_names { &*shown } else { shown.trim_start_matches('/') };
    let mut out = Vec::new();
    if !options.only_values {
        if title.len() < shown.len() && !std::mem::replace(&mut said.slash, true) {
            eprintln!("getfattr: Removing leading '/' from absolute path names");
        }
        out.extend_from_slice(format!("# file: {title}\n").as_bytes());
    }
    for (key, value) in pairs {
        out.extend(line(options, &key, value.as_deref()));
    }
    if !options.only_values {
        out.push(b'\n');
    }
    // A reader that went away is no failure.
    let _ = io::Write::write_all(&mut io::stdout(), &out);
    Ok(())
}

/// A key, and its value if that is wanted.
type Pair = (Vec<u8>, Option<Vec<u8>>);

/// One attribute; a `trusted.` one of a volume is looked for under `user.` too.
fn named(file: &OsString, key: &[u8]) -> io::Result<Pair> {
    let other = key
        .strip_prefix(b"trusted.")
        .map(|rest| [b"user.", rest].concat())
        .filter(|k| is_internal(k));
    let value = match (value(file, key), other) {
        (Err(_), Some(other)) => value(file, &other)?,
        (outcome, _) => outcome?,
    };
    Ok((key.to_vec(), Some(value)))
}

/// All attributes whose names match, in order, a volume's own by their real names.
fn matching(options: &Get, pattern: &str, file: &OsString) -> io::Result<Vec<Pair>> {
    let mut pairs = vec![];
    for key in on(file, sys::list_xattrs)? {
        let internal = key.strip_prefix(b"user.").filter(|_| is_internal(&key));
        let name = internal.map_or(key.clone(), |rest| [b"trusted.", rest].concat());
        if !matches(pattern, &String::from_utf8_lossy(&name)) {
            continue;
        }
        let value = options.dump.then(|| value(file, &key)).transpose()?;
        pairs.push((name, value));
    }
    pairs.sort();
    Ok(pairs)
}

fn line(options: &Get, key: &[u8], value: Option<&[u8]>) -> Vec<u8> {
    match value {
        Some(value) if options.only_values => value.to_vec(),
        Some(value) => [key, b"=", &encoded(value, options.encoding), b"\n"].concat(),
        None => [key, b"\n"].concat(),
    }
}

/// A value as asked for; else as text if it is some, or in hexadecimal digits.
fn encoded(value: &[u8], encoding: Option<Encoding>) -> Vec<u8> {
    let is_text = value.iter().all(|b| matches!(b, b' '..=b'~' | b'\t' | b'\n' | 0x80..));
    match encoding.unwrap_or(if is_text { Encoding::Text } else { Encoding::Hex }) {
        Encoding::Hex => value.iter().fold(b"0x".to_vec(), |mut hex, b| {
            hex.extend_from_slice(format!("{b:02x}").as_bytes());
            hex
        }),
        Encoding::Text => {
            let quoted = value.iter().flat_map(|b| match b {
                b'"' | b'\\' => vec![b'\\', *b],
                0..b' ' | 0x7f => format!("\\{b:03o}").into_bytes(),
                _ => vec![*b],
            });
            std::iter::once(b'"').chain(quoted).chain([b'"']).collect()
        }
    }
}

/// `setfattr`.
pub fn set(args: &[OsString]) -> ExitCode {
    let options: Set = super::parse("setfattr", args);
    let value = match decoded(options.value.as_bytes()) {
        Ok(value) => value,
        Err(why) => {
            eprintln!("setfattr: {why}");
            return ExitCode::FAILURE;
        }
    };
    let mut code = ExitCode::SUCCESS;
    for file in &options.files {
        let outcome = match (&options.name, &options.remove) {
            (Some(name), _) => on(file, |of| sys::set_xattr(of, name.as_os_str(), &value, 0)),
            (None, Some(name)) => on(file, |of| sys::remove_xattr(of, name.as_os_str())),
            (None, None) => Ok(()),
        };
        if let Err(error) = outcome {
            eprintln!("setfattr: {}: {}", file.to_string_lossy(), words(&error));
            code = ExitCode::FAILURE;
        }
    }
    code
}

/// A value as it is typed: `0x…`, `"…"`, or plain.
fn decoded(typed: &[u8]) -> Result<Vec<u8>, String> {
    let text = String::from_utf8_lossy(typed);
    if let Some(hex) = text.strip_prefix("0x").or_else(|| text.strip_prefix("0X")) {
        let byte = |pair: &[u8]| {
            std::str::from_utf8(pair).ok().and_then(|p| u8::from_str_radix(p, 16).ok())
        };
        let bytes = hex.as_bytes().chunks(2).map(|pair| byte(pair).filter(|_| pair.len() == 2));
        return bytes.collect::<Option<_>>().ok_or_else(|| format!("bad input encoding: {text}"));
    }
    let bare = text.strip_prefix('"').and_then(|t| t.strip_suffix('"'));
    Ok(bare.map_or(typed.to_vec(), |bare| bare.as_bytes().to_vec()))
}

/// The kernel's words for an error, without its number; a missing attribute as the tools say it.
fn words(error: &io::Error) -> String {
    match error.raw_os_error() {
        Some(libc::ENODATA) => "No such attribute".into(),
        _ => error.to_string().split(" (os error").next().unwrap_or_default().to_owned(),
    }
}

/// Runs a call on a file, or on what a link leads to.
fn on<T>(file: &OsString, call: impl FnOnce(Of<'_>) -> nix::Result<T>) -> io::Result<T> {
    Ok(call(Of::Path(&std::fs::canonicalize(file)?))?)
}

/// The value of an attribute.
pub fn value(file: &OsString, key: &[u8]) -> io::Result<Vec<u8>> {
    on(file, |of| sys::get_xattr(of, key))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Values look as the real tool writes them: quoted text with octal escapes, hex.
    #[test]
    fn values_are_written_as_the_real_tool_does() {
        assert_eq!(encoded(b"a\"b", None), b"\"a\\\"b\"");
        assert_eq!(encoded(b"x\0", Some(Encoding::Text)), b"\"x\\000\"");
        assert_eq!(encoded(&[0, 0x12, 0xff], Some(Encoding::Hex)), b"0x0012ff");
        assert_eq!(encoded(b"\x01", None), b"0x01");
    }

    /// What manuals and labs type after `-m`.
    #[test]
    fn names_are_matched_as_manuals_type_it() {
        let fits = |pattern: &str, name| matches(&plain(pattern), name);
        assert!(fits(".", "trusted.gfid") && fits("-", "user.x") && fits("^user\\.", "user.x"));
        assert!(fits("trusted.*", "trusted.afr.gv0-client-2") && !fits("^user\\.", "trusted.gfid"));
    }

    /// What is typed for setfattr: hex, quoted, plain; nonsense is refused with words.
    #[test]
    fn values_are_read_as_they_are_typed() {
        assert_eq!(decoded(b"0x00ff"), Ok(vec![0, 255]));
        assert_eq!(decoded(b"\"a b\""), Ok(b"a b".to_vec()));
        assert_eq!(decoded(b"gv0-client-1"), Ok(b"gv0-client-1".to_vec()));
        assert!(decoded(b"0xabc").is_err() && decoded(b"0xzz").is_err());
    }
}
