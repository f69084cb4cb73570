"""Connects a Raft implementation in Python to Raftworks.

Subclass Node, pass the class to serve(), and run `raftworks fuzz -- python3 my_raft.py`.
See "Process protocol" in the Raftworks book for the meaning of each input and output.
"""

import inspect
import json
import os
import random
import re
import sys
import traceback
import types
import zlib

PROTOCOL = 1

# The fields of each input, in the order in which its handler receives them.
ARGUMENTS = (
    "from",
    "message",
    "command",
    "read",
    "token",
    "target",
    "change",
    "duration_us",
    "first_point",
    "last_point",
)

encode = json.JSONEncoder(separators=(",", ":"), allow_nan=False).encode


class Node:
    """One server, from its start until its crash. Nodes must not share any state.

    Define on_start(disk), on_timer(), on_message(sender, message), on_propose(command) and, as
    the capabilities require, on_flushed(token), on_read(read), on_lease_read(read), on_compact(),
    on_election_timeout(), on_transfer_leadership(target), on_change_membership(change),
    on_pause_apply(), on_resume_apply() and on_stall(duration_us, first_point, last_point).

    Handlers can use self.setup (the fields of `start`), self.now_us and self.random. With the
    matching capabilities, also define:

    - status(): the status as a dict. With reports_log, `last_index` is filled in.
    - entries(): the log after the snapshot, as a list of {"term": ..., "command": ...}.
    - describe(message): the message's `info`.
    """

    capabilities = {}

    def send(self, to, message):
        info = {"info": self.describe(message)} if self.capabilities.get("reports_messages") else {}
        self._output("send", to=to, message=message, **info)

    def wake_at(self, time_us):
        self._output("wake_at", time_us=time_us)

    def apply(self, index, command):
        self._output("apply", index=index, command=command)

    def acknowledge(self, command):
        """Reports that the library has told its caller that the command succeeded."""
        self._output("acknowledge", command=command)

    def reject(self, request):
        self._output("reject", request=request)

    def write(self, record):
        self._output("write", record=record)

    def sync(self):
        self._output("sync")

    def flush(self, token):
        self._output("flush", token=token)

    def read_at(self, read, index):
        self._output("read_at", read=read, index=index)

    def restore(self, index):
        self._output("restore", index=index)

    def stalled(self, duration_us, place):
        self._output("stalled", duration_us=duration_us, place=place)

    def _output(self, kind, **fields):
        # Encode at once, so that later changes to a message or record do not affect it.
        self._outputs.append(encode({"type": kind, **fields}))

    def _step(self, line):
        self.now_us, self._outputs = line["now_us"], []
        if line["type"] == "start":
            self.setup, self.random = types.SimpleNamespace(**line), random.Random(line["seed"])
            self._reported_base, self._reported_log = 0, []
            self.on_start(line["disk"])
        else:
            getattr(self, "on_" + line["type"])(*[line[key] for key in ARGUMENTS if key in line])
        reply = {"seq": line["seq"]}
        if self.capabilities.get("reports_status"):
            reply["status"] = dict(self.status())
        if self.capabilities.get("reports_log"):
            self._report_log(reply)
        return encode(reply)[:-1] + ',"outputs":[' + ",".join(self._outputs) + "]}"

    def _report_log(self, reply):
        base, log, old = (
            reply["status"].get("snapshot_index", 0),
            self.entries(),
            self._reported_log,
        )
        reply["status"]["last_index"] = base + len(log)
        if base == self._reported_base and log == old:
            return
        kept = min(len(log), len(old)) if base == self._reported_base else 0
        if log[:kept] != old[:kept]:
            kept = next(i for i in range(kept) if log[i] != old[i])
        reply["log"] = {"first": base + kept + 1, "entries": log[kept:]}
        self._reported_base, old[kept:] = base, json.loads(encode(log[kept:]))


def describe_exception(error):
    """Returns the exception's text and position, without anything that differs between runs."""
    frames = traceback.extract_tb(error.__traceback__)
    ours = (__file__, os.path.dirname(json.__file__) + os.sep)
    frame = ([it for it in frames if not it.filename.startswith(ours)] or frames)[-1]
    text = re.sub(r" at 0x[0-9a-fA-F]+", "", f"{type(error).__name__}: {error}").rstrip(": ")
    return f"{text} ({os.path.basename(frame.filename)}:{frame.lineno})"


def serve(node_class, name, version=None):
    """Runs nodes of node_class until standard input ends.

    Raftworks merges only results of the same version. It defaults to a checksum of the file that
    defines the class.
    """
    if version is None:
        with open(inspect.getfile(node_class), encoding="utf-8") as source:
            version = f"{zlib.crc32(source.read().encode()):08x}"
    nodes, replies = {}, sys.stdout
    sys.stdout = sys.stderr  # print() must not break the protocol.
    for line in map(json.loads, sys.stdin.buffer):
        seq = line["seq"]
        try:
            if line["type"] == "hello":
                hello = {"seq": seq, "protocol": PROTOCOL, "name": name, "version": version}
                reply = encode({**hello, "capabilities": node_class.capabilities})
            elif line["type"] == "drop":
                nodes.pop(line["node"], None)
                reply = encode({"seq": seq})
            elif line["type"] == "stacks":
                reply = encode({"seq": seq})
            else:
                if line["type"] == "start":
                    nodes[line["node"]] = node_class()
                reply = nodes[line["node"]]._step(line)
        except Exception as error:
            traceback.print_exc()
            reply = encode({"seq": seq, "error": describe_exception(error)})
        replies.write(reply + "\n")
        replies.flush()
