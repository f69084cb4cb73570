//! What can be done to the whole cluster: its links, who hears whom, all timers, all
//! disks and clocks, and what is so from the start.

use raftworks_sim::{Action, ClockFault, Fault, Host, Run, Selector, ServerId, Shape, World};

use super::super::settings::members;
use super::{Consequence, Control, ControlId, Effect, Group, Topic, group, link, server, setup};

pub(super) fn groups(run: &Run) -> Vec<Group> {
    let world = run.world();
    let all = Selector::All;
    let links = link::settings(world, &link::all(world));
    vec![
        group(Some(Topic::Partitions), true, partitions(world)),
        group(Some(Topic::Network), true, links),
        group(Some(Topic::Timers), false, timers(world)),
        group(Some(Topic::Disk), false, server::disks(world, &all)),
        group(Some(Topic::Clock), false, server::clocks(world, &all)),
        group(Some(Topic::Setup), false, setup::controls(run)),
    ]
}

/// Who hears whom.
fn partitions(world: &World) -> Vec<Control> {
    use Selector::{All, Leader, Majority, Newest, Rest};
    let led = world.leader().is_some();
    let of_leader = |id, action: Action| Control::button(id, action).only_if(led);
    let cut = |from, to| Action::Cut { from, to };
    let shape = |id, shape| Control::button(id, Action::Fault(Fault::Shape(shape)));
    let flaps = Action::Fault(Fault::Flap {
        from: Leader,
        to: All,
        rhythm: link::RHYTHM,
    });
    let majority = Action::Partition(vec![vec![Majority], vec![Rest]]);
    vec![
        of_leader(ControlId::IsolateLeader, server::isolate(Leader)),
        of_leader(ControlId::LeaderMute, cut(Leader, All)),
        of_leader(ControlId::LeaderDeaf, cut(All, Leader)),
        of_leader(ControlId::LeaderFlaps, flaps),
        Control::button(ControlId::Majority, majority),
        shape(ControlId::Bridge, Shape::Bridge(Newest)),
        shape(ControlId::Ring, Shape::Ring),
        shape(ControlId::Chain, Shape::Chain),
        Control::button(ControlId::HealAll, Action::Heal).with_consequence(reach(world)),
    ]
}

/// Whether the leader still reaches enough voters, both ways.
fn reach(world: &World) -> Consequence {
    let view = members(world);
    let needs = view.quorums.commit;
    let Some(host) = view.leader.and_then(|leader| world.host(leader)) else {
        return Consequence::NobodyLeads;
    };
    let (leader, configuration) = (host.id(), host.node().configuration());
    let open = |from: ServerId, to: ServerId| {
        let link = world.link(from, to);
        link.is_some_and(|link| !link.cut && !link.clogged)
    };
    let hears = |host: &&Host| {
        let id = host.id();
        let both = id == leader || (open(leader, id) && open(id, leader));
        both && host.is_up() && !host.is_paused() && configuration.is_voter(id)
    };
    Consequence::Reach {
        leader: leader.0,
        reaches: world.hosts().iter().filter(hears).count(),
        needs,
    }
}

/// Election timeouts that end together, or far apart: clocks jump.
fn timers(world: &World) -> Vec<Control> {
    let mut waiting: Vec<(ServerId, u64)> = world
        .hosts()
        .iter()
        .filter_map(|host| left_us(world, host))
        .collect();
    waiting.sort_by_key(|&(id, left_us)| (left_us, id));
    let (Some(&(_, first_us)), Some(&(_, last_us))) = (waiting.first(), waiting.last()) else {
        return Vec::new();
    };
    let count = waiting.len() as u64;
    let together = jumps(&waiting, |_| first_us);
    let apart = jumps(&waiting, |place| last_us * (place + 1) / count);
    vec![
        Control::button(ControlId::TimersTogether, together),
        Control::button(ControlId::TimersApart, apart),
        Control::button(ControlId::AllStartElection, Action::Campaign(Selector::All)),
    ]
}

/// How long a server still waits before it starts an election.
fn left_us(world: &World, host: &Host) -> Option<(ServerId, u64)> {
    let waits = host.is_up() && !host.is_paused() && !host.leads();
    let timer = host.node().timer().filter(|_| waits)?;
    let now = host.clock().shows(world.now());
    Some((host.id(), timer.0.saturating_sub(now.0)))
}

/// How clocks must jump, so that each server waits as long as it should.
fn jumps(waiting: &[(ServerId, u64)], wanted_us: impl Fn(u64) -> u64) -> Effect {
    let jump = |(&(id, left_us), place): (&(ServerId, u64), u64)| {
        let wanted_us = wanted_us(place);
        let by_us = left_us.abs_diff(wanted_us);
        let fault = match left_us.cmp(&wanted_us) {
            std::cmp::Ordering::Equal => return None,
            std::cmp::Ordering::Greater => ClockFault::Ahead(by_us),
            std::cmp::Ordering::Less => ClockFault::Back(by_us),
        };
        let who = Selector::Server(id);
        Some(Action::Fault(Fault::Clock { who, fault }))
    };
    Effect::Act(waiting.iter().zip(0..).filter_map(jump).collect())
}
