# The screen.

app-title = Terrarium
app-tagline = 玻璃缸里的分布式系统
list-empty = 正在加载实验
list-failed = 以下实验无法加载：
opening = 正在启动实验环境
too-small = 终端是 { $size }，至少需要 60x20。
more = 还有 { $n } 行
more-names = 还有 { $n } 项
world-ended = 实验环境已停止，请重新打开实验。
clock-full = 全速
clock-slow = 慢速 1/{ $n }
clock-frozen = 时间已冻结

# 窗格
pane-events = 事件

guide-finished = 本实验已完成。按 Tab 返回列表，再按 R 生成报告。
guide-finished-tell = 本实验已完成。按 Tab 返回列表，再按 E 撰写实验说明，按 R 生成报告。
guide-preparing = 正在准备这一步
guide-showing = 正在演示解法
guide-stuck = 无法准备这一步的环境：{ $why }
question-missed = 不对。
question-noted = 已记录。{ $then }
page-why = 为什么？前因后果
check-running = 正在检查
check-missing = 预期：{ $text }
check-saw = 实际：{ $text }
check-passed = 通过
check-shown = 解法演示完毕。按 Esc u 自己再做一遍，可得一半分数。
check-failed = 尚未通过

cluster-empty = 还没有节点在运行。启动节点：lab nodes 3
role-leader = leader
role-candidate = candidate
role-follower = follower
role-down = 已停机
role-paused = 已暂停

events-empty = 暂无事件。

shell-ended = shell 已退出。按 Enter 重新启动。

# 联合挂载、卷、容器
who-what = { $who }：{ $what }
union-empty = 还没有联合挂载。联合挂载把多个目录（称为分支）合并为一个。
union-head = 联合挂载合并了 { $branches } 个分支。
union-rest = 同名文件以最上层（图中最左侧）的分支为准。
union-seen = 合并视图
union-gives = 可见
union-merged = 合并
union-hidden = 被遮盖
union-removed = 已删除
volume-volume = （卷 { $volume }）
volume-mount-dead = 客户端进程已退出，无法访问 { $volume }
volume-mount-paused = 客户端进程已暂停，访问 { $volume } 会阻塞
volume-unmounted = 未在本机挂载
volume-brick = brick
volume-brick-down = ✗ 已停止
volume-brick-paused = ✗ 已暂停
volume-created = { $volume } 已创建，尚未启动。
volume-created-rest = 启动 brick：gluster volume start { $volume }
volume-stopped = { $volume } 已停止。
volume-stopped-rest = 重新启动 brick：gluster volume start { $volume }
volume-split = { $divided } 上的 { $path } 内容不一致。
volume-split-rest = 这种情况称为脑裂（split-brain）。
volume-heals = { $whom } 上有 { $files } 个文件已过期。
volume-heals-rest = 自愈进程会用最新的副本修复其余副本。
volume-whole = { $volume } 状态正常。
volume-whole-rest = 每个文件都有 { $all } 份副本。
volume-spread = { $volume } 正在运行。
volume-spread-rest = 每个文件只存放在一个 brick 上，由文件名的哈希值决定。
volume-down = { $down } 上的 brick 已停止。
volume-goes-on = { $all } 个副本中有 { $up } 个在线，仍可正常读写。
volume-lacks = { $all } 个副本中只有 { $up } 个在线，未达到法定数量，无法读写。
volume-lost = 存放在其中的文件暂时无法访问。
volume-behind = { $whom } 错过了 { $files } 个文件的更新，其他副本已将其标记为待修复。
volume-unknown = { $path } 是绕过卷直接写入 brick 的，不会被复制。
volume-moved = 数据迁移：已扫描 { $scanned } 个文件，已迁移 { $files } 个
volume-empty = 还没有存储服务器在运行。
volume-split-why = 无法判断哪个副本较新，需要人工或按策略选择。
copy-old = 过期
copy-split = 脑裂
copy-missing = 缺失
copy-link = 链接
copy-unknown = 直接写入
container-empty = 还没有容器。
container-brick = { $name } 绕过卷直接写入 brick，数据不会被复制。
container-summary = { $count } 个容器，{ $running } 个在运行。
container-summary-rest = 每个容器都有独立的根目录、进程和主机名。
container-sees = 容器内的 /
container-stopped = 已停止
container-running = 运行中
container-starting = 启动中
container-stopping = 停止中
container-frozen = 已冻结
container-own = 已写入 { $bytes }
container-old-root = 启动早于根目录的挂载，因此看不到该挂载
container-other-root = 正在写入 { $other } 的根目录
container-old-mount = ✗ 启动后 { $source } 被重新挂载，容器看不到新的挂载
container-nothing = 尚未写入内容
container-inside = 正在运行：{ $command }
container-volume = 卷，来自 { $source }
container-wrong = 这是 brick 而不是卷：{ $source }
container-dead = ✗ { $source } 的客户端已退出
container-mount = { $source }
pool-none = { $count } 台服务器，尚未互联。
pool-none-rest = 它们还没有组成存储池。
pool-part = { $alone } 尚未加入存储池。
pool-part-rest = 其余服务器已在同一个存储池中。
pool-whole = { $count } 台服务器组成了一个存储池。
pool-whole-rest = 池中还没有卷。
pool-why = 卷由 brick 组成；brick 是存储池中某台服务器上的一个目录。
pool-alone = 尚无 peer
pool-knows = peer：{ $who }
request-empty = 向卷写入数据后，这里会显示请求经过的各层。
request-head = { $what } { $path }
request-rest = 正在逐层向下传递。
request-done = 已写入磁盘。
request-why = 高亮显示的是当前所在的层。
does-vfs = 内核接收系统调用
does-fuse = 内核转交给用户态
does-write-behind = 合并小块写入
does-dht = 按文件名选 brick
does-afr = 保持各副本一致
does-client = 与 brick 通信
fop-INODELK = 加锁
fop-ENTRYLK = 加锁
fop-XATTROP = 标记
fop-WRITE = 写入
fop-CREATE = 新建
fop-MKDIR = 新建
fop-STAT = 查询属性
fop-LOOKUP = 查找
way-write = write(2)：{ $size } 字节
way-make = { $call }
way-fuse = 经 /dev/fuse 交给客户端
way-buffered = 已缓冲，程序继续运行
way-sends = 向下传递 { $size } 字节
way-cached = 位于 { $subvolume }
way-hashed = { $hash }：{ $subvolume }
way-entrylk = 给名字加锁
way-inodelk = 给文件加锁
way-pre-op = 先标记，发往 { $count }/{ $of } 个副本
way-copies = 发往 { $count }/{ $of } 个副本
way-done = 所有副本均已写入
way-missed = 已记录 { $who } 未写入
way-too-few = 失败：写入成功的副本太少
way-refused = 所有副本均写入失败
way-post-op = 清除标记并解锁
way-network = 发送：{ $fops }
way-arrives = 收到：{ $fops }
way-disk = { $calls }
ev-union-branches = { $because ->
    [mount] 挂载了 { $at }
   *[other] { $at } 的分支已变更
}
ev-union-unmounted = 卸载了 { $at }
ev-union-placed = 在分支 { $branch } 上创建了 { $path }（{ $policy }）
ev-union-copied-up = { $path } 从分支 { $from } 复制到分支 { $to }（{ $bytes }）
ev-union-whiteout-made = 分支 { $branch } 上的 whiteout 隐藏了 { $path }
ev-union-whiteout-removed = 移除了分支 { $branch } 上 { $path } 的 whiteout
ev-union-made-opaque = 分支 { $branch } 上的 { $path } 被标记为 opaque，下层内容不再可见
ev-union-removed = { $path } 已删除
ev-union-renamed = 在分支 { $branch } 上把 { $from } 改名为 { $to }
ev-union-changed-directly = { $at } 的分支被直接修改，绕过了联合挂载
ev-volume-volume = 卷 { $name }：{ $status }，replica { $replica }
ev-volume-deleted = 删除了卷 { $volume }
ev-volume-healed = 修复 { $path } 的{ $kind ->
    [data] 内容
    [metadata] 属性
   *[entry] 目录项
    }，从 { $from } 到 { $to }，{ $bytes }
ev-volume-split-brain = 脑裂：{ $path } 的{ $kind ->
    [data] 内容
    [metadata] 属性
   *[entry] 目录项
    }
ev-volume-crawled = 自愈：已修复 { $healed } 项，剩余 { $left } 项
ev-volume-placed = { $name } 按哈希值分配到 { $subvolume }
ev-volume-moved = { $path } 已从 { $from } 迁移到 { $to }
ev-volume-disconnected = 与 { $brick } 的连接已断开
ev-volume-task = { $volume } 数据迁移：已迁移 { $files } 个文件，已扫描 { $seen } 个
ev-container-created = 用 { $template } 模板创建，{ $bytes }
ev-container-attached = 在容器内执行：{ $command }
ev-container-detached = 容器内的命令已退出
ev-container-destroyed = 已删除

# 浮层
why-older = （更早的原因未知）
why-before = 此前的操作：
why-broken = 当时存在的故障：
why-majority = 当时 { $all } 个节点中最多只有 { $most } 个在运行且互相连通。选出 leader 或提交条目都需要多数节点（{ $need } 个）。
why-logs = 当时双方的日志：
why-log-ends = 最后一条：第 { $index } 条，term { $term }
theme-dark = 深色主题
theme-light = 浅色主题
theme-contrast = 高对比度

# 按键，帮助里的说法
where-list = 实验列表
where-typing = 命令行为空时
where-menu = 先按 Esc，再按快捷键
seconds-ago = { $n } 秒前
keys-arrows = 方向键
verb-take = 填入建议的命令
verb-answer = 回答问题
verb-node = 选择节点
verb-help = 查看所有按键
verb-lend = 快捷键前缀
verb-page-down = 向下翻阅指南
verb-page-up = 向上翻阅指南
verb-shell-up = 向上滚动 shell
verb-shell-down = 向下滚动 shell
verb-check = 检查这一步，或取消检查
verb-hint = 查看提示，扣 10% 分数（回车确认）
verb-next = 下一步
verb-undo = 重做这一步（回车确认）
verb-reset = 重做整个实验（回车确认）
verb-solve = 演示解法（回车确认）
verb-freeze = 冻结或恢复时间
verb-zoom = 缩放：shell、图、全部窗格
verb-turn = 切换窗格
verb-kill = 终止所选节点（kill -9）
verb-start = 启动所选节点
verb-cut = 断开所选节点
verb-heal = 恢复所选节点或全部节点的连接
verb-why = 解释刚才的事件
verb-time = 回看
verb-decisive = 慢放关键时刻
verb-share = 把这一刻保存为文件（回车确认）
verb-hall = 开启或关闭演示模式
verb-language = English
verb-theme = 切换主题
verb-redraw = 重绘屏幕
verb-suspend = 挂起（用 fg 恢复）
verb-back = 退出
verb-open = 打开实验
verb-tell = 撰写实验说明
verb-report = 生成报告
verb-up = 上移
verb-down = 下移

# 最后一行用的短说法
short-take = 填入命令
short-answer = 作答
short-help = 帮助
short-lend = 更多按键
short-own = 其他按键都发给正在运行的程序
short-page-down = 继续阅读
short-close = 关闭
short-check = 检查
short-hint = 提示 −10%
short-next = 下一步
short-undo = 重做这一步
short-freeze = 冻结
short-zoom = 只看 shell
short-picture = 只看图
short-turn = 切换窗格
short-node = 节点
short-kill = 终止
short-start = 启动
short-cut = 断开
short-heal = 恢复连接
short-play = 播放/暂停
short-decisive = 慢放关键时刻
short-share = 分享
short-go-on = 继续
short-tells = 公布答案
short-tells-next = 公布下一个答案
short-lab = 下一个实验：{ $lab }
short-asks = 下一个问题
short-keys = 按键
short-larger = 放大字体，方便后排观看
short-message = 逐条消息
short-event = 逐个事件
short-decision = 关键时刻
short-why = 为什么
short-first = 开头
short-back = 退出
short-shell = 回到 shell
short-whole = 恢复全部窗格
short-open = 打开
short-tell = 写说明
short-report = 报告
short-down = 下移
short-language = English
short-theme = 主题

# 提示符后的灰字
offer-check = （检查这一步）
offer-next = （下一步；将重新准备环境，不保留你的改动）
offer-next-on = （下一步）
offer-back = （实验已完成：返回列表）
offer-answer = 按数字键回答问题
offer-see-guide = 请查看指南中未完成的项；Esc u 重做这一步
offer-again = 按 Esc u 重试
offer-exit = 输入 exit 返回实验的 shell
offer-exercise = 请按要求自己写出命令；Esc h 查看提示
offer-watch = Esc c 查看未完成的项；Esc u 重做这一步
notes-starts = 还没有演示在进行。在另一个终端里启动一个：

    `terrarium demo LAB`

    讲稿随后显示在这里。
notes-types = 按 PgDn 将依次输入
notes-then = 接下来：
hall-busy = 正在等待命令结束；可按 Ctrl-C 中止
hall-shell = 启动新的 shell
hall-stop = 中止命令：时间冻结期间它无法完成
hall-notes = 请稍候
hall-over = 这是最后一步。
demo-none = 请指定要演示的实验：{ $names }
demo-which-lab = 无法根据“{ $said }”确定实验；可选：{ $names }
demo-which-step = 无法根据“{ $said }”确定步骤；可选：{ $names }
demo-runs = 另一个终端中已有演示在运行；请先退出该演示（Esc q）
hall-new-cluster = 新集群
hall-undo = 重做这一步
hall-skip = 跳过这一步

# 要扣分、写文件或丢东西的动作，要再按回车
again = 按 { $key }：{ $what }
again-hint = 查看一条提示，扣除这一步 10% 的分数
again-share = 把这一刻保存为可分享的文件
again-undo = 重做这一步，并丢弃这一步中的改动
again-reset = 重做整个实验；已通过的步骤仍保留在报告中，已用的提示仍会扣分
again-solve = 演示解法；之后自己完成这一步只能得一半分数
again-back = 退出，并终止 shell 中仍在运行的 { $what }
choose-none = 此键仅适用于 Raft 节点。请改用 lab kill 名称；lab status 可列出名称。
choose-first = 请先按数字键选择节点。
next-not-yet = 这一步还没有通过。

# 发生了什么
ev-closed = 实验环境已重新打开；关闭前运行的程序、/tmp 和传输中的消息已丢失
ev-returned = 已恢复到上次退出时的状态
ev-returned-without = 未能恢复：{ $lost }
ev-command = { $by ->
    [check] lab { $text }（实验自动执行）
   *[other] lab { $text }
}
ev-typed-failed = { $line }（退出状态 { $status }）
ev-refused = lab { $text }：被拒绝，{ $why }
ev-frozen = 时间已冻结
ev-speed = 时钟速度设为 { $speed }
ev-process-started = { $role } 已启动（PID { $pid }）
ev-process-paused = 已暂停
ev-process-resumed = 已恢复运行
ev-ended = 结束：{ $how }
ev-exited = 已退出，退出码 { $code }
ev-killed = 被 { $signal } 终止
ev-gone = 已退出
ev-lost = 事件产生过快，已丢弃 { $count } 个
ev-booted = 已启动，term { $term }，日志末尾索引为 { $last }
ev-state = 在 term { $term } 成为 { $role }：{ $why }
ev-votes = 已得票：{ $names }
ev-vote = 在 term { $term } 投票给 { $candidate }
ev-no-vote = 在 term { $term } 拒绝投票给 { $candidate }：{ $why }
ev-appended = 追加 { $entries }
ev-raft-truncated = 删除索引 { $from } 及之后的条目
ev-raft-refused = 拒绝 { $leader } 的条目：两份日志在索引 { $prev_index } 处不一致
ev-raft-committed = 提交到索引 { $index }
ev-raft-snapshot = 快照覆盖到索引 { $index }
ev-asked = 客户端请求：{ $text }
ev-forwarded = 客户端请求：{ $text }（已转发给 { $to }）
ev-raft-answered = 回复客户端：{ $text }
rule-cut = 断开
rule-held = 扣留
rule-delay = 延迟 { $n } 毫秒
rule-loss = 丢包 { $n }%
rule-dup = 重复 { $n }%
rule-clear = 正常
why-election_timeout = 选举超时
why-won = 得到多数票
why-higher_term = 发现了更高的 term
why-found_leader = 收到 leader 的消息
why-voted = 已投票
why-split = 没有 candidate 获得多数票，选举再次超时
why-watched = 开始观察时的状态
why-stale_term = term 已过期
why-already_voted = 已经投过票
why-log_not_up_to_date = candidate 的日志比自己的旧

# The rule of the Raft paper behind each kind of event
paper-election_timeout = follower 在选举超时前没有收到 leader 的消息，就会发起选举（Raft 论文 5.2）。
paper-split = candidate 未获得多数票时，会在超时后发起新一轮选举（Raft 论文 5.2）。
paper-won = 得到多数票的节点成为这个 term 的 leader（Raft 论文 5.2）。
paper-higher_term = 节点发现更高的 term 时，会更新自己的 term 并成为 follower（Raft 论文 5.1）。
paper-found_leader = 节点收到当前 term 的 leader 发来的消息后，成为它的 follower（Raft 论文 5.2）。
paper-voted = 每个节点在一个 term 内只投一票，投给第一个日志不比自己旧的 candidate（Raft 论文 5.2、5.4.1）。
paper-already_voted = { paper-voted }
paper-stale_term = term 已过期的请求会被拒绝（Raft 论文 5.1）。
paper-log_not_up_to_date = 最后一个条目的 term 较大的日志较新；term 相同时，较长的日志较新（Raft 论文 5.4.1）。
paper-refused = 只有前一个条目一致，follower 才接受新条目；否则 leader 会从更早的索引重试（Raft 论文 5.3）。
paper-truncated = 与 leader 的日志冲突的条目会被删除（Raft 论文 5.3）。
paper-committed = 当前 term 的条目复制到多数节点后，leader 提交该条目，随后通知 follower（Raft 论文 5.3、5.4.2）。

host-notice = 本机不允许使用命名空间（{ $reason }），因此实验直接在本机的独立回环地址上运行：n1 是 { $address }，其他节点依次递增。可用 `redis-cli -h { $address }` 连接 n1，`lab` 命令照常可用。运行 `terrarium doctor` 可查看如何启用命名空间。

# 命令帮助与 Raft 图
tell-nothing = 本实验不需要撰写说明。
help-demo = 以演示模式讲解一个实验
help-demo-examples =
    示例：
      terrarium demo partition                  演示 raft-partition-safety
      terrarium demo fault tolerance --step 3   从第 3 步开始演示另一个实验
      terrarium demo --notes                    在另一个终端中显示讲稿
      terrarium demo partition --record x.cast  录制为 asciinema 文件
      terrarium demo --from FILE                回放他人分享的片段

    按键盘或翻页笔上的 PgDn 前进，按 PgUp 回看。
help-demo-lab = 实验名称或标题中的关键词；可用 `terrarium lab list` 查看所有实验
help-demo-step = 从指定步骤开始：步骤序号，或标题中的关键词
help-demo-notes = 显示另一个终端中正在进行的演示的讲稿；按 Ctrl-C 退出
help-demo-record = 把演示画面录制为 asciicast 文件，每一步带一个标记
help-demo-from = 回放他人分享的片段或整堂课，无需启动实验环境
help-screen = 打开交互界面：实验列表和实时图示
help-screen-loopback = 本机不允许使用命名空间时，直接在本机的回环地址上运行 Raft 实验

pill-vote = 请求投票
pill-yes = 同意
pill-no = 拒绝
pill-has = 已写入 { $index }
pill-gap = 日志不一致
pill-old-term = term 已过期
pill-snapshot = 快照
pill-entries = { $count } 条
plate-term = term { $term }
plate-down = 已停机，{ $how }
plate-paused = 已暂停
plate-sleeps = 被 SIGSTOP 暂停
plate-stands = 计时器已停止
plate-log = 日志
plate-copies = 副本
plate-votes = 得票
plate-timer = 计时
plate-all-committed = 全部已提交
plate-committed = 已提交 { $commit }/{ $last }
plate-has = 共 { $count } 条日志
plate-voted = 已投给 { $whom }
plate-no-vote = 尚未投票
plate-hears = 跟随 { $leader }
plate-hears-nobody = 未发现 leader
ground-majority = 多数派，可以提交
ground-minority = 少数派，无法提交
link-delay = +{ $ms } ms
link-loss = 丢包 { $percent }%
link-dup = 重复 { $percent }%
log-title = 日志
log-committed = 已提交
log-open = 未确认
log-noop = no-op：新 leader 写入的空条目
era-leads = { $leader } 是 term { $term } 的 leader
era-term = term { $term }
era-still = ，{ $leader } 仍在 term { $term }
era-nobody = 无 leader
era-nothing = 没有挂载
era-copies = { $all } 份副本中 { $up } 份在线
era-bricks = { $all } 个 brick 有 { $up } 个在线
era-volume = { $volume }：{ $copies }{ $files ->
    [0] {""}
   *[other] ，{ $files } 个文件待修复
}
era-union = { $top } 叠在 { $below } 上面
say-nobody = 当前没有 leader。
say-asks = { $who } 正在请求投票，需要 { $all } 票中的 { $need } 票。
say-rivals = { $who } 同时参选，当选需要 { $all } 票中的 { $need } 票。
say-vain = { $who } 无法当选：{ $reaches ->
    [1] 它连不上任何其他节点。
   *[other] 它所在的分区只有 { $reaches } 个节点（共 { $all } 个）。
}
say-split = 选票被瓜分，下一个超时的节点将发起 term { $next } 的选举。
say-refuses-old = { $who } 拒绝投票：{ $whom } 的 term 已过期。
say-refuses-voted = { $who } 拒绝投给 { $whom }：它在这个 term 已投给 { $voted }。
say-refuses-self = { $who } 拒绝投给 { $whom }：它在这个 term 已投给自己。
say-refuses-log = { $who } 拒绝投给 { $whom }：它自己的日志较新。
say-too-few = { $all } 个节点中只有 { $running } 个在运行，不足多数（{ $need } 个）。
say-who-stands = 最先超时的节点将发起选举。
say-leader-gone = { $leader } 已停止发送心跳。
say-two = 有 { $count } 个 leader。
say-two-terms = { $new } 是 term { $newterm } 的 leader，{ $old } 仍在 term { $oldterm }。
say-old-parted = { $old } 无法得知 term { $newterm }，也无法提交任何条目。
say-old-writes = { $old } 无法把 { $entry } 复制到多数节点。
say-old-hears = { $old } 一旦发现 term { $newterm }，就会退为 follower。
decided = 关键时刻：
decided-leader = { $who } 得票过半，当选 term { $term } 的 leader。
decided-ended = { $who } 的进程已退出。
decided-committed = leader 确认 { $need } 个节点已写入 { $entry }，于是提交。
decided-with-noop = { $entry } 随 term { $term } 的 no-op 一起提交。
decided-overwritten = { $who } 删除 { $entry }：它与 leader 的日志冲突。
decided-steps-down = { $who } 发现更高的 term，退为 follower。
decided-falls-back = { $who } 不再是 candidate：{ $whom } 已经当选 term { $term } 的 leader。
decided-refused = { $who } 拒绝 { $whom } 的条目：前一个条目不一致。
decisive-none = 没有更早的时刻可以回看。
say-leads = { $leader } 是 term { $term } 的 leader。
say-stuck = { $entry } 无法提交。
say-reaches-few = { $leader } { $reaches ->
    [1] 连不上任何其他节点
   *[other] 所在的分区只有 { $reaches } 个节点（共 { $all } 个）
}，无法提交。
say-copies = { $entry } 需要 { $need } 个副本，目前已确认 { $have } 个。
say-counts = { $entry } 已复制到多数节点。
say-older = { $older } 尚未提交。
say-older-why = { $older } 来自更早的 term，仅复制到多数节点还不能提交。
say-committed = 它的所有日志条目都已提交。
say-commit = term { $term } 的条目得到 { $need } 个节点确认后即可提交。
say-behind = { $peer } 缺少条目，{ $leader } 正在补发。
say-held = 有 { $held } 条消息被扣留，可逐条放行：lab deliver { $id }
say-cut = { $leader } 到 { $deaf } 的链路已断开。
say-hold = { $leader } 发给 { $deaf } 的消息都被扣留。
say-deaf = follower 收不到心跳就会超时，并发起选举。
say-noop = no-op 是新 leader 当选后写入的空条目。
say-frozen = 时间已冻结，所有计时器都已停止。
say-heartbeats = 它不断发送心跳，重置其他节点的选举计时器。
sign-follower = 等待心跳，超时则参选
sign-candidate = 需要 5 票中的 3 票
sign-leader = 整个方框高亮
sign-term = 每个 term（任期）
sign-beat = 心跳
sign-entry = 日志条目
sign-ask = 投票请求
sign-lost = 链路断开，消息丢失
sign-yes = 同意，或已写入
sign-no = 拒绝
sign-held = 被扣留的消息
sign-empty = 日志是按顺序排列的命令；每一格显示一个条目所属的 term。
sign-lit = 亮色表示已确定，暗色表示未确定。网络分区时，背景也随之分开。
# Starting the screen
screen-needs-terminal = 交互界面需要在终端中运行；在脚本中请使用 `terrarium run -- 命令`（参见 `terrarium --help`）
screen-no-demo = `{ $word }` 既不是实验，也不是事件日志目录；可用 `terrarium lab list` 查看所有实验
screen-empty-journal = 该目录中没有事件日志；请指定某个世界的 `journal` 目录
settings-unusable = 警告：无法读取或保存语言和配色设置：{ $why }

# Hints after a failed shell command
full-width-character = 命令中含有全角字符 { $found }（{ $code }），shell 不会把它当作 { $ascii }。
    请切换到英文输入法，改为输入 { $ascii }。
full-width-space = 命令中含有全角空格或不换行空格（{ $code }）。
    shell 不会用它分隔参数，请改用半角空格。
# The timeline and the union diagram
timeline-title = 历史
timeline-earlier = 更早 { $n } 段
union-unchanged = 顶层另有 { $n } 项未改动
screen-world-unreachable = 无法连接实验环境（{ $socket }）：{ $why }

# The playground
playground-title = 自由实验
playground-entry = 自由实验：没有步骤，随意尝试
playground-about = 五个 Raft 节点、一个由三个目录组成的联合挂载和一个三副本的卷都已启动。输入任意命令，观察图的变化。退出后改动会保留；这里的操作不计分。
playground-tab-raft = Raft
playground-tab-union = 联合挂载
playground-tab-volume = 卷
playground-tab-containers = 容器
playground-tab-logs = 日志
playground-reset = 重置自由实验（回车确认）
playground-confirm-reset = 重置自由实验，并删除其中的全部数据
playground-setup-failed = 自由实验的环境没有完全准备好（{ $why }）。可按 Esc x 重置。
playground-raft-brief = 可以试试 `lab client n1 SET x 5`、`lab kill n1` 或 `lab cut n1,n2 n3,n4,n5`。运行 `lab speed 0.04` 可以看清每条消息。
playground-union-brief = 可以试试 `echo more >> /mnt/union/notes` 或 `rm /mnt/union/readme`。各分支（被合并的目录）位于 /srv。
playground-volume-brief = 依次运行 `lab kill server2`、`echo hi > /mnt/gv0/new` 和 `lab start server2`，观察卷的修复过程。
playground-container-brief = 可以试试 `lxc-ls -f`、`lxc-start -n 名称` 或 `lxc-attach -n 名称`。
playground-keys = Tab 切换图；Esc x 重置自由实验；`lab help` 列出所有命令。
playground-raft =
    n1 到 n5 五个 Raft 节点共同复制一个键值存储。写入一个值：

    `lab client n1 SET x 5`

    放慢时钟，观察每条消息：

    `lab speed 0.04`

    制造故障，再恢复：

    `lab kill n1`
    `lab start n1`
    `lab cut n1,n2 n3,n4,n5`
    `lab heal`
playground-union =
    /mnt/union 合并了三个目录（称为分支）：可写的 /srv/upper，以及只读的 /srv/middle 和 /srv/lower。

    修改只读分支中的文件，会先把它复制到上层：

    `echo more >> /mnt/union/notes`

    删除这样的文件，会生成一个用来隐藏它的标记（whiteout）：

    `rm /mnt/union/readme`
    `ls -A /srv/upper`
playground-volume =
    挂载在 /mnt/gv0 的卷把每个文件保存到三个 brick 中。brick 是服务器上用来存放数据的目录。

    在一台服务器宕机时写入：

    `lab kill server2`
    `echo hi > /mnt/gv0/new`
    `gluster volume heal gv0 info`

    重新启动它，观察数据如何修复：

    `lab start server2`
playground-container =
    容器有独立的根目录、进程和主机名。创建、启动并进入一个容器：

    `lxc-create -t debian -n web`
    `lxc-start -n web`
    `lxc-attach -n web`
short-examples = 示例
short-reset = 重置
offer-turn = （切换到下一张图）
help-playground = 自由实验：五个 Raft 节点、一个联合挂载和一个复制卷，没有步骤
help-playground-reset = 删除自由实验中保存的全部内容，并重新准备环境
offer-wait = 请稍等，并观察图的变化
sign-term-rest = 有自己的颜色：

# Failures of the screen and its supervisor
screen-crashed = 交互界面意外退出（{ $status }）；实验环境未受影响
screen-no-supervisor = 监控进程没有响应（{ $why }）；请重新启动 Terrarium
screen-no-shell = 无法启动 shell：{ $why }
screen-panic = 程序内部错误：{ $why }
screen-no-namespaces = 命名空间不可用
screen-try-loopback = 请运行 `terrarium doctor` 查看解决办法，或改用 `terrarium screen --loopback`
demo-no-home = 找不到用于保存状态的目录；请把 HOME 或 XDG_STATE_HOME 设为绝对路径

# Arbiter volumes
volume-arbiter = 仲裁 brick
volume-arbiter-rest = 每个文件有 2 个副本；仲裁 brick 只保存文件名和元数据。

# Raft's safety rules and properties.
verb-violation = 回看安全性被破坏的时刻
violation-none = 本次打开界面以来，没有记录到安全性被破坏。
banner-rules = 规则已关闭：{ $rules }
banner-names = 已关闭：{ $rules }
banner-count = { $n } 条规则已关闭
banner-violated = { $what }Esc { $key } 回看
rule-off-everywhere = { $rule }（所有节点）
rule-off-on = { $rule }（{ $nodes }）
rule-off-secret = 有 { $n } 个节点不遵守某条安全规则（不公开是哪个节点）
ev-rule-on = 开启安全规则 { $rules }（{ $nodes }）
ev-rule-off = 关闭安全规则 { $rules }（{ $nodes }）
ev-raft-read = 用索引 { $index } 处的状态处理读请求
say-same-term = { $who } 都是 term { $term } 的 leader。
property-election = 选举安全性
property-append-only = leader 只追加特性
property-matching = 日志匹配特性
property-completeness = leader 完整性
property-state-machine = 状态机安全性
property-linearizability = 线性一致性
violated = { $property }被破坏。
violated-entry = “{ $text }”（term { $term }）
violated-election = { $node } 和 { $other } 都在 term { $term } 当选 leader。
violated-append-only = term { $term } 的 leader { $node } 从自己的日志中删除了索引 { $index } 处的{ $entry }。
violated-matching = 两份日志在索引 { $shared } 处都是 term { $term }，但在索引 { $index } 处，{ $node } 是{ $entry }，{ $other } 是{ $rival }。
violated-completeness = term { $term } 的 leader { $node } 缺少索引 { $index } 处的{ $entry }，而 { $other } 已在 term { $earlier } 提交了该条目。
violated-state-machine = 在索引 { $index } 处，{ $node } 应用了{ $entry }，{ $other } 却应用了{ $rival }。
violated-linearizability = { $node } 对“{ $read }”的回复是 { $answer }，但在这次读取开始之前，索引 { $index } 处的{ $entry }已得到确认。
