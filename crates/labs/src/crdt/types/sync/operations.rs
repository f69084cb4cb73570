//! Keeps CRDT replicas in sync by sending each update to every peer. Updates are applied in causal
//! order: each one after all the updates that its sender had seen (Baquero, Almeida and Shoker
//! 2014).
//!
//! Each replica resends its own operations to every peer until they are acknowledged, and never
//! relays those of other replicas. An operation that arrives before its causal dependencies is
//! buffered until they have been applied.

use std::collections::BTreeMap;

use raftworks_sim::ServerId;
use serde::Serialize;

use super::{Merge, SyncProtocol};

/// Number of operations applied from each replica.
type VectorClock = BTreeMap<ServerId, usize>;

/// Causal broadcast protocol. All of its state is treated as durable and survives a restart.
#[derive(Default)]
pub struct OperationSync<S> {
    clock: VectorClock,
    local_operations: Vec<CausalOperation<S>>,
    /// Number of this replica's operations that each peer has acknowledged.
    acknowledged: VectorClock,
    /// Operations waiting for their dependencies, keyed by origin and sequence number.
    pending: BTreeMap<(ServerId, usize), CausalOperation<S>>,
}

/// An update and the vector clock of its origin just before the update.
#[derive(Clone, Serialize)]
pub struct CausalOperation<S> {
    after: VectorClock,
    effect: S,
}

/// The sender's unacknowledged operations in order, or the number of the receiver's operations that
/// have arrived.
#[derive(Serialize)]
pub enum OperationMessage<S> {
    Operations(Vec<CausalOperation<S>>),
    Acknowledge(usize),
}

fn count(clock: &VectorClock, replica: ServerId) -> usize {
    clock.get(&replica).copied().unwrap_or(0)
}

impl<S> OperationSync<S> {
    /// Removes a buffered operation whose dependencies have been applied, advances the clock and
    /// returns the operation's effect.
    fn pop_ready(&mut self) -> Option<S> {
        let is_ready = |operation: &CausalOperation<S>| {
            operation
                .after
                .iter()
                .all(|(of, n)| *n <= count(&self.clock, *of))
        };
        let (&(origin, sequence), _) = self
            .pending
            .iter()
            .find(|(_, operation)| is_ready(operation))?;
        self.clock.insert(origin, sequence);
        self.pending
            .remove(&(origin, sequence))
            .map(|operation| operation.effect)
    }
}

impl<S: Merge + Default> SyncProtocol<S> for OperationSync<S> {
    type Message = OperationMessage<S>;

    fn on_update(&mut self, replica: ServerId, effect: S) {
        let after = self.clock.clone();
        self.local_operations
            .push(CausalOperation { after, effect });
        self.clock.insert(replica, self.local_operations.len());
    }

    fn gossip(&self, _: &S, to: ServerId) -> Option<OperationMessage<S>> {
        let missing = &self.local_operations[count(&self.acknowledged, to)..];
        (!missing.is_empty()).then(|| OperationMessage::Operations(missing.to_vec()))
    }

    fn receive(
        &mut self,
        state: &mut S,
        from: ServerId,
        message: OperationMessage<S>,
    ) -> Option<OperationMessage<S>> {
        match message {
            OperationMessage::Operations(operations) => {
                let mut sequence = 0;
                for operation in operations {
                    sequence = count(&operation.after, from) + 1;
                    if sequence > count(&self.clock, from) {
                        self.pending.insert((from, sequence), operation);
                    }
                }
                while let Some(effect) = self.pop_ready() {
                    state.merge(&effect);
                }
                Some(OperationMessage::Acknowledge(sequence))
            }
            OperationMessage::Acknowledge(sequence) => {
                let previous = count(&self.acknowledged, from);
                self.acknowledged.insert(from, sequence.max(previous));
                None
            }
        }
    }

    fn buffered(&self) -> usize {
        self.pending.len()
    }
}
