# One Raft node, and a volume with a brick in /srv, which all servers shared in that release.
version_1() {
    lab nodes 1
    eventually is raft-data lab client n1 GET key
    is volume-data ssh server2 cat /srv/two/v/file
    is volume-data ssh server2 cat /data/brick1/v/file
    for server in server1 server2; do ssh $server systemctl start glusterd; done
    eventually is 3 sh -c 'gluster volume status v | grep -c "^Brick .* Y "'
    mountpoint -q /mnt/v || mount -t glusterfs server1:/v /mnt/v
    is volume-data cat /mnt/v/file
}

# A volume that server2 has mounted in /mnt, which all servers shared in that release.
version_2() {
    eventually is volume-data ssh server2 cat /mnt/v/file
    is volume-data ssh server2 cat /srv/v/file
    prints alpha ssh server2 cat /etc/hosts
    is note cat /root/note
}
