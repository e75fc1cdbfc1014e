//! # The manager: GlusterFS's glusterd
//!
//! One manager runs on each server. It knows the **pool** (which servers belong together) and the **volumes** (which
//! bricks on which of them), and keeps both on disk. Whoever is asked to change something leads a **transaction** over
//! all managers; no one of them is the master, and any may be asked. It starts a server process for each brick of its
//! own server, the self-heal daemon, and the movers of files; it tells clients what a volume consists of and where its
//! bricks listen. Files never pass through it: kill it, and every mount goes on.
//!
//! Read in this order:
//!
//! * pure: [`change`] (what may change, and what the definition is then), [`task`], [`state`], [`refusals`] (what is allowed),
//!   [`protocol`] (what is said);
//! * [`hosts`], [`server_paths`], [`store`], [`disk`], [`process`], [`daemons`], [`connection`]: hands and ears;
//! * [`server`] (the manager as a whole), [`peer`], [`transaction`], [`commit`], [`query`].
//!
//! Left out: RDMA, TLS, brick multiplexing, snapshots, quota, geo-replication. Two managers that start opposite
//! transactions on a volume at once may refuse each other; both then say so, and one asks again.

pub mod change;
pub mod commit;
pub mod connection;
pub mod daemons;
pub mod disk;
mod getspec;
pub mod hosts;
pub mod peer;
pub mod process;
pub mod protocol;
pub mod query;
pub mod refusals;
pub mod server;
pub mod server_paths;
pub mod state;
pub mod store;
pub mod task;
pub mod transaction;

pub use server::Manager;
pub use server_paths::{ServerPaths, ensure_manager};

use crate::volume::handshake::MANAGER_PORT;

/// Runs the manager of a server until the process ends.
pub fn run(place: ServerPaths) -> std::io::Result<()> {
    let runtime =
        tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    runtime.block_on(async {
        // The address first: of two managers that start at once, only one may touch the store.
        let address = std::net::SocketAddr::new(place.ip, MANAGER_PORT);
        let taken = |e: std::io::Error| {
            std::io::Error::new(e.kind(), format!("cannot listen on {address}: {e}"))
        };
        let network = tokio::net::TcpListener::bind(address).await.map_err(taken)?;
        Manager::serve(place, network).await
    })
}
