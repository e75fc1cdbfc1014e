//! The place where a lab's machines run: this computer, or the hosts in a file.

use std::path::Path;
use std::sync::Arc;

use super::hosts::{HostsFile, Machines, Needs, Plan};
use super::world::{RealWorld, needs};
use crate::i18n::Message;
use crate::lab::Lab;

pub(crate) enum Site {
    Local,
    /// The hosts of a file, and the most that the user has agreed to run there.
    Hosts(HostsFile, Needs),
}

impl Site {
    /// Checks the hosts in `file`, lists what the labs will do there, and asks the user to agree,
    /// unless `yes` is true. Fails if none of the labs can run on the hosts.
    pub fn hosts(file: &Path, labs: &[Arc<Lab>], yes: bool) -> Result<Self, Message> {
        let file = HostsFile::read(file).map_err(|error| error.message())?;
        let mut agreed = Needs { servers: 0, engines: Vec::new() };
        let mut first_error = None;
        for lab in labs.iter().map(|lab| needs(lab)) {
            if includes(&agreed, &lab) {
                continue;
            }
            match Plan::check(&file, &lab) {
                Ok(_) => {
                    agreed.servers = agreed.servers.max(lab.servers);
                    agreed.engines.retain(|engine| !lab.engines.contains(engine));
                    agreed.engines.extend(lab.engines);
                }
                Err(error) => first_error = first_error.or(Some(error)),
            }
        }
        if let Some(error) = first_error.filter(|_| agreed.servers == 0) {
            return Err(error.message());
        }
        let confirmed = Plan::check(&file, &agreed).and_then(|plan| plan.confirm(yes));
        confirmed.map_err(|error| error.message())?;
        Ok(Self::Hosts(file, agreed))
    }

    /// Starts new machines for a lab, and opens its world on them.
    pub fn open(&self, lab: &Lab, seed: u64) -> Result<RealWorld, Message> {
        let needs = needs(lab);
        let machines = match self {
            Self::Local => Machines::local(&needs),
            Self::Hosts(file, agreed) => {
                // Check again, because the hosts may have changed since the user agreed.
                let plan = Plan::check(file, &needs).map_err(|error| error.message())?;
                if !includes(agreed, &needs) {
                    return Err(Message::new("real-not-agreed"));
                }
                plan.start()
            }
        };
        RealWorld::open(lab, machines.map_err(|error| error.message())?, seed)
    }
}

fn includes(all: &Needs, part: &Needs) -> bool {
    part.servers <= all.servers && part.engines.iter().all(|engine| all.engines.contains(engine))
}
