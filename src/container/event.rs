//! The events that containers report to the world.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

/// Something that happened to a container. The event's `who` field is `container:NAME`.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum ContainerEvent {
    /// `lxc-create` created the container.
    Created {
        /// The template, such as `debian` or `oci`.
        template: String,
        rootfs: String,
        /// The size of the root file system.
        bytes: u64,
    },
    /// The container changed to one of LXC's states, such as `RUNNING`, `FROZEN` or `STOPPED`.
    State {
        state: String,
        /// The process id of the container's init in the world, or 0 if it is not running.
        pid: i32,
    },
    /// The container's mounts were set up or have changed.
    Room(FileSystems),
    /// `lxc-attach` started a command in the container.
    Attached { pid: i32, command: Vec<String> },
    /// An attached command ended.
    Detached { pid: i32, code: i32 },
    /// `lxc-destroy` removed the container.
    Destroyed,
    /// The container started, or its addresses or processes have changed.
    Inspected(Details),
}

/// The root file system and the mounts of a running container.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct FileSystems {
    pub rootfs: String,
    /// The type of the root file system, such as `ext4`, `fuse.aufs` or `overlay`.
    pub fstype: String,
    /// The mounts from `lxc.mount.entry` and those that the container made itself. Standard mounts
    /// such as `/proc` and `/dev` are not listed.
    pub mounts: Vec<Mounted>,
}

/// The former name of [`FileSystems`].
pub type Room = FileSystems;

/// A mount as the container sees it.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
pub struct Mounted {
    pub target: String,
    /// The source path of a bind mount, or else the device name in `/proc/mounts`.
    pub source: String,
    /// The actual file system type. It is `fuse.glusterfs` for a mounted volume, but not for a bind
    /// mount of a brick's directory.
    pub fstype: String,
    /// True if the container mounted this volume itself and the volume's client process has ended.
    #[serde(default)]
    pub dead: bool,
}

/// The properties of a running container that `lab status --json` shows besides its mounts.
#[derive(Debug, Clone, PartialEq, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Details {
    /// The layers of an overlay root, topmost first, as `PATH=rw` or `PATH=ro`. An aufs root is not
    /// listed here, because the union reports its own branches.
    pub layers: Vec<String>,
    /// The addresses with their prefix lengths, such as `10.0.3.10/24`.
    pub addresses: Vec<String>,
    /// The container's own namespaces (those that it does not share), such as `pid` →
    /// `pid:[4026532201]`.
    pub namespaces: BTreeMap<String, String>,
    /// The first few processes: the process id inside the container and the command line.
    pub processes: Vec<(i32, String)>,
}
