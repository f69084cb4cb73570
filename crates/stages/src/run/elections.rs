//! Decides which servers may start an election.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Host, ServerId};

use super::Runner;
use crate::stage::Stage;

impl Runner<'_> {
    /// Holds back the elections that the scenario or the stage rules out.
    pub(super) fn hold_elections(&self) {
        let select = |is_held: fn(&Self, &Host) -> bool| {
            self.world
                .hosts()
                .iter()
                .filter(|host| is_held(self, host))
                .map(Host::id)
                .collect()
        };
        self.cluster
            .hold_elections(select(Self::is_postponed), select(Self::is_barred));
    }

    /// Returns whether the election timer of `host` waits for the end of the script.
    fn is_postponed(&self, host: &Host) -> bool {
        if self.world.now() < self.plan.starts_at {
            return true;
        }
        // No other server could lead if this one missed its scripted election.
        if self.plan.stage.has_one_leader() && host.id() == ServerId(1) {
            return false;
        }
        self.steps_left > 0
            && self
                .plan
                .scenario
                .is_some_and(|scenario| scenario.is_scripted)
    }

    /// Returns whether an election of `host` could need the rules of a later stage.
    fn is_barred(&self, host: &Host) -> bool {
        if self.plan.stage.has_one_leader() {
            return host.id() != ServerId(1);
        }
        if self.plan.stage != Stage::Repair || !can_reach_newer_log(&self.world, host) {
            return false;
        }

        // Some designs refuse all candidates until their own election timer has fired.
        let goal = self.goal.as_ref();
        !goal.is_some_and(|goal| goal.is_election_overdue(&self.world))
    }
}

/// Returns whether `host` could win a vote that only the election restriction would deny it.
fn can_reach_newer_log(world: &ScenarioWorld, host: &Host) -> bool {
    let last = |host: &Host| {
        let last = host.node().log().last();
        (last.term, last.index)
    };
    let can_reach = |other: &Host| {
        world
            .link(host.id(), other.id())
            .is_some_and(|link| !link.cut)
    };
    world
        .hosts()
        .iter()
        .any(|other| can_reach(other) && last(other) > last(host))
}
