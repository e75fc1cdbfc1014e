//! Makes the test process root in its own user namespace before any thread starts, because bricks
//! and branches need root's file operations. If the host refuses the namespace, those tests fail
//! and `terrarium doctor` explains why.

use std::fs::write;

use nix::sched::{CloneFlags, unshare};
use nix::unistd::{getegid, geteuid};

extern "C" fn become_root() {
    let (user, group) = (geteuid(), getegid());
    if !user.is_root() && unshare(CloneFlags::CLONE_NEWUSER | CloneFlags::CLONE_NEWNS).is_ok() {
        let _ = write("/proc/self/setgroups", "deny");
        let _ = write("/proc/self/uid_map", format!("0 {user} 1"));
        let _ = write("/proc/self/gid_map", format!("0 {group} 1"));
    }
}

#[used]
#[unsafe(link_section = ".init_array")]
static BEFORE_MAIN: extern "C" fn() = become_root;
