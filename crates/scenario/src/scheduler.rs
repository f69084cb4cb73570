//! Decides when each step of a scenario runs. A step, such as `crash leader`, runs either at a
//! given time or after a given event.
//!
//! A step is armed at the start of the run or, if it begins with `then`, when the preceding step
//! runs. A timed step then goes straight into the queue. A triggered step waits for a matching
//! event first. Saved actions have a queue of their own, because they stand for the user, who acts
//! between the other steps without changing which of those is next.

use std::collections::VecDeque;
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
    /// The scheduled [`Schedule::Saved`] steps, in order of time and then of source.
    saved: VecDeque<SavedAction>,
    /// The source lines of the pending steps that each `take-over` so far has canceled.
    canceled_lines: Vec<u32>,
}

/// A scheduled [`Schedule::Saved`] step.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SavedAction {
    pub(crate) time: Time,
    /// Number of events before the action in the run that was saved.
    pub(crate) event: u64,
    /// Index of the step.
    pub(crate) index: usize,
}

impl StepScheduler {
    pub(crate) fn new(scenario: Arc<Scenario>) -> StepScheduler {
        let mut scheduler = StepScheduler {
            due: Vec::new(),
            armed: Vec::new(),
            saved: VecDeque::new(),
            canceled_lines: Vec::new(),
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

    /// Returns the time of the next scheduled step other than a saved action.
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
        let mut saved = self.saved.iter().peekable();
        let mut due = Vec::new();
        for &(time, index) in self.due.iter().rev() {
            while let Some(action) = saved.next_if(|action| action.time < time) {
                due.push((Some(action.time), action.index));
            }
            due.push((Some(time.max(now)), index));
        }
        due.extend(saved.map(|action| (Some(action.time), action.index)));
        let armed = self.armed.iter().map(|&index| (None, index));

        due.into_iter()
            .chain(armed)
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
        self.arm_successor(index, now);
        Some(directive.clone())
    }

    /// Returns the earliest saved action.
    #[inline]
    pub(crate) fn next_saved(&self) -> Option<SavedAction> {
        self.saved.front().copied()
    }

    /// Returns the saved action at `time` that came after exactly `events` events.
    ///
    /// If there are several, the user has played a saved run and acted just before one of its
    /// actions. Their newer action is on the later line.
    pub(crate) fn saved_at(&self, time: Time, events: u64) -> Option<SavedAction> {
        self.saved
            .iter()
            .take_while(|action| action.time == time)
            .filter(|action| action.event == events)
            .last()
            .copied()
    }

    /// Removes the saved action of step `index`, and arms a following `then` step at `now`.
    pub(crate) fn finish_saved(&mut self, index: usize, now: Time) {
        if let Some(position) = self.saved.iter().position(|saved| saved.index == index) {
            self.saved.remove(position);
        }
        self.arm_successor(index, now);
    }

    fn arm_successor(&mut self, index: usize, now: Time) {
        let successor = self.scenario.steps.get(index + 1);
        if successor.is_some_and(|step| step.then) {
            self.arm(index + 1, now);
        }
    }

    /// Returns the action that the next scheduled step prompts the user to perform, if any.
    pub(crate) fn invited(&self) -> Option<&Action> {
        match self.next_directive()? {
            Directive::Invite(action) => Some(action),
            _ => None,
        }
    }

    pub(crate) fn is_finished(&self) -> bool {
        !self.has_written_steps() && self.saved.is_empty()
    }

    /// Returns whether a step other than a saved action is pending.
    pub(crate) fn has_written_steps(&self) -> bool {
        !self.due.is_empty() || !self.armed.is_empty()
    }

    /// Returns whether a step with `every` has another turn.
    pub(crate) fn has_repeating_step(&self) -> bool {
        let steps = &self.scenario.steps;
        self.due
            .iter()
            .any(|&(_, index)| matches!(steps[index].when, Schedule::Every { .. }))
    }

    /// Cancels the pending steps that precede step `index` in the source.
    pub(crate) fn cancel_before(&mut self, index: usize) {
        let due = self.due.iter().map(|&(_, other)| other);
        let saved = self.saved.iter().map(|other| other.index);
        for other in due.chain(saved).chain(self.armed.iter().copied()) {
            if other < index {
                self.canceled_lines.push(self.scenario.steps[other].line);
            }
        }

        self.due.retain(|&(_, other)| other >= index);
        self.armed.retain(|&other| other >= index);
        self.saved.retain(|other| other.index >= index);
    }

    /// Returns the source lines of the canceled steps. Those of the latest `take-over` are last.
    pub(crate) fn canceled_lines(&self) -> &[u32] {
        &self.canceled_lines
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
            Schedule::Saved { time, event } => {
                let time = time.max(now);
                let before = self
                    .saved
                    .partition_point(|other| (other.time, other.index) < (time, index));
                self.saved
                    .insert(before, SavedAction { time, event, index });
            }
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
