//! Defines volumes for tests that start bricks as processes.

use std::net::Ipv4Addr;
use std::path::Path;
use std::sync::atomic::{AtomicU16, Ordering::Relaxed};

use terrarium::volume::definition::{Brick, Status, Volume};

/// Returns a volume whose bricks are `b0`, `b1`, … in `dir`. They listen on a loopback address that
/// is derived from the process id, so their ports are always free.
pub fn volume(dir: &Path, replica: usize, count: usize, options: &[(&str, &str)]) -> Volume {
    static PORT: AtomicU16 = AtomicU16::new(10_000);
    let host = Ipv4Addr::from(127 << 24 | std::process::id()).to_string();
    let brick = |slot: usize| Brick {
        host: host.clone(),
        path: dir.join(format!("b{slot}")).display().to_string(),
        peer: uuid::Uuid::nil(),
        port: PORT.fetch_add(1, Relaxed),
        ..Brick::default()
    };
    Volume {
        name: "gv0".into(),
        id: uuid::Uuid::from_u128(7),
        status: Status::Started,
        replica,
        bricks: (0..count).map(brick).collect(),
        options: options.iter().map(|(k, v)| (k.to_string(), v.to_string())).collect(),
        version: 1,
        commit_hash: 1,
        ..Volume::default()
    }
}
