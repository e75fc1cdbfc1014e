//! `mkfs`, `fdisk`, `parted`, `lsblk` and `blkid` for the spare disk.

use std::ffi::OsString;
use std::process::ExitCode;

use super::size;
use crate::i18n::Message;
use crate::sandbox::spare_disk::{self, DEVICE, FileSystem};
use crate::tools::output::say;
use crate::tools::system::wrapper::{exec_real, fail, name, words};

/// The file system types that `mkfs` accepts for the disk.
const KINDS: &[&str] = &["xfs", "ext4", "ext3", "ext2", "btrfs"];
/// The smallest file system, in bytes.
const MIN_SIZE: u64 = 1 << 20;

/// Returns the value that follows `flag`.
fn value_of<'a>(words: &'a [String], flag: &str) -> Option<&'a str> {
    words.iter().skip_while(|word| *word != flag).nth(1).map(String::as_str)
}

/// Returns the position of the device argument, if there is one. Fails for any device other than
/// the spare disk.
fn find_device(words: &[String]) -> Result<Option<usize>, Message> {
    match words.iter().position(|word| word.starts_with("/dev/") && !word.starts_with("/dev/shm/"))
    {
        Some(index) if !spare_disk::is_device(&words[index]) => {
            Err(Message::new("disk-no-such-device").with("device", &words[index]))
        }
        found => Ok(found),
    }
}

/// `mkfs`, `mkfs.xfs` and `mkfs.ext4`.
pub(in crate::tools::system) fn mkfs(args: &[OsString]) -> ExitCode {
    let words = words(args);
    match find_device(&words) {
        Ok(Some(index)) => {
            format(&words, index).map_or_else(|e| fail(e, 1), |()| ExitCode::SUCCESS)
        }
        Ok(None) if crate::sandbox::shims::real(name()).is_some() => exec_real(args),
        Ok(None) => fail(Message::new("disk-mkfs-usage").with("program", name()), 1),
        Err(error) => fail(error, 1),
    }
}

fn format(words: &[String], device: usize) -> Result<(), Box<dyn std::error::Error>> {
    let program = name();
    let kind = program.strip_prefix("mkfs.").or(value_of(words, "-t")).unwrap_or("ext2");
    if !KINDS.contains(&kind) {
        return Err(Message::new("disk-unknown-type").with("type", kind).into());
    }
    if let Some(point) = spare_disk::mount_points().first() {
        return Err(Message::new("disk-is-mounted").with("path", point.display()).into());
    }
    if let Some(old) = spare_disk::file_system()?
        && kind == "xfs"
        && !words.iter().any(|word| word == "-f")
    {
        return Err(Message::new("disk-has-file-system").with("type", old.kind).into());
    }
    // XFS takes `-d size=SIZE`. The others take a size after the device, in KiB by default.
    let (typed, unit) = if kind == "xfs" {
        let mut options = value_of(words, "-d").into_iter().flat_map(|list| list.split(','));
        (options.find_map(|option| option.strip_prefix("size=")), 1)
    } else {
        (words.get(device + 1).map(String::as_str).filter(|word| !word.starts_with('-')), 1024)
    };
    let size = typed.map_or(Some(spare_disk::SIZE), |text| size::parse(text, unit));
    let size = size
        .filter(|size| (MIN_SIZE..=spare_disk::SIZE).contains(size))
        .ok_or_else(|| Message::new("disk-bad-size").with("size", typed.unwrap_or_default()))?;
    spare_disk::format(&FileSystem {
        kind: kind.into(),
        size,
        uuid: uuid::Uuid::new_v4().to_string(),
        label: value_of(words, "-L").map(String::from),
        mounted_at: None,
    })?;
    let done = Message::new("disk-formatted").with("device", &words[device]).with("type", kind);
    say(&format!("{}\n", done.with("size", size::human(size, 1024))));
    Ok(())
}

/// `fdisk` and `parted`. The disk always has exactly one partition.
pub(in crate::tools::system) fn partition(args: &[OsString]) -> ExitCode {
    let words = words(args);
    let is_listing = words.iter().any(|word| ["-l", "--list", "print"].contains(&word.as_str()));
    match find_device(&words) {
        Err(error) => return fail(error, 1),
        Ok(None) if !is_listing => return exec_real(args),
        Ok(_) if is_listing => {
            let (bytes, sectors) = (spare_disk::SIZE, spare_disk::SIZE / 512);
            say(&format!("Disk /dev/sdb: 1 GiB, {bytes} bytes, {sectors} sectors\n\n"));
            say(&format!("Device     Sectors Size Type\n{DEVICE}  {sectors}   1G Linux\n"));
        }
        Ok(_) => say(&format!("{}\n", Message::new("disk-already-partitioned"))),
    }
    ExitCode::SUCCESS
}

/// `lsblk`. The host's program would list the host's disks, which a world cannot use.
pub(in crate::tools::system) fn lsblk(args: &[OsString]) -> ExitCode {
    let words = words(args);
    if let Err(error) = find_device(&words) {
        return fail(error, 32);
    }
    let is_known = |word: &&String| ["-f", "--fs", "-a"].contains(&word.as_str());
    if words.iter().any(|word| word.starts_with('-') && !is_known(&word)) {
        return fail(Message::new("disk-lsblk-usage"), 1);
    }
    let points = spare_disk::mount_points();
    let point = points.first().map(|point| point.display().to_string()).unwrap_or_default();
    let table = if words.iter().any(|word| word.contains("-f")) {
        let found = spare_disk::file_system().ok().flatten();
        let (kind, label, uuid) = found
            .map(|found| (found.kind, found.label.unwrap_or_default(), found.uuid))
            .unwrap_or_default();
        let header = format!("NAME   FSTYPE LABEL        {:<36} MOUNTPOINTS", "UUID");
        format!("{header}\nsdb\n└─sdb1 {kind:<6} {label:<12} {uuid:<36} {point}")
    } else {
        let header = "NAME   MAJ:MIN RM SIZE RO TYPE MOUNTPOINTS";
        format!("{header}\nsdb      8:16   0   1G  0 disk\n└─sdb1   8:17   0   1G  0 part {point}")
    };
    say(&format!("{}\n", table.trim_end()));
    ExitCode::SUCCESS
}

/// `blkid [-s TAG] [-o value|export] [DEVICE]`.
pub(in crate::tools::system) fn blkid(args: &[OsString]) -> ExitCode {
    let words = words(args);
    match find_device(&words) {
        Err(error) => return fail(error, 2),
        Ok(None) if words.last().is_some_and(|last| std::path::Path::new(last).is_file()) => {
            return exec_real(args);
        }
        Ok(_) => {}
    }
    let found = match spare_disk::file_system() {
        Ok(Some(found)) => found,
        Ok(None) => return ExitCode::from(2),
        Err(error) => return fail(error, 4),
    };
    let tags = [("LABEL", found.label), ("UUID", Some(found.uuid)), ("TYPE", Some(found.kind))];
    let tags = tags
        .into_iter()
        .filter(|(tag, _)| value_of(&words, "-s").is_none_or(|wanted| wanted == *tag))
        .filter_map(|(tag, value)| Some((tag, value?)));
    say(&match value_of(&words, "-o") {
        Some("value") => tags.map(|(_, value)| format!("{value}\n")).collect(),
        Some("export") => tags.map(|(tag, value)| format!("{tag}={value}\n")).collect(),
        _ => {
            let tags: String = tags.map(|(tag, value)| format!(" {tag}=\"{value}\"")).collect();
            format!("{DEVICE}:{tags}\n")
        }
    });
    ExitCode::SUCCESS
}
