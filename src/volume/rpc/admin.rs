//! Administrative requests to a brick, and their results. They back `volume status`, `profile`,
//! `top`, `statedump` and `clear-locks`.

use serde::{Deserialize, Serialize};

use super::DiskUsage;
use crate::volume::xattr::Time;

/// An administrative request.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Query {
    /// Returns [`Report::Status`].
    Status,
    /// Returns [`Report::Profile`] and starts a new interval, unless `peek` is set.
    Profile { peek: bool },
    /// Resets the profile. Returns [`Report::Done`].
    ClearProfile,
    /// Returns [`Report::Top`] with at most `count` files.
    Top { metric: Metric, count: usize },
    /// Resets the per-file counters. Returns [`Report::Done`].
    ClearTop,
    /// Writes or reads `count` blocks of `block` bytes, at most 1 GiB in all (else EINVAL).
    /// Returns [`Report::Throughput`].
    Throughput { write: bool, block: u64, count: u64 },
    /// Returns the body of a statedump file as [`Report::Text`].
    Statedump,
    /// Drops the fcntl and flock locks on a path in the volume. Returns [`Report::Cleared`].
    ClearLocks { path: String },
    /// Like [`Query::ClearLocks`], but drops only the locks on exactly this range of bytes. A
    /// `length` of 0 extends to the end of the file.
    ClearRange { path: String, start: u64, length: u64 },
}

/// What `volume top` ranks files by.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
pub enum Metric {
    Open,
    Read,
    Write,
    Opendir,
    Readdir,
    /// The fastest read of each file, in MB/s.
    ReadSpeed,
    /// The fastest write of each file, in MB/s.
    WriteSpeed,
}

/// The result of a [`Query`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum Report {
    Done,
    Status(Status),
    Profile(Profile),
    Top(Top),
    Throughput {
        bytes: u64,
        nanos: u64,
    },
    Text(String),
    /// The number of locks that were dropped.
    Cleared(usize),
}

/// A brick's current state.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Status {
    /// Disk usage. On a simulated disk, these are the figures of that disk.
    pub space: DiskUsage,
    /// The connected clients, except the one that is asking.
    pub clients: Vec<ClientStatus>,
    /// Each open file's path and number of descriptors.
    pub open_files: Vec<(String, u64)>,
    /// The number of inodes that the brick has cached.
    pub inodes: usize,
    /// The fop name of each request that is waiting for a lock.
    pub waiting: Vec<String>,
    /// The ten fields of mallinfo(3), in order. All are 0 without glibc.
    pub mallinfo: [u64; 10],
}

/// One connection to a brick.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClientStatus {
    /// `ADDRESS:PORT`.
    pub address: String,
    /// `fuse`, `glustershd`, `rebalance` or `glfsheal`.
    pub process: String,
    /// Bytes that the brick has received from the client.
    pub bytes_read: u64,
    /// Bytes that the brick has sent to the client.
    pub bytes_written: u64,
}

/// Latency and volume of a brick's requests.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Profile {
    pub cumulative: Period,
    pub interval: Period,
    /// The number of the interval, counted from 0.
    pub interval_number: u64,
}

/// The requests in one period of time.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Period {
    pub seconds: u64,
    pub bytes_read: u64,
    pub bytes_written: u64,
    /// Block size (rounded down to a power of two), number of reads and number of writes.
    pub blocks: Vec<(u64, u64, u64)>,
    pub fops: Vec<FopLatency>,
}

/// The calls of one fop. Times are in nanoseconds.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct FopLatency {
    pub name: String,
    pub calls: u64,
    pub total: u64,
    pub min: u64,
    pub max: u64,
}

/// The files with the highest value of a [`Metric`], highest first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Top {
    /// Each file's value, its path, and when the value last changed.
    pub files: Vec<(u64, String, Time)>,
    pub open_now: u64,
    pub open_max: u64,
    pub open_max_at: Time,
}
