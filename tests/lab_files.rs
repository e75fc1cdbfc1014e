//! Tests that the built-in lab files are valid, and that errors in a lab are located and explained.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_json::Value;
use serde_yaml::with::singleton_map_recursive;
use terrarium::lab::action::Action;
use terrarium::lab::check::{Check, Kind};
use terrarium::lab::pattern::Pattern;
use terrarium::lab::right_answer::Fact;
use terrarium::lab::{Course, Lab, SCHEMA};

const LAB: &str = "schema: 1
world: {nodes: 3}
steps:
  - id: one
    points: 10
    setup: [calm, kill leader]
    do:
      - lab thaw
      - {type: lab status, after: {one_leader: {}}}
    predict:
      - {id: who, options: nodes, is: leader, answer: {node: leader}}
    checks:
      - one_leader: {}
      - predicted: who
    mistakes:
      - {when: {clock: frozen}, say: frozen, make: [{wait: {leaders: {are: 0}, within: 20s}}]}
    solve: [lab status]
";

const TEXTS: &str = "title: t
steps:
  one:
    title: t
    goal: g
    do: [a, b]
    hints: [a, b, c]
    debrief: d
    says: {frozen: it is frozen}
    predict: {who: {ask: who?, because: b}}
";

/// Writes a lab and reads it.
fn read(lab: &str, texts: &str) -> Result<Lab, String> {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("mine");
    fs::create_dir(&path).unwrap();
    for (name, text) in [("lab.yaml", lab), ("en.yaml", texts), ("zh-CN.yaml", texts)] {
        fs::write(path.join(name), text).unwrap();
    }
    let parent = format!("{}/mine/", folder.path().canonicalize().unwrap().display());
    Lab::from_folder(&path.canonicalize().unwrap())
        .map_err(|bad| bad.to_string().replace(&parent, ""))
}

/// Each error is one line with the file, line, column, problem and expected value.
#[test]
fn an_error_in_a_lab_is_located() {
    assert!(read(LAB, TEXTS).is_ok());
    for (good, bad, says) in [
        (
            "points: 10",
            "point: 10",
            "lab.yaml:5:5: steps[0]: unknown field `point`, expected one of",
        ),
        (
            "one_leader: {}\n",
            "one_lead: {}\n",
            "unknown variant `one_lead`, expected one of `one_leader`",
        ),
        (
            "kill leader",
            "explode leader",
            "lab.yaml:6:19: steps[0].setup[1]: `explode leader` is not a command: there is no command `explode`",
        ),
        ("kill leader", "kill", "`kill` is not a command: `kill` does not match `kill WHO…`"),
        ("20s", "20 seconds", "`20 seconds` is not a duration such as 500ms, 20s or 2m"),
        (
            "clock: frozen",
            "clock: stopped",
            "unknown variant `stopped`, expected `frozen` or `running`",
        ),
        (
            "predicted: who",
            "predicted: whom",
            "lab.yaml:14:20: there is no question `whom` in this step, expected one of: who",
        ),
        ("say: frozen", "say: cold", "lab.yaml:16:38: add `cold` under `says`"),
        ("schema: 1", "schema: 2", "lab.yaml:1:1: schema 2 is not supported, expected 1"),
        ("{node: leader}}", "{nodes: leader}}", "unknown variant `nodes`, expected one of `node`"),
        ("checks:", "checks: [", "lab.yaml:"),
        (
            "setup: [calm, kill leader]",
            "setup: [{sleep: 3}]",
            "unknown variant `sleep`, expected one of `wait`",
        ),
        ("within: 20s", "until: 20s", "unexpected `until`: a check has exactly one kind"),
        (
            "lab thaw",
            "lab log {folower:1}",
            "lab.yaml:8:17: unknown placeholder `{folower:1}`, expected a selector (leader,",
        ),
        (
            "kill leader",
            "kill n9",
            "lab.yaml:6:24: this lab has no `n9`, expected a process or one of: leader,",
        ),
        ("kill leader", "'cut leader,folower:1 n3'", "this lab has no `folower:1`"),
        ("lab thaw", "lab kill follower:3 follower:4", "this lab has no `follower:4`"),
        ("clock: frozen", "node: {who: boss}", "this lab has no `boss`"),
        ("clock: frozen", "node: {who: was:leeder}", "did you mean `was:leader`?"),
        ("say: frozen", "say: frozen, fix: lab thaw, restart: true", "`fix` or `restart`, but not"),
        ("say: frozen", "say: frozen, fix: lab start n9", "this lab has no `n9`"),
        ("id: who,", "id: who, hints: [4],", "has no hint number 4"),
        ("points: 10", "points: 10\n    allow: [kill]", "`kill` is not valid in `allow`"),
        ("points: 10", "points: 4000000000", "at most 10000 points"),
        ("checks:", "cheks:", "did you mean `checks`?"),
        (
            "    do:",
            "   do:",
            "lab.yaml:7:4: did not find expected '-' indicator; indent this line like",
        ),
        ("    do:", "\tdo:", "; indent with spaces, not tabs"),
        ("points: 10", "points:10", "lab.yaml:5:5: could not find expected ':'; end a key with"),
        ("      - lab thaw", "      - {leader} thaw", "; put quotes around a text"),
        (
            "solve: [lab status]",
            "solve: [lab status]\n  - {id: one, points: 1, checks: [], do: [ls]}",
            "lab.yaml:4:9: two steps are called `one`",
        ),
        (
            "clock: frozen",
            "process: {who: 'server9:/data/a', is: up}",
            "this lab has no `server9:/data/a`",
        ),
        ("clock: frozen", "file: {path: /mtn/a}", "no command in this lab creates `/mtn/a`"),
        (
            "one_leader: {}\n",
            "seen: [{raft: {aksed: {}}}]\n",
            "no event has `aksed` at this position, expected one of",
        ),
        (
            "nodes, is: leader, answer: {node: leader}",
            "[a, b], is: c",
            "the answer `c` is not an option of question `who`",
        ),
    ] {
        assert!(LAB.contains(good), "{good}");
        let said = read(&LAB.replacen(good, bad, 1), TEXTS).unwrap_err();
        assert!(said.contains(says), "{bad}\n said: {said}\n not:  {says}");
        assert!(said.starts_with("lab.yaml:") && !said.contains('\n'), "{said}");
    }
}

#[test]
fn an_error_in_the_texts_is_located() {
    for (good, bad, says) in [
        ("  one:", "  eins:", "zh-CN.yaml:3:3: there is no step `eins`, expected one of: one"),
        ("hints: [a, b, c]", "hints: []", "step `one` has no `hints`"),
        (
            "do: [a, b]",
            "do: [a]",
            "zh-CN.yaml:3:3: step `one` has 1 texts under `do` for 2 commands",
        ),
        ("goal: g", "gaol: g", "zh-CN.yaml:5:5: steps.one: unknown field `gaol`"),
        (
            "goal: g",
            "goal: one: two",
            "zh-CN.yaml:5:14: mapping values are not allowed in this context; put quotes",
        ),
        ("goal: g", "goal: 'it's'", "write an apostrophe twice"),
        ("goal: g", "goal: '{键}'", "unknown placeholder `{键}`"),
        ("goal: g", "goal: 'SET {kee}'", "zh-CN.yaml:5:16: unknown placeholder `{kee}`"),
        ("{who: {", "{whom: {", "step `one` has no question `whom`"),
        ("    debrief: d\n", "", "has no `debrief`"),
    ] {
        let said = read(LAB, &TEXTS.replacen(good, bad, 1)).unwrap_err();
        assert!(said.contains(says), "{bad}\n said: {said}\n not:  {says}");
    }
}

/// For an invalid lab, `lab lint` prints one line and exits with 4. For the built-in labs, it exits
/// with 0.
#[test]
fn lint_reports_errors_in_its_exit_code() {
    let lint = |args: &[&str]| {
        let out = Command::new(env!("CARGO_BIN_EXE_terrarium"))
            .args(["lab", "lint"])
            .args(args)
            .output()
            .unwrap();
        (out.status.code(), String::from_utf8(out.stderr).unwrap())
    };
    assert_eq!(lint(&[]), (Some(0), String::new()));
    let folder = tempfile::tempdir().unwrap();
    fs::write(folder.path().join("lab.yaml"), "schema: [").unwrap();
    let (code, said) = lint(&[folder.path().to_str().unwrap()]);
    assert_eq!((code, said.lines().count()), (Some(4), 1), "{said}");
    assert!(said.contains("lab.yaml:"), "{said}");
    let (code, said) = lint(&["--labs", "/nowhere"]);
    assert!(code == Some(4) && said.contains("/nowhere"), "{said}");
}

#[test]
fn a_broken_lab_hides_no_other() {
    let folder = tempfile::tempdir().unwrap();
    for (name, lab) in [("good", LAB), ("bad", "schema: [")] {
        fs::create_dir(folder.path().join(name)).unwrap();
        fs::write(folder.path().join(name).join("lab.yaml"), lab).unwrap();
        fs::write(folder.path().join(name).join("en.yaml"), TEXTS).unwrap();
    }
    let course = Course::from_folder(folder.path()).unwrap();
    let labs: Vec<_> = course.labs.iter().map(|lab| lab.id.as_str()).collect();
    assert_eq!((labs, course.broken.len()), (vec!["good"], 1));
    assert!(course.broken[0].contains("bad/lab.yaml:"), "{:?}", course.broken);
}

/// The example from `lab new` passes its test, in either language.
#[test]
fn a_new_lab_works() {
    for (locale, lacks) in [("en_US.UTF-8", "zh-CN"), ("zh_CN.UTF-8", "en")] {
        let folder = tempfile::tempdir().unwrap();
        let lab = |args: &[&str]| {
            let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
            let out = command
                .arg("lab")
                .args(args)
                .env("LC_ALL", locale)
                .current_dir(folder.path())
                .output()
                .unwrap();
            assert!(out.status.success(), "{args:?}: {out:?}");
            String::from_utf8(out.stdout).unwrap()
        };
        lab(&["new", "mine"]);
        let said = lab(&["lint", "mine"]);
        assert!(
            said.contains("100") && said.lines().nth(1).is_some_and(|line| line.contains(lacks)),
            "{said}"
        );
        assert_eq!(lab(&["test", "mine"]).matches(": ok").count(), 5);
    }
}

/// Each example in `docs/writing-labs.md` parses, and every check and event has an example.
#[test]
fn the_examples_in_the_manual_are_valid() {
    let chapter =
        fs::read_to_string(Path::new(env!("CARGO_MANIFEST_DIR")).join("docs/writing-labs.md"))
            .unwrap();
    let examples = |title: &str| -> Vec<String> {
        let (_, section) = chapter.split_once(&format!("\n## {title}\n")).unwrap();
        let blocks = section.split("\n## ").next().unwrap().split("```yaml\n").skip(1);
        blocks.map(|block| block.split("```").next().unwrap().to_owned()).collect()
    };
    serde_yaml::from_str::<Vec<Action>>(&examples("Actions")[0]).unwrap();
    let checks: Vec<Check> = serde_yaml::from_str(&examples("Checks")[0]).unwrap();
    let lacking =
        Kind::NAMES.iter().find(|name| checks.iter().all(|check| check.kind.name() != **name));
    assert_eq!(lacking, None, "a check without an example");
    let [questions @ .., facts] = &examples("Questions")[..] else { panic!("examples") };
    singleton_map_recursive::deserialize::<Vec<Fact>, _>(serde_yaml::Deserializer::from_str(facts))
        .unwrap();
    let written = LAB.find("{id: who").unwrap()..LAB.find("    checks:").unwrap();
    for question in questions {
        let question = question.trim_end().replace('\n', "\n        ") + "\n";
        read(&LAB.replace(&LAB[written.clone()], &question), TEXTS).unwrap();
    }

    let events = &examples("Events")[0];
    serde_yaml::from_str::<Vec<Pattern>>(events).unwrap();
    let shown: Vec<Value> = serde_yaml::from_str(events).unwrap();
    // The parser's error lists the valid names.
    let names = |odd: &str| {
        let said = serde_yaml::from_str::<Pattern>(odd).unwrap_err().to_string();
        let names =
            said.split("one of ").nth(1).unwrap().split(" at line").next().unwrap().to_owned();
        names.split(", ").map(str::to_owned).collect::<Vec<_>>()
    };
    for family in names("{'?': {}}") {
        assert!(shown.iter().any(|event| event.get(&family).is_some()), "{family}");
        if ["process", "link", "raft", "union", "volume", "container"].contains(&family.as_str()) {
            for name in names(&format!("{{{family}: {{'?': {{}}}}}}")) {
                assert!(
                    shown.iter().any(|event| event[&family].get(&name).is_some()),
                    "{family}: {name}"
                );
            }
        }
    }
}

/// An editor that uses the schema shows no errors in the built-in labs.
#[test]
fn the_shipped_labs_fit_the_schema() {
    let schema: Value = serde_json::from_str(SCHEMA).unwrap();
    let labs = Path::new(env!("CARGO_MANIFEST_DIR")).join("labs");
    let mut seen = 0;
    for entry in fs::read_dir(labs).unwrap().map(|entry| entry.unwrap().path().join("lab.yaml")) {
        let Ok(text) = fs::read_to_string(&entry) else { continue };
        let lab: Value = serde_yaml::from_str(&text).unwrap();
        assert_eq!(refusal(&schema, &schema, &lab, "lab"), None, "{}", entry.display());
        seen += 1;
    }
    assert!(seen >= 2, "{seen} labs were looked at");
}

/// The schema has the same check kinds as the parser, and rejects the same structural errors.
#[test]
fn the_schema_is_as_strict_as_the_reader() {
    let schema: Value = serde_json::from_str(SCHEMA).unwrap();
    let named: Vec<&str> = schema["$defs"]["check"]["anyOf"]
        .as_array()
        .unwrap()
        .iter()
        .map(|form| form["required"][0].as_str().unwrap())
        .collect();
    let (mut reader, mut editor) = (Kind::NAMES.to_vec(), named);
    reader.sort_unstable();
    editor.sort_unstable();
    assert_eq!(reader, editor);
    let valid = |text: &str| {
        refusal(&schema, &schema, &serde_yaml::from_str(text).unwrap(), "lab").is_none()
    };
    assert!(valid(LAB));
    for (good, bad) in [
        ("points: 10", "point: 10"),
        ("one_leader: {}\n", "one_lead: {}\n"),
        ("20s", "20 seconds"),
        ("clock: frozen", "clock: stopped"),
        ("schema: 1", "schema: 2"),
        ("{node: leader}}", "{nodes: leader}}"),
        ("setup: [calm, kill leader]", "setup: [{sleep: 3}]"),
        ("within: 20s", "until: 20s"),
    ] {
        let lab = LAB.replacen(good, bad, 1);
        assert!(!valid(&lab) && read(&lab, TEXTS).is_err(), "{bad}");
    }
}

/// Validates `value` against `form`, for the subset of JSON Schema that our schema uses.
fn refusal(root: &Value, form: &Value, value: &Value, at: &str) -> Option<String> {
    if let Some(name) = form["$ref"].as_str() {
        return refusal(root, root.pointer(&name[1..]).unwrap(), value, at);
    }
    if let Some(forms) = form["anyOf"].as_array() {
        let all = forms.iter().map(|form| refusal(root, form, value, at));
        return all
            .collect::<Option<Vec<_>>>()
            .map(|all| format!("{at}: {value} fits none: {}", all.concat().len()));
    }
    let wrong = |why: &str| Some(format!("{at}: {value} {why}"));
    let fits = |kind: &str| match kind {
        "object" => value.is_object(),
        "array" => value.is_array(),
        "string" => value.is_string(),
        "integer" => value.is_i64() || value.is_u64(),
        "number" => value.is_number(),
        "boolean" => value.is_boolean(),
        other => panic!("the schema uses a type that this test does not know: {other}"),
    };
    if form["type"].as_str().is_some_and(|kind| !fits(kind)) {
        return wrong("is of another type");
    }
    if form.get("const").is_some_and(|only| only != value) {
        return wrong("is another value");
    }
    if form["enum"].as_array().is_some_and(|some| !some.contains(value)) {
        return wrong("is none of the values");
    }
    if let (Some(pattern), Some(text)) = (form["pattern"].as_str(), value.as_str())
        && !regex::Regex::new(pattern).unwrap().is_match(text)
    {
        return wrong("does not fit the pattern");
    }
    if let Some(items) = value.as_array() {
        let each = items.iter().enumerate();
        return each.map(|(i, item)| (i, item, &form["items"])).find_map(|(i, item, form)| {
            (!form.is_null()).then(|| refusal(root, form, item, &format!("{at}[{i}]"))).flatten()
        });
    }
    let fields = value.as_object()?;
    let required = form["required"].as_array().cloned().unwrap_or_default();
    if let Some(missing) = required.iter().find(|name| !fields.contains_key(name.as_str().unwrap()))
    {
        return wrong(&format!("lacks {missing}"));
    }
    fields.iter().find_map(|(name, field)| {
        let known = form["properties"].get(name).or_else(|| form.get("additionalProperties"));
        match known {
            Some(Value::Bool(false)) => Some(format!("{at}: `{name}` is not known")),
            Some(form) if form.is_object() => refusal(root, form, field, &format!("{at}.{name}")),
            _ => None,
        }
    })
}
