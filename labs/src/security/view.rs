//! The laboratory of attacks, as it is shown: what comes of each against each protection.

pub use crate::security::{
    Attacker, Claim, Evidence, Missing, Outcome, Score, THREATS, Threat, Trial, follow, protect,
    score, try_out, try_out_from,
};
use raftworks_sim::scenario::{Order, Scenario, Step, When};
use raftworks_sim::{PROTECTIONS, Protection};

use crate::security::words;
use raftworks_view::i18n;

/// One attack against one protection.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Tested {
    /// The attack.
    pub threat: Threat,
    /// The protection.
    pub protection: Protection,
}

impl Default for Tested {
    /// What surprises most.
    fn default() -> Tested {
        Tested {
            threat: Threat::Heartbeat,
            protection: Protection::Keys,
        }
    }
}

/// The attacks that teach the most.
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

/// What is said of one attack against one protection.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct ThreatView {
    /// What happens.
    pub headline: String,
    /// What that means.
    pub about: String,
    /// Why it ends as it does.
    pub why: &'static str,
    /// What helps more, and what its button says.
    pub better: Option<(Tested, &'static str)>,
}

/// Says what comes of an attack. `trials` are those against each protection.
pub fn view(threat: Threat, protection: Protection, trials: &[Trial]) -> Option<ThreatView> {
    let scenario = threat.scenario(protection).ok()?;
    let language = i18n::language().code();
    let place = PROTECTIONS.iter().position(|it| *it == protection)?;
    let trial = trials.get(place)?;
    let stronger = PROTECTIONS.into_iter().zip(trials).skip(place + 1);
    let mut stronger = stronger.filter(|(_, other)| rank(other.outcome) > rank(trial.outcome));
    let words = words::threats();
    let stronger = stronger.next().map(|(protection, _)| {
        let tested = Tested { threat, protection };
        (tested, words.protect.of(protection))
    });
    let defended = threat.defended().map(|threat| {
        let tested = Tested { threat, protection };
        (tested, words.limit)
    });
    Some(ThreatView {
        headline: format!("{}.", scenario.in_language(language, &scenario.title)),
        about: scenario.in_language(language, &scenario.about).to_owned(),
        why: why(threat, protection, trial),
        better: stronger.or(defended),
    })
}

/// The scenario that shows it, and says what comes of it as soon as that shows. What is broken
/// speaks for itself.
pub fn played(tested: Tested, trial: &Trial) -> Option<Scenario> {
    let Tested { threat, protection } = tested;
    let mut scenario = (*threat.scenario(protection).ok()?).clone();
    let words = words::threats();
    let came = match trial.outcome {
        Outcome::Broken | Outcome::Caught => return Some(scenario),
        Outcome::NoLeader => words.is_stuck,
        Outcome::Read => words.was_read,
        Outcome::Stopped | Outcome::Harmless => words.fails,
    };
    let why = why(threat, protection, trial);
    // The sentence of the attack itself is older.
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

/// What an attack needs, and does not find.
pub fn missing(missing: Missing) -> String {
    let words = words::threats();
    match missing {
        Missing::Leader => words.needs_leader.to_owned(),
        Missing::Servers(least) => words.needs_servers.with([&least]),
        Missing::OddServers => words.needs_odd.to_owned(),
        Missing::Strangers => words.needs_strangers.to_owned(),
    }
}

/// What a server signed, in its own words.
pub fn claim(claim: &Claim) -> String {
    let words = words::threats();
    match claim {
        Claim::Vote { term, candidate } => words.i_vote.with([term, candidate]),
        Claim::Entry {
            term,
            index,
            command: Some(command),
        } => words.entry_is.with([term, index, command]),
        Claim::Entry { term, index, .. } => words.no_command.with([term, index]),
    }
}

/// How good an outcome is.
fn rank(outcome: Outcome) -> u8 {
    match outcome {
        Outcome::Broken => 0,
        Outcome::Caught => 1,
        Outcome::NoLeader | Outcome::Read => 2,
        Outcome::Stopped | Outcome::Harmless => 3,
    }
}

fn why(threat: Threat, protection: Protection, trial: &Trial) -> &'static str {
    let words = words::threats();
    let insider = threat.attacker() == Attacker::Insider;
    let signed = protection == Protection::Signatures;
    match trial.outcome {
        Outcome::Stopped if threat == Threat::Phantoms => words.not_signed,
        _ if threat == Threat::Phantoms => words.nobody_signs,
        Outcome::Harmless => words.tolerated,
        Outcome::Stopped => match trial.refused {
            [0, 0, 0, 0] => words.hidden,
            [0, 0, 0, _] => words.too_many,
            [0, 0, ..] => words.too_old,
            [0, ..] => words.repeated,
            _ if threat == Threat::Removed => words.renewed,
            _ => words.forged,
        },
        Outcome::Caught => words.insider_signs,
        Outcome::Broken if insider && signed => words.no_proof,
        Outcome::NoLeader if insider || threat == Threat::Cuts => words.no_key_helps,
        Outcome::Broken if insider => words.insider_may,
        Outcome::Read if protection == Protection::Nothing => words.unhidden,
        _ if protection == Protection::Nothing => words.nothing_protects,
        Outcome::Broken => words.insider_may,
        Outcome::Read => words.readable,
        Outcome::NoLeader if protection == Protection::Keys => words.genuine,
        Outcome::NoLeader => words.never_arrived,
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
        assert_eq!(keys.why, words::threats().genuine);
        let numbered = Tested {
            threat: Threat::Heartbeat,
            protection: Protection::Numbers,
        };
        let better = Some((numbered, "Add replay protection"));
        assert_eq!(keys.better, better);
        let numbers = view(Threat::Heartbeat, Protection::Numbers, &trials).unwrap();
        assert_eq!(
            (numbers.why, numbers.better),
            (words::threats().repeated, None)
        );
    }
}
