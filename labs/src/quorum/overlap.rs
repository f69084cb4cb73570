//! Finds disjoint quorums in unsafe quorum rules, and the safety violation that they allow.
//!
//! Raft requires every election quorum to overlap every other election quorum and every commit
//! quorum.

use raftworks_sim::{ConfigurationError, DisjointQuorums, Members, Quorums, ServerId};

/// The safety violation that two disjoint quorums allow.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Risk {
    /// Each quorum can elect its own leader in the same term.
    TwoLeaders,
    /// The first quorum can elect a leader that lacks entries committed by the second.
    LostWrite,
}

impl Risk {
    /// Returns the name of the Raft rule that prevents this violation. The scenario that disables
    /// the rule demonstrates it.
    pub fn rule(self) -> &'static str {
        match self {
            Risk::TwoLeaders => "strict-majority",
            Risk::LostWrite => "commit-majority",
        }
    }
}

/// Two quorums that have no server in common.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Apart {
    /// The violation that the quorums allow.
    pub risk: Risk,
    /// The servers in each quorum.
    pub quorums: [Vec<ServerId>; 2],
}

/// Returns two disjoint quorums of `voters`, if the given election and commit quorum sizes allow
/// any.
pub fn too_small(voters: &[ServerId], sizes: Quorums) -> Option<Apart> {
    let members = Members::new(voters.to_vec()).ok()?;
    match members.with_quorums(sizes) {
        Err(ConfigurationError::Disjoint(DisjointQuorums(first, second))) => Some(Apart {
            risk: if 2 * sizes.election <= voters.len() {
                Risk::TwoLeaders
            } else {
                Risk::LostWrite
            },
            quorums: [first, second],
        }),
        _ => None,
    }
}

/// Returns the disjoint quorums that arise if majorities are counted among reachable servers only,
/// or `None` if either group is empty.
///
/// The unreachable servers may be partitioned rather than down, in which case they form a majority
/// among themselves too.
pub fn recounted(heard: &[ServerId], silent: &[ServerId]) -> Option<Apart> {
    let majority = |side: &[ServerId]| side.iter().copied().take(side.len() / 2 + 1).collect();
    let has_both = !heard.is_empty() && !silent.is_empty();
    has_both.then(|| Apart {
        risk: Risk::TwoLeaders,
        quorums: [majority(heard), majority(silent)],
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ids(ids: impl IntoIterator<Item = u64>) -> Vec<ServerId> {
        ids.into_iter().map(ServerId).collect()
    }

    #[test]
    fn in_raft_elections_must_meet_each_other_and_every_commit() {
        let risk = |election, commit| {
            let apart = too_small(&ids(1..=5), Quorums { election, commit })?;
            let [first, second] = &apart.quorums;
            assert!(first.iter().all(|id| !second.contains(id)), "{apart:?}");
            Some((apart.risk, first.len(), second.len()))
        };
        for safe in [(3, 3), (4, 2), (5, 1)] {
            assert_eq!(risk(safe.0, safe.1), None, "{safe:?}");
        }
        // Flexible Paxos would allow (2, 4), but in Raft two election quorums must also overlap.
        assert_eq!(risk(2, 2), Some((Risk::TwoLeaders, 2, 2)));
        assert_eq!(risk(2, 4), Some((Risk::TwoLeaders, 2, 2)));
        assert_eq!(risk(3, 2), Some((Risk::LostWrite, 3, 2)));
    }

    #[test]
    fn both_sides_of_a_cut_take_themselves_for_the_rest() {
        let sides = |heard: u64, all: u64| {
            let apart = recounted(&ids(1..=heard), &ids(heard + 1..=all));
            apart.map(|it| it.quorums)
        };
        assert_eq!(sides(2, 5), Some([ids([1, 2]), ids([3, 4])]));
        assert_eq!(sides(1, 3), Some([ids([1]), ids([2, 3])]));
        assert_eq!(sides(3, 3), None);
    }

    #[test]
    fn the_rules_are_there() {
        for risk in [Risk::TwoLeaders, Risk::LostWrite] {
            assert!(raftworks_sim::Rule::find(risk.rule()).is_some());
        }
    }
}
