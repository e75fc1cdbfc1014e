# Changing the replica count, and replacing bricks.
pool 4
volume v replica 2 server{1,2}:/data/v
mkdir /mnt/v/dir; echo one >/mnt/v/dir/f
g volume add-brick v server3:/data/v
g volume add-brick v replica 3 server{3,4}:/data/v
g volume add-brick v replica 3 server2:/data/v
g volume add-brick v replica 3 server2:/data/second
g volume add-brick nosuch server3:/data/v
g volume add-brick v replica 3 server3:/data/v
online v; healed v; gluster volume info v
files server3:/data/v
g volume add-brick v replica 2 server4:/data/v
g volume replace-brick v server3:/data/v server4:/data/v start
g volume replace-brick v server3:/data/nosuch server4:/data/v commit force
g volume replace-brick v server3:/data/v server1:/data/v commit force
g volume replace-brick v server3:/data/v server4:/data/v commit force
online v; healed v; gluster volume info v
files server{3,4}:/data/v
g volume reset-brick v server4:/data/v start
g volume reset-brick v server4:/data/v server4:/data/v commit
g volume reset-brick v server4:/data/v server4:/data/v commit force
online v; healed v
g volume remove-brick v server4:/data/v force
g volume remove-brick v replica 2 server4:/data/v start
g volume remove-brick v replica 2 server4:/data/nosuch force
g volume remove-brick v replica 1 server4:/data/v force
g volume remove-brick v replica 2 server4:/data/v
gluster volume remove-brick v replica 2 server4:/data/v force <<<y
gluster volume info v
g volume add-brick v replica 3 arbiter 1 server3:/data/arbiter
online v; healed v; gluster volume info v
files server3:/data/arbiter
g volume remove-brick v replica 2 server2:/data/v force
g volume remove-brick v replica 1 server2:/data/v server3:/data/arbiter force
gluster volume info v
g volume remove-brick v server1:/data/v force
g volume replace-brick v server1:/data/v server2:/data/new commit force
cat /mnt/v/dir/f
g volume add-brick v replica 2 server2:/data/again; gluster volume info v
g volume create w replica 2 server{1,2}:/data/w
g volume add-brick w replica 2 server{3,4}:/data/w
gluster volume info w
g volume remove-brick w server{2,3}:/data/w force
g volume remove-brick w server4:/data/w force
g volume remove-brick w server{3,4}:/data/w start
g volume remove-brick w replica 2 server{3,4}:/data/w force
