//! Generates the recovery phase that ends a fuzzed scenario.
//!
//! Some seeds heal only a quorum. The others heal the whole cluster, and most of them then inject
//! faults that are never repaired, after enabling the options that are meant to tolerate those
//! faults. The liveness check decides by itself whether progress is guaranteed, so any subset of
//! these steps is a valid test.

use raftworks_core::ServerId;
use raftworks_scenario::ScenarioWorld;
use raftworks_sim::{
    Action, DiskFault, Fault, InFlightPolicy, ResourceLimit, Selector, ServerOverride, Setting,
};

use super::rng::SwarmRng;

/// Longest time from healing to the lasting faults, in microseconds. A new leader usually exists by
/// then.
const MAX_DELAY_US: u64 = 800_000;

#[derive(Clone, Copy)]
enum Plan {
    /// Heals a quorum, and partitions the other servers from it.
    HealQuorum,
    /// Heals a quorum, and allows only one snapshot transfer at a time.
    HealQuorumWithOneSnapshotSlot,
    /// Heals the whole cluster.
    HealAll,
    /// Heals the whole cluster, and then cuts links of a minority.
    PartialConnectivity,
    /// Heals the whole cluster, and then stops the disk of a voter.
    StuckDisk,
    /// Heals the whole cluster, and then crashes, pauses or isolates a server.
    LostServer,
}

/// The plans, each with its relative frequency.
const PLANS: [(Plan, u64); 6] = [
    (Plan::HealQuorum, 2),
    (Plan::HealQuorumWithOneSnapshotSlot, 1),
    (Plan::HealAll, 1),
    (Plan::PartialConnectivity, 2),
    (Plan::StuckDisk, 1),
    (Plan::LostServer, 3),
];

/// The directions in which a link is cut, from the point of view of the victim.
#[derive(Clone, Copy)]
enum Directions {
    Neither,
    Outgoing,
    Incoming,
    Both,
}

#[derive(Clone, Copy)]
enum Loss {
    Crashed,
    Paused,
    Isolated,
}

/// Generates the recovery phase, which starts at `start_us` and injects its faults within as much
/// time again. Returns `(time_us, action)` pairs in order.
pub(super) fn steps(
    rng: &mut SwarmRng,
    world: &ScenarioWorld,
    start_us: u64,
) -> Vec<(u64, Action)> {
    let options = &world.settings().options;
    // A follower can receive new snapshots faster than it loads them. That is an overload, not a
    // bug.
    let may_starve = options.snapshot_every.is_some() && options.apply_latency.load_us > 0;

    let mut steps = Vec::new();
    if may_starve {
        steps.push((start_us, Action::Switch(Setting::Load(0))));
    }
    steps.extend(heal(rng, world, start_us));
    steps
}

fn heal(rng: &mut SwarmRng, world: &ScenarioWorld, start_us: u64) -> Vec<(u64, Action)> {
    let voters = world.resolve(&Selector::Voters);
    let plan = choose_plan(rng, world, voters.len());
    let mut generator = LastingFaults {
        rng,
        servers: world.settings().servers,
        voters,
    };

    let (options, faults) = match plan {
        Plan::HealQuorum => return heal_quorum(world, start_us),
        // The servers that stay faulty must not occupy the only slot for snapshot transfers.
        Plan::HealQuorumWithOneSnapshotSlot => {
            let one_slot = Action::Switch(Setting::Limit(ResourceLimit::Snapshots, 1));
            return [vec![(start_us, one_slot)], heal_quorum(world, start_us)].concat();
        }
        Plan::HealAll => (Vec::new(), Vec::new()),
        Plan::PartialConnectivity => (
            vec![Setting::PreVote(true), Setting::CheckQuorum(true)],
            generator.partial_connectivity(),
        ),
        Plan::StuckDisk => (Vec::new(), generator.stuck_disk()),
        Plan::LostServer => (Vec::new(), generator.lost_server()),
    };

    let max_delay_us = MAX_DELAY_US.min(start_us);
    let faults_us = start_us + generator.rng.choose([0, max_delay_us / 2, max_delay_us]);
    options
        .into_iter()
        .map(Action::Switch)
        .chain([Action::SettleAll])
        .map(|action| (start_us, action))
        .chain(faults.into_iter().map(|action| (faults_us, action)))
        .collect()
}

fn choose_plan(rng: &mut SwarmRng, world: &ScenarioWorld, voters: usize) -> Plan {
    let is_forced = world
        .hosts()
        .iter()
        .any(|host| host.node().configuration().locked_out().next().is_some());

    match rng.weighted(&PLANS) {
        plan @ (Plan::HealQuorum | Plan::HealQuorumWithOneSnapshotSlot) => plan,
        // Healing the whole cluster would bring back the servers that were declared lost.
        _ if is_forced => Plan::HealQuorum,
        // A smaller cluster tolerates no fault.
        _ if voters < 3 => Plan::HealAll,
        plan => plan,
    }
}

fn heal_quorum(world: &ScenarioWorld, start_us: u64) -> Vec<(u64, Action)> {
    // A membership change can leave too few voters that may campaign. If so, let all servers
    // campaign.
    let mut passive = Vec::new();
    if world.choose_healed_quorum().is_err() {
        passive = world.resolve(&Selector::All);
        passive.retain(|&id| !world.settings().server_config(id).campaigns);
    }

    let enable = |id| Action::Switch(Setting::Override(id, ServerOverride::Campaign(true)));
    let actions = passive.into_iter().map(enable).chain([Action::Settle]);
    actions.map(|action| (start_us, action)).collect()
}

fn cut(from: Selector, to: Selector) -> Action {
    Action::Cut {
        from,
        to,
        in_flight: InFlightPolicy::Deliver,
    }
}

struct LastingFaults<'a> {
    rng: &'a mut SwarmRng,
    servers: u64,
    voters: Vec<ServerId>,
}

impl LastingFaults<'_> {
    /// Cuts random links of a minority of the voters, in one or both directions.
    fn partial_connectivity(&mut self) -> Vec<Action> {
        use Directions::{Both, Incoming, Neither, Outgoing};

        let largest_minority = (self.voters.len() as u64 - 1) / 2;
        let mut cuts = Vec::new();
        for _ in 0..self.rng.between(1, largest_minority) {
            let victim = self.target();
            // Use one kind of cut for most links, so that a server often loses a whole direction.
            let usual = self.rng.choose([Outgoing, Incoming, Both]);
            for peer in (1..=self.servers).map(|id| Selector::Server(ServerId(id))) {
                let directions = if self.flip_coin() {
                    usual
                } else {
                    self.rng.choose([Neither, Outgoing, Incoming, Both])
                };

                if matches!(directions, Outgoing | Both) {
                    cuts.push(cut(victim.clone(), peer.clone()));
                }
                if matches!(directions, Incoming | Both) {
                    cuts.push(cut(peer, victim.clone()));
                }
            }
        }
        cuts
    }

    /// Makes the disk of a random voter stuck. Progress is guaranteed if that voter is a follower.
    fn stuck_disk(&mut self) -> Vec<Action> {
        let target = self.voter();
        let fault = DiskFault::Stuck;
        self.with_transfer(target.clone(), Action::Fault(Fault::Disk { target, fault }))
    }

    fn lost_server(&mut self) -> Vec<Action> {
        let target = self.target();
        let fault = match self
            .rng
            .choose([Loss::Crashed, Loss::Paused, Loss::Isolated])
        {
            Loss::Crashed => Action::Crash(target.clone()),
            Loss::Paused => Action::Pause(target.clone()),
            Loss::Isolated => Action::Partition(
                vec![vec![target.clone()], vec![Selector::Rest]],
                InFlightPolicy::Deliver,
            ),
        };
        self.with_transfer(target, fault)
    }

    /// Returns `fault`, sometimes followed by a leadership transfer to its victim.
    fn with_transfer(&mut self, to: Selector, fault: Action) -> Vec<Action> {
        // The leader cannot transfer leadership to itself.
        if to != Selector::Leader && self.flip_coin() {
            return vec![fault, Action::Transfer { to, by: None }];
        }
        vec![fault]
    }

    /// Picks the leader, where a fault has the most effect, or a random voter.
    fn target(&mut self) -> Selector {
        if self.flip_coin() {
            return Selector::Leader;
        }
        self.voter()
    }

    fn voter(&mut self) -> Selector {
        let voter = self.rng.pick(&self.voters);
        Selector::Server(voter.expect("lasting faults are planned only with three or more voters"))
    }

    fn flip_coin(&mut self) -> bool {
        self.rng.choose([true, false])
    }
}
