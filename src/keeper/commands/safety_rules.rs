//! Switches Raft's safety rules on and off (`lab rule`).
//!
//! Each node's rules are stored in its data directory. They therefore survive a restart of the node
//! or the world, and `lab renew` switches them on again when it removes that directory.

use std::path::Path;
use std::rc::Rc;

use serde_json::Value;

use crate::i18n::Message;
use crate::keeper::language::{refusal, refusal_about};
use crate::keeper::{Keeper, Refusal};
use crate::world::safety::{RULES_FILE, Rules, SafetyEvent, Switch};
use crate::world::wire::Ask;
use crate::world::{OWN_NODE_WORLD, What};

impl Keeper {
    pub(super) async fn switch_rules(self: &Rc<Self>, switch: Switch) -> Result<Value, Refusal> {
        let all = self.processes.borrow().of_role("node");
        if all.is_empty() || self.see(|world| world.name == OWN_NODE_WORLD) {
            return Err(refusal(Message::new("error-rule-no-nodes")));
        }
        if let Some(name) = switch.nodes.iter().find(|name| !all.contains(name)) {
            return Err(refusal_about("error-not-a-node", name));
        }
        let nodes = if switch.nodes.is_empty() { all.clone() } else { switch.nodes };
        // Report first, so that a rule is never off without being displayed.
        self.report(None, What::Safety(SafetyEvent::Switched(Switch { nodes, ..switch })));
        for name in &all {
            let rules = self.see(|world| world.safety.rules_of(name));
            store(Path::new(&self.node_data(name)), &rules)
                .map_err(|why| format!("{name}: {RULES_FILE}: {why}"))?;
        }
        // A node that is down or paused cannot answer now. It reads the file when it runs again.
        let reload = |name: &'_ String| {
            let name = name.clone();
            async move { self.ask(&name, Ask::Words(vec!["reload-rules".into()])).await }
        };
        futures::future::join_all(all.iter().map(reload)).await;
        Ok(Value::Null)
    }
}

/// Replaces a node's rules atomically and durably.
fn store(data: &Path, rules: &Rules) -> std::io::Result<()> {
    std::fs::create_dir_all(data)?;
    let draft = data.join("rules.new");
    std::fs::write(&draft, serde_json::to_vec(rules)?)?;
    std::fs::File::open(&draft)?.sync_all()?;
    std::fs::rename(draft, data.join(RULES_FILE))
}
