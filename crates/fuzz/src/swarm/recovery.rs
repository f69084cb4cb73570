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
    let mut generator = Generator {
        rng,
        servers: world.settings().servers,
        voters: world.resolve(&Selector::Voters),
    };
    let mut configurations = world.hosts().iter().map(|host| host.node().configuration());
    // Healing the whole cluster would bring back the servers that were declared lost.
    let is_forced = configurations.any(|configuration| configuration.locked_out().next().is_some());
    let kind = generator.between(0, 9);
    let (options, faults) = match kind {
        // The servers that stay faulty must not occupy the only slot for snapshot transfers.
        2 => {
            let one_slot = Action::Switch(Setting::Limit(ResourceLimit::Snapshots, 1));
            return [vec![(start_us, one_slot)], heal_quorum(world, start_us)].concat();
        }
        _ if kind < 2 || is_forced => return heal_quorum(world, start_us),
        // A smaller cluster tolerates no fault.
        _ if kind == 3 || generator.voters.len() < 3 => (Vec::new(), Vec::new()),
        4..=5 => (
            vec![Setting::PreVote(true), Setting::CheckQuorum(true)],
            generator.partial_connectivity(),
        ),
        6 => (Vec::new(), generator.stuck_disk()),
        _ => (Vec::new(), generator.lost_server()),
    };
    let faults_us = start_us + generator.between(0, 2) * MAX_DELAY_US.min(start_us) / 2;
    let healing = options
        .into_iter()
        .map(Action::Switch)
        .chain([Action::SettleAll]);
    let healing = healing.map(|action| (start_us, action));
    healing
        .chain(faults.into_iter().map(|action| (faults_us, action)))
        .collect()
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
            let usual = self.between(1, 3);
            for peer in (1..=self.servers).map(|id| Selector::Server(ServerId(id))) {
                let directions = if self.between(0, 1) == 0 {
                    usual
                } else {
                    self.between(0, 3)
                };
                let links = [(victim.clone(), peer.clone()), (peer, victim.clone())];
                let cut = links
                    .into_iter()
                    .zip([1, 2])
                    .filter(|(_, bit)| directions & bit != 0);
                cuts.extend(cut.map(|((from, to), _)| Action::Cut {
                    from,
                    to,
                    in_flight: InFlightPolicy::Deliver,
                }));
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
