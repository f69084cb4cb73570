//! Builds the text for the security lab, a playground page that simulates attacks on a cluster. The
//! text explains why an attack succeeds or fails at a given level of message protection, such as
//! authenticated messages.

use raftworks_scenario::{Directive, ParseError, Scenario};
use raftworks_sim::{Action, Attack, Protection};
use raftworks_view::i18n;

use super::{AttackOutcome, AttackResult, Attacker, Threat, labels, run_attack};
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

/// The lab's answer for one attack at one protection level.
#[derive(Clone, PartialEq, Debug)]
pub struct ThreatView {
    /// The attack and its measured result.
    pub headline: String,
    /// The reason why the protection does or does not stop the attack.
    pub reason: &'static str,
    /// The scenario that was run.
    pub scenario: Scenario,
}

/// Runs an attack and describes the result.
pub fn view(case: AttackCase) -> Result<ThreatView, ParseError> {
    let scenario = case.threat.scenario(case.protection)?;
    let outcome = describe_result(case, &run_attack(&scenario, scenario.seed));

    // The names of attacks are verb phrases, such as "Replays a heartbeat".
    let attack = labels::threat_name(case.threat).to_lowercase();
    let headline = match case.threat.attacker() {
        Attacker::Network => t!("security-attacker-acts", attack, outcome),
        Attacker::Insider if steals_keys(&scenario) => t!("security-thief-acts", attack, outcome),
        Attacker::Insider => t!("security-server-acts", attack, outcome),
    };
    Ok(ThreatView {
        headline,
        reason: reason(case),
        scenario,
    })
}

fn steals_keys(scenario: &Scenario) -> bool {
    scenario.steps.iter().any(|step| {
        matches!(
            step.directive,
            Directive::Act(Action::Attack(Attack::StealKeys(_)))
        )
    })
}

fn describe_result(case: AttackCase, result: &AttackResult) -> String {
    match result.outcome() {
        AttackOutcome::Unsafe => t!("security-violated").to_owned(),
        AttackOutcome::Outage => t!(
            "security-no-working-leader",
            time = i18n::duration(result.downtime_us)
        ),
        AttackOutcome::Leak => t!("security-was-read").to_owned(),
        AttackOutcome::Safe if case.threat.fails_only_in_simulation(case.protection) => {
            t!("security-fails-in-simulation").to_owned()
        }
        AttackOutcome::Safe if case.threat.is_stopped_by(case.protection) => {
            t!("security-stopped").to_owned()
        }
        AttackOutcome::Safe => t!("security-fails").to_owned(),
    }
}

fn reason(AttackCase { threat, protection }: AttackCase) -> &'static str {
    match threat.defense() {
        None => why_no_protection_helps(threat),
        Some(defense) if protection >= defense => why_stopped(threat, defense),
        Some(defense) => why_not_stopped(threat, defense, protection),
    }
}

fn why_no_protection_helps(threat: Threat) -> &'static str {
    match threat {
        Threat::CutLinks => t!("security-not-preventable"),
        Threat::DelayHeartbeats => t!("security-only-late"),
        Threat::Sybil => t!("security-not-authorized"),
        Threat::RateLimitedFlood => t!("security-too-many"),
        Threat::Silent => t!("security-tolerated"),
        Threat::DiskRollback => t!("security-valid-keys"),
        // The remaining attacks without a defense use stolen keys.
        _ => t!("security-stolen-keys"),
    }
}

fn why_stopped(threat: Threat, defense: Protection) -> &'static str {
    if defense == Protection::Encryption {
        t!("security-hidden")
    } else if defense == Protection::AntiReplay {
        t!("security-repeated")
    } else if threat == Threat::StaleKeys {
        t!("security-keys-rotated")
    } else if threat == Threat::Flood {
        t!("security-forged-flood")
    } else {
        t!("security-forged")
    }
}

fn why_not_stopped(threat: Threat, defense: Protection, protection: Protection) -> &'static str {
    if defense == Protection::Encryption {
        t!("security-plaintext")
    } else if threat == Threat::Reflect {
        t!("security-tolerated")
    } else if protection == Protection::Off {
        t!("security-unauthenticated")
    } else {
        // Messages have a MAC, but stopping this attack takes replay protection.
        t!("security-genuine")
    }
}
