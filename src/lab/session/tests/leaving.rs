//! Tests of cancelling, leaving a lab and returning to it.

use super::*;

#[test]
fn a_cancel_ends_what_runs_and_a_restart_resumes() {
    let mut play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    play.asks("SET tea 1");
    play.ends();
    play.session.answer("who", "n1");
    play.session.answer("later", "yes");
    assert_eq!(play.check().phase, Phase::Passed);
    play.session.next();
    play.until("preparing", |view| view.at == 1 && view.phase == Phase::Preparing);
    play.session.cancel();
    let view = play.until("stuck", |view| view.phase == Phase::Stuck("cancelled".into()));
    assert_eq!(view.goal(Lang::En), "", "that comes first");
    (play.session, play.news) = Play::session(&play.folder, &play.fake);
    let view = play.session.view();
    assert_eq!((view.at, view.state(0), view.state(1)), (1, State::Passed, State::Begun));
    play.session.cancel();
}

/// A step that was left halfway continues without its setup, and earlier events still count. The
/// student is notified if the world was closed in between.
#[test]
fn an_interrupted_step_continues() {
    let mut play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    let lines = ["lab kill n1", "lab start n1"];
    for line in lines {
        play.fake.tell(
            "shell",
            &format!(r#"{{"typed":{{"line":"{line}","folder":"/","status":0,"output":""}}}}"#),
        );
    }
    let are_done = |view: &View| view.record.steps["one"].typed.len() == 2;
    play.until("typed", are_done);
    let done = play.fake.commands();
    (play.session, play.news) = Play::session(&play.folder, &play.fake);
    play.until("still typed", |view| view.phase == Phase::Acting && are_done(view));
    play.asks("SET tea 1");
    play.fake.happen("keeper", What::Closed);
    play.fake.happen(
        "keeper",
        What::Returned { lost: [("mount:/m".to_owned(), "no".to_owned())].into() },
    );
    (play.session, play.news) = Play::session(&play.folder, &play.fake);
    let view = play.until("acting", |view| view.phase == Phase::Acting);
    assert!(
        view.returned(Lang::En).is_some_and(|said| said.contains("mount:/m (no)")),
        "{:?}",
        view.returned(Lang::En)
    );
    let view = play.check();
    assert!(
        matches!(&view.probes[0], Probe::Found(finding) if finding.passed),
        "it was asked: {:?}",
        view.probes
    );
    assert_eq!(play.fake.commands(), done, "nothing was set up");
    // If the program was killed during the setup, the finished commands are replayed. If that
    // fails, the step restarts.
    for said in ["**from the beginning**", "replayed"] {
        let mut progress = Progress::open(&play.folder.path().join("state"), "lab");
        progress.note("one", |record| (record.begun, record.typed) = (None, [0, 1].into()));
        (play.session, play.news) = Play::session(&play.folder, &play.fake);
        play.until(said, |view| view.returned(Lang::En).is_some_and(|told| told.contains(said)));
        for line in lines {
            let whole = format!(
                "unset {UNSEEN}; cd \n{line}\nended=$?\nprintf '\\036%s' \"$PWD\"; exit $ended"
            );
            play.fake.shells(&whole, "", 0);
        }
    }
}

/// The leader is remembered even if the world was closed again before an election.
#[test]
fn a_world_that_was_closed_twice_has_its_leader() {
    let mut play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    let fake = play.fake.clone();
    let is = |role: &str| {
        fake.tell("n1", &format!(r#"{{"raft":{{"state":{{"term":2,"role":"{role}","why":""}}}}}}"#))
    };
    fake.happen("keeper", What::Closed);
    is("follower");
    fake.happen("keeper", What::Closed);
    (play.session, play.news) = Play::session(&play.folder, &play.fake);
    let deadline = Instant::now() + Duration::from_secs(9);
    while !fake.commands().contains(&"step n1 timer".into()) {
        assert!(Instant::now() < deadline, "it does not stand for election: {:?}", fake.commands());
        std::thread::sleep(Duration::from_millis(5));
    }
    is("leader");
    play.until("back", |view| {
        view.returned(Lang::En).is_some_and(|told| told.contains("continues"))
    });
}

/// A Raft step continues if its leader can be re-elected. A step with two leaders restarts.
#[test]
fn the_previous_leader_is_restored_if_possible() {
    let mut play = Play::open();
    play.until("acting", |view| view.phase == Phase::Acting);
    let rounds = [
        ("follower", false, "continues"),
        ("follower", true, "**from the beginning**"),
        ("leader", false, "**from the beginning**"),
    ];
    for (role, held, said) in rounds {
        let rule = format!(r#"{{"held":{held}}}"#);
        play.fake.tell(
            "keeper",
            &format!(r#"{{"link":{{"rule":{{"from":"n1","to":"n2","rule":{rule}}}}}}}"#),
        );
        play.fake.tell(
            "n2",
            &format!(r#"{{"raft":{{"state":{{"term":2,"role":"{role}","why":""}}}}}}"#),
        );
        let before = play.fake.commands().len();
        play.fake.happen("keeper", What::Closed);
        (play.session, play.news) = Play::session(&play.folder, &play.fake);
        let view = play.until("back", |view| view.returned(Lang::En).is_some());
        assert!(
            view.returned(Lang::En).is_some_and(|told| told.contains(said)),
            "{said}: {:?}",
            view.returned(Lang::En)
        );
        assert_eq!(
            play.fake.commands()[before..].contains(&"speed 0.5".into()),
            said != "continues"
        );
    }
}
