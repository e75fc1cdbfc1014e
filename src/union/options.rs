//! The options of `mount -t aufs -o …`: their grammar, and nothing but their grammar.
//!
//! [`parse`] reads a comma-separated list into [`Options`]: what is ours in the order given, the flags that any mount
//! has, and warnings. Both spellings are read, `br:/a:/b` and `br=/a:/b`. A path ends at the first `=`; commas, colons
//! and equals signs cannot be part of one and there is no escape. Applying them is [`super::change_branches`]'s work: at mount by
//! class (flags, branches), at remount strictly from left to right.

use super::policy::Create;

/// What a branch may be used for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Access {
    /// Read and write; its whiteouts count.
    Rw,
    /// Read only; its whiteouts do not count unless `+wh`.
    Ro,
    /// Read only for real: it never changes, so it is not watched.
    Rr,
}

/// A branch permission with its attributes, as in `ro+wh`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Permission {
    pub access: Access,
    /// `+wh`: whiteouts on a read-only branch count.
    pub wh: bool,
}

impl Permission {
    /// A permission without attributes.
    pub const fn plain(access: Access) -> Self {
        Self { access, wh: false }
    }

    /// Whether whiteouts and opaque marks on the branch count.
    pub fn honours_whiteouts(self) -> bool {
        self.access == Access::Rw || self.wh
    }

    /// Packs into one word, so that a live branch's permission can be read without a lock.
    pub fn pack(self) -> u32 {
        self.access as u32 | u32::from(self.wh) << 2
    }

    /// The inverse of [`Permission::pack`].
    pub fn unpack(word: u32) -> Self {
        let access = [Access::Rw, Access::Ro, Access::Rr][(word & 3).min(2) as usize];
        Self { access, wh: word & 4 != 0 }
    }
}

impl std::fmt::Display for Permission {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(
            f,
            "{}{}",
            format!("{:?}", self.access).to_lowercase(),
            if self.wh { "+wh" } else { "" }
        )
    }
}

/// One `PATH[=PERM[+ATTR]…]`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BranchSpec {
    pub path: String,
    /// Its permission; `None`: `rw` for the first branch of a union that is not mounted `ro`, else `ro`.
    pub permission: Option<Permission>,
}

/// How direct changes of branches are noticed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Udba {
    /// Not at all: the kernel's caches are trusted.
    None,
    /// Every access looks again: strict, slow.
    Reval,
    /// The branches are watched and the kernel's caches corrected. The default here.
    #[default]
    Notify,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Opt {
    /// `br=`, `br:`, `dirs=`: branches, topmost first.
    Branches(Vec<BranchSpec>),
    /// `add:IDX:BR`, `ins:IDX:BR`.
    Add(i64, BranchSpec),
    /// `append:BR`: at the bottom.
    Append(BranchSpec),
    /// `prepend:BR`: on top.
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
}

/// What an option list says.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Options {
    /// The union's own, in the order given.
    pub own: Vec<Opt>,
    /// Flags of any mount: `nosuid`, `noatime`, `remount`.
    pub flags: Vec<String>,
    /// What was accepted in a way that should be said.
    pub warnings: Vec<String>,
}

impl Options {
    pub fn has(&self, flag: &str) -> bool {
        self.flags.iter().any(|f| f == flag)
    }
}

/// Why an option list was refused: one line that says what and what to try.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OptionError {
    #[error(
        "terrarium has no option \"{0}\"; branches are written dirs=DIR:DIR (see mount.aufs --help)"
    )]
    Unknown(String),
    #[error("\"{0}\": {1}")]
    Bad(String, &'static str),
}

pub fn parse(list: &str) -> Result<Options, OptionError> {
    let mut options = Options::default();
    list.split(',')
        .filter(|word| !word.is_empty())
        .try_for_each(|word| parse_one(word, &mut options))?;
    Ok(options)
}

/// Flags of any mount, and what the kernel shows of a FUSE mount (`mount -o remount` repeats it).
const FLAGS: &str = "\
    remount nosuid suid nodev dev noexec exec noatime atime nodiratime diratime relatime norelatime strictatime \
    nostrictatime lazytime nolazytime sync async dirsync silent loud auto noauto user nouser users owner group \
    _netdev nofail defaults allow_other default_permissions nosymfollow symfollow iversion noiversion mand \
    nomand";
const FLAG_KEYS: &str = "\
    user_id group_id max_read blksize rootmode fd x- comment context subtype fsname";

/// Accepted without effect, as in AUFS, because FUSE leaves nothing to do, or because it is so here anyway.
const IGNORED: &str = "\
    noxino trunc_xino notrunc_xino trunc_xib notrunc_xib clean_plink plink dirperm1 nodlgt acl verbose v \
    noverbose quiet q warn_perm nowarn_perm nodio dio nodirren nosum wsum noshwh diropq=w cpup=tdp";
const IGNORED_KEYS: &str = "\
    xino trunc_xino trunc_xino_path itrunc_xino si debug delete imap dirwh rdcache rdblk rdhash";

/// Whether a word stands in a list of words.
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
        ("ro", None) => Opt::ReadOnly(true),
        ("rw", None) => Opt::ReadOnly(false),
        _ => return other(word, key, value, options),
    };
    options.own.push(own);
    Ok(())
}

/// Options that are not the union's own, or not had.
fn other(
    word: &str,
    key: &str,
    value: Option<&str>,
    options: &mut Options,
) -> Result<(), OptionError> {
    match (key, value) {
        (_, None) if among(FLAGS, key) => options.flags.push(key.to_owned()),
        _ if among(IGNORED, word) => {}
        ("br" | "dirs" | "add" | "ins" | "append" | "prepend" | "del" | "mod", _) => {
            return Err(OptionError::Bad(
                word.to_owned(),
                "needs a directory, as in append:/dir=ro",
            ));
        }
        ("create" | "udba", _) => return Err(OptionError::Bad(word.to_owned(), "needs a value")),
        (_, Some(_)) if among(IGNORED_KEYS, key) => {}
        _ if FLAG_KEYS.split(' ').any(|k| key == k || (k.ends_with('-') && key.starts_with(k))) => {
            options.flags.push(word.to_owned())
        }
        _ => return Err(OptionError::Unknown(key.to_owned())),
    }
    Ok(())
}

/// An empty item ends the list silently, as in AUFS.
fn branch_list(list: &str, warnings: &mut Vec<String>) -> Vec<BranchSpec> {
    list.split(':').take_while(|item| !item.is_empty()).map(|item| branch(item, warnings)).collect()
}

fn branch(item: &str, warnings: &mut Vec<String>) -> BranchSpec {
    let (path, permission) = match item.split_once('=') {
        Some((path, words)) => (path, Some(permission(words, warnings))),
        None => (item, None),
    };
    BranchSpec { path: path.to_owned(), permission }
}

/// Reads `PERM[+ATTR]…`. An unknown permission is `ro`; an unknown attribute is dropped.
fn permission(words: &str, warnings: &mut Vec<String>) -> Permission {
    let mut words = words.split('+');
    let mut permission = Permission::plain(match words.next().unwrap_or("") {
        "rw" => Access::Rw,
        "ro" | "" => Access::Ro,
        "rr" => Access::Rr,
        other => {
            warnings.push(format!("unknown branch permission \"{other}\": ro is taken"));
            Access::Ro
        }
    });
    for word in words {
        match word {
            "wh" if permission.access != Access::Rw => permission.wh = true,
            "wh" => {
                warnings.push("branch attribute +wh means nothing on rw and is dropped".to_owned())
            }
            _ => warnings.push(format!("terrarium has no branch attribute +{word}: it is dropped")),
        }
    }
    permission
}

fn add(word: &str, value: &str, warnings: &mut Vec<String>) -> Result<Opt, OptionError> {
    let bad = || OptionError::Bad(word.to_owned(), "is written add:INDEX:DIR[=PERM]");
    let (index, item) = value.split_once(':').ok_or_else(bad)?;
    if item.is_empty() {
        return Err(bad());
    }
    Ok(Opt::Add(index.parse().map_err(|_| bad())?, branch(item, warnings)))
}

fn modify(word: &str, value: &str, warnings: &mut Vec<String>) -> Result<Opt, OptionError> {
    let bad = OptionError::Bad(word.to_owned(), "is written mod:DIR=PERM");
    let (path, words) = value.split_once('=').ok_or(bad)?;
    Ok(Opt::Mod(path.to_owned(), permission(words, warnings)))
}

fn udba(word: &str, value: &str) -> Result<Udba, OptionError> {
    match value {
        "none" => Ok(Udba::None),
        "reval" => Ok(Udba::Reval),
        "notify" | "fsnotify" => Ok(Udba::Notify),
        _ => Err(OptionError::Bad(word.to_owned(), "is none, reval or notify")),
    }
}

/// Seconds for which free space is remembered when nothing is said.
const MFS_SECS: u64 = 30;
/// The most that may be said.
const MFS_SECS_MAX: u64 = 3600;

fn create(word: &str, value: &str) -> Result<Create, OptionError> {
    let (name, seconds) =
        value.split_once(':').map_or((value, None), |(name, seconds)| (name, Some(seconds)));
    match (name, seconds) {
        ("tdp" | "top-down-parent", None) => Ok(Create::TopDownParent),
        ("rr" | "round-robin", None) => Ok(Create::RoundRobin),
        ("mfs" | "most-free-space", None) => Ok(Create::MostFree { secs: MFS_SECS }),
        ("mfs" | "most-free-space", Some(seconds)) => {
            let secs = seconds.parse().ok().filter(|secs| *secs <= MFS_SECS_MAX);
            let secs =
                secs.ok_or_else(|| OptionError::Bad(word.to_owned(), "seconds are 0 to 3600"))?;
            Ok(Create::MostFree { secs })
        }
        _ => Err(OptionError::Bad(word.to_owned(), "is tdp, rr or mfs")),
    }
}

#[cfg(test)]
mod tests;
