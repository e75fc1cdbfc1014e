//! `mount.aufs SOURCE TARGET [-o OPTIONS]`: what mount(8) calls for `mount -t aufs`.
//!
//! With `remount` among the options it goes to the running union instead. Exit codes are mount(8)'s: 0 mounted, 1 usage or
//! refused options, 32 the mount failed.

use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::union::change_branches::Refused;
use crate::union::mount::{attach, control, session};
use crate::union::options;

const HELP: &str = "\
Examples:
  mount -t aufs -o br=/rw=rw:/ro=ro none /mnt
  mount -t aufs -o dirs=./Branch-0:./Branch-1:./Branch-2 none ./MountPoint
  mount -o remount,append:/more=ro /mnt
  mount -o remount,del:/more /mnt

Usage: mount.aufs SOURCE TARGET [-o OPTIONS]

Options:
  br=DIR[=PERM][:DIR…]  branches, topmost first (also br:, dirs=)
  add:N:DIR  ins:N:DIR  append:DIR  prepend:DIR  del:DIR  mod:DIR=PERM
  PERM: rw ro rr  ro+wh
  create=tdp|rr|mfs[:SECONDS]   udba=notify|reval|none
  remount ro rw nosuid nodev noexec noatime";

pub fn main(args: &[OsString]) -> ExitCode {
    let (words, options) = match read(args) {
        Ok(read) => read,
        Err(why) => return fail(1, &format!("{why}\n\n{HELP}")),
    };
    let [source, target] = &words[..] else {
        return fail(1, &format!("needs a source and a mount point\n\n{HELP}"));
    };
    let parsed = match options::parse(&options) {
        Ok(parsed) => parsed,
        Err(why) => return fail(1, &why.to_string()),
    };
    parsed.warnings.iter().for_each(|w| eprintln!("mount.aufs: warning: {w}"));
    let target = PathBuf::from(target);
    let done = if parsed.has("remount") {
        remount(options, &parsed, &target)
    } else {
        session::mount(session::Request {
            source: source.clone(),
            target: target.clone(),
            options: parsed,
        })
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(refused) => {
            fail(32, &format!("{}: {} [{:?}]", target.display(), refused.why, refused.errno))
        }
    }
}

fn remount(options: String, parsed: &options::Options, target: &Path) -> Result<(), Refused> {
    let cwd = std::env::current_dir()
        .map_err(|e| Refused::of(&e, format!("the current directory: {e}")))?;
    let asked = control::Asked::Remount { options, cwd: cwd.to_string_lossy().into_owned() };
    attach::remount_kernel(target, parsed)?;
    control::ask(target, &asked)
}

/// The words, and the options together, of the arguments that mount(8) gives, in any order.
fn read(args: &[OsString]) -> Result<(Vec<String>, String), String> {
    let (mut words, mut options) = (Vec::new(), String::new());
    let mut args = args.iter().map(|a| a.to_string_lossy().into_owned());
    while let Some(arg) = args.next() {
        match arg.as_str() {
            "-o" => add_options(&mut options, &args.next().ok_or("-o needs a list")?),
            "-t" | "-N" => drop(args.next()),
            "-n" | "-v" => {}
            "-r" => add_options(&mut options, "ro"),
            "-w" => add_options(&mut options, "rw"),
            flag if flag.starts_with('-') => return Err(format!("unknown flag {flag}")),
            _ => words.push(arg),
        }
    }
    Ok((words, options))
}

fn add_options(all: &mut String, more: &str) {
    if !all.is_empty() {
        all.push(',');
    }
    all.push_str(more);
}

fn fail(code: u8, why: &str) -> ExitCode {
    eprintln!("mount.aufs: {why}");
    ExitCode::from(code)
}
