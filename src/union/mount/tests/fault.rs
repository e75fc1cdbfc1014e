//! Injects a kill or an error at every step of each operation. The result must be either the old
//! state or the new state.

use std::collections::BTreeMap;
use std::ffi::OsStr;

use super::Tree;
use super::failing::{Fault, set_fault};
use super::plain::put;
use super::world::World;
use crate::union::branch::{Errno, Replace, Result};
use crate::union::create::New;

/// Returns a union with each type of object on the upper branch, the lower branch, and both.
fn world() -> World {
    let world = World::mounted(2, "br=/0:/1", |i, b| {
        if i == 0 {
            put(b, "/u", "upper");
            put(b, "/ud/x", "x");
            put(b, "/d/new", "new");
        } else {
            put(b, "/d/f", "lower f");
            put(b, "/d/g", "lower g");
            put(b, "/h", "linked");
            put(b, "/gone", "to be hidden");
            put(b, "/gd/in", "to be hidden");
            b.link("/h", "/d/h2").unwrap();
            b.make("/e", New::Dir(0o755)).unwrap();
            b.make("/s", New::Symlink(OsStr::new("d/f"))).unwrap();
        }
    });
    world.unlink("/gone").unwrap();
    world.unlink("/gd/in").unwrap();
    world.rmdir("/gd").unwrap();
    world
}

type Operation = (&'static str, fn(&World) -> Result<()>);

/// The operations. Each is one system call and must be atomic. Changing a hard-linked file is not
/// included, because pseudo-links do not survive a kill.
const OPERATIONS: &[Operation] = &[
    ("chmod of a lower file", |w| w.chmod("/d/f", 0o600)),
    ("chmod of a merged directory", |w| w.chmod("/d", 0o700)),
    ("unlink of a lower file", |w| w.unlink("/d/f")),
    ("unlink of an upper file", |w| w.unlink("/u")),
    ("rmdir of a lower directory", |w| w.rmdir("/e")),
    ("rename of a lower file", |w| w.rename("/d/f", "/d/n", Replace::Yes)),
    ("rename of a lower file over an upper one", |w| w.rename("/d/f", "/u", Replace::Yes)),
    ("rename of an upper file over a lower one", |w| w.rename("/u", "/d/f", Replace::Yes)),
    ("rename of an upper directory over a lower one", |w| w.rename("/ud", "/e", Replace::Yes)),
    ("rename onto a hidden name", |w| w.rename("/u", "/gone", Replace::Yes)),
    ("rename of a directory onto a hidden one", |w| w.rename("/ud", "/gd", Replace::Yes)),
    ("rename of a lower link", |w| w.rename("/s", "/d/s", Replace::Yes)),
    ("a further name of a lower file", |w| w.link("/d/f", "/d/l")),
    ("a file in the place of a hidden one", |w| w.make("/gone", New::File(0o644))),
    ("a directory in the place of a hidden one", |w| w.make("/gd", New::Dir(0o755))),
    ("a directory in a lower directory", |w| w.make("/e/sub", New::Dir(0o755))),
];

/// Truncating a lower file takes two steps: a copy-up of only the bytes that remain, and then a
/// truncation that sets the mtime.
const TRUNCATE: Operation = ("cutting a lower file", |w| w.truncate("/d/f", 0));

/// Mounts the same branches again, without any in-memory state.
fn mounted_again(world: &World) -> World {
    World::over(world.dir.clone(), "br=/0:/1")
}

/// Runs an operation with a fault. Returns `None` if it finished before the fault occurred.
fn run_with_fault(operation: &Operation, fault: Fault) -> Option<(World, Result<()>)> {
    let world = world();
    set_fault(Some(fault));
    let done = (operation.1)(&world);
    let reached = set_fault(None).is_none();
    reached.then_some((world, done))
}

fn before_and_after(operation: &Operation) -> [BTreeMap<String, String>; 2] {
    let world = world();
    let before = world.snapshot();
    (operation.1)(&world).unwrap_or_else(|e| panic!("{} works undisturbed: {e:?}", operation.0));
    [before, world.snapshot()]
}

#[test]
fn killed_at_any_step_nothing_is_half_visible() {
    for operation in OPERATIONS.iter().chain([&TRUNCATE]) {
        let [before, after] = before_and_after(operation);
        assert_ne!(before, after, "{} does something", operation.0);
        let lower = world().branch("/1").snapshot();
        let mut steps = 0;
        while let Some((world, _)) =
            run_with_fault(operation, Fault { after: steps, errno: Errno::EIO, for_ever: true })
        {
            let seen = mounted_again(&world).snapshot();
            assert!(
                seen == before || seen == after,
                "{}, killed after {steps} steps: {seen:#?}",
                operation.0
            );
            assert_eq!(world.branch("/1").snapshot(), lower, "the lower branch is as it was");
            steps += 1;
        }
        assert!(steps > 0, "{} was struck", operation.0);
    }
}

#[test]
fn an_operation_either_succeeds_or_changes_nothing() {
    let mut wrong = Vec::new();
    for operation in OPERATIONS {
        let [before, after] = before_and_after(operation);
        for errno in [Errno::ENOSPC, Errno::EROFS, Errno::EACCES] {
            let mut steps = 0;
            while let Some((world, done)) =
                run_with_fault(operation, Fault { after: steps, errno, for_ever: false })
            {
                let expected = if done.is_ok() { &after } else { &before };
                if world.snapshot() != *expected || mounted_again(&world).snapshot() != *expected {
                    wrong.push(format!(
                        "{}: {errno:?} after {steps} steps, answered {done:?}",
                        operation.0
                    ));
                }
                steps += 1;
            }
        }
    }
    assert!(wrong.is_empty(), "{wrong:#?}");
}
