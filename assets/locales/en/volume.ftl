# Volume mounts and bricks.
brick-cannot-open = cannot open the brick directory { $path }: { $why }
brick-cannot-prepare = cannot set up the brick { $path }: { $why }. A brick must be on a writable file system that supports extended attributes.
brick-cannot-upgrade = cannot upgrade the brick { $path } from an earlier release: { $why }. The brick's files are intact; fix the cause and start the volume again.
brick-of-another-volume = { $path } is a brick of another volume. Use another directory, or run `setfattr -x trusted.glusterfs.volume-id { $path }` to reuse this directory.
volume-access-refused = Authentication failed: volume { $volume } does not accept clients from { $machine }. Check `gluster volume get { $volume } auth.allow` and `auth.reject`.
volume-bad-timeout = `{ $value }` is not a valid timeout. Use a number of seconds from 0 to 86400.
volume-create-mount-point = Create it with `mkdir -p { $path }`.
volume-dead-mount = This path is still mounted, but its client process has died. Run `umount { $path }` first.
volume-no-mount-point = no mount point was given
volume-no-subdirectory = cannot mount the directory { $path } of the volume: { $why }. Mount the whole volume and create the directory first.
