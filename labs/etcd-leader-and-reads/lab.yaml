# yaml-language-server: $schema=../schema.json
schema: 1
order: 80
picture: cluster
real: only
world: {nodes: 3}
vars:
  key: [colour, owner, region, quota, limit, shard]
  old: {from: 100, to: 499}
  new: {from: 500, to: 999}

steps:
  - id: find-leader
    points: 15
    setup: [calm]
    do:
      - look: etcdctl endpoint status --cluster -w fields | grep -E 'Endp|Member|Leader' | xargs -L3
        done: &asked {seen: [{typed: {line: '*endpoint status*', status: 0}}], as: asked}
      - etcdctl put {key} {old}
    predict:
      - id: who
        options: nodes
        after: *asked
        answer: {node: leader}
    checks:
      - *asked
      - committed: {entry: 'SET {key} {old}'}

  - id: kill-leader
    points: 20
    setup:
      - settle
      - &write-old client leader SET {key} {old}
    do:
      - type: lab kill {leader}
        done: &killed {seen: [{who: was:leader, process: {ended: {}}}], as: killed}
      - look: etcdctl --endpoints={follower}:23790 get {key}
        after: &elected {one_leader: {not: [was:leader]}}
        done: &survived
          as: survived
          seen:
            - {who: was:leader, process: {ended: {}}}
            - typed: {line: '*get*', status: 0, output: '*{old}*'}
      - lab start {leader}
    predict:
      - id: kept
        hints: [1]
        options: ['yes', 'no']
        is: 'yes'
        after: *survived
    checks:
      - *killed
      - *elected
      - *survived
      - node: {who: was:leader, is: follower}
    mistakes:
      - when: {all: [{node: {who: down, is: down}}, {not: *killed}]}
        say: killed-a-follower
        fix: lab start {saw:who}
        at_once: true
        make: [kill follower]

  # The shell's etcdctl talks to server1, so server3 is the member that gets isolated.
  - id: partition
    points: 20
    setup:
      - settle
      - *write-old
      - repeat:
          - shell: |
              id=$(etcdctl member list | awk -F ', ' '$3 == "server3" { print $1 }')
              etcdctl --endpoints={leader}:23790 move-leader $id
        until: {node: {who: server3, is: leader}}
        within: 60s
      - settle
    do:
      - lab cut server3 server1,server2
    predict:
      - id: old
        hints: [1]
        options: ['yes', 'no']
        is: 'no'
        after: &stepped-down {node: {who: server3, is: follower}}
    checks:
      - as: isolated
        all: &cuts
          - link: {from: server3, to: server1, is: cut}
          - link: {from: server3, to: server2, is: cut}
      - &majority {one_leader: {not: [server3]}}
      - *stepped-down
    mistakes:
      - when: {link: {from: server1, to: server2, is: cut}}
        say: other-link
        fix: lab heal server1 server2
        at_once: true
        make: [cut server1 server2]

  - id: reads
    points: 30
    allow: [cut]
    ready:
      - all: *cuts
      - *majority
      - *stepped-down
      - client: {node: leader, words: 'GET {key}', is: '{old}'}
    setup:
      - settle
      - *write-old
      - &read-old {wait: {client: {node: server3, words: 'GET {key}', is: '{old}'}, within: 30s}}
      - &cut cut server3 server1,server2
      - &split {wait: {all: [*majority, *stepped-down], within: 60s}}
    do:
      - type: etcdctl put {key} {new}
        done: &written
          as: written
          seen:
            - {who: $n, raft: {appended: {entries: [{text: 'SET {key} {new}'}]}}}
            - {who: $n, raft: {committed: {}}}
      - type: etcdctl --endpoints=server3:23790 get {key}
        fails: true
        done: &refused
          as: refused
          seen: [{typed: {line: '*server3*', status: 1, output: '*deadline exceeded*'}}]
      - type: etcdctl --endpoints=server3:23790 get {key} --consistency=s
        done: &stale
          as: stale
          seen:
            - raft: {appended: {entries: [{text: 'SET {key} {new}'}]}}
            - typed: {line: '*--consistency*', status: 0, output: '*{old}*'}
    predict:
      - id: linearizable
        hints: [1]
        options: [old, new, error]
        is: error
        after: *refused
      - id: serializable
        hints: [2]
        options: [old, new, error]
        is: old
        after: *stale
    checks:
      - *written
      - *refused
      - *stale
    mistakes:
      - when: {not: {all: *cuts}}
        say: healed-early
        restart: true
        at_once: true
        make: [heal]

  - id: heal
    points: 15
    allow: [cut]
    ready:
      - all: *cuts
      - *majority
      - client: {node: leader, words: 'GET {key}', is: '{new}'}
    setup:
      - settle
      - *write-old
      - *read-old
      - *cut
      - *split
      - client leader SET {key} {new}
    do:
      - type: lab heal
        done: &connected
          as: connected
          all:
            - link: {from: server3, to: server1, is: clear}
            - link: {from: server3, to: server2, is: clear}
      - look: etcdctl --endpoints=server3:23790 get {key} --consistency=s
        after: &caught-up
          as: caught-up
          seen:
            - {who: server3, raft: {appended: {entries: [{text: 'SET {key} {new}'}]}}}
            - {who: server3, raft: {applied: {}}}
        done: &fresh
          as: fresh
          seen: [{typed: {line: '*server3*', status: 0, output: '*{new}*'}}]
    predict:
      - id: value
        hints: [1]
        options: [old, new]
        is: new
        after: *caught-up
    checks:
      - *connected
      - *caught-up
      - *fresh
