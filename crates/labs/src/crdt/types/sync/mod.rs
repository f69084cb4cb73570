//! Protocols that synchronize CRDT replicas over links that can drop and reorder messages.
//!
//! Replicas can exchange full states, deltas, operations or Merkle tree hashes. The protocols do no
//! I/O: the caller decides when to gossip and with which peer.

mod deltas;
mod merkle;
mod operations;

pub use deltas::{DeltaSync, FullStateSync};
pub use merkle::MerkleSync;
pub use operations::OperationSync;
use raftworks_sim::ServerId;

use super::Merge;

/// One replica's side of a protocol that synchronizes a CRDT of type `S`.
pub trait SyncProtocol<S>: Default {
    /// The message type that replicas exchange.
    type Message;

    /// Records an update to the local state that came from `replica`.
    fn on_update(&mut self, replica: ServerId, delta: S);

    /// Returns the message that starts an exchange with peer `to`, or `None` if there is nothing to
    /// send.
    fn gossip(&self, state: &S, to: ServerId) -> Option<Self::Message>;

    /// Handles a message, merges any updates in it into `state`, and returns the reply, if any.
    fn receive(
        &mut self,
        state: &mut S,
        from: ServerId,
        message: Self::Message,
    ) -> Option<Self::Message>;

    /// Discards volatile protocol state after a crash.
    fn restart(&mut self) {}

    /// Returns the number of received updates that are buffered until their causal dependencies
    /// arrive.
    fn buffered(&self) -> usize {
        0
    }
}

/// Merges all `parts` into one value. Returns `None` if there are none.
fn join<'a, S: Merge + Default + 'a>(parts: impl Iterator<Item = &'a S>) -> Option<S> {
    let mut joined: Option<S> = None;
    parts.for_each(|part| joined.get_or_insert_default().merge(part));
    joined
}
