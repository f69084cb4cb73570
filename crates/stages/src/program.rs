//! The boundary to the learner's code.
//!
//! A [`Program`] holds many *nodes*, each a copy of the code for one server from its start until
//! its crash. An [`Invocation`] names a node, a handler and its arguments. The reply is JSON text:
//!
//! ```json
//! {"result": {"term": 1, "voteGranted": true},
//!  "effects": [{"call": "setTimer", "args": ["election", 165], "line": 32}],
//!  "state": {"role": "follower", "currentTerm": 1, "votedFor": 1, "commitIndex": 0}}
//! ```
//!
//! `effects` lists the calls to `send`, `setTimer`, `save`, `apply`, `answer` and `log`. `state`
//! also contains `log` if that has changed, and may contain `votes`, `matchIndex` and `nextIndex`.
//! If the handler did not return, `failure` replaces `result` and `state`; see
//! [`Crash`](crate::api::Crash). The JavaScript runtime adds `"top_level": true` if the file
//! failed before `onStart` was called.

use std::cell::{Cell, RefCell};
use std::fmt;
use std::rc::Rc;

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The size of the largest reply.
pub const MAX_REPLY_BYTES: usize = 1 << 20;

/// The learner's code in any language. Its replies are untrusted.
pub trait Program {
    /// Calls a handler and returns the reply. A node's first invocation has a `server`.
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError>;

    /// Discards a node, which gets no more calls.
    fn drop_node(&self, node: u64);
}

/// A call of one handler.
#[derive(Clone, Debug, Serialize)]
pub struct Invocation<'a> {
    /// The node's number, which is unique within this process.
    pub node: u64,
    /// The whole milliseconds on the server's clock.
    pub now_ms: u64,
    /// The seed of the random numbers in this call.
    pub random: u32,
    /// The handler's name in JavaScript, such as `onRequestVote`.
    pub handler: &'a str,
    /// The handler's arguments.
    pub args: &'a [&'a Value],
    /// The settings of a new node. Present only with `onStart`.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub server: Option<&'a Server>,
}

/// The settings of a node.
#[derive(Clone, Debug, Serialize)]
pub struct Server {
    /// The server's ID.
    pub me: u64,
    /// The IDs of the other servers.
    pub peers: Vec<u64>,
    /// The timeouts to use.
    pub timing: Timing,
    /// Whether the node must report its console output and the line of each effect. Both are slow.
    pub trace: bool,
}

/// The timeouts of a cluster, in milliseconds.
#[derive(Clone, Copy, Debug, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Timing {
    /// The shortest election timeout.
    pub election_min: u64,
    /// The longest election timeout.
    pub election_max: u64,
    /// The interval between heartbeats.
    pub heartbeat: u64,
}

/// A failure of the engine or process that runs the code.
#[derive(Clone, PartialEq, Eq, Debug, Serialize, Deserialize)]
pub enum ProgramError {
    /// It could not start, has exited or has broken the protocol. The text describes how.
    Failed(String),
    /// It was terminated in an unknown handler, because it had stopped responding.
    Unresponsive,
}

impl fmt::Display for ProgramError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            ProgramError::Failed(description) => f.write_str(description),
            ProgramError::Unresponsive => f.write_str("the code stopped responding"),
        }
    }
}

impl std::error::Error for ProgramError {}

/// The replies of a program in one run, in order.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize, Deserialize)]
pub struct Transcript(Vec<String>);

/// The reply that stands for a [`ProgramError`] in a transcript.
const ABORTED: &str = r#"{"failure":{"type":"aborted"}}"#;

/// A program that keeps the replies of another.
pub(crate) struct Recorder {
    program: Rc<dyn Program>,
    replies: RefCell<Vec<String>>,
}

impl Recorder {
    pub(crate) fn new(program: Rc<dyn Program>) -> Recorder {
        Recorder {
            program,
            replies: RefCell::default(),
        }
    }

    pub(crate) fn take_transcript(&self) -> Transcript {
        Transcript(self.replies.take())
    }
}

impl Program for Recorder {
    fn call(&self, invocation: &Invocation<'_>) -> Result<String, ProgramError> {
        let reply = self.program.call(invocation);
        let text = reply.as_deref().unwrap_or(ABORTED);
        self.replies.borrow_mut().push(text.to_owned());
        reply
    }

    fn drop_node(&self, node: u64) {
        self.program.drop_node(node);
    }
}

/// A program that returns the replies of a transcript.
pub(crate) struct Playback {
    transcript: Transcript,
    position: Cell<usize>,
}

impl Playback {
    pub(crate) fn new(transcript: Transcript) -> Playback {
        Playback {
            transcript,
            position: Cell::new(0),
        }
    }
}

impl Program for Playback {
    fn call(&self, _: &Invocation<'_>) -> Result<String, ProgramError> {
        let position = self.position.replace(self.position.get() + 1);
        self.transcript
            .0
            .get(position)
            .cloned()
            .ok_or_else(|| ProgramError::Failed("the transcript ends too early".to_owned()))
    }

    fn drop_node(&self, _: u64) {}
}
