//! Caches the results that the quorum lab displays, such as how many failures a cluster tolerates.
//! The time to compute them grows exponentially with the number of voters.

use std::cell::RefCell;

use raftworks_sim::{Configuration, ServerId};

use crate::quorum::membership_plan::{ChangeStrategy, MembershipStep, PlanError, plan};
use crate::quorum::state::{ClusterState, FaultTolerance, Outage};
use crate::quorum::tolerance::{QuorumSystem, TooManyVoters};

/// Cache of the most recent quorum system, fault tolerance and membership plan. It is safe to
/// discard at any time.
#[derive(Default)]
pub struct QuorumCache {
    quorums: RefCell<Option<(Configuration, QuorumSystem)>>,
    fault_tolerance: RefCell<Option<(ClusterState, Assessment)>>,
    steps: RefCell<Option<(PlanKey, PlanResult)>>,
}

type Assessment = Result<FaultTolerance, Outage>;
/// Inputs of a membership plan: configuration, target voters, strategy and cluster state.
type PlanKey = (Configuration, Vec<ServerId>, ChangeStrategy, ClusterState);
type PlanResult = Result<Vec<MembershipStep>, PlanError>;

impl QuorumCache {
    /// Returns the cluster's fault tolerance, recomputing it only if the configuration or
    /// the state has changed.
    pub(super) fn fault_tolerance(
        &self,
        configuration: &Configuration,
        state: &ClusterState,
    ) -> Result<Assessment, TooManyVoters> {
        let mut cached = self.quorums.borrow_mut();
        if cached.as_ref().is_none_or(|(of, _)| of != configuration) {
            let quorums = QuorumSystem::of(configuration)?;
            *cached = Some((configuration.clone(), quorums));
            *self.fault_tolerance.borrow_mut() = None;
        }
        let Some((_, quorums)) = &*cached else {
            return Err(TooManyVoters(0));
        };
        let mut last = self.fault_tolerance.borrow_mut();
        let hit = last.take().filter(|(before, _)| before == state);
        let (_, tolerance) =
            last.insert(hit.unwrap_or_else(|| (state.clone(), state.assess(quorums))));
        Ok(tolerance.clone())
    }

    /// Returns the membership plan for `key`. `failure_probability` is not part of the cache key,
    /// so it must be the same in every call.
    pub(super) fn steps(&self, key: PlanKey, failure_probability: f64) -> PlanResult {
        let mut cached = self.steps.borrow_mut();
        let hit = cached.take().filter(|(before, _)| *before == key);
        let (_, steps) = cached.insert(hit.unwrap_or_else(|| {
            let (from, to, strategy, state) = &key;
            let steps = plan(from, to, *strategy, state, failure_probability);
            (key, steps)
        }));
        steps.clone()
    }
}
