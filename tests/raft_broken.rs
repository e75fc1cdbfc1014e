//! Mutation tests: each deliberately broken variant of Raft must fail at least two test suites.
//!
//! A variant is a source fragment and its replacement ([`variants::VARIANTS`]). All variants go
//! into one copy of the program, each behind `if crate::broken(N)`, so the copy is built only once.
//! The suites then run with one variant enabled at a time. This takes minutes, so it is not part of
//! the default tests:
//!
//! ```text
//! cargo test --test raft_broken -- --ignored --nocapture
//! ```
//!
//! When you change the Raft code, update the fragments. A default test checks that they still
//! match.

#[path = "raft_broken/variants.rs"]
mod variants;

use std::collections::BTreeMap;
use std::fs;
use std::io::{BufRead, BufReader};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::channel;
use std::time::Duration;

use variants::VARIANTS;

/// The test suites, which are modules of `tests/raft.rs`.
const SUITES: [&str; 4] = ["golden", "driver", "simulator", "model"];
/// A suite that runs longer than this is hanging, which counts as a failure.
const HANGS: Duration = Duration::from_secs(300);
const SWITCH: &str = "
/// Whether variant `number` is switched on.
pub(crate) fn broken(number: usize) -> bool {
    static ON: std::sync::LazyLock<Option<usize>> =
        std::sync::LazyLock::new(|| std::env::var(\"BROKEN\").ok()?.parse().ok());
    *ON == Some(number)
}
";

/// Returns the files under `src` that have variants, with all variants inserted.
fn broken_sources() -> BTreeMap<&'static str, String> {
    let source = Path::new(env!("CARGO_MANIFEST_DIR")).join("src");
    let read = |file: &str| fs::read_to_string(source.join(file)).expect("a source file");
    let mut files = BTreeMap::from([("lib.rs", read("lib.rs") + SWITCH)]);
    for (number, variant) in VARIANTS.iter().enumerate() {
        for (file, sound, broken) in variant.edits {
            let text = files.entry(*file).or_insert_with(|| read(file));
            let places = find(text, sound);
            assert_eq!(places.len(), 1, "{}: `{sound}` must occur once in {file}", variant.name);
            let both = format!("if crate::broken({number}) {{ {broken} }} else {{ {sound} }}");
            text.replace_range(places[0].clone(), &both);
        }
    }
    files
}

/// Finds a fragment, ignoring whitespace so that reformatting the source does not break it.
fn find(text: &str, fragment: &str) -> Vec<Range<usize>> {
    let visible = |(_, byte): &(usize, u8)| !byte.is_ascii_whitespace();
    let (offsets, text): (Vec<usize>, Vec<u8>) = text.bytes().enumerate().filter(visible).unzip();
    let fragment = fragment.split_whitespace().collect::<String>().into_bytes();
    let matches = text.windows(fragment.len()).enumerate().filter(|(_, part)| **part == fragment);
    matches.map(|(at, _)| offsets[at]..offsets[at + fragment.len() - 1] + 1).collect()
}

#[test]
fn every_variant_matches_the_source() {
    let switches = |text: &String| text.matches("if crate::broken(").count();
    let edits: usize = VARIANTS.iter().map(|variant| variant.edits.len()).sum();
    assert_eq!(broken_sources().values().map(switches).sum::<usize>(), edits);
}

/// A copy of the project in which each variant can be enabled.
struct Copy(PathBuf);

impl Copy {
    fn make() -> Self {
        let home = Path::new(env!("CARGO_MANIFEST_DIR"));
        let copy = Self(home.join("target/broken"));
        let _ = fs::remove_dir_all(&copy.0);
        fs::create_dir_all(&copy.0).expect("a folder");
        let parts = [
            "Cargo.toml",
            "Cargo.lock",
            "build.rs",
            "src",
            "tests",
            "benches",
            "assets",
            "labs",
            "docs",
        ];
        for part in parts {
            let status = Command::new("cp").arg("-a").arg(home.join(part)).arg(&copy.0).status();
            assert!(status.is_ok_and(|status| status.success()), "copying {part}");
        }
        copy
    }

    /// Writes the source with all variants into the copy.
    fn break_all(&self) {
        for (file, text) in broken_sources() {
            fs::write(self.0.join("src").join(file), text).expect("the copy can be written");
        }
    }

    /// Builds the tests and returns the path of their executable.
    fn build(&self) -> PathBuf {
        let mut cargo = Command::new(env!("CARGO"));
        cargo
            .args(["test", "--no-run", "--test", "raft", "--message-format", "json"])
            .current_dir(&self.0);
        let target = Path::new(env!("CARGO_MANIFEST_DIR")).join("target");
        let output = cargo
            .env("CARGO_TARGET_DIR", target)
            .stderr(Stdio::inherit())
            .output()
            .expect("cargo runs");
        assert!(output.status.success(), "the copy must compile");
        let text = String::from_utf8_lossy(&output.stdout);
        let messages =
            text.lines().filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
        let program = messages
            .filter(|m| m["target"]["name"] == "raft")
            .find_map(|m| m["executable"].as_str().map(PathBuf::from));
        program.expect("the program of the tests")
    }
}

/// Returns true if a suite fails with variant `number` enabled, stopping at the first failure. If
/// `number` is higher than the last variant's number, no variant is enabled.
fn catches(program: &Path, suite: &str, number: usize) -> bool {
    let mut command = Command::new(program);
    command.args([&format!("{suite}::"), "--test-threads", "2"]).env("BROKEN", number.to_string());
    let mut tests =
        command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("the tests run");
    let mut lines =
        BufReader::new(tests.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
    let (sender, passed) = channel();
    let mut verdict =
        move || lines.find(|line| line.ends_with("FAILED") || line.starts_with("test result"));
    std::thread::spawn(move || {
        sender.send(verdict().is_some_and(|line| line.starts_with("test result: ok")))
    });
    let passed = passed.recv_timeout(HANGS).unwrap_or(false);
    let _ = tests.kill();
    tests.wait().expect("a child");
    !passed
}

/// Two suites catch each variant, and all suites pass when no variant is enabled.
#[test]
#[ignore = "takes minutes: run it after changing the Raft code"]
fn every_variant_is_caught() {
    let copy = Copy::make();
    copy.break_all();
    let program = copy.build();
    for suite in SUITES {
        assert!(
            !catches(&program, suite, VARIANTS.len()),
            "{suite} must pass when nothing is broken"
        );
    }
    let (mut once, mut twice) = (0, 0);
    for (number, variant) in VARIANTS.iter().enumerate() {
        let by: Vec<&str> =
            SUITES.into_iter().filter(|suite| catches(&program, suite, number)).take(2).collect();
        println!(
            "{:60} {}",
            variant.name,
            if by.is_empty() { "NOT CAUGHT".into() } else { by.join(", ") }
        );
        once += usize::from(!by.is_empty());
        twice += usize::from(by.len() > 1);
    }
    println!("{once} of {} caught, {twice} by two suites", VARIANTS.len());
    assert_eq!((once, twice), (VARIANTS.len(), VARIANTS.len()));
}
