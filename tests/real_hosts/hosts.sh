#!/bin/bash
# Starts test hosts in network namespaces, each with its own sshd, for trying `--hosts`. Needs root.
#
# Usage: hosts.sh DIRECTORY [COUNT] COMMAND...
#
# Writes DIRECTORY/hosts, runs COMMAND, and removes the hosts. COMMAND can log in to a host with
# `ssh -F DIRECTORY/ssh_config host1`, or without SSH with `assets/hosts/local.sh on server1 SCRIPT`.
set -eu
local=$(dirname "$0")/../../assets/hosts/local.sh

if [ "$1" != --started ]; then
    mkdir -p "$1"
    directory=$(realpath "$1") count=3
    shift
    if [[ $1 == [1-9] ]]; then
        count=$1
        shift
    fi
    ENGINES= exec bash "$local" with $count bash "$0" --started "$directory" $count "$@"
fi

directory=$2 count=$3
shift 3
install -m 600 "/proc/$MACHINES/root/run/terrarium-real/key" "$directory/key"
echo "lab $(cat "/proc/$MACHINES/root/run/terrarium-real/key.pub")" >"$directory/known_hosts"
echo "ssh-config = ssh_config" >"$directory/hosts"
for number in $(seq "$count"); do
    echo "server$number = host$number" >>"$directory/hosts"
    printf 'Host host%s\n    HostName 10.77.0.%s\n' "$number" "$number"
done >"$directory/ssh_config"
# The hosts are on a private network, so ssh connects from within that network's namespace.
cat >>"$directory/ssh_config" <<END
Host *
    User root
    IdentityFile $directory/key
    IdentitiesOnly yes
    HostKeyAlias lab
    UserKnownHostsFile $directory/known_hosts
    KexAlgorithms curve25519-sha256
    ProxyCommand nsenter --target $MACHINES --net busybox nc %h %p
END
exec "$@"
