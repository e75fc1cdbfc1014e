//! How a student recovers from a mistake. The remedy is data, so the wording of a message never
//! affects what the screen offers.

use super::course::Step;
use super::text::{Message, fill};

/// The way to recover from a mistake.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Remedy {
    /// Run this command. It may still contain selectors and the student's variables.
    Run(String),
    /// Restart the step.
    Restart,
}

impl Step {
    /// Returns the remedy for a reported mistake, or `None` if the listed commands are enough.
    pub fn remedy(&self, message: &Message) -> Option<Remedy> {
        let command = match self.mistakes.iter().find(|mistake| mistake.say == message.key) {
            Some(mistake) if mistake.restart => return Some(Remedy::Restart),
            Some(mistake) => mistake.fix.as_deref()?,
            None => match message.key.as_str() {
                "process.gone" | "process.gone_union" | "process.removed" => {
                    return Some(Remedy::Restart);
                }
                "link.halted" => "lab heal",
                "clock.stopped" => "lab thaw",
                "process.halted" => "lab resume {who}",
                "process.gone_machine" => "lab start {machine}",
                "process.gone_container" => "lxc-start -n {who}",
                "process.gone_mount" => {
                    "cd; umount {at}; mount -t glusterfs server1:/{volume} {at}"
                }
                "process.covered" => "cd; umount {at}",
                "process.stopped" => "gluster volume start {who}",
                _ => return None,
            },
        };
        Some(Remedy::Run(fill(command, &|name| message.args.get(name).cloned())))
    }
}

impl Remedy {
    /// Returns the sentence that describes the remedy.
    pub(super) fn message(&self) -> Message {
        match self {
            Self::Run(line) => Message::new("remedy.run").with("line", line),
            Self::Restart => Message::new("remedy.restart"),
        }
    }
}
