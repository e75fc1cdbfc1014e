# Copies, snapshot clones and snapshots.
lxc-create -n base -t busybox >/dev/null; cd /var/lib/lxc; echo one | tee base/rootfs/root/{f,gone}
identity() { grep -E '^lxc.(rootfs.path|uts.name)' $1/config | sort; }
lxc-copy -n nosuch -N copy
lxc-copy -n base
lxc-copy -n base -N copy
lxc-copy -n base -N copy
identity copy; ls copy; cat copy/rootfs/root/f
lxc-copy -n copy -N renamed -R; lxc-ls -1
identity renamed
lxc-copy -n base -N thin -s -B overlay
identity thin; ls thin thin/overlay
lxc-copy -n base -N default -s; identity default
lxc-copy -n base -N old -s -B overlayfs; identity old
lxc-copy -n base -N union -s -B aufs && lxc-destroy -n union
lxc-start -n thin; lxc-attach -n thin -- sh -c 'hostname; echo two >>/root/f; rm /root/gone'
lxc-copy -n thin -N busy
lxc-stop -n thin -k; cat base/rootfs/root/f thin/overlay/delta/root/f
stat -c '%n %F' thin/overlay/delta/root/*
lxc-copy -n thin -N thinner -s; identity thinner
lxc-start -n thinner; lxc-attach -n thinner -- cat /root/f; lxc-stop -n thinner -k
lxc-destroy -n base
for name in thinner thin default old; do lxc-destroy -n $name; done
lxc-snapshot -n base -L
lxc-snapshot -n base
echo changed >base/rootfs/root/f; echo 'a comment' >/srv/comment
lxc-snapshot -n base -c /srv/comment
lxc-snapshot -n base -L
lxc-snapshot -n base -L -C
ls base/snaps/snap1
lxc-snapshot -n base -r snap0 -N restored; identity restored; cat restored/rootfs/root/f
lxc-snapshot -n base -r snap0; identity base; cat base/rootfs/root/f
lxc-snapshot -n base -r snap9
lxc-snapshot -n base -d snap0; lxc-snapshot -n base -L
lxc-start -n base; lxc-snapshot -n base
lxc-copy -n base -N live -s
lxc-stop -n base -k; lxc-ls -1
lxc-destroy -n live 2>/dev/null; lxc-destroy -n base
lxc-destroy -n base -s
lxc-copy -n renamed -N brief -e; lxc-info -n brief -s
lxc-stop -n brief -k; soon not test -e brief; lxc-ls -1
