//! Containers end to end: the `lxc-*` commands in a world, as root and as an ordinary user.

#[path = "container/commands.rs"]
mod commands;
mod common;
#[path = "container/images.rs"]
mod images;
#[path = "container/packages.rs"]
mod packages;

use common::{Home, Who, err, everybody, out, processes_with, wait_until};

/// Runs a script in a new world in which the BusyBox container `c1` is running. Returns its output.
fn with_c1(who: Who, script: &str) -> String {
    let home = Home::of(who);
    let output = home.run(&format!(
        "lxc-create -t busybox -n c1 >/dev/null && lxc-start -n c1 && {{ {script}\n}}"
    ));
    let text = out(&output) + &err(&output);
    assert!(!text.contains("failed to start"), "{who:?}: {text}");
    text
}

/// Returns true if the host has BusyBox. Otherwise it reports the test as skipped.
fn has_busybox() -> bool {
    let has = std::env::split_paths(&std::env::var_os("PATH").unwrap_or_default())
        .any(|dir| dir.join("busybox").exists());
    if !has {
        common::skip::skip("the host has no busybox");
    }
    has
}

/// Runs a script in a new world for each user. Checks its standard output, and that its standard
/// error contains each of `errors`.
fn check(script: &str, expected: &str, errors: &[&str]) {
    everybody().into_iter().for_each(|who| check_as(who, script, expected, errors));
}

fn check_as(who: Who, script: &str, expected: &str, errors: &[&str]) {
    let output = Home::of(who).run(&format!("{PRELUDE}\n{script}"));
    let stderr = err(&output);
    assert_eq!(out(&output), expected, "{who:?}: {stderr}");
    for error in errors {
        assert!(stderr.contains(error), "{who:?}: no `{error}` in {stderr}");
    }
}

/// Shell functions for the scripts:
///
/// * `make NAME LINE…` creates a BusyBox container with additional config lines.
/// * `on NAME SCRIPT` runs a script in a container.
/// * `await COMMAND` repeats a command until it succeeds.
const PRELUDE: &str = r#"
    make() {
        c=$1; shift; lxc-create -q -t busybox -n $c; printf '%s\n' "$@" >> /var/lib/lxc/$c/config
    }
    on() { lxc-attach -n $1 -- sh -c "$2"; }
    await() { timeout 60 sh -c "until $1; do sleep 0.02; done" >/dev/null || echo "never: $1"; }
"#;

/// Part (d) of the homework, including its pitfall: a root with only an `=ro` branch is not
/// writable. Adding a writable branch makes the root writable. The base image then stays unchanged,
/// and the changes go to the new branch.
#[test]
fn the_homework_part_d() {
    for who in everybody() {
        let home = Home::of(who);
        let output = home.run(
            r#"
            sudo lxc-create -t debian -n aufstest1 >/dev/null
            cd /var/lib/lxc
            sum() { find aufstest1/rootfs -type f | sort | xargs sha256sum | sha256sum; }
            before=$(sum)
            mkdir aufstest2
            mkdir aufstest2/rootfs
            mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro \
                none /var/lib/lxc/aufstest2/rootfs
            sed 's#^lxc.rootfs.path.*#lxc.rootfs = /var/lib/lxc/aufstest2/rootfs#
                 s#^lxc.uts.name.*#lxc.utsname = aufstest2#' \
                aufstest1/config > aufstest2/config
            lxc-start -n aufstest2 && lxc-ls -f
            lxc-attach -n aufstest2 -- touch /root/new; echo "first $?"
            lxc-stop -n aufstest2 && umount aufstest2/rootfs
            cd /var/lib/lxc/aufstest2/
            mkdir writable
            mount -t aufs \
                -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro \
                none /var/lib/lxc/aufstest2/rootfs
            lxc-start -n aufstest2
            timeout 60 sh -c 'until lab status | grep -q "aufstest2 .*aufstest2/writable=rw"
                do sleep 0.01; done' || echo no layers
            lxc-attach -n aufstest2 -- \
                sh -c 'touch /root/new && rm /etc/issue && ls /root && hostname'
            echo "second $?"
            cd ..
            ls aufstest1/rootfs/root; ls -A aufstest2/writable/root aufstest2/writable/etc
            test "$before" = "$(sum)" && echo unchanged
            "#,
        );
        let (seen, stderr) = (out(&output), err(&output));
        let row = "aufstest2 RUNNING 0         -      10.0.3.10 -    false        \n";
        assert!(seen.contains(row), "{who:?}: {seen}{stderr}");
        assert!(
            stderr.contains("Read-only file system") && seen.contains("first 1"),
            "{who:?}: {seen}{stderr}"
        );
        let after = seen.split("first 1").nth(1).unwrap();
        let wanted = "new\naufstest2\nsecond 0\naufstest2/writable/etc:\n.wh.issue\n\n\
                      aufstest2/writable/root:\nnew\nunchanged\n";
        assert_eq!(after.trim_start(), wanted, "{who:?}: {stderr}");
    }
}

/// A container has its own host name, process ids and network, and sees no process of the world.
#[test]
fn a_container_is_a_separate_machine() {
    for who in everybody() {
        let seen = with_c1(
            who,
            "lxc-attach -n c1 -- sh -c 'hostname; cat /proc/1/comm; ls /sys/class/net
               grep NoNewPrivs /proc/self/status; echo $container'
             lxc-attach -n c1 -- ps -o args | grep -c -e terrarium -e keeper
             for ns in user mnt pid uts ipc net; do
               inner=$(lxc-attach -n c1 -- readlink /proc/self/ns/$ns)
               test $inner != $(readlink /proc/self/ns/$ns) || echo shared $ns; done",
        );
        assert_eq!(seen, "c1\ninit\neth0\nlo\nNoNewPrivs:\t0\nlxc\n0\n", "{who:?}");
    }
}

/// `lxc-stop` waits until a newly started init has installed its signal handler.
#[test]
fn a_newly_started_container_can_be_stopped() {
    let home = Home::of(Who::User);
    let output = home.run(
        r#"lxc-create -t busybox -n c1 > /dev/null
           lxc-start -n c1 -- sh -c 'sleep 1; trap "exit 0" PWR; while :; do sleep 0.1; done'
           lxc-stop -n c1; echo $?; lxc-info -n c1 -s -H"#,
    );
    assert_eq!(out(&output), "0\nSTOPPED\n", "{}", err(&output));
}

/// Root in a container cannot use devices, unmask `/proc` and `/sys`, or see the world.
#[test]
fn root_in_a_container_is_confined() {
    if !has_busybox() {
        return;
    }
    for who in everybody() {
        let seen = with_c1(
            who,
            r#"
            cat > /var/lib/lxc/c1/rootfs/escape <<'E'
            try() { if "$@" >/dev/null 2>&1; then echo "possible: $*"; fi; }
            try mknod /tmp/disk b 8 0
            mkdir /tmp/t; mount -t tmpfs t /tmp/t && try mknod /tmp/t/disk b 8 0
            mkdir /tmp/m
            for fs in proc sysfs devtmpfs cgroup cgroup2 debugfs tracefs securityfs
            do try mount -t $fs x /tmp/m; done
            try umount /proc/sys
            try mount -o remount,rw /proc/sys
            try mount -o remount,bind,rw /sys
            try sh -c 'echo 0 > /proc/sys/kernel/panic'
            try sh -c 'echo h > /proc/sysrq-trigger'
            try sh -c 'echo x > /sys/kernel/uevent_helper'
            try head -c1 /proc/kcore
            try dmesg
            try sh -c 'date -s 2020-01-01; test $(date +%Y) = 2020'
            try swapoff -a -v /dev/vda
            try chroot /proc/1/root/../../.. test -e /run/terrarium/keeper.sock
            try test -e /run/terrarium
            try reboot -f
            try kill -0 2000000
            try ls /proc/1/fd/999
            ls /dev | grep -v -e '^console$' -e '^tty[1-4]*$' -e '^pt' -e '^std' \
                -e '^fd$' | tr '\n' ' '
            grep CapBnd /proc/self/status
E
            lxc-attach -n c1 -- sh /escape
            "#,
        );
        let dropped = [16, 17, 25, 32, 33].iter().fold(0u64, |bits, n| bits | 1 << n);
        let bounding = seen
            .rsplit_once("CapBnd:\t")
            .map(|(_, bits)| u64::from_str_radix(bits.trim(), 16).unwrap());
        assert_eq!(bounding.unwrap_or(u64::MAX) & dropped, 0, "{who:?}: {seen}");
        let devices = seen.split("CapBnd").next().unwrap().trim();
        assert!(!devices.contains("possible"), "{who:?}: {seen}");
        for device in devices.split_whitespace() {
            let known = ["full", "fuse", "mqueue", "null", "random", "shm", "urandom", "zero"];
            assert!(known.contains(&device), "{who:?}: a device {device}: {seen}");
        }
    }
}

/// `lxc-attach` exits with the command's code: 127 if it does not exist, 126 if it cannot be
/// executed, and 128 plus the signal if it is killed. It exits with 1 if the container is not
/// running.
#[test]
fn exit_codes() {
    for who in everybody() {
        let seen = with_c1(
            who,
            "for c in 'exit 0' 'exit 7' 'kill -9 $$'
             do lxc-attach -n c1 -- sh -c \"$c\"; echo $?; done
             lxc-attach -n c1 -- nosuch 2>/dev/null; echo $?
             lxc-attach -n c1 -- /etc/passwd 2>/dev/null; echo $?
             lxc-attach -n other -- true 2>/dev/null; echo $?
             lxc-start -n c1 2>/dev/null; echo $?
             lxc-stop -r -n c1; echo $?; lxc-info -n c1 -s -H
             lxc-destroy -n c1 2>/dev/null; echo $?
             lxc-stop -k -n c1; echo $?; lxc-stop -n c1 2>/dev/null; echo $?
             lxc-execute -n c1 -- sh -c 'echo pid $$; exit 9'; echo $?
             lxc-info -n other 2>/dev/null; echo $?
             lxc-destroy -n c1; echo $?; lxc-ls",
        );
        assert_eq!(
            seen, "0\n7\n137\n127\n126\n1\n0\n0\nRUNNING\n1\n0\n2\npid 2\n9\n1\n0\n",
            "{who:?}"
        );
    }
}

/// Killing init or the monitor stops that container and nothing else, and it can be started again.
#[test]
fn killing_init_or_the_monitor_stops_the_container() {
    for who in everybody() {
        let seen = with_c1(
            who,
            "kill -9 $(lxc-info -n c1 -p -H)
             until lxc-info -n c1 -s -H | grep -q STOPPED; do sleep 0.01; done; echo one
             lxc-start -n c1
             pid=$(lxc-info -n c1 -p -H); kill -9 $(pgrep 'lxc monitor')
             while test -d /proc/$pid; do sleep 0.01; done; lxc-info -n c1 -s -H
             lxc-start -n c1 && lxc-info -n c1 -s -H
             lxc-attach -n c1 -- sh -c 'kill -9 -1'; lxc-info -n c1 -s -H",
        );
        assert_eq!(seen, "one\nSTOPPED\nRUNNING\nRUNNING\n", "{who:?}");
    }
}

/// `reboot` in a container restarts it, and `poweroff` stops it.
#[test]
fn a_container_is_rebooted_from_inside() {
    for who in everybody() {
        let seen = with_c1(
            who,
            "pid=$(lxc-info -n c1 -p -H); lxc-attach -n c1 -- kill 1
             for i in $(seq 1000); do
               now=$(lxc-info -n c1 -p -H); test 0$now -gt $pid && echo again && break; sleep 0.01
             done
             lxc-attach -n c1 -- kill -USR2 1
             while lxc-info -n c1 -s -H | grep -q RUNNING; do sleep 0.01; done
             lxc-info -n c1 -s -H",
        );
        assert_eq!(seen, "again\nSTOPPED\n", "{who:?}");
    }
}

/// A container that reaches its process limit can still be queried and stopped.
#[test]
fn the_number_of_processes_is_limited() {
    for who in everybody() {
        let seen = with_c1(
            who,
            "lxc-attach -n c1 -- sh -c 'while :; do sleep 1000 & done' >/dev/null 2>&1; echo $?
             n=$(ps ax | grep -c '[s]leep 1000'); test $n -gt 500 -a $n -lt 1100 && echo bounded
             lxc-info -n c1 -s -H; lxc-stop -k -n c1; lxc-info -n c1 -s -H
             lxc-start -n c1; lxc-attach -n c1 -- echo again",
        );
        assert_eq!(seen, "2\nbounded\nRUNNING\nSTOPPED\nagain\n", "{who:?}");
    }
}

/// The mount entry from part (c) of the homework binds a directory of the world, and its errors
/// explain what is wrong.
#[test]
fn a_mount_entry_binds_a_directory() {
    for who in everybody() {
        let home = Home::of(who);
        let output = home.run(
            "lxc-create -t busybox -n c1 >/dev/null
             mkdir -p /mnt/gv0; echo text > /mnt/gv0/file
             config=/var/lib/lxc/c1/config; cp $config base
             echo 'lxc.mount.entry = /mnt/gv0 mnt/gv0 none bind,create=dir 0 0' >> $config
             lxc-start -n c1
             lxc-attach -n c1 -- sh -c 'cat /mnt/gv0/file; echo more > /mnt/gv0/other'
             cat /mnt/gv0/other; lxc-stop -k -n c1
             try() { (cat base; printf '%s\\n' \"$@\") > $config; lxc-start -n c1; }
             try 'lxc.mount.entry = /no/such x none bind,create=dir 0 0'
             try 'lxc.mount.entry = /etc ../../x none bind 0 0'
             try 'lxc.colour = red' 'lxc.apparmor.profile = generated'",
        );
        assert_eq!(out(&output), "text\nmore\n", "{who:?}: {}", err(&output));
        let text = err(&output);
        for words in [
            "bind /no/such to /x in the container: No such file",
            "is outside the container",
            "lxc.colour is not an LXC key",
            "lxc.apparmor.profile is not supported here",
        ] {
            assert!(text.contains(words), "{who:?}: no `{words}` in {text}");
        }
    }
}

/// Two containers on one bridge reach each other and the servers, and the bridge keeps its MAC
/// address.
#[test]
fn containers_on_a_bridge_reach_each_other() {
    if !has_busybox() {
        return;
    }
    for who in everybody() {
        let home = Home::of(who);
        let output = home.run(
            "for c in c1 c2; do lxc-create -t busybox -n $c >/dev/null; lxc-start -n $c; done
             lxc-ls -f | grep -o '10.0.3.1[01]'
             lxc-attach -n c1 -- sh -c 'for a in 10.0.3.1 10.0.3.11 10.77.1.2
               do ping -c 1 -w 20 $a >/dev/null && echo $a; done
               grep -o 00:16:3e:00:00:00 /proc/net/arp'
             lxc-stop -k -n c1; lxc-start -n c1; lxc-info -n c1 -i -H",
        );
        let wanted =
            "10.0.3.10\n10.0.3.11\n10.0.3.1\n10.0.3.11\n10.77.1.2\n00:16:3e:00:00:00\n10.0.3.10\n";
        assert_eq!(out(&output), wanted, "{who:?}: {}", err(&output));
    }
}

/// Containers stop when their world ends, however it ends.
#[test]
fn containers_stop_with_their_world() {
    for who in everybody() {
        let home = Home::of(who);
        let token = format!("{}.5", 200_000 + std::process::id());
        let script = format!(
            "lxc-create -t busybox -n c1 >/dev/null; lxc-start -n c1
             lxc-attach -n c1 -- sleep {token} & \
             until pgrep -f 'sleep {token}' >/dev/null; do sleep 0.01; done; touch up; wait"
        );
        let mut child = home.terrarium(["run", "--", "sh", "-c", &script]).spawn().unwrap();
        wait_until("the container runs", || home.work().join("up").exists());
        child.kill().unwrap();
        child.wait().unwrap();
        wait_until("nothing is left of it", || processes_with(&token).is_empty());
    }
}

/// Covers the container side of part (c) of the homework. A volume is bind-mounted into the
/// container, and the container also mounts the volume itself. Writes reach every brick, and the
/// file system type distinguishes the volume from a brick.
#[test]
fn a_volume_in_a_container() {
    for who in everybody() {
        let home = Home::of(who);
        let output = home.run(
            "sudo apt install glusterfs-server lxc >/dev/null && sudo systemctl start glusterd
             gluster peer probe server2 >/dev/null; gluster peer probe server3 >/dev/null
             gluster volume create gv0 replica 3 server1:/data/b server2:/data/b server3:/data/b \
               >/dev/null
             gluster volume start gv0 >/dev/null; mkdir /mnt/gv0
             mount -t glusterfs server1:/gv0 /mnt/gv0 || exit
             lxc-create -t busybox -n c1 >/dev/null; cd /var/lib/lxc/c1
             echo 'lxc.mount.entry = /mnt/gv0 mnt/gv0 none bind,create=dir 0 0' >> config
             echo 'lxc.mount.entry = /data/b mnt/brick none bind,create=dir 0 0' >> config
             lxc-start -n c1
             lxc-attach -n c1 -- sh -c 'echo bound > /mnt/gv0/a
               mkdir /m; mount -t glusterfs server1:/gv0 /m && echo inside > /m/b'
             for s in server1 server2 server3; do lab on $s cat /data/b/a /data/b/b; done
             until event=$(grep -ho '\"mounts\":[^]]*mnt/brick[^]]*' /run/terrarium/world/journal/*)
             do sleep 0.01; done
             echo \"$event\" | tail -n 1",
        );
        let seen = out(&output);
        let (written, mounts) = seen.split_once("\"mounts\"").unwrap_or((&seen, ""));
        assert_eq!(written, "bound\ninside\n".repeat(3), "{who:?}: {}", err(&output));
        let volume = r#"{"target":"/mnt/gv0","source":"/mnt/gv0","fstype":"fuse.glusterfs""#;
        assert!(mounts.contains(volume), "{who:?}: {mounts}");
        let brick =
            mounts.split('}').find(|m| m.contains(r#""target":"/mnt/brick""#)).expect(mounts);
        assert!(!brick.contains("glusterfs"), "{who:?}: {brick}");
    }
}

/// When run at a terminal, `lxc-attach` opens a terminal of the same size in the container. Control
/// keys work there, and `lxc-attach` returns the shell's exit code. `lxc-console` shows a login
/// prompt, and Ctrl-A q leaves the console.
#[test]
fn at_a_terminal() {
    if !has_busybox() {
        return;
    }
    for who in everybody() {
        let home = Home::of(who);
        let script = "lxc-create -q -t debian -n c1; lxc-start -n c1; lxc-attach -n c1
                      echo code $?; lxc-console -n c1; echo left $?";
        let mut terminal = Terminal::of(&home, script);
        terminal.wait_for("root@c1:");
        terminal.press("tty; stty size\n");
        terminal.wait_for("/dev/pts/");
        terminal.wait_for("33 101");
        terminal.press("sh -c 'echo rea\"\"dy; exec sleep 1000'\n");
        terminal.wait_for("ready"); // the command is running, so it receives the next key
        terminal.press("\x03");
        terminal.wait_for("root@c1:");
        terminal.press("echo in''terrupted $?\n");
        terminal.wait_for("interrupted 130");
        terminal.press("exit 5\n");
        terminal.wait_for("code 5");
        terminal.wait_for("Connected to tty 1");
        terminal.wait_for("c1 login:");
        terminal.press("root\n");
        terminal.wait_for("root@c1:");
        terminal.press("\x01q");
        terminal.wait_for("left 0");
    }
}

/// A script in a world, running at a terminal with 33 rows and 101 columns.
struct Terminal {
    seen: std::sync::Arc<std::sync::Mutex<String>>,
    keys: Box<dyn std::io::Write + Send>,
    child: std::process::Child,
    from: usize,
}

impl Terminal {
    fn of(home: &Home, script: &str) -> Self {
        use std::os::fd::AsFd;
        let size = nix::pty::Winsize { ws_row: 33, ws_col: 101, ws_xpixel: 0, ws_ypixel: 0 };
        let pair = nix::pty::openpty(&size, None).unwrap();
        let end = || std::process::Stdio::from(pair.slave.as_fd().try_clone_to_owned().unwrap());
        let mut command = home.terrarium(["run", "--", "sh", "-c", script]);
        command.stdin(end()).stdout(end()).stderr(end());
        // SAFETY: only async-signal-safe calls between fork and exec.
        unsafe {
            std::os::unix::process::CommandExt::pre_exec(&mut command, || {
                nix::unistd::setsid()?;
                libc::ioctl(0, libc::TIOCSCTTY, 0);
                Ok(())
            });
        }
        let child = command.spawn().unwrap();
        drop((command, pair.slave));
        let seen = std::sync::Arc::new(std::sync::Mutex::new(String::new()));
        let (to, mut from) = (seen.clone(), std::fs::File::from(pair.master.try_clone().unwrap()));
        std::thread::spawn(move || {
            let mut bytes = [0; 4096];
            while let Ok(n @ 1..) = std::io::Read::read(&mut from, &mut bytes) {
                to.lock().unwrap().push_str(&String::from_utf8_lossy(&bytes[..n]));
            }
        });
        Self { seen, keys: Box::new(std::fs::File::from(pair.master)), child, from: 0 }
    }

    /// Waits until `text` appears after the previous match.
    fn wait_for(&mut self, text: &str) {
        let deadline = std::time::Instant::now() + std::time::Duration::from_secs(60);
        loop {
            let seen = self.seen.lock().unwrap().clone();
            if let Some(at) = seen[self.from..].find(text) {
                self.from += at + text.len();
                return;
            }
            assert!(
                std::time::Instant::now() < deadline,
                "no {text:?} after {:?}",
                &seen[self.from..]
            );
            std::thread::sleep(std::time::Duration::from_millis(5));
        }
    }

    fn press(&mut self, keys: &str) {
        self.keys.write_all(keys.as_bytes()).unwrap();
    }
}

impl Drop for Terminal {
    fn drop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}
