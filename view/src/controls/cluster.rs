//! Cluster-wide controls: partitions, links, election timers, disks, clocks and the initial setup.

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

/// Returns the buttons that partition and heal the network.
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

/// Counts the running voters that have a two-way link to the leader, for comparison with the commit
/// quorum.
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

/// Returns the buttons that synchronize or stagger the election timers by making clocks jump, and
/// one that starts an election on every server.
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

/// Returns the server's id and the time left on its election timer, or `None` if that timer is not
/// running.
fn left_us(world: &World, host: &Host) -> Option<(ServerId, u64)> {
    let waits = host.is_up() && !host.is_paused() && !host.leads();
    let timer = host.node().timer().filter(|_| waits)?;
    let now = host.clock().shows(world.now());
    Some((host.id(), timer.0.saturating_sub(now.0)))
}

/// Returns the clock jumps that leave the `i`-th server in `waiting` with `target_us(i)` on its
/// election timer.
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
