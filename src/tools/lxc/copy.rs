//! `lxc-copy`: copies or renames a container. See lxc-copy(1).
//!
//! A plain copy duplicates the container's own files. A snapshot clone (`-s`) instead gets an empty
//! writable layer on top of the original's root, so the two share all unchanged files.

use std::ffi::OsString;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::ExitCode;

use clap::Parser;

use super::common::{Which, absolute, check_defined, check_name, fail, inform, parse, report};
use super::start::run_lxc_start;
use crate::container::layers::{Backend, Layers};
use crate::container::runtime::store::{self, ContainerDir};
use crate::container::runtime::{Doing, Error, client, network, rootfs};
use crate::container::spec::Spec;
use crate::container::wording::explain;
use crate::container::{ContainerEvent, config};

#[derive(Parser, Debug)]
#[command(
    name = "lxc-copy",
    about = "Copy or rename a container",
    override_usage = "lxc-copy -n <NAME> -N <NEWNAME> [OPTIONS]"
)]
struct Args {
    /// Name of the copy
    #[arg(short = 'N', long, required_unless_present = "ephemeral")]
    newname: Option<String>,
    /// Directory for the copy [default: that of the original]
    #[arg(short = 'p', long, value_name = "PATH")]
    newpath: Option<PathBuf>,
    /// Share the original's files and store only the changes
    #[arg(short, long)]
    snapshot: bool,
    /// dir for a full copy; overlay or aufs for a snapshot clone
    #[arg(short = 'B', long, value_name = "TYPE", alias = "backingstore")]
    backingstorage: Option<String>,
    /// Rename the container instead
    #[arg(short = 'R', long, conflicts_with_all = ["snapshot", "ephemeral", "backingstorage"])]
    rename: bool,
    /// Start a snapshot clone that is removed when it stops
    #[arg(short, long)]
    ephemeral: bool,
    /// With -e, keep the clone when it stops
    #[arg(short = 'D', long)]
    keepdata: bool,
    /// With -e, show the clone's console
    #[arg(short = 'F', long)]
    foreground: bool,
    #[arg(short, long, hide = true)]
    daemon: bool,
    /// Keep the original's host name
    #[arg(short = 'K', long)]
    keepname: bool,
    /// Keep the original's MAC addresses
    #[arg(short = 'M', long)]
    keepmac: bool,
    /// Copy the container even if it is running
    #[arg(short, long, alias = "allow-running")]
    allowrunning: bool,
    #[command(flatten)]
    which: Which,
}

/// The parts of the original's identity that a copy keeps.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Keep {
    pub hostname: bool,
    pub mac: bool,
}

/// `lxc-copy`.
pub fn copy(args: &[OsString]) -> ExitCode {
    let args: Args = parse("lxc-copy", args);
    let from = args.which.place();
    let lxcpath = args.newpath.as_deref().map_or_else(|| from.lxcpath.clone(), absolute);
    let numbered = (1..).map(|n| format!("{}_{n}", from.name));
    let unused = || numbered.into_iter().find(|name| !lxcpath.join(name).exists());
    let to =
        ContainerDir::within(&lxcpath, &args.newname.clone().or_else(unused).unwrap_or_default());
    if let Err(error) = run(&args, &from, &to) {
        return fail(&from, error);
    }
    if !args.ephemeral {
        return ExitCode::SUCCESS;
    }
    inform(format!("Created {} as clone of {}", to.name, from.name));
    run_lxc_start(&to, &[if args.foreground { "-F" } else { "-d" }.into()])
}

fn run(args: &Args, from: &ContainerDir, to: &ContainerDir) -> Result<(), Error> {
    check_defined(from)?;
    check_unused(to)?;
    let backend = match args.backingstorage.as_deref() {
        None | Some("dir") => None,
        Some(name) => Some(Backend::named(name).ok_or_else(|| explain("container-backend", name))?),
    };
    let is_snapshot = args.snapshot || args.ephemeral || backend.is_some();
    if client::is_running(from) && (args.rename || !(args.allowrunning || is_snapshot)) {
        return Err(explain("container-is-running", &from.name).into());
    }
    let (spec, mut text) = (from.spec()?, store::read_text(&from.config_path())?);
    let keep = Keep { hostname: args.keepname, mac: args.keepmac || args.rename };
    if args.rename {
        return rename(from, to, &spec, &text, keep);
    }
    if spec.rootfs.is_empty() {
        return Err(explain("container-no-rootfs", &from.name).into());
    }
    text = config::rewrite(&text, |key, _| (key == "lxc.ephemeral").then(|| "0".into()));
    if args.ephemeral && !args.keepdata {
        text += "lxc.ephemeral = 1\n";
    }
    create_with(to, || {
        let root =
            if is_snapshot { layer_over(&spec, backend, to)? } else { copy_root(&spec, to)? };
        link_old_delta(to, &root)?;
        write_identity(from, to, &root, &text, keep)
    })
}

/// Gives an aufs clone's writable layer its old name too. Only LXC 1 and 2 could make aufs clones,
/// so every guide to them looks for the changes in `delta0`.
fn link_old_delta(clone: &ContainerDir, root: &Spec) -> Result<(), Error> {
    if root.layers.as_ref().is_none_or(|layers| layers.backend != Backend::Aufs) {
        return Ok(());
    }
    let link = clone.dir().join("delta0");
    std::os::unix::fs::symlink("aufs/delta", &link).at(&link)
}

/// Checks that a new container can be created at `place`.
pub(super) fn check_unused(place: &ContainerDir) -> Result<(), Error> {
    check_name(&place.name)?;
    if place.dir().exists() {
        return Err(explain("container-exists", place.dir().display()).into());
    }
    Ok(())
}

/// Creates a container's directory and fills it. The directory is removed again on failure.
pub(super) fn create_with(
    place: &ContainerDir,
    fill: impl FnOnce() -> Result<(), Error>,
) -> Result<(), Error> {
    fs::create_dir_all(place.dir()).at(place.dir())?;
    fill().inspect_err(|_| drop(fs::remove_dir_all(place.dir())))
}

fn delta(place: &ContainerDir, backend: Backend) -> String {
    place.dir().join(backend.name()).join("delta").display().to_string()
}

/// Copies the original's writable directory, and shares its lower layers if it has any. Returns
/// the spec of the copy.
pub(super) fn copy_root(original: &Spec, to: &ContainerDir) -> Result<Spec, Error> {
    let with_new_upper = |l: &Layers| Layers::new(l.backend, l.lower.clone(), delta(to, l.backend));
    let layers = original.layers.as_ref().map(with_new_upper).transpose()?;
    let rootfs = layers.as_ref().map_or_else(|| to.rootfs(), |layers| layers.upper.clone());
    rootfs::copy_tree(Path::new(&original.rootfs), Path::new(&rootfs))
        .doing(|| format!("{} → {rootfs}", original.rootfs))?;
    Ok(Spec { rootfs, layers, ..original.clone() })
}

/// Creates an empty writable layer on top of the original's root. Returns the spec of the clone.
fn layer_over(original: &Spec, wanted: Option<Backend>, to: &ContainerDir) -> Result<Spec, Error> {
    let (backend, lower) = match &original.layers {
        None => (wanted.unwrap_or(Backend::Overlay), vec![original.rootfs.clone()]),
        // AUFS and overlayfs do not understand each other's whiteouts.
        Some(layers) if layers.backend == Backend::Overlay && wanted == Some(Backend::Aufs) => {
            return Err(explain("container-mixed-backends", layers.backend.name()).into());
        }
        Some(layers) => (layers.backend, layers.all().cloned().collect()),
    };
    let layers = Layers::new(backend, lower, delta(to, backend))?;
    fs::create_dir_all(&layers.upper).at(&layers.upper)?;
    Ok(Spec { rootfs: layers.upper.clone(), layers: Some(layers), ..original.clone() })
}

fn rename(
    from: &ContainerDir,
    to: &ContainerDir,
    spec: &Spec,
    text: &str,
    keep: Keep,
) -> Result<(), Error> {
    rootfs::ensure_movable(from)?;
    let rootfs = match Path::new(&spec.rootfs).strip_prefix(from.dir()) {
        Ok(inside) => to.dir().join(inside).display().to_string(),
        Err(_) => spec.rootfs.clone(),
    };
    let moved = |l: &Layers| Layers::new(l.backend, l.lower.clone(), rootfs.clone());
    let layers = spec.layers.as_ref().map(moved).transpose()?;
    fs::create_dir_all(&to.lxcpath).at(&to.lxcpath)?;
    fs::rename(from.dir(), to.dir()).at(to.dir())?;
    write_identity(from, to, &Spec { rootfs, layers, ..spec.clone() }, text, keep)?;
    network::release(from);
    report(from, ContainerEvent::Destroyed);
    Ok(())
}

/// Writes the config of a copy, and changes the host name inside the copy. The config is `text`
/// with a new identity and with the root file system taken from the `root` argument.
pub(super) fn write_identity(
    from: &ContainerDir,
    to: &ContainerDir,
    root: &Spec,
    text: &str,
    keep: Keep,
) -> Result<(), Error> {
    let location = root.layers.as_ref().map_or(format!("dir:{}", root.rootfs), Layers::to_string);
    let mut sets_root = root.rootfs.is_empty();
    let old_root = format!(" {}/", from.rootfs());
    let mut text = config::rewrite(text, |key, value| match key {
        "lxc.rootfs.path" if !root.rootfs.is_empty() => {
            sets_root = true;
            Some(location.clone())
        }
        "lxc.uts.name" if !keep.hostname => Some(to.name.clone()),
        // A mount target below the original's root is made relative, so that it applies to the
        // copy.
        "lxc.mount.entry" if value.contains(&old_root) => Some(value.replacen(&old_root, " ", 1)),
        _ if key.ends_with(".hwaddr") && !keep.mac => Some(network::DEFAULT_MAC.into()),
        _ => None,
    });
    if !sets_root {
        // The root path came from an included file. Override it, because the copy must not share
        // that root.
        text += &format!("lxc.rootfs.path = {location}\n");
    }
    if !keep.hostname && !root.rootfs.is_empty() {
        let lower = root.layers.iter().flat_map(|layers| &layers.lower);
        let layers: Vec<&str> = std::iter::once(&root.rootfs).chain(lower).map(|l| &**l).collect();
        rootfs::rename_host(&layers, &root.hostname, &to.name);
    }
    to.write_config(&text)
}
