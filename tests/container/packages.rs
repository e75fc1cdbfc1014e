//! The package managers on servers and in containers, and GlusterFS installed in containers.

use super::common::Who;
use super::{check, check_as};

#[test]
fn a_server_reports_a_package_as_installed_only_if_its_command_exists() {
    let script = r#"
        for pair in xfsprogs:mkfs.xfs bridge-utils:brctl debootstrap:debootstrap \
            net-tools:ifconfig uidmap:newuidmap lxc:lxc-start inotify-tools:inotifywait \
            glusterfs-server:gluster; do
            apt-get install -y ${pair%:*} > /dev/null; installed=$?
            PATH=$PATH:/usr/sbin:/sbin command -v ${pair#*:} > /dev/null; exists=$?
            test $((installed == 0)) = $((exists == 0)) || echo "untrue: $pair"
        done
        apt install no-such-package; echo $?; apt remove lxc; echo $?; apt show lxc | head -n 2
        grep link /etc/lxc/default.conf"#;
    let expected =
        "100\n100\nPackage: lxc\nStatus: install ok installed\nlxc.net.0.link = lxcbr0\n";
    check_as(Who::User, script, expected, &["E: Unable to locate package no-such-package"]);
}

#[test]
fn each_distribution_installs_with_its_own_package_manager() {
    let script = r#"
        try() {
            lxc-create -q -t $1 -n $1; lxc-start -n $1
            on $1 "! command -v gluster && $2 glusterfs-server attr > /dev/null
                   command -v gluster getfattr > /dev/null && echo installed; $2 nothing; echo \$?"
        }
        try ubuntu 'sudo apt-get install -y'; try alpine 'apk add'
        try fedora 'dnf -y install'; try archlinux 'pacman -Sy --noconfirm'"#;
    let expected = format!("installed\n100\n{}", "installed\n1\n".repeat(3));
    check_as(Who::User, script, &expected, &["target not found: nothing"]);
}

/// The test uses `getconf` because every host has it (it comes with the C library), but no image
/// does.
#[test]
fn a_container_gets_a_program_from_the_host_and_can_remove_it() {
    let script = r#"
        lxc-create -q -t debian -n c1; lxc-start -n c1
        on c1 'apt-get update > /dev/null && apt-get install -y getconf > /dev/null
               getconf LONG_BIT; apt remove getconf > /dev/null; ls /usr/bin/getconf
               apt install lxc; /usr/bin/dpkg -s attr > /dev/null; echo $?'"#;
    check(script, "64\n1\n", &["only on a server"]);
}

#[test]
fn brctl_manages_a_bridge_that_containers_can_use() {
    let script = r#"
        lxc-create -q -t debian -n c1; lxc-start -n c1; on c1 'apt install bridge-utils > /dev/null'
        lxc-attach -n c1 -- sh -c '
            b=$(ls /usr/sbin/brctl); $b addbr br0; $b addif br0 eth0; $b stp br0 on; $b setfd br0 5
            $b show br0 | tail -n 1 | cut -f 1,4,6; cat /sys/class/net/br0/bridge/forward_delay
            $b delbr eth0; $b delif br0 eth0; $b delbr br0; ls /sys/class/net'"#;
    check_as(Who::User, script, "br0\tyes\teth0\n500\neth0\nlo\n", &["bridge eth0 does not exist"]);
}

#[test]
fn containers_can_be_the_gluster_servers() {
    let script = r#"
        for c in one two; do
            lxc-create -q -t ubuntu -n $c; lxc-start -n $c
            on $c 'apt-get install -y glusterfs-server > /dev/null; systemctl enable --now glusterd'
        done
        on one 'gluster peer probe 10.0.3.11
                gluster --mode=script volume create gv0 replica 2 10.0.3.10:/b 10.0.3.11:/b force
                gluster volume start gv0; mount -t glusterfs localhost:/gv0 /mnt
                echo replicated > /mnt/file; umount /mnt' > /dev/null
        on two 'cat /b/file; gluster peer status | head -n 1'
        lxc-stop -r -n two; await 'lxc-attach -n two -- systemctl is-active glusterd'
        on two 'service glusterd stop; systemctl is-active glusterd'"#;
    check(script, "replicated\nNumber of Peers: 1\ninactive\n", &[]);
}
