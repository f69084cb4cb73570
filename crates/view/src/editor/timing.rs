//! The times at which the steps of a scenario run, as far as its text tells.

use raftworks_scenario::{Directive, Scenario, ScenarioStep, Schedule};
use raftworks_sim::Time;

/// The time at which a step first runs, as far as the text tells.
#[derive(Clone, Copy)]
pub(super) struct Timing {
    pub(super) earliest: Time,
    /// Whether the step cannot run later either.
    pub(super) is_exact: bool,
}

impl Timing {
    const START: Timing = Timing {
        earliest: Time(0),
        is_exact: true,
    };

    /// Returns the earliest time at which `step` can run for the last time.
    pub(super) fn last_turn(self, step: &ScenarioStep, until: Time) -> Time {
        match step.when {
            Schedule::Every { every_us, .. } if self.is_exact => {
                let remaining_us = until.0.saturating_sub(self.earliest.0);
                let repetitions = remaining_us / every_us.max(1);
                self.earliest.after_us(repetitions * every_us)
            }
            _ => self.earliest,
        }
    }
}

pub(super) fn timings(scenario: &Scenario) -> Vec<Timing> {
    let mut timings: Vec<Timing> = Vec::new();
    for step in &scenario.steps {
        let armed = match timings.last() {
            Some(&previous) if step.then => previous,
            _ => Timing::START,
        };
        let inexact = Timing {
            is_exact: false,
            ..armed
        };

        timings.push(match step.when {
            // The user can accept an invitation before it is due.
            _ if matches!(step.directive, Directive::Invite(_)) => inexact,
            Schedule::On(_) => inexact,
            Schedule::At(time)
            | Schedule::Saved { time, .. }
            | Schedule::Every { from: time, .. } => Timing {
                earliest: armed.earliest.max(time).after_us(step.delay_us),
                ..armed
            },
            Schedule::Now => Timing {
                earliest: armed.earliest.after_us(step.delay_us),
                ..armed
            },
        });
    }
    timings
}
