//! Small commands from installation guides: modules, repositories, SELinux, host names and editors.

use std::ffi::OsString;
use std::io::IsTerminal;
use std::os::unix::process::CommandExt;
use std::process::{Command, ExitCode};

use super::say;
use super::wrapper::{fail, warn, words};
use crate::i18n::Message;
use crate::sandbox::{machines, shims};

/// Kernel modules that guides load. The kernel or this program already provides their functions.
const MODULES: &[&str] = &["aufs", "fuse", "overlay", "veth", "bridge", "xt_comment"];

/// `modprobe`: succeeds for the modules that are already provided. A world cannot load others.
pub fn modprobe(args: &[OsString]) -> ExitCode {
    let mut missing = words(args);
    missing.retain(|word| !word.starts_with('-') && !MODULES.contains(&word.as_str()));
    missing.iter().for_each(|name| warn(Message::new("system-no-module").with("name", name)));
    ExitCode::from(u8::from(!missing.is_empty()))
}

/// `lsmod`: lists the modules that `modprobe` accepts.
pub fn lsmod(_: &[OsString]) -> ExitCode {
    say("Module                  Size  Used by\n");
    MODULES.iter().for_each(|name| say(&format!("{name:<22} {:>6}  0\n", 16_384)));
    ExitCode::SUCCESS
}

/// `add-apt-repository`.
pub fn repository(_: &[OsString]) -> ExitCode {
    say(&format!("{}\n", Message::new("system-no-repositories")));
    ExitCode::SUCCESS
}

/// `getenforce`, `sestatus`, `setenforce` and `setsebool`. Servers have no SELinux policy.
pub(super) fn selinux(_: &[OsString]) -> ExitCode {
    match super::own_name().to_str() {
        Some("getenforce") => say("Disabled\n"),
        Some("sestatus") => say("SELinux status:                 disabled\n"),
        _ => warn(Message::new("system-no-selinux")),
    }
    ExitCode::SUCCESS
}

/// `ssh`.
pub fn ssh(args: &[OsString]) -> ExitCode {
    super::ssh::ssh(args)
}

/// `hostnamectl [status | hostname [NAME] | set-hostname NAME]`.
pub(super) fn hostnamectl(args: &[OsString]) -> ExitCode {
    let words = words(args);
    let operands: Vec<&str> =
        words.iter().map(String::as_str).filter(|word| !word.starts_with('-')).collect();
    let current = nix::unistd::gethostname().unwrap_or_default();
    match operands[..] {
        [] | ["status"] => say(&format!(" Static hostname: {}\n", current.display())),
        ["hostname"] => say(&format!("{}\n", current.display())),
        ["set-hostname" | "hostname", name] if machines::is_host_name(name) => {
            let saved = std::fs::write("/etc/hostname", format!("{name}\n"));
            if let Err(error) = saved.and_then(|()| Ok(nix::unistd::sethostname(name)?)) {
                return fail(error, 1);
            }
        }
        _ => return fail(Message::new("hostnamectl-usage"), 1),
    }
    ExitCode::SUCCESS
}

/// The editors that can replace a missing one, in order of preference.
const EDITORS: &[&str] = &["vim", "vi", "nano", "nvim", "emacs", "ed"];

/// `vim`, `vi` and `nano`: runs the host's editor of that name. If that editor is missing, runs
/// `$EDITOR` or another installed editor.
pub fn editor(args: &[OsString]) -> ExitCode {
    let called = super::own_name();
    let chosen = std::env::var_os("EDITOR").filter(|own| !own.is_empty());
    let mut candidates =
        std::iter::once(called.clone()).chain(chosen).chain(EDITORS.iter().map(OsString::from));
    let found = candidates.find_map(|name| shims::real(&name).map(|path| (name, path)));
    let Some((name, path)) = found else { return fail(Message::new("editor-none"), 127) };
    if name != called {
        warn(Message::new("editor-replaced").with("editor", name.display()));
        // Vi immediately hides the notice about the substitute editor, and a user who expected nano
        // may not know how to quit vi.
        let is_vi = [&name, &called].map(|name| name.as_encoded_bytes().starts_with(b"vi"));
        if is_vi == [true, false] && std::io::stdin().is_terminal() {
            eprintln!("{}", Message::new("editor-vi"));
            let _ = std::io::stdin().read_line(&mut String::new());
        }
    }
    fail(Command::new(path).args(args).exec(), 126)
}
