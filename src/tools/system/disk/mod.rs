//! The commands that format, mount and list a server's simulated spare disk.
//!
//! Each of them runs the host's program of the same name for everything else.

pub(super) mod device;
pub(super) mod df;
pub(super) mod mount;
mod size;
