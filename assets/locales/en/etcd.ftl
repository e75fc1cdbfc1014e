# The etcd adapter.

etcd-no-such-member = etcd has no member named { $name }; the members are server1, server2 and server3
etcd-three-members = this etcd cluster always has three members
etcd-not-running = etcd is not running on { $name }; start it with `lab start { $name }`
etcd-failed = etcd on { $name }: { $why }
etcd-one-way = a real TCP connection cannot be cut in only one direction; name two groups, as in `lab cut server1 server2,server3`
etcd-bad-request = on etcd, `lab client` accepts only GET KEY, SET KEY VALUE and DEL KEY; use etcdctl for other requests

# Reasons for a change of role that only etcd has.
why-lost_quorum = it no longer heard from a majority
why-lost_leader = it no longer heard from the leader
