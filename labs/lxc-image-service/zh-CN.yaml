title: 用联合文件系统给 LXC 提供镜像
asks: 使用联合文件系统来为 LXC 提供镜像服务
about: |
  十个容器不必保存十份几乎相同的系统。借助联合文件系统，它们可以共用**一个**只读镜像，各自再叠加一个可写层。联合挂载所叠加的目录称为**分支**（branch），也叫层。

  本实验使用作业中的命令，另加几条用于启动和查看容器。你还会尝试两种行不通的做法（只挂载只读镜像、让镜像可写），并弄清它们的问题所在。

steps:
  image:
    title: 镜像：容器 aufstest1
    goal: |
      创建容器 aufstest1，以它的根文件系统作为**镜像**，并**严格按照给出的命令**记录镜像的校验和。

      后面的步骤会用同样的方法计算校验和，以证明镜像没有被改动。
    do:
      - 创建容器。
      - 查看容器由哪些部分组成。
      - 记录其根文件系统的校验和。
    hints:
      - '`lxc-ls -f` 列出所有容器。'
      - tar 按固定顺序输出文件名、属主、权限和内容（不含时间），sha256sum 再对这些数据计算校验和。
    debrief: |
      一个 LXC 容器由目录 `rootfs` 和文件 `config` 组成。容器启动时，`rootfs` 成为它的 `/`。`rootfs` 是普通目录，所以也可以用作联合挂载的挂载点。

      *在真实机器上*，这些命令来自软件包 `lxc`，`-t debian` 会先下载一套完整的 Debian 系统。
    says:
      rootfs: aufstest1/rootfs 中有一套可运行的系统。
      rootfs-saw: aufstest1/rootfs 中还没有 /bin/sh。
      rootfs-look: '`ls /var/lib/lxc/aufstest1/rootfs`'
      hash: /srv/base.sha256 中记录了镜像的校验和。
      hash-saw: 校验和还没有记录，或者不一致。
      hash-look: '`tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum; cat /srv/base.sha256`'
      other-name: 你创建的容器名字不对，本实验各步骤都使用 aufstest1。
      renamed: aufstest1/config 中仍是容器原来的名字，而 `lxc-create` 不会覆盖已有的容器。请修正含有旧名字的两行。
      no-hash: /srv/base.sha256 不存在，或者是用别的命令算出的。请严格按照给出的命令计算，后面的步骤要用到这个校验和。
    predict:
      rootfs:
        ask: 容器的根文件系统在磁盘上以什么形式保存？
        options:
          directory: 普通目录
          image: 磁盘映像文件
          packages: 软件包清单
        against: 可以用 `ls -l /var/lib/lxc/aufstest1` 查看。
        because: 它就是目录 /var/lib/lxc/aufstest1/rootfs，里面都是普通文件。

  read-only:
    title: 尝试一：只挂载只读镜像
    goal: |
      联合挂载把若干目录（称为**分支**）叠加在一起。请把镜像作为唯一的分支，以**只读**方式挂载到 `aufstest2/rootfs`，然后启动容器 aufstest2，尝试在其中写入。

      aufstest2 的配置与 aufstest1 只有两行不同，这两行也可以用编辑器修改。
    do:
      - 为 aufstest2 创建目录。
      - 以只读方式挂载镜像。
      - 复制配置，并修改根目录和名字。
      - 启动容器。
      - 尝试在容器中创建文件。
    hints:
      - 这个联合挂载没有可写分支。
      - 较早的资料写的是 `lxc.rootfs` 和 `lxc.utsname`。从 LXC 3 起，它们改名为 `lxc.rootfs.path` 和 `lxc.uts.name`。
    debrief: |
      容器可以启动和读取，但任何写入都会失败，报 `Read-only file system`（EROFS）。它连日志文件都写不了，所以这不是可用的镜像服务。

      注意，错误不是「Permission denied」：root 有写权限，只是**没有可写的分支**。
    says:
      config: aufstest2/config 中的根目录和主机名都是 aufstest2 的。
      config-look: '`cat /var/lib/lxc/aufstest2/config`'
      config-root: aufstest2/config 中的根目录是 aufstest2 的。
      config-root-saw: 文件不存在，或者 `lxc.rootfs.path` 指向别的目录。
      config-name: aufstest2/config 中的主机名是 aufstest2。
      config-name-saw: 根目录正确，但 `lxc.uts.name` 是别的名字。
      refused: 在 aufstest2 中写入失败，报「Read-only file system」。
      refused-saw: 你还没有在 aufstest2 中尝试写入，或者写入成功了。
      refused-look: '`lxc-attach -n aufstest2 -- touch /home/{note}`'
      hash: 镜像没有被改动（与 /srv/base.sha256 比较）。
      hash-saw: 镜像中的以下路径发生了变化：{output}。请撤销这些改动，或按 `Esc u` 重新开始这一步。
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      base-writable: 镜像被挂载成了可写的，因为第一个分支默认是 `rw`。AUFS 已在镜像中写入了内部文件，容器的写入也会进入镜像。应当在分支后面加上 `=ro`。
      config-not-edited: aufstest2/config 中的根目录仍是 aufstest1 的，容器因此绕过了联合挂载，**直接写入镜像**。请先停止容器，改正配置后再启动。
      other-name: aufstest2/config 中的根目录正确，但主机名不对。
      in-the-image: 有文件被写进了镜像本身，所有容器都会看到它。镜像应保持不变，请删除这个文件。
      old-root: aufstest2 仍在使用启动时的根目录，看不到之后的挂载和配置改动。请重启容器，再写一次。
    predict:
      says:
        ask: 在容器中执行 `touch /home/{note}` 会怎样？
        options:
          works: 成功
          read-only: Read-only file system
          denied: Permission denied
        against: root 有写权限，但哪个分支能保存这个文件？
        because: 唯一的分支是只读的。没有可写分支，写入就会报 EROFS。

  base-writable:
    title: 尝试二：让镜像可写
    goal: |
      以 `=rw` 把镜像挂载到 `aufstest2/rootfs`，在容器中写入 `/home/{note}`，观察这次写入还影响了什么。

      另一个容器 aufstest3 正以 `=ro` 使用同一个镜像，它自己不写入任何内容。
    do:
      - 仍然只挂载镜像，但这次可写。
      - 启动容器。
      - 在 aufstest2 中写入。
      - 比较校验和。
      - 查看 aufstest3 的 /home。
    hints:
      - 写入会进入可写分支，而这里的可写分支就是镜像。
      - aufstest3 没有写入过任何内容，它的 /home 里有什么？
    debrief: |
      容器现在可以写入了，但写的是**镜像**：校验和变了，其他所有容器都能看到改动。一个容器弄坏系统，所有容器都会受损，所以共用的镜像不能是可写的。

      其实挂载本身就已改动了镜像：AUFS 会在每个可写分支中保存 `.wh..wh.aufs` 等内部文件。
    says:
      old-root: aufstest2 仍在使用启动时的根目录，看不到之后的挂载和配置改动。请重启容器，再写一次。
      placed: /home/{note} 是在容器 aufstest2 中写入的。
      placed-saw: 还没有在 aufstest2 中写入 /home/{note}。
      placed-look: '`lxc-attach -n aufstest2 -- sh -c ''echo {n} > /home/{note}''`'
      not-from-the-container: 你是从宿主机写入镜像的，而这一步要观察**容器内**的写入。请先删除该文件，再用 `lxc-attach -n aufstest2` 写入。
    predict:
      hash:
        ask: aufstest2 写入文件后，镜像的校验和会怎样？
        options:
          same: 不变
          changed: 改变
        because: 可写分支就是镜像，所以文件保存在镜像中。
      seen:
        ask: aufstest3 能看到 aufstest2 写入的文件吗？
        options:
          'yes': 能
          'no': 不能
        because: aufstest3 使用同一个镜像。`ro` 只禁止 aufstest3 写入，不限制其他容器。

  writable-layer:
    title: 正确做法：叠加一个可写层
    goal: |
      在只读镜像之上叠加一个新目录 `aufstest2/writable`，然后在容器中写入 `/home/{note}`。

      这一步开始时，aufstest2 已停止，它的 rootfs 上没有挂载，镜像也已恢复原状。
    do:
      - 进入容器的目录。
      - 创建可写层。
      - 挂载：可写层在上，只读镜像在下。
      - 启动容器。
      - 在容器中写入。
      - 查看文件保存在哪个分支。
    hints:
      - 可写分支必须在最上层，也就是 `dirs=` 的最左边。
      - 容器一直使用启动时的根目录。改动挂载后，需要执行 `lxc-stop` 和 `lxc-start`。
    debrief: |
      新文件出现在目录 `writable` 中，镜像的校验和没有变化，这样才符合镜像服务的要求。

      容器镜像普遍采用这种方式：镜像层只读且共享，每个容器有一个可写层，删除容器时一并删除。Docker 最初使用 AUFS，现在使用 overlayfs，后者把这两种层称为 lowerdir 和 upperdir。
    says:
      old-root: aufstest2 仍在使用启动时的根目录，看不到之后的挂载和配置改动。请重启容器，再写一次。
      placed: /home/{note} 是在容器 aufstest2 中写入的。
      placed-saw: 还没有在 aufstest2 中写入 /home/{note}。
      placed-look: '`lxc-attach -n aufstest2 -- sh -c ''echo {n} > /home/{note}''`'
      hash: 镜像没有被改动（与 /srv/base.sha256 比较）。
      hash-saw: 镜像中的以下路径发生了变化：{output}。请撤销这些改动，或按 `Esc u` 重新开始这一步。
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      in-the-image: 有文件被写进了镜像本身，所有容器都会看到它。镜像应保持不变，请删除这个文件。
      still-read-only: 联合挂载中仍然只有只读镜像。请先停止容器并卸载，再把可写层放在最左边重新挂载。
      base-writable: 镜像被挂载成了可写的，每次写入都会改动它。可写层应使用 `=rw`，镜像应使用 `=ro`。
      other-layers: 最上层（最左边）的分支必须是 `/var/lib/lxc/aufstest2/writable/=rw`，其下是 `=ro` 的镜像。如果镜像在上层，写入就会失败，因为 AUFS 只向上查找可写分支。请先卸载，再重新挂载。
      not-from-the-container: 你是从宿主机写入可写层的，而这一步要观察**容器内**的写入。请先删除该文件，再用 `lxc-attach -n aufstest2` 写入。
    predict:
      where:
        ask: 新文件会保存在哪里？
        options:
          base: 只在镜像中
          writable: 只在可写层中
          both: 两处都有
        against: 新文件只在一个分支中创建，而且该分支必须可写。
        because: 镜像是只读的，所以文件写入它上方最近的可写分支。
      hash:
        ask: aufstest2 写入文件后，镜像的校验和会怎样？
        options:
          same: 不变
          changed: 改变
        because: AUFS 从不写只读分支。

  change:
    title: 在容器中修改镜像的文件
    goal: |
      在容器中给 `/etc/{gone}` 追加一行，然后比较可写层和镜像。

      这个文件目前只存在于镜像中。
    do:
      - 在容器中追加一行。
      - 比较镜像和可写层中的这个文件。
    hints:
      - 修改只读分支中的文件会触发写时复制（copy-up）。
      - 每一层要么保存整个文件，要么完全不保存。
    debrief: 修改镜像中的文件之前，AUFS 先把**整个文件**复制到可写层（copy-up），再修改副本。原文件留在镜像中，其他容器看到的仍是原文件。
    says:
      copied: 可写层中有 /etc/{gone} 原来的全部内容。
      copied-saw: 还没有在容器中修改这个文件，或者原来的内容不完整。
      copied-look: '`ls /var/lib/lxc/aufstest2/writable/etc`'
      appended: 可写层中的 /etc/{gone} 比镜像中的长。
      appended-saw: 还没有追加任何内容。
      appended-look: '`wc -l /var/lib/lxc/aufstest2/writable/etc/{gone} /var/lib/lxc/aufstest1/rootfs/etc/{gone}`'
      hash: 镜像没有被改动（与 /srv/base.sha256 比较）。
      hash-saw: 镜像中的以下路径发生了变化：{output}。请撤销这些改动，或按 `Esc u` 重新开始这一步。
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      overwritten: 可写层中的 {gone} 缺少原来的内容，因为 `>` 会先清空文件。请先删除这个副本，再在容器中用 `>>` 追加。
      changed-the-image: 你修改了镜像本身，这会影响所有容器。应当在容器中修改文件。
    predict:
      content:
        ask: writable/etc/{gone} 中会有什么内容？
        options:
          line: 只有新的一行
          whole: 原来的内容加上新的一行
        because: 分支中保存的是普通文件，所以修改之前必须复制整个文件。

  delete:
    title: 在容器中删除镜像的文件
    goal: 在容器中删除 `/etc/{gone}`，观察可写层和镜像各有什么变化。
    do:
      - 在容器中删除文件。
      - 查看可写层。
      - 查看镜像中是否还有这个文件。
    hints:
      - 镜像不能改动，那么删除操作记录在哪里？
      - whiteout 是一种标记文件，用来遮盖下层的同名文件。
    debrief: 删除镜像中的文件，实际上是在可写层中创建一个标记，即 **whiteout** `.wh.{gone}`。文件仍留在镜像中，并没有释放空间。同理，在 Dockerfile 后面加一条 `RUN rm` 也不能使镜像变小。
    says:
      marked: writable/etc 中有空文件 `.wh.{gone}`。
      marked-look: '`ls -A /var/lib/lxc/aufstest2/writable/etc`'
      hash: 镜像没有被改动（与 /srv/base.sha256 比较）。
      hash-saw: 镜像中的以下路径发生了变化：{output}。请撤销这些改动，或按 `Esc u` 重新开始这一步。
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      marked-by-hand: whiteout 已存在，但不是在容器中删除文件产生的。请先删掉 whiteout，再在容器中删除 {gone}。
      deleted-from-the-image: 你从镜像本身删除了文件，这会影响所有容器。应当在容器中删除。
    predict:
      mark:
        ask: 删除之后，writable/etc 中会有什么？
        options:
          nothing: 什么也没有
          whiteout: .wh.{gone}
          empty: 空文件 {gone}
        against: 必须有一个标记来记录镜像中的文件已被遮盖。
        because: 这个标记就是 whiteout，它遮盖了镜像中的文件。
      other:
        ask: 镜像中还有 /etc/{gone} 吗？
        options:
          'yes': 有
          'no': 没有
        because: 镜像是只读的，而删除也是一种写操作。

  two:
    title: 一个镜像，两个容器
    goal: |
      用**同一个**镜像和**独立的**可写层创建第二个容器 aufstest3，并在其中写入 `/home/{other}`。

      aufstest2 正在运行，它的 /home 中有 `{note}`。
    do:
      - 为 aufstest3 创建目录。
      - 把新的可写层叠加到镜像之上。
      - 为 aufstest3 生成配置。
      - 启动容器。
      - 在容器中写入。
      - 比较两个容器。
    hints:
      - 镜像是共用的，而每个可写层只属于一个容器。
      - 配置中的名字也必须不同，`sed` 命令负责替换这些名字。
    debrief: 两个容器共用一个镜像，镜像保持不变。它们各自保存自己的改动，互不可见。容器再多也是如此。
    says:
      hash: 镜像没有被改动（与 /srv/base.sha256 比较）。
      hash-saw: 镜像中的以下路径发生了变化：{output}。请撤销这些改动，或按 `Esc u` 重新开始这一步。
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      in-the-image: 有文件被写进了镜像本身，所有容器都会看到它。镜像应保持不变，请删除这个文件。
      layered: aufstest3 的根目录由它自己的可写层和只读镜像联合而成。
      layered-saw: 根目录不是这样的联合挂载，或者可写层不在最上层。
      layered-look: '`lab union /var/lib/lxc/aufstest3/rootfs`'
      copied-layer: aufstest3 的可写层中有从 aufstest2 复制来的 {note}。新容器的可写层应当是空的，请删除该文件。
      shared-writable: 两个容器使用了同一个可写层，改动会互相影响，同时写入还可能损坏数据。请先卸载，再用 `aufstest3/writable/=rw` 重新挂载。
      config-not-edited: aufstest3/config 中的根目录仍是 aufstest2 的，写入都会进入 aufstest2。请先停止容器，改正配置后再启动。
      other-name: aufstest3/config 中的根目录正确，但主机名仍是 aufstest2。
      put-there: '{other} 是从宿主机写入的。请先删除它，再在容器中写入。'
      in-the-other: '`/home/{other}` 写到了 aufstest2 中，但只应出现在 aufstest3 中。请从 aufstest2 中删除该文件。'
      old-root: aufstest3 仍在使用启动时的根目录，看不到之后的挂载和配置改动。请重启容器，再写一次。
    predict:
      sees:
        ask: aufstest3 能看到 aufstest2 的 /home/{note} 吗？
        options:
          'yes': 能
          'no': 不能
        because: '{note} 在 aufstest2 的可写层中，而这个层不是 aufstest3 的分支。'

  space:
    title: 节省了多少空间
    goal: |
      把镜像 aufstest1 复制为新容器 `fullcopy`，比较副本与 aufstest2 可写层的大小。

      如果不用联合挂载，每个容器都需要这样一份完整的副本。目前有两个容器正在共用这个镜像。
    do:
      - 完整复制一份。
      - 比较副本与 aufstest2 可写层的大小（单位为 KiB）。
    hints:
      - 可写层中只有修改过的文件、新文件和 whiteout。
      - 不要对挂载点 aufstest2/rootfs 执行 `du`，那样会把镜像也算进去。
    debrief: |
      不用联合挂载，十个容器需要十份完整的副本；用了联合挂载，只需**一个镜像加十个很小的可写层**。由于不必复制文件，创建容器也更快，共用的文件在内存中也只需缓存一份。

      真正的 Debian 镜像有几百 MB，节省的空间会更可观。
    says:
      of-a-container: 你复制的是已有改动的容器，而不是镜像。请先删除副本，再复制镜像 aufstest1。
      image: 容器 fullcopy 是镜像 aufstest1 的副本。
      in-the-way: 目录 fullcopy 已存在，但它不是容器。请先删除该目录，`lxc-copy` 会自己创建。
      full: 容器 fullcopy 是完整的副本，大小与镜像相同。
      full-saw: 还没有完整的副本。
      full-look: '`du -sk /var/lib/lxc/fullcopy/rootfs`'
      small: aufstest2 的可写层比完整副本小。
      small-saw: 可写层不比副本小，或者还没有可供比较的副本。
      small-look: '`du -sk /var/lib/lxc/aufstest2/writable /var/lib/lxc/fullcopy/rootfs`'
      hash: 镜像没有被改动（与 /srv/base.sha256 比较）。
      hash-saw: 镜像中的以下路径发生了变化：{output}。请撤销这些改动，或按 `Esc u` 重新开始这一步。
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
    predict:
      share:
        ask: 与完整副本相比，`aufstest2/writable` 有多大？
        options:
          all: 差不多大
          tenth: 约十分之一
          hundredth: 百分之几或更小
        against: 可写层中没有镜像的文件，只有这个容器写入的内容。
        because: 可写层中只有容器写入的几个小文件。如果对整个 aufstest2 执行 `du`，会通过 rootfs 把镜像也算进去。
