"""Runs PySyncObj 0.3.17, unpatched, in the Raftworks simulator.

The library has no interface for its clock, its random numbers or its journal, so the adapter
replaces those names in its module. Every write is durable before the next message is sent, as in
a crash of the process alone.
"""

import base64
import functools
import logging
import pickle
import sys
import types

import pysyncobj.syncobj as library
from pysyncobj import SyncObj, SyncObjConf, replicated
from pysyncobj.journal import MemoryJournal
from pysyncobj.node import Node as Peer
from pysyncobj.serializer import Serializer
from pysyncobj.transport import Transport
from raftworks import Node, serve

TICK_US = 10_000
ROLES = ("follower", "candidate", "leader")
# The first byte of an entry that holds a call of a replicated method.
REGULAR_COMMAND = 0
SNAPSHOT_FIELD = "_Serializer__inMemorySerializedData"

# The server whose input is being handled.
current = None


def pack(value):
    return base64.b64encode(pickle.dumps(value)).decode()


def unpack(text):
    return pickle.loads(base64.b64decode(text))


@functools.lru_cache(maxsize=10_000)
def describe_entry(entry):
    data, _, term = entry
    if data[0] != REGULAR_COMMAND:
        return {"term": term, "command": None}
    arguments = pickle.loads(data[1:])[1]
    return {"term": term, "command": arguments[0]}


def recorded(name):
    """Returns the method `name` of MemoryJournal, which also writes its call to the disk."""

    def method(self, *args):
        getattr(MemoryJournal, name)(self, *args)
        current.record(name, args)

    return method


class Journal(MemoryJournal):
    """A journal that replays the calls on the simulated disk."""

    def __init__(self, records):
        super().__init__()
        for name, args in records:
            if name != "snapshot":
                getattr(MemoryJournal, name)(self, *args)

    add = recorded("add")
    clear = recorded("clear")
    deleteEntriesFrom = recorded("deleteEntriesFrom")
    deleteEntriesTo = recorded("deleteEntriesTo")
    setCurrentTerm = recorded("setCurrentTerm")


class SnapshotStore(Serializer):
    """Keeps the snapshot in memory, and writes each new one to the simulated disk."""

    def __setattr__(self, name, value):
        if name == SNAPSHOT_FIELD and value:
            current.record("snapshot", value)
        super().__setattr__(name, value)


class Network(Transport):
    """A transport on the simulated network. A peer counts as connected once it is added."""

    def send(self, peer, message):
        current.sync_records()
        current.send(peer.id, pack(message))
        return True

    def addNode(self, peer):
        self._onNodeConnected(peer)

    def dropNode(self, peer):
        self._onNodeDisconnected(peer)


class StateMachine(SyncObj):
    """Reports each command and snapshot that the library applies."""

    @replicated
    def execute(self, command):
        current.sync_records()
        current.apply(self.raftLastApplied + 1, command)

    def _SyncObj__loadDumpFile(self, clearJournal):
        SyncObj._SyncObj__loadDumpFile(self, clearJournal)
        current.sync_records()
        current.restored_index = self.raftLastApplied
        current.restore(self.raftLastApplied)


class Server(Node):
    """Passes each input to the library, which it ticks by hand."""

    capabilities = {
        # The library has its own TCP transport, and relies on it.
        "ordered_connections": True,
        "persistence": True,
        "forced_elections": True,
        "transfers": True,
        "snapshots": "--no-snapshots" not in sys.argv,
        "reports_status": True,
        "reports_log": True,
        "reports_messages": True,
        "reports_progress": True,
    }

    def _step(self, line):
        global current
        current = self
        return super()._step(line)

    def private(self, name):
        """Returns a private attribute of SyncObj, whose name Python has mangled."""
        return getattr(self.raft, "_SyncObj__" + name)

    def record(self, name, args):
        self.write(pack((name, args)))
        self.has_unsynced_records = True

    def sync_records(self):
        if self.has_unsynced_records:
            self.sync()
        self.has_unsynced_records = False

    def tick(self):
        self.raft.doTick()
        self.sync_records()

    def on_start(self, disk):
        setup = self.setup
        self.recovered = [unpack(record) for record in disk]
        self.has_unsynced_records = False
        self.restored_index = 0

        conf = SyncObjConf(
            autoTick=False,
            raftMinTimeout=setup.election_timeout_min_us / 1e6,
            raftMaxTimeout=setup.election_timeout_max_us / 1e6,
            # The library requires less than a third of the election timeout.
            appendEntriesPeriod=min(setup.heartbeat_us, 40_000) / 1e6,
            commandsWaitLeader=False,
        )

        peers = [Peer(voter) for voter in setup.voters if voter != setup.id]
        self.network = Network(None, None, None)
        self.raft = StateMachine(Peer(setup.id), peers, conf, transport=self.network)
        for peer in peers:
            self.network.addNode(peer)

        snapshots = [data for name, data in self.recovered if name == "snapshot"]
        if snapshots:
            # This bypasses __setattr__, which would write the snapshot to the disk again.
            vars(self.private("serializer"))[SNAPSHOT_FIELD] = snapshots[-1]
            self.raft._SyncObj__loadDumpFile(clearJournal=False)

        self.on_timer()

    def on_timer(self):
        self.wake_at(self.now_us + TICK_US)
        self.tick()

    def on_message(self, sender, message):
        self.network._onMessageReceived(Peer(sender), unpack(message))
        self.tick()

    def on_propose(self, command):
        if not self.raft._isLeader():
            self.reject(command)
            return
        self.raft.execute(command, callback=functools.partial(self.on_result, command))
        self.tick()

    def on_result(self, command, _result, error):
        if error:
            self.reject(command)
        else:
            self.acknowledge(command)

    def on_election_timeout(self):
        self.raft._SyncObj__raftElectionDeadline = -1
        self.tick()

    def on_transfer_leadership(self, target):
        self.raft.transferLeadership(Peer(target))

    def on_compact(self):
        self.raft.forceLogCompaction()
        self.tick()

    def status(self):
        leader = self.raft._getLeader()
        status = {
            "term": self.raft.raftCurrentTerm,
            "role": ROLES[self.private("raftState")],
            "voted_for": self.private("votedForNodeId"),
            "leader": leader and leader.id,
            # The library does not raise its commit index when it loads a snapshot, which is harmless.
            "commit_index": max(self.raft.raftCommitIndex, self.restored_index),
        }
        if status["role"] == "leader":
            status["followers"] = [self.progress(peer) for peer in self.raft.otherNodes]

        _, first, first_term = self.private("raftLog")[0]
        if first > 1:
            status.update(snapshot_index=first, snapshot_term=first_term)
        return status

    def progress(self, peer):
        return {
            "id": peer.id,
            "match_index": self.private("raftMatchIndex")[peer],
            "next_index": self.private("raftNextIndex")[peer],
        }

    def entries(self):
        log = self.private("raftLog")
        # A compacted log begins with an entry that status() reports as the end of the snapshot.
        _, first, _ = log[0]
        is_compacted = first > 1
        return [describe_entry(entry) for entry in (log[1:] if is_compacted else log[:])]

    def describe(self, message):
        fields = unpack(message)
        kind = fields["type"]
        # The reply to AppendEntries has no term.
        term = fields.get("term", self.raft.raftCurrentTerm)

        if kind == "request_vote":
            last = {name: fields[name] for name in ("last_log_index", "last_log_term")}
            return {"type": "RequestVote", "term": term, **last}
        if kind == "response_vote":
            return {"type": "RequestVoteReply", "term": term, "granted": True}
        if kind == "append_entries" and "serialized" in fields:
            _, last_index, last_term = self.private("raftLog")[1]
            return {
                "type": "InstallSnapshot",
                "term": term,
                "last_included_index": last_index,
                "last_included_term": last_term,
            }
        if kind == "append_entries":
            return {
                "type": "AppendEntries",
                "term": term,
                "prev_log_index": fields["prevLogIdx"],
                "prev_log_term": fields["prevLogTerm"],
                "entries": len(fields["entries"]),
                "leader_commit": fields["commit_index"],
            }
        if kind == "next_node_idx":
            reply = {"type": "AppendEntriesReply", "term": term, "success": fields["success"]}
            if fields["success"]:
                reply["match_index"] = fields["next_node_idx"] - 1
            return reply
        return {"type": "TimeoutNow" if kind == "timeout_now" else "Other"}


logging.disable(logging.CRITICAL)
library.monotonicTime = lambda: current.now_us / 1e6
library.random = types.SimpleNamespace(random=lambda: current.random.random())
library.createPoller = lambda kind: types.SimpleNamespace(poll=lambda timeout: None)
library.createJournal = lambda path: Journal(current.recovered)
library.Serializer = SnapshotStore

serve(Server, "pysyncobj", "0.3.17")
