//! Shows why a choice of quorums is unsafe. It finds two quorums that have no server in common, and
//! reports what can then go wrong: two leaders in one term, or a lost write.
//!
//! Raft requires every election quorum to overlap every other election quorum and every commit
//! quorum.

use raftworks_sim::{ConfigurationError, DisjointQuorums, Members, Quorums, ServerId};

/// The safety violation that two disjoint quorums allow.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum SafetyRisk {
    /// Each quorum can elect its own leader in the same term.
    TwoLeaders,
    /// The first quorum can elect a leader that lacks entries committed by the second.
    LostWrite,
}

impl SafetyRisk {
    /// Returns the name of the Raft rule that prevents this violation. The scenario that disables
    /// the rule demonstrates it.
    pub fn rule(self) -> &'static str {
        match self {
            SafetyRisk::TwoLeaders => "strict-majority",
            SafetyRisk::LostWrite => "commit-majority",
        }
    }
}

/// Two quorums that have no server in common.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct DisjointPair {
    /// The violation that the quorums allow.
    pub risk: SafetyRisk,
    /// The servers in each quorum.
    pub quorums: [Vec<ServerId>; 2],
}

/// Returns two disjoint quorums of `voters`, if the given election and commit quorum sizes allow
/// any.
pub fn disjoint_for_sizes(voters: &[ServerId], sizes: Quorums) -> Option<DisjointPair> {
    let members = Members::new(voters.to_vec()).ok()?;
    match members.with_quorums(sizes) {
        Err(ConfigurationError::Disjoint(DisjointQuorums(first, second))) => Some(DisjointPair {
            risk: if 2 * sizes.election <= voters.len() {
                SafetyRisk::TwoLeaders
            } else {
                SafetyRisk::LostWrite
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
pub fn disjoint_excluding_unreachable(
    reachable: &[ServerId],
    unreachable: &[ServerId],
) -> Option<DisjointPair> {
    let majority = |side: &[ServerId]| side.iter().copied().take(side.len() / 2 + 1).collect();
    let has_both = !reachable.is_empty() && !unreachable.is_empty();
    has_both.then(|| DisjointPair {
        risk: SafetyRisk::TwoLeaders,
        quorums: [majority(reachable), majority(unreachable)],
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::ids;

    #[test]
    fn election_quorums_must_overlap_all_other_quorums() {
        let risk = |election, commit| {
            let disjoint = disjoint_for_sizes(&ids(1..=5), Quorums { election, commit })?;
            let [first, second] = &disjoint.quorums;
            assert!(first.iter().all(|id| !second.contains(id)), "{disjoint:?}");
            Some((disjoint.risk, first.len(), second.len()))
        };
        for safe in [(3, 3), (4, 2), (5, 1)] {
            assert_eq!(risk(safe.0, safe.1), None, "{safe:?}");
        }
        // Flexible Paxos would allow (2, 4), but in Raft two election quorums must also overlap.
        assert_eq!(risk(2, 2), Some((SafetyRisk::TwoLeaders, 2, 2)));
        assert_eq!(risk(2, 4), Some((SafetyRisk::TwoLeaders, 2, 2)));
        assert_eq!(risk(3, 2), Some((SafetyRisk::LostWrite, 3, 2)));
    }

    #[test]
    fn excluding_unreachable_servers_gives_each_side_a_quorum() {
        let sides = |reachable: u64, all: u64| {
            let disjoint =
                disjoint_excluding_unreachable(&ids(1..=reachable), &ids(reachable + 1..=all));
            disjoint.map(|disjoint| disjoint.quorums)
        };
        assert_eq!(sides(2, 5), Some([ids([1, 2]), ids([3, 4])]));
        assert_eq!(sides(1, 3), Some([ids([1]), ids([2, 3])]));
        assert_eq!(sides(3, 3), None);
    }

    #[test]
    fn every_risk_names_an_existing_rule() {
        for risk in [SafetyRisk::TwoLeaders, SafetyRisk::LostWrite] {
            assert!(raftworks_sim::Rule::find(risk.rule()).is_some());
        }
    }
}
