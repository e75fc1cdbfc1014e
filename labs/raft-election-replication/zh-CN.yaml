title: Raft：选举与复制
asks: 模拟 Raft 协议工作的一个场景，并叙述处理过程
explain: 请用自己的话叙述你的实验过程：leader 是怎样选出来的？一次写入从客户端发出到收到 OK，经过了哪些阶段？请写明涉及的节点和 term。
about: |
  数据只存在一台机器上，机器一坏就会丢失。在五台机器上各存一份更安全，但即使有机器发生故障，它们也必须对写入的内容和顺序达成一致。这就是共识问题，Raft 是解决它的一种算法。

  本实验在你的电脑上运行五个真实的 Raft 进程。你将看到 leader 如何选出、leader 故障后会发生什么，以及一次写入如何复制。为了便于观察，时间至少放慢了 25 倍。

steps:
  meet:
    title: 认识五个节点
    goal: |
      先找出 leader，再向一个**不是** leader 的节点写入，观察 {follower:1} 把请求发往何处。

      每个节点都保存一份**日志**，即按序编号的写入记录。写入的顺序由 **leader**（领导者）决定，**follower**（跟随者）照此复制。Raft 给每轮选举编号，这个编号称为 **term**（任期）。
    do:
      - 写入一个值。
    hints:
      - follower 自己不处理写入，但它知道谁是 leader。
      - 示意图上标出了每个节点的角色。
    debrief: |
      客户端可以连接任意节点，follower 会把请求**转发**给 leader。写入顺序只由一个节点决定，五份日志才能保持一致。

      *在真实集群中*，客户端会配置多个地址，一个节点没有响应就换下一个。这里的节点使用 Redis 协议，所以也可以用 `redis-cli -h {follower:1}` 连接。
    says:
      forwarded: follower 收到写入请求，转发给 leader，再把响应返回给客户端。
      forwarded-saw: 还没有写入请求经 follower 转发并得到响应。
      forwarded-look: '`lab client {follower:1} SET {key} {value}` 会通过 follower 写入。'
      asked-the-leader: 你直接写给了 leader {leader}，因此没有发生转发。请改为向 follower 写入。
    predict:
      leader:
        ask: 现在哪个节点是 leader？
        against: 其他节点跟随的不是你选的节点。
        because: 其他节点都承认它是 leader。

  candidacy:
    title: follower → candidate → leader
    goal: |
      五个节点刚刚重启，都是 follower，时间已冻结。请恢复时间，观察其中一个节点如何成为 leader。

      每个 follower 都有一个时长随机的**选举计时器**。计时器超时后，节点成为 **candidate**（候选人）：它开始新的 term，先投自己一票，再向其他节点请求投票。

      大多数步骤都从新集群开始，之前写入的数据不会保留。现在显示的投票来自上一次选举，因为节点把投票保存在磁盘上。
    do:
      - 恢复时间。
    hints:
      - 时间冻结时，什么都不会发生。
      - 多数是指全部五个节点中的半数以上。
    debrief: |
      这就是一次完整的选举（见 Raft 论文 §5.2，Ongaro 与 Ousterhout，2014）：计时器超时后，节点把 term 加一，投自己一票，并向其他节点发送 RequestVote；得到**多数**选票后，它就成为 leader。

      计时器的时长是随机的，通常会有一个节点明显先超时，所以一轮选举就能选出 leader。
    says:
      won: 一个节点成为 candidate，获得选票，并成为该 term 的 leader。
      won-saw: 还没有节点当选。
      still-frozen: 时间仍然冻结，计时器不会超时。
    predict:
      votes:
        ask: 在五个节点的集群中，candidate 需要几票才能当选（包括自己的一票）？
        against: 五个节点中，至少几票才算过半？
        because: 自己的一票再加两票。任意两个多数集合必有公共节点，而每个节点在一个 term 内只投一票，所以一个 term 不会有两个 leader。

  heartbeat:
    title: 心跳与投票请求
    goal: |
      **切断**从 {leader} 到 {follower:1} 的链路，观察 {follower:1} 的选举计时器超时后会发送什么。

      **心跳**是周期性发送的消息，follower 每收到一次就重置计时器。只需切断这一个方向，{leader} 仍然可以收到 {follower:1} 的消息。
    do:
      - 只切断从 {leader} 到 {follower:1} 这一个方向。
      - 等 {follower:1} 成为 candidate、{leader} 退位后，恢复链路。
    hints:
      - 心跳就是不带日志条目的 AppendEntries 消息。
      - 如果一个节点认为 leader 已经故障，它需要向其他节点请求什么？
    debrief: |
      follower 只会**响应**请求。AppendEntries（包括心跳）只由 leader 发送，RequestVote 只由 candidate 发送。

      follower 收不到心跳，就会以更大的 term 发起选举。原 leader 即使工作正常，一看到更大的 term 也会立即退位（§5.1）。
    says:
      silenced: 一个 follower 收不到 {leader} 的心跳，超时后成为 candidate；{leader} 看到更大的 term 后退位。
      silenced-saw: 还没有 follower 因超时而使 {leader} 退位。
      silenced-look: 用 `lab cut --from {leader} --to {follower:1}` 切断链路，再等几秒钟。
      wrong-direction: 你切断的是相反的方向 {follower:1} → {leader}，所以 {follower:1} 仍能收到心跳。
      leads-no-more: '{leader} 已不是 leader，不会再发送心跳。这一步应保持所有节点运行，只切断一条链路。'
      dead: 你停止了一个节点。这一步需要所有节点都在运行，只切断一条链路。
    predict:
      heartbeats:
        ask: 心跳（AppendEntries）由谁发送？
        options:
          leader: leader
          follower: follower
          candidate: candidate
        against: 请观察 AppendEntries 是从哪个节点发出的。
        because: AppendEntries 都由 leader 发出，follower 发送的是 AppendEntriesReply。
      votes:
        ask: RequestVote 由谁发送？
        options:
          leader: leader
          follower: follower
          candidate: candidate
        against: 请观察发送方此时的角色。
        because: 节点先成为 candidate，然后才请求投票。

  kill-leader:
    title: 杀掉 leader
    goal: 杀掉 leader {leader}，观察其余四个节点：谁的计时器先超时？新 leader 的 term 是多少？
    do:
      - 终止 leader 的进程，效果与 `kill -9` 相同。
    hints:
      - 四个节点仍能选出 leader，因为三票就够了。选举需要几秒钟。
      - follower 得不到 leader 故障的通知，只是不再收到心跳。
    debrief: |
      Raft 没有故障通知，follower 只知道自己太久没有收到消息。

      每次选举都会开始新的 term，所以新 leader 的 term 一定更大。原 leader 恢复后，看到更大的 term，就知道自己已被取代。
    says:
      too-few: 剩下的节点太少了。选举至少需要五个节点中的三个。
      only-paused: 你只是暂停了 {leader}，它的进程还在。这一步要求杀掉它。
      killed-a-follower: 你杀掉的是 follower。leader {leader} 仍在发送心跳，所以不会发生选举。
    predict:
      term:
        ask: 新 leader 的 term 会比原 leader 的大吗？
        options:
          'yes': 会
          'no': 不会
        because: candidate 做的第一件事就是把 term 加一。
      notice:
        ask: 其他节点何时发现 leader 已故障？
        options:
          at-once: 连接一断开就发现
          after-timeout: 选举计时器超时的时候
          told: 收到其他节点通知的时候
        against: follower 能区分 leader 故障和网络故障吗？
        because: 连接断开不能说明 leader 已故障，也可能是网络出了问题。

  no-majority:
    title: 五个节点中三个故障
    goal: |
      杀掉包括 leader 在内的三个节点，观察剩下两个节点的 term。

      **等待**其中一个节点发起两次选举，然后检查这一步。检查时会发送一次写入，看看客户端得到什么结果，这需要几秒钟。
    do:
      - 杀掉三个进程，然后等待。
    hints:
      - 两个节点最多能投几票？多数需要几票？
      - 多数是按**全部**五个节点计算的，而不是只算存活的节点。
    debrief: |
      多数按全部五个节点计算。如果只算能连通的节点，网络分成两半时就会选出两个 leader。

      两个节点永远凑不够三票，只能反复发起选举；客户端得到的是错误，而不是虚假的 OK。**Raft 宁可不响应，也不给出错误的结果。**
    says:
      three-down: 三个节点已停止，并且没有 leader。
      three-down-saw: 停止的节点不是三个，或者仍然有 leader。
      refused: 向剩下的节点写入，得到错误或没有响应。
      refused-saw: 还没有节点成为 candidate，或者写入成功了。
      refused-look: 请等其中一个节点成为 candidate 后再检查。
      again-and-again: candidate 没有当选，在新的 term 再次发起选举。
      again-and-again-saw: 还没有 candidate 发起过两次选举。
      again-and-again-look: 请继续等待，每一轮需要几秒钟。
      still-a-majority: 剩下的节点仍然构成多数，{saw:who} 是它们的 leader。请把它也杀掉。
      one-sleeps: '{saw:who} 已暂停，只有一个节点在运行，而这一步需要两个。'
      one-left: 只剩下一个节点了，而这一步需要两个。
      leader-lives: leader 仍在运行。它虽然无法提交日志，但没有见到更大的 term，所以不会退位。请先启动一个 follower，再杀掉 leader。
    predict:
      elect:
        ask: 五个节点中有三个故障，剩下的两个能选出 leader 吗？
        options:
          'yes': 能
          'no': 不能
        because: 当选需要三票，而现在最多只有两票。

  split-vote:
    title: 选票被瓜分
    goal: |
      让**三个**节点在同一个 term 参选，制造一次无人当选的选举。

      原 leader 已停止，还剩四个 follower，时间已冻结。每个 candidate 都会投自己一票，那么一个 candidate 最多能得几票？
    do:
      - 让 {follower:1} 的计时器超时。
      - 让 {follower:2} 的计时器超时。
      - 让 {follower:3} 的计时器超时。
      - 恢复时间，观察 term 的变化。
    hints:
      - 每个节点在一个 term 内只有一票，而四票中的三票已经投出。
      - 选票被瓜分后，要等到某个计时器超时才会有新的动作，这需要几秒钟。
    debrief: |
      选票被瓜分不会造成损害：这个 term 没有 leader，下一个超时的节点会以更大的 term 重新发起选举。

      节点每次都重新随机选取超时时间，所以选票很少连续被瓜分（§5.2）。这正是计时器采用随机时长的原因。
    says:
      split: 多个节点在同一个 term 参选但都未当选，之后的 term 选出了 leader。
      split-saw: 还没有出现先瓜分选票、后选出 leader 的过程。
      one-won: 有一个 candidate 得到三票当选了，选票没有被瓜分。应当先让三个节点的计时器超时，再恢复时间。
      still-frozen: 时间仍然冻结。等到任何 candidate 都无法得到三票时，用 `lab thaw` 恢复时间。
    predict:
      next:
        ask: 选票被瓜分后会怎样？
        options:
          same-term: 在同一个 term 重新投票
          higher-term: 计时器超时后，在更大的 term 重新选举
          never: 集群从此卡住
        against: 同一个 term 内不能改票，而计时器仍在运行。
        because: 同一个 term 内不能改票，所以必须开始新的 term。

  another-wins:
    title: 落选的 candidate
    goal: |
      让**两个**节点在同一个 term 参选，并让其中一个得到另外两个节点的选票。

      原 leader 已停止，时间已冻结。请观察落选的节点：当选者向它发送了什么？它变成了什么角色？
    do:
      - 让 {follower:1} 的计时器超时。
      - 让 {follower:2} 的计时器也在这个 term 超时。
      - 投递最早的一条消息。重复执行，直到某个 candidate 得到另外两个节点的选票。
      - 恢复时间。
    hints:
      - 谁的请求先到，节点就把票投给谁。
      - 心跳中带有 term。只要该 term 不小于 candidate 自己的 term，就说明选举已经结束。
    debrief: |
      至此你已看到 candidate 的全部三种结局：自己当选、无人当选、其他节点当选。

      candidate 收到 AppendEntries 时，如果其中的 term **不小于**自己的 term，就承认发送方是 leader，并退回 follower；否则拒绝这条消息，继续参选（§5.2）。
    says:
      returned: candidate 收到同一 term 的 leader 发来的消息，退回 follower。
      returned-saw: 还没有 candidate 因其他节点当选而退回 follower。
      by-hand: 时间冻结期间，一个 candidate 得到另外两个节点的选票。
      by-hand-saw: 时间冻结期间，还没有 candidate 得到另外两票。
      no-rival: 当选者在该 term 没有对手，或者它得到选票之前时间就恢复了。应当保持时间冻结，让两个计时器超时，再投递其中一个 candidate 的请求。
      one-each: 两个 candidate 各得到一张其他节点的选票，谁也无法当选。应当先投递同一个 candidate 的两条请求，再投递对手的。
      still-frozen: 时间仍然冻结。等某个 candidate 得到另外两个节点的选票后，用 `lab thaw` 恢复时间。
    predict:
      role:
        ask: candidate 收到同一 term 的 leader 发来的 AppendEntries 后，会是什么角色？
        options:
          candidate: 仍是 candidate
          follower: follower
          leader: leader
        against: 一个 term 最多能有几个 leader？
        because: 一个 term 最多只有一个 leader，所以这个 candidate 不可能再当选。

  write:
    title: 一次写入的各个阶段
    goal: |
      在时间冻结时向 leader {leader} 写入，然后逐条投递消息。观察哪一条响应使条目被提交，以及客户端何时收到 OK。

      日志条目**提交**（commit）之后就不会再丢失。节点在自己的数据上执行这个条目，称为**应用**（apply）；论文把这份数据称为*状态机*。
    do:
      - 在后台（`&`）写入，因为响应要稍后才会到达。
      - 投递最早的一条消息。重复执行，直到条目被提交。
    hints:
      - leader 自己的日志算一份，还要几份才构成五个节点的多数？
      - 每个 follower 需要投递两条消息：leader 的请求和 follower 的响应。
    debrief: |
      一次写入依次经过：追加到 leader 的日志、复制到**多数**节点、提交（commitIndex）、应用到状态机（lastApplied），最后才响应客户端。

      个别 follower 暂时没有这个条目也没关系，leader 会一直重发。follower 从下一条 AppendEntries 得知条目已经提交。
    says:
      in-order: 时间冻结期间，leader 依次追加、提交并应用了一个条目。
      in-order-saw: 时间冻结期间还没有条目被提交。
      in-order-look: '`lab log {leader}` 显示 leader 的日志。'
      by-itself: 时间已恢复，消息到达得太快，看不出是哪一条使条目被提交。这一步应保持时间冻结。
      shell-waits: shell 正在等待 OK，而时间冻结时 OK 不会到达。按 Ctrl-C 即可继续，条目仍会留在日志中。
      on-its-way: '{saw:who} 不是 leader，它把写入转发给了 {leader}，这条消息同样需要投递。如果 shell 正在等待，请先按 Ctrl-C。'
    predict:
      copies:
        ask: leader 提交条目时，它已确认有几份日志包含该条目（包括自己的）？
        against: 只要多数节点有了这个条目，leader 就会提交。
        because: 有了第三份就构成多数，leader 立即提交，不再等待另外两个节点。
      order:
        ask: 哪个顺序是正确的？
        options:
          apply-first: 应用 → 提交 → 响应
          commit-first: 提交 → 应用 → 响应
          answer-first: 响应 → 提交 → 应用
        against: 尚未提交的条目仍有可能被覆盖。
        because: 未提交的条目可能被覆盖，所以既不能应用，也不能向客户端确认。

  lost-letter:
    title: 消息丢失
    goal: |
      写入一个值，丢弃发往 {follower:1} 的那条复制消息，然后恢复时间。

      客户端何时收到 OK？{follower:1} 最终又是怎样得到这个条目的？
    do:
      - 时间已冻结，所以在后台写入。
      - 丢弃发给 {follower:1} 的消息。
      - 恢复时间。
    hints:
      - 响应客户端之前要等到多数节点确认，其中必须包括 {follower:1} 吗？
      - leader 记录着每个 follower 的日志复制到了哪里。
    debrief: |
      leader 只等**多数**节点确认就响应客户端，不等最慢的节点。**即使已经响应了客户端**，leader 仍会向落后的 follower 反复重发缺少的条目。重复收到同一条 AppendEntries 没有任何副作用。

      客户端重试则不同，因为第一次请求可能已经执行：重复 `SET` 不改变结果，重复 `INCR` 却可能多加一次。
    says:
      retried: 发给某个 follower 的条目丢失，该条目照常提交，随后被重发。
      retried-saw: 还没有丢失的条目被提交并重发。
      retried-look: '`lab log {follower:1}` 显示该 follower 的日志。'
      nothing-lost: 时间没有冻结，消息来不及丢弃就已到达。请先冻结时间，再写入。
      shell-waits: shell 正在等待 OK，而时间冻结时 OK 不会到达。按 Ctrl-C 即可继续，条目仍会留在日志中。
      on-its-way: '{saw:who} 不是 leader，它把写入转发给了 {leader}，这条消息同样需要投递。如果 shell 正在等待，请先按 Ctrl-C。'
      still-frozen: 时间仍然冻结。丢弃消息后，用 `lab thaw` 恢复时间。
    predict:
      waits:
        ask: 有一个 follower 没收到条目。客户端收到 OK 之前，哪些节点必须有这个条目？
        options:
          all: 全部五个节点
          majority: 多数节点
          slowest: 最慢的节点
        against: 如果是这样，一个慢节点就会拖住整个集群。
        because: 多数节点有了条目，就可以提交并响应，所以个别慢节点不会拖慢集群。

  catch-up:
    title: 崩溃的 follower 重新加入
    goal: |
      杀掉 follower {follower:1}，在它停机期间写入，然后重新启动它。

      观察该 follower 的日志：它是怎样补上错过的条目的？
    do:
      - 杀掉该 follower 的进程。
      - 在它停机期间写入。
      - 重新启动它，磁盘上的数据保持不变。
    hints:
      - 四个节点仍然构成多数，写入可以继续。
      - 顺序很重要：先杀掉，再写入，最后启动。
    debrief: |
      节点把 term、投票和日志保存在磁盘上，角色和提交位置则会在崩溃时丢失，所以它重启后总是 follower。

      每条 AppendEntries 都带有前一个条目的位置（prevLogIndex）。如果 follower 的日志在该位置不匹配，它就拒绝，leader 随即从更早的条目重试；匹配之后，leader 再补发全部缺少的条目（§5.3）。整个过程不需要人工修复。

      下一个实验讨论网络分区与安全性。
    says:
      caught-up: 一个节点停机期间错过了写入，重启后补上了该条目。
      caught-up-saw: 还没有节点在错过写入后补齐日志。
      caught-up-look: '`lab log {follower:1}` 显示该 follower 的日志。顺序是：杀掉、写入、启动。'
      written-before: 写入时所有节点都在运行，没有节点错过条目。请先杀掉一个 follower，再写入，最后启动它。
      too-few: 剩下的节点太少，无法提交。多数至少需要五个节点中的三个。
      killed-the-leader: 你杀掉的是 leader，其他节点要先选出新的 leader。之后请向仍在运行的节点写入。
      still-down: '{saw:who} 仍未启动，无法补齐日志。'
      only-paused: 你只是暂停了 {follower:1}。它的进程和内存都还在，这不算崩溃。
    predict:
      answered:
        ask: 一个 follower 停机时，写入还能提交吗？
        options:
          'yes': 能
          'no': 不能
        because: 多数只需要五个节点中的三个，而现在有四个在运行。
      role:
        ask: 节点刚重启时是什么角色？
        against: 角色不保存在磁盘上，而且停机期间集群可能已经发生变化。
        because: 节点启动时总是 follower。磁盘上只保存 term、投票和日志，不保存角色。
