//! Synchronizes CRDT replicas by sending only the changes to their state, called *deltas*. It
//! follows Algorithm 2 of Almeida, Shoker and Baquero (2018).
//!
//! Each replica buffers its most recent deltas and sends a peer those that the peer has not
//! acknowledged. A peer that is too far behind receives the full state instead. A replica forwards
//! only the parts of a delta that were new to it, and never to the peer that sent them (Enes et al.
//! 2019).

use std::collections::{BTreeMap, VecDeque};

use raftworks_sim::ServerId;
use serde::Serialize;

use super::{Merge, SyncProtocol, join};

/// Delta-state protocol that buffers at most `MAX_DELTAS` deltas. Joining many more would be slower
/// than sending the full state.
#[derive(Default)]
pub struct DeltaSync<S, const MAX_DELTAS: usize = 30> {
    /// Total number of deltas recorded, which is also the sequence number of the latest one.
    count: u64,
    /// The most recent deltas, each with the replica that it came from.
    buffer: VecDeque<(ServerId, S)>,
    /// Highest sequence number that each peer has acknowledged.
    acknowledged: BTreeMap<ServerId, u64>,
}

/// Full-state protocol: with no delta buffer, a peer that is missing anything receives the whole
/// state.
pub type FullStateSync<S> = DeltaSync<S, 0>;

/// A delta with the highest sequence number that it covers, or an acknowledgement of that number.
#[derive(Serialize)]
pub enum DeltaMessage<S> {
    Delta(S, u64),
    Acknowledge(u64),
}

impl<S: Merge + Default, const MAX_DELTAS: usize> SyncProtocol<S> for DeltaSync<S, MAX_DELTAS> {
    type Message = DeltaMessage<S>;

    fn on_update(&mut self, replica: ServerId, delta: S) {
        self.count += 1;
        self.buffer.push_back((replica, delta));
        if self.buffer.len() > MAX_DELTAS {
            self.buffer.pop_front();
        }
    }

    fn gossip(&self, state: &S, to: ServerId) -> Option<DeltaMessage<S>> {
        let missing = self.count - self.acknowledged.get(&to).unwrap_or(&0);
        let delta = match self.buffer.len().checked_sub(missing as usize) {
            Some(first_unacknowledged) => {
                let new = self
                    .buffer
                    .range(first_unacknowledged..)
                    .filter(|(from, _)| *from != to);
                join(new.map(|(_, delta)| delta))?
            }
            None => state.clone(),
        };
        Some(DeltaMessage::Delta(delta, self.count))
    }

    fn receive(
        &mut self,
        state: &mut S,
        from: ServerId,
        message: DeltaMessage<S>,
    ) -> Option<DeltaMessage<S>> {
        match message {
            DeltaMessage::Delta(delta, up_to) => {
                if !state.knows(&delta)
                    && let Some(new) = join(delta.parts().iter().filter(|part| !state.knows(part)))
                {
                    state.merge(&new);
                    self.on_update(from, new);
                }
                Some(DeltaMessage::Acknowledge(up_to))
            }
            DeltaMessage::Acknowledge(up_to) => {
                let acknowledged = self.acknowledged.entry(from).or_default();
                *acknowledged = up_to.max(*acknowledged);
                None
            }
        }
    }

    fn restart(&mut self) {
        self.buffer.clear();
        self.acknowledged.clear();
    }
}
