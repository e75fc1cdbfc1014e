# yaml-language-server: $schema=../schema.json
schema: 1
order: 30
picture: union
world: {}
vars:
  # Which branch holds {name} first: each student's own.
  first: ['0', '1']
  name: [moon, river, cloud, stone, bridge, harbour, island, valley]
  own: [tea, rice, salt, silk, jade, plum, lotus, bamboo]
  middle: [lantern, ink, paper, brush, kite, drum, fan, bell]
  low: [maple, pearl, amber, coral, cedar, willow, orchid, pine]
  dir: [garden, kitchen, library, market, temple, tower]
  new: [letter, photo, recipe, poem, diary, map]
  n0: {from: 100, to: 399}
  n1: {from: 400, to: 699}
  n2: {from: 700, to: 999}

steps:
  # The homework's own mount line: who serves a name, how many names there are.
  - id: mount
    points: 10
    setup:
      - &tree
        shell: |
          cd /srv
          for m in union/MountPoint pool/all pool/disk1 pool/disk2; do
            while umount $m 2>/dev/null || umount -l $m 2>/dev/null; do :; done
          done
          find union pool -maxdepth 1 ! -type d -delete 2> /dev/null
          for d in Branch-0 Branch-1 Branch-2 Extra MountPoint; do mkdir -p union/$d; done
          find union -xdev -mindepth 2 -delete
          rmdir union/Extra
          cd union
          mkdir Branch-1/{dir} Branch-2/{dir}
          echo {n0} > Branch-0/{own}
          echo {n1} > Branch-1/{middle}
          yes {n2} | head -c 65536 > Branch-2/{low}
          echo {n1} > Branch-{first}/{name}
          echo {n2} > Branch-2/{name}
          echo {n1} > Branch-1/{dir}/one
          echo {n2} > Branch-2/{dir}/two
    do:
      - cd /srv/union
      - look: ls Branch-0 Branch-1 Branch-2
      - mount -t aufs -o dirs=./Branch-0:./Branch-1:./Branch-2 none ./MountPoint
      - look: ls MountPoint MountPoint/{dir}
    predict:
      - id: serves
        options: [Branch-0, Branch-1, Branch-2]
        is: 'Branch-{first}'
        answer: {served: {at: /srv/union/MountPoint, path: '/{name}'}}
      - id: names
        options: ['4', '5', '6']
        is: '5'
        answer: {shell: ls /srv/union/MountPoint | wc -l}
      - id: merged
        options: [one, two, both]
        is: both
        answer:
          shell: |
            case "$(ls /srv/union/MountPoint/{dir} | tr '\n' ' ')" in 'one two ') echo both;; 'one ') echo one;; 'two ') echo two;; *) exit 1;; esac
    checks:
      - union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-0, /srv/union/Branch-1, /srv/union/Branch-2]}
    mistakes:
      - when: {shell: {run: "grep ' /srv/union/MountPoint ' /proc/mounts | tail -n 1 | grep -q ' overlay '"}}
        say: overlayfs
        at_once: true
        make:
          - shell: mount -t overlay overlay -o lowerdir=/srv/union/Branch-1:/srv/union/Branch-2 /srv/union/MountPoint

  # Default permissions, and where a new name goes: upwards to the writable branch, its parents made there.
  - id: new-name
    points: 10
    setup:
      - *tree
      - &mounted
        shell: cd /srv/union && mount -t aufs -o dirs=./Branch-0:./Branch-1:./Branch-2 none ./MountPoint
    do:
      - cd /srv/union
      - echo {n0} > MountPoint/{dir}/{new}
      - look: ls Branch-*/{dir}
    predict:
      - id: permission
        options: [rw, ro, rr]
        is: ro
      - id: lands
        options: [Branch-0, Branch-1, Branch-2]
        is: Branch-0
        after: &placed
          any:
            - seen: [{union: {placed: {at: /srv/union/MountPoint, path: '/{dir}/{new}', branch: 0}}}]
            - seen: [{union: {renamed: {at: /srv/union/MountPoint, to: '/{dir}/{new}'}}}]
          as: placed
        answer: {served: {at: /srv/union/MountPoint, path: '/{dir}/{new}'}}
    checks:
      - union: {at: /srv/union/MountPoint, branches: [/srv/union/Branch-0=rw, /srv/union/Branch-1=ro, /srv/union/Branch-2=ro]}
      - *placed
      - &is-there {file: {path: '/srv/union/MountPoint/{dir}/{new}'}}
    mistakes:
      - when: {union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-1=rw]}}
        say: writable-too
        at_once: true
        make:
          - shell: mount -o remount,mod:/srv/union/Branch-1=rw /srv/union/MountPoint
      - when: {all: [*is-there, {not: *placed}]}
        say: not-through-the-union
        at_once: true
        make:
          - shell: echo {n0} > /srv/union/Branch-1/{dir}/{new}

  # Copy-up: at the first real change, whole, and the lower file stays.
  - id: copy-up
    points: 15
    setup: [*tree, *mounted]
    do:
      - cd /srv/union
      - look: head -n 1 MountPoint/{low}
      - type: '(exec 3<> MountPoint/{low}); ls -A Branch-0'
        # That this copies nothing can be seen only before something is copied.
        done:
          any:
            - seen: [{typed: {line: '*<>*{low}*'}}]
            - &copied {seen: [{union: {copied_up: {at: /srv/union/MountPoint, path: '/{low}', from: 2, to: 0, bytes: 65536}}}], as: copied}
      - echo {n0} >> MountPoint/{low}; ls -A Branch-0
    predict:
      - id: when
        options: [read, open, write]
        is: write
        after: *copied
      - id: bytes
        options: ['4', '4096', '65536']
        is: '65536'
        after: *copied
      - id: lower
        options: [changed, same]
        is: same
        answer: {shell: 'if yes {n2} | head -c 65536 | cmp -s - /srv/union/Branch-2/{low}; then echo same; else echo changed; fi'}
    checks:
      - *copied
      - shell: {run: 'cd /srv/union && [ $(wc -c < Branch-0/{low}) -ge 65536 ] && ! cmp -s Branch-0/{low} Branch-2/{low}'}
        as: upper
      - shell: {run: 'yes {n2} | head -c 65536 | cmp - /srv/union/Branch-2/{low}'}
        as: lower
    mistakes:
      - when:
          not: {shell: {run: 'yes {n2} | head -c 65536 | cmp - /srv/union/Branch-2/{low}'}}
        say: changed-the-branch
        at_once: true
        make:
          - shell: echo {n0} >> /srv/union/Branch-2/{low}
      - when:
          any:
            - all: [{shell: {run: 'cd /srv/union/Branch-0 && [ -e {low} -o -e .wh.{low} ]'}}, {not: *copied}]
            - shell: {run: 'cd /srv/union/Branch-0 && [ $(wc -c < {low}) -lt 65536 ]'}
        say: written-anew
        at_once: true
        make:
          - shell: sed -i '$a {n0}' /srv/union/MountPoint/{low}

  # Whiteout: made only where something below must be hidden; taken away, the name is back.
  - id: whiteout
    points: 15
    setup: [*tree, *mounted]
    do:
      - cd /srv/union
      - {type: 'rm MountPoint/{own}', done: {seen: [&own-removed {union: {removed: {path: '/{own}'}}}]}}
      - {type: 'rm MountPoint/{low}', done: {seen: [&low-removed {union: {whiteout_made: {path: '/{low}'}}}]}}
      - look: ls -A Branch-0 Branch-2
    predict:
      - id: which
        options: [own, low, both]
        is: low
        answer:
          shell: |
            case "$(ls -A /srv/union/Branch-0)" in *.wh.{own}*.wh.{low}*|*.wh.{low}*.wh.{own}*) echo both;; *.wh.{own}*) echo own;; *.wh.{low}*) echo low;; *) exit 1;; esac
      - id: lower
        options: [there, gone]
        is: there
        answer: {shell: 'if [ -e /srv/union/Branch-2/{low} ]; then echo there; else echo gone; fi'}
    checks:
      - seen: {events: [*own-removed], also: [*low-removed]}
        as: removed
      - served: {at: /srv/union/MountPoint, path: '/{low}', hidden: true}
      - file: {path: '/srv/union/Branch-0/.wh.{low}', equal: ''}
        as: marked
      - file: {path: '/srv/union/Branch-2/{low}'}
    mistakes:
      - when: {all: [{file: {path: '/srv/union/Branch-0/.wh.{low}'}}, {not: {seen: [*low-removed]}}]}
        say: marked-by-hand
        at_once: true
        make:
          - shell: touch /srv/union/Branch-0/.wh.{low}
      - when:
          any:
            - file: {path: '/srv/union/Branch-2/{low}', absent: true}
            - all: [{file: {path: '/srv/union/Branch-0/{own}', absent: true}}, {not: {seen: [*own-removed]}}]
        say: removed-from-the-branch
        at_once: true
        make:
          - shell: cd /srv/union && rm Branch-0/{own} MountPoint/{low}

  # The other way round: without its whiteout a name is back.
  - id: back-again
    points: 5
    setup:
      - *tree
      - *mounted
      - shell: rm /srv/union/MountPoint/{low}
    do:
      - cd /srv/union
      - look: ls -A Branch-0
      - {type: 'rm Branch-0/.wh.{low}', done: &lifted {file: {path: '/srv/union/Branch-0/.wh.{low}', absent: true}}}
      - look: head -n 1 MountPoint/{low}
    predict:
      - id: content
        options: ['empty', 'old']
        is: old
        answer: {shell: 'case "$(head -n 1 /srv/union/MountPoint/{low})" in {n2}) echo old;; "") echo empty;; *) exit 1;; esac'}
    checks:
      - *lifted
      - served: {at: /srv/union/MountPoint, path: '/{low}', by: /srv/union/Branch-2}
    mistakes:
      - when: {all: [{file: {path: '/srv/union/Branch-0/{low}'}}, *lifted]}
        say: made-anew
        at_once: true
        make:
          - shell: touch /srv/union/MountPoint/{low}

  # An opaque directory: removed, made anew, and what was below does not come back.
  - id: opaque
    points: 10
    setup: [*tree, *mounted]
    do:
      - cd /srv/union
      - type: rm -r MountPoint/{dir}
        done: {shell: {run: 'cd /srv/union/Branch-0 && [ -e .wh.{dir} -o -e {dir}/.wh..wh..opq ]'}}
      - look: ls -A Branch-0
        # With the new directory it is too late.
        done: {seen: [&opaque {union: {made_opaque: {path: '/{dir}'}}}]}
      - mkdir MountPoint/{dir}
      - look: ls -A MountPoint/{dir} Branch-0/{dir}
    predict:
      - id: inside
        options: [old, empty]
        is: empty
      - id: mark
        options: [whiteout, opaque]
        is: opaque
        answer: {shell: 'cd /srv/union/Branch-0 && if [ -e .wh.{dir} ]; then echo whiteout; elif [ -e {dir}/.wh..wh..opq ]; then echo opaque; else exit 1; fi'}
    checks:
      - all: [{seen: [*opaque]}, {file: {path: '/srv/union/Branch-0/{dir}/.wh..wh..opq', equal: ''}}]
        as: marked
      - shell: {run: 'cd /srv/union && cat Branch-1/{dir}/one Branch-2/{dir}/two'}
        as: below
    mistakes:
      - when: {shell: {run: 'cd /srv/union/Branch-0 && [ -e .wh.{dir} ] && [ -d {dir} ]'}}
        say: past-the-union
        at_once: true
        make:
          - shell: cd /srv/union && rm -r MountPoint/{dir} && mkdir Branch-0/{dir}
      - when: {file: {path: '/srv/union/Branch-0/.wh.{dir}'}}
        say: only-removed
        make:
          - shell: rm -r /srv/union/MountPoint/{dir}
      - when: {file: {path: '/srv/union/Branch-0/{dir}/.wh.one'}}
        say: only-emptied
        make:
          - shell: rm /srv/union/MountPoint/{dir}/*

  # mod: whiteouts on a read-only branch count only with +wh.
  - id: mod
    points: 10
    setup:
      - *tree
      - shell: touch /srv/union/Branch-1/.wh.{low}
      - *mounted
    do:
      - look: ls /srv/union/MountPoint
        # Afterwards it is too late.
        done: &changed-live
          seen: [{union: {branches: {because: '*remount*', branches: [{path: /srv/union/Branch-1, permission: ro+wh}]}}}]
          as: live
      - mount -o remount,mod:/srv/union/Branch-1=ro+wh /srv/union/MountPoint
      - look: ls /srv/union/MountPoint
    predict:
      - id: before
        options: ['yes', 'no']
        is: 'yes'
        after: {any: [{seen: [{typed: {output: '*{low}*'}}]}, *changed-live]}
      - id: after
        options: ['yes', 'no']
        is: 'no'
        answer: {yes: {served: {at: /srv/union/MountPoint, path: '/{low}'}}}
    checks:
      - union: {at: /srv/union/MountPoint, branches: [/srv/union/Branch-0=rw, /srv/union/Branch-1=ro+wh, /srv/union/Branch-2=ro]}
      - served: {at: /srv/union/MountPoint, path: '/{low}', hidden: true}
      - *changed-live
    mistakes:
      - when: {all: [{union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-1=ro+wh]}}, {not: *changed-live}]}
        say: not-live
        at_once: true
        make:
          - shell: cd /srv/union && umount MountPoint && mount -t aufs -o dirs=./Branch-0:./Branch-1=ro+wh:./Branch-2 none ./MountPoint
      - when: {union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-1=rw]}}
        say: made-writable
        at_once: true
        make:
          - shell: mount -o remount,mod:/srv/union/Branch-1=rw /srv/union/MountPoint
      - when: {not: {union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-2=ro]}}}
        say: another-branch
        at_once: true
        make:
          - shell: mount -o remount,mod:/srv/union/Branch-2=ro+wh /srv/union/MountPoint
      - when: {file: {path: '/srv/union/Branch-1/.wh.{low}', absent: true}}
        say: no-whiteout
        at_once: true
        make:
          - shell: rm /srv/union/Branch-1/.wh.{low}

  # add and del on a live mount.
  - id: add-del
    points: 10
    setup:
      - *tree
      - *mounted
      - shell: cd /srv/union && mkdir -p Extra && echo 0 > Extra/{middle} && echo 0 > Extra/{own}
    do:
      - type: mount -o remount,add:1:/srv/union/Extra=ro /srv/union/MountPoint
        done:
          any:
            - &moved {union: {at: /srv/union/MountPoint, branches: [/srv/union/Branch-0, /srv/union/Extra, /srv/union/Branch-1]}}
            - &added {union: {at: /srv/union/MountPoint, branches: [/srv/union/Branch-0, /srv/union/Extra, /srv/union/Branch-1, /srv/union/Branch-2]}}
      - type: mount -o remount,del:/srv/union/Branch-2 /srv/union/MountPoint
        done: {union: {at: /srv/union/MountPoint, lacks: [/srv/union/Branch-2]}}
      - look: ls /srv/union/MountPoint
    predict:
      - id: middle
        options: [Branch-0, Extra, Branch-1]
        is: Extra
        answer: {served: {at: /srv/union/MountPoint, path: '/{middle}'}}
      - id: own
        options: [Branch-0, Extra, Branch-1]
        is: Branch-0
        answer: {served: {at: /srv/union/MountPoint, path: '/{own}'}}
      - id: disk
        options: [there, gone]
        is: there
        answer: {shell: 'if [ -e /srv/union/Branch-2/{low} ]; then echo there; else echo gone; fi'}
    checks:
      - *moved
      - &added-live
        seen: [{union: {branches: {because: '*remount*', branches: [{path: /srv/union/Extra}]}}}]
        as: live
      - file: {path: '/srv/union/Branch-2/{low}'}
    mistakes:
      - when: {file: {path: '/srv/union/Branch-2/{low}', absent: true}}
        say: deleted
        at_once: true
        make:
          - shell: mount -o remount,add:1:/srv/union/Extra=ro,del:/srv/union/Branch-2 /srv/union/MountPoint; rm -r /srv/union/Branch-2
      - when: {all: [{union: {at: /srv/union/MountPoint, has: [/srv/union/Extra]}}, {not: *added-live}]}
        say: not-live
        at_once: true
        make:
          - shell: cd /srv/union && umount MountPoint && mount -t aufs -o dirs=./Branch-0:./Extra:./Branch-1 none ./MountPoint
      - when: {union: {at: /srv/union/MountPoint, lacks: [/srv/union/Branch-1]}}
        say: wrong-branch
        at_once: true
        make:
          - shell: mount -o remount,del:/srv/union/Branch-1 /srv/union/MountPoint
      - when: {all: [{union: {at: /srv/union/MountPoint, has: [/srv/union/Extra]}}, {not: {any: [*moved, *added]}}]}
        say: another-place
        at_once: true
        make:
          - shell: mount -o remount,append:/srv/union/Extra=ro,del:/srv/union/Branch-2 /srv/union/MountPoint
      - when: *added
        say: still-three
        make:
          - shell: mount -o remount,add:1:/srv/union/Extra=ro /srv/union/MountPoint

  # Load balancing: round robin over the writable branches.
  - id: round-robin
    points: 5
    setup: [*tree, *mounted]
    do:
      - type: mount -o remount,mod:/srv/union/Branch-1=rw,create=rr /srv/union/MountPoint
        done: &in-turn {union: {at: /srv/union/MountPoint, branches: [/srv/union/Branch-0=rw, /srv/union/Branch-1=rw, /srv/union/Branch-2=ro], options: [create=rr]}}
      - for i in 1 2 3 4 5 6; do echo $i > /srv/union/MountPoint/{new}-$i; done
      - look: ls /srv/union/Branch-0 /srv/union/Branch-1
    predict:
      - id: share
        options: ['0', '2', '3', '6']
        is: '3'
        answer: {shell: "cd /srv/union/Branch-1 && ls | grep -c '^{new}-'"}
    checks:
      - *in-turn
      - shell: {run: "cd /srv/union && [ $(ls MountPoint | grep -c '^{new}-[1-6]$') = 6 ]"}
        as: six
      - &balanced
        all:
          - seen: [{union: {placed: {at: /srv/union/MountPoint, policy: rr}}}]
          - shell: {run: "cd /srv/union && [ $(ls Branch-0 | grep -c '^{new}-[1-6]$') = 3 ] && [ $(ls Branch-1 | grep -c '^{new}-[1-6]$') = 3 ]"}
        as: balanced
    mistakes:
      - when: {any: [{union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-0=ro]}}, {union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-2=rw]}}]}
        say: other-branches
        at_once: true
        make:
          - shell: mount -o remount,mod:/srv/union/Branch-2=rw,create=rr /srv/union/MountPoint
      - when: {not: *in-turn}
        say: no-turns
        make:
          - shell: mount -o remount,mod:/srv/union/Branch-1=rw /srv/union/MountPoint
      - when: {all: [*in-turn, {file: {path: '/srv/union/MountPoint/{new}-6'}}, {not: *balanced}]}
        say: made-before
        at_once: true
        make:
          - shell: |
              mount -o remount,create=rr /srv/union/MountPoint
              for i in 1 2 3 4 5 6; do echo $i > /srv/union/MountPoint/{new}-$i; done
              mount -o remount,mod:/srv/union/Branch-1=rw,create=rr /srv/union/MountPoint

  # Load balancing by free space, over two disks of different sizes.
  - id: most-free-space
    points: 5
    setup:
      - *tree
      - shell: |
          mkdir -p /srv/pool/disk1 /srv/pool/disk2 /srv/pool/all && cd /srv/pool
          # The topmost would have it by default, so the roomiest is another.
          mount -t tmpfs -o size=12m disk1 disk1 && mount -t tmpfs -o size=48m disk2 disk2
    do:
      - look: df -h /srv/pool/disk1 /srv/pool/disk2
      - type: mount -t aufs -o dirs=/srv/pool/disk1=rw:/srv/pool/disk2=rw,create=mfs none /srv/pool/all
        done: &pool {all: [&both {union: {at: /srv/pool/all, has: [/srv/pool/disk1=rw, /srv/pool/disk2=rw]}}, &mfs {union: {at: /srv/pool/all, options: [create=mfs]}}]}
      - echo {n0} > /srv/pool/all/{new}
      - look: ls /srv/pool/disk1 /srv/pool/disk2
    predict:
      - id: lands
        options: [disk1, disk2]
        is: disk2
        answer: {served: {at: /srv/pool/all, path: '/{new}'}}
    checks:
      - *pool
      - file: {path: '/srv/pool/all/{new}'}
      # Where there was no choice, room decided nothing.
      - &by-room
        seen:
          - union: {branches: {at: /srv/pool/all, branches: [{path: /srv/pool/disk1, permission: rw}, {path: /srv/pool/disk2, permission: rw}]}}
          - union: {placed: {at: /srv/pool/all, path: '/{new}', policy: '*mfs*'}}
        as: by-room
    mistakes:
      - when: {all: [{union: {at: /srv/pool/all}}, {not: *both}]}
        say: one-writable
        at_once: true
        make:
          - shell: cd /srv/pool && mount -t aufs -o dirs=./disk2:./disk1,create=mfs none ./all && echo {n0} > all/{new}
      - when: {all: [*both, {not: *mfs}]}
        say: no-policy
        at_once: true
        make:
          - shell: cd /srv/pool && mount -t aufs -o dirs=./disk1=rw:./disk2=rw none ./all && echo {n0} > all/{new}
      - when: {all: [*pool, {file: {path: '/srv/pool/all/{new}'}}, {not: *by-room}]}
        say: made-before
        at_once: true
        make:
          - shell: |
              cd /srv/pool && mount -t aufs -o dirs=./disk2:./disk1,create=mfs none ./all && echo {n0} > all/{new}
              mount -t aufs -o dirs=./disk1=rw:./disk2=rw,create=mfs none ./all

  # ro against rr: who notices that a branch was changed behind the union's back.
  - id: real-read-only
    points: 5
    setup:
      - *tree
      - shell: echo {n1} > /srv/union/Branch-2/{new}
    do:
      - cd /srv/union
      - type: mount -t aufs -o dirs=./Branch-0:./Branch-1=ro:./Branch-2=rr none ./MountPoint
        done: &rr {union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-1=ro, /srv/union/Branch-2=rr]}}
      # In one line, for what it has read it remembers only until the lab is left.
      - cat MountPoint/{middle} MountPoint/{new}; sed -i 's/.*/{n2}/' Branch-1/{middle} Branch-2/{new}; cat MountPoint/{middle} MountPoint/{new}
    predict:
      - id: ro
        options: [old, new]
        is: new
        answer: {shell: 'case "$(cat /srv/union/MountPoint/{middle})" in {n1}) echo old;; *) echo new;; esac'}
      - id: rr
        options: [old, new]
        is: old
        answer: {shell: 'cd /srv/union; if [ "$(cat Branch-2/{new})" = {n1} ] || ! cmp -s Branch-2/{new} MountPoint/{new}; then echo old; else echo new; fi'}
    checks:
      - *rr
      # A look through the union is remembered, so none comes before the student's own.
      - shell: {run: 'cd /srv/union && [ "$(cat Branch-1/{middle})" != {n1} ] && cmp Branch-1/{middle} MountPoint/{middle}'}
        as: noticed
      - shell: {run: 'cd /srv/union && [ "$(cat Branch-2/{new})" != {n1} ] && ! cmp -s Branch-2/{new} MountPoint/{new}'}
        as: kept
    mistakes:
      - when: {union: {at: /srv/union/MountPoint, has: [/srv/union/Branch-2=ro]}}
        say: not-rr
        at_once: true
        make:
          - shell: cd /srv/union && mount -t aufs -o dirs=./Branch-0:./Branch-1=ro:./Branch-2=ro none ./MountPoint
      - when: {shell: {run: 'cd /srv/union/Branch-0 && [ -e {middle} -o -e {new} ]'}}
        say: through-the-union
        at_once: true
        make:
          - &mount-rr
            shell: cd /srv/union && mount -t aufs -o dirs=./Branch-0:./Branch-1=ro:./Branch-2=rr none ./MountPoint
          - shell: cd /srv/union && cat MountPoint/{new} && echo {n2} > Branch-2/{new} && echo {n2} > MountPoint/{new}
      - when: {shell: {run: 'cd /srv/union && [ "$(cat Branch-2/{new})" != {n1} ] && cmp -s Branch-2/{new} MountPoint/{new}'}}
        say: not-read-before
        at_once: true
        make:
          - *mount-rr
          - shell: cd /srv/union && echo {n2} > Branch-1/{middle} && echo {n2} > Branch-2/{new}
