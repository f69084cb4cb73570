//! Counts how often the faults of a scenario take effect, and how often they find no server.
//!
//! `at 200ms crash leader` is skipped in each run that has no leader yet. If that is every run, a
//! search has not tested the crash at all.

use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, Attack, ClockFault, ClusterSettings, DiskFault, EventKind, Fault, LinkChange, ServerId,
    SkipReason,
};

/// The results of one step that injects a fault. A repeating step can have several.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct FaultStep {
    /// The position among the scenario's steps. Unlike the line, it does not depend on comments.
    pub index: usize,
    /// The line in the scenario's text.
    pub line: u32,
    /// The number of times that the fault took effect.
    pub applied: u64,
    /// The number of times that it was skipped because a selector matched no server.
    pub skipped: u64,
}

/// The results of the faults that one run of a scenario has reached.
#[derive(Clone, PartialEq, Eq, Debug, Default)]
pub struct FaultSteps {
    /// Sorted by index.
    steps: Vec<FaultStep>,
}

impl FaultSteps {
    /// Inspects the cluster after an event.
    pub fn observe(&mut self, world: &ScenarioWorld) {
        let Some(index) = world.acting_step() else {
            return;
        };
        let EventKind::Acted {
            action,
            groups,
            skipped,
            ..
        } = &world.event().kind
        else {
            return;
        };
        if !is_fault(action, &world.scenario().cluster) {
            return;
        }

        let line = world.extended_scenario().steps[index].line;
        match skipped {
            None => self.step_mut(index, line).applied += 1,
            Some(reason) if matched_no_server(action, groups, reason) => {
                self.step_mut(index, line).skipped += 1;
            }
            Some(_) => {}
        }
    }

    /// Returns the steps that took effect or matched no server, in the order of the scenario.
    pub fn steps(&self) -> &[FaultStep] {
        &self.steps
    }

    /// Returns the number of times that a fault was skipped because it matched no server.
    pub fn skipped(&self) -> u64 {
        self.steps.iter().map(|step| step.skipped).sum()
    }

    fn step_mut(&mut self, index: usize, line: u32) -> &mut FaultStep {
        let position = self.steps.partition_point(|step| step.index < index);
        if self.steps.get(position).map(|step| step.index) != Some(index) {
            let step = FaultStep {
                index,
                line,
                applied: 0,
                skipped: 0,
            };
            self.steps.insert(position, step);
        }
        &mut self.steps[position]
    }
}

fn matched_no_server(action: &Action, groups: &[Vec<ServerId>], reason: &SkipReason) -> bool {
    match (action, reason) {
        (_, SkipReason::NoMatch(_) | SkipReason::NoSuchServer(_)) => true,
        // An empty `rest` is no error, but it can leave a partition with a single side.
        (Action::Partition(..), SkipReason::NothingToDo) => {
            let sides = groups.iter().filter(|group| !group.is_empty()).count();
            sides == 1 && groups.len() > 1
        }
        _ => false,
    }
}

/// Returns whether `action` injects a fault or attacks the cluster. Repairs, and the requests of
/// clients and operators, do not. A latency is repaired by returning to the `initial` one.
fn is_fault(action: &Action, initial: &ClusterSettings) -> bool {
    match action {
        Action::Crash(_)
        | Action::Pause(_)
        | Action::TimeOut(_)
        | Action::Campaign(_)
        | Action::Wipe(_)
        | Action::Cut { .. }
        | Action::Partition(..)
        | Action::Drop(_)
        | Action::Duplicate(_)
        | Action::Hold(_) => true,
        Action::SetLink { change, .. } => degrades_link(change, initial),
        Action::Fault(fault) => is_injection(fault, initial),
        Action::Attack(attack) => !matches!(attack, Attack::Release(_) | Attack::RenewKeys),

        Action::Restart(_)
        | Action::Resume(_)
        | Action::Restore { .. }
        | Action::Release(_)
        | Action::Heal
        | Action::Settle
        | Action::SettleAll
        | Action::Readmit(_)
        | Action::Write { .. }
        | Action::WriteOnce { .. }
        | Action::Read { .. }
        | Action::ReadOnce { .. }
        | Action::Submit { .. }
        | Action::CompareAndSet { .. }
        | Action::SendAgain { .. }
        | Action::Abandon(_)
        | Action::StopRetrying
        | Action::Load(_)
        | Action::Transfer { .. }
        | Action::Snapshot(_)
        | Action::Switch(_)
        | Action::Change { .. }
        | Action::AddServer
        | Action::ForceMembers { .. }
        | Action::TakeOver => false,
    }
}

fn is_injection(fault: &Fault, initial: &ClusterSettings) -> bool {
    match fault {
        Fault::Clog { .. }
        | Fault::Flap { .. }
        | Fault::Shape(_)
        | Fault::Delay(..)
        | Fault::Crash { .. }
        | Fault::PauseApply(_)
        | Fault::RollBack(_) => true,
        Fault::Slow { us, .. } => *us > 0,
        Fault::Stall(_, stall) => stall.duration_us > 0,
        Fault::Disk { fault, .. } => {
            *fault != DiskFault::Healthy && *fault != DiskFault::Latency(initial.disk)
        }
        Fault::Clock { fault, .. } => !matches!(fault, ClockFault::Reset | ClockFault::Rate(1_000)),
        Fault::Unclog { .. } | Fault::Deliver(_) | Fault::ResumeApply(_) | Fault::Backup(_) => {
            false
        }
    }
}

/// Returns whether `change` sets a parameter to a value that is neither off nor the `initial` one.
fn degrades_link(change: &LinkChange, initial: &ClusterSettings) -> bool {
    let link = &initial.link;
    let straggler_ppm = change.stragglers.map(|(ppm, _)| ppm);

    change.latency.is_some_and(|new| new != link.latency)
        || degrades(change.loss_ppm, link.loss_ppm)
        || degrades(change.duplicate_ppm, link.duplicate_ppm)
        || degrades(change.corrupt_ppm, link.corrupt_ppm)
        || degrades(change.jitter_us, link.jitter_us)
        || degrades(straggler_ppm, link.straggler_ppm)
        || degrades(change.bandwidth, link.bandwidth)
        || degrades(change.capacity, link.capacity)
}

fn degrades<T: Copy + Default + PartialEq>(new: Option<T>, initial: T) -> bool {
    new.is_some_and(|new| new != T::default() && new != initial)
}
