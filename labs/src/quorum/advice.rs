//! Recommends adding or removing voters when that would improve a cluster's availability.

use raftworks_sim::{Members, Quorums as Sizes, ServerId};

use crate::quorum::tolerance::Quorums;

/// Smallest recommended number of voters. With fewer, losing one disk leaves a single copy of the
/// data.
const FEWEST: usize = 3;
/// Largest number of voters to analyze. The analysis enumerates every subset of them each time the
/// cluster changes.
const MOST: usize = 10;
/// Smallest availability gain that justifies a change: about 30 seconds per year.
const NOTICED: f64 = 1e-6;

/// A recommended set of voters and the improvement that it brings.
#[derive(Clone, PartialEq, Debug)]
pub struct Advice {
    /// The recommended voters.
    pub voters: Vec<ServerId>,
    /// Worst-case number of tolerated failures, before and after the change.
    pub failures: (usize, usize),
    /// Availability, from 0 to 1, before and after the change.
    pub availability: (f64, f64),
}

/// Recommends an odd number of voters with higher availability, if there is one.
///
/// `spares` lists the servers that could be added, in order of preference, and `removable` is the
/// voter to remove if there are too few spares. `failure_probability` is the fraction of the time
/// that each server is down.
pub fn advice(
    members: &Members,
    others: &[ServerId],
    goes: Option<ServerId>,
    down: f64,
) -> Option<Advice> {
    let now = members.voters();
    // Witnesses and custom quorum sizes are deliberate choices, so leave them alone.
    let is_plain = members.witnesses().is_empty();
    if !is_plain || members.quorums() != Sizes::majority(now.len()) || now.len() > MOST {
        return None;
    }
    let more = 1 + now.len() % 2;
    let voters: Vec<ServerId> = if others.len() >= more {
        now.iter().chain(&others[..more]).copied().collect()
    } else if now.len().is_multiple_of(2) && now.len() > FEWEST {
        now.iter().copied().filter(|id| Some(*id) != goes).collect()
    } else {
        return None;
    };
    let judged = |voters: Vec<ServerId>| {
        let quorums = Quorums::of(&Members::new(voters).ok()?.into()).ok()?;
        Some((
            quorums.guaranteed_failures(),
            quorums.availability(|_| down, &[]),
        ))
    };
    let (before, after) = (judged(now.to_vec())?, judged(voters.clone())?);
    (after.1 - before.1 > NOTICED).then_some(Advice {
        voters,
        failures: (before.0, after.0),
        availability: (before.1, after.1),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn advised(voters: u64, others: u64) -> Option<(usize, (usize, usize), [String; 2])> {
        let ids = |from, count| -> Vec<ServerId> { (from..from + count).map(ServerId).collect() };
        let members = Members::new(ids(1, voters)).unwrap();
        let goes = Some(ServerId(voters));
        let advice = advice(&members, &ids(voters + 1, others), goes, 0.01)?;
        let (before, after) = advice.availability;
        let percent = [before, after].map(|part| format!("{:.4}", part * 100.0));
        Some((advice.voters.len(), advice.failures, percent))
    }

    #[test]
    fn an_even_number_of_servers_buys_nothing() {
        let percent = ["99.9408", "99.9702"].map(str::to_owned);
        assert_eq!(advised(4, 0), Some((3, (1, 1), percent)));
        let percent = ["99.9408", "99.9990"].map(str::to_owned);
        assert_eq!(advised(4, 1), Some((5, (1, 2), percent)));
        let percent = ["99.9702", "99.9990"].map(str::to_owned);
        assert_eq!(advised(3, 2), Some((5, (1, 2), percent)));
        for (voters, others) in [(2, 0), (3, 0), (3, 1), (5, 0)] {
            assert_eq!(advised(voters, others), None, "{voters} {others}");
        }
    }
}
