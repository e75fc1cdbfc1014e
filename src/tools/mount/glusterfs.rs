//! `mount.glusterfs HOST[,HOST…]:/VOLUME TARGET [-o options]`: what mount(8) calls for a volume.
//!
//! It starts the client process, which goes into the background when it has mounted.

use std::ffi::OsString;
use std::fs::OpenOptions;
use std::io;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use crate::tools::gluster::glusterfs::background;
use crate::volume::client::volfile_server::Manager;
use crate::volume::glusterd::{ServerPaths, ensure_manager};

struct Plan {
    servers: Vec<String>,
    volume: String,
    target: PathBuf,
    read_only: bool,
    log: Option<PathBuf>,
}

/// What is said, and the exit code; 32 is mount(8)'s for a mount that failed.
type Failed = (String, u8);

pub fn main(args: &[OsString]) -> ExitCode {
    let words: Vec<String> = args.iter().map(|a| a.to_string_lossy().into_owned()).collect();
    let Err((said, code)) = parse(&words).and_then(|plan| carry_out(&plan)) else {
        return ExitCode::SUCCESS;
    };
    eprintln!("{said}");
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
            w if w.starts_with('-') => {
                options.extend(w.strip_prefix("-o").into_iter().flat_map(|all| all.split(',')))
            }
            w => plain.push(w),
        }
    }
    let [spec, target] = plain[..] else { return Err(usage()) };
    let (servers, volume) = spec.split_once(':').ok_or_else(usage)?;
    // A manager listens at its server's own address.
    let own = ServerPaths::here();
    let servers = servers
        .split(',')
        .map(|host| if own.is_here(host) { &own.name } else { host }.to_owned())
        .collect();
    let mut plan =
        Plan { servers, volume: volume.into(), target: target.into(), read_only: false, log: None };
    options.into_iter().try_for_each(|option| plan.take(option))?;
    Ok(plan)
}

/// Options that change nothing here: those of mount(8) itself, and GlusterFS's own.
const IGNORED: &str = " rw defaults _netdev auto noauto user users nouser nofail suid nosuid dev nodev exec noexec \
    atime noatime diratime nodiratime relatime norelatime strictatime sync async remount lazytime nolazytime comment \
    acl selinux log-level fetch-attempts transport direct-io-mode negative-timeout gid-timeout resolve-gids \
    background-qlen congestion-threshold lru-limit invalidate-limit inode-table-size reader-thread-count \
    event-history halo-max-latency mem-accounting fopen-keep-cache use-readdirp dump-fuse ibrix auto-invalidation \
    root-squash no-root-squash oom-score-adj process-name kernel-writeback-cache attr-times-granularity \
    fuse-flush-handle-interrupt fuse-dev-eperm-ratelimit-ns xlator-option ";

impl Plan {
    fn take(&mut self, option: &str) -> Result<(), Failed> {
        let (key, value) = option.split_once('=').unwrap_or((option, ""));
        match key {
            "backup-volfile-servers" | "backupvolfile-server" | "backup-volfile-server" => {
                self.servers.extend(value.split(':').map(str::to_owned));
            }
            "ro" => self.read_only = true,
            "log-file" => self.log = Some(value.into()),
            _ if option.is_empty()
                || key.starts_with("x-")
                || IGNORED.contains(&format!(" {key} ")) => {}
            _ => return Err((format!("Invalid option: {key}"), 1)),
        }
        Ok(())
    }
}

/// The first line is GlusterFS's; what follows says more.
fn carry_out(plan: &Plan) -> Result<(), Failed> {
    let target = plan.target.display();
    if !plan.target.is_dir() {
        let said = "ERROR: Mount point does not exist\nPlease specify a mount point\nUsage:\nman 8 /sbin/mount.glusterfs";
        let way = match plan.target.metadata() {
            Err(e) if e.raw_os_error() == Some(libc::ENOTCONN) => {
                "its client is dead; that mount must be taken away first".into()
            }
            _ => format!("`mkdir -p {target}` makes it"),
        };
        return Err((format!("{said}\n{way}"), 1));
    }
    if is_mounted(&plan.target) {
        let said = format!(
            "/sbin/mount.glusterfs: according to mtab, GlusterFS is already mounted on {target}"
        );
        return Err((said, 32));
    }
    // Managers are started at their first use.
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

/// Whether a volume is mounted there.
fn is_mounted(target: &Path) -> bool {
    let target = std::fs::canonicalize(target).unwrap_or_else(|_| target.into());
    let mounts = std::fs::read_to_string("/proc/self/mounts").unwrap_or_default();
    let mut fields = mounts.lines().map(|line| line.split(' ').collect::<Vec<_>>());
    fields.any(|f| {
        f.len() > 2 && f[2] == "fuse.glusterfs" && Path::new(&f[1].replace("\\040", " ")) == target
    })
}

/// Runs the client until it is in the background. Its log is `/var/log/glusterfs/mnt-gv0.log`.
fn start(plan: &Plan) -> io::Result<()> {
    let name = plan.target.display().to_string().trim_matches('/').replace('/', "-");
    let path =
        plan.log.clone().unwrap_or_else(|| ServerPaths::here().log.join(format!("{name}.log")));
    path.parent().map_or(Ok(()), std::fs::create_dir_all)?;
    let log = OpenOptions::new().create(true).append(true).open(path)?;
    let servers = plan.servers.iter().map(|host| format!("--volfile-server={host}"));
    let volume = format!("--volfile-id={}", plan.volume);
    // As `ps` shows the real one.
    let kind = ["--process-name", "fuse"].map(str::to_owned);
    let mut args: Vec<OsString> =
        kind.into_iter().chain(servers).chain([volume]).map(Into::into).collect();
    args.extend(plan.read_only.then(|| "--read-only".into()));
    args.push(plan.target.clone().into());
    background(&args, log.into())
}
