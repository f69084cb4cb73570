//! Intrusion alerts, and an experiment that measures their true and false positives.

use std::sync::Arc;

use raftworks_sim::fuzz::swarm;
use raftworks_sim::{
    Action, Attack, Event, EventKind, Fault, Hindrance, LossReason, Profile, Protection, Scenario,
    Skipped, World,
};

use super::{LONG_US, THREATS, is_followed, protect};
use crate::experiment::outage::{can_commit, run_to_end};

/// A suspicious condition that can be reported to an operator as soon as it occurs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Alarm {
    /// A message was rejected because it failed authentication.
    Forged,
    /// A message was rejected as a replay.
    Repeated,
    /// A message was rejected because it had expired.
    TooOld,
    /// No leader has been followed by a majority for two seconds.
    NoLeader,
    /// A server signed two conflicting messages.
    Contradiction,
}

/// All alerts, in declaration order.
pub const ALARMS: [Alarm; 5] = [
    Alarm::Forged,
    Alarm::Repeated,
    Alarm::TooOld,
    Alarm::NoLeader,
    Alarm::Contradiction,
];

impl Alarm {
    /// Returns the name used in JSON output.
    pub const fn name(self) -> &'static str {
        match self {
            Alarm::Forged => "forged",
            Alarm::Repeated => "repeated",
            Alarm::TooOld => "too-old",
            Alarm::NoLeader => "no-leader",
            Alarm::Contradiction => "contradiction",
        }
    }
}

/// Detection statistics for one alert.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Score {
    /// The alert that was measured.
    pub alarm: Alarm,
    /// Number of runs with an attack in which the alert fired.
    pub noticed: u64,
    /// Number of runs without an attack in which the alert fired.
    pub false_alarms: u64,
    /// Median time from the start of an attack to the alert, over the attacks that it detected.
    pub median_us: Option<u64>,
}

/// Measures each alert by running every attack with `seeds` seeds, and an equal number of fuzzed
/// scenarios that have faults but no attacker. All runs use signed messages.
///
/// Returns the number of runs of each kind, and one score per alert.
pub fn score(seeds: u64) -> (u64, [Score; 5]) {
    let attacks = THREATS.iter().flat_map(|threat| {
        let scenario = threat.scenario(Protection::Signatures);
        let scenario = scenario.into_iter();
        scenario.flat_map(move |scenario| (1..=seeds).map(move |seed| raised(&scenario, seed)))
    });
    let attacks: Vec<Raised> = attacks.collect();
    let runs = attacks.len() as u64;
    let honest = (0..runs).map(|seed| {
        let scenario = swarm::scenario(seed, &Profile::default());
        raised(&protect(&scenario, Protection::Signatures), seed)
    });
    let honest: Vec<Raised> = honest.collect();
    let scores = ALARMS.map(|alarm| {
        let at = |run: &Raised| run.at[alarm as usize];
        let mut delays: Vec<u64> = attacks
            .iter()
            .filter_map(|run| Some(at(run)?.saturating_sub(run.began_at?)))
            .collect();
        delays.sort_unstable();
        Score {
            alarm,
            noticed: attacks.iter().filter_map(at).count() as u64,
            false_alarms: honest.iter().filter_map(at).count() as u64,
            median_us: delays.get(delays.len() / 2).copied(),
        }
    });
    (runs, scores)
}

/// Times in microseconds at which the attack started and each alert first fired.
#[derive(Default)]
struct Raised {
    began_at: Option<u64>,
    at: [Option<u64>; 5],
}

fn raised(scenario: &Arc<Scenario>, seed: u64) -> Raised {
    let (mut raised, mut led_at) = (Raised::default(), 0);
    run_to_end(scenario, seed, |world| {
        let now = world.now().0;
        if world.last_event().is_some_and(attacks) {
            raised.began_at.get_or_insert(now);
        }
        if can_commit(world) && is_followed(world) {
            led_at = now;
        }
        if let Some(alarm) = alarm_in(world, now - led_at) {
            raised.at[alarm as usize].get_or_insert(now);
        }
    });
    raised
}

fn alarm_in(world: &World, without_leader_us: u64) -> Option<Alarm> {
    let event = world.last_event()?;
    let refused = match &event.kind {
        EventKind::Lost { reason, .. } => match reason {
            LossReason::Forged => Some(Alarm::Forged),
            LossReason::Repeated => Some(Alarm::Repeated),
            LossReason::TooOld => Some(Alarm::TooOld),
            _ => None,
        },
        EventKind::Acted {
            skipped: Some(Skipped::NotPossible(Hindrance::NotSigned)),
            ..
        } => Some(Alarm::Forged),
        _ => None,
    };
    let latest = world.proofs().last().map(|proof| proof.event);
    let contradicts = latest == Some(event.number);
    let contradiction = contradicts.then_some(Alarm::Contradiction);
    let nobody_leads = (without_leader_us > LONG_US).then_some(Alarm::NoLeader);
    refused.or(contradiction).or(nobody_leads)
}

/// Returns whether `event` is an attack itself, as opposed to preparation for one.
pub(super) fn attacks(event: &Event) -> bool {
    let EventKind::Acted { action, .. } = &event.kind else {
        return false;
    };
    match action {
        Action::Attack(attack) => attack.is_lie() || matches!(attack, Attack::Hold(_)),
        Action::Fault(fault) => matches!(fault, Fault::RollBack(_)),
        action => matches!(action, Action::Cut { .. }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_contradiction_is_never_a_false_alarm() {
        let (runs, scores) = score(3);
        assert_eq!(runs, 3 * THREATS.len() as u64);
        for score in scores {
            let is_sure = score.alarm == Alarm::Contradiction;
            assert!(score.noticed > 0, "{score:?}");
            assert_eq!(score.false_alarms == 0, is_sure, "{score:?}");
        }
    }
}
