"""Reproduces a bug in docs/findings.md with the library's own TCP transport, without the simulator.

The script fails unless a write is acknowledged and then lost.
"""

import os
import tempfile
import time

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf, replicated

ADDRESSES = [f"127.0.0.1:{47311 + n}" for n in range(3)]
FOLDER = tempfile.TemporaryDirectory()
# The script takes seconds, so this only detects a hang.
DEADLINE = time.monotonic() + 300


class Store(SyncObj):
    def __init__(self, n):
        conf = SyncObjConf(
            autoTick=False,
            journalFile=f"{FOLDER.name}/{n}.journal",
            fullDumpFile=f"{FOLDER.name}/{n}.dump",
        )
        super().__init__(ADDRESSES[n], ADDRESSES, conf)
        self.items = {}

    @replicated
    def put(self, key, value):
        self.items[key] = value


def run(servers, done):
    """Ticks the servers until done() is true. All other servers stand still."""
    while not done():
        assert time.monotonic() < DEADLINE, "no progress"
        for server in servers:
            server.doTick(0.01)


def pause(servers, seconds):
    end = time.time() + seconds
    run(servers, lambda: time.time() > end)


servers = [Store(n) for n in range(3)]
run(servers, lambda: all(server.isReady() for server in servers))
pause(servers, 1.5)

# The server with the highest address opens all of its connections, so no message reaches it while
# it is paused. For another server, the kernel would accept a connection and queue the new entries.
old = servers[2]
others = [0, 1]
while not old._isLeader():
    for n in others:
        servers[n].transferLeadership(ADDRESSES[2])
    pause(servers, 1.5)

# Both followers stop. The leader appends a write that nobody else receives, and is then paused.
for n in others:
    servers[n].destroy()
results = []
old.put("lost", 1, callback=lambda result, error: results.append(error))
pause([old], 0.5)
assert results == []

# The followers restart, elect a leader, commit 1 MB and compact their logs.
new = [Store(n) for n in others]
run(new, lambda: any(server._isLeader() for server in new))
for n in range(20):
    new[0].put(f"kept {n}", os.urandom(50_000))
run(new, lambda: all(len(server.items) == 20 for server in new))
for server in new:
    server.forceLogCompaction()
run(new, lambda: all(server._getRaftLogSize() <= 2 for server in new))

# The old leader resumes, and receives the snapshot in chunks.
run(new + [old], lambda: len(old.items) >= 20)
assert results == [FAIL_REASON.SUCCESS], results
assert not any("lost" in server.items for server in new + [old])
print("The write was acknowledged, and no server has it.")
