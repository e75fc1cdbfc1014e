//! `terrarium doctor`: tests what the host allows, and gives a remedy for each problem.

use std::ffi::OsString;
use std::process::{Command, ExitCode};
use std::time::Instant;

use clap::Parser;
use fluent_bundle::FluentValue;

use super::{apparmor, fail};
use crate::diagram::width::{columns, left};
use crate::sandbox::{Error, While, id_map::first_free, own_exe, probe, world_folder};
use crate::tools::output::texts;

/// Check whether this machine can run worlds, and show how to fix any problem.
#[derive(Parser)]
#[command(name = "terrarium doctor")]
pub(super) struct Args {
    /// Print only an AppArmor profile that lets this binary create user namespaces.
    #[arg(long)]
    apparmor_profile: bool,
}

/// Marks a check that passed.
const PASSED: char = '+';
/// Marks a problem that does not prevent opening a world.
const WARNING: char = '!';
/// Marks a problem that prevents opening a world.
const FATAL: char = 'x';

/// The result of one check.
struct Finding {
    name: &'static str,
    /// [`PASSED`], [`WARNING`] or [`FATAL`].
    mark: char,
    detail: String,
    /// The cause and the remedy, line by line.
    remarks: Vec<String>,
}

pub fn main(args: &[OsString]) -> ExitCode {
    if super::parse::<Args>("terrarium doctor", args).apparmor_profile {
        super::say(&apparmor::profile(&executable()));
        return ExitCode::SUCCESS;
    }
    let findings = examine();
    super::say(&plain(&findings));
    ExitCode::from(if findings.iter().any(|finding| finding.mark == FATAL) { 3 } else { 0 })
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
    let verdict = if has(FATAL) {
        "doctor-none"
    } else if has(WARNING) {
        "doctor-but"
    } else {
        "doctor-all-well"
    };
    text += &format!("\n{}\n", texts().get(verdict));
    if has(FATAL)
        && findings.iter().any(|finding| finding.name == "folder" && finding.mark == PASSED)
    {
        text += &format!("{}\n", texts().get("doctor-loopback"));
    }
    text
}

/// Adds the cause and the remedy to an error from opening a world.
pub(super) fn explain(error: Error) -> Error {
    let reason = error.to_string();
    let finding = requirements().find(|finding| finding.mark == FATAL);
    let remarks = match finding {
        Some(finding) => finding.remarks,
        None if is_disk_full(&reason) => {
            failed("world", FATAL, String::new(), "full", &reason).remarks
        }
        None => return error,
    };
    Error::new(texts().get("doctor-cannot-open"), remarks.join("\n  "))
}

fn is_disk_full(reason: &str) -> bool {
    ["No space left", "uota exceeded"].iter().any(|words| reason.contains(words))
}

fn executable() -> String {
    own_exe().unwrap_or_else(|_| "terrarium".into()).display().to_string()
}

/// Returns an iterator that checks the requirements of a world one at a time. Each check depends on
/// the earlier ones, so the first fatal finding is the cause of any later failure.
fn requirements() -> impl Iterator<Item = Finding> {
    [kernel, folder].into_iter().map(|check| check()).chain(probe::PROBES.iter().map(probed))
}

/// Checks the requirements up to the first fatal finding, and then the terminal.
fn examine() -> Vec<Finding> {
    let needed = requirements().chain([ids, world].into_iter().map(|check| check()));
    let mut findings = Vec::new();
    for finding in needed {
        findings.push(finding);
        if findings.last().is_some_and(|last| last.mark == FATAL) {
            break;
        }
    }
    findings.extend([terminal(), utf8(), colours()]);
    findings
}

/// Checks that the state folder is writable.
fn folder() -> Finding {
    let tried = world_folder::state_dir().and_then(|dir| {
        let probe = dir.join(format!(".probe-{}", std::process::id()));
        let made = std::fs::create_dir_all(&probe).and_then(|()| std::fs::remove_dir(&probe));
        made.when(|| dir.display().to_string()).map(|()| dir)
    });
    match tried {
        Ok(dir) => passed("folder", dir.display().to_string()),
        Err(error) => failed("folder", FATAL, String::new(), "folder", &error.to_string()),
    }
}

fn passed(name: &'static str, detail: String) -> Finding {
    Finding { name, mark: PASSED, detail, remarks: Vec::new() }
}

/// Returns a finding with the messages `doctor-cause-WHY` and `doctor-fix-WHY`, where WHY is the
/// `why` argument.
fn failed(name: &'static str, mark: char, detail: String, why: &str, reason: &str) -> Finding {
    let cause = texts().with(&format!("doctor-cause-{why}"), &[("reason", reason.into())]);
    let command = apparmor::install_command(&executable());
    let fix = texts().with(&format!("doctor-fix-{why}"), &[("command", command.into())]);
    let mut remarks: Vec<String> =
        [&*cause].into_iter().chain(fix.lines()).map(Into::into).collect();
    if why == "apparmor" {
        remarks.extend(
            apparmor::profile(&executable())
                .lines()
                .map(|line| format!("  {line}").trim_end().to_owned()),
        );
    }
    Finding { name, mark, detail, remarks }
}

fn kernel() -> Finding {
    let release = nix::sys::utsname::uname()
        .map(|u| u.release().to_string_lossy().into_owned())
        .unwrap_or_default();
    if probe::has_mount_setattr() {
        passed("kernel", release)
    } else {
        failed("kernel", FATAL, release, "kernel", "")
    }
}

fn probed(name: &&'static str) -> Finding {
    match (probe::in_child(name).map_err(|e| e.reason), *name) {
        (Ok(_), name) => passed(name, String::new()),
        (Err(_), "fuse") => failed("fuse", WARNING, String::new(), "fuse", ""),
        (Err(reason), "overlay") => failed("overlay", FATAL, String::new(), "overlay", &reason),
        (Err(reason), name) => {
            failed(name, FATAL, String::new(), probe::cause_of(&reason), &reason)
        }
    }
}

fn ids() -> Finding {
    let count =
        probe::in_child("userns").ok().and_then(|count| count.parse::<u64>().ok()).unwrap_or(0);
    if count > 1 {
        return passed(
            "ids",
            texts().with("doctor-detail-ids", &[("count", FluentValue::from(count.to_string()))]),
        );
    }
    let free = [("first", FluentValue::from(first_free().to_string()))];
    let remarks = vec![texts().get("doctor-cause-ids"), texts().with("doctor-fix-ids", &free)];
    Finding { mark: WARNING, remarks, ..passed("ids", String::new()) }
}

/// Tries to open a complete world, which can fail even if all the separate checks pass.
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
        Ok(()) => passed("world", texts().with("doctor-detail-took", &took)),
        Err(reason) => {
            let full = is_disk_full(&reason);
            failed("world", FATAL, String::new(), if full { "full" } else { "refused" }, &reason)
        }
    }
}

fn terminal() -> Finding {
    let Ok((columns, rows)) = crossterm::terminal::size() else {
        return passed("terminal", "-".into());
    };
    let size = [
        ("columns", FluentValue::from(columns.to_string())),
        ("rows", FluentValue::from(rows.to_string())),
    ];
    let detail = texts().with("doctor-detail-size", &size);
    if columns >= 80 && rows >= 24 {
        passed("terminal", detail)
    } else {
        failed("terminal", WARNING, detail, "terminal", "")
    }
}

fn utf8() -> Finding {
    let set = |name| std::env::var(name).ok().filter(|value: &String| !value.is_empty());
    let locale =
        ["LC_ALL", "LC_CTYPE", "LANG"].into_iter().find_map(set).unwrap_or_else(|| "C".into());
    let is_utf8 = locale.to_lowercase().replace('-', "").contains("utf8");
    if is_utf8 { passed("utf8", locale) } else { failed("utf8", WARNING, locale, "utf8", "") }
}

fn colours() -> Finding {
    let term = std::env::var("TERM").unwrap_or_default();
    let plain = matches!(term.as_str(), "" | "dumb" | "vt100" | "vt220");
    if plain { failed("colours", WARNING, term, "colours", "") } else { passed("colours", term) }
}

/// Runs the hidden verb `probe NAME`.
pub fn probe(args: &[OsString]) -> ExitCode {
    let [name] = args else { return ExitCode::from(2) };
    probe::run(&name.to_string_lossy())
        .map_or_else(|error| fail("probe", &error, 3), ExitCode::from)
}
