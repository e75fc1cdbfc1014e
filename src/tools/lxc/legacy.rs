//! `lxc-clone` and `lxc-start-ephemeral`. LXC 2 replaced both with `lxc-copy`, but many guides
//! still use them. Both commands translate their options and call `lxc-copy`.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::Parser;

use super::common::parse;
use super::copy::copy;

#[derive(Parser, Debug)]
#[command(name = "lxc-clone", about = "Copy a container (the old form of lxc-copy)")]
struct CloneArgs {
    /// Name of the original
    #[arg(short, long, required_unless_present = "names")]
    orig: Option<String>,
    /// Name of the copy
    #[arg(short, long, required_unless_present = "names")]
    new: Option<String>,
    /// Share the original's files and store only the changes
    #[arg(short, long)]
    snapshot: bool,
    /// dir for a full copy; overlay or aufs for a snapshot clone
    #[arg(short = 'B', long, value_name = "TYPE")]
    backingstore: Option<String>,
    /// Keep the original's host name
    #[arg(short = 'K', long)]
    keepname: bool,
    /// Keep the original's MAC addresses
    #[arg(short = 'M', long)]
    keepmac: bool,
    #[arg(hide = true, num_args = 2, conflicts_with_all = ["orig", "new"])]
    names: Vec<String>,
}

#[derive(Parser, Debug)]
#[command(name = "lxc-start-ephemeral", about = "Start a temporary clone (now lxc-copy -e)")]
struct EphemeralArgs {
    /// Name of the original
    #[arg(short, long)]
    orig: String,
    /// Name of the copy
    #[arg(short, long = "name")]
    new: Option<String>,
    /// overlayfs or aufs
    #[arg(short = 'U', long, value_name = "TYPE")]
    union_type: Option<String>,
    /// Run in the background instead of showing the console
    #[arg(short, long)]
    daemon: bool,
    /// Keep the clone when it stops
    #[arg(short, long)]
    keep_data: bool,
}

/// `lxc-clone`.
pub(super) fn clone(args: &[OsString]) -> ExitCode {
    let args: CloneArgs = parse("lxc-clone", args);
    let mut names = args.orig.into_iter().chain(args.new).chain(args.names);
    lxc_copy(
        [("-n", names.next()), ("-N", names.next()), ("-B", args.backingstore)],
        [("-s", args.snapshot), ("-K", args.keepname), ("-M", args.keepmac)],
    )
}

/// `lxc-start-ephemeral`.
pub(super) fn start_ephemeral(args: &[OsString]) -> ExitCode {
    let args: EphemeralArgs = parse("lxc-start-ephemeral", args);
    lxc_copy(
        [("-n", Some(args.orig)), ("-N", args.new), ("-B", args.union_type)],
        [("-e", true), ("-F", !args.daemon), ("-D", args.keep_data)],
    )
}

fn lxc_copy(values: [(&str, Option<String>); 3], flags: [(&str, bool); 3]) -> ExitCode {
    let values =
        values.into_iter().filter_map(|(option, value)| Some(format!("{option}={}", value?)));
    let flags = flags.into_iter().filter(|(_, is_set)| *is_set).map(|(flag, _)| flag.to_string());
    copy(&values.chain(flags).map(OsString::from).collect::<Vec<_>>())
}
