"""The node of raft.py in other wire formats: python3 dialects.py MISTAKE STYLE.

Each style is a pair of functions that translate a message between nodes to and from the wire.
"""
import sys

import node
import raft

STYLE = sys.argv[2]
RAFT = ("request_vote", "request_vote_res", "append_entries", "append_entries_res")
INDEXES = ("prev_log_index", "last_log_index", "leader_commit", "match_index")


def renamed(body, names):
    return {names.get(name, name): value for name, value in body.items()}


def inverse(names):
    return {own: name for name, own in names.items()}


def shifted(body, by):
    return {name: value + by if name in INDEXES else value for name, value in body.items()}


def tagged_out(body):
    """One `type` for all, a tagged enum inside, and null for the position before the first entry."""
    kind, body = body.pop("type"), shifted(body, -1)
    if kind == "append_entries":
        index, term = body.pop("prev_log_index"), body.pop("prev_log_term")
        body["prev_log"] = {"index": index, "term": term} if index >= 0 else None
        body["entries"] = [{"id": {"term": e["term"]}, "op": e["op"]} for e in body["entries"]]
    return {"type": "raft", "message": {kind: body}}


def tagged_in(wire):
    (kind, body), = wire["message"].items()
    if kind == "append_entries":
        prev = body["prev_log"] or {"index": -1, "term": 0}
        body.update(prev_log_index=prev["index"], prev_log_term=prev["term"],
                    entries=[{"term": e["id"]["term"], "op": e["op"]} for e in body["entries"]])
    return {**shifted(body, 1), "type": kind}


SPARSE = dict(term=0, last_log_index=0, last_log_term=0, prev_log_index=0, prev_log_term=0,
              entries=[], leader_commit=0, match_index=0, success=False, vote_granted=False)


def sparse_out(body):
    """Go's omitempty."""
    return {name: value for name, value in body.items() if value}


def full_out(body):
    """One structure with every field for all messages, and a placeholder at index 1."""
    return shifted({**SPARSE, **body}, 1)


TERSE = dict(vote_granted="res", success="res", match_index="upTo", entries="batch",
             last_log_index="prevLogIndex", last_log_term="lastLogTerm", prev_log_index="prevIndex",
             prev_log_term="prevTerm", leader_commit="commit")


def terse_out(body):
    """Unusual names, numbers as node ids, entries as tuples, and a redundant index."""
    for name in ("candidate_id", "leader_id"):
        if name in body:
            body[name] = int(body[name][1:])
    if "entries" in body:
        body.update(entries=[[e["op"], e["term"]] for e in body["entries"]],
                    ni=body["prev_log_index"] + 1)
    return renamed(body, TERSE)


def terse_in(wire):
    body = renamed(wire, inverse(TERSE))
    if "entries" in body:
        body.update(entries=[{"op": op, "term": term} for op, term in body["entries"]],
                    prev_log_index=body["ni"] - 1)
    return {**body, "vote_granted": body.get("success")}


def typed_out(body):
    """The type of a reply is its verdict."""
    if body["type"].endswith("_res"):
        is_positive = body.pop("success", False) or body.pop("vote_granted", False)
        body["type"] = body["type"][:-3] + ("yes" if is_positive else "no")
    return body


def typed_in(wire):
    request, _, verdict = wire["type"].rpartition("_")
    if verdict not in ("yes", "no"):
        return wire
    return {**wire, "type": request + "_res", "success": verdict == "yes",
            "vote_granted": verdict == "yes"}


def implicit_out(body):
    """A refusal differs from an acknowledgement only in its index, so it cannot be understood."""
    if body.pop("success", True) is False:
        body["match_index"] = -1
    return body


def beats_out(body):
    """Heartbeats have a type of their own."""
    return {**body, "type": "heartbeat"} if body.get("entries") == [] else body


def beats_in(wire):
    if wire["type"] == "append_entries":
        assert wire["entries"]
    return {**wire, "type": "append_entries"} if wire["type"] == "heartbeat" else wire


TO_WIRE, FROM_WIRE = {
    "tagged": (tagged_out, tagged_in),
    "sparse": (sparse_out, lambda wire: {**SPARSE, **wire}),
    "full": (full_out, lambda wire: shifted(wire, -1)),
    "terse": (terse_out, terse_in),
    "typed": (typed_out, typed_in),
    "implicit": (implicit_out, lambda wire: {**wire, "success": wire.get("match_index") != -1}),
    "beats": (beats_out, beats_in),
}.get(STYLE, (dict, dict))


class Node(node.Node):
    def __init__(self, init):
        if STYLE == "strict":
            assert set(init) == {"type", "msg_id", "node_id", "node_ids"} and "n0" in init["node_ids"]
        super().__init__(init)

    def send(self, dest, **body):
        body.pop("dialect", None)
        if body["type"] in RAFT:
            if STYLE in ("tagged", "terse"):
                body.pop("in_reply_to", None)
            body = TO_WIRE(body)
        return super().send(dest, **body)


class Raft(raft.Raft):
    last_contact = 0

    def on_message(self, src, body):
        if src.startswith("n"):
            body = {"msg_id": body.get("msg_id"), **FROM_WIRE(body)}
        # Section 6: ignore candidates for the minimum election timeout after any contact.
        if STYLE == "sticky" and body["type"] == "request_vote":
            if self.node.now < self.last_contact + 140 and src != self.voted_for:
                return self.node.reply(src, body, type="request_vote_res", term=self.term,
                                       vote_granted=False)
        if STYLE == "terse" and body["type"] == "request_vote":
            src = "n%d" % body["candidate_id"]
        if body["type"] in ("request_vote", "append_entries") and body["term"] >= self.term:
            self.last_contact = self.node.now
        super().on_message(src, body)


node.Node = Node
node.run(Raft)
