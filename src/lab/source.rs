//! Reads the YAML files of labs, and locates errors in them.

use std::path::PathBuf;

use include_dir::Dir;
use serde::de::DeserializeOwned;

use super::lint::Odd;
use super::sealed_log::digest;
use super::text::tr;
use crate::files::{self, FileError, Problem};
use crate::world::command::near;

/// The size limit of each lab file. The largest built-in one has about 30 KiB.
const MAX_BYTES: u64 = 1 << 20;

/// Returns `:LINE:COLUMN`, or nothing if the error concerns the whole file.
fn place(line: usize, column: usize) -> String {
    if line == 0 { String::new() } else { format!(":{line}:{column}") }
}

/// An error in a lab file, with its location.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{file}{}: {what}", place(*.line, *.column))]
pub struct Bad {
    /// The path of the file.
    pub file: String,
    /// The line number, counted from 1, or 0 if the error concerns the whole file.
    pub line: usize,
    /// The column number, counted from 1, or 0 if the error concerns the whole line.
    pub column: usize,
    /// What is wrong and what was expected.
    pub what: String,
}

/// Where lab files are read from.
#[derive(Debug, Clone)]
pub enum Source {
    /// The labs that are compiled into the program.
    BuiltIn(&'static Dir<'static>),
    Folder(PathBuf),
}

impl Source {
    /// Returns the sorted names of the folders that contain a lab.
    ///
    /// # Errors
    /// Fails if the folder cannot be read or contains no lab.
    pub fn labs(&self) -> Result<Vec<String>, Bad> {
        let mut labs = self.list("")?;
        labs.retain(|lab| self.has(&format!("{lab}/lab.yaml")));
        if labs.is_empty() {
            let id = if self.has("lab.yaml") { "lab-name-parent-folder" } else { "lab-none-here" };
            return Err(self.bad("", tr!(id)));
        }
        Ok(labs)
    }

    /// Returns the sorted names in a folder.
    pub(super) fn list(&self, path: &str) -> Result<Vec<String>, Bad> {
        let paths: Vec<PathBuf> = match self {
            Self::BuiltIn(root) => {
                let dir = if path.is_empty() { Some(*root) } else { root.get_dir(path) };
                dir.into_iter().flat_map(Dir::entries).map(|entry| entry.path().into()).collect()
            }
            Self::Folder(folder) => std::fs::read_dir(folder.join(path))
                .map_err(|e| self.bad(path, e.to_string()))?
                .filter_map(|entry| Some(entry.ok()?.path()))
                .collect(),
        };
        let names = paths.iter().filter_map(|path| path.file_name());
        let mut names: Vec<_> = names.map(|name| name.to_string_lossy().into_owned()).collect();
        names.sort();
        Ok(names)
    }

    fn bad(&self, path: &str, what: String) -> Bad {
        Bad { file: self.name(path), line: 0, column: 0, what }
    }

    /// Returns the path to show in an error.
    fn name(&self, path: &str) -> String {
        match self {
            Self::BuiltIn(_) => format!("labs/{path}"),
            Self::Folder(folder) => folder.join(path).display().to_string(),
        }
    }

    pub(super) fn has(&self, path: &str) -> bool {
        match self {
            Self::BuiltIn(dir) => dir.contains(path),
            Self::Folder(folder) => folder.join(path).exists(),
        }
    }

    /// Reads a file in any supported encoding.
    pub(super) fn read(&self, path: &str) -> Result<Origin, Bad> {
        let file = self.name(path);
        let bad = |error: FileError| {
            // The location is printed in front of the message, so do not repeat the path.
            let what = error.to_string();
            self.bad(path, what.strip_prefix(&format!("{file}: ")).unwrap_or(&what).into())
        };
        let problem = |problem| bad(FileError::new(file.as_ref(), problem));
        let bytes = match self {
            Self::BuiltIn(dir) => {
                let missing = || problem(Problem::Io(std::io::ErrorKind::NotFound.into()));
                dir.get_file(path).ok_or_else(missing)?.contents().to_vec()
            }
            Self::Folder(folder) => {
                files::read_limited(&folder.join(path), MAX_BYTES).map_err(bad)?
            }
        };
        let decoded = files::text::decode(&bytes).ok_or_else(|| problem(Problem::NotText))?;
        let notice = decoded.notice(file.as_ref()).map(|notice| notice.to_string());
        Ok(Origin { file, text: decoded.text, digest: digest(&[&bytes[..]]), notice })
    }

    pub(super) fn yaml<T: DeserializeOwned>(&self, path: &str) -> Result<(T, Origin), Bad> {
        let origin = self.read(path)?;
        Ok((origin.parse()?, origin))
    }
}

impl Origin {
    /// Wraps a text that was read earlier.
    pub fn of_text(text: &str, digest: &str) -> Self {
        Self { file: String::new(), text: text.into(), digest: digest.into(), notice: None }
    }

    pub fn parse<T: DeserializeOwned>(&self) -> Result<T, Bad> {
        if let Some(line) = too_deep(&self.text) {
            let what = tr!("lab-too-deep", limit = DEEPEST);
            return Err(Bad { file: self.file.clone(), line, column: 0, what });
        }
        // A syntax error can look like a missing field to serde, so report it first.
        let syntax_error = || serde_yaml::from_str::<serde_yaml::Value>(&self.text).err();
        serde_yaml::from_str(&self.text).map_err(|e| self.bad_yaml(&syntax_error().unwrap_or(e)))
    }
}

/// The limit on open brackets. The YAML parser takes quadratic time in the nesting depth.
const DEEPEST: usize = 500;

/// Returns the first line on which too many brackets are open.
fn too_deep(text: &str) -> Option<usize> {
    let (mut line, mut open) = (1, 0_usize);
    text.bytes().find_map(|byte| {
        match byte {
            b'\n' => line += 1,
            b'[' | b'{' => open += 1,
            b']' | b'}' => open = open.saturating_sub(1),
            _ => {}
        }
        (open > DEEPEST).then_some(line)
    })
}

/// The text of a loaded file, kept to find the location of an error.
pub(super) struct Origin {
    file: String,
    pub text: String,
    /// The digest of the file's bytes.
    pub digest: String,
    /// A notice for the user, if the encoding had to be guessed.
    pub notice: Option<String>,
}

impl Origin {
    /// Converts a parser error and adds advice, as follows:
    ///
    /// * An unterminated key, bracket or quote is reported at the position where it starts.
    /// * An error at the start of a line gets advice about indentation.
    /// * An error later in the line gets the advice to quote the text, which is the usual fix.
    fn bad_yaml(&self, error: &serde_yaml::Error) -> Bad {
        let mut at = error.location().map_or((0, 0), |at| (at.line(), at.column()));
        let said = error.to_string();
        let (what, rest) = said.split_once(" at line ").unwrap_or((&said, ""));
        let begun = ["simple key", "flow", "quoted"].into_iter().find(|kind| rest.contains(kind));
        if let Some((line, column)) =
            begun.and(rest.rsplit_once(" at line ")).and_then(|it| it.1.split_once(" column "))
        {
            at = (line.parse().unwrap_or(0), column.parse().unwrap_or(0));
        }
        let line = self.text.lines().nth(at.0.saturating_sub(1)).unwrap_or_default();
        let before: String = line.chars().take(at.1.saturating_sub(1)).collect();
        let is_key = |c: char| c.is_alphanumeric() || c == '_';
        let advice = match begun {
            Some("simple key") => Some("lab-yaml-key"),
            None if !rest.contains(", while ") && !what.ends_with("in this context") => None,
            None if line.trim_start_matches(' ').starts_with('\t') => Some("lab-yaml-tab"),
            None if before.trim_start_matches([' ', '-']).chars().all(is_key) => {
                Some("lab-yaml-indent")
            }
            None if before.ends_with('\'') => Some("lab-yaml-apostrophe"),
            None => Some("lab-yaml-quotes"),
            Some(_) => None,
        };
        let advice = advice.map_or_else(String::new, |id| format!("; {}", tr!(id)));
        self.error(at, &format!("{what}{advice}"))
    }

    /// Builds the error. If serde listed the valid names, suggests the closest one.
    fn error(&self, (line, column): (usize, usize), what: &str) -> Bad {
        let meant = what.split_once(", expected ").and_then(|(said, names)| {
            let word = said.rsplit('`').nth(1)?.trim_matches(['{', '}']);
            near(
                word,
                names
                    .trim_start_matches("one of")
                    .split(|c| " ,`()".contains(c))
                    .filter(|name| name.len() > 2),
            )
        });
        let meant = meant
            .map_or(String::new(), |name| format!("; {}", tr!("lab-did-you-mean", name = name)));
        Bad { file: self.file.clone(), line, column, what: format!("{what}{meant}") }
    }

    /// Finds the position of an invalid word in the file. The search starts at the line that names
    /// the word's step, and takes the first whole-word match.
    pub fn bad(&self, Odd { step, word: text, what }: Odd) -> Bad {
        let lines = || self.text.lines().enumerate();
        let names_step =
            |line: &str| line.trim_start().trim_start_matches("- ") == format!("id: {step}");
        let start = lines().find(|(_, line)| names_step(line)).map_or(0, |(i, _)| i);
        let word = |line: &str| {
            line.match_indices(&text).map(|(i, _)| i).find(|i| {
                let end = line[i + text.len()..].chars().next();
                let begin = line[..*i].chars().next_back();
                let joined = |c: Option<char>| {
                    c.is_some_and(|c| c.is_alphanumeric() || c == '-' || c == '_')
                };
                !joined(begin) && !joined(end)
            })
        };
        let at = lines()
            .skip(start)
            .find_map(|(i, line)| Some((i + 1, line[..word(line)?].chars().count() + 1)));
        let (line, column) = at.unwrap_or((start + 1, 1));
        Bad { file: self.file.clone(), line, column, what }
    }
}
