//! The command lines and error conventions of the different package managers.

/// What a command line asks for.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Action {
    Install,
    Remove,
    Show,
    List {
        installed_only: bool,
    },
    /// Updating indexes, upgrading or cleaning. These operations have no effect in a world.
    Refresh,
    Architecture,
    Help,
    Unknown(String),
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Request {
    pub action: Action,
    /// The package names or search patterns.
    pub operands: Vec<String>,
}

/// Options whose value is a separate word. That word must not be mistaken for a package name.
const WITH_VALUE: &[&str] = &[
    "-o",
    "-t",
    "-c",
    "-x",
    "-X",
    "--option",
    "--target-release",
    "--enablerepo",
    "--disablerepo",
    "--exclude",
    "--repository",
    "--virtual",
];

pub(super) fn parse(tool: &str, words: &[String]) -> Request {
    let (mut options, mut operands, mut words) = (Vec::new(), Vec::new(), words.iter());
    while let Some(word) = words.next() {
        if !word.starts_with('-') {
            operands.push(word.clone());
            continue;
        }
        options.push(word.as_str());
        if WITH_VALUE.contains(&word.as_str()) {
            words.next();
        }
    }
    let action = match tool {
        "pacman" => pacman(&options, !operands.is_empty()),
        "dpkg" => dpkg(&options),
        _ if operands.is_empty() => Action::Help,
        _ => by_verb(tool, &options, &mut operands),
    };
    Request { action, operands }
}

/// Interprets the verb of `apt`, `yum`, `dnf` or `apk`, and removes it from the operands.
fn by_verb(tool: &str, options: &[&str], operands: &mut Vec<String>) -> Action {
    match operands.remove(0).as_str() {
        "install" | "reinstall" | "add" => Action::Install,
        "remove" | "purge" | "erase" | "del" => Action::Remove,
        "info" if tool == "apk" && operands.is_empty() => Action::List { installed_only: true },
        "show" | "info" | "policy" => Action::Show,
        "list" | "search" => {
            let has_word = operands.extract_if(.., |word| word == "installed").count() > 0;
            Action::List { installed_only: has_word || options.contains(&"--installed") }
        }
        "update" | "upgrade" | "dist-upgrade" | "full-upgrade" | "autoremove" | "clean"
        | "autoclean" | "makecache" | "check-update" | "repolist" | "config-manager" => {
            Action::Refresh
        }
        "help" => Action::Help,
        other => Action::Unknown(other.into()),
    }
}

fn pacman(options: &[&str], has_operands: bool) -> Action {
    let letters: String = options.iter().filter(|o| !o.starts_with("--")).copied().collect();
    let has = |letter, long| letters.contains(letter) || options.contains(&long);
    let (is_sync, is_query) = (has('S', "--sync"), has('Q', "--query"));
    if has('R', "--remove") {
        Action::Remove
    } else if !is_sync && !is_query {
        let is_help = options.is_empty() || has('h', "--help");
        if is_help { Action::Help } else { Action::Unknown(options.join(" ")) }
    } else if has('i', "--info") {
        Action::Show
    } else if is_query || has('s', "--search") {
        Action::List { installed_only: is_query }
    } else if has_operands {
        Action::Install
    } else {
        Action::Refresh
    }
}

fn dpkg(options: &[&str]) -> Action {
    match options.first().copied().unwrap_or("--help") {
        "-l" | "--list" => Action::List { installed_only: true },
        "-s" | "--status" => Action::Show,
        "--print-architecture" => Action::Architecture,
        "--help" => Action::Help,
        other => Action::Unknown(other.into()),
    }
}

/// Returns the forms of a tool's command line that work in a world.
pub(super) fn examples(tool: &str) -> &'static str {
    match tool {
        "pacman" => "pacman -S|-R|-Si|-Ss|-Q PACKAGE",
        "apk" => "apk add|del|info|search PACKAGE",
        "yum" | "dnf" => "dnf install|remove|info|list PACKAGE",
        "dpkg" => "dpkg -l|-s PACKAGE",
        _ => "apt install|remove|show|list PACKAGE",
    }
}

pub(super) fn failure_code(tool: &str) -> u8 {
    if ["pacman", "apk", "yum", "dnf", "dpkg"].contains(&tool) { 1 } else { 100 }
}

pub(super) fn error_prefix(tool: &str) -> &'static str {
    match tool {
        "pacman" => "error:",
        "apk" => "ERROR:",
        "yum" | "dnf" => "Error:",
        "dpkg" => "dpkg:",
        _ => "E:",
    }
}

/// Returns the words with which the real tool reports an unknown package.
pub(super) fn not_found(tool: &str) -> &'static str {
    match tool {
        "pacman" => "target not found:",
        "apk" => "unable to select package",
        "yum" | "dnf" => "Unable to find a match:",
        _ => "Unable to locate package",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn request(line: &str) -> Request {
        let words: Vec<String> = line.split(' ').map(Into::into).collect();
        parse(&words[0], &words[1..])
    }

    #[test]
    fn every_manager_has_its_own_way_to_install() {
        for line in [
            "apt-get -y -o Dpkg::Options::=--force-confold install -t stable attr",
            "yum --enablerepo epel -y install attr",
            "pacman -Syu --noconfirm attr",
            "apk add --no-cache attr",
        ] {
            let expected = Request { action: Action::Install, operands: vec!["attr".into()] };
            assert_eq!(request(line), expected, "{line}");
        }
        assert_eq!(request("pacman -Syu").action, Action::Refresh);
        assert_eq!(request("apt source attr").action, Action::Unknown("source".into()));
    }
}
