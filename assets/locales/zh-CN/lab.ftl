# The lab engine and the authoring commands.

record-hello = 像学生那样把这一步做一遍；做完输入 `exit`。
record-nothing = 没有发生检查能看到的变化
record-written = 草稿在 { $folder } 里。删去多余的，把省略号换成文字。terrarium lab test { $folder }
help-lab = 课程的工具
help-lab-examples =
    例子：
      terrarium lab list                       有哪些实验，做到了哪里
      terrarium lab new partition              在新目录里写一个自己的实验，先有一个能用的样子
      terrarium lab record partition --nodes 3 同上，内容来自你在 shell 里做的一遍
      terrarium lab lint partition             它的文件是否都写对了；不写名字就是全部实验
      terrarium lab test partition             让机器把实验和每个已知的错误都做一遍
      terrarium lab test --as-person           只看屏幕来做，也像人一样走岔路
      TERRARIUM_LABS=. terrarium               做这个目录里的实验
      terrarium lab schema > schema.json       给编辑器用
help-lab-labs = 用这个目录里的实验，代替内置的（也可以用 TERRARIUM_LABS）
help-lab-list = 列出实验
help-lab-lint = 找出实验文件里的错误；不写名字就是全部实验
help-lab-test = 让机器做实验：没动过的每一步都不通过，做对的通过，每个错误都认得出来
help-lab-schema = 打印 lab.yaml 的 JSON Schema
help-lab-lint-lab = 实验名字或标题里的词，或者你自己的实验的目录
help-lab-new = 写一个自己的实验：新建一个目录，里面是一个能用的小实验，照着改
help-lab-record = 在 shell 里把一步做一遍，得到一个实验的草稿
help-lab-record-folder = 要新建的目录，在当前目录里；它的名字就是实验的名字
help-lab-record-nodes = 世界里有几个 Raft 节点
help-lab-new-folder = 目录；它的名字就是实验的名字
help-lab-test-lab = 实验名字或标题里的词，或者你自己的实验的目录；不写就是全部
help-lab-test-step = 只做这一步，写它的编号或标题里的词；和 --as-person 一起用时，做到这一步为止
help-lab-test-as_person = 像人一样做：在真实的屏幕上，只看屏幕上写着什么，也犯人会犯的错
help-lab-test-size = 那个人的终端大小
help-lab-test-lang = 那个人的语言
help-lab-test-json = 给程序用：每行一个 JSON 对象
help-lab-test-seed = 学生的种子
help-lab-test-watch = 自己的实验：每次保存文件后重新做一遍
