//! # Containers, compatible with LXC
//!
//! A container is an ordinary process that gets its own namespaces before its program starts: its
//! own process ids, host name, network and root directory. Nothing is simulated. The kernel does
//! the work, and this module decides the order of the system calls.
//!
//! The modules follow the life of a container:
//!
//! * [`image`] lists the files of a small root file system, for one of the distributions in
//!   `distribution`. `oci` reads the metadata of OCI and Docker images.
//! * [`config`] parses LXC's `config` file, and [`spec`] interprets it with the help of `values`,
//!   `capability` and [`layers`].
//! * [`rootfs_mounts`] plans the mounts, and [`mount`] parses the lines of `lxc.mount.entry`.
//! * [`protocol`] has the messages between the `lxc-*` commands and a container's monitor.
//! * `packages` is the catalogue that `apt` and the other package managers use.
//! * [`runtime`] makes the system calls. All other modules are pure.
//!
//! The behaviour follows the manual pages of LXC 5. AppArmor, SELinux and seccomp profiles,
//! checkpoints and block storage are not supported. `lxc-start` reports each config key that it
//! ignores.

pub(crate) mod capability;
pub mod config;
pub(crate) mod distribution;
mod event;
pub mod image;
pub mod layers;
pub mod mount;
pub(crate) mod oci;
pub(crate) mod packages;
pub mod protocol;
pub mod rootfs_mounts;
pub mod runtime;
pub mod spec;
pub(crate) mod values;
pub(crate) mod wording;

pub use event::{ContainerEvent, Details, FileSystems, Mounted, Room};
