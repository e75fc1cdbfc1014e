//! Loopback addresses for tests whose processes listen directly on the host.

use std::net::TcpListener;

/// Reserves a network `127.x.y`, so that other tests and other test runs do not use it. A process
/// owns a network by holding port 7399 in it, and keeps the network until it exits.
pub fn own() -> String {
    let start = std::process::id() as usize;
    // 127.77.x.x is reserved for worlds.
    let networks = (0..)
        .map(|n| (start + n) % (170 * 256))
        .map(|n| format!("127.{}.{}", 78 + n / 256, n % 256));
    let mut own = networks.filter(|network| {
        TcpListener::bind(format!("{network}.254:7399")).map(std::mem::forget).is_ok()
    });
    own.next().expect("a free loopback network")
}
