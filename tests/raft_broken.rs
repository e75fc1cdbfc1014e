//! Raft, deliberately broken: each variant must be caught, and by more than one kind of proof.
//!
//! A variant is a piece of the source and what stands there instead ([`variants::VARIANTS`]). All of them go into one copy of
//! the program, each behind `if crate::broken(N)`, so that it is built once; the tests then run with one variant switched on
//! at a time. Not part of the usual tests, for that takes minutes:
//!
//! ```text
//! cargo test --test raft_broken -- --ignored --nocapture
//! ```
//!
//! Whoever changes the Raft code changes the pieces here; a piece that is not found any more is an error.

#[path = "raft_broken/variants.rs"]
mod variants;

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::sync::mpsc::channel;
use std::time::Duration;

use variants::VARIANTS;

/// The kinds of proof: modules of `tests/raft.rs`.
const PROOFS: [&str; 4] = ["golden", "driver", "simulator", "model"];
/// Whoever runs for so long hangs, which no sound variant does.
const HANGS: Duration = Duration::from_secs(300);
const SWITCH: &str = "
/// Whether variant `number` is switched on.
pub(crate) fn broken(number: usize) -> bool {
    static ON: std::sync::LazyLock<Option<usize>> =
        std::sync::LazyLock::new(|| std::env::var(\"BROKEN\").ok()?.parse().ok());
    *ON == Some(number)
}
";

/// The copy, in which every variant can be switched on.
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

    /// Puts all variants into the source.
    fn break_all(&self) {
        let home = Path::new(env!("CARGO_MANIFEST_DIR"));
        let mut files = std::collections::BTreeMap::new();
        let read = |file: &str| {
            fs::read_to_string(home.join("src").join(file)).expect("a file of the source")
        };
        for (number, variant) in VARIANTS.iter().enumerate() {
            for (file, sound, broken) in variant.edits {
                let text = files.entry(*file).or_insert_with(|| read(file));
                assert_eq!(
                    text.matches(sound).count(),
                    1,
                    "{}: `{sound}` must be once in {file}",
                    variant.name
                );
                *text = text.replace(
                    sound,
                    &format!("if crate::broken({number}) {{ {broken} }} else {{ {sound} }}"),
                );
            }
        }
        files.insert("lib.rs", read("lib.rs") + SWITCH);
        for (file, text) in files {
            fs::write(self.0.join("src").join(file), text).expect("the copy can be written");
        }
    }

    /// Builds the tests; gives their program.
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

/// Whether a kind of proof fails with a variant switched on; with none if `number` is past the last. The first test that
/// fails is enough.
fn catches(program: &Path, proof: &str, number: usize) -> bool {
    let mut command = Command::new(program);
    command.args([&format!("{proof}::"), "--test-threads", "2"]).env("BROKEN", number.to_string());
    let mut tests =
        command.stdout(Stdio::piped()).stderr(Stdio::null()).spawn().expect("the tests run");
    let mut lines =
        BufReader::new(tests.stdout.take().expect("a pipe")).lines().map_while(Result::ok);
    let (tell, passed) = channel();
    let mut verdict =
        move || lines.find(|line| line.ends_with("FAILED") || line.starts_with("test result"));
    std::thread::spawn(move || {
        tell.send(verdict().is_some_and(|line| line.starts_with("test result: ok")))
    });
    let passed = passed.recv_timeout(HANGS).unwrap_or(false);
    let _ = tests.kill();
    tests.wait().expect("a child");
    !passed
}

/// Each variant is caught by two kinds of proof; nobody complains when nothing is broken.
#[test]
#[ignore = "takes minutes: for whoever changes the Raft code"]
fn every_variant_is_caught() {
    let copy = Copy::make();
    copy.break_all();
    let program = copy.build();
    for proof in PROOFS {
        assert!(
            !catches(&program, proof, VARIANTS.len()),
            "{proof} must pass when nothing is broken"
        );
    }
    let (mut once, mut twice) = (0, 0);
    for (number, variant) in VARIANTS.iter().enumerate() {
        let by: Vec<&str> =
            PROOFS.into_iter().filter(|proof| catches(&program, proof, number)).take(2).collect();
        println!(
            "{:60} {}",
            variant.name,
            if by.is_empty() { "NOT CAUGHT".into() } else { by.join(", ") }
        );
        once += usize::from(!by.is_empty());
        twice += usize::from(by.len() > 1);
    }
    println!("{once} of {} caught, {twice} by two kinds of proof", VARIANTS.len());
    assert_eq!((once, twice), (VARIANTS.len(), VARIANTS.len()));
}
