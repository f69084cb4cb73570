//! Causal broadcast: each replica sends its own operations to all others until they have them.
//! One that arrives before what its author had seen waits for that (Baquero, Almeida and Shoker
//! 2014). Nobody passes on those of others.

use std::collections::BTreeMap;

use raftworks_sim::ServerId;
use serde::Serialize;

use super::{Merge, Protocol};

/// A vector clock: how many operations of each replica took effect.
type Clock = BTreeMap<ServerId, usize>;

/// All of this is on the disk.
#[derive(Default)]
pub struct Operations<S> {
    clock: Clock,
    own: Vec<Operation<S>>,
    /// How many of its own each other replica has.
    acknowledged: Clock,
    /// What came too early, by its author and number.
    early: BTreeMap<(ServerId, usize), Operation<S>>,
}

/// A change, and what its author had seen before.
#[derive(Clone, Serialize)]
pub struct Operation<S> {
    after: Clock,
    effect: S,
}

/// The sender's operations, in order; or how many of the receiver's have arrived.
#[derive(Serialize)]
pub enum Message<S> {
    Operations(Vec<Operation<S>>),
    Acknowledge(usize),
}

fn count(clock: &Clock, replica: ServerId) -> usize {
    clock.get(&replica).copied().unwrap_or(0)
}

impl<S> Operations<S> {
    /// Takes one out that has nothing to wait for.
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
