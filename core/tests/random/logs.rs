//! Property tests for repairing a randomly diverged log and for computing the quorum index.

use proptest::prelude::*;
use raftworks_core::{Configuration, Index, ServerId};

use crate::common::cluster::Cluster;
use crate::common::terms;
use crate::random::cases;

/// Returns non-decreasing terms: starting from `start`, each is `step * width` above the previous.
fn rising_terms(start: u64, width: u64, steps: &[u64]) -> Vec<u64> {
    let term = |term: &mut u64, step: &u64| {
        *term += step * width;
        Some(*term)
    };
    steps.iter().scan(start, term).collect()
}

fn distinct(terms: &[u64]) -> usize {
    let mut terms = terms.to_vec();
    terms.dedup();
    terms.len()
}

fn steps(length: usize) -> impl Strategy<Value = Vec<u64>> {
    prop::collection::vec(0..=2_u64, 0..length)
}

proptest! {
    #![proptest_config(cases(256))]

    /// §5.3: repairing a follower costs at most one rejection per conflicting term, plus one if its
    /// log is too short.
    #[test]
    fn follower_converges_with_one_rejection_per_term(
        (shared, ours, theirs) in (steps(12), steps(12), steps(90))
    ) {
        // After the common prefix, the leader's terms are odd and the follower's are even. A term
        // has only one leader, so the diverging suffixes must not share one.
        let shared = rising_terms(1, 2, &shared);
        let top = shared.last().copied().unwrap_or(1);
        let leader = [shared.clone(), rising_terms(top + 2, 2, &ours)].concat();
        let differing = rising_terms(top + 1, 2, &theirs);
        let follower = [shared, differing.clone()].concat();

        let term = leader.iter().chain(&follower).max().copied().unwrap_or(0);
        let mut cluster = Cluster::new(term, &[&leader, &follower, &leader], |_| {});
        cluster.campaign_until(1, term + 1, &[1, 3]);
        for _ in 0..3 {
            cluster.heartbeat_among(1, &[1, 2]);
        }

        let expected = [leader, vec![term + 1]].concat();
        prop_assert_eq!(terms(&cluster.host(2).server), expected);
        let rejections = cluster.rejections_from(2);
        prop_assert!(rejections <= distinct(&differing) + 1, "{} questions", rejections);
    }

    /// §5.3, known bug R11: the quorum index is the highest index that every member of some
    /// majority has reached.
    #[test]
    fn the_majority_index_is_that_of_the_best_majority(
        reached in prop::collection::vec(0..6_u64, 1..=7)
    ) {
        let size = reached.len();
        let voters = (1..=size as u64).map(ServerId).collect();
        let configuration = Configuration::new(voters).expect("a configuration");

        let majorities = (0_u32..1 << size).filter(|set| set.count_ones() as usize * 2 > size);
        let together = |set: u32| (0..size).filter(|i| set >> i & 1 == 1).map(|i| reached[i]).min();
        let best = majorities.filter_map(together).max().expect("all are a majority");

        let index = configuration.quorum_index(|id| Index(reached[id.0 as usize - 1]));
        prop_assert_eq!(index, Index(best));
    }
}
