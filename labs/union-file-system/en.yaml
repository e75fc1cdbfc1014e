title: 'AUFS: the union file system'
asks: How GlusterFS and AUFS work, what their features are, and how they are used
explain: >-
  Explain in your own words how AUFS works and what it is useful for. Which branch does a file come
  from when it is read? What happens when a file in a read-only branch is changed or deleted? Then
  explain how to use AUFS: how does `mount` stack directories, what do rw and ro mean, and how do
  you add or remove a branch while the union is mounted?
about: |
  Suppose that a hundred containers need the same Debian system, and each container needs to modify
  that system. A hundred copies waste disk space, but if the containers share one copy, none of them
  can safely modify it. A union file system solves this problem. It stacks several directories,
  called **branches**, so that they appear as one, and writes only to the top branch.

  You will mount three branches and find out where files come from, where changes go, and what a
  deletion leaves behind. You will then change the branches of a live mount, and spread new files
  over several writable branches. Branches are ordinary directories, so you can inspect them at any
  time.

steps:
  mount:
    title: Three branches, one directory
    goal: |
      A union mount shows several directories, called **branches**, as one. Mount Branch-0, Branch-1
      and Branch-2 on `MountPoint`, and see which branch each file comes from.

      The file `{name}` and the directory `{dir}` exist in more than one branch. Stay in
      `/srv/union`: MountPoint cannot be unmounted while your shell is inside it.
    do:
      - Go to the directory that contains the branches.
      - List the contents of each branch.
      - Mount the union. `none` takes the place of a device name.
      - List the contents of the union.
    hints:
      - '`dirs=` lists the branches from top to bottom, so the leftmost branch is on top.'
      - >-
        If files have the same name, the topmost one is visible. Directories with the same name are
        merged.
    debrief: |
      AUFS looks up a name in each branch, **from the top down**:

      - If AUFS finds a file, the search ends. Files with that name in lower branches still exist,
        but are **hidden**.
      - If AUFS finds a directory, the search continues, and all directories with that name are
        **merged**.

      By default, the first branch is `rw` and the others are `ro`. Nothing was copied: a union is
      only a view, and `umount MountPoint` removes that view.

      *On a real machine*, `mount -t aufs` needs a patched kernel, because AUFS was never merged
      into Linux. Docker now uses overlayfs, which works similarly but cannot change its layers
      after mounting.
    says:
      overlayfs: >-
        You mounted overlayfs, but this lab is about AUFS. Unmount it, then mount with `-t aufs`.
    predict:
      serves:
        ask: Which branch does `cat MountPoint/{name}` read from?
        against: Which branches contain {name}, and which of those branches is highest?
        because: >-
          The file comes from the highest branch that contains {name}. The lower copies are hidden.
      names:
        ask: How many names will `ls MountPoint` list?
        against: A name that exists in several branches is listed once.
        because: >-
          The branches have 7 entries in total, but {name} and {dir} each appear twice. That leaves
          5 different names.
      merged:
        ask: >-
          Branch-1/{dir} contains the file `one`, and Branch-2/{dir} contains `two`. What will
          `ls MountPoint/{dir}` show?
        options:
          one: only the file one
          two: only the file two
          both: both files
        against: Directories with the same name do not hide each other.
        because: Directories with the same name are merged. Only files hide lower files.

  new-name:
    title: Where a new file goes
    goal: |
      Create the file `{new}` in the union's directory `{dir}`, and find out which branch stores it.

      That directory exists in Branch-1 and Branch-2, but not in Branch-0. The union is mounted with
      the default permissions.
    do:
      - Go to the directory that contains the branches.
      - Create the file through the union.
      - Look for the file in the branches.
    hints:
      - '`lab union /srv/union/MountPoint` lists the branches and their permissions.'
      - >-
        AUFS never writes to a read-only branch, but it can create a missing directory in a writable
        one.
    debrief: |
      The default policy, `tdp` (top-down parent), picks the highest branch that contains the parent
      directory. If that branch is read-only, AUFS uses the nearest writable branch **above** it and
      creates the parent directory there. AUFS copies the directory's owner, mode and times, but not
      its contents.

      AUFS only searches upwards, which is why the writable branch belongs on top. If there is no
      writable branch higher up, the write fails with `Read-only file system` (EROFS).
    says:
      placed: '`{dir}/{new}` was created through MountPoint, and the union chose its branch.'
      placed-saw: '`{dir}/{new}` has not been created through MountPoint yet.'
      placed-look: '`find /srv/union/Branch-* -name {new}`'
      writable-too: >-
        Branch-1 is writable now, so the new file could be stored there instead of in Branch-0. Make
        the branch read-only again.
      not-through-the-union: >-
        The union did not choose the branch for this `{new}`. Remove the file, then create it as
        `MountPoint/{dir}/{new}`.
    predict:
      permission:
        ask: >-
          The mount command did not specify any branch permissions. Which permission does the third
          branch, Branch-2, have?
        options:
          rw: rw (read-write)
          ro: ro (read-only)
          rr: rr (real read-only)
        against: '`lab union /srv/union/MountPoint` shows the permissions.'
        because: >-
          By default, the first branch is rw and the others are ro. Only file systems that cannot be
          written, such as squashfs, default to rr.
      lands:
        ask: Which branch will store `{dir}/{new}`?
        options:
          Branch-0: Branch-0
          Branch-1: Branch-1 (which has the directory)
          Branch-2: Branch-2 (the lowest)
        against: The branch that you chose is read-only.
        because: >-
          The directory is in Branch-1, which is read-only. The nearest writable branch above
          Branch-1 is Branch-0.

  copy-up:
    title: Copy-up
    goal: |
      Read `{low}` through MountPoint, then open it for writing, then append a line. Find out which
      of the three operations copies the file to Branch-0.

      The file is 64 KiB long and exists only in Branch-2, which is read-only.
    do:
      - Go to the directory that contains the branches.
      - Read the file.
      - Open it for writing without writing anything, then list Branch-0.
      - Append a line, then list Branch-0 again.
    hints:
      - The file has been copied as soon as `ls -A Branch-0` shows `{low}`.
      - >-
        A file always comes from a single branch. AUFS never combines parts of a file from two
        branches.
    debrief: |
      Before a file in a read-only branch is first modified, AUFS copies it to a writable branch
      above and modifies the copy. This is called **copy-up**. The copy hides the original, which
      stays unchanged.

      - Only a **real change** triggers a copy-up: a write, a truncation, chmod, chown or touch.
        Reading or opening does not. (overlayfs copies as soon as a file is opened for writing.)
      - The **whole file** is copied, so the first write to a large file is slow.
      - The copy is named `.wh..wh.{low}.XXXX` until it is complete, so no program sees half a file.
    says:
      copied: The first change to {low} copied the whole file from Branch-2 to Branch-0.
      copied-saw: The file has not been changed through MountPoint yet.
      copied-look: '`ls -A /srv/union/Branch-0`'
      upper: Branch-0/{low} has the whole file and your change.
      upper-saw: Branch-0 has no complete, changed copy of {low} yet.
      upper-look: '`tail -n 2 /srv/union/Branch-0/{low}`'
      lower: The original in Branch-2 is unchanged.
      lower-saw: Branch-2/{low} has been changed.
      lower-look: '`tail -n 2 /srv/union/Branch-2/{low}`'
      changed-the-branch: >-
        You changed the original in Branch-2 directly. A read-only branch is only protected from
        writes **through the union**. Write to `MountPoint/{low}` instead.
      written-anew: >-
        No copy-up took place. `>`, `sed -i`, editors and `rm` replace or delete the file, so AUFS
        does not need the old content. Remove what these commands left in Branch-0, then append with
        `>>`.
    predict:
      when:
        ask: Which operation copies {low} to Branch-0?
        options:
          read: reading it
          open: opening it for writing
          write: appending a line
        against: The operation that you chose copies nothing. List Branch-0 to confirm this.
        because: AUFS waits for the first real change. Reading and opening copy nothing.
      bytes:
        ask: How many bytes are copied from Branch-2 when you append one line?
        options:
          '4': 4 (the new line)
          '4096': 4096 (one page)
          '65536': 65536 (the whole file)
        against: A branch stores either the whole file or nothing.
        because: Branches store ordinary files, and each file comes from a single branch.
      lower:
        ask: Does appending the line also change Branch-2/{low}?
        options:
          changed: yes, it gets the line too
          same: no, it is unchanged
        because: >-
          AUFS never writes to a read-only branch. That is why many containers can share one image.

  whiteout:
    title: 'Deleting files: whiteouts'
    goal: |
      Delete `{own}` and `{low}` through the union, and see what appears in Branch-0.

      `{own}` is in the writable Branch-0, and `{low}` is in the read-only Branch-2. How can AUFS
      delete a file from a branch that it is not allowed to modify?
    do:
      - Go to the directory that contains the branches.
      - Delete the file that is in the writable branch.
      - Delete the file that is in the read-only branch.
      - List both branches. Names that start with `.wh..wh.` are internal to AUFS.
    hints:
      - '`ls -A` also lists names that start with a dot.'
      - A marker is needed only if a lower branch has a file to hide.
    debrief: |
      To delete a file that is in a read-only branch, AUFS creates a **whiteout** in a higher,
      writable branch. A whiteout is an empty file, `.wh.NAME`, that hides NAME in all lower
      branches.

      `{own}` existed only in Branch-0, so it was simply deleted and needs no whiteout.

      Docker image layers record deletions with the same `.wh.` files. The format comes from AUFS.
    says:
      removed: Both files were deleted through the union.
      removed-saw: At least one file has not been deleted through the union yet.
      removed-look: '`ls /srv/union/MountPoint`'
      marked: Branch-0 contains the empty file `.wh.{low}`.
      marked-look: '`ls -A /srv/union/Branch-0`'
      marked-by-hand: >-
        You created the whiteout yourself, so {low} is hidden and cannot be deleted. Remove the
        whiteout, then delete {low} through the union.
      removed-from-the-branch: >-
        You deleted a file directly from its branch, so the file is permanently lost. Delete the
        files under MountPoint instead.
    predict:
      which:
        ask: >-
          AUFS can mark a file as deleted by creating `.wh.NAME` in Branch-0. Which of the two files
          gets such a marker?
        options:
          own: only {own}
          low: only {low}
          both: both
        against: A marker is needed only if a lower file would otherwise be visible.
        because: >-
          No lower branch has {own}, so there is nothing to hide. {low} is still in Branch-2 and
          must be hidden.
      lower:
        ask: After `rm MountPoint/{low}`, does Branch-2/{low} still exist?
        options:
          there: it still exists
          gone: it is gone
        because: AUFS never writes to a read-only branch, and deleting is a write.

  back-again:
    title: Removing a whiteout
    goal: |
      `{low}` has just been deleted through the union. Remove its whiteout, and see what the union
      shows.

      This time, change the branch **directly**: names that start with `.wh.` are not visible
      through the union.
    do:
      - Go to the directory that contains the branches.
      - Find the whiteout. Names that start with `.wh..wh.` are internal to AUFS.
      - Remove the whiteout from the branch.
      - Read the file through the union.
    hints:
      - A whiteout only hides a file. The original is still in Branch-2.
      - Remove the whiteout in Branch-0, not in MountPoint.
    debrief: |
      Without the whiteout, the original in Branch-2 is visible again. The deletion never touched
      that file.

      So **keep the `.wh.` files when you copy or replace a writable branch**, or deleted files will
      reappear. If you create a file with the same name through the union, AUFS removes the whiteout
      itself.
    says:
      made-anew: >-
        You created a new {low}. The new file replaced the whiteout, but also hides the original.
        Delete the new file to bring the whiteout back, then remove the whiteout.
    predict:
      content:
        ask: What will MountPoint/{low} contain once the whiteout is removed?
        options:
          empty: nothing
          old: its original content
        because: The original has been in Branch-2 all along.

  opaque:
    title: An opaque directory
    goal: |
      Delete the directory `{dir}`, create a new one **with the same name**, and see whether the old
      files reappear.

      The directory has one file in Branch-1 and one in Branch-2. Both branches are read-only.
    do:
      - Go to the directory that contains the branches.
      - Delete the directory.
      - Look at the marker that the deletion leaves.
      - Create the directory again.
      - List the new directory, in the union and in Branch-0.
    hints:
      - >-
        Two lower branches have a directory with this name. If those directories were merged as
        usual, the deleted files would reappear.
      - >-
        The directory exists again, so a whiteout with its name cannot be used. Look for a marker
        inside the new directory.
    debrief: |
      After `rm -r`, Branch-0 has the whiteout `.wh.{dir}`. `mkdir` replaces the whiteout with a
      real directory that contains the marker `.wh..wh..opq`. The marker makes the directory
      **opaque**: lower directories with the same name are not merged into it.

      Without the marker, the files `one` and `two` would reappear in the new directory.
    says:
      marked: Branch-0/{dir} contains the marker `.wh..wh..opq`.
      marked-look: '`ls -A /srv/union/Branch-0/{dir}`'
      below: The files in the two lower branches still exist.
      below-look: '`ls /srv/union/Branch-1/{dir} /srv/union/Branch-2/{dir}`'
      past-the-union: >-
        You created {dir} directly in the branch, so AUFS added no marker and the whiteout is still
        there. Remove the directory, then create it in MountPoint.
      only-removed: >-
        The directory is deleted, and only the whiteout `.wh.{dir}` is left. Now create the
        directory again.
      only-emptied: >-
        You only emptied the directory. Each file has a whiteout, but the directory is not opaque.
        Delete the directory itself, and create it again.
    predict:
      inside:
        ask: >-
          After the directory is deleted and created again, what will `ls -A MountPoint/{dir}` show?
        options:
          old: the files one and two
          empty: nothing
        because: The new directory is opaque, so the lower directories are not merged into it.
      mark:
        ask: In the end, which marker in Branch-0 hides the old files of {dir}?
        options:
          whiteout: .wh.{dir}
          opaque: '{dir}/.wh..wh..opq'
        because: >-
          A directory named {dir} exists again, so the whiteout .wh.{dir} is gone. The marker
          .wh..wh..opq in the new directory now hides the lower files.

  mod:
    title: 'Changing permissions: ro and ro+wh'
    goal: |
      Change Branch-1 to `ro+wh` without unmounting, and see whether `{low}` is still visible.

      Branch-1 used to be writable, and still contains the whiteout `.wh.{low}`. The branch is now
      mounted as `ro`.
    do:
      - See whether {low} is visible.
      - Change the branch's permission on the live mount.
      - List the union again.
    hints:
      - AUFS does not look for whiteouts in an `ro` branch.
      - '`ro+wh` means that the branch is read-only, but its whiteouts apply.'
    debrief: |
      AUFS **ignores** whiteouts in an `ro` branch. An ordinary read-only directory has no
      whiteouts, and skipping the lookup is faster.

      When a formerly writable layer is reused as a read-only one, like the middle layers of a
      Docker image, its deletions must still apply. The permission `ro+wh` keeps those deletions in
      effect.

      `mod:` replaces the **whole** permission, so an attribute such as `+wh` is removed unless you
      repeat it.
    says:
      live: The permission was changed on the live mount.
      live-saw: The permission has not been changed on the live mount yet.
      live-look: '`lab union /srv/union/MountPoint`'
      not-live: >-
        You mounted the union again with `ro+wh`. This step asks you to change the **live** mount,
        which does not disturb running programs. Remove `+wh` with a remount, then add it back with
        another remount.
      no-whiteout: The whiteout in Branch-1 is gone, so nothing hides {low}. Recreate the whiteout.
      another-branch: In this step, change only Branch-1. Branch-2 must stay `ro`.
      made-writable: >-
        You made Branch-1 `rw`. Its whiteouts apply now, but the branch is also writable. Change the
        permission back to `ro`, then to `ro+wh`.
    predict:
      before:
        ask: >-
          Branch-1 contains the whiteout `.wh.{low}`, and Branch-2 contains {low}. While Branch-1 is
          ro, does `ls MountPoint` show {low}?
        options:
          'yes': 'yes'
          'no': 'no'
        because: Whiteouts in an ro branch are ignored, so the {low} of Branch-2 is visible.
      after:
        ask: Once Branch-1 is ro+wh, does `ls MountPoint` show {low}?
        options:
          'yes': 'yes'
          'no': 'no'
        because: With +wh, the whiteout in Branch-1 hides the {low} below it.

  add-del:
    title: Adding and removing branches
    goal: |
      Add the directory Extra to the live union at index 1, then remove Branch-2 from the union.

      The top branch has index 0. Extra has its own files named `{own}` and `{middle}`.
    do:
      - Add Extra at index 1.
      - Remove the lowest branch.
      - List the union.
    hints:
      - With Extra added, the order from the top is Branch-0, Extra, Branch-1, Branch-2.
      - Removing a branch only takes it out of the union. The branch's directory is not changed.
    debrief: |
      AUFS can add, remove and modify branches while the union is mounted. A new branch hides files
      below it, and removing the branch reveals them again. overlayfs cannot change its layers,
      because they are fixed at mount time.

      `del:` fails with EBUSY while a file in the branch is open. You can try this by holding a file
      open with `tail -f FILE &`.
    says:
      deleted: >-
        You deleted the files of Branch-2. Removing a branch with `del:` leaves its files untouched.
      live: The branches were changed on the live mount.
      live-saw: No branch has been added to the live mount yet.
      live-look: '`lab union /srv/union/MountPoint`'
      not-live: >-
        You mounted the union again with Extra. This step asks you to change the **live** mount.
        Remove Extra with a remount, then add it back with another remount.
      wrong-branch: You removed Branch-1. In this step, remove only Branch-2.
      another-place: Extra is not at index 1. Remove Extra from the union, then add it at index 1.
      still-three: Extra has been added. Now remove Branch-2.
    predict:
      middle:
        ask: >-
          Until now, only Branch-1 had `{middle}`. Which branch does the file come from after Extra
          is added?
        against: Look at the order of the branches. Extra has index 1.
        because: Extra is at index 1, above Branch-1.
      own:
        ask: >-
          Until now, only Branch-0 had `{own}`. Which branch does the file come from after Extra is
          added?
        against: Look at the order of the branches. Extra has index 1.
        because: Branch-0 is still on top, and hides the file in Extra.
      disk:
        ask: After Branch-2 is removed from the union, does Branch-2/{low} still exist on disk?
        options:
          there: it still exists
          gone: it is gone
        because: '`del` takes the branch out of the union without touching its files.'

  round-robin:
    title: 'Load balancing: create=rr'
    goal: |
      Make Branch-0 and Branch-1 take turns storing new files. Then create six files, `{new}-1` to
      `{new}-6`.

      In `create=rr`, rr means round robin. This policy is unrelated to the branch permission `rr`
      (real read-only).
    do:
      - Make Branch-1 writable too, and set the policy.
      - Create six files.
      - See which branches store them.
    hints:
      - Each writable branch gets one file in turn.
      - There are six files and two writable branches.
    debrief: |
      `create=` chooses the writable branch for each **new** file. With `rr`, the branches take
      turns. An existing file is always modified in the branch that stores it.

      The union shows all six files in one directory, so users need not know which disk holds which
      file.
    says:
      six: The union has the six files {new}-1 to {new}-6.
      six-saw: Some of the six files are missing.
      six-look: '`ls /srv/union/MountPoint`'
      balanced: Branch-0 and Branch-1 store three files each.
      balanced-saw: The split is uneven, or the policy did not choose the branches.
      balanced-look: '`ls /srv/union/Branch-0 /srv/union/Branch-1`'
      made-before: >-
        The six files are not split evenly. Either the files were created before the policy was set,
        or an editor's temporary files were placed in between and shifted the rotation. Create the
        files again.
      other-branches: >-
        Branch-0 and Branch-1 should take turns, so Branch-0 must stay writable and Branch-2
        read-only.
      no-turns: >-
        The branches are not taking turns yet. Branch-1 must be writable, **and** the policy must be
        `rr`.
    predict:
      share:
        ask: How many of the six new files will be in Branch-1?
        against: The writable branches take turns. How many branches are writable?
        because: >-
          Two branches are writable, and they take turns. Branch-2 is read-only and gets no files.

  most-free-space:
    title: 'Load balancing: create=mfs'
    goal: |
      Mount disk1 and disk2 on `/srv/pool/all`, **both writable**. Then create the file `{new}`
      there, and see which disk stores it.

      The two disks are in /srv/pool and have different sizes. `create=mfs` picks the branch with
      the most free space.
    do:
      - Compare the sizes of the disks.
      - Mount them as one union, both writable.
      - Create a file.
      - See which disk stores it.
    hints:
      - The Avail column of `df -h` shows the free space.
      - The order of the branches does not matter for this policy.
    debrief: |
      `create=mfs` chooses by free space, not by branch order. By default, AUFS measures the free
      space at most every 30 seconds. Several small disks can thus form one large pool, and if one
      disk fails, the files on the other disks remain readable.

      However, **each file is stored whole in one branch**, however large the file is. Unlike RAID,
      AUFS does not split or mirror files.
    says:
      no-policy: >-
        You left out `create=mfs`, so the default policy places new files. Unmount, then mount again
        with `,create=mfs`.
      by-room: '{new} was created while both disks were writable and the policy was `mfs`.'
      by-room-saw: '{new} has not been created with two writable disks and the policy `mfs` yet.'
      by-room-look: '`rm /srv/pool/all/{new}; echo {n0} > /srv/pool/all/{new}`'
      made-before: >-
        {new} was created before the policy was set, or directly on a disk, so `create=mfs` did not
        choose its disk. Create the file again.
      one-writable: >-
        The union needs both disks as writable branches. Without `=rw`, only the first disk is
        writable. Unmount, then mount again with `=rw` after each disk.
    predict:
      lands:
        ask: Which disk will store the new file?
        because: That disk had more free space when the file was created.

  real-read-only:
    title: ro and rr
    goal: |
      Mount Branch-1 as `ro` and Branch-2 as `rr`, and **read** `{middle}` and `{new}` through
      MountPoint. Then change `Branch-1/{middle}` and `Branch-2/{new}` directly, and see which
      change the union notices.

      `ro` means that AUFS does not write to the branch. `rr` (real read-only) promises that no
      other program writes to the branch either.
    do:
      - Go to the directory that contains the branches.
      - Mount the union.
      - Read both files (each contains {n1}), replace them in their branches, and read them again.
    hints:
      - To notice direct changes, AUFS has to watch the branch's directories.
      - AUFS trusts that an rr branch never changes, and does not watch it.
    debrief: |
      AUFS has to watch an `ro` branch, because another program might change the branch directly.
      The option `udba` (user's direct branch access) sets how closely AUFS watches. An `rr` branch
      is assumed never to change, so AUFS skips the watching and trusts its cache, which is faster.

      If an `rr` branch does change, readers get stale content. Use `rr` only for media that
      **cannot** be written, such as a CD or a squashfs.

      The real AUFS returns stale content only for a file that was **replaced**, as by `sed -i`.
      Terrarium's union also returns stale content for a file that was overwritten in place.
    says:
      not-rr: Branch-2 is `ro`, so AUFS watches it for changes. Mount Branch-2 with `=rr`.
      not-read-before: >-
        {new} was changed before it was read, so the union has no old copy in its cache. Read the
        file through MountPoint, then change it in Branch-2 again.
      kept: The union still shows the old content of {new}, because Branch-2 is rr.
      kept-saw: The union is not showing stale content for {new}.
      kept-look: '`cat /srv/union/MountPoint/{new}`'
      noticed: The union shows the change in Branch-1 (ro).
      noticed-saw: No direct change to Branch-1 is visible through MountPoint yet.
      noticed-look: '`cat /srv/union/MountPoint/{middle}`'
      through-the-union: >-
        You wrote through MountPoint, so a copy in Branch-0 now hides the lower file. Change
        `Branch-1/{middle}` and `Branch-2/{new}` directly instead.
    predict:
      ro:
        ask: '{middle} was replaced in Branch-1 (ro). What does `cat MountPoint/{middle}` show?'
        options:
          old: the old content
          new: the new content
        because: AUFS watches an ro branch, so it notices the change immediately.
      rr:
        ask: '{new} was replaced in Branch-2 (rr). What does `cat MountPoint/{new}` show?'
        options:
          old: the old content
          new: the new content
        because: AUFS does not watch an rr branch, and the earlier read is still cached.
