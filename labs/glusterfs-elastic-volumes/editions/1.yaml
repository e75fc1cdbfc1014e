# yaml-language-server: $schema=../schema.json
schema: 1
order: 70
picture: volume
vars:
  fruit: [plum, cherry, mango, kiwi, fig, olive, melon, quince]
  n: {from: 100, to: 499}

# Every step is volatile because the writer exits when the world closes.
steps:
  # A server joins the pool, which by itself changes no volume.
  - id: add-server
    points: 10
    volatile: true
    setup:
      - &stop-writer
        shell: if [ -e /srv/writer/running ]; then rm /srv/writer/running; sleep 1; fi
      - &wipe
        reset:
          unmount: [/mnt/gv0]
          volumes: true
          empty: [/data/brick1, /mnt/gv0]
          remove: [/srv/writer]
      - &pool
        shell: gluster peer probe server2 && gluster peer probe server3
      - start server4
      - &distributed
        shell: gluster volume create gv0 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0
      - &fill
        shell: |
          gluster volume start gv0 && mount -t glusterfs server1:/gv0 /mnt/gv0 &&
          for i in $(seq 24); do echo $i > /mnt/gv0/{fruit}$i || exit 1; done
      # Appends the next number twice a second, and logs every failure.
      - &writer
        shell: |
          mkdir -p /srv/writer && cd /srv/writer && echo $$ > running && : > errors
          echo 1 > /mnt/gv0/counter || exit 1
          (
            i=2
            while sleep 0.5; grep -qsx $$ running; do echo $i >> /mnt/gv0/counter && i=$((i + 1)); done
          ) < /dev/null > /dev/null 2>> errors &
    do:
      - look: tail -n 3 /mnt/gv0/counter
      - {type: gluster peer probe server4, done: &joined {pool: {has: [server4]}}}
      - look: gluster volume info gv0 | grep Brick
    predict:
      - id: files
        options: ['yes', 'no']
        is: 'no'
        hints: [1]
    checks:
      - *joined
      - &undisturbed
        all:
          - file: {path: /srv/writer/errors, equal: ''}
          - shell: {run: 'a=$(cat /mnt/gv0/counter) && [ "$a" = "$(seq $(echo "$a" | wc -l))" ]'}
        as: writer
    mistakes:
      - &writer-failed
        when: {not: {file: {path: /srv/writer/errors, equal: ''}}}
        say: writer-failed
        restart: true
        make:
          - shell: gluster --mode=script volume stop gv0

  # A new brick gets its share of the files from a rebalance.
  - id: grow
    points: 20
    volatile: true
    setup:
      - *stop-writer
      - *wipe
      - *pool
      - &fourth {shell: lab start server4 && gluster peer probe server4}
      - *distributed
      - *fill
      - *writer
    do:
      - type: gluster volume add-brick gv0 server4:/data/brick1/gv0
        done: &four {volume: {name: gv0, bricks: 4, servers: 4}}
      - type: gluster volume rebalance gv0 start
        done: &moved {seen: [{volume: {moved: {volume: gv0}}}], as: moved}
      - {look: gluster volume rebalance gv0 status, after: *moved}
      - look: ssh server4 ls /data/brick1/gv0
    predict:
      - id: share
        options: [none, some, all]
        is: some
        hints: [1]
    checks:
      - *four
      - *moved
      - shell: {run: "lab on server4 find /data/brick1/gv0 -maxdepth 1 -name '{fruit}*' -size +0 | grep ."}
        as: received
      - *undisturbed
    mistakes:
      - *writer-failed

  # A replica moves to another server, and self-healing fills it.
  - id: migrate
    points: 20
    volatile: true
    setup:
      - *stop-writer
      - *wipe
      - *pool
      - *fourth
      - shell: gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0
      - *fill
      - *writer
    do:
      - type: gluster volume replace-brick gv0 server3:/data/brick1/gv0 server4:/data/brick1/gv0 commit force
        done: &replaced
          all:
            - process: {who: 'server4:/data/brick1/gv0', is: up}
            - volume: {name: gv0, replica: 3, bricks: 3, online: 3}
          as: replaced
      - look: ssh server4 ls /data/brick1/gv0
        after: {seen: [{volume: {healed: {volume: gv0, kind: data}}}]}
    predict:
      - id: source
        options: [old-brick, replicas, client]
        is: replicas
        hints: [1]
    checks:
      - *replaced
      - shell: {run: "lab on server4 sh -c 'cat /data/brick1/gv0/{fruit}*' | wc -l | grep -x 24"}
        as: healed
      - *undisturbed
    mistakes:
      - *writer-failed

  # A brick is drained before it is removed.
  - id: shrink
    points: 25
    volatile: true
    setup:
      - *stop-writer
      - *wipe
      - *pool
      - *fourth
      - shell: gluster volume create gv0 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0 server4:/data/brick1/gv0
      - *fill
      - *writer
    do:
      - type: gluster --mode=script volume remove-brick gv0 server4:/data/brick1/gv0 start
        done: {seen: [{volume: {task: {progress: {volume: gv0}}}}]}
      - look: gluster volume remove-brick gv0 server4:/data/brick1/gv0 status
      - type: gluster --mode=script volume remove-brick gv0 server4:/data/brick1/gv0 commit
        after: {seen: [{who: server4/glusterd, volume: {task: {progress: {volume: gv0, state: completed}}}}]}
        done: &three {volume: {name: gv0, bricks: 3}}
      - look: ls /mnt/gv0
    predict:
      - id: files
        options: [lost, moved]
        is: moved
        hints: [1]
    checks:
      - *three
      - &complete
        shell: {run: 'cat /mnt/gv0/{fruit}* | wc -l | grep -x 24'}
        as: complete
      - *undisturbed
    mistakes:
      - when: {all: [*three, {not: *complete}]}
        say: forced
        restart: true
        at_once: true
        make:
          - shell: gluster --mode=script volume remove-brick gv0 server4:/data/brick1/gv0 force
      - *writer-failed

  # Only a server without bricks can leave the pool.
  - id: remove-server
    points: 10
    volatile: true
    setup: [*stop-writer, *wipe, *pool, *fourth, *distributed, *fill, *writer, {wait: *joined}]
    do:
      - {look: gluster --mode=script peer detach server3, fails: true}
      - type: gluster --mode=script peer detach server4
        done: &left
          all: [{pool: {has: [server2, server3]}}, {not: *joined}, {process: {who: server4/glusterd, is: up}}]
          as: left
      - look: gluster pool list
    predict:
      - id: busy
        options: ['yes', 'no']
        is: 'no'
        hints: [1]
    checks:
      - *left
      - *undisturbed
    mistakes:
      - *writer-failed

  # An option takes effect on a running client, and can be reset.
  - id: option
    points: 15
    volatile: true
    setup: [*stop-writer, *wipe, *pool, *distributed, *fill, *writer]
    do:
      - type: gluster volume set gv0 features.read-only on
        done: &refused {file: {path: /srv/writer/errors, contains: Read-only file system}, as: refused}
      - look: tail -n 1 /srv/writer/errors
      - type: gluster volume reset gv0 features.read-only
      - echo {n} > /mnt/gv0/{fruit}
    predict:
      - id: remount
        options: ['yes', 'no']
        is: 'no'
        hints: [1]
    checks:
      - *refused
      - file: {path: '/mnt/gv0/{fruit}', equal: '{n}'}
      - shell: {run: 'echo {n} > /mnt/gv0/.probe && rm /mnt/gv0/.probe'}
        as: writable
