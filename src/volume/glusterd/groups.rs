//! Option groups for `volume set V group NAME`. Each is a `key=value` file in the store's `groups`
//! folder, and users can add their own.

use std::fs;
use std::io;
use std::path::Path;

use crate::files::text;

/// The size limit of a group file.
const LIMIT: u64 = 64 << 10;

/// The standard groups whose options Terrarium accepts.
const GROUPS: [(&str, &str); 3] = [
    (
        "metadata-cache",
        "features.cache-invalidation=on features.cache-invalidation-timeout=600 \
         performance.stat-prefetch=on performance.cache-invalidation=on \
         performance.md-cache-timeout=600 network.inode-lru-limit=200000",
    ),
    (
        "nl-cache",
        "features.cache-invalidation=on features.cache-invalidation-timeout=600 \
         performance.nl-cache=on performance.nl-cache-timeout=600 network.inode-lru-limit=200000",
    ),
    (
        "db-workload",
        "performance.open-behind=on performance.write-behind=off performance.stat-prefetch=off \
         performance.quick-read=off performance.strict-o-direct=on performance.read-ahead=off \
         performance.io-cache=off performance.readdir-ahead=off performance.client-io-threads=on \
         server.event-threads=4 client.event-threads=4 performance.read-after-open=yes",
    ),
];

/// Writes the standard groups. An existing file is left alone, because the user may have edited it.
pub(super) fn install(store: &Path) -> io::Result<()> {
    fs::create_dir_all(store.join("groups"))?;
    for (name, options) in GROUPS {
        let path = store.join("groups").join(name);
        if !path.exists() {
            fs::write(path, options.replace(' ', "\n") + "\n")?;
        }
    }
    Ok(())
}

/// Returns the options of a group.
pub(crate) fn read(store: &Path, name: &str) -> Result<Vec<(String, String)>, String> {
    let path = store.join("groups").join(name);
    if name.contains('/') || !path.is_file() {
        let path = path.display();
        return Err(format!("Unable to open file '{path}'. Error: No such file or directory"));
    }
    let text = text::read(&path, LIMIT).map_err(|error| error.to_string())?.text;
    let lines = text.lines().map(str::trim).filter(|l| !l.is_empty() && !l.starts_with('#'));
    let pair = |line: &str| match line.split_once('=') {
        Some((key, value)) => Ok((key.trim().into(), value.trim().into())),
        None => Err(format!("Invalid file format for group {name}: {line}")),
    };
    lines.map(pair).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_option_of_a_standard_group_is_valid() {
        let dir = tempfile::tempdir().unwrap();
        install(dir.path()).unwrap();
        for (key, value) in GROUPS.iter().flat_map(|(name, _)| read(dir.path(), name).unwrap()) {
            assert_eq!(crate::volume::options::check(&key, &value), Ok(()));
        }
    }
}
