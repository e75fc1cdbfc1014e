//! Commands from the packages that LXC's guides install: `debootstrap`, `newuidmap`, `newgidmap`.

use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

use super::common::{fail, finish, warn};
use super::create;
use crate::container::distribution::{self, Distribution};
use crate::container::runtime::store::ContainerDir;
use crate::container::wording::explain;
use crate::i18n::Message;

/// The Ubuntu releases that guides name. Any other suite is taken to be Debian's.
const UBUNTU_SUITES: &[&str] = &["trusty", "xenial", "bionic", "focal", "jammy", "noble"];

/// `debootstrap [OPTIONS] SUITE TARGET [MIRROR]`: creates the built-in Debian or Ubuntu image.
pub(super) fn debootstrap(args: &[OsString]) -> ExitCode {
    let nowhere = ContainerDir::new("");
    let mut words = args.iter().map(|word| word.to_string_lossy());
    let mut operands = Vec::new();
    while let Some(word) = words.next() {
        if ["--arch", "--variant", "--include", "--exclude", "--components"].contains(&&*word) {
            words.next();
        } else if !word.starts_with('-') {
            operands.push(word);
        }
    }
    let [suite, target, ..] = &operands[..] else {
        return fail(&nowhere, "usage: debootstrap [OPTION]... SUITE TARGET [MIRROR]");
    };
    let ubuntu = Distribution::named("ubuntu").filter(|_| UBUNTU_SUITES.contains(&&**suite));
    let distribution = ubuntu.unwrap_or(&distribution::ALL[0]);
    if !distribution.releases.contains(&&**suite) {
        let made = format!("{} {}", distribution.name, distribution.releases[0]);
        warn(&nowhere, explain("container-other-release", suite).with("made", made));
    }
    finish(&nowhere, create::built_in(distribution, "localhost", Path::new(&**target)).map(drop))
}

/// `newuidmap PID ID LOWER-ID COUNT…`.
pub(super) fn newuidmap(args: &[OsString]) -> ExitCode {
    write_map("uid_map", args)
}

/// `newgidmap PID ID LOWER-ID COUNT…`.
pub(super) fn newgidmap(args: &[OsString]) -> ExitCode {
    write_map("gid_map", args)
}

/// Writes a process's ID map. The world's root user needs no setuid helper to do so, and the kernel
/// refuses any ID that the world does not have.
fn write_map(file: &str, args: &[OsString]) -> ExitCode {
    let nowhere = ContainerDir::new("");
    let numbers: Option<Vec<u32>> = args.iter().map(|word| word.to_str()?.parse().ok()).collect();
    let numbers = numbers.filter(|numbers| numbers.len() >= 4 && numbers.len() % 3 == 1);
    let Some([pid, ranges @ ..]) = numbers.as_deref() else {
        return fail(&nowhere, "usage: PID ID LOWER-ID COUNT [ID LOWER-ID COUNT]...");
    };
    let map: String = ranges.chunks(3).map(|r| format!("{} {} {}\n", r[0], r[1], r[2])).collect();
    let path = format!("/proc/{pid}/{file}");
    let refused = |why| Message::new("container-id-map").with("path", &path).with("why", why);
    finish(
        &nowhere,
        std::fs::write(&path, map).map_err(|why| refused(why).with("file", file).into()),
    )
}
