ssh_and_scp() {
    is "server2 /root" ssh -o StrictHostKeyChecking=no -tt root@10.77.1.2 'echo $(hostname)' '$PWD'
    is piped sh -c 'echo piped | ssh server2 cat'
    is 7 sh -c 'ssh server2 exit 7; echo $?'
    prints 'Could not resolve hostname nowhere' ssh nowhere true

    mkdir -p tree/inner
    echo one > "tree/inner/it's here"
    scp -r tree server2:
    scp "server2:~/tree/inner/it*" server3:/srv/
    is one ssh server3 'cat /srv/it*'
    # An absolute link must be resolved on its own server.
    ssh server3 'ln -s /srv /link'
    scp "server3:/link/it's here" copy
    is one cat copy
    prints 'use -r' scp tree server2:/srv
    prints 'No such file' scp server2:/missing .

    lxc-create -t busybox -n box
    prints 'lxc-start -n box' ssh box true
    lxc-start -n box
    scp copy box:/root/
    is "box one" ssh root@box 'echo $(hostname) $(cat copy)'
}

units() {
    replicated_volume
    systemctl stop glusterfsd
    fails pgrep -x glusterfsd
    is active systemctl is-active glusterd
    is active ssh server2 systemctl is-active glusterfsd
    ssh server2 service glusterd stop
    fails ssh server2 pgrep -x glusterd
    is 1 ssh server2 pgrep -cx glusterfsd
    is enabled systemctl is-enabled glusterd
    systemctl reload glusterd
    is 5 sh -c 'systemctl start nginx; echo $?'
    is hi su -s /bin/sh -c 'echo hi'
}

trusted_attributes_and_overlay() {
    g volume create old server1:/data/brick
    g volume delete old
    prints 'already part of a volume' g volume create new server1:/data/brick
    setfattr -x trusted.glusterfs.volume-id /data/brick
    g volume create new server1:/data/brick
    setfattr -n trusted.note -v hi /data/brick
    prints '^trusted.note="hi"' getfattr -d -m - /data/brick
    fails prints note getfattr -d /data/brick

    # Replacing a lower directory needs an opaque marker, which is an extended attribute.
    cd /srv
    mkdir -p lower/dir upper work merged
    touch lower/dir/file
    mount -t overlay overlay -o lowerdir=lower,upperdir=upper,workdir=work merged
    rm -r merged/dir
    mkdir merged/dir
    is "" ls merged/dir
}

spare_disk() {
    mkdir /disk
    prints 'no file system' mount /dev/sdb1 /disk
    prints 'one spare disk' mkfs.xfs /dev/sdc
    prints 'simulated' mkfs.xfs -i size=512 -d size=64m /dev/sdb1
    prints 'Use the -f option' mkfs.xfs /dev/sdb1
    prints 'wrong fs type' mount -t ext4 /dev/sdb1 /disk
    echo "UUID=$(blkid -s UUID -o value /dev/sdb1) /disk xfs defaults 1 2" >> /etc/fstab
    mount -a
    mount -a
    is 1 sh -c 'mount | grep -c "^/dev/sdb1 on /disk type xfs"'
    head -c 15M /dev/zero > /disk/file
    prints '^/dev/sdb1 +xfs +64M +1[56]M +49M +24% /disk$' df -hT /disk
    prints '^/dev/sdb1 +65536 ' df
    prints 'already mounted' mkfs.ext4 /dev/sdb1
    umount /dev/sdb1
    fails test -e /disk/file
    mount /disk
    g volume create v server1:/disk/v
    g volume start v

    # Without an entry in fstab, a reboot does not mount the disk.
    ssh server2 'mkfs.ext4 /dev/sdb1 && mount /dev/sdb1 /mnt && ! test -e /mnt/file && touch /mnt/own'
    ssh server2 reboot
    fails ssh server2 test -e /mnt/own
    ssh server2 'echo /dev/sdb1 /mnt ext4 defaults 0 0 >> /etc/fstab; exec reboot'
    ssh server2 test -e /mnt/own
}

spare_disk_after_reopening() {
    test -e /disk/file
    ssh server2 test -e /mnt/own
    eventually prints '^Brick server1:/disk/v .* Y ' g volume status v
}
