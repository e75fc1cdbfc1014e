title: A union file system as LXC image service
asks: Use a union file system to provide images for LXC
about: |
  Ten containers should not need ten copies of almost the same system. With a union file system,
  they share **one** read-only image, and each container has its own writable layer on top. The
  directories that a union stacks are called **branches** or layers.

  This lab uses the commands from the homework, plus a few more commands to start and inspect
  containers. You will also see why two simpler approaches fail: using only a read-only image, and
  making the image writable.

steps:
  image:
    title: 'The image: the container aufstest1'
    goal: |
      Create the container aufstest1, whose root file system will be our **image**. Record the
      image's checksum with **exactly the command shown**.

      Later steps compute the checksum in the same way, to prove that the image has not changed.
    do:
      - Create the container.
      - List the container's directory.
      - Record the checksum of its root file system.
    hints:
      - '`lxc-ls -f` lists all containers.'
      - >-
        tar writes the names, owners, modes and contents in a fixed order, without timestamps.
        sha256sum computes a checksum of tar's output.
    debrief: |
      An LXC container consists of a directory, `rootfs`, and a file, `config`. When the container
      starts, `rootfs` becomes its `/`. Because `rootfs` is an ordinary directory, it can also be
      the mount point of a union.

      *On a real machine*, the `lxc-*` commands come from the package `lxc`, and `-t debian` first
      downloads a complete Debian system.
    says:
      rootfs: aufstest1/rootfs contains a working system.
      rootfs-saw: There is no /bin/sh in aufstest1/rootfs yet.
      rootfs-look: '`ls /var/lib/lxc/aufstest1/rootfs`'
      hash: /srv/base.sha256 contains the image's checksum.
      hash-saw: The checksum is missing or different.
      hash-look: >-
        `tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum; cat /srv/base.sha256`
      other-name: Your container has a different name. Every step of this lab uses aufstest1.
      renamed: >-
        aufstest1/config still has the container's old name, and `lxc-create` does not overwrite an
        existing container. Correct the two lines that contain the old name.
      no-hash: >-
        /srv/base.sha256 is missing, or was computed with a different command. Later steps need the
        checksum from this exact command.
    predict:
      rootfs:
        ask: How is a container's root file system stored on disk?
        options:
          directory: as an ordinary directory
          image: as a disk image
          packages: as a list of packages
        against: Check with `ls -l /var/lib/lxc/aufstest1`.
        because: >-
          The root file system is the directory /var/lib/lxc/aufstest1/rootfs, which contains
          ordinary files.

  read-only:
    title: 'First attempt: a read-only image alone'
    goal: |
      A union mount stacks directories, called **branches**. On `aufstest2/rootfs`, mount a union
      that has the image as its only branch, **read-only**. Then start the container aufstest2, and
      try to write in it.

      aufstest2 uses a copy of aufstest1's configuration with two lines changed. You can also change
      those two lines in an editor.
    do:
      - Create the directories for aufstest2.
      - Mount the image on aufstest2/rootfs, read-only.
      - Copy the configuration, changing the root directory and the name.
      - Start the container.
      - Try to create a file in it.
    hints:
      - This union has no writable branch.
      - >-
        Older guides write `lxc.rootfs` and `lxc.utsname`. Since LXC 3, these keys are
        `lxc.rootfs.path` and `lxc.uts.name`.
    debrief: |
      The container starts and can read, but every write fails with `Read-only file system` (EROFS).
      The container cannot even write a log file, so a read-only image alone is not a usable image
      service.

      The error is not "Permission denied". Root has the permission, but there is **no branch to
      write to**.
    says:
      config: aufstest2/config has the root directory and the host name of aufstest2.
      config-look: '`cat /var/lib/lxc/aufstest2/config`'
      config-root: aufstest2/config has the root directory of aufstest2.
      config-root-saw: The file is missing, or its `lxc.rootfs.path` names another directory.
      config-name: aufstest2/config has the host name aufstest2.
      config-name-saw: The root directory is right, but `lxc.uts.name` has another name.
      refused: A write in aufstest2 failed with "Read-only file system".
      refused-saw: You have not tried to write in aufstest2 yet, or the write succeeded.
      refused-look: '`lxc-attach -n aufstest2 -- touch /home/{note}`'
      hash: The image has not changed (compared with /srv/base.sha256).
      hash-saw: >-
        These paths in the image have changed: {output}. Undo the changes, or press `Esc u` to
        restart the step.
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      base-writable: >-
        The image was mounted writable, because the first branch is `rw` by default. AUFS has
        already added its own files to the image, and the container's writes would also go into the
        image. Put `=ro` after the branch.
      config-not-edited: >-
        aufstest2/config still names the root directory of aufstest1. The container therefore
        bypasses the union and writes **directly to the image**. Stop the container, correct the
        configuration, and start the container again.
      other-name: The root directory in aufstest2/config is right, but the host name is wrong.
      in-the-image: >-
        A file was added to the image itself, so every container would see that file. Remove the
        file, because the image must not change.
      old-root: >-
        aufstest2 still uses the root directory that it started with, and does not see later mounts
        or configuration changes. Restart the container, then write again.
    predict:
      says:
        ask: What happens when you run `touch /home/{note}` in the container?
        options:
          works: it works
          read-only: Read-only file system
          denied: Permission denied
        against: Root has the permission, but which branch could store the file?
        because: The only branch is read-only. Without a writable branch, the error is EROFS.

  base-writable:
    title: 'Second attempt: a writable image'
    goal: |
      Mount the image with `=rw` on `aufstest2/rootfs`, write `/home/{note}` in the container, and
      see what else is affected.

      Another container, aufstest3, is running on the same image with `=ro`, and writes nothing.
    do:
      - Mount the image alone, this time writable.
      - Start the container.
      - Write in aufstest2.
      - Compare the checksums.
      - List /home in aufstest3.
    hints:
      - A write goes to a writable branch, and here the only writable branch is the image.
      - Nothing was written in aufstest3, but what does its /home contain?
    debrief: |
      The container can write now, but it writes to the **image**. The checksum has changed, and
      every other container sees the change. If one container damages its system, the damage affects
      every container, so a shared image must not be writable.

      Even the mount itself changed the image: AUFS keeps `.wh..wh.aufs` and a few other internal
      files in each writable branch.
    says:
      old-root: >-
        aufstest2 still uses the root directory that it started with, and does not see later mounts
        or configuration changes. Restart the container, then write again.
      placed: /home/{note} was written in the container aufstest2.
      placed-saw: /home/{note} has not been written in aufstest2 yet.
      placed-look: '`lxc-attach -n aufstest2 -- sh -c ''echo {n} > /home/{note}''`'
      not-from-the-container: >-
        You wrote to the image from the host, but this step is about a write **inside the
        container**. Remove the file, then write it with `lxc-attach -n aufstest2`.
    predict:
      hash:
        ask: What happens to the image's checksum when aufstest2 writes a file?
        options:
          same: it stays the same
          changed: it changes
        because: The image is the writable branch, so the file is stored in the image.
      seen:
        ask: Can aufstest3 see the file that aufstest2 wrote?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          aufstest3 uses the same image. The `ro` mount of aufstest3 does not stop aufstest2 from
          changing the image.

  writable-layer:
    title: 'The solution: a writable layer on top'
    goal: |
      Stack a new directory, `aufstest2/writable`, on top of the read-only image, and write
      `/home/{note}` in the container.

      At the start of this step, aufstest2 is stopped, nothing is mounted on its rootfs, and the
      image is back in its original state.
    do:
      - Go to the container's directory.
      - Create the writable layer.
      - Mount the writable layer on top of the read-only image.
      - Start the container.
      - Write in the container.
      - See which branch stores the file.
    hints:
      - The writable branch must be on top, which means leftmost in `dirs=`.
      - >-
        A container keeps the root directory that it started with. After changing the mount, run
        `lxc-stop` and `lxc-start`.
    debrief: |
      The new file is in the directory `writable`, and the image's checksum is unchanged. An image
      service needs exactly this: containers can write, and the image stays intact.

      Container images work this way in general: the image layers are read-only and shared, and each
      container has one writable layer, which is deleted along with the container. Docker started
      with AUFS and now uses overlayfs, which calls the layers lowerdir and upperdir.
    says:
      old-root: >-
        aufstest2 still uses the root directory that it started with, and does not see later mounts
        or configuration changes. Restart the container, then write again.
      placed: /home/{note} was written in the container aufstest2.
      placed-saw: /home/{note} has not been written in aufstest2 yet.
      placed-look: '`lxc-attach -n aufstest2 -- sh -c ''echo {n} > /home/{note}''`'
      hash: The image has not changed (compared with /srv/base.sha256).
      hash-saw: >-
        These paths in the image have changed: {output}. Undo the changes, or press `Esc u` to
        restart the step.
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      in-the-image: >-
        A file was added to the image itself, so every container would see that file. Remove the
        file, because the image must not change.
      still-read-only: >-
        The union still has only the read-only image. Stop the container and unmount the union, then
        mount the union again with the writable layer leftmost.
      base-writable: >-
        The image was mounted writable, so every write changes the image. Use `=rw` for the writable
        layer and `=ro` for the image.
      other-layers: >-
        The top (leftmost) branch must be `/var/lib/lxc/aufstest2/writable/=rw`, with the image
        below it as `=ro`. With the image on top, writes fail, because AUFS only searches upwards
        for a writable branch. Unmount, then mount again.
      not-from-the-container: >-
        You wrote to the layer from the host, but this step is about a write **inside the
        container**. Remove the file, then write it with `lxc-attach -n aufstest2`.
    predict:
      where:
        ask: Where will the new file be stored?
        options:
          base: only in the image
          writable: only in the writable layer
          both: in both
        against: A new file is created in a single branch, which must be writable.
        because: The image is read-only, so the file goes to the nearest writable branch above it.
      hash:
        ask: What happens to the image's checksum when aufstest2 writes a file?
        options:
          same: it stays the same
          changed: it changes
        because: AUFS never writes to a read-only branch.

  change:
    title: Changing one of the image's files
    goal: |
      Append a line to `/etc/{gone}` in the container, and compare the writable layer with the
      image.

      So far, this file exists only in the image.
    do:
      - Append a line in the container.
      - Compare the file in the image with the one in the writable layer.
    hints:
      - Changing a file in a read-only branch causes a copy-up.
      - A layer stores either the whole file or nothing.
    debrief: >-
      Before a file from the image is changed, AUFS copies **the whole file** to the writable layer
      (copy-up), and changes the copy. The original stays in the image, and other containers still
      see the original.
    says:
      copied: The writable layer has all the original content of /etc/{gone}.
      copied-saw: >-
        The file has not been changed in the container, or some of its original content is missing.
      copied-look: '`ls /var/lib/lxc/aufstest2/writable/etc`'
      appended: /etc/{gone} is longer in the writable layer than in the image.
      appended-saw: Nothing has been appended to the file yet.
      appended-look: >-
        `wc -l /var/lib/lxc/aufstest2/writable/etc/{gone} /var/lib/lxc/aufstest1/rootfs/etc/{gone}`
      hash: The image has not changed (compared with /srv/base.sha256).
      hash-saw: >-
        These paths in the image have changed: {output}. Undo the changes, or press `Esc u` to
        restart the step.
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      overwritten: >-
        The {gone} in the writable layer lacks the original content. `>` empties a file before
        writing. Remove the file from the writable layer, then append with `>>` in the container.
      changed-the-image: >-
        You changed the image itself, which affects every container. Change the file inside the
        container instead.
    predict:
      content:
        ask: What will writable/etc/{gone} contain?
        options:
          line: only the new line
          whole: the original content and the new line
        because: >-
          Branches store ordinary files, so the whole file must be copied before it is changed.

  delete:
    title: Deleting one of the image's files
    goal: >-
      Delete `/etc/{gone}` in the container, and see what happens in the writable layer and in the
      image.
    do:
      - Delete the file in the container.
      - List the writable layer.
      - See whether the image still has the file.
    hints:
      - The image must not change, so where can the deletion be recorded?
      - A whiteout is a marker file that hides a name in the lower layers.
    debrief: >-
      Deleting one of the image's files creates a marker, the **whiteout** `.wh.{gone}`, in the
      writable layer. The file stays in the image, so no space is freed. For the same reason, a
      later `RUN rm` in a Dockerfile does not make an image smaller.
    says:
      marked: writable/etc contains the empty file `.wh.{gone}`.
      marked-look: '`ls -A /var/lib/lxc/aufstest2/writable/etc`'
      hash: The image has not changed (compared with /srv/base.sha256).
      hash-saw: >-
        These paths in the image have changed: {output}. Undo the changes, or press `Esc u` to
        restart the step.
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      marked-by-hand: >-
        The whiteout exists, but it was not created by a deletion in the container. Remove the
        whiteout, then delete {gone} in the container.
      deleted-from-the-image: >-
        You deleted the file from the image itself, which affects every container. Delete the file
        inside the container instead.
    predict:
      mark:
        ask: What will writable/etc contain after the deletion?
        options:
          nothing: nothing
          whiteout: .wh.{gone}
          empty: an empty file {gone}
        against: Something has to record that the file in the image is hidden.
        because: The marker .wh.{gone} is a whiteout, which hides the file in the image.
      other:
        ask: Is /etc/{gone} still in the image?
        options:
          'yes': 'yes'
          'no': 'no'
        because: The image is read-only, and deleting is a write.

  two:
    title: One image, two containers
    goal: |
      Create a second container, aufstest3, with **the same** image and **its own** writable layer.
      Then write `/home/{other}` in aufstest3.

      aufstest2 is running, and its /home contains `{note}`.
    do:
      - Create the directories for aufstest3.
      - Mount the new writable layer on top of the image.
      - Create the configuration for aufstest3.
      - Start it.
      - Write in the container.
      - Compare the two containers.
    hints:
      - The image is shared, but each writable layer belongs to one container.
      - The names in the configuration must differ too. The `sed` command changes them.
    debrief: >-
      Both containers use one image, which stays unchanged. Each container stores its own changes,
      and neither sees the other's changes. This setup works for any number of containers.
    says:
      hash: The image has not changed (compared with /srv/base.sha256).
      hash-saw: >-
        These paths in the image have changed: {output}. Undo the changes, or press `Esc u` to
        restart the step.
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
      in-the-image: >-
        A file was added to the image itself, so every container would see that file. Remove the
        file, because the image must not change.
      layered: The root of aufstest3 is a union of its own writable layer and the read-only image.
      layered-saw: >-
        The root of aufstest3 is not a union of its writable layer and the image, or the writable
        layer is not on top.
      layered-look: '`lab union /var/lib/lxc/aufstest3/rootfs`'
      copied-layer: >-
        The layer of aufstest3 contains a copy of {note} from aufstest2. A new container starts with
        an empty layer, so remove the file.
      shared-writable: >-
        Both containers use the same writable layer. Each container would see the other's changes,
        and concurrent writes could corrupt that layer. Unmount, then mount again with
        `aufstest3/writable/=rw`.
      config-not-edited: >-
        aufstest3/config still names the root directory of aufstest2, so aufstest3 writes into that
        directory. Stop the container, correct the configuration, and start the container again.
      other-name: >-
        The root directory in aufstest3/config is right, but the host name is still aufstest2.
      put-there: >-
        You wrote {other} from the host. Remove the file, then write it again inside the container.
      in-the-other: >-
        `/home/{other}` is in aufstest2, but only aufstest3 should have it. Remove the file from
        aufstest2.
      old-root: >-
        aufstest3 still uses the root directory that it started with, and does not see later mounts
        or configuration changes. Restart the container, then write again.
    predict:
      sees:
        ask: Can aufstest3 see the file /home/{note} of aufstest2?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          {note} is in the writable layer of aufstest2, and aufstest3 does not use that layer.

  space:
    title: How much space a union saves
    goal: |
      Copy the image, aufstest1, to a new container `fullcopy`, and compare the sizes of the copy
      and of aufstest2's writable layer.

      Without a union, every container would need such a full copy. Two containers are currently
      running on the shared image.
    do:
      - Make a full copy.
      - Compare the sizes (in KiB) of the copy and of aufstest2's writable layer.
    hints:
      - A writable layer contains only changed files, new files and whiteouts.
      - >-
        Do not run `du` on the mount point aufstest2/rootfs, because the result would include the
        image.
    debrief: |
      Without a union, ten containers need ten full copies. With a union, they need **one image and
      ten small layers**. Creating a container is also faster, because nothing is copied, and shared
      files need to be cached in memory only once.

      A real Debian image takes up hundreds of megabytes, so the saving is even larger.
    says:
      of-a-container: >-
        You copied a container that has its own changes. Remove the copy, then copy the image,
        aufstest1.
      image: The container fullcopy was copied from the image, aufstest1.
      in-the-way: >-
        A directory named fullcopy already exists, but it is not a container. Remove the directory,
        because `lxc-copy` needs to create it.
      full: The container fullcopy is as large as the image.
      full-saw: There is no full copy yet.
      full-look: '`du -sk /var/lib/lxc/fullcopy/rootfs`'
      small: The writable layer of aufstest2 is smaller than a full copy.
      small-saw: The layer is not smaller, or there is no copy to compare with.
      small-look: '`du -sk /var/lib/lxc/aufstest2/writable /var/lib/lxc/fullcopy/rootfs`'
      hash: The image has not changed (compared with /srv/base.sha256).
      hash-saw: >-
        These paths in the image have changed: {output}. Undo the changes, or press `Esc u` to
        restart the step.
      hash-look: '`ls -lAtr /var/lib/lxc/aufstest1/rootfs`'
    predict:
      share:
        ask: How large is `aufstest2/writable`, compared with a full copy?
        options:
          all: about the same size
          tenth: about a tenth
          hundredth: a few percent or less
        against: The layer contains none of the image's files, only what this container wrote.
        because: >-
          The layer contains only the few small files that the container wrote. Running `du` on all
          of aufstest2 would also count the image, through its rootfs.
