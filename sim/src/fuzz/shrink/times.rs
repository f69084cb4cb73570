//! Shrinking passes that end the run earlier, round step times and sort the steps.

use raftworks_core::Time;

use super::passes::Next;
use super::target::Found;
use crate::scenario::{Scenario, Step, When};

/// Rounding granularities in microseconds, coarsest first.
const GRIDS_US: [u64; 5] = [1_000_000, 100_000, 10_000, 1_000, 100];

/// Proposes ending the scenario at the failure and dropping the trailing steps after it. For a
/// liveness failure, this can move the end later.
pub(super) fn cut(best: &Scenario, found: &Found, number: usize) -> Next {
    let end = found.time;
    match number {
        0 => Next::change(best, |scenario| {
            let late = |step: &Step| matches!(step.when, When::At(time) if time > end);
            while scenario.steps.last().is_some_and(late) {
                scenario.steps.pop();
            }
            scenario.expectations.clear();
            scenario.until = end;
        }),
        _ => Next::Over,
    }
}

/// Proposes rounding all times at once, then the times of each step separately.
pub(super) fn rounder(best: &Scenario, _: &Found, number: usize) -> Next {
    if let Some(&grid_us) = GRIDS_US.get(number) {
        return Next::change(best, |scenario| {
            let rounded = scenario.steps.iter_mut().map(|step| round(step, grid_us));
            // Use `count`, not `any`, which would stop rounding at the first change.
            let rounded = rounded.filter(|rounded| *rounded).count() > 0;
            give_room(scenario, rounded);
        });
    }
    let number = number - GRIDS_US.len();
    let (place, grid) = (number / GRIDS_US.len(), number % GRIDS_US.len());
    if place >= best.steps.len() {
        return Next::Over;
    }
    Next::change(best, |scenario| {
        let rounded = round(&mut scenario.steps[place], GRIDS_US[grid]);
        give_room(scenario, rounded);
    })
}

/// Extends the run, because rounding up can delay the failure. The next round truncates it again.
fn give_room(scenario: &mut Scenario, rounded: bool) {
    if rounded {
        scenario.until = scenario.until.after_us(GRIDS_US[0]);
    }
}

/// Rounds the step's time and delay to the nearest multiple of `grid_us`, and returns whether
/// either changed. Exact multiples are unchanged, so times only ever get rounder.
fn round(step: &mut Step, grid_us: u64) -> bool {
    let nearest = |us: u64| us.saturating_add(grid_us / 2) / grid_us * grid_us;
    let mut changed = false;
    let mut round = |us: &mut u64| {
        if !us.is_multiple_of(grid_us) {
            *us = nearest(*us);
            changed = true;
        }
    };
    if let When::At(Time(us)) = &mut step.when {
        round(us);
    }
    round(&mut step.delay_us);
    changed
}

/// Proposes sorting the steps by time, if all have fixed times and none uses `then`.
pub(super) fn in_order(best: &Scenario, _: &Found, number: usize) -> Next {
    let timed = |step: &Step| !step.then && matches!(step.when, When::At(_));
    if number > 0 || !best.steps.iter().all(timed) {
        return Next::Over;
    }
    Next::change(best, |scenario| {
        scenario.steps.sort_by_key(|step| match step.when {
            When::At(time) => time.after_us(step.delay_us),
            _ => Time(0),
        });
    })
}
