//! Tests of older lab formats, file encodings and the JSON output of `terrarium lab`.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use serde_json::Value;
use terrarium::lab::remedy::Remedy;
use terrarium::lab::{Course, Lab, Lang, Message};

const LAB: &str = "schema: 1
steps:
  - id: one
    points: 100
    do: [lab freeze]
    checks: [{clock: frozen}]
    mistakes:
      - {when: {clock: running}, say: lost}
      - {when: {clock: running}, say: fixable}
";

const TEXTS: &str = "title: 实验
steps:
  one:
    title: t
    goal: g
    do: [a]
    hints: [h]
    debrief: d
    says: {lost: 'Press `Esc u`.', fixable: 'Try `lab thaw`'}
";

/// Writes a lab called `mine`, and returns its parent and its folder.
fn write(lab: impl AsRef<[u8]>, texts: impl AsRef<[u8]>) -> (tempfile::TempDir, PathBuf) {
    let parent = tempfile::tempdir().unwrap();
    let folder = parent.path().join("mine");
    fs::create_dir(&folder).unwrap();
    fs::write(folder.join("lab.yaml"), lab).unwrap();
    fs::write(folder.join("en.yaml"), texts).unwrap();
    (parent, folder)
}

fn lab_command(args: &[&str], folder: &Path) -> Output {
    let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
    command.arg("lab").args(args).current_dir(folder);
    command.env("LC_ALL", "C.UTF-8").env("XDG_STATE_HOME", folder).output().unwrap()
}

#[test]
fn lab_files_are_read_in_the_encodings_that_editors_use() {
    let windows = |text: &str| format!("\u{feff}{}", text.replace('\n', "\r\n"));
    let utf16 = |text: &str| windows(text).encode_utf16().flat_map(u16::to_le_bytes).collect();
    let gbk = |text: &str| encoding_rs::GBK.encode(text).0.into_owned();
    type Encoder<'a> = &'a dyn Fn(&str) -> Vec<u8>;
    let encodings: [(Encoder, usize); 3] =
        [(&|text| windows(text).into_bytes(), 0), (&utf16, 0), (&gbk, 1)];
    for (encode, guesses) in encodings {
        let (_parent, folder) = write(encode(LAB), encode(TEXTS));
        let lab = Lab::from_folder(&folder).unwrap();
        assert_eq!((lab.title.get(Lang::En), lab.notices.len()), ("实验", guesses));
        assert_eq!((lab.stage.nodes, lab.stage.speed), (0, 1.0), "the default is a storage world");
    }
}

#[test]
fn an_oversized_or_binary_lab_file_is_reported_and_not_skipped() {
    let (parent, folder) = write(b"PK\x03\x04\x14\0\0\0\x08\0\0\0", TEXTS);
    let error = || Course::from_folder(parent.path()).unwrap().broken.concat();
    assert!(error().contains("not a text file"), "{}", error());
    fs::File::create(folder.join("lab.yaml")).unwrap().set_len(1 << 40).unwrap();
    assert!(error().contains("larger than the limit"), "{}", error());
}

#[test]
fn remedies_are_inferred_from_the_wording_only_in_older_labs() {
    let remedies = |lab: &str| {
        let lab = Lab::from_folder(&write(lab, TEXTS).1).unwrap();
        ["lost", "fixable"].map(|key| lab.steps[0].remedy(&Message::new(key)))
    };
    assert_eq!(remedies(LAB), [Some(Remedy::Restart), Some(Remedy::Run("lab thaw".into()))]);
    let typed = LAB.replace("say: lost", "say: lost, fix: ls");
    assert_eq!(remedies(&typed), [Some(Remedy::Run("ls".into())), None]);
}

#[test]
fn an_earlier_edition_keeps_its_checks() {
    let (_parent, folder) = write(LAB, TEXTS);
    let first = Lab::from_folder(&folder).unwrap();
    fs::create_dir(folder.join("editions")).unwrap();
    fs::rename(folder.join("lab.yaml"), folder.join("editions/1.yaml")).unwrap();
    fs::write(folder.join("lab.yaml"), LAB.replace("clock: frozen", "no_leader: {}")).unwrap();
    let second = Lab::from_folder(&folder).unwrap();
    assert_ne!(second.steps[0].checks, first.steps[0].checks);
    assert_eq!(second.at_edition(&first.edition).steps[0].checks, first.steps[0].checks);
    assert_eq!(second.at_edition("unknown").edition, second.edition);
}

/// In the first lab format, the `solve` field lists actions and answers. This test runs them in a
/// real world.
#[test]
fn a_lab_in_the_first_format_passes_its_test() {
    let lab = "schema: 1
world: {nodes: 1}
steps:
  - id: one
    points: 100
    setup: [calm]
    predict: [{id: q, options: ['1', '2'], answer: {is: '2'}}]
    checks:
      - applied: {entry: SET x 1, on: [was:leader]}
      - on_disk: {node: was:leader, entry: SET x 1}
      - no_leader: {}
    solve:
      - answer: {q: '2'}
      - try: [{shell: 'false'}]
      - repeat: [client was:leader SET x 1]
        until: {committed: {entry: SET x 1}}
      - kill n1
";
    let texts = "title: t\nsteps:\n  one: {title: t, goal: g, hints: [h], debrief: d, \
        predict: {q: {ask: a}}}";
    let (parent, _) = write(lab, texts);
    let output = lab_command(&["test", "mine", "--json", "--times", "2"], parent.path());
    let proofs = String::from_utf8_lossy(&output.stdout);
    assert!(output.status.success(), "{output:?}");
    assert_eq!(proofs.matches(r#""failed":null"#).count(), 4, "{proofs}");
}

#[test]
fn list_and_lint_print_json() {
    let (parent, _) = write(LAB, TEXTS);
    let json = |args: &[&str]| -> Value {
        serde_json::from_slice(&lab_command(args, parent.path()).stdout).unwrap()
    };
    let listed = serde_json::json!({"id": "mine", "title": "实验", "steps": 1, "done": 0, "points": 100, "optional": false});
    assert_eq!(json(&["list", "--json", "--labs", "."])["labs"][0], listed);
    let linted = json(&["--json", "lint", "mine"]);
    assert_eq!((&linted["schema"], &linted["labs"][0]["points"]), (&1.into(), &100.into()));
    assert_eq!(linted["labs"][0]["missing"]["zh-CN"][0], "title");
}
