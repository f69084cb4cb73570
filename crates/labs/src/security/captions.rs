//! Adapts the caption of an attack's scenario to the protection level.
//!
//! The scenario file says what the attacker does. Whether that works depends on the protection.

use raftworks_scenario::{Directive, Scenario};
use raftworks_sim::Protection;

use super::Threat;
use crate::t;

/// Replaces the caption of `scenario` with one that states the effect of `protection`, if it has
/// any. No step is added, so the run and its digest stay the same.
pub(super) fn state_outcome(scenario: &mut Scenario, threat: Threat, protection: Protection) {
    let Some(caption) = outcome_caption(threat, protection) else {
        return;
    };
    for step in &mut scenario.steps {
        if let Directive::Say { text, .. } = &mut step.directive {
            *text = caption.into();
        }
    }
}

fn outcome_caption(threat: Threat, protection: Protection) -> Option<&'static str> {
    // A leak leaves no trace in the cluster view.
    if !threat.is_stopped_by(protection) {
        return (threat == Threat::Eavesdrop).then_some(t!("security-caption-leak"));
    }

    Some(match threat {
        Threat::Eavesdrop => t!("security-stopped-eavesdrop"),
        Threat::ForgeTerm => t!("security-stopped-term"),
        Threat::ForgeVotes => t!("security-stopped-votes"),
        Threat::ForgeEntry => t!("security-stopped-entry"),
        Threat::AlterCommit => t!("security-stopped-commit"),
        Threat::ReplayHeartbeat => t!("security-stopped-heartbeat"),
        Threat::RedirectVote => t!("security-stopped-redirect"),
        Threat::Reflect => t!("security-stopped-reflect"),
        Threat::Flood => t!("security-stopped-flood"),
        Threat::StaleKeys => t!("security-stopped-stale-keys"),
        // No protection stops the other attacks.
        _ => return None,
    })
}
