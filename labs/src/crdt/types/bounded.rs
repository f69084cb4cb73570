//! A number from which everybody takes and that never falls below nothing, although nobody asks
//! before: each replica has a share of it, takes from that alone, and passes on what others need
//! more (Balegas et al., 2015).

use std::collections::BTreeMap;

use raftworks_sim::ServerId;
use serde::Serialize;

use super::Merge;

/// The number, and who may take how much of it.
#[derive(Clone, PartialEq, Eq, Debug, Default, Serialize)]
pub struct BoundedCounter {
    /// How much each replica gave to each in all; what one has from the beginning it gave to
    /// itself. Only the giver changes it, and it only grows.
    given: BTreeMap<(ServerId, ServerId), u64>,
    /// How much each has taken.
    taken: BTreeMap<ServerId, u64>,
}

impl BoundedCounter {
    /// There is so much more, and this replica has it.
    pub fn add(&mut self, replica: ServerId, count: u64) -> BoundedCounter {
        self.give(replica, replica, count)
    }

    fn give(&mut self, from: ServerId, to: ServerId, count: u64) -> BoundedCounter {
        let given = self.given.entry((from, to)).or_default();
        *given += count;
        BoundedCounter {
            given: BTreeMap::from([((from, to), *given)]),
            taken: BTreeMap::new(),
        }
    }

    /// What is left, as far as is known here.
    pub fn value(&self) -> u64 {
        let own = self.given.iter().filter(|((from, to), _)| from == to);
        let all: u64 = own.map(|(_, count)| count).sum();
        all.saturating_sub(self.taken.values().sum())
    }

    /// How much a replica may take without asking. Nobody knows of more than there is: what it
    /// was given is known to it later than to the giver.
    pub fn share(&self, replica: ServerId) -> u64 {
        let (mut has, mut gone) = (0, self.taken.get(&replica).copied().unwrap_or(0));
        for (&(from, to), count) in &self.given {
            if to == replica {
                has += count;
            } else if from == replica {
                gone += count;
            }
        }
        has.saturating_sub(gone)
    }

    /// Takes so much; nothing where the share of this replica is too small.
    pub fn take(&mut self, replica: ServerId, count: u64) -> Option<BoundedCounter> {
        if self.share(replica) < count {
            return None;
        }
        let taken = self.taken.entry(replica).or_default();
        *taken += count;
        Some(BoundedCounter {
            given: BTreeMap::new(),
            taken: BTreeMap::from([(replica, *taken)]),
        })
    }

    /// Gives another replica half of what it has less, as far as is known here.
    pub fn pass_on(&mut self, from: ServerId, to: ServerId) -> Option<BoundedCounter> {
        let more = self.share(from).saturating_sub(self.share(to));
        let count = Some(more / 2).filter(|count| *count > 0)?;
        Some(self.give(from, to, count))
    }
}

impl Merge for BoundedCounter {
    fn parts(&self) -> Vec<BoundedCounter> {
        let given = self.given.clone().into_iter().map(|one| BoundedCounter {
            given: [one].into(),
            taken: BTreeMap::new(),
        });
        let taken = self.taken.clone().into_iter().map(|one| BoundedCounter {
            given: BTreeMap::new(),
            taken: [one].into(),
        });
        given.chain(taken).collect()
    }

    fn merge(&mut self, other: &BoundedCounter) {
        for (&way, &count) in &other.given {
            let own = self.given.entry(way).or_default();
            *own = count.max(*own);
        }
        for (&replica, &count) in &other.taken {
            let own = self.taken.entry(replica).or_default();
            *own = count.max(*own);
        }
    }
}
