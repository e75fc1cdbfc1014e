#!/bin/bash
# The four parts of the homework, run inside a world.
set -e
trap 'echo "failed: $BASH_COMMAND"' ERR
eventually() { for _ in $(seq 120); do "$@" >/dev/null 2>&1 && return; sleep 0.5; done; "$@"; }
prints() { test "$("${@:2}")" = "$1"; }

echo 'Raft: a committed write survives the loss of a node'
lab nodes 3
eventually prints OK redis-cli -h n1 SET x 5
lab kill n1
eventually prints 5 redis-cli -h n2 GET x
lab kill n2 n3

echo 'AUFS: copy-up and whiteout'
mkdir -p /srv/{Branch-0,Branch-1,MountPoint}
cd /srv
echo old | tee Branch-1/a >Branch-1/b
mount -t aufs -o dirs=./Branch-0:./Branch-1 none ./MountPoint
echo new >>MountPoint/a
rm MountPoint/b
prints old cat Branch-1/a
test -e Branch-0/a -a -e Branch-0/.wh.b

echo 'GlusterFS: a container writes to a replicated volume while a brick is down'
gluster peer probe server2
gluster peer probe server3
gluster volume create gv0 replica 3 server{1,2,3}:/data/brick1/gv0 force
gluster volume start gv0
mkdir -p /mnt/gv0
mount -t glusterfs server1:/gv0 /mnt/gv0
lxc-create -t debian -n aufstest1 >/dev/null
lxc-copy -n aufstest1 -N web
echo 'lxc.mount.entry = /mnt/gv0 mnt/gv0 none bind,create=dir 0 0' >>/var/lib/lxc/web/config
lxc-start -n web
lab kill server3:/data/brick1/gv0
lxc-attach -n web -- sh -c 'echo hello >/mnt/gv0/from-container'
gluster volume start gv0 force
eventually gluster volume heal gv0
eventually prints hello lab on server3 cat /data/brick1/gv0/from-container
lxc-stop -n web

echo 'LXC: a container runs on a union over a read-only image'
cd /var/lib/lxc
mkdir -p aufstest2/{rootfs,writable}
sed s/aufstest1/aufstest2/ aufstest1/config >aufstest2/config
mount -t aufs -o "dirs=$PWD/aufstest2/writable=rw:$PWD/aufstest1/rootfs=ro" none aufstest2/rootfs
lxc-start -n aufstest2
lxc-attach -n aufstest2 -- touch /own
test -e aufstest2/writable/own -a ! -e aufstest1/rootfs/own
lxc-stop -n aufstest2
