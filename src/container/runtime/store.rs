//! `/var/lib/lxc`: one directory for each container, with its `config` and its `rootfs`.

use std::fs;
use std::io;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::sync::LazyLock;

use include_dir::{Dir, include_dir};
use xxhash_rust::xxh64::xxh64;

use super::super::config::{self, Entry};
use super::super::image::DEFAULT_CONFIG;
use super::super::rootfs_mounts::{DEVICES, Facts};
use super::super::spec::Spec;
use super::super::wording::explain;
use super::{Doing, Error, sys};
use crate::files::{self, FileError};
use crate::sandbox::netlink::Netlink;

/// The shared config files that LXC's packages install. These built-in copies are used even if the
/// host has LXC, so that a world is the same on every host.
static SHARED: Dir = include_dir!("$CARGO_MANIFEST_DIR/assets/rootfs/config");

/// The directory of LXC's shared config files.
pub const SHARED_PATH: &str = "/usr/share/lxc/config";
/// The directory of all containers, unless `-P` names another.
pub const LXC_PATH: &str = "/var/lib/lxc";
/// The file whose entries every new container starts with.
pub(crate) const DEFAULT_CONFIG_PATH: &str = "/etc/lxc/default.conf";
/// The size limit of a config or fstab file.
const LARGEST_CONFIG: u64 = 1 << 20;
/// The maximum number of files that one config may include. The limit stops files from including
/// each other over and over.
const MOST_INCLUDES: usize = 1000;

/// A container's directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ContainerDir {
    pub name: String,
    /// The parent directory.
    pub lxcpath: PathBuf,
}

impl ContainerDir {
    /// Returns the container with this name in [`LXC_PATH`].
    pub fn new(name: &str) -> Self {
        Self::within(Path::new(LXC_PATH), name)
    }

    pub(crate) fn within(lxcpath: &Path, name: &str) -> Self {
        Self { name: name.into(), lxcpath: lxcpath.into() }
    }

    pub fn dir(&self) -> PathBuf {
        self.lxcpath.join(&self.name)
    }

    pub fn config_path(&self) -> PathBuf {
        self.dir().join("config")
    }

    /// Returns the default path of the root file system. The config may specify a different path.
    pub fn rootfs(&self) -> String {
        self.dir().join("rootfs").display().to_string()
    }

    pub fn is_defined(&self) -> bool {
        self.config_path().is_file()
    }

    /// Reads and interprets the config.
    pub fn spec(&self) -> Result<Spec, Error> {
        Ok(Spec::read(&self.name, &entries(&self.config_path())?)?)
    }

    /// Returns a unique id for the container, usable as a file name. Containers with the same name
    /// get different ids if they are in different directories or on different servers.
    pub(crate) fn id(&self) -> String {
        let server = server_number();
        if self.lxcpath == Path::new(LXC_PATH) && server == 1 {
            return self.name.clone();
        }
        let hash = xxh64(self.lxcpath.as_os_str().as_encoded_bytes(), server.into()) as u32;
        format!("{}-{hash:08x}", self.name)
    }

    /// Returns the path of the monitor's socket.
    pub fn socket(&self) -> PathBuf {
        runtime_dir().join(format!("lxc/{}.sock", self.id()))
    }

    /// Replaces the config, so that a crash leaves either the old text or the new one.
    pub(crate) fn write_config(&self, text: &str) -> Result<(), Error> {
        use std::os::unix::fs::PermissionsExt;
        let path = self.config_path();
        files::write_atomically(&path, text.as_bytes()).at(&path)?;
        fs::set_permissions(&path, fs::Permissions::from_mode(0o644)).at(&path)
    }
}

/// Returns N on serverN, whose address is 10.77.1.N. Returns 1 on any other machine.
pub(super) fn server_number() -> u8 {
    static NUMBER: LazyLock<u8> = LazyLock::new(|| {
        let addresses = Netlink::open().and_then(|netlink| netlink.addresses()).unwrap_or_default();
        let numbers = addresses.into_iter().filter_map(|own| match own.address {
            IpAddr::V4(address) if address.octets()[..3] == [10, 77, 1] => {
                Some(address.octets()[3])
            }
            _ => None,
        });
        numbers.min().unwrap_or(1)
    });
    *NUMBER
}

/// Returns `$TERRARIUM_RUN`, or else `/run/terrarium`.
pub fn runtime_dir() -> PathBuf {
    std::env::var_os("TERRARIUM_RUN").map_or_else(|| "/run/terrarium".into(), PathBuf::from)
}

/// Returns the names of the containers in [`LXC_PATH`], sorted.
pub fn names() -> io::Result<Vec<String>> {
    Ok(all(Path::new(LXC_PATH))?.into_iter().map(|place| place.name).collect())
}

/// Returns the containers in a directory, sorted by name.
pub(crate) fn all(lxcpath: &Path) -> io::Result<Vec<ContainerDir>> {
    let entries = match fs::read_dir(lxcpath) {
        Err(e) if e.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut names: Vec<_> =
        entries.filter_map(|e| e.ok()?.file_name().into_string().ok()).collect();
    names.sort();
    let places = names.iter().map(|name| ContainerDir::within(lxcpath, name));
    Ok(places.filter(ContainerDir::is_defined).collect())
}

/// Reads a config or fstab file, whichever text encoding it was saved in.
pub(crate) fn read_text(path: &Path) -> Result<String, FileError> {
    Ok(files::text::read(path, LARGEST_CONFIG)?.text)
}

/// Returns a notice if the encoding of a config file has to be guessed.
pub(crate) fn encoding_notice(path: &Path) -> Option<String> {
    Some(files::text::read(path, LARGEST_CONFIG).ok()?.notice(path)?.to_string())
}

/// Parses a config file and the files that it includes.
pub(crate) fn entries(path: &Path) -> Result<Vec<Entry>, Error> {
    let mut count = 0;
    let mut include = |name: &str| {
        let files = included(name).map_err(|error| error.to_string())?;
        count += files.len();
        if count > MOST_INCLUDES {
            return Err(explain("container-include-cycle", name).to_string());
        }
        Ok(files)
    };
    Ok(config::read(&path.to_string_lossy(), &read_text(path)?, &mut include)?)
}

/// Resolves `lxc.include`: a shared file, an ordinary file, or the `*.conf` files of a directory.
fn included(name: &str) -> Result<Vec<(String, String)>, Error> {
    if let Some(text) = shared(name) {
        return Ok(vec![(name.into(), text)]);
    }
    let mut paths = vec![PathBuf::from(name)];
    if Path::new(name).is_dir() {
        paths = fs::read_dir(name).at(name)?.flatten().map(|entry| entry.path()).collect();
        paths.retain(|path| path.extension().is_some_and(|extension| extension == "conf"));
        paths.sort();
    }
    paths.iter().map(|path| Ok((path.display().to_string(), read_text(path)?))).collect()
}

/// Returns the text of a shared config file. A distribution-specific file, such as
/// `debian.common.conf`, has the same text as the generic file.
fn shared(path: &str) -> Option<String> {
    let name = Path::new(path).strip_prefix(SHARED_PATH).ok()?.to_str()?;
    if name == "common.conf.d" || name == "common.conf.d/" {
        return Some(String::new());
    }
    let file = SHARED.get_file(name).or_else(|| SHARED.get_file(name.split_once('.')?.1))?;
    file.contents_utf8().map(str::to_string)
}

/// Returns the entries for a new container, after creating the stock `default.conf` if it is
/// missing. AppArmor keys are dropped, because `lxc-start` would otherwise always report them as
/// unsupported.
pub(crate) fn default_config() -> Result<String, Error> {
    let path = Path::new(DEFAULT_CONFIG_PATH);
    let text = match read_text(path) {
        Err(error) if error.is_not_found() => {
            // The file is only for the user to read and edit, so failing to write it is harmless.
            let _ = path.parent().map(fs::create_dir_all);
            let _ = fs::write(path, DEFAULT_CONFIG);
            DEFAULT_CONFIG.into()
        }
        text => text?,
    };
    let is_kept = |line: &&str| !line.trim().is_empty() && !line.trim().starts_with("lxc.apparmor");
    Ok(text.lines().filter(is_kept).map(|line| format!("{line}\n")).collect())
}

/// Collects the properties of the world that a mount plan depends on.
pub fn facts(spec: &Spec) -> Facts {
    let devices = DEVICES.iter().filter(|name| Path::new("/dev").join(name).exists());
    Facts {
        devices: devices.map(ToString::to_string).collect(),
        tty_group: sys::is_mapped("gid_map", 5),
        own_network: !spec.shares_network(),
        own_program: own_program().map(|path| path.display().to_string()),
    }
}

/// Returns the path of this program, if its file still exists.
pub fn own_program() -> Option<PathBuf> {
    std::env::current_exe().ok().filter(|p| p.is_file())
}
