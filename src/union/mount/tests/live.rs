//! Open files, hard links and caches.

use super::Tree;
use super::plain::{Plain, put};
use super::world::World;
use crate::union::branch::{Errno, Replace};

#[test]
fn an_unlinked_open_file_can_still_be_read_and_written() {
    let world = World::mounted(2, "br=/0:/1", |i, b| {
        if i == 1 {
            put(b, "/f", "lower")
        }
    });
    let node = world.union.walk("/f").unwrap();
    world.unlink("/f").unwrap();
    let mut buffer = [0; 16];
    assert_eq!(world.union.read(&node, &mut buffer, 0), Ok(5));
    assert_eq!(
        world.union.write(&node, b"still", 0),
        Ok(5),
        "it is copied to a file without a name"
    );
    assert_eq!(world.union.read(&node, &mut buffer, 0), Ok(5));
    assert_eq!(&buffer[..5], b"still");
    assert_eq!(world.branch("/1").snapshot()["/f"], "File 644 \"lower\"");
}

#[test]
fn hard_links_stay_one_file_across_a_copy_up() {
    let prepare = |i: usize, b: &Plain| {
        if i == 1 {
            put(b, "/a", "lower");
            b.link("/a", "/b").unwrap();
        }
    };
    let world = World::mounted(2, "br=/0:/1", prepare);
    world.write("/a", b"UPPER").unwrap();
    let snapshot = world.snapshot();
    assert_eq!(
        (&snapshot["/a"], &snapshot["/b"]),
        (&"File 644 \"UPPER\"".to_owned(), &"File 644 \"UPPER\"".to_owned())
    );
    assert_eq!(world.union.walk("/a").unwrap().ino, world.union.walk("/b").unwrap().ino);
    let dir = world.union.root();
    let listing = world.union.listing(&dir, 0, false).unwrap();
    for item in listing.items() {
        let (_, listed) = world.union.lookup_listed(&dir, &listing, item, false).unwrap();
        assert_eq!(listed.nlink, 2, "each name is one of two");
    }
    world.union.flush_plinks();
    let upper = world.branch("/0").snapshot();
    assert_eq!(upper["/b"], "File 644 \"UPPER\"", "flushed, the other name is a real link");
}

#[test]
fn cached_attributes_of_a_lower_file_last_until_the_next_change() {
    let prepare = |i: usize, b: &Plain| {
        if i == 1 {
            put(b, "/d/a", "lower");
        }
    };
    let world = World::mounted(2, "br=/0:/1", prepare);
    let dir = world.union.walk("/d").unwrap();
    let size = |watched| {
        let listing = world.union.listing(&dir, 0, watched).unwrap();
        let (node, stat) =
            world.union.lookup_listed(&dir, &listing, &listing.items()[0], watched).unwrap();
        world.union.forget(node.ino, 1);
        stat.size
    };
    // Keep a reference, as the kernel does for a cached entry.
    let _held = world.union.walk("/d/a").unwrap();
    assert_eq!(size(true), 5);
    world.branch("/1").write("/d/a", b"changed past the union").unwrap();
    assert_eq!(size(true), 5, "the change has not been reported");
    assert_eq!(size(false), 22, "looked again");
    world.union.changed_directly();
    assert_eq!(size(true), 22, "the change was reported");
    world.write("/d/a", b"copied up").unwrap();
    assert_eq!(size(true), 22, "written over its beginning, on the branch above");
    world.write("/d/a", b"and longer than it was before").unwrap();
    assert_eq!(size(true), 29, "a writable file is never cached");
}

/// One name of a hard-linked lower file was copied to the first branch. Renaming another name must
/// use that branch too, because a copy on a lower writable branch would be a separate file.
#[test]
fn a_pseudo_link_is_renamed_on_the_branch_of_its_copy() {
    let prepare = |i: usize, b: &Plain| match i {
        0 => put(b, "/d/y", ""),
        2 => {
            put(b, "/d/f", "lower");
            put(b, "/d/s/x", "");
            b.link("/d/f", "/d/s/n").unwrap();
        }
        _ => {}
    };
    let world = World::mounted(3, "br=/0=rw:/1=rw:/2=ro", prepare);
    // Keep references, as the kernel does for cached entries.
    let _held = (world.union.walk("/d").unwrap(), world.union.walk("/d/s").unwrap());
    world.link("/d/f", "/d/n").unwrap();
    world.rename("/d/s/n", "/d/g", Replace::Yes).unwrap();
    world.write("/d/g", b"UPPER").unwrap();
    world.union.flush_plinks();
    let upper = world.branch("/0").snapshot();
    for name in ["/d/f", "/d/n", "/d/g"] {
        assert_eq!(upper.get(name).map(String::as_str), Some("File 644 \"UPPER\""), "{name}");
    }
}

/// If a link's name is whited out on an upper branch, the link is created on that branch, even if
/// the copy-up policy would choose a lower one.
#[test]
fn a_link_is_created_where_it_is_visible() {
    let prepare = |i: usize, b: &Plain| match i {
        0 => put(b, "/d/.wh.x", ""),
        1 => put(b, "/s/other", ""),
        _ => ["/s/f", "/d/x"].iter().for_each(|path| put(b, path, "lower")),
    };
    let world = World::mounted(3, "br=/0=rw:/1=rw:/2=ro", prepare);
    let _held = (world.union.walk("/d").unwrap(), world.union.walk("/s").unwrap());
    world.link("/s/f", "/d/x").unwrap();
    assert_eq!(world.snapshot()["/d/x"], "File 644 \"lower\"");
}

#[test]
fn branches_are_added_and_removed_while_mounted() {
    let world = World::mounted(3, "br=/0:/1", |i, b| put(b, &format!("/f{i}"), "x"));
    assert!(world.union.walk("/f2").is_err());
    world.remount("append:/2").unwrap();
    let held = world.union.walk("/f2").unwrap();
    assert_eq!(
        world.remount("del:/2").unwrap_err().errno,
        Errno::EBUSY,
        "one of its files is referenced"
    );
    world.union.forget(held.ino, 1);
    world.remount("del:/2").unwrap();
    assert!(world.union.walk("/f2").is_err());
    world.remount("del:/nowhere").unwrap_err();
    assert_eq!(world.remount("add:7:/2").unwrap_err().errno, Errno::EDOM);
    world.remount("append:/1").unwrap();
    assert_eq!(
        world.union.members().len(),
        2,
        "a directory that is a branch already changes nothing"
    );
    world.remount("mod:/1=rw,mod:/0=ro").unwrap();
    world.write("/f1", b"y").unwrap();
    assert!(!world.branch("/0").has("/f1"), "written where it is");
}

#[test]
fn a_listing_continues_while_its_names_are_removed() {
    let all = |names: &[&str]| -> Vec<String> { names.iter().map(|n| (*n).to_owned()).collect() };
    let prepare = |i: usize, b: &Plain| {
        if i == 1 {
            ["/d/a", "/d/b", "/d/c", "/d/e"].iter().for_each(|path| put(b, path, "lower"));
        }
    };
    let world = World::mounted(2, "br=/0:/1", prepare);
    let dir = world.union.walk("/d").unwrap();
    let listing = world.union.listing(&dir, 0, false).unwrap();
    world.unlink("/d/b").unwrap();
    world.write("/d/c", b"copied").unwrap();
    let found = listing.items().iter().filter_map(|item| {
        let (_, stat) = world.union.lookup_listed(&dir, &listing, item, true).ok()?;
        Some((listing.name(item).to_string_lossy().into_owned(), stat.size))
    });
    let mut found: Vec<_> = found.collect();
    found.sort();
    let (names, sizes): (Vec<_>, Vec<_>) = found.into_iter().unzip();
    assert_eq!(names, all(&["a", "c", "e"]), "the rest, and not what was removed");
    assert_eq!(sizes, [5, 6, 5], "as they are now");
}
