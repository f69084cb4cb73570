//! Generates fuzzing scenarios in which a deposed leader still believes that it leads. These
//! scenarios expose bugs in reads and leader leases. One such bug is a follower that grants a vote
//! while the leader's lease is still valid.
//!
//! Under random faults, a deposed leader usually learns of the new term before a client reaches it.
//! These scenarios widen that window. The network and disks are fast, one client keeps reading from
//! the server that last responded, and messages to the old leader are delayed while another server
//! is elected.
//!
//! A run is a series of short *scenes*. Each sets up the conditions that expose one kind of bug,
//! with randomized servers and timing.

use raftworks_core::ServerId;

use super::SwarmProfile;
use super::rng::{SwarmPurpose, SwarmRng};
use crate::client::ReadMode;
use crate::client::workload::ClientSettings;
use crate::fault::{ClockFault, Fault};
use crate::net::link::{LinkChange, LinkSettings};
use crate::rng::MILLION;
use crate::world::action::{Action, MemberChange, Selector};
use crate::world::settings::{ClusterSettings, DelayDistribution, MemberSettings, ResourceLimit};

/// Maximum total duration of the scenes.
const CHAOS_US: u64 = 3_000_000;
/// Duration of one scene.
const SCENE_US: u64 = 500_000;
/// Time between the repair of all faults and the start of the next scene.
const QUIET_US: u64 = 10_000;
/// Number of RNG counter values reserved for each scene.
const COUNTERS_PER_SCENE: u64 = 1_000;

/// Returns whether this seed generates a stale-leader scenario. That needs a majority without the
/// leader, and clusters larger than five would only run slower.
pub(super) fn is_selected(rng: SwarmRng, cluster: &ClusterSettings) -> bool {
    (3..=5).contains(&cluster.servers) && rng.percent(SwarmPurpose::StaleLeader, 0, 20)
}

/// Returns the duration of the fault injection phase, in microseconds.
pub(super) fn duration_us(profile: &SwarmProfile) -> u64 {
    profile.chaos_us.min(CHAOS_US)
}

/// A sequential RNG, built from the keyed RNG and a counter.
struct SequentialRng {
    rng: SwarmRng,
    count: u64,
}

impl SequentialRng {
    fn between(&mut self, low: u64, high: u64) -> u64 {
        self.count += 1;
        self.rng
            .between(SwarmPurpose::StaleLeader, self.count, low, high)
    }

    fn choose<T: Copy>(&mut self, options: &[T]) -> T {
        options[self.between(0, options.len() as u64 - 1) as usize]
    }

    fn percent(&mut self, percent: u64) -> bool {
        self.between(0, 99) < percent
    }
}

/// Configures a fast network and disks, short leases, small limits and a client that reads
/// constantly.
pub(super) fn cluster(rng: SwarmRng, profile: &SwarmProfile, cluster: &mut ClusterSettings) {
    let mut random = SequentialRng { rng, count: 0 };
    let max_latency_us = random.choose(&[1_500, 3_000, 6_000]);
    cluster.link = LinkSettings {
        latency: DelayDistribution::between(500, max_latency_us),
        ..LinkSettings::default()
    };
    cluster.disk = DelayDistribution::between(0, random.choose(&[300, 2_000, 5_000]));
    let drift_ppm = random.choose(&[None, None, Some(100_000), Some(500_000), Some(500_000)]);
    cluster.heartbeat_us = random.choose(&[20_000, 50_000]);
    let options = &mut cluster.options;
    options.lease_drift_ppm = drift_ppm;
    options.stickiness = drift_ppm.is_some() || random.percent(20);
    options.check_quorum = random.percent(30);
    options.catch_up = false;
    options.priorities.clear();
    options.snapshot_every = random.percent(60).then(|| random.between(3, 20));
    options.trailing = 0;
    options.chunk_bytes = random.choose(&[1, 1, 16]);
    if random.percent(30) {
        options.limits = vec![
            (ResourceLimit::UncommittedBytes, random.between(100, 400)),
            (ResourceLimit::InFlightBytes, random.between(20, 200)),
            (ResourceLimit::Snapshots, 1),
        ];
    }
    // Send one chunk at a time, so that a follower hears from the leader only through a long series
    // of snapshot chunks.
    if options.chunk_bytes == 1 {
        options
            .limits
            .retain(|(limit, _)| *limit != ResourceLimit::SnapshotParts);
        options.limits.push((ResourceLimit::SnapshotParts, 1));
    }
    if profile.membership {
        cluster.members = Some(members(&mut random, cluster.servers));
    }
    let pause_us = random.choose(&[20_000, 600_000]);
    cluster.clients = clients(drift_ppm.is_some(), pause_us);
}

/// Returns an initial configuration, which may leave out some servers as replacements and may
/// include a witness.
fn members(random: &mut SequentialRng, servers: u64) -> MemberSettings {
    let witness = random.percent(15);
    let voters = if witness {
        random.between(2, 3)
    } else {
        random.choose(&[3, servers])
    };
    MemberSettings {
        voters: (1..=voters).map(ServerId).collect(),
        witnesses: witness.then_some(ServerId(voters)).into_iter().collect(),
        ..MemberSettings::default()
    }
}

/// Returns two writers and one reader.
///
/// The writers time out quickly and try another server. If they write rarely, a server that was
/// briefly cut off stays electable. The reader sticks to one server for as long as it responds.
fn clients(leases: bool, pause_us: u64) -> Vec<ClientSettings> {
    let writer = ClientSettings {
        think_time: DelayDistribution::between(pause_us / 10, pause_us),
        timeout_us: 40_000,
        keys: 1,
        ..ClientSettings::default()
    };
    let reader = ClientSettings {
        think_time: DelayDistribution::between(3_000, 10_000),
        timeout_us: 200_000,
        open_loop_limit: Some(8),
        reads_ppm: MILLION,
        read_mode: if leases {
            ReadMode::Lease
        } else {
            ReadMode::Index
        },
        ..writer
    };
    vec![writer, writer, reader]
}

/// Returns all actions with their times. The last scene's faults are left for the recovery phase to
/// repair.
pub(super) fn steps(
    rng: SwarmRng,
    profile: &SwarmProfile,
    cluster: &ClusterSettings,
) -> Vec<(u64, Action)> {
    let mut steps = clocks(rng, cluster);
    for number in 1..duration_us(profile) / SCENE_US {
        let mut scene = Scene {
            random: SequentialRng {
                rng,
                count: number * COUNTERS_PER_SCENE,
            },
            servers: cluster.servers,
            start_us: number * SCENE_US,
            steps: Vec::new(),
        };
        if number > 1 {
            let repairs = [Action::Heal, Action::Restart(Selector::Down)];
            let healed_us = number * SCENE_US - QUIET_US;
            steps.extend(repairs.map(|action| (healed_us, action)));
        }
        scene.generate(
            cluster.options.lease_drift_ppm.is_some(),
            profile.membership,
        );
        steps.append(&mut scene.steps);
    }
    steps
}

/// Returns actions that skew the clock rates as far as the lease's drift bound allows.
fn clocks(rng: SwarmRng, cluster: &ClusterSettings) -> Vec<(u64, Action)> {
    let Some(drift_ppm) = cluster.options.lease_drift_ppm else {
        return Vec::new();
    };
    // Solves (1000 + x) / (1000 - x) = 1 + drift for x.
    let skew = drift_ppm / (2_000 + drift_ppm / 1_000);
    let mut random = SequentialRng {
        rng,
        count: COUNTERS_PER_SCENE / 2,
    };
    let ids = (1..=cluster.servers).map(ServerId);
    let clock = |id| {
        let rate = random.choose(&[1_000 - skew, 1_000 + skew]);
        let (target, fault) = (Selector::Server(id), ClockFault::Rate(rate));
        (1_000, Action::Fault(Fault::Clock { target, fault }))
    };
    ids.map(clock).collect()
}

/// Builder for a few hundred milliseconds of faults that target one kind of bug.
struct Scene {
    random: SequentialRng,
    servers: u64,
    start_us: u64,
    steps: Vec<(u64, Action)>,
}

impl Scene {
    fn generate(&mut self, leases: bool, membership: bool) {
        let with_leases = [
            Scene::isolated_leader,
            Scene::late_timeout_now,
            Scene::stale_timeout_now,
            Scene::late_higher_term_reply,
            Scene::campaign_during_lease,
            Scene::lease_during_snapshot,
            Scene::lease_across_restart,
        ];
        let without_leases = [
            Scene::competing_candidates,
            Scene::isolated_leader,
            Scene::stale_read_index_reply,
            Scene::crash,
            Scene::partition_during_reconfiguration,
        ];
        // Most scenes are effective only with leases or only without. Usually pick from the
        // matching list.
        let scene = if leases == self.random.percent(80) {
            self.random.choose(&with_leases)
        } else {
            let possible = without_leases.len() - usize::from(!membership);
            self.random.choose(&without_leases[..possible])
        };
        scene(self);
    }

    /// Schedules `action` at `us` microseconds into the scene, unless that is too close to its end.
    fn at(&mut self, us: u64, action: Action) {
        if us < SCENE_US - QUIET_US {
            self.steps.push((self.start_us + us, action));
        }
    }

    fn random_server(&mut self) -> Selector {
        Selector::Server(ServerId(self.random.between(1, self.servers)))
    }

    /// Picks three distinct servers.
    fn three_servers(&mut self) -> [Selector; 3] {
        let mut ids: Vec<u64> = (1..=self.servers).collect();
        [(); 3].map(|()| {
            let index = self.random.between(0, ids.len() as u64 - 1);
            Selector::Server(ServerId(ids.swap_remove(index as usize)))
        })
    }

    /// Clogs every link to the leader at `us`, each for a random duration of at least `min_us`.
    fn delay_messages_to_leader(&mut self, us: u64, min_us: u64) {
        for id in 1..=self.servers {
            let from = Selector::Server(ServerId(id));
            let until_us = us + self.random.between(min_us, min_us + 330_000);
            self.at(us, clog(&from, &Selector::Leader));
            self.at(until_us, unclog(&from, &Selector::All));
        }
    }

    /// Schedules a user write to `to` shortly after `us`, by when that server may have been
    /// elected.
    fn write(&mut self, us: u64, to: &Selector) {
        let us = us + self.random.between(6_000, 25_000);
        let write = Action::Write {
            key: "x".to_owned(),
            value: format!("w{}", self.random.count),
            to: Some(to.clone()),
        };
        self.at(us, write);
    }

    fn campaign(&mut self, us: u64, target: &Selector) {
        self.at(us, Action::Campaign(target.clone()));
        self.write(us, target);
    }

    /// Makes `who` start an election while messages to the current leader are delayed.
    fn campaign_unnoticed(&mut self, us: u64, target: &Selector) {
        let before_us = self.random.between(0, 10_000);
        self.delay_messages_to_leader(us - before_us, 20_000);
        self.campaign(us, target);
    }

    fn transfer_leadership(&mut self, us: u64, to: &Selector) {
        let to = to.clone();
        self.at(us, Action::Transfer { to, by: None });
    }

    fn cut_from_leader(&mut self, us: u64, to: Selector) {
        let from = Selector::Leader;
        self.at(us, Action::Cut { from, to });
    }

    /// Two servers start elections in turn.
    fn competing_candidates(&mut self) {
        if self.random.percent(70) {
            let late_us = self.random.between(0, 60_000);
            self.delay_messages_to_leader(late_us, 20_000);
        }
        let [one, other, _] = self.three_servers();
        let candidates = [one, other];
        let mut us = self.random.between(1, 20_000);
        for index in 0..self.random.between(1, 4) {
            self.campaign(us, &candidates[index as usize % 2]);
            us += self.random.between(10_000, 100_000);
        }
    }

    /// The leader is cut off, and another server campaigns around the time that the lease expires.
    fn isolated_leader(&mut self) {
        self.delay_messages_to_leader(0, 140_000);
        self.cut_from_leader(1, Selector::All);
        for next in self.three_servers() {
            let us = self.random.between(120_000, 200_000);
            self.campaign(us, &next);
        }
    }

    /// A `TimeoutNow` arrives after the leader has abandoned the transfer.
    fn late_timeout_now(&mut self) {
        let to = self.random_server();
        let clogged_us = self.random.choose(&[0, 1_000, 3_000, 6_000]);
        let arrives_us = self.random.between(300_000, 400_000);
        self.transfer_leadership(1_000, &to);
        self.at(clogged_us, clog(&Selector::Leader, &to));
        self.delay_messages_to_leader(arrives_us - 5_000, 20_000);
        self.at(arrives_us, unclog(&Selector::All, &to));
        self.write(arrives_us, &to);
    }

    /// A `TimeoutNow` from an earlier term arrives after its sender has become leader again.
    fn stale_timeout_now(&mut self) {
        let [leader, late, other] = self.three_servers();
        let delay_us = self.random.between(100_000, 250_000);
        self.transfer_leadership(0, &leader);
        self.at(50_000, straggle(&leader, &late, MILLION, delay_us));
        self.transfer_leadership(50_001, &late);
        self.at(60_000, straggle(&leader, &late, 0, delay_us));
        self.transfer_leadership(60_001, &other);
        self.transfer_leadership(90_000, &leader);
        self.delay_messages_to_leader(45_000 + delay_us, 20_000);
        self.write(50_000 + delay_us, &late);
    }

    /// A follower learns of a higher term from the delayed reply to an old request, and forgets its
    /// leader.
    fn late_higher_term_reply(&mut self) {
        let [former, leader, next] = self.three_servers();
        let (from, to) = (leader.clone(), next.clone());
        self.transfer_leadership(0, &former);
        self.at(15_000, clog(&former, &next));
        self.transfer_leadership(45_000, &leader);
        self.at(70_000, Action::Cut { from, to });
        let campaign_us = self.random.between(215_000, 260_000);
        self.at(campaign_us, Action::Campaign(next.clone()));
        let reply_us = campaign_us + self.random.between(5_000, 20_000);
        self.delay_messages_to_leader(reply_us, 20_000);
        self.at(reply_us + 2_000, unclog(&former, &next));
        let retry_us = reply_us + self.random.between(5_000, 15_000);
        self.campaign(retry_us, &next);
    }

    /// One follower is cut off from the leader, and another is told to campaign although it still
    /// hears from the leader.
    fn campaign_during_lease(&mut self) {
        let [cut_off, next, _] = self.three_servers();
        self.cut_from_leader(0, cut_off);
        let us = self.random.between(150_000, 300_000);
        self.campaign_unnoticed(us, &next);
    }

    /// A lagging follower receives a snapshot while the other followers are cut off from the
    /// leader.
    fn lease_during_snapshot(&mut self) {
        let [late, next, other] = self.three_servers();
        let recover_us = self.random.between(40_000, 100_000);
        let us = recover_us + self.random.between(160_000, 280_000);
        let from = Selector::All;
        self.cut_from_leader(0, late.clone());
        self.write(0, &Selector::Leader);
        self.at(recover_us - 5_000, Action::Snapshot(Selector::All));
        self.at(recover_us, Action::Restore { from, to: late });
        self.cut_from_leader(recover_us + 1, next.clone());
        self.cut_from_leader(recover_us + 1, other);
        self.campaign_unnoticed(us, &next);
    }

    /// A follower restarts, possibly forgetting its promise, while the other followers are cut off
    /// from the leader.
    fn lease_across_restart(&mut self) {
        let [restarts, next, other] = self.three_servers();
        let us = self.random.between(160_000, 250_000);
        let down_us = self.random.between(5_000, 30_000);
        self.cut_from_leader(0, next.clone());
        self.cut_from_leader(0, other);
        self.at(us - down_us, Action::Crash(restarts.clone()));
        self.at(us - 1_000, Action::Restart(restarts));
        self.campaign_unnoticed(us, &next);
    }

    /// A follower restarts, sends a ReadIndex request, and receives the reply to one from before
    /// the restart.
    fn stale_read_index_reply(&mut self) {
        let follower = self.random_server();
        let delay_us = self.random.between(60_000, 200_000);
        let read = Action::Read {
            key: "x".to_owned(),
            mode: ReadMode::Index,
            to: Some(follower.clone()),
        };
        for us in [0, 75_000] {
            self.at(us, Action::Crash(follower.clone()));
            self.at(us + 5_000, Action::Restart(follower.clone()));
        }
        self.at(
            64_999,
            straggle(&Selector::Leader, &follower, MILLION, delay_us),
        );
        self.at(65_000, read.clone());
        self.at(72_000, straggle(&Selector::Leader, &follower, 0, delay_us));
        self.at(76_000, Action::Abandon);
        let retry_us = 65_000 + delay_us + self.random.between(0, 6_000);
        self.at(retry_us, read);
    }

    /// The leader crashes after its last messages failed to reach one follower.
    fn crash(&mut self) {
        let cut_off = self.random_server();
        let us = self.random.between(1, 20_000);
        let recover_us = us + self.random.between(1_000, 200_000);
        self.cut_from_leader(0, cut_off);
        self.at(us, Action::Crash(Selector::Leader));
        self.at(recover_us, Action::Restart(Selector::Down));
    }

    /// The leader is partitioned together with the new members, before the other servers learn of
    /// the membership change.
    fn partition_during_reconfiguration(&mut self) {
        let mut voters: Vec<ServerId> = (1..=self.servers).map(ServerId).collect();
        voters.retain(|_| self.random.percent(50));
        if voters.is_empty() {
            voters.push(ServerId(1));
        }
        let new = voters.iter().copied().map(Selector::Server);
        let side = new.chain([Selector::Leader]).collect();
        let members = MemberSettings {
            voters,
            ..MemberSettings::default()
        };
        let change = MemberChange::Replace {
            members,
            stay: false,
        };
        self.at(0, Action::Change { change, by: None });
        let us = self.random.between(0, 3_000);
        self.at(us, Action::Partition(vec![side, vec![Selector::Rest]]));
    }
}

fn clog(from: &Selector, to: &Selector) -> Action {
    let (from, to) = (from.clone(), to.clone());
    Action::Fault(Fault::Clog { from, to })
}

fn unclog(from: &Selector, to: &Selector) -> Action {
    let (from, to) = (from.clone(), to.clone());
    Action::Fault(Fault::Unclog { from, to })
}

/// Returns an action that delays `ppm` parts per million of a link's messages by `delay_us`, so
/// that others overtake them.
fn straggle(from: &Selector, to: &Selector, ppm: u32, delay_us: u64) -> Action {
    Action::SetLink {
        from: from.clone(),
        to: to.clone(),
        change: LinkChange {
            stragglers: Some((ppm, DelayDistribution::exactly(delay_us))),
            ..LinkChange::default()
        },
    }
}
