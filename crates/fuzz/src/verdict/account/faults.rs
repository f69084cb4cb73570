//! Tells faults from other actions, and a fault that Raft withstood from one that missed.

use raftworks_sim::{
    Action, Attack, ClockFault, ClusterSettings, DiskFault, FailedPrecondition, Fault, LinkChange,
    ServerId, SkipReason,
};

/// Returns whether a fault that was skipped for `reason` has reached a server, which refused it.
pub(super) fn is_refused_by_raft(reason: &SkipReason) -> bool {
    use FailedPrecondition::{LeaseActive, MayNotLead};

    matches!(
        reason,
        SkipReason::Refused(_) | SkipReason::NotPossible(MayNotLead(_) | LeaseActive(_))
    )
}

pub(super) fn matched_no_server(
    action: &Action,
    groups: &[Vec<ServerId>],
    reason: &SkipReason,
) -> bool {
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
pub(super) fn is_fault(action: &Action, initial: &ClusterSettings) -> bool {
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
