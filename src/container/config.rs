//! LXC's `config` file, line by line.
//!
//! A file is a list of `key = value`; `#` begins a comment line; an empty value empties a list; the same key may
//! come many times; `lxc.include` puts another file (or every `*.conf` of a directory) in its place. The meaning of
//! keys is the next module's ([`super::spec`]); here is only their form, and their older names.
//!
//! Source: lxc.container.conf(5).

/// How deep files may include each other.
const DEEPEST_INCLUDE: usize = 16;

/// One `key = value` of a configuration, and where it stood.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Entry {
    /// The key in today's spelling ([`modern`]).
    pub key: String,
    /// The key as it was written.
    pub written: String,
    /// The value without surrounding blanks and quotes; empty to empty a list.
    pub value: String,
    /// `FILE:LINE`.
    pub at: String,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{at}: {why}")]
pub struct Malformed {
    pub at: String,
    /// What is wrong, and what would be right.
    pub why: String,
}

/// Finds what `lxc.include` names: a list of (path, text), several for a directory. The error is in words.
pub type Include<'a> = &'a mut dyn FnMut(&str) -> Result<Vec<(String, String)>, String>;

/// Reads a file's text: the entries in the order in which they take effect, includes put in their places.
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
            return Err(fail(format!("lxc.include of {} goes in circles", entry.value)));
        }
        let files = include(&entry.value)
            .map_err(|why| fail(format!("cannot include {}: {why}", entry.value)))?;
        for (file, text) in files {
            entries.extend(read_at(&file, &text, include, depth + 1)?);
        }
    }
    Ok(entries)
}

fn entry_of(line: &str, at: String) -> Result<Entry, Malformed> {
    // Where the first `=` was left out, a later one does not end the key.
    let Some((key, value)) = line.split_once('=').filter(|(key, _)| !key.trim().contains(' '))
    else {
        return Err(Malformed { at, why: format!("`{line}` is not `key = value`") });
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

/// A key in today's spelling: what the homework's picture calls `lxc.rootfs` and `lxc.utsname`.
pub fn modern(key: &str) -> String {
    match key {
        "lxc.rootfs" => "lxc.rootfs.path".into(),
        "lxc.utsname" => "lxc.uts.name".into(),
        other => other.into(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn none(_: &str) -> Result<Vec<(String, String)>, String> {
        Err("no such file".into())
    }

    /// What is wrong is said with its file and line; a file that includes itself ends.
    #[test]
    fn errors_name_the_place() {
        let said =
            read("config", "lxc.uts.name = a\nnonsense\n", &mut none).unwrap_err().to_string();
        assert_eq!(said, "config:2: `nonsense` is not `key = value`");
        let line = "lxc.mount.entry /srv srv none bind,create=dir 0 0";
        assert!(read("config", line, &mut none).is_err(), "{line}");
        let said = read("config", "lxc.include = /x\n", &mut none).unwrap_err().to_string();
        assert_eq!(said, "config:1: cannot include /x: no such file");
        let mut circle =
            |path: &str| Ok(vec![(path.to_string(), "lxc.include = /x\n".to_string())]);
        assert!(
            read("config", "lxc.include = /x\n", &mut circle).unwrap_err().why.contains("circles")
        );
    }
}
