# 容器：配置文件。每条消息的主要参数都是 $value。
container-not-key-value = `{ $value }` 不是 `key = value` 的形式
container-include-cycle = { $value } 被包含的次数过多或层次过深；请检查这些文件是否互相包含
container-key-ignored = 这里不支持 { $value }，已忽略
container-key-unknown = { $value } 不是 LXC 的配置项，已忽略；请检查拼写
container-not-boolean = `{ $value }` 必须是 0 或 1
container-not-number = `{ $value }` 不是允许范围内的数字
container-too-many = { $value } 太大，最大为 { $most }
container-not-signal = `{ $value }` 不是信号；请使用 SIGTERM 这样的名称或信号编号
container-not-hwaddr = `{ $value }` 不是 MAC 地址，正确的格式如 00:16:3e:xx:xx:xx
container-not-address = `{ $value }` 不是 IP 地址，正确的格式如 10.0.3.5/24
container-open-quote = `{ $value }` 中的引号没有闭合
container-capability = `{ $value }` 不是 capability；请使用 capabilities(7) 中的名称，如 sys_admin
container-net-unnumbered = 网络接口需要编号，如 lxc.net.0.type
container-net-type = 不支持网络类型 `{ $value }`；请使用 veth、empty 或 none
container-backend = 不支持存储后端 `{ $value }`；请使用 dir、overlay 或 aufs
container-two-layers = 至少需要两个目录：{ $value }:LOWER:UPPER
container-layer-path = `{ $value }` 不能作为层：路径不能为空，也不能包含 : , = 或 \
container-no-rootfs = { $value } 的配置中没有 lxc.rootfs.path；请添加一行，如 `lxc.rootfs.path = /var/lib/lxc/{ $value }/rootfs`
container-rootfs-option = lxc.rootfs.options：`{ $value }` 不是 ro、nosuid 这样的挂载标志
container-mount-syntax = `{ $value }` 不是 `SOURCE TARGET TYPE OPTIONS 0 0` 的形式
container-mount-absolute = 目标 { $value } 以斜杠开头，LXC 会忽略它；请写成 `{ $inside }`
container-mount-outside = 目标 { $value } 位于容器之外；请去掉 `..`

# 启动与停止。
container-bind = 无法把 { $value } 绑定到容器中的 { $target }
container-mount-fs = 无法把 { $value } 挂载到容器中的 { $target }
container-fstab-unused = { $value } 未被使用；如需使用，请在配置文件中加入 `lxc.mount.fstab = { $value }`
container-no-mount-point = { $value } 不存在；加上选项 `create=dir` 即可自动创建
container-layer-missing = 层 { $value } 不存在；请恢复该目录或修改 lxc.rootfs.path
container-overlay-failed = 无法挂载 { $value }：{ $why }。如果这个文件系统不支持 overlay，请改用 `lxc-copy -s -B aufs` 创建克隆
container-no-bridge = 网桥 { $value } 不存在；请使用 lxcbr0，或用 `brctl addbr { $value }` 创建它
container-link-failed = 无法创建网络接口 { $value }：{ $why }。如果不需要网络，请设置 `lxc.net.0.type = empty`
container-no-address = { $value } 所在网段的地址已用完；请设置 lxc.net.0.ipv4.address 或删除一个容器
container-no-id = 这个世界中没有 ID 为 { $value } 的用户或组；请使用 0（root）
container-runs-as-root = 这个世界中没有 ID 为 { $value } 的用户或组，因此容器的程序以 root 身份运行
container-prlimit-name = lxc.prlimit.{ $value } 不是资源限制；请使用 nofile、nproc 这样的名称
container-prlimit-refused = 无法设置 lxc.prlimit.{ $value }：{ $why }。软限制不能超过硬限制，硬限制最大为 { $most }
container-limit-ignored = 已忽略限制 { $value }：{ $why }
container-no-cgroups = 只有 root 打开的世界才有 cgroup；请在配置中改用 lxc.prlimit.*（如 lxc.prlimit.as）
container-cgroup-file = 容器的 cgroup 中没有文件 { $value }；可用的控制器是 memory、pids 和 cpu
container-hook-failed = 钩子 `{ $value }` 执行失败（{ $status }）
container-init-vanished = 容器的第一个进程在启动过程中被终止；请重试
container-monitor-vanished = 容器的监控进程在启动过程中被终止；请重试
container-no-command = 没有指定命令；请把命令写在 `--` 之后，或设置 lxc.execute.cmd
container-did-not-stop = 容器尚未停止；可以用 `lxc-stop -k -n { $value }` 强制终止
container-killed = init 收到信号 { $value } 后没有退出，因此强制终止容器（使用 `-k` 可以立即终止）
container-use-lxc-info = 请用 `lxc-info` 查询容器

# 命令。
container-bad-name = `{ $value }` 不能作为容器名；名称须为 1 到 63 字节，且不含 `/` 和控制字符
container-undefined = { $value } 不存在；可以用 `lxc-ls` 列出所有容器
container-exists = { $value } 已存在；请换一个名称
container-not-running = { $value } 没有运行；请用 `lxc-start -n { $value }` 启动它
container-is-running = 容器正在运行；请先用 `lxc-stop -n { $value }` 停止它
container-is-frozen = 容器已冻结；请用 `lxc-unfreeze -n { $value }` 恢复它
container-still-mounted = { $value } 仍处于挂载状态；请先用 `umount { $value }` 卸载
container-has-clones = 以下快照克隆正在使用此容器的文件：{ $value }。请先删除这些克隆
container-has-snapshots = 这个容器有快照；`lxc-destroy -s -n { $value }` 会连同快照一起删除
container-no-snapshot = 没有快照 `{ $value }`；可以用 `lxc-snapshot -n { $name } -L` 列出快照
container-mixed-backends = 原容器使用 { $value }，它的克隆也必须如此；请使用 `-B { $value }`
container-no-terminal = 该终端正在使用或不存在；请用 `-t` 在 0 到 { $value } 中选择
container-escape-key = `{ $value }` 不是字母；例如 `-e b` 表示 Ctrl+b
container-set-var = `{ $value }` 不是 NAME=VALUE 的形式
container-namespace = `{ $value }` 不是命名空间；请使用 MOUNT、PID、UTSNAME、IPC、USER、NETWORK 或 CGROUP
container-not-regex = `{ $value }` 不是有效的正则表达式
container-unknown-state = `{ $value }` 不是容器状态；可用的状态有 { $states }
container-column = 没有 `{ $value }` 这一列；可用的列有 { $columns }
container-brctl-usage = 用法：brctl show [网桥]、addbr 网桥、delbr 网桥、addif 网桥 端口、delif 网桥 端口、stp 网桥 on/off、setfd 网桥 秒数
container-id-map = 无法写入 { $path }：{ $why }。只能映射 /proc/self/{ $file } 中列出的 ID
container-absent = Terrarium 没有这条 LXC 命令；{ $instead }
container-absent-checkpoint = `lxc-freeze` 可以暂停容器，`lxc-snapshot` 可以保存它的文件
container-absent-device = 容器的设备是固定的，但可以用 lxc.mount.entry 绑定任意文件
container-absent-unshare = 请使用 `unshare -m -p -f COMMAND`
container-absent-update-config = lxc.rootfs、lxc.network.type 等旧配置项无需转换即可使用
container-absent-usernsexec = 请使用 `unshare --map-root-user COMMAND`

# 模板与镜像。
container-image-made = 已用{ $tools ->
        [busybox] { " " }BusyBox{ " " }
       *[host] 宿主机自带的程序
    }构建一个仿照 { $value } 的小型镜像。
    没有下载任何内容，它也不是完整的 { $value } 系统。
container-ubuntu-user = 默认用户是 `ubuntu`，密码也是 `ubuntu`。
container-no-template = 没有模板 `{ $value }`；可用的模板有：{ $templates }
container-no-distribution = 世界中无法下载 `{ $value }`；可用的发行版有：{ $all }
container-other-release = 警告：没有网络，无法提供 { $value }；改为创建 { $made }
container-template-options = 警告：已忽略以下模板选项：{ $value }
container-create-backend = 不支持 `-B { $value }`，请去掉该选项。如需分层的容器，请使用 `lxc-copy -s -B overlay` 或 `-B aufs`
container-local-which = 请指定归档文件：lxc-create -t local -n NAME -- --fstree ROOTFS.tar
container-oci-which = 请指定镜像：lxc-create -t oci -n NAME -- --url oci:目录[:标签]，也可以是 tar 文件
container-oci-registry = 世界中没有外部网络，无法获取 { $value }；请在宿主机上运行 `docker save -o image.tar 镜像名`，再使用该文件
container-oci-not-image = 这不是镜像：其中既没有 index.json（OCI），也没有 manifest.json（docker save）。普通的根文件系统请使用 `-t local`
container-oci-no-tag = 镜像中没有标签 `{ $value }`；省略标签即可使用第一个
container-oci-platform = 镜像中没有适用于 linux/{ $value } 的版本；请针对该平台重新导出
container-oci-layer-count = 镜像有 { $value } 层；层数必须在 1 到 { $most } 之间
container-oci-diff-ids = 镜像已损坏：清单和配置中的层数不一致；请重新导出
container-oci-not-sha256 = 镜像使用了摘要 `{ $value }`，但只能校验 SHA-256 摘要
container-oci-missing = 镜像不完整：缺少 { $value }；请重新导出
container-oci-outside = 镜像引用了 { $value }，但它不是镜像内的普通文件
container-oci-json = 镜像已损坏：{ $value }：{ $why }
container-oci-digest = 镜像已损坏：{ $value } 的摘要应为 { $stated }，实际为 sha256:{ $computed }；请重新导出
container-oci-variable = 镜像设置的环境变量 `{ $value }` 不是 NAME=VALUE 的形式
container-oci-user = 警告：镜像指定了用户 `{ $value }`，但程序将以 root 身份运行；可以通过 lxc.init.uid 修改
container-oci-made = 镜像的 { $layers } 个层是联合挂载中的只读分支，容器的修改写入它自己的分支。
container-archive-too-large = 内容超过了 { $value } 的上限
container-archive-invalid = 无法作为 tar 归档解包：{ $value }
container-no-decompressor = 解压 { $value } 需要程序 { $program }；请在宿主机上安装它，或改用 gzip 压缩

# 包管理器。
package-usage = 在世界中的用法：{ $value }
package-nothing-to-do = 无需操作：世界中没有软件仓库。
package-present = { $value } 已经安装（{ $commands }）。
package-installed = 已安装 { $value }（{ $commands }）。
package-unneeded = 已跳过 { $value }：它不含命令，世界中也不需要它。
package-removed = 已删除 { $value }。
package-not-installed = { $value } 没有安装，因此无需删除。
package-permanent = 无法删除 { $value }：它是镜像或宿主机的一部分。
package-failed = 无法更改软件包 { $value }：{ $why }
package-description = 提供 { $value }
package-not-on-host = 世界中没有外部网络，宿主机上也没有这个软件包。请先在宿主机上安装，然后重试。
package-lacks-command = 世界中没有外部网络，宿主机上也没有命令 `{ $value }`。请先在宿主机上安装，然后重试。
package-no-sshd = 即使不安装，`ssh` 和 `scp` 也能连接所有服务器和运行中的容器，因此可以跳过这个软件包。
package-server-only = 这个软件包的命令只能在服务器上使用，不能在容器中使用。

# 命令的帮助。英文写在代码中；help-lxc-选项 适用于所有 lxc-* 命令。
help-lxc-name = 容器名（可以省略 `-n`）
help-lxc-lxcpath = 存放容器的目录
help-lxc-logfile = 同时把消息写入这个文件
help-lxc-logpriority = 日志文件的详细程度：ERROR、WARN、INFO、DEBUG 或 TRACE
help-lxc-quiet = 只输出错误
help-lxc-rcfile = 使用这个配置文件，而不是容器自己的配置
help-lxc-define = 为本次启动添加一个配置项
help-lxc-command = 要运行的程序及其参数，写在 `--` 之后
help-lxc-uid = 容器中的用户 ID
help-lxc-gid = 容器中的组 ID
help-lxc-attach = 在运行中的容器里执行命令或打开 shell
help-lxc-attach-clear_env = 清空环境变量
help-lxc-attach-keep_env = 保留当前的环境变量（默认）
help-lxc-attach-keep_var = 使用 --clear-env 时仍保留这个变量
help-lxc-attach-set_var = 设置环境变量
help-lxc-attach-elevated_privileges = 不按配置移除 capability，并且不加入容器的 cgroup
help-lxc-attach-namespaces = 只进入这些命名空间：MOUNT|PID|UTSNAME|IPC|USER|NETWORK|CGROUP
help-lxc-attach-pty_log = 把终端的输出复制到这个文件
help-lxc-attach-command = 命令及其参数（默认：该用户的 shell）
help-lxc-autostart = 启动设置了 lxc.start.auto = 1 的容器
help-lxc-autostart-kill = 改为强制终止这些容器
help-lxc-autostart-reboot = 改为重启这些容器
help-lxc-autostart-shutdown = 改为关闭这些容器
help-lxc-autostart-list = 只列出这些容器及其延迟
help-lxc-autostart-all = 包括所有组的容器
help-lxc-autostart-ignore_auto = 包括没有设置 lxc.start.auto 的容器
help-lxc-autostart-groups = 选择这些组（默认：不属于任何组的容器）
help-lxc-autostart-timeout = 超过这个时间仍未停止则强制终止
help-lxc-cgroup = 读取或设置运行中容器的 cgroup 值
help-lxc-cgroup-setting = 控制文件（如 memory.max、pids.max），后面可以跟新的值
help-lxc-checkconfig = 列出容器可以使用的内核功能
help-lxc-config = 显示 LXC 的全局设置
help-lxc-config-list = 列出所有设置的名称
help-lxc-config-item = 设置的名称
help-lxc-console = 在容器的终端上登录
help-lxc-console-tty = tty 的编号，0 表示控制台（默认：第一个空闲的 tty）
help-lxc-console-escape = 按 Ctrl 加这个字母，再按 q 即可退出
help-lxc-copy = 复制或重命名容器
help-lxc-copy-newname = 副本的名称
help-lxc-copy-newpath = 存放副本的目录（默认：原容器所在的目录）
help-lxc-copy-snapshot = 与原容器共享文件，只保存修改
help-lxc-copy-backingstorage = dir 表示完整复制；overlay 或 aufs 表示快照克隆
help-lxc-copy-rename = 改为重命名容器
help-lxc-copy-ephemeral = 启动一个停止后即被删除的快照克隆
help-lxc-copy-keepdata = 与 -e 一起使用：停止后保留克隆
help-lxc-copy-foreground = 与 -e 一起使用：显示克隆的控制台
help-lxc-copy-keepname = 保留原容器的主机名
help-lxc-copy-keepmac = 保留原容器的 MAC 地址
help-lxc-copy-allowrunning = 即使容器正在运行也进行复制
help-lxc-create = 创建容器
help-lxc-create-template = download、oci、local、none，或 debian、ubuntu、alpine、busybox 等发行版
help-lxc-create-config = 以这个文件作为配置的开头（默认：/etc/lxc/default.conf）
help-lxc-create-bdev = 存储后端；只支持 dir
help-lxc-create-dir = 把根文件系统放在这个目录
help-lxc-create-options = 模板的选项：`-d ubuntu`（download）、`--url oci:DIR`（oci）、`-f TAR`（local）
help-lxc-destroy = 删除容器
help-lxc-destroy-force = 如果容器正在运行，先停止它
help-lxc-destroy-snapshots = 同时删除它的快照
help-lxc-execute = 在容器中运行一条命令，命令结束后容器随之停止
help-lxc-execute-daemon = 在后台运行
help-lxc-freeze = 暂停容器中的所有进程
help-lxc-unfreeze = 恢复已冻结的容器
help-lxc-info = 显示容器的状态
help-lxc-info-state = 显示状态
help-lxc-info-pid = 显示 init 的进程号
help-lxc-info-ips = 显示 IP 地址
help-lxc-info-stats = 显示 CPU、内存和网络的用量
help-lxc-info-config = 显示一个配置项的值
help-lxc-info-no_humanize = 只输出原始值，不带标签
help-lxc-ls = 列出容器
help-lxc-ls-line = 每行输出一个名称
help-lxc-ls-fancy = 以表格形式输出
help-lxc-ls-fancy_format = 表格的列，如 NAME,STATE,PID,RAM
help-lxc-ls-active = 列出运行中和已冻结的容器
help-lxc-ls-running = 列出运行中的容器
help-lxc-ls-frozen = 列出已冻结的容器
help-lxc-ls-stopped = 列出已停止的容器
help-lxc-ls-groups = 列出属于这些组的容器
help-lxc-ls-filter = 列出名称匹配的容器
help-lxc-monitor = 输出容器状态的每一次变化
help-lxc-monitor-names = 匹配容器名的正则表达式（默认：全部）
help-lxc-snapshot = 保存、列出或恢复已停止容器的快照
help-lxc-snapshot-comment = 把这个文件的内容作为新快照的注释
help-lxc-snapshot-list = 列出快照
help-lxc-snapshot-showcomments = 列出快照及其注释
help-lxc-snapshot-restore = 恢复一个快照，如 snap0
help-lxc-snapshot-newname = 将快照恢复为新容器，并使用这个名称
help-lxc-snapshot-destroy = 删除一个快照；ALL 表示全部
help-lxc-start = 启动容器
help-lxc-start-daemon = 在后台运行（默认）
help-lxc-start-foreground = 显示容器的控制台，直到容器停止
help-lxc-start-pidfile = 把 init 的进程号写入这个文件
help-lxc-start-console_log = 把控制台的输出追加到这个文件
help-lxc-stop = 停止容器
help-lxc-stop-kill = 立即强制终止，而不是请求关机
help-lxc-stop-reboot = 停止后重新启动
help-lxc-stop-timeout = 超过这个时间仍未停止则强制终止（-1：一直等待）
help-lxc-stop-nowait = 请求关机后立即返回
help-lxc-stop-nokill = 超时后不强制终止
help-lxc-top = 显示运行中的容器占用的资源
help-lxc-top-batch = 只输出一次
help-lxc-top-delay = 刷新间隔
help-lxc-top-sort = 按名称（n）、CPU 时间（c）或内存（m）排序
help-lxc-top-reverse = 反向排序
help-lxc-wait = 等待容器进入指定的状态
help-lxc-wait-state = 要等待的状态，如 'RUNNING|FROZEN'
help-lxc-wait-timeout = 超过这个时间则失败（默认：一直等待）
help-lxc-orig = 原容器的名称
help-lxc-new = 副本的名称
help-lxc-clone = 复制容器（lxc-copy 的旧形式）
help-lxc-clone-snapshot = 与原容器共享文件，只保存修改
help-lxc-clone-backingstore = dir 表示完整复制；overlay 或 aufs 表示快照克隆
help-lxc-clone-keepname = 保留原容器的主机名
help-lxc-clone-keepmac = 保留原容器的 MAC 地址
help-lxc-start-ephemeral = 启动一个临时克隆（即现在的 lxc-copy -e）
help-lxc-start-ephemeral-union_type = overlayfs 或 aufs
help-lxc-start-ephemeral-daemon = 在后台运行，不显示控制台
help-lxc-start-ephemeral-keep_data = 停止后保留克隆
