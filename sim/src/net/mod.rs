//! The simulated network between servers and clients.
//!
//! - [`message`]: addresses, message IDs, payloads and in-flight state.
//! - [`link`]: directed links and their latency, loss rate and bandwidth.
//! - `delivery`: sends messages and delivers or loses them.
//! - `queue`: the in-flight messages, ordered by time.
//! - `colocated`: clients and processes that share a server's side of a partition.
//!
//! Partitions and other link faults are injected by [`fault`](crate::fault).

mod colocated;
mod delivery;
pub mod link;
pub mod message;
pub(crate) mod queue;

pub use colocated::APPLICATIONS;
