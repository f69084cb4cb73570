//! Operation-based synchronization over causal broadcast (Baquero, Almeida and Shoker 2014).
//!
//! Each replica resends its own operations to every peer until they are acknowledged, and never
//! relays those of other replicas. An operation that arrives before its causal dependencies is
//! buffered until they have been applied.

use std::collections::BTreeMap;

use raftworks_sim::ServerId;
use serde::Serialize;

use super::{Merge, Protocol};

/// Number of operations applied from each replica.
type Clock = BTreeMap<ServerId, usize>;

/// Causal broadcast protocol. All of its state is treated as durable and survives a restart.
#[derive(Default)]
pub struct Operations<S> {
    clock: Clock,
    own: Vec<Operation<S>>,
    /// Number of this replica's operations that each peer has acknowledged.
    acknowledged: Clock,
    /// Operations waiting for their dependencies, keyed by origin and sequence number.
    early: BTreeMap<(ServerId, usize), Operation<S>>,
}

/// An update and the vector clock of its origin just before the update.
#[derive(Clone, Serialize)]
pub struct Operation<S> {
    after: Clock,
    effect: S,
}

/// The sender's unacknowledged operations in order, or the number of the receiver's operations that
/// have arrived.
#[derive(Serialize)]
pub enum Message<S> {
    Operations(Vec<Operation<S>>),
    Acknowledge(usize),
}

fn count(clock: &Clock, replica: ServerId) -> usize {
    clock.get(&replica).copied().unwrap_or(0)
}

impl<S> Operations<S> {
    /// Removes a buffered operation whose dependencies have been applied, advances the clock and
    /// returns the operation's effect.
    fn next_ready(&mut self) -> Option<S> {
        let is_ready =
            |it: &Operation<S>| it.after.iter().all(|(of, n)| *n <= count(&self.clock, *of));
        let (&(author, number), _) = self.early.iter().find(|(_, it)| is_ready(it))?;
        self.clock.insert(author, number);
        self.early.remove(&(author, number)).map(|it| it.effect)
    }
}

impl<S: Merge + Default> Protocol<S> for Operations<S> {
    type Message = Message<S>;

    fn changed(&mut self, replica: ServerId, effect: S) {
        let after = self.clock.clone();
        self.own.push(Operation { after, effect });
        self.clock.insert(replica, self.own.len());
    }

    fn gossip(&self, _: &S, to: ServerId) -> Option<Message<S>> {
        let missing = &self.own[count(&self.acknowledged, to)..];
        (!missing.is_empty()).then(|| Message::Operations(missing.to_vec()))
    }

    fn receive(
        &mut self,
        state: &mut S,
        from: ServerId,
        message: Message<S>,
    ) -> Option<Message<S>> {
        match message {
            Message::Operations(operations) => {
                let mut number = 0;
                for operation in operations {
                    number = count(&operation.after, from) + 1;
                    if number > count(&self.clock, from) {
                        self.early.insert((from, number), operation);
                    }
                }
                while let Some(effect) = self.next_ready() {
                    state.merge(&effect);
                }
                Some(Message::Acknowledge(number))
            }
            Message::Acknowledge(number) => {
                let known = count(&self.acknowledged, from);
                self.acknowledged.insert(from, number.max(known));
                None
            }
        }
    }

    fn waiting(&self) -> usize {
        self.early.len()
    }
}
