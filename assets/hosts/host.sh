#!/bin/bash
# Checks, prepares and cleans a host that is reached with SSH. Runs as root on that host.
#
# Each change is appended to the record before it is made, and `clean` undoes only the changes in
# the record. The first word of a line is its kind:
#   run ID             the directory run-ID, the machine in it, and its firewall table
#   server NAME        the name of that machine
#   owner TEXT         who started the run, and when
#   stopped METHOD     the host's own glusterd was stopped: "systemd", or "process" and its command
set -eu
export PATH=/usr/local/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin
base=/var/lib/terrarium-real
record=$base/record

recorded() { sed -n "s/^$1 //p" $record; }
glusterd_pid() { pgrep --ns $$ --nslist net --oldest -x glusterd 2>/dev/null; }

# inspect PROGRAM...: prints facts about the host, one per line. Changes nothing.
inspect() {
    local name
    echo "connection ${SSH_CONNECTION-}"
    for name; do command -v "$name" >/dev/null || echo "missing $name"; done
    [ ! -e $record ] || echo "owner $(recorded owner)"
    for name in /var/lib/glusterd/vols/*; do [ ! -e "$name" ] || echo "volume ${name##*/}"; done
    for name in /var/lib/glusterd/peers/*; do [ ! -e "$name" ] || echo "peer ${name##*/}"; done
    ! glusterd_pid >/dev/null || echo 'glusterd running'
    ip -o -4 address show 2>/dev/null | while read -r _ name _ address _; do
        echo "address ${address%/*}"
        [ "$name" != lxcbr0 ] || echo "bridge $name"
    done
    ss -Hltn 2>/dev/null | while read -r _ _ _ address _; do echo "port ${address##*:}"; done
}

# prepare RUN SERVER OWNER stop|keep: unpacks the tar archive on standard input and starts the
# machine. The last argument says what to do with the host's own glusterd.
prepare() {
    local run=$1 server=$2 pid
    umask 077
    mkdir -p $base
    # This fails if the record exists, so two runs cannot claim the same host.
    (set -C; printf '%s\n' "run $run" "server $server" "owner $3, $(date '+%F %R')" >$record)
    sync $record
    mkdir "$base/run-$run"
    tar -x -m --no-same-owner -C "$base/run-$run"
    if [ "$4" = stop ] && pid=$(glusterd_pid); then
        if [ -d /run/systemd/system ] && systemctl --quiet is-active glusterd; then
            echo 'stopped systemd' >>$record
            sync $record
            systemctl stop glusterd
        else
            echo "stopped process $(base64 -w 0 "/proc/$pid/cmdline")" >>$record
            sync $record
            kill "$pid"
            for _ in {1..200}; do glusterd_pid >/dev/null && sleep 0.1 || break; done
        fi
    fi
    bash "$base/run-$run/machine.sh" start "$server"
}

# clean [RUN]: undoes the recorded changes. With RUN, does nothing if the record is of another run.
clean() {
    [ -e $record ] || return 0
    local run server method command words
    run=$(recorded run) server=$(recorded server)
    [ "${1-$run}" = "$run" ] || return 0
    if [ -s $record ]; then
        if ! [[ $run =~ ^[0-9a-f]{12}$ && $server =~ ^server[1-9]$ ]]; then
            echo "$record is damaged" >&2
            exit 1
        fi
        # The machine's directory is created before anything is started.
        if [ -d "$base/run-$run/$server" ]; then
            bash "$base/run-$run/machine.sh" stop "$server"
            rm -rf --one-file-system "$base/run-$run/$server"
        fi
        rm -rf --one-file-system "$base/run-$run"
    fi
    read -r method command <<<"$(recorded stopped)"
    if [ "$method" = systemd ]; then
        systemctl start glusterd
    elif [ "$method" = process ] && ! glusterd_pid >/dev/null; then
        mapfile -d '' words < <(base64 -d <<<"$command")
        setsid --fork "${words[@]}" </dev/null >/dev/null 2>&1
    fi
    echo "removed $(recorded owner)"
    rm $record
    rmdir $base 2>/dev/null || true
}

echo terrarium-host
"$@"
