# Sets up the playground inside its world: five Raft nodes, a union and a replica 3 volume.
# It runs on every visit until it has succeeded once, so each step tolerates an earlier attempt.
set -e
ready=/srv/.playground-ready
[ ! -e $ready ] || exit 0

is_mounted() { grep -q " $1 " /proc/mounts; }
create() { [ -e "$1" ] || echo "$2" > "$1"; }

union() {
    mkdir -p /srv/upper /srv/middle /srv/lower /mnt/union
    create /srv/upper/todo 'from upper'
    create /srv/middle/config 'from middle'
    create /srv/lower/config 'from lower'
    create /srv/lower/notes 'from lower'
    create /srv/lower/readme 'from lower'
    is_mounted /mnt/union ||
        mount -t aufs -o dirs=/srv/upper=rw:/srv/middle=ro:/srv/lower=ro none /mnt/union
}

volume() {
    bricks= starting=
    for server in server1 server2 server3; do
        lab on $server systemctl start glusterd &
        starting="$starting $!"
        bricks="$bricks $server:/data/brick1/gv0"
    done
    for job in $starting; do wait $job; done
    gluster peer probe server2
    gluster peer probe server3
    gluster volume list | grep -qx gv0 || gluster volume create gv0 replica 3 $bricks
    gluster volume start gv0 force
    mkdir -p /mnt/gv0
    is_mounted /mnt/gv0 || mount -t glusterfs server1:/gv0 /mnt/gv0
    create /mnt/gv0/hello 'hello'
}

lab nodes 5 & raft=$!
union & union=$!
volume
wait $raft
wait $union
touch $ready
