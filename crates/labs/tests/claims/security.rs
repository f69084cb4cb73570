//! Checks the Security lab's table and sentences. The oracle replays each attack's scenario and
//! looks for the evidence itself, in the events.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use raftworks_labs::security::view::{AttackCase, view};
use raftworks_labs::security::{AttackOutcome, Attacker, THREATS, Threat, labels, run_attack};
use raftworks_labs::t;
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{EventKind, LossReason, MessageKind, PROTECTIONS, Protection};

use crate::clusters::cluster_seeds;

/// The network activity observed during an attack.
#[derive(Default, Debug)]
struct Evidence {
    /// The number of the attacker's messages that were delivered.
    accepted: u64,
    /// The reasons for which any messages were lost.
    losses: BTreeSet<&'static str>,
    /// Whether an `AppendEntries` arrived after a later one on its link.
    is_reordered: bool,
    commands_read: u64,
    commands_hidden: u64,
    key_rotations: u32,
}

impl Evidence {
    fn collect(scenario: &Scenario) -> Evidence {
        let mut world = ScenarioWorld::new(Arc::new(scenario.clone()), scenario.seed);
        let mut seen = Evidence::default();
        let mut hostile = BTreeSet::new();
        let mut latest = BTreeMap::new();

        while let Some(event) = world.next_event_by(scenario.until).cloned() {
            match event.kind {
                EventKind::Delivered { message, .. } => {
                    seen.accepted += u64::from(hostile.remove(&message));
                    if message.kind == MessageKind::AppendEntries {
                        let position = (message.term, message.number);
                        seen.is_reordered |=
                            latest.insert(message.servers(), position) > Some(position);
                    }
                }
                EventKind::Lost { reason, .. } => {
                    seen.losses.insert(reason.name());
                }
                _ => {}
            }

            let tampered = event
                .sent
                .iter()
                .filter_map(|id| world.in_flight_message(*id))
                .filter(|sent| sent.tampering.is_some());
            hostile.extend(tampered.map(|sent| sent.id));
        }

        seen.commands_read = world.commands_read();
        seen.commands_hidden = world.commands_hidden();
        seen.key_rotations = world.key_rotations();
        seen
    }

    fn has_lost(&self, reason: LossReason) -> bool {
        self.losses.contains(reason.name())
    }

    fn has_stopped_attack(&self) -> bool {
        let is_rejected = self.has_lost(LossReason::Forged) || self.has_lost(LossReason::Replayed);
        (is_rejected && self.accepted == 0) || (self.commands_hidden > 0 && self.commands_read == 0)
    }

    /// Returns whether the run shows what `reason` says. In particular, an attack that fails must
    /// have reached its target.
    fn supports(&self, AttackCase { threat, protection }: AttackCase, reason: &str) -> bool {
        let is_forged = self.has_lost(LossReason::Forged);
        let is_replayed = self.has_lost(LossReason::Replayed);
        let is_cut = self.has_lost(LossReason::Cut);
        let is_authentic = !is_forged && !is_replayed;
        let got_through = self.accepted > 0;

        if threat.outcome(protection) == AttackOutcome::Safe {
            let claims = [
                (t!("security-forged"), is_forged && !got_through),
                (t!("security-forged-flood"), is_forged && !got_through),
                (
                    t!("security-keys-rotated"),
                    is_forged && self.key_rotations > 0,
                ),
                (t!("security-repeated"), is_replayed && !is_forged),
                (t!("security-hidden"), self.commands_hidden > 0),
                (
                    t!("security-too-many"),
                    self.has_lost(LossReason::RateLimited),
                ),
                (t!("security-tolerated"), got_through || is_cut),
            ];
            return claims.contains(&(reason, true));
        }

        let is_insider = threat.attacker() == Attacker::Insider;
        let claims = [
            (t!("security-plaintext"), self.commands_read > 0),
            (
                t!("security-unauthenticated"),
                got_through && protection == Protection::Off,
            ),
            (
                t!("security-genuine"),
                got_through && protection == Protection::Mac,
            ),
            (t!("security-only-late"), is_authentic && !self.is_reordered),
            (t!("security-not-authorized"), threat == Threat::Sybil),
            (t!("security-not-preventable"), is_cut),
            (
                t!("security-valid-keys"),
                is_insider && !is_forged && !got_through,
            ),
            (
                t!("security-stolen-keys"),
                is_insider && !is_forged && got_through,
            ),
        ];
        claims.contains(&(reason, true))
    }
}

pub(crate) fn cases() -> impl Iterator<Item = AttackCase> {
    THREATS
        .iter()
        .flat_map(|&threat| PROTECTIONS.map(|protection| AttackCase { threat, protection }))
}

fn is_flood(threat: Threat) -> bool {
    threat.name().contains("flood")
}

#[test]
fn the_table_calls_no_flood_safe() {
    let floods: Vec<AttackCase> = cases().filter(|case| is_flood(case.threat)).collect();
    assert_eq!(floods.len(), 12);
    for AttackCase { threat, protection } in floods {
        let cell = labels::outcome_name(threat, protection);
        assert!(["outage", "at risk"].contains(&cell), "{threat:?}: {cell}");
    }
}

#[test]
fn the_table_holds_with_any_seed() {
    let mut failures = Vec::new();
    for case in cases() {
        let scenario = case.threat.scenario(case.protection).unwrap();
        for seed in cluster_seeds(3) {
            let result = run_attack(&scenario, seed);
            if result.outcome() != case.threat.outcome(case.protection) {
                failures.push(format!("{case:?}, seed {seed}: {result:?}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn the_sentences_about_each_cell_are_backed_by_evidence() {
    let mut failures = Vec::new();
    for case in cases() {
        let view = view(case).unwrap();
        let seen = Evidence::collect(&view.scenario);
        let result = match case.threat.outcome(case.protection) {
            AttackOutcome::Unsafe => "A safety property is violated.",
            AttackOutcome::Outage => "The cluster has no working leader for ",
            AttackOutcome::Leak => "Client data is exposed.",
            AttackOutcome::Safe if is_flood(case.threat) => "a real cluster is still at risk.",
            AttackOutcome::Safe if seen.has_stopped_attack() => "The attack is stopped.",
            AttackOutcome::Safe => "The attack fails.",
        };
        if !view.headline.contains(result) || !seen.supports(case, view.reason) {
            failures.push(format!(
                "{case:?}: {} {} {seen:?}",
                view.headline, view.reason
            ));
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
}

#[test]
fn the_sentence_about_mutual_tls_names_every_attack_that_it_does_not_stop() {
    let mut unstopped = THREATS.to_vec();
    unstopped.retain(|&threat| {
        let cell = labels::outcome_name(threat, Protection::Encryption);
        threat.attacker() == Attacker::Network && cell != "safe"
    });

    let named = [
        (Threat::CutLinks, "cut links"),
        (Threat::DelayHeartbeats, "delayed heartbeats"),
        (Threat::Flood, "floods"),
        (Threat::Sybil, "membership changes"),
    ];
    assert_eq!(unstopped, named.map(|(threat, _)| threat));

    let (_, exceptions) = t!("security-lesson").split_once("does not stop").unwrap();
    assert!(named.iter().all(|(_, words)| exceptions.contains(words)));
}

#[test]
fn the_book_lists_every_attack_with_its_outcome() {
    assert_eq!(
        THREATS.len(),
        raftworks_builtin_scenarios::ATTACKS.names().len()
    );

    let book = include_str!("../../../../docs/threats.md");
    for &threat in THREATS {
        let defense = match threat.outcome(Protection::Off) {
            _ if is_flood(threat) => "None",
            AttackOutcome::Safe => "Not needed",
            _ => threat.defense().map_or("None", labels::protection_name),
        };
        let start = format!("| **{}**", threat.name());
        let outcome = labels::outcome_name(threat, Protection::Off);
        let end = format!("| {outcome} | {defense} |");
        let is_listed = book
            .lines()
            .any(|row| row.starts_with(&start) && row.ends_with(&end));
        assert!(is_listed, "docs/threats.md has no row {start} … {end}");
    }
}
