//! Proptest strategies that generate arbitrary valid scenarios.

mod attacks;
mod expect;
mod presentation;
mod rare_faults;
mod settings;

use std::sync::Arc;

use proptest::prelude::*;
use raftworks_core::{Index, ServerId, Term, Time};
use raftworks_scenario::{
    Bet, CaptionTopic, Directive, QuizQuestion, Scenario, ScenarioStep, Schedule, Trigger,
    TriggerKind,
};
use raftworks_sim::world::InitialLink;
use raftworks_sim::{
    Action, Address, ClientId, ClientSettings, ClusterSettings, DelayDistribution, InFlightPolicy,
    InitialLog, KeyDistribution, LinkChange, LinkSettings, MESSAGE_KINDS, MemberChange,
    MemberSettings, MessageId, MessageKind, Options, Quorums, ReadMode, Recipient, ReplyKind, Rule,
    Selector, Setting,
};
use settings::setting;

/// Server names that selectors may use. Every generated scenario defines them.
const NAMES: [&str; 2] = ["old", "second-leader"];
/// Minimum number of servers in a generated scenario.
const MIN_SERVERS: u64 = 9;
/// Shortest interval at which an attack may repeat between all pairs of 100 servers, the largest
/// generated cluster.
const MIN_ATTACK_INTERVAL_US: u64 = 100_000;

/// Generates a selector or a list of selectors. A name can appear only at the start of a list.
fn servers() -> impl Strategy<Value = Selector> {
    let more = prop_oneof![
        (1..=MIN_SERVERS).prop_map(|id| Selector::Server(ServerId(id))),
        Just(Selector::Leader),
        Just(Selector::Down),
        (0..9_u64).prop_map(|index| Selector::Without(Index(index))),
    ];
    let several = (selector(), prop::collection::vec(more, 1..3))
        .prop_map(|(first, more)| Selector::Several([vec![first], more].concat()));
    prop_oneof![3 => selector(), 1 => several]
}

fn in_flight() -> impl Strategy<Value = InFlightPolicy> {
    prop_oneof![Just(InFlightPolicy::Deliver), Just(InFlightPolicy::Drop)]
}

fn selector() -> impl Strategy<Value = Selector> {
    prop_oneof![
        (1..=MIN_SERVERS).prop_map(|id| Selector::Server(ServerId(id))),
        Just(Selector::Leader),
        Just(Selector::Follower),
        Just(Selector::Followers),
        Just(Selector::Down),
        Just(Selector::All),
        Just(Selector::Rest),
        prop::sample::select(vec![
            Selector::Up,
            Selector::Paused,
            Selector::Candidates,
            Selector::Voters,
            Selector::Learners,
            Selector::Minority,
            Selector::Newest,
            Selector::Oldest,
        ]),
        (0..9_u64).prop_map(|index| Selector::With(Index(index))),
        (0..9_u64).prop_map(|index| Selector::Without(Index(index))),
        prop::sample::select(&NAMES[..]).prop_map(|name| Selector::Named(name.to_owned())),
    ]
}

fn span() -> impl Strategy<Value = DelayDistribution> {
    (0..5_000_000_u64, 0..5_000_000_u64)
        .prop_map(|(a, b)| DelayDistribution::between(a.min(b), a.max(b)))
}

/// Generates a uniform or log-normal delay distribution.
fn spread() -> impl Strategy<Value = DelayDistribution> {
    let tailed = span().prop_map(|span| DelayDistribution::log_normal(span.min_us, span.max_us));
    prop_oneof![span(), tailed]
}

fn change() -> impl Strategy<Value = LinkChange> {
    let ppm = || prop::option::of(0..=1_000_000_u32);
    let stragglers = prop::option::of((0..=1_000_000_u32, spread()));
    let sizes = (
        prop::option::of(0..5_000_000_u64),
        prop::option::of(0..9_000_000_u64),
        prop::option::of(0..2_000_u32),
    );
    ((spread(), ppm(), ppm(), ppm()), stragglers, sizes).prop_map(
        |(
            (latency, loss_ppm, duplicate_ppm, corrupt_ppm),
            stragglers,
            (jitter_us, bandwidth, capacity),
        )| LinkChange {
            latency: Some(latency),
            loss_ppm,
            duplicate_ppm,
            corrupt_ppm,
            jitter_us,
            stragglers,
            bandwidth,
            capacity,
        },
    )
}

fn message() -> impl Strategy<Value = MessageId> {
    (
        0..MESSAGE_KINDS.len(),
        1..=9_u64,
        1..=9_u64,
        0..4_u32,
        1..99_u32,
        0..99_u64,
    )
        .prop_map(|(kind, a, b, client, number, term)| {
            let kind = MESSAGE_KINDS[kind];
            let server = Address::Server(ServerId(a));
            let client = Address::Client(ClientId(client));
            let (from, to, term) = match kind {
                MessageKind::Request => (client, server, 0),
                MessageKind::Response => (server, client, 0),
                _ => (server, Address::Server(ServerId(b)), term),
            };
            MessageId {
                from,
                to,
                kind,
                term: Term(term),
                number,
            }
        })
}

fn members() -> impl Strategy<Value = MemberSettings> {
    const VOTER: u8 = 1;
    const LEARNER: u8 = 2;

    // Server 1 is a voter. Each other server is a non-member (0), voter or learner.
    let roles = prop::collection::vec(0..3_u8, MIN_SERVERS as usize - 1);
    (roles, any::<bool>()).prop_map(|(roles, all_elect)| {
        let with_role = |wanted: u8| {
            roles
                .iter()
                .zip(2_u64..)
                .filter(|(role, _)| **role == wanted)
                .map(|(_, id)| ServerId(id))
                .collect::<Vec<_>>()
        };
        let mut voters = vec![ServerId(1)];
        voters.extend(with_role(VOTER));

        let quorums = Quorums {
            election: voters.len(),
            commit: 1,
        };
        MemberSettings {
            voters,
            learners: with_role(LEARNER),
            quorums: all_elect.then_some(quorums),
        }
    })
}

fn read_mode() -> impl Strategy<Value = ReadMode> {
    prop::sample::select(
        &[
            ReadMode::Index,
            ReadMode::Lease,
            ReadMode::Stale,
            ReadMode::Log,
        ][..],
    )
}

/// Generates the settings of a workload client.
fn client() -> impl Strategy<Value = ClientSettings> {
    let spreads = &[
        KeyDistribution::Uniform,
        KeyDistribution::Zipf,
        KeyDistribution::Hot,
    ][..];
    let share = || 0..=500_000_u32;
    (
        (span(), 1..9_000_000_u64, prop::option::of(1..=64_u32)),
        (1..=100_u64, prop::sample::select(spreads)),
        (share(), read_mode(), share()),
        (any::<bool>(), 0..=1_000_000_u32, 0..=1_000_000_u32),
        prop::option::of((1..=3_u64).prop_map(ServerId)),
        prop_oneof![Just(0), 1..=5_000_000_u64],
    )
        .prop_map(
            |((pause, timeout_us, open), (keys, spread), operation_mix, rest, near, start_us)| {
                let (reads_ppm, read_mode, cas_ppm) = operation_mix;
                let (retry, duplicate_ppm, abandon_ppm) = rest;
                // An open-loop client needs a nonzero interval between requests.
                let least = u64::from(open.is_some());
                ClientSettings {
                    think_time: DelayDistribution::between(
                        pause.min_us + least,
                        pause.max_us + least,
                    ),
                    start_us,
                    timeout_us,
                    colocated_with: near,
                    open_loop_limit: open,
                    keys,
                    key_distribution: spread,
                    reads_ppm,
                    read_mode,
                    cas_ppm,
                    retry,
                    duplicate_ppm,
                    abandon_ppm,
                }
            },
        )
}

/// Generates a membership change.
fn member_change() -> impl Strategy<Value = MemberChange> {
    let id = selector;
    prop_oneof![
        id().prop_map(MemberChange::AddVoter),
        id().prop_map(MemberChange::AddLearner),
        id().prop_map(MemberChange::Remove),
        Just(MemberChange::Leave),
        (1..9_usize, 1..9_usize)
            .prop_map(|(election, commit)| MemberChange::Quorums(Quorums { election, commit })),
        (members(), any::<bool>())
            .prop_map(|(members, stay)| MemberChange::Replace { members, stay }),
    ]
}

/// Generates a read, a client control action, an administrative action or a change of settings.
fn maintenance_action() -> impl Strategy<Value = Action> {
    let by = || prop::option::of(selector());
    prop_oneof![
        ("(?s).{0,12}", read_mode(), by()).prop_map(|(key, mode, to)| Action::Read {
            key,
            mode,
            to
        }),
        by().prop_map(|to| Action::SendAgain { to }),
        (0..3_u32).prop_map(|id| Action::Abandon(ClientId(id))),
        (0..3_u32, "[a-z]{1,3}", "[a-z0-9 ]{1,3}").prop_map(|(id, key, value)| Action::WriteOnce {
            client: ClientId(id),
            key,
            value,
            to: Selector::Leader,
        }),
        (0..3_u32, "[a-z]{1,3}", read_mode()).prop_map(|(id, key, mode)| Action::ReadOnce {
            client: ClientId(id),
            key,
            mode,
            to: Selector::Leader,
        }),
        (
            0..3_u32,
            "[a-z]{1,4}",
            prop::option::of("[a-z0-9 ]{1,3}"),
            prop_oneof![
                Just(Recipient::Leader),
                Just(Recipient::LeaderNear(Selector::Follower)),
                Just(Recipient::Server(Selector::Leader)),
            ]
        )
            .prop_map(|(id, key, value, to)| Action::Submit {
                client: ClientId(id),
                key,
                value,
                to
            }),
        Just(Action::StopRetrying),
        any::<bool>().prop_map(Action::Load),
        (selector(), by()).prop_map(|(to, by)| Action::Transfer { to, by }),
        (member_change(), by()).prop_map(|(change, by)| Action::Change { change, by }),
        servers().prop_map(Action::Snapshot),
        servers().prop_map(Action::Wipe),
        servers().prop_map(Action::Readmit),
        (members(), selector()).prop_map(|(members, on)| Action::ForceMembers { members, on }),
        setting().prop_map(Action::Switch),
        span().prop_map(|span| Action::Switch(Setting::ElectionTimeout(span))),
        (1..99_u64).prop_map(|us| Action::Switch(Setting::Heartbeat(us))),
        (prop::sample::select(Rule::all()), any::<bool>())
            .prop_map(|(rule, on)| Action::Switch(Setting::Rule(rule, on))),
    ]
}

/// Generates any action.
pub(crate) fn action() -> impl Strategy<Value = Action> {
    let text = || "(?s).{0,12}";
    prop_oneof![
        9 => maintenance_action(),
        15 => fault(text),
        12 => rare_faults::rare_fault().prop_map(Action::Fault),
        6 => attacks::attack().prop_map(Action::Attack),
    ]
}

fn fault(text: fn() -> &'static str) -> impl Strategy<Value = Action> {
    prop_oneof![
        servers().prop_map(Action::Crash),
        servers().prop_map(Action::Restart),
        servers().prop_map(Action::Pause),
        servers().prop_map(Action::Resume),
        servers().prop_map(Action::TimeOut),
        servers().prop_map(Action::Campaign),
        (selector(), in_flight())
            .prop_map(|(target, in_flight)| Action::Partition(vec![vec![target]], in_flight)),
        (servers(), servers(), in_flight()).prop_map(|(from, to, in_flight)| Action::Cut {
            from,
            to,
            in_flight
        }),
        (servers(), servers()).prop_map(|(from, to)| Action::Restore { from, to }),
        (servers(), servers(), change()).prop_map(|(from, to, change)| Action::SetLink {
            from,
            to,
            change
        }),
        (
            prop::collection::vec(prop::collection::vec(selector(), 1..4), 2..4),
            in_flight()
        )
            .prop_map(|(groups, in_flight)| Action::Partition(groups, in_flight)),
        Just(Action::Heal),
        prop_oneof![Just(Action::Settle), Just(Action::SettleAll)],
        Just(Action::AddServer),
        Just(Action::TakeOver),
        (text(), text(), prop::option::of(selector())).prop_map(|(key, value, to)| Action::Write {
            key,
            value,
            to
        }),
        (
            text(),
            prop::option::of(prop_oneof![Just("nothing"), Just("1"), Just("")]),
            text(),
            prop::option::of(selector())
        )
            .prop_map(|(key, expected, value, to)| Action::CompareAndSet {
                key,
                expected: expected.map(str::to_owned),
                value,
                to
            }),
        message().prop_map(Action::Drop),
        message().prop_map(Action::Duplicate),
        message().prop_map(Action::Hold),
        message().prop_map(Action::Release),
    ]
}

/// Generates a time within the range that the language accepts.
pub(crate) fn time() -> impl Strategy<Value = Time> {
    (0..3_600_000_000_u64).prop_map(Time)
}

fn trigger_kind() -> impl Strategy<Value = TriggerKind> {
    prop_oneof![
        Just(TriggerKind::Election),
        Just(TriggerKind::VoteRefused),
        Just(TriggerKind::Leader),
        (0..9_u64).prop_map(|i| TriggerKind::Commit(Index(i))),
        (0..9_u64).prop_map(|i| TriggerKind::Apply(Index(i))),
        Just(TriggerKind::GiveUp),
        Just(TriggerKind::Reply(None)),
        Just(TriggerKind::Reply(Some(ReplyKind::Mismatch))),
    ]
}

/// Generates a trigger. Client events may be restricted to the user's client.
fn trigger() -> impl Strategy<Value = Trigger> {
    (trigger_kind(), prop::option::of(selector()), any::<bool>()).prop_map(|(kind, at, is_user)| {
        let to_clients = matches!(kind, TriggerKind::GiveUp | TriggerKind::Reply(_));
        let client = (is_user && to_clients).then_some(ClientId::USER);
        Trigger { kind, at, client }
    })
}

fn step() -> impl Strategy<Value = ScenarioStep> {
    let when = prop_oneof![
        time().prop_map(Schedule::At),
        (time(), 1..9_000_000_u64).prop_map(|(from, every_us)| Schedule::Every { from, every_us }),
        trigger().prop_map(Schedule::On),
        Just(Schedule::Now),
    ];
    let directive = prop_oneof![
        action().prop_map(Directive::Act),
        action().prop_map(Directive::Invite),
        caption(),
        "(?s).{0,40}".prop_map(|text| Directive::Takeaway(text.into())),
        question().prop_map(|question| Directive::Ask(Arc::new(question))),
        (selector(), "[a-z][a-z0-9-]{3,8}x")
            .prop_map(|(target, name)| Directive::Name { target, name }),
    ];

    (any::<bool>(), when, 0..9_000_000_u64, directive).prop_map(
        |(then, mut when, delay_us, directive)| {
            if let (Schedule::Every { every_us, .. }, Some(Action::Attack(_))) =
                (&mut when, directive.action())
            {
                *every_us = MIN_ATTACK_INTERVAL_US.max(*every_us);
            }
            ScenarioStep {
                line: 0,
                then: then || when == Schedule::Now,
                when,
                delay_us,
                directive,
            }
        },
    )
}

fn caption() -> impl Strategy<Value = Directive> {
    let bet = (
        selector(),
        prop::option::of(selector()),
        prop::option::of("(?s).{0,12}"),
    )
        .prop_map(|(winners, among, explanation)| {
            Arc::new(Bet {
                winners,
                among,
                explanation,
            })
        });
    let outlines = prop::collection::vec(selector(), 0..=2);

    (
        "(?s).{0,40}",
        topic(),
        presentation::details(),
        outlines,
        prop::option::of(bet),
    )
        .prop_map(|(text, about, reveals, outlines, bet)| Directive::Say {
            text: text.into(),
            about,
            reveals,
            outlines,
            bet,
        })
}

fn topic() -> impl Strategy<Value = Option<CaptionTopic>> {
    let topics = [
        CaptionTopic::Writes,
        CaptionTopic::ElectionTimer,
        CaptionTopic::Logs,
        CaptionTopic::Members,
    ];
    prop::option::of(prop::sample::select(topics.to_vec()))
}

fn question() -> impl Strategy<Value = QuizQuestion> {
    let text = || "(?s).{0,12}";
    let choices = prop::collection::vec(text(), 2..=5);
    (text(), topic(), choices, 0..5_usize, text()).prop_map(
        |(text, topic, choices, right, explanation)| QuizQuestion {
            text: text.into(),
            topic,
            correct_index: right % choices.len(),
            choices,
            explanation,
        },
    )
}

/// Generates initial logs for the largest cluster, or none.
///
/// They must be reachable in Raft: every server's term is at least that of the newest entry.
fn initial_logs() -> impl Strategy<Value = Vec<InitialLog>> {
    let lengths = prop::collection::btree_map(1..9_u64, 0..5_u64, 0..4);
    (lengths, 0..99_u64).prop_map(|(lengths, later_terms)| {
        let newest = lengths.values().copied().max().unwrap_or(0);
        if newest == 0 {
            return Vec::new();
        }

        let log = |id: u64| {
            let length = lengths.get(&id).copied().unwrap_or(0);
            InitialLog {
                server: ServerId(id),
                terms: (1..=length).map(Term).collect(),
                term: Some(Term(newest + later_terms)),
            }
        };
        (1..=100).map(log).collect::<Vec<_>>()
    })
}

fn cluster() -> impl Strategy<Value = ClusterSettings> {
    let clients = prop::collection::vec(client(), 0..4);
    (
        (MIN_SERVERS..=100, 1..900_000_u64, span(), change(), span()),
        clients,
        initial_logs(),
        (
            prop::option::of(members()),
            prop::collection::vec(setting(), 0..6),
        ),
    )
        .prop_map(
            |((servers, heartbeat_us, over, link, disk), clients, logs, (members, settings))| {
                let mut cluster = ClusterSettings {
                    servers,
                    members,
                    options: Options::default(),
                    heartbeat_us,
                    election_timeout: DelayDistribution::between(
                        heartbeat_us + 1 + over.min_us,
                        heartbeat_us + 1 + over.max_us,
                    ),
                    link: LinkSettings {
                        latency: link.latency.unwrap_or(DelayDistribution::exactly(1)),
                        loss_ppm: link.loss_ppm.unwrap_or(0),
                        duplicate_ppm: link.duplicate_ppm.unwrap_or(0),
                        ..LinkSettings::default()
                    },
                    reorder: over.max_us % 2 == 0,
                    disk,
                    application: raftworks_sim::settings::APPLICATIONS
                        .get(heartbeat_us as usize % 12)
                        .copied(),
                    clients,
                    logs: logs
                        .into_iter()
                        .filter(|log| log.server.0 <= servers)
                        .collect(),
                };

                for setting in settings {
                    cluster.set(setting);
                }
                cluster
            },
        )
}

/// Generates any valid scenario.
pub(crate) fn scenario() -> impl Strategy<Value = Scenario> {
    let distance_us = || 0..5_000_000_u64;
    let properties = prop_oneof![
        (change(), prop::option::of(distance_us())),
        (Just(LinkChange::default()), distance_us().prop_map(Some)),
    ];
    let links = (servers(), servers(), properties).prop_map(|(from, to, (change, distance_us))| {
        InitialLink {
            from,
            to,
            change,
            distance_us,
        }
    });
    (
        ("(?s).{0,30}", "(?s).{0,30}", any::<u64>(), time()),
        cluster(),
        prop::collection::vec(links, 0..4),
        prop::collection::vec(step(), 0..8),
        prop::collection::vec(expect::expectation(), 0..5),
        (presentation::details(), presentation::challenge()),
        prop::collection::vec(((1..=MIN_SERVERS).prop_map(ServerId), "(?s).{0,16}"), 0..3),
    )
        .prop_map(
            |(
                (title, about, seed, end),
                cluster,
                links,
                steps,
                expectations,
                (details, challenge),
                server_labels,
            )| {
                let ends = expectations
                    .iter()
                    .map(|expectation| expectation.timing.end());
                Scenario {
                    title,
                    description: about,
                    details,
                    server_labels,
                    challenge,
                    seed,
                    until: ends.fold(end, Time::max),
                    cluster,
                    links,
                    steps: naming_steps().chain(steps).collect(),
                    captions: Vec::new(),
                    expectations,
                    is_generated: false,
                    implementation: None,
                }
            },
        )
}

/// Returns the steps that define each of `NAMES`.
fn naming_steps() -> impl Iterator<Item = ScenarioStep> {
    NAMES.into_iter().map(|name| ScenarioStep {
        line: 0,
        then: false,
        when: Schedule::At(Time(0)),
        delay_us: 0,
        directive: Directive::Name {
            target: Selector::Follower,
            name: name.to_owned(),
        },
    })
}
