//! One running copy of the student's program, with limits that contain any misbehaviour.

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io::{ErrorKind, Read, Write};
use std::os::fd::AsFd;
use std::os::unix::process::CommandExt;
use std::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command, Stdio};
use std::time::{Duration, Instant};

use nix::fcntl::{FcntlArg, OFlag, fcntl};
use nix::poll::{PollFd, PollFlags, PollTimeout, poll};
use nix::sys::resource::{Resource, setrlimit};
use nix::sys::signal::{Signal, killpg};
use nix::unistd::Pid;

use super::finding::{Checked, Finding, Severity};
use super::packet::Packet;

const MAX_LINE: usize = 1 << 20;
/// The limit on input that the node has not read yet.
const MAX_UNREAD: usize = 16 << 20;
const MAX_MEMORY: u64 = 2 << 30;
/// How much of the end of standard error is kept.
const STDERR_TAIL: usize = 8 << 10;

pub(super) struct Process {
    name: String,
    /// True if the node gets Maelstrom's exact `init` and node names.
    is_strict: bool,
    child: Child,
    stdin: ChildStdin,
    stdout: ChildStdout,
    /// The node's standard error, or `None` once the node has closed it.
    stderr: Option<ChildStderr>,
    unwritten: Vec<u8>,
    partial_line: Vec<u8>,
    stderr_tail: Vec<u8>,
    /// The messages that the node has written and the caller has not taken yet.
    pub output: VecDeque<Packet>,
}

impl Process {
    pub fn start(name: &str, words: &[OsString], is_strict: bool) -> Checked<Self> {
        let mut command = Command::new(&words[0]);
        command.args(&words[1..]).process_group(0).env("PYTHONUNBUFFERED", "1");
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
        // SAFETY: only system calls run between fork and exec.
        unsafe {
            command.pre_exec(|| {
                // This fails only if the limit is already lower.
                let _ = setrlimit(Resource::RLIMIT_DATA, MAX_MEMORY, MAX_MEMORY);
                Ok(nix::sys::prctl::set_pdeathsig(Signal::SIGKILL)?)
            });
        }
        let mut child = command.spawn().map_err(|why| {
            let finding = Finding::new(Severity::Program, "cannot-start");
            finding.with("program", words[0].display()).with("why", why)
        })?;
        let pipes = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let (Some(stdin), Some(stdout), Some(stderr)) = pipes else {
            unreachable!("all three streams are piped")
        };
        for pipe in [stdin.as_fd(), stdout.as_fd(), stderr.as_fd()] {
            let _ = fcntl(pipe, FcntlArg::F_SETFL(OFlag::O_NONBLOCK));
        }
        Ok(Self {
            name: name.into(),
            is_strict,
            child,
            stdin,
            stdout,
            stderr: Some(stderr),
            unwritten: Vec::new(),
            partial_line: Vec::new(),
            stderr_tail: Vec::new(),
            output: VecDeque::new(),
        })
    }

    pub fn problem(&self, rule: &str) -> Finding {
        Finding::new(Severity::Program, rule).with("node", &self.name)
    }

    /// Queues a message for the node without blocking.
    pub fn send(&mut self, id: u64, packet: &Packet) -> Checked {
        #[derive(serde::Serialize)]
        struct Line<'a> {
            id: u64,
            src: &'a str,
            dest: &'a str,
            body: &'a serde_json::Value,
        }
        let strict = self.is_strict.then(|| {
            let mut strict = packet.renumbered(-1);
            if let Some(fields) = strict.body.as_object_mut().filter(|_| packet.kind() == "init") {
                fields.retain(|name, _| name != "data_dir" && name != "deterministic");
            }
            strict
        });
        let packet = strict.as_ref().unwrap_or(packet);
        let line = Line { id, src: &packet.src, dest: &packet.dest, body: &packet.body };
        let _ = serde_json::to_writer(&mut self.unwritten, &line);
        self.unwritten.push(b'\n');
        self.flush();
        if self.unwritten.len() > MAX_UNREAD { Err(self.problem("not-reading")) } else { Ok(()) }
    }

    fn flush(&mut self) {
        match self.stdin.write(&self.unwritten) {
            Ok(written) => drop(self.unwritten.drain(..written)),
            Err(error) if error.kind() == ErrorKind::WouldBlock => {}
            // The node has closed its input. If the node has exited, that is reported when its
            // output is read.
            Err(_) => self.unwritten.clear(),
        }
    }

    fn read_stderr(&mut self) {
        let mut buffer = [0; 1 << 16];
        match self.stderr.as_mut().map(|stderr| stderr.read(&mut buffer)) {
            Some(Ok(0)) => self.stderr = None,
            Some(Ok(length)) => self.stderr_tail.extend(&buffer[..length]),
            _ => {}
        }
        self.stderr_tail.drain(..self.stderr_tail.len().saturating_sub(STDERR_TAIL));
    }

    fn read_stdout(&mut self) -> Checked {
        let mut buffer = [0; 1 << 14];
        let length = match self.stdout.read(&mut buffer) {
            Ok(0) => return Err(self.exited()),
            Ok(length) => length,
            Err(_) => return Ok(()),
        };
        // Only the new bytes can contain a newline, so a long line is not searched again.
        let newline = buffer[..length].iter().rposition(|byte| *byte == b'\n');
        let complete = newline.map_or(0, |at| self.partial_line.len() + at + 1);
        self.partial_line.extend(&buffer[..length]);
        let lines: Vec<u8> = self.partial_line.drain(..complete).collect();
        for line in lines.split(|byte| *byte == b'\n').filter(|line| !line.trim_ascii().is_empty())
        {
            let packet = serde_json::from_slice::<Packet>(line).ok();
            let packet = packet.filter(|packet| packet.body.is_object()).ok_or_else(|| {
                let start = String::from_utf8_lossy(&line[..line.len().min(200)]);
                self.problem("not-a-message").with("line", start)
            })?;
            self.output.push_back(if self.is_strict { packet.renumbered(1) } else { packet });
        }
        if self.partial_line.len() > MAX_LINE { Err(self.problem("long-line")) } else { Ok(()) }
    }

    fn exited(&mut self) -> Finding {
        // Standard output closes slightly before the exit status is available.
        let deadline = Instant::now() + Duration::from_secs(2);
        loop {
            match self.child.try_wait() {
                Ok(Some(status)) => return self.problem("exited").with("status", status),
                _ if Instant::now() > deadline => return self.problem("closed-output"),
                _ => std::thread::sleep(Duration::from_millis(5)),
            }
        }
    }

    /// Returns and clears the end of the node's standard error.
    pub fn take_stderr(&mut self) -> String {
        self.read_stderr();
        String::from_utf8_lossy(&std::mem::take(&mut self.stderr_tail)).into_owned()
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // Kill the whole process group, because it includes the children of a wrapper script.
        let _ = killpg(Pid::from_raw(self.child.id().cast_signed()), Signal::SIGKILL);
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

/// Waits up to `timeout` for any of the processes, then reads and writes whatever is ready.
pub(super) fn pump(processes: &mut [Process], timeout: Duration) -> Checked {
    let mut fds = Vec::new();
    for process in processes.iter() {
        let stdout = process.stdout.as_fd();
        let unless_idle = |wanted, fd, flags| match wanted {
            true => PollFd::new(fd, flags),
            false => PollFd::new(stdout, PollFlags::empty()),
        };
        let stderr = process.stderr.as_ref().map_or(stdout, AsFd::as_fd);
        fds.push(PollFd::new(stdout, PollFlags::POLLIN));
        fds.push(unless_idle(process.stderr.is_some(), stderr, PollFlags::POLLIN));
        let has_input = !process.unwritten.is_empty();
        fds.push(unless_idle(has_input, process.stdin.as_fd(), PollFlags::POLLOUT));
    }
    let timeout = PollTimeout::try_from(timeout).unwrap_or(PollTimeout::MAX);
    let _ = poll(&mut fds, timeout);
    let ready: Vec<bool> = fds.iter().map(|fd| fd.any().unwrap_or(true)).collect();
    for (process, ready) in processes.iter_mut().zip(ready.chunks(3)) {
        if ready[1] {
            process.read_stderr();
        }
        if ready[2] {
            process.flush();
        }
        if ready[0] {
            process.read_stdout()?;
        }
    }
    Ok(())
}
