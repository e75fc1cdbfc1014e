//! `terrarium doctor`: what this machine can do, found out by doing it, and the one line that mends what it cannot.

use std::ffi::OsString;
use std::process::{Command, ExitCode};
use std::time::Instant;

use clap::Parser;
use fluent_bundle::FluentValue;

use super::fail;
use crate::sandbox::{While, id_map::first_free, own_exe, probe, world_folder};
use crate::tools::output::texts;
use crate::tui::width::{columns, left};

/// Tell what this machine can do, and what would mend what it cannot.
#[derive(Parser)]
#[command(name = "terrarium doctor")]
struct Args {}

/// It is well.
const WELL: char = '+';
/// There are worlds without it.
const LESS: char = '!';
/// Without it there is no world.
const NONE: char = 'x';

/// One thing that was tried.
struct Finding {
    name: &'static str,
    /// [`WELL`], [`LESS`] or [`NONE`].
    mark: char,
    detail: String,
    /// The cause, and what mends it.
    remarks: Vec<String>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    super::parse::<Args>("terrarium doctor", args);
    let findings = examine();
    super::say(&plain(&findings));
    ExitCode::from(if findings.iter().any(|finding| finding.mark == NONE) { 3 } else { 0 })
}

fn plain(findings: &[Finding]) -> String {
    let mut text = String::new();
    let name = |finding: &Finding| texts().get(&format!("doctor-{}", finding.name));
    let widest = findings.iter().map(|finding| columns(&name(finding))).max().unwrap_or(0);
    for finding in findings {
        text += format!("{} {}  {}", finding.mark, left(&name(finding), widest), finding.detail)
            .trim_end();
        text += "\n";
        finding.remarks.iter().for_each(|line| text += &format!("    {line}\n"));
    }
    let has = |mark: char| findings.iter().any(|finding| finding.mark == mark);
    let verdict = if has(NONE) {
        "doctor-none"
    } else if has(LESS) {
        "doctor-but"
    } else {
        "doctor-all-well"
    };
    text += &format!("\n{}\n", texts().get(verdict));
    if has(NONE) && findings.iter().any(|finding| finding.name == "folder" && finding.mark == WELL)
    {
        text += &format!("{}\n", texts().get("doctor-loopback"));
    }
    text
}

/// What is needed for a world, in the order in which one thing needs the other: what fails first is the cause, so nothing is
/// tried after it. Then what does without.
fn examine() -> Vec<Finding> {
    let needed = [kernel, folder].into_iter().map(|look| look());
    let needed = needed.chain(probe::PROBES.iter().map(probed));
    let needed = needed.chain([ids, world].into_iter().map(|look| look()));
    let mut findings = Vec::new();
    for finding in needed {
        findings.push(finding);
        if findings.last().is_some_and(|last| last.mark == NONE) {
            break;
        }
    }
    findings.extend([terminal(), utf8(), colours()]);
    findings
}

/// Where worlds are kept must be ours to write to.
fn folder() -> Finding {
    let tried = world_folder::state_dir().and_then(|dir| {
        let probe = dir.join(format!(".probe-{}", std::process::id()));
        let made = std::fs::create_dir_all(&probe).and_then(|()| std::fs::remove_dir(&probe));
        made.when(|| dir.display().to_string()).map(|()| dir)
    });
    match tried {
        Ok(dir) => well("folder", dir.display().to_string()),
        Err(error) => ill("folder", NONE, String::new(), "folder", &error.to_string()),
    }
}

fn well(name: &'static str, detail: String) -> Finding {
    Finding { name, mark: WELL, detail, remarks: Vec::new() }
}

/// A finding with the cause and the mend of this name.
fn ill(name: &'static str, mark: char, detail: String, why: &str, reason: &str) -> Finding {
    let reason = [("reason", FluentValue::from(reason))];
    let cause = texts().with(&format!("doctor-cause-{why}"), &reason);
    Finding { name, mark, detail, remarks: vec![cause, texts().get(&format!("doctor-mend-{why}"))] }
}

fn kernel() -> Finding {
    let release = nix::sys::utsname::uname()
        .map(|u| u.release().to_string_lossy().into_owned())
        .unwrap_or_default();
    let mut numbers =
        release.split(|c: char| !c.is_ascii_digit()).filter_map(|n| n.parse::<u32>().ok());
    let version = (numbers.next().unwrap_or(0), numbers.next().unwrap_or(0));
    if version >= (5, 12) {
        well("kernel", release)
    } else {
        ill("kernel", NONE, release, "kernel", "")
    }
}

fn probed(name: &&'static str) -> Finding {
    match (probe::in_child(name).map_err(|e| e.reason), *name) {
        (Ok(_), name) => well(name, String::new()),
        (Err(reason), "userns") => {
            let is_full = ["EAGAIN", "os error 11"].iter().any(|code| reason.contains(code));
            let why = if is_full { "processes" } else { probe::what_forbids() };
            ill("userns", NONE, String::new(), why, &reason)
        }
        (Err(_), "fuse") => ill("fuse", LESS, String::new(), "fuse", ""),
        (Err(reason), name) => ill(name, NONE, String::new(), "refused", &reason),
    }
}

fn ids() -> Finding {
    let count =
        probe::in_child("userns").ok().and_then(|count| count.parse::<u64>().ok()).unwrap_or(0);
    if count > 1 {
        return well(
            "ids",
            texts().with("doctor-detail-ids", &[("count", FluentValue::from(count.to_string()))]),
        );
    }
    let free = [("first", FluentValue::from(first_free().to_string()))];
    let remarks = vec![texts().get("doctor-cause-ids"), texts().with("doctor-mend-ids", &free)];
    Finding { mark: LESS, remarks, ..well("ids", String::new()) }
}

/// Opens a whole world, for the parts may work and not the whole.
fn world() -> Finding {
    let begun = Instant::now();
    let tried = own_exe().map_err(|e| e.to_string()).and_then(|exe| {
        let output = Command::new(exe)
            .args(["run", "--apart", "--", "true"])
            .output()
            .map_err(|e| e.to_string())?;
        if output.status.success() {
            Ok(())
        } else {
            Err(String::from_utf8_lossy(&output.stderr).trim().to_string())
        }
    });
    let took = [("ms", FluentValue::from(begun.elapsed().as_millis().to_string()))];
    match tried {
        Ok(()) => well("world", texts().with("doctor-detail-took", &took)),
        Err(reason) => {
            let full =
                ["No space left", "quota exceeded"].iter().any(|words| reason.contains(words));
            ill("world", NONE, String::new(), if full { "full" } else { "refused" }, &reason)
        }
    }
}

fn terminal() -> Finding {
    let Ok((columns, rows)) = crossterm::terminal::size() else {
        return well("terminal", "-".into());
    };
    let size = [
        ("columns", FluentValue::from(columns.to_string())),
        ("rows", FluentValue::from(rows.to_string())),
    ];
    let detail = texts().with("doctor-detail-size", &size);
    if columns >= 80 && rows >= 24 {
        well("terminal", detail)
    } else {
        ill("terminal", LESS, detail, "terminal", "")
    }
}

fn utf8() -> Finding {
    let set = |name| std::env::var(name).ok().filter(|value: &String| !value.is_empty());
    let locale =
        ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().find_map(set).unwrap_or_else(|| "C".into());
    let is_utf8 = locale.to_lowercase().replace('-', "").contains("utf8");
    if is_utf8 { well("utf8", locale) } else { ill("utf8", LESS, locale, "utf8", "") }
}

fn colours() -> Finding {
    let term = std::env::var("TERM").unwrap_or_default();
    let plain = matches!(term.as_str(), "" | "dumb" | "vt100" | "vt220");
    if plain { ill("colours", LESS, term, "colours", "") } else { well("colours", term) }
}

/// `probe NAME`: does one thing for real.
pub fn probe(args: &[OsString]) -> ExitCode {
    let [name] = args else { return ExitCode::from(2) };
    probe::run(&name.to_string_lossy())
        .map_or_else(|error| fail("probe", &error, 3), ExitCode::from)
}
