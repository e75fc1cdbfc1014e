//! Commands of the system that quick starts type, as far as a world needs them.

pub mod apt;
pub mod getfattr;
pub mod quickstart;
pub mod redis_cli;
pub mod sudo;
pub mod systemctl;

use super::args::{own_name, parse};
use super::output::say;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[
    ("redis-cli", redis_cli::main),
    ("getfattr", getfattr::get),
    ("setfattr", getfattr::set),
    ("add-apt-repository", quickstart::repository),
    ("lsmod", quickstart::lsmod),
    ("ssh", quickstart::ssh),
    ("modprobe", quickstart::modprobe),
    ("nano", quickstart::editor),
    ("vi", quickstart::editor),
    ("vim", quickstart::editor),
    ("apt", apt::main),
    ("apt-get", apt::main),
    ("service", systemctl::service),
    ("su", sudo::su),
    ("sudo", sudo::sudo),
    ("systemctl", systemctl::systemctl),
];
