# Two replicas accept different writes. Each way of choosing between them is used once.
pool 2
volume v replica 2 server{1,2}:/data/v
g volume heal v disable
names='bigger newer chosen gfid rest'
for f in $names mode; do echo base >/mnt/v/$f; done; echo fine >/mnt/v/fine
kill_brick v server2:/data/v; connected v 1
for f in $names; do echo the longer one >>/mnt/v/$f; done; chmod 600 /mnt/v/mode
soon count 1 'entries: 6' g volume heal v info; umount /mnt/v
g volume start v force; online v; kill_brick v server1:/data/v
mount -t glusterfs server1:/v /mnt/v; connected v 1
for f in $names; do echo later >>/mnt/v/$f; done; chmod 640 /mnt/v/mode
soon count 1 'entries: 6' g volume heal v info; umount /mnt/v
g volume start v force; online v; mount -t glusterfs server1:/v /mnt/v; connected v 2
# A restarted brick lists a file by its gfid until the file has been looked up.
for f in $names mode; do stat /mnt/v/$f; done &>/dev/null; gluster volume heal v info
gluster volume heal v info split-brain
gluster volume heal v info summary
cat /mnt/v/bigger
cat /mnt/v/fine
xattrs afr bigger server{1,2}:/data/v
xattrs afr mode server{1,2}:/data/v
getfattr --absolute-names -n replica.split-brain-status /mnt/v/bigger
getfattr --absolute-names -n replica.split-brain-status /mnt/v/fine
gluster volume heal v split-brain bigger-file bigger
gluster volume heal v split-brain bigger-file /nosuch
gluster volume heal v split-brain bigger-file /fine
gluster volume heal v split-brain bigger-file /mode
gluster volume heal v split-brain source-brick server1:/data/nosuch /chosen
gluster volume heal v split-brain bigger-file /bigger
gluster volume heal v split-brain source-brick server2:/data/v /chosen
id=$(getfattr --absolute-names --only-values -n glusterfs.gfid.string /mnt/v/gfid)
gluster volume heal v split-brain source-brick server1:/data/v gfid:$id
gluster volume heal v split-brain bigger-file gfid:$id
gluster volume heal v split-brain bigger-file gfid:11111111-2222-3333-4444-555555555555
gluster volume heal v split-brain bigger-file gfid:nonsense
gluster volume heal v split-brain latest-mtime /newer
gluster volume heal v split-brain source-brick server2:/data/v /newer >/dev/null || true
gluster volume heal v split-brain source-brick server1:/data/v
gluster volume heal v info
files server{1,2}:/data/v
soon cat /mnt/v/bigger; cat /mnt/v/bigger
