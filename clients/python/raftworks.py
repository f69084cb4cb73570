"""Connects a Raft implementation in Python to Raftworks.

Subclass Node, pass the class to serve(), and run `raftworks fuzz -- python3 my_raft.py`.
See "Process protocol" in the Raftworks book for the meaning of each input and output.
"""

import ast
import importlib.machinery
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

    capabilities: dict = {}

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

    Raftworks merges only results of the same version. It defaults to a checksum of the program's
    modules.
    """
    if version is None:
        version = _checksum_modules(node_class)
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


def _checksum_modules(node_class: type) -> str:
    """Returns a checksum of the program's own modules, and of the installed ones that they import.

    It includes a module that only a function imports, which is not loaded yet. It leaves out the
    installed modules that Python loads by itself, because those differ between machines.
    """
    loaded = {name: _file_of(module) for name, module in list(sys.modules.items())}
    pending = [name for name, path in loaded.items() if path and _is_own(path)]
    pending = [name for name in pending if name not in ("sitecustomize", "usercustomize")]
    pending += ["__main__", node_class.__module__]

    files: dict[str, str] = {}
    seen = set()
    while pending:
        name = pending.pop()
        if name in seen:
            continue
        seen.add(name)

        path = loaded.get(name) or _find_file(name)
        if not path or not (_is_own(path) or _is_installed(path)):
            continue
        files[name] = path
        if _is_installed(path):
            package = name.split(".")[0]
            pending += [other for other in loaded if other.split(".")[0] == package]
        elif path.endswith(".py"):
            pending += _imports(name, path)

    checksum = 0
    for name in sorted(files):
        with open(files[name], "rb") as file:
            checksum = zlib.crc32(file.read().replace(b"\r\n", b"\n") + b"\0", checksum)
    return f"{checksum:08x}"


def _file_of(module: types.ModuleType) -> "str | None":
    path = getattr(module, "__file__", None)
    return path if isinstance(path, str) and os.path.isfile(path) else None


def _is_installed(path: str) -> bool:
    return not {"site-packages", "dist-packages"}.isdisjoint(path.split(os.sep))


def _is_own(path: str) -> bool:
    # Windows keeps the standard library's extension modules beside its folder.
    standard = (os.path.dirname(os.__file__), os.path.join(sys.base_prefix, "DLLs"))
    is_standard = path.startswith(tuple(folder + os.sep for folder in standard))
    return not is_standard and not _is_installed(path)


def _find_file(name: str) -> "str | None":
    """Returns the file of the module with this name, without running it or its packages."""
    package, *submodules = name.split(".")
    spec = importlib.machinery.PathFinder.find_spec(package)
    for submodule in submodules:
        if spec is None or spec.submodule_search_locations is None:
            return None
        folders = list(spec.submodule_search_locations)
        spec = importlib.machinery.PathFinder.find_spec(submodule, folders)
    return spec.origin if spec and spec.origin and os.path.isfile(spec.origin) else None


def _imports(name: str, path: str) -> "list[str]":
    """Returns each name in a module's import statements that may be a module or its package."""
    with open(path, "rb") as file:
        try:
            tree = ast.parse(file.read())
        except SyntaxError:
            return []  # The program reports this itself, if it ever imports the module.

    targets = []
    for node in ast.walk(tree):
        if isinstance(node, ast.Import):
            targets += [alias.name.split(".") for alias in node.names]
        elif isinstance(node, ast.ImportFrom):
            own = name.split(".") + ["__init__"] * path.endswith("__init__.py")
            base = own[: -node.level] if node.level else []
            base += node.module.split(".") if node.module else []
            targets += [base + [alias.name] for alias in node.names]
    return [".".join(parts[:end]) for parts in targets for end in range(1, len(parts) + 1)]
