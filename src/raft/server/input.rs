//! The inputs of the driver's loop.

use tokio::sync::oneshot;

use crate::raft::effects::Unanswered;
use crate::raft::kv::Reply;
use crate::raft::message::{ClientId, ClientRequest, Message};
use crate::world::reporter::Question;
use crate::world::wire::Envelope;

/// The result of one client request.
pub type Outcome = Result<Reply, Unanswered>;

pub enum Input {
    /// A message from another node, with its envelope.
    Message(Envelope, Message),
    /// A batch of client requests. The results are sent back in the same order.
    Requests(Vec<ClientRequest>, oneshot::Sender<Vec<Outcome>>),
    Gone(ClientId),
    /// A client sent INFO.
    Info(oneshot::Sender<String>),
    Question(Question),
}
