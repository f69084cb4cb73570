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
        """Sends a message, which can be any JSON value."""
        if self.capabilities.get("reports_messages"):
            self._output("send", to=to, message=message, info=self.describe(message))
        else:
            self._output("send", to=to, message=message)

    def wake_at(self, time_us):
        """Sets the node's only timer."""
        self._output("wake_at", time_us=time_us)

    def apply(self, index, command):
        """Applies a committed entry. The command is None if the entry has none."""
        self._output("apply", index=index, command=command)

    def acknowledge(self, command):
        """Reports that the library has told its caller that the command succeeded."""
        self._output("acknowledge", command=command)

    def reject(self, request):
        """Refuses a command or a read, so that its client retries."""
        self._output("reject", request=request)

    def write(self, record):
        """Appends a record, which can be any JSON value, to the disk."""
        self._output("write", record=record)

    def sync(self):
        """Holds back all later outputs until the records are durable."""
        self._output("sync")

    def flush(self, token):
        """Makes the records durable in the background, after which on_flushed gets the token."""
        self._output("flush", token=token)

    def read_at(self, read, index):
        """Answers a read as soon as the entry at the index is applied."""
        self._output("read_at", read=read, index=index)

    def restore(self, index):
        """Replaces the state machine with its state after the entry at the index."""
        self._output("restore", index=index)

    def stalled(self, duration_us, place):
        """Reports the start of a pause that on_stall has requested."""
        self._output("stalled", duration_us=duration_us, place=place)

    def _output(self, kind, **fields):
        # Encode at once, so that later changes to a message or record do not affect it.
        self._outputs.append(encode({"type": kind, **fields}))

    def _step(self, line):
        """Handles one input, and returns the encoded reply."""
        self.now_us = line["now_us"]
        self._outputs = []
        if line["type"] == "start":
            self._start(line)
        else:
            handler = getattr(self, "on_" + line["type"])
            handler(*[line[key] for key in ARGUMENTS if key in line])

        reply = {"seq": line["seq"]}
        if self.capabilities.get("reports_status"):
            reply["status"] = dict(self.status())
        if self.capabilities.get("reports_log"):
            self._report_log(reply)

        # The outputs are encoded already, so they are spliced in before the closing brace.
        return encode(reply)[:-1] + ',"outputs":[' + ",".join(self._outputs) + "]}"

    def _start(self, line):
        self.setup = types.SimpleNamespace(**line)
        self.random = random.Random(line["seed"])
        self._reported_base, self._reported_log = 0, []
        self.on_start(line["disk"])

    def _report_log(self, reply):
        """Adds the last index to the reply, and the entries that have changed."""
        base = reply["status"].get("snapshot_index", 0)
        log = self.entries()
        reply["status"]["last_index"] = base + len(log)

        old = self._reported_log
        if base == self._reported_base and log == old:
            return

        # After a new snapshot, the whole log is reported again.
        kept = min(len(log), len(old)) if base == self._reported_base else 0
        if log[:kept] != old[:kept]:
            kept = next(i for i in range(kept) if log[i] != old[i])
        reply["log"] = {"first": base + kept + 1, "entries": log[kept:]}

        # Keep a deep copy, because the node may change its entries in place.
        old[kept:] = json.loads(encode(log[kept:]))
        self._reported_base = base


def describe_exception(error):
    """Returns the exception's text and position, without anything that differs between runs."""
    frames = traceback.extract_tb(error.__traceback__)
    ours = (__file__, os.path.dirname(json.__file__) + os.sep)
    user_frames = [frame for frame in frames if not frame.filename.startswith(ours)]
    frame = (user_frames or frames)[-1]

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
    hello = {"protocol": PROTOCOL, "name": name, "version": version}

    replies = sys.stdout
    sys.stdout = sys.stderr  # print() must not break the protocol.

    nodes = {}
    for line in map(json.loads, sys.stdin.buffer):
        try:
            reply = _handle(line, nodes, node_class, hello)
        except Exception as error:
            traceback.print_exc()
            reply = encode({"seq": line["seq"], "error": describe_exception(error)})
        replies.write(reply + "\n")
        replies.flush()


def _handle(line, nodes, node_class, hello):
    """Returns the encoded reply to one input."""
    seq, kind = line["seq"], line["type"]
    if kind == "hello":
        return encode({"seq": seq, **hello, "capabilities": node_class.capabilities})
    if kind == "drop":
        nodes.pop(line["node"], None)
        return encode({"seq": seq})
    if kind == "stacks":
        return encode({"seq": seq})

    if kind == "start":
        nodes[line["node"]] = node_class()
    return nodes[line["node"]]._step(line)
