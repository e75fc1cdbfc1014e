//! Runs a program on a pseudo-terminal and reads its screen.

use std::io::{Read, Write};
use std::num::NonZeroU16;
use std::sync::mpsc::{Receiver, channel};
use std::time::{Duration, Instant};

use nix::sys::signal::{Signal, kill};
use nix::sys::termios::{LocalFlags, Termios, tcgetattr};
use nix::unistd::Pid;
use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};

/// The built program.
pub const PROGRAM: &str = env!("CARGO_BIN_EXE_terrarium");
/// Ctrl-], the prefix key that also works in full-screen programs.
pub const LEADER: &str = "\u{1d}";
/// The key that suspends a program.
pub const CTRL_Z: &str = "\u{1a}";
/// The time limit for any wait. It is generous because the host may be busy.
const LIMIT: Duration = Duration::from_secs(120);

/// Collects the terminal's replies to cursor position queries.
#[derive(Default)]
struct Answers(String);

impl vt100::Callbacks for Answers {
    fn unhandled_csi(
        &mut self,
        at: &mut vt100::Screen,
        _: Option<u8>,
        _: Option<u8>,
        what: &[&[u16]],
        kind: char,
    ) {
        if (what, kind) == (&[&[6]], 'n') {
            let (row, column) = at.cursor_position();
            self.0 += &format!("\x1b[{};{}R", row + 1, column + 1);
        }
    }
}

/// A program on a terminal.
pub struct Session {
    master: Box<dyn MasterPty + Send>,
    child: Box<dyn Child + Send + Sync>,
    keys: Box<dyn Write + Send>,
    out: Receiver<Vec<u8>>,
    screen: vt100::Parser<Answers>,
    all: Vec<u8>,
    before: Termios,
    state: tempfile::TempDir,
}

impl Session {
    /// Starts the built program at 80×24, in English, with its own state folder.
    pub fn start(args: &[&str]) -> Self {
        let mut command = CommandBuilder::new(PROGRAM);
        command.args(args);
        Self::run(command)
    }

    /// Starts a shell with job control.
    pub fn shell() -> Self {
        let mut command = CommandBuilder::new("sh");
        command.arg("-i");
        Self::run(command)
    }

    fn run(mut command: CommandBuilder) -> Self {
        // The program refuses to run as root in a folder that other users can access.
        let closed = std::os::unix::fs::PermissionsExt::from_mode(0o700);
        let state = tempfile::Builder::new().permissions(closed).tempdir().expect("a folder");
        for (name, value) in
            [("LC_ALL", "C.UTF-8"), ("TERM", "xterm-256color"), ("PS1", "$ "), ("SHELL", "/bin/sh")]
        {
            command.env(name, value);
        }
        command.env("XDG_STATE_HOME", state.path());
        command.env_remove("ENV");
        let pair = native_pty_system().openpty(size(80, 24)).expect("a terminal");
        let before = termios(&*pair.master);
        let child = pair.slave.spawn_command(command).expect("the program starts");
        let mut reader = pair.master.try_clone_reader().expect("a reader");
        let (say, out) = channel();
        std::thread::spawn(move || {
            let mut buffer = [0; 4096];
            while let Some(n) = reader.read(&mut buffer).ok().filter(|n| *n > 0) {
                if say.send(buffer[..n].to_vec()).is_err() {
                    return;
                }
            }
        });
        let keys = pair.master.take_writer().expect("a writer");
        let screen =
            vt100::Parser::new_with_callbacks(nonzero(24), nonzero(80), 0, Answers::default());
        Self { master: pair.master, child, keys, out, screen, all: Vec::new(), before, state }
    }

    /// Runs the program a second time with the same state folder, and returns its output.
    pub fn beside(&self, args: &[&str]) -> String {
        let output = std::process::Command::new(PROGRAM)
            .args(args)
            .env("XDG_STATE_HOME", self.state.path())
            .output();
        String::from_utf8(output.expect("the program starts").stdout).expect("text")
    }

    /// Types text.
    pub fn types(&mut self, text: &str) -> &mut Self {
        self.keys
            .write_all(text.as_bytes())
            .and_then(|()| self.keys.flush())
            .expect("the terminal takes keys");
        self
    }

    /// Waits until `text` is on the screen.
    pub fn sees(&mut self, text: &str) -> &mut Self {
        let deadline = Instant::now() + LIMIT;
        while !self.shows(text) {
            let left = deadline.saturating_duration_since(Instant::now());
            match self.out.recv_timeout(left) {
                Ok(bytes) => self.takes(&bytes),
                Err(_) => {
                    panic!("never saw {text:?}; the screen:\n{}", self.screen.screen().contents())
                }
            }
        }
        self
    }

    fn takes(&mut self, bytes: &[u8]) {
        self.screen.process(bytes);
        self.all.extend(bytes);
        let answers = std::mem::take(&mut self.screen.callbacks_mut().0);
        self.types(&answers);
    }

    fn shows(&self, text: &str) -> bool {
        let contents = self.screen.screen().contents();
        let lines: Vec<&str> = contents.lines().map(str::trim_end).collect();
        lines.join("\n").contains(text)
    }

    /// Resizes the terminal.
    pub fn resize(&mut self, columns: u16, rows: u16) -> &mut Self {
        self.screen.set_size(nonzero(rows), nonzero(columns));
        self.master.resize(size(columns, rows)).expect("a terminal has any size");
        self
    }

    /// Sends the program a signal.
    pub fn kill(&mut self, signal: Signal) -> &mut Self {
        let pid = self
            .child
            .process_id()
            .and_then(|p| i32::try_from(p).ok())
            .filter(|p| *p > 1)
            .expect("a process");
        kill(Pid::from_raw(pid), signal).expect("it runs");
        self
    }

    /// Waits for the program to exit with this code, and checks that it restored the terminal.
    pub fn ends(&mut self, code: u32) {
        let deadline = Instant::now() + LIMIT;
        let status = loop {
            while let Ok(bytes) = self.out.recv_timeout(Duration::from_millis(20)) {
                self.takes(&bytes);
            }
            match self.child.try_wait().expect("our own child") {
                Some(status) => {
                    // Read the remaining output, up to the end of the terminal.
                    while let Ok(bytes) = self.out.recv_timeout(Duration::from_secs(1)) {
                        self.takes(&bytes);
                    }
                    break status;
                }
                None => assert!(
                    Instant::now() < deadline,
                    "it does not end:\n{}",
                    self.screen.screen().contents()
                ),
            }
        };
        assert_eq!(status.exit_code(), code);
        let screen = self.screen.screen();
        assert!(self.all.windows(8).any(|w| w == b"\x1b[?1049h"), "it never took the screen");
        assert!(!screen.alternate_screen() && !screen.hide_cursor() && !screen.bracketed_paste());
        let after = termios(&*self.master);
        assert!(after.local_flags.contains(LocalFlags::ICANON | LocalFlags::ECHO));
        assert_eq!(after.local_flags, self.before.local_flags);
        assert_eq!(after.input_flags, self.before.input_flags);
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        let _ = self.child.kill();
    }
}

fn termios(master: &dyn MasterPty) -> Termios {
    let fd = master.as_raw_fd().expect("a descriptor");
    // SAFETY: the descriptor belongs to `master`, which outlives the borrow.
    tcgetattr(unsafe { std::os::fd::BorrowedFd::borrow_raw(fd) }).expect("a terminal")
}

fn size(cols: u16, rows: u16) -> PtySize {
    PtySize { rows, cols, pixel_width: 0, pixel_height: 0 }
}

fn nonzero(n: u16) -> NonZeroU16 {
    NonZeroU16::new(n).expect("a size is not zero")
}
