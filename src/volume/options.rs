//! Volume options: their names, defaults and valid values.
//!
//! Every option of GlusterFS 10.3 is in one of three groups:
//!
//! - The options in [`OPTIONS`] have an effect. [`Settings`] has their typed values.
//! - Most others are stored and shown, and `volume set` notes that they have no effect.
//! - Options of missing features, such as sharding, cannot be enabled.
//!
//! A key can be abbreviated to the part after the first dot (`ping-timeout`).

mod rules;
mod settings;
mod table;
mod value;

pub(crate) use rules::{GLOBAL, validate_for};
pub use settings::{FavoriteChild, Quorum, Settings};
pub(crate) use table::{Row, TABLE};
pub use value::MinFree;
pub(crate) use value::boolean;

use super::definition::Volume;
use crate::i18n::Message;

/// An option that has an effect.
#[derive(Debug)]
pub struct Known {
    /// The full key: `network.ping-timeout`.
    pub key: &'static str,
    /// The value that applies while the option is not set.
    pub default: &'static str,
}

/// The options that have an effect.
pub const OPTIONS: &[Known] = &[
    Known { key: "auth.allow", default: "*" },
    Known { key: "auth.reject", default: "(null)" },
    Known { key: "cluster.data-self-heal", default: "off" },
    Known { key: "cluster.eager-lock", default: "on" },
    Known { key: "cluster.entry-self-heal", default: "off" },
    Known { key: "cluster.favorite-child-policy", default: "none" },
    Known { key: "cluster.heal-timeout", default: "600" },
    Known { key: "cluster.metadata-self-heal", default: "off" },
    Known { key: "cluster.min-free-disk", default: "10%" },
    Known { key: "cluster.min-free-inodes", default: "5%" },
    Known { key: "cluster.quorum-count", default: "(null)" },
    Known { key: "cluster.quorum-type", default: "auto" },
    Known { key: "cluster.self-heal-daemon", default: "on" },
    Known { key: "cluster.server-quorum-ratio", default: "51" },
    Known { key: "cluster.server-quorum-type", default: "off" },
    Known { key: "cluster.weighted-rebalance", default: "on" },
    Known { key: "diagnostics.count-fop-hits", default: "off" },
    Known { key: "features.read-only", default: "off" },
    Known { key: "network.ping-timeout", default: "42" },
    Known { key: "performance.quick-read", default: "on" },
    Known { key: "performance.stat-prefetch", default: "on" },
    Known { key: "performance.write-behind", default: "on" },
    Known { key: "server.statedump-path", default: "/var/run/gluster" },
    Known { key: "storage.health-check-interval", default: "30" },
    Known { key: "storage.max-hardlinks", default: "100" },
    Known { key: "storage.node-uuid-pathinfo", default: "off" },
    Known { key: "storage.owner-gid", default: "-1" },
    Known { key: "storage.owner-uid", default: "-1" },
    Known { key: "terrarium.heal-majority", default: "off" },
    Known { key: "terrarium.restart-bricks", default: "off" },
];

/// The reason why an option cannot be set. The text is printed after `volume set: failed: `.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum OptionError {
    #[error("option : {key} does not exist\nDid you mean {nearest}?")]
    Unknown { key: String, nearest: &'static str },
    /// The value is invalid. The text is that of GlusterFS.
    #[error("{0}")]
    Value(String),
    #[error("{}", Message::new("gluster-option-unsupported").with("key", *.0))]
    Unsupported(&'static str),
}

/// Looks up a full or abbreviated key. An ambiguous abbreviation selects the first match.
pub(crate) fn row(key: &str) -> Option<&'static Row> {
    let exact = TABLE.iter().find(|row| row.key == key);
    exact.or_else(|| TABLE.iter().find(|row| !key.contains('.') && row.short() == key))
}

/// Returns true if the option with this full key changes how a volume behaves.
pub(crate) fn has_effect(key: &str) -> bool {
    OPTIONS.iter().any(|known| known.key == key)
}

/// Returns the options that are set for one type of translator, under their names in the volfile.
pub(crate) fn for_translator(volume: &Volume, translator: &str) -> Vec<(String, String)> {
    let local = |(key, value): &(String, String)| {
        let row = row(key).filter(|row| row.translator == translator && row.is_in_volfile())?;
        Some((row.local_name().to_owned(), value.clone()))
    };
    volume.options.iter().filter_map(local).collect()
}

/// Checks that an option exists and accepts `value`. The error is printed after `volume set:
/// failed: `.
pub fn check(key: &str, value: &str) -> Result<(), String> {
    validate(key, value).map(drop).map_err(|error| error.to_string())
}

/// Checks a key and its value, and returns the full key. Any `user.*` key is accepted.
fn validate<'a>(key: &'a str, value: &str) -> Result<&'a str, OptionError> {
    if key.starts_with("user.") {
        return Ok(key);
    }
    let unknown = || OptionError::Unknown { key: key.into(), nearest: nearest(key) };
    let row = row(key).ok_or_else(unknown)?;
    let stays_off = boolean(value) == Some(false) && boolean(row.default) == Some(false);
    if !row.is_supported && value != row.default && !stays_off {
        return Err(OptionError::Unsupported(row.key));
    }
    row.value_type.accepts(row.key, row.local_name(), value).map_err(OptionError::Value)?;
    Ok(row.key)
}

/// Returns an option's value, or its default if it is not set. An unknown key gives "".
pub fn value<'a>(volume: &'a Volume, key: &str) -> &'a str {
    let default = || match key {
        "cluster.quorum-type" if volume.replica < 3 => "none",
        _ => row(key).map_or("", |row| row.default),
    };
    volume.option(key).unwrap_or_else(default)
}

/// Returns true if a boolean option is enabled.
pub fn is_on(volume: &Volume, key: &str) -> bool {
    boolean(value(volume, key)).unwrap_or(false)
}

/// Returns the key that is most similar to a mistyped key. It first finds the closest section (the
/// part before the dot), and then the closest key in that section.
pub(crate) fn nearest(key: &str) -> &'static str {
    let (section, option) = key.split_once('.').unwrap_or((key, key));
    let sections = TABLE.iter().map(|row| (edit_distance(section, row.section()), row.section()));
    let section = sections.min().map_or("", |(_, section)| section);
    let rows = TABLE.iter().filter(|row| row.section() == section);
    rows.min_by_key(|row| (edit_distance(option, row.short()), row.key)).map_or("", |row| row.key)
}

/// Returns the Levenshtein distance in bytes.
fn edit_distance(a: &str, b: &str) -> usize {
    let mut row: Vec<usize> = (0..=b.len()).collect();
    for (i, x) in a.bytes().enumerate() {
        let mut diagonal = i;
        row[0] = i + 1;
        for (j, y) in b.bytes().enumerate() {
            let replaced = diagonal + usize::from(x != y);
            diagonal = row[j + 1];
            row[j + 1] = replaced.min(row[j] + 1).min(diagonal + 1);
        }
    }
    row[b.len()]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_values_get_the_error_text_of_glusterfs() {
        let cases = [
            ("ping-timeout", "99999", "'99999' in 'option ping-timeout 99999' is out of range"),
            ("ping-timeout", "abc", "invalid time format \"abc\" in \"option ping-timeout\""),
            ("quorum-type", "bogus", "(possible options are none, auto, fixed.)"),
            ("write-behind", "maybe", "Error, Validation Failed"),
            ("lookup-optimize", "5", "option lookup-optimize 5: '5' is not a valid boolean value"),
            (
                "self-heal-readdir-size",
                "12MB",
                "'12582912' in 'option self-heal-readdir-size 12MB'",
            ),
            ("heal-wait-queue-length", "-1", "is smaller than minimum value '0'"),
            ("min-free-inodes", "101", "'101.000000' in 'option min-free-inodes 101' is out of"),
            ("nosuch.option", "1", "nosuch.option does not exist\nDid you mean auth.allow?"),
        ];
        for (key, value, expected) in cases {
            let error = check(key, value).unwrap_err();
            assert!(error.contains(expected), "{error}");
        }
    }

    #[test]
    fn an_unsupported_feature_can_only_be_switched_off() {
        let refused = Err(OptionError::Unsupported("features.shard"));
        assert_eq!(validate("features.shard", "on"), refused);
        assert_eq!(validate("features.shard", "off"), Ok("features.shard"));
    }

    #[test]
    fn short_keys_are_completed_and_user_keys_are_free() {
        assert_eq!(validate("ping-timeout", "10"), Ok("network.ping-timeout"));
        assert_eq!(validate("eager-lock", "off"), Ok("cluster.eager-lock"));
        assert_eq!(validate("user.smb", "anything"), Ok("user.smb"));
    }

    #[test]
    fn every_option_listed_as_effective_is_in_the_table_and_is_read() {
        let readers = [include_str!("options/settings.rs"), include_str!("glusterd/state.rs")];
        for known in OPTIONS {
            let row = row(known.key).expect(known.key);
            assert_eq!((row.default, row.is_supported), (known.default, true), "{}", known.key);
            let quoted = format!("\"{}\"", known.key);
            assert!(readers.iter().any(|source| source.contains(&quoted)), "{quoted} is not read");
        }
    }
}
