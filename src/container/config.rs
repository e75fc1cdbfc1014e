//! The syntax of LXC's `config` file.
//!
//! A file is a list of `key = value` lines, and `#` starts a comment line. A key may be repeated,
//! and an empty value clears a list. `lxc.include` inserts another file, or every `*.conf` file of
//! a directory. This module also translates old key names; [`super::spec`] interprets the keys.
//!
//! See lxc.container.conf(5).

use super::wording::explain;

/// The maximum nesting of `lxc.include`.
const DEEPEST_INCLUDE: usize = 16;

/// One `key = value` line and its position.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The current name of the key (see [`modern`]).
    pub key: String,
    /// The key as it was written.
    pub written: String,
    /// The value without surrounding spaces and quotes. An empty value clears a list.
    pub value: String,
    /// `FILE:LINE`.
    pub at: String,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{at}: {why}")]
pub struct Malformed {
    pub at: String,
    /// What is wrong and how to correct it.
    pub why: String,
}

/// Resolves an `lxc.include` path to (path, text) pairs, one for each file, or to an error message.
pub type Include<'a> = &'a mut dyn FnMut(&str) -> Result<Vec<(String, String)>, String>;

/// Parses a config file. Returns its entries in the order in which they apply, with includes
/// expanded.
pub fn read(file: &str, text: &str, include: Include) -> Result<Vec<Entry>, Malformed> {
    read_at(file, text, include, 0)
}

fn read_at(
    file: &str,
    text: &str,
    include: Include,
    depth: usize,
) -> Result<Vec<Entry>, Malformed> {
    let mut entries = Vec::new();
    for (number, line) in text.lines().enumerate() {
        let line = line.trim();
        if line.is_empty() || line.starts_with('#') {
            continue;
        }
        let entry = entry_of(line, format!("{file}:{}", number + 1))?;
        if entry.key != "lxc.include" {
            entries.push(entry);
            continue;
        }
        let fail = |why: String| Malformed { at: entry.at.clone(), why };
        if depth == DEEPEST_INCLUDE {
            return Err(fail(explain("container-include-cycle", &entry.value).to_string()));
        }
        let files = include(&entry.value).map_err(|why| fail(format!("lxc.include: {why}")))?;
        for (file, text) in files {
            entries.extend(read_at(&file, &text, include, depth + 1)?);
        }
    }
    Ok(entries)
}

/// Parses one line. `at` is its position, for error messages.
pub(crate) fn entry_of(line: &str, at: String) -> Result<Entry, Malformed> {
    // A line such as `KEY a=b` lacks the `=` after its key. Do not mistake the `=` in its value for
    // the separator.
    let Some((key, value)) = line.split_once('=').filter(|(key, _)| !key.trim().contains(' '))
    else {
        return Err(Malformed { at, why: explain("container-not-key-value", line).to_string() });
    };
    let written = key.trim().to_string();
    Ok(Entry { key: modern(&written), written, value: unquoted(value.trim()).into(), at })
}

fn unquoted(value: &str) -> &str {
    for quote in ['"', '\''] {
        if let Some(inner) = value.strip_prefix(quote).and_then(|v| v.strip_suffix(quote)) {
            return inner;
        }
    }
    value
}

/// Returns the current name of a key that LXC 2.1 renamed, such as `lxc.rootfs` or `lxc.utsname`.
pub fn modern(key: &str) -> String {
    let renamed = RENAMED.iter().find(|(old, _)| *old == key);
    renamed.map_or(key, |(_, new)| new).into()
}

const RENAMED: &[(&str, &str)] = &[
    ("lxc.rootfs", "lxc.rootfs.path"),
    ("lxc.utsname", "lxc.uts.name"),
    ("lxc.mount", "lxc.mount.fstab"),
    ("lxc.tty", "lxc.tty.max"),
    ("lxc.devttydir", "lxc.tty.dir"),
    ("lxc.pts", "lxc.pty.max"),
    ("lxc.console", "lxc.console.path"),
    ("lxc.haltsignal", "lxc.signal.halt"),
    ("lxc.rebootsignal", "lxc.signal.reboot"),
    ("lxc.stopsignal", "lxc.signal.stop"),
    ("lxc.id_map", "lxc.idmap"),
    ("lxc.init_cmd", "lxc.init.cmd"),
    ("lxc.init_uid", "lxc.init.uid"),
    ("lxc.init_gid", "lxc.init.gid"),
    ("lxc.aa_profile", "lxc.apparmor.profile"),
    ("lxc.aa_allow_incomplete", "lxc.apparmor.allow_incomplete"),
    ("lxc.se_context", "lxc.selinux.context"),
    ("lxc.seccomp", "lxc.seccomp.profile"),
    ("lxc.logfile", "lxc.log.file"),
    ("lxc.loglevel", "lxc.log.level"),
    ("lxc.syslog", "lxc.log.syslog"),
];

/// Returns `text` with the value of some entries replaced. `replace` is called for each entry with
/// the key's current (LXC 2.1 or later) name and the value. Comments and all other lines are kept
/// as they were written.
pub(crate) fn rewrite(text: &str, mut replace: impl FnMut(&str, &str) -> Option<String>) -> String {
    let rewritten = |line: &str| {
        let entry = entry_of(line.trim(), String::new()).ok();
        let entry = entry.filter(|entry| !entry.key.starts_with('#'));
        match entry.and_then(|entry| Some((replace(&entry.key, &entry.value)?, entry.key))) {
            Some((value, key)) => format!("{key} = {value}\n"),
            None => format!("{line}\n"),
        }
    };
    text.lines().map(rewritten).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn none(_: &str) -> Result<Vec<(String, String)>, String> {
        Err("no such file".into())
    }

    #[test]
    fn rewriting_changes_only_the_chosen_entries() {
        let text = "#lxc.utsname=old\nlxc.utsname=a\nlxc.mount.entry = /x y none bind 0 0\n";
        let new = rewrite(text, |key, _| (key == "lxc.uts.name").then(|| "b".into()));
        assert_eq!(new, text.replace("lxc.utsname=a", "lxc.uts.name = b"));
    }

    /// An error names its file and line, and a file that includes itself is detected.
    #[test]
    fn errors_name_the_place() {
        let said =
            read("config", "lxc.uts.name = a\nnonsense\n", &mut none).unwrap_err().to_string();
        assert!(said.starts_with("config:2: `nonsense`"), "{said}");
        let line = "lxc.mount.entry /srv srv none bind,create=dir 0 0";
        assert!(read("config", line, &mut none).is_err(), "{line}");
        let said = read("config", "lxc.include = /x\n", &mut none).unwrap_err().to_string();
        assert_eq!(said, "config:1: lxc.include: no such file");
        let mut circle =
            |path: &str| Ok(vec![(path.to_string(), "lxc.include = /x\n".to_string())]);
        assert!(read("config", "lxc.include = /x\n", &mut circle).unwrap_err().why.contains("/x"));
    }
}
