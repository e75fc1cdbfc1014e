# The messages of each kind of check: what is expected (hoped), what was observed, and where
# to look.
one_leader:
  hoped: There is exactly one leader, and a majority follows it.
  one: '{leader} is the leader of term {term}, supported by {flock} of {nodes} nodes.'
  none: 'There is no leader: {roles}.'
  many: 'More than one node considers itself the leader: {leaders}.'
  lonely: >-
    {leader} considers itself the leader of term {term}, but only {flock} of {nodes} nodes support
    it.
  barred: '{leader} is still the leader (term {term}); another node should be.'
  look: ''
no_leader:
  hoped: There is no leader.
  none: 'There is no leader: {roles}.'
  some: '{leader} is still a leader.'
  look: ''
leaders:
  hoped: The number of nodes that consider themselves the leader is {are}.
  saw: 'These nodes consider themselves the leader: {leaders}.'
  none: There is no leader.
  look: ''
node:
  hoped: '{who} is {wanted}.'
  saw: '{who} is {state}, term {term}.'
  nobody: No node has that role now.
  look: ''
link:
  hoped: The link {from} → {to} is {wanted}.
  saw: The link {from} → {to} is {rule}.
  look: '`lab status` lists broken links above the nodes.'
  halted: A link is {rule}, but this step needs a working network.
is:
  clear: working
  cut: cut
  held: holding messages
  lossy: losing messages
  slow: slow
  up: up
  down: down
  paused: paused
  frozen: frozen
  running: running
  ended: it exited
  created: created but not started
  started: started
  stopped: stopped
clock:
  hoped: The world's clock is {wanted}.
  frozen: Time is frozen.
  running: Time is running at speed {speed}.
  stopped: >-
    You froze time, so nothing happens by itself. If your shell is blocked, press Esc and then Space
    to resume.
  look: '`lab status`'
committed:
  hoped: '`{entry}` is committed on a majority ({majority} of {nodes}).'
  saw: 'In the logs of: {has}. Committed on: {knows}.'
  nowhere: No log contains `{entry}`.
  look: '`lab status` shows each node''s commit index, and `lab log n1` shows the log of n1.'
not_committed:
  hoped: '`{entry}` is in at least {held_by} of the logs, and no node has committed it.'
  saw: It is in the logs of {has}, and is not committed.
  committed: '`{entry}` is committed on {knows}.'
  nowhere: No log contains `{entry}`.
  look: '`lab status` shows each node''s commit index, and `lab log n1` shows the log of n1.'
applied:
  hoped: '`{entry}` is applied on {wanted}.'
  saw: 'Applied on: {done}.'
  look: '`lab status`'
on_disk:
  hoped: The log on the disk of {node} contains `{entry}`.
  hoped_absent: The log on the disk of {node} does not contain `{entry}`.
  there: It is entry {index} (term {term}) of {node}.
  absent: '{node} does not have it. Its last entries are: {tail}.'
  unreadable: 'The log of {node} cannot be read: {why}'
  look: '`lab log {node}`'
logs_equal:
  hoped: The logs of {nodes} are identical on disk.
  equal: They are identical. The last entry is {last}.
  down: '{node} is not running, so it has missed entries. Start it with `lab start {node}`.'
  differ: 'They differ: {a} has {a_has}, but {b} has {b_has}.'
  unreadable: 'The log of {node} cannot be read: {why}'
  nobody: There are no nodes.
  look: '`lab log n1`, `lab log n2` …'
seen:
  hoped: The events that this step describes occur in order.
  all: ''
  spoiled: The events occurred, but so did one that must not occur.
  part: Only some of the events have occurred so far.
  none: This has not happened yet.
  raft_state: '{who} became a {role} in term {term}.'
  raft_committed: '{who} committed entry {index}.'
  raft_booted: '{who} restarted.'
  link_sent: '{from} sent {kind} to {to}.'
  look: ''
client:
  hoped: '{node} answers `{request}` with {wanted}.'
  hoped_error: '{node} answers `{request}` with an error, or not at all.'
  hoped_nobody: A node with the required role receives `{request}`.
  answered: The reply was {answer}.
  failed: 'The request failed: {answer}'
  nobody: No node has that role yet, so the request was not sent.
  look: '`lab client {node} {request}`'
  look_nobody: ''
predicted:
  hoped: The question is answered.
  unanswered: You have not answered it yet.
  open: The result is not known yet.
  right: Your answer was right.
  wrong: The result was different. Please answer again.
  look: ''
  early: This step is not finished yet.
  seen: ''
  type: 'Next: `{line}`'
  wait: 'Next: {about}'
  patience: Now wait and watch the diagram. The nodes need a few seconds.
  check: You have run all the commands. Check the step to see the result.
  missing: Fix the failed check first.
  act: Follow the instructions, then check the step.
file:
  hoped: The file {path} exists.
  hoped_absent: The file {path} does not exist.
  hoped_contains: The file {path} contains "{wanted}".
  hoped_equal: The content of {path} is "{wanted}".
  there: 'It exists and contains: {content}'
  absent: It does not exist.
  unreadable: 'It cannot be read: {why}'
  look: '`{cat}`'
shell:
  hoped: '`{line}` exits with status {wanted_status}.'
  ended: 'It exited with status {status} and printed: {output}'
  unrun: 'It could not be run: {why}'
  look: Run the command in the shell yourself.
process:
  hoped_up: '{who} is running.'
  hoped_down: '{who} is not running.'
  hoped_paused: '{who} is paused.'
  up: It is running (PID {pid}).
  down: 'It is not running: {how}.'
  paused: It is paused (PID {pid}).
  nobody: This process has never been started.
  halted: >-
    {who} is paused, so every command that needs it will hang. If your shell is hanging, press Esc u
    to restart the step.
  unknown: >-
    The state of {who} is unknown, because there is no answer over the network. Nothing is checked
    until the connection is back. Check the host and its SSH server.
  gone: '{who} has stopped, but this step needs it.'
  gone_machine: '{who} has stopped, but this step needs it. Start it again.'
  gone_mount: The volume {volume} is no longer mounted on {at}. Mount it again.
  covered: Another mount on {at} is hiding the volume. Unmount it.
  removed: '{who} was removed, but this step needs it.'
  stopped: The volume {who} and its bricks were stopped. Start the volume again.
  gone_container: The container {who} has stopped, but this step needs it. Start it again.
  gone_union: '{who} was unmounted, but this step needs it.'
  look: '`lab status`'
typed:
  other: You typed `{typed}`, but this step uses `{meant}`.
  in_vain: You ran `{line}` twice, and it did not have the expected effect.
  all: You have run all the commands of this step, but a check still fails.
remedy:
  run: 'Run: `{line}`'
  restart: Press `Esc u` to restart the step.
union:
  hoped: 'A union is mounted on {at}: {wanted}.'
  saw: Its branches, from the top, are {live} ({live_options}).
  none: No union is mounted on {at}.
  look: '`lab union {at}`'
served:
  hoped: In {at}, {path} comes from {by}.
  hoped_hidden: '{path} is not visible in {at}.'
  saw: It comes from {branch}.
  hidden: No branch provides it.
  unknown: 'The union cannot be queried: {why}'
  look: '`lab union {at}`'
mount:
  hoped: A file system ({wanted}) is mounted on {at}.
  saw: '{source} is mounted there, with type {type}.'
  none: Nothing is mounted on {at}.
  unreadable: 'The mount table cannot be read: {why}'
  look: '`{df}`'
pool:
  hoped: 'These servers are connected to the pool: {wanted}.'
  saw: 'Connected peers: {peers}.'
  none: server1 has no connected peers.
  look: '`gluster pool list`'
volume:
  hoped: 'There is a volume with these properties: {wanted}.'
  saw: >-
    {name} is {state}. Replica count: {replica}, bricks: {bricks}, servers: {servers}, bricks
    online: {online}.
  heal: 'Entries of {name} that need healing: {pending}. Bricks online: {online} of {bricks}.'
  none: There is no such volume.
  look: '`gluster volume info`'
  look_heal: '`gluster volume heal {name} info`'
container:
  hoped: The container {name} exists.
  hoped_running: The container {name} is running.
  hoped_stopped: The container {name} is stopped.
  hoped_absent: There is no container {name}.
  hoped_config: The configuration of {name} has `{key} = {wanted}`.
  running: It is running.
  stopped: It is stopped.
  absent: It does not exist.
  config: The value of `{key}` is "{value}".
  no_config: /var/lib/lxc/{name}/config cannot be read.
  look: '`lxc-ls -f`'
  look_config: '`cat /var/lib/lxc/{name}/config`'
all:
  hoped: All the conditions hold.
  nothing: There are no conditions to check.
  look: ''
not:
  hoped: This condition does not hold.
returned:
  anew: >-
    Welcome back. Part of this step could not be saved, so it starts **from the beginning**. Your
    answers were kept.
  again: >-
    Welcome back. This step was set up again, and your commands were replayed. The nodes may have
    other roles now. Your answers were kept.
  redone: >-
    Welcome back. Part of this step existed only in memory, so it was set up again and your commands
    were replayed. Your answers were kept.
  whole: >-
    Welcome back. Files, unions, volumes and containers are as you left them. Programs that you
    started have exited, `/tmp` is empty, and other mounts (`--bind`, tmpfs) are gone.
  nodes: >-
    Welcome back. The nodes were restarted, and this step continues where you left it. Only messages
    in flight were lost.
  lost: Welcome back. Everything was restored except {lost}. Press `Esc u` to restart the step.
