//! Checks each outcome that the security lab reports, for many seeds. The oracle replays the
//! attack's scenario and looks for the evidence itself, in the events and packets.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_labs::security::{
    AttackOutcome, AttackResult, LEADERLESS_LIMIT_US, THREATS, Threat, run_attack,
};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{
    Action, Attack, Body, Command, EventKind, LossReason, Message, Note, PROTECTIONS, Packet,
    Protection, ServerId, Time,
};

use crate::clusters::{Rng, cluster_seeds};

/// The network activity observed during an attack.
#[derive(Default, Debug)]
struct Evidence {
    accepted: u64,
    rejected: u64,
    lost_on_cut_links: u64,
    commands_on_tapped_links: u64,
    is_violated: bool,
    /// The times at which a commit index advanced.
    commits: Vec<Time>,
    /// The last time at which there was a leader.
    had_leader_at: Time,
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
                    .filter_map(|entry| Some((entry.index, entry.command()?)));
                statements
                    .extend(commands.map(|(index, command)| (index.0, format!("{command:?}"))));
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

fn collect_evidence(scenario: &Arc<Scenario>, seed: u64) -> Evidence {
    let mut world = ScenarioWorld::new(Arc::clone(scenario), seed);
    let (mut evidence, mut is_tapped, mut is_altering) = (Evidence::default(), false, false);
    let mut hostile = BTreeSet::new();
    while let Some(event) = world.next_event_by(scenario.until).cloned() {
        let mut notes = event.notes.iter();
        if notes.any(|(_, note)| matches!(note, Note::CommitAdvanced { .. })) {
            evidence.commits.push(event.time);
        }
        if world.leader().is_some() {
            evidence.had_leader_at = event.time;
        }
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
                    let held = world
                        .in_flight_messages()
                        .filter(|message| message.held_at.is_some());
                    hostile.extend(held.map(|message| message.id));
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
            message.is_some_and(|message| message.tampering.is_some())
        }));
    }
    evidence.is_violated = !world.violations().is_empty();
    evidence
}

fn outcome_is_true(
    threat: Threat,
    protection: Protection,
    seed: u64,
    result: &AttackResult,
) -> bool {
    let scenario = threat.scenario(protection).unwrap();
    let seen = collect_evidence(&scenario, seed);
    // An ordinary election may be in progress when the run ends.
    let election_us = 3 * scenario.cluster.election_timeout.max_us;
    let is_led_at_end = scenario.until <= seen.had_leader_at.after_us(election_us);
    let is_encrypted = protection >= Protection::Encryption;
    match result.outcome {
        AttackOutcome::Broken => seen.is_violated,
        AttackOutcome::Caught => {
            seen.is_violated && seen.has_equivocated && protection == Protection::Signatures
        }
        _ if seen.is_violated => false,
        AttackOutcome::NoLeader => {
            // Followers may still learn of earlier commits when the outage begins.
            let end = result.evident_at.unwrap();
            let is_late = |at: &Time| *at <= end && end <= at.after_us(LEADERLESS_LIMIT_US / 2);
            !seen.commits.iter().any(is_late)
        }
        AttackOutcome::Read => seen.commands_on_tapped_links > 0 && !is_encrypted,
        AttackOutcome::Stopped if threat == Threat::Eavesdrop => {
            seen.commands_on_tapped_links > 0 && is_encrypted
        }
        AttackOutcome::Stopped if threat.expected()[0] == AttackOutcome::Broken => {
            seen.rejected > 0 && seen.accepted == 0
        }
        AttackOutcome::Stopped => seen.rejected > 0 && is_led_at_end,
        AttackOutcome::Harmless => match threat {
            Threat::Silent => seen.lost_on_cut_links > 0 && is_led_at_end,
            Threat::Reflect => seen.accepted > 0 && is_led_at_end,
            // Raft has no defense against the others.
            _ => false,
        },
        // This claims nothing about the attack. The test limits how often it occurs.
        AttackOutcome::NotApplicable(_) => true,
    }
}

#[test]
fn attack_outcomes_are_backed_by_evidence() {
    let mut failures = Vec::new();
    let (mut total, mut undecided) = (0, 0);
    for seed in cluster_seeds(4) {
        let mut rng = Rng::new(seed);
        for &threat in THREATS {
            for protection in [Protection::Off, rng.pick(&PROTECTIONS[1..])] {
                let result = run_attack(&threat.scenario(protection).unwrap(), seed);
                total += 1;
                undecided += u64::from(matches!(result.outcome, AttackOutcome::NotApplicable(_)));
                if !outcome_is_true(threat, protection, seed, &result) {
                    let (attack, level) = (threat.name(), protection.name());
                    failures.push(format!(
                        "raftworks attack {attack} --protection {level} --seed {seed}: {:?}",
                        result.outcome
                    ));
                }
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(20 * undecided < total, "{undecided} of {total} undecided");
}
