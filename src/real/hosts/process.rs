//! Runs a local process with a time limit, and parses the replies of `machine.sh`.

use std::fs::{self, DirBuilder, File};
use std::io::{self, Read, Seek, Write};
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use nix::sys::memfd::{MFdFlags, memfd_create};

use super::RunError;

/// The exit status of `ssh` and `machine.sh` when the destination cannot be reached.
pub(super) const UNREACHABLE: i32 = 255;
/// The most that is read from one output stream of a process.
const OUTPUT_LIMIT: u64 = 20 << 20;

/// The result of a script that ran to its end.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Output {
    pub status: i32,
    pub stdout: String,
    pub stderr: String,
}

/// The result of the local process (`ssh` or `nsenter`) that leads to a server.
pub(super) struct Reply {
    pub status: i32,
    pub stdout: Vec<u8>,
    pub stderr: String,
}

/// Returns an empty file that exists only in memory.
pub(super) fn memory_file() -> io::Result<File> {
    Ok(memfd_create("terrarium", MFdFlags::MFD_CLOEXEC)?.into())
}

/// Reads a file from its start.
pub(super) fn contents(mut file: &File) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    file.rewind()?;
    file.take(OUTPUT_LIMIT).read_to_end(&mut bytes)?;
    Ok(bytes)
}

/// Runs a command and kills it after `limit`. The streams are files, because a process that
/// outlives the command, such as a shared SSH connection, would keep a pipe open.
pub(super) fn capture(mut command: Command, input: &[u8], limit: Duration) -> io::Result<Reply> {
    let (mut stdin, stdout, stderr) = (memory_file()?, memory_file()?, memory_file()?);
    stdin.write_all(input)?;
    stdin.rewind()?;
    command.stdin(stdin).stdout(stdout.try_clone()?).stderr(stderr.try_clone()?);
    // A separate process group keeps Ctrl-C from interrupting a clean-up.
    let mut child = command.process_group(0).spawn().map_err(|error| {
        io::Error::new(error.kind(), format!("{}: {error}", command.get_program().display()))
    })?;
    let deadline = Instant::now() + limit;
    let status = loop {
        if let Some(status) = child.try_wait()? {
            break status.code().unwrap_or(UNREACHABLE);
        }
        if Instant::now() > deadline {
            child.kill()?;
            child.wait()?;
            return Err(io::ErrorKind::TimedOut.into());
        }
        std::thread::sleep(Duration::from_millis(5));
    };
    let stderr = String::from_utf8_lossy(&contents(&stderr)?).into_owned();
    Ok(Reply { status, stdout: contents(&stdout)?, stderr })
}

/// Parses the reply of `machine.sh run`. Without a complete reply, nothing is known about the
/// script, so the server counts as unreachable.
pub(super) fn parse_result(server: &str, reply: &Reply) -> Result<Output, RunError> {
    const MARK: &[u8] = b"terrarium-result ";
    let parse = || {
        // The login shell of an SSH user may print text before the mark.
        let start = reply.stdout.windows(MARK.len()).position(|window| window == MARK)?;
        let rest = &reply.stdout[start + MARK.len()..];
        let (header, body) = rest.split_at(rest.iter().position(|byte| *byte == b'\n')?);
        let (status, length) = std::str::from_utf8(header).ok()?.split_once(' ')?;
        if status == "timeout" {
            return Some(Err(RunError::TimedOut { server: server.into() }));
        }
        let (stdout, stderr) = body[1..].split_at_checked(length.parse().ok()?)?;
        let text = |bytes| String::from_utf8_lossy(bytes).into_owned();
        let status = status.parse().ok()?;
        Some(Ok(Output { status, stdout: text(stdout), stderr: text(stderr) }))
    };
    let parsed = if reply.status == 0 { parse() } else { None };
    parsed.unwrap_or_else(|| Err(RunError::unreachable(server, &reply.stderr)))
}

/// Quotes a word for a POSIX shell.
pub(crate) fn quote(word: &str) -> String {
    format!("'{}'", word.replace('\'', r"'\''"))
}

/// Calls `work` for all items at the same time, and returns the results in the order of the items.
pub(crate) fn in_parallel<T: Sync, R: Send>(items: &[T], work: impl Fn(&T) -> R + Sync) -> Vec<R> {
    std::thread::scope(|scope| {
        let threads: Vec<_> = items.iter().map(|item| scope.spawn(|| work(item))).collect();
        let results = threads.into_iter().map(|thread| thread.join());
        results.map(|result| result.unwrap_or_else(|e| std::panic::resume_unwind(e))).collect()
    })
}

/// Returns twelve random hexadecimal digits.
pub(super) fn random_name() -> String {
    format!("{:012x}", rand::random::<u64>() >> 16)
}

/// A private temporary directory that is removed when dropped.
pub(super) struct Scratch(PathBuf);

impl Scratch {
    /// Creates the directory in `/tmp`, because the path of a socket in it must be short.
    pub fn new() -> io::Result<Self> {
        const PREFIX: &str = "terrarium-hosts-";
        // A process that was killed leaves an empty directory once its connections have ended.
        for entry in fs::read_dir("/tmp")?.flatten() {
            let name = entry.file_name();
            let rest = name.to_str().and_then(|name| name.strip_prefix(PREFIX)?.split_once('-'));
            if rest.is_some_and(|(pid, _)| !Path::new("/proc").join(pid).exists()) {
                let _ = fs::remove_dir(entry.path());
            }
        }
        let name = format!("{PREFIX}{}-{}", std::process::id(), random_name());
        let path = Path::new("/tmp").join(name);
        DirBuilder::new().mode(0o700).create(&path)?;
        Ok(Self(path))
    }

    pub fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Scratch {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parsed(status: i32, stdout: &str) -> Result<Output, RunError> {
        parse_result("server1", &Reply { status, stdout: stdout.into(), stderr: "gone".into() })
    }

    #[test]
    fn a_failed_script_is_not_an_unreachable_server() {
        let failed = Output { status: 255, stdout: "out".into(), stderr: "err".into() };
        assert_eq!(parsed(0, "Welcome!\nterrarium-result 255 3\nouterr"), Ok(failed));
        assert!(matches!(
            parsed(0, "terrarium-result timeout 0\n"),
            Err(RunError::TimedOut { .. })
        ));
        for (status, cut_short) in
            [(255, ""), (0, "terrarium-result 0 9\nout"), (255, "terrarium-result 0 3\nout")]
        {
            assert_eq!(parsed(status, cut_short), Err(RunError::unreachable("server1", "gone")));
        }
    }
}
