# A brick fails and is healed. Then two bricks fail, and the client loses its quorum.
pool 3
volume v replica 3 server{1,2,3}:/data/v
mkdir /mnt/v/dir; for f in changed mode removed; do echo old >/mnt/v/$f; done
gluster volume heal v info
kill_brick v server3:/data/v; connected v 2
gluster volume status v
echo new >>/mnt/v/changed; chmod 600 /mnt/v/mode; rm /mnt/v/removed; echo new >/mnt/v/dir/added
soon count 2 'entries: 5' gluster volume heal v info
gluster volume heal v info
gluster volume heal v info summary
gluster volume heal v info split-brain
gluster volume heal v statistics heal-count
gluster volume heal v
files server{1,2,3}:/data/v
xattrs afr changed server{1,2,3}:/data/v
xattrs afr mode server1:/data/v
xattrs afr dir/added server1:/data/v
xattrs afr dir server1:/data/v
gluster volume start v force; connected v 3
healed v
files server{1,2,3}:/data/v
xattrs afr changed server{1,2,3}:/data/v
gluster volume heal v
gluster volume heal v full
kill_brick v server2:/data/v; kill_brick v server3:/data/v; soon not touch /mnt/v/dir
touch /mnt/v/refused
soon not cat /mnt/v/changed; cat /mnt/v/changed
ls /mnt/v
gluster volume start v force; soon connected v 3
echo again >/mnt/v/again; cat /mnt/v/changed
