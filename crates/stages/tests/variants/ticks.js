// A server driven by one periodic tick, which never sets the election timer.
// It has CheckQuorum, a no-op entry per term, heartbeats without entries, and
// an array for matchIndex that includes the leader.

const TICK = timing.heartbeat / 2;
const ELECTION_TICKS = timing.electionMin / TICK;

let role = "follower", currentTerm = 0, votedFor = 0, log = [{ term: 0 }];
let commitIndex = 0, matchIndex = [], next = [], applied = 0;
let elapsed, timeout, granted, active, sequence = 0, acknowledged, pending;

const store = () => save({ currentTerm, votedFor, log });
const quorumValue = (values) =>
  [me, ...peers].map((id) => values[id] ?? 0).sort((a, b) => a - b)[peers.length >> 1];

function become(newRole, term) {
  if (term > currentTerm) [currentTerm, votedFor] = [term, 0];
  role = newRole;
  elapsed = 0;
  timeout = ELECTION_TICKS + Math.floor(Math.random() * ELECTION_TICKS);
  [granted, active, acknowledged, pending] = [[], [], [], []];
  store();
}

function onStart(saved) {
  ({ currentTerm, votedFor, log } = saved ?? { currentTerm, votedFor, log });
  become("follower", currentTerm);
  setTimer("heartbeat", TICK);
}

function onHeartbeatTimeout() {
  setTimer("heartbeat", TICK);
  elapsed += 1;
  if (role !== "leader") {
    if (elapsed >= timeout) onElectionTimeout();
    return;
  }
  if (elapsed % 2 === 0) broadcast();
  if (elapsed % (2 * ELECTION_TICKS) === 0) {
    active[me] = 1;
    if (!quorumValue(active)) become("follower", currentTerm);
    active = [];
  }
}

function onElectionTimeout() {
  if (role === "leader") return;
  become("candidate", currentTerm + 1);
  votedFor = me;
  granted[me] = 1;
  store();
  const last = { lastLogIndex: log.length - 1, lastLogTerm: log[log.length - 1].term };
  for (const id of peers) send(id, "RequestVote", { term: currentTerm, candidateId: me, ...last });
}

function onRequestVote(m) {
  if (m.term > currentTerm) become("follower", m.term);
  const term = log[log.length - 1].term;
  const isBehind = m.lastLogTerm < term || (m.lastLogTerm === term && m.lastLogIndex < log.length - 1);
  if (m.term < currentTerm || isBehind || (votedFor && votedFor !== m.candidateId)) {
    return { term: currentTerm, voteGranted: false };
  }
  [votedFor, elapsed] = [m.candidateId, 0];
  store();
  return { term: currentTerm, voteGranted: true };
}

function onRequestVoteReply(m, request, id) {
  if (m.term > currentTerm) become("follower", m.term);
  if (role !== "candidate" || m.term < currentTerm || !m.voteGranted) return;
  granted[id] = 1;
  if (!quorumValue(granted)) return;
  become("leader", currentTerm);
  [matchIndex, next] = [[], []];
  for (const id of peers) [matchIndex[id], next[id]] = [0, log.length];
  onClientRequest(null);
}

function sendAppend(id, prevLogIndex, entries) {
  send(id, "AppendEntries", {
    term: currentTerm, leaderId: me, prevLogIndex, prevLogTerm: log[prevLogIndex].term, entries,
    leaderCommit: Math.min(commitIndex, prevLogIndex + entries.length), sequence,
  });
}

function broadcast() {
  for (const id of peers) {
    if (next[id] < log.length) sendAppend(id, next[id] - 1, log.slice(next[id]));
    else sendAppend(id, matchIndex[id], []);
  }
}

function onClientRequest(command) {
  if (role !== "leader") return false;
  matchIndex[me] = log.push({ term: currentTerm, command }) - 1;
  store();
  broadcast();
  return true;
}

function onClientRead(read) {
  if (role !== "leader") return false;
  acknowledged[me] = ++sequence;
  pending.push([sequence, read]);
  broadcast();
  return true;
}

function commit(index) {
  for (commitIndex = Math.max(commitIndex, index); applied < commitIndex; ) {
    applied += 1;
    apply(applied, log[applied].command);
  }
}

function onAppendEntries(m) {
  if (m.term < currentTerm) return { term: currentTerm, success: false };
  if (m.term > currentTerm || role !== "follower") become("follower", m.term);
  elapsed = 0;
  if (log[m.prevLogIndex]?.term !== m.prevLogTerm) {
    return { term: currentTerm, success: false, index: commitIndex };
  }
  const first = m.entries.findIndex((entry, i) => log[m.prevLogIndex + 1 + i]?.term !== entry.term);
  if (first >= 0) {
    log.splice(m.prevLogIndex + 1 + first, Infinity, ...m.entries.slice(first));
    store();
  }
  commit(m.leaderCommit);
  return { term: currentTerm, success: true, index: m.prevLogIndex + m.entries.length };
}

function onAppendEntriesReply(m, request, id) {
  if (m.term > currentTerm) become("follower", m.term);
  if (role !== "leader" || request.term !== currentTerm) return;
  active[id] = 1;
  acknowledged[id] = Math.max(acknowledged[id] ?? 0, request.sequence);
  if (m.success) matchIndex[id] = Math.max(matchIndex[id], m.index);
  next[id] = Math.max(matchIndex[id], m.index) + 1;
  const index = quorumValue(matchIndex);
  if (log[index].term === currentTerm) commit(index);
  if (log[commitIndex].term !== currentTerm) return;
  while (pending.length && pending[0][0] <= quorumValue(acknowledged)) answer(pending.shift()[1]);
}
