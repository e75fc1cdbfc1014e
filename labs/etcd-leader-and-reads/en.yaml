title: 'etcd: the leader and two kinds of read'
explain: >-
  Describe your own run. What did the isolated member answer to each kind of read, and why? Name
  one use for which an outdated answer is acceptable, and one for which it is not.
about: |
  etcd is the key-value store in which Kubernetes keeps its state. It replicates its data with
  Raft. In this lab, three **real** etcd members run on server1, server2 and server3. You will find
  the leader, kill it, partition the network, and compare two kinds of read.

  The diagram shows the members' real roles, terms and logs. It is refreshed about once a second,
  and it does not show messages.

steps:
  find-leader:
    title: Find the leader
    goal: |
      Ask every member for its status, and then write a key.

      `etcdctl` is etcd's client. Your shell is on server1, so `etcdctl` talks to server1 unless
      you name another member.
    do:
      - Show each member's id, the id of its leader, and its address.
      - Write a key.
    hints:
      - The leader is the member whose `MemberID` equals `Leader`.
    debrief: |
      All members name the same leader. Any member accepts a write, because a follower
      forwards the write to the leader.

      `lab log server1` shows your write as `SET {key} {old}`. The entries before it record the
      cluster's configuration, apart from the empty entry (no-op) that each new leader appends.
    says:
      asked: You have asked the members for their status.
    predict:
      who:
        ask: Which member is the leader?
        because: Every member reports the id of this member as `Leader`.

  kill-leader:
    title: Kill the leader
    goal: |
      Kill the leader, {leader}. When the others have elected a new leader, read your key from
      {follower}. Then start {leader} again.
    do:
      - Kill the etcd process of the leader.
      - Read the key from a surviving member.
      - Start the old leader again.
    hints:
      - The write was committed, so a majority of the members has it.
      - The election starts after 2 to 4 seconds without a heartbeat.
    debrief: |
      Two of three members are a majority, so they elected a leader in a higher term. The new
      leader has every committed write. The old leader returned as a follower.
    says:
      killed: The old leader was killed.
      survived: You have read the key after the old leader was killed.
      killed-a-follower: You killed a follower, which does not cause an election.
    predict:
      kept:
        ask: Can you still read the key after the leader has died?
        options:
          'yes': 'yes'
          'no': 'no'
        because: A member can win an election only if its log has every committed entry.

  partition:
    title: Isolate the leader
    goal: |
      The lab has made server3 the leader. Cut it off from the other two members, and watch both
      sides for a few seconds.

      `lab cut …` adds real firewall rules that drop the traffic between members. Clients can still
      reach every member. The rules expire after 10 minutes.
    do:
      - Drop all traffic between server3 and the other members.
    hints:
      - An etcd leader regularly checks whether a majority still answers its heartbeats.
    debrief: |
      server1 and server2 elected a new leader. In basic Raft, server3 would still consider itself
      the leader. etcd adds two rules:

      - **CheckQuorum:** a leader steps down if it does not hear from a majority.
      - **PreVote:** a member starts a new term only if a majority would vote for it. This is why
        the term of server3 does not increase.
    says:
      isolated: server3 is cut off from both other members.
      other-link: server1 and server2 must reach each other, because only they form a majority.
    predict:
      old:
        ask: Ten seconds after the cut, does server3 still consider itself the leader?
        options:
          'yes': 'yes'
          'no': 'no'
        because: An etcd leader steps down when a majority stops answering.

  reads:
    title: Two kinds of read
    goal: |
      server3 is isolated and stores {old} under `{key}`. Write {new} on the majority's side. Then
      read the key from server3 in two ways:

      - A **linearizable** read, the default, must reflect every write that has completed.
      - A **serializable** read (`--consistency=s`) uses only the member's own copy.
    do:
      - Write a new value through server1.
      - Try a linearizable read on server3. This takes 5 seconds.
      - Try a serializable read on server3.
    hints:
      - How can server3 find out whether it has missed a write?
      - A serializable read sends no message to other members.
    debrief: |
      For a linearizable read, a member asks the leader for the commit index, and the leader
      confirms with a majority that it still leads (ReadIndex). server3 cannot ask, so the read
      fails instead of returning outdated data.

      The serializable read succeeded but returned {old}, although {new} was already committed.
      During a partition, the minority can be consistent or available, but not both.
    says:
      written: The majority stores {new} under `{key}`.
      refused: A linearizable read on server3 has failed.
      stale: After the write, a serializable read has returned the old value.
      healed-early: server3 is connected again, so it no longer falls behind.
    predict:
      linearizable:
        ask: What does a linearizable read on server3 return?
        options:
          old: the old value
          new: the new value
          error: an error
        against: Consider which members server3 can reach.
        because: server3 cannot reach a leader, so it cannot confirm that its copy is current.
      serializable:
        ask: What does a serializable read on server3 return?
        options:
          old: the old value
          new: the new value
          error: an error
        against: Compare the log of server3 with the other logs.
        because: server3 answers from its own copy, which lacks the new write.

  heal:
    title: Repair the network
    goal: |
      Remove the firewall rules and watch the log of server3. Then repeat the serializable read.
    do:
      - Remove the firewall rules.
      - Read from server3 again.
    hints:
      - The leader sends a follower the entries that the follower lacks.
      - The members may need several seconds to reconnect.
    debrief: |
      server3 learned the new term and received the entries that it had missed. Because of PreVote,
      it did not return with a higher term, so it did not force another election.
    says:
      connected: server3 can reach both other members.
      caught-up: server3 has received the write that it missed.
      fresh: A read on server3 has returned {new}.
    predict:
      value:
        ask: After server3 has reconnected, which value does the cluster keep?
        options:
          old: the old value, from server3
          new: the new value, from the majority
        because: The new value is committed, and Raft never discards a committed entry.
