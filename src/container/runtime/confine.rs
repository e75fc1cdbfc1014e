//! The user ids and resource limits of a process that enters a container.

use nix::sys::resource::{RLIM_INFINITY, Resource, getrlimit, setrlimit};
use nix::unistd::{self, Gid, Uid};

use super::super::spec::Spec;
use super::super::wording::explain;
use super::{Doing, Error};

/// The maximum number of processes in a container, so that a fork bomb cannot starve the rest of
/// the world.
const MOST_PROCESSES: u64 = 1024;

/// Switches to root's user and group ids, and drops the supplementary groups.
pub fn become_root() -> Result<(), Error> {
    become_user((0, 0))
}

/// Switches to the given user and group ids, and drops the supplementary groups.
pub(super) fn become_user((uid, gid): (u32, u32)) -> Result<(), Error> {
    // This call fails in a user namespace that maps only one id. The error can be ignored, because
    // such a namespace has no groups to drop.
    let _ = unistd::setgroups(&[]);
    let (user, group) = (Uid::from_raw(uid), Gid::from_raw(gid));
    let changed =
        unistd::setresgid(group, group, group).and_then(|()| unistd::setresuid(user, user, user));
    match changed {
        Err(nix::Error::EINVAL) => Err(explain("container-no-id", format!("{uid}:{gid}")).into()),
        other => other.doing(|| format!("setuid {uid}:{gid}")),
    }
}

/// Limits how many processes this process and its descendants may run. The kernel counts processes
/// separately for each user namespace, and root in the container cannot raise the limit.
pub fn bound_processes() {
    let most = getrlimit(Resource::RLIMIT_NPROC)
        .map_or(MOST_PROCESSES, |(_, hard)| hard.min(MOST_PROCESSES));
    let _ = setrlimit(Resource::RLIMIT_NPROC, most, most);
}

/// Applies the process limit and `lxc.prlimit.*`.
pub(super) fn set_limits(spec: &Spec) -> Result<(), Error> {
    bound_processes();
    for (name, soft, hard) in &spec.prlimits {
        let resource = resource(name).ok_or_else(|| explain("container-prlimit-name", name))?;
        let [soft, hard] = [soft, hard].map(|limit| limit.unwrap_or(RLIM_INFINITY));
        // The world keeps the core dump size limit at 1, because any other value lets the kernel
        // start the host's crash handler (see `sandbox::inherited`).
        if resource == Resource::RLIMIT_CORE {
            continue;
        }
        setrlimit(resource, soft, hard).map_err(|why| {
            let most = getrlimit(resource).map_or(0, |(_, most)| most);
            explain("container-prlimit-refused", name).with("why", why.desc()).with("most", most)
        })?;
    }
    Ok(())
}

fn resource(name: &str) -> Option<Resource> {
    Some(match name.to_ascii_lowercase().as_str() {
        "as" => Resource::RLIMIT_AS,
        "core" => Resource::RLIMIT_CORE,
        "cpu" => Resource::RLIMIT_CPU,
        "data" => Resource::RLIMIT_DATA,
        "fsize" => Resource::RLIMIT_FSIZE,
        "locks" => Resource::RLIMIT_LOCKS,
        "memlock" => Resource::RLIMIT_MEMLOCK,
        "msgqueue" => Resource::RLIMIT_MSGQUEUE,
        "nice" => Resource::RLIMIT_NICE,
        "nofile" => Resource::RLIMIT_NOFILE,
        "nproc" => Resource::RLIMIT_NPROC,
        "rss" => Resource::RLIMIT_RSS,
        "rtprio" => Resource::RLIMIT_RTPRIO,
        "sigpending" => Resource::RLIMIT_SIGPENDING,
        "stack" => Resource::RLIMIT_STACK,
        _ => return None,
    })
}
