# Mounts and mistakes in a container's config.
lxc-create -n c -t busybox >/dev/null; config=/var/lib/lxc/c/config; cp $config /srv/config
with() { lxc-stop -n c -k 2>/dev/null; { cat /srv/config; printf '%s\n' "$@"; } >$config; }
mkdir /srv/shared; echo hello >/srv/shared/f
with 'lxc.mount.entry = /srv/shared shared none bind,create=dir 0 0'; lxc-start -n c
lxc-attach -n c -- sh -c 'cat /shared/f; echo back >/shared/g'; cat /srv/shared/g
with 'lxc.mount.entry = /srv/shared shared none bind,ro 0 0'; lxc-start -n c
lxc-attach -n c -- touch /shared/h
with 'lxc.mount.entry = /srv/shared missing none bind 0 0'; lxc-start -n c
with 'lxc.mount.entry = /srv/nosuch shared none bind 0 0'; lxc-start -n c
with 'lxc.mount.entry = /srv/nosuch shared none bind,optional 0 0'; lxc-start -n c
with 'lxc.mount.entry = /srv/shared /shared none bind 0 0'; lxc-start -n c
with 'lxc.mount.entry = /srv/shared /var/lib/lxc/c/rootfs/shared none bind 0 0'; lxc-start -n c
lxc-attach -n c -- ls /shared
echo '/srv/shared shared none bind 0 0' >/var/lib/lxc/c/fstab
with; lxc-start -n c
lxc-attach -n c -- ls /shared
with 'lxc.mount.fstab = /var/lib/lxc/c/fstab'; lxc-start -n c
lxc-attach -n c -- ls /shared
rm /var/lib/lxc/c/fstab; with 'lxc.mount.fstab = /var/lib/lxc/c/fstab'; lxc-start -n c
with 'lxc.uts.name = other' 'lxc.environment = A=7'; lxc-start -n c
lxc-attach -n c -- sh -c 'hostname; echo $A'
with 'lxc.nosuch = 1'; lxc-start -n c
with 'lxc.utsname = old'; lxc-start -n c
with 'nonsense'; lxc-start -n c
with 'lxc.rootfs.path = /srv/nosuch'; lxc-start -n c
with 'lxc.net.0.link = nosuch'; lxc-start -n c
with 'lxc.init.cmd = /nosuch'; lxc-start -n c
with 'lxc.hook.pre-start = /bin/false'; lxc-start -n c
with 'lxc.rootfs.options = ro'; lxc-start -n c
lxc-attach -n c -- touch /root/f
with
