# Checks of the volume commands of release c42274f1. See ../checks.sh.
b() { local v=$1 n; shift; for n in "$@"; do printf 'server%s:/data/brick1/%s ' "$n" "$v"; done; }
vol() { local v=$1; shift; g volume create $v "$@" force; g volume start $v; mkdir -p /mnt/$v; mount -t glusterfs server1:/$v /mnt/$v; }
export -f b vol
ck quickstart.apt-sudo-systemctl 'sudo apt update; sudo apt-get install -y glusterfs-server lxc aufs-tools; modprobe aufs; has aufs lsmod; systemctl enable --now glusterd; systemctl is-active glusterd; service glusterd status; is root su -c whoami'
ck gluster.version 'has "glusterfs 10.3" gluster --version; gluster --print-logdir; gluster help'
ck gluster.peers 'for s in 2 3 4; do g peer probe server$s; done; has "Number of Peers: 3" g peer status; g peer detach server4; has "server3.*Connected" g pool list'
ck gluster.create-start-mount 'vol gv replica 3 $(b gv 1 2 3); has "1 x 3 = 3" g volume info gv; has gv g vol list; has "server2:.* Y " g volume status gv'
ck volume.three-copies 'mkdir /mnt/gv/d; echo one >/mnt/gv/d/f; for s in 1 2 3; do is one lab on server$s cat /data/brick1/gv/d/f; done'
ck volume.posix 'cd /mnt/gv; echo a >p; ln p q; ln -s p s; mv q r; chmod 600 r; is 600 stat -c %a p; truncate -s 1 p; is a cat s; rm p r s; df .'
ck volume.xattrs 'setfattr -n user.k -v 1 /mnt/gv/d/f; is 1 getfattr --absolute-names --only-values -n user.k /mnt/gv/d/f; has trusted.gfid getfattr -d -m . -e hex /data/brick1/gv/d/f'
ck volume.two-mounts 'mkdir /mnt/two; mount -t glusterfs -o backup-volfile-servers=server3 server2:/gv /mnt/two; echo two >>/mnt/two/d/f; has two cat /mnt/gv/d/f; umount /mnt/two; mount -t glusterfs -o ro server1:/gv /mnt/two; no touch /mnt/two/n; umount /mnt/two'
ck volume.lock-within-a-mount 'exec 7<>/mnt/gv/d/f; flock -x 7; no flock -n -x /mnt/gv/d/f true'
ck gluster.set 'g volume set gv network.ping-timeout 2; g volume set gv cluster.heal-timeout 60; g volume set gv cluster.quorum-type auto; g volume set gv cluster.self-heal-daemon on; has "ping-timeout: 2" g volume info gv; no g volume set gv network.ping-timeout x; g volume set help'
ck gluster.brick-dies 'lab kill server3:/data/brick1/gv; echo late >/mnt/gv/late; has /late g volume heal gv info; g volume heal gv info summary; g volume heal gv statistics heal-count; g volume heal gv info split-brain'
ck gluster.quorum 'lab kill server2:/data/brick1/gv; soon no touch /mnt/gv/refused'
ck gluster.heal 'g volume start gv force; soon g volume heal gv; soon is late lab on server3 cat /data/brick1/gv/late; g volume heal gv full; g volume heal gv disable; g volume heal gv enable'
ck gluster.split-brain 'g volume create sb replica 2 $(b sb 1 2) force; g volume set sb cluster.self-heal-daemon off; g volume start sb; mkdir /mnt/sb; mount -t glusterfs server1:/sb /mnt/sb; echo 0 >/mnt/sb/f
  lab kill $(b sb 2); echo a >>/mnt/sb/f; umount /mnt/sb; lab kill $(b sb 1); g volume start sb force; lab kill $(b sb 1); mount -t glusterfs server1:/sb /mnt/sb; echo bbbb >>/mnt/sb/f; g volume start sb force
  soon has "^/f" g volume heal sb info split-brain; soon no cat /mnt/sb/f; g volume heal sb split-brain bigger-file /f; soon has bbbb cat /mnt/sb/f'
ck gluster.distribute-hash 'vol dv $(b dv 1 2); touch /mnt/dv/{a..t}; has . ls /data/brick1/dv; has . lab on server2 ls /data/brick1/dv; has "<- here" lab hash a /mnt/dv; lab hash a'
ck gluster.add-brick-rebalance 'g volume add-brick dv $(b dv 3) force; g volume rebalance dv start; soon has completed g volume rebalance dv status; soon has . lab on server3 ls /data/brick1/dv; ls /mnt/dv/{a..t}; soon g volume rebalance dv fix-layout start'
ck gluster.stop-delete 'umount /mnt/sb; g volume stop sb; g volume delete sb; no g volume info sb'
