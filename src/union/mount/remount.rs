//! Applies the options of `mount -o remount,…` to a mounted union.

use std::path::Path;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, Instant};

use super::attach::{self, open_branch};
use super::disk_branch::{RealBranch, RealUnion};
use super::shared::Shared;
use super::sysfs;
use crate::fuse::Kernel;
use crate::i18n::Message;
use crate::union::branch::{Errno, Kind};
use crate::union::change_branches::{Opener, Refused, option_words};
use crate::union::inode::Member;
use crate::union::options::{self, Access, CopyOnOpen, DIRECT_CREATE, Opt, PASSTHROUGH};
use crate::world::event::Recipe;

/// Applies options from left to right. If one option fails, the earlier ones stay in effect.
/// Relative paths are resolved against `cwd`. Unknown options are skipped, because `mount.aufs` has
/// checked them.
///
/// # Errors
/// An invalid option, or `EBUSY` for a branch that is in use.
pub fn remount(
    list: &str,
    cwd: &Path,
    shared: &Shared,
    kernel: &Kernel,
    target: &Path,
) -> Result<(), Refused> {
    let options =
        options::parse_with(list, true).map_err(|e| Refused::new(Errno::EINVAL, e.to_string()))?;
    if let Some((flag, _)) =
        daemon_flags(shared).into_iter().find(|(flag, on)| !on && options.has(flag))
    {
        return Err(mount_only(flag));
    }
    let union = &shared.union;
    let open = |path: &str| open_branch(&cwd.join(path).to_string_lossy(), Some(target));
    let shape = || {
        let branches =
            union.branch_infos().into_iter().map(|branch| (branch.path, branch.permission));
        (branches.collect::<Vec<_>>(), option_words(&union.settings()))
    };
    let before = shape();
    let mut outcome = Ok(());
    for opt in &options.own {
        outcome = check(opt, shared, &open)
            .and_then(|()| release(opt, union, kernel, &open))
            .and_then(|()| union.apply(opt, &open, false));
        if outcome.is_err() {
            break;
        }
    }
    if let Some(watcher) = &shared.watcher {
        watcher.watch_all(union);
    }
    shared.set_ttl();
    shared.expire_all(kernel);
    if shape() != before {
        sysfs::publish(union);
        union.tell_branches(&format!("remount {list}"));
    }
    outcome
}

/// Returns the flags that are fixed at mount time, and whether each is on.
fn daemon_flags(shared: &Shared) -> [(&'static str, bool); 2] {
    [(PASSTHROUGH, shared.passthrough.is_some()), (DIRECT_CREATE, shared.direct_create)]
}

fn mount_only(option: &str) -> Refused {
    Refused::because(Errno::EINVAL, Message::new("union-mount-only").with("option", option))
}

/// Refuses a change that conflicts with how the kernel handles this mount's opens.
fn check(opt: &Opt, shared: &Shared, open: &Opener<'_, RealBranch>) -> Result<(), Refused> {
    let permissions = match opt {
        Opt::Branches(list) => list.iter().map(|spec| spec.permission).collect(),
        Opt::Add(_, spec) | Opt::Append(spec) | Opt::Prepend(spec) => vec![spec.permission],
        Opt::Mod(_, permission) => vec![Some(*permission)],
        _ => return Ok(()),
    };
    // Once the kernel handles opens by itself, it never sends them to the daemon again.
    for mode in permissions.iter().flatten().filter_map(|permission| permission.copy_on_open) {
        if shared.no_open.load(Relaxed) || mode == CopyOnOpen::All && shared.no_opendir {
            return Err(mount_only("+coo_reg/+coo_all/+moo"));
        }
    }
    // A file that is open with passthrough cannot switch to a new copy, so refuse any change that
    // could require a copy-up.
    let Some(passthrough) = &shared.passthrough else { return Ok(()) };
    let union = &shared.union;
    let busy = match opt {
        Opt::Mod(path, permission) if permission.access != Access::Rw => {
            let member = union.member_at(path, open);
            member.is_ok_and(|member| passthrough.is_open_on(union, |top| top.id == member.id))
        }
        _ => passthrough.is_open_on(union, |top| !top.writable()),
    };
    if busy {
        Err(Refused::because(Errno::EBUSY, Message::new("union-passthrough-busy")))
    } else {
        Ok(())
    }
}

/// Returns the mount command that would recreate the union in its state after a remount with the
/// options in `list`. The kernel's mount flags are taken only from `list`, not from earlier option
/// lists.
pub fn recipe(list: &str, shared: &Shared, target: &Path) -> Recipe {
    let branches = shared
        .union
        .branch_infos()
        .into_iter()
        .map(|branch| format!("{}={}", branch.path, branch.permission));
    let mut words = vec![
        format!("br={}", branches.collect::<Vec<_>>().join(":")),
        option_words(&shared.union.settings()),
    ];
    words.extend(daemon_flags(shared).iter().filter(|(_, on)| *on).map(|(flag, _)| (*flag).into()));
    words.extend(
        options::parse_with(list, true).iter().flat_map(attach::kernel_words).map(str::to_owned),
    );
    let words = ["mount.aufs", "none", &target.to_string_lossy(), "-o", &words.join(",")]
        .map(str::to_owned);
    let machine = crate::sandbox::machines::current();
    Recipe { machine, folder: "/".into(), words: words.into() }
}

/// How long to wait for the kernel to forget cached entries that are not in use.
const FORGET_TIMEOUT: Duration = Duration::from_millis(500);

/// Evicts a branch's entries from the kernel's caches before the branch is removed. Any nodes that
/// remain afterwards are really in use.
fn release(
    opt: &Opt,
    union: &RealUnion,
    kernel: &Kernel,
    open: &Opener<'_, RealBranch>,
) -> Result<(), Refused> {
    let Opt::Del(path) = opt else { return Ok(()) };
    let Ok(member) = union.member_at(path, open) else { return Ok(()) };
    let deadline = Instant::now() + FORGET_TIMEOUT;
    throw_out(union, &member, kernel);
    while !union.users(&member).is_empty() && Instant::now() < deadline {
        std::thread::sleep(Duration::from_millis(2));
    }
    Ok(())
}

fn throw_out(union: &RealUnion, member: &Member<RealBranch>, kernel: &Kernel) {
    let (dirs, files): (Vec<_>, Vec<_>) =
        union.users(member).into_iter().partition(|n| n.kind == Kind::Dir);
    for node in files.iter().chain(&dirs) {
        let names = node.state.read().names.clone();
        names.iter().for_each(|(parent, name)| kernel.throw_out(parent.ino, name));
    }
}
