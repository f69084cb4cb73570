//! Each replica keeps the latest deltas, and sends every other one those that it has not
//! acknowledged. Whoever is too far behind gets the whole value (Almeida, Shoker and Baquero
//! 2018, algorithm 2). Only what was new is passed on, and never back (Enes et al. 2019).

use std::collections::{BTreeMap, VecDeque};

use raftworks_sim::ServerId;
use serde::Serialize;

use super::{Merge, Protocol, join};

/// Keeps at most `MOST` deltas: to put more of them together takes longer than to tell everything.
#[derive(Default)]
pub struct Deltas<S, const MOST: usize = 30> {
    /// How many deltas there were so far.
    count: u64,
    /// The latest of them, and where each came from.
    latest: VecDeque<(ServerId, S)>,
    /// How many of them each other replica has.
    acknowledged: BTreeMap<ServerId, u64>,
}

/// Without deltas, whoever lacks anything gets the whole value.
pub type States<S> = Deltas<S, 0>;

/// What there is to merge, up to which delta; or that it has arrived.
#[derive(Serialize)]
pub enum Message<S> {
    Delta(S, u64),
    Acknowledge(u64),
}

impl<S: Merge + Default, const MOST: usize> Protocol<S> for Deltas<S, MOST> {
    type Message = Message<S>;

    fn changed(&mut self, replica: ServerId, delta: S) {
        self.count += 1;
        self.latest.push_back((replica, delta));
        if self.latest.len() > MOST {
            self.latest.pop_front();
        }
    }

    fn gossip(&self, state: &S, to: ServerId) -> Option<Message<S>> {
        let missing = self.count - self.acknowledged.get(&to).unwrap_or(&0);
        let delta = match self.latest.len().checked_sub(missing as usize) {
            Some(known) => {
                let new = self.latest.range(known..).filter(|(from, _)| *from != to);
                join(new.map(|(_, delta)| delta))?
            }
            None => state.clone(),
        };
        Some(Message::Delta(delta, self.count))
    }

    fn receive(
        &mut self,
        state: &mut S,
        from: ServerId,
        message: Message<S>,
    ) -> Option<Message<S>> {
        match message {
            Message::Delta(delta, up_to) => {
                if !state.knows(&delta)
                    && let Some(new) = join(delta.parts().iter().filter(|it| !state.knows(it)))
                {
                    state.merge(&new);
                    self.changed(from, new);
                }
                Some(Message::Acknowledge(up_to))
            }
            Message::Acknowledge(up_to) => {
                let known = self.acknowledged.entry(from).or_default();
                *known = up_to.max(*known);
                None
            }
        }
    }

    fn restart(&mut self) {
        self.latest.clear();
        self.acknowledged.clear();
    }
}
