//! Tests of a whole session, with its thread, on a scripted stage.

mod leaving;

use std::sync::Arc;
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use super::{Outcome, Phase, Probe, Session, View};
use crate::lab::fake_stage::Fake;
use crate::lab::progress::{Progress, State};
use crate::lab::stage::Stage;
use crate::lab::{Course, Lang, sealed_log};
use crate::world::{UNSEEN, What};

const LAB: &str = "
schema: 1
picture: container
world: {}
vars: {key: [tea]}
steps:
  - id: one
    points: 60
    setup: [speed 0.5]
    do: [lab kill n1, 'lab start {leader}']
    predict:
      - {id: who, options: nodes, is: n1, answer: {node: leader}}
      - {id: later, options: ['yes', 'no', maybe], is: 'yes', after: {seen: [{process: {ended: {}}}]}}
    checks:
      - seen: [{raft: {asked: {text: 'SET {key} 1'}}}]
        as: asked
    mistakes:
      - when: {seen: [{raft: {asked: {text: 'GET {key}'}}}]}
        say: only-read
  - id: two
    points: 40
    ready: [{clock: frozen}]
    setup:
      - wait: {node: {who: n9, is: up}, within: 10m}
    checks: [{clock: running}]
    solve: [lab thaw]
";

const TEXTS: &str = "
title: a lab
steps:
  one:
    title: one
    goal: ask {key} of {leader}
    do: [end it, start it]
    hints: [first, second, third]
    debrief: done
    says: {asked: somebody asked, only-read: 'you only read {key}'}
    predict: {who: {ask: who?, because: it is}, later: {ask: later?, against: look, because: it did}}
  two: {title: two, goal: wait, hints: [a, b, c], debrief: done}
";

/// A session with its stage and its state folder.
struct Play {
    fake: Arc<Fake>,
    session: Session,
    news: Receiver<()>,
    folder: tempfile::TempDir,
}

impl Play {
    fn open() -> Self {
        Self::of(LAB, TEXTS)
    }

    fn of(lab: &str, texts: &str) -> Self {
        let folder = tempfile::tempdir().unwrap();
        std::fs::create_dir(folder.path().join("lab")).unwrap();
        for (name, text) in [("lab.yaml", lab), ("en.yaml", texts), ("zh-CN.yaml", "{title: 实验}")]
        {
            std::fs::write(folder.path().join("lab").join(name), text).unwrap();
        }
        let fake = Arc::new(Fake::new());
        let state = r#"{"raft":{"state":{"term":1,"role":"leader","voted_for":null,"leader":"n1","why":""}}}"#;
        fake.tell("n1", state);
        let (session, news) = Self::session(&folder, &fake);
        Self { fake, session, news, folder }
    }

    fn session(folder: &tempfile::TempDir, fake: &Arc<Fake>) -> (Session, Receiver<()>) {
        let lab = Course::from_folder(folder.path()).unwrap().labs.remove(0);
        let (told, news) = channel();
        let progress = Progress::open(&folder.path().join("state"), "lab");
        (
            Session::open(lab, fake.clone(), progress, move || told.send(()).unwrap_or_default()),
            news,
        )
    }

    /// Waits until the view satisfies the condition.
    fn until(&self, what: &str, so: impl Fn(&View) -> bool) -> Arc<View> {
        let deadline = Instant::now() + Duration::from_secs(20);
        loop {
            let view = self.session.view();
            if so(&view) {
                return view;
            }
            let left = deadline.saturating_duration_since(Instant::now());
            assert!(!left.is_zero(), "never {what}: {:?} {:?}", view.phase, view.probes);
            let _ = self.news.recv_timeout(left);
        }
    }

    fn asks(&self, text: &str) {
        let asked = format!(
            r#"{{"raft":{{"asked":{{"request":"c1:1","text":"{text}","forwarded_to":null}}}}}}"#
        );
        self.fake.tell("n1", &asked);
    }

    fn ends(&self) {
        self.fake.tell("n9", r#"{"process":{"ended":{"how":"killed"}}}"#);
    }

    /// Runs a check and waits for the verdict.
    fn check(&self) -> Arc<View> {
        let attempts = |view: &View| view.record.steps.get("one").map_or(0, |r| r.attempts);
        let before = attempts(&self.session.view());
        self.session.check();
        self.until("checked", |view| {
            attempts(view) > before && matches!(view.phase, Phase::Acting | Phase::Passed)
        })
    }
}

/// Sets up a step, fails it with a known mistake, passes it and moves on.
#[test]
fn a_step_is_failed_and_passed() {
    let play = Play::open();
    let view = play.until("acting", |view| view.phase == Phase::Acting);
    assert_eq!(
        play.fake.commands(),
        ["speed 0.5", "status"],
        "the setup ran, and the disks were read"
    );
    assert_eq!(
        view.goal(Lang::ZhCn),
        "ask tea of n1",
        "placeholders are filled, a missing language falls back"
    );
    play.asks("GET tea");
    let view = play.check();
    assert_eq!(view.mistake(Lang::En).as_deref(), Some("you only read tea"));
    let early = view.probes(Lang::En);
    assert!(
        early.len() == 1 && early[0].look.contains("lab kill n1"),
        "the answers are not given away: {early:?}"
    );
    play.asks("SET tea 1");
    play.ends();
    assert_eq!(play.check().phase, Phase::Acting, "the questions are not answered yet");
    play.session.answer("later", "yes");
    play.session.answer("who", "n2");
    let view = play.check();
    assert_eq!(
        (view.probes(Lang::En)[1].hoped.as_str(), view.probes(Lang::En)[1].passed),
        ("who?", Some(false))
    );
    play.session.answer("who", "n1");
    play.fake.answers("status", Ok(serde_json::json!({"seq": play.fake.world().seq + 1})));
    let view = play.check();
    assert_eq!((view.phase.clone(), view.state(0)), (Phase::Passed, State::Passed));
    assert_eq!(view.mistake, None);
    // The result is shown before the disks are scanned, but the stored evidence includes the scan.
    play.fake.tell("keeper", r#"{"disk":{"containers":{"names":["tardy"]}}}"#);
    for frozen in [true, false] {
        play.fake.tell("keeper", &format!(r#"{{"clock":{{"speed":1.0,"frozen":{frozen}}}}}"#));
        play.until("whether the next step finds what it needs", |view| view.goes_on == frozen);
    }
    play.session.next();
    let view = play.until("the next step", |view| view.at == 1).page(0);
    assert_eq!(
        (view.goal(Lang::En).as_str(), view.debrief(Lang::En).as_deref()),
        ("ask tea of n1", Some("done"))
    );
    assert_eq!(view.probes(Lang::En)[0].passed, Some(true), "what was found can be read again");
    assert!(sealed_log::text(&play.folder.path().join("state")).unwrap().contains("tardy"));
    play.session.reset_lab();
    play.until("restarted", |view| view.at == 0 && view.phase == Phase::Acting);
    play.session.next();
    play.until("a passed step can be left after a restart", |view| view.at == 1);
}

/// A question is resolved only when the event that it asks about occurs. An answer given after that
/// event is marked as looked up, not predicted.
#[test]
fn a_prediction_is_judged_by_what_happened_after_it() {
    let play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    let outcome = |view: &View| view.questions(Lang::En)[1].outcome.clone();
    assert_eq!(outcome(&play.session.view()), Outcome::Open);
    play.session.answer("later", "no");
    play.until(
        "answered",
        |view| matches!(outcome(view), Outcome::NotYet(next) if next.contains("lab kill n1")),
    );
    assert!(matches!(outcome(&play.check()), Outcome::NotYet(_)), "a check resolves nothing");
    play.ends();
    play.until("out", |view| matches!(outcome(view), Outcome::Otherwise(out) if out.truth == "yes" && !out.looked_up));
    let against = |view: &View, question: usize| view.questions(Lang::En)[question].against.clone();
    assert_eq!(against(&play.session.view(), 1), "look");
    play.session.answer("later", "yes");
    let view =
        play.until("right", |view| matches!(outcome(view), Outcome::AsSaid(out) if out.looked_up));
    assert_eq!(view.questions(Lang::En)[1].missed, ["no"], "what was said first stays");
    let plain = |view: &View| view.questions(Lang::En)[0].outcome.clone();
    // A question about the current leader is judged at the time of the answer.
    play.fake.tell("n1", r#"{"process":{"ended":{"how":"killed"}}}"#);
    play.fake.tell(
        "n2",
        r#"{"raft":{"state":{"term":2,"role":"leader","voted_for":null,"leader":"n2","why":""}}}"#,
    );
    play.session.answer("who", "n1");
    let view = play
        .until("dead", |view| matches!(plain(view), Outcome::Otherwise(out) if out.truth == "n2"));
    assert_eq!(against(&view, 0), "it is", "with one choice left nothing is given away");
    play.session.answer("who", "n3");
    play.until("both", |view| view.questions(Lang::En)[0].missed == ["n1", "n3"]);
    play.session.answer("who", "n2");
    play.until("seen", |view| matches!(plain(view), Outcome::AsSaid(out) if out.looked_up));
}

/// Commands are shown with the student's values. A command is ticked whether the student types it
/// or runs it with a key on the screen.
#[test]
fn commands_are_ticked_off() {
    let play = Play::open();
    let view = play.until("acting", |view| view.phase == Phase::Acting);
    let lines: Vec<_> =
        view.commands(Lang::En).into_iter().map(|c| (c.line, c.about, c.done)).collect();
    assert_eq!(lines[1], ("lab start n1".into(), "start it".into(), false));
    // This is a different command.
    play.fake.tell(
        "shell",
        r#"{"typed":{"line":"lab start n1 n2","folder":"/","status":0,"output":""}}"#,
    );
    play.fake.tell("keeper", r#"{"command":{"text":"kill n1","by":"screen"}}"#);
    let view = play.until("done", |view| view.commands(Lang::En)[0].done);
    assert_eq!(view.next_command(Lang::En).map(|next| next.line).as_deref(), Some("lab start n1"));
    play.fake.tell(
        "shell",
        r#"{"typed":{"line":"lab  start n1 ","folder":"/","status":0,"output":""}}"#,
    );
    play.until("typed", |view| view.commands(Lang::En)[1].done);
}

/// The next command is the first one whose postcondition is false, however the student works.
/// Read-only commands can wait until the end.
#[test]
fn the_next_command_follows_the_postconditions() {
    let lines = "['cd /srv', {look: ls /srv/a}, {type: lab freeze, done: {clock: frozen}}, 'lab client n1 SET {key} 1']";
    let lab = LAB.replace("[lab kill n1, 'lab start {leader}']", lines);
    let play = Play::of(&lab, &TEXTS.replace("[end it, start it]", "[a, b, c, d]"));
    let offers = |line: &str| {
        play.until(line, |view| view.next_command(Lang::En).is_some_and(|next| next.line == line));
    };
    let clock = |frozen: bool| play.fake.happen("keeper", What::Clock { speed: 1.0, frozen });
    offers("cd /srv");
    play.fake
        .tell("shell", r#"{"typed":{"line":"pushd /srv","folder":"/srv","status":0,"output":""}}"#);
    offers("ls /srv/a");
    play.check();
    offers("lab freeze");
    // After two attempts without effect, the mistake is shown without a check.
    play.asks("GET tea");
    for _ in 0..2 {
        play.fake.tell(
            "shell",
            r#"{"typed":{"line":"lab freeze","folder":"/srv","status":0,"output":""}}"#,
        );
    }
    play.until("told", |view| {
        view.mistake(Lang::En).is_some_and(|told| told.starts_with("you only read tea"))
    });
    clock(true);
    play.until("frozen", |view| view.commands(Lang::En)[2].done);
    offers("lab client n1 SET tea 1");
    // If all commands have been run and a check fails, the guide shows the failed check. It does
    // not offer the `cd` again, even though the student has left that directory.
    for (line, folder) in [("lab client n1 SET tea 1", "/srv"), ("cd /", "/")] {
        let typed = format!(
            r#"{{"typed":{{"line":"{line}","folder":"{folder}","status":0,"output":""}}}}"#
        );
        play.fake.tell("shell", &typed);
    }
    assert_eq!(play.check().probes(Lang::En)[0].hoped, "somebody asked");
    play.fake
        .tell("shell", r#"{"typed":{"line":"cd /srv","folder":"/srv","status":0,"output":""}}"#);
    clock(false);
    offers("lab freeze");
    play.asks("SET tea 1");
    clock(true);
    offers("ls /srv/a");
    // A read-only command counts when it is on the same line as the command before it.
    clock(false);
    play.until("thawed", |view| !view.commands(Lang::En)[2].done);
    clock(true);
    play.fake.tell(
        "shell",
        r#"{"typed":{"line":"lab freeze; ls a","folder":"/srv","status":0,"output":"a"}}"#,
    );
    play.until("seen", |view| view.commands(Lang::En).iter().all(|command| command.done));
}

/// A student who starts with the second command is offered the first one.
#[test]
fn a_skipped_command_is_offered() {
    let lines = "{type: lab freeze, done: {clock: frozen}}, {type: lab kill n1, done: {seen: [{process: {ended: {}}}]}}, \
                 {look: ls /srv/a}";
    let play = Play::of(
        &LAB.replace("lab kill n1, 'lab start {leader}'", lines),
        &TEXTS.replace("[end it, start it]", "[a, b, c]"),
    );
    play.until("acting", |view| view.phase == Phase::Acting);
    play.ends();
    let view = play.until("killed", |view| view.commands(Lang::En)[1].done);
    assert_eq!(view.next_command(Lang::En).map(|next| next.line).as_deref(), Some("lab freeze"));
}

/// After a mistake that requires a restart, later events do not resolve any question.
#[test]
fn a_lost_step_resolves_no_question() {
    let play = Play::of(LAB, &TEXTS.replace("you only read {key}", "`Esc u` restarts the step"));
    play.until("acting", |view| view.phase == Phase::Acting);
    play.asks("GET tea");
    play.check();
    play.session.answer("later", "no");
    play.ends();
    assert!(matches!(play.check().questions(Lang::En)[1].outcome, Outcome::NotYet(_)));
}

/// If the nodes swap roles before the student has done anything, the listed commands are updated to
/// name the right nodes.
#[test]
fn commands_follow_a_change_of_roles() {
    let kill = "{type: 'lab kill {follower}', done: {node: {who: down, is: down}}}";
    let play = Play::of(&LAB.replace("lab kill n1", kill), TEXTS);
    let is = |who: &str, role: &str, term: u64| {
        let state =
            format!(r#""term":{term},"role":"{role}","voted_for":null,"leader":null,"why":"""#);
        play.fake.tell(who, &format!(r#"{{"raft":{{"state":{{{state}}}}}}}"#));
    };
    let offers = |line: &str| {
        play.until(line, |view| view.next_command(Lang::En).is_some_and(|next| next.line == line));
    };
    play.until("acting", |view| view.phase == Phase::Acting);
    is("n2", "follower", 1);
    play.session.reset_step();
    offers("lab kill n2");
    is("n1", "follower", 2);
    is("n2", "leader", 2);
    offers("lab kill n1");
    is("n2", "follower", 3);
    is("n1", "leader", 3);
    offers("lab kill n2");
    // A step that starts with two leaders keeps its roles.
    is("n2", "leader", 2);
    is("n3", "follower", 3);
    play.session.reset_step();
    offers("lab kill n3");
    is("n2", "follower", 4);
    is("n3", "leader", 4);
    play.check();
    offers("lab kill n3");
    play.fake.tell("n3", r#"{"process":{"ended":{"how":"killed"}}}"#);
    offers("lab start n1");
}

#[test]
fn a_stopped_node_is_reported_at_once() {
    let play = Play::of(
        &LAB.replace("lab kill n1, 'lab start {leader}'", "lab client n1 PING, lab thaw"),
        TEXTS,
    );
    play.until("acting", |view| view.phase == Phase::Acting);
    play.fake.tell("n1", r#"{"process":{"started":{"role":"node","machine":"n1","pid":7}}}"#);
    play.session.reset_step();
    play.until("restarted", |view| view.phase == Phase::Acting && play.fake.commands().len() == 4);
    play.fake.tell("n1", r#"{"process":{"ended":{"how":"killed"}}}"#);
    play.until("told", |view| {
        view.mistake(Lang::En).is_some_and(|told| told.starts_with("n1 has stopped"))
    });
}

/// A stopped process is reported together with the command that restarts it. A command that lacks
/// its last word is reported too.
#[test]
fn a_stopped_process_is_reported_with_its_fix() {
    let start = "{type: gluster volume start gv0 force, done: {process: {who: 'server3:/gv0', is: up}}}, cat /m/a";
    let play = Play::of(&LAB.replace("lab kill n1, 'lab start {leader}'", start), TEXTS);
    play.until("acting", |view| view.phase == Phase::Acting);
    let happens = |who: &str, what: &str| play.fake.tell(who, &format!(r#"{{"process":{what}}}"#));
    for (who, role) in [("server2/glusterd", "glusterd"), ("server2:/gv0", "brick")] {
        happens(who, &format!(r#"{{"started":{{"role":"{role}","machine":"server2","pid":7}}}}"#));
    }
    let none = "00000000-0000-0000-0000-000000000000";
    let brick = format!(r#"{{"host":"server2","path":"/gv0","peer":"{none}","slot":0}}"#);
    let volume = format!(
        r#""name":"gv0","id":"{none}","status":"started","replica":1,"bricks":[{brick}],"version":1"#
    );
    play.fake.tell("server1/glusterd", &format!(r#"{{"volume":{{"volume":{{{volume}}}}}}}"#));
    let mounted = r#"{"started":{"role":"client","machine":"server1","pid":8}}"#;
    happens("mount:/m", mounted);
    happens(
        "mount:/m",
        r#"{"recipe":{"machine":"server1","folder":"/","words":["glusterfs","--volfile-id=/gv0","/m"]}}"#,
    );
    play.session.reset_step();
    play.until("restarted", |view| view.phase == Phase::Acting && play.fake.commands().len() == 4);
    let tells = |end: &str| {
        drop(play.until(end, |view| view.mistake(Lang::En).is_some_and(|told| told.ends_with(end))))
    };
    let typed =
        r#"{"typed":{"line":"gluster volume start gv0","folder":"/","status":1,"output":""}}"#;
    play.fake.tell("shell", typed);
    tells("this step uses `gluster volume start gv0 force`.");
    let mounts = |volume: &str| {
        play.fake.tell(
            "keeper",
            &format!(r#"{{"disk":{{"mounts":{{"volumes":[["/m","{volume}"]]}}}}}}"#),
        );
    };
    mounts("");
    play.fake.tell("shell", typed);
    tells("`cd; umount /m`");
    mounts("gv0");
    happens("mount:/m", r#"{"ended":{"how":"ended"}}"#);
    play.fake.tell("shell", typed);
    tells("`cd; umount /m; mount -t glusterfs server1:/gv0 /m`");
    happens("mount:/m", mounted);
    happens("server2:/gv0", r#"{"ended":{"how":"killed"}}"#);
    play.fake.tell("shell", typed);
    tells("`lab start server2`");
    // A paused mount would block the checks, so only the pause is reported. Restarting the step
    // resumes the mount.
    happens("mount:/m", r#""paused""#);
    tells("`lab resume mount:/m`");
    play.session.reset_step();
    play.until("restarted", |_| {
        play.fake.commands()[4..].starts_with(&["resume mount:/m".into(), "speed 0.5".into()])
    });
    play.until("set", |view| view.phase == Phase::Acting);
    play.fake.tell(
        "keeper",
        r#"{"disk":{"brick":{"brick":"server2:/gv0","files":{"list":[],"whole":true}}}}"#,
    );
    play.until("removed", |view| {
        view.mistake(Lang::En).is_some_and(|told| told.starts_with("server2:/gv0 was removed"))
    });
}

/// Wrong arguments and frozen clocks are reported at once, and the message disappears after the
/// fix.
#[test]
fn general_mistakes_are_reported_at_once() {
    let hold = "{type: lab hold n1 n2, done: {link: {from: n1, to: n2, is: held}}}";
    let play = Play::of(&LAB.replace("lab kill n1", hold), TEXTS);
    let tells = |start: &str| {
        play.until(start, |view| {
            let told = view.mistake(Lang::En).unwrap_or_default();
            told.starts_with(start) && told.is_empty() == start.is_empty()
        });
    };
    play.until("acting", |view| view.phase == Phase::Acting);
    play.fake.tell(
        "shell",
        r#"{"typed":{"line":"lab hold n2 n1","folder":"/","status":0,"output":""}}"#,
    );
    tells("You typed `n2 n1`");
    play.fake.tell("keeper", r#"{"link":{"rule":{"from":"n1","to":"n2","rule":{"held":true}}}}"#);
    tells("");
    for (cut, told) in [(true, "A link is cut"), (false, "")] {
        play.fake.tell(
            "keeper",
            &format!(r#"{{"link":{{"rule":{{"from":"n1","to":"n3","rule":{{"cut":{cut}}}}}}}}}"#),
        );
        play.fake.tell(
            "shell",
            r#"{"typed":{"line":"lab heal n1 n3","folder":"/","status":0,"output":""}}"#,
        );
        tells(told);
    }
    play.fake.happen("keeper", What::Clock { speed: 1.0, frozen: true });
    tells("You froze time");
    for _ in 0..2 {
        play.fake.tell(
            "shell",
            r#"{"typed":{"line":"lab start n1","folder":"/","status":1,"output":""}}"#,
        );
    }
    play.fake.happen("keeper", What::Clock { speed: 1.0, frozen: false });
    play.fake.tell("shell", r#"{"typed":{"line":"lab thaw","folder":"/","status":0,"output":""}}"#);
    tells("");
}

/// If a command or a fix keeps failing, the guide advises restarting the step instead of offering
/// it again. The advice disappears when the student makes progress.
#[test]
fn a_failing_command_is_not_offered_forever() {
    let (kill, start) = ("lab kill n1", "lab start n1");
    let look = "ls /srv/a";
    let lab = LAB.replace("'lab start {leader}']", "'lab start {leader}', {look: ls /srv/a}]");
    let texts = TEXTS
        .replace("'you only read {key}'", "'No: `lab thaw`'")
        .replace("start it]", "start it, look]");
    let play = Play::of(&lab, &texts);
    play.until("acting", |view| view.phase == Phase::Acting);
    play.asks("GET tea");
    assert_eq!(
        play.check().next_command(Lang::En).map(|next| next.line).as_deref(),
        Some("lab thaw")
    );
    for (line, status, then) in [
        ("lab thaw", 0, kill),
        (start, 1, kill),
        (kill, 1, start),
        (start, 1, ""),
        (look, 0, ""),
        ("ls", 0, ""),
        (kill, 0, start),
        (start, 0, ""),
    ] {
        let typed = format!(
            r#"{{"typed":{{"line":"{line}","folder":"/","status":{status},"output":""}}}}"#
        );
        play.fake.tell("shell", &typed);
        let next = |view: &View| view.next_command(Lang::En).map_or("".into(), |next| next.line);
        play.until(line, |view| next(view) == then && view.is_lost(Lang::En) == then.is_empty());
        assert!(
            !then.is_empty() || play.check().is_lost(Lang::En),
            "a check must not hide the advice to restart"
        );
    }
    play.fake.tell("mount:/m", r#"{"process":{"started":{"role":"mount","machine":"","pid":7}}}"#);
    play.session.reset_step();
    play.until("restarted", |view| view.phase == Phase::Acting && play.fake.commands().len() == 4);
    play.fake.tell("mount:/m", r#"{"process":{"ended":{"how":"killed"}}}"#);
    play.until("told", |view| {
        view.mistake(Lang::En).is_some_and(|told| told.starts_with("/m was unmounted"))
    });
}

#[test]
fn a_step_is_not_skipped_and_hints_open_one_by_one() {
    let play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    play.session.next();
    for opened in 1..=3 {
        play.session.hint();
        play.until("a hint", |view| view.hints(Lang::En).len() == opened);
    }
    play.session.hint();
    let view = play.check();
    assert_eq!((view.at, view.hints(Lang::En).len()), (0, 3));
}

/// No question is asked while the solution is shown, and the step gives no points.
#[test]
fn a_shown_step_gives_no_points() {
    let play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    play.session.answer("who", "n2");
    play.session.show();
    play.until("showing", |view| view.phase == Phase::Showing);
    play.asks("SET tea 1");
    for line in ["lab kill n1", "lab start n1"] {
        play.fake.tell(
            "shell",
            &format!(r#"{{"typed":{{"line":"{line}","folder":"/","status":0,"output":""}}}}"#),
        );
    }
    let view = play.until("shown", |view| view.phase == Phase::Passed);
    assert_eq!(view.state(0), State::Shown);
    assert!(view.record.steps["one"].answers.is_empty());
}

/// A restart clears the answers and the events, and runs the setup again.
#[test]
fn a_restart_clears_answers_and_events() {
    let play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    play.asks("SET tea 1");
    play.session.answer("who", "n1");
    play.session.reset_step();
    play.until("reset", |view| {
        let forgotten = view
            .record
            .steps
            .get("one")
            .is_some_and(|r| r.answers.is_empty() && r.state == State::Begun);
        forgotten && view.phase == Phase::Acting && play.fake.commands().len() == 2
    });
    let view = play.check();
    assert!(
        matches!(&view.probes[0], Probe::Found(finding) if !finding.passed),
        "what was seen before does not count"
    );
}
