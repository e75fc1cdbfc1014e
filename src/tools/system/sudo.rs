//! `sudo` and `su`. The user of a world is already root, so neither asks for a password.

use std::ffi::{OsStr, OsString};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};

use clap::{ArgAction, Parser};
use nix::unistd::{User, geteuid, setgid, setgroups, setuid};

use super::wrapper::{fail, warn};
use crate::i18n::Message;

#[derive(Parser, Debug)]
#[command(name = "sudo", about = "Run a command. In a world you are already root")]
struct Sudo {
    /// Run the command as this user
    #[arg(short, long, value_name = "USER", default_value = "root")]
    user: String,
    /// Run a login shell
    #[arg(short = 'i', long)]
    login: bool,
    /// Run a shell
    #[arg(short, long)]
    shell: bool,
    /// Accepted and ignored, as are -H, -n and -S
    #[arg(short = 'E', short_aliases = ['H', 'n', 'S'], long = "preserve-env")]
    #[arg(action = ArgAction::Count)]
    ignored: u8,
    /// Succeed without a command, as do -k and -K; there is no password to remember
    #[arg(short, short_aliases = ['k', 'K'], long)]
    validate: bool,
    /// The command, optionally preceded by `NAME=VALUE` settings
    #[arg(trailing_var_arg = true, required_unless_present_any = ["login", "shell", "validate"])]
    command: Vec<OsString>,
}

#[derive(Parser, Debug)]
#[command(name = "su", about = "Run a shell. In a world you are already root")]
struct Su {
    /// Run a login shell; `-` means the same
    #[arg(short, long)]
    login: bool,
    /// Pass this command to the shell
    #[arg(short, long)]
    command: Option<OsString>,
    /// Run this shell
    #[arg(short, long)]
    shell: Option<OsString>,
    /// Accepted and ignored; the environment is always kept
    #[arg(short = 'm', short_alias = 'p', long)]
    preserve_environment: bool,
    /// The user [default: root]
    #[arg(value_name = "USER")]
    words: Vec<String>,
}

/// `sudo`.
pub fn sudo(args: &[OsString]) -> ExitCode {
    let options: Sudo = super::parse("sudo", args);
    if options.login || options.shell {
        let script = Some(options.command.join(OsStr::new(" "))).filter(|it| !it.is_empty());
        return run(&options.user, options.login, &mut shell(None, options.login, script));
    }
    if options.command.is_empty() {
        return ExitCode::SUCCESS;
    }
    run(&options.user, false, Command::new("env").args(options.command))
}

/// `su`.
pub fn su(args: &[OsString]) -> ExitCode {
    let options: Su = super::parse("su", args);
    let user = options.words.iter().find(|word| *word != "-").map_or("root", String::as_str);
    let login = options.login || options.words.iter().any(|word| word == "-");
    run(user, login, &mut shell(options.shell, login, options.command))
}

fn shell(program: Option<OsString>, login: bool, script: Option<OsString>) -> Command {
    let default = || std::env::var_os("SHELL").filter(|it| Path::new(it).exists());
    let mut command = Command::new(program.or_else(default).unwrap_or_else(|| "/bin/sh".into()));
    command.args(login.then_some("-l"));
    if let Some(script) = script {
        command.arg("-c").arg(script);
    }
    command
}

/// Replaces this process with `command`, run as the user `name`. Returns only on failure.
fn run(name: &str, login: bool, command: &mut Command) -> ExitCode {
    let mut home = PathBuf::from("/root");
    if name != "root" {
        let Ok(Some(user)) = User::from_name(name) else {
            return fail(Message::new("sudo-no-user").with("user", name), 1);
        };
        // Without subordinate IDs, only root's ID exists. In that case switching the user fails,
        // and only the environment changes.
        let _ = setgroups(&[user.gid]);
        if setgid(user.gid).and_then(|()| setuid(user.uid)).is_err() {
            warn(Message::new("sudo-same-id").with("user", name));
        }
        command.env("USER", name).env("LOGNAME", name).env("HOME", &user.dir);
        home = user.dir;
    } else if !geteuid().is_root() {
        warn(Message::new("sudo-cannot-return"));
    }
    if login {
        command.env("HOME", &home).current_dir(if home.is_dir() { home } else { "/".into() });
    }
    fail(command.exec(), 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// These lines come from the homework and from common installation guides.
    #[test]
    fn common_command_lines_are_parsed() {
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
