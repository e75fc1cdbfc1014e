title: 'GlusterFS: elastic volumes'
asks: How GlusterFS and AUFS work, what their features are, and how they are used
about: |
  A GlusterFS **volume** is a file system made of **bricks**, which are directories on the servers
  of a **pool**. In this lab you reshape a volume while it is in use: you add a server, expand the
  volume, move a brick, shrink the volume, remove the server and change an option.

  In every step, a background program appends a number to /mnt/gv0/counter twice a second, and logs
  failures in /srv/writer/errors. Your shell is on server1, and `ssh server4 COMMAND` runs a command
  on server4.

steps:
  add-server:
    title: Add a server
    goal: |
      Add server4 to the **pool**, the group of servers that can hold volumes.

      The volume gv0 spreads 24 files over three **bricks**: the directory /data/brick1/gv0 on
      server1, server2 and server3. A background writer keeps appending to /mnt/gv0/counter.
    do:
      - Look at the writer's latest numbers.
      - Add server4 to the pool.
      - List the bricks of the volume.
    hints:
      - A volume uses only the bricks that are listed in its definition.
    debrief: >-
      Joining the pool gives a server the configuration, but no data. Servers and volumes are
      managed separately, so each volume can use a different set of servers.
    says:
      writer: The writer has had no errors, and no number is missing from its file.
      writer-saw: A write failed, or /mnt/gv0/counter is incomplete.
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: >-
        The writer got an error, so the volume was unavailable for a while. This step must not cause
        an outage.
    predict:
      files:
        ask: Will server4 store any files of gv0 once it has joined the pool?
        options:
          'yes': 'yes'
          'no': 'no'
        because: It has no brick of gv0 yet.

  grow:
    title: Expand the volume
    goal: |
      Add a brick on server4 to gv0, and **rebalance** the volume, which moves each file to the
      brick that its name now hashes to. Watch the files move in the diagram.

      server4 is already in the pool, and the writer is running.
    do:
      - Add the brick.
      - Start the rebalance.
      - Once files have moved, show the progress.
      - List the new brick.
    hints:
      - >-
        Each brick is assigned a range of hash values. A file moves only if its hash now belongs to
        another brick.
    debrief: >-
      The rebalance gave the new brick a range of hash values, and moved only the files whose brick
      changed. The client switched to the new layout while it was running, so the writer noticed
      nothing.
    says:
      moved: The rebalance has moved files.
      moved-saw: No file has moved yet.
      moved-look: '`gluster volume rebalance gv0 status`'
      received: The brick of server4 stores some of the files.
      received-saw: That brick has none of the {fruit} files yet.
      received-look: '`gluster volume rebalance gv0 status`'
      writer: The writer has had no errors, and no number is missing from its file.
      writer-saw: A write failed, or /mnt/gv0/counter is incomplete.
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: >-
        The writer got an error, so the volume was unavailable for a while. This step must not cause
        an outage.
    predict:
      share:
        ask: How many of the 24 files will the rebalance move?
        options:
          none: none
          some: some of them
          all: all of them
        against: Compare the bricks before and after the rebalance.
        because: Only the files whose hash now belongs to another brick have to move.

  migrate:
    title: Move a brick to another server
    goal: |
      Replace the brick on server3 with a new one on server4, and wait until the new brick has all
      the files.

      In this step gv0 has three **replicas**: each of its three bricks holds a copy of every file.
      The writer is running.
    do:
      - Replace the brick.
      - Once healing has started, list the new brick.
    hints:
      - The old brick leaves the volume immediately. Where else are the files stored?
    debrief: >-
      `replace-brick` swaps in an empty brick and marks it as out of date. The self-heal daemon then
      fills it from the other two replicas. They are a majority, so they keep serving clients. The
      same command replaces a failed disk.
    says:
      replaced: gv0 has three running bricks, and one of them is on server4.
      replaced-saw: The brick has not been replaced yet.
      replaced-look: '`gluster volume status gv0`'
      healed: The new brick has all 24 files.
      healed-saw: Some files have not been copied yet.
      healed-look: '`gluster volume heal gv0 info`'
      writer: The writer has had no errors, and no number is missing from its file.
      writer-saw: A write failed, or /mnt/gv0/counter is incomplete.
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: >-
        The writer got an error, so the volume was unavailable for a while. This step must not cause
        an outage.
    predict:
      source:
        ask: Where does the new brick get its files from?
        options:
          old-brick: from the brick that it replaces
          replicas: from the other two replicas
          client: from the client's cache
        against: The command must also work when the old disk has failed.
        because: >-
          The old brick is removed immediately, and self-healing copies from the remaining replicas.

  shrink:
    title: Shrink the volume
    goal: |
      Remove the brick on server4 from gv0 **without losing a file**.

      gv0 is distributed over four bricks, so each file exists only once. `start` moves the brick's
      files away, and `commit` then removes the brick. `--mode=script` skips the confirmation
      prompt.
    do:
      - Start moving the brick's files.
      - Show the progress.
      - Once the status is "completed", remove the brick.
      - Confirm that all the files are still there.
    hints:
      - '`start` takes the brick''s hash range away and runs a rebalance.'
    debrief: |
      `remove-brick … start` gave the brick's hash range to the other bricks and moved its files
      there. `commit` then removed the empty brick. Before you commit, `stop` can cancel the
      removal.

      `remove-brick … force` skips the migration, so the brick's files disappear from the volume.
    says:
      complete: All 24 files can be read on the mount.
      complete-saw: Some files are missing.
      complete-look: '`ls /mnt/gv0`'
      forced: >-
        The brick was removed before its files had moved, so they are missing from the volume. Use
        `start`, wait, and then `commit`.
      writer: The writer has had no errors, and no number is missing from its file.
      writer-saw: A write failed, or /mnt/gv0/counter is incomplete.
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: >-
        The writer got an error, so the volume was unavailable for a while. This step must not cause
        an outage.
    predict:
      files:
        ask: After `start` and `commit`, where are the files that server4 stored?
        options:
          lost: they are no longer on the volume
          moved: on the other three bricks
        because: '`start` moves them before `commit` removes the brick.'

  remove-server:
    title: Remove the server
    goal: |
      Try to remove server3 from the pool, and then remove server4.

      gv0 has bricks on server1, server2 and server3, but none on server4.
    do:
      - Try to remove server3.
      - Remove server4.
      - List the members of the pool.
    hints:
      - What would happen to the files on the brick of server3?
    debrief: >-
      A server can leave the pool only when it has no bricks. To retire a server, first move its
      bricks with `replace-brick` or drain them with `remove-brick`, and then run `peer detach`.
    says:
      left: server4 is running but has left the pool, and the other servers are connected.
      left-saw: server4 is still a member, or a server is down.
      left-look: '`gluster pool list`'
      writer: The writer has had no errors, and no number is missing from its file.
      writer-saw: A write failed, or /mnt/gv0/counter is incomplete.
      writer-look: '`tail /srv/writer/errors /mnt/gv0/counter`'
      writer-failed: >-
        The writer got an error, so the volume was unavailable for a while. This step must not cause
        an outage.
    predict:
      busy:
        ask: Can a server leave the pool while it has a brick of a volume?
        options:
          'yes': 'yes'
          'no': 'no'
        because: The volume would lose that brick, so `peer detach` refuses.

  option:
    title: Change an option
    goal: >-
      Make gv0 read-only with the option `features.read-only`, and see what happens to the writer.
      Then reset the option, and write {n} to the file `{fruit}`.
    do:
      - Make the volume read-only.
      - Read the writer's last error.
      - Reset the option to its default.
      - Write a file.
    hints:
      - glusterd notifies bricks and clients whenever a volume's configuration changes.
    debrief: |
      The option took effect immediately, without a remount, and so did the reset.
      `gluster volume get gv0 all` lists all options, and `gluster volume info gv0` lists those that
      you have changed.

      Unlike the earlier steps, this one affected the writer, because the option is meant to block
      writes.
    says:
      refused: The writer got the error "Read-only file system".
      refused-saw: No write has been refused yet.
      writable: The volume is writable again.
      writable-saw: The volume is still read-only.
      writable-look: '`gluster volume get gv0 features.read-only`'
    predict:
      remount:
        ask: Do clients have to mount the volume again before the option affects them?
        options:
          'yes': 'yes'
          'no': 'no'
        because: glusterd sends the new configuration to the running processes.
