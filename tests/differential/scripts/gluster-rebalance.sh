# Growing and shrinking a distributed volume.
pool 3
volume v server{1,2}:/data/v
for n in {01..20}; do echo $n >/mnt/v/file$n; done
gluster volume rebalance v status
gluster volume rebalance v stop
gluster volume add-brick v server3:/data/v; connected v 3
files server{1,2,3}:/data/v
gluster volume rebalance v fix-layout start
soon count 3 completed gluster volume rebalance v status; gluster volume rebalance v status
xattrs 'dht$' . server{1,2,3}:/data/v
gluster volume rebalance v start force
soon count 3 completed gluster volume rebalance v status; gluster volume rebalance v status
gluster volume status v tasks
xattrs 'dht$' . server{1,2,3}:/data/v
files server{1,2,3}:/data/v
g volume remove-brick v server2:/data/v status
g volume remove-brick v server2:/data/v commit
gluster volume remove-brick v server2:/data/v start <<<y
soon count 1 completed g volume remove-brick v server2:/data/v status
g volume remove-brick v server2:/data/v status
gluster volume status v tasks
gluster volume rebalance v start
gluster volume remove-brick v server2:/data/v commit <<<y
gluster volume info v
xattrs 'dht$' . server{1,3}:/data/v
files server2:/data/v
files server{1,3}:/data/v
connected v 2; cat /mnt/v/* | xargs
g volume remove-brick v server3:/data/v force
connected v 1; soon ls /mnt/v; ls /mnt/v | xargs
