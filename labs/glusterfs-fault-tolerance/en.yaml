title: 'GlusterFS: fault tolerance'
asks: >-
  Install and configure GlusterFS with fault tolerance, and mount the distributed file system in an
  LXC container
about: |
  You will build a GlusterFS **volume**, a file system that spans three servers and keeps three
  copies of every file. Each server stores its copy in a directory called a **brick**. You then kill
  a brick to find out whether reads and writes continue, how the brick catches up, and what happens
  when a second brick fails. Finally, you cause and resolve a **split-brain** on a volume with two
  copies.

  Your shell is on server1, and `ssh server2 COMMAND` runs a command on server2.

steps:
  pool:
    title: Three servers, one pool
    goal: |
      Add server2 and server3 to the **pool** of server1. Your shell is on server1.

      A pool is a group of servers that trust each other and can share volumes. The management
      daemon, glusterd, is already running on all three servers.
    do:
      - Add server2.
      - Add server3.
      - List the members of the pool.
    hints:
      - '`gluster peer probe` adds one server at a time, and `gluster pool list` shows the members.'
      - A pool has no master. Every glusterd stores the same configuration.
    debrief: |
      Each server runs **glusterd**. These daemons are connected to each other and store the same
      configuration. There is no master and no metadata server, so there is no single point of
      failure, and you can run commands on any server.

      *On real machines*, install `glusterfs-server` on each server, start glusterd, and open port
      24007 and the ports from 49152 upwards between the servers.
    says:
      three: server2 and server3 are connected members of the pool.
      three-saw: At least one of the two servers is missing.
      three-look: '`gluster pool list`'
    predict:
      knows:
        ask: You run both probes on server1. Will server2 also know about server3?
        options:
          'yes': 'yes'
          'no': 'no'
        because: Every member of the pool is notified of every other member.

  create:
    title: A volume with three replicas
    goal: |
      Create and start a volume `gv0` that keeps three copies (**replicas**) of every file, one on
      each server.

      A server stores its copy in a directory called a **brick**. Here, each brick is
      /data/brick1/gv0.
    do:
      - Create the volume with three replicas on three bricks.
      - Start it.
      - List the volume's processes, one per brick.
    hints:
      - '`replica 3` means that three bricks store identical contents.'
      - If one of three copies is lost, the other two are still a majority.
    debrief: |
      `gluster volume info gv0` shows `1 x 3 = 3`: one replica set of three bricks. Each brick has
      its own process, **glusterfsd**, and each server runs a self-heal daemon. glusterd only
      manages the volume and never handles file data.

      Why not use two copies? If two servers lose contact, neither has a majority. They must either
      both stop, or risk accepting conflicting writes. The last two steps of this lab show such a
      conflict.
    says:
      replica: gv0 is a volume with three replicas (1 x 3 = 3).
      replica-saw: gv0 does not exist, or has a different layout.
      replica-look: '`gluster volume info gv0`'
      started: gv0 is started.
      started-saw: gv0 is not started.
      started-look: '`gluster volume info gv0`'
      servers: The three bricks are online, each on a different server.
      servers-saw: A brick is offline, or two bricks share a server.
      servers-look: '`gluster volume status gv0`'
      not-three: >-
        gv0 does not have **three copies on three servers**. Without `replica 3`, each file exists
        only once. With only two copies, or with two bricks on one server, one failure leaves no
        majority.
      taken: The directories for gv0 are already bricks of another volume.
      marked: >-
        These directories were bricks of a volume that has been deleted. Add `force` to reuse them.
      not-started: The volume exists but is not started, so it has no brick processes.
    predict:
      room:
        ask: With `replica 3` on three bricks of 10 GB each, how much data can the volume hold?
        options:
          '10': 10 GB
          '15': 15 GB
          '30': 30 GB
        against: Each file uses space on all three bricks.
        because: Every file is stored on all three bricks, so the capacity is that of one brick.
      survives:
        ask: How many servers can fail while the volume stays readable **and** writable?
        against: A write needs a majority of the three copies. Count how many copies would be left.
        because: A write needs two of the three copies, so the volume tolerates one failed server.

  mount:
    title: Mount the volume and write a file
    goal: Mount the volume on /mnt/gv0, and write something to a new file `{note}` there.
    do:
      - Mount the volume.
      - Write a file.
      - List the three bricks.
    hints:
      - The client, which is the process behind the mount, sends each write to every brick.
      - Write to /mnt/gv0, not to /data/brick1/gv0.
    debrief: |
      The server in the mount command only supplies the volume's configuration. After that, **the
      client talks directly to all three bricks**, and the client itself makes the copies.

      A brick contains plain files, which you can inspect with `ls` and `cat`. But **never write to
      a brick directly**: the volume does not know about such a change, and does not replicate it.

      *On a real machine*, install `glusterfs-client` to mount a volume. The client machine does not
      have to be one of the servers.
    says:
      mounted: The volume is mounted on /mnt/gv0 (fuse.glusterfs).
      mounted-saw: The volume is not mounted on /mnt/gv0.
      mounted-look: '`mount`'
      everywhere: '`{note}` was written through the volume, and is on all three bricks.'
      everywhere-saw: The file is empty, is not on every brick, or was not written via the mount.
      everywhere-look: >-
        `for s in server1 server2 server3; do ssh $s cat /data/brick1/gv0/{note}; done`
      one-too-high: >-
        You mounted the volume on /mnt, and that mount hides the directory /mnt/gv0. Unmount /mnt,
        then mount on /mnt/gv0.
      bound-the-brick: >-
        You mounted **the directory of a brick** on /mnt/gv0, not the volume. Files written there
        stay on this server and have no copies. This is a very common mistake.
      another-volume: A different volume is mounted on /mnt/gv0. This step uses gv0.
      not-through-the-volume: >-
        The file bypassed the volume, so it was not replicated. Mount the volume, and write the file
        again under /mnt/gv0.
    predict:
      copies:
        ask: How many bricks will store `{note}`?
        against: The number of copies was set by `replica` when the volume was created.
        because: With replica 3, all three bricks have the same contents.

  kill-brick:
    title: Kill a brick
    goal: |
      Kill the brick process of {victim}, then read and write while it is down.

      The volume is mounted on /mnt/gv0 and contains `{note}`.
    do:
      - List the brick processes. Y means online, and the last column is the PID.
      - Kill the brick of {victim}, as `kill -9` would.
      - Read a file.
      - Write a new file.
      - List the brick of {victim}.
    hints:
      - Kill glusterfsd (the brick), not glusterd (the management daemon).
      - In `gluster volume status gv0`, the line for {victim} should show N instead of Y.
    debrief: |
      One brick is down, but reads and writes continue, because two of the three bricks are a
      majority. To test fault tolerance, you must kill the **brick process**.
      `systemctl stop glusterd` would prove nothing: it stops only the management daemon, and the
      brick keeps serving.

      {victim} missed your write, and the other two bricks have recorded the missed write. The next
      step uses these records to repair the brick that is down.
    says:
      missed: The running bricks have recorded what {victim} missed.
      missed-saw: '{victim} has not missed anything yet.'
      missed-look: '`gluster volume heal gv0 info`'
      deleted: '`{note}` was removed from the volume, but this step needs it.'
      whole-server: >-
        You stopped the whole server {victim}, as in a power failure. In this step, kill only the
        brick process. Start the server again, then kill the brick.
      wrong-brick: >-
        The brick of another server is down. In this step, only the brick of {victim} should be
        down, so restart the other bricks first.
      only-the-manager: >-
        You stopped **glusterd**, the management daemon. The brick process, glusterfsd, is still
        running on {victim} and still receives data. Kill the brick instead.
      nothing-written: >-
        You have not written anything since the brick went down. Write a file to show that the
        volume tolerates the failure.
    predict:
      works:
        ask: With one brick down, can you still read and write?
        options:
          both: both work
          read: only reading works
          none: neither works
        against: Count the copies that are still available. Are they a majority?
        because: Two of the three copies are available, which is a majority.
      manager:
        ask: After the brick process of {victim} is killed, is its glusterd still running?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          The two are separate processes: glusterd manages the volume, and glusterfsd serves the
          data.

  heal:
    title: Self-healing
    goal: |
      Start the brick of {victim} again, and watch it catch up.

      The brick missed the file `{during}` while it was down. Do not copy anything yourself: the
      self-heal daemon copies the file.
    do:
      - >-
        While the brick is still down, list the entries that need healing. `/` is listed because
        that directory lacks the new file on one brick.
      - Start the missing bricks.
      - Once {during} is healed, confirm that each brick lists 0 entries.
      - List the brick of {victim}.
    hints:
      - Which bricks list entries in `heal info`?
      - Healing starts by itself within a few seconds.
    debrief: |
      When a write misses a brick, the client records the missed write on the bricks where the write
      **succeeded**: in the file's attribute `trusted.afr.gv0-client-N`, and in an index. When the
      brick returns, the self-heal daemon reads that index, copies each listed file from a good
      replica, and clears the records. Healing is thus incremental and runs in the background.

      You have now demonstrated fault tolerance: the volume kept working during a failure, and
      repaired itself afterwards.
    says:
      deleted: '`{during}` was removed from the volume, so there is nothing to heal.'
      healed: '{during} was copied from a good replica to {victim}.'
      healed-saw: '{during} has not been healed yet.'
      healed-look: '`gluster volume heal gv0 info`'
      zero: All three bricks are online, and nothing needs healing.
      zero-saw: Some entries still need healing, or a brick is offline.
      zero-look: '`gluster volume heal gv0 info`'
      copied-by-hand: >-
        You copied the file into the brick of {victim} yourself, so the **volume** has nothing left
        to heal. Just start the brick instead.
    predict:
      knows:
        ask: Where does GlusterFS record the writes that {victim} missed?
        options:
          survivors: on the two bricks that kept running
          victim: on the brick that was down
          nobody: nowhere; all files must be compared
        against: A brick can only record a write that it received.
        because: >-
          A brick that is down cannot record anything, so the bricks that received the write keep
          the record.

  quorum:
    title: Losing the quorum
    goal: Kill **two** of the three bricks. What can you still do with the volume?
    do:
      - Kill one brick.
      - Kill a second brick.
      - Try to read.
      - Try to write.
    hints:
      - >-
        The remaining brick has a complete copy, but how can the client know that this copy is the
        newest?
      - 'The volume needs a **quorum**: a majority of two out of three.'
    debrief: |
      One copy is not a majority (a **quorum**), so the volume stops serving and reports
      `Transport endpoint is not connected`. No data is lost, and the volume works again as soon as
      a second brick returns.

      The reason is the same as in Raft: if a minority accepted writes, the copies could diverge.
      Volumes with three replicas use `cluster.quorum-type auto` by default. Volumes with two
      replicas have no quorum by default, and the next step shows the consequence.
    says:
      refused: Reading {note} fails with "Transport endpoint is not connected".
      refused-saw: Reading does not fail with that error yet.
      refused-look: '`cat /mnt/gv0/{note}`'
      two-down: Two of the three bricks are down.
      two-down-saw: Exactly two bricks must be down when you check.
      two-down-look: '`gluster volume status gv0`'
      all-down: >-
        All three bricks are down, so nothing can work. Start them again, then kill only two.
      one-down: Only one brick is down, and the other two are still a majority. Kill a second brick.
    predict:
      read:
        ask: With only one brick left, can the volume be read?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          Without a majority, the client cannot know whether the remaining copy is the newest.
      write:
        ask: With only one brick left, can the volume be written?
        options:
          'yes': 'yes'
          'no': 'no'
        because: A write is accepted only if a majority of the bricks is available.

  split-brain:
    title: Cause a split-brain
    goal: |
      Stop server1 and server2 **one at a time**. Each time, write to `{note}` while only the other
      server is running.

      A volume with three replicas would refuse these writes. This step therefore uses gv1, which
      has only two replicas. gv1 is mounted on /mnt/gv1, and `{note}` contains 0.
    do:
      - Stop one whole server.
      - Write to the file.
      - Stop the server that received the write.
      - Start the server that missed the write.
      - Once the client has reconnected, write again.
      - Start both servers.
      - Once the conflict is detected, remount to clear the client's cache.
      - Read the file.
    hints:
      - Each server has recorded that the other one missed a write. Which server is right?
      - >-
        Between the two writes, never let both bricks run at once. Otherwise self-healing repairs
        the file before a conflict can arise.
    debrief: |
      Each copy has a write that the other lacks, and each **marks the other as out of date**. This
      is a **split-brain**. GlusterFS does not guess which copy is right: reading fails with
      `Input/output error` until an administrator decides.

      That is why `gluster volume create … replica 2` prints a warning. To store only two copies
      safely, add an arbiter: a third brick that keeps the metadata but no file contents.
    says:
      split: '{note} is in split-brain.'
      split-saw: The file is not in split-brain yet.
      split-look: '`gluster volume heal gv1 info split-brain`'
      refused: Reading {note} fails with "Input/output error".
      refused-saw: Reading does not fail with that error yet.
      refused-look: '`cat /mnt/gv1/{note}`'
      deleted: >-
        `{note}` is no longer on the volume, and a new file would lack the original's record of
        missed writes. If you only renamed the file, restore its name.
      healed-between: >-
        Both servers were running at the same time, so the missed write was healed. The server that
        received the write must stop **before** the other one returns. Try again.
      both-down: Both servers are down, so no write can succeed. Start one of them, then write.
      server1-next: >-
        Both servers are down, and only server2 has your write. Now start server1, which missed the
        write.
      server1-first: server1 missed your write, so only server2 has it. Now stop server2.
    predict:
      reads:
        ask: When both servers are running again, what does `cat /mnt/gv1/{note}` return?
        options:
          first: the first value written
          second: the last value written
          error: an error (Input/output error)
        against: Each copy says that the other is out of date. How could the client choose?
        because: Each copy marks the other as out of date, and GlusterFS cannot know which is right.

  resolve:
    title: Resolve the split-brain
    goal: |
      Decide which copy of `{note}` to keep: choose the copy that was **modified last**.

      gv1 has been recreated with `{note}` in split-brain. server1 has {n}, which was written first,
      and server2 has {m}. Self-healing cannot resolve the conflict.
    do:
      - Choose the copy by its modification time.
      - Read the file.
      - Confirm that nothing needs healing.
    hints:
      - >-
        The other two policies are `bigger-file` and `source-brick HOST:/PATH`. This step uses
        neither.
      - The path is relative to the volume's root, as in `/{note}`.
    debrief: >-
      One copy is kept and the other is overwritten, so **resolving a split-brain always loses a
      write**. The only real solution is prevention: use three replicas, or two and an arbiter, so
      that a minority of the bricks cannot accept writes. Raft requires a majority for the same
      reason.
    says:
      deleted: '`{note}` was removed from the volume, so there is nothing to resolve.'
      zero: gv1 has no split-brain, and nothing needs healing.
      zero-saw: Some entries still need healing, or a brick is offline.
      zero-look: '`gluster volume heal gv1 info`'
      equal: Both bricks have {m}, the value that was written last.
      equal-saw: The copies differ, or the file was overwritten instead of healed.
      equal-look: >-
        `ssh server1 cat /data/brick1/gv1/{note}`, `ssh server2 cat /data/brick1/gv1/{note}`
      the-older: >-
        The newest copy can no longer be chosen: you kept the older copy, or changed the file
        afterwards. Writing {m} again does not count as healing. Use `latest-mtime`.
      not-by-itself: >-
        The file is still in split-brain. The self-heal daemon cannot choose a copy, so you must
        choose one.
    predict:
      wins:
        ask: What will {note} contain after you choose latest-mtime?
        options:
          first: '{n} (written first)'
          second: '{m} (written last)'
        because: The copy with the latest modification time has the last write.
