//! Checks a branch directory for problems, as AUFS's `auchk` does. It changes nothing.
//!
//! It finds invalid whiteouts and the files left behind when a union's process was killed. If the
//! branch is in use, the check also reports copy-ups that are still in progress and pseudo-links
//! that are still needed.

use std::ffi::OsStr;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::Path;

use serde::Serialize;

use crate::union::reserved_names;

/// One problem in a branch.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub(super) struct Finding {
    /// The path within the branch.
    pub path: String,
    pub what: What,
}

/// The kinds of problem.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum What {
    /// A name and its whiteout side by side.
    NameAndWhiteout,
    /// A whiteout or marker that is not a regular file.
    BadWhiteout,
    /// An unfinished object with a temporary name.
    Unfinished,
    /// A pseudo-link.
    PseudoLink,
    /// The copy of an unlinked file.
    Orphan,
}

/// Returns the problems in a branch, sorted by path.
pub(super) fn check(branch: &Path) -> std::io::Result<Vec<Finding>> {
    let mut found = Vec::new();
    scan(branch, branch, &mut found)?;
    found.sort_by(|a, b| a.path.cmp(&b.path));
    Ok(found)
}

fn scan(branch: &Path, dir: &Path, found: &mut Vec<Finding>) -> std::io::Result<()> {
    for entry in fs::read_dir(dir)? {
        let entry = entry?;
        let (name, path) = (entry.file_name(), entry.path());
        let kind = entry.file_type()?;
        let mut add = |path: &Path, what| {
            let path = path.strip_prefix(branch).unwrap_or(path).to_string_lossy().into_owned();
            found.push(Finding { path, what });
        };
        if name == reserved_names::PLINK || name == reserved_names::ORPHAN {
            let what = if name == reserved_names::PLINK { What::PseudoLink } else { What::Orphan };
            for left in fs::read_dir(&path)? {
                add(&left?.path(), what);
            }
        } else if let Some(hidden) = reserved_names::hidden_by(&name) {
            if !kind.is_file() {
                add(&path, What::BadWhiteout);
            } else if dir.join(hidden).symlink_metadata().is_ok() {
                add(&path, What::NameAndWhiteout);
            }
        } else if is_temporary(&name) {
            add(&path, What::Unfinished);
        } else if kind.is_dir() {
            scan(branch, &path, found)?;
        }
    }
    Ok(())
}

/// Returns true for a name of the form `.wh..wh.NAME.XXXX`.
fn is_temporary(name: &OsStr) -> bool {
    let bytes = name.as_bytes();
    let tail = bytes.len().checked_sub(5).map(|at| &bytes[at..]);
    bytes.starts_with(reserved_names::META)
        && tail.is_some_and(|t| t[0] == b'.' && t[1..].iter().all(u8::is_ascii_hexdigit))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn leftovers_and_bad_whiteouts_are_found() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        fs::create_dir_all(at("d")).unwrap();
        fs::create_dir(at(reserved_names::PLINK)).unwrap();
        for file in [
            reserved_names::BASE,
            "f",
            ".wh.f",
            ".wh.gone",
            "d/.wh..wh..opq",
            "d/.wh..wh.big.00a1",
            ".wh..wh.plnk/12.34",
        ] {
            fs::write(at(file), b"").unwrap();
        }
        fs::create_dir(at("d/.wh.odd")).unwrap();
        let found = check(dir.path()).unwrap();
        let actual: Vec<(&str, What)> = found.iter().map(|f| (f.path.as_str(), f.what)).collect();
        let expected = [
            (".wh..wh.plnk/12.34", What::PseudoLink),
            (".wh.f", What::NameAndWhiteout),
            ("d/.wh..wh.big.00a1", What::Unfinished),
            ("d/.wh.odd", What::BadWhiteout),
        ];
        assert_eq!(actual, expected);
    }
}
