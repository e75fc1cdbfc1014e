//! The `reset` action: removes what a student may have created in a storage lab.

use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::check::Context;
use super::stage::{REAL_LIMIT, RESETTER};
use super::text::{shell_quote, tr};
use crate::world::Command;

/// The time limit for each part of a reset.
const LIMIT: Duration = Duration::from_secs(60);

/// Starts the servers and deletes every volume and its bricks. The script also removes server4,
/// which exists only if the student has used it. Bricks can be in any directory, so the script
/// finds them by the extended attribute that marks a brick.
const DELETE_VOLUMES: &str = r#"
lab start server1 server2 server3
fourth=/run/terrarium/world/servers/server4; [ ! -e $fourth ] || lab start server4
for s in server1 server2 server3; do lab on $s systemctl start glusterd; done
{
  for v in $(gluster volume list); do
    gluster --mode=script volume stop $v force; gluster --mode=script volume delete $v
  done
  if [ -e $fourth ]; then
    gluster --mode=script peer detach server4; lab kill server4; rm -rf $fourth
  fi
} > /dev/null 2>&1
for s in server1 server2 server3; do
  lab on $s sh -c '
    find /data /srv -xdev -type d -exec \
      getfattr --absolute-names -n trusted.glusterfs.volume-id {} + 2> /dev/null |
    sed -n "s/^# file: //p" | while read -r brick; do rm -rf --one-file-system "$brick"; done'
done"#;

/// Restarts every glusterd with an empty store, which dissolves the pool.
const DISSOLVE_POOL: &str = "
for s in server1 server2 server3; do
  lab on $s systemctl stop glusterd; lab on $s sh -c 'rm -rf /var/lib/glusterd/*'
done
for s in server1 server2 server3; do lab on $s systemctl start glusterd; done";

/// The things to remove. They are removed in the order of the fields.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Reset {
    /// Containers to stop and delete, including any mounts on their root file systems.
    pub containers: Vec<String>,
    /// Mount points to unmount, however many mounts are stacked on them.
    pub unmount: Vec<String>,
    /// Whether to start server1 to server3 and delete all volumes and their bricks.
    pub volumes: bool,
    /// Whether to dissolve the trusted pool.
    pub pool: bool,
    /// Directories that must exist and be empty afterwards, on server1 to server3.
    pub empty: Vec<String>,
    /// Files and directories to delete on server1.
    pub remove: Vec<String>,
}

impl Reset {
    /// Runs the reset.
    pub(super) fn run(&self, context: &Context) -> Result<(), String> {
        // The scripts of this module assume a sandbox, so they must never run on real machines.
        if context.world.real.is_some() {
            let request = serde_json::to_string(&self.filled(context));
            let request = request.map_err(|error| error.to_string())?;
            let command = Command::Ask(RESETTER.into(), vec![request]);
            let result = context.ask_within(REAL_LIMIT, command);
            return result.map(drop).map_err(|why| tr!("lab-reset-failed", output = why));
        }
        for script in self.scripts(context) {
            let result = context.shell_within(LIMIT, &script)?;
            if result.status != 0 {
                return Err(tr!("lab-reset-failed", output = result.output.trim()));
            }
        }
        Ok(())
    }

    /// Returns this reset with the student's values in place of the placeholders.
    fn filled(&self, context: &Context) -> Self {
        let fill = |words: &[String]| words.iter().map(|word| context.fill(word)).collect();
        Self {
            containers: fill(&self.containers),
            unmount: fill(&self.unmount),
            empty: fill(&self.empty),
            remove: fill(&self.remove),
            ..self.clone()
        }
    }

    fn scripts(&self, context: &Context) -> Vec<String> {
        let quoted = |word: &String| shell_quote(&context.fill(word));
        let unmount = |at: &str| {
            format!("while umount {at} 2> /dev/null || umount -l {at} 2> /dev/null; do :; done")
        };
        let delete = |path: &str| format!("rm -rf --one-file-system -- {path}");
        let mut scripts = Vec::new();
        for name in self.containers.iter().map(quoted) {
            let folder = format!("/var/lib/lxc/{name}");
            let stop =
                format!("[ ! -e {folder}/config ] || lxc-stop -k -n {name} > /dev/null 2>&1");
            scripts.push([stop, unmount(&format!("{folder}/rootfs")), delete(&folder)].join("\n"));
        }
        scripts.extend(self.unmount.iter().map(|at| unmount(&quoted(at))));
        scripts.extend(self.volumes.then(|| DELETE_VOLUMES.into()));
        scripts.extend(self.pool.then(|| DISSOLVE_POOL.into()));
        if !self.empty.is_empty() {
            let paths = self.empty.iter().map(quoted).collect::<Vec<_>>().join(" ");
            let empty = shell_quote(&format!("{} && mkdir -p -- {paths}", delete(&paths)));
            scripts.push(format!(
                "for s in server1 server2 server3; do lab on $s sh -c {empty} || exit; done"
            ));
        }
        scripts.extend(self.remove.iter().map(|path| delete(&quoted(path))));
        scripts
    }
}
