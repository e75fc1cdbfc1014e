//! The definition of a volume: its bricks, replica count and options.
//!
//! A volume is a named list of **bricks**, each a directory on a server. Every `replica`
//! consecutive bricks form a **replica set**, and the hash of a file's name selects its set. The
//! order of the bricks on the command line therefore matters. Each brick also has a numbered name
//! (`gv0-client-3`). When a brick misses writes, the other bricks of its set record them under that
//! name.
//!
//! glusterd stores the definitions, increments `version` on every change, and sends the whole
//! definition to clients, bricks and self-heal daemons. Dispersed volumes, tiers, snapshots and
//! transports other than TCP are not supported.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A volume definition. Every glusterd in the pool has a copy.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Volume {
    /// `gv0`: letters, digits, `-` and `_`.
    pub name: String,
    /// Written to every brick's root as `trusted.glusterfs.volume-id`.
    pub id: Uuid,
    pub status: Status,
    /// The number of bricks in a replica set, including any arbiter. 1 means no replication.
    pub replica: usize,
    /// 1 if the last brick of each replica set is an arbiter, which stores names and metadata but
    /// no file data. Otherwise 0.
    #[serde(default)]
    pub arbiter: usize,
    /// The bricks in command-line order. Every `replica` consecutive bricks form a replica set.
    pub bricks: Vec<Brick>,
    /// The options that were set explicitly, newest first.
    #[serde(default)]
    pub options: Vec<(String, String)>,
    /// Incremented on every change. When two peers connect, the higher version wins.
    pub version: u64,
    /// The commit hash of up-to-date layouts (`trusted.glusterfs.dht`). It is 1 until the first
    /// rebalance.
    #[serde(default = "one")]
    pub commit_hash: u32,
}

/// A directory on a server that holds one copy of some of the volume's files.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Brick {
    /// The host name or address that the user typed: `server1`.
    pub host: String,
    /// The absolute path of the directory on that server.
    pub path: String,
    /// The UUID of the server's glusterd. Unlike `host`, it never changes.
    pub peer: Uuid,
    /// The brick's TCP port, if the definition is used without glusterd. Otherwise this field is 0,
    /// and clients get the port from the glusterd on the brick's server.
    #[serde(default)]
    pub port: u16,
    /// The N in `VOLUME-client-N`; `None` means the brick's index. A brick keeps its number when
    /// other bricks are added or removed, and a replacement inherits it.
    #[serde(default)]
    pub slot: Option<usize>,
    /// Set from `remove-brick start` until `commit` or `stop`. The brick still serves its files,
    /// but new files go elsewhere.
    #[serde(default)]
    pub decommissioned: bool,
}

/// Whether a volume is started. The numbers are those of `status=` in `vols/V/info`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// Never started.
    #[default]
    Created = 0,
    /// Its bricks should run.
    Started = 1,
    /// Its bricks should not run.
    Stopped = 2,
}

fn one() -> u32 {
    1
}

impl Volume {
    /// Returns the replica sets, each a slice of `replica` bricks.
    pub fn sets(&self) -> impl Iterator<Item = &[Brick]> {
        self.bricks.chunks(self.replica.max(1))
    }

    /// Returns the number of replica sets (or single bricks) that the files are spread over.
    pub fn set_count(&self) -> usize {
        self.bricks.len() / self.replica.max(1)
    }

    pub fn is_replicated(&self) -> bool {
        self.replica > 1
    }

    /// Returns the volume type, as `volume info` shows it.
    pub fn kind(&self) -> &'static str {
        match (self.is_replicated(), self.set_count()) {
            (false, _) => "Distribute",
            (true, 0 | 1) => "Replicate",
            (true, _) => "Distributed-Replicate",
        }
    }

    /// Returns the translator name of the brick at index `n`: `gv0-client-0`. AFR changelogs and
    /// link-to files refer to the brick by this name.
    pub fn client_name(&self, n: usize) -> String {
        format!("{}-client-{}", self.name, self.slot(n))
    }

    /// Returns the N in `VOLUME-client-N` for the brick at `index`.
    pub fn slot(&self, index: usize) -> usize {
        self.bricks.get(index).and_then(|brick| brick.slot).unwrap_or(index)
    }

    /// Returns true if the brick at `index` is an arbiter.
    pub fn is_arbiter(&self, index: usize) -> bool {
        self.arbiter > 0 && self.is_replicated() && (index + 1).is_multiple_of(self.replica)
    }

    /// Returns true between `remove-brick start` and `commit` or `stop`.
    pub fn is_shrinking(&self) -> bool {
        self.bricks.iter().any(|brick| brick.decommissioned)
    }

    /// Returns true if replica set number `set` is being removed.
    pub fn is_decommissioned(&self, set: usize) -> bool {
        self.sets().nth(set).is_some_and(|bricks| bricks.iter().all(|b| b.decommissioned))
    }

    /// Returns the translator name of a DHT subvolume: `gv0-replicate-K`, or `gv0-client-N` if the
    /// volume is not replicated.
    pub fn subvolume_name(&self, set: usize) -> String {
        if self.is_replicated() {
            format!("{}-replicate-{set}", self.name)
        } else {
            self.client_name(set)
        }
    }

    /// Returns an option's value, or `None` if it is not set. [`super::options::value`] also knows
    /// the defaults.
    pub fn option(&self, key: &str) -> Option<&str> {
        self.options.iter().find(|(k, _)| k == key).map(|(_, v)| v.as_str())
    }

    /// Sets an option. A new option goes first; an existing one keeps its position.
    pub fn set_option(&mut self, key: &str, value: &str) {
        match self.options.iter_mut().find(|(k, _)| k == key) {
            Some((_, old)) => *old = value.into(),
            None => self.options.insert(0, (key.into(), value.into())),
        }
    }

    /// Returns the brick `host:path` and its index.
    pub fn brick(&self, host: &str, path: &str) -> Option<(usize, &Brick)> {
        self.bricks.iter().enumerate().find(|(_, b)| b.host == host && b.path == path)
    }
}

impl Brick {
    /// Returns `server1:/data/brick1/gv0`.
    pub fn name(&self) -> String {
        format!("{}:{}", self.host, self.path)
    }

    /// Returns true if both bricks have the same host and path.
    pub(crate) fn is(&self, other: &Self) -> bool {
        self.host == other.host && self.path == other.path
    }
}

impl Status {
    /// Returns the status as `volume info` shows it.
    pub fn label(self) -> &'static str {
        match self {
            Self::Created => "Created",
            Self::Started => "Started",
            Self::Stopped => "Stopped",
        }
    }
}

#[cfg(test)]
pub(in crate::volume) mod tests {
    use super::*;

    /// Returns a volume `gv0` with the given replica count and number of bricks.
    pub fn volume(replica: usize, bricks: usize) -> Volume {
        let brick = |n: usize| Brick {
            host: format!("server{}", n + 1),
            path: "/data/b".into(),
            peer: Uuid::from_u128(n as u128),
            ..Brick::default()
        };
        Volume {
            name: "gv0".into(),
            id: Uuid::nil(),
            status: Status::Created,
            replica,
            arbiter: 0,
            bricks: (0..bricks).map(brick).collect(),
            options: vec![],
            version: 1,
            commit_hash: 1,
        }
    }

    #[test]
    fn type_and_translator_names_follow_from_the_counts() {
        let (plain, three, six) = (volume(1, 4), volume(3, 3), volume(3, 6));
        assert_eq!(
            [&plain, &three, &six].map(|v| v.kind()),
            ["Distribute", "Replicate", "Distributed-Replicate"]
        );
        assert_eq!(
            six.sets().map(|s| s[0].name()).collect::<Vec<_>>(),
            ["server1:/data/b", "server4:/data/b"]
        );
        assert_eq!(
            (plain.subvolume_name(2), six.subvolume_name(1)),
            ("gv0-client-2".into(), "gv0-replicate-1".into())
        );
    }
}
