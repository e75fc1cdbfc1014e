# Raft nodes and redis-cli.

help-node = 手工运行一个 Raft 节点
help-node-examples =
    三个节点，各用一个终端：
      terrarium node --name n1 --bind 127.0.0.1 --data /tmp/n1 \
        --peer n2=127.0.0.2:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n2 --bind 127.0.0.2 --data /tmp/n2 \
        --peer n1=127.0.0.1:7400 --peer n3=127.0.0.3:7400
      terrarium node --name n3 --bind 127.0.0.3 --data /tmp/n3 \
        --peer n1=127.0.0.1:7400 --peer n2=127.0.0.2:7400
    然后：redis-cli -h 127.0.0.1 SET x 5
help-node-name = 节点的名字
help-node-bind = 它的两个端口所在的地址
help-node-peers = 集群里的另一个节点；每个写一次
help-node-data = 持久存储所在的目录
help-node-client_port = 客户端连接的端口（Redis 协议）
help-node-peer_port = 其他节点连接的端口
help-node-seed = 选举超时的随机数种子；默认随机
help-node-speed = 时钟的速度：1 和论文里一样，0.1 慢十倍
help-node-frozen = 开始时时钟停着
help-node-show_log = 把没有运行的节点的持久存储打印成 JSON，然后结束
redis-cli = 向 Raft 节点发请求：redis-cli -h n1 SET x 5
redis-cli-host = 节点
redis-cli-port = 它的客户端端口
redis-cli-repeat = 重复这么多次
redis-cli-interval = 两次之间隔几秒
redis-cli-errors = 节点拒绝时，退出码为 1
redis-cli-raw = 原样输出回答，在终端上也一样
redis-cli-no_raw = 回答带上类型，写入管道时也一样
redis-cli-help = 显示帮助
redis-cli-words = 请求的内容；不写就一行一个请求
redis-cli-connect = 连不上 { $node }：{ $why }
redis-cli-nodes = 节点叫 n1、n2……：redis-cli -h n1 PING
redis-cli-closed = { $node } 没有回答就关闭了连接：{ $why }
redis-cli-quote = 参数有误：有一个引号没有关上
