//! How many servers may fail?
//!
//! Every set of voters is tried, with the core's own rules for who may decide. So one
//! answer covers majorities, joint configurations, witnesses and quorums of other sizes.

use std::fmt;

use raftworks_sim::outlook::{self, Service};
use raftworks_sim::{Configuration, Index, ServerId, World};

/// The most voters of which all sets are tried.
pub const MOST_VOTERS: usize = 16;

/// Voters, as bits: the lowest stands for the first of them.
type Set = u32;

/// Which sets of voters can elect a leader and commit.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Quorums {
    voters: Vec<ServerId>,
    /// Who could lead: everybody but witnesses.
    full: Set,
    /// For each set, whether it can elect a leader, and whether it can commit.
    able: Vec<(bool, bool)>,
}

/// Why a configuration cannot be judged.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct TooMany(
    /// How many voters it has.
    pub usize,
);

impl fmt::Display for TooMany {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let TooMany(voters) = self;
        write!(f, "expected at most {MOST_VOTERS} voters, not {voters}")
    }
}

impl Quorums {
    /// Those of a configuration.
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

    /// Those of voters of whom some count more than others: more than half of all that
    /// counts decides (Gifford, 1979). The core has no such configuration.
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

    /// All who vote.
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

    /// The sets for which this is so, but for none of which one server less is enough.
    fn smallest(&self, so: impl Fn(Set) -> bool) -> Vec<Vec<ServerId>> {
        let minimal =
            (0..=self.all()).filter(|&set| so(set) && each(set).all(|one| !so(set & !one)));
        let mut sets: Vec<Vec<ServerId>> = minimal.map(|set| self.servers(set)).collect();
        sets.sort_by_key(|set| (set.len(), set.clone()));
        sets
    }

    /// The smallest sets that can elect a leader and commit.
    pub fn minimal_quorums(&self) -> Vec<Vec<ServerId>> {
        self.smallest(|set| self.can(set))
    }

    /// The smallest sets without which nobody can.
    pub fn minimal_blocking_sets(&self) -> Vec<Vec<ServerId>> {
        self.smallest(|set| !self.can(self.all() & !set))
    }

    /// How many may fail, whichever they are.
    pub fn guaranteed_failures(&self) -> usize {
        let blocking = (0..=self.all()).filter(|&set| !self.can(self.all() & !set));
        let smallest = blocking.map(Set::count_ones).min();
        smallest.map_or(0, |size| size.saturating_sub(1) as usize)
    }

    /// How many may fail if they are the right ones.
    pub fn lucky_failures(&self) -> usize {
        let quorums = (0..=self.all()).filter(|&set| self.can(set));
        let smallest = quorums.map(Set::count_ones).min();
        smallest.map_or(0, |size| self.voters.len().saturating_sub(size as usize))
    }

    /// For each voter, of how many quorums it makes one (Banzhaf, 1965): none for whom
    /// nothing ever depends on.
    pub fn decisive(&self) -> Vec<usize> {
        let of = |place: usize| {
            let one: Set = 1 << place;
            let sets = (0..=self.all()).filter(|&set| self.can(set) && !self.can(set & !one));
            sets.count()
        };
        (0..self.voters.len()).map(of).collect()
    }

    /// Which part of the time the cluster works, when each server is down for this part of
    /// it, and groups of them, such as those of a site, all at once for these parts.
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

    /// How many more may fail, whichever they are, when these are down; none when nobody can
    /// decide any more.
    pub fn more_failures(&self, down: &[ServerId]) -> Option<usize> {
        let up = set_of(&self.voters, |id| !down.contains(id));
        self.can(up).then(|| self.margin(up, |set| self.can(set)))
    }

    /// How many of these may fail, whichever they are, so that it still works.
    fn margin(&self, up: Set, works: impl Fn(Set) -> bool) -> usize {
        let down_to = |count: u32| {
            let subsets = (0..=self.all()).filter(|set| set & !up == 0);
            let mut subsets = subsets.filter(|set| set.count_ones() == count);
            subsets.all(&works)
        };
        let counts = (0..up.count_ones()).rev();
        counts.take_while(|&count| down_to(count)).count()
    }

    /// What of a cluster decides how it stands, as the simulator's own outlook sees it.
    pub fn reach(&self, world: &World) -> Reach {
        let now = outlook::Outlook::new(world);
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

    /// How a cluster stands, with logs that have caught up.
    pub fn outlook(&self, reach: &Reach) -> Outlook {
        let works = |up: Set| {
            each(up & self.full).any(|one| {
                let reached = reach.reached.get(one.trailing_zeros() as usize);
                // Who leads already needs no votes.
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

/// Who runs, who reaches whom, and who leads.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Reach {
    up: Set,
    reached: Vec<Set>,
    leads: Set,
}

/// How a cluster stands.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Outlook {
    /// Whether somebody can lead, and writes can be committed.
    pub works: bool,
    /// How many more may fail, whichever they are.
    pub more: usize,
    /// Those of whom nobody may fail any more.
    pub needed: Vec<ServerId>,
}

fn set_of(voters: &[ServerId], wanted: impl Fn(&ServerId) -> bool) -> Set {
    let places = voters.iter().enumerate().filter(|(_, id)| wanted(id));
    places.fold(0, |set, (place, _)| set | 1 << place)
}

/// Each server of a set, alone.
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

    /// Barlow and Proschan's k-out-of-n system; the figures are published ones.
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
        // The same for all is a majority.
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
