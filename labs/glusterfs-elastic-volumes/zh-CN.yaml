title: GlusterFS：弹性卷管理
asks: GlusterFS 和 AUFS 两种文件系统的工作原理、特点以及使用方式
about: |
  GlusterFS 的**卷**是由若干 **brick** 组成的文件系统，brick 是**存储池**中各服务器上的目录。本实验在卷使用期间调整它的结构：添加服务器、扩容、迁移 brick、缩容、移除服务器，最后修改一个选项。

  每一步都有一个后台程序每秒两次向 /mnt/gv0/counter 追加数字，并把失败记录到 /srv/writer/errors。你的 shell 在 server1 上，用 `ssh server4 COMMAND` 可以在 server4 上执行命令。

steps:
  add-server:
    title: 添加服务器
    goal: |
      把 server4 加入**存储池**，即可以承载卷的那一组服务器。

      卷 gv0 把 24 个文件分布在三个 **brick** 上，即 server1、server2 和 server3 的目录 /data/brick1/gv0。后台的写入程序正在不断向 /mnt/gv0/counter 追加内容。
    do:
      - 查看写入程序最新写下的数字。
      - 把 server4 加入存储池。
      - 列出卷的 brick。
    hints:
      - 卷只使用其定义中列出的 brick。
    debrief: 服务器加入存储池后只得到配置，不会得到数据。服务器和卷是分开管理的，所以不同的卷可以使用不同的服务器。
    says:
      writer: 写入程序没有遇到错误，写下的数字也没有缺失。
      writer-saw: 有写入失败，或者 /mnt/gv0/counter 不完整。
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: 写入程序遇到了错误，说明卷曾一度不可用。这一步不应中断服务。
    predict:
      files:
        ask: server4 加入存储池后，会保存 gv0 的文件吗？
        options:
          'yes': 会
          'no': 不会
        because: server4 上还没有 gv0 的 brick。

  grow:
    title: 扩容
    goal: |
      给 gv0 添加一个位于 server4 的 brick，然后进行**再平衡**（rebalance），即按文件名的哈希值把文件迁移到新的位置。请在示意图中观察文件的迁移。

      server4 已在存储池中，写入程序正在运行。
    do:
      - 添加 brick。
      - 开始再平衡。
      - 等文件开始迁移后，查看进度。
      - 查看新的 brick。
    hints:
      - 每个 brick 负责一段哈希区间。文件的哈希值划归另一个 brick 后，文件才需要迁移。
    debrief: 再平衡为新 brick 分配了哈希区间，并且只迁移了归属发生变化的文件。客户端在运行中切换到了新的布局，所以写入程序没有受到影响。
    says:
      moved: 再平衡已迁移了文件。
      moved-saw: 还没有文件被迁移。
      moved-look: '`gluster volume rebalance gv0 status`'
      received: server4 的 brick 分到了一部分文件。
      received-saw: 该 brick 上还没有任何 {fruit} 文件。
      received-look: '`gluster volume rebalance gv0 status`'
      writer: 写入程序没有遇到错误，写下的数字也没有缺失。
      writer-saw: 有写入失败，或者 /mnt/gv0/counter 不完整。
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: 写入程序遇到了错误，说明卷曾一度不可用。这一步不应中断服务。
    predict:
      share:
        ask: 再平衡会迁移 24 个文件中的多少个？
        options:
          none: 一个也不迁移
          some: 一部分
          all: 全部
        against: 请比较再平衡前后各 brick 的内容。
        because: 文件的哈希值划归另一个 brick 后，文件才需要迁移。

  migrate:
    title: 把 brick 迁移到另一台服务器
    goal: |
      用 server4 上的新 brick 替换 server3 上的 brick，并等待新 brick 得到全部文件。

      这一步的 gv0 有三个**副本**，即每个文件在三个 brick 上各有一份。写入程序正在运行。
    do:
      - 替换 brick。
      - 等修复开始后，查看新的 brick。
    hints:
      - 旧 brick 会立即退出卷。文件还保存在哪里？
    debrief: '`replace-brick` 换入一个空的 brick，并把它标记为待修复，随后由自愈进程从其他副本复制数据。其间另外两个副本构成多数，照常提供服务。更换损坏的磁盘用的也是这条命令。'
    says:
      replaced: gv0 有三个运行中的 brick，其中一个在 server4 上。
      replaced-saw: brick 还没有替换。
      replaced-look: '`gluster volume status gv0`'
      healed: 新 brick 上有全部 24 个文件。
      healed-saw: 还有文件没有复制完。
      healed-look: '`gluster volume heal gv0 info`'
      writer: 写入程序没有遇到错误，写下的数字也没有缺失。
      writer-saw: 有写入失败，或者 /mnt/gv0/counter 不完整。
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: 写入程序遇到了错误，说明卷曾一度不可用。这一步不应中断服务。
    predict:
      source:
        ask: 新 brick 上的文件从哪里来？
        options:
          old-brick: 被替换的那个 brick
          replicas: 另外两个副本
          client: 客户端的缓存
        against: 旧磁盘已经损坏时，这条命令也必须可用。
        because: 旧 brick 立即被移除，自愈进程从剩下的副本复制数据。

  shrink:
    title: 缩容
    goal: |
      从 gv0 中移除 server4 上的 brick，要求**不丢失任何文件**。

      gv0 分布在四个 brick 上，每个文件只有一份。`start` 先迁出该 brick 上的文件，`commit` 再移除 brick。`--mode=script` 用于跳过确认提示。
    do:
      - 开始迁出该 brick 上的文件。
      - 查看进度。
      - 等状态变为 completed 后，移除 brick。
      - 确认文件都还在。
    hints:
      - '`start` 会收回该 brick 的哈希区间，并进行再平衡。'
    debrief: |
      `remove-brick … start` 把该 brick 的哈希区间分给其他 brick，并迁走其中的文件；`commit` 再移除已清空的 brick。在 commit 之前，可以用 `stop` 取消。

      `remove-brick … force` 会跳过迁移，该 brick 上的文件将从卷中消失。
    says:
      complete: 挂载点中的 24 个文件都可以读取。
      complete-saw: 有文件丢失了。
      complete-look: '`ls /mnt/gv0`'
      forced: 文件还没有迁出，brick 就被移除了，这些文件因此从卷中消失。应当先 `start`，等待完成后再 `commit`。
      writer: 写入程序没有遇到错误，写下的数字也没有缺失。
      writer-saw: 有写入失败，或者 /mnt/gv0/counter 不完整。
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: 写入程序遇到了错误，说明卷曾一度不可用。这一步不应中断服务。
    predict:
      files:
        ask: 执行 `start` 和 `commit` 之后，原来在 server4 上的文件在哪里？
        options:
          lost: 已不在卷中
          moved: 在另外三个 brick 上
        because: '`start` 会在 `commit` 移除 brick 之前把它们迁走。'

  remove-server:
    title: 移除服务器
    goal: |
      先尝试把 server3 移出存储池，再移除 server4。

      gv0 在 server1、server2 和 server3 上有 brick，在 server4 上没有。
    do:
      - 尝试移除 server3。
      - 移除 server4。
      - 列出存储池的成员。
    hints:
      - server3 的 brick 上的文件会怎样？
    debrief: 服务器上没有 brick 时才能退出存储池。要让一台服务器下线，应先用 `replace-brick` 迁走它的 brick（或用 `remove-brick` 清空），再执行 `peer detach`。
    says:
      left: server4 仍在运行但已退出存储池，其他服务器保持连接。
      left-saw: server4 仍是存储池的成员，或者有服务器已停止。
      left-look: '`gluster pool list`'
      writer: 写入程序没有遇到错误，写下的数字也没有缺失。
      writer-saw: 有写入失败，或者 /mnt/gv0/counter 不完整。
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: 写入程序遇到了错误，说明卷曾一度不可用。这一步不应中断服务。
    predict:
      busy:
        ask: 服务器上还有某个卷的 brick 时，它能退出存储池吗？
        options:
          'yes': 能
          'no': 不能
        because: 那样卷就会失去这个 brick，所以 `peer detach` 会拒绝执行。

  option:
    title: 修改选项
    goal: 用选项 `features.read-only` 把 gv0 设为只读，观察写入程序受到什么影响；然后恢复该选项，并把 {n} 写入文件 `{fruit}`。
    do:
      - 把卷设为只读。
      - 查看写入程序最近的错误。
      - 把选项恢复为默认值。
      - 写入文件。
    hints:
      - 卷的配置一旦改变，glusterd 就会通知各 brick 和客户端。
    debrief: |
      修改选项和恢复默认值都立即生效，不需要重新挂载。`gluster volume get gv0 all` 列出全部选项，`gluster volume info gv0` 列出修改过的选项。

      与前几步不同，这次修改影响了写入程序，而这正是该选项的用途。
    says:
      refused: 写入程序收到了错误「Read-only file system」。
      refused-saw: 还没有写入被拒绝。
      writable: 卷已恢复可写。
      writable-saw: 卷仍是只读的。
      writable-look: '`gluster volume get gv0 features.read-only`'
    predict:
      remount:
        ask: 客户端需要重新挂载，选项才会对它生效吗？
        options:
          'yes': 需要
          'no': 不需要
        because: glusterd 会把新配置发给正在运行的各个进程。
