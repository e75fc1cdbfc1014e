# Host diagnostics.

doctor-kernel = 内核
doctor-folder = 存放世界的目录
doctor-userns = 用户命名空间
doctor-mounts = 私有挂载
doctor-pidns = 进程命名空间
doctor-netns = 私有网络
doctor-overlay = overlayfs
doctor-fuse = FUSE
doctor-ids = 可用的 UID/GID
doctor-world = 完整的世界
doctor-terminal = 终端大小
doctor-utf8 = UTF-8
doctor-colours = 颜色
doctor-detail-ids = { $count } 个
doctor-detail-size = { $columns } × { $rows }
doctor-detail-took = 打开并关闭用了 { $ms } 毫秒
doctor-cause-kernel = 需要 Linux 5.12 或更新，才能把目录连同其下的挂载一起设为只读
doctor-mend-kernel = 安装更新的内核
doctor-cause-folder = 世界无法保存在那里：{ $reason }
doctor-mend-folder = export XDG_STATE_HOME=DIR   （换成一个你能写的目录）
doctor-cause-apparmor = AppArmor 不许普通程序使用用户命名空间（Ubuntu 23.10 起的默认设置）
doctor-mend-apparmor = sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
doctor-cause-clone = 系统不许普通用户使用用户命名空间
doctor-mend-clone = sudo sysctl -w kernel.unprivileged_userns_clone=1
doctor-cause-max = 系统完全不允许用户命名空间
doctor-mend-max = sudo sysctl -w user.max_user_namespaces=15000
doctor-cause-seccomp = 有过滤器禁止了它；这里多半是一个容器
doctor-mend-seccomp = 启动容器时加上：--security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined
doctor-cause-refused = 内核拒绝了：{ $reason }
doctor-mend-refused = 请把这一行交给这台机器的管理员
doctor-cause-processes = 你的进程数已达上限（`ulimit -u`）
doctor-mend-processes = 结束不再需要的程序，或请这台机器的管理员提高上限
doctor-cause-full = 磁盘满了，或者你的配额用完了：{ $reason }
doctor-mend-full = 腾出空间；`terrarium worlds` 列出保存着的世界，`terrarium worlds remove NAME` 删除它
doctor-cause-fuse = /dev/fuse 不存在或者你打不开：联合挂载和卷的实验需要它，Raft 实验不需要
doctor-mend-fuse = sudo modprobe fuse && sudo chmod 666 /dev/fuse   （在容器里：--device /dev/fuse）
doctor-cause-ids = 世界里只有一个 UID，chown 给别人会失败：没有装 newuidmap，或者没有给你分配 UID 范围
doctor-mend-ids = sudo apt install uidmap && echo $USER:{ $first }:65536 | sudo tee -a /etc/subuid /etc/subgid
doctor-cause-terminal = 屏幕至少要 80 × 24
doctor-mend-terminal = 把窗口放大，或者把字体调小
doctor-cause-utf8 = 区域设置不是 UTF-8：中文和边框会乱码
doctor-mend-utf8 = export LC_ALL=C.UTF-8
doctor-cause-colours = 终端说它没有颜色；角色用字母和形状表示
doctor-mend-colours = export TERM=xterm-256color
doctor-all-well = 这里一切正常。
doctor-but = 世界可以在这里打开；标着 ! 的除外。
doctor-none = 先修好上面这一条，世界才能打开。
doctor-loopback = Raft 实验不需要它也能运行：terrarium screen --loopback

help-doctor = 看这台机器能做什么，不能做的怎么补
help-doctor-examples =
    退出码：这里能打开世界是 0，不能是 3。
