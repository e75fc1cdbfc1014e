//! The console and the numbered terminals of a container, which its monitor keeps open.

use std::fs::File;
use std::io::Write;
use std::os::fd::{AsFd, BorrowedFd, OwnedFd};

use super::super::wording::explain;
use crate::i18n::Message;

/// How much unread output of a terminal is kept for the next `lxc-console`.
const BACKLOG: usize = 4096;

/// All terminals. Number 0 is the console.
pub(super) struct Consoles {
    terminals: Vec<Terminal>,
    /// `lxc.console.logfile`.
    log: Option<File>,
}

struct Terminal {
    master: OwnedFd,
    /// Keeps the terminal from hanging up while no process in the container has it open.
    _slave: OwnedFd,
    is_taken: bool,
    backlog: Vec<u8>,
}

impl Consoles {
    /// Creates the terminals from `fds`, which holds a master and then a slave for each terminal.
    pub fn new(fds: Vec<OwnedFd>, log: Option<File>) -> Self {
        let mut fds = fds.into_iter();
        let terminals = std::iter::from_fn(|| {
            let (master, _slave) = (fds.next()?, fds.next()?);
            Some(Terminal { master, _slave, is_taken: false, backlog: Vec::new() })
        });
        Self { terminals: terminals.collect(), log }
    }

    /// Returns the terminals that no client is reading. The monitor must drain them, or else the
    /// processes that write to them would block.
    pub fn unattended(&self) -> impl Iterator<Item = (usize, BorrowedFd<'_>)> {
        let free = self.terminals.iter().enumerate().filter(|(_, terminal)| !terminal.is_taken);
        free.map(|(number, terminal)| (number, terminal.master.as_fd()))
    }

    /// Reads from a terminal that has output.
    pub fn drain(&mut self, number: usize) {
        let (terminal, mut buffer) = (&mut self.terminals[number], [0; 4096]);
        let length = nix::unistd::read(&terminal.master, &mut buffer).unwrap_or(0);
        if let Some(log) = self.log.as_mut().filter(|_| number == 0) {
            let _ = log.write_all(&buffer[..length]);
        }
        terminal.backlog.extend(&buffer[..length]);
        terminal.backlog.drain(..terminal.backlog.len().saturating_sub(BACKLOG));
    }

    /// Reserves a terminal, by default the first free numbered one. Returns its number, its master
    /// and its unread output.
    pub fn take(
        &mut self,
        wanted: Option<usize>,
    ) -> Result<(usize, BorrowedFd<'_>, Vec<u8>), Message> {
        let last = self.terminals.len().saturating_sub(1);
        let is_wanted = |number: &usize| wanted.map_or(*number > 0 || last == 0, |n| n == *number);
        let number = self.unattended().map(|(number, _)| number).find(is_wanted);
        let number = number.ok_or_else(|| explain("container-no-terminal", last))?;
        let terminal = &mut self.terminals[number];
        terminal.is_taken = true;
        Ok((number, terminal.master.as_fd(), std::mem::take(&mut terminal.backlog)))
    }

    pub fn release(&mut self, number: usize) {
        self.terminals[number].is_taken = false;
    }
}
