# Client quorum with two replicas and with an arbiter, and server quorum.
pool 3
volume v replica 2 server{1,2}:/data/v
gluster volume get v cluster.quorum-type
kill_brick v server1:/data/v; connected v 1
echo alone >/mnt/v/f
g volume start v force; connected v 2; healed v
g volume set v cluster.quorum-type auto
kill_brick v server2:/data/v; connected v 1
echo first >/mnt/v/first
g volume start v force; connected v 2; healed v
kill_brick v server1:/data/v; soon not touch /mnt/v/f
touch /mnt/v/second
g volume start v force; soon connected v 2; healed v
g volume set v cluster.quorum-type fixed; g volume set v cluster.quorum-count 2
kill_brick v server2:/data/v; soon not touch /mnt/v/f
touch /mnt/v/fixed
umount /mnt/v; g volume stop v; g volume delete v
volume a replica 3 arbiter 1 server{1,2,3}:/data/a
echo 1 >/mnt/a/f; kill_brick a server2:/data/a; connected a 2
echo 2 >>/mnt/a/f; soon count 2 '^/f' g volume heal a info
g volume heal a disable; g volume start a force; connected a 3
kill_brick a server1:/data/a; connected a 2
soon not cat /mnt/a/f; cat /mnt/a/f
echo other >/mnt/a/other
g volume start a force; g volume heal a enable; connected a 3; healed a
cat /mnt/a/f
g volume set a cluster.server-quorum-type server
stop_glusterd server2; stop_glusterd server3
soon count 1 '^Brick.* N +N/A' g volume status a; g volume status a
g volume set a network.ping-timeout 5
g volume start a force
start_glusterd server2; soon count 2 '^Brick.* Y ' g volume status a
