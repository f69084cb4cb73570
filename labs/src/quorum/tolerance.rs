//! Computes the fault tolerance and availability of a configuration.
//!
//! The analysis tests every subset of the voters against the Raft implementation's own quorum
//! rules. The same code therefore covers majorities, joint configurations, witnesses and flexible
//! quorum sizes, at a cost that is exponential in the number of voters.
//!
//! ```
//! use raftworks_labs::quorum::Quorums;
//! use raftworks_sim::{Configuration, ServerId};
//!
//! let configuration = Configuration::new((1..=3).map(ServerId).collect()).unwrap();
//! let quorums = Quorums::of(&configuration).unwrap();
//! assert_eq!(quorums.guaranteed_failures(), 1);
//!
//! // Each server is down 1% of the time.
//! let availability = quorums.availability(|_| 0.01, &[]);
//! assert!((availability - 0.999_702).abs() < 1e-9);
//! ```

use std::fmt;

use raftworks_sim::check::availability::{self, Service};
use raftworks_sim::{Configuration, Index, ServerId, World};

/// Maximum number of voters that can be analyzed.
pub const MOST_VOTERS: usize = 16;

/// A set of voters as a bitmask, in which bit `i` represents the voter at index `i`.
type Set = u32;

/// The subsets of a configuration's voters that can elect a leader and commit entries.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Quorums {
    voters: Vec<ServerId>,
    /// Voters that can become leader, which excludes witnesses.
    full: Set,
    /// Whether each subset can elect a leader and whether it can commit, indexed by bitmask.
    able: Vec<(bool, bool)>,
}

/// Error returned when a configuration has more than [`MAX_VOTERS`] voters.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TooMany(
    /// The number of voters in the configuration.
    pub usize,
);

impl fmt::Display for TooMany {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TooMany(voters) = self;
        write!(f, "expected at most {MOST_VOTERS} voters, not {voters}")
    }
}

impl Quorums {
    /// Enumerates the quorums of `configuration`. Fails if it has more than [`MAX_VOTERS`] voters.
    pub fn of(configuration: &Configuration) -> Result<Quorums, TooMany> {
        let all = configuration.all().into_iter();
        let voters: Vec<ServerId> = all.filter(|&id| configuration.is_voter(id)).collect();
        if voters.len() > MOST_VOTERS {
            return Err(TooMany(voters.len()));
        }
        let is_full = |id: &ServerId| !configuration.is_witness(*id);
        let full = set_of(&voters, is_full);
        let able = |set: Set| {
            let place = |id: ServerId| voters.binary_search(&id).ok();
            let has = |id: ServerId| place(id).is_some_and(|place| set & 1 << place != 0);
            let elects = set & full != 0 && configuration.is_quorum(has);
            let stored = configuration.quorum_index(|id| Index(has(id).into()));
            (elects, stored > Index(0))
        };
        let able = (0..1 << voters.len()).map(able).collect();
        Ok(Quorums { voters, full, able })
    }

    /// Enumerates the quorums for weighted voting, in which a quorum needs more than half of the
    /// total weight (Gifford, 1979). Fails if there are more than [`MAX_VOTERS`] voters.
    ///
    /// This is for analysis only: the Raft implementation does not support weights.
    pub fn weighted(weights: &[(ServerId, u32)]) -> Result<Quorums, TooMany> {
        if weights.len() > MOST_VOTERS {
            return Err(TooMany(weights.len()));
        }
        let weight = |set: Set| -> u64 {
            let places = weights.iter().enumerate();
            let inside = places.filter(|(place, _)| set & 1 << place != 0);
            inside.map(|(_, (_, weight))| u64::from(*weight)).sum()
        };
        let all = weight(Set::MAX);
        let able =
            (0..1 << weights.len()).map(|set| (2 * weight(set) > all, 2 * weight(set) > all));
        Ok(Quorums {
            voters: weights.iter().map(|(id, _)| *id).collect(),
            full: Set::MAX,
            able: able.collect(),
        })
    }

    /// Returns all voters.
    pub fn voters(&self) -> &[ServerId] {
        &self.voters
    }

    fn all(&self) -> Set {
        ((1_u64 << self.voters.len()) - 1) as Set
    }

    fn can(&self, set: Set) -> bool {
        self.able.get(set as usize) == Some(&(true, true))
    }

    fn commits(&self, set: Set) -> bool {
        self.able.get(set as usize).is_some_and(|able| able.1)
    }

    fn servers(&self, set: Set) -> Vec<ServerId> {
        let voters = self.voters.iter().enumerate();
        let inside = voters.filter(|(place, _)| set & 1 << place != 0);
        inside.map(|(_, id)| *id).collect()
    }

    /// Returns the sets that satisfy `predicate` but stop doing so if any one server is removed,
    /// smallest first.
    fn smallest(&self, so: impl Fn(Set) -> bool) -> Vec<Vec<ServerId>> {
        let minimal =
            (0..=self.all()).filter(|&set| so(set) && each(set).all(|one| !so(set & !one)));
        let mut sets: Vec<Vec<ServerId>> = minimal.map(|set| self.servers(set)).collect();
        sets.sort_by_key(|set| (set.len(), set.clone()));
        sets
    }

    /// Returns the minimal sets of voters that can both elect a leader and commit.
    pub fn minimal_quorums(&self) -> Vec<Vec<ServerId>> {
        self.smallest(|set| self.can(set))
    }

    /// Returns the minimal sets of voters whose failure leaves no quorum.
    pub fn minimal_blocking_sets(&self) -> Vec<Vec<ServerId>> {
        self.smallest(|set| !self.can(self.all() & !set))
    }

    /// Returns the number of failures that are tolerated, regardless of which voters fail.
    pub fn guaranteed_failures(&self) -> usize {
        let blocking = (0..=self.all()).filter(|&set| !self.can(self.all() & !set));
        let smallest = blocking.map(Set::count_ones).min();
        smallest.map_or(0, |size| size.saturating_sub(1) as usize)
    }

    /// Returns the largest number of failures that can be tolerated if the most favorable voters
    /// fail.
    pub fn lucky_failures(&self) -> usize {
        let quorums = (0..=self.all()).filter(|&set| self.can(set));
        let smallest = quorums.map(Set::count_ones).min();
        smallest.map_or(0, |size| self.voters.len().saturating_sub(size as usize))
    }

    /// Returns each voter's Banzhaf score: the number of quorums that would not be quorums without
    /// it (Banzhaf, 1965). A voter with a score of zero never affects a decision.
    pub fn decisive(&self) -> Vec<usize> {
        let of = |place: usize| {
            let one: Set = 1 << place;
            let sets = (0..=self.all()).filter(|&set| self.can(set) && !self.can(set & !one));
            sets.count()
        };
        (0..self.voters.len()).map(of).collect()
    }

    /// Returns the probability that a quorum is up.
    ///
    /// Each server is down independently with the probability given by `down_probability`. Each
    /// element of `failure_domains` is a group of servers, such as a site, and the probability that
    /// the whole group is down at once.
    pub fn availability(
        &self,
        down: impl Fn(ServerId) -> f64,
        together: &[(Vec<ServerId>, f64)],
    ) -> f64 {
        let Some(((group, part), rest)) = together.split_last() else {
            let down: Vec<f64> = self.voters.iter().map(|&id| down(id)).collect();
            let sets = (0..=self.all()).filter(|&set| self.can(set));
            let chance = |set: Set| {
                let voters = down.iter().enumerate();
                let each = voters.map(|(place, down)| {
                    if set & 1 << place == 0 {
                        *down
                    } else {
                        1.0 - down
                    }
                });
                each.product::<f64>()
            };
            return sets.map(chance).sum();
        };
        let without = |id: ServerId| if group.contains(&id) { 1.0 } else { down(id) };
        let (with, without) = (
            self.availability(&down as &dyn Fn(ServerId) -> f64, rest),
            self.availability(&without as &dyn Fn(ServerId) -> f64, rest),
        );
        (1.0 - part) * with + part * without
    }

    /// Returns the number of further failures that are tolerated in the worst case when the servers
    /// in `down` have failed, or `None` if the quorum is already lost.
    pub fn more_failures(&self, down: &[ServerId]) -> Option<usize> {
        let up = set_of(&self.voters, |id| !down.contains(id));
        self.can(up).then(|| self.margin(up, |set| self.can(set)))
    }

    /// Returns the largest number of servers that can be removed from `up`, in any combination,
    /// with `works` still holding.
    fn margin(&self, up: Set, works: impl Fn(Set) -> bool) -> usize {
        let down_to = |count: u32| {
            let subsets = (0..=self.all()).filter(|set| set & !up == 0);
            let mut subsets = subsets.filter(|set| set.count_ones() == count);
            subsets.all(&works)
        };
        let counts = (0..up.count_ones()).rev();
        counts.take_while(|&count| down_to(count)).count()
    }

    /// Captures the state of `world` that affects fault tolerance, as seen by the simulator's own
    /// quorum analysis.
    pub fn reach(&self, world: &World) -> Reach {
        let now = availability::Outlook::new(world);
        let both = |a, b| a == b || (now.gets_through(a, b) && now.gets_through(b, a));
        let reached = |a: &ServerId| set_of(&self.voters, |b| both(*a, *b));
        Reach {
            up: set_of(&self.voters, |id| {
                now.obstacle(*id, *id, Service::Store).is_none()
            }),
            reached: self.voters.iter().map(reached).collect(),
            leads: set_of(&self.voters, |id| world.leader() == Some(*id)),
        }
    }

    /// Returns the fault tolerance of a cluster with the given connectivity, assuming that all logs
    /// are up to date.
    pub fn outlook(&self, reach: &Reach) -> Outlook {
        let works = |up: Set| {
            each(up & self.full).any(|one| {
                let reached = reach.reached.get(one.trailing_zeros() as usize);
                // The current leader needs only a commit quorum, not an election quorum.
                let can = |set| self.can(set) || (one == reach.leads && self.commits(set));
                reached.is_some_and(|reached| can(up & reached))
            })
        };
        let up = reach.up;
        if !works(up) {
            return Outlook {
                works: false,
                more: 0,
                needed: Vec::new(),
            };
        }
        let needed = each(up).filter(|one| !works(up & !one));
        Outlook {
            works: true,
            more: self.margin(up, works),
            needed: self.servers(needed.fold(0, |all, one| all | one)),
        }
    }
}

/// Snapshot of which voters are up, which can reach each other in both directions, and which is the
/// leader.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reach {
    up: Set,
    reached: Vec<Set>,
    leads: Set,
}

/// The remaining fault tolerance of a running cluster.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outlook {
    /// Whether some server can be leader and commit writes.
    pub works: bool,
    /// Number of further failures that are tolerated in the worst case.
    pub more: usize,
    /// Servers that are a single point of failure.
    pub needed: Vec<ServerId>,
}

fn set_of(voters: &[ServerId], wanted: impl Fn(&ServerId) -> bool) -> Set {
    let places = voters.iter().enumerate().filter(|(_, id)| wanted(id));
    places.fold(0, |set, (place, _)| set | 1 << place)
}

/// Iterates over the members of `set`, each as a singleton set.
fn each(set: Set) -> impl Iterator<Item = Set> {
    (0..Set::BITS)
        .map(|place| 1 << place)
        .filter(move |one| set & one != 0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use raftworks_sim::{Leave, Members, Quorums as Sizes};

    fn ids(ids: impl IntoIterator<Item = u64>) -> Vec<ServerId> {
        ids.into_iter().map(ServerId).collect()
    }

    fn members(voters: impl IntoIterator<Item = u64>) -> Members {
        Members::new(ids(voters)).unwrap()
    }

    fn of(members: Members) -> Quorums {
        Quorums::of(&members.into()).unwrap()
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
    fn a_site_fails_at_once() {
        let quorums = of(members(1..=3));
        let site = [(ids([1, 2]), 0.1)];
        let availability = quorums.availability(|_| 0.0, &site);
        assert!((availability - 0.9).abs() < 1e-12);
        let other = [(ids([1]), 0.1), (ids([2]), 0.1)];
        assert!((quorums.availability(|_| 0.0, &other) - 0.99).abs() < 1e-12);
    }

    #[test]
    fn while_joint_both_majorities_count() {
        let joint = Configuration::joint(members([1, 2, 3]), members([3, 4, 5]), Leave::Automatic);
        let quorums = Quorums::of(&joint).unwrap();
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
            (quorums.guaranteed_failures(), quorums.lucky_failures()),
            (1, 2)
        );
    }

    #[test]
    fn a_witness_alone_cannot_lead() {
        let with_witness = members(1..=3).with_witnesses(ids([3])).unwrap();
        let quorums = of(with_witness);
        assert_eq!(quorums.minimal_quorums(), [[1, 2], [1, 3], [2, 3]].map(ids));
        let small = members(1..=2).with_witnesses(ids([2])).unwrap();
        let small = small
            .with_quorums(Sizes {
                election: 2,
                commit: 1,
            })
            .unwrap();
        assert_eq!(of(small).minimal_quorums(), [ids([1, 2])]);
    }

    #[test]
    fn one_that_counts_three_times_has_most_to_say() {
        let weights = [(1, 3), (2, 1), (3, 1), (4, 1)].map(|(id, weight)| (ServerId(id), weight));
        let quorums = Quorums::weighted(&weights).unwrap();
        assert_eq!(quorums.decisive(), [7, 1, 1, 1]);
        assert_eq!(quorums.minimal_quorums(), [[1, 2], [1, 3], [1, 4]].map(ids));
        assert_eq!(quorums.guaranteed_failures(), 0);
        // Equal weights are equivalent to a majority.
        let equal = [1, 2, 3].map(|id| (ServerId(id), 2));
        let equal = Quorums::weighted(&equal).unwrap();
        assert_eq!(equal.able.len(), 8);
        assert_eq!(
            equal.minimal_quorums(),
            of(members(1..=3)).minimal_quorums()
        );
    }

    #[test]
    fn elections_may_take_more_than_commits() {
        let sizes = Sizes {
            election: 4,
            commit: 2,
        };
        let quorums = of(members(1..=5).with_quorums(sizes).unwrap());
        assert_eq!(quorums.guaranteed_failures(), 1);
        assert_eq!(Quorums::of(&members(1..=17).into()), Err(TooMany(17)));
    }
}
