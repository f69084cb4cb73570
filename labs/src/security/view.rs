//! View model of the security lab, which explains the outcome of each attack at each protection
//! level.

pub use crate::security::{
    Attacker, Claim, Evidence, Missing, Outcome, Score, THREATS, Threat, Trial, follow, protect,
    score, try_out, try_out_from,
};
use raftworks_sim::scenario::{Order, Scenario, Step, When};
use raftworks_sim::{PROTECTIONS, Protection};

use crate::security::words;
use crate::t;
use raftworks_view::i18n;

/// A combination of an attack and a protection level.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tested {
    /// The attack to run.
    pub threat: Threat,
    /// The cluster's level of message protection.
    pub protection: Protection,
}

impl Default for Tested {
    /// Returns the most surprising case: a replayed heartbeat does damage even though messages are
    /// authenticated.
    fn default() -> Tested {
        Tested {
            threat: Threat::Heartbeat,
            protection: Protection::Keys,
        }
    }
}

/// The most instructive attacks.
pub const FIRST: [Threat; 12] = [
    Threat::Reads,
    Threat::Cuts,
    Threat::Entries,
    Threat::LaterTerm,
    Threat::Heartbeat,
    Threat::Held,
    Threat::Phantoms,
    Threat::VotesTwice,
    Threat::TwoStories,
    Threat::FalseAcknowledgement,
    Threat::Floods,
    Threat::Silent,
];

/// Localized description of one attack at one protection level.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ThreatView {
    /// The title of the attack.
    pub headline: String,
    /// A description of the attack.
    pub about: String,
    /// The reason for the outcome.
    pub why: &'static str,
    /// A stronger defense that improves the outcome, if there is one, and the label of its button.
    pub better: Option<(Tested, &'static str)>,
}

/// Builds the view of an attack at one protection level. `results` holds the attack's result at
/// every level, weakest first.
pub fn view(threat: Threat, protection: Protection, trials: &[Trial]) -> Option<ThreatView> {
    let scenario = threat.scenario(protection).ok()?;
    let language = i18n::language().code();
    let place = PROTECTIONS.iter().position(|it| *it == protection)?;
    let trial = trials.get(place)?;
    let stronger = PROTECTIONS.into_iter().zip(trials).skip(place + 1);
    let mut stronger = stronger.filter(|(_, other)| rank(other.outcome) > rank(trial.outcome));
    let stronger = stronger.next().map(|(protection, _)| {
        let tested = Tested { threat, protection };
        (tested, words::protection_button(protection))
    });
    let defended = threat.defended().map(|threat| {
        let tested = Tested { threat, protection };
        (tested, t!("security-limit"))
    });
    Some(ThreatView {
        headline: format!("{}.", scenario.in_language(language, &scenario.title)),
        about: scenario.in_language(language, &scenario.about).to_owned(),
        why: why(threat, protection, trial),
        better: stronger.or(defended),
    })
}

/// Returns the attack's scenario, with a caption that announces the outcome as soon as it is
/// evident. Property violations are already reported, so they get no caption.
pub fn played(tested: Tested, trial: &Trial) -> Option<Scenario> {
    let Tested { threat, protection } = tested;
    let mut scenario = (*threat.scenario(protection).ok()?).clone();
    let came = match trial.outcome {
        Outcome::Broken | Outcome::Caught => return Some(scenario),
        Outcome::NoLeader => t!("security-is-stuck"),
        Outcome::Read => t!("security-was-read"),
        Outcome::Stopped | Outcome::Harmless => t!("security-fails"),
    };
    let why = why(threat, protection, trial);
    // Add 1 µs so that this caption comes after the one that describes the attack.
    let shows_at = trial.shows_at.map(|time| time.after_us(1));
    scenario.steps.push(Step {
        line: 0,
        then: false,
        when: When::At(shows_at.unwrap_or(scenario.until)),
        delay_us: 0,
        order: Order::Say {
            text: format!("{came} {why}").into(),
            about: None,
            bet: None,
        },
    });
    Some(scenario)
}

/// Returns a localized description of an unmet precondition.
pub fn missing(missing: Missing) -> String {
    match missing {
        Missing::Leader => t!("security-needs-leader").to_owned(),
        Missing::Servers(least) => t!("security-needs-servers", count = least),
        Missing::OddServers => t!("security-needs-odd").to_owned(),
        Missing::Strangers => t!("security-needs-strangers").to_owned(),
    }
}

/// Returns a signed claim as a localized sentence from the signer's point of view.
pub fn claim(claim: &Claim) -> String {
    match claim {
        Claim::Vote { term, candidate } => t!("security-i-vote", term, candidate),
        Claim::Entry {
            term,
            index,
            command: Some(command),
        } => t!("security-entry-is", term, index, command),
        Claim::Entry { term, index, .. } => t!("security-no-command", term, index),
    }
}

/// Ranks an outcome from the defender's point of view. Higher is better.
fn rank(outcome: Outcome) -> u8 {
    match outcome {
        Outcome::Broken => 0,
        Outcome::Caught => 1,
        Outcome::NoLeader | Outcome::Read => 2,
        Outcome::Stopped | Outcome::Harmless => 3,
    }
}

fn why(threat: Threat, protection: Protection, trial: &Trial) -> &'static str {
    let insider = threat.attacker() == Attacker::Insider;
    let signed = protection == Protection::Signatures;
    match trial.outcome {
        Outcome::Stopped if threat == Threat::Phantoms => t!("security-not-signed"),
        _ if threat == Threat::Phantoms => t!("security-nobody-signs"),
        Outcome::Harmless => t!("security-tolerated"),
        Outcome::Stopped => match trial.refused {
            [0, 0, 0, 0] => t!("security-hidden"),
            [0, 0, 0, _] => t!("security-too-many"),
            [0, 0, ..] => t!("security-too-old"),
            [0, ..] => t!("security-repeated"),
            _ if threat == Threat::Removed => t!("security-renewed"),
            _ => t!("security-forged"),
        },
        Outcome::Caught => t!("security-insider-signs"),
        Outcome::Broken if insider && signed => t!("security-no-proof"),
        Outcome::NoLeader if insider || threat == Threat::Cuts => t!("security-no-key-helps"),
        Outcome::Broken if insider => t!("security-insider-may"),
        Outcome::Read if protection == Protection::Nothing => t!("security-unhidden"),
        _ if protection == Protection::Nothing => t!("security-nothing-protects"),
        Outcome::Broken => t!("security-insider-may"),
        Outcome::Read => t!("security-readable"),
        Outcome::NoLeader if protection == Protection::Keys => t!("security-genuine"),
        Outcome::NoLeader => t!("security-never-arrived"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_dead_leaders_heartbeat_is_stopped_by_numbers() {
        let of = |protection| {
            let scenario = Threat::Heartbeat.scenario(protection).unwrap();
            try_out(&scenario, scenario.seed)
        };
        let trials = PROTECTIONS.map(of);
        let keys = view(Threat::Heartbeat, Protection::Keys, &trials).unwrap();
        assert_eq!(keys.headline, "A dead leader’s last heartbeat.");
        assert_eq!(keys.why, t!("security-genuine"));
        let numbered = Tested {
            threat: Threat::Heartbeat,
            protection: Protection::Numbers,
        };
        let better = Some((numbered, "Add replay protection"));
        assert_eq!(keys.better, better);
        let numbers = view(Threat::Heartbeat, Protection::Numbers, &trials).unwrap();
        assert_eq!(
            (numbers.why, numbers.better),
            (t!("security-repeated"), None)
        );
    }
}
