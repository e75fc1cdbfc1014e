title: Raft：亲手破坏它
about: |
  Raft 的一些规则看似多余，去掉之后才能看出它们的作用。在本实验中，你将逐一关闭六条规则，制造出每条规则所要防止的故障；然后重新开启规则，观察同样的执行过程如何安全地结束。

  监视器会检查 Raft 论文图 3 中的五条安全性质，以及客户端得到的回复，并指出哪条性质被破坏。请先完成另外两个 Raft 实验。
steps:
  one-vote-off:
    title: 重复投票
    goal: |
      每个节点在一个 term 内至多投票给一个 candidate。请关闭这条规则，**在同一个 term 选出两个 leader**。

      时间已冻结，发生什么由你决定。`lab step n1 timer` 让 n1 超时。`lab exchange n1 n2,n3` 投递 n1 发给 n2、n3 的消息及其回复，n1 发给其他节点的消息则会丢失。
    do:
      - 在所有节点上关闭这条规则。
      - 让 n1 超时，并赢得 n2 和 n3 的选票。
      - 让 n5 超时，并向 n3 和 n4 请求投票。
    hints:
      - candidate 需要三票，包括自己的一票。请分别数一数 n1 和 n5 的票数。
    debrief: |
      n3 给两个 candidate 都投了票，于是双方各得三票。这破坏了**选举安全性**：一个 term 至多选出一个 leader。两个 leader 都创建了索引为 1、term 为 1 的条目，它们此后的条目同样无法靠索引和 term 区分。

      按 Esc 再按 `v` 可以回到性质被破坏的时刻，接着按 `y` 可以查看原因。
    says:
      two-leaders: 两个节点在同一个 term 当选。
      rule-was-on: 规则仍然开着，所以故障没有发生。请先关闭规则。
    predict:
      leaders:
        ask: n1 向 n2、n3 请求投票，n5 向 n3、n4 请求投票。规则关闭时，term 1 会有几个 leader？
        options:
          '0': '0'
          '1': '1'
          '2': '2'
        because: n3 投了两次票，两个 candidate 都达到了多数。

  one-vote-on:
    title: 每个 term 只投一票
    goal: |
      这是一个新集群，规则仍处于关闭状态。请开启规则，再按同样的顺序执行一遍。
    do:
      - 重新开启这条规则。
      - 让 n1 超时，并赢得 n2 和 n3 的选票。
      - 让 n5 超时，并向 n3 和 n4 请求投票。
    hints:
      - n3 在 term 1 已经投过票。还有哪些节点会投给 n5？
    debrief: |
      集群中任意两个多数派至少有一个公共节点，这里是 n3。它在一个 term 内只投一票，所以只有一个 candidate 能赢得这个 term。
    says:
      refused: 规则开启后，有节点拒绝在同一个 term 再次投票。
      safe: 没有任何安全性质被破坏。
      rule-was-off: 仍有规则处于关闭状态，所以安全性被破坏了。请先开启规则。
    predict:
      votes:
        ask: n5 向 n3 和 n4 请求投票，连同自己的一票，它能得到几票？
        options:
          '1': '1'
          '2': '2'
          '3': '3'
        because: n3 拒绝投票，n5 只有自己和 n4 的两票。

  save-vote-off:
    title: 忘记投过的票
    goal: |
      节点先把投票写入磁盘，再回复。请关闭这条规则，让投票只保存在内存中，然后借助一次**重启**，在同一个 term 选出两个 leader。
    do:
      - 在所有节点上关闭这条规则。
      - 让 n1 超时，并赢得 n2 和 n3 的选票。
      - 重启已经投票给 n1 的 n3。
      - 让 n5 超时，并向 n3 和 n4 请求投票。
    hints:
      - n3 一见到新的 term 就会把它写入磁盘，没有写入的只是投票。
    debrief: |
      n3 并非有意重复投票：重启之后，它以为自己在 term 1 还没有投过票。会因崩溃而丢失的承诺是靠不住的，所以论文图 2 把 `votedFor` 列为持久状态。
    says:
      two-leaders: 有节点在重启后再次投票，两个节点在同一个 term 当选。
      rule-was-on: 选举时规则仍然开着。请先关闭规则。
      no-restart: 投票者的内存中还保存着投票。请在两次选举之间重启它。
    predict:
      remembers:
        ask: n3 投票后重启。规则关闭时，它还记得什么？
        options:
          both: term 和投票
          term: 只有 term
          nothing: 什么都不记得
        because: term 已写入磁盘，而投票只在内存中。

  save-vote-on:
    title: 保存投票
    goal: |
      请开启规则，再按同样的顺序执行一遍，包括那次重启。
    do:
      - 重新开启这条规则。
      - 让 n1 超时，并赢得 n2 和 n3 的选票。
      - 重启已经投票给 n1 的 n3。
      - 让 n5 超时，并向 n3 和 n4 请求投票。
    hints:
      - 节点随时可能崩溃，包括刚刚发出回复的那一刻。
    debrief: |
      n3 从磁盘读回了自己的投票，因此拒绝了 n5。每次投票都要写一次磁盘，回复必须等这次写入完成。
    says:
      refused: 规则开启后，重启过的节点拒绝在同一个 term 再次投票。
      safe: 没有任何安全性质被破坏。
      rule-was-off: 仍有规则处于关闭状态，所以安全性被破坏了。请先开启规则。
    predict:
      when:
        ask: 投票必须在什么时候写入磁盘？
        options:
          before: 回复之前
          after: 回复之后尽快
          shutdown: 关机时
        because: 否则崩溃可能抹掉 candidate 已经计入的一票。

  up-to-date-off:
    title: 选出日志落后的节点
    goal: |
      如果 candidate 的日志比自己的落后，节点就拒绝为它投票。请关闭这条规则，**让一次已提交的写入丢失**。

      n1 是 leader。`lab send …` 把请求交给节点，但不等待回复。
    do:
      - 在所有节点上关闭这条规则。
      - 在 n1、n2、n3 上提交一次写入，客户端得到 OK。
      - n5 没有这次写入。让它向 n3 和 n4 请求投票。
      - 让新 leader 把条目发给 n3 和 n4。
    hints:
      - leader 会让 follower 的日志与自己的一致，它从不向 follower 索取条目。
    debrief: |
      n5 缺少已提交的条目却当上了 leader，这破坏了 **leader 完整性**。随后它在同一索引处提交了自己的 no-op（新 leader 的空条目），两个节点在索引 2 处应用了不同的条目，这又破坏了**状态机安全性**。客户端得到了 OK，写入却丢失了。
    says:
      lost: 缺少已确认写入的 leader 在同一位置提交了别的条目。
      rule-was-on: 规则仍然开着，所以故障没有发生。请先关闭规则。
    predict:
      survives:
        ask: n3 有一次已提交的写入，而 n5 没有。如果 n5 成为 leader，n3 会保留这次写入吗？
        options:
          'yes': 会
          'no': 不会
        because: follower 会删除与 leader 日志冲突的条目。

  up-to-date-on:
    title: 比较日志
    goal: |
      请开启规则，再让同一个日志落后的节点参加选举。
    do:
      - 重新开启这条规则。
      - 在 n1、n2、n3 上提交一次写入，客户端得到 OK。
      - 让 n5 超时，并向 n3 和 n4 请求投票。
    hints:
      - 请把 n5 的日志分别与 n3、n4 的日志比较。
    debrief: |
      已提交的条目存在于多数节点上，而 candidate 需要多数节点的选票，所以至少有一个投票者拥有该条目，它会拒绝缺少该条目的 candidate。
    says:
      refused: 规则开启后，缺少已确认写入的 candidate 遭到拒绝。
      safe: 没有任何安全性质被破坏。
      rule-was-off: 仍有规则处于关闭状态，所以安全性被破坏了。请先开启规则。
    predict:
      refuses:
        ask: 写入在 n1、n2、n3 上。n5 向 n3 和 n4 请求投票时，谁会拒绝？
        options:
          n3: 只有 n3
          n4: 只有 n4
          both: 两者都会
        because: n3 的日志比 n5 的新，而 n4 的不是。

  consistency-off:
    title: 让日志出现分歧
    goal: |
      只有当前一个条目的 term 与 leader 的一致时，follower 才接受新条目。请关闭这项**一致性检查**，让两份日志末尾的条目相同，前面的内容却不同。
    do:
      - 在所有节点上关闭这条规则。
      - n1 只把一次写入复制给 n2。
      - n1 崩溃。
      - n5 赢得 term 3，并在同一索引处提交自己的 no-op。
      - n3 赢得 term 4，并把条目发给 n2 和 n4。
    hints:
      - n3 只发送索引 3 处的新条目。没有这项检查，n2 就不会去看索引 2。
    debrief: |
      n2 把索引 3 追加在一次从未提交的写入之后。这破坏了**日志匹配特性**：两份日志若有相同的条目，则该条目之前的内容必须完全相同。leader 以为 n2 已拥有它的全部日志，永远不会修复索引 2，n2 将会应用错误的条目。
    says:
      diverged: 两份日志有相同的条目，但之前的内容不同。
      rule-was-on: 规则仍然开着，所以故障没有发生。请先关闭规则。
    predict:
      entry:
        ask: 在索引 2 处，n2 是一次旧的写入，leader 则是 no-op。规则关闭时，n2 最终保留哪一个？
        options:
          write: 旧的写入
          no-op: no-op
        because: n2 没有比较索引 2 就接受了索引 3。

  consistency-on:
    title: 检查前一个条目
    goal: |
      请开启规则，再按同样的顺序执行一遍，注意观察 n2 日志中的索引 2。
    do:
      - 重新开启这条规则。
      - n1 只把一次写入复制给 n2。
      - n1 崩溃。
      - n5 赢得 term 3，并在同一索引处提交自己的 no-op。
      - n3 赢得 term 4，并把条目发给 n2 和 n4。
    hints:
      - leader 必须找到两份日志最后一个一致的索引。
    debrief: |
      n2 在索引 2 处的条目属于另一个 term，所以它拒绝了第一条消息。leader 回退一个条目后重发，n2 随即替换了旧的写入。那次写入从未得到确认，因此没有客户端被误导。
    says:
      repaired: 规则开启后，follower 先拒绝条目，再替换掉冲突的条目。
      safe: 没有任何安全性质被破坏。
      rule-was-off: 仍有规则处于关闭状态，所以安全性被破坏了。请先开启规则。
    predict:
      repair:
        ask: follower 拒绝条目后，leader 会怎样做？
        options:
          earlier: 从更早的索引重试
          copy: 复制 follower 的日志
          drop: 不再理会它
        because: leader 不断回退，直到两份日志一致，再发送其后的全部条目。

  figure-8-off:
    title: 图 8
    goal: |
      leader 不会仅凭多数节点拥有某个**旧 term** 的条目就提交它，而是先追加一个本 term 的 no-op，再把两者一起提交。

      请关闭这条规则，让新 leader 不追加 no-op，只统计副本数。然后重演 Raft 论文图 8 的 (a) 到 (d)，注意观察索引 2。
    do:
      - 在所有节点上关闭这条规则。
      - (a) n1 只把一次写入复制给 n2。
      - (b) n1 崩溃。
      - (b) n5 凭 n3 和 n4 的选票赢得 term 3。
      - (b) n5 接受另一次写入，尚未复制就崩溃。
      - (c) n1 重启并超时两次，成为 term 4 的 candidate。
      - (c) n1 当选，把日志复制给 n3，提交旧的写入，随后崩溃。
      - (d) n5 重启，成为 term 5 的 candidate。
      - (d) 让 n5 与 n2、n3、n4 往返四轮消息。
    hints:
      - 投票者比较的是最后一个条目的 term。n5 的最后一个条目属于 term 3，而已提交的写入属于 term 2。
    debrief: |
      在 (c) 中，term 2 的写入已在三个节点上，n1 提交了它。在 (d) 中，n5 的最后一个条目属于 term 3，所以它仍然合规地当选，随后覆盖了已提交的写入。

      可见，条目存在于多数节点上还不算安全。只有缺少它的节点都无法当选，它才是安全的。
    says:
      overwritten: 后来的 leader 在已提交条目的位置提交了别的条目。
      only-this-rule: 投票者仍然比较日志。
      rule-was-on: 选举时规则仍然开着。请先关闭规则。
      other-rule: 你还关闭了 `up-to-date`。即使每个投票者都比较日志，图 8 的情形也会发生。
    predict:
      wins:
        ask: term 2 的写入已在三个节点上，而 n5 在该位置是 term 3 的条目。n5 还会当选吗？
        options:
          'yes': 会
          'no': 不会
        because: n5 最后一个条目的 term 更大，所以它的日志被认为更新。

  figure-8-on:
    title: 图 8 的安全结局
    goal: |
      请开启规则，再按同样的顺序执行一遍，这次的结局是图 8 的 (e)。注意观察 n1 在 (c) 中复制了什么。
    do:
      - 重新开启这条规则。
      - (a) n1 只把一次写入复制给 n2。
      - (b) n1 崩溃。
      - (b) n5 凭 n3 和 n4 的选票赢得 term 3。
      - (b) n5 接受另一次写入，尚未复制就崩溃。
      - (c) n1 重启并超时两次，成为 term 4 的 candidate。
      - (c) n1 当选，把日志复制给 n3，提交旧的写入，随后崩溃。
      - (d) n5 重启，成为 term 5 的 candidate。
      - (d) 让 n5 与 n2、n3、n4 往返四轮消息。
    hints:
      - (c) 之后，n2 和 n3 的最后一个条目属于哪个 term？
    debrief: |
      n1 把旧的写入与自己在 term 4 的 no-op 一起提交。此时多数节点的日志以 term 4 结尾，日志以 term 3 结尾的 n5 便无法当选。假如 n1 在复制 no-op 之前就崩溃，n5 仍可能覆盖这次写入，但那时它还没有被提交。
    says:
      refused: 规则开启后，较晚的 leader 完成提交，较早的 leader 再参选时遭到拒绝。
      safe: 没有任何安全性质被破坏。
      rule-was-off: 仍有规则处于关闭状态，所以安全性被破坏了。请先开启规则。
    predict:
      why:
        ask: 规则开启后，n2 和 n3 在 (d) 中为什么拒绝 n5？
        options:
          longer: 它们的日志更长
          term: 它们最后的 term 更大
          committed: 它们知道已经提交
        because: 它们的日志以 term 4 的 no-op 结尾。投票者比较的是最后的 term，而不是提交索引。

  confirm-leader-off:
    title: 读到旧值
    goal: |
      leader 在回复读请求之前，会先向多数节点确认自己仍是 leader。请关闭这条规则，从一个已被取代的 leader 那里读到**旧值**。
    do:
      - 在所有节点上关闭这条规则。
      - 在所有节点上提交值 {first}。
      - n5 赢得 term 3，n1 和 n2 并不知情。
      - 通过 n5 提交值 {second}。
      - 从 n1 读取，它仍认为自己是 leader。
    hints:
      - term 3 的消息还没有到达 n1。它自己的状态里是什么值？
    debrief: |
      日志没有问题，图 3 的五条性质全部成立。但是，把 {key} 设为 {second} 的写入已得到确认，之后的读取却返回了 {first}。这破坏了**线性一致性**：读取必须看到在它开始之前已确认的所有写入。
    says:
      stale: 一次读取没有看到在它之前已确认的写入。
    predict:
      value:
        ask: 原 leader 写入 {first}，之后新 leader 写入 {second}。规则关闭时，原 leader 会返回什么？
        options:
          old: '{first}'
          new: '{second}'
          none: 没有回复
        because: n1 不知道自己已被取代，直接用自己的状态作答。

  confirm-leader-on:
    title: 先确认，再读取
    goal: |
      请开启规则，再按同样的顺序执行一遍。这次 n1 不会立即回复，请继续执行，直到它的客户端得到回复。
    do:
      - 重新开启这条规则。
      - 在所有节点上提交值 {first}。
      - n5 赢得 term 3，n1 和 n2 并不知情。
      - 通过 n5 提交值 {second}。
      - 从 n1 读取，它仍认为自己是 leader。
      - 让 n1 向 n2 和 n3 确认自己是否仍是 leader。
      - 让 n5 联系上 n1，n1 会把读请求转发给它。
    hints:
      - 任何多数派中都有知道 term 3 的节点。follower 会把请求转发给 leader。
    debrief: |
      n1 向多数节点求证时，从 n3 得知了 term 3，于是退位，读请求最终由新 leader 处理。正确的读取需要付出一轮心跳的代价。

      *在真实机器上*，etcd 默认就这样读取。`etcdctl get --consistency=s` 会跳过确认，因此可能返回旧值。
    says:
      fresh: 规则开启后，原 leader 退位，它收到的读请求由新 leader 处理。
      safe: 没有任何安全性质被破坏。
      rule-was-off: 仍有规则处于关闭状态，所以安全性被破坏了。请先开启规则。
    predict:
      value:
        ask: 规则开启且消息恢复传递后，原 leader 的客户端会得到什么？
        options:
          old: '{first}'
          new: '{second}'
          none: 没有回复
        because: n1 退位，并把读请求转发给 n5。
