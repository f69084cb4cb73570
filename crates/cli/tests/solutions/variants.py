"""Correct but unusual variants of the Python example, and some wrong ones that resemble them.

Usage: variants.py CLASS [undeclared]
"""

import sys
from collections import defaultdict

from raft import Raft
from raftworks import serve

# Elections


class LeadsAtStart(Raft):
    """A sole voter does not wait for a timeout."""

    def on_start(self, disk):
        super().on_start(disk)
        if not self.peers:
            self.on_election_timeout()


class CampaignsAtStart(Raft):
    """Every server starts an election as soon as it runs."""

    def on_start(self, disk):
        super().on_start(disk)
        self.on_election_timeout()


class OwnTerms(Raft):
    """Each server campaigns only in its own terms, as with the ballots of Paxos."""

    def on_election_timeout(self):
        if self.role != "leader":
            self.term += (self.id - self.term - 1) % len(self.setup.voters)
        super().on_election_timeout()


class RefusesSilently(Raft):
    """A refused vote gets no reply."""

    def post(self, to, kind, **fields):
        if fields.get("granted", True):
            super().post(to, kind, **fields)


class VotesForLeader(Raft):
    """A follower replaces its vote with the winner."""

    def become_follower(self, leader):
        if leader not in (None, self.voted_for):
            self.persist({"vote": [self.term, leader]})
        super().become_follower(leader)


class HidesCandidacy(Raft):
    """The library reveals only whether it is the leader."""

    def status(self):
        role = "leader" if self.role == "leader" else "follower"
        return {**super().status(), "role": role, "voted_for": None, "leader": None}


class RetriesSoon(Raft):
    """Followers wait for at least 10 s, and candidates for only 1 s, with little jitter."""

    declares = {
        "timeouts": {
            "election_min_us": 10_000_000,
            "election_max_us": 12_000_000,
            "heartbeat_us": 2_000_000,
        }
    }

    def reset_election_timer(self):
        if self.role == "candidate":
            self.wake_at(self.now_us + self.random.randint(1_000_000, 1_100_000))
        else:
            super().reset_election_timer()


# Replication


class Pipelines(Raft):
    """The leader sends more entries without waiting for a reply."""

    def post(self, to, kind, **fields):
        super().post(to, kind, **fields)
        if kind == "append":
            self.next_index[to] += len(fields["entries"])


class SendsWithHeartbeats(Raft):
    """New entries wait for the next heartbeat."""

    def on_propose(self, command):
        if self.role != "leader":
            return self.reject(command)
        self.append(command)


class TruncatesAtMismatch(Raft):
    """A follower deletes a conflicting entry as soon as a request reveals it."""

    def on_append(self, leader, request):
        prev = request["prev_index"]
        if self.term_at(prev) not in (None, request["prev_term"]):
            self.persist({"first": prev, "entries": []})
        super().on_append(leader, request)


class SkipsNoOps(Raft):
    """The state machine gets only commands."""

    def apply(self, index, command):
        if command is not None:
            super().apply(index, command)


class CommitsWhatAllHave(Raft):
    """An entry of an earlier term is committed once every server has it (§5.4.2)."""

    def advance_commit_index(self):
        super().advance_commit_index()
        self.commit(min([self.last_index(), *self.match_index.values()]))


class ReadsThroughLog(Raft):
    """Reads are commands."""

    capabilities = {**Raft.capabilities, "reads": False}


# Replies


class AnswersAtCommit(Raft):
    """A caller learns of the commit at once. The leader applies entries with its next heartbeat."""

    capabilities = {**Raft.capabilities, "snapshots": False}

    def on_start(self, disk):
        self.callers, self.backlog = set(), []
        super().on_start(disk)

    def on_propose(self, command):
        self.callers.add(command)
        super().on_propose(command)

    def apply(self, index, command):
        if command in self.callers:
            self.acknowledge(command)
        self.backlog.append((index, command))
        if self.role != "leader":
            self.apply_backlog()

    def heartbeat(self):
        self.apply_backlog()
        super().heartbeat()

    def apply_backlog(self):
        while self.backlog:
            super().apply(*self.backlog.pop(0))


# Reads


class BatchesReads(Raft):
    """Reads wait for the next heartbeat. No message is described."""

    def on_read(self, read):
        if self.role != "leader":
            return self.reject(read)
        self.reads.append((read, self.round + 1, max(self.commit_index, self.noop_index)))

    def heartbeat(self):
        self.round += 1
        super().heartbeat()
        self.answer_reads()

    def describe(self, message):
        return {"type": "Other"}


class ReadsOnFollowers(BatchesReads):
    """A follower asks the leader for a read index."""

    def on_read(self, read):
        if self.leader in (None, self.id):
            return super().on_read(read)
        self.post(self.leader, "ask", read=read)

    def on_ask(self, follower, request):
        super().on_read((follower, request["read"]))

    def on_grant(self, leader, reply):
        self.read_at(reply["read"], reply["index"])

    def read_at(self, read, index):
        if isinstance(read, tuple):
            return self.post(read[0], "grant", read=read[1], index=index)
        super().read_at(read, index)

    def reject(self, request):
        if not isinstance(request, tuple):
            super().reject(request)


class ReadsAfterFirstCommand(Raft):
    """Without a no-op entry, a leader refuses reads until it has committed a command."""

    def append(self, command):
        if command is not None:
            super().append(command)

    def on_read(self, read):
        if self.term_at(self.commit_index) != self.term:
            return self.reject(read)
        super().on_read(read)


class Leases(Raft):
    """A confirmed round serves all reads for a while, during which no follower votes."""

    declares = {"always_leases": True}
    lease_end_us = 0

    def on_start(self, disk):
        super().on_start(disk)
        self.heard_us, self.arrivals = self.now_us, {}

    def on_message(self, sender, message):
        if message["type"] in ("append", "snapshot"):
            self.heard_us = self.now_us
        if message["type"] != "vote" or self.now_us > self.heard_us + 100_000:
            super().on_message(sender, message)

    def on_read(self, read):
        if self.role == "leader" and self.now_us < self.lease_end_us:
            return super().read_at(read, max(self.commit_index, self.noop_index))
        self.arrivals[read] = self.now_us
        super().on_read(read)

    def read_at(self, read, index):
        self.lease_end_us = self.arrivals.pop(read) + 75_000
        super().read_at(read, index)


# Quorums


class EvenQuorum(Raft):
    """Half of an even cluster overlaps every majority, so it may commit."""

    declares = {"commit_quorum": "half"}

    def commit_quorum(self):
        return (len(self.setup.voters) + 1) // 2

    def advance_commit_index(self):
        matched = sorted([self.last_index(), *self.match_index.values()], reverse=True)
        index = matched[self.commit_quorum() - 1]
        if self.term_at(index) == self.term:
            self.commit(index)


class CommitsWithTwo(EvenQuorum):
    """Two servers commit, and all but one elect, as in Flexible Paxos."""

    declares = {"commit_quorum": {"size": 2}}

    def commit_quorum(self):
        return min(2, len(self.setup.voters))

    def become_leader(self):
        if len(self.votes) >= len(self.peers):
            super().become_leader()


class ConfirmsWithTwo(CommitsWithTwo):
    """Two servers overlap every election quorum, so they also confirm a read."""

    def is_majority(self, count):
        return count >= self.commit_quorum()


# Snapshots


class CompactsByItself(Raft):
    """A server takes a snapshot after every third entry."""

    interval = 3

    def commit(self, index):
        super().commit(index)
        if self.commit_index >= self.snapshot_index + self.interval:
            self.on_compact()


class KeepsNoLog(CompactsByItself, SkipsNoOps):
    """Each entry is compacted as soon as it is committed."""

    interval = 1


class HidesLog(KeepsNoLog):
    """Nothing shows that a snapshot ends with a no-op entry."""

    declares = {"reports_log": False}


class SharesSnapshots(Raft):
    """A follower offers each of its snapshots to the other followers."""

    declares = {"snapshots_from_followers": True}

    def on_compact(self):
        super().on_compact()
        if self.role == "follower":
            for peer in self.peers:
                self.post(peer, "offer", index=self.snapshot_index, last_term=self.snapshot_term)

    def on_offer(self, sender, offer):
        if self.role == "follower" and offer["index"] > self.commit_index:
            self.persist({"snapshot": [offer["index"], offer["last_term"]]})
            self.commit_index = offer["index"]
            self.restore(self.commit_index)


# Membership


class AddsLearnersAnyTime(Raft):
    """Only changes of the voters wait for each other. A leader never removes itself."""

    capabilities = {
        **Raft.capabilities,
        "membership": "on_append",
        "learners": True,
        "snapshots": False,
        "reads": False,
    }

    def members(self, index=None):
        changes = (it["membership"] for it in reversed(self.log[:index]) if "membership" in it)
        return next(changes, {"voters": self.setup.voters, "learners": self.setup.learners})

    def update_peers(self):
        members = self.members()
        self.peers = [it for it in members["voters"] + members["learners"] if it != self.id]

    def on_election_timeout(self):
        if self.id not in self.members()["voters"]:
            return self.reset_election_timer()
        self.update_peers()
        super().on_election_timeout()

    def is_majority(self, count):
        return count > len(self.members()["voters"]) // 2

    def on_vote_reply(self, voter, reply):
        if voter in self.members()["voters"]:
            super().on_vote_reply(voter, reply)

    def become_leader(self):
        super().become_leader()
        self.change_index = self.noop_index
        self.next_index = defaultdict(lambda: 1, self.next_index)
        self.match_index, self.acked_round = defaultdict(int), defaultdict(int)

    def advance_commit_index(self):
        stored = {**self.match_index, self.id: self.last_index()}
        matched = sorted((stored.get(it, 0) for it in self.members()["voters"]), reverse=True)
        index = matched[len(matched) // 2]
        if self.term_at(index) == self.term:
            self.commit(index)

    def on_change_membership(self, change):
        [(kind, server)] = change.items()
        if self.role != "leader" or server == self.id:
            return
        old = self.members()
        new = {role: [it for it in old[role] if it != server] for role in old}
        if kind != "remove":
            new["voters" if kind == "add_voter" else "learners"].append(server)
        if new["voters"] != old["voters"]:
            if self.commit_index < self.change_index:
                return
            self.change_index = self.last_index() + 1
        entry = {"term": self.term, "command": None, "membership": new}
        self.persist({"first": self.last_index() + 1, "entries": [entry]})
        self.update_peers()
        self.advance_commit_index()

    def status(self):
        return {**super().status(), "membership": self.members()}


class NeverReusesIds(AddsLearnersAnyTime):
    """The operator must not add a removed server again."""

    declares = {"final_removal": True}

    def on_change_membership(self, change):
        [(kind, server)] = change.items()
        was_voter = server in self.members(0)["voters"]
        is_member = any(server in servers for servers in self.members().values())
        assert kind == "remove" or is_member or not was_voter, "reused ID"
        super().on_change_membership(change)


class LeadsBootstrapTerm(AddsLearnersAnyTime):
    """Every log starts with a committed entry of term 1, so that term needs no other no-op."""

    def on_start(self, disk):
        super().on_start([{"first": 1, "entries": [{"term": 1, "command": None}]}, *disk])
        self.commit(1)

    def append(self, command):
        if command is not None or self.needs_no_op():
            super().append(command)

    def needs_no_op(self):
        return self.term > 1


class InstallsInBackground(AddsLearnersAnyTime):
    """A snapshot's state and members take effect with the next message. No server restarts."""

    capabilities = {**AddsLearnersAnyTime.capabilities, "snapshots": True}
    base_members = installing = None

    def members(self, index=None):
        if self.base_members and not any("membership" in it for it in self.log[:index]):
            return self.base_members
        return super().members(index)

    def on_compact(self):
        self.base_members = self.members(self.commit_index - self.snapshot_index)
        super().on_compact()

    def post(self, to, kind, **fields):
        super().post(to, kind, members=self.base_members, **fields)

    def on_message(self, sender, message):
        if self.installing:
            self.base_members, self.installing = self.offered, None
            super().restore(self.snapshot_index)
        self.offered = message["members"]
        super().on_message(sender, message)

    def restore(self, index):
        self.installing = index


# Wrong variants


class NeverAppendsNoOp(LeadsBootstrapTerm):
    def needs_no_op(self):
        return False


class IgnoresSnapshotMembers(InstallsInBackground):
    def on_message(self, sender, message):
        super().on_message(sender, {**message, "members": None})


class NeverSyncsAtStart(LeadsAtStart):
    def sync(self):
        if self.role != "leader":
            super().sync()


class CommitsAlone(EvenQuorum):
    def commit_quorum(self):
        return 1


class CommitsBeforeSync(CommitsAlone):
    def on_propose(self, command):
        entry = {"term": self.term, "command": command}
        self.redo({"first": self.last_index() + 1, "entries": [entry]})
        self.commit_index += 1
        self.replicate(2)
        self.sync()
        self.apply(self.commit_index, command)


class CompactsAlone(CommitsAlone, KeepsNoLog):
    pass


class RetriesSoonAndCommitsAlone(RetriesSoon, CommitsAlone):
    pass


class CompactsTooFar(Raft):
    def on_propose(self, command):
        self.persist({"snapshot": [self.last_index() + 1, self.term]})


class ElectsWithMajority(CommitsWithTwo):
    become_leader = Raft.become_leader


class SharesWrongSnapshots(SharesSnapshots):
    def on_offer(self, sender, offer):
        super().on_offer(sender, {**offer, "index": offer["index"] + 100})


class RestoresTooFar(HidesLog):
    def restore(self, index):
        super().restore(index + 1)


class ChangesSmallQuorums(AddsLearnersAnyTime):
    declares = EvenQuorum.declares


class ChangesVotersAnyTime(AddsLearnersAnyTime):
    def on_change_membership(self, change):
        self.change_index = 0
        super().on_change_membership(change)


class JoinsRound(Raft):
    def on_read(self, read):
        if not self.reads:
            return super().on_read(read)
        self.reads.append((read, self.round, max(self.commit_index, self.noop_index)))


class ReadsBeforeNoOp(Raft):
    def read_at(self, read, index):
        super().read_at(read, self.commit_index)


class ConfirmsWithLearners(AddsLearnersAnyTime):
    capabilities = {**AddsLearnersAnyTime.capabilities, "reads": True}


class KeepsConflictingSuffix(Raft):
    def redo(self, record):
        log, base = self.log, self.snapshot_index
        super().redo(record)
        if "snapshot" in record:
            self.log = log[self.snapshot_index - base :]


class RestoresLate(Raft):
    restoring = None

    def restore(self, index):
        self.restoring = index

    def apply(self, index, command):
        super().apply(index, command)
        if self.restoring:
            super().restore(self.restoring)
            self.restoring = None


class StopsVoting(Raft):
    def on_vote(self, candidate, request):
        if not self.setup.incarnation:
            super().on_vote(candidate, request)


class AnswersByIndex(Raft):
    def on_start(self, disk):
        self.callers = {}
        super().on_start(disk)

    def on_propose(self, command):
        if self.role == "leader":
            self.callers[self.last_index() + 1] = command
        super().on_propose(command)

    def apply(self, index, command):
        super().apply(index, command)
        if index in self.callers:
            self.acknowledge(self.callers.pop(index))


class AnswersAtAppend(Raft):
    def append(self, command):
        super().append(command)
        if command is not None:
            self.acknowledge(command)


class ReportsNothing(Raft):
    capabilities = {"persistence": True, "forced_elections": True, "reads": True}


class AnswersByIndexAndMisreportsVotes(AnswersByIndex):
    """Breaks a rule before it loses a write."""

    def status(self):
        return dict(super().status(), voted_for=self.setup.id)


class AnswersByIndexUnseen(ReportsNothing, AnswersByIndex):
    pass


class NoReadsAfterFailover(Raft):
    def on_read(self, read):
        if self.term > 1:
            return self.reject(read)
        super().on_read(read)


class NoReadsAfterFailoverUnseen(ReportsNothing, NoReadsAfterFailover):
    pass


class NoReadsAfterSnapshot(Raft):
    def on_read(self, read):
        if {"term": self.term, "command": None} not in self.log:
            return self.reject(read)
        super().on_read(read)


class IgnoresReadsAfterFailover(Raft):
    def on_read(self, read):
        if self.term == 1:
            super().on_read(read)


class CountsOnlyCommands(Raft):
    declares = {"snapshots": False, "reads": False}
    count = 0

    def apply(self, index, command):
        if command is not None:
            self.count += 1
            super().apply(self.count, command)


class ResetsVoteAtStart(Raft):
    def on_start(self, disk):
        super().on_start(disk)
        self.voted_for = None


class ResetsTermAtStart(Raft):
    def on_start(self, disk):
        super().on_start(disk)
        self.term = 0


class ResetsLogAtStart(Raft):
    def on_start(self, disk):
        super().on_start(disk)
        self.log = []


class KeepsMatchIndex(Raft):
    def become_leader(self):
        previous = getattr(self, "match_index", {})
        super().become_leader()
        self.match_index.update(previous)


class KeepsMatchIndexAmongSeven(KeepsMatchIndex):
    declares = {"cluster_sizes": [7, 7], "reports_progress": False}


class CountsOldReplies(Raft):
    def on_message(self, sender, message):
        if message["type"] == "append_reply" and message["success"] and message["term"] < self.term:
            message = {**message, "term": self.term, "round": 0}
        super().on_message(sender, message)


variant = globals()[sys.argv[1]]
if "undeclared" not in sys.argv:
    variant.capabilities = {**variant.capabilities, **getattr(variant, "declares", {})}
serve(variant, sys.argv[1])
