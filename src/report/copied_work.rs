//! Hand-ins laid beside one another: which are one student's, and who has somebody else's run.
//!
//! A student is a number, wherever the files lie. A copy is a run that stands under another number too: two runs of real
//! machines never have the same rhythm. Whose it is its names and values tell, which come from a number.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};

use super::grade::{Doubt, Grade};
use super::hand_in::HandIn;
use crate::lab::Course;
use crate::lab::progress::seed_of;

/// Two of one school differ in so many last digits of their numbers.
const DIGITS: usize = 5;
/// In so many groups that differ in the others somebody is looked for.
const GROUPS: usize = 20;

/// A passage that is longer, in characters, is not written twice by chance; of a long one so many are compared.
const WORDS: std::ops::Range<usize> = 30..300;

/// Lays hand-ins beside one another; each student's own stays, and no archive whose files are here.
pub fn compare(grades: &mut Vec<Grade>, course: &Course, key: &str) {
    let files: BTreeSet<_> = grades.iter().map(|grade| grade.checksum).collect();
    grades.retain(|grade| {
        grade.holds.is_empty() || !grade.holds.iter().all(|held| files.contains(held))
    });
    name_unreadable(grades);
    find_others(grades, key);
    find_words(grades);
    keep_own(grades);
    for grade in grades {
        grade.steps.retain(|step| course.lab(&step.lab).is_some());
        grade.out_of = course.labs.iter().map(|lab| f64::from(lab.points())).sum();
        grade.to_explain = HandIn::default().explained(course).1;
        grade.doubts.sort();
        grade.doubts.dedup();
        // Points that may be somebody else's are not for an import.
        if grade.is_open() {
            grade.if_own = grade.points.take();
            grade.steps.clear();
        }
    }
}

/// Who handed a file in, where a path says it: Moodle begins a student's folder with the name, Canvas the file, and two numbers
/// follow.
fn giver(file: &str) -> Option<&str> {
    let mut parts = file.rsplit('/');
    let name = parts.next()?;
    if let Some(folder) = parts.find(|part| part.contains("_assignsubmission_")) {
        // Who is marked without a name is one of these.
        return folder.split('_').next().filter(|name| *name != "Participant");
    }
    let mut words = name.split('_').filter(|word| *word != "LATE");
    let name = words.next()?;
    (words.take(2).filter(|word| word.parse::<u64>().is_ok()).count() == 2).then_some(name)
}

/// Whether two names have no word in common. Of two scripts nobody can tell; a platform may leave out spaces and accents.
fn is_another(a: &str, b: &str) -> bool {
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

/// Whose a file is that cannot be read: `submit` names it after the number.
fn name_unreadable(grades: &mut [Grade]) {
    let lengths: BTreeSet<_> = grades.iter().map(|grade| grade.number.len()).collect();
    let is_number =
        |word: &&str| lengths.contains(&word.len()) && word.contains(|c: char| c.is_ascii_digit());
    for grade in grades.iter_mut().filter(|grade| grade.is_unreadable()) {
        let name = grade.file.rsplit('/').next().unwrap_or_default();
        grade.number =
            name.split(|c: char| !c.is_alphanumeric()).rfind(is_number).unwrap_or_default().into();
        grade.name = giver(&grade.file).unwrap_or_default().into();
    }
}

/// Who has a passage that stands in another's words too; both may have it from the same page.
fn find_words(grades: &mut [Grade]) {
    let passages = |grade: &Grade| -> Vec<String> {
        let one = |text: &str| {
            text.split_whitespace().collect::<Vec<_>>().join(" ").chars().take(WORDS.end).collect()
        };
        let all = grade.words.values().flat_map(|text| text.split("\n\n")).map(one);
        all.filter(|passage: &String| passage.chars().count() > WORDS.start).collect()
    };
    let all: Vec<_> = grades
        .iter()
        .map(|grade| (grade.number.clone(), grade.file.clone(), passages(grade)))
        .collect();
    for (grade, (number, _, own)) in grades.iter_mut().zip(&all) {
        let others = all.iter().filter(|(other, ..)| other != number);
        let mut shared =
            others.flat_map(|(_, file, words)| words.iter().map(move |words| (words, file)));
        let found = shared.find(|(words, _)| own.contains(words));
        grade.doubts.extend(
            found.map(|(words, file)| Doubt::Words { words: words.clone(), file: file.clone() }),
        );
    }
}

/// Whose the runs are that are not the student's own: of somebody who handed them in too, of another number, or from before the
/// course.
fn find_others(grades: &mut [Grade], key: &str) {
    let all = || {
        grades.iter().enumerate().flat_map(|(i, grade)| grade.runs.iter().map(move |run| (i, run)))
    };
    let mut holders: HashMap<u64, Vec<(bool, usize)>> = HashMap::new();
    all().for_each(|(i, run)| holders.entry(run.rhythm).or_default().push((run.is_own, i)));
    let seeds = all().filter(|(_, run)| !run.is_own).map(|(_, run)| run.seed).collect();
    let numbers = numbers_of(&seeds, key, grades);
    let found = |grade: &Grade| {
        let (mut found, mut before) = (BTreeSet::new(), BTreeSet::new());
        for run in &grade.runs {
            let others = holders[&run.rhythm]
                .iter()
                .filter(|(_, other)| grades[*other].number != grade.number);
            let other = others.max_by_key(|(is_own, other)| (*is_own, Reverse(*other)));
            // A run with the values of one alone is that one's, whoever else has it.
            match (other.filter(|(is_own, _)| *is_own || !run.is_own), numbers.get(&run.seed)) {
                (Some((_, other)), _) => {
                    drop(found.insert(Doubt::Copied { from: grades[*other].file.clone() }))
                }
                _ if run.is_own => {}
                (None, Some(of)) => drop(found.insert(Doubt::Seed { of: of.clone() })),
                (None, None) => drop(before.insert(&*run.lab)),
            }
        }
        // Whose values a copy has is known with it.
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

/// The numbers that these seeds were made from, as far as they are like those of the class: in all but the last digits.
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
    let all = all.chain(class.iter().map(|grade| grade.number.clone()));
    all.map(|number| (seed_of(key, &number), number))
        .filter(|(seed, _)| seeds.contains(seed))
        .collect()
}

/// How surely the student handed it in, by what the platform calls who did.
fn is_own(grade: &Grade) -> u8 {
    match giver(&grade.file) {
        Some(giver) if is_another(giver, &grade.name) => 0,
        Some(giver) if giver == grade.name => 2,
        _ => 1,
    }
}

/// Whether no other number than the student's is the file's name, as `submit` gives it.
fn is_named(grade: &Grade) -> bool {
    let name =
        grade.file.rsplit('/').next().and_then(|name| name.split('.').next()).unwrap_or_default();
    name == grade.number || !name.bytes().all(|byte| byte.is_ascii_digit())
}

/// Whether two files are one student's: of one folder, or with one number and name. Who has another name is somebody else.
fn is_one(a: &Grade, b: &Grade) -> bool {
    let is_of_one_giver = giver(&a.file).is_some_and(|by| giver(&b.file) == Some(by));
    let is_nameless = [a, b].iter().any(|of| of.is_unreadable() && of.name.is_empty());
    let is_named_so = a.name == b.name && a.is_unreadable() == b.is_unreadable();
    !a.number.is_empty() && a.number == b.number && (is_of_one_giver || is_nameless || is_named_so)
}

/// Of a student's files one counts: that from the student's own folder, or else the last, but none in which the page names somebody
/// else. Who handed in nothing but another's work has a row too.
fn keep_own(grades: &mut Vec<Grade>) {
    let says = |of: &Grade| of.doubts.iter().any(|doubt| matches!(doubt, Doubt::Says { .. }));
    grades.sort_by_cached_key(|of| {
        Reverse((
            !of.is_unreadable(),
            is_own(of),
            !says(of),
            of.made,
            is_named(of),
            of.file.clone(),
        ))
    });
    let (mut kept, mut given) = (Vec::<Grade>::new(), BTreeMap::new());
    for mut grade in std::mem::take(grades) {
        let by = giver(&grade.file).map(str::to_owned);
        let mut own = kept.iter_mut().find(|own| is_one(own, &grade));
        let is_given = is_own(&grade) == 0
            || own.as_ref().is_some_and(|own| giver(&own.file) != by.as_deref());
        if let Some(by) = by.filter(|_| is_given) {
            let (file, doubts) = (grade.file.clone(), vec![Doubt::Another { of: grade.who() }]);
            let row =
                Grade { schema: grade.schema, file, name: by.clone(), doubts, ..Grade::default() };
            given.insert(by.clone(), row);
            own.as_deref_mut().unwrap_or(&mut grade).doubts.push(Doubt::Given { by });
        }
        match own {
            // The same once more, under somebody else's number.
            Some(own) if own.made == grade.made && (is_given || is_named(&grade)) => {}
            Some(own) if own.made == grade.made => own.doubts.push(Doubt::Given { by: grade.file }),
            Some(own) => own.doubts.push(Doubt::Last { other: grade.file }),
            None => {
                for other in kept
                    .iter_mut()
                    .filter(|other| !grade.number.is_empty() && other.number == grade.number)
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
    given.retain(|by, _| !kept.iter().any(|own| giver(&own.file) == Some(by) && is_own(own) > 0));
    *grades = kept.into_iter().chain(given.into_values()).collect();
    grades.sort_by_cached_key(|of| (of.number.is_empty(), of.number.clone(), of.file.clone()));
}
