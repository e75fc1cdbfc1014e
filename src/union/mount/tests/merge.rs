//! Which entries are visible, and which branch is written to.

use super::Tree;
use super::plain::{Plain, put};
use super::world::World;
use crate::union::branch::{Errno, Replace};
use crate::union::create::New;
use crate::union::{UnionEvent, reserved_names};

#[test]
fn writing_to_a_lower_file_copies_it_up_and_leaves_the_lower_one() {
    let world = World::mounted(2, "br=/0:/1", |i, b| {
        if i == 1 {
            put(b, "/d/f", "lower")
        }
    });
    let before = world.union.walk("/d/f").unwrap();
    world.write("/d/f", b"UPPER").unwrap();
    assert_eq!(world.snapshot()["/d/f"], "File 644 \"UPPER\"");
    assert_eq!(world.branch("/1").snapshot()["/d/f"], "File 644 \"lower\"");
    let after = world.union.walk("/d/f").unwrap();
    assert_eq!(before.ino, after.ino, "the number stays");
    let up = |h: &UnionEvent| matches!(h, UnionEvent::CopiedUp { path, from: 1, to: 0, .. } if path == "/d/f");
    assert!(world.events.0.lock().iter().any(up), "the copy-up is reported");
}

#[test]
fn a_file_between_two_directories_does_not_stop_the_merge() {
    let world = World::mounted(3, "br=/0:/1:/2", |i, b| match i {
        0 => put(b, "/d/upper", "0"),
        1 => put(b, "/d", "a file"),
        _ => put(b, "/d/lower", "2"),
    });
    let snapshot = world.snapshot();
    assert!(snapshot.contains_key("/d/upper") && snapshot.contains_key("/d/lower"));
}

#[test]
fn whiteouts_on_a_plain_ro_branch_do_not_count_and_with_wh_they_do() {
    let prepare = |i: usize, b: &Plain| match i {
        1 => put(b, "/.wh.f", ""),
        2 => put(b, "/f", "lowest"),
        _ => {}
    };
    assert!(World::mounted(3, "br=/0:/1=ro:/2", prepare).union.walk("/f").is_ok());
    let honoured = World::mounted(3, "br=/0:/1=ro+wh:/2", prepare);
    assert_eq!(honoured.union.walk("/f").err(), Some(Errno::ENOENT));
}

#[test]
fn a_directory_with_entries_on_a_lower_branch_is_not_renamed() {
    let world = World::mounted(2, "br=/0:/1", |i, b| {
        if i == 1 {
            put(b, "/d/f", "x")
        }
    });
    assert_eq!(world.rename("/d", "/e", Replace::Yes), Err(Errno::EXDEV));
    world.unlink("/d/f").unwrap();
    assert_eq!(world.rename("/d", "/e", Replace::Yes), Ok(()), "an empty one is");
    assert_eq!(world.snapshot().keys().collect::<Vec<_>>(), ["/e"]);
}

#[test]
fn reserved_names_are_refused_and_long_ones_too() {
    let world = World::mounted(1, "br=/0", |_, _| {});
    assert_eq!(world.make("/.wh.x", New::File(0o644)), Err(Errno::EPERM));
    assert_eq!(
        world.make(&format!("/{}", "x".repeat(243)), New::File(0o644)),
        Err(Errno::ENAMETOOLONG)
    );
    assert_eq!(world.make(&format!("/{}", "x".repeat(242)), New::File(0o644)), Ok(()));
}

#[test]
fn removing_a_lower_name_leaves_a_whiteout_and_making_it_again_removes_that() {
    let world = World::mounted(2, "br=/0:/1", |i, b| {
        if i == 1 {
            put(b, "/f", "lower")
        }
    });
    world.unlink("/f").unwrap();
    assert!(world.branch("/0").has("/.wh.f") && world.branch("/1").has("/f"));
    assert_eq!(world.union.walk("/f").err(), Some(Errno::ENOENT));
    world.make("/f", New::File(0o600)).unwrap();
    assert!(!world.branch("/0").has("/.wh.f"));
    assert_eq!(world.snapshot()["/f"], "File 600 \"\"");
}

#[test]
fn a_directory_that_replaces_a_removed_one_is_opaque() {
    let world = World::mounted(2, "br=/0:/1", |i, b| {
        if i == 1 {
            put(b, "/d/old", "x")
        }
    });
    world.unlink("/d/old").unwrap();
    world.rmdir("/d").unwrap();
    world.make("/d", New::Dir(0o755)).unwrap();
    assert!(world.branch("/0").has(&format!("/d/{}", reserved_names::OPAQUE)));
    assert_eq!(world.snapshot().len(), 1, "the old contents stay hidden");
}

#[test]
fn without_a_writable_branch_above_nothing_changes() {
    let world = World::mounted(1, "br=/0=ro", |_, b| put(b, "/f", "x"));
    assert_eq!(world.write("/f", b"y"), Err(Errno::EROFS));
    assert_eq!(world.unlink("/f"), Err(Errno::EROFS));
    assert_eq!(world.make("/g", New::File(0o644)), Err(Errno::EROFS));
}

#[test]
fn round_robin_spreads_new_files_over_the_writable_branches() {
    let world = World::mounted(3, "br=/0=rw:/1=ro:/2=rw,create=rr", |_, _| {});
    ["/a", "/b", "/c", "/d"].iter().for_each(|path| world.make(path, New::File(0o644)).unwrap());
    let files = |branch| ["/a", "/b", "/c", "/d"].map(|path| world.branch(branch).has(path));
    assert_eq!(
        (files("/0"), files("/2")),
        ([true, false, true, false], [false, true, false, true])
    );
}

/// The mount options of a reopened world are rebuilt from the settings.
#[test]
fn every_setting_survives_formatting_and_parsing() {
    let list = "udba=none,create=pmfsrr:5:6,cpup=bu,shwh,noplink,diropq=a,sum,ro";
    let world = World::mounted(1, &format!("br=/0,{list}"), |_, _| {});
    assert_eq!(crate::union::change_branches::option_words(&world.union.settings()), list);
}
