"""Reproduces a bug in docs/findings.md without the simulator: a leader counts an old reply.

The script fails unless a write is acknowledged and then lost. Messages are delayed, but never lost,
duplicated or reordered.
"""

import itertools
import time
from collections import defaultdict, deque

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated
from pysyncobj.node import Node
from pysyncobj.transport import Transport

NAMES = "ABCDE"

# The messages in flight, by sender and recipient.
links = defaultdict(deque)


class QueueTransport(Transport):
    def __init__(self, name):
        super().__init__(None, None, [])
        self.name = name

    def send(self, node, message):
        links[self.name, node.id].append(message)
        return True


class Store(SyncObj):
    def __init__(self, name):
        self.transport = QueueTransport(name)
        peers = [Node(peer) for peer in NAMES if peer != name]
        conf = SyncObjConf(autoTick=False)
        super().__init__(Node(name), peers, conf, nodeClass=Node, transport=self.transport)
        self.items = []

        for peer in peers:
            self.transport._onNodeConnected(peer)

    @replicated
    def add(self, item):
        self.items.append(item)


servers = {name: Store(name) for name in NAMES}


def deliver(sender, recipient):
    link = links[sender, recipient]
    while link:
        servers[recipient].transport._onMessageReceived(Node(sender), link.popleft())


def run(name, group, done):
    """Delivers the messages within a group until done() is true. Only one server's timers run."""
    deadline = time.monotonic() + 60
    while not done():
        assert time.monotonic() < deadline, "no progress"
        servers[name].doTick(0.01)
        for sender, recipient in itertools.permutations(group, 2):
            deliver(sender, recipient)


def elect(name, group):
    """Lets a server win an election and commit its no-op entry."""
    server = servers[name]
    run(name, group, server._isLeader)
    run(name, group, lambda: server.raftCommitIndex == server._getRaftLogSize())


def write(name, group, item):
    results = []
    servers[name].add(item, callback=lambda result, error: results.append(error))
    run(name, group, lambda: results)
    assert results == [FAIL_REASON.SUCCESS], results


# A replicates entries 3 to 5 only to B, whose reply is delayed.
elect("A", "ABCDE")
for _ in range(3):
    servers["A"].add("uncommitted")
run("A", "A", lambda: sum(len(message["entries"]) for message in links["A", "B"]) == 3)
deliver("A", "B")

# C replaces those entries with its no-op entry, and then A leads again.
elect("C", "CDE")
deliver("C", "A")
elect("A", "ACDE")

# The reply arrives. A counts B as a replica of its new entry 5, which only C receives.
deliver("B", "A")
write("A", "AC", "lost")

# The other three elect a leader that lacks the write.
elect("D", "BDE")
write("D", "BDE", "kept")
assert servers["A"].items == ["lost"]
assert servers["D"].items == ["kept"]
print("The write was acknowledged, and the next leader does not have it.")
