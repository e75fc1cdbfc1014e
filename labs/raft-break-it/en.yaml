title: 'Raft: break it'
about: |
  Raft has several rules that look fussy until you see what happens without them. In this lab you
  switch off six rules, one at a time, and cause the failure that each rule prevents. Then you
  switch the rule on and watch the same schedule end safely.

  A monitor checks the five safety properties in Figure 3 of the Raft paper, and the answers that
  clients get. It names any property that is violated. Do the two other Raft labs first.
steps:
  one-vote-off:
    title: Vote twice
    goal: |
      A node votes for at most one candidate in each term. Switch that rule off and elect **two
      leaders in one term**.

      Time is frozen, so you decide what happens. `lab step n1 timer` lets n1 time out.
      `lab exchange n1 n2,n3` delivers the messages from n1 to n2 and n3, and their replies. The
      messages from n1 to the other nodes are lost.
    do:
      - Switch the rule off on all nodes.
      - Let n1 time out and win the votes of n2 and n3.
      - Let n5 time out and ask n3 and n4 for their votes.
    hints:
      - A candidate needs three votes, including its own. Count the votes of n1 and of n5.
    debrief: |
      n3 voted for both candidates, so each had three votes. This violates **Election Safety**: at
      most one leader can be elected in a term. Both leaders have now created an entry with index 1
      and term 1, and nothing distinguishes their future entries either.

      Press Esc and then `v` to rewind to the violation, and then `y` to see its causes.
    says:
      two-leaders: Two nodes are elected in the same term.
      rule-was-on: The rule was still on, so it prevented the failure. Switch the rule off first.
    predict:
      leaders:
        ask: >-
          n1 asks n2 and n3 for votes, and n5 asks n3 and n4. With the rule off, how many leaders
          does term 1 have?
        options:
          '0': '0'
          '1': '1'
          '2': '2'
        because: n3 votes twice, so both candidates reach a majority.

  one-vote-on:
    title: One vote per term
    goal: |
      This is a new cluster, and the rule is still off. Switch it on, and run the same schedule.
    do:
      - Switch the rule on again.
      - Let n1 time out and win the votes of n2 and n3.
      - Let n5 time out and ask n3 and n4 for their votes.
    hints:
      - n3 has already voted in term 1. Which other nodes vote for n5?
    debrief: |
      Any two majorities of a cluster share at least one node. Here that node is n3. Because it
      votes only once in a term, only one candidate can win the term.
    says:
      refused: With the rule on, a node refuses a second vote in the same term.
      safe: No safety property is violated.
      rule-was-off: >-
        A safety property was violated, because a rule was still off. Switch the rule on first.
    predict:
      votes:
        ask: If n5 asks n3 and n4, how many votes does it get, including its own?
        options:
          '1': '1'
          '2': '2'
          '3': '3'
        because: n3 refuses, so n5 has only its own vote and that of n4.

  save-vote-off:
    title: Forget a vote
    goal: |
      A node stores its vote on disk before it replies. Switch that rule off, so that the vote is
      only in memory. Then use a **restart** to elect two leaders in one term.
    do:
      - Switch the rule off on all nodes.
      - Let n1 time out and win the votes of n2 and n3.
      - Restart n3, which has voted for n1.
      - Let n5 time out and ask n3 and n4 for their votes.
    hints:
      - n3 stores a new term as soon as it sees one. Only the vote is not stored.
    debrief: |
      n3 never knowingly voted twice: after the restart, it believed that it had not voted in
      term 1. A crash must not erase a vote, which is why Figure 2 of the paper lists `votedFor` as
      persistent state.
    says:
      two-leaders: A node votes again after a restart, and two nodes win the same term.
      rule-was-on: The rule was still on during the election. Switch the rule off first.
      no-restart: The voter still had its vote in memory. Restart it between the two elections.
    predict:
      remembers:
        ask: n3 votes and then restarts. With the rule off, what does it remember?
        options:
          both: its term and its vote
          term: only its term
          nothing: nothing
        because: The term was on disk, but the vote was only in memory.

  save-vote-on:
    title: Store the vote
    goal: |
      Switch the rule on, and run the same schedule, including the restart.
    do:
      - Switch the rule on again.
      - Let n1 time out and win the votes of n2 and n3.
      - Restart n3, which has voted for n1.
      - Let n5 time out and ask n3 and n4 for their votes.
    hints:
      - A node can crash at any moment, including just after it has sent its reply.
    debrief: |
      n3 read its vote from disk and refused n5. Each vote costs one write to disk, and the reply
      must wait for that write.
    says:
      refused: With the rule on, a restarted node refuses a second vote in the same term.
      safe: No safety property is violated.
      rule-was-off: >-
        A safety property was violated, because a rule was still off. Switch the rule on first.
    predict:
      when:
        ask: When must a vote reach the disk?
        options:
          before: before the reply
          after: soon after the reply
          shutdown: at shutdown
        because: Otherwise a crash could erase a vote that a candidate has already counted.

  up-to-date-off:
    title: Elect a stale node
    goal: |
      A node refuses to vote for a candidate whose log is behind its own. Switch that rule off and
      **lose a committed write**.

      n1 is the leader. `lab send …` gives a request to a node without waiting for the reply.
    do:
      - Switch the rule off on all nodes.
      - Commit a write on n1, n2 and n3. The client gets OK.
      - n5 lacks the write. Let it ask n3 and n4 for their votes.
      - Let the new leader send its entries to n3 and n4.
    hints:
      - A leader makes the logs of its followers equal to its own. It never takes entries from them.
    debrief: |
      n5 became the leader without a committed entry, which violates **Leader Completeness**. It
      then committed its no-op, the empty entry of a new leader, at the same index. Two nodes have
      now applied different entries at index 2, which violates **State Machine Safety**. The client
      got OK, but its write is gone.
    says:
      lost: A leader without an acknowledged write commits another entry in its place.
      rule-was-on: The rule was still on, so it prevented the failure. Switch the rule off first.
    predict:
      survives:
        ask: >-
          n3 has a committed write that n5 lacks. If n5 becomes the leader, does n3 keep the write?
        options:
          'yes': 'yes'
          'no': 'no'
        because: A follower removes any entry that conflicts with the leader's log.

  up-to-date-on:
    title: Compare the logs
    goal: |
      Switch the rule on, and let the same stale node stand for election.
    do:
      - Switch the rule on again.
      - Commit a write on n1, n2 and n3. The client gets OK.
      - Let n5 time out and ask n3 and n4 for their votes.
    hints:
      - Compare the log of n5 with the logs of n3 and n4.
    debrief: |
      A committed entry is on a majority, and a candidate needs the votes of a majority. At least
      one voter therefore has the entry, and that voter refuses any candidate that lacks it.
    says:
      refused: With the rule on, a candidate that lacks an acknowledged write is refused.
      safe: No safety property is violated.
      rule-was-off: >-
        A safety property was violated, because a rule was still off. Switch the rule on first.
    predict:
      refuses:
        ask: The write is on n1, n2 and n3. If n5 asks n3 and n4 for votes, which node refuses?
        options:
          n3: only n3
          n4: only n4
          both: both
        because: The log of n3 is ahead of that of n5. The log of n4 is not.

  consistency-off:
    title: Let the logs diverge
    goal: |
      A follower accepts new entries only if its previous entry has the same term as the leader's
      previous entry. Switch off this **consistency check**, and make two logs end in the same entry
      although they differ before it.
    do:
      - Switch the rule off on all nodes.
      - n1 copies a write only to n2.
      - n1 crashes.
      - n5 wins term 3 and commits its no-op at the same index.
      - n3 wins term 4 and sends its entries to n2 and n4.
    hints:
      - >-
        n3 sends only its new entry, index 3. Without the check, n2 has no reason to look at index
        2.
    debrief: |
      n2 appended index 3 after a write that was never committed. This violates **Log Matching**:
      logs that share an entry must be identical up to that entry. The leader believes that n2 has
      its whole log, so it will never repair index 2, and n2 will apply the wrong entry.
    says:
      diverged: Two logs share an entry but differ before it.
      rule-was-on: The rule was still on, so it prevented the failure. Switch the rule off first.
    predict:
      entry:
        ask: >-
          n2 has an old write at index 2, where the leader has a no-op. With the rule off, which
          does n2 end up with?
        options:
          write: the old write
          no-op: the no-op
        because: n2 accepts index 3 without comparing index 2.

  consistency-on:
    title: Check the previous entry
    goal: |
      Switch the rule on, and run the same schedule. Watch index 2 in the log of n2.
    do:
      - Switch the rule on again.
      - n1 copies a write only to n2.
      - n1 crashes.
      - n5 wins term 3 and commits its no-op at the same index.
      - n3 wins term 4 and sends its entries to n2 and n4.
    hints:
      - The leader must find the last index at which the two logs agree.
    debrief: |
      n2 rejected the first message, because its entry at index 2 had another term. The leader went
      back one entry, and n2 replaced the old write. That write was never acknowledged, so no client
      was misled.
    says:
      repaired: With the rule on, a follower rejects entries and then replaces a conflicting entry.
      safe: No safety property is violated.
      rule-was-off: >-
        A safety property was violated, because a rule was still off. Switch the rule on first.
    predict:
      repair:
        ask: What does a leader do when a follower rejects its entries?
        options:
          earlier: retries from an earlier index
          copy: copies the follower's log
          drop: ignores the follower
        because: The leader goes back until the logs agree, and sends everything after that point.

  figure-8-off:
    title: Figure 8
    goal: |
      A leader never commits an entry of an **earlier term** just because a majority has it. It
      appends a no-op of its own term, and commits both together.

      Switch that rule off, so that a new leader appends no no-op and simply counts copies. Then
      play out parts (a) to (d) of Figure 8 in the Raft paper. Watch index 2.
    do:
      - Switch the rule off on all nodes.
      - (a) n1 copies a write only to n2.
      - (b) n1 crashes.
      - (b) n5 wins term 3 with the votes of n3 and n4.
      - (b) n5 accepts another write, and crashes before copying it.
      - (c) n1 restarts and times out twice, which makes it a candidate in term 4.
      - (c) n1 wins, copies its log to n3, commits the old write, and crashes.
      - (d) n5 restarts and becomes a candidate in term 5.
      - (d) Let n5 talk to n2, n3 and n4 for four round trips.
    hints:
      - >-
        A voter compares the terms of the last entries. The last entry of n5 has term 3, and the
        committed write has term 2.
    debrief: |
      In (c), the write of term 2 was on three nodes, and n1 committed it. In (d), n5 still won a
      fair election, because its last entry had term 3. It then overwrote the committed write.

      An entry on a majority is therefore not safe yet. It is safe only when no node that lacks it
      can win an election.
    says:
      overwritten: A later leader commits another entry in place of a committed one.
      only-this-rule: Voters still compare logs.
      rule-was-on: The rule was still on during the election. Switch the rule off first.
      other-rule: >-
        You also switched off `up-to-date`. Figure 8 happens although every voter compares logs.
    predict:
      wins:
        ask: >-
          A write of term 2 is on three nodes. n5 has an entry of term 3 instead. Can n5 still win
          an election?
        options:
          'yes': 'yes'
          'no': 'no'
        because: The last entry of n5 has the later term, so its log counts as more up-to-date.

  figure-8-on:
    title: Figure 8, safely
    goal: |
      Switch the rule on, and run the same schedule. It now ends as part (e) of Figure 8. Watch what
      n1 copies in (c).
    do:
      - Switch the rule on again.
      - (a) n1 copies a write only to n2.
      - (b) n1 crashes.
      - (b) n5 wins term 3 with the votes of n3 and n4.
      - (b) n5 accepts another write, and crashes before copying it.
      - (c) n1 restarts and times out twice, which makes it a candidate in term 4.
      - (c) n1 wins, copies its log to n3, commits the old write, and crashes.
      - (d) n5 restarts and becomes a candidate in term 5.
      - (d) Let n5 talk to n2, n3 and n4 for four round trips.
    hints:
      - Look at the last entry of n2 and of n3 after (c). Which term does it have?
    debrief: |
      n1 committed the old write only together with its no-op of term 4. A majority then had a log
      that ends in term 4, and n5, whose log ends in term 3, could not win. Had n1 crashed before
      copying the no-op, n5 could have overwritten the write, but the write would not have been
      committed.
    says:
      refused: With the rule on, the earlier leader is refused after a later leader has committed.
      safe: No safety property is violated.
      rule-was-off: >-
        A safety property was violated, because a rule was still off. Switch the rule on first.
    predict:
      why:
        ask: With the rule on, why do n2 and n3 refuse n5 in (d)?
        options:
          longer: their logs are longer
          term: their last term is later
          committed: they know of the commit
        because: >-
          Their logs end in the no-op of term 4. Voters compare last terms, not commit indexes.

  confirm-leader-off:
    title: Read an old value
    goal: |
      Before a leader answers a read, it checks with a majority that it is still the leader. Switch
      that rule off, and get an **old value** from a leader that has been replaced.
    do:
      - Switch the rule off on all nodes.
      - Commit the value {first} on all nodes.
      - n5 wins term 3. n1 and n2 do not hear of it.
      - Commit the value {second} through n5.
      - Read from n1, which still considers itself the leader.
    hints:
      - No message of term 3 has reached n1. What does its own state say?
    debrief: |
      The logs are fine, and all five properties of Figure 3 hold. But a write set {key} to {second}
      and was acknowledged, and a later read returned {first}. This violates **linearizability**: a
      read must see every write that was acknowledged before the read began.
    says:
      stale: A read misses a write that was acknowledged before it.
    predict:
      value:
        ask: >-
          The old leader wrote {first}, and then the new leader wrote {second}. With the rule off,
          what does the old leader return?
        options:
          old: '{first}'
          new: '{second}'
          none: no answer
        because: n1 does not know that it was replaced, and answers from its own state.

  confirm-leader-on:
    title: Confirm before reading
    goal: |
      Switch the rule on, and run the same schedule. This time n1 does not answer at once, so
      continue until its client gets a reply.
    do:
      - Switch the rule on again.
      - Commit the value {first} on all nodes.
      - n5 wins term 3. n1 and n2 do not hear of it.
      - Commit the value {second} through n5.
      - Read from n1, which still considers itself the leader.
      - Let n1 ask n2 and n3 whether it is still the leader.
      - Let n5 reach n1, which forwards the read to it.
    hints:
      - >-
        Every majority includes a node that knows of term 3. A follower forwards requests to its
        leader.
    debrief: |
      n1 asked a majority, learned of term 3 from n3, and stepped down. The new leader then served
      the read. A correct read costs one round of heartbeats.

      *On a real machine*, etcd reads in this way by default. `etcdctl get --consistency=s` skips
      the check, and may return an old value.
    says:
      fresh: >-
        With the rule on, the old leader steps down, and the new leader serves its client's read.
      safe: No safety property is violated.
      rule-was-off: >-
        A safety property was violated, because a rule was still off. Switch the rule on first.
    predict:
      value:
        ask: With the rule on, and once messages flow again, what does the old leader's client get?
        options:
          old: '{first}'
          new: '{second}'
          none: no answer
        because: n1 steps down and forwards the read to n5.
