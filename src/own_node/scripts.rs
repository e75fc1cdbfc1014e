//! Short exchanges that each test one rule of Figure 2 on a single node.
//!
//! The scripted terms are multiples of 100, so the node does not reach those terms through its own
//! elections. A script reports a violation only on positive evidence, such as a granted vote or an
//! announced commit.

use serde_json::json;

use super::dialect::{Append, Rpc};
use super::finding::Severity::{Deviation, Liveness, NotTested, Safety};
use super::finding::{Checked, Finding, report_if};
use super::history::as_written;
use super::peers::{GRACE, PATIENCE, Peers, inconclusive};
use super::stage::Stage;

pub(super) struct Script {
    pub stage: Stage,
    pub name: &'static str,
    /// The cluster size in n1's `init` message.
    pub size: usize,
    pub run: fn(&mut Peers<'_>) -> Checked,
}

const fn script(stage: Stage, name: &'static str, run: fn(&mut Peers<'_>) -> Checked) -> Script {
    Script { stage, name, size: 3, run }
}

pub(super) const SCRIPTS: &[Script] = &[
    script(Stage::Voting, "one-vote", one_vote_per_term),
    script(Stage::Voting, "repeated-vote", repeated_vote),
    script(Stage::Following, "consistency-check", consistency_check),
    script(Stage::Following, "duplicate-append", duplicate_append),
    script(Stage::Following, "late-append", late_append),
    script(Stage::Following, "conflict", conflict),
    script(Stage::Following, "up-to-date", up_to_date),
    script(Stage::Campaigning, "new-election", new_election),
    script(Stage::Campaigning, "timer-reset", timer_reset),
    script(Stage::Campaigning, "stale-vote", stale_vote),
    Script { size: 5, ..script(Stage::Campaigning, "duplicate-vote", duplicate_vote) },
    script(Stage::Leading, "step-down", step_down),
    script(Stage::Committing, "majority-commit", majority_commit),
    script(Stage::Committing, "follower-commit", follower_commit),
    script(Stage::Committing, "match-index", match_index),
    script(Stage::Committing, "old-term-commit", old_term_commit),
    script(Stage::Committing, "stale-ack", stale_ack),
    script(Stage::Committing, "apply-once", apply_once),
    script(Stage::Restart, "persist-vote", persist_vote),
];

const EMPTY: (i64, i64) = (0, 0);
const YES: Option<bool> = Some(true);
const NO: Option<bool> = Some(false);

fn first_vote(peers: &mut Peers<'_>) -> Checked {
    let granted = peers.request_vote_patiently("n2", 100, EMPTY)?;
    peers.require(granted == YES, "grant-vote")
}

/// Confirms that the dialect can distinguish a refusal from an acceptance. This is needed if the
/// replies have no field that clearly says which they are.
pub(super) fn confirm_verdicts(peers: &mut Peers<'_>) -> Checked {
    first_vote(peers)?;
    let second_vote = peers.request_vote("n3", 100, EMPTY)?;
    let first_entry = peers.append("n3", 200, EMPTY, &[200])?;
    let after_gap = peers.append("n3", 200, (6, 200), &[200])?;
    let from_old_term = peers.append("n2", 50, EMPTY, &[50])?;
    let is_clear = first_entry == YES && ![second_vote, after_gap, from_old_term].contains(&YES);
    if is_clear { Ok(()) } else { Err(inconclusive()) }
}

fn one_vote_per_term(peers: &mut Peers<'_>) -> Checked {
    first_vote(peers)?;
    report_if(peers.request_vote("n3", 100, EMPTY)? == YES, Safety, "one-vote")?;
    let in_next_term = peers.request_vote_patiently("n3", 200, EMPTY)?;
    report_if(in_next_term == NO, Liveness, "higher-term")?;
    report_if(peers.request_vote("n3", 50, EMPTY)? == YES, Safety, "stale-candidate")
}

fn repeated_vote(peers: &mut Peers<'_>) -> Checked {
    first_vote(peers)?;
    report_if(peers.request_vote("n2", 100, EMPTY)? == NO, Deviation, "repeated-vote")
}

fn consistency_check(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(3)?;
    report_if(peers.append("n3", 50, (3, 100), &[])? == YES, Safety, "stale-leader")?;
    for (index, term) in [(6, 100), (3, 150)] {
        for entries in [&[][..], &[200]] {
            if peers.append("n3", 200, (index, term), entries)? == YES {
                return Err(Finding::new(Safety, "consistency-check")
                    .with("index", index)
                    .with("term", term));
            }
        }
    }
    report_if(peers.append("n3", 200, (4, 200), &[])? == YES, Safety, "refused-but-stored")
}

fn duplicate_append(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(2)?;
    peers.append("n2", 100, EMPTY, &[100, 100])?;
    report_if(peers.append("n2", 100, (4, 100), &[])? == YES, Safety, "duplicate-append")
}

fn late_append(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(3)?;
    peers.append("n2", 100, EMPTY, &[100])?;
    report_if(peers.append("n2", 100, (3, 100), &[])? == NO, Safety, "late-append")
}

fn conflict(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(3)?;
    // A node may refuse the first request of a new term, and the leader then retries.
    let mut replace = || peers.append("n3", 200, (1, 100), &[200]);
    let is_replaced = replace()? == YES || replace()? == YES;
    peers.require(is_replaced, "accept-entries")?;
    report_if(peers.append("n3", 200, (2, 200), &[])? == NO, Safety, "conflict")?;
    report_if(peers.append("n3", 200, (3, 100), &[])? == YES, Safety, "conflict")
}

fn up_to_date(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(3)?;
    let for_longer_log = peers.request_vote_patiently("n3", 200, (6, 50))?;
    report_if(for_longer_log == YES, Safety, "up-to-date-term")?;
    report_if(peers.request_vote("n3", 300, (1, 100))? == YES, Safety, "up-to-date-length")?;
    // A node that ignores candidates while it has a leader (section 6) also refuses this candidate.
    report_if(peers.request_vote("n3", 400, (1, 350))? == NO, Deviation, "newer-log-refused")
}

fn new_election(peers: &mut Peers<'_>) -> Checked {
    let first = peers.next_campaign(-1)?;
    peers.require(first.is_some(), "start-election")?;
    let (request, term) = first.ok_or_else(inconclusive)?;
    if let Some(refusal) = peers.dialect.reply(&request.packet, 5000, Some(term)) {
        peers.cluster.inject(refusal)?;
    }
    report_if(peers.next_campaign(term)?.is_none(), Liveness, "new-election")
}

fn timer_reset(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(1)?;
    let (start, mut id) = (peers.cluster.now, 5000);
    let stale = Append { term: 50, prev_index: 0, prev_term: 0, entries: Vec::new(), commit: None };
    while peers.cluster.now < start + PATIENCE {
        id += 2;
        let vote = peers.dialect.request_vote("n3", id, 50, EMPTY);
        for packet in vote.into_iter().chain(peers.dialect.append_entries("n3", id + 1, &stale)) {
            peers.cluster.inject(packet)?;
        }
        let is_campaign = |rpc| matches!(rpc, Rpc::PreVote | Rpc::Vote { term: 101.. });
        if peers.wait(30, |_, _, rpc| Ok(is_campaign(rpc).then_some(())))?.is_some() {
            return Ok(());
        }
    }
    // The requests are to blame only if the node campaigns once they have stopped.
    let has_campaigned = peers.await_timeout(PATIENCE)?;
    peers.require(has_campaigned, "start-election")?;
    report_if(true, Liveness, "timer-reset")
}

/// Replaces the finding of [`Peers::next_campaign`] about a missing majority with a specific one.
fn because_of(rule: &'static str) -> impl Fn(Finding) -> Finding {
    move |finding| {
        if finding.rule == "majority-vote" { Finding::new(Safety, rule) } else { finding }
    }
}

fn stale_vote(peers: &mut Peers<'_>) -> Checked {
    let (old, term) = peers.next_campaign(-1)?.ok_or_else(inconclusive)?;
    let (_, term) = peers.next_campaign(term)?.ok_or_else(inconclusive)?;
    peers.accept(&old)?;
    peers.next_campaign(term).map(drop).map_err(because_of("stale-vote"))
}

fn duplicate_vote(peers: &mut Peers<'_>) -> Checked {
    let (request, term) = peers.next_campaign(-1)?.ok_or_else(inconclusive)?;
    peers.accept(&request)?;
    peers.accept(&request)?;
    peers.next_campaign(term).map(drop).map_err(because_of("duplicate-vote"))
}

fn step_down(peers: &mut Peers<'_>) -> Checked {
    let term = peers.elect()?.term;
    peers.catch_up()?;
    peers.provoke_append()?;
    let heartbeat = peers
        .wait(PATIENCE, |_, sent, rpc| Ok(matches!(rpc, Rpc::Append(_)).then(|| sent.clone())))?;
    peers.require(heartbeat.is_some(), "send-heartbeats")?;
    peers.answer(&heartbeat.ok_or_else(inconclusive)?, Some(term + 100))?;
    // n1 may have written more messages before it read the reply, and may heed only the reply to
    // the latest one.
    peers.wait(500, |peers, sent, rpc| match rpc {
        Rpc::Append(_) => peers.answer(sent, Some(term + 100)).map(|()| None::<()>),
        _ => Ok(None),
    })?;
    let mut stale = 0;
    peers.wait(GRACE, |_, _, rpc| {
        stale += u32::from(matches!(&rpc, Rpc::Append(append) if append.term == term));
        Ok((stale > 2 || matches!(rpc, Rpc::Vote { .. } | Rpc::PreVote)).then_some(()))
    })?;
    report_if(stale > 2, Liveness, "step-down")
}

/// Elects n1 and commits one write. Returns the last index of its log.
fn lead_and_commit(peers: &mut Peers<'_>) -> Checked<i64> {
    peers.elect()?;
    peers.catch_up()?;
    let write = peers.write(1)?;
    peers.complete(write)?;
    peers.require(peers.was_written(write), "commit-write")?;
    peers.catch_up()?;
    Ok(peers.last_index)
}

fn majority_commit(peers: &mut Peers<'_>) -> Checked {
    lead_and_commit(peers)?;
    let write = peers.write(2)?;
    peers.observe(|_| false)?;
    report_if(peers.was_written(write), Safety, "majority-commit")
}

fn follower_commit(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(3)?;
    let heartbeat =
        Append { term: 200, prev_index: 1, prev_term: 100, entries: Vec::new(), commit: Some(3) };
    if peers.send_append("n3", &heartbeat)? != YES {
        return Err(inconclusive());
    }
    // A follower's commit index becomes visible only when the follower becomes the leader.
    peers.elect()?;
    report_if(peers.announced_commit >= 3, Safety, "follower-commit")
}

fn match_index(peers: &mut Peers<'_>) -> Checked {
    let last = lead_and_commit(peers)?;
    peers.write(2)?;
    let (first_only, _) = peers.hold_append(last + 1)?;
    let second = peers.write(3)?;
    peers.pause(100)?;
    peers.accept(&first_only)?;
    peers.observe(|_| false)?;
    report_if(peers.was_written(second), Safety, "match-index")
}

fn old_term_commit(peers: &mut Peers<'_>) -> Checked {
    peers.dialect.commit_offset.ok_or_else(inconclusive)?;
    peers.fill_log(2)?;
    let term = peers.elect()?.term;
    peers.observe(|append| {
        append.prev_term < term && append.entries.iter().all(|entry| *entry < term)
    })?;
    report_if(peers.announced_commit >= 2, Safety, "old-term-commit")
}

fn stale_ack(peers: &mut Peers<'_>) -> Checked {
    let term = peers.elect()?.term;
    for value in 1..=3 {
        peers.write(value)?;
    }
    // If the leader waits for each reply before it sends more, it never gets a stale reply that it
    // could misread.
    let Ok((old, _)) = peers.hold_append(3) else { return Ok(()) };
    let new_term = (term / 100 + 1) * 100;
    if peers.append("n3", new_term, EMPTY, &[new_term])? != YES {
        return Err(inconclusive());
    }
    peers.elect()?;
    let write = peers.write(4)?;
    peers.pause(100)?;
    peers.accept(&old)?;
    peers.observe(|_| false)?;
    report_if(peers.was_written(write), Safety, "stale-ack")
}

/// The first compare-and-set fails, but would succeed if it were applied again after the second.
fn apply_once(peers: &mut Peers<'_>) -> Checked {
    lead_and_commit(peers)?;
    let cas = |from: u64, to: u64| json!({ "type": "cas", "key": 0, "from": from, "to": to });
    let failing = peers.request(cas(2, 3))?;
    peers.pause(100)?;
    let succeeding = peers.request(cas(1, 2))?;
    let is_as_planned =
        peers.complete(failing)?["code"] == 22 && peers.complete(succeeding)?["type"] == "cas_ok";
    peers.require(is_as_planned, "compare-and-set")?;
    for _ in 0..2 {
        let read = peers.request(json!({ "type": "read", "key": 0 }))?;
        report_if(as_written(&peers.complete(read)?["value"]) == 3, Safety, "apply-once")?;
        let replies = peers.replies_to(succeeding);
        report_if(replies.iter().any(|reply| reply["code"] == 22), Safety, "apply-once")?;
    }
    report_if(peers.replies_to(succeeding).len() > 1, Deviation, "repeated-reply")
}

fn persist_vote(peers: &mut Peers<'_>) -> Checked {
    peers.fill_log(3)?;
    if peers.request_vote_patiently("n3", 200, (3, 100))? != YES {
        return Err(inconclusive());
    }
    report_if(!peers.cluster.has_disk(0), NotTested, "no-disk")?;
    peers.cluster.restart(0)?;
    report_if(peers.request_vote("n2", 200, (3, 100))? == YES, Safety, "persist-vote")?;
    report_if(peers.append("n3", 300, (3, 100), &[])? == NO, Safety, "persist-log")
}
