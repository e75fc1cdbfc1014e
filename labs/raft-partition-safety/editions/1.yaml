# yaml-language-server: $schema=../schema.json
schema: 1
order: 20
picture: cluster
world: {nodes: 5, speed: 0.04, test_speed: 0.2}
vars:
  key: [north, river, cedar, amber, stone, cloud, ember, harbor, meadow, frost]
  value: {from: 10, to: 99}
  lost: {from: 100, to: 499}
  other: {from: 500, to: 999}

steps:
  # Two against three: two leaders, in different terms.
  - id: partition
    points: 15
    setup: [calm]
    do:
      # Whoever is with the leader.
      - type: lab cut {leader},{follower:1} {follower:2},{follower:3},{follower:4}
        done: &cut
          not:
            all:
              - &near1 {link: {from: was:leader, to: was:follower:1, is: clear}}
              - &near2 {link: {from: was:leader, to: was:follower:2, is: clear}}
              - &near3 {link: {from: was:leader, to: was:follower:3, is: clear}}
              - &near4 {link: {from: was:leader, to: was:follower:4, is: clear}}
    predict:
      - id: old
        options: ['yes', 'no']
        is: 'yes'
        after: &two {leaders: {are: 2}, as: two}
      - id: side
        options: [smaller, larger, both, none]
        is: larger
        after: *two
    checks:
      # Whoever they are, and whoever is with them.
      - all: [*two, {link: {from: leader, to: leader:2, is: cut}}]
    mistakes:
      # Before the last way was cut it heard of the new leader.
      - when:
          all:
            - *cut
            - not: *two
            - node: {who: was:leader, is: up}
            - not: {node: {who: was:leader, is: leader}}
        say: heard-of-it
        at_once: true
        make:
          - cut leader,follower:1 follower:2,follower:3
          - wait: {node: {who: was:leader, is: follower}, within: 60s}
      # Of any three followers, two are one of these pairs; and the leader is with one at most.
      - when:
          all:
            - not: &keeps
                any:
                  - all: [*near1, {any: [*near2, *near3, *near4]}]
                  - all: [*near2, {any: [*near3, *near4]}]
                  - all: [*near3, *near4]
            - link: {from: was:follower:1, to: was:follower:2, is: cut}
            - link: {from: was:follower:3, to: was:follower:4, is: cut}
        say: too-small
        at_once: true
        make:
          - cut all
      - when:
          all:
            - link: {from: was:leader, to: was:follower:2, is: cut}
            - link: {from: was:follower:2, to: was:leader, is: clear}
        say: one-way
        at_once: true
        make:
          - cut --from leader --to follower:2
      - when: {all: [*cut, *keeps]}
        say: other-sides
        at_once: true
        make:
          - cut leader,follower:2,follower:3 follower:1,follower:4

  # Both sides take a write; only one side can commit it.
  - id: two-writes
    points: 25
    ready:
      - leaders: {are: 2}
      - link: {from: leader, to: leader:2, is: cut}
      # It has somebody to send a write to.
      - any:
          - link: {from: leader:2, to: follower:1, is: clear}
          - link: {from: leader:2, to: follower:2, is: clear}
          - link: {from: leader:2, to: follower:3, is: clear}
    setup:
      - calm
      - cut leader,follower:1 follower:2,follower:3,follower:4
      - wait: {leaders: {are: 2}, within: 60s}
    do:
      - type: timeout 3 lab client {leader:2} SET {key} {lost}
        fails: true
        # Whatever was written.
        done: &hangs
          as: hangs
          seen:
            events:
              - raft: {asked: {text: $x}}
              - who: was:leader:2
                raft: {appended: {entries: [{index: $i, text: $x}]}}
              - who: $f
                raft: {appended: {entries: [{index: $i, text: $x}]}}
            never:
              - who: was:leader
                raft: {appended: {entries: [{index: $i, text: $x}]}}
      - lab client {leader} SET {key} {value}
    predict:
      - id: answered
        options: ['yes', 'no']
        is: 'no'
        # Its client has given up, or the other one has its OK.
        after:
          all:
            - *hangs
            - as: no-ok
              any:
                - seen: [{typed: {status: 124}}]
                - seen: [{typed: {status: 130}}]
                - &commits
                  as: commits
                  seen:
                    - raft: {asked: {text: $x}}
                    - who: was:leader
                      raft: {appended: {entries: [{index: $i, text: $x}]}}
                    - who: was:leader
                      raft: {committed: {index: $i}}
      - id: copies
        options: ['0', '1', '2', '3']
        is: '2'
        after: *hangs
    checks:
      - *hangs
      - *commits
    mistakes:
      - when: {all: [{leaders: {are: 1}}, {not: {all: [*hangs, *commits]}}]}
        say: healed-already
        at_once: true
        make:
          - heal
          - wait: {leaders: {are: 1}, within: 60s}

  # Heal: the old leader steps down and its tail is overwritten.
  - id: heal
    points: 25
    ready:
      - leaders: {are: 2}
      # Whatever was written.
      - not_committed: {entry: '* *', held_by: 2}
      - committed: {entry: '* *', on: [leader]}
    setup:
      - calm
      - cut leader,follower:1 follower:2,follower:3,follower:4
      - wait: {leaders: {are: 2}, within: 60s}
      - shell: timeout 1 lab client {leader:2} SET {key} {lost}; sleep 0.5
      - client leader SET {key} {value}
      - wait: {not_committed: {entry: 'SET {key} {lost}', held_by: 2}, within: 10s}
    do:
      - lab heal
    predict:
      - id: stays
        options: ['yes', 'no']
        is: 'no'
        after: &overwritten
          as: overwritten
          seen:
            - who: was:leader:2
              raft: {truncated: {}}
            - who: was:leader:2
              raft: {appended: {}}
      - id: why
        options: [older, term, vote]
        is: term
        after: &stepped-down
          as: stepped-down
          seen:
            - who: was:leader:2
              raft: {state: {role: follower, why: higher_term}}
    checks:
      - *stepped-down
      - *overwritten
      - logs_equal: {}
    mistakes:
      - when: {node: {who: was:leader:2, is: down}}
        say: killed-it
        at_once: true
        make:
          - kill leader:2
      - when:
          all:
            - link: {from: was:leader:2, to: was:leader, is: clear}
            - link: {from: was:leader, to: was:leader:2, is: cut}
        say: one-way
        make:
          - heal --from leader:2 --to leader

  # A candidate whose log is behind gets no vote (§5.4.1).
  - id: stale-log
    points: 20
    setup: [calm]
    do:
      # Whichever follower it was.
      - type: lab hold {follower:1} {leader},{follower:2},{follower:3},{follower:4}
        done:
          any:
            - &holds
              any:
                - &held1 {link: {from: was:leader, to: was:follower:1, is: held}}
                - &held2 {link: {from: was:leader, to: was:follower:2, is: held}}
                - link: {from: was:leader, to: was:follower:3, is: held}
                - link: {from: was:leader, to: was:follower:4, is: held}
            - &refused
              as: refused
              seen:
                events:
                  - {who: $l, raft: {appended: {entries: [{index: $i, text: $x}]}}}
                  - {who: $l, raft: {committed: {index: $i}}}
                  - raft: {vote: {candidate: $c, term: $t, granted: false, why: log_not_up_to_date}}
                also: [{raft: {asked: {text: $x}}}]
                never: [{who: $c, raft: {state: {role: leader, term: $t}}}]
      - type: lab client {leader} SET {key} {other}
        # Whatever was written, and through whomever.
        done:
          any:
            - *refused
            - &missed
              seen:
                events:
                  - link: {rule: {from: was:leader, to: $f, rule: {held: true}}}
                  - {who: $l, raft: {appended: {entries: [{index: $i, text: $x}]}}}
                  - {who: $l, raft: {committed: {index: $i}}}
                also: [{raft: {asked: {text: $x}}}]
                never: [{who: $f, raft: {appended: {entries: [{index: $i}]}}}]
      - type: lab heal
        after: {all: [*missed, {node: {who: candidate, is: candidate}}]}
    predict:
      - id: vote
        options: ['yes', 'no']
        is: 'no'
        after: *refused
      - id: compared
        options: [length, last-term, commit]
        is: last-term
        after: *refused
    checks:
      - *refused
      - all:
          - one_leader: {}
          - logs_equal: {}
    mistakes:
      - when: {all: [*held1, *held2]}
        say: held-the-leader
        at_once: true
        make:
          - hold leader follower:1,follower:2,follower:3,follower:4
      - when: {all: [{seen: [{raft: {vote: {granted: true}}}]}, {not: *refused}]}
        say: not-behind
        at_once: true
        make:
          - hold follower:1 leader,follower:2,follower:3,follower:4
          - wait: {node: {who: candidate, is: candidate}, within: 30s}
          - heal
      # It got what it had missed, and did not ask for a vote.
      - when:
          all:
            - not: {any: [*holds, *refused]}
            - seen:
                events:
                  - link: {rule: {from: was:leader, to: $f, rule: {held: true}}}
                  - {who: $f, raft: {appended: {entries: [{index: $i, text: $x}]}}}
                also: [{raft: {asked: {text: $x}}}]
        say: too-early
        at_once: true
        make:
          - hold follower:1 leader,follower:2,follower:3,follower:4
          - client leader SET {key} {other}
          - heal
          - wait: {committed: {entry: 'SET {key} {other}', on: [was:follower:1]}}

  # An entry of an old term is not committed by counting copies (§5.4.2, Figure 8).
  - id: old-term
    points: 15
    setup:
      - calm
      - hold --from follower:1 --to leader
      - hold --from follower:2 --to leader
      - hold --from follower:3 --to leader
      - hold --from follower:4 --to leader
      - meanwhile: client leader SET {key} {lost}
      - wait: {not_committed: {entry: 'SET {key} {lost}', held_by: 5}, within: 30s}
      - freeze
      - kill leader
      - heal
      - still
    do:
      # Whoever it was.
      - {type: 'lab step {follower:1} timer', done: {seen: [{raft: {state: {role: candidate}}}]}}
      # Again and again.
      - type: lab deliver
        done: &led
          as: by-hand
          all:
            - seen: {events: [&won {raft: {state: {role: leader, why: won}}}], frozen: true}
            # Who led while time ran has committed the entry already.
            - not: {seen: [&thawed {clock: {frozen: false}}, *won, {clock: {frozen: true}}]}
      - {look: lab status, done: {clock: running}}
      - lab thaw
    predict:
      - id: committed
        options: ['yes', 'no']
        is: 'no'
        after: *led
      - id: waits-for
        options: [old-entry, own-entry, all]
        is: own-entry
        after: {committed: {entry: 'SET {key} {lost}'}}
    checks:
      - *led
      - seen:
          - who: $l
            raft: {state: {role: leader, term: $t, why: won}}
          - who: $l
            raft: {appended: {entries: [{index: $i, term: $t}]}}
          - who: $l
            raft: {committed: {index: $i}}
        as: with-its-own
      - committed: {entry: 'SET {key} {lost}'}
    mistakes:
      - when: {all: [{seen: [*thawed]}, {not: *led}]}
        say: by-itself
        at_once: true
        make:
          - thaw
      - when:
          all:
            - clock: frozen
            - node: {who: leader, is: leader}
        say: look-then-thaw
        make:
          - step follower:1 timer
          - deliver --from was:follower:1 --to was:follower:2
          - deliver --from was:follower:2 --to was:follower:1
          - deliver --from was:follower:1 --to was:follower:3
          - deliver --from was:follower:3 --to was:follower:1
          - wait: {node: {who: leader, is: leader}}
      - when: {clock: frozen}
        say: still-frozen
        make:
          - step follower:1 timer
