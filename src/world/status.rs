//! The world in one JSON object, for `lab status --json` and scripts. Its shape is stable; fields may be added.

use serde_json::{Value, json};

use super::World;

/// Version of the object's shape.
const VERSION: u32 = 1;

impl World {
    /// `{version, world, seq, seed, speed, frozen, nodes: [{name, alive, pid, state}], processes: [{name, role, machine, pid,
    /// state}], links: [{from, to, …rule}], in_flight, containers: [{name, state, pid, fstype, layers, mounts: [{target, source,
    /// fstype}]}]}`. `pid` is null for what does not run. The keeper adds what waits, and what each node says of itself.
    pub fn status(&self) -> Value {
        let nodes = self.raft.nodes.keys().map(|name| {
            let process = self.processes.get(name);
            let pid = process.filter(|p| p.is_alive()).map(|p| p.pid);
            json!({ "name": name, "alive": pid.is_some(), "pid": pid, "state": process.map(|p| &p.state) })
        });
        let processes = self.processes.iter().map(|(name, p)| {
            json!({ "name": name, "role": p.role, "machine": p.machine, "pid": p.is_alive().then_some(p.pid), "state": p.state })
        });
        let links = self.links.rules.iter().map(|(from, to, rule)| {
            json!({ "from": from, "to": to, "cut": rule.cut, "held": rule.held, "delay_ms": rule.delay_ms, "loss": rule.loss, "dup": rule.dup })
        });
        let containers = self.container.containers.iter().map(|(name, c)| {
            let room = c.room.clone().unwrap_or_default();
            let layers =
                self.branches_below(&room).iter().map(|b| format!("{}={}", b.path, b.permission));
            json!({
                "name": name, "state": c.state, "pid": (c.pid > 0).then_some(c.pid),
                "fstype": room.fstype, "layers": Vec::from_iter(layers), "mounts": room.mounts,
            })
        });
        json!({
            "version": VERSION, "world": self.name, "seq": self.seq, "seed": self.seed, "speed": self.speed, "frozen": self.frozen,
            "nodes": Vec::from_iter(nodes), "processes": Vec::from_iter(processes), "containers": Vec::from_iter(containers),
            "links": Vec::from_iter(links), "in_flight": self.links.flying.len(),
        })
    }
}
