//! Builds the text for the security lab, a playground page that simulates attacks on a cluster. The
//! text explains why an attack succeeds or fails at a given level of message protection, such as
//! authenticated messages.

use std::sync::Arc;

use raftworks_scenario::{Directive, Scenario, ScenarioStep, ScenarioWorld, Schedule};
use raftworks_sim::{PROTECTIONS, Protection, Time};

use crate::security::labels;
pub use crate::security::{
    AlertScore, AttackOutcome, AttackResult, Attacker, Evidence, NotApplicable, SignedClaim,
    THREATS, Threat, run_attack, run_with_crypto, score_alerts, with_protection,
};
use crate::t;

/// A combination of an attack and a protection level.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AttackCase {
    /// The attack to run.
    pub threat: Threat,
    /// The cluster's level of message protection.
    pub protection: Protection,
}

impl Default for AttackCase {
    /// Returns the most surprising case: a replayed heartbeat does damage even though messages are
    /// authenticated.
    fn default() -> AttackCase {
        AttackCase {
            threat: Threat::ReplayHeartbeat,
            protection: Protection::Mac,
        }
    }
}

/// The most instructive attacks.
pub const FEATURED_THREATS: [Threat; 12] = [
    Threat::Eavesdrop,
    Threat::CutLinks,
    Threat::ForgeEntry,
    Threat::ForgeTerm,
    Threat::ReplayHeartbeat,
    Threat::DelayHeartbeats,
    Threat::Sybil,
    Threat::DoubleVote,
    Threat::Equivocate,
    Threat::FalseAcknowledgement,
    Threat::InsiderFlood,
    Threat::Silent,
];

/// Description of one attack at one protection level.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ThreatView {
    /// The attack and its outcome, in one sentence each.
    pub headline: String,
    /// A description of the attack.
    pub description: String,
    /// The reason for the outcome.
    pub reason: String,
    /// A stronger defense that improves the outcome, if there is one, and the label of its button.
    pub mitigation: Option<(AttackCase, &'static str)>,
}

/// Builds the view of an attack at one protection level. `results` holds the attack's result at
/// every level, weakest first.
pub fn view(
    threat: Threat,
    protection: Protection,
    results: &[AttackResult],
) -> Option<ThreatView> {
    let scenario = threat.scenario(protection).ok()?;
    let index = PROTECTIONS.iter().position(|level| *level == protection)?;
    let result = results.get(index)?;
    let stronger = PROTECTIONS.into_iter().zip(results).skip(index + 1);
    let own_rank = rank(result.outcome);
    let mut stronger =
        stronger.filter(|(_, other)| own_rank.is_some() && rank(other.outcome) > own_rank);
    let stronger = stronger.next().map(|(protection, _)| {
        let case = AttackCase { threat, protection };
        (case, labels::protection_button(protection))
    });
    let defended = threat.with_mitigation().map(|threat| {
        let case = AttackCase { threat, protection };
        (case, t!("security-limit"))
    });
    Some(ThreatView {
        headline: headline(threat, result.outcome),
        description: scenario.description.clone(),
        reason: outcome_reason(threat, protection, result),
        mitigation: stronger.or(defended),
    })
}

/// Returns the attack's scenario, with a caption that announces the outcome as soon as it is
/// evident. Property violations are already reported, so they get no caption.
pub fn captioned_scenario(case: AttackCase, result: &AttackResult) -> Option<Scenario> {
    let AttackCase { threat, protection } = case;
    let mut scenario = (*threat.scenario(protection).ok()?).clone();
    if let AttackOutcome::Broken | AttackOutcome::Caught | AttackOutcome::NotApplicable(_) =
        result.outcome
    {
        return Some(scenario);
    }
    let summary = outcome_summary(result.outcome);
    let reason = outcome_reason(threat, protection, result);
    // Add 1 µs so that this caption comes after the one that describes the attack.
    let caption_time = result.evident_at.map(|time| time.after_us(1));
    scenario.steps.push(ScenarioStep {
        line: 0,
        then: false,
        when: Schedule::At(caption_time.unwrap_or(scenario.until)),
        delay_us: 0,
        directive: Directive::Say {
            text: format!("{summary} {reason}").into(),
            about: None,
            reveals: raftworks_scenario::Details::NONE,
            outlines: Vec::new(),
            bet: None,
        },
    });
    Some(scenario)
}

/// Returns a time at which the first caption is shown and one of the attacker's messages is halfway
/// to its receiver, or being held. The attacker has no place in the cluster view, so only these
/// messages show it. Returns `None` if there is no such time, as for an attacker who cuts links.
pub fn first_visible_attack(scenario: &Scenario) -> Option<Time> {
    let mut world = ScenarioWorld::new(Arc::new(scenario.clone()), scenario.seed);
    let mut first_caption = None;
    while world.next_event_by(scenario.until).is_some() {
        let Some(caption) = world.caption() else {
            continue;
        };
        if *first_caption.get_or_insert(caption.number) != caption.number {
            return None;
        }
        for message in world.in_flight_messages() {
            if message.held_at.is_some() {
                return Some(world.now());
            }
            if message.tampering.is_some() {
                let halfway = Time(message.sent_at.0.midpoint(message.ends_at.0));
                return Some(halfway.max(world.now()));
            }
        }
    }
    None
}

/// Explains why an attack says nothing about a cluster.
pub fn describe_not_applicable(reason: NotApplicable) -> String {
    match reason {
        NotApplicable::AlreadyUnsafe => t!("security-skipped-already-unsafe"),
        NotApplicable::AlreadyUnavailable => t!("security-skipped-already-unavailable"),
        NotApplicable::TooLong => t!("security-skipped-too-long"),
        NotApplicable::Missed => t!("security-skipped-missed"),
        NotApplicable::Inconclusive => t!("security-skipped-inconclusive"),
    }
    .to_owned()
}

/// Returns a signed claim as a sentence from the signer's point of view.
pub fn describe_claim(claim: &SignedClaim) -> String {
    match claim {
        SignedClaim::Vote { term, candidate } => t!("security-i-vote", term, candidate),
        SignedClaim::Entry {
            term,
            index,
            command: Some(command),
        } => t!("security-entry-is", term, index, command),
        SignedClaim::Entry { term, index, .. } => t!("security-no-command", term, index),
    }
}

fn headline(threat: Threat, outcome: AttackOutcome) -> String {
    // The names of attacks are verb phrases, such as "Replays a heartbeat".
    let attack = labels::threat_name(threat).to_lowercase();
    let outcome = outcome_summary(outcome);
    match threat.attacker() {
        Attacker::Network => t!("security-attacker-acts", attack, outcome),
        Attacker::Insider => t!("security-server-acts", attack, outcome),
    }
}

fn outcome_summary(outcome: AttackOutcome) -> &'static str {
    match outcome {
        AttackOutcome::Broken | AttackOutcome::Caught => t!("security-violated"),
        AttackOutcome::NoLeader => t!("security-unavailable"),
        AttackOutcome::Read => t!("security-was-read"),
        AttackOutcome::Stopped | AttackOutcome::Harmless => t!("security-fails"),
        AttackOutcome::NotApplicable(_) => t!("security-no-result"),
    }
}

/// Ranks an outcome from the defender's point of view. Higher is better.
fn rank(outcome: AttackOutcome) -> Option<u8> {
    match outcome {
        AttackOutcome::Broken => Some(0),
        AttackOutcome::Caught => Some(1),
        AttackOutcome::NoLeader | AttackOutcome::Read => Some(2),
        AttackOutcome::Stopped | AttackOutcome::Harmless => Some(3),
        AttackOutcome::NotApplicable(_) => None,
    }
}

fn outcome_reason(threat: Threat, protection: Protection, result: &AttackResult) -> String {
    let insider = threat.attacker() == Attacker::Insider;
    let signed = protection == Protection::Signatures;
    let replays = matches!(threat, Threat::ReplayHeartbeat | Threat::DelayHeartbeats);
    match result.outcome {
        AttackOutcome::NotApplicable(reason) => return describe_not_applicable(reason),
        AttackOutcome::Stopped if threat == Threat::Sybil => t!("security-not-signed"),
        _ if threat == Threat::Sybil => t!("security-change-unauthenticated"),
        AttackOutcome::Harmless => t!("security-tolerated"),
        AttackOutcome::Stopped => match result.rejected {
            [0, 0, 0, 0] => t!("security-hidden"),
            [0, 0, 0, _] => t!("security-too-many"),
            [0, 0, ..] if threat == Threat::DelayHeartbeats => t!("security-delay-expired"),
            [0, 0, ..] => t!("security-too-old"),
            [0, ..] => t!("security-repeated"),
            _ if threat == Threat::StaleKeys => t!("security-keys-rotated"),
            _ => t!("security-forged"),
        },
        AttackOutcome::Caught => t!("security-equivocation-proven"),
        AttackOutcome::Broken if insider && signed => t!("security-no-proof"),
        AttackOutcome::NoLeader if insider || threat == Threat::CutLinks => {
            t!("security-not-preventable")
        }
        AttackOutcome::Broken if insider => t!("security-valid-keys"),
        AttackOutcome::Read if protection == Protection::Off => t!("security-plaintext"),
        _ if protection == Protection::Off => t!("security-unauthenticated"),
        AttackOutcome::Read => t!("security-readable"),
        AttackOutcome::NoLeader if replays && protection == Protection::Mac => {
            t!("security-genuine")
        }
        AttackOutcome::NoLeader if threat == Threat::DelayHeartbeats => {
            t!("security-never-arrived")
        }
        AttackOutcome::Broken | AttackOutcome::NoLeader => t!("security-not-stopped"),
    }
    .to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn replay_protection_stops_a_replayed_heartbeat() {
        let of = |protection| {
            let scenario = Threat::ReplayHeartbeat.scenario(protection).unwrap();
            run_attack(&scenario, scenario.seed)
        };
        let results = PROTECTIONS.map(of);
        let mac = view(Threat::ReplayHeartbeat, Protection::Mac, &results).unwrap();
        assert_eq!(
            mac.headline,
            "An attacker replays a heartbeat. The cluster is unavailable."
        );
        assert_eq!(mac.reason, t!("security-genuine"));
        let with_anti_replay = AttackCase {
            threat: Threat::ReplayHeartbeat,
            protection: Protection::AntiReplay,
        };
        let mitigation = Some((with_anti_replay, "Add replay protection"));
        assert_eq!(mac.mitigation, mitigation);
        let anti_replay = view(Threat::ReplayHeartbeat, Protection::AntiReplay, &results).unwrap();
        assert_eq!(
            (&*anti_replay.reason, anti_replay.mitigation),
            (t!("security-repeated"), None)
        );
    }
}
