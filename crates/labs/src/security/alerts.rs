//! Alerts that warn an operator of a possible attack, such as a message that fails authentication.
//! An experiment measures how often each alert fires in runs with and without an attacker.

use std::sync::Arc;

use raftworks_fuzz::{SwarmProfile, swarm};
use raftworks_scenario::{Scenario, ScenarioWorld};
use raftworks_sim::{
    Action, Attack, Event, EventKind, FailedPrecondition, Fault, Host, LossReason, Protection,
    SkipReason,
};

use super::{LEADERLESS_LIMIT_US, THREATS, with_protection};
use crate::experiment::outage::{can_commit, run_to_end};

/// A suspicious condition that can be reported to an operator as soon as it occurs.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub enum Alert {
    /// A message was rejected because it failed authentication.
    Forged,
    /// A message was rejected as a replay.
    Replayed,
    /// A message was rejected because it had expired.
    Expired,
    /// No leader has been followed by a majority for two seconds.
    NoLeader,
    /// A server signed two conflicting messages.
    Equivocation,
}

/// All alerts, in declaration order.
pub const ALERTS: [Alert; 5] = [
    Alert::Forged,
    Alert::Replayed,
    Alert::Expired,
    Alert::NoLeader,
    Alert::Equivocation,
];

impl Alert {
    /// Returns the name used in JSON output.
    pub const fn name(self) -> &'static str {
        match self {
            Alert::Forged => "forged",
            Alert::Replayed => "replayed",
            Alert::Expired => "expired",
            Alert::NoLeader => "no-leader",
            Alert::Equivocation => "contradiction",
        }
    }
}

/// Detection statistics for one alert.
#[derive(Clone, Copy, PartialEq, Eq, Debug)]
pub struct AlertScore {
    /// The alert that was measured.
    pub alert: Alert,
    /// Number of runs with an attack in which the alert fired.
    pub true_positives: u64,
    /// Number of runs without an attack in which the alert fired.
    pub false_positives: u64,
    /// Median time from the start of an attack to the alert, over the attacks that it detected.
    pub median_delay_us: Option<u64>,
}

/// Measures each alert by running every attack with `seeds` seeds, and an equal number of fuzzed
/// scenarios that have faults but no attacker. All runs use signed messages.
///
/// Returns the number of runs of each kind, and one score per alert.
pub fn score_alerts(seeds: u64) -> (u64, [AlertScore; 5]) {
    let attacked = THREATS.iter().flat_map(|threat| {
        let scenario = threat.scenario(Protection::Signatures);
        let scenario = scenario.into_iter();
        scenario
            .flat_map(move |scenario| (1..=seeds).map(move |seed| record_alerts(&scenario, seed)))
    });
    let attacked: Vec<AlertTimes> = attacked.collect();
    let runs = attacked.len() as u64;
    let benign = (0..runs).map(|seed| {
        let scenario = swarm::scenario(seed, &SwarmProfile::default());
        record_alerts(&with_protection(&scenario, Protection::Signatures), seed)
    });
    let benign: Vec<AlertTimes> = benign.collect();
    let scores = ALERTS.map(|alert| {
        let at = |run: &AlertTimes| run.first_fired_us[alert as usize];
        let mut delays: Vec<u64> = attacked
            .iter()
            .filter_map(|run| Some(at(run)?.saturating_sub(run.attack_start_us?)))
            .collect();
        delays.sort_unstable();
        AlertScore {
            alert,
            true_positives: attacked.iter().filter_map(at).count() as u64,
            false_positives: benign.iter().filter_map(at).count() as u64,
            median_delay_us: delays.get(delays.len() / 2).copied(),
        }
    });
    (runs, scores)
}

/// Times in microseconds at which the attack started and each alert first fired.
#[derive(Default)]
struct AlertTimes {
    attack_start_us: Option<u64>,
    first_fired_us: [Option<u64>; 5],
}

fn record_alerts(scenario: &Arc<Scenario>, seed: u64) -> AlertTimes {
    let (mut times, mut last_available_us) = (AlertTimes::default(), 0);
    run_to_end(scenario, seed, |world| {
        let now = world.now().0;
        if world.last_event().is_some_and(is_attack_event) {
            times.attack_start_us.get_or_insert(now);
        }
        if can_commit(world) && majority_follows_leader(world) {
            last_available_us = now;
        }
        if let Some(alert) = current_alert(world, now - last_available_us) {
            times.first_fired_us[alert as usize].get_or_insert(now);
        }
    });
    times
}

fn current_alert(world: &ScenarioWorld, without_leader_us: u64) -> Option<Alert> {
    let event = world.last_event()?;
    let rejected = match &event.kind {
        EventKind::Lost { reason, .. } => match reason {
            LossReason::Forged => Some(Alert::Forged),
            LossReason::Replayed => Some(Alert::Replayed),
            LossReason::TooOld => Some(Alert::Expired),
            _ => None,
        },
        EventKind::Acted {
            skipped: Some(SkipReason::NotPossible(FailedPrecondition::NotSigned)),
            ..
        } => Some(Alert::Forged),
        _ => None,
    };
    let latest = world.proofs().last().map(|proof| proof.event);
    let equivocated = latest == Some(event.number);
    let equivocation = equivocated.then_some(Alert::Equivocation);
    let no_leader = (without_leader_us > LEADERLESS_LIMIT_US).then_some(Alert::NoLeader);
    rejected.or(equivocation).or(no_leader)
}

/// Returns whether a majority of the voters is running and follows the current leader.
fn majority_follows_leader(world: &ScenarioWorld) -> bool {
    let Some(leader) = world.leader().and_then(|id| world.host(id)) else {
        return false;
    };
    let configuration = leader.node().configuration();
    let voters = world.hosts().iter();
    let voters: Vec<_> = voters
        .filter(|host| configuration.is_voter(host.id()))
        .collect();
    let follows = |host: &&&Host| {
        let is_running = host.is_up() && !host.is_paused();
        is_running && host.node().leader() == Some(leader.id())
    };
    2 * voters.iter().filter(follows).count() > voters.len()
}

/// Returns whether `event` is an attack itself, as opposed to preparation for one.
pub(super) fn is_attack_event(event: &Event) -> bool {
    let EventKind::Acted { action, .. } = &event.kind else {
        return false;
    };
    match action {
        Action::Attack(attack) => attack.is_tampering() || matches!(attack, Attack::Hold(_)),
        Action::Fault(fault) => matches!(fault, Fault::RollBack(_)),
        action => matches!(action, Action::Cut { .. }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_equivocation_has_no_false_positives() {
        let (runs, scores) = score_alerts(3);
        assert_eq!(runs, 3 * THREATS.len() as u64);
        for score in scores {
            let is_conclusive = score.alert == Alert::Equivocation;
            assert!(score.true_positives > 0, "{score:?}");
            assert_eq!(score.false_positives == 0, is_conclusive, "{score:?}");
        }
    }
}
