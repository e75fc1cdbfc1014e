title: GlusterFS：容错
asks: 安装配置 GlusterFS，启动容错机制，将配置好的分布式文件系统挂载到 LXC 容器里
about: |
  你将搭建一个 GlusterFS **卷**，它是跨越三台服务器的文件系统，每个文件保存三份。每台服务器把自己的那一份存放在称为 **brick**（存储块）的目录中。随后你会杀掉一个 brick 进程，观察读写能否继续、该 brick 恢复后如何补齐数据，以及第二个 brick 也故障时会怎样。最后，在两副本的卷上制造并解决一次**脑裂**（split-brain）。

  你的 shell 在 server1 上，用 `ssh server2 COMMAND` 可以在 server2 上执行命令。

steps:
  pool:
    title: 三台服务器组成存储池
    goal: |
      把 server2 和 server3 加入 server1 的**存储池**。你的 shell 就在 server1 上。

      存储池是一组互相信任、可以共同提供卷的服务器。三台服务器上都已运行管理进程 glusterd。
    do:
      - 加入 server2。
      - 加入 server3。
      - 列出存储池的成员。
    hints:
      - '`gluster peer probe` 每次加入一台服务器，`gluster pool list` 列出所有成员。'
      - 存储池没有主节点，每个 glusterd 都保存相同的配置。
    debrief: |
      每台服务器都运行 **glusterd**，它们彼此相连，保存相同的配置。没有主节点，也没有元数据服务器，因此不存在单点故障，在任何一台服务器上执行命令都可以。

      *在真实机器上*，需要在每台服务器上安装 `glusterfs-server`，启动 glusterd，并在服务器之间开放 24007 以及 49152 以上的端口。
    says:
      three: server2 和 server3 都已加入存储池并处于连接状态。
      three-saw: 至少还有一台没有加入。
      three-look: '`gluster pool list`'
    predict:
      knows:
        ask: 两次 probe 都在 server1 上执行。server2 也会知道 server3 吗？
        options:
          'yes': 会
          'no': 不会
        because: 存储池的每个成员都会得知其他所有成员。

  create:
    title: 三副本的卷
    goal: |
      创建并启动卷 `gv0`，让每个文件在三台服务器上各保存一份（即三个**副本**）。

      服务器存放副本的目录称为 **brick**。这里每个 brick 的路径都是 /data/brick1/gv0。
    do:
      - 用三个 brick 创建三副本的卷。
      - 启动卷。
      - 查看卷的进程，每个 brick 各有一个。
    hints:
      - '`replica 3` 表示每三个 brick 为一组，内容完全相同。'
      - 三个副本坏掉一个，剩下的两个仍然是多数。
    debrief: |
      `gluster volume info gv0` 显示 `1 x 3 = 3`，即一个副本集，含三个 brick。每个 brick 都有自己的进程 **glusterfsd**，每台服务器还运行一个自愈进程。glusterd 只负责管理，文件数据不经过它。

      为什么不用两个副本？两台服务器失去联系时，哪一台都不占多数：要么都停止服务，要么冒险接受互相冲突的写入。最后两步将演示这种情况。
    says:
      replica: gv0 是三副本的卷（1 x 3 = 3）。
      replica-saw: gv0 不存在，或者不是三副本的卷。
      replica-look: '`gluster volume info gv0`'
      started: gv0 已启动。
      started-saw: gv0 还没有启动。
      started-look: '`gluster volume info gv0`'
      servers: 三个 brick 都在线，且位于不同的服务器上。
      servers-saw: 有 brick 不在线，或者两个 brick 在同一台服务器上。
      servers-look: '`gluster volume status gv0`'
      not-three: gv0 没有做到**在三台服务器上各存一个副本**。不写 `replica 3`，每个文件就只有一份；如果只有两个副本，或两个副本在同一台服务器上，坏一台就凑不够多数。
      taken: gv0 要用的目录已经是另一个卷的 brick。
      marked: 这些目录曾用作另一个卷的 brick，该卷已删除。要再次使用，需要加上 `force`。
      not-started: 卷已创建但没有启动，所以还没有 brick 进程。
    predict:
      room:
        ask: 三个 brick 各 10 GB，使用 `replica 3` 时，卷能存放多少数据？
        options:
          '10': 10 GB
          '15': 15 GB
          '30': 30 GB
        against: 每个文件在三个 brick 上都要占用空间。
        because: 每个文件在三个 brick 上各存一份，所以卷的容量等于一个 brick 的容量。
      survives:
        ask: 最多坏几台服务器，卷仍然既可读**又**可写？
        against: 写入需要三个副本中的多数，请数一数还剩几个。
        because: 写入需要三个副本中的两个，所以只能坏一台。

  mount:
    title: 挂载并写入文件
    goal: 把卷挂载到 /mnt/gv0，并在其中新建文件 `{note}`，写入一些内容。
    do:
      - 挂载卷。
      - 写入文件。
      - 查看三个 brick。
    hints:
      - 客户端（处理挂载点读写的进程）会把每次写入发给所有 brick。
      - 请写到 /mnt/gv0，而不是 /data/brick1/gv0。
    debrief: |
      挂载命令中的服务器只负责提供卷的配置。此后**客户端直接与三个 brick 通信**，副本也是由客户端生成的。

      brick 中是普通文件，可以用 `ls` 和 `cat` 查看，但**绝不要直接写 brick**：卷不知道这样的修改，也不会复制它。

      *在真实机器上*，安装 `glusterfs-client` 即可挂载卷，这台机器不必是存储池中的服务器。
    says:
      mounted: 卷已挂载到 /mnt/gv0（fuse.glusterfs）。
      mounted-saw: 卷还没有挂载到 /mnt/gv0。
      mounted-look: '`mount`'
      everywhere: '`{note}` 是通过卷写入的，三个 brick 上都有。'
      everywhere-saw: 文件为空、不在全部 brick 上，或者不是通过挂载点写入的。
      everywhere-look: '`for s in server1 server2 server3; do ssh $s cat /data/brick1/gv0/{note}; done`'
      one-too-high: 你把卷挂载到了 /mnt，遮住了目录 /mnt/gv0。请先卸载 /mnt，再挂载到 /mnt/gv0。
      bound-the-brick: 你挂载到 /mnt/gv0 的是 **brick 的目录**，而不是卷。写入的文件只在这台服务器上，没有副本。这是很常见的错误。
      another-volume: /mnt/gv0 上挂载的是另一个卷，而这一步使用 gv0。
      not-through-the-volume: 这个文件绕过了卷，所以没有被复制。请挂载卷，再到 /mnt/gv0 下重新写入。
    predict:
      copies:
        ask: '`{note}` 会保存在几个 brick 上？'
        against: 创建卷的命令中指定了副本数。
        because: replica 3 表示三个 brick 的内容完全相同。

  kill-brick:
    title: 杀掉一个 brick
    goal: |
      杀掉 {victim} 的 brick 进程，然后在它停机期间进行读写。

      卷已挂载到 /mnt/gv0，其中有文件 `{note}`。
    do:
      - 查看 brick 进程：Y 表示在线，最后一列是 PID。
      - 杀掉 {victim} 的 brick 进程，效果与 `kill -9` 相同。
      - 读取文件。
      - 写入新文件。
      - 查看 {victim} 的 brick。
    hints:
      - 要杀掉的是 glusterfsd（brick 进程），而不是 glusterd（管理进程）。
      - 在 `gluster volume status gv0` 中，{victim} 那一行应显示 N 而不是 Y。
    debrief: |
      一个 brick 停止后，读写仍然正常，因为剩下的两个 brick 仍是多数。验证容错必须杀掉 **brick 进程**；`systemctl stop glusterd` 说明不了问题，它只停止管理进程，brick 仍在提供服务。

      {victim} 错过了你的写入，另外两个 brick 已把这件事记录下来。下一步将依据这些记录修复该 brick。
    says:
      missed: 存活的 brick 已记录了 {victim} 错过的写入。
      missed-saw: '{victim} 还没有错过任何写入。'
      missed-look: '`gluster volume heal gv0 info`'
      deleted: '`{note}` 已不在卷中，而这一步需要它。'
      whole-server: 你停止了整台服务器 {victim}，相当于断电。这一步只应杀掉它的 brick 进程。请先启动服务器，再杀掉 brick。
      wrong-brick: 另一台服务器的 brick 已停止。这一步只应杀掉 {victim} 的 brick，请先把其他 brick 重新启动。
      only-the-manager: 你停止的是管理进程 **glusterd**。{victim} 上的 brick 进程 glusterfsd 仍在运行，照常接收数据。应当杀掉 brick 进程。
      nothing-written: brick 已停止，但此后还没有写入，尚不能说明卷具备容错能力。
    predict:
      works:
        ask: 一个 brick 停止后，还能读写吗？
        options:
          both: 读写都正常
          read: 只能读
          none: 都不能
        against: 请数一数还有几个副本可用，它们是否构成多数？
        because: 三个副本中还有两个可用，构成多数。
      manager:
        ask: 杀掉 {victim} 的 brick 进程后，它的 glusterd 还在运行吗？
        options:
          'yes': 还在
          'no': 不在了
        because: 它们是两个独立的进程：glusterd 负责管理，glusterfsd 负责读写数据。

  heal:
    title: 恢复与自愈
    goal: |
      重新启动 {victim} 的 brick，观察它如何补齐数据。

      该 brick 在停机期间错过了文件 `{during}`。不需要手动复制，自愈进程（self-heal daemon）会完成修复。
    do:
      - 趁 brick 还没启动，列出待修复的条目。根目录 `/` 缺少新文件，所以也会列出。
      - 启动已停止的 brick。
      - 等 {during} 修复后，确认各 brick 的待修复条目数都是 0。
      - 查看 {victim} 的 brick。
    hints:
      - 在 `heal info` 的输出中，哪些 brick 列出了条目？
      - 修复会在几秒钟内自动开始。
    debrief: |
      某个 brick 错过写入时，客户端会在写入**成功**的 brick 上留下记录：一处在文件的扩展属性 `trusted.afr.gv0-client-N` 中，一处在索引中。该 brick 恢复后，自愈进程读取索引，按索引从完好的副本复制文件，再清除记录。所以修复是增量的，并且在后台进行。

      至此你已验证了容错机制：故障期间卷照常工作，故障恢复后自动修复。
    says:
      deleted: '`{during}` 已不在卷中，没有可修复的内容了。'
      healed: '{during} 已从完好的副本复制到 {victim}。'
      healed-saw: '{during} 还没有修复。'
      healed-look: '`gluster volume heal gv0 info`'
      zero: 三个 brick 都在线，且没有待修复的条目。
      zero-saw: 仍有条目待修复，或者有 brick 不在线。
      zero-look: '`gluster volume heal gv0 info`'
      copied-by-hand: 你手动把文件复制到了 {victim} 的 brick 中，**卷**就没有可修复的内容了。只需启动 brick 即可。
    predict:
      knows:
        ask: '{victim} 错过的写入记录在哪里？'
        options:
          survivors: 在一直运行的两个 brick 上
          victim: 在停机的那个 brick 上
          nobody: 没有记录，必须逐个比较文件
        against: brick 只能记录它收到的写入。
        because: 已停止的 brick 无法记录任何内容，所以记录保存在写入成功的 brick 上。

  quorum:
    title: 失去多数
    goal: 杀掉三个 brick 中的**两个**。这时卷还能做什么？
    do:
      - 杀掉一个 brick。
      - 再杀掉一个。
      - 尝试读取。
      - 尝试写入。
    hints:
      - 剩下的 brick 有完整的副本，但它怎么知道自己的副本是最新的？
      - 卷需要达到**法定数量**（quorum），即三个 brick 中至少有两个在线。
    debrief: |
      一个副本达不到多数（即**法定数量**，quorum），所以卷停止服务，报 `Transport endpoint is not connected`。数据并没有丢失，只要再恢复一个 brick，卷就能继续工作。

      道理与 Raft 相同：如果少数派也接受写入，各副本就可能出现分歧。三副本的卷默认启用 `cluster.quorum-type auto`，两副本的卷则没有这层保护，下一步将演示其后果。
    says:
      refused: 读取 {note} 失败，报「Transport endpoint is not connected」。
      refused-saw: 读取还没有报这个错误。
      refused-look: '`cat /mnt/gv0/{note}`'
      two-down: 三个 brick 中有两个已停止。
      two-down-saw: 检查时必须恰好有两个 brick 处于停止状态。
      two-down-look: '`gluster volume status gv0`'
      all-down: 三个 brick 都已停止，卷当然无法工作。请重新启动它们，然后只杀掉两个。
      one-down: 只停止了一个 brick，另外两个仍是多数。请再杀掉一个。
    predict:
      read:
        ask: 只剩一个 brick 时，卷还能读吗？
        options:
          'yes': 能
          'no': 不能
        because: 达不到多数，客户端就无法确定这个副本是不是最新的。
      write:
        ask: 只剩一个 brick 时，卷还能写吗？
        options:
          'yes': 能
          'no': 不能
        because: 只有多数 brick 可用时才接受写入。

  split-brain:
    title: 制造脑裂
    goal: |
      让 server1 和 server2 **轮流**故障，并在每次故障期间各写一次 `{note}`。

      三副本的卷会拒绝这样的写入，所以这一步改用只有两个副本的 gv1。它已挂载到 /mnt/gv1，其中 `{note}` 的内容是 0。
    do:
      - 停止一整台服务器。
      - 写入文件。
      - 再停止收到写入的那台服务器。
      - 启动错过写入的那台服务器。
      - 等客户端重新连上后，再写一次。
      - 启动两台服务器。
      - 等冲突被发现后，重新挂载以清除客户端缓存。
      - 读取文件。
    hints:
      - 两台服务器都记录着对方错过了一次写入，该以谁为准？
      - 两次写入之间，两个 brick 不能同时运行，否则自愈进程会先把文件修复。
    debrief: |
      两个副本各有一次对方没有的写入，并且**互相把对方标记为待修复**，这就是**脑裂**（split-brain）。GlusterFS 不会猜测哪个副本正确：在管理员作出选择之前，读取会报 `Input/output error`。

      所以 `gluster volume create … replica 2` 会给出警告。如果只想保存两份数据又要避免脑裂，可以增加一个仲裁 brick（arbiter），它只保存元数据，不保存文件内容。
    says:
      split: '{note} 处于脑裂状态。'
      split-saw: 该文件还没有发生脑裂。
      split-look: '`gluster volume heal gv1 info split-brain`'
      refused: 读取 {note} 失败，报「Input/output error」。
      refused-saw: 读取还没有报这个错误。
      refused-look: '`cat /mnt/gv1/{note}`'
      deleted: '`{note}` 已不在卷中，新建的同名文件没有原来的修改记录。如果只是改了名，改回来即可。'
      healed-between: 两台服务器曾同时运行，错过的写入已被修复。收到写入的服务器必须在另一台恢复**之前**停止。请再试一次。
      both-down: 两台服务器都已停止，无法写入。请先启动一台，再写入。
      server1-next: 两台服务器都已停止，只有 server2 有你的写入。现在请启动错过写入的 server1。
      server1-first: 只有 server2 有你的写入，server1 错过了它。现在请停止 server2。
    predict:
      reads:
        ask: 两台服务器都恢复后，`cat /mnt/gv1/{note}` 得到什么？
        options:
          first: 先写入的值
          second: 后写入的值
          error: 错误（Input/output error）
        against: 两个副本都认为对方已过时，客户端该如何选择？
        because: 两个副本互相标记为待修复，GlusterFS 无法判断哪个正确。

  resolve:
    title: 解决脑裂
    goal: |
      决定保留 `{note}` 的哪个副本：选择**最后修改**的那个。

      gv1 已重新创建，其中 `{note}` 处于脑裂状态：server1 上是先写入的 {n}，server2 上是后写入的 {m}。自愈进程无法修复这种情况。
    do:
      - 按修改时间选择副本。
      - 读取文件。
      - 确认没有待修复的条目。
    hints:
      - 另外两种策略是 `bigger-file` 和 `source-brick HOST:/PATH`，这一步用不到。
      - 路径从卷的根目录算起，例如 `/{note}`。
    debrief: 保留一个副本，另一个就会被覆盖，所以**解决脑裂总会丢失一部分写入**。根本的办法是预防：使用三个副本，或者两个副本加一个仲裁 brick，让少数派拒绝写入。Raft 要求多数同意也是同样的道理。
    says:
      deleted: '`{note}` 已不在卷中，没有需要解决的脑裂了。'
      zero: gv1 没有脑裂，也没有待修复的条目。
      zero-saw: 仍有条目待修复，或者有 brick 不在线。
      zero-look: '`gluster volume heal gv1 info`'
      equal: 两个 brick 上都是后写入的 {m}。
      equal-saw: 两个副本不一致，或者文件是被重写而不是被修复的。
      equal-look: '`ssh server1 cat /data/brick1/gv1/{note}`, `ssh server2 cat /data/brick1/gv1/{note}`'
      the-older: 已经无法选择最后修改的副本了：你保留了较旧的副本，或者之后又修改过文件。重新写入 {m} 并不等于恢复。应当使用 `latest-mtime`。
      not-by-itself: 文件仍处于脑裂状态。自愈进程无法选择副本，必须由你来决定。
    predict:
      wins:
        ask: 选择 latest-mtime 后，{note} 的内容是什么？
        options:
          first: '{n}（先写入的）'
          second: '{m}（后写入的）'
        because: 修改时间最晚的副本保存着最后一次写入。
