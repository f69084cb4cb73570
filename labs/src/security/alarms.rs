//! What notices an attack, and how often the same is seen where nobody attacks.

use std::sync::Arc;

use raftworks_sim::{
    Action, Attack, Event, EventKind, Fault, Hindrance, LossReason, Profile, Protection, Scenario,
    Skipped, World, swarm,
};

use super::{LONG_US, THREATS, is_followed, protect};
use crate::experiment::outage::{can_commit, run_to_end};

/// Something that an operator can be told at once.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Alarm {
    /// A message was refused, since nobody who has the key sealed it.
    Forged,
    /// A message was refused, since it was there before.
    Repeated,
    /// A message was refused, since it left too long ago.
    TooOld,
    /// For two seconds, nobody leads a majority.
    NoLeader,
    /// A server signed two things that cannot both be true.
    Contradiction,
}

/// All of them.
pub const ALARMS: [Alarm; 5] = [
    Alarm::Forged,
    Alarm::Repeated,
    Alarm::TooOld,
    Alarm::NoLeader,
    Alarm::Contradiction,
];

impl Alarm {
    /// Its name in JSON.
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

/// How good an alarm is.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct Score {
    /// Which one.
    pub alarm: Alarm,
    /// In how many runs with an attack it was raised.
    pub noticed: u64,
    /// In how many runs without one it was raised, too.
    pub false_alarms: u64,
    /// How long after the attack began, in half of those that it noticed.
    pub median_us: Option<u64>,
}

/// Plays each attack with so many seeds, and as many random clusters in which things fail, but
/// nobody attacks; all messages are signed. Says how many runs of either kind that is.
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

/// When an attack began, and each alarm was raised first.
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

/// Whether somebody does harm in this event, and does not only prepare it.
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
