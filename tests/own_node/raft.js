// A complete Raft node in a dialect that the tester must learn: short type names, camel-case fields
// inside a wrapper, a log that starts at index 0, entries as arrays, replies without in_reply_to,
// pre-vote, a no-op entry, forwarding, and no disk. With the argument "truncate", it cuts its log
// on every AppendEntries. With "opaque", its field names are unrecognisable.
const mode = process.argv[2];
const rename = (fields) => mode !== "opaque" ? fields
  : Object.fromEntries(Object.entries(fields).map(([name, value]) => [[...name].reverse().join(""), value]));
let s, lines = [];
const send = (dest, body, src = s.id) => lines.push(JSON.stringify({ src, dest, body }));
const call = (dest, type, args) => send(dest, { type, args: rename({ term: s.term, ...args }) });
const termAt = (index) => s.log[index]?.[0] ?? -1;
const last = () => s.log.length - 1;
const isMajority = (count) => 2 * count > s.peers.length + 1;

function resetTimer() {
  s.seed = (s.seed * 48271) % 2147483647;
  s.deadline = s.now + 200 + (s.seed % 200);
}

function campaign(role, type) {
  Object.assign(s, { role, votes: new Set([s.id]), leader: null });
  resetTimer();
  s.peers.forEach((peer) => call(peer, type, { lastLogIdx: last(), lastLogTerm: termAt(last()) }));
}

function replicate() {
  s.deadline = s.now + 60;
  for (const peer of s.peers) {
    const prev = s.next[peer] - 1;
    const entries = prev < last() ? s.log.slice(prev + 1) : null;
    call(peer, "AE", { prevLogIdx: prev, prevLogTerm: termAt(prev), entries, commitIndex: s.commit });
  }
}

function commitUpTo(index) {
  while (s.commit < index) {
    const [term, request] = s.log[++s.commit];
    if (!request) continue;
    const { type, key, value, from, to, msg_id } = request.body;
    let reply = { type: type + "_ok" };
    if (type !== "write" && !s.store.has(key)) reply = { type: "error", code: 20 };
    else if (type === "read") reply.value = s.store.get(key);
    else if (type === "cas" && s.store.get(key) !== from) reply = { type: "error", code: 22 };
    else s.store.set(key, type === "cas" ? to : value);
    if (s.role === "leader" && term === s.term) send(request.src, { ...reply, in_reply_to: msg_id });
  }
}

const isCurrent = (a) => a.lastLogTerm > termAt(last()) || (a.lastLogTerm === termAt(last()) && a.lastLogIdx >= last());
const handlers = {
  PRE: (src, a) => call(src, "PRE_R", { granted: a.term === s.term && s.role !== "leader" && isCurrent(a) }),
  PRE_R(src, a) {
    if (s.role !== "pre" || !a.granted || a.term !== s.term || !isMajority(s.votes.add(src).size)) return;
    Object.assign(s, { term: s.term + 1, votedFor: s.id });
    campaign("candidate", "RV");
  },
  RV(src, a) {
    const granted = a.term === s.term && (s.votedFor ?? src) === src && isCurrent(a);
    if (granted) { s.votedFor = src; resetTimer(); }
    call(src, "RV_R", { granted });
  },
  RV_R(src, a) {
    if (s.role !== "candidate" || !a.granted || a.term !== s.term || !isMajority(s.votes.add(src).size)) return;
    Object.assign(s, { role: "leader", next: {}, match: {} });
    s.peers.forEach((peer) => { s.next[peer] = s.log.length; s.match[peer] = -1; });
    s.log.push([s.term, null]);
    replicate();
  },
  AE(src, a) {
    const entries = a.entries ?? [];
    const ok = a.term === s.term && a.prevLogIdx <= last() && termAt(a.prevLogIdx) === a.prevLogTerm;
    if (a.term === s.term) { Object.assign(s, { role: "follower", leader: src }); resetTimer(); }
    if (ok) {
      if (mode === "truncate") s.log.length = a.prevLogIdx + 1;
      entries.forEach((entry, offset) => {
        const index = a.prevLogIdx + 1 + offset;
        if (termAt(index) !== entry[0]) { s.log.length = index; s.log.push(entry); }
      });
      commitUpTo(Math.min(a.commitIndex, a.prevLogIdx + entries.length));
    }
    call(src, "AE_R", { ok, nextIdx: ok ? a.prevLogIdx + entries.length + 1 : 0 });
  },
  AE_R(src, a) {
    if (s.role !== "leader" || a.term !== s.term) return;
    if (a.ok) s.match[src] = Math.max(s.match[src], a.nextIdx - 1);
    s.next[src] = s.match[src] + 1;
    const sorted = [last(), ...Object.values(s.match)].sort((a, b) => b - a);
    const index = sorted[Math.floor(sorted.length / 2)];
    if (termAt(index) === s.term) commitUpTo(index);
  },
};

function tick(now) {
  s.now = now;
  if (now >= s.deadline) s.role === "leader" ? replicate() : campaign("pre", "PRE");
}

function handle({ src, body }) {
  if (body.type === "init") {
    const simulation = body.deterministic;
    s = { id: body.node_id, peers: body.node_ids.filter((id) => id !== body.node_id), simulation,
          seed: 1 + (simulation?.seed ?? process.pid * 7919) % 2147483646, now: simulation?.now ?? performance.now(),
          term: 0, role: "follower", log: [], commit: -1, store: new Map() };
    resetTimer();
    send(src, { type: "init_ok", in_reply_to: body.msg_id, deterministic: !!simulation });
    if (!simulation) setInterval(() => { tick(performance.now()); flush(); }, 10);
  } else if (body.type === "tick") {
    tick(body.now);
  } else if (body.args) {
    const args = rename(body.args);
    if (args.term > s.term) {
      if (s.role === "leader") resetTimer();
      Object.assign(s, { term: args.term, role: "follower", votedFor: null, leader: null });
    }
    handlers[body.type](src, args);
  } else if (s.role === "leader") {
    s.log.push([s.term, { src, body }]);
    replicate();
  } else if (s.leader && !body.forwarded) {
    send(s.leader, { ...body, forwarded: true }, src);
  } else {
    send(src, { type: "error", code: 11, in_reply_to: body.msg_id });
  }
  if (s.simulation) send("harness", { type: "done" });
}

function flush() {
  if (lines.length) process.stdout.write(lines.join("\n") + "\n");
  lines = [];
}

require("readline").createInterface({ input: process.stdin })
  .on("line", (line) => { handle(JSON.parse(line)); flush(); })
  .on("close", () => process.exit(0));
