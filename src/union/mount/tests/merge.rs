//! What is seen of several branches, and where it is written.

use super::Tree;
use super::plain::{Plain, put};
use super::world::World;
use crate::union::UnionEvent;
use crate::union::branch::{Errno, Replace};
use crate::union::create::New;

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
    assert!(world.told.0.lock().iter().any(up), "the copy-up is reported");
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
fn a_directory_that_lies_on_a_lower_branch_is_not_renamed() {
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
