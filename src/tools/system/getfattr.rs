//! `getfattr` and `setfattr`, as in the package *attr*.
//!
//! A world has its own versions because the host may lack them, and because the kernel refuses
//! `trusted.*` attributes in a user namespace. These tools store such attributes under `user.*` and
//! show them under their original names, so commands from manuals work unchanged.
//!
//! Not supported: recursion (`-R`), restoring a dump, and base64. Binary values are shown in hex.

use std::ffi::OsString;
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::process::ExitCode;

use clap::{Parser, ValueEnum};

use super::pattern::Pattern;
use crate::i18n::Message;
use crate::sys::{self, Of};
use crate::volume::xattr::is_internal;

/// The output format of values.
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
    /// Only names that match this regular expression; `-` matches all names
    #[arg(
        short = 'm',
        long = "match",
        value_name = "PATTERN",
        default_value = "^user\\.",
        allow_hyphen_values = true
    )]
    pattern: String,
    /// Encode values in this format
    #[arg(short, long, value_enum, ignore_case = true)]
    encoding: Option<Encoding>,
    /// Do not strip leading slashes
    #[arg(long)]
    absolute_names: bool,
    /// Print only the values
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
    /// The new value: text, or hex digits after 0x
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
    let pattern = match compile(&options.pattern) {
        Ok(pattern) => pattern,
        Err(error) => {
            eprintln!("getfattr: {error}");
            return ExitCode::FAILURE;
        }
    };
    let mut progress = Progress::default();
    for file in &options.files {
        if let Err(why) = show(&options, &pattern, file, &mut progress) {
            eprintln!("{why}");
            progress.failed = true;
        }
    }
    if progress.failed { ExitCode::FAILURE } else { ExitCode::SUCCESS }
}

fn compile(pattern: &str) -> Result<Pattern, Message> {
    Pattern::new(if ["-", ""].contains(&pattern) { "." } else { pattern })
}

/// State that is kept across files, so that the warning about slashes is printed only once.
#[derive(Default)]
struct Progress {
    warned: bool,
    failed: bool,
}

fn show(
    options: &Get,
    pattern: &Pattern,
    file: &OsString,
    progress: &mut Progress,
) -> Result<(), String> {
    let shown = file.to_string_lossy();
    let failed = |e: io::Error| format!("getfattr: {shown}: {}", describe(&e));
    let pairs = match &options.name {
        Some(name) => vec![
            named(file, name.as_bytes())
                .map_err(|e| format!("{shown}: {}: {}", name.to_string_lossy(), describe(&e)))?,
        ],
        None => matching(options, pattern, file).map_err(failed)?,
    };
    if pairs.is_empty() {
        return Ok(());
    }
    let title = if options.absolute_names { &*shown } else { shown.trim_start_matches('/') };
    let mut out = Vec::new();
    if !options.only_values {
        if title.len() < shown.len() && !std::mem::replace(&mut progress.warned, true) {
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
    // A closed pipe is not an error.
    let _ = io::Write::write_all(&mut io::stdout(), &out);
    Ok(())
}

/// A name, and its value if values were requested.
type Pair = (Vec<u8>, Option<Vec<u8>>);

/// Reads one attribute.
fn named(file: &OsString, key: &[u8]) -> io::Result<Pair> {
    // A volume also answers `trusted.glusterfs.pathinfo` under a name that the kernel lets through.
    let key_in_world = match key {
        b"trusted.glusterfs.pathinfo" => b"glusterfs.pathinfo".to_vec(),
        _ => stored_name(key),
    };
    let value = value(file, key).or_else(|_| value(file, &key_in_world))?;
    Ok((key.to_vec(), Some(value)))
}

/// Returns the name under which an attribute is stored. `trusted.X` becomes `user.X` if it belongs
/// to GlusterFS, because bricks use that name, and `user.trusted.X` otherwise.
fn stored_name(key: &[u8]) -> Vec<u8> {
    match key.strip_prefix(b"trusted.") {
        Some(rest) if is_internal(key) => [b"user.", rest].concat(),
        Some(_) => [b"user.", key].concat(),
        None => key.to_vec(),
    }
}

/// Reverses [`stored_name`].
fn shown_name(key: &[u8]) -> Vec<u8> {
    match key.strip_prefix(b"user.") {
        Some(rest) if is_internal(key) => [b"trusted.", rest].concat(),
        Some(rest) if rest.starts_with(b"trusted.") => rest.to_vec(),
        _ => key.to_vec(),
    }
}

/// Returns all matching attributes, sorted by the names that the user sees.
fn matching(options: &Get, pattern: &Pattern, file: &OsString) -> io::Result<Vec<Pair>> {
    let mut pairs = vec![];
    for key in on(file, sys::list_xattrs)? {
        let name = shown_name(&key);
        if !pattern.matches(&String::from_utf8_lossy(&name)) {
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

/// Encodes a value as requested. The default is text if the value is printable, and hex otherwise.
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
        let Some(name) = options.name.as_ref().or(options.remove.as_ref()) else { break };
        let change = |key: &[u8]| match options.name {
            Some(_) => on(file, |of| sys::set_xattr(of, key, &value, 0)),
            None => on(file, |of| sys::remove_xattr(of, key)),
        };
        let outcome = change(name.as_bytes()).or_else(|_| change(&stored_name(name.as_bytes())));
        if let Err(error) = outcome {
            eprintln!("setfattr: {}: {}", file.to_string_lossy(), describe(&error));
            code = ExitCode::FAILURE;
        }
    }
    code
}

/// Decodes a value given as `0x…`, `"…"` or plain text.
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

/// Returns an error's description as the real tools print it, without the error number.
fn describe(error: &io::Error) -> String {
    match error.raw_os_error() {
        Some(libc::ENODATA) => "No such attribute".into(),
        _ => error.to_string().split(" (os error").next().unwrap_or_default().to_owned(),
    }
}

/// Runs `call` on a file, following symbolic links.
fn on<T>(file: &OsString, call: impl FnOnce(Of<'_>) -> nix::Result<T>) -> io::Result<T> {
    Ok(call(Of::Path(&std::fs::canonicalize(file)?))?)
}

/// Returns the value of an attribute.
pub fn value(file: &OsString, key: &[u8]) -> io::Result<Vec<u8>> {
    on(file, |of| sys::get_xattr(of, key))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The real tool prints quoted text with octal escapes, or hex.
    #[test]
    fn values_are_written_as_the_real_tool_does() {
        assert_eq!(encoded(b"a\"b", None), b"\"a\\\"b\"");
        assert_eq!(encoded(b"x\0", Some(Encoding::Text)), b"\"x\\000\"");
        assert_eq!(encoded(&[0, 0x12, 0xff], Some(Encoding::Hex)), b"0x0012ff");
        assert_eq!(encoded(b"\x01", None), b"0x01");
    }

    /// These patterns come from manuals and labs.
    #[test]
    fn names_are_matched_as_manuals_type_it() {
        let fits = |pattern: &str, name| compile(pattern).unwrap().matches(name);
        assert!(
            fits("dht$", "trusted.glusterfs.dht") && !fits("dht$", "trusted.glusterfs.dht.mds")
        );
        assert!(fits(".", "trusted.gfid") && fits("-", "user.x") && fits("^user\\.", "user.x"));
        assert!(fits("trusted.*", "trusted.afr.gv0-client-2") && !fits("^user\\.", "trusted.gfid"));
    }

    /// Hex, quoted and plain values are accepted, and invalid hex is refused.
    #[test]
    fn values_are_read_as_they_are_typed() {
        assert_eq!(decoded(b"0x00ff"), Ok(vec![0, 255]));
        assert_eq!(decoded(b"\"a b\""), Ok(b"a b".to_vec()));
        assert_eq!(decoded(b"gv0-client-1"), Ok(b"gv0-client-1".to_vec()));
        assert!(decoded(b"0xabc").is_err() && decoded(b"0xzz").is_err());
    }
}
