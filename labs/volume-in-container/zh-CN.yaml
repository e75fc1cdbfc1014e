title: 把分布式文件系统挂载到 LXC 容器里
asks: 安装配置 GlusterFS，启动容错机制，将配置好的分布式文件系统挂载到 LXC 容器里
about: |
  要让容器把数据保存在 GlusterFS 的复制卷上，有两种做法：在宿主机（server1）上挂载卷，再**绑定**进容器；或者由容器**自己挂载**。这两种你都会尝试，还会看到一个常见错误：绑定的不是卷，而是 **brick**（某台服务器上的存储目录）。随后，你将在容器运行期间杀掉一个 brick，并观察它的修复过程。

  存储池和卷 gv0 已经建好，创建方法见实验《GlusterFS：容错》。

steps:
  container:
    title: 容器有自己的挂载表
    goal: |
      把卷 gv0 挂载到 `/mnt/gv0`，在其中创建文件 `{note}`。然后创建并启动名为 `web` 的容器，看它能否找到这个文件。

      gv0 在三台服务器上各保存一份文件副本，存放副本的目录称为 **brick**。
    do:
      - 挂载卷。
      - 写入文件。
      - 创建容器。
      - 启动容器。
      - 尝试在容器中读取该文件。
    hints:
      - 容器有自己的根目录和挂载表。
      - '`lxc-attach -n web -- cat /proc/mounts` 显示容器的挂载表。'
    debrief: 容器的 `/` 是 `/var/lib/lxc/web/rootfs`，**挂载命名空间**（mount namespace）使它拥有独立的挂载表。除非在容器的配置中添加，否则宿主机上的挂载不会出现在其中。这是容器隔离机制的一部分。
    says:
      mounted: 卷已挂载到 /mnt/gv0（fuse.glusterfs）。
      mounted-saw: 卷还没有挂载到 /mnt/gv0。
      mounted-look: '`mount`'
      one-too-high: 你把卷挂载到了 /mnt，遮住了目录 /mnt/gv0。请先卸载 /mnt，再挂载到 /mnt/gv0。
      not-mounted: 卷没有挂载到 /mnt/gv0，所以 `{note}` 在普通目录中，不在任何 brick 上。请先挂载卷，再重新写入。
      apart: 你已在容器中执行过命令，且容器中没有自己的 /mnt/gv0/{note}。
      apart-saw: 你还没有在容器中查看过。
      apart-look: '`lxc-attach -n web -- cat /mnt/gv0/{note}`'
      own-file: 你在容器里创建了 /mnt/gv0/{note}。它位于 /var/lib/lxc/web/rootfs 中，而不在卷上。如果你还在容器里，请先用 `exit` 退出，再删除你创建的目录。
      other-name: 你创建的容器名字不对，本实验各步骤都使用 `web`。
      not-started: 容器已创建，但没有运行。
    predict:
      sees:
        ask: 容器能看到文件 /mnt/gv0/{note} 吗？
        options:
          'yes': 能
          'no': 不能
        because: 容器有自己的根目录和挂载表，而这个挂载是在宿主机上进行的。

  bind:
    title: 把卷绑定进容器
    goal: |
      **绑定挂载**（bind mount）可以让一个目录同时出现在另一个位置。请把卷绑定到容器 `web` 的 `/shared`，然后**在容器中**把它的主机名写入 `/shared/{other}`，再到各 brick 上查找这个文件。

      只需在容器的配置中加一行，其中的目标路径不写开头的 `/`。
    do:
      - 在配置中添加一行。
      - 重启容器，使配置生效。
      - 在容器中写入。如果进入了容器的 shell，请用 `exit` 退出。
      - 查看三个 brick。
      - 查看容器看到的文件系统类型。
    hints:
      - LXC 只在容器启动时读取配置。
      - 这行配置的第一个字段是**卷**在宿主机上的挂载点，而不是 brick 的路径。
    debrief: |
      容器的写入走的仍是原来的路径：VFS → FUSE → 宿主机上的客户端进程 → 三个 brick。容器看到的只是一个目录，并不知道服务器和副本的存在。

      仅仅看到文件存在还不能说明问题。真正的证据是：容器中的**文件系统类型**为 `fuse.glusterfs`，并且**每个** brick 上都有这个文件。
    says:
      inside: 容器中的 /shared 是卷（fuse.glusterfs）。
      inside-saw: 该目录上没有挂载卷，或者容器没有运行。
      inside-look: '`lxc-attach -n web -- df -T /shared`'
      everywhere: 容器把主机名 `web` 写入了 {other}，三个 brick 上都有这个文件。
      everywhere-look: '`for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`'
      overwritten: 配置文件原有的内容丢失了，因为 `>` 会覆盖文件。追加应使用 `>>`。
      not-mounted: 卷已不再挂载在 /mnt/gv0 上，没有可以绑定的内容。
      bound-the-brick: '**你绑定的是 brick，而不是卷。** /shared 现在是 server1 的目录 /data/brick1/gv0，写入的文件**只在一台服务器上**，卷并不知道它们的存在。第一个字段应是卷的挂载点 /mnt/gv0。'
      bound-the-empty-folder: 容器启动时卷还没有挂载到 /mnt/gv0，所以绑定进去的是底下的空目录，之后的挂载不会传入容器。现在卷已挂载，请重启容器。
      wrong-line: 配置中有一行 `lxc.mount.entry` 不正确，原因见 `lxc-start` 的报错。请先删除所有这样的行，再添加正确的一行。
      not-restarted: 配置中已有这一行，但添加之后还没有重启容器。
      in-its-own-rootfs: 容器写入时 /shared 上没有挂载，所以文件写进了**容器自己的根文件系统**（/var/lib/lxc/web/rootfs/shared）。请加上 `lxc.mount.entry` 后重启容器，再写一次。
      from-outside: '{other} 已存在，但不是在容器中写入的。'
    predict:
      copies:
        ask: 容器写入的文件会保存在几个 brick 上？
        options:
          '0': 0（留在容器里）
          '1': 1（容器所在的服务器）
          '3': 3（每台服务器）
        against: 绑定进去的是卷，它保存几个副本？
        because: 容器是通过卷写入的，而卷保存三个副本。

  brick:
    title: 找出错误
    goal: |
      容器 `web` 的挂载配置已换成**另一种写法**，这种写法在作业中很常见。

      请像刚才一样，在容器中把主机名写入 `/shared/{other}`，然后找出问题所在，但不要修正它。
    do:
      - 查看这一行配置。
      - 在容器中写入。如果进入了容器的 shell，请用 `exit` 退出。
      - 查看三个 brick。
      - 查询卷中是否有待修复的条目。
      - 查看容器看到的文件系统类型。
    hints:
      - brick 只是某台服务器上的普通目录。直接写入其中的文件，由哪个进程来复制？
      - 只有**经过卷**的写入，复制失败时才会留下记录。这次写入经过卷了吗？
    debrief: |
      这个错误的危险之处在于一切看起来都正常：读写都能成功，没有任何迹象表明数据只有**一份**。连 `heal info` 也显示 0，因为写入绕过了卷。这台服务器一旦故障，数据就丢失了。

      有两种方法可以发现这个错误：在容器中执行 `df -T`，类型应为 `fuse.glusterfs`；文件应出现在*每个* brick 上。写入必须通过卷的挂载点，绝不能直接写 brick。
    says:
      works: 容器写入了 /shared/{other}，并且可以读取。
      works-saw: 容器还没有写入这个文件，或者内容不是主机名 `web`。
      works-look: '`lxc-attach -n web -- cat /shared/{other}`'
      one-brick: 只有 server1 上有 {other}，server2 和 server3 上没有。
      one-brick-look: '`for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`'
      zero: 卷报告没有待修复的条目。
      zero-saw: 仍有条目待修复，或者有 brick 不在线。
      zero-look: '`gluster volume heal gv0 info`'
      mended: 你修正了这一行。实际使用时应当如此，但这一步是要观察**错误**写法的后果，请不要改动配置。
      looked-for: 有命令**通过卷**（宿主机的 /mnt/gv0）访问了 {other}，卷因此发现了该文件并开始修复。这一步请只查看 brick。
      through-the-volume: 每个 brick 上都有这个文件，因为它是在宿主机上通过**卷**写入的。引号之外的 `>` 由你当前的 shell 处理，而不是由容器处理。
      from-outside: '{other} 已存在，但不是在容器中写入的。'
    predict:
      copies:
        ask: 这个容器写入的文件会保存在几个 brick 上？
        against: 请看绑定的是哪个目录。由哪个进程来复制文件？
        because: 容器直接写进了一个 brick，没有任何进程去复制它。
      knows:
        ask: '`gluster volume heal gv0 info` 会报告缺少两个副本吗？'
        options:
          'yes': 会
          'no': 不会
        because: 错过的写入由客户端负责记录，而这次写入没有经过客户端。

  inside:
    title: 由容器自己挂载卷
    goal: |
      让容器 `web` **自己把卷挂载**到它的 `/srv`，并把主机名写入其中的 `{other}`。

      这需要 `/dev/fuse`（容器已具备）和网络。为了演示如何配置网络，这一步事先移除了容器的网卡。
    do:
      - 给容器添加一块连接到网桥 lxcbr0 的网卡。
      - 重启容器，使配置生效。
      - 在容器中挂载卷。
      - 写入文件。如果进入了容器的 shell，请用 `exit` 退出。
      - 查看容器中的进程。
    hints:
      - 在哪个挂载命名空间中挂载，挂载点就属于哪个命名空间。
      - 客户端是由 `mount -t glusterfs` 启动的子进程。
    debrief: |
      现在容器运行着**自己的客户端进程**（见 `ps`），通过容器的网络访问各 brick：veth → lxcbr0 → 服务器。宿主机看不到这个挂载。

      在真实机器上常遇到两个问题：容器无法解析 `server1`，或者缺少 `/dev/fuse`（需添加 `lxc.mount.entry = /dev/fuse dev/fuse none bind,create=file 0 0`）。

      采用绑定挂载时，多个容器共用一个客户端，不需要网络和 `/dev/fuse`；由容器自己挂载时，容器不依赖宿主机的挂载，更便于迁移。
    says:
      inside: 容器中的 /srv 是卷（fuse.glusterfs）。
      inside-saw: 该目录上没有挂载卷，或者容器没有运行。
      inside-look: '`lxc-attach -n web -- df -T /srv`'
      client: 客户端进程在容器中运行。
      client-saw: 容器中没有客户端进程。
      client-look: '`lxc-attach -n web -- ps`'
      everywhere: 容器把主机名 `web` 写入了 {other}，三个 brick 上都有这个文件。
      everywhere-look: '`for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`'
      bound-instead: /srv 确实是卷，但它是用 `lxc.mount.entry` 绑定进来的，客户端仍在宿主机上。应当在容器中执行 `mount`。
      no-network: 容器只有回环接口，无法访问服务器。请在配置中写入 `lxc.net.0.type = veth` 和 `lxc.net.0.link = lxcbr0`，重启容器后再挂载。
      in-its-own-rootfs: 容器的 /srv 上没有挂载，文件写进了它自己的根文件系统。请先挂载卷，再写一次。
      written-outside: 文件写到了**宿主机**的 /srv，因为引号之外的 `>` 由你当前的 shell 处理。把重定向放进引号，才会由容器中的 shell 处理。
      from-outside: '{other} 已存在，但不是在容器中写入的。'
    predict:
      world:
        ask: 在宿主机上执行 `mount -t fuse.glusterfs`，会列出容器在 /srv 上的挂载吗？
        options:
          'yes': 会
          'no': 不会
        because: 这个挂载只存在于容器的挂载命名空间中。
      client:
        ask: 这个挂载的客户端进程（glusterfs）在哪里运行？
        options:
          container: 在容器中
          world: 在宿主机上
        because: 它由容器中的 `mount` 命令启动，因此继承了容器的命名空间。

  kill-brick:
    title: 容器运行期间 brick 故障
    goal: |
      杀掉 {victim} 的 brick 进程，然后**在容器中**读取文件，并把主机名写入 `/shared/{other}`。

      卷已绑定到容器的 /shared。
    do:
      - 杀掉 brick 进程，效果与 `kill -9` 相同。
      - 在容器中读取。
      - 在容器中写入。如果进入了容器的 shell，请用 `exit` 退出。
      - 查看 {victim} 的 brick。
    hints:
      - 要杀掉的是 glusterfsd（brick 进程），而不是 glusterd（管理进程）或 glusterfs（客户端）。
      - 三个副本中的两个就是多数。
    debrief: |
      容器没有察觉任何异常。这就是容错：部分组件故障时**读写照常进行**，上层应用无需感知。

      {victim} 错过了 `{other}`，另外两个 brick 已有记录。`gluster volume heal gv0 info` 会列出这个文件，以及它所在的目录 `/`。
    says:
      reads: 容器可以读取 {note} 和 {other}，且 {other} 的内容是主机名 `web`。
      reads-saw: 有文件无法读取，或者容器还没有把 `web` 写入 `{other}`。
      reads-look: '`lxc-attach -n web -- cat /shared/{note} /shared/{other}`'
      missed: 存活的 brick 已记录 {victim} 错过了 {other}。
      missed-saw: '{victim} 还没有错过任何写入。'
      missed-look: '`gluster volume heal gv0 info`'
      whole-server: 你停止了整台服务器 {victim}，相当于断电。这一步只应杀掉它的 brick 进程。请先启动服务器，再杀掉 brick。
      wrong-brick: 另一台服务器的 brick 已停止。这一步只应杀掉 {victim} 的 brick，请先把其他 brick 重新启动。
      killed-the-client: 你杀掉的是**客户端**，也就是处理 /mnt/gv0 读写的进程，宿主机和容器都因此无法读取。最后一步会讨论这种情况，这一步应杀掉 {victim} 的 brick。
      only-the-manager: 你停止的是管理进程 **glusterd**。{victim} 上的 brick 进程 glusterfsd 仍在运行，照常接收数据。应当杀掉 brick 进程。
      nothing-written: brick 已停止，但此后容器还没有写入主机名。
      from-outside: '{other} 已存在，但不是在容器中写入的。'
    predict:
      works:
        ask: 一个 brick 停止后，容器在 /shared 中还能做什么？
        options:
          both: 照常读写
          read: 只能读
          none: 都不能
        against: 请数一数还有几个副本可用，它们是否构成多数？
        because: 三个副本中的两个构成多数，客户端继续使用它们。

  heal:
    title: brick 恢复并自愈
    goal: 重新启动 {victim} 的 brick，观察它如何补上容器写入的文件。
    do:
      - 启动已停止的 brick。
      - 等 {other} 修复后，确认各 brick 的待修复条目数都是 0。
      - 在 {victim} 上读取该文件。
    hints:
      - 是哪个进程发现 brick 已经恢复？
      - 自愈进程（glustershd）会修复 brick，不需要手动复制。
    debrief: |
      客户端自动重新连上了 brick，自愈进程补上了错过的文件，容器不需要重启。

      至此你已验证：在故障发生和修复的整个过程中，容器都能持续使用这个卷。这正是作业的要求。
    says:
      deleted: '`{other}` 已不在卷中，没有可修复的内容了。'
      healed: '{other} 已从完好的副本复制到 {victim}。'
      healed-saw: '{other} 还没有修复。'
      healed-look: '`gluster volume heal gv0 info`'
      zero: 三个 brick 都在线，且没有待修复的条目。
      zero-saw: 仍有条目待修复，或者有 brick 不在线。
      zero-look: '`gluster volume heal gv0 info`'
      copied-by-hand: 你手动把文件复制到了 {victim} 的 brick 中，**卷**就没有可修复的内容了。只需启动 brick 即可。
    predict:
      restart:
        ask: brick 恢复后，需要对容器做什么？
        options:
          nothing: 什么都不用做
          remount: 重新挂载卷
          container: 重启容器
        against: 客户端只是暂时连不上一个 brick，挂载一直是正常的。
        because: 客户端每隔几秒就会自动重连断开的 brick。

  client:
    title: 客户端故障
    goal: |
      杀掉**宿主机上的客户端**，观察容器的两个挂载点中哪个仍然可用，然后修复失效的那个。

      容器 `web` 以两种方式挂载了同一个卷：/shared 绑定自宿主机，/srv 由容器自己挂载。
    do:
      - 杀掉宿主机挂载点的客户端。
      - 通过绑定挂载读取。
      - 通过容器自己的挂载读取。
      - 在宿主机上重新挂载卷。
      - 容器仍持有旧的挂载，所以要重启它。
      - 再读一次。
    hints:
      - 每次读取都要经过客户端进程。这两个路径各由哪个客户端提供服务？
      - 容器的挂载表是在启动时复制的。
    debrief: |
      客户端进程退出后，绑定进容器的挂载点也随之失效。所有 brick 都正常，容器却得到 `Transport endpoint is not connected`。副本能应对 *brick* 故障，却不能应对*客户端*故障。容器自己的挂载则不受影响。

      即使在宿主机上重新挂载，运行中的容器仍使用旧的挂载，直到容器重启。重启之后，容器自己在 /srv 上的挂载也消失了；要让挂载在重启后保留，应把它写进配置。
    says:
      killed: 宿主机挂载点的客户端已被杀掉。
      killed-saw: 该客户端还没有被杀掉。
      killed-look: '`lab status`'
      again: 容器又可以读取 /shared/{note} 了。
      again-saw: 容器无法读取该文件。
      again-look: '`lxc-attach -n web -- cat /shared/{note}`'
      unmounted-before: 你在宿主机上卸载了 /mnt/gv0。容器仍持有原来的挂载，所以客户端还在运行。这一步要观察的是客户端**崩溃**的情况。
      own-client-dead: 你杀掉的是容器**自己的**客户端（为 /srv 服务），而这一步要杀掉宿主机上的客户端。请先重新挂载 /srv。
      own-mount-gone: /srv 上的挂载消失，是因为你停止过容器，与宿主机客户端的退出无关。请先重新挂载，再回答问题。
      still-the-dead-one: 宿主机上已重新挂载，但容器仍持有**旧的**挂载，而它的客户端已经退出。请重启容器。
      still-dead: 客户端已退出，/mnt/gv0 报「Transport endpoint is not connected」。请重新挂载卷。
    predict:
      bound:
        ask: 宿主机的客户端退出后，在容器中执行 `cat /shared/{note}` 会怎样？
        options:
          '0': 成功
          '1': 报错
        because: /shared 就是宿主机的那个挂载，依赖于该客户端。
      inner:
        ask: 宿主机的客户端退出后，在容器中执行 `cat /srv/{note}` 会怎样？
        options:
          '0': 成功
          '1': 报错
        because: /srv 是另一个挂载，由容器中自己的客户端提供服务。
