# `terrarium raft`: testing a student's own node.

help-raft = 用任意语言编写并测试你自己的 Raft 节点
help-raft-examples =
    示例：
      terrarium raft new python mynode; cd mynode
      terrarium raft test -- python3 node.py
      terrarium raft test --stage voting --watch -- python3 node.py
help-raft-new = 生成起始代码：消息循环已写好，Raft 由你实现
help-raft-new-language = 编程语言
help-raft-new-dir = 写入的目录
help-raft-test = 分阶段测试节点，并指出它违反的规则
help-raft-test-stage = 只运行这个阶段
help-raft-test-seed = 故障序列的随机数种子 [默认：随机]
help-raft-test-runs = 最后一个阶段的故障序列数量 [默认：30，使用真实时钟时为 2]
help-raft-test-wall_clock = 不使用确定性模式，按真实时钟运行节点
help-raft-test-mapping = YAML 文件，指明你的节点为 Raft 各字段使用的名称
help-raft-test-see = 让节点可以读取宿主机的另一个目录；可多次指定
help-raft-test-json = 以 JSON 格式输出结果
help-raft-test-watch = 当前目录中的文件变化时重新测试
help-raft-test-command = 启动一个节点的命令

own-starter = 请在 { $file } 中编写节点。测试时在 { $dir } 中运行：{ $command }
own-watching = 正在等待文件变化。按 Ctrl-C 退出。
own-bad-mapping = { $file } 不是有效的映射文件（{ $why }）；每行的格式应为 `prev_log_index: myName`
own-folder-hidden = { $dir } 不能安全地共享，因此节点看不到它。请将节点移到单独的目录中，例如 ~/mynode。
own-passed = 通过
own-failed = 失败
own-skipped = 已跳过
own-all-passed = 所有测试均已通过（种子 { $seed }）。
own-no-violation = 未发现违规，但有部分内容未测试（种子 { $seed }）。
own-messages = 消息：
own-last-messages = 共 { $all } 条消息，最后 { $shown } 条如下：
own-stderr = 标准错误输出：
own-repeats = 第二次运行得到了完全相同的消息。可用 --seed { $seed } 重现。
own-moment = 在界面中回放：terrarium demo --from { $file }
own-severity-safety = 违反安全性：
own-severity-liveness = 无法推进：
own-severity-program = 程序错误：
own-severity-deviation = 无害的偏差：
own-severity-not_tested = 未测试：
own-deterministic = 节点以确定性模式运行。
own-wall-clock = 节点使用真实时钟运行，失败会被记录，但不一定能重现。
own-strict = 该节点只有在 `init` 消息和节点名与 Maelstrom 完全一致时才能启动。它自己的输出把 n1 称为“n0”，把 n2 称为“n1”，依此类推。
own-understood = 已识别 { $kinds }。第一条日志的索引是 { $first }。

# Things that could not be tested
own-not-understood = 无法理解节点的消息（未能识别 { $part }），因此只检查客户端的操作历史。可用 --mapping 指定字段名。
own-inconclusive = 节点对模拟的对端没有做出预期的响应，检查“{ $script }”未能得出结论。
own-keeps-state = 新启动的节点保留了上一次运行的状态，因此只检查客户端的操作历史。请把节点的文件保存在 `init` 给出的 `data_dir` 文件夹中。
own-exited-in-script = n1 在检查“{ $script }”期间退出。这可能是节点的错误，也可能是模拟的消息不符合它的格式。它在标准错误中输出的最后一行是：{ $stderr }
own-no-disk = 节点没有向磁盘写入任何内容，因此不测试重启。
own-history-too-large = 客户端的操作历史过大，无法检查线性一致性。
own-not-deterministic = 相同的输入产生了不同的消息，因此无法精简导致失败的消息序列。请只使用测试程序提供的时间和随机数，并在收到 `init` 时重置全部状态。

# Broken programs
own-cannot-start = 无法运行 { $program }（{ $why }）。请安装该程序或修正命令；如果它不在 /usr 或当前目录中，请加上 --see DIR。
own-exited = { $node } 在输入关闭之前就退出了（{ $status }）。如果它向标准错误输出了内容，会显示在下方。
own-closed-output = { $node } 关闭了标准输出。请保持打开，用于发送消息。
own-no-init = { $node } 在 10 秒内没有用 `init_ok` 回复 `init`。请确认每条消息之后都刷新了标准输出。
own-no-done = { $node } 在 10 秒内没有完成一步。确定性模式下，每处理一条输入都必须发送 `done`。请检查是否有死循环。
own-not-a-message = { $node } 输出的一行不是包含 src、dest 和 body 的 JSON 对象。调试信息请写到标准错误。该行内容：{ $line }
own-long-line = { $node } 输出了超过 1 MiB 的一行。每条消息应以换行符结束。
own-flood = { $node } 发送的消息过多（上限为每步 10,000 条，每次运行 500,000 条或 128 MiB）。请检查是否有不停发送的循环。
own-not-reading = { $node } 不再读取输入，已积压 16 MiB。请检查是否发生死锁。

# Basic steps
own-grant-vote = n1 的日志为空且尚未投票，却没有投票给 n2。图 2 RequestVote 规则 2：尚未投票且候选人的日志足够新时，应当投票。
own-accept-entries = n1 没有接受与其日志匹配的 AppendEntries。图 2 AppendEntries 规则 3、4：保存新条目并回复成功。
own-accept-heartbeat = n1 确认了日志条目，随后却没有接受一条心跳，而该心跳的 prevLogIndex 正是其中的最后一条。图 2 AppendEntries 规则 4：追加新条目。第一条日志的索引是 1。
own-start-election = n1 在 15 秒内没有收到 leader 的消息，却没有请求投票。图 2 Followers：选举超时后应成为 candidate。
own-become-leader = n1 获得了多数票，却没有发送 AppendEntries。图 2 Candidates、Leaders：应成为 leader 并立即发送心跳。
own-send-heartbeats = n1 担任 leader 期间停止了发送 AppendEntries。图 2 Leaders：空闲时应重复发送心跳。
own-commit-write = 两个 follower 确认了所有 AppendEntries，n1 却没有用 write_ok 回复客户端的写入。图 2 Leaders：追加、复制、提交、应用，然后回复。
own-compare-and-set = 键的值为 1。n1 应当用错误 22 回复 cas(2, 3)，用 cas_ok 回复 cas(1, 2)，但实际并非如此。

# Rules
own-one-vote = n1 在任期 100 中既投票给 n2，又投票给 n3，两者都可能成为 leader。图 2 RequestVote 规则 2：每个任期最多投票给一个候选人。
own-higher-term = n1 在任期 100 投票给 n2 后，拒绝了 n3 在任期 200 的请求。图 2 All Servers：处理请求之前，应先采用更高的任期并清空 votedFor。
own-stale-candidate = n1 处于任期 200，却同意了任期 50 的投票请求。图 2 RequestVote 规则 1：应拒绝来自旧任期的请求。
own-repeated-vote = n1 已投票给一个候选人，却拒绝了该候选人重发的请求。按图 2 RequestVote 规则 2 应当同意，以应对回复丢失的情况。
own-stale-leader = n1 处于任期 100，却接受了任期 50 的 AppendEntries。图 2 AppendEntries 规则 1：应拒绝来自旧任期的请求。
own-consistency-check = n1 有三条任期 100 的日志，却接受了一条 AppendEntries，其中声明的前一条日志是第 { $index } 条、任期 { $term }。图 2 AppendEntries 规则 2：日志中没有该条目时必须拒绝，心跳也不例外。
own-refused-but-stored = n1 拒绝了一条 AppendEntries，之后却确认自己拥有其中的条目。图 2 AppendEntries 规则 2：拒绝后不得改动日志。
own-duplicate-append = n1 两次收到第 1、2 条日志，之后确认自己拥有第 4 条。图 2 AppendEntries 规则 4：只追加日志中还没有的条目。
own-late-append = n1 确认第 1 至 3 条日志后，收到一条迟到的、只含第 1 条的 AppendEntries，于是丢弃了已确认的条目。图 2 AppendEntries 规则 3：只有发生冲突时才删除条目。
own-conflict = n1 接受了新的第 2 条日志，该条目与原有的第 2 条冲突，但 n1 的日志并未以新条目结尾。图 2 AppendEntries 规则 3：应删除冲突的条目及其后的所有条目。
own-up-to-date-term = n1 的最后一条日志属于任期 100，却投票给了日志更长但最后任期为 50 的候选人。5.4.1 节：先比较最后一条日志的任期，相同时才比较长度。
own-up-to-date-length = n1 有三条任期 100 的日志，却投票给了只有一条日志的候选人。5.4.1 节：最后任期相同时，候选人的日志不能比自己的短。
own-newer-log-refused = 候选人的日志较短，但最后一条的任期较大，n1 却拒绝了它。按 5.4.1 节，候选人的日志较新。只有当 n1 被设计为“有 leader 时忽略候选人”，这次拒绝才合理。
own-majority-vote = 没有任何节点投票给 n1，它却成为了 leader。图 2 Candidates：只有获得多数票才能成为 leader。
own-new-election = n1 的选举没有结果，但它在 15 秒内没有再次发起选举。图 2 Candidates：选举超时后应发起新的选举。
own-timer-reset = n1 在 15 秒内只收到旧任期的请求，却始终没有发起选举。图 2 Followers：只有收到当前 leader 的消息、投出选票或自己发起选举时，才重置选举计时器。
own-stale-vote = n1 把上一次选举中迟到的选票计算在内，成为了 leader。图 2 Candidates：选票只在发起该次投票的任期内有效。
own-duplicate-vote = 在五节点集群中，n1 两次收到 n2 的选票后成为了 leader。图 2 Candidates：每个节点的选票只能计算一次。
own-step-down = n1 收到任期更高的回复后仍在担任 leader。图 2 All Servers：任何请求或回复的任期更高时，都应转为 follower。
own-majority-commit = 没有任何 follower 确认，n1 就回复写入成功。图 2 Leaders：只有多数节点保存了条目后才能回复。
own-follower-commit = 新 leader 只确认了 n1 的第 1 条日志，n1 却提交了旧的第 2、3 条。图 2 AppendEntries 规则 5：commitIndex 不能超过该消息涵盖的最后一条日志的索引。
own-match-index = n2 只确认了两次写入中的第一次，n1 却回复第二次也已成功。图 2 Leaders：matchIndex 应根据回复所对应的请求来设置，而不是根据当前日志或 nextIndex。
own-old-term-commit = n1 仅凭多数节点已保存就提交了旧任期的条目，而之后的 leader 仍可能覆盖这些条目（图 8）。图 2 Leaders：只有当前任期的条目才能通过统计副本数来提交。
own-stale-ack = n1 只收到一条旧任期的迟到确认（对应的条目已被替换），就回复写入成功。5.1 节：应忽略来自旧任期的回复。
own-apply-once = n1 多次应用了同一个 compare-and-set。图 2 All Servers：递增 lastApplied，每个条目只应用一次。
own-repeated-reply = n1 多次回复了同一个请求。请确认每个条目只应用一次。
own-persist-vote = n1 在任期 200 投票给 n3，重启后又在同一任期投票给 n2。图 2 State：回复之前必须持久化 currentTerm 和 votedFor。
own-persist-log = n1 确认了三条日志，重启后却丢失了它们。图 2 State：回复之前必须持久化日志。

# Cluster runs
own-election-safety = { $first } 和 { $second } 都在任期 { $term } 中担任了 leader。图 3 Election Safety：每个任期最多只有一个 leader。
own-leader-completeness = 第 { $index } 条日志已以任期 { $committed } 提交，但任期 { $term } 的 leader { $node } 在该位置上的条目属于任期 { $found }。图 3 Leader Completeness：之后的 leader 必须拥有所有已提交的条目。
own-linearizable-read = 客户端在 { $node } 上读到键 { $key } 的值为 { $value }，但之前的操作已将该键的值设为 { $possible }，且没有并发写入能解释这一结果。第 8 节：读操作必须满足线性一致性。
own-linearizable-cas = { $node } 接受了一个 compare-and-set，它要求键 { $key } 的值为 { $value }，但之前的操作已将该键的值设为 { $possible }。第 8 节：操作必须满足线性一致性。
own-no-progress = 三个节点在无故障的网络中 30 秒内未能完成客户端的写入。节点必须自己选出 leader 并保存数据，不能使用 Maelstrom 的 lin-kv 服务。
own-no-progress-in-majority = 一个节点被隔离后，另外两个节点在 30 秒内未能完成客户端的写入。第 2 节：相互连通的多数节点必须保持可用。
own-no-progress-after-faults = 故障已经结束，但集群在 30 秒内未能完成客户端的写入。图 2 Leaders：应重试 AppendEntries，并在被拒绝后减小 nextIndex。

help-raft-example = 把 Terrarium 自带的 Raft 作为节点运行，以便查看测试通过时的输出或正常工作的集群
help-raft-watch = 在界面中运行你的节点的三个实例，并可注入故障
help-raft-watch-mapping = { help-raft-test-mapping }
help-raft-watch-see = { help-raft-test-see }
help-raft-watch-command = { help-raft-test-command }

# The guide of `terrarium raft watch`
own-guide-brief = n1 至 n3 运行的是你的节点。可以试试 `lab client n1 SET x 5`、`lab kill n1` 或 `lab cut n1 n2,n3`。
own-guide =
    n1、n2、n3 运行的是你的节点，它们的角色和日志根据消息推断得出。向 leader 发送请求：

    `lab client n1 SET x 5`

    制造故障，再修复：

    `lab kill n1`
    `lab start n1`
    `lab cut n1 n2,n3`
    `lab heal`

own-starter-here = 请在 { $file } 中编写节点，然后运行以下命令进行测试：{ $command }
own-stage-passed = 所选阶段已通过（种子 { $seed }）。去掉 --stage 可运行所有阶段。
own-moment-inside = 如需回放失败过程，请在此文件夹中另开一个终端并运行：terrarium demo --from { $file }
