//! `/var/lib/lxc`: one directory a container, with its `config` and its `rootfs`.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use include_dir::{Dir, include_dir};

use super::super::config;
use super::super::rootfs_mounts::{DEVICES, Facts};
use super::super::spec::Spec;
use super::{Doing, Error};

/// Configuration files that come with LXC's packages; taken from here where the machine does not have them.
static SHARED: Dir = include_dir!("$CARGO_MANIFEST_DIR/assets/rootfs/config");

/// Where LXC's own shared configuration lies.
pub const SHARED_PATH: &str = "/usr/share/lxc/config";
pub const LXC_PATH: &str = "/var/lib/lxc";

/// One container's place on disk.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContainerDir {
    pub name: String,
}

impl ContainerDir {
    pub fn new(name: &str) -> Self {
        Self { name: name.into() }
    }

    pub fn dir(&self) -> PathBuf {
        Path::new(LXC_PATH).join(&self.name)
    }

    pub fn config_path(&self) -> PathBuf {
        self.dir().join("config")
    }

    /// The path of its root filesystem, unless its `config` says otherwise.
    pub fn rootfs(&self) -> String {
        self.dir().join("rootfs").display().to_string()
    }

    pub fn is_defined(&self) -> bool {
        self.config_path().is_file()
    }

    pub fn spec(&self) -> Result<Spec, Error> {
        let path = self.config_path();
        let text = fs::read_to_string(&path).doing(|| format!("read {}", path.display()))?;
        Ok(Spec::read(&self.name, &config::read(&path.to_string_lossy(), &text, &mut include)?)?)
    }

    /// The path of the monitor's socket, in the directory for things of the moment.
    pub fn socket(&self) -> PathBuf {
        runtime_dir().join(format!("lxc/{}.sock", self.name))
    }
}

/// `$TERRARIUM_RUN`, else `/run/terrarium`.
pub fn runtime_dir() -> PathBuf {
    std::env::var_os("TERRARIUM_RUN").map_or_else(|| "/run/terrarium".into(), PathBuf::from)
}

/// Names of the defined containers, sorted.
pub fn names() -> io::Result<Vec<String>> {
    let entries = match fs::read_dir(LXC_PATH) {
        Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let names = entries.filter_map(|e| e.ok()?.file_name().into_string().ok());
    let mut names: Vec<String> = names.filter(|n| ContainerDir::new(n).is_defined()).collect();
    names.sort();
    Ok(names)
}

/// Finds what `lxc.include` names: a file, the `*.conf` of a directory, or one of LXC's shared files, from our own even
/// where the machine has LXC's: a world is the same on every machine.
fn include(path: &str) -> Result<Vec<(String, String)>, String> {
    if let Some(text) = shared(path) {
        return Ok(vec![(path.into(), text)]);
    }
    let read = |p: &Path| fs::read_to_string(p).map(|text| (p.display().to_string(), text));
    let there = Path::new(path);
    if there.is_dir() {
        let mut files: Vec<_> =
            fs::read_dir(there).map_err(|e| e.to_string())?.flatten().map(|e| e.path()).collect();
        files.retain(|f| f.extension().is_some_and(|e| e == "conf"));
        files.sort();
        return files
            .iter()
            .map(|f| read(f).map_err(|e| format!("{}: {e}", f.display())))
            .collect();
    }
    read(there).map(|file| vec![file]).map_err(|e| e.to_string())
}

/// One of LXC's shared files from our own: `…/debian.common.conf`. Those of a distribution that has none of its own are
/// the common ones.
fn shared(path: &str) -> Option<String> {
    let name = Path::new(path).strip_prefix(SHARED_PATH).ok()?.to_str()?;
    if name == "common.conf.d" || name == "common.conf.d/" {
        return Some(String::new());
    }
    let common = name.strip_suffix(".common.conf").map(|_| "common.conf");
    let file = SHARED.get_file(name).or_else(|| SHARED.get_file(common?))?;
    file.contents_utf8().map(str::to_string)
}

/// Finds out what the machine offers for a plan.
pub fn facts(spec: &Spec) -> Facts {
    let devices = DEVICES
        .iter()
        .filter(|d| Path::new("/dev").join(d).exists())
        .map(|d| (*d).to_string())
        .collect();
    let own_program = own_program().map(|p| p.display().to_string());
    Facts { devices, tty_group: has_tty_group(), own_network: !spec.shares_network(), own_program }
}

/// Whether group 5 (`tty`) exists in our user namespace.
fn has_tty_group() -> bool {
    let map = fs::read_to_string("/proc/self/gid_map").unwrap_or_default();
    map.lines().any(|line| {
        let mut fields = line.split_whitespace().filter_map(|field| field.parse::<u32>().ok());
        fields
            .next()
            .is_some_and(|first| first <= 5 && fields.nth(1).is_some_and(|count| 5 - first < count))
    })
}

/// Our own program, where it can be bound from.
pub fn own_program() -> Option<PathBuf> {
    std::env::current_exe().ok().filter(|p| p.is_file())
}
