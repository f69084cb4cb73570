"""One Raft server that passes all eight stages. It follows crates/stages/js/solution.js."""

from dataclasses import dataclass

from raftworks_stages import (
    AppendEntries,
    AppendEntriesReply,
    Entry,
    RequestVote,
    RequestVoteReply,
    Saved,
    Server,
    serve,
)


@dataclass
class NumberedAppendEntries(AppendEntries):
    round: int


@dataclass
class PendingRead:
    read: int
    round: int
    index: int
    confirmed: set


class Raft(Server):
    def __init__(self):
        # Persistent state on all servers
        self.current_term = 0
        self.voted_for = None
        self.log = [Entry(term=0)]  # placeholder: the first entry is log[1]

        # Volatile state on all servers
        self.role = "follower"  # or "candidate", or "leader"
        self.commit_index = 0
        self.last_applied = 0

        # Volatile state on candidates and leaders
        self.votes = set()
        self.next_index = {}
        self.match_index = {}
        self.round = 0  # the number of the latest round of AppendEntries for a read
        self.reads = []

    def last_index(self):
        return len(self.log) - 1

    def is_majority(self, count):
        return count > (len(self.peers) + 1) / 2

    def on_start(self, saved):
        if saved:
            self.current_term = saved.current_term
            self.voted_for = saved.voted_for
            self.log = saved.log
        self.reset_election_timer()

    def persist(self):
        self.save(Saved(self.current_term, self.voted_for, self.log))

    def reset_election_timer(self):
        low, high = self.timing.election_min, self.timing.election_max
        self.set_timer("election", low + self.random() * (high - low))

    def observe_term(self, term):
        """Call this first for every request and every reply (§5.1)."""
        if term > self.current_term:
            self.current_term, self.voted_for, self.role = term, None, "follower"
            self.persist()

    def on_election_timeout(self):
        # A leader keeps the timer running, because it may have to step down.
        self.reset_election_timer()
        if self.role == "leader":
            return
        self.role = "candidate"
        self.current_term += 1
        self.voted_for = self.me
        self.votes = {self.me}
        self.persist()
        request = RequestVote(self.current_term, self.me, self.last_index(), self.log[-1].term)
        for peer in self.peers:
            self.send(peer, request)

    def on_request_vote(self, request, peer):
        self.observe_term(request.term)
        # At most one vote per term (§5.2), for a log at least as up to date as ours (§5.4.1).
        is_free = self.voted_for in (None, request.candidate_id)
        theirs = (request.last_log_term, request.last_log_index)
        is_up_to_date = theirs >= (self.log[-1].term, self.last_index())
        if request.term < self.current_term or not is_free or not is_up_to_date:
            return RequestVoteReply(self.current_term, vote_granted=False)
        self.voted_for = request.candidate_id
        self.persist()
        self.reset_election_timer()
        return RequestVoteReply(self.current_term, vote_granted=True)

    def on_request_vote_reply(self, reply, request, peer):
        self.observe_term(reply.term)
        if self.role != "candidate" or request.term != self.current_term:
            return
        if reply.vote_granted:
            self.votes.add(peer)
        if self.is_majority(len(self.votes)):
            self.become_leader()

    def become_leader(self):
        self.role = "leader"
        self.next_index = {peer: self.last_index() + 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.reads = []
        self.on_heartbeat_timeout()

    def on_heartbeat_timeout(self):
        if self.role == "leader":
            self.replicate()
            self.set_timer("heartbeat", self.timing.heartbeat)

    def replicate(self):
        for peer in self.peers:
            self.replicate_to(peer)

    def replicate_to(self, peer):
        previous = self.next_index[peer] - 1
        request = NumberedAppendEntries(
            term=self.current_term,
            leader_id=self.me,
            prev_log_index=previous,
            prev_log_term=self.log[previous].term,
            entries=self.log[previous + 1 :],
            leader_commit=self.commit_index,
            round=self.round,
        )
        self.send(peer, request)

    def on_append_entries(self, request, peer):
        self.observe_term(request.term)
        refusal = AppendEntriesReply(self.current_term, success=False)
        if request.term < self.current_term:
            return refusal

        # The sender is the leader of this term, so a candidate gives up (§5.2).
        self.role = "follower"
        self.reset_election_timer()

        # The consistency check: the entry before the new ones must match (§5.3).
        previous = request.prev_log_index
        if previous > self.last_index() or self.log[previous].term != request.prev_log_term:
            return refusal

        # The request may be late or a duplicate, so keep the entries that match.
        for index, entry in enumerate(request.entries, previous + 1):
            if index <= self.last_index() and self.log[index].term != entry.term:
                del self.log[index:]
            if index > self.last_index():
                self.log.append(entry)
        if request.entries:
            self.persist()

        # Our entries beyond the end of the request may differ from the leader's.
        self.commit_up_to(min(request.leader_commit, previous + len(request.entries)))
        return AppendEntriesReply(self.current_term, success=True)

    def on_append_entries_reply(self, reply, request, peer):
        self.observe_term(reply.term)
        if self.role != "leader" or request.term != self.current_term:
            return
        if reply.success:
            # Use the request, because the log may have grown since it was sent.
            stored = request.prev_log_index + len(request.entries)
            self.match_index[peer] = max(self.match_index[peer], stored)
            self.next_index[peer] = self.match_index[peer] + 1
            self.advance_commit_index()
        elif request.prev_log_index == self.next_index[peer] - 1:
            # Retry one entry earlier, unless the refusal is outdated (§5.3).
            self.next_index[peer] -= 1
            self.replicate_to(peer)
        self.confirm_reads(request.round, peer)

    def on_client_request(self, command):
        if self.role != "leader":
            return False
        self.log.append(Entry(self.current_term, command))
        self.persist()
        self.replicate()
        return True

    def advance_commit_index(self):
        """Commits the highest entry of our term that a majority stores (§5.3, §5.4.2)."""
        for index in range(self.last_index(), self.commit_index, -1):
            copies = 1 + sum(match >= index for match in self.match_index.values())
            if self.log[index].term == self.current_term and self.is_majority(copies):
                self.commit_up_to(index)
                return

    def commit_up_to(self, index):
        self.commit_index = max(self.commit_index, index)
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            self.apply(self.last_applied, self.log[self.last_applied].command)

    def on_client_read(self, read):
        if self.role != "leader":
            return False
        # A leader knows what is committed only once an entry of its own term is (§8).
        if self.log[-1].term != self.current_term:
            self.on_client_request(None)
        self.round += 1
        self.reads.append(PendingRead(read, self.round, self.last_index(), {self.me}))
        self.replicate()
        return True

    def confirm_reads(self, replied_round, peer):
        """Answers each read that a majority has confirmed since it arrived (§8)."""
        waiting = []
        for pending in self.reads:
            if replied_round >= pending.round:
                pending.confirmed.add(peer)
            if self.is_majority(len(pending.confirmed)) and self.last_applied >= pending.index:
                self.answer(pending.read)
            else:
                waiting.append(pending)
        self.reads = waiting


if __name__ == "__main__":
    serve(Raft)
