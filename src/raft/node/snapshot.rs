//! Snapshot transfer (§7). The leader sends a snapshot in chunks to a follower that is too far
//! behind, and the follower reassembles it.

use bytes::{Bytes, BytesMut};

use super::{Node, State};
use crate::raft::event::{Index, RaftEvent, Term};
use crate::raft::log::Snapshot;
use crate::raft::message::Rpc;
use crate::raft::progress::Mode;

/// The size of a snapshot chunk in bytes.
const CHUNK: usize = 1 << 20;

impl Node {
    pub(super) fn start_snapshot(&mut self, peer: &str) {
        let index = self.log.base().0;
        self.update(peer, |progress| progress.mode = Mode::Snapshot { index, received: 0 });
        self.send_chunk(peer);
    }

    /// Sends the next chunk that the follower needs (Figure 13). If a newer snapshot has replaced
    /// the one being sent, restarts the transfer with the newer snapshot.
    pub(super) fn send_chunk(&mut self, peer: &str) {
        let (State::Leader(leader), Some(snapshot)) = (&self.state, &self.snapshot) else { return };
        let Some(Mode::Snapshot { index, received }) =
            leader.progress.get(peer).map(|p| p.mode.clone())
        else {
            return;
        };
        if index != snapshot.index {
            return self.start_snapshot(peer);
        }
        let from =
            usize::try_from(received).map_or(snapshot.data.len(), |r| r.min(snapshot.data.len()));
        let to = (from + CHUNK).min(snapshot.data.len());
        let rpc = Rpc::InstallSnapshot {
            term: self.current_term,
            last_included_index: snapshot.index,
            last_included_term: snapshot.term,
            offset: from as u64,
            data: snapshot.data.slice(from..to),
            done: to == snapshot.data.len(),
            round: leader.reads.round(),
        };
        self.send_early(peer, rpc);
    }

    pub(super) fn install_snapshot_reply(
        &mut self,
        from: &str,
        term: Term,
        last_included: Index,
        (received, installed): (u64, bool),
        round: u64,
    ) {
        if !self.accept_reply(from, term, round) {
            return;
        }
        if installed {
            self.update(from, |progress| progress.matched(last_included));
            self.advance_commit();
            self.replicate_to(from);
        } else if let Some(Mode::Snapshot { index, received: known }) =
            self.progress_of(from).map(|p| p.mode.clone())
            && (index, true) == (last_included, received != known)
        {
            self.update(from, |progress| progress.mode = Mode::Snapshot { index, received });
            self.send_chunk(from);
        }
    }

    /// InstallSnapshot, receiver's implementation (Figure 13). Chunks are accepted only in order.
    /// The reply has the number of bytes received, so a lost or duplicated chunk does not restart
    /// the transfer.
    pub(super) fn install_snapshot(
        &mut self,
        leader: &str,
        term: Term,
        (index, last_term): (Index, Term),
        (offset, data, done): (u64, Bytes, bool),
        round: u64,
    ) {
        let (mut received, mut installed) = (0, false);
        if term == self.current_term {
            self.follow_leader(leader);
            installed = index <= self.commit_index;
            if !installed {
                received = self.receive_chunk((index, last_term), offset, &data);
                installed = done && received == offset + data.len() as u64;
                if installed {
                    self.finish_install(index, last_term);
                }
            }
        }
        let (term, round) = (self.current_term, self.echo(term, round));
        self.send(
            leader,
            Rpc::InstallSnapshotReply {
                term,
                last_included_index: index,
                received,
                installed,
                round,
            },
        );
    }

    /// Appends a chunk if it is the next one. Returns the number of bytes received so far.
    fn receive_chunk(&mut self, last: (Index, Term), offset: u64, data: &Bytes) -> u64 {
        let State::Follower(follower) = &mut self.state else { return 0 };
        if follower.incoming.as_ref().is_none_or(|(known, _)| *known != last) {
            follower.incoming = Some((last, BytesMut::new()));
        }
        let Some((_, bytes)) = &mut follower.incoming else { return 0 };
        if offset == bytes.len() as u64 {
            bytes.extend_from_slice(data);
        }
        bytes.len() as u64
    }

    /// "Discard the entire log; reset state machine using snapshot contents" (Figure 13). Entries
    /// that follow the snapshot are kept.
    fn finish_install(&mut self, index: Index, term: Term) {
        let State::Follower(follower) = &mut self.state else { return };
        let Some((_, bytes)) = follower.incoming.take() else { return };
        let snapshot = Snapshot { index, term, data: bytes.freeze() };
        self.log.install(index, term);
        (self.commit_index, self.last_applied) = (index, index);
        self.out.0.persist.snapshot = Some(snapshot.clone());
        self.persist_log_from(index + 1);
        self.out.0.apply.clear();
        self.snapshot = Some(snapshot);
        self.emit(|| RaftEvent::Snapshot { index, term });
        self.emit(|| RaftEvent::Committed { index });
        self.emit(|| RaftEvent::Applied { index });
    }
}
