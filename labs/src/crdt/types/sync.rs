//! How replicas hear of each other's changes, over links that lose and reorder: by whole
//! values, by deltas, by operations, or by comparing hashes first. When they speak, and to whom,
//! is the caller's business.

mod deltas;
mod merkle;
mod operations;

pub use deltas::{Deltas, States};
pub use merkle::Merkle;
pub use operations::Operations;

use raftworks_sim::ServerId;

use super::Merge;

/// What one replica of a value `S` knows of the others, and what it tells them.
pub trait Protocol<S>: Default {
    /// What travels.
    type Message;

    /// This replica made a change.
    fn changed(&mut self, replica: ServerId, delta: S);

    /// What it has to tell another one.
    fn gossip(&self, state: &S, to: ServerId) -> Option<Self::Message>;

    /// Takes a message in, and answers it.
    fn receive(
        &mut self,
        state: &mut S,
        from: ServerId,
        message: Self::Message,
    ) -> Option<Self::Message>;

    /// After a crash: forgets what was not on the disk.
    fn restart(&mut self) {}

    /// How many changes have arrived, and wait for others that they depend on.
    fn waiting(&self) -> usize {
        0
    }
}

/// All of these in one, if there are any.
fn join<'a, S: Merge + Default + 'a>(parts: impl Iterator<Item = &'a S>) -> Option<S> {
    let mut all: Option<S> = None;
    parts.for_each(|part| all.get_or_insert_default().merge(part));
    all
}
