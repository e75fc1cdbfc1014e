# The etcd adapter.

etcd-no-such-member = etcd 中没有名为 { $name } 的成员；成员为 server1、server2 和 server3
etcd-three-members = 此 etcd 集群固定为三个成员
etcd-not-running = { $name } 上的 etcd 未在运行；请用 `lab start { $name }` 启动
etcd-failed = { $name } 上的 etcd：{ $why }
etcd-one-way = 真实的 TCP 连接无法只切断一个方向；请给出两组节点，例如 `lab cut server1 server2,server3`
etcd-bad-request = 在 etcd 上，`lab client` 只接受 GET KEY、SET KEY VALUE 和 DEL KEY；其他请求请使用 etcdctl

# Reasons for a change of role that only etcd has.
why-lost_quorum = 它不再收到多数节点的响应
why-lost_leader = 它不再收到 leader 的消息
