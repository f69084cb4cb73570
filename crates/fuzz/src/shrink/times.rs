//! Simplifies the timing of a failing scenario that the fuzzer found. The passes in this module try
//! ending the scenario at the failure, rounding the times of its steps, and sorting the steps by
//! time.

use raftworks_core::Time;
use raftworks_scenario::{Scenario, ScenarioStep, Schedule};

use super::passes::PassResult;
use super::target_failure::FailurePoint;

/// Rounding granularities in microseconds, coarsest first.
const GRIDS_US: [u64; 5] = [1_000_000, 100_000, 10_000, 1_000, 100];
/// Amounts by which to shorten the time between two steps, in microseconds.
const SHIFTS_US: [u64; 3] = [1_000_000, 300_000, 100_000];

/// Proposes ending the scenario at the failure and dropping the trailing steps after it. For a
/// liveness failure, this can move the end later.
pub(super) fn truncate_at_failure(
    best: &Scenario,
    failure: &FailurePoint,
    cursor: usize,
) -> PassResult {
    if cursor > 0 {
        return PassResult::Exhausted;
    }

    let end = failure.time;
    let is_late = |step: &ScenarioStep| matches!(step.when, Schedule::At(time) if time > end);
    PassResult::change(best, |scenario| {
        while scenario.steps.last().is_some_and(is_late) {
            scenario.steps.pop();
        }
        if !failure.is_unmet_expectation() {
            scenario.expectations.clear();
        }
        scenario.until = end;
    })
}

/// Proposes running a step and all later ones earlier, which shortens the recording of an external
/// implementation.
pub(super) fn shorten_gap(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let index = cursor / SHIFTS_US.len();
    let shift_us = SHIFTS_US[cursor % SHIFTS_US.len()];
    if best.implementation.is_none() || index >= best.steps.len() {
        return PassResult::Exhausted;
    }

    // A step without a fixed time counts as being at 0, so it has no gap before it to shorten.
    let time_us = |index: usize| match best.steps[index].when {
        Schedule::At(time) => time.0,
        _ => 0,
    };
    let previous_us = index.checked_sub(1).map_or(0, time_us);
    if time_us(index) < previous_us + shift_us {
        return PassResult::Skip;
    }

    PassResult::change(best, |scenario| {
        for step in &mut scenario.steps[index..] {
            if let Schedule::At(Time(us)) = &mut step.when {
                *us = us.saturating_sub(shift_us);
            }
        }
    })
}

/// Proposes rounding all times at once, then the times of each step separately.
pub(super) fn round_times(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    // Rounding to whole seconds would undo `shorten_gap`, and the search would cycle.
    let grids_us: &[u64] = if best.implementation.is_some() {
        &GRIDS_US[1..]
    } else {
        &GRIDS_US
    };

    if let Some(&grid_us) = grids_us.get(cursor) {
        return PassResult::change(best, |scenario| {
            let mut rounded = false;
            for step in &mut scenario.steps {
                rounded |= round(step, grid_us);
            }
            extend_if_rounded(scenario, rounded);
        });
    }

    let cursor = cursor - grids_us.len();
    let index = cursor / grids_us.len();
    let grid_us = grids_us[cursor % grids_us.len()];
    if index >= best.steps.len() {
        return PassResult::Exhausted;
    }
    PassResult::change(best, |scenario| {
        let rounded = round(&mut scenario.steps[index], grid_us);
        extend_if_rounded(scenario, rounded);
    })
}

/// Extends the run, because rounding up can delay the failure. The next round truncates it again.
fn extend_if_rounded(scenario: &mut Scenario, rounded: bool) {
    if rounded {
        scenario.until = scenario.until.after_us(GRIDS_US[0]);
    }
}

/// Rounds the step's time and delay to the nearest multiple of `grid_us`, and returns whether
/// either changed. Exact multiples are unchanged, so times only ever get rounder.
fn round(step: &mut ScenarioStep, grid_us: u64) -> bool {
    let mut changed = round_us(&mut step.delay_us, grid_us);
    if let Schedule::At(Time(us)) = &mut step.when {
        changed |= round_us(us, grid_us);
    }
    changed
}

fn round_us(us: &mut u64, grid_us: u64) -> bool {
    if us.is_multiple_of(grid_us) {
        return false;
    }
    *us = us.saturating_add(grid_us / 2) / grid_us * grid_us;
    true
}

/// Proposes sorting the steps by time, if all have fixed times and none uses `then`.
pub(super) fn sort_steps(best: &Scenario, _: &FailurePoint, cursor: usize) -> PassResult {
    let timed = |step: &ScenarioStep| !step.then && matches!(step.when, Schedule::At(_));
    if cursor > 0 || !best.steps.iter().all(timed) {
        return PassResult::Exhausted;
    }
    PassResult::change(best, |scenario| {
        scenario.steps.sort_by_key(|step| match step.when {
            Schedule::At(time) => time.after_us(step.delay_us),
            _ => unreachable!("every step has a fixed time"),
        });
    })
}
