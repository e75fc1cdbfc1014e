# The screen.

app-title = Terrarium
app-tagline = 玻璃缸里的分布式系统
list-empty = 正在读取实验
list-failed = 以下实验无法读取
opening = 正在打开实验的世界
too-small = 终端是 { $size }，至少需要 60x20。
more = 还有 { $n } 行
more-names = 还有 { $n } 项
world-ended = 实验的世界已经结束。请重新打开实验。
clock-full = 全速
clock-slow = 比实际慢 { $n } 倍
clock-frozen = 时间已冻结

# 窗格
pane-events = 事件

guide-finished = 这是本实验的最后一步。Tab 回到列表，在那里按 R 生成报告。
guide-finished-tell = 这是本实验的最后一步。Tab 回到列表，在那里按 E 用自己的话说明，按 R 生成报告。
guide-preparing = 正在准备这一步
guide-showing = 正在演示怎么做
guide-stuck = 这一步没有准备好：{ $why }
question-missed = 不对。
question-noted = 已记下。{ $then }
page-why = 为什么？前因后果
check-running = 正在检查
check-missing = 目标：{ $text }
check-saw = 现在：{ $text }
check-passed = 通过
check-shown = 做完了，但这是演示：按 Esc u 自己再做一遍，得一半的分
check-failed = 还没有通过

cluster-empty = 还没有节点在运行。在命令行里输入：lab nodes 3
role-leader = leader
role-candidate = candidate
role-follower = follower
role-down = 已停机
role-paused = 已暂停

events-empty = 还什么都没有发生。

shell-ended = 命令行已结束。按 Enter 重新启动。

# 联合挂载、卷、容器
who-what = { $who }：{ $what }
union-empty = 还没有挂载联合文件系统。
union-head = { $branches } 个分支挂载成了一个目录。
union-rest = 同名文件以最上层（图中最左）为准。
union-seen = 合并后看到的
union-gives = 由它提供
union-merged = 合并
union-hidden = 被遮住
union-removed = 已删
volume-volume = 卷 { $volume }
volume-mount-dead = 挂载进程已退出，这里访问不到 { $volume }
volume-mount-paused = 挂载进程已暂停，在这里读写 { $volume } 会一直等待
volume-unmounted = 在本机没有挂载
volume-brick = brick
volume-brick-down = ✗ brick 停了
volume-brick-paused = ✗ brick 已暂停
volume-created = { $volume } 已创建。
volume-created-rest = 启动 brick：gluster volume start { $volume }
volume-stopped = { $volume } 已停止。
volume-stopped-rest = 重新启动 brick：gluster volume start { $volume }
volume-split = { $divided } 上的 { $path } 内容不一致。
volume-split-rest = 这就是脑裂。
volume-heals = { $whom } 上有 { $files } 个文件不是最新的。
volume-heals-rest = 会用完好的副本修复。
volume-whole = { $volume } 完好。
volume-whole-rest = 每个文件都有 { $all } 份副本。
volume-spread = { $volume } 在运行。
volume-spread-rest = 每个文件只在一个 brick 上，由文件名的哈希决定。
volume-down = { $down } 上的 brick 停了。
volume-goes-on = 文件照样能读能写：{ $all } 份副本还有 { $up } 份，够了。
volume-lacks = 文件读不了也写不了：{ $all } 份副本只剩 { $up } 份，不够。
volume-lost = 上面的文件暂时访问不到。
volume-behind = { $whom } 缺了 { $files } 个文件的更新，其他副本已经替它记下。
volume-unknown = { $path } 是绕过卷直接写进去的，其他 brick 上没有它。
volume-moved = 重新平衡（rebalance）：扫描了 { $scanned } 个文件，迁移了 { $files } 个
volume-empty = 还没有运行卷的服务器。
volume-split-why = 分不出哪一份更新，只能由人或规则来选。
copy-old = 旧的
copy-split = 脑裂
copy-missing = 没有
copy-link = 链接
copy-unknown = 手工放的
container-empty = 还没有容器。
container-brick = { $name } 写进了 brick，不是卷：别的副本得不到。
container-room = { $count } 个容器，{ $running } 个在运行。
container-room-rest = 容器有自己的根目录、进程和主机名。
container-sees = 容器里看到的 /
container-stopped = 已停止
container-running = 运行中
container-starting = 启动中
container-stopping = 停止中
container-frozen = 已冻结
container-own = 自己的内容 { $bytes }
container-old-root = 启动在前，根目录的挂载在后，它看不到
container-other-root = 写进的是 { $other } 的根目录
container-old-mount = ✗ 启动在前，{ $source } 又重新挂载过，它看不到
container-nothing = 还没有自己的内容
container-inside = 正在运行：{ $command }
container-volume = 是卷，来自 { $source }
container-wrong = 是 brick，不是卷：{ $source }
container-dead = ✗ { $source } 的客户端已经结束
container-mount = { $source }
pool-none = { $count } 台服务器，互不认识。
pool-none-rest = 还不是一个存储池。
pool-part = { $alone } 还是单独一台。
pool-part-rest = 其余的已在同一个存储池里。
pool-whole = { $count } 台服务器组成了一个存储池。
pool-whole-rest = 上面还没有卷。
pool-why = 卷由同一个池里各台服务器上的目录组成。
pool-alone = 还不认识别人
pool-knows = 认识 { $who }
request-empty = 对卷写入时，这里显示它经过的路。
request-head = { $what } { $path }
request-rest = 正在逐层往下走。
request-done = 已经写到磁盘。
request-why = 白色标出它走到了哪一层。
does-vfs = 内核接收系统调用
does-fuse = 内核转交给用户态
does-write-behind = 把小块写入合并起来
does-dht = 按文件名选 brick
does-afr = 保持各副本一致
does-client = 和 brick 通信
fop-INODELK = 加锁
fop-ENTRYLK = 加锁
fop-XATTROP = 打标记
fop-WRITE = 写入
fop-CREATE = 新建
fop-MKDIR = 新建
fop-STAT = 查看
fop-LOOKUP = 查看
way-write = write(2)：{ $size } 字节
way-make = { $call }
way-fuse = 经 /dev/fuse 交给客户端
way-buffered = 先存着，程序继续运行
way-sends = { $size } 字节往下走
way-cached = 文件在 { $subvolume }
way-hashed = { $hash }：{ $subvolume }
way-entrylk = 给名字加锁
way-inodelk = 给文件加锁
way-pre-op = 先打标记，再发给 { $of } 份中的 { $count } 份
way-copies = 发给 { $of } 份中的 { $count } 份
way-done = 所有副本都写好了
way-missed = 记下：{ $who } 没有写到
way-too-few = 写成的副本太少，不算成功
way-refused = 所有副本都拒绝
way-post-op = 记下结束，解锁
way-network = 请求：{ $fops }
way-arrives = 收到：{ $fops }
way-disk = { $calls }
ev-union-branches = { $because ->
    [mount] 挂载了 { $at }
   *[other] { $at } 的分支变了
}
ev-union-unmounted = 卸载了 { $at }
ev-union-placed = { $path } 建在分支 { $branch } 上（{ $policy }）
ev-union-copied-up = { $path } 从分支 { $from } 复制到分支 { $to }（{ $bytes }）
ev-union-whiteout-made = 分支 { $branch } 上的 whiteout 隐藏了 { $path }
ev-union-whiteout-removed = 分支 { $branch } 上 { $path } 的 whiteout 没有了
ev-union-made-opaque = { $path } 在分支 { $branch } 上成为 opaque
ev-union-removed = { $path } 已删除
ev-union-renamed = 在分支 { $branch } 上把 { $from } 改名为 { $to }
ev-union-changed-directly = 有人绕过 { $at }，直接改了它的分支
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
ev-volume-crawled = 修复了 { $healed } 个，剩 { $left } 个
ev-volume-placed = { $name } 按哈希落到 { $subvolume }
ev-volume-moved = { $path } 从 { $from } 移到 { $to }
ev-volume-disconnected = 到 { $brick } 的连接断了
ev-volume-task = { $volume } 的 Rebalance：已移动 { $files } 个文件，看过 { $seen } 个
ev-container-created = 用 { $template } 模板创建，{ $bytes }
ev-container-attached = 有人进入了容器：{ $command }
ev-container-detached = 容器里的命令执行完了
ev-container-destroyed = 已删除

# 浮层
why-older = （更早的起因不详）
why-before = 这一步里，在此之前：
why-broken = 当时停着、断开或受干扰的有：
why-majority = 当时最多只有 { $most } 个节点在运行并能互相联系（共 { $all } 个）。多数是 { $need } 个：没有多数，就选不出 leader，也提交不了任何条目。
why-logs = 当时双方的日志：
why-log-ends = 最后一条：第 { $index } 条，term { $term }
theme-dark = 深色
theme-light = 浅色
theme-contrast = 高对比度

# 按键，帮助里的说法
where-list = 实验列表
where-typing = 命令行还空着的时候
where-menu = 先按 Esc，再按快捷键
seconds-ago = { $n } 秒前
keys-arrows = 方向键
verb-take = 补全灰色命令
verb-answer = 回答问题
verb-node = 选一个节点
verb-help = 所有按键
verb-lend = 使用屏幕快捷键
verb-page-down = 指南往下读
verb-page-up = 往回读
verb-shell-up = 命令行往回翻
verb-shell-down = 往下翻
verb-check = 检查这一步，或停止检查
verb-hint = 给个提示，扣一成分（回车）
verb-next = 下一步
verb-undo = 重新开始这一步（回车）
verb-reset = 实验从头开始（回车）
verb-solve = 演示怎么做（回车）
verb-freeze = 冻结世界，或继续
verb-zoom = 只看 shell；只看图；全部
verb-turn = 切换窗格
verb-kill = 杀掉它（kill -9）
verb-start = 启动它
verb-cut = 断开它
verb-heal = 接通它，或接通全部
verb-why = 那件事为什么发生？
verb-time = 回到过去
verb-decisive = 慢放关键时刻
verb-share = 把这一刻存成文件（回车）
verb-hall = 讲课用的大画面，再按一次恢复
verb-language = English
verb-theme = 颜色
verb-redraw = 重画屏幕
verb-suspend = 暂时停下（fg 恢复）
verb-back = 离开
verb-open = 打开实验
verb-tell = 用自己的话说明
verb-report = 生成我的报告
verb-up = 上
verb-down = 下

# 最后一行用的短说法
short-take = 补全灰色命令
short-answer = 作答
short-help = 帮助
short-lend = 屏幕按键
short-own = 其他按键都归正在运行的程序
short-page-down = 往下读
short-close = 关闭
short-check = 检查
short-hint = 提示 −10%
short-next = 下一步
short-undo = 重新开始
short-freeze = 冻结
short-zoom = 只看 shell
short-picture = 只看图
short-turn = 切换窗格
short-node = 节点
short-kill = 杀掉
short-start = 启动
short-cut = 断开
short-heal = 接通
short-play = 播放，或停下
short-decisive = 慢放关键时刻
short-share = 分享
short-go-on = 继续
short-tells = 公布答案
short-tells-next = 公布下一个答案
short-lab = 下一个实验：{ $lab }
short-asks = 下一个问题
short-keys = 按键
short-larger = 放大字体：最后一排看不清
short-message = 一条消息
short-event = 一个事件
short-decision = 关键时刻
short-why = 为什么
short-first = 最早
short-back = 离开
short-shell = 回到 shell
short-whole = 恢复全部窗格
short-open = 打开
short-tell = 写说明
short-report = 报告
short-down = 下
short-language = English
short-theme = 颜色

# 提示符后的灰字
offer-check = （检查这一步）
offer-next = （下一步；环境重新准备，你做的改动不保留）
offer-next-on = （下一步）
offer-back = （实验做完了：回到列表）
offer-answer = 按数字键回答问题
offer-mend = 看看还缺什么；Esc u 重新开始这一步
offer-again = 按 Esc u 再试一次
offer-exit = 输入 exit 回到实验自己的 shell
offer-exercise = 轮到你了：照这一步的要求自己写；Esc h 看提示
offer-watch = Esc c 看还缺什么，Esc u 重新开始
notes-starts = 还没有演示在进行。在另一个终端里启动一个：

    `terrarium demo LAB`

    讲稿随后显示在这里。
notes-types = 翻页键会输入
notes-then = 接下来：
hall-busy = 等命令结束；Ctrl-C 可中止它
hall-shell = 打开新的命令行
hall-stop = 结束正在等的命令：时间冻结着，等不到结果
hall-notes = 稍等
hall-over = 这是最后一步。
demo-none = 要演示哪个实验？有 { $names }
demo-which-lab = ‘{ $said }’ 是哪个实验？有 { $names }
demo-which-step = ‘{ $said }’ 是哪一步？有 { $names }
demo-runs = 另一个终端里正在演示：先在那里结束它（Esc q）
hall-anew = 新的集群
hall-undo = 重新开始这一步
hall-skip = 跳过这一步

# 要扣分、写文件或丢东西的动作，要再按回车
again = 按 { $key }：{ $what }
again-hint = 看一条提示，扣这一步十分之一的分
again-share = 把这一刻存成文件，给别人看
again-undo = 这一步从头开始，这一步做过的都会丢失
again-reset = 本实验从头开始；通过的步骤仍算通过，报告里也保持原样；看过的提示仍然算数
again-solve = 看这一步怎么做；之后自己再做一遍，得一半的分
again-back = 离开，并结束命令行里还在运行的 { $what }
choose-none = 这个键只管 Raft 节点。在 shell 里输入 lab kill 名字；lab status 列出名字
choose-first = 哪个节点？先按它的数字。
next-not-yet = 这一步还没有通过。

# 发生了什么
ev-closed = 世界曾被关闭，现在继续；当时运行的程序、/tmp 和途中的消息已丢失
ev-returned = 一切恢复到离开时的样子
ev-returned-without = 未能恢复：{ $lost }
ev-command = { $by ->
    [check] lab { $text }（实验自动执行）
   *[other] lab { $text }
}
ev-typed-failed = { $line }（退出状态 { $status }）
ev-refused = lab { $text }：被拒绝，{ $why }
ev-frozen = 世界冻结了
ev-speed = 时钟以 { $speed } 的速度走
ev-process-started = { $role } 启动，进程 { $pid }
ev-process-paused = 暂停
ev-process-resumed = 继续
ev-ended = 结束：{ $how }
ev-exited = 退出，退出码 { $code }
ev-killed = 被 { $signal } 杀死
ev-gone = 结束
ev-lost = 事件太多，有 { $count } 个没有上报
ev-booted = 启动，term { $term }，日志到 { $last }
ev-state = 在 term { $term } 成为 { $role }：{ $why }
ev-votes = 已得票：{ $names }
ev-vote = 在 term { $term } 投票给 { $candidate }
ev-no-vote = 在 term { $term } 拒绝投票给 { $candidate }：{ $why }
ev-appended = 追加 { $entries }
ev-raft-truncated = 删除从 { $from } 起的条目
ev-raft-refused = 拒绝 { $leader } 的条目：{ $prev_index } 处对不上
ev-raft-committed = 提交到 { $index }
ev-raft-snapshot = 快照到 { $index }
ev-asked = 客户端请求：{ $text }
ev-forwarded = 客户端请求：{ $text }（转给 { $to }）
ev-raft-answered = 回复客户端：{ $text }
rule-cut = 断开
rule-held = 扣留
rule-delay = 延迟 { $n } 毫秒
rule-loss = 丢失 { $n }%
rule-dup = 重复 { $n }%
rule-clear = 正常
why-election_timeout = 选举超时
why-won = 得到多数票
why-higher_term = 发现了更高的 term
why-found_leader = 收到 leader 的消息
why-voted = 投出了票
why-split = 没有人得到多数票，又一次超时
why-watched = 开始观察时的样子
why-stale_term = term 太旧
why-already_voted = 已经投过票
why-log_not_up_to_date = candidate 的日志比它旧

# The rules of the Raft paper, by what happened.
paper-election_timeout = 选举计时器到点前一直没有 leader 的消息，就请求投票（Raft 论文 5.2）。
paper-split = candidate 没有得到多数票，计时器到点后再次请求投票（Raft 论文 5.2）。
paper-won = 得到多数票的节点成为这个 term 的 leader（Raft 论文 5.2）。
paper-higher_term = 得知更高的 term，就采用它并成为 follower（Raft 论文 5.1）。
paper-found_leader = 收到某个 term 的 leader 的消息，就跟随它（Raft 论文 5.2）。
paper-voted = 每个节点在一个 term 里只有一票：先来先得，但对方的日志不能比自己旧（Raft 论文 5.2、5.4.1）。
paper-already_voted = { paper-voted }
paper-stale_term = 带着旧 term 的请求会被拒绝（Raft 论文 5.1）。
paper-log_not_up_to_date = 最后一条的 term 更大，日志就更新；term 相同，则更长的更新（Raft 论文 5.4.1）。
paper-refused = 前一条一致，新条目才接得上；leader 会一直往前找，直到两边一致（Raft 论文 5.3）。
paper-truncated = 与 leader 的日志冲突的条目会被删除（Raft 论文 5.3）。
paper-committed = leader 自己 term 的条目有了多数副本就已提交，其他节点随后得知（Raft 论文 5.3、5.4.2）。

host-notice = 这台机器不许使用命名空间（{ $reason }），所以这个实验直接在本机上运行，用它自己的地址：n1 是 { $address }，n2 依次加一。用 `redis-cli -h { $address }` 访问 n1；`lab` 命令照常可用。`terrarium doctor` 会告诉你怎样修好。

# 报告、上交和评分
tell-nothing = 这个实验不需要写说明。
help-demo = 在课堂上演示一个实验
help-demo-examples =
    例子：
      terrarium demo partition                         实验 raft-partition-safety
      terrarium demo fault tolerance --step 3          另一个实验，从第三步开始
      terrarium demo --notes                           在另一个终端里：该讲什么，接下来是什么
      terrarium demo partition --record lecture.cast   可以用 asciinema 播放，也可以放进网页
      terrarium demo --from FILE                       看别人分享的时刻或一堂课

    键盘或翻页笔上的 PgDn 进行下一步，PgUp 回到过去。
help-demo-lab = 实验名字或标题里的词；`terrarium lab list` 列出所有实验
help-demo-step = 从这一步开始：第几步，或标题里的词
help-demo-notes = 显示另一个终端里正在进行的演示的讲稿；Ctrl-C 结束
help-demo-record = 把课堂上看到的画面录成 asciicast，每一步有一个标记
help-demo-from = 看别人分享的时刻或一堂课，不需要世界
help-screen = 打开屏幕：实验，和玻璃缸里的世界
help-screen-loopback = 用在不许建立命名空间的机器上：Raft 实验直接在本机上运行，用各自的地址

pill-vote = 投我?
pill-yes = 同意
pill-no = 不投
pill-has = 写到第 { $index } 条
pill-gap = 前一条对不上
pill-old-term = term 已过期
pill-snapshot = 快照
pill-entries = { $count } 条
plate-term = term { $term }
plate-down = 已停机，{ $how }
plate-paused = 暂停
plate-sleeps = SIGSTOP：进程挂起
plate-stands = 计时器也停了
plate-log = 日志
plate-copies = 副本
plate-votes = 得票
plate-timer = 计时
plate-all-committed = 全部已提交
plate-committed = 已提交 { $commit }/{ $last }
plate-has = 共 { $count } 条日志
plate-voted = 投给 { $whom }
plate-no-vote = 还没投票
plate-hears = 收到 { $leader } 的心跳
plate-hears-nobody = 收不到心跳
ground-majority = 过半数，能提交
ground-minority = 不到半数，提交不了
link-delay = +{ $ms } ms
link-loss = 丢 { $percent }%
link-dup = 重复 { $percent }%
log-title = 日志
log-committed = 已提交
log-open = 还不确定
log-noop = no-op：新 leader 先写的空条目
era-leads = { $leader } 是 term { $term } 的 leader
era-term = term { $term }
era-still = ，{ $leader } 还在 term { $term }
era-nobody = 无 leader
era-nothing = 没有挂载
era-copies = { $all } 份副本中 { $up } 份在线
era-bricks = { $all } 个 brick 有 { $up } 个在线
era-volume = { $volume }：{ $copies }{ $files ->
    [0] {""}
   *[other] ，{ $files } 个文件待修复
}
era-union = { $top } 叠在 { $below } 上面
say-nobody = 现在没有 leader。
say-asks = { $who } 在拉票：{ $all } 票里拿到 { $need } 票就当选。
say-rivals = { $who } 同时拉票：{ $all } 票里拿到 { $need } 票才当选。
say-vain = { $who } 拿不到多数票：{ $reaches ->
    [1] 它谁也连不上。
   *[other] 加上它连得上的，只有 { $reaches } 个节点（共 { $all } 个）。
}
say-split = 选票分散了：谁先超时，谁就发起 term { $next } 的选举。
say-refuses-old = { $who } 不投：{ $whom } 的 term 已经过期。
say-refuses-voted = { $who } 不投 { $whom }：这个 term 的票它已经投给了 { $voted }。
say-refuses-self = { $who } 不投 { $whom }：这个 term 的票它投给了自己。
say-refuses-log = { $who } 不投：它自己的日志比 { $whom } 的新。
say-too-few = { $all } 个节点只有 { $running } 个在运行，凑不成多数（要 { $need } 个）。
say-who-stands = 谁先超时，谁就发起选举。
say-leader-gone = { $leader } 不再发心跳了。
say-two = 有 { $count } 个 leader。
say-two-terms = { $new } 是 term { $newterm } 的 leader，{ $old } 还在 term { $oldterm }。
say-old-parted = { $old } 不知道有 term { $newterm }，写什么都得不到多数确认。
say-old-writes = { $old } 写的 { $entry } 得不到多数确认。
say-old-hears = { $old } 一得知 term { $newterm }，就会退回 follower。
decided = 关键时刻：
decided-leader = { $who } 得票过半，当选 term { $term } 的 leader。
decided-ended = { $who } 的进程停了。
decided-committed = leader 已确认 { $entry } 有 { $need } 份，提交了。
decided-with-noop = { $entry } 随 term { $term } 的 no-op 一起提交了。
decided-overwritten = { $who } 删除 { $entry }：它与 leader 的日志冲突。
decided-steps-down = { $who } 得知更高的 term，不再是 leader。
decided-falls-back = { $who } 不再是 candidate：{ $whom } 已经当选 term { $term } 的 leader。
decided-refused = { $who } 拒绝 { $whom } 的条目：前面的条目对不上。
decisive-none = 再往前没有这样的时刻了
say-leads = { $leader } 是 term { $term } 的 leader。
say-stuck = { $entry } 一直提交不了。
say-reaches-few = { $leader } { $reaches ->
    [1] 谁也连不上
   *[other] 加上它连得上的，只有 { $reaches } 个节点（共 { $all } 个）
}，什么也提交不了。
say-copies = { $entry } 要写到 { $need } 个节点，{ $leader } 目前确认了 { $have } 个。
say-counts = { $entry } 已经写到多数节点。
say-older = { $older } 还没提交。
say-older-why = { $older } 是更早 term 的条目：只靠副本数过半，还不算提交。
say-committed = 它日志里的条目都已提交。
say-commit = term { $term } 的条目，leader 确认写到 { $need } 个节点，就算提交。
say-behind = { $peer } 缺条目，{ $leader } 在补发。
say-held = 扣住了 { $held } 条消息，逐条放行：lab deliver { $id }
say-cut = { $leader } 到 { $deaf } 的链路断了，什么也送不过去。
say-hold = { $leader } 发给 { $deaf } 的消息都被扣住了。
say-deaf = 收不到心跳就会超时，超时就发起选举。
say-noop = no-op 是新 leader 上任时先写的一个空条目。
say-frozen = 时间已冻结，所有计时器都停着。
say-heartbeats = 它不断发心跳，其他节点的选举计时器一直被重置。
sign-follower = 超时就参选
sign-candidate = 5 票得 3 票就当选
sign-leader = 整块都亮
sign-term = 一种颜色是一个 term：
sign-beat = 心跳
sign-entry = 一条要写进日志的命令
sign-ask = candidate 拉票
sign-lost = 丢在断开的链路上
sign-yes = 同意，或已写入
sign-no = 拒绝
sign-held = lab deliver n1#7
sign-empty = 新 leader 上任时写进日志的一条空条目
sign-lit = 亮的已经确定，暗的还没有。网络断开时，两边的节点分开画。
# Starting the screen
screen-needs-terminal = 交互界面需要在终端中运行；在脚本中请使用 `terrarium run -- 命令`（参见 `terrarium --help`）
screen-no-demo = `{ $word }` 既不是实验，也不是事件日志目录；可用 `terrarium lab list` 查看所有实验
screen-empty-journal = 该目录中没有事件日志；请指定某个世界的 `journal` 目录
settings-unusable = 警告：无法读取或保存语言和配色设置：{ $why }

# Hints after a failed shell command
full-width-character = 命令中含有全角字符 { $found }（{ $code }），shell 不会把它当作 { $ascii }。请切换到英文输入法，改为输入 { $ascii }。
full-width-space = 命令中含有全角空格或不换行空格（{ $code }），shell 不会用它分隔参数。请改用半角空格。
# The timeline and the union diagram
timeline-title = 历史
timeline-earlier = 更早 { $n } 段
union-unchanged = 顶层另有 { $n } 项未改动
screen-world-unreachable = 无法连接实验的世界（{ $socket }）：{ $why }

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
playground-volume-brief = 可以依次试试 `lab kill server2`、`echo hi > /mnt/gv0/new` 和 `lab start server2`。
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
