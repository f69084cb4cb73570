//! Runs another Raft implementation in place of the core.
//!
//! Pass an [`External`] to [`World::new`](crate::World::new), and every server of the cluster runs
//! that implementation. The network, disks, clocks, clients and state machine stay the simulator's.
//!
//! Only plain data crosses the boundary. The simulator passes one [`Input`] at a time to a
//! [`Node`], which returns a [`StepResult`]: its state and the I/O to perform. A Rust library, a
//! child process and a recording therefore all fit the same interface. Library authors implement
//! the typed `RaftNode` trait of `raftworks-harness`, which builds on this module.
//!
//! - `capabilities`: what an implementation can do and report.
//! - `protocol`: the inputs, outputs and state reports.
//! - `stalled_thread`: a pause that a node has reported.
//! - `tape`: the recorded steps of each node, which make a world cloneable and seekable.

mod capabilities;
mod protocol;
mod stalled_thread;
mod tape;

use std::any::Any;
use std::fmt;
use std::sync::Arc;

pub use capabilities::{Capabilities, CommitQuorum, MembershipModel, Timeouts};
pub use protocol::{
    Change, EntryInfo, EntryKind, Input, LogChange, Membership, NodeRole, Output, Progress, Setup,
    Status, StepResult,
};
use raftworks_core::ServerId;
pub use stalled_thread::StalledThread;
pub use tape::{Tape, TapeStep};

use crate::action::Action;
pub use crate::action::Stall;
use crate::digest::Digest;
pub use crate::message::{ExternalMessage, MessageInfo, Opaque};

/// A Raft implementation that can run in the simulator.
pub trait Implementation: Any + Send + Sync {
    /// Returns the name to show in reports, such as `raft-rs 0.7.0`.
    fn name(&self) -> &str;

    /// Returns what the implementation can do and report.
    fn capabilities(&self) -> Capabilities;

    /// Returns whether `action` can be performed. The simulator skips other actions.
    fn supports(&self, action: &Action) -> bool {
        self.capabilities().supports(action)
    }

    /// Returns whether the nodes can handle the next event of the world that has this `digest`.
    ///
    /// Nodes whose results are computed elsewhere return `false` until those have arrived. See
    /// [`World::is_ready`](crate::World::is_ready).
    fn is_ready(&self, _digest: Digest) -> bool {
        true
    }

    /// Starts one server from the records that are on its `disk`, oldest first.
    ///
    /// # Errors
    ///
    /// Any error ends the run.
    fn start(
        &self,
        setup: &Setup,
        disk: &[Opaque],
    ) -> Result<(Box<dyn Node>, StepResult), NodeError>;

    /// Returns a slower variant of this implementation whose nodes cannot share any state, if there
    /// is one. Use it for the second run that confirms a failure: a different result then also
    /// reveals state that is shared between servers or runs.
    fn isolated(&self) -> Option<External> {
        None
    }

    /// Returns the number of events after which the run ends, if this is a recording.
    fn recorded_events(&self) -> Option<u64> {
        None
    }
}

/// One server, from its start until its crash. A crash drops it.
///
/// A node must be deterministic: the same setup, disk and inputs must give the same results.
pub trait Node: Send {
    /// Handles `input` at time `now_us` on the server's own clock.
    ///
    /// # Errors
    ///
    /// Any error ends the run.
    fn step(&mut self, now_us: u64, input: &Input<Opaque>) -> Result<StepResult, NodeError>;

    /// Returns lines that say where the node's threads are waiting. This must not change the node.
    fn stacks(&mut self) -> Vec<String> {
        Vec::new()
    }
}

/// A shared handle to an [`Implementation`]. Two handles are equal if one is a clone of the other.
#[derive(Clone)]
pub struct External {
    implementation: Arc<dyn Implementation>,
}

// A panic in a node leaves nothing behind that the handle exposes.
impl std::panic::RefUnwindSafe for External {}
impl std::panic::UnwindSafe for External {}

impl External {
    /// Wraps `implementation` so that a scenario can refer to it.
    pub fn new(implementation: impl Implementation + 'static) -> External {
        External {
            implementation: Arc::new(implementation),
        }
    }
}

impl std::ops::Deref for External {
    type Target = dyn Implementation;

    fn deref(&self) -> &Self::Target {
        &*self.implementation
    }
}

impl PartialEq for External {
    fn eq(&self, other: &External) -> bool {
        Arc::ptr_eq(&self.implementation, &other.implementation)
    }
}

impl Eq for External {}

impl fmt::Debug for External {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("External").field(&self.name()).finish()
    }
}

/// The reason why a node cannot continue. See [`World::node_error`](crate::World::node_error).
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct NodeError {
    /// The category, which determines whether the error is a finding.
    pub kind: NodeErrorKind,
    /// A description, such as a panic message and its location.
    pub message: String,
    /// The `file:line` of a panic, if known. Recordings keep only the message.
    pub location: Option<String>,
    /// Whether a panic is that of a state machine which got its entries out of order.
    pub is_apply_order: bool,
    /// The server whose node failed. The simulator sets it when it ends the run.
    pub server: Option<ServerId>,
}

/// The category of a [`NodeError`].
#[derive(Clone, Copy, PartialEq, Eq, Debug, serde::Serialize, serde::Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeErrorKind {
    /// The implementation panicked or threw an exception. This is a finding.
    Panic,
    /// The adapter broke its contract with the simulator, so the run says nothing about the
    /// library.
    Adapter,
    /// Identical inputs gave different results.
    Nondeterminism,
    /// The process that runs the implementation hung, exited or broke the protocol.
    Process,
    /// A recording has no result for the input.
    NotRecorded,
}

impl NodeError {
    /// Creates an error.
    pub fn new(kind: NodeErrorKind, message: impl Into<String>) -> NodeError {
        NodeError {
            kind,
            message: message.into(),
            location: None,
            is_apply_order: false,
            server: None,
        }
    }

    /// Creates the error for a panic at `location`, which is also appended to the message.
    pub fn panic_at(text: &str, location: &str) -> NodeError {
        NodeError {
            location: Some(location.to_owned()),
            ..NodeError::new(NodeErrorKind::Panic, format!("{text} ({location})"))
        }
    }
}

impl fmt::Display for NodeError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if let Some(server) = self.server {
            write!(f, "server {server}: ")?;
        }
        f.write_str(&self.message)
    }
}

impl std::error::Error for NodeError {}
