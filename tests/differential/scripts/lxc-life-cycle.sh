# Creating, starting, inspecting, stopping and destroying a container.
lxc-ls
lxc-ls -f
lxc-config lxc.lxcpath
lxc-create -n web
lxc-create -t busybox
lxc-create -n web -t nosuch
lxc-create -n web -t busybox >/dev/null
lxc-create -n web -t busybox
lxc-create -n db -t busybox >/dev/null
ls /var/lib/lxc/web
grep -E '^lxc.(rootfs.path|uts.name|net.0.(type|link|flags))' /var/lib/lxc/web/config | sort
lxc-ls
lxc-ls -1
lxc-ls -f
lxc-info -n web
lxc-info -n web -c lxc.uts.name -c lxc.rootfs.path
lxc-info -n web -c lxc.nosuch
lxc-info -n nosuch
lxc-start -n nosuch
lxc-stop -n nosuch
lxc-attach -n nosuch -- true
lxc-destroy -n nosuch
lxc-stop -n web
lxc-attach -n web -- true
lxc-freeze -n web
lxc-wait -n web -s RUNNING -t 1
lxc-wait -n web -s STOPPED
# BusyBox's boot script would remove the address while it looks for a DHCP server.
rm -f /var/lib/lxc/web/rootfs/etc/init.d/rcS
echo 'lxc.net.0.ipv4.address = 10.0.3.7/24' >>/var/lib/lxc/web/config
lxc-start -n web; lxc-wait -n web -s RUNNING -t 30
lxc-start -n web
lxc-ls -f
lxc-ls --running
lxc-ls --stopped -1
lxc-ls -f -F NAME,STATE
lxc-ls --filter '^w'
lxc-info -n web -s
lxc-info -n web -sH
lxc-info -n web -i
lxc-info -n web -p
lxc-info -n web | cut -d : -f 1
lxc-attach -n web -- hostname
lxc-attach web -- id -u
lxc-attach -n web -- cat /proc/1/comm
lxc-attach -n web -- sh -c 'exit 7'
lxc-attach -n web -- nosuch
lxc-attach -n web -- /etc/passwd
lxc-attach -n web --clear-env -v A=1 -- /bin/sh -c 'echo $A $container'
echo piped | lxc-attach -n web -- cat
lxc-attach -n web -- sh -c 'echo inside >/root/f'; cat /var/lib/lxc/web/rootfs/root/f
lxc-freeze -n web; lxc-info -n web -s
lxc-ls --frozen
lxc-ls --active
lxc-unfreeze -n web; lxc-info -n web -s
lxc-destroy -n web
lxc-stop -n web -k; lxc-info -n web
lxc-execute -n db -- /bin/echo hello
lxc-execute -n db -- /bin/sh -c 'exit 3'
printf 'lxc.start.auto = 1\nlxc.group = onboot\n' >>/var/lib/lxc/db/config
lxc-autostart -L -g onboot
lxc-ls -f
lxc-start -n db; lxc-destroy -n db -f
lxc-destroy -n web
ls /var/lib/lxc
