//! Recognizes a leaderless cluster whose elections keep repeating themselves.

use raftworks_core::Term;
use raftworks_sim::{Digest, World};

/// Number of times a leaderless cluster must return to the same state to count as livelocked.
const LIVELOCK_RETURNS: u32 = 3;

/// A state of the leaderless cluster at the start of a term. In a livelock, it keeps recurring.
#[derive(Clone, Copy, Debug)]
struct ElectionState {
    hash: u64,
    occurrences: u32,
}

/// The states in which a leaderless cluster has begun its terms.
#[derive(Clone, Debug, Default)]
pub(super) struct LivelockDetector {
    states: Vec<ElectionState>,
    /// The highest term for which a state has been recorded.
    latest_term: Term,
}

impl LivelockDetector {
    /// Records the cluster state if a new term has begun. Current terms are stored
    /// relative to the highest, so that states can repeat.
    pub(super) fn observe(&mut self, world: &World) {
        let hosts = || world.hosts().iter().filter(|host| host.is_up());
        let highest = hosts()
            .map(|host| host.node().term())
            .max()
            .unwrap_or_default();
        if highest <= self.latest_term {
            return;
        }
        self.latest_term = highest;

        let mut digest = Digest::new();
        for host in hosts() {
            let node = host.node();
            digest.add_all(&[
                host.id().0,
                node.role() as u64,
                highest.0 - node.term().0,
                node.log().last().index.0,
                node.log().last().term.0,
                node.leader().map_or(0, |id| id.0),
            ]);
        }
        let hash = digest.value();

        match self.states.iter_mut().find(|state| state.hash == hash) {
            Some(state) => state.occurrences += 1,
            None => self.states.push(ElectionState {
                hash,
                occurrences: 1,
            }),
        }
    }

    /// Returns how often the cluster has returned to its most frequent state, if that amounts to a
    /// livelock.
    pub(super) fn returns(&self) -> Option<u32> {
        let occurrences = self.states.iter().map(|state| state.occurrences).max()?;
        // The first occurrence of a state is not a return to it.
        let returns = occurrences.saturating_sub(1);
        (returns >= LIVELOCK_RETURNS).then_some(returns)
    }
}
