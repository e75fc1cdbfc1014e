# yaml-language-server: $schema=../schema.json
schema: 1
order: 80
picture: cluster
world: {nodes: 5, speed: 0.04, test_speed: 0.04}
vars:
  key: [x, tea, rice, lamp, door, kite]
  first: {from: 10, to: 49}
  second: {from: 50, to: 99}

# Each rule has two steps that run the same schedule, first with the rule off and then with the rule
# on. Time is frozen throughout, so the commands alone decide what happens. Every step is volatile,
# because closing the world loses the messages in flight.
steps:
  - id: one-vote-off
    points: 7
    volatile: true
    setup:
      # At this speed, no election timer expires before the freeze.
      - speed 0.001
      - renew
      - freeze
      - speed 0.04
    do:
      - type: lab rule one-vote off
        done: {seen: [&one-vote-off {safety: {switched: {rules: [one-vote], 'on': false}}}]}
      - &n1-wins
        type: lab step n1 timer && lab exchange n1 n2,n3
        done: {seen: [&won {raft: {state: {role: leader, why: won}}}]}
      - &n5-asks
        type: lab step n5 timer && lab exchange n5 n3,n4
        done: {seen: [{raft: {vote: {candidate: n5}}}]}
    alternatives:
      - - lab rule one-vote off n1
        - lab step n2 timer && lab step n4 timer
        - lab exchange n4 n1,n5 && lab exchange n2 n1,n3
    predict:
      - id: leaders
        options: ['0', '1', '2']
        is: '2'
        after: &voted-twice
          as: two-leaders
          seen:
            - *one-vote-off
            - &election {safety: {violated: {property: election_safety}}}
    checks: [*voted-twice]
    mistakes:
      - when:
          all:
            - seen: [&voted-already {raft: {vote: {why: already_voted}}}]
            - not: {seen: [*one-vote-off]}
        say: rule-was-on
        restart: true
        at_once: true
        make: [step n1 timer, 'exchange n1 n2,n3', step n5 timer, 'exchange n5 n3,n4']

  - id: one-vote-on
    points: 7
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, rule one-vote off]
    do:
      - type: lab rule one-vote on
        done: {seen: [&one-vote-on {safety: {switched: {rules: [one-vote], 'on': true}}}]}
      - *n1-wins
      - *n5-asks
    alternatives:
      - - lab rule all on
        - lab step n2 timer && lab step n4 timer
        - lab exchange n4 n1,n5 && lab exchange n2 n1,n3
    predict:
      - id: votes
        options: ['1', '2', '3']
        is: '2'
        after: &refused-second
          as: refused
          seen:
            - *one-vote-on
            - &grants {who: $v, raft: {vote: {term: $t, granted: true}}}
            - &refuses {who: $v, raft: {vote: {term: $t, why: already_voted}}}
    checks:
      - *refused-second
      - &safe {as: safe, not: &violated {seen: [{safety: {violated: {}}}]}}
    mistakes:
      - when: *violated
        say: rule-was-off
        restart: true
        at_once: true
        make: [step n1 timer, 'exchange n1 n2,n3', step n5 timer, 'exchange n5 n3,n4']

  - id: save-vote-off
    points: 7
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04]
    do:
      - type: lab rule save-vote off
        done: {seen: [&save-vote-off {safety: {switched: {rules: [save-vote], 'on': false}}}]}
      - *n1-wins
      - &n3-restarts
        type: lab kill n3 && lab start n3
        done: {seen: [*grants, &restarts {who: $v, raft: {booted: {}}}]}
      - *n5-asks
    alternatives:
      - - lab rule save-vote off n4
        - lab step n2 timer && lab step n3 timer && lab exchange n2 n1,n4
        - lab kill n4 && lab start n4
        - lab exchange n3 n4,n5
    predict:
      - id: remembers
        options: [both, term, nothing]
        is: term
        after: &forgot
          as: two-leaders
          seen:
            events: [*save-vote-off, *grants, *restarts, *grants]
            also: [*election]
    checks: [*forgot]
    mistakes:
      - when: {all: [{seen: [*grants]}, {not: {seen: [*save-vote-off, *grants]}}]}
        say: rule-was-on
        restart: true
        at_once: true
        make: [step n1 timer, 'exchange n1 n2,n3']
      - when: {all: [{seen: [*voted-already]}, {not: {seen: [*grants, *restarts]}}]}
        say: no-restart
        restart: true
        at_once: true
        make:
          - rule save-vote off
          - step n1 timer
          - exchange n1 n2,n3
          - step n5 timer
          - exchange n5 n3,n4

  - id: save-vote-on
    points: 7
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, rule save-vote off]
    do:
      - type: lab rule save-vote on
        done: {seen: [&save-vote-on {safety: {switched: {rules: [save-vote], 'on': true}}}]}
      - *n1-wins
      - *n3-restarts
      - *n5-asks
    alternatives:
      - - lab rule all on
        - lab step n2 timer && lab step n3 timer && lab exchange n2 n1,n4
        - lab kill n4 && lab start n4
        - lab exchange n3 n4,n5
    predict:
      - id: when
        options: [before, after, shutdown]
        is: before
        after: &remembered
          as: refused
          seen: [*save-vote-on, *grants, *restarts, *refuses]
    checks: [*remembered, *safe]
    mistakes:
      - when: *violated
        say: rule-was-off
        restart: true
        at_once: true
        make:
          - step n1 timer
          - exchange n1 n2,n3
          - kill n3
          - start n3
          - step n5 timer
          - exchange n5 n3,n4

  - id: up-to-date-off
    points: 7
    volatile: true
    setup:
      - speed 0.001
      - renew
      - freeze
      - speed 0.04
      # n1 becomes the leader of term 2, as in Figure 8, and every node commits its no-op.
      - &led
        repeat:
          - step n1 timer
          - step n1 timer
          - exchange n1 n2,n3,n4,n5 2
          - step n1 timer
          - exchange n1 n2,n3,n4,n5
        until: {applied: {entry: no-op}}
        within: 90s
    do:
      - type: lab rule up-to-date off
        done: {seen: [&up-to-date-off {safety: {switched: {rules: [up-to-date], 'on': false}}}]}
      - &commit-on-three
        type: lab send n1 SET {key} {first} && lab exchange n1 n2,n3
        done: {seen: [&acknowledged {raft: {answered: {text: OK}}}]}
      - *n5-asks
      - type: lab exchange n5 n3,n4
        done: {seen: [{raft: {truncated: {}}}]}
    alternatives:
      - - lab rule up-to-date off n4,n5
        - lab send n1 SET y 1 && lab exchange n1 n4,n5
        - lab step n2 timer && lab exchange n2 n4,n5 2
    predict:
      - id: survives
        options: ['yes', 'no']
        is: 'no'
        after: &lost-entry
          as: lost
          seen:
            events:
              - *up-to-date-off
              - &completeness {safety: {violated: {property: leader_completeness}}}
              - &two-results {safety: {violated: {property: state_machine_safety}}}
            also: [*acknowledged]
    checks: [*lost-entry]
    mistakes:
      - when:
          all:
            - seen: [&behind {raft: {vote: {why: log_not_up_to_date}}}]
            - not: *violated
        say: rule-was-on
        restart: true
        at_once: true
        make: [send n1 SET x 1, 'exchange n1 n2,n3', step n5 timer, 'exchange n5 n3,n4']

  - id: up-to-date-on
    points: 7
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, *led, rule up-to-date off]
    do:
      - type: lab rule up-to-date on
        done: {seen: [&up-to-date-on {safety: {switched: {rules: [up-to-date], 'on': true}}}]}
      - *commit-on-three
      - *n5-asks
    alternatives:
      - - lab rule all on
        - lab send n1 SET y 1 && lab exchange n1 n4,n5
        - lab step n2 timer && lab exchange n2 n4,n5 2
    predict:
      - id: refuses
        options: [n3, n4, both]
        is: n3
        after: &kept-entry
          as: refused
          seen: [*up-to-date-on, *acknowledged, *behind]
    checks: [*kept-entry, *safe]
    mistakes:
      - when: *violated
        say: rule-was-off
        restart: true
        at_once: true
        make: [send n1 SET x 1, 'exchange n1 n2,n3', step n5 timer, 'exchange n5 n3,n4']

  - id: consistency-off
    points: 7
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, *led]
    do:
      - type: lab rule consistency off
        done: {seen: [&consistency-off {safety: {switched: {rules: [consistency], 'on': false}}}]}
      - &copy-to-n2
        type: lab send n1 SET {key} {first} && lab exchange n1 n2
        done: {seen: [{raft: {asked: {}}}, {raft: {appended: {}}}, {raft: {appended: {}}}]}
      - &n1-crashes
        type: lab kill n1
        done: {seen: [{process: {ended: {}}}]}
      - &n5-commits
        type: lab step n5 timer && lab exchange n5 n3,n4 2
        done: {seen: [*won, {raft: {committed: {}}}]}
      - &n3-replicates
        type: lab step n3 timer && lab exchange n3 n2,n4 3
        done: {seen: [*won, *won]}
    alternatives:
      - - lab rule consistency off n1
        - lab send n1 SET y 1
        - lab step n2 timer && lab exchange n2 n3,n4 2
        - lab step n4 timer && lab exchange n4 n1,n3 2
    predict:
      - id: entry
        options: [write, no-op]
        is: write
        after: &diverged
          as: diverged
          seen: [*consistency-off, {safety: {violated: {property: log_matching}}}]
    checks: [*diverged]
    mistakes:
      - when: {all: [{seen: [{raft: {truncated: {}}}]}, {not: {seen: [*consistency-off]}}]}
        say: rule-was-on
        restart: true
        at_once: true
        make: &diverge
          - send n1 SET x 1
          - exchange n1 n2
          - step n5 timer
          - exchange n5 n3,n4 2
          - step n3 timer
          - exchange n3 n2,n4 3

  - id: consistency-on
    points: 7
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, *led, rule consistency off]
    do:
      - type: lab rule consistency on
        done: {seen: [&consistency-on {safety: {switched: {rules: [consistency], 'on': true}}}]}
      - *copy-to-n2
      - *n1-crashes
      - *n5-commits
      - *n3-replicates
    alternatives:
      - - lab rule all on
        - lab send n1 SET y 1
        - lab step n2 timer && lab exchange n2 n3,n4 2
        - lab step n4 timer && lab exchange n4 n1,n3 3
    predict:
      - id: repair
        options: [earlier, copy, drop]
        is: earlier
        after: &converged
          as: repaired
          seen:
            - *consistency-on
            - {who: $f, raft: {refused: {}}}
            - {who: $f, raft: {truncated: {}}}
    checks: [*converged, *safe]
    mistakes:
      - {when: *violated, say: rule-was-off, restart: true, at_once: true, make: *diverge}

  # Figure 8 of the Raft paper, with the same terms and indexes. S1 to S5 are n1 to n5.
  - id: figure-8-off
    points: 14
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, *led]
    do:
      - type: lab rule commit-own-term off
        done: {seen: [&own-term-off {safety: {switched: {rules: [commit-own-term], 'on': false}}}]}
      # (a)
      - *copy-to-n2
      # (b)
      - *n1-crashes
      - &n5-wins
        type: lab step n5 timer && lab exchange n5 n3,n4
        done: {seen: [*won]}
      - &n5-writes
        type: lab send n5 SET {key} {second} && lab kill n5
        done: {seen: [*won, {raft: {asked: {}}}, {process: {ended: {}}}]}
      # (c)
      - &n1-returns
        type: lab start n1 && lab step n1 timer && lab step n1 timer
        done: {seen: [{raft: {booted: {}}}, {raft: {state: {role: candidate, term: 4}}}]}
      - &n1-commits
        type: lab exchange n1 n2,n3 3 && lab kill n1
        done: {seen: [{raft: {state: {role: leader, term: 4}}}, {process: {ended: {}}}]}
      # (d)
      - &n5-returns
        type: lab start n5 && lab step n5 timer && lab step n5 timer
        done: {seen: [{raft: {state: {role: candidate, term: 5}}}]}
      - &n5-overwrites
        type: lab exchange n5 n2,n3,n4 4
        done: {seen: [{raft: {vote: {term: 5}}}]}
    alternatives:
      # Other nodes play the roles, and a follower of (a) becomes the leader in (c).
      - - lab rule commit-own-term off
        - lab send n1 SET y 1 && lab exchange n1 n4
        - lab step n2 timer && lab exchange n2 n3,n5 && lab send n2 SET y 2
        - lab kill n1 && lab start n1
        - lab step n4 timer && lab step n4 timer && lab exchange n4 n1,n5 3
        - lab kill n2 && lab start n2 && lab step n2 timer && lab step n2 timer
        - lab exchange n2 n3,n4,n5 4
    predict:
      - id: wins
        options: ['yes', 'no']
        is: 'yes'
        after: &figure-8
          as: overwritten
          seen: [*own-term-off, *completeness, *two-results]
    checks:
      - *figure-8
      - as: only-this-rule
        not: {seen: [*up-to-date-off]}
    mistakes:
      - when: {seen: [*up-to-date-off]}
        say: other-rule
        restart: true
        at_once: true
        make: [rule all off]
      - when: {all: [{seen: [*won]}, {not: {seen: [*own-term-off, *won]}}]}
        say: rule-was-on
        restart: true
        at_once: true
        make: [step n5 timer, 'exchange n5 n3,n4']

  - id: figure-8-on
    points: 14
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, *led, rule commit-own-term off]
    do:
      - type: lab rule commit-own-term on
        done: {seen: [&own-term-on {safety: {switched: {rules: [commit-own-term], 'on': true}}}]}
      - *copy-to-n2
      - *n1-crashes
      - *n5-wins
      - *n5-writes
      - *n1-returns
      - *n1-commits
      - *n5-returns
      - *n5-overwrites
    alternatives:
      - - lab rule all on
        - lab send n1 SET y 1 && lab exchange n1 n4
        - lab step n2 timer && lab exchange n2 n3,n5 && lab send n2 SET y 2
        - lab kill n1 && lab start n1
        - lab step n4 timer && lab step n4 timer && lab exchange n4 n1,n5 3
        - lab kill n2 && lab start n2 && lab step n2 timer && lab step n2 timer
        - lab exchange n2 n3,n4,n5 4
    predict:
      - id: why
        options: [longer, term, committed]
        is: term
        after: &figure-8-safe
          as: refused
          seen:
            - *own-term-on
            - {who: $rival, raft: {state: {role: leader, why: won}}}
            - {who: $l, raft: {state: {role: leader, why: won}}}
            - {who: $l, raft: {committed: {}}}
            - raft: {vote: {candidate: $rival, why: log_not_up_to_date}}
    checks: [*figure-8-safe, *safe]
    mistakes:
      - when: *violated
        say: rule-was-off
        restart: true
        at_once: true
        make:
          - send n1 SET y 1
          - exchange n1 n4
          - step n2 timer
          - exchange n2 n3,n5
          - send n2 SET y 2
          - kill n1
          - start n1
          - step n4 timer
          - step n4 timer
          - exchange n4 n1,n5 3
          - kill n2
          - start n2
          - step n2 timer
          - step n2 timer
          - exchange n2 n3,n4,n5

  - id: confirm-leader-off
    points: 8
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, *led]
    do:
      - type: lab rule confirm-leader off
        done: {seen: [&confirm-off {safety: {switched: {rules: [confirm-leader], 'on': false}}}]}
      - &commit-on-all
        type: lab send n1 SET {key} {first} && lab exchange n1 n2,n3,n4,n5
        done: {seen: [*acknowledged]}
      - &n5-takes-over
        type: lab step n5 timer && lab exchange n5 n3,n4 2
        done: {seen: [*won]}
      - &n5-updates
        type: lab send n5 SET {key} {second} && lab exchange n5 n3,n4
        done: {seen: [*won, *acknowledged]}
      - &n1-reads
        type: lab send n1 GET {key}
        done: {seen: [{who: was:leader, raft: {asked: {text: '*GET *'}}}]}
    alternatives:
      # The read goes through a follower of the deposed leader.
      - - lab rule confirm-leader off n1
        - lab step n3 timer && lab exchange n3 n4,n5 2
        - lab send n3 INCR y && lab exchange n3 n4,n5
        - lab send n2 GET y && lab exchange n2 n1
    predict:
      - id: value
        options: [old, new, none]
        is: old
        after: &stale-read
          as: stale
          seen: [*confirm-off, {safety: {violated: {property: linearizability}}}]
    checks: [*stale-read]

  - id: confirm-leader-on
    points: 8
    volatile: true
    setup: [speed 0.001, renew, freeze, speed 0.04, *led, rule confirm-leader off]
    do:
      - type: lab rule confirm-leader on
        done: {seen: [&confirm-on {safety: {switched: {rules: [confirm-leader], 'on': true}}}]}
      - *commit-on-all
      - *n5-takes-over
      - *n5-updates
      - *n1-reads
      - type: lab exchange n1 n2,n3
        done: {seen: [&deposed {who: was:leader, raft: {state: {why: higher_term}}}]}
      - type: lab step n5 timer && lab exchange n5 n1,n3,n4 4
        done: {seen: [{raft: {read: {}}}]}
    alternatives:
      # The deposed leader learns of the new term from the new leader.
      - - lab rule all on
        - lab step n3 timer && lab exchange n3 n4,n5 2
        - lab send n3 INCR y && lab exchange n3 n4,n5
        - lab send n1 GET y && lab exchange n1 n2
        - lab step n3 timer && lab exchange n3 n1,n4,n5 4
    predict:
      - id: value
        options: [old, new, none]
        is: new
        after: &fresh-read
          as: fresh
          seen:
            events:
              - *confirm-on
              - {who: $l, raft: {state: {role: leader, why: won}}}
              - {who: was:leader, raft: {asked: {request: $r, text: '*GET *'}}}
              - *deposed
              - {who: $l, raft: {read: {request: $r}}}
            also: [{raft: {answered: {request: $r}}}]
    checks: [*fresh-read, *safe]
    mistakes:
      - when: *violated
        say: rule-was-off
        restart: true
        at_once: true
        make:
          - step n3 timer
          - exchange n3 n4,n5 2
          - send n3 INCR y
          - exchange n3 n4,n5
          - send n1 GET y
