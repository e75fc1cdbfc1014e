//! Tests that each kind of check passes and fails for the right reasons.

use std::sync::Arc;

use serde_json::json;
use serde_yaml::with::singleton_map;

use super::{Check, Context, Kind};
use crate::lab::Course;
use crate::lab::check::question::{self, Options, Question, Truths, When};
use crate::lab::fake_stage::Fake;
use crate::lab::right_answer::Fact;
use crate::lab::stage::Stage;
use crate::lab::text::Lang;

/// A scripted world and the state of a step in it.
struct Scene {
    fake: Arc<Fake>,
    start: Arc<crate::world::World>,
    questions: Vec<Question>,
    answers: Vec<(String, String)>,
    truths: Truths,
}

impl Scene {
    /// Five nodes; n1 leads in term 2, with `SET x 5` as entry 1, committed everywhere.
    fn new() -> Self {
        let fake = Arc::new(Fake::new());
        for node in ["n1", "n2", "n3", "n4", "n5"] {
            fake.tell(node, r#"{"process":{"started":{"role":"node","machine":"","pid":7}}}"#);
            fake.tell(node, r#"{"raft":{"booted":{"term":1,"voted_for":null,"applied":0,"log":[],"nodes":[]}}}"#);
        }
        let mut scene = Self {
            start: fake.world(),
            fake,
            questions: Vec::new(),
            answers: Vec::new(),
            truths: Truths::new(),
        };
        scene.leads("n1", 2);
        for node in ["n1", "n2", "n3", "n4", "n5"] {
            scene.fake.tell(
                node,
                r#"{"raft":{"appended":{"entries":[{"index":1,"term":2,"text":"SET x 5"}]}}}"#,
            );
            scene.fake.tell(node, r#"{"raft":{"committed":{"index":1}}}"#);
            scene.fake.tell(node, r#"{"raft":{"applied":{"index":1}}}"#);
        }
        scene.begin();
        scene
    }

    /// Starts the step.
    fn begin(&mut self) {
        self.start = self.fake.world();
    }

    fn state(&self, node: &str, role: &str, term: u64, leader: Option<&str>) {
        let state =
            json!({"term": term, "role": role, "voted_for": null, "leader": leader, "why": "test"});
        self.fake.tell(node, &json!({"raft": {"state": state}}).to_string());
    }

    fn leads(&self, leader: &str, term: u64) {
        for node in ["n1", "n2", "n3", "n4", "n5"].into_iter().filter(|node| *node != leader) {
            self.state(node, "follower", term, Some(leader));
        }
        self.state(leader, "leader", term, Some(leader));
    }

    fn ends(&self, node: &str) {
        self.fake.tell(node, r#"{"process":{"ended":{"how":"killed by SIGKILL"}}}"#);
    }

    fn context(&self) -> Context {
        Context {
            start: self.start.clone(),
            events: self.fake.events_since(self.start.seq),
            vars: [("key".to_owned(), "x".to_owned())].into(),
            questions: Arc::new(self.questions.clone()),
            answers: self.answers.iter().cloned().collect(),
            truths: self.truths.clone(),
            ..Context::begin(self.fake.clone())
        }
    }

    /// Evaluates a check, and returns whether it passed and the key of its observation. Also
    /// verifies that its messages exist in both languages.
    fn evaluate(&self, yaml: &str) -> (bool, String) {
        let check: Check = serde_yaml::from_str(yaml).unwrap_or_else(|e| panic!("{yaml}: {e}"));
        let result = check.evaluate(&self.context());
        let course = Course::built_in();
        for message in [&result.saw, &result.hoped, &result.look] {
            for lang in Lang::ALL {
                let said = course.labs[0].say(&course.labs[0].steps[0], message, lang);
                assert!(said != message.key, "{yaml}: no {} text for {}", lang.tag(), message.key);
                assert!(!said.contains('{'), "{yaml}: an open hole in {said:?}");
            }
        }
        (result.passed, result.saw.key)
    }

    fn passes(&self, yaml: &str) {
        assert!(self.evaluate(yaml).0, "{yaml} saw {}", self.evaluate(yaml).1);
    }

    fn fails(&self, yaml: &str, saw: &str) {
        assert_eq!(self.evaluate(yaml), (false, saw.to_owned()), "{yaml}");
    }
}

/// `one_leader` distinguishes no leader, two leaders, and a leader without a majority.
#[test]
fn one_leader() {
    let scene = Scene::new();
    scene.passes("one_leader: {}");
    scene.fails("one_leader: {not: [was:leader]}", "one_leader.barred");
    scene.ends("n1");
    scene.fails("one_leader: {}", "one_leader.none");
    scene.passes("leaders: {are: 0}");
    scene.leads("n2", 3);
    scene.state("n3", "leader", 2, Some("n3"));
    scene.fails("one_leader: {}", "one_leader.many");
    scene.passes("leaders: {are: 2}");
    scene.passes("node: {who: leader, term_above: leader:2}");
    scene.fails("leaders: {are: 1}", "leaders.saw");
    for node in ["n3", "n4", "n5"] {
        scene.ends(node);
    }
    scene.ends("n1");
    scene.fails("one_leader: {}", "one_leader.lonely");
    scene.passes("node: {who: was:leader, is: down}");
}

/// A node's term can be compared with its term at the start of the step.
#[test]
fn node() {
    let scene = Scene::new();
    scene.passes("node: {who: leader, is: leader}");
    scene.passes("node: {who: n2, is: follower}");
    scene.fails("node: {who: leader, term_above: was:leader}", "node.saw");
    scene.fails("node: {who: candidate, is: candidate}", "node.nobody");
    scene.state("n3", "candidate", 3, None);
    scene.passes("node: {who: candidate, is: candidate, term_above: was:leader}");
    scene.fake.tell("n4", r#"{"process":"paused"}"#);
    scene.passes("node: {who: n4, is: paused}");
    scene.fails("node: {who: n4, is: down}", "node.saw");
    scene.ends("n4");
    scene.passes("node: {who: n4, is: down}");
    scene.fails("node: {who: n4, is: up}", "node.saw");
    scene.fails("node: {who: n4, is: follower}", "node.saw");
}

/// An entry is committed when a majority knows it, and not before.
#[test]
fn entries() {
    let scene = Scene::new();
    scene.passes("committed: {entry: 'SET {key} 5'}");
    scene.fails("committed: {entry: SET y 1}", "committed.nowhere");
    // An entry that was committed before the step is ignored.
    scene.fails("not_committed: {entry: SET x 5}", "not_committed.nowhere");
    scene.fails("not_committed: {entry: SET y 1}", "not_committed.nowhere");
    for node in ["n1", "n2"] {
        scene.fake.tell(
            node,
            r#"{"raft":{"appended":{"entries":[{"index":2,"term":2,"text":"SET y 1"}]}}}"#,
        );
    }
    scene.passes("not_committed: {entry: SET y 1, held_by: 2}");
    scene.fails("not_committed: {entry: SET y 1, held_by: 3}", "not_committed.saw");
    scene.fails("committed: {entry: SET y 1}", "committed.saw");
    scene.fake.tell("n1", r#"{"raft":{"committed":{"index":2}}}"#);
    scene.fails("committed: {entry: SET y 1}", "committed.saw");
    scene.passes("committed: {entry: SET y 1, on: [leader]}");
    scene.fails("not_committed: {entry: SET y 1}", "not_committed.committed");
}

#[test]
fn logs() {
    let scene = Scene::new();
    let log = |entries: &[(u64, u64, &str)]| {
        let entries: Vec<_> =
            entries.iter().map(|(i, t, x)| json!({"index": i, "term": t, "text": x})).collect();
        Ok(json!({ "entries": entries }))
    };
    for node in ["n1", "n2", "n3", "n4", "n5"] {
        scene.fake.answers(&format!("log {node}"), log(&[(1, 2, "SET x 5")]));
    }
    scene.passes("logs_equal: {}");
    scene.fake.answers("log n3", log(&[(1, 3, "SET x 5")]));
    scene.fails("logs_equal: {}", "logs_equal.differ");
    // A snapshot has replaced the first entry of n3. The remaining entries are equal.
    for node in ["n1", "n2", "n4", "n5"] {
        scene.fake.answers(&format!("log {node}"), log(&[(1, 2, "SET x 5"), (2, 2, "SET y 1")]));
    }
    scene.fake.answers("log n3", log(&[(2, 2, "SET y 1")]));
    scene.passes("logs_equal: {}");
    scene.fake.answers("log n3", Err("no such node".into()));
    scene.fails("logs_equal: {}", "logs_equal.unreadable");
}

/// Only the events of the current step count, in order.
#[test]
fn seen() {
    let mut scene = Scene::new();
    let won = "seen: [{who: $c, raft: {state: {role: candidate, term: $t}}}, {who: $c, raft: {state: {role: leader, term: $t}}}]";
    scene.fails(won, "seen.none");
    scene.state("n2", "candidate", 3, None);
    scene.fails(won, "seen.part");
    scene.state("n2", "leader", 3, Some("n2"));
    scene.passes(won);
    scene.fails(
        "seen: {events: [{raft: {state: {role: candidate}}}], never: [{raft: {state: {role: leader}}}]}",
        "seen.spoiled",
    );
    scene.passes("seen: [{who: was:follower, raft: {state: {role: leader}}}]");
    scene.fails("seen: [{who: candidate, raft: {}}]", "seen.none");
    scene.begin();
    scene.fails(won, "seen.none");
}

#[test]
fn client() {
    let scene = Scene::new();
    scene.fake.answers("client n1 GET x", Ok(json!("5")));
    scene.fake.answers("client n2 GET x", Err("no leader".into()));
    scene.passes("client: {node: leader, words: 'GET {key}', is: '5'}");
    scene.fails("client: {node: leader, words: GET x, is: '6'}", "client.answered");
    scene.fails("client: {node: leader, words: GET x, fails: true}", "client.answered");
    scene.passes("client: {node: n2, words: GET x, fails: true}");
    scene.fails("client: {node: n2, words: GET x, is: '5'}", "client.failed");
}

#[test]
fn links_and_clock() {
    let scene = Scene::new();
    scene.passes("link: {from: leader, to: n2, is: clear}");
    scene.fails("link: {from: leader, to: n2, is: cut}", "link.saw");
    scene.fails("link: {from: leader, to: candidate, is: clear}", "link.saw");
    let rule =
        |rule: &str| format!(r#"{{"link":{{"rule":{{"from":"n1","to":"n2","rule":{rule}}}}}}}"#);
    for (is, words) in [("cut", r#"{"cut":true}"#), ("held", r#"{"held":true}"#)] {
        scene.fake.tell("keeper", &rule(words));
        scene.passes(&format!("link: {{from: leader, to: n2, is: {is}}}"));
        scene.fails("link: {from: leader, to: n2, is: clear}", "link.saw");
        scene.passes("link: {from: n2, to: leader, is: clear}");
    }
    scene.passes("clock: running");
    scene.fails("clock: frozen", "clock.running");
    scene.fake.tell("keeper", r#"{"clock":{"speed":0.1,"frozen":true}}"#);
    scene.passes("clock: frozen");
    scene.fails("clock: running", "clock.frozen");
}

/// A prediction is judged by the student's run, and only once it is resolved.
#[test]
fn predicted() {
    let mut scene = Scene::new();
    scene.questions = vec![Question {
        id: "q".into(),
        ask: Default::default(),
        options: Options::These(Vec::new()),
        because: Default::default(),
        against: Default::default(),
        is: "leader".into(),
        after: serde_yaml::from_str("{seen: [{raft: {state: {role: leader}}}]}").unwrap(),
        answer: None,
        hints: Vec::new(),
    }];
    let come_out =
        |scene: &mut Scene| question::come_out(&scene.context(), When::Acting, &mut scene.truths);
    scene.fails("predicted: q", "predicted.unanswered");
    scene.answers = vec![("q".into(), "follower".into())];
    assert!(!come_out(&mut scene));
    scene.fails("predicted: q", "predicted.open");
    scene.state("n2", "leader", 3, Some("n2"));
    assert!(come_out(&mut scene));
    scene.fails("predicted: q", "predicted.wrong");
    scene.answers = vec![("q".into(), "leader".into())];
    scene.passes("predicted: q");
    // The answer to "who leads now?" changes with the leader.
    scene.questions[0].after = None;
    (scene.questions[0].options, scene.questions[0].answer) =
        (Options::Nodes, Some(fact("{node: leader}")));
    scene.answers = vec![("q".into(), "n3".into())];
    scene.truths.clear();
    question::come_out(&scene.context(), When::Begun, &mut scene.truths);
    scene.fails("predicted: q", "predicted.wrong");
    scene.state("n3", "leader", 4, Some("n3"));
    assert!(come_out(&mut scene));
    scene.passes("predicted: q");
}

/// A question is resolved by its `after` condition, or at the latest when the step's work is done.
#[test]
fn a_question_waits_for_its_time() {
    let scene = Scene::new();
    let question = |after: &str| Question {
        id: "q".into(),
        ask: Default::default(),
        options: Options::These(Vec::new()),
        because: Default::default(),
        against: Default::default(),
        is: "3".into(),
        after: serde_yaml::from_str(after).unwrap(),
        answer: None,
        hints: Vec::new(),
    };
    let choice = |after: &str, when: When| {
        question(after).truth(&scene.context(), when).map(|truth| truth.choice)
    };
    assert_eq!(
        (choice("null", When::Acting), choice("null", When::Done)),
        (None, Some("3".into()))
    );
    assert_eq!(
        (choice("{leaders: {are: 0}}", When::Acting), choice("{leaders: {are: 0}}", When::Done)),
        (None, Some("3".into()))
    );
    assert_eq!(choice("{one_leader: {}}", When::Acting), Some("3".into()));
    // An unanswered question keeps waiting for its `after` condition.
    for (answer, known) in [(None, false), (Some("3"), true)] {
        let mut truths = Truths::new();
        let questions = Arc::new(vec![question("{leaders: {are: 0}}")]);
        let answers =
            answer.map(|answer| ("q".to_owned(), answer.to_owned())).into_iter().collect();
        question::come_out(
            &Context { questions, answers, ..scene.context() },
            When::Done,
            &mut truths,
        );
        assert_eq!(truths.contains_key("q"), known, "{answer:?}");
    }
    // A result that is not among the options is replaced by the expected answer.
    scene.fake.shells("echo 4", "4\n", 0);
    let options = Options::These(vec![("3".into(), Default::default())]);
    let odd = Question { options, answer: Some(fact("{shell: echo 4}")), ..question("null") };
    assert_eq!(odd.truth(&scene.context(), When::Done).map(|truth| truth.choice), Some("3".into()));
    // If the run gave an unexpected answer, that answer is replaced when the student redoes the
    // work.
    let options = Options::These(["3", "4"].map(|one| (one.into(), Default::default())).into());
    let questions = Arc::new(vec![Question { options, ..odd }]);
    let (mut truths, context) = (Truths::new(), Context { questions, ..scene.context() });
    for choice in ["4", "3"] {
        scene.fake.shells("echo 4", choice, 0);
        question::come_out(&context, When::Done, &mut truths);
        assert_eq!(truths["q"].choice, choice);
    }
}

/// Parses the YAML form of a fact.
fn fact(yaml: &str) -> Fact {
    singleton_map::deserialize(serde_yaml::Deserializer::from_str(yaml)).unwrap()
}

#[test]
fn facts() {
    let scene = Scene::new();
    let find = |yaml: &str| fact(yaml).find(&scene.context());
    let is = |fact: &str, truth: &str| assert_eq!(find(fact).as_deref(), Some(truth), "{fact}");
    is("{node: leader}", "n1");
    is("{yes: {one_leader: {}}}", "yes");
    is("{yes: {leaders: {are: 0}}}", "no");
}

/// Also tests that `as` replaces a check's messages.
#[test]
fn logic() {
    let scene = Scene::new();
    scene.passes("all: [{one_leader: {}}, {node: {who: n2, is: follower}}]");
    scene.fails("all: [{one_leader: {}}, {clock: frozen}]", "clock.running");
    scene.passes("any: [{clock: frozen}, {one_leader: {}}]");
    scene.fails("any: [{clock: frozen}, {node: {who: n2, is: down}}]", "clock.running");
    scene.passes("not: {clock: frozen}");
    let named: Check = serde_yaml::from_str("{clock: frozen, as: mine}").unwrap();
    let result = named.evaluate(&scene.context());
    assert_eq!(
        (result.hoped.key.as_str(), result.saw.key.as_str()),
        ("mine", "mine-saw|clock.running")
    );
    assert!(matches!(named.kind, Kind::Clock(_)));
}

/// The live branches of a union, in order and with their permissions, and its options.
#[test]
fn union() {
    let scene = Scene::new();
    scene.fake.answers("ask mount:/m union", Err("nobody is called `mount:/m`".into()));
    scene.fails("union: {at: /m}", "union.none");
    let branches = json!(["/a=rw", "/b=ro+wh"]);
    let listing = json!({"branches": branches, "options": "udba=notify,create=mfs:30"});
    scene.fake.answers("ask mount:/m union", Ok(listing));
    scene.passes("union: {at: /m}");
    scene.passes("union: {at: /m, branches: [/a=rw, /b], has: [/b=ro+wh], lacks: [/c, /a=ro], options: [create=mfs]}");
    scene.passes("union: {at: /m, options: ['create=mfs:30']}");
    // A passing check lists all the branches.
    let check: Check = serde_yaml::from_str("union: {at: /m, has: [/b=ro+wh]}").unwrap();
    assert_eq!(check.evaluate(&scene.context()).hoped.args["wanted"], "/a=rw : /b=ro+wh");
    scene.fails("union: {at: /m, branches: [/a]}", "union.saw");
    scene.fails("union: {at: /m, branches: [/b, /a]}", "union.saw");
    scene.fails("union: {at: /m, has: [/a=ro]}", "union.saw");
    scene.fails("union: {at: /m, lacks: [/b]}", "union.saw");
    scene.fails("union: {at: /m, options: [create=rr]}", "union.saw");
}

/// `served` works both as a check and as the answer to a question.
#[test]
fn served() {
    let scene = Scene::new();
    scene.fake.answers("ask mount:/m server /f", Err("no".into()));
    scene.fails("served: {at: /m, path: /f, by: /x/b}", "served.unknown");
    scene.fake.answers("ask mount:/m server /f", Ok(json!("/x/b")));
    scene.passes("served: {at: /m, path: /f, by: /x/b}");
    scene.fails("served: {at: /m, path: /f, by: /x/a}", "served.saw");
    scene.fails("served: {at: /m, path: /f, hidden: true}", "served.saw");
    let find = |yaml: &str| fact(yaml).find(&scene.context());
    assert_eq!(find("{served: {at: /m, path: /f}}").as_deref(), Some("b"));
    scene.fake.answers("ask mount:/m server /f", Ok(json!(null)));
    scene.passes("served: {at: /m, path: /f, hidden: true}");
    scene.fails("served: {at: /m, path: /f, by: /x/b}", "served.hidden");
    assert_eq!(find("{served: {at: /m, path: /f}}"), None);
    scene.fake.shells("cat /f", " tea\n", 0);
    assert_eq!((find("{shell: cat /f}").as_deref(), find("{shell: cat /g}")), (Some("tea"), None));
}

#[test]
fn no_leader_requires_a_cluster_without_a_live_leader() {
    let scene = Scene::new();
    scene.fails("no_leader: {}", "no_leader.some");
    scene.ends("n1");
    scene.passes("no_leader: {}");
    let check: Check = serde_yaml::from_str("no_leader: {}").unwrap();
    assert!(!check.evaluate(&Context::begin(Arc::new(Fake::new()))).passed);
}

#[test]
fn applied_and_live_consider_the_right_nodes() {
    let scene = Scene::new();
    scene.passes("applied: {entry: SET x 5}");
    scene.passes("node: {who: n2, term: 2}");
    scene.fails("node: {who: n2, term: 3}", "node.saw");
    let entry = r#"{"raft":{"appended":{"entries":[{"index":2,"term":2,"text":"SET y 1"}]}}}"#;
    ["n1", "n2"].iter().for_each(|node| scene.fake.tell(node, entry));
    scene.ends("n2");
    scene.passes("not_committed: {entry: SET y 1, held_by: 2}");
    scene.fails("not_committed: {entry: SET y 1, held_by: 2, live: true}", "not_committed.saw");
    scene.fake.tell("n1", r#"{"raft":{"applied":{"index":2}}}"#);
    scene.passes("applied: {entry: SET y 1, on: [leader]}");
    scene.fails("applied: {entry: SET y 1}", "applied.saw");
    scene.fails("applied: {entry: SET y 1, on: [leader, candidate]}", "applied.saw");
}

#[test]
fn on_disk_and_logs_equal_read_the_named_logs() {
    let scene = Scene::new();
    let log = |text: &str| Ok(json!({"entries": [{"index": 2, "term": 2, "text": text}]}));
    for (node, text) in [("n1", "SET y 1"), ("n2", "SET y 1"), ("n3", "SET z 1")] {
        scene.fake.answers(&format!("log {node}"), log(text));
    }
    scene.passes("on_disk: {node: leader, entry: SET y 1}");
    scene.passes("on_disk: {node: n3, entry: SET y 1, absent: true}");
    scene.fails("on_disk: {node: n3, entry: SET y 1}", "on_disk.absent");
    scene.fails("on_disk: {node: n1, entry: SET y 1, absent: true}", "on_disk.there");
    scene.fails("on_disk: {node: n4, entry: SET y 1, absent: true}", "on_disk.unreadable");
    scene.passes("logs_equal: {of: [leader, n2]}");
    scene.fails("logs_equal: {of: [n1, n3]}", "logs_equal.differ");
}

#[test]
fn a_link_can_be_lossy_or_slow() {
    let scene = Scene::new();
    for (rule, is, is_not) in [("loss", "lossy", "slow"), ("delay_ms", "slow", "lossy")] {
        let event = json!({"link": {"rule": {"from": "n1", "to": "n2", "rule": {rule: 30}}}});
        scene.fake.tell("keeper", &event.to_string());
        scene.passes(&format!("link: {{from: n1, to: n2, is: {is}}}"));
        scene.fails(&format!("link: {{from: n1, to: n2, is: {is_not}}}"), "link.saw");
    }
}

/// A message must not suggest a command with a selector in it, because `lab client candidate …`
/// would not work in the student's shell.
#[test]
fn a_client_check_without_a_node_suggests_no_command() {
    let scene = Scene::new();
    let yaml = "client: {node: candidate, words: SET x 1, fails: true}";
    scene.fails(yaml, "client.nobody");
    let result = serde_yaml::from_str::<Check>(yaml).unwrap().evaluate(&scene.context());
    assert_eq!(crate::lab::text::plain_words(&result.look), "");
    assert_eq!(scene.fake.commands(), Vec::<String>::new());
}

#[test]
fn facts_of_the_first_lab_format() {
    let scene = Scene::new();
    let find = |yaml: &str| fact(yaml).find(&scene.context());
    let entry = r#"{"raft":{"appended":{"entries":[{"index":2,"term":2,"text":"SET y 1"}]}}}"#;
    ["n1", "n2", "n3", "n4"].iter().for_each(|node| scene.fake.tell(node, entry));
    for peer in ["n2", "n3"] {
        let progress = json!({"raft": {"progress": {"peer": peer, "next": 3, "matched": 2}}});
        scene.fake.tell("n1", &progress.to_string());
    }
    assert_eq!(find("{copies_at_commit: SET y 1}"), None);
    scene.fake.tell("n1", r#"{"raft":{"committed":{"index":2}}}"#);
    scene.state("n5", "candidate", 3, None);
    scene.state("n5", "follower", 4, None);
    scene.fake.answers("client n1 GET x", Ok(json!("5")));
    let seen = "seen: [{who: $c, raft: {state: {term: 3}}}]";
    for (yaml, answer) in [
        ("{term: leader}", "2"),
        ("{copies: SET y 1}", "4"),
        ("{copies_at_commit: SET y 1}", "3"),
        ("{client: {node: leader, words: GET x}}", "5"),
        ("{is: '{key}'}", "x"),
        (&format!("{{bound: {{name: c, {seen}}}}}"), "n5"),
        (&format!("{{role: {{of: c, {seen}}}}}"), "candidate"),
    ] {
        assert_eq!(find(yaml).as_deref(), Some(answer), "{yaml}");
    }
}

#[test]
fn mount_judges_the_topmost_mount() {
    let scene = Scene::new();
    let (grep, volume) = ("grep -F ' /m ' /proc/mounts", "server1:/gv0 /m fuse.glusterfs rw 0 0\n");
    scene.fake.shells(grep, "", 1);
    scene.fails("mount: {at: /m}", "mount.none");
    scene.fake.shells(grep, volume, 0);
    scene.passes("mount: {at: /m, type: fuse.glusterfs, volume: gv0}");
    scene.fails("mount: {at: /m, volume: gv1}", "mount.saw");
    scene.fails("mount: {at: /m, in: web}", "mount.none");
    scene.fake.shells(grep, &format!("{volume}/dev/sda /m ext4 rw 0 0\n"), 0);
    scene.fails("mount: {at: /m, volume: gv0}", "mount.saw");
}

#[test]
fn container_reads_the_state_and_the_effective_configuration() {
    let scene = Scene::new();
    scene.fails("container: {name: web}", "container.absent");
    let started = r#"{"process":{"started":{"role":"container","machine":"","pid":7}}}"#;
    scene.fake.tell("container:web", started);
    scene.passes("container: {name: web, is: running}");
    scene.fails("container: {name: web, is: stopped}", "container.running");
    let check = |config: &str| format!("container: {{name: web, config: {{{config}}}}}");
    scene.fails(&check("lxc.uts.name: web"), "container.no_config");
    let config = "lxc.utsname = old\nlxc.uts.name=web\n# lxc.uts.name = x\n\
        lxc.rootfs.path = dir:/r/\nlxc.mount.entry = /a  a none bind\nlxc.mount.entry = /b b\n";
    scene.fake.shells("cat /var/lib/lxc/web/config", config, 0);
    scene.passes(&check("lxc.uts.name: web, lxc.rootfs.path: /r, lxc.mount.entry: '*/a a *'"));
    scene.fails(&check("lxc.uts.name: old"), "container.config");
}

#[test]
fn pool_and_volume_use_what_glusterd_reports() {
    let scene = Scene::new();
    let report = |event| scene.fake.tell("server1/glusterd", &json!({"volume": event}).to_string());
    scene.fails("pool: {has: [server2]}", "pool.none");
    report(json!({"pool": {"peers": [["server2", true], ["server3", false]]}}));
    scene.passes("pool: {has: [server2]}");
    scene.fails("pool: {has: [server2, server3]}", "pool.saw");
    scene.fails("volume: {}", "volume.none");
    let id = "00000000-0000-0000-0000-000000000000";
    let brick = |path: &str| json!({"host": "server1", "path": path, "peer": id});
    let bricks = [brick("/a"), brick("/b")];
    report(json!({"volume": {
        "name": "gv0", "id": id, "status": "started", "replica": 2, "bricks": bricks, "version": 1,
    }}));
    scene.passes("volume: {name: gv0, is: started, replica: 2, bricks: 2, servers: 1, online: 0}");
    scene.passes("volume: {pending: false}");
    scene.fails("volume: {name: gv1}", "volume.none");
    for wrong in ["is: stopped", "replica: 3", "bricks: 3", "servers: 2", "online: 1"] {
        scene.fails(&format!("volume: {{{wrong}}}"), "volume.saw");
    }
    scene.fails("volume: {pending: true}", "volume.heal");
    scene.fails("volume: {split_brain: /f}", "volume.heal");
}
