# The union mount.

union-unknown-permission = 未知的分支权限“{ $word }”，按 ro 处理
union-attribute-inapplicable = 分支属性 +{ $word } 不适用于该权限，已忽略
union-attribute-unsupported = 不支持分支属性 +{ $word }，已忽略
union-unknown-option = 不支持选项“{ $option }”；分支的写法是 dirs=DIR:DIR（见 mount.aufs --help）
union-option-ignored = 已忽略不支持的选项“{ $option }”
union-nodirperm1 = nodirperm1 不起作用：权限检查只针对目录最上层的副本
union-needs-directory = “{ $option }”：应指定目录，例如 append:/dir=ro
union-needs-value = “{ $option }”：应在“=”之后给出取值
union-bad-add = “{ $option }”：格式应为 add:INDEX:DIR[=PERM]
union-bad-mod = “{ $option }”：格式应为 mod:DIR=PERM
union-bad-udba = “{ $option }”：取值应为 none、reval 或 notify
union-bad-cpup = “{ $option }”：取值应为 tdp、bup 或 bu
union-bad-diropq = “{ $option }”：应为 diropq=a 或 diropq=w
union-bad-droplvl = “{ $option }”：级别应为 1 到 3 或 -1 到 -3
union-bad-seconds = “{ $option }”：秒数应为 0 到 3600
union-bad-threshold = “{ $option }”：应指定以字节为单位的阈值，例如 mfsrr:1048576
union-bad-create = “{ $option }”：取值应为 tdp、rr、mfs、pmfs、tdmfs、mfsrr 或 pmfsrr
union-no-branch = 未指定分支；请按 -o br=/rw:/ro 的形式列出
union-bad-index = 分支序号必须在 0 到 { $last } 之间
union-read-only-fs = { $path } 位于只读文件系统上，不能设为 rw；请改用 =ro
union-not-a-branch = { $path } 不是该联合挂载的分支；可用 `lab union` 查看分支
union-last-branch = { $path } 是最后一个分支，不能移除；请直接卸载
union-not-writable = 无法写入 { $path }：{ $why }；请改用 =ro
union-overlap = { $path } 与分支 { $other } 重叠；请选择互不包含的目录
union-writable-root = / 包含其他分支，因此只能是只读分支；请改用 /=ro
union-duplicate-branch = { $path } 已经是分支；每个目录只能列出一次
union-too-many-branches = 一个联合挂载最多只能有 { $limit } 个分支
union-branch-busy = { $path } 正在使用中：{ $user } 已被打开、映射或用作工作目录；请关闭后重试
union-deleted-file = 一个已删除的文件
union-branch-open = 无法打开分支 { $path }：{ $why }
union-branch-not-directory = 分支 { $path } 不是目录
union-branch-in-mount-point = 分支 { $path } 就是挂载点或位于挂载点之内；请另选挂载点
union-mount-needs-root = { $why }；请以 root 身份挂载，或在世界中挂载（`terrarium run`）
union-mount-failed = mount(2) 调用失败：{ $why }
union-remount-busy = { $why }；请关闭以写方式打开的文件后重试
union-passthrough-kernel = passthrough: 当前内核不支持（需要启用 CONFIG_FUSE_PASSTHROUGH 的 Linux 6.9）；请去掉该选项
union-passthrough-root = passthrough: 只有宿主机的 root 在世界之外才能使用；请去掉该选项
union-passthrough-busy = 有文件正以 passthrough 方式打开；请关闭后重试
union-mount-only = { $option } 不能通过 remount 添加；请先卸载，再带上该选项重新挂载
union-unknown-query = 未知的查询 `{ $query }`；联合挂载支持 `union`、`server PATH` 和 `check BRANCH`
union-not-mounted = { $path } 不是正在运行的联合挂载（{ $why }）；可用 `lab union` 查看
union-no-process = 无法启动挂载进程
union-process-exited = 挂载进程在就绪之前退出了
union-mount-point = 无法打开挂载点：{ $why }
union-mount-point-not-directory = 挂载点不是目录
union-no-fuse = 无法打开 /dev/fuse：{ $why }；请加载 fuse 模块，或运行 `terrarium doctor` 查看建议
union-handshake = 与内核的 FUSE 握手失败：{ $why }
union-starting = 联合挂载尚未就绪；请稍后重试
union-help =
    示例：
      mount -t aufs -o br=/rw=rw:/ro=ro none /mnt
      mount -t aufs -o dirs=./Branch-0:./Branch-1:./Branch-2 none ./MountPoint
      mount -o remount,append:/more=ro /mnt
      mount -o remount,del:/more /mnt

    用法： mount.aufs SOURCE TARGET [-sf] [-o OPTIONS]

    选项：
      br=DIR[=PERM][:DIR…]  分支列表，最上层在前（也可写作 br: 或 dirs=）
      add:N:DIR  ins:N:DIR  append:DIR  prepend:DIR  del:DIR  mod:DIR=PERM
      PERM: rw ro rr  +wh +nolwh +coo_reg +coo_all +moo +icex
      create=tdp|rr|mfs[:SEC]|pmfs[:SEC]|tdmfs:LOW|mfsrr:LOW|pmfsrr:LOW
      cpup=tdp|bup|bu  udba=notify|reval|none  diropq=a|w  droplvl=1|2|3
      sum noplink shwh passthrough direct_create
      remount ro rw nosuid nodev noexec noatime
union-needs-operands = 需要指定来源和挂载点
union-needs-list = -o 之后需要给出选项列表
union-unknown-flag = 未知的参数 { $flag }
union-warning = 警告：{ $text }
union-no-cwd = 无法读取当前目录：{ $why }
umount-usage = 需要指定挂载点：umount TARGET [-flnrv]
umount-busy = 请离开该目录并关闭其中的文件，或使用 `umount -l`
