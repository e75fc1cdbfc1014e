title: 存储：挑战题
about: |
  联合挂载、卷和容器出现了六个故障。每一步只描述现象，不给命令。请找出原因并修复，任何有效的方法都可以。

  建议先完成 AUFS、GlusterFS 和容器的实验。你遇到的故障可能与同学的不同。提示（`Esc h`）由笼统到具体逐条给出；`Esc u` 可以恢复故障现场，重新尝试。

steps:
  hidden-file:
    title: 消失的文件
    goal: |
      找回从联合挂载中消失的文件 **/mnt/app/{dir}/{file}**。

      - 文件内容必须与原来相同。这个文件没有备份。
      - 不能修改分支 /srv/app/base。
      - 其他文件必须保持现状，尤其是已删除的 {dir}/draft 不能重新出现。
    hints:
      - 联合挂载不会删除只读分支中的任何内容。`lab union /mnt/app` 可以列出各个分支。
      - 在每个分支中查找 {file}，并留意以 `.wh.` 开头的名字。不带选项的 `ls` 不显示这类名字。
    debrief: 从联合挂载中删除文件，只是把文件隐藏起来。同样的道理，在容器镜像的上层删除密码文件后，仍然可以从下层读到它。
    says:
      back: /mnt/app/{dir}/{file} 的内容与原来相同。
      back-saw: 联合挂载中没有这个文件，或者内容不同。
      back-look: ''
      others: 联合挂载仍然存在，其他文件没有变化。
      others-saw: 联合挂载中应当有 {dir}/notes 和 version，不应当有 {dir}/draft。
      others-look: '`ls -R /mnt/app`'
      base: 分支 /srv/app/base 没有变化。
      base-saw: /srv/app/base 中有文件被修改或删除。
      base-look: ''
      changed-base: 你修改了 /srv/app/base，而其他联合挂载可能也在使用这个分支。
    variants:
      whiteout:
        hints:
          - /srv/app/changes/{dir} 中的 whiteout（删除标记）.wh.{file} 隐藏了这个文件。可以删除 whiteout 后重新挂载，也可以把文件从 base 分支复制到联合挂载中。
        debrief: 有人通过联合挂载删除了这个文件，因此最上层分支中留下了一个 whiteout。
      lower-whiteout:
        hints:
          - whiteout（删除标记）.wh.{file} 位于 /srv/app/update/{dir}，这个分支带有 `+wh` 属性。可以删除 whiteout 后重新挂载，也可以把文件复制到联合挂载中。
        debrief: whiteout 位于中间的分支。以 `ro+wh` 方式挂载的只读分支也能隐藏文件。
      opaque:
        hints:
          - /srv/app/changes/{dir} 中的标记 .wh..wh..opq 隐藏了下层分支同名目录中的全部内容。如果删除这个标记，draft 也会重新出现。
        debrief: 有人删除了这个目录又重新创建。新目录是不透明的（opaque），不需要为每个文件建立 whiteout 就能隐藏旧目录。

  old-version:
    title: 没有生效的更新
    goal: |
      让联合挂载中的 **/mnt/app/program** 直接来自 /srv/app/update，不能使用副本。

      程序的 {new} 版已经安装到这个目录，但联合挂载中仍然是 {old} 版。

      - 不能修改分支 /srv/app/base。
      - 联合挂载中必须仍有 library 和 {file}，/srv/app/changes 必须仍然可写。
    hints:
      - 如果多个分支有同名文件，联合挂载显示最上层的那一个。
      - 把 `lab union /mnt/app` 列出的分支与 `ls -l /srv/app/*/program` 的输出对照一下。
    debrief: 联合挂载既不比较日期，也不比较内容。你看到哪个文件，只取决于分支的顺序。
    says:
      updated: /mnt/app/program 是 {new} 版，并且来自 /srv/app/update。
      updated-look: ''
      others: 联合挂载的其他文件和可写分支都还在。
      others-saw: library 应当来自 /srv/app/base，{file} 应当来自可写分支 /srv/app/changes。
      others-look: '`lab union /mnt/app`'
      base: 分支 /srv/app/base 没有变化。
      base-saw: /srv/app/base/program 被修改或删除了。
      base-look: ''
      changed-base: 你修改了 /srv/app/base，而其他联合挂载可能也在使用这个分支。
    variants:
      order:
        hints:
          - update 分支位于 base 分支之下。请按 changes、update、base 的顺序重新挂载。
        debrief: update 分支位于 base 分支之下，所以旧程序遮住了新程序。
      missing:
        hints:
          - update 不是联合挂载的分支。可以用 `mount -o remount,add:序号:目录=ro` 把它插到 base 分支之上，也可以重新挂载。
        debrief: update 目录从未加入联合挂载。
      copied-up:
        hints:
          - /srv/app/changes 中有旧程序的副本。请直接从该分支删除副本，再重新挂载。如果通过联合挂载删除，会留下 whiteout。
        debrief: 有人对旧程序执行过 `chmod`。即使只改权限，整个文件也会被复制到可写分支，从而遮住以后的所有更新。

  no-writes:
    title: 卷拒绝写入
    goal: |
      修复卷 gv0，然后把 **/mnt/gv0/{file}** 的内容改为 **{new}**。

      这个三副本卷挂载在 /mnt/gv0，但所有写入都会失败。新内容必须至少写到两个 brick 上，并且以后的写入也要能成功。
    hints:
      - 先试着写入，看看错误信息。在线的 brick 太少，或者某个选项禁止写入时，卷都会拒绝写入。
      - '`gluster volume status gv0` 显示哪些 brick 在线。`gluster volume info gv0` 的末尾列出了修改过的选项。'
    debrief: 不同的原因在客户端可能表现为相同的现象。动手修改之前，应当先用 `volume status` 检查进程，用 `volume info` 检查配置。
    says:
      mounted: 卷 gv0 挂载在 /mnt/gv0。
      written: 卷可以写入，并且至少两个 brick 上的 {file} 是新内容。
      written-saw: 写入仍然失败，或者 {file} 的内容为 {new} 的 brick 不足两个。
      written-look: ''
      one-copy: 只有一个 brick 上有新内容。请在至少两个 brick 在线时通过挂载点写入。
    variants:
      quorum:
        hints:
          - 三个 brick 中只有一个在线。`gluster volume start gv0 force` 可以重启 {this} 上的 brick，`lab start {that}` 可以启动已停机的服务器。
        debrief: 一台服务器和一个 brick 进程停止了。剩下的一个 brick 不构成多数，所以客户端拒绝写入。只要再恢复一个 brick 就够了。
      strict-quorum:
        hints:
          - 选项 cluster.quorum-count 要求三个 brick 在线，而 {this} 上的 brick 已停止。可以重启这个 brick，也可以把 cluster.quorum-type 设为 auto。
        debrief: 法定数量（quorum）被固定为三，卷就依赖于每一个 brick，任何一个故障都会使写入停止。默认设置只要求多数在线。
      read-only:
        hints:
          - 选项 features.read-only 处于开启状态。请用 `gluster volume set` 修改。
        debrief: 所有 brick 都正常，但选项 features.read-only 被打开了。

  stale-copy:
    title: 一直落后的副本
    goal: |
      让卷 gv0 中 **{file}** 的三个副本都成为最新版本。

      客户端没有发现任何问题。但是备份任务发现，这个文件早已修改，却有一个 brick 上仍是旧版本。完成后，所有 brick 都必须在线，而且下次发生故障后卷要能自动修复。
    hints:
      - 修复需要两个条件：落后的 brick 在线，并且有进程负责把数据复制给它。
      - 先执行 `gluster volume heal gv0 info`，再用 `gluster volume status gv0` 逐个检查 brick 和自愈进程（Self-heal Daemon）。
    debrief: 复制对客户端屏蔽了故障，因此少了一个副本也无人察觉。管理员应当监控 `heal info`，而不是等到出错才处理。
    says:
      copies: 三个 brick 上的 {file} 都是最新版本。
      copies-saw: 至少有一个 brick 上不是最新版本。
      copies-look: ''
      healthy: 三个 brick 都在线，没有等待修复的文件。
      healthy-saw: 卷还没有恢复正常。修复可能需要几秒钟。
      healthy-look: ''
      lasting: 下次发生故障后，卷能够自动修复。
      lasting-saw: 卷目前不会自动修复。
      lasting-look: ''
    variants:
      brick-down:
        hints:
          - '{this} 在运行，但它的 brick 进程没有运行。`gluster volume start gv0 force` 可以启动缺少的 brick 进程。'
        debrief: '{this} 仍在存储池中，但它的 brick 进程已经崩溃。'
      daemon-off:
        hints:
          - 选项 cluster.self-heal-daemon 处于关闭状态。请用 `gluster volume set` 打开。
        debrief: brick 已经重新上线，但自愈进程被关闭了。
      both:
        hints:
          - 这里有两个故障。请执行 `lab start {this}`，并打开选项 cluster.self-heal-daemon。
        debrief: '{this} 停机了，而且自愈进程也被关闭了。'

  split-brain:
    title: 一个文件的两个版本
    goal: |
      让 **/mnt/gv0/{file}** 获得批准（**approved**）的版本可以读取，并保存在两个 brick 上。

      现在读取这个文件会出现输入/输出错误。在接连发生的几次故障期间，两个人分别修改了它，其中只有一个版本获得了批准。
    hints:
      - '`gluster volume heal gv0 info` 可以说明出错的原因。`gluster volume info gv0` 列出了各个 brick，你可以直接读取上面的副本。'
      - '`gluster volume heal gv0 split-brain` 可以按大小、修改时间或 brick 选择副本。未选中的副本会被覆盖，所以请先查看两个副本的内容。'
      - 获得批准的副本在 {this} 上。请使用 `source-brick {this}:/data/brick1/gv0 /{file}`。
    debrief: GlusterFS 能发现两个副本相互冲突（脑裂），却无法判断哪一个正确。增加第三个副本或仲裁 brick 可以避免冲突，因为只有一方能达到法定数量。
    says:
      mounted: 卷 gv0 挂载在 /mnt/gv0。
      readable: /mnt/gv0/{file} 是获得批准的版本。
      readable-saw: 文件无法读取，或者不是获得批准的版本。
      readable-look: ''
      agreed: 两个 brick 上都是获得批准的版本，没有等待修复的文件。
      agreed-saw: 两个 brick 还没有统一为获得批准的版本。
      agreed-look: ''
      wrong-copy: 被否决的版本覆盖了获得批准的版本，后者已经丢失。
    variants:
      older:
        debrief: 获得批准的副本较旧，如果使用 `latest-mtime`，它就会被覆盖。
      smaller:
        debrief: 获得批准的副本较小，如果使用 `bigger-file`，它就会被覆盖。

  container:
    title: 容器的数据没有被复制
    goal: |
      让容器 **web** 的 /shared 真正成为卷 gv0，并把 **/shared/orders** 保存到三个 brick 上。

      这个容器本应把数据保存在三副本卷 gv0 上。它写入了文件 orders，但 server2 和 server3 上都没有副本。文件内容不能丢失，完成后容器必须在运行。
    hints:
      - 先弄清 /shared 属于哪个文件系统。请在容器内执行 `df -T /shared`。
      - 检查 /var/lib/lxc/web/config 中 `lxc.mount.entry` 一行的源目录和目标目录。这一行在容器启动时才生效。挂载会遮住目录中原有的文件，所以请先保存 orders。
    debrief: 只有经过 GlusterFS 挂载点的写入才会被复制。写到其他目录同样会成功，所以这类错误往往要到服务器发生故障时才被发现。
    says:
      on-volume: 在运行中的容器里，/shared 是卷 gv0。
      on-volume-saw: 容器没有运行，或者它的 /shared 不是这个卷。
      on-volume-look: ''
      rescued: 三个 brick 上都有文件 orders，内容与原来相同。
      rescued-saw: 至少有一个 brick 上没有这个文件，或者内容不同。
      rescued-look: ''
    variants:
      wrong-target:
        hints:
          - 配置把卷挂载到了 /share，而不是 /shared。请把 orders 复制到卷中，改正配置，再重启容器。
        debrief: 配置中的拼写错误使卷挂载到了 /share，所以 /shared 只是容器中的一个普通目录。
      brick:
        hints:
          - 配置中的源目录是 brick，而不是挂载点 /mnt/gv0。请把 orders 移出 brick，通过挂载点重新写入，改正配置，再重启容器。
        debrief: 容器直接写入了 server1 上的 brick，因此绕过了复制。
      not-mounted:
        hints:
          - 卷没有挂载在 /mnt/gv0。请把 orders 移出这个目录，挂载卷，把 orders 复制进去，再重启容器。
        debrief: 容器启动时卷还没有挂载，所以容器得到的是本地磁盘上的空挂载点目录。
