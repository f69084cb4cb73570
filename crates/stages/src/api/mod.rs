//! The API that the learner programs against, as the simulator sees it.
//!
//! Each call of a handler becomes a [`Call`]: its trigger, the server's state before and after, and
//! its effects. The checks and the explanations build on these records.
//!
//! - `decode`: validates a program's reply.
//! - `adapter`: presents the handlers to the simulator as an external implementation.
//! - `message_id`: links the call that handles a message to the call that sent it.

mod adapter;
mod decode;
mod message_id;

use std::borrow::Cow;
use std::fmt;
use std::sync::Arc;

pub use adapter::Cluster;
pub(crate) use decode::STOPPED_US;
pub use decode::{Expected, Invalid, Source};
pub(crate) use message_id::MessageId;
use raftworks_sim::{Role, ServerId, Time};
use serde::Deserialize;
use serde_json::Value;

/// One call of a handler.
#[derive(Clone, PartialEq, Debug)]
pub struct Call {
    /// The number of events up to and including the one with this call. The servers' first starts
    /// precede all events, and have 0.
    pub moment: u64,
    /// The time of that event.
    pub time: Time,
    /// The server whose handler ran.
    pub server: ServerId,
    /// The reason for the call.
    pub trigger: Trigger,
    /// The state before the call. Before a start, only `saved` is meaningful.
    pub before: Arc<State>,
    /// The state after the call, or the reason why there is none.
    pub after: Result<Arc<State>, CallError>,
    /// The handler's return value. `undefined` is `null`.
    pub result: Value,
    /// The decoded `result`, if the handler answered a request.
    pub reply: Option<Reply>,
    /// The calls to our API, in order.
    pub effects: Vec<Effect>,
    /// Whether the file's top-level code failed, so that the handler is not at fault.
    pub is_top_level: bool,
}

/// The reason why a handler is called.
#[derive(Clone, PartialEq, Debug)]
pub enum Trigger {
    /// The server starts or restarts.
    Start,
    /// The election timer fires.
    ElectionTimeout {
        /// Whether an action made it fire early.
        is_forced: bool,
    },
    /// The heartbeat timer fires.
    HeartbeatTimeout,
    /// A request arrives.
    Request {
        /// The sender.
        from: ServerId,
        /// The request.
        request: Arc<Request>,
    },
    /// A reply arrives.
    Reply {
        /// The sender of the reply.
        from: ServerId,
        /// The request that it answers.
        request: Arc<Request>,
        /// The reply.
        reply: Reply,
    },
    /// A client sends the command with this number. See [`command_text`].
    ClientRequest(u64),
    /// A client sends the read with this number.
    ClientRead(u64),
}

/// A request from one server to another.
#[derive(Clone, PartialEq, Debug)]
pub struct Request {
    /// The RPC's name, such as `RequestVote`.
    pub name: String,
    /// The request as it was sent, including extra fields.
    pub json: Value,
    /// The fields of Figure 2.
    pub rpc: Rpc,
}

/// The fields of a request.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum Rpc {
    /// A candidate's request for a vote.
    RequestVote(RequestVote),
    /// A leader's request to append entries, or its heartbeat.
    AppendEntries(AppendEntries),
    /// An RPC that the learner has added, such as `PreVote`, or a RequestVote with `preVote: true`.
    Custom,
}

/// The arguments of RequestVote.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "the fields have the names of Figure 2")]
pub struct RequestVote {
    pub term: u64,
    pub candidate_id: u64,
    pub last_log_index: u64,
    pub last_log_term: u64,
}

/// The arguments of AppendEntries.
#[derive(Clone, PartialEq, Eq, Debug)]
#[allow(missing_docs, reason = "the fields have the names of Figure 2")]
pub struct AppendEntries {
    pub term: u64,
    pub leader_id: u64,
    pub prev_log_index: u64,
    pub prev_log_term: u64,
    pub entries: Vec<Entry>,
    pub leader_commit: u64,
}

/// The reply to a request.
#[derive(Clone, PartialEq, Debug)]
pub struct Reply {
    /// The reply as it was returned, including extra fields.
    pub json: Arc<Value>,
    /// The reply's `term`, or 0 for a custom RPC.
    pub term: u64,
    /// `voteGranted` or `success`. It is `false` for a custom RPC.
    pub is_positive: bool,
}

/// A log entry.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Entry {
    /// The term in which the entry was created.
    pub term: u64,
    /// The number of the client's command. Any other value counts as a no-op.
    pub command: Option<u64>,
}

/// A log, including the placeholder at index 0. Clones share the entries.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Log(Arc<[Entry]>);

/// The variables of a server.
#[derive(Clone, PartialEq, Debug)]
pub struct State {
    /// `role`.
    pub role: Role,
    /// `currentTerm`.
    pub term: u64,
    /// `votedFor`, if it names a server.
    pub voted_for: Option<ServerId>,
    /// `log`.
    pub log: Log,
    /// `commitIndex`.
    pub commit_index: u64,
    /// A leader's `matchIndex` for each follower, as far as it is declared.
    pub match_index: Vec<(ServerId, u64)>,
    /// A leader's `nextIndex` for each follower, as far as it is declared. It is only displayed.
    pub next_index: Vec<(ServerId, u64)>,
    /// `votes` as text, if it is declared. It is only displayed.
    pub votes: Option<String>,
    /// The contents of the disk, or `None` until `save` is called.
    pub saved: Option<Arc<Saved>>,
}

/// The contents of a server's disk.
#[derive(Clone, PartialEq, Debug)]
pub struct Saved {
    /// The argument of `onStart` after a crash, including extra fields.
    pub json: Value,
    /// `currentTerm`.
    pub term: u64,
    /// `votedFor`, if it names a server.
    pub voted_for: Option<ServerId>,
    /// `log`.
    pub log: Log,
}

/// A call to our API.
#[derive(Clone, PartialEq, Debug)]
pub struct Effect {
    /// The function and its arguments.
    pub kind: EffectKind,
    /// The line of the call, if the run is traced and the program reports it.
    pub line: Option<u32>,
}

/// A function of our API, with its arguments.
#[derive(Clone, PartialEq, Debug)]
pub enum EffectKind {
    /// `send`, with the recipient.
    Send(ServerId, Arc<Request>),
    /// `setTimer`, with the delay in microseconds.
    SetTimer(Timer, u64),
    /// `save`.
    Save,
    /// `apply`, with the index and the number of the command.
    Apply(u64, Option<u64>),
    /// `answer`, with the number of the read.
    Answer(u64),
    /// `console.log`, with its text. Only traced runs have these.
    Print(String),
}

/// One of a server's two timers.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Timer {
    /// The timer that calls `onElectionTimeout`.
    Election,
    /// The timer that calls `onHeartbeatTimeout`.
    Heartbeat,
}

/// The reason why a call has no valid result.
#[derive(Clone, PartialEq, Eq, Debug)]
pub enum CallError {
    /// The handler did not return.
    Crash(Crash),
    /// The handler returned, passed or stored an invalid value.
    Invalid(Invalid),
}

/// The reason why a handler did not return. This is the `failure` of a program's reply.
#[derive(Clone, PartialEq, Eq, Debug, Deserialize)]
#[serde(tag = "type", rename_all = "snake_case", deny_unknown_fields)]
pub enum Crash {
    /// The code threw an exception or panicked.
    Exception {
        /// The exception's type, such as `TypeError`, unless a plain value was thrown.
        name: Option<String>,
        /// The exception's message.
        message: String,
        /// The innermost line of the learner's code.
        line: Option<u32>,
    },
    /// The code does not define the handler.
    MissingHandler,
    /// The code used a feature that depends on real time.
    Unavailable {
        /// The feature, such as `setTimeout`.
        name: String,
        /// The line that used it.
        line: Option<u32>,
    },
    /// The code exceeded a limit.
    Limit {
        /// The limit.
        limit: Limit,
        /// The line at which it was exceeded, if known.
        line: Option<u32>,
    },
    /// The program stopped working. Only a [`Transcript`](crate::Transcript) has this.
    Aborted,
}

/// A limit on one call.
#[derive(Clone, Copy, PartialEq, Eq, Debug, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Limit {
    /// [`MAX_STEPS`](crate::javascript::MAX_STEPS).
    Steps,
    /// [`MAX_MEMORY_BYTES`](crate::javascript::MAX_MEMORY_BYTES).
    Memory,
    /// The depth of recursion.
    Stack,
    /// The number of effects, or the size of the messages and the state.
    Output,
}

/// Returns the command with `number` as the learner sees it, such as `cmd3`.
pub fn command_text(number: u64) -> String {
    format!("cmd{number}")
}

impl Call {
    /// Returns the requests that the call sent, each with its recipient and line.
    pub fn sent(&self) -> impl Iterator<Item = (ServerId, &Request, Option<u32>)> {
        self.effects.iter().filter_map(|effect| match &effect.kind {
            EffectKind::Send(to, request) => Some((*to, &**request, effect.line)),
            _ => None,
        })
    }

    /// Returns whether the call grants a vote or reports success.
    pub(crate) fn agrees(&self) -> bool {
        self.reply.as_ref().is_some_and(|reply| reply.is_positive)
    }

    pub(crate) fn saves(&self) -> bool {
        self.effects
            .iter()
            .any(|effect| effect.kind == EffectKind::Save)
    }

    /// Returns the message with which the call's `error` aborts a run.
    pub(crate) fn error_message(&self, error: &CallError) -> String {
        let handler = self.trigger.handler();
        let position = error
            .line()
            .map_or_default(|line| format!(" on line {line}"));
        format!("{handler}: {error}{position}")
    }

    /// Returns the delay in microseconds that the call last set `timer` to.
    pub fn timer_delay_us(&self, timer: Timer) -> Option<u64> {
        self.effects
            .iter()
            .rev()
            .find_map(|effect| match effect.kind {
                EffectKind::SetTimer(set, delay_us) if set == timer => Some(delay_us),
                _ => None,
            })
    }
}

impl Trigger {
    /// Returns the name of the handler in JavaScript, such as `onRequestVote`.
    pub fn handler(&self) -> Cow<'static, str> {
        match self {
            Trigger::Start => "onStart".into(),
            Trigger::ElectionTimeout { .. } => "onElectionTimeout".into(),
            Trigger::HeartbeatTimeout => "onHeartbeatTimeout".into(),
            Trigger::Request { request, .. } => format!("on{}", request.name).into(),
            Trigger::Reply { request, .. } => format!("on{}Reply", request.name).into(),
            Trigger::ClientRequest(_) => "onClientRequest".into(),
            Trigger::ClientRead(_) => "onClientRead".into(),
        }
    }
}

impl Request {
    /// Returns whether this is RequestVote, or a custom RPC whose name starts that way. A
    /// RequestVote with `preVote: true` is one of the latter.
    pub(crate) fn asks_for_vote(&self) -> bool {
        match self.rpc {
            Rpc::RequestVote(_) => true,
            Rpc::AppendEntries(_) => false,
            Rpc::Custom => self.name.starts_with("RequestVote"),
        }
    }
}

impl Rpc {
    /// Returns the request's `term`, unless the RPC is a custom one.
    pub fn term(&self) -> Option<u64> {
        match self {
            Rpc::RequestVote(request) => Some(request.term),
            Rpc::AppendEntries(request) => Some(request.term),
            Rpc::Custom => None,
        }
    }
}

impl AppendEntries {
    /// Returns the index of the last entry, or `prev_log_index` if there is none.
    pub fn last_index(&self) -> u64 {
        self.prev_log_index + self.entries.len() as u64
    }

    /// Returns the entries with their indexes.
    pub fn indexed_entries(&self) -> impl Iterator<Item = (u64, Entry)> {
        (self.prev_log_index + 1..).zip(self.entries.iter().copied())
    }
}

impl Log {
    /// Returns the entry at `index`. Index 0 has the placeholder.
    pub fn get(&self, index: u64) -> Option<Entry> {
        self.0.get(usize::try_from(index).ok()?).copied()
    }

    /// Returns the term of the entry at `index`.
    pub fn term_at(&self, index: u64) -> Option<u64> {
        self.get(index).map(|entry| entry.term)
    }

    /// Returns the entries from index 1 on.
    pub fn entries(&self) -> &[Entry] {
        &self.0[1..]
    }

    /// Returns the index of the last entry, or 0.
    pub fn last_index(&self) -> u64 {
        self.entries().len() as u64
    }

    /// Returns the term of the last entry, or 0.
    pub fn last_term(&self) -> u64 {
        self.entries().last().map_or(0, |entry| entry.term)
    }

    /// Returns the first index at which the logs differ, or that only one of them has.
    pub fn first_difference(&self, other: &Log) -> Option<u64> {
        if Arc::ptr_eq(&self.0, &other.0) {
            return None;
        }
        let last = self.last_index().max(other.last_index());
        (1..=last).find(|&index| self.get(index) != other.get(index))
    }
}

impl Default for Log {
    fn default() -> Log {
        let placeholder = Entry {
            term: 0,
            command: None,
        };
        Log(Arc::new([placeholder]))
    }
}

impl State {
    /// Returns the state that Figure 2 specifies for a first start, with `saved` on the disk.
    fn initial(saved: Option<Arc<Saved>>) -> State {
        State {
            role: Role::Follower,
            term: 0,
            voted_for: None,
            log: Log::default(),
            commit_index: 0,
            match_index: Vec::new(),
            next_index: Vec::new(),
            votes: None,
            saved,
        }
    }
}

impl CallError {
    /// Returns the line of the learner's code that caused the error, if known.
    pub fn line(&self) -> Option<u32> {
        match self {
            CallError::Crash(Crash::MissingHandler | Crash::Aborted) => None,
            CallError::Invalid(Invalid { line, .. })
            | CallError::Crash(
                Crash::Exception { line, .. }
                | Crash::Unavailable { line, .. }
                | Crash::Limit { line, .. },
            ) => *line,
        }
    }
}

/// Formats the error briefly, for recordings.
impl fmt::Display for CallError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            CallError::Invalid(Invalid { path, .. }) => write!(f, "`{path}` is invalid"),
            CallError::Crash(Crash::Exception { name, message, .. }) => match name {
                Some(name) => write!(f, "{name}: {message}"),
                None => f.write_str(message),
            },
            CallError::Crash(Crash::MissingHandler) => f.write_str("the handler is missing"),
            CallError::Crash(Crash::Aborted) => f.write_str("the program stopped working"),
            CallError::Crash(Crash::Unavailable { name, .. }) => write!(f, "{name} is unavailable"),
            CallError::Crash(Crash::Limit { limit, .. }) => f.write_str(match limit {
                Limit::Steps => "the handler did not return",
                Limit::Memory => "out of memory",
                Limit::Stack => "stack overflow",
                Limit::Output => "too much output",
            }),
        }
    }
}
