//! The course file: one YAML file that a teacher hands out and later uses for grading.
//!
//! The file holds the course key, the details for the report's cover, the pattern for file names,
//! and the labs that are graded. A teacher's own lab is given in one of two ways: the `folder`
//! field names a folder beside the course file or, once the course file is packed, the `files`
//! field holds the contents of that folder.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::path::{Path, PathBuf};

use serde::de::value::MapAccessDeserializer;
use serde::de::{self, MapAccess, Visitor};
use serde::{Deserialize, Deserializer, Serialize};

use super::one_line;
use crate::files::{FileError, text, typed};
use crate::i18n::Message;
use crate::lab::progress::Student;

/// The size limit of a course file, in bytes.
pub(crate) const LIMIT: u64 = 4 << 20;
/// The largest number of brackets that may be open at once. The YAML parser's running time is
/// quadratic in this number.
const NESTING_LIMIT: usize = 500;
/// The longest file name that the pattern may give, in bytes, leaving space for an extension.
const NAME_LIMIT: usize = 200;

/// The labs that are graded if there is no course file.
pub(crate) const ORIGINAL_LABS: [&str; 7] = crate::lab::course::HOMEWORK;

/// The points that each lab is worth, by lab id. Labs that are not listed are not graded.
pub(crate) type Weights = BTreeMap<String, f64>;

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct CourseFile {
    pub schema: u64,
    pub key: String,
    #[serde(default)]
    pub cover: CoverDetails,
    /// The pattern for the names of submitted files; see [`file_stem`].
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub file_name: String,
    #[serde(default = "original_labs", deserialize_with = "labs")]
    pub labs: Vec<CourseLab>,
}

/// The text on the report's cover, apart from the student and the date.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct CoverDetails {
    pub school: String,
    pub course: String,
    pub assignment: String,
    pub class: String,
    pub teacher: String,
}

impl CoverDetails {
    /// Fills the empty fields from `other`.
    pub fn or(self, other: Self) -> Self {
        let or = |own: String, other: String| if own.is_empty() { other } else { own };
        Self {
            school: or(self.school, other.school),
            course: or(self.course, other.course),
            assignment: or(self.assignment, other.assignment),
            class: or(self.class, other.class),
            teacher: or(self.teacher, other.teacher),
        }
    }
}

/// A lab that is graded.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct CourseLab {
    pub id: String,
    /// The points that the lab is worth. The default is the sum of its steps' points.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub weight: Option<f64>,
    /// The folder of the teacher's own lab, relative to the course file.
    #[serde(skip_serializing_if = "Option::is_none")]
    folder: Option<PathBuf>,
    /// The files of the teacher's own lab, by name. Empty for a built-in lab.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub files: BTreeMap<String, String>,
}

impl CourseLab {
    fn built_in(id: &str) -> Self {
        Self { id: id.into(), ..Self::default() }
    }

    /// Replaces `folder` with the YAML files in it.
    fn pack(&mut self, base: &Path) -> Result<(), Message> {
        let Some(folder) = self.folder.take() else { return Ok(()) };
        let folder = base.join(folder.to_string_lossy().replace('\\', "/"));
        if self.id.is_empty() {
            self.id = folder.file_name().unwrap_or_default().to_string_lossy().into();
        }
        let no_lab = || Message::new("course-file-no-folder").with("folder", folder.display());
        for entry in std::fs::read_dir(&folder).map_err(|_| no_lab())?.flatten() {
            let name = entry.file_name().to_string_lossy().into_owned();
            if name.ends_with(".yaml") && is_plain_name(&name) {
                let file = text::read(&entry.path(), LIMIT).map_err(|error| error.message())?;
                self.files.insert(name, file.text);
            }
        }
        if self.files.contains_key("lab.yaml") { Ok(()) } else { Err(no_lab()) }
    }
}

fn original_labs() -> Vec<CourseLab> {
    ORIGINAL_LABS.map(CourseLab::built_in).into()
}

/// Deserialises a list whose items are lab ids or maps.
fn labs<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<CourseLab>, D::Error> {
    struct Item(CourseLab);
    struct ItemVisitor;
    impl<'de> Visitor<'de> for ItemVisitor {
        type Value = Item;

        fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
            f.write_str("a lab id, or a map with `id` or `folder`")
        }

        fn visit_str<E: de::Error>(self, id: &str) -> Result<Item, E> {
            Ok(Item(CourseLab::built_in(id)))
        }

        fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Item, A::Error> {
            CourseLab::deserialize(MapAccessDeserializer::new(map)).map(Item)
        }
    }
    impl<'de> Deserialize<'de> for Item {
        fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
            from.deserialize_any(ItemVisitor)
        }
    }
    Ok(Vec::<Item>::deserialize(from)?.into_iter().map(|item| item.0).collect())
}

/// Returns true if `name` can be used as one component of a path.
fn is_plain_name(name: &str) -> bool {
    let is_allowed = |c: char| c.is_alphanumeric() || "-_. ".contains(c);
    !name.is_empty() && !name.starts_with('.') && name.chars().all(is_allowed)
}

impl CourseFile {
    /// Returns true if an argument names a course file rather than a course key.
    pub fn is_file_name(argument: &str) -> bool {
        let lower = argument.to_lowercase();
        // Browsers and Notepad add `.txt`.
        [".yaml", ".yml"].iter().any(|end| lower.trim_end_matches(".txt").ends_with(end))
    }

    /// Reads a course file and the lab folders that it names. Also returns a notice if the
    /// encoding was guessed.
    pub fn read(path: &Path) -> Result<(Self, Option<Message>), Message> {
        let decoded = text::read(path, LIMIT).map_err(|error: FileError| error.message())?;
        let invalid = |why| {
            Message::new("course-file-invalid").with("path", path.display()).nested("why", why)
        };
        let mut course = Self::parse(&decoded.text)
            // Text pasted from a web page or a chat has no-break spaces, which YAML rejects.
            .or_else(|why| {
                Self::parse(&decoded.text.replace(['\u{a0}', '\u{3000}'], " ")).or(Err(why))
            })
            .map_err(invalid)?;
        let base = path.parent().unwrap_or(Path::new("."));
        course.labs.iter_mut().try_for_each(|lab| lab.pack(base)).map_err(invalid)?;
        course.validate().map_err(invalid)?;
        Ok((course, decoded.notice(path)))
    }

    fn parse(text: &str) -> Result<Self, Message> {
        #[derive(Deserialize)]
        struct Version {
            schema: u64,
        }
        let mut depths = text.bytes().scan(0_usize, |open, byte| {
            *open = match byte {
                b'[' | b'{' => *open + 1,
                b']' | b'}' => open.saturating_sub(1),
                _ => *open,
            };
            Some(*open)
        });
        if depths.any(|open| open > NESTING_LIMIT) {
            return Err(Message::new("course-file-nested").with("limit", NESTING_LIMIT));
        }
        if let Ok(Version { schema: schema @ 2.. }) = serde_yaml::from_str(text) {
            return Err(Message::new("course-file-newer").with("found", schema));
        }
        serde_yaml::from_str(text).map_err(|error| {
            let is_wide_key = |line: &str| {
                let key = line.split_once('：').map(|(key, _)| key.trim_start_matches([' ', '-']));
                key.is_some_and(|key| key.chars().all(|c| c.is_ascii_lowercase() || c == '_'))
            };
            match text.lines().position(is_wide_key) {
                Some(index) => Message::new("course-file-colon").with("line", index + 1),
                None => Message::new("report-verbatim").with("text", error),
            }
        })
    }

    /// Checks the rules that the file's syntax does not enforce.
    pub fn validate(&self) -> Result<(), Message> {
        if typed::identifier(&self.key).is_empty() {
            return Err(Message::new("course-file-no-key"));
        }
        if self.labs.is_empty() {
            return Err(Message::new("course-file-no-labs"));
        }
        let mut rest = self.file_name.clone();
        PLACEHOLDERS.iter().for_each(|name| rest = rest.replace(name, ""));
        if rest.contains(['{', '}']) {
            return Err(Message::new("course-file-pattern").with("pattern", &self.file_name));
        }
        let mut seen = BTreeSet::new();
        for lab in &self.labs {
            let problem = |id: &str| Err(Message::new(id).with("lab", &lab.id));
            if !is_plain_name(&lab.id) || !lab.files.keys().all(|name| is_plain_name(name)) {
                return problem("course-file-name");
            }
            if !seen.insert(&lab.id) {
                return problem("course-file-twice");
            }
            if lab.weight.is_some_and(|weight| !(0.0..=10_000.0).contains(&weight)) {
                return problem("course-file-weight");
            }
        }
        Ok(())
    }
}

/// The placeholders of a file name pattern. The student number, the name and the class each have
/// three spellings.
const PLACEHOLDERS: [&str; 9] =
    ["{number}", "{学号}", "学号", "{name}", "{姓名}", "姓名", "{class}", "{班级}", "班级"];

/// Returns the name of a student's submission, without an extension. An empty pattern gives the
/// student number.
pub(crate) fn file_stem(pattern: &str, student: &Student, class: &str) -> String {
    let values = [&*student.number, &student.name, class];
    let mut rest = if pattern.is_empty() { "{number}" } else { pattern.trim_end_matches(".html") };
    let mut stem = String::new();
    while let Some(first) = rest.chars().next() {
        match PLACEHOLDERS.iter().position(|name| rest.starts_with(name)) {
            Some(index) => {
                stem += values[index / 3];
                rest = &rest[PLACEHOLDERS[index].len()..];
            }
            None => {
                stem.push(first);
                rest = &rest[first.len_utf8()..];
            }
        }
    }
    // These characters are not allowed on Windows, where the file may be opened.
    let mut stem = one_line(&stem).replace(['/', '\\', ':', '*', '?', '"', '<', '>', '|'], "-");
    while stem.len() > NAME_LIMIT {
        stem.pop();
    }
    stem.trim_start_matches(['.', '-', ' ']).into()
}
