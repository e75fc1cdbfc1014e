//! # glusterd, the management daemon
//!
//! One glusterd runs on each server. It stores the **pool** (the servers that trust each other) and
//! the **volumes**. There is no master: whichever glusterd receives a command leads a
//! **transaction** across the pool. glusterd also starts its server's bricks, self-heal daemon and
//! rebalance processes, and gives clients the volume definitions and brick ports. File data never
//! passes through it, so mounts keep working when it is killed.
//!
//! Suggested reading order:
//!
//! 1. The pure parts: [`change`], [`task`], [`state`], [`refusals`] and [`protocol`].
//! 2. Input and output: [`hosts`], [`server_paths`], [`store`], [`disk`], [`process`], [`daemons`]
//!    and [`connection`].
//! 3. The server: [`server`], [`peer`], [`transaction`], [`commit`] and [`query`].
//!
//! RDMA, TLS, brick multiplexing, snapshots, quota and geo-replication are not supported. If two
//! servers start a transaction on the same volume at once, both may fail and must be retried.

pub mod change;
pub mod commit;
pub mod connection;
pub mod daemons;
pub mod disk;
mod getspec;
pub(crate) mod groups;
mod hooks;
pub mod hosts;
pub(crate) mod log;
pub mod peer;
pub mod process;
pub mod protocol;
pub mod query;
pub mod refusals;
mod scrubs;
pub mod server;
pub mod server_paths;
pub mod state;
pub mod store;
mod supervise;
pub mod task;
mod task_runner;
pub mod transaction;
pub(crate) mod volfile;

pub use server::Manager;
pub use server_paths::{ServerPaths, ensure_manager};

use crate::volume::handshake::MANAGER_PORT;

/// Runs a server's glusterd until the process exits.
pub fn run(place: ServerPaths) -> std::io::Result<()> {
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    runtime.block_on(async {
        // Bind first, so that only one of two processes that start at once touches the store and
        // the pid file.
        let address = std::net::SocketAddr::new(place.ip, MANAGER_PORT);
        let taken = |e: std::io::Error| {
            std::io::Error::new(e.kind(), format!("cannot listen on {address}: {e}"))
        };
        let network = tokio::net::TcpListener::bind(address).await.map_err(taken)?;
        std::fs::create_dir_all(&place.run)?;
        std::fs::write(place.pid_file(), format!("{}\n", std::process::id()))?;
        Manager::serve(place, network).await
    })
}
