//! Would other voters keep the cluster in service for longer?

use raftworks_sim::{Members, Quorums as Sizes, ServerId};

use crate::quorum::tolerance::Quorums;

/// The fewest voters that a cluster is advised to have: any fewer, and the loss of one disk
/// leaves a single copy.
const FEWEST: usize = 3;
/// The most voters that are judged. All sets of them are tried whenever the cluster changes.
const MOST: usize = 10;
/// Less than half a minute a year is no reason for a change.
const NOTICED: f64 = 1e-6;

/// Voters that do better, with what is gained.
#[derive(Clone, PartialEq, Debug)]
pub struct Advice {
    /// Who should vote.
    pub voters: Vec<ServerId>,
    /// How many may fail, whichever they are: now, and then.
    pub failures: (usize, usize),
    /// Which part of the time the cluster works: now, and then.
    pub availability: (f64, f64),
}

/// The better voters: an odd number of them. `others` could join, the first ones first;
/// `goes` is who would leave. `down` is the part of the time in which each server is down.
pub fn advice(
    members: &Members,
    others: &[ServerId],
    goes: Option<ServerId>,
    down: f64,
) -> Option<Advice> {
    let now = members.voters();
    // Whoever chose something else than majorities knows why.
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
