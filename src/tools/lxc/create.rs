//! `lxc-create`, `lxc-destroy`: a container's beginning and end on disk. Source: lxc-create(1), lxc-destroy(1).

use std::ffi::OsString;
use std::fs;
use std::path::Path;
use std::process::ExitCode;

use clap::Parser;

use super::{Which, fail, is_name, parse, say};
use crate::container::ContainerEvent;
use crate::container::image::{self, Recipe, TEMPLATES};
use crate::container::protocol::Request;
use crate::container::runtime::client::{self, Client};
use crate::container::runtime::store::ContainerDir;
use crate::container::runtime::{Doing, Error, rootfs};
use crate::world::reporter::Introduction;
use crate::world::{Reporter, What, wire};

#[derive(Parser, Debug)]
#[command(
    name = "lxc-create",
    about = "Make a container",
    override_usage = "lxc-create -n <NAME> -t <TEMPLATE>"
)]
struct Create {
    #[command(flatten)]
    which: Which,
    /// debian, ubuntu, busybox or download
    #[arg(short, long)]
    template: String,
    /// Options of the template: `-d ubuntu` of download
    #[arg(last = true)]
    options: Vec<String>,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-destroy", about = "Remove a container")]
struct Destroy {
    #[command(flatten)]
    which: Which,
    /// Also one that runs
    #[arg(short, long)]
    force: bool,
}

/// `lxc-create`.
pub fn create(args: &[OsString]) -> ExitCode {
    let Create { which, template, options } = parse("lxc-create", args);
    let place = which.place();
    if !is_name(&place.name) {
        return fail(&place, "this cannot be a container's name (no `/`, at most 63 characters)");
    }
    if place.is_defined() {
        return fail(&place, "Container already exists");
    }
    match make(&place, &template, &options) {
        Ok(bytes) => {
            let rootfs = place.rootfs();
            report(&place, ContainerEvent::Created { template, rootfs, bytes });
            ExitCode::SUCCESS
        }
        Err(error) => {
            say(&place, error);
            fail(&place, "Failed to create the container")
        }
    }
}

/// Makes root filesystem and configuration; gives the bytes of the former.
fn make(place: &ContainerDir, template: &str, options: &[String]) -> Result<u64, Error> {
    let recipe = recipe_of(place, template, options)?;
    let fresh = !place.dir().exists();
    let made = write(place, template, &recipe);
    if made.is_err() && fresh {
        let _ = fs::remove_dir_all(place.dir());
    }
    made
}

fn write(place: &ContainerDir, template: &str, recipe: &Recipe) -> Result<u64, Error> {
    fs::create_dir_all(place.dir()).doing(|| format!("make {}", place.dir().display()))?;
    let rootfs = place.rootfs();
    let bytes = rootfs::make(recipe, Path::new(&rootfs))?;
    print!("{}", recipe.says);
    let config = image::config(template, &place.name, &format!("dir:{rootfs}"), &base_config());
    fs::write(place.config_path(), config)
        .doing(|| format!("write {}", place.config_path().display()))?;
    Ok(bytes)
}

/// The machine's own default, as far as it is about us: what it would leave out is left out now.
fn base_config() -> String {
    let text = fs::read_to_string("/etc/lxc/default.conf").unwrap_or_default();
    let ours = |line: &&str| {
        !line.trim_start().starts_with("lxc.apparmor") && !line.trim_start().starts_with("lxc.net.")
    };
    text.lines()
        .filter(ours)
        .filter(|l| !l.trim().is_empty())
        .fold(String::new(), |all, l| all + l + "\n")
}

/// The small root that a template stands for (`download -- -d ubuntu` is our own `ubuntu`).
fn recipe_of(place: &ContainerDir, template: &str, options: &[String]) -> Result<Recipe, Error> {
    let dist = options.iter().skip_while(|word| !["-d", "--dist"].contains(&word.as_str())).nth(1);
    let style =
        if template == "download" { dist.map_or("debian", String::as_str) } else { template };
    let there = || {
        format!("there is no network here, and no `{style}`; there are: {}", TEMPLATES.join(" "))
    };
    Recipe::of(style, &place.name, &rootfs::host()).ok_or_else(|| Error::said(there()))
}

/// Tells the world something about a container that does not run.
fn report(place: &ContainerDir, happening: ContainerEvent) {
    let name = format!("container:{}", place.name);
    let introduction = Introduction { name, role: "container".into(), ..Introduction::default() };
    if let Ok(reporter) = Reporter::connect(&wire::socket_path(), introduction, |_| {}) {
        reporter.report(None, What::Container(happening));
        reporter.flush(std::time::Duration::from_millis(100));
    }
}

/// `lxc-destroy`.
pub fn destroy(args: &[OsString]) -> ExitCode {
    let Destroy { which, force } = parse("lxc-destroy", args);
    let place = which.place();
    if !place.is_defined() {
        return fail(&place, "Container is not defined");
    }
    if client::is_running(&place) {
        if !force {
            return fail(&place, format!("it is running: lxc-stop -n {} stops it", place.name));
        }
        if let Ok(Some(mut client)) = Client::connect(&place) {
            let _ = client.ask(&Request::Kill).map(|_| client.wait_for_end(None));
        }
    }
    match rootfs::destroy(&place) {
        Ok(()) => {
            report(&place, ContainerEvent::Destroyed);
            ExitCode::SUCCESS
        }
        Err(error) => fail(&place, error),
    }
}
