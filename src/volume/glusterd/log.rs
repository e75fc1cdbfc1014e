//! `glusterd.log` and `cmd_history.log`, with timestamps in the format of GlusterFS.

use std::fs::OpenOptions;
use std::io::Write;
use std::path::Path;

use crate::world::date;

/// Opens `glusterd.log` for appending.
pub(crate) fn open(log_folder: &Path) -> std::io::Result<std::fs::File> {
    std::fs::create_dir_all(log_folder)?;
    OpenOptions::new().create(true).append(true).open(log_folder.join("glusterd.log"))
}

/// Appends a command and its outcome to `cmd_history.log`. A failure to write is ignored.
pub(crate) fn record_command(log_folder: &Path, command: &str, failure: Option<&str>) {
    let outcome = failure.map_or_else(|| "SUCCESS".to_owned(), |why| format!("FAILED : {why}"));
    let entry = format!("[{}]  : {command} : {outcome}", timestamp());
    let file =
        OpenOptions::new().create(true).append(true).open(log_folder.join("cmd_history.log"));
    let _ = file.and_then(|mut file| file.write_all((one_line(&entry) + "\n").as_bytes()));
}

/// Replaces control characters, so that a name cannot forge a log line.
pub(super) fn one_line(text: &str) -> String {
    text.replace(char::is_control, " ")
}

/// Returns the current time: `2026-11-23 09:46:55.612996 +0000`.
pub(super) fn timestamp() -> String {
    let now = date::now();
    format_time(now / 1_000_000, (now % 1_000_000) as u32)
}

/// Formats a time given as seconds since the epoch and microseconds.
pub(crate) fn format_time(seconds: u64, micros: u32) -> String {
    let (year, month, day) = date::civil(seconds / 86400);
    let (hour, minute, second) = (seconds / 3600 % 24, seconds / 60 % 60, seconds % 60);
    format!("{year}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{micros:06} +0000")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_have_the_format_of_glusterfs() {
        assert_eq!(format_time(1_795_427_215, 612_996), "2026-11-23 09:46:55.612996 +0000");
    }

    #[test]
    fn each_command_is_one_line_of_the_history() {
        let dir = tempfile::tempdir().unwrap();
        record_command(dir.path(), "volume heal fv full", None);
        record_command(dir.path(), "volume start fv", Some("one\ntwo"));
        let text = std::fs::read_to_string(dir.path().join("cmd_history.log")).unwrap();
        let lines: Vec<&str> = text.lines().map(|l| l.split_once("]  : ").unwrap().1).collect();
        assert_eq!(lines, ["volume heal fv full : SUCCESS", "volume start fv : FAILED : one two"]);
    }
}
