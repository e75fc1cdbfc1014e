//! What a volume is: the value that every other part of it is a function of.
//!
//! A volume is a named list of **bricks**, each a directory on a server. Consecutive bricks form **replica sets**
//! (`replica` of them a set; 1 means that nothing is replicated); files are spread over the sets by the hash of their
//! names. The order in which the bricks were typed is therefore part of the meaning: blame is recorded under a name with the brick's
//! number (`gv0-client-3`) on the disks of the others.
//!
//! The managers own definitions, bump `version` at every change and hand them to clients, bricks and self-heal daemons
//! whole. Left out: dispersed volumes, tiers, snapshots; transports other than TCP.

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A volume as all managers of the pool agreed on it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Volume {
    /// `gv0`: letters, digits, `-` and `_`.
    pub name: String,
    /// Written to every brick's root as `trusted.glusterfs.volume-id`.
    pub id: Uuid,
    pub status: Status,
    /// Copies of each file; 1: no replication.
    pub replica: usize,
    /// In the order of the command line: `replica` consecutive ones form a set.
    pub bricks: Vec<Brick>,
    /// What was set and differs from the defaults, newest first.
    #[serde(default)]
    pub options: Vec<(String, String)>,
    /// Bumped by every change; managers that meet compare it, and the higher one wins.
    pub version: u64,
    /// The commit hash of layouts that are up to date (`trusted.glusterfs.dht`); 1 until the first rebalance.
    #[serde(default = "one")]
    pub commit_hash: u32,
}

/// One brick: a directory on a server that holds one copy of a part of the files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Brick {
    /// The name under which the server was given: `server1`.
    pub host: String,
    /// The absolute path of the directory there.
    pub path: String,
    pub peer: Uuid,
    /// Its TCP port, in a definition that was made by hand; else its server's manager knows it.
    #[serde(default)]
    pub port: u16,
}

/// Whether a volume was started. Numbers as in the store (`vols/V/info`, `status=`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Status {
    /// Never started.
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
    /// The replica sets, each a slice of `replica` bricks.
    pub fn sets(&self) -> impl Iterator<Item = &[Brick]> {
        self.bricks.chunks(self.replica.max(1))
    }

    /// How many replica sets (or single bricks) the files are spread over.
    pub fn set_count(&self) -> usize {
        self.bricks.len() / self.replica.max(1)
    }

    pub fn is_replicated(&self) -> bool {
        self.replica > 1
    }

    /// What kind of volume it is, as `volume info` shows it.
    pub fn kind(&self) -> &'static str {
        match (self.is_replicated(), self.set_count()) {
            (false, _) => "Distribute",
            (true, 0 | 1) => "Replicate",
            (true, _) => "Distributed-Replicate",
        }
    }

    /// The translator name of the client of the n-th brick, which blame and link-to files are recorded under: `gv0-client-0`.
    pub fn client_name(&self, n: usize) -> String {
        format!("{}-client-{n}", self.name)
    }

    /// The translator name of what the hash distributes over: `gv0-replicate-K` or, unreplicated, `gv0-client-N`.
    pub fn subvolume_name(&self, set: usize) -> String {
        if self.is_replicated() {
            format!("{}-replicate-{set}", self.name)
        } else {
            self.client_name(set)
        }
    }

    /// The value of an option that was set; `None` if it has its default (see [`super::options::value`]).
    pub fn option(&self, key: &str) -> Option<&str> {
        self.options.iter().find(|(k, _)| k == key).map(|(_, v)| v.as_str())
    }

    /// Sets an option; it becomes the newest one, keeping its place if it was set before.
    pub fn set_option(&mut self, key: &str, value: &str) {
        match self.options.iter_mut().find(|(k, _)| k == key) {
            Some((_, old)) => *old = value.into(),
            None => self.options.insert(0, (key.into(), value.into())),
        }
    }

    /// The brick `host:path`, with its index.
    pub fn brick(&self, host: &str, path: &str) -> Option<(usize, &Brick)> {
        self.bricks.iter().enumerate().find(|(_, b)| b.host == host && b.path == path)
    }
}

impl Brick {
    /// `server1:/data/brick1/gv0`.
    pub fn name(&self) -> String {
        format!("{}:{}", self.host, self.path)
    }
}

impl Status {
    /// `Started`, as `volume info` shows it.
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

    /// `gv0` with so many copies and bricks.
    pub fn volume(replica: usize, bricks: usize) -> Volume {
        let brick = |n: usize| Brick {
            host: format!("server{}", n + 1),
            path: "/data/b".into(),
            peer: Uuid::from_u128(n as u128),
            port: 0,
        };
        Volume {
            name: "gv0".into(),
            id: Uuid::nil(),
            status: Status::Created,
            replica,
            bricks: (0..bricks).map(brick).collect(),
            options: vec![],
            version: 1,
            commit_hash: 1,
        }
    }

    /// Consecutive bricks form the sets, and the names of what the hash sees follow from that.
    #[test]
    fn counts_make_the_kind_and_the_names() {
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
