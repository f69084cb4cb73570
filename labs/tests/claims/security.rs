//! Checks each outcome that the security lab reports for a random cluster. The oracle replays the
//! text of the attack's scenario and looks for the evidence itself, in packets and client requests.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_labs::security::{AdaptedAttack, AttackOutcome, NotApplicable, THREATS, Threat};
use raftworks_sim::check::history::OperationStatus;
use raftworks_sim::scenario::parse_action;
use raftworks_sim::{
    Action, Attack, Body, Command, EventKind, Invocation, LossReason, Message, PROTECTIONS, Packet,
    Protection, Quorums, Run, Scenario, ServerId, Setting, Time, World,
};

use crate::clusters::{Rng, cluster_seeds, random_cluster, random_cluster_text};

/// The network activity observed during an attack.
#[derive(Default, Debug)]
struct Evidence {
    accepted: u64,
    rejected: u64,
    lost_on_cut_links: u64,
    commands_on_tapped_links: u64,
    is_violated: bool,
    /// The time at which each write was submitted, and the time at which it succeeded.
    writes: Vec<(Time, Option<Time>)>,
    /// The first vote (index 0) or entry that each server sent in each term.
    statements: BTreeMap<(ServerId, u64, u64), String>,
    has_equivocated: bool,
}

impl Evidence {
    fn on_delivered(&mut self, message: &Message<Command>, is_tapped: bool) {
        let mut statements = Vec::new();
        match &message.body {
            Body::RequestVoteReply { granted: true } => {
                statements.push((0, message.to.to_string()));
            }
            Body::AppendEntries { entries, .. } => {
                let commands = entries
                    .iter()
                    .filter_map(|it| Some((it.index, it.command()?)));
                statements.extend(commands.map(|(index, it)| (index.0, format!("{it:?}"))));
                self.commands_on_tapped_links += u64::from(is_tapped && !statements.is_empty());
            }
            _ => {}
        }
        for (index, statement) in statements {
            let first = self.statements.entry((message.from, message.term.0, index));
            self.has_equivocated |= *first.or_insert_with(|| statement.clone()) != statement;
        }
    }
}

fn run_until(world: &mut World, time: Time) {
    while world.next_event_by(time).is_some() {}
}

fn collect_evidence(scenario: &Arc<Scenario>) -> Evidence {
    let mut world = World::new(Arc::clone(scenario), scenario.seed);
    let (mut evidence, mut is_tapped, mut is_altering) = (Evidence::default(), false, false);
    let mut hostile = BTreeSet::new();
    while let Some(event) = world.next_event_by(scenario.until).cloned() {
        match event.kind {
            EventKind::Acted {
                action: Action::Attack(attack),
                skipped,
                ..
            } => match attack {
                Attack::Tap { .. } => is_tapped = true,
                Attack::Alter { .. } => is_altering = true,
                Attack::ForgeChange(_) => evidence.rejected += u64::from(skipped.is_some()),
                Attack::Hold(_) => {
                    let held = world.in_flight_messages().filter(|it| it.held_at.is_some());
                    hostile.extend(held.map(|it| it.id));
                }
                _ => hostile.extend(&event.sent),
            },
            EventKind::Delivered { message, packet } => {
                evidence.accepted += u64::from(hostile.contains(&message));
                if let Some(Packet::Raft(message)) = &packet {
                    evidence.on_delivered(message, is_tapped);
                }
            }
            EventKind::Lost {
                reason: LossReason::Cut,
                ..
            } => evidence.lost_on_cut_links += 1,
            EventKind::Lost {
                message,
                reason:
                    LossReason::Forged
                    | LossReason::Replayed
                    | LossReason::TooOld
                    | LossReason::RateLimited,
                ..
            } => evidence.rejected += u64::from(hostile.contains(&message)),
            _ => {}
        }
        let sent = event.sent.into_iter().filter(|_| is_altering);
        hostile.extend(sent.filter(|id| {
            let message = world.in_flight_message(*id);
            message.is_some_and(|it| it.tampering.is_some())
        }));
    }
    evidence.is_violated = !world.violations().is_empty();
    let records = world.history().records();
    let writes = records.filter(|it| matches!(it.invocation, Invocation::Command(_)));
    evidence.writes.extend(writes.map(|it| match it.status {
        OperationStatus::Completed { at, .. } => (it.invoked.time, Some(at.time)),
        _ => (it.invoked.time, None),
    }));
    evidence
}

/// Returns whether a write completes between `from` and `to`, if it is sent to the current leader
/// again and again.
fn write_completes(scenario: &Scenario, from: Time, to: Time) -> bool {
    let mut world = World::new(Arc::new(scenario.clone()), scenario.seed);
    run_until(&mut world, from);
    let completed = world.clients()[0].completed();
    let interval_us = 2 * scenario.cluster.election_timeout.max_us;
    let mut now = from;
    while now < to && world.clients()[0].completed() == completed {
        for action in ["abandon", "write oracle=1 to leader"] {
            world.act(now, parse_action(action).unwrap());
        }
        now = to.min(now.after_us(interval_us));
        run_until(&mut world, now);
    }
    world.clients()[0].completed() > completed
}

fn outcome_is_true(threat: Threat, protection: Protection, attack: &AdaptedAttack) -> bool {
    let scenario = Arc::new(Scenario::parse(&attack.scenario.to_string()).unwrap());
    let seen = collect_evidence(&scenario);
    let configs =
        (1..=scenario.cluster.servers).map(|id| scenario.cluster.server_config(ServerId(id)));
    let timeout_us = configs.map(|it| it.election_timeout_max_us).max().unwrap();
    let before = |time: Time, timeouts: u64| Time(time.0.saturating_sub(timeouts * timeout_us));
    let succeeds = |from: Time, to: Time| {
        let mut writes = seen.writes.iter();
        writes.any(|it| from <= it.0 && it.1.is_some_and(|at| at <= to))
    };
    // The lab's own writes are twice the longest election timeout apart.
    let commits_at_end = || succeeds(before(scenario.until, 4), scenario.until);
    let is_encrypted = protection >= Protection::Encryption;
    match attack.result.outcome {
        AttackOutcome::Broken => seen.is_violated,
        AttackOutcome::Caught => {
            seen.is_violated && seen.has_equivocated && protection == Protection::Signatures
        }
        _ if seen.is_violated => false,
        AttackOutcome::NoLeader => {
            let end = attack.result.evident_at.unwrap();
            !succeeds(before(end, 5), end)
        }
        AttackOutcome::Read => seen.commands_on_tapped_links > 0 && !is_encrypted,
        AttackOutcome::Stopped if threat == Threat::Eavesdrop => {
            seen.commands_on_tapped_links > 0 && is_encrypted
        }
        AttackOutcome::Stopped if threat.expected()[0] == AttackOutcome::Broken => {
            seen.rejected > 0 && seen.accepted == 0
        }
        AttackOutcome::Stopped => seen.rejected > 0 && commits_at_end(),
        AttackOutcome::Harmless => match threat {
            Threat::Silent => seen.lost_on_cut_links > 0 && commits_at_end(),
            Threat::Reflect => seen.accepted > 0 && commits_at_end(),
            // Raft has no defense against the others.
            _ => false,
        },
        AttackOutcome::NotApplicable(_) => false,
    }
}

/// Checks a reason against the cluster's settings. All servers of a random cluster are running.
fn reason_is_true(reason: NotApplicable, protection: Protection, cluster: &Scenario) -> bool {
    let settings = &cluster.cluster;
    let mut members = settings.members.clone().unwrap_or_default();
    if members.voters.is_empty() {
        members.voters = (1..=settings.servers).map(ServerId).collect();
    }
    let voters = members.voters.len();
    let quorums = members.quorums.unwrap_or(Quorums::majority(voters));
    let [election, commit] = [quorums.election, quorums.commit];
    let candidates = members.voters.iter();
    let candidates = candidates
        .filter(|id| settings.server_config(**id).campaigns && !members.witnesses.contains(id));
    let member_count = voters + members.learners.len();
    match reason {
        NotApplicable::NoFollower => member_count - members.witnesses.len() < 2,
        NotApplicable::NoCandidates => candidates.count() < voters.max(2),
        NotApplicable::QuorumsOverlap => voters < 3 || election + election.max(commit) > voters + 1,
        NotApplicable::LeaderCommitsAlone => commit == 1,
        NotApplicable::PairCommits => commit <= 2 && members.learners.is_empty(),
        NotApplicable::SpareServers(count) => {
            count > voters && settings.servers < (member_count + count) as u64
        }
        NotApplicable::RemovalRefused => settings.members.is_some(),
        // No rule is disabled, and the longest election timeout is a minute.
        NotApplicable::AlreadyUnsafe | NotApplicable::TooLong => false,
        NotApplicable::NoLeader => {
            let mut scenario = cluster.clone();
            scenario.cluster.set(Setting::Protection(protection));
            // A cluster on the edge commits now and then, but not in every period.
            let period_us = 4 * settings.election_timeout.max_us;
            let start = |period: u64| cluster.until.after_us(period * period_us);
            !(0..8).all(|period| write_completes(&scenario, start(period), start(period + 1)))
        }
        // These claim nothing about the cluster's safety. The test limits how often they occur.
        NotApplicable::AlreadyUnavailable | NotApplicable::Missed | NotApplicable::Inconclusive => {
            true
        }
    }
}

#[test]
fn attack_outcomes_are_backed_by_evidence() {
    let (mut failures, mut tally) = (Vec::new(), BTreeMap::<String, u64>::new());
    let (mut unprotected, mut undecided) = (0, 0);
    // The last cluster was once called safe while no write completed.
    for seed in cluster_seeds(4).chain([198]) {
        let cluster = random_cluster(seed);
        let mut run = Run::new(Arc::new(cluster.clone()), cluster.seed);
        run.seek_time(cluster.until);
        let mut rng = Rng(seed);
        for &threat in THREATS {
            for protection in [Protection::Off, rng.pick(&PROTECTIONS[1..])] {
                let attack = threat.adapt_to(&run, cluster.until, protection);
                let (is_true, claim) = match &attack {
                    Ok(attack) => (
                        outcome_is_true(threat, protection, attack),
                        format!("{:?}", attack.result.outcome),
                    ),
                    Err(reason) => (
                        reason_is_true(*reason, protection, &cluster),
                        format!("not applicable: {reason:?}"),
                    ),
                };
                let case = format!("cluster {seed}, {threat:?}, {protection:?}: {claim}");
                if protection == Protection::Off {
                    unprotected += 1;
                    if let Err(NotApplicable::Missed | NotApplicable::Inconclusive) = attack {
                        println!("undecided: {case}");
                        undecided += 1;
                    }
                }
                if !is_true {
                    println!("false: {case}");
                    failures.push(seed);
                }
                *tally.entry(claim).or_default() += 1;
            }
        }
    }
    println!("{tally:#?}\n{undecided} of {unprotected} unprotected attacks are undecided");
    if let Some(seed) = failures.first() {
        let cluster = random_cluster_text(*seed);
        panic!("{} false claims, first in:\n{cluster}", failures.len());
    }
    assert!(20 * undecided < unprotected, "{undecided} undecided");
}

/// The attacks adapt to a cluster well enough to do the same damage as on the built-in one.
#[test]
fn attacks_succeed_on_any_healthy_cluster() {
    let mut failures = Vec::new();
    for (settings, levels) in [
        ("client pause 50ms\nat 5s crash all", &PROTECTIONS[..]),
        ("latency 50us\ndisk 10us", &PROTECTIONS[..1]),
        (
            "latency 400ms\nelection-timeout 5s..9s\nheartbeat 1s",
            &PROTECTIONS[..1],
        ),
        (
            "option pre-vote on\noption check-quorum on\noption lease drift 1%",
            &PROTECTIONS[..1],
        ),
        (
            "option snapshots 1\ndisk 15ms\nclient pause 50ms",
            &PROTECTIONS[..1],
        ),
    ] {
        let text = format!("servers 5\n{settings}\n");
        let mut run = Run::new(Arc::new(Scenario::parse(&text).unwrap()), 7);
        run.seek_time(Time(500_000));
        run.act(Time(500_000), parse_action("snapshot all").unwrap());
        for &threat in THREATS.iter().filter(|it| **it != Threat::Sybil) {
            for (&protection, expected) in levels.iter().zip(threat.expected()) {
                let attack = threat.adapt_to(&run, Time(1_000_000), protection);
                let outcome = attack.map(|it| it.result.outcome);
                if outcome != Ok(expected) {
                    failures.push(format!(
                        "{settings:?} {threat:?} {protection:?}: {outcome:?}"
                    ));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{failures:#?}");
}

#[test]
fn a_sybil_attack_uses_any_idle_servers() {
    let text = "servers 8\nmembers 2 4 6 witnesses 6\nlatency 1ms\noption pre-vote on\n";
    let run = Run::new(Arc::new(Scenario::parse(text).unwrap()), 1);
    let outcomes = PROTECTIONS.map(|level| {
        let attack = Threat::Sybil.adapt_to(&run, Time(0), level);
        attack.map(|it| it.result.outcome)
    });
    assert_eq!(outcomes, Threat::Sybil.expected().map(Ok));
}
