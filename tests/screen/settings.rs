//! The settings file, `screen.json`, as the built program reads and writes it.

use std::fs;
use std::path::PathBuf;
use std::process::Command;

struct State(tempfile::TempDir);

impl State {
    fn with(contents: &[u8]) -> Self {
        let state = Self(tempfile::tempdir().unwrap());
        fs::create_dir(state.0.path().join("terrarium")).unwrap();
        fs::write(state.file(), contents).unwrap();
        state
    }

    fn file(&self) -> PathBuf {
        self.0.path().join("terrarium/screen.json")
    }

    /// Runs the program and returns its standard output and standard error.
    fn run(&self, args: &[&str]) -> (String, String) {
        let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
        command.args(args).env_clear().env("XDG_STATE_HOME", self.0.path());
        let output = command.output().unwrap();
        (String::from_utf8(output.stdout).unwrap(), String::from_utf8(output.stderr).unwrap())
    }
}

#[test]
fn an_unreadable_file_is_reported_once_and_never_overwritten() {
    for (contents, reason) in [
        (r#"{"language":"zh-CN","theme":"light",}"#, "line 1"),
        (r#"{"format":4,"language":"zh-CN"}"#, "version 4"),
    ] {
        let state = State::with(contents.as_bytes());
        for args in [&["--help"][..], &["--lang", "en", "--help"]] {
            let (help, warning) = state.run(args);
            assert!(help.contains("terrarium run"), "{help}");
            assert_eq!(warning.matches(state.file().to_str().unwrap()).count(), 1, "{warning}");
            assert!(warning.contains(reason), "{warning}");
            assert_eq!(fs::read_to_string(state.file()).unwrap(), contents);
        }
    }
}

#[test]
fn an_older_file_saved_by_notepad_is_read_and_gains_a_version() {
    let state = State::with("\u{feff}{\"language\":\"zh-CN\",\r\n\"theme\":\"light\"}".as_bytes());
    let (help, warning) = state.run(&["--help"]);
    assert!(help.contains("命令") && warning.is_empty(), "{help}{warning}");
    state.run(&["--lang", "en", "--help"]);
    let saved = fs::read_to_string(state.file()).unwrap();
    assert_eq!(saved, r#"{"format":3,"language":"en","theme":"light"}"#);
}

#[test]
fn screen_demo_without_a_value_asks_for_a_terminal() {
    let (_, error) = State::with(b"{}").run(&["screen", "--demo"]);
    assert!(error.contains("needs a terminal"), "{error}");
}
