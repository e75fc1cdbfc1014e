//! Raft's safety in a world: the rules that are switched off, and the properties that were violated.
//!
//! [`super::monitor`] detects the violations.

use serde::{Deserialize, Serialize};

use super::Name;
pub use crate::raft::rules::{Rule, Rules};
use crate::raft::{EntryView, Term};

/// The name of the file in a node's data directory that holds the node's [`Rules`].
pub(crate) const RULES_FILE: &str = "rules.json";

/// A change in the safety of the Raft cluster, as reported by the keeper.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SafetyEvent {
    Switched(Switch),
    Violated(Violation),
}

/// Switches rules on or off.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Switch {
    pub rules: Vec<Rule>,
    pub on: bool,
    /// The nodes concerned. In a command, an empty list means all nodes.
    pub nodes: Vec<Name>,
    /// If true, the user is shown neither the rules nor the nodes, only the number of nodes.
    pub secret: bool,
}

/// The five properties of the Raft paper's Figure 3, and the guarantee to clients (§8).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Property {
    /// Both `nodes` were elected in the term `terms[0]`.
    ElectionSafety,
    /// The leader `nodes[0]` of the term `terms[0]` removed `entries[0]` from its own log.
    LeaderAppendOnly,
    /// Both `nodes` have an entry with the index and term of `entries[2]`, but up to that entry one
    /// log has `entries[0]` where the other has `entries[1]`.
    LogMatching,
    /// The leader `nodes[0]` of the term `terms[0]` lacks `entries[0]`, which `nodes[1]` knew to be
    /// committed in the term `terms[1]`.
    LeaderCompleteness,
    /// Each of the two `nodes` applied the corresponding one of `entries`, at the same index.
    StateMachineSafety,
    /// `nodes[0]` gave `answer` to `read`, although the write `entries[0]` had been acknowledged
    /// before the read began.
    Linearizability,
}

/// A violated property with its evidence. [`Property`] explains the fields for each property.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Violation {
    pub property: Property,
    pub nodes: Vec<Name>,
    pub terms: Vec<Term>,
    pub entries: Vec<EntryView>,
    #[serde(default)]
    pub read: String,
    #[serde(default)]
    pub answer: String,
}

/// The safety of the current cluster. Replacing the cluster resets it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Safety {
    pub off: Vec<Disabled>,
    /// True if a rule has been off at any time.
    pub was_weakened: bool,
    /// The latest violation of each property, oldest first.
    pub violations: Vec<Violation>,
}

/// One rule that is switched off on one node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Disabled {
    pub node: Name,
    pub rule: Rule,
    pub secret: bool,
}

/// The part of [`Safety`] that the user may see. It is the field `safety` of `lab status --json`.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Summary {
    pub rules_off: Vec<RuleOff>,
    /// The number of nodes on which a rule was switched off secretly.
    pub secret_nodes: usize,
    pub violations: Vec<Violation>,
}

/// A rule with the nodes on which it is known to be off.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RuleOff {
    pub rule: Rule,
    pub nodes: Vec<Name>,
    pub all_nodes: bool,
}

impl Safety {
    pub(crate) fn apply(&mut self, event: &SafetyEvent) {
        match event {
            SafetyEvent::Switched(Switch { rules, on, nodes, secret }) => {
                self.off.retain(|off| !(rules.contains(&off.rule) && nodes.contains(&off.node)));
                for node in nodes.iter().filter(|_| !on) {
                    let disabled = |&rule| Disabled { node: node.clone(), rule, secret: *secret };
                    self.off.extend(rules.iter().map(disabled));
                    self.was_weakened = true;
                }
            }
            SafetyEvent::Violated(violation) => {
                self.violations.retain(|earlier| earlier.property != violation.property);
                self.violations.push(violation.clone());
            }
        }
    }

    /// Returns the rules that `node` must follow.
    pub(crate) fn rules_of(&self, node: &str) -> Rules {
        let off = self.off.iter().filter(|off| off.node == node).map(|off| off.rule);
        Rules { off: off.collect(), weakened: self.was_weakened }
    }

    /// Returns what the user may see, in a cluster of `size` nodes.
    pub(crate) fn summary(&self, size: usize) -> Summary {
        let nodes_where = |wanted: &dyn Fn(&Disabled) -> bool| {
            let names = self.off.iter().filter(|off| wanted(off)).map(|off| off.node.clone());
            Vec::from_iter(names.collect::<std::collections::BTreeSet<_>>())
        };
        let rules_off = Rule::ALL.into_iter().filter_map(|rule| {
            let nodes = nodes_where(&|off| off.rule == rule && !off.secret);
            let all_nodes = nodes.len() == size;
            (!nodes.is_empty()).then_some(RuleOff { rule, nodes, all_nodes })
        });
        Summary {
            rules_off: rules_off.collect(),
            secret_nodes: nodes_where(&|off| off.secret).len(),
            violations: self.violations.clone(),
        }
    }
}
