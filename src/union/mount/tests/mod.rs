//! Tests of the core on real directories. A union must behave like a plain directory, and must
//! never change a read-only branch.
//!
//! * `failing` is a branch that injects failures, and `world` is a union of such branches.
//! * `plain` is the reference directory. `plain` and `world` both implement `Tree`.
//! * `merge` tests visibility and placement, and `live` tests open files, links and caches.
//! * `property` runs random operations on both trees, and `fault` fails every step in turn.

mod failing;
mod fault;
mod live;
mod merge;
mod plain;
mod property;
mod world;

use std::collections::BTreeMap;

use crate::union::branch::{Replace, Result};
use crate::union::create::New;

/// The operations that tests apply to both the union and the plain directory.
trait Tree {
    fn make(&self, path: &str, new: New<'_>) -> Result<()>;
    fn write(&self, path: &str, data: &[u8]) -> Result<()>;
    fn unlink(&self, path: &str) -> Result<()>;
    fn rmdir(&self, path: &str) -> Result<()>;
    fn rename(&self, from: &str, to: &str, replace: Replace) -> Result<()>;
    fn link(&self, from: &str, to: &str) -> Result<()>;
    fn chmod(&self, path: &str, mode: u32) -> Result<()>;
    fn truncate(&self, path: &str, size: u64) -> Result<()>;
    fn snapshot(&self) -> BTreeMap<String, String>;
}
