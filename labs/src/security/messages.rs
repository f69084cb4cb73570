//! Localized names of the security lab's attacks, outcomes, protection levels and alerts.

use raftworks_sim::Protection;

use crate::security::{Alert, AttackOutcome, Threat};
use crate::t;

/// Returns the name of an attack.
pub fn threat_name(threat: Threat) -> &'static str {
    match threat {
        Threat::Reads => t!("security-names-reads"),
        Threat::Cuts => t!("security-names-cuts"),
        Threat::LaterTerm => t!("security-names-later-term"),
        Threat::Votes => t!("security-names-votes"),
        Threat::Entries => t!("security-names-entries"),
        Threat::Commit => t!("security-names-commit"),
        Threat::Heartbeat => t!("security-names-heartbeat"),
        Threat::Held => t!("security-names-held"),
        Threat::Redirected => t!("security-names-redirected"),
        Threat::Reflected => t!("security-names-reflected"),
        Threat::Flood => t!("security-names-flood"),
        Threat::Phantoms => t!("security-names-phantoms"),
        Threat::Removed => t!("security-names-removed"),
        Threat::VotesTwice => t!("security-names-votes-twice"),
        Threat::FalseAcknowledgement => t!("security-names-false-acknowledgement"),
        Threat::TwoStories => t!("security-names-two-stories"),
        Threat::IgnoresLogs => t!("security-names-ignores-logs"),
        Threat::InflatesTerms => t!("security-names-inflates-terms"),
        Threat::Floods => t!("security-names-floods"),
        Threat::FloodsLimited => t!("security-names-floods-limited"),
        Threat::Silent => t!("security-names-silent"),
        Threat::OldDisk => t!("security-names-old-disk"),
    }
}

/// Returns the name of an attack's outcome.
pub fn outcome_name(outcome: AttackOutcome) -> &'static str {
    match outcome {
        AttackOutcome::Broken => t!("security-outcomes-broken"),
        AttackOutcome::Caught => t!("security-outcomes-caught"),
        AttackOutcome::NoLeader => t!("security-outcomes-no-leader"),
        AttackOutcome::Read => t!("security-outcomes-read"),
        AttackOutcome::Stopped => t!("security-outcomes-stopped"),
        AttackOutcome::Harmless => t!("security-outcomes-harmless"),
    }
}

/// Returns the name of a protection level.
pub fn protection_name(protection: Protection) -> &'static str {
    match protection {
        Protection::Off => t!("security-protections-nothing"),
        Protection::Mac => t!("security-protections-keys"),
        Protection::AntiReplay => t!("security-protections-numbers"),
        Protection::Encryption => t!("security-protections-encryption"),
        Protection::Signatures => t!("security-protections-signatures"),
    }
}

/// Describes the defense that a protection level adds to the previous one.
pub fn protection_description(protection: Protection) -> &'static str {
    match protection {
        Protection::Off => t!("security-adds-nothing"),
        Protection::Mac => t!("security-adds-keys"),
        Protection::AntiReplay => t!("security-adds-numbers"),
        Protection::Encryption => t!("security-adds-encryption"),
        Protection::Signatures => t!("security-adds-signatures"),
    }
}

/// Returns the label of the button that enables a protection level.
pub fn protection_button(protection: Protection) -> &'static str {
    match protection {
        Protection::Off => t!("security-protect-nothing"),
        Protection::Mac => t!("security-protect-keys"),
        Protection::AntiReplay => t!("security-protect-numbers"),
        Protection::Encryption => t!("security-protect-encryption"),
        Protection::Signatures => t!("security-protect-signatures"),
    }
}

/// Returns the name of an alert.
pub fn alert_name(alert: Alert) -> &'static str {
    match alert {
        Alert::Forged => t!("security-alarms-forged"),
        Alert::Replayed => t!("security-alarms-repeated"),
        Alert::Expired => t!("security-alarms-too-old"),
        Alert::NoLeader => t!("security-alarms-no-leader"),
        Alert::Equivocation => t!("security-alarms-contradiction"),
    }
}
