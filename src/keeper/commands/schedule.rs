//! The commands that play out a schedule in a frozen world: `lab exchange` and `lab send`.
//!
//! Each command returns only when the nodes have handled their input and the link switch holds
//! their new messages. A sequence of these commands therefore has the same result under any load.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::rc::Rc;
use std::time::Duration;

use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::{Instant, sleep};

use crate::i18n::Message;
use crate::keeper::language::refusal;
use crate::keeper::link_switch::HeldAction;
use crate::keeper::{Keeper, Refusal, node_client};
use crate::world::command::Which;
use crate::world::event::Message as Packet;
use crate::world::wire::Ask;
use crate::world::{EventId, Name, World};

/// How long a node may take to handle one input.
const TIMEOUT: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(2);

/// A frozen node's answer to `traffic`: the last message from and to each peer.
#[derive(Deserialize)]
struct Traffic {
    received: BTreeMap<Name, EventId>,
    sent: BTreeMap<Name, EventId>,
}

impl Keeper {
    /// Delivers the messages that `node` has sent to `peers`, and then their replies, `rounds`
    /// times. Drops the node's messages to all other nodes. Returns the delivered messages, and the
    /// replies that clients received as a result.
    pub(super) async fn exchange(
        self: &Rc<Self>,
        node: &Name,
        peers: &[Name],
        rounds: u8,
    ) -> Result<Value, Refusal> {
        let (since, mut delivered) = (self.frozen_seq()?, Vec::new());
        for name in peers.iter().chain([node]) {
            self.await_idle(name, None).await?;
        }
        for _ in 0..rounds {
            for message in self.waiting().into_iter().filter(|message| message.from == *node) {
                let is_wanted = peers.contains(&message.to);
                delivered.extend(self.pass(message, is_wanted).await?);
            }
            let is_reply = |message: &Packet| message.to == *node && peers.contains(&message.from);
            for message in self.waiting().into_iter().filter(is_reply) {
                delivered.extend(self.pass(message, true).await?);
            }
        }
        let replies = self.see(|world| world.replies_since(since));
        Ok(json!({ "delivered": delivered, "replies": replies }))
    }

    /// Delivers or drops one message, and returns it if it was delivered. A message is also dropped
    /// if its link is cut, or if its sender has restarted since sending it.
    async fn pass(
        self: &Rc<Self>,
        message: Packet,
        is_wanted: bool,
    ) -> Result<Option<Packet>, Refusal> {
        let is_cut = self.see(|world| world.links.rule(&message.from, &message.to).cut);
        let which = Which::Id(message.id.clone());
        if !is_wanted || is_cut || self.is_from_earlier_run(&message) {
            return self.with_held(&which, HeldAction::Drop).await.map(|_| None);
        }
        self.with_held(&which, HeldAction::Deliver).await?;
        self.await_idle(&message.to, Some(&message)).await?;
        Ok(Some(message))
    }

    /// Sends a client's request to a node, and leaves the client waiting in the background. Returns
    /// the reply if the node could answer without any message.
    pub(super) async fn send_request(
        self: &Rc<Self>,
        node: &Name,
        address: SocketAddr,
        words: Vec<String>,
    ) -> Result<Value, Refusal> {
        let since = self.frozen_seq()?;
        self.await_idle(node, None).await?;
        let client = async move { node_client::exchange(address, &words).await };
        let mut client = tokio::task::spawn_local(client);
        let answered = |reply: Value| json!({ "answered": true, "reply": reply });
        let has_request = |world: &World| world.was_asked_since(node, since);
        tokio::select! {
            reply = &mut client => return reply.map_err(|why| why.to_string())?.map(answered),
            arrived = self.until(TIMEOUT, has_request) => if !arrived {
                return Err(no_answer(node));
            }
        }
        self.await_idle(node, None).await?;
        if self.see(|world| world.replies_since(since).is_empty()) {
            return Ok(json!({ "answered": false }));
        }
        client.await.map_err(|why| why.to_string())?.map(answered)
    }

    /// Returns the number of the latest event, or an error if the world is not frozen.
    fn frozen_seq(&self) -> Result<u64, Refusal> {
        let seq = self.see(|world| world.frozen.then_some(world.seq));
        seq.ok_or_else(|| refusal(Message::new("error-not-frozen")))
    }

    /// Waits until `node` has handled the message `input`, if one is given, and until everything
    /// that the node has sent has reached the link switch.
    async fn await_idle(&self, node: &Name, input: Option<&Packet>) -> Result<(), Refusal> {
        let deadline = Instant::now() + TIMEOUT;
        while Instant::now() < deadline {
            self.frozen_seq()?;
            let answer = self.ask(node, Ask::Words(vec!["traffic".into()])).await?;
            let traffic: Traffic = serde_json::from_value(answer)
                .map_err(|_| refusal(Message::new("error-rule-no-nodes")))?;
            let has_input =
                input.is_none_or(|input| traffic.received.get(&input.from) == Some(&input.id));
            if has_input && traffic.sent.iter().all(|(to, id)| self.was_last_admitted(node, to, id))
            {
                return Ok(());
            }
            sleep(POLL).await;
        }
        Err(no_answer(node))
    }
}

fn no_answer(node: &str) -> Refusal {
    refusal(Message::new("error-no-answer").with("name", node).with("n", TIMEOUT.as_secs()))
}
