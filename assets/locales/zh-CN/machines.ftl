# 服务器及其系统命令。

sandbox-cannot-open = 无法打开世界
sandbox-ended-early = 世界在就绪前退出了；请运行 `terrarium doctor` 查找原因
sandbox-program-replaced = terrarium 程序在运行期间被替换了；请退出后重新启动
sandbox-world = 世界 { $name }
sandbox-not-running = 它没有在运行；请用 `terrarium run --world { $name }` 打开
sandbox-no-such-world = 它不存在；`terrarium worlds` 可以列出所有世界
sandbox-directory-stream = 它是一个目录，会让世界访问到宿主机；请改用文件重定向
sandbox-no-id-mapping = 它所在的文件系统不支持 ID 映射挂载；请在其他文件系统上的文件夹中启动（{ $reason }）
sandbox-cannot-migrate = 无法转换 { $folder } 中保存的世界；没有删除任何数据，下次启动时会重试
sandbox-migration-leftover = 旧版本的部分文件与较新的文件冲突，已保留在 { $folder }。
server-range = 没有这台服务器；可用的是 server1 到 server{ $last }
server-no-network = 无法为 { $name } 创建网卡：{ $reason }
server-cannot-run = 无法运行 `{ $command }`：{ $reason }
reopen-no-command = 没有记录它的启动命令
reopen-silent-exit = 它已退出，但没有给出错误信息
reopen-timeout = 它在 { $seconds } 秒内没有响应

system-not-on-host = 宿主机上没有安装 { $program }；请在 Terrarium 之外安装
system-not-a-server = 此命令只能在世界中的服务器上使用
system-cannot-write = 无法写入 { $path }：{ $reason }
system-no-module = 无法加载 { $name }：世界中不能加载内核模块，实验也不需要
system-no-selinux = 未做更改：世界中的服务器没有 SELinux 策略
system-no-repositories = 未添加软件源：世界无法访问互联网，实验所需的软件包已经内置。
hostnamectl-usage = 用法：hostnamectl [set-hostname 名称]；名称最多 64 个字符，可含字母、数字、点和连字符
editor-none = 宿主机上没有文本编辑器；请改用 `sed -i` 或 `cat > 文件` 修改文件
editor-replaced = 宿主机上没有安装；改用 { $editor }
editor-vi = 在 vi 中，按 i 开始输入，按 Esc 结束输入。之后用 :wq 保存并退出，用 :q! 放弃修改并退出。按回车继续。
sudo-no-user = 用户 { $user } 不存在；省略用户名即以 root 身份运行
sudo-same-id = 这里无法切换到 { $user } 的用户 ID；只改变 USER 和 HOME
sudo-cannot-return = 世界中没有 setuid 程序，因此无法重新成为 root；输入 `exit` 可回到 root 的 shell

ssh-usage = 用法：ssh [用户@]主机 [命令]
ssh-unknown-host = 无法解析主机名 { $host }。请使用 server1 到 server{ $last }、容器名或 /etc/hosts 中的名称。
ssh-server-off = 无法连接主机 { $host }：它已关机。请用 `lab start { $server }` 开机。
ssh-container-off = 容器 { $name } 没有在运行；请用 `lxc-start -n { $name }` 启动
ssh-no-user = 容器 { $name } 中没有用户 { $user }，因此改以 root 身份登录
ssh-no-forwarding = 不支持端口转发；请直接连接服务器的地址
ssh-no-key-needed = 未复制密钥：`ssh { $host }` 不需要密钥或密码即可使用。
scp-usage = 用法：scp [-rp] [主机:]源... [主机:]目标
scp-no-such-file = { $path }：文件或目录不存在
scp-not-a-directory = { $path }：不是目录
scp-needs-recursive = { $path }：不是普通文件；复制目录请加 -r

power-usage = 用法：shutdown [-h|-r] now、poweroff 或 reboot
power-nothing-scheduled = 没有计划中的关机：世界中的关机总是立即执行。
power-no-delay = 不支持延时；现在立即关机
power-home-server = 你的 shell 运行在 server1 上，因此只停止了这台服务器的 GlusterFS 服务
power-off = { $server } 已关机；用 `lab start { $server }` 开机

systemctl-usage = 用法：systemctl start|stop|restart|reload|status|enable|disable|is-active|is-enabled 单元；只输入 `systemctl` 可列出所有单元
service-usage = 用法：service 单元 start|stop|restart|reload|status
systemctl-no-unit = 无法执行 { $verb } { $unit }：找不到单元 { $unit }。`systemctl` 可列出世界中的单元。
systemctl-unknown-verb = 未知的命令 { $verb }。请参阅 `systemctl --help`。
systemctl-glusterd-failed = glusterd 启动失败；请查看 /var/log/glusterfs/glusterd.log
systemctl-bricks-start = 此单元不会启动 brick；请使用 `gluster volume start 卷名 force` 或 `systemctl restart glusterd`
systemctl-built-in = 此服务内置于世界中，会继续工作
systemctl-still-running = 服务在 { $seconds } 秒后仍在运行；请用 `kill -9` 结束它

disk-formatted = { $device } 是用文件夹模拟的磁盘；现已清空，类型为 { $type }，大小为 { $size }。
disk-already-partitioned = 未做更改：/dev/sdb 是模拟磁盘，已有一个分区。请继续执行 `mkfs.xfs /dev/sdb1`。
disk-no-such-device = { $device } 不存在；每台服务器只有一块备用磁盘 /dev/sdb1
disk-mkfs-usage = 用法：{ $program } /dev/sdb1；只能格式化备用磁盘
disk-lsblk-usage = 用法：lsblk [-f] [/dev/sdb]；磁盘是模拟的，不支持其他选项
disk-unknown-type = 不支持文件系统类型 { $type }；请使用 xfs 或 ext4
disk-is-mounted = /dev/sdb1 已挂载在 { $path }；请先卸载
disk-has-file-system = /dev/sdb1 上已有文件系统（{ $type }）。加 -f 选项可将其清除。
disk-bad-size = 大小 { $size } 无效；请使用 1M 到 1G 之间的值
disk-not-in-fstab = /etc/fstab 中没有 /dev/sdb1；请同时给出挂载点
disk-not-formatted = /dev/sdb1 上没有文件系统；请用 `mkfs.xfs /dev/sdb1` 创建
disk-wrong-type = 文件系统类型错误：/dev/sdb1 上是 { $type }，不是 { $asked }
disk-no-mount-point = { $path }：挂载点不存在；请用 `mkdir -p` 创建
disk-no-lvm = 磁盘是模拟的，因此不支持 LVM；请直接用 `mkfs.xfs /dev/sdb1` 格式化
disk-no-loop-devices = 世界中没有 loop 设备；请改用备用磁盘：先执行 `mkfs.xfs /dev/sdb1`，再执行 `mount /dev/sdb1 目录`

firewall-unsupported = 不支持 `{ $option }`，或它缺少参数值；规则可以匹配地址、网卡、协议、端口和连接状态
firewall-bad-value = { $option } 的值 `{ $value }` 无效
firewall-unknown-target = 不支持目标 { $target }；请使用 ACCEPT、DROP 或 REJECT
firewall-no-target = 规则缺少动作；请加上一个，例如 `-j DROP`
firewall-ports-need-protocol = 指定端口时必须指定协议；请加上 `-p tcp` 或 `-p udp`
firewall-too-many-rules = 每台服务器最多 { $limit } 条规则；请先删除一些
firewall-kernel = 内核拒绝了 nftables 规则（{ $reason }）；要切断链路，请使用 `lab cut server1 server2`
iptables-usage = 用法：iptables -A|-I|-D|-C 链 [-s 地址] [-d 地址] [-p tcp --dport 端口] -j ACCEPT|DROP|REJECT、iptables -L|-S|-F [链] 或 iptables -P 链 ACCEPT|DROP
iptables-only-filter = 只支持 filter 表；服务器和容器之间不需要 NAT 即可互通
iptables-only-built-in-chains = 只支持 INPUT、FORWARD 和 OUTPUT 链；请把规则放入其中之一
iptables-index-too-big = 插入位置超出范围。请用 -A 把规则加到末尾。
firewalld-usage = 用法：firewall-cmd [--zone=区域] [--permanent] --add-类别=值|--remove-类别=值|--list-all|--reload|--state|--panic-on|--panic-off；类别为 port、service、source 或 rich-rule
firewalld-not-running = FirewallD 没有在运行；请用 `systemctl start firewalld` 启动
firewalld-bad-port = 端口 `{ $value }` 无效；格式应如 24007/tcp 或 49152-49251/tcp
firewalld-open-by-default = 提示：世界中的所有端口默认开放，只有 drop 或 reject 规则会拦截流量
ufw-usage = 用法：ufw enable|disable|reload|reset|status，或 ufw [delete] allow|deny|reject 后接 端口[/tcp] 或 `from 地址 [to any port 端口]`
ufw-no-such-rule = 没有这条规则；`ufw status` 可列出所有规则
