title: AUFS：联合文件系统
asks: GlusterFS 和 AUFS 两种文件系统的工作原理、特点以及使用方式
explain: 请用自己的话说明 AUFS 的工作原理和特点：读文件时，内容来自哪个分支？修改或删除只读分支中的文件时会发生什么？再说明它的使用方式：`mount` 如何叠加目录？rw 和 ro 是什么意思？如何在挂载状态下添加或移除分支？
about: |
  假设一百个容器需要同一套 Debian 系统，而且各自都要修改它。复制一百份太浪费磁盘，共用一份则谁都不能修改。联合文件系统解决了这个问题：它把多个目录（称为**分支**，branch）叠加成一个目录，并且只写最上层的分支。

  你将挂载三个分支，弄清文件从哪里读出、修改写到哪里、删除会留下什么；然后在线调整分支，并把新文件分散到多个可写分支。分支都是普通目录，随时可以查看。

steps:
  mount:
    title: 三个分支，一个目录
    goal: |
      联合挂载把多个目录（称为**分支**）显示为一个目录。请把 Branch-0、Branch-1 和 Branch-2 挂载到 `MountPoint`，观察每个文件来自哪个分支。

      文件 `{name}` 和目录 `{dir}` 同时存在于多个分支中。请留在 `/srv/union` 下操作：shell 位于 MountPoint 之内时无法卸载它。
    do:
      - 进入各分支所在的目录。
      - 查看各分支的内容。
      - 进行联合挂载。这里没有设备，所以设备名写 `none`。
      - 查看挂载点的内容。
    hints:
      - '`dirs=` 按从上到下的顺序列出分支，最左边的在最上层。'
      - 同名文件只显示最上层的那个，同名目录则会合并。
    debrief: |
      AUFS **从上到下**在各分支中查找名字：

      - 找到文件就停止。下层的同名文件仍然存在，但被**遮盖**了。
      - 找到目录则继续查找，所有同名目录会被**合并**。

      默认情况下，第一个分支是 `rw`（可读写），其余是 `ro`（只读）。挂载不复制任何数据，它只是一个视图，用 `umount MountPoint` 即可撤销。

      *在真实机器上*，`mount -t aufs` 需要打过补丁的内核，因为 AUFS 从未进入 Linux 主线。Docker 现在使用 overlayfs，思路相同，但各层在挂载时就固定了。
    says:
      overlayfs: 你挂载的是 overlayfs，而本实验使用 AUFS。请先卸载，再用 `-t aufs` 挂载。
    predict:
      serves:
        ask: '`cat MountPoint/{name}` 读到的是哪个分支中的文件？'
        against: 哪些分支里有 {name}？其中哪个在最上面？
        because: 在含有 {name} 的分支中，文件来自最上层的那个，下层的同名文件被遮盖。
      names:
        ask: '`ls MountPoint` 会列出几个名字？'
        against: 多个分支中都有的名字只列出一次。
        because: 三个分支共有 7 项，但 {name} 和 {dir} 各出现两次，所以不同的名字有 5 个。
      merged:
        ask: Branch-1/{dir} 中有文件 `one`，Branch-2/{dir} 中有 `two`。`ls MountPoint/{dir}` 会显示什么？
        options:
          one: 只有 one
          two: 只有 two
          both: 两个都有
        against: 同名目录不会互相遮盖。
        because: 同名目录会合并，只有文件才会遮盖下层的同名文件。

  new-name:
    title: 新文件写到哪里
    goal: |
      在挂载点的目录 `{dir}` 中新建文件 `{new}`，找出它保存在哪个分支。

      这个目录在 Branch-1 和 Branch-2 中都有，但 Branch-0 中没有。挂载时使用的是默认权限。
    do:
      - 进入各分支所在的目录。
      - 通过挂载点创建文件。
      - 在各分支中查找该文件。
    hints:
      - '`lab union /srv/union/MountPoint` 会列出各分支及其权限。'
      - AUFS 从不写只读分支，但可以在可写分支中补建缺少的目录。
    debrief: |
      默认策略 `tdp`（top-down parent）选择含有父目录的最上层分支。如果该分支只读，AUFS 就改用它**上方**最近的可写分支，并在那里补建父目录（只复制属主、权限和时间，不复制内容）。

      AUFS 只向上查找，所以可写分支要放在最上层。如果上方没有可写分支，写入就会失败，报 `Read-only file system`（EROFS）。
    says:
      placed: '`{dir}/{new}` 是通过 MountPoint 创建的，所在分支由 AUFS 选定。'
      placed-saw: 还没有通过 MountPoint 创建 `{dir}/{new}`。
      placed-look: '`find /srv/union/Branch-* -name {new}`'
      writable-too: Branch-1 现在可写，新文件可能写入该分支。请把该分支改回只读。
      not-through-the-union: 这个 `{new}` 所在的分支不是 AUFS 选定的。请先删除它，再通过 `MountPoint/{dir}/{new}` 创建。
    predict:
      permission:
        ask: 挂载命令没有指定权限。第三个分支 Branch-2 的权限是什么？
        options:
          rw: rw（可读写）
          ro: ro（只读）
          rr: rr（真正只读）
        against: '`lab union /srv/union/MountPoint` 会显示权限。'
        because: 默认第一个分支是 rw，其余是 ro。只有 squashfs 这类本身不可写的文件系统才默认为 rr。
      lands:
        ask: '`{dir}/{new}` 会保存在哪个分支？'
        options:
          Branch-0: Branch-0
          Branch-1: Branch-1（有这个目录）
          Branch-2: Branch-2（最下层）
        against: 你选的分支是只读的。
        because: 父目录在只读的 Branch-1 中，它上方最近的可写分支是 Branch-0。

  copy-up:
    title: 写时复制（copy-up）
    goal: |
      通过 MountPoint 依次对 `{low}` 做三件事：读取、以写方式打开、追加一行。找出哪个操作会把它复制到 Branch-0。

      这个文件大小为 64 KiB，只存在于只读的 Branch-2 中。
    do:
      - 进入各分支所在的目录。
      - 读取文件。
      - 以写方式打开但不写入，然后查看 Branch-0。
      - 追加一行，再查看 Branch-0。
    hints:
      - '`ls -A Branch-0` 中出现 `{low}`，就说明文件已被复制。'
      - 一个文件总是完整地来自某一个分支，不会由两个分支拼成。
    debrief: |
      第一次修改只读分支中的文件时，AUFS 先把它复制到上方的可写分支，再修改副本，这称为**写时复制**（copy-up）。此后副本遮盖原文件，原文件保持不变。

      - 只有**真正的修改**才会触发复制，如写入、截断、chmod、chown 和 touch；读取和打开都不会。（overlayfs 则在以写方式打开时就复制。）
      - 复制的是**整个文件**，所以第一次写大文件会比较慢。
      - 复制完成之前，副本使用临时名字 `.wh..wh.{low}.XXXX`，因此程序不会读到不完整的文件。
    says:
      copied: 第一次修改 {low} 时，整个文件从 Branch-2 复制到了 Branch-0。
      copied-saw: 还没有通过 MountPoint 修改这个文件。
      copied-look: '`ls -A /srv/union/Branch-0`'
      upper: Branch-0/{low} 包含完整的原内容和你的修改。
      upper-saw: Branch-0 中还没有这样的副本。
      upper-look: '`tail -n 2 /srv/union/Branch-0/{low}`'
      lower: Branch-2 中的原文件没有变化。
      lower-saw: Branch-2/{low} 已被修改。
      lower-look: '`tail -n 2 /srv/union/Branch-2/{low}`'
      changed-the-branch: 你直接修改了 Branch-2 中的原文件。分支的只读属性只限制**通过挂载点**的写入。应当写 `MountPoint/{low}`。
      written-anew: 没有发生写时复制。`>`、`sed -i`、编辑器和 `rm` 会替换或删除文件，用不到原来的内容。请先清理 Branch-0，再用 `>>` 追加。
    predict:
      when:
        ask: 哪个操作会把 {low} 复制到 Branch-0？
        options:
          read: 读取
          open: 以写方式打开
          write: 追加一行
        against: 这个操作不会触发复制，可以查看 Branch-0 来确认。
        because: AUFS 等到第一次真正修改时才复制，读取和打开都不会触发。
      bytes:
        ask: 追加一行时，会从 Branch-2 复制多少字节？
        options:
          '4': 4（新的一行）
          '4096': 4096（一页）
          '65536': 65536（整个文件）
        against: 分支要么保存整个文件，要么完全不保存。
        because: 分支中保存的是普通文件，每个文件都完整地来自一个分支。
      lower:
        ask: 追加一行后，Branch-2/{low} 也会改变吗？
        options:
          changed: 会，它也多了一行
          same: 不会，它保持原样
        because: AUFS 从不写只读分支，所以许多容器可以共用一个镜像。

  whiteout:
    title: 删除文件与 whiteout
    goal: |
      通过挂载点删除 `{own}` 和 `{low}`，观察 Branch-0 中多了什么。

      `{own}` 在可写的 Branch-0 中，`{low}` 在只读的 Branch-2 中。既然不能写只读分支，AUFS 怎样删除其中的文件？
    do:
      - 进入各分支所在的目录。
      - 删除可写分支中的文件。
      - 删除只读分支中的文件。
      - 查看这两个分支。以 `.wh..wh.` 开头的是 AUFS 的内部文件。
    hints:
      - '`ls -A` 会列出以点开头的名字。'
      - 只有下层有文件需要遮盖时，才需要标记。
    debrief: |
      删除只读分支中的文件时，AUFS 在上方的可写分支中创建一个 **whiteout**（删除标记）。它是名为 `.wh.NAME` 的空文件，作用是遮盖所有下层分支中的 NAME。

      `{own}` 只存在于 Branch-0 中，直接删除即可，不需要 whiteout。

      Docker 镜像的各层也用这种 `.wh.` 文件记录删除，这个格式就源自 AUFS。
    says:
      removed: 两个文件都已通过挂载点删除。
      removed-saw: 至少还有一个文件没有通过挂载点删除。
      removed-look: '`ls /srv/union/MountPoint`'
      marked: Branch-0 中有空文件 `.wh.{low}`。
      marked-look: '`ls -A /srv/union/Branch-0`'
      marked-by-hand: 你手动创建了 whiteout，{low} 因此被遮盖，无法删除。请先删掉这个 whiteout，再通过挂载点删除 {low}。
      removed-from-the-branch: 你直接从分支中删除了文件，它已无法恢复。应当删除 MountPoint 下的文件。
    predict:
      which:
        ask: AUFS 可以在 Branch-0 中创建 `.wh.NAME` 来标记文件已删除。哪个文件会留下这样的标记？
        options:
          own: 只有 {own}
          low: 只有 {low}
          both: 两个都会
        against: 只有下层存在同名文件时，才需要标记。
        because: 下层没有 {own}，无需遮盖；{low} 仍在 Branch-2 中，必须遮盖。
      lower:
        ask: 执行 `rm MountPoint/{low}` 后，Branch-2/{low} 还在吗？
        options:
          there: 还在
          gone: 不在了
        because: AUFS 从不写只读分支，而删除也是一种写操作。

  back-again:
    title: 删除 whiteout
    goal: |
      `{low}` 刚刚通过挂载点被删除。请删掉它的 whiteout，再看挂载点中有什么变化。

      这一次要**直接**修改分支，因为通过挂载点看不到以 `.wh.` 开头的名字。
    do:
      - 进入各分支所在的目录。
      - 找到 whiteout。以 `.wh..wh.` 开头的是 AUFS 的内部文件。
      - 从分支中删除 whiteout。
      - 通过挂载点读取文件。
    hints:
      - whiteout 只是遮盖文件，原文件仍在 Branch-2 中。
      - 要在 Branch-0 中删除 whiteout，而不是在 MountPoint 中。
    debrief: |
      去掉 whiteout 后，Branch-2 中的原文件又可见了，之前的删除根本没有动过它。

      因此，**复制或替换可写分支时必须保留 `.wh.` 文件**，否则已删除的文件会重新出现。如果通过挂载点新建同名文件，AUFS 会自动去掉 whiteout。
    says:
      made-anew: 你新建了一个 {low}。它取代了 whiteout，但同样遮盖了原文件。请先删除新文件（whiteout 会重新出现），再删除 whiteout。
    predict:
      content:
        ask: 删除 whiteout 后，MountPoint/{low} 的内容是什么？
        options:
          empty: 空文件
          old: 原来的内容
        because: 原文件一直都在 Branch-2 中。

  opaque:
    title: 不透明目录（opaque）
    goal: |
      删除目录 `{dir}`，再新建一个**同名**目录，观察原来的文件是否会重新出现。

      这个目录在只读的 Branch-1 和 Branch-2 中各有一个文件。
    do:
      - 进入各分支所在的目录。
      - 删除目录。
      - 查看留下的标记。
      - 重新创建这个目录。
      - 分别在挂载点和 Branch-0 中查看新目录。
    hints:
      - 下层两个分支中都有同名目录。如果照常合并，已删除的文件就会重新出现。
      - 同名目录已重新创建，不能再用 whiteout。请在新目录里面找标记。
    debrief: |
      执行 `rm -r` 后，Branch-0 中出现 whiteout `.wh.{dir}`。`mkdir` 用真正的目录取代它，并在其中放入标记 `.wh..wh..opq`，表示这个目录是**不透明的**（opaque）：下层的同名目录不再合并进来。

      如果没有这个标记，文件 `one` 和 `two` 就会出现在新目录中。
    says:
      marked: Branch-0/{dir} 中有标记 `.wh..wh..opq`。
      marked-look: '`ls -A /srv/union/Branch-0/{dir}`'
      below: 下层两个分支中的文件仍然存在。
      below-look: '`ls /srv/union/Branch-1/{dir} /srv/union/Branch-2/{dir}`'
      past-the-union: 你直接在分支中创建了 {dir}，所以 AUFS 没有添加标记，whiteout 也还在。请先删除这个目录，再在 MountPoint 中创建。
      only-removed: 目录已删除，只剩下 whiteout `.wh.{dir}`。现在请重新创建它。
      only-emptied: 你只是清空了目录：每个文件各有一个 whiteout，但目录并没有变成不透明的。请删除目录本身，再重新创建。
    predict:
      inside:
        ask: 删除并重建目录后，`ls -A MountPoint/{dir}` 会显示什么？
        options:
          old: 文件 one 和 two
          empty: 什么也没有
        because: 新目录是不透明的，下层目录不会合并进来。
      mark:
        ask: 最终是 Branch-0 中的哪个标记遮盖了 {dir} 原来的文件？
        options:
          whiteout: .wh.{dir}
          opaque: '{dir}/.wh..wh..opq'
        because: 目录重建后，whiteout 就被去掉了，改由新目录中的 .wh..wh..opq 遮盖下层文件。

  mod:
    title: 修改权限：ro 与 ro+wh
    goal: |
      在不卸载的情况下把 Branch-1 改为 `ro+wh`，观察 `{low}` 是否仍然可见。

      Branch-1 曾经是可写分支，其中留有 whiteout `.wh.{low}`。该分支现在的权限是 `ro`。
    do:
      - 查看 {low} 是否可见。
      - 在线修改权限。
      - 再次查看挂载点。
    hints:
      - AUFS 不会在 `ro` 分支中查找 whiteout。
      - '`ro+wh` 表示分支只读，但其中的 whiteout 有效。'
    debrief: |
      AUFS 会**忽略** `ro` 分支中的 whiteout。普通的只读目录里本来就没有 whiteout，省去查找可以提高速度。

      但是，把原来的可写层当作只读层使用时（例如 Docker 镜像的中间层），它记录的删除必须继续生效，这就要用 `ro+wh`。

      `mod:` 会替换**整个**权限，`+wh` 等属性如果没有再次写出，就会被去掉。
    says:
      live: 权限是在线修改的。
      live-saw: 还没有在线修改权限。
      live-look: '`lab union /srv/union/MountPoint`'
      not-live: 你卸载后用 `ro+wh` 重新挂载了，而这一步要求**在线**修改，这样不会影响正在运行的程序。请先用 remount 去掉 `+wh`，再用同样的方法加上。
      no-whiteout: Branch-1 中的 whiteout 已被删除，{low} 不再被遮盖。请重新创建 whiteout。
      another-branch: 这一步只修改 Branch-1，Branch-2 应保持 `ro`。
      made-writable: 你把 Branch-1 改成了 `rw`。它的 whiteout 生效了，但分支也变得可写。请先改回 `ro`，再改为 `ro+wh`。
    predict:
      before:
        ask: Branch-1 中有 whiteout `.wh.{low}`，Branch-2 中有 {low}。Branch-1 为 ro 时，`ls MountPoint` 会显示 {low} 吗？
        options:
          'yes': 会
          'no': 不会
        because: ro 分支中的 whiteout 不起作用，所以能看到 Branch-2 中的 {low}。
      after:
        ask: Branch-1 改为 ro+wh 后，`ls MountPoint` 会显示 {low} 吗？
        options:
          'yes': 会
          'no': 不会
        because: 加上 +wh 后，Branch-1 中的 whiteout 遮盖了下层的 {low}。

  add-del:
    title: 在线增删分支
    goal: |
      在线把目录 Extra 添加为序号 1 的分支，然后移除分支 Branch-2。

      最上层分支的序号是 0。Extra 中也有名为 `{own}` 和 `{middle}` 的文件。
    do:
      - 把 Extra 添加到序号 1。
      - 移除最下层的分支。
      - 查看挂载点的内容。
    hints:
      - 添加 Extra 后，从上到下依次是 Branch-0、Extra、Branch-1、Branch-2。
      - 移除分支只是让它不再参与联合挂载，目录本身不会改变。
    debrief: |
      AUFS 可以在挂载状态下添加、移除和修改分支。新分支会遮盖下层的同名文件，移除后这些文件又会显露出来。overlayfs 做不到这一点，它的各层在挂载时就固定了。

      如果分支中有文件正被打开，`del:` 会失败（EBUSY）。可以用 `tail -f FILE &` 打开一个文件试一试。
    says:
      deleted: 你删除了 Branch-2 中的文件。用 `del:` 移除分支并不会改动其中的文件。
      live: 分支是在线增删的。
      live-saw: 还没有在线添加分支。
      live-look: '`lab union /srv/union/MountPoint`'
      not-live: 你卸载后加上 Extra 重新挂载了，而这一步要求**在线**修改。请先用 remount 移除 Extra，再用同样的方法添加。
      wrong-branch: 你移除了 Branch-1，而这一步只应移除 Branch-2。
      another-place: Extra 的序号不是 1。请先移除，再重新添加。
      still-three: Extra 已添加，现在请移除 Branch-2。
    predict:
      middle:
        ask: '`{middle}` 原来只在 Branch-1 中。添加 Extra 后，它来自哪个分支？'
        against: 请看分支的顺序，Extra 的序号是 1。
        because: Extra 的序号是 1，位于 Branch-1 之上。
      own:
        ask: '`{own}` 原来只在 Branch-0 中。添加 Extra 后，它来自哪个分支？'
        against: 请看分支的顺序，Extra 的序号是 1。
        because: Branch-0 仍在最上层，遮盖了 Extra 中的同名文件。
      disk:
        ask: 移除分支 Branch-2 后，磁盘上的 Branch-2/{low} 还在吗？
        options:
          there: 还在
          gone: 不在了
        because: '`del` 只是把分支移出联合挂载，不会改动其中的文件。'

  round-robin:
    title: 负载均衡：轮流写入（create=rr）
    goal: |
      让 Branch-0 和 Branch-1 轮流保存新文件，然后创建 `{new}-1` 到 `{new}-6` 六个文件。

      `create=rr` 中的 rr 指轮询（round robin），与分支权限 `rr`（真正只读）无关。
    do:
      - 把 Branch-1 也设为可写，并指定策略。
      - 创建六个文件。
      - 查看它们保存在哪些分支。
    hints:
      - 各可写分支依次得到一个文件。
      - 一共有六个文件、两个可写分支。
    debrief: |
      `create=` 决定**新**文件保存到哪个可写分支，`rr` 表示各分支轮流保存。已有的文件总是在它所在的分支中修改。

      在挂载点中，六个文件同在一个目录里，用户不必关心它们各在哪块磁盘上。
    says:
      six: 挂载点中有 {new}-1 到 {new}-6 六个文件。
      six-saw: 六个文件还不齐全。
      six-look: '`ls /srv/union/MountPoint`'
      balanced: Branch-0 和 Branch-1 各保存了三个文件。
      balanced-saw: 两个分支的文件数不是各三个，或者这些文件不是按策略分配的。
      balanced-look: '`ls /srv/union/Branch-0 /srv/union/Branch-1`'
      made-before: 六个文件没有平均分配：它们是在设置策略之前创建的，或者编辑器的临时文件也参与了轮流分配。请重新创建。
      other-branches: 应由 Branch-0 和 Branch-1 轮流保存，所以 Branch-0 要保持可写，Branch-2 要保持只读。
      no-turns: 分支还没有轮流保存。Branch-1 必须可写，**并且**策略必须是 `rr`。
    predict:
      share:
        ask: 六个新文件中有几个会保存在 Branch-1？
        against: 可写分支轮流保存。一共有几个可写分支？
        because: 两个可写分支轮流保存；Branch-2 只读，不参与分配。

  most-free-space:
    title: 负载均衡：按剩余空间写入（create=mfs）
    goal: |
      把 disk1 和 disk2 **都以可写方式**挂载到 `/srv/pool/all`，在其中创建文件 `{new}`，看它保存在哪块磁盘上。

      两块磁盘都在 /srv/pool 下，容量不同。`create=mfs` 会选择剩余空间最多（most free space）的分支。
    do:
      - 比较两块磁盘的容量。
      - 把它们联合挂载，两个分支都可写。
      - 创建一个文件。
      - 查看它保存在哪块磁盘上。
    hints:
      - '`df -h` 的 Avail 一列就是剩余空间。'
      - 这种策略与分支的顺序无关。
    debrief: |
      `create=mfs` 按剩余空间选择分支，与分支顺序无关（测量结果默认缓存 30 秒）。这样几块小磁盘就能组成一个大的存储空间；坏掉一块，其他磁盘上的文件仍可读取。

      但是，**一个文件无论多大，都完整地保存在一个分支中**。这一点与 RAID 不同。
    says:
      no-policy: 你漏写了 `create=mfs`，新文件仍按默认策略分配。请先卸载，再加上 `,create=mfs` 重新挂载。
      by-room: 创建 {new} 时，两块磁盘都可写，且策略为 `mfs`。
      by-room-saw: 还没有在这种条件下创建该文件。
      by-room-look: '`rm /srv/pool/all/{new}; echo {n0} > /srv/pool/all/{new}`'
      made-before: '{new} 是在设置策略之前创建的，或者是直接写到磁盘上的，没有经过 `create=mfs` 的选择。请重新创建。'
      one-writable: 两块磁盘都必须是可写分支。不写 `=rw` 时只有第一个可写。请先卸载，再给两个分支都加上 `=rw` 重新挂载。
    predict:
      lands:
        ask: 新文件会保存在哪块磁盘上？
        because: 创建文件时，这块磁盘的剩余空间更多。

  real-read-only:
    title: ro 与 rr
    goal: |
      把 Branch-1 挂载为 `ro`、Branch-2 挂载为 `rr`，通过 MountPoint **读取** `{middle}` 和 `{new}`。然后直接修改 `Branch-1/{middle}` 和 `Branch-2/{new}`，观察 AUFS 能发现哪一处修改。

      `ro` 表示 AUFS 不写这个分支；`rr`（真正只读）则进一步保证其他程序也不会写它。
    do:
      - 进入各分支所在的目录。
      - 进行联合挂载。
      - 读取两个文件（内容都是 {n1}），直接在分支中替换它们，然后再读一次。
    hints:
      - 要发现对分支的直接修改，AUFS 必须监视分支中的目录。
      - AUFS 假定 rr 分支不会变化，因此不监视它。
    debrief: |
      `ro` 分支可能被其他程序直接修改，所以 AUFS 必须监视它，监视的程度由选项 `udba`（user's direct branch access）决定。对于 `rr` 分支，AUFS 假定它不会变化，不再监视，直接使用缓存，因而更快。

      如果 `rr` 分支实际发生了变化，读到的就是过时的内容。所以 `rr` 只适用于光盘、squashfs 等**本身不可写**的介质。

      真正的 AUFS 只在文件被**替换**（如 `sed -i`）时才返回过时内容；这里的实现在文件被原地改写时也会如此。
    says:
      not-rr: Branch-2 的权限是 `ro`，AUFS 仍会监视它。挂载时应写 `=rr`。
      not-read-before: '{new} 在读取之前就被修改了，缓存中没有旧内容。请先读取它，再修改一次。'
      kept: Branch-2 是 rr，所以挂载点中的 {new} 仍是旧内容。
      kept-saw: 挂载点中的 {new} 不是过时的内容。
      kept-look: '`cat /srv/union/MountPoint/{new}`'
      noticed: 挂载点反映了 Branch-1（ro）中的修改。
      noticed-saw: 挂载点还没有反映 Branch-1 中的修改。
      noticed-look: '`cat /srv/union/MountPoint/{middle}`'
      through-the-union: 你是通过 MountPoint 写入的，Branch-0 中的副本遮盖了下层文件。应当直接修改 `Branch-1/{middle}` 和 `Branch-2/{new}`。
    predict:
      ro:
        ask: Branch-1（ro）中的 {middle} 被替换后，`cat MountPoint/{middle}` 显示什么？
        options:
          old: 旧内容
          new: 新内容
        because: AUFS 监视 ro 分支，所以立即发现了修改。
      rr:
        ask: Branch-2（rr）中的 {new} 被替换后，`cat MountPoint/{new}` 显示什么？
        options:
          old: 旧内容
          new: 新内容
        because: AUFS 不监视 rr 分支，之前读到的内容仍在缓存中。
