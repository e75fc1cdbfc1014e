//! Where root file systems come from: templates, copies, snapshots and OCI images.

use super::common::Who;
use super::{check, check_as, has_busybox};

#[test]
fn the_download_template_asks_and_says_what_it_made() {
    let script = r#"
        system() { sed -n 's/^ID=//p' /var/lib/lxc/$1/rootfs/etc/os-release; }
        printf 'ubuntu\nnoble\n\nrest\n' | { lxc-create -t download -n asked > /dev/null; cat; }
        lxc-create -t download -n silent < /dev/null > /dev/null
        lxc-create -q -t download -n alpine -- --dist=alpine
        lxc-create -t download -n old -- -d ubuntu -r xenial -a s390x > /dev/null; echo $?
        lxc-create -t download -n no -- -d plan9; echo $?
        for c in asked silent alpine old; do system $c; done; lxc-ls
        grep -c '^ubuntu:' /var/lib/lxc/asked/rootfs/etc/passwd"#;
    let expected = "rest\n0\n1\nubuntu\ndebian\nalpine\nubuntu\nalpine\nasked\nold\nsilent\n1\n";
    check_as(Who::User, script, expected, &["xenial s390x", "making ubuntu noble", "`plan9`"]);
}

#[test]
fn clones_share_the_base_and_keep_their_changes_apart() {
    let script = "
        make base; cd /var/lib/lxc; echo base > base/rootfs/root/file
        lxc-copy -n base -N whole; lxc-copy -n base -N over -s; lxc-copy -n base -N union -s -B aufs
        for c in whole over union; do
            lxc-start -n $c
            on $c 'cat /etc/hostname /root/file; echo new > /root/file; rm -r /var; mkdir /var'
            lxc-stop -k -n $c
        done
        cat base/rootfs/root/file over/overlay/delta/root/file union/aufs/delta/root/file
        cmp union/delta0/root/file union/aufs/delta/root/file 2>&1
        test $(du -sk over | cut -f 1) -lt 500 && echo thin
        for c in over union; do
            lxc-copy -n $c -N $c-copy; lxc-start $c-copy; on $c-copy 'cat /root/file; ls /var'
        done
        lxc-destroy -n base; echo $?; lxc-copy -n base -N moved -R; echo $?";
    let expected = "whole\nbase\nover\nbase\nunion\nbase\nbase\nnew\nnew\nthin\nnew\nnew\n1\n1\n";
    check(script, expected, &["over, over-copy, union, union-copy"]);
}

#[test]
fn a_container_is_renamed_and_an_ephemeral_clone_disappears() {
    let script = "
        make c1; lxc-copy -n c1 -N c2 -R; lxc-copy -q -n c2 -e; lxc-ls; on c2_1 hostname
        lxc-stop -k -n c2_1; ls /var/lib/lxc; lxc-start -n c2; on c2 hostname
        lxc-clone -s -B aufs c2 c3; lxc-start-ephemeral -d -o c3 -n c4 > /dev/null; on c4 hostname";
    check(script, "c2\nc2_1\nc2_1\nc2\nc2\nc4\n", &[]);
}

#[test]
fn snapshots_are_listed_restored_and_removed() {
    let script = "
        make c1; lxc-copy -n c1 -N thin -s -B aufs; echo why > comment
        put() { lxc-execute -n $1 -- sh -c \"echo $2 > /file\"; }
        for c in thin c1; do
            put $c one; lxc-snapshot -n $c -c comment; put $c two
            lxc-snapshot -n $c -r snap0 -N $c-back
            lxc-execute -n $c-back -- cat /file /etc/hostname
            lxc-snapshot -n $c -r snap0; lxc-execute -n $c -- cat /file
            lxc-snapshot -n $c -L -C | cut -d ' ' -f 1
            lxc-destroy -n $c; lxc-snapshot -n $c -d snap0; lxc-snapshot -n $c -L
            lxc-destroy -n $c-back; lxc-destroy -n $c
        done; lxc-ls";
    let expected = |name| format!("one\n{name}-back\none\nsnap0\nwhy\nNo snapshots\n");
    check_as(Who::User, script, &(expected("thin") + &expected("c1")), &["lxc-destroy -s"]);
}

/// The layers are shared branches, a whiteout hides a lower file, and the image's command runs.
#[test]
fn an_image_becomes_a_union_of_its_layers() {
    if !has_busybox() {
        return;
    }
    let script = r#"
        make c1; mkdir -p low high/etc image/a image/b
        cp -a /var/lib/lxc/c1/rootfs/. low; rm -r low/usr/sbin/init low/etc/*
        echo hidden > low/etc/hidden; echo kept > low/etc/kept; : > high/etc/.wh.hidden
        tar -C low -cf image/a/layer.tar . && tar -C high -czf image/b/layer.tar .
        printf %s '{"config": {"Entrypoint": ["/bin/sh", "-c"], "Env": ["COLOUR=dark blue"],
            "Cmd": ["echo ran > /ran\nexec sleep 1000"]}}' > image/c.json
        echo '[{"Config": "c.json", "RepoTags": ["web:1"],
            "Layers": ["a/layer.tar", "b/layer.tar"]}]' > image/manifest.json
        tar -C image -cf image.tar .
        lxc-create -q -t oci -n web1 -- --url oci:$PWD/image:1
        lxc-create -q -t oci -n web2 -- image.tar
        lxc-create -q -t local -n flat -- --fstree image/a/layer.tar
        ls /var/lib/lxc/flat/rootfs/etc
        lxc-start -n web1; lxc-start -n web2; await 'test -e /var/lib/lxc/web1/writable/ran'
        on web2 'echo own > /etc/kept'; on web1 'ls /etc; cat /etc/kept; echo $COLOUR; hostname'
        ls /var/lib/lxc/.layers | grep -c -e $(sha256sum < image/a/layer.tar | cut -c -64)
        ls -A /var/lib/lxc/.layers | wc -l
        lxc-stop -k -n web1; grep -c web1/rootfs /proc/self/mounts
        lxc-create -t oci -n no -- --url docker://alpine; lxc-create -t oci -n no -- high; lxc-ls"#;
    let expected =
        "hidden\nkept\nhostname\nkept\nkept\ndark blue\nweb1\n1\n2\n0\nc1\nflat\nweb1\nweb2\n";
    check(script, expected, &["docker save", "neither index.json"]);
}

/// Uses the directories and configs that `lxc-copy -s` wrote in the first release.
#[test]
fn snapshot_clones_of_the_first_release_start() {
    let script = r#"
        make base; cd /var/lib/lxc
        for backend in overlay aufs; do
            mkdir -p $backend/$backend/delta; echo own > $backend/$backend/delta/file
            layers=/var/lib/lxc/base/rootfs:/var/lib/lxc/$backend/$backend/delta
            printf '%s\n' 'lxc.net.0.type = empty' "lxc.rootfs.path = $backend:$layers" \
                'lxc.include = /usr/share/lxc/config/common.conf' "lxc.uts.name = $backend" \
                'lxc.arch = x86_64' > $backend/config
            lxc-start -n $backend; on $backend 'hostname; cat /file'
        done"#;
    check(script, "overlay\nown\naufs\nown\n", &[]);
}
