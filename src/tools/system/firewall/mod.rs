//! `iptables`, `firewall-cmd` and `ufw` for a server. None of them needs to be installed on the
//! host.
//!
//! Each front end keeps its own settings and converts them to [`rule::Chain`]s. The `nftables`
//! module loads those chains into a separate table in the server's network namespace, so the kernel
//! really drops the packets. Only IPv4 is filtered.

pub(super) mod firewalld;
pub(super) mod iptables;
mod nftables;
mod rule;
mod settings;
pub(super) mod ufw;

use super::wrapper::warn;

/// Loads the rules that survive a reboot.
pub(super) fn load_permanent_rules() {
    [firewalld::boot(), ufw::boot()].into_iter().filter_map(Result::err).for_each(warn);
}
