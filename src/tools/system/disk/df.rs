//! `df`: runs the host's program, corrects the row for the spare disk, and omits the rows for the
//! other servers' overlayfs layers.

use std::ffi::OsString;
use std::path::Path;
use std::process::{ExitCode, Stdio};

use super::size;
use crate::sandbox::layers::OTHER_SERVERS;
use crate::sandbox::spare_disk::{self, DEVICE, Mounted};
use crate::tools::output::say;
use crate::tools::system::wrapper::{exit_code, fail, real, words};

pub(in crate::tools::system) fn main(args: &[OsString]) -> ExitCode {
    let disk = spare_disk::mounted();
    let mut df = match real("df") {
        Ok(df) => df,
        Err(missing) => return fail(missing, 127),
    };
    for arg in args {
        match &disk {
            Some(disk) if arg.to_str().is_some_and(spare_disk::is_device) => {
                df.arg(&disk.mount_point)
            }
            _ => df.arg(arg),
        };
    }
    if disk.is_some() {
        // The columns are recognised by their English titles.
        df.env("LC_ALL", "C.UTF-8").env_remove("LANGUAGE");
    }
    let output = match df.stderr(Stdio::inherit()).output() {
        Ok(output) => output,
        Err(error) => return fail(error, 126),
    };
    let text = String::from_utf8_lossy(&output.stdout);
    let lines: Vec<&str> = text.lines().filter(|line| !line.contains(OTHER_SERVERS)).collect();
    let corrected = disk.and_then(|disk| with_disk(&lines, &disk, &words(args)));
    say(&corrected.unwrap_or_else(|| lines.iter().map(|line| format!("{line}\n")).collect()));
    ExitCode::from(exit_code(output.status))
}

/// Returns the table with the spare disk's own figures, or `None` if it needs no change.
fn with_disk(lines: &[&str], disk: &Mounted, args: &[String]) -> Option<String> {
    let header = lines.first()?.replace("Mounted on", "Mounted");
    let titles: Vec<&str> = header.split_whitespace().collect();
    if titles.contains(&"Inodes") {
        return None;
    }
    let mut rows: Vec<Vec<String>> = lines.iter().map(|line| split(line, titles.len())).collect();
    let operands: Vec<&String> = args.iter().filter(|arg| !arg.starts_with('-')).collect();
    let is_on_disk = |path: &&String| {
        let resolved = Path::new(path).canonicalize();
        spare_disk::is_device(path) || resolved.is_ok_and(|it| it.starts_with(&disk.mount_point))
    };
    let point = disk.mount_point.to_string_lossy();
    let has_points = titles.last() == Some(&"Mounted");
    let mut matching: Vec<usize> = (1..rows.len())
        .filter(|row| match has_points {
            true => rows[*row].last().is_some_and(|last| *last == point),
            // If the table has no "Mounted on" column, match by position: there is one row per
            // operand.
            false => operands.get(row - 1).is_some_and(is_on_disk),
        })
        .collect();
    if matching.is_empty() {
        if !operands.is_empty() || !has_points {
            return None;
        }
        // Add a row for the disk, because df omits a bind mount whose device it has already listed.
        matching.push(rows.len());
        rows.push(vec!["-".into(); titles.len()]);
    }
    let is_si = |arg: &String| arg == "--si" || arg.starts_with('-') && arg.contains('H');
    let base = if args.iter().any(is_si) { 1000 } else { 1024 };
    let block = titles.iter().find_map(|title| size::parse(title.strip_suffix("-blocks")?, 1));
    let amount = |bytes: u64| match block {
        Some(block) => bytes.div_ceil(block.max(1)).to_string(),
        None => size::human(bytes, base),
    };
    let used = disk.used();
    for row in matching {
        for (title, cell) in titles.iter().zip(&mut rows[row]) {
            *cell = match *title {
                "Filesystem" => DEVICE.into(),
                "Type" => disk.kind.clone(),
                "Used" => amount(used),
                "Avail" | "Available" => amount(disk.size.saturating_sub(used)),
                "Use%" | "Capacity" => format!("{}%", (used * 100).div_ceil(disk.size.max(1))),
                "Mounted" => point.to_string(),
                title if title == "Size" || title.ends_with("-blocks") => amount(disk.size),
                _ => continue,
            };
        }
    }
    Some(align(&titles, &rows))
}

/// Splits a line into `count` cells. The last cell may contain spaces.
fn split(mut line: &str, count: usize) -> Vec<String> {
    let mut cells = Vec::new();
    for _ in 1..count {
        let (cell, rest) = line.trim_start().split_once(' ').unwrap_or((line.trim_start(), ""));
        cells.push(cell.to_owned());
        line = rest;
    }
    cells.push(line.trim_start().into());
    cells
}

/// Formats the rows with text aligned to the left and numbers to the right.
fn align(titles: &[&str], rows: &[Vec<String>]) -> String {
    let width = |column: usize| rows.iter().map(|row| row[column].chars().count()).max();
    let widths: Vec<usize> = (0..titles.len()).map(|column| width(column).unwrap_or(0)).collect();
    let line = |row: &Vec<String>| {
        let cells =
            row.iter().zip(titles).zip(&widths).map(|((cell, title), width)| match *title {
                "Filesystem" | "Type" | "File" | "Mounted" => format!("{cell:<width$} "),
                _ => format!("{cell:>width$} "),
            });
        format!("{}\n", cells.collect::<String>().trim_end())
    };
    rows.iter().map(line).collect()
}
