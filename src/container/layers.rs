//! A root file system made of layers: `overlay:LOWER…:UPPER` or `aufs:LOWER…:UPPER`.

use std::fmt;

use super::wording::explain;
use crate::i18n::Message;

/// The file system that merges the layers.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Backend {
    /// The kernel's overlayfs.
    Overlay,
    /// This program's union mount. LXC had an `aufs` backend until version 3.
    Aufs,
}

impl Backend {
    pub(crate) fn named(name: &str) -> Option<Self> {
        match name {
            "overlay" | "overlayfs" => Some(Self::Overlay),
            "aufs" => Some(Self::Aufs),
            _ => None,
        }
    }

    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Overlay => "overlay",
            Self::Aufs => "aufs",
        }
    }
}

/// A writable directory on top of read-only ones. `Display` gives the value of `lxc.rootfs.path`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Layers {
    pub backend: Backend,
    /// The read-only directories, topmost first.
    pub lower: Vec<String>,
    pub upper: String,
}

impl Layers {
    /// Checks that no path contains a character that is used as a separator between mount options
    /// or between layers.
    pub(crate) fn new(
        backend: Backend,
        lower: Vec<String>,
        upper: String,
    ) -> Result<Self, Message> {
        let is_unusable = |path: &&String| path.is_empty() || path.contains([':', ',', '=', '\\']);
        if let Some(path) = lower.iter().chain([&upper]).find(is_unusable) {
            return Err(explain("container-layer-path", path));
        }
        Ok(Self { backend, lower, upper })
    }

    /// Returns all directories, topmost first.
    pub(crate) fn all(&self) -> impl Iterator<Item = &String> {
        std::iter::once(&self.upper).chain(&self.lower)
    }

    /// Returns the `br=` option of `mount -t aufs`. Whiteouts in lower layers apply (`+wh`), as
    /// OCI images require.
    pub(crate) fn aufs_option(&self) -> String {
        let lower: String = self.lower.iter().map(|path| format!(":{path}=ro+wh")).collect();
        format!("br={}=rw{lower}", self.upper)
    }
}

impl fmt::Display for Layers {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}:{}", self.backend.name(), self.lower.join(":"), self.upper)
    }
}

/// Parses `lxc.rootfs.path`. Returns the writable directory, and the layers if there are any.
pub(crate) fn parse_rootfs(value: &str) -> Result<(String, Option<Layers>), Message> {
    let (backend, paths) = match value.split_once(':') {
        None => return Ok((trimmed(value), None)),
        Some(("dir", path)) => return Ok((trimmed(path), None)),
        Some(layered) => layered,
    };
    let known = Backend::named(backend).ok_or_else(|| explain("container-backend", backend))?;
    let (lower, upper) =
        paths.rsplit_once(':').ok_or_else(|| explain("container-two-layers", backend))?;
    let layers = Layers::new(known, lower.split(':').map(trimmed).collect(), trimmed(upper))?;
    Ok((layers.upper.clone(), Some(layers)))
}

fn trimmed(path: &str) -> String {
    if path.len() > 1 { path.trim_end_matches('/').into() } else { path.into() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_writable_branch_is_on_top_of_the_lower_layers() {
        let layers = parse_rootfs("aufs:/l2:/l1/:/w").unwrap().1.unwrap();
        assert_eq!(layers.aufs_option(), "br=/w=rw:/l2=ro+wh:/l1=ro+wh");
        assert_eq!(layers.to_string(), "aufs:/l2:/l1:/w");
    }

    #[test]
    fn a_path_cannot_add_mount_options() {
        let error = parse_rootfs("overlay:/a,index=on:/b").unwrap_err();
        assert_eq!(error.id(), "container-layer-path");
    }
}
