//! Every command of `gluster`: its words, its pattern, its function; and what terrarium does not have.

use std::collections::BTreeSet;

use super::session::{Failure, Outcome, Session};
use super::{heal, info, peer, rebalance, status, volume};

/// A command: the words that it begins with, the pattern of those that follow, its function over them.
type Command = (&'static str, &'static str, fn(&Session, &[&str]) -> Outcome);

const COMMANDS: &[Command] = &[
    ("peer probe", "{ <HOSTNAME> | <IP-address> }", peer::probe),
    ("peer detach", "{ <HOSTNAME> | <IP-address> } [force]", peer::detach),
    ("peer status", "", peer::status),
    ("pool list", "", peer::list),
    ("volume info", "[all|<VOLNAME>]", info::info),
    (
        "volume create",
        "<NEW-VOLNAME> [replica <COUNT>] [transport tcp] <NEW-BRICK> ... [force]",
        volume::create,
    ),
    ("volume delete", "<VOLNAME>", volume::delete),
    ("volume start", "<VOLNAME> [force]", volume::start),
    ("volume stop", "<VOLNAME> [force]", volume::stop),
    ("volume list", "", info::list),
    ("volume status", "[all | <VOLNAME>]", status::status),
    ("volume set", "<VOLNAME> <KEY> <VALUE>", volume::set),
    ("volume add-brick", "<VOLNAME> <NEW-BRICK> ... [force]", volume::add_brick),
    ("volume rebalance", "<VOLNAME> {fix-layout start | start | status}", rebalance::rebalance),
    ("volume heal", heal::PATTERN, heal::heal),
];

/// What GlusterFS has and terrarium does not.
const ABSENT: &str = "snapshot, global, get-state, nfs-ganesha, system::, volume get, volume quota, \
    volume inode-quota, volume geo-replication, volume barrier, volume bitrot, volume clear-locks, volume log, \
    volume profile, volume remove-brick, volume replace-brick, volume reset, volume reset-brick, volume statedump, \
    volume sync, volume top";

/// The words with the command's own ones spelled out: a beginning that only one of them has stands for it (`vol info`).
fn spelled_out(mut words: Vec<String>) -> Vec<String> {
    let commands = || {
        COMMANDS
            .iter()
            .map(|c| c.0)
            .chain(ABSENT.split(", "))
            .map(|c| c.split(' ').collect::<Vec<_>>())
    };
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

/// Finds the command and runs it; gives its exit code.
pub fn run(session: &Session, words: Vec<String>) -> u8 {
    let words = spelled_out(words);
    let line = words.join(" ");
    if ["help", "volume help", "peer help"].contains(&&*line) {
        return help();
    }
    let begins = |command: &str| {
        line.strip_prefix(command).is_some_and(|rest| rest.is_empty() || rest.starts_with(' '))
    };
    let Some((command, pattern, run)) = COMMANDS.iter().find(|command| begins(command.0)) else {
        match ABSENT.split(", ").find(|absent| begins(absent)) {
            Some(absent) => eprintln!("gluster has `{absent}`, terrarium does not"),
            None => unrecognized(&words),
        }
        return 1;
    };
    let words: Vec<&str> =
        words.iter().skip(command.split(' ').count()).map(String::as_str).collect();
    let fits = words.is_empty() || !pattern.is_empty();
    let done = if fits { run(session, &words) } else { Err(Failure::Usage) };
    match done {
        Ok(()) => return 0,
        Err(Failure::Said(code)) => return code,
        Err(Failure::Text(said)) => eprintln!("{said}"),
        Err(Failure::Usage) => eprintln!("\nUsage:\n{command} {pattern}\n"),
    }
    1
}

/// Says at which word the line stops being a command.
fn unrecognized(words: &[String]) {
    let known = |n: &usize| {
        let begins = words[..*n].join(" ") + " ";
        COMMANDS
            .iter()
            .map(|c| c.0)
            .chain(ABSENT.split(", "))
            .any(|c| format!("{c} ").starts_with(&begins))
    };
    match (1..=words.len()).find(|n| !known(n)) {
        Some(n) => println!("unrecognized word: {} (position {})", words[n - 1], n - 1),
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
";

fn help() -> u8 {
    COMMANDS.iter().for_each(|(command, pattern, _)| println!("{command} {pattern}"));
    println!("\nOf GlusterFS's commands, terrarium does not have: {ABSENT}");
    0
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What people type: the shortest beginning that means one word; what could be several, or is none, stays.
    #[test]
    fn commands_may_be_shortened() {
        let full = |line: &str| spelled_out(line.split(' ').map(str::to_owned).collect()).join(" ");
        assert_eq!(full("vol info gv0"), "volume info gv0");
        assert_eq!(full("v inf in"), "volume info in");
        assert_eq!(full("pe st"), "peer status");
        assert_eq!(full("p list"), "p list");
        assert_eq!(full("volume st gv0"), "volume st gv0");
        assert_eq!(full("volume start start"), "volume start start");
        assert_eq!(full("nosuch"), "nosuch");
    }
}
