//! The package managers: `apt`, `apt-get`, `apt-cache`, `dpkg`, `yum`, `dnf`, `pacman` and `apk`.
//!
//! A world has no network and no repository. A package counts as installed only if its commands
//! exist. On a server, the available commands are this program's own tools and the host's programs.
//! In a container, installing a package links this program's tools and copies the host's programs.
//! If neither this program nor the host provides a package, installing it fails with an error that
//! names the package.

mod installer;
mod request;

use std::collections::BTreeSet;
use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::process::{Command, ExitCode};

use installer::{Availability, Installer};
use request::{Action, Request};

use crate::container::distribution::architecture;
use crate::container::packages::{self, CATALOGUE};
use crate::container::runtime::host_programs;
use crate::container::wording::explain;
use crate::diagram::width::plain;
use crate::i18n::Message;
use crate::tools::args::own_name;
use crate::tools::output::say;

/// Runs the package manager whose name this program was called by. The default is `apt`.
pub fn main(args: &[OsString]) -> ExitCode {
    let tool = own_name().display().to_string();
    let words: Vec<String> = args.iter().map(|word| word.to_string_lossy().into_owned()).collect();
    let Request { action, operands } = request::parse(&tool, &words);
    let manager = Manager { tool: tool.clone(), installer: Installer::here() };
    let names: Vec<&str> = operands.iter().map(|name| packages::bare_name(name)).collect();
    let for_each = |act: fn(&Manager, &str) -> bool| {
        names.iter().filter(|name| !act(&manager, name)).count() == 0
    };
    let succeeded = match action {
        Action::Install => for_each(Manager::install),
        Action::Remove => for_each(Manager::remove),
        Action::Show => for_each(Manager::show),
        Action::List { installed_only } => manager.list(&names, installed_only),
        Action::Refresh => print(Message::new("package-nothing-to-do")),
        Action::Architecture => print(architecture()),
        Action::Help => print(explain("package-usage", request::examples(&tool))),
        Action::Unknown(verb) => {
            // The host's dpkg has many more read-only operations, such as --compare-versions.
            let host = host_programs::find(&tool).filter(|_| !host_programs::in_container());
            if let Some(dpkg) = host.filter(|_| tool == "dpkg") {
                let _ = Command::new(dpkg).args(args).exec();
            }
            let usage = explain("package-usage", request::examples(&tool));
            manager.fail(format!("Invalid operation {verb}. {usage}"))
        }
    };
    ExitCode::from(if succeeded { 0 } else { request::failure_code(&tool) })
}

/// Prints a line. Returns true, for success.
fn print(text: impl std::fmt::Display) -> bool {
    say(&format!("{text}\n"));
    true
}

/// A package manager. Each operation prints its result and returns whether it succeeded.
struct Manager {
    tool: String,
    installer: Installer,
}

impl Manager {
    fn fail(&self, error: impl std::fmt::Display) -> bool {
        eprintln!("{} {}", request::error_prefix(&self.tool), plain(&error.to_string()));
        false
    }

    fn refuse(&self, name: &str, why: &Message) -> bool {
        self.fail(format!("{} {name}: {why}", request::not_found(&self.tool)))
    }

    fn install(&self, name: &str) -> bool {
        let done =
            |id, commands: Vec<String>| print(explain(id, name).with("commands", brief(&commands)));
        match self.installer.availability(name) {
            Availability::Installed(commands) => {
                self.installer.configure(name);
                done("package-present", commands)
            }
            Availability::Installable(commands) => match self.installer.install(name) {
                Ok(()) => done("package-installed", commands),
                Err(why) => self.fail(explain("package-failed", name).with("why", why)),
            },
            Availability::Unneeded => print(explain("package-unneeded", name)),
            Availability::Missing(why) => self.refuse(name, &why),
        }
    }

    fn remove(&self, name: &str) -> bool {
        match (self.installer.remove(name), self.installer.availability(name)) {
            (Ok(true), _) => print(explain("package-removed", name)),
            (Ok(false), Availability::Installed(_)) => {
                self.fail(explain("package-permanent", name))
            }
            (Ok(false), _) => print(explain("package-not-installed", name)),
            (Err(why), _) => self.fail(explain("package-failed", name).with("why", why)),
        }
    }

    fn show(&self, name: &str) -> bool {
        let (status, commands) = match self.installer.availability(name) {
            Availability::Installed(commands) => ("install ok installed", commands),
            Availability::Installable(commands) => ("not-installed", commands),
            Availability::Unneeded => return print(explain("package-unneeded", name)),
            Availability::Missing(why) => return self.refuse(name, &why),
        };
        let description = explain("package-description", brief(&commands));
        print(format!("Package: {name}\nStatus: {status}\nDescription: {description}\n"));
        // Scripts use `dpkg -s` to test whether a package is installed.
        self.tool != "dpkg" || status != "not-installed"
    }

    /// Lists the packages whose names contain one of `patterns`, or all if there is no pattern.
    fn list(&self, patterns: &[&str], installed_only: bool) -> bool {
        let matches = |name: &&str| {
            patterns.is_empty() || patterns.iter().any(|p| name.contains(p.trim_matches('*')))
        };
        let known = CATALOGUE.iter().flat_map(|package| package.names()).filter(matches);
        let mut names: BTreeSet<&str> = patterns.iter().copied().collect();
        for name in known {
            names.insert(name);
        }
        let mut found = false;
        for name in names {
            let (mark, commands) = match self.installer.availability(name) {
                Availability::Installed(commands) => ("ii", commands),
                Availability::Installable(commands) if !installed_only => ("un", commands),
                _ => continue,
            };
            found |= print(format!("{mark}  {name:<27} {}", brief(&commands)));
        }
        // Finding no match is an error only in a query for installed packages.
        found || !installed_only || self.tool.starts_with("apt")
    }
}

/// Joins the first few commands of a package.
fn brief(commands: &[String]) -> String {
    let shown = &commands[..commands.len().min(5)];
    shown.join(", ") + if shown.len() < commands.len() { ", …" } else { "" }
}
