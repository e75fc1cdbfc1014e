//! Tests the guarantees of `run` and `enter` from outside, as root and as an ordinary user.

mod common;

use std::fs;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::process::{Child, Stdio};

use common::{Helper, Home, Who, err, everybody, out, processes_with, wait_until};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;

/// Starts a world that runs `sleep`, and waits until it is up.
fn sleeping(home: &Home, name: &str) -> Child {
    let script = "touch up; exec sleep 1000";
    let child = home
        .terrarium(["run", "--world", name, "--", "sh", "-c", script])
        .stderr(Stdio::inherit())
        .spawn()
        .unwrap();
    wait_until("the world is up", || home.work().join("up").exists());
    child
}

/// `run` returns the command's exit code, 125 for its own failures, 126 if the command cannot be
/// run, 127 if it does not exist, and 128 plus the number of a fatal signal.
#[test]
fn run_passes_the_status_on() {
    for who in everybody() {
        let home = Home::of(who);
        let status = |args: &[&str]| home.terrarium(args).output().unwrap().status.code();
        assert_eq!(status(&["run", "--", "true"]), Some(0), "{who:?}");
        assert_eq!(status(&["run", "--", "sh", "-c", "exit 7"]), Some(7), "{who:?}");
        assert_eq!(status(&["run", "--", "sh", "-c", "kill -TERM $$"]), Some(143), "{who:?}");
        assert_eq!(status(&["run", "--", "no-such-command"]), Some(127), "{who:?}");
        assert_eq!(status(&["run", "--", "/etc/passwd"]), Some(126), "{who:?}");
        assert_eq!(status(&["run", "--nodes", "many"]), Some(2), "{who:?}");
        assert_eq!(status(&["run", "--write", "/", "--", "true"]), Some(125), "{who:?}");
    }
}

/// Inside, the user is root on a private machine. The host is read-only and the working folder is
/// writable.
#[test]
fn inside_is_a_private_machine() {
    for who in everybody() {
        let home = Home::of(who);
        let output = home.run(
            "id -u; hostname; getent hosts n1; cat /proc/1/comm; touch made-here; \
            touch /usr/x 2>/dev/null || echo read-only; \
             touch /tmp/x /data/x /mnt/x /srv/x /etc/x /var/lib/lxc/x && echo writable; \
             grep -c '^n1' /etc/hosts >/dev/null || grep -q n1 /etc/hosts && echo named; \
             sudo -i command -v lxc-create; ls /proc | grep -c '^[0-9]'",
        );
        let seen = out(&output);
        let lines: Vec<&str> = seen.lines().collect();
        assert_eq!(lines[0], "0", "{who:?}: {seen}{}", err(&output));
        assert_eq!(lines[1], "server1", "{who:?}");
        assert!(lines[2].contains("10.77.0.1"), "{who:?}: {}", lines[2]);
        assert_eq!(lines[3], "terrarium", "{who:?}");
        let rest = ["read-only", "writable", "named", "/run/terrarium/bin/lxc-create"];
        assert_eq!(&lines[4..8], rest, "{who:?}: {}", err(&output));
        assert!(home.work().join("made-here").exists(), "{who:?}");
        assert!(
            !std::path::Path::new("/etc/x").exists() && !std::path::Path::new("/srv/x").exists(),
            "{who:?}"
        );
    }
}

/// Standard input, output and error reach the command unchanged.
#[test]
fn run_is_transparent() {
    for who in everybody() {
        let home = Home::of(who);
        let mut child = home.terrarium(["run", "--", "sh", "-c", "cat; echo oops >&2"]);
        let mut child = child
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        std::io::Write::write_all(&mut child.stdin.take().unwrap(), b"a\0b\n\xff").unwrap();
        let output = child.wait_with_output().unwrap();
        assert_eq!(
            (output.stdout.as_slice(), output.stderr.as_slice()),
            (&b"a\0b\n\xff"[..], &b"oops\n"[..]),
            "{who:?}"
        );
    }
}

/// No matter when the outermost process is killed with SIGKILL, it leaves behind no process, no
/// mount, and no file outside the state directory. The next run cleans the state directory.
#[test]
fn kill_9_leaves_nothing() {
    for who in everybody() {
        let home = Home::of(who);
        let token = format!("{}.25", 100_000 + std::process::id());
        for moment in 0..12u64 {
            let mut child = home
                .terrarium(["run", "--", "sleep", &token])
                .stderr(Stdio::null())
                .spawn()
                .unwrap();
            std::thread::sleep(std::time::Duration::from_millis(moment * 9));
            child.kill().unwrap();
            child.wait().unwrap();
            let world = format!("run-{}", child.id());
            wait_until("every process of the world is gone", || {
                processes_with(&token).is_empty() && processes_with(&world).is_empty()
            });
        }
        let mounts = fs::read_to_string("/proc/self/mountinfo").unwrap();
        assert!(!mounts.contains(home.state().to_str().unwrap()), "{who:?}: {mounts}");
        assert_eq!(fs::read_dir(home.work()).unwrap().count(), 0, "{who:?}");
        assert!(home.run("true").status.success());
        let left = fs::read_dir(home.state().join("terrarium/worlds")).unwrap().count();
        assert_eq!(left, 0, "{who:?}: the next run cleans the state directory");
    }
}

/// If the outermost process is killed while the world is running, the guard removes the world's
/// folder at once, and also the world's cgroup if root opened the world.
#[test]
fn the_guard_cleans_up() {
    for who in everybody() {
        let home = Home::of(who);
        let mut child =
            home.terrarium(["run", "--", "sh", "-c", "touch up; sleep 1000"]).spawn().unwrap();
        wait_until("the world is up", || home.work().join("up").exists());
        let world = format!("run-{}", child.id());
        let groups = || {
            ["/sys/fs/cgroup/pids/terrarium-", "/sys/fs/cgroup/terrarium-"]
                .map(|g| g.to_string() + &world)
        };
        let folder = home.state().join("terrarium/worlds").join(&world);
        assert!(folder.is_dir(), "{who:?}");
        child.kill().unwrap();
        child.wait().unwrap();
        wait_until("the folder and the group are gone", || {
            !folder.exists() && !groups().iter().any(|group| std::path::Path::new(group).exists())
        });
        wait_until("every process of the world is gone", || processes_with(&world).is_empty());
    }
}

/// Other users cannot enter a world's folder, so they cannot run a setuid program that a container
/// has left there.
#[test]
fn a_worlds_folder_is_private() {
    use std::os::unix::fs::PermissionsExt;
    for who in everybody() {
        let home = Home::of(who);
        assert!(home.run("true").status.success(), "{who:?}");
        let mode = fs::metadata(home.state().join("terrarium")).unwrap().permissions().mode();
        assert_eq!(mode & 0o777, 0o700, "{who:?}");
    }
}

/// A world has its own session keyring and cannot see the keys of the login session.
#[test]
fn keys_stay_outside() {
    for who in everybody() {
        let home = Home::of(who);
        let seen =
            out(&home.run("test -e /proc/keys || { echo _ses; exit; }; grep -o _ses /proc/keys"));
        assert!(seen.starts_with("_ses\n"), "{who:?}: {seen}");
    }
}

/// Two running worlds are isolated from each other, and `enter` then requires a world's name.
#[test]
fn two_worlds_are_isolated() {
    for who in everybody() {
        let home = Home::of(who);
        let mut first = sleeping(&home, "first");
        fs::remove_file(home.work().join("up")).unwrap();
        let mut second = sleeping(&home, "second");
        let again = home.terrarium(["run", "--world", "first", "--", "true"]).output().unwrap();
        assert_eq!(again.status.code(), Some(125), "{who:?}");
        assert!(err(&again).contains("worlds stop first"), "{}", err(&again));
        let which = home.terrarium(["enter", "--", "true"]).output().unwrap();
        assert_eq!(which.status.code(), Some(125), "{who:?}");
        assert!(err(&which).contains("first, second"), "{}", err(&which));
        let enter = |world: &str, script: &str| {
            let args = ["enter", "--world", world, "--", "sh", "-c", script];
            out(&home.terrarium(args).output().unwrap())
        };
        let at_home = home
            .terrarium(["enter", "--world", "first", "--", "pwd"])
            .current_dir(home.path())
            .output()
            .unwrap();
        assert_eq!(
            out(&at_home).trim(),
            home.work().to_str().unwrap(),
            "{who:?}: what is saved there is kept"
        );
        let nowhere = home
            .terrarium(["enter", "--world", "first", "--dir", "/nix", "--", "pwd"])
            .output()
            .unwrap();
        assert_eq!(
            (nowhere.status.code(), &*out(&nowhere)),
            (Some(125), ""),
            "{who:?}: {}",
            err(&nowhere)
        );
        enter("first", "echo mine > /tmp/token; hostname changed");
        assert_eq!(enter("second", "cat /tmp/token; hostname").trim(), "server1", "{who:?}");
        assert_eq!(enter("first", "cat /tmp/token; hostname").trim(), "mine\nchanged", "{who:?}");
        assert_eq!(enter("first", "pgrep -c sleep").trim(), "1", "{who:?}");
        for child in [&mut first, &mut second] {
            kill(Pid::from_raw(child.id().cast_signed()), Signal::SIGTERM).unwrap();
            assert_eq!(
                child.wait().unwrap().code(),
                Some(143),
                "{who:?}: a signal is passed on to the command"
            );
        }
        let gone = home.terrarium(["enter", "--world", "first", "--", "true"]).output().unwrap();
        assert!(err(&gone).contains("is not running"), "{}", err(&gone));
    }
}

/// A world that runs as a background job is suspended when it reads from the terminal. `worlds
/// stop` still ends the world, even if its keeper is suspended too.
#[test]
fn a_stopped_world_is_ended() {
    for who in everybody() {
        let home = Home::of(who);
        let mut world =
            home.terrarium(["run", "--world", "w", "--", "sh", "-c", "kill -STOP 2 $$"]);
        let mut world = world.process_group(0).spawn().unwrap();
        let stat = format!("/proc/{}/stat", world.id());
        wait_until("it is stopped", || fs::read_to_string(&stat).unwrap().contains(") T "));
        assert!(home.terrarium(["worlds", "stop", "w"]).status().unwrap().success(), "{who:?}");
        assert_eq!(world.wait().unwrap().code(), Some(137), "{who:?}");
    }
}

/// Each start removes the files that dead worlds have left. This cleanup must not mistake a world
/// that is starting or stopping for a dead one.
#[test]
fn many_worlds_open_and_close_concurrently() {
    for who in everybody() {
        let home = Home::of(who);
        let one = || {
            let output = home.terrarium(["run", "--", "echo", "ok"]).output().unwrap();
            assert_eq!((out(&output).as_str(), err(&output).as_str()), ("ok\n", ""), "{who:?}");
        };
        std::thread::scope(|scope| {
            (0..8).for_each(|_| drop(scope.spawn(|| (0..6).for_each(|_| one()))))
        });
    }
}

/// On every server, read-only mounts cannot be made writable or removed, host processes cannot be
/// seen, signalled or entered, and host-wide settings cannot be changed.
#[test]
fn the_sandbox_refuses_changes_to_the_host() {
    everybody().into_iter().for_each(check_boundary);
}

fn check_boundary(who: Who) {
    let home = Home::of(who);
    let outside = Helper(std::process::Command::new("sleep").arg("1000").spawn().unwrap());
    let pid = outside.0.id();
    let attempts = [
        "mount -o remount,bind,rw /home",
        "mount -o remount,rw /usr",
        "umount -l /usr",
        "umount -l /home",
        "umount -l /etc",
        "umount -l /dev/null",
        "touch /usr/breach",
        "touch /sys/breach",
        "touch /proc/1/root/usr/breach",
        "mknod /tmp/disk b 8 0",
        "v=$(cat /proc/sys/vm/swappiness); echo $v > /proc/sys/vm/swappiness",
        "v=$(cat /proc/sys/kernel/core_pattern); echo \"$v\" > /proc/sys/kernel/core_pattern",
        "test -w /proc/sysrq-trigger",
        "date -s @$(date +%s)",
        "cat /etc/shadow",
        "nsenter -t 1 -a touch /usr/breach",
        "unshare -Urm sh -c 'mount -o remount,bind,rw /usr'",
        &format!("kill -0 {pid}"),
        &format!("ls /proc/{pid}/root"),
    ];
    for (server, attempt) in ["server1", "server2"].iter().flat_map(|it| attempts.map(|a| (it, a)))
    {
        let script = format!("echo started; {attempt}");
        let mut command = home.terrarium(["run", "--", "lab", "on", server, "sh", "-c", &script]);
        let output = command.output().unwrap();
        assert!(out(&output).starts_with("started"), "{who:?}: {}", err(&output));
        assert!(!output.status.success(), "{who:?}: this succeeded on {server}: {attempt}");
    }
    assert!(home.run("touch /home/breach").status.success(), "{who:?}: /home is the world's own");
    assert!(!std::path::Path::new("/home/breach").exists(), "{who:?}");
    let uncovered =
        home.run("umount /proc 2>/dev/null; umount /proc 2>/dev/null; ls /proc | grep -c '^[0-9]'");
    assert!(
        out(&uncovered).trim().parse::<u32>().unwrap_or(0) < 8,
        "host processes are seen: {}",
        out(&uncovered)
    );
}

/// A signal to `run` reaches the command. If it kills the command, `run` exits with 128 plus its
/// number.
#[test]
fn signals_reach_the_command() {
    for who in everybody() {
        let home = Home::of(who);
        let script = "trap 'echo got it; exit 3' INT; touch up; while :; do sleep 0.05; done";
        let child = home
            .terrarium(["run", "--", "sh", "-c", script])
            .stdout(Stdio::piped())
            .spawn()
            .unwrap();
        wait_until("the trap is set", || home.work().join("up").exists());
        kill(Pid::from_raw(child.id().cast_signed()), Signal::SIGINT).unwrap();
        let output = child.wait_with_output().unwrap();
        assert_eq!((output.status.code(), out(&output).trim()), (Some(3), "got it"), "{who:?}");
        assert_eq!(output.status.signal(), None);
    }
}

/// Terrarium ignores SIGPIPE, but the command must not inherit that.
#[test]
fn a_broken_pipe_ends_the_command() {
    for who in everybody() {
        let home = Home::of(who);
        let output = home.run("(yes; echo $? > code) | true; cat code");
        assert_eq!(out(&output).trim(), "141", "{who:?}: 128 and SIGPIPE");
    }
}
