# Options, status and the administrative commands.
pool 3
volume v replica 3 server{1,2,3}:/data/v
gluster volume status v
gluster volume status v server2:/data/v
gluster volume status v server2:/data/nosuch
gluster volume status v shd
gluster volume status v tasks
gluster volume status v server1:/data/v detail | cut -d : -f 1
gluster volume status v server2:/data/v --xml
gluster volume get v network.ping-timeout
gluster volume get v cluster.quorum-type
gluster volume get v nosuch
gluster volume get nosuch all
gluster volume get all all
gluster volume get v all | wc -l
gluster volume set v network.ping-timeout 5
gluster volume get v ping-timeout
gluster volume set v network.ping-timeout soon
gluster volume set v network.ping-timeout -1
gluster volume set v network.ping-timout 5
gluster volume set v network.ping-timeout
gluster volume set nosuch network.ping-timeout 5
gluster volume set v cluster.quorum-type most
gluster volume set v cluster.self-heal-daemon maybe
gluster volume set v cluster.favorite-child-policy newest
gluster volume set v performance.cache-size 256MB
gluster volume set v auth.allow '10.77.1.*'
gluster volume set v user.note hello
gluster volume set v cluster.server-quorum-ratio 51%
gluster volume set all cluster.server-quorum-ratio 51%
gluster volume set all network.ping-timeout 5
gluster volume info v
gluster volume reset v network.ping-timeout
gluster volume reset v nosuch
gluster volume reset v
gluster volume info v
gluster volume set v features.read-only on
soon not touch /mnt/v/probe; touch /mnt/v/new
gluster volume set v features.read-only off
soon touch /mnt/v/probe
gluster volume profile v info
gluster volume profile v start
gluster volume profile v start
gluster volume profile v stop
gluster volume statedump v
gluster volume log v rotate
gluster volume clear-locks v /probe kind all posix
gluster volume clear-locks v /probe kind granted inode
gluster volume clear-locks v / kind all entry probe
gluster volume clear-locks v /nosuch kind all posix
gluster volume clear-locks v /probe kind some posix
exec 7<>/mnt/v/probe; flock -x 7
gluster volume clear-locks v /probe kind blocked posix
gluster volume clear-locks v /probe kind granted posix 0,5-10
gluster volume clear-locks v /probe kind granted posix 0,0-0
gluster volume clear-locks v /probe kind all posix
exec 7<&-
gluster volume heal v statistics heal-count
gluster volume heal v disable
gluster volume heal v
gluster volume heal v enable
