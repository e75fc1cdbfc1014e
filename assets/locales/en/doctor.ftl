# Host diagnostics.

doctor-kernel = kernel
doctor-folder = the worlds' folder
doctor-userns = user namespaces
doctor-mounts = private mounts
doctor-pidns = process namespaces
doctor-netns = private network
doctor-overlay = overlayfs
doctor-fuse = FUSE
doctor-ids = mapped ids
doctor-world = a whole world
doctor-terminal = terminal size
doctor-utf8 = UTF-8
doctor-colours = colours
doctor-detail-ids = { $count } ids
doctor-detail-size = { $columns } × { $rows }
doctor-detail-took = opened and closed in { $ms } ms
doctor-cause-kernel = Linux 5.12 or newer is needed to make folders read-only with all that is mounted below
doctor-mend-kernel = install a newer kernel
doctor-cause-folder = worlds cannot be kept there: { $reason }
doctor-mend-folder = export XDG_STATE_HOME=DIR   (a folder that you can write to)
doctor-cause-apparmor = AppArmor forbids user namespaces to ordinary programs (Ubuntu's default since 23.10)
doctor-mend-apparmor = sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
doctor-cause-clone = the system forbids user namespaces to ordinary users
doctor-mend-clone = sudo sysctl -w kernel.unprivileged_userns_clone=1
doctor-cause-max = the system allows no user namespaces at all
doctor-mend-max = sudo sysctl -w user.max_user_namespaces=15000
doctor-cause-seccomp = a filter forbids it; this is most likely a container
doctor-mend-seccomp = start the container with: --security-opt seccomp=unconfined --security-opt apparmor=unconfined --security-opt systempaths=unconfined
doctor-cause-refused = the kernel refused: { $reason }
doctor-mend-refused = show this line to whoever runs this machine
doctor-cause-processes = you have reached your limit of processes (`ulimit -u`)
doctor-mend-processes = end programs that you no longer need, or ask whoever runs this machine for a higher limit
doctor-cause-full = the disk is full, or your share of it: { $reason }
doctor-mend-full = make room; `terrarium worlds` lists what is kept, `terrarium worlds remove NAME` removes it
doctor-cause-fuse = /dev/fuse is missing or closed to you: the union and volume labs need it, the Raft labs do not
doctor-mend-fuse = sudo modprobe fuse && sudo chmod 666 /dev/fuse   (in a container: --device /dev/fuse)
doctor-cause-ids = there is only one id inside, so chown to others fails there: newuidmap is missing, or no range of ids is yours
doctor-mend-ids = sudo apt install uidmap && echo $USER:{ $first }:65536 | sudo tee -a /etc/subuid /etc/subgid
doctor-cause-terminal = the screen wants 80 × 24 at least
doctor-mend-terminal = make the window larger or the font smaller
doctor-cause-utf8 = the locale is not UTF-8: Chinese texts and frames will be garbled
doctor-mend-utf8 = export LC_ALL=C.UTF-8
doctor-cause-colours = the terminal says that it has no colours; roles show by letter and shape
doctor-mend-colours = export TERM=xterm-256color
doctor-all-well = Everything works here.
doctor-but = Worlds open here; what is marked with ! is missing.
doctor-none = No world opens here until that is mended.
doctor-loopback = Raft labs can run without one: terrarium screen --loopback

help-doctor-examples =
    Exit status: 0 if worlds open here, 3 if they do not.
