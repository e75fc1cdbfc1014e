//! `lxc-create` and `lxc-destroy`. See lxc-create(1) and lxc-destroy(1).

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;

use super::common::{Which, absolute, check_name, complain, fail, finish};
use super::common::{inform, parse, report, warn};
use super::template::{self, Source};
use super::{snapshot, stop};
use crate::container::ContainerEvent;
use crate::container::distribution::Distribution;
use crate::container::image::{self, Recipe};
use crate::container::layers::{Backend, Layers};
use crate::container::runtime::client::Client;
use crate::container::runtime::store::{self, ContainerDir};
use crate::container::runtime::{Doing, Error, rootfs, unpack};
use crate::container::wording::explain;
use crate::i18n::Message;

#[derive(Parser, Debug)]
#[command(
    name = "lxc-create",
    about = "Create a container",
    override_usage = "lxc-create -n <NAME> -t <TEMPLATE> [OPTIONS] [-- <TEMPLATE OPTIONS>]"
)]
struct Create {
    /// download, oci, local, none, or a distribution such as debian, ubuntu, alpine or busybox
    #[arg(short, long)]
    template: String,
    /// Start the config with this file [default: /etc/lxc/default.conf]
    #[arg(short = 'f', long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Backing store; only dir is available
    #[arg(short = 'B', long, value_name = "TYPE")]
    bdev: Option<String>,
    /// Put the root file system in this directory
    #[arg(long)]
    dir: Option<PathBuf>,
    #[command(flatten)]
    which: Which,
    /// Options of the template: `-d ubuntu` (download), `--url oci:DIR` (oci), `-f TAR` (local)
    #[arg(last = true)]
    options: Vec<String>,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-destroy", about = "Remove a container")]
struct Destroy {
    /// Stop it first if it is running
    #[arg(short, long)]
    force: bool,
    /// Also remove its snapshots
    #[arg(short, long)]
    snapshots: bool,
    #[arg(long, hide = true)]
    rcfile: Option<PathBuf>,
    #[command(flatten)]
    which: Which,
}

/// A new root file system.
struct Root {
    /// The value of `lxc.rootfs.path`.
    location: String,
    bytes: u64,
    /// Further lines for the config.
    settings: String,
}

/// `lxc-create`.
pub fn create(args: &[OsString]) -> ExitCode {
    let args: Create = parse("lxc-create", args);
    let place = args.which.place();
    if let Err(error) = check_name(&place.name) {
        return fail(&place, error);
    }
    if place.is_defined() {
        return fail(&place, "Container already exists");
    }
    let is_new = !place.dir().exists();
    let Err(error) = build(&place, args) else { return ExitCode::SUCCESS };
    if is_new {
        let _ = fs::remove_dir_all(place.dir());
    }
    complain(&place, error);
    fail(&place, format!("Failed to create container {}", place.name))
}

fn build(place: &ContainerDir, args: Create) -> Result<(), Error> {
    if let Some(store) = args.bdev.filter(|store| !["dir", "best", "none"].contains(&&**store)) {
        return Err(explain("container-create-backend", store).into());
    }
    let base = match &args.config {
        Some(path) => store::read_text(path)?,
        None => store::default_config()?,
    };
    let Some(source) = template::source(place, &args.template, args.options)? else {
        return Ok(());
    };
    fs::create_dir_all(place.dir()).at(place.dir())?;
    let directory = args.dir.map_or_else(|| place.rootfs().into(), |dir| absolute(&dir));
    let plain = |bytes| {
        let location = format!("dir:{}", directory.display());
        Some(Root { location, bytes, settings: String::new() })
    };
    let root = match source {
        Source::None => None,
        Source::BuiltIn(distribution) => plain(built_in(distribution, &place.name, &directory)?),
        Source::Archive(path) => {
            fs::create_dir_all(&directory).at(&directory)?;
            unpack::archive(&path, &directory)?;
            plain(rootfs::size(&directory))
        }
        Source::Image(path, tag) => Some(from_image(place, &path, tag.as_deref())?),
    };
    let template = args.template.escape_debug().to_string();
    place.write_config(&match &root {
        Some(root) => image::config(&template, &place.name, &root.location, &base) + &root.settings,
        None => base,
    })?;
    let (rootfs, bytes) = (directory.display().to_string(), root.map_or(0, |root| root.bytes));
    report(place, ContainerEvent::Created { template, rootfs, bytes });
    Ok(())
}

/// Creates a built-in image in `directory`. Returns its size.
pub(super) fn built_in(
    distribution: &Distribution,
    hostname: &str,
    directory: &Path,
) -> Result<u64, Error> {
    let recipe = Recipe::of(distribution.name, hostname, &rootfs::host());
    let recipe = recipe.ok_or_else(|| Error::said(distribution.name))?;
    let bytes = rootfs::make(&recipe, directory)?;
    inform(&recipe.says);
    if distribution.name == "ubuntu" {
        // Ignore errors: this fails in a world that has only one user ID, where root owns
        // everything.
        let _ = std::os::unix::fs::lchown(directory.join("home/ubuntu"), Some(1000), Some(1000));
        inform(Message::new("container-ubuntu-user"));
    }
    Ok(bytes)
}

/// Unpacks an image into shared layers, and gives the container a writable branch on top of them.
fn from_image(place: &ContainerDir, path: &Path, tag: Option<&str>) -> Result<Root, Error> {
    let image = unpack::image(path, tag, &place.lxcpath.join(".layers"))?;
    let has_init = |layer: &PathBuf| {
        let is_there = |path: &&str| layer.join(path).symlink_metadata().is_ok();
        // BusyBox's init does not count as an init, because many application images contain it but
        // are not meant to boot it.
        let is_busybox =
            |path| layer.join(path).read_link().is_ok_and(|to| to.ends_with("busybox"));
        ["sbin/init", "usr/sbin/init"].into_iter().filter(is_there).any(|path| !is_busybox(path))
    };
    let settings = image.process.config(image.layers.iter().any(has_init))?;
    if let Some(user) = image.process.named_user() {
        warn(place, explain("container-oci-user", user.escape_debug()));
    }
    let upper = place.dir().join("writable");
    for name in ["proc", "sys", "dev", "etc"] {
        fs::create_dir_all(upper.join(name)).at(upper.join(name))?;
    }
    fs::write(upper.join("etc/hostname"), format!("{}\n", place.name)).at(&upper)?;
    // An image may list the same layer twice, but a union cannot have the same branch twice. Keep
    // only the topmost occurrence.
    let mut lower: Vec<String> = Vec::new();
    for layer in image.layers.iter().rev().map(|layer| layer.display().to_string()) {
        lower.extend((!lower.contains(&layer)).then_some(layer));
    }
    let bytes = lower.iter().map(|layer| rootfs::size(Path::new(layer))).sum();
    inform(Message::new("container-oci-made").count("layers", lower.len() as u64));
    let layers = Layers::new(Backend::Aufs, lower, upper.display().to_string())?;
    Ok(Root { location: layers.to_string(), bytes, settings })
}

/// `lxc-destroy`.
pub fn destroy(args: &[OsString]) -> ExitCode {
    let args: Destroy = parse("lxc-destroy", args);
    let place = args.which.place();
    if !place.is_defined() || check_name(&place.name).is_err() {
        return fail(&place, "Container is not defined");
    }
    finish(&place, remove(&place, &args))
}

fn remove(place: &ContainerDir, args: &Destroy) -> Result<(), Error> {
    if !args.snapshots && !snapshot::names(place).is_empty() {
        return Err(explain("container-has-snapshots", &place.name).into());
    }
    rootfs::ensure_no_clones(place)?;
    if let Ok(Some(mut client)) = Client::connect(place) {
        if !args.force {
            return Err(explain("container-is-running", &place.name).into());
        }
        stop::kill(&mut client)?;
    }
    // An ephemeral container has already removed itself when it stopped.
    if place.is_defined() {
        rootfs::destroy(place)?;
        report(place, ContainerEvent::Destroyed);
    }
    Ok(())
}
