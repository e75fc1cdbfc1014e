title: How GlusterFS works
asks: How GlusterFS and AUFS work, what their features are, and how they are used
explain: >-
  Explain in your own words how GlusterFS works. How does it find a file without a metadata server?
  Which layers does a write pass through? Then explain how to use GlusterFS: which commands create,
  start, mount and expand a volume?
about: |
  GlusterFS combines directories on several servers, called **bricks**, into one file system, called
  a **volume**. No server keeps a list of where the files are. In this lab you examine a running
  volume to see how GlusterFS manages without such a list. The topics are the elastic hash, link-to
  files, gfids, the path of a write, and how replicas record missed writes. In each step you first
  make a prediction, and then inspect the bricks.

  Your shell is on server1, and `ssh server2 COMMAND` runs a command on server2. GlusterFS stores
  its metadata in extended attributes, which `getfattr` displays.

steps:
  namespace:
    title: One namespace
    goal: |
      Mount the volume gv0 on /mnt/gv0, write twelve files, and see which servers store them.

      A **brick** is a directory in which a server stores files for GlusterFS, and a **volume** is a
      file system made of bricks. gv0 has the brick /data/brick1/gv0 on each of three servers. gv0
      was created without `replica`, so it is a **distributed** volume.
    do:
      - Mount the volume.
      - Write twelve files.
      - List the three bricks.
    hints:
      - A brick is an ordinary directory, so `ls` shows what it stores.
      - In the output of `mount`, a volume has the type `fuse.glusterfs`.
    debrief: |
      The mount shows all the files in one directory: this is the **global namespace**. Each file is
      stored whole on exactly one brick. There is no metadata server and no master, so how does a
      client know which brick to ask? The next step answers this question.

      Each file has only one copy here. If a server fails, its files are unavailable until the
      server returns. A distributed volume adds capacity, not fault tolerance.
    says:
      mounted: The volume is mounted on /mnt/gv0 (fuse.glusterfs).
      mounted-saw: The volume is not mounted on /mnt/gv0.
      mounted-look: '`mount`'
      twelve: There are twelve files on the mount.
      twelve-saw: Some files are missing.
      twelve-look: '`ls /mnt/gv0`'
      once: Each file is on exactly one brick.
      once-saw: Some files are missing from the bricks, or are on more than one.
      once-look: '`for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`'
      bound-the-brick: >-
        You mounted **the directory of one brick** on /mnt/gv0, not the volume. All the files stay
        on server1, and the other servers never see them.
      another-volume: A different volume is mounted on /mnt/gv0. This step uses gv0.
      not-mounted: >-
        Nothing is mounted on /mnt/gv0, so you wrote to an ordinary directory of server1. Mount the
        volume before you write.
      put-there: >-
        A file was written directly into a brick, so two bricks have the same file name. Remove the
        file that was written directly.
      into-the-brick: >-
        All twelve files were written directly into one brick, so clients might not find them. Write
        to /mnt/gv0 instead.
      too-few: >-
        Write all twelve files. With fewer files, all of them could land on one brick by chance.
    predict:
      share:
        ask: You write twelve files to the mount. How many of them end up on the brick of server1?
        options:
          all: all twelve
          some: some of them
          none: none
        against: Compare the three bricks. Is any file on two bricks?
        because: Each file's name determines its brick, so each brick gets a share of the files.

  hash:
    title: The elastic hash
    goal: |
      **Predict** where a file named `{name}` will be stored: compute the hash of its name, and find
      the brick whose range contains that hash. Then write the file to /mnt/gv0 and check.

      Each brick is assigned a range of hash values. `gv0-client-0` is Brick1 of the volume,
      `gv0-client-1` is Brick2, and so on.
    do:
      - Compute the hash of the name.
      - Show which brick's range contains that hash.
      - See which server each brick is on.
      - Write the file.
      - List the bricks to check your prediction.
    hints:
      - Brick numbers start at 1, but the numbers in client names start at 0.
      - >-
        Many programs write `.{name}.x7Qf2a` first, and rename it when it is complete. What would
        happen if the two names belonged to different bricks?
    debrief: |
      GlusterFS computes a 32-bit Davies–Meyer hash of the **file name**, and the bricks' ranges
      cover all hash values. Every client therefore computes the same location and asks just one
      brick. This is the **elastic hash**. There is no central table that could fill up, get lost or
      become a bottleneck.

      Each directory has its own assignment of ranges, called its **layout**, so `index.html` does
      not land on the same brick in every directory. For a temporary name such as `.{name}.x7Qf2a`,
      only `{name}` is hashed, so the file is already on the right brick when it gets its final
      name.

      *On a real machine*, root can ask the mount for a file's location with
      `getfattr -n trusted.glusterfs.pathinfo -e text /mnt/gv0/{name}`.
    says:
      hashed: '{name} is only on the brick whose range contains its hash.'
      hashed-saw: The file is not on the brick that its hash selects, or is also on another brick.
      hashed-look: '`lab hash {name} /mnt/gv0`'
      through: '{name} was written through the volume, on /mnt/gv0.'
      through-saw: >-
        The file has not been written through the volume. Writing directly into a brick does not
        count.
      elsewhere: >-
        {name} is not on the brick that its hash selects. Either the file was written directly into
        a brick, or it was renamed (renaming does not move data). Write to /mnt/gv0/{name} instead.
    predict:
      where:
        ask: Which server's brick will store `{name}`?
        against: >-
          The name's hash is not in the range of the server that you chose. See
          `lab hash {name} /mnt/gv0`.
        because: >-
          The range of that server's brick contains the name's hash, as `lab hash {name} /mnt/gv0`
          shows.
      temporary:
        ask: Does `.{name}.x7Qf2a` belong to the same brick as `{name}`?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          A name of the form `.NAME.SUFFIX` is hashed as `NAME`, so that the temporary files of
          programs such as rsync land on the right brick.

  link-to:
    title: 'Renaming: the link-to file'
    goal: |
      Rename `{note}.txt` to `{note}.old` on /mnt/gv0, and see what changes on the bricks.

      The old name hashes to server2, which stores the file. The new name hashes to server1.
    do:
      - See which brick the new name belongs to.
      - Rename the file on the mount.
      - Compare the bricks of server1 and server2.
      - Read the attribute of the new file on server1.
    hints:
      - Renaming a terabyte file should be as fast as renaming an empty one.
      - Look at the mode (`---------T`) and the size (0) of the file on server1.
    debrief: |
      A new name has a new hash, so clients ask a different brick. But **a rename never moves
      data**. Instead, the new name's brick gets a **link-to file**, an empty file with the mode
      `---------T`. The link-to file's attribute `trusted.glusterfs.dht.linkto` names the brick that
      has the data. A client follows this pointer, at the cost of one more round trip.

      The mount never shows link-to files. Link-to files are also created when a brick is full, and
      when the ranges have changed but the files have not moved yet. A `rebalance` moves each file
      to the brick that its name hashes to.
    says:
      stays: The data is still on server2, under the new name.
      stays-look: '`ssh server2 ls -l /data/brick1/gv0`'
      pointer: server1 has a link-to file that points to gv0-client-1 (server2).
      pointer-saw: There is no link-to file.
      pointer-look: '`ssh server1 ls -l /data/brick1/gv0`'
      other-name: The file is now called {saw:output}, but this step uses the name {note}.old.
      removed: The file was deleted. In this step, you only need to rename the file.
      copied: >-
        You **copied** the file and deleted the original. The copy is a new file on server1, so no
        link-to file is needed. Use `mv` on the mount instead.
      in-the-brick: >-
        You renamed the file directly in the brick of server2. Clients look for `{note}.old` on
        server1, which has no link-to file. Rename the file on /mnt/gv0 instead.
    predict:
      data:
        ask: Where is the file's data after the rename?
        options:
          stay: it stays on server2
          move: it moves to server1
        because: Moving the data could take hours, while creating a link-to file takes one message.

  gfid:
    title: Plain files and .glusterfs
    goal: |
      Find the **second name** of `{note}.txt` on the brick of server2, and write its full path into
      /srv/handle.

      GlusterFS identifies each file by a unique id, its **gfid**. A file with the gfid `a1b2c3d4-…`
      also appears in its brick as `.glusterfs/a1/b2/a1b2c3d4-…`. Work out the last command
      yourself. It has the form `echo /data/brick1/gv0/.glusterfs/… > /srv/handle`.
    do:
      - Show the file's inode number and link count on the brick.
      - Show its gfid.
      - Find the other name of the same inode.
    hints:
      - >-
        The two subdirectories are named after digits 1–2 and 3–4 of the gfid: `.glusterfs/a1/b2/`.
      - >-
        `ssh server2 find /data/brick1/gv0/.glusterfs -samefile /data/brick1/gv0/{note}.txt` prints
        the path.
    debrief: |
      **A brick stores plain files**, so `cp` can rescue your data even without GlusterFS. The
      metadata is in extended attributes and in `.glusterfs`, where each file has a hard link named
      after its gfid. (Directories get a symbolic link.) A brick can thus find a file by its gfid in
      one step, and a rename does not affect clients that have the file open.

      If you delete a file **directly** from a brick, its hard link in `.glusterfs` remains. The
      file therefore still uses disk space, and can even reappear.
    says:
      handle: /srv/handle contains the path of {note}.txt under .glusterfs.
      handle-saw: >-
        The path is missing or wrong. Omit the server name, and start with
        /data/brick1/gv0/.glusterfs/.
      handle-look: '`cat /srv/handle`'
      the-name: >-
        You entered the file's ordinary name. Its **second** name is its gfid, under
        /data/brick1/gv0/.glusterfs.
      the-mount: >-
        The mount hides .glusterfs. The second name is on the **brick** of server2, under
        /data/brick1/gv0/.glusterfs.
      another: >-
        The path that you entered belongs to a different file: compare the inode numbers with
        `ls -li`. The path must end with the whole gfid, as in `.glusterfs/a1/b2/a1b2c3d4-…`.
    predict:
      links:
        ask: How many names (hard links) does the file have on its brick?
        against: '`ls -l` on the brick shows the link count after the permissions.'
        because: The file has its ordinary name, and a link under .glusterfs named after its gfid.
      lost:
        ask: >-
          If you run `rm` on {note}.txt in the brick of server2, is the file's data removed from
          that server's disk?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          Only one name is removed. The link under .glusterfs still refers to the inode, so the data
          stays.

  grow:
    title: Expanding the volume
    goal: |
      Add a third brick to gv0 while it is mounted, and see when that brick receives files.

      The volume has 24 files on two bricks, on server1 and server2.
    do:
      - Add the brick.
      - Look at the ranges. Which range does gv0-client-2 have?
      - Reassign the ranges and move the files.
      - Once files have moved, show the progress.
    hints:
      - >-
        A directory gets its layout when it is created. The root directory was created when there
        were two bricks.
      - >-
        `rebalance gv0 fix-layout start` only reassigns the ranges. `rebalance gv0 start` also moves
        the files.
    debrief: |
      At first a new brick gets **no files** in existing directories, because their layouts assign
      all hash values to the old bricks. A rebalance first rewrites the layouts (`fix-layout`), and
      then moves each file whose hash now belongs to another brick. Going from two bricks to three
      moves a third of the files. With `hash mod N`, two thirds would move.

      The volume stayed in use throughout. A file that is being moved is read from its old brick
      until the new copy is complete.
    says:
      three: gv0 has three bricks.
      three-saw: gv0 does not have three bricks.
      three-look: '`gluster volume info gv0`'
      moved: The rebalance has moved files.
      moved-saw: No file has moved yet.
      moved-look: '`gluster volume rebalance gv0 status`'
      there: The third brick stores some of the files.
      there-saw: The third brick has none of the {fruit} files.
      there-look: '`gluster volume rebalance gv0 status`'
      whole: All 24 files can be read on the mount.
      whole-saw: A file is missing or empty.
      whole-look: '`grep -c . /mnt/gv0/*`'
      made-anew: >-
        You deleted gv0, which interrupted its users. In this step, add a brick **while the volume
        is running**.
      layout-only: >-
        `fix-layout` reassigned the ranges, so **new** files can go to server3. Now move the
        existing files too.
      not-rebalanced: >-
        The brick was added, but no directory's layout includes it: the ranges of server1 and
        server2 still cover all hash values.
    predict:
      fresh:
        ask: After `add-brick` alone, will any new files in /mnt/gv0 go to server3?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          The root directory's layout was written for two bricks. The range of server3 is empty
          (00000000-00000000).
      mount:
        ask: Do clients have to mount the volume again to use the third brick?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          The management daemon, glusterd, notifies every client of the change, and the clients load
          the new configuration without a remount.

  path:
    title: The path of a write
    goal: |
      Create a volume `gv1` with three replicas (copies of each file), and mount it on /mnt/gv1.
      Then follow **one write** to the three disks, at a tenth of normal speed.

      A GlusterFS client is a stack of modules called **translators**. Each translator has one job:
      distribute (dht) chooses the location, replicate (afr) makes the copies, and protocol/client
      sends the requests.
    do:
      - Create a volume with three replicas.
      - Start it.
      - Mount it.
      - Slow the world down.
      - Write a file, and watch the request in the diagram.
      - Return to normal speed.
    hints:
      - Which translator knows that there are copies?
      - The client has its own connection to every brick.
    debrief: |
      The program calls write(2). The kernel's **VFS** passes the call to **FUSE**, which forwards
      it through /dev/fuse to the client process. There, **write-behind** batches small writes,
      **dht** picks the location, **afr** locks the file and turns one write into three, and three
      **protocol/client** translators send the writes. On each brick, the lowest translator,
      **posix**, calls pwrite(2) on a plain file.

      The **client** does the distributing and replicating. The server in the mount command only
      supplies the volume's configuration (the volfile), so that server is not a bottleneck, and the
      mount keeps working if the server fails later.
    says:
      replica: There is a volume with three replicas (1 x 3 = 3).
      replica-saw: No volume has three replicas.
      replica-look: '`gluster volume info`'
      way: A write reached the disks while the world was slowed down.
      way-saw: Nothing has been written at the slower speed yet.
      way-look: Run `lab speed 0.1`, then write.
      too-fast: >-
        You wrote at normal speed, which is too fast to follow. Slow the world down, write again,
        and only then run `lab speed 1`.
      not-three: >-
        Your volume does not keep three copies of each file. Create it with `replica 3` and three
        bricks.
      marked: >-
        These directories were bricks of a volume that has been deleted. Add `force` to reuse them.
      past-the-volume: >-
        The file is only on the brick of server1. The write bypassed the volume, so no translator
        copied the file. Mount the **volume** with `mount -t glusterfs`, and write through that
        mount.
    predict:
      three:
        ask: Which translator turns one write into three?
        options:
          dht: distribute (dht)
          afr: replicate (afr)
          client: protocol/client
          posix: storage/posix
        against: One translator chooses the location, one makes copies, one sends, and one stores.
        because: >-
          The replicate translator, also called AFR (automatic file replication), makes the copies.
          It runs in the client.
      by-server1:
        ask: >-
          The mount command names server1. Does the data for server3 pass through server1's daemons?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          The client is connected to every brick. server1 only supplied the volume's configuration.

  pending:
    title: Recording missed writes
    goal: |
      Kill the brick of {victim}, change `{name}`, and read what the other two bricks have recorded.

      gv1 has three replicas and is mounted on /mnt/gv1. The attribute `trusted.afr.gv1-client-N`
      counts the changes that brick N has missed (N starts at 0). The attribute's 24 hex digits are
      three counters of 8 digits each: **data**, **metadata** and **entry**.
    do:
      - Kill the brick, and leave it down.
      - Change the file.
      - Read the counters on all three bricks.
    hints:
      - A brick that is down cannot record anything. Which bricks saw the write?
      - >-
        A write changes data, `chmod` changes metadata, and creating a file changes a directory's
        entries.
    debrief: |
      GlusterFS uses neither clocks nor version numbers to find the newest copy. Before a write, the
      replicate translator marks the file as dirty on every brick. Afterwards, each brick that
      completed the write increments a **pending counter** for each brick that missed it. A brick's
      copy is up to date if no other brick has a nonzero counter for that brick. Healing therefore
      does not have to compare contents.

      If you run `lab start {victim}`, the self-heal daemon copies the missed data and clears the
      counters. If two copies mark **each other** as out of date, the file is in split-brain. The
      next lab covers healing and split-brain.
    says:
      another-brick: >-
        The brick of another server is down. In this step, only the brick of {victim} should be
        down, so restart the other bricks first.
      noted: The two surviving bricks have pending counters for the brick of {victim}.
      noted-saw: Neither surviving brick has a pending counter yet.
      noted-look: >-
        `ssh server1 getfattr --absolute-names -d -m trusted.afr -e hex /data/brick2/gv1/{name}`
      only-the-manager: >-
        You stopped **glusterd**, the management daemon. The brick process of {victim}, glusterfsd,
        is still running and received the write. Kill the brick instead.
      nothing-missed: >-
        The **content** of `{name}` has not changed since the brick went down, so the brick
        has missed no data.
    predict:
      where:
        ask: The brick of {victim} misses a write. Which bricks record the missed write?
        options:
          survivors: the two that are running
          victim: the brick of {victim}
          all: all three
        against: A brick can only record a write that it received.
        because: >-
          Only the bricks that received the write know about it. Each of those bricks stores a
          pending counter on its own copy of the file.
      counter:
        ask: Which of the three counters is not zero after `echo {m} > {name}`?
        against: The file already existed, and its name and permissions have not changed.
        because: Only the content of an existing file was changed.
