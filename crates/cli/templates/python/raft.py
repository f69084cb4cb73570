"""One Raft server. README.md has the task of each stage."""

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


class Raft(Server):
    # Server provides me, peers, timing, send, set_timer, save, apply, answer
    # and random. Create all variables here, so that servers share none.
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

    def last_index(self):
        return len(self.log) - 1

    def is_majority(self, count):
        return count > (len(self.peers) + 1) / 2

    def on_start(self, saved: Saved):
        self.reset_election_timer()

    def reset_election_timer(self):
        # TODO: Call self.set_timer("election", ms) with a time between
        # self.timing.election_min and election_max. Use self.random().
        pass

    def observe_term(self, term):
        """Call this first for every request and every reply (§5.1)."""
        # TODO: If term is higher than current_term, adopt it, clear your vote
        # and become a follower.

    def on_election_timeout(self):
        # TODO: Restart the timer. Unless you are the leader, become a
        # candidate in the next term and vote for yourself. Then, for each of
        # your peers, call self.send(peer, RequestVote(...)) with the index and
        # the term of your last log entry.
        pass

    def on_request_vote(self, request: RequestVote, peer):
        # TODO: Observe request.term, and refuse an older term. Grant at most
        # one vote per term: record it in voted_for and restart the timer.
        return RequestVoteReply(self.current_term, vote_granted=False)

    def on_request_vote_reply(self, reply: RequestVoteReply, request: RequestVote, peer):
        # TODO: Observe reply.term. If you are still a candidate in
        # request.term, count a granted vote, once per peer. With a majority,
        # call self.become_leader().
        pass

    def become_leader(self):
        self.role = "leader"

    # From stage 2 on

    def on_heartbeat_timeout(self):
        pass

    def on_append_entries(self, request: AppendEntries, peer):
        return AppendEntriesReply(self.current_term, success=False)

    def on_append_entries_reply(self, reply: AppendEntriesReply, request: AppendEntries, peer):
        pass

    # From stage 3 on

    def on_client_request(self, command):
        return False

    # In stage 8

    def on_client_read(self, read):
        return False


if __name__ == "__main__":
    serve(Raft)
