//! Computes how many server failures a cluster configuration tolerates, and its availability: the
//! probability that enough voters are up to elect a leader and commit entries.
//!
//! The analysis tests every subset of the voters against the Raft implementation's own quorum
//! rules. The same code therefore covers majorities, joint configurations and flexible
//! quorum sizes, at a cost that is exponential in the number of voters.
//!
//! ```
//! use raftworks_labs::quorum::tolerance::QuorumSystem;
//! use raftworks_sim::{Configuration, ServerId};
//!
//! let configuration = Configuration::new((1..=3).map(ServerId).collect()).unwrap();
//! let quorums = QuorumSystem::of(&configuration).unwrap();
//! assert_eq!(quorums.fault_tolerance(), 1);
//!
//! // Each server is down 1% of the time.
//! let availability = quorums.availability(|_| 0.01, &[]);
//! assert!((availability - 0.999_702).abs() < 1e-9);
//! ```

use std::fmt;

use raftworks_sim::{Configuration, Index, ServerId};

/// Maximum number of voters that can be analyzed.
pub const MAX_VOTERS: usize = 16;

/// A set of voters as a bitmask, in which bit `i` represents the voter at index `i`.
pub(super) type VoterMask = u32;

/// The subsets of a configuration's voters that can elect a leader and commit entries.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QuorumSystem {
    voters: Vec<ServerId>,
    /// Voters that can become leader.
    eligible: VoterMask,
    /// Whether each subset is an election quorum and whether it is a commit quorum,
    /// indexed by bitmask.
    capabilities: Vec<(bool, bool)>,
}

/// Error returned when a configuration has more than [`MAX_VOTERS`] voters.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TooManyVoters(
    /// The number of voters in the configuration.
    pub usize,
);

impl fmt::Display for TooManyVoters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TooManyVoters(voters) = self;
        write!(f, "expected at most {MAX_VOTERS} voters, not {voters}")
    }
}

impl QuorumSystem {
    /// Enumerates the quorums of `configuration`. Fails if it has more than [`MAX_VOTERS`] voters.
    pub fn of(configuration: &Configuration) -> Result<QuorumSystem, TooManyVoters> {
        let all = configuration.all().into_iter();
        let voters: Vec<ServerId> = all.filter(|&id| configuration.is_voter(id)).collect();
        if voters.len() > MAX_VOTERS {
            return Err(TooManyVoters(voters.len()));
        }
        let eligible = mask_of(&voters, |_| true);
        let capabilities = |set: VoterMask| {
            let index = |id: ServerId| voters.binary_search(&id).ok();
            let contains = |id: ServerId| index(id).is_some_and(|index| set & 1 << index != 0);
            let elects = configuration.is_quorum(contains);
            let stored = configuration.quorum_index(|id| Index(contains(id).into()));
            (elects, stored > Index(0))
        };
        let capabilities = (0..1 << voters.len()).map(capabilities).collect();
        Ok(QuorumSystem {
            voters,
            eligible,
            capabilities,
        })
    }

    /// Enumerates the quorums for weighted voting, in which a quorum needs more than half of the
    /// total weight (Gifford, 1979). Fails if there are more than [`MAX_VOTERS`] voters.
    ///
    /// This is for analysis only: the Raft implementation does not support weights.
    pub fn weighted(weights: &[(ServerId, u32)]) -> Result<QuorumSystem, TooManyVoters> {
        if weights.len() > MAX_VOTERS {
            return Err(TooManyVoters(weights.len()));
        }
        let weight = |set: VoterMask| -> u64 {
            let indexed = weights.iter().enumerate();
            let inside = indexed.filter(|(index, _)| set & 1 << index != 0);
            inside.map(|(_, (_, weight))| u64::from(*weight)).sum()
        };
        let total = weight(VoterMask::MAX);
        let capabilities =
            (0..1 << weights.len()).map(|set| (2 * weight(set) > total, 2 * weight(set) > total));
        Ok(QuorumSystem {
            voters: weights.iter().map(|(id, _)| *id).collect(),
            eligible: VoterMask::MAX,
            capabilities: capabilities.collect(),
        })
    }

    /// Returns this quorum system for a cluster in which `servers` never become leader.
    #[must_use]
    pub fn without_candidates(mut self, servers: &[ServerId]) -> QuorumSystem {
        self.eligible &= self.mask(|id| !servers.contains(&id));
        self
    }

    pub(super) fn eligible(&self) -> VoterMask {
        self.eligible
    }

    pub(super) fn mask(&self, predicate: impl Fn(ServerId) -> bool) -> VoterMask {
        mask_of(&self.voters, |id| predicate(*id))
    }

    /// Returns all voters.
    pub fn voters(&self) -> &[ServerId] {
        &self.voters
    }

    fn all_voters(&self) -> VoterMask {
        ((1_u64 << self.voters.len()) - 1) as VoterMask
    }

    fn is_quorum(&self, set: VoterMask) -> bool {
        set & self.eligible != 0 && self.elects(set) && self.commits(set)
    }

    pub(super) fn elects(&self, set: VoterMask) -> bool {
        matches!(self.capabilities.get(set as usize), Some((true, _)))
    }

    pub(super) fn commits(&self, set: VoterMask) -> bool {
        matches!(self.capabilities.get(set as usize), Some((_, true)))
    }

    pub(super) fn servers(&self, set: VoterMask) -> Vec<ServerId> {
        let voters = self.voters.iter().enumerate();
        let inside = voters.filter(|(index, _)| set & 1 << index != 0);
        inside.map(|(_, id)| *id).collect()
    }

    /// Returns the sets that satisfy `predicate` but stop doing so if any one server is removed,
    /// smallest first.
    fn minimal_sets(&self, predicate: impl Fn(VoterMask) -> bool) -> Vec<Vec<ServerId>> {
        let minimal = (0..=self.all_voters())
            .filter(|&set| predicate(set) && singletons(set).all(|one| !predicate(set & !one)));
        let mut sets: Vec<Vec<ServerId>> = minimal.map(|set| self.servers(set)).collect();
        sets.sort_by_key(|set| (set.len(), set.clone()));
        sets
    }

    /// Returns the minimal sets of voters that can both elect a leader and commit.
    pub fn minimal_quorums(&self) -> Vec<Vec<ServerId>> {
        self.minimal_sets(|set| self.is_quorum(set))
    }

    /// Returns the minimal sets of voters whose failure leaves no quorum.
    pub fn minimal_blocking_sets(&self) -> Vec<Vec<ServerId>> {
        self.minimal_sets(|set| !self.is_quorum(self.all_voters() & !set))
    }

    /// Returns the number of failures that are tolerated, regardless of which voters fail.
    pub fn fault_tolerance(&self) -> usize {
        let blocking =
            (0..=self.all_voters()).filter(|&set| !self.is_quorum(self.all_voters() & !set));
        let smallest = blocking.map(VoterMask::count_ones).min();
        smallest.map_or(0, |size| size.saturating_sub(1) as usize)
    }

    /// Returns the voters that are a single point of failure.
    pub fn critical_voters(&self) -> Vec<ServerId> {
        let all = self.all_voters();
        let critical = singletons(all).filter(|one| !self.is_quorum(all & !one));
        critical.flat_map(|one| self.servers(one)).collect()
    }

    /// Returns the largest number of failures that can be tolerated if the most favorable voters
    /// fail.
    pub fn best_case_fault_tolerance(&self) -> usize {
        let quorums = (0..=self.all_voters()).filter(|&set| self.is_quorum(set));
        let smallest = quorums.map(VoterMask::count_ones).min();
        smallest.map_or(0, |size| self.voters.len().saturating_sub(size as usize))
    }

    /// Returns each voter's Banzhaf score: the number of quorums that would not be quorums without
    /// it (Banzhaf, 1965). A voter with a score of zero never affects a decision.
    pub fn banzhaf_scores(&self) -> Vec<usize> {
        let score = |index: usize| {
            let one: VoterMask = 1 << index;
            let sets = (0..=self.all_voters())
                .filter(|&set| self.is_quorum(set) && !self.is_quorum(set & !one));
            sets.count()
        };
        (0..self.voters.len()).map(score).collect()
    }

    /// Returns the probability that a quorum is up.
    ///
    /// Each server is down independently with the probability given by `down_probability`. Each
    /// element of `failure_domains` is a group of servers, such as a site, and the probability that
    /// the whole group is down at once.
    pub fn availability(
        &self,
        down_probability: impl Fn(ServerId) -> f64,
        failure_domains: &[(Vec<ServerId>, f64)],
    ) -> f64 {
        let Some(((group, group_probability), rest)) = failure_domains.split_last() else {
            let down_probability: Vec<f64> =
                self.voters.iter().map(|&id| down_probability(id)).collect();
            let sets = (0..=self.all_voters()).filter(|&set| self.is_quorum(set));
            let probability = |set: VoterMask| {
                let voters = down_probability.iter().enumerate();
                let factors = voters.map(|(index, down_probability)| {
                    if set & 1 << index == 0 {
                        *down_probability
                    } else {
                        1.0 - down_probability
                    }
                });
                factors.product::<f64>()
            };
            return sets.map(probability).sum();
        };
        let without = |id: ServerId| {
            if group.contains(&id) {
                1.0
            } else {
                down_probability(id)
            }
        };
        let (with, without) = (
            self.availability(&down_probability as &dyn Fn(ServerId) -> f64, rest),
            self.availability(&without as &dyn Fn(ServerId) -> f64, rest),
        );
        (1.0 - group_probability) * with + group_probability * without
    }

    /// Returns the number of further failures that are tolerated in the worst case when the servers
    /// in `down` have failed, or `None` if the quorum is already lost.
    pub fn remaining_fault_tolerance(&self, down: &[ServerId]) -> Option<usize> {
        let up = mask_of(&self.voters, |id| !down.contains(id));
        self.is_quorum(up)
            .then(|| self.margin(up, |set| self.is_quorum(set)))
    }

    /// Returns the largest number of servers that can be removed from `up`, in any combination,
    /// with `works` still holding.
    pub(super) fn margin(&self, up: VoterMask, works: impl Fn(VoterMask) -> bool) -> usize {
        let survives_with = |count: u32| {
            let subsets = (0..=self.all_voters()).filter(|set| set & !up == 0);
            let mut subsets = subsets.filter(|set| set.count_ones() == count);
            subsets.all(&works)
        };
        let counts = (0..up.count_ones()).rev();
        counts.take_while(|&count| survives_with(count)).count()
    }
}

fn mask_of(voters: &[ServerId], predicate: impl Fn(&ServerId) -> bool) -> VoterMask {
    let indexed = voters.iter().enumerate().filter(|(_, id)| predicate(id));
    indexed.fold(0, |set, (index, _)| set | 1 << index)
}

/// Iterates over the members of `set`, each as a singleton set.
pub(super) fn singletons(set: VoterMask) -> impl Iterator<Item = VoterMask> {
    (0..VoterMask::BITS - set.leading_zeros())
        .map(|index| 1 << index)
        .filter(move |one| set & one != 0)
}

#[cfg(test)]
mod tests {
    use raftworks_sim::{Leave, Members, Quorums};

    use super::*;
    use crate::ids;

    fn members(voters: impl IntoIterator<Item = u64>) -> Members {
        Members::new(ids(voters)).unwrap()
    }

    fn of(members: Members) -> QuorumSystem {
        QuorumSystem::of(&members.into()).unwrap()
    }

    /// Compares with published values for k-out-of-n systems (Barlow and Proschan).
    #[test]
    fn availability_is_exact() {
        let table = [
            (3, [99.9702, 99.5328, 98.1824]),
            (4, [99.940_797, 99.090_432, 96.557_312]),
            (5, [99.999_015, 99.939_779, 99.547_474]),
            (6, [99.998_045, 99.883_155, 99.148_786]),
            (7, [99.999_966, 99.991_872, 99.882_372]),
            (9, [99.999_999, 99.998_873, 99.968_642]),
        ];
        for (servers, percents) in table {
            let quorums = of(members(1..=servers));
            for (down, expected) in [0.01, 0.04, 0.08].into_iter().zip(percents) {
                let percent = 100.0 * quorums.availability(|_| down, &[]);
                assert!(
                    (percent - expected).abs() < 1e-6,
                    "{servers} at {down}: {percent}"
                );
            }
        }
    }

    #[test]
    fn servers_in_a_failure_domain_fail_together() {
        let quorums = of(members(1..=3));
        let site = [(ids([1, 2]), 0.1)];
        let availability = quorums.availability(|_| 0.0, &site);
        assert!((availability - 0.9).abs() < 1e-12);
        let other = [(ids([1]), 0.1), (ids([2]), 0.1)];
        assert!((quorums.availability(|_| 0.0, &other) - 0.99).abs() < 1e-12);
    }

    #[test]
    fn joint_configuration_needs_both_majorities() {
        let joint = Configuration::joint(members([1, 2, 3]), members([3, 4, 5]), Leave::Automatic);
        let quorums = QuorumSystem::of(&joint).unwrap();
        let minimal = [
            ids([1, 3, 4]),
            ids([1, 3, 5]),
            ids([2, 3, 4]),
            ids([2, 3, 5]),
            ids([1, 2, 4, 5]),
        ];
        assert_eq!(quorums.minimal_quorums(), minimal);
        let blocking = [[1, 2], [1, 3], [2, 3], [3, 4], [3, 5], [4, 5]].map(ids);
        assert_eq!(quorums.minimal_blocking_sets(), blocking);
        assert_eq!(
            (
                quorums.fault_tolerance(),
                quorums.best_case_fault_tolerance()
            ),
            (1, 2)
        );
    }

    #[test]
    fn heaviest_voter_has_the_highest_banzhaf_score() {
        let weights = [(1, 3), (2, 1), (3, 1), (4, 1)].map(|(id, weight)| (ServerId(id), weight));
        let quorums = QuorumSystem::weighted(&weights).unwrap();
        assert_eq!(quorums.banzhaf_scores(), [7, 1, 1, 1]);
        assert_eq!(quorums.minimal_quorums(), [[1, 2], [1, 3], [1, 4]].map(ids));
        assert_eq!(quorums.fault_tolerance(), 0);
        // Equal weights are equivalent to a majority.
        let equal = [1, 2, 3].map(|id| (ServerId(id), 2));
        let equal = QuorumSystem::weighted(&equal).unwrap();
        assert_eq!(equal.capabilities.len(), 8);
        assert_eq!(
            equal.minimal_quorums(),
            of(members(1..=3)).minimal_quorums()
        );
    }

    #[test]
    fn election_quorum_limits_fault_tolerance() {
        let sizes = Quorums {
            election: 4,
            commit: 2,
        };
        let quorums = of(members(1..=5).with_quorums(sizes).unwrap());
        assert_eq!(quorums.fault_tolerance(), 1);
        assert_eq!(
            QuorumSystem::of(&members(1..=17).into()),
            Err(TooManyVoters(17))
        );
    }
}
