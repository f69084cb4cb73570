"""A Raft server with persistence, linearizable reads and snapshots, for a fixed cluster.

Test it with `raftworks fuzz -- python3 example.py`. Section numbers refer to the Raft paper.
"""

from raftworks import Node, serve


class Raft(Node):
    capabilities = {
        "reports_status": True,
        "reports_log": True,
        "reports_messages": True,
        "reports_progress": True,
        "persistence": True,
        "forced_elections": True,
        "reads": True,
        "snapshots": True,
    }

    def on_start(self, disk):
        self.id = self.setup.id
        self.peers = [voter for voter in self.setup.voters if voter != self.id]

        # Persistent state. The log holds the entries after the snapshot.
        self.term, self.voted_for = 0, None
        self.snapshot_index, self.snapshot_term = 0, 0
        self.log = []
        for record in disk:
            self.redo(record)

        # Volatile state
        self.role, self.leader = "follower", None
        self.commit_index = self.snapshot_index
        self.reads = []

        if self.snapshot_index > 0:
            self.restore(self.snapshot_index)
        self.reset_election_timer()

    # Persistent state changes only through records, so recovery repeats the same code.

    def persist(self, *records):
        for record in records:
            self.redo(record)
            self.write(record)
        self.sync()

    def redo(self, record):
        if "vote" in record:
            self.term, self.voted_for = record["vote"]
        elif "entries" in record:
            self.log[record["first"] - self.snapshot_index - 1:] = record["entries"]
        else:
            index, term = record["snapshot"]
            # The entries after a snapshot stay only if the log agrees with it (§7).
            self.log = self.log[index - self.snapshot_index:] if self.term_at(index) == term else []
            self.snapshot_index, self.snapshot_term = index, term

    def last_index(self):
        return self.snapshot_index + len(self.log)

    def entry(self, index):
        return self.log[index - self.snapshot_index - 1]

    def term_at(self, index):
        """Returns None for an index before the snapshot's, or after the end of the log."""
        if self.snapshot_index < index <= self.last_index():
            return self.entry(index)["term"]
        return self.snapshot_term if index == self.snapshot_index else None

    # Rules for all servers

    def is_majority(self, count):
        return count > len(self.setup.voters) // 2

    def reset_election_timer(self):
        low, high = self.setup.election_timeout_min_us, self.setup.election_timeout_max_us
        self.wake_at(self.now_us + self.random.randint(low, high))

    def on_timer(self):
        if self.role == "leader":
            self.heartbeat()
        else:
            self.on_election_timeout()

    def on_message(self, sender, message):
        if message["term"] > self.term:
            self.persist({"vote": [message["term"], None]})
            self.become_follower(None)

        if message["term"] == self.term:
            getattr(self, "on_" + message["type"])(sender, message)
        elif message["type"] in ("append", "snapshot"):
            # Tell the deposed leader about the new term.
            self.post(sender, "append_reply", success=False, index=self.last_index(), round=0)

    def post(self, to, kind, **fields):
        self.send(to, {"type": kind, "term": self.term, **fields})

    def become_follower(self, leader):
        # A higher term alone does not reset the election timer (Figure 2). A deposed leader must
        # start it, because its only timer was set for the next heartbeat.
        if self.role == "leader" or leader is not None:
            self.reset_election_timer()
        self.role, self.leader = "follower", leader

        for read, _, _ in self.reads:
            self.reject(read)
        self.reads = []

    def commit(self, index):
        while self.commit_index < index:
            self.commit_index += 1
            self.apply(self.commit_index, self.entry(self.commit_index)["command"])

    # Leader election (§5.2, §5.4.1)

    def on_election_timeout(self):
        if self.role == "leader":
            return

        self.role, self.leader = "candidate", None
        self.votes = set()
        self.persist({"vote": [self.term + 1, self.id]})
        self.reset_election_timer()

        last = self.last_index()
        for peer in self.peers:
            self.post(peer, "vote", last_index=last, last_term=self.term_at(last))
        self.on_vote_reply(self.id, {"granted": True})

    def on_vote(self, candidate, request):
        last = self.last_index()
        up_to_date = (request["last_term"], request["last_index"]) >= (self.term_at(last), last)
        granted = up_to_date and self.voted_for in (None, candidate)
        if granted:
            self.persist({"vote": [self.term, candidate]})
            self.reset_election_timer()
        self.post(candidate, "vote_reply", granted=granted)

    def on_vote_reply(self, voter, reply):
        if self.role == "candidate" and reply["granted"]:
            self.votes.add(voter)
            if self.is_majority(len(self.votes)):
                self.become_leader()

    def become_leader(self):
        self.role, self.leader = "leader", self.id
        self.next_index = {peer: self.last_index() + 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.round = 0
        self.acked_round = {peer: 0 for peer in self.peers}

        # Committing a no-op entry also commits the entries from earlier terms (§8).
        self.append(None)
        self.noop_index = self.last_index()
        self.heartbeat()

    # Log replication on the leader (§5.3, §5.4.2)

    def on_propose(self, command):
        if self.role != "leader":
            return self.reject(command)

        self.append(command)
        # A peer that is further behind catches up through later replies and heartbeats.
        for peer in self.peers:
            if self.next_index[peer] == self.last_index():
                self.replicate(peer)

    def append(self, command):
        entry = {"term": self.term, "command": command}
        self.persist({"first": self.last_index() + 1, "entries": [entry]})
        self.advance_commit_index()

    def heartbeat(self):
        self.wake_at(self.now_us + self.setup.heartbeat_us)
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        prev = self.next_index[peer] - 1
        if prev < self.snapshot_index:
            index, term = self.snapshot_index, self.snapshot_term
            return self.post(peer, "snapshot", index=index, last_term=term, round=self.round)

        start = prev - self.snapshot_index
        entries = self.log[start:start + self.setup.max_entries_per_message]
        self.post(peer, "append", prev_index=prev, prev_term=self.term_at(prev), entries=entries,
                  commit=self.commit_index, round=self.round)

    def on_append_reply(self, peer, reply):
        if self.role != "leader":
            return
        self.acked_round[peer] = max(self.acked_round[peer], reply["round"])

        before = self.next_index[peer]
        if reply["success"]:
            self.match_index[peer] = max(self.match_index[peer], reply["index"])
            self.next_index[peer] = max(before, reply["index"] + 1)
            self.advance_commit_index()
        else:
            self.next_index[peer] = max(self.match_index[peer], min(before - 1, reply["index"])) + 1

        # Only a reply with news causes another request, so duplicates do not multiply.
        if self.next_index[peer] != before and self.next_index[peer] <= self.last_index():
            self.replicate(peer)
        self.answer_reads()

    def advance_commit_index(self):
        matched = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        index = matched[len(matched) // 2]
        # Counting replicas commits only entries from the current term (§5.4.2).
        if self.term_at(index) == self.term:
            self.commit(index)

    # Log replication on followers

    def on_append(self, leader, request):
        self.become_follower(leader)
        prev, entries = request["prev_index"], request["entries"]

        if prev < self.snapshot_index:
            # A snapshot holds only committed entries, which agree with the leader's.
            success, index = True, self.snapshot_index
        elif self.term_at(prev) != request["prev_term"]:
            # The logs agree up to the commit index, so the leader can resume there.
            success, index = False, self.commit_index
        else:
            self.merge_entries(prev + 1, entries)
            success, index = True, prev + len(entries)
            self.commit(min(request["commit"], index))

        self.post(leader, "append_reply", success=success, index=index, round=request["round"])

    def merge_entries(self, first, entries):
        # Truncate only at a conflict, so that a delayed request cannot remove newer entries.
        for offset, entry in enumerate(entries):
            if self.term_at(first + offset) != entry["term"]:
                self.persist({"first": first + offset, "entries": entries[offset:]})
                return

    # Snapshots (§7). The simulator's state machine is identified by its last applied index.

    def on_compact(self):
        if self.commit_index > self.snapshot_index:
            self.persist({"snapshot": [self.commit_index, self.term_at(self.commit_index)]})

    def on_snapshot(self, leader, request):
        self.become_follower(leader)
        index = request["index"]
        if index > self.commit_index:
            self.persist({"snapshot": [index, request["last_term"]]})
            self.commit_index = index
            self.restore(index)
        self.post(leader, "append_reply", success=True, index=index, round=request["round"])

    # Linearizable reads (§8): a majority must answer a round of requests that follows the read.

    def on_read(self, read):
        if self.role != "leader":
            return self.reject(read)

        # A new leader knows the latest commit index only once its no-op entry is committed.
        index = max(self.commit_index, self.noop_index)
        self.round += 1
        self.reads.append((read, self.round, index))
        self.heartbeat()
        self.answer_reads()

    def answer_reads(self):
        while self.reads:
            read, read_round, index = self.reads[0]
            confirmations = sum(acked >= read_round for acked in self.acked_round.values())
            if not self.is_majority(1 + confirmations):
                break
            self.read_at(read, index)
            del self.reads[0]

    # Reports for the checker and the playground

    def status(self):
        followers = [
            {"id": peer, "match_index": self.match_index[peer], "next_index": self.next_index[peer]}
            for peer in (self.peers if self.role == "leader" else [])
        ]
        return {
            "term": self.term,
            "role": self.role,
            "voted_for": self.voted_for,
            "leader": self.leader,
            "commit_index": self.commit_index,
            "snapshot_index": self.snapshot_index,
            "snapshot_term": self.snapshot_term,
            "followers": followers,
        }

    def entries(self):
        return self.log

    def describe(self, message):
        kind, term = message["type"], message["term"]
        if kind == "vote":
            return dict(type="RequestVote", term=term, last_log_index=message["last_index"],
                        last_log_term=message["last_term"])
        if kind == "vote_reply":
            return dict(type="RequestVoteReply", term=term, granted=message["granted"])
        if kind == "append":
            return dict(type="AppendEntries", term=term, prev_log_index=message["prev_index"],
                        prev_log_term=message["prev_term"], entries=len(message["entries"]),
                        leader_commit=message["commit"])
        if kind == "append_reply":
            return dict(type="AppendEntriesReply", term=term, success=message["success"],
                        match_index=message["index"] if message["success"] else None)
        return dict(type="InstallSnapshot", term=term, last_included_index=message["index"],
                    last_included_term=message["last_term"])


if __name__ == "__main__":
    serve(Raft, "python-example")
