//! `lxc-cgroup`: reads or sets a control file of a running container. See lxc-cgroup(1).

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;

use super::common::{Common, UnusedRcfile, connect, finish, name_and_rest, parse};
use crate::container::runtime::cgroup::Cgroups;
use crate::container::runtime::store::ContainerDir;
use crate::container::runtime::{Doing, Error, inspect};
use crate::container::wording::explain;
use crate::i18n::Message;
use crate::tools::output::say;

#[derive(Parser, Debug)]
#[command(name = "lxc-cgroup", about = "Read or set a cgroup value of a running container")]
struct Args {
    /// Name of the container (`-n` is optional)
    #[arg(short, long)]
    name: Option<String>,
    #[command(flatten)]
    rcfile: UnusedRcfile,
    #[command(flatten)]
    common: Common,
    /// A control file such as memory.max or pids.max, and optionally its new value
    #[arg(required = true, allow_negative_numbers = true, value_name = "FILE [VALUE]")]
    setting: Vec<String>,
}

/// `lxc-cgroup`.
pub(super) fn cgroup(args: &[OsString]) -> ExitCode {
    let args: Args = parse("lxc-cgroup", args);
    let (name, setting) = name_and_rest(args.name, args.setting);
    let place = args.common.place(&name);
    finish(&place, access(&place, &setting))
}

fn access(place: &ContainerDir, setting: &[String]) -> Result<(), Error> {
    let (file, value) = setting.split_first().ok_or_else(|| Error::said("Missing state object"))?;
    let init = connect(place)?.status()?.pid;
    let cgroups = Cgroups::of(place);
    if !cgroups.create(&inspect::members(init)) {
        return Err(Message::new("container-no-cgroups").into());
    }
    if !value.is_empty() {
        return cgroups.set(file, &value.join(" "));
    }
    let path = cgroups.file(file).ok_or_else(|| explain("container-cgroup-file", file))?;
    say(&std::fs::read_to_string(path).at(file)?);
    Ok(())
}
