//! The property *Recoverability*: once the faults stop, some server can still win an election and
//! commit its log.

use super::{Bounds, Cluster, Transition};

/// Number of elections that a server may start before it counts as unable to win. The first
/// attempts may only teach it about higher terms.
const MAX_ELECTION_ATTEMPTS: usize = 4;

impl Bounds {
    /// Returns whether some server can win an election and commit its entire log if there are no
    /// further faults. Always true if the check is disabled.
    pub(super) fn is_recoverable(&self, cluster: &Cluster) -> bool {
        let Some(cache) = &self.recoverable else {
            return true;
        };

        // Skip states with pending writes. The state in which they have completed is checked
        // instead.
        if cluster.first_with_pending_write().is_some() {
            return true;
        }

        let keys = cluster.fingerprints();
        if cache.lock().is_ok_and(|cache| cache.contains(&keys)) {
            return true;
        }

        let recovers = (0..cluster.nodes.len()).any(|slot| self.can_lead_recovery(cluster, slot));
        if recovers && let Ok(mut cache) = cache.lock() {
            cache.insert(keys);
        }
        recovers
    }

    /// Returns whether the cluster recovers if all messages in flight are lost and the server at
    /// `first` campaigns before any other.
    fn can_lead_recovery(&self, cluster: &Cluster, first: usize) -> bool {
        let mut trial = cluster.clone();
        trial.network.clear();
        let trial = self.after_campaign(trial, first);
        if trial.has_taken_over(first) {
            return true;
        }

        // A leader that commits its own removal steps down, so a second server may have to campaign.
        (0..trial.nodes.len()).any(|second| {
            self.after_campaign(trial.clone(), second)
                .has_taken_over(second)
        })
    }

    /// Fires only the timer of the server at `slot`, until it has taken over or has used up its
    /// attempts.
    fn after_campaign(&self, mut cluster: Cluster, slot: usize) -> Cluster {
        for _ in 0..MAX_ELECTION_ATTEMPTS {
            self.run_to_quiescence(&mut cluster, Transition::TimeOut(slot));
            if cluster.has_taken_over(slot) {
                break;
            }
        }
        cluster
    }
}

impl Cluster {
    fn has_taken_over(&self, slot: usize) -> bool {
        let server = &self.nodes[slot].server;
        server.is_leader() && server.commit_index() == server.log().last().index
    }
}
