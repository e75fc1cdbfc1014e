//! Loopback addresses for the tests whose processes listen on the machine itself.

use std::net::TcpListener;

/// A network `127.x.y` that no other test has, nor another run on this machine: whoever holds its port 7399 has it, until his process ends.
pub fn own() -> String {
    let start = std::process::id() as usize;
    // 127.77.x.x is the worlds' own.
    let networks = (0..)
        .map(|n| (start + n) % (170 * 256))
        .map(|n| format!("127.{}.{}", 78 + n / 256, n % 256));
    let mut own = networks.filter(|network| {
        TcpListener::bind(format!("{network}.254:7399")).map(std::mem::forget).is_ok()
    });
    own.next().expect("a free loopback network")
}
