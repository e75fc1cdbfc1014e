# The commands run, enter, worlds and moment.

# Folders that cannot be shared
folder-refused = 无法共享此目录，因为{ $why }；请改用子目录或其他目录，例如 ~/homework
folder-unreadable = 它无法打开（{ $why }）
folder-not-a-folder = 它不是目录
folder-system = 它是系统目录
folder-home = 它是主目录或包含主目录
folder-hidden = 它位于主目录的隐藏目录中
folder-on-path = 它在 PATH 中
folder-has-mounts = 它包含挂载点
folder-has-state = Terrarium 自己的数据存放在那里
folder-open-to-others = 你是 root，而其他用户也能进入该目录
folder-no-id-mapping = 你是 root，而它所在的文件系统不支持 ID 映射挂载

# Opening and joining worlds
world-no-home = 找不到主目录；请将 HOME 或 XDG_STATE_HOME 设为绝对路径
world-bad-name = 世界名称只能包含字母、数字、连字符和下划线，最多 64 个字符
world-running = 这个世界已在运行；可用 `terrarium enter --world { $name }` 进入，或用 `terrarium worlds stop { $name }` 停止
world-unknown = 没有这个世界；`terrarium worlds` 可列出已保存的世界
worlds-stored-locally = { $state } 所在的文件系统无法存放世界，因此世界将保存在本机的 { $local } 中。实验进度和思考题的回答仍保存在 { $state }。
open-elsewhere = 这个实验已在另一个终端中打开。请在那里继续，或用 `terrarium worlds stop { $world }` 停止它。
inside-already = 你已经在一个世界中；输入 `exit` 可退出
run-private = 当前目录未共享，因为{ $why }。起始目录改为世界内部的 { $private }；如需共享目录，请使用 --write DIR。
run-private-override = 当前目录未共享，因为{ $why }。起始目录改为世界内部的 { $private }；如仍要共享，请使用 `--write .`（风险见 --help）。
run-exposed = 警告：其他用户可以进入 { $folder }，如果世界在该目录中留下程序，这些用户可能借此获得 root 权限。
run-sees = 世界中的任何程序都能读取 { $folder }，包括其中的密钥和密码。
run-forgets = { $folder } 所在的文件系统无法保存对 /etc 和 /var 的改动，世界结束后这些改动会丢失。如需保留，请将 XDG_STATE_HOME 设为其他文件系统（如 ext4）上的目录。
run-no-leader = 30 秒内未选出 leader；本机可能负载过高，请重试
run-ended = 世界及其中的所有进程已结束，现已回到宿主机。
run-given-away = 此目录中有些文件的属主只存在于世界中，因此你无法删除。如需改回属主，请运行：terrarium run -- chown -hR root .
run-hello = 你现在是一个独立世界中的 root。这个世界唯一能写入的宿主机目录是 { $folder }
run-hello-private = 你现在是一个独立世界中的 root。这个世界不能写入宿主机的任何目录。
run-hello-passing = `lab help` 列出控制世界的命令。`exit` 结束世界，并丢弃世界内部的文件。
run-hello-kept = `lab help` 列出控制世界的命令。`exit` 结束世界，并将其保存为 { $name }。
enter-hello-apart = 你现在是世界 { $name } 中的 root。这个世界不能写入宿主机的任何目录。
enter-hello = 你现在是世界 { $name } 中的 root。这个世界唯一能写入的宿主机目录是 { $folder }
enter-ended = 世界 { $name } 已结束。
enter-none = 没有正在运行的世界
enter-none-advice = 请用 `terrarium run` 或 `terrarium` 打开一个
enter-several = 有多个世界正在运行
enter-several-advice = 请用 --world 指定其中一个：{ $names }
worlds-runs = 正在运行
worlds-lecture = 正在运行（课堂演示）
worlds-kept = { $days ->
    [0] 已保存，今天打开过
    *[other] 已保存，{ $days } 天前打开过
    }
worlds-none = 没有正在运行或已保存的世界。

# Moment files
moment-written = 已保存。打开方式：terrarium demo --from { $file }
moment-holds =
    文件包含这段时间的事件和你输入的命令。
    其他人可以这样打开：terrarium demo --from { $file }
moment-exists = { $file } 已存在，请换一个文件名
moment-inside = 在这里保存的文件只会留在实验环境中；请按 Esc m 将它保存到宿主机
moment-damaged = 文件的一部分无法读取，可能已损坏，或由其他版本的 Terrarium 生成。

# Help
cli-about = 在终端里运行和观察分布式系统，并向它注入故障。
cli-commands = 命令（均支持 --help）：
cli-no-command = 没有“{ $word }”命令；`terrarium --help` 可列出所有命令
cli-bench-moved = 基准测试现已改为在源码目录中用 `cargo bench` 运行，例如 `cargo bench --bench volume`
help-run = 打开一个新的世界，在其中运行命令或 shell
help-run-examples =
    示例：
      terrarium run                                  在新的世界中打开 shell
      terrarium run --nodes 3 -- redis-cli -h n1 SET x 5
      terrarium run -- sh homework.sh

    你在世界中是 root。其中的挂载、网络地址和进程都是私有的，随世界一起结束。
    宿主机的程序、PATH 中的目录和 --see 指定的目录只读；当前目录在可以安全共享时可写。
    退出码即命令的退出码；125 表示世界未能打开，126 和 127 的含义与 env(1) 相同。
help-run-nodes = 先启动 N 个 Raft 节点，选出 leader 后再运行命令
help-run-seed = 世界的随机数种子 [默认：随机]
help-run-world = 以此名称保存世界，或重新打开已保存的世界
help-run-see = 允许世界读取宿主机的这个目录（路径不变）；可多次指定
help-run-write = 将 DIR 用作可写的工作目录，世界可以修改或删除其中的任何内容。如果你是 root 且其他用户能进入 DIR，留在其中的程序可能让他们获得 root 权限
help-run-command = 命令及其参数 [默认：shell]
help-moment = 将世界中最近一分钟的事件保存为文件，供他人回放
help-moment-examples =
    示例：
      terrarium moment                      保存为 terrarium-1.moment
      terrarium moment why.moment           保存到指定文件
      terrarium demo --from why.moment      在任意机器上回放

    在实验界面中可按 Esc m。如果正在回看，文件只记录到所回看的时刻为止。
    文件包含这一分钟内的事件和输入的命令。
help-moment-file = 要写入的文件
help-moment-world = 有多个世界在运行时，指定其中一个
help-moment-whole = 保存世界打开以来的全部内容
help-worlds = 列出、停止或删除正在运行和已保存的世界
help-worlds-examples =
    示例：
      terrarium worlds                     列出正在运行和已保存的世界
      terrarium worlds stop mine           停止一个世界，保留其文件
      terrarium worlds remove lab-volume   删除一个世界及其所有文件
help-worlds-stop = 停止正在运行的世界及其所有进程
help-worlds-remove = 删除世界及其所有文件
help-worlds-stop-names = 世界的名称
help-worlds-remove-names = 世界的名称
help-enter = 进入正在运行的世界
help-enter-examples =
    示例：
      terrarium enter                       在正在运行的世界中打开 shell
      terrarium enter -- lab status
      terrarium enter --world mine -- ps ax
help-enter-world = 有多个世界在运行时，指定其中一个
help-enter-dir = 起始目录
help-enter-command = 命令及其参数 [默认：shell]
help-completions = 输出 shell 的命令补全脚本
help-completions-shell = shell 的名称
cli-not-provided = Terrarium 未提供这个命令
cli-lang = 选择语言并保存该设置
help-export = 将作业导出为可在真实机器上运行的脚本
help-export-real = 用于你拥有 root 权限的 Debian 或 Ubuntu 机器
help-export-lang = 脚本注释的语言 [默认：当前语言]
help-export-file = 要写入的文件 [默认：标准输出]
