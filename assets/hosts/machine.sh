#!/bin/bash
# Starts, enters and stops a lab machine: a set of namespaces whose root file system is an overlay
# of the host's root. Every file that the machine changes is stored in the directory of this script.
#
# The directory also contains:
#   settings   RUN (a unique name), ENGINES, NETWORK (own or host), SSH_PORT (of the machine),
#              and HOST_SSH_PORTS (which a partition must leave open)
#   hosts      the address and name of every server, in the format of /etc/hosts
#   key        the SSH key with which the servers of this run log in to each other
#
# Usage: machine.sh start|stop|enter|run|partition|heal SERVER [ARGUMENT...]
set -eu
export PATH=/usr/local/bin:/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin
dir=${0%/*}
. "$dir/settings"
action=$1 server=$2
shift 2
state=$dir/$server
title=terrarium-machine-$RUN-$server
table=terrarium_$RUN
cgroup=/sys/fs/cgroup/$title
[ ! -d /sys/fs/cgroup/unified ] || cgroup=/sys/fs/cgroup/unified/$title

# These directories start empty. They are not on the overlay, because bricks need trusted.*
# attributes and stable inode numbers.
PRIVATE='/data /mnt /srv /root /tmp /var/tmp /var/log /var/lib/glusterd /var/lib/lxc /var/lib/etcd
    /var/cache/lxc /var/lib/terrarium-real'
# The ports that a partition blocks: glusterd, the bricks, and traffic between etcd members.
CLUSTER_PORTS='24007, 24100-24199, 23800'

# Sets `pid` to the machine's first process. Fails if the machine is not running. The title is
# compared because the number may belong to another process after a reboot.
is_running() {
    local name
    { read -r pid <"$state/pid" && read -r -d '' name <"/proc/$pid/cmdline"; } 2>/dev/null &&
        [ "$name" = "$title" ]
}

start() {
    is_running && return
    local network=
    [ "$NETWORK" = host ] || network=--net
    mkdir -p "$state" "$cgroup/init.scope"
    # The pipe closes when the machine is ready or has failed.
    local result
    result=$(setsid --fork unshare --mount --pid --uts --ipc $network --fork \
        bash -c 'echo 0 >"$0/cgroup.procs" && exec unshare --cgroup bash "$1" boot "$2"' \
        "$cgroup" "$0" "$server" 2>&1 </dev/null | sed '/^ready$/q')
    [ "${result##*$'\n'}" = ready ] || { echo "$result" >&2; exit 1; }
    until is_running; do
        kill -0 "$pid"
        sleep 0.01
    done
    [ "$NETWORK" = host ] || connect
    for engine in $ENGINES; do
        case $engine in
        gluster) (enter systemctl start glusterd) ;;
        etcd) (enter systemctl start etcd) ;;
        esac
    done
}

# Connects the machine to the bridge that local.sh created, and gives it a bridge for containers.
connect() {
    ip link add name "$server" master lab up type veth peer name eth0 netns "$pid"
    nsenter --target "$pid" --net bash -e <<END
ip -batch - <<IP
address add $(awk -v name="$server" '$2 == name { print $1 }' "$dir/hosts")/24 dev eth0
link set eth0 up
link add name lxcbr0 up type bridge
address add 10.0.3.1/24 dev lxcbr0
IP
echo 1 >/proc/sys/net/ipv4/ip_forward
nft 'add table ip lxc; add chain ip lxc out { type nat hook postrouting priority 100; };
    add rule ip lxc out ip saddr 10.0.3.0/24 ip daddr != 10.0.3.0/24 masquerade'
END
}

# Runs as the machine's first process.
boot() {
    echo 0 >"$cgroup/init.scope/cgroup.procs"
    # /proc still belongs to the host, so it shows the process id that the host uses.
    read -r pid _ </proc/self/stat
    echo "$pid" >"$state/pid"
    umask 022
    switch_root
    # From here on, no path leads to a file of the host.
    configure
    start_sshd
    echo ready
    exec -a "$title" bash -c 'while :; do sleep infinity & wait; done' >/dev/null 2>&1
}

switch_root() {
    local root=$state/root real_dir place layer
    real_dir=$(realpath "$dir")
    mkdir -p "$root"
    for place in / /usr /usr/local /var /opt; do
        mountpoint -q "$place" || continue
        layer=$state/layers/root${place//\//-}
        mkdir -p "$layer/upper" "$layer/work"
        mount -t overlay -o "lowerdir=$place,upperdir=$layer/upper,workdir=$layer/work" \
            overlay "$root$place"
    done
    mount -t proc proc "$root/proc"
    mount -t sysfs sysfs "$root/sys"
    mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
    mount -t tmpfs -o mode=755 run "$root/run"
    # The machine gets no device files for the host's disks.
    mount -t tmpfs -o mode=755 dev "$root/dev"
    cp -a /dev/{null,zero,full,random,urandom,tty} "$root/dev"
    mknod -m 666 "$root/dev/ptmx" c 5 2
    mknod -m 666 "$root/dev/fuse" c 10 229
    mkdir -m 1777 "$root"/dev/{pts,shm} "$root/run/lock"
    mount --bind /dev/pts "$root/dev/pts"
    ln -s /proc/self/fd "$root/dev/fd"
    ln -s fd/0 "$root/dev/stdin"
    ln -s fd/1 "$root/dev/stdout"
    ln -s fd/2 "$root/dev/stderr"
    mkdir -p "$root"/run/{host,machine,sshd,gluster}
    cp "$dir"/{hosts,key,key.pub,systemctl,etcdctl,lxc-debian} "$root/run/machine"
    cd "$root"
    pivot_root . run/host
    cd /
    for place in $PRIVATE; do
        [ ! -L "$place" ] || rm "$place"
        mkdir -p "$place" "/run/host$real_dir/$server/disk$place"
        mount --bind "/run/host$real_dir/$server/disk$place" "$place"
    done
    umount --lazy /run/host
    rmdir /run/host
}

configure() {
    echo "$server" >/proc/sys/kernel/hostname
    [ "$NETWORK" = host ] || ip link set lo up
    chmod 1777 /tmp /var/tmp
    mkdir -p /data/brick{1,2,3} /var/log/glusterfs /usr/local/{bin,sbin,lib}
    rm -f /etc/{hosts,hostname,resolv.conf,nsswitch.conf}
    { echo 127.0.0.1 localhost; cat /run/machine/hosts; } >/etc/hosts
    echo "$server" >/etc/hostname
    printf '%s: files\n' passwd group shadow hosts services protocols >/etc/nsswitch.conf
    install /run/machine/systemctl /usr/local/sbin/systemctl
    if [[ $ENGINES == *etcd* && ! -e /usr/local/lib/etcdctl ]]; then
        local program
        program=$(command -v etcdctl)
        if [ "$program" = /usr/local/bin/etcdctl ]; then
            mv "$program" /usr/local/lib/etcdctl
        else
            ln -s "$program" /usr/local/lib/etcdctl
        fi
        install /run/machine/etcdctl /usr/local/bin/etcdctl
    fi
    if [ -f /etc/glusterfs/glusterd.vol ]; then
        sed -i -e '/option \(base\|max\)-port\|bind-address\|listen-port\|working-directory/d' \
            -e '/^end-volume/i option working-directory /var/lib/glusterd' \
            -e '/^end-volume/i option base-port 24100\noption max-port 24199' \
            /etc/glusterfs/glusterd.vol
        # No lab uses geo-replication, and setting it up makes glusterd start slowly.
        rm -f /usr/lib*/{*/,}glusterfs/gsyncd
    fi
    if [ -d /usr/share/lxc/templates ]; then
        install /run/machine/lxc-debian /usr/share/lxc/templates/lxc-debian
        mkdir -p /etc/lxc
        rm -f /etc/lxc/{lxc,default}.conf
        # A generated AppArmor profile would be loaded into the host's kernel.
        printf '%s\n' 'lxc.net.0.type = veth' 'lxc.net.0.link = lxcbr0' 'lxc.net.0.flags = up' \
            'lxc.apparmor.profile = unchanged' >/etc/lxc/default.conf
    fi
}

start_sshd() {
    mkdir -p /root/.ssh
    chmod 700 /root /root/.ssh
    install -m 600 /run/machine/key /root/.ssh/id_ed25519
    cp /run/machine/key.pub /root/.ssh/authorized_keys
    echo "lab $(cat /run/machine/key.pub)" >/root/.ssh/known_hosts
    printf '%s\n' 'Host server?' "Port $SSH_PORT" 'HostKeyAlias lab' 'ConnectTimeout 5' \
        'KexAlgorithms curve25519-sha256' >/root/.ssh/config
    # Without PAM, sshd refuses an account whose password is locked with "!".
    sed -i 's/^root:[^:]*:/root:*:/' /etc/shadow
    cat >/run/machine/sshd_config <<END
Port $SSH_PORT
AddressFamily inet
HostKey /root/.ssh/id_ed25519
AuthenticationMethods publickey
PermitRootLogin prohibit-password
DisableForwarding yes
PrintLastLog no
MaxStartups 100
SetEnv PATH=$PATH
END
    "$(command -v sshd)" -f /run/machine/sshd_config -E /var/log/sshd.log
}

# Replaces this process with a command in the machine. The status is 255 if it is not running.
enter() {
    is_running || { echo "$server is not running" >&2; exit 255; }
    echo 0 >"$cgroup/init.scope/cgroup.procs"
    umask 022
    exec nsenter --target "$pid" --mount --pid --uts --ipc --net --cgroup env -i --chdir=/root \
        PATH="$PATH" HOME=/root USER=root LANG=C.UTF-8 TERM="${TERM:-dumb}" "$@"
}

# Runs a script that is encoded in Base64. The encoding protects it from the login shell of an SSH
# user, and keeps `pkill -f PATTERN` in the script from matching the script's own command line.
script() {
    enter bash -c 'eval "$(base64 -d <<<"$1")"' bash "$1"
}

# run SECONDS SCRIPT: prints "terrarium-result STATUS LENGTH", LENGTH bytes of standard output, and
# then standard error. The output goes through files, because a background job would keep a pipe
# open. No result is printed if the machine is not running.
run() {
    local output=$state/output.$$ status=0 started=${EPOCHREALTIME/[.,]/} length
    trap "rm -f '$output'.[12]" EXIT
    {
        timeout --signal KILL "$1" bash "$0" script "$server" "$2" >"$output.1" 2>"$output.2" ||
            status=$?
    } 2>/dev/null
    is_running || { echo "$server is not running" >&2; exit 255; }
    if ((status == 137 && ${EPOCHREALTIME/[.,]/} - started >= $1 * 1000000)); then
        status=timeout
    fi
    length=$(stat -c %s "$output.1")
    ((length <= 16 << 20)) || length=$((16 << 20))
    echo "terrarium-result $status $length"
    head -c "$length" "$output.1"
    head -c 1M "$output.2"
}

# Runs nft in the machine's network namespace.
firewall() {
    if [ "$NETWORK" = host ]; then
        nft -f -
    else
        is_running && nsenter --target "$pid" --net nft -f -
    fi
}

# partition SECONDS ADDRESS...: drops cluster traffic to and from the addresses. The kernel removes
# the addresses from the set after SECONDS, even if every process of the lab has died.
partition() {
    local seconds=$1 elements= address
    shift
    for address; do elements+="${elements:+, }$address timeout ${seconds}s"; done
    local rules="
        tcp sport { $HOST_SSH_PORTS } accept
        tcp dport { $HOST_SSH_PORTS } accept
        ip PEER @blocked tcp dport { $CLUSTER_PORTS } drop
        ip PEER @blocked tcp sport { $CLUSTER_PORTS } drop"
    firewall <<END
table inet $table
delete table inet $table
table inet $table {
    set blocked { type ipv4_addr; flags timeout; ${elements:+elements = { $elements \};} }
    chain incoming {
        type filter hook input priority -10; ${rules//PEER/saddr}
    }
    chain outgoing {
        type filter hook output priority -10; ${rules//PEER/daddr}
    }
}
END
}

heal() {
    printf '%s\n' "table inet $table" "delete table inet $table" | firewall
}

# Kills the machine's processes, which also removes its mounts. Keeps its files.
stop() {
    [ "$NETWORK" = own ] || heal
    if is_running; then kill -KILL "$pid"; fi
    [ -d "$cgroup" ] || return 0
    [ ! -e "$cgroup/cgroup.kill" ] || echo 1 >"$cgroup/cgroup.kill"
    for _ in {1..400}; do
        find "$cgroup" -depth -type d -delete 2>/dev/null && return
        sleep 0.05
    done
    echo "some processes of $server did not exit; see $cgroup" >&2
    exit 1
}

case $action in
start | boot | enter | script | run | partition | heal | stop) "$action" "$@" ;;
*) echo "unknown action: $action" >&2; exit 2 ;;
esac
