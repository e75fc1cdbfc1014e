//! # The `mount.aufs` process, which serves a union of real directories through FUSE
//!
//! * [`session`] mounts and serves. [`attach`] opens branches and calls mount(2).
//! * [`fs`] translates FUSE requests, helped by `read_write`, `listing`, `attributes` and
//!   `passthrough`. [`shared`] is the state that all threads share.
//! * [`disk_branch`] implements a branch, using [`dir_handle`], [`copy`], [`open_and_sync`] and
//!   `masks`. [`idle_close`] closes files that are no longer being written.
//! * [`watch`] and `direct_changes` detect changes made directly in a branch. [`kernel_cache`] and
//!   `expire` invalidate the kernel's caches.
//! * [`control`] is the socket for a [`remount`]. [`status`], `sysfs` and `check` describe a union.
//!
//! The kernel checks permissions (`default_permissions`) against the attributes that we return, so
//! only the top copy of a merged directory is checked. AUFS calls this `dirperm1`.

pub mod attach;
mod attributes;
mod check;
pub mod control;
pub mod copy;
pub mod dir_handle;
mod direct_changes;
pub mod disk_branch;
mod expire;
pub mod fs;
pub mod idle_close;
pub mod kernel_cache;
mod listing;
mod masks;
pub mod open_and_sync;
mod passthrough;
mod read_write;
pub mod remount;
pub mod session;
pub mod shared;
pub mod status;
mod sysfs;
pub mod watch;

#[cfg(test)]
mod tests;
