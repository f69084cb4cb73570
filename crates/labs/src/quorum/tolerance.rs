//! Computes how many server failures a cluster configuration tolerates, and its availability: the
//! probability that enough voters are up to elect a leader and commit entries.
//!
//! The analysis tests every subset of the voters against the Raft implementation's own quorum
//! rules. The same code therefore covers majorities, joint configurations and flexible
//! quorum sizes, at a cost that is exponential in the number of voters.
//!
//! ```
//! use raftworks_labs::quorum::tolerance::{Failures, QuorumSystem};
//! use raftworks_sim::{Configuration, ServerId};
//!
//! let configuration = Configuration::new((1..=3).map(ServerId).collect()).unwrap();
//! let quorums = QuorumSystem::of(&configuration).unwrap();
//! assert_eq!(quorums.fault_tolerance(), 1);
//!
//! // Each server is down 1% of the time.
//! let availability = quorums.availability(&Failures::independent(0.01));
//! assert!((availability - 0.999_702).abs() < 1e-9);
//! ```

use std::fmt;

use raftworks_sim::{Configuration, Index, ServerId};

/// Maximum number of voters that can be analyzed.
pub const MAX_VOTERS: usize = 16;

/// A set of voters as a bitmask, in which bit `i` represents the voter at index `i`.
type VoterMask = usize;

/// The failures that a cluster has, and those that it is exposed to.
#[derive(Clone, PartialEq, Debug)]
pub struct Failures {
    /// The servers that have failed and stay down.
    pub down: Vec<ServerId>,
    /// The fraction of the time that each other server is down by itself.
    pub server_downtime: f64,
    /// Groups of servers that fail together, each with the fraction of the time that it is down.
    pub sites: Vec<(Vec<ServerId>, f64)>,
}

impl Failures {
    /// Describes servers that are running, and that fail independently of each other.
    pub fn independent(server_downtime: f64) -> Failures {
        Failures {
            down: Vec::new(),
            server_downtime,
            sites: Vec::new(),
        }
    }
}

/// The subsets of a configuration's voters that can elect a leader and commit entries.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct QuorumSystem {
    voters: Vec<ServerId>,
    /// Every set that is both an election quorum and a commit quorum, in ascending order.
    quorums: Vec<VoterMask>,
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
        let voters: Vec<ServerId> = configuration
            .all()
            .into_iter()
            .filter(|&id| configuration.is_voter(id))
            .collect();
        if voters.len() > MAX_VOTERS {
            return Err(TooManyVoters(voters.len()));
        }

        let mut quorums = Vec::new();
        for set in 0..1 << voters.len() {
            let contains = |id| {
                voters
                    .binary_search(&id)
                    .is_ok_and(|index| set & 1 << index != 0)
            };
            let elects = configuration.is_quorum(contains);
            // The set is a commit quorum if an entry that only its members store is committed.
            let commits = configuration.quorum_index(|id| Index(contains(id).into())) > Index(0);
            if elects && commits {
                quorums.push(set);
            }
        }
        Ok(QuorumSystem { voters, quorums })
    }

    /// Returns all voters.
    pub fn voters(&self) -> &[ServerId] {
        &self.voters
    }

    /// Returns the number of failures that are tolerated, regardless of which voters fail.
    pub fn fault_tolerance(&self) -> usize {
        self.remaining_fault_tolerance(&[]).unwrap_or(0)
    }

    /// Returns the number of further failures that are tolerated in the worst case when the servers
    /// in `down` have failed, or `None` if the quorum is already lost.
    pub fn remaining_fault_tolerance(&self, down: &[ServerId]) -> Option<usize> {
        let up = self.all_except(down);
        let subsets = (0..=up).filter(|set| set & !up == 0);
        let too_few = subsets.filter(|set| self.quorums.binary_search(set).is_err());

        // The fewest failures that stop the cluster are those that leave the largest set which is
        // not a quorum. If that takes no failure at all, the quorum is already lost.
        let fatal_failures = up.count_ones() - too_few.map(VoterMask::count_ones).max()?;
        (fatal_failures as usize).checked_sub(1)
    }

    /// Returns the probability that a quorum is up.
    pub fn availability(&self, failures: &Failures) -> f64 {
        // The probability that exactly each set is up, indexed by its bitmask.
        let mut probabilities = vec![0.0; 1 << self.voters.len()];
        probabilities[self.all_except(&failures.down)] = 1.0;

        // Each server and each site fails independently. Its failure turns a set into the subset
        // that survives, so it moves the share `downtime` of the set's probability to that subset.
        // A subset's bitmask is never higher, so the ascending loop moves no share twice.
        let servers = self
            .voters
            .iter()
            .map(|id| (vec![*id], failures.server_downtime));
        for (group, downtime) in servers.chain(failures.sites.iter().cloned()) {
            let survivors = self.all_except(&group);
            for set in 0..probabilities.len() {
                let moved = probabilities[set] * downtime;
                probabilities[set] -= moved;
                probabilities[set & survivors] += moved;
            }
        }

        self.quorums.iter().map(|set| probabilities[*set]).sum()
    }

    fn all_except(&self, excluded: &[ServerId]) -> VoterMask {
        let mut set = 0;
        for (index, id) in self.voters.iter().enumerate() {
            if !excluded.contains(id) {
                set |= 1 << index;
            }
        }
        set
    }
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
        // The number of servers, and the availability in percent if each is down 1%, 4% or 8% of
        // the time.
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
                let percent = 100.0 * quorums.availability(&Failures::independent(down));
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
        let site = Failures {
            sites: vec![(ids([1, 2]), 0.1)],
            ..Failures::independent(0.0)
        };
        let availability = quorums.availability(&site);
        assert!((availability - 0.9).abs() < 1e-12);

        let other = Failures {
            sites: vec![(ids([1]), 0.1), (ids([2]), 0.1)],
            ..Failures::independent(0.0)
        };
        assert!((quorums.availability(&other) - 0.99).abs() < 1e-12);
    }

    #[test]
    fn joint_configuration_needs_both_majorities() {
        let joint = Configuration::joint(members([1, 2, 3]), members([3, 4, 5]), Leave::Automatic);
        let quorums = QuorumSystem::of(&joint).unwrap();
        let blocking = [[1, 2], [1, 3], [2, 3], [3, 4], [3, 5], [4, 5]];
        for first in 1..=5 {
            for second in first + 1..=5 {
                let remaining = quorums.remaining_fault_tolerance(&ids([first, second]));
                assert_eq!(remaining.is_none(), blocking.contains(&[first, second]));
            }
        }
        assert_eq!(quorums.fault_tolerance(), 1);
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
