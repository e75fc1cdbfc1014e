//! `lxc-autostart`: starts, stops or lists the containers that have `lxc.start.auto = 1`. See
//! lxc-autostart(1).

use std::ffi::OsString;
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;

use super::common::{Common, complain, fail, parse};
use super::{start, stop};
use crate::container::runtime::client;
use crate::container::runtime::store::{self, ContainerDir};
use crate::container::spec::Autostart;
use crate::tools::output::say;

#[derive(Parser, Debug)]
#[command(name = "lxc-autostart", about = "Start the containers that have lxc.start.auto = 1")]
struct Args {
    /// Kill them instead
    #[arg(short, long, group = "action")]
    kill: bool,
    /// Reboot them instead
    #[arg(short, long, group = "action")]
    reboot: bool,
    /// Shut them down instead
    #[arg(short, long, group = "action")]
    shutdown: bool,
    /// Only list them with their delays
    #[arg(short = 'L', long)]
    list: bool,
    /// Include the containers of all groups
    #[arg(short, long)]
    all: bool,
    /// Include containers without lxc.start.auto
    #[arg(short = 'A', long)]
    ignore_auto: bool,
    /// Select these groups [default: containers without a group]
    #[arg(short, long, value_delimiter = ',')]
    groups: Vec<String>,
    /// Kill a container that has not stopped after this time
    #[arg(short, long, value_name = "SECONDS", default_value_t = 60)]
    timeout: u32,
    #[command(flatten)]
    common: Common,
}

impl Args {
    fn selects(&self, settings: &Autostart) -> bool {
        // An empty group name stands for the containers that have no group.
        let wants_ungrouped = self.groups.is_empty() || self.groups.contains(&String::new());
        let in_group = settings.groups.iter().any(|group| self.groups.contains(group));
        (self.all || in_group || wants_ungrouped && settings.groups.is_empty())
            && (settings.enabled || self.ignore_auto)
    }

    /// Returns true if the action applies to running containers.
    fn stops(&self) -> bool {
        self.kill || self.reboot || self.shutdown
    }
}

/// `lxc-autostart`.
pub(super) fn autostart(args: &[OsString]) -> ExitCode {
    let args: Args = parse("lxc-autostart", args);
    let parent = args.common.place("");
    let places = match store::all(&parent.lxcpath) {
        Ok(places) => places,
        Err(error) => return fail(&parent, format!("{}: {error}", parent.lxcpath.display())),
    };
    let settings = |place: ContainerDir| {
        let spec = place.spec().inspect_err(|error| complain(&place, error)).ok()?;
        Some((place, spec.autostart))
    };
    let mut selected: Vec<_> = places.into_iter().filter_map(settings).collect();
    selected
        .retain(|(place, auto)| args.selects(auto) && client::is_running(place) == args.stops());
    selected.sort_by_key(|(_, settings)| std::cmp::Reverse(settings.order));
    if args.kill || args.shutdown {
        selected.reverse();
    }
    let failures =
        selected.iter().filter(|(place, auto)| act(&args, place, auto) != ExitCode::SUCCESS);
    ExitCode::from(u8::from(failures.count() > 0))
}

fn act(args: &Args, place: &ContainerDir, settings: &Autostart) -> ExitCode {
    if args.list {
        say(&format!("{} {}\n", place.name, settings.delay));
        return ExitCode::SUCCESS;
    }
    let code = if args.stops() {
        let options = [format!("--name={}", place.name), format!("--timeout={}", args.timeout)];
        let mut options: Vec<OsString> = options.map(Into::into).into();
        options.extend(["-P".into(), place.lxcpath.clone().into()]);
        options.extend(args.kill.then(|| "--kill".into()));
        options.extend(args.reboot.then(|| "--reboot".into()));
        stop::stop(&options)
    } else {
        start::begin(place, Vec::new())
    };
    if !args.kill && !args.shutdown {
        std::thread::sleep(Duration::from_secs(settings.delay.into()));
    }
    code
}
