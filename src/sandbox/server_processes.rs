//! Determines which server each process runs on, and shows a server only its own processes.
//!
//! A process belongs to the server whose UTS namespace it is in. A process that is not in any
//! server's UTS namespace, such as a process in a container, belongs to the same server as its
//! parent.

use std::collections::HashMap;
use std::fs;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use nix::sched::{CloneFlags, unshare};

use super::detached_tree::Tree;
use super::{Result, While, machines, mounts, server};

/// Where the complete `/proc` is mounted below the filtered one.
const FULL_PROC: &str = ".all";

/// Identifies a UTS namespace, as in `uts:[4026531838]`.
pub(crate) type Namespace = PathBuf;

/// Returns the UTS namespace of a process. A zombie has none.
pub(crate) fn namespace_of(pid: i32) -> Option<Namespace> {
    fs::read_link(format!("/proc/{pid}/ns/uts")).ok()
}

/// Returns the namespaces of the running servers, including server1.
fn server_namespaces() -> Vec<Namespace> {
    machines::servers().filter_map(|name| namespace_of(server::holder(&name)?)).collect()
}

/// Returns the PIDs of the processes on the server with the given namespace. That server need not
/// be running any more.
pub(crate) fn members(namespace: &Namespace) -> Vec<i32> {
    let servers = server_namespaces();
    let entries = fs::read_dir("/proc").into_iter().flatten().flatten();
    let pids = entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok());
    let processes: HashMap<i32, _> =
        pids.map(|pid| (pid, (namespace_of(pid), parent_of(pid)))).collect();
    let is_member = |pid: &i32| {
        let ancestors =
            std::iter::successors(processes.get(pid), |(_, parent)| processes.get(&(*parent)?));
        // The limit guards against a cycle caused by a PID that was reused during the scan.
        let mut spaces = ancestors.take(processes.len()).filter_map(|(space, _)| space.as_ref());
        spaces.find(|space| *space == namespace || servers.contains(space)) == Some(namespace)
    };
    processes.keys().copied().filter(is_member).collect()
}

fn parent_of(pid: i32) -> Option<i32> {
    let stat = fs::read(format!("/proc/{pid}/stat")).ok()?;
    // The command name may contain anything; the state and the parent's PID follow the last closing
    // parenthesis.
    String::from_utf8_lossy(&stat).rsplit(')').next()?.split_whitespace().nth(1)?.parse().ok()
}

/// Gives this single-threaded process a private `/proc` that lists only the processes now running
/// on its server. Does nothing if no other server is running.
pub(crate) fn hide_other_servers() -> Result<()> {
    let own_pid = std::process::id().cast_signed();
    let name = machines::current_server();
    let Some(own) = name.and_then(|name| namespace_of(server::holder(&name)?)) else {
        return Ok(());
    };
    if server_namespaces().len() < 2 {
        return Ok(());
    }
    let mut pids = members(&own);
    pids.push(own_pid);
    pids.sort_unstable();
    pids.dedup();
    let entries = fs::read_dir("/proc").when(|| "reading /proc")?.flatten();
    let names = entries.map(|entry| entry.file_name().to_string_lossy().into_owned());
    let mut names: Vec<String> = names.filter(|name| name.parse::<i32>().is_err()).collect();
    // Create the entries in reverse order, because a tmpfs lists its newest entry first and `ps`
    // prints processes in the order of the listing.
    names.extend(pids.iter().rev().map(i32::to_string));

    let proc = Path::new("/proc");
    unshare(CloneFlags::CLONE_NEWNS).when(|| "creating a mount namespace")?;
    mounts::make_private()?;
    let full = Tree::take(proc, 0)?;
    mounts::tmpfs(proc, "mode=755")?;
    full.put(&proc.join(FULL_PROC))?;
    let link = |name: &String| symlink(Path::new(FULL_PROC).join(name), proc.join(name));
    names.iter().try_for_each(link).when(|| "filtering /proc")
}
