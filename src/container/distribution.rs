//! The distributions that the built-in images resemble.

/// One built-in image. The files that are specific to it are in `assets/rootfs/NAME`.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct Distribution {
    pub name: &'static str,
    /// The names of the release that the image resembles. The first is the most common name.
    pub releases: &'static [&'static str],
    /// The commands of its package manager.
    pub package_tools: &'static [&'static str],
    pub has_bash: bool,
}

const APT: &[&str] = &["apt", "apt-get", "apt-cache", "dpkg", "add-apt-repository"];
const DNF: &[&str] = &["dnf", "yum"];

const fn with_bash(
    name: &'static str,
    releases: &'static [&'static str],
    package_tools: &'static [&'static str],
) -> Distribution {
    Distribution { name, releases, package_tools, has_bash: true }
}

/// All distributions. The first is the default of the `download` template.
pub(crate) const ALL: &[Distribution] = &[
    with_bash("debian", &["bookworm", "12"], APT),
    with_bash("ubuntu", &["noble", "24.04"], APT),
    Distribution { has_bash: false, ..with_bash("busybox", &["current"], &[]) },
    Distribution { has_bash: false, ..with_bash("alpine", &["3.20"], &["apk"]) },
    with_bash("fedora", &["40"], DNF),
    with_bash("centos", &["9-Stream", "9"], DNF),
    with_bash("rockylinux", &["9"], DNF),
    with_bash("almalinux", &["9"], DNF),
    with_bash("archlinux", &["current"], &["pacman"]),
];

impl Distribution {
    pub fn named(name: &str) -> Option<&'static Self> {
        ALL.iter().find(|distribution| distribution.name == name)
    }
}

/// Returns the host's architecture as image servers name it, such as `amd64`.
pub(crate) fn architecture() -> &'static str {
    match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        other => other,
    }
}
