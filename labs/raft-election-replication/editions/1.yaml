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
  # Five nodes, one leader; a follower passes a client on.
  - id: meet
    points: 5
    # Slower still, so that one sees the way of the request.
    setup: [calm, speed 0.01]
    do:
      - type: lab client {follower:1} SET {key} {value}
        # Whatever was written, and through whichever follower.
        done: &forwarded
          as: forwarded
          seen:
            - who: $f
              raft: {asked: {request: $r, text: $x, forwarded_to: $l}}
            # No read.
            - who: $l
              raft: {appended: {entries: [{text: $x}]}}
            - who: $f
              raft: {answered: {request: $r}}
    predict:
      - id: leader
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
        at_once: true
        make:
          - client leader SET {key} {value}

  # Follower → candidate → leader, from a standing start.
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
        make: []

  # Who sends what: a follower that hears nothing stands for election.
  - id: heartbeat
    points: 10
    setup: [calm]
    do:
      - type: lab cut --from {leader} --to {follower:1}
        # Whichever follower it was. Who mends it before the timer has run out cuts it once more.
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
        options: [leader, follower, candidate]
        is: leader
        after: {all: [*silenced, {seen: [{link: {sent: {kind: AppendEntries}}}]}]}
      - id: votes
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
        at_once: true
        make:
          - cut --from follower --to leader
      # It was killed, or heard of a higher term from others.
      - when: {all: [{not: *whole}, {not: {node: {who: was:leader, is: leader}}}, {not: *silenced}]}
        say: leads-no-more
        at_once: true
        make:
          - kill leader
          - cut --from was:leader --to was:follower:1
      - when: {node: {who: down, is: down}}
        say: dead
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
        options: [at-once, after-timeout, told]
        is: after-timeout
        after: {seen: [{who: was:leader, process: {ended: {}}}, {raft: {state: {role: candidate, why: election_timeout}}}]}
    checks:
      - *killed
      - one_leader: {not: [was:leader]}
    mistakes:
      # Of three that are down, one at least is among these.
      - when:
          all:
            - node: {who: down:3, is: down}
            - any:
                - node: {who: was:follower:1, is: down}
                - node: {who: was:follower:2, is: down}
                - node: {who: was:follower:3, is: down}
        say: too-few
        at_once: true
        make:
          - kill leader follower:1 follower:2
      - when: {node: {who: was:leader, is: paused}}
        say: only-paused
        at_once: true
        make:
          - pause leader
          - wait: {node: {who: leader, term_above: was:leader}, within: 60s}
      - when:
          all:
            - node: {who: was:leader, is: leader}
            - node: {who: down, is: down}
        say: killed-a-follower
        make:
          - kill follower

  # Three of five are down: no majority, no leader, no answer.
  - id: no-majority
    points: 10
    setup: [calm]
    do:
      # Who kills one by one is told whom to kill next.
      - type: lab kill {leader} {follower:1} {follower:2}
        done: {node: {who: down, is: down}}
    predict:
      - id: elect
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
        at_once: true
        make:
          - kill leader follower:1
          - wait: {one_leader: {}, within: 60s}
      - when: {all: [{node: {who: down:3, is: down}}, *paused]}
        say: one-sleeps
        at_once: true
        make:
          - kill leader follower:1 follower:2
          - pause was:follower:3
      - when: {node: {who: down:4, is: down}}
        say: one-left
        at_once: true
        make:
          - kill leader follower:1 follower:2 follower:3
      - when:
          all:
            - node: {who: leader, is: leader}
            - node: {who: down:3, is: down}
        say: leader-lives
        at_once: true
        make:
          - kill follower:1 follower:2 follower:3

  # The end of a candidacy that nobody wants: nobody wins.
  - id: split-vote
    points: 15
    setup:
      - calm
      - still
      - kill leader
    do:
      # Where three of four stand, whoever they are, nobody gets three votes.
      - lab step {follower:1} timer
      - lab step {follower:2} timer
      - lab step {follower:3} timer
      - lab thaw
    predict:
      - id: next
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
        at_once: true
        make:
          - step follower:1 timer
          - thaw
          - wait: {one_leader: {}, within: 60s}
      - when: {clock: frozen}
        say: still-frozen
        make:
          - step follower:1 timer

  # The third end: another wins, and the candidate goes back.
  - id: another-wins
    points: 10
    setup:
      - calm
      - still
      - kill leader
    do:
      # Whichever two they are.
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
      # Again and again.
      - type: lab deliver
        done: &for-one
          as: by-hand
          seen:
            events: [&vote {raft: {vote: {candidate: $a, term: $t, granted: true}}}, *vote]
            frozen: true
      - lab thaw
    predict:
      - id: role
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
        at_once: true
        make:
          - step follower:1 timer
          - thaw
          - wait: {one_leader: {}, within: 60s}
      - when: {all: [{clock: frozen}, {seen: [&granted {raft: {vote: {term: $t, granted: true}}}, *granted]}, {not: *for-one}]}
        say: one-each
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

  # A write under the finger: log, majority, commit, apply, answer.
  - id: write
    points: 10
    setup:
      - calm
      - still
    do:
      - type: lab client {leader} SET {key} {other} &
        # Whatever was written.
        done: &appended {seen: [{raft: {asked: {text: $x}}}, {raft: {appended: {entries: [{text: $x}]}}}]}
      # Again and again; whoever picks messages needs fewer.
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

  # A lost letter: the leader tries again after the client has long had its answer.
  - id: lost-letter
    points: 10
    setup:
      - calm
      - still
    do:
      - type: lab client {leader} SET {key} {value} &
        # Whatever was written: an entry has not arrived.
        done: {seen: {events: [&entry {link: {sent: {id: $m, to: $f, note: '*, entr*'}}}], never: [{link: {delivered: {id: $m}}}]}}
      - type: lab drop --from {leader} --to {follower:1}
        after: {clock: frozen}
        # Whosever it was.
        done: &lost {seen: [*entry, &dropped {link: {dropped: {id: $m}}}]}
      - lab thaw
    predict:
      - id: waits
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
      # Whichever follower it was, and whatever was written.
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
                      # It tells all that it has when it starts.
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
        at_once: true
        make:
          - kill follower:1 follower:2 follower:3
      - when: {all: [{node: {who: was:leader, is: down}}, {not: *written}]}
        say: killed-the-leader
        at_once: true
        make:
          - kill leader
      # Another one than was offered.
      - when: {all: [*written, {node: {who: was:follower, is: up}}, {node: {who: down, is: down}}]}
        say: still-down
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
        make:
          - pause follower
