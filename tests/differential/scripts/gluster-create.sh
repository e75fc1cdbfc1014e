# Creating each type of volume, and the usual mistakes.
pool 3
gluster volume info
gluster volume list
gluster volume status
gluster volume info nosuch
gluster volume status nosuch
gluster volume start nosuch
g volume stop nosuch
g volume delete nosuch
gluster volume create
gluster volume create v
gluster volume create v /data/v
gluster volume create v server1:data/v
gluster volume create v localhost:/data/v
gluster volume create v server4:/data/v
gluster volume create v nosuch:/data/v
gluster volume create v.1 server1:/data/v
gluster volume create all server1:/data/v
gluster volume create replica 3 server{1,2,3}:/data/v
gluster volume create v server1:/data/v server1:/data/v
gluster volume create v replica 3 server{1,2}:/data/v
gluster volume create v replica 1 server1:/data/v
gluster volume create v replica server{1,2,3}:/data/v
gluster volume create v replica 3 arbiter 2 server{1,2,3}:/data/v
gluster volume create v replica 3 server1:/data/v{1,2,3}
gluster volume create v replica 2 server{1,2}:/data/v <<<n
gluster volume create v server1:/data
gluster volume create v server1:/brick
gluster volume create v server2:/brick
gluster volume create v server1:/data/no/such/parent
gluster volume create v server2:/data/not/here/either
touch /data/file; gluster volume create v server1:/data/file
gluster volume list
gluster volume create one server1:/data/one
gluster volume create one server1:/data/other
gluster volume create v server1:/data/one
gluster volume create v server1:/data/one/inner
gluster volume create dist transport tcp server{1,2,3}:/data/dist
gluster volume create two replica 2 server{1,2}:/data/two <<<y
gluster volume create three replica 3 server{1,2,3}:/data/three/
gluster volume create arb replica 3 arbiter 1 server{1,2,3}:/data/arb
gluster volume create arb2 replica 2 arbiter 1 server{1,2,3}:/data/arb2
gluster volume create six replica 3 server{1,2,3}:/data/six1 server{1,2,3}:/data/six2
gluster volume create forced replica 2 server1:/forced{1,2} force
gluster volume create byip 10.77.1.2:/data/byip
gluster volume create ec disperse 3 redundancy 1 server{1,2,3}:/data/ec && g volume delete ec
gluster volume list
gluster volume info
gluster volume info three --xml
ssh server3 gluster volume info six
xattrs . . server1:/data/one
gluster volume status one
g volume stop one
mkdir /mnt/one; mount -t glusterfs server1:/one /mnt/one
gluster volume start one; online one
gluster volume start one
gluster volume start one force
gluster volume status one
gluster volume status
gluster volume heal one
gluster volume heal one info
gluster volume heal three
gluster volume heal three info
gluster volume rebalance one start
mount -t glusterfs server1:/nosuch /mnt/one
mount -t glusterfs server1:/one /mnt/nosuch
mount -t glusterfs server1:/one /mnt/one
grep /mnt/one /proc/mounts | cut -d ' ' -f 1-3
mount -t glusterfs server1:/one /mnt/one
umount /mnt/one
g volume delete one
gluster volume stop one <<<n
gluster volume stop one <<<y
gluster volume info one
gluster volume delete one <<<y
gluster volume create one server1:/data/one
setfattr -x trusted.glusterfs.volume-id /data/one; setfattr -x trusted.gfid /data/one
rm -rf /data/one/.glusterfs; gluster volume create one server1:/data/one
rm -rf /data/one; gluster volume start one
