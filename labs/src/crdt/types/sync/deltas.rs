//! Delta-state synchronization (Almeida, Shoker and Baquero 2018, Algorithm 2).
//!
//! Each replica buffers its most recent deltas and sends a peer those that the peer has not
//! acknowledged. A peer that is too far behind receives the full state instead. A replica forwards
//! only the parts of a delta that were new to it, and never to the peer that sent them (Enes et al.
//! 2019).

use std::collections::{BTreeMap, VecDeque};

use raftworks_sim::ServerId;
use serde::Serialize;

use super::{Merge, Protocol, join};

/// Delta-state protocol that buffers at most `MAX_DELTAS` deltas. Joining many more would be slower
/// than sending the full state.
#[derive(Default)]
pub struct Deltas<S, const MOST: usize = 30> {
    /// Total number of deltas recorded, which is also the sequence number of the latest one.
    count: u64,
    /// The most recent deltas, each with the replica that it came from.
    latest: VecDeque<(ServerId, S)>,
    /// Highest sequence number that each peer has acknowledged.
    acknowledged: BTreeMap<ServerId, u64>,
}

/// Full-state protocol: with no delta buffer, a peer that is missing anything receives the whole
/// state.
pub type States<S> = Deltas<S, 0>;

/// A delta with the highest sequence number that it covers, or an acknowledgement of that number.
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
