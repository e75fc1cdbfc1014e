//! `terrarium raft test` against correct nodes, nodes with planted mistakes, and broken programs.

mod common;

use std::fs;

use common::{Home, Who, err, has_tools, out, processes_with};
use serde_json::Value;

/// Returns a home with the Python starter and the two complete nodes in its working folder.
fn workspace() -> Home {
    let home = Home::of(Who::User);
    assert!(home.terrarium(["raft", "new", "python", "."]).output().unwrap().status.success());
    fs::write(home.work().join("raft.py"), include_str!("own_node/raft.py")).unwrap();
    fs::write(home.work().join("dialects.py"), include_str!("own_node/dialects.py")).unwrap();
    fs::write(home.work().join("raft.js"), include_str!("own_node/raft.js")).unwrap();
    home
}

/// Runs the tester. Returns its JSON result, after checking that the exit code agrees with it.
fn test(home: &Home, flags: &[&str], command: &[&str]) -> Value {
    let args = [&["raft", "test", "--json", "--seed", "1"], flags, &["--"], command].concat();
    let output = home.terrarium(args).output().unwrap();
    let result: Value =
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", err(&output)));
    assert_eq!(output.status.code(), Some(i32::from(result["passed"] != true)), "{result:#}");
    result
}

fn failure(result: &Value) -> &Value {
    &result["stages"].as_array().unwrap().last().unwrap()["failure"]
}

fn notes(result: &Value) -> Vec<&str> {
    let stages = result["stages"].as_array().unwrap().iter();
    stages
        .flat_map(|stage| stage["notes"].as_array().unwrap())
        .map(|note| note["rule"].as_str().unwrap())
        .collect()
}

#[test]
fn a_correct_node_passes_every_stage() {
    if has_tools(&["python3"]) {
        let result = test(&workspace(), &["--runs", "3"], &["python3", "raft.py"]);
        assert_eq!((&result["passed"], notes(&result)), (&true.into(), vec![]), "{result:#}");
        assert_eq!(result["stages"].as_array().unwrap().len(), 10);
    }
}

#[test]
fn each_planted_mistake_is_attributed_to_its_rule() {
    if !has_tools(&["python3"]) {
        return;
    }
    let home = workspace();
    let early = "timer-reset new-election higher-term consistency-check late-append follower-commit \
                 up-to-date-term old-term-commit stale-vote stale-ack match-index apply-once duplicate-append";
    let early = early.split_whitespace().map(|mistake| (mistake, &[][..]));
    let late = [
        ("persist-vote", &["--stage", "restart"][..]),
        ("linearizable-read", &["--stage", "partitions"]),
    ];
    for (mistake, flags) in early.chain(late) {
        let result = test(&home, flags, &["python3", "raft.py", mistake]);
        let failure = failure(&result);
        assert_eq!(
            (&failure["rule"], &failure["repeats"]),
            (&mistake.into(), &true.into()),
            "{result:#}"
        );
        let is_short = failure["message_count"].as_u64().unwrap() <= 25;
        assert!(failure["severity"] == "liveness" || is_short, "{failure:#}");
        let moment =
            terrarium::world::moment::read(&home.work().join(failure["moment"].as_str().unwrap()))
                .unwrap();
        assert!(moment.whole && moment.events.len() > 8, "{mistake}");
    }
    let harmless = test(&home, &["--stage", "voting"], &["python3", "raft.py", "repeated-vote"]);
    assert_eq!((&harmless["passed"], notes(&harmless)), (&true.into(), vec!["repeated-vote"]));
}

#[test]
fn a_foreign_dialect_is_learned() {
    if !has_tools(&["python3", "node"]) {
        return;
    }
    let home = workspace();
    let result = test(&home, &["--runs", "3"], &["node", "raft.js"]);
    assert_eq!(
        (&result["passed"], notes(&result)),
        (&true.into(), vec!["no-disk"; 2]),
        "{result:#}"
    );
    assert_eq!(failure(&test(&home, &[], &["node", "raft.js", "truncate"]))["rule"], "late-append");
    let result = test(&home, &["--wall-clock", "--stage", "following"], &["node", "raft.js"]);
    assert_eq!(result["passed"], true, "{result:#}");
}

/// Each style imitates a way in which public Maelstrom nodes differ from the documented format.
#[test]
fn wire_formats_are_understood_and_only_mistakes_are_reported() {
    if !has_tools(&["python3"]) {
        return;
    }
    let home = workspace();
    let run = |stage, mistake, style| {
        test(&home, &["--stage", stage], &["python3", "dialects.py", mistake, style])
    };
    for style in ["tagged", "sparse", "full", "terse", "typed", "beats", "sticky"] {
        // The planted mistake comes late, so the node must first pass the earlier checks.
        let result = test(&home, &[], &["python3", "dialects.py", "stale-ack", style]);
        assert_eq!(failure(&result)["rule"], "stale-ack", "{style}: {result:#}");
        let result = run("following", "late-append", style);
        assert_eq!(failure(&result)["rule"], "late-append", "{style}: {result:#}");
    }
    let result = run("following", "none", "implicit");
    assert_eq!((&result["passed"], notes(&result)), (&true.into(), vec!["not-understood"]));
    let result = run("startup", "none", "strict");
    assert_eq!((&result["passed"], notes(&result)), (&true.into(), vec![]), "{result:#}");
}

#[test]
fn the_built_in_raft_passes_every_stage() {
    let result = test(&workspace(), &["--runs", "1"], &["terrarium", "raft", "example"]);
    assert_eq!((&result["passed"], notes(&result)), (&true.into(), vec![]), "{result:#}");
}

#[test]
fn an_unknown_dialect_is_judged_by_its_clients_until_it_is_mapped() {
    if !has_tools(&["node"]) {
        return;
    }
    let (home, command) = (workspace(), ["node", "raft.js", "opaque"]);
    let result = test(&home, &["--stage", "partitions"], &command);
    assert_eq!((&result["passed"], notes(&result)), (&true.into(), vec!["not-understood"]));
    let mapping = "term: mret\nlast_log_index: xdIgoLtsal\nlast_log_term: mreTgoLtsal\nvote_granted: detnarg\n\
                   prev_log_index: xdIgoLverp\nprev_log_term: mreTgoLverp\nentries: seirtne\nsuccess: ko\n";
    fs::write(home.work().join("map.yaml"), mapping).unwrap();
    let result = test(&home, &["--stage", "following", "--mapping", "map.yaml"], &command);
    assert_eq!((&result["passed"], notes(&result)), (&true.into(), vec![]), "{result:#}");
}

#[test]
fn the_starter_fails_at_voting_with_a_readable_message() {
    if has_tools(&["python3"]) {
        let home = workspace();
        let output = home.terrarium(["raft", "test", "--", "python3", "node.py"]).output().unwrap();
        assert_eq!(output.status.code(), Some(1));
        assert!(out(&output).contains("n2 > n1  request_vote term=100"), "{}", out(&output));
        let again = home.terrarium(["raft", "new", "python", "."]).output().unwrap();
        assert!(!again.status.success() && err(&again).contains("node.py"), "{}", err(&again));
    }
}

#[test]
fn a_broken_program_gets_one_clear_failure_and_leaves_nothing_behind() {
    let home = workspace();
    let marker = format!("{}.5", 80_000 + std::process::id());
    let hang = format!("setsid sleep {marker} & sleep {marker}");
    let flood = r#"yes '{"src":"n1","dest":"n2","body":{}}'"#;
    for (script, rule) in [
        ("echo oops >&2; exit 3", "exited"),
        ("echo hello; sleep 60", "not-a-message"),
        ("cat /dev/zero", "long-line"),
        (flood, "flood"),
        (&hang, "no-init"),
    ] {
        let result = test(&home, &[], &["sh", "-c", script]);
        assert_eq!(failure(&result)["rule"], rule, "{result:#}");
        assert_eq!(failure(&result)["stderr"][0] == "n1: oops", rule == "exited");
    }
    assert_eq!(processes_with(&marker), Vec::<i32>::new());
    assert_eq!(failure(&test(&home, &[], &["no-such-interpreter"]))["rule"], "cannot-start");
}

/// Opens the world that `raft watch` would show on the screen, with the same environment.
#[test]
fn a_watched_cluster_survives_the_loss_of_its_leader() {
    if !has_tools(&["python3"]) {
        return;
    }
    let home = workspace();
    let options = r#"{"wall_clock":false,"mapping":{},"stage":"startup","seed":1}"#;
    let stages =
        ["run", "--", "terrarium", "raft", "stages", ".", options, "--", "python3", "raft.py"];
    let startup: Value =
        serde_json::from_slice(&home.terrarium(stages).output().unwrap().stdout).unwrap();
    let command = ["python3", "raft.py"].map(std::ffi::OsString::from);
    let setup = serde_json::json!({
        "dir": home.work(), "command": command, "folders": [], "dialect": startup["dialect"],
    });
    let script = r#"
        request() { until for n in n1 n2 n3; do lab client $n "$@" 2>/dev/null && return; done; do :; done; }
        lab nodes 3; request SET x 5
        old=$(lab status | awk '$2 == "leader" { print $1; exit }')
        lab kill $old; request GET x; lab start $old
        until lab log $old | grep -q 'GET x'; do request GET x >/dev/null; done
        pgrep -fc '^python3 raft.py'"#;
    let mut run = home.terrarium(["run", "--world", "own-node", "--"]);
    run.args(["timeout", "120", "bash", "-c", script]).env("TERRARIUM_OWN_NODE", setup.to_string());
    let output = run.output().unwrap();
    assert_eq!(out(&output), "OK\n5\n3\n", "{}", err(&output));
}
