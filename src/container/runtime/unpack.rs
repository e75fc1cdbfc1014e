//! Unpacking archives: the layers of an image, and plain root file systems.
//!
//! Archives are untrusted. Paths that lead outside the target are refused or skipped, device nodes
//! and setuid bits are dropped, and the unpacked size is limited. A layer is stored under the
//! SHA-256 of its uncompressed contents. This module computes that hash itself, so an image cannot
//! replace a layer of another image.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};

use flate2::read::MultiGzDecoder;
use sha2::{Digest, Sha256};
use tar::{Archive, EntryType};

use super::super::oci::{self, Layer, Process};
use super::super::wording::explain;
use super::{Doing, Error, sys};
use crate::files::read_limited;
use crate::i18n::{Message, size};

/// The size limit of an archive's contents.
const LARGEST_ARCHIVE: u64 = 8 << 30;
/// The size limit of each JSON file of an image.
const LARGEST_METADATA: u64 = 4 << 20;

pub(crate) struct Unpacked {
    /// The directories of the layers, lowest first.
    pub layers: Vec<PathBuf>,
    pub process: Process,
}

/// A directory that is removed when the value is dropped, unless it has been renamed.
struct Temporary(PathBuf);

impl Temporary {
    fn new(store: &Path) -> Result<Self, Error> {
        let path = store.join(format!(".unpacking-{}", uuid::Uuid::new_v4()));
        fs::create_dir_all(&path).at(&path)?;
        Ok(Self(path))
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Verifies the image at `path` and unpacks its layers into `store`. The image is a directory or a
/// tar archive of a directory. A layer that is already in `store` is verified but not unpacked
/// again.
pub(crate) fn image(path: &Path, tag: Option<&str>, store: &Path) -> Result<Unpacked, Error> {
    if path.is_dir() {
        return from_directory(path, tag, store);
    }
    let temporary = Temporary::new(store)?;
    archive(path, &temporary.0)?;
    from_directory(&temporary.0, tag, store)
}

fn from_directory(dir: &Path, tag: Option<&str>, store: &Path) -> Result<Unpacked, Error> {
    let dir = dir.canonicalize().at(dir)?;
    let read = |name: &str| {
        let read = |path: PathBuf| read_limited(&path, LARGEST_METADATA).map_err(|e| e.message());
        resolve(&dir, name)?.map(read).transpose()
    };
    let image = oci::image(&read, tag)?;
    let layers = image.layers.iter().map(|layer| store_layer(&dir, layer, store));
    Ok(Unpacked { layers: layers.collect::<Result<_, _>>()?, process: image.process })
}

/// Finds a file that an image refers to. The file must be a regular file inside the image.
fn resolve(dir: &Path, name: &str) -> Result<Option<PathBuf>, Message> {
    match dir.join(name).canonicalize() {
        Err(_) => Ok(None),
        Ok(path) if path.starts_with(dir) && path.is_file() => Ok(Some(path)),
        Ok(_) => Err(explain("container-oci-outside", name.escape_debug())),
    }
}

/// Verifies a layer and returns its directory, after unpacking it if necessary.
fn store_layer(dir: &Path, layer: &Layer, store: &Path) -> Result<PathBuf, Error> {
    let missing = || explain("container-oci-missing", layer.path.escape_debug());
    let path = resolve(dir, &layer.path)?.ok_or_else(missing)?;
    if layer.digest.is_some() {
        let stored = File::open(&path).and_then(|mut file| sha256(&mut file)).at(&path)?;
        oci::verify(&layer.path, layer.digest.as_deref(), &stored)?;
    }
    let id = decompressed(&path, sha256)?;
    oci::verify(&layer.path, layer.diff_id.as_deref(), &id)?;
    let target = store.join(id);
    if !target.is_dir() {
        let temporary = Temporary::new(store)?;
        archive(&path, &temporary.0)?;
        // Another `lxc-create` may have stored the same layer in the meantime.
        let renamed = fs::rename(&temporary.0, &target);
        renamed.or_else(|error| if target.is_dir() { Ok(()) } else { Err(error) }).at(&target)?;
    }
    Ok(target)
}

fn sha256(input: &mut dyn Read) -> io::Result<String> {
    let (mut hash, mut block, mut total) = (Sha256::new(), vec![0; 1 << 16], 0);
    loop {
        let length = input.read(&mut block)?;
        if length == 0 {
            return Ok(oci::hex(hash));
        }
        count(&mut total, length as u64)?;
        hash.update(&block[..length]);
    }
}

/// Adds `more` to `total`, and fails if that exceeds the size limit.
fn count(total: &mut u64, more: u64) -> io::Result<()> {
    *total = total.saturating_add(more);
    if *total <= LARGEST_ARCHIVE {
        return Ok(());
    }
    Err(io::Error::other(explain("container-archive-too-large", size(LARGEST_ARCHIVE))))
}

/// Unpacks a tar archive into a directory. The archive may be compressed with gzip. It may also be
/// compressed with zstd, xz or bzip2 if the host has the matching program.
pub(crate) fn archive(path: &Path, to: &Path) -> Result<(), Error> {
    decompressed(path, |input| {
        extract(input, to).map_err(|why| {
            let text = why.to_string().escape_debug().to_string();
            io::Error::other(explain("container-archive-invalid", text))
        })
    })
}

/// Calls `consume` with the decompressed contents of a file.
fn decompressed<T>(
    path: &Path,
    consume: impl FnOnce(&mut dyn Read) -> io::Result<T>,
) -> Result<T, Error> {
    let mut file = BufReader::new(File::open(path).at(path)?);
    let program = match file.fill_buf().at(path)? {
        [0x1f, 0x8b, ..] => return consume(&mut MultiGzDecoder::new(file)).at(path),
        [0x28, 0xb5, 0x2f, 0xfd, ..] => "zstd",
        [0xfd, b'7', b'z', b'X', b'Z', ..] => "xz",
        [b'B', b'Z', b'h', ..] => "bzip2",
        _ => return consume(&mut file).at(path),
    };
    let mut command = Command::new(program);
    command.arg("-dc").stdin(File::open(path).at(path)?).stdout(Stdio::piped());
    let missing = |_| explain("container-no-decompressor", path.display()).with("program", program);
    let mut child = command.spawn().map_err(missing)?;
    let result = child.stdout.take().ok_or(io::Error::from(io::ErrorKind::BrokenPipe)).and_then(
        |mut output| {
            let value = consume(&mut output)?;
            // Read the archive's padding too, or else the decompressor would fail with SIGPIPE.
            io::copy(&mut output.take(LARGEST_METADATA), &mut io::sink())?;
            Ok(value)
        },
    );
    let status = child.wait().at(program)?;
    let value = result.at(path)?;
    if status.success() { Ok(value) } else { Err(Error::said(format!("{program}: {status}"))) }
}

fn extract(input: &mut dyn Read, to: &Path) -> io::Result<()> {
    let mut archive = Archive::new(input);
    archive.set_preserve_permissions(true);
    archive.set_mask(0o6000); // the world refuses setuid and setgid bits
    // An ordinary user's world may have only the id 0.
    let has_all_ids = sys::is_mapped("uid_map", 65534) && nix::unistd::geteuid().is_root();
    archive.set_preserve_ownerships(has_all_ids);
    let (mut directories, mut total) = (Vec::new(), 0);
    for entry in archive.entries()? {
        let mut entry = entry?;
        count(&mut total, entry.size().max(4096))?;
        match entry.header().entry_type() {
            EntryType::Char | EntryType::Block | EntryType::Fifo => {}
            // Directories come last, so that a read-only one can be filled first.
            EntryType::Directory => directories.push(entry),
            _ => drop(entry.unpack_in(to)?),
        }
    }
    directories.into_iter().rev().try_for_each(|mut directory| directory.unpack_in(to).map(drop))
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    fn tar(files: &[(&str, &str)]) -> Vec<u8> {
        let mut builder = tar::Builder::new(Vec::new());
        for (name, text) in files {
            let mut header = tar::Header::new_gnu();
            header.set_size(text.len() as u64);
            header.set_mode(0o4755);
            header.set_uid(0);
            header.set_gid(0);
            header.set_mtime(0);
            builder.append_data(&mut header, name, text.as_bytes()).unwrap();
        }
        builder.into_inner().unwrap()
    }

    /// Writes a `docker save` directory with one layer, and unpacks it into `dir/store`.
    fn unpack(dir: &Path, layer: &str, contents: &str, config: &str) -> Result<PathBuf, Error> {
        let path = dir.join("image").join(layer);
        fs::create_dir_all(dir.join("image")).unwrap();
        fs::write(path, tar(&[("etc/motd", contents), ("etc/.wh.issue", "")])).unwrap();
        fs::write(dir.join("image/c.json"), config).unwrap();
        let manifest = format!(r#"[{{"Config":"c.json","Layers":["{layer}"]}}]"#);
        fs::write(dir.join("image/manifest.json"), manifest).unwrap();
        Ok(image(&dir.join("image"), None, &dir.join("store"))?.layers.remove(0))
    }

    fn message_id(result: Result<PathBuf, Error>) -> String {
        match result {
            Err(Error::Explained(message)) => message.id().into(),
            other => panic!("{other:?}"),
        }
    }

    #[test]
    fn layers_are_identified_by_their_contents() {
        let dir = tempfile::tempdir().unwrap();
        let first = unpack(dir.path(), "layer.tar", "one", "{}").unwrap();
        let second = unpack(dir.path(), "layer.tar", "two", "{}").unwrap();
        assert_eq!(fs::read_to_string(first.join("etc/motd")).unwrap(), "one");
        assert_eq!(fs::read_to_string(second.join("etc/motd")).unwrap(), "two");
        assert!(first.join("etc/.wh.issue").exists());
        assert_eq!(first.join("etc/motd").metadata().unwrap().permissions().mode() & 0o7777, 0o755);

        fs::write(first.join("mark"), "").unwrap();
        assert!(unpack(dir.path(), "other.tar", "one", "{}").unwrap().join("mark").exists());
    }

    #[test]
    fn stated_digests_are_verified_even_for_a_stored_layer() {
        let (dir, wrong) = (tempfile::tempdir().unwrap(), "0".repeat(64));
        unpack(dir.path(), "layer.tar", "one", "{}").unwrap();
        let by_name = unpack(dir.path(), &format!("{wrong}.tar"), "one", "{}");
        let config = format!(r#"{{"rootfs":{{"diff_ids":["sha256:{wrong}"]}}}}"#);
        let by_config = unpack(dir.path(), "layer.tar", "one", &config);
        assert_eq!([by_name, by_config].map(message_id), ["container-oci-digest"; 2]);
    }

    #[test]
    fn a_layer_outside_the_image_is_refused() {
        let dir = tempfile::tempdir().unwrap();
        let result = unpack(dir.path(), "../layer.tar", "one", "{}");
        assert_eq!(message_id(result), "container-oci-outside");
    }
}
