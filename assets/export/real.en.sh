#!/bin/bash
# The storage half of the homework on a real Debian or Ubuntu machine. Run it as root.
#
#   sudo bash real.sh             both parts
#   sudo bash real.sh volume      a replicated volume, mounted in a container
#   sudo bash real.sh union       a container on a read-only image with a writable branch
#
# Optional variables:
#   SERVERS="a b c"   the host names of this machine and two others. All three must run glusterd and
#                     resolve these names. Without it, all three bricks are on this machine.
#   TEMPLATE=busybox  the template for lxc-create (default: download, which needs the internet)
#   KEEP=1            keep the volume and the containers at the end
#
# Unlike a lab, this script changes the machine. It installs packages, and creates containers in
# /var/lib/lxc and bricks in /srv/homework*.
set -eu

say() { printf '\n=== %s\n' "$*"; }
fail() { printf 'real.sh: %s\n' "$*" >&2; exit 1; }

[ "$(id -u)" = 0 ] || fail "this needs root: sudo bash $0"
command -v apt-get >/dev/null || fail "this is for Debian and Ubuntu (there is no apt-get here)"
PART=${1:-all} TEMPLATE=${TEMPLATE:-download} LXC=/var/lib/lxc BRICKS=/srv/homework
own=""    # the path of the brick that will be killed

# The script deletes these at the end, so it must not start if they are already in use.
for name in "$LXC"/{gv-client,aufstest1,aufstest2} "$BRICKS" /var/lib/glusterd/vols/gv0; do
    [ ! -e "$name" ] || fail "$name already exists; remove it first, or use another machine"
done
! mountpoint -q /mnt/gv0 || fail "/mnt/gv0 is already mounted; unmount it first"
read -ra servers <<<"${SERVERS:-}"
if [ ${#servers[@]} != 0 ] && [[ ${#servers[@]} != 3 || " ${servers[*]} " != *" $(hostname) "* ]]; then
    fail "SERVERS must name three machines, and one of them must be $(hostname)"
fi

# Repeats a command until it succeeds, for at most two minutes.
wait_for() {
    local deadline=$((SECONDS + 120))
    until "$@"; do
        [ $SECONDS -lt $deadline ] || fail "timed out waiting for: $*"
        sleep 1
    done
}

has_joined() { gluster pool list | grep -q "[[:space:]]$1[[:space:]]*Connected"; }
is_online() { [ "$(gluster volume status gv0 detail | grep -c '^Online *: Y')" = 3 ]; }
is_healed() {
    gluster volume heal gv0 >/dev/null 2>&1
    [ "$(gluster volume heal gv0 info | grep -c '^Number of entries: 0')" = 3 ]
}

# Installs a package unless its command already exists.
need() {
    command -v "$1" >/dev/null || { apt-get update && apt-get install -y "$2"; }
}

create() {
    [ -e "$LXC/$1/config" ] && return
    case $TEMPLATE in
        download) lxc-create -n "$1" -t download -- -d debian -r bookworm -a "$(dpkg --print-architecture)" ;;
        *) lxc-create -n "$1" -t "$TEMPLATE" ;;
    esac
}

# lxc-start can return before the container is ready.
start() {
    lxc-start -n "$1"
    lxc-wait -n "$1" -s RUNNING -t 30
}

volume() {
    need gluster glusterfs-server
    need lxc-create lxc
    systemctl start glusterd 2>/dev/null || pgrep -x glusterd >/dev/null || glusterd

    say "a volume of three replicas"
    local bricks=()
    if [ ${#servers[@]} != 0 ]; then
        # A new name for each run, because this script cannot remove the other machines' bricks.
        own=$BRICKS-$(date +%s)
        for server in "${servers[@]}"; do
            bricks+=("$server:$own")
            [ "$server" != "$(hostname)" ] || continue
            gluster peer probe "$server"
            wait_for has_joined "$server"
        done
    else
        mkdir -p "$BRICKS"
        own=$BRICKS/brick3
        for n in 1 2 3; do bricks+=("$(hostname):$BRICKS/brick$n"); done
    fi
    # force allows bricks on the root partition or on one machine.
    gluster volume create gv0 replica 3 "${bricks[@]}" force
    gluster volume start gv0
    wait_for is_online
    mkdir -p /mnt/gv0
    mount -t glusterfs "$(hostname):/gv0" /mnt/gv0

    say "the volume (its mount point, never a brick) in a container"
    create gv-client
    grep -q /mnt/gv0 "$LXC/gv-client/config" ||
        echo 'lxc.mount.entry = /mnt/gv0 mnt/gv0 none bind,create=dir 0 0' >> "$LXC/gv-client/config"
    start gv-client
    lxc-attach -n gv-client -- sh -c 'echo before > /mnt/gv0/before && grep /mnt/gv0 /proc/mounts'
    ls "$own"

    say "killing one brick process"
    local pid
    pid=$(gluster volume status gv0 "$(hostname):$own" detail | awk '/^Pid/ { print $NF }')
    kill -9 "$pid"
    lxc-attach -n gv-client -- sh -c 'cat /mnt/gv0/before; echo during > /mnt/gv0/during'
    ls "$own"

    say "restarting the brick and waiting for the heal"
    gluster volume start gv0 force
    wait_for is_healed
    ls "$own"
}

# Debian and Ubuntu no longer ship aufs. With overlayfs, lowerdir is the ro branch and upperdir the rw branch.
union() { # union MOUNTPOINT BASE [WRITABLE]
    if grep -qw aufs /proc/filesystems; then
        mount -t aufs -o "br=${3:+$3=rw:}$2=ro" none "$1"
    elif [ -n "${3:-}" ]; then
        mkdir -p "$3.work"
        mount -t overlay -o "lowerdir=$2,upperdir=$3,workdir=$3.work" none "$1"
    else
        mount --bind "$2" "$1" && mount -o remount,bind,ro "$1"    # an overlay of one layer is not allowed
    fi
}

image() {
    need lxc-create lxc
    say "the base image"
    create aufstest1
    cd "$LXC"
    local before
    before=$(find aufstest1/rootfs -xdev -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum)
    mkdir -p aufstest2/rootfs aufstest2/writable
    sed -e "s#^lxc.rootfs.path *=.*#lxc.rootfs.path = dir:$LXC/aufstest2/rootfs#" \
        -e 's#^lxc.uts.name *=.*#lxc.uts.name = aufstest2#' aufstest1/config > aufstest2/config

    say "with only a read-only branch, a write fails"
    union "$LXC/aufstest2/rootfs" "$LXC/aufstest1/rootfs"
    if touch aufstest2/rootfs/root/test; then fail "that should not have worked"; fi
    umount aufstest2/rootfs

    say "with a writable branch, the write succeeds and the image is unchanged"
    union "$LXC/aufstest2/rootfs" "$LXC/aufstest1/rootfs" "$LXC/aufstest2/writable"
    start aufstest2
    lxc-attach -n aufstest2 -- sh -c 'touch /root/test && ls /root'
    find aufstest2/writable -newer aufstest2/config | head -n 20
    [ -e aufstest2/writable/root/test ] || fail "the new file is not in the writable branch"
    [ ! -e aufstest1/rootfs/root/test ] || fail "the base was written to"
    [ "$before" = "$(find aufstest1/rootfs -xdev -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum)" ] ||
        fail "the base has changed"
    du -sh aufstest1/rootfs aufstest2/writable
}

clean() {
    say "cleaning up (set KEEP=1 to skip this)"
    cd /
    for name in gv-client aufstest2; do lxc-stop -n "$name" -k 2>/dev/null || true; done
    umount "$LXC/aufstest2/rootfs" 2>/dev/null || true
    umount /mnt/gv0 2>/dev/null || true
    if gluster volume info gv0 >/dev/null 2>&1; then
        gluster --mode=script volume stop gv0 force || true
        gluster --mode=script volume delete gv0
    fi
    for name in gv-client aufstest2 aufstest1; do [ ! -e "$LXC/$name" ] || lxc-destroy -n "$name" || true; done
    rm -rf "$BRICKS" ${own:+"$own"}
    [ -z "$own" ] || [ ${#servers[@]} = 0 ] ||
        say "the other machines stay in the pool and keep their $own"
}

case $PART in volume | union | all) ;; *) fail "the argument must be volume or union, or be omitted for both" ;; esac
[ -n "${KEEP:-}" ] || trap clean EXIT
[ "$PART" = union ] || volume
[ "$PART" = volume ] || image
[ -n "${KEEP:-}" ] || { trap - EXIT; clean; }
say "done"
