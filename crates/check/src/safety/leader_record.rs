//! Tracks a leader's followers, in order to validate its match and next indexes (I16).

use raftworks_core::{Index, Mode, ServerId, Term};
use raftworks_sim::FollowerProgress;

/// A leader's replication progress for one follower.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(crate) struct ObservedProgress {
    /// Id of the follower.
    pub(crate) id: ServerId,
    /// Highest index that the leader considers replicated on the follower.
    pub(crate) match_index: Index,
    /// Index of the next entry to send.
    pub(crate) next_index: Index,
    /// Whether the follower has lost entries that it had acknowledged, which voids those
    /// acknowledgments.
    pub(crate) regressed: bool,
}

impl From<&FollowerProgress> for ObservedProgress {
    #[inline]
    fn from(progress: &FollowerProgress) -> ObservedProgress {
        ObservedProgress {
            id: progress.id,
            match_index: progress.match_index,
            next_index: progress.next_index,
            regressed: progress.mode == Mode::Regressed,
        }
    }
}

/// Acknowledgments sent to a leader during its term, used to validate its match indexes.
///
/// The followers are observed in *passes*: `begin_pass`, then `observe_progress` for each follower
/// that the leader tracks. A follower that misses a pass counts as removed.
#[derive(Clone, Debug)]
pub(super) struct LeaderRecord {
    pub(super) term: Term,
    /// State of each follower, indexed by server id minus one.
    followers: Vec<FollowerRecord>,
    /// Number of the current pass over the followers. It starts at 1 so that a follower that was
    /// never seen does not count as seen in the previous pass.
    pass: u64,
}

#[derive(Clone, Copy, Debug, Default)]
struct FollowerRecord {
    /// Highest index that the follower has truthfully acknowledged.
    acknowledged: Index,
    /// Match index at the last observation.
    matched: Index,
    /// Pass in which that observation was made.
    last_pass: u64,
}

/// Result of checking a leader's progress for one follower (I16).
#[derive(Clone, Copy, Debug)]
pub(super) struct ProgressCheck {
    pub(super) progress: ObservedProgress,
    pub(super) acknowledged: Index,
    /// Match index at the previous observation, or 0 if it was allowed to restart.
    pub(super) previous_match_index: Index,
    /// Whether the follower has truthfully acknowledged at least the match index.
    pub(super) truthful: bool,
    /// Whether the match index did not decrease, or was allowed to.
    pub(super) monotonic: bool,
    /// Whether the next index is above the match index and at most the given maximum.
    pub(super) in_range: bool,
}

impl LeaderRecord {
    pub(super) fn new(servers: usize) -> LeaderRecord {
        LeaderRecord {
            term: Term(0),
            followers: vec![FollowerRecord::default(); servers],
            pass: 1,
        }
    }

    pub(super) fn add_follower(&mut self) {
        self.followers.push(FollowerRecord::default());
    }

    /// Resets the state for a new term of leadership.
    pub(super) fn begin(&mut self, term: Term) {
        self.term = term;
        self.pass = 1;
        self.followers.fill(FollowerRecord::default());
    }

    /// Records that a follower truthfully acknowledged the log up to `index`.
    pub(super) fn acknowledge(&mut self, follower: usize, index: Index) {
        let acknowledged = &mut self.followers[follower].acknowledged;
        *acknowledged = index.max(*acknowledged);
    }

    pub(super) fn begin_pass(&mut self) {
        self.pass += 1;
    }

    /// Records the leader's progress for one follower, and compares it with the previous pass.
    /// Returns `None` if the id is not in the cluster.
    #[inline]
    pub(super) fn observe_progress(
        &mut self,
        progress: ObservedProgress,
        max_next_index: Index,
    ) -> Option<ProgressCheck> {
        let slot = (progress.id.0 as usize).checked_sub(1)?;
        let follower = self.followers.get_mut(slot)?;

        // The match index may restart if the follower lost its disk, or was removed and added
        // again.
        let restarted = progress.regressed || follower.last_pass + 1 != self.pass;
        let previous_match_index = if restarted {
            Index::ZERO
        } else {
            follower.matched
        };
        follower.matched = progress.match_index;
        follower.last_pass = self.pass;

        Some(ProgressCheck {
            progress,
            acknowledged: follower.acknowledged,
            previous_match_index,
            truthful: progress.match_index <= follower.acknowledged,
            monotonic: progress.match_index >= previous_match_index,
            in_range: progress.next_index > progress.match_index
                && progress.next_index <= max_next_index,
        })
    }
}
