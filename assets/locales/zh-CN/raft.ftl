# Raft nodes and redis-cli.

help-node = 手动运行一个 Raft 节点
help-node-examples =
    三个节点，各用一个终端：
      terrarium node --name n1 --bind 127.0.0.1 --data /tmp/n1 \
        --peer n2=127.0.0.2:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n2 --bind 127.0.0.2 --data /tmp/n2 \
        --peer n1=127.0.0.1:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n3 --bind 127.0.0.3 --data /tmp/n3 \
        --peer n1=127.0.0.1:7400 --peer n2=127.0.0.2:7400
    然后：redis-cli -h 127.0.0.1 SET x 5
help-node-name = 节点名称
help-node-bind = 监听的 IP 地址，供客户端和其他节点连接
help-node-peers = 集群中的其他节点；每个节点指定一次
help-node-data = 保存持久化状态的目录
help-node-client_port = 客户端连接的端口（Redis 协议）
help-node-peer_port = 其他节点连接的端口
help-node-seed = 选举超时的随机数种子；默认随机
help-node-speed = 时钟速度：1 表示与论文一致，0.1 表示放慢到十分之一
help-node-frozen = 启动时冻结时钟
help-node-show_log = 以 JSON 格式输出已停止节点的持久化状态，然后退出
redis-cli = 向 Raft 节点发送命令：redis-cli -h n1 SET x 5
redis-cli-host = 节点的名称或地址
redis-cli-port = 节点的客户端端口
redis-cli-repeat = 将命令发送 N 次；-1 表示一直重复
redis-cli-interval = 两次发送之间等待的秒数
redis-cli-errors = 响应为错误时以退出码 1 退出
redis-cli-raw = 输出响应时不标注类型，即使输出到终端
redis-cli-no_raw = 输出响应时标注类型，即使输出到管道
redis-cli-help = 显示帮助
redis-cli-words = 要发送的命令；省略时从标准输入逐行读取
redis-cli-connect = 无法连接 { $node }：{ $why }
redis-cli-nodes = 节点名称为 n1、n2 等；可以试试 `redis-cli -h n1 PING`
redis-cli-closed = { $node } 未返回响应就关闭了连接：{ $why }
redis-cli-quote = 参数有误：引号未闭合
redis-cli-seconds = 应为秒数，例如 0.5
redis-cli-resp3 = 这个 redis-cli 只支持 RESP2；请使用 `HELLO 2`，或改用支持 RESP3 的客户端库

raft-no-leader = CLUSTERDOWN 未能及时选出 leader；请检查是否有过半数节点正在运行且相互连通
raft-unconfirmed = CLUSTERDOWN 最近已知的 leader { $name } 未能及时确认这次写入；这次写入之后可能生效，也可能丢失
raft-no-answer = CLUSTERDOWN 最近已知的 leader { $name } 未能及时响应；请重试
raft-bad-peer = 格式应为 NAME=ADDRESS:PORT，例如 n2=127.0.0.2:7400
raft-bad-speed = 速度应在 0.001 到 1 之间
raft-listen = 无法监听 { $address }：{ $why }；请检查是否有其他节点占用了该地址
raft-bad-snapshot = 无法读取索引 { $index } 处的快照（{ $why }）；移走该节点的数据目录后，节点将以空日志启动
raft-rules-file = 无法读取 { $path } 中的安全规则：{ $why }；删除该文件即可开启所有规则
raft-data-in-use = { $path } 正被占用；请检查该节点是否已在运行
raft-data-missing = { $path } 中没有 Raft 日志
raft-data-owner = { $path } 属于节点 { $owner }；请为每个节点使用单独的目录
raft-data-io = 无法访问 { $path } 中的 Raft 日志：{ $why }
raft-data-damaged = { $path } 已损坏；请从备份恢复，或将其移走，让该节点以空日志启动。该文件未被修改。
raft-data-migrated = 已将 { $path } 转换为当前格式；原文件保留为 { $backup }
raft-data-unused = { $path } 来自早期版本；由于 raft.wal 中是另一份日志，该文件未被使用。如需使用，请停止所有节点，并移走每个节点的 raft.wal。
