//! A storage server of the world: a machine with a mount and uts namespace of its own.
//!
//! `server1` is the world itself. `server2`… are held open by a process each (`terrarium server NAME`), started by the
//! keeper: its own hostname, and its own `/data`, `/srv`, `/var/lib/glusterd`, `/var/log/glusterfs` and `/run/gluster`. Acting as a server is
//! joining its holder's two namespaces.

use std::fs::{self, File};
use std::path::Path;

use nix::mount::{MsFlags, mount};
use nix::sched::{CloneFlags, setns, unshare};
use nix::unistd::{gethostname, sethostname};

use super::{Error, Result, While, machines};

/// Where the servers' own folders are kept, inside the world.
const KEPT: &str = "/run/terrarium/world/servers";
/// A server's own places (`/data/brick1` is there from the start, as the disk of the quick start): its name below its kept folder, and where it is seen.
const OWN: &[(&str, &str)] = &[
    ("data", "/data"),
    ("srv", "/srv"),
    ("glusterd", "/var/lib/glusterd"),
    ("log", "/var/log/glusterfs"),
];
/// What is of the moment: its own too, and fresh.
const OF_THE_MOMENT: &str = "/run/gluster";

/// Makes this single-threaded process the holder of server `name`'s namespaces.
pub fn become_server(name: &str) -> Result<()> {
    if machines::address(name).is_none() {
        let there = format!("there are server1 to server{}", machines::SERVERS);
        return Err(Error::new(format!("server {name:?}"), there));
    }
    if name == machines::HOME_MACHINE {
        return Ok(());
    }
    unshare(CloneFlags::CLONE_NEWNS | CloneFlags::CLONE_NEWUTS)
        .when(|| "making the server's namespaces")?;
    let none = None::<&str>;
    mount(none, "/", none, MsFlags::MS_REC | MsFlags::MS_PRIVATE, none)
        .when(|| "making its mounts private")?;
    sethostname(name).when(|| "setting its hostname")?;
    for (kept, seen) in OWN {
        let from = Path::new(KEPT).join(name).join(kept);
        for path in [from.as_path(), Path::new(seen)] {
            fs::create_dir_all(path).when(|| format!("making {}", path.display()))?;
        }
        mount(Some(&from), *seen, none, MsFlags::MS_BIND, none)
            .when(|| format!("binding {seen}"))?;
    }
    mount(Some("tmpfs"), OF_THE_MOMENT, Some("tmpfs"), MsFlags::MS_NOSUID, Some("mode=755"))
        .when(|| format!("mounting {OF_THE_MOMENT}"))?;
    fs::create_dir_all("/data/brick1").when(|| "making /data/brick1")?;
    let hostname = format!("{KEPT}/{name}/hostname");
    fs::write(&hostname, format!("{name}\n")).when(|| "writing its hostname")?;
    mount(Some(hostname.as_str()), "/etc/hostname", none, MsFlags::MS_BIND, none)
        .when(|| "binding /etc/hostname")
}

/// Whether this is a server that has a path in common with the others.
pub fn shares(path: &Path) -> bool {
    let is_other = gethostname().is_ok_and(|name| Path::new(KEPT).join(name).exists());
    is_other && OWN.iter().all(|(_, seen)| !path.starts_with(seen))
}

/// Moves this single-threaded process into the namespaces of the server whose holder has process id `holder`.
pub fn act_as(holder: i32) -> Result<()> {
    for (space, flag) in [("uts", CloneFlags::CLONE_NEWUTS), ("mnt", CloneFlags::CLONE_NEWNS)] {
        let path = format!("/proc/{holder}/ns/{space}");
        let file = File::open(&path).when(|| format!("opening {path}"))?;
        setns(file, flag).when(|| format!("joining {path}"))?;
    }
    Ok(())
}
