//! `ssh`, `scp` and `ssh-copy-id` for the servers and containers of a world.
//!
//! There is no SSH daemon. A command joins the target's namespaces, as `lab on` and `lxc-attach`
//! do, so it needs no password and works even when the target's network is down.

use std::ffi::{OsStr, OsString};
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};

use super::say;
use super::wrapper::{self, fail, warn, words};
use crate::i18n::Message;
use crate::sandbox::{machines, names, server, shims};
use crate::world::client::Client;
use crate::world::{self, wire};

/// The exit code of ssh(1) for its own errors.
const FAILED: u8 = 255;
/// The options of ssh(1) and scp(1) that take a value.
const SSH_VALUES: &str = "BbcDEeFIiJLlmOoPpQRSWw";
const SCP_VALUES: &str = "cDFiJloPSX";

/// A machine that can run commands.
enum Target {
    Server { name: String, holder: i32 },
    Container { name: String, pid: i32, account: Option<Account> },
}

/// A user of a container, other than root.
struct Account {
    /// The options that make `lxc-attach` run a command as this user.
    options: Vec<String>,
    shell: String,
}

impl Account {
    /// Looks a user up in a container. Warns and returns `None` if the user does not exist there.
    fn find(container: &str, user: &str) -> Option<Self> {
        let attach = |args: &[&str]| {
            let mut command = shim("lxc-attach");
            let output = command.args(["-n", container]).args(args).stdin(Stdio::null()).output();
            output.ok().filter(|output| output.status.success()).map(|output| output.stdout)
        };
        let passwd = attach(&["--", "head", "-c", "1048576", "/etc/passwd"]).unwrap_or_default();
        let passwd = String::from_utf8_lossy(&passwd);
        let mut entries = passwd.lines().map(|line| line.split(':').collect::<Vec<_>>());
        let entry = entries.find(|fields| fields[0] == user).unwrap_or_default();
        let [_, _, uid, gid, _, home, shell] = entry[..] else {
            warn(Message::new("ssh-no-user").with("name", container).with("user", user));
            return None;
        };
        let shell = if shell.is_empty() { "/bin/sh" } else { shell };
        let variables = [("USER", user), ("LOGNAME", user), ("HOME", home), ("SHELL", shell)];
        let mut options = variables.map(|(name, value)| format!("-v{name}={value}")).to_vec();
        // Without subordinate IDs, only root's ID exists. Then only the environment changes.
        match attach(&["-u", uid, "-g", gid, "--", "true"]) {
            Some(_) => options.extend([format!("-u{uid}"), format!("-g{gid}")]),
            None => warn(Message::new("sudo-same-id").with("user", user)),
        }
        Some(Self { options, shell: shell.into() })
    }
}

impl Target {
    /// Finds the machine that `[user@]host` refers to. Starts a server that has not been used yet.
    fn find(destination: &str) -> Result<Self, Message> {
        let destination = destination.trim_start_matches("ssh://");
        let (user, host) = destination.rsplit_once('@').unwrap_or(("root", destination));
        let Some(name) = names::server(host) else { return Self::find_container(user, host) };
        let start = || {
            let keeper = Client::connect(&wire::socket_path()).ok()?;
            keeper.run("ssh", world::Command::Server(name.clone())).ok()?;
            server::holder(&name)
        };
        match server::holder(&name).or_else(start) {
            Some(holder) => Ok(Self::Server { name, holder }),
            None => Err(Message::new("ssh-server-off").with("host", host).with("server", name)),
        }
    }

    fn find_container(user: &str, host: &str) -> Result<Self, Message> {
        let query = |tool: &str, args: &[&str]| {
            let output = shim(tool).args(args).stdin(Stdio::null()).output();
            let text = output.map(|output| output.stdout).unwrap_or_default();
            String::from_utf8_lossy(&text).split_whitespace().map(String::from).collect::<Vec<_>>()
        };
        let info = |name: &str, field| query("lxc-info", &["-n", name, field, "-H"]);
        let address = names::resolve(host).map(|address| address.to_string());
        let has_address = |name: &&String| {
            address.as_ref().is_some_and(|address| info(name, "-i").contains(address))
        };
        let all = query("lxc-ls", &["-1"]);
        let found = all.iter().find(|name| *name == host).or_else(|| all.iter().find(has_address));
        let unknown = Message::new("ssh-unknown-host").with("host", host);
        let name = found.ok_or(unknown.with("last", machines::SERVERS))?.clone();
        match info(&name, "-p").first().and_then(|pid| pid.parse().ok()) {
            Some(pid) => {
                let account = (user != "root").then(|| Account::find(&name, user)).flatten();
                Ok(Self::Container { name, pid, account })
            }
            None => Err(Message::new("ssh-container-off").with("name", name)),
        }
    }

    /// Returns a command that runs `script`, or an interactive shell, in the user's home
    /// directory.
    fn shell(&self, script: Option<&OsStr>) -> Command {
        match self {
            Self::Server { holder, .. } => {
                let shell = if Path::new("/bin/bash").exists() { "/bin/bash" } else { "/bin/sh" };
                let mut command = shim("terrarium");
                command.args(["act-as", &holder.to_string(), "--dir", "/root", shell]);
                command.args(script.into_iter().flat_map(|script| [OsStr::new("-c"), script]));
                command
            }
            Self::Container { name, account: Some(account), .. } => {
                let mut command = shim("lxc-attach");
                command.args(["-n", name]).args(&account.options);
                command.args(["--", "sh", "-c", r#"cd 2>/dev/null; exec "$@""#, "sh"]);
                match script {
                    Some(script) => command.args([&account.shell, "-c"]).arg(script),
                    None => command.args([&account.shell, "-l"]),
                };
                command
            }
            Self::Container { name, .. } => {
                let mut command = shim("lxc-attach");
                command.args(["-n", name]);
                if let Some(script) = script {
                    let line = [OsStr::new("cd /root 2>/dev/null;"), script].join(OsStr::new(" "));
                    command.args(["--", "sh", "-c"]).arg(line);
                }
                command
            }
        }
    }

    /// Expands a remote path in the target's shell. For each match, returns the file name and a
    /// path through which this process can reach the file.
    fn expand(&self, pattern: &OsStr, is_source: bool) -> Vec<(OsString, PathBuf)> {
        let (Self::Server { holder: pid, .. } | Self::Container { pid, .. }) = self;
        let pattern = if pattern.is_empty() { OsStr::new(".") } else { pattern };
        // Links are resolved on the target, because an absolute link would otherwise lead into our
        // own root file system.
        let mut script = OsString::from("for f in ");
        script.push(shell_pattern(pattern, is_source));
        script.push(r#"; do printf '%s\0%s\0' "$f" "$(readlink -f -- "$f" || echo "$f")"; done"#);
        let output = self.shell(Some(&script)).stdin(Stdio::null()).output();
        let output = output.map(|output| output.stdout).unwrap_or_default();
        let fields: Vec<&OsStr> = output.split(|byte| *byte == 0).map(OsStr::from_bytes).collect();
        let entry = |pair: &[&OsStr]| {
            let mut path = OsString::from(format!("/proc/{pid}/root"));
            path.push(Path::new("/root").join(pair[1]));
            // Keep a trailing slash, because it means that the user expects a directory.
            path.push(if pair[0].as_bytes().ends_with(b"/") { "/" } else { "" });
            (Path::new(pair[0]).file_name().unwrap_or_default().to_owned(), path.into())
        };
        fields.chunks_exact(2).map(entry).collect()
    }
}

fn shim(name: &str) -> Command {
    Command::new(Path::new(shims::BIN).join(name))
}

/// Quotes a remote path for the shell, so that only a leading `~` and, if `wildcards` is set, the
/// wildcard characters keep their meaning.
fn shell_pattern(path: &OsStr, wildcards: bool) -> OsString {
    let path = path.as_bytes();
    let path = if path == b"~" { b"." } else { path.strip_prefix(b"~/").unwrap_or(path) };
    let mut quoted = b"'".to_vec();
    for byte in if path.is_empty() { b"." } else { path } {
        match byte {
            b'*' | b'?' | b'[' | b']' if wildcards => quoted.extend([b'\'', *byte, b'\'']),
            b'\'' => quoted.extend(br"'\''"),
            _ => quoted.push(*byte),
        }
    }
    quoted.push(b'\'');
    OsStr::from_bytes(&quoted).into()
}

/// Splits leading options from `args`. Returns their letters and the remaining arguments.
fn split_options<'a>(mut args: &'a [OsString], with_value: &str) -> (String, &'a [OsString]) {
    let mut letters = String::new();
    while let Some((first, rest)) = args.split_first() {
        let Some(cluster) = first.to_str().and_then(|word| word.strip_prefix('-')) else { break };
        args = rest;
        if cluster == "-" {
            break;
        }
        for (index, letter) in cluster.char_indices() {
            letters.push(letter);
            if with_value.contains(letter) {
                // The value is the rest of this word, or else the next word.
                let is_separate = index + 1 == cluster.len();
                args = args.get(usize::from(is_separate)..).unwrap_or_default();
                break;
            }
        }
    }
    (letters, args)
}

/// `ssh [OPTIONS] [USER@]HOST [COMMAND]`.
pub(super) fn ssh(args: &[OsString]) -> ExitCode {
    let (mut options, rest) = split_options(args, SSH_VALUES);
    let Some((destination, rest)) = rest.split_first() else {
        return fail(Message::new("ssh-usage"), FAILED);
    };
    let (more, command) = split_options(rest, SSH_VALUES);
    options += &more;
    if options.contains(['L', 'R', 'D', 'W', 'N']) {
        return fail(Message::new("ssh-no-forwarding"), FAILED);
    }
    let target = match Target::find(&destination.to_string_lossy()) {
        Ok(target) => target,
        Err(error) => return fail(error, FAILED),
    };
    let script = (!command.is_empty()).then(|| command.join(OsStr::new(" ")));
    let mut shell = target.shell(script.as_deref());
    if options.contains('n') {
        shell.stdin(Stdio::null());
    }
    let code = wrapper::run(&mut shell);
    if let Target::Server { name, holder } = &target
        && code == 128 + libc::SIGKILL as u8
        && server::holder(name) != Some(*holder)
    {
        eprintln!("Connection to {} closed by remote host.", destination.display());
        return ExitCode::from(FAILED);
    }
    ExitCode::from(code)
}

/// `scp [-r] [-p] SOURCE… TARGET`, where any of the paths may start with `[USER@]HOST:`.
pub(super) fn scp(args: &[OsString]) -> ExitCode {
    let (options, operands) = split_options(args, SCP_VALUES);
    match operands.split_last() {
        Some((target, sources)) if !sources.is_empty() => {
            copy(&options, sources, target).map_or_else(|error| fail(error, 1), ExitCode::from)
        }
        _ => fail(Message::new("scp-usage"), 1),
    }
}

fn copy(options: &str, sources: &[OsString], target: &OsStr) -> Result<u8, Message> {
    let not_a_directory = || Message::new("scp-not-a-directory").with("path", target.display());
    let (_, to) = locate(target, false)?.pop().ok_or_else(not_a_directory)?;
    let mut files = Vec::new();
    for source in sources {
        files.extend(locate(source, true)?.into_iter().map(|found| (source, found)));
    }
    if files.len() > 1 && !to.is_dir() {
        return Err(not_a_directory());
    }
    let mut code = 0;
    for (typed, (name, from)) in files {
        let problem = match from.metadata() {
            Err(_) => Some("scp-no-such-file"),
            Ok(found) if found.is_dir() && !options.contains('r') => Some("scp-needs-recursive"),
            Ok(_) => None,
        };
        if let Some(id) = problem {
            warn(Message::new(id).with("path", typed.display()));
            code = 1;
            continue;
        }
        let mut cp = Command::new("cp");
        cp.arg(if options.contains('p') { "-RHTp" } else { "-RHT" }).arg("--").arg(from);
        cp.arg(if to.is_dir() { to.join(name) } else { to.clone() });
        code = code.max(wrapper::run(&mut cp));
    }
    Ok(code)
}

/// Returns the file names and reachable paths for an operand of `scp`.
fn locate(operand: &OsStr, is_source: bool) -> Result<Vec<(OsString, PathBuf)>, Message> {
    let bytes = operand.as_bytes();
    // As in scp(1), a colon after a slash is part of a local name.
    match bytes.iter().position(|byte| b":/".contains(byte)) {
        Some(colon @ 1..) if bytes[colon] == b':' => {
            let target = Target::find(&String::from_utf8_lossy(&bytes[..colon]))?;
            Ok(target.expand(OsStr::from_bytes(&bytes[colon + 1..]), is_source))
        }
        _ => Ok(vec![(Path::new(operand).file_name().unwrap_or_default().into(), operand.into())]),
    }
}

/// `ssh-copy-id`: checks that the host exists. No key is needed.
pub(super) fn copy_id(args: &[OsString]) -> ExitCode {
    let Some(host) = words(args).pop() else { return fail(Message::new("ssh-usage"), 1) };
    if let Err(error) = Target::find(&host) {
        return fail(error, 1);
    }
    say(&format!("{}\n", Message::new("ssh-no-key-needed").with("host", host)));
    ExitCode::SUCCESS
}
