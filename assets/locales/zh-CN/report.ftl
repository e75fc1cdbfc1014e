# The report, submissions and grading.

report-inside = 实验世界不会保留这里写的东西：请先离开（Esc q，或 exit）
report-writes = 正在写报告。
report-written = 你的报告：{ $file }。要交作业：terrarium submit
report-not-ours = { $file } 已经存在，而且不是 Terrarium 写的；请用 --out 另取文件名
report-hand-in = 要交作业：用 `terrarium submit` 写成一个带证据的文件。
report-title = 作业报告
report-name = 姓名
report-number = 学号
report-date = 日期
report-points = 得分
report-explained = 自己的说明
report-of = { $n }（共 { $of }）
report-steps = 完成 { $done } / { $of } 步
report-not-attempted = 没有做
report-between = 、
report-more = 其他实验
report-row = { $label }：{ $value }
report-to-write = 要用自己的话说明的 { $of } 个实验里，写了 { $n } 个。`terrarium explain` 列出是哪些，`terrarium explain 实验名` 打开编辑器来写。
report-prints = 正在用 { $printer } 打印成 PDF，要几秒钟。
report-no-printer = 这里没有能打印成 PDF 的程序（找过 { $names }）；请用浏览器打开网页再打印
report-passed = 通过
report-not-written = 没有写
report-whole = 这里写的是别人交来的文件。你自己所有实验的报告：terrarium report
report-nobody = 报告上还没有你的姓名：terrarium report --name 李华
report-shown = 由程序演示
report-was-shown = 看过演示以后做的（得一半）
report-open = 开始了，没有通过
report-refuted = 证据不支持
report-edited = 写成之后被改过
report-edition = 通过（实验后来改过）
report-hints = 看了 { $n } 个提示（−{ $n }/10）
report-cut = 切断之后
report-before = 就在这之前：{ $what }
report-end = 这一步结束时
report-more-lines = …… 还有 { $n } 行
report-said = 我的预测
report-as-said = 预测对了
report-looked-up = 我的回答
report-typed-again = {"   # 我回来以后，由程序重新输入"}
report-was = 实际结果
report-not-yet = 还没有发生
report-foot = 由 Terrarium { $version } 根据实际运行写成；每一步都是第一次通过时的样子。校验码 { $seal }

submit-nobody = 这样交上去，没有人知道是谁的：请先用 `terrarium course join 课程口令 学号` 加入课程。课程口令由老师给；写报告时用过的姓名会保留（还没有写过姓名，就加上 `--name 姓名`）
submit-holds =
    { $file } 里会有 { $who } 的：
      · 供人阅读的报告；
      · { $steps } 个通过的步骤的证据：实验世界里发生了什么、你的回答、看过几个提示；
      · 你在实验的 shell 里输入的 { $typed } 行命令，和各自输出的开头；
      · 你自己写的说明：需要说明的 { $asked } 个实验里写了 { $words } 个。
    这台机器上别的东西都不在里面，也不会发送到任何地方。
submit-nothing = 你还没有通过任何一步：现在交的话，这份作业没有分。
submit-ask = 写入吗？[y/N]
submit-written = 这一个文件就是你的作业：把它交到老师指定的地方，比如课程平台。

course-is = 你以 { $who } 的身份参加课程。
course-no-number = `{ $number }` 不是学号：里面没有数字
course-key = 课程口令是 `{ $key }`。请和老师给的核对：口令不同，批改时就会显示为别的课程。
course-none = 你还没有加入课程。用 `terrarium course join 课程口令 学号 --name 姓名` 加入，课程口令由老师给。
course-begun = 这些实验在这之前就开始了，用的是另一套名字和数值，批改时看得出来：{ $labs }。想换成自己的，就让实验从头开始（在实验里按 Esc x 再按回车），再做一遍各步。

explain-empty = 没有输入任何内容，原来写的保持不变
explain-how = 写在这一行上面，写完保存，离开编辑器。nano：Ctrl-O 再按回车，然后 Ctrl-X。vi：按 i 开始写；写完按 Esc，输入 :wq 再按回车。
explain-saved = 已保存《{ $lab }》的说明：{ $length }。随时可以接着写。
unreadable-nothing = 不是本程序生成的作业；请让学生交 `terrarium submit` 写的文件
unreadable-archive = 这是压缩包，请先解压
unreadable-damaged = 文件不完整或者损坏了，也可能是没有附证据的报告；请让学生交 `terrarium submit` 写的文件
unreadable-large = 解开以后比整门课还大
unreadable-world = 证据里讲的世界不可能存在
grade-look = 需要留意
grade-open = 没有通过
grade-shown = 只看了演示，没有自己做
grade-refuted = 证据不支持
grade-edited = 写成之后被改过
grade-if-own = 如果确认是学生自己做的：{ $points } 分
grade-words = { $who } 的作业。自己的说明：{ $told }。这一部分由老师给分。
grade-waits = { $who } 的作业。老师会看这份作业；在那以前还没有分数。
ask-why = 做「{ $step }」时问过你：{ $ask } 你那次的结果是什么？为什么？
grade-sum =
    计分的实验（用 --lab 指定）：{ $labs }
    共 { $all } 名学生：{ $look } 名需要留意，{ $unreadable } 名的作业读不了
    得分只算做过的步骤；学生自己写的说明由你来给分。
grade-between = ；
grade-one = Gradescope 的格式只能写一份作业，请只给一个文件
grade-missing = 没有这个文件
grade-key = 这里没有人用口令 `{ $key }` 加入课程；口令对吗？
doubt-unreadable = 无法评分：{ $why }
doubt-copied = 和 { $from } 是同一次运行
doubt-words = 和 { $file } 有一段文字相同，也可能引自同一处：“{ $words }”
doubt-seed = 实验数据是按学号 { $of } 生成的：是那个学生的作业，或者加入课程时输错了学号
doubt-edited = 有 { $pages } 页写成之后被改过
doubt-refuted = 有 { $steps } 步，证据不支持
doubt-number = { $file } 的学号相同，但姓名不同：请问清楚是谁的学号
doubt-another = 交的是 { $of } 的作业：请当面问
doubt-says = 页面上写的是 { $who }，和证据不符
doubt-page = 页面和当初生成的不同；`terrarium report 文件` 可以重新生成
doubt-edition = 做实验时用的实验文件和你的不同：{ $labs }。当时通过的内容，现在的检查看不全：请用旧文件评分，或自行判断
doubt-old = { $day } 做的，离交作业已经很久
doubt-last = 这位学生以这一份为准；不算的是 { $other }
doubt-given = 这位学生的作业，{ $by } 也交了：请问清楚是谁给了谁
doubt-key = 加入课程时用的是另一个口令
doubt-before = 在加入课程之前开始，或用了别的学号或口令：{ $labs }
doubt-nobody = 没有学号

help-report = 生成作业报告：一个网页，旁边是 Markdown
help-report-examples =
    例子：
      terrarium report                      在当前目录生成 homework.html 和 homework.md
      terrarium report --pdf                再加上 homework.pdf
      terrarium report 20231234.html        别人交来的作业，根据证据重新写成 20231234-report.html
help-report-file = 交来的作业；不写就是你自己的
help-report-out = 要写的网页；Markdown 和 PDF 用同样的名字
help-report-name = 写在报告上的姓名，以后都会记得
help-report-pdf = 再用 Chromium 或同类浏览器打印成 PDF
help-submit = 把作业写成一个可以交的文件
help-submit-examples =
    例子：
      terrarium submit                      先说明里面有什么，再生成 学号.html
      terrarium submit --yes --out x.html   不提问

    这个文件就是你的报告，末尾附有你通过的各步的证据，供 `terrarium grade` 批改。程序不会把它发到任何地方：由你自己去交。
help-submit-out = 要写的文件
help-submit-yes = 不提问
help-explain = 用自己的话写下实验要你说明的内容
help-explain-examples =
    例子：
      terrarium explain                         要说明什么，写了多少
      terrarium explain partition               说明实验 raft-partition-safety，用你的编辑器（$VISUAL、$EDITOR）
help-explain-lab = 实验名字或标题里的词
help-course = 你在课程里的身份
help-course-examples =
    例子：
      terrarium course join cloud-2026 20231234 --name 李华
      terrarium course                      你是谁

    实验里的名字、数值和故障由课程口令和学号决定，每个人的都不一样。
help-course-join = 加入课程
help-course-join-key = 老师给的课程口令
help-course-join-number = 你的学号
help-course-join-name = 写在报告上的姓名
help-grade = 批改交来的作业
help-grade-examples =
    例子：
      terrarium grade --course cloud-2026 hand-ins                 一张表；接管道时每份作业一个 JSON 对象
      terrarium grade --course cloud-2026 --csv hand-ins > marks.csv
      terrarium grade --course cloud-2026 --lab raft-partition-safety --lab union-file-system hand-ins
      terrarium grade --course cloud-2026 --gradescope submission/*.html > results/results.json

    通过的一步得到它的分数，每看一个提示扣十分之一，看过演示以后再自己做的得一半；多试几次、预测和结果不同，都不扣分。每项检查都会根据作业里的证据重做。
    学生自己写的说明由你来给分。

    不写 --lab 时，只算这些作业里有人做过的实验；只批改一份作业时，全部都算。

    校验码能发现手工改过的地方，但发现不了把校验码也重新算过的人；坐在键盘前的是谁，文件里也看不出来。这时有用的是当面问：
    --csv 的表里有关于每个学生自己那次运行的问题和答案。还有比较：把去年的或别的班的作业也一起列上，抄它们的就查得出来。
    `terrarium report 文件` 用你的语言，根据证据重新生成一份作业的页面。
help-grade-course = 课程口令
help-grade-csv = 给电子表格用：UTF-8，一个学生一行，表头不随语言改变
help-grade-gradescope = 一份作业的 results.json，给 Gradescope 用
help-grade-junit = JUnit 的 XML
help-grade-lab = 只批改这个实验；布置了几个就写几次
help-grade-files = 交来的作业，或者放着它们的目录

progress-not-saved = 进度无法保存：{ $why }
progress-evidence-not-saved = 这一步的实验记录无法保存到 { $folder }：{ $why }
progress-set-aside = 本实验的进度文件已损坏，实验将从头开始。原文件保留为 { $path }，已通过的步骤仍然计分。
