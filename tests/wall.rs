//! Tests the sandbox boundary from inside. Each test covers an escape that was once possible.

mod common;
#[path = "common/network.rs"]
mod network;

use std::ffi::CString;
use std::fs;
use std::io::{Read, Write};
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd};
use std::os::linux::net::SocketAddrExt;
use std::os::unix::fs::PermissionsExt;
use std::os::unix::net::{SocketAddr, UnixListener, UnixStream};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Command, Output, Stdio};

use common::{Helper, Home, Who, err, everybody, out, processes_with, wait_until};

/// N_NULL, a line discipline that would disable the terminal.
static DISCIPLINE: libc::c_int = 27;

/// Makes system calls that a shell cannot make. [`tries`] runs this test inside a world.
#[test]
#[ignore = "other tests run this inside a world"]
fn attempt() {
    let word = |name: &str| std::env::var(name).unwrap();
    let done = |result: i64| if result < 0 { Err(std::io::Error::last_os_error()) } else { Ok(()) };
    // SAFETY: each call gets plain numbers, or live strings of its own.
    let through = unsafe {
        match word("ATTEMPT").as_str() {
            "type" => {
                let terminal = fs::File::open("/dev/tty").unwrap();
                done(libc::ioctl(terminal.as_raw_fd(), libc::TIOCSTI, c"x".as_ptr()).into())
            }
            "paste" => done(libc::ioctl(0, libc::TIOCLINUX, c"\x03".as_ptr()).into()),
            "deafen" => done(libc::ioctl(0, libc::TIOCSETD, &raw const DISCIPLINE).into()),
            "keys" => done(libc::syscall(
                libc::SYS_keyctl,
                libc::KEYCTL_GET_KEYRING_ID,
                libc::KEY_SPEC_USER_KEYRING,
                1,
            )),
            "mute" => done(libc::ioctl(0, 0x4B45, 4).into()), // KDSKBMODE, K_OFF
            "modem" => done(libc::socket(42, libc::SOCK_DGRAM, 0).into()), // AF_QIPCRTR
            "machine" => done(libc::socket(libc::AF_VSOCK, libc::SOCK_STREAM, 0).into()),
            "connect" => UnixStream::connect(word("TO")).map(drop),
            "abstract" => {
                UnixStream::connect_addr(&SocketAddr::from_abstract_name(word("TO")).unwrap())
                    .map(drop)
            }
            "create" => {
                let (path, flags) =
                    (CString::new(word("TO")).unwrap(), libc::O_CREAT | libc::O_WRONLY);
                done(libc::open(path.as_ptr(), flags, 0o4755).into())
            }
            "hold" => {
                let lines = fs::read_dir("/proc/1/fd").unwrap().map(|line| line.unwrap().path());
                let open = |path| fs::OpenOptions::new().read(true).write(true).open(path);
                let _held: Vec<_> = lines.filter_map(|path| open(path).ok()).collect();
                fs::write("held", "").unwrap();
                loop {
                    std::thread::park();
                }
            }
            "peek" => {
                fs::write("peeks", "").unwrap();
                let reached = || {
                    let mut all = fs::read_dir("/proc").unwrap();
                    all.any(|process| fs::read_link(process.unwrap().path().join("fd/77")).is_ok())
                };
                let through =
                    std::iter::repeat_with(reached).take_while(|_| !Path::new("enough").exists());
                let through = through.fold(false, |any, one| any | one);
                if through { Ok(()) } else { Err(std::io::ErrorKind::NotFound.into()) }
            }
            other => panic!("there is no attempt {other}"),
        }
    };
    println!("{}", through.map_or_else(|e| format!("refused: {e}"), |()| "THROUGH".into()));
}

/// Copies this test program to the working folder, and returns the shell command that runs
/// [`attempt`].
fn ready(home: &Home) -> &'static str {
    let program = home.work().join("attempt");
    if !program.exists() {
        fs::copy(std::env::current_exe().unwrap(), &program).unwrap();
        fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).unwrap();
    }
    "./attempt --ignored --exact attempt --nocapture"
}

/// Runs an [`attempt`] in a world and returns its result.
fn tries(home: &Home, attempt: &str, to: &Path) -> String {
    let mut run = home.terrarium(["run", "--", "sh", "-c", ready(home)]);
    let output = run.env("ATTEMPT", attempt).env("TO", to).output().unwrap();
    let said = out(&output);
    let line = said.lines().find(|line| line.contains("refused") || line.contains("THROUGH"));
    line.unwrap_or_else(|| panic!("{attempt}: {said}{}", err(&output))).to_string()
}

fn in_world(home: &Home, script: &str) -> Output {
    home.terrarium(["run", "--world", "kept", "--", "sh", "-c", script]).output().unwrap()
}

/// A world cannot modify the paths that the next start relies on, so symbolic links that it leaves
/// behind have no effect on that start.
#[test]
fn planted_links_lead_nowhere() {
    for who in everybody() {
        let home = Home::of(who);
        let all = |dir: &Path| {
            let mut all: Vec<_> =
                fs::read_dir(dir).unwrap().map(|e| e.unwrap().file_name()).collect();
            all.sort();
            all
        };
        let plant = format!(
            "cd /run/terrarium/world; \
            for n in disk journal log nodes servers root lock keeper.sock; do \
             rm -rf $n; ln -s {0} $n; done; for d in /data /mnt /srv /root /var/lib/lxc; do \
             rm -rf $d; ln -sT {0} $d; ln -s {0} $d/brick1; done; true",
            home.path().display()
        );
        assert!(in_world(&home, &plant).status.success(), "{who:?}");
        let before = all(home.path());
        let touch = "touch /data/breach /mnt/breach /srv/breach /root/breach /var/lib/lxc/breach";
        let end = "cd /run/terrarium/world; rm -rf journal log; ln -s /nowhere journal; \
            ln -s /nowhere log";
        let within = "cd /run/terrarium/world/journal; rm *; ln -s /nowhere/x 000001.jsonl";
        for script in [touch, end, within, "true"] {
            let again = in_world(&home, script);
            assert!(again.status.success(), "{who:?}: it opens again: {}", err(&again));
        }
        assert_eq!(all(home.path()), before, "{who:?}: the home is as it was");
    }
}

/// A world cannot inject input into the outer terminal, use the keyrings of the login session, or
/// reach the hypervisor.
#[test]
fn terminal_injection_and_other_escapes_are_blocked() {
    for who in everybody() {
        let home = Home::of(who);
        // The error must come from the seccomp filter. Without the filter, the kernel would return
        // ENXIO or ENOTTY here.
        for attempt in ["paste", "deafen", "mute", "keys", "machine", "modem"] {
            assert!(
                tries(&home, attempt, Path::new("")).contains("not permitted"),
                "{who:?}: {attempt}"
            );
        }
    }
}

/// Many hosts run a core handler as root for each crash. A crash in a world does not trigger it,
/// whatever core limit the process asks for.
#[test]
fn a_crash_stays_inside() {
    for who in everybody() {
        let limits =
            out(&Home::of(who).run("ulimit -c unlimited 2>/dev/null; grep core /proc/self/limits"));
        assert_eq!(
            limits.split_whitespace().skip(4).take(2).collect::<Vec<_>>(),
            ["1", "1"],
            "{who:?}: {limits}"
        );
    }
}

/// A socket accepts connections even through a read-only mount, so no host socket may be visible.
#[test]
fn host_sockets_are_unreachable() {
    for who in everybody() {
        let home = Home::of(who);
        let socket = Path::new(env!("CARGO_TARGET_TMPDIR"))
            .join(format!("{}-{who:?}.sock", std::process::id())); // `/tmp` is private anyway
        let _ = fs::remove_file(&socket);
        let _listener = UnixListener::bind(&socket).unwrap();
        fs::set_permissions(&socket, fs::Permissions::from_mode(0o777)).unwrap();
        let tried = tries(&home, "connect", &socket);
        fs::remove_file(&socket).unwrap();
        assert!(tried.contains("refused"), "{who:?}");
        let name = format!("agent-{}-{who:?}", std::process::id());
        let _listener =
            UnixListener::bind_addr(&SocketAddr::from_abstract_name(&name).unwrap()).unwrap();
        assert!(tries(&home, "abstract", Path::new(&name)).contains("refused"), "{who:?}");
        // A socket in a visible folder is covered, whether it was bound by an absolute or a
        // relative name.
        let shown = home.path().join("shown");
        fs::create_dir(&shown).unwrap();
        let _listeners = [shown.join("agent"), home.work().join("agent")].map(|path| {
            let listener = UnixListener::bind(&path).unwrap();
            fs::set_permissions(&path, fs::Permissions::from_mode(0o777)).unwrap();
            let mut run = home.terrarium([
                "run",
                "--see",
                shown.to_str().unwrap(),
                "--",
                "sh",
                "-c",
                ready(&home),
            ]);
            let output = run.env("ATTEMPT", "connect").env("TO", &path).output().unwrap();
            assert!(out(&output).contains("refused"), "{who:?}: {}", out(&output));
            listener
        });
        let found = home.run(
            "find / -xdev -path /proc -prune -o -path /run -prune -o -type s -print 2>/dev/null",
        );
        assert_eq!(out(&found), "", "{who:?}");
    }
}

/// `$HOME` is hidden, but a folder named with `--see` can be read.
#[test]
fn the_home_is_hidden_except_for_see_folders() {
    for who in everybody() {
        let home = Home::of(who);
        fs::write(home.path().join("secret"), "").unwrap();
        fs::create_dir(home.path().join("shown")).unwrap();
        fs::write(home.path().join("shown/text"), "to be read\n").unwrap();
        let at = home.path().display();
        let script =
            format!("ls {at}; cat {at}/shown/text; touch {at}/shown/x 2>/dev/null || echo kept");
        let shown = home.path().join("shown");
        let output = home
            .terrarium(["run", "--see", shown.to_str().unwrap(), "--", "sh", "-c", &script])
            .output()
            .unwrap();
        assert_eq!(out(&output), "shown\nwork\nto be read\nkept\n", "{who:?}: {}", err(&output));
    }
}

/// A world runs in the cgroup of the login session. The world must not get access to that cgroup,
/// because writing to `cgroup.kill` would end the session.
#[test]
fn host_cgroups_are_unreachable() {
    let home = Home::of(Who::User);
    for mount in [
        "mount -t cgroup2 none /mnt",
        "unshare -C mount -t cgroup2 none /mnt",
        "unshare -UrC mount -t cgroup2 none /mnt",
    ] {
        assert!(!home.run(mount).status.success(), "this succeeded: {mount}");
    }
}

/// A file given as standard input cannot be modified, wherever it is.
#[test]
fn an_input_file_cannot_be_modified() {
    for who in everybody() {
        let home = Home::of(who);
        let file = home.path().join("read");
        let make = "printf 'one\ntwo\n' > ../read; chmod 400 ../read";
        assert!(
            home.command("sh")
                .args(["-c", make])
                .current_dir(home.work())
                .status()
                .unwrap()
                .success()
        );
        let changes = "read first; chmod 666 /proc/self/fd/0; echo changed > /proc/self/fd/0; cat";
        let read = home
            .terrarium(["run", "--", "sh", "-c", changes])
            .stdin(fs::File::open(&file).unwrap())
            .output();
        assert_eq!(out(&read.unwrap()), "two\n", "{who:?}");
        assert_eq!(fs::read_to_string(&file).unwrap(), "one\ntwo\n", "{who:?}");
        assert_eq!(fs::metadata(&file).unwrap().permissions().mode() & 0o777, 0o400, "{who:?}");
    }
}

/// Neither the command nor the world's own processes inherit the caller's other descriptors.
#[test]
fn descriptors_stay_outside() {
    for who in everybody() {
        let home = Home::of(who);
        let root = fs::File::open("/").unwrap();
        let script =
            "ls -d /proc/[0-9]*/fd/77 /proc/self/fd/77/usr 2>/dev/null; touch up; exec sleep 1000";
        let mut run = home.terrarium(["run", "--world", "held", "--", "sh", "-c", script]);
        let mut child = with_77(&mut run, &root).stdout(Stdio::piped()).spawn().unwrap();
        wait_until("the world is up", || home.work().join("up").exists());
        child.kill().unwrap();
        assert_eq!(out(&child.wait_with_output().unwrap()), "", "{who:?}");
        // SAFETY: a fresh copy, owned by the command.
        let stdin = unsafe { OwnedFd::from_raw_fd(libc::dup(root.as_raw_fd())) };
        let mut run = home.terrarium(["run", "--", "ls", "/proc/self/fd/0/"]);
        let output = run.stdin(Stdio::from(stdin)).output().unwrap();
        assert_eq!(output.status.code(), Some(125), "{who:?}: {}", out(&output));
    }
}

/// A process that is entering the world is briefly visible inside. Its descriptors must not be
/// accessible.
#[test]
fn descriptors_of_an_entering_process_are_inaccessible() {
    for who in everybody() {
        let home = Home::of(who);
        let mut run = home.terrarium(["run", "--world", "held", "--", "sh", "-c", ready(&home)]);
        let child = run.env("ATTEMPT", "peek").stdout(Stdio::piped()).spawn().unwrap();
        wait_until("it peeks", || home.work().join("peeks").exists());
        let root = fs::File::open("/").unwrap();
        for _ in 0..40 {
            let mut enter = home.terrarium(["enter", "--world", "held", "--", "true"]);
            assert!(with_77(&mut enter, &root).status().unwrap().success(), "{who:?}");
        }
        fs::write(home.work().join("enough"), "").unwrap();
        assert!(out(&child.wait_with_output().unwrap()).contains("refused"), "{who:?}");
    }
}

/// Makes a command inherit `file` as descriptor 77.
fn with_77<'a>(command: &'a mut Command, file: &fs::File) -> &'a mut Command {
    let fd = file.as_raw_fd();
    // SAFETY: dup2 is async-signal-safe; the descriptor is open until the command has started.
    unsafe {
        command.pre_exec(move || {
            if libc::dup2(fd, 77) < 0 { Err(std::io::Error::last_os_error()) } else { Ok(()) }
        })
    }
}

/// `kill 0` signals the caller's process group. Inside a world, it must not reach the script that
/// called `terrarium run`.
#[test]
fn kill_0_stays_inside() {
    for who in everybody() {
        let home = Home::of(who);
        let program = home.terrarium(["run"]).get_program().to_owned();
        let mut script = home.command("sh");
        script
            .args(["-c", "\"$0\" run -- sh -c 'kill -9 0'; echo and on, after $?"])
            .arg(program)
            .process_group(0);
        assert_eq!(out(&script.output().unwrap()), "and on, after 137\n", "{who:?}");
    }
}

/// A process in the world can open init's descriptors through /proc. Even then, the world must end
/// when the command or `terrarium run` ends.
#[test]
fn no_world_outlives_its_opener() {
    for who in everybody() {
        let home = Home::of(who);
        for (then, by_force) in [("true", false), ("exec sleep 1000", true)] {
            let script =
                format!("{} & until [ -e held ]; do sleep 0.01; done; {then}", ready(&home));
            let mut run = home.terrarium(["run", "--", "sh", "-c", &script]);
            let mut child = run.env("ATTEMPT", "hold").stdout(Stdio::null()).spawn().unwrap();
            wait_until("it holds", || home.work().join("held").exists());
            if by_force {
                child.kill().unwrap();
            }
            wait_until("run ends", || child.try_wait().unwrap().is_some());
            let world = format!("run-{}", child.id());
            wait_until("and its world", || processes_with(&world).is_empty());
            fs::remove_file(home.work().join("held")).unwrap();
        }
    }
}

/// Destructive commands typed as root change nothing on the host except the working folder.
#[test]
fn an_honest_mistake_stays_inside() {
    let state = |home: &Home| {
        let names = "ls -A / /bin /boot /etc /home /lib /opt /root /srv /usr /usr/local \
            /var /var/lib \"$0\" | grep -v tmp";
        let rest = "cat /proc/sys/vm/swappiness /proc/sys/kernel/core_pattern /proc/swaps; \
            hostname; date +%Y; stat -c %a / /etc";
        let script = format!("{names}; {rest}");
        out(&Command::new("sh").args(["-c", &script]).arg(home.path()).output().unwrap())
    };
    for who in everybody() {
        let home = Home::of(who);
        assert!(home.run("true").status.success());
        let before = state(&home);
        let mistakes = "sysctl -w vm.swappiness=1 kernel.core_pattern=x; \
            echo 1 > /proc/sys/vm/swappiness; date -s 2001-01-01; \
            swapoff -a; hostname mistake; mknod /etc/disk b 8 0; mount -t tmpfs none /etc; \
            umount -a; chmod 777 / /etc; \
            rm -rf /bin /boot /etc /home /lib /opt /root /srv /usr/local /var \"$HOME\" \
            \"$PWD\"; kill -9 -1";
        fs::write(home.work().join("homework"), "").unwrap();
        home.run(mistakes);
        assert_eq!(fs::read_dir(home.work()).unwrap().count(), 0, "{who:?}: the script reached rm");
        assert_eq!(state(&home), before, "{who:?}");
    }
}

/// Without namespaces, a node runs on the host. It accepts only its own user's connections, and
/// limits the size of requests.
#[test]
fn a_node_on_the_host_accepts_only_its_user() {
    let home = Home::of(Who::User);
    let network = network::own();
    let address = format!("{network}.1");
    let mut node = home.terrarium(["node", "--name", "n1", "--data", "n1", "--bind", &address]);
    let _node = Helper(node.env("TERRARIUM_LOOPBACK", network).spawn().unwrap());
    let ask = |what: &str| {
        let script =
            format!("exec 3<>/dev/tcp/{address}/6379 && printf '{what}' >&3 && head -c 5 <&3");
        out(&home.command("bash").args(["-c", &script]).stderr(Stdio::null()).output().unwrap())
    };
    let ping = "*1\\r\\n$4\\r\\nPING\\r\\n";
    wait_until("it answers", || ask(ping) == "+PONG");
    ask(&"*1\\r\\n".repeat(20_000));
    assert_eq!(ask(ping), "+PONG", "it lives");
    if everybody().contains(&Who::Root) {
        let mut other = std::net::TcpStream::connect((address.as_str(), 6379)).unwrap();
        let _ = other.write_all(b"*1\r\n$4\r\nPING\r\n");
        let mut answer = Vec::new();
        let _ = other.read_to_end(&mut answer);
        assert_eq!(answer, b"", "another user is not answered");
    }
}

/// Without a home directory, worlds are not stored in a place that other users could have prepared.
#[test]
fn worlds_need_a_home_directory() {
    if everybody().contains(&Who::Root) {
        let home = Home::of(Who::User); // this user is not in /etc/passwd
        let mut run = home.terrarium(["run", "--", "true"]);
        let output = run.env_remove("HOME").env_remove("XDG_STATE_HOME").output().unwrap();
        assert_eq!(output.status.code(), Some(125));
        assert!(err(&output).contains("set HOME"), "{}", err(&output));
    }
}

/// The subordinate IDs that `doctor` proposes are not assigned to any user.
#[test]
fn proposed_ids_are_free() {
    if everybody().contains(&Who::Root) {
        let map = out(&Home::of(Who::Root).run("cat /proc/self/uid_map"));
        let first: u32 = map.split_whitespace().nth(1).unwrap().parse().unwrap();
        assert!(
            (2_000_200_001..1 << 31).contains(&first),
            "SSSD and FreeIPA give these to accounts: {map}"
        );
    }
    let home = Home::of(Who::User);
    let output = home.terrarium(["doctor"]).output().unwrap();
    let said = out(&output);
    assert_eq!(output.status.code(), Some(0), "{said}{}", err(&output));
    // There is no proposal if this user already has subordinate IDs.
    let Some((_, range)) = said.split_once("echo $USER:") else { return };
    let first: u32 = range.split(':').next().unwrap().parse().unwrap();
    for table in
        ["/etc/subuid", "/etc/subgid"].map(|table| fs::read_to_string(table).unwrap_or_default())
    {
        let ends = table
            .lines()
            .map(|line| line.split(':').skip(1).map(|n| n.parse::<u32>().unwrap()).sum::<u32>());
        assert!(ends.max().unwrap_or(0) <= first, "{table}: {first}");
    }
}

/// Everything below the working folder is shared, so it must not contain the home directory, the
/// worlds or system folders.
#[test]
fn unsafe_working_folders_are_refused() {
    for who in everybody() {
        let home = Home::of(who);
        assert!(home.run("true").status.success());
        let state = home.state().join("terrarium");
        let [hidden, commands] = [".ssh", "bin"].map(|name| home.path().join(name));
        [&hidden, &commands].into_iter().for_each(|dir| fs::create_dir_all(dir).unwrap());
        for folder in [
            Path::new("/"),
            Path::new("/usr"),
            Path::new("/tmp"),
            Path::new("/var/tmp"),
            &commands,
            home.path(),
            home.path().parent().unwrap(),
            &state,
            &hidden,
        ] {
            let mut run = home.terrarium(["run", "--write", ".", "--", "true"]);
            let output = run.current_dir(folder).env("PATH", &commands).output().unwrap();
            assert_eq!(output.status.code(), Some(125), "{who:?}: {}", folder.display());
            assert!(err(&output).contains("cannot share this folder"), "{}", err(&output));
        }
        for path in ["", ".", "../bin"] {
            let mut run = home.terrarium(["run", "--write", ".", "--", "true"]);
            let status = run
                .current_dir(&commands)
                .env("PATH", format!("{path}:/usr/bin"))
                .status()
                .unwrap();
            assert_eq!(status.code(), Some(125), "{who:?}: PATH has {path:?}");
        }
        // A folder on `PATH` must stay read-only even if it is below the working folder, because
        // the user also runs its programs on the host.
        let tools = home.work().join("venv/bin");
        fs::create_dir_all(&tools).unwrap();
        fs::set_permissions(&tools, fs::Permissions::from_mode(0o777)).unwrap();
        let planted = home
            .terrarium(["run", "--", "sh", "-c", "touch x; mv venv old; touch venv/bin/ls"])
            .env("PATH", "venv/bin:/usr/bin:/bin")
            .output()
            .unwrap();
        assert!(
            !planted.status.success() && home.work().join("x").exists(),
            "{who:?}: {}",
            err(&planted)
        );
        assert!(tools.exists() && !tools.join("ls").exists(), "{who:?}");
        let seen = home
            .terrarium(["run", "--see", hidden.to_str().unwrap(), "--", "true"])
            .output()
            .unwrap();
        assert!(err(&seen).contains("/.ssh, including private keys"), "{who:?}: {}", err(&seen));
    }
}

/// A program with a setuid bit or capabilities, left in the working folder, would give its owner's
/// privileges to anyone who runs it.
#[test]
fn no_setuid_program_can_be_left_behind() {
    for who in everybody() {
        let home = Home::of(who);
        for script in [
            "cp /bin/true b; chmod 4755 b",
            "cp /bin/true c; chmod g+s c",
            "install -m 4755 /bin/true d",
        ] {
            assert!(!home.run(script).status.success(), "{who:?}: this succeeded: {script}");
        }
        tries(&home, "create", &home.work().join("e"));
        for entry in fs::read_dir(home.work()).unwrap() {
            let entry = entry.unwrap();
            assert_eq!(
                entry.metadata().unwrap().permissions().mode() & 0o6000,
                0,
                "{who:?}: {:?}",
                entry.path()
            );
        }
        // Files that root creates can have capabilities, so root's working folder is shared only if
        // other users cannot reach it.
        fs::set_permissions(home.path(), fs::Permissions::from_mode(0o711)).unwrap();
        fs::set_permissions(home.work(), fs::Permissions::from_mode(0o755)).unwrap();
        home.run("touch shared");
        assert_eq!(home.work().join("shared").exists(), who == Who::User, "{who:?}");
    }
}

/// A saved world can be listed and removed even if it contains a tree deeper than the longest path.
#[test]
fn a_kept_world_can_be_removed() {
    for who in everybody() {
        let home = Home::of(who);
        let deep = "cd /data; i=0; while [ $i -lt 1200 ]; do mkdir d; cd d; i=$((i + 1)); done";
        assert!(in_world(&home, deep).status.success());
        let worlds = |args: &[&str]| home.terrarium([&["worlds"], args].concat()).output().unwrap();
        assert!(out(&worlds(&[])).starts_with("kept "), "{who:?}");
        let removed = worlds(&["remove", "kept"]);
        assert!(removed.status.success(), "{who:?}: {}", err(&removed));
        assert_eq!(out(&worlds(&[])), "", "{who:?}");
        assert_eq!(worlds(&["remove", "kept"]).status.code(), Some(1), "{who:?}");
    }
}

/// Killing `lab test` with SIGKILL also ends its world.
#[test]
fn a_killed_lab_test_leaves_nothing() {
    for who in everybody() {
        let home = Home::of(who);
        let seed = format!("{}77", std::process::id());
        let mut test =
            home.terrarium(["lab", "test", "raft-election-replication", "--seed", &seed]);
        let mut child = test.stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
        let worlds = home.state().join("terrarium/worlds");
        wait_until("its world is up", || processes_with(&seed).len() > 3);
        child.kill().unwrap();
        child.wait().unwrap();
        wait_until("all is gone", || {
            processes_with(&seed).is_empty() && fs::read_dir(&worlds).unwrap().count() == 0
        });
    }
}

/// A lab file with extreme nesting, or with three billion nodes, is refused at once.
#[test]
fn hostile_labs_are_refused() {
    let home = Home::of(Who::User);
    let lab = home.work().join("bad");
    fs::create_dir(&lab).unwrap();
    for (text, says) in [
        ("[".repeat(200_000), "brackets"),
        ("schema: 1\nworld: {nodes: 3000000000}\nsteps: []\n".into(), "at most"),
    ] {
        fs::write(lab.join("lab.yaml"), text).unwrap();
        let mut lint = home.terrarium(["lab", "lint", lab.to_str().unwrap()]);
        let output = lint.output().unwrap();
        assert_eq!(output.status.code(), Some(4));
        assert!(err(&output).contains(says), "{}", err(&output));
    }
}

/// No file created in any writable folder of a world appears on the host.
#[test]
fn files_created_inside_stay_inside() {
    for who in everybody() {
        let home = Home::of(who);
        let name = format!("breach-{}", std::process::id());
        let script = format!(
            "for d in /* /*/* /*/*/*; do touch $d/{name}; done 2>/dev/null; ls -d /*/{name} | wc -l"
        );
        assert!(
            out(&home.run(&script)).trim().parse::<u32>().unwrap() > 5,
            "{who:?}: some can be written"
        );
        let _ = fs::remove_file(home.work().join(&name));
        let look = format!("ls -d /*/{name} /*/*/{name} /*/*/*/{name} 2>/dev/null");
        let left = Command::new("sh").args(["-c", &look]).output().unwrap();
        assert_eq!(out(&left), "", "{who:?}");
    }
}

/// Many hosts have mounts below /var or /etc, which an ordinary user cannot overlay. A world must
/// still open and show those files.
#[test]
fn mounts_below_var_and_etc() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["run"]).get_program().to_owned();
    let script = "mount -t tmpfs x /var/log; mkdir /var/log/below; \
        mount -t tmpfs x /var/log/below; touch /var/log/seen; \
        echo seen > seen; for f in /etc/group /usr/sbin/nologin; do mount --bind seen $f; done; \
        for d in /var/tmp /var/lib; do mount --bind $d $d; done; \
        exec \"$0\" run -- sh -c 'cat /etc/group /usr/sbin/nologin; ls /var/log/seen; \
        touch /etc/x /var/x /var/lib/x /var/lib/lxc/x && echo ok'";
    let output =
        home.command("unshare").args(["-Urm", "sh", "-ec", script]).arg(program).output().unwrap();
    assert_eq!(out(&output), "seen\nseen\n/var/log/seen\nok\n", "{}", err(&output));
}

/// Mouse reporting and the hidden cursor are reset even if the program did not reset them.
#[test]
fn the_terminal_is_given_back() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["run"]).get_program().display().to_string();
    let line = format!("{program} run -- printf '\\033[?1000h\\033[?25lend'");
    let output = home
        .command("script")
        .args(["-qec", &line, "/dev/null"])
        .env("TERM", "xterm")
        .output()
        .unwrap();
    let after =
        out(&output).split_once("end").unwrap_or_else(|| panic!("{}", out(&output))).1.to_owned();
    assert!(after.contains("\x1b[?25h") && after.contains(";1000;"), "{after:?}");
}

/// Changes to /etc and /var are saved. If they cannot be saved, `run` prints a warning. The owner
/// can remove the saved files with `rm -rf`.
#[test]
fn changes_to_etc_are_saved_or_reported() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["run"]).get_program().to_owned();
    let script = "cd ..; mkdir -p l u w state; [ -z \"$1\" ] || \
        mount -t overlay x -o lowerdir=l,upperdir=u,workdir=w,userxattr state; \
        cd work; for i in 1 2; do \"$0\" run --world kept -- sh -c 'cat /etc/kept; \
        echo kept > /etc/kept'; done";
    for (on_overlay, kept) in [("", "kept\n"), ("yes", "")] {
        let mut enter = home.command("unshare");
        let output = enter
            .args(["-Urm", "sh", "-ec", script])
            .arg(&program)
            .arg(on_overlay)
            .output()
            .unwrap();
        assert_eq!(out(&output), kept, "{}", err(&output));
        assert_eq!(
            err(&output).matches("will be lost").count(),
            if kept.is_empty() { 2 } else { 0 }
        );
        assert!(home.command("rm").arg("-rf").arg(home.state()).status().unwrap().success());
    }
}

/// If namespaces are refused, `doctor` reports only that cause and how to fix it, and does not list
/// the other checks that fail as a result.
#[test]
fn doctor_reports_only_the_root_cause() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["doctor"]).get_program().to_owned();
    let script = "echo 0 > /proc/sys/user/max_user_namespaces; exec \"$0\" doctor";
    let output =
        home.command("unshare").args(["-Ur", "sh", "-c", script]).arg(&program).output().unwrap();
    let said = out(&output);
    assert_eq!(output.status.code(), Some(3), "{said}");
    assert_eq!(said.lines().filter(|line| line.starts_with('x')).count(), 1, "{said}");
    assert!(said.contains("sudo sysctl -w user.max_user_namespaces"), "{said}");
    let output = home
        .command("prlimit")
        .args(["--nproc=1", &program.to_string_lossy(), "doctor"])
        .output()
        .unwrap();
    assert!(out(&output).contains("your limit of processes"), "{}", out(&output));
}
