//! Checks those properties from Figure 3 of the Raft paper that can be observed in a cluster's
//! messages.

use std::collections::BTreeMap;

use super::dialect::{Append, Dialect, Rpc};
use super::finding::{Checked, Finding, Severity};
use super::packet::Sent;

#[derive(Default)]
pub(super) struct Monitor {
    leaders: BTreeMap<i64, String>,
    /// For each term, the terms of the entries that its leader has sent, by index.
    logs: BTreeMap<i64, BTreeMap<i64, i64>>,
    /// For each committed index, the entry's term and the term in which it was committed.
    committed: BTreeMap<i64, (i64, i64)>,
}

impl Monitor {
    /// Returns the leader of the highest term so far.
    pub fn leader(&self) -> Option<&str> {
        self.leaders.values().next_back().map(String::as_str)
    }

    pub fn check(&mut self, dialect: &Dialect, sent: &Sent) -> Checked {
        let Rpc::Append(Append { term, prev_index, entries, commit, .. }) = dialect.parse(sent)
        else {
            return Ok(());
        };
        let leader = self.leaders.entry(term).or_insert_with(|| sent.by.clone());
        if *leader != sent.by {
            let finding = Finding::new(Severity::Safety, "election-safety");
            return Err(finding.with("first", leader).with("second", &sent.by).with("term", term));
        }
        let log = self.logs.entry(term).or_default();
        for (index, entry) in (prev_index + 1..).zip(entries) {
            log.insert(index, entry);
            if let Some(&(committed, since)) = self.committed.get(&index)
                && since <= term
                && committed != entry
            {
                let finding = Finding::new(Severity::Safety, "leader-completeness");
                let finding =
                    finding.with("node", &sent.by).with("term", term).with("index", index);
                return Err(finding.with("committed", committed).with("found", entry));
            }
        }
        let known = self.committed.keys().next_back().copied().unwrap_or(0);
        for (index, entry) in
            log.range(known + 1..).take_while(|(index, _)| Some(**index) <= commit)
        {
            self.committed.insert(*index, (*entry, term));
        }
        Ok(())
    }
}
