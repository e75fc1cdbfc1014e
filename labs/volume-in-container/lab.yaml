# yaml-language-server: $schema=../schema.json
schema: 1
order: 55
picture: container
world: {}
vars:
  note: [letter, photo, recipe, poem, diary, map, score, sketch]
  other: [moon, river, cloud, stone, bridge, harbour, island, valley]
  # The server whose brick dies.
  victim: [server2, server3]
  n: {from: 100, to: 499}

steps:
  # The volume is mounted on the host, where a container cannot see it.
  - id: container
    points: 10
    setup:
      - &wipe
        reset:
          containers: [web]
          unmount: [/mnt/gv0, /mnt, /srv]
          volumes: true
          empty: [/data/brick1]
          remove: [/mnt/gv0, '/srv/{other}']
      - &volume
        shell: |
          gluster peer probe server2 && gluster peer probe server3 &&
          gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0 &&
          gluster volume start gv0 && mkdir -p /mnt/gv0
    do:
      - type: mount -t glusterfs server1:/gv0 /mnt/gv0
        done: &mounted {mount: {at: /mnt/gv0, type: fuse.glusterfs}, as: mounted}
      - {type: 'echo {n} > /mnt/gv0/{note}', done: &written {file: {path: '/mnt/gv0/{note}'}}}
      - {type: lxc-create -t debian -n web, done: {file: {path: /var/lib/lxc/web/config}}}
      - {type: lxc-start -n web, done: &running {container: {name: web, is: running}}}
      - look: lxc-attach -n web -- cat /mnt/gv0/{note}
        fails: true
        done: {seen: [{who: 'container:web', container: {attached: {}}}]}
    predict:
      - id: sees
        hints: [1, 2]
        options: ['yes', 'no']
        is: 'no'
        answer: {yes: {shell: {run: 'lxc-attach -n web -- cat /mnt/gv0/{note}'}}}
    checks:
      - *mounted
      - *written
      - *running
      - all:
          - seen: [{who: 'container:web', container: {attached: {}}}]
          - not: &own-file {file: {path: '/var/lib/lxc/web/rootfs/mnt/gv0/{note}'}}
        as: apart
    mistakes:
      - when: {mount: {at: /mnt, type: fuse.glusterfs}}
        say: one-too-high
        fix: cd; umount /mnt
        at_once: true
        make:
          - shell: mount -t glusterfs server1:/gv0 /mnt
      - when: *own-file
        say: own-file
        fix: lxc-attach -n web -- rm -r /mnt/gv0
        at_once: true
        make:
          - shell: mount -t glusterfs server1:/gv0 /mnt/gv0 && echo {n} > /mnt/gv0/{note}
          - shell: lxc-create -t debian -n web && lxc-start -n web
          - shell: lxc-attach -n web -- sh -c 'mkdir -p /mnt/gv0; echo {n} > /mnt/gv0/{note}'
      - when:
          all:
            - file: {path: '/mnt/gv0/{note}'}
            - not: *mounted
        say: not-mounted
        fix: mount -t glusterfs server1:/gv0 /mnt/gv0
        make:
          - shell: echo {n} > /mnt/gv0/{note}
      - when:
          all:
            - file: {path: /var/lib/lxc/web, absent: true}
            - seen: [{container: {created: {}}}]
        say: other-name
        fix: lxc-create -t debian -n web
        at_once: true
        make:
          - shell: lxc-create -t debian -n www
      - when:
          all:
            - file: {path: /var/lib/lxc/web/config}
            - not: *running
        say: not-started
        fix: lxc-start -n web
        make:
          - shell: mount -t glusterfs server1:/gv0 /mnt/gv0 && echo {n} > /mnt/gv0/{note}
          - shell: lxc-create -t debian -n web

  # The mount is bound into the container; what is written there is on every brick.
  - id: bind
    points: 20
    setup:
      - *wipe
      - *volume
      - &mount
        shell: mount -t glusterfs server1:/gv0 /mnt/gv0 && echo {n} > /mnt/gv0/{note}
      - &web
        shell: lxc-create -t debian -n web && lxc-start -n web
    do:
      - type: echo 'lxc.mount.entry = /mnt/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
        done:
          any:
            - container: {name: web, config: {lxc.mount.entry: '*/mnt/gv0 shared none *bind*create=dir*'}}
            - &volume-inside {mount: {in: web, at: /shared, type: fuse.glusterfs}, as: inside}
      - type: lxc-stop -n web; lxc-start -n web
        done: *volume-inside
      - type: lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
        done: &written-inside
          all:
            - file: {path: '/data/brick1/gv0/{other}', on: server1, equal: web}
            - file: {path: '/data/brick1/gv0/{other}', on: server2, equal: web}
            - file: {path: '/data/brick1/gv0/{other}', on: server3, equal: web}
            - &by-itself
              any:
                - seen: [{who: 'container:web', container: {attached: {command: ['*{other}*']}}}]
                - seen: [{typed: {folder: '*web:*', line: '*{other}*'}}]
                # Other shells do not report their commands, but these appear in the output after a
                # prompt.
                - seen: [{typed: {line: '*lxc-attach*', output: '*# *{other}*'}}]
          as: everywhere
      - look: for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done
      - look: lxc-attach -n web -- df -T /shared
        done: {seen: [{typed: {status: 0, output: '*/shared*'}}]}
    predict:
      - id: copies
        options: ['0', '1', '3']
        is: '3'
        answer:
          shell: |
            c=$(for s in server1 server2 server3; do lab on $s cat /data/brick1/gv0/{other} 2> /dev/null; done | grep -c '^web$')
            [ $c != 0 ] && echo $c
    checks:
      - *volume-inside
      - *written-inside
    mistakes:
      # `>` instead of `>>`.
      - when: {shell: {run: 'grep -q ^lxc.rootfs.path /var/lib/lxc/web/config', status: 1}}
        say: overwritten
        restart: true
        at_once: true
        make:
          - shell: echo 'lxc.mount.entry = /mnt/gv0 shared none bind,create=dir 0 0' > /var/lib/lxc/web/config
      - when: {process: {who: 'mount:/mnt/gv0', is: down}}
        say: not-mounted
        fix: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        at_once: true
        make:
          - shell: umount /mnt/gv0
      # /shared in the container is the brick directory itself.
      - when: &is-the-brick
          shell: {run: '[ "$(lxc-attach -n web -- stat -c %d:%i /shared)" = "$(stat -c %d:%i /data/brick1/gv0)" ]'}
        say: bound-the-brick
        restart: true
        make:
          - &bind-brick
            shell: |
              echo 'lxc.mount.entry = /data/brick1/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
              lxc-stop -k -n web && lxc-start -n web
          - &write-other
            shell: lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
      - when:
          all: [{mount: {in: web, at: /shared}}, {not: *volume-inside}]
        say: bound-the-empty-folder
        fix: lxc-stop -n web; lxc-start -n web
        make:
          - shell: umount /mnt/gv0
          - &bind
            shell: |
              echo 'lxc.mount.entry = /mnt/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
              lxc-stop -k -n web && lxc-start -n web
          - *write-other
          - shell: mount -t glusterfs server1:/gv0 /mnt/gv0
      - when:
          all:
            - process: {who: 'container:web', is: down}
            - shell: {run: "grep lxc.mount.entry /var/lib/lxc/web/config | grep -v '^lxc.mount.entry *= */mnt/gv0/*  *shared/*  *none  *[^ ]*bind[^ ]*create=dir'"}
        say: wrong-line
        fix: sed -i /lxc.mount.entry/d /var/lib/lxc/web/config
        at_once: true
        make:
          - shell: |
              echo 'lxc.mount.entry = /mnt/gv0 shared no ne bind,create=dir 0 0' >> /var/lib/lxc/web/config
              lxc-stop -k -n web; lxc-start -n web || true
      - when:
          all:
            - container: {name: web, config: {lxc.mount.entry: '* shared*'}}
            - *running
            - not: {mount: {in: web, at: /shared}}
        say: not-restarted
        fix: lxc-stop -n web; lxc-start -n web
        make:
          - shell: echo 'lxc.mount.entry = /mnt/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
      - when: {all: [{file: {path: '/var/lib/lxc/web/rootfs/shared/{other}'}}, {not: *written-inside}]}
        say: in-its-own-rootfs
        make:
          - shell: lxc-attach -n web -- sh -c 'mkdir -p /shared; hostname > /shared/{other}'
      - &from-outside
        when: {all: [{file: {path: '/data/brick1/gv0/{other}'}}, {not: *by-itself}]}
        say: from-outside
        fix: lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
        at_once: true
        make:
          - shell: echo web > /mnt/gv0/{other}

  # A deliberate mistake: a brick is bound into the container.
  - id: brick
    points: 10
    setup: [*wipe, *volume, *mount, *web, *bind-brick]
    do:
      - look: tail -n 1 /var/lib/lxc/web/config
      - lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
      - look: for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done
      - look: gluster volume heal gv0 info | grep entries
      - look: lxc-attach -n web -- df -T /shared
        done: {seen: [{typed: {status: 0, output: '*/shared*'}}]}
    predict:
      - id: copies
        hints: [1]
        options: ['0', '1', '3']
        is: '1'
        # It remains a prediction until the student has looked at the bricks.
        after:
          any:
            - seen: [{typed: {line: '*ssh*/data/brick1/gv0*'}}]
            - seen: [{typed: {line: '*lab on*/data/brick1/gv0*'}}]
        answer:
          shell: |
            c=$(for s in server1 server2 server3; do lab on $s cat /data/brick1/gv0/{other} 2> /dev/null; done | grep -c '^web$')
            [ $c != 0 ] && echo $c
      - id: knows
        hints: [2]
        options: ['yes', 'no']
        is: 'no'
        after:
          all:
            - seen: [{typed: {line: '*gluster volume heal gv0 *'}}]
            - *by-itself
        answer: {yes: {volume: {name: gv0, pending: true}}}
    checks:
      - all:
          - *by-itself
          - shell: {run: '[ "$(lxc-attach -n web -- cat /shared/{other})" = web ]'}
        as: works
      - all:
          - file: {path: '/data/brick1/gv0/{other}', on: server1, equal: web}
          # A lookup through the volume leaves empty files on the other bricks.
          - not: {file: {path: '/data/brick1/gv0/{other}', on: server2, equal: web}}
          - not: {file: {path: '/data/brick1/gv0/{other}', on: server3, equal: web}}
          - &wrong-line {container: {name: web, config: {lxc.mount.entry: '*/data/brick1/gv0 *'}}}
        as: one-brick
      - &zero
        volume: {name: gv0, online: 3, pending: false}
        as: zero
    mistakes:
      - when: {not: *wrong-line}
        say: mended
        restart: true
        at_once: true
        make:
          - shell: sed -i 's#= /data/brick1/gv0#= /mnt/gv0#' /var/lib/lxc/web/config; lxc-stop -k -n web; lxc-start -n web
          - *write-other
      # Only files written through a client have this attribute.
      - when: {shell: {run: 'getfattr -n trusted.glusterfs.mdata /data/brick1/gv0/{other}'}}
        say: through-the-volume
        restart: true
        at_once: true
        make:
          - shell: lxc-attach -n web -- hostname > /mnt/gv0/{other}
      # A lookup through the volume finds the file on one brick and starts to heal the others.
      - when:
          all:
            - file: {path: '/data/brick1/gv0/{other}', on: server1, equal: web}
            - file: {path: '/data/brick1/gv0/{other}', on: server2}
            - any: [{not: *zero}, {file: {path: '/data/brick1/gv0/{other}', on: server2, equal: web}}]
        say: looked-for
        restart: true
        at_once: true
        make:
          - *write-other
          - shell: ls -l /mnt/gv0 && cat /mnt/gv0/{other}
      - when: {all: [{file: {path: '/data/brick1/gv0/{other}'}}, {not: *by-itself}]}
        say: from-outside
        fix: lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
        at_once: true
        make:
          - shell: echo web > /data/brick1/gv0/{other}

  # Mounted inside the container: the client runs there, over the container's own network.
  - id: inside
    points: 15
    setup:
      - *wipe
      - *volume
      - *mount
      - shell: |
          lxc-create -t debian -n web &&
          sed -i -e '/^lxc.net.0.link/d' -e 's/^lxc.net.0.type.*/lxc.net.0.type = empty/' /var/lib/lxc/web/config &&
          lxc-start -n web
    do:
      - type: sed -i 's/^lxc.net.0.type.*/lxc.net.0.type = veth\nlxc.net.0.link = lxcbr0/' /var/lib/lxc/web/config
        done:
          any:
            - container: {name: web, config: {lxc.net.0.type: veth, lxc.net.0.link: lxcbr0}}
            # Any network counts, if the volume is mounted.
            - &srv-inside {mount: {in: web, at: /srv, type: fuse.glusterfs}, as: inside}
      - type: lxc-stop -n web; lxc-start -n web
        done: {any: [{shell: {run: "lxc-attach -n web -- grep -q eth0 /proc/net/route"}}, *srv-inside]}
      - type: lxc-attach -n web -- mount -t glusterfs server1:/gv0 /srv
        done: *srv-inside
      - {type: "lxc-attach -n web -- sh -c 'hostname > /srv/{other}'", done: *written-inside}
      - look: lxc-attach -n web -- ps
    predict:
      - id: world
        hints: [1]
        options: ['yes', 'no']
        is: 'no'
        # The container has its own mount table, whatever the host has on /srv.
        answer: {shell: "lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts && echo no"}
      - id: client
        hints: [2]
        options: [container, world]
        is: container
        answer:
          shell: |
            lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts || exit 1
            if lxc-attach -n web -- sh -c 'cat /proc/[0-9]*/cmdline' | tr '\0' ' ' | grep -q 'process-name fuse .* /srv'; then echo container; else echo world; fi
    checks:
      - *srv-inside
      - &client-inside
        shell: {run: "lxc-attach -n web -- sh -c 'cat /proc/[0-9]*/cmdline' | tr '\\0' ' ' | grep -q 'process-name fuse .* /srv'"}
        as: client
      - *written-inside
    mistakes:
      - when:
          all:
            - mount: {in: web, at: /srv, type: fuse.glusterfs}
            - not: *client-inside
        say: bound-instead
        restart: true
        make:
          - shell: |
              echo 'lxc.mount.entry = /mnt/gv0 srv none bind 0 0' >> /var/lib/lxc/web/config
              lxc-stop -k -n web && lxc-start -n web && lxc-attach -n web -- sh -c 'hostname > /srv/{other}'
      - when: {file: {path: '/srv/{other}'}}
        say: written-outside
        fix: lxc-attach -n web -- sh -c 'hostname > /srv/{other}'
        at_once: true
        make:
          - shell: lxc-attach -n web -- hostname > /srv/{other}
      - when: {all: [{file: {path: '/data/brick1/gv0/{other}'}}, {not: *by-itself}]}
        say: from-outside
        fix: lxc-attach -n web -- sh -c 'hostname > /srv/{other}'
        at_once: true
        make:
          - shell: echo web > /mnt/gv0/{other}
      - when:
          all:
            - *running
            - shell: {run: "lxc-attach -n web -- grep -q eth0 /proc/net/route", status: 1}
            - not: *srv-inside
        say: no-network
        make:
          - shell: lxc-attach -n web -- mount -t glusterfs server1:/gv0 /srv || true
      - when:
          all:
            - *running
            - not: {mount: {in: web, at: /srv, type: fuse.glusterfs}}
            - file: {path: '/var/lib/lxc/web/rootfs/srv/{other}'}
        say: in-its-own-rootfs
        fix: lxc-attach -n web -- mount -t glusterfs server1:/gv0 /srv
        make:
          - &network
            shell: |
              sed -i 's/^lxc.net.0.type.*/lxc.net.0.type = veth\nlxc.net.0.link = lxcbr0/' /var/lib/lxc/web/config
              lxc-stop -k -n web && lxc-start -n web
          - shell: lxc-attach -n web -- sh -c 'hostname > /srv/{other}'

  # A brick dies under the running container.
  - id: kill-brick
    points: 15
    setup: [*wipe, *volume, *mount, *web, *bind]
    do:
      - type: lab kill {victim}:/data/brick1/gv0
        done: {process: {who: '{victim}:/data/brick1/gv0', is: down}}
      - look: lxc-attach -n web -- cat /shared/{note}
      - lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
      - look: ssh {victim} ls /data/brick1/gv0
    predict:
      - id: works
        hints: [2]
        options: [both, read, none]
        is: both
    checks:
      - process: {who: '{victim}:/data/brick1/gv0', is: down}
      - *running
      - all: [*by-itself, {shell: {run: '[ "$(lxc-attach -n web -- cat /shared/{note} /shared/{other} | tr "\n" " ")" = "{n} web " ]'}}]
        as: reads
      - &missed
        shell: &notes {run: "getfattr -e hex -d -m client /data/brick1/gv0/{other} | grep '=0x0*[1-9a-f]'"}
        as: missed
    mistakes:
      - when: {process: {who: '{victim}', is: down}}
        say: whole-server
        fix: lab start {victim}
        at_once: true
        make: ['kill {victim}']
      - when:
          any:
            - all:
                - process: {who: '{victim}:/data/brick1/gv0', is: up}
                - not: &bricks-up
                    all:
                      - &up1 {process: {who: 'server1:/data/brick1/gv0', is: up}}
                      - &up2 {process: {who: 'server2:/data/brick1/gv0', is: up}}
                      - &up3 {process: {who: 'server3:/data/brick1/gv0', is: up}}
            - not: *up1
            - not: {any: [*up2, *up3]}
        say: wrong-brick
        fix: lab start server1 server2 server3; gluster volume start gv0 force
        at_once: true
        make: ['kill server1:/data/brick1/gv0']
      - when: {process: {who: 'mount:/mnt/gv0', is: down}}
        say: killed-the-client
        restart: true
        make:
          - shell: lab kill mount:/mnt/gv0
      - when:
          all:
            - process: {who: '{victim}/glusterd', is: down}
            - process: {who: '{victim}:/data/brick1/gv0', is: up}
        say: only-the-manager
        fix: lab kill {victim}:/data/brick1/gv0
        make:
          - shell: lab on {victim} systemctl stop glusterd
          - *write-other
      - when:
          all:
            - process: {who: '{victim}:/data/brick1/gv0', is: down}
            - *running
            - not: *missed
        say: nothing-written
        fix: lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
        make:
          - *write-other
          - wait: {file: {path: '/data/brick1/gv0/{other}', on: '{victim}'}, within: 10s}
          - shell: "lab kill '{victim}:/data/brick1/gv0'"
      - *from-outside

  # The brick returns and is healed while the container keeps running.
  - id: heal
    points: 20
    ready:
      - process: {who: '{victim}:/data/brick1/gv0', is: down}
      - process: {who: '{victim}', is: up}
      - process: {who: 'mount:/mnt/gv0', is: up}
      - *running
      - shell: *notes
      - file: {path: '/data/brick1/gv0/{other}', on: '{victim}', absent: true}
    setup:
      - *wipe
      - *volume
      - *mount
      - *web
      - *bind
      - shell: lab kill {victim}:/data/brick1/gv0
      - *write-other
    do:
      - {type: gluster volume start gv0 force, done: {process: {who: '{victim}:/data/brick1/gv0', is: up}}}
      - look: gluster volume heal gv0 info | grep entries
        after: &healed {seen: [{volume: {healed: {volume: gv0, path: '/{other}', kind: data}}}], as: healed}
      - look: ssh {victim} cat /data/brick1/gv0/{other}
    predict:
      - id: restart
        hints: [1]
        options: [nothing, remount, container]
        is: nothing
    checks:
      - process: {who: '{victim}:/data/brick1/gv0', is: up}
      - *healed
      - *zero
      - *running
    mistakes:
      - when:
          all:
            - process: {who: '{victim}:/data/brick1/gv0', is: down}
            - file: {path: '/data/brick1/gv0/{other}', on: '{victim}'}
        say: copied-by-hand
        restart: true
        at_once: true
        make:
          - shell: lab on {victim} sh -c 'echo web > /data/brick1/gv0/{other}'
      - when:
          all:
            - process: {who: 'mount:/mnt/gv0', is: up}
            - file: {path: '/mnt/gv0/{other}', absent: true}
        say: deleted
        restart: true
        at_once: true
        make:
          - shell: rm /mnt/gv0/{other}

  # The host's client dies. The bind mount fails, but the container's own mount does not.
  - id: client
    points: 10
    setup:
      - *wipe
      - *volume
      - *mount
      - *web
      - *network
      - *bind
      - shell: |
          lxc-attach -n web -- mount -t glusterfs server1:/gv0 /srv
          lxc-attach -n web -- sh -c 'hostname > /srv/{other}'
    do:
      - {type: 'lab kill mount:/mnt/gv0', done: &killed {seen: [{who: 'mount:/mnt/gv0', process: {ended: {}}}], as: killed}}
      - {look: 'lxc-attach -n web -- cat /shared/{note}', fails: true}
      - look: lxc-attach -n web -- cat /srv/{note}
        # A restart takes this mount away.
        done:
          any:
            - seen: [{typed: {line: '*/srv/{note}*', output: '*{n}*'}}]
            - not: {mount: {in: web, at: /srv, type: fuse.glusterfs}}
      - type: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        done: {all: [*killed, {process: {who: 'mount:/mnt/gv0', is: up}}]}
      - lxc-stop -n web; lxc-start -n web
      - look: lxc-attach -n web -- cat /shared/{note}
    predict:
      - id: bound
        hints: [1]
        options: ['0', '1']
        is: '1'
        after: *killed
      - id: inner
        hints: [1]
        options: ['0', '1']
        is: '0'
        after: *killed
    checks:
      - *killed
      - process: {who: 'mount:/mnt/gv0', is: up}
      - shell: {run: '[ "$(lxc-attach -n web -- cat /shared/./{note})" = {n} ]'}
        as: again
    mistakes:
      # The container keeps the mount that it started with.
      - when: {shell: {run: 'inner=$(lxc-attach -n web -- stat -c %d /shared) && [ $inner != "$(stat -c %d /mnt/gv0)" ]'}}
        say: unmounted-before
        restart: true
        at_once: true
        make:
          - shell: umount /mnt/gv0 && mount -t glusterfs server1:/gv0 /mnt/gv0
      # A restart removes the container's own mount. That matters only until the question is
      # answered.
      - when:
          all:
            - *running
            - *bricks-up
            - not: {predicted: inner}
            - not: {mount: {in: web, at: /srv, type: fuse.glusterfs}}
        say: own-mount-gone
        fix: lxc-attach -n web -- mount -t glusterfs server1:/gv0 /srv
        make:
          - &kill-client
            shell: lab kill mount:/mnt/gv0
          - shell: lxc-stop -k -n web; lxc-start -n web
      - when: {shell: {run: '! LC_ALL=C lxc-attach -n web -- ls /srv', contains: Transport endpoint is not connected}}
        say: own-client-dead
        fix: lxc-attach -n web -- sh -c 'umount /srv; mount -t glusterfs server1:/gv0 /srv'
        at_once: true
        make:
          - shell: pkill -9 -f 'gv0 /srv$'
      - when:
          all:
            - process: {who: 'mount:/mnt/gv0', is: up}
            - shell: {run: '! LC_ALL=C lxc-attach -n web -- ls /shared', contains: Transport endpoint is not connected}
        say: still-the-dead-one
        fix: lxc-stop -n web; lxc-start -n web
        make:
          - *kill-client
          - wait: {process: {who: 'mount:/mnt/gv0', is: down}, within: 10s}
          - shell: umount /mnt/gv0 && mount -t glusterfs server1:/gv0 /mnt/gv0
      - when: {process: {who: 'mount:/mnt/gv0', is: down}}
        say: still-dead
        fix: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        make:
          - *kill-client
