//! Changing a live union: the options of `mount -o remount,…`, strictly from left to right.

use std::path::Path;
use std::time::{Duration, Instant};

use super::attach::{self, open_branch};
use super::disk_branch::{RealBranch, RealUnion};
use super::shared::Shared;
use crate::fuse::Kernel;
use crate::union::branch::{Errno, Kind};
use crate::union::change_branches::{Opener, Refused, option_words};
use crate::union::inode::Member;
use crate::union::options::{self, Opt};
use crate::world::event::Recipe;

/// Applies an option list from left to right. What was applied before an error stays. Paths in it are
/// absolute or relative to `cwd`.
///
/// # Errors
/// What is wrong with an option; `EBUSY` for a branch that is in use.
pub fn remount(
    list: &str,
    cwd: &Path,
    shared: &Shared,
    kernel: &Kernel,
    target: &Path,
) -> Result<(), Refused> {
    let options = options::parse(list).map_err(|e| Refused::new(Errno::EINVAL, e.to_string()))?;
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
        if let Err(refused) =
            release(opt, union, kernel, &open).and_then(|()| union.apply(opt, &open, false))
        {
            outcome = Err(refused);
            break;
        }
    }
    if let Some(watcher) = &shared.watcher {
        watcher.watch_all(union);
    }
    shared.set_ttl();
    shared.expire_all(kernel);
    if shape() != before {
        union.tell_branches(&format!("remount {list}"));
    }
    outcome
}

/// How the union is mounted anew as it is after a remount with these options. For the kernel, the last list holds alone.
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
    words.extend(options::parse(list).iter().flat_map(attach::kernel_words).map(str::to_owned));
    let words = ["mount.aufs", "none", &target.to_string_lossy(), "-o", &words.join(",")]
        .map(str::to_owned);
    let machine = nix::unistd::gethostname().unwrap_or_default().to_string_lossy().into_owned();
    Recipe { machine, folder: "/".into(), words: words.into() }
}

/// How long the kernel is given to forget what only hangs in its caches.
const PATIENCE: Duration = Duration::from_millis(500);

/// Before a branch is removed: everything of it that nobody uses is thrown out of the kernel's caches, so that what stays
/// is in use.
fn release(
    opt: &Opt,
    union: &RealUnion,
    kernel: &Kernel,
    open: &Opener<'_, RealBranch>,
) -> Result<(), Refused> {
    let Opt::Del(path) = opt else { return Ok(()) };
    let Ok(member) = union.member_at(path, open) else { return Ok(()) };
    let deadline = Instant::now() + PATIENCE;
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
