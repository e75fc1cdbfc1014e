//! `lxc-ls`, `lxc-info` and `lxc-top`: describe containers in the formats of LXC 5.0.

use std::ffi::OsString;
use std::io::IsTerminal;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::time::Duration;

use clap::Parser;

use super::common::{Common, Which, finish, parse};
use crate::container::config::modern;
use crate::container::protocol::{State, Status};
use crate::container::runtime::store::{self, ContainerDir};
use crate::container::runtime::{Doing, Error, client, inspect};
use crate::container::spec::{Autostart, Spec};
use crate::container::wording::explain;
use crate::tools::system::pattern::Pattern;
use crate::tools::{output::say, table::table};

/// The default columns of `lxc-ls -f`.
const COLUMNS: &str = "NAME,STATE,AUTOSTART,GROUPS,IPV4,IPV6,UNPRIVILEGED";
/// The other columns that `-F` accepts.
const MORE_COLUMNS: &str = "PID,RAM,SWAP,INTERFACE";

#[derive(Parser, Debug)]
#[command(name = "lxc-ls", about = "List containers")]
struct Ls {
    /// Print one name per line
    #[arg(short = '1', long)]
    line: bool,
    /// Print a table
    #[arg(short, long)]
    fancy: bool,
    /// Columns of the table, such as NAME,STATE,PID,RAM
    #[arg(short = 'F', long, value_name = "COLUMNS")]
    fancy_format: Option<String>,
    /// List running and frozen containers
    #[arg(long)]
    active: bool,
    /// List running containers
    #[arg(long)]
    running: bool,
    /// List frozen containers
    #[arg(long)]
    frozen: bool,
    /// List stopped containers
    #[arg(long)]
    stopped: bool,
    // Only defined containers are ever listed.
    #[arg(long, hide = true)]
    defined: bool,
    /// List the containers in these groups
    #[arg(short, long, value_delimiter = ',')]
    groups: Vec<String>,
    /// List the containers whose names match
    #[arg(long, value_name = "REGEX")]
    filter: Option<String>,
    #[arg(hide = true, conflicts_with = "filter")]
    word: Option<String>,
    #[command(flatten)]
    common: Common,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-info", about = "Show the state of a container")]
struct Info {
    /// Show the state
    #[arg(short, long)]
    state: bool,
    /// Show the process id of init
    #[arg(short, long)]
    pid: bool,
    /// Show the IP addresses
    #[arg(short, long)]
    ips: bool,
    /// Show the use of CPU, memory and network
    #[arg(short = 'S', long)]
    stats: bool,
    /// Show the value of a config key
    #[arg(short, long, value_name = "KEY")]
    config: Vec<String>,
    /// Print raw values without labels
    #[arg(short = 'H', long)]
    no_humanize: bool,
    /// Use this config file instead of the container's own
    #[arg(short = 'f', long, value_name = "FILE")]
    rcfile: Option<PathBuf>,
    #[command(flatten)]
    which: Which,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-top", about = "Show the resources that running containers use")]
struct Top {
    /// Print the table once
    #[arg(short, long)]
    batch: bool,
    /// Time between updates
    #[arg(short, long, value_name = "SECONDS", default_value_t = 3)]
    delay: u32,
    /// Sort by name (n), CPU time (c) or memory (m)
    #[arg(short, long, default_value = "n", value_parser = ["n", "c", "m"])]
    sort: String,
    /// Reverse the order
    #[arg(short, long)]
    reverse: bool,
    #[command(flatten)]
    common: Common,
}

/// A container as `lxc-ls` lists it.
struct Listed {
    name: String,
    status: Status,
    autostart: Autostart,
}

/// `lxc-ls`.
pub fn ls(args: &[OsString]) -> ExitCode {
    let args: Ls = parse("lxc-ls", args);
    let parent = args.common.place("");
    finish(&parent, list(&parent.lxcpath, &args))
}

fn list(lxcpath: &Path, args: &Ls) -> Result<(), Error> {
    let pattern = args.filter.as_deref().or(args.word.as_deref()).map(Pattern::new).transpose()?;
    let mut places = store::all(lxcpath).at(lxcpath)?;
    places.retain(|place| pattern.as_ref().is_none_or(|pattern| pattern.matches(&place.name)));
    let listed = places.into_iter().map(|place| Listed {
        status: client::status(&place),
        autostart: place.spec().map(|spec| spec.autostart).unwrap_or_default(),
        name: place.name,
    });
    let listed: Vec<Listed> = listed.filter(|container| is_selected(args, container)).collect();
    if listed.is_empty() {
        return Ok(());
    }
    if args.fancy || args.fancy_format.is_some() {
        let columns = args.fancy_format.as_deref().unwrap_or(COLUMNS).to_ascii_uppercase();
        let header: Vec<&str> = columns.split(',').map(str::trim).collect();
        let row = |container| header.iter().map(|column| cell(container, column)).collect();
        say(&table(&header, &listed.iter().map(row).collect::<Result<Vec<_>, _>>()?));
    } else {
        let names: Vec<&str> = listed.iter().map(|container| container.name.as_str()).collect();
        let is_one_per_line = args.line || !std::io::stdout().is_terminal();
        say(&(names.join(if is_one_per_line { "\n" } else { " " }) + "\n"));
    }
    Ok(())
}

fn is_selected(args: &Ls, container: &Listed) -> bool {
    let has_state = match container.status.state {
        State::Stopped => args.stopped,
        State::Frozen => args.frozen || args.active,
        State::Running | State::Stopping => args.running || args.active,
    };
    let any_state = !(args.stopped || args.frozen || args.running || args.active);
    let in_group = container.autostart.groups.iter().any(|group| args.groups.contains(group));
    (any_state || has_state) && (args.groups.is_empty() || in_group)
}

fn cell(Listed { name, status, autostart }: &Listed, column: &str) -> Result<String, Error> {
    let family = |is_ipv6| {
        let addresses = bare_addresses(status).filter(|address| address.contains(':') == is_ipv6);
        addresses.collect::<Vec<_>>().join(", ")
    };
    let text = match column {
        "NAME" => name.clone(),
        "STATE" => status.state.word().into(),
        "AUTOSTART" => u8::from(autostart.enabled).to_string(),
        "GROUPS" => autostart.groups.join(", "),
        "IPV4" => family(false),
        "IPV6" => family(true),
        "UNPRIVILEGED" => "false".into(),
        "INTERFACE" => status.links.join(", "),
        "PID" if status.pid > 0 => status.pid.to_string(),
        "RAM" if status.pid > 0 => size(inspect::usage(status.pid).memory),
        "PID" | "RAM" | "SWAP" => String::new(),
        other => {
            let columns = format!("{COLUMNS},{MORE_COLUMNS}");
            return Err(explain("container-column", other).with("columns", columns).into());
        }
    };
    Ok(if text.is_empty() { "-".into() } else { text })
}

/// Returns the addresses without their prefix lengths.
fn bare_addresses(status: &Status) -> impl Iterator<Item = &str> {
    status.addresses.iter().map(|address| address.split('/').next().unwrap_or(address))
}

/// Formats bytes as LXC does: `0 bytes`, `712.00 KiB`, `1.11 MiB`.
fn size(bytes: u64) -> String {
    let units = [("GiB", 1u64 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10)];
    match units.into_iter().find(|(_, unit)| bytes >= *unit) {
        Some((name, unit)) => format!("{:.2} {name}", bytes as f64 / unit as f64),
        None => format!("{bytes} bytes"),
    }
}

/// `lxc-info`: prints the requested fields, or all of them if none is requested.
pub fn info(args: &[OsString]) -> ExitCode {
    let args: Info = parse("lxc-info", args);
    let place = args.which.place();
    let status = client::status(&place);
    let is_running = status.state != State::Stopped;
    if !is_running && !place.is_defined() && args.rcfile.is_none() {
        eprintln!("{} doesn't exist", place.name);
        return ExitCode::FAILURE;
    }
    let all = !(args.state || args.pid || args.ips || args.stats) && args.config.is_empty();
    let mut fields = Vec::new();
    fields.extend(all.then(|| ("Name", place.name.clone())));
    fields.extend((all || args.state).then(|| ("State", status.state.word().into())));
    fields.extend((is_running && (all || args.pid)).then(|| ("PID", status.pid.to_string())));
    if all || args.ips {
        fields.extend(bare_addresses(&status).map(|address| ("IP", address.into())));
    }
    if is_running && (args.stats || all && !args.no_humanize) {
        fields.extend(statistics(&status, args.no_humanize));
    }
    for (label, value) in fields {
        let label = if args.no_humanize { String::new() } else { format!("{label}:") };
        let width = if args.no_humanize { 0 } else { 16 };
        say(&format!("{label:<width$}{value}\n"));
    }
    finish(&place, print_config(&place, &args))
}

fn print_config(place: &ContainerDir, args: &Info) -> Result<(), Error> {
    for key in &args.config {
        let entries = store::entries(&args.rcfile.clone().unwrap_or_else(|| place.config_path()))?;
        let values = entries.iter().filter(|entry| entry.key == modern(key));
        let mut values: Vec<&str> = values.map(|entry| entry.value.as_str()).collect();
        if values.is_empty() && !Spec::is_key(&modern(key)) {
            eprintln!("{} invalid", key.escape_debug());
            continue;
        }
        if modern(key) == "lxc.rootfs.path" {
            values.iter_mut().for_each(|path| *path = path.strip_prefix("dir:").unwrap_or(path));
        }
        // For a list key, an empty value clears the list. For all other keys, only the last value
        // applies.
        let lists = ["mount.entry", "cap.", "environment", "group", "hook.", "idmap", "address"];
        let first = match lists.iter().any(|list| key.contains(list)) {
            true => values.iter().rposition(|value| value.is_empty()).map_or(0, |at| at + 1),
            false => values.len().saturating_sub(1),
        };
        let label = if args.no_humanize { String::new() } else { format!("{key} = ") };
        say(&format!("{label}{}\n", values.split_off(first).join("\n")));
    }
    Ok(())
}

fn statistics(status: &Status, raw: bool) -> Vec<(&'static str, String)> {
    let bytes = |count: u64| if raw { count.to_string() } else { size(count) };
    let usage = inspect::usage(status.pid);
    let seconds = format!("{:.2} seconds", usage.cpu.as_secs_f64());
    let cpu = if raw { usage.cpu.as_nanos().to_string() } else { seconds };
    let mut fields = vec![("CPU use", cpu), ("Memory use", bytes(usage.memory))];
    let devices = std::fs::read_to_string("/proc/net/dev").unwrap_or_default();
    for link in &status.links {
        let line = devices.lines().find_map(|line| line.trim().strip_prefix(&format!("{link}:")));
        let counters: Vec<u64> = line.unwrap_or_default().split(' ').flat_map(str::parse).collect();
        // The bytes received at the host's end of the link are the bytes that the container sent.
        let [sent, received] = [0, 8].map(|index| counters.get(index).copied().unwrap_or(0));
        fields.extend([
            ("Link", link.clone()),
            (" TX bytes", bytes(sent)),
            (" RX bytes", bytes(received)),
            (" Total bytes", bytes(sent + received)),
        ]);
    }
    fields
}

/// `lxc-top`. At a terminal it updates the table until it is interrupted.
pub(super) fn top(args: &[OsString]) -> ExitCode {
    let args: Top = parse("lxc-top", args);
    let parent = args.common.place("");
    let repeats = !args.batch && std::io::stdout().is_terminal();
    loop {
        if repeats {
            print!("\x1b[H\x1b[2J");
        }
        let result = usage_table(&parent.lxcpath, &args).map(|text| say(&text));
        if !repeats || result.is_err() {
            return finish(&parent, result);
        }
        std::thread::sleep(Duration::from_secs(args.delay.max(1).into()));
    }
}

fn usage_table(lxcpath: &Path, args: &Top) -> Result<String, Error> {
    let measure = |place: ContainerDir| {
        let pid = client::status(&place).pid;
        (pid > 0).then(|| (place.name, inspect::usage(pid)))
    };
    let mut running: Vec<_> =
        store::all(lxcpath).at(lxcpath)?.into_iter().filter_map(measure).collect();
    match args.sort.as_str() {
        "c" => running.sort_by_key(|(_, usage)| std::cmp::Reverse(usage.cpu)),
        "m" => running.sort_by_key(|(_, usage)| std::cmp::Reverse(usage.memory)),
        _ => {}
    }
    if args.reverse {
        running.reverse();
    }
    let rows = running.into_iter().map(|(name, usage)| {
        let cpu = format!("{:.2}s", usage.cpu.as_secs_f64());
        vec![name, cpu, size(usage.memory), usage.processes.to_string()]
    });
    Ok(table(&["Container", "CPU", "Memory", "Processes"], &rows.collect::<Vec<_>>()))
}

#[cfg(test)]
mod tests {
    #[test]
    fn sizes_are_formatted_as_by_lxc() {
        assert_eq!([0, 729_088, 1_163_919].map(super::size), ["0 bytes", "712.00 KiB", "1.11 MiB"]);
    }
}
