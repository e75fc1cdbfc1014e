//! `sudo` and `su` inside a world: there everybody is root already, so they only run the command.

use std::ffi::OsString;
use std::os::unix::process::CommandExt;
use std::process::{Command, ExitCode};

use clap::Parser;

#[derive(Parser, Debug)]
#[command(name = "sudo", about = "In a world you are root already; sudo runs the command")]
struct Sudo {
    /// The user; there is root alone
    #[arg(short, long, value_name = "USER", default_value = "root")]
    user: String,
    /// A login shell
    #[arg(short = 'i', long)]
    login: bool,
    /// A shell
    #[arg(short, long)]
    shell: bool,
    /// What root has anyway: the environment (-E), the home folder (-H), no password to ask for (-n, -S)
    #[arg(short = 'E', short_aliases = ['H', 'n', 'S'], long = "preserve-env", action = clap::ArgAction::Count)]
    anyway: u8,
    /// `NAME=VALUE` and the command
    #[arg(trailing_var_arg = true, required_unless_present_any = ["login", "shell"])]
    command: Vec<OsString>,
}

#[derive(Parser, Debug)]
#[command(name = "su", about = "In a world you are root already; su opens a shell")]
struct Su {
    /// A login shell, as also `-` alone
    #[arg(short, long)]
    login: bool,
    /// What the shell shall do
    #[arg(short, long)]
    command: Option<OsString>,
    /// The user; there is root alone
    words: Vec<String>,
}

/// `sudo`.
pub fn sudo(args: &[OsString]) -> ExitCode {
    let asked: Sudo = super::parse("sudo", args);
    if asked.login || asked.shell {
        let command = asked.command.join(std::ffi::OsStr::new(" "));
        return shell("sudo", &asked.user, asked.login, Some(command).filter(|c| !c.is_empty()));
    }
    run("sudo", &asked.user, Command::new("env").args(asked.command))
}

/// `su`.
pub fn su(args: &[OsString]) -> ExitCode {
    let asked: Su = super::parse("su", args);
    let user = asked.words.iter().find(|word| *word != "-").map_or("root", String::as_str);
    shell("su", user, asked.login || asked.words.iter().any(|word| word == "-"), asked.command)
}

fn shell(tool: &str, user: &str, login: bool, words: Option<OsString>) -> ExitCode {
    let mut command = Command::new(std::env::var_os("SHELL").unwrap_or_else(|| "/bin/sh".into()));
    if login {
        command.arg("-l").current_dir("/root").env("HOME", "/root");
    }
    if let Some(words) = words {
        command.arg("-c").arg(words);
    }
    run(tool, user, &mut command)
}

fn run(tool: &str, user: &str, command: &mut Command) -> ExitCode {
    if user != "root" {
        eprintln!("{tool}: there is no user {user} here: in a world everybody is root");
        return ExitCode::FAILURE;
    }
    eprintln!("{tool}: {}", command.exec());
    ExitCode::FAILURE
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The homework's line, and those of the usual quick starts.
    #[test]
    fn the_usual_lines() {
        let sudo = |line: &str| Sudo::try_parse_from(line.split(' ')).unwrap();
        assert_eq!(sudo("sudo lxc-create -t debian -n aufstest1").command.len(), 5);
        assert_eq!(sudo("sudo -E -u root -- ls -i").command, ["ls", "-i"]);
        assert_eq!(
            sudo("sudo DEBIAN_FRONTEND=noninteractive apt-get install -y lxc").command.len(),
            5
        );
        assert!(sudo("sudo -i").login && sudo("sudo -s").shell);
        assert!(
            Sudo::try_parse_from(["sudo", "--frobnicate", "ls"]).is_err()
                && Sudo::try_parse_from(["sudo"]).is_err()
        );
        assert_eq!(
            Su::try_parse_from(["su", "-", "root", "-c", "mount -a"]).unwrap().words,
            ["-", "root"]
        );
    }
}
