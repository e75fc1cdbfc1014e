# Containers: the config file. The main argument of every message is $value.
container-not-key-value = `{ $value }` is not of the form `key = value`
container-include-cycle = { $value } is included too often or too deeply; check whether the files include each other
container-key-ignored = { $value } is not supported here and is ignored
container-key-unknown = { $value } is not an LXC key and is ignored; check its spelling
container-not-boolean = `{ $value }` must be 0 or 1
container-not-number = `{ $value }` is not a number in the allowed range
container-too-many = { $value } is too large; the maximum is { $most }
container-not-signal = `{ $value }` is not a signal; use a name such as SIGTERM, or a number
container-not-hwaddr = `{ $value }` is not a MAC address such as 00:16:3e:xx:xx:xx
container-not-address = `{ $value }` is not an address such as 10.0.3.5/24
container-open-quote = a quote is not closed in `{ $value }`
container-capability = `{ $value }` is not a capability; use a name from capabilities(7), such as sys_admin
container-net-unnumbered = the interface needs a number, as in lxc.net.0.type
container-net-type = the network type `{ $value }` is not supported; use veth, empty or none
container-backend = the backing store `{ $value }` is not supported; use dir, overlay or aufs
container-two-layers = at least two directories are needed: { $value }:LOWER:UPPER
container-layer-path = `{ $value }` cannot be a layer: its path must not be empty or contain : , = or \
container-no-rootfs = the config of { $value } has no lxc.rootfs.path; add a line such as `lxc.rootfs.path = /var/lib/lxc/{ $value }/rootfs`
container-rootfs-option = lxc.rootfs.options: `{ $value }` is not a mount flag such as ro or nosuid
container-mount-syntax = `{ $value }` is not of the form `SOURCE TARGET TYPE OPTIONS 0 0`
container-mount-absolute = LXC ignores the target { $value } because it starts with a slash; write `{ $inside }`
container-mount-outside = the target { $value } is outside the container; remove the `..`

# Starting and stopping.
container-bind = cannot bind { $value } to { $target } in the container
container-mount-fs = cannot mount { $value } at { $target } in the container
container-fstab-unused = { $value } is not used; to use it, add `lxc.mount.fstab = { $value }` to the config
container-no-mount-point = { $value } does not exist; add the option `create=dir` to create it
container-layer-missing = the layer { $value } does not exist; restore it or correct lxc.rootfs.path
container-overlay-failed = cannot mount { $value }: { $why }. If this file system does not support overlays, make the clone with `lxc-copy -s -B aufs`
container-no-bridge = the bridge { $value } does not exist; use lxcbr0, or create it with `brctl addbr { $value }`
container-link-failed = cannot create the interface { $value }: { $why }. To start without a network, set `lxc.net.0.type = empty`
container-no-address = all addresses in the network of { $value } are taken; set lxc.net.0.ipv4.address or destroy a container
container-no-id = this world has no user or group with the ids { $value }; use 0 (root)
container-runs-as-root = this world has no user or group with the ids { $value }, so the container's program runs as root
container-prlimit-name = lxc.prlimit.{ $value } is not a resource limit; use a name such as nofile or nproc
container-prlimit-refused = cannot set lxc.prlimit.{ $value }: { $why }. The soft limit must not exceed the hard limit, which can be at most { $most }
container-limit-ignored = the limit { $value } is ignored: { $why }
container-no-cgroups = cgroups are available only in a world that root opened on the host; use lxc.prlimit.* (such as lxc.prlimit.as) in the config instead
container-cgroup-file = the container's cgroups have no file { $value }; they have the controllers memory, pids and cpu
container-hook-failed = the hook `{ $value }` failed ({ $status })
container-init-vanished = the container's first process was killed during the start; try again
container-monitor-vanished = the container's monitor process was killed during the start; try again
container-no-command = no command was given; put one after `--`, or set lxc.execute.cmd
container-did-not-stop = the container has not stopped; `lxc-stop -k -n { $value }` kills it
container-killed = init did not exit on signal { $value }, so the container is killed (`-k` kills it without waiting)
container-use-lxc-info = use `lxc-info` to query a container

# The commands.
container-bad-name = `{ $value }` cannot be a container's name; use 1 to 63 bytes without `/` or control characters
container-undefined = { $value } does not exist; `lxc-ls` lists the containers
container-exists = { $value } already exists; choose another name
container-not-running = { $value } is not running; start it with `lxc-start -n { $value }`
container-is-running = the container is running; stop it first with `lxc-stop -n { $value }`
container-is-frozen = the container is frozen; resume it with `lxc-unfreeze -n { $value }`
container-still-mounted = { $value } is still mounted; unmount it first with `umount { $value }`
container-has-clones = these snapshot clones use this container's files: { $value }. Destroy them first
container-has-snapshots = the container has snapshots; `lxc-destroy -s -n { $value }` removes them too
container-no-snapshot = there is no snapshot `{ $value }`; `lxc-snapshot -n { $name } -L` lists them
container-mixed-backends = the original container uses { $value }, so its clone must too; use `-B { $value }`
container-no-terminal = that terminal is in use or does not exist; choose one from 0 to { $value } with `-t`
container-escape-key = `{ $value }` is not a letter; use, for example, `-e b` for Ctrl+b
container-set-var = `{ $value }` is not of the form NAME=VALUE
container-namespace = `{ $value }` is not a namespace; use MOUNT, PID, UTSNAME, IPC, USER, NETWORK or CGROUP
container-not-regex = `{ $value }` is not a valid regular expression
container-unknown-state = `{ $value }` is not a state; use one of { $states }
container-column = `{ $value }` is not a column; use any of { $columns }
container-brctl-usage = usage: brctl show [BRIDGE], addbr BRIDGE, delbr BRIDGE, addif BRIDGE PORT, delif BRIDGE PORT, stp BRIDGE on/off, setfd BRIDGE SECONDS
container-id-map = cannot write { $path }: { $why }. Only the ids in /proc/self/{ $file } can be mapped
container-absent = Terrarium does not have this LXC command; { $instead }
container-absent-checkpoint = `lxc-freeze` suspends a container, and `lxc-snapshot` saves its files
container-absent-device = a container has a fixed set of devices, but lxc.mount.entry can bind any file
container-absent-unshare = use `unshare -m -p -f COMMAND`
container-absent-update-config = old keys such as lxc.rootfs and lxc.network.type work without conversion
container-absent-usernsexec = use `unshare --map-root-user COMMAND`

# Templates and images.
container-image-made = Built a small image that resembles { $value }, from { $tools ->
        [busybox] BusyBox
       *[host] the host's own programs
    }.
    Nothing was downloaded, and it is not a complete { $value } system.
container-ubuntu-user = The default user is `ubuntu`, with the password `ubuntu`.
container-no-template = there is no template `{ $value }`; use one of: { $templates }
container-no-distribution = a world cannot download `{ $value }`; use one of: { $all }
container-other-release = warning: { $value } is not available without a network; making { $made } instead
container-template-options = warning: these template options are ignored: { $value }
container-create-backend = `-B { $value }` is not supported; omit it. For a layered container, use `lxc-copy -s -B overlay` or `-B aufs`
container-local-which = name an archive: lxc-create -t local -n NAME -- --fstree ROOTFS.tar
container-oci-which = name an image: lxc-create -t oci -n NAME -- --url oci:DIRECTORY[:TAG], or a tar file
container-oci-registry = a world has no network and cannot fetch { $value }; run `docker save -o image.tar IMAGE` on the host and use that file
container-oci-not-image = this is not an image: it has neither index.json (OCI) nor manifest.json (docker save). For a plain root file system, use `-t local`
container-oci-no-tag = the image has no tag `{ $value }`; omit the tag to use the first one
container-oci-platform = the image has no variant for linux/{ $value }; save it again for that platform
container-oci-layer-count = the image has { $value } layers; it must have between 1 and { $most }
container-oci-diff-ids = the image is damaged: its manifest and its configuration list different numbers of layers; save it again
container-oci-not-sha256 = the image uses the digest `{ $value }`, but only SHA-256 digests can be verified
container-oci-missing = the image is incomplete: { $value } is missing; save it again
container-oci-outside = the image refers to { $value }, which is not a regular file inside the image
container-oci-json = the image is damaged: { $value }: { $why }
container-oci-digest = the image is damaged: { $value } should have the digest { $stated } but has sha256:{ $computed }; save it again
container-oci-variable = the image sets the variable `{ $value }`, which is not of the form NAME=VALUE
container-oci-user = warning: the image names the user `{ $value }`, but its program runs as root; set lxc.init.uid to change that
container-oci-made = { $layers ->
        [one] The image's layer is a read-only branch
       *[other] The image's { $layers } layers are read-only branches
    } of a union. The container writes to its own branch.
container-archive-too-large = the contents exceed the limit of { $value }
container-archive-invalid = cannot unpack it as a tar archive: { $value }
container-no-decompressor = { $value } needs the program { $program }; install it on the host, or compress the file with gzip

# Package managers.
package-usage = Usage in a world: { $value }
package-nothing-to-do = Nothing to do: a world has no package repositories.
package-present = { $value } is already installed ({ $commands }).
package-installed = Installed { $value } ({ $commands }).
package-unneeded = Skipped { $value }: it has no commands, and a world does not need it.
package-removed = Removed { $value }.
package-not-installed = { $value } is not installed, so it was not removed.
package-permanent = { $value } cannot be removed: it is part of the image or of the host.
package-failed = cannot change the package { $value }: { $why }
package-description = provides { $value }
package-not-on-host = a world has no network, and the host does not have this package. Install it on the host and try again.
package-lacks-command = a world has no network, and the host does not have the command `{ $value }`. Install it on the host and try again.
package-no-sshd = `ssh` and `scp` reach every server and running container without this package, so you can skip it.
package-server-only = this package's commands work only on a server, not in a container.
