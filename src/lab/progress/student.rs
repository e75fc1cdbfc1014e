//! The student's identity (`student.json`) and the seed that their labs' values come from.

use std::collections::BTreeSet;
use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use crate::files::{FileError, stored, typed};
use crate::lab::vars::mix;

const FILE: &str = "student.json";
/// The size limit of the file, in bytes.
const LIMIT: u64 = 64 << 10;

/// The student's identity.
#[derive(Debug, Clone, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Student {
    /// The seed of the names, values and faults in the student's labs.
    pub seed: u64,
    /// The student number; empty if they have not joined a course.
    pub number: String,
    /// The name that appears on the report.
    pub name: String,
}

impl Student {
    /// Returns the name and number, omitting whichever is unknown.
    pub fn who(&self) -> String {
        format!("{} {}", self.name, self.number).trim().into()
    }

    /// Returns this student after they join the course `key` with the student number `number`. A
    /// student who is already in that course keeps their seed. They also keep their original
    /// spelling of the number, because the seed depends on it.
    pub(crate) fn joined(self, key: &str, number: &str) -> Self {
        let is_same_number = typed::identifier(&self.number) == typed::identifier(number);
        if is_same_number && possible_seeds(key, &self.number).contains(&self.seed) {
            return self;
        }
        Self { seed: canonical_seed(key, number), number: tidy_number(number), name: self.name }
    }
}

/// Returns the seed for exactly this spelling of a student number. The key's case is ignored.
pub fn seed_of(key: &str, number: &str) -> u64 {
    mix(mix(0, &key.to_lowercase()), number)
}

/// Returns the seed that a student gets on joining a course. The seed does not depend on how the
/// key and number were typed.
fn canonical_seed(key: &str, number: &str) -> u64 {
    seed_of(&typed::identifier(key), &typed::identifier(number).to_uppercase())
}

/// Converts a student number to half-width characters and removes spaces. Letter case is preserved.
pub(crate) fn tidy_number(number: &str) -> String {
    let narrow = number.chars().map(|c| typed::ascii_form(c).unwrap_or(c));
    narrow.filter(|c| !c.is_control() && !typed::identifier(&c.to_string()).is_empty()).collect()
}

/// Returns every seed that a student with this number can have in the course `key`.
///
/// Earlier releases hashed the course key exactly as the student typed it, and did not store that
/// spelling. The result therefore includes a seed for each spelling that a Chinese input method
/// produces, with full-width letters, digits or punctuation.
pub(crate) fn possible_seeds(key: &str, number: &str) -> BTreeSet<u64> {
    let narrow: String = key.trim().chars().map(|c| typed::ascii_form(c).unwrap_or(c)).collect();
    let widened = |classes: u8| -> String {
        let widen = |c: char| {
            let class = match c {
                'a'..='z' | 'A'..='Z' => 1,
                '0'..='9' => 2,
                _ => 4,
            };
            match c {
                _ if classes & class == 0 => c,
                ' ' => '\u{3000}',
                '!'..='~' => char::from_u32(c as u32 + 0xfee0).unwrap_or(c),
                _ => c,
            }
        };
        narrow.chars().map(widen).collect()
    };
    let mut keys = vec![key.to_owned(), key.trim().to_owned(), typed::identifier(key)];
    keys.extend((0..8).map(widened));
    keys.extend(["–", "—"].map(|dash| narrow.replace('-', dash)));
    let lower = typed::identifier(number);
    let numbers = [number.to_owned(), lower.to_uppercase(), lower];
    keys.iter().flat_map(|key| numbers.iter().map(move |number| seed_of(key, number))).collect()
}

/// Reads the student in `folder`, or creates and saves a new one if there is none.
pub(crate) fn load_student(folder: &Path) -> Result<Student, FileError> {
    if let Some(student) = stored::read(&folder.join(FILE), LIMIT)? {
        return Ok(student);
    }
    let student = anonymous();
    // Without a state directory, the seed changes on every run. The error is ignored here because
    // it is reported when progress is saved.
    let _ = introduce(folder, &student);
    Ok(student)
}

/// Returns the student in `folder`, creating one if there is none. If the file is unreadable, it
/// is left unchanged and the result is an anonymous student.
pub fn student(folder: &Path) -> Student {
    load_student(folder).unwrap_or_else(|_| anonymous())
}

fn anonymous() -> Student {
    Student { seed: rand::random(), ..Student::default() }
}

/// Saves the student's identity. Labs that were started keep their seed until they are restarted.
/// Fails if the existing file is unreadable or was written by a newer release.
pub fn introduce(folder: &Path, student: &Student) -> io::Result<()> {
    let path = folder.join(FILE);
    stored::read::<Student>(&path, LIMIT).map_err(io::Error::other)?;
    std::fs::create_dir_all(folder)?;
    stored::write(&path, student)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn width_case_and_spaces_give_the_same_seed() {
        let joined = |key, number| Student::default().joined(key, number);
        assert_eq!(joined("cloud-2026", "20230009").seed, seed_of("cloud-2026", "20230009"));
        let typed = joined("Ｃｌｏｕｄ－2026 ", "ｐb2023 0009");
        assert_eq!(
            (typed.seed, &*typed.number),
            (seed_of("cloud-2026", "PB20230009"), "pb20230009")
        );
    }

    #[test]
    fn joining_again_keeps_a_seed_from_an_earlier_release() {
        for (key, number) in
            [("ｃｌｏｕｄ－２０２６", "pb7"), ("cloud－2026", "ＰＢ7"), ("cloud-2026", "pb 7")]
        {
            let old =
                Student { seed: seed_of(key, number), number: number.into(), name: "A".into() };
            assert_eq!(old.clone().joined("cloud-2026", "PB7"), old);
            assert_eq!(old.clone().joined(key, number), old);
            assert_ne!(old.clone().joined("cloud-2027", number).seed, old.seed);
        }
    }
}
