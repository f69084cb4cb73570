// A server with one class per role, -1 for "no vote", a Map for matchIndex,
// and reads that go through the log.

var currentTerm = 0, votedFor = -1, log = [{ term: 0, command: null }];
var role, commitIndex = 0, matchIndex = new Map();

const quorum = Math.floor((peers.length + 1) / 2) + 1;
const waiting = new Map();
let state, applied = 0, disk = "";

class Role {
  heartbeat() {}
  voteReply() {}
  appendReply() {}
  propose() { return false; }
  timeout() { state = new Candidate(); }
}

class Follower extends Role {}

class Candidate extends Role {
  voters = [me];

  constructor() {
    super();
    [currentTerm, votedFor] = [currentTerm + 1, me];
    const [lastLogIndex, lastLogTerm] = [log.length - 1, log.at(-1).term];
    const request = { term: currentTerm, candidateId: me, lastLogIndex, lastLogTerm };
    peers.forEach((peer) => send(peer, "RequestVote", request));
  }

  voteReply({ voteGranted }, peer) {
    if (voteGranted && !this.voters.includes(peer)) this.voters.push(peer);
    if (this.voters.length === quorum) state = new Leader();
  }
}

class Leader extends Role {
  #next = new Map(peers.map((peer) => [peer, log.length]));

  constructor() {
    super();
    matchIndex = new Map(peers.map((peer) => [peer, 0]));
    this.heartbeat();
  }

  timeout() {}

  heartbeat() {
    for (const [peer, next] of this.#next) {
      send(peer, "AppendEntries", {
        term: currentTerm, leaderId: me, leaderCommit: commitIndex,
        prevLogIndex: next - 1, prevLogTerm: log[next - 1].term, entries: log.slice(next, next + 4),
      });
    }
    setTimer("heartbeat", timing.heartbeat);
  }

  propose(command) {
    log = [...log, { term: currentTerm, command }];
    this.heartbeat();
    return true;
  }

  appendReply({ success }, { prevLogIndex, entries }, peer) {
    if (success) matchIndex.set(peer, Math.max(matchIndex.get(peer), prevLogIndex + entries.length));
    this.#next.set(peer, Math.max(matchIndex.get(peer), success ? 0 : prevLogIndex >> 1) + 1);
    const median = [log.length - 1, ...matchIndex.values()].sort((a, b) => b - a)[quorum - 1];
    if (median > commitIndex && log[median].term === currentTerm) commitIndex = median;
  }
}

const wait = () =>
  setTimer("election", timing.electionMin + Math.round(Math.random() * timing.electionMin));

// Wraps a handler in the rules that apply to every call.
const handler = (body) => (...args) => {
  if (args[0]?.term > currentTerm) [currentTerm, votedFor, state] = [args[0].term, -1, new Follower()];
  const result = body(...args);
  role = state.constructor.name.toLowerCase();
  for (const entry of log.slice(applied + 1, commitIndex + 1)) {
    apply(++applied, entry.command);
    const [term, read] = waiting.get(applied) ?? [];
    if (term === entry.term) answer(read);
  }
  const version = [currentTerm, votedFor, log.length, log.at(-1).term].join();
  if (version !== disk) save({ currentTerm, votedFor, log });
  disk = version;
  return result;
};

const onStart = handler((saved) => {
  if (saved !== null) ({ currentTerm, votedFor, log } = saved);
  state = new Follower();
  wait();
});

const onElectionTimeout = handler(() => { wait(); state.timeout(); });
const onHeartbeatTimeout = handler(() => state.heartbeat());
const onClientRequest = handler((command) => state.propose(command));

const onClientRead = handler((read) => {
  if (!state.propose("read")) return false;
  waiting.set(log.length - 1, [currentTerm, read]);
  return true;
});

const onRequestVote = handler(({ term, lastLogIndex, lastLogTerm }, peer) => {
  const lead = lastLogTerm - log.at(-1).term || lastLogIndex - (log.length - 1);
  const voteGranted = term === currentTerm && [-1, peer].includes(votedFor) && lead >= 0;
  if (voteGranted) { votedFor = peer; wait(); }
  return { term: currentTerm, voteGranted };
});

const onAppendEntries = handler(({ term, prevLogIndex, prevLogTerm, entries, leaderCommit }) => {
  if (term === currentTerm) { state = new Follower(); wait(); }
  const success = term === currentTerm && log[prevLogIndex]?.term === prevLogTerm;
  if (success) {
    const isNew = entries.some((entry, i) => log[prevLogIndex + 1 + i]?.term !== entry.term);
    if (isNew) log = log.slice(0, prevLogIndex + 1).concat(entries);
    commitIndex = Math.max(commitIndex, Math.min(leaderCommit, prevLogIndex + entries.length));
  }
  return { term: currentTerm, success };
});

const onRequestVoteReply = handler((reply, request, peer) => {
  if (request.term === currentTerm) state.voteReply(reply, peer);
});

const onAppendEntriesReply = handler((reply, request, peer) => {
  if (request.term === currentTerm) state.appendReply(reply, request, peer);
});
