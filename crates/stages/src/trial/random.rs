//! Generates the scenario of a seed, using only the faults that a stage has introduced.
//!
//! Each seed enables a random subset of those faults (swarm testing). The general fuzzer's runs are
//! much longer, so an interpreter could not test them within seconds.
//!
//! All choices come from one sequence of random numbers. Adding, removing or reordering a draw
//! therefore changes the scenarios of existing seeds, even if its result is unused.

use std::fmt::Write as _;

use crate::random::Rng;
use crate::stage::Stage;

/// The chance that a seed enables each kind of fault, in percent.
const ENABLED_PERCENT: u64 = 60;
/// The chance that a seed with partitions leaves a server isolated in the recovery phase.
const LOST_SERVER_PERCENT: u64 = 30;
/// The chance that a seed of stage 5 goes without forced timeouts, even if they are enabled.
const SKIP_TIMEOUTS_PERCENT: u64 = 70;
/// The chance that a server takes part in a round of forced timeouts.
const TIMEOUT_PERCENT: u64 = 40;
const TIMEOUT_SPREAD_MS: u64 = 14;
const LEADER_CRASH_PERCENT: u64 = 50;
/// The chance that a request is addressed to the leader, instead of a random server.
const LEADER_REQUEST_PERCENT: u64 = 60;
/// Replaces [`LEADER_REQUEST_PERCENT`] in the stages that have only one leader.
const SOLE_LEADER_REQUEST_PERCENT: u64 = 90;
/// The time before which no step happens, because no server has timed out yet.
const FIRST_STEP_MS: u64 = 150;

// `Rng::choose` picks each element of the following tables equally often, so a repeated element is
// more likely.

/// Three servers in 60% of the seeds.
const CLUSTER_SIZES: [u64; 5] = [3, 3, 3, 4, 5];
const RECOVERY_STARTS_MS: [u64; 3] = [1_000, 1_500, 2_500];
const LOSS_PERCENTS: [u64; 3] = [5, 15, 30];
const DUPLICATE_PERCENTS: [u64; 3] = [10, 20, 30];
/// Stragglers are messages that take much longer than the others.
const STRAGGLER_PERCENTS: [u64; 3] = [5, 20, 40];
const DOWNTIMES_MS: [u64; 3] = [2, 30, 250];

// The mean gaps between the steps of one kind. A seed picks one gap for each kind.
const PARTITION_GAPS_MS: [u64; 3] = [100, 250, 500];
const REPAIR_PARTITION_GAPS_MS: [u64; 3] = [250, 250, 400];
const TIMEOUT_GAPS_MS: [u64; 3] = [60, 150, 400];
const CRASH_GAPS_MS: [u64; 2] = [100, 300];
const WRITE_GAPS_MS: [u64; 3] = [60, 120, 300];
const REPAIR_WRITE_GAPS_MS: [u64; 3] = [60, 60, 120];
const READ_GAPS_MS: [u64; 2] = [60, 150];

#[derive(Clone, Copy)]
enum TopologyChange {
    /// Falls back to `IsolateLeader` before stage 8, and in a cluster of three.
    IsolateLeaderAndFollower,
    IsolateLeader,
    Heal,
    /// Isolates two random servers, or one in a cluster of three.
    IsolateRandom,
    CutLink,
}

impl TopologyChange {
    const ALL: [TopologyChange; 5] = [
        TopologyChange::IsolateLeaderAndFollower,
        TopologyChange::IsolateLeader,
        TopologyChange::Heal,
        TopologyChange::IsolateRandom,
        TopologyChange::CutLink,
    ];
}

struct Generator {
    rng: Rng,
    servers: u64,
    recovery_ms: u64,
    /// Each step's time in milliseconds, and its action.
    steps: Vec<(u64, String)>,
}

/// Returns the text of the scenario.
pub(super) fn scenario(stage: Stage, seed: u32) -> String {
    let mut rng = Rng::new(&[seed.into()]);
    let mut generator = Generator {
        servers: rng.choose(CLUSTER_SIZES),
        recovery_ms: rng.choose(RECOVERY_STARTS_MS),
        rng,
        steps: Vec::new(),
    };

    let mut text = format!("servers {}\nseed {seed}\n", generator.servers);
    text += &generator.network();
    let lost = generator.partitions(stage);
    generator.forced_timeouts(stage);
    generator.crashes(stage);
    generator.requests(stage);

    let mut steps = generator.steps;
    steps.retain(|(ms, _)| *ms < generator.recovery_ms);
    steps.sort_by_key(|(ms, _)| *ms);
    steps.push((generator.recovery_ms, "settle all".to_owned()));
    steps.extend(lost.map(|id| (generator.recovery_ms, format!("partition {id} | rest"))));

    for (ms, action) in steps {
        let _ = writeln!(text, "at {ms}ms {action}");
    }
    text
}

impl Generator {
    fn draw_enabled(&mut self) -> bool {
        self.rng.percent(ENABLED_PERCENT)
    }

    fn fault_percent(&mut self, options: [u64; 3]) -> u64 {
        let is_enabled = self.draw_enabled();
        let percent = self.rng.choose(options);
        if is_enabled { percent } else { 0 }
    }

    fn server(&mut self) -> u64 {
        self.rng.between(1, self.servers)
    }

    /// Returns random times with one of the mean gaps in `gaps_ms`.
    fn times_ms<const N: usize>(&mut self, gaps_ms: [u64; N]) -> Vec<u64> {
        let gap_ms = self.rng.choose(gaps_ms);
        let end_ms = self.recovery_ms;
        let next = |ms: &u64| Some(ms + self.rng.between(1, 2 * gap_ms));
        std::iter::successors(Some(FIRST_STEP_MS), next)
            .skip(1)
            .take_while(|&ms| ms < end_ms)
            .collect()
    }

    fn network(&mut self) -> String {
        let loss = self.fault_percent(LOSS_PERCENTS);
        let duplicate = self.fault_percent(DUPLICATE_PERCENTS);
        let stragglers = self.fault_percent(STRAGGLER_PERCENTS);
        let latency = match stragglers {
            0 => "10ms",
            _ => self.rng.choose(["1ms..10ms", "1ms..30ms", "1ms..60ms"]),
        };

        let mut text = format!("latency {latency}\nloss {loss}%\nduplicate {duplicate}%\n");
        if stragglers > 0 {
            let _ = writeln!(text, "link all <-> all stragglers {stragglers}% 40ms~400ms");
        }
        text
    }

    /// Adds partitions. Returns a server that stays isolated in the recovery phase, if any.
    fn partitions(&mut self, stage: Stage) -> Option<u64> {
        let is_enabled = self.draw_enabled();
        // Logs diverge only in a partition that lasts until the majority has a new leader.
        let gaps_ms = match (stage, is_enabled) {
            (Stage::Repair, _) => REPAIR_PARTITION_GAPS_MS,
            (_, true) => PARTITION_GAPS_MS,
            (_, false) => return None,
        };

        for ms in self.times_ms(gaps_ms) {
            let action = self.topology_change(stage);
            self.steps.push((ms, action));
        }

        // Never server 1, which is the only candidate in stages 3 and 4.
        let lost = self.rng.between(2, self.servers);
        self.rng.percent(LOST_SERVER_PERCENT).then_some(lost)
    }

    fn topology_change(&mut self, stage: Stage) -> String {
        // An offset of 1 to `servers - 1`, wrapping around, makes the two servers differ.
        let first = self.server();
        let second = (first + self.rng.between(0, self.servers - 2)) % self.servers + 1;

        match self.rng.choose(TopologyChange::ALL) {
            // A replaced leader that still has a follower keeps getting replies.
            TopologyChange::IsolateLeaderAndFollower
                if stage >= Stage::Reads && self.servers > 3 =>
            {
                "partition leader follower | rest".to_owned()
            }
            TopologyChange::IsolateLeaderAndFollower | TopologyChange::IsolateLeader => {
                "partition leader | rest".to_owned()
            }
            TopologyChange::Heal => "heal".to_owned(),
            TopologyChange::IsolateRandom if self.servers > 3 => {
                format!("partition {first} {second} | rest")
            }
            TopologyChange::IsolateRandom => format!("partition {first} | rest"),
            TopologyChange::CutLink => format!("cut {first} -> {second}"),
        }
    }

    /// Adds rounds in which several servers may time out almost at once.
    fn forced_timeouts(&mut self, stage: Stage) {
        // In stage 5, most runs with forced timeouts soon need the election restriction.
        let is_skipped = if stage == Stage::Repair {
            self.rng.percent(SKIP_TIMEOUTS_PERCENT)
        } else {
            stage.has_one_leader()
        };
        let is_enabled = self.draw_enabled();
        if !is_enabled || is_skipped {
            return;
        }

        for round_ms in self.times_ms(TIMEOUT_GAPS_MS) {
            for id in 1..=self.servers {
                let ms = round_ms + self.rng.between(0, TIMEOUT_SPREAD_MS);
                if self.rng.percent(TIMEOUT_PERCENT) {
                    self.steps.push((ms, format!("timeout {id}")));
                }
            }
        }
    }

    fn crashes(&mut self, stage: Stage) {
        let is_enabled = self.draw_enabled();
        if !is_enabled || stage < Stage::Persistence {
            return;
        }

        for ms in self.times_ms(CRASH_GAPS_MS) {
            let target = self.target(LEADER_CRASH_PERCENT);
            self.steps.push((ms, format!("crash {target}")));
            let restart_ms = ms + self.rng.choose(DOWNTIMES_MS);
            self.steps.push((restart_ms, "restart down".to_owned()));
        }
    }

    /// Adds writes and reads. The client has one request at a time, so it abandons the last one.
    fn requests(&mut self, stage: Stage) {
        let mut requests = Vec::new();
        if stage >= Stage::Replication {
            let gaps_ms = match stage {
                Stage::Repair => REPAIR_WRITE_GAPS_MS,
                _ => WRITE_GAPS_MS,
            };
            for (ms, value) in self.times_ms(gaps_ms).into_iter().zip(1..) {
                requests.push((ms, format!("write x={value}")));
            }
        }
        if stage >= Stage::Reads {
            for ms in self.times_ms(READ_GAPS_MS) {
                requests.push((ms, "read x".to_owned()));
            }
        }

        for (ms, request) in requests {
            // A request to a random server can reach a leader that has been replaced.
            let leader_percent = if stage.has_one_leader() {
                SOLE_LEADER_REQUEST_PERCENT
            } else {
                LEADER_REQUEST_PERCENT
            };
            let target = self.target(leader_percent);
            self.steps.push((ms, "abandon".to_owned()));
            self.steps.push((ms, format!("{request} to {target}")));
        }
    }

    fn target(&mut self, leader_percent: u64) -> String {
        if self.rng.percent(leader_percent) {
            "leader".to_owned()
        } else {
            self.server().to_string()
        }
    }
}
