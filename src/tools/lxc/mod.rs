//! The `lxc-*` commands, and the related tools that LXC's guides use.
//!
//! See lxc(7) and each command's manual page. Messages that the real LXC also prints keep their
//! original English wording.

pub mod absent;
pub mod attach;
mod autostart;
mod brctl;
mod cgroup;
mod common;
mod companions;
mod console;
pub mod copy;
pub mod create;
mod host_info;
mod legacy;
pub mod ls;
mod monitor;
mod snapshot;
pub mod start;
pub mod stop;
mod template;

use super::system::apt;

/// The commands of this module, by the name that each has on a world's `PATH`.
pub(super) const TOOLS: &[(&str, super::Verb)] = &[
    ("lxc-attach", attach::attach),
    ("lxc-autostart", autostart::autostart),
    ("lxc-cgroup", cgroup::cgroup),
    ("lxc-checkconfig", host_info::checkconfig),
    ("lxc-clone", legacy::clone),
    ("lxc-config", host_info::config),
    ("lxc-console", console::console),
    ("lxc-copy", copy::copy),
    ("lxc-create", create::create),
    ("lxc-destroy", create::destroy),
    ("lxc-execute", start::execute),
    ("lxc-freeze", stop::freeze),
    ("lxc-info", ls::info),
    ("lxc-ls", ls::ls),
    ("lxc-monitor", monitor::monitor),
    ("lxc-snapshot", snapshot::snapshot),
    ("lxc-start", start::start),
    ("lxc-start-ephemeral", legacy::start_ephemeral),
    ("lxc-stop", stop::stop),
    ("lxc-top", ls::top),
    ("lxc-unfreeze", stop::unfreeze),
    ("lxc-wait", monitor::wait),
    ("brctl", brctl::brctl),
    ("debootstrap", companions::debootstrap),
    ("newgidmap", companions::newgidmap),
    ("newuidmap", companions::newuidmap),
    // The package managers of the distributions that containers can have.
    ("apk", apt::main),
    ("apt-cache", apt::main),
    ("dnf", apt::main),
    ("dpkg", apt::main),
    ("pacman", apt::main),
    ("yum", apt::main),
];
