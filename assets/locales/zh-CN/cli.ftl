# The commands run, enter, worlds and moment.

open-elsewhere = 已在另一个终端里打开。请到那边继续，或者用 `terrarium worlds stop { $world }` 结束它。
moment-written = 已写好，这样打开：terrarium demo --from { $file }
moment-holds =
    里面是发生的一切，包括输入过的命令。
    别人这样看：terrarium demo --from { $file }
moment-exists = { $file } 已经存在：请换一个名字
moment-inside = 在这里写的文件只留在实验里：请按 Esc m，它会写到你自己的目录
moment-damaged = 这个文件有一部分读不出来：文件损坏了，或者来自另一个版本的 Terrarium。
inside-already = 你已经在一个世界里了；输入 `exit` 离开
run-mend-folder = 从世界里可以改动它下面的一切；请新建一个目录，在那里开始：mkdir -p ~/homework; cd ~/homework
run-sees = 在世界里运行的任何程序都能读取 { $folder }，包括其中的密钥和密码。
run-forgets = 这个世界结束后，你对 /etc 和 /var 的改动不会保留：{ $folder } 所在的文件系统存不了它们。想保留的话，请把 XDG_STATE_HOME 设为另一种文件系统（如 ext4）上的文件夹。
run-ended = 这个世界已经结束，里面运行的一切也都结束了。现在是你自己的机器。
run-given-away = 这里有些文件现在属于世界里的用户，你删不掉它们。要收回它们：terrarium run -- chown -hR root .
run-hello = 你现在是一个独立世界里的 root。只有这个目录属于你的机器：{ $folder }
run-hello-passing = `lab help`：能在这里做什么。`exit`：结束这个世界，其他内容都不保留。
run-hello-kept = `lab help`：能在这里做什么。`exit`：结束这个世界；它会保存为 { $name }。
enter-hello-apart = 你现在是世界 { $name } 里的 root。这里没有一个目录属于你的机器，写什么都影响不到它。
enter-hello = 你现在是世界 { $name } 里的 root。只有这个目录属于你的机器：{ $folder }
enter-ended = 世界 { $name } 已经结束。
worlds-runs = 正在运行
worlds-lecture = 正在运行，用于讲课
worlds-kept = { $days ->
    [0] 已保存，今天打开过
   *[other] 已保存，{ $days } 天前打开过
}
worlds-none = 没有保存着的世界，也没有正在运行的世界。
cli-about = 玻璃缸里的分布式系统，就在你的终端里。
cli-commands = 命令（每个都有 --help）：
cli-no-command = 没有‘{ $word }’这个命令；有什么见 `terrarium --help`

help-run = 在一个全新的世界里运行一条命令
help-run-examples =
    例子：
      terrarium run                                  在全新的世界里开一个 shell
      terrarium run --nodes 3 -- redis-cli -h n1 SET x 5
      terrarium run -- sh homework.sh

    在世界里你是 root。挂载、网络地址和进程都只属于这个世界，世界一关就没了。本机能看见的只有程序、PATH 里的目录
    和你用 --see 指明的目录，都是只读；你所在的这个目录可写。退出码就是所运行命令的退出码；125 表示世界没能启动，126 和 127 与 env(1) 相同。
help-run-nodes = 先启动这么多个 Raft 节点，选出 leader 后再运行命令
help-run-seed = 这个世界的随机数种子
help-run-world = 世界的名字，供 `terrarium enter --world NAME` 使用；它的状态会保留下来
help-run-see = 本机上的一个目录，在里面按原路径可读；可以写多次
help-run-command = 命令和它的参数；没有就是 shell
help-moment = 把世界的最近一分钟存成文件，给别人看
help-moment-examples =
    例子：
      terrarium moment                      正在运行的世界，写到 terrarium-1.moment
      terrarium moment why.moment           写到这个文件
      terrarium demo --from why.moment      打开来看，在这台或另一台机器上都行

    在实验画面里按 Esc m 也一样；如果已经回到过去，文件就停在那一刻。
    文件很小，里面是那一分钟里发生的事和输入的命令。
help-moment-file = 要写的文件
help-moment-world = 有几个世界在运行时，选哪一个
help-moment-whole = 不只是最近一分钟，而是世界打开以来的全部
help-worlds = 列出正在运行和保存着的世界，结束或者删除它们
help-worlds-examples =
    例子：
      terrarium worlds                     保存着哪些，哪些正在运行
      terrarium worlds stop mine           结束它，不管是谁打开的；已保存的内容留着
      terrarium worlds remove lab-volume   删除这一个，连同里面的一切
help-worlds-stop = 结束正在运行的世界，连同里面运行的一切
help-worlds-remove = 删除世界，连同里面的一切
help-enter = 进入正在运行的世界
help-enter-examples =
    例子：
      terrarium enter                       在正在运行的世界里开一个 shell
      terrarium enter -- lab status
      terrarium enter --world mine -- ps ax
help-enter-world = 哪一个世界（有好几个在运行的时候）
help-enter-dir = 从哪个目录开始
help-enter-command = 命令和它的参数；没有就是 shell
help-worlds-stop-names = 世界的名字
help-worlds-remove-names = 世界的名字
