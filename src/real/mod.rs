//! # Labs on real systems
//!
//! Runs labs on real GlusterFS, LXC and etcd instead of Terrarium's own engines.

pub(crate) mod hosts;
