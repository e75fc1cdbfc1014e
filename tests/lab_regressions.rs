//! Tests for faults that students met in particular steps of the built-in labs.

use std::fs;
use std::path::Path;
use std::process::Command;

use serde_yaml::Value;
use terrarium::lab::action::Action;
use terrarium::lab::{Course, Lang};

const PROGRAM: &str = env!("CARGO_BIN_EXE_terrarium");
const LABS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/labs");
const PARTITION: &str = "raft-partition-safety";

fn yaml(text: &str) -> Value {
    serde_yaml::from_str(text).unwrap()
}

fn lab_file(lab: &str) -> Value {
    yaml(&fs::read_to_string(Path::new(LABS).join(lab).join("lab.yaml")).unwrap())
}

fn list(value: &mut Value) -> &mut Vec<Value> {
    value.as_sequence_mut().unwrap()
}

/// Changes a step in a copy of the partition lab, and returns the output of that step's test.
fn test_changed_step(id: &str, change: impl FnOnce(&mut Value)) -> String {
    let mut lab = lab_file(PARTITION);
    let step = list(&mut lab["steps"]).iter_mut().find(|step| step["id"] == id).unwrap();
    list(&mut step["mistakes"]).clear();
    change(step);
    let folder = tempfile::tempdir().unwrap();
    let copy = folder.path().join("copy");
    fs::create_dir(&copy).unwrap();
    fs::write(copy.join("lab.yaml"), serde_yaml::to_string(&lab).unwrap()).unwrap();
    fs::copy(Path::new(LABS).join(PARTITION).join("en.yaml"), copy.join("en.yaml")).unwrap();
    let out = Command::new(PROGRAM).args(["lab", "test", "--step", id]).arg(copy).output().unwrap();
    assert!(out.status.success(), "{out:?}");
    String::from_utf8(out.stdout).unwrap()
}

/// A step is set up again when a student leaves it halfway. If that replaced the cluster, the
/// report could show two different leaders for one term.
#[test]
fn setting_up_a_partition_step_again_keeps_the_cluster() {
    let course = Course::built_in();
    for step in &course.lab(PARTITION).unwrap().steps[1..] {
        assert!(!step.setup.contains(&Action::Calm), "{} replaces the cluster", step.id);
    }
    test_changed_step("heal", |step| {
        let earlier = yaml("[calm, client leader SET earlier 1]");
        list(&mut step["setup"]).splice(..0, earlier.as_sequence().unwrap().clone());
        list(&mut step["checks"]).push(yaml("committed: {entry: SET earlier 1}"));
    });
}

/// The step lists `lab hold`. Its text, its mistakes and its checks must agree that `lab cut` is
/// also a solution.
#[test]
fn the_stale_log_step_says_that_it_accepts_a_cut_and_does() {
    let course = Course::built_in();
    let step = &course.lab(PARTITION).unwrap().steps[3];
    assert!(step.goal.get(Lang::En).contains("by cutting its links"));
    assert!(step.allow.iter().any(|verb| verb == "cut"), "a cut would be reported as a mistake");
    let output = test_changed_step(&step.id, |step| {
        let mut commands = step["do"].clone();
        commands[0]["type"] = commands[0]["type"].as_str().unwrap().replace("hold", "cut").into();
        step["alternatives"] = vec![commands].into();
    });
    assert!(output.contains("stale-log solve-2: ok"), "{output}");
}

/// A write to `home` that was undone must not be blamed for a change elsewhere in the image.
#[test]
fn the_image_check_names_the_files_that_differ() {
    let mut lab = lab_file("lxc-image-service");
    let step = &mut lab["steps"][1];
    let scripts = list(&mut step["setup"]).iter().filter_map(|action| action["shell"].as_str());
    let setup = scripts.collect::<Vec<_>>().join("\n");
    let check = list(&mut step["checks"]).iter().find(|check| check["as"] == "hash").unwrap();
    let script = format!(
        "({setup}) > /dev/null
        cd /var/lib/lxc/aufstest1/rootfs
        touch home/undone && rm home/undone && echo ls > root/.bash_history
        {}",
        check["shell"]["run"].as_str().unwrap()
    );
    let out = Command::new(PROGRAM).args(["run", "--apart", "--", "sh", "-c", &script]).output();
    let out = out.unwrap();
    assert_eq!((out.status.code(), &out.stdout[..]), (Some(1), &b"root/.bash_history\n"[..]));
    let course = Course::built_in();
    let message = &course.lab("lxc-image-service").unwrap().steps[1].says["hash-saw"];
    assert!(Lang::ALL.iter().all(|lang| message.get(*lang).contains("{output}")));
}
