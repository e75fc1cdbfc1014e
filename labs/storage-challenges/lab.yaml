# yaml-language-server: $schema=../schema.json
schema: 1
order: 86
vars:
  file: [budget, minutes, roadmap, invoices, schedule, contacts]
  dir: [finance, planning, office, archive]
  code: {from: 100000, to: 999999}
  old: {from: 100, to: 499}
  new: {from: 500, to: 999}
  # The servers that a fault affects. The shell runs on server1, so server1 is never stopped.
  this: &server {distinct: [server2, server3]}
  that: *server

steps:
  # A file is in the base branch, but the union does not show it.
  - id: hidden-file
    points: 15
    challenge: true
    setup:
      - &wipe
        reset:
          containers: [web]
          unmount: [/mnt/app, /mnt/gv0]
          remove: [/srv/app, /mnt/app, /mnt/gv0]
      - shell: |
          set -e
          mkdir -p /srv/app/changes/{dir} /srv/app/update/{dir} /srv/app/base/{dir} /mnt/app
          cd /srv/app
          echo {code} > base/{dir}/{file}
          echo obsolete > base/{dir}/draft
          echo {new} > changes/{dir}/notes
          echo {old} > update/version
    checks:
      - file: {path: '/mnt/app/{dir}/{file}', equal: '{code}'}
        as: back
      - all:
          - union: {at: /mnt/app}
          - file: {path: '/mnt/app/{dir}/draft', absent: true}
          - file: {path: '/mnt/app/{dir}/notes', equal: '{new}'}
          - file: {path: /mnt/app/version, equal: '{old}'}
        as: others
      - &base-intact
        all:
          - file: {path: '/srv/app/base/{dir}/{file}', equal: '{code}'}
          - file: {path: '/srv/app/base/{dir}/draft', equal: obsolete}
        as: base
    mistakes:
      - when: {not: *base-intact}
        say: changed-base
        restart: true
        make:
          - shell: cd /srv/app/base/{dir} && cp {file} /mnt/app/{dir} && rm draft
    alternatives:
      - ['cp /srv/app/base/{dir}/{file} /mnt/app/{dir}/']
    variants:
      - id: whiteout
        setup:
          - &mount-app
            shell: mount -t aufs -o br=/srv/app/changes=rw:/srv/app/update=ro+wh:/srv/app/base=ro none /mnt/app
          - shell: cd /mnt/app/{dir} && rm {file} draft
        solve:
          - &list-branches find /srv/app -type f
          - rm /srv/app/changes/{dir}/.wh.{file}
          - &remount mount -o remount /mnt/app
      - id: lower-whiteout
        setup:
          - shell: touch /srv/app/update/{dir}/.wh.{file} /srv/app/changes/{dir}/.wh.draft
          - *mount-app
        solve:
          - *list-branches
          - rm /srv/app/update/{dir}/.wh.{file}
          - *remount
      - id: opaque
        setup:
          - *mount-app
          - shell: cd /mnt/app && rm -r {dir} && mkdir {dir} && echo {new} > {dir}/notes
        solve:
          - *list-branches
          - rm /srv/app/changes/{dir}/.wh..wh..opq
          - *remount
          - rm /mnt/app/{dir}/draft

  # An update was installed as a branch, but the union still shows the old file.
  - id: old-version
    points: 15
    challenge: true
    setup:
      - *wipe
      - shell: |
          set -e
          mkdir -p /srv/app/changes /srv/app/update /srv/app/base /mnt/app
          cd /srv/app
          echo 'version {old}' > base/program
          echo 'version {new}' > update/program
          echo {code} > base/library
          echo {code} > changes/{file}
    checks:
      - all:
          - served: {at: /mnt/app, path: /program, by: /srv/app/update}
          - file: {path: /mnt/app/program, equal: 'version {new}'}
        as: updated
      - all:
          - served: {at: /mnt/app, path: '/{file}', by: /srv/app/changes}
          - served: {at: /mnt/app, path: /library, by: /srv/app/base}
          - union: {at: /mnt/app, has: [/srv/app/changes=rw]}
        as: others
      - &old-base
        file: {path: /srv/app/base/program, equal: 'version {old}'}
        as: base
    mistakes:
      - when: {not: *old-base}
        say: changed-base
        restart: true
        make:
          - shell: rm /srv/app/base/program && mount -o remount /mnt/app
    variants:
      - id: order
        setup:
          - shell: mount -t aufs -o br=/srv/app/changes=rw:/srv/app/base=ro:/srv/app/update=ro none /mnt/app
        solve:
          - &show-union lab union /mnt/app
          - umount /mnt/app
          - &mount-in-order mount -t aufs -o br=/srv/app/changes=rw:/srv/app/update=ro:/srv/app/base=ro none /mnt/app
        alternatives:
          - - mount -o remount,del:/srv/app/base /mnt/app
            - mount -o remount,append:/srv/app/base=ro /mnt/app
      - id: missing
        setup:
          - &without-update
            shell: mount -t aufs -o br=/srv/app/changes=rw:/srv/app/base=ro none /mnt/app
        solve:
          - *show-union
          - &add-update mount -o remount,add:1:/srv/app/update=ro /mnt/app
        alternatives:
          - [umount /mnt/app, *mount-in-order]
      - id: copied-up
        setup:
          - *without-update
          - shell: chmod +x /mnt/app/program
          - shell: *add-update
        solve:
          - ls -l /srv/app/*/program
          - rm /srv/app/changes/program
          - *remount
        alternatives:
          - - umount /mnt/app
            - mv /srv/app/changes/program /srv/app/changes/program.old
            - *mount-in-order

  # The volume can be read, but it refuses writes.
  - id: no-writes
    points: 15
    challenge: true
    setup:
      - *wipe
      - &wipe-volumes
        reset: {volumes: true, empty: [/data/brick1]}
      - &volume
        shell: |
          set -e
          gluster peer probe server2; gluster peer probe server3
          gluster volume create gv0 replica 3 server1:/data/brick1/gv0 server2:/data/brick1/gv0 server3:/data/brick1/gv0
          gluster volume start gv0
          mkdir -p /mnt/gv0
          mount -t glusterfs server1:/gv0 /mnt/gv0
          echo {old} > /mnt/gv0/{file}
    checks:
      - &mounted
        mount: {at: /mnt/gv0, volume: gv0}
        as: mounted
      - all:
          - file: {path: '/mnt/gv0/{file}', equal: '{new}'}
          - &new-on-1 {file: {path: '/data/brick1/gv0/{file}', on: server1, equal: '{new}'}}
          - any:
              - &new-on-this {file: {path: '/data/brick1/gv0/{file}', on: '{this}', equal: '{new}'}}
              - &new-on-that {file: {path: '/data/brick1/gv0/{file}', on: '{that}', equal: '{new}'}}
          - shell: {run: 'touch /mnt/gv0/.probe && rm /mnt/gv0/.probe'}
        as: written
    mistakes:
      # Turning the quorum off makes the write succeed, but stores only one copy.
      - when: {all: [*new-on-1, {not: {any: [*new-on-this, *new-on-that]}}]}
        say: one-copy
        make:
          - shell: echo {new} > /data/brick1/gv0/{file}
    variants:
      - id: quorum
        setup:
          - kill {this}:/data/brick1/gv0
          - kill {that}
          - &refuses-writes
            wait: {not: {shell: {run: 'touch /mnt/gv0/{file}'}}}
        solve:
          - gluster volume status gv0
          - gluster volume start gv0 force
          - &write until echo {new} > /mnt/gv0/{file}; do sleep 1; done
        alternatives:
          - ['lab start {that}', *write]
      - id: strict-quorum
        setup:
          - shell: gluster volume set gv0 cluster.quorum-type fixed && gluster volume set gv0 cluster.quorum-count 3
          - kill {this}:/data/brick1/gv0
          - *refuses-writes
        solve:
          - &info gluster volume info gv0
          - gluster volume set gv0 cluster.quorum-type auto
          - *write
        alternatives:
          - [gluster volume start gv0 force, *write]
      - id: read-only
        setup:
          - shell: gluster volume set gv0 features.read-only on
          - *refuses-writes
        solve:
          - *info
          - gluster volume set gv0 features.read-only off
          - *write
        alternatives:
          - [gluster volume reset gv0, *write]

  # One brick keeps an outdated copy.
  - id: stale-copy
    points: 15
    challenge: true
    setup: [*wipe, *wipe-volumes, *volume]
    checks:
      - all: [*new-on-1, *new-on-this, *new-on-that]
        as: copies
      - all:
          - volume: {name: gv0, replica: 3, online: 3}
          - shell: {run: "! gluster volume heal gv0 info | grep 'entries: [^0]'"}
        as: healthy
      - shell: {run: "! gluster volume info gv0 | grep -E 'self-heal-daemon: (off|disable|no|false|0)'"}
        as: lasting
    variants:
      - id: brick-down
        setup:
          - &kill-brick kill {this}:/data/brick1/gv0
          - &write-new
            wait: {shell: {run: 'echo {new} > /mnt/gv0/{file}'}}
        solve:
          - gluster volume status gv0
          - &start-bricks gluster volume start gv0 force
        alternatives:
          - ['lab kill {this}', 'lab start {this}']
      - id: daemon-off
        setup:
          - &daemon-off
            shell: gluster volume set gv0 cluster.self-heal-daemon off
          - *kill-brick
          - *write-new
          - shell: *start-bricks
        solve:
          - *info
          - &daemon-on gluster volume set gv0 cluster.self-heal-daemon on
        alternatives:
          - [gluster volume heal gv0 enable]
      - id: both
        setup: [*daemon-off, 'kill {this}', *write-new]
        solve:
          - lab start {this}
          - *info
          - *daemon-on
        alternatives:
          - - lab start {this}
            - until gluster volume reset gv0; do sleep 1; done

  # Two replicas disagree. The right copy is identified by its content, not by its size or age.
  - id: split-brain
    points: 20
    challenge: true
    setup:
      - *wipe
      - *wipe-volumes
      - shell: |
          set -e
          gluster peer probe server2; gluster peer probe server3
          gluster --mode=script volume create gv0 replica 2 {this}:/data/brick1/gv0 {that}:/data/brick1/gv0
          gluster volume start gv0
          gluster volume set gv0 cluster.quorum-type none
          mkdir -p /mnt/gv0
          mount -t glusterfs server1:/gv0 /mnt/gv0
          echo draft > /mnt/gv0/{file}
    checks:
      - *mounted
      - file: {path: '/mnt/gv0/{file}', equal: 'approved {code}'}
        as: readable
      - all:
          - file: {path: '/data/brick1/gv0/{file}', on: '{this}', equal: 'approved {code}'}
          - file: {path: '/data/brick1/gv0/{file}', on: '{that}', equal: 'approved {code}'}
          - shell: {run: "! gluster volume heal gv0 info | grep 'entries: [^0]'"}
        as: agreed
    mistakes:
      - when:
          all:
            - file: {path: '/data/brick1/gv0/{file}', on: '{this}', contains: rejected}
            - file: {path: '/data/brick1/gv0/{file}', on: '{that}', contains: rejected}
        say: wrong-copy
        restart: true
        at_once: true
        make:
          - shell: gluster volume heal gv0 split-brain source-brick {that}:/data/brick1/gv0 /{file}
    solve:
      - gluster volume heal gv0 info split-brain
      - for s in server2 server3; do lab on $s cat /data/brick1/gv0/{file}; done
      - gluster volume heal gv0 split-brain source-brick {this}:/data/brick1/gv0 /{file}
    variants:
      - id: older
        setup:
          - &only-this kill {that}
          - &approve
            wait: {shell: {run: 'echo approved {code} > /mnt/gv0/{file}'}}
          - &only-that kill {this}
          - start {that}
          - wait: {shell: {run: 'echo rejected > /mnt/gv0/{file}'}}
          - &split
            shell: |
              set -e
              lab start server2 server3
              umount /mnt/gv0
              mount -t glusterfs server1:/gv0 /mnt/gv0
          - &is-split
            wait: {shell: {run: gluster volume heal gv0 info split-brain, contains: '/{file}'}}
        alternatives:
          - ['gluster volume heal gv0 split-brain bigger-file /{file}']
      - id: smaller
        setup:
          - *only-that
          - wait: {shell: {run: 'echo rejected, the figures are wrong > /mnt/gv0/{file}'}}
          - *only-this
          - start {this}
          - *approve
          - *split
          - *is-split
        alternatives:
          - ['gluster volume heal gv0 split-brain latest-mtime /{file}']

  # A container writes to /shared, but its files do not reach the replicas.
  - id: container
    points: 20
    challenge: true
    setup:
      - *wipe
      - *wipe-volumes
      - *volume
      - shell: lxc-create -t debian -n web
    checks:
      - mount: {in: web, at: /shared, volume: gv0}
        as: on-volume
      - all:
          - file: {path: /data/brick1/gv0/orders, on: server1, equal: '{code}'}
          - file: {path: /data/brick1/gv0/orders, on: server2, equal: '{code}'}
          - file: {path: /data/brick1/gv0/orders, on: server3, equal: '{code}'}
        as: rescued
    variants:
      - id: wrong-target
        setup:
          - shell: |
              cd /var/lib/lxc/web && mkdir rootfs/shared &&
              echo 'lxc.mount.entry = /mnt/gv0 share none bind,create=dir 0 0' >> config
          - &write-inside
            shell: lxc-start -n web && lxc-attach -n web -- sh -c 'echo {code} > /shared/orders'
        solve:
          - &look-inside lxc-attach -n web -- df -T /shared
          - cp /var/lib/lxc/web/rootfs/shared/orders /mnt/gv0/
          - sed -i 's/ share / shared /' /var/lib/lxc/web/config
          - &restart lxc-stop -n web; lxc-start -n web
        alternatives:
          - - lxc-attach -n web -- mv /shared/orders /share/
            - echo 'lxc.mount.entry = /mnt/gv0 shared none bind 0 0' >> /var/lib/lxc/web/config
            - *restart
      - id: brick
        setup:
          - shell: echo 'lxc.mount.entry = /data/brick1/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
          - *write-inside
        solve:
          - *look-inside
          - mv /data/brick1/gv0/orders /tmp/ && cp /tmp/orders /mnt/gv0/
          - &bind-volume sed -i 's#= /data/brick1/gv0#= /mnt/gv0#' /var/lib/lxc/web/config
          - *restart
        alternatives:
          - - lxc-attach -n web -- mv /shared/orders /root/
            - *bind-volume
            - *restart
            - lxc-attach -n web -- cp /root/orders /shared/
      - id: not-mounted
        setup:
          - shell: |
              umount /mnt/gv0 &&
              echo 'lxc.mount.entry = /mnt/gv0 shared none bind,create=dir 0 0' >> /var/lib/lxc/web/config
          - *write-inside
        solve:
          - *look-inside
          - mv /mnt/gv0/orders /tmp/
          - mount -t glusterfs server1:/gv0 /mnt/gv0 && cp /tmp/orders /mnt/gv0/
          - *restart
        alternatives:
          - - lxc-attach -n web -- mv /shared/orders /root/
            - lxc-stop -n web
            - mount -t glusterfs server2:/gv0 /mnt/gv0
            - lxc-start -n web
            - lxc-attach -n web -- cp /root/orders /shared/
