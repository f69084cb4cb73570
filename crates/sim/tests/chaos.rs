//! Property tests that run random clusters under random faults. No safety property may fail, and
//! the cluster must recover once the faults stop.
//!
//! A failure is shrunk and printed as a scenario. To run 10,000 cases, use
//! `PROPTEST_CASES=10000 cargo test --release -p raftworks-sim chaos::no_property`.

use std::sync::Arc;

use proptest::prelude::*;
use raftworks_scenario::{Directive, Run, Scenario, ScenarioStep, Schedule};
use raftworks_sim::{
    Action, Backoff, ClientSettings, ClusterSettings, DelayDistribution, InFlightPolicy,
    LinkChange, LinkSettings, MemberChange, MemberSettings, Quorums, ReadMode, ResourceLimit,
    Selector, ServerId, Setting, Time,
};

/// Duration of the fault phase. All faults are healed at its end.
const CHAOS_US: u64 = 6_000_000;
/// Time that the healed cluster has to recover.
const RECOVERY_US: u64 = 6_000_000;

fn some_servers(servers: u64) -> impl Strategy<Value = Selector> {
    prop_oneof![
        4 => (1..=servers).prop_map(|id| Selector::Server(ServerId(id))),
        2 => Just(Selector::Leader),
        1 => Just(Selector::Followers),
    ]
}

fn fault(servers: u64) -> impl Strategy<Value = Action> {
    let selector = move || some_servers(servers);
    let in_flight = prop::sample::select(vec![InFlightPolicy::Deliver, InFlightPolicy::Drop]);
    let group = prop::collection::vec(1..=servers, 1..=(servers as usize / 2).max(1));
    prop_oneof![
        4 => selector().prop_map(Action::Crash),
        4 => prop_oneof![Just(Selector::Down), selector()].prop_map(Action::Restart),
        2 => selector().prop_map(Action::Pause),
        2 => selector().prop_map(Action::Resume),
        2 => selector().prop_map(Action::TimeOut),
        2 => (selector(), selector(), in_flight.clone())
            .prop_map(|(from, to, in_flight)| Action::Cut { from, to, in_flight }),
        2 => (selector(), selector()).prop_map(|(from, to)| Action::Restore { from, to }),
        3 => (group, in_flight).prop_map(|(ids, in_flight)| {
            let one = ids.into_iter().map(|id| Selector::Server(ServerId(id)));
            Action::Partition(vec![one.collect(), vec![Selector::Rest]], in_flight)
        }),
        3 => Just(Action::Heal),
    ]
}

/// Generates a change to the latency, loss and duplication of some links, in one direction.
fn link_change(servers: u64) -> impl Strategy<Value = Action> {
    let latency = prop::sample::select(vec![2_000_u64, 30_000, 150_000]);
    let ppm = || prop::sample::select(vec![0_u32, 50_000, 300_000]);
    let change = (latency, ppm(), ppm()).prop_map(|(latency_us, loss, duplicate)| LinkChange {
        latency: Some(DelayDistribution::between(1_000, latency_us)),
        loss_ppm: Some(loss),
        duplicate_ppm: Some(duplicate),
        ..LinkChange::default()
    });
    (some_servers(servers), some_servers(servers), change)
        .prop_map(|(from, to, change)| Action::SetLink { from, to, change })
}

/// Generates a random assignment of member roles, or `None` for the default membership.
fn members(servers: u64) -> impl Strategy<Value = Option<MemberSettings>> {
    let roles = prop::collection::vec(0..8_u8, servers as usize);
    let sizes = (1..=servers as usize, 1..=servers as usize);
    let explicit = (roles, prop::option::weighted(0.3, sizes)).prop_map(|(roles, sizes)| {
        let with_role = |wanted: std::ops::RangeInclusive<u8>| -> Vec<ServerId> {
            roles
                .iter()
                .zip((1..).map(ServerId))
                .filter(|(role, _)| wanted.contains(role))
                .map(|(_, id)| id)
                .collect()
        };

        // 0 to 5: voter, 6: learner, 7: not a member.
        let mut settings = MemberSettings {
            voters: with_role(0..=5),
            learners: with_role(6..=6),
            quorums: sizes.map(|(election, commit)| Quorums { election, commit }),
        };
        if settings.build().is_err() {
            settings.quorums = None;
        }
        settings.build().is_ok().then_some(settings)
    });
    prop_oneof![Just(None), explicit]
}

fn change(servers: u64) -> impl Strategy<Value = MemberChange> {
    let id = move || (1..=servers).prop_map(ServerId);
    let replace = (members(servers), any::<bool>()).prop_map(move |(members, stay)| {
        let members = members.unwrap_or_else(|| MemberSettings {
            voters: (1..=servers).map(ServerId).collect(),
            ..MemberSettings::default()
        });
        MemberChange::Replace { members, stay }
    });
    let quorums = (1..=servers as usize, 1..=servers as usize)
        .prop_map(|(election, commit)| MemberChange::Quorums(Quorums { election, commit }));

    prop_oneof![
        3 => id().prop_map(|id| MemberChange::AddVoter(id.into())),
        3 => id().prop_map(|id| MemberChange::AddLearner(id.into())),
        3 => id().prop_map(|id| MemberChange::Remove(id.into())),
        2 => replace,
        1 => Just(MemberChange::Leave),
        1 => quorums,
    ]
}

/// Generates a read, leadership transfer, membership change, snapshot or change of settings.
fn maintenance_action(servers: u64) -> impl Strategy<Value = Action> {
    let selector = move || some_servers(servers);
    let mode = prop::sample::select(vec![ReadMode::Index, ReadMode::Index, ReadMode::Lease]);
    let key = prop::sample::select(vec!["x", "y", "z"]).prop_map(str::to_owned);
    let to = prop_oneof![Just(None), selector().prop_map(Some)];
    let by = || prop_oneof![3 => Just(None), 1 => selector().prop_map(Some)];
    prop_oneof![
        6 => (key, mode, to).prop_map(|(key, mode, to)| Action::Read { key, mode, to }),
        2 => (selector(), by()).prop_map(|(to, by)| Action::Transfer { to, by }),
        8 => (change(servers), by()).prop_map(|(change, by)| Action::Change { change, by }),
        2 => selector().prop_map(Action::Snapshot),
        4 => setting().prop_map(Action::Switch),
    ]
}

/// Generates a Raft setting with a value that still allows progress. Stickiness is never disabled,
/// because a server that missed its own removal would disrupt the cluster indefinitely.
fn setting() -> impl Strategy<Value = Setting> {
    let backoff = prop::sample::select(vec![
        Backoff::Redraw,
        Backoff::CandidateRange {
            min_us: 50_000,
            max_us: 150_000,
        },
        Backoff::Exponential,
        Backoff::Both {
            min_us: 40_000,
            max_us: 120_000,
        },
    ]);
    let lease = prop::option::of(prop::sample::select(vec![0_u32, 10_000, 200_000]));
    let timeouts = prop::sample::select(vec![
        DelayDistribution::between(150_000, 300_000),
        DelayDistribution::between(160_000, 190_000),
        DelayDistribution::between(300_000, 700_000),
    ]);
    let limit = prop::sample::select(vec![
        (ResourceLimit::CommandBytes, 64),
        (ResourceLimit::MessageBytes, 1),
        (ResourceLimit::MessageBytes, 40),
        (ResourceLimit::InFlightBytes, 1),
        (ResourceLimit::InFlightBytes, 100),
        (ResourceLimit::UncommittedEntries, 3),
        (ResourceLimit::UncommittedBytes, 60),
        (ResourceLimit::Reads, 1),
        (ResourceLimit::Snapshots, 1),
    ]);

    prop_oneof![
        1 => any::<bool>().prop_map(Setting::PreVote),
        1 => any::<bool>().prop_map(Setting::CheckQuorum),
        1 => any::<bool>().prop_map(Setting::CatchUp),
        2 => lease.prop_map(Setting::Lease),
        1 => backoff.prop_map(Setting::Backoff),
        1 => (1..9_u64).prop_map(Setting::Batch),
        1 => (1..5_u32).prop_map(Setting::Window),
        2 => prop::option::weighted(0.8, 3..40_u64).prop_map(Setting::Snapshots),
        1 => (0..9_u64).prop_map(Setting::Trailing),
        1 => (1..64_u64).prop_map(Setting::Chunk),
        1 => (20_000..400_000_u64).prop_map(Setting::ReadTimeout),
        2 => limit.prop_map(|(limit, max)| Setting::Limit(limit, max)),
        2 => timeouts.prop_map(Setting::ElectionTimeout),
        1 => prop::sample::select(vec![20_000_u64, 50_000, 90_000]).prop_map(Setting::Heartbeat),
    ]
}

/// Generates cluster settings. Each cluster gets its own mix of faults and features (swarm
/// testing), which finds more bugs than a fixed profile.
fn cluster() -> impl Strategy<Value = ClusterSettings> {
    let loss = prop::sample::select(vec![0, 20_000, 100_000, 300_000]);
    let duplicate = prop::sample::select(vec![0, 0, 100_000, 400_000]);
    let latency = prop::sample::select(vec![2_000_u64, 10_000, 40_000, 150_000]);
    let disk = prop::sample::select(vec![0_u64, 2_000, 20_000, 100_000]);
    let pause = prop::sample::select(vec![1_000_u64, 20_000, 200_000]);
    let servers = prop::sample::select(vec![1_u64, 2, 3, 3, 4, 5, 5, 5, 7]);

    let conditions = (loss, duplicate, latency, disk, pause);
    (servers, conditions, any::<bool>()).prop_flat_map(|(servers, conditions, plain)| {
        let max = if plain { 0 } else { 16 };
        let settings = prop::collection::vec(setting(), max / 4..=max);
        let members = if plain {
            Just(None).boxed()
        } else {
            members(servers).boxed()
        };
        (settings, members).prop_map(move |(settings, members)| {
            let (loss_ppm, duplicate_ppm, latency_us, disk_us, pause_us) = conditions;
            let mut cluster = ClusterSettings {
                servers,
                members,
                link: LinkSettings {
                    latency: DelayDistribution::between(1_000, latency_us),
                    loss_ppm,
                    duplicate_ppm,
                    ..LinkSettings::default()
                },
                reorder: true,
                disk: DelayDistribution::between(0, disk_us),
                clients: vec![
                    ClientSettings {
                        think_time: DelayDistribution::between(0, pause_us),
                        timeout_us: 300_000,
                        ..ClientSettings::default()
                    };
                    2
                ],
                ..ClusterSettings::default()
            };

            cluster.options.stickiness = !plain;
            for setting in settings {
                cluster.set(setting);
            }
            cluster
        })
    })
}

fn step(time_us: u64, action: Action) -> ScenarioStep {
    ScenarioStep {
        line: 0,
        then: false,
        when: Schedule::At(Time(time_us)),
        delay_us: 0,
        directive: Directive::Act(action),
    }
}

/// Returns the actions that end the fault phase.
fn repairs() -> [Action; 4] {
    [
        Action::Heal,
        Action::Resume(Selector::All),
        Action::Restart(Selector::Down),
        Action::SetLink {
            from: Selector::All,
            to: Selector::All,
            change: LinkChange {
                latency: Some(DelayDistribution::between(1_000, 10_000)),
                loss_ppm: Some(0),
                duplicate_ppm: Some(0),
                ..LinkChange::default()
            },
        },
    ]
}

fn chaos() -> impl Strategy<Value = Scenario> {
    (cluster(), any::<u64>()).prop_flat_map(|(cluster, seed)| {
        // Without stickiness, a removed server could disrupt the others indefinitely.
        let maintenance = if cluster.options.stickiness { 30 } else { 0 };
        let servers = cluster.servers;
        let any_fault = prop_oneof![6 => fault(servers), 1 => link_change(servers)];
        let faults = prop::collection::vec((0..CHAOS_US, any_fault), 0..40);
        let maintenance =
            prop::collection::vec((0..CHAOS_US, maintenance_action(servers)), 0..=maintenance);

        (faults, maintenance).prop_map(move |(faults, maintenance)| {
            let steps = faults
                .into_iter()
                .chain(maintenance)
                .map(|(time, action)| step(time, action))
                .chain(repairs().map(|action| step(CHAOS_US, action)))
                .collect();
            Scenario {
                seed,
                cluster: cluster.clone(),
                steps,
                until: Time(CHAOS_US + RECOVERY_US),
                ..Scenario::default()
            }
        })
    })
}

/// Returns whether the disks are fast enough to win an election within the election timeout.
fn can_make_progress(cluster: &ClusterSettings) -> bool {
    cluster.disk.max_us <= 20_000
}

/// Returns a proptest configuration that runs `count` cases, unless `PROPTEST_CASES` overrides it.
fn cases(count: u32) -> ProptestConfig {
    let overridden = std::env::var_os("PROPTEST_CASES").is_some();
    let defaults = ProptestConfig::default();
    ProptestConfig {
        cases: if overridden { defaults.cases } else { count },
        max_shrink_iters: 4_000,
        ..defaults
    }
}

fn check_safety_and_recovery(scenario: Scenario) -> Result<(), TestCaseError> {
    let scenario = Arc::new(scenario);
    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    while run.next_time().is_some_and(|time| time <= scenario.until) {
        prop_assert!(run.step_forward().is_some());
        let world = run.world();
        prop_assert!(
            world.violations().is_empty() && world.abort_reason().is_none(),
            "{:?} {:?} in\n{scenario}",
            world.violations(),
            world.abort_reason()
        );
    }

    let world = run.world();
    if can_make_progress(&scenario.cluster) {
        prop_assert!(
            world.leader().is_some(),
            "no leader at the end of\n{scenario}"
        );
        let done: u64 = world
            .clients()
            .iter()
            .map(raftworks_sim::Client::completed)
            .sum();
        prop_assert!(done > 0, "no client was ever answered in\n{scenario}");
    }
    Ok(())
}

/// Seeking by event index or by time must reach the same state as running straight through.
fn check_seeking(scenario: Scenario, moments: Vec<u64>) -> Result<(), TestCaseError> {
    let scenario = Arc::new(scenario);
    let mut straight = Run::new(Arc::clone(&scenario), scenario.seed);
    let mut digests = vec![straight.world().digest()];
    let mut digest_at = |moment: u64| {
        while straight.moment() < moment && straight.step_forward().is_some() {
            digests.push(straight.world().digest());
        }
        digests[moment as usize]
    };

    let mut run = Run::new(Arc::clone(&scenario), scenario.seed);
    for moment in moments {
        run.seek(moment);
        let at = run.moment();
        prop_assert_eq!(run.world().digest(), digest_at(at));

        let time = run.world().now();
        run.seek_time(time);
        prop_assert!(run.moment() >= at && run.world().now() == time);
        prop_assert_eq!(run.world().digest(), digest_at(run.moment()));
    }
    Ok(())
}

fn moments() -> impl Strategy<Value = Vec<u64>> {
    prop::collection::vec(0_u64..9_000, 1..12)
}

proptest! {
    #![proptest_config(cases(50))]

    #[test]
    fn no_property_fails_and_the_cluster_recovers(scenario in chaos()) {
        check_safety_and_recovery(scenario)?;
    }

    #[test]
    fn seeking_reaches_the_same_digest_as_running(scenario in chaos(), moments in moments()) {
        check_seeking(scenario, moments)?;
    }
}

mod slow {
    use super::*;

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn no_property_fails_in_many_clusters() {
        proptest!(cases(1_000), |(scenario in chaos())| check_safety_and_recovery(scenario)?);
    }

    #[test]
    #[ignore = "slow; run by `cargo xtask test --full`"]
    fn seeking_reaches_the_same_digest_in_many_clusters() {
        proptest!(cases(256), |(scenario in chaos(), moments in moments())| {
            check_seeking(scenario, moments)?;
        });
    }
}
