//! Memoizes the quorum lab's analyses, whose cost is exponential in the number of voters.

use std::cell::RefCell;

use crate::quorum::plan::{NoWay, Step, Way, plan};
use crate::quorum::tolerance::{Outlook, Quorums, Reach, TooMany};
use raftworks_sim::{Configuration, ServerId, World};

/// Cache of the most recent quorum system, fault tolerance and membership plan. It is safe to
/// discard at any time.
#[derive(Default)]
pub struct Known {
    quorums: RefCell<Option<(Configuration, Quorums)>>,
    outlook: RefCell<Option<(Reach, Outlook)>>,
    steps: RefCell<Option<(Trip, Steps)>>,
}

/// Inputs of a membership plan: configuration, target voters, strategy and leader.
type Trip = (Configuration, Vec<ServerId>, Way, Option<ServerId>);
type Steps = Result<Vec<Step>, NoWay>;

impl Known {
    /// Returns the cluster's fault tolerance, recomputing it only if the configuration or
    /// connectivity has changed.
    pub(super) fn outlook(
        &self,
        configuration: &Configuration,
        world: &World,
    ) -> Result<Outlook, TooMany> {
        let mut known = self.quorums.borrow_mut();
        if known.as_ref().is_none_or(|(of, _)| of != configuration) {
            let quorums = Quorums::of(configuration)?;
            *known = Some((configuration.clone(), quorums));
            *self.outlook.borrow_mut() = None;
        }
        let Some((_, quorums)) = &*known else {
            return Err(TooMany(0));
        };
        let reach = quorums.reach(world);
        let mut last = self.outlook.borrow_mut();
        let same = last.take().filter(|(before, _)| *before == reach);
        let (_, outlook) = last.insert(same.unwrap_or_else(|| {
            let outlook = quorums.outlook(&reach);
            (reach, outlook)
        }));
        Ok(outlook.clone())
    }

    /// Returns the membership plan for `key`. `failure_probability` is not part of the cache key,
    /// so it must be the same in every call.
    pub(super) fn steps(&self, asked: Trip, down: f64) -> Steps {
        let mut known = self.steps.borrow_mut();
        let same = known.take().filter(|(before, _)| *before == asked);
        let (_, steps) = known.insert(same.unwrap_or_else(|| {
            let (from, to, way, leader) = &asked;
            let steps = plan(from, to, *way, *leader, down);
            (asked, steps)
        }));
        steps.clone()
    }
}
