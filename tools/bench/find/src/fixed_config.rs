//! A conventional fuzzer, which uses the same cluster settings and fault probabilities for every
//! seed. The benchmark compares it with swarm testing, in which each seed also picks its own
//! settings and kinds of fault.
//!
//! There are five servers, with 5% message loss, 2% duplication and a latency of 5 to 25 ms. One of
//! six types of fault occurs about every half second.

use raftworks_core::{ServerId, Time};
use raftworks_scenario::{Directive, Scenario, ScenarioStep, Schedule};
use raftworks_sim::{
    Action, ClientSettings, ClusterSettings, DelayDistribution, InFlightPolicy, LinkSettings,
    Selector, SplitMix64,
};

const SERVERS: u64 = 5;
/// Duration of fault injection, the same as in a swarm run.
const FAULT_PHASE_US: u64 = 10_000_000;

/// Generator of the fault schedule.
struct FaultRng(SplitMix64);

impl FaultRng {
    fn between(&mut self, low: u64, high: u64) -> u64 {
        self.0.between(low, high)
    }

    fn server(&mut self) -> Selector {
        Selector::Server(ServerId(self.between(1, SERVERS)))
    }

    /// Returns a random fault and the action that repairs it, if it needs one.
    fn fault(&mut self) -> (Action, Option<Action>) {
        let (first, second) = (self.server(), self.server());
        let isolate = |server| {
            Action::Partition(
                vec![vec![server], vec![Selector::Rest]],
                InFlightPolicy::Deliver,
            )
        };
        match self.between(1, 6) {
            1 => (Action::Crash(first), Some(Action::Restart(Selector::Down))),
            2 => (Action::Pause(first), Some(Action::Resume(Selector::All))),
            3 => (Action::TimeOut(first), None),
            4 => {
                let (from, to) = (first, second);
                (
                    Action::Cut {
                        from,
                        to,
                        in_flight: InFlightPolicy::Deliver,
                    },
                    Some(Action::Heal),
                )
            }
            5 => {
                let halves = vec![vec![first, second], vec![Selector::Rest]];
                (
                    Action::Partition(halves, InFlightPolicy::Deliver),
                    Some(Action::Heal),
                )
            }
            _ => (isolate(first), Some(Action::Heal)),
        }
    }
}

/// Generates the scenario for `seed`.
pub fn scenario(seed: u64) -> Scenario {
    let mut rng = FaultRng(SplitMix64::new(seed));
    let mut steps = vec![(FAULT_PHASE_US, Action::Settle)];
    let mut time_us = rng.between(250_000, 750_000);
    while time_us < FAULT_PHASE_US {
        let (fault, undo) = rng.fault();
        let until_us = time_us + rng.between(50_000, 1_000_000);
        steps.push((time_us, fault));
        steps.extend(undo.map(|undo| (until_us.min(FAULT_PHASE_US - 1), undo)));
        time_us += rng.between(250_000, 750_000);
    }
    steps.sort_by_key(|(time_us, _)| *time_us);
    let step = |(time_us, action)| ScenarioStep {
        line: 0,
        then: false,
        when: Schedule::At(Time(time_us)),
        delay_us: 0,
        directive: Directive::Act(action),
    };
    Scenario {
        seed,
        until: Time(2 * FAULT_PHASE_US),
        cluster: cluster(),
        steps: steps.into_iter().map(step).collect(),
        ..Scenario::default()
    }
}

fn cluster() -> ClusterSettings {
    ClusterSettings {
        servers: SERVERS,
        clients: vec![ClientSettings::default(); 2],
        link: LinkSettings {
            latency: DelayDistribution::between(5_000, 25_000),
            loss_ppm: 50_000,
            duplicate_ppm: 20_000,
            ..LinkSettings::default()
        },
        ..ClusterSettings::default()
    }
}
