title: etcd：leader 与两种读
explain: 请叙述你的实验过程：被隔离的成员对两种读分别作出了什么响应？为什么？请各举一个可以接受和不能接受过期数据的应用场景。
about: |
  etcd 是 Kubernetes 用来保存状态的键值存储，它用 Raft 复制数据。本实验在 server1、server2 和 server3 上运行三个**真实的** etcd 成员。你将找出 leader、终止它、制造网络分区，并比较两种读操作。

  图中显示各成员真实的角色、term（任期）和日志，大约每秒刷新一次，不显示消息。

steps:
  find-leader:
    title: 找出 leader
    goal: |
      查询每个成员的状态，然后写入一个键。

      `etcdctl` 是 etcd 的客户端。你的 shell 位于 server1，因此不指定成员时，`etcdctl` 会连接 server1。
    do:
      - 显示每个成员的 ID、它所认可的 leader 的 ID，以及它的地址。
      - 写入一个键。
    hints:
      - '`MemberID` 与 `Leader` 相同的成员就是 leader。'
    debrief: |
      所有成员报告的 leader 都相同。任何成员都能接受写请求，因为 follower 会把请求转发给 leader。

      在 `lab log server1` 的输出中，你的写入显示为 `SET {key} {old}`。它之前的条目记录的是集群配置，以及每个新 leader 都会追加的空条目（no-op）。
    says:
      asked: 已查询各成员的状态。
    predict:
      who:
        ask: 哪个成员是 leader？
        because: 每个成员报告的 `Leader` 都是该成员的 ID。

  kill-leader:
    title: 终止 leader
    goal: |
      终止 leader {leader}。等其余成员选出新 leader 后，从 {follower} 读取你写入的键，然后重新启动 {leader}。
    do:
      - 终止 leader 的 etcd 进程。
      - 从存活的成员读取该键。
      - 重新启动原 leader。
    hints:
      - 这次写入已经提交，所以多数成员都保存了它。
      - 连续 2 到 4 秒收不到心跳，选举才会开始。
    debrief: |
      三个成员中的两个构成多数，因此它们在更大的 term 中选出了 leader。新 leader 拥有全部已提交的写入。原 leader 重启后成为 follower。
    says:
      killed: 原 leader 已被终止。
      survived: 已在原 leader 被终止后读到该键。
      killed-a-follower: 你终止的是 follower，这不会引发选举。
    predict:
      kept:
        ask: leader 终止后，还能读到该键吗？
        options:
          'yes': 能
          'no': 不能
        because: 只有日志中包含全部已提交条目的成员才可能当选。

  partition:
    title: 隔离 leader
    goal: |
      实验已让 server3 成为 leader。请切断它与另外两个成员的联系，并观察两侧几秒钟。

      `lab cut …` 会添加真实的防火墙规则，丢弃成员之间的数据包。客户端仍能访问每个成员。规则在 10 分钟后自动失效。
    do:
      - 丢弃 server3 与其他成员之间的全部数据包。
    hints:
      - etcd 的 leader 会定期检查多数成员是否仍在响应心跳。
    debrief: |
      server1 和 server2 选出了新 leader。在基本的 Raft 中，server3 仍会认为自己是 leader；etcd 则增加了两条规则：

      - **CheckQuorum**：leader 收不到多数成员的响应时会主动退位。
      - **PreVote**（预投票）：成员先确认多数成员愿意投票给自己，才会开始新的 term。因此 server3 的 term 不会增长。
    says:
      isolated: server3 与另外两个成员都已断开。
      other-link: server1 和 server2 必须保持连通，因为只有它们能构成多数。
    predict:
      old:
        ask: 断开十秒后，server3 还认为自己是 leader 吗？
        options:
          'yes': 是
          'no': 不是
        because: 多数成员不再响应时，etcd 的 leader 会主动退位。

  reads:
    title: 两种读
    goal: |
      server3 已被隔离，它保存的 `{key}` 的值是 {old}。请在多数派一侧写入 {new}，再用两种方式从 server3 读取该键：

      - **线性一致读**（linearizable，默认方式）必须反映所有已完成的写入。
      - **串行读**（serializable，`--consistency=s`）只使用该成员自己的副本。
    do:
      - 通过 server1 写入新值。
      - 在 server3 上尝试线性一致读，需要等待 5 秒。
      - 在 server3 上尝试串行读。
    hints:
      - server3 怎样才能知道自己是否错过了写入？
      - 串行读不会向其他成员发送任何消息。
    debrief: |
      处理线性一致读时，成员要向 leader 询问提交索引，leader 则要向多数成员确认自己仍是 leader（ReadIndex）。server3 无法询问，因此读操作失败，而不是返回过期数据。

      串行读成功了，但返回的是 {old}，而 {new} 早已提交。网络分区期间，少数派一侧无法同时保证一致性和可用性。
    says:
      written: 多数派保存的 `{key}` 的值是 {new}。
      refused: server3 上的线性一致读已失败。
      stale: 写入之后，串行读返回了旧值。
      healed-early: server3 已恢复连通，因此不会再落后。
    predict:
      linearizable:
        ask: server3 上的线性一致读会返回什么？
        options:
          old: 旧值
          new: 新值
          error: 错误
        against: 请考虑 server3 能联系到哪些成员。
        because: server3 联系不到 leader，无法确认自己的副本是最新的。
      serializable:
        ask: server3 上的串行读会返回什么？
        options:
          old: 旧值
          new: 新值
          error: 错误
        against: 请比较 server3 与其他成员的日志。
        because: server3 根据自己的副本作答，而该副本中没有新的写入。

  heal:
    title: 恢复网络
    goal: |
      删除防火墙规则，观察 server3 的日志，然后再做一次串行读。
    do:
      - 删除防火墙规则。
      - 再次从 server3 读取。
    hints:
      - leader 会把 follower 缺少的条目发送给它。
      - 成员之间重新建立连接可能需要几秒钟。
    debrief: |
      server3 得知了新的 term，并收到了错过的条目。由于 PreVote，它没有带着更大的 term 回到集群，因此不会引发新的选举。
    says:
      connected: server3 与另外两个成员都已连通。
      caught-up: server3 已收到它错过的写入。
      fresh: 从 server3 读到了 {new}。
    predict:
      value:
        ask: server3 恢复连通后，集群会保留哪个值？
        options:
          old: server3 上的旧值
          new: 多数派的新值
        because: 新值已经提交，而 Raft 从不丢弃已提交的条目。
