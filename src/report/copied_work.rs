//! Compares submissions: merges the files of one student, and detects copied runs.
//!
//! A student is identified by their student number, whatever the file's path. Two real runs never
//! have the same timing, so a run is a copy if it also appears under another number. The names and
//! values in a run derive from a student number, so they show whose run it is.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::grade::{Doubt, Grade};
use super::hand_in::HandIn;
use crate::files::typed::identifier;
use crate::lab::Course;
use crate::lab::progress::{possible_seeds, seed_of, tidy_number};

/// Assume that the student numbers of one school differ only in their last N digits, where N is
/// this constant.
const DIGITS: usize = 5;
/// The limit on how many different student-number prefixes are tried when searching for the student
/// number that a seed came from.
const GROUPS: usize = 20;

/// A passage that appears in two essays counts as shared only if it is longer than `PASSAGE.start`
/// characters, because shorter passages can match by coincidence. Only the first `PASSAGE.end`
/// characters of a passage are compared.
const PASSAGE: std::ops::Range<usize> = 30..300;

/// Compares the submissions with each other and leaves one row for each student. An archive is
/// dropped if its files were also supplied unpacked.
pub fn compare(grades: &mut Vec<Grade>, course: &Course, key: &str) {
    let files: BTreeSet<_> = grades.iter().map(|grade| grade.checksum).collect();
    grades.retain(|grade| {
        grade.holds.is_empty() || !grade.holds.iter().all(|held| files.contains(held))
    });
    drop_companions(grades);
    name_unreadable(grades);
    find_foreign_runs(grades, key);
    find_shared_passages(grades);
    keep_one_per_student(grades);
    for grade in grades {
        grade.steps.retain(|step| course.lab(&step.lab).is_some());
        grade.out_of = course.labs.iter().map(|lab| f64::from(lab.points())).sum();
        grade.to_explain = HandIn::default().explained(course).1;
        grade.doubts.sort();
        grade.doubts.dedup();
        // Points that may belong to someone else must not reach a gradebook.
        if grade.is_open() {
            let is_unknown = |doubt: &Doubt| matches!(doubt, Doubt::UnknownLab { .. });
            grade.if_own = grade.points.take().filter(|_| !grade.doubts.iter().any(is_unknown));
            grade.steps.clear();
        }
    }
}

/// Returns the uploader's name if the path contains it. Moodle puts the name at the start of the
/// folder name. Canvas puts it at the start of the file name, followed by two numbers.
fn uploader(file: &str) -> Option<&str> {
    let mut parts = file.rsplit('/');
    let name = parts.next()?;
    if let Some(folder) = parts.find(|part| part.contains("_assignsubmission_")) {
        // Moodle uses this name for anonymous grading.
        return folder.split('_').next().filter(|name| *name != "Participant");
    }
    let mut words = name.split('_').filter(|word| *word != "LATE");
    let name = words.next()?;
    (words.take(2).filter(|word| word.parse::<u64>().is_ok()).count() == 2).then_some(name)
}

/// Returns true if two names have no word in common. Returns false for names in different scripts,
/// such as Chinese and Latin, because those cannot be compared. Words are matched as substrings,
/// because a learning platform may drop spaces and accents.
fn are_different_names(a: &str, b: &str) -> bool {
    let [a, b] = [a, b].map(str::to_lowercase);
    let is_latin = |name: &str| name.contains(|c: char| c.is_ascii_alphabetic());
    let is_letter = |c: char| {
        if is_latin(&a) { c.is_ascii_alphabetic() } else { c.is_alphabetic() && !is_latin(&b) }
    };
    let words = |name: &str| -> Vec<String> {
        name.split(|c: char| !is_letter(c))
            .filter(|word| word.len() > 1)
            .map(str::to_owned)
            .collect()
    };
    let (of_a, of_b) = (words(&a), words(&b));
    let is_in = |words: &[String], name: &str| words.iter().any(|word| name.contains(word));
    !of_a.is_empty() && !of_b.is_empty() && !is_in(&of_a, &b) && !is_in(&of_b, &a)
}

/// Returns true for the files that `submit` and `report` write beside the HTML file.
pub(crate) fn is_companion(file: &str) -> bool {
    [".docx", ".pdf", ".md"].iter().any(|extension| file.to_lowercase().ends_with(extension))
}

/// Drops the Word, PDF and Markdown copies that were uploaded together with a readable submission.
pub(crate) fn drop_companions(grades: &mut Vec<Grade>) {
    let owner = |file: &str| match uploader(file) {
        Some(name) => format!("{}/{name}", file.rsplit_once('/').map_or("", |(folder, _)| folder)),
        None => {
            // If the student has edited an earlier copy, `submit` keeps it and adds ` (2)` to the
            // name of the new copy.
            let stem = file.rsplit_once('.').map_or(file, |(stem, _)| stem);
            stem.rsplit_once(" (")
                .filter(|(_, rest)| !rest.contains('/'))
                .map_or(stem, |it| it.0)
                .to_owned()
        }
    };
    let readable = grades.iter().filter(|grade| !grade.is_unreadable());
    let owners: BTreeSet<_> = readable.map(|grade| owner(&grade.file)).collect();
    grades.retain(|it| {
        !(it.is_unreadable() && is_companion(&it.file) && owners.contains(&owner(&it.file)))
    });
}

/// Guesses the owner of each unreadable file from the file name, because `submit` puts the student
/// number there.
fn name_unreadable(grades: &mut [Grade]) {
    let lengths: BTreeSet<_> = grades.iter().map(|grade| grade.number.len()).collect();
    let is_number =
        |word: &&str| lengths.contains(&word.len()) && word.contains(|c: char| c.is_ascii_digit());
    for grade in grades.iter_mut().filter(|grade| grade.is_unreadable()) {
        let name = grade.file.rsplit('/').next().unwrap_or_default();
        grade.number =
            name.split(|c: char| !c.is_alphanumeric()).rfind(is_number).unwrap_or_default().into();
        grade.id = identifier(&grade.number);
        grade.name = uploader(&grade.file).unwrap_or_default().into();
    }
}

/// Flags essays that share a passage with another student's. Both may be quoting the same source.
fn find_shared_passages(grades: &mut [Grade]) {
    let passages = |grade: &Grade| -> Vec<String> {
        let one = |text: &str| {
            text.split_whitespace()
                .collect::<Vec<_>>()
                .join(" ")
                .chars()
                .take(PASSAGE.end)
                .collect()
        };
        let all = grade.words.values().flat_map(|text| text.split("\n\n")).map(one);
        all.filter(|passage: &String| passage.chars().count() > PASSAGE.start).collect()
    };
    let all: Vec<_> = grades.iter().map(passages).collect();
    let mut authors: HashMap<&str, Vec<usize>> = HashMap::new();
    for (index, passages) in all.iter().enumerate() {
        passages.iter().for_each(|passage| authors.entry(passage).or_default().push(index));
    }
    for (index, passages) in all.iter().enumerate() {
        let shared = passages.iter().find_map(|passage| {
            let is_other = |other: &&usize| grades[**other].id != grades[index].id;
            let other = authors[&**passage].iter().find(is_other)?;
            Some(Doubt::Words { words: passage.clone(), file: grades[*other].file.clone() })
        });
        grades[index].doubts.extend(shared);
    }
}

/// Flags runs that are not the student's own. A run is flagged if another student also submitted
/// it, if its values derive from another student number, or if it dates from before the student
/// joined the course.
fn find_foreign_runs(grades: &mut [Grade], key: &str) {
    let all = || {
        grades.iter().enumerate().flat_map(|(i, grade)| grade.runs.iter().map(move |run| (i, run)))
    };
    let mut holders: HashMap<u64, Vec<(bool, usize)>> = HashMap::new();
    all().for_each(|(i, run)| holders.entry(run.timing).or_default().push((run.is_own, i)));
    let seeds = all().filter(|(_, run)| !run.is_own).map(|(_, run)| run.seed).collect();
    let numbers = numbers_of(&seeds, key, grades);
    let found = |grade: &Grade| {
        let (mut found, mut before) = (BTreeSet::new(), BTreeSet::new());
        for run in &grade.runs {
            let others =
                holders[&run.timing].iter().filter(|(_, other)| grades[*other].id != grade.id);
            let other = others.max_by_key(|(is_own, other)| (*is_own, Reverse(*other)));
            // If a run's values derive from one student's number, the run belongs to that student,
            // even if others also submitted it.
            match (other.filter(|(is_own, _)| *is_own || !run.is_own), numbers.get(&run.seed)) {
                (Some((_, other)), _) => {
                    found.extend([Doubt::Copied { from: grades[*other].file.clone() }]);
                }
                _ if run.is_own => {}
                (None, Some(of)) => found.extend([Doubt::Seed { of: of.clone() }]),
                (None, None) => before.extend([&*run.lab]),
            }
        }
        // The flag for a copied run already names the student that the run belongs to, so no second
        // flag is needed for the seed.
        let is_copy = |doubt: &Doubt| matches!(doubt, Doubt::Copied { .. });
        if found.iter().any(is_copy) {
            found.retain(is_copy);
        }
        let labs = before.into_iter().collect::<Vec<_>>().join(", ");
        found
            .into_iter()
            .chain((!labs.is_empty()).then_some(Doubt::Before { labs }))
            .collect::<Vec<_>>()
    };
    let found: Vec<_> = grades.iter().map(found).collect();
    grades.iter_mut().zip(found).for_each(|(grade, found)| grade.doubts.extend(found));
}

/// Finds the student numbers from which these seeds derive. For each student number in the class,
/// tries all variations of its last digits.
fn numbers_of(seeds: &BTreeSet<u64>, key: &str, class: &[Grade]) -> HashMap<u64, String> {
    let like = |grade: &Grade| {
        let (same, last) =
            grade.number.split_at_checked(grade.number.len().saturating_sub(DIGITS))?;
        last.bytes().all(|byte| byte.is_ascii_digit()).then(|| (same.to_owned(), last.len()))
    };
    let like: BTreeSet<_> = class.iter().filter(|_| !seeds.is_empty()).filter_map(like).collect();
    let last = |digits: usize| 0..10_u32.pow(digits as u32);
    let all = like
        .iter()
        .take(GROUPS)
        .flat_map(|(same, n)| last(*n).map(move |last| format!("{same}{last:0n$}")));
    // Earlier releases hashed the course key as it was typed.
    let keys = BTreeSet::from([key.to_lowercase(), identifier(key)]);
    let mut found = HashMap::new();
    for number in all {
        let known =
            keys.iter().map(|key| seed_of(key, &number)).filter(|seed| seeds.contains(seed));
        found.extend(known.map(|seed| (seed, number.clone())));
    }
    for grade in class.iter().filter(|_| !seeds.is_empty()) {
        let known =
            possible_seeds(key, &grade.number).into_iter().filter(|seed| seeds.contains(seed));
        found.extend(known.map(|seed| (seed, grade.number.clone())));
    }
    found
}

/// Rates from 0 to 2 how well the uploader's name matches the name in the submission.
fn uploader_match(grade: &Grade) -> u8 {
    match uploader(&grade.file) {
        Some(uploader) if are_different_names(uploader, &grade.name) => 0,
        Some(uploader) if uploader == grade.name => 2,
        _ => 1,
    }
}

/// Returns false if the file is named after a different student number.
fn is_named(grade: &Grade) -> bool {
    let name =
        grade.file.rsplit('/').next().and_then(|name| name.split('.').next()).unwrap_or_default();
    name == grade.number || !name.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns true if two files belong to one student: they have the same number, and the same
/// uploader or name.
fn is_same_student(a: &Grade, b: &Grade) -> bool {
    if a.id.is_empty() || a.id != b.id {
        return false;
    }
    let has_one_uploader = uploader(&a.file).is_some_and(|by| uploader(&b.file) == Some(by));
    let is_nameless = [a, b].iter().any(|of| of.is_unreadable() && of.name.is_empty());
    let has_same_name =
        identifier(&a.name) == identifier(&b.name) && a.is_unreadable() == b.is_unreadable();
    has_one_uploader || is_nameless || has_same_name
}

/// Keeps one file for each student: the file that the student uploaded themselves or, failing that,
/// the latest file.
///
/// Two cases get an extra row. The first is a file whose HTML page names a different student than
/// its evidence does; such a file never replaces the file of the student in the evidence. The
/// second is a student who uploaded nothing but another student's work.
fn keep_one_per_student(grades: &mut Vec<Grade>) {
    let says = |of: &Grade| of.doubts.iter().any(|doubt| matches!(doubt, Doubt::Says { .. }));
    grades.sort_by_cached_key(|of| {
        Reverse((
            !of.is_unreadable(),
            uploader_match(of),
            !says(of),
            of.made,
            !of.doubts.contains(&Doubt::Page),
            is_named(of),
            of.file.clone(),
        ))
    });
    let (mut kept, mut given) = (Vec::<Grade>::new(), BTreeMap::new());
    let mut forged = Vec::new();
    for mut grade in std::mem::take(grades) {
        let by = uploader(&grade.file).map(str::to_owned);
        let mut own = kept.iter_mut().find(|own| is_same_student(own, &grade));
        let is_given = uploader_match(&grade) == 0
            || own.as_ref().is_some_and(|own| uploader(&own.file) != by.as_deref());
        if let Some(by) = by.filter(|_| is_given) {
            let (file, doubts) = (grade.file.clone(), vec![Doubt::Another { of: grade.who() }]);
            let row =
                Grade { schema: grade.schema, file, name: by.clone(), doubts, ..Grade::default() };
            given.insert(by.clone(), row);
            own.as_deref_mut().unwrap_or(&mut grade).doubts.push(Doubt::Given { by });
        }
        let is_same = |own: &Grade| own.made == grade.made && own.seal == grade.seal;
        match own {
            Some(own) if !is_given && grade.claimed.is_some() && !says(own) => {
                own.doubts.push(Doubt::Given { by: grade.file.clone() });
                grade.doubts.push(Doubt::Copied { from: own.file.clone() });
                forged.push(grade);
            }
            // The next two arms handle a duplicate of the same submission. In the second arm, the
            // duplicate is filed under another student's number.
            Some(own) if is_same(own) && (is_given || is_named(&grade)) => {}
            Some(own) if is_same(own) => own.doubts.push(Doubt::Given { by: grade.file }),
            Some(own) => own.doubts.push(Doubt::Last { other: grade.file }),
            None => {
                for other in
                    kept.iter_mut().filter(|other| !grade.id.is_empty() && other.id == grade.id)
                {
                    grade.doubts.push(Doubt::Number { file: other.file.clone() });
                    other.doubts.extend(
                        (!grade.is_unreadable())
                            .then(|| Doubt::Number { file: grade.file.clone() }),
                    );
                }
                kept.push(grade);
            }
        }
    }
    given.retain(|by, _| {
        !kept.iter().any(|own| uploader(&own.file) == Some(by) && uploader_match(own) > 0)
    });
    for mut grade in forged {
        // The row belongs to the student who is named in the HTML page, unless that student already
        // has a row.
        let [name, number] = grade.claimed.take().unwrap_or_default();
        let is_taken = kept.iter().any(|other| other.id == identifier(&number));
        grade.number = if is_taken { String::new() } else { tidy_number(&number) };
        (grade.name, grade.id) = (name, identifier(&grade.number));
        kept.push(grade);
    }
    *grades = kept.into_iter().chain(given.into_values()).collect();
    grades.sort_by_cached_key(Grade::sort_key);
}
