//! The playground's screen, over a synthetic world with Raft nodes, a union and a volume.

use std::sync::Arc;

use insta::assert_snapshot;
use terrarium::raft::RaftEvent;
use terrarium::tui::action::{Effect, Wish};
use terrarium::tui::{Action, PaneId};
use terrarium::world::{Command, Event, What};

use super::support::Stage;
use super::{moments, storage};

/// Opens the playground from the list.
pub(super) fn playground(language: &str, width: u16, height: u16) -> Stage {
    let mut stage = Stage::list(language, width, height);
    stage.press("jjjjj<enter>");
    assert_eq!(stage.effects, [Effect::Open("free-playground".into())]);
    stage.world = moments::calm().world();
    stage.world.speed = 1.0;
    stage.ui.pulse = Default::default();
    let (union, volume) = (storage::one_image().world(), storage::brick_down().world());
    (stage.world.union, stage.world.volume) = (union.union, volume.volume);
    stage.world.processes.extend(volume.processes);
    stage.act(Action::Snapshot).act(Action::Opened).shell("# \x1b]133;B\x07").effects.clear();
    stage
}

pub(super) fn happen(stage: &mut Stage, who: &str, what: What) {
    let (seq, at) = (stage.world.seq + 1, stage.world.at + 1000);
    let event = Event { seq, id: format!("{who}#{seq}"), who: who.into(), at, cause: None, what };
    stage.world.apply(&event);
    stage.act(Action::Event(Arc::new(event)));
}

fn run(stage: &mut Stage, folder: &str, line: &str, status: i32) {
    let (line, folder, output) = (line.into(), folder.into(), String::new());
    happen(stage, "shell", What::Typed { line, folder, status, output, began: 0 });
}

#[test]
fn it_fits_every_size() {
    for (language, width, height) in [("en", 80, 24), ("zh-CN", 120, 40), ("en", 160, 45)] {
        assert_snapshot!(format!("{language}-{width}"), playground(language, width, height).draw());
    }
}

#[test]
fn a_large_terminal_shows_nodes_logs_branches_and_bricks_at_once() {
    let mut stage = playground("en", 160, 45);
    for _ in 0..3 {
        let screen = stage.draw();
        for shown in ["n2 LEADER", "n5 follower", "SET fig 3", "writable rw", "server3 brick"] {
            assert!(screen.contains(shown), "{shown}:\n{screen}");
        }
        stage.press("<tab>");
    }
    assert!(stage.press("<pgdn>").draw().contains("lab speed 0.04"));
}

#[test]
fn the_diagram_follows_what_the_user_touches() {
    let mut stage = playground("en", 80, 24);
    for (folder, line, expected) in [
        ("/", "echo 1 >/mnt/gv0/a", PaneId::Volume),
        ("/", "date", PaneId::Volume),
        ("/var/lib/lxc/aufstest2/writable/etc", "ls", PaneId::Union),
        ("/mnt/gv0", "lab cut n1,n2 n3", PaneId::Cluster),
        ("/", "ls /mnt/gv00", PaneId::Cluster),
        ("/", "lab kill server2", PaneId::Volume),
    ] {
        run(&mut stage, folder, line, 0);
        assert_eq!(stage.ui.picture(), Some(expected), "{line}");
    }
    happen(&mut stage, "n1", What::Raft(RaftEvent::Committed { index: 2 }));
    assert!(stage.draw().contains("server3 brick"), "background activity switches nothing");
}

#[test]
fn tab_cycles_through_the_diagrams() {
    let mut stage = playground("en", 80, 24);
    let shown = [(); 5].map(|()| stage.press("<tab>").ui.picture().unwrap());
    assert_eq!(
        shown,
        [PaneId::Union, PaneId::Volume, PaneId::Log, PaneId::Events, PaneId::Cluster]
    );
}

#[test]
fn freeze_why_rewind_and_presentation_mode_work_without_a_lab() {
    let mut stage = playground("en", 120, 40);
    assert_eq!(stage.press("<esc> ").effects, [Effect::Send(Command::Freeze)]);
    run(&mut stage, "/", "echo 1 > /mnt/gv0/a", 0);
    run(&mut stage, "/", "cat /mnt/gv0/a", 1);
    let why = stage.press("<esc>y").draw();
    assert!(why.contains("Earlier actions"), "a storage failure is not blamed on Raft:\n{why}");
    assert!(stage.press("<esc><esc><home>").ui.moment.is_some());
    assert!(stage.press("<esc><esc>P").ui.hall.is_some());
    stage.effects.clear();
    assert_eq!(stage.press("ls<enter>").typed(), "ls\r");
}

#[test]
fn reset_needs_confirmation_and_the_keys_for_steps_are_plain_letters() {
    let mut stage = playground("en", 80, 24);
    assert!(stage.press("<esc>x").draw().contains("delete all its data"));
    assert_eq!(stage.effects, []);
    assert_eq!(stage.press("<enter>").effects, [Effect::Lesson(Wish::Reset)]);
    assert_eq!(stage.press("<esc>cat").typed(), "cat");
}
