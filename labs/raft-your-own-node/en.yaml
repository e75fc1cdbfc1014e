title: 'Raft: write your own node'
about: |
  In this lab you write a Raft node, and Terrarium tests it stage by stage. When a test fails, it
  names the rule that your node broke and lists the messages that prove it. Keep Figure 2 of the
  Raft paper (raft.github.io/raft.pdf) at hand. Expect the lab to take several hours.

  Your code is in the folder `raft-node` in your home directory, so you can edit it with your own
  editor. Restarting a step or resetting the lab never changes that folder.

steps:
  startup:
    title: Create your node
    goal: |
      Create a starter program with `terrarium raft new python .` (or `go`, or `rust`). The starter
      reads and writes one JSON message per line, and leaves Raft to you.

      This shell is in the folder `raft-node` of your home directory. Open the new file there with
      your own editor; its first comment describes the messages. The diagram stays empty in this lab;
      press Esc and then `z` to enlarge the shell.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage startup -- python3 node.py`
    hints:
      - >-
        If `raft new` says that the file exists, your earlier code is still there. Just run the
        test.
      - >-
        Build a Rust node with `cargo build` in another terminal, because the lab has no network.
    debrief: >-
      The tester supplies time, random numbers and the disk to the starter. A failing test therefore
      repeats exactly.
    says:
      startup: The stage `startup` passed in the last test of your node.
      startup-saw: The stage `startup` has not passed since this step began.
      startup-look: '`cat /tmp/raft-test/startup`'

  voting:
    title: Grant votes
    goal: |
      Answer `request_vote` with `request_vote_res`. A **term** is a numbered election period. Grant
      at most one vote in each term, and refuse a request from an older term. When a request
      has a higher term, first adopt that term and forget your vote.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage voting -- python3 node.py`
    hints:
      - >-
        Before you handle any message with a higher term, adopt that term and clear your vote.
      - >-
        If the candidate that you voted for asks again, grant the vote again.
    debrief: >-
      Any two majorities share a node, and that node votes only once. So each term has at most one
      leader.
    says:
      voting: The stage `voting` passed in the last test of your node.
      voting-saw: The stage `voting` has not passed since this step began.
      voting-look: '`cat /tmp/raft-test/voting`'
      example: You tested the built-in example node. This step needs a test of your own node.

  following:
    title: Follow a leader
    goal: |
      Answer `append_entries` with `append_entries_res`. Accept new **log** entries only if your log
      has the entry that `prev_log_index` and `prev_log_term` describe. From now on, vote only for a
      candidate whose log is at least as up to date as yours.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage following -- python3 node.py`
    hints:
      - >-
        Messages can arrive late or twice. Delete an entry only if a new entry has the same index
        and a different term.
      - >-
        To compare two logs, compare their last terms first, and their lengths only if those terms
        are equal.
    debrief: >-
      The consistency check ensures that two logs with the same entry also agree on all earlier
      entries.
    says:
      following: The stage `following` passed in the last test of your node.
      following-saw: The stage `following` has not passed since this step began.
      following-look: '`cat /tmp/raft-test/following`'

  campaigning:
    title: Start elections
    goal: |
      When you hear from no leader for a random 150 to 300 ms, increase your term, vote for yourself
      and send `request_vote` to every peer. If the election has no result, start another.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage campaigning -- python3 node.py`
    hints:
      - >-
        Keep a deadline, and compare it with the current time on every tick.
      - >-
        Reset the deadline only when you hear from the current leader, grant a vote or start an
        election.
      - >-
        Keep the voters in a set, and count only replies from the current term.
    debrief: >-
      Random timeouts make it likely that one node starts its election before the others.
    says:
      campaigning: The stage `campaigning` passed in the last test of your node.
      campaigning-saw: The stage `campaigning` has not passed since this step began.
      campaigning-look: '`cat /tmp/raft-test/campaigning`'

  leading:
    title: Lead
    goal: |
      With votes from a majority, become the leader and send `append_entries` to every peer every 50
      ms. These messages are the **heartbeats**. Become a follower again when any message has a
      higher term.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage leading -- python3 node.py`
    hints:
      - >-
        Replies carry a term too. Check it in the same place as the term of a request.
    debrief: >-
      A leader that was cut off learns from the first reply that the cluster has moved on to a later
      term.
    says:
      leading: The stage `leading` passed in the last test of your node.
      leading-saw: The stage `leading` has not passed since this step began.
      leading-look: '`cat /tmp/raft-test/leading`'

  committing:
    title: Commit entries
    goal: |
      Append each client's `read`, `write` and `cas` to the log, and send it to the followers. An
      entry is **committed** once a majority stores it. Apply committed entries in order, and then
      answer the client.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage committing -- python3 node.py`
    hints:
      - >-
        Take a follower's progress from `match_index` in its reply. After a refusal, send earlier
        entries.
      - >-
        Count copies only for entries of the current term (Figure 8 of the paper).
      - >-
        A follower commits at most up to the last entry that the leader's message covers.
    debrief: >-
      Your node is now a replicated key-value store. To see three copies on the screen, run
      `terrarium raft watch -- python3 node.py` in another terminal.
    says:
      committing: The stage `committing` passed in the last test of your node.
      committing-saw: The stage `committing` has not passed since this step began.
      committing-look: '`cat /tmp/raft-test/committing`'

  faults:
    title: Survive a bad network
    goal: |
      Three copies of your node now serve clients while the network is partitioned, and while
      messages are lost, delayed and duplicated. The clients' history must be **linearizable**: it
      must look as if there were only one copy of the data.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage partitions -- python3 node.py`

      `terrarium raft test --stage reordering -- python3 node.py`
    hints:
      - >-
        An isolated leader does not know that it was replaced. Send reads through the log too.
      - >-
        Error 11 promises that a request will never take effect. Do not use it for an entry that is
        in the log.
    debrief: >-
      Raft stays safe however the network behaves, and makes progress whenever a majority can
      communicate.
    says:
      partitions: The stage `partitions` passed in the last test of your node.
      partitions-saw: The stage `partitions` has not passed since this step began.
      partitions-look: '`cat /tmp/raft-test/partitions`'
      reordering: The stage `reordering` passed in the last test of your node.
      reordering-saw: The stage `reordering` has not passed since this step began.
      reordering-look: '`cat /tmp/raft-test/reordering`'

  restart:
    title: Survive a crash
    goal: |
      Save the term, the vote and the log with the starter's `save` function, and restore them when
      the node starts. A node that stores nothing does not pass this step.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage restart -- python3 node.py`
    hints:
      - >-
        Save before you send the reply that depends on the change.
      - >-
        The commit index need not be saved. The leader sends it again.
    debrief: >-
      A vote and an acknowledgement are promises, so they must be on disk before another node hears
      of them.
    says:
      restart: The stage `restart` passed in the last test of your node.
      restart-saw: The stage `restart` has not passed since this step began.
      restart-look: '`cat /tmp/raft-test/restart`'

  random:
    title: Survive everything
    goal: |
      The last stage combines all faults in 30 random schedules. If a schedule breaks a safety rule,
      the tester shrinks it to a few messages.

      Then run the test (for Go or Rust, name your compiled program after `--`):

      `terrarium raft test --stage random -- python3 node.py`
    hints:
      - >-
        Add `--seed` with the number from a failed run to repeat that run.
      - >-
        `terrarium demo --from raft-failure.moment`, in another terminal, replays the failure on the
        screen.
    debrief: >-
      Your node passed every stage. Add `--runs 500` to search for rarer failures.
    says:
      random: The stage `random` passed in the last test of your node.
      random-saw: The stage `random` has not passed since this step began.
      random-look: '`cat /tmp/raft-test/random`'
