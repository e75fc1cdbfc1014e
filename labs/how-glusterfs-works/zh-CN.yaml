title: GlusterFS 是怎样工作的
asks: GlusterFS 和 AUFS 两种文件系统的工作原理、特点以及使用方式
explain: 请用自己的话说明 GlusterFS 的工作原理：没有元数据服务器，客户端怎样找到文件？一次写入要经过哪些层？再说明它的使用方式：创建、启动、挂载卷以及扩容分别用什么命令？
about: |
  GlusterFS 把多台服务器上的目录（称为 **brick**，存储块）组合成一个文件系统（称为**卷**），而且没有任何服务器保存文件位置的清单。本实验通过剖析一个运行中的卷来说明其原理：弹性哈希、链接文件、gfid、一次写入的路径，以及副本如何记录错过的写入。每一步都先预测结果，再到 brick 中验证。

  你的 shell 在 server1 上，用 `ssh server2 COMMAND` 可以在 server2 上执行命令。GlusterFS 把元数据保存在扩展属性中，可以用 `getfattr` 查看。

steps:
  namespace:
    title: 统一的命名空间
    goal: |
      把卷 gv0 挂载到 /mnt/gv0，写入十二个文件，观察它们保存在哪些服务器上。

      **brick** 是服务器上供 GlusterFS 存放文件的目录，**卷**是由若干 brick 组成的文件系统。gv0 在三台服务器上各有一个 brick，路径都是 /data/brick1/gv0。创建时没有指定 `replica`，所以它是**分布式**卷。
    do:
      - 挂载卷。
      - 写入十二个文件。
      - 查看三个 brick。
    hints:
      - brick 是普通目录，用 `ls` 就能看到其中的文件。
      - 在 `mount` 的输出中，卷的类型是 `fuse.glusterfs`。
    debrief: |
      挂载点把所有文件显示在同一个目录中，这就是**全局命名空间**。每个文件都完整地保存在某一个 brick 上。既没有元数据服务器，也没有主节点，客户端怎么知道该访问哪个 brick？下一步将回答这个问题。

      这里每个文件只有一份。某台服务器故障时，它上面的文件就暂时无法访问。分布式卷增加的是容量，而不是容错能力。
    says:
      mounted: 卷已挂载到 /mnt/gv0（fuse.glusterfs）。
      mounted-saw: 卷还没有挂载到 /mnt/gv0。
      mounted-look: '`mount`'
      twelve: 挂载点中有十二个文件。
      twelve-saw: 文件还不齐全。
      twelve-look: '`ls /mnt/gv0`'
      once: 每个文件都恰好在一个 brick 上。
      once-saw: 有的文件不在 brick 上，或者同时在多个 brick 上。
      once-look: '`for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`'
      bound-the-brick: 你挂载到 /mnt/gv0 的是**一个 brick 的目录**，而不是卷。所有文件都只在 server1 上，其他服务器看不到。
      another-volume: /mnt/gv0 上挂载的是另一个卷，而这一步使用 gv0。
      not-mounted: /mnt/gv0 上没有挂载卷，文件写进了 server1 的普通目录。应当先挂载，再写入。
      put-there: 有一个文件是直接写进 brick 的，导致出现了两个同名文件。请删除该文件。
      into-the-brick: 十二个文件都被直接写进了同一个 brick，客户端可能找不到它们。应当写到 /mnt/gv0。
      too-few: 请写满十二个文件。文件太少时，它们可能碰巧都落在同一个 brick 上。
    predict:
      share:
        ask: 向挂载点写入十二个文件，其中有多少会保存在 server1 的 brick 上？
        options:
          all: 全部十二个
          some: 一部分
          none: 一个也没有
        against: 请比较三个 brick：有没有文件同时出现在两个 brick 上？
        because: 文件保存在哪个 brick 由文件名决定，所以每个 brick 各分到一部分。

  hash:
    title: 弹性哈希
    goal: |
      **预测**名为 `{name}` 的文件会保存在哪里：先计算文件名的哈希值，找出它落在哪个 brick 的区间内；再把文件写到 /mnt/gv0 加以验证。

      每个 brick 负责一段哈希区间。`gv0-client-0` 对应卷的 Brick1，`gv0-client-1` 对应 Brick2，依此类推。
    do:
      - 计算文件名的哈希值。
      - 查看哈希值落在哪个 brick 的区间内。
      - 查看各 brick 在哪台服务器上。
      - 写入文件。
      - 查看各 brick，验证你的预测。
    hints:
      - Brick 的编号从 1 开始，而 client 名称中的编号从 0 开始。
      - 许多程序先写 `.{name}.x7Qf2a`，写完再改名。如果这两个名字属于不同的 brick，会有什么后果？
    debrief: |
      GlusterFS 对**文件名**计算 32 位的 Davies–Meyer 哈希，各 brick 的区间合起来覆盖全部哈希值。因此每个客户端算出的位置都相同，只需访问一个 brick。这就是**弹性哈希**。它不需要中心化的位置表，也就不存在位置表过大、丢失或成为瓶颈的问题。

      每个目录都有自己的区间分配方案，称为**布局**（layout），所以不同目录下的 `index.html` 不会都落在同一个 brick 上。对于 `.{name}.x7Qf2a` 这样的临时文件名，只对 `{name}` 部分计算哈希，改名之后文件正好在正确的 brick 上。

      *在真实机器上*，root 可以用 `getfattr -n trusted.glusterfs.pathinfo -e text /mnt/gv0/{name}` 查询文件的位置。
    says:
      hashed: '{name} 只保存在其哈希值所属的 brick 上。'
      hashed-saw: 文件不在该 brick 上，或者还出现在别的 brick 上。
      hashed-look: '`lab hash {name} /mnt/gv0`'
      through: '{name} 是通过挂载点 /mnt/gv0 写入的。'
      through-saw: 还没有通过卷写入该文件。直接写入 brick 不符合要求。
      elsewhere: '{name} 不在其哈希值所属的 brick 上：它是直接写入目录的，或者是改名得来的（改名不移动数据）。应当直接写 /mnt/gv0/{name}。'
    predict:
      where:
        ask: '`{name}` 会保存在哪台服务器的 brick 上？'
        against: 文件名的哈希值不在这台服务器的区间内，请看 `lab hash {name} /mnt/gv0`。
        because: 哈希值落在这个 brick 的区间内，`lab hash {name} /mnt/gv0` 可以显示出来。
      temporary:
        ask: '`.{name}.x7Qf2a` 与 `{name}` 属于同一个 brick 吗？'
        options:
          'yes': 是
          'no': 不是
        because: 形如 `.NAME.SUFFIX` 的名字按 `NAME` 计算哈希，这样 rsync 等程序的临时文件就会落在正确的 brick 上。

  link-to:
    title: 改名与链接文件
    goal: |
      在 /mnt/gv0 中把 `{note}.txt` 改名为 `{note}.old`，观察 brick 上有什么变化。

      旧名字的哈希值属于 server2，文件就保存在那里；新名字的哈希值属于 server1。
    do:
      - 查看新名字属于哪个 brick。
      - 在挂载点中改名。
      - 比较 server1 和 server2 的 brick。
      - 读取 server1 上新文件的扩展属性。
    hints:
      - 给 1 TB 的文件改名，应当和给空文件改名一样快。
      - 请注意 server1 上新文件的权限（`---------T`）和大小（0）。
    debrief: |
      改名后哈希值变了，客户端会去访问另一个 brick。但是**改名从不移动数据**，GlusterFS 只在新名字对应的 brick 上创建一个**链接文件**（link-to file）：它是权限为 `---------T` 的空文件，扩展属性 `trusted.glusterfs.dht.linkto` 指出数据所在的 brick。客户端据此找到数据，代价只是多一次网络往返。

      挂载点中看不到链接文件。brick 已满，或者区间已调整而文件尚未迁移时，也会产生链接文件。`rebalance`（再平衡）会把数据迁移到哈希值所属的 brick。
    says:
      stays: 数据仍在 server2 上，只是换了名字。
      stays-look: '`ssh server2 ls -l /data/brick1/gv0`'
      pointer: server1 上有一个指向 gv0-client-1（server2）的链接文件。
      pointer-saw: 没有链接文件。
      pointer-look: '`ssh server1 ls -l /data/brick1/gv0`'
      other-name: 文件现在叫 {saw:output}，而这一步要求改名为 {note}.old。
      removed: 文件已被删除，而这一步只需要改名。
      copied: 你**复制**了文件并删除了原文件。副本是保存在 server1 上的新文件，用不到链接文件。应当在挂载点中使用 `mv`。
      in-the-brick: 你直接在 server2 的 brick 中改了名。客户端会到 server1 查找 `{note}.old`，而那里没有链接文件。应当在 /mnt/gv0 中改名。
    predict:
      data:
        ask: 改名之后，文件的数据在哪里？
        options:
          stay: 仍在 server2
          move: 移到了 server1
        because: 移动数据可能要几个小时，而创建链接文件只需要一条消息。

  gfid:
    title: 普通文件与 .glusterfs
    goal: |
      找出 `{note}.txt` 在 server2 的 brick 上的**第二个名字**，把它的完整路径写入 /srv/handle。

      GlusterFS 用唯一的标识符 **gfid** 识别每个文件。gfid 为 `a1b2c3d4-…` 的文件，在 brick 中还有一个名字 `.glusterfs/a1/b2/a1b2c3d4-…`。最后一条命令需要你自己写出，形式为 `echo /data/brick1/gv0/.glusterfs/… > /srv/handle`。
    do:
      - 查看文件在 brick 上的 inode 号和链接数。
      - 查看它的 gfid。
      - 找出同一个 inode 的另一个名字。
    hints:
      - 两级子目录分别是 gfid 的第 1、2 位和第 3、4 位：`.glusterfs/a1/b2/`。
      - '`ssh server2 find /data/brick1/gv0/.glusterfs -samefile /data/brick1/gv0/{note}.txt` 会输出这个路径。'
    debrief: |
      **brick 中保存的是普通文件**，即使没有 GlusterFS，用 `cp` 也能取回数据。元数据保存在扩展属性和 `.glusterfs` 目录中；每个文件在 `.glusterfs` 下都有一个以 gfid 命名的硬链接（目录则是符号链接）。因此 brick 凭 gfid 就能直接找到文件，改名也不会影响已打开该文件的客户端。

      也正因为如此，**直接**从 brick 中删除的文件仍然占用空间，甚至可能重新出现：它的第二个名字还在。
    says:
      handle: /srv/handle 中是 {note}.txt 在 .glusterfs 下的路径。
      handle-saw: 内容还不正确。请写完整路径，不带服务器名，以 /data/brick1/gv0/.glusterfs/ 开头。
      handle-look: '`cat /srv/handle`'
      the-name: 这是文件本来的名字。它的**第二个**名字在 /data/brick1/gv0/.glusterfs 下，以 gfid 命名。
      the-mount: 挂载点中看不到 .glusterfs。第二个名字在 server2 的 **brick** 上，位于 /data/brick1/gv0/.glusterfs 下。
      another: 这个路径存在，但不是同一个文件，可以用 `ls -li` 比较 inode 号。路径应以完整的 gfid 结尾，如 `.glusterfs/a1/b2/a1b2c3d4-…`。
    predict:
      links:
        ask: 这个文件在 brick 上有几个名字（硬链接）？
        against: 在 brick 中执行 `ls -l`，权限后面的数字就是链接数。
        because: 一个是原文件名，另一个是 .glusterfs 下以 gfid 命名的硬链接。
      lost:
        ask: 如果在 server2 的 brick 中用 `rm` 删除 {note}.txt，它的数据会从磁盘上消失吗？
        options:
          'yes': 会
          'no': 不会
        because: 删除的只是一个名字。.glusterfs 下的硬链接仍指向该 inode，所以数据还在。

  grow:
    title: 给卷扩容
    goal: |
      在 gv0 保持挂载的情况下添加第三个 brick，观察它何时才会分到文件。

      这个卷现有 24 个文件，保存在 server1 和 server2 的两个 brick 上。
    do:
      - 添加 brick。
      - 查看各区间：gv0-client-2 负责哪一段？
      - 重新分配区间并迁移文件。
      - 等文件开始迁移后，查看进度。
    hints:
      - 目录的布局在创建时确定，而根目录创建时只有两个 brick。
      - '`rebalance gv0 fix-layout start` 只重新分配区间，`rebalance gv0 start` 还会迁移文件。'
    debrief: |
      在已有的目录中，全部哈希值都已分配给原有的 brick，所以新 brick 起初**分不到文件**。再平衡先重写布局（`fix-layout`），再把归属发生变化的文件迁走。从两个 brick 扩到三个，只需迁移三分之一的文件；如果采用 `hash mod N`，则要迁移三分之二。

      整个过程中卷一直可用。文件迁移完成之前，客户端仍从原来的 brick 读取它。
    says:
      three: gv0 有三个 brick。
      three-saw: brick 的数量不是三个。
      three-look: '`gluster volume info gv0`'
      moved: 再平衡已迁移了文件。
      moved-saw: 还没有文件被迁移。
      moved-look: '`gluster volume rebalance gv0 status`'
      there: 第三个 brick 分到了一部分文件。
      there-saw: 该 brick 上还没有任何 {fruit} 文件。
      there-look: '`gluster volume rebalance gv0 status`'
      whole: 挂载点中的 24 个文件都可以读取。
      whole-saw: 有文件丢失或为空。
      whole-look: '`grep -c . /mnt/gv0/*`'
      made-anew: 你删除了 gv0，服务因此中断。这一步要求在**卷运行期间**添加 brick。
      layout-only: '`fix-layout` 已重新分配区间，**新**文件可以写到 server3 了，但已有的文件还在原处。现在请迁移它们。'
      not-rebalanced: brick 已添加，但还没有任何目录的布局包含它：server1 和 server2 的区间仍覆盖全部哈希值。
    predict:
      fresh:
        ask: 只执行 `add-brick` 之后，/mnt/gv0 中的新文件会写到 server3 吗？
        options:
          'yes': 会
          'no': 不会
        because: 根目录的布局是按两个 brick 确定的，server3 的区间为空（00000000-00000000）。
      mount:
        ask: 客户端需要重新挂载才能使用第三个 brick 吗？
        options:
          'yes': 需要
          'no': 不需要
        because: 管理进程 glusterd 会把变更通知每个客户端，客户端在运行中即可切换。

  path:
    title: 一次写入的路径
    goal: |
      创建三副本（每个文件保存三份）的卷 `gv1`，挂载到 /mnt/gv1，然后以十分之一的速度观察**一次写入**如何到达三块磁盘。

      GlusterFS 客户端由一组层层堆叠的模块构成，这些模块称为 **translator**（转换器），各负责一项工作：distribute（dht）选择位置，replicate（afr）生成副本，protocol/client 发送请求。
    do:
      - 创建三副本的卷。
      - 启动卷。
      - 挂载卷。
      - 放慢速度。
      - 写入文件，在示意图中观察请求的路径。
      - 恢复正常速度。
    hints:
      - 哪个 translator 知道有多个副本？
      - 客户端与每个 brick 都有直接的连接。
    debrief: |
      程序调用 write(2)，内核的 **VFS** 把调用交给 **FUSE**，FUSE 再通过 /dev/fuse 转给客户端进程。在客户端中，**write-behind** 合并小的写入，**dht** 选择位置，**afr** 加锁并把一次写入变成三次，再由三个 **protocol/client** 分别发出。在每个 brick 上，最底层的 **posix** 对普通文件调用 pwrite(2)。

      分布和复制都由**客户端**完成。挂载命令中的服务器只负责提供卷的配置（volfile），所以它不会成为瓶颈，挂载之后即使它发生故障，挂载点也仍然可用。
    says:
      replica: 存在一个三副本的卷（1 x 3 = 3）。
      replica-saw: 还没有这样的卷。
      replica-look: '`gluster volume info`'
      way: 在放慢速度期间，有一次写入到达了磁盘。
      way-saw: 还没有这样的写入。
      way-look: 先执行 `lab speed 0.1`，再写入。
      too-fast: 你是在正常速度下写入的，来不及观察。请先放慢速度，再写一次，最后才执行 `lab speed 1`。
      not-three: 你的卷没有给每个文件保存三份。创建时应使用 `replica 3` 和三个 brick。
      marked: 这些目录曾用作另一个卷的 brick，该卷已删除。要再次使用，需要加上 `force`。
      past-the-volume: 文件只在 server1 的 brick 上。它绕过了卷，没有经过任何 translator，也就没有副本。应当用 `mount -t glusterfs` 挂载**卷**，再写入。
    predict:
      three:
        ask: 哪个 translator 把一次写入变成三次？
        options:
          dht: distribute（dht）
          afr: replicate（afr）
          client: protocol/client
          posix: storage/posix
        against: 这四个 translator 分别负责选择位置、生成副本、发送请求和存储数据。
        because: 是 replicate，又称 AFR（automatic file replication，自动文件复制），它运行在客户端中。
      by-server1:
        ask: 挂载命令中写的是 server1。发往 server3 的数据要经过 server1 的服务进程吗？
        options:
          'yes': 要
          'no': 不要
        because: 客户端直接连接每个 brick，server1 只提供了卷的配置。

  pending:
    title: 记录错过的写入
    goal: |
      杀掉 {victim} 的 brick 进程，修改 `{name}`，然后查看另外两个 brick 记录了什么。

      gv1 是三副本的卷，已挂载到 /mnt/gv1。扩展属性 `trusted.afr.gv1-client-N` 记录第 N 个 brick（从 0 开始）错过的修改次数。它的 24 位十六进制数是三个计数器，各占 8 位，依次为 **data**（数据）、**metadata**（元数据）和 **entry**（目录项）。
    do:
      - 杀掉 brick 进程，不要重启它。
      - 修改文件。
      - 读取三个 brick 上的计数器。
    hints:
      - 已停止的 brick 无法记录任何内容。哪些 brick 收到了这次写入？
      - 写入改变数据，`chmod` 改变元数据，新建文件改变目录项。
    debrief: |
      GlusterFS 既不靠时钟也不靠版本号来判断哪个副本较新。写入之前，replicate 在所有 brick 上把文件标记为 dirty；写入之后，每个写入成功的 brick 都会递增**待修复计数**（pending counter），记下哪些 brick 写入失败。一个副本只要没有被标记为待修复，就是最新的，所以修复时不必比较文件内容。

      执行 `lab start {victim}` 后，自愈进程会补上错过的数据并清零计数器。如果两个副本**互相**把对方标记为待修复，文件就处于脑裂（split-brain）状态。下一个实验将演示自愈和脑裂。
    says:
      another-brick: 另一台服务器的 brick 已停止。这一步只应杀掉 {victim} 的 brick，请先把其他 brick 重新启动。
      noted: 两个存活的 brick 都把 {victim} 的 brick 标记为待修复。
      noted-saw: 还没有这样的记录。
      noted-look: '`ssh server1 getfattr --absolute-names -d -m trusted.afr -e hex /data/brick2/gv1/{name}`'
      only-the-manager: 你停止的是管理进程 **glusterd**。{victim} 的 brick 进程 glusterfsd 仍在运行，也收到了这次写入。应当杀掉 brick 进程。
      nothing-missed: brick 已停止，但此后 `{name}` 的**内容**没有变化，所以该 brick 没有错过任何数据。
    predict:
      where:
        ask: '{victim} 的 brick 错过了一次写入。这件事记录在哪些 brick 上？'
        options:
          survivors: 仍在运行的两个
          victim: '{victim} 的 brick'
          all: 全部三个
        against: brick 只能记录它收到的写入。
        because: 只有收到写入的 brick 才知道这件事，它们把记录保存在自己的副本上。
      counter:
        ask: 执行 `echo {m} > {name}` 后，哪个计数器不为零？
        against: 文件原来就存在，它的名字和权限都没有变。
        because: 改变的只是已有文件的内容。
