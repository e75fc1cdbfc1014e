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

/// Deletes the volumes, and detaches the servers that the variable `leaving` lists.
const DELETE_VOLUMES: &str = r#"
for volume in $(ls /var/lib/glusterd/vols); do
    gluster --mode=script volume stop "$volume" force
    gluster --mode=script volume delete "$volume" || exit
done
for server in $leaving; do
    grep -qs "=$server$" /var/lib/glusterd/peers/* || continue
    gluster --mode=script peer detach $server || exit
done"#;

const KILL_GLUSTERFS: &str =
    "while pkill -KILL -x 'glusterd|glusterfsd|glusterfs'; do sleep 0.05; done";

/// Starts glusterd with no volumes and no peers.
const ERASE_GLUSTERD: &str = "
rm -rf /var/lib/glusterd/{vols,peers}/* /run/gluster/{vols,shd}
systemctl start glusterd || exit";

/// Deletes the directories that GlusterFS has marked as bricks.
const DELETE_BRICKS: &str = r#"
find /data /srv -xdev -type d -name .glusterfs -prune -o -type d -exec \
    getfattr --absolute-names -n trusted.glusterfs.volume-id {} + 2>/dev/null |
    sed -n 's/^# file: //p' | while read -r brick; do rm -rf --one-file-system "$brick"; done"#;

impl Executor<'_> {
    pub(super) fn reset(&self, reset: &Reset) -> Result<(), Message> {
        let (home, servers) = ([Name::from(HOME)], self.machines.servers());
        let (world, detach) = (self.world(), detach_script(reset));
        let is_up = |server: &Name| world.is_up(&format!("{server}/glusterd"));
        let mut clear = Vec::new();
        if reset.volumes || reset.pool {
            // GlusterFS's own commands are faster, but they need every peer.
            let is_complete = servers.iter().all(is_up) && world.is_acquainted();
            let leaving = &servers[if reset.pool { 1 } else { POOL }..];
            let delete = format!("{detach}\nleaving='{}'{DELETE_VOLUMES}", leaving.join(" "));
            if !(is_complete && self.run(&home, &delete).is_ok()) {
                self.run(&home, &detach)?;
                self.run(&servers, KILL_GLUSTERFS)?;
                clear.push(ERASE_GLUSTERD.into());
            }
            clear.push(DELETE_BRICKS.into());
        } else {
            self.run(&home, &detach)?;
        }
        let [empty, remove] = [&reset.empty, &reset.remove].map(|paths| quoted(paths));
        clear.push(format!("rm -rf --one-file-system -- {empty} {remove}"));
        clear.extend((!empty.is_empty()).then(|| format!("mkdir -p -- {empty}")));
        self.run(&servers, &clear.join("\n"))?;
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
