//! The stages of a test, in the order in which they run.

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Stage {
    Startup,
    Voting,
    Following,
    Campaigning,
    Leading,
    Committing,
    Partitions,
    Reordering,
    Restart,
    Random,
}
