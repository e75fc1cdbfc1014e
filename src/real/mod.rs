//! # Labs on real systems
//!
//! Runs labs on real GlusterFS, LXC and etcd instead of Terrarium's own engines. The usual keeper
//! runs in front of the machines, so the screen, the checks and the report need no changes.
//!
//! * [`hosts`] starts the machines, on this computer or over SSH, and runs scripts on them.
//! * `site` decides where they run, and asks the user before it changes a host.
//! * `world` connects the machines to a keeper.
//! * `adapter` is the interface of `gluster` and `etcd`, which turn each system's state into
//!   events.
//! * `entrance` runs the student's shell on server1, and `relay` serves `lab` there.

mod adapter;
pub(crate) mod entrance;
mod etcd;
mod gluster;
pub(crate) mod hosts;
mod relay;
mod site;
mod world;

pub(crate) use site::Site;
pub(crate) use world::RealWorld;
