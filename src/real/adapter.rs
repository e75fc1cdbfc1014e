//! The interface between the keeper and one real system, such as GlusterFS or etcd.

use serde_json::Value;

use super::hosts::Machines;
use crate::i18n::Message;
use crate::keeper::Events;
use crate::world::{Command, Name};

/// Translates between a real system and the events and commands of a world.
pub(crate) trait Adapter: Send + Sync {
    /// Reads the state of the system and reports every change since the previous call. Returns the
    /// servers that did not answer. Nothing may be reported about those servers.
    ///
    /// The keeper calls this regularly, and before and after each command. Calls do not overlap,
    /// but a call may overlap with [`Adapter::execute`].
    fn observe(&self, machines: &Machines, events: &Events) -> Vec<Name>;

    /// Executes a command. Returns `None` if the real system does not support the command.
    fn execute(
        &self,
        machines: &Machines,
        command: &Command,
        events: &Events,
    ) -> Option<Result<Value, Message>>;
}
