title: 'Raft: challenges'
about: |
  Six goals for a cluster of five nodes, with no commands given. Control the elections, the links
  and the clock in any way that reaches the goal.

  Do the two Raft labs of the homework first. Every challenge starts with time frozen: `lab thaw`
  lets it run, and `lab help` lists the other commands. Hints (`Esc h`) go from general to specific,
  and `Esc u` restarts a step at no cost.

steps:
  elect:
    title: Choose the leader
    goal: |
      Make **{b}** the leader **without killing any node**, and commit `SET {key} {new}`.

      {a} is the leader now, and time is frozen. `lab help` lists what you can do to nodes, links
      and the clock.
    hints:
      - >-
        A node wins if it starts an election before the others, can reach a majority, and has a log
        that is at least as up to date as theirs. Check the last two conditions with `lab status`.
      - While time is frozen, `lab step NODE timer` makes the node's timer expire.
    debrief: >-
      Raft does not prefer any node, so you choose a leader by choosing who campaigns first.
      Leadership transfer in etcd works in the same way: the old leader brings its successor up to
      date, and then tells the successor to start an election at once.
    says:
      leads: '{b} is the only leader, and a majority follows it.'
      leads-saw: '{b} is not the leader, or the other nodes do not follow it yet.'
      none-killed: No node was killed.
      none-killed-saw: A node was killed.
      killed: You killed a node, which this challenge does not allow.
    variants:
      up-to-date:
        hints:
          - Make the timer of {b} expire, let time run, and then send the write with `lab client …`.
      behind:
        hints:
          - >-
            {b} is cut off and has missed an entry, so nobody would vote for it. Heal the links and
            let {b} catch up. Then freeze time again and make the timer of {b} expire.
        debrief: '{b} had missed an entry, so it had to catch up before it could win.'

  split-vote:
    title: An election that nobody wins
    goal: |
      Make **{b}** and **{c}** candidates in a term that **no node wins**, then commit
      `SET {key} {new}` under a later leader.

      Do not kill any node. Time is frozen.
    hints:
      - >-
        A winner needs three votes. Each node votes once per term, and a candidate votes for itself.
      - >-
        With two candidates and three free voters, somebody wins. Add more candidates, or keep the
        requests from reaching a voter.
      - Run `lab step NODE timer` for all four followers before you let time run.
    debrief: >-
      A split vote costs time but does no harm, because the term simply ends without a leader. Each
      candidate then waits for a new random timeout, so a second split is unlikely.
    says:
      split: '{b} and {c} campaigned in a term that nobody won, and a later election succeeded.'
      split-saw: >-
        They were not candidates in the same term, that term had a winner, or no leader has been
        elected since.
      none-killed: No node was killed.
      none-killed-saw: A node was killed.
      killed: You killed a node, which this challenge does not allow.

  survive:
    title: Save an uncommitted write
    goal: |
      Get the entry `SET {key} {new}` **committed without sending the write again**.

      The leader {a} received the write and crashed before the entry was committed. The client has
      gone. Time is frozen, so plan your moves before you let it run.
    hints:
      - >-
        `lab log NODE` shows a log even if the node is down. A new leader never takes entries from
        other nodes; it overwrites their logs with its own.
      - >-
        A node that has the entry must win the next election. The other nodes will vote for it,
        because its log is longer than theirs.
    debrief: >-
      The new leader committed the old entry together with the first entry of its own term. A write
      that was never acknowledged can therefore still take effect, and a timeout tells a client
      only that the result is unknown.
    says:
      not-resent: No client sent the write again.
      not-resent-saw: A client sent the write again.
      resent: You sent the write again. The challenge is to save the original entry.
      overwritten: >-
        A node without the entry has won the election and committed another entry in its place, so
        the write can no longer be saved.
    variants:
      only-the-leader:
        hints:
          - Only {a} has the entry. Start {a} and make its timer expire before you let time run.
      isolated-follower:
        hints:
          - >-
            {b} has the entry too, but is cut off. Heal the links and make the timer of {b} expire
            before you let time run.

  lose:
    title: Lose a replicated write
    goal: |
      Make the entry `SET {key} {new}` **disappear from every log**, and read the old value with
      `GET {key}`.

      The entry is on the disks of two nodes, but it is not committed. End with five running nodes
      whose logs are identical. Time is frozen.
    hints:
      - >-
        Only a new leader can remove an entry, and only if that leader does not have the entry
        itself.
      - >-
        The three nodes without the entry are a majority. They must elect a leader before they hear
        from the other two.
      - >-
        Cut {a} and {b} off from the others, let time run, and send the `GET` to {c}. When it is
        answered, heal the links and start any node that is down.
    debrief: >-
      Being stored on several disks does not make an entry safe. Raft only protects committed
      entries, and this write was never acknowledged. The read returned the old value
      because nodes never apply an uncommitted entry.
    says:
      gone: All five nodes are running with identical logs, and the entry was overwritten.
      gone-saw: A node is down, the logs differ, or the entry is still there.
      gone-look: '`lab status`'
      read: A client read {key} and got {old}.
      committed: The entry has been committed, so no leader will ever remove it.

  read:
    title: Ask a deposed leader
    goal: |
      Send `GET {key}` to {a} while it is an **outdated leader**, and get an answer to that read.

      Can you get an old value out of {a}? Time is frozen. Make these things happen in this order:

      1. A client gets `OK` for `SET {key} {new}`, while {a} still considers itself the leader and
         knows nothing about the write.
      2. A client sends the read to {a}.
      3. That **same read** gets a value as its answer.
    hints:
      - >-
        A leader steps down only when it sees a higher term. Keep it from hearing about the new
        leader.
      - >-
        {a} cannot answer while it is cut off, so the read has to wait in the background. End the
        command with `&`, or freeze time and use `lab send …`.
      - >-
        Cut {a} off, let time run and write through {b}. Send the read to {a} without waiting, and
        then heal the links.
    debrief: >-
      {a} had the value {old} in its memory, but did not return it. Before answering a read, a
      leader must hear from a majority. When {a} finally reached the others, it learned of the new
      term and passed the read to the new leader, so the client got {new}.
    says:
      asked: '{a} received the read after the write was acknowledged, and stepped down only later.'
      answered: That read returned {new}.
      answered-saw: No read that {a} received as the leader has returned {new} yet.
      stepped-down: '{a} stopped being the leader before it received the read.'

  faulty-voter:
    title: Find the faulty voter
    goal: |
      Provoke the one faulty follower to **grant a vote that it should refuse**, then kill that node
      and no other.

      The bug does not show while the cluster is quiet, so you must arrange an election in which the
      other nodes behave differently. Time is frozen, and `lab exchange …` prints each vote request
      and its reply.
    hints:
      - >-
        A node must refuse a vote if it has already voted in this term, or if the candidate's log is
        less up to date than its own. Test one rule at a time.
      - >-
        For the first rule, make two nodes candidates in the same term. For the second rule, let one
        node miss a write and then campaign. If every node behaves, try again with another
        candidate.
    debrief: >-
      A bug in a voting rule stays hidden as long as nothing fails. Testers of real Raft libraries
      therefore do what you did: they construct the rare schedule instead of waiting for it.
    says:
      removed: The faulty node is down, and no other node was killed.
      removed-saw: The faulty node is still running, or another node was killed.
      removed-look: ''
      innocent: You killed a node that follows the rules.
      caught: The faulty node granted a vote that the rules forbid.
      caught-saw: The faulty node has not been caught breaking its rule yet.
    variants:
      stale-log:
        hints:
          - >-
            The faulty node does not compare logs. Let {b} miss a write, make the timer of {b}
            expire, and see which node votes for {b}.
        debrief: >-
          {e} voted for a candidate with an outdated log. Such votes can elect a leader that
          overwrites committed entries.
      two-votes:
        hints:
          - >-
            The faulty node votes more than once per term. Make the timers of {b} and {c} expire,
            and see which node votes for both.
        debrief: '{e} voted twice in one term. Such votes can give one term two leaders.'
