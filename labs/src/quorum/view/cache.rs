//! What takes long to find out, and stays the same until something changes.

use std::cell::RefCell;

use crate::quorum::plan::{NoWay, Step, Way, plan};
use crate::quorum::tolerance::{Outlook, Quorums, Reach, TooMany};
use raftworks_sim::{Configuration, ServerId, World};

/// What is known of the cluster that is looked at. It may be thrown away at any time.
#[derive(Default)]
pub struct Known {
    quorums: RefCell<Option<(Configuration, Quorums)>>,
    outlook: RefCell<Option<(Reach, Outlook)>>,
    steps: RefCell<Option<(Trip, Steps)>>,
}

/// From where to where, how, and who leads.
type Trip = (Configuration, Vec<ServerId>, Way, Option<ServerId>);
type Steps = Result<Vec<Step>, NoWay>;

impl Known {
    /// How a cluster stands.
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

    /// The steps to other members.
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
