//! What the `lxc-*` commands share: which container they are about, and their words on errors.
//!
//! Source: lxc(7) and each command's manual page.

pub mod absent;
pub mod attach;
pub mod copy;
pub mod create;
pub mod ls;
pub mod start;
pub mod stop;

use std::fmt::Display;
use std::process::ExitCode;

use super::args::{own_name, parse};
use crate::container::runtime::store::ContainerDir;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[
    ("lxc-attach", attach::attach),
    ("lxc-copy", copy::copy),
    ("lxc-create", create::create),
    ("lxc-destroy", create::destroy),
    ("lxc-info", ls::info),
    ("lxc-ls", ls::ls),
    ("lxc-start", start::start),
    ("lxc-stop", stop::stop),
];

/// The container that a command is about: `-n NAME`, or a word.
#[derive(clap::Args, Debug)]
struct Which {
    /// The container; `-n` may be left out
    #[arg(short, long, required_unless_present = "word")]
    name: Option<String>,
    #[arg(hide = true, conflicts_with = "name")]
    word: Option<String>,
}

impl Which {
    fn place(self) -> ContainerDir {
        ContainerDir::new(&self.name.or(self.word).unwrap_or_default())
    }
}

/// Says an error, in LXC's form: tool, container, what happened.
fn say(place: &ContainerDir, words: impl Display) {
    eprintln!("{}: {}: {words}", own_name().display(), place.name);
}

/// Says an error and gives the exit code 1.
fn fail(place: &ContainerDir, words: impl Display) -> ExitCode {
    say(place, words);
    ExitCode::FAILURE
}

/// Whether a name can be a container's.
fn is_name(name: &str) -> bool {
    !["", ".", ".."].contains(&name) && !name.contains('/') && name.len() < 64
}
