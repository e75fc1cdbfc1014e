//! Rewinding, key moments and the "why" page.

use std::sync::Arc;

use terrarium::lab::session::Phase;
use terrarium::raft::{EntryView, RaftEvent, Role};
use terrarium::tui::Action;
use terrarium::tui::history::{Past, is_message};
use terrarium::tui::panes::events::is_story;
use terrarium::world::event::{Link, LinkRule, Process};
use terrarium::world::{Event, What, World};

use super::support::Stage;

/// The arrows move by message and by event, and Esc returns to the present.
#[test]
fn the_arrows_move_in_time() {
    let mut stage = Stage::lab("en", 120, 40);
    let (now, events) = (stage.world.clone(), super::story::story().events);
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    for event in events {
        stage.world.apply(&event);
        stage.act(Action::Event(Arc::new(event)));
    }
    assert_eq!(stage.world.raft, now.raft);
    let today = stage.draw();
    let seen = |stage: &Stage| stage.ui.moment.as_ref().map(|moment| moment.seq);
    let last = seen(stage.press("<esc><left>")).expect("a message");
    assert!(seen(stage.press("<left>")).expect("the one before") < last);
    assert_eq!(seen(stage.press("<right>")), Some(last));
    assert!(stage.press("<up><up><up><up>").draw().contains("by message"));
    assert_ne!(stage.draw(), today);
    assert_eq!(
        seen(stage.press("<right><right><right><right><right><right><right><right>")),
        None,
        "after the last it is now"
    );
    assert_eq!(stage.press("<left><esc>").draw(), today);
    assert_eq!(stage.press("x").typed(), "x");
    assert_eq!(stage.press("<esc><left>lab").typed(), "lab", "typing returns to the shell");
    let (from, now) = (seen(stage.press("<esc><left><left><left> ")), stage.ui.now);
    assert!(seen(stage.act(Action::Time(now + 300_000))) > from, "from there it plays");
    assert_eq!(seen(stage.act(Action::Time(now + 60_000_000))), None, "until it is now again");
}

/// After a rewind to a time before the cluster was replaced, the timeline shows the old cluster's
/// leaders. After a rewind to a time before a volume existed, the timeline still shows the volume's
/// later periods.
#[test]
fn the_timeline_follows_a_rewind() {
    let after = |story: super::story::Story| {
        let mut stage = Stage::lab("en", 120, 40);
        stage.world = Default::default();
        stage.act(Action::Snapshot);
        for event in story.events {
            stage.world.apply(&event);
            stage.act(Action::Event(Arc::new(event)));
        }
        stage
    };
    let mut story = super::moments::partition();
    let renew = What::Command { text: "renew".into(), by: "lab".into(), refused: None };
    story.happens("keeper", false, renew).state("n5", Role::Leader, 1, "n5", "won");
    let mut stage = after(story);
    let has = |stage: &Stage, era: &str| {
        stage.draw().lines().any(|row| row.starts_with(" n") && row.contains(era))
    };
    assert!(has(&stage, "n5 leads term 1") && !has(&stage, "n3 leads term 2"));
    assert!(has(stage.press("<esc><left>"), "n3 leads term 2"));

    // A node learns that it has won its election only after the next leader has been elected.
    let mut late = super::moments::calm();
    late.state("n4", Role::Leader, 8, "n4", "won").state("n3", Role::Leader, 7, "n3", "won");
    late.state("n3", Role::Follower, 8, "n4", "found_leader");
    assert!(has(&after(late), "n4 leads term 8"));

    let mut stage = after(super::storage::brick_down());
    stage.press("<esc><left><left><left><left><left><left><left><left>");
    assert!(stage.ui.moment.as_ref().is_some_and(|moment| moment.world.volume.volumes.is_empty()));
    let seen = stage.draw();
    assert!(
        seen.contains("gv0: 3 of 3 copies") && seen.contains("gv0: 2 of 3 copies, 2 to heal"),
        "{seen}"
    );
}

#[test]
fn a_closed_world_has_no_leader() {
    let mut story = super::moments::calm();
    let seen = story.world().at;
    story.wait(3_600_000).happens("keeper", false, What::Closed);
    assert_eq!(story.world().raft.eras.last().and_then(|era| era.until), Some(seen));
}

/// A past state that is rebuilt from the history equals the original state, even across the
/// history's segment boundaries. Stepping back and then forward returns to the same state.
#[test]
fn a_rebuilt_moment_equals_the_original() {
    let (mut past, mut world) = (Past::default(), World::default());
    past.begin(&world);
    let (mut was, story) = (vec![world.clone()], super::moments::replication().events);
    for (seq, event) in (1..).zip(story.iter().cycle().take(1200)) {
        let event = Arc::new(Event { seq, ..event.clone() });
        world.apply(&event);
        past.see(&world, event, false);
        was.push(world.clone());
    }
    let newest = past.step(None, is_story, false).expect("a moment");
    let before = past.step(Some(newest.seq), is_story, false).expect("a moment");
    assert_eq!(past.step(Some(before.seq), is_story, true).map(|m| m.seq), Some(newest.seq));
    for moment in [newest, before, past.first().expect("a moment")] {
        assert_eq!(moment.world, was[usize::try_from(moment.seq).expect("small")]);
    }
    assert!(past.step(Some(u64::MAX), is_message, true).is_none());
}

/// The page for a refused vote shows both logs as they were, and the rule.
#[test]
fn a_refusal_shows_both_logs() {
    let mut stage = Stage::lab("en", 120, 40);
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    let mut story = super::moments::election();
    let entries = vec![EntryView { index: 6, term: 7, text: "SET late 1".into() }];
    story.happens("n1", false, What::Raft(RaftEvent::Appended { entries }));
    for event in story.events {
        stage.world.apply(&event);
        stage.act(Action::Time(event.at)).act(Action::Event(Arc::new(event)));
    }
    let page = stage.press("<esc>y").draw();
    for seen in
        ["n2  …", "ends with entry 6 of term 5", "ends with entry 5 of term 5", "the longer one"]
    {
        assert!(page.contains(seen), "{seen}:\n{page}");
    }
}

/// The last key moment can be replayed repeatedly. Each replay stops at that moment and shows its
/// caption.
#[test]
fn a_key_moment_can_be_replayed() {
    let mut stage = Stage::lab("en", 120, 40);
    assert!(stage.press("<esc>t").draw().contains("no earlier moment"));
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    for event in super::moments::partition().events {
        stage.world.apply(&event);
        stage.act(Action::Time(event.at)).act(Action::Event(Arc::new(event)));
    }
    let decided = |stage: &Stage| {
        stage.draw().lines().find_map(|line| Some(line.split_once("Key moment: ")?.1.to_owned()))
    };
    let mut played = |keys: &str| {
        let now = stage.press(keys).ui.now;
        let before = decided(stage.act(Action::Time(now + 10_000)));
        let played =
            decided(stage.act(Action::Time(now + 60_000_000))).expect("the replay stops there");
        assert_ne!(before.as_ref(), Some(&played), "it has not happened yet");
        played
    };
    let last = played("<esc>t");
    assert_eq!(played("t"), last, "again");
    let before = played("<pgup>t");
    assert!(last.contains("and leads term 2") && before.contains("SET fig 4"), "{last} {before}");
    assert!(
        decided(stage.press("<pgdn>")).is_some_and(|next| next == last),
        "a page is a decision"
    );
    stage.press("y");
    assert!(stage.draw().contains("leader in term 2: a majority voted for it"), "{}", stage.draw());
    assert_eq!(decided(stage.press("<esc>")), Some(last), "and one is back at that moment");
    assert!(
        stage.press("<esc>y").draw().contains("leader in term 2: a majority"),
        "where Esc has led out of the past"
    );
    assert_eq!(stage.press("<esc><esc>x").typed(), "x");
}

#[test]
fn a_new_candidacy_starts_without_votes() {
    let mut story = super::moments::partition();
    story.raft("n3", false, RaftEvent::Votes { from: super::story::NODES.map(Into::into).into() });
    story.state("n3", Role::Candidate, 9, "n3", "election_timeout").events.pop();
    assert!(story.world().raft.nodes["n3"].votes.is_empty());
}

/// The caption and the "why" page agree even if another event was reported late. A truncation, a
/// defeated candidate and the commit of an entry from an older term are all key moments.
#[test]
fn the_caption_and_why_describe_the_same_key_moment() {
    let mut stage = Stage::lab("en", 160, 40);
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    let mut story = super::story::Story::new(super::story::BEGIN);
    for node in super::story::NODES {
        story.boot(node, &super::story::NODES, 9);
    }
    story
        .append("n1", 1, 1, "SET frost 376")
        .append("n2", 1, 1, "SET fig 3")
        .append("n3", 1, 1, "SET fig 3")
        .wait(9_000);
    story
        .state("n4", Role::Candidate, 3, "n4", "election_timeout")
        .state("n2", Role::Leader, 3, "n2", "won")
        .wait(9_000);
    let falls = |term, leader: &str| {
        let (voted_for, leader) = (Some("n4".into()), Some(leader.into()));
        RaftEvent::State {
            term,
            role: Role::Follower,
            voted_for,
            leader,
            why: "found_leader".into(),
        }
    };
    story.raft("n4", false, falls(3, "n2")).wait(9_000).append("n2", 2, 3, "no-op");
    story.raft("n2", false, RaftEvent::Committed { index: 2 }).wait(9_000);
    story.raft("n1", false, falls(3, "n2")).raft("n1", false, RaftEvent::Truncated { from: 1 });
    let refuses = RaftEvent::Vote {
        term: 2,
        candidate: "n4".into(),
        granted: false,
        why: "stale_term".into(),
    };
    story.raft("n5", false, refuses);
    // n5's clock is behind.
    story.events.iter_mut().last().expect("it refused").at -= 1_500;
    for event in story.events {
        stage.world.apply(&event);
        stage.act(Action::Time(event.at)).act(Action::Event(Arc::new(event)));
    }
    stage.press("<esc>");
    for decided in [
        "n5 refuses n4: the requested term is already over.",
        "n1 removes SET frost 376, which conflicts with the leader's log.",
        "SET fig 3 is committed together with the no-op of term 3.",
        "n4 is no longer a candidate: n2 has won term 3.",
    ] {
        let seen = stage.press("<pgup>").draw();
        assert!(seen.contains(&format!("Key moment: {decided}")), "{decided}\n{seen}");
        let page = stage.press("y").draw();
        assert!(
            page.contains(&format!("Why? The chain of causes  {decided}")),
            "{decided}\n{page}"
        );
        stage.press("<esc>");
    }
}

/// After a step restarts, the history has both the new leader and the leader from before the step.
#[test]
fn a_discarded_attempt_is_dropped_from_the_history() {
    let mut stage = Stage::lab("en", 120, 40);
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    let wins = |stage: &mut Stage, who: &str, term| {
        let mut story = super::story::Story::new(term * 10_000_000);
        story.boot(who, &super::story::NODES, 9).state(who, Role::Leader, term, who, "won");
        for event in story.events {
            let event = Event { seq: stage.world.seq + 1, ..event };
            stage.world.apply(&event);
            stage.act(Action::Event(Arc::new(event)));
        }
    };
    wins(&mut stage, "n1", 1);
    stage.lesson(|view| view.at = 1);
    wins(&mut stage, "n2", 2);
    stage.lesson(|view| view.phase = Phase::Preparing);
    wins(&mut stage, "n3", 3);
    stage.lesson(|view| view.phase = Phase::Acting);
    let mut led = Vec::new();
    for key in ["<esc><pgup>", "<pgup>"] {
        led.push(
            stage
                .press(key)
                .ui
                .moment
                .as_ref()
                .and_then(|then| Some(then.world.raft.leader()?.0.clone())),
        );
    }
    assert_eq!(led, [Some("n3".to_owned()), Some("n1".to_owned())]);
}

/// A key press ends the slow motion, and a step can disable it.
#[test]
fn the_diagram_slows_down_at_a_key_moment() {
    for lingers in [true, false] {
        let mut stage = Stage::lab("en", 120, 40);
        stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[view.at].lingers = lingers);
        stage.world = Default::default();
        stage.act(Action::Snapshot);
        let won = |event: &Event| matches!(&event.what, What::Raft(RaftEvent::State { term: 2, why, .. }) if why == "won");
        for event in super::moments::partition().events {
            let ends = won(&event);
            stage.world.apply(&event);
            stage.act(Action::Time(event.at)).act(Action::Event(Arc::new(event)));
            if ends {
                break;
            }
        }
        let (decided, now) = ("Key moment: n3 wins a majority and leads term 2.", stage.ui.now);
        assert_eq!(stage.act(Action::Time(now + 1_900_000)).draw().contains(decided), lingers);
        assert_eq!(stage.press("x").typed(), "x");
        assert!(!stage.draw().contains(decided));
    }
}

/// During slow motion, "why" explains the displayed moment rather than later events.
#[test]
fn why_explains_the_displayed_moment() {
    let mut stage = Stage::lab("en", 120, 40);
    stage.lesson(|view| Arc::make_mut(&mut view.lab).steps[view.at].lingers = true);
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    let mut story = super::story::Story::new(super::story::BEGIN);
    story.happens("keeper", false, What::Clock { speed: 0.04, frozen: false });
    story.boot("n1", &super::story::NODES, 9).state("n1", Role::Leader, 1, "n1", "won");
    story.state("n2", Role::Candidate, 2, "n2", "election_timeout");
    for event in story.events {
        stage.world.apply(&event);
        stage.act(Action::Time(event.at)).act(Action::Event(Arc::new(event)));
    }
    let page = stage.press("<esc>y").draw();
    assert!(page.contains("Why? The chain of causes  n1 wins a majority"), "{page}");
    assert!(
        stage.press("<esc><esc>2y").draw().contains("candidate in term 2"),
        "that node is asked about"
    );
}

/// The page for a failed command lists the faults in effect at that moment.
#[test]
fn a_refusal_is_explained() {
    let mut story = super::moments::partition();
    let typed = |status| What::Typed {
        line: "lab client n1 SET a 1".into(),
        folder: "/".into(),
        status,
        output: String::new(),
        began: 0,
    };
    story.happens("shell", false, typed(1));
    let why =
        |story: &super::story::Story| Stage::moment(story, "en", 120, 40).press("<esc>y").draw();
    let seen = why(&story);
    assert!(seen.contains("SET a 1  (exit status 1)") && seen.contains("n1 -> n3  cut"), "{seen}");
    story.happens("shell", false, typed(0)).wait(30_000).happens("shell", false, typed(0));
    assert!(!why(&story).contains("exit status"), "an old failure is no longer explained");

    // For a failed command on a file, the page lists earlier commands that touched that file or the
    // servers. It does not list processes that exited normally.
    let mut story = super::story::Story::new(super::story::BEGIN);
    let command = |text: &str| What::Command { text: text.into(), by: "lab".into(), refused: None };
    let types = |line: &str, status| What::Typed {
        line: line.into(),
        folder: "/".into(),
        status,
        output: String::new(),
        began: 0,
    };
    let ended = |how: &str| What::Process(Process::Ended { how: how.into() });
    story
        .happens("keeper", false, command("kill server2"))
        .happens("server2:/data/brick1/gv1", true, ended("killed by SIGKILL"))
        .happens("shell", false, types("echo 1 > /mnt/gv1/map", 0))
        .happens("glfsheal", false, ended("ended"))
        .happens("shell", false, types("cat /mnt/gv1/map", 1));
    let seen = why(&story);
    assert!(
        ["lab kill server2", "echo 1 >", "cat /mnt"].iter().all(|done| seen.contains(done)),
        "{seen}"
    );
    assert_eq!(seen.matches("glfsh").count(), 1, "only in the event list: {seen}");

    // For a volume, the page reports the lost quorum and the commands that caused the loss, but not
    // the step's setup.
    let mut story = super::storage::brick_down();
    story.happens("keeper", false, command("start server1"));
    let begun = story.events.last().map(|event| (event.seq, event.at));
    story
        .happens("keeper", false, command("kill server3:/data/brick1/gv0"))
        .happens("server3:/data/brick1/gv0", true, ended("killed by SIGKILL"))
        .happens("shell", false, types("echo 1 > /mnt/gv0/map", 1));
    let mut stage = Stage::moment(&story, "en", 120, 40);
    stage.lesson(|view| view.record.steps.entry("kill".into()).or_default().begun = begun);
    let seen = stage.press("<esc>y").draw();
    let page = seen.split("Why?").nth(1).unwrap_or_default();
    assert!(
        ["With 1 of 3 copies", "lab kill server3"].iter().all(|said| page.contains(said)),
        "{seen}"
    );
    assert!(!page.contains("lab start"), "{seen}");
}

#[test]
fn why_explains_the_election_rather_than_a_later_heartbeat() {
    let mut story = super::moments::election();
    story.state("n1", Role::Leader, 6, "n1", "won").raft(
        "n3",
        true,
        RaftEvent::Committed { index: 5 },
    );
    let seen = Stage::moment(&story, "en", 120, 40).press("<esc>y").draw();
    let page = seen.split("Why?").nth(1).unwrap_or_default();
    assert!(page.contains("leader") && !page.contains("commits"), "{seen}");
}

/// The chain of causes leads from the candidate to the deposed leader, and no cause appears after
/// its effect.
#[test]
fn a_step_down_is_explained() {
    let mut story = super::story::story();
    let hears = |story: &mut super::story::Story, who: &str| {
        story.state(who, Role::Follower, 9, "", "higher_term");
    };
    story.state("n4", Role::Candidate, 9, "n4", "election_timeout").message(
        "n4",
        "n2",
        "RequestVote",
        "term 9",
        false,
    );
    hears(&mut story, "n2");
    story.message("n1", "n2", "AppendEntries", "term 2", false);
    // A heartbeat has no cause.
    story.events.iter_mut().last().expect("it was sent").cause = None;
    story.message("n2", "n1", "AppendEntriesReply", "term 9", false);
    hears(&mut story, "n1");
    let seen = Stage::moment(&story, "en", 120, 40).press("<esc>1y").draw();
    let page: Vec<&str> = seen.lines().filter(|line| line.contains(" in term 9: ")).collect();
    let who = page
        .iter()
        .filter_map(|line| line.split(" in term 9: ").next()?.split_whitespace().rev().nth(1));
    assert_eq!(who.collect::<Vec<_>>(), ["n4", "n2", "n1"], "{seen}");
}

/// An isolated leader steps down because its link was healed, and faults from an earlier step are
/// part of the chain of causes. The `lab heal` command is not listed as a cause of later traffic on
/// that link.
#[test]
fn healing_a_link_is_a_cause() {
    let mut stage = Stage::lab("en", 120, 40);
    stage.world = Default::default();
    stage.act(Action::Snapshot);
    let mut story = super::moments::partition();
    let command = |text: &str| What::Command { text: text.into(), by: "lab".into(), refused: None };
    let (request, text) = ("c1:1".into(), "SET plum 11".into());
    story.raft("n1", false, RaftEvent::Asked { request, text, forwarded_to: None });
    let begins = story.events.len();
    story.happens("keeper", false, command("heal"));
    let healing = story.events[begins].id.clone();
    for (from, to) in [("n3", "n1"), ("n1", "n3"), ("n5", "n1"), ("n1", "n5")] {
        let rule =
            What::Link(Link::Rule { from: from.into(), to: to.into(), rule: LinkRule::default() });
        story.happens("keeper", true, rule).events.iter_mut().last().expect("a rule").cause =
            Some(healing.clone());
    }
    story.wait(500).message("n3", "n1", "AppendEntries", "term 2", false);
    story.state("n1", Role::Follower, 2, "n3", "higher_term");
    let steps_down = story.events.len();
    story.state("n1", Role::Follower, 2, "n3", "found_leader").raft(
        "n1",
        false,
        RaftEvent::Truncated { from: 4 },
    );
    let removes = story.events.len();
    story.happens("keeper", false, command("kill n3"));
    story
        .happens("n3", true, What::Process(Process::Ended { how: "killed by SIGKILL".into() }))
        .wait(500);
    let (voted_for, why) = (Some("n1".into()), "election_timeout".into());
    let stands = RaftEvent::State { term: 3, role: Role::Candidate, voted_for, leader: None, why };
    story.raft("n1", false, stands).message("n1", "n5", "RequestVote", "term 3", false);
    story.state("n5", Role::Follower, 3, "n1", "voted").message(
        "n5",
        "n1",
        "RequestVoteReply",
        "term 3",
        false,
    );
    story.state("n1", Role::Leader, 3, "n1", "won");
    let (mut pages, last) = (Vec::new(), story.events.len());
    for (i, event) in story.events.into_iter().enumerate() {
        if i == begins {
            stage.lesson(|view| view.at = 1);
        }
        stage.world.apply(&event);
        stage.act(Action::Time(event.at)).act(Action::Event(Arc::new(event)));
        if [steps_down, removes, last].contains(&(i + 1)) {
            let seen = stage.press("<esc><pgup>y").draw();
            pages.push(
                seen.split("Why?")
                    .nth(1)
                    .unwrap_or_default()
                    .lines()
                    .skip(2)
                    .collect::<Vec<_>>()
                    .join("\n"),
            );
            stage.press("<esc><esc>");
        }
    }
    let in_order = |page: &str, words: &[&str]| {
        let mut lines = page.lines();
        assert!(words.iter().all(|word| lines.any(|line| line.contains(word))), "{page}");
    };
    in_order(&pages[0], &["-> n2  cut", "n3     leader", "lab heal", "n1     follower"]);
    in_order(&pages[1], &["-> n2  cut", "n3     leader", "SET plum 11", "n1     removes"]);
    in_order(
        &pages[2],
        &["lab kill n3", "n3     killed", "n1     candidate", "n5     follower", "n1     leader"],
    );
    assert!(!pages[2].contains("lab heal"), "{}\n\n{}", pages[0], pages[2]);
}

/// The page lists all faults that caused the loss of the majority, and the heal that restored the
/// majority. A lossy link can also silence a leader.
#[test]
fn losing_and_regaining_the_majority_are_causes() {
    let does = |story: &mut super::story::Story, text: &str, came: Vec<(&str, What)>| {
        let command = What::Command { text: text.into(), by: "lab".into(), refused: None };
        story.wait(3_000).happens("keeper", false, command);
        let id = story.events.last().map(|event| event.id.clone());
        for (who, what) in came {
            story
                .happens(who, true, what)
                .events
                .iter_mut()
                .last()
                .expect("it came")
                .cause
                .clone_from(&id);
        }
    };
    let kills = || What::Process(Process::Ended { how: "killed by SIGKILL".into() });
    let ways = |rule: &LinkRule| {
        let way = |from: &str, to: &str| Link::Rule {
            from: from.into(),
            to: to.into(),
            rule: rule.clone(),
        };
        ["n3", "n4", "n5"]
            .iter()
            .flat_map(|n| [way("n1", n), way(n, "n1")])
            .map(|way| ("keeper", What::Link(way)))
            .collect()
    };
    let stands = |story: &mut super::story::Story, term, why: &str| {
        let (voted_for, why) = (Some("n4".into()), why.into());
        story.wait(5_000).raft(
            "n4",
            false,
            RaftEvent::State { term, role: Role::Candidate, voted_for, leader: None, why },
        );
    };
    let why = |story: &super::story::Story| {
        let mut stage = Stage::lab("en", 120, 40);
        stage.world = Default::default();
        stage.act(Action::Snapshot);
        for event in &story.events {
            stage.world.apply(event);
            stage.act(Action::Time(event.at)).act(Action::Event(Arc::new(event.clone())));
        }
        // Let the slow motion finish.
        let now = stage.ui.now;
        stage.act(Action::Time(now + 9_000_000)).press("<esc>y").draw()
    };
    let in_order = |page: &str, words: &[&str]| {
        let mut lines = page.lines();
        assert!(
            words.iter().all(|word| lines.any(|line| line.contains(word))),
            "{words:?}\n{page}"
        );
    };
    let mut story = super::moments::calm();
    does(&mut story, "kill n2", vec![("n2", kills())]);
    does(&mut story, "cut n1 n3,n4,n5", ways(&LinkRule { cut: true, ..LinkRule::default() }));
    let (candidate, why_not) = ("n4".into(), "already_voted".into());
    story.raft("n5", false, RaftEvent::Vote { term: 1, candidate, granted: false, why: why_not });
    does(&mut story, "kill n3", vec![("n3", kills())]);
    // The page is no longer about the earlier refused vote.
    let done = ["lab kill n2", "lab cut n1", "lab kill n3"];
    in_order(&why(&story), &[&done[..], &["n3     killed", "at most 2 of 5"]].concat());
    stands(&mut story, 2, "election_timeout");
    stands(&mut story, 3, "split");
    in_order(&why(&story), &[&done[..], &["candidate in term 3", "at most 2 of 5"]].concat());
    does(&mut story, "heal", ways(&LinkRule::default()));
    stands(&mut story, 4, "split");
    story.message("n4", "n1", "RequestVote", "term 4", false).state(
        "n1",
        Role::Follower,
        4,
        "n4",
        "voted",
    );
    story.message("n1", "n4", "RequestVoteReply", "term 4", false).state(
        "n4",
        Role::Leader,
        4,
        "n4",
        "won",
    );
    in_order(
        &why(&story),
        &[&done[..], &["lab heal", "candidate in term 4", "leader in term 4"]].concat(),
    );

    let mut story = super::moments::calm();
    let rule = LinkRule { loss: 100, ..LinkRule::default() };
    let way = What::Link(Link::Rule { from: "n2".into(), to: "n4".into(), rule });
    does(&mut story, "drop --from n2 --to n4 100%", vec![("keeper", way)]);
    stands(&mut story, 2, "election_timeout");
    in_order(&why(&story), &["lab drop --from n2", "candidate in term 2"]);

    // A refusal for `already_voted` shows the earlier vote.
    let mut story = super::moments::calm();
    story.state("n5", Role::Candidate, 2, "n5", "election_timeout");
    let (candidate, why_not) = ("n4".into(), "already_voted".into());
    story.raft("n5", false, RaftEvent::Vote { term: 2, candidate, granted: false, why: why_not });
    in_order(&why(&story), &["n5     candidate in term 2", "n5     refuses"]);
}

#[test]
fn the_setup_of_a_step_is_not_a_cause() {
    let mut story = super::story::story();
    let ended = |how: &str| What::Process(Process::Ended { how: how.into() });
    let command =
        |text: &str, by: &str| What::Command { text: text.into(), by: by.into(), refused: None };
    let cut = LinkRule { cut: true, ..LinkRule::default() };
    story
        .happens("keeper", false, command("renew", "check"))
        .happens("n1", false, ended("killed by SIGKILL"))
        .boot("n1", &super::story::NODES, 9)
        .state("n2", Role::Follower, 2, "n1", "found_leader")
        .wait(3_000);
    let cut = What::Link(Link::Rule { from: "n1".into(), to: "n2".into(), rule: cut });
    story
        .happens("keeper", false, command("cut n1 n2", "lab"))
        .happens("keeper", true, cut)
        .wait(3_000);
    let (term, voted_for, why) = (9, Some("n2".into()), "election_timeout".into());
    let stands = RaftEvent::State { term, role: Role::Candidate, voted_for, leader: None, why };
    story.raft("n2", false, stands);
    let seen = Stage::moment(&story, "en", 120, 40).press("<esc>y").draw();
    let first = seen.split("Why?").nth(1).and_then(|page| page.lines().nth(2)).unwrap_or_default();
    assert!(first.contains("lab cut n1 n2"), "{seen}");
}
