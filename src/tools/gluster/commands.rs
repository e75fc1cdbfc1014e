//! The table of `gluster` commands, and the dispatch of a command line to one of them.

use std::collections::BTreeSet;

use super::session::{Failure, Outcome, Session, warn};
use super::{admin, bitrot, bricks, heal, info, options, peer, profile, rebalance, status, top};
use super::{volume, xml};
use crate::tools::output::{say, told};
use crate::volume::glusterd::log::record_command;

/// A command: its leading words, the pattern of its arguments, and the function that runs it.
type Command = (&'static str, &'static str, fn(&Session, &[&str]) -> Outcome);

const COMMANDS: &[Command] = &[
    ("peer probe", "{ <HOSTNAME> | <IP-address> }", peer::probe),
    ("peer detach", "{ <HOSTNAME> | <IP-address> } [force]", peer::detach),
    ("peer status", "", peer::status),
    ("pool list", "", peer::list),
    ("volume info", "[all|<VOLNAME>]", info::info),
    (
        "volume create",
        "<NEW-VOLNAME> [replica <COUNT> [arbiter 1]] [transport tcp] <NEW-BRICK> ... [force]",
        volume::create,
    ),
    ("volume delete", "<VOLNAME>", volume::delete),
    ("volume start", "<VOLNAME> [force]", volume::start),
    ("volume stop", "<VOLNAME> [force]", volume::stop),
    ("volume list", "", info::list),
    (
        "volume status",
        "[all | <VOLNAME> [shd|<BRICK>]] [detail|clients|mem|inode|fd|callpool|tasks|client-list]",
        status::status,
    ),
    ("volume set", "<VOLNAME> {<KEY> <VALUE> ... | group <GROUP>}", options::set),
    ("volume get", "<VOLNAME|all> <key|all>", options::get),
    ("volume reset", "<VOLNAME> [option] [force]", options::reset),
    (
        "volume add-brick",
        "<VOLNAME> [replica <COUNT> [arbiter 1]] <NEW-BRICK> ... [force]",
        bricks::add,
    ),
    (
        "volume remove-brick",
        "<VOLNAME> [replica <COUNT>] <BRICK> ... <start|stop|status|commit|force>",
        bricks::remove,
    ),
    (
        "volume replace-brick",
        "<VOLNAME> <SOURCE-BRICK> <NEW-BRICK> {commit force}",
        bricks::replace,
    ),
    (
        "volume reset-brick",
        "<VOLNAME> <SOURCE-BRICK> {start | <NEW-BRICK> commit [force]}",
        bricks::reset,
    ),
    (
        "volume rebalance",
        "<VOLNAME> {fix-layout start | start [force] | stop | status}",
        rebalance::rebalance,
    ),
    ("volume heal", heal::PATTERN, heal::heal),
    (
        "volume profile",
        "<VOLNAME> {start|info [peek|incremental [peek]|cumulative|clear]|stop}",
        profile::profile,
    ),
    (
        "volume top",
        "<VOLNAME> {open|read|write|opendir|readdir|clear|{read-perf|write-perf} [bs <size> count \
         <count>]} [brick <brick>] [list-cnt <value>]",
        top::top,
    ),
    (
        "volume bitrot",
        "<VOLNAME> {enable|disable|scrub {pause|resume|status|ondemand}|scrub-throttle \
         {lazy|normal|aggressive}|scrub-frequency {hourly|daily|weekly|biweekly|monthly}}",
        bitrot::bitrot,
    ),
    (
        "volume statedump",
        "<VOLNAME> [all|mem|iobuf|callpool|priv|fd|inode|history]...",
        admin::statedump,
    ),
    ("volume log", "<VOLNAME> rotate [BRICK]", admin::log),
    ("volume sync", "<HOSTNAME> [all|<VOLNAME>]", admin::sync),
    ("volume clear-locks", "<VOLNAME> <path> kind {granted|all} posix [range]", admin::clear_locks),
    ("system::", "{getspec <VOLNAME> | getwd | uuid get | help}", admin::system),
];

/// The GlusterFS commands that Terrarium lacks, each with the id of a message about an alternative.
const UNSUPPORTED: &[(&str, &str)] = &[
    ("snapshot", "gluster-instead-copy"),
    ("global", "gluster-instead-global"),
    ("get-state", "gluster-instead-state"),
    ("nfs-ganesha", "gluster-instead-nfs"),
    ("volume quota", "gluster-instead-quota"),
    ("volume inode-quota", "gluster-instead-quota"),
    ("volume geo-replication", "gluster-instead-copy"),
    ("volume barrier", "gluster-instead-barrier"),
];

/// Returns the leading words of every command, supported or not.
fn names() -> impl Iterator<Item = &'static str> {
    COMMANDS.iter().map(|command| command.0).chain(UNSUPPORTED.iter().map(|command| command.0))
}

/// Expands unambiguous abbreviations of the command's words: `vol info` becomes `volume info`.
fn expand_abbreviations(mut words: Vec<String>) -> Vec<String> {
    let commands = || names().map(|name| name.split(' ').collect::<Vec<_>>());
    for place in 0..words.len().min(2) {
        let before = |c: &Vec<&str>| c.len() > place && (0..place).all(|i| c[i] == words[i]);
        let here: BTreeSet<&str> = commands().filter(before).map(|c| c[place]).collect();
        let typed = words[place].as_str();
        let mut fits = here.iter().filter(|word| !typed.is_empty() && word.starts_with(typed));
        match (here.contains(typed), fits.next(), fits.next()) {
            (true, ..) => {}
            (false, Some(one), None) => words[place] = (*one).to_owned(),
            _ => break,
        }
    }
    words
}

/// Runs a command line, and returns its exit code.
pub fn run(session: &Session, words: Vec<String>) -> u8 {
    let words = expand_abbreviations(words);
    let line = words.join(" ");
    if ["help", "volume help", "peer help", "volume bitrot help"].contains(&&*line) {
        return help();
    }
    let begins = |command: &str| {
        line.strip_prefix(command).is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    let Some((command, pattern, run)) = COMMANDS.iter().find(|command| begins(command.0)) else {
        let Some((command, instead)) = UNSUPPORTED.iter().find(|command| begins(command.0)) else {
            unrecognized(&words);
            return 1;
        };
        return report(session, &Failure::unsupported(command, instead), "");
    };
    let words: Vec<&str> =
        words.iter().skip(command.split(' ').count()).map(String::as_str).collect();
    let has_extra_words = pattern.is_empty() && !words.is_empty();
    let outcome = if has_extra_words { Err(Failure::Usage) } else { run(session, &words) };
    match &outcome {
        Ok(()) => record_command(&session.place.log, &line, None),
        Err(Failure::Text(reason) | Failure::Failed { reason, .. }) => {
            record_command(&session.place.log, &line, Some(reason));
        }
        Err(_) => {}
    }
    outcome
        .map_or_else(|failure| report(session, &failure, &format!("{command} {pattern}")), |()| 0)
}

/// Prints a failure, and returns the exit code.
fn report(session: &Session, failure: &Failure, usage: &str) -> u8 {
    match failure {
        Failure::Printed(code) => return *code,
        Failure::Text(reason) | Failure::Failed { reason, .. } if session.xml => {
            say(&xml::failure(reason));
            return 0;
        }
        Failure::Text(text) => warn(text),
        Failure::Failed { prefix, reason } => warn(&format!("{prefix}: failed: {reason}")),
        Failure::Usage => warn(&format!("\nUsage:\n{usage}\n")),
    }
    1
}

/// Prints the position of the first word that is not part of any command.
fn unrecognized(words: &[String]) {
    let known = |n: &usize| {
        let begins = words[..*n].join(" ") + " ";
        names().any(|c| format!("{c} ").starts_with(&begins))
    };
    match (1..=words.len()).find(|n| !known(n)) {
        Some(n) => say(&format!("unrecognized word: {} (position {})\n", words[n - 1], n - 1)),
        None => println!("unrecognized command"),
    }
    println!("{SHORT_USAGE}");
}

const SHORT_USAGE: &str = "
 Usage: gluster [options] <help> <peer> <pool> <volume>
 Options:
 --help  Shows the help information
 --version  Shows the version
 --print-logdir  Shows the log directory
 --print-statedumpdir Shows the state dump directory
";

fn help() -> u8 {
    COMMANDS.iter().for_each(|(command, pattern, _)| println!("{command} {pattern}"));
    let commands: Vec<&str> = UNSUPPORTED.iter().map(|command| command.0).collect();
    println!("\n{}", told("gluster-unsupported-list", &[("commands", &commands.join(", "))]));
    0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_unambiguous_abbreviations_are_expanded() {
        let full = |line: &str| {
            expand_abbreviations(line.split(' ').map(str::to_owned).collect()).join(" ")
        };
        assert_eq!(full("vol info gv0"), "volume info gv0");
        assert_eq!(full("v inf in"), "volume info in");
        assert_eq!(full("pe st"), "peer status");
        assert_eq!(full("p list"), "p list");
        assert_eq!(full("volume st gv0"), "volume st gv0");
        assert_eq!(full("volume start start"), "volume start start");
        assert_eq!(full("nosuch"), "nosuch");
    }
}
