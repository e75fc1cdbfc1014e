# Host diagnostics.

doctor-kernel = kernel
doctor-folder = state folder
doctor-userns = user namespaces
doctor-mounts = private mounts
doctor-pidns = PID namespaces
doctor-netns = network namespaces
doctor-overlay = overlayfs
doctor-fuse = FUSE
doctor-ids = mapped user ids
doctor-world = a complete world
doctor-terminal = terminal size
doctor-utf8 = UTF-8
doctor-colours = colours
doctor-detail-ids = { $count } ids
doctor-detail-size = { $columns } × { $rows }
doctor-detail-took = opened and closed in { $ms } ms
doctor-cause-kernel = this kernel lacks mount_setattr, which was added in Linux 5.12
doctor-fix-kernel = install a newer kernel
doctor-cause-folder = the state folder is not usable: { $reason }
doctor-fix-folder = export XDG_STATE_HOME=DIR   (a folder that you can write to)
doctor-cause-apparmor = AppArmor restricts user namespaces to programs that have a profile (the default since Ubuntu 23.10)
doctor-fix-apparmor = to allow user namespaces for this binary only, run:
    { $command }
    That command installs this profile:
doctor-cause-clone = the system does not allow ordinary users to create user namespaces
doctor-fix-clone = sudo sysctl -w kernel.unprivileged_userns_clone=1
doctor-cause-max = user namespaces are disabled on this system
doctor-fix-max = sudo sysctl -w user.max_user_namespaces=15000
doctor-cause-seccomp = namespaces are restricted, probably because this is a container ({ $reason })
doctor-fix-seccomp = start the container with: --security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined
doctor-cause-overlay = overlayfs cannot be mounted in a user namespace: { $reason }
doctor-fix-overlay = sudo modprobe overlay
doctor-cause-refused = the system refused an operation: { $reason }
doctor-fix-refused = show this message to the machine's administrator
doctor-cause-processes = you have reached your limit of processes (`ulimit -u`)
doctor-fix-processes = close programs that you no longer need, or ask the administrator for a higher limit
doctor-cause-full = the disk is full, or you have exceeded your quota: { $reason }
doctor-fix-full = free some space; `terrarium worlds` lists saved worlds, and `terrarium worlds remove NAME` deletes one
doctor-cause-fuse = /dev/fuse is missing or not accessible. The storage labs need FUSE; the Raft labs do not.
doctor-fix-fuse = sudo modprobe fuse && sudo chmod 666 /dev/fuse   (in a container: --device /dev/fuse)
doctor-cause-ids = worlds have only one user id, so chown to another user fails inside a world. Either newuidmap is missing, or you have no subordinate ids.
doctor-fix-ids = sudo apt install uidmap && echo $USER:{ $first }:65536 | sudo tee -a /etc/subuid /etc/subgid
doctor-cause-terminal = the screen needs at least 80 × 24
doctor-fix-terminal = enlarge the window or use a smaller font
doctor-cause-utf8 = the locale is not UTF-8, so Chinese text and diagrams will be garbled
doctor-fix-utf8 = export LC_ALL=C.UTF-8
doctor-cause-colours = the terminal reports no colour support; roles are still shown with words and symbols
doctor-fix-colours = export TERM=xterm-256color
doctor-all-well = Everything works on this machine.
doctor-but = Worlds can be opened, but the items marked ! need attention.
doctor-none = No world can be opened until the item marked x is fixed.
doctor-cannot-open = cannot open a world
doctor-loopback = The Raft labs can also run without a sandbox: terrarium screen --loopback

help-doctor-examples =
    Exit status: 0 if worlds can be opened, 3 if they cannot.
