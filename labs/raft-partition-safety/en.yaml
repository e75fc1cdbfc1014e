title: 'Raft: partition and safety'
asks: Simulate a scenario of the Raft protocol and describe how it is handled
explain: >-
  Describe your own run. What happened on each side while the network was partitioned? Which entry
  was discarded after the network was repaired, and why is that safe?
about: |
  A network partition splits a cluster into groups that cannot reach each other. This lab shows why
  Raft stays correct. You will separate two nodes from the other three. A write to the minority will
  stall and be overwritten, and a candidate with an outdated log will lose an election. The last
  step covers the subtlest rule of the paper: a leader never commits an entry from an earlier term
  just because a majority has it.

  As in the previous lab, a node's **log** is its ordered list of writes, and a **term** is the
  number of an election.

steps:
  partition:
    title: Split the network
    goal: |
      Split the network in two, with the leader, {leader}, on the **smaller** side: alone or with
      one follower.

      A cut link drops messages silently, so no node is notified. Watch what the larger side does,
      and whether {leader} notices the partition.
    do:
      - Cut every link between the two sides.
    hints:
      - The larger side no longer receives heartbeats. How many votes can that side cast?
      - No message from the larger side reaches {leader}, so {leader} cannot learn of a newer term.
    debrief: |
      There are two leaders, but in **different terms**. Raft guarantees at most one leader *per
      term* (Election Safety). The old leader is harmless, because it cannot commit anything without
      a majority.

      *On a real machine*, a firewall rule drops packets just as silently:
      `iptables -A INPUT -s ADDRESS -j DROP`. In etcd, which uses Raft,
      `etcdctl endpoint status --cluster -w table` shows the leader and the term.
    says:
      two: Two nodes consider themselves the leader, in different terms.
      heard-of-it: >-
        {leader} is no longer a leader: it restarted, or it heard of the new leader over a link that
        was not cut yet. Cut all the links with a single command.
      other-sides: >-
        {leader} can still reach at least two other nodes, so it either keeps its majority or hears
        of the new leader. Leave at most one follower on the same side as {leader}.
      too-small: >-
        No three nodes can reach each other, so no leader can be elected. Reconnect three followers.
      one-way: You cut only one direction. To cut both directions, name two groups of nodes.
    predict:
      old:
        ask: >-
          If {leader} is cut off from most of the other nodes, does it still consider itself the
          leader?
        options:
          'yes': 'yes'
          'no': 'no'
        because: The old leader sees no higher term, so it does not step down.
      side:
        ask: Which side can elect a new leader?
        options:
          smaller: the side with fewer nodes
          larger: the side with more nodes
          both: both sides
          none: neither side
        against: An election needs three votes. Count the nodes on each side.
        because: An election needs three votes, and only the larger side has three nodes.

  two-writes:
    title: A write on each side
    goal: |
      Write to both leaders: the old one, {leader:2}, and the new one, {leader}.

      {leader:2} is in the minority, and {leader} is in the majority. Compare the logs. Which nodes
      have each write, and which write is committed?
    do:
      - Write to the old leader, and give up after 3 seconds.
      - Write to the new leader.
    hints:
      - >-
        The old leader also appends the entry to its log, and sends the entry to every reachable
        follower.
      - How many nodes are in the minority?
    debrief: |
      The minority's entry is in two logs but is **not committed**, and the client that wrote it got
      no OK. The majority's entry is committed.

      The same log index now holds two different entries: the stalled write, and the new leader's
      empty entry (no-op). The two entries have different terms. Note that a timeout is neither
      success nor failure: the client does not know the outcome.
    says:
      no-ok: The write to {leader:2} is not committed, and the client got no OK.
      hangs: A write to {leader:2} is in two logs, but not in the log of {leader}.
      hangs-saw: No write to {leader:2} is stalled in the minority's logs yet.
      commits: A write to {leader} is committed.
      commits-saw: '{leader} has not committed a write yet.'
      healed-already: >-
        There are no longer two leaders to compare: the network was repaired, or one leader is down.
    predict:
      answered:
        ask: Will a client that writes to the old leader get an OK?
        options:
          'yes': 'yes'
          'no': 'no'
        because: An OK requires a majority, which the old leader cannot reach.
      copies:
        ask: How many logs will contain the write to {leader:2}?
        against: Count the old leader and the nodes that it can still reach.
        because: The write is in the logs of the old leader and of the follower on its side.

  heal:
    title: Repair the network
    goal: |
      Repair the network, and watch the log of the old leader, {leader:2}.

      Each side has one write. The write to {leader:2} is not committed, but the write to {leader}
      is committed.
    do:
      - Repair every link.
    hints:
      - When the two leaders can reach each other again, whose term is higher?
      - Raft overwrites only entries that are not committed.
    debrief: |
      The old leader sees a higher term and steps down. Its last entry conflicts with the new
      leader's entry at the same index, so the old leader **deletes the conflicting entries** and
      copies the new leader's entries (§5.3).

      The deleted entry was never committed and no client got an OK for it, so no guarantee is
      broken. A committed entry is never deleted (Leader Completeness).
    says:
      stepped-down: '{leader:2} sees a higher term and steps down.'
      stepped-down-saw: '{leader:2} has not stepped down yet.'
      overwritten: '{leader:2} deletes its conflicting entries and copies the new leader''s log.'
      overwritten-saw: '{leader:2} has not deleted anything from its log yet.'
      overwritten-look: '`lab log {leader:2}` shows the old leader''s log.'
      killed-it: You killed {leader:2}. That node has to be running in order to step down.
      one-way: >-
        The links are repaired in only one direction, so the two leaders still cannot communicate.
    predict:
      stays:
        ask: After the network is repaired, is the uncommitted write still in the old leader's log?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          The entry is uncommitted and conflicts with the new leader's log, so it is overwritten.
      why:
        ask: The two leaders can reach each other again. Which one steps down?
        options:
          older: the one with the older entry
          term: the one with the lower term
          vote: both, and there is a new election
        against: The leaders compare a number that every message carries.
        because: >-
          Every message carries a term. A node that sees a higher term immediately becomes a
          follower, whatever its role.

  stale-log:
    title: A candidate with an outdated log
    goal: |
      **Hold** all the messages of one follower, so that it misses a write. Then release the
      messages, and see whether the other nodes vote for that follower.

      While the follower is isolated, it receives no heartbeats, so its election timer expires.
      You can also isolate the follower by cutting its links.
    do:
      - Hold all messages to and from {follower:1}.
      - Write a value that the follower will miss.
      - Once the follower is a candidate, release the messages.
    hints:
      - A RequestVote contains the length of the candidate's log and the term of its last entry.
      - The candidate has the highest term, but a high term alone does not win votes.
    debrief: |
      A voter compares the two logs: first by the **term of the last entry**, and then by **length**
      (§5.4.1). The voter rejects a candidate whose log is less up to date than the voter's own.

      A committed entry is on a majority, and winning an election takes a majority. The two
      majorities overlap, so a node that lacks a committed entry cannot become the leader. Note that
      the candidate's high term still made the old leader step down.
    says:
      refused: A candidate is refused a vote because its log lacks a committed entry.
      refused-saw: No node has rejected a candidate for an outdated log yet.
      held-the-leader: >-
        You are holding the messages of the leader, {leader}, so no node hears from the leader. Hold
        one follower's messages instead.
      too-early: >-
        {saw:who} caught up before its timer expired, so it never asked for votes. Hold that node's
        messages and write again. Release the messages only after the node has become a candidate.
      not-behind: >-
        A candidate got a vote, so its log was up to date. Write while the follower's messages are
        held, and release the messages once the follower is a candidate.
    predict:
      vote:
        ask: The isolated node asks for votes in a higher term. Will any other node grant its vote?
        options:
          'yes': 'yes'
          'no': 'no'
        because: The isolated node's log lacks a committed entry.
      compared:
        ask: What does a voter compare first, to decide whose log is more up to date?
        options:
          length: the length of the log
          last-term: the term of the last entry
          commit: commitIndex
        against: The value that you chose is either not in a RequestVote, or is not compared first.
        because: >-
          The term of the last entry comes first. The length decides only if the terms are equal, as
          they were in this step. Length alone is unreliable, because a long log might consist of
          entries that an old leader never committed.

  old-term:
    title: An entry from an earlier term
    goal: |
      Elect a new leader by hand, and check whether the old leader's last entry is committed
      (§5.4.2, Figure 8).

      The old leader sent `SET {key} {lost}` to every node, and crashed before it received a reply.
      All four running nodes **have** the entry, but it is not committed. Time is frozen.
    do:
      - Make the timer of {follower:1} expire.
      - Deliver the oldest message. Repeat until there is a leader.
      - Compare the columns COMMIT and LAST. Every running node has the entry, but is it committed?
      - Let time run, and watch when COMMIT advances.
    hints:
      - A new leader starts by appending an empty entry of its own term.
      - An entry from an earlier term is not committed just because a majority has it.
    debrief: |
      A leader commits an entry by counting the entry's copies only if the entry is from **the
      leader's own term**. Once such an entry is committed, all earlier entries are committed too.

      Figure 8 of the paper shows why. An old entry can be on a majority and still be overwritten by
      a leader whose last entry has a higher term. Once the new leader's own entry is on a majority,
      no node that lacks the old entry can be elected.

      You have now tested the core of Raft: elections, replication, and the rules for voting and
      committing. The paper also covers snapshots and membership changes.
    says:
      by-hand: A node was elected while time was frozen.
      by-hand-saw: No node has been elected while time was frozen.
      by-hand-look: >-
        `lab step {follower:1} timer` creates a candidate, which then needs two more votes.
      by-itself: >-
        With time running, the nodes elect a leader and commit too quickly for you to observe. Elect
        the leader by hand first.
      with-its-own: >-
        The new leader commits an entry of its own term, which also commits the old entry.
      with-its-own-saw: No new leader has committed an entry of its own term yet.
      with-its-own-look: '`lab status` shows the COMMIT column.'
      look-then-thaw: >-
        Look at the state now: there is a leader, every running node has the entry, and COMMIT has
        not advanced. Then let time run.
      still-frozen: Time is still frozen. Once there is a leader, resume time with `lab thaw`.
    predict:
      committed:
        ask: >-
          When the new leader is elected, the old entry is in four logs. Is the entry committed at
          that moment?
        options:
          'yes': 'yes'
          'no': 'no'
        because: >-
          The entry is from an earlier term, so being stored on a majority is not enough to commit
          it.
      waits-for:
        ask: What must happen before the new leader commits the old entry?
        options:
          old-entry: the old entry reaches a majority
          own-entry: an entry of the new term reaches a majority
          all: the old entry reaches all five nodes
        against: >-
          A leader does not commit an entry from an earlier term by counting that entry's copies.
        because: Committing an entry of the leader's own term also commits every earlier entry.
