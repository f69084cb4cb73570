//! Follows one run of the user's scenario, and draws up its [`Account`].

use std::collections::{BTreeMap, BTreeSet};

use raftworks_check::downtime::Downtime;
use raftworks_core::Time;
use raftworks_scenario::{
    Condition, CountBound, Expectation, ExpectationResult, Scenario, ScenarioStep, ScenarioWorld,
    Schedule, TimeConstraint, flaws,
};
use raftworks_sim::{Action, Author, EventKind, SkipReason};

use super::faults::{is_fault, is_refused_by_raft, matched_no_server};
use super::{Account, IdleStep, Need, UntestedLine, advice};
use crate::verdict::InconclusiveReason;

/// Records what the steps of a scenario achieve in one run.
#[derive(Clone, Debug)]
pub struct AccountMonitor {
    /// The end of the run that the scenario's text asks for.
    until: Time,
    /// Only its `fault_steps` are filled in.
    counts: Account,
    /// Indexed by step. `Ok` once a turn took effect, and until then why the first was skipped.
    results: Vec<Option<Result<(), SkipReason>>>,
    /// The times at which each fault first took effect, in order.
    fault_times: Vec<Time>,
    /// The requests and attacks of the user that are no steps, as in a link.
    user_actions: Vec<Action>,
    /// The outages up to the last deadline of an `expect leader by`, if there is one.
    downtime: Option<(Downtime, Time)>,
}

impl AccountMonitor {
    /// Starts to follow `world`, before its first event.
    pub fn new(world: &ScenarioWorld) -> AccountMonitor {
        let scenario = world.scenario();
        let deadline = scenario
            .expectations
            .iter()
            .filter_map(leader_deadline)
            .max();
        let needs_outages = !scenario.is_generated && Downtime::is_measurable(world);
        AccountMonitor {
            until: scenario.until,
            counts: Account::default(),
            results: vec![None; scenario.steps.len()],
            fault_times: Vec::new(),
            user_actions: Vec::new(),
            downtime: deadline
                .filter(|_| needs_outages)
                .map(|deadline| (Downtime::new(world), deadline)),
        }
    }

    /// Sets the end that the text asks for, if the caller has replaced it in the scenario.
    pub fn set_written_end(&mut self, until: Time) {
        self.until = until;
    }

    /// Inspects the cluster after an event.
    pub fn observe(&mut self, world: &ScenarioWorld) {
        if let Some((downtime, deadline)) = &mut self.downtime
            && world.now() <= *deadline
        {
            downtime.observe(world);
        }

        let EventKind::Acted {
            action,
            groups,
            skipped,
            author,
            ..
        } = &world.event().kind
        else {
            return;
        };
        let is_fault = is_fault(action, &world.scenario().cluster);
        let skipped = skipped
            .as_ref()
            .filter(|reason| !(is_fault && is_refused_by_raft(reason)));

        let Some(index) = world.acting_step() else {
            if *author == Author::User && skipped.is_none() {
                self.user_actions.push(action.clone());
                self.fault_times.extend(is_fault.then(|| world.now()));
            }
            return;
        };

        let line = world.extended_scenario().steps[index].line;
        match skipped {
            None if is_fault => self.counts.fault_step(index, line).applied += 1,
            Some(reason) if is_fault && matched_no_server(action, groups, reason) => {
                self.counts.fault_step(index, line).skipped += 1;
            }
            _ => {}
        }

        // A step that was appended to the run is not the user's.
        match (self.results.get_mut(index), skipped) {
            (Some(result @ (None | Some(Err(_)))), None) => {
                *result = Some(Ok(()));
                self.fault_times.extend(is_fault.then(|| world.now()));
            }
            (Some(result @ None), Some(reason)) => *result = Some(Err(reason.clone())),
            _ => {}
        }
    }

    /// Returns the time at which the first fault took effect.
    pub fn first_fault(&self) -> Option<Time> {
        self.fault_times.first().copied()
    }

    /// Returns a reason for each `expect leader by` that is met according to `results`, although no
    /// leader was working between the last fault before its deadline and that deadline.
    pub fn missing_leaders(
        &self,
        scenario: &Scenario,
        results: &[ExpectationResult],
    ) -> impl Iterator<Item = InconclusiveReason> {
        let expectations = scenario.expectations.iter().zip(results);
        expectations.filter_map(|(expectation, result)| {
            let (downtime, _) = self.downtime.as_ref()?;
            let deadline = leader_deadline(expectation).filter(|_| result.holds)?;
            let fault = *self.fault_times.iter().rfind(|&&time| time < deadline)?;

            let outage = downtime.outages().rfind(|outage| outage.start <= fault)?;
            let lasts = outage.end.is_none_or(|end| end > deadline);
            lasts.then_some(InconclusiveReason::NoWorkingLeader {
                line: expectation.line,
                fault,
                deadline,
            })
        })
    }

    /// Returns the account of the finished run. It covers the lines of the expectations only
    /// `with_expectations`, since a measurement or a search for one property disregards them.
    pub fn finish(&self, world: &ScenarioWorld, with_expectations: bool) -> Account {
        let scenario = world.scenario();
        if scenario.is_generated {
            return self.counts.clone();
        }

        let flaws = flaws(scenario, &self.user_actions).into_iter();
        let flaws = flaws.filter(|flaw| with_expectations || !flaw.is_expectation);
        Account {
            fault_steps: self.counts.fault_steps.clone(),
            idle_steps: self.idle_steps(world),
            flaws: flaws
                .map(|flaw| UntestedLine {
                    line: flaw.line,
                    reason: flaw.reason,
                })
                .collect(),
        }
    }

    fn idle_steps(&self, world: &ScenarioWorld) -> Vec<IdleStep> {
        let scenario = world.scenario();
        let canceled: BTreeSet<u32> = world.canceled_lines().iter().copied().collect();
        let upcoming = world.upcoming_steps().into_iter().rev();
        let pending: BTreeMap<u32, _> = upcoming.map(|next| (next.step.line, next.at)).collect();
        let is_cut_short = world.abort_reason().is_some()
            || world.next_time().is_some_and(|next| next <= self.until);

        let mut idle = Vec::new();
        let mut index = 0;
        // The latest line of the current `then` chain that is canceled or pending.
        let mut obstacle = None;
        // A line with `<->` has a step for each direction, and needs only one to take effect.
        for steps in scenario.steps.chunk_by(|one, next| one.line == next.line) {
            let (first, step) = (index, &steps[0]);
            index += steps.len();
            if canceled.contains(&step.line) || pending.contains_key(&step.line) {
                obstacle = Some(step);
            } else if !step.then {
                obstacle = None;
            }

            let mut results = self.results[first..index].iter().flatten();
            let Some(action) = step.directive.action() else {
                continue;
            };
            // Line 0 marks a step that a program has generated.
            if step.line == 0 || results.clone().any(Result::is_ok) {
                continue;
            }

            let reason = match (results.next(), obstacle) {
                (Some(Err(reason)), _) => Some(advice::skipped(action, reason)),
                (_, Some(obstacle)) => pending
                    .get(&obstacle.line)
                    .filter(|due| match due {
                        Some(due) => *due > self.until,
                        None => !is_cut_short && !is_ruled_out(obstacle, scenario),
                    })
                    .map(|&due| advice::unreached(step.line, obstacle, due, self.until)),
                // The user has accepted this invitation.
                _ => continue,
            };
            let need = match is_fault(action, &scenario.cluster) {
                true if scenario.expectations.is_empty() => Need::IfNoOtherFault,
                true => Need::Always,
                false => Need::Never,
            };
            idle.push(IdleStep {
                step: first,
                line: step.line,
                need,
                reason,
            });
        }
        idle
    }
}

/// Returns the deadline of `expectation`, if it is `expect leader by` without a selector.
fn leader_deadline(expectation: &Expectation) -> Option<Time> {
    match expectation.timing {
        TimeConstraint::By(deadline) if expectation.is_for_any_leader() => Some(deadline),
        _ => None,
    }
}

/// Returns whether `scenario` expects that the trigger of `step` never fires.
fn is_ruled_out(step: &ScenarioStep, scenario: &Scenario) -> bool {
    fn overlap<T: PartialEq>(one: Option<T>, other: Option<T>) -> bool {
        one.zip(other).is_none_or(|(one, other)| one == other)
    }

    let Schedule::On(awaited) = &step.when else {
        return false;
    };
    scenario.expectations.iter().any(|expectation| {
        matches!(
            &expectation.condition,
            Condition::EventCount {
                bound: CountBound::Exactly | CountBound::AtMost,
                times: 0,
                trigger,
            } if trigger.kind == awaited.kind
                && overlap(trigger.at.as_ref(), awaited.at.as_ref())
                && overlap(trigger.client, awaited.client)
        )
    })
}
