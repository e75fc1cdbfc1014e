title: 'Raft: election and replication'
asks: Simulate a scenario of the Raft protocol and describe how it is handled
explain: >-
  Describe your own run. How was a leader elected? Which stages did a write go through between the
  client's request and the OK? Name the nodes and the terms.
about: |
  Data on a single machine is lost when that machine fails. Copies on five machines are safer, but
  the machines must then agree on what was written and in which order, even while some of them fail.
  This problem is called consensus, and Raft is an algorithm that solves it.

  In this lab, five real Raft processes run on your computer. You will see how they elect a leader,
  what happens when the leader fails, and how a write is replicated. Time runs at least 25 times
  slower than normal, so that you can follow each message.

steps:
  meet:
    title: Meet the five nodes
    goal: |
      Find the leader, then write to a node that is **not** the leader. Watch where {follower:1}
      sends your request.

      Each node keeps a **log**: a numbered list of all writes. One node, the **leader**, decides
      the order of the writes, and the **followers** copy its log. Raft numbers its elections, and
      the current number is called the **term**.
    do:
      - Write a value.
    hints:
      - A follower does not handle writes itself, but it knows which node is the leader.
      - The diagram shows the role of every node.
    debrief: |
      A client may contact any node. A follower **forwards** the request to the leader. Because a
      single node decides the order of writes, all five logs can be identical.

      *In a real cluster*, a client is given several addresses and tries the next one when a node
      does not answer. These nodes speak the Redis protocol, so `redis-cli -h {follower:1}` works
      too.
    says:
      forwarded: >-
        A follower receives a write, forwards it to the leader, and returns the reply to the client.
      forwarded-saw: No write through a follower has been answered yet.
      forwarded-look: '`lab client {follower:1} SET {key} {value}` writes through a follower.'
      asked-the-leader: >-
        You wrote directly to the leader, {leader}, so nothing was forwarded. Write to a follower
        instead.
    predict:
      leader:
        ask: Which node is the leader now?
        against: The other nodes do not follow the node that you chose.
        because: All the other nodes report this node as their leader.

  candidacy:
    title: follower → candidate → leader
    goal: |
      All five nodes have just restarted as followers, and time is frozen. Let time run, and watch
      one of them become the leader.

      Each follower has an **election timer** of random length. When its timer expires, the node
      becomes a **candidate**: it starts a new term, votes for itself, and asks the others for their
      votes.

      Most steps start with a new cluster, so earlier writes are gone. The votes that you see now
      are left from the previous election, because nodes store their votes on disk.
    do:
      - Let time run.
    hints:
      - Nothing happens while time is frozen.
      - A majority is more than half of all five nodes.
    debrief: |
      You have seen a complete election (§5.2 of the Raft paper, Ongaro and Ousterhout 2014). A
      timer expires; the node increments its term, votes for itself and sends RequestVote to all the
      others; with the votes of a **majority**, it becomes the leader.

      The timers are random so that one node usually times out well before the others, and a single
      round is enough.
    says:
      won: A node becomes a candidate, receives votes, and becomes the leader of that term.
      won-saw: No node has been elected yet.
      still-frozen: Time is still frozen, so no timer can expire.
    predict:
      votes:
        ask: In a cluster of five nodes, how many votes does a candidate need, including its own?
        against: A candidate needs just over half of the five votes.
        because: >-
          A candidate needs its own vote and two more. Any two majorities share a node, and a node
          votes only once per term, so a term never has two leaders.

  heartbeat:
    title: Heartbeats and vote requests
    goal: |
      **Cut** the link from {leader} to {follower:1}, and see what {follower:1} sends when its
      election timer expires.

      A **heartbeat** is a periodic message that resets a follower's timer. It is enough to cut this
      one direction: {leader} can still hear {follower:1}.
    do:
      - Cut the link from {leader} to {follower:1}, in this direction only.
      - Once {follower:1} is a candidate and {leader} has stepped down, repair the link.
    hints:
      - A heartbeat is an AppendEntries message without any entries.
      - If a node believes that the leader has failed, what does it need from the other nodes?
    debrief: |
      A follower only **replies**. Only the leader sends AppendEntries, including heartbeats, and
      only candidates send RequestVote.

      A follower that hears nothing starts an election in a higher term. The old leader steps down
      as soon as it sees that term (§5.1), even though the old leader was working correctly.
    says:
      silenced: >-
        A follower gets no heartbeats from {leader}, times out and becomes a candidate. {leader}
        sees the higher term and steps down.
      silenced-saw: No follower has timed out and made {leader} step down yet.
      silenced-look: >-
        Cut the link with `lab cut --from {leader} --to {follower:1}`, then wait a few seconds.
      wrong-direction: >-
        You cut the opposite direction, {follower:1} → {leader}, so {follower:1} still receives
        heartbeats.
      leads-no-more: >-
        {leader} is no longer the leader, so it sends no heartbeats that a cut could block. Keep all
        nodes running, and cut only one link.
      dead: You stopped a node. This step needs all nodes running, with only one link cut.
    predict:
      heartbeats:
        ask: Which nodes send heartbeats (AppendEntries)?
        options:
          leader: the leader
          follower: the followers
          candidate: a candidate
        against: Watch where the AppendEntries messages start.
        because: Every AppendEntries comes from the leader. Followers send AppendEntriesReply.
      votes:
        ask: Which nodes send RequestVote?
        options:
          leader: the leader
          follower: the followers
          candidate: a candidate
        against: Look at the role of the node that sends RequestVote.
        because: A node first becomes a candidate, and then asks for votes.

  kill-leader:
    title: Kill the leader
    goal: >-
      Kill the leader, {leader}, and watch the other four nodes. Whose timer expires first, and what
      is the new leader's term?
    do:
      - Kill the leader's process, as `kill -9` would.
    hints:
      - Four nodes can still elect a leader, because three votes are enough. It takes a few seconds.
      - >-
        Nothing notifies the followers that the leader has failed. They just stop receiving
        heartbeats.
    debrief: |
      Raft has no failure notifications. A follower only knows that it has heard nothing for too
      long.

      Every election starts a new term, so the new leader's term is always higher. When the old
      leader returns, it sees the higher term and knows that it has been replaced.
    says:
      too-few: Too few nodes are left. An election needs three of the five.
      only-paused: >-
        You paused {leader}, but its process still exists. This step asks you to kill the process.
      killed-a-follower: >-
        You killed a follower. The leader, {leader}, still sends heartbeats, so there is no
        election.
    predict:
      term:
        ask: Will the new leader's term be higher than the old leader's?
        options:
          'yes': 'yes'
          'no': 'no'
        because: The first thing that a candidate does is to increment its term.
      notice:
        ask: When do the other nodes notice that the leader has failed?
        options:
          at-once: immediately, when the connection breaks
          after-timeout: when their election timer expires
          told: when another node notifies them
        against: How could the followers distinguish a failed leader from a network problem?
        because: >-
          A broken connection does not prove that the leader has failed, because the network could
          be at fault.

  no-majority:
    title: Three of five are down
    goal: |
      Kill three of the five nodes, including the leader, and watch the terms of the other two.

      **Wait** until one of those two nodes has started two elections, then check the step. The
      check takes a few seconds, because it sends a write and waits for the reply.
    do:
      - Kill three processes, then wait.
    hints:
      - How many votes can two nodes cast, and how many does a majority need?
      - A majority is counted over **all** five nodes, not only the running ones.
    debrief: |
      A majority is counted over all five nodes. If only the reachable nodes counted, each side of a
      split network could elect its own leader.

      Two nodes can never collect three votes, so they keep starting elections, and a client gets an
      error instead of a false OK. **Raft would rather give no answer than a wrong one.**
    says:
      three-down: Three nodes are down, and there is no leader.
      three-down-saw: The number of stopped nodes is not three, or there is still a leader.
      refused: A write to one of the remaining nodes gets an error or no reply.
      refused-saw: Neither node is a candidate yet, or the write was accepted.
      refused-look: Wait until one of the two nodes is a candidate, then check again.
      again-and-again: A candidate is not elected, and tries again in a new term.
      again-and-again-saw: No candidate has tried twice yet.
      again-and-again-look: Keep waiting. Each round takes a few seconds.
      still-a-majority: >-
        The remaining nodes are still a majority, and {saw:who} is their leader. Kill that node too.
      one-sleeps: >-
        {saw:who} is paused, so only one node is running. This step needs two running nodes.
      one-left: Only one node is left. This step needs two running nodes.
      leader-lives: >-
        The leader is still running. It cannot commit anything, but it keeps its role because it has
        seen no higher term. Start one follower again, then kill the leader.
    predict:
      elect:
        ask: Three of five nodes are down. Can the other two elect a leader?
        options:
          'yes': 'yes'
          'no': 'no'
        because: An election needs three votes, and only two nodes can vote.

  split-vote:
    title: A split vote
    goal: |
      Cause an election that nobody wins, by starting **three** candidates in the same term.

      The old leader is down, four followers are left, and time is frozen. Each candidate votes for
      itself. At most how many votes can one candidate get?
    do:
      - Make the timer of {follower:1} expire.
      - Do the same for {follower:2}.
      - Do the same for {follower:3}.
      - Let time run, and watch the terms.
    hints:
      - A node has one vote per term, and three of the four votes are already cast.
      - After the split vote, nothing happens until a timer expires. Expect to wait a few seconds.
    debrief: |
      A split vote does no harm. The term ends without a leader, and the next timer to expire starts
      an election in a higher term.

      Each node picks a new random timeout every time, so split votes rarely repeat (§5.2). Avoiding
      repeated split votes is the purpose of the random timers.
    says:
      split: Several candidates run in one term and none wins. A later term has a leader.
      split-saw: There has not yet been a split vote followed by a successful election.
      one-won: >-
        A candidate got three votes and won, so the vote was not split. Make the timers of three
        nodes expire before you let time run.
      still-frozen: >-
        Time is still frozen. Once no candidate can get three votes, resume time with `lab thaw`.
    predict:
      next:
        ask: What happens after a split vote?
        options:
          same-term: the nodes vote again in the same term
          higher-term: a timer expires, and they vote in a higher term
          never: the cluster is stuck
        against: A vote cannot be changed within its term, and the timers keep running.
        because: A vote cannot be changed within its term, so a new term is needed.

  another-wins:
    title: Losing an election
    goal: |
      Start **two** candidates in the same term, and let one of them get the votes of both remaining
      nodes.

      The old leader is down, and time is frozen. Watch the loser: what does it receive from the
      winner, and what role does it take?
    do:
      - Make the timer of {follower:1} expire.
      - Do the same for {follower:2}, in the same term.
      - Deliver the oldest message. Repeat until one candidate has the other two nodes' votes.
      - Let time run.
    hints:
      - A node votes for the candidate whose request arrives first.
      - >-
        A heartbeat carries the leader's term. If that term is at least the candidate's own, the
        election is over.
    debrief: |
      You have now seen all three outcomes for a candidate: it wins, nobody wins, or another node
      wins.

      If a candidate receives an AppendEntries whose term is **at least** as high as its own, the
      candidate accepts the sender as leader and becomes a follower. If the message's term is lower,
      the candidate rejects the message and stays a candidate (§5.2).
    says:
      returned: A candidate hears from the leader of its own term and becomes a follower again.
      returned-saw: No candidate has yielded to a winner yet.
      by-hand: While time is frozen, one candidate gets the votes of two other nodes.
      by-hand-saw: No candidate got the votes of two other nodes while time was frozen.
      no-rival: >-
        The winner had no rival in its term, or time resumed before the winner got its votes. Keep
        time frozen, make two timers expire, and deliver one candidate's requests.
      one-each: >-
        Each candidate got one vote besides its own, so neither can win. Deliver one candidate's two
        vote requests before any of its rival's.
      still-frozen: >-
        Time is still frozen. Once one candidate has the other two nodes' votes, resume time with
        `lab thaw`.
    predict:
      role:
        ask: >-
          A candidate receives an AppendEntries from a leader of the same term. What is its role
          afterwards?
        options:
          candidate: still a candidate
          follower: a follower
          leader: the leader
        against: How many leaders can one term have?
        because: A term has at most one leader, so this candidate can no longer win.

  write:
    title: The stages of a write
    goal: |
      Write to the leader, {leader}, while time is frozen, and deliver the messages one by one.
      Watch which reply commits the entry, and when the client gets its OK.

      A log entry is **committed** when it can no longer be lost. The entry is **applied** when a
      node executes the entry's command on its data. The paper calls that data the *state machine*.
    do:
      - Write in the background (`&`), because the reply comes later.
      - Deliver the oldest message. Repeat until the entry is committed.
    hints:
      - The leader's log counts as one copy. How many more copies make a majority of five?
      - 'Deliver two messages per follower: the leader''s request, then the reply.'
    debrief: |
      A write is appended to the leader's log, replicated to a **majority**, committed
      (commitIndex), applied to the state machine (lastApplied), and only then answered.

      It does not matter that some followers lack the entry, because the leader keeps resending the
      entry. The next AppendEntries informs the followers that the entry is committed.
    says:
      in-order: >-
        While time is frozen, the leader appends an entry, commits it and applies it, in that order.
      in-order-saw: No entry was committed while time was frozen.
      in-order-look: '`lab log {leader}` shows the leader''s log.'
      by-itself: >-
        Time is running, so the messages arrive too quickly for you to see which message commits the
        entry. Keep time frozen in this step.
      shell-waits: >-
        Your shell is waiting for the OK, which cannot arrive while time is frozen. Press Ctrl-C to
        continue; the entry stays in the log.
      on-its-way: >-
        {saw:who} is not the leader, so it forwards your write to {leader}. You must deliver the
        forwarded message too. If your shell is waiting, press Ctrl-C first.
    predict:
      copies:
        ask: >-
          When the leader commits the entry, how many copies of the entry does the leader know of,
          including its own?
        against: The leader commits as soon as a majority has the entry.
        because: >-
          The third copy makes a majority, and the leader commits immediately. The leader does not
          wait for the other two nodes.
      order:
        ask: Which order is correct?
        options:
          apply-first: apply → commit → reply
          commit-first: commit → apply → reply
          answer-first: reply → commit → apply
        against: An entry that is not committed may still be overwritten.
        because: >-
          An uncommitted entry may still be overwritten, so it must not be applied or acknowledged.

  lost-letter:
    title: A message is lost
    goal: |
      Write a value, drop the message that carries the entry to {follower:1}, and let time run.

      When does the client get its OK, and how does {follower:1} eventually get the entry?
    do:
      - Write in the background, because time is frozen.
      - Drop the message to {follower:1}.
      - Let time run.
    hints:
      - The reply to the client waits for a majority. Must the majority include {follower:1}?
      - The leader tracks how much of the log each follower has.
    debrief: |
      The reply to the client waits for a **majority**, not for the slowest node. The leader keeps
      resending missing entries to a follower that is behind, **even after the client has its
      reply**. Receiving the same AppendEntries twice is harmless.

      A client's retry is not always harmless, because the first request might already have been
      executed. Repeating `SET` changes nothing, but repeating `INCR` can increment the value twice.
    says:
      retried: >-
        An entry is lost on its way to a follower. The leader commits the entry anyway, and resends
        it to that follower.
      retried-saw: No lost entry has been committed and resent yet.
      retried-look: '`lab log {follower:1}` shows that follower''s log.'
      nothing-lost: >-
        Time is running, so messages arrive before you can drop one. Freeze time, then write.
      shell-waits: >-
        Your shell is waiting for the OK, which cannot arrive while time is frozen. Press Ctrl-C to
        continue; the entry stays in the log.
      on-its-way: >-
        {saw:who} is not the leader, so it forwards your write to {leader}. You must deliver the
        forwarded message too. If your shell is waiting, press Ctrl-C first.
      still-frozen: >-
        Time is still frozen. Once you have dropped the message, resume time with `lab thaw`.
    predict:
      waits:
        ask: >-
          One follower lacks the entry. Which nodes must have the entry before the client gets its
          OK?
        options:
          all: all five nodes
          majority: a majority
          slowest: the slowest node
        against: >-
          If the leader waited for the nodes that you chose, one slow node could stall the whole
          cluster.
        because: >-
          The entry is committed and acknowledged as soon as a majority has it. One slow node
          therefore does not slow down the cluster.

  catch-up:
    title: A crashed follower comes back
    goal: |
      Kill the follower {follower:1}, write while it is down, and start it again.

      Watch the follower's log. How does the follower get the entry that it missed?
    do:
      - Kill the follower's process.
      - Write while the follower is down.
      - Start the follower again, with the same disk.
    hints:
      - Four nodes are still a majority, so writes continue.
      - 'The order matters: kill, write, start.'
    debrief: |
      A node stores its term, vote and log on disk. Its role and commit index are lost in a crash,
      so the node restarts as a follower.

      Each AppendEntries names the preceding entry (prevLogIndex). If the follower's log does not
      match at that entry, the follower rejects the message, and the leader retries from an earlier
      entry. Once the logs match, the leader sends everything that is missing (§5.3). No manual
      repair is needed.

      The next lab is about network partitions and safety.
    says:
      caught-up: A node goes down, misses a write, and receives the entry after it restarts.
      caught-up-saw: No node has missed a write and caught up yet.
      caught-up-look: >-
        `lab log {follower:1}` shows the follower's log. The order is: kill, write, start.
      written-before: >-
        All nodes were running when you wrote, so none of them missed anything. Kill a follower
        first, then write, then start the follower again.
      too-few: Too few nodes are left to commit anything. A majority needs three of the five.
      killed-the-leader: >-
        You killed the leader, so the others must elect a new leader. Wait for the election, then
        write to a running node.
      still-down: '{saw:who} is still down, so it cannot catch up.'
      only-paused: >-
        You paused {follower:1}. Pausing is not a crash, because the node's process and memory stay
        intact.
    predict:
      answered:
        ask: Can a write be committed while one follower is down?
        options:
          'yes': 'yes'
          'no': 'no'
        because: A majority needs three of the five nodes, and four are running.
      role:
        ask: Which role does a node have right after a restart?
        against: The role is not stored on disk, and the cluster may have changed in the meantime.
        because: >-
          Every node starts as a follower. The disk holds its term, vote and log, but not its role.
