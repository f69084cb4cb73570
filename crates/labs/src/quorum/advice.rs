//! Recommends adding or removing voters when that would improve a cluster's availability.

use raftworks_sim::{Members, Quorums, ServerId};

use crate::quorum::tolerance::QuorumSystem;

/// Smallest recommended number of voters. With fewer, losing one disk leaves a single copy of the
/// data.
const MIN_VOTERS: usize = 3;
/// Largest number of voters to analyze. The analysis enumerates every subset of them each time the
/// cluster changes.
const MAX_ANALYZED_VOTERS: usize = 10;
/// Smallest availability gain that justifies a change: about 30 seconds per year.
const MIN_AVAILABILITY_GAIN: f64 = 1e-6;

/// A recommended set of voters and the improvement that it brings.
#[derive(Clone, PartialEq, Debug)]
pub struct VoterAdvice {
    /// The recommended voters.
    pub voters: Vec<ServerId>,
    /// Worst-case number of tolerated failures, before and after the change.
    pub fault_tolerance: (usize, usize),
    /// Availability, from 0 to 1, before and after the change.
    pub availability: (f64, f64),
}

/// Recommends an odd number of voters with higher availability, if there is one.
///
/// `spares` lists the servers that could be added, in order of preference, and `removable` is the
/// voter to remove if there are too few spares. The servers in `cannot_lead` never start elections.
/// `failure_probability` is the fraction of the time that each server is down.
pub fn recommend_voters(
    members: &Members,
    spares: &[ServerId],
    removable: Option<ServerId>,
    cannot_lead: &[ServerId],
    failure_probability: f64,
) -> Option<VoterAdvice> {
    let current = members.voters();
    // Custom quorum sizes are a deliberate choice, so leave them alone.
    if members.quorums() != Quorums::majority(current.len()) || current.len() > MAX_ANALYZED_VOTERS
    {
        return None;
    }
    let to_add = 1 + current.len() % 2;
    let voters: Vec<ServerId> = if spares.len() >= to_add {
        current.iter().chain(&spares[..to_add]).copied().collect()
    } else if current.len().is_multiple_of(2) && current.len() > MIN_VOTERS {
        current
            .iter()
            .copied()
            .filter(|id| Some(*id) != removable)
            .collect()
    } else {
        return None;
    };
    let evaluate = |voters: Vec<ServerId>| {
        let quorums = QuorumSystem::of(&Members::new(voters).ok()?.into()).ok()?;
        let quorums = quorums.without_candidates(cannot_lead);
        Some((
            quorums.fault_tolerance(),
            quorums.availability(|_| failure_probability, &[]),
        ))
    };
    let (before, after) = (evaluate(current.to_vec())?, evaluate(voters.clone())?);
    let is_better = after.1 - before.1 > MIN_AVAILABILITY_GAIN && after.0 >= before.0;
    is_better.then_some(VoterAdvice {
        voters,
        fault_tolerance: (before.0, after.0),
        availability: (before.1, after.1),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn recommendation(voters: u64, spares: u64) -> Option<(usize, (usize, usize), [String; 2])> {
        let ids = |from, count| -> Vec<ServerId> { (from..from + count).map(ServerId).collect() };
        let members = Members::new(ids(1, voters)).unwrap();
        let removable = Some(ServerId(voters));
        let advice = recommend_voters(&members, &ids(voters + 1, spares), removable, &[], 0.01)?;
        let (before, after) = advice.availability;
        let percent = [before, after].map(|fraction| format!("{:.4}", fraction * 100.0));
        Some((advice.voters.len(), advice.fault_tolerance, percent))
    }

    #[test]
    fn recommends_an_odd_number_of_voters() {
        let percent = ["99.9408", "99.9702"].map(str::to_owned);
        assert_eq!(recommendation(4, 0), Some((3, (1, 1), percent)));
        let percent = ["99.9408", "99.9990"].map(str::to_owned);
        assert_eq!(recommendation(4, 1), Some((5, (1, 2), percent)));
        let percent = ["99.9702", "99.9990"].map(str::to_owned);
        assert_eq!(recommendation(3, 2), Some((5, (1, 2), percent)));
        for (voters, spares) in [(2, 0), (3, 0), (3, 1), (5, 0)] {
            assert_eq!(recommendation(voters, spares), None, "{voters} {spares}");
        }
    }
}
