# Real machines: the hosts file, the checks before a run, and the clean-up.

## The hosts file

hosts-no-file = 主机文件 { $path } 不存在；请创建该文件，每台服务器写一行，例如 `server1 = root@lab1.example.org`
hosts-bad-line = { $path } 第 { $line } 行：{ $problem }
hosts-line-name = `{ $word }` 不是服务器名；请按 `server1 = root@lab1.example.org` 的格式书写（server1 至 server9）
hosts-line-repeated = { $word } 出现了两次；请删除其中一行
hosts-line-empty = { $word } 缺少取值；请写在 `{ $word } =` 之后
hosts-line-destination = `{ $word }` 不是有效的 SSH 目标；请写成 HOST、USER@HOST 或 ssh://USER@HOST:PORT
hosts-line-option = 无法识别 `{ $word }`；SSH 目标之后只能跟一个 `address=IPV4`。SSH 选项请写入 ~/.ssh/config
hosts-not-listed = { $path } 中缺少所需的 { $server }；请添加一行，例如 `{ $server } = root@lab.example.org`

## Unsuitable hosts

hosts-needs-root = --real 需要 root 权限，因为真实的 GlusterFS 和 LXC 需要它。请用 sudo 运行，或改用 --hosts FILE
hosts-no-login = 无法登录 { $host }：{ $why }
    请确认 `ssh { $destination } true` 无需任何输入即可成功。
hosts-not-root = 无法在 { $host } 上以 root 身份运行 Bash：{ $why }
    请以 root 登录，或使用可免密码 sudo 的用户。
hosts-missing = { $host } 上缺少程序：{ $programs }
    Terrarium 不会安装任何软件。在 Debian 或 Ubuntu 上请运行：apt install { $packages }
hosts-in-use = { $host } 正被另一次实验占用（{ $owner }）。
    如果那次实验已异常退出，请运行：terrarium real clean --hosts { $path }
hosts-has-volumes = 拒绝使用 { $host }：该主机上有并非由 Terrarium 创建的 GlusterFS 卷（{ $volumes }）。请换用没有卷的主机。
hosts-has-pool = 拒绝使用 { $host }：该主机属于一个并非由 Terrarium 创建的 GlusterFS 存储池。请换用未加入存储池的主机。
hosts-no-bridge = { $host } 上没有容器所需的网桥 lxcbr0。请在该主机上运行：systemctl start lxc-net
hosts-port-in-use = 实验需要 { $host } 的 TCP 端口 { $port }，但该端口已被其他程序占用。请停止该程序或换用其他主机。
hosts-no-address = 无法确定其他服务器应通过哪个地址访问 { $host }。请在主机文件中该行的末尾写上 `address=` 和它的一个 IPv4 地址（{ $usable }）。
hosts-same-host = { $first } 和 { $second } 的地址相同（{ $address }）。请为每台服务器指定不同的主机，或用 --real 在一台计算机上运行全部服务器。
hosts-no-route = { $from } 无法连接 { $to }。请在主机之间放行 TCP 端口 23790、23800 和 24007-24199，或在主机文件中用 `address=` 选择其他网络。

## The plan

hosts-plan-heading = 以下是真实机器，不是沙箱。命令将以 root 身份在这些主机上运行：
hosts-plan-host = {"  "}{ $host }，地址 { $address }
hosts-plan-machine = Terrarium 不会安装任何软件。它将：
    - 把实验文件保存在各主机的 { $directory } 中，
    {"  "}并在独立的命名空间和 cgroup 中运行实验进程；
    - 在端口 { $port } 上启动 SSH 服务，供实验服务器之间互相登录；
hosts-plan-gluster = - 在端口 24007 和 24100-24199 上启动 GlusterFS（无身份验证）；
hosts-plan-lxc = - 在 server1 上运行容器，并把容器接入网桥 lxcbr0；
hosts-plan-etcd = - 在端口 23790 和 23800 上启动 etcd（无身份验证）；
hosts-plan-stop-glusterd = - 停止 { $host } 上闲置的 glusterd，并在结束后重新启动它；
hosts-plan-firewall = - 在你制造网络分区时添加防火墙规则。这些规则不会阻断 SSH，
    {"  "}并在 { $minutes } 分钟后自动失效。
hosts-plan-end = 实验关闭时会撤销以上全部更改。如果程序异常退出，请运行：
    {"  "}terrarium real clean --hosts { $path }
hosts-plan-question = 是否继续？[y/N]
hosts-declined = 未对主机做任何更改。如要继续，请回答 y 或加上 --yes

## Running and cleaning up

hosts-cannot-start = 无法在 { $host } 上启动实验机器：{ $why }
    主机需要 Linux 5.13 或更高版本，支持 overlayfs、cgroup v2 和 nftables，且不能是非特权容器。
hosts-failed = { $host } 上的命令执行失败：{ $why }
hosts-unreachable = 无法连接 { $server }：{ $why }
hosts-no-reply = 没有响应
hosts-timed-out = { $server } 上的命令未能按时结束，已被终止
hosts-no-such-server = 本实验中没有名为 { $server } 的服务器
hosts-io = 无法准备实验机器：{ $why }
hosts-both = { $first }
    { $second }
hosts-not-cleaned = 有一台主机未能清理：{ $why }
    该主机恢复后，请运行：terrarium real clean --hosts { $path }
hosts-cleaned = { $host }：已清除实验（{ $owner }）
hosts-already-clean = { $host }：没有需要清理的内容
