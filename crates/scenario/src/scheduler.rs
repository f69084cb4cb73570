//! Decides when each step of a scenario runs. A step, such as `crash leader`, runs either at a
//! given time or after a given event.
//!
//! A step is armed at the start of the run or, if it begins with `then`, when the preceding step
//! runs. A timed step then goes straight into the queue. A triggered step waits for a matching
//! event first.

use std::sync::Arc;

use raftworks_core::Time;
use raftworks_sim::{Action, Selector, World};

use crate::trigger::is_triggered;
use crate::{Directive, Scenario, ScenarioStep, Schedule};

/// A step of a scenario that has not run yet.
#[derive(Clone, PartialEq, Eq, Debug)]
pub struct UpcomingStep {
    /// The scheduled time, or `None` if the step is waiting for a trigger.
    pub at: Option<Time>,
    /// The step.
    pub step: ScenarioStep,
}

/// The pending steps of a scenario.
#[derive(Clone, Debug)]
pub(crate) struct StepScheduler {
    scenario: Arc<Scenario>,
    /// Time and index of each scheduled step, sorted in descending order so that the next one is
    /// last.
    due: Vec<(Time, usize)>,
    /// Indexes of the [`Schedule::On`] steps that are waiting for their trigger.
    armed: Vec<usize>,
}

impl StepScheduler {
    pub(crate) fn new(scenario: Arc<Scenario>) -> StepScheduler {
        let mut scheduler = StepScheduler {
            due: Vec::new(),
            armed: Vec::new(),
            scenario,
        };

        for index in 0..scheduler.scenario.steps.len() {
            // A `then` on the first step has no predecessor to wait for.
            if index == 0 || !scheduler.scenario.steps[index].then {
                scheduler.arm(index, Time(0));
            }
        }
        scheduler
    }

    /// Returns the scenario, including the steps added by [`append`](Self::append).
    pub(crate) fn scenario(&self) -> &Scenario {
        &self.scenario
    }

    /// Adds a step to the end of the scenario and schedules it.
    pub(crate) fn append(&mut self, time: Time, action: Action) {
        let steps = &mut Arc::make_mut(&mut self.scenario).steps;
        steps.push(ScenarioStep::at(time, action));
        let index = steps.len() - 1;
        self.insert(time, index);
    }

    /// Returns the time of the next scheduled step.
    #[inline]
    pub(crate) fn next_time(&self) -> Option<Time> {
        self.next().map(|(time, _)| time)
    }

    /// Returns the time and index of the next scheduled step.
    #[inline]
    pub(crate) fn next(&self) -> Option<(Time, usize)> {
        self.due.last().copied()
    }

    /// Returns the scheduled steps in order, followed by those that are waiting for a trigger.
    pub(crate) fn upcoming(&self, now: Time) -> Vec<UpcomingStep> {
        let due = self
            .due
            .iter()
            .rev()
            .map(|&(time, index)| (Some(time.max(now)), index));
        let armed = self.armed.iter().map(|&index| (None, index));

        due.chain(armed)
            .map(|(at, index)| UpcomingStep {
                at,
                step: self.scenario.steps[index].clone(),
            })
            .collect()
    }

    /// Takes the next step's directive if it is due by `now`. Simultaneous steps run in source
    /// order.
    pub(crate) fn take_due(&mut self, now: Time) -> Option<Directive> {
        if self.next_time()? > now {
            return None;
        }
        self.take_next(now)
    }

    /// Takes the next scheduled step's directive, even if it is not due yet. Reschedules a
    /// repeating step and arms a following `then` step at `now`.
    pub(crate) fn take_next(&mut self, now: Time) -> Option<Directive> {
        let (time, index) = self.due.pop()?;
        let scenario = Arc::clone(&self.scenario);
        let step = &scenario.steps[index];

        if let Schedule::Every { every_us, .. } = step.when {
            // Count from the scheduled time rather than from `now`, so that the period is kept.
            let next = time.after_us(every_us);
            if next <= scenario.until {
                self.insert(next, index);
            }
        }

        let directive = &step.directive;
        if *directive == Directive::Act(Action::TakeOver) {
            self.cancel_before(index);
        }
        if scenario.steps.get(index + 1).is_some_and(|next| next.then) {
            self.arm(index + 1, now);
        }
        Some(directive.clone())
    }

    /// Returns the action that the next scheduled step prompts the user to perform, if any.
    pub(crate) fn invited(&self) -> Option<&Action> {
        match self.next_directive()? {
            Directive::Invite(action) => Some(action),
            _ => None,
        }
    }

    pub(crate) fn is_finished(&self) -> bool {
        self.due.is_empty() && self.armed.is_empty()
    }

    pub(crate) fn cancel_all(&mut self) {
        self.due.clear();
        self.armed.clear();
    }

    /// Cancels the pending steps that precede step `index` in the source.
    fn cancel_before(&mut self, index: usize) {
        self.due.retain(|&(_, other)| other >= index);
        self.armed.retain(|&other| other >= index);
    }

    /// Takes the next step if it is due and binds a name.
    pub(crate) fn take_name(&mut self, now: Time) -> Option<(Selector, String)> {
        if !matches!(self.next_directive()?, Directive::Name { .. }) {
            return None;
        }

        match self.take_due(now)? {
            Directive::Name { target, name } => Some((target, name)),
            _ => None,
        }
    }

    fn next_directive(&self) -> Option<&Directive> {
        let (_, index) = self.next()?;
        Some(&self.scenario.steps.get(index)?.directive)
    }

    fn arm(&mut self, index: usize, now: Time) {
        let scenario = Arc::clone(&self.scenario);
        let Some(step) = scenario.steps.get(index) else {
            return;
        };
        match step.when {
            Schedule::At(time) => self.set_due(index, time.max(now)),
            Schedule::Every { from, .. } => self.set_due(index, from.max(now)),
            Schedule::Now => self.set_due(index, now),
            // The successor of a repeating step may still be armed from the previous repetition.
            Schedule::On(_) if self.armed.contains(&index) => {}
            Schedule::On(_) => self.armed.push(index),
        }
    }

    fn set_due(&mut self, index: usize, time: Time) {
        let delay_us = self.scenario.steps[index].delay_us;
        self.insert(time.after_us(delay_us), index);
    }

    fn insert(&mut self, time: Time, index: usize) {
        debug_assert!(index < self.scenario.steps.len());
        let step = (time, index);
        let before = self.due.partition_point(|other| *other > step);
        self.due.insert(before, step);
    }

    /// Schedules the armed steps whose triggers match the last event of `world`.
    #[inline]
    pub(crate) fn observe(&mut self, world: &World) {
        if self.armed.is_empty() {
            return;
        }

        let mut position = 0;
        while let Some(&index) = self.armed.get(position) {
            if let Schedule::On(trigger) = &self.scenario.steps[index].when
                && is_triggered(trigger, world)
            {
                self.armed.remove(position);
                self.set_due(index, world.now());
            } else {
                position += 1;
            }
        }
    }
}
