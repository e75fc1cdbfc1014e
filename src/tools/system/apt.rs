//! `apt` and `apt-get` inside a world: says what the world brings, and what this machine has.
//!
//! There is no network here and nothing is installed. `apt install glusterfs-server lxc aufs-tools`, the first line of every quick start,
//! succeeds because its tools are there; a package whose program is not there fails as apt fails, with the code 100.

use std::ffi::OsString;
use std::path::Path;
use std::process::ExitCode;

/// Packages of which a world has what the homework needs, and those that every machine has.
const THERE: &str = "\
    attr aufs-dev aufs-dkms aufs-tools bridge-utils coreutils debootstrap glusterfs-cli glusterfs-client glusterfs-common \
    glusterfs-server iproute2 liblxc1 lxc lxc-dev lxc-templates lxc-utils procps redis-tools software-properties-common \
    sudo uidmap util-linux xfsprogs";

/// The verb; `apt-get` is the same.
pub fn main(args: &[OsString]) -> ExitCode {
    let words: Vec<String> = args.iter().map(|a| a.to_string_lossy().into_owned()).collect();
    let mut plain = words.iter().filter(|w| !w.starts_with('-')).map(String::as_str);
    let verb = plain.next().unwrap_or("");
    let packages: Vec<&str> = plain.collect();
    match verb {
        "install" | "reinstall" => install(&packages),
        "update" | "upgrade" | "dist-upgrade" | "full-upgrade" | "autoremove" | "clean"
        | "autoclean" => {
            println!("Nothing to do: a world has no network and needs no packages.");
            ExitCode::SUCCESS
        }
        "" => {
            println!(
                "usage: apt install PACKAGE…\nIn a world the tools are there already; apt says which."
            );
            ExitCode::SUCCESS
        }
        other => {
            eprintln!("E: Invalid operation {other} (in a world: install, update)");
            ExitCode::from(100)
        }
    }
}

fn install(packages: &[&str]) -> ExitCode {
    let (there, missing): (Vec<&str>, Vec<&str>) =
        packages.iter().partition(|package| is_there(package));
    there.iter().for_each(|package| println!("{package} is already there."));
    for package in &missing {
        eprintln!(
            "E: Unable to locate package {package} (a world has no network; install it on the machine itself, outside)"
        );
    }
    ExitCode::from(if missing.is_empty() { 0 } else { 100 })
}

/// Whether a package need not be installed: the world brings it, or the machine has a program of its name.
fn is_there(package: &str) -> bool {
    let package = package.split(['=', '/', ':']).next().unwrap_or(package);
    let path = std::env::var("PATH").unwrap_or_default();
    THERE.split(' ').any(|there| there == package)
        || path.split(':').any(|dir| Path::new(dir).join(package).is_file())
}

#[cfg(test)]
mod tests {
    use super::is_there;

    /// What the homework installs is there, what is nowhere is not said to be.
    #[test]
    fn what_a_world_brings() {
        for package in ["glusterfs-server", "lxc", "aufs-tools", "lxc=1:5.0.2", "coreutils"] {
            assert!(is_there(package), "{package}");
        }
        assert!(!is_there("no-such-package-anywhere"));
    }
}
