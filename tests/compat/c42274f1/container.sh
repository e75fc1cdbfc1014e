# Checks of the container commands of release c42274f1. See ../checks.sh.
mk() { local n=$1; shift; lxc-create -t busybox -n $n >/dev/null; printf '%s\n' "$@" >>/var/lib/lxc/$n/config; }
up() { mk "$@"; lxc-start -n $1; }
export -f mk up
ck lxc.create-templates 'lxc-create -t debian -n c; lxc-create -t ubuntu -n u; lxc-create -t busybox -n b; lxc-create -t download -n d -- -d debian; test -f /var/lib/lxc/c/config -a -d /var/lib/lxc/c/rootfs'
ck lxc.start-attach 'lxc-start -n c -d; is c lxc-attach -n c -- hostname; code 7 lxc-attach -n c -- sh -c "exit 7"; code 127 lxc-attach -n c -- nosuch'
ck lxc.ls-info 'has "^c +RUNNING" lxc-ls -f; is c lxc-ls -1 --running; has "^u$" lxc-ls -1 --stopped; is RUNNING lxc-info -n c -sH; has "^PID" lxc-info -n c -p'
ck lxc.status-json 'st ".containers[] | select(.name == \"c\") | [\"name\",\"state\",\"pid\",\"fstype\",\"layers\",\"mounts\"] - keys == []"'
ck lxc.own-processes 'no lxc-attach -n c -- grep -qa keeper /proc/1/cmdline /proc/2/cmdline'
ck lxc.stop-reboot-kill 'lxc-stop -n c -r; soon is RUNNING lxc-info -n c -sH; lxc-stop -n c; is STOPPED lxc-info -n c -sH; lxc-start -n b -- sleep 99; lxc-stop -k -n b'
ck lxc.copy-destroy 'lxc-copy -n b -N b2; lxc-start -n b2; is b2 lxc-attach -n b2 -- hostname; no lxc-destroy -n b2; lxc-destroy -f -n b2; test ! -e /var/lib/lxc/b2'
ck lxcconf.uts-and-bind 'mkdir /srv/sh; echo hi >/srv/sh/x; up m "lxc.uts.name = other" "lxc.mount.entry = /srv/sh sh none bind,create=dir 0 0"; is other lxc-attach -n m -- hostname; is hi lxc-attach -n m -- cat /sh/x'
ck lxcconf.veth 'up v "lxc.net.0.type = veth" "lxc.net.0.link = lxcbr0" "lxc.net.0.ipv4.address = 10.0.3.7/24" "lxc.net.0.ipv4.gateway = auto"; has 10.0.3.7 lxc-info -n v -i'
ck lxc.union-as-root 'mkdir /srv/rw /srv/root; mount -t aufs -o br=/srv/rw:/var/lib/lxc/b/rootfs none /srv/root; up un "lxc.rootfs.path = /srv/root"; lxc-attach -n un -- touch /own; test -e /srv/rw/own; test ! -e /var/lib/lxc/b/rootfs/own'
ck lxc.volume-mounted-inside 'g volume create gv server1:/data/brick1/gv force; g volume start gv; lxc-attach -n v -- sh -c "mount -t glusterfs server1:/gv /mnt && echo in >/mnt/f"; is in cat /data/brick1/gv/f'
ck lxc.volume-bound 'mkdir /mnt/gv; mount -t glusterfs server1:/gv /mnt/gv; up vb "lxc.mount.entry = /mnt/gv mnt/gv none bind,create=dir 0 0"; is in lxc-attach -n vb -- cat /mnt/gv/f'
