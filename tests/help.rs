//! The `--help` output, completions and man pages.

use std::process::Command;

/// In Chinese, no command has a line of English help.
#[test]
fn help_is_whole_in_chinese() {
    let help = |words: &[&str]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
        let output = command
            .args(words)
            .arg("--help")
            .env("LC_ALL", "zh_CN.UTF-8")
            .env("XDG_STATE_HOME", "/nonexistent")
            .output()
            .unwrap();
        String::from_utf8(output.stdout).unwrap()
    };
    let is_chinese = |text: &str| text.contains(|c: char| ('\u{4e00}'..='\u{9fff}').contains(&c));
    let listed = help(&[]);
    // Each command is listed as its name and a description.
    let verbs =
        listed.lines().filter(|line| is_chinese(line)).filter_map(|line| line.strip_prefix("  "));
    let verbs: Vec<_> = verbs.filter_map(|line| line.split(' ').next()).collect();
    assert!(verbs.contains(&"grade") && verbs.len() > 10, "{listed}");
    let below = [["lab", "test"], ["lab", "record"], ["course", "join"], ["worlds", "stop"]];
    for words in verbs.iter().map(std::slice::from_ref).chain(below.iter().map(|words| &words[..]))
    {
        let help = help(words);
        // Skip the examples, which are commands. Every line after the usage is a description.
        let (_, explained) =
            help.split_once("用法：").unwrap_or_else(|| panic!("{words:?}: {help}"));
        for line in explained
            .lines()
            .skip(1)
            .filter(|line| line.split("  ").filter(|part| !part.is_empty()).count() > 1)
        {
            assert!(is_chinese(line), "{words:?}: {line}");
        }
        assert!(
            is_chinese(help.lines().next().unwrap()) && !help.contains("Options"),
            "{words:?}: {help}"
        );
    }
}

#[test]
fn every_listed_command_has_completions_and_a_man_page() {
    let folder = tempfile::tempdir().unwrap();
    let run = |args: &[&str]| {
        let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
        command.args(args).env("XDG_STATE_HOME", folder.path()).env("LC_ALL", "C");
        let output = command.output().unwrap();
        assert!(output.status.success(), "{args:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    };
    run(&["man-pages", folder.path().to_str().unwrap()]);
    let (help, fish) = (run(&["--help"]), run(&["completions", "fish"]));
    let listed = help.rsplit_once("--help):\n").unwrap().1.lines();
    for command in listed.filter_map(|line| line.split_whitespace().next()) {
        assert!(folder.path().join(format!("terrarium-{command}.1")).exists(), "{command}");
        assert!(fish.contains(&format!("-a \"{command}\"")), "{command}");
    }
    for shell in ["bash", "zsh"] {
        assert!(run(&["completions", shell]).contains("--nodes"), "{shell}");
    }
}
