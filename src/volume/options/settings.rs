//! The options that have an effect, parsed into typed values.

use std::path::PathBuf;
use std::time::Duration;

use super::value::{MinFree, seconds};
use super::{is_on, row, value};
use crate::volume::definition::Volume;

/// How many bricks of a replica set a client must reach before it may write.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Quorum {
    /// Any one brick.
    None,
    /// More than half of the bricks, or exactly half including the first.
    Auto,
    /// At least this many bricks.
    Fixed(usize),
}

/// How self-heal picks the source when a file is in split-brain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FavoriteChild {
    /// Self-heal does not pick a source; the user must.
    None,
    Size,
    Ctime,
    Mtime,
    /// The copy whose size and mtime are shared by more than half of the bricks.
    Majority,
}

/// A volume's effective settings. [`Settings::of`] shows the option behind each field.
///
/// Parsing takes microseconds, so do it when a definition arrives, not for each file operation.
#[derive(Debug, Clone, PartialEq)]
pub struct Settings {
    pub quorum: Quorum,
    pub favorite_child: FavoriteChild,
    pub self_heal_daemon: bool,
    pub heal_timeout: Duration,
    /// Whether mounts heal file data. The next two fields cover metadata and directory entries.
    pub data_self_heal: bool,
    pub metadata_self_heal: bool,
    pub entry_self_heal: bool,
    /// Whether self-heal runs while a brick is down, provided that the replica set has quorum.
    pub heal_majority: bool,
    pub eager_lock: bool,
    pub min_free_disk: MinFree,
    pub min_free_inodes: MinFree,
    pub weighted_rebalance: bool,
    /// Zero disables the timeout.
    pub ping_timeout: Duration,
    pub write_behind: bool,
    pub quick_read: bool,
    pub stat_prefetch: bool,
    pub read_only: bool,
    /// Comma-separated address patterns; see [`Settings::admits`].
    pub auth_allow: String,
    pub auth_reject: String,
    /// The owner of each brick's root directory, if set.
    pub owner_uid: Option<u32>,
    pub owner_gid: Option<u32>,
    pub node_uuid_pathinfo: bool,
    /// Zero disables the check.
    pub health_check_interval: Duration,
    /// Zero means no limit.
    pub max_hardlinks: u64,
    /// Whether `volume profile` is started.
    pub profile: bool,
    pub statedump_path: PathBuf,
    /// Whether `volume bitrot` is enabled.
    pub bitrot: bool,
    pub server_quorum: bool,
    /// Whether glusterd restarts a brick process that has died.
    pub restart_bricks: bool,
}

impl Settings {
    /// Parses a volume's options. An invalid value is replaced by the default.
    pub fn of(volume: &Volume) -> Self {
        let text = |key: &'static str| value(volume, key);
        let on = |key: &'static str| is_on(volume, key);
        let default = |key: &'static str| row(key).map_or("", |row| row.default);
        let time = |key: &'static str| {
            let parsed = seconds(text(key).trim()).or_else(|| seconds(default(key)));
            Duration::from_secs(parsed.unwrap_or(0))
        };
        let min_free = |key: &'static str| {
            let parsed = MinFree::parse(text(key)).or_else(|| MinFree::parse(default(key)));
            parsed.unwrap_or(MinFree::Count(0))
        };
        let quorum = match text("cluster.quorum-type") {
            _ if !volume.is_replicated() => Quorum::None,
            "auto" => Quorum::Auto,
            "fixed" => match text("cluster.quorum-count").parse::<usize>() {
                Ok(count) => Quorum::Fixed(count.clamp(1, volume.replica)),
                Err(_) => Quorum::None,
            },
            _ => Quorum::None,
        };
        Self {
            quorum,
            favorite_child: match text("cluster.favorite-child-policy") {
                "size" => FavoriteChild::Size,
                "ctime" => FavoriteChild::Ctime,
                "mtime" => FavoriteChild::Mtime,
                "majority" => FavoriteChild::Majority,
                _ => FavoriteChild::None,
            },
            self_heal_daemon: on("cluster.self-heal-daemon"),
            heal_timeout: time("cluster.heal-timeout"),
            data_self_heal: on("cluster.data-self-heal")
                || text("cluster.data-self-heal") == "open",
            metadata_self_heal: on("cluster.metadata-self-heal"),
            entry_self_heal: on("cluster.entry-self-heal"),
            heal_majority: on("terrarium.heal-majority"),
            eager_lock: on("cluster.eager-lock"),
            min_free_disk: min_free("cluster.min-free-disk"),
            min_free_inodes: min_free("cluster.min-free-inodes"),
            weighted_rebalance: on("cluster.weighted-rebalance"),
            ping_timeout: time("network.ping-timeout"),
            write_behind: on("performance.write-behind"),
            quick_read: on("performance.quick-read"),
            stat_prefetch: on("performance.stat-prefetch"),
            read_only: on("features.read-only"),
            auth_allow: text("auth.allow").into(),
            auth_reject: volume.option("auth.reject").unwrap_or_default().into(),
            owner_uid: text("storage.owner-uid").parse().ok(),
            owner_gid: text("storage.owner-gid").parse().ok(),
            node_uuid_pathinfo: on("storage.node-uuid-pathinfo"),
            health_check_interval: time("storage.health-check-interval"),
            max_hardlinks: text("storage.max-hardlinks").parse().unwrap_or(100),
            profile: on("diagnostics.count-fop-hits"),
            statedump_path: text("server.statedump-path").into(),
            bitrot: on("features.bitrot"),
            server_quorum: text("cluster.server-quorum-type") == "server",
            restart_bricks: on("terrarium.restart-bricks"),
        }
    }

    /// Returns true if a client known by these names and addresses may connect to a brick.
    ///
    /// `auth.reject` takes precedence over `auth.allow`. A pattern may contain `*` and `?`, be an
    /// IPv4 network such as `10.0.3.0/24`, or start with `!` to match everything else.
    pub fn admits(&self, names: &[&str]) -> bool {
        let listed = |list: &str| {
            list.split(',').map(str::trim).filter(|pattern| !pattern.is_empty()).any(|pattern| {
                let positive = pattern.trim_start_matches('!');
                names.iter().any(|name| matches_host(positive, name)) != pattern.starts_with('!')
            })
        };
        !listed(&self.auth_reject) && listed(&self.auth_allow)
    }
}

fn matches_host(pattern: &str, name: &str) -> bool {
    let in_network = || {
        let (network, bits) = pattern.split_once('/')?;
        let bits = bits.parse::<u32>().ok().filter(|bits| *bits <= 32)?;
        let number = |text: &str| text.parse::<core::net::Ipv4Addr>().ok().map(u32::from);
        Some(u64::from(number(network)? ^ number(name)?) >> (32 - bits) == 0)
    };
    in_network().unwrap_or_else(|| matches_wildcard(pattern.as_bytes(), name.as_bytes()))
}

fn matches_wildcard(pattern: &[u8], name: &[u8]) -> bool {
    // `matched[n]` is true if the pattern so far matches the first n bytes of the name.
    let mut matched = vec![false; name.len() + 1];
    matched[0] = true;
    for symbol in pattern {
        if *symbol == b'*' {
            (1..matched.len()).for_each(|n| matched[n] |= matched[n - 1]);
            continue;
        }
        for (n, byte) in name.iter().enumerate().rev() {
            matched[n + 1] = matched[n] && (*symbol == b'?' || symbol.eq_ignore_ascii_case(byte));
        }
        matched[0] = false;
    }
    matched[name.len()]
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::volume::definition::tests::volume;

    fn settings(replica: usize, options: &[(&str, &str)]) -> Settings {
        let mut volume = volume(replica, replica);
        options.iter().for_each(|(key, value)| volume.set_option(key, value));
        Settings::of(&volume)
    }

    #[test]
    fn client_quorum_depends_on_the_replica_count_and_the_options() {
        assert_eq!(settings(2, &[]).quorum, Quorum::None);
        assert_eq!(settings(3, &[]).quorum, Quorum::Auto);
        let fixed = [("cluster.quorum-type", "fixed"), ("cluster.quorum-count", "3")];
        assert_eq!(settings(3, &fixed).quorum, Quorum::Fixed(3));
        assert_eq!(settings(2, &fixed).quorum, Quorum::Fixed(2), "after the volume has shrunk");
    }

    #[test]
    fn auth_options_match_names_wildcards_and_networks() {
        let admits = |options: &[(&str, &str)]| settings(1, options).admits(&["web", "10.0.3.7"]);
        assert!(admits(&[]));
        for pattern in ["10.0.*", "a, web", "10.0.3.0/24", "!db", "w?b"] {
            assert!(admits(&[("auth.allow", pattern)]), "{pattern}");
            assert!(!admits(&[("auth.reject", pattern)]), "{pattern}");
        }
        for pattern in ["10.0.4.*", "we", "10.0.4.0/24", "!web"] {
            assert!(!admits(&[("auth.allow", pattern)]), "{pattern}");
        }
    }
}
