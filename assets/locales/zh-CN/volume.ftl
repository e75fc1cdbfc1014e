# Volume mounts and bricks.
brick-cannot-open = 无法打开 brick 目录 { $path }：{ $why }
brick-cannot-prepare = 无法初始化 brick { $path }：{ $why }。brick 必须位于可写且支持扩展属性的文件系统上。
brick-cannot-upgrade = 无法升级旧版本创建的 brick { $path }：{ $why }。其中的文件完好；请排除原因后重新启动卷。
brick-of-another-volume = { $path } 已是另一个卷的 brick。请换一个目录，或运行 `setfattr -x trusted.glusterfs.volume-id { $path }` 后重新使用它。
volume-access-refused = 认证失败：卷 { $volume } 不接受来自 { $machine } 的客户端。请检查 `gluster volume get { $volume } auth.allow` 和 `auth.reject`。
volume-bad-timeout = `{ $value }` 不是有效的超时时间。请使用 0 到 86400 之间的秒数。
volume-create-mount-point = 请先用 `mkdir -p { $path }` 创建挂载点。
volume-dead-mount = 该路径仍处于挂载状态，但客户端进程已退出。请先运行 `umount { $path }`。
volume-no-mount-point = 未指定挂载点
volume-no-subdirectory = 无法挂载卷中的目录 { $path }：{ $why }。请先挂载整个卷并创建该目录。
