//! Hooks: the commands of `lxc.hook.*`, which run when a container starts or stops.
//!
//! | hook | when | where |
//! |---|---|---|
//! | `pre-start` | before anything is mounted | the world |
//! | `start-host` | after the mounts, before init runs | the world |
//! | `start` | immediately before init runs | the container |
//! | `post-stop` | after the container has stopped | the world |
//!
//! A failing hook aborts the start. See "CONTAINER HOOKS" in lxc.container.conf(5).

use std::path::Path;
use std::process::{Command, Stdio};

use super::super::spec::Spec;
use super::super::wording::explain;
use super::{Doing, Error};

/// Runs the hooks of one kind in order, with LXC's arguments and variables.
pub(super) fn run(
    kind: &str,
    spec: &Spec,
    config: Option<&Path>,
    pid: Option<i32>,
) -> Result<(), Error> {
    for (_, line) in spec.hooks.iter().filter(|(own, _)| own == kind) {
        let hook = format!("lxc.hook.{kind} = {line}");
        let mut command = Command::new("/bin/sh");
        command.arg("-c").arg(format!("exec {line} \"$@\"")).args(["sh", &spec.name, "lxc", kind]);
        command.stdin(Stdio::null()).envs([
            ("LXC_NAME", spec.name.as_str()),
            ("LXC_HOOK_TYPE", kind),
            ("LXC_HOOK_SECTION", "lxc"),
            ("LXC_HOOK_VERSION", "0"),
            ("LXC_ROOTFS_PATH", &spec.rootfs),
        ]);
        command.envs(config.map(|path| ("LXC_CONFIG_FILE", path)));
        command.envs(pid.map(|pid| ("LXC_PID", pid.to_string())));
        let status = command.status().doing(|| &hook)?;
        if !status.success() {
            return Err(explain("container-hook-failed", hook).with("status", status).into());
        }
    }
    Ok(())
}
