//! Generates random fault schedules. The seed determines which fault types are enabled, their
//! relative weights, and the interval between faults.

use raftworks_core::{Quorums, ServerId};

use super::rng::{SwarmPurpose, SwarmRng};
use crate::client::ReadMode;
use crate::fault::{ClockFault, DiskFault, DutyCycle, Fault, SurvivingWrites, Topology};
use crate::world::action::{Action, MemberChange, Selector};
use crate::world::settings::{ClusterSettings, DelayDistribution, MemberSettings, Setting};

/// A type of fault or administrative action. The discriminants are RNG keys, so add new variants at
/// the end.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub(in crate::fuzz) enum FaultKind {
    Crash,
    Pause,
    TimeOut,
    Cut,
    Partition,
    Isolate,
    Transfer,
    Snapshot,
    Read,
    Switch,
    MembershipChange,
    Clog,
    Flap,
    Shape,
    CrashKeeping,
    Slow,
    Disk,
    Clock,
    Write,
    /// A group of servers loses power and restarts.
    PowerOutage,
    /// All servers restart, one after another.
    RollingRestart,
    /// A disk fault on a group of servers.
    GroupDisk,
    /// A clock fault on a group of servers.
    GroupClock,
    /// A group of servers slows down.
    GroupSlow,
}

const FAULT_KINDS: [FaultKind; 24] = [
    FaultKind::Crash,
    FaultKind::Pause,
    FaultKind::TimeOut,
    FaultKind::Cut,
    FaultKind::Partition,
    FaultKind::Isolate,
    FaultKind::Transfer,
    FaultKind::Snapshot,
    FaultKind::Read,
    FaultKind::Switch,
    FaultKind::MembershipChange,
    FaultKind::Clog,
    FaultKind::Flap,
    FaultKind::Shape,
    FaultKind::CrashKeeping,
    FaultKind::Slow,
    FaultKind::Disk,
    FaultKind::Clock,
    FaultKind::Write,
    FaultKind::PowerOutage,
    FaultKind::RollingRestart,
    FaultKind::GroupDisk,
    FaultKind::GroupClock,
    FaultKind::GroupSlow,
];

/// Generates the faults for `chaos_us` microseconds, with their repairs. Returns
/// `(time_us, action)` pairs, not sorted by time.
pub(in crate::fuzz) fn generate(
    rng: SwarmRng,
    chaos_us: u64,
    is_enabled: impl Fn(FaultKind) -> bool,
    cluster: &ClusterSettings,
) -> Vec<(u64, Action)> {
    let weights = weights(rng, is_enabled);
    let period_us = rng.choose(
        SwarmPurpose::Period,
        0,
        &[80_000, 150_000, 300_000, 1_000_000],
    );
    let duration_us = rng.choose(
        SwarmPurpose::Period,
        1,
        &[50_000, 300_000, 1_000_000, 4_000_000],
    );
    let mut steps = Vec::new();
    let mut time_us = 0;
    for count in 0.. {
        time_us += rng.between(SwarmPurpose::Gap, count, period_us / 4, period_us * 7 / 4);
        if time_us >= chaos_us {
            return steps;
        }
        let Some(kind) = kind(rng, count, &weights) else {
            return steps;
        };
        let generator = FaultGenerator {
            rng,
            count,
            cluster,
        };
        if let Some(compound) = generator.compound(kind) {
            let compound = compound
                .into_iter()
                .map(|(us, action)| (time_us + us, action));
            steps.extend(compound.filter(|(us, _)| *us < chaos_us));
            continue;
        }
        let (action, undo) = generator.generate(kind);
        steps.push((time_us, action));
        // A fault that outlasts this phase gets no repair of its own. The recovery phase may heal
        // it.
        let until_us = time_us
            + rng.between(
                SwarmPurpose::Duration,
                count,
                duration_us / 8,
                duration_us * 2,
            );
        if let Some(undo) = undo
            && until_us < chaos_us
        {
            steps.push((until_us, undo));
        }
    }
    steps
}

/// Returns whether this seed enables leadership transfers.
pub(super) fn transfers_enabled(rng: SwarmRng) -> bool {
    rng.percent(SwarmPurpose::Enabled, FaultKind::Transfer as u64, 50)
}

/// Returns a random weight for each fault type. About half of the types are disabled and have
/// weight 0.
fn weights(rng: SwarmRng, is_enabled: impl Fn(FaultKind) -> bool) -> [u64; FAULT_KINDS.len()] {
    let mut weights = [0; FAULT_KINDS.len()];
    for (weight, (kind, count)) in weights.iter_mut().zip(FAULT_KINDS.into_iter().zip(0_u64..)) {
        if is_enabled(kind) && rng.percent(SwarmPurpose::Enabled, kind as u64, 50) {
            *weight = rng.between(SwarmPurpose::Weight, count, 1, 100);
        }
    }
    weights
}

fn kind(rng: SwarmRng, count: u64, weights: &[u64; FAULT_KINDS.len()]) -> Option<FaultKind> {
    let sum: u64 = weights.iter().sum();
    if sum == 0 {
        return None;
    }
    let mut remaining = rng.between(SwarmPurpose::Kind, count, 0, sum - 1);
    let mut weighted = FAULT_KINDS.into_iter().zip(weights);
    weighted.find_map(|(kind, &weight)| {
        let chosen = remaining < weight;
        remaining = remaining.saturating_sub(weight);
        chosen.then_some(kind)
    })
}

/// Generator for a single fault of the schedule.
struct FaultGenerator<'a> {
    rng: SwarmRng,
    count: u64,
    cluster: &'a ClusterSettings,
}

impl FaultGenerator<'_> {
    fn generate(&self, kind: FaultKind) -> (Action, Option<Action>) {
        let target = self.random_target(SwarmPurpose::Target);
        match kind {
            FaultKind::Crash => (Action::Crash(target), Some(Action::Restart(Selector::Down))),
            FaultKind::Pause => (Action::Pause(target), Some(Action::Resume(Selector::All))),
            // With PreVote, a timeout alone rarely starts a new term.
            FaultKind::TimeOut if self.rng.percent(SwarmPurpose::Detail, self.count, 70) => {
                (Action::Campaign(target), None)
            }
            FaultKind::TimeOut => (Action::TimeOut(target), None),
            FaultKind::Cut => {
                let (from, to) = (target, self.random_target(SwarmPurpose::SecondTarget));
                let undo = Action::Restore {
                    from: from.clone(),
                    to: to.clone(),
                };
                (Action::Cut { from, to }, Some(undo))
            }
            FaultKind::Partition => (self.partition(), Some(Action::Heal)),
            FaultKind::Isolate => {
                let groups = vec![vec![target], vec![Selector::Rest]];
                (Action::Partition(groups), Some(Action::Heal))
            }
            FaultKind::Transfer => (
                Action::Transfer {
                    to: target,
                    by: None,
                },
                None,
            ),
            FaultKind::Snapshot => (Action::Snapshot(target), None),
            FaultKind::Read => (self.read(target), None),
            FaultKind::Switch => (self.switch(), None),
            FaultKind::Write => (self.write(target), None),
            FaultKind::MembershipChange => {
                let change = self.member_change();
                (Action::Change { change, by: None }, None)
            }
            other => {
                let (fault, undo) = match other {
                    FaultKind::GroupDisk => {
                        self.uncommon_fault(FaultKind::Disk, self.failure_domain())
                    }
                    FaultKind::GroupClock => {
                        self.uncommon_fault(FaultKind::Clock, self.failure_domain())
                    }
                    FaultKind::GroupSlow => {
                        self.uncommon_fault(FaultKind::Slow, self.failure_domain())
                    }
                    other => self.uncommon_fault(other, target),
                };
                (Action::Fault(fault), undo)
            }
        }
    }

    /// Generates a fault that consists of several actions, with their offsets in microseconds.
    /// Returns `None` for a simple fault.
    fn compound(&self, kind: FaultKind) -> Option<Vec<(u64, Action)>> {
        match kind {
            FaultKind::PowerOutage => Some(self.power_outage()),
            FaultKind::RollingRestart => Some(self.rolling_restart()),
            FaultKind::MembershipChange
                if self.rng.percent(SwarmPurpose::Timing, self.count, 30) =>
            {
                Some(self.overlapping_changes())
            }
            _ => None,
        }
    }

    /// Cuts the power during an election, while votes and entries are still being written to disk.
    fn power_outage(&self) -> Vec<(u64, Action)> {
        let (link, disk) = (self.cluster.link.latency, self.cluster.disk);
        let election_us = 2 * link.max_us + disk.max_us;
        let crash_us = self.number(SwarmPurpose::Timing, 0, election_us);
        let duration_us = self.number(SwarmPurpose::Duration, 1_000, 50_000);
        vec![
            (0, Action::Campaign(Selector::Follower)),
            (crash_us, Action::Crash(self.failure_domain())),
            (crash_us + duration_us, Action::Restart(Selector::Down)),
        ]
    }

    /// Requests membership changes in quick succession, while the previous one is uncommitted or
    /// just after a leadership transfer.
    fn overlapping_changes(&self) -> Vec<(u64, Action)> {
        let gap_us = self.number(
            SwarmPurpose::Timing,
            1,
            2 * self.cluster.link.latency.max_us.max(1),
        );
        let change = |nth: u64| {
            let count = self.count + (nth << 32);
            let change = FaultGenerator { count, ..*self }.member_change();
            (nth * gap_us, Action::Change { change, by: None })
        };
        let to = Selector::Follower;
        let transfer = (gap_us, Action::Transfer { to, by: None });
        let optional_transfer = transfers_enabled(self.rng).then_some(transfer);
        (0..4).map(change).chain(optional_transfer).collect()
    }

    fn rolling_restart(&self) -> Vec<(u64, Action)> {
        let gap_us = self.number(SwarmPurpose::Timing, 5_000, 500_000);
        let down_us = self.number(SwarmPurpose::Duration, 1_000, 2 * gap_us);
        let ids = (1..=self.cluster.servers).map(ServerId);
        let restart = |id: ServerId| {
            let (target, at_us) = (Selector::Server(id), (id.0 - 1) * gap_us);
            [
                (at_us, Action::Crash(target.clone())),
                (at_us + down_us, Action::Restart(target)),
            ]
        };
        ids.flat_map(restart).collect()
    }

    /// Picks a group of servers that fail together: all of them, a majority or a minority.
    fn failure_domain(&self) -> Selector {
        let domains = [Selector::All, Selector::Majority, Selector::Minority];
        domains[self.number(SwarmPurpose::FailureDomain, 0, 2) as usize].clone()
    }

    /// Generates one of the less common faults and its repair. All of them are within Raft's fault
    /// model.
    fn uncommon_fault(&self, kind: FaultKind, target: Selector) -> (Fault, Option<Action>) {
        let peer = self.random_target(SwarmPurpose::SecondTarget);
        match kind {
            FaultKind::Clog => {
                let (from, to) = (target, peer);
                let undo = Fault::Unclog {
                    from: from.clone(),
                    to: to.clone(),
                };
                (Fault::Clog { from, to }, Some(Action::Fault(undo)))
            }
            FaultKind::Flap => {
                let duty_cycle = DutyCycle {
                    period_us: self.number(SwarmPurpose::Detail, 20_000, 1_000_000),
                    up_ppm: self.number(SwarmPurpose::Detail, 100_000, 900_000) as u32,
                };
                let (from, to) = (target, peer);
                (
                    Fault::Flap {
                        from,
                        to,
                        duty_cycle,
                    },
                    Some(Action::Heal),
                )
            }
            FaultKind::Shape => {
                let shape = match self.number(SwarmPurpose::Detail, 0, 2) {
                    0 => Topology::Bridge(target),
                    1 => Topology::Ring,
                    _ => Topology::Chain,
                };
                (Fault::Shape(shape), Some(Action::Heal))
            }
            FaultKind::CrashKeeping => {
                let surviving = SurvivingWrites {
                    writes: self.number(SwarmPurpose::Detail, 0, 3) as u32,
                    torn: self.rng.percent(SwarmPurpose::Detail, self.count, 50),
                };
                let writes = surviving.writes.max(u32::from(!surviving.torn));
                let surviving = SurvivingWrites {
                    writes,
                    ..surviving
                };
                let undo = Action::Restart(Selector::Down);
                (Fault::Crash { target, surviving }, Some(undo))
            }
            FaultKind::Slow => {
                let us = self.number(SwarmPurpose::Detail, 500, 5_000);
                let undo = Fault::Slow {
                    target: Selector::All,
                    us: 0,
                };
                (Fault::Slow { target, us }, Some(Action::Fault(undo)))
            }
            FaultKind::Disk => {
                let fault = self.disk_fault();
                let undo = Fault::Disk {
                    target: Selector::All,
                    fault: DiskFault::Healthy,
                };
                (Fault::Disk { target, fault }, Some(Action::Fault(undo)))
            }
            _ => {
                let fault = self.clock_fault();
                let undo = Fault::Clock {
                    target: Selector::All,
                    fault: ClockFault::Reset,
                };
                (Fault::Clock { target, fault }, Some(Action::Fault(undo)))
            }
        }
    }

    fn disk_fault(&self) -> DiskFault {
        match self.number(SwarmPurpose::Detail, 0, 4) {
            0 => DiskFault::Latency(DelayDistribution::log_normal(5_000, 80_000)),
            1 => DiskFault::Stuck,
            2 => DiskFault::Full,
            3 => DiskFault::Failing,
            _ => DiskFault::Corrupt,
        }
    }

    /// Generates a clock fault. With leases, it stays within the configured drift bound, on which
    /// their safety depends.
    fn clock_fault(&self) -> ClockFault {
        if self.cluster.options.lease_drift_ppm.is_some() {
            return ClockFault::Rate(self.number(SwarmPurpose::Detail, 996, 1_004) as u32);
        }
        let us = self.number(SwarmPurpose::SecondTarget, 1_000, 2_000_000);
        match self.number(SwarmPurpose::Detail, 0, 4) {
            0 => ClockFault::Ahead(us),
            1 => ClockFault::Back(us),
            2 => ClockFault::Rate(0),
            _ => ClockFault::Rate(self.number(SwarmPurpose::SecondTarget, 200, 4_000) as u32),
        }
    }

    fn number(&self, purpose: SwarmPurpose, low: u64, high: u64) -> u64 {
        self.rng.between(purpose, self.count, low, high)
    }

    fn server(&self, purpose: SwarmPurpose) -> ServerId {
        ServerId(self.number(purpose, 1, self.cluster.servers))
    }

    fn random_target(&self, purpose: SwarmPurpose) -> Selector {
        // Favor the leader, where faults have the most effect.
        if self.rng.percent(purpose, self.count, 35) {
            return Selector::Leader;
        }
        Selector::Server(self.server(purpose))
    }

    /// Splits the cluster into two random groups.
    fn partition(&self) -> Action {
        let bits = self.number(SwarmPurpose::Detail, 1, 1 << 12);
        let ids = (1..=self.cluster.servers).map(ServerId);
        let group = ids.filter(|id| bits & (1 << id.0) != 0);
        let group: Vec<Selector> = group.map(Selector::Server).collect();
        if group.is_empty() || group.len() as u64 == self.cluster.servers {
            let alone = Selector::Server(self.server(SwarmPurpose::Target));
            return Action::Partition(vec![vec![alone], vec![Selector::Rest]]);
        }
        Action::Partition(vec![group, vec![Selector::Rest]])
    }

    fn key(&self) -> String {
        ["x", "y", "z"][self.number(SwarmPurpose::SecondTarget, 0, 2) as usize].to_owned()
    }

    fn write(&self, target: Selector) -> Action {
        let has_target = self.rng.percent(SwarmPurpose::Detail, self.count, 50);
        Action::Write {
            key: self.key(),
            value: self.count.to_string(),
            to: has_target.then_some(target),
        }
    }

    fn read(&self, target: Selector) -> Action {
        let modes = [ReadMode::Index, ReadMode::Index, ReadMode::Lease];
        Action::Read {
            key: self.key(),
            mode: self.rng.choose(SwarmPurpose::Detail, self.count, &modes),
            to: self
                .rng
                .percent(SwarmPurpose::Detail, self.count, 50)
                .then_some(target),
        }
    }

    fn switch(&self) -> Action {
        let on = self.rng.percent(SwarmPurpose::Detail, self.count, 50);
        Action::Switch(match self.number(SwarmPurpose::Detail, 0, 3) {
            0 => Setting::PreVote(on),
            1 => Setting::CheckQuorum(on),
            2 => Setting::Batch(self.number(SwarmPurpose::SecondTarget, 1, 20)),
            _ => Setting::CatchUp(on),
        })
    }

    fn member_change(&self) -> MemberChange {
        let id = self.server(SwarmPurpose::Target);
        match self.number(SwarmPurpose::Detail, 0, 11) {
            0..=2 => MemberChange::AddVoter(id.into()),
            3..=4 => MemberChange::AddLearner(id.into()),
            5..=6 => MemberChange::Remove(id.into()),
            7 => MemberChange::AddWitness(id.into()),
            8 => {
                let size = |purpose| self.number(purpose, 1, self.cluster.servers) as usize;
                MemberChange::Quorums(Quorums {
                    election: size(SwarmPurpose::Target),
                    commit: size(SwarmPurpose::SecondTarget),
                })
            }
            _ => self.replacement(),
        }
    }

    /// Generates a change to a random set of voters, using joint consensus.
    fn replacement(&self) -> MemberChange {
        let bits = self.number(SwarmPurpose::SecondTarget, 1, 1 << 12);
        let ids = (1..=self.cluster.servers).map(ServerId);
        let mut voters: Vec<ServerId> = ids.filter(|id| bits & (1 << id.0) != 0).collect();
        if voters.is_empty() {
            voters.push(self.server(SwarmPurpose::Target));
        }
        MemberChange::Replace {
            members: MemberSettings {
                voters,
                ..MemberSettings::default()
            },
            stay: false,
        }
    }
}
