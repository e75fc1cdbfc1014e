//! Compares the message ids in the source with the Fluent files of both languages.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use regex::Regex;
use terrarium::i18n::Texts;

use super::LANGUAGES;

/// Literals in the screen's source that look like message ids but are not.
const NOT_IDS: &[&str] = &[
    "shell-out",
    "shell-in",
    "shell-end",
    "no-op",
    "redis-cli",
    "redis-benchmark",
    "free-playground",
];

fn files(folder: &Path) -> Vec<PathBuf> {
    let paths = fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    paths.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

/// Returns every id that the files of a language define, including repetitions.
fn defined(language: &str) -> Vec<String> {
    let definition = Regex::new(r"(?m)^([A-Za-z][A-Za-z0-9_-]*) *=").unwrap();
    let files = files(&Path::new("assets/locales").join(language));
    let text: String = files.iter().map(|file| fs::read_to_string(file).unwrap() + "\n").collect();
    definition.captures_iter(&text).map(|found| found[1].to_owned()).collect()
}

/// Returns the ids that `source` passes directly to a function that translates. If `prefixes` is
/// given, also returns every literal that starts like a known id, because ids are often chosen in a
/// `match`.
fn used(source: &str, prefixes: Option<&BTreeSet<&str>>) -> Vec<String> {
    let source = source.split("#[cfg(test)]\nmod tests {").next().unwrap();
    let mut calls = r"\.tr|(?-u:\b)told|(?-u:\b)texts(?:\(\))?[ \n]*\.(?:get|with)".to_owned();
    // Labs have a `Message` type of their own, whose texts are in YAML files.
    if Regex::new(r"i18n::(?:\{[^}]*)?Message[,;}]").unwrap().is_match(source) {
        calls += r"|[^:]Message::new";
    }
    let call = Regex::new(&format!(r#"(?:{calls})\([ \n]*"([A-Za-z0-9_-]+)""#)).unwrap();
    let mut ids: Vec<String> = call.captures_iter(source).map(|it| it[1].to_owned()).collect();
    if let Some(prefixes) = prefixes {
        let literal = Regex::new(r#""(([a-z]+)-[a-z0-9_-]*[a-z0-9])""#).unwrap();
        let literals = literal.captures_iter(source).filter(|it| prefixes.contains(&it[2]));
        ids.extend(literals.map(|it| it[1].to_owned()).filter(|id| !NOT_IDS.contains(&&**id)));
    }
    ids
}

#[test]
fn no_id_is_defined_twice_and_every_definition_is_compiled_in() {
    for language in LANGUAGES {
        let (ids, mut seen) = (defined(language), BTreeSet::new());
        let repeated: Vec<_> = ids.iter().filter(|id| !seen.insert(*id)).collect();
        assert!(repeated.is_empty(), "defined twice in {language}: {repeated:?}");
        let lost: Vec<_> =
            ids.iter().filter(|id| Texts::new(language).find(id).is_none()).collect();
        assert!(lost.is_empty(), "not parsed, or not in the catalog of {language}: {lost:?}");
    }
}

#[test]
fn every_id_in_the_source_exists_in_both_languages() {
    let catalogs = LANGUAGES.map(|language| BTreeSet::from_iter(defined(language)));
    let prefixes = catalogs[0].iter().filter_map(|id| Some(id.split_once('-')?.0)).collect();
    let (mut checked, mut missing) = (0, BTreeSet::new());
    for file in files(Path::new("src")) {
        let name = file.to_str().unwrap();
        if !name.ends_with(".rs") || name.contains("tests") {
            continue;
        }
        let is_screen = file.starts_with("src/tui") || file.starts_with("src/diagram");
        for id in used(&fs::read_to_string(&file).unwrap(), is_screen.then_some(&prefixes)) {
            checked += 1;
            let lacking = LANGUAGES.iter().zip(&catalogs).filter(|(_, ids)| !ids.contains(&id));
            missing.extend(lacking.map(|(language, _)| format!("{name}: {id} ({language})")));
        }
    }
    assert!(checked > 400, "only {checked} uses were found");
    assert!(missing.is_empty(), "undefined message ids: {missing:#?}");
}

#[test]
fn the_scan_finds_each_way_to_use_an_id() {
    let source = r#"use crate::i18n::Message;
        scene.tr("a"); told("b", &[]); texts()
            .with("c", &[]); Message::new("d"); map.get("key"); if x { "say-e" } else { "x-y" }"#;
    assert_eq!(used(source, Some(&["say"].into())), ["a", "b", "c", "d", "say-e"]);
}
