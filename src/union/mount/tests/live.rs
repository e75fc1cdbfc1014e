//! Open files, links, and what is remembered.

use super::Tree;
use super::plain::{Plain, put};
use super::world::World;
use crate::union::branch::Replace;

#[test]
fn an_open_file_goes_on_after_its_name_is_gone_and_can_still_be_written() {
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
fn what_was_seen_of_a_lower_file_holds_until_the_next_change() {
    let prepare = |i: usize, b: &Plain| {
        if i == 1 {
            put(b, "/d/a", "lower");
        }
    };
    let world = World::mounted(2, "br=/0:/1", prepare);
    let dir = world.union.walk("/d").unwrap();
    let size = |told| {
        let listing = world.union.listing(&dir, 0, told).unwrap();
        let (node, stat) =
            world.union.lookup_listed(&dir, &listing, &listing.items()[0], told).unwrap();
        world.union.forget(node.ino, 1);
        stat.size
    };
    // Held, as the kernel holds what it remembers.
    let _held = world.union.walk("/d/a").unwrap();
    assert_eq!(size(true), 5);
    world.branch("/1").write("/d/a", b"changed past the union").unwrap();
    assert_eq!(size(true), 5, "nobody has told of it");
    assert_eq!(size(false), 22, "looked again");
    world.union.changed_directly();
    assert_eq!(size(true), 22, "told");
    world.write("/d/a", b"copied up").unwrap();
    assert_eq!(size(true), 22, "written over its beginning, on the branch above");
    world.write("/d/a", b"and longer than it was before").unwrap();
    assert_eq!(size(true), 29, "what can be written is asked each time");
}

/// A lower file with several names, of which one was copied to the first branch: a rename of another one goes there too, not to a
/// lower writable branch, where the copy would be another file.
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
    // Held, as the kernel holds what it remembers.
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

/// A name that is hidden on an upper branch is made there, also where the file would be copied to a lower one.
#[test]
fn a_link_is_made_where_it_shows() {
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
