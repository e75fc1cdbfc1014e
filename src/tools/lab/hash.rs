//! `lab hash NAME [DIR]`: prints the elastic hash of a file name. Given a directory on a mounted
//! volume, it also shows the hash range of each subvolume and marks the subvolume that would store
//! the file.

use std::ffi::OsString;

use crate::tools::output::told;
use crate::tools::system::getfattr;
use crate::volume::hash;

/// The width of the bar that represents all 2³² hashes.
const WIDE: u64 = 32;

/// Returns the output for a name and, optionally, the directory that would contain it.
pub fn of(name: &str, dir: Option<&str>) -> Result<String, String> {
    if name.is_empty() || name.contains('/') {
        return Err(told("error-file-name", &[("name", name)]));
    }
    let hash = hash::of_name(name.as_bytes());
    let munged = String::from_utf8_lossy(hash::munged(name.as_bytes())).into_owned();
    let note = if munged == name { String::new() } else { format!("   (hashed as `{munged}`)") };
    let mut text = format!("{name}  0x{hash:08x}{note}\n");
    let Some(dir) = dir else { return Ok(text) };
    // The kernel hides the attribute's other name, `trusted.glusterfs.pathinfo`, from ordinary
    // users.
    let read = || getfattr::value(&OsString::from(dir), b"glusterfs.pathinfo").ok();
    // In a lab on real machines, the directory is on another computer, which sends the attribute.
    let sent = std::env::var_os("TERRARIUM_PATHINFO").map(OsString::into_encoded_bytes);
    let is_remote = sent.is_some();
    let pathinfo = sent.or_else(read).filter(|pathinfo| !pathinfo.is_empty());
    let pathinfo = pathinfo.ok_or_else(|| told("error-not-on-volume", &[("dir", dir)]))?;
    let ranges = ranges(&String::from_utf8_lossy(&pathinfo));
    let Some(ranges) = ranges else {
        if !is_remote && !std::path::Path::new(dir).is_dir() {
            return Err(told("error-not-a-directory", &[("dir", dir)]));
        }
        return Ok(text + &told("hash-all", &[]) + "\n");
    };
    let width = ranges.iter().map(|r| r.subvolume.len()).max().unwrap_or(0);
    for range in &ranges {
        text += &range.drawn(hash, width);
    }
    Ok(text)
}

/// One subvolume's hash range in a directory. 0–0 is the empty range.
#[derive(Debug, PartialEq, Eq)]
struct Range {
    subvolume: String,
    start: u32,
    stop: u32,
}

impl Range {
    /// Formats the range as numbers and as a bar, in which `*` marks the name's hash.
    fn drawn(&self, hash: u32, width: usize) -> String {
        let place = |hash: u32| (u64::from(hash) * WIDE) >> 32;
        let empty = self.start == 0 && self.stop == 0;
        let mine = !empty && (self.start..=self.stop).contains(&hash);
        let cell = |column: u64| match column {
            c if mine && c == place(hash) => '*',
            c if !empty && (place(self.start)..=place(self.stop)).contains(&c) => '=',
            _ => '.',
        };
        let bar: String = (0..WIDE).map(cell).collect();
        let here = if mine { "  <- here" } else { "" };
        let (name, start, stop) = (&self.subvolume, self.start, self.stop);
        format!("{name:<width$}  {start:08x}-{stop:08x}  |{bar}|{here}\n")
    }
}

/// Parses the ranges, in hash order, from a directory's `glusterfs.pathinfo`: `… (gv0-dht-layout
/// (gv0-client-0 0 1431655763) …)`. Returns `None` if there is no layout.
fn ranges(pathinfo: &str) -> Option<Vec<Range>> {
    let (_, layout) = pathinfo.split_once("-dht-layout ")?;
    let one = |part: &str| {
        let words: Vec<&str> = part.split_whitespace().collect();
        let [subvolume, start, stop] = words[..] else { return None };
        Some(Range {
            subvolume: subvolume.into(),
            start: start.parse().ok()?,
            stop: stop.parse().ok()?,
        })
    };
    let parts = layout.split(['(', ')']).map(str::trim).filter(|part| !part.is_empty());
    let mut ranges: Vec<Range> = parts.map(one).collect::<Option<_>>()?;
    ranges.sort_by_key(|r| (r.start, r.stop));
    Some(ranges)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_range_that_holds_the_hash_is_marked() {
        let pathinfo = "((<DISTRIBUTE:gv0-dht> <POSIX(/b):server1:/b/>) (gv0-dht-layout (gv0-client-0 2147483647 4294967295) (gv0-client-1 0 2147483646)))";
        let ranges = ranges(pathinfo).unwrap();
        assert_eq!(
            ranges[0],
            Range { subvolume: "gv0-client-1".into(), start: 0, stop: 0x7fff_fffe }
        );
        assert_eq!(
            ranges[1].drawn(u32::MAX, 12),
            "gv0-client-0  7fffffff-ffffffff  |...............================*|  <- here\n"
        );
        assert_eq!(
            ranges[0].drawn(u32::MAX, 12),
            "gv0-client-1  00000000-7ffffffe  |================................|\n"
        );
        assert_eq!(super::ranges("(<DISTRIBUTE:gv0-dht> <POSIX(/b):server1:/b/f>)"), None);
    }

    #[test]
    fn paths_are_refused_and_temporary_names_are_explained() {
        assert!(of("a/b", None).is_err());
        assert_eq!(of("hello", None).unwrap(), "hello  0xa7923147\n");
        assert_eq!(
            of(".hello.Xy12Ab", None).unwrap(),
            ".hello.Xy12Ab  0xa7923147   (hashed as `hello`)\n"
        );
    }
}
