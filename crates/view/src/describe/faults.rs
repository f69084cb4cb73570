//! Describes the faults of links, servers, disks and clocks in words.

use std::fmt::Display;

use raftworks_sim::notation::Percent;
use raftworks_sim::{
    Action, ClockFault, DelayDistribution, DiskFault, DistributionShape, Fault, LinkChange,
    Selector, Topology,
};

use super::names::message;
use crate::i18n::{duration, join};
use crate::t;

const PPM_PER_PERMILLE: u32 = 1_000;

/// Returns the selectors of a fault: its servers, or the two ends of its links.
pub(super) fn fault_targets(fault: &Fault) -> [Option<&Selector>; 2] {
    match fault {
        Fault::Clog { from, to } | Fault::Unclog { from, to } | Fault::Flap { from, to, .. } => {
            [Some(from), Some(to)]
        }
        Fault::Shape(Topology::Bridge(target))
        | Fault::Crash { target, .. }
        | Fault::Slow { target, .. }
        | Fault::PauseApply(target)
        | Fault::ResumeApply(target)
        | Fault::Stall(target, _)
        | Fault::Backup(target)
        | Fault::RollBack(target)
        | Fault::Disk { target, .. }
        | Fault::Clock { target, .. } => [Some(target), None],
        Fault::Shape(_) | Fault::Delay(..) | Fault::Deliver(_) => [None, None],
    }
}

/// Describes an action on the links along `route`, such as "from S1 to S2". Returns
/// `None` for any other action.
pub(super) fn link_action_text(action: &Action, route: &str) -> Option<String> {
    Some(match action {
        Action::Cut { .. } => t!("action-cut", route),
        Action::Restore { .. } => t!("action-restore", route),
        Action::SetLink { change, .. } => {
            t!("action-set-link", route, change = link_change(change))
        }
        Action::Fault(Fault::Clog { .. }) => t!("fault-clog", route),
        Action::Fault(Fault::Unclog { .. }) => t!("fault-unclog", route),
        Action::Fault(Fault::Flap { duty_cycle, .. }) => {
            let period = duration(duty_cycle.period_us);
            t!("fault-flap", route, period, up = Percent(duty_cycle.up_ppm))
        }
        _ => return None,
    })
}

/// Describes a fault of `servers`, of the network's shape or of one message. The text is empty for
/// a fault of links, which the caller must pass to [`link_action_text`] instead.
pub(super) fn server_fault_text(fault: &Fault, servers: &dyn Display) -> String {
    match fault {
        Fault::Clog { .. } | Fault::Unclog { .. } | Fault::Flap { .. } => String::new(),
        Fault::Shape(Topology::Bridge(_)) => t!("fault-bridge", servers),
        Fault::Shape(Topology::Ring) => t!("fault-ring").to_owned(),
        Fault::Shape(Topology::Chain) => t!("fault-chain").to_owned(),
        Fault::Delay(id, us) => t!("fault-delay", message = message(*id), by = duration(*us)),
        Fault::Deliver(id) => t!("fault-deliver", message = message(*id)),
        Fault::Crash { surviving, .. } if surviving.torn => t!("fault-crash-torn", servers),
        Fault::Crash { .. } => t!("fault-crash-keeping", servers),
        Fault::Slow { us: 0, .. } => t!("fault-slow-off", servers),
        Fault::Slow { us, .. } => t!("fault-slow", servers, by = duration(*us)),
        Fault::PauseApply(_) => t!("fault-pause-apply", servers),
        Fault::ResumeApply(_) => t!("fault-resume-apply", servers),
        Fault::Stall(_, stall) if stall.duration_us == 0 => t!("fault-stall-off", servers),
        Fault::Stall(_, stall) => t!("fault-stall", servers, by = duration(stall.duration_us)),
        Fault::Backup(_) => t!("fault-backup", servers),
        Fault::RollBack(_) => t!("fault-rollback", servers),
        Fault::Disk { fault, .. } => match *fault {
            DiskFault::Latency(latency) => {
                t!("fault-disk-latency", servers, latency = delay(latency))
            }
            DiskFault::Stuck => t!("fault-disk-stuck", servers),
            DiskFault::Full => t!("fault-disk-full", servers),
            DiskFault::Failing => t!("fault-disk-failing", servers),
            DiskFault::Lying => t!("fault-disk-lying", servers),
            DiskFault::Corrupt => t!("fault-disk-corrupt", servers),
            DiskFault::Truncate(index) => t!("fault-disk-truncate", servers, index),
            DiskFault::Healthy => t!("fault-disk-ok", servers),
        },
        Fault::Clock { fault, .. } => match *fault {
            ClockFault::Rate(permille) => {
                t!(
                    "fault-clock-rate",
                    servers,
                    rate = Percent(permille * PPM_PER_PERMILLE)
                )
            }
            ClockFault::Ahead(us) => t!("fault-clock-ahead", servers, by = duration(us)),
            ClockFault::Back(us) => t!("fault-clock-back", servers, by = duration(us)),
            ClockFault::Reset => t!("fault-clock-reset", servers),
        },
    }
}

/// Lists the new settings of a link, as in "latency 5 ms, loss 30%".
pub(super) fn link_change(change: &LinkChange) -> String {
    let parts = [
        change
            .latency
            .map(|latency| t!("fault-link-latency", value = delay(latency))),
        change
            .jitter_us
            .map(|us| t!("fault-link-jitter", value = duration(us))),
        change
            .loss_ppm
            .map(|ppm| t!("fault-link-loss", value = Percent(ppm))),
        change
            .duplicate_ppm
            .map(|ppm| t!("fault-link-duplicate", value = Percent(ppm))),
        change
            .corrupt_ppm
            .map(|ppm| t!("fault-link-corrupt", value = Percent(ppm))),
        change
            .stragglers
            .map(|(ppm, _)| t!("fault-link-stragglers", value = Percent(ppm))),
        change.bandwidth.map(|value| match value {
            0 => t!("fault-link-any-bandwidth").to_owned(),
            _ => t!("fault-link-bandwidth", value),
        }),
        change.capacity.map(|value| match value {
            0 => t!("fault-link-any-capacity").to_owned(),
            _ => t!("fault-link-capacity", value),
        }),
    ];
    join(parts.into_iter().flatten(), ", ")
}

pub(super) fn delay(delay: DelayDistribution) -> String {
    let min = duration(delay.min_us);
    let max = duration(delay.max_us);
    match delay.shape {
        _ if delay.min_us == delay.max_us => min,
        DistributionShape::Uniform => t!("fault-delay-range", min, max),
        DistributionShape::LogNormal => t!("fault-delay-mostly", min, max),
    }
}
