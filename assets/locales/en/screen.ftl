# The screen.

app-title = Terrarium
app-tagline = a distributed system under glass
list-empty = Loading the labs
list-failed = These labs could not be loaded:
opening = Opening the lab's world
too-small = The terminal is { $size }; at least 60x20 is needed.
more = { $n } more lines
more-names = { $n ->
    [one] 1 more name
   *[other] { $n } more names
}
world-ended = The lab's world has stopped. Open the lab again.
clock-full = full speed
clock-slow = { $n } times slower
clock-frozen = time is frozen

# Panes
pane-events = Events

guide-finished = You have finished this lab. Press Tab to return to the list, then R to generate your report.
guide-finished-tell = You have finished this lab. Press Tab to return to the list, then E to explain the lab in your own words and R to generate your report.
guide-preparing = Preparing this step
guide-showing = Showing the solution
guide-stuck = This step could not be prepared: { $why }
question-missed = Not "{ $choice }".
question-noted = Noted. { $then }
page-why = Why? The chain of causes
check-running = Checking
check-missing = Expected: { $text }
check-saw = Found: { $text }
check-passed = Passed
check-shown = You have seen the solution. Press Esc u to do the step yourself for half the points.
check-failed = Not passed yet

cluster-empty = No nodes are running. Start some with: lab nodes 3
role-leader = leader
role-candidate = candidate
role-follower = follower
role-down = down
role-paused = paused

events-empty = Nothing has happened yet.

shell-ended = The shell has exited. Press Enter to start a new one.

# Union, volume, containers
who-what = { $who }: { $what }
union-empty = No union is mounted. A union merges directories, called branches.
union-head = { $branches ->
    [one] The union has 1 branch.
   *[other] The union merges { $branches } branches.
}
union-rest = Each file comes from the topmost (leftmost) branch that has it.
union-seen = merged view
union-gives = visible
union-merged = merged
union-hidden = hidden
union-removed = deleted
volume-volume = (volume { $volume })
volume-mount-dead = is disconnected: its client for { $volume } has exited
volume-mount-paused = is paused: access to { $volume } will block
volume-unmounted = is not mounted on this server
volume-brick = brick
volume-brick-down = ✗ down
volume-brick-paused = ✗ paused
volume-created = { $volume } exists but is not started.
volume-created-rest = Start its bricks with: gluster volume start { $volume }
volume-stopped = { $volume } is stopped.
volume-stopped-rest = Restart its bricks with: gluster volume start { $volume }
volume-split = { $divided } disagree about { $path }.
volume-split-rest = This is called split-brain.
volume-heals = { $files ->
    [one] 1 file is
   *[other] { $files } files are
} out of date on { $whom }.
volume-heals-rest = Self-heal copies the data from a current replica.
volume-whole = { $volume } is healthy.
volume-whole-rest = Each file has { $all } copies.
volume-spread = { $volume } is running.
volume-spread-rest = Each file is on one brick, chosen by the hash of its name.
volume-down = { $bricks ->
    [one] The brick on { $down } is down.
   *[other] The bricks on { $down } are down.
}
volume-goes-on = Reads and writes still work with { $up } of { $all } copies.
volume-lacks = With { $up } of { $all } copies there is no quorum: reads and writes fail.
volume-lost = Files on offline bricks are unavailable.
volume-behind = { $whom } missed changes to { $files ->
    [one] 1 file
   *[other] { $files } files
}. The other bricks have recorded this.
volume-unknown = { $path } was written directly to a brick, so it is not replicated.
volume-moved = Migration: { $files } files moved, { $scanned } scanned
volume-empty = No storage server is running yet.
volume-split-why = Neither copy is known to be newer: choose one by hand or with a policy.
copy-old = stale
copy-split = split-brain
copy-missing = missing
copy-link = link
copy-unknown = unmanaged
container-empty = There are no containers yet.
container-brick = { $name } writes directly to a brick, so its files are not replicated.
container-summary = { $count ->
    [one] 1 container
   *[other] { $count } containers
}, { $running } running.
container-summary-rest = Each container has its own root, processes and host name.
container-sees = its view of /
container-stopped = stopped
container-running = running
container-starting = starting
container-stopping = stopping
container-frozen = frozen
container-own = has written { $bytes }
container-old-root = started before its root was mounted
container-other-root = writes to the root of { $other }
container-old-mount = ✗ started before { $source } was remounted
container-nothing = has written nothing yet
container-inside = running: { $command }
container-volume = the volume, via { $source }
container-wrong = a brick, not the volume: { $source }
container-dead = ✗ the client for { $source } has exited
container-mount = { $source }
pool-none = { $count } servers, not yet connected.
pool-none-rest = They do not form a pool yet.
pool-part = Not in the pool: { $alone }.
pool-part-rest = The others form one pool.
pool-whole = { $count } servers form one pool.
pool-whole-rest = The pool has no volume yet.
pool-why = A volume is built from bricks: directories on the servers of a pool.
pool-alone = no peers yet
pool-knows = peers: { $who }
request-empty = Write to the volume to see the path of the request.
request-head = { $what } { $path }
request-rest = is passing through the layers.
request-done = has reached the disks.
request-why = The current layer is highlighted.
does-vfs = kernel receives the call
does-fuse = kernel calls the client
does-write-behind = batches small writes
does-dht = picks bricks by file name
does-afr = keeps replicas identical
does-client = talks to the bricks
fop-INODELK = lock
fop-ENTRYLK = lock
fop-XATTROP = mark
fop-WRITE = write
fop-CREATE = create
fop-MKDIR = create
fop-STAT = stat
fop-LOOKUP = lookup
way-write = write(2): { $size } bytes
way-make = { $call }
way-fuse = sent through /dev/fuse
way-buffered = buffered; write(2) returns
way-sends = passes on { $size } bytes
way-cached = on { $subvolume }
way-hashed = { $hash }: { $subvolume }
way-entrylk = locks the name
way-inodelk = locks the file
way-pre-op = marks, sends to { $count } of { $of }
way-copies = sends to { $count } of { $of } copies
way-done = written to all copies
way-missed = notes that { $who } missed it
way-too-few = failed: too few copies
way-refused = failed on all copies
way-post-op = clears the mark, unlocks
way-network = sends: { $fops }
way-arrives = receives: { $fops }
way-disk = { $calls }
ev-union-branches = { $because ->
    [mount] { $at } was mounted
   *[other] the branches of { $at } changed
}
ev-union-unmounted = { $at } was unmounted
ev-union-placed = { $path } was created on branch { $branch } ({ $policy })
ev-union-copied-up = { $path } was copied up from branch { $from } to { $to }, { $bytes }
ev-union-whiteout-made = a whiteout on branch { $branch } now hides { $path }
ev-union-whiteout-removed = the whiteout for { $path } was removed from branch { $branch }
ev-union-made-opaque = { $path } on branch { $branch } is now opaque: it hides the lower branches
ev-union-removed = { $path } was deleted
ev-union-renamed = { $from } was renamed to { $to } on branch { $branch }
ev-union-changed-directly = a branch of { $at } was changed directly, bypassing the union
ev-volume-volume = volume { $name }: { $status }, replica { $replica }
ev-volume-deleted = volume { $volume } was deleted
ev-volume-healed = healed { $path } ({ $kind }) from { $from } to { $to }, { $bytes }
ev-volume-split-brain = split-brain: { $path } ({ $kind })
ev-volume-crawled = self-heal: { $healed } healed, { $left } remaining
ev-volume-placed = { $name } hashes to { $subvolume }
ev-volume-moved = { $path } moved from { $from } to { $to }
ev-volume-disconnected = lost the connection to { $brick }
ev-volume-task = migration in { $volume }: { $files } files moved, { $seen } scanned
ev-container-created = created from the { $template } template, { $bytes }
ev-container-attached = attached command started: { $command }
ev-container-detached = attached command exited
ev-container-destroyed = destroyed

# The "why" page and themes
why-older = (earlier causes are unknown)
why-before = Earlier actions:
why-broken = Faults in effect at that moment:
why-majority = At that moment, at most { $most } of { $all } nodes were running and connected. Electing a leader or committing an entry requires a majority of { $need }.
why-logs = The two nodes' logs at that moment:
why-log-ends = ends with entry { $index } of term { $term }
theme-dark = dark theme
theme-light = light theme
theme-contrast = high contrast

# Keys, as listed in the help
where-list = In the list of labs
where-typing = At an empty prompt
where-menu = Press Esc, then one of these keys
seconds-ago = { $n } s ago
keys-arrows = Arrows
verb-take = insert the suggested command
verb-answer = answer the question
verb-node = select a node
verb-help = list all keys
verb-lend = prefix for the keys below
verb-page-down = scroll the guide down
verb-page-up = scroll the guide up
verb-shell-up = scroll the shell up
verb-shell-down = scroll the shell down
verb-check = check this step, or cancel the check
verb-hint = get a hint for 10% of the points (then Enter)
verb-next = next step
verb-undo = restart this step (then Enter)
verb-reset = restart the lab (then Enter)
verb-solve = show the solution (then Enter)
verb-freeze = freeze or resume time
verb-zoom = zoom: shell, diagram, all panes
verb-turn = switch panes
verb-kill = kill the node (kill -9)
verb-start = start the node
verb-cut = disconnect the node
verb-heal = reconnect the node, or all nodes
verb-why = explain why an event happened
verb-time = rewind
verb-decisive = replay the last key moment slowly
verb-share = save this moment to a file (then Enter)
verb-hall = turn presentation mode on or off
verb-language = 中文
verb-theme = change the theme
verb-redraw = redraw the screen
verb-suspend = suspend (resume with fg)
verb-back = leave
verb-open = open the lab
verb-tell = explain the lab in your own words
verb-report = generate your report
verb-up = up
verb-down = down

# Short names of keys, for the bottom row
short-take = insert command
short-answer = answer
short-help = help
short-lend = more keys
short-own = all other keys go to the program
short-page-down = read more
short-close = close
short-check = check
short-hint = hint (−10%)
short-next = next step
short-undo = restart step
short-freeze = freeze
short-zoom = shell only
short-picture = diagram only
short-turn = switch panes
short-node = node
short-kill = kill
short-start = start
short-cut = disconnect
short-heal = reconnect
short-play = play/pause
short-decisive = key moment
short-share = share
short-go-on = continue
short-tells = reveal the answer
short-tells-next = reveal the next answer
short-lab = next lab: { $lab }
short-asks = next question
short-keys = keys
short-larger = enlarge the font for the back row
short-message = by message
short-event = by event
short-decision = by key moment
short-why = why?
short-first = start
short-back = leave
short-shell = back to shell
short-whole = all panes
short-open = open
short-tell = explain
short-report = report
short-down = down
short-language = 中文
short-theme = theme

# Suggestions at the prompt, and presentation mode
offer-check = (check this step)
offer-next = (next step; it starts from a fresh setup)
offer-next-on = (next step)
offer-back = (lab finished: back to the list)
offer-answer = press a digit to answer the question
offer-see-guide = see the guide for what is missing; Esc u restarts this step
offer-again = press Esc u to try again
offer-exit = type exit to return to the lab's shell
offer-exercise = your turn: write the command yourself; Esc h gives a hint
offer-watch = Esc c shows what is missing; Esc u restarts this step
notes-starts = No demo is running. Start a demo in another terminal:

    `terrarium demo LAB`

    The demo's speaker notes will appear here.
notes-types = PgDn will type
notes-then = Next:
hall-busy = waiting for the command; Ctrl-C stops it
hall-shell = start a new shell
hall-stop = stop the command: it cannot finish while time is frozen
hall-notes = please wait
hall-over = That was the last step.
hall-new-cluster = new cluster
hall-undo = restart this step
hall-skip = skip this step
demo-none = specify the lab to present: { $names }
demo-which-lab = ‘{ $said }’ does not identify one lab; choose from { $names }
demo-which-step = ‘{ $said }’ does not identify one step; choose from { $names }
demo-runs = a demo is already running in another terminal; quit it first (Esc q)

# Confirmations for actions that cost points, write a file or discard work
again = Press { $key }: { $what }
again-hint = show a hint, which costs 10% of this step's points
again-share = save this moment to a file that you can share
again-undo = restart this step and discard your work in it
again-reset = restart this lab; passed steps stay in your report, and used hints still cost points
again-solve = show the solution; doing the step yourself afterwards earns half the points
again-back = leave and stop { $what }, which is still running in the shell
choose-none = This key works only on Raft nodes. Use lab kill NAME instead; lab status lists the names.
choose-first = Select a node first by pressing its number.
next-not-yet = You have not passed this step yet.

# Events
ev-closed = the world was closed and has reopened; running programs, /tmp and messages in flight were lost
ev-returned = everything was restored
ev-returned-without = could not be restored: { $lost }
ev-command = { $by ->
    [check] lab { $text }  (run by the lab)
   *[other] lab { $text }
}
ev-typed-failed = { $line }  (exit status { $status })
ev-refused = lab { $text }: refused, { $why }
ev-frozen = time is frozen
ev-speed = clock speed set to { $speed }
ev-process-started = { $role } started (PID { $pid })
ev-process-paused = paused
ev-process-resumed = resumed
ev-ended = ended: { $how }
ev-exited = exited with status { $code }
ev-killed = killed by { $signal }
ev-gone = exited
ev-lost = { $count } events were dropped because they arrived too quickly
ev-booted = starts in term { $term }; its log ends at index { $last }
ev-state = { $role } in term { $term }: { $why }
ev-votes = has the votes of { $names }
ev-vote = votes for { $candidate } in term { $term }
ev-no-vote = refuses to vote for { $candidate } in term { $term }: { $why }
ev-appended = appends { $entries }
ev-raft-truncated = removes its entries from index { $from } onwards
ev-raft-refused = rejects entries from { $leader }: the logs differ at index { $prev_index }
ev-raft-committed = commits up to index { $index }
ev-raft-snapshot = has a snapshot up to index { $index }
ev-asked = client request: { $text }
ev-forwarded = client request: { $text } (forwarded to { $to })
ev-raft-answered = replies to the client: { $text }
rule-cut = cut
rule-held = held
rule-delay = delay { $n } ms
rule-loss = drops { $n }%
rule-dup = duplicates { $n }%
rule-clear = clear
why-election_timeout = its election timer expired
why-won = a majority voted for it
why-higher_term = it saw a higher term
why-found_leader = it heard from the leader
why-voted = it granted its vote
why-split = no candidate won, and its timer expired again
why-watched = its state when observation started
why-stale_term = the requested term is out of date
why-already_voted = it has already voted
why-log_not_up_to_date = the candidate's log is behind its own

# The rule of the Raft paper behind each kind of event
paper-election_timeout = A follower that hears from no leader before its election timer expires starts an election (Raft paper, 5.2).
paper-split = A candidate without a majority starts a new election when its timer expires (Raft paper, 5.2).
paper-won = A candidate that receives votes from a majority becomes the leader for that term (Raft paper, 5.2).
paper-higher_term = A node that sees a higher term adopts it and becomes a follower (Raft paper, 5.1).
paper-found_leader = A node that hears from the leader of its term follows that leader (Raft paper, 5.2).
paper-voted = A node votes once per term, for the first candidate whose log is at least as up to date as the voter's (Raft paper, 5.2 and 5.4.1).
paper-already_voted = { paper-voted }
paper-stale_term = A request with an out-of-date term is rejected (Raft paper, 5.1).
paper-log_not_up_to_date = The log whose last entry has the later term is more up to date; if the terms are equal, the longer one is (Raft paper, 5.4.1).
paper-refused = A follower accepts entries only if its log contains the preceding entry. Otherwise the leader retries from an earlier index (Raft paper, 5.3).
paper-truncated = A follower deletes entries that conflict with the leader's log (Raft paper, 5.3).
paper-committed = A leader commits an entry from its own term once a majority has stored it, then notifies the followers (Raft paper, 5.3 and 5.4.2).

host-notice = This host does not allow namespaces ({ $reason }), so the lab is running directly on the host, on its own loopback addresses: n1 is { $address }, and the other nodes use the addresses that follow. Connect to n1 with `redis-cli -h { $address }`; `lab` works as usual. Run `terrarium doctor` to see how to enable namespaces.

# The Raft diagram: message labels, node boxes, timeline, captions and legend
tell-nothing = This lab does not require a written explanation.
pill-vote = vote?
pill-yes = yes
pill-no = no
pill-has = has { $index }
pill-gap = log mismatch
pill-old-term = old term
pill-snapshot = snapshot
pill-entries = { $count } entries
plate-term = term { $term }
plate-down = down, { $how }
plate-paused = paused
plate-sleeps = stopped by SIGSTOP
plate-stands = timer stopped
plate-log = log
plate-copies = copies
plate-votes = votes
plate-timer = timer
plate-all-committed = all committed
plate-committed = { $commit } of { $last } committed
plate-has = { $count ->
    [one] has 1 entry
   *[other] has { $count } entries
 }
plate-voted = voted for { $whom }
plate-no-vote = has not voted
plate-hears = follows { $leader }
plate-hears-nobody = no known leader
ground-majority = majority: can commit
ground-minority = no majority
link-delay = +{ $ms } ms
link-loss = { $percent }% lost
link-dup = { $percent }% duplicated
log-title = Log
log-committed = committed
log-open = unconfirmed
log-noop = no-op: a new leader's empty entry
era-leads = { $leader } leads term { $term }
era-term = term { $term }
era-still = , { $leader } still in term { $term }
era-nobody = no leader
era-nothing = nothing mounted
era-copies = { $up } of { $all } copies
era-bricks = { $up } of { $all } bricks
era-volume = { $volume }: { $copies }{ $files ->
    [0] {""}
   *[other] , { $files } to heal
}
era-union = { $top } over { $below }
say-nobody = There is no leader.
say-asks = { $who } is requesting votes and needs { $need } of { $all }.
say-rivals = { $who } are competing; the winner needs { $need } of { $all } votes.
say-vain = { $who } cannot win an election: { $reaches ->
    [1] it reaches no other node.
   *[other] its group has only { $reaches } of { $all } nodes.
}
say-split = The vote is split. The next node to time out starts term { $next }.
say-refuses-old = { $who } refuses { $whom }: the requested term is already over.
say-refuses-voted = { $who } refuses { $whom }, having voted for { $voted } in this term.
say-refuses-self = { $who } refuses { $whom }, having voted for itself in this term.
say-refuses-log = { $who } refuses { $whom }, whose log is less up to date.
say-too-few = Only { $running } of { $all } nodes are running; a majority is { $need }.
say-who-stands = The first node to time out starts an election.
say-leader-gone = { $leader } has stopped sending heartbeats.
say-two = { $count ->
    [2] Two leaders.
   *[other] { $count } leaders.
 }
say-two-terms = { $new } leads term { $newterm }; { $old } is still in term { $oldterm }.
say-old-parted = { $old } cannot learn of term { $newterm } and cannot commit anything.
say-old-writes = { $old } cannot replicate { $entry } to a majority.
say-old-hears = { $old } will step down as soon as it sees term { $newterm }.
decided = Key moment:
decided-leader = { $who } wins a majority and leads term { $term }.
decided-ended = { $who } has stopped.
decided-committed = { $entry } is committed: { $need } nodes have it.
decided-with-noop = { $entry } is committed together with the no-op of term { $term }.
decided-overwritten = { $who } removes { $entry }, which conflicts with the leader's log.
decided-steps-down = { $who } sees a higher term and steps down.
decided-falls-back = { $who } is no longer a candidate: { $whom } has won term { $term }.
decided-refused = { $who } rejects entries from { $whom }: the preceding entry is missing.
decisive-none = There is no earlier moment to show.
say-leads = { $leader } leads term { $term }.
say-stuck = { $entry } cannot be committed.
say-reaches-few = { $reaches ->
    [1] { $leader } reaches no other node, so it cannot commit.
   *[other] Its group has only { $reaches } of { $all } nodes, so it cannot commit.
}
say-copies = { $entry } has { $have } of the { $need } confirmed copies it needs.
say-counts = { $entry } is stored on a majority.
say-older = { $older } is not committed yet.
say-older-why = { $older } is from an earlier term, so copies alone do not commit it.
say-committed = All entries in its log are committed.
say-commit = A term { $term } entry commits once { $need } nodes confirm it.
say-behind = { $peer } is missing entries, and { $leader } is sending them.
say-held = { $held ->
    [one] 1 message is held. Deliver it:
   *[other] { $held } messages are held. Deliver one:
 } lab deliver { $id }
say-cut = The link from { $leader } to { $deaf } is cut.
say-hold = Messages from { $leader } to { $deaf } are being held.
say-deaf = A follower that gets no heartbeats times out and starts an election.
say-noop = A new leader starts its term with an empty entry, the no-op.
say-frozen = Time is frozen, so all timers are stopped.
say-heartbeats = The leader's heartbeats keep resetting the followers' timers.
sign-follower = waits for heartbeats
sign-candidate = needs 3 of 5 votes
sign-leader = fully highlighted
sign-term = Each term (election
sign-beat = a heartbeat
sign-entry = a log entry
sign-ask = a vote request
sign-lost = lost on a cut link
sign-yes = granted, or stored
sign-no = refused
sign-held = a held message
sign-empty = A log is a list of commands. Each cell shows the term of one entry.
sign-lit = Dim entries are not committed. A partition splits the background.

help-demo-examples =
    Examples:
      terrarium demo partition                  present raft-partition-safety
      terrarium demo fault tolerance --step 3   start another lab at step 3
      terrarium demo --notes                    show notes in another terminal
      terrarium demo partition --record x.cast  record for asciinema
      terrarium demo --from FILE                replay a shared moment

    PgDn (on the keyboard or a presentation remote) advances; PgUp rewinds.
# Starting the screen
screen-needs-terminal = the screen needs a terminal; in a script, use `terrarium run -- COMMAND` (see `terrarium --help`)
screen-no-demo = `{ $word }` is neither a lab nor a journal folder; `terrarium lab list` shows the labs
screen-empty-journal = this folder does not contain a journal; use the `journal` folder of a world
settings-unusable = warning: language and theme are not being loaded or saved: { $why }

# Hints after a failed shell command
full-width-character = This command contains { $found } ({ $code }), which the shell does not treat as { $ascii }.
    Switch your input method to English and type { $ascii } instead.
full-width-space = This command contains a full-width or non-breaking space ({ $code }).
    The shell does not split words at that character. Replace it with an ordinary space.
# The timeline and the union diagram
timeline-title = History
timeline-earlier = +{ $n } earlier
union-unchanged = { $n ->
    [one] 1 unchanged top-level name
   *[other] { $n } unchanged top-level names
}
screen-world-unreachable = cannot connect to the lab's world at { $socket }: { $why }

# The playground
playground-title = Playground
playground-entry = Playground: experiment freely, without steps
playground-about = Five Raft nodes, a union mount of three directories and a volume with three replicas, all running. Type any command and watch the diagrams. Your changes are saved between visits, and nothing here is graded.
playground-tab-raft = Raft
playground-tab-union = Union
playground-tab-volume = Volume
playground-tab-containers = LXC
playground-tab-logs = Logs
playground-reset = reset the playground (then Enter)
playground-confirm-reset = reset the playground and delete all its data
playground-setup-failed = The playground was not set up completely ({ $why }). Press Esc x to reset it.
playground-raft-brief = Try `lab client n1 SET x 5`, `lab kill n1` or `lab cut n1,n2 n3,n4,n5`. Run `lab speed 0.04` to watch each message.
playground-union-brief = Try `echo more >> /mnt/union/notes` or `rm /mnt/union/readme`. The branches (the directories that are merged) are in /srv.
playground-volume-brief = Try `lab kill server2`, then `echo hi > /mnt/gv0/new`, then `lab start server2` to watch the volume heal.
playground-container-brief = Try `lxc-ls -f`, `lxc-start -n NAME` or `lxc-attach -n NAME`.
playground-keys = Tab switches panes. Esc x resets the playground. `lab help` lists all commands.
playground-raft =
    Five Raft nodes, n1 to n5, replicate a key-value store. Write to the store:

    `lab client n1 SET x 5`

    Slow the clocks to watch each message:

    `lab speed 0.04`

    Cause a fault, then repair it:

    `lab kill n1`
    `lab start n1`
    `lab cut n1,n2 n3,n4,n5`
    `lab heal`
playground-union =
    /mnt/union merges three directories, called branches: /srv/upper (writable), /srv/middle and /srv/lower.

    Changing a file from a read-only branch copies it to /srv/upper:

    `echo more >> /mnt/union/notes`

    Deleting a file from a read-only branch creates a whiteout, a marker that hides the file:

    `rm /mnt/union/readme`
    `ls -A /srv/upper`
playground-volume =
    The volume at /mnt/gv0 stores each file in three bricks: one directory on each of three servers.

    Write while one server is down:

    `lab kill server2`
    `echo hi > /mnt/gv0/new`
    `gluster volume heal gv0 info`

    Start the server and watch it catch up:

    `lab start server2`
playground-container =
    A container has its own root directory, processes and host name. Create one, start it and enter it:

    `lxc-create -t debian -n web`
    `lxc-start -n web`
    `lxc-attach -n web`
short-examples = examples
short-reset = reset
offer-turn = (next diagram)
offer-wait = wait and watch the diagram
sign-term-rest = round) has a colour:

# Failures of the screen and its supervisor
screen-crashed = the screen ended unexpectedly ({ $status }); your worlds are unaffected
screen-no-supervisor = the supervisor process is not responding ({ $why }); restart Terrarium
screen-no-shell = cannot start the shell: { $why }
screen-panic = internal error: { $why }
screen-no-namespaces = namespaces are unavailable
screen-try-loopback = run `terrarium doctor` for a fix, or use `terrarium screen --loopback`
demo-no-home = cannot find a folder for saved state; set HOME or XDG_STATE_HOME to an absolute path

# Arbiter volumes
volume-arbiter = arbiter
volume-arbiter-rest = Each file has 2 copies; the arbiter stores only names and metadata.

# Raft's safety rules and properties.
verb-violation = rewind to a safety violation
violation-none = No safety violation has been recorded since this screen opened.
banner-rules = RULE OFF: { $rules }
banner-names = OFF: { $rules }
banner-count = RULES OFF: { $n }
banner-violated = { $what } Esc { $key } rewinds
rule-off-everywhere = { $rule }, on all nodes
rule-off-on = { $rule }, on { $nodes }
rule-off-secret = { $n ->
    [one] one undisclosed node ignores a safety rule
    *[other] { $n } undisclosed nodes ignore a safety rule
    }
ev-rule-on = safety rule switched on: { $rules } ({ $nodes })
ev-rule-off = safety rule switched off: { $rules } ({ $nodes })
ev-raft-read = serves a read from its state at index { $index }
say-same-term = { $who } both lead term { $term }.
property-election = Election Safety
property-append-only = Leader Append-Only
property-matching = Log Matching
property-completeness = Leader Completeness
property-state-machine = State Machine Safety
property-linearizability = Linearizability
violated = { $property } is violated.
violated-entry = "{ $text }" (term { $term })
violated-election = { $node } and { $other } were both elected leader in term { $term }.
violated-append-only = { $node }, the leader of term { $term }, removed { $entry } from index { $index } of its own log.
violated-matching = Both logs have term { $term } at index { $shared }, but at index { $index }, { $node } has { $entry } and { $other } has { $rival }.
violated-completeness = { $node } leads term { $term } without { $entry } at index { $index }, which { $other } committed in term { $earlier }.
violated-state-machine = At index { $index }, { $node } applied { $entry } but { $other } applied { $rival }.
violated-linearizability = { $node } answered "{ $read }" with { $answer }, although { $entry } at index { $index } was acknowledged before the read began.
