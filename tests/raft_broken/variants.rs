//! The deliberately broken variants of Raft, each with the rule that it violates.

pub struct Variant {
    /// The rule, and how the variant violates it.
    pub name: &'static str,
    /// Each edit has a file under `src`, the correct fragment (an expression or statements), and
    /// the fragment's replacement.
    pub edits: &'static [(&'static str, &'static str, &'static str)],
}

const ELECTION: &str = "raft/node/election.rs";
const FOLLOWER: &str = "raft/node/follower.rs";
const LEADER: &str = "raft/node/leader.rs";
const SNAPSHOT: &str = "raft/node/snapshot.rs";
const NODE: &str = "raft/node/mod.rs";
const READ: &str = "raft/node/read.rs";
const DRIVER: &str = "raft/server/driver.rs";

pub const VARIANTS: &[Variant] = &[
    Variant {
        name: "§5.2: a node votes twice in a term",
        edits: &[(
            ELECTION,
            "self.voted_for.as_deref().is_some_and(|voted| voted != candidate)",
            "false",
        )],
    },
    Variant {
        name: "§5.2: a vote is not persisted",
        edits: &[(ELECTION, "self.rules.is_on(Rule::SaveVote)", "false")],
    },
    Variant {
        name: "§5.2: one vote less than a majority is enough",
        edits: &[(
            ELECTION,
            "candidate.votes.len() >= majority",
            "candidate.votes.len() + 1 >= majority",
        )],
    },
    Variant {
        name: "§5.1: a vote for an earlier candidacy counts",
        edits: &[(ELECTION, "term == self.current_term && vote_granted", "vote_granted")],
    },
    Variant {
        name: "§5.4.1: a candidate's log may be behind",
        edits: &[(ELECTION, "!self.log.is_up_to_date(last_index, last_term)", "false")],
    },
    Variant {
        name: "§5.4.1: the longer log is the newer one",
        edits: &[(
            "raft/log.rs",
            "(last_log_term, last_log_index) >= (self.last_term(), self.last_index())",
            "last_log_index >= self.last_index()",
        )],
    },
    Variant {
        name: "§5.1: a higher term in a reply is ignored",
        edits: &[(
            NODE,
            "rpc.term() > self.current_term",
            "rpc.term() > self.current_term
                && !matches!(rpc, Rpc::AppendEntriesReply { .. } | Rpc::RequestVoteReply { .. })",
        )],
    },
    Variant {
        name: "§5.1: entries of a deposed leader are taken",
        edits: &[(FOLLOWER, "term < self.current_term", "false")],
    },
    Variant {
        name: "§5.3: a follower does not look at prevLogTerm",
        edits: &[(FOLLOWER, "own == term", "own > 0 || term == 0")],
    },
    Variant {
        name: "§5.3: a late message removes newer entries",
        edits: &[(
            FOLLOWER,
            "entries.iter().take_while(known).count()",
            "entries.iter().take_while(known).count().min(0)",
        )],
    },
    Variant {
        name: "§5.3: entries are acknowledged without being persisted",
        edits: &[(FOLLOWER, "self.persist_log_from(first);", "")],
    },
    Variant {
        name: "Figure 2: leaderCommit counts beyond the last new entry",
        edits: &[(
            FOLLOWER,
            "leader_commit.min(last_new)",
            "leader_commit.min(self.log.last_index())",
        )],
    },
    Variant {
        name: "Figure 2: matchIndex is the end of the follower's log",
        edits: &[(
            FOLLOWER,
            "AppendOutcome::Matched(last_new)",
            "AppendOutcome::Matched(self.log.last_index())",
        )],
    },
    Variant {
        name: "§5.1: a reply of an earlier term counts",
        edits: &[(LEADER, "term != self.current_term || round == 0", "round == 0")],
    },
    Variant {
        name: "§5.3: one copy less than a majority commits",
        edits: &[(LEADER, "matched[self.majority() - 1]", "matched[self.majority() - 2]")],
    },
    Variant {
        name: "§5.4.2: an entry of an earlier term is committed by counting",
        edits: &[(LEADER, "self.log.term_at(n) == Some(self.current_term)", "true")],
    },
    Variant {
        name: "§7: an old snapshot rolls the log back",
        edits: &[(SNAPSHOT, "index <= self.commit_index", "false")],
    },
    Variant {
        name: "§8: a rejection from an old term confirms reads",
        edits: &[
            (FOLLOWER, "if term == self.current_term { round } else { 0 }", "round"),
            (
                LEADER,
                "assert!(round <= leader.reads.round(),
                    \"{from} answers a round that has not begun\");",
                "",
            ),
        ],
    },
    Variant {
        name: "§8: a read does not wait for a heartbeat after it",
        edits: &[(READ, "self.begun + 1", "self.begun")],
    },
    Variant {
        name: "§8: a new leader reads before its no-op is committed",
        edits: &[(READ, "commit.max(self.noop)", "commit")],
    },
    Variant {
        name: "§8: a duplicate request is applied again",
        edits: &[(
            "raft/kv/machine.rs",
            "serial < session.settled || session.replies.contains_key(&serial)",
            "false",
        )],
    },
    Variant {
        name: "driver: messages are sent before the state is persisted",
        edits: &[(
            DRIVER,
            "if !persist.is_empty() {
            self.io.save(persist).await?;
        }",
            "self.post(send.clone(), None);
        if !persist.is_empty() {
            self.io.save(persist).await?;
        }",
        )],
    },
    Variant {
        name: "driver: entering detail mode reorders the effects",
        edits: &[
            (
                DRIVER,
                "self.gathered.merge(effects);
        if self.telemetry.detail() { self.carry_out(cause).await } else { Ok(()) }",
                "if self.telemetry.detail() {
            let earlier = std::mem::replace(&mut self.gathered, effects);
            let done = self.carry_out(cause).await;
            self.gathered = earlier;
            done
        } else {
            self.gathered.merge(effects);
            Ok(())
        }",
            ),
            (
                DRIVER,
                "self.answer_question(question).await?",
                "let earlier = std::mem::take(&mut self.gathered);
                    self.answer_question(question).await?;
                    self.gathered = earlier;",
            ),
        ],
    },
    Variant {
        name: "effects: the first of two votes in a turn is persisted",
        edits: &[(
            "raft/effects.rs",
            "later.hard_state.or(self.hard_state.take())",
            "self.hard_state.take().or(later.hard_state)",
        )],
    },
];
