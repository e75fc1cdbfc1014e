//! `mount.glusterfs HOST[,HOST…]:/VOLUME[/DIR] TARGET [-o options]`: the mount(8) helper for
//! volumes.
//!
//! It starts the client process, which moves to the background once it has mounted.

use std::ffi::OsString;
use std::fs::OpenOptions;
use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::i18n::Message;
use crate::tools::gluster::glusterfs::{background, seconds};
use crate::volume::client::volfile_server::Manager;
use crate::volume::glusterd::{ServerPaths, ensure_manager};

struct Plan {
    servers: Vec<String>,
    volume: String,
    target: PathBuf,
    /// Further arguments for the client process.
    arguments: Vec<String>,
    log: Option<PathBuf>,
}

/// An error message and an exit code. mount(8) uses 32 for a failed mount.
type Failed = (String, u8);

pub fn main(args: &[OsString]) -> ExitCode {
    let words: Vec<String> = args.iter().map(|a| a.to_string_lossy().into_owned()).collect();
    let Err((message, code)) = parse(&words).and_then(|plan| carry_out(&plan)) else {
        return ExitCode::SUCCESS;
    };
    eprintln!("{message}");
    ExitCode::from(code)
}

fn parse(words: &[String]) -> Result<Plan, Failed> {
    let usage =
        || ("Usage: mount.glusterfs <server>:/<volume> <mountpoint> -o <options>".to_owned(), 1);
    let (mut plain, mut options, mut words) = (vec![], vec![], words.iter());
    while let Some(word) = words.next() {
        match word.as_str() {
            "-o" => options.extend(words.next().ok_or_else(usage)?.split(',')),
            "-t" | "-N" => drop(words.next()),
            "-V" | "--version" => return Err(("glusterfs 10.3".into(), 0)),
            w if w.starts_with('-') => {
                options.extend(w.strip_prefix("-o").into_iter().flat_map(|all| all.split(',')))
            }
            w => plain.push(w),
        }
    }
    let [spec, target] = plain[..] else { return Err(usage()) };
    let (servers, volume) = spec.split_once(':').ok_or_else(usage)?;
    // glusterd listens on its server's address, not on loopback.
    let own = ServerPaths::here();
    let servers = servers
        .split(',')
        .map(|host| if own.is_here(host) { &own.name } else { host }.to_owned())
        .collect();
    // `/VOLUME/DIR` mounts a subdirectory. The leading slash is optional.
    let name_end = volume.char_indices().skip(1).find(|(_, c)| *c == '/').map(|(at, _)| at);
    let (volume, directory) = volume.split_at(name_end.unwrap_or(volume.len()));
    let arguments =
        (directory.len() > 1).then(|| format!("--subdir-mount={directory}")).into_iter().collect();
    let mut plan =
        Plan { servers, volume: volume.into(), target: target.into(), arguments, log: None };
    options.into_iter().try_for_each(|option| plan.take(option))?;
    Ok(plan)
}

/// Options of mount(8) and of GlusterFS that are accepted but have no effect here.
const IGNORED: &str = " \
    rw defaults _netdev auto noauto user users nouser nofail suid nosuid dev nodev exec noexec \
    atime noatime diratime nodiratime relatime norelatime strictatime sync async remount \
    lazytime nolazytime comment selinux log-level fetch-attempts transport direct-io-mode \
    negative-timeout gid-timeout resolve-gids background-qlen congestion-threshold lru-limit \
    invalidate-limit inode-table-size reader-thread-count event-history halo-max-latency \
    mem-accounting fopen-keep-cache use-readdirp dump-fuse ibrix auto-invalidation root-squash \
    no-root-squash oom-score-adj process-name kernel-writeback-cache attr-times-granularity \
    fuse-flush-handle-interrupt fuse-dev-eperm-ratelimit-ns xlator-option ";

impl Plan {
    fn take(&mut self, option: &str) -> Result<(), Failed> {
        let (key, value) = option.split_once('=').unwrap_or((option, ""));
        match key {
            "backup-volfile-servers" | "backupvolfile-server" | "backup-volfile-server" => {
                self.servers.extend(value.split(':').map(str::to_owned));
            }
            "ro" => self.arguments.push("--read-only".into()),
            "acl" | "aux-gfid-mount" => self.arguments.push(format!("--{key}")),
            "subdir-mount" => self.arguments.push(format!("--{option}")),
            "attribute-timeout" | "entry-timeout" => {
                seconds(value).map_err(|why| (format!("Invalid option: {key}\n{why}"), 1))?;
                self.arguments.push(format!("--{option}"));
            }
            "log-file" => self.log = Some(value.into()),
            _ if option.is_empty()
                || key.starts_with("x-")
                || IGNORED.contains(&format!(" {key} ")) => {}
            _ => return Err((format!("Invalid option: {key}"), 1)),
        }
        Ok(())
    }
}

/// Mounts the volume. An error starts with GlusterFS's message, followed by the cause.
fn carry_out(plan: &Plan) -> Result<(), Failed> {
    let target = plan.target.display();
    if !plan.target.is_dir() {
        let message = "ERROR: Mount point does not exist\nPlease specify a mount point\n\
            Usage:\nman 8 /sbin/mount.glusterfs";
        let advice = match plan.target.metadata() {
            Err(e) if e.raw_os_error() == Some(libc::ENOTCONN) => Message::new("volume-dead-mount"),
            _ => Message::new("volume-create-mount-point"),
        };
        return Err((format!("{message}\n{}", advice.with("path", target)), 1));
    }
    if is_mounted(&plan.target) {
        let message = format!(
            "/sbin/mount.glusterfs: according to mtab, GlusterFS is already mounted on {target}"
        );
        return Err((message, 32));
    }
    // glusterd starts on first use.
    let own = ServerPaths::here().name;
    plan.servers
        .iter()
        .any(|host| Manager::dial(&own, host).is_ok() || ensure_manager(host).is_ok());
    start(plan).map_err(|why| match why.to_string() {
        why if why.ends_with("is not started") => {
            (format!("Mount failed. Check the log file  for more details.\n{why}"), 1)
        }
        why => (format!("Mounting glusterfs on {target} failed.\n{why}"), 1),
    })
}

/// Returns true if a volume is mounted at `target`.
fn is_mounted(target: &Path) -> bool {
    let target = std::fs::canonicalize(target).unwrap_or_else(|_| target.into());
    let mounts = std::fs::read_to_string("/proc/self/mounts").unwrap_or_default();
    let mut fields = mounts.lines().map(|line| line.split(' ').collect::<Vec<_>>());
    fields.any(|f| {
        f.len() > 2 && f[2] == "fuse.glusterfs" && Path::new(&f[1].replace("\\040", " ")) == target
    })
}

/// Starts the client. Its log is named after the mount point: `/var/log/glusterfs/mnt-gv0.log`.
fn start(plan: &Plan) -> io::Result<()> {
    let name = plan.target.display().to_string().trim_matches('/').replace('/', "-");
    let path =
        plan.log.clone().unwrap_or_else(|| ServerPaths::here().log.join(format!("{name}.log")));
    path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
    let log = OpenOptions::new().create(true).append(true).open(path)?;
    let servers = plan.servers.iter().map(|host| format!("--volfile-server={host}"));
    let volume = format!("--volfile-id={}", plan.volume);
    // These arguments make the process look like GlusterFS's in `ps`.
    let kind = ["--process-name", "fuse"].map(str::to_owned);
    let mut args: Vec<OsString> =
        kind.into_iter().chain(servers).chain([volume]).map(Into::into).collect();
    args.extend(plan.arguments.iter().map(Into::into));
    args.push(plan.target.clone().into());
    background(&args, log.into())
}
