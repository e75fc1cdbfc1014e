title: 'Raft：自己写一个节点'
about: |
  在本实验中，你将编写一个 Raft 节点，由 Terrarium 分阶段测试。测试失败时，它会指出节点违反了哪条规则，并列出作为证据的消息。请随时对照 Raft 论文（raft.github.io/raft.pdf）的图 2。完成本实验预计需要几个小时。

  你的代码保存在主目录下的 `raft-node` 文件夹中，可以用自己的编辑器修改。重做步骤或重置实验都不会改动该文件夹。

steps:
  startup:
    title: 创建节点
    goal: |
      用 `terrarium raft new python .`（也可以选 `go` 或 `rust`）生成初始代码。初始代码负责逐行收发 JSON 消息，Raft 部分由你实现。

      当前 shell 位于主目录下的 `raft-node` 文件夹。请用自己的编辑器打开其中的新文件，文件开头的注释说明了消息格式。本实验不使用示意图，按 Esc 再按 `z` 可以放大 shell。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage startup -- python3 node.py`
    hints:
      - >-
        如果 `raft new` 提示文件已存在，说明你之前的代码还在，直接运行测试即可。
      - >-
        实验环境没有网络，Rust 节点请在另一个终端中用 `cargo build` 编译。
    debrief: >-
      初始代码使用的时间、随机数和磁盘都由测试程序提供，因此失败的测试可以精确重现。
    says:
      startup: 在对你的节点的最近一次测试中，`startup` 阶段已通过。
      startup-saw: 本步骤开始以来，`startup` 阶段尚未通过。
      startup-look: '`cat /tmp/raft-test/startup`'

  voting:
    title: 投票
    goal: |
      用 `request_vote_res` 回复 `request_vote`。**任期**（term）是带编号的选举周期。每个任期最多投一票，并拒绝来自旧任期的请求。请求的任期更高时，先更新自己的任期并清除投票记录。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage voting -- python3 node.py`
    hints:
      - >-
        收到任期更高的消息时，先更新自己的任期并清除投票记录，再处理消息。
      - >-
        如果已获得你选票的候选者再次请求，应再次同意。
    debrief: >-
      任意两个多数派至少有一个公共节点，而该节点只投一票，所以每个任期最多有一个 leader。
    says:
      voting: 在对你的节点的最近一次测试中，`voting` 阶段已通过。
      voting-saw: 本步骤开始以来，`voting` 阶段尚未通过。
      voting-look: '`cat /tmp/raft-test/voting`'
      example: 你测试的是内置的示例节点。本步骤需要测试你自己的节点。

  following:
    title: 跟随 leader
    goal: |
      用 `append_entries_res` 回复 `append_entries`。只有自己的**日志**中存在 `prev_log_index` 和 `prev_log_term` 所指的条目时，才接受新条目。从现在起，只投票给日志至少和自己一样新的候选者。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage following -- python3 node.py`
    hints:
      - >-
        消息可能迟到或重复。只有新条目与已有条目索引相同而任期不同时，才删除已有条目。
      - >-
        比较两份日志时，先比较最后一条的任期，任期相同时再比较长度。
    debrief: >-
      一致性检查保证：如果两份日志含有同一条目，那么它们在该条目之前的内容也完全相同。
    says:
      following: 在对你的节点的最近一次测试中，`following` 阶段已通过。
      following-saw: 本步骤开始以来，`following` 阶段尚未通过。
      following-look: '`cat /tmp/raft-test/following`'

  campaigning:
    title: 发起选举
    goal: |
      如果在随机的 150 至 300 毫秒内没有收到 leader 的消息，就增加任期，给自己投票，并向其他所有节点发送 `request_vote`。选举没有结果时，再发起一次。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage campaigning -- python3 node.py`
    hints:
      - >-
        记录一个截止时间，每次 tick 时与当前时间比较。
      - >-
        只有收到当前 leader 的消息、投出选票或发起选举时，才重置截止时间。
      - >-
        用集合记录投票者，并且只统计当前任期的回复。
    debrief: >-
      超时时间是随机的，因此通常会有一个节点先于其他节点发起选举。
    says:
      campaigning: 在对你的节点的最近一次测试中，`campaigning` 阶段已通过。
      campaigning-saw: 本步骤开始以来，`campaigning` 阶段尚未通过。
      campaigning-look: '`cat /tmp/raft-test/campaigning`'

  leading:
    title: 担任 leader
    goal: |
      获得多数选票后成为 leader，每 50 毫秒向其他所有节点发送一次 `append_entries`，这些消息称为**心跳**。收到任期更高的任何消息时，退回 follower。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage leading -- python3 node.py`
    hints:
      - >-
        回复中也带有任期。请在检查请求任期的同一处检查它。
    debrief: >-
      曾被隔离的 leader 收到第一条回复时，就会得知集群已进入更新的任期。
    says:
      leading: 在对你的节点的最近一次测试中，`leading` 阶段已通过。
      leading-saw: 本步骤开始以来，`leading` 阶段尚未通过。
      leading-look: '`cat /tmp/raft-test/leading`'

  committing:
    title: 提交条目
    goal: |
      把客户端的每个 `read`、`write` 和 `cas` 请求追加到日志，并发送给 follower。条目被多数节点保存后即为**已提交**。按顺序应用已提交的条目，然后回复客户端。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage committing -- python3 node.py`
    hints:
      - >-
        根据回复中的 `match_index` 更新 follower 的进度。被拒绝后，改为发送更早的条目。
      - >-
        只对当前任期的条目统计副本数（见论文图 8）。
      - >-
        follower 最多提交到 leader 的这条消息所覆盖的最后一个条目。
    debrief: >-
      你的节点现在已是一个多副本键值存储。在另一个终端运行 `terrarium raft watch -- python3 node.py`，可以在屏幕上观察三个节点。
    says:
      committing: 在对你的节点的最近一次测试中，`committing` 阶段已通过。
      committing-saw: 本步骤开始以来，`committing` 阶段尚未通过。
      committing-look: '`cat /tmp/raft-test/committing`'

  faults:
    title: 应对网络故障
    goal: |
      现在由三个节点为客户端提供服务，期间网络会发生分区，消息会丢失、延迟和重复。客户端的操作历史必须满足**线性一致性**，即看起来数据只有一份。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage partitions -- python3 node.py`

      `terrarium raft test --stage reordering -- python3 node.py`
    hints:
      - >-
        被隔离的 leader 不知道自己已被取代，所以读请求也要经过日志。
      - >-
        错误 11 表示请求永远不会生效，不要对已写入日志的请求返回该错误。
    debrief: >-
      无论网络如何异常，Raft 都能保证安全；只要多数节点能够通信，集群就能继续工作。
    says:
      partitions: 在对你的节点的最近一次测试中，`partitions` 阶段已通过。
      partitions-saw: 本步骤开始以来，`partitions` 阶段尚未通过。
      partitions-look: '`cat /tmp/raft-test/partitions`'
      reordering: 在对你的节点的最近一次测试中，`reordering` 阶段已通过。
      reordering-saw: 本步骤开始以来，`reordering` 阶段尚未通过。
      reordering-look: '`cat /tmp/raft-test/reordering`'

  restart:
    title: 应对崩溃
    goal: |
      用初始代码中的 `save` 函数保存任期、投票记录和日志，并在节点启动时恢复。不保存任何内容的节点无法通过本步骤。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage restart -- python3 node.py`
    hints:
      - >-
        先保存，再发送依赖这次修改的回复。
      - >-
        提交索引不必保存，leader 会重新发送。
    debrief: >-
      投票和确认都是承诺，必须先写入磁盘，再告知其他节点。
    says:
      restart: 在对你的节点的最近一次测试中，`restart` 阶段已通过。
      restart-saw: 本步骤开始以来，`restart` 阶段尚未通过。
      restart-look: '`cat /tmp/raft-test/restart`'

  random:
    title: 应对所有故障
    goal: |
      最后一个阶段用 30 种随机调度组合所有故障。如果某种调度导致违反安全规则，测试程序会把它缩减为少量消息。

      然后运行测试（使用 Go 或 Rust 时，在 `--` 之后写编译好的程序）：

      `terrarium raft test --stage random -- python3 node.py`
    hints:
      - >-
        加上 `--seed` 和失败时显示的数字，可以重现那次运行。
      - >-
        在另一个终端运行 `terrarium demo --from raft-failure.moment`，可以在屏幕上回放失败过程。
    debrief: >-
      你的节点已通过所有阶段。加上 `--runs 500` 可以查找更罕见的错误。
    says:
      random: 在对你的节点的最近一次测试中，`random` 阶段已通过。
      random-saw: 本步骤开始以来，`random` 阶段尚未通过。
      random-look: '`cat /tmp/raft-test/random`'
