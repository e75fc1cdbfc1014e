//! `mount` and `umount`: the host's programs, with four additions.
//!
//! * The spare disk can be mounted by device, UUID or label, and from fstab.
//! * An overlay gets the option `userxattr`, which the kernel requires in a user namespace.
//! * `mount -t aufs` lists the unions, which the kernel calls `fuse.aufs`.
//! * Listings show the spare disk under its own name, and omit the other servers' layers.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{ExitCode, Stdio};

use crate::i18n::Message;
use crate::sandbox::layers::OTHER_SERVERS;
use crate::sandbox::mounts::unescape;
use crate::sandbox::spare_disk::{self, DEVICE};
use crate::tools::output::say;
use crate::tools::system::wrapper::{exec_real, exit_code, fail, real, run, warn, words};

/// The exit code of mount(8) for a failed mount.
const FAILED: u8 = 32;
/// An fstab that exceeds this size is passed to mount(8) without being read.
const MAX_FSTAB_BYTES: u64 = 1 << 20;

/// A mount request from the command line or from a line of fstab.
#[derive(Debug, Default)]
struct Request {
    operands: Vec<String>,
    kind: Option<String>,
    options: Vec<String>,
    all: bool,
    /// Whether there is a flag that only mount(8) understands, such as `--bind` or `--help`.
    is_special: bool,
}

impl Request {
    fn parse(words: &[String]) -> Self {
        let mut request = Self::default();
        let mut words = words.iter().cloned();
        while let Some(word) = words.next() {
            if let Some(long) = word.strip_prefix("--") {
                let (name, value) =
                    long.split_once('=').map_or((long, None), |(n, v)| (n, Some(v)));
                let letter = match name {
                    "types" => 't',
                    "options" => 'o',
                    "label" => 'L',
                    "uuid" => 'U',
                    "all" => 'a',
                    "read-only" => 'r',
                    "verbose" | "rw" | "no-mtab" | "show-labels" => 'v',
                    _ => '?',
                };
                request.apply(letter, || value.map(String::from).or_else(|| words.next()));
            } else if let Some(cluster) = word.strip_prefix('-') {
                let mut letters = cluster.chars();
                while let Some(letter) = letters.next() {
                    request.apply(letter, || {
                        let rest: String = letters.by_ref().collect();
                        if rest.is_empty() { words.next() } else { Some(rest) }
                    });
                }
            } else {
                request.operands.push(word);
            }
        }
        request
    }

    /// Applies one flag. Calls `value` if the flag takes a value.
    fn apply(&mut self, letter: char, value: impl FnOnce() -> Option<String>) {
        match letter {
            't' => self.kind = value(),
            'o' => self.options.extend(value().unwrap_or_default().split(',').map(String::from)),
            'L' => self.operands.insert(0, format!("LABEL={}", value().unwrap_or_default())),
            'U' => self.operands.insert(0, format!("UUID={}", value().unwrap_or_default())),
            'a' => self.all = true,
            'r' => self.options.push("ro".into()),
            'v' | 'w' | 'n' | 'l' => {}
            _ => self.is_special = true,
        }
    }

    /// Parses a line of fstab(5). Returns `None` for a comment or an incomplete line.
    fn from_fstab(line: &str) -> Option<Self> {
        let decode = |field: &str| unescape(field.as_bytes()).to_string_lossy().into_owned();
        let mut fields = line.split_whitespace().map(decode);
        let operands = vec![fields.next().filter(|it| !it.starts_with('#'))?, fields.next()?];
        let kind = fields.next();
        let options = fields.next().unwrap_or_default().split(',').map(String::from).collect();
        Some(Self { operands, kind, options, ..Self::default() })
    }

    fn has(&self, option: &str) -> bool {
        self.options.iter().any(|other| other == option)
    }

    /// Returns true if the source is the spare disk.
    fn is_spare_disk(&self) -> bool {
        let Some(source) = self.operands.first() else { return false };
        let Some((tag @ ("UUID" | "LABEL"), value)) = source.split_once('=') else {
            return spare_disk::is_device(source);
        };
        let Ok(Some(found)) = spare_disk::file_system() else { return false };
        let own = if tag == "UUID" { Some(found.uuid) } else { found.label };
        own.as_deref() == Some(value.trim_matches('"'))
    }

    fn needs_userxattr(&self) -> bool {
        self.kind.as_deref() == Some("overlay") && !self.has("userxattr") && !self.has("remount")
    }
}

fn read_fstab() -> String {
    let bytes = crate::files::read_limited(Path::new("/etc/fstab"), MAX_FSTAB_BYTES);
    String::from_utf8_lossy(&bytes.unwrap_or_default()).into_owned()
}

/// `mount`.
pub(in crate::tools::system) fn mount(args: &[OsString]) -> ExitCode {
    let mut request = Request::parse(&words(args));
    if request.is_special || request.has("remount") {
        return exec_real(args);
    }
    if request.all {
        let kind = spare_disk::file_system().ok().flatten().map(|found| found.kind);
        let includes_disk = request.kind.is_none() || request.kind == kind;
        let code = if includes_disk { mount_spare_disk_from_fstab() } else { 0 };
        return ExitCode::from(code.max(mount_rest_of_fstab(args)));
    }
    if request.operands.is_empty() {
        return list(request.kind.as_deref());
    }
    if let [only] = &request.operands[..] {
        let is_same = |other: &String| Path::new(other) == Path::new(only);
        let fstab = read_fstab();
        let mut entries = fstab.lines().filter_map(Request::from_fstab);
        if let Some(mut entry) = entries.find(|entry| entry.operands.iter().any(is_same)) {
            entry.options.append(&mut request.options);
            request = entry;
        }
    }
    if request.is_spare_disk() {
        return ExitCode::from(mount_spare_disk(&request));
    }
    if request.needs_userxattr() {
        return exec_real(&[args, &["-o".into(), "userxattr".into()]].concat());
    }
    let source = &request.operands[0];
    let is_bind = request.has("bind") || request.has("rbind");
    let is_block_type = |kind: &String| kind == "xfs" || kind.starts_with("ext") || kind == "auto";
    if !is_bind && request.operands.len() == 2 && request.kind.as_ref().is_none_or(is_block_type) {
        if request.has("loop") || Path::new(source).is_file() {
            return fail(Message::new("disk-no-loop-devices"), FAILED);
        }
        if source.starts_with("/dev/") && !Path::new(source).exists() {
            return fail(Message::new("disk-no-such-device").with("device", source), FAILED);
        }
    }
    exec_real(args)
}

/// Mounts the spare disk and returns the exit code.
fn mount_spare_disk(request: &Request) -> u8 {
    let attach = || -> Result<(), Box<dyn std::error::Error>> {
        let target = request.operands.get(1).ok_or(Message::new("disk-not-in-fstab"))?;
        let found = spare_disk::file_system()?.ok_or(Message::new("disk-not-formatted"))?;
        if let Some(kind) = request.kind.as_ref().filter(|it| **it != found.kind && *it != "auto") {
            let wrong = Message::new("disk-wrong-type").with("type", found.kind);
            return Err(wrong.with("asked", kind).into());
        }
        if is_mounted_at(target) {
            return Err(Message::new("disk-is-mounted").with("path", target).into());
        }
        if !Path::new(target).is_dir() {
            return Err(Message::new("disk-no-mount-point").with("path", target).into());
        }
        Ok(spare_disk::attach(Path::new(target), request.has("ro"))?)
    };
    attach().inspect_err(|error| warn(error)).map_or(FAILED, |()| 0)
}

fn is_mounted_at(target: &str) -> bool {
    fs::canonicalize(target).is_ok_and(|target| spare_disk::mount_points().contains(&target))
}

/// Mounts the spare disk wherever fstab lists it, and returns the exit code.
pub(in crate::tools::system) fn mount_spare_disk_from_fstab() -> u8 {
    let fstab = read_fstab();
    let entries = fstab.lines().filter_map(Request::from_fstab).filter(Request::is_spare_disk);
    let due = entries.filter(|entry| !entry.has("noauto") && !is_mounted_at(&entry.operands[1]));
    due.map(|entry| mount_spare_disk(&entry)).max().unwrap_or(0)
}

/// Runs mount(8) on a copy of fstab that omits the spare disk, and returns its exit code.
pub(in crate::tools::system) fn mount_rest_of_fstab(args: &[OsString]) -> u8 {
    let fstab = read_fstab();
    let adapt = |line: &str| match Request::from_fstab(line) {
        // Replace the entry with an empty line, so that the line numbers in mount's messages stay
        // correct.
        Some(entry) if entry.is_spare_disk() => "\n".into(),
        Some(entry) if entry.needs_userxattr() => {
            let fields: Vec<&str> = line.split_whitespace().take(4).collect();
            format!("{},userxattr 0 0\n", fields.join(" "))
        }
        _ => format!("{line}\n"),
    };
    let adapted: String = fstab.lines().map(adapt).collect();
    let Ok(mut command) = real("mount").inspect_err(|missing| warn(missing)) else { return 127 };
    command.args(args);
    if adapted == fstab {
        return run(&mut command);
    }
    let copy = format!("/run/fstab.{}", std::process::id());
    if let Err(error) = fs::write(&copy, adapted) {
        warn(format!("{copy}: {error}"));
        return FAILED;
    }
    let code = run(command.args(["--fstab", &copy]));
    let _ = fs::remove_file(copy);
    code
}

/// Lists the mounts, or those whose type is in the comma-separated list `kinds`.
fn list(kinds: Option<&str>) -> ExitCode {
    let output = match real("mount").map(|mut mount| mount.stderr(Stdio::inherit()).output()) {
        Ok(Ok(output)) => output,
        Ok(Err(error)) => return fail(error, 126),
        Err(missing) => return fail(missing, 127),
    };
    let (disk, points) = (spare_disk::file_system().ok().flatten(), spare_disk::mount_points());
    let is_excluding = kinds.is_some_and(|kinds| kinds.starts_with("no"));
    let is_named = |kind: &str| {
        let mut names = kinds.into_iter().flat_map(|kinds| kinds.split(','));
        names.any(|name| name == kind || is_excluding && name.strip_prefix("no") == Some(kind))
    };
    let adapt = |line: &str| {
        // SOURCE on TARGET type KIND (OPTIONS)
        let (mut source, rest) = line.split_once(" on ")?;
        let (target, rest) = rest.rsplit_once(" type ")?;
        let (mut kind, options) = rest.split_once(' ')?;
        if let Some(disk) = disk.as_ref().filter(|_| points.contains(&PathBuf::from(target))) {
            (source, kind) = (DEVICE, &disk.kind);
        }
        // `-t aufs` and `-t glusterfs` also select the FUSE file systems of those names.
        kind = kind.strip_prefix("fuse.").filter(|short| is_named(short)).unwrap_or(kind);
        let is_wanted = kinds.is_none() || is_named(kind) != is_excluding;
        (is_wanted && !target.starts_with(OTHER_SERVERS))
            .then(|| format!("{source} on {target} type {kind} {options}\n"))
    };
    say(&String::from_utf8_lossy(&output.stdout).lines().filter_map(adapt).collect::<String>());
    ExitCode::from(exit_code(output.status))
}

/// `umount`.
pub(in crate::tools::system) fn umount(args: &[OsString]) -> ExitCode {
    let Some(point) = spare_disk::mount_points().pop() else { return exec_real(args) };
    let is_disk = |arg: &OsString| arg.to_str().is_some_and(spare_disk::is_device);
    let args = args.iter().map(|arg| if is_disk(arg) { point.as_os_str() } else { arg });
    let code = match real("umount") {
        Ok(mut umount) => run(umount.args(args)),
        Err(missing) => return fail(missing, 127),
    };
    spare_disk::record_mount_point().map_or_else(|error| fail(error, FAILED), |()| code.into())
}
