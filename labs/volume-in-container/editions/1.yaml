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
  # The volume is mounted in the world; a container does not see it.
  - id: container
    points: 10
    setup:
      - &wipe
        shell: |
          [ ! -e /var/lib/lxc/web/config ] || lxc-stop -k -n web > /dev/null 2>&1
          for m in /mnt/gv0 /mnt /srv; do while umount $m 2>/dev/null || umount -l $m 2>/dev/null; do :; done; done
          rm -rf --one-file-system /var/lib/lxc/web /mnt/gv0 /srv/{other}
          lab start server1 server2 server3
          fourth=/run/terrarium/world/servers/server4; [ ! -e $fourth ] || lab start server4
          for s in server1 server2 server3; do lab on $s systemctl start glusterd; done
          for v in $(gluster volume list); do gluster --mode=script volume stop $v force; gluster --mode=script volume delete $v; done > /dev/null 2>&1
          [ ! -e $fourth ] || { gluster --mode=script peer detach server4; lab kill server4; rm -rf $fourth; } > /dev/null 2>&1
          for s in server1 server2 server3; do lab on $s rm -rf /data/brick1/gv0; done
      - &volume
        shell: |
          gluster peer probe server2 && gluster peer probe server3 &&
          gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0 &&
          gluster volume start gv0 && mkdir -p /mnt/gv0
    do:
      - type: mount -t glusterfs server1:/gv0 /mnt/gv0
        done: &mounted {shell: {run: "grep -q ' /mnt/gv0 fuse.glusterfs ' /proc/mounts"}, as: mounted}
      - {type: 'echo {n} > /mnt/gv0/{note}', done: &written {file: {path: '/mnt/gv0/{note}'}}}
      - {type: lxc-create -t debian -n web, done: {file: {path: /var/lib/lxc/web/config}}}
      - {type: lxc-start -n web, done: &running {process: {who: 'container:web', is: up}}}
      - look: lxc-attach -n web -- cat /mnt/gv0/{note}
        fails: true
        done: {seen: [{who: 'container:web', container: {attached: {}}}]}
    predict:
      - id: sees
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
      - when: {shell: {run: "grep -q ' /mnt fuse.glusterfs ' /proc/mounts"}}
        say: one-too-high
        at_once: true
        make:
          - shell: mount -t glusterfs server1:/gv0 /mnt
      - when: *own-file
        say: own-file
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
        make:
          - shell: echo {n} > /mnt/gv0/{note}
      - when:
          all:
            - file: {path: /var/lib/lxc/web, absent: true}
            - seen: [{container: {created: {}}}]
        say: other-name
        at_once: true
        make:
          - shell: lxc-create -t debian -n www
      - when:
          all:
            - file: {path: /var/lib/lxc/web/config}
            - not: *running
        say: not-started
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
            - shell: {run: "grep '^lxc.mount.entry *= */mnt/gv0/*  *shared/*  *none  *[^ ]*bind[^ ]*create=dir' /var/lib/lxc/web/config"}
            - &volume-inside {shell: {run: "lxc-attach -n web -- grep -q ' /shared fuse.glusterfs ' /proc/mounts"}, as: inside}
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
                # Other shells do not tell what is typed in them, but it is on the screen, behind their prompt.
                - seen: [{typed: {line: '*lxc-attach*', output: '*# *{other}*'}}]
          as: everywhere
      - look: for s in server1 server2 server3; do echo $s; lab on $s ls /data/brick1/gv0; done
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
        at_once: true
        make:
          - shell: echo 'lxc.mount.entry = /mnt/gv0 shared none bind,create=dir 0 0' > /var/lib/lxc/web/config
      - when: {process: {who: 'mount:/mnt/gv0', is: down}}
        say: not-mounted
        at_once: true
        make:
          - shell: umount /mnt/gv0
      # The folder in the container is the very folder of the brick.
      - when: &is-the-brick
          shell: {run: '[ "$(lxc-attach -n web -- stat -c %d:%i /shared)" = "$(stat -c %d:%i /data/brick1/gv0)" ]'}
        say: bound-the-brick
        make:
          - &bind-brick
            shell: |
              echo 'lxc.mount.entry = /data/brick1/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
              lxc-stop -k -n web && lxc-start -n web
          - &write-other
            shell: lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
      - when:
          shell: {run: "lxc-attach -n web -- grep ' /shared ' /proc/mounts | grep -qv fuse.glusterfs"}
        say: bound-the-empty-folder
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
        at_once: true
        make:
          - shell: |
              echo 'lxc.mount.entry = /mnt/gv0 shared no ne bind,create=dir 0 0' >> /var/lib/lxc/web/config
              lxc-stop -k -n web; lxc-start -n web || true
      - when:
          all:
            - shell: {run: "grep -q '^ *lxc.mount.entry.* shared' /var/lib/lxc/web/config"}
            - *running
            - shell: {run: "lxc-attach -n web -- grep -q ' /shared ' /proc/mounts", status: 1}
        say: not-restarted
        make:
          - shell: echo 'lxc.mount.entry = /mnt/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
      - when: {all: [{file: {path: '/var/lib/lxc/web/rootfs/shared/{other}'}}, {not: *written-inside}]}
        say: in-its-own-rootfs
        make:
          - shell: lxc-attach -n web -- sh -c 'mkdir -p /shared; hostname > /shared/{other}'
      - &from-outside
        when: {all: [{file: {path: '/data/brick1/gv0/{other}'}}, {not: *by-itself}]}
        say: from-outside
        at_once: true
        make:
          - shell: echo web > /mnt/gv0/{other}

  # The wrong way, on purpose: a brick's folder in the container.
  - id: brick
    points: 10
    setup: [*wipe, *volume, *mount, *web, *bind-brick]
    do:
      - look: tail -n 1 /var/lib/lxc/web/config
      - lxc-attach -n web -- sh -c 'hostname > /shared/{other}'
      - look: for s in server1 server2 server3; do echo $s; lab on $s ls /data/brick1/gv0; done
      - look: gluster volume heal gv0 info | grep entries
      - look: lxc-attach -n web -- df -T /shared
        done: {seen: [{typed: {status: 0, output: '*/shared*'}}]}
    predict:
      - id: copies
        options: ['0', '1', '3']
        is: '1'
        # Who has not looked yet predicts.
        after: {seen: [{typed: {line: '*lab on*/data/brick1/gv0*'}}]}
        answer:
          shell: |
            c=$(for s in server1 server2 server3; do lab on $s cat /data/brick1/gv0/{other} 2> /dev/null; done | grep -c '^web$')
            [ $c != 0 ] && echo $c
      - id: knows
        options: ['yes', 'no']
        is: 'no'
        after:
          seen: [{typed: {line: '*gluster volume heal gv0 *'}}]
        answer:
          shell: |
            [ -e /data/brick1/gv0/{other} ] || exit 1
            if [ $(gluster volume heal gv0 statistics heal-count | grep -c '^Number of entries: 0$') = 3 ]; then echo no; else echo yes; fi
    checks:
      - all:
          - *by-itself
          - shell: {run: '[ "$(lxc-attach -n web -- cat /shared/{other})" = web ]'}
        as: works
      - all:
          - file: {path: '/data/brick1/gv0/{other}', on: server1, equal: web}
          # Who looks through the volume leaves empty files there.
          - not: {file: {path: '/data/brick1/gv0/{other}', on: server2, equal: web}}
          - not: {file: {path: '/data/brick1/gv0/{other}', on: server3, equal: web}}
          - &wrong-line {shell: {run: "grep -q '^lxc.mount.entry *= */data/brick1/gv0' /var/lib/lxc/web/config"}}
        as: one-brick
      - &zero
        shell: {run: "[ $(gluster volume heal gv0 statistics heal-count | grep -c '^Number of entries: 0$') = 3 ]"}
        as: zero
    mistakes:
      - when: {not: *wrong-line}
        say: mended
        at_once: true
        make:
          - shell: sed -i 's#= /data/brick1/gv0#= /mnt/gv0#' /var/lib/lxc/web/config; lxc-stop -k -n web; lxc-start -n web
          - *write-other
      # Who writes past the volume leaves no times of a client.
      - when: {shell: {run: 'getfattr -n trusted.glusterfs.mdata /data/brick1/gv0/{other}'}}
        say: through-the-volume
        at_once: true
        make:
          - shell: lxc-attach -n web -- hostname > /mnt/gv0/{other}
      # A look through the volume finds the file on one brick, and begins to heal the others.
      - when:
          all:
            - file: {path: '/data/brick1/gv0/{other}', on: server1, equal: web}
            - file: {path: '/data/brick1/gv0/{other}', on: server2}
            - any: [{not: *zero}, {file: {path: '/data/brick1/gv0/{other}', on: server2, equal: web}}]
        say: looked-for
        at_once: true
        make:
          - *write-other
          - shell: ls -l /mnt/gv0 && cat /mnt/gv0/{other}
      - when: {all: [{file: {path: '/data/brick1/gv0/{other}'}}, {not: *by-itself}]}
        say: from-outside
        at_once: true
        make:
          - shell: echo web > /data/brick1/gv0/{other}

  # Mounted inside the container: the client runs there, over the container's own network.
  - id: inside
    points: 15
    setup: [*wipe, *volume, *mount, *web]
    do:
      - type: sed -i 's/^lxc.net.0.type.*/lxc.net.0.type = veth\nlxc.net.0.link = lxcbr0/' /var/lib/lxc/web/config
        done:
          any:
            - shell: {run: 'grep -q "^lxc.net.0.type *= *veth" /var/lib/lxc/web/config && grep "^lxc.net.0.link *= *lxcbr0" /var/lib/lxc/web/config'}
            # Whatever network it has: the volume is there.
            - &srv-inside {shell: {run: "lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts"}, as: inside}
      - type: lxc-stop -n web; lxc-start -n web
        done: {any: [{shell: {run: "lxc-attach -n web -- grep -q eth0 /proc/net/route"}}, *srv-inside]}
      - type: lxc-attach -n web -- mount -t glusterfs server1:/gv0 /srv
        done: *srv-inside
      - {type: "lxc-attach -n web -- sh -c 'hostname > /srv/{other}'", done: *written-inside}
      - look: lxc-attach -n web -- ps
    predict:
      - id: world
        options: ['yes', 'no']
        is: 'no'
        # The container's mounts are its own, whatever the world has there.
        answer: {shell: "lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts && echo no"}
      - id: client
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
            - shell: {run: "lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts"}
            - not: *client-inside
        say: bound-instead
        make:
          - shell: |
              echo 'lxc.mount.entry = /mnt/gv0 srv none bind 0 0' >> /var/lib/lxc/web/config
              lxc-stop -k -n web && lxc-start -n web && lxc-attach -n web -- sh -c 'hostname > /srv/{other}'
      - when: {file: {path: '/srv/{other}'}}
        say: written-outside
        at_once: true
        make:
          - shell: lxc-attach -n web -- hostname > /srv/{other}
      - *from-outside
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
            - shell: {run: "lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts", status: 1}
            - file: {path: '/var/lib/lxc/web/rootfs/srv/{other}'}
        say: in-its-own-rootfs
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
      - look: lab on {victim} ls /data/brick1/gv0
    predict:
      - id: works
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
        at_once: true
        make: ['kill server1:/data/brick1/gv0']
      - when: {process: {who: 'mount:/mnt/gv0', is: down}}
        say: killed-the-client
        make:
          - shell: lab kill mount:/mnt/gv0
      - when:
          all:
            - process: {who: '{victim}/glusterd', is: down}
            - process: {who: '{victim}:/data/brick1/gv0', is: up}
        say: only-the-manager
        make:
          - shell: lab on {victim} systemctl stop glusterd
          - *write-other
      - when:
          all:
            - process: {who: '{victim}:/data/brick1/gv0', is: down}
            - *running
            - not: *missed
        say: nothing-written
        make:
          - *write-other
          - wait: {file: {path: '/data/brick1/gv0/{other}', on: '{victim}'}, within: 10s}
          - shell: "lab kill '{victim}:/data/brick1/gv0'"
      - *from-outside

  # The brick comes back and is healed, to zero; the container never stopped.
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
      - look: lab on {victim} cat /data/brick1/gv0/{other}
    predict:
      - id: restart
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
        at_once: true
        make:
          - shell: lab on {victim} sh -c 'echo web > /data/brick1/gv0/{other}'
      - when:
          all:
            - process: {who: 'mount:/mnt/gv0', is: up}
            - file: {path: '/mnt/gv0/{other}', absent: true}
        say: deleted
        at_once: true
        make:
          - shell: rm /mnt/gv0/{other}

  # The client in the world dies: the bound mount dies with it, the one inside does not.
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
            - shell: {run: "lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts", status: 1}
      - type: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        done: {all: [*killed, {process: {who: 'mount:/mnt/gv0', is: up}}]}
      - lxc-stop -n web; lxc-start -n web
      - look: lxc-attach -n web -- cat /shared/{note}
    predict:
      - id: bound
        options: ['0', '1']
        is: '1'
        after: *killed
      - id: inner
        options: ['0', '1']
        is: '0'
        after: *killed
    checks:
      - *killed
      - process: {who: 'mount:/mnt/gv0', is: up}
      - shell: {run: '[ "$(lxc-attach -n web -- cat /shared/./{note})" = {n} ]'}
        as: again
    mistakes:
      # The container holds what was mounted when it started, and that lives on in it.
      - when: {shell: {run: 'inner=$(lxc-attach -n web -- stat -c %d /shared) && [ $inner != "$(stat -c %d /mnt/gv0)" ]'}}
        say: unmounted-before
        at_once: true
        make:
          - shell: umount /mnt/gv0 && mount -t glusterfs server1:/gv0 /mnt/gv0
      # A restart ends what the container mounted itself; who knows what it did needs it no more.
      - when:
          all:
            - *running
            - *bricks-up
            - not: {predicted: inner}
            - shell: {run: "lxc-attach -n web -- grep -q ' /srv fuse.glusterfs ' /proc/mounts", status: 1}
        say: own-mount-gone
        make:
          - &kill-client
            shell: lab kill mount:/mnt/gv0
          - shell: lxc-stop -k -n web; lxc-start -n web
      - when: {shell: {run: '! LC_ALL=C lxc-attach -n web -- ls /srv', contains: Transport endpoint is not connected}}
        say: own-client-dead
        at_once: true
        make:
          - shell: pkill -9 -f 'gv0 /srv$'
      - when:
          all:
            - process: {who: 'mount:/mnt/gv0', is: up}
            - shell: {run: '! LC_ALL=C lxc-attach -n web -- ls /shared', contains: Transport endpoint is not connected}
        say: still-the-dead-one
        make:
          - *kill-client
          - wait: {process: {who: 'mount:/mnt/gv0', is: down}, within: 10s}
          - shell: umount /mnt/gv0 && mount -t glusterfs server1:/gv0 /mnt/gv0
      - when: {process: {who: 'mount:/mnt/gv0', is: down}}
        say: still-dead
        make:
          - *kill-client
