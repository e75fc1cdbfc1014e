# The report's text.
report-title = 实验报告
report-name = 姓名
report-number = 学号
report-class = 班级
report-course = 课程
report-teacher = 教师
report-date = 日期
report-points = 得分
report-explained = 思考题
report-of = { $n }（共 { $of }）
report-between = 、
report-row = { $label }：{ $value }
report-label = { $label }：
report-sentence = { $text }。
report-summary = 概要
report-summary-note = 已完成思考题：{ $essays }。思考题由教师另行评分。
report-column-lab = 实验
report-column-steps = 通过的步骤
report-column-answers = 首次答对的问题
report-column-time = 时间
report-column-who = 进程
report-column-event = 事件
report-total = 合计
report-not-counted = 不计分
report-part = 第 { $n } 题　{ $question }
report-beyond = 作业之外的选做实验
report-more = 其他实验
report-aim = 实验目的
report-setup = 实验环境
report-setup-nodes = { $n } 个节点的 Raft 集群，每个节点是一个独立进程
report-setup-volumes = GlusterFS 卷 { $items }
report-setup-volume = `{ $name }`（{ $bricks } 个 brick，{ $copies } 副本）
report-setup-unions = 联合挂载 { $items }
report-setup-union = `{ $name }`（{ $branches } 个分支）
report-setup-containers = LXC 容器 { $items }
report-setup-values = 本人的实验参数为 { $items }
report-result = 结果
report-failed = 检查未通过
report-essay = 分析与思考
report-not-written = 未作答
report-not-attempted = 未做
report-passed = 通过
report-shown = 由程序演示
report-was-shown = 观看演示后完成（得一半分）
report-open = 已开始，未通过
report-refuted = 与实验记录不符
report-edited = 实验记录被修改过
report-edition = 在旧版实验中通过
report-no_evidence = 已通过，但没有实验记录
report-redo-for-evidence = Terrarium 的早期版本不保存实验记录。重做这一步即可得分。
report-redone = 重做
report-hints = 查看了 { $n } 条提示（−{ $n }/10）
report-figure = 图 { $n }　{ $title }。
report-figure-new-cluster = （新的集群）
report-figure-omitted = 省略了 { $n } 行次要事件。
report-figure-legend = 时间自上而下；实线箭头为请求，虚线箭头为回复，粗竖线表示 leader 或 candidate。心跳已省略。
report-table = 表 { $n }　{ $title }
report-more-lines = […… 另有 { $n } 行]
report-said = 我的预测
report-as-said = 预测正确
report-looked-up = 我的回答
report-was = 实际结果
report-not-yet = 尚未发生
report-typed-again = { "   # 重新打开实验时由程序再次执行" }
report-appendix = 附录　完整记录
report-left-out = 学生隐藏了 { $n } 条命令。
report-new-cluster = 启动新的集群
report-cut = 链路切断后
report-before = 以下事件发生之前：{ $what }
report-end = 本步骤结束时
report-foot = 本报告由 Terrarium { $version } 根据实验记录生成。校验码：{ $seal }

# Sequence diagrams. $who lists the nodes that a row is about, and $n counts them.
sequence-client = 客户端
sequence-badge-leader = leader T{ $term }
sequence-badge-candidate = cand. T{ $term }
sequence-badge-follower = follower T{ $term }
sequence-badge-killed = 宕机
sequence-badge-paused = 暂停
sequence-badge-resumed = 恢复
sequence-badge-started = 启动
sequence-killed = { $who } 宕机
sequence-paused = { $who } 被暂停
sequence-resumed = { $who } 恢复运行
sequence-started = { $who } 以 follower 身份启动
sequence-candidate = { $who } 选举超时，成为任期 { $term } 的 candidate
sequence-gives-up = { $who } 放弃竞选，成为任期 { $term } 的 follower
sequence-elected = { $who } 获得 { $votes } 票，成为任期 { $term } 的 leader
sequence-steps-down = { $who } 发现更高的任期 { $term }，退为 follower
sequence-resigns = { $who } 在任期 { $term } 退为 follower
sequence-request-vote = { $candidate } 发出 RequestVote（任期 { $term }）
sequence-vote = { $who } 投票给 { $candidate }
sequence-vote-lost = { $who } 给 { $candidate } 的回复丢失
sequence-refuse-log = { $who } 拒绝投票：{ $candidate } 的日志不够新
sequence-refuse-voted = { $who } 拒绝 { $candidate }：任期 { $term } 内已经投过票
sequence-refuse-term = { $who } 拒绝 { $candidate }：其任期已过期
sequence-asked = 客户端向 { $who } 发送 { $text }
sequence-forwarded = { $who } 把请求转发给 leader { $leader }
sequence-answered = { $who } 回复 { $text }
sequence-entries = 日志 { $indexes }（任期 { $terms }，{ $text }）
sequence-appended = { $who } 追加{ $entries }
sequence-append-entries = { $leader } 发出 AppendEntries：{ $entries }
sequence-stored = { $who } 确认已保存到日志 { $index }
sequence-committed = { $who } 提交{ $entries }
sequence-truncated = { $who } 的{ $entries }被覆盖
sequence-mismatch = { $who } 拒绝 AppendEntries：日志 { $index } 不匹配
sequence-snapshot = 快照取代了 { $who } 截至 { $index } 的日志
sequence-dropped = { $from } 发给 { $who } 的 { $kind } 丢失
sequence-partition = 网络分区：{ $sides }
sequence-held-between = 两侧之间的消息被扣留：{ $sides }
sequence-held = 消息被扣留，需手动投递
sequence-cut = 链路切断：{ $links }
sequence-unreliable = 网络会延迟、丢失或重复消息
sequence-healed = 网络恢复

# Tables of what a step changed.
change-volume = 卷 { $name }（操作前 → 操作后）
change-union = 联合挂载 { $name }（操作前 → 操作后）
change-new-union = 新建的联合挂载 { $name }
change-containers = 容器（操作前 → 操作后）
change-more = { $caption }，另有 { $n } 行未列出
change-column-state = 状态
change-column-root = 根文件系统
change-column-layer = 可写层
change-process = brick 进程
change-none = 无
change-up = 运行
change-down = 停止
change-folder = 目录
change-stale = 待修复
change-split = 脑裂
change-missing = 缺失
change-link = 链接文件
change-unknown = 卷内不可见
change-visible = 可见
change-hidden = 被遮盖
change-whiteout = whiteout

# `terrarium report`.
report-verbatim = { $text }
report-inside = 在实验环境里写的文件不会保留；请先退出实验（Esc q 或 exit）
report-writes = 正在生成报告。
report-written = 报告已写入 { $file }。提交作业请运行：terrarium submit
report-not-ours = { $file } 已存在，且不是 Terrarium 生成的；请用 --out 指定其他文件名
report-same-file = { $file } 就是提交的作业，覆盖它会丢失实验记录；请用 --out 指定其他文件名
report-copy-kept = { $file } 可能被编辑过，已原样保留；新文件使用了其他名字。
report-hand-in = 提交作业请运行 `terrarium submit`，它会附上实验记录。
report-to-write = { $of } 道思考题中已完成 { $n } 道。`terrarium explain` 列出全部思考题，`terrarium explain 实验名` 打开编辑器作答。
report-nobody = 报告上还没有姓名。请运行：terrarium report --name 姓名
report-no-file = { $path } 不存在。该参数是要读取的作业文件；生成自己的报告请直接运行 `terrarium report`。
report-unreadable = { $path }：{ $why }
report-unknown-labs = 以下实验未加载：{ $labs }。它们的实验记录和思考题包含在作业中，但不会显示在报告页面上。如需显示，请使用课程文件或设置 TERRARIUM_LABS。
report-damaged-log = { $folder } 中有 { $n } 条实验记录已损坏，不能计分。请重做相应的步骤。
report-prints = 正在用 { $printer } 生成 PDF，需要几秒钟。
report-no-printer = 找不到能生成 PDF 的程序（已查找 { $names }）；请用浏览器打开 HTML 文件后打印
report-print-failed = { $printer } 未能生成 PDF（{ $why }）；请用浏览器打开 HTML 文件后打印
report-commands-legend = 标有 [x] 的命令会出现在报告中。可用 --hide 编号 或 --show 编号 调整。
report-no-command = 没有编号为 `{ $number }` 的命令；`terrarium report --commands` 可列出所有编号
report-hidden = 隐藏的命令不会显示在页面上，但仍保留在交给教师的实验记录中。

# Saved progress.
progress-not-saved = 进度无法保存：{ $why }
progress-evidence-not-saved = 这一步的实验记录无法保存到 { $folder }：{ $why }
progress-set-aside = 本实验的进度文件已损坏，实验将从头开始。原文件保留为 { $path }，已通过的步骤仍然计分。

# `terrarium submit`.
submit-nobody = 你还没有加入课程。请运行 `terrarium course join 课程文件或口令 学号 --name 姓名`，课程文件或课程口令由教师提供
submit-holds =
    { $file } 将包含 { $who } 的以下内容：
      · 实验报告；
      · { $steps } 个已通过步骤的实验记录：事件、回答和查看过的提示；
      · 这些步骤中执行的 { $typed } 条命令及其输出的开头（包括报告未显示的命令）；
      · 思考题（共 { $asked } 道，已完成 { $words } 道）。
    文件不含本机的其他内容，程序也不会把它发送到任何地方。
submit-nothing = 你还没有通过任何步骤，现在提交不会得分。
submit-no-evidence = 有 { $n } 个已通过的步骤没有实验记录（早期版本不保存记录），报告中已标出。重做这些步骤即可得分。
submit-ask = 是否生成文件？[y/N]
submit-cancelled = 已取消，没有生成任何文件
submit-too-large = 作业将超过 { $limit } 的大小上限；请缩短思考题的回答，或不要使用 --appendix
submit-docx = 可编辑的 Word 版：{ $file }
submit-pdf = PDF 版：{ $file }
submit-no-pdf = 未生成 PDF：{ $why }
submit-written = 请提交 { $file }。评分只依据这个 HTML 文件，请勿修改它。如教师要求，可同时提交 Word 或 PDF 版。

# `terrarium course`.
course-is = 你已加入课程：{ $who }。
course-labs = 计分的实验：{ $labs }
course-no-number = `{ $number }` 不含数字，不是有效的学号
course-no-key = 课程口令为空；请向教师索取课程文件或课程口令
course-key = 课程口令为 `{ $key }`。请与教师提供的课程口令核对；如果不一致，批改时作业会被标记。
course-none = 你还没有加入课程。请运行 `terrarium course join 课程文件或口令 学号 --name 姓名`。
course-begun = 以下实验是在加入课程之前开始的，使用的不是你的实验参数，教师批改时会看到：{ $labs }。如需使用自己的参数，请重新开始实验（在实验中按 Esc x，再按回车）并重做各步骤。
course-file-invalid = { $path }：{ $why }
course-file-extension = 课程文件名必须以 .yaml 结尾：{ $path }
course-file-newer = 文件的 schema 为 { $found }，本版本只支持 1；请升级 Terrarium
course-file-nested = 未闭合的括号超过 { $limit } 个；请确认这是课程文件
course-file-colon = 第 { $line } 行使用了全角冒号；请改为半角冒号加一个空格
course-file-no-key = `key` 为空；请填写课程口令
course-file-no-labs = `labs` 为空；请至少列出一个实验，或删除该字段
course-file-no-folder = { $folder } 不是包含 lab.yaml 的目录。发给学生的应是 `terrarium course pack` 输出的文件，其中已包含实验
course-file-pattern = `file_name: { $pattern }` 含有未知的占位符；可用的有“学号”“姓名”“班级”
course-file-name = 实验 `{ $lab }` 的 id 和文件名不能为空，且只能包含字母、数字、`-`、`_` 和 `.`
course-file-twice = 实验 `{ $lab }` 列出了两次
course-file-weight = `{ $lab }` 的 weight 必须在 0 到 10000 之间
course-file-unknown-lab = 没有实验 `{ $lab }`；可用的实验有 { $labs }
course-file-too-large = 打包后的文件将超过 { $limit } 的上限；请减少实验

# `terrarium explain`.
explain-empty = 输入为空，原有的回答保持不变
explain-how = 请在本行上方作答，完成后保存并退出。nano：依次按 Ctrl-O、回车、Ctrl-X。vi：按 i 开始输入；完成后按 Esc，输入 :wq 并回车。
explain-no-question = 本实验没有思考题。你写的内容会出现在报告中。
explain-saved = 已保存《{ $lab }》的思考题回答：{ $length }。可以随时继续修改。
explain-no-match = 没有与“{ $words }”匹配的思考题。以下实验有思考题：{ $labs }
explain-ambiguous = “{ $words }”匹配多个实验，请指定其中一个：{ $labs }
explain-editor-failed = 编辑器 `{ $editor }` 运行失败（{ $status }）；请设置 EDITOR，或直接编辑 { $file }

# `terrarium grade`.
unreadable-nothing = 这不是 Terrarium 的作业文件；请让学生提交 `terrarium submit` 生成的 HTML 文件
unreadable-copy = 这是 Word 或 PDF 文件，不含实验记录；请让学生提交 `terrarium submit` 生成的 HTML 文件
unreadable-archive = 无法直接读取这个压缩包；请先解压
unreadable-archive-size = 压缩包超过 { $entries } 个文件或 { $limit }，其余部分未读取；请先解压
unreadable-entry = 无法解压该文件（{ $why }）；请先手动解压，或重新下载
unreadable-damaged = 文件不完整或已损坏，也可能是不含实验记录的报告；请让学生提交 `terrarium submit` 生成的 HTML 文件
unreadable-file-size = 文件超过了作业的大小上限 { $limit }
unreadable-large = 实验记录解压后超过 64 MiB 的上限
unreadable-newer = 该文件由更新版本的 Terrarium 生成；请升级后再读取
unreadable-world = 实验记录中包含不可能出现的状态
grade-look = 需要复核
grade-open = 未通过
grade-shown = 仅观看了演示
grade-refuted = 与实验记录不符
grade-edited = 实验记录被修改过
grade-no_evidence = 已通过，但没有实验记录（早期版本不保存记录）
grade-if-own = 若确认是学生本人完成：{ $points } 分
grade-words = { $who } 的作业。已完成思考题：{ $essays }。思考题由教师评分。
grade-waits = { $who } 的作业。教师复核之前暂无分数。
grade-sum =
    计分的实验（可用 --lab 指定）：{ $labs }
    共 { $all } 名学生，{ $look } 名需要复核，{ $unreadable } 份作业无法读取
    得分只包含实验步骤；思考题请另行评分。
grade-between = ；
grade-one = --gradescope 只能处理一份作业；请只指定一个文件
grade-missing = { $path }：文件不存在
grade-key = 这些学生都不是用课程口令 `{ $key }` 加入课程的；请检查课程口令
grade-exists = { $path } 已存在；请换一个文件名，或用 --force 覆盖
grade-written = 已写入 { $path }
grade-roster-zeros = { $who } 已按名单中的学号 { $number } 导出。如果名单中学号开头的 0 被电子表格去掉了，请重新下载名单。
grade-left-out = 未导出（尚无分数，或平台无法识别其学号）：{ $who }
ask-why = 步骤“{ $step }”中有这样一个问题：{ $ask } 你的实验结果是什么？为什么？

# Review flags. Each id ends with the flag's name in the JSON output.
doubt-unreadable = 无法评分：{ $why }
doubt-copied = 与 { $from } 的记录来自同一次实验
doubt-words = 与 { $file } 有一段文字相同（也可能引自同一来源）：“{ $words }”
doubt-seed = 实验参数属于学号 { $of }：可能是该学生的作业，也可能是加入课程时输错了学号
doubt-edited = 有 { $pages } 条实验记录被修改过
doubt-refuted = 有 { $steps } 个步骤与实验记录不符
doubt-number = { $file } 的学号相同但姓名不同；请核实学号
doubt-another = 提交的是 { $of } 的作业；请向学生核实
doubt-says = 页面上写的是 { $who }，与实验记录不符
doubt-page = 页面被修改过；`terrarium report 文件` 可根据实验记录重新生成
doubt-edition = 使用了其他版本的实验，无法通过当前的检查：{ $labs }。请用旧版实验文件评分，或自行判定
doubt-unknown_lab = 只包含未知实验的内容：{ $labs }。请使用课程文件评分，或设置 TERRARIUM_LABS
doubt-extra_lab = 还包含未知实验的内容，这部分未评分：{ $labs }
doubt-missing = 未提交作业
doubt-not_on_roster = 该学号不在名单中
doubt-old = 完成于 { $day }，远早于提交时间
doubt-last = 以本文件为准，不计该学生的另一个文件 { $other }
doubt-given = { $by } 也提交了这名学生的作业；请核实
doubt-key = 加入课程时输入的课程口令与本课程不符
doubt-before = 在加入课程之前开始，或使用了不同的学号或课程口令：{ $labs }
doubt-nobody = 没有学号

# The roster.
roster-in-file = { $path }：{ $why }
roster-unreadable = 无法读取（{ $why }）；请另存为 CSV 或 .xlsx
roster-too-large = 解压后超过 { $limit }；请只把名单另存为 CSV
roster-no-header = 找不到学号列；请把该列的表头设为 `学号` 或 `number`
roster-empty = 名单中没有任何学号
roster-rounded = 第 { $line } 行：学号被电子表格舍入成了 { $number }；请把该列设为文本后重新导出
roster-open-quote = 第 { $line } 行：学号跨越了多行；请检查是否缺少引号
roster-no-number = 已跳过第 { $line } 行：“{ $name }”没有有效的学号
roster-twice = 第 { $line } 行：学号 { $number } 同时对应 { $other } 和 { $name }；请更正

# The class overview.
overview-title = 班级概览
overview-summary = 共 { $all } 名学生，已评分 { $graded } 名。得分中位数为 { $median }（满分 { $out_of }）。
overview-steps = 最难的步骤
overview-steps-note = “遇到困难”指开始了该步骤，但查看了提示、观看了演示或最终未通过。
overview-questions = 错误率最高的问题
overview-questions-note = 只统计每名学生的第一次回答。问题中的名字和数值因人而异。
overview-all = 全部步骤
overview-all-note = 表中数字均为人数。
overview-none = 无。
overview-column-step = 步骤
overview-column-struggled = 遇到困难
overview-column-question = 问题
overview-column-commonest = 最常见的错误答案
overview-column-wrong = 错误率
overview-column-started = 开始
overview-column-passed = 通过
overview-column-hints = 查看提示
overview-column-shown = 观看演示

# Help. The English help for arguments is in the source code.
help-report = 生成实验报告（HTML 和 Markdown）
help-report-examples =
    示例：
      terrarium report                  生成 homework.html 和 homework.md
      terrarium report --pdf --docx     同时生成 PDF 和 Word 版
      terrarium report --commands       列出执行过的命令及其编号
      terrarium report --hide 3.2.1     不在报告中显示某条命令
      terrarium report 20231234.html    根据作业文件重新生成报告

    在实验中重做某一步并再次通过后，报告会改用新的记录，得分不变。
help-report-file = 要读取的作业文件 [默认：你自己的实验]
help-report-out = 输出的 HTML 文件；其他格式的文件与它同名，仅扩展名不同
help-report-name = 封面上的姓名（会被记住）
help-report-pdf = 同时用 Chromium 系浏览器或 LibreOffice 生成 PDF
help-report-docx = 同时生成 Word 文件
help-report-appendix = 附上完整记录
help-report-commands = 列出命令及其编号，不生成报告
help-report-hide = 不在报告中显示这些命令（会被记住）
help-report-show = 在报告中显示这些命令（会被记住）
help-report-course = 读取作业时使用的课程文件
help-submit = 生成要提交的作业文件及其 Word 和 PDF 版
help-submit-examples =
    示例：
      terrarium submit                      列出内容，确认后生成文件
      terrarium submit --yes --out x.html   不经确认直接生成

    HTML 文件包含实验报告和供 `terrarium grade` 批改的实验记录。程序不会发送任何内容，需要你自行提交。
help-submit-out = 输出的 HTML 文件；Word 和 PDF 版与它同名，仅扩展名不同
help-submit-yes = 不请求确认
help-submit-appendix = 附上完整记录
help-submit-no_pdf = 不生成 PDF
help-explain = 回答实验的思考题
help-explain-examples =
    示例：
      terrarium explain             列出思考题及已写的字数
      terrarium explain partition   编辑 raft-partition-safety 的思考题

    编辑器由 $VISUAL 或 $EDITOR 指定。通过管道输入的内容会替换原有回答。
help-explain-lab = 实验的名字、编号或标题中的词
help-course = 加入课程，或创建课程文件
help-course-examples =
    示例：
      terrarium course join course.yaml 20231234 --name 姓名
      terrarium course join cloud-2026 20231234 --name 姓名
      terrarium course                   显示你的姓名和学号
      terrarium course new course.yaml   （教师）创建课程文件

    实验中的名字、数值和故障由课程口令和学号决定，因人而异。
help-course-join = 加入课程
help-course-join-key = 教师提供的课程文件（.yaml）或课程口令
help-course-join-number = 你的学号
help-course-join-name = 封面上的姓名
help-course-join-class = 封面上的班级
help-course-join-teacher = 封面上的教师
help-course-join-title = 封面上的课程名称
help-course-new = 生成供教师编辑的课程文件
help-course-new-file = 要创建的文件，例如 course.yaml
help-course-pack = 检查课程文件，并连同自编实验一起输出
help-course-pack-file = 课程文件
help-grade = 批改作业
help-grade-examples =
    示例：
      terrarium grade --course course.yaml download.zip    输出表格；接管道时输出 JSON
      terrarium grade --course course.yaml --roster class.xlsx --xlsx out.xlsx in/
      terrarium grade --course course.yaml --canvas download.zip > import.csv
      terrarium grade --course cloud-2026 --lab partition --lab union in/

    通过的步骤得到该步的分值，每查看一条提示扣十分之一；观看演示后再完成的得一半。重试和预测错误不扣分。每项检查都会根据实验记录重新执行。思考题由教师评分。

    计分的实验由课程文件指定。如果只给出课程口令且未指定 --lab，则在七个基本实验中，只对有人提交过的实验计分；只有一份作业时七个全部计分。

    校验码能发现手工修改，但如果伪造者重新计算了校验码，就无法发现；校验码也不能证明是谁在操作。--csv 会列出一些问题，供教师向每名学生核实。批改时一并传入往届作业，即可发现抄袭往届的情况。
help-grade-course = 课程文件（.yaml）或课程口令
help-grade-roster = 学生名单（CSV 或 Excel）；未提交的学生也会各占一行
help-grade-csv = 输出 UTF-8 编码的 CSV，每名学生一行，表头为英文
help-grade-canvas = 输出可导入 Canvas 成绩册的 CSV
help-grade-moodle = 输出可导入 Moodle 成绩册的 CSV
help-grade-gradescope = 输出一份作业的 Gradescope results.json
help-grade-junit = 输出 JUnit XML
help-grade-xlsx = 同时生成 Excel 工作簿，学号保存为文本
help-grade-overview = 同时生成 HTML 页面，列出全班最难的步骤和问题
help-grade-force = 覆盖已存在的 --xlsx 或 --overview 文件
help-grade-lab = 只批改该实验；可重复指定
help-grade-files = 作业文件、所在目录，或从 Moodle、Canvas 下载的 zip 文件
