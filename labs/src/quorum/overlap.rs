//! Quorums that need not meet: who would decide without knowing of whom, and what comes of it.

use raftworks_sim::{ConfigurationError, DisjointQuorums, Members, Quorums, ServerId};

/// What comes of quorums that share no server.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Risk {
    /// Both elect a leader in the same term.
    TwoLeaders,
    /// The first elects a leader that knows nothing of what the second committed.
    LostWrite,
}

impl Risk {
    /// The rule of Raft against it: a known run shows what happens without.
    pub fn rule(self) -> &'static str {
        match self {
            Risk::TwoLeaders => "strict-majority",
            Risk::LostWrite => "commit-majority",
        }
    }
}

/// Two quorums that share no server.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct Apart {
    /// What comes of it.
    pub risk: Risk,
    /// Who they are.
    pub quorums: [Vec<ServerId>; 2],
}

/// Those that there would be if so many of these voters elected and committed.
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

/// Those that there would be if a majority of the servers that are heard of were enough.
/// The silent ones may be cut off only, and then they count themselves, too.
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
        // Paxos would allow the second.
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
