# yaml-language-server: $schema=../schema.json
schema: 1
order: 84
picture: cluster

# `terrarium raft test` writes each stage's result to /tmp/raft-test/STAGE. A demonstration tests
# the built-in example node instead of the student's code. The example's result counts only with the
# step's own label, so a command that was copied from one demonstration passes no other step.
vars:
  label_startup: {from: 100000, to: 999999}
  label_voting: {from: 100000, to: 999999}
  label_following: {from: 100000, to: 999999}
  label_campaigning: {from: 100000, to: 999999}
  label_leading: {from: 100000, to: 999999}
  label_committing: {from: 100000, to: 999999}
  label_faults: {from: 100000, to: 999999}
  label_restart: {from: 100000, to: 999999}
  label_random: {from: 100000, to: 999999}

steps:
  - id: startup
    points: 5
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage startup -- terrarium raft example {label_startup}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/startup, equal: passed}
          - file: {path: /tmp/raft-test/startup, equal: 'example {label_startup}'}
        as: startup

  - id: voting
    points: 10
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage voting -- terrarium raft example {label_voting}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/voting, equal: passed}
          - file: {path: /tmp/raft-test/voting, equal: 'example {label_voting}'}
        as: voting
    mistakes:
      - when: {file: {path: /tmp/raft-test/voting, equal: example}}
        say: example
        fix: terrarium raft test --stage voting -- python3 node.py
        make:
          - shell: terrarium raft test --stage voting -- terrarium raft example

  - id: following
    points: 15
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage following -- terrarium raft example {label_following}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/following, equal: passed}
          - file: {path: /tmp/raft-test/following, equal: 'example {label_following}'}
        as: following

  - id: campaigning
    points: 10
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage campaigning -- terrarium raft example {label_campaigning}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/campaigning, equal: passed}
          - file: {path: /tmp/raft-test/campaigning, equal: 'example {label_campaigning}'}
        as: campaigning

  - id: leading
    points: 10
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage leading -- terrarium raft example {label_leading}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/leading, equal: passed}
          - file: {path: /tmp/raft-test/leading, equal: 'example {label_leading}'}
        as: leading

  - id: committing
    points: 20
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage committing -- terrarium raft example {label_committing}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/committing, equal: passed}
          - file: {path: /tmp/raft-test/committing, equal: 'example {label_committing}'}
        as: committing

  - id: faults
    points: 10
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage partitions --runs 1 -- terrarium raft example {label_faults}'
      - 'terrarium raft test --stage reordering --runs 1 -- terrarium raft example {label_faults}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/partitions, equal: passed}
          - file: {path: /tmp/raft-test/partitions, equal: 'example {label_faults}'}
        as: partitions
      - any:
          - file: {path: /tmp/raft-test/reordering, equal: passed}
          - file: {path: /tmp/raft-test/reordering, equal: 'example {label_faults}'}
        as: reordering

  - id: restart
    points: 10
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage restart --runs 1 -- terrarium raft example {label_restart}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/restart, equal: passed}
          - file: {path: /tmp/raft-test/restart, equal: 'example {label_restart}'}
        as: restart

  - id: random
    points: 10
    setup:
      - shell: rm -rf /tmp/raft-test
    solve:
      - 'terrarium raft test --stage random --runs 1 -- terrarium raft example {label_random}'
    checks:
      - any:
          - file: {path: /tmp/raft-test/random, equal: passed}
          - file: {path: /tmp/raft-test/random, equal: 'example {label_random}'}
        as: random
