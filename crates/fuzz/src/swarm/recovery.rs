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

/// The directions of a link to cut, as bits of a mask, from the point of view of one server.
const OUTGOING: u64 = 0b01;
const INCOMING: u64 = 0b10;
const BOTH_DIRECTIONS: u64 = OUTGOING | INCOMING;

/// A kind of recovery phase. The last three heal the whole cluster, and then inject lasting faults.
#[derive(Clone, Copy)]
enum Plan {
    HealQuorum,
    HealQuorumWithOneSnapshotSlot,
    HealAll,
    PartialConnectivity,
    StuckDisk,
    LostServer,
}

/// Plans to sample from. Repeating one makes it more likely.
const PLANS: [Plan; 10] = [
    Plan::HealQuorum,
    Plan::HealQuorum,
    Plan::HealQuorumWithOneSnapshotSlot,
    Plan::HealAll,
    Plan::PartialConnectivity,
    Plan::PartialConnectivity,
    Plan::StuckDisk,
    Plan::LostServer,
    Plan::LostServer,
    Plan::LostServer,
];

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
    let mut generator = Generator {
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

    let faults_us = start_us + generator.between(0, 2) * MAX_DELAY_US.min(start_us) / 2;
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

    match rng.choose(PLANS) {
        plan @ (Plan::HealQuorum | Plan::HealQuorumWithOneSnapshotSlot) => plan,
        // Healing the whole cluster would bring back the servers that were declared lost.
        _ if is_forced => Plan::HealQuorum,
        // A smaller cluster tolerates no fault.
        _ if voters < 3 => Plan::HealAll,
        plan => plan,
    }
}

fn heal_quorum(world: &ScenarioWorld, start_us: u64) -> Vec<(u64, Action)> {
    let mut passive = world.resolve(&Selector::All);
    passive.retain(|&id| !world.settings().server_config(id).campaigns);
    // A membership change can leave too few voters that may campaign.
    if world.choose_healed_quorum().is_ok() {
        passive.clear();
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

/// Generator for the lasting faults.
struct Generator<'a> {
    rng: &'a mut SwarmRng,
    servers: u64,
    voters: Vec<ServerId>,
}

impl Generator<'_> {
    /// Cuts random links of a minority of the voters, in one or both directions.
    fn partial_connectivity(&mut self) -> Vec<Action> {
        let mut cuts = Vec::new();
        for _ in 0..self.between(1, (self.voters.len() as u64 - 1) / 2) {
            let victim = self.target();
            // Use one kind of cut for most links, so that a server often loses a whole direction.
            let usual = self.between(OUTGOING, BOTH_DIRECTIONS);
            for peer in (1..=self.servers).map(|id| Selector::Server(ServerId(id))) {
                let directions = if self.between(0, 1) == 0 {
                    usual
                } else {
                    self.between(0, BOTH_DIRECTIONS)
                };

                if directions & OUTGOING != 0 {
                    cuts.push(cut(victim.clone(), peer.clone()));
                }
                if directions & INCOMING != 0 {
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
        let fault = match self.between(0, 2) {
            0 => Action::Crash(target.clone()),
            1 => Action::Pause(target.clone()),
            _ => Action::Partition(
                vec![vec![target.clone()], vec![Selector::Rest]],
                InFlightPolicy::Deliver,
            ),
        };
        self.with_transfer(target, fault)
    }

    /// Returns `fault`, sometimes followed by a leadership transfer to its victim.
    fn with_transfer(&mut self, to: Selector, fault: Action) -> Vec<Action> {
        // The leader cannot transfer leadership to itself.
        if to != Selector::Leader && self.between(0, 1) == 0 {
            return vec![fault, Action::Transfer { to, by: None }];
        }
        vec![fault]
    }

    /// Picks the leader, where a fault has the most effect, or a random voter.
    fn target(&mut self) -> Selector {
        if self.between(0, 1) == 0 {
            return Selector::Leader;
        }
        self.voter()
    }

    fn voter(&mut self) -> Selector {
        let voter = self.rng.pick(&self.voters);
        voter.map_or(Selector::Leader, Selector::Server)
    }

    fn between(&mut self, low: u64, high: u64) -> u64 {
        self.rng.between(low, high)
    }
}
