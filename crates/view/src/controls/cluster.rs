//! Defines the buttons and sliders that act on the whole cluster. For example, they let the user
//! partition the network or change the settings of every link, disk or clock at once.

use raftworks_scenario::{Run, ScenarioWorld};
use raftworks_sim::{
    Action, ClockFault, Fault, Host, InFlightPolicy, Selector, ServerId, Topology,
};

use super::{
    Control, ControlEffect, ControlGroup, ControlId, ControlTopic, group, link, server, setup,
};

pub(super) fn groups(run: &Run) -> Vec<ControlGroup> {
    let world = run.world();
    let all = Selector::All;
    let links = link::settings(&link::all(world));
    vec![
        group(Some(ControlTopic::Partitions), true, partitions(world)),
        group(Some(ControlTopic::Network), true, links),
        group(Some(ControlTopic::Timers), false, timers(world)),
        group(Some(ControlTopic::Disk), false, server::disks(world, &all)),
        group(
            Some(ControlTopic::Clock),
            false,
            server::clocks(world, &all),
        ),
        group(Some(ControlTopic::Setup), false, setup::controls(run)),
    ]
}

/// Returns the buttons that partition and heal the network.
fn partitions(world: &ScenarioWorld) -> Vec<Control> {
    use Selector::{All, Leader, Majority, Newest, Rest};
    let has_leader = world.leader().is_some();
    let leader_button = |id, action: Action| Control::button(id, action).enabled_if(has_leader);
    let cut = |from, to| Action::Cut {
        from,
        to,
        in_flight: InFlightPolicy::Drop,
    };
    let shape = |id, shape| Control::button(id, Action::Fault(Fault::Shape(shape)));
    let flaps = Action::Fault(Fault::Flap {
        from: Leader,
        to: All,
        duty_cycle: link::DEFAULT_DUTY_CYCLE,
    });
    let majority = Action::Partition(vec![vec![Majority], vec![Rest]], InFlightPolicy::Drop);
    vec![
        leader_button(ControlId::IsolateLeader, server::isolate(Leader)),
        leader_button(ControlId::CutLeaderOutbound, cut(Leader, All)),
        leader_button(ControlId::CutLeaderInbound, cut(All, Leader)),
        leader_button(ControlId::FlapLeaderLinks, flaps),
        Control::button(ControlId::PartitionMajority, majority),
        shape(ControlId::Bridge, Topology::Bridge(Newest)),
        shape(ControlId::Ring, Topology::Ring),
        shape(ControlId::Chain, Topology::Chain),
        Control::button(ControlId::HealAll, Action::Heal),
    ]
}

/// Returns the buttons that synchronize or stagger the election timers by making clocks jump, and
/// one that starts an election on every server.
fn timers(world: &ScenarioWorld) -> Vec<Control> {
    let mut waiting: Vec<(ServerId, u64)> = world
        .hosts()
        .iter()
        .filter_map(|host| remaining_us(world, host))
        .collect();
    waiting.sort_unstable_by_key(|&(id, remaining_us)| (remaining_us, id));
    let (Some(&(_, first_us)), Some(&(_, last_us))) = (waiting.first(), waiting.last()) else {
        return Vec::new();
    };
    let count = waiting.len() as u64;
    let together = clock_jumps(&waiting, |_| first_us);
    let apart = clock_jumps(&waiting, |index| last_us * (index + 1) / count);
    vec![
        Control::button(ControlId::SynchronizeTimers, together),
        Control::button(ControlId::StaggerTimers, apart),
        Control::button(ControlId::AllStartElection, Action::Campaign(Selector::All)),
    ]
}

/// Returns the server's id and the time left on its election timer, or `None` if that timer is not
/// running.
fn remaining_us(world: &ScenarioWorld, host: &Host) -> Option<(ServerId, u64)> {
    let is_running = host.is_up() && !host.is_paused() && !host.is_leader();
    let timer = host.node().timer().filter(|_| is_running)?;
    let now = host.clock().local_time(world.now());
    Some((host.id(), timer.0.saturating_sub(now.0)))
}

/// Returns the clock jumps that leave the `i`-th server in `waiting` with `target_us(i)` on its
/// election timer.
fn clock_jumps(waiting: &[(ServerId, u64)], target_us: impl Fn(u64) -> u64) -> ControlEffect {
    let jump = |(&(id, remaining_us), index): (&(ServerId, u64), u64)| {
        let target_us = target_us(index);
        let by_us = remaining_us.abs_diff(target_us);
        let fault = match remaining_us.cmp(&target_us) {
            std::cmp::Ordering::Equal => return None,
            std::cmp::Ordering::Greater => ClockFault::Ahead(by_us),
            std::cmp::Ordering::Less => ClockFault::Back(by_us),
        };
        let target = Selector::Server(id);
        Some(Action::Fault(Fault::Clock { target, fault }))
    };
    ControlEffect::Act(waiting.iter().zip(0..).filter_map(jump).collect())
}
