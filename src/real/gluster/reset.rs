//! Prepares real machines for a step.
//!
//! A lab's own reset scripts never run here. These scripts run inside the machines of this run,
//! which started empty and cannot reach a host's files or processes (see [`crate::real::hosts`]).
//! Everything that they remove was therefore created during this run.

use super::changes::HOME;
use super::commands::Executor;
use crate::i18n::Message;
use crate::lab::action::Reset;
use crate::lab::text::shell_quote;
use crate::world::Name;

/// The servers that form the pool. A fourth server leaves the pool at every reset.
const POOL: usize = 3;

/// Removes the volumes with GlusterFS's own commands, which keeps the peers connected.
const DELETE_VOLUMES: &str = r#"
for volume in $(ls /var/lib/glusterd/vols); do
    gluster --mode=script volume stop "$volume" force
    gluster --mode=script volume delete "$volume" || exit
done
if grep -qs =server4 /var/lib/glusterd/peers/*; then
    gluster --mode=script peer detach server4
fi"#;

/// Kills GlusterFS and starts glusterd with no volumes and no peers.
const ERASE_GLUSTERD: &str = "
while pkill -KILL -x 'glusterd|glusterfsd|glusterfs'; do sleep 0.05; done
rm -rf /var/lib/glusterd/{vols,peers}/* /run/gluster/{vols,shd}
systemctl start glusterd";

/// Deletes the directories that GlusterFS has marked as bricks.
const DELETE_BRICKS: &str = r#"
find /data /srv -xdev -type d -name .glusterfs -prune -o -type d -exec \
    getfattr --absolute-names -n trusted.glusterfs.volume-id {} + 2>/dev/null |
    sed -n 's/^# file: //p' | while read -r brick; do rm -rf --one-file-system "$brick"; done"#;

impl Executor<'_> {
    pub(super) fn reset(&self, reset: &Reset) -> Result<(), Message> {
        let (home, servers) = ([Name::from(HOME)], self.machines.servers());
        self.run(&home, &detach_script(reset))?;
        if reset.volumes || reset.pool {
            let world = self.world();
            let is_up = |server: &Name| world.is_up(&format!("{server}/glusterd"));
            // Deleting a volume needs every peer. Erasing glusterd's state always works, but the
            // servers then take several seconds to form a pool again.
            let can_delete = !reset.pool && servers.iter().all(is_up) && world.is_acquainted();
            if !(can_delete && self.run(&home, DELETE_VOLUMES).is_ok()) {
                self.run(&servers, "pkill -KILL -x glusterd; true")?;
                self.run(&servers, ERASE_GLUSTERD)?;
            }
            self.run(&servers, DELETE_BRICKS)?;
        }
        if !reset.empty.is_empty() {
            let paths = quoted(&reset.empty);
            let script = format!("rm -rf --one-file-system -- {paths} && mkdir -p -- {paths}");
            self.run(&servers, &script)?;
        }
        self.run(&home, &format!("rm -rf --one-file-system -- {}", quoted(&reset.remove)))?;
        self.wait(|tracker| {
            let volume = &tracker.world.volume;
            let peers = volume.pool.get("server1/glusterd").map_or(0, Vec::len);
            let most_peers = if reset.pool { 0 } else { POOL - 1 };
            !(reset.volumes || reset.pool) || volume.volumes.is_empty() && peers <= most_peers
        });
        Ok(())
    }
}

fn quoted(words: &[String]) -> String {
    words.iter().map(|word| shell_quote(word)).collect::<Vec<_>>().join(" ")
}

/// Returns a script that removes the containers and the mounts. The machine's own mounts, such as
/// `/mnt`, are the bottom of their stack and must stay.
fn detach_script(reset: &Reset) -> String {
    let (containers, mounts) = (quoted(&reset.containers), quoted(&reset.unmount));
    format!(
        r#"
for name in {containers}; do
    lxc-stop --kill --name "$name" 2>/dev/null
    rm -rf --one-file-system "/var/lib/lxc/$name"
done
for path in {mounts}; do
    own=$(grep -cF " $path " /run/terrarium-lab/first-mounts)
    while (($(grep -cF " $path " /proc/mounts) > own)); do
        umount --lazy --no-canonicalize "$path" 2>/dev/null || break
    done
done"#
    )
}
