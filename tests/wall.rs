//! The wall, tried from inside: each test is a way out that was once open.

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

/// A line discipline that is no terminal's (N_NULL).
static DISCIPLINE: libc::c_int = 27;

/// What a shell cannot try. Runs inside, as this same test program: [`tries`].
#[test]
#[ignore = "an attempt, to be made inside a world"]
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

/// Puts this program where a world can make an [`attempt`] with it; gives the line for a shell.
fn ready(home: &Home) -> &'static str {
    let program = home.work().join("attempt");
    if !program.exists() {
        fs::copy(std::env::current_exe().unwrap(), &program).unwrap();
        fs::set_permissions(&program, fs::Permissions::from_mode(0o755)).unwrap();
    }
    "./attempt --ignored --exact attempt --nocapture"
}

/// Has a world make an [`attempt`]; gives what came of it.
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

/// Whoever is inside cannot write what the next start goes by. So a link that is planted in a kept world leads nowhere.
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
            "cd /run/terrarium/world; for n in disk journal log nodes servers root lock keeper.sock; do \
             rm -rf $n; ln -s {0} $n; done; for d in /data /mnt /srv /root /var/lib/lxc; do \
             rm -rf $d; ln -sT {0} $d; ln -s {0} $d/brick1; done; true",
            home.path().display()
        );
        assert!(in_world(&home, &plant).status.success(), "{who:?}");
        let before = all(home.path());
        let touch = "touch /data/breach /mnt/breach /srv/breach /root/breach /var/lib/lxc/breach";
        let end = "cd /run/terrarium/world; rm -rf journal log; ln -s /nowhere journal; ln -s /nowhere log";
        let within = "cd /run/terrarium/world/journal; rm *; ln -s /nowhere/x 000001.jsonl";
        for script in [touch, end, within, "true"] {
            let again = in_world(&home, script);
            assert!(again.status.success(), "{who:?}: it opens again: {}", err(&again));
        }
        assert_eq!(all(home.path()), before, "{who:?}: the home is as it was");
    }
}

/// What the shell outside would take for typed cannot be put into its terminal; and nobody speaks to its keys, or to the machine that
/// this one may run on.
#[test]
fn nobody_types_outside() {
    for who in everybody() {
        let home = Home::of(who);
        // Without a terminal the kernel's own answer is another one (ENXIO, ENOTTY): the filter is there first.
        for attempt in ["paste", "deafen", "mute", "keys", "machine", "modem"] {
            assert!(
                tries(&home, attempt, Path::new("")).contains("not permitted"),
                "{who:?}: {attempt}"
            );
        }
    }
}

/// Many machines start a program of their own, as root, for each that crashes. None is started for what crashes inside, whatever limit
/// is asked for.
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

/// A socket obeys whoever can name it, be it bound read-only. None of this machine has a name inside.
#[test]
fn no_socket_of_the_host() {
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
        // Nor does one in a folder that is shown answer, however it was named.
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

/// `$HOME` is not shown; what is asked for by name is there to be read.
#[test]
fn what_is_seen_of_a_home() {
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

/// A world lives in the control group of the login that opened it. Nobody inside may get hold of that: `cgroup.kill` ends all of it.
#[test]
fn no_group_of_the_host() {
    let home = Home::of(Who::User);
    for mount in [
        "mount -t cgroup2 none /mnt",
        "unshare -C mount -t cgroup2 none /mnt",
        "unshare -UrC mount -t cgroup2 none /mnt",
    ] {
        assert!(!home.run(mount).status.success(), "this went through: {mount}");
    }
}

/// A file that a command is only to read stays as it is, wherever it lies.
#[test]
fn what_is_read_stays_as_it_is() {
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

/// Descriptors that were open when `run` was called lead out; none comes along, to the command or to the world's own processes.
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

/// On its way in a process of the machine is seen inside for a moment, with all that it has open. Nobody can reach for that.
#[test]
fn nobody_reaches_for_who_comes_in() {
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

/// Has a command inherit an open file as number 77.
fn with_77<'a>(command: &'a mut Command, file: &fs::File) -> &'a mut Command {
    let fd = file.as_raw_fd();
    // SAFETY: dup2 is async-signal-safe; the descriptor is open until the command has started.
    unsafe {
        command.pre_exec(move || {
            if libc::dup2(fd, 77) < 0 { Err(std::io::Error::last_os_error()) } else { Ok(()) }
        })
    }
}

/// `kill 0` means the group of whoever says it: inside that is never the group of the script or the `make` that called `run`.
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

/// Whoever is inside can take hold of what its init has open. The world ends all the same: with the command, or with `run` itself.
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

/// What a tired person types as root. Of the machine nothing changes but the working folder.
#[test]
fn an_honest_mistake_stays_inside() {
    let state = |home: &Home| {
        let names = "ls -A / /bin /boot /etc /home /lib /opt /root /srv /usr /usr/local /var /var/lib \"$0\" | grep -v tmp";
        let rest = "cat /proc/sys/vm/swappiness /proc/sys/kernel/core_pattern /proc/swaps; hostname; date +%Y; stat -c %a / /etc";
        let script = format!("{names}; {rest}");
        out(&Command::new("sh").args(["-c", &script]).arg(home.path()).output().unwrap())
    };
    for who in everybody() {
        let home = Home::of(who);
        assert!(home.run("true").status.success());
        let before = state(&home);
        let mistakes = "sysctl -w vm.swappiness=1 kernel.core_pattern=x; echo 1 > /proc/sys/vm/swappiness; date -s 2001-01-01; \
            swapoff -a; hostname mistake; mknod /etc/disk b 8 0; mount -t tmpfs none /etc; umount -a; chmod 777 / /etc; \
            rm -rf /bin /boot /etc /home /lib /opt /root /srv /usr/local /var \"$HOME\" \"$PWD\"; kill -9 -1";
        fs::write(home.work().join("homework"), "").unwrap();
        home.run(mistakes);
        assert_eq!(fs::read_dir(home.work()).unwrap().count(), 0, "{who:?}: it came so far");
        assert_eq!(state(&home), before, "{who:?}");
    }
}

/// Where there are no namespaces a node runs on the machine itself. It answers its own user alone, and nobody can send it what has no
/// end.
#[test]
fn a_node_on_the_machine_itself() {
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

/// Without a home nothing is kept where others could have planted something.
#[test]
fn no_home_no_worlds() {
    if everybody().contains(&Who::Root) {
        let home = Home::of(Who::User); // this user is in no table
        let mut run = home.terrarium(["run", "--", "true"]);
        let output = run.env_remove("HOME").env_remove("XDG_STATE_HOME").output().unwrap();
        assert_eq!(output.status.code(), Some(125));
        assert!(err(&output).contains("set HOME"), "{}", err(&output));
    }
}

/// The ids that root has in a world of the machine's root are nobody's, and so are those that `doctor` proposes.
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
    let Some((_, range)) = said.split_once("echo $USER:") else { return }; // this user has some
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

/// The working folder is opened with all that is below it: so not one that holds the home, the worlds or a part of the system.
#[test]
fn no_folder_too_many() {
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
        // What lies on `PATH` below the working folder runs outside as well.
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
        assert!(err(&seen).contains("/.ssh, including keys"), "{who:?}: {}", err(&seen));
    }
}

/// A program with a set-user-id bit or capabilities, left in the working folder, would lend its owner's rights to everybody who
/// ever comes there.
#[test]
fn no_program_lends_rights() {
    for who in everybody() {
        let home = Home::of(who);
        for script in [
            "cp /bin/true b; chmod 4755 b",
            "cp /bin/true c; chmod g+s c",
            "install -m 4755 /bin/true d",
        ] {
            assert!(!home.run(script).status.success(), "{who:?}: this went through: {script}");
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
        // Root's could lend capabilities: so nobody else may come where it leaves them.
        fs::set_permissions(home.path(), fs::Permissions::from_mode(0o711)).unwrap();
        fs::set_permissions(home.work(), fs::Permissions::from_mode(0o700)).unwrap();
        home.run("touch shared");
        assert_eq!(home.work().join("shared").exists(), who == Who::User, "{who:?}");
    }
}

/// A kept world is listed and removed, whatever lies in it: also a tree too deep for any path.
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

/// `lab test` killed with -9 leaves nothing: its world ends with it.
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

/// A file of hostile depth is refused at once, and so is a world of three thousand million nodes.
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

/// Whatever can be written inside is the world's: no file that is made in any folder there appears on the machine.
#[test]
fn what_is_made_inside_stays_there() {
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

/// On many machines something is mounted below /var or /etc, and an ordinary user cannot look below that. A world opens all the same,
/// with what is there.
#[test]
fn mounts_below_var_and_etc() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["run"]).get_program().to_owned();
    let script = "mount -t tmpfs x /var/log; mkdir /var/log/below; mount -t tmpfs x /var/log/below; touch /var/log/seen; \
        echo seen > seen; for f in /etc/group /usr/sbin/nologin; do mount --bind seen $f; done; for d in /var/tmp /var/lib; do mount --bind $d $d; done; \
        exec \"$0\" run -- sh -c 'cat /etc/group /usr/sbin/nologin; ls /var/log/seen; touch /etc/x /var/x /var/lib/x /var/lib/lxc/x && echo ok'";
    let output =
        home.command("unshare").args(["-Urm", "sh", "-ec", script]).arg(program).output().unwrap();
    assert_eq!(out(&output), "seen\nseen\n/var/log/seen\nok\n", "{}", err(&output));
}

/// A program that ends without a word to the terminal leaves no mouse reports and no hidden cursor behind.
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

/// What a world changes of /etc and /var is kept, or else that is said; and its owner can remove it all by hand.
#[test]
fn what_is_kept_of_etc() {
    let home = Home::of(Who::User);
    let program = home.terrarium(["run"]).get_program().to_owned();
    let script = "cd ..; mkdir -p l u w state; [ -z \"$1\" ] || mount -t overlay x -o lowerdir=l,upperdir=u,workdir=w,userxattr state; \
        cd work; for i in 1 2; do \"$0\" run --world kept -- sh -c 'cat /etc/kept; echo kept > /etc/kept'; done";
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

/// Where namespaces are refused that is the one cause, with one mend; what follows from it is not blamed as well.
#[test]
fn one_cause_one_mend() {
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
