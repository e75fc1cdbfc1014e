title: 'Storage: challenges'
about: |
  Six things have gone wrong with unions, volumes and containers. Each step describes a symptom and
  offers no command. Find the cause and repair it in any way that works.

  Do the AUFS, GlusterFS and container labs first. Your classmates may have different faults. Hints
  (`Esc h`) go from general to specific, and `Esc u` restores the fault so that you can try again.

steps:
  hidden-file:
    title: The missing file
    goal: |
      Bring back **/mnt/app/{dir}/{file}**, which has disappeared from the union.

      - The file must have its original content. There is no backup.
      - Do not change the branch /srv/app/base.
      - The other files must stay as they are. In particular, {dir}/draft must stay deleted.
    hints:
      - >-
        A union never deletes anything from a read-only branch. `lab union /mnt/app` lists the
        branches.
      - >-
        Look for {file} in every branch, and for names that start with `.wh.`. Plain `ls` does not
        show such names.
    debrief: >-
      Deleting a file from a union only hides it. This is also why a password that is deleted in a
      later layer of a container image can still be read from the earlier layer.
    says:
      back: /mnt/app/{dir}/{file} has its original content.
      back-saw: The file is missing from the union, or its content is different.
      back-look: ''
      others: The union is mounted, and its other files are unchanged.
      others-saw: The union must show {dir}/notes and version, but not {dir}/draft.
      others-look: '`ls -R /mnt/app`'
      base: The branch /srv/app/base is unchanged.
      base-saw: A file in /srv/app/base was changed or removed.
      base-look: ''
      changed-base: You changed /srv/app/base. Other unions may share that branch.
    variants:
      whiteout:
        hints:
          - >-
            The whiteout .wh.{file} in /srv/app/changes/{dir} hides the file. Remove the whiteout
            and remount the union, or copy the file from the base branch into the union.
        debrief: >-
          Someone deleted the file through the union, which left a whiteout in the top branch.
      lower-whiteout:
        hints:
          - >-
            The whiteout .wh.{file} is in /srv/app/update/{dir}, a branch with the attribute `+wh`.
            Remove the whiteout and remount the union, or copy the file into the union.
        debrief: >-
          The whiteout was in the middle branch. A read-only branch can hide files too, if it is
          mounted as `ro+wh`.
      opaque:
        hints:
          - >-
            The marker .wh..wh..opq in /srv/app/changes/{dir} hides everything that lower branches
            have in that directory. If you remove the marker, draft reappears as well.
        debrief: >-
          Someone deleted the directory and created it again. The new directory was opaque, so it
          hid the old one without a whiteout for each file.

  old-version:
    title: The update that did not arrive
    goal: |
      Make the union serve **/mnt/app/program** from /srv/app/update, without copying it.

      Version {new} was installed in that directory, but the union still shows version {old}.

      - Do not change the branch /srv/app/base.
      - The union must still contain library and {file}, and /srv/app/changes must stay writable.
    hints:
      - If several branches contain the same name, the union shows the file from the highest branch.
      - Compare the branches in `lab union /mnt/app` with the output of `ls -l /srv/app/*/program`.
    debrief: >-
      A union compares neither dates nor contents. The order of the branches alone decides which
      file you see.
    says:
      updated: /mnt/app/program is version {new}, and comes from /srv/app/update.
      updated-look: ''
      others: The union still has its other files and its writable branch.
      others-saw: >-
        library must come from /srv/app/base, and {file} from the writable branch /srv/app/changes.
      others-look: '`lab union /mnt/app`'
      base: The branch /srv/app/base is unchanged.
      base-saw: /srv/app/base/program was changed or removed.
      base-look: ''
      changed-base: You changed /srv/app/base. Other unions may share that branch.
    variants:
      order:
        hints:
          - >-
            The update is below the base branch. Mount the union again with the branches in the
            order changes, update, base.
        debrief: The update was below the base branch, so the old program hid the new one.
      missing:
        hints:
          - >-
            The update is not a branch of the union. Insert it above the base branch with
            `mount -o remount,add:INDEX:DIRECTORY=ro`, or mount the union again.
        debrief: The update had never been added to the union.
      copied-up:
        hints:
          - >-
            /srv/app/changes contains a copy of the old program. Remove the copy from that branch
            and remount the union. Deleting it through the union would leave a whiteout.
        debrief: >-
          Someone had run `chmod` on the old program. Even that change copies the whole file to the
          writable branch, where it hides every later update.

  no-writes:
    title: The volume refuses writes
    goal: |
      Repair the volume gv0, then replace the content of **/mnt/gv0/{file}** with **{new}**.

      The volume has three replicas and is mounted on /mnt/gv0, but every write to it fails. The new
      content must reach at least two bricks, and further writes must work too.
    hints:
      - >-
        Try the write and read the error. A volume refuses writes if too few bricks are online, or
        if an option forbids them.
      - >-
        `gluster volume status gv0` shows which bricks are online. The end of
        `gluster volume info gv0` shows the options that were changed.
    debrief: >-
      Different causes can give a client the same symptom. Check the processes with `volume status`
      and the configuration with `volume info` before you change anything.
    says:
      mounted: The volume gv0 is mounted on /mnt/gv0.
      written: The volume accepts writes, and at least two bricks have the new content of {file}.
      written-saw: Writes still fail, or fewer than two bricks have {new} in {file}.
      written-look: ''
      one-copy: >-
        Only one brick has the new content. Write through the mount while at least two bricks are
        online.
    variants:
      quorum:
        hints:
          - >-
            Only one of three bricks is online. `gluster volume start gv0 force` restarts the brick
            on {this}, and `lab start {that}` starts the server that is down.
        debrief: >-
          One server and one brick process were down. The remaining brick was not a majority, so the
          client refused to write. One more brick was enough.
      strict-quorum:
        hints:
          - >-
            The option cluster.quorum-count demands three bricks, and the brick on {this} is down.
            Restart the brick, or set cluster.quorum-type to auto.
        debrief: >-
          A fixed quorum of three made the volume depend on every brick, so a single failure stopped
          all writes. The default quorum is a majority.
      read-only:
        hints:
          - The option features.read-only is on. Change it with `gluster volume set`.
        debrief: All bricks were healthy, but the option features.read-only was on.

  stale-copy:
    title: The copy that never catches up
    goal: |
      Bring all three copies of **{file}** in the volume gv0 up to date.

      Clients see no problem. However, a backup job has found that one brick still has an old
      version, long after the file was changed. When you finish, all bricks must be online, and the
      volume must be able to heal itself after the next failure.
    hints:
      - >-
        Healing needs two things: the outdated brick must be online, and a process must copy the
        data to it.
      - >-
        Run `gluster volume heal gv0 info`, then check each brick and each self-heal daemon in
        `gluster volume status gv0`.
    debrief: >-
      Replication hides a failure from the clients, so nobody notices that a copy is missing.
      Administrators therefore monitor `heal info` instead of waiting for errors.
    says:
      copies: All three bricks have the current version of {file}.
      copies-saw: At least one brick does not have the current version.
      copies-look: ''
      healthy: All three bricks are online, and nothing is waiting to be healed.
      healthy-saw: The volume is not healthy yet. Healing can take a few seconds.
      healthy-look: ''
      lasting: The volume can heal itself after the next failure.
      lasting-saw: Nothing would heal the volume automatically.
      lasting-look: ''
    variants:
      brick-down:
        hints:
          - >-
            {this} is running, but its brick process is not. `gluster volume start gv0 force` starts
            missing brick processes.
        debrief: The brick process on {this} had crashed, although the server was still in the pool.
      daemon-off:
        hints:
          - The option cluster.self-heal-daemon is off. Turn it on with `gluster volume set`.
        debrief: The brick was back online, but the self-heal daemon had been turned off.
      both:
        hints:
          - >-
            There are two faults. Run `lab start {this}`, and turn the option
            cluster.self-heal-daemon on.
        debrief: '{this} was down, and the self-heal daemon had been turned off as well.'

  split-brain:
    title: Two versions of one file
    goal: |
      Make the **approved** version of **/mnt/gv0/{file}** readable, and store it on both bricks.

      Reading the file fails with an input/output error. Two people edited it during a series of
      outages, and only one of their versions was approved.
    hints:
      - >-
        `gluster volume heal gv0 info` explains the error. You can read each copy directly on its
        brick, which `gluster volume info gv0` names.
      - >-
        `gluster volume heal gv0 split-brain` can choose a copy by size, by age or by brick. Read
        both copies before you choose, because the other copy is overwritten.
      - The approved copy is on {this}. Use `source-brick {this}:/data/brick1/gv0 /{file}`.
    debrief: >-
      GlusterFS can detect that two copies conflict, but it cannot know which one is right. A third
      replica or an arbiter prevents the conflict, because only one side can have a quorum.
    says:
      mounted: The volume gv0 is mounted on /mnt/gv0.
      readable: /mnt/gv0/{file} contains the approved version.
      readable-saw: The file cannot be read, or it is not the approved version.
      readable-look: ''
      agreed: Both bricks have the approved version, and nothing is waiting to be healed.
      agreed-saw: The bricks do not agree on the approved version yet.
      agreed-look: ''
      wrong-copy: The rejected version has overwritten the approved one, which is now lost.
    variants:
      older:
        debrief: The approved copy was the older one, so `latest-mtime` would have destroyed it.
      smaller:
        debrief: The approved copy was the smaller one, so `bigger-file` would have destroyed it.

  container:
    title: The container's data is not replicated
    goal: |
      Make /shared in the container **web** be the volume gv0, and get **/shared/orders** onto all
      three bricks.

      The container is supposed to keep its data on that replica 3 volume. It has written the file
      orders, but server2 and server3 have no copy. Do not lose the content of the file, and leave
      the container running.
    hints:
      - Find out which file system /shared is on. Run `df -T /shared` inside the container.
      - >-
        Follow the line `lxc.mount.entry` in /var/lib/lxc/web/config from its source to its target.
        The line takes effect when the container starts. Save orders first, because a mount hides
        the files below it.
    debrief: >-
      Only writes that pass through a GlusterFS mount are replicated. A write to any other directory
      succeeds just as well, so the mistake stays unnoticed until a server fails.
    says:
      on-volume: In the running container, /shared is the volume gv0.
      on-volume-saw: The container is not running, or its /shared is not the volume.
      on-volume-look: ''
      rescued: All three bricks have the file orders, with its original content.
      rescued-saw: At least one brick does not have the file with its original content.
      rescued-look: ''
    variants:
      wrong-target:
        hints:
          - >-
            The entry mounts the volume on /share instead of /shared. Copy orders into the volume,
            correct the entry and restart the container.
        debrief: >-
          A typing error put the volume on /share, so /shared was an ordinary directory of the
          container.
      brick:
        hints:
          - >-
            The source of the entry is a brick, not the mount /mnt/gv0. Move orders out of the
            brick, copy it in through the mount, correct the entry and restart the container.
        debrief: The container wrote directly to the brick on server1, which bypassed replication.
      not-mounted:
        hints:
          - >-
            The volume is not mounted on /mnt/gv0. Move orders out of that directory, mount the
            volume, copy orders into it and restart the container.
        debrief: >-
          The volume was not mounted when the container started, so the container got the empty
          mount point on the local disk.
