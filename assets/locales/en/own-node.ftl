# `terrarium raft`: testing a student's own node.

help-raft-examples =
    Examples:
      terrarium raft new python mynode; cd mynode
      terrarium raft test -- python3 node.py
      terrarium raft test --stage voting --watch -- python3 node.py

own-starter = Write your node in { $file }. To test it, run this in { $dir }: { $command }
own-watching = Waiting for a file to change. Press Ctrl-C to stop.
own-bad-mapping = { $file } is not a valid mapping ({ $why }); each line should look like `prev_log_index: myName`
own-folder-hidden = The node cannot see { $dir }, because that folder is not safe to share. Move the node into a folder of its own, such as ~/mynode.
own-passed = passed
own-failed = FAILED
own-skipped = skipped
own-all-passed = All tests passed (seed { $seed }).
own-no-violation = No violation was found, but some things were not tested (seed { $seed }).
own-messages = Messages:
own-last-messages = The last { $shown } of { $all } messages:
own-stderr = Standard error:
own-repeats = A second run gave exactly the same messages. Repeat the run with --seed { $seed }.
own-moment = Replay the failure on the screen with: terrarium demo --from { $file }
own-severity-safety = Safety violation:{ " " }
own-severity-liveness = No progress:{ " " }
own-severity-program = Program error:{ " " }
own-severity-deviation = Harmless deviation:{ " " }
own-severity-not_tested = Not tested:{ " " }
own-deterministic = The node runs in deterministic mode.
own-wall-clock = The node runs on the wall clock, so failures are recorded but may not repeat.
own-strict = The node started only with Maelstrom's exact `init` message and node names. Its own output calls n1 "n0", n2 "n1", and so on.
own-understood = Recognised { $kinds }. The first log entry has index { $first }.

# Things that could not be tested
own-not-understood = the node's messages were not understood (could not identify { $part }), so only the clients' history is judged. Give the names of your message fields with --mapping.
own-inconclusive = the check "{ $script }" gave no verdict, because the node did not respond to the scripted peers as expected.
own-keeps-state = a new node remembered an earlier run, so only the clients' history is judged. Store the node's files in the folder `data_dir` that `init` names.
own-exited-in-script = n1 ended during the check "{ $script }". This may be a bug in the node, or a scripted message may not fit its format. Its last line on standard error was: { $stderr }
own-no-disk = the node stores nothing on disk, so restarts are not tested.
own-history-too-large = the clients' history was too large to check for linearizability.
own-not-deterministic = the failure could not be shrunk, because the same inputs gave different messages. Take time and randomness only from the tester, and reset all state on `init`.

# Broken programs
own-cannot-start = cannot run { $program } ({ $why }). Install it or correct the command. If the program is outside /usr and the current folder, add --see DIR.
own-exited = { $node } ended ({ $status }) before its input was closed. Its standard error, if any, is shown below.
own-closed-output = { $node } closed its standard output. Keep it open for messages.
own-no-init = { $node } did not answer `init` with `init_ok` within 10 s. Check that it flushes standard output after each message.
own-no-done = { $node } did not finish a step within 10 s. In deterministic mode, it must send `done` after each input. Look for an endless loop.
own-not-a-message = { $node } wrote a line that is not a JSON object with src, dest and body. Print debugging output to standard error. The line was: { $line }
own-long-line = { $node } wrote a line longer than 1 MiB. End each message with a newline.
own-flood = { $node } sent too many messages (the limits are 10,000 in one step, and 500,000 or 128 MiB in one run). Look for a loop that sends without waiting.
own-not-reading = { $node } has stopped reading its input, and 16 MiB of messages are waiting. Look for a deadlock.

# Basic steps
own-grant-vote = n1 had an empty log and had not voted, but did not grant its vote to n2. Figure 2, RequestVote rule 2: grant the vote if you have not voted and the candidate's log is up to date.
own-accept-entries = n1 did not accept an AppendEntries that matches its log. Figure 2, AppendEntries rules 3 and 4: store the new entries and reply with success.
own-accept-heartbeat = n1 acknowledged entries, but then did not accept a heartbeat that refers to the last of them. Figure 2, AppendEntries rule 4: append the new entries. The first entry has index 1.
own-start-election = n1 heard from no leader for 15 s, but did not request votes. Figure 2, Followers: when the election timeout expires, become a candidate.
own-become-leader = n1 received a majority of the votes, but sent no AppendEntries. Figure 2, Candidates and Leaders: become leader and send heartbeats at once.
own-send-heartbeats = n1 stopped sending AppendEntries while it was the leader. Figure 2, Leaders: repeat heartbeats during idle periods.
own-commit-write = both followers acknowledged every AppendEntries, but n1 did not answer a client's write with write_ok. Figure 2, Leaders: append, replicate, commit, apply, then respond.
own-compare-and-set = the key had the value 1. n1 should answer cas(2, 3) with error 22 and cas(1, 2) with cas_ok, but did not.

# Rules
own-one-vote = n1 voted for both n2 and n3 in term 100, so both could become leader. Figure 2, RequestVote rule 2: vote for at most one candidate in each term.
own-higher-term = after voting for n2 in term 100, n1 refused n3 in term 200. Figure 2, All Servers: adopt a higher term and clear votedFor before handling the request.
own-stale-candidate = n1 was in term 200, but granted a vote for term 50. Figure 2, RequestVote rule 1: refuse a request from an older term.
own-repeated-vote = n1 refused a repeated request from the candidate that it had voted for. Figure 2, RequestVote rule 2: grant the vote again, because the first reply may have been lost.
own-stale-leader = n1 was in term 100, but accepted an AppendEntries from term 50. Figure 2, AppendEntries rule 1: refuse a request from an older term.
own-consistency-check = n1 had three entries of term 100, but accepted an AppendEntries whose previous entry was entry { $index } of term { $term }. Figure 2, AppendEntries rule 2: refuse unless your log has that entry, even for a heartbeat.
own-refused-but-stored = n1 refused an AppendEntries, but later confirmed that it has the entry. Figure 2, AppendEntries rule 2: after refusing, leave the log unchanged.
own-duplicate-append = n1 received entries 1 and 2 twice, and then confirmed that it has an entry 4. Figure 2, AppendEntries rule 4: append only entries that are not already in the log.
own-late-append = after acknowledging entries 1 to 3, n1 received a delayed AppendEntries with only entry 1, and dropped entries that it had acknowledged. Figure 2, AppendEntries rule 3: delete entries only when one conflicts.
own-conflict = n1 accepted a new entry 2 that conflicts with its existing entry 2, but its log does not end with the new entry. Figure 2, AppendEntries rule 3: delete the conflicting entry and all that follow it.
own-up-to-date-term = n1's last entry was from term 100, but it voted for a candidate with a longer log that ends in term 50. Section 5.4.1: compare the last terms first, and the lengths only if those are equal.
own-up-to-date-length = n1 had three entries of term 100, but voted for a candidate that has only one. Section 5.4.1: if the last terms are equal, the candidate's log must be at least as long as yours.
own-newer-log-refused = n1 refused a candidate whose log is shorter but ends in a later term. Section 5.4.1 treats the candidate's log as more up to date. Refusing is fine only if n1 ignores candidates while it has a leader.
own-majority-vote = n1 acted as leader although no peer had voted for it. Figure 2, Candidates: become leader only with votes from a majority.
own-new-election = n1's election had no result, but it did not start another within 15 s. Figure 2, Candidates: when the election timeout expires, start a new election.
own-timer-reset = for 15 s, n1 received only requests from an older term, but never started an election. Figure 2, Followers: reset the election timer only when you hear from the current leader, grant a vote or start an election.
own-stale-vote = n1 counted a delayed vote from its previous election and became leader. Figure 2, Candidates: a vote counts only for the term in which it was requested.
own-duplicate-vote = in a cluster of five, n1 received n2's vote twice and became leader. Figure 2, Candidates: count each server's vote once.
own-step-down = n1 received a reply with a higher term, but kept acting as leader. Figure 2, All Servers: on any request or response with a higher term, become a follower.
own-majority-commit = n1 confirmed a write that no follower had acknowledged. Figure 2, Leaders: respond only after a majority has stored the entry.
own-follower-commit = a new leader confirmed only entry 1 of n1's log, but n1 committed its old entries 2 and 3. Figure 2, AppendEntries rule 5: commitIndex is at most the index of the last entry that the message covers.
own-match-index = n2 acknowledged only the first of two writes, but n1 confirmed the second as well. Figure 2, Leaders: set matchIndex from the request that was answered, not from the current log or nextIndex.
own-old-term-commit = n1 committed entries of an earlier term because a majority stores them. A later leader can still overwrite them (Figure 8). Figure 2, Leaders: count replicas only for entries of the current term.
own-stale-ack = n1 confirmed a write after receiving only a delayed acknowledgement from an earlier term. The acknowledged entries had since been replaced. Section 5.1: ignore replies from an older term.
own-apply-once = n1 applied a compare-and-set more than once. Figure 2, All Servers: increment lastApplied, and apply each entry exactly once.
own-repeated-reply = n1 answered one request several times. Check that it applies each entry only once.
own-persist-vote = n1 voted for n3 in term 200, restarted, and then voted for n2 in the same term. Figure 2, State: store currentTerm and votedFor before responding.
own-persist-log = n1 acknowledged three entries, restarted, and no longer had them. Figure 2, State: store the log before responding.

# Cluster runs
own-election-safety = { $first } and { $second } both acted as leader in term { $term }. Figure 3, Election Safety: each term has at most one leader.
own-leader-completeness = entry { $index } was committed with term { $committed }, but { $node }, the leader of term { $term }, has an entry of term { $found } there. Figure 3, Leader Completeness: every later leader has all committed entries.
own-linearizable-read = a client read { $value } from key { $key } at { $node }, but earlier operations had already set the key to { $possible }, and no concurrent write explains the result. Section 8: reads must be linearizable.
own-linearizable-cas = { $node } accepted a compare-and-set that expected { $value } for key { $key }, but earlier operations had already set the key to { $possible }. Section 8: operations must be linearizable.
own-no-progress = three nodes on a fault-free network did not complete the clients' writes within 30 s. The nodes must elect a leader and store the data themselves; Maelstrom's lin-kv service is not available.
own-no-progress-in-majority = one node was cut off, and the other two did not complete the clients' writes within 30 s. Section 2: a connected majority must stay available.
own-no-progress-after-faults = the faults had ended, but the cluster did not complete the clients' writes within 30 s. Figure 2, Leaders: retry AppendEntries, and decrease nextIndex after a refusal.

# The guide of `terrarium raft watch`
own-guide-brief = n1 to n3 run your node. Try `lab client n1 SET x 5`, `lab kill n1` or `lab cut n1 n2,n3`.
own-guide =
    n1, n2 and n3 run your node. Their roles and logs are inferred from their messages. Send a request to the leader:

    `lab client n1 SET x 5`

    Cause a fault, then repair it:

    `lab kill n1`
    `lab start n1`
    `lab cut n1 n2,n3`
    `lab heal`

own-starter-here = Write your node in { $file }. To test it, run: { $command }
own-stage-passed = The selected stage passed (seed { $seed }). Omit --stage to run all stages.
own-moment-inside = To replay the failure, open another terminal in this folder and run: terrarium demo --from { $file }
