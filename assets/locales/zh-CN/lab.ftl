# The lab engine and the authoring commands.

lab-list-optional = 作业之外的选做实验
lab-optional = { $title }（选做）

record-hello = 请像学生一样完成这一步，然后输入 `exit`。
record-nothing = 这些命令没有产生任何可以检查的变化
record-written = 草稿已写入 { $folder }。请删去不需要的内容，把每个“…”换成文字，然后运行：terrarium lab test { $folder }
record-exists = { $folder } 已存在，请换一个名字

## Errors in lab files

lab-none-here = 没有找到实验；实验是含有 lab.yaml 的子目录
lab-name-parent-folder = 这个目录本身就是一个实验；请指定它的上级目录
lab-too-deep = 括号嵌套超过了 { $limit } 层
lab-did-you-mean = 是否想写 `{ $name }`？
lab-yaml-key = 键的后面要有冒号和空格，多行文本的后续行要缩进
lab-yaml-tab = 请用空格缩进，不要用制表符
lab-yaml-indent = 这一行的缩进与相邻的行不一致
lab-yaml-apostrophe = 单引号字符串中的单引号要写两次
lab-yaml-quotes = 含有花括号、冒号等特殊字符的文本要加引号
lab-unknown-schema = 不支持 schema { $schema }，应为 1
lab-too-many-nodes = 一个世界最多有 { $limit } 个节点
lab-too-many-points = 一个步骤最多 { $limit } 分
lab-check-extra-key = 多余的 `{ $key }`：一个检查只能有一种类型；多个检查请用 `all` 组合
lab-check-missing = 这个检查没有类型，应为以下之一：{ $names }
lab-action-extra-key = `{ $key }` 旁边有多余的 `{ $extra }`；每个动作要单独写成一项
lab-not-a-command = `{ $line }` 不是有效的命令：{ $why }
lab-not-a-duration = `{ $text }` 不是有效的时长，应写成 500ms、20s 或 2m 的形式
lab-unknown-placeholder = 未定义的占位符 `{ $word }`，应为选择器（{ $selectors }）或以下之一：{ $names }
lab-unknown-machine = 这个实验里没有 `{ $word }`，应为进程名或以下之一：{ $names }
lab-unknown-path = 这个实验里没有任何命令会创建 `{ $path }`
lab-not-leader = `leader` 总是指当前的 leader；原来的 leader 请写 `was:leader`
lab-unknown-event = `{ $word }` 不是事件类型，应为 `who` 和以下之一：{ $names }
lab-unknown-event-word = 事件模式的这个位置不能是 `{ $word }`
lab-event-two-kinds = 事件模式中除 `who` 之外只能有一个键
lab-duplicate-step = 有两个步骤都叫 `{ $step }`
lab-no-steps = 实验至少要有一个步骤
lab-no-checks = 步骤至少要有一个检查
lab-no-commands = 步骤必须有 `do` 或 `solve`
lab-unknown-question = 这一步没有问题 `{ $question }`，应为以下之一：{ $names }
lab-answer-not-an-option = 答案 `{ $answer }` 不是问题 `{ $question }` 的选项
lab-after-queries = `after` 中不能使用 `{ $check }`，因为它会发送请求或执行命令
lab-step-text-missing = 步骤 `{ $step }` 在所有语言中都缺少 `{ $text }`
lab-question-text-missing = 问题 `{ $question }` 在所有语言中都缺少 `ask`
lab-message-missing = 请在步骤 `{ $step }` 文本的 `says` 下添加 `{ $key }`
lab-unknown-hint = 步骤 `{ $step }` 没有第 { $number } 条提示
lab-fix-and-restart = 同一个错误不能同时有 `fix` 和 `restart`
lab-unknown-allow = `allow` 中不能写 `{ $word }`，应为以下之一：{ $names }
lab-unknown-step = 没有步骤 `{ $step }`，应为以下之一：{ $names }
lab-do-count = 步骤 `{ $step }` 有 { $commands } 条命令，但 `do` 下有 { $texts } 条说明
lab-unknown-option = 问题 `{ $question }` 没有选项 `{ $option }`
lab-question-not-in-step = 步骤 `{ $step }` 没有问题 `{ $question }`
lab-unknown-variant = 步骤 `{ $step }` 没有名为 `{ $variant }` 的变体
lab-duplicate-variant = 本步骤有两个变体都叫 `{ $variant }`
lab-empty-alternative = 每种备选解法至少需要一条命令
lab-too-few-values = 有 { $variables } 个变量共用这个 `distinct` 列表，但列表中只有 { $values } 个不同的值
lab-challenge-offers-command = 挑战题不能给出命令；请把命令写在 `solve` 而不是 `do` 下，并且不要为常见错误设置 `fix`
lab-challenge-only-asks = 选择题的答案可以猜中，因此挑战题还需要至少一项其他检查
lab-challenge-hints = 挑战题至少需要两条提示，由笼统到具体排列
lab-lint-ok = ok，{ $steps } 个步骤，共 { $points } 分
lab-lint-points = 注意：内置实验都是 100 分
lab-lint-no-language = 没有 { $language } 文本，将显示另一种语言
lab-lint-no-text = { $language } 缺少 { $path }

## Failures while a step is set up or checked

lab-no-reply = 世界没有响应
lab-reply-timeout = { $seconds } 秒内没有收到响应
lab-keeper-silent = 世界没有发来状态
lab-cannot-connect = 无法连接到世界：{ $why }
lab-cannot-open = 无法打开世界：{ $why }
lab-cannot-watch = 无法监视 { $folder }：{ $why }
lab-cannot-run = 无法执行 `{ $line }`：{ $why }
lab-command-failed = `{ $line }` 的退出码为 { $status }：{ $output }
lab-command-timeout = `{ $line }` 超过 { $seconds } 秒仍未结束
lab-reset-failed = `reset` 失败：{ $output }
lab-wait-timeout = 等待 `{ $check }` 超时（{ $seconds } 秒）。{ $saw }
lab-no-common-leader = 各节点在 { $seconds } 秒内没有选出共同的 leader
lab-messages-in-flight = 仍有消息在传输途中

## Results of `terrarium lab test`

lab-after-timeout = `{ $line }` 的 `after` 条件始终不成立：{ $why }
lab-done-too-early = `{ $line }` 还没有执行，它的 `done` 条件就已成立
lab-not-done = `{ $line }` 已执行，但它的 `done` 条件不成立：{ $why }
lab-test-evidence = 根据记录的证据重新检查时没有通过：{ $why }
lab-test-unresolved = 问题 `{ $question }` 始终没有结果。这一步发生的事件：{ $events }
lab-test-options = 问题 `{ $question }` 有 { $count } 个正确选项，应当恰好有一个
lab-test-resolved-early = 还没有任何操作，问题 `{ $question }` 就已有结果
lab-test-false-mistake = 还没有任何操作，就报告了错误 `{ $key }`
lab-test-passes-untouched = 还没有任何操作，这一步就通过了
lab-test-passes-mistake = 犯了这个错误，这一步仍然通过了
lab-test-other-mistake = 报告的是另一个错误 `{ $key }`
lab-test-unrecognized = 没有识别出这个错误；{ $why }
lab-test-check-fails = 第 { $number } 个检查（{ $check }）没有通过：{ $why }
lab-test-result = 预期：{ $expected } 实际：{ $observed }
lab-person-timeout = 界面没有响应
lab-person-dead-end = 界面没有给出下一步操作，或者检查一直不通过
lab-person-refused = 问题 `{ $question }` 的正确答案被判为错误
lab-person-accepted = 问题 `{ $question }` 答错了，这一步却通过了
lab-person-stuck = 所有命令都已按顺序执行，界面却要求重新开始
lab-person-not-done = 命令已按界面显示的内容输入，却没有被标记为完成：{ $line }

## Help

help-lab = 列出、编写和测试实验
help-lab-examples =
    示例：
      terrarium lab list                  列出实验和你的进度
      terrarium lab new mine              以示例为模板新建实验
      terrarium lab record mine           根据一次 shell 操作新建实验
      terrarium lab lint mine             检查实验文件有无错误
      terrarium lab test mine             测试每个步骤和每种已知错误
      terrarium lab test --as-person      通过真实界面进行测试
      TERRARIUM_LABS=. terrarium          做当前目录中的实验
      terrarium lab schema > schema.json  供编辑器自动补全
help-lab-labs = 使用这个目录中的实验，而不是内置实验（也可以设置 TERRARIUM_LABS）
help-lab-json = 输出 JSON（test 每行输出一个对象）
help-lab-list = 列出实验
help-lab-lint = 检查实验文件有无错误
help-lab-test = 测试每个步骤：未操作时不通过，做对后通过，已知错误都能识别
help-lab-schema = 输出 lab.yaml 的 JSON Schema
help-lab-lint-lab = 实验名称或标题的一部分，也可以是自编实验的目录（默认：全部实验）
help-lab-new = 以一个可运行的小示例为模板新建实验
help-lab-record = 把一次 shell 操作录制成实验草稿
help-lab-record-folder = 要在当前目录下创建的目录，目录名即实验名
help-lab-record-nodes = 启动的 Raft 节点数
help-lab-new-folder = 要创建的目录，目录名即实验名
help-lab-test-lab = 实验名称或标题的一部分，也可以是自编实验的目录（默认：全部实验）
help-lab-test-step = 只测试这一步（编号或标题）；与 --as-person 同用时，测试到这一步为止
help-lab-test-as_person = 模拟学生操作真实界面，并犯一些常见错误
help-lab-test-size = --as-person 使用的终端大小
help-lab-test-lang = --as-person 使用的语言
help-lab-test-one_variant = 每个步骤只测试种子选中的变体（使用 --times 时自动启用）
help-lab-test-times = 重复测试的次数，种子依次递增
help-lab-test-seed = 学生的随机数种子（决定实验中的名称和数值）
help-lab-test-watch = 每次保存实验文件后重新测试
