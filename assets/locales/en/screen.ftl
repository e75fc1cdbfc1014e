# The screen.

app-title = Terrarium
app-tagline = a distributed system under glass
list-empty = Reading the labs
list-failed = Cannot be read
opening = Opening the lab's world
too-small = The terminal is { $size }; at least 60x20 is needed.
more = { $n } more rows
more-names = { $n ->
    [one] 1 more name
   *[other] { $n } more names
}
world-ended = The lab's world has ended. Open the lab again.
clock-full = full speed
clock-slow = { $n } times slower
clock-frozen = time is frozen

# Panes
pane-events = Story

guide-finished = That was the last step of this lab. Tab goes back to the list: there R writes your report.
guide-finished-tell = That was the last step of this lab. Tab goes back to the list: there E lets you explain it in your own words, and R writes your report.
guide-preparing = Setting the stage for this step
guide-showing = Showing how it is done
guide-stuck = This step cannot be prepared: { $why }
question-missed = Not "{ $choice }".
question-noted = Noted. { $then }
page-why = Why? The chain of causes
check-running = Checking
check-missing = Wanted: { $text }
check-saw = Now: { $text }
check-passed = Passed
check-shown = Done, but shown to you: Esc u lets you do it yourself, for half its points
check-failed = Not yet

cluster-empty = No node runs yet. In the shell: lab nodes 3
role-leader = leader
role-candidate = candidate
role-follower = follower
role-down = down
role-paused = paused

events-empty = Nothing has happened yet.

shell-ended = The shell has ended. Enter starts a new one.

# Union, volume, containers
who-what = { $who }: { $what }
union-empty = Nothing is mounted as a union yet.
union-head = { $branches ->
    [one] 1 branch is mounted as a folder.
   *[other] { $branches } branches are mounted as one folder.
}
union-rest = The topmost branch that has a name gives it; the top is at the left.
union-seen = what one sees
union-gives = gives it
union-merged = merged
union-hidden = hidden
union-removed = removed
volume-volume = the volume { $volume }
volume-mount-dead = was killed: { $volume } cannot be reached here
volume-mount-paused = is paused: who reads { $volume } here has to wait
volume-unmounted = is not mounted on this machine
volume-brick = brick
volume-brick-down = ✗ brick down
volume-brick-paused = ✗ brick paused
volume-created = { $volume } is created.
volume-created-rest = Its bricks run after: gluster volume start { $volume }
volume-stopped = { $volume } is stopped.
volume-stopped-rest = Its bricks run again after: gluster volume start { $volume }
volume-split = { $divided } have different versions of { $path }.
volume-split-rest = That is a split-brain.
volume-heals = { $files ->
    [one] 1 file is
   *[other] { $files } files are
} not up to date on { $whom }.
volume-heals-rest = It is healed from a good copy.
volume-whole = { $volume } is whole.
volume-whole-rest = Each file has { $all } copies.
volume-spread = { $volume } runs.
volume-spread-rest = Each file lies on one brick: the hash of its name says on which.
volume-down = { $bricks ->
    [one] The brick on { $down } does not run.
   *[other] The bricks on { $down } do not run.
}
volume-goes-on = Files can be read and written with { $up } of { $all } copies.
volume-lacks = With { $up } of { $all } copies files can neither be read nor written.
volume-lost = The files that lie there cannot be reached.
volume-behind = { $whom } missed changes of { $files ->
    [one] 1 file
   *[other] { $files } files
}. The other copies remember it.
volume-unknown = { $path } was written past the volume: no other brick gets it.
volume-moved = Rebalance: { $files } files moved, { $scanned } seen
volume-empty = No server of a volume runs yet.
volume-split-why = No copy is the newer one: a person or a rule has to choose.
copy-old = old
copy-split = split-brain
copy-missing = missing
copy-link = link
copy-unknown = by hand
container-empty = There is no container yet.
container-brick = { $name } writes into a brick, not the volume: no other copy gets it.
container-room = { $count ->
    [one] 1 container
   *[other] { $count } containers
}, { $running } running.
container-room-rest = Each has a root, processes and a host name of its own.
container-sees = what it sees as /
container-stopped = stopped
container-running = running
container-starting = starting
container-stopping = stopping
container-frozen = frozen
container-own = { $bytes } of its own
container-old-root = started before its root was mounted
container-other-root = writes into the root of { $other }
container-old-mount = ✗ started before { $source } was mounted anew
container-nothing = nothing of its own yet
container-inside = somebody is in it: { $command }
container-volume = the volume, by { $source }
container-wrong = a brick, not the volume: { $source }
container-dead = ✗ the client of { $source } has ended
container-mount = { $source }
pool-none = { $count } servers, and none knows another.
pool-none-rest = They make no pool yet.
pool-part = Alone: { $alone }.
pool-part-rest = The others are one pool.
pool-whole = { $count } servers are one pool.
pool-whole-rest = There is no volume on them yet.
pool-why = A volume is made of folders on the servers of one pool.
pool-alone = knows nobody yet
pool-knows = knows { $who }
request-empty = The way of a write is shown here.
request-head = { $what } { $path }
request-rest = on its way down.
request-done = has come to the disks.
request-why = White is where it is now.
does-vfs = the kernel takes it
does-fuse = the kernel hands it out
does-write-behind = gathers small writes
does-dht = picks bricks by name
does-afr = keeps copies the same
does-client = speaks with the bricks
fop-INODELK = lock
fop-ENTRYLK = lock
fop-XATTROP = note
fop-WRITE = write
fop-CREATE = create
fop-MKDIR = create
fop-STAT = look
fop-LOOKUP = look
way-write = write(2): { $size } bytes
way-make = { $call }
way-fuse = by /dev/fuse to the client
way-buffered = kept; the program goes on
way-sends = { $size } bytes go on
way-cached = it is on { $subvolume }
way-hashed = { $hash }: { $subvolume }
way-entrylk = locks the name
way-inodelk = locks the file
way-pre-op = to { $count } of { $of }, noted first
way-copies = to { $count } of { $of } copies
way-done = all copies have it
way-missed = noted: { $who } missed it
way-too-few = too few copies: not done
way-refused = all copies refuse it
way-post-op = notes the end, unlocks
way-network = asks: { $fops }
way-arrives = is asked: { $fops }
way-disk = { $calls }
ev-union-branches = { $because ->
    [mount] { $at } is mounted
   *[other] { $at } has other branches
}
ev-union-unmounted = { $at } is unmounted
ev-union-placed = { $path } is made on branch { $branch } ({ $policy })
ev-union-copied-up = { $path } is copied up from branch { $from } to { $to }, { $bytes }
ev-union-whiteout-made = a whiteout hides { $path }, on branch { $branch }
ev-union-whiteout-removed = the whiteout of { $path } is gone from branch { $branch }
ev-union-made-opaque = { $path } is opaque on branch { $branch }
ev-union-removed = { $path } is removed
ev-union-renamed = { $from } is renamed to { $to } on branch { $branch }
ev-union-changed-directly = a branch of { $at } was changed directly, past the union
ev-volume-volume = volume { $name }: { $status }, replica { $replica }
ev-volume-deleted = volume { $volume } is deleted
ev-volume-healed = heals { $path } ({ $kind }) from { $from } to { $to }, { $bytes }
ev-volume-split-brain = split-brain: { $path } ({ $kind })
ev-volume-crawled = healed { $healed }, left { $left }
ev-volume-placed = { $name } hashes to { $subvolume }
ev-volume-moved = { $path } moves from { $from } to { $to }
ev-volume-disconnected = the connection to { $brick } is lost
ev-volume-task = Rebalance of { $volume }: { $files } files moved, { $seen } seen
ev-container-created = made from { $template }, { $bytes }
ev-container-attached = somebody entered it: { $command }
ev-container-detached = a command in it has ended
ev-container-destroyed = removed

# Over the panes
why-older = (earlier causes are not known)
why-before = Before that, in this step:
why-broken = Down, cut off or disturbed at that moment:
why-majority = At that moment no more than { $most } of { $all } nodes ran and could hear each other. A majority is { $need }: without it nobody is elected, and nothing is committed.
why-logs = Their logs at that moment:
why-log-ends = ends with entry { $index } of term { $term }
theme-dark = dark colours
theme-light = light colours
theme-contrast = high contrast

# Keys, as the help tells them
where-list = In the list of labs
where-typing = While you type, at an empty prompt
where-menu = After Esc, one key for the screen
seconds-ago = { $n } s ago
keys-arrows = Arrows
verb-take = take the grey command
verb-answer = answer the question
verb-node = choose a node
verb-help = all keys
verb-lend = one key for the screen
verb-page-down = read on in the guide
verb-page-up = read back
verb-shell-up = back in the shell
verb-shell-down = and forward
verb-check = check this step, or stop it
verb-hint = a hint, a tenth of the points (then Enter)
verb-next = next step
verb-undo = undo this step (then Enter)
verb-reset = begin the lab anew (then Enter)
verb-solve = show how it is done (then Enter)
verb-freeze = freeze the world, or go on
verb-zoom = shell alone; picture alone; all
verb-turn = other panes
verb-kill = kill it (kill -9)
verb-start = start it
verb-cut = cut it off
verb-heal = heal its links, or all
verb-why = why did that happen?
verb-time = go back in time
verb-decisive = what was decided, slowly
verb-share = share this moment as a file (then Enter)
verb-hall = for a lecture hall, and back
verb-language = 中文
verb-theme = colours
verb-redraw = draw the screen anew
verb-suspend = stop for a while (fg)
verb-back = leave
verb-open = open the lab
verb-tell = explain it in my own words
verb-report = write my report
verb-up = up
verb-down = down

# The same, short, for the last row
short-take = take the command
short-answer = answer
short-help = help
short-lend = keys for the screen
short-own = all others belong to the program
short-page-down = read on
short-close = close
short-check = check
short-hint = hint (−10%)
short-next = next step
short-undo = undo
short-freeze = freeze
short-zoom = shell alone
short-picture = picture alone
short-turn = other panes
short-node = node
short-kill = kill
short-start = start
short-cut = cut off
short-heal = heal
short-play = play, or stop
short-decisive = what decided it
short-share = share
short-go-on = go on
short-tells = the answer
short-tells-next = the next answer
short-lab = the next lab: { $lab }
short-asks = the next question
short-keys = keys
short-larger = larger letters: the last row cannot read this
short-message = one message
short-event = one event
short-decision = one decision
short-why = why?
short-first = the beginning
short-back = leave
short-shell = the shell
short-whole = everything again
short-open = open
short-tell = explain
short-report = report
short-down = down
short-language = 中文
short-theme = colours

# In the prompt, in grey
offer-check = (check this step)
offer-next = (next step; set up anew, without what you made)
offer-next-on = (next step)
offer-back = (this lab is done: back to the list)
offer-answer = a digit answers the question
offer-mend = see what is missing; Esc u begins this step anew
offer-again = Esc u tries again
offer-exit = exit leads back to the lab's own shell
offer-exercise = your turn: type what the step asks for; Esc h: a hint
offer-watch = Esc c: what is missing; Esc u: begin anew
notes-starts = No demo runs yet. Start one in another terminal:

    `terrarium demo LAB`

    Its notes are read here then.
notes-types = The key types
notes-then = Then:
hall-busy = waits; Ctrl-C ends what runs
hall-shell = a new shell
hall-stop = end what runs: it waits for ever in frozen time
hall-notes = One moment
hall-over = That was the last step.
hall-anew = a new cluster
hall-undo = begin this step anew
hall-skip = leave this step out
demo-none = name the lab that the hall shall see: { $names }
demo-which-lab = which lab is ‘{ $said }’? There are { $names }
demo-which-step = which step is ‘{ $said }’? There are { $names }
demo-runs = a demo runs in another terminal: end it there first (Esc q)

# What costs, writes or throws away something wants Enter behind its key
again = Press { $key }: { $what }
again-hint = a hint, for a tenth of this step's points
again-share = write this moment into a file, to share it
again-undo = begin this step anew; its work is lost
again-reset = this lab from its beginning; what you passed stays as it is, also in your report, and hints still count
again-solve = see how it is done; done by yourself after that it gives half
again-back = leave, and end { $what }, which still runs in the shell
choose-none = This key is for Raft nodes. In the shell: lab kill NAME; lab status shows the names
choose-first = Which node? Its digit first.
next-not-yet = This step is not passed yet.

# What happened
ev-closed = the world was closed and goes on; running programs, /tmp and messages on their way are gone
ev-returned = everything is as it was left
ev-returned-without = did not come back: { $lost }
ev-command = { $by ->
    [check] lab { $text }  (done by the lab)
   *[other] lab { $text }
}
ev-typed-failed = { $line }  (exit status { $status })
ev-refused = lab { $text }: refused, { $why }
ev-frozen = the world is frozen
ev-speed = the clocks run at speed { $speed }
ev-process-started = { $role } started, process { $pid }
ev-process-paused = paused
ev-process-resumed = goes on
ev-ended = ended: { $how }
ev-exited = exited with { $code }
ev-killed = killed by { $signal }
ev-gone = ended
ev-lost = { $count } events were not reported, for haste
ev-booted = boots with term { $term } and a log up to { $last }
ev-state = { $role } in term { $term }: { $why }
ev-votes = has the votes of { $names }
ev-vote = votes for { $candidate } in term { $term }
ev-no-vote = refuses { $candidate } its vote in term { $term }: { $why }
ev-appended = appends { $entries }
ev-raft-truncated = removes its entries from { $from } on
ev-raft-refused = refuses entries of { $leader }: nothing fits at { $prev_index }
ev-raft-committed = commits up to { $index }
ev-raft-snapshot = snapshot up to { $index }
ev-asked = a client asks: { $text }
ev-forwarded = a client asks: { $text } (passed on to { $to })
ev-raft-answered = answers the client: { $text }
rule-cut = cut
rule-held = held
rule-delay = delay { $n } ms
rule-loss = loses { $n }%
rule-dup = doubles { $n }%
rule-clear = clear
why-election_timeout = its election timer ran out
why-won = a majority voted for it
why-higher_term = it heard of a higher term
why-found_leader = it heard from the leader
why-voted = it gave its vote
why-split = no majority, its timer ran out again
why-watched = as it was when the watch began
why-stale_term = the term is old
why-already_voted = it has voted already
why-log_not_up_to_date = the candidate's log is behind its own

# The rules of the Raft paper, by what happened.
paper-election_timeout = Who hears no leader until its election timer runs out asks for votes (Raft paper, 5.2).
paper-split = A candidate without a majority asks again when its timer runs out (Raft paper, 5.2).
paper-won = Who has the votes of a majority leads the term (Raft paper, 5.2).
paper-higher_term = Who hears of a higher term takes it, and is a follower (Raft paper, 5.1).
paper-found_leader = Who hears from the leader of a term follows it (Raft paper, 5.2).
paper-voted = A node has one vote in a term: the first who asks gets it, if its log is not behind (Raft paper, 5.2 and 5.4.1).
paper-already_voted = { paper-voted }
paper-stale_term = Who asks with an old term is refused (Raft paper, 5.1).
paper-log_not_up_to_date = The log whose last entry has the later term is newer; with the same term, the longer one (Raft paper, 5.4.1).
paper-refused = New entries fit only where both logs hold the same entry before them: the leader goes back until they do (Raft paper, 5.3).
paper-truncated = What conflicts with the leader's log is removed (Raft paper, 5.3).
paper-committed = A leader commits an entry of its term once a majority holds it, and tells the others (Raft paper, 5.3 and 5.4.2).

host-notice = This machine refuses namespaces ({ $reason }), so this lab runs on the machine itself, on addresses of its own: n1 is { $address }, n2 the next. `redis-cli -h { $address }` reaches n1; `lab` works as everywhere. `terrarium doctor` says what would mend it.

# The report, the hand-in and the marks
tell-nothing = The homework asks for no words of yours on this lab.
pill-vote = vote?
pill-yes = yes
pill-no = no
pill-has = has { $index }
pill-gap = gap before
pill-old-term = old term
pill-snapshot = snapshot
pill-entries = { $count } entries
plate-term = term { $term }
plate-down = down, { $how }
plate-paused = paused
plate-sleeps = SIGSTOP: it sleeps
plate-stands = its timer stands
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
plate-voted = voted { $whom }
plate-no-vote = voted for nobody
plate-hears = hears { $leader }
plate-hears-nobody = hears nobody
ground-majority = a majority: it can commit
ground-minority = no majority
link-delay = +{ $ms } ms
link-loss = { $percent }% lost
link-dup = { $percent }% twice
log-title = Log
log-committed = committed
log-open = not known yet
log-noop = no-op: a new leader's empty entry
era-leads = { $leader } leads term { $term }
era-term = term { $term }
era-still = , { $leader } still term { $term }
era-nobody = nobody
era-nothing = nothing mounted
era-copies = { $up } of { $all } copies
era-bricks = { $up } of { $all } bricks
era-volume = { $volume }: { $copies }{ $files ->
    [0] {""}
   *[other] , { $files } to heal
}
era-union = { $top } over { $below }
say-nobody = Nobody leads.
say-asks = { $who } asks for votes: { $need } of { $all } make a leader.
say-rivals = { $who } ask at once: { $need } of { $all } make a leader.
say-vain = { $who } asks for votes in vain: { $reaches ->
    [1] it reaches nobody.
   *[other] with itself it is { $reaches } of { $all }.
}
say-split = The votes are split: whose timer runs out next begins term { $next }.
say-refuses-old = { $who } refuses: { $whom } asks for a term that is over.
say-refuses-voted = { $who } refuses { $whom }: in this term it has voted for { $voted }.
say-refuses-self = { $who } refuses { $whom }: in this term it has voted for itself.
say-refuses-log = { $who } refuses: its own log is newer than that of { $whom }.
say-too-few = { $running } of { $all } nodes run, and a majority is { $need }.
say-who-stands = Whose timer runs out first asks for votes.
say-leader-gone = { $leader } sends no heartbeats any more.
say-two = { $count ->
    [2] Two leaders.
   *[other] { $count } leaders.
 }
say-two-terms = { $new } leads term { $newterm }, { $old } still term { $oldterm }.
say-old-parted = { $old } cannot hear of term { $newterm }, and gets no majority for anything.
say-old-writes = { $old } gets no majority for { $entry }.
say-old-hears = { $old } steps down as soon as it hears of term { $newterm }.
decided = Decided:
decided-leader = { $who } has a majority of the votes. It leads term { $term }.
decided-ended = { $who } has ended.
decided-committed = The leader knows of { $need } copies of { $entry }: it is committed.
decided-with-noop = { $entry } is committed together with the no-op of term { $term }.
decided-overwritten = { $who } removes { $entry }, which conflicts with the leader's log.
decided-steps-down = { $who } hears of a higher term, and leads no more.
decided-falls-back = { $who } is no candidate any more: { $whom } has won term { $term }.
decided-refused = { $who } refuses entries of { $whom }: its log lacks the one that stands before them.
decisive-none = there is no such moment before this
say-leads = { $leader } leads term { $term }.
say-stuck = { $entry } stays uncommitted.
say-reaches-few = { $reaches ->
    [1] { $leader } reaches nobody: it can commit nothing.
   *[other] { $leader } reaches { $reaches } of { $all } nodes, itself included: it can commit nothing.
}
say-copies = { $leader } knows of { $have } of the { $need } copies that { $entry } needs.
say-counts = { $entry } has its majority of copies.
say-older = { $older } is not committed yet.
say-older-why = { $older } is of an older term: copies alone do not commit it.
say-committed = All entries of its log are committed.
say-commit = An entry of term { $term } is committed once its leader knows of { $need } copies.
say-behind = { $peer } lacks entries: { $leader } sends them.
say-held = { $held ->
    [one] One message is held. Let it go:
   *[other] { $held } messages are held. Let one go:
 } lab deliver { $id }
say-cut = Nothing that { $leader } sends reaches { $deaf }: that way is cut.
say-hold = Nothing that { $leader } sends reaches { $deaf }: it is held.
say-deaf = Who hears no heartbeats asks for votes when its timer runs out.
say-noop = no-op is the empty entry with which a new leader begins its term.
say-frozen = Time is frozen: no timer runs.
say-heartbeats = Its heartbeats keep the timers of the others from running out.
sign-follower = stands when time is up
sign-candidate = wants 3 votes of 5
sign-leader = lit as a whole
sign-term = A colour is a term:
sign-beat = a heartbeat
sign-entry = an entry for a log
sign-ask = a candidate asks
sign-lost = lost at a cut link
sign-yes = granted, written down
sign-no = refused
sign-held = lab deliver n1#7
sign-empty = a new leader begins its term with an empty entry
sign-lit = Lit is settled, dark is not. What a cut keeps apart stands apart.

help-demo-examples =
    Examples:
      terrarium demo partition                  the lab raft-partition-safety
      terrarium demo fault tolerance --step 3   another, from its third step on
      terrarium demo --notes                    in another terminal: what to say
      terrarium demo partition --record x.cast  for asciinema, and web pages
      terrarium demo --from FILE                a moment that somebody shared

    PgDn, on the keyboard or a presenter's remote, does the next thing, and PgUp goes back in time.
# Starting the screen
screen-needs-terminal = the screen needs a terminal; in a script, use `terrarium run -- COMMAND` (see `terrarium --help`)
screen-no-demo = `{ $word }` is neither a lab nor a journal folder; `terrarium lab list` shows the labs
screen-empty-journal = this folder does not contain a journal; use the `journal` folder of a world
settings-unusable = warning: language and theme are not being loaded or saved: { $why }

# Hints after a failed shell command
full-width-character = This command contains { $found } ({ $code }), which the shell does not treat as { $ascii }. Switch your input method to English and type { $ascii } instead.
full-width-space = This command contains a full-width or non-breaking space ({ $code }), which does not separate words in the shell. Replace it with an ordinary space.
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
playground-volume-brief = Try `lab kill server2`, then `echo hi > /mnt/gv0/new`, then `lab start server2`.
playground-container-brief = Try `lxc-ls -f`, `lxc-start -n NAME` or `lxc-attach -n NAME`.
playground-keys = Tab switches diagrams. Esc x resets the playground. `lab help` lists all commands.
playground-raft =
    Five Raft nodes, n1 to n5, replicate a key-value store. Write to it:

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

    Changing a read-only file copies it up:

    `echo more >> /mnt/union/notes`

    Deleting one creates a whiteout, a marker that hides it:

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
