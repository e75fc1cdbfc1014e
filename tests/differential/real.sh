#!/bin/bash
# real.sh FOLDER DAEMONS COMMAND...
#
# Runs COMMAND on the first of four servers that have the host's real GlusterFS and LXC. The servers
# have the names, addresses and mounts of a world's servers. glusterd runs on the first DAEMONS
# servers. FOLDER must be empty; it holds the bricks and the containers.
#
# The servers exist only in new namespaces, without a route to any other network. Each root is an
# overlay on the host's root, so no file of the host changes. All processes end with this script.
set -eu
export PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin

# Creates the namespaces. LXC gets a cgroup of its own, which is removed at the end.
outside() {
    local root group
    root=$(findmnt -n -f -t cgroup2 -o TARGET)
    group=$root$(sed -n 's/^0:://p' /proc/self/cgroup)/terrarium-differential-$$
    mkdir "$group"
    trap "find '$group' -depth -type d -delete" EXIT
    (
        echo $BASHPID >"$group/cgroup.procs"
        exec unshare --mount --net --uts --ipc --cgroup --pid --fork --kill-child --mount-proc \
            bash "$0" --inside "$@"
    )
}

# Runs as PID 1: connects the servers to a bridge and runs the command.
inside() {
    local folder=$1 daemons=$2 n starting=()
    shift 2
    mkdir "$folder/memory"
    mount -t tmpfs tmpfs "$folder/memory"
    mkdir -p "$folder/memory/shared/bin"
    # Like ssh in a world, this joins the server's namespaces instead of using the network.
    cat >"$folder/memory/shared/bin/ssh" <<'END'
#!/bin/sh
holder=$(cat "/run/servers/$1") && shift
exec nsenter -t "$holder" --mount --net --uts bash -c "cd /root; $*"
END
    chmod +x "$folder/memory/shared/bin/ssh"
    ip link add switch type bridge
    ip link set switch up
    for n in 1 2 3 4; do
        mkfifo "$folder/memory/ready$n"
        unshare --mount --net --uts bash "$0" --server "$folder" $n >"$folder/memory/ready$n" &
        read -r _ <"$folder/memory/ready$n"
        echo $! >"$folder/memory/shared/server$n"
        ip link add port$n type veth peer name eth0 netns $!
        ip link set port$n master switch up
        nsenter -t $! --net sh -ec "ip address add 10.77.1.$n/24 dev eth0; ip link set eth0 up"
    done
    on() { nsenter -t "$(cat "$folder/memory/shared/server$1")" --mount --net --uts "${@:2}"; }
    for n in $(seq "$daemons"); do
        on "$n" glusterd -p /run/glusterd.pid &
        starting+=($!)
    done
    for n in "${starting[@]}"; do wait "$n"; done
    on 1 env --chdir=/root "PATH=/run/servers/bin:$PATH" "$@"
}

# Builds one server's root, reports that it is ready, and then keeps its namespaces alive.
server() {
    local memory=$1/memory/$2 disk=$1/server$2 shared=$1/memory/shared place n
    local root=$memory/root
    mkdir -p "$memory"/{root,upper,work}
    mount -t overlay -o "lowerdir=/,upperdir=$memory/upper,workdir=$memory/work" overlay "$root"
    for place in data mnt srv var/lib/{glusterd,lxc} var/log/glusterfs; do
        mkdir -p "$disk/$place" "$root/$place"
        mount --bind "$disk/$place" "$root/$place"
    done
    [ ! -d /var/lib/glusterd/groups ] || cp -r /var/lib/glusterd/groups "$root/var/lib/glusterd"
    mount --rbind /dev "$root/dev"
    mount -t proc proc "$root/proc"
    mount -t sysfs sysfs "$root/sys"
    mount -t cgroup2 cgroup2 "$root/sys/fs/cgroup"
    mount -t tmpfs tmpfs "$root/run"
    mkdir "$root"/run/{gluster,lock,servers}
    mount --bind "$shared" "$root/run/servers"
    cd "$root"
    pivot_root . tmp
    umount --lazy /tmp

    # Each `gluster` command would start Python to ask for the version of geo-replication.
    rm -f /usr/lib/*/glusterfs/gsyncd /usr/libexec/glusterfs/gsyncd
    hostname "server$2"
    rm -f /etc/hosts /etc/resolv.conf
    echo '127.0.0.1 localhost' >/etc/hosts
    for n in 1 2 3 4; do echo "10.77.1.$n server$n" >>/etc/hosts; done
    ip link set lo up
    ip link add lxcbr0 type bridge
    ip address add "10.0.$(($2 + 2)).1/24" dev lxcbr0
    ip link set lxcbr0 up
    # A generated AppArmor profile would be loaded into the host's kernel.
    mkdir -p /etc/lxc
    printf 'lxc.net.0.%s\n' 'type = veth' 'link = lxcbr0' 'flags = up' >/etc/lxc/default.conf
    echo ready
    exec sleep infinity >/dev/null
}

case $1 in
    --inside | --server) "${1#--}" "${@:2}" ;;
    *) outside "$@" ;;
esac
