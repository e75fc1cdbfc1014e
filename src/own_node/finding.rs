//! What a test can find out about a node.

use serde::{Deserialize, Serialize};

use crate::i18n::Message;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Severity {
    /// The node broke a rule that protects committed data.
    Safety,
    /// The node broke a rule that the cluster needs in order to make progress.
    Liveness,
    /// The program crashed, hung or did not follow the protocol.
    Program,
    /// The node differs from Figure 2 in a harmless way.
    Deviation,
    /// The node lacks a feature, or the tester could not check something.
    NotTested,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Finding {
    pub severity: Severity,
    /// A stable name for the rule. The text is the message `own-RULE`.
    pub rule: String,
    pub message: Message,
}

impl Finding {
    pub(super) fn new(severity: Severity, rule: &str) -> Self {
        Self { severity, rule: rule.into(), message: Message::new(&format!("own-{rule}")) }
    }

    pub(super) fn with(self, name: &str, value: impl std::fmt::Display) -> Self {
        Self { message: self.message.with(name, value), ..self }
    }

    pub fn is_failure(&self) -> bool {
        !matches!(self.severity, Severity::Deviation | Severity::NotTested)
    }
}

/// A step of a test either continues or ends with a finding.
pub(super) type Checked<T = ()> = Result<T, Finding>;

/// Fails with a finding about `rule` if `broken` is true.
pub(super) fn report_if(broken: bool, severity: Severity, rule: &str) -> Checked {
    if broken { Err(Finding::new(severity, rule)) } else { Ok(()) }
}
