//! Checks every file's imports against the table of layers, and that there are no import cycles.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::Path;

use regex::Regex;

/// Each module, and the other modules of this crate that it may import. The first match applies.
const LAYERS: &[(&str, &[&str])] = &[
    ("raft/server", &["raft", "world", "sandbox"]),
    ("union/mount", &["union", "fuse", "world", "sandbox"]),
    ("volume/frame", &["volume", "world"]),
    ("volume/brick", &["volume", "world", "sandbox"]),
    ("volume/glusterd", &["volume", "world", "sandbox"]),
    ("volume/client", &["volume", "fuse", "world", "sandbox"]),
    ("container/runtime", &["container", "world", "sandbox"]),
    ("raft", &[]),
    ("union", &[]),
    ("volume", &[]),
    ("container", &[]),
    ("fuse", &[]),
    ("world", &["raft", "union", "volume", "container"]),
    ("sandbox", &["world"]),
    ("keeper", &["sandbox", "world"]),
    ("own_node", &["world", "raft"]),
    ("real", &["world", "sandbox", "keeper", "lab", "raft", "volume", "container"]),
    ("lab", &["world", "raft", "union", "volume"]),
    ("diagram", &["world", "lab", "raft", "union", "volume", "container"]),
    ("settings", &["world", "diagram"]),
    ("tui", &["diagram", "settings", "world", "lab", "raft", "union", "volume", "container"]),
    ("report", &["world", "lab", "diagram", "raft", "union", "volume", "container"]),
];

/// Names that pure modules must not use: clocks, sockets, files, threads, randomness and the async
/// runtime.
const IMPURE: &[&str] = &[
    "std::net",
    "std::fs",
    "std::thread",
    "std::time::Instant",
    "std::time::SystemTime",
    "SystemTime::now",
    "Instant::now",
    "tokio",
    "rand::",
    "nix::",
    "libc::",
    "fuser",
    "crate::sys",
];
const PURE: &[&str] = &["raft", "union", "volume", "container"];
/// The submodules that may perform I/O although their parent modules are pure.
const DRIVERS: &[&str] = &[
    "raft/server",
    "union/mount",
    "volume/frame",
    "volume/brick",
    "volume/glusterd",
    "volume/client",
    "container/runtime",
];

/// Returns the source without the items marked `#[cfg(test)]`.
fn without_tests(source: &str) -> String {
    let mut kept = String::new();
    let mut lines = source.lines();
    while let Some(line) = lines.next() {
        if line.trim_start() != "#[cfg(test)]" {
            kept += line;
            kept.push('\n');
            continue;
        }
        let indent = &line[..line.len() - line.trim_start().len()];
        let mut item = lines.by_ref().skip_while(|line| line.trim_start().starts_with('#'));
        if item.next().is_some_and(|first| !first.ends_with([';', ',', '}'])) {
            item.find(|line| line.strip_prefix(indent).is_some_and(|rest| rest.starts_with('}')));
        }
    }
    kept
}

/// Returns the forbidden modules (`crate::x`) and impure names that `source` uses in `layer`.
fn violations(layer: &str, source: &str) -> BTreeSet<String> {
    let Some((_, allowed)) = LAYERS.iter().find(|(name, _)| *name == layer) else {
        return BTreeSet::new();
    };
    let own = layer.split('/').next().unwrap_or(layer);
    let source = without_tests(source);
    let code: Vec<&str> =
        source.lines().map(str::trim_start).filter(|line| !line.starts_with("//")).collect();
    let named = code.iter().flat_map(|line| line.split("crate::").skip(1)).map(|rest| {
        let word =
            rest.split(|c: char| !c.is_alphanumeric() && c != '_').next().unwrap_or_default();
        word.to_string()
    });
    let layers: BTreeSet<&str> = LAYERS
        .iter()
        .map(|(name, _)| name.split('/').next().unwrap_or(name))
        .chain(["cli", "tools"])
        .collect();
    let mut found: BTreeSet<String> = named
        .filter(|word| {
            layers.contains(word.as_str()) && word != own && !allowed.contains(&word.as_str())
        })
        .map(|word| format!("crate::{word}"))
        .collect();
    if PURE.contains(&layer) {
        let text: String = code.iter().map(|line| format!("{line}\n")).collect();
        found.extend(
            IMPURE.iter().filter(|name| names(&text, name)).map(|name| (*name).to_string()),
        );
        found.extend(
            DRIVERS
                .iter()
                .filter_map(|driver| driver.strip_prefix(&format!("{layer}/")))
                .filter(|driver| {
                    text.contains(&format!("crate::{layer}::{driver}"))
                        || text.contains(&format!("super::{driver}::"))
                })
                .map(str::to_string),
        );
    }
    found
}

/// Returns whether `text` uses a path that starts with `name`. Constants such as `libc::EIO` are
/// pure and do not count.
fn names(text: &str, name: &str) -> bool {
    text.match_indices(name).any(|(at, _)| {
        let before =
            text[..at].chars().next_back().is_some_and(|c| c.is_alphanumeric() || c == '_');
        let rest = &text[at + name.len()..];
        let number = name == "libc::" && rest.starts_with(|c: char| c.is_uppercase() || c == '$');
        let constant = number || (name == "nix::" && rest.starts_with("errno::"));
        !before && !constant
    })
}

/// Returns the layer of a file below `src`.
fn layer_of(file: &Path) -> &'static str {
    let modules = file.with_extension("");
    LAYERS.iter().map(|(name, _)| *name).find(|name| modules.starts_with(name)).unwrap_or("")
}

fn sources(dir: &Path, into: &mut Vec<std::path::PathBuf>) {
    for entry in fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()) {
        if entry.is_dir() {
            sources(&entry, into);
        } else if entry.extension().is_some_and(|end| end == "rs") {
            into.push(entry);
        }
    }
}

/// Every file imports only what its layer allows.
#[test]
fn imports_go_one_way() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = Vec::new();
    sources(&src, &mut files);
    assert!(files.len() > 20, "the sources were not found");
    let mut wrong = Vec::new();
    for file in &files {
        let relative = file.strip_prefix(&src).unwrap();
        let found = violations(layer_of(relative), &fs::read_to_string(file).unwrap());
        wrong.extend(found.into_iter().map(|name| format!("src/{}: {name}", relative.display())));
    }
    assert!(wrong.is_empty(), "forbidden imports:\n{}", wrong.join("\n"));
}

#[test]
fn the_architecture_page_names_only_existing_files() {
    let root = Path::new(env!("CARGO_MANIFEST_DIR"));
    let map = fs::read_to_string(root.join("docs/architecture.md")).unwrap();
    let path = Regex::new("`((?:src|tests|labs|assets|docs)/[^`]+)`").unwrap();
    let named: BTreeSet<&str> =
        path.captures_iter(&map).map(|found| found.get(1).unwrap().as_str()).collect();
    assert!(named.len() > 60, "the page names {} files", named.len());
    let missing: Vec<_> = named.into_iter().filter(|path| !root.join(path).exists()).collect();
    assert!(missing.is_empty(), "docs/architecture.md names missing files: {missing:?}");
}

/// Expands `a::{b, c::{self, d}}` into `a::b`, `a::c::self`, `a::c::d`.
fn spread(prefix: &str, tree: &str, into: &mut Vec<String>) {
    let tree = tree.trim();
    let Some((head, group)) = tree.split_once('{') else {
        into.push(format!("{prefix}{tree}"));
        return;
    };
    let (mut depth, mut first) = (0, 0);
    let group = group.strip_suffix('}').unwrap_or(group);
    for (at, c) in group.char_indices().chain([(group.len(), ',')]) {
        match c {
            '{' => depth += 1,
            '}' => depth -= 1,
            ',' if depth == 0 => {
                if !group[first..at].trim().is_empty() {
                    spread(&format!("{prefix}{}", head.trim()), &group[first..at], into);
                }
                first = at + 1;
            }
            _ => {}
        }
    }
}

/// Returns the module of a file: `union/mount` for `union/mount/mod.rs`.
fn module(file: &str) -> &str {
    let file = file.trim_end_matches(".rs");
    file.strip_suffix("/mod").unwrap_or(if file == "lib" { "" } else { file })
}

/// Returns the modules that a file imports.
fn modules_named<'a>(
    file: &str,
    source: &str,
    all: &BTreeMap<&'a str, String>,
) -> BTreeSet<&'a str> {
    let code = Regex::new("//.*").unwrap().replace_all(source, "");
    let mut paths = Vec::new();
    for used in Regex::new(r"(?-u:\b)use(?-u:\s+)([^;]+);").unwrap().captures_iter(&code) {
        spread("", &used[1], &mut paths);
    }
    paths.extend(
        Regex::new("(?-u:\\b)(crate|super|self)(::[A-Za-z0-9_]+)+")
            .unwrap()
            .find_iter(&code)
            .map(|path| path.as_str().into()),
    );
    let here: Vec<&str> = file.split('/').filter(|part| !part.is_empty()).collect();
    let resolved = paths.iter().filter_map(|path| {
        let mut at = here.clone();
        for (i, part) in path.split("::").map(str::trim).enumerate() {
            match part {
                "crate" => at.clear(),
                "self" => {}
                "super" => drop(at.pop()),
                _ => {
                    at.push(part);
                    if !all.contains_key(&*at.join("/")) {
                        at.pop();
                        // This is an external crate or an item, not a module.
                        return (i > 0).then(|| at.join("/"));
                    }
                }
            }
        }
        Some(at.join("/"))
    });
    resolved.filter_map(|name| all.get_key_value(&*name).map(|(name, _)| *name)).collect()
}

/// Returns each group of files that import each other, directly or through other files.
///
/// A submodule may use its parent, so such imports are ignored. A parent's re-export of an item
/// from its own submodule is ignored too.
fn cycles(all: &BTreeMap<&str, String>) -> Vec<String> {
    let within =
        |inner: &str, outer: &str| outer.is_empty() || inner.starts_with(&format!("{outer}/"));
    let re_export = Regex::new(r"pub(?:\([a-z]+\))? use ([a-z_]+)[^;]*;").unwrap();
    let mut imports = BTreeMap::new();
    for (file, source) in all {
        let keep_foreign = |found: &regex::Captures<'_>| match &found[1] {
            "crate" | "super" => found[0].to_owned(),
            _ => String::new(),
        };
        let mut named = modules_named(file, &re_export.replace_all(source, keep_foreign), all);
        named.retain(|other| other != file && !within(file, other));
        imports.insert(*file, named);
    }
    let mut reachable = BTreeMap::new();
    for file in all.keys() {
        let (mut seen, mut pending) = (BTreeSet::new(), vec![*file]);
        while let Some(next) = pending.pop() {
            pending.extend(imports[next].iter().copied().filter(|other| seen.insert(*other)));
        }
        reachable.insert(*file, seen);
    }
    let mut groups = BTreeSet::new();
    for (file, reached) in &reachable {
        let group: Vec<&str> =
            reached.iter().copied().filter(|other| reachable[other].contains(file)).collect();
        groups.extend((!group.is_empty()).then(|| group.join(", ")));
    }
    groups.into_iter().collect()
}

/// Without cycles, the source can be read in dependency order.
#[test]
fn there_are_no_import_cycles() {
    let src = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let mut files = Vec::new();
    sources(&src, &mut files);
    let texts: Vec<(String, String)> = files
        .iter()
        .map(|file| {
            (
                file.strip_prefix(&src).unwrap().display().to_string(),
                fs::read_to_string(file).unwrap(),
            )
        })
        .filter(|(file, _)| !file.contains("tests"))
        .collect();
    let all = texts.iter().map(|(file, source)| (module(file), without_tests(source))).collect();
    let found = cycles(&all);
    assert!(found.is_empty(), "these import each other:\n{}", found.join("\n"));
}

/// Every import syntax is recognised. Comments, test modules and a submodule's imports from its
/// parent do not count.
#[test]
fn a_planted_cycle_is_found() {
    let all = |b: &str| {
        let a = "use super::b::{self, Thing};".to_string();
        BTreeMap::from([
            ("x", "pub mod a;\nuse a::A;".to_string()),
            ("x/a", a),
            ("x/b", without_tests(b)),
        ])
    };
    for cycle in [
        "use super::{c::D, a::{self, A}};",
        "fn f() { crate::x::a::g() }",
        "#[cfg(test)]\nmod tests;\nuse super::a;",
    ] {
        assert_eq!(cycles(&all(cycle)), ["x/a, x/b"], "{cycle}");
    }
    for none in [
        "use super::X;",
        "// see super::a",
        "#[cfg(test)]\nmod tests {\n    use super::super::a;\n}",
        "use std::a;",
    ] {
        assert!(cycles(&all(none)).is_empty(), "{none}");
    }
}

/// Forbidden imports are detected in a pure module, in a driver and in the screen's code. Allowed
/// imports are not reported.
#[test]
fn a_planted_import_is_found() {
    for (layer, source, violation) in [
        ("raft", "use crate::world::Event;", Some("crate::world")),
        ("raft", "use std::fs::File;", Some("std::fs")),
        ("raft", "use super::server::disk;", Some("server")),
        ("raft/server", "use crate::lab::Course;", Some("crate::lab")),
        ("tui", "use crate::keeper::Keeper;", Some("crate::keeper")),
        ("lab", "use crate::sandbox::world_folder;", Some("crate::sandbox")),
        ("sandbox", "use crate::raft::Role;", Some("crate::raft")),
        (
            "raft/server",
            "use crate::raft::Role;\nuse crate::world::What;\nuse tokio::net::TcpStream;",
            None,
        ),
        ("tui", "use crate::world::World;\nuse crate::lab::Step;", None),
        ("raft", "// see crate::world\nuse serde::Serialize;", None),
        (
            "raft",
            "#[cfg(test)]\nmod tests {\n    use std::fs;\n}\nuse crate::world::Event;",
            Some("crate::world"),
        ),
    ] {
        let found = violations(layer, source);
        assert_eq!(found.into_iter().next().as_deref(), violation, "{layer}: {source}");
    }
}

#[test]
fn a_long_cycle_is_found_and_a_chain_is_not() {
    let files = |last: &str| {
        let sources = ["use crate::b;", "use crate::c;", "use crate::d;", last, "use crate::a;"];
        ["a", "b", "c", "d", "e"].into_iter().zip(sources.map(String::from)).collect()
    };
    assert_eq!(cycles(&files("use crate::a;")), ["a, b, c, d"]);
    assert!(cycles(&files("")).is_empty());
}

#[test]
fn a_cycle_through_a_parent_module_is_found_unless_the_parent_only_re_exports() {
    let files = |parent: &str| {
        let sources = [parent, "use crate::b;", "use crate::a::Item;"];
        ["a", "a/child", "b"].into_iter().zip(sources.map(String::from)).collect()
    };
    assert_eq!(cycles(&files("use child::Thing;")), ["a, a/child, b"]);
    assert!(cycles(&files("pub use child::Thing;")).is_empty());
}

/// `tools` has no row in the table of layers, because it may use everything except the screen.
#[test]
fn tools_do_not_import_the_screen() {
    let mut files = Vec::new();
    sources(&Path::new(env!("CARGO_MANIFEST_DIR")).join("src/tools"), &mut files);
    files.retain(|file| without_tests(&fs::read_to_string(file).unwrap()).contains("crate::tui"));
    assert!(files.is_empty(), "these import `tui`; use `diagram` or `settings`: {files:?}");
}
