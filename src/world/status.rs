//! The world as one JSON object, for `lab status --json`. Fields may be added but never change.

use serde_json::{Value, json};

use super::World;
use super::container::Container;

/// The version of the object's format.
const VERSION: u32 = 1;

impl World {
    /// Returns the status of the world:
    ///
    /// ```text
    /// {version, world, seq, seed, speed, frozen, in_flight,
    ///  nodes: [{name, alive, pid, state}],
    ///  processes: [{name, role, machine, pid, state}],
    ///  links: [{from, to, cut, held, delay_ms, loss, dup}],
    ///  safety: {rules_off: [{rule, nodes, all_nodes}], secret_nodes,
    ///           violations: [{property, nodes, terms, entries, read, answer}]},
    ///  containers: [{name, state, pid, template, rootfs, fstype, layers, addresses, namespaces,
    ///                own: {branch, bytes, names}, mounts: [{target, source, fstype, dead}],
    ///                processes: [[pid inside, command]], attached, starts}]}
    /// ```
    ///
    /// `pid` is null for anything that is not running. The keeper adds the held messages and each
    /// node's own report.
    pub fn status(&self) -> Value {
        let nodes = self.raft.nodes.keys().map(|name| {
            let process = self.processes.get(name);
            let pid = process.filter(|p| p.is_alive()).map(|p| p.pid);
            let state = process.map(|p| &p.state);
            json!({ "name": name, "alive": pid.is_some(), "pid": pid, "state": state })
        });
        let processes = self.processes.iter().map(|(name, p)| {
            json!({
                "name": name, "role": p.role, "machine": p.machine,
                "pid": p.is_alive().then_some(p.pid), "state": p.state,
            })
        });
        let links = self.links.rules.iter().map(|(from, to, rule)| {
            json!({
                "from": from, "to": to, "cut": rule.cut, "held": rule.held,
                "delay_ms": rule.delay_ms, "loss": rule.loss, "dup": rule.dup,
            })
        });
        let containers = self.container.containers.iter();
        let containers = containers.map(|(name, container)| self.container_status(name, container));
        json!({
            "version": VERSION, "world": self.name, "seq": self.seq, "seed": self.seed,
            "speed": self.speed, "frozen": self.frozen, "nodes": Vec::from_iter(nodes),
            "processes": Vec::from_iter(processes), "containers": Vec::from_iter(containers),
            "links": Vec::from_iter(links), "in_flight": self.links.flying.len(),
            "safety": self.safety.summary(self.raft.nodes.len()),
        })
    }

    fn container_status(&self, name: &str, container: &Container) -> Value {
        let root = container.room.clone().unwrap_or_default();
        let details = &container.details;
        let branches = self.branches_below(&root).iter();
        let branches = branches.map(|branch| format!("{}={}", branch.path, branch.permission));
        let layers: Vec<String> = branches.chain(details.layers.iter().cloned()).collect();
        let own = container.wrote.as_ref().map(
            |(branch, bytes, names)| json!({ "branch": branch, "bytes": bytes, "names": names }),
        );
        json!({
            "name": name, "state": container.state,
            "pid": (container.pid > 0).then_some(container.pid), "template": container.template,
            "rootfs": container.rootfs, "fstype": root.fstype, "layers": layers, "own": own,
            "mounts": root.mounts, "addresses": details.addresses,
            "namespaces": details.namespaces, "processes": details.processes,
            "attached": container.attached, "starts": container.starts,
        })
    }
}
