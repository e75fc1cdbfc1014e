# The lab that the golden scripts run.
schema: 1
world: {nodes: 3}
steps:
  - id: kill
    points: 100
    do:
      - {type: 'lab kill {follower}', done: &killed {node: {who: down, is: down}}}
    predict:
      - {id: survives, options: ['yes', 'no'], is: 'yes', hints: [1]}
    checks:
      - *killed
      - node: {who: leader, term_above: was:leader}
    mistakes:
      - {when: {node: {who: down:2, is: down}}, say: two-down, at_once: true, restart: true}
      - {when: {clock: frozen}, say: frozen, at_once: true, fix: lab thaw}
