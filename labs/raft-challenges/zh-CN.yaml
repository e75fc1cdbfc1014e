title: Raft：挑战题
about: |
  本实验给出六个目标，但不给命令。请自行控制五个节点的选举、链路和时钟，任何能达到目标的方法都可以。

  建议先完成作业中的两个 Raft 实验。每道题开始时时间都是冻结的：`lab thaw` 让时间继续，`lab help` 列出其他命令。提示（`Esc h`）由笼统到具体逐条给出；`Esc u` 可以重做本步，不扣分。

steps:
  elect:
    title: 指定 leader
    goal: |
      在**不杀死任何节点**的前提下让 **{b}** 成为 leader，并提交写入 `SET {key} {new}`。

      现在的 leader 是 {a}，时间已冻结。`lab help` 列出了对节点、链路和时钟的各种操作。
    hints:
      - 节点当选需要三个条件：先于其他节点发起选举，能连通多数节点，日志不比它们旧。后两个条件可以用 `lab status` 检查。
      - 时间冻结时，`lab step 节点 timer` 可以让该节点的计时器立即到期。
    debrief: Raft 不偏向任何节点，所以决定了谁先发起选举，也就决定了谁当 leader。etcd 的 leader 转移也是这个原理：原 leader 先把继任者的日志补齐，再通知继任者立即发起选举。
    says:
      leads: '{b} 是唯一的 leader，并得到多数节点的支持。'
      leads-saw: '{b} 不是 leader，或者还没有得到其他节点的支持。'
      none-killed: 没有节点被杀死。
      none-killed-saw: 有节点被杀死过。
      killed: 你杀死了一个节点，本题不允许这样做。
    variants:
      up-to-date:
        hints:
          - 让 {b} 的计时器到期，再让时间继续，然后用 `lab client …` 发送写入。
      behind:
        hints:
          - '{b} 被隔离了，日志少了一个条目，因此得不到选票。请先恢复链路，等 {b} 补齐日志，再冻结时间并让 {b} 的计时器到期。'
        debrief: '{b} 的日志少了一个条目，必须先补齐才能当选。'

  split-vote:
    title: 无人当选的选举
    goal: |
      让 **{b}** 和 **{c}** 参加同一个 term 的选举且**无人当选**，再由之后的 leader 提交 `SET {key} {new}`。

      不能杀死任何节点。时间已冻结。
    hints:
      - 当选需要三票。每个节点在一个 term 内只投一票，candidate 会投给自己。
      - 如果只有两个 candidate，而其余三个节点都能投票，就一定有人当选。可以增加 candidate，或者不让拉票请求到达某个节点。
      - 先对四个 follower 分别执行 `lab step 节点 timer`，再让时间继续。
    debrief: 选票分散只会耽误时间，不会造成错误：这个 term 没有 leader 就结束了。随后每个 candidate 重新随机选取超时时间，因此选票再次分散的可能性很小。
    says:
      split: '{b} 和 {c} 参加了同一个 term 的选举且无人当选，之后的选举产生了 leader。'
      split-saw: 两者没有在同一个 term 成为 candidate，或者该 term 有节点当选，或者此后还没有选出 leader。
      none-killed: 没有节点被杀死。
      none-killed-saw: 有节点被杀死过。
      killed: 你杀死了一个节点，本题不允许这样做。

  survive:
    title: 保住未提交的写入
    goal: |
      在**不重新发送写入**的前提下，让条目 `SET {key} {new}` **被提交**。

      leader {a} 收到这次写入后，还没来得及提交就崩溃了，客户端也已断开。时间已冻结，请先想好对策，再让时间继续。
    hints:
      - 即使节点已停止，`lab log 节点` 也能显示它的日志。新 leader 不会从其他节点获取条目，只会用自己的日志覆盖它们的日志。
      - 必须让持有该条目的节点赢得下一次选举。它的日志更长，所以其他节点愿意投票给它。
    debrief: 新 leader 提交本 term 的第一个条目时，旧条目也随之提交。可见从未得到确认的写入仍然可能生效，所以超时只表示结果未知，客户端不能认定写入已经失败。
    says:
      not-resent: 没有客户端重新发送这次写入。
      not-resent-saw: 有客户端重新发送了这次写入。
      resent: 你重新发送了这次写入，而本题要求保住原来的条目。
      overwritten: 一个没有该条目的节点当选了 leader，并在同一位置提交了其他条目，这次写入已经无法保住。
    variants:
      only-the-leader:
        hints:
          - 只有 {a} 持有该条目。请先启动 {a} 并让它的计时器到期，再让时间继续。
      isolated-follower:
        hints:
          - '{b} 也持有该条目，但被隔离了。请先恢复链路并让 {b} 的计时器到期，再让时间继续。'

  lose:
    title: 丢弃已复制的写入
    goal: |
      让条目 `SET {key} {new}` **从所有日志中消失**，并用 `GET {key}` 读到旧值。

      这个条目已写入两个节点的磁盘，但尚未提交。最后五个节点必须都在运行，且日志完全相同。时间已冻结。
    hints:
      - 只有新 leader 才能删除条目，而且前提是它自己没有这个条目。
      - 没有该条目的三个节点构成多数。它们必须在收到另外两个节点的消息之前选出 leader。
      - 把 {a} 和 {b} 与其他节点隔开，让时间继续，然后向 {c} 发送 `GET`。得到回复后，恢复链路并启动已停止的节点。
    debrief: 条目即使存放在多块磁盘上，也不一定安全。Raft 只保护已提交的条目，而这次写入从未向客户端确认过。节点不会应用未提交的条目，所以读到的是旧值。
    says:
      gone: 五个节点都在运行，日志完全相同，该条目已被覆盖。
      gone-saw: 有节点未运行，或者日志不一致，或者该条目仍然存在。
      gone-look: '`lab status`'
      read: 客户端读取 {key} 得到了 {old}。
      committed: 该条目已被提交，任何 leader 都不会再删除它。

  read:
    title: 向过时的 leader 读取
    goal: |
      在 {a} 成为**过时的 leader** 之后向它发送 `GET {key}`，并让这次读取得到回复。

      能否从 {a} 读到旧值？时间已冻结，请让下面三件事依次发生：

      1. 客户端的 `SET {key} {new}` 得到 `OK`，而 {a} 对此一无所知，仍然认为自己是 leader。
      2. 客户端向 {a} 发送读请求。
      3. **这一次读取**得到一个值。
    hints:
      - leader 只有见到更大的 term 才会退位。不要让它得知新 leader 的存在。
      - '{a} 被隔离期间无法回复，所以读请求必须在后台等待。可以在命令末尾加 `&`，或者冻结时间后使用 `lab send …`。'
      - 隔离 {a}，让时间继续，再通过 {b} 写入。然后向 {a} 发送读请求，不等回复就恢复链路。
    debrief: '{a} 的内存中存着 {old}，却没有返回这个值，因为 leader 在回复读请求之前必须得到多数节点的确认。链路恢复后，{a} 得知了新的 term，把读请求转发给新 leader，所以客户端得到的是 {new}。'
    says:
      asked: '{a} 在写入得到确认之后收到读请求，此后才退位。'
      answered: 这次读取返回了 {new}。
      answered-saw: '{a} 作为 leader 收到的读请求还没有返回 {new}。'
      stepped-down: '{a} 还没收到读请求，就已经不是 leader 了。'

  faulty-voter:
    title: 找出违规投票的节点
    goal: |
      设法让唯一有缺陷的 follower **投出本应拒绝的选票**，然后杀死它，且不能杀死其他节点。

      集群平稳运行时，这个缺陷不会暴露，所以你需要安排一次选举，让它的表现与其他节点不同。时间已冻结；`lab exchange …` 会显示每个拉票请求及其回复。
    hints:
      - 节点在两种情况下必须拒绝投票：本 term 已经投过票，或者 candidate 的日志比自己的旧。请逐条检验。
      - 检验第一条规则，可以让两个节点在同一个 term 成为 candidate。检验第二条规则，可以让一个节点错过一次写入，再让它发起选举。如果所有节点都表现正常，请换一个 candidate 再试。
    debrief: 只要不发生故障，投票规则中的缺陷就不会暴露。因此，测试真实的 Raft 实现时也采用你刚才的方法：主动构造罕见的时序，而不是等它出现。
    says:
      removed: 有缺陷的节点已停止，其他节点都没有被杀死过。
      removed-saw: 有缺陷的节点仍在运行，或者有其他节点被杀死过。
      removed-look: ''
      innocent: 你杀死了一个遵守规则的节点。
      caught: 有缺陷的节点投出了一张违反规则的选票。
      caught-saw: 还没有观察到有缺陷的节点违反规则。
    variants:
      stale-log:
        hints:
          - 有缺陷的节点不比较日志。让 {b} 错过一次写入，再让它的计时器到期，看看哪个节点投票给它。
        debrief: '{e} 把票投给了日志落后的 candidate。这样选出的 leader 可能覆盖已提交的条目。'
      two-votes:
        hints:
          - 有缺陷的节点会在一个 term 内多次投票。让 {b} 和 {c} 的计时器都到期，看看哪个节点给两者都投了票。
        debrief: '{e} 在一个 term 内投了两票。这可能使同一个 term 出现两个 leader。'
