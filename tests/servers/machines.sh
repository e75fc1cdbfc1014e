PRIVATE="/etc /home /opt /mnt /root /srv /var/log /usr/sbin /new-folder"

own_files() {
    for dir in $PRIVATE; do
        for server in server1 server2; do ssh $server "mkdir -p $dir; echo $server > $dir/file"; done
        fails ssh server3 test -e $dir/file
    done
    for dir in /tmp "$PWD"; do
        echo shared > "$dir/file"
        is shared lab on server2 cat "$dir/file"
    done
    ssh server2 hostnamectl set-hostname node2
    is server1 hostname
}

own_files_after_reopening() {
    for dir in $PRIVATE; do
        is server1 cat $dir/file
        is server2 ssh server2 cat $dir/file
    done
    is node2 ssh server2 hostname
}

bricks_anywhere() {
    for server in server1 server2; do
        ssh $server 'mkdir /home/student; echo 10.77.1.1 alpha >> /etc/hosts'
    done
    ssh server2 hostname beta
    g peer probe beta
    fails g volume create shared server2:/tmp/brick force
    for brick in /home/student/brick /brick; do
        name=v${#brick}
        g volume create $name replica 2 alpha:$brick beta:$brick force
        g volume start $name
        mkdir /mnt/$name
        mount -t glusterfs alpha:/$name /mnt/$name
        echo hello > /mnt/$name/file
        is hello ssh server2 cat $brick/file
        touch $brick/local
        fails ssh server2 test -e $brick/local
    done
}

own_processes() {
    replicated_volume
    for server in server1 server2 server3; do is 1 ssh $server pgrep -cx glusterfsd; done
    is 1 sh -c 'ps -eo comm | grep -cx glusterfsd'
    pkill -9 -x glusterfsd
    eventually is 0 sh -c 'pgrep -cx glusterfsd || true'
    for server in server2 server3; do is 1 ssh $server pgrep -cx glusterfsd; done

    # A PID from `volume status` works on server1 and on its own server.
    pid() { g volume status v | awk "/^Brick $1:/ { print \$NF }"; }
    is "$(pid server2)" ssh server2 pgrep -x glusterfsd
    ssh server2 kill -9 "$(pid server2)"
    kill -9 "$(pid server3)"
    for server in server2 server3; do eventually fails ssh $server pgrep -x glusterfsd; done
}

power() {
    replicated_volume
    ssh server3 'sleep 1000 >/dev/null 2>&1 & echo $! > /tmp/pid'
    ssh server3 'mkdir /mnt/v; echo server1:/v /mnt/v glusterfs defaults,_netdev 0 0 >> /etc/fstab'
    ssh server3 shutdown -h now
    eventually fails kill -0 "$(cat /tmp/pid)"
    prints 'lab start server3' ssh server3 true
    eventually prints Disconnected g peer status
    echo written > /mnt/v/file

    lab start server3
    eventually is written ssh server3 cat /mnt/v/file
    before=$(ssh server2 pgrep -x glusterd)
    ssh server2 reboot
    fails is "$before" ssh server2 pgrep -x glusterd
    eventually is 1 ssh server2 pgrep -cx glusterfsd

    ssh server2 systemctl disable glusterd
    ssh server2 reboot
    prints '^inactive' ssh server2 systemctl is-active glusterd
}
