//! Four servers side by side on one machine, each with its own address and folder.

use std::io::Write as _;
use std::path::PathBuf;
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

#[path = "../common/network.rs"]
mod network;

/// The program under test.
pub const PROGRAM: &str = env!("CARGO_BIN_EXE_terrarium");
/// The path that transcripts show in place of the pool's real folder. Both paths have the same
/// length, so tables stay aligned.
const SHOWN: &str = "/tmp/golden";

/// The servers `server1` to `server4`. Dropping the pool kills their processes.
pub struct Pool {
    root: PathBuf,
    /// The first three bytes of the servers' addresses.
    loopback: String,
}

impl Pool {
    /// Creates four servers with nothing running on them.
    pub fn new() -> Self {
        let loopback = network::own();
        let number = loopback
            .split('.')
            .skip(1)
            .fold(0, |all, byte| all << 8 | byte.parse::<u32>().unwrap());
        let root = PathBuf::from(format!("/tmp/g{number:05x}"));
        let _ = std::fs::remove_dir_all(&root);
        for n in 1..=4 {
            std::fs::create_dir_all(root.join(format!("server{n}"))).unwrap();
        }
        Self { root, loopback }
    }

    /// Returns a command that runs the program on `server`.
    pub fn command(&self, server: &str, words: &[&str]) -> Command {
        let mut command = Command::new(PROGRAM);
        command.args(words).env("TERRARIUM_SERVER", server).env("TERRARIUM_ROOT", &self.root);
        command
            .env("TERRARIUM_LANGUAGE", "en")
            .env("TERRARIUM_LOOPBACK", &self.loopback)
            .env("TERRARIUM_KEEPER", self.root.join("nobody"));
        command
    }

    /// Runs the program on `server` with `input` as its standard input.
    pub fn run(&self, server: &str, words: &[&str], input: &str) -> Output {
        let mut command = self.command(server, words);
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        child.stdin.take().unwrap().write_all(input.as_bytes()).unwrap();
        child.wait_with_output().unwrap()
    }

    /// Runs `SERVER COMMAND [<<< INPUT]` and returns its output in transcript form. Besides the
    /// program's tools, these commands exist:
    ///
    /// - `mkdir`, `touch` and `rm` take a path.
    /// - `kill WORD` kills the server's processes that have WORD as an argument.
    /// - `sh LINE` runs a shell command in the pool's folder.
    /// - `until REGEX COMMAND` silently repeats a command until its output matches.
    pub fn say(&self, line: &str) -> String {
        let (line, input) = line
            .split_once(" <<<")
            .map_or((line, String::new()), |(l, i)| (l, format!("{}\n", i.trim())));
        let line = line.replace(SHOWN, &self.root.display().to_string());
        let words: Vec<&str> = line.split_whitespace().collect();
        let (server, words) = words.split_first().expect("a server");
        match words {
            ["mkdir", path] => std::fs::create_dir_all(path).map(|()| String::new()).unwrap(),
            ["touch", path] => std::fs::write(path, "").map(|()| String::new()).unwrap(),
            ["rm", path] => std::fs::remove_dir_all(path).map(|()| String::new()).unwrap(),
            ["kill", word] => self.kill(server, word),
            ["sh", ..] => {
                self.show(&self.shell(line.split_once(" sh ").map_or("", |(_, rest)| rest)))
            }
            ["until", fits, words @ ..] => {
                let fits = regex::Regex::new(fits).unwrap();
                until(&line, || {
                    fits.is_match(&String::from_utf8_lossy(&self.run(server, words, "").stdout))
                });
                String::new()
            }
            _ => self.show(&self.run(server, words, input.trim_start_matches('\n'))),
        }
    }

    fn shell(&self, line: &str) -> Output {
        Command::new("sh").args(["-c", line]).current_dir(&self.root).output().unwrap()
    }

    fn show(&self, output: &Output) -> String {
        let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
        let out =
            text(&output.stdout).lines().map(|l| format!("{}\n", mark(l))).collect::<String>();
        let err =
            text(&output.stderr).lines().map(|l| format!("! {}\n", mark(l))).collect::<String>();
        let code = output
            .status
            .code()
            .filter(|c| *c != 0)
            .map(|c| format!("[{c}]\n"))
            .unwrap_or_default();
        let all = out + &err + &code;
        all.lines()
            .map(|l| normal(&l.replace(&self.root.display().to_string(), SHOWN)) + "\n")
            .collect()
    }

    /// Kills a server's processes that have `word` as an argument, and waits until they exit.
    pub fn kill(&self, server: &str, word: &str) -> String {
        let own = format!("TERRARIUM_SERVER={server}");
        let chosen: Vec<i32> = self
            .processes()
            .into_iter()
            .filter(|(_, args, env)| args.iter().any(|a| a == word) && env.contains(&own))
            .map(|(pid, ..)| pid)
            .collect();
        assert!(!chosen.is_empty(), "no process of {server} has the argument {word}");
        chosen.iter().for_each(|pid| kill(*pid));
        until("the killed processes are gone", || chosen.iter().all(|pid| !is_alive(*pid)));
        String::new()
    }

    /// Returns the PID, arguments and environment of each of the pool's processes.
    pub fn processes(&self) -> Vec<(i32, Vec<String>, Vec<String>)> {
        let own = format!("TERRARIUM_ROOT={}", self.root.display());
        let pids = std::fs::read_dir("/proc").unwrap().flatten();
        let pids = pids.filter_map(|e| e.file_name().to_string_lossy().parse::<i32>().ok());
        let all =
            pids.filter_map(|pid| Some((pid, words(pid, "cmdline")?, words(pid, "environ")?)));
        all.filter(|(pid, args, env)| {
            !args.is_empty() && env.contains(&own) && *pid != std::process::id() as i32
        })
        .collect()
    }

    /// Returns every server's `glusterd.log`, for the message of a failing test.
    pub fn logs(&self) -> String {
        let log = |n: u32| {
            let path = self.root.join(format!("server{n}/log/glusterd.log"));
            format!(
                "--- {}\n{}",
                path.display(),
                std::fs::read_to_string(&path).unwrap_or_default()
            )
        };
        (1..=4).map(log).collect()
    }
}

impl Drop for Pool {
    fn drop(&mut self) {
        let _ = nix::mount::umount2(&self.root.join("mnt"), nix::mount::MntFlags::MNT_DETACH);
        // Repeat, because a glusterd that is still alive may start new processes.
        for _ in 0..3 {
            self.processes().into_iter().for_each(|(pid, ..)| kill(pid));
        }
        until("the pool's processes are gone", || {
            self.processes().iter().all(|(pid, ..)| !is_alive(*pid))
        });
        let _ = std::fs::remove_dir_all(&self.root);
    }
}

/// Waits at most a minute for a condition.
pub fn until(what: &str, mut holds: impl FnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(60);
    while !holds() {
        assert!(Instant::now() < deadline, "timed out waiting for: {what}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

fn kill(pid: i32) {
    let _ =
        nix::sys::signal::kill(nix::unistd::Pid::from_raw(pid), nix::sys::signal::Signal::SIGKILL);
}

fn is_alive(pid: i32) -> bool {
    words(pid, "cmdline").is_some_and(|args| !args.is_empty())
}

fn words(pid: i32, file: &str) -> Option<Vec<String>> {
    let bytes = std::fs::read(format!("/proc/{pid}/{file}")).ok()?;
    let words = bytes.split(|b| *b == 0).filter(|w| !w.is_empty());
    Some(words.map(|w| String::from_utf8_lossy(w).into_owned()).collect())
}

/// Makes a trailing space and an empty line visible.
fn mark(line: &str) -> String {
    match line.strip_suffix(' ') {
        Some(rest) => format!("{rest}␠"),
        None if line.is_empty() => "¶".into(),
        None => line.into(),
    }
}

/// Replaces UUIDs and PIDs with placeholders.
fn normal(line: &str) -> String {
    let uuid =
        regex::Regex::new("[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}").unwrap();
    let pid = regex::Regex::new(r"( Y       )\d+ *␠?$").unwrap();
    let xml_pid = regex::Regex::new(r"<pid>\d+</pid>").unwrap();
    let line = pid.replace(&uuid.replace_all(line, "<uuid>"), "$1<pid>").into_owned();
    xml_pid.replace(&line, "<pid><pid></pid>").into_owned()
}
