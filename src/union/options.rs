//! Parses the options of `mount -t aufs -o …`. [`super::change_branches`] applies them.
//!
//! [`parse`] splits a comma-separated list into the union's own options, generic mount flags and
//! warnings. Both `br:/a:/b` and `br=/a:/b` are accepted. A path cannot contain a comma, a colon or
//! an equals sign, and there is no way to escape them.

pub use super::permission::{Access, CopyOnOpen, Permission};
use super::policy::{CopyUp, Create};
use crate::i18n::Message;

/// One `PATH[=PERM[+ATTR]…]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BranchSpec {
    pub path: String,
    /// The permission, if one was given. The first branch defaults to `rw` unless the mount is
    /// `ro`. All other branches default to `ro`.
    pub permission: Option<Permission>,
}

/// How changes made directly in a branch are detected ("user's direct branch access").
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Udba {
    /// Direct changes are not detected, and the kernel's caches are trusted.
    None,
    /// Every access revalidates, which is strict but slow.
    Reval,
    /// The branches are watched and the kernel's caches are invalidated.
    #[default]
    Notify,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Opt {
    /// `br=`, `br:`, `dirs=`: branches, topmost first.
    Branches(Vec<BranchSpec>),
    /// `add:IDX:BR`, `ins:IDX:BR`.
    Add(i64, BranchSpec),
    /// `append:BR`: adds a branch at the bottom.
    Append(BranchSpec),
    /// `prepend:BR`: adds a branch at the top.
    Prepend(BranchSpec),
    /// `del:PATH`.
    Del(String),
    /// `mod:PATH=PERM`.
    Mod(String, Permission),
    /// `create=`.
    Create(Create),
    /// `udba=`.
    Udba(Udba),
    /// `ro`, `rw`.
    ReadOnly(bool),
    /// `cpup=`.
    CopyUp(CopyUp),
    /// `sum`, `nosum`.
    Sum(bool),
    /// `diropq=a`, `diropq=w`.
    AlwaysOpaque(bool),
    /// `plink`, `noplink`.
    Plink(bool),
    /// `shwh`, `noshwh`.
    ShowWhiteouts(bool),
}

/// A parsed option list.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Options {
    /// The union's own options, in the order given.
    pub own: Vec<Opt>,
    /// Flags for the kernel or the daemon, such as `nosuid`, `remount` and `passthrough`.
    pub flags: Vec<String>,
    /// Translated warnings about options that were ignored or changed.
    pub warnings: Vec<String>,
}

impl Options {
    pub fn has(&self, flag: &str) -> bool {
        self.flags.iter().any(|f| f == flag)
    }
}

/// Why an option list was refused.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OptionError {
    #[error("{}", Message::new("union-unknown-option").with("option", .0))]
    Unknown(String),
    /// The option, and the id of the message that says what is wrong with it.
    #[error("{}", Message::new(.1).with("option", .0))]
    Bad(String, &'static str),
}

/// Parses an option list. An unknown option is an error.
pub fn parse(list: &str) -> Result<Options, OptionError> {
    parse_with(list, false)
}

/// Parses an option list. If `sloppy` is true (`mount -s`), an unknown option is only a warning.
pub(crate) fn parse_with(list: &str, sloppy: bool) -> Result<Options, OptionError> {
    let mut options = Options::default();
    for word in list.split(',').filter(|word| !word.is_empty()) {
        match parse_one(word, &mut options) {
            Err(OptionError::Unknown(option)) if sloppy => {
                let warning = Message::new("union-option-ignored").with("option", option);
                options.warnings.push(warning.to_string());
            }
            other => other?,
        }
    }
    Ok(options)
}

/// The flag that lets the kernel read and write branch files without the daemon.
pub(crate) const PASSTHROUGH: &str = "passthrough";
/// The flag that makes writes to a newly created file bypass the page cache.
pub(crate) const DIRECT_CREATE: &str = "direct_create";

/// Generic mount flags. They include the flags of a FUSE mount, because `mount -o remount` passes
/// the mount's current flags to the helper.
const FLAGS: &str = "\
    remount nosuid suid nodev dev noexec exec noatime atime nodiratime diratime relatime \
    norelatime strictatime nostrictatime lazytime nolazytime sync async dirsync silent loud auto \
    noauto user nouser users owner group _netdev nofail defaults allow_other default_permissions \
    nosymfollow symfollow iversion noiversion mand nomand";
const FLAG_KEYS: &str = "\
    user_id group_id max_read blksize rootmode fd x- comment context subtype fsname";

/// Options that are accepted silently, because they are obsolete in AUFS, do not apply to FUSE, or
/// describe what this mount always does.
const IGNORED: &str = "\
    noxino trunc_xino notrunc_xino trunc_xib notrunc_xib clean_plink dirperm1 nodlgt acl verbose \
    v noverbose quiet q warn_perm nowarn_perm nodio dio nodirren nopoll";
const IGNORED_KEYS: &str = "\
    xino trunc_xino trunc_xino_path itrunc_xino si debug delete imap dirwh rdcache rdblk rdhash";

/// Returns true if a space-separated list contains the word.
fn among(list: &str, word: &str) -> bool {
    list.split(' ').any(|one| one == word)
}

fn parse_one(word: &str, options: &mut Options) -> Result<(), OptionError> {
    let (key, value) = match word.find(['=', ':']) {
        Some(at) => (&word[..at], Some(&word[at + 1..])),
        None => (word, None),
    };
    let own = match (key, value) {
        ("br" | "dirs", Some(list)) => Opt::Branches(branch_list(list, &mut options.warnings)),
        ("add" | "ins", Some(v)) => add(word, v, &mut options.warnings)?,
        ("append", Some(v)) => Opt::Append(branch(v, &mut options.warnings)),
        ("prepend", Some(v)) => Opt::Prepend(branch(v, &mut options.warnings)),
        ("del", Some(v)) if !v.is_empty() => Opt::Del(v.to_owned()),
        ("mod", Some(v)) => modify(word, v, &mut options.warnings)?,
        ("create" | "create_policy", Some(v)) => Opt::Create(create(word, v)?),
        ("udba", Some(v)) => Opt::Udba(udba(word, v)?),
        ("cpup" | "copyup" | "copyup_policy", Some(v)) => Opt::CopyUp(copy_up(word, v)?),
        ("diropq", Some("a" | "always")) => Opt::AlwaysOpaque(true),
        ("diropq", Some("w" | "whiteouted")) => Opt::AlwaysOpaque(false),
        ("sum" | "nosum" | "wsum", None) => Opt::Sum(key == "sum"),
        ("plink" | "noplink", None) => Opt::Plink(key == "plink"),
        ("shwh" | "noshwh", None) => Opt::ShowWhiteouts(key == "shwh"),
        ("droplvl", level) => return drop_level(word, level.unwrap_or(""), options),
        ("ephemeral", None) => return drop_level(word, "3", options),
        ("ro", None) => Opt::ReadOnly(true),
        ("rw", None) => Opt::ReadOnly(false),
        _ => return other(word, key, value, options),
    };
    options.own.push(own);
    Ok(())
}

/// Handles generic flags, ignored options and errors.
fn other(
    word: &str,
    key: &str,
    value: Option<&str>,
    options: &mut Options,
) -> Result<(), OptionError> {
    match (key, value) {
        (_, None) if among(FLAGS, key) || [PASSTHROUGH, DIRECT_CREATE].contains(&key) => {
            options.flags.push(key.to_owned());
        }
        ("nodirperm1", None) => options.warnings.push(Message::new("union-nodirperm1").to_string()),
        ("diropq", _) => return Err(OptionError::Bad(word.to_owned(), "union-bad-diropq")),
        _ if among(IGNORED, word) => {}
        ("br" | "dirs" | "add" | "ins" | "append" | "prepend" | "del" | "mod", _) => {
            return Err(OptionError::Bad(word.to_owned(), "union-needs-directory"));
        }
        ("create" | "cpup" | "udba", _) => {
            return Err(OptionError::Bad(word.to_owned(), "union-needs-value"));
        }
        (_, Some(_)) if among(IGNORED_KEYS, key) => {}
        _ if FLAG_KEYS.split(' ').any(|k| key == k || (k.ends_with('-') && key.starts_with(k))) => {
            options.flags.push(word.to_owned())
        }
        _ => return Err(OptionError::Unknown(key.to_owned())),
    }
    Ok(())
}

/// Parses a list of branches. An empty item ends the list silently, as in AUFS.
fn branch_list(list: &str, warnings: &mut Vec<String>) -> Vec<BranchSpec> {
    list.split(':').take_while(|item| !item.is_empty()).map(|item| branch(item, warnings)).collect()
}

fn branch(item: &str, warnings: &mut Vec<String>) -> BranchSpec {
    let (path, permission) = match item.split_once('=') {
        Some((path, words)) => (path, Some(Permission::parse(words, warnings))),
        None => (item, None),
    };
    BranchSpec { path: path.to_owned(), permission }
}

/// Expands `droplvl=N`, which trades features for speed. A negative level restores the defaults.
fn drop_level(word: &str, level: &str, options: &mut Options) -> Result<(), OptionError> {
    let level = level.parse::<i32>().ok().filter(|level| (1..=3).contains(&level.unsigned_abs()));
    let level = level.ok_or_else(|| OptionError::Bad(word.to_owned(), "union-bad-droplvl"))?;
    if level > 0 {
        options.flags.push("noatime".to_owned());
    } else {
        options.flags.retain(|flag| flag != "noatime");
    }
    options.own.push(Opt::Udba(if level > 0 { Udba::None } else { Udba::default() }));
    options.own.extend((level.abs() == 3).then_some(Opt::Plink(level < 0)));
    Ok(())
}

fn add(word: &str, value: &str, warnings: &mut Vec<String>) -> Result<Opt, OptionError> {
    let bad = || OptionError::Bad(word.to_owned(), "union-bad-add");
    let (index, item) = value.split_once(':').ok_or_else(bad)?;
    if item.is_empty() {
        return Err(bad());
    }
    Ok(Opt::Add(index.parse().map_err(|_| bad())?, branch(item, warnings)))
}

fn modify(word: &str, value: &str, warnings: &mut Vec<String>) -> Result<Opt, OptionError> {
    let bad = OptionError::Bad(word.to_owned(), "union-bad-mod");
    let (path, words) = value.split_once('=').ok_or(bad)?;
    Ok(Opt::Mod(path.to_owned(), Permission::parse(words, warnings)))
}

fn udba(word: &str, value: &str) -> Result<Udba, OptionError> {
    match value {
        "none" => Ok(Udba::None),
        "reval" => Ok(Udba::Reval),
        "notify" | "fsnotify" => Ok(Udba::Notify),
        _ => Err(OptionError::Bad(word.to_owned(), "union-bad-udba")),
    }
}

fn copy_up(word: &str, value: &str) -> Result<CopyUp, OptionError> {
    match value {
        "tdp" | "top-down-parent" => Ok(CopyUp::TopDownParent),
        "bup" | "bottom-up-parent" => Ok(CopyUp::BottomUpParent),
        "bu" | "bottom-up" => Ok(CopyUp::BottomUp),
        _ => Err(OptionError::Bad(word.to_owned(), "union-bad-cpup")),
    }
}

/// The default and the maximum time for which free space is cached, in seconds.
const MFS_SECS: u64 = 30;
const MFS_SECS_MAX: u64 = 3600;

/// Parses `POLICY[:LOW][:SECONDS]`.
fn create(word: &str, value: &str) -> Result<Create, OptionError> {
    let bad = |id| OptionError::Bad(word.to_owned(), id);
    let seconds = |rest: &[&str]| match rest {
        [] => Ok(MFS_SECS),
        [text] => {
            text.parse().ok().filter(|secs| *secs <= MFS_SECS_MAX).ok_or(bad("union-bad-seconds"))
        }
        _ => Err(bad("union-bad-create")),
    };
    let threshold = |rest: &[&str]| {
        let low = rest.first().and_then(|low| low.parse::<u64>().ok());
        Ok((low.ok_or(bad("union-bad-threshold"))?, seconds(&rest[1..])?))
    };
    match &value.split(':').collect::<Vec<_>>()[..] {
        ["tdp" | "top-down-parent"] => Ok(Create::TopDownParent),
        ["rr" | "round-robin"] => Ok(Create::RoundRobin),
        ["mfs" | "most-free-space", rest @ ..] => Ok(Create::MostFree { secs: seconds(rest)? }),
        ["pmfs", rest @ ..] => Ok(Create::ParentMostFree { secs: seconds(rest)? }),
        ["tdmfs" | "top-down-mfs", rest @ ..] => {
            threshold(rest).map(|(low, secs)| Create::TopDownMostFree { low, secs })
        }
        ["mfsrr" | "most-free-space-round-robin", rest @ ..] => {
            threshold(rest).map(|(low, secs)| Create::MostFreeRoundRobin { low, secs })
        }
        ["pmfsrr", rest @ ..] => {
            threshold(rest).map(|(low, secs)| Create::ParentMostFreeRoundRobin { low, secs })
        }
        _ => Err(bad("union-bad-create")),
    }
}

#[cfg(test)]
mod tests;
