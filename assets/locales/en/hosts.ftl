# Real machines: the hosts file, the checks before a run, and the clean-up.

## The hosts file

hosts-no-file = the hosts file { $path } does not exist; create it with one line for each server, such as `server1 = root@lab1.example.org`
hosts-bad-line = { $path }, line { $line }: { $problem }
hosts-line-name = `{ $word }` is not a server name; write a line such as `server1 = root@lab1.example.org` (server1 to server9)
hosts-line-repeated = { $word } is listed twice; remove one of the lines
hosts-line-empty = { $word } has no value; write it after `{ $word } =`
hosts-line-destination = `{ $word }` is not an SSH destination; write HOST, USER@HOST or ssh://USER@HOST:PORT
hosts-line-option = unexpected `{ $word }`; only one `address=IPV4` may follow the destination. Put SSH options in ~/.ssh/config
hosts-not-listed = { $path } does not list { $server }, which is needed; add a line such as `{ $server } = root@lab.example.org`

## Unsuitable hosts

hosts-needs-root = --real needs root, because real GlusterFS and LXC do. Run the command with sudo, or use --hosts FILE
hosts-no-login = cannot log in to { $host }: { $why }
    Check that `ssh { $destination } true` works without asking anything.
hosts-not-root = cannot run Bash as root on { $host }: { $why }
    Log in as root, or as a user who can use sudo without a password.
hosts-missing = programs are missing on { $host }: { $programs }
    Terrarium installs nothing. On Debian or Ubuntu, run: apt install { $packages }
hosts-in-use = { $host } is being used by another lab run ({ $owner }).
    If that run has crashed, run: terrarium real clean --hosts { $path }
hosts-has-volumes = refusing to use { $host }: it has GlusterFS volumes that Terrarium did not create ({ $volumes }). Use a host without volumes.
hosts-has-pool = refusing to use { $host }: it belongs to a GlusterFS pool that Terrarium did not create. Use a host without peers.
hosts-no-bridge = { $host } has no bridge lxcbr0, which containers need. On that host, run: systemctl start lxc-net
hosts-port-in-use = the lab needs TCP port { $port } on { $host }, but another program is using it. Stop that program or use another host.
hosts-no-address = cannot determine at which address the other servers reach { $host }. In the hosts file, end its line with `address=` and one of its IPv4 addresses ({ $usable }).
hosts-same-host = { $first } and { $second } have the same address, { $address }. Give each server its own host, or use --real to run them all on one computer.
hosts-no-route = { $from } cannot connect to { $to }. Allow TCP ports 23790, 23800 and 24007-24199 between the hosts, or choose another network with `address=` in the hosts file.

## The plan

hosts-plan-heading = These are real machines, not a sandbox. Commands will run as root on:
hosts-plan-host = {"  "}{ $host }, address { $address }
hosts-plan-machine = Terrarium installs nothing. It will:
    - keep the lab's files in { $directory } on each host, and run
    {"  "}the lab's processes in their own namespaces and cgroup;
    - start an SSH server on port { $port } for logins between the lab's servers;
hosts-plan-gluster = - start GlusterFS on ports 24007 and 24100-24199, without authentication;
hosts-plan-lxc = - run containers on server1 and connect them to its bridge lxcbr0;
hosts-plan-etcd = - start etcd on ports 23790 and 23800, without authentication;
hosts-plan-stop-glusterd = - stop the unused glusterd on { $host }, and restart it afterwards;
hosts-plan-firewall = - add firewall rules when you partition the network. The rules never block
    {"  "}SSH, and expire after { $minutes } minutes.
hosts-plan-end = All of this is undone when the lab closes. After a crash, run:
    {"  "}terrarium real clean --hosts { $path }
hosts-plan-question = Continue? [y/N]
hosts-declined = nothing was changed on the hosts. To continue, answer y or pass --yes

## Running and cleaning up

hosts-cannot-start = cannot start the lab's machine on { $host }: { $why }
    The host needs Linux 5.13 or later with overlayfs, cgroup v2 and nftables, and must not be an unprivileged container.
hosts-failed = a command failed on { $host }: { $why }
hosts-unreachable = { $server } is unreachable: { $why }
hosts-no-reply = no reply
hosts-timed-out = a command on { $server } did not finish in time and was killed
hosts-no-such-server = this lab has no server named { $server }
hosts-io = cannot prepare the lab's machines: { $why }
hosts-both = { $first }
    { $second }
hosts-not-cleaned = a host was not cleaned: { $why }
    When the host works again, run: terrarium real clean --hosts { $path }
hosts-cleaned = { $host }: removed the lab run ({ $owner })
hosts-already-clean = { $host }: nothing to clean up
