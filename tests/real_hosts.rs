//! Runs `--hosts` against three test hosts in network namespaces, each with its own `sshd`. Most of
//! these tests need root, and the packages that `docs/real-systems.md` lists.

#[path = "common/skip.rs"]
mod skip;

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

const PROGRAMS: [&str; 6] = ["sshd", "nft", "busybox", "glusterd", "etcd", "etcdctl"];

/// A lab that deletes `/data`, and then waits on server1 until the file `/tmp/go` exists.
const LAB: &str = "
schema: 1
picture: volume
real: only
world: {}
steps:
  - id: wait
    points: 100
    setup:
      - shell: for s in server1 server2 server3; do ssh $s 'rm -rf /data/*'; done
    do:
      - ssh server2 touch /data/done; touch /tmp/waiting; until [ -e /tmp/go ]; do sleep 0.1; done
    checks:
      - file: {path: /data/done, on: server2}
";
const TEXTS: &str = "
title: Wait
about: Wait.
steps:
  wait: {title: Wait, goal: Wait., do: [Wait.], hints: [Wait.], debrief: Done.}
";
/// The directory of the run on a host, as a shell pattern.
const RUN: &str = "/var/lib/terrarium-real/run-*";

fn source(path: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join(path)
}

fn terrarium(folder: &Path, words: &str) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_terrarium"));
    command.args(words.split(' ')).current_dir(folder).stdin(Stdio::null());
    command.env("XDG_STATE_HOME", folder.join("state")).env("LC_ALL", "C");
    command
}

/// Returns everything that a command printed, after checking its exit code.
#[track_caller]
fn printed(output: std::io::Result<Output>, code: i32) -> String {
    let output = output.unwrap();
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    assert_eq!(output.status.code(), Some(code), "{text}");
    text
}

#[track_caller]
fn assert_contains(text: &str, parts: &[&str]) {
    for part in parts {
        assert!(text.contains(part), "{part:?} is not in:\n{text}");
    }
}

fn can_run() -> bool {
    let exists =
        |name: &&str| ["/usr/bin", "/usr/sbin"].iter().any(|d| Path::new(d).join(name).exists());
    let can_run = nix::unistd::geteuid().is_root() && PROGRAMS.iter().all(exists);
    if !can_run {
        skip::skip(format!("needs root and {}", PROGRAMS.join(", ")));
    }
    can_run
}

/// Three test hosts, and a folder with their hosts file and a lab.
struct Hosts {
    folder: TempDir,
    script: Child,
    /// The id of the process that holds the hosts' network.
    hub: String,
}

impl Hosts {
    fn start() -> Option<Self> {
        can_run().then_some(())?;
        let folder = tempfile::tempdir().unwrap();
        fs::create_dir(folder.path().join("wait")).unwrap();
        fs::write(folder.path().join("wait/lab.yaml"), LAB).unwrap();
        fs::write(folder.path().join("wait/en.yaml"), TEXTS).unwrap();
        let mut command = Command::new("bash");
        command.arg(source("tests/real_hosts/hosts.sh")).arg(folder.path());
        command.args(["sh", "-c", "echo $MACHINES; cat"]);
        let mut script = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
        let hub = BufReader::new(script.stdout.take().unwrap()).lines().next();
        Some(Self { folder, script, hub: hub.expect("the test hosts start").unwrap() })
    }

    fn terrarium(&self, words: &str) -> Command {
        terrarium(self.folder.path(), words)
    }

    /// Starts the lab and returns when it is in the middle of its step.
    fn start_lab(&self) -> Child {
        let mut command = self.terrarium("lab test --hosts hosts --yes ./wait");
        let lab = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn().unwrap();
        self.wait_until(1, &format!("test -e {RUN}/server1/disk/tmp/waiting"));
        lab
    }

    fn shell(&self, host: u8, script: &str) -> Command {
        let mut command = Command::new("bash");
        command.arg(source("assets/hosts/local.sh")).env("MACHINES", &self.hub);
        command.args(["on", &format!("server{host}"), script]).stdin(Stdio::null());
        command
    }

    /// Runs a script on a host, outside the lab's machine. The script must succeed.
    #[track_caller]
    fn on(&self, host: u8, script: &str) -> String {
        printed(self.shell(host, &format!("set -e; {script}")).output(), 0)
    }

    fn holds(&self, host: u8, script: &str) -> bool {
        self.shell(host, script).output().unwrap().status.success()
    }

    #[track_caller]
    fn wait_until(&self, host: u8, script: &str) {
        let deadline = Instant::now() + Duration::from_secs(120);
        while !self.holds(host, script) {
            assert!(Instant::now() < deadline, "never succeeded on host {host}: {script}");
            std::thread::sleep(Duration::from_millis(100));
        }
    }

    /// Turns a host off (`stop`) or on (`start`). The host keeps its files.
    fn power(&self, host: u8, action: &str) {
        let mut command = Command::new("nsenter");
        command.args(["--target", &self.hub, "--mount", "--pid", "--net", "bash"]);
        command.args(["/run/terrarium-real/machine.sh", action, &format!("server{host}")]);
        printed(command.output(), 0);
    }

    #[track_caller]
    fn assert_clean(&self, host: u8) {
        let left = "ls -A /var/lib/terrarium-real; nft list tables inet; ss -Hltn sport = 24022
            ls /sys/fs/cgroup | grep terrarium || true";
        assert_eq!(self.on(host, left), "");
    }
}

impl Drop for Hosts {
    fn drop(&mut self) {
        // Waiting closes the script's standard input, which makes it remove the hosts.
        let _ = self.script.wait();
    }
}

#[test]
fn a_bad_hosts_file_is_reported_with_its_line() {
    let folder = tempfile::tempdir().unwrap();
    for (text, expected) in [
        ("# nothing\n", "hosts does not list server1"),
        ("# lab\nserver1 = -v\n", "hosts, line 2: `-v` is not an SSH destination"),
        ("node1 = lab1\n", "hosts, line 1: `node1` is not a server name"),
    ] {
        fs::write(folder.path().join("hosts"), text).unwrap();
        let output = terrarium(folder.path(), "real clean --hosts hosts").output();
        assert_contains(&printed(output, 2), &[expected]);
    }
}

#[test]
fn unsuitable_hosts_are_refused_and_nothing_changes_without_permission() {
    let Some(hosts) = Hosts::start() else { return };
    let refusal = |words| printed(hosts.terrarium(words).output(), 3);
    let plan = refusal("lab test --hosts hosts ./wait");
    assert_contains(&plan, &["server3 (host3), address 10.77.0.3", "[y/N]", "nothing was changed"]);

    hosts.on(1, "mv /usr/sbin/glusterd /tmp");
    hosts.on(2, "mkdir -p /var/lib/glusterd/vols/payroll");
    hosts.on(3, "mkdir -p /var/lib/glusterd/peers; touch /var/lib/glusterd/peers/other");
    let problems = [
        "missing on server1 (host1): glusterd",
        "server2 (host2): it has GlusterFS volumes that Terrarium did not create (payroll)",
        "server3 (host3): it belongs to a GlusterFS pool",
    ];
    assert_contains(&refusal("lab test --hosts hosts --yes ./wait"), &problems);

    hosts.on(1, "mv /tmp/glusterd /usr/sbin");
    let twice = "ssh-config = ssh_config\nserver1 = host1\nserver2 = host1\nserver3 = host1";
    fs::write(hosts.folder.path().join("twice"), twice).unwrap();
    assert_contains(&refusal("lab test --hosts twice --yes ./wait"), &["have the same address"]);
    (1..=3).for_each(|host| hosts.assert_clean(host));
}

#[test]
fn after_a_crash_the_rules_expire_and_the_clean_up_leaves_foreign_files() {
    let Some(hosts) = Hosts::start() else { return };
    let foreign = "/data/brick1/thesis /var/lib/glusterd/notes /var/lib/lxc/notes";
    hosts.on(2, &format!("echo mine | tee {foreign}; nft add table ip foreign; glusterd"));
    let mut lab = hosts.start_lab();
    lab.kill().unwrap();
    lab.wait().unwrap();
    let again = printed(hosts.terrarium("lab test --hosts hosts --yes ./wait").output(), 3);
    assert_contains(&again, &["is being used by another lab run", "real clean --hosts hosts"]);

    let partition =
        |seconds| format!("bash {RUN}/machine.sh partition server2 {seconds} 10.77.0.1");
    let reach_glusterd = "timeout 1 bash -c ': </dev/tcp/server2/24007'";
    hosts.on(2, &partition(600));
    assert!(!hosts.holds(1, reach_glusterd));
    hosts.on(1, "ssh server2 true");
    hosts.on(2, &partition(1));
    hosts.wait_until(1, reach_glusterd);

    let clean = || printed(hosts.terrarium("real clean --hosts hosts").output(), 0);
    assert_eq!(clean().matches("removed the lab run").count(), 3);
    assert_eq!(clean().matches("nothing to clean up").count(), 3);
    (1..=3).for_each(|host| hosts.assert_clean(host));
    assert_eq!(hosts.on(2, &format!("cat {foreign}")), "mine\n".repeat(3));
    hosts.on(2, "nft list table ip foreign");
    // The host's own glusterd was stopped for the lab, and runs again.
    hosts.wait_until(2, "gluster volume list");
}

#[test]
fn a_step_passes_although_a_host_dies_in_the_middle_of_it() {
    let Some(hosts) = Hosts::start() else { return };
    let lab = hosts.start_lab();
    hosts.power(2, "stop");
    hosts.on(1, &format!("cd {RUN}; touch server1/disk/tmp/go"));
    let journals = hosts.folder.path().join("state");
    let deadline = Instant::now() + Duration::from_secs(120);
    let mut search = Command::new("grep");
    search.args(["-rq", "unreachable.*server2"]).arg(journals);
    while !search.status().unwrap().success() {
        assert!(Instant::now() < deadline, "server2 was never reported as unreachable");
        std::thread::sleep(Duration::from_millis(100));
    }
    hosts.power(2, "start");
    printed(lab.wait_with_output(), 0);
    (1..=3).for_each(|host| hosts.assert_clean(host));
}

/// This step needs the members' status, their logs, a partition and both kinds of read.
#[test]
fn an_isolated_etcd_member_serves_only_serializable_reads() {
    if can_run() {
        let folder = tempfile::tempdir().unwrap();
        let words = "lab test --real etcd-leader-and-reads --step reads";
        assert_contains(&printed(terrarium(folder.path(), words).output(), 0), &["healed-early"]);
    }
}

#[test]
fn the_etcd_lab_says_that_it_needs_real_machines() {
    let folder = tempfile::tempdir().unwrap();
    let output = terrarium(folder.path(), "lab test etcd-leader-and-reads").output();
    assert_contains(&printed(output, 2), &["--real", "--hosts"]);
}
