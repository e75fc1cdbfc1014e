//! The metadata of container images: an OCI layout, or the output of `docker save`.
//!
//! An image is a list of layers and a configuration that says what to run. Each layer is a tar
//! archive that adds files or hides files of lower layers. A layer hides files with AUFS whiteouts
//! (`.wh.NAME`, and `.wh..wh..opq` for a whole directory), so an unpacked layer can serve directly
//! as a union branch, shared by all containers made from the image.
//!
//! An image is untrusted. This module verifies the digests of the metadata, and the runtime
//! verifies the digests of the layers. Only the command, environment, working directory and user
//! are written to the container's config, and each value is quoted. Signatures and encrypted layers
//! are not supported.
//!
//! See the OCI image specification 1.1 (image-layout, manifest, config, layer).

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use sha2::{Digest, Sha256};

use super::distribution::architecture;
use super::values::quoted;
use super::wording::explain;
use crate::i18n::Message;

/// The most layers that an image may have. The union has one more branch, the writable one.
const MOST_LAYERS: usize = 126;

/// Reads a file of the image, given its relative path. Returns `None` if it does not exist.
pub(crate) type Read<'a> = &'a dyn Fn(&str) -> Result<Option<Vec<u8>>, Message>;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Image {
    /// The layers, lowest first.
    pub layers: Vec<Layer>,
    pub process: Process,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Layer {
    /// The path of the archive within the image.
    pub path: String,
    /// The digest that the image declares for the archive as stored.
    pub digest: Option<String>,
    /// The digest that the image declares for the decompressed archive.
    pub diff_id: Option<String>,
}

/// The process that an image runs.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "PascalCase", default)]
pub(crate) struct Process {
    env: Option<Vec<String>>,
    entrypoint: Option<Vec<String>>,
    cmd: Option<Vec<String>>,
    working_dir: Option<String>,
    user: Option<String>,
}

#[derive(Deserialize)]
struct Descriptor {
    digest: String,
    #[serde(rename = "mediaType", default)]
    media_type: String,
    #[serde(default)]
    annotations: BTreeMap<String, String>,
    platform: Option<Platform>,
}

#[derive(Deserialize)]
struct Platform {
    architecture: String,
    os: String,
}

#[derive(Deserialize)]
struct Index {
    manifests: Vec<Descriptor>,
}

#[derive(Deserialize)]
struct Manifest {
    config: Descriptor,
    layers: Vec<Descriptor>,
}

/// An entry of the `manifest.json` that `docker save` writes.
#[derive(Deserialize)]
#[serde(rename_all = "PascalCase")]
struct Saved {
    config: String,
    repo_tags: Option<Vec<String>>,
    layers: Vec<String>,
}

#[derive(Deserialize)]
struct Config {
    config: Option<Process>,
    rootfs: Option<DiffIds>,
}

#[derive(Deserialize)]
struct DiffIds {
    #[serde(default)]
    diff_ids: Vec<String>,
}

/// Reads and verifies the metadata of an image. `tag` selects one of several images.
pub(crate) fn image(read: Read, tag: Option<&str>) -> Result<Image, Message> {
    let (config, layers) = if let Some(index) = read("index.json")? {
        layout(read, &parse("index.json", &index)?, tag)?
    } else {
        let manifest = read("manifest.json")?;
        let manifest = manifest.ok_or_else(|| Message::new("container-oci-not-image"))?;
        saved(parse("manifest.json", &manifest)?, tag)?
    };
    if layers.is_empty() || layers.len() > MOST_LAYERS {
        return Err(explain("container-oci-layer-count", layers.len()).with("most", MOST_LAYERS));
    }
    let config: Config = load(read, &config)?;
    let diff_ids = config.rootfs.map(|rootfs| rootfs.diff_ids).unwrap_or_default();
    if !diff_ids.is_empty() && diff_ids.len() != layers.len() {
        return Err(Message::new("container-oci-diff-ids"));
    }
    let mut diff_ids = diff_ids.into_iter();
    let layer = |path: String| Layer { digest: digest_in(&path), diff_id: diff_ids.next(), path };
    let layers = layers.into_iter().map(layer).collect();
    Ok(Image { layers, process: config.config.unwrap_or_default() })
}

/// Returns the paths of the configuration and of the layers in an OCI layout.
fn layout(read: Read, index: &Index, tag: Option<&str>) -> Result<(String, Vec<String>), Message> {
    let is_wanted = |descriptor: &&Descriptor| {
        let keys = ["org.opencontainers.image.ref.name", "io.containerd.image.name"];
        has_tag(keys.iter().filter_map(|key| descriptor.annotations.get(*key)), tag)
    };
    let for_this_host = |descriptor: &&Descriptor| {
        let platform = descriptor.platform.as_ref();
        platform.is_none_or(|p| p.os == "linux" && p.architecture == architecture())
    };
    let other_platform = || explain("container-oci-platform", architecture());
    let tagged: Vec<&Descriptor> = index.manifests.iter().filter(is_wanted).collect();
    if tagged.is_empty() {
        return Err(no_tag(tag));
    }
    let found = tagged.into_iter().find(for_this_host).ok_or_else(other_platform)?;
    let mut path = blob(found)?;
    if found.media_type.contains("index") || found.media_type.contains("list") {
        let inner: Index = load(read, &path)?;
        path = blob(inner.manifests.iter().find(for_this_host).ok_or_else(other_platform)?)?;
    }
    let manifest: Manifest = load(read, &path)?;
    Ok((blob(&manifest.config)?, manifest.layers.iter().map(blob).collect::<Result<_, _>>()?))
}

/// Returns the paths of the configuration and of the layers in the output of `docker save`.
fn saved(images: Vec<Saved>, tag: Option<&str>) -> Result<(String, Vec<String>), Message> {
    let found = images.into_iter().find(|image| has_tag(image.repo_tags.iter().flatten(), tag));
    found.map(|image| (image.config, image.layers)).ok_or_else(|| no_tag(tag))
}

fn has_tag<'a>(mut names: impl Iterator<Item = &'a String>, tag: Option<&str>) -> bool {
    tag.is_none_or(|tag| names.any(|name| name == tag || name.ends_with(&format!(":{tag}"))))
}

fn no_tag(tag: Option<&str>) -> Message {
    explain("container-oci-no-tag", tag.unwrap_or_default())
}

fn is_sha256(hex: &str) -> bool {
    hex.len() == 64 && hex.bytes().all(|digit| digit.is_ascii_hexdigit())
}

/// Returns the path of a blob in an OCI layout.
fn blob(descriptor: &Descriptor) -> Result<String, Message> {
    match descriptor.digest.strip_prefix("sha256:").filter(|hex| is_sha256(hex)) {
        Some(hex) => Ok(format!("blobs/sha256/{hex}")),
        None => Err(explain("container-oci-not-sha256", descriptor.digest.escape_debug())),
    }
}

/// Returns the digest in a file name of the form `blobs/sha256/HEX`, `HEX.json` or `HEX.tar`. The
/// directory in `HEX/layer.tar` is an arbitrary id, not a digest.
fn digest_in(path: &str) -> Option<String> {
    let name = path.rsplit('/').next()?;
    let hex = name.trim_start_matches("sha256:").split('.').next()?;
    is_sha256(hex).then(|| format!("sha256:{hex}"))
}

/// Reads a JSON file and verifies it against the digest in its name.
fn load<T: DeserializeOwned>(read: Read, path: &str) -> Result<T, Message> {
    let bytes = read(path)?.ok_or_else(|| explain("container-oci-missing", path.escape_debug()))?;
    verify(path, digest_in(path).as_deref(), &hex(Sha256::new_with_prefix(&bytes)))?;
    parse(path, &bytes)
}

fn parse<T: DeserializeOwned>(path: &str, bytes: &[u8]) -> Result<T, Message> {
    let malformed = |error| explain("container-oci-json", path.escape_debug()).with("why", error);
    serde_json::from_slice(bytes).map_err(malformed)
}

/// Finishes a hash and returns it in hexadecimal.
pub(crate) fn hex(hash: Sha256) -> String {
    hash.finalize().iter().map(|byte| format!("{byte:02x}")).collect()
}

/// Compares the digest that the image states for a file, if any, with the computed SHA-256.
pub(crate) fn verify(path: &str, stated: Option<&str>, computed: &str) -> Result<(), Message> {
    match stated {
        Some(stated) if !stated.eq_ignore_ascii_case(&format!("sha256:{computed}")) => {
            let message = explain("container-oci-digest", path.escape_debug());
            Err(message.with("stated", stated.escape_debug()).with("computed", computed))
        }
        _ => Ok(()),
    }
}

impl Process {
    /// Returns the config lines that run the process. If `has_init` is true, the container boots
    /// the image's init, and the image's command is used only as the default for `lxc-execute`.
    pub fn config(&self, has_init: bool) -> Result<String, Message> {
        let mut lines = Vec::new();
        for entry in self.env.iter().flatten() {
            // Refuse a variable that has no value, because in an LXC config it would import the
            // value from the user's environment.
            let is_name = |name: &str| !name.is_empty() && quoted(name) == name;
            let pair = entry.split_once('=').filter(|(name, _)| is_name(name));
            let (name, value) =
                pair.ok_or_else(|| explain("container-oci-variable", entry.escape_debug()))?;
            lines.push(format!("lxc.environment = {name}={}", quoted(value)));
        }
        let words = self.entrypoint.iter().chain(&self.cmd).flatten().map(|word| quoted(word));
        let command = words.collect::<Vec<_>>().join(" ");
        if !command.is_empty() {
            lines.push(format!("lxc.execute.cmd = {command}"));
            if !has_init {
                lines.extend([format!("lxc.init.cmd = {command}"), "lxc.signal.halt = 15".into()]);
            }
        }
        if let Some(directory) = self.working_dir.as_deref().filter(|d| !["", "/"].contains(d)) {
            lines.push(format!("lxc.init.cwd = {}", quoted(directory)));
        }
        for (key, id) in ["uid", "gid"].iter().zip(self.ids()) {
            lines.extend(id.filter(|id| *id != 0).map(|id| format!("lxc.init.{key} = {id}")));
        }
        Ok(lines.into_iter().map(|line| line + "\n").collect())
    }

    fn ids(&self) -> impl Iterator<Item = Option<u32>> {
        self.user.iter().flat_map(|user| user.split(':')).map(|id| id.parse().ok())
    }

    /// Returns the image's user if it is given as a name. [`Process::config`] can apply only
    /// numeric ids.
    pub fn named_user(&self) -> Option<&str> {
        let is_named = self.ids().next() == Some(None);
        self.user.as_deref().filter(|user| is_named && !["", "root", "root:root"].contains(user))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::container::{config, spec::Spec};

    type Files = BTreeMap<String, Vec<u8>>;

    fn add_blob(files: &mut Files, value: &serde_json::Value) -> String {
        let bytes = value.to_string().into_bytes();
        let digest = hex(Sha256::new_with_prefix(&bytes));
        files.insert(format!("blobs/sha256/{digest}"), bytes);
        format!("sha256:{digest}")
    }

    fn small_layout() -> Files {
        let mut files = Files::new();
        let layer = format!("sha256:{}", "a".repeat(64));
        let config = add_blob(&mut files, &json!({"rootfs": {"diff_ids": [layer]}}));
        let manifest = json!({"config": {"digest": config}, "layers": [{"digest": layer}]});
        let manifest = add_blob(&mut files, &manifest);
        let names = json!({"org.opencontainers.image.ref.name": "latest"});
        let index = json!({"manifests": [{"digest": manifest, "annotations": names}]});
        files.insert("index.json".into(), index.to_string().into());
        files
    }

    fn open(files: &Files, tag: &str) -> Result<Image, Message> {
        image(&|path| Ok(files.get(path).cloned()), Some(tag))
    }

    #[test]
    fn a_layout_is_read_by_its_tag() {
        let files = small_layout();
        let layer = open(&files, "latest").unwrap().layers.remove(0);
        assert!(layer.digest.is_some() && layer.digest == layer.diff_id, "{layer:?}");
        assert_eq!(open(&files, "other").unwrap_err().id(), "container-oci-no-tag");
        assert_eq!(open(&Files::new(), "1").unwrap_err().id(), "container-oci-not-image");
    }

    #[test]
    fn a_changed_manifest_or_configuration_is_refused() {
        for path in small_layout().keys().filter(|path| path.starts_with("blobs/")) {
            let mut files = small_layout();
            files.get_mut(path).unwrap().push(b' ');
            assert_eq!(open(&files, "latest").unwrap_err().id(), "container-oci-digest");
        }
    }

    #[test]
    fn text_from_an_image_cannot_add_config_keys() {
        let text = "x'\"\nlxc.hook.pre-start = true\r";
        let process = json!({
            "Entrypoint": [text], "Cmd": ["a b"], "Env": [format!("A={text}")],
            "WorkingDir": text, "User": "7:8",
        });
        let lines = serde_json::from_value::<Process>(process).unwrap().config(false).unwrap();
        let entries = config::read("config", &lines, &mut |_| Err(String::new())).unwrap();
        let spec = Spec::read("c", &entries).unwrap();
        assert!(spec.hooks.is_empty(), "{lines}");
        assert_eq!(spec.init, [text, "a b"]);
        assert_eq!((&*spec.init_cwd, spec.init_ids), (text, (7, 8)));
        assert_eq!(spec.environment, [("A".into(), Some(text.into()))]);
    }

    #[test]
    fn an_image_cannot_import_the_users_variables() {
        for entry in ["HOME", "A\nB=1", "=1"] {
            let process = Process { env: Some(vec![entry.into()]), ..Process::default() };
            assert_eq!(process.config(false).unwrap_err().id(), "container-oci-variable");
        }
    }
}
