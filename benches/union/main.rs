//! `cargo bench --bench union` compares the union with other file systems (its *peers*) on the same
//! directory trees in one run.
//!
//! Each peer mounts an empty writable branch over a shared read-only branch. The plain directory
//! (`native`) is a copy of the read-only branch. Each *group* of rows gets a new mount. In a row
//! marked `first`, the mount's caches are therefore cold, but the underlying files are in the page
//! cache. Every round measures each group on all peers in random order, and the table shows the
//! median. Ratios are relative to kernel overlayfs if it is available, and otherwise to the plain
//! directory.
//!
//! The benchmark uses its own mount namespace and, for an ordinary user, a user namespace. A peer
//! that is not installed or cannot run is skipped with a message.

#[path = "../common/mod.rs"]
mod common;
mod namespace;
mod peer;
mod row;
mod table;
mod tree;

use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;
use rand::seq::SliceRandom;

use peer::Peer;
use row::{GROUPS, Group, On};
use table::Table;
use tree::Scale;

/// Measures the union mount beside the plain directory, kernel overlayfs, fuse-overlayfs and
/// mergerfs.
///
/// Example: cargo bench --bench union -- --rows stat,readdir --peers overlayfs,ours
#[derive(Parser)]
struct Args {
    /// Only check that the benchmark runs: one round on small trees.
    #[arg(long)]
    quick: bool,
    /// Number of rounds; the table shows the median [default: 3, or 1 with --quick]
    #[arg(long)]
    rounds: Option<usize>,
    /// Only these groups of rows: start, stat, readdir, readdirstat, grep, read, write, small,
    /// untar, copyup, unlink.
    #[arg(long, value_delimiter = ',')]
    rows: Vec<String>,
    /// Only these peers: native, overlayfs, fuse-overlayfs, mergerfs, ours.
    #[arg(long, value_delimiter = ',')]
    peers: Vec<String>,
    /// The udba option of our mount: notify, reval or none.
    #[arg(long, default_value = "notify")]
    udba: String,
    /// Directory for the trees; it must not be on an overlay.
    #[arg(long, default_value = "/var/tmp")]
    dir: PathBuf,
    /// The table as JSON.
    #[arg(long)]
    json: bool,
}

fn main() -> ExitCode {
    match run(&common::parse()) {
        Ok(()) => ExitCode::SUCCESS,
        Err(why) => {
            eprintln!("bench union: {why}");
            ExitCode::from(3)
        }
    }
}

fn run(args: &Args) -> Result<(), String> {
    let groups = chosen(&args.rows, GROUPS.iter().collect(), |g| g.key)?;
    let peers = chosen(&args.peers, Peer::ALL.to_vec(), |p| p.name())?;
    let root = namespace::enter()?;
    let scale = if args.quick { tree::QUICK } else { tree::FULL };
    let base = args.dir.join(format!("terrarium-bench-{}", std::process::id()));
    eprintln!("making the trees in {} …", base.display());
    let made = tree::make(&base, &scale).map_err(|e| format!("{}: {e}", base.display()));
    let table = made.map(|()| measure(args, &base, &scale, &groups, peers));
    let _ = fs::remove_dir_all(&base);
    let (table, ours_failed) = table?;
    match args.json {
        true => println!("{}", table.json(&args.udba, root)),
        false => table.print(&args.udba, root),
    }
    if ours_failed { Err("our own mount failed".into()) } else { Ok(()) }
}

/// Returns the named items, or all items if no names are given.
fn chosen<T>(
    named: &[String],
    all: Vec<T>,
    name: impl Fn(&T) -> &'static str,
) -> Result<Vec<T>, String> {
    if let Some(unknown) = named.iter().find(|n| !all.iter().any(|t| name(t) == **n)) {
        let known: Vec<&str> = all.iter().map(&name).collect();
        return Err(format!("unknown name `{unknown}`; choose from {}", known.join(", ")));
    }
    Ok(all.into_iter().filter(|t| named.is_empty() || named.iter().any(|n| n == name(t))).collect())
}

/// Runs all rounds. Returns the table, and whether our own mount failed.
fn measure(
    args: &Args,
    base: &Path,
    scale: &Scale,
    groups: &[&Group],
    mut peers: Vec<Peer>,
) -> (Table, bool) {
    let mut ours_failed = false;
    let mut table = Table::new(groups, &peers);
    for round in 1..=args.rounds.unwrap_or(if args.quick { 1 } else { 3 }).max(1) {
        for group in groups {
            peers.shuffle(&mut rand::rng());
            for peer in peers.clone() {
                if group.without.contains(&peer) {
                    continue;
                }
                eprint!("\r\x1b[Kround {round}: {} on {} ", group.key, peer.name());
                match once(peer, group, base, scale, &args.udba) {
                    Ok(seconds) => table.add(peer, group, &seconds),
                    Err(why) => {
                        eprintln!("\r\x1b[K{}: skipped: {}: {why}", peer.name(), group.key);
                        ours_failed |= peer == Peer::Ours;
                        peers.retain(|p| *p != peer);
                    }
                }
            }
        }
    }
    eprint!("\r\x1b[K");
    (table, ours_failed)
}

/// Measures a group on a fresh mount of a peer.
fn once(
    peer: Peer,
    group: &Group,
    base: &Path,
    scale: &Scale,
    udba: &str,
) -> Result<Vec<f64>, String> {
    let place = base.join("now");
    fs::create_dir_all(&place).map_err(|e| e.to_string())?;
    tree::warm(base, peer, group.warm).map_err(|e| e.to_string())?;
    let measured = peer.mount(base, &place, udba).and_then(|mounted| {
        let on = On { at: &mounted.at, base, scale, start: mounted.seconds };
        let measured = (group.run)(&on).map_err(|e| e.to_string());
        mounted.unmount();
        measured
    });
    tree::clear(&place, base, peer, scale).map_err(|e| e.to_string())?;
    measured
}
