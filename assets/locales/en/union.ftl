# The union mount.

union-unknown-permission = unknown branch permission "{ $word }"; using ro
union-attribute-inapplicable = branch attribute +{ $word } does not apply to this permission and is ignored
union-attribute-unsupported = branch attribute +{ $word } is not supported and is ignored
union-unknown-option = unsupported option "{ $option }"; branches are written as dirs=DIR:DIR (see mount.aufs --help)
union-option-ignored = ignoring the unsupported option "{ $option }"
union-nodirperm1 = nodirperm1 has no effect: the union checks a directory's permissions only in the topmost branch that has the directory
union-needs-directory = "{ $option }": expected a directory, as in append:/dir=ro
union-needs-value = "{ $option }": expected a value after "="
union-bad-add = "{ $option }": expected add:INDEX:DIR[=PERM]
union-bad-mod = "{ $option }": expected mod:DIR=PERM
union-bad-udba = "{ $option }": expected none, reval or notify
union-bad-cpup = "{ $option }": expected tdp, bup or bu
union-bad-diropq = "{ $option }": expected diropq=a or diropq=w
union-bad-droplvl = "{ $option }": expected a level from 1 to 3, or from -1 to -3
union-bad-seconds = "{ $option }": expected 0 to 3600 seconds
union-bad-threshold = "{ $option }": expected a threshold in bytes, as in mfsrr:1048576
union-bad-create = "{ $option }": expected tdp, rr, mfs, pmfs, tdmfs, mfsrr or pmfsrr
union-no-branch = no branches were given; list them as in -o br=/rw:/ro
union-bad-index = the branch index must be between 0 and { $last }
union-read-only-fs = { $path } is on a read-only file system and cannot be rw; use =ro
union-not-a-branch = { $path } is not a branch of this union; `lab union` lists the branches
union-last-branch = { $path } is the last branch and cannot be removed; unmount the union instead
union-not-writable = cannot write to { $path }: { $why }; use =ro to make this branch read-only
union-overlap = { $path } overlaps the branch { $other }; choose directories that do not contain each other
union-writable-root = / contains the other branches, so it must be read-only; use /=ro
union-duplicate-branch = { $path } is already a branch; list each directory once
union-too-many-branches = a union can have at most { $limit } branches
union-branch-busy = { $path } is in use: { $user } is open, is memory-mapped or is the working directory of a process; close it and try again
union-deleted-file = a deleted file
union-branch-open = cannot open the branch { $path }: { $why }
union-branch-not-directory = the branch { $path } is not a directory
union-branch-in-mount-point = the branch { $path } is the mount point or is inside it; choose another mount point
union-mount-needs-root = { $why }; mount as root, or inside a world (`terrarium run`)
union-mount-failed = mount(2) failed: { $why }
union-remount-busy = { $why }; close the files that are open for writing and try again
union-passthrough-kernel = passthrough: this kernel does not support it (Linux 6.9 with CONFIG_FUSE_PASSTHROUGH is needed); mount without this option
union-passthrough-root = passthrough: only the host's root user can use this option, and only outside a world; mount without this option
union-passthrough-busy = a file is open with passthrough; close it and try again
union-mount-only = { $option } cannot be added by a remount; unmount the union and mount it with this option
union-unknown-query = unknown query `{ $query }`; the valid queries are `union`, `server PATH` and `check BRANCH`
union-not-mounted = { $path } is not a running union mount ({ $why }); `lab union` lists the unions
union-no-process = cannot start the mount process
union-process-exited = the mount process exited before it was ready
union-mount-point = cannot open the mount point: { $why }
union-mount-point-not-directory = the mount point is not a directory
union-no-fuse = cannot open /dev/fuse: { $why }; load the fuse module, or run `terrarium doctor` for advice
union-handshake = the FUSE handshake with the kernel failed: { $why }
union-starting = the union is still being mounted; try again
union-help =
    Examples:
      mount -t aufs -o br=/rw=rw:/ro=ro none /mnt
      mount -t aufs -o dirs=./Branch-0:./Branch-1:./Branch-2 none ./MountPoint
      mount -o remount,append:/more=ro /mnt
      mount -o remount,del:/more /mnt

    Usage: mount.aufs SOURCE TARGET [-sf] [-o OPTIONS]

    Options:
      br=DIR[=PERM][:DIR…]  branches, topmost first (also br:, dirs=)
      add:N:DIR  ins:N:DIR  append:DIR  prepend:DIR  del:DIR  mod:DIR=PERM
      PERM: rw ro rr  +wh +nolwh +coo_reg +coo_all +moo +icex
      create=tdp|rr|mfs[:SEC]|pmfs[:SEC]|tdmfs:LOW|mfsrr:LOW|pmfsrr:LOW
      cpup=tdp|bup|bu  udba=notify|reval|none  diropq=a|w  droplvl=1|2|3
      sum noplink shwh passthrough direct_create
      remount ro rw nosuid nodev noexec noatime
union-needs-operands = a source and a mount point are required
union-needs-list = -o needs a list of options
union-unknown-flag = unknown flag { $flag }
union-warning = warning: { $text }
union-no-cwd = cannot read the current directory: { $why }
umount-usage = a mount point is required: umount TARGET [-flnrv]
umount-busy = leave the directory and close its files, or use `umount -l`
