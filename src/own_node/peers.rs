//! Simulates scripted peers and a client that talk to one real node, n1.

use serde_json::{Value, json};

use super::cluster::Cluster;
use super::dialect::{Append, Dialect, Rpc};
use super::finding::{Checked, Finding, Severity};
use super::packet::{Packet, Sent};

/// How long to wait for something that a correct node must do, in milliseconds. Only a faulty node
/// makes a test wait this long.
pub(super) const PATIENCE: u64 = 15_000;
/// How long to wait for something that a correct node may omit, such as a refusal.
pub(super) const GRACE: u64 = 2_500;
const TICK: u64 = 10;

/// The rule name of a script that could not reach a verdict.
pub(super) const INCONCLUSIVE: &str = "inconclusive";

pub(super) struct Peers<'a> {
    pub cluster: &'a mut Cluster,
    pub dialect: &'a Dialect,
    next_id: u64,
    /// The highest term in which n1 has campaigned.
    campaign_term: i64,
    /// The highest commit index that n1 has announced.
    pub announced_commit: i64,
    /// The highest index that n1 has sent as a leader.
    pub last_index: i64,
    /// The term in n1's reply to the last request.
    reply_term: Option<i64>,
    /// The bodies of n1's replies to clients.
    replies: Vec<Value>,
    /// Whether the peers grant pre-votes. Until they do, a node with pre-vote keeps its term.
    pub allow_elections: bool,
    /// Whether the peers other than n2 acknowledge entries too.
    all_acknowledge: bool,
}

pub(super) fn inconclusive() -> Finding {
    Finding::new(Severity::NotTested, INCONCLUSIVE)
}

impl<'a> Peers<'a> {
    pub fn new(cluster: &'a mut Cluster, dialect: &'a Dialect) -> Self {
        let replies = Vec::new();
        Self {
            cluster,
            dialect,
            next_id: 1000,
            campaign_term: 0,
            announced_commit: 0,
            last_index: 0,
            reply_term: None,
            replies,
            allow_elections: false,
            all_acknowledge: false,
        }
    }

    fn id(&mut self) -> u64 {
        self.next_id += 1;
        self.next_id
    }

    /// Fails unless the `holds` argument is true. This is used for basic behaviour that every
    /// script relies on. If the dialect was inferred, the failure could be the tester's own
    /// mistake, so the result is only inconclusive.
    pub fn require(&self, holds: bool, rule: &str) -> Checked {
        match (holds, self.dialect.is_declared) {
            (true, _) => Ok(()),
            (false, true) => Err(Finding::new(Severity::Liveness, rule)),
            (false, false) => Err(inconclusive()),
        }
    }

    /// Consumes n1's messages for up to `ms` milliseconds, until `pick` returns something.
    pub fn wait<T>(
        &mut self,
        ms: u64,
        mut pick: impl FnMut(&mut Self, &Sent, Rpc) -> Checked<Option<T>>,
    ) -> Checked<Option<T>> {
        let deadline = self.cluster.now + ms;
        loop {
            // Later messages wait for the next round, so that an endless exchange cannot stop time.
            for _ in 0..self.cluster.outbox.len() {
                let Some(sent) = self.cluster.outbox.pop_front() else { break };
                if sent.packet.dest == "n1" {
                    self.cluster.deliver(&sent)?;
                    continue;
                }
                let rpc = self.dialect.parse(&sent);
                // n2 alone makes a majority with n1, so requests to the other peers are dropped.
                // Pre-votes are still granted by all, because a cluster of five needs two of them.
                if rpc.is_request() && rpc != Rpc::PreVote && sent.packet.dest != "n2" {
                    if self.all_acknowledge && matches!(rpc, Rpc::Append(_)) {
                        self.accept(&sent)?;
                    }
                    continue;
                }
                match &rpc {
                    Rpc::PreVote if self.allow_elections => self.accept(&sent)?,
                    Rpc::Vote { term } => self.campaign_term = self.campaign_term.max(*term),
                    Rpc::Append(append) => {
                        self.announced_commit =
                            self.announced_commit.max(append.commit.unwrap_or(0));
                        let last = append.prev_index + append.entries.len() as i64;
                        self.last_index = self.last_index.max(last);
                    }
                    Rpc::Other if sent.packet.is_for_client() => {
                        self.replies.push(sent.packet.body.clone())
                    }
                    _ => {}
                }
                if let Some(found) = pick(self, &sent, rpc)? {
                    return Ok(Some(found));
                }
            }
            if self.cluster.now >= deadline {
                return Ok(None);
            }
            self.cluster.advance(TICK)?;
        }
    }

    pub fn pause(&mut self, ms: u64) -> Checked {
        self.wait(ms, |_, _, _| Ok(None::<()>)).map(drop)
    }

    /// Sends a request and returns n1's verdict, or `None` if it does not reply.
    fn call(&mut self, request: Option<Packet>, term: i64) -> Checked<Option<bool>> {
        let request = request.ok_or_else(inconclusive)?;
        let (from, id) = (request.src.clone(), request.body["msg_id"].clone());
        // A leftover reply without `in_reply_to` must not be taken for the answer.
        self.pause(0)?;
        let is_stale = term < self.campaign_term;
        self.reply_term = None;
        self.cluster.inject(request)?;
        let verdict = self.wait(GRACE, |peers, sent, rpc| {
            let answered = &sent.packet.body["in_reply_to"];
            let is_ours = sent.packet.dest == from
                && (*answered == id || id.is_null() || answered.as_u64().is_none_or(|id| id == 0));
            Ok(match rpc {
                Rpc::VoteReply { granted: verdict, term }
                | Rpc::AppendReply { success: verdict, term }
                    if is_ours =>
                {
                    peers.reply_term = term;
                    Some(verdict)
                }
                Rpc::Other if is_ours && *answered == id && peers.dialect.has_typed_refusals() => {
                    peers.reply_term = sent.packet.body["term"].as_i64();
                    // An error may mean that the scripted request was malformed.
                    (!id.is_null() && sent.packet.kind() != "error").then_some(false)
                }
                _ => None,
            })
        })?;
        // If n1's own election timer expired during the script, a refusal proves nothing.
        let is_stale = is_stale || self.campaign_term >= term || self.reply_term > Some(term);
        let was_overtaken = verdict == Some(false) && is_stale;
        if was_overtaken && term >= 100 { Err(inconclusive()) } else { Ok(verdict) }
    }

    /// Asks for n1's vote on behalf of a candidate whose log ends with `last` (index, term).
    pub fn request_vote(
        &mut self,
        from: &str,
        term: i64,
        last: (i64, i64),
    ) -> Checked<Option<bool>> {
        let id = self.id();
        self.call(self.dialect.request_vote(from, id, term, last), term)
    }

    /// Like [`Self::request_vote`], but allows for a node that ignores candidates for one election
    /// timeout after it has heard from a leader (section 6). Unless n1 adopted the term, it is
    /// asked again once its own timer has expired.
    pub fn request_vote_patiently(
        &mut self,
        from: &str,
        term: i64,
        last: (i64, i64),
    ) -> Checked<Option<bool>> {
        let verdict = self.request_vote(from, term, last)?;
        let has_considered = verdict == Some(true) || self.reply_term == Some(term);
        if has_considered || !self.await_timeout(PATIENCE)? {
            return Ok(verdict);
        }
        self.request_vote(from, term, last)
    }

    /// Returns true if n1's election timer expires within `ms` milliseconds.
    pub fn await_timeout(&mut self, ms: u64) -> Checked<bool> {
        let is_campaign = |rpc| matches!(rpc, Rpc::PreVote | Rpc::Vote { .. });
        Ok(self.wait(ms, |_, _, rpc| Ok(is_campaign(rpc).then_some(())))?.is_some())
    }

    /// Returns true if the node's heartbeats are AppendEntries that describe the end of its log.
    pub fn has_heartbeats(&self) -> bool {
        self.dialect.no_entries.is_some()
    }

    /// Sends entries with the given terms after `prev` (index, term), committing nothing. A node
    /// that never sends an empty AppendEntries gets one new entry instead of none.
    pub fn append(
        &mut self,
        from: &str,
        term: i64,
        prev: (i64, i64),
        entries: &[i64],
    ) -> Checked<Option<bool>> {
        let (prev_index, prev_term) = prev;
        let entries = if entries.is_empty() && !self.has_heartbeats() { &[term] } else { entries };
        self.send_append(
            from,
            &Append { term, prev_index, prev_term, entries: entries.to_vec(), commit: None },
        )
    }

    pub fn send_append(&mut self, from: &str, append: &Append) -> Checked<Option<bool>> {
        let id = self.id();
        self.call(self.dialect.append_entries(from, id, append), append.term)
    }

    /// Gives n1 `count` entries of term 100 from the leader n2, and confirms that it has them.
    pub fn fill_log(&mut self, count: usize) -> Checked {
        if self.dialect.is_declared {
            let stored = self.append("n2", 100, (0, 0), &vec![100; count])?;
            self.require(stored == Some(true), "accept-entries")?;
        } else {
            // Some nodes send, and therefore expect, only one entry in each message.
            for index in 0..count as i64 {
                let stored = self.append("n2", 100, (index, 100), &[100])?;
                self.require(stored == Some(true), "accept-entries")?;
            }
        }
        if !self.has_heartbeats() {
            return Ok(());
        }
        let confirmed = self.append("n2", 100, (count as i64, 100), &[])?;
        self.require(confirmed == Some(true), "accept-heartbeat")
    }

    /// Grants the vote, or acknowledges the entries, of one of n1's requests.
    pub fn accept(&mut self, request: &Sent) -> Checked {
        self.answer(request, None)
    }

    pub fn answer(&mut self, request: &Sent, refusal_term: Option<i64>) -> Checked {
        let id = self.id();
        let reply =
            self.dialect.reply(&request.packet, id, refusal_term).ok_or_else(inconclusive)?;
        self.cluster.inject(reply)
    }

    /// Waits for n1 to ask n2 for a vote in a term above `above`. Returns the request and its term.
    pub fn next_campaign(&mut self, above: i64) -> Checked<Option<(Sent, i64)>> {
        self.allow_elections = true;
        self.wait(PATIENCE, |peers, sent, rpc| match rpc {
            Rpc::Vote { term } if term > above => Ok(Some((sent.clone(), term))),
            // Some clusters agree that their first node leads the first term.
            Rpc::Append(_) if peers.campaign_term == 0 && !peers.dialect.is_declared => {
                Err(inconclusive())
            }
            Rpc::Append(_) => Err(Finding::new(Severity::Safety, "majority-vote")),
            _ => Ok(None),
        })
    }

    /// Votes for n1 until it leads a new term. Returns its first AppendEntries.
    pub fn elect(&mut self) -> Checked<Append> {
        self.allow_elections = true;
        let mut voted_in = i64::MAX;
        let first = self.wait(PATIENCE, |peers, sent, rpc| match rpc {
            Rpc::Vote { term } => {
                voted_in = term;
                peers.accept(sent)?;
                peers.provoke_append().map(|()| None)
            }
            Rpc::Append(append) if append.term >= voted_in => Ok(Some(append)),
            _ => Ok(None),
        })?;
        self.require(first.is_some(), "become-leader")?;
        first.ok_or_else(inconclusive)
    }

    /// Makes a leader without heartbeats send an AppendEntries, by giving it a write.
    pub fn provoke_append(&mut self) -> Checked {
        if self.has_heartbeats() {
            return Ok(());
        }
        // Only a node with threads needs time to count the vote. Its messages stay in the outbox.
        self.cluster.advance(TICK)?;
        self.request(json!({ "type": "write", "key": 1, "value": 1 })).map(drop)
    }

    /// Observes the leader for a few heartbeats, and acknowledges each AppendEntries for which
    /// `acknowledge` returns true.
    pub fn observe(&mut self, acknowledge: impl Fn(&Append) -> bool) -> Checked {
        let (mut seen, earliest) = (0, self.cluster.now + 200);
        let observed = self.wait(GRACE, |peers, sent, rpc| {
            let Rpc::Append(append) = rpc else { return Ok(None) };
            if acknowledge(&append) {
                peers.accept(sent)?;
            }
            seen += 1;
            Ok((seen > 3 && peers.cluster.now > earliest).then_some(()))
        });
        observed.map(drop)
    }

    /// Acknowledges everything for a few heartbeats. In Maelstrom's tutorial, a leader sends no
    /// heartbeats while any follower lacks entries, so for such nodes every peer must catch up.
    pub fn catch_up(&mut self) -> Checked {
        self.all_acknowledge = !self.dialect.is_declared;
        let observed = self.observe(|_| true);
        self.all_acknowledge = false;
        observed
    }

    /// Sends a client request to n1 and returns its `msg_id`. Each request has its own client,
    /// because a Maelstrom client never has two requests pending.
    pub fn request(&mut self, mut body: Value) -> Checked<u64> {
        let id = self.id();
        body["msg_id"] = id.into();
        self.cluster.inject(Packet::new(&format!("c{id}"), "n1", body)).map(|()| id)
    }

    pub fn write(&mut self, value: u64) -> Checked<u64> {
        self.request(json!({ "type": "write", "key": 0, "value": value }))
    }

    pub fn replies_to(&self, id: u64) -> Vec<&Value> {
        self.replies.iter().filter(|reply| reply["in_reply_to"] == id).collect()
    }

    pub fn was_written(&self, id: u64) -> bool {
        self.replies_to(id).iter().any(|reply| reply["type"] == "write_ok")
    }

    /// Acknowledges every append until the client has a reply to request `id`, and returns it.
    pub fn complete(&mut self, id: u64) -> Checked<Value> {
        let reply = self.wait(PATIENCE, |peers, sent, rpc| {
            if matches!(rpc, Rpc::Append(_)) {
                peers.accept(sent)?;
            }
            Ok(peers.replies_to(id).first().map(|reply| (*reply).clone()))
        })?;
        Ok(reply
            .or_else(|| self.replies_to(id).first().map(|reply| (*reply).clone()))
            .unwrap_or_default())
    }

    /// Waits for an append to n2 that reaches at least index `index`, without acknowledging it.
    pub fn hold_append(&mut self, index: i64) -> Checked<(Sent, Append)> {
        let held = self.wait(GRACE, |_, sent, rpc| match rpc {
            Rpc::Append(append)
                if sent.packet.dest == "n2"
                    && append.prev_index + append.entries.len() as i64 >= index =>
            {
                Ok(Some((sent.clone(), append)))
            }
            _ => Ok(None),
        });
        held?.ok_or_else(inconclusive)
    }
}
