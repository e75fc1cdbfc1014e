# yaml-language-server: $schema=../schema.json
schema: 1
order: 82
picture: cluster
world: {nodes: 5, speed: 0.08, test_speed: 0.08}
vars:
  key: [north, river, cedar, amber, stone, cloud, ember, harbor, meadow, frost]
  old: {from: 100, to: 499}
  new: {from: 500, to: 999}
  # The five nodes in the student's own order. Every setup makes {a} the leader.
  a: &node {distinct: [n1, n2, n3, n4, n5]}
  b: *node
  c: *node
  d: *node
  e: *node

# Every step starts with time frozen, so that nothing happens until the student acts. The setups
# deliver each message themselves, and therefore do not depend on timing.
steps:
  - id: elect
    points: 15
    challenge: true
    setup:
      - &cluster
        repeat:
          # At this speed, no election timer expires before the freeze.
          - speed 0.001
          - renew
          - freeze
          - speed 0.08
          - step {a} timer
          - &to-all exchange {a} {b},{c},{d},{e} 4
          - send {a} SET {key} {old}
          - *to-all
          - step {a} timer
          - *to-all
          - still
          - wait: {all: [&led {node: {who: '{a}', is: leader}}, &stored {applied: {entry: 'SET {key} {old}'}}], within: 5s}
        until: {all: [*led, *stored, {seen: [{raft: {asked: {}}}]}]}
        within: 90s
    checks:
      - all: [{node: {who: '{b}', is: leader}}, {one_leader: {}}]
        as: leads
      - &written
        committed: {entry: 'SET {key} {new}'}
      - &none-killed
        not: &killed {seen: [{process: {ended: {}}}]}
        as: none-killed
    mistakes:
      - &killed-a-node
        when: *killed
        say: killed
        restart: true
        at_once: true
        make: ['kill {a}']
    variants:
      - id: up-to-date
        solve:
          - &campaign lab freeze; lab step {b} timer; lab thaw
          - &write lab client {b} SET {key} {new}
        alternatives:
          # Only {b} can reach a majority.
          - - lab cut {a} {c},{d},{e}; lab cut {c} {d},{e}; lab cut {d} {e}; lab step {b} timer; lab thaw
            - *write
      - id: behind
        setup:
          - cut {b} {a},{c},{d},{e}
          - send {a} SET missed {old}
          - &without-b exchange {a} {c},{d},{e} 2
          - step {a} timer
          - *without-b
          - still
        solve:
          - lab heal; lab step {a} timer; lab thaw
          - *write
          - *campaign
        alternatives:
          - - lab heal; lab step {a} timer; lab exchange {a} {b},{c},{d},{e} 4
            - lab pause {a}; lab step {b} timer; lab thaw
            - *write

  - id: split-vote
    points: 15
    challenge: true
    setup: [*cluster]
    checks:
      - seen:
          events:
            - {who: '{b}', raft: {state: {role: candidate, term: $t}}}
            - raft: {state: {role: leader}}
          also: [{who: '{c}', raft: {state: {role: candidate, term: $t}}}]
          never: [{raft: {state: {role: leader, term: $t}}}]
        as: split
      - *written
      - *none-killed
    mistakes: [*killed-a-node]
    solve:
      - for n in {b} {c} {d} {e}; do lab step $n timer; done
      - lab thaw
      - *write
    alternatives:
      - - lab cut {a},{b} {c},{d}; lab cut {e} {a},{b},{c},{d}
        - lab step {b} timer; lab step {c} timer; lab exchange {b} {a}; lab exchange {c} {d}
        - lab heal; lab thaw
        - *write

  # The leader crashed after appending an entry.
  - id: survive
    points: 15
    challenge: true
    setup: [*cluster, 'send {a} SET {key} {new}']
    checks:
      - *written
      - not: &resent {seen: [{raft: {asked: {text: 'SET {key} {new}'}}}]}
        as: not-resent
    mistakes:
      - when: *resent
        say: resent
        restart: true
        at_once: true
        make: ['send {c} SET {key} {new}']
      # A new leader has committed another entry at the same index.
      - when:
          all:
            - seen: [{who: $l, raft: {state: {role: leader}}}, {who: $l, raft: {committed: {}}}]
            - not:
                any:
                  - committed: {entry: 'SET {key} {new}', on: ['{a}']}
                  - committed: {entry: 'SET {key} {new}', on: ['{b}']}
                  - committed: {entry: 'SET {key} {new}', on: ['{c}']}
                  - committed: {entry: 'SET {key} {new}', on: ['{d}']}
                  - committed: {entry: 'SET {key} {new}', on: ['{e}']}
        say: overwritten
        restart: true
        at_once: true
        make:
          - step {c} timer
          - exchange {c} {d},{e} 4
    variants:
      - id: only-the-leader
        setup:
          - wait: &on-a {on_disk: {node: '{a}', entry: 'SET {key} {new}'}}
          - try: [drop, drop, drop, drop]
          - &crash kill {a}
        solve:
          - lab start {a}
          - lab step {a} timer
          - lab thaw
        alternatives:
          # Three nodes need every vote, and {a} refuses a candidate with a shorter log.
          - ['lab start {a}', 'lab kill {d} {e}', lab thaw]
      - id: isolated-follower
        setup:
          - &to-b exchange {a} {b}
          - &on-two
            wait: {on_disk: {node: '{b}', entry: 'SET {key} {new}'}}
          - *crash
          - cut {b} {c},{d},{e}
        solve:
          - lab heal
          - lab step {b} timer
          - lab thaw
        alternatives:
          - [lab heal, 'lab kill {e}', lab thaw]

  # An entry is on two of five nodes, and would be committed if time simply continued.
  - id: lose
    points: 15
    challenge: true
    setup: [*cluster]
    checks:
      - all:
          - not: &kept {committed: {entry: 'SET {key} {new}', on: [leader]}}
          - logs_equal: {}
          - on_disk: {node: '{b}', entry: 'SET {key} {new}', absent: true}
          - seen: [{who: '{b}', raft: {truncated: {}}}]
        as: gone
      - seen:
          - raft: {asked: {request: $r, text: 'GET {key}'}}
          - raft: {answered: {request: $r, text: '*{old}*'}}
        as: read
    mistakes:
      - when: *kept
        say: committed
        restart: true
        at_once: true
        make: ['step {b} timer', thaw]
    solve:
      - lab cut {a},{b} {c},{d},{e}
      - lab thaw
      - &read-old lab client {c} GET {key}
      - lab heal; lab start {a}
    alternatives:
      - ['lab kill {b}', 'lab cut {a} {c},{d},{e}', lab thaw, *read-old, 'lab heal; lab start {a} {b}']
    variants:
      - id: leader-alive
        setup:
          # The client gives up, or the leader would send its write again after the election.
          - repeat: [{shell: 'timeout 1 lab client {a} SET {key} {new}; sleep 1'}]
            until: *on-a
          - *to-b
          - *on-two
      - id: leader-crashed
        setup: ['send {a} SET {key} {new}', *to-b, *on-two, *crash]

  - id: read
    points: 20
    challenge: true
    setup: [*cluster]
    checks:
      - seen: &deposed
          - raft: {asked: {request: $w, text: 'SET {key} {new}'}}
          - raft: {answered: {request: $w, text: OK}}
          - {who: '{a}', raft: {asked: {request: $r, text: 'GET {key}', forwarded_to: null}}}
          - {who: '{a}', raft: {state: {role: follower, why: higher_term}}}
        as: asked
      - seen:
          - {who: '{a}', raft: {asked: {request: $r, text: 'GET {key}', forwarded_to: null}}}
          - {who: '{a}', raft: {state: {role: follower, why: higher_term}}}
          - {who: '{a}', raft: {answered: {request: $r, text: '*{new}*'}}}
        as: answered
    mistakes:
      - when: {all: [{not: *led}, {not: {seen: *deposed}}]}
        say: stepped-down
        restart: true
        make: ['step {b} timer', thaw]
    solve:
      - lab cut {a} {b},{c},{d},{e}
      - lab thaw
      - *write
      - type: lab freeze; lab send {a} GET {key}
        after: &acknowledged {seen: [{raft: {answered: {text: OK}}}]}
      - lab heal; lab thaw
    alternatives:
      - - lab cut {a},{e} {b},{c},{d}; lab step {c} timer; lab thaw
        - redis-cli -h {d} SET {key} {new}
        - {type: 'redis-cli -h {a} GET {key} &', after: *acknowledged}
        - {type: 'lab heal {a} {b},{c},{d}', after: {seen: [{who: '{a}', raft: {asked: {}}}]}}

  # One follower ignores a voting rule. No earlier step shows which node is {e}.
  - id: faulty-voter
    points: 20
    challenge: true
    setup: [*cluster]
    checks:
      - all:
          - node: {who: '{e}', is: down}
          - not: &innocent
              any:
                - seen: [{who: '{a}', process: {ended: {}}}]
                - seen: [{who: '{b}', process: {ended: {}}}]
                - seen: [{who: '{c}', process: {ended: {}}}]
                - seen: [{who: '{d}', process: {ended: {}}}]
        as: removed
    mistakes:
      - when: *innocent
        say: innocent
        restart: true
        at_once: true
        make: ['kill {b}']
    variants:
      - id: stale-log
        setup: ['rule up-to-date off {e} --secret']
        checks:
          - seen:
              events: [{who: '{e}', raft: {vote: {candidate: $c, term: $t, granted: true}}}]
              also: [{raft: {vote: {candidate: $c, term: $t, why: log_not_up_to_date}}}]
            as: caught
        solve:
          - lab send {a} SET {key} {new}
          - lab exchange {a} {c},{d},{e}
          - lab step {b} timer
          - lab exchange {b} {a},{c},{d},{e}
          - &remove lab kill {e}
        alternatives:
          - - lab cut {c} {a},{b},{d},{e}; lab thaw
            - lab client {a} SET {key} {new}
            - type: lab freeze; lab heal; lab step {c} timer; lab thaw
              after: {applied: {entry: 'SET {key} {new}', on: ['{b}', '{d}', '{e}']}}
            - {type: *remove, after: {seen: [{who: '{e}', raft: {vote: {}}}]}}
      - id: two-votes
        setup: ['rule one-vote off {e} --secret']
        checks:
          - any:
              - seen:
                  - {who: '{e}', raft: {vote: {term: $t, granted: true}}}
                  - {who: '{e}', raft: {vote: {term: $t, granted: true}}}
              # A candidate has already voted for itself.
              - seen: &own-vote
                  - {who: '{e}', raft: {state: {role: candidate, term: $t}}}
                  - {who: '{e}', raft: {vote: {term: $t, granted: true}}}
            as: caught
        solve:
          - lab step {b} timer; lab step {c} timer
          - lab exchange {b} {a},{d},{e}
          - lab exchange {c} {a},{d},{e}
          - *remove
        alternatives:
          - - for n in {b} {c} {d} {e}; do lab step $n timer; done; lab thaw
            - {type: *remove, after: {seen: *own-vote}}
