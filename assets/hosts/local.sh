#!/bin/bash
# Runs several lab machines (see machine.sh) on this computer. Needs root.
#
#   local.sh with N COMMAND...   starts N machines, runs COMMAND on the host, and removes them
#   local.sh on SERVER SCRIPT    runs SCRIPT on a machine; use it from within COMMAND
#   local.sh serve N             starts N machines, prints "ready PID", and removes them when its
#                                standard input closes
#
# ENGINES lists the services to start: "gluster" (the default), "etcd", both, or none.
#
# The machines are children of a hub process, which has its own network, mount and PID namespaces.
# The hub holds the bridge between the machines, and keeps their files in memory.
set -eu
export PATH=$PATH:/usr/sbin:/sbin
dir=/run/terrarium-real

with() {
    local count=$1 status=0 ready
    shift
    coproc HUB { exec bash "$0" serve "$count"; }
    local hub=$HUB_PID input=${HUB[1]}
    read -r ready MACHINES <&"${HUB[0]}" && [ "$ready" = ready ] || exit 1
    MACHINES=$MACHINES "$@" || status=$?
    exec {input}>&-
    wait "$hub"
    exit "$status"
}

on() {
    exec nsenter --target "$MACHINES" --mount --pid --net \
        bash "$dir/machine.sh" script "$1" "$(printf %s "$2" | base64 -w 0)"
}

# Runs in a new session, so that a signal to the caller's process group cannot prevent the clean-up.
serve() {
    exec setsid --wait bash "$0" supervise "$@"
}

supervise() {
    local run cgroups=/sys/fs/cgroup
    run=$(od -An -N6 -tx1 /dev/urandom | tr -d ' ')
    [ ! -d $cgroups/unified ] || cgroups+=/unified
    unshare --mount --net --pid --fork --kill-child bash "$0" hub "$1" "$run" || true
    # The machines have died with the hub. Only their empty cgroups are left.
    find $cgroups/terrarium-machine-"$run"-* -depth -type d -delete 2>/dev/null || true
}

hub() {
    local count=$1 run=$2 pid number starting=()
    read -r pid _ </proc/self/stat
    # The scripts may be below /run, which is about to be covered.
    cd "$(dirname "$0")"
    mount -t proc proc /proc
    mount -t tmpfs -o mode=700 terrarium /run
    mkdir $dir
    cp machine.sh systemctl etcdctl lxc-debian $dir
    cd $dir
    ssh-keygen -q -t ed25519 -N '' -C terrarium -f key
    printf '%s\n' "RUN=$run" "ENGINES='${ENGINES-gluster}'" NETWORK=own SSH_PORT=22 \
        HOST_SSH_PORTS=22 >settings
    for number in $(seq "$count"); do echo "10.77.0.$number server$number"; done >hosts
    ip link add name lab up type bridge
    ip address add 10.77.0.254/24 dev lab
    for number in $(seq "$count"); do
        bash $dir/machine.sh start "server$number" >&2 </dev/null &
        starting+=($!)
    done
    for number in "${starting[@]}"; do wait "$number"; done
    echo "ready $pid"
    while read -r _; do :; done
}

case ${1-} in
with | on | serve | supervise | hub) "$@" ;;
*) sed -n '2,9s/^# \?//p' "$0" >&2; exit 2 ;;
esac
