//! The hosts file, which maps server names to SSH destinations.
//!
//! ```text
//! # NAME = DESTINATION [address=IPV4]
//! server1 = root@lab1.example.org
//! server2 = ssh://admin@lab2.example.org:2222 address=192.0.2.12
//! ssh-config = lab_ssh_config
//! ```

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};

use super::HostsError;
use crate::files;
use crate::i18n::Message;

const SIZE_LIMIT: u64 = 64 << 10;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HostsFile {
    pub(super) path: PathBuf,
    pub(super) hosts: Vec<Host>,
    /// The file that `ssh` reads instead of `~/.ssh/config`.
    pub(super) ssh_config: Option<PathBuf>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Host {
    pub server: String,
    pub destination: String,
    /// The address for traffic between the servers. The default is the address that SSH reaches.
    pub address: Option<Ipv4Addr>,
}

impl Host {
    /// Returns the name for messages: `server1 (root@lab1)`.
    pub fn label(&self) -> String {
        format!("{} ({})", self.server, self.destination)
    }
}

impl HostsFile {
    pub fn read(path: &Path) -> Result<Self, HostsError> {
        let text = match files::text::read(path, SIZE_LIMIT) {
            Err(error) if error.is_not_found() => return Err(HostsError::NoFile(path.into())),
            result => result.map_err(HostsError::File)?.text,
        };
        let mut file = Self::parse(path, &text)?;
        if let Some(config) = &mut file.ssh_config {
            files::read_limited(config, 1 << 20).map_err(HostsError::File)?;
            // The student's shell runs `ssh` from another directory.
            *config = std::path::absolute(&config)?;
        }
        Ok(file)
    }

    fn parse(path: &Path, text: &str) -> Result<Self, HostsError> {
        let mut file = Self { path: path.into(), hosts: Vec::new(), ssh_config: None };
        for (line, number) in text.lines().zip(1..) {
            let line = line.split('#').next().unwrap_or_default().trim();
            if !line.is_empty() {
                let bad_line = |problem| HostsError::BadLine { path: path.into(), number, problem };
                file.add(line).map_err(bad_line)?;
            }
        }
        if file.hosts.is_empty() {
            return Err(HostsError::NotListed { path: path.into(), server: "server1".into() });
        }
        file.hosts.sort_by(|a, b| a.server.cmp(&b.server));
        Ok(file)
    }

    /// Adds one line. The name may be followed by `=`, `:` or only spaces.
    fn add(&mut self, line: &str) -> Result<(), Message> {
        let problem = |id, word: &str| Message::new(id).with("word", word.escape_debug());
        let is_separator = |c: char| c == '=' || c == ':' || c.is_whitespace();
        let (name, value) = line.split_once(is_separator).unwrap_or((line, ""));
        let value = value.trim_start_matches(is_separator);
        let is_server =
            matches!(name.strip_prefix("server").map(str::as_bytes), Some([b'1'..=b'9']));
        if !is_server && name != "ssh-config" {
            return Err(problem("hosts-line-name", name));
        }
        let is_repeated = self.hosts.iter().any(|host| host.server == name);
        if is_repeated || !is_server && self.ssh_config.is_some() {
            return Err(problem("hosts-line-repeated", name));
        }
        let mut words = value.split_whitespace();
        let destination = words.next().ok_or_else(|| problem("hosts-line-empty", name))?;
        if !is_server {
            self.ssh_config = Some(self.path.with_file_name("").join(value));
            return Ok(());
        }
        if !is_destination(destination) {
            return Err(problem("hosts-line-destination", destination));
        }
        let mut address = None;
        for word in words {
            let parsed = word.strip_prefix("address=").and_then(|text| text.parse().ok());
            let parsed = parsed.filter(|_| address.is_none());
            address = Some(parsed.ok_or_else(|| problem("hosts-line-option", word))?);
        }
        self.hosts.push(Host { server: name.into(), destination: destination.into(), address });
        Ok(())
    }
}

/// Returns true for `[user@]host` and `ssh://[user@]host[:port]`. No part may start with a dash or
/// contain shell syntax, because `ssh` can pass the user and the host on to a proxy command.
fn is_destination(word: &str) -> bool {
    let is_allowed = |c: char| c.is_ascii_alphanumeric() || "._-:[]".contains(c);
    let is_part = |part: &str| {
        let name = part.trim_start_matches('[');
        !name.is_empty() && !name.starts_with('-') && name.chars().all(is_allowed)
    };
    word.len() <= 255 && word.strip_prefix("ssh://").unwrap_or(word).split('@').all(is_part)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<HostsFile, HostsError> {
        HostsFile::parse(Path::new("course/hosts"), text)
    }

    #[test]
    fn every_separator_gives_the_same_hosts() {
        let text = "server2: ssh://me@b:2222 address=192.0.2.2 # rack 4\n\nserver1=a\n\
                    server3\tc\nssh-config = my config";
        let file = parse(text).unwrap();
        let labels: Vec<_> = file.hosts.iter().map(Host::label).collect();
        assert_eq!(labels, ["server1 (a)", "server2 (ssh://me@b:2222)", "server3 (c)"]);
        assert_eq!(file.hosts[1].address, Some(Ipv4Addr::new(192, 0, 2, 2)));
        assert_eq!(file.ssh_config, Some("course/my config".into()));
    }

    #[test]
    fn a_bad_line_is_reported_with_its_number() {
        for (line, id) in [
            ("node2 = b", "hosts-line-name"),
            ("server1 = b", "hosts-line-repeated"),
            ("server2 =", "hosts-line-empty"),
            ("server2 = -v", "hosts-line-destination"),
            ("server2 = ssh://me@-v", "hosts-line-destination"),
            ("server2 = a;b", "hosts-line-destination"),
            ("server2 = b -p 22", "hosts-line-option"),
            ("server2 = b address=::1", "hosts-line-option"),
        ] {
            match parse(&format!("server1 = a\n{line}")) {
                Err(HostsError::BadLine { number: 2, problem, .. }) => assert_eq!(problem.id(), id),
                other => panic!("{line}: {other:?}"),
            }
        }
    }
}
