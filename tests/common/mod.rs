//! Shared support for end-to-end tests: runs the built program in private folders, as root or as an
//! ordinary user.

#![allow(dead_code, missing_docs, reason = "each test program uses its part")]

pub mod skip;

use std::ffi::OsStr;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

/// The user who runs the program.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Who {
    Root,
    User,
}

/// The id of the ordinary user. It is not in the user database.
const USER: u32 = 54321;

/// A temporary home with a working folder.
pub struct Home {
    who: Who,
    dir: tempfile::TempDir,
}

/// Returns the users that the tests can run as: an ordinary user in every case, and also root if
/// the tests were started as root.
pub fn everybody() -> Vec<Who> {
    if nix::unistd::geteuid().is_root() {
        vec![Who::Root, Who::User]
    } else {
        skip::skip("the part that runs as root needs root");
        vec![Who::User]
    }
}

/// Returns the built program, copied if necessary to a place that the ordinary user can read.
fn program() -> &'static Path {
    static PROGRAM: OnceLock<PathBuf> = OnceLock::new();
    PROGRAM.get_or_init(|| {
        let built = PathBuf::from(env!("CARGO_BIN_EXE_terrarium"));
        if !nix::unistd::geteuid().is_root() {
            return built;
        }
        let dir = std::env::temp_dir().join(format!("terrarium-test-{}", std::process::id()));
        fs::create_dir_all(&dir).unwrap();
        fs::set_permissions(&dir, fs::Permissions::from_mode(0o755)).unwrap();
        let copy = dir.join("terrarium");
        fs::copy(built, &copy).unwrap();
        // SAFETY: registers a plain function.
        unsafe { libc::atexit(remove_copy) };
        copy
    })
}

extern "C" fn remove_copy() {
    let _ = fs::remove_dir_all(
        std::env::temp_dir().join(format!("terrarium-test-{}", std::process::id())),
    );
}

impl Home {
    pub fn of(who: Who) -> Self {
        let home = Self { who, dir: tempfile::tempdir().unwrap() };
        fs::create_dir(home.work()).unwrap();
        fs::set_permissions(home.dir.path(), fs::Permissions::from_mode(0o700)).unwrap();
        if who == Who::User && nix::unistd::geteuid().is_root() {
            for path in [home.dir.path(), &home.work()] {
                std::os::unix::fs::chown(path, Some(USER), Some(USER)).unwrap();
            }
        }
        home
    }

    pub fn path(&self) -> &Path {
        self.dir.path()
    }

    /// Returns the working folder.
    pub fn work(&self) -> PathBuf {
        self.dir.path().join("work")
    }

    /// Returns the value of `XDG_STATE_HOME`.
    pub fn state(&self) -> PathBuf {
        self.dir.path().join("state")
    }

    /// Returns a command that runs the program with these arguments in the working folder.
    pub fn terrarium<S: AsRef<OsStr>>(&self, args: impl IntoIterator<Item = S>) -> Command {
        let mut command = self.command(program());
        command.args(args);
        command
    }

    /// Returns a command that runs another program as the same user in the same folder.
    pub fn command(&self, program: impl AsRef<OsStr>) -> Command {
        let mut command = Command::new(program);
        command.current_dir(self.work()).stdin(Stdio::null());
        command
            .env("HOME", self.path())
            .env("XDG_STATE_HOME", self.state())
            .env("LC_ALL", "C.UTF-8");
        if self.who == Who::User && nix::unistd::geteuid().is_root() {
            command.uid(USER).gid(USER);
        }
        command
    }

    /// Runs `terrarium run -- sh -c SCRIPT`.
    pub fn run(&self, script: &str) -> Output {
        self.terrarium(["run", "--", "sh", "-c", script]).output().unwrap()
    }
}

pub fn out(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

pub fn err(output: &Output) -> String {
    String::from_utf8_lossy(&output.stderr).into_owned()
}

/// A child process that is killed when this value is dropped.
pub struct Helper(pub std::process::Child);

impl Drop for Helper {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Waits until `reached` returns true. The generous deadline only keeps a failing test from
/// hanging.
pub fn wait_until(what: &str, mut reached: impl FnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(60);
    while !reached() {
        assert!(Instant::now() < deadline, "timed out waiting for: {what}");
        std::thread::sleep(Duration::from_millis(5));
    }
}

/// Returns the PIDs of the host processes whose command line contains `word`.
pub fn processes_with(word: &str) -> Vec<i32> {
    let pids = fs::read_dir("/proc")
        .unwrap()
        .filter_map(|e| e.ok()?.file_name().to_str()?.parse::<i32>().ok());
    let has = |pid: &i32| {
        let line = fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
        line.windows(word.len()).any(|window| window == word.as_bytes())
    };
    pids.filter(has).collect()
}

/// Returns true if all the programs are on `PATH`. Otherwise reports the test as skipped.
pub fn has_tools(names: &[&str]) -> bool {
    let path = std::env::var_os("PATH").unwrap_or_default();
    let is_installed =
        |name: &str| std::env::split_paths(&path).any(|dir| dir.join(name).is_file());
    let missing = names.iter().find(|name| !is_installed(name));
    missing.inspect(|name| skip::skip(format!("{name} is not installed"))).is_none()
}

/// Returns true if ordinary users can open `/dev/fuse`. Otherwise reports the test as skipped.
pub fn has_fuse() -> bool {
    let is_open =
        fs::metadata("/dev/fuse").is_ok_and(|found| found.permissions().mode() & 0o6 == 0o6);
    if !is_open {
        skip::skip("/dev/fuse is not accessible to ordinary users");
    }
    is_open
}
