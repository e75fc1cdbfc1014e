//! The less common `lxc-*` commands, their options, and the keys of the config.

use super::common::{Home, Who, err, everybody, out};
use super::{check, check_as, has_busybox};

#[test]
fn a_frozen_container_makes_no_progress_and_can_be_stopped() {
    let script = "
        make c1; lxc-start -n c1; count=/var/lib/lxc/c1/rootfs/count
        on c1 'while :; do echo x >> /count; done' &
        await \"test -s $count\"
        lxc-freeze -n c1; lxc-info -n c1 -sH; lxc-ls --frozen
        before=$(wc -l < $count); sleep 0.2; test $before = $(wc -l < $count) && echo still
        on c1 true
        lxc-unfreeze -n c1; lxc-wait -n c1 -s RUNNING -t 20
        await \"test \\$(wc -l < $count) -gt $before\"
        lxc-freeze -n c1; lxc-stop -n c1 && lxc-info -n c1 -sH
        lxc-wait -n c1 -s 'RUNNING|FROZEN' -t 0; echo $?";
    check(script, "FROZEN\nc1\nstill\nSTOPPED\n1\n", &["lxc-unfreeze -n c1"]);
}

/// A world that root opened enforces the limits. An ordinary user's world explains why it cannot.
#[test]
fn cgroup_limits_apply_only_in_roots_world() {
    let start = "make c1 'lxc.cgroup2.memory.max = 32M' 'lxc.cgroup.pids.max = 100'; lxc-start c1";
    let script = format!("{start}; lxc-cgroup -n c1 pids.max; echo $?");
    check_as(Who::User, &script, "1\n", &["the limit memory.max is ignored", "lxc.prlimit"]);
    if everybody().contains(&Who::Root) {
        if out(&Home::of(Who::Root).run("lxc-checkconfig")).contains("Cgroup limits: missing") {
            return super::common::skip::skip("the host has no cgroups");
        }
        let script = format!(
            "{start}; lxc-cgroup -n c1 pids.max; lxc-cgroup c1 pids.max 50; lxc-cgroup c1 pids.max
             lxc-attach -n c1 -- dd if=/dev/zero of=/dev/null bs=200M count=1; echo $?
             on c1 'echo alive'"
        );
        check_as(Who::Root, &script, "100\n50\n137\nalive\n", &[]);
    }
}

#[test]
fn autostart_follows_the_order_and_runs_the_hooks() {
    let script = r#"
        lxc-monitor -n 'c[12]' > changes &
        make c1 'lxc.start.auto = 1'; make grouped 'lxc.start.auto = 1' 'lxc.group = db'
        make c2 'lxc.start.auto = 1' 'lxc.start.order = 5' 'lxc.hook.start = touch /begun'
        for hook in pre-start start-host post-stop; do
            echo "lxc.hook.$hook = echo >> $PWD/hooks" >> /var/lib/lxc/c2/config
        done
        lxc-autostart -L; lxc-autostart -L --group db
        lxc-autostart; lxc-ls --running; lxc-top -b | cut -d ' ' -f 1; lxc-autostart -k
        test -e /var/lib/lxc/c2/rootfs/begun && cat hooks
        await 'lxc-start c1; lxc-stop -k c1; grep -q "c1.*STOPPED" changes'
        grep STOPPED changes | grep -m 1 c1
        echo 'lxc.hook.pre-start = false' >> /var/lib/lxc/c1/config; lxc-start -n c1; echo $?
        lxc-checkpoint -n c1; echo $?"#;
    let expected = "c2 0\nc1 0\ngrouped 0\nc1\nc2\nContainer\nc1\nc2\n\
                    c2 lxc pre-start\nc2 lxc start-host\nc2 lxc post-stop\n\
                    'c1' changed state to [STOPPED]\n1\n3\n";
    check_as(Who::User, script, expected, &["`lxc.hook.pre-start = false` failed", "lxc-freeze"]);
}

#[test]
fn a_container_runs_in_the_foreground() {
    let script = r#"
        make c1
        lxc-start -n c1 -F -L console.log -- sh -c 'echo hello; exit 4' > shown; echo $?
        cat shown console.log | tr -d '\r'
        echo piped | lxc-execute -n c1 -- sh -c 'cat; hostname'
        lxc-execute -n undefined -- sh -c 'hostname; echo $$'
        lxc-execute -d -n c1 -- sleep 1000; lxc-stop -n c1 --nokill; lxc-info -n c1 -sH"#;
    check(script, "4\nhello\nhello\npiped\nc1\nundefined\n2\nSTOPPED\n", &[]);
}

#[test]
fn the_common_options_work() {
    let script = r#"
        echo 'lxc.net.0.type = empty' > base.conf; P='-P /srv/other'
        lxc-create -q $P -t busybox -n c1 -f base.conf -B dir; make c1; lxc-start c1
        lxc-start $P -n c1 -s lxc.uts.name=other -p pid -o log -l DEBUG
        test $(cat pid) = $(lxc-info $P -n c1 -pH) && grep -c 'lxc.uts.name = other' log
        lxc-attach $P -n c1 -- hostname; on c1 hostname
        lxc-ls $P -F NAME,IPV4 | tail -n 1; lxc-ls -1 --filter '^c[0-9]$'; lxc-ls '^x'
        A=1 B=2 lxc-attach c1 --clear-env --keep-var B -v C=3 -- sh -c 'echo $A$B$C'
        lxc-info -n c1 -c lxc.utsname; lxc-info -n c1 -S | grep -c -e 'Memory use' -e 'TX bytes'
        lxc-stop $P -n c1 -W; lxc-wait $P -n c1 -s STOPPED; ls pid; lxc-config lxc.lxcpath"#;
    let expected = "1\nother\nc1\nc1   -    \nc1\n23\nlxc.utsname = c1\n2\n/var/lib/lxc\n";
    check_as(Who::User, script, expected, &[]);
}

#[test]
fn the_keys_of_the_config_take_effect() {
    if !has_busybox() {
        return;
    }
    let script = r#"
        mkdir /srv/shared; echo shared > /srv/shared/file
        echo '/srv/shared data none bind,create=dir 0 0' > /srv/fstab
        make c1 'lxc.environment = A=7' 'lxc.init.cmd = /bin/sleep 1000' 'lxc.init.cwd = /tmp' \
            'lxc.prlimit.nofile = 77' 'lxc.cap.drop = sys_admin' 'lxc.mount.fstab = /srv/fstab' \
            'lxc.net.0.hwaddr = 00:16:3e:00:00:07' 'lxc.net.0.mtu = 1400' 'lxc.net.0.veth.pair = v1'
        lxc-start -n c1; lxc-stop -k -n c1; lxc-start -n c1; lxc-ls -F INTERFACE | tail -n 1
        on c1 'echo $A; cat /proc/1/comm /data/file; readlink /proc/1/cwd
               grep -c "open files  *77 " /proc/1/limits; hostname x || echo refused
               cat /sys/class/net/eth0/address /sys/class/net/eth0/mtu'
        lxc-attach -n c1 -e -- hostname x && echo elevated"#;
    let expected = "v1        \n7\nsleep\nshared\n/tmp\n1\nrefused\n00:16:3e:00:00:07\n1400\n\
                    elevated\n";
    check(script, expected, &[]);
}

#[test]
fn a_config_saved_by_a_windows_editor_is_read() {
    let script = r#"
        lxc-create -q -t busybox -n c1; root='lxc.rootfs.path = /var/lib/lxc/c1/rootfs'
        printf '\357\273\277%s\r\nlxc.uts.name = bom\r\n' "$root" > /var/lib/lxc/c1/config
        lxc-start -n c1; on c1 hostname; lxc-stop -k -n c1
        printf '# \310\335\306\367\305\344\326\303\n%s\n' "$root" > /var/lib/lxc/c1/config
        lxc-copy -n c1 -N c2; head -n 1 /var/lib/lxc/c2/config; lxc-start -n c1"#;
    check_as(Who::User, script, "bom\n# 容器配置\n", &["gb18030"]);
}

#[test]
fn a_mount_entry_can_be_a_union_or_a_volume() {
    let script = "
        mkdir /srv/rw /srv/ro; echo lower > /srv/ro/file
        gluster volume create gv0 server1:/data/b force > /dev/null
        gluster volume start gv0 > /dev/null
        make c1 'lxc.mount.entry = none mnt aufs br=/srv/rw=rw:/srv/ro=ro 0 0' \
            'lxc.mount.entry = server1:/gv0 data glusterfs defaults,create=dir 0 0'
        lxc-start -n c1; on c1 'cat /mnt/file; echo upper > /mnt/file; echo stored > /data/file'
        cat /srv/rw/file /data/b/file
        lxc-stop -n c1; grep -c /var/lib/lxc/c1/ /proc/self/mounts
        echo 'lxc.mount.entry = none srv aufs br=/no/such 0 0' >> /var/lib/lxc/c1/config
        lxc-start -n c1; grep -c /var/lib/lxc/c1/ /proc/self/mounts";
    check(script, "lower\nupper\nstored\n0\n0\n", &["/no/such"]);
}

#[test]
fn the_status_describes_a_running_container() {
    let output = Home::of(Who::User).run(
        "lxc-create -q -t busybox -n base; lxc-copy -n base -N thin -s -B aufs
         lxc-start -n base; lxc-stop -r -n base; lxc-freeze -n base; lxc-unfreeze -n base
         lxc-start -n thin; lxc-attach -n base -- sleep 1000 >/dev/null 2>&1 &
         has() { lab status --json | tr -d ' \n' | grep -qF \"$1\"; }
         for i in $(seq 1000); do has 'sleep1000' && has '\"branch\"' && break; sleep 0.05; done
         lab status --json",
    );
    let status: serde_json::Value =
        serde_json::from_str(&out(&output)).unwrap_or_else(|_| panic!("{}", err(&output)));
    let (base, thin) = (&status["containers"][0], &status["containers"][1]);
    assert_eq!((&base["template"], &base["starts"]), (&"busybox".into(), &2.into()), "{base}");
    assert_eq!(base["rootfs"], "/var/lib/lxc/base/rootfs");
    assert_eq!(base["addresses"][0], "10.0.3.10/24");
    assert!(base["namespaces"]["pid"].as_str().unwrap().starts_with("pid:["), "{base}");
    assert_eq!(base["processes"][0][0], 1);
    assert!(base["processes"].to_string().contains("sleep 1000"), "{base}");
    assert!(base["attached"].to_string().contains("1000"), "{base}");
    assert_eq!(thin["own"]["branch"], "/var/lib/lxc/thin/aufs/delta", "{thin}");
}

#[test]
fn messages_follow_the_users_language() {
    let script = "export LC_ALL=zh_CN.UTF-8; lxc-freeze -n c1; lxc-create -t ubuntu -n c1 >&2";
    check_as(Who::User, script, "", &["可以用 `lxc-ls`", "默认用户"]);
}

#[test]
fn ssh_logs_in_as_the_named_user_of_a_container() {
    let script = r#"
        lxc-create -q -t ubuntu -n u; lxc-start -n u
        ssh ubuntu@u 'echo $(id -un) $USER $PWD; touch own; touch /root/other 2>/dev/null; echo $?'
        ssh nobody-here@u id -un; ssh u id -un
        echo copied > f; scp f ubuntu@u: && ssh ubuntu@u cat f"#;
    let expected = "ubuntu ubuntu /home/ubuntu\n1\nroot\nroot\ncopied\n";
    if nix::unistd::geteuid().is_root() {
        check_as(Who::Root, script, expected, &["has no user nobody-here"]);
    } else {
        super::common::skip::skip("only a world that root opened is sure to have several user IDs");
    }
}

#[test]
fn an_fstab_that_the_config_does_not_name_is_reported() {
    let script = "
        make c1; cd /var/lib/lxc/c1; echo '/srv mnt none bind 0 0' > fstab
        lxc-start -n c1 2>&1 | grep -c 'add `lxc.mount.fstab = /var/lib/lxc/c1/fstab`'
        lxc-stop -k -n c1; echo lxc.mount.fstab = $PWD/fstab >> config; lxc-start -n c1 2>&1";
    check_as(Who::User, script, "1\n", &[]);
}
