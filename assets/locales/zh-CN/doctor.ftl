# Host diagnostics.

doctor-kernel = 内核
doctor-folder = 状态目录
doctor-userns = 用户命名空间
doctor-mounts = 私有挂载
doctor-pidns = PID 命名空间
doctor-netns = 网络命名空间
doctor-overlay = overlayfs
doctor-fuse = FUSE
doctor-ids = 用户 ID 映射
doctor-world = 完整的世界
doctor-terminal = 终端大小
doctor-utf8 = UTF-8
doctor-colours = 颜色
doctor-detail-ids = { $count } 个 ID
doctor-detail-size = { $columns } × { $rows }
doctor-detail-took = 打开并关闭用时 { $ms } 毫秒
doctor-cause-kernel = 当前内核缺少 mount_setattr（Linux 5.12 起提供）
doctor-fix-kernel = 请安装较新版本的内核
doctor-cause-folder = 状态目录不可用：{ $reason }
doctor-fix-folder = export XDG_STATE_HOME=DIR   （DIR 是你有写权限的目录）
doctor-cause-apparmor = AppArmor 只允许配有 profile 的程序使用用户命名空间（Ubuntu 23.10 起的默认设置）
doctor-fix-apparmor = 如需只对本程序放行，请运行：
    { $command }
    该命令会安装以下 profile：
doctor-cause-clone = 系统不允许普通用户创建用户命名空间
doctor-fix-clone = sudo sysctl -w kernel.unprivileged_userns_clone=1
doctor-cause-max = 系统禁用了用户命名空间
doctor-fix-max = sudo sysctl -w user.max_user_namespaces=15000
doctor-cause-seccomp = 命名空间受到限制，很可能是因为当前处于容器中（{ $reason }）
doctor-fix-seccomp = 启动容器时请加上：--security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined
doctor-cause-overlay = 无法在用户命名空间中挂载 overlayfs：{ $reason }
doctor-fix-overlay = sudo modprobe overlay
doctor-cause-refused = 系统拒绝了一项操作：{ $reason }
doctor-fix-refused = 请将这条信息交给本机的管理员
doctor-cause-processes = 你的进程数已达到上限（`ulimit -u`）
doctor-fix-processes = 请关闭不再需要的程序，或请管理员提高上限
doctor-cause-full = 磁盘已满或已超出配额：{ $reason }
doctor-fix-full = 请释放空间；`terrarium worlds` 列出已保存的世界，`terrarium worlds remove NAME` 删除其中一个
doctor-cause-fuse = /dev/fuse 不存在或无权访问。存储实验需要它，Raft 实验不需要。
doctor-fix-fuse = sudo modprobe fuse && sudo chmod 666 /dev/fuse   （容器请加 --device /dev/fuse）
doctor-cause-ids = 世界中只有一个用户 ID，因此无法 chown 给其他用户。原因是缺少 newuidmap，或你没有从属 ID。
doctor-fix-ids = sudo apt install uidmap && echo $USER:{ $first }:65536 | sudo tee -a /etc/subuid /etc/subgid
doctor-cause-terminal = 实验界面至少需要 80 × 24
doctor-fix-terminal = 请放大窗口或缩小字体
doctor-cause-utf8 = 当前 locale 不是 UTF-8，中文和图示会出现乱码
doctor-fix-utf8 = export LC_ALL=C.UTF-8
doctor-cause-colours = 终端不支持颜色；节点角色仍会用文字和符号表示
doctor-fix-colours = export TERM=xterm-256color
doctor-all-well = 本机一切正常。
doctor-but = 可以打开世界，但标有 ! 的项目需要注意。
doctor-none = 必须先解决标有 x 的问题，才能打开世界。
doctor-cannot-open = 无法打开世界
doctor-loopback = Raft 实验也可以不使用沙箱运行：terrarium screen --loopback

help-doctor = 检查本机能否运行世界，并给出问题的解决办法
help-doctor-apparmor_profile = 只输出允许本程序创建用户命名空间的 AppArmor profile
help-doctor-examples =
    退出码：能打开世界时为 0，否则为 3。
