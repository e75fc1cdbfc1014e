//! Checks the trusted pool and its volumes, using the definitions that glusterd reports and the
//! keeper's listings of the bricks.

use std::collections::BTreeSet;

use serde::Deserialize;

use super::{CheckResult, Context, Evaluate, word};
use crate::volume::definition::Volume as Definition;
use crate::world::World;
use crate::world::volume::{Copies, Copy};

/// `pool: {has: [server2]}`: these servers are connected peers of server1.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Pool {
    pub has: Vec<String>,
}

impl Evaluate for Pool {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let peers = context.world.volume.pool.get("server1/glusterd").into_iter().flatten();
        let connected: Vec<_> = peers.filter(|(_, up)| *up).map(|(name, _)| &**name).collect();
        let wanted: Vec<_> = self.has.iter().map(|name| context.fill(name)).collect();
        let passed = wanted.iter().all(|name| connected.contains(&&**name));
        CheckResult::new("pool", passed, if connected.is_empty() { "none" } else { "saw" })
            .with("peers", connected.join(", "))
            .with("wanted", wanted.join(", "))
    }
}

/// `volume: {name: gv0, is: started, replica: 3}`: the volume exists and all the given conditions
/// hold.
#[derive(Debug, Clone, PartialEq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Volume {
    /// The volume. By default, any volume will do.
    pub name: Option<String>,
    pub is: Option<Is>,
    /// The number of copies of each file.
    pub replica: Option<usize>,
    /// The number of bricks.
    pub bricks: Option<usize>,
    /// The number of different servers that the bricks are on.
    pub servers: Option<usize>,
    /// The number of bricks whose process is running.
    pub online: Option<usize>,
    /// Whether any file is waiting to be healed.
    pub pending: Option<bool>,
    /// A file that is in split-brain, as a path from the volume's root.
    pub split_brain: Option<String>,
}

/// The status of a volume.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Is {
    Created,
    Started,
    Stopped,
}

impl Evaluate for Volume {
    fn evaluate(&self, context: &Context) -> CheckResult {
        let name = self.name.as_ref().map(|name| context.fill(name));
        let volumes = context.world.volume.volumes.values();
        let named = volumes.filter(|volume| name.as_ref().is_none_or(|name| *name == volume.name));
        let results = named.map(|volume| self.compare(volume, context));
        let result = results.max_by_key(|result| result.passed).unwrap_or_else(|| {
            CheckResult::new("volume", false, "none").with("name", name.unwrap_or_default())
        });
        result.with("wanted", self.describe(context))
    }
}

impl Volume {
    fn compare(&self, volume: &Definition, context: &Context) -> CheckResult {
        let world: &World = &context.world;
        let servers = volume.bricks.iter().map(|brick| brick.peer).collect::<BTreeSet<_>>().len();
        let online = volume.bricks.iter().filter(|brick| world.is_up(&brick.name())).count();
        let files = world.volume.copies(volume);
        let is_split = |file: &Copies<'_>| file.copies.contains(&Copy::Split);
        let pending = files.iter().filter(|file| file.is_behind() || is_split(file)).count();
        let has_split_brain = |path: &String| {
            files.iter().any(|file| file.path == context.fill(path) && is_split(file))
        };
        let counts = [
            (self.replica, volume.replica),
            (self.bricks, volume.bricks.len()),
            (self.servers, servers),
            (self.online, online),
        ];
        let passed = self.is.is_none_or(|is| word(is) == word(volume.status))
            && counts.iter().all(|(wanted, actual)| wanted.is_none_or(|wanted| wanted == *actual))
            && self.pending.is_none_or(|wanted| wanted == (pending > 0))
            && self.split_brain.as_ref().is_none_or(has_split_brain);
        let is_about_healing = self.pending.is_some() || self.split_brain.is_some();
        let mut result =
            CheckResult::new("volume", passed, if is_about_healing { "heal" } else { "saw" });
        if is_about_healing {
            result.look.key = "volume.look_heal".into();
        }
        result
            .with("name", &volume.name)
            .with("state", word(volume.status))
            .with("replica", volume.replica)
            .with("bricks", volume.bricks.len())
            .with("servers", servers)
            .with("online", online)
            .with("pending", pending)
    }

    /// Lists the conditions as they are written in the lab file.
    fn describe(&self, context: &Context) -> String {
        let count = |name: &str, count: Option<usize>| count.map(|n| format!("{name} {n}"));
        let conditions = [
            self.name.as_ref().map(|name| context.fill(name)),
            self.is.map(word),
            count("replica", self.replica),
            count("bricks", self.bricks),
            count("servers", self.servers),
            count("online", self.online),
            self.pending.map(|pending| if pending { "pending > 0" } else { "pending 0" }.into()),
            self.split_brain.as_ref().map(|path| format!("split-brain {}", context.fill(path))),
        ];
        conditions.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}
