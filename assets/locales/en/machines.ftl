# Servers and their system commands.

sandbox-cannot-open = cannot open the world
sandbox-ended-early = the world exited before it was ready; run `terrarium doctor` to find the cause
sandbox-program-replaced = the terrarium program was replaced while it was running; quit and start it again
sandbox-world = world { $name }
sandbox-not-running = it is not running; open it with `terrarium run --world { $name }`
sandbox-no-such-world = it does not exist; `terrarium worlds` lists all worlds
sandbox-directory-stream = it is a directory, which would give access to the host; redirect from a file instead
sandbox-no-id-mapping = its file system does not support ID-mapped mounts; start in a folder on another file system ({ $reason })
sandbox-cannot-migrate = cannot convert the saved world in { $folder }; nothing was deleted, and the next start will try again
sandbox-migration-leftover = Some files from an earlier release conflict with newer ones. They are kept in { $folder }.
server-range = no such server; the servers are server1 to server{ $last }
server-no-network = cannot create the network interface of { $name }: { $reason }
server-cannot-run = cannot run `{ $command }`: { $reason }
reopen-no-command = its command line was not recorded
reopen-silent-exit = it exited without an error message
reopen-timeout = it did not respond within { $seconds } s

system-not-on-host = { $program } is not installed on the host; install it there, outside Terrarium
system-not-a-server = this command works only on a server of a world
system-cannot-write = cannot write { $path }: { $reason }
system-no-module = cannot load { $name }: a world cannot load kernel modules, and the labs do not need any
system-no-selinux = nothing was changed: servers in a world have no SELinux policy
system-no-repositories = No repository was added: a world has no internet access, and the packages for the labs are built in.
hostnamectl-usage = usage: hostnamectl [set-hostname NAME]; NAME has at most 64 letters, digits, dots and hyphens
editor-none = the host has no text editor; change files with `sed -i` or `cat > FILE` instead
editor-replaced = not installed on the host; using { $editor } instead
editor-vi = In vi, press i to type and Esc to stop typing. Then :wq saves and quits, and :q! quits without saving. Press Enter to continue.
sudo-no-user = user { $user } does not exist; omit the user name to run as root
sudo-same-id = cannot switch to the user ID of { $user } here; only USER and HOME change
sudo-cannot-return = cannot become root again, because a world has no setuid programs; type `exit` to return to the root shell

ssh-usage = usage: ssh [USER@]HOST [COMMAND]
ssh-unknown-host = Could not resolve hostname { $host }. Use server1 to server{ $last }, a container, or a name from /etc/hosts.
ssh-server-off = connect to host { $host } port 22: No route to host. Turn it on with `lab start { $server }`.
ssh-container-off = container { $name } is not running; start it with `lxc-start -n { $name }`
ssh-no-user = container { $name } has no user { $user }, so you are logged in as root
ssh-no-forwarding = port forwarding is not supported; connect to the server's address directly
ssh-no-key-needed = No key was copied: `ssh { $host }` already works without a key or password.
scp-usage = usage: scp [-rp] [HOST:]SOURCE... [HOST:]TARGET
scp-no-such-file = { $path }: No such file or directory
scp-not-a-directory = { $path }: Not a directory
scp-needs-recursive = { $path }: not a regular file; use -r to copy a directory

power-usage = usage: shutdown [-h|-r] now, poweroff, or reboot
power-nothing-scheduled = No shutdown is scheduled: in a world, a shutdown always happens at once.
power-no-delay = delays are not supported; shutting down now
power-home-server = only the GlusterFS services of server1 were stopped, because your shell runs on that server
power-off = { $server } is off; `lab start { $server }` turns it on

systemctl-usage = usage: systemctl start|stop|restart|reload|status|enable|disable|is-active|is-enabled UNIT; `systemctl` alone lists the units
service-usage = usage: service UNIT start|stop|restart|reload|status
systemctl-no-unit = Failed to { $verb } { $unit }: Unit { $unit } not found. `systemctl` lists the units of a world.
systemctl-unknown-verb = Unknown command verb { $verb }. See `systemctl --help`.
systemctl-glusterd-failed = Failed to start glusterd; see /var/log/glusterfs/glusterd.log
systemctl-bricks-start = this unit does not start bricks; use `gluster volume start VOLUME force` or `systemctl restart glusterd`
systemctl-built-in = this service is built into the world and continues to work
systemctl-still-running = the service is still running after { $seconds } s; end it with `kill -9`

disk-formatted = { $device } is a simulated disk (a folder); it is now empty, with type { $type } and size { $size }.
disk-already-partitioned = Nothing was changed: /dev/sdb is a simulated disk and already has one partition. Continue with `mkfs.xfs /dev/sdb1`.
disk-no-such-device = { $device } does not exist; each server has one spare disk, /dev/sdb1
disk-mkfs-usage = usage: { $program } /dev/sdb1; only the spare disk can be formatted
disk-lsblk-usage = usage: lsblk [-f] [/dev/sdb]; the disk is simulated, so other options are not supported
disk-unknown-type = unsupported file system type { $type }; use xfs or ext4
disk-is-mounted = /dev/sdb1 is already mounted on { $path }; unmount it first
disk-has-file-system = /dev/sdb1 appears to contain an existing filesystem ({ $type }). Use the -f option to erase it.
disk-bad-size = invalid size { $size }; use a size from 1M to 1G
disk-not-in-fstab = /dev/sdb1 is not in /etc/fstab; name a mount point too
disk-not-formatted = /dev/sdb1 has no file system; create one with `mkfs.xfs /dev/sdb1`
disk-wrong-type = wrong fs type: /dev/sdb1 contains { $type }, not { $asked }
disk-no-mount-point = { $path }: mount point does not exist; create it with `mkdir -p`
disk-no-lvm = LVM is not supported, because the disk is simulated; format it directly with `mkfs.xfs /dev/sdb1`
disk-no-loop-devices = a world has no loop devices; use the spare disk instead: `mkfs.xfs /dev/sdb1`, then `mount /dev/sdb1 DIR`

firewall-unsupported = `{ $option }` is not supported or lacks a value; a rule can match addresses, interfaces, protocols, ports and connection states
firewall-bad-value = invalid value `{ $value }` for { $option }
firewall-unknown-target = target { $target } is not supported; use ACCEPT, DROP or REJECT
firewall-no-target = the rule has no action; add one, such as `-j DROP`
firewall-ports-need-protocol = a port needs a protocol; add `-p tcp` or `-p udp`
firewall-too-many-rules = a server can have at most { $limit } rules; delete some first
firewall-kernel = the kernel refused the nftables rules ({ $reason }); to cut a link, use `lab cut server1 server2`
iptables-usage = usage: iptables -A|-I|-D|-C CHAIN [-s ADDRESS] [-d ADDRESS] [-p tcp --dport PORT] -j ACCEPT|DROP|REJECT, iptables -L|-S|-F [CHAIN], or iptables -P CHAIN ACCEPT|DROP
iptables-only-filter = only the filter table is supported; servers and containers reach each other without NAT
iptables-only-built-in-chains = only the chains INPUT, FORWARD and OUTPUT are supported; put the rule in one of them
iptables-index-too-big = Index of insertion too big. Use -A to add the rule at the end.
firewalld-usage = usage: firewall-cmd [--zone=ZONE] [--permanent] --add-KIND=VALUE|--remove-KIND=VALUE|--list-all|--reload|--state|--panic-on|--panic-off; KIND is port, service, source or rich-rule
firewalld-not-running = FirewallD is not running; start it with `systemctl start firewalld`
firewalld-bad-port = invalid port `{ $value }`; use a form such as 24007/tcp or 49152-49251/tcp
firewalld-open-by-default = note: in a world, all ports are open until a rule drops or rejects traffic
ufw-usage = usage: ufw enable|disable|reload|reset|status, or ufw [delete] allow|deny|reject followed by PORT[/tcp] or `from ADDRESS [to any port PORT]`
ufw-no-such-rule = no such rule; `ufw status` lists the rules
