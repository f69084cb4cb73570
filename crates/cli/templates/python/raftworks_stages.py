"""Connects a Raft server in Python to `raftworks test`. You do not need to edit this file.

Subclass Server and pass the class to serve(). "Process protocol" in the Raftworks book specifies
the lines that this module exchanges.
"""

import enum
import functools
import inspect
import io
import json
import os
import random
import re
import signal
import sys
import traceback
from dataclasses import dataclass
from types import SimpleNamespace
from typing import List, Optional

MAX_EFFECTS = 1000
MAX_PRINTS = 20
MAX_TEXT_CHARS = 300
MAX_SOURCE_BYTES = 200_000
SLOW_SECONDS = 2


@dataclass(frozen=True)
class Entry:
    """A log entry. The command of a no-op entry is None."""

    term: int
    command: Optional[str] = None


@dataclass
class RequestVote:
    """A candidate's request for a vote."""

    term: int
    candidate_id: int
    last_log_index: int
    last_log_term: int


@dataclass
class RequestVoteReply:
    """The result of on_request_vote."""

    term: int
    vote_granted: bool


@dataclass
class AppendEntries:
    """A leader's request to append entries, or its heartbeat."""

    term: int
    leader_id: int
    prev_log_index: int
    prev_log_term: int
    entries: List[Entry]
    leader_commit: int


@dataclass
class AppendEntriesReply:
    """The result of on_append_entries."""

    term: int
    success: bool


@dataclass
class Saved:
    """The persistent state: the argument of save(), and of on_start after a crash."""

    current_term: int
    voted_for: Optional[int]
    log: List[Entry]


@dataclass
class Timing:
    """The timeouts of the cluster, in milliseconds."""

    election_min: int
    election_max: int
    heartbeat: int


class Server:
    """One server, from its start until its crash.

    Servers must not share any state, so create every variable in __init__, and none in the body of
    the class. After each handler, the tests read role, current_term, voted_for, log, commit_index
    and, if present, match_index.

    To add a field to a message or to Saved, define a dataclass that extends it.
    """

    me: int
    """This server's ID."""
    peers: List[int]
    """The IDs of the other servers."""
    timing: Timing
    """The timeouts to use."""

    def send(self, peer, request):
        """Sends a RequestVote or AppendEntries. It or its reply may be lost, late or duplicated.

        An instance of another class, such as PreVote, arrives at on_pre_vote.
        """
        if not hasattr(request, "__dict__") or isinstance(request, type):
            raise TypeError("send() needs a request such as RequestVote(...)")
        standard = [it for it in (RequestVote, AppendEntries) if isinstance(request, it)]
        _call.add("send", peer, (standard or [type(request)])[0].__name__, request)

    def set_timer(self, name, ms):
        """Sets the "election" or "heartbeat" timer. It fires once; setting it again replaces it."""
        _call.add("setTimer", name, ms)

    def save(self, state):
        """Writes a Saved to the disk, before anything that this handler sends leaves the server."""
        _call.add("save", _object(state))

    def apply(self, index, command):
        """Runs a committed command on the state machine, and responds to its client."""
        _call.add("apply", index, command)

    def answer(self, read):
        """Answers a read from the applied state."""
        _call.add("answer", read)

    def random(self):
        """Returns a number from 0 up to 1, which is the same whenever the run is repeated."""
        bits = (_call.input["random"] + _call.draws * 0x9E3779B9) & 0xFFFFFFFF
        _call.draws += 1
        bits = (bits ^ bits >> 16) * 0x85EBCA6B & 0xFFFFFFFF
        bits = (bits ^ bits >> 13) * 0xC2B2AE35 & 0xFFFFFFFF
        return (bits ^ bits >> 16) / 2**32

    def now(self):
        """Returns the virtual time in milliseconds."""
        return _call.input["now_ms"]


# ---- JSON, whose names are in camelCase


@functools.lru_cache(maxsize=None)
def _snake_case(name):
    return re.sub("[A-Z]", lambda match: "_" + match[0].lower(), name)


@functools.lru_cache(maxsize=None)
def _camel_case(name):
    return re.sub("_([a-z])", lambda match: match[1].upper(), name)


def _fields(value):
    if isinstance(value, enum.Enum):
        return value.value
    if not hasattr(value, "__dict__"):
        raise TypeError(f"a {type(value).__name__} cannot be sent, saved or returned")
    return _object(vars(value))


def _object(value):
    """Renames the keys of a dict that stands for a message or for Saved."""
    if not isinstance(value, dict):
        return value
    return {_camel_case(str(name)): item for name, item in value.items()}


_encode = json.JSONEncoder(separators=(",", ":"), allow_nan=False, default=_fields).encode

# The classes of the handlers' leading arguments.
_ARGUMENTS = {
    "onStart": [Saved],
    "onRequestVote": [RequestVote],
    "onRequestVoteReply": [RequestVoteReply, RequestVote],
    "onAppendEntries": [AppendEntries],
    "onAppendEntriesReply": [AppendEntriesReply, AppendEntries],
}


def _decode(value, cls=SimpleNamespace):
    """Returns an object as an instance of cls that also has any extra fields."""
    if not isinstance(value, dict):
        return value
    instance = cls.__new__(cls)
    fields = vars(instance)
    fields.update((_snake_case(name), item) for name, item in value.items())
    for name in ("entries", "log"):
        if isinstance(fields.get(name), list):
            fields[name] = [_decode(entry, Entry) for entry in fields[name]]
    return instance


# ---- Calls


class _TooManyEffects(BaseException):
    """Ends a handler. It is no Exception, so that `except Exception` lets it pass."""


class _Call(io.TextIOBase):
    """One call of a handler. In a traced run, it also stands in for standard output."""

    def __init__(self, line, node, path):
        self.input, self.node, self.path = line, node, path
        self.effects, self.draws, self.prints, self.text = [], 0, 0, ""

    def add(self, call, *args):
        if len(self.effects) >= MAX_EFFECTS:
            raise _TooManyEffects
        effect = {"call": call, "args": args}
        if self.node.trace:
            effect.update(self.position(traceback.walk_stack(sys._getframe())))
        # Encode at once, so that later changes to the arguments have no effect.
        self.effects.append(_encode(effect))

    def position(self, frames):
        """Returns the line of the first of the frames that is in the server's file."""
        lines = (line for frame, line in frames if frame.f_code.co_filename == self.path)
        return next(({"line": line} for line in lines), {})

    def write(self, text):
        *lines, self.text = (self.text + text).split("\n")
        self.text = self.text[: MAX_TEXT_CHARS + 1]
        for line in lines:
            self.prints += 1
            if self.prints <= MAX_PRINTS + 1:
                self.add("log", _clip(line) if self.prints <= MAX_PRINTS else "…")
        return len(text)

    def run(self, server_class):
        """Calls the handler, and returns the fields of the reply as JSON."""
        sys.stdout = self if self.node.trace else sys.stderr
        try:
            outcome = self.invoke(server_class)
        except (Exception, _TooManyEffects) as error:
            outcome = '"failure":' + _encode(self.describe(error))
        if self.text and len(self.effects) < MAX_EFFECTS:
            self.write("\n")
        sys.stdout = sys.stderr
        return f'{outcome},"effects":[{",".join(self.effects)}]'

    def invoke(self, server_class):
        node, name, args = self.node, self.input["handler"], self.input["args"]
        # This makes the functions of the random module repeatable too.
        random.seed(self.input["random"])
        if "server" in self.input:
            settings, node.server = self.input["server"], server_class.__new__(server_class)
            node.server.me, node.server.peers = settings["me"], settings["peers"]
            node.server.timing = _decode(settings["timing"], Timing)
            node.server.__init__()
        handler = getattr(node.server, _snake_case(name), None)
        if not callable(handler):
            return '"failure":{"type":"missing_handler"}'
        if inspect.iscoroutinefunction(handler):
            return '"failure":{"type":"unavailable","name":"async"}'
        classes = _ARGUMENTS.get(name, []) + [SimpleNamespace] * len(args)
        result = handler(*map(_decode, args, classes))
        return f'"result":{_encode(_object(result))},"state":{self.state()}'

    def state(self):
        server, names = self.node.server, ["role", "current_term", "voted_for", "commit_index"]
        state = {_camel_case(it): getattr(server, it) for it in names if hasattr(server, it)}
        if getattr(state.get("role"), "value", state.get("role")) == "leader":
            state["matchIndex"] = getattr(server, "match_index", None)
        log = getattr(server, "log", None)
        known, self.node.log = self.node.log, _encode(log)
        if self.node.log != known:
            state["log"] = log
        return _encode(state)

    def describe(self, error):
        position = self.position(reversed(list(traceback.walk_tb(error.__traceback__))))
        if isinstance(error, _TooManyEffects):
            return {"type": "limit", "limit": "output", **position}
        if isinstance(error, RecursionError):
            return {"type": "limit", "limit": "stack", **position}
        # Addresses differ between runs.
        message = _clip(re.sub(r" at 0x[0-9a-fA-F]+", "", str(error)))
        return {"type": "exception", "name": type(error).__name__, "message": message, **position}


_call = None


def _clip(text):
    text = text if len(text) <= MAX_TEXT_CHARS else text[:MAX_TEXT_CHARS] + "…"
    return text.encode(errors="replace").decode()


def _hello(path):
    hello = {"protocol": 1, "api": "handlers", "name": os.path.basename(path), "language": "python"}
    if os.path.getsize(path) <= MAX_SOURCE_BYTES:
        with open(path, encoding="utf-8", errors="replace") as source:
            hello["source"] = source.read()
    return _encode(hello)[1:-1]


def _report_slow_handler(_signal, frame):
    """Shows where a handler is stuck. Raftworks prints this if the handler never returns."""
    print(f"The handler is still running after {SLOW_SECONDS} seconds:", file=sys.stderr)
    stack = [it for it in traceback.extract_stack(frame) if it.filename != __file__]
    print("".join(traceback.format_list(stack[1:])), end="", file=sys.stderr, flush=True)


def serve(server_class):
    """Runs servers of server_class until standard input ends."""
    global _call
    if sys.stdin.isatty():
        python = "python" if os.name == "nt" else "python3"
        sys.exit(f"Run this program with: raftworks test --stage 1 -- {python} {sys.argv[0]}")
    path, nodes, replies = inspect.getfile(server_class), {}, sys.stdout
    sys.stdout = sys.stderr  # print() must not break the protocol.
    alarm = getattr(signal, "alarm", None)  # Windows has none.
    if alarm:
        signal.signal(signal.SIGALRM, _report_slow_handler)
    for line in map(json.loads, sys.stdin.buffer):
        fields = [f'"seq":{line["seq"]}']
        if line["type"] == "hello":
            fields.append(_hello(path))
        elif line["type"] == "drop":
            nodes.pop(line["node"], None)
        else:
            if "server" in line:
                nodes[line["node"]] = SimpleNamespace(trace=line["server"]["trace"], log=None)
            _call = _Call(line, nodes[line["node"]], path)
            if alarm:
                alarm(SLOW_SECONDS)
            fields.append(_call.run(server_class))
            if alarm:
                alarm(0)
        replies.write("{" + ",".join(fields) + "}\n")
        replies.flush()
