//! The trait that connects a Raft library to the simulator.

mod io;

use std::fmt::Debug;

use raftworks_sim::external::{Capabilities, EntryInfo, Input, MessageInfo, Setup, Status};

pub use self::io::Io;

/// One server of a Raft library, from its start until its crash.
///
/// The simulator provides the network, disk, clock, clients and state machine. The node receives
/// one [`Input`] at a time and requests I/O through [`Io`]. It must be deterministic: no system
/// clock, threads, OS randomness or iteration over a randomly seeded `HashMap`.
///
/// No method returns an error. To report one, panic: the harness catches the panic, and fails the
/// run with its message and location. All times are in microseconds, on the server's own clock.
///
/// Only [`start`](RaftNode::start) and [`step`](RaftNode::step) are required. Each other method
/// enables more checks, once it is declared in [`CAPABILITIES`](RaftNode::CAPABILITIES).
pub trait RaftNode: Send + Sized + 'static {
    /// A message between servers. The playground shows its `Debug` text.
    type Message: Clone + Debug + Send + Sync + 'static;

    /// A record on the disk. It survives a crash either whole or not at all.
    type Record: Clone + Debug + Send + Sync + 'static;

    /// The name to show in reports, such as `"raft-rs 0.7.0"`.
    const NAME: &'static str;

    /// The node's features and reports. The fuzzer uses only what is declared here.
    const CAPABILITIES: Capabilities;

    /// Starts a server. `disk` holds the records that have survived, oldest first, and is empty at
    /// the first start.
    ///
    /// The state machine starts empty. Call [`Io::restore`] if the disk holds a snapshot.
    fn start(setup: &Setup, disk: &[Self::Record], io: &mut Io<Self>) -> Self;

    /// Handles one input, and runs the library until it has nothing more to do.
    fn step(&mut self, input: Input<Self::Message>, io: &mut Io<Self>);

    /// Returns the state in memory. Called after each step if `reports_status` is declared.
    fn status(&self) -> Status {
        Status::default()
    }

    /// Returns the log entry at `index`, even if it is not yet durable. Called if `reports_log` is
    /// declared, for indexes above [`Status::snapshot_index`] and up to [`Status::last_index`].
    fn entry(&self, index: u64) -> Option<EntryInfo> {
        let _ = index;
        None
    }

    /// Returns the meaning of a message. Called if `reports_messages` is declared.
    fn describe(message: &Self::Message) -> MessageInfo {
        let _ = message;
        MessageInfo::Other
    }
}
