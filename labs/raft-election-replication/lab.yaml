# yaml-language-server: $schema=../schema.json
schema: 1
order: 10
picture: cluster
# At 0.04 a heartbeat comes every 1.25 s and an election timeout is 3.75 to 7.5 s.
world: {nodes: 5, speed: 0.04, test_speed: 0.2}
vars:
  key: [tea, rice, salt, silk, jade, plum, lotus, bamboo, lantern, ink, maple, pearl]
  value: {from: 10, to: 99}
  other: {from: 100, to: 999}

steps:
  # A follower forwards a client's request to the leader.
  - id: meet
    points: 5
    # Even slower, so that the request can be followed.
    setup: [calm, speed 0.01]
    do:
      - type: lab client {follower:1} SET {key} {value}
        # Any value counts, through any node.
        done: &forwarded
          as: forwarded
          seen:
            - who: $f
              raft: {asked: {request: $r, text: $x, forwarded_to: $l}}
            # It must be a write, not a read.
            - who: $l
              raft: {appended: {entries: [{text: $x}]}}
            - who: $f
              raft: {answered: {request: $r}}
    predict:
      - id: leader
        hints: [2]
        options: nodes
        is: leader
        answer: {node: leader}
    checks:
      - *forwarded
    mistakes:
      - when:
          seen:
            events: [{who: was:leader, raft: {asked: {forwarded_to: null}}}]
            never: [{raft: {asked: {forwarded_to: $l}}}]
        say: asked-the-leader
        fix: lab client {follower:1} SET {key} {value}
        at_once: true
        make:
          - client leader SET {key} {value}

  # A complete election, starting from five followers.
  - id: candidacy
    points: 10
    setup:
      - calm
      - freeze
      - kill node:1 node:2 node:3 node:4 node:5
      - start node:1 node:2 node:3 node:4 node:5
      - wait: {all: [{node: {who: node:1, is: follower}}, {node: {who: node:2, is: follower}}, {node: {who: node:3, is: follower}}, {node: {who: node:4, is: follower}}, {node: {who: node:5, is: follower}}]}
    do:
      - lab thaw
    predict:
      - id: votes
        hints: [2]
        options: ['2', '3', '4', '5']
        is: '3'
        after: &won
          as: won
          seen:
            events:
              - who: $c
                raft: {state: {role: candidate, term: $t}}
              - who: $c
                raft: {state: {role: leader, term: $t, why: won}}
            also:
              - raft: {vote: {candidate: $c, term: $t, granted: true}}
    checks:
      - *won
      - one_leader: {}
    mistakes:
      - when: {clock: frozen}
        say: still-frozen
        fix: lab thaw
        make: []

  # A follower that gets no heartbeats starts an election.
  - id: heartbeat
    points: 10
    setup: [calm]
    do:
      - type: lab cut --from {leader} --to {follower:1}
        # Any follower counts. If the link is repaired before the timeout, it must be cut again.
        done:
          any:
            - &silenced
              as: silenced
              seen:
                - link: {rule: {from: was:leader, to: $f, rule: {cut: true}}}
                - who: $f
                  raft: {state: {role: candidate, why: election_timeout}}
                - who: was:leader
                  raft: {state: {role: follower, why: higher_term}}
            - not: &whole
                all:
                  - link: {from: was:leader, to: was:follower:1, is: clear}
                  - link: {from: was:leader, to: was:follower:2, is: clear}
                  - link: {from: was:leader, to: was:follower:3, is: clear}
                  - link: {from: was:leader, to: was:follower:4, is: clear}
      - type: lab heal
        after: *silenced
    predict:
      - id: heartbeats
        hints: [1]
        options: [leader, follower, candidate]
        is: leader
        after: {all: [*silenced, {seen: [{link: {sent: {kind: AppendEntries}}}]}]}
      - id: votes
        hints: [2]
        options: [leader, follower, candidate]
        is: candidate
        after: {all: [*silenced, {seen: [{link: {sent: {kind: RequestVote}}}]}]}
    checks:
      - *silenced
      - all:
          - *whole
          - one_leader: {}
    mistakes:
      - when: {all: [{link: {from: was:follower, to: was:leader, is: cut}}, *whole, {not: *silenced}]}
        say: wrong-direction
        fix: lab heal; lab cut --from {leader} --to {follower:1}
        at_once: true
        make:
          - cut --from follower --to leader
      # The leader was killed, or learned of a higher term from another node.
      - when: {all: [{not: *whole}, {not: {node: {who: was:leader, is: leader}}}, {not: *silenced}]}
        say: leads-no-more
        restart: true
        at_once: true
        make:
          - kill leader
          - cut --from was:leader --to was:follower:1
      - when: {node: {who: down, is: down}}
        say: dead
        fix: lab start {saw:who}
        at_once: true
        make:
          - kill follower

  # Kill the leader: a new one, in a new term.
  - id: kill-leader
    points: 10
    setup: [calm]
    do:
      - type: lab kill {leader}
        done: &killed {node: {who: was:leader, is: down}}
    predict:
      - id: term
        options: ['yes', 'no']
        is: 'yes'
        after: {one_leader: {not: [was:leader]}}
        answer: {yes: {node: {who: leader, term_above: was:leader}}}
      - id: notice
        hints: [2]
        options: [at-once, after-timeout, told]
        is: after-timeout
        after: {seen: [{who: was:leader, process: {ended: {}}}, {raft: {state: {role: candidate, why: election_timeout}}}]}
    checks:
      - *killed
      - one_leader: {not: [was:leader]}
    mistakes:
      # If three nodes are down, at least one of these is among them.
      - when:
          all:
            - node: {who: down:3, is: down}
            - any:
                - node: {who: was:follower:1, is: down}
                - node: {who: was:follower:2, is: down}
                - node: {who: was:follower:3, is: down}
        say: too-few
        fix: lab start {saw:who}
        at_once: true
        make:
          - kill leader follower:1 follower:2
      - when: {node: {who: was:leader, is: paused}}
        say: only-paused
        fix: lab kill {leader}
        at_once: true
        make:
          - pause leader
          - wait: {node: {who: leader, term_above: was:leader}, within: 60s}
      - when:
          all:
            - node: {who: was:leader, is: leader}
            - node: {who: down, is: down}
        say: killed-a-follower
        fix: lab kill {leader}
        make:
          - kill follower

  # Three of five are down: no majority, no leader, no answer.
  - id: no-majority
    points: 10
    setup: [calm]
    do:
      # If the nodes are killed one at a time, the mistakes name the next one.
      - type: lab kill {leader} {follower:1} {follower:2}
        done: {node: {who: down, is: down}}
    predict:
      - id: elect
        hints: [1, 2]
        options: ['yes', 'no']
        is: 'no'
        after: &again
          as: again-and-again
          all:
            - node: {who: down:3, is: down}
            - seen:
                - who: $c
                  raft: {state: {role: candidate}}
                - who: $c
                  raft: {state: {role: candidate}}
    checks:
      - all:
          - node: {who: down:3, is: down}
          - not: {node: {who: down:4, is: down}}
          - not: &paused
              any:
                - node: {who: leader, is: paused}
                - node: {who: follower, is: paused}
                - node: {who: follower:2, is: paused}
                - node: {who: candidate, is: paused}
                - node: {who: candidate:2, is: paused}
          - leaders: {are: 0}
        as: three-down
      - *again
      - client: {node: candidate, words: 'SET {key} {other}', fails: true}
        as: refused
    mistakes:
      - when:
          all:
            - node: {who: down, is: down}
            - not: {node: {who: down:3, is: down}}
            - node: {who: leader, is: leader}
        say: still-a-majority
        fix: lab kill {saw:who}
        at_once: true
        make:
          - kill leader follower:1
          - wait: {one_leader: {}, within: 60s}
      - when: {all: [{node: {who: down:3, is: down}}, *paused]}
        say: one-sleeps
        fix: lab resume {saw:who}
        at_once: true
        make:
          - kill leader follower:1 follower:2
          - pause was:follower:3
      - when: {node: {who: down:4, is: down}}
        say: one-left
        fix: lab start {saw:who}
        at_once: true
        make:
          - kill leader follower:1 follower:2 follower:3
      - when:
          all:
            - node: {who: leader, is: leader}
            - node: {who: down:3, is: down}
        say: leader-lives
        fix: lab start {saw:who}
        at_once: true
        make:
          - kill follower:1 follower:2 follower:3

  # A split vote.
  - id: split-vote
    points: 15
    setup:
      - calm
      - still
      - kill leader
    do:
      # With any three of the four as candidates, none can get three votes.
      - lab step {follower:1} timer
      - lab step {follower:2} timer
      - lab step {follower:3} timer
      - lab thaw
    predict:
      - id: next
        hints: [1]
        options: [same-term, higher-term, never]
        is: higher-term
        after: &split
          as: split
          seen:
            events:
              - {who: $a, raft: {state: {role: candidate, term: $t}}}
              - {who: $b, raft: {state: {role: candidate, term: $t}}}
              - raft: {state: {role: leader, why: won}}
            also:
              - raft: {vote: {term: $t, why: already_voted}}
            never:
              - raft: {state: {role: leader, term: $t}}
    checks:
      - *split
      - one_leader: {}
    mistakes:
      - when: {all: [{one_leader: {}}, {not: *split}]}
        say: one-won
        restart: true
        at_once: true
        make:
          - step follower:1 timer
          - thaw
          - wait: {one_leader: {}, within: 60s}
      - when: {clock: frozen}
        say: still-frozen
        make:
          - step follower:1 timer

  # A candidate loses to another one and becomes a follower again.
  - id: another-wins
    points: 10
    setup:
      - calm
      - still
      - kill leader
    do:
      # Any two followers count.
      - type: lab step {follower:1} timer
        done:
          any:
            - seen: [{who: was:follower:1, raft: {state: {role: candidate}}}]
            - seen: [{who: $a, raft: {state: {role: candidate, term: $t}}}, {who: $b, raft: {state: {role: candidate, term: $t}}}]
      - type: lab step {follower:2} timer
        done:
          any:
            - seen: [{who: was:follower:2, raft: {state: {role: candidate}}}]
            - seen: [{who: was:follower:3, raft: {state: {role: candidate}}}]
            - seen: [{who: was:follower:4, raft: {state: {role: candidate}}}]
      # Repeated until its postcondition holds.
      - type: lab deliver
        done: &for-one
          as: by-hand
          seen:
            events: [&vote {raft: {vote: {candidate: $a, term: $t, granted: true}}}, *vote]
            frozen: true
      - lab thaw
    predict:
      - id: role
        hints: [2]
        options: [candidate, follower, leader]
        is: follower
        after: &returned
          as: returned
          seen:
            events:
              - who: $a
                raft: {state: {role: candidate, term: $t}}
              - who: $a
                raft: {state: {role: follower, term: $t, why: found_leader}}
    checks:
      - *returned
      - *for-one
      - one_leader: {}
    mistakes:
      - when: {all: [{one_leader: {}}, {not: {all: [*returned, *for-one]}}]}
        say: no-rival
        restart: true
        at_once: true
        make:
          - step follower:1 timer
          - thaw
          - wait: {one_leader: {}, within: 60s}
      - when: {all: [{clock: frozen}, {seen: [&granted {raft: {vote: {term: $t, granted: true}}}, *granted]}, {not: *for-one}]}
        say: one-each
        restart: true
        at_once: true
        make:
          - step was:follower:1 timer
          - step was:follower:2 timer
          - deliver --from was:follower:1 --to was:follower:3
          - deliver --from was:follower:2 --to was:follower:4
      - when: {clock: frozen}
        say: still-frozen
        make:
          - step follower:1 timer

  # The stages of a write: append, replicate, commit, apply, reply.
  - id: write
    points: 10
    setup:
      - calm
      - still
    do:
      - type: lab client {leader} SET {key} {other} &
        # Any value counts.
        done: &appended {seen: [{raft: {asked: {text: $x}}}, {raft: {appended: {entries: [{text: $x}]}}}]}
      # Repeated. Fewer deliveries are needed if the student picks the messages.
      - type: lab deliver
        done: &in-order
          as: in-order
          seen:
            events:
              - raft: {asked: {text: $x}}
              - who: $l
                raft: {appended: {entries: [{index: $i, text: $x}]}}
              - who: $l
                raft: {committed: {index: $i}}
              - who: $l
                raft: {applied: {index: $i}}
            frozen: true
    predict:
      - id: copies
        hints: [1]
        options: ['1', '2', '3', '5']
        is: '3'
        after: *in-order
      - id: order
        options: [apply-first, commit-first, answer-first]
        is: commit-first
        after: *in-order
    checks:
      - *in-order
    mistakes:
      - when: {all: [{clock: running}, {not: *in-order}]}
        say: by-itself
        restart: true
        at_once: true
        make: [thaw, 'client leader SET {key} {other}', freeze, thaw]
      - &on-its-way
        when:
          all:
            - clock: frozen
            - seen:
                events: [{raft: {asked: {text: $x, forwarded_to: $l}}}]
                never: [{who: $l, raft: {appended: {entries: [{text: $x}]}}}]
        say: on-its-way
        fix: lab deliver
        at_once: true
        make:
          - meanwhile: client follower:1 SET {key} {other}
      - &shell-waits
        when:
          all:
            - clock: frozen
            - *appended
            - seen: {events: [{raft: {asked: {}}}], never: [{typed: {line: '*&*'}}, {raft: {answered: {}}}]}
            - not: {seen: [{raft: {asked: {}}}, {typed: {}}]}
        say: shell-waits
        at_once: true
        make:
          - meanwhile: client leader SET {key} {other}

  # The leader resends a lost entry, even after it has answered the client.
  - id: lost-letter
    points: 10
    setup:
      - calm
      - still
    do:
      - type: lab client {leader} SET {key} {value} &
        # Any value counts, as long as its entry has not been delivered.
        done: {seen: {events: [&entry {link: {sent: {id: $m, to: $f, note: '*, entr*'}}}], never: [{link: {delivered: {id: $m}}}]}}
      - type: lab drop --from {leader} --to {follower:1}
        after: {clock: frozen}
        # A message to any follower counts.
        done: &lost {seen: [*entry, &dropped {link: {dropped: {id: $m}}}]}
      - lab thaw
    predict:
      - id: waits
        hints: [1]
        options: [all, majority, slowest]
        is: majority
        after: &retried
          as: retried
          seen:
            - *entry
            - *dropped
            - raft: {committed: {index: $i}}
            - who: $f
              raft: {appended: {entries: [{index: $i}]}}
    checks:
      - *retried
      - logs_equal: {}
    mistakes:
      - when: {all: [{clock: running}, {not: *lost}]}
        say: nothing-lost
        fix: lab freeze
        at_once: true
        make:
          - thaw
      - *on-its-way
      - *shell-waits
      - when: {clock: frozen}
        say: still-frozen
        make: []

  # A crashed follower comes back and catches up.
  - id: catch-up
    points: 10
    setup: [calm]
    do:
      # Any follower and any value count.
      - type: lab kill {follower:1}
        done:
          any:
            - node: {who: down, is: down}
            - &written
              any:
                - &caught-up
                  as: caught-up
                  seen:
                    events:
                      - who: $f
                        process: {ended: {}}
                      - who: $l
                        raft: {appended: {entries: [{index: $i, text: $x}]}}
                      - who: $f
                        process: {started: {}}
                      # A node also reports its old entries when it starts, so require a message
                      # with the new one.
                      - link: {sent: {from: $l, to: $f, note: '*, entr*'}}
                      - who: $f
                        raft: {appended: {entries: [{index: $i}]}}
                    also:
                      - raft: {asked: {text: $x}}
                - &missed
                  seen:
                    events:
                      - who: $f
                        process: {ended: {}}
                      - who: $l
                        raft: {appended: {entries: [{index: $i, text: $x}]}}
                      - who: $l
                        raft: {committed: {index: $i}}
                    also:
                      - raft: {asked: {text: $x}}
                    never:
                      - who: $f
                        raft: {appended: {entries: [{index: $i}]}}
      - type: lab client {leader} SET {key} {other}
        done: *written
      - type: lab start {follower:1}
        done: {all: [*written, {not: {node: {who: down, is: down}}}]}
    predict:
      - id: answered
        hints: [1]
        options: ['yes', 'no']
        is: 'yes'
        after: *missed
      - id: role
        options: [leader, follower, candidate]
        is: follower
        after:
          seen:
            - who: $f
              process: {ended: {}}
            - who: $f
              raft: {booted: {}}
    checks:
      - *caught-up
      - logs_equal: {}
    mistakes:
      - when: {node: {who: down:3, is: down}}
        say: too-few
        fix: lab start {saw:who}
        at_once: true
        make:
          - kill follower:1 follower:2 follower:3
      - when: {all: [{node: {who: was:leader, is: down}}, {not: *written}]}
        say: killed-the-leader
        fix: lab client {follower:1} SET {key} {other}
        at_once: true
        make:
          - kill leader
      # The student killed a different follower from the suggested one.
      - when: {all: [*written, {node: {who: was:follower, is: up}}, {node: {who: down, is: down}}]}
        say: still-down
        fix: lab start {saw:who}
        at_once: true
        make:
          - kill follower:2
          - client leader SET {key} {other}
      - when: {all: [{seen: [{raft: {answered: {text: OK}}}]}, {not: *written}]}
        say: written-before
        make:
          - client leader SET {key} {other}
          - wait: {committed: {entry: 'SET {key} {other}', on: [was:follower]}, within: 10s}
          - kill was:follower
      - when: {node: {who: was:follower, is: paused}}
        say: only-paused
        fix: lab kill {follower:1}
        make:
          - pause follower
