//! Simulates a permanent loss of quorum: an outage, after which an operator forces a configuration
//! of the survivors.

use raftworks_core::Time;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{Action, DiskFault, Fault, MemberSettings, Selector};

use super::{FaultInjector, Task};
use crate::swarm::faults::select;
use crate::swarm::membership;

/// Share of the runs that attempt a permanent loss of quorum, among those that may.
const QUORUM_LOSS_RUNS_PERCENT: u64 = 5;

impl FaultInjector {
    /// For some seeds, plans a permanent loss of quorum before `until`.
    pub(in crate::swarm) fn plan_loss_of_quorum(&mut self, until: Time) {
        if self.rng.percent(QUORUM_LOSS_RUNS_PERCENT) {
            let time = Time(self.rng.between(until.0 / 4, until.0));
            self.plan(time, Task::Outage);
        }
    }

    /// Restarts all servers, so that `newest` selects the most up-to-date log on any disk.
    pub(super) fn start_outage(&mut self, now: Time) {
        self.ready.extend([
            Action::Crash(Selector::All),
            Action::Fault(Fault::Disk {
                target: Selector::All,
                fault: DiskFault::Healthy,
            }),
            Action::Restart(Selector::All),
        ]);
        // Unlike `plan`, this puts the task ahead of the others that are due.
        self.agenda.push((now, Task::Force));
    }

    /// Tries to force a configuration of some survivors on one of them, and to crash the lost
    /// servers.
    pub(super) fn force_configuration(&mut self, world: &ScenarioWorld) {
        // The newest log may be lost, or on a survivor that the operator cannot reach.
        let newest = world.resolve(&Selector::Newest);
        let candidates = if self.rng.percent(50) {
            &newest
        } else {
            &self.servers
        };
        let Some(chosen) = self.rng.pick(candidates) else {
            return;
        };
        let Some(survivors) = membership::survivors(&mut self.rng, world, chosen) else {
            return;
        };

        self.may_lose_entries = !newest.contains(&chosen);
        let mut lost = std::mem::replace(&mut self.servers, survivors.clone());
        lost.retain(|id| !survivors.contains(id));

        let members = MemberSettings {
            voters: survivors,
            ..MemberSettings::default()
        };
        let on = chosen.into();
        self.ready.push_back(Action::ForceMembers { members, on });
        self.ready.push_back(Action::Crash(select(&lost)));

        // The lost servers must never return.
        for (_, task) in &mut self.agenda {
            if let Task::Repair(actions, _) = task {
                actions.retain(|action| !matches!(action, Action::Restart(_)));
            }
        }
    }
}
