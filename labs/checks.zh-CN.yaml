# 各类检查的消息：预期结果（hoped）、实际观察到的结果，以及查看方法（look）。
one_leader:
  hoped: 恰好有一个 leader，并且多数节点跟随它。
  one: '{leader} 是 term {term} 的 leader，{nodes} 个节点中有 {flock} 个承认它（含它自己）。'
  none: 当前没有 leader：{roles}。
  many: 有多个节点认为自己是 leader：{leaders}。
  lonely: '{leader} 认为自己是 term {term} 的 leader，但 {nodes} 个节点中只有 {flock} 个承认它（含它自己）。'
  barred: leader 仍然是 {leader}（term {term}），应当换成另一个节点。
  look: ''
no_leader:
  hoped: 集群中没有 leader。
  none: 当前没有 leader：{roles}。
  some: '{leader} 仍然是 leader。'
  look: ''
leaders:
  hoped: 有 {are} 个节点认为自己是 leader。
  saw: 认为自己是 leader 的节点：{leaders}。
  none: 当前没有 leader。
  look: ''
node:
  hoped: '{who} 的状态为：{wanted}。'
  saw: '{who} 的状态为 {state}，term 为 {term}。'
  nobody: 当前没有这种角色的节点。
  look: ''
link:
  hoped: 链路 {from} → {to} 的状态为：{wanted}。
  saw: 链路 {from} → {to} 当前的状态为：{rule}。
  look: '`lab status` 会在节点上方列出异常的链路。'
  halted: 有链路处于异常状态（{rule}），而这一步需要网络畅通。
is:
  clear: 畅通
  cut: 已断开
  held: 消息被扣留
  lossy: 丢包
  slow: 有延迟
  up: 运行中
  down: 已停止
  paused: 已暂停
  frozen: 已冻结
  running: 运行中
  ended: 进程已退出
  created: 已创建但未启动
  started: 已启动
  stopped: 已停止
clock:
  hoped: 世界的时钟状态为：{wanted}。
  frozen: 时间已冻结。
  running: 时间正以 {speed} 倍速流逝。
  stopped: 你冻结了时间，系统不会再自行变化。如果 shell 卡住了，先按 Esc 再按空格即可恢复。
  look: '`lab status`'
committed:
  hoped: '`{entry}` 已在多数节点（{majority}/{nodes}）上提交。'
  saw: 日志中有该条目的节点：{has}；已提交的节点：{knows}。
  nowhere: 所有节点的日志中都没有 `{entry}`。
  look: '`lab status` 显示各节点的提交位置，`lab log n1` 显示 n1 的日志。'
not_committed:
  hoped: '`{entry}` 至少在 {held_by} 个节点的日志中，但尚未提交。'
  saw: 该条目在 {has} 的日志中，尚未提交。
  committed: '`{entry}` 已在 {knows} 上提交。'
  nowhere: 所有节点的日志中都没有 `{entry}`。
  look: '`lab status` 显示各节点的提交位置，`lab log n1` 显示 n1 的日志。'
applied:
  hoped: '`{entry}` 已在 {wanted} 上应用。'
  saw: 已应用的节点：{done}。
  look: '`lab status`'
on_disk:
  hoped: '{node} 磁盘上的日志中有 `{entry}`。'
  hoped_absent: '{node} 磁盘上的日志中没有 `{entry}`。'
  there: 它是 {node} 的第 {index} 条日志（term {term}）。
  absent: '{node} 没有该条目，最后几条是：{tail}。'
  unreadable: 无法读取 {node} 的日志：{why}
  look: '`lab log {node}`'
logs_equal:
  hoped: '{nodes} 磁盘上的日志完全一致。'
  equal: 日志一致，最后一条是 {last}。
  down: '{node} 没有运行，因此缺少一些条目。请用 `lab start {node}` 启动它。'
  differ: 日志不一致：{a} 上是 {a_has}，{b} 上是 {b_has}。
  unreadable: 无法读取 {node} 的日志：{why}
  nobody: 集群中没有节点。
  look: '`lab log n1`, `lab log n2` …'
seen:
  hoped: 这一步要求的事件依次发生。
  all: ''
  spoiled: 这些事件发生了，但同时发生了不应发生的事件。
  part: 目前只发生了其中一部分。
  none: 尚未发生。
  raft_state: '{who} 在 term {term} 成为 {role}。'
  raft_committed: '{who} 提交了第 {index} 条日志。'
  raft_booted: '{who} 已重启。'
  link_sent: '{from} 向 {to} 发送了 {kind}。'
  look: ''
client:
  hoped: '{node} 对 `{request}` 的响应是 {wanted}。'
  hoped_error: '{node} 对 `{request}` 返回错误或没有响应。'
  hoped_nobody: 向指定角色的节点发送 `{request}`。
  answered: 收到的响应是 {answer}。
  failed: 请求失败：{answer}
  nobody: 还没有这种角色的节点，因此没有发送请求。
  look: '`lab client {node} {request}`'
  look_nobody: ''
predicted:
  hoped: 问题已回答。
  unanswered: 你还没有回答。
  open: 结果还没有出现。
  right: 回答正确。
  wrong: 实际结果与你的回答不同，请重新回答。
  look: ''
  early: 这一步还没有完成。
  seen: ''
  type: 下一步：`{line}`
  wait: 下一步：{about}
  patience: 现在请等待并观察示意图，节点需要几秒钟才会有反应。
  check: 命令已全部执行，检查这一步即可看到结果。
  missing: 请先处理没有通过的检查项。
  act: 请按要求操作，然后检查这一步。
file:
  hoped: 文件 {path} 存在。
  hoped_absent: 文件 {path} 不存在。
  hoped_contains: 文件 {path} 包含「{wanted}」。
  hoped_equal: 文件 {path} 的内容是「{wanted}」。
  there: 文件存在，内容为：{content}
  absent: 文件不存在。
  unreadable: 无法读取：{why}
  look: '`{cat}`'
shell:
  hoped: '`{line}` 的退出码为 {wanted_status}。'
  ended: 退出码为 {status}，输出：{output}
  unrun: 无法执行：{why}
  look: 请在 shell 中亲自执行这条命令。
process:
  hoped_up: '{who} 正在运行。'
  hoped_down: '{who} 已停止。'
  hoped_paused: '{who} 已暂停。'
  unknown: '无法连接 {who}，其状态未知。连接恢复之前不会进行检查。请检查该主机及其 SSH 服务。'
  up: 它正在运行（PID {pid}）。
  down: 它没有运行：{how}。
  paused: 它已暂停（PID {pid}）。
  nobody: 这个进程从未启动过。
  halted: '{who} 已暂停，用到它的命令都会卡住。如果 shell 已经卡住，请按 Esc u 重新开始这一步。'
  gone: '{who} 已停止，而这一步需要它。'
  gone_machine: '{who} 已停止，而这一步需要它。请重新启动它。'
  gone_mount: 卷 {volume} 已不再挂载在 {at} 上，请重新挂载。
  covered: '{at} 上的另一个挂载遮住了卷，请先卸载它。'
  removed: '{who} 已被删除，而这一步需要它。'
  stopped: 卷 {who} 及其 brick 已停止，请重新启动这个卷。
  gone_container: 容器 {who} 已停止，而这一步需要它。请重新启动它。
  gone_union: '{who} 已被卸载，而这一步需要它。'
  look: '`lab status`'
typed:
  other: 你输入的是 `{typed}`，而这一步用的是 `{meant}`。
  in_vain: '`{line}` 已执行两次，都没有达到预期效果。'
  all: 这一步的命令已全部执行，但仍有检查项没有通过。
remedy:
  run: 请执行：`{line}`
  restart: 按 `Esc u` 重新开始这一步。
union:
  hoped: '{at} 是联合挂载：{wanted}。'
  saw: 分支从上到下依次为 {live}（{live_options}）。
  none: '{at} 上没有联合挂载。'
  look: '`lab union {at}`'
served:
  hoped: 在 {at} 中，{path} 来自 {by}。
  hoped_hidden: 在 {at} 中看不到 {path}。
  saw: 它来自 {branch}。
  hidden: 没有分支提供这个文件。
  unknown: 无法查询联合挂载：{why}
  look: '`lab union {at}`'
mount:
  hoped: '{at} 上挂载了文件系统（{wanted}）。'
  saw: 那里挂载的是 {source}，类型为 {type}。
  none: '{at} 上没有挂载任何文件系统。'
  unreadable: 无法读取挂载表：{why}
  look: '`{df}`'
pool:
  hoped: 以下服务器已连入存储池：{wanted}。
  saw: 已连接的服务器：{peers}。
  none: server1 还没有连接任何其他服务器。
  look: '`gluster pool list`'
volume:
  hoped: 存在满足以下条件的卷：{wanted}。
  saw: '{name} {state}。副本数 {replica}，brick 数 {bricks}，服务器数 {servers}，在线 brick 数 {online}。'
  heal: '{name} 有 {pending} 个条目待修复，{bricks} 个 brick 中有 {online} 个在线。'
  none: 没有这个卷。
  look: '`gluster volume info`'
  look_heal: '`gluster volume heal {name} info`'
container:
  hoped: 容器 {name} 存在。
  hoped_running: 容器 {name} 正在运行。
  hoped_stopped: 容器 {name} 已停止。
  hoped_absent: 容器 {name} 不存在。
  hoped_config: '{name} 的配置中有 `{key} = {wanted}`。'
  running: 它正在运行。
  stopped: 它已停止。
  absent: 它不存在。
  config: '`{key}` 的值是「{value}」。'
  no_config: 无法读取 /var/lib/lxc/{name}/config。
  look: '`lxc-ls -f`'
  look_config: '`cat /var/lib/lxc/{name}/config`'
all:
  hoped: 所有条件都成立。
  nothing: 没有需要检查的条件。
  look: ''
not:
  hoped: 这个条件不成立。
returned:
  anew: 欢迎回来。这一步有部分状态无法保存，因此**从头开始**。你的回答都已保留。
  again: 欢迎回来。这一步已重新准备，并重放了你执行过的命令。各节点的角色可能有变化。你的回答都已保留。
  redone: 欢迎回来。这一步有部分状态只存在于内存中，因此已重新准备，并重放了你执行过的命令。你的回答都已保留。
  whole: 欢迎回来。文件、联合挂载、卷和容器都与你离开时相同。你启动的程序已经退出，`/tmp` 已清空，其他挂载（`--bind`、tmpfs）没有恢复。
  nodes: 欢迎回来。各节点已重启，可以从上次离开的地方继续。只有传输途中的消息丢失了。
  lost: 欢迎回来。除 {lost} 之外都已恢复。按 `Esc u` 可以重新开始这一步。
