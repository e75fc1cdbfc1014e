//! Commands that act on a whole storage server.

use std::collections::BTreeSet;
use std::rc::Rc;

use serde_json::{Value, json};

use super::language::refusal;
use super::reopen::LAST;
use super::{Keeper, Refusal};
use crate::i18n::Message;
use crate::sandbox::machines;
use crate::world::Name;
use crate::world::world_state::Process;

pub(super) fn is_server(name: &str) -> bool {
    name.starts_with("server") && machines::address(name).is_some()
}

impl Keeper {
    /// Expands names into processes. A server stands for everything that runs on it, as in a power
    /// failure, except the mounts and containers of the server that has the user's shell. Processes
    /// that have already exited are left out unless all have.
    pub(super) fn all_of(&self, names: &[Name]) -> Vec<Name> {
        let stays =
            |p: &Process| p.machine == machines::HOME_MACHINE && LAST.contains(&p.role.as_str());
        let mut all = Vec::new();
        for name in names {
            let on_it =
                |p: &Process| is_server(name) && p.machine == *name && p.is_alive() && !stays(p);
            let on_it: Vec<Name> = self.see(|world| {
                world
                    .processes
                    .iter()
                    .filter(|(_, p)| on_it(p))
                    .map(|(name, _)| name.clone())
                    .collect()
            });
            all.extend(if on_it.is_empty() { vec![name.clone()] } else { on_it });
        }
        let mut seen = BTreeSet::new();
        all.retain(|name| seen.insert(name.clone()));
        let lives = |name: &Name| self.signal(name, None).is_ok();
        if all.iter().any(lives) {
            all.retain(lives);
        }
        all
    }

    /// Creates a storage server's namespaces if necessary. Returns the PID of the process that
    /// holds them.
    pub(super) async fn server(self: &Rc<Self>, name: &str) -> Result<Value, Refusal> {
        if name == machines::HOME_MACHINE {
            return Ok(json!(std::process::id()));
        }
        if !is_server(name) {
            return Err(refusal(
                Message::new("error-no-server").with("name", name).with("last", machines::SERVERS),
            ));
        }
        self.processes.borrow_mut().learn(name, vec!["server".into(), name.into()]);
        self.start_all(&[name.into()]).await?;
        self.role_pid(name).map(|pid| json!(pid))
    }
}
