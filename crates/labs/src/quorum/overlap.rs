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
    let Err(ConfigurationError::Disjoint(DisjointQuorums(first, second))) =
        members.with_quorums(sizes)
    else {
        return None;
    };

    let elections_overlap = 2 * sizes.election > voters.len();
    let risk = if elections_overlap {
        SafetyRisk::LostWrite
    } else {
        SafetyRisk::TwoLeaders
    };
    Some(DisjointPair {
        risk,
        quorums: [first, second],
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
    fn every_risk_names_an_existing_rule() {
        for risk in [SafetyRisk::TwoLeaders, SafetyRisk::LostWrite] {
            assert!(raftworks_sim::Rule::find(risk.rule()).is_some());
        }
    }
}
