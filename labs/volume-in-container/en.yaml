title: A distributed file system in an LXC container
asks: >-
  Install and configure GlusterFS with fault tolerance, and mount the distributed file system in an
  LXC container
about: |
  In this lab, a container keeps its data on a replicated GlusterFS volume. There are two ways to
  set this up: mount the volume on the host (server1) and **bind** it into the container, or **mount
  the volume from inside the container**. You will try both. You will also see a common mistake:
  binding a **brick** (one server's storage directory) instead of the volume. Then you kill a brick
  while the container runs, and watch the brick heal.

  The pool and the volume gv0 already exist. The lab *GlusterFS: fault tolerance* shows how to
  create both.

steps:
  container:
    title: A container has its own mounts
    goal: |
      Mount the volume gv0 on `/mnt/gv0`, and create the file `{note}` there. Then create and start
      a container named `web`, and see whether the container can find the file.

      gv0 stores a copy of each file on three servers, in directories called **bricks**.
    do:
      - Mount the volume.
      - Write a file.
      - Create a container.
      - Start it.
      - Try to read the file in the container.
    hints:
      - A container has its own root directory and its own mount table.
      - '`lxc-attach -n web -- cat /proc/mounts` shows the container''s mounts.'
    debrief: >-
      The container's `/` is `/var/lib/lxc/web/rootfs`, and its **mount namespace** gives it a
      separate mount table. The host's mounts are not in that table unless the container's
      configuration adds them. The separate mount table is one of the things that isolate a
      container.
    says:
      mounted: The volume is mounted on /mnt/gv0 (fuse.glusterfs).
      mounted-saw: The volume is not mounted on /mnt/gv0.
      mounted-look: '`mount`'
      one-too-high: >-
        You mounted the volume on /mnt, and that mount hides the directory /mnt/gv0. Unmount /mnt,
        then mount on /mnt/gv0.
      not-mounted: >-
        The volume is not mounted on /mnt/gv0, so `{note}` is in an ordinary directory and not on
        any brick. Mount the volume, then write the file again.
      apart: You ran a command in the container, and the container has no /mnt/gv0/{note}.
      apart-saw: You have not looked inside the container yet.
      apart-look: '`lxc-attach -n web -- cat /mnt/gv0/{note}`'
      own-file: >-
        You created /mnt/gv0/{note} inside the container. That file is in /var/lib/lxc/web/rootfs,
        not on the volume. Leave the container with `exit` if you are in it, and remove the
        directory that you created.
      other-name: Your container has a different name. Every step of this lab uses `web`.
      not-started: The container exists, but it is not running.
    predict:
      sees:
        ask: Can the container see the file /mnt/gv0/{note}?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          The container has its own root directory and mounts, and the volume was mounted on the
          host.

  bind:
    title: Bind the volume into the container
    goal: |
      A **bind mount** makes a directory appear in a second place. Bind the volume to `/shared` in
      the container `web`. Then, **inside the container**, write the container's host name to
      `/shared/{other}`, and look for the file on the bricks.

      The bind mount needs one line in the container's configuration. The target path is written
      without the leading `/`.
    do:
      - Add the line to the configuration.
      - Restart the container, so that it reads the configuration.
      - Write in the container. If you opened a shell there, leave it with `exit`.
      - List the three bricks.
      - Show the type of the file system that the container sees.
    hints:
      - LXC reads the configuration only when the container starts.
      - >-
        The first field of the `lxc.mount.entry` line is the **volume's** mount point on the host,
        not the path of a brick.
    debrief: |
      The container's writes take the usual path: VFS → FUSE → the client process on the host → all
      three bricks. The container sees only a directory, and knows nothing about servers or
      replicas.

      Seeing the file in the container does not prove that it is on the volume. The real evidence is
      that the **file system type** in the container is `fuse.glusterfs`, and that the file is on
      **every** brick.
    says:
      inside: In the container, /shared is the volume (fuse.glusterfs).
      inside-saw: >-
        The volume is not mounted at that path in the container, or the container is not running.
      inside-look: '`lxc-attach -n web -- df -T /shared`'
      everywhere: >-
        The container wrote its host name, `web`, to {other}, and all three bricks have the file.
      everywhere-look: >-
        `for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`
      overwritten: >-
        The configuration has lost its other lines, because `>` overwrites a file. Use `>>` to
        append.
      not-mounted: The volume is no longer mounted on /mnt/gv0, so there is nothing to bind.
      bound-the-brick: >-
        **You bound the brick, not the volume.** /shared is now server1's directory
        /data/brick1/gv0. Files written there exist on **one server only**, and the volume does not
        know about them. The first field must be the volume's mount point, /mnt/gv0.
      bound-the-empty-folder: >-
        The volume was not mounted on /mnt/gv0 when the container started, so the container got the
        empty directory underneath. Later mounts on the host do not propagate into the container.
        Restart the container now that the volume is mounted.
      wrong-line: >-
        An `lxc.mount.entry` line in the configuration is invalid, as the error from `lxc-start`
        explains. Remove every `lxc.mount.entry` line, then add the correct line.
      not-restarted: >-
        The `lxc.mount.entry` line is in the configuration, but you have not restarted the container
        since you added the line.
      in-its-own-rootfs: >-
        Nothing was mounted on /shared when the container wrote, so the file is in **the container's
        root file system**, under /var/lib/lxc/web/rootfs/shared. Restart the container with the
        `lxc.mount.entry` line, and write again.
      from-outside: '{other} exists, but it was not written from inside the container.'
    predict:
      copies:
        ask: How many bricks store the file that the container writes?
        options:
          '0': 0 (it stays in the container)
          '1': 1 (on the container's server)
          '3': 3 (on every server)
        against: The bound directory is the volume. How many copies does the volume keep?
        because: The container writes through the volume, which keeps three copies.

  brick:
    title: Find the mistake
    goal: |
      The container `web` now has a **different** mount line in its configuration. The line contains
      a mistake that students often make.

      As before, write the container's host name to `/shared/{other}`. Then find out what is wrong,
      but do not fix it.
    do:
      - Read the mount line.
      - Write in the container. If you opened a shell there, leave it with `exit`.
      - List the three bricks.
      - Ask the volume whether anything needs healing.
      - Show the type of the file system that the container sees.
    hints:
      - >-
        A brick is an ordinary directory on one server. Which process would replicate a file that is
        written there?
      - >-
        The volume records a missed write only if that write went **through the volume**. Did the
        container's write go through the volume?
    debrief: |
      This mistake is dangerous because everything appears to work. Reads and writes succeed, and
      nothing shows that there is only **one** copy. Even `heal info` reports 0, because the write
      bypassed the volume. If this server fails, the data is lost.

      Two tests reveal the mistake: `df -T` in the container must show `fuse.glusterfs`, and the
      file must be on *every* brick. Always write through a mount of the volume, never into a brick.
    says:
      works: The container wrote /shared/{other} and can read it.
      works-saw: The container has not written its host name, `web`, to the file.
      works-look: '`lxc-attach -n web -- cat /shared/{other}`'
      one-brick: Only server1 has {other}. server2 and server3 do not.
      one-brick-look: >-
        `for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`
      zero: The volume reports that nothing needs healing.
      zero-saw: Some entries still need healing, or a brick is offline.
      zero-look: '`gluster volume heal gv0 info`'
      mended: >-
        You fixed the mount line. In practice that would be the right thing to do, but this step
        shows what the **wrong** line does. Leave the configuration as it is.
      looked-for: >-
        {other} was looked up **through the volume**, in /mnt/gv0 on the host. The lookup made
        GlusterFS notice the file and start healing it. Look only at the bricks in this step.
      through-the-volume: >-
        The file is on every brick, because it was written through the **volume** on the host. A `>`
        outside the quotes is handled by your own shell, not by the container.
      from-outside: '{other} exists, but it was not written from inside the container.'
    predict:
      copies:
        ask: How many bricks store the file that this container writes?
        against: Look at which directory is bound. Which process would copy the file?
        because: The container writes directly into one brick, so nothing replicates the file.
      knows:
        ask: Does `gluster volume heal gv0 info` report that two copies are missing?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          Missed writes are recorded by the client, and this write did not go through a client.

  inside:
    title: The container mounts the volume itself
    goal: |
      **From inside the container** `web`, mount the volume on `/srv`. Then write the container's
      host name to `/srv/{other}`.

      The mount needs a network and `/dev/fuse`. The container has `/dev/fuse`, but its network
      interface has been removed so that you can practise configuring an interface.
    do:
      - Give the container a network interface on the bridge lxcbr0.
      - Restart the container, so that it reads the configuration.
      - Mount the volume inside the container.
      - Write the file. If you opened a shell in the container, leave it with `exit`.
      - List the container's processes.
    hints:
      - A mount belongs to the mount namespace in which it was made.
      - '`mount -t glusterfs` starts the client as a child process.'
    debrief: |
      The container now runs **its own client process** (see `ps`), which reaches the bricks over
      the container's network: veth → lxcbr0 → the servers. The host does not see this mount.

      On a real machine, two things often go wrong: the container cannot resolve `server1`, or it
      lacks `/dev/fuse` (add `lxc.mount.entry = /dev/fuse dev/fuse none bind,create=file 0 0`).

      With a bind mount, many containers share one client, and the containers need neither a network
      nor `/dev/fuse`. A container that mounts the volume itself does not depend on the host's
      mounts and is easier to move.
    says:
      inside: In the container, /srv is the volume (fuse.glusterfs).
      inside-saw: >-
        The volume is not mounted at that path in the container, or the container is not running.
      inside-look: '`lxc-attach -n web -- df -T /srv`'
      client: The client process is running in the container.
      client-saw: No client process is running in the container.
      client-look: '`lxc-attach -n web -- ps`'
      everywhere: >-
        The container wrote its host name, `web`, to {other}, and all three bricks have the file.
      everywhere-look: >-
        `for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done`
      bound-instead: >-
        /srv is the volume, but the volume was bound in with `lxc.mount.entry`, so the client still
        runs on the host. Run `mount` inside the container instead.
      no-network: >-
        The container has only a loopback interface, so it cannot reach the servers. Add
        `lxc.net.0.type = veth` and `lxc.net.0.link = lxcbr0` to its configuration, restart the
        container, and mount again.
      in-its-own-rootfs: >-
        Nothing is mounted on /srv in the container, so the file is in the container's root file
        system. Mount the volume, then write again.
      written-outside: >-
        The file is in /srv on the **host**, because your own shell handles a `>` outside the
        quotes. Put the redirection in quotes, so that the container's shell handles the
        redirection.
      from-outside: '{other} exists, but it was not written from inside the container.'
    predict:
      world:
        ask: Does `mount -t fuse.glusterfs` on the host list the container's mount on /srv?
        options:
          'yes': 'yes'
          'no': 'no'
        because: The mount exists only in the container's mount namespace.
      client:
        ask: Where does the client process (glusterfs) of this mount run?
        options:
          container: in the container
          world: on the host
        because: >-
          The container's `mount` command started the client, which inherits the container's
          namespaces.

  kill-brick:
    title: A brick fails while the container runs
    goal: |
      Kill the brick of {victim}. Then, **inside the container**, read a file and write the host
      name to `/shared/{other}`.

      The volume is bound to the container's /shared.
    do:
      - Kill the brick, as `kill -9` would.
      - Read in the container.
      - Write in the container. If you opened a shell there, leave it with `exit`.
      - List the brick of {victim}.
    hints:
      - Kill glusterfsd (the brick), not glusterd (the management daemon) or glusterfs (the client).
      - Two of three copies are a majority.
    debrief: |
      The container noticed nothing. Fault tolerance means that **reads and writes continue** while
      a component is down, and applications do not have to handle the failure.

      {victim} has missed `{other}`, and the other two bricks have recorded the missed write.
      `gluster volume heal gv0 info` lists the file, and also its parent directory `/`, which lacks
      the file on {victim}.
    says:
      reads: The container can read {note} and {other}, and {other} contains the host name `web`.
      reads-saw: A file cannot be read, or the container has not written `web` to `{other}`.
      reads-look: '`lxc-attach -n web -- cat /shared/{note} /shared/{other}`'
      missed: The running bricks have recorded that {victim} missed {other}.
      missed-saw: '{victim} has not missed anything yet.'
      missed-look: '`gluster volume heal gv0 info`'
      whole-server: >-
        You stopped the whole server {victim}, as in a power failure. In this step, kill only the
        brick process. Start the server again, then kill the brick.
      wrong-brick: >-
        The brick of another server is down. In this step, only the brick of {victim} should be
        down, so restart the other bricks first.
      killed-the-client: >-
        You killed the **client**, the process behind /mnt/gv0, so neither the host nor the
        container can read. The last step of this lab covers a failed client. In this step, kill the
        brick of {victim}.
      only-the-manager: >-
        You stopped **glusterd**, the management daemon. The brick process, glusterfsd, is still
        running on {victim} and still receives data. Kill the brick instead.
      nothing-written: >-
        The container has not written its host name since the brick went down.
      from-outside: '{other} exists, but it was not written from inside the container.'
    predict:
      works:
        ask: With one brick down, what can the container do in /shared?
        options:
          both: read and write as before
          read: only read
          none: nothing
        against: Count the copies that are still available. Are they a majority?
        because: >-
          Two of three copies are a majority, so the client keeps using the two remaining bricks.

  heal:
    title: The brick returns and is healed
    goal: Start the brick of {victim} again, and watch it receive the file that the container wrote.
    do:
      - Start the missing bricks.
      - Once {other} is healed, confirm that each brick lists 0 entries.
      - Read the file on {victim}.
    hints:
      - Which process notices that a brick has returned?
      - The self-heal daemon (glustershd) repairs the brick. Do not copy anything yourself.
    debrief: |
      The client reconnected to the brick by itself, and the self-heal daemon copied the missed
      file. The container needed no restart.

      You have now shown that a container can keep using the volume while a brick fails and heals,
      which is what the homework asks for.
    says:
      deleted: '`{other}` was removed from the volume, so there is nothing to heal.'
      healed: '{other} was copied from a good replica to {victim}.'
      healed-saw: '{other} has not been healed yet.'
      healed-look: '`gluster volume heal gv0 info`'
      zero: All three bricks are online, and nothing needs healing.
      zero-saw: Some entries still need healing, or a brick is offline.
      zero-look: '`gluster volume heal gv0 info`'
      copied-by-hand: >-
        You copied the file into the brick of {victim} yourself, so the **volume** has nothing left
        to heal. Just start the brick instead.
    predict:
      restart:
        ask: When the brick returns, what must you do so that the container uses that brick again?
        options:
          nothing: nothing
          remount: mount the volume again
          container: restart the container
        against: The client lost one brick for a while, but the mount kept working.
        because: The client retries the connection to a lost brick every few seconds.

  client:
    title: When the client fails
    goal: |
      Kill the **client on the host**, and see which of the container's two mounts still works. Then
      repair the broken mount.

      The container `web` sees the same volume twice: the host's mount is bound to /shared, and the
      container's own mount is on /srv.
    do:
      - Kill the client of the host's mount.
      - Read through the bind mount.
      - Read through the container's own mount.
      - Mount the volume again on the host.
      - Restart the container, because it still has the old mount.
      - Read again.
    hints:
      - Every read goes through a client process. Which client serves each path?
      - The container got its copy of the mount when it started.
    debrief: |
      A bind mount of a volume stops working when the host's client process dies. All the bricks
      were healthy, but the container got `Transport endpoint is not connected`. Replication
      protects against failed *bricks*, not against a failed *client*. The container's own mount was
      unaffected.

      Mounting again on the host does not help a running container, which keeps the old mount until
      it restarts. The restart also removed the container's own mount on /srv. To keep a mount
      across restarts, add the mount to the container's configuration.
    says:
      killed: The client of the host's mount was killed.
      killed-saw: The host's client has not been killed yet.
      killed-look: '`lab status`'
      again: The container can read /shared/{note} again.
      again-saw: The container cannot read the file.
      again-look: '`lxc-attach -n web -- cat /shared/{note}`'
      unmounted-before: >-
        You unmounted /mnt/gv0 on the host. The container still has its bind mount, so the client is
        still running. This step is about a client that **crashes**.
      own-client-dead: >-
        You killed the container's **own** client, which serves /srv. In this step, kill the client
        on the host instead. First mount /srv again.
      own-mount-gone: >-
        The mount on /srv disappeared because you stopped the container, not because the host's
        client died. Mount /srv again before you answer the question.
      still-the-dead-one: >-
        The volume is mounted again on the host, but the container still has the **old** mount,
        whose client is dead. Restart the container.
      still-dead: >-
        The client is dead, so /mnt/gv0 reports "Transport endpoint is not connected". Mount the
        volume again.
    predict:
      bound:
        ask: After the host's client dies, what does `cat /shared/{note}` do in the container?
        options:
          '0': it works
          '1': it fails
        because: /shared is the host's mount, so it depends on the host's client.
      inner:
        ask: After the host's client dies, what does `cat /srv/{note}` do in the container?
        options:
          '0': it works
          '1': it fails
        because: /srv is a separate mount, with its own client in the container.
