"""A complete Raft node on the Python starter. An argument names one mistake to plant."""
import sys

from node import run

MISTAKE = sys.argv[1] if len(sys.argv) > 1 else None


class Raft:
    def __init__(self, node, saved):
        self.node = node
        self.term, self.voted_for, self.log = saved or (0, None, [])
        self.role, self.commit, self.applied, self.store = "follower", 0, 0, {}
        self.reset_timer()

    def save(self):
        vote = None if MISTAKE == "persist-vote" else self.voted_for
        self.node.save([self.term, vote, self.log])

    def reset_timer(self):
        self.deadline = self.node.now + self.node.random.randint(150, 300)

    def term_at(self, index):
        return self.log[index - 1]["term"] if 0 < index <= len(self.log) else 0

    def is_majority(self, count):
        return 2 * count > len(self.node.peers) + 1

    def on_tick(self):
        if self.node.now < self.deadline:
            return
        if self.role == "leader":
            self.replicate()
        elif not (MISTAKE == "new-election" and self.role == "candidate"):
            self.role, self.term, self.voted_for = "candidate", self.term + 1, self.node.id
            self.votes = {self.node.id}
            self.save()
            self.reset_timer()
            for peer in self.node.peers:
                self.node.send(peer, type="request_vote", term=self.term, candidate_id=self.node.id,
                               last_log_index=len(self.log), last_log_term=self.term_at(len(self.log)))

    def replicate(self):
        self.deadline = self.node.now + 50
        for peer in self.node.peers:
            prev = self.next[peer] - 1
            self.node.send(peer, type="append_entries", term=self.term, leader_id=self.node.id,
                           prev_log_index=prev, prev_log_term=self.term_at(prev),
                           entries=self.log[prev:], leader_commit=self.commit)

    def on_message(self, src, body):
        if body.get("term", 0) > self.term:
            if self.role == "leader":
                self.reset_timer()
            self.role, self.term = "follower", body["term"]
            if MISTAKE != "higher-term":
                self.voted_for = None
            self.save()
        if MISTAKE == "timer-reset" and self.role != "leader":
            self.reset_timer()
        getattr(self, "on_" + body["type"], self.on_request)(src, body)

    def on_request_vote(self, src, body):
        theirs = (body["last_log_term"], body["last_log_index"])
        is_current = theirs >= (self.term_at(len(self.log)), len(self.log))
        if MISTAKE == "up-to-date-term":
            is_current = body["last_log_index"] >= len(self.log)
        is_free = self.voted_for is None or (self.voted_for == src and MISTAKE != "repeated-vote")
        granted = body["term"] == self.term and is_free and is_current
        if granted:
            self.voted_for = src
            self.save()
            self.reset_timer()
        self.node.reply(src, body, type="request_vote_res", term=self.term, vote_granted=granted)

    def on_request_vote_res(self, src, body):
        if self.role == "candidate" and body["vote_granted"] and (body["term"] == self.term or MISTAKE == "stale-vote"):
            self.votes.add(src)
            if self.is_majority(len(self.votes)):
                self.role = "leader"
                self.next = {peer: len(self.log) + 1 for peer in self.node.peers}
                self.match = {peer: 0 for peer in self.node.peers}
                self.replicate()

    def on_append_entries(self, src, body):
        prev, entries = body["prev_log_index"], body["entries"]
        matches = prev <= len(self.log) and self.term_at(prev) == body["prev_log_term"]
        success = body["term"] == self.term and (matches or (MISTAKE == "consistency-check" and not entries))
        if body["term"] == self.term:
            self.role = "follower"
            self.reset_timer()
        if success:
            self.merge(prev, entries)
            bound = len(self.log) if MISTAKE == "follower-commit" else prev + len(entries)
            self.advance(min(body["leader_commit"], bound, len(self.log)))
        self.node.reply(src, body, type="append_entries_res", term=self.term, success=success,
                        match_index=prev + len(entries) if success else 0)

    def merge(self, prev, entries):
        for index, entry in enumerate(entries, prev + 1):
            if MISTAKE == "duplicate-append" or self.term_at(index) != entry["term"]:
                if MISTAKE != "duplicate-append":
                    del self.log[index - 1:]
                self.log.append(entry)
        if MISTAKE == "late-append":
            del self.log[prev + len(entries):]
        if entries:
            self.save()

    def on_append_entries_res(self, src, body):
        if self.role != "leader" or (body["term"] != self.term and MISTAKE != "stale-ack"):
            return
        if not body["success"]:
            self.next[src] = self.match[src] + 1
            return
        reached = len(self.log) if MISTAKE == "match-index" else min(body["match_index"], len(self.log))
        self.match[src] = max(self.match[src], reached)
        self.next[src] = self.match[src] + 1
        for index in range(len(self.log), self.commit, -1):
            copies = 1 + sum(match >= index for match in self.match.values())
            if self.is_majority(copies) and (self.term_at(index) == self.term or MISTAKE == "old-term-commit"):
                self.advance(index)
                break

    def on_request(self, src, body):
        if self.role != "leader":
            self.node.reply(src, body, type="error", code=11, text="not the leader")
        elif MISTAKE == "linearizable-read" and body["type"] == "read" and body["key"] in self.store:
            self.node.reply(src, body, type="read_ok", value=self.store[body["key"]])
        else:
            self.log.append({"term": self.term, "op": {**body, "client": src}})
            self.save()
            self.replicate()

    def advance(self, commit):
        if MISTAKE == "apply-once" and commit > self.commit:
            self.applied = max(0, self.applied - 1)
        self.commit = max(self.commit, commit)
        for entry in self.log[self.applied:self.commit]:
            result = self.apply(entry["op"])
            if self.role == "leader" and entry["term"] == self.term:
                self.node.reply(entry["op"]["client"], entry["op"], **result)
        self.applied = self.commit

    def apply(self, op):
        key = op["key"]
        if op["type"] != "write" and key not in self.store:
            return {"type": "error", "code": 20}
        if op["type"] == "read":
            return {"type": "read_ok", "value": self.store[key]}
        if op["type"] == "cas" and self.store[key] != op["from"]:
            return {"type": "error", "code": 22}
        self.store[key] = op["to" if op["type"] == "cas" else "value"]
        return {"type": op["type"] + "_ok"}


if __name__ == "__main__":
    run(Raft)
