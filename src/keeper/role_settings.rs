//! Sends each role its settings: the clock, the level of reporting, and the route of its messages.
//!
//! `Keeper::wanted` computes a role's settings from the current state of the world, and
//! `Keeper::retune` sends the difference from what the role last received. Newly connected roles
//! are handled in the same way.
//!
//! A link goes through the switch only while it has a rule or while time is slowed or frozen, so
//! that messages can be shown and stopped in flight. Watchers do not affect the route, because
//! roles report the messages that they send directly.

use std::collections::BTreeSet;
use std::net::SocketAddr;
use std::rc::Rc;

use super::Keeper;
use super::stopped::unless_stopped;
use crate::sandbox::machines;
use crate::world::Name;
use crate::world::wire::Ask;

#[derive(Debug, Clone, PartialEq)]
pub struct Tuning {
    speed: f64,
    frozen: bool,
    detail: bool,
    /// The peers that the role reaches through the switch. `*` means all of them.
    switched: BTreeSet<Name>,
}

/// The roles that talk to bricks or to other glusterd processes. Each of these roles uses one route
/// for all its peers, in both directions. These roles move a lot of data, so slow motion alone does
/// not route them through the switch.
const VOLUME_ROLES: [&str; 4] = ["client", "glfsheal", "glustershd", "glusterd"];

impl Keeper {
    /// Sends every role its changed settings, and waits for all roles that are able to reply.
    pub(super) async fn retune(&self) {
        let names: Vec<Name> = self.roles.borrow().by_name.keys().cloned().collect();
        futures::future::join_all(names.iter().map(|name| self.tune(name))).await;
    }

    /// Like [`Keeper::retune`], but does not wait.
    pub(super) fn retune_soon(self: &Rc<Self>) {
        let keeper = Rc::clone(self);
        tokio::task::spawn_local(async move { keeper.retune().await });
    }

    /// In slow motion or a frozen world, waits until a node that has just connected sends its
    /// messages through the switch. Otherwise its first message could escape a freeze.
    pub(super) async fn await_route(&self, name: &str) {
        let is_node = self.roles.borrow().by_name.get(name).is_some_and(|role| role.kind == "node");
        if is_node && self.see(|world| world.frozen || world.speed < 1.0) {
            self.tune(name).await;
            let via = Some((machines::switch(), machines::SWITCH_PORT).into());
            if self.see(|world| world.frozen || world.speed < 1.0) {
                self.send_setting(name, Ask::Route { to: "*".into(), via }).await;
            }
        }
    }

    async fn tune(&self, name: &str) {
        let changes = self.roles.borrow_mut().by_name.get_mut(name).map(|role| {
            let wanted = self.wanted(name, &role.kind, &role.machine);
            let previous = role.tuning.replace(wanted.clone());
            wanted.changes(previous.as_ref(), (machines::switch(), machines::SWITCH_PORT).into())
        });
        futures::future::join_all(
            changes.into_iter().flatten().map(|ask| self.send_setting(name, ask)),
        )
        .await;
    }

    /// Sends one setting. A role acknowledges an [`Ask::Route`] only after its peer has read
    /// everything sent on the old route, so this function does not wait for the acknowledgement if
    /// the peer is stopped.
    async fn send_setting(&self, name: &str, ask: Ask) {
        let peer = if let Ask::Route { to, .. } = &ask { self.role_pid(to).ok() } else { None };
        let answer = self.ask(name, ask);
        let _ = match peer {
            Some(pid) => unless_stopped(name, pid, answer).await,
            None => answer.await,
        };
    }

    fn wanted(&self, name: &str, kind: &str, machine: &str) -> Tuning {
        let record = self.record.borrow();
        let world = &record.world;
        let (speed, frozen) = (world.speed, world.frozen);
        let slow = speed < 1.0 || frozen;
        let rules = &world.links.rules;
        let switched = if kind == "node" {
            let mut peers = self.processes.borrow().of_role("node");
            peers.retain(|peer| peer != name && (slow || !world.links.rule(name, peer).is_clear()));
            peers.into_iter().collect()
        } else {
            let concerns = |end: &Name| *end == name || *end == machine;
            let ruled = rules.iter().any(|(from, to, _)| concerns(from) || concerns(to));
            (VOLUME_ROLES.contains(&kind) && ruled).then(|| "*".into()).into_iter().collect()
        };
        Tuning { speed, frozen, detail: record.is_watched() || slow || !rules.is_empty(), switched }
    }
}

impl Tuning {
    /// Returns the requests that change a role's settings from `old` (if any) to `self`.
    fn changes(&self, old: Option<&Self>, switch: SocketAddr) -> Vec<Ask> {
        let none = BTreeSet::new();
        let before = old.map_or(&none, |old| &old.switched);
        let route = |to: &Name, via| Ask::Route { to: to.clone(), via };
        let mut changes = Vec::new();
        if old.is_some_and(|old| old.detail) != self.detail {
            changes.push(Ask::Detail(self.detail));
        }
        changes.extend(self.switched.difference(before).map(|to| route(to, Some(switch))));
        changes.extend(before.difference(&self.switched).map(|to| route(to, None)));
        if old.is_none_or(|old| old.speed != self.speed) {
            changes.push(Ask::Speed(self.speed));
        }
        if old.is_none_or(|old| old.frozen != self.frozen) {
            changes.push(Ask::Freeze(self.frozen));
        }
        changes
    }
}
