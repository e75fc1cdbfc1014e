#!/usr/bin/env python3
"""A starter for a Raft node. Test it with: terrarium raft test -- python3 node.py

Write Raft in the class at the top. These are the messages and their fields:

  request_vote        term, candidate_id, last_log_index, last_log_term
  request_vote_res    term, vote_granted
  append_entries      term, leader_id, prev_log_index, prev_log_term, entries, leader_commit
  append_entries_res  term, success, match_index (prev_log_index plus the number of entries)
  write               key, value     -> write_ok
  read                key            -> read_ok with value, or error 20 (no such key)
  cas                 key, from, to  -> cas_ok, error 20, or error 22 (the value is not `from`)

An entry is {"term": 1, "op": the client's request with "client" added}. The first entry has index
1. A node that is not the leader answers clients with error 11. See docs/own-node.md for more.

To keep runs repeatable, use node.now and node.random instead of the time and random modules, and
keep all state in the object. Print debugging output to sys.stderr.
"""
import json
import os
import random
import select
import sys
import time


class Raft:
    def __init__(self, node, saved):
        """Starts or restarts the node. `saved` is what you last passed to node.save(), or None."""
        self.node = node
        self.term = 0
        self.voted_for = None
        self.log = []  # Entries are {"term": ..., "op": ...}. The first one has index 1.

    def on_tick(self):
        """Runs every few milliseconds. Compare node.now with your deadlines here."""

    def on_message(self, src, body):
        """Handles a message from a peer or a client.

        Start with request_vote, and answer it with
        self.node.reply(src, body, type="request_vote_res", term=..., vote_granted=...).
        """
        if body["type"] in ("read", "write", "cas"):
            self.node.reply(src, body, type="error", code=11, text="not the leader")


# The rest of this file is the message loop. You do not need to change it.


class Node:
    """The node's identity, network, clock, randomness and disk."""

    def __init__(self, init):
        self.id = init["node_id"]
        self.peers = [name for name in init["node_ids"] if name != self.id]
        self.simulation = init.get("deterministic")
        self.now = self.simulation["now"] if self.simulation else 0  # Milliseconds.
        self.random = random.Random(self.simulation["seed"] if self.simulation else None)
        self.file = init.get("data_dir") and os.path.join(init["data_dir"], "state.json")
        self.next_id = 0

    def send(self, dest, **body):
        """Sends a message and returns its msg_id."""
        self.next_id += 1
        body["msg_id"] = self.next_id
        sys.stdout.buffer.write(json.dumps({"src": self.id, "dest": dest, "body": body}).encode() + b"\n")
        return self.next_id

    def reply(self, dest, request, **body):
        self.send(dest, in_reply_to=request.get("msg_id"), **body)

    def save(self, state):
        """Stores a JSON value, which survives a restart."""
        if self.simulation:
            self.send("harness", type="save", data=state)
        elif self.file:
            with open(self.file + ".new", "w") as file:
                json.dump(state, file)
            os.replace(self.file + ".new", self.file)

    def load(self):
        if self.simulation:
            return self.simulation["disk"]
        if self.file and os.path.exists(self.file):
            with open(self.file) as file:
                return json.load(file)
        return None


def run(make_raft):
    node = raft = None
    started, unread = time.monotonic(), b""
    sys.stdout = open(1, "w", closefd=False)  # Buffered, and flushed after each input.
    while True:
        on_wall_clock = node and not node.simulation
        if not on_wall_clock or select.select([0], [], [], 0.01)[0]:
            chunk = os.read(0, 1 << 16)
            if not chunk:
                return
            unread += chunk
        *lines, unread = unread.split(b"\n")
        if on_wall_clock:
            node.now = (time.monotonic() - started) * 1000
        for message in map(json.loads, lines):
            src, body = message["src"], message["body"]
            if body["type"] == "init":
                node, started = Node(body), time.monotonic()
                node.reply(src, body, type="init_ok", dialect="standard", deterministic=bool(node.simulation))
                raft = make_raft(node, node.load())
            elif body["type"] == "tick":
                node.now = body["now"]
                raft.on_tick()
            elif raft:
                raft.on_message(src, body)
            if node and node.simulation:
                node.send("harness", type="done")
        if on_wall_clock:
            raft.on_tick()
        sys.stdout.flush()


if __name__ == "__main__":
    run(Raft)
