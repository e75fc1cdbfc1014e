# yaml-language-server: $schema=../schema.json
schema: 1
order: 40
picture: volume
world: {}
vars:
  fruit: [plum, cherry, mango, kiwi, fig, olive, melon, quince]
  # Names that hash to the third of three bricks. Its server differs between students.
  name: [cherry, melon, grape, orange, banana, almond, tea, pepper, carrot, potato, corn, millet]
  third: [server1, server2, server3]
  # NAME.txt belongs to the second brick of three, NAME.old to the first.
  note: [letter, photo, recipe]
  victim: [server2, server3]
  n: {from: 100, to: 499}
  m: {from: 500, to: 999}

steps:
  # Three bricks form one namespace without a metadata server.
  - id: namespace
    points: 10
    setup:
      - &wipe
        reset:
          unmount: [/mnt/gv0, /mnt/gv1]
          volumes: true
          empty: [/data/brick1, /data/brick2, /mnt/gv0, /mnt/gv1]
          remove: [/srv/handle]
      - &pool
        shell: gluster peer probe server2 && gluster peer probe server3
      - &spread
        shell: |
          gluster volume create gv0 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0 &&
          gluster volume start gv0
    do:
      - type: mount -t glusterfs server1:/gv0 /mnt/gv0
        done: &mounted {mount: {at: /mnt/gv0, volume: gv0}, as: mounted}
      - for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo $i > /mnt/gv0/{fruit}$i; done
      - look: for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done
    predict:
      - id: share
        hints: [1]
        options: [all, some, none]
        is: some
        answer:
          shell: |
            n=$(ls /data/brick1/gv0 | wc -l)
            t=$(ls /mnt/gv0 | wc -l)
            [ $t -ge 12 ] || exit 1
            if [ $n = 0 ]; then echo none; elif [ $n = $t ]; then echo all; else echo some; fi
    checks:
      - *mounted
      - shell: {run: '[ $(ls /mnt/gv0 | wc -l) -ge 12 ] && find /mnt/gv0 -type f -exec cat {} +'}
        as: twelve
      - shell: {run: "all=$(for s in server1 server2 server3; do lab on $s ls /data/brick1/gv0; done | sort); [ $(echo \"$all\" | wc -l) -ge 12 ] && [ -z \"$(echo \"$all\" | uniq -d)\" ]"}
        as: once
    mistakes:
      - when: {all: [{mount: {at: /mnt/gv0}}, {not: {mount: {at: /mnt/gv0, type: fuse.glusterfs}}}]}
        say: bound-the-brick
        fix: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        at_once: true
        make:
          - shell: mount --bind /data/brick1/gv0 /mnt/gv0 && for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo $i > /mnt/gv0/{fruit}$i; done
      - when: {all: [{mount: {at: /mnt/gv0, type: fuse.glusterfs}}, {not: *mounted}]}
        say: another-volume
        fix: cd; umount /mnt/gv0; mount -t glusterfs server1:/gv0 /mnt/gv0
        at_once: true
        make:
          - shell: |
              gluster volume create gv2 server1:/data/brick1/gv2 && gluster volume start gv2 &&
              mount -t glusterfs server1:/gv2 /mnt/gv0 && for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo $i > /mnt/gv0/{fruit}$i; done
      - when:
          all:
            - shell: {run: ls /mnt/gv0 | grep .}
            - not: {mount: {at: /mnt/gv0}}
        say: not-mounted
        restart: true
        make:
          - shell: for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo $i > /mnt/gv0/{fruit}$i; done
      # The hash never puts all twelve on one brick.
      - when: {shell: {run: "for s in server1 server2 server3; do [ $(lab on $s ls /data/brick1/gv0 | wc -l) -ge 12 ] && exit 0; done; exit 1"}}
        say: into-the-brick
        restart: true
        at_once: true
        make:
          - shell: mount -t glusterfs server1:/gv0 /mnt/gv0 && for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo $i > /data/brick1/gv0/{fruit}$i; done
      # A file written through the volume has a second link under .glusterfs.
      - when:
          shell:
            run: |
              for s in server1 server2 server3; do
                f=$(lab on $s find /data/brick1/gv0 -maxdepth 1 -type f -links 1)
                [ -z "$f" ] || { echo ssh $s rm $f; exit 0; }
              done
              exit 1
        say: put-there
        fix: '{saw:output}'
        at_once: true
        make:
          - shell: |
              mount -t glusterfs server1:/gv0 /mnt/gv0 && for i in 1 2 3 4 5 6 7 8 9 10 11 12; do echo $i > /mnt/gv0/{fruit}$i; done
              for s in server1 server2; do lab on $s test -e /data/brick1/gv0/{fruit}3 || lab on $s touch /data/brick1/gv0/{fruit}3; done
      - when:
          all:
            - mount: {at: /mnt/gv0, type: fuse.glusterfs}
            - shell: {run: "n=$(ls /mnt/gv0 | wc -l); [ $n -gt 0 ] && [ $n -lt 12 ]"}
        say: too-few
        make:
          - shell: mount -t glusterfs server1:/gv0 /mnt/gv0 && echo 1 > /mnt/gv0/{fruit}1

  # The student predicts a file's brick from its hash and the layout.
  - id: hash
    points: 20
    setup:
      - *wipe
      - *pool
      - shell: |
          bricks=$(for s in server1 server2 server3; do [ $s = {third} ] || echo $s:/data/brick1/gv0; done)
          gluster volume create gv0 $bricks {third}:/data/brick1/gv0 && gluster volume start gv0
      - &mount
        shell: mount -t glusterfs server1:/gv0 /mnt/gv0
    do:
      - look: lab hash {name}
      - look: lab hash {name} /mnt/gv0
        # Any name counts.
        done: {any: [{seen: [{typed: {output: '*<- here*'}}]}, {seen: [{typed: {output: '*glusterfs.dht=0x*'}}]}]}
      - look: gluster volume info gv0 | grep Brick
      - echo {n} > /mnt/gv0/{name}
      - look: for s in server1 server2 server3; do echo $s; ssh $s ls /data/brick1/gv0; done
    predict:
      - id: where
        hints: [1]
        options: [server1, server2, server3]
        is: '{third}'
        answer:
          shell: |
            for s in server1 server2 server3; do lab on $s test -e /data/brick1/gv0/{name} && echo $s && exit; done; exit 1
      - id: temporary
        hints: [2]
        options: ['yes', 'no']
        is: 'yes'
        answer:
          shell: |
            one() { getfattr -n dht.file.hashed-subvol.$1 --only-values /mnt/gv0; }
            if [ "$(one {name})" = "$(one .{name}.x7Qf2a)" ]; then echo yes; else echo no; fi
    checks:
      # Only files written through a client have this attribute.
      - shell: {run: 'lab on {third} getfattr -n trusted.glusterfs.mdata /data/brick1/gv0/{name}'}
        as: through
      - shell: {run: '[ "$(for s in server1 server2 server3; do lab on $s test -e /data/brick1/gv0/{name} && echo $s; done)" = {third} ]'}
        as: hashed
    mistakes:
      - when:
          any:
            - shell: {run: 'for s in server1 server2 server3; do [ $s != {third} ] && lab on $s test -e /data/brick1/gv0/{name} && exit 0; done; exit 1'}
            - all:
                - file: {path: '/mnt/gv0/{name}'}
                - not: {mount: {at: /mnt/gv0, type: fuse.glusterfs}}
        say: elsewhere
        restart: true
        at_once: true
        make:
          - shell: |
              wrong=$(for s in server1 server2 server3; do [ $s = {third} ] || echo $s; done | head -n 1)
              lab on $wrong sh -c 'echo {n} > /data/brick1/gv0/{name}'

  # A rename changes the hash but moves no data, so a link-to file is created.
  - id: link-to
    points: 15
    setup: [*wipe, *pool, *spread, *mount, {shell: 'echo {n} > /mnt/gv0/{note}.txt'}]
    do:
      - look: lab hash {note}.old /mnt/gv0
      - mv /mnt/gv0/{note}.txt /mnt/gv0/{note}.old
      - look: for s in server1 server2; do echo $s; ssh $s ls -l /data/brick1/gv0; done
      - look: getfattr --absolute-names -n trusted.glusterfs.dht.linkto -e text /data/brick1/gv0/{note}.old
    predict:
      - id: data
        hints: [1]
        options: [stay, move]
        is: stay
        answer:
          shell: |
            [ -s /mnt/gv0/{note}.old ] || exit 1
            if lab on server2 test -s /data/brick1/gv0/{note}.old; then echo stay; else echo move; fi
    checks:
      - file: {path: '/mnt/gv0/{note}.txt', absent: true}
      - file: {path: '/data/brick1/gv0/{note}.old', on: server2}
        as: stays
      - shell: {run: 'lab on server1 getfattr -n trusted.glusterfs.dht.linkto -e text /data/brick1/gv0/{note}.old', contains: gv0-client-1}
        as: pointer
    mistakes:
      - when: {shell: {run: 'cd /mnt/gv0 && ! [ -e {note}.txt ] && ! [ -e {note}.old ] && grep -lx {n} *'}}
        say: other-name
        fix: mv /mnt/gv0/{saw:output} /mnt/gv0/{note}.old
        at_once: true
        make:
          - shell: mv /mnt/gv0/{note}.txt /mnt/gv0/{note}.bak
      - when: {all: [{process: {who: 'mount:/mnt/gv0', is: up}}, {file: {path: '/mnt/gv0/{note}.txt', absent: true}}, {file: {path: '/mnt/gv0/{note}.old', absent: true}}]}
        say: removed
        restart: true
        at_once: true
        make:
          - shell: rm /mnt/gv0/{note}.txt
      - when:
          all:
            - shell: {run: '[ -s /data/brick1/gv0/{note}.old ]'}
            - file: {path: '/mnt/gv0/{note}.txt', absent: true}
        say: copied
        restart: true
        at_once: true
        make:
          - shell: cp /mnt/gv0/{note}.txt /mnt/gv0/{note}.old && rm /mnt/gv0/{note}.txt
      - when:
          all:
            - file: {path: '/data/brick1/gv0/{note}.old', on: server2}
            - file: {path: '/data/brick1/gv0/{note}.old', on: server1, absent: true}
        say: in-the-brick
        restart: true
        make:
          - shell: lab on server2 mv /data/brick1/gv0/{note}.txt /data/brick1/gv0/{note}.old

  # A brick stores plain files, each with a hard link named after its gfid.
  - id: gfid
    points: 10
    setup: [*wipe, *pool, *spread, *mount, {shell: 'echo {n} > /mnt/gv0/{note}.txt'}]
    do:
      - look: ssh server2 ls -li /data/brick1/gv0
      - look: getfattr --absolute-names -n glusterfs.gfid.string /mnt/gv0/{note}.txt
    predict:
      - id: links
        options: ['1', '2', '3']
        is: '2'
      - id: lost
        options: ['yes', 'no']
        is: 'no'
    checks:
      # If the student tried the `rm` from the question, only the second link is left.
      - &handle
        shell:
          run: |
            f=$({ cat /srv/handle || lab on server2 cat /srv/handle; } | grep -o '/data/brick1/gv0/.glusterfs/../../[-0-9a-f]*') &&
            lab on server2 sh -c "test $f -ef /data/brick1/gv0/{note}.txt || grep -x {n} $f"
        as: handle
    mistakes:
      - when: {shell: {run: '[ "$(cat /srv/handle)" = /data/brick1/gv0/{note}.txt ]'}}
        say: the-name
        make:
          - shell: echo /data/brick1/gv0/{note}.txt > /srv/handle
      - when: {shell: {run: 'grep -q ^/mnt /srv/handle'}}
        say: the-mount
        make:
          - shell: echo /mnt/gv0/.glusterfs > /srv/handle
      - when: {all: [{not: *handle}, {shell: {run: 'lab on server2 test -e "$(cat /srv/handle)"'}}]}
        say: another
        make:
          - shell: echo /data/brick1/gv0/.glusterfs > /srv/handle
    solve:
      - ssh server2 find /data/brick1/gv0/.glusterfs -samefile /data/brick1/gv0/{note}.txt > /srv/handle

  # Adding a brick online: new ranges, then a rebalance.
  - id: grow
    points: 15
    setup:
      - *wipe
      - *pool
      - shell: |
          gluster volume create gv0 server1:/data/brick1/gv0 server2:/data/brick1/gv0 && gluster volume start gv0 &&
          mount -t glusterfs server1:/gv0 /mnt/gv0
      - shell: for i in 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24; do echo $i > /mnt/gv0/{fruit}$i || exit 1; done
    do:
      - type: gluster volume add-brick gv0 server3:/data/brick1/gv0
        done: &three-bricks {volume: {name: gv0, bricks: 3}, as: three}
      # The empty range is gone once files have moved.
      - look: lab hash {fruit}1 /mnt/gv0
        done: &moved {seen: {events: [{volume: {moved: {volume: gv0}}}], never: [&deleted {volume: {deleted: {volume: gv0}}}]}, as: moved}
      - {type: gluster volume rebalance gv0 start, done: *moved}
      - {look: gluster volume rebalance gv0 status, after: *moved}
    predict:
      - id: fresh
        hints: [1]
        options: ['yes', 'no']
        is: 'no'
      - id: mount
        options: ['yes', 'no']
        is: 'no'
    checks:
      - *three-bricks
      - *moved
      - shell: {run: "b=$(gluster volume info gv0 | sed -n 's/^Brick3: //p'); lab on ${b%:*} find ${b#*:} -maxdepth 1 -name '{fruit}*' -size +0 | grep ."}
        as: there
      - shell: {run: '[ $(cat /mnt/gv0/{fruit}* | wc -l) -ge 24 ]'}
        as: whole
    mistakes:
      - when: {seen: [*deleted]}
        say: made-anew
        restart: true
        at_once: true
        make:
          - shell: gluster --mode=script volume stop gv0 && gluster --mode=script volume delete gv0
      - when:
          all:
            - volume: {name: gv0, bricks: 3}
            - shell: {run: 'gluster volume rebalance gv0 status', contains: fix-layout}
        say: layout-only
        fix: gluster volume rebalance gv0 start
        at_once: true
        make:
          - shell: gluster volume add-brick gv0 server3:/data/brick1/gv0 && gluster volume rebalance gv0 fix-layout start
          - wait: {shell: {run: gluster volume rebalance gv0 status, contains: fix-layout completed}, within: 30s}
      - when:
          all:
            - volume: {name: gv0, bricks: 3}
            - shell: {run: gluster volume rebalance gv0 status, status: 1}
        say: not-rebalanced
        fix: gluster volume rebalance gv0 start
        make:
          - shell: gluster volume add-brick gv0 server3:/data/brick1/gv0

  # One write, traced through the translators to three disks.
  - id: path
    points: 15
    setup: [*wipe, *pool]
    do:
      - type: gluster volume create gv1 replica 3 server1:/data/brick2/gv1 server2:/data/brick2/gv1 server3:/data/brick2/gv1
        done: &replica {volume: {replica: 3, bricks: 3}, as: replica}
      - type: gluster volume start gv1
        done: {volume: {is: started}}
      - type: mount -t glusterfs server1:/gv1 /mnt/gv1
        done: {shell: {run: grep fuse.glusterfs /proc/mounts}}
      - {type: lab speed 0.1, done: {seen: [&slower {clock: {frozen: false}}]}}
      # Any value counts.
      - type: echo {n} > /mnt/gv1/{name}
        done: {seen: [*slower, &begun {volume: {step: {request: $r, layer: write-behind}}}, &written {volume: {step: {request: $r, layer: posix}}}]}
      - {type: lab speed 1, done: {seen: [*slower, &back {clock: {speed: 1.0}}]}}
    predict:
      - id: three
        hints: [1]
        options: [dht, afr, client, posix]
        is: afr
      - id: by-server1
        hints: [2]
        options: ['yes', 'no']
        is: 'no'
    checks:
      - *replica
      # A write at full speed cannot be followed. Each change of speed is a clock event.
      - &way
        any:
          - seen: [*slower, *begun, *written, *back]
          - seen: {events: [*slower, *begun, *written], never: [*back]}
        as: way
    mistakes:
      - when: {all: [{seen: [*back, *begun]}, {not: *way}]}
        say: too-fast
        fix: lab speed 0.1
        make:
          - shell: |
              gluster volume create tri replica 3 server1:/data/tri server2:/data/tri server3:/data/tri && gluster volume start tri &&
              mount -t glusterfs server1:/tri /mnt/gv1 && lab speed 0.1 && lab speed 1 && echo {n} > /mnt/gv1/{name}
      - when: {all: [{volume: {}}, {not: *replica}]}
        say: not-three
        restart: true
        at_once: true
        make:
          - shell: |
              gluster volume create gv1 server1:/data/brick2/gv1 server2:/data/brick2/gv1 server3:/data/brick2/gv1 &&
              gluster volume start gv1 && mount -t glusterfs server1:/gv1 /mnt/gv1 && echo {n} > /mnt/gv1/{name}
      - when: {all: [{not: {volume: {}}}, {shell: {run: getfattr -n trusted.glusterfs.volume-id /data/brick2/gv1}}]}
        say: marked
        fix: gluster volume create gv1 replica 3 server1:/data/brick2/gv1 server2:/data/brick2/gv1 server3:/data/brick2/gv1 force
        at_once: true
        make:
          - shell: gluster volume create gv1 server1:/data/brick2/gv1 server2:/data/brick2/gv1 server3:/data/brick2/gv1 && gluster --mode=script volume delete gv1
      - when:
          all:
            - file: {path: '/data/brick2/gv1/{name}', on: server1}
            - file: {path: '/data/brick2/gv1/{name}', on: server2, absent: true}
        say: past-the-volume
        restart: true
        make:
          - shell: |
              gluster volume create gv1 replica 3 server1:/data/brick2/gv1 server2:/data/brick2/gv1 server3:/data/brick2/gv1 &&
              gluster volume start gv1 && mount --bind /data/brick2/gv1 /mnt/gv1 && echo {n} > /mnt/gv1/{name}

  # The pending counters that record a missed write.
  - id: pending
    points: 15
    setup:
      - *wipe
      - *pool
      - &three
        shell: |
          gluster volume create gv1 replica 3 server1:/data/brick2/gv1 server2:/data/brick2/gv1 server3:/data/brick2/gv1 &&
          gluster volume start gv1 && mount -t glusterfs server1:/gv1 /mnt/gv1 && echo {n} > /mnt/gv1/{name}
      - wait:
          all:
            - file: {path: '/data/brick2/gv1/{name}', on: server2, equal: '{n}'}
            - file: {path: '/data/brick2/gv1/{name}', on: server3, equal: '{n}'}
    do:
      - type: lab kill {victim}:/data/brick2/gv1
        done: {process: {who: '{victim}:/data/brick2/gv1', is: down}}
      - type: echo {m} > /mnt/gv1/{name}
        done: &noted
          shell: {run: "[ $(for s in server1 server2 server3; do lab on $s getfattr -d -m trusted.afr.gv1 -e hex /data/brick2/gv1/{name}; done | grep =0x | grep -vc =0x00000000) = 2 ]"}
          as: noted
      # Stopping the whole server also stops its brick, so no command names the server alone.
      - look: for s in server{1..3}; do echo $s; ssh $s getfattr --absolute-names -d -m trusted.afr -e hex /data/brick2/gv1/{name} | sed -n /client/p; done
    predict:
      - id: where
        hints: [1]
        options: [survivors, victim, all]
        is: survivors
      - id: counter
        hints: [2]
        options: [data, metadata, entry]
        is: data
        answer:
          shell: |
            k=gv1-client-$(($(echo {victim} | tr -d a-z) - 1))
            v=$(getfattr -d -m trusted.afr.$k -e hex /data/brick2/gv1/{name} 2> /dev/null | sed -n 's/.*=0x//p')
            case $v in
              '' | *[!0-9a-f]* | 000000000000000000000000) exit 1;;
              0000000000000000*) echo entry;; 00000000*) echo metadata;; *) echo data;;
            esac
    checks:
      - process: {who: '{victim}:/data/brick2/gv1', is: down}
      - *noted
    mistakes:
      - when:
          any:
            - process: {who: 'server1:/data/brick2/gv1', is: down}
            - all: [&down2 {process: {who: 'server2:/data/brick2/gv1', is: down}}, &down3 {process: {who: 'server3:/data/brick2/gv1', is: down}}]
            - all: [{process: {who: '{victim}:/data/brick2/gv1', is: up}}, {any: [*down2, *down3]}]
        say: another-brick
        fix: lab start server1 server2 server3
        at_once: true
        make: ['kill server1:/data/brick2/gv1']
      - when:
          all:
            - process: {who: '{victim}/glusterd', is: down}
            - process: {who: '{victim}:/data/brick2/gv1', is: up}
        say: only-the-manager
        fix: lab kill {victim}:/data/brick2/gv1
        make:
          - shell: lab on {victim} systemctl stop glusterd && echo {m} > /mnt/gv1/{name}
      - when: {all: [{process: {who: '{victim}:/data/brick2/gv1', is: down}}, {process: {who: 'mount:/mnt/gv1', is: up}}, {not: *noted}]}
        say: nothing-missed
        fix: echo {m} > /mnt/gv1/{name}
        make:
          - shell: "lab kill '{victim}:/data/brick2/gv1' && chmod 600 /mnt/gv1/{name}"
