# yaml-language-server: $schema=../schema.json
schema: 1
order: 60
picture: container
world: {}
vars:
  note: [letter, photo, recipe, poem, diary, map, score, sketch]
  other: [moon, river, cloud, stone, bridge, harbour, island, valley]
  gone: [issue, shells, fstab]
  n: {from: 100, to: 499}
  m: {from: 500, to: 999}

steps:
  # A container's root file system is a directory. Its checksum is recorded.
  - id: image
    points: 10
    setup:
      - &clean
        reset:
          containers: [aufstest3, aufstest2, fullcopy, aufstest1]
          remove: [/srv/base.sha256, /srv/.base.list]
    do:
      - type: sudo lxc-create -t debian -n aufstest1
        done: &created {file: {path: /var/lib/lxc/aufstest1/config, contains: /var/lib/lxc/aufstest1/rootfs}}
      - look: ls /var/lib/lxc/aufstest1 /var/lib/lxc/aufstest1/rootfs
      - tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum > /srv/base.sha256
    predict:
      - id: rootfs
        options: [directory, image, packages]
        is: directory
        answer: {shell: 'if [ -d /var/lib/lxc/aufstest1/rootfs/etc ]; then echo directory; else echo image; fi'}
    checks:
      - *created
      - shell: {run: '[ -x /var/lib/lxc/aufstest1/rootfs/bin/sh ]'}
        as: rootfs
      - &same
        # If the checksum differs, prints the paths that differ from the listing made by the setup.
        shell:
          run: |
            [ "$(tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum)" = "$(cat /srv/base.sha256)" ] ||
            {
              [ -e /srv/.base.list ] && cd /var/lib/lxc/aufstest1/rootfs &&
              { find . -printf '%y:%m:%U:%G %l %p\n'; find . -type f -exec cksum {} +; cat /srv/.base.list; } |
              sort | uniq -u | sed 's/.* [.][/]//' | sort -u | head -n 8 | paste -s -d ' '
              false
            }
        as: hash
    mistakes:
      - when: {all: [{file: {path: /var/lib/lxc/aufstest1, absent: true}}, {seen: [{container: {created: {}}}]}]}
        say: other-name
        fix: lxc-create -t debian -n aufstest1
        at_once: true
        make:
          - shell: lxc-create -t debian -n image
      - when: {all: [{file: {path: /var/lib/lxc/aufstest1/config}}, {not: *created}]}
        say: renamed
        fix: sed -i -e 's#^lxc.rootfs.path.*#lxc.rootfs.path = /var/lib/lxc/aufstest1/rootfs#' -e 's#^lxc.uts.name.*#lxc.uts.name = aufstest1#' /var/lib/lxc/aufstest1/config
        at_once: true
        make:
          - shell: lxc-create -t debian -n aufstest && mv /var/lib/lxc/aufstest /var/lib/lxc/aufstest1
      - when: {all: [*created, {not: *same}]}
        say: no-hash
        fix: tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum > /srv/base.sha256
        make:
          - shell: lxc-create -t debian -n aufstest1 && tar -C /var/lib/lxc/aufstest1 -c rootfs | sha256sum > /srv/base.sha256

  # The homework's first attempt: only the read-only image.
  - id: read-only
    points: 15
    setup:
      - *clean
      - &base
        shell: |
          lxc-create -t debian -n aufstest1
          tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum > /srv/base.sha256
          cd /var/lib/lxc/aufstest1/rootfs
          { find . -printf '%y:%m:%U:%G %l %p\n'; find . -type f -exec cksum {} +; } > /srv/.base.list
    do:
      - {type: mkdir -p /var/lib/lxc/aufstest2/rootfs, done: {shell: {run: test -d /var/lib/lxc/aufstest2/rootfs}}}
      - type: mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
        done: &image-alone {union: {at: /var/lib/lxc/aufstest2/rootfs, branches: [/var/lib/lxc/aufstest1/rootfs=ro]}}
      - type: sed 's/aufstest1/aufstest2/' /var/lib/lxc/aufstest1/config > /var/lib/lxc/aufstest2/config
        done: &configured
          all:
            - &own-root {container: {name: aufstest2, config: {lxc.rootfs.path: /var/lib/lxc/aufstest2/rootfs}}, as: config-root}
            - &own-name {container: {name: aufstest2, config: {lxc.uts.name: aufstest2}}, as: config-name}
          as: config
      - type: lxc-start -n aufstest2
        done: &runs {container: {name: aufstest2, is: running}}
      - type: lxc-attach -n aufstest2 -- touch /home/{note}
        fails: true
        done: &refused
          seen: {events: [{typed: {output: '*Read-only file system*'}}], also: [&entered {who: 'container:aufstest2', container: {attached: {}}}]}
          as: refused
    predict:
      - id: says
        hints: [1]
        options: [works, read-only, denied]
        is: read-only
        after: *refused
    checks:
      - *image-alone
      - *configured
      - *runs
      - *refused
      - *same
    mistakes:
      # This file remains in the image after it is unmounted.
      - when: &was-writable {file: {path: /var/lib/lxc/aufstest1/rootfs/.wh..wh.aufs}}
        say: base-writable
        restart: true
        at_once: true
        make:
          - shell: |
              cd /var/lib/lxc && mkdir -p aufstest2/rootfs
              mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/ none /var/lib/lxc/aufstest2/rootfs
      - when:
          all:
            - *runs
            - file: {path: /var/lib/lxc/aufstest2/config, contains: /var/lib/lxc/aufstest1/rootfs}
        say: config-not-edited
        fix: lxc-stop -n aufstest2
        at_once: true
        make:
          - shell: |
              cd /var/lib/lxc && mkdir -p aufstest2/rootfs
              mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
              cp aufstest1/config aufstest2/config && lxc-start -n aufstest2
      - when: {all: [*own-root, {not: *own-name}, *runs]}
        say: other-name
        fix: sed -i 's#^lxc.uts.name.*#lxc.uts.name = aufstest2#' /var/lib/lxc/aufstest2/config
        at_once: true
        make:
          - shell: |
              cd /var/lib/lxc && mkdir -p aufstest2/rootfs
              mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
              sed 's#aufstest1/rootfs#aufstest2/rootfs#' aufstest1/config > aufstest2/config && lxc-start -n aufstest2
      - &in-the-image
        when: {shell: {run: "find /var/lib/lxc/aufstest1/rootfs/home -type f | tail -n 1 | grep ."}}
        say: in-the-image
        fix: rm {saw:output}
        at_once: true
        make:
          - shell: touch /var/lib/lxc/aufstest1/rootfs/home/{note}
      # A running container keeps its root, whatever is mounted or configured later.
      - when: &old-root
          all:
            - container: {name: aufstest2, is: running}
            - shell: {run: '[ "$(lxc-attach -n aufstest2 -- stat -c %d /)" != "$(stat -c %d /var/lib/lxc/aufstest2/rootfs)" ]'}
        say: old-root
        fix: lxc-stop -n aufstest2; lxc-start -n aufstest2
        at_once: true
        make:
          - shell: |
              cd /var/lib/lxc && mkdir -p aufstest2/rootfs
              mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
              cp aufstest1/config aufstest2/config && lxc-start -n aufstest2
          - &config
            shell: sed 's/aufstest1/aufstest2/' /var/lib/lxc/aufstest1/config > /var/lib/lxc/aufstest2/config

  # A deliberate mistake: the image is writable.
  - id: base-writable
    points: 10
    setup:
      - *clean
      - *base
      - shell: mkdir -p /var/lib/lxc/aufstest2/rootfs
      - *config
      # A second container on the same image, which only reads.
      - shell: |
          cd /var/lib/lxc && mkdir -p aufstest3/rootfs
          mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest3/rootfs
          sed 's/aufstest2/aufstest3/' aufstest2/config > aufstest3/config
          lxc-start -n aufstest3
    do:
      - type: mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=rw none /var/lib/lxc/aufstest2/rootfs
        done: {union: {at: /var/lib/lxc/aufstest2/rootfs, has: [/var/lib/lxc/aufstest1/rootfs=rw]}}
      - {type: lxc-start -n aufstest2, done: *runs}
      - type: lxc-attach -n aufstest2 -- sh -c 'echo {n} > /home/{note}'
        done:
          all:
            - &placed
              any:
                # A write counts only after the container has started.
                - seen: [&started {who: 'container:aufstest2', container: {state: {state: RUNNING}}}, &create {union: {placed: {at: /var/lib/lxc/aufstest2/rootfs, path: '/home/{note}'}}}]
                - seen: [*started, &rename {union: {renamed: {at: /var/lib/lxc/aufstest2/rootfs, to: '/home/{note}'}}}]
              as: placed
            - file: {path: '/var/lib/lxc/aufstest1/rootfs/home/{note}'}
      - look: tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum; cat /srv/base.sha256
      - look: lxc-attach -n aufstest3 -- ls /home
    predict:
      - id: hash
        hints: [1]
        options: [same, changed]
        is: changed
        answer: {shell: 'if [ "$(tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum)" = "$(cat /srv/base.sha256)" ]; then echo same; else echo changed; fi'}
      - id: seen
        hints: [2]
        options: ['yes', 'no']
        is: 'yes'
        answer: {yes: {shell: {run: 'lxc-attach -n aufstest3 -- cat /home/{note}'}}}
    checks:
      - *placed
      - file: {path: '/var/lib/lxc/aufstest1/rootfs/home/{note}'}
    mistakes:
      - when: *old-root
        say: old-root
        fix: lxc-stop -n aufstest2; lxc-start -n aufstest2
        at_once: true
        make:
          - &read-only
            shell: mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs && lxc-start -n aufstest2
          - shell: mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=rw none /var/lib/lxc/aufstest2/rootfs
      - when:
          all:
            - file: {path: '/var/lib/lxc/aufstest1/rootfs/home/{note}'}
            - not: *placed
        say: not-from-the-container
        fix: rm /var/lib/lxc/aufstest1/rootfs/home/{note}
        at_once: true
        make:
          - shell: echo {n} > /var/lib/lxc/aufstest1/rootfs/home/{note}

  # A writable branch above the read-only image.
  - id: writable-layer
    points: 20
    setup:
      - *clean
      - *base
      - shell: mkdir -p /var/lib/lxc/aufstest2/rootfs
      - *config
    do:
      - cd /var/lib/lxc/aufstest2/
      - {type: mkdir writable, done: {shell: {run: test -d /var/lib/lxc/aufstest2/writable}}}
      - type: mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
        done: &layered {union: {at: /var/lib/lxc/aufstest2/rootfs, branches: [/var/lib/lxc/aufstest2/writable=rw, /var/lib/lxc/aufstest1/rootfs=ro]}}
      - {type: lxc-start -n aufstest2, done: *runs}
      - type: lxc-attach -n aufstest2 -- sh -c 'echo {n} > /home/{note}'
        done:
          all:
            # A write to an earlier mount does not count.
            - &placed-here
              any:
                - seen: [&with-layer {union: {branches: {at: /var/lib/lxc/aufstest2/rootfs, branches: [{path: /var/lib/lxc/aufstest2/writable}]}}}, *started, *create]
                - seen: [*with-layer, *started, *rename]
              as: placed
            - &in-the-layer {file: {path: '/var/lib/lxc/aufstest2/writable/home/{note}'}}
      - look: ls /var/lib/lxc/aufstest2/writable/home /var/lib/lxc/aufstest1/rootfs/home
    predict:
      - id: where
        options: [base, writable, both]
        is: writable
        answer:
          shell: |
            cd /var/lib/lxc; b=aufstest1/rootfs/home/{note} w=aufstest2/writable/home/{note}
            if [ -e $b ] && [ -e $w ]; then echo both; elif [ -e $b ]; then echo base; elif [ -e $w ]; then echo writable; else exit 1; fi
      - id: hash
        options: [same, changed]
        is: same
        answer: {shell: 'if [ "$(tar -C /var/lib/lxc/aufstest1 --sort=name --mtime=@0 -c rootfs | sha256sum)" = "$(cat /srv/base.sha256)" ]; then echo same; else echo changed; fi'}
    checks:
      - *layered
      - *runs
      - *placed-here
      - *in-the-layer
      - *same
    mistakes:
      - when: *old-root
        say: old-root
        fix: lxc-stop -n aufstest2; lxc-start -n aufstest2
        at_once: true
        make:
          - *read-only
          - shell: |
              cd /var/lib/lxc/aufstest2 && mkdir writable
              mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
      - when: {union: {at: /var/lib/lxc/aufstest2/rootfs, branches: [/var/lib/lxc/aufstest1/rootfs=ro]}}
        say: still-read-only
        fix: lxc-stop -n aufstest2; umount /var/lib/lxc/aufstest2/rootfs
        at_once: true
        make:
          - shell: mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
      - when: *was-writable
        say: base-writable
        restart: true
        at_once: true
        make:
          - shell: |
              mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=rw none /var/lib/lxc/aufstest2/rootfs
              lxc-start -n aufstest2 && lxc-attach -n aufstest2 -- sh -c 'echo {n} > /home/{note}'
      - *in-the-image
      - when: {all: [{union: {at: /var/lib/lxc/aufstest2/rootfs}}, {not: *layered}]}
        say: other-layers
        fix: lxc-stop -n aufstest2; umount /var/lib/lxc/aufstest2/rootfs
        at_once: true
        make:
          - shell: |
              cd /var/lib/lxc/aufstest2 && mkdir writable
              mount -t aufs -o dirs=/var/lib/lxc/aufstest1/rootfs/=ro:/var/lib/lxc/aufstest2/writable/=rw none /var/lib/lxc/aufstest2/rootfs
              lxc-start -n aufstest2
      - when: {all: [*in-the-layer, {not: *placed-here}]}
        say: not-from-the-container
        fix: rm /var/lib/lxc/aufstest2/writable/home/{note}
        at_once: true
        make:
          - shell: |
              cd /var/lib/lxc/aufstest2 && mkdir -p writable/home
              mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
              lxc-start -n aufstest2 && echo {n} > writable/home/{note}

  # A file of the image is changed in the container: copy-up.
  - id: change
    points: 10
    setup: &running
      - *clean
      - *base
      - shell: mkdir -p /var/lib/lxc/aufstest2/rootfs
      - *config
      - &stack
        shell: |
          cd /var/lib/lxc/aufstest2/
          mkdir writable
          mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest2/rootfs
      - &start
        shell: lxc-start -n aufstest2
      - &note
        shell: lxc-attach -n aufstest2 -- sh -c 'echo {n} > /home/{note}'
    do:
      - type: lxc-attach -n aufstest2 -- sh -c 'echo "# {m}" >> /etc/{gone}'
        done: &whole
          shell: {run: 'cd /var/lib/lxc && test -e aufstest2/writable/etc/{gone} && ! diff aufstest1/rootfs/etc/{gone} aufstest2/writable/etc/{gone} | grep -q "^<"'}
          as: copied
      - look: tail /var/lib/lxc/aufstest1/rootfs/etc/{gone} /var/lib/lxc/aufstest2/writable/etc/{gone}
        # `diff` counts too, although it exits with an error.
        done: {seen: [{typed: {line: '*diff*{gone}*'}}]}
    predict:
      - id: content
        hints: [1, 2]
        options: [line, whole]
        is: whole
        answer:
          shell: |
            cd /var/lib/lxc; w=$(wc -l < aufstest2/writable/etc/{gone}) b=$(wc -l < aufstest1/rootfs/etc/{gone})
            if [ $w -gt $b ]; then echo whole; else echo line; fi
    checks:
      - *whole
      - shell: {run: 'cd /var/lib/lxc && [ $(wc -c < aufstest2/writable/etc/{gone}) -gt $(wc -c < aufstest1/rootfs/etc/{gone}) ]'}
        as: appended
      - *same
    mistakes:
      - when: {all: [{shell: {run: 'test /var/lib/lxc/aufstest1/rootfs/etc/{gone} -nt /srv/base.sha256'}}, {not: *same}]}
        say: changed-the-image
        restart: true
        at_once: true
        make:
          - shell: "echo '# {m}' >> /var/lib/lxc/aufstest1/rootfs/etc/{gone}"
      # `>` instead of `>>`, or by hand.
      - when: {all: [{file: {path: '/var/lib/lxc/aufstest2/writable/etc/{gone}'}}, {not: *whole}]}
        say: overwritten
        fix: rm /var/lib/lxc/aufstest2/writable/etc/{gone}
        at_once: true
        make:
          - shell: "lxc-attach -n aufstest2 -- sh -c 'echo {m} > /etc/{gone}'"

  # A file of the image is deleted in the container: whiteout.
  - id: delete
    points: 15
    setup: *running
    do:
      - lxc-attach -n aufstest2 -- rm /etc/{gone}
      - look: ls -A /var/lib/lxc/aufstest2/writable/etc
      - look: ls /var/lib/lxc/aufstest1/rootfs/etc/{gone}
    predict:
      - id: mark
        hints: [1, 2]
        options: [nothing, whiteout, empty]
        is: whiteout
        answer:
          shell: |
            cd /var/lib/lxc/aufstest2/writable/etc 2>/dev/null || { echo nothing; exit; }
            if [ -e .wh.{gone} ]; then echo whiteout; elif [ -e {gone} ]; then echo empty; else echo nothing; fi
      - id: other
        hints: [1]
        options: ['yes', 'no']
        is: 'yes'
        answer: {yes: {file: {path: '/var/lib/lxc/aufstest1/rootfs/etc/{gone}'}}}
    checks:
      - served: {at: /var/lib/lxc/aufstest2/rootfs, path: '/etc/{gone}', hidden: true}
      - &marked
        all:
          - seen: [{union: {whiteout_made: {at: /var/lib/lxc/aufstest2/rootfs, path: '/etc/{gone}'}}}]
          - file: {path: '/var/lib/lxc/aufstest2/writable/etc/.wh.{gone}', equal: ''}
        as: marked
      - *same
    mistakes:
      - when: {file: {path: '/var/lib/lxc/aufstest1/rootfs/etc/{gone}', absent: true}}
        say: deleted-from-the-image
        restart: true
        at_once: true
        make:
          - shell: rm /var/lib/lxc/aufstest1/rootfs/etc/{gone}
      - when: {all: [{file: {path: '/var/lib/lxc/aufstest2/writable/etc/.wh.{gone}'}}, {not: *marked}]}
        say: marked-by-hand
        fix: rm /var/lib/lxc/aufstest2/writable/etc/.wh.{gone}
        at_once: true
        make:
          - shell: cd /var/lib/lxc/aufstest2/writable && mkdir -p etc && touch etc/.wh.{gone}

  # A second container on the same image, with a writable branch of its own.
  - id: two
    points: 10
    setup: *running
    do:
      - type: mkdir -p /var/lib/lxc/aufstest3/rootfs /var/lib/lxc/aufstest3/writable
        done:
          any:
            - shell: {run: test -d /var/lib/lxc/aufstest3/writable}
            - &third
              all:
                - union: {at: /var/lib/lxc/aufstest3/rootfs, has: [/var/lib/lxc/aufstest1/rootfs=ro], lacks: [/var/lib/lxc/aufstest2/writable]}
                - shell: {run: lab union /var/lib/lxc/aufstest3/rootfs | head -n 2 | grep =rw}
              as: layered
      - type: mount -t aufs -o dirs=/var/lib/lxc/aufstest3/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest3/rootfs
        done: *third
      - type: sed 's/aufstest2/aufstest3/' /var/lib/lxc/aufstest2/config > /var/lib/lxc/aufstest3/config
        done: &own-config {container: {name: aufstest3, config: {lxc.rootfs.path: /var/lib/lxc/aufstest3/rootfs, lxc.uts.name: aufstest3}}}
      - {type: lxc-start -n aufstest3, done: {container: {name: aufstest3, is: running}}}
      - type: lxc-attach -n aufstest3 -- sh -c 'echo {m} > /home/{other}'
        done: &own
          all:
            - seen: [{union: {placed: {at: /var/lib/lxc/aufstest3/rootfs, path: '/home/{other}'}}}]
            - &own-file {file: {path: '/var/lib/lxc/aufstest3/rootfs/home/{other}'}}
      - look: ls /var/lib/lxc/aufstest2/rootfs/home /var/lib/lxc/aufstest3/rootfs/home
    predict:
      - id: sees
        hints: [1]
        options: ['yes', 'no']
        is: 'no'
        answer: {yes: {shell: {run: 'lxc-attach -n aufstest3 -- cat /home/{note}', contains: '{n}'}}}
    checks:
      - *third
      - all:
          - container: {name: aufstest2, is: running}
          - container: {name: aufstest3, is: running}
      - *own
      - served: {at: /var/lib/lxc/aufstest2/rootfs, path: '/home/{other}', hidden: true}
      - &not-copied {file: {path: '/var/lib/lxc/aufstest3/rootfs/home/{note}', absent: true}}
      - *same
    mistakes:
      - *in-the-image
      - when: {union: {at: /var/lib/lxc/aufstest3/rootfs, has: [/var/lib/lxc/aufstest2/writable]}}
        say: shared-writable
        fix: lxc-stop -n aufstest3; umount /var/lib/lxc/aufstest3/rootfs
        at_once: true
        make:
          - shell: |
              cd /var/lib/lxc && mkdir -p aufstest3/rootfs && sed 's/aufstest2/aufstest3/' aufstest2/config > aufstest3/config
              mount -t aufs -o dirs=/var/lib/lxc/aufstest2/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest3/rootfs
              lxc-start -n aufstest3 && lxc-attach -n aufstest3 -- sh -c 'echo {m} > /home/{other}'
      - when: {not: *not-copied}
        say: copied-layer
        fix: rm /var/lib/lxc/aufstest3/rootfs/home/{note}
        at_once: true
        make:
          - shell: mkdir /var/lib/lxc/aufstest3 && cp -a /var/lib/lxc/aufstest2/writable /var/lib/lxc/aufstest3
          - &layer
            shell: |
              cd /var/lib/lxc && mkdir -p aufstest3/rootfs aufstest3/writable
              mount -t aufs -o dirs=/var/lib/lxc/aufstest3/writable/=rw:/var/lib/lxc/aufstest1/rootfs/=ro none /var/lib/lxc/aufstest3/rootfs
      # Its writes would then go to the other container.
      - when: {all: [{container: {name: aufstest3, is: running}}, {not: {container: {name: aufstest3, config: {lxc.rootfs.path: /var/lib/lxc/aufstest3/rootfs}}}}]}
        say: config-not-edited
        fix: lxc-stop -n aufstest3
        at_once: true
        make:
          - shell: cd /var/lib/lxc && mkdir -p aufstest3 && cp aufstest2/config aufstest3/config && lxc-start -n aufstest3
      - when: {all: [{container: {name: aufstest3, is: running}}, {not: *own-config}]}
        say: other-name
        fix: sed -i 's/aufstest2/aufstest3/' /var/lib/lxc/aufstest3/config
        at_once: true
        make:
          - *layer
          - shell: cd /var/lib/lxc && sed 's#aufstest2/rootfs#aufstest3/rootfs#' aufstest2/config > aufstest3/config && lxc-start -n aufstest3
      - when: {all: [*own-file, {not: *own}]}
        say: put-there
        fix: rm /var/lib/lxc/aufstest3/rootfs/home/{other}
        at_once: true
        make:
          - *layer
          - shell: mkdir -p /var/lib/lxc/aufstest3/writable/home && echo {m} > /var/lib/lxc/aufstest3/writable/home/{other}
      - when: {file: {path: '/var/lib/lxc/aufstest2/rootfs/home/{other}'}}
        say: in-the-other
        fix: rm /var/lib/lxc/aufstest2/rootfs/home/{other}
        at_once: true
        make:
          - shell: lxc-attach -n aufstest2 -- sh -c 'echo {m} > /home/{other}'
      - when:
          all:
            - container: {name: aufstest3, is: running}
            - *own-config
            - shell: {run: '[ "$(lxc-attach -n aufstest3 -- stat -c %d /)" != "$(stat -c %d /var/lib/lxc/aufstest3/rootfs)" ]'}
        say: old-root
        fix: lxc-stop -n aufstest3; lxc-start -n aufstest3
        at_once: true
        make:
          - *layer
          - shell: cd /var/lib/lxc && cp aufstest2/config aufstest3/config && lxc-start -n aufstest3 && sed -i 's/aufstest2/aufstest3/' aufstest3/config

  # The size of a writable layer, compared with a full copy.
  - id: space
    points: 10
    setup:
      - *clean
      - *base
      - shell: mkdir -p /var/lib/lxc/aufstest2/rootfs
      - *config
      - *stack
      - *start
      - *note
      - *layer
      - shell: |
          sed 's/aufstest2/aufstest3/' /var/lib/lxc/aufstest2/config > /var/lib/lxc/aufstest3/config
          lxc-start -n aufstest3
          lxc-attach -n aufstest3 -- sh -c 'echo {m} > /home/{other}'
    do:
      - lxc-copy -n aufstest1 -N fullcopy
      - look: du -sk /var/lib/lxc/fullcopy/rootfs /var/lib/lxc/aufstest2/writable
    predict:
      - id: share
        hints: [1]
        options: [all, tenth, hundredth]
        is: hundredth
        answer:
          shell: |
            cd /var/lib/lxc; w=$(du -sk aufstest2/writable | cut -f 1) f=$(du -sk fullcopy/rootfs | cut -f 1)
            if [ $((w * 25)) -lt $f ]; then echo hundredth; elif [ $((w * 2)) -lt $f ]; then echo tenth; else echo all; fi
    checks:
      - shell: {run: '[ -x /var/lib/lxc/fullcopy/rootfs/bin/sh ] && [ $(du -sk /var/lib/lxc/fullcopy/rootfs | cut -f 1) -ge $(du -sk /var/lib/lxc/aufstest1/rootfs | cut -f 1) ]'}
        as: full
      # The containers have their own files, and the image has none of them.
      - not: &of-a-container {shell: {run: 'cd /var/lib/lxc/fullcopy/rootfs/home && [ -e {note} -o -e {other} ]'}}
        as: image
      - shell: {run: '[ $(du -sk /var/lib/lxc/aufstest2/writable | cut -f 1) -lt $(du -sk /var/lib/lxc/fullcopy/rootfs | cut -f 1) ]'}
        as: small
      - *same
    mistakes:
      - when: *of-a-container
        say: of-a-container
        fix: lxc-destroy -f -n fullcopy
        at_once: true
        make:
          - shell: lxc-stop -k -n aufstest2 && lxc-copy -n aufstest2 -N fullcopy
      - when: {shell: {run: 'cd /var/lib/lxc/fullcopy && [ ! -e rootfs/bin/sh ]'}}
        say: in-the-way
        fix: rm -r /var/lib/lxc/fullcopy
        make:
          - shell: mkdir /var/lib/lxc/fullcopy
