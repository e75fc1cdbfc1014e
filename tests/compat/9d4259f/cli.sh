# Checks of the cli commands of release 9d4259f. See ../checks.sh.
# Lints a one-step lab that uses the given check, written in that release's format.
mklab() { local d; d=$(mktemp -d -p .)/mine; mkdir $d
  printf '%s\n' 'schema: 1' 'picture: cluster' 'world: {nodes: 3}' 'steps:' '  - id: one' '    points: 5' '    checks:' "      - $1" '    solve:' '      - kill leader' >$d/lab.yaml
  printf '%s\n' 'title: Mine' 'about: Mine.' 'steps:' '  one:' '    title: One' '    goal: Kill the leader.' '    hints: [a, b, c]' '    debrief: Done.' | tee $d/en.yaml >$d/zh-CN.yaml
  "$T" lab lint $d; }; export -f mklab
ck cli.export-real '"$T" export --real h.sh --lang en; bash -n h.sh; grep -q gluster h.sh'
ck cli.brick-verb 'has "--volume" "$T" brick --help'
ck cli.lab-list-json 'has raft-election "$T" lab list --json; "$T" lab list --json | jq -e .'
ck cli.lab-lint-json '"$T" lab lint --json'
ck cli.lab-test-times 'has "--times" "$T" lab test --help'
ck cli.screen-demo 'says "needs a terminal|no terminal|a terminal" "$T" screen --demo'
ck labyaml.no_leader 'mklab "no_leader: {}"'
ck labyaml.applied 'mklab "applied: {entry: SET x 1}"'
ck labyaml.on_disk 'mklab "on_disk: {node: leader, entry: SET x 1}"'
ck labyaml.not_committed-live 'mklab "not_committed: {entry: SET x 1, live: true}"'
ck labyaml.logs_equal-of 'mklab "logs_equal: {of: [n1, n2]}"'
ck labyaml.old-built-in-labs-lint 'tar -xzf "$F/labs.tar.gz"; "$T" lab lint --labs labs'
ck labyaml.link-lossy-slow 'mklab "link: {from: n1, to: n2, is: lossy}"; mklab "link: {from: n1, to: n2, is: slow}"'
