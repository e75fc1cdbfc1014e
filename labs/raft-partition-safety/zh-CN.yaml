title: Raft：网络分区与安全性
asks: 模拟 Raft 协议工作的一个场景，并叙述处理过程
explain: 请用自己的话叙述你的实验过程：网络分区期间，两侧各发生了什么？网络恢复后哪个条目被丢弃了？为什么丢弃它是安全的？
about: |
  网络分区会把集群分成互不连通的几组。本实验说明 Raft 为什么在分区时仍然正确。你将把两个节点与另外三个隔开，看到少数派的写入先被搁置、后被覆盖，还会看到日志落后的 candidate 落选。最后一步是论文中最微妙的规则：不能靠统计副本数来提交旧 term 的条目。

  与上一个实验相同，**日志**是节点按顺序保存的写入记录，**term**（任期）是选举的编号。

steps:
  partition:
    title: 制造网络分区
    goal: |
      把网络分成两部分，让 leader {leader} 处在**较小**的一侧：这一侧最多再有一个 follower。

      链路切断后消息会被悄悄丢弃，节点得不到任何通知。请观察较大的一侧会怎样做，以及 {leader} 能否察觉。
    do:
      - 切断两侧之间的所有链路。
    hints:
      - 较大的一侧收不到心跳了。这一侧一共有几票？
      - 较大一侧的消息到不了 {leader}，所以它无从得知有了更大的 term。
    debrief: |
      现在有两个 leader，但它们属于**不同的 term**。Raft 保证的是*每个 term* 至多一个 leader（选举安全性）。原 leader 得不到多数节点的确认，无法提交任何条目，所以不会造成危害。

      *在真实机器上*，防火墙规则同样会悄悄丢包：`iptables -A INPUT -s ADDRESS -j DROP`。在基于 Raft 的 etcd 中，可以用 `etcdctl endpoint status --cluster -w table` 查看 leader 和 term。
    says:
      two: 两个节点都认为自己是 leader，但 term 不同。
      heard-of-it: '{leader} 已不是 leader：它重启过，或者通过尚未切断的链路得知了新 leader。应当用一条命令同时切断所有链路。'
      other-sides: '{leader} 仍能连通至少两个节点，因此要么仍占多数，要么会得知新 leader。{leader} 所在的一侧最多只能留一个 follower。'
      too-small: 没有任何三个节点彼此连通，因此选不出 leader。请让三个 follower 恢复连通。
      one-way: 你只切断了一个方向。在命令中列出两组节点，才会双向切断。
    predict:
      old:
        ask: '{leader} 与多数节点断开后，还会认为自己是 leader 吗？'
        options:
          'yes': 会
          'no': 不会
        because: 原 leader 见不到更大的 term，所以不会退位。
      side:
        ask: 哪一侧能选出新的 leader？
        options:
          smaller: 节点较少的一侧
          larger: 节点较多的一侧
          both: 两侧都能
          none: 两侧都不能
        against: 当选需要三票，请数一数两侧各有几个节点。
        because: 当选需要三票，只有较大的一侧能凑够。

  two-writes:
    title: 两侧各写一次
    goal: |
      分别向原 leader {leader:2} 和新 leader {leader} 写入。

      {leader:2} 属于少数派，{leader} 属于多数派。请比较各节点的日志：两次写入各在哪些节点上？哪一次被提交了？
    do:
      - 向原 leader 写入，3 秒没有响应就放弃。
      - 向新 leader 写入。
    hints:
      - 原 leader 也会把条目追加到日志，并发给它能连通的 follower。
      - 少数派一共有几个节点？
    debrief: |
      少数派的条目在两份日志中，但**没有提交**，客户端也没有收到 OK。多数派的条目已经提交。

      现在同一个日志位置上有两个不同的条目：被搁置的写入和新 leader 的空条目（no-op），二者靠 term 区分。注意，超时既不代表成功也不代表失败，客户端并不知道结果。
    says:
      no-ok: 写给 {leader:2} 的条目没有提交，客户端也没有收到 OK。
      hangs: 写给 {leader:2} 的条目在两份日志中，但不在 {leader} 的日志中。
      hangs-saw: 还没有这样的写入。
      commits: 写给 {leader} 的条目已提交。
      commits-saw: '{leader} 还没有提交任何写入。'
      healed-already: 已经没有两个 leader 可供比较：网络已恢复，或者其中一个已停止。
    predict:
      answered:
        ask: 向原 leader 写入的客户端会收到 OK 吗？
        options:
          'yes': 会
          'no': 不会
        because: 返回 OK 需要多数节点确认，而原 leader 连不上多数节点。
      copies:
        ask: 写给 {leader:2} 的条目会出现在几份日志中？
        against: 请数一数原 leader 和它仍能连通的节点。
        because: 该条目在原 leader 的日志中，也在同侧 follower 的日志中。

  heal:
    title: 网络恢复之后
    goal: |
      恢复网络，观察原 leader {leader:2} 的日志。

      两侧各有一次写入：写给 {leader:2} 的没有提交，写给 {leader} 的已经提交。
    do:
      - 恢复所有链路。
    hints:
      - 两个 leader 重新连通后，谁的 term 更大？
      - 只有未提交的条目才可能被覆盖。
    debrief: |
      原 leader 看到更大的 term 后退位。它最后的条目与新 leader 在同一位置的条目冲突，于是它**删除冲突的条目**，改用新 leader 的条目（§5.3）。

      被删除的条目从未提交，客户端也没有收到过它的 OK，所以没有违反任何保证。已提交的条目永远不会被删除（leader 完整性）。
    says:
      stepped-down: '{leader:2} 看到更大的 term 后退位。'
      stepped-down-saw: '{leader:2} 还没有退位。'
      overwritten: '{leader:2} 删除冲突的条目，并复制新 leader 的条目。'
      overwritten-saw: '{leader:2} 还没有删除任何条目。'
      overwritten-look: '`lab log {leader:2}` 显示原 leader 的日志。'
      killed-it: 你杀掉了 {leader:2}。它必须保持运行，才能观察到它退位。
      one-way: 只恢复了一个方向，两个 leader 仍然无法通信。
    predict:
      stays:
        ask: 网络恢复后，那次未提交的写入还在原 leader 的日志中吗？
        options:
          'yes': 还在
          'no': 不在了
        because: 该条目没有提交，又与新 leader 的日志冲突，所以会被覆盖。
      why:
        ask: 两个 leader 重新连通后，哪一个会退位？
        options:
          older: 条目较旧的那个
          term: term 较小的那个
          vote: 两个都退位，重新选举
        against: 两个 leader 比较的是每条消息都携带的一个数字。
        because: 每条消息都带有 term。节点无论是什么角色，一看到更大的 term 就立即变为 follower。

  stale-log:
    title: 日志落后的 candidate
    goal: |
      **扣留**一个 follower 的全部消息，让它错过一次写入；然后放行，观察其他节点是否给它投票。

      该 follower 被隔离期间收不到心跳，选举计时器就会超时。切断它的链路也可以达到同样的效果。
    do:
      - 扣留 {follower:1} 收发的全部消息。
      - 在该 follower 被隔离期间写入一个值。
      - 等该 follower 成为 candidate 后，放行消息。
    hints:
      - RequestVote 中带有 candidate 的日志长度和最后一个条目的 term。
      - 这个 candidate 的 term 最大，但仅凭这一点还不够。
    debrief: |
      投票者比较双方的日志：先比**最后一个条目的 term**，相同时再比**长度**（§5.4.1）。如果 candidate 的日志比自己的旧，就拒绝投票。

      已提交的条目存在于多数节点上，当选也需要多数选票，两个多数必有交集，所以缺少已提交条目的节点不可能当选。不过请注意，这个 candidate 较大的 term 仍然迫使原 leader 退位了。
    says:
      refused: candidate 的日志缺少已提交的条目，投票请求被拒绝。
      refused-saw: 还没有 candidate 因日志落后而被拒绝。
      held-the-leader: 你扣留的是 leader {leader} 的消息，所有节点都收不到它的心跳了。请改为扣留一个 follower 的消息。
      too-early: '{saw:who} 在计时器超时之前就补齐了日志，所以没有请求投票。请重新扣留它的消息并写入，等它成为 candidate 后再放行。'
      not-behind: 有 candidate 得到了选票，说明它的日志并不落后。应当在扣留消息期间写入，等它成为 candidate 后再放行。
    predict:
      vote:
        ask: 被隔离的节点以更大的 term 请求投票，会有其他节点投给它吗？
        options:
          'yes': 会
          'no': 不会
        because: 被隔离节点的日志缺少一个已提交的条目。
      compared:
        ask: 判断哪份日志较新时，投票者首先比较什么？
        options:
          length: 日志的长度
          last-term: 最后一个条目的 term
          commit: commitIndex
        against: 你选的这一项要么不在 RequestVote 中，要么不是首先比较的。
        because: 先比较最后一个条目的 term，相同时（本例就是如此）才比较长度。较长的日志里可能尽是原 leader 没能提交的条目。

  old-term:
    title: 旧 term 的条目
    goal: |
      手动选出新的 leader，看看原 leader 的最后一个条目是否已提交（§5.4.2，图 8）。

      原 leader 把 `SET {key} {lost}` 发给了所有节点，但还没收到响应就崩溃了。四个存活的节点都**有**这个条目，它却尚未提交。时间已冻结。
    do:
      - 让 {follower:1} 的计时器超时。
      - 投递最早的一条消息。重复执行，直到选出 leader。
      - 比较 COMMIT 和 LAST 两列：存活的节点都有这个条目，它提交了吗？
      - 让时钟继续运行，观察 COMMIT 何时增加。
    hints:
      - 新 leader 上任后，首先追加一个属于自己 term 的空条目。
      - 旧 term 的条目即使已复制到多数节点，也不能仅凭这一点提交。
    debrief: |
      只有**当前 term** 的条目，leader 才能靠统计副本数来提交。这样的条目一旦提交，它之前的所有条目也随之提交。

      论文的图 8 说明了原因：旧条目即使已在多数节点上，仍可能被覆盖：如果另一个节点的最后一个条目 term 更大，该节点就可能当选，并覆盖旧条目。而新 leader 自己的条目到达多数节点之后，这样的对手就不可能当选了。

      至此你已验证了 Raft 的核心：选举、复制，以及投票和提交的规则。论文还讨论了快照和成员变更。
    says:
      by-hand: 时间冻结期间选出了 leader。
      by-hand-saw: 时间冻结期间还没有选出 leader。
      by-hand-look: '`lab step {follower:1} timer` 使该节点成为 candidate，之后还需要两票。'
      by-itself: 时间恢复后，选举和提交进行得太快，无法观察中间状态。应当先手动选出 leader。
      with-its-own: 新 leader 提交了自己 term 的条目，旧条目随之提交。
      with-its-own-saw: 新 leader 还没有提交自己 term 的条目。
      with-its-own-look: '`lab status` 会显示 COMMIT 一列。'
      look-then-thaw: 请先观察当前状态：已经有了 leader，存活的节点都有该条目，而 COMMIT 没有增加。然后恢复时间。
      still-frozen: 时间仍然冻结。选出 leader 后，用 `lab thaw` 恢复时间。
    predict:
      committed:
        ask: 新 leader 当选时，旧条目已在四份日志中。此刻它提交了吗？
        options:
          'yes': 已提交
          'no': 未提交
        because: 旧条目不属于新 leader 的 term，所以不能靠统计副本数来提交。
      waits-for:
        ask: 满足什么条件后，新 leader 才会提交旧条目？
        options:
          old-entry: 旧条目到达多数节点
          own-entry: 当前 term 的条目到达多数节点
          all: 旧条目到达全部五个节点
        against: 旧 term 条目的副本数不作为提交的依据。
        because: 当前 term 的条目提交后，之前的所有条目都随之提交。
