//! The servers and programs that a lab needs.

use std::collections::BTreeSet;

use super::HostsError;

/// A real system that a lab uses.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Engine {
    Gluster,
    Lxc,
    Etcd,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Needs {
    pub servers: usize,
    pub engines: Vec<Engine>,
}

/// A program and the Debian package that provides it.
type Program = (&'static str, &'static str);

/// The programs that every machine needs.
const BASIC: &[Program] = &[
    ("unshare", "util-linux"),
    ("nsenter", "util-linux"),
    ("pivot_root", "util-linux"),
    ("pgrep", "procps"),
    ("ip", "iproute2"),
    ("ss", "iproute2"),
    ("nft", "nftables"),
    ("ssh", "openssh-client"),
    ("sshd", "openssh-server"),
];

impl Engine {
    /// Returns the name that `machine.sh` uses.
    fn name(self) -> &'static str {
        match self {
            Self::Gluster => "gluster",
            Self::Lxc => "lxc",
            Self::Etcd => "etcd",
        }
    }

    fn programs(self) -> &'static [Program] {
        match self {
            Self::Gluster => &[
                ("glusterd", "glusterfs-server"),
                ("gluster", "glusterfs-server"),
                ("mount.glusterfs", "glusterfs-client"),
                ("getfattr", "attr"),
            ],
            Self::Lxc => &[("lxc-start", "lxc")],
            Self::Etcd => &[("etcd", "etcd-server"), ("etcdctl", "etcd-client")],
        }
    }

    /// Returns the TCP ports that must be free, and open between the servers.
    pub(super) fn ports(self) -> &'static [u16] {
        match self {
            Self::Gluster => &[GLUSTERD_PORT],
            Self::Lxc => &[],
            Self::Etcd => &[23790, 23800],
        }
    }
}

pub(super) const GLUSTERD_PORT: u16 = 24007;

impl Needs {
    /// Returns the names of the servers.
    pub(super) fn names(&self) -> impl Iterator<Item = String> + use<> {
        (1..=self.servers).map(|number| format!("server{number}"))
    }

    /// Returns true if `server` runs `engine`. Containers run only on the first server.
    pub(super) fn runs(&self, server: &str, engine: Engine) -> bool {
        self.engines.contains(&engine) && (engine != Engine::Lxc || server == "server1")
    }

    /// Returns the value of `ENGINES` for `machine.sh`.
    pub(super) fn engine_names(&self) -> String {
        self.engines.iter().map(|engine| engine.name()).collect::<Vec<_>>().join(" ")
    }

    /// Returns the programs that must be installed for `server`.
    pub(super) fn programs(&self, server: &str) -> Vec<Program> {
        let engines = self.engines.iter().filter(|engine| self.runs(server, **engine));
        BASIC.iter().chain(engines.flat_map(|engine| engine.programs())).copied().collect()
    }

    /// Returns an error that names the missing programs of `server` and their packages.
    pub(super) fn check_programs(
        &self,
        server: &str,
        host: &str,
        is_missing: impl Fn(&str) -> bool,
    ) -> Result<(), HostsError> {
        let missing = self.programs(server).into_iter().filter(|(name, _)| is_missing(name));
        let (programs, packages): (Vec<_>, BTreeSet<_>) = missing.unzip();
        if programs.is_empty() {
            return Ok(());
        }
        let packages = packages.into_iter().collect();
        Err(HostsError::Missing { host: host.into(), programs, packages })
    }
}
