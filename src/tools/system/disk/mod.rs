//! The commands that format, mount and list a server's simulated spare disk.
//!
//! For anything other than the spare disk, each command runs the host's program of the same name.

pub(super) mod device;
pub(super) mod df;
pub(super) mod mount;
mod size;
