#!/bin/bash
# 在真实的 Debian 或 Ubuntu 机器上以 root 身份完成作业的第三、四部分。
#
#   sudo bash real.sh             全部
#   sudo bash real.sh volume      第三部分：复制卷，挂载到容器中
#   sudo bash real.sh union       第四部分：同一个镜像，各自的可写层
#
# 可以设置：
#   SERVERS="a b c"   本机和另外两台机器的主机名。三台机器都要运行 glusterd，并能解析这些名字。
#                     不设置时三个 brick 都在本机，
#                     能看到复制与修复，但无法承受本机故障
#   TEMPLATE=busybox  lxc-create 的模板（默认 download，从网络下载 Debian 镜像）
#   KEEP=1            结束后保留一切
#
# 与实验环境不同，本脚本会改变这台机器：安装软件包，在 /var/lib/lxc 创建容器，在 /srv/homework* 放置 brick。
set -eu

say() { printf '\n=== %s\n' "$*"; }
fail() { printf 'real.sh: %s\n' "$*" >&2; exit 1; }

[ "$(id -u)" = 0 ] || fail "需要 root：sudo bash $0"
command -v apt-get >/dev/null || fail "只适用于 Debian 与 Ubuntu（这里没有 apt-get）"
PART=${1:-all} TEMPLATE=${TEMPLATE:-download} LXC=/var/lib/lxc BRICKS=/srv/homework
own=""    # 将被杀掉的 brick 的路径

# 脚本结束时会删除这些内容，因此它们已被使用时不能开始。
for name in "$LXC"/{gv-client,aufstest1,aufstest2} "$BRICKS" /var/lib/glusterd/vols/gv0; do
    [ ! -e "$name" ] || fail "$name 已存在；请先删除，或换一台机器"
done
! mountpoint -q /mnt/gv0 || fail "/mnt/gv0 已被挂载；请先卸载"
read -ra servers <<<"${SERVERS:-}"
if [ ${#servers[@]} != 0 ] && [[ ${#servers[@]} != 3 || " ${servers[*]} " != *" $(hostname) "* ]]; then
    fail "SERVERS 必须列出三台机器，其中一台是 $(hostname)"
fi

# 重复执行命令直到成功，最多等待两分钟。
wait_for() {
    local deadline=$((SECONDS + 120))
    until "$@"; do
        [ $SECONDS -lt $deadline ] || fail "等待超时：$*"
        sleep 1
    done
}

has_joined() { gluster pool list | grep -q "[[:space:]]$1[[:space:]]*Connected"; }
is_online() { [ "$(gluster volume status gv0 detail | grep -c '^Online *: Y')" = 3 ]; }
is_healed() {
    gluster volume heal gv0 >/dev/null 2>&1
    [ "$(gluster volume heal gv0 info | grep -c '^Number of entries: 0')" = 3 ]
}

# 缺少的软件包才安装，已有的不动。
need() {
    command -v "$1" >/dev/null || { apt-get update && apt-get install -y "$2"; }
}

create() {
    [ -e "$LXC/$1/config" ] && return
    case $TEMPLATE in
        download) lxc-create -n "$1" -t download -- -d debian -r bookworm -a "$(dpkg --print-architecture)" ;;
        *) lxc-create -n "$1" -t "$TEMPLATE" ;;
    esac
}

# lxc-start 在 1 号进程运行后返回；网络中的容器稍后才会应答。
start() {
    lxc-start -n "$1"
    lxc-wait -n "$1" -s RUNNING -t 30
}

volume() {
    need gluster glusterfs-server
    need lxc-create lxc
    systemctl start glusterd 2>/dev/null || pgrep -x glusterd >/dev/null || glusterd

    say "三副本的卷"
    local bricks=()
    if [ ${#servers[@]} != 0 ]; then
        # 每次运行都使用新名字，因为本脚本无法删除其他机器上的 brick。
        own=$BRICKS-$(date +%s)
        for server in "${servers[@]}"; do
            bricks+=("$server:$own")
            [ "$server" != "$(hostname)" ] || continue
            gluster peer probe "$server"
            wait_for has_joined "$server"
        done
    else
        mkdir -p "$BRICKS"
        own=$BRICKS/brick3
        for n in 1 2 3; do bricks+=("$(hostname):$BRICKS/brick$n"); done
    fi
    # force 允许 brick 位于根分区或同一台机器上。
    gluster volume create gv0 replica 3 "${bricks[@]}" force
    gluster volume start gv0
    wait_for is_online
    mkdir -p /mnt/gv0
    mount -t glusterfs "$(hostname):/gv0" /mnt/gv0

    say "把卷（它的挂载点，而不是 brick）放进容器"
    create gv-client
    grep -q /mnt/gv0 "$LXC/gv-client/config" ||
        echo 'lxc.mount.entry = /mnt/gv0 mnt/gv0 none bind,create=dir 0 0' >> "$LXC/gv-client/config"
    start gv-client
    lxc-attach -n gv-client -- sh -c 'echo before > /mnt/gv0/before && grep /mnt/gv0 /proc/mounts'
    ls "$own"

    say "杀掉一个 brick 进程（不是 glusterd，而是 brick）"
    local pid
    pid=$(gluster volume status gv0 "$(hostname):$own" detail | awk '/^Pid/ { print $NF }')
    kill -9 "$pid"
    lxc-attach -n gv-client -- sh -c 'cat /mnt/gv0/before; echo during > /mnt/gv0/during'
    ls "$own"

    say "brick 恢复并自我修复"
    gluster volume start gv0 force
    wait_for is_healed
    ls "$own"
}

# Debian 与 Ubuntu 的内核已不再带 aufs；这里用内核的 overlayfs 代替：lowerdir 是 =ro 分支，upperdir 是 =rw 分支。
union() { # union MOUNTPOINT BASE [WRITABLE]
    if grep -qw aufs /proc/filesystems; then
        mount -t aufs -o "br=${3:+$3=rw:}$2=ro" none "$1"
    elif [ -n "${3:-}" ]; then
        mkdir -p "$3.work"
        mount -t overlay -o "lowerdir=$2,upperdir=$3,workdir=$3.work" none "$1"
    else
        mount --bind "$2" "$1" && mount -o remount,bind,ro "$1"    # 只有一层的 overlay 不被允许
    fi
}

image() {
    need lxc-create lxc
    say "基础镜像"
    create aufstest1
    cd "$LXC"
    local before
    before=$(find aufstest1/rootfs -xdev -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum)
    mkdir -p aufstest2/rootfs aufstest2/writable
    sed -e "s#^lxc.rootfs.path *=.*#lxc.rootfs.path = dir:$LXC/aufstest2/rootfs#" \
        -e 's#^lxc.uts.name *=.*#lxc.uts.name = aufstest2#' aufstest1/config > aufstest2/config

    say "只有只读分支：写入失败"
    union "$LXC/aufstest2/rootfs" "$LXC/aufstest1/rootfs"
    if touch aufstest2/rootfs/root/test; then fail "写入不应成功"; fi
    umount aufstest2/rootfs

    say "加上可写分支：写入成功，基础镜像保持原样"
    union "$LXC/aufstest2/rootfs" "$LXC/aufstest1/rootfs" "$LXC/aufstest2/writable"
    start aufstest2
    lxc-attach -n aufstest2 -- sh -c 'touch /root/test && ls /root'
    find aufstest2/writable -newer aufstest2/config | head -n 20
    [ -e aufstest2/writable/root/test ] || fail "新文件不在可写分支里"
    [ ! -e aufstest1/rootfs/root/test ] || fail "基础镜像被写入了"
    [ "$before" = "$(find aufstest1/rootfs -xdev -type f -print0 | sort -z | xargs -0 sha256sum | sha256sum)" ] ||
        fail "基础镜像变了"
    du -sh aufstest1/rootfs aufstest2/writable
}

clean() {
    say "恢复原状（KEEP=1 则保留）"
    cd /
    for name in gv-client aufstest2; do lxc-stop -n "$name" -k 2>/dev/null || true; done
    umount "$LXC/aufstest2/rootfs" 2>/dev/null || true
    umount /mnt/gv0 2>/dev/null || true
    if gluster volume info gv0 >/dev/null 2>&1; then
        gluster --mode=script volume stop gv0 force || true
        gluster --mode=script volume delete gv0
    fi
    for name in gv-client aufstest2 aufstest1; do [ ! -e "$LXC/$name" ] || lxc-destroy -n "$name" || true; done
    rm -rf "$BRICKS" ${own:+"$own"}
    [ -z "$own" ] || [ ${#servers[@]} = 0 ] ||
        say "其他机器仍留在存储池中，并保留各自的 $own"
}

case $PART in volume | union | all) ;; *) fail "参数是 volume、union，或不写（两部分都做）" ;; esac
[ -n "${KEEP:-}" ] || trap clean EXIT
[ "$PART" = union ] || volume
[ "$PART" = volume ] || image
[ -n "${KEEP:-}" ] || { trap - EXIT; clean; }
say "完成"
