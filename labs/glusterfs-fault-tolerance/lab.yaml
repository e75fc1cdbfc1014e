# yaml-language-server: $schema=../schema.json
schema: 1
order: 50
picture: volume
world: {}
vars:
  note: [letter, photo, recipe, poem, diary, map, score, sketch]
  during: [moon, river, cloud, stone, bridge, harbour, island, valley]
  # The server whose brick dies.
  victim: [server2, server3]
  n: {from: 100, to: 499}
  m: {from: 500, to: 999}

steps:
  # A pool of three servers.
  - id: pool
    points: 10
    setup:
      - &wipe
        reset:
          unmount: [/mnt/gv0, /mnt/gv1, /mnt]
          volumes: true
          empty: [/data/brick1, /mnt/gv0, /mnt/gv1]
      # This step starts without a pool.
      - reset: {pool: true}
    do:
      - type: gluster peer probe server2
        done: {pool: {has: [server2]}}
      - type: gluster peer probe server3
        done: {pool: {has: [server3]}}
      - look: gluster pool list
        done: {seen: [{typed: {output: '*Connected*server*Connected*'}}]}
    predict:
      - id: knows
        hints: [2]
        options: ['yes', 'no']
        is: 'yes'
        answer: {shell: 'if lab on server2 gluster pool list | grep -q server3; then echo yes; else echo no; fi'}
    # A fourth server in the pool is harmless, because it has no brick.
    checks:
      - pool: {has: [server2, server3]}
        as: three

  # A volume of three copies.
  - id: create
    points: 15
    setup:
      - *wipe
      - &pool
        shell: gluster peer probe server2 && gluster peer probe server3
    do:
      - type: gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0
        done: &replica {volume: {name: gv0, replica: 3, bricks: 3}, as: replica}
      - gluster volume start gv0
      - look: gluster volume status gv0 | grep Brick
    predict:
      - id: room
        hints: [1]
        options: ['10', '15', '30']
        is: '10'
      - id: survives
        hints: [2]
        options: ['0', '1', '2']
        is: '1'
    checks:
      - *replica
      - volume: {name: gv0, is: started}
        as: started
      # The bricks may have any path, but must be on different servers.
      - volume: {name: gv0, servers: 3, online: 3}
        as: servers
    mistakes:
      - when:
          all:
            - &exists {volume: {name: gv0}}
            - not: {volume: {name: gv0, replica: 3, bricks: 3, servers: 3}}
        say: not-three
        restart: true
        at_once: true
        make:
          - shell: gluster volume create gv0 replica 3 server1:/data/a server1:/data/b server2:/data/c force && gluster volume start gv0
      - when: {all: [{not: *exists}, {volume: {}}, &marked {shell: {run: getfattr -n trusted.glusterfs.volume-id /data/brick1/gv0}}]}
        say: taken
        restart: true
        at_once: true
        make:
          - shell: gluster volume create other server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0
      - when: {all: [{not: *exists}, *marked]}
        say: marked
        fix: gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0 force
        at_once: true
        make:
          - shell: gluster volume create gv0 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0 && gluster --mode=script volume delete gv0
      - when: {volume: {name: gv0, is: created}}
        say: not-started
        fix: gluster volume start gv0
        make:
          - shell: gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0

  # The volume is mounted; a file that is written is on every brick.
  - id: mount
    points: 10
    setup:
      - *wipe
      - *pool
      - &create
        shell: |
          gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0 &&
          gluster volume start gv0
    do:
      - type: mount -t glusterfs server1:/gv0 /mnt/gv0
        done: &mounted {mount: {at: /mnt/gv0, volume: gv0}, as: mounted}
      - type: echo {n} > /mnt/gv0/{note}
        # Only files written through a client have this attribute.
        done: &everywhere
          shell: {run: 'for s in server1 server2 server3; do lab on $s getfattr -n trusted.afr.dirty /data/brick1/gv0/{note} && lab on $s grep . /data/brick1/gv0/{note} || exit 1; done'}
      - look: for s in server1 server2 server3; do ssh $s ls /data/brick1/gv0; done
    predict:
      - id: copies
        hints: [1]
        options: ['1', '2', '3']
        is: '3'
        answer:
          shell: |
            for s in server1 server2 server3; do lab on $s test -s /data/brick1/gv0/{note} && echo $s; done | wc -l
    checks:
      - *mounted
      - {all: [*everywhere], as: everywhere}
    mistakes:
      - when: {mount: {at: /mnt, type: fuse.glusterfs}}
        say: one-too-high
        fix: cd; umount /mnt
        at_once: true
        make:
          - shell: mount -t glusterfs server1:/gv0 /mnt
      - when: {all: [{mount: {at: /mnt/gv0}}, {not: {mount: {at: /mnt/gv0, type: fuse.glusterfs}}}]}
        say: bound-the-brick
        fix: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        at_once: true
        make:
          - shell: mount --bind /data/brick1/gv0 /mnt/gv0 && echo {n} > /mnt/gv0/{note}
      - when: {all: [{mount: {at: /mnt/gv0, type: fuse.glusterfs}}, {not: *mounted}]}
        say: another-volume
        fix: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        at_once: true
        make:
          - shell: |
              gluster volume create gv2 server1:/data/brick1/gv2 && gluster volume start gv2 &&
              mount -t glusterfs server1:/gv2 /mnt/gv0 && echo {n} > /mnt/gv0/{note}
      - when:
          any:
            - shell: {run: '[ -e /data/brick1/gv0/{note} ] && ! getfattr -n trusted.afr.dirty /data/brick1/gv0/{note}'}
            - all:
                - file: {path: '/mnt/gv0/{note}'}
                - not: {mount: {at: /mnt/gv0}}
        say: not-through-the-volume
        make:
          - shell: |
              for s in server1 server2 server3; do lab on $s sh -c 'echo {n} > /data/brick1/gv0/{note}'; done
              mount -t glusterfs server1:/gv0 /mnt/gv0 && cat /mnt/gv0/{note}

  # A brick process dies, but reading and writing continue.
  - id: kill-brick
    points: 15
    ready:
      - &up1 {process: {who: 'server1:/data/brick1/gv0', is: up}}
      - process: {who: 'server2:/data/brick1/gv0', is: up}
      - process: {who: 'server3:/data/brick1/gv0', is: up}
      - process: {who: 'mount:/mnt/gv0', is: up}
      - *everywhere
    setup:
      - *wipe
      - *pool
      - *create
      - &mount
        shell: mount -t glusterfs server1:/gv0 /mnt/gv0 && echo {n} > /mnt/gv0/{note}
      - wait: *everywhere
    do:
      - look: gluster volume status gv0 | grep Brick
      - type: lab kill {victim}:/data/brick1/gv0
        done: {process: {who: '{victim}:/data/brick1/gv0', is: down}}
      - look: cat /mnt/gv0/{note}
      - type: echo {m} > /mnt/gv0/{during}
        done: &missed {volume: {name: gv0, pending: true}, as: missed}
      - look: ssh {victim} ls /data/brick1/gv0
        # A command that fails because the file is missing also counts.
        done: {seen: [{who: '{victim}:/data/brick1/gv0', process: {ended: {}}}, {typed: {line: '*{victim} *data/brick1/gv0*'}}]}
    predict:
      - id: works
        options: [both, read, none]
        is: both
      - id: manager
        options: ['yes', 'no']
        is: 'yes'
        # The answer is unclear while the whole server is down or still starting.
        after:
          all:
            - process: {who: '{victim}:/data/brick1/gv0', is: down}
            - process: {who: '{victim}/glusterd', is: up}
        answer: {yes: {process: {who: '{victim}/glusterd', is: up}}}
    checks:
      - process: {who: '{victim}:/data/brick1/gv0', is: down}
      - process: {who: '{victim}/glusterd', is: up}
      - file: {path: '/mnt/gv0/{note}'}
      - *missed
    mistakes:
      - &whole-server
        when: {process: {who: '{victim}', is: down}}
        say: whole-server
        fix: lab start {victim}
        at_once: true
        make: ['kill {victim}']
      - when:
          any:
            - not: *up1
            - all:
                - &down2 {process: {who: 'server2:/data/brick1/gv0', is: down}}
                - &down3 {process: {who: 'server3:/data/brick1/gv0', is: down}}
            - all: [{process: {who: '{victim}:/data/brick1/gv0', is: up}}, {any: [*down2, *down3]}]
        say: wrong-brick
        fix: lab start server1 server2 server3
        at_once: true
        make: ['kill server1:/data/brick1/gv0']
      - when:
          all:
            - process: {who: '{victim}/glusterd', is: down}
            - process: {who: '{victim}:/data/brick1/gv0', is: up}
        say: only-the-manager
        fix: lab kill {victim}:/data/brick1/gv0
        make:
          - shell: lab on {victim} systemctl stop glusterd && echo {m} > /mnt/gv0/{during}
      - when:
          all:
            - process: {who: '{victim}:/data/brick1/gv0', is: down}
            - process: {who: 'mount:/mnt/gv0', is: up}
            - not: *missed
        say: nothing-written
        fix: echo {m} > /mnt/gv0/{during}
        make:
          - shell: echo {m} > /mnt/gv0/{during}
          - wait: {file: {path: '/data/brick1/gv0/{during}', on: '{victim}'}, within: 10s}
          - shell: "lab kill '{victim}:/data/brick1/gv0'"
      - when: {all: [{process: {who: 'mount:/mnt/gv0', is: up}}, {file: {path: '/mnt/gv0/{note}', absent: true}}]}
        say: deleted
        restart: true
        at_once: true
        make:
          - shell: rm /mnt/gv0/{note}

  # The brick returns and is healed.
  - id: heal
    points: 15
    ready:
      - process: {who: '{victim}:/data/brick1/gv0', is: down}
      - process: {who: '{victim}', is: up}
      - volume: {name: gv0, pending: true}
      - file: {path: '/data/brick1/gv0/{during}'}
      - file: {path: '/data/brick1/gv0/{during}', on: '{victim}', absent: true}
      - process: {who: 'mount:/mnt/gv0', is: up}
    setup:
      - *wipe
      - *pool
      - *create
      - *mount
      - wait: *everywhere
      - shell: lab kill {victim}:/data/brick1/gv0 && echo {m} > /mnt/gv0/{during}
    do:
      - {look: "gluster volume heal gv0 info | grep '^[B/]'", done: &back {process: {who: '{victim}:/data/brick1/gv0', is: up}}}
      - {type: gluster volume start gv0 force, done: *back}
      - look: gluster volume heal gv0 info | grep entries
        after: &healed {seen: [{volume: {healed: {volume: gv0, path: '/{during}', kind: data}}}], as: healed}
      - look: ssh {victim} ls -l /data/brick1/gv0
    predict:
      - id: knows
        hints: [1]
        options: [survivors, victim, nobody]
        is: survivors
    checks:
      - *back
      - *healed
      - &zero
        volume: {name: gv0, online: 3, pending: false}
        as: zero
    mistakes:
      - when:
          all:
            - process: {who: '{victim}:/data/brick1/gv0', is: down}
            - file: {path: '/data/brick1/gv0/{during}', on: '{victim}'}
        say: copied-by-hand
        restart: true
        at_once: true
        make:
          - shell: lab on {victim} sh -c 'echo {m} > /data/brick1/gv0/{during}'
      - when: {all: [{process: {who: 'mount:/mnt/gv0', is: up}}, {file: {path: '/mnt/gv0/{during}', absent: true}}]}
        say: deleted
        restart: true
        at_once: true
        make:
          - shell: rm /mnt/gv0/{during}

  # Two of three are down: no quorum.
  - id: quorum
    points: 15
    ready:
      - *up1
      - not: {any: [*down2, *down3]}
      - process: {who: 'mount:/mnt/gv0', is: up}
      - file: {path: '/mnt/gv0/{note}'}
    setup: [*wipe, *pool, *create, *mount, {wait: *everywhere}]
    do:
      - type: lab kill server2:/data/brick1/gv0
        done:
          any:
            - *down2
            - not: *up1
            - &two-down
              any:
                - all:
                    - *down2
                    - *down3
                    - *up1
                - all: [{not: *up1}, *down2, {not: *down3}]
                - all: [{not: *up1}, {not: *down2}, *down3]
              as: two-down
      - {type: 'lab kill server3:/data/brick1/gv0', done: {any: [*down3, *two-down]}}
      - look: cat /mnt/gv0/{note}
        fails: true
        # Any failed read counts.
        done: {any: [{seen: [{typed: {output: '*not connected*'}}]}, {seen: [{typed: {output: '*尚未连接*'}}]}]}
      - look: echo 1 > /mnt/gv0/{during}
        fails: true
        # Any failed write counts.
        done:
          any:
            - seen: [{process: {ended: {}}}, {process: {ended: {}}}, {typed: {line: '*>*', status: 1}}]
            - seen: [{typed: {output: '*cannot touch*not connected*'}}]
            - seen: [{typed: {output: '*cannot create*not connected*'}}]
    predict:
      - id: read
        hints: [1]
        options: ['yes', 'no']
        is: 'no'
        answer: {shell: 'if cat /mnt/gv0/{note} > /dev/null 2>&1; then echo yes; else echo no; fi'}
      - id: write
        hints: [2]
        options: ['yes', 'no']
        is: 'no'
        answer: {shell: 'if (echo 1 > /mnt/gv0/probe) 2> /dev/null; then echo yes; else echo no; fi'}
    checks:
      - *two-down
      - all:
          # Reads would also fail if the client had died.
          - process: {who: 'mount:/mnt/gv0', is: up}
          - shell: {run: 'LC_ALL=C cat /mnt/gv0/{note}', status: 1, contains: Transport endpoint is not connected}
        as: refused
    mistakes:
      - when: {all: [{not: *up1}, *down2, *down3]}
        say: all-down
        fix: lab start server1 server2 server3
        at_once: true
        make:
          - shell: lab kill server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0
      - when: {all: [{any: [{not: *up1}, *down2, *down3]}, {not: *two-down}]}
        say: one-down
        make:
          - shell: lab kill server1:/data/brick1/gv0

  # Two copies: each server fails once, and each has a change that the other lacks.
  - id: split-brain
    points: 10
    setup:
      - *wipe
      - *pool
      # With features.ctime on, GlusterFS 10 copies one brick's modification time to the other when it
      # examines the file, and `latest-mtime` then fails with "No difference in mtime".
      - &two
        shell: |
          gluster --mode=script volume create gv1 replica 2 server1:/data/brick1/gv1 server2:/data/brick1/gv1 &&
          gluster volume set gv1 features.ctime off &&
          gluster volume start gv1 && mount -t glusterfs server1:/gv1 /mnt/gv1 && echo 0 > /mnt/gv1/{note}
    # Either server may fail first. The next command follows from which bricks are up and which have
    # pending counters.
    do:
      - type: lab kill server2
        done:
          any:
            - not: &alive1 {process: {who: 'server1:/data/brick1/gv1', is: up}}
            - not: &alive2 {process: {who: 'server2:/data/brick1/gv1', is: up}}
            - &written
              any:
                # The disk of a model server can be read directly, even while the server is down. A
                # real server still answers, because `lab kill` ends only its daemons.
                - &missed1
                  shell:
                    run: |
                      file=/data/brick1/gv1/{note}; disk=/run/terrarium/world/servers/server2
                      if [ -d $disk ]; then file=$disk$file; else on='lab on server2'; fi
                      $on getfattr -e hex -n trusted.afr.gv1-client-0 $file | grep '=0x0*[1-9a-f]'
                - &missed2
                  shell:
                    run: getfattr -e hex -n trusted.afr.gv1-client-1 /data/brick1/gv1/{note} | grep '=0x0*[1-9a-f]'
      - {type: 'echo {n} > /mnt/gv1/{note}', done: *written}
      - type: lab kill server1
        done: {any: [&both {all: [*missed1, *missed2]}, {all: [*missed2, {not: *alive1}]}, {all: [*missed1, {not: *alive2}]}]}
      - type: lab start server2
        done: {any: [*both, {all: [*missed2, {not: *alive1}, *alive2]}, {all: [*missed1, {not: *alive2}, *alive1]}]}
      - type: echo {m} > /mnt/gv1/{note}
        after: {seen: [{volume: {connection: {volume: gv1, up: true}}}]}
        done: *both
      - type: lab start server1 server2
        done:
          all:
            - seen: {events: [{who: 'server1:/data/brick1/gv1', process: {ended: {}}}], also: [{who: 'server2:/data/brick1/gv1', process: {ended: {}}}]}
            - *alive1
            - *alive2
      - type: cd; umount /mnt/gv1; mount -t glusterfs server1:/gv1 /mnt/gv1
        after: {seen: [{volume: {split_brain: {volume: gv1}}}]}
      - look: cat /mnt/gv1/{note}
        fails: true
        done: {any: [{seen: [{typed: {output: '*Input/output error*'}}]}, {seen: [{typed: {output: '*输入/输出错误*'}}]}]}
    predict:
      - id: reads
        hints: [1]
        options: [first, second, error]
        is: error
    checks:
      - shell: {run: 'LC_ALL=C cat /mnt/gv1/{note}', status: 1, contains: Input/output error}
        as: refused
      - volume: {name: gv1, online: 2, split_brain: '/{note}'}
        as: split
    mistakes:
      - &deleted
        when:
          all: [*alive1, *alive2, {process: {who: 'mount:/mnt/gv1', is: up}}, {file: {path: '/mnt/gv1/{note}', absent: true}}]
        say: deleted
        restart: true
        at_once: true
        make:
          - shell: rm /mnt/gv1/{note}
      # The files show this sooner than the self-heal daemon reports it.
      - when:
          all:
            - seen: [{process: {ended: {}}}, {process: {started: {role: brick}}}]
            - *alive1
            - *alive2
            - not: *written
            - shell: {run: '! grep -qx 0 /data/brick1/gv1/{note}'}
        say: healed-between
        fix: lab kill server2
        at_once: true
        make:
          - shell: |
              lab kill server2
              echo {n} > /mnt/gv1/{note} && lab start server2
      - when: {all: [{not: *alive1}, {not: *alive2}, {not: *written}]}
        say: both-down
        fix: lab start server2
        at_once: true
        make: [kill server1 server2]
      # The opposite order works too.
      - when: {all: [*missed1, {not: *missed2}, {not: *alive1}, {not: *alive2}]}
        say: server1-next
        fix: lab start server1
        at_once: true
        make:
          - shell: |
              lab kill server1
              echo {n} > /mnt/gv1/{note}
              lab kill server2
      - when: {all: [*missed1, {not: *missed2}, *alive2]}
        say: server1-first
        fix: lab kill server2
        at_once: true
        make:
          - shell: |
              lab kill server1
              echo {n} > /mnt/gv1/{note}

  # The student chooses which copy to keep.
  - id: resolve
    points: 10
    setup:
      - *wipe
      - *pool
      - *two
      - shell: |
          lab kill server2
          echo {n} > /mnt/gv1/{note}
          lab kill server1
          lab start server2
      - wait: {shell: {run: 'echo {m} > /mnt/gv1/{note}'}, within: 30s}
      - shell: lab start server1
      - wait:
          all: [{seen: [{volume: {split_brain: {volume: gv1}}}]}, {volume: {name: gv1, online: 2, split_brain: '/{note}'}}]
          within: 60s
      - shell: umount /mnt/gv1 && mount -t glusterfs server1:/gv1 /mnt/gv1
    do:
      - gluster volume heal gv1 split-brain latest-mtime /{note}
      - look: cat /mnt/gv1/{note}
      - look: gluster volume heal gv1 info | grep entries
    predict:
      - id: wins
        options: [first, second]
        is: second
        answer: {shell: 'case "$(cat /mnt/gv1/{note})" in {n}) echo first;; {m}) echo second;; *) exit 1;; esac'}
    checks:
      - volume: {name: gv1, online: 2, pending: false}
        as: zero
      - file: {path: '/mnt/gv1/{note}', equal: '{m}'}
      - all:
          - file: {path: '/data/brick1/gv1/{note}', on: server1, equal: '{m}'}
          - file: {path: '/data/brick1/gv1/{note}', on: server2, equal: '{m}'}
          # Healing preserves the time of the write, which was before server1 restarted.
          - not: &rewritten
              shell:
                run: |
                  restart=$(date -r /run/gluster/vols/gv1/server1-data-brick1-gv1.pid +%s%N) || exit 1
                  for s in server1 server2; do
                    [ "$(lab on $s date -r /data/brick1/gv1/{note} +%s%N)" -gt $restart ] || exit 1
                  done
        as: equal
    mistakes:
      - *deleted
      - when:
          any:
            - *rewritten
            - all:
                - file: {path: '/data/brick1/gv1/{note}', on: server1, equal: '{n}'}
                - file: {path: '/data/brick1/gv1/{note}', on: server2, equal: '{n}'}
        say: the-older
        restart: true
        at_once: true
        make:
          - shell: gluster volume heal gv1 split-brain source-brick server1:/data/brick1/gv1 /{note}
      - when: {volume: {name: gv1, online: 2, split_brain: '/{note}'}}
        say: not-by-itself
        fix: gluster volume heal gv1 split-brain latest-mtime /{note}
        make:
          - shell: gluster volume heal gv1
