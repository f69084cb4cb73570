//! Reasons for aborting a simulation that would never finish: virtual time has stopped advancing,
//! or messages are piling up on a link without bound. An external node can also fail.

use std::fmt;

use raftworks_core::{ServerId, Time};

use crate::message::Address;

/// The maximum number of events at one virtual time before the run is aborted.
pub(crate) const MAX_EVENTS_AT_ONE_INSTANT: u32 = 10_000;

/// The reason why the simulator aborted a run.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum AbortReason {
    /// Events keep occurring without virtual time advancing.
    TimeStalled {
        /// The virtual time at which the run is stuck.
        time: Time,
        /// The number of events at that time.
        events: u32,
    },
    /// The number of in-flight messages on a link grows without bound.
    LinkFlooded {
        /// The sender.
        from: Address,
        /// The receiver.
        to: Address,
        /// The number of messages in flight on the link.
        messages: u32,
    },
    /// An external node panicked. [`World::node_error`](crate::World::node_error) has the message.
    Panicked {
        /// The server that panicked.
        server: ServerId,
    },
    /// An external node cannot continue, through no known fault of the Raft implementation.
    /// [`World::node_error`](crate::World::node_error) has the reason.
    AdapterFailed {
        /// The server whose adapter or process failed.
        server: ServerId,
    },
    /// The run is a recording and has no more events.
    EndOfRecording,
}

impl AbortReason {
    /// Returns whether the Raft implementation is at fault.
    pub fn is_violation(&self) -> bool {
        !matches!(
            self,
            AbortReason::AdapterFailed { .. } | AbortReason::EndOfRecording
        )
    }
}

impl fmt::Display for AbortReason {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            AbortReason::TimeStalled { time, events } => write!(
                f,
                "simulated time is stuck at {} µs after {events} events",
                time.0
            ),
            AbortReason::LinkFlooded { from, to, messages } => {
                write!(f, "{messages} messages are in flight from {from} to {to}")
            }
            AbortReason::Panicked { server } => write!(f, "S{server} panicked"),
            AbortReason::AdapterFailed { server } => {
                write!(f, "the adapter of S{server} failed")
            }
            AbortReason::EndOfRecording => f.write_str("the recording ends here"),
        }
    }
}
