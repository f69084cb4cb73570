//! Reasons for aborting a simulation that would never finish: virtual time has stopped advancing,
//! or messages are piling up on a link without bound.

use std::fmt;

use raftworks_core::Time;

use crate::net::message::Address;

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
}

impl fmt::Display for Address {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Address::Server(server) => write!(f, "server {server}"),
            Address::Client(client) => write!(f, "client {}", client.0),
        }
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
        }
    }
}
